/* libraft in the simulated world: a raft folder that outlives process lives, and one life's member
 * on it (raft_io, routing, and the bridge).
 *
 * Disk: the folder lies on the node's volume and waits for it as the node's files do (sim/ports/store/store.h).
 *
 * - Each write of entries or of a snapshot, and each read of a snapshot, has the volume's extra time (slow, stuck)
 *   before its own. Entries that wait are written together. Writes complete in order.
 * - A write that fails (write_error, sync_error) is tried again after a second, until it succeeds. libraft is never
 *   told of a failure, after which it would forget the write.
 * - Term and vote are written within libraft's call, which a simulated call cannot wait for. So until they are
 *   durable the member stands still: it neither ticks nor hears, and what it says is held back. The rest of its node
 *   goes on.
 * - A full volume refuses a new file: a snapshot, and the next part of the log, which gets 8 MiB of space ahead.
 *   Entries that fit, terms and votes need no room (behaviour.md 18).
 * - A killed process leaves what the volume has taken, a loss of power what was completed.
 *
 * Not modelled: the space that the folder takes on the volume; torn log records, bit rot in the log and syncs that
 * lie; the time and the failures of reading the folder at a start; an orderly stop that waits for a sick disk (it gives
 * up what the volume has not taken). The encoding of libraft's messages (they travel as structs with a computed size;
 * raft_wire.h makes bytes of them for those who look), and the handshakes of the consensus transport: a message is a
 * datagram that arrives or not, and carries what a session would prove (docs/internals/wire.md, 9).
 *
 * All timers are the node's own (its clock port), so a paused or drifting node is so here too. */
#ifndef REPLISIM_SIM_CONSENSUS_CONSENSUS_RAFT_H
#define REPLISIM_SIM_CONSENSUS_CONSENSUS_RAFT_H

#include "protocol/config.h"
#include "protocol/ports.h"
#include "protocol/raft/message_kind.h"
#include "protocol/release.h"
#include "sim/engine/rng.h"
#include "sim/ports/consensus/secrets.h"

struct rp_bridge;
struct rp_manifest;
struct sim_snapshot_damage;
struct sim_store;

/* ---- The folder ------------------------------------------------------------------------------ */

struct sim_event_queue;
struct sim_raft_folder;

/* An empty folder with the id drawn for it (not 0). */
struct sim_raft_folder *sim_raft_folder_new(const struct rp_alloc *alloc, uint64_t raft_id);
void sim_raft_folder_free(struct sim_raft_folder *folder); /* no member lives on it; NULL is fine */
/* With the same raft id; bytes are shared. `is_in_use`: only what a loss of power would leave. */
struct sim_raft_folder *sim_raft_folder_copy(const struct sim_raft_folder *folder, bool is_in_use);
/* As rp_stored_log_replay, of what was written: damage is not seen. */
RP_MUST_USE int sim_raft_folder_replay(const struct sim_raft_folder *folder,
                                       struct rp_manifest *manifest);
/* Returns the port of the folder's journal. `queue` is borrowed, and supplies the time. */
struct rp_journal_port sim_raft_folder_journal(struct sim_raft_folder *folder,
                                               const struct sim_event_queue *queue);
/* Removes the part of the journal that a power loss would destroy now. */
void sim_raft_folder_cut_journal(struct sim_raft_folder *folder);
uint64_t sim_raft_folder_raft_id(const struct sim_raft_folder *folder);
/* No member may be running on the folder. */
void sim_raft_folder_set_raft_id(struct sim_raft_folder *folder, uint64_t raft_id);
/* Identifies the folder and its copies, whatever their raft id is. */
uint64_t sim_raft_folder_serial(const struct sim_raft_folder *folder);
/* A tag of the caller's, which copies keep: the cluster that wrote the folder. NULL at first. */
const void *sim_raft_folder_cluster(const struct sim_raft_folder *folder);
void sim_raft_folder_set_cluster(struct sim_raft_folder *folder, const void *cluster);
bool sim_raft_folder_is_empty(const struct sim_raft_folder *folder);
uint64_t sim_raft_folder_term(const struct sim_raft_folder *folder);
uint64_t sim_raft_folder_first_index(const struct sim_raft_folder *folder);
uint64_t sim_raft_folder_last_index(const struct sim_raft_folder *folder);
uint64_t sim_raft_folder_snapshot_index(const struct sim_raft_folder *folder); /* 0: none */
uint64_t sim_raft_folder_synced_index(const struct sim_raft_folder *folder);
/* A promise is the state that a member must keep across a power loss: a term, its vote in that term, and its log up to
 * an index. Each is 0 if there is none. */
struct sim_raft_promise {
    uint64_t term, vote, index;
};
/* Returns what the folder has durably. */
struct sim_raft_promise sim_raft_folder_promise(const struct sim_raft_folder *folder);

/* The snapshot reads as a damaged copy, until another one replaces it. Errors: RP_ERR_NOT_FOUND, and those of
 * sim_snapshot_damage. */
RP_MUST_USE int sim_raft_folder_damage(struct sim_raft_folder *folder,
                                       const struct sim_snapshot_damage *damage);
/* The next snapshot from a leader is stored as it came, and given to the library damaged. */
void sim_raft_folder_damage_next(struct sim_raft_folder *folder,
                                 const struct sim_snapshot_damage *damage);
bool sim_raft_folder_is_damaged(const struct sim_raft_folder *folder); /* by either */
void sim_raft_folder_mend(struct sim_raft_folder *folder);             /* ends both */

/* The term and index of the last entry or snapshot: which of two logs is fresher. */
struct sim_raft_end {
    uint64_t term, index;
};
struct sim_raft_end sim_raft_folder_end(const struct sim_raft_folder *folder);
/* Raft ids of the voters in the latest configuration that the folder has, committed or not. Returns
 * the whole count, of which at most `max` are written; 0: it has none. */
size_t sim_raft_folder_voters(struct sim_raft_folder *folder, uint64_t *ids_out, size_t max);

/* ---- Messages and their transport ------------------------------------------------------------ */

/* One message on its way; immutable, counted. */
struct sim_raft_message;
struct sim_raft_message *sim_raft_message_retain(struct sim_raft_message *message);
void sim_raft_message_release(struct sim_raft_message *message);
enum rp_raft_kind sim_raft_message_kind(const struct sim_raft_message *message);
uint64_t sim_raft_message_term(const struct sim_raft_message *message); /* 0 for aux */

/* What the network says of a message besides its bytes. */
struct sim_raft_arrival {
    bool is_authentic; /* its MAC verifies */
    bool is_resent;    /* by its sender's transport, with a number of its own */
    uint64_t session;  /* of the life that it was sent to */
};

struct sim_consensus_transport {
    void *context;
    /* Carry `message` to whoever is at `address` now (host:port, what this member believes of the
     * target; empty when it knows none). Retain it to keep it; deliver it by
     * sim_consensus_raft_deliver, later, or drop it. Never calls back. */
    void (*send)(void *context, struct rp_view address, struct sim_raft_message *message,
                 size_t size_bytes);
};

/* ---- One life -------------------------------------------------------------------------------- */

struct sim_consensus_raft;

/* The outcome that a heartbeat would have if it were sent now. */
enum sim_raft_fate {
    SIM_RAFT_FATE_UNKNOWN,  /* a fault or an observer may act on it */
    SIM_RAFT_FATE_LOST,     /* no process of that member runs */
    SIM_RAFT_FATE_ANSWERED, /* the member gets it and answers, as it did before */
};

/* Allows a member to skip idle heartbeats and ticks (raft_idle.c). Both functions get the transport's context. */
struct sim_raft_shortcut {
    /* Sets `member_out` if the result is SIM_RAFT_FATE_ANSWERED. */
    enum sim_raft_fate (*foresee)(void *context, uint64_t raft_id,
                                  struct sim_consensus_raft **member_out);
    /* Reports a skipped heartbeat and its answer. */
    void (*skipped)(void *leader_context, void *follower_context);
    const bool
        *is_allowed; /* borrowed; may become true, but never false again. NULL means false. */
};

/* What happened inside, as numbers for the fingerprint; never addresses. */
enum sim_raft_note {
    SIM_RAFT_NOTE_SENT,     /* detail: kind, target, term, size */
    SIM_RAFT_NOTE_RECEIVED, /* kind, source, term, size */
    SIM_RAFT_NOTE_REFUSED,  /* likewise: nothing that this life may take */
    SIM_RAFT_NOTE_TERM,     /* term, 0, 0, 0 */
    SIM_RAFT_NOTE_VOTE,     /* term, voted for */
    SIM_RAFT_NOTE_APPEND,   /* first index, count, term of the last */
    SIM_RAFT_NOTE_DURABLE,  /* last index that is now durable */
    SIM_RAFT_NOTE_TRUNCATE, /* from index */
    SIM_RAFT_NOTE_SNAPSHOT  /* index, term, size */
};

/* A standby that a new cluster has from its first entry on. */
struct sim_raft_founder {
    uint64_t raft_id;
    struct rp_view raft_address;
};

struct sim_consensus_raft_params {
    const struct rp_alloc *alloc;
    struct rp_clock_port clock;     /* the node's own */
    struct sim_raft_folder *folder; /* borrowed; one member at a time */
    struct sim_store
        *volume; /* that the folder lies on; borrowed until it is detached, right after the
                                 member's end */
    const struct rp_config *config; /* borrowed for the call: timeouts, snapshots, voter_max */
    bool is_candidate_at_once;      /* bridge.h */
    /* As in a real node, a log starts with the space that its last process reserved, and entries do not wait for a
     * snapshot of the member's own. */
    bool has_reserve;
    struct rp_view raft_address; /* of this life, host:port; copied */
    struct rp_view cluster_name; /* copied */
    struct sim_secrets secrets;
    uint64_t session;                 /* of this life: unique, and higher than all earlier ones */
    uint64_t seed, incarnation;       /* streams are keyed by raft id and incarnation (life) */
    struct sim_range disk_latency_ns; /* an append, or a snapshot */
    struct sim_range disk_sync_ns;    /* what it takes more to make it durable */
    uint32_t forced_generation;       /* with `traits`: struct rp_bridge_force */
    const struct rp_traits *traits;
    /* Besides this member, if it begins a new cluster. Borrowed for life. */
    const struct sim_raft_founder *founders;
    size_t founder_count;
    struct rp_log_port log;
    struct sim_consensus_transport transport;
    struct sim_raft_shortcut shortcut;
    void (*note)(void *context, enum sim_raft_note note, const uint64_t detail[4]);
    /* As rp_bridge_world has it, with `note_context`. May be NULL. */
    void (*failed)(void *context, const char *reason);
    /* Reports that a write will occupy the log for this long, with `note_context`. May be NULL. */
    void (*log_occupied)(void *context, rp_time_ns work_ns);
    void *note_context;
};

/* Errors: RP_ERR_NOMEM, RP_ERR_INVALID. */
RP_MUST_USE int sim_consensus_raft_new(const struct sim_consensus_raft_params *params,
                                       struct sim_consensus_raft **member_out);
/* A message reached this life. One without a MAC that verifies, of another cluster or secret, for
 * another raft id, for another life, or taken before, never reaches libraft. True: it was taken.
 * `is_trusting` is for tests of the checkers: a member that asks none of this. */
bool sim_consensus_raft_deliver(struct sim_consensus_raft *member, struct sim_raft_message *message,
                                const struct sim_raft_arrival *arrival, bool is_trusting);
/* For this long, AppendEntries of `term` reach the member without their entries and commit index. */
void sim_consensus_raft_delay_log(struct sim_consensus_raft *member, uint64_t term, rp_time_ns ns);
/* The process died, with or without its host: no event, no `done` any more. Frees the member. Not
 * from inside one of its events. NULL is fine. */
void sim_consensus_raft_kill(struct sim_consensus_raft *member, bool is_power_loss);
/* After the `done` of stop, or before start. NULL is fine. */
void sim_consensus_raft_free(struct sim_consensus_raft *member);
/* For the port, the events of the node, and inspection (bridge.h). */
struct rp_bridge *sim_consensus_raft_bridge(struct sim_consensus_raft *member);

#endif
