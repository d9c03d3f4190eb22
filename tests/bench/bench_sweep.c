/* What isolation and storage cost: a sweep against the same runs, bare, in a loop of one process, in
 * CPU seconds of both, on one and the same processor; and what a second worker brings, in wall seconds, on all.
 * The first uses the shortest scenario, because the noise of longer runs exceeds the difference. */
#define _GNU_SOURCE /* sched_setaffinity */

#include <math.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "protocol/base/panic.h"
#include "sim/cluster/world.h"
#include "sim/base/alloc.h"
#include "sim/result/novelty.h"
#include "sim/tools/search/sweep/runner.h"
#include "tests/bench/bench.h"

#define RUNS         (BENCH_IS_OPTIMISED ? 30 : 4)
#define ROUNDS       3
#define SHORT_ROUNDS 21
#define FORKED_BYTES ((size_t)4 << 20)

static double wall_now(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static double seconds_of(struct timeval time)
{
    return (double)time.tv_sec + (double)time.tv_usec / 1e6;
}

/* A loop keeps its processor and that one's caches; a worker that is forked onto another starts with
 * cold ones, which is the price of having several, not of isolation. */
static void keep_to_one_processor(const cpu_set_t *all)
{
    cpu_set_t one;
    size_t number = 0;
    while (!CPU_ISSET(number, all)) {
        number += 1;
    }
    CPU_ZERO(&one);
    CPU_SET(number, &one);
    RP_ASSERT(sched_setaffinity(0, sizeof one, &one) == 0);
}

/* Of this process and of all that it waited for. */
static double cpu_now(void)
{
    double sum = 0;
    static const int whose[] = {RUSAGE_SELF, RUSAGE_CHILDREN};
    for (size_t i = 0; i < 2; i++) {
        struct rusage usage;
        RP_ASSERT(getrusage(whose[i], &usage) == 0);
        sum += seconds_of(usage.ru_utime) + seconds_of(usage.ru_stime);
    }
    return sum;
}

static void no_begin(double timeout_s)
{
    (void)timeout_s;
}

static void no_watch(struct sim_world *world)
{
    (void)world;
}

static bool never(void)
{
    return false;
}

static void ran(void *context, const struct sweep_run *run)
{
    (void)context;
    RP_ASSERT(run->end == SWEEP_END_PASS);
}

static void tick(const struct sweep_state *state)
{
    (void)state;
}

struct times {
    double cpu_s, wall_s;
};

static void listen(void *context, struct sim_world *world)
{
    struct sim_novelty **novelty = context;
    *novelty = sim_novelty_new(sim_libc_alloc());
    sim_novelty_listen(*novelty, sim_world_trace(world));
}

/* With what a sweep keeps of a run (run.h) made and thrown away, in a process of its own: what its runs leave in the heap is not the sweep's to inherit. */
static struct times bare(const struct sweep_source *source)
{
    struct times times = {cpu_now(), wall_now()};
    FILE *nowhere = fopen("/dev/null", "w");
    int status = 0;
    RP_ASSERT(nowhere != NULL);
    pid_t child = fork();
    RP_ASSERT(child >= 0);
    for (uint64_t seed = 1; seed <= RUNS && child == 0; seed++) {
        struct script_outcome outcome;
        struct sim_novelty *novelty = NULL;
        struct script_options options = {
            .path = source->path,
            .text = source->text,
            .seed = seed,
            .watch_context = &novelty,
            .world_begins = listen,
        };
        RP_ASSERT(script_run_file(&options, &outcome) == 0 && outcome.end == SCRIPT_END_PASS);
        RP_ASSERT(sim_result_write_json(outcome.result, nowhere) == 0);
        RP_ASSERT(sweep_extra_write(&outcome, novelty, NULL, nowhere));
        script_outcome_clear(&outcome);
        sim_novelty_free(novelty);
    }
    if (child == 0) {
        _exit(EXIT_SUCCESS);
    }
    fclose(nowhere);
    RP_ASSERT(waitpid(child, &status, 0) == child && status == 0);
    return (struct times){cpu_now() - times.cpu_s, wall_now() - times.wall_s};
}

static struct times swept(const struct sweep_source *source, uint32_t jobs)
{
    char note[SWEEP_NOTE_BYTES], folder[] = "bench-sweep-XXXXXX", file[64];
    struct sweep_db *db = NULL;
    struct sweep_scenario scenario = {source->path, "rolling", 1, NULL};
    struct sweep_plan plan = {&scenario, 1, 1, RUNS, .shard_count = 1};
    struct sweep_identity identity = {"bench", "[]", "[]", 1, RUNS, 0, 1, NULL, NULL};
    static const struct sweep_clockwork clockwork = {wall_now, no_begin, no_watch, never, never};
    struct sweep_drive_spec spec = {
        .plan = &plan,
        .sources = source,
        .jobs = jobs,
        .budget_s = INFINITY,
        .clockwork = &clockwork,
        .ran = ran,
        .tick = tick,
    };
    RP_ASSERT(mkdtemp(folder) != NULL);
    (void)snprintf(file, sizeof file, "%s/results.db", folder);
    RP_ASSERT(sweep_db_open(file, &identity, SWEEP_DB_NEW, &db, note) == SWEEP_OK);
    spec.db = db;
    struct times times = {cpu_now(), wall_now()};
    RP_ASSERT(sweep_drive(&spec, note).ran == RUNS);
    times = (struct times){cpu_now() - times.cpu_s, wall_now() - times.wall_s};
    RP_ASSERT(sweep_db_close(db, note) == SWEEP_OK);
    RP_ASSERT(remove(file) == 0 && remove(folder) == 0);
    return times;
}

/* Returns the CPU seconds of a process that is forked, fills new memory and exits. Like isolation, that is work of the
 * kernel, whose speed differs much between hosts. */
static double measure_fork(void)
{
    const double begin_s = cpu_now();
    for (int run = 0; run < RUNS; run++) {
        int status = 0;
        const pid_t child = fork();
        RP_ASSERT(child >= 0);
        if (child == 0) {
            void *memory = mmap(NULL, FORKED_BYTES, PROT_READ | PROT_WRITE,
                                MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
            RP_ASSERT(memory != MAP_FAILED);
            (void)madvise(memory, FORKED_BYTES, MADV_NOHUGEPAGE); /* Some kernels have none. */
            memset(memory, 1, FORKED_BYTES);
            _exit(EXIT_SUCCESS);
        }
        RP_ASSERT(waitpid(child, &status, 0) == child && status == 0);
    }
    return (cpu_now() - begin_s) / RUNS;
}

static void measure_overhead(void)
{
    struct sweep_source source;
    double overheads_s[SHORT_ROUNDS], bare_s[SHORT_ROUNDS], forks_s[SHORT_ROUNDS];
    cpu_set_t all;
    RP_ASSERT(sched_getaffinity(0, sizeof all, &all) == 0);
    sweep_source_read(REPLISIM_SOURCE_DIR "/tests/bench/idle.lua", &source);
    RP_ASSERT(source.text != NULL);
    keep_to_one_processor(&all);
    for (int round = 0; round < SHORT_ROUNDS; round++) {
        bare_s[round] = bare(&source).cpu_s / RUNS;
        overheads_s[round] = swept(&source, 1).cpu_s / RUNS - bare_s[round];
        forks_s[round] = measure_fork();
    }
    RP_ASSERT(sched_setaffinity(0, sizeof all, &all) == 0);
    double overhead_s = bench_median(overheads_s, SHORT_ROUNDS);
    double fork_s = bench_median(forks_s, SHORT_ROUNDS);
    printf("sweep: %.1f ms a bare run; isolation and storage add %.1f ms; a fork takes %.1f ms\n",
           bench_median(bare_s, SHORT_ROUNDS) * 1e3, overhead_s * 1e3, fork_s * 1e3);
    bench_print_metric("overhead", fmax(overhead_s, 0) / fork_s);
    sweep_source_clear(&source);
}

static void measure_workers(void)
{
    struct sweep_source source;
    double run_s[ROUNDS], ratios[ROUNDS];
    sweep_source_read(REPLISIM_SOURCE_DIR "/scenarios/rotation/rolling.lua", &source);
    RP_ASSERT(source.text != NULL);
    for (int round = 0; round < ROUNDS; round++) {
        struct times one = swept(&source, 1), two = swept(&source, 2);
        run_s[round] = one.cpu_s / RUNS;
        ratios[round] = two.wall_s / one.wall_s;
    }
    bench_print_seconds("run", bench_median(run_s, ROUNDS));
    bench_print_metric("two_workers", bench_median(ratios, ROUNDS));
    sweep_source_clear(&source);
}

int main(void)
{
    measure_overhead();
    measure_workers();
    return 0;
}
