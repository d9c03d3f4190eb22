/* Plans `sweep --each-step`: one run without a fault lists the steps (sim/script/scheduler/script_step.h), and each
 * step then gets one run for each kind of fault. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_EACH_STEP_H
#define REPLISIM_SIM_SEARCH_SWEEP_EACH_STEP_H

#include "sim/search/sweep/runner.h"

/* Makes the listing run of the spec's only scenario, and adds the faults to `plan` and its `scenario`. If that run
 * violates a property it adds none, so that the sweep reports just this failure. Returns 0, or else an exit code with
 * the reason in the note. `wall_s_out` is the time that the run took. */
int sweep_each_step_plan(struct sweep_drive_spec spec, const char *duration,
                         struct sweep_plan *plan, struct sweep_scenario *scenario,
                         double *wall_s_out, char note_out[SWEEP_NOTE_BYTES]);

#endif
