#include "sim/search/sweep/worker_report.h"

#include <jansson.h>
#include <inttypes.h>

#include "sim/lag/copies.h"
#include "sim/run/run.h"

/* ---- States ----------------------------------------------------------------------------------- */

static json_t *make_states(const struct sim_novelty *novelty, const struct sweep_seen *seen)
{
    const uint64_t *states = NULL;
    size_t count = sim_novelty_states(novelty, &states);
    json_t *list = json_array();
    for (size_t row = 0; row < count; row++) {
        char text[17];
        if (seen != NULL && sweep_seen_has(seen, states[row])) {
            continue;
        }
        (void)snprintf(text, sizeof text, "%" PRIx64, states[row]);
        json_array_append_new(list, json_string(text));
    }
    return list;
}

static json_t *make_cells(const struct sim_novelty *novelty)
{
    json_t *list = json_array();
    for (int fault = 0; fault < SIM_NOVELTY_FAULT_COUNT; fault++) {
        for (int state = 0; state < SIM_REACH_STATE_COUNT; state++) {
            uint64_t count = sim_novelty_cell(novelty, (enum sim_novelty_fault)fault,
                                              (enum sim_reach_state)state);
            if (count > 0) {
                json_array_append_new(
                    list, json_pack("[ssI]", sim_novelty_fault_name((enum sim_novelty_fault)fault),
                                    sim_reach_row_name(SIM_REACH_STATES, (size_t)state),
                                    (json_int_t)count));
            }
        }
    }
    return list;
}

int sweep_extra_write(const struct script_outcome *outcome, const struct sim_novelty *novelty,
                      const struct sweep_seen *seen, FILE *file)
{
    json_t *extra = json_object();
    json_t *lag = outcome->world == NULL ? json_array()
                                         : sim_lag_by_node_json(sim_world_copies(outcome->world));
    json_object_set_new(extra, "lag", lag);
    if (novelty != NULL) {
        json_object_set_new(extra, "states", make_states(novelty, seen));
        json_object_set_new(extra, "cells", make_cells(novelty));
    }
    const bool is_written =
        json_dumpf(extra, file, JSON_COMPACT | JSON_ENSURE_ASCII | JSON_REAL_PRECISION(15)) == 0 &&
        fputc('\n', file) != EOF;
    json_decref(extra);
    return is_written ? SWEEP_OK : SWEEP_ERR_WRITE;
}
