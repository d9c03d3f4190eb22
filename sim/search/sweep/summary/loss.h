/* Summarizes the files that the runs of a sweep lost, by scenario, with seeds and an example. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_SUMMARY_LOSS_H
#define REPLISIM_SIM_SEARCH_SWEEP_SUMMARY_LOSS_H

#include "sim/search/sweep/run.h"

/* This many seeds are kept per scenario. Further runs are only counted. */
#define SWEEP_LOSS_SEEDS_MAX 8

struct sweep_loss {
    char *scenario, *path; /* owned, like all texts here */
    uint64_t run_count, file_count;
    uint64_t seeds[SWEEP_LOSS_SEEDS_MAX]; /* seeds of the first runs */
    char *example;                        /* "PATH: reason" for the first lost file */
    char *repeat;                         /* the command that reproduces the first run */
    json_t *arguments; /* owned; `repeat` as separate arguments (sim/base/arguments.h), or NULL */
};

/* The loss summary of all scenarios. A zeroed struct is an empty summary. */
struct sweep_losses {
    struct sweep_loss *list; /* owned; in the order in which they were added */
    size_t count, capacity;
    uint64_t run_count, file_count, byte_count;
};

/* The losses of one run, with texts borrowed from it. sweep_run_loss returns false if the run reports none. */
struct sweep_run_loss {
    uint64_t file_count, byte_count;
    const char *path, *reason; /* of the first lost file; "" if missing */
    double time_s;
};
bool sweep_run_loss(const struct sweep_run *run, struct sweep_run_loss *loss_out);

/* Adds a run, unless it lost nothing. The runs of one scenario must be added consecutively. */
void sweep_losses_add(struct sweep_losses *losses, const struct sweep_run *run);
void sweep_losses_clear(struct sweep_losses *losses);
/* Returns the JSON value of the key `lost` in a sweep's summary. */
json_t *sweep_losses_json(const struct sweep_losses *losses);

#endif
