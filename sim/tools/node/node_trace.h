/* `replisim node --trace FILE` records what a real node observes, in the format of a simulated run (docs/reference/node.md).
 *
 * Lines are buffered and written once a second, so a kill loses the last second. A write error loses lines but
 * never stops the node: the log reports the error once, and the trace records how many lines were lost. */
#ifndef REPLISIM_SIM_NODE_NODE_TRACE_H
#define REPLISIM_SIM_NODE_NODE_TRACE_H

#include "protocol/config.h"
#include "protocol/observe.h"
#include "protocol/ports.h"
#include "protocol/release.h"
#include "sim/base/builder.h"
#include "sim/engine/fault_record.h"

struct node_trace;

/* Opens the file for appending. The trace uses the clock and the log of `ports`. Returns NULL on an error. */
struct node_trace *node_trace_open(const char *path, const struct rp_config *config,
                                   enum rp_release release, const struct rp_ports *ports,
                                   struct sim_builder *error_out);
/* The remaining functions do nothing if `trace` is NULL. */
void node_trace_add_observation(struct node_trace *trace, const struct rp_observation *observation);
/* Records the start or end of a fault, as simulated runs do. */
void node_trace_add_fault(struct node_trace *trace, const struct sim_fault_record *fault);
/* Writes the buffered lines and frees the trace. */
void node_trace_close(struct node_trace *trace);

#endif
