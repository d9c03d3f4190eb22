/* One cluster in its run: its pods, consensus, truth and checkers. Time, network, disks, trace and result
 * are the run's (world_state.h), which begins with the scenario's own cluster and may take in
 * further ones. No globals: ten runs can live in one process.
 *
 * A run: set-up (the cluster boots and joins before virtual time 0, by the ordinary handshakes), the
 * story (a scenario, or a C test), then closing: weak heal and rest, rolling restart and rest, stop
 * of everything, with the checks of properties.md after each. */
#ifndef REPLISIM_SIM_CLUSTER_WORLD_H
#define REPLISIM_SIM_CLUSTER_WORLD_H

#include "protocol/base/types.h"
#include "protocol/config.h"
#include "protocol/release_defects.h"
#include "protocol/release_version.h"
#include "sim/base/walk_cost.h"
#include "sim/engine/event_queue.h"
#include "sim/engine/rng.h"
#include "sim/engine/trace.h"
#include "sim/lag/usage.h"
#include "sim/result/failure.h"
#include "sim/result/property.h"

struct sim_world;
struct sim_pod;
struct sim_reach;

/* ---- What a scenario's table says ------------------------------------------------------------ */

enum sim_consensus_kind { SIM_CONSENSUS_RAFT, SIM_CONSENSUS_IDEAL };
enum sim_closing { SIM_CLOSING_FULL, SIM_CLOSING_SHORT };
enum sim_purpose {
    SIM_PURPOSE_VERDICT,
    SIM_PURPOSE_PLOTS,      /* has no final restarts, and does not judge `violates` */
    SIM_PURPOSE_MEASUREMENT /* likewise, and only the scenario's checks, waits and limits fail it */
};

#define SIM_ZONE_COUNT_MAX 32

struct sim_zone_spec {
    char name[64];
    uint64_t bytes_per_s;
};

struct sim_network_spec {
    struct sim_range latency_ns;    /* one way */
    uint64_t bandwidth_bytes_per_s; /* of a node's link, each direction */
    uint64_t window_bytes;          /* of a connection */
    sim_chance loss;
    /* These limit the traffic that enters or leaves a zone: either every zone, or the listed ones. */
    uint64_t zone_bytes_per_s;
    struct sim_zone_spec zones[SIM_ZONE_COUNT_MAX];
    size_t zone_count;
};

enum sim_pieces { SIM_PIECES_COARSE, SIM_PIECES_FINE };

struct sim_storage_spec {
    enum sim_pieces pieces; /* how files above 1 MiB move */
    uint64_t read_bytes_per_s, write_bytes_per_s;
    uint64_t cache_bytes, operations_per_s; /* 0: no cache, and no limit */
    struct sim_range latency_ns;            /* an operation */
    struct sim_range sync_ns;               /* what it takes more to make something durable */
    uint64_t capacity_bytes;
    uint64_t
        hash_bytes_per_s; /* by the node's one thread; 0: not given, and a part of each write */
};

/* Exceptions by node id; unset members keep the cluster's. */
struct sim_node_spec {
    char *id;
    bool has_release;
    enum rp_release release;
    rp_version version;
    struct rp_config *config; /* or NULL */
    char *zone;               /* or NULL */
    bool has_capacity;
    uint64_t capacity_bytes;
};

#define SIM_CONFIG_KEYS_MAX 128

struct sim_cluster_spec {
    char *name;
    char *leader; /* node id, or NULL: writer-1 */
    /* The next two are lists of node ids, each followed by a comma. They apply once the cluster has formed. */
    char *seeds;           /* NULL: the seed address is the Service of all pods */
    char *bootstrap;       /* nodes that start with raft_bootstrap; NULL: none */
    bool advertises_names; /* nodes advertise their DNS names instead of their IP addresses */
    uint32_t writer_count, reader_count, compactor_count;
    enum sim_consensus_kind consensus;
    struct sim_range consensus_delay_ns; /* ideal only */
    uint32_t voter_max;
    bool is_voter_max_set; /* by the scenario */
    uint64_t file_count;   /* that it begins with (sim/workload/fill.h) */
    struct sim_range file_bytes;
    struct rp_config config;
    bool is_env_key
        [SIM_CONFIG_KEYS_MAX]; /* by index: the pods' environment sets the key, so no file can */
    enum rp_release release;
    rp_version version;
    rp_defect_set without; /* the defects that are removed from Arc's models */
    /* These have the limits of this cluster, and lack the removed defects. */
    struct rp_traits traits[RP_RELEASE_COUNT];
    struct sim_node_spec *exceptions;
    size_t exception_count;
    bool is_tls;
    bool has_clustering_license;
};

static inline uint64_t sim_cluster_node_count(const struct sim_cluster_spec *cluster)
{
    return (uint64_t)cluster->writer_count + cluster->reader_count + cluster->compactor_count;
}

struct sim_world_spec {
    uint64_t seed;
    struct sim_cluster_spec cluster;
    struct sim_network_spec network;
    struct sim_storage_spec storage;
    enum sim_closing closing;
    rp_time_ns limit_ns;         /* of the story, in virtual time; default 30 min */
    rp_time_ns lag_tolerance_ns; /* how long rows may be missing before that counts (service.h) */
    bool is_judged_from_outside; /* sim/checkers/outside replaces the checkers of sim/checkers */
    enum sim_purpose purpose;
    bool is_lean;       /* see script_options */
    bool has_shortcuts; /* the simulator may skip events that cannot change a verdict */
    uint64_t shared_permutation_key;     /* 0: first in, first out */
    bool is_without[SIM_PROPERTY_COUNT]; /* checkers that are off; for tests of checkers */
};

/* The defaults of calls.md: 1 writer, 3 readers, raft, 5 voters, `current`, 200us..2ms,
 * 10 Gbit/s, no loss, 2 GiB/s and 1 GiB/s, 50us..200us, 1 TiB. Owns its strings. */
void sim_world_spec_init(struct sim_world_spec *spec);
void sim_world_spec_clear(struct sim_world_spec *spec);

/* ---- Life ------------------------------------------------------------------------------------ */

/* What drives the world between time 0 and closing. Implemented by sim/script and by C tests. */
struct sim_story {
    void *context;
    void (*begin)(void *context);   /* at time 0, as an event */
    void (*instant)(void *context); /* after the last event of each instant; may be NULL */
    void (*event)(void *context);   /* after every event; NULL unless `always` is in use */
    void (*dropped)(void *context); /* the story ended or ran out of time: let go of everything */
};

struct sim_violation;
struct sim_decision;
/* Called with what becomes of the run, as it is added to the result, by any of its worlds; `lives` now and then. Each
 * may be NULL. */
struct sim_run_watch {
    void *context;
    void (*violated)(void *context, struct sim_world *world, const struct sim_violation *violation);
    void (*decided)(void *context, struct sim_world *world, const struct sim_decision *decision);
    void (*lives)(void *context, const struct sim_world *world);
};

struct rp_decision;
/* Receives the decisions of all nodes (protocol/decision.h), and the log entries that they apply. */
struct sim_reason_watch {
    void *context;
    void (*decided)(void *context, struct sim_pod *pod, const struct rp_decision *decision);
};
/* Only processes that start after this call are watched. */
void sim_world_watch_reasons(struct sim_world *world, struct sim_reason_watch watch);

/* Records a violation of `scenario-check`, and takes its fields (sim/result/failure.h). The run continues. */
void sim_world_fail_check(struct sim_world *world, const char *place, json_t *fields);

struct sim_mentions;
/* A checker's verdict on a node (NULL: on the cluster). `place`: what kind of node, in what
 * state; nothing that a seed changes. Texts are copied; repeats of one (property, node, place) are counted
 * but kept once. `mentions` has candidates for the subjects, and may be NULL. */
void sim_world_violate(struct sim_world *world, const char *property, struct sim_pod *pod,
                       const char *place, const char *detail, const struct sim_mentions *mentions);
/* The same of a former life of the pod, which ran as that release. */
void sim_world_violate_as(struct sim_world *world, const char *property, struct sim_pod *pod,
                          enum rp_release release, const char *place, const char *detail,
                          const struct sim_mentions *mentions);
/* Returns the result of the run, borrowed from the world. */
struct sim_result *sim_world_result(struct sim_world *world);
/* Appends the nodes that are known so far to be cut off from this cluster. */
struct sim_cut_off_list;
void sim_world_list_cut_offs(struct sim_world *world, struct sim_cut_off_list *list);
struct sim_truth *sim_world_truth(struct sim_world *world);
struct sim_paths *sim_world_paths(struct sim_world *world); /* those of the run */
/* How much memory all nodes of the run have asked for so far. */
uint64_t sim_world_asked_bytes(const struct sim_world *world);
/* How many blocks of memory they hold. */
uint64_t sim_world_block_count(const struct sim_world *world);
struct sim_net *sim_world_net(struct sim_world *world);
/* True virtual time since the world was made (set-up included), as in trace and truth. */
rp_time_ns sim_world_true_now(const struct sim_world *world);
/* Of a true time, in virtual seconds since time 0 (negative in set-up). */
double sim_world_seconds(const struct sim_world *world, rp_time_ns true_ns);
const struct sim_world_spec *sim_world_spec(const struct sim_world *world);
/* Returns the traits that this cluster's nodes of a release have: with its limits, and without the removed defects.
 * Code that models or checks a node uses these, and not rp_release_traits. */
const struct rp_traits *sim_world_traits(const struct sim_world *world, enum rp_release release);

/* For tests of the checkers: from now on consensus transports ask for no proof at all. */
void sim_world_trust_consensus(struct sim_world *world);

/* ---- Time and events for the story ----------------------------------------------------------- */

/* Virtual nanoseconds since time 0; 0 during set-up. */
rp_time_ns sim_world_now(const struct sim_world *world);
/* Runs `run` at a virtual time as an event of kind SIM_EVENT_STORY. */
sim_event sim_world_at(struct sim_world *world, rp_time_ns at_ns, sim_event_fn run, void *context,
                       uint64_t argument);
void sim_world_cancel(struct sim_world *world, sim_event event);
/* The record of everything in it, for a sink (`--trace`). Borrowed from the world. */
struct sim_trace *sim_world_trace(struct sim_world *world);
/* Of the whole run (sim/ports/store/body.h). Borrowed from the world. */
struct sim_hash_check *sim_world_hash_check(struct sim_world *world);

/* ---- Further clusters -------------------------------------------------------------------------- */

/* A sim_world is one cluster. Further ones live in the same run: one virtual time, network and
 * address space, one trace and result; all else is their own, and calls see their own only. Their
 * nodes' labels stand behind the cluster's name ("other/reader-1").
  */

/* Every node is ready, or has been refused its start. False: `note_out` names one that is not. */
bool sim_world_has_come_up(struct sim_world *world, char note_out[160]);
/* Checks `cluster.leader` once the cluster has come up. Returns false, with the reason, if that node
 * cannot keep its vote. If it only lost an election, the result gets a warning. */
bool sim_world_check_leader(struct sim_world *world, char note_out[160]);
/* Nodes of all clusters of the run, ever. */
size_t sim_world_node_count(const struct sim_world *world);
/* More are never made in a run: each that was replaced by another identity counts. */
#define SIM_NODE_COUNT_MAX 2000u
/* The pod of that label in any cluster of the run. NULL: unknown. */
struct sim_pod *sim_world_labelled(struct sim_world *world, struct rp_view label);

/* ---- Nodes ----------------------------------------------------------------------------------- */

/* In order of birth. A pod object lives as long as the world; a node id is one pod from life to
 * life. Of twins (sim_pod_twin) it is the newest that is not gone. NULL: unknown id. */
struct sim_pod *sim_world_pod(struct sim_world *world, struct rp_view node_id);
/* The same for an id; "reader-2#1" is the first pod with that id, with or without a twin. */
struct sim_pod *sim_world_named(struct sim_world *world, struct rp_view name);
/* The pod for which sim_pod_name gave that name, now or earlier in the run. NULL: none. */
struct sim_pod *sim_world_once_named(struct sim_world *world, struct rp_view name);
size_t sim_world_pod_count(const struct sim_world *world);
struct sim_pod *sim_world_pod_at(struct sim_world *world, size_t index);
/* The pod that leads by consensus and is up; NULL: none. */
struct sim_pod *sim_world_leader(struct sim_world *world);
struct rp_observation;
/* The pod that made a registered file under the name of its origin; NULL: no pod has that name. */
struct sim_pod *sim_world_origin(struct sim_world *world, const struct rp_observation *seen);
/* Does each accept the secret that the other signs with? Else they drop each other's consensus messages (wire.md 9). */
bool sim_world_agree_on_secrets(const struct sim_pod *left, const struct sim_pod *right);
/* Do these two make and accept the same MACs? */
bool sim_world_can_talk(const struct sim_pod *left, const struct sim_pod *right);
/* Are packets from one to the other lost, by a partition? */
bool sim_world_is_cut(struct sim_world *world, const struct sim_pod *from,
                      const struct sim_pod *to);
/* Nothing of what the others have can be asked of it: it stands alone (no license for clustering, or
 * clustering off), or it is without a leader and of a release that the cluster's cannot authenticate. */
bool sim_world_is_outside(struct sim_world *world, const struct sim_pod *pod);
/* Returns the primary writer if it is up: the one that the leader's manifest names, or else the only writer. */
struct sim_pod *sim_world_elected_writer(struct sim_world *world);
/* The writer that the manifest names as primary, when it is up; else the lowest writer that is up,
 * whatever leads; NULL: none. */
struct sim_pod *sim_world_primary_writer(struct sim_world *world);

struct sim_add_spec {
    const char *role; /* "writer", "reader", "compactor" */
    const char *id;   /* NULL: next of its role */
    bool has_release;
    enum rp_release release;
    rp_version version;
    const struct rp_config *config; /* or NULL: the cluster's */
    const char *zone;               /* or NULL */
    bool has_capacity;              /* else that of `capacities`, or of `storage` */
    uint64_t capacity_bytes;
    uint32_t twin_count; /* pods that already have this id; only sim_pod_twin sets it */
};
/* A new pod on an empty volume; it boots by itself. Errors: RP_ERR_INVALID (id taken). */
RP_MUST_USE int sim_world_add(struct sim_world *world, const struct sim_add_spec *spec,
                              struct sim_pod **pod_out);

/* ---- Stale names, metrics and warnings ------------------------------------------------------- */

/* Names of replaced pods are resolved to their old addresses for so long (0: no longer than they
 * are true). `is_address_reused`: from now on such an address belongs to a pod of another cluster at
 * once, which answers there besides its own; where there is none, to the next other pod that needs
 * an address. False ends that. For all clusters of the run. */
void sim_world_stale_names(struct sim_world *world, rp_time_ns stale_ns, bool is_address_reused);

/* A sample of a scenario's own metric, and a state worth reaching. Names are copied. */
void sim_world_metric(struct sim_world *world, const char *name, double value);
/* Lag of what follows is told apart, until the next window. The name is copied. */
void sim_world_window(struct sim_world *world, const char *name);
/* Returns the backlog of all clusters of the run. */
struct sim_usage_backlog sim_world_backlog(const struct sim_world *world);
void sim_world_reached(struct sim_world *world, const char *name);
/* It was asked for and was not so; once reached, that is forgotten. */
void sim_world_missed(struct sim_world *world, const char *name);
/* Adds a warning to the result (sim/result/warning.h). The text is copied; a repeated text is kept once. */
void sim_world_warn(struct sim_world *world, const char *text);
/* Ends the run at once with the verdict `error`. The text is copied. Call it, and do not merely warn, when a
 * limit of replisim would stop what the scenario asked for. */
void sim_world_story_error(struct sim_world *world, const char *text);
/* What this run goes through, counted: whoever brings a fault about, counts it here. */
struct sim_reach *sim_world_reach(struct sim_world *world);
void sim_world_log(struct sim_world *world, struct rp_view node_id, const char *text);

/* Makes the walks of Arc's models take the time that they would with these further files. */
void sim_world_assume_files(struct sim_world *world, struct sim_assumed_files assumed);

#endif
