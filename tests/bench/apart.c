#include "tests/bench/apart.h"

#include <stdlib.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "protocol/base/panic.h"

static struct bench_cost measure_in_this_process(const char *name, const char *const *sets,
                                                 size_t set_count)
{
    struct script_outcome outcome;
    struct bench_times times;
    struct rusage usage;
    double began_s = bench_seconds();
    bench_run(name, sets, set_count, &outcome, &times);
    struct bench_cost cost = {.events = outcome.result->events,
                              .bytes_replicated = outcome.result->bytes_replicated};
    script_outcome_clear(&outcome);
    cost.seconds = bench_seconds() - began_s;
    RP_ASSERT(getrusage(RUSAGE_SELF, &usage) == 0);
    cost.memory_bytes = (uint64_t)usage.ru_maxrss * 1024;
    return cost;
}

struct bench_cost bench_run_in_subprocess(const char *name, const char *const *sets,
                                          size_t set_count)
{
    struct bench_cost cost;
    int ends[2], status = 0;
    RP_ASSERT(fflush(stdout) == 0 && pipe(ends) == 0);
    pid_t child = fork();
    RP_ASSERT(child >= 0);
    if (child == 0) {
        cost = measure_in_this_process(name, sets, set_count);
        _exit(write(ends[1], &cost, sizeof cost) == sizeof cost ? EXIT_SUCCESS : EXIT_FAILURE);
    }
    close(ends[1]);
    if (waitpid(child, &status, 0) != child || status != 0 ||
        read(ends[0], &cost, sizeof cost) != sizeof cost) {
        fprintf(stderr, "%s: the run failed\n", name);
        exit(EXIT_FAILURE);
    }
    close(ends[0]);
    return cost;
}
