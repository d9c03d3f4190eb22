/* The internal state of a cluster and its run, for the folders that act on clusters: sim/workload, sim/nemesis and
 * sim/run. Checkers and scenarios use world.h and pod.h. */
#ifndef REPLISIM_SIM_CLUSTER_WORLD_STATE_H
#define REPLISIM_SIM_CLUSTER_WORLD_STATE_H

#include "fault/hostile.h"
#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/base/table.h"
#include "protocol/manifest/entry_pool.h"
#include "protocol/node/node.h"
#include "protocol/replication/fetch_client.h"
#include "sim/cluster/check_port.h"
#include "sim/cluster/pod.h"
#include "sim/cluster/port_watch.h"
#include "sim/cluster/truth.h"
#include "sim/consensus/consensus_ideal.h"
#include "sim/consensus/consensus_raft.h"
#include "sim/base/alloc.h"
#include "sim/engine/clock.h"
#include "sim/engine/fault_record.h"
#include "sim/lag/copies.h"
#include "sim/lag/faults.h"
#include "sim/lag/staleness.h"
#include "sim/lag/transfers.h"
#include "sim/net/dns.h"
#include "sim/net/net.h"
#include "sim/result/result.h"
#include "sim/store/body.h"
#include "sim/store/hasher.h"
#include "sim/store/store.h"

/* Saturday, 11 April 2026, 16:00:00 UTC: what the true wall clock shows at time 0. */
#define SIM_WALL_AT_ZERO_S INT64_C(1775923200)

enum sim_phase { SIM_PHASE_SETUP, SIM_PHASE_STORY, SIM_PHASE_CLOSING, SIM_PHASE_OVER };

/* The default rate at which staged bytes are hashed. This time is part of each disk write. */
#define SIM_HASH_BYTES_PER_S UINT64_C(1750000000)

/* A supervisor that starts a pod's processes and updates DNS for it. sim/kubernetes implements it. */
struct sim_pod_keeper {
    void *context;
    /* Called when a process starts or ends, or a boot is cancelled. It must not change the pod. */
    void (*changed)(void *context);
};

/* The consensus connections between a pod and one process of a peer. Peers share slots by site. */
struct sim_raft_connection {
    uint64_t session;           /* the peer process's session; 0 if the slot is free */
    const struct sim_pod *peer; /* NULL if the sender is not a pod of this cluster */
    rp_time_ns inbound_until_ns, outbound_until_ns; /* when each connection closes */
};
#define SIM_RAFT_CONNECTION_MAX 16

struct sim_pod {
    struct sim_world *world;
    struct check_pod *checked; /* the checkers' record of this pod; borrowed */
    uint64_t number;           /* order of creation, over all clusters of the run */
    char *id, *role, *zone;    /* these texts are held by the world */
    char *label;               /* its id, prefixed in further clusters by their name */
    size_t id_bytes, label_bytes;
    char *rank_name;         /* "reader-2#1" for the first pod with its id */
    const char *own_label;   /* the end of `label`, without the cluster's name */
    struct sim_alias *alias; /* its node's latest alias, or NULL; owned by the world */
    bool has_twin;           /* another pod has or had the same node id */
    enum sim_pod_state state;
    bool is_gone, is_bootstrap;
    bool is_in_service;                  /* the pod's supervisor routes queries to it */
    enum sim_serving serving;            /* as last marked in the trace */
    struct sim_pod *successor;           /* borrowed: its replacement with a new identity, if any */
    const struct sim_pod_keeper *keeper; /* borrowed; or NULL */
    uint32_t replace_count; /* calls of sim_pod_replace that wait for the process to end */
    char boot_note[320];    /* why its last boot failed, or "" */
    enum rp_config_judgement judgement; /* verdict on the configuration at the last boot */
    enum rp_release release;            /* used at the next start */
    enum rp_release life_release;       /* used by the current or last process */
    struct sim_secrets life_secrets;    /* used by the current or last process */
    struct rp_config config;            /* owned: used at the next start */

    sim_site site;
    char address[SIM_ADDRESS_BYTES_MAX];      /* host:9100 */
    char raft_address[SIM_ADDRESS_BYTES_MAX]; /* host:9200 */
    char host[SIM_ADDRESS_BYTES_MAX];
    struct sim_store *store;        /* the volume */
    struct sim_raft_folder *folder; /* the raft folder on that volume */
    uint64_t ideal_raft_id;
    uint64_t member_id; /* its raft id at the last start; 0 if it never started */
    struct sim_volume_snapshot *snapshots; /* owned; newest first */
    bool is_restored;                      /* restored from a snapshot, and no leader met since */
    uint32_t forced_generation;            /* forced at the next start; 0 for a normal start */
    struct sim_clock *clock;
    int64_t wall_before_ns;     /* its wall clock just before the last change */
    uint64_t wall_changed_life; /* the incarnation of that change; 0 if none */

    /* The current process (incarnation). */
    uint64_t life;
    rp_time_ns life_began_ns;
    uint64_t event_count;
    bool is_frozen, is_kill_at_event;
    bool is_stopped; /* the node's stop completed; the pod ends it from an event */
    bool is_deaf;    /* consensus receives nothing more (RP_STALLED_PORT_BLOCKED) */
    /* When the current freeze began, and the sum of earlier ones, by the pod's own clock. Hashing counts as a
     * freeze. */
    rp_time_ns frozen_since_ns, frozen_ns;
    rp_time_ns hashed_at_ns; /* when hashing ends, while hash_event is pending */
    sim_event hash_event;
    uint64_t stop_at_event; /* 0 means never */
    sim_event life_event;   /* the pending end of grace, end of pause, or boot */
    sim_event grace_event, boot_event, thaw_event, chosen_event, crash_event;
    rp_time_ns grace_ns; /* the grace period of the current stop */
    struct sim_rng random[RP_RANDOM_PURPOSE_COUNT];
    struct sim_rng handshake_random;
    struct sim_raft_connection connections[SIM_RAFT_CONNECTION_MAX];
    struct sim_hasher hasher;
    struct rp_ports ports;
    struct rp_observer observer;
    struct sim_endpoint *endpoint;
    struct fault_hostile *hostile; /* between endpoint and node */
    struct sim_port_watch *watch;  /* wraps the node's ports */
    struct rp_entry_pool *pool;    /* owned; NULL if it shares the world's pool */
    struct sim_consensus_raft *raft;
    struct sim_consensus_ideal *ideal;
    struct rp_node *node;
    struct sim_wait *waits; /* callbacks for the end of this process */
    size_t wait_count, wait_max;

    /* The pod's hostile behaviour, which survives restarts. */
    bool is_hostile, was_hostile;
    struct fault_disk_spec published_disk; /* the disk faults in the latest record */
    struct fault_hostile_spec hostile_spec;
    struct sim_rng hostile_random;
    sim_event hostile_event; /* ends the hostile behaviour */

    uint64_t counters[RP_PULL_COUNTER_COUNT]; /* sums of earlier incarnations */
    uint64_t missing_count;                   /* registered files that it lacks (truth.c) */
    bool is_damaged_unseen;    /* stored files were damaged, unknown to this process */
    bool was_stopped;          /* the last process stopped gracefully */
    enum sim_loss_cause harm;  /* the volume fault being applied right now */
    rp_time_ns volume_lost_ns; /* when it last lost a volume; 0 if never */
};

/* A host address that its pod has given up. */
struct sim_vacancy {
    const struct sim_pod *former;
    char host[SIM_ADDRESS_BYTES_MAX];
};
#define SIM_VACANCY_MAX 64

/* A vacated address at which a pod of another cluster now also answers. */
struct sim_lease {
    struct sim_pod *holder;
    char host[SIM_ADDRESS_BYTES_MAX];
};

/* The state that all clusters of a run share: time, network, disks, names, addresses and the result. */
struct sim_run {
    struct sim_heap *heap; /* owned; it also holds this struct */
    struct rp_alloc alloc;
    struct sim_alloc_watch memory; /* counts the nodes' allocations */
    uint64_t seed;
    struct sim_event_queue *queue;
    struct sim_trace *trace;
    struct sim_bodies *bodies;
    struct sim_dns *dns;
    struct sim_net *net;
    struct sim_disks *disks;
    struct rp_entry_pool *pool;
    const struct sim_check_port *check; /* borrowed */
    struct sim_paths paths;
    struct sim_lag_copies *copies;
    struct sim_staleness *staleness;
    struct sim_transfers *transfers;
    struct sim_faults *faults;

    struct sim_world **worlds; /* owned; the first is the scenario's own cluster */
    size_t world_max, world_count;
    struct sim_pod **pods; /* owned array: the pods of all worlds, by number */
    size_t pod_count, pod_max;
    uint64_t address_count;
    bool is_address_reused;
    struct sim_vacancy vacancies[SIM_VACANCY_MAX]; /* oldest first */
    size_t vacancy_count;
    struct sim_lease leases[SIM_VACANCY_MAX]; /* oldest first */
    size_t lease_count;
    uint64_t lease_total; /* leases granted so far */

    enum sim_phase phase;
    rp_time_ns zero_ns, limit_ns;
    enum sim_closing closing;
    rp_time_ns restart_began_ns; /* start of the final rolling restart; 0 before it */
    const struct sim_story *story;
    bool is_story_done, is_story_dropped, is_interrupted;
    struct sim_run
        *rehearsal; /* borrowed: a trial set-up in progress, which an interrupt ends too */
    bool is_consensus_trusting; /* see sim_world_trust_consensus */
    struct sim_result result;
    struct sim_run_watch watch;
    uint64_t flush_number;      /* numbers flushed files in their names */
    uint64_t flush_count;       /* flush workloads started so far */
    uint64_t compaction_number; /* numbers compacted files in their names */
    uint64_t pull_end_count;    /* pulls that ended during the scenario */

    uint32_t nemesis_count;
    struct sim_decision *replayed; /* owned: decisions to replay; NULL to draw them */
    size_t replayed_count, decision_max;
};

/* One cluster of a run. It keeps borrowed pointers to the parts of the run that its pods use often. */
struct sim_world {
    struct sim_run *run;
    struct rp_alloc alloc;
    struct sim_world_spec spec; /* owned copy */
    struct sim_event_queue *queue;
    struct sim_trace *trace;
    struct sim_bodies *bodies;
    struct sim_dns *dns;
    struct sim_net *net;
    struct sim_disks *disks;
    struct rp_entry_pool *pool;
    const struct sim_check_port *check;

    struct sim_ideal_log *ideal_log;
    struct sim_truth *truth;
    uint64_t history; /* the history that the true state follows (protocol/raft/generation.h) */
    struct sim_checks *checks; /* owned by the run */
    struct sim_rng identities; /* draws raft ids */
    struct rp_table cut_offs;  /* see world_cut_off.c */
    bool has_mixed_macs;       /* some pods run releases that cannot authenticate each other */
    bool has_namesakes;        /* two pods share a node id, or a pod has an alias, now or earlier */
    struct sim_pod **pods;     /* in order of creation */
    size_t pod_count, pod_max;
    struct rp_table pods_by_id;        /* of pods that share an id, the first one */
    struct sim_raft_founder *founders; /* NULL if nodes join one by one */
    size_t founder_count;
    bool is_formed; /* all declared nodes have come up once */
    struct sim_flush *flushes;
    struct sim_compaction *compactions;
    struct sim_alloc_scope held; /* memory of sim_world_hold */
    size_t deletion_count;       /* deletions being retried (settle.c) */

    struct sim_nemesis *nemeses;       /* oldest first */
    struct nemesis_trouble *troubles;  /* the lasting faults of all nemeses, oldest first */
    struct sim_kubernetes *kubernetes; /* owned; NULL if the scenario has no controllers */
};

/* Returns zeroed memory. If nobody releases it earlier, it is freed with the world. */
void *sim_world_hold(struct sim_world *world, size_t size_bytes);
void sim_world_let_go(struct sim_world *world, void *block);
/* Returns a formatted text in memory from sim_world_hold. */
char *sim_world_format(struct sim_world *world, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Schedules an event of this kind after a delay. */
sim_event sim_world_after(struct sim_world *world, rp_time_ns delay_ns, enum sim_event_kind kind,
                          sim_event_fn run, void *context, uint64_t argument);

/* Creates the declared nodes without booting them. Errors, explained in `note_out`: RP_ERR_INVALID (no nodes). */
RP_MUST_USE int sim_world_make_nodes(struct sim_world *world, char note_out[160]);
void sim_world_boot_all(struct sim_world *world);
/* Replaces sim_world_boot_all in large clusters: the log's first entry lists all nodes, and they join in quick
 * succession. */
void sim_world_found(struct sim_world *world);
/* Returns the time from sim_world_found until the last node has booted. */
rp_time_ns sim_world_founding_ns(const struct sim_cluster_spec *cluster);

/* Creates a cluster without nodes. The run owns it and lends it the shared parts. */
struct sim_world *sim_world_make(struct sim_run *run, const struct sim_world_spec *spec);
/* Call this for all worlds before sim_world_clear. */
void sim_world_end_lives(struct sim_world *world);
void sim_world_clear(struct sim_world *world); /* frees everything but the struct itself */
/* Records a violation of `liveness` with its SIM_UNMET_COUNT unmet invariants. All arguments are copied. */
void sim_world_fail_unmet(struct sim_world *world, const char *place, const char *detail,
                          const struct sim_unmet *unmet);
RP_MUST_USE int sim_world_new_pod(struct sim_world *world, const struct sim_add_spec *spec,
                                  struct sim_pod **pod_out);
void sim_world_sum_up_cut_offs(struct sim_world *world);
void sim_pod_heal(struct sim_pod *pod); /* ends all faults of this pod */

/* ---- For supervisors -------------------------------------------------------------------------- */

/* Sets the pod's supervisor. NULL removes it. */
void sim_pod_keep(struct sim_pod *pod, const struct sim_pod_keeper *keeper);
/* Records whether the pod is ready in Kubernetes and not terminating. */
void sim_pod_set_in_service(struct sim_pod *pod, bool is_in_service);
/* Adds a mark for this node to the trace. `text` may be empty. */
void sim_pod_mark(const struct sim_pod *pod, const char *name, struct rp_view text);
/* Publishes a fault of this pod in the trace. */
void sim_pod_publish_fault(const struct sim_pod *pod, struct sim_fault_record fault);
/* Schedules a boot, if the pod is down and none is scheduled yet. */
void sim_pod_boot_at(struct sim_pod *pod, rp_time_ns at_ns);
void sim_pod_cancel_boot(struct sim_pod *pod);
/* Makes the pod's DNS name resolve to `host`. "" removes the record. */
void sim_pod_publish(struct sim_pod *pod, const char *host);
/* Returns true if the pod is down and nothing is scheduled to start it. The functions below require that. */
bool sim_pod_is_idle(const struct sim_pod *pod);
void sim_pod_leave_address(struct sim_pod *pod); /* gives the pod a new address */
void sim_pod_lose_volume(struct sim_pod *pod);
/* Removes the pod for good. Its volume goes to `heir`, which must be down, or is lost if `heir` is NULL. */
void sim_pod_retire(struct sim_pod *pod, struct sim_pod *heir);

#endif
