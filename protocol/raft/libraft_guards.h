/* Workarounds for defects of libraft 0.22.1 and later (libraft_guards.c lists them). They sit between libraft and its
 * raft_io, inside the bridge (bridge.h). */
#ifndef REPLISIM_PROTOCOL_RAFT_LIBRAFT_GUARDS_H
#define REPLISIM_PROTOCOL_RAFT_LIBRAFT_GUARDS_H

#include <raft.h>

#define RP_GUARDS_SENT_MAX 256

struct rp_guards {
    struct raft *raft; /* borrowed */
    /* The latest entries sent to each member. A member whose slot changes is sent them once more. */
    struct {
        raft_id id;
        raft_index last_index;
    } sent[RP_GUARDS_SENT_MAX];
    raft_time leader_heard_at; /* when a current leader last sent a message */
    raft_index required_index; /* what a sole voter's log must reach; 0 unless it listened first */
    raft_time listen_until;    /* a sole voter does not elect itself before this time */
    bool votes_without_log;    /* vote even with an empty log, as Arc does (behaviour.md 15.1) */
    bool is_request_outdated;  /* libraft is answering a leader of an earlier term */
    raft_io_tick_cb tick;      /* the library's tick callback */
    raft_io_recv_cb receive;
    int (*send)(struct raft_io *io, struct raft_io_send *request,
                const struct raft_message *message, raft_io_send_cb done);
};

/* Sets up the guards. Call this after libraft is initialised. */
void rp_guards_init(struct rp_guards *guards, struct raft *raft);
/* Call this after libraft has started. `is_forced` says that this process has just stored the snapshot of a forced
 * cluster; it then leads without a further write. Errors: those of the raft_io when it cannot write a term. */
int rp_guards_started(const struct rp_guards *guards, bool is_forced);
/* Makes a sole voter that has just started follow for half an election timeout. If a leader has committed entries that
 * it lacks, it then votes but does not stand. In a longer time, a forced cluster's former members could elect a leader.
 * A single peer cannot, so with one peer it follows until that peer has had time to ask for its vote. */
void rp_guards_listen_first(struct rp_guards *guards);
/* Runs libraft's periodic tick. `is_on_hold` says that the node is still asking its peers about its data folder. */
void rp_guards_tick(struct rp_guards *guards, bool is_on_hold);
/* Passes a received message to libraft, which takes ownership of its payload. */
void rp_guards_receive(struct rp_guards *guards, struct raft_message *message);
/* Like raft_assign with RAFT_VOTER, but submits the change at once, without waiting for the member to catch up. */
int rp_guards_grant_vote(struct raft *raft, struct raft_change *request, raft_id id,
                         raft_change_cb done);
/* Makes a leader a follower in a new term. It must not be called from inside the library. */
void rp_guards_step_down(struct rp_guards *guards);
/* Returns true if a leader's message has entries that contradict committed ones. Do not pass it to libraft. */
bool rp_guards_is_contradiction(const struct rp_guards *guards, const struct raft_message *message);
/* Frees the payload of a message that is withheld from the library. */
void rp_guards_drop(struct raft_message *message);
/* Replaces raft_io's send function, and corrects outgoing messages before they are sent. */
int rp_guards_send(struct rp_guards *guards, struct raft_io_send *request,
                   const struct raft_message *message, raft_io_send_cb done);
/* Runs the callbacks of the requests that the library has completed. Call this after each call into the library, and
 * never from inside one. */
void rp_guards_call_back(const struct rp_guards *guards);
/* Returns true if the library may take a snapshot of its own now. */
bool rp_guards_may_snapshot(const struct rp_guards *guards);
/* Returns the member's entry in the configuration, or NULL. */
struct raft_server *rp_guards_server(const struct raft *raft, raft_id id);
/* Returns the term of an entry that is being applied. */
raft_term rp_guards_term_of(const struct raft *raft, raft_index index);

#endif
