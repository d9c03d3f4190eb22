/* `replisim node --trace FILE`: what a real node observes, in the lines of a simulated run (docs/node.md, Traces).
 *
 * Lines wait in memory and are written once a second, so a kill costs the last second. A file that cannot be written
 * costs lines, never the node: the log says so once, and the trace itself how many there were. */
#ifndef REPLISIM_SIM_LIVE_NODE_NODE_TRACE_H
#define REPLISIM_SIM_LIVE_NODE_NODE_TRACE_H

#include "protocol/config.h"
#include "protocol/observe.h"
#include "protocol/ports.h"

struct node_trace;

/* Appends to the file. `config` is the node's; clock and log are those of the process. NULL: told on standard error. */
struct node_trace *node_trace_open(const char *path, const struct rp_config *config,
                                   const struct rp_ports *ports);
void node_trace_see(struct node_trace *trace, const struct rp_observation *seen);
/* A fault that begins or ends, named as in simulated runs. */
void node_trace_mark(struct node_trace *trace, const char *name, struct rp_view text);
/* Writes what waits. NULL is fine. */
void node_trace_close(struct node_trace *trace);

#endif
