/* Which consensus messages a member takes: those for this cluster, this member and this life of it, each once.
 *
 * libraft tolerates doubles, but not what was true once: entries of a former cluster of the same name, or the vote of a
 * member that has lost its disk. So messages carry numbers, which each life counts from 1 for each peer. Delivered
 * late, once, a message is taken, as any network may delay. Snapshots are counted apart, since thousands of other
 * messages may overtake one. */
#ifndef REPLISIM_PROTOCOL_RAFT_MESSAGE_GUARD_H
#define REPLISIM_PROTOCOL_RAFT_MESSAGE_GUARD_H

#include "protocol/base/types.h"
#include "protocol/raft/message_kind.h"

struct rp_raft_message;

#define RP_RAFT_GUARD_WINDOW 1024u

/* What was sent to a peer and taken from it. */
struct rp_raft_numbers {
    uint64_t sent;
    uint64_t top; /* the highest number taken */
    uint64_t seen[RP_RAFT_GUARD_WINDOW / 64];
};
struct rp_raft_guard_peer {
    uint64_t session; /* of its present life, as far as we heard */
    struct rp_raft_numbers messages, snapshots;
};

struct rp_raft_guard_row {
    uint64_t raft_id;
    struct rp_raft_guard_peer *peer; /* owned */
};

struct rp_raft_guard {
    const struct rp_alloc *alloc;
    uint64_t raft_id, session; /* our own */
    struct rp_view cluster_name;
    struct rp_raft_guard_row *rows; /* owned; sorted by raft id */
    size_t count, capacity;
    size_t latest; /* where the row was that was used last */
};

/* The number for the next message to that member; 0: no memory. */
uint64_t rp_raft_guard_next(struct rp_raft_guard *guard, uint64_t target, enum rp_raft_kind kind);
/* It names our cluster, our raft id and our session. */
bool rp_raft_guard_is_meant(const struct rp_raft_guard *guard,
                            const struct rp_raft_message *message);
/* False: it was taken before, belongs to an earlier life of its sender, or is too old to tell; or no memory. For
 * authenticated messages alone: each sender takes a place. */
bool rp_raft_guard_take(struct rp_raft_guard *guard, const struct rp_raft_message *message);
/* Returns the latest session from which a message of that member was taken, or 0. */
uint64_t rp_raft_guard_session(const struct rp_raft_guard *guard, uint64_t raft_id);
void rp_raft_guard_clear(struct rp_raft_guard *guard);

#endif
