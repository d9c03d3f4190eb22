/* Tests the gaps between the arrivals of open-loop load. */
#include "sim/engine/arrivals.h"

#include <math.h>

#include "tests/lib/test.h"

TEST(even_gaps_draw_nothing)
{
    struct sim_rng rng;
    sim_rng_init(&rng, 1, "test", rp_view_text(NULL), 0);
    const struct sim_rng before = rng;
    ck_assert_uint_eq(sim_arrivals_gap(SIM_ARRIVALS_EVEN, 12345, &rng), 12345);
    ck_assert_mem_eq(&before, &rng, sizeof rng);
}

/* The mean, and the share of the gaps above each multiple of half the mean, are within four standard errors. */
TEST(poisson_gaps_are_exponential)
{
    constexpr int GAP_COUNT = 200000;
    constexpr int STEP_COUNT = 12;
    struct sim_rng rng;
    double sum_s = 0, above[STEP_COUNT] = {0};
    sim_rng_init(&rng, 1, "test", rp_view_text(NULL), 0);
    for (int draw = 0; draw < GAP_COUNT; draw += 1) {
        const double gap_s =
            (double)sim_arrivals_gap(SIM_ARRIVALS_POISSON, RP_NS_PER_S, &rng) / 1e9;
        sum_s += gap_s;
        for (int step = 0; step < STEP_COUNT; step += 1) {
            above[step] += gap_s > (step + 1) / 2.0;
        }
    }
    ck_assert_double_eq_tol(sum_s / GAP_COUNT, 1, 4 / sqrt(GAP_COUNT));
    for (int step = 0; step < STEP_COUNT; step += 1) {
        const double share = exp(-(step + 1) / 2.0);
        ck_assert_double_eq_tol(above[step] / GAP_COUNT, share,
                                4 * sqrt(share * (1 - share) / GAP_COUNT));
    }
}

TEST(a_long_mean_does_not_overflow)
{
    struct sim_rng rng;
    int capped_count = 0;
    sim_rng_init(&rng, 1, "test", rp_view_text(NULL), 0);
    for (int draw = 0; draw < 1000; draw += 1) {
        const rp_time_ns gap_ns =
            sim_arrivals_gap(SIM_ARRIVALS_POISSON, SIM_ARRIVALS_GAP_MAX_NS, &rng);
        ck_assert_uint_le(gap_ns, SIM_ARRIVALS_GAP_MAX_NS);
        capped_count += gap_ns == SIM_ARRIVALS_GAP_MAX_NS;
    }
    ck_assert_int_gt(capped_count, 300);
}
