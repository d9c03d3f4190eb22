/* Passes the names of the stages (sim/base/lag_format.h) to the Lua code of reports and summaries. */
#ifndef REPLISIM_REPORTS_RUN_STAGES_H
#define REPLISIM_REPORTS_RUN_STAGES_H

#include <jansson.h>

/* Returns an object whose members `visible` and `lag` list their stages in order, each as {key, label, description}.
 * The caller releases it. */
json_t *report_stages(void);

#endif
