/* Shared by the files members*.c alone. */
#ifndef REPLISIM_PROTOCOL_RAFT_VOTERS_INTERNAL_H
#define REPLISIM_PROTOCOL_RAFT_VOTERS_INTERNAL_H

#include "protocol/decision.h"
#include "protocol/raft/bridge_internal.h"
#include "protocol/raft/contacts.h"

#define NAME_BYTES_MAX    256
#define ADDRESS_BYTES_MAX 300

enum wish_kind { WISH_ADMIT, WISH_EXPEL };

/* A request of the node that takes membership changes. */
struct wish {
    struct wish *next;
    enum wish_kind kind;
    struct rp_consensus_request *request;
    uint64_t raft_id;
    rp_time_ns deadline_ns; /* RP_TIME_NEVER: none */
    char node_id[NAME_BYTES_MAX];
    size_t node_id_bytes;
    char address[ADDRESS_BYTES_MAX];
};

struct rp_members {
    struct rp_bridge *bridge;
    struct raft *raft;
    uint32_t voter_max;
    bool is_vote_by_join;
    uint64_t renewed_id; /* a member that is to be removed and added again; 0: none */
    bool is_renewed_removed;
    rp_time_ns election_timeout_ns;
    rp_time_ns created_ns;

    struct wish *wishes; /* owned, in order */
    struct rp_contacts contacts;

    struct raft_change change;
    bool is_changing;
    uint64_t change_id; /* whom the change concerns */
    bool is_change_promotion;
    bool is_answer_awaited; /* of a standby that is to get a vote */
    struct raft_transfer transfer;
    bool is_transfer_flying; /* the library has the struct, or the barrier before it */
    struct raft_barrier barrier;
    bool is_levelling; /* the library has the barrier */
    uint64_t heir_due; /* 0: nobody waits for it */
    struct rp_consensus_request *transfer_request;
    rp_time_ns transfer_deadline_ns;

    struct rp_consensus_request *leave_request;
    rp_time_ns leave_began_ns, leave_deadline_ns, leave_retry_at_ns;
    rp_time_ns stop_seen_ns; /* when a member last began to ask for leave; 0: never */
    uint64_t proof_index;    /* a voter must store this entry before it is relied on */
    rp_time_ns proof_ns;     /* when that entry was requested */
    bool has_left; /* this member no longer waits, and answers only until its process ends */
    bool is_leave_awaited;  /* we lead, and somebody cannot go yet */
    bool is_leave_pressing; /* since its vote is needed, not since we have just begun to lead */
    rp_time_ns leaderless_since_ns; /* when we heard last that nobody leads */
    uint64_t grantor_id;            /* the leader that let this member leave; 0: none */
    rp_time_ns granted_ns;
    uint64_t unknown_id;         /* a staying member that our configuration lacked; 0: none */
    rp_time_ns unknown_named_ns; /* when a stopping member last named it */

    bool was_leader;
    rp_time_ns leader_since_ns;
    uint64_t leader_from_index; /* our node table is complete from here on */
    rp_time_ns hand_again_ns;   /* for the sake of roles: not before */
    bool is_stopped;
    struct rp_timer timer;
};

/* voters.c */
rp_time_ns members_now(const struct rp_members *members);
bool members_lead(const struct rp_members *members);
void members_run_soon(struct rp_members *members);
/* Returns true if the member has been absent for less than two election timeouts, and is not gone. This node always is. */
bool members_is_reachable(const struct rp_members *members, uint64_t raft_id);
/* For how long nobody heard of it, since we lead. */
rp_time_ns members_silence_of(const struct rp_members *members, uint64_t raft_id);
/* Returns for how long the member has been silent, or has answered without storing the committed entries that it lacks. */
rp_time_ns members_absence_of(const struct rp_members *members, uint64_t raft_id);
/* Returns the last index that the member is known to have stored, or 0 unless this node leads. */
uint64_t members_stored_index(const struct rp_members *members, uint64_t raft_id);
/* One change is begun; on_changed ends it. False: the library does not take it. */
bool members_assign(struct rp_members *members, uint64_t raft_id, int role);
#define members_assign(members, id, role)                                                          \
    (RP_DECIDE((members)->bridge->events.observer, .raft_id = (id),                                \
               .text = (role) == RAFT_VOTER ? "makes $peer a voter" : "makes $peer a standby"),    \
     members_assign(members, id, role))
bool members_remove(struct rp_members *members, uint64_t raft_id);
#define members_remove(members, id)                                                                \
    (RP_DECIDE((members)->bridge->events.observer, .text = "removes $peer from consensus",         \
               .raft_id = (id)),                                                                   \
     members_remove(members, id))
bool members_add(struct rp_members *members, uint64_t raft_id, struct rp_view address);
/* As members_assign with RAFT_VOTER, without waiting until the member has caught up. */
bool members_grant_vote(struct rp_members *members, uint64_t raft_id);
#define members_grant_vote(members, id)                                                            \
    (RP_DECIDE((members)->bridge->events.observer, .text = "makes $peer a voter at once",          \
               .raft_id = (id)),                                                                   \
     members_grant_vote(members, id))
/* As members_remove, unless it votes and its vote is needed, or it is no member. */
bool members_remove_if_allowed(struct rp_members *members, uint64_t raft_id);
/* The node waits for its admission. */
bool members_is_wished(const struct rp_members *members, uint64_t raft_id);
/* NULL: no memory. */
struct rp_contact *members_contact(struct rp_members *members, uint64_t raft_id);

/* voters_policy.c: what the node table knows; false: nothing. */
bool members_describe(const struct rp_members *members, uint64_t raft_id,
                      struct rp_member *member_out, uint64_t *born_index_out);
/* Its node answers on the peer channel, as far as ours knows. */
bool members_answers_dials(const struct rp_members *members, uint64_t raft_id);
/* Returns true if its node reports that it cannot write to its volume. */
bool members_is_unwritable(const struct rp_members *members, uint64_t raft_id);
/* Reachable, and known to the node table: a member whose folder was lost may have been heard a moment ago,
 * and will never vote again. */
bool members_is_reliable(const struct rp_members *members, uint64_t raft_id);
/* Makes a voter a standby, if a majority is reachable with and without it and the set of voters may shrink. Returns
 * true if a change is under way. */
bool members_demote(struct rp_members *members, uint64_t raft_id);
#define members_demote(members, id)                                                                \
    (RP_DECIDE((members)->bridge->events.observer, .text = "wants to take the vote of $peer",      \
               .raft_id = (id)),                                                                   \
     members_demote(members, id))
/* May this voter stop voting: a majority is reachable now and without it? */
bool members_may_lose(const struct rp_members *members, uint64_t raft_id);
/* Returns true if there is only one voter although more are configured. */
bool members_lacks_second_voter(const struct rp_members *members);
/* At most one change; only while none is on its way. */
void members_run_policy(struct rp_members *members);

/* voters_by_join.c: replaces members_run_policy in Arc's releases. Returns true if a change is under way. */
bool members_run_by_join(struct rp_members *members);

/* voters_leave.c: it waits for leave, and votes until then. NULL is nobody heard of. */
bool members_asks_leave(const struct rp_members *members, const struct rp_contact *contact);
/* Returns true if the member has confirmed its vote to this leader less than `within_ns` ago (RP_TIME_NEVER: at any
 * time). The leader's own vote is confirmed until it has left. */
bool members_has_confirmed(const struct rp_members *members, uint64_t raft_id,
                           rp_time_ns within_ns);
/* Nodes often end together. Returns false, and polls the member, if a request to leave is recent and the member has not
 * answered a poll since then. */
bool members_confirm_survival(struct rp_members *members, uint64_t raft_id);
/* It said that it stops, or was let go, and was not back since. NULL is nobody heard of. */
bool members_has_departed(const struct rp_members *members, const struct rp_contact *contact);
/* It said that it stops, and may be gone. */
bool members_is_leaving(const struct rp_members *members, uint64_t raft_id);
/* It stops in good order, and is away no longer than a crashed one would go unnoticed. */
bool members_is_due_back(const struct rp_members *members, uint64_t raft_id);
/* What our own stop needs next, and its end. */
void members_pursue_leave(struct rp_members *members);
void members_leave_end(struct rp_members *members, int error);
#define members_leave_end(members, failure)                                                        \
    (RP_DECIDE((members)->bridge->events.observer,                                                 \
               .text = "stops waiting for permission to leave", .error = (failure)),               \
     members_leave_end(members, failure))
/* Answers the requests to leave. Returns true if a change or a poll is under way. */
bool members_give_leave(struct rp_members *members);

/* voters_transfer.c: what waited for a barrier goes on; and what a transfer that was asked for needs next; its end, when there is one. */
void members_go_on_handing(struct rp_members *members);
void members_pursue_transfer(struct rp_members *members);
void members_transfer_end(struct rp_members *members, int error);
/* To a voter that stays. False: there is none, or the library does not take it. */
bool members_hand_on(struct rp_members *members);
#define members_hand_on(members)                                                                   \
    (RP_DECIDE((members)->bridge->events.observer, .text = "wants to hand over its leadership"),   \
     members_hand_on(members))

#endif
