/* Records what happens in a run before it fails: events on nodes, messages and faults.
 *
 * An earlier run of the same scenario has shown how it fails, so the witness can sort events by relevance as they
 * occur. It keeps the latest of each relevance. evidence.lua selects among them.
 *
 * The witness lives in shared memory: the process of the run fills it, and the parent reads it afterwards. */
#ifndef REPLISIM_SIM_SEARCH_EXPLAIN_WITNESS_H
#define REPLISIM_SIM_SEARCH_EXPLAIN_WITNESS_H

#include <jansson.h>

#include "sim/search/shrink/trial.h"

struct witness;

/* Creates an event recorder. Copies `known`, the failure report of an earlier run of the same scenario. */
struct witness *witness_new(const struct shrink_report *known);
void witness_free(struct witness *witness);

/* These functions form a struct shrink_observer, whose context is the witness. */
void witness_begin_recording(void *context, struct sim_world *world);
void witness_end_recording(void *context);

/* Returns the recorded events as JSON (explain.Evidence in evidence.lua), which the caller owns, or NULL if the run did
 * not end. */
json_t *witness_json(const struct witness *witness);

#endif
