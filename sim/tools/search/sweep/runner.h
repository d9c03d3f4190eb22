/* The sitting: hands out the runs of a plan, gathers them, writes each to the database as it ends. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_RUNNER_H
#define REPLISIM_SIM_SEARCH_SWEEP_RUNNER_H

#include "sim/tools/search/sweep/cache.h"
#include "sim/tools/search/sweep/db.h"
#include "sim/tools/search/sweep/explore.h"
#include "sim/tools/search/sweep/plan.h"
#include "sim/tools/search/sweep/scenario_file.h"
#include "sim/tools/search/sweep/worker.h"

enum sweep_stop {
    SWEEP_STOP_COMPLETE, /* nothing is left to do */
    SWEEP_STOP_BUDGET,
    SWEEP_STOP_FAIL_FAST,
    SWEEP_STOP_INTERRUPTED,
    SWEEP_STOP_BROKEN /* a result could not be kept, or no worker started */
};

/* How far it is, for whoever shows it. */
struct sweep_state {
    uint64_t planned; /* runs of this shard; UINT64_MAX: so many or more */
    uint64_t found;   /* of those, done in an earlier sitting */
    uint64_t ran;     /* done in this one */
    uint64_t bad;     /* of `ran`: did not pass */
    double elapsed_s;
    double longest_real_s, longest_virtual_s; /* the progress of the oldest unfinished run */
    enum sweep_stop stop;
};

/* All borrowed for the call. */
struct sweep_drive_spec {
    const struct sweep_plan *plan;
    const struct sweep_source *sources; /* by scenario */
    struct script_options script;       /* sets and withouts of every run */
    const json_t *variants;             /* see sweep_prepare_script; may be NULL */
    uint32_t jobs;
    double timeout_s;              /* real time of a run; 0: no limit */
    double budget_s;               /* real time of all; INFINITY: no limit; 0: nothing is run */
    uint64_t memory_bytes;         /* of a worker; 0: no limit */
    struct sweep_explore *explore; /* picks the runs; NULL: all of the plan, in its order */
    bool is_fail_fast;
    bool is_resumed;           /* runs that the database has are left out */
    struct sweep_db *db;       /* may be NULL */
    struct sweep_cache *cache; /* may be NULL; its runs count as `found` */
    const struct sweep_clockwork *clockwork;
    void *context;
    void (*ran)(void *context, const struct sweep_run *run); /* it is in the database */
    void (*tick)(const struct sweep_state *state);           /* ten times a second or so */
};

#define SWEEP_OWN_SETS_MAX (SWEEP_VARIED_MAX + 16) /* The load has at most 16. */

/* Completes `options` with the scenario, the sets of its load, and the run's own sets. The new list of sets is `room`,
 * which must hold SWEEP_OWN_SETS_MAX more. If `variants` has the sweep_key of the own sets, with the path "", the run
 * gets that member as its manifests. */
void sweep_prepare_script(struct script_options *options, const struct sweep_source *source,
                          const json_t *own, const json_t *variants, const char **room);

/* A worker that is on its way when the sitting is stopped is killed: its run was not reached. After
 * SWEEP_STOP_BROKEN the note tells why, and what was gathered until then is kept. */
struct sweep_state sweep_drive(const struct sweep_drive_spec *spec,
                               char note_out[SWEEP_NOTE_BYTES]);

/* Plans `sweep --each-step`: one run without a fault lists the steps (sim/script/scheduler/script_step.h), and each
 * step then gets one run for each kind of fault.
 *
 * Makes the listing run of the spec's only scenario, and adds the faults to `plan` and its `scenario`. If that run
 * violates a property it adds none, so that the sweep reports just this failure. Returns 0, or else an exit code with
 * the reason in the note. `wall_s_out` is the time that the run took. */
int sweep_each_step_plan(struct sweep_drive_spec spec, const char *duration,
                         struct sweep_plan *plan, struct sweep_scenario *scenario,
                         double *wall_s_out, char note_out[SWEEP_NOTE_BYTES]);

#endif
