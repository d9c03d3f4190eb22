/* Measures the CPU time and memory of large clusters, whose work grows with the number of node
 * pairs. The unit of time is one SHA-256 of 1 GiB. */
#include <inttypes.h>
#include <stdlib.h>

#include "tests/bench/apart.h"

#define MIB ((uint64_t)1 << 20)

struct benchmark_case {
    const char *title, *scenario;
    const char *size,
        *trial_size; /* --set values for a full run, and for a small one without limits */
    double ratio_max;
    uint64_t memory_bytes_max;
};

static const struct benchmark_case ROWS[] = {
    {"200 idle readers", "readers.lua", "readers=200", "readers=5", 20, 512 * MIB},
    {"1,000 nodes with 10,000 files, one replaced", "thousand.lua", "nodes=1000", "nodes=3", 300,
     4096 * MIB},
};

static bool run_and_check_limits(const struct benchmark_case *row)
{
    struct bench_cost cost =
        bench_run_in_subprocess(row->scenario, BENCH_IS_JUDGED ? &row->size : &row->trial_size, 1);
    double ratio = cost.seconds / cost.sha256_s;
    printf("%s: %.1f s, %" PRIu64 " events, %" PRIu64 " MiB (at most %" PRIu64
           "): ratio to SHA-256 of 1 GiB %.1f (at most %.0f)\n",
           row->title, cost.seconds, cost.events, cost.memory_bytes / MIB,
           row->memory_bytes_max / MIB, ratio, row->ratio_max);
    return ratio <= row->ratio_max && cost.memory_bytes <= row->memory_bytes_max;
}

int main(void)
{
    bool is_good = true;
    for (size_t index = 0; index < sizeof ROWS / sizeof ROWS[0]; index += 1) {
        is_good = run_and_check_limits(&ROWS[index]) && is_good;
    }
    return is_good || !BENCH_IS_JUDGED ? EXIT_SUCCESS : EXIT_FAILURE;
}
