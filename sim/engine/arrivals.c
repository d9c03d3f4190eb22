#include "sim/engine/arrivals.h"

#include "protocol/base/panic.h"

__extension__ typedef unsigned __int128 wide_uint;

/* Returns true with probability exp(-fraction / 2^64). That is the probability that a descending run of random numbers,
 * which starts with `fraction`, has an odd length. */
static bool has_odd_run(uint64_t fraction, struct sim_rng *rng)
{
    bool is_odd = true;
    for (uint64_t last = fraction, next; (next = sim_rng_next(rng)) < last; last = next) {
        is_odd = !is_odd;
    }
    return is_odd;
}

/* Von Neumann's method is exact, and needs no logarithm, whose last bit differs between C libraries. Each rejected
 * fraction adds one to the integer part of the result. */
static rp_time_ns draw_exponential(rp_time_ns mean_ns, struct sim_rng *rng)
{
    wide_uint gap_ns = 0;
    uint64_t fraction = sim_rng_next(rng);
    for (; !has_odd_run(fraction, rng); fraction = sim_rng_next(rng)) {
        gap_ns += mean_ns;
    }
    gap_ns += (wide_uint)fraction * mean_ns >> 64;
    return gap_ns < SIM_ARRIVALS_GAP_MAX_NS ? (rp_time_ns)gap_ns : SIM_ARRIVALS_GAP_MAX_NS;
}

rp_time_ns sim_arrivals_gap(enum sim_arrivals arrivals, rp_time_ns mean_ns, struct sim_rng *rng)
{
    RP_ASSERT(mean_ns > 0);
    return arrivals == SIM_ARRIVALS_POISSON ? draw_exponential(mean_ns, rng) : mean_ns;
}
