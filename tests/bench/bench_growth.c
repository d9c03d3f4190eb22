/* Measures whether the cost grows linearly with the number of files.
 *
 * usage: bench_growth [FILES]
 *
 * Rotates five nodes with FILES files of 100 bytes, by default 100,000, and with a tenth and a
 * hundredth as many, and compares the CPU time per copy. Then replaces one pod under a steady flush,
 * with FILES files of 4 KiB that are either declared or flushed, and compares CPU time and memory
 * with those for a tenth as many. A shared host's speed varies, so the small runs take place both
 * before and after the large one. */
#include "tests/bench/apart.h"

#define FULL_FILE_COUNT 100000
#define SIZE_COUNT      3
#define FILE_BYTES      100

static double cpu_seconds_per_file_copy(unsigned file_count, unsigned run_count)
{
    char files[32], bytes[32];
    const char *sets[] = {files, bytes};
    double seconds = 0;
    uint64_t replicated_bytes = 0;
    (void)snprintf(files, sizeof files, "files=%u", file_count);
    (void)snprintf(bytes, sizeof bytes, "bytes=%u", FILE_BYTES);
    for (unsigned run = 0; run < run_count; run += 1) {
        struct bench_cost cost = bench_run_in_subprocess("rotation.lua", sets, 2);
        seconds += cost.seconds;
        replicated_bytes += cost.bytes_replicated;
    }
    return seconds * FILE_BYTES / (double)replicated_bytes;
}

static void measure_copies(unsigned file_count)
{
    const unsigned file_counts[SIZE_COUNT] = {file_count / 100, file_count / 10, file_count};
    const unsigned run_counts[SIZE_COUNT] = {10, 1, 1};
    double copy_s[SIZE_COUNT];
    for (size_t size = 0; size < SIZE_COUNT; size += 1) {
        copy_s[size] = cpu_seconds_per_file_copy(file_counts[size], run_counts[size]);
    }
    for (size_t size = 0; size < SIZE_COUNT - 1; size += 1) {
        copy_s[size] += cpu_seconds_per_file_copy(file_counts[size], run_counts[size]);
        copy_s[size] /= 2;
    }
    for (size_t size = 0; size < SIZE_COUNT; size += 1) {
        printf("a copy among %u files: %.1f us\n", file_counts[size], copy_s[size] * 1e6);
    }
    bench_print_metric("copy_tenfold", copy_s[2] / copy_s[1]);
    bench_print_metric("copy_hundredfold", copy_s[2] / copy_s[0]);
}

static struct bench_cost replace_one_pod(unsigned file_count, bool is_flushed)
{
    char files[32];
    const char *sets[] = {files, is_flushed ? "flushed=true" : "flushed=false", "every=1s"};
    (void)snprintf(files, sizeof files, "files=%u", file_count);
    return bench_run_in_subprocess("many_files.lua", sets, 3);
}

static void measure_replacement(unsigned file_count, bool is_flushed)
{
    const char *name = is_flushed ? "flushed" : "declared";
    const struct bench_cost before = replace_one_pod(file_count / 10, is_flushed);
    const struct bench_cost many = replace_one_pod(file_count, is_flushed);
    const struct bench_cost after = replace_one_pod(file_count / 10, is_flushed);
    printf("one pod replaced among %u %s files: %.1f s, %.0f MiB\n", file_count, name, many.seconds,
           (double)many.memory_bytes / (1 << 20));
    printf("metric %s_cpu %g\n", name, 2 * many.seconds / (before.seconds + after.seconds));
    printf("metric %s_memory %g\n", name, (double)many.memory_bytes / (double)before.memory_bytes);
}

int main(int argument_count, char **arguments)
{
    const unsigned file_count =
        BENCH_IS_OPTIMISED ? bench_size(argument_count, arguments, FULL_FILE_COUNT) : 200;
    measure_copies(file_count);
    measure_replacement(file_count, false);
    measure_replacement(file_count, true);
    return 0;
}
