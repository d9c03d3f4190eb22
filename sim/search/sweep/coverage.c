#include "sim/search/sweep/coverage.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"

#define SLOTS_FIRST 65536u

struct sweep_seen {
    uint64_t *slots; /* owned; 0: empty */
    size_t slot_count, state_count;
    uint64_t cells[SIM_NOVELTY_FAULT_COUNT][SIM_REACH_STATE_COUNT];
};

struct sweep_seen *sweep_seen_new(void)
{
    struct sweep_seen *seen = sim_calloc(1, sizeof *seen);
    seen->slot_count = SLOTS_FIRST;
    seen->slots = sim_calloc(seen->slot_count, sizeof *seen->slots);
    return seen;
}

void sweep_seen_free(struct sweep_seen *seen)
{
    if (seen != NULL) {
        free(seen->slots);
        free(seen);
    }
}

/* ---- States ----------------------------------------------------------------------------------- */

/* The slot that holds the state, or the one for it. */
static size_t slot_of(const uint64_t *slots, size_t slot_count, uint64_t state)
{
    size_t slot = (size_t)state & (slot_count - 1);
    while (slots[slot] != 0 && slots[slot] != state) {
        slot = (slot + 1) & (slot_count - 1);
    }
    return slot;
}

static void grow(struct sweep_seen *seen)
{
    size_t slot_count = seen->slot_count * 2;
    uint64_t *slots = sim_calloc(slot_count, sizeof *slots);
    for (size_t slot = 0; slot < seen->slot_count; slot += 1) {
        if (seen->slots[slot] != 0) {
            slots[slot_of(slots, slot_count, seen->slots[slot])] = seen->slots[slot];
        }
    }
    free(seen->slots);
    seen->slots = slots;
    seen->slot_count = slot_count;
}

/* 0 marks an empty slot. */
static uint64_t key_of(uint64_t state)
{
    return state + (state == 0);
}

bool sweep_seen_has(const struct sweep_seen *seen, uint64_t state)
{
    return seen->slots[slot_of(seen->slots, seen->slot_count, key_of(state))] != 0;
}

/* Adds a state that is given as a hexadecimal string. Returns true if it is new. */
static bool add_state(struct sweep_seen *seen, const json_t *text)
{
    if (!json_is_string(text)) {
        return false;
    }
    const uint64_t state = key_of(strtoull(json_string_value(text), NULL, 16));
    size_t slot = slot_of(seen->slots, seen->slot_count, state);
    if (seen->slots[slot] != 0) {
        return false;
    }
    seen->slots[slot] = state;
    seen->state_count += 1;
    if (seen->state_count > seen->slot_count / 2) {
        grow(seen);
    }
    return true;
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
        seen->cells[fault][state] += (uint64_t)json_integer_value(json_array_get(cell, 2));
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
    return seen->state_count;
}

uint64_t sweep_seen_cell(const struct sweep_seen *seen, enum sim_novelty_fault fault,
                         enum sim_reach_state state)
{
    return seen->cells[fault][state];
}

static size_t cells_of(const struct sweep_seen *seen, size_t fault)
{
    size_t count = 0;
    for (size_t state = 0; state < SIM_REACH_STATE_COUNT; state += 1) {
        count += seen->cells[fault][state] > 0;
    }
    return count;
}

uint64_t sweep_seen_cells(const struct sweep_seen *seen)
{
    uint64_t count = 0;
    for (size_t fault = 0; fault < SIM_NOVELTY_FAULT_COUNT; fault += 1) {
        count += cells_of(seen, fault);
    }
    return count;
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
    return json_pack("{s:I, s:o}", "states", (json_int_t)seen->state_count, "cells", cells);
}
