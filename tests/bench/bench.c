#include "tests/bench/bench.h"

#include <stdlib.h>
#include <time.h>

#include "sim/run/process.h"

/* As the program does it. */
__attribute__((constructor)) static void prepare(void)
{
    sim_process_prepare();
}

double bench_seconds(void)
{
    struct timespec now;
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static int compare(const void *left, const void *right)
{
    double a = *(const double *)left;
    double b = *(const double *)right;
    return (a > b) - (a < b);
}

double bench_median(double *values, size_t count)
{
    qsort(values, count, sizeof *values, compare);
    return values[count / 2];
}

unsigned bench_size(int argument_count, char **arguments, unsigned full_size)
{
    if (argument_count == 1) {
        return full_size;
    }
    char *end = NULL;
    const unsigned long size = strtoul(arguments[1], &end, 10);
    if (argument_count > 2 || *end != '\0' || size == 0 || size > full_size) {
        fprintf(stderr, "usage: %s [SIZE], with a size from 1 to %u\n", arguments[0], full_size);
        exit(2);
    }
    return (unsigned)size;
}

static void world_begins(void *context, struct sim_world *world)
{
    struct bench_times *times = context;
    (void)world;
    times->begin_s = bench_seconds();
}

static void world_ends(void *context, struct sim_world *world)
{
    struct bench_times *times = context;
    (void)world;
    times->end_s = bench_seconds();
}

void bench_run(const char *name, const char *const *sets, size_t set_count,
               struct script_outcome *outcome_out, struct bench_times *times_out)
{
    bench_run_seed(name, sets, set_count, 1, outcome_out, times_out);
}

void bench_run_seed(const char *name, const char *const *sets, size_t set_count, uint64_t seed,
                    struct script_outcome *outcome_out, struct bench_times *times_out)
{
    char path[1024];
    (void)snprintf(path, sizeof path, REPLISIM_SOURCE_DIR "/tests/bench/%s", name);
    struct script_options options = {
        .path = path,
        .sets = sets,
        .set_count = set_count,
        .seed = seed,
        .watch_context = times_out,
        .world_begins = world_begins,
        .world_ends = world_ends,
    };
    int error = script_run_file(&options, outcome_out);
    if (error == 0 && outcome_out->end == SCRIPT_END_PASS) {
        return;
    }
    fprintf(stderr, "%s: did not pass: %s\n", path, outcome_out->error);
    for (size_t row = 0; outcome_out->result != NULL && row < outcome_out->result->violation_count;
         row += 1) {
        const struct sim_violation *violation = &outcome_out->result->violations[row];
        fprintf(stderr, "%s at %s: %s\n", violation->property, violation->place, violation->detail);
    }
    exit(1);
}
