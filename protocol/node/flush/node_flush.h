/* Flushes: files of this node on their way to the store and into the manifest. rp_node_flush (node.h)
 * begins one. */
#ifndef REPLISIM_PROTOCOL_NODE_FLUSH_NODE_FLUSH_H
#define REPLISIM_PROTOCOL_NODE_FLUSH_NODE_FLUSH_H

#include "protocol/node/node.h"
#include "protocol/registration/registrar.h"

/* NODE_FLUSH_PART must be initialized before the other two parts, because its state points to them. */
extern const struct node_part NODE_FLUSH_PART, NODE_FLUSH_NOTES_PART, NODE_RECOVERY_PART;
bool node_flush_is_idle(const struct rp_node *node);

/* ---- Storing ---- */

/* These two steps flush a file without registering it. The first validates and hashes it. The second stores it, and
 * calls `done` from an event, or at once if memory is short. Errors: as rp_node_flush. */
RP_MUST_USE int node_flush_check(struct rp_node *node, struct rp_flush_request *request);
void node_flush_store(struct rp_node *node, struct rp_flush_request *request);
/* Carries out rp_node_flush, once the cluster has accepted this node's data folder (behaviour.md 17). */
void node_flush_accept(struct rp_node *node, struct rp_flush_request *request);
bool node_flush_is_storing(const struct rp_node *node);
void node_flush_cancel(struct rp_node *node);
/* Reports that all partial downloads have been removed (node_file_make_room). */
void node_flush_room_made(struct rp_node *node);

/* ---- Registration ---- */

void node_registrar_run(struct rp_node *node); /* carries out the registrar's actions */
void node_registrar_leader_changed(struct rp_node *node);
/* Called from within apply and restore, when the manifest has a new entry or was replaced. */
void node_registrar_seen(struct rp_node *node, const struct rp_file_entry *entry);
void node_registrar_restored(struct rp_node *node);
/* Drops the repeated requests that were stored before the manifest was current, so that catch-up pulls their paths. */
void node_registrar_barrier_passed(struct rp_node *node);
/* Registers pending files within the registrar's time limit, or keeps them for the next start. */
void node_registrar_stop(struct rp_node *node);
void node_registrar_stop_batched(struct rp_node *node); /* registers pending files in batches */
/* Cuts short the shutdown's wait for registrations. */
void node_registrar_stop_now(struct rp_node *node);
void node_registrar_retry(struct rp_node *node); /* retries now, skipping the backoff */
/* Returns true if every file that this process or an earlier one has flushed is in the manifest. */
bool node_flush_are_all_registered(const struct rp_node *node);
bool node_registrar_is_stopped(const struct rp_node *node);
struct rp_registrar_counters node_registrar_counters(const struct rp_node *node);

/* ---- Files that an earlier process flushed and did not get registered ---- */

/* Every data folder has this file (node_recovery.c). In a folder of 0.1.0 it may hold a log index instead. */
#define NODE_MARKER_NAME "recovery:clean"

/* Starts to register the files in the journal, if this node has an outbox. */
void node_outbox_start(struct rp_node *node);
/* Starts to read the notes of earlier flushes. Their files are registered once the manifest is current. */
void node_flush_notes_start(struct rp_node *node);
void node_recovery_start(struct rp_node *node);
/* Lists the disk again for files to register, because the manifest has lost a file that nobody deleted. */
void node_recovery_again(struct rp_node *node);

#endif
