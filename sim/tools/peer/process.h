/* The local process of the node under test: one that is started from `-- COMMAND`, or that --pid names.
 *
 * A command runs under a supervisor, so neither it nor its descendants outlive this process. process.lua decides when
 * it is started, and native.lua lists what Lua can ask about it. */
#ifndef REPLISIM_SIM_PEER_PROCESS_H
#define REPLISIM_SIM_PEER_PROCESS_H

#include <pthread.h>

#include "sim/base/process/supervisor.h"

#define PEER_OUTPUT_BYTES 4096

struct peer_process {
    /* The caller sets at most one of these, and zeroes the rest. */
    const char *const *command; /* borrowed; NULL-terminated */
    pid_t watched_id;
    const struct folder_guard *guard; /* borrowed; guards the folder of `command`, or NULL */

    struct supervisor supervisor;
    bool has_exited; /* by itself */
    int exit_code;

    /* A thread reads the pipe, so that a program that logs much never blocks. The processes of --client
     * have none, since they are polled. */
    bool has_reader;
    pthread_t reader;
    pthread_mutex_t output_lock;
    int output_pipe;
    char output[PEER_OUTPUT_BYTES]; /* a ring */
    size_t output_total_bytes;
};

/* Ends the command and its descendants, if they run, and waits for that. They get one second after SIGTERM. */
void peer_process_stop(struct peer_process *process);

#endif
