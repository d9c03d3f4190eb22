#include "sim/search/sweep/coverage.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/hash_set.h"
#include "sim/base/memory.h"

struct sweep_seen {
    struct sim_hash_set states;
    uint64_t cells[SIM_NOVELTY_FAULT_COUNT][SIM_REACH_STATE_COUNT];
    uint64_t cell_count; /* Counts the cells that are not empty. */
};

struct sweep_seen *sweep_seen_new(void)
{
    return sim_calloc(1, sizeof(struct sweep_seen));
}

void sweep_seen_free(struct sweep_seen *seen)
{
    if (seen != NULL) {
        sim_hash_set_clear(&seen->states, sim_libc_alloc());
        free(seen);
    }
}

/* ---- States ----------------------------------------------------------------------------------- */

bool sweep_seen_has(const struct sweep_seen *seen, uint64_t state)
{
    return sim_hash_set_contains(&seen->states, state);
}

/* Adds a state that is given as a hexadecimal string. Returns true if it is new. */
static bool add_state(struct sweep_seen *seen, const json_t *text)
{
    return json_is_string(text) && sim_hash_set_add(&seen->states, sim_libc_alloc(),
                                                    strtoull(json_string_value(text), NULL, 16));
}

/* ---- Cells ------------------------------------------------------------------------------------ */

static bool parse_state(const char *name, enum sim_reach_state *state_out)
{
    for (size_t row = 0; row < SIM_REACH_STATE_COUNT; row += 1) {
        if (strcmp(sim_reach_row_name(SIM_REACH_STATES, row), name) == 0) {
            *state_out = (enum sim_reach_state)row;
            return true;
        }
    }
    return false;
}

/* ["kill", "pull.begun", 3]; what another build calls otherwise is left out. */
static void add_cell(struct sweep_seen *seen, const json_t *cell)
{
    const char *fault_name = json_string_value(json_array_get(cell, 0));
    const char *state_name = json_string_value(json_array_get(cell, 1));
    enum sim_novelty_fault fault;
    enum sim_reach_state state;
    if (fault_name != NULL && state_name != NULL &&
        sim_novelty_fault_parse(rp_view_text(fault_name), &fault) &&
        parse_state(state_name, &state)) {
        const uint64_t count = (uint64_t)json_integer_value(json_array_get(cell, 2));
        seen->cell_count += seen->cells[fault][state] == 0 && count > 0;
        seen->cells[fault][state] += count;
    }
}

void sweep_seen_add(struct sweep_seen *seen, const struct sweep_run *run, uint64_t *new_states_out)
{
    const json_t *states = json_object_get(run->extra, "states");
    const json_t *cells = json_object_get(run->extra, "cells");
    uint64_t new_states = 0;
    for (size_t row = 0; row < json_array_size(states); row += 1) {
        new_states += add_state(seen, json_array_get(states, row));
    }
    for (size_t row = 0; row < json_array_size(cells); row += 1) {
        add_cell(seen, json_array_get(cells, row));
    }
    if (new_states_out != NULL) {
        *new_states_out = new_states;
    }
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

/* ---- Sums ------------------------------------------------------------------------------------- */

uint64_t sweep_seen_states(const struct sweep_seen *seen)
{
    return seen->states.used_count;
}

uint64_t sweep_seen_cell(const struct sweep_seen *seen, enum sim_novelty_fault fault,
                         enum sim_reach_state state)
{
    return seen->cells[fault][state];
}

uint64_t sweep_seen_cells(const struct sweep_seen *seen)
{
    return seen->cell_count;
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
