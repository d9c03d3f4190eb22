#define _GNU_SOURCE /* needed for closefrom */
#include "sim/base/process/supervisor.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/failure.h"
#include "sim/base/process/temporary.h"

/* A helper process keeps only these file descriptors. */
enum { CHANNEL_FD, GUARD_FD, OUTPUT_FD, KEPT_FD_COUNT };

/* Forks a helper that ignores all signals but SIGKILL, and has the descriptors `kept` under the numbers above. Its name
 * is not the program's, so `pkill replisim` leaves it to do its work. */
static pid_t fork_helper(const char *name, const int kept[KEPT_FD_COUNT])
{
    sigset_t all, former;
    (void)sigfillset(&all);
    (void)fflush(NULL);
    (void)pthread_sigmask(SIG_SETMASK, &all, &former);
    const pid_t id = fork();
    if (id != 0) {
        (void)pthread_sigmask(SIG_SETMASK, &former, NULL);
        return id;
    }
    (void)setsid();
    (void)prctl(PR_SET_NAME, name);
    int copies[KEPT_FD_COUNT];
    for (int fd = 0; fd < KEPT_FD_COUNT; fd += 1) {
        copies[fd] = fcntl(kept[fd], F_DUPFD, KEPT_FD_COUNT);
    }
    for (int fd = 0; fd < KEPT_FD_COUNT; fd += 1) {
        (void)dup2(copies[fd], fd);
    }
    closefrom(KEPT_FD_COUNT);
    return 0;
}

/* Returns the exit code, as a shell reports it. */
static int await_exit(pid_t id)
{
    int status = 0;
    while (waitpid(id, &status, 0) < 0 && errno == EINTR) {
    }
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

/* Waits even on a descriptor that libuv has made non-blocking. Returns false at the end of the stream. */
static bool receive_int(int fd, int *value_out)
{
    ssize_t length = 0;
    do {
        (void)poll(&(struct pollfd){fd, POLLIN, 0}, 1, -1);
        length = read(fd, value_out, sizeof *value_out);
    } while (length < 0 && (errno == EINTR || errno == EAGAIN));
    return length == sizeof *value_out;
}

/* ---- The folder -------------------------------------------------------------------------------- */

bool folder_guard_start(struct folder_guard *guard_out, struct sim_builder *error_out)
{
    char *pattern = sim_format("%s/replisim-live-XXXXXX", process_temporary_root());
    int ends[2] = {-1, -1};
    const bool is_made = process_create_pipe(ends) && mkdtemp(pattern) != NULL;
    char *path = is_made ? realpath(pattern, NULL) : NULL;
    const pid_t id =
        path != NULL ? fork_helper("live-guard", (int[]){ends[0], ends[0], ends[0]}) : -1;
    if (id == 0) {
        int unused = 0;
        (void)receive_int(CHANNEL_FD, &unused);
        process_temporary_remove(path);
        _exit(0);
    }
    if (id > 0) {
        *guard_out = (struct folder_guard){path, id, ends[1]};
    } else {
        (void)sim_fail(error_out, "cannot create a folder in %s: %s", process_temporary_root(),
                       strerror(errno));
        (void)rmdir(pattern);
        (void)close(ends[1]);
        free(path);
    }
    (void)close(ends[0]);
    free(pattern);
    return id > 0;
}

void folder_guard_stop(struct folder_guard *guard)
{
    if (guard->path != NULL) {
        (void)close(guard->pipe);
        (void)await_exit(guard->id);
        free(guard->path);
        guard->path = NULL;
    }
}

/* ---- Programs ---------------------------------------------------------------------------------- */

/* Calls `visit` with each child of a process and the signal. Returns their number. */
static size_t visit_children(pid_t parent, void (*visit)(pid_t child, int signal), int signal)
{
    char path[64], text[4096];
    (void)snprintf(path, sizeof path, "/proc/%d/task/%d/children", parent, parent);
    const int file = open(path, O_RDONLY | O_CLOEXEC);
    const ssize_t length = file < 0 ? 0 : read(file, text, sizeof text - 1);
    (void)close(file);
    text[length < 0 ? 0 : length] = '\0';
    size_t count = 0;
    for (char *at = text; strchr(at, ' ') != NULL; at += 1, count += 1) {
        visit((pid_t)strtol(at, &at, 10), signal);
    }
    return count;
}

static void end_child(pid_t child, int signal)
{
    (void)kill(child, signal);
    (void)await_exit(child);
}

/* Signals a process and its descendants, whatever their process groups. */
static void signal_tree(pid_t process, int signal)
{
    (void)kill(process, signal);
    (void)visit_children(process, signal_tree, signal);
}

/* Pauses the program when the owner asks for it, and confirms that. Returns false if the owner is gone. */
static bool serve_pause_request(pid_t program)
{
    int request = 0;
    siginfo_t child;
    if (!receive_int(CHANNEL_FD, &request)) {
        return false;
    }
    (void)kill(-program, SIGSTOP);
    (void)visit_children(getpid(), signal_tree, SIGSTOP);
    (void)waitid(P_PID, (id_t)program, &child, WSTOPPED | WEXITED | WNOWAIT);
    (void)send(CHANNEL_FD, &request, sizeof request, MSG_NOSIGNAL);
    return true;
}

/* Returns when the program has ended, or when the owner has closed the socket or died. The program is not reaped, so
 * its id cannot be reused yet. */
static void await_program_or_owner(pid_t program)
{
    sigset_t signals;
    (void)sigemptyset(&signals);
    (void)sigaddset(&signals, SIGCHLD);
    struct pollfd events[] = {{CHANNEL_FD, POLLIN, 0}, {signalfd(-1, &signals, 0), POLLIN, 0}};
    siginfo_t child = {0};
    while (waitid(P_PID, (id_t)program, &child, WEXITED | WNOHANG | WNOWAIT) == 0 &&
           child.si_pid == 0) {
        struct signalfd_siginfo unused;
        (void)poll(events, 2, -1);
        if ((events[0].revents != 0 && !serve_pause_request(program)) ||
            (events[1].revents != 0 && read(events[1].fd, &unused, sizeof unused) < 0)) {
            return;
        }
    }
}

/* libfaketime creates two objects in /dev/shm, which a killed process leaves behind. */
static void remove_faketime_objects(pid_t program)
{
    char name[64];
    (void)snprintf(name, sizeof name, "/faketime_shm_%d", program);
    (void)shm_unlink(name);
    (void)snprintf(name, sizeof name, "/faketime_sem_%d", program);
    (void)sem_unlink(name);
}

/* Sends the program's id, and exits with its exit code. */
[[noreturn]] static void supervise(struct process_spec spec)
{
    int code = 0;
    (void)prctl(PR_SET_CHILD_SUBREAPER, 1);
    for (int number = 1; number < NSIG; number += 1) {
        (void)signal(number, SIG_DFL); /* An inherited handler could swallow an early SIGTERM. */
    }
    spec.input = PROCESS_DISCARD;
    spec.output = spec.errors = OUTPUT_FD;
    spec.dies_with_parent = spec.has_own_group = spec.prints_exec_error = true;
    const pid_t program = process_spawn(&spec);
    if (program > 0) {
        (void)send(CHANNEL_FD, &program, sizeof program, MSG_NOSIGNAL);
        await_program_or_owner(program);
        (void)kill(-program, SIGKILL);
        (void)kill(program, SIGKILL);
        code = await_exit(program);
        while (visit_children(getpid(), end_child, SIGKILL) > 0) {
        }
        remove_faketime_objects(program);
    }
    _exit(code);
}

bool supervisor_start(struct supervisor *supervisor_out, const struct folder_guard *guard,
                      struct process_spec spec)
{
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
        return false;
    }
    const int guard_pipe = guard != NULL ? guard->pipe : spec.output;
    const pid_t id = fork_helper("live-supervisor", (int[]){ends[1], guard_pipe, spec.output});
    if (id == 0) {
        supervise(spec);
    }
    (void)close(ends[1]);
    *supervisor_out = (struct supervisor){.id = id, .socket = ends[0]};
    if (id > 0 && receive_int(ends[0], &supervisor_out->program)) {
        return true;
    }
    if (id > 0) {
        (void)await_exit(id);
    }
    (void)close(ends[0]);
    errno = EAGAIN;
    return false;
}

void supervisor_pause(const struct supervisor *supervisor)
{
    int request = 0;
    (void)send(supervisor->socket, &request, sizeof request, MSG_NOSIGNAL);
    (void)receive_int(supervisor->socket, &request);
}

void supervisor_resume(const struct supervisor *supervisor)
{
    (void)kill(-supervisor->program, SIGCONT);
    (void)visit_children(supervisor->id, signal_tree, SIGCONT);
}

int supervisor_stop(struct supervisor *supervisor)
{
    (void)shutdown(supervisor->socket, SHUT_WR);
    const int code = await_exit(supervisor->id);
    supervisor->id = 0;
    return code;
}
