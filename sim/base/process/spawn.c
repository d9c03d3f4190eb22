#define _GNU_SOURCE /* needed for program_invocation_name */
#include "sim/base/process/spawn.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/auxv.h>
#include <sys/wait.h>
#include <unistd.h>
#ifdef __linux__
#include <sys/prctl.h>
#endif

#include "protocol/base/panic.h"
#include "sim/base/memory.h"

char *process_own_program(void)
{
    /* AT_BASE is 0 if the tarball's launcher ran its own dynamic loader. argv[0] is then the launcher. */
    const char *name = getauxval(AT_BASE) == 0
                           ? program_invocation_name
                           : (const char *)getauxval(AT_EXECFN); /* NOLINT(*-no-int-to-ptr) */
    char *path = realpath(name, NULL);
    return path != NULL ? path : sim_copy_text(name);
}

static bool is_env_variable_overridden(const char *variable, const char *const *changes)
{
    for (; changes != NULL && *changes != NULL; changes += 1) {
        const size_t length = strcspn(*changes, "=");
        const bool is_prefix = (*changes)[length] == '\0';
        if (strncmp(variable, *changes, length) == 0 && (is_prefix || variable[length] == '=')) {
            return true;
        }
    }
    return false;
}

/* Returns a NULL-terminated array, which the caller frees. Its strings are borrowed. */
static const char **make_environment(const char *const *changes)
{
    SIM_ARRAY(const char *) variables = {0};
    for (char **variable = environ; variable != NULL && *variable != NULL; variable += 1) {
        if (!is_env_variable_overridden(*variable, changes)) {
            *SIM_APPEND(variables) = *variable;
        }
    }
    for (; changes != NULL && *changes != NULL; changes += 1) {
        const char *equals = strchr(*changes, '=');
        if (equals != NULL && equals[1] != '\0') {
            *SIM_APPEND(variables) = *changes;
        }
    }
    *SIM_APPEND(variables) = NULL;
    return variables.items;
}

/* The exec functions do not change their strings, but their signatures predate const. */
static char **cast_away_const(const char *const *strings)
{
    const union {
        const char *const *constant;
        char **plain;
    } cast = {strings};
    return cast.plain;
}

static bool redirect_standard_stream(int source, int stream)
{
    if (source == PROCESS_INHERIT) {
        return true;
    }
    const int file = source == PROCESS_DISCARD ? open("/dev/null", O_RDWR | O_CLOEXEC) : source;
    return file >= 0 && dup2(file, stream) >= 0 && fcntl(stream, F_SETFD, 0) == 0;
}

/* Runs in the child. It must not allocate, because another thread may have held the allocator's lock at the fork. */
[[noreturn]] static void set_up_child_and_exec(const struct process_spec *spec,
                                               const char **variables, pid_t parent)
{
    sigset_t no_signals;
    (void)sigemptyset(&no_signals);
#ifdef __linux__
    if (spec->dies_with_parent) {
        (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
    }
#endif
    if ((spec->dies_with_parent && getppid() != parent) ||
        (spec->has_own_group && setpgid(0, 0) != 0) ||
        (spec->folder != NULL && chdir(spec->folder) != 0) ||
        !redirect_standard_stream(spec->input, STDIN_FILENO) ||
        !redirect_standard_stream(spec->output, STDOUT_FILENO) ||
        !redirect_standard_stream(spec->errors, STDERR_FILENO) ||
        sigprocmask(SIG_SETMASK, &no_signals, NULL) != 0) {
        _exit(PROCESS_EXIT_SETUP_FAILED);
    }
    environ = cast_away_const(variables);
    (void)execvp(spec->program != NULL ? spec->program : spec->arguments[0],
                 cast_away_const(spec->arguments));
    if (spec->prints_exec_error) {
        (void)dprintf(STDERR_FILENO, "%s\n", strerror(errno));
    }
    _exit(PROCESS_EXIT_EXEC_FAILED);
}

pid_t process_spawn(const struct process_spec *spec)
{
    RP_ASSERT(spec->arguments != NULL && spec->arguments[0] != NULL);
    const char **variables = make_environment(spec->environment);
    const pid_t parent = getpid();
    (void)fflush(NULL);
    const pid_t child = fork();
    if (child == 0) {
        set_up_child_and_exec(spec, variables, parent);
    }
    const int fork_errno = errno;
    if (child > 0 && spec->has_own_group) {
        (void)setpgid(child, child); /* The caller may signal the group before the child has run. */
    }
    free((void *)variables);
    errno = fork_errno;
    return child;
}

int process_run(const struct process_spec *spec)
{
    const pid_t child = process_spawn(spec);
    int status = -1;
    while (child > 0 && waitpid(child, &status, 0) < 0 && errno == EINTR) {
    }
    return status;
}

bool process_create_pipe(int ends_out[2])
{
    return pipe(ends_out) == 0 && fcntl(ends_out[0], F_SETFD, FD_CLOEXEC) == 0 &&
           fcntl(ends_out[1], F_SETFD, FD_CLOEXEC) == 0;
}
