/* Starts another program. Workers that run this program's own code are in pool.h. */
#ifndef REPLISIM_SIM_BASE_PROCESS_SPAWN_H
#define REPLISIM_SIM_BASE_PROCESS_SPAWN_H

#include <sys/types.h>

/* A standard stream of the child is one of these values, or a file descriptor above 0. */
#define PROCESS_INHERIT 0
#define PROCESS_DISCARD (-1) /* connects the stream to /dev/null */

/* A child that cannot run its program exits with one of these codes, as in a shell. */
#define PROCESS_EXIT_SETUP_FAILED 126 /* The child could not set its folder or streams. */
#define PROCESS_EXIT_EXEC_FAILED  127

struct process_spec {
    const char *program; /* Searched in PATH if it has no slash. NULL selects arguments[0]. */
    const char *const *arguments; /* NULL-terminated, starting with the program's name. */
    /* Changes to the environment, NULL-terminated, or NULL. "NAME=value" sets a variable, "NAME=" with nothing
     * after it removes one, and "PREFIX" without "=" removes all inherited variables that start with the prefix. */
    const char *const *environment;
    const char *folder; /* The working directory. NULL keeps the parent's. */
    int input, output, errors;
    bool dies_with_parent;
    bool has_own_group;     /* The child leads a new process group. */
    bool prints_exec_error; /* Writes the reason for PROCESS_EXIT_EXEC_FAILED to `errors`. */
};

/* Flushes all open streams and starts the program with no signal blocked. The parent may have threads, unless
 * `prints_exec_error` is set. Returns the child's id, or -1 with errno set. */
pid_t process_spawn(const struct process_spec *spec);

/* Starts the program and waits for it. Returns its status as waitpid does, or -1 with errno set. */
int process_run(const struct process_spec *spec);

/* Returns the absolute path that starts this program again. The caller frees it. */
char *process_own_program(void);

/* Creates a pipe whose ends a child inherits only as its standard streams. Returns false with errno set. */
bool process_create_pipe(int ends_out[2]);

#endif
