/* The consensus port over libraft: the same code under the simulator's raft_io and the real one.
 *
 * The bridge owns one `struct raft` with its state machine, puts itself between the io and the
 * library (so that it hears of every message and every step), and adds what libraft lacks: the
 * leader's membership policy (voters.h), a read index for every member (read_index.h), and
 * completions that never run inside a call or inside the library. They are queued and delivered by
 * a timer that is due at once.
 *
 * The raft id belongs to the folder of the log, which draws it at random. A pod that comes back with an empty disk is
 * a new member: under its old id it would vote again in a term that it has voted in.
 *
 * Proposals that are pending when their leader steps down end with RP_ERR_LEADERSHIP_LOST, and may be committed all the
 * same. They can then reach their node in a snapshot, without an apply of their own.
 *
 * Life: new -> bind -> port.start -> ... -> port.stop -> its `done` -> free. A process that dies
 * skips the stop: abandon -> free.
 *
 * Only the raft files and sim/ports/consensus/consensus_raft.c see <raft.h>. */
#ifndef REPLISIM_PROTOCOL_RAFT_BRIDGE_H
#define REPLISIM_PROTOCOL_RAFT_BRIDGE_H

#include "protocol/config.h"
#include "protocol/ports.h"
#include "protocol/release.h"

struct raft_io;
struct rp_bridge;
struct rp_raft_guard;
struct raft_buffer;

/* What the bridge needs of the transport besides raft_io. */
struct rp_bridge_world {
    void *context;
    /* Bytes of our own to a member, over the consensus transport; may be lost. Borrowed. */
    void (*send_aux)(void *context, uint64_t target_raft_id, struct rp_view bytes);
    /* Where a member is from now on. Views borrowed. */
    void (*route)(void *context, uint64_t raft_id, struct rp_view raft_address);
    /* The member cannot go on: its folder cannot be read, or a snapshot not restored. It applies nothing more, and the
     * process must end. Once, maybe from within the library. */
    void (*failed)(void *context, const char *reason);
    /* A transport that keeps the commands itself may give libraft short references in their place. `shorten` may
     * overwrite a command that is about to be appended at `index`. `resolve` returns the command for any entry of the
     * log. Both are NULL if the entries always hold the commands. */
    void (*shorten)(void *context, uint64_t index, struct raft_buffer *command);
    struct rp_view (*resolve)(void *context, const struct raft_buffer *stored);
};

/* A new cluster from this member's log, at its start (behaviour.md 15.5). The port's `start` then gives
 * RP_ERR_NOT_FOUND where there is no log. */
struct rp_bridge_force {
    uint32_t generation; /* generation.h; 0: none. Ignored if the cluster has reached it */
    const struct rp_traits *traits; /* by which the log is read; borrowed for life */
};
#define RP_FORCE_NO_LOG_TEXT     "this node has no log to recover from; choose a survivor with a log"
#define RP_FORCE_NO_ABILITY_TEXT "this release cannot force a new cluster; only current can"

struct rp_bridge_params {
    const struct rp_alloc *alloc; /* borrowed for life */
    struct rp_clock_port clock;
    struct raft_io *io; /* borrowed for life, complete but not initialised by raft_init */
    struct rp_bridge_world world;
    struct rp_raft_guard *guard; /* of the transport; borrowed until the stop or abandon */
    uint64_t raft_id;            /* of the raft folder; never 0 */
    struct rp_view raft_address; /* own host:port; copied */
    uint32_t election_timeout_ms, heartbeat_interval_ms; /* the latter is libraft's tick */
    rp_time_ns snapshot_interval_ns; /* at most one snapshot in that time; 0: no such bound */
    uint32_t snapshot_threshold;     /* applied entries before a snapshot is taken */
    bool is_snapshot_by_size;        /* the log must also have grown by the size of the last one */
    uint32_t snapshot_trailing;      /* log entries kept before it */
    uint32_t snapshot_timeout_ms; /* before the leader sends one again; 0: two election time-outs */
    bool is_log_empty;            /* nothing is stored yet */
    bool is_candidate_at_once;    /* it does not ask others first whether they would vote for it */
    uint32_t voter_max;           /* reachable voters that the leader keeps */
    rp_time_ns absent_ns;         /* how long an absent voter may be awaited */
    bool is_vote_by_join;         /* voters_by_join.c decides who votes, and voter_max is ignored */
    struct rp_bridge_force force;
    struct rp_log_port log; /* for what an operator must know; `write` may be NULL */
};

/* Sets what the configuration and the release decide; the rest of `params` stays as it was. A configured heartbeat
 * time-out is five of libraft's ticks. */
void rp_bridge_params_configure(struct rp_bridge_params *params, const struct rp_config *config,
                                const struct rp_traits *traits);

/* Errors: RP_ERR_NOMEM, RP_ERR_INVALID (raft id 0, address too long). */
RP_MUST_USE int rp_bridge_new(const struct rp_bridge_params *params, struct rp_bridge **bridge_out);
/* Before start. Copied; the context is borrowed for life. */
void rp_bridge_bind(struct rp_bridge *bridge, const struct rp_consensus_events *events);
/* Valid until free. The library starts after the port's `start` returned, so that nothing comes from inside that call. */
struct rp_consensus_port rp_bridge_port(struct rp_bridge *bridge);

/* For the transport: bytes that a member gave to its `send_aux`, authenticated. Borrowed. */
void rp_bridge_aux_received(struct rp_bridge *bridge, uint64_t source_raft_id,
                            struct rp_view bytes);

/* For the io: the library was called back for a finished operation of the disk, and has returned. */
void rp_bridge_stepped(struct rp_bridge *bridge);

/* The process died: no event and no `done` comes any more, the library is closed. An io that
 * closes at once makes the bridge ready for free. Not from within an event of the bridge. */
void rp_bridge_abandon(struct rp_bridge *bridge);
/* Never started, or closed. NULL is fine. */
void rp_bridge_free(struct rp_bridge *bridge);

/* Addresses in libraft's configuration end in '#' and the raft id in hex, because libraft wants
 * each once while pods reuse theirs. This is the host:port part. */
struct rp_view rp_bridge_address_host(const char *configured_address);
#define RP_BRIDGE_ADDRESS_BYTES 320 /* of the whole, with its NUL */
/* Errors: RP_ERR_INVALID (too long, or with a '#' or a NUL). */
RP_MUST_USE int rp_bridge_address_make(struct rp_view host, uint64_t raft_id,
                                       char text_out[RP_BRIDGE_ADDRESS_BYTES]);

/* ---- Looking in, for checkers, status and tests ---------------------------------------------- */

enum rp_member_rank { RP_MEMBER_SPARE, RP_MEMBER_STANDBY, RP_MEMBER_VOTER };

struct rp_member_view {
    uint64_t raft_id;
    enum rp_member_rank rank;
};

/* The configuration as this member knows it, committed or not, in the log's order. Returns the
 * whole count, of which at most `max` are written. */
size_t rp_bridge_members(const struct rp_bridge *bridge, struct rp_member_view *members_out,
                         size_t max);
/* Where the log ends. Of two the fresher one has the higher term, or else the higher index. Zeroes: it is empty, or
 * not read yet. */
struct rp_log_end {
    uint64_t term, index;
};
struct rp_log_end rp_bridge_log_end(const struct rp_bridge *bridge);
/* How far the log is appended and committed. Both are 0 unless this member runs and leads. */
struct rp_commit_progress {
    uint64_t last_index, commit_index;
    rp_time_ns election_timeout_ns;
};
struct rp_commit_progress rp_bridge_commit_progress(struct rp_bridge *bridge);
/* Chosen points for tests and scenarios (the log is cut at the next applied command). */
void rp_bridge_snapshot_soon(struct rp_bridge *bridge, uint32_t trailing);
/* Leadership goes to that voter, or with 0 to the one that needs the least; libraft gives up after an
 * election time-out. Errors: RP_ERR_NOT_LEADER, RP_ERR_BUSY, RP_ERR_UNREACHABLE (no such voter). */
RP_MUST_USE int rp_bridge_hand_over(struct rp_bridge *bridge, uint64_t raft_id);

#endif
