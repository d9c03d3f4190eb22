/* Checks that the cost grows linearly with the number of files. Rotates five nodes with 1,000,
 * 10,000 and 100,000 files of 100 bytes, alternately, and measures the run's CPU time per copy.
 * Then replaces one pod under a steady flush, with 10,000 and 100,000 files of 4 KiB that are either declared or
 * flushed, and compares the CPU time and memory of whole runs. */
#include <stdlib.h>

#include "tests/bench/apart.h"

#define ROUND_COUNT 3
#define SIZE_COUNT  3
#define FILE_BYTES  100
#define SECONDS_MIN 5.0
#define RATIO_MAX   1.3
/* Ten times the files may cost this many times as much. */
#define TENFOLD_TIME_MAX   13.0
#define TENFOLD_MEMORY_MAX 10.0

/* Returns the CPU time per file copy. A shared host's speed varies, so short runs are repeated for SECONDS_MIN. */
static double cpu_seconds_per_file_copy(unsigned file_count)
{
    char files[32], bytes[32];
    const char *sets[] = {files, bytes};
    double seconds = 0;
    uint64_t replicated_bytes = 0;
    (void)snprintf(files, sizeof files, "files=%u", file_count);
    (void)snprintf(bytes, sizeof bytes, "bytes=%u", FILE_BYTES);
    do {
        struct bench_cost cost = bench_run_in_subprocess("rotation.lua", sets, 2);
        seconds += cost.seconds;
        replicated_bytes += cost.bytes_replicated;
    } while (BENCH_IS_JUDGED && seconds < SECONDS_MIN);
    return seconds * FILE_BYTES / (double)replicated_bytes;
}

static bool is_cost_per_copy_constant(void)
{
    const unsigned first = BENCH_IS_JUDGED ? 1000 : 2;
    const unsigned file_counts[SIZE_COUNT] = {first, 10 * first, 100 * first};
    double seconds[SIZE_COUNT][ROUND_COUNT], least_s = 1e9, most_s = 0;
    for (size_t round = 0; round < ROUND_COUNT; round += 1) {
        for (size_t size = 0; size < SIZE_COUNT; size += 1) {
            seconds[size][round] = cpu_seconds_per_file_copy(file_counts[size]);
        }
    }
    printf("a copy of %u bytes:", FILE_BYTES);
    for (size_t size = 0; size < SIZE_COUNT; size += 1) {
        double copy_s = bench_median(seconds[size], ROUND_COUNT);
        printf("%s %.1f us among %u files", size == 0 ? "" : ",", copy_s * 1e6, file_counts[size]);
        least_s = copy_s < least_s ? copy_s : least_s;
        most_s = copy_s > most_s ? copy_s : most_s;
    }
    printf(": ratio of dearest to cheapest %.2f (at most %.1f)\n", most_s / least_s, RATIO_MAX);
    return most_s / least_s <= RATIO_MAX;
}

static struct bench_cost replace_one_pod(unsigned file_count, bool is_flushed)
{
    char files[32];
    const char *sets[] = {files, is_flushed ? "flushed=true" : "flushed=false", "every=1s"};
    (void)snprintf(files, sizeof files, "files=%u", file_count);
    return bench_run_in_subprocess("many_files.lua", sets, 3);
}

/* The small run is timed before and after the large one, because a shared host's speed varies. */
static bool is_replacement_linear(bool is_flushed)
{
    const unsigned few_count = BENCH_IS_JUDGED ? 10000 : 5;
    const struct bench_cost before = replace_one_pod(few_count, is_flushed);
    const struct bench_cost many = replace_one_pod(10 * few_count, is_flushed);
    const struct bench_cost after = replace_one_pod(few_count, is_flushed);
    const double time_ratio = 2 * many.seconds / (before.seconds + after.seconds);
    const double memory_ratio = (double)many.memory_bytes / (double)before.memory_bytes;
    printf("one pod replaced among %u %s files: %.1f s, %.0f MiB; ratio to %u files %.1f in time "
           "(at most %.0f), "
           "%.1f in memory (at most %.0f)\n",
           10 * few_count, is_flushed ? "flushed" : "declared", many.seconds,
           (double)many.memory_bytes / (1 << 20), few_count, time_ratio, TENFOLD_TIME_MAX,
           memory_ratio, TENFOLD_MEMORY_MAX);
    return time_ratio <= TENFOLD_TIME_MAX && memory_ratio <= TENFOLD_MEMORY_MAX;
}

int main(void)
{
    bool is_linear = is_cost_per_copy_constant();
    is_linear = is_replacement_linear(false) && is_linear;
    is_linear = is_replacement_linear(true) && is_linear;
    return is_linear || !BENCH_IS_JUDGED ? EXIT_SUCCESS : EXIT_FAILURE;
}
