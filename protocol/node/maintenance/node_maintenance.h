/* Maintenance is background work on local files. Each kind starts and stops with the node, and is idle while it has
 * nothing to do. */
#ifndef REPLISIM_PROTOCOL_NODE_MAINTENANCE_NODE_MAINTENANCE_H
#define REPLISIM_PROTOCOL_NODE_MAINTENANCE_NODE_MAINTENANCE_H

#include "protocol/manifest/command.h"

struct rp_node;

/* The scrub hashes local files again at intervals. */
extern const struct node_part NODE_SCRUB_PART;
void node_scrub_start(struct rp_node *node);
void node_scrub_stop(struct rp_node *node);
bool node_scrub_is_idle(const struct rp_node *node);
/* Returns true while a file is verified for rp_node_scrub, and not because its turn has come. */
bool node_scrub_is_requested(const struct rp_node *node);

/* Removes what earlier processes left on the disk. */
extern const struct node_part NODE_LEFTOVERS_PART;
void node_leftovers_begin(struct rp_node *node); /* at the start, and after a restore */
void node_leftovers_stop(struct rp_node *node);
bool node_leftovers_is_idle(const struct rp_node *node);
/* Reads the completion files that compaction jobs left on disk. Calls node_compact_found for each, and then
 * node_compact_has_all. */
void node_leftovers_find_jobs(struct rp_node *node);

/* Compaction, and the watcher that records finished compaction jobs in the manifest. */
extern const struct node_part NODE_COMPACT_PART;
void node_compact_start(struct rp_node *node);
void node_compact_rename(struct rp_node *node); /* the node's name has changed */
/* Returns how long the shutdown waits for open jobs. */
rp_time_ns node_compact_stop(struct rp_node *node);
bool node_compact_is_stopped(const struct rp_node *node);
void node_compact_cancel(struct rp_node *node);
bool node_compact_is_idle(const struct rp_node *node);
/* Errors: as rp_completion_decode. */
RP_MUST_USE int node_compact_found(struct rp_node *node, struct rp_view job_id,
                                   struct rp_view completion);
void node_compact_has_all(struct rp_node *node);
/* Called while a log entry is applied, when a compaction output becomes pending or replaces its sources. */
void node_compact_changed(struct rp_node *node, const struct rp_file_entry *output);

/* Local copies of staged outputs (node_staged.c). Compaction starts and stops this part. */
extern const struct node_part NODE_STAGED_PART;
void node_staged_start(struct rp_node *node);
void node_staged_stop(struct rp_node *node); /* inputs no longer wait for their output */
void node_staged_cancel(struct rp_node *node);
bool node_staged_is_idle(const struct rp_node *node);
/* Reports that a copy lies under this staged name. */
void node_staged_found(struct rp_node *node, struct rp_view name, uint64_t size_bytes);
/* Removes the copy of an input, unless the manifest or a flush has the path. */
void node_staged_remove_input(struct rp_node *node, struct rp_view path);
/* Passes a barrier and checks the size of the output's staged file. An event then calls node_compact_polled. */
void node_staged_poll(struct rp_node *node, const struct rp_file_record *output);
void node_compact_polled(struct rp_node *node, int error, bool has_output);
/* Called for each registration. Returns true if a staged copy will be renamed, so that the file needs no pull. */
bool node_staged_adopts(struct rp_node *node, const struct rp_file_entry *entry);
/* Called for each deletion. Returns true if it is passed to node_delete_take later, because the output is on its way. */
bool node_staged_keeps_input(struct rp_node *node, const struct rp_file_entry *entry);
void node_staged_applied(struct rp_node *node); /* called after apply and restore */

/* Reconciliation: compares the manifest with the disk and with the peers. */
extern const struct node_part NODE_RECONCILE_PART;
void node_reconcile_start(struct rp_node *node);
void node_reconcile_run(struct rp_node *node);
void node_reconcile_stop(struct rp_node *node);
bool node_reconcile_is_idle(const struct rp_node *node);
/* Returns true while a caller waits for a run. */
bool node_reconcile_is_requested(const struct rp_node *node);
/* Called from within apply. Cancels a pending removal of that path. */
void node_reconcile_registered(struct rp_node *node, struct rp_view path);

#endif
