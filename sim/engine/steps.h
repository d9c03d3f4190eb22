/* A step is a timed action that only moves a model's internal state, such as one fine piece of a coarse transfer
 * (coarse.h). Steps run between the events of a queue, in order of time, and after events of the same time. They are not
 * counted, traced or fingerprinted, and no node, scenario or checker runs after one, which makes them cheap. A step
 * must therefore add an event for anything that these should see. */
#ifndef REPLISIM_SIM_ENGINE_STEPS_H
#define REPLISIM_SIM_ENGINE_STEPS_H

#include "protocol/base/types.h"

/* The caller owns the memory, and disarms the step before releasing it. */
struct sim_step {
    void (*run)(void *context);
    void *context;
    uint32_t place; /* in the heap; 0 unless the step is armed */
};

struct sim_step_entry {
    rp_time_ns at_ns;
    struct sim_step *step;
};

/* The armed steps of an event queue, as a binary heap whose first entry is at place 1. */
struct sim_steps {
    const struct rp_alloc *alloc;   /* releases `entries` when the queue is freed */
    struct sim_step_entry *entries; /* owned */
    uint32_t count, capacity;
    bool is_first_free; /* the first entry belongs to the running step, and may be reused */
};

/* Arms the step, or moves it if it is armed. `at_ns` must not be in the past. */
void sim_steps_arm(struct sim_steps *steps, struct sim_step *step, rp_time_ns at_ns);
/* Does nothing unless the step is armed. */
void sim_steps_disarm(struct sim_steps *steps, struct sim_step *step);
/* Disarms the first step and runs it. There must be one. */
void sim_steps_run_first(struct sim_steps *steps);

#endif
