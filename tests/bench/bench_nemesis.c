/* What random trouble costs: three virtual minutes of five nodes under load with every kind of it,
 * set-up and closing included. */
#include <inttypes.h>

#include "tests/bench/bench.h"

#define SEED_COUNT 9

int main(void)
{
    double seconds[SEED_COUNT];
    uint64_t events = 0, decisions = 0;
    double longest = 0;
    int count = BENCH_IS_OPTIMISED ? SEED_COUNT : 1;
    for (int row = 0; row < count; row += 1) {
        struct script_outcome outcome;
        struct bench_times times;
        bench_run_seed("../../scenarios/nemesis/storm.lua", NULL, 0, (uint64_t)row + 1, &outcome,
                       &times);
        seconds[row] = times.end_s - times.begin_s;
        longest = seconds[row] > longest ? seconds[row] : longest;
        events += outcome.result->events;
        decisions += outcome.result->decision_count;
        script_outcome_clear(&outcome);
    }
    double median_s = bench_median(seconds, (size_t)count);
    printf("nemesis: median %.3f s, longest %.3f s, %" PRIu64 " events and %" PRIu64
           " decisions a run\n",
           median_s, longest, events / (uint64_t)count, decisions / (uint64_t)count);
    bench_print_seconds("storm", median_s);
    return 0;
}
