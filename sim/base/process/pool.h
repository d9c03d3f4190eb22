/* Worker processes: forked from this warm process for one run each, and gathered. Sweeps, `shrink` and `matrix` use them.
 *
 * What a worker does is the caller's; here it is a process with two pipes. On `result` it says
 * what came of its run; whatever it or a library prints on its standard output and error arrives as noise, of
 * which the end is kept. A worker that takes too long is killed; one whose parent dies, dies too. */
#ifndef REPLISIM_SIM_BASE_PROCESS_POOL_H
#define REPLISIM_SIM_BASE_PROCESS_POOL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "protocol/base/types.h"

#define PROCESS_JOBS_MAX     512
#define PROCESS_NOISE_BYTES  4096
#define PROCESS_NOTE_BYTES   512
#define PROCESS_OUTPUT_BYTES (UINT64_C(64) << 20) /* a worker that says more is cut off, and lost */

struct process_pool;

/* How a process ended, and all that it said. Borrowed for the call of `ended`. */
struct process_ended {
    void *job;          /* as given to process_pool_start */
    const char *output; /* what it wrote to `result`, and a 0 behind */
    size_t output_bytes;
    const char *noise; /* the end of what it printed, and a 0 behind */
    bool is_signalled;
    int signal;         /* that ended it */
    int code;           /* of its exit, when no signal did */
    bool is_killed;     /* by the pool, for the time it took */
    bool is_overflowed; /* by the pool, for what it wrote */
    double wall_s;
};

struct process_pool_spec {
    uint32_t jobs;         /* 1 to PROCESS_JOBS_MAX */
    double kill_after_s;   /* 0: never; time spent suspended does not count */
    uint64_t memory_bytes; /* of address space, for a worker; 0: as much as there is */
    double (*now)(void);   /* seconds, monotonic */
    /* In the child. What it returns is its exit code; it ends there and then, without the exit of
     * libraries. */
    int (*work)(void *context, void *job, int result_file);
    /* In the parent; false: no more, kill the rest. */
    bool (*ended)(void *context, const struct process_ended *ended);
    void *context;
};

struct process_pool *process_pool_new(const struct process_pool_spec *spec);
/* Kills whoever is left. NULL is fine. */
void process_pool_free(struct process_pool *pool);

uint32_t process_pool_running(const struct process_pool *pool);
bool process_pool_has_room(const struct process_pool *pool);
/* Errors: RP_ERR_IO (no process or no pipe to be had; the note tells). */
RP_MUST_USE int process_pool_start(struct process_pool *pool, void *job,
                                   char note_out[PROCESS_NOTE_BYTES]);
/* Waits for at most `timeout_s` until something happened, reads what came, and calls `ended` for each
 * worker that did. False: `ended` said so. A signal ends the wait. */
bool process_pool_wait(struct process_pool *pool, double timeout_s);
/* Kills the workers whose job needs no answer; `ended` is not called for them. */
void process_pool_drop(struct process_pool *pool,
                       bool (*is_dropped)(void *context, const void *job));

/* A worker that has one flat record to tell writes it, and `ended` takes it back. False: it never came, or not whole;
 * then the record is all zero. */
void process_report(int result_file, const void *bytes, size_t size);
bool process_take_report(const struct process_ended *ended, void *report_out, size_t size);

#endif
