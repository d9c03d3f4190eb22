/* Explains a failure whose unnecessary faults have been removed (sim/tools/search/shrink/shrink.h): what happens without each
 * of the remaining faults, and what the nodes did before the failure. */
#ifndef REPLISIM_SIM_SEARCH_EXPLAIN_EXPLAIN_H
#define REPLISIM_SIM_SEARCH_EXPLAIN_EXPLAIN_H

#include "sim/tools/search/shrink/shrink.h"

/* Completes the result of shrink_make_small to an explain.Explanation (explain.lua). */
void explain_failure(const struct shrink_request *request, json_t *small);

/* Adds the result of search_known_defects, which may be NULL, and what follows from it. Takes ownership of it. */
void explain_conclude(json_t *explanation, json_t *diagnosis);

#endif
