/* The arrival times of open-loop load, which follow a schedule and never wait for the cluster. */
#ifndef REPLISIM_SIM_ENGINE_ARRIVALS_H
#define REPLISIM_SIM_ENGINE_ARRIVALS_H

#include "sim/engine/rng.h"

enum sim_arrivals {
    SIM_ARRIVALS_EVEN,   /* every gap equals the mean */
    SIM_ARRIVALS_POISSON /* gaps are independent and exponentially distributed */
};

/* Returns the time from one arrival to the next. Even arrivals draw nothing. A Poisson gap is at most
 * SIM_ARRIVALS_GAP_MAX_NS, so adding it to a time cannot overflow. */
rp_time_ns sim_arrivals_gap(enum sim_arrivals arrivals, rp_time_ns mean_ns, struct sim_rng *rng);
#define SIM_ARRIVALS_GAP_MAX_NS (UINT64_C(1) << 62)

#endif
