/* Measures the CPU time of 300 virtual seconds of an idle cluster of five nodes. The set-up and the
 * final checks are measured alone, and subtracted. */
#include "tests/bench/bench.h"

#define ROUND_COUNT (BENCH_IS_OPTIMISED ? 25 : 1)

static double cpu_seconds(const char *setting)
{
    struct script_outcome outcome;
    struct bench_times times;
    bench_run("idle.lua", &setting, 1, &outcome, &times);
    script_outcome_clear(&outcome);
    return times.end_s - times.begin_s;
}

int main(void)
{
    double idle_s[ROUND_COUNT];
    for (size_t round = 0; round < ROUND_COUNT; round += 1) {
        const double whole_s = cpu_seconds("seconds=300");
        idle_s[round] = whole_s - cpu_seconds("seconds=0");
    }
    const double median_s = bench_median(idle_s, ROUND_COUNT);
    printf("300 idle seconds: %.1f ms\n", median_s * 1e3);
    bench_print_seconds("cpu", median_s);
    return 0;
}
