/* Pulls: files of others on their way to this disk. Everybody may announce a file that this node
 * should have; the puller (protocol/replication/puller.h) decides when to ask whom for it. */
#ifndef REPLISIM_PROTOCOL_NODE_TRANSFER_NODE_PULL_H
#define REPLISIM_PROTOCOL_NODE_TRANSFER_NODE_PULL_H

#include "protocol/replication/puller.h"

struct rp_node;

RP_MUST_USE int node_pull_init(struct rp_node *node);
void node_pull_clear(struct rp_node *node);
void node_pull_run(struct rp_node *node); /* carries out what the puller wants */
void node_pull_stop(struct rp_node *node);
bool node_pull_is_idle(const struct rp_node *node);
/* Lent. Whoever changes it calls node_settle or node_kick afterwards. */
struct rp_puller *node_puller(const struct rp_node *node);

/* This node should have that file. From within apply, too. */
void node_pull_announce(struct rp_node *node, const struct rp_file_entry *entry,
                        enum rp_announce_source source);
/* A copy that counts as intact is in doubt: it is hashed again, and pulled if it is damaged. Returns false if there is no
 * such copy, or the release does not verify copies. */
bool node_pull_recheck(struct rp_node *node, const struct rp_file_entry *entry);
/* Like node_pull_announce, but the caller updates the node's readiness. */
enum rp_announce_result node_pull_offer(struct rp_node *node, const struct rp_file_entry *entry,
                                        enum rp_announce_source source);
/* Fetches a merged source that would stand in here (node_file_wanted). Ignores other files. */
void node_pull_stand_in(struct rp_node *node, const struct rp_file_entry *source);
/* The manifest lost the path: nothing is to be pulled, nothing is waited for. From within apply,
 * too. */
void node_pull_deleted(struct rp_node *node, struct rp_view path);
/* A forced cluster has gone back to an older version (behaviour.md 15.5), which ends no pull of a newer one by itself. */
void node_pull_undone(struct rp_node *node, struct rp_view path);
/* The peer has left or joined again: transfers from the life that is over may never be closed. From within apply,
 * too. */
void node_pull_peer_ended(struct rp_node *node, struct rp_view peer_id);
/* A peer joined or became healthy: missing files are looked for at once. */
void node_pull_hope(struct rp_node *node);
/* A peer is handing over, so no stand-in is removed to make room for a while (behaviour.md 12.1). */
void node_room_hold(struct rp_node *node);

/* Peers that were just learned of are greeted. Pulls without a source that is known to answer
 * wait a moment for the answers. */
void node_greetings_begin(struct rp_node *node);
void node_greeting_sent(struct rp_node *node);
void node_greeting_answered(struct rp_node *node);
size_t node_greeting_count(const struct rp_node *node); /* without an answer so far */

size_t node_partial_count(const struct rp_node *node);

#endif
