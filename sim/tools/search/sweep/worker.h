/* What a worker does: one run, two lines of JSON (run.h), and an exit code that says how it ended. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_WORKER_H
#define REPLISIM_SIM_SEARCH_SWEEP_WORKER_H

#include "sim/base/process/pool.h"
#include "sim/script/script.h"
#include "sim/tools/search/sweep/coverage.h"
#include "sim/tools/search/sweep/run.h"

/* One run; all borrowed. */
struct sweep_task {
    struct script_options script;  /* its log and its hooks are the worker's to set */
    const char *scenario;          /* name; of a file that cannot be read, its path */
    const char *key;               /* replaces the path in the database, unless it is NULL */
    double timeout_s;              /* real time; 0: none */
    uint64_t memory_bytes;         /* 0: no limit; for what the parent tells of a run that met it */
    bool is_reduced;               /* no second line */
    bool records_reads;            /* a last line has the record of script_reads.h, for cache.h */
    const struct sweep_seen *seen; /* states that need not be told; NULL: all are */
    double began_s;
    volatile double
        *virtual_s; /* shared memory in which the worker reports its progress, or NULL */
};

/* Real time, which belongs to the program: its signal handlers can reach one world. */
struct sweep_clockwork {
    double (*now)(void);
    void (*begin)(double timeout_s);        /* from now on that long, then the world is told */
    void (*watch)(struct sim_world *world); /* NULL: none any more */
    bool (*is_timed_out)(void);
    bool (*is_interrupted)(void);
};

/* In the child; gives its exit code. */
int sweep_worker_run(const struct sweep_task *task, const struct sweep_clockwork *clockwork,
                     int result_file);

/* Writes the second line. `novelty` may be NULL. States that `seen` has are skipped, since the reader knows them; it may
 * be NULL too. Returns false after an error. */
bool sweep_extra_write(const struct script_outcome *outcome, const struct sim_novelty *novelty,
                       const struct sweep_seen *seen, FILE *file);

struct sweep_gathered {
    struct sweep_run run;   /* borrows from here and from the task */
    json_t *result, *extra; /* owned; extra may be NULL */
    json_t *reads;          /* owned; NULL unless the task has recorded them */
    char *line;             /* owned; both objects, each ended by a zero */
};

/* Returns the run of a worker that ended, in the parent. There is a result whatever became of the worker. */
void sweep_gather(const struct process_ended *ended, const struct sweep_task *task,
                  struct sweep_gathered *gathered_out);
void sweep_gathered_clear(struct sweep_gathered *gathered);

#endif
