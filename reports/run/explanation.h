/* The page that `replisim explain` writes: the cause of a failure as text, beside a space-time diagram. One
 * file, no scripts, nothing fetched. */
#ifndef REPLISIM_REPORTS_RUN_EXPLANATION_H
#define REPLISIM_REPORTS_RUN_EXPLANATION_H

#include <stdio.h>

#include "reports/run/report.h"

struct report_explanation {
    const char *title, *subtitle; /* whatever they hold is shown as text */
    const char *text;             /* lines, likewise */
    const char *picture;          /* elements of HTML, taken as they are; "": there is none */
};

/* `template_path`: page.html.in. Errors: REPORT_ERR_READ (the template; `note_out` names it). What could not be written shows in
 * ferror(page). */
__attribute__((warn_unused_result)) int
report_explanation_write(const struct report_explanation *explanation, const char *template_path,
                         FILE *page, char note_out[REPORT_NOTE_BYTES]);

#endif
