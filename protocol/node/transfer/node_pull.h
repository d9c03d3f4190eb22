/* Pulls copy other nodes' files to this disk. Any part of the node may announce a file that this node
 * should have; the puller (protocol/replication/puller.h) decides when to ask whom for it. */
#ifndef REPLISIM_PROTOCOL_NODE_TRANSFER_NODE_PULL_H
#define REPLISIM_PROTOCOL_NODE_TRANSFER_NODE_PULL_H

#include "protocol/replication/puller.h"

struct rp_node;

extern const struct node_part NODE_PULL_PART;
void node_pull_run(struct rp_node *node); /* carries out the puller's actions */
void node_pull_stop(struct rp_node *node);
bool node_pull_is_idle(const struct rp_node *node);
/* Breaks off slow fetches that began before the peer's stop and may lie whole in its send buffers, where it can no longer
 * choose among them (behaviour.md 13.4). Their pulls resume. */
void node_pull_restart_buffered(struct rp_node *node, struct rp_view peer_id, rp_time_ns stop_ns);
/* Returns the puller. A caller that changes it must call node_settle or node_kick afterwards. */
struct rp_puller *node_puller(const struct rp_node *node);

/* Tells the puller about a file that this node should have. May be called while a log entry is being applied. */
void node_pull_announce(struct rp_node *node, const struct rp_file_entry *entry,
                        enum rp_announce_source source);
#define node_pull_announce(node, entry, source)                                                    \
    (RP_DECIDE((node)->observer, .explains = RP_SEE_ANNOUNCED, .path = (entry)->path),             \
     node_pull_announce(node, entry, source))
/* Returns true if `listed`, which may be NULL, is this version. A snapshot restore changes the address of every entry. */
bool node_is_same_version(const struct rp_file_entry *listed, const struct rp_file_entry *entry);
/* Hashes again a local copy that was considered intact, and pulls it if it is damaged. Returns false if there is no
 * such copy, or the release does not verify copies. A stopping node only hashes. */
bool node_pull_recheck(struct rp_node *node, const struct rp_file_entry *entry);
/* Returns true if this version can arrive even if no peer has it any more: a fetch of it is running, or all of its
 * bytes are staged. */
bool node_is_downloading(struct rp_node *node, const struct rp_file_entry *entry);
/* Discards the partial download of a version that no pull will resume, if there is one. */
void node_partial_forget(struct rp_node *node, const struct rp_file_entry *entry);
/* Like node_pull_announce, but the caller updates the node's readiness. */
enum rp_announce_result node_pull_offer(struct rp_node *node, const struct rp_file_entry *entry,
                                        enum rp_announce_source source);
/* Fetches a merge source that would substitute for a missing merged file (node_file_wanted). Ignores other files. */
void node_pull_stand_in(struct rp_node *node, const struct rp_file_entry *source);
/* Cancels running and waiting pulls of a path that was removed from the manifest. May be called from within
 * apply. */
void node_pull_deleted(struct rp_node *node, struct rp_view path);
/* Cancels the pulls of merge sources that no longer stand in for this file, because it has a new version. May be called
 * from within apply. */
void node_pull_replaced(struct rp_node *node, struct rp_view path);
/* Ends the running fetches from this peer, or with `is_excluded` from all others, unless they bring data within
 * RP_FETCH_SILENCE_NS. May be called from within apply. */
void node_pull_watch(struct rp_node *node, struct rp_view peer_id, bool is_excluded);
/* Looks for missing files at once, because a peer has joined or become healthy. */
void node_pull_hope(struct rp_node *node);
#define node_pull_hope(node)                                                                       \
    (RP_DECIDE_IF((node)->observer, rp_puller_is_missing_any(node_puller(node)),                   \
                  .text = "asks for an early rescan"),                                             \
     node_pull_hope(node))
/* Pauses the eviction of merge sources for a while, because a stopping peer is handing its files over to this node
 * (behaviour.md 12.1). */
void node_room_hold(struct rp_node *node);

/* Sends a first heartbeat (a greeting) to newly discovered peers. Pulls that have no source known to be responsive wait
 * a moment for the answers. */
void node_greetings_begin(struct rp_node *node);
void node_greeting_sent(struct rp_node *node);
void node_greeting_answered(struct rp_node *node);
size_t node_greeting_count(const struct rp_node *node); /* greetings not answered yet */

size_t node_partial_count(const struct rp_node *node);

#endif
