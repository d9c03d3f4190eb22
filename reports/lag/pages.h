/* The report as pages that open offline: index.html, and one a scenario. */
#ifndef REPLISIM_REPORTS_LAG_PAGES_H
#define REPLISIM_REPORTS_LAG_PAGES_H

#include "reports/lag/report.h"

/* The worst run of a group, which was run again: databases keep no curves, and runs are deterministic. */
struct many_again {
    char folder[256]; /* of its result files; "": there are none */
    char note[256];   /* why there are none, or that the run was another one than then */
};

/* Writes all files into `folder`, which exists. `again`: one a group. `note_out` says so when there are no plots. Errors:
 * NOMEM, READ (files that come with the program), WRITE. */
MANY_MUST_USE int many_pages_write(const struct many_report *report, const struct many_again *again,
                                   const char *folder, const char *plots_folder,
                                   char note_out[MANY_NOTE_BYTES]);

#endif
