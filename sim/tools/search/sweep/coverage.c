#include "sim/tools/search/sweep/coverage.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"

void sweep_seen_clear(struct sweep_seen *seen)
{
    sim_hash_set_clear(&seen->states, sim_libc_alloc());
}

/* Adds a state that is given as a hexadecimal string. Returns true if it is new. */
static bool add_state(struct sweep_seen *seen, const json_t *text)
{
    return json_is_string(text) && sim_hash_set_add(&seen->states, sim_libc_alloc(),
                                                    strtoull(json_string_value(text), NULL, 16));
}

/* ["kill", "pull.begun", 3]; what another build calls otherwise is left out. */
static void add_cell(struct sweep_seen *seen, const json_t *cell)
{
    const char *fault_name = json_string_value(json_array_get(cell, 0));
    const char *state_name = json_string_value(json_array_get(cell, 1));
    const uint64_t count = (uint64_t)json_integer_value(json_array_get(cell, 2));
    enum sim_novelty_fault fault;
    if (fault_name == NULL || state_name == NULL ||
        !sim_novelty_fault_parse(rp_view_text(fault_name), &fault)) {
        return;
    }
    for (size_t state = 0; state < SIM_REACH_STATE_COUNT; state += 1) {
        if (strcmp(sim_reach_row_name(SIM_REACH_STATES, state), state_name) == 0) {
            seen->cell_count += seen->cells[fault][state] == 0 && count > 0;
            seen->cells[fault][state] += count;
            return;
        }
    }
}

uint64_t sweep_seen_add(struct sweep_seen *seen, const json_t *extra)
{
    const json_t *states = json_object_get(extra, "states");
    const json_t *cells = json_object_get(extra, "cells");
    uint64_t new_states = 0;
    for (size_t row = 0; row < json_array_size(states); row += 1) {
        new_states += add_state(seen, json_array_get(states, row));
    }
    for (size_t row = 0; row < json_array_size(cells); row += 1) {
        add_cell(seen, json_array_get(cells, row));
    }
    return new_states;
}

bool sweep_seen_take(struct sweep_seen *seen, json_t *extra)
{
    const json_t *states = json_object_get(extra, "states");
    json_t *fresh = json_array();
    for (size_t row = 0; row < json_array_size(states); row += 1) {
        json_t *state = json_array_get(states, row);
        if (add_state(seen, state)) {
            json_array_append(fresh, state);
        }
    }
    const bool is_changed = json_array_size(fresh) != json_array_size(states);
    if (is_changed) {
        json_object_set(extra, "states", fresh);
    }
    json_decref(fresh);
    return is_changed;
}

json_t *sweep_seen_json(const struct sweep_seen *seen)
{
    json_t *cells = json_object();
    for (size_t fault = 0; fault < SIM_NOVELTY_FAULT_COUNT; fault += 1) {
        json_t *row = json_object();
        for (size_t state = 0; state < SIM_REACH_STATE_COUNT; state += 1) {
            (void)json_object_set_new(row, sim_reach_row_name(SIM_REACH_STATES, state),
                                      json_integer((json_int_t)seen->cells[fault][state]));
        }
        (void)json_object_set_new(cells, sim_novelty_fault_name((enum sim_novelty_fault)fault),
                                  row);
    }
    return json_pack("{s:I, s:o}", "states", (json_int_t)seen->states.used_count, "cells", cells);
}
