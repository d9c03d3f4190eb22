/* From Arc 26.09 on, a walk or rescan checks the files that this node wrote with one stat at a time, and queues only
 * those that are missing (RP_OWN_FILES_WALKED). */
#ifndef REPLISIM_PROTOCOL_ARC_MODELS_NODE_OWN_FILES_H
#define REPLISIM_PROTOCOL_ARC_MODELS_NODE_OWN_FILES_H

#include "protocol/node/files/node_presence.h"

typedef void node_own_file_done_fn(struct rp_node *node, const struct rp_file_entry *entry,
                                   bool is_present);

struct node_own_file {
    struct node_check check;
    const struct rp_file_entry *entry; /* owned reference while it is checked */
    enum rp_announce_source source;
    node_own_file_done_fn *done;
};

/* Call once. `own` must live as long as the node. */
void node_own_file_init(struct node_own_file *own, struct rp_node *node,
                        enum rp_announce_source source, node_own_file_done_fn *done);
/* Begins a check, or returns false if the caller has to announce the file. `done` is called from an event, unless the
 * node stops first. A present file has been counted as skipped by then. */
bool node_own_file_check(struct node_own_file *own, const struct rp_file_entry *entry);
void node_own_file_clear(struct node_own_file *own);

#endif
