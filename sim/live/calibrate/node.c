/* How long a node is away when it is restarted, beyond what is meant: its process has to end, and the next one to start.
 * `replisim node` is run for it, alone in a cluster of its own. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/wait.h>
#include <unistd.h>
#ifdef __linux__
#include <sys/prctl.h>
#endif

#include "sim/live/calibrate/measure.h"
#include "sim/cli/common/cli.h"

#define STARTED     "started:" /* in its log, once it listens */
#define PATIENCE_MS 10000
#define LOG_BYTES   2048

extern char **environ;

struct process {
    pid_t pid;
    int log_fd;
    char log[LOG_BYTES]; /* the last of it */
    size_t log_bytes;
};

/* The user's variables but those of a node. Owned; the texts are not. NULL: out of memory. */
static char **make_environment(char *secret)
{
    size_t count = 0, kept = 0;
    while (environ[count] != NULL) {
        count += 1;
    }
    char **variables = calloc(count + 2, sizeof *variables);
    for (size_t i = 0; variables != NULL && i < count; i += 1) {
        if (strncmp(environ[i], "ARC_", 4) != 0) {
            variables[kept++] = environ[i];
        }
    }
    if (variables != NULL) {
        variables[kept] = secret;
    }
    return variables;
}

/* In the child: never returns. There are other threads, so it only makes system calls. */
static void become_node(int log_fd, pid_t parent, char *const *words, char *const *variables)
{
    sigset_t none;
    sigemptyset(&none);
#ifdef __linux__
    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
#endif
    if (getppid() == parent && dup2(log_fd, STDERR_FILENO) >= 0 &&
        sigprocmask(SIG_SETMASK, &none, NULL) == 0) {
        (void)execve((const char *)getauxval(AT_EXECFN), words, variables);
    }
    _exit(127);
}

static bool start(struct process *process, const char *folder)
{
    char data[4200], secret[] = "ARC_CLUSTER_SHARED_SECRET=calibrate";
    char command[] = "replisim", node[] = "node", data_option[] = "--data", listen[] = "--listen",
         address[] = "127.0.0.1:0", config[] = "--config", name[] = "node_id=calibrated",
         bootstrap[] = "--bootstrap";
    char *words[] = {command, node,   data_option, data,      listen,
                     address, config, name,        bootstrap, NULL};
    char **variables = make_environment(secret);
    int fds[2];
    pid_t parent = getpid();
    (void)snprintf(data, sizeof data, "%s/node", folder);
    process->pid = -1;
    process->log_bytes = 0;
    if (variables == NULL || pipe(fds) != 0) {
        free(variables);
        return false;
    }
    (void)fcntl(fds[0], F_SETFD, FD_CLOEXEC);
    (void)fcntl(fds[1], F_SETFD, FD_CLOEXEC);
    process->pid = fork();
    if (process->pid == 0) {
        become_node(fds[1], parent, words, variables);
    }
    (void)close(fds[1]);
    process->log_fd = fds[0];
    free(variables);
    return process->pid > 0;
}

/* False: it says nothing more, or nothing for long. */
static bool read_log(struct process *process)
{
    struct pollfd ready = {.fd = process->log_fd, .events = POLLIN};
    if (process->log_bytes > LOG_BYTES / 2) {
        process->log_bytes = 0;
    }
    if (poll(&ready, 1, PATIENCE_MS) <= 0) {
        return false;
    }
    ssize_t got = read(process->log_fd, process->log + process->log_bytes,
                       LOG_BYTES - 1 - process->log_bytes);
    process->log_bytes += got > 0 ? (size_t)got : 0;
    process->log[process->log_bytes] = '\0';
    return got > 0;
}

static bool await_start(struct process *process)
{
    bool is_started = false;
    while (!is_started && read_log(process)) {
        is_started = strstr(process->log, STARTED) != NULL;
    }
    return is_started;
}

/* In order; by force when it says nothing for long. Its log ends with the process. */
static bool stop(struct process *process)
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

bool cli_measure_node(const char *folder, struct cli_samples all[CLI_QUANTITY_COUNT],
                      char note_out[CLI_NOTE_BYTES])
{
    struct process process;
    double began_s = cli_watch_now();
    if (!start(&process, folder)) {
        (void)snprintf(note_out, CLI_NOTE_BYTES, "no process can be started: %s", strerror(errno));
        return false;
    }
    bool is_started = await_start(&process);
    bool is_stopped = stop(&process);
    double taken_s = cli_watch_now() - began_s;
    (void)close(process.log_fd);
    if (!is_started || !is_stopped) {
        (void)snprintf(note_out, CLI_NOTE_BYTES, "a node does not start and stop: %.200s",
                       process.log_bytes > 0 ? process.log : "it says nothing");
        return false;
    }
    cli_sample(&all[CLI_NODE_RESTART], taken_s);
    cli_round_end(&all[CLI_NODE_RESTART]);
    return true;
}
