/* Shared by the bridge_*.c alone. */
#ifndef REPLISIM_PROTOCOL_RAFT_BRIDGE_INTERNAL_H
#define REPLISIM_PROTOCOL_RAFT_BRIDGE_INTERNAL_H

#include <raft.h>

#include "protocol/raft/bridge.h"
#include "protocol/raft/libraft_guards.h"
#include "protocol/raft/message_guard.h"
#include "protocol/raft/read_index.h"
#include "protocol/raft/voters.h"

struct proposal {
    struct raft_apply apply;
    struct rp_bridge *bridge;
    struct rp_consensus_request *request;
    struct raft_buffer buffer; /* until the library takes it */
    struct proposal *next;     /* while it waits for the library to be left */
};

/* The snapshot of a forced cluster, while the io stores it. */
struct bridge_forcing {
    struct raft_io_snapshot_put request;
    struct raft_snapshot snapshot; /* its members are owned */
    struct raft_buffer state;      /* owned */
    uint64_t last_index;           /* of the log that it replaces */
    bool is_stored;                /* the other members are then cleared */
};

/* A member that lacks entries which it had confirmed. */
struct bridge_setback {
    uint64_t raft_id, term; /* of our leadership; 0: there is no such member */
    rp_time_ns since_ns, heard_ns;
    bool has_handed_over; /* it was tried */
};

/* What the io's snapshot must read as. The former one is read until the io has stored the latest. */
struct bridge_stored {
    uint64_t digest, former_digest;
    bool is_damaged, is_renewal_due;
    struct raft_barrier entry; /* at which a new one is taken */
    bool is_entry_pending;
};

struct rp_bridge {
    const struct rp_alloc *alloc;
    struct rp_clock_port clock;
    struct rp_bridge_params params;
    rp_time_ns election_timeout_ns;
    struct rp_consensus_events events;
    struct raft raft;
    struct raft_fsm fsm;
    struct rp_members *members;       /* owned */
    struct rp_read_index *read_index; /* owned */

    int (*io_start)(struct raft_io *io, unsigned msecs, raft_io_tick_cb tick, raft_io_recv_cb recv);
    int (*io_load)(struct raft_io *io, raft_term *term, raft_id *vote,
                   struct raft_snapshot **snapshot, raft_index *start_index,
                   struct raft_entry *entries[], size_t *count);
    struct rp_guards guards;
    struct bridge_forcing forcing;
    struct bridge_setback setback;
    struct bridge_stored stored;
    raft_index contradicted_index; /* the commit index that a leader has contradicted; 0: none */

    struct rp_timer drain;
    struct rp_consensus_request *finished_first, *finished_last;
    struct proposal *deferred_first, *deferred_last;
    struct rp_consensus_request *stop_request;

    bool has_contact;
    bool is_start_due;
    bool is_starting; /* inside raft_start */
    bool is_started;
    bool is_failed;
    bool is_stopping;
    bool is_close_called;
    bool is_closed;
    bool is_abandoned;
    bool is_in_event; /* inside apply, restore or snapshot: the library is on the stack */
    bool is_leader_news, is_vote_news;

    bool was_leader, has_said_awaits_vote;
    uint64_t known_leader;
    uint64_t applied_seen;
    uint64_t leader_commit_index;
    uint64_t leader_sent_index;        /* the last entry that the leader is known to have */
    rp_time_ns leader_commit_until_ns; /* a deposed leader still sends other messages */
    uint64_t command_index;            /* of the last command applied */
    uint64_t restored_index;
    rp_time_ns snapshot_last_ns;
    uint64_t snapshot_bytes,
        logged_bytes;        /* of the last snapshot, and of the entries applied since */
    bool is_snapshot_forced; /* at the next applied command */
    uint32_t forced_trailing;
};

/* ---- bridge.c -------------------------------------------------------------------------------- */

rp_time_ns rp_bridge_now(const struct rp_bridge *bridge);
/* Everything that must not happen now happens in an event of its own. */
void rp_bridge_drain_soon(struct rp_bridge *bridge);
void rp_bridge_start_soon(struct rp_bridge *bridge);
void rp_bridge_tell(const struct rp_bridge *bridge, enum rp_log_level level, const char *text);
void rp_bridge_fail(struct rp_bridge *bridge, const char *reason);
int rp_bridge_error_of(const struct rp_bridge *bridge, int status);
bool rp_bridge_is_leader(const struct rp_bridge *bridge);
/* Returns how far the node keeps its member out of consensus. */
enum rp_hold rp_bridge_hold(const struct rp_bridge *bridge);
/* Returns the raft id of the leader, or 0 if that is unknown. */
uint64_t rp_bridge_leader(struct rp_bridge *bridge);
uint64_t rp_bridge_applied(struct rp_bridge *bridge);
/* Sends a message of our own (aux_message.h), which may be lost. */
void rp_bridge_send_aux(struct rp_bridge *bridge, uint64_t target_raft_id, struct rp_view bytes);
void rp_bridge_route(void *state, uint64_t raft_id, struct rp_view raft_address);
/* Begins a request of the node. Returns false after failing it, because the bridge is stopping. */
bool rp_bridge_begin(struct rp_bridge *bridge, struct rp_consensus_request *request);
/* Queues the completion of a request. */
void rp_bridge_finish(struct rp_bridge *bridge, struct rp_consensus_request *request, int error);

/* ---- bridge_damage.c ------------------------------------------------------------------------- */

/* A snapshot was taken or restored: the io has these bytes, or is about to. */
void rp_bridge_remember_snapshot(struct rp_bridge *bridge, const struct raft_buffer *snapshot);
/* Are these, which the io has read, still the same? */
bool rp_bridge_may_send_snapshot(struct rp_bridge *bridge, const struct raft_buffer *snapshot);
/* Has a new one taken if they were not. Not from within the library. */
void rp_bridge_renew_snapshot(struct rp_bridge *bridge);

/* ---- bridge_force.c -------------------------------------------------------------------------- */

/* In place of rp_bridge_start_soon. Errors: RP_ERR_NOT_FOUND (there is no log), RP_ERR_IO. */
RP_MUST_USE int rp_bridge_force(struct rp_bridge *bridge);

/* ---- bridge_setback.c ------------------------------------------------------------------------ */

/* Returns true if the answer shows that a member which had confirmed entries has no log at all. */
bool rp_bridge_is_empty_again(struct rp_bridge *bridge, uint64_t raft_id,
                              const struct raft_append_entries_result *answer);
/* Before the library gets the answer. */
void rp_bridge_watch_answer(struct rp_bridge *bridge, uint64_t raft_id,
                            const struct raft_append_entries_result *answer);

/* ---- bridge_fsm.c ---------------------------------------------------------------------------- */

void rp_bridge_fsm_init(struct rp_bridge *bridge);
/* When the library takes its next snapshot by itself. */
void rp_bridge_plan_snapshot(struct rp_bridge *bridge);

/* ---- bridge_propose.c ------------------------------------------------------------------------ */

void rp_bridge_propose(void *state, struct rp_consensus_request *request, struct rp_view command);
/* Submits the proposals that were made from inside the library. A stopping bridge fails them. */
void rp_bridge_submit_deferred(struct rp_bridge *bridge);

/* bridge_hearing.c: the port's `ask_heard`, and the messages that it causes. Other messages are ignored. */
void rp_bridge_ask_heard(void *state, uint64_t raft_id);
void rp_bridge_hearing_received(struct rp_bridge *bridge, uint64_t source_raft_id,
                                struct rp_view bytes);

#endif
