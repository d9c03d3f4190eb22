/* Who votes: the leader's membership policy, one change at a time.
 *
 * admitted -> spare -> standby -> voter, when the leader lacks reachable voters
 * voter    -> standby, when silent or storing nothing for two election timeouts, if the cluster is better off
 * voter    -> standby, when voters stop and those that stay need it (voters_leave.c)
 * voter    -> standby, when one of two nodes stops
 * standby  -> voter, even if absent, when only two voters are left
 * standby  -> voter, and then a voter of a worse role -> standby, when all is calm
 * voter    -> removed, when the node table no longer knows its raft id
 * voter    -> removed, when it is one of three members, left five minutes ago, and another one stops
 * standby  -> removed, when unknown (and not just admitted) or silent for a minute
 *             (the last peer of a sole voter stays until another member is to get the second vote)
 *
 * A change is made only while a majority of the voters is reachable before and after it. Among odd
 * and even: with an even number of reachable voters one silent voter is kept unless a standby can
 * take its place, since it costs no tolerance and may come back. A voter that stops gracefully keeps its
 * vote as long as a crashed one does, unless it has a successor. One absent writer keeps its vote for minutes, if the
 * writers would otherwise lose their majority. A standby whose vote the majority would need gets it only right after it
 * has answered.
 *
 * Arc's releases have a simpler rule instead (voters_by_join.c). */
#ifndef REPLISIM_PROTOCOL_RAFT_VOTERS_H
#define REPLISIM_PROTOCOL_RAFT_VOTERS_H

#include "protocol/ports.h"

struct rp_bridge;
struct rp_members;

/* Returns NULL if memory is short. The bridge's library must be initialised before any call but the free. */
struct rp_members *rp_members_new(struct rp_bridge *bridge);
/* After the library was closed. NULL is fine. */
void rp_members_free(struct rp_members *members);

/* As the port's calls of those names. */
void rp_members_admit(struct rp_members *members, struct rp_consensus_request *request,
                      const struct rp_member *member, rp_time_ns deadline_ns);
void rp_members_expel(struct rp_members *members, struct rp_consensus_request *request,
                      uint64_t raft_id);
void rp_members_transfer(struct rp_members *members, struct rp_consensus_request *request,
                         rp_time_ns deadline_ns);
void rp_members_leave(struct rp_members *members, struct rp_consensus_request *request,
                      rp_time_ns deadline_ns);
/* One try, for a chosen point; bridge.h. Not from inside the library. */
RP_MUST_USE int rp_members_hand_over(struct rp_members *members, uint64_t raft_id);

/* Removes the member and adds it again, so that the leader forgets which entries it had. Returns false if the policy does
 * not do that, or if the cluster needs the member's vote meanwhile. */
bool rp_members_renew(struct rp_members *members, uint64_t raft_id);

/* A message of our own from a member; what is not about leaving is passed over. */
void rp_members_received(struct rp_members *members, uint64_t source_raft_id, struct rp_view bytes);
/* A message of that member arrived. */
void rp_members_heard(struct rp_members *members, uint64_t raft_id);
/* Records that a member in `term` answered an AppendEntries request. Call rp_members_heard first. */
void rp_members_answered(struct rp_members *members, uint64_t raft_id, uint64_t term);
/* Call before each message of the library to that member. If this member has left, tells the receiver so, which
 * therefore cannot take the message for a sign that its vote stays. Returns false if the message must be dropped
 * instead. */
RP_MUST_USE bool rp_members_prepare_send(struct rp_members *members, uint64_t raft_id);
/* It said that it stops: silent from now on, at once, unless it is heard from an election time-out
 * later; a replacement then need not wait for its silence. */
void rp_members_departed(struct rp_members *members, uint64_t raft_id);
/* It joined again. */
void rp_members_returned(struct rp_members *members, uint64_t raft_id);
/* RP_TIME_NEVER: not in this life. */
rp_time_ns rp_members_last_heard(const struct rp_members *members, uint64_t raft_id);
unsigned rp_members_voter_count(const struct rp_members *members);
/* Returns true if a majority of the voters have refused this node's last heartbeat. */
bool rp_members_is_refused_by_majority(const struct rp_members *members);
void rp_members_leader_changed(struct rp_members *members);
/* Ends every request with RP_ERR_STOPPED and makes no change any more. */
void rp_members_stop(struct rp_members *members);

#endif
