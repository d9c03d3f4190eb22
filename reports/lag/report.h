/* Makes a report over many runs. report.lua computes one document, from which a Lua module writes each format. */
#ifndef REPLISIM_REPORTS_LAG_REPORT_H
#define REPLISIM_REPORTS_LAG_REPORT_H

#include <jansson.h>

#include "reports/lag/native.h"

/* These functions parse a value of --gate, such as "lag.p99=5%", and a value of --at-most, which takes no percentage.
 * They return a lag.Gate (compare.lua) that the caller owns, or NULL with the cause in `note_out`. */
json_t *many_gate_parse(const char *text, char note_out[REPORT_NOTE_BYTES]);
json_t *many_limit_parse(const char *text, char note_out[REPORT_NOTE_BYTES]);

/* Takes a lag.Request and returns a lag.Outcome (report.lua), which the caller owns. Errors: those of many_run_lua. */
RP_MUST_USE int many_report_make(json_t *request, many_open_fn *open, json_t **outcome_out,
                                 struct sim_builder *error_out);

#endif
