/* The registry of known nodes, their health, and in which order a file is asked for
 * (behaviour.md 9).
 *
 * Sans I/O: the node feeds it applied records, heartbeats and ticks; it answers with changes.
 *
 *            register("joining")      register("healthy")
 *                  |                        |
 *   heartbeat says whatever it says --> healthy <--- a check passes (from any state but joining)
 *                                           | threshold failed checks
 *                                       unhealthy
 *                                           | twice the threshold (from any other state)
 *                                         dead        stays in the registry until removed
 *
 * A passing check never counts as a heartbeat. */
#ifndef REPLISIM_PROTOCOL_MEMBERSHIP_PEERS_H
#define REPLISIM_PROTOCOL_MEMBERSHIP_PEERS_H

#include "protocol/base/types.h"
#include "protocol/limits.h"
#include "protocol/membership/request_order.h"
#include "protocol/release.h"

/* So many intervals without a heartbeat mean something. */
#define RP_HEARTBEAT_INTERVALS 3

enum rp_peer_state {
    RP_PEER_UNKNOWN,
    RP_PEER_HEALTHY,
    RP_PEER_UNHEALTHY,
    RP_PEER_DEAD,
    RP_PEER_JOINING,
    RP_PEER_LEAVING,
    RP_PEER_OTHER /* a text that a heartbeat brought and that is none of these */
};

/* Why a node should not hold a role, from the mildest reason to the worst (behaviour.md 4). Heartbeats carry these
 * numbers. An unreachable node is worse than an unready one, because its files keep all the others unready. */
enum rp_unfitness {
    RP_FIT,
    RP_UNFIT_UNREADY,     /* it is catching up, or stale */
    RP_UNFIT_UNREACHABLE, /* no peer can fetch from it */
    RP_UNFIT_REFUSING,    /* it stores no files: it is stopping, on hold, or cannot write */
    RP_UNFIT_DOWN         /* it is not healthy; no heartbeat says this */
};

/* Longer self-reported texts are cut; none of the known ones is longer. */
#define RP_PEER_STATE_TEXT_MAX 32

/* What is registered; views borrowed for the call. */
struct rp_peer_record {
    struct rp_view id, role, address; /* address: of the peer channel, "" when unreachable */
    struct rp_view state;             /* as the registering party says it: "joining", "healthy" */
    uint64_t raft_id;                 /* 0: unknown */
    uint64_t recorded_index;          /* of the log, at which it was said; 0: not by the log */
    int64_t joined_unix_s;            /* when this life joined; 0: unknown */
    bool is_bound_fetch;              /* signs fetches and forwards with the second MAC */
    bool keeps_heartbeat; /* a heartbeat of the same member at the same address stays valid */
    enum rp_unfitness unfitness; /* of a new process, until its next heartbeat */
};

/* What this node's pulls have learned about a peer (node_pull_source.c). */
struct rp_peer_source {
    uint32_t fetch_count;     /* fetches that are running */
    uint32_t fetch_limit;     /* further fetches wait; 0 if there is no limit */
    rp_time_ns halved_ns;     /* when that limit was last lowered */
    rp_time_ns delivered_ns;  /* when a whole file last arrived */
    uint64_t delivered_bytes; /* its size */
    rp_time_ns busy_ns;       /* Fetches have been running without a result since then. */
    uint64_t sample_kib; /* size of the measured fetch; 0 if there is none, or the last failed */
    rp_time_ns wait_ns, body_ns; /* its time until the ack, and after it */
    rp_time_ns expiry_ns;        /* from then on, the peer is worth another try */
    rp_time_ns next_sample_ns;   /* until then, it is not compared with running downloads */
    /* When a fetch last timed out; 0: delivered since, or never. The peer is asked last for RP_STALLED_NS. */
    rp_time_ns stalled_ns;
    uint64_t stalled_bytes; /* what that fetch delivered */
    bool is_slow;           /* it delivered some, so no attempt omits the peer */
    bool is_unclear;        /* the last search for a holder got no clear answer from the peer */
};

/* A known node. Lent: valid until the next change of this node's record. What each heartbeat needs comes last,
 * beside the texts. */
struct rp_peer {
    struct rp_view role;
    uint64_t raft_id;
    uint64_t former_raft_id; /* that had the name before; 0: none was seen */
    uint64_t recorded_index;
    int64_t joined_unix_s;
    int64_t left_unix_s;           /* signed time of its leave notice, or 0 */
    uint64_t born_sequence;        /* order of first registration; never reused */
    uint64_t forward_connection;   /* earlier ones bring no command of it any more */
    uint64_t heartbeat_connection; /* the latest one that brought a heartbeat */
    uint64_t process; /* its process number as last learned, which may be outdated; or 0 */
    struct rp_request_order order;
    rp_time_ns heard_by_leader_ns; /* when the leader last reported that it hears the peer, or 0 */
    struct rp_peer_source source;
    char state_text[RP_PEER_STATE_TEXT_MAX + 1]; /* as last set, terminated */
    bool is_bound_fetch;
    bool is_leave_marked; /* its leave notice had a marked nonce (wire/nonce.h) */
    bool is_self;
    bool is_greeted;  /* this life, at this address (node_health.c) */
    bool is_reached;  /* we talked with it at its present address, and the last dial was answered */
    bool is_near;     /* in our own zone, as its present address says */
    bool is_refusing; /* it has closed the connection of our last heartbeat without an answer */
    bool has_heartbeat;
    bool is_unwritable; /* the node cannot write to its volume, according to its last heartbeat */
    enum rp_unfitness unfitness; /* likewise */
    uint32_t unfit_check_count;  /* health checks at which it was up since it last said RP_FIT */
    enum rp_peer_state state;
    uint32_t failed_check_count;
    rp_time_ns last_heartbeat_ns; /* monotonic, of the receiving node */
    struct rp_view id, address;
};

enum rp_peer_change {
    RP_PEER_ADDED,    /* first registration of the id */
    RP_PEER_REPLACED, /* registered again */
    RP_PEER_RESTARTED, /* registered again by another life or address: connections to the former one are dead */
    RP_PEER_REMOVED,   /* the record is lent for the last time */
    RP_PEER_REPORTED,  /* a heartbeat changed the state, not to healthy */
    RP_PEER_RECOVERED, /* became healthy: a heartbeat or a check */
    RP_PEER_FAILED,    /* healthy -> unhealthy */
    RP_PEER_DIED       /* -> dead */
};

/* True when files that could not be had may be had now: worth a rescan (behaviour.md 10.4). */
static inline bool rp_peer_change_is_hopeful(enum rp_peer_change change)
{
    return change == RP_PEER_ADDED || change == RP_PEER_REPLACED || change == RP_PEER_RESTARTED ||
           change == RP_PEER_RECOVERED;
}

/* Called from within register, remove, heartbeat and check, after the change; must not change the
 * registry. May be NULL. */
struct rp_peer_events {
    void *context;
    void (*changed)(void *context, const struct rp_peer *peer, enum rp_peer_change change);
};

struct rp_peers;

/* `self_id` is copied; a record of that id is kept but never checked and never a candidate.
 * Errors: RP_ERR_NOMEM, RP_ERR_INVALID (empty id). */
RP_MUST_USE int rp_peers_new(struct rp_view self_id, const struct rp_alloc *alloc,
                             const struct rp_peer_events *events /* copied */,
                             struct rp_peers **peers_out);
void rp_peers_free(struct rp_peers *peers);
/* From now on that id is our own, and the former one a peer like any other. The text is borrowed until the
 * registry is freed. */
void rp_peers_rename_self(struct rp_peers *peers, struct rp_view self_id);

/* behaviour.md 9.2: adds, or replaces everything but the place in the birth order; heartbeat time
 * and failure count start anew. Errors: RP_ERR_FULL (RP_PEER_COUNT_MAX nodes, self included),
 * RP_ERR_NOMEM, RP_ERR_INVALID (empty id); nothing changed then. */
RP_MUST_USE int rp_peers_register(struct rp_peers *peers, const struct rp_peer_record *record);
/* False: it was not known. */
bool rp_peers_remove(struct rp_peers *peers, struct rp_view id);

/* behaviour.md 9.3: time noted, failures forgotten, state as the sender says it, whatever it says.
 * False: unknown sender, no effect (it is acked all the same). */
bool rp_peers_heartbeat(struct rp_peers *peers, struct rp_view id, struct rp_view state,
                        rp_time_ns now_ns);

/* Heartbeats that had an effect. */
uint64_t rp_peers_heard_count(const struct rp_peers *peers);

/* What came of dialing the peer at `address`. Only the order of candidates depends on it (`current`: those
 * that were reached come first), never health. A heartbeat received counts as reached; another address
 * as not. Unknown id, or an address that it has no more: nothing. */
void rp_peers_reached(struct rp_peers *peers, struct rp_view id, struct rp_view address,
                      bool is_reached);
/* Records whether the peer has refused our last heartbeat (behaviour.md 9.5). An unknown id is ignored. */
void rp_peers_set_refusing(struct rp_peers *peers, struct rp_view id, bool is_refusing);
/* Records what the node says of its volume and its fitness (behaviour.md 4, 9.6). An unknown id is ignored, and so is a
 * report that one on a later connection has overtaken. */
void rp_peers_set_fitness(struct rp_peers *peers, struct rp_view id, bool is_unwritable,
                          uint64_t unfitness, uint64_t connection);
/* Whether who answers at `address` is in our own zone. Only the order of candidates depends on it. Unknown
 * id, or an address that it has no more: nothing. */
void rp_peers_located(struct rp_peers *peers, struct rp_view id, struct rp_view address,
                      bool is_near);
/* Records the process number that a peer has named (wire.md 8.13). An unknown id is ignored. */
void rp_peers_set_process(struct rp_peers *peers, struct rp_view id, uint64_t process);
/* Its first heartbeat to this address is on its way. Unknown id: nothing. */
void rp_peers_greeted(struct rp_peers *peers, struct rp_view id);

/* Records that the leader hears the peer (behaviour.md 11). An unknown id is ignored. */
void rp_peers_heard_by_leader(struct rp_peers *peers, struct rp_view id, rp_time_ns now_ns);
/* Returns NULL for an unknown id. The record outlasts restarts of the peer. */
struct rp_request_order *rp_peers_order(struct rp_peers *peers, struct rp_view id);
/* Returns NULL for an unknown id. The record is reset when the peer restarts. */
struct rp_peer_source *rp_peers_source(struct rp_peers *peers, struct rp_view id);

/* The number of the latest connection that was accepted: a life that is registered from now on sends its
 * commands on later ones. */
void rp_peers_accepted(struct rp_peers *peers, uint64_t connection);
/* A command came from it on this connection. Unknown id: nothing. */
void rp_peers_forwarded(struct rp_peers *peers, struct rp_view id, uint64_t connection);

/* behaviour.md 9.4, to be called every `interval_ns`: a peer passes when its last heartbeat is
 * younger than three intervals. `threshold`: failed checks until unhealthy. */
void rp_peers_check(struct rp_peers *peers, rp_time_ns now_ns, rp_time_ns interval_ns,
                    uint32_t threshold);

/* The node table says that it has left. Unlike a registration this forgets nothing of it. Unknown id:
 * nothing. */
void rp_peers_gone(struct rp_peers *peers, struct rp_view id);

/* It said goodbye, with a MAC that held and that this time is of; kept until another life joins,
 * whatever its heartbeats and records say meanwhile. Unknown id: nothing. */
void rp_peers_left(struct rp_peers *peers, struct rp_view id, int64_t signed_unix_s,
                   bool is_marked);

/* NULL: unknown. */
const struct rp_peer *rp_peers_get(const struct rp_peers *peers, struct rp_view id);
/* Returns NULL for raft id 0. Of several records it returns the latest: that node runs, and the others had its folder
 * before. The answer is cached until a record with that raft id changes. */
const struct rp_peer *rp_peers_get_by_raft_id(struct rp_peers *peers, uint64_t raft_id);
/* Another number whenever a record was registered or removed: answers of get_by_raft_id hold as long as it
 * stays the same. */
uint64_t rp_peers_version(const struct rp_peers *peers);
/* All records, self included, in birth order: `*cursor` starts at 0; NULL at the end. The registry
 * must not grow meanwhile. */
const struct rp_peer *rp_peers_next(const struct rp_peers *peers, size_t *cursor);
/* The others that have an address, are not leaving, and were neither reached nor greeted, in birth order. Returns
 * how many. Looks at these only. */
size_t rp_peers_strangers(const struct rp_peers *peers,
                          const struct rp_peer *strangers_out[RP_PEER_COUNT_MAX]);
size_t rp_peers_count(const struct rp_peers *peers);
/* The node itself counts as one. A node asks after every event, so the search ends at the second. */
bool rp_peers_has_two_healthy(const struct rp_peers *peers);
size_t rp_peers_role_count(const struct rp_peers *peers, struct rp_view role);

/* "healthy", ...; constant. RP_PEER_OTHER gives "other". */
const char *rp_peer_state_name(enum rp_peer_state state);
/* RP_PEER_OTHER for a text that is none of the known ones. */
enum rp_peer_state rp_peer_state_parse(struct rp_view text);

/* ---- Candidates ------------------------------------------------------------------------------ */

struct rp_candidate_query {
    struct rp_view origin_node_id;
    /* Order among equals: one 64-bit draw per call from the purpose RP_RANDOM_CANDIDATES. */
    uint64_t shuffle_key;
    rp_time_ns now_ns;
};

/* behaviour.md 9.1 by trait `candidates`: whom to ask, best first, into `candidates_out`, at most
 * `max` of them; returns how many. Never self, and no empty address. Arc's releases list each address once.
 * - origin: only the origin, whatever its health.
 * - origin of any health, then every healthy node in random order.
 * - origin if healthy, then every other healthy node in random order, those of our own zone first. Those that were
 *   never reached come after those that were, the origin first among them; then those that stalled, the one that did
 *   so longest ago first.
 * Costs O(healthy nodes), independent of dead ones. The peers are lent until the registry's next change. */
size_t rp_peers_candidates(const struct rp_peers *peers, const struct rp_traits *traits,
                           const struct rp_candidate_query *query,
                           const struct rp_peer **candidates_out, size_t max);

#endif
