/* Open-loop load: files become due on a schedule, however long the earlier ones take (`rate` of n:flush).
 *
 *   due ---> backlog ---> in progress (a flush of one file) ---> stored
 *               ^               |
 *               +--- failed ----+
 *
 * Each arrival starts a file at once. A backlog exists only while the writer fails, or has 1024 files in progress. One
 * file of the backlog is tried every 100 ms, and each stored file starts two more. So the load catches up quickly after
 * an outage, whose cost does not grow with the backlog. */
#ifndef REPLISIM_SIM_WORKLOAD_OPEN_LOOP_H
#define REPLISIM_SIM_WORKLOAD_OPEN_LOOP_H

#include "sim/engine/arrivals.h"
#include "sim/workload/workload.h"

struct sim_open_loop_spec {
    struct sim_flush_spec files; /* without `every_ns` */
    rp_time_ns interval_ns;      /* the mean time between two files */
    enum sim_arrivals arrivals;
};

/* Works like sim_workload_flush, and has its errors. The first file is due at once. The result lists the paths in the
 * order of the schedule. */
RP_MUST_USE int sim_open_loop_start(struct sim_pod *pod, const struct sim_open_loop_spec *spec,
                                    const struct sim_flush_wait *wait, char note_out[160]);

#endif
