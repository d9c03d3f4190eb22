/* Runs a Lua function that writes the files of a report. The function gets a document and an `output` table, which
 * is its only access to files and to gnuplot. gnuplot.lua lists the members of that table. */
#ifndef REPLISIM_REPORTS_RUN_RENDER_H
#define REPLISIM_REPORTS_RUN_RENDER_H

#include <jansson.h>

#include "reports/run/report.h"

/* Calls `function` of `module`, which writes into `folder`, and releases `document`. `plots_folder` holds the *.gp
 * files, and its parent holds page.html.in and timeline.js. On success `note_out` is the warning that the function
 * returned, or "".
 * Errors: REPORT_ERR_READ, REPORT_ERR_WRITE. `note_out` names the file and the cause. */
[[nodiscard]] int report_render(const char *module, const char *function, json_t *document,
                                const char *folder, const char *plots_folder,
                                char note_out[REPORT_NOTE_BYTES]);

#endif
