/* The course of a delay over a scenario: the longest of the waits that began in each slot of time. The length of a slot
 * is a power of two seconds, so that the slots of runs of different lengths can be combined. */
#ifndef REPLISIM_SIM_LAG_COURSE_H
#define REPLISIM_SIM_LAG_COURSE_H

#include "sim/lag/distribution.h"

#define LAG_SLOT_COUNT 64

struct lag_course {
    const struct sim_lag_copies *copies;   /* borrowed; the other members start as zero */
    unsigned doubling_count;               /* of the length of a slot */
    rp_time_ns longest_ns[LAG_SLOT_COUNT]; /* 0 if no wait began in the slot */
    rp_time_ns ended_ns[LAG_SLOT_COUNT];   /* the same for the waits that ended */
};

/* Adds a wait, which is RP_TIME_NEVER if it never ended. */
void lag_course_add(struct lag_course *course, rp_time_ns from_ns, rp_time_ns wait_ns);
/* Returns `{slot_s, longest_us, ended_us}`, which the caller releases. It omits `ended_us` if all waits ended. */
json_t *lag_course_json(const struct lag_course *course);

#endif
