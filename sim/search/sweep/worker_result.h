/* From a process that ended to what its run gave: whatever became of the worker, there is a result. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_WORKER_RESULT_H
#define REPLISIM_SIM_SEARCH_SWEEP_WORKER_RESULT_H

#include "sim/base/process/pool.h"
#include "sim/search/sweep/worker.h"

struct sweep_gathered {
    struct sweep_run run;   /* borrows from here and from the task */
    json_t *result, *extra; /* owned; extra may be NULL */
    char *line;             /* owned; both objects, each ended by a zero */
};

/* Cleared by the caller whatever is returned. */
void sweep_gather(const struct process_ended *ended, const struct sweep_task *task,
                  struct sweep_gathered *gathered_out);
void sweep_gathered_clear(struct sweep_gathered *gathered);

#endif
