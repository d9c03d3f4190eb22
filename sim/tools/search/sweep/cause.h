/* Reduces the message of a failure to what all runs with the same cause share (summary/groups.lua). */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_CAUSE_H
#define REPLISIM_SIM_SEARCH_SWEEP_CAUSE_H

#include <jansson.h>

#define SWEEP_CAUSE_BYTES 256

/* The first line of an error without its numbers: what groups runs that ended without a verdict. */
void sweep_error_kind(const char *error, char kind_out[SWEEP_CAUSE_BYTES]);
/* Returns the text that groups a scenario's own failures: the first line of their cause (sim/result/failure.h) without
 * numbers and the result's nodes, and the failing properties. It is empty for other violations. The caller frees it. */
char *sweep_failure_kind(const json_t *result, const json_t *violation);

#endif
