/* Ensures that no process and no file outlives a run, even if this process is killed.
 *
 *   replisim --pipe--> folder guard                  removes the folder once all writers of its pipe are gone
 *      |                    ^
 *      +--socket--> supervisor --> program --> ...   kills all descendants once the program or the socket ends
 *
 * Guard and supervisors are forks in sessions of their own, so signals to the terminal's or a sweep worker's process
 * group do not reach them. A supervisor adopts orphans, so a program cannot escape by becoming a daemon. */
#ifndef REPLISIM_SIM_BASE_PROCESS_SUPERVISOR_H
#define REPLISIM_SIM_BASE_PROCESS_SUPERVISOR_H

#include "sim/base/builder.h"
#include "sim/base/process/spawn.h"

struct folder_guard {
    char *path; /* owned; NULL if there is no folder */
    pid_t id;
    int pipe;
};

/* Creates a private temporary folder. Returns false after appending an error. */
bool folder_guard_start(struct folder_guard *guard_out, struct sim_builder *error_out);
/* Returns when the folder has been removed. */
void folder_guard_stop(struct folder_guard *guard);

struct supervisor {
    pid_t id;      /* 0 once it has been stopped */
    pid_t program; /* also the id of the program's process group */
    int socket;    /* becomes readable when the program and its descendants have ended */
};

/* Starts a program, whose output and errors go to `spec.output`. `guard` may be NULL. Returns false with errno set. */
bool supervisor_start(struct supervisor *supervisor_out, const struct folder_guard *guard,
                      struct process_spec spec);
/* Sends SIGSTOP to the program and its descendants, and returns when all threads of the program have stopped. */
void supervisor_pause(const struct supervisor *supervisor);
void supervisor_resume(const struct supervisor *supervisor);
/* Kills the program and its descendants, and waits for their end. Returns the program's exit code, or 128 plus the
 * signal that has ended it. The caller closes the socket. */
int supervisor_stop(struct supervisor *supervisor);

#endif
