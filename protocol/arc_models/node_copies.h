/* Arc's journal of local copies (trait `copy_journal`). Walks judge copies by it, and node_sweep.h removes those of
 * deleted files.
 *
 * The journal records each file that this node has seen registered while its copy had the right size, and the copy's
 * checksum if the node has pulled, written or hashed it. A record describes one file by inode, size and modification
 * time, so it does not notice damage in place. Nodes without replication or without catch-up keep no journal.
 *
 * Not modelled: the time and the failures of the journal's I/O, and the cluster name in its header. */
#ifndef REPLISIM_PROTOCOL_ARC_MODELS_NODE_COPIES_H
#define REPLISIM_PROTOCOL_ARC_MODELS_NODE_COPIES_H

#include "protocol/node/node_context.h"

enum node_copy_verdict {
    NODE_COPY_TRUSTED, /* the copy has the entry's checksum, or no copy has that size */
    NODE_COPY_UNKNOWN,
    NODE_COPY_STALE /* it is known to have another checksum */
};

bool node_copies_are_recorded(const struct rp_node *node);
/* Also returns true if copies are recorded only for the sweep (trait `sweeps_without_journal`). */
bool node_copies_are_swept(const struct rp_node *node);
/* Records the copy of an entry that the manifest lists, and returns what is known of it. Without a journal, that is
 * UNKNOWN. May be called from within apply. */
enum node_copy_verdict node_copies_observe(struct rp_node *node, const struct rp_file_entry *entry);
/* Returns true if the journal has this entry's checksum on record for the file at its path. */
bool node_copies_vouch_for(const struct rp_node *node, const struct rp_file_entry *entry);
/* Records the checksum of the file that `stat` describes, unless that file was replaced or is no longer listed. */
void node_copies_record(struct rp_node *node, const struct rp_file_entry *entry,
                        const struct rp_store_stat *stat, struct rp_view sha256_hex);

#endif
