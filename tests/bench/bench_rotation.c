/* The incident that file replication exists for, timed: 5 nodes, 1000 files of 64 KiB, the writer
 * lost and replaced by a fresh pod. The time of the whole run, set-up and closing included, is compared
 * with that of SHA-256 over every copy, which real nodes cannot save. */
#include <inttypes.h>

#include "tests/bench/bench.h"

#define ROUND_COUNT 5

struct row {
    const char *name;
    const char *closing; /* a --set */
    double seconds[ROUND_COUNT];
    uint64_t events, bytes_hashed, copies;
};

static void run_once(struct row *row, int round)
{
    const char *sets[] = {row->closing, BENCH_IS_OPTIMISED ? "files=1000" : "files=10"};
    struct script_outcome outcome;
    struct bench_times times;
    bench_run("rotation.lua", sets, 2, &outcome, &times);
    row->seconds[round] = times.end_s - times.begin_s;
    row->bytes_hashed = outcome.result->bytes_hashed;
    row->events = outcome.result->events;
    row->copies = outcome.result->bytes_replicated / 65536;
    script_outcome_clear(&outcome);
}

static void print_row(struct row *row)
{
    double median_s = bench_median(row->seconds, ROUND_COUNT);
    printf("rotation, %s: %.3f s, %.0f MB hashed, %" PRIu64 " pulls, %.1f events a pull\n",
           row->closing, median_s, (double)row->bytes_hashed / 1e6, row->copies,
           (double)row->events / (double)row->copies);
    bench_print_seconds(row->name, median_s * (1 << 30) / (double)row->bytes_hashed);
}

int main(void)
{
    struct row rows[] = {
        {.name = "short", .closing = "closing=short"},
        {.name = "full", .closing = "closing=full"},
    };
    for (int round = 0; round < ROUND_COUNT; round += 1) {
        run_once(&rows[0], round);
        run_once(&rows[1], round);
    }
    print_row(&rows[0]);
    print_row(&rows[1]);
    return 0;
}
