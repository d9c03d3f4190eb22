#include <stdlib.h>

#include "sim/base/json_value.h"
#include "sim/nemesis/node_fault.h"
#include "sim/tools/search/sweep/runner.h"

struct listing {
    enum sweep_end end;
    json_t *steps;
    char *note;
};

static void keep_steps(void *context, const struct sweep_run *run)
{
    struct listing *listing = context;
    const char *error = sim_json_get_text(run->result, "error");
    listing->end = run->end;
    listing->steps = json_incref(json_object_get(run->extra, "steps"));
    (void)snprintf(listing->note, SWEEP_NOTE_BYTES, "%s",
                   error[0] != '\0' ? error : "no node takes a step while the scenario runs");
}

int sweep_each_step_plan(struct sweep_drive_spec spec, const char *duration,
                         struct sweep_plan *plan, struct sweep_scenario *scenario,
                         double *wall_s_out, char note_out[SWEEP_NOTE_BYTES])
{
    struct listing listing = {SWEEP_END_BROKEN, NULL, note_out};
    struct sweep_plan unsharded = *plan;
    unsharded.shard_index = 0;
    unsharded.shard_count = 1;
    spec.plan = &unsharded;
    spec.script.lists_steps = true;
    spec.is_resumed = false;
    spec.context = &listing;
    spec.ran = keep_steps;
    const struct sweep_state state = sweep_drive(&spec, note_out);
    if (state.stop != SWEEP_STOP_BROKEN && state.ran == 0) {
        (void)snprintf(note_out, SWEEP_NOTE_BYTES, "stopped before the steps were listed");
    }
    *wall_s_out = state.elapsed_s;
    plan->step_count = listing.end == SWEEP_END_PASS ? json_array_size(listing.steps) : 0;
    plan->faults = json_array();
    for (size_t kind = 0; kind < SIM_NODE_FAULT_COUNT; kind += 1) {
        for (size_t step = 0; step < plan->step_count; step += 1) {
            const char *name = json_string_value(json_array_get(listing.steps, step));
            json_t *sets =
                json_pack("[o]", json_sprintf("fault_at=%s:%s:%s", sim_node_fault_names[kind], name,
                                              duration));
            char *key = sweep_key(scenario->path, sets);
            json_array_append_new(plan->faults, json_pack("[oo]", json_string_nocheck(key), sets));
            free(key);
        }
    }
    json_decref(listing.steps);
    scenario->weight = 1 + (uint32_t)json_array_size(plan->faults);
    if (plan->step_count > 0 || listing.end == SWEEP_END_FAIL) {
        return 0;
    }
    return sweep_end_code(listing.end == SWEEP_END_PASS ? SWEEP_END_ERROR : listing.end);
}
