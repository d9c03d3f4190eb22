/* Assembles the member `outcome` of result.json, which says what clients got (docs/reference/results.md, "The outcome").
 * reports/run/outcome.lua prints it. */
#ifndef REPLISIM_SIM_RESULT_OUTCOME_H
#define REPLISIM_SIM_RESULT_OUTCOME_H

#include "sim/result/measurement.h"

/* Returns an object that the caller releases, or JSON's null if the run has no verdict. */
struct json_t *sim_outcome_json(const struct sim_result *result);
/* Returns the value of a metric with SIM_SOURCE_OUTCOME. It is absent if the run has no verdict. */
struct sim_measurement sim_outcome_measurement(const struct sim_result *result,
                                               enum sim_measure measure);

#endif
