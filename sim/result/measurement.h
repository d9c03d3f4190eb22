/* Reads a metric of a result as a measurement, which is exact, a lower bound, or absent (docs/reference/results.md).
 * reports/lag/measurement.lua applies the same rules to stored runs. */
#ifndef REPLISIM_SIM_RESULT_MEASUREMENT_H
#define REPLISIM_SIM_RESULT_MEASUREMENT_H

#include <jansson.h>

#include "sim/base/limit.h"
#include "sim/result/result.h"

struct sim_measurement {
    double value; /* NAN if it is absent, and INFINITY for "never" */
    double
        ceiling; /* the most that the true value can be; above `value` if that is a lower bound */
    const char *node; /* borrowed; with `time_s`, the place of the value if one node decides it */
    double time_s;
};

struct sim_measurement sim_measurement_of(const struct sim_result *result,
                                          enum sim_measure measure);
/* Reads a percentile of `visible` for the writes in one of the result's `windows`. */
struct sim_measurement sim_measurement_in_window(const struct sim_result *result,
                                                 enum sim_measure measure, size_t window);
/* Returns the metric's member of `availability` or `service`, which is borrowed, or NULL. */
json_t *sim_measurement_member(const struct sim_result *result, enum sim_measure measure);
/* Returns the result's member `lower_bounds`, which the caller releases. */
json_t *sim_measurement_bounds_json(const struct sim_result *result);

#endif
