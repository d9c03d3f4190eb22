/* Detects a real node's leaks and writes beyond a block, in a program without sanitizers. `replisim fuzz` requests this
 * for the nodes that it starts, by setting LIVE_AUDIT_VARIABLE. A violation aborts the process. */
#ifndef REPLISIM_SIM_NODE_AUDIT_H
#define REPLISIM_SIM_NODE_AUDIT_H

#include <stdatomic.h>

#include "protocol/base/types.h"

#define LIVE_AUDIT_VARIABLE "REPLISIM_AUDIT_NODE"

struct live_audit {
    struct rp_alloc alloc; /* for the node; may be used by several threads */
    atomic_size_t block_count;
    int open_file_count; /* at the beginning */
};

void live_audit_begin(struct live_audit *audit_out);
/* Requires that the node, which has stopped, has released all its memory, files and sockets. */
void live_audit_end(const struct live_audit *audit);

#endif
