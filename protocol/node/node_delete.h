/* Local copies of deleted files. */
#ifndef REPLISIM_PROTOCOL_NODE_NODE_DELETE_H
#define REPLISIM_PROTOCOL_NODE_NODE_DELETE_H

#include "protocol/manifest/command.h"

struct rp_node;

RP_MUST_USE int node_delete_init(struct rp_node *node);
void node_delete_clear(struct rp_node *node);
/* The manifest lost that file; from within apply. */
void node_delete_take(struct rp_node *node, const struct rp_file_entry *entry);
/* The manifest has a new entry instead of `replaced`, which may be NULL; from within apply. */
void node_delete_registered(struct rp_node *node, const struct rp_file_entry *entry,
                            const struct rp_file_entry *replaced);
void node_delete_stop(struct rp_node *node);
bool node_delete_is_idle(const struct rp_node *node);
/* Copies that stay, since the queue of an older release was full. */
uint64_t node_delete_dropped_count(const struct rp_node *node);
/* This file is here now, verified, or nobody needs it any more: copies that stood in for it may go. */
void node_delete_arrived(struct rp_node *node, struct rp_view path);
/* Returns the size of the copies that stand in for this merged file. Unverified ones count during catch-up only. */
uint64_t node_delete_stand_in_bytes(const struct rp_node *node, struct rp_view path);
/* Removes them to make room for the file, and with `has_copy` the damaged or outdated copy under its name. The node is not
 * ready until the file is here. */
void node_delete_evict(struct rp_node *node, const struct rp_file_entry *entry, bool has_copy);
/* A new version of the path is about to be published: a removal that is under way may not hit
 * it. */
void node_delete_cancel(struct rp_node *node, struct rp_view path);
/* It was published: what the earlier deletions of the path meant is gone. */
void node_delete_replaced(struct rp_node *node, struct rp_view path);

#endif
