/* The clean index of node_recovery.c: the disk holds no copy of a file that was deleted up to that log index. */
#ifndef REPLISIM_PROTOCOL_NODE_FLUSH_NODE_RECOVERY_H
#define REPLISIM_PROTOCOL_NODE_FLUSH_NODE_RECOVERY_H

#include "protocol/node/node.h"

/* Reports that an entry was deleted or replaced, which takes a place in the manifest's memory. */
void node_recovery_count_removal(struct rp_node *node);
/* Returns true if the next process could tell a new file from the copy of a deleted one. */
bool node_recovery_can_find_flushes(const struct rp_node *node);

#endif
