/* The space-time diagram of a failure: the events that matter for it, the nodes that they concern, and all
 * faults of the run, as far as a reader can take them in. */
#ifndef REPLISIM_SIM_SEARCH_EXPLAIN_PICTURE_H
#define REPLISIM_SIM_SEARCH_EXPLAIN_PICTURE_H

#include "sim/search/explain/witness.h"

/* An <svg> element and, in a paragraph, what it leaves out. False: there is nothing to draw. */
bool shrink_picture_write(const struct shrink_witness *witness, FILE *file);

#endif
