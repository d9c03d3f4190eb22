/* Follows the protocol events of a run, to tell failures with different causes apart.
 *
 * The mechanism of a violation is a list of marks, which are only compared between runs: the release of the node, why
 * it was not ready, whether a leader could be elected, which properties kept a wait from ending, and the last thing
 * that the node did with the file in question. Marks hold no ids, paths or times, because shrinking changes those. */
#ifndef REPLISIM_SIM_SEARCH_SHRINK_MECHANISM_H
#define REPLISIM_SIM_SEARCH_SHRINK_MECHANISM_H

#include <jansson.h>

#include "sim/base/builder.h"
#include "sim/engine/trace.h"
#include "sim/result/result.h"

/* Zero-initialize this, and set `course`. */
struct shrink_mechanisms {
    uint64_t *course; /* borrowed; a hash of the kinds, nodes and errors of the events so far */
    struct sim_builder steps; /* an array with an element for each event that has a path */
    json_t *marks;            /* owned; by violation */
};

/* Takes each record of the world's trace. */
void shrink_mechanisms_see(struct shrink_mechanisms *mechanisms, struct sim_world *world,
                           const struct sim_trace_record *record);
/* Returns the marks of a violation, borrowed, or NULL if it was found after the run. */
json_t *shrink_mechanism_of(const struct shrink_mechanisms *mechanisms,
                            const struct sim_violation *violation);
void shrink_mechanisms_clear(struct shrink_mechanisms *mechanisms);

#endif
