/* Recognises heartbeats that would change nothing but the times of the last contact, and sets those times. Only a
 * transport that sees both members can use this, which is the simulator's (sim/ports/consensus/raft_idle.c).
 *
 * A member is idle if its whole log is stored, committed and applied, and no change of members or of the leader is under
 * way. An idle leader's tick sends an empty AppendEntries to each member. An idle follower with the same log restarts its
 * election timer, and confirms what the leader knows. libraft's leader only asks whether a member has answered since the
 * previous tick, so it needs no update for ticks that are omitted together with their answers, as long as the same
 * members make up its majority. */
#ifndef REPLISIM_PROTOCOL_RAFT_BRIDGE_IDLE_H
#define REPLISIM_PROTOCOL_RAFT_BRIDGE_IDLE_H

#include "protocol/raft/bridge.h"

bool rp_bridge_leads_idly(struct rp_bridge *leader);
/* Returns true if the member is idle, and the idle `leader` has nothing new for it. */
bool rp_bridge_follows_idly(struct rp_bridge *follower, struct rp_bridge *leader);
/* Has the effect of a heartbeat and its answer. Both functions above must have returned true. */
void rp_bridge_repeat_heartbeat(struct rp_bridge *leader, struct rp_bridge *follower);
/* Tells a leader that it had its majority at the last omitted tick, `ago_ns` ago. Call this before the next real tick if
 * the members have changed: a voter that has yet to answer would otherwise end the leadership at once. */
void rp_bridge_resume_with_other_members(struct rp_bridge *leader, rp_time_ns ago_ns);
/* Returns for how long the member's ticks have no effect, as long as it stays a follower. */
rp_time_ns rp_bridge_tickless_ns(struct rp_bridge *bridge);

#endif
