/* Finds the sample that contributed most to a metric. It is the subject of an exceeded limit. */
#ifndef REPLISIM_SIM_RESULT_WORST_SAMPLE_H
#define REPLISIM_SIM_RESULT_WORST_SAMPLE_H

#include "sim/result/result.h"

struct sim_worst_sample {
    const char *node, *path; /* borrowed from the result; "" if the result names none */
    /* The time at which the sample is best examined, such as the arrival of a late file. NAN without a sample. */
    double time_s;
};

/* `measure` is a name from sim/base/limit.h. */
struct sim_worst_sample sim_worst_sample(const struct sim_result *result, const char *measure);
/* Returns the entry of `service.pods` that the totals of a measure name, or NULL. */
const json_t *sim_worst_pod(const struct sim_result *result, const json_t *totals);

#endif
