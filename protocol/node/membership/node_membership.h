/* Cluster membership. The node joins, greets and checks its peers, keeps its
 * registry in step with the node table, assigns roles as a leader, and sends
 * leave notices. This module also dispatches inbound requests. Only
 * protocol/node/life calls it, and never on a standalone node. */
#ifndef REPLISIM_PROTOCOL_NODE_MEMBERSHIP_NODE_MEMBERSHIP_H
#define REPLISIM_PROTOCOL_NODE_MEMBERSHIP_NODE_MEMBERSHIP_H

#include "protocol/manifest/command.h"
#include "protocol/ports.h"

struct rp_node;

/* The membership component of a node. Initializing it also creates node->peers. */
extern const struct node_part NODE_MEMBERSHIP_PART;

void node_health_start(struct rp_node *node); /* heartbeats and health checks */
/* Updates this node's fitness for a role, and informs the leader at once if it has become fit. */
void node_fitness_check(struct rp_node *node);
/* Returns true if the node must ask its seed addresses before it may form a cluster (node_founding.c). */
bool node_founding_is_due(const struct rp_node *node);
/* Asks them, and starts consensus later. */
void node_founding_begin(struct rp_node *node);
void node_discovery_start(struct rp_node *node); /* asks seeds until a leader is known */
/* Returns true while a join request addressed to the leader is in flight. Only such a request can be admitted. */
bool node_join_is_with_leader(const struct rp_node *node);
/* Called from within apply and restore, when a record of the node table is new or has changed. */
void node_registry_take(struct rp_node *node, const struct rp_node_record *record);
/* Called after apply and restore, to report that the cluster has enabled staged compaction. */
void node_capability_applied(struct rp_node *node);
/* Runs the work that was deferred when node records changed or new peers appeared. */
void node_registry_run(struct rp_node *node);
void node_membership_run(struct rp_node *node);
bool node_membership_is_idle(const struct rp_node *node);

void node_health_stop(struct rp_node *node);
void node_discovery_stop(struct rp_node *node);
/* Sends a leave notice to every known peer. With `is_awaited`, waits until the reachable ones have read it. */
void node_leave_broadcast(struct rp_node *node, bool is_awaited);
bool node_leave_is_sent(const struct rp_node *node);

/* Handover: before a stopping node sends its leave notice, peers copy the files that only it holds
 * (node_handover.c). */
extern const struct node_part NODE_HANDOVER_PART;
/* Begins the handover. The node keeps registering, serving and sending heartbeats. */
void node_handover_begin(struct rp_node *node);
bool node_handover_is_over(const struct rp_node *node);
/* Ends the handover when it is complete or out of time, and reports the files that no peer has. */
void node_handover_end(struct rp_node *node);

/* node_vouch.c: verifies this node's copies of files when a stopping peer asks for that. */
extern const struct node_part NODE_VOUCH_PART;
bool node_vouch_is_idle(const struct rp_node *node);
/* Notes a new entry of the manifest as a file that may be missing. After a snapshot, any file may be. */
void node_vouch_add_candidate(struct rp_node *node, const struct rp_file_entry *entry);
void node_vouch_forget_candidates(struct rp_node *node);

/* node_folder.c: checks that the data folder belongs to this cluster (behaviour.md 17). node_folder_preview and
 * node_folder_hold are callbacks of the consensus layer. */
uint64_t node_folder_cluster_id(const struct rp_node *node); /* 0 until the cluster has an id */
bool node_folder_is_on_hold(struct rp_node *node);
/* Returns true while the cluster may still reject this data folder, which would strand any newly flushed file. */
bool node_folder_is_in_doubt(struct rp_node *node);
void node_folder_take(struct rp_node *node, const struct rp_node_record *record, bool is_applied);
void node_folder_preview(void *context, uint64_t index, struct rp_view command);
enum rp_hold node_folder_hold(void *context);

#endif
