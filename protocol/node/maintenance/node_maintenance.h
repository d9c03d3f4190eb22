/* Maintenance: work on local files that nobody waits for. Each kind is started and stopped by the node's
 * life, and is idle when it does nothing. */
#ifndef REPLISIM_PROTOCOL_NODE_MAINTENANCE_NODE_MAINTENANCE_H
#define REPLISIM_PROTOCOL_NODE_MAINTENANCE_NODE_MAINTENANCE_H

#include "protocol/manifest/command.h"

struct rp_node;

/* Local files are hashed once more, at intervals. */
RP_MUST_USE int node_scrub_init(struct rp_node *node);
void node_scrub_clear(struct rp_node *node);
void node_scrub_start(struct rp_node *node);
void node_scrub_stop(struct rp_node *node);
bool node_scrub_is_idle(const struct rp_node *node);

/* Removes what earlier lives left on the disk. */
RP_MUST_USE int node_leftovers_init(struct rp_node *node);
void node_leftovers_clear(struct rp_node *node);
void node_leftovers_begin(struct rp_node *node); /* at the start, and after a restore */
void node_leftovers_stop(struct rp_node *node);
bool node_leftovers_is_idle(const struct rp_node *node);
/* Reads the completion files: node_compact_found for each, then node_compact_has_all. */
void node_leftovers_find_jobs(struct rp_node *node);

/* Compaction and its watcher. */
RP_MUST_USE int node_compact_init(struct rp_node *node);
void node_compact_clear(struct rp_node *node);
void node_compact_start(struct rp_node *node);
void node_compact_rename(struct rp_node *node);     /* the node goes by another name */
rp_time_ns node_compact_stop(struct rp_node *node); /* the last pass: how long it may take */
bool node_compact_is_stopped(const struct rp_node *node);
void node_compact_cancel(struct rp_node *node);
bool node_compact_is_idle(const struct rp_node *node);
/* Errors: as rp_completion_decode. */
RP_MUST_USE int node_compact_found(struct rp_node *node, struct rp_view completion);
void node_compact_has_all(struct rp_node *node);
/* From within apply: an output waits, or is in force. */
void node_compact_changed(struct rp_node *node, const struct rp_file_entry *output);

/* Reconciliation: compares the manifest with the disk and with the peers. */
RP_MUST_USE int node_reconcile_init(struct rp_node *node);
void node_reconcile_clear(struct rp_node *node);
void node_reconcile_start(struct rp_node *node);
void node_reconcile_run(struct rp_node *node);
void node_reconcile_stop(struct rp_node *node);
bool node_reconcile_is_idle(const struct rp_node *node);
/* From within apply: a removal of that path is called back. */
void node_reconcile_registered(struct rp_node *node, struct rp_view path);

#endif
