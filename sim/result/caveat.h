/* A guarantee can hold although clients were harmed, since it excuses some losses and allows time to recover. A caveat
 * says so, with the run's own measurements (docs/reference/results.md, "Guarantees"). */
#ifndef REPLISIM_SIM_RESULT_CAVEAT_H
#define REPLISIM_SIM_RESULT_CAVEAT_H

#include "sim/result/result.h"

/* Adds `caveat` and its facts to the JSON object of a guarantee that held, unless it held without reservation. */
void sim_caveat_add(const struct sim_result *result, enum sim_guarantee guarantee,
                    struct json_t *item);

#endif
