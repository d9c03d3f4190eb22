/* Decides which consensus messages a member accepts: those for this cluster, this member and this
 * process, each only once. libraft tolerates duplicates, but not outdated facts, such as entries of
 * a former cluster with the same name, or the vote of a member that has lost its disk. So each
 * process numbers its messages to each peer from 1. A late message is still accepted once, since any
 * network may delay. Snapshots are numbered separately, since thousands of other messages may
 * overtake one. */
#ifndef REPLISIM_PROTOCOL_RAFT_MESSAGE_GUARD_H
#define REPLISIM_PROTOCOL_RAFT_MESSAGE_GUARD_H

#include "protocol/base/types.h"
#include "protocol/raft/message_kind.h"

struct rp_raft_message;

#define RP_RAFT_GUARD_WINDOW 1024u

/* The message numbers sent to a peer and accepted from it. */
struct rp_raft_replay_window {
    uint64_t sent;
    uint64_t top; /* the highest number accepted */
    uint64_t seen[RP_RAFT_GUARD_WINDOW / 64];
};
struct rp_raft_guard_peer {
    uint64_t session; /* the latest known session of the peer */
    struct rp_raft_replay_window messages, snapshots;
};

struct rp_raft_guard_row {
    uint64_t raft_id;
    struct rp_raft_guard_peer *peer; /* owned */
};

struct rp_raft_guard {
    const struct rp_alloc *alloc;
    uint64_t raft_id, session; /* this node's raft id and session */
    struct rp_view cluster_name;
    struct rp_raft_guard_row *rows; /* owned; sorted by raft id */
    size_t count;
    size_t latest; /* the index of the row that was used last */
};

/* Returns the number for the next message to that member, or 0 if memory is short. */
uint64_t rp_raft_guard_next(struct rp_raft_guard *guard, uint64_t target, enum rp_raft_kind kind);
/* Returns true if the message is addressed to this cluster, this raft id and this process (session). */
bool rp_raft_guard_is_meant(const struct rp_raft_guard *guard,
                            const struct rp_raft_message *message);
/* Returns false if the message was accepted before, comes from an earlier process of its sender, or is too old to
 * check, or if memory is short. Pass only authenticated messages, because each sender takes a row. */
bool rp_raft_guard_take(struct rp_raft_guard *guard, const struct rp_raft_message *message);
/* Refuses earlier sessions of that member from now on. Returns the member's state, or NULL if memory is short. */
struct rp_raft_guard_peer *rp_raft_guard_fence(struct rp_raft_guard *guard, uint64_t raft_id,
                                               uint64_t session);
/* Returns the latest known session of that member, or 0. */
uint64_t rp_raft_guard_peer_session(const struct rp_raft_guard *guard, uint64_t raft_id);
void rp_raft_guard_clear(struct rp_raft_guard *guard);

#endif
