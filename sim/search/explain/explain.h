/* Explains a failure whose unnecessary faults have been removed (sim/search/shrink/shrink.h): what happens without each
 * of the remaining faults, and what the nodes did before the failure. */
#ifndef REPLISIM_SIM_SEARCH_EXPLAIN_EXPLAIN_H
#define REPLISIM_SIM_SEARCH_EXPLAIN_EXPLAIN_H

#include "sim/search/shrink/shrink.h"

/* Returns the explanation as JSON (explain.Explanation in explain.lua), which the caller owns. `small`, the shrunk
 * scenario, must have its source text. */
json_t *explain_failure(const struct shrink_request *request, const struct shrink_small *small);

#endif
