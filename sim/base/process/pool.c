#include "sim/base/process/pool.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#ifdef __linux__
#include <sys/prctl.h>
#endif

#include "protocol/base/error.h"
#include "sim/base/builder.h"
#include "sim/base/memory.h"

/* What a read takes at once; the pipe of the kernel holds as much. */
#define READ_BYTES 65536
/* Workers are checked this often. A longer gap means that the process was suspended, so at most twice this counts. */
#define CHECK_S 0.1

struct worker {
    pid_t child; /* 0: the place is free */
    void *job;
    int result, noise; /* pipes; -1: at their end */
    double began_s, checked_s;
    double active_s; /* the time until `checked_s`, without suspensions */
    struct sim_builder output,
        noise_text; /* Their memory is reused by the next worker in this slot. */
    bool is_killed, is_overflowed;
};

struct process_pool {
    struct process_pool_spec spec;
    uint32_t running;
    struct pollfd *files;   /* owned; two a worker */
    struct worker *workers; /* owned */
};

struct process_pool *process_pool_new(const struct process_pool_spec *spec)
{
    RP_ASSERT(spec->jobs >= 1 && spec->jobs <= PROCESS_JOBS_MAX);
    struct process_pool *pool = sim_calloc(1, sizeof *pool);
    pool->spec = *spec;
    pool->files = sim_calloc((size_t)spec->jobs * 2, sizeof *pool->files);
    pool->workers = sim_calloc(spec->jobs, sizeof *pool->workers);
    return pool;
}

static void close_file(int *file)
{
    if (*file >= 0) {
        close(*file);
        *file = -1;
    }
}

/* A worker whose pipe is at its end is ending. One that only closed it by mistake is given this long. */
#define LINGER_MS 2000
/* Most are gone after a turn of the processor or two. */
#define LINGER_TURNS 50

static int reap(struct worker *worker)
{
    int status = 0;
    for (int turn = 0; waitpid(worker->child, &status, WNOHANG) == 0; turn++) {
        if (turn == LINGER_TURNS + LINGER_MS) {
            worker->is_killed = true;
            kill(worker->child, SIGKILL);
        }
        if (turn < LINGER_TURNS) {
            (void)sched_yield();
        } else {
            (void)poll(NULL, 0, 1);
        }
    }
    return status;
}

static void end_now(struct worker *worker)
{
    kill(worker->child, SIGKILL);
    (void)reap(worker);
    worker->child = 0;
    close_file(&worker->result);
    close_file(&worker->noise);
}

void process_pool_free(struct process_pool *pool)
{
    if (pool == NULL) {
        return;
    }
    for (uint32_t i = 0; i < pool->spec.jobs; i++) {
        struct worker *worker = &pool->workers[i];
        if (worker->child != 0) {
            end_now(worker);
        }
        sim_builder_clear(&worker->output);
        sim_builder_clear(&worker->noise_text);
    }
    free(pool->workers);
    free(pool->files);
    free(pool);
}

uint32_t process_pool_running(const struct process_pool *pool)
{
    return pool->running;
}

bool process_pool_has_room(const struct process_pool *pool)
{
    return pool->running < pool->spec.jobs;
}

/* ---- In the child ----------------------------------------------------------------------------------- */

/* It is the worker that goes when memory runs out, not the parent; and with the parent, the worker. */
static void bind_to_parent(pid_t parent)
{
#ifdef __linux__
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    int file = open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);
    if (file >= 0) {
        ssize_t ignored = write(file, "1000", 4);
        (void)ignored;
        close(file);
    }
#endif
    if (getppid() != parent) {
        _exit(EXIT_FAILURE); /* it died before it could be bound to */
    }
}

/* A crash leaves no core file behind each seed; a limit of memory makes malloc say no. */
static void limit(const struct process_pool_spec *spec)
{
    struct rlimit none = {0, 0}, memory = {spec->memory_bytes, spec->memory_bytes};
    setrlimit(RLIMIT_CORE, &none);
    if (spec->memory_bytes > 0) {
        setrlimit(RLIMIT_AS, &memory);
    }
}

/* A request to stop may reach the whole process group. Only the parent acts on it, and then kills its workers, so that
 * it never takes an interrupted run for a crash. */
static void reset_signals(void)
{
    signal(SIGINT, SIG_IGN);
    signal(SIGTERM, SIG_IGN);
    signal(SIGHUP, SIG_IGN);
    signal(SIGPIPE, SIG_DFL);
}

static void work(struct process_pool *pool, pid_t parent, void *job, int result, int noise)
{
    bind_to_parent(parent);
    reset_signals();
    dup2(noise, STDOUT_FILENO);
    dup2(noise, STDERR_FILENO);
    close(noise);
    for (uint32_t i = 0; i < pool->spec.jobs; i++) {
        if (pool->workers[i].child != 0) {
            close_file(&pool->workers[i].result);
            close_file(&pool->workers[i].noise);
        }
    }
    limit(&pool->spec);
    int code = pool->spec.work(pool->spec.context, job, result);
    fflush(stdout);
    fflush(stderr);
    _exit(code);
}

/* ---- Starting --------------------------------------------------------------------------------------- */

static int refuse(int files[4], char note_out[PROCESS_NOTE_BYTES], const char *what)
{
    snprintf(note_out, PROCESS_NOTE_BYTES, "%s: %s", what, strerror(errno));
    for (int i = 0; i < 4; i++) {
        close_file(&files[i]);
    }
    return RP_ERR_IO;
}

static bool make_pipe(int ends[2])
{
    return pipe(ends) == 0 && fcntl(ends[0], F_SETFL, O_NONBLOCK) == 0;
}

int process_pool_start(struct process_pool *pool, void *job, char note_out[PROCESS_NOTE_BYTES])
{
    RP_ASSERT(process_pool_has_room(pool));
    int files[4] = {-1, -1, -1, -1};
    struct worker *worker = pool->workers;
    while (worker->child != 0) {
        worker += 1;
    }
    if (!make_pipe(files) || !make_pipe(files + 2)) {
        return refuse(files, note_out, "cannot create a pipe for a run");
    }
    (void)fflush(NULL); /* or the child would print it once more */
    pid_t parent = getpid();
    pid_t child = fork();
    if (child < 0) {
        return refuse(files, note_out, "cannot start a process for a run");
    }
    if (child == 0) {
        close(files[0]);
        close(files[2]);
        work(pool, parent, job, files[1], files[3]);
    }
    close(files[1]);
    close(files[3]);
    worker->child = child;
    worker->job = job;
    worker->result = files[0];
    worker->noise = files[2];
    worker->began_s = worker->checked_s = pool->spec.now();
    worker->active_s = 0;
    sim_builder_truncate(&worker->output, 0);
    sim_builder_truncate(&worker->noise_text, 0);
    worker->is_killed = worker->is_overflowed = false;
    pool->running += 1;
    return 0;
}

/* ---- Gathering -------------------------------------------------------------------------------------- */

static void stop(struct worker *worker, bool *why)
{
    if (!worker->is_killed && !worker->is_overflowed) {
        *why = true;
        kill(worker->child, SIGKILL);
    }
}

static void keep_output(struct worker *worker, const char *bytes, size_t count)
{
    if (worker->output.length_bytes + count > PROCESS_OUTPUT_BYTES) {
        stop(worker, &worker->is_overflowed);
    } else {
        sim_builder_append(&worker->output, rp_view_make(bytes, count));
    }
}

/* The last bytes only. */
static void keep_noise(struct worker *worker, const char *bytes, size_t count)
{
    struct sim_builder *text = &worker->noise_text;
    sim_builder_append(text, rp_view_make(bytes, count));
    if (text->length_bytes > PROCESS_NOISE_BYTES) {
        memmove(text->bytes, text->bytes + text->length_bytes - PROCESS_NOISE_BYTES,
                PROCESS_NOISE_BYTES);
        sim_builder_truncate(text, PROCESS_NOISE_BYTES);
    }
}

/* What is there now, and no more than that. */
static void read_file(struct worker *worker, int *file,
                      void (*keep)(struct worker *worker, const char *bytes, size_t count))
{
    char scratch[READ_BYTES];
    ssize_t count = *file < 0 ? -1 : read(*file, scratch, sizeof scratch);
    if (count > 0) {
        keep(worker, scratch, (size_t)count);
    } else if (count == 0 || (*file >= 0 && errno != EINTR && errno != EAGAIN)) {
        close_file(file);
    }
}

/* Noise may be held open by a child of the worker's; what came until now is enough. */
static bool end_worker(struct process_pool *pool, struct worker *worker)
{
    int status = reap(worker);
    read_file(worker, &worker->noise, keep_noise);
    close_file(&worker->noise);
    struct process_ended ended = {
        .job = worker->job,
        .output = worker->output.bytes,
        .output_bytes = worker->output.length_bytes,
        .noise = worker->noise_text.bytes,
        .is_signalled = WIFSIGNALED(status),
        .signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0,
        .code = WIFEXITED(status) ? WEXITSTATUS(status) : 0,
        .is_killed = worker->is_killed,
        .is_overflowed = worker->is_overflowed,
        .wall_s = pool->spec.now() - worker->began_s,
    };
    worker->child = 0;
    pool->running -= 1;
    return pool->spec.ended(pool->spec.context, &ended);
}

static void kill_late(struct process_pool *pool)
{
    double now_s = pool->spec.now();
    for (uint32_t i = 0; i < pool->spec.jobs && pool->spec.kill_after_s > 0; i++) {
        struct worker *worker = &pool->workers[i];
        const double gap_s = now_s - worker->checked_s;
        worker->active_s += gap_s < 2 * CHECK_S ? gap_s : 2 * CHECK_S;
        worker->checked_s = now_s;
        if (worker->child != 0 && worker->active_s >= pool->spec.kill_after_s) {
            stop(worker, &worker->is_killed);
        }
    }
}

bool process_pool_wait(struct process_pool *pool, double timeout_s)
{
    for (uint32_t i = 0; i < pool->spec.jobs; i++) {
        const struct worker *worker = &pool->workers[i];
        bool is_running = worker->child != 0;
        pool->files[2 * i] =
            (struct pollfd){.fd = is_running ? worker->result : -1, .events = POLLIN};
        pool->files[2 * i + 1] =
            (struct pollfd){.fd = is_running ? worker->noise : -1, .events = POLLIN};
    }
    timeout_s = timeout_s < CHECK_S ? timeout_s : CHECK_S;
    int count = poll(pool->files, (nfds_t)pool->spec.jobs * 2, (int)(timeout_s * 1000) + 1);
    bool is_good = true;
    for (uint32_t i = 0; i < pool->spec.jobs && count > 0 && is_good; i++) {
        struct worker *worker = &pool->workers[i];
        if (pool->files[2 * i + 1].revents != 0) {
            read_file(worker, &worker->noise, keep_noise);
        }
        if (pool->files[2 * i].revents != 0) {
            read_file(worker, &worker->result, keep_output);
            is_good = worker->result >= 0 || end_worker(pool, worker);
        }
    }
    kill_late(pool);
    return is_good;
}

void process_pool_drop(struct process_pool *pool,
                       bool (*is_dropped)(void *context, const void *job))
{
    for (uint32_t i = 0; i < pool->spec.jobs; i++) {
        struct worker *worker = &pool->workers[i];
        if (worker->child != 0 && is_dropped(pool->spec.context, worker->job)) {
            end_now(worker);
            pool->running -= 1;
        }
    }
}

void process_report(int result_file, const void *bytes, size_t size)
{
    const char *at = bytes;
    while (size > 0) {
        ssize_t count = write(result_file, at, size);
        if (count < 0 && errno != EINTR) {
            return;
        }
        at += count > 0 ? count : 0;
        size -= count > 0 ? (size_t)count : 0;
    }
}

bool process_take_report(const struct process_ended *ended, void *report_out, size_t size)
{
    if (ended->output_bytes != size) {
        memset(report_out, 0, size);
        return false;
    }
    memcpy(report_out, ended->output, size);
    return true;
}
