/* Measures the downtime that a restart adds: one process must stop and the next one start. This runs `replisim
 * node` as a cluster of one. */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>
#include <uv.h>

#include "sim/base/process/spawn.h"
#include "sim/tools/node/calibrate/measure.h"

#define STARTED    "started:" /* A node logs this text once it listens. */
#define TIMEOUT_MS 10000
#define LOG_BYTES  2048

struct node_process {
    pid_t pid;
    int log_fd;
    char log[LOG_BYTES]; /* the most recent log output of the node */
    size_t log_bytes;
};

/* Spawns `replisim node`. Returns false on failure, with errno set. */
static bool start_node_process(struct node_process *process, const char *folder)
{
    int ends[2];
    if (!process_create_pipe(ends)) {
        return false;
    }
    char *data = sim_format("%s/node", folder), *program = process_own_program();
    const char *const arguments[] = {"replisim",    "node",        "--data",   data,
                                     "--listen",    "127.0.0.1:0", "--config", "node_id=calibrated",
                                     "--bootstrap", NULL};
    const struct process_spec spec = {
        .program = program,
        .arguments = arguments,
        .environment = (const char *const[]){"ARC_", "ARC_CLUSTER_SHARED_SECRET=calibrate", NULL},
        .errors = ends[1],
        .dies_with_parent = true,
    };
    *process = (struct node_process){.pid = process_spawn(&spec), .log_fd = ends[0]};
    (void)close(ends[1]);
    free(data);
    free(program);
    return process->pid > 0;
}

/* Reads more of the node's log output. Returns false at the end of the log, or after a timeout. */
static bool read_log(struct node_process *process)
{
    struct pollfd ready = {.fd = process->log_fd, .events = POLLIN};
    if (process->log_bytes > LOG_BYTES / 2) {
        process->log_bytes = 0;
    }
    if (poll(&ready, 1, TIMEOUT_MS) <= 0) {
        return false;
    }
    ssize_t got = read(process->log_fd, process->log + process->log_bytes,
                       LOG_BYTES - 1 - process->log_bytes);
    process->log_bytes += got > 0 ? (size_t)got : 0;
    process->log[process->log_bytes] = '\0';
    return got > 0;
}

/* Stops the node gracefully, or kills it if it neither logs nor exits within the timeout. Returns true for exit code
 * 0. */
static bool stop_node_process(struct node_process *process)
{
    int status = 0;
    (void)kill(process->pid, SIGTERM);
    while (read_log(process)) {
    }
    struct pollfd ended = {.fd = process->log_fd, .events = POLLIN};
    if (poll(&ended, 1, 0) == 0) {
        (void)kill(process->pid, SIGKILL);
    }
    return waitpid(process->pid, &status, 0) == process->pid && WIFEXITED(status) &&
           WEXITSTATUS(status) == 0;
}

bool calibrate_measure_node_restart(const char *folder, struct calibrate_samples *all,
                                    struct sim_builder *error_out)
{
    struct node_process process;
    uint64_t began_ns = uv_hrtime();
    if (!start_node_process(&process, folder)) {
        return sim_fail(error_out, "cannot start a process: %s", strerror(errno));
    }
    bool is_started = false;
    while (!is_started && read_log(&process)) {
        is_started = strstr(process.log, STARTED) != NULL;
    }
    bool is_stopped = stop_node_process(&process);
    double taken_s = calibrate_seconds_since(began_ns);
    (void)close(process.log_fd);
    if (!is_started || !is_stopped) {
        return sim_fail(error_out, "a test node failed to start and stop: %.200s",
                        process.log_bytes > 0 ? process.log : "it printed nothing");
    }
    calibrate_add_sample(&all[CALIBRATE_NODE_RESTART], taken_s);
    return true;
}
