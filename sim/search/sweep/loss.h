/* Files that the runs of a sweep lost: by scenario, with the seeds and an example. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_LOSS_H
#define REPLISIM_SIM_SEARCH_SWEEP_LOSS_H

#include "sim/search/sweep/run.h"

/* Seeds that are kept of one scenario; runs beyond them are counted. */
#define SWEEP_LOSS_SEEDS_MAX 8

struct sweep_loss {
    char *scenario, *path; /* owned, like all texts here */
    uint64_t run_count, file_count;
    uint64_t seeds[SWEEP_LOSS_SEEDS_MAX]; /* of the first runs */
    char *example;                        /* of the first run: "PATH: why" of its first file */
    char *repeat;                         /* the command that shows that run */
    json_t *arguments; /* owned; that command in parts (sim/base/arguments.h), or NULL */
};

/* Start with zeros. */
struct sweep_losses {
    struct sweep_loss *list; /* owned; in the order in which they were added */
    size_t count, capacity;
    uint64_t run_count, file_count, byte_count;
};

/* What one run lost; texts are borrowed from it. False: nothing, or it does not say. */
struct sweep_run_loss {
    uint64_t file_count, byte_count;
    const char *path, *reason; /* of the first; "" where one is absent */
    double time_s;
};
bool sweep_run_loss(const struct sweep_run *run, struct sweep_run_loss *loss_out);

/* A run that lost nothing is left out. Runs of one scenario come one after another. */
void sweep_losses_add(struct sweep_losses *losses, const struct sweep_run *run);
void sweep_losses_clear(struct sweep_losses *losses);
/* The member `lost` of the summary. */
json_t *sweep_losses_json(const struct sweep_losses *losses);

#endif
