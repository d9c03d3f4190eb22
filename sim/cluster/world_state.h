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
#include "protocol/release_description.h"
#include "sim/cluster/check_port.h"
#include "sim/truth/ledger.h"
#include "sim/cluster/live_port.h"
#include "sim/cluster/pod.h"
#include "sim/cluster/protocol_event.h"
#include "sim/cluster/report.h"
#include "sim/truth/service.h"
#include "sim/truth/truth.h"
#include "sim/ports/consensus/consensus_ideal.h"
#include "sim/ports/consensus/consensus_raft.h"
#include "sim/base/alloc.h"
#include "sim/base/limit.h"
#include "sim/engine/clock.h"
#include "sim/engine/fault_record.h"
#include "sim/lag/copies.h"
#include "sim/lag/faults.h"
#include "sim/lag/staleness.h"
#include "sim/lag/transfers.h"
#include "sim/lag/usage.h"
#include "sim/lag/timeline.h"
#include "sim/ports/net/dns.h"
#include "sim/ports/net/net.h"
#include "sim/result/result.h"
#include "sim/ports/store/body.h"
#include "sim/ports/store/hasher.h"
#include "sim/ports/store/store.h"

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

/* When faults kept a starting pod from fetching from one peer (run_starts.c). */
struct sim_interruption {
    rp_time_ns began_ns; /* of the current interruption; 0 if there is none */
    rp_time_ns ended_ns; /* of the last one that counts */
};

/* A path whose file was deleted, replaced or damaged, so that a node may still return wrong rows for it. */
struct sim_suspect_path {
    struct rp_view path;
    rp_time_ns since_ns;
    const struct sim_account_file *replaced; /* borrowed; NULL after damage */
};

/* Reports the processes and volumes of a cluster to the model of ingest (sim/workload/ingest.h). */
struct sim_process_watch {
    void (*started)(struct sim_pod *pod);
    /* The process has received SIGTERM, and its node has not heard of that yet. */
    void (*signalled)(struct sim_pod *pod);
    /* The process is gone, and the disk has lost what it was going to lose. */
    void (*ended)(struct sim_pod *pod, bool is_kill, bool is_power_loss);
    /* The pod's volume has gone to `heir`, or is lost if that is NULL. Both pods are down. */
    void (*volume_moved)(struct sim_pod *pod, struct sim_pod *heir);
};

/* The Raft connections between a pod and one process of a peer. The peer's network site selects the slot, so several
 * peers may share one. */
struct sim_raft_connection {
    uint64_t session;           /* the session id of the peer's process; 0 if the slot is free */
    const struct sim_pod *peer; /* NULL if the sender is not a pod of this cluster */
    rp_time_ns inbound_until_ns, outbound_until_ns; /* when each connection closes */
};
#define SIM_RAFT_CONNECTION_MAX 16

struct sim_pod {
    struct sim_world *world;
    struct check_pod *checked; /* the checkers' record of this pod; borrowed */
    /* The pod's position in creation order, across all clusters of the run. */
    uint64_t number;
    char *id, *role, *zone; /* these strings are freed with the world */
    /* The pod's id; in additional clusters, prefixed with the cluster's name. */
    char *label;
    size_t id_bytes, label_bytes;
    /* The id, numbered among pods that share it: "reader-2#1" for the first. */
    char *rank_name;
    const char *own_label; /* points into `label`, after the cluster name prefix */
    /* The latest alternative node name that the pod used, or NULL; owned by the world. */
    struct sim_alias *alias;
    enum sim_pod_state state;
    bool has_twin; /* another pod has or had the same node id */
    bool is_gone, is_bootstrap;
    bool has_led;        /* one of its processes has been the leader */
    bool has_failed;     /* the last process ended, and the scenario had not killed or stopped it */
    bool is_in_service;  /* the pod's supervisor routes queries to it */
    bool is_draining;    /* the process is terminating, and was in service when that began */
    bool is_http_closed; /* the process answers neither clients nor probes; only with c:clients */
    bool is_in_pre_stop; /* its pod is deleted but still ready, and SIGTERM is yet to come */
    bool has_files_in_memory;  /* its volume is a tmpfs that a process has used */
    bool is_refusing_writes;   /* the last write of a client to this process failed */
    bool is_fenced;            /* the process takes no writes itself; only with c:clients */
    struct sim_fence *fence;   /* held by the world; NULL until a process has had a fence */
    const char *controller;    /* borrowed: the name of its pod's controller, or NULL */
    struct sim_ingest *ingest; /* the buffers and the write-ahead log, or NULL */
    struct sim_service_pod *service_pod; /* borrowed: the record of its Kubernetes pod, or NULL */
    uint64_t restart_count;              /* the starts after `has_failed`, during the scenario */
    uint64_t final_service_life;         /* the process that a Service lists in the final checks */
    struct sim_pod_answers answers;
    rp_time_ns refusing_until_ns; /* see sim_ledger_refused */
    /* Borrowed: the pod that replaced this one under a new identity, or NULL. */
    struct sim_pod *successor;
    const struct sim_pod_keeper *keeper; /* borrowed: the pod's supervisor, or NULL */
    enum sim_serving serving;            /* whether the pod answers queries, as last traced */
    uint32_t replace_count; /* calls of sim_pod_replace that wait for the process to end */
    char boot_note[320];    /* why its last boot failed, or "" */
    /* The result of validating the configuration at the last boot. */
    enum rp_config_judgement judgement;
    enum rp_release release;            /* the release that the next process will run */
    enum rp_release life_release;       /* the release of the current or last process */
    rp_version version;                 /* of `release` */
    struct rp_ingest_rules life_ingest; /* the rules of the current or last process */
    struct rp_traits life_traits;       /* its traits, without what came after its version */
    struct sim_secrets life_secrets;    /* the secrets of the current or last process */
    struct rp_config config;            /* owned: the configuration for the next process */

    sim_site site;
    char address[SIM_ADDRESS_BYTES_MAX];      /* the peer address, host:9100 */
    char raft_address[SIM_ADDRESS_BYTES_MAX]; /* host:9200 */
    char host[SIM_ADDRESS_BYTES_MAX];
    struct sim_store *store;        /* the volume */
    struct sim_raft_folder *folder; /* the Raft data directory on the pod's volume */
    uint64_t ideal_raft_id;
    uint64_t member_id; /* its raft id at the last start; 0 if it never started */
    struct sim_volume_snapshot *snapshots; /* owned; newest first */
    /* The volume was restored from a snapshot, and the node has not seen a leader since. */
    bool is_restored;
    bool awaits_probe; /* the final checks have taken over its pod, which is not ready yet */
    /* The generation for --force-new-cluster at the next start; 0 for a normal start. */
    uint32_t forced_generation;
    struct sim_clock *clock;
    /* The pod's wall clock time just before the clock was last changed. */
    int64_t wall_before_ns;
    /* The incarnation in which the wall clock was last changed; 0 if never. */
    uint64_t wall_changed_life;

    /* The current process (incarnation). */
    uint64_t life;
    rp_time_ns life_began_ns;
    uint64_t event_count;
    bool is_frozen, is_kill_at_event;
    bool is_stopped;  /* the node has finished stopping; a scheduled event will end the process */
    bool is_deaf;     /* the node receives no more Raft messages (RP_STALLED_PORT_BLOCKED) */
    bool was_member;  /* the leader had the node as a member when this process started */
    bool is_log_late; /* the release's trait, until this process receives an AppendEntries */
    /* When the current freeze began, and the total duration of earlier freezes, by the pod's own clock. Time spent
     * hashing files counts as a freeze. */
    rp_time_ns frozen_since_ns, frozen_ns;
    rp_time_ns hashed_at_ns; /* when hashing ends, while hash_event is pending */
    sim_event hash_event;
    uint64_t stop_at_event; /* 0 means never */
    sim_event boot_event, grace_event, stopped_event, thaw_event, chosen_event, crash_event;
    rp_time_ns thaw_at_ns; /* the true time of `thaw_event`, or of the last thaw */
    rp_time_ns grace_ns;   /* the grace period of the current stop */
    /* When this stop begins to differ from one with the default shutdown_timeout; 0 if it does not. */
    rp_time_ns misfit_ns;
    struct sim_rng random[RP_RANDOM_PURPOSE_COUNT];
    struct sim_rng handshake_random;
    rp_time_ns life_ended_ns, term_began_ns; /* of the previous process; of the node's Raft term */
    rp_time_ns deaf_at_ns; /* when failing handshakes will have blocked the port; 0 if none fail */
    struct sim_raft_connection connections[SIM_RAFT_CONNECTION_MAX];
    struct sim_hasher hasher;
    struct rp_ports ports;
    struct rp_observer observer;
    struct sim_endpoint *endpoint;
    /* The fault injector between the network endpoint and the node. */
    struct fault_hostile *hostile;
    struct sim_port_watch *watch; /* wraps the node's ports; all its processes use the same */
    /* The pool of manifest entries; owned, or NULL if the pod uses the world's pool. */
    struct rp_entry_pool *pool;
    struct sim_consensus_raft *raft;
    struct sim_consensus_ideal *ideal;
    struct rp_node *node;            /* NULL in a live run */
    struct live_process *process;    /* owned by the live port; NULL in a simulated run */
    const struct sim_report *report; /* borrowed; NULL until the process has been asked */
    struct sim_wait *waits;          /* callbacks to run when the current process ends */
    size_t wait_count, wait_max;
    struct sim_wait *deferred; /* requests that wait for a frozen process */
    size_t deferred_count, deferred_max;
    struct sim_report_history reports;

    /* The pod's hostile behaviour, which survives restarts. */
    bool is_hostile, was_hostile;
    struct fault_disk_spec published_disk; /* the disk faults that were last written to the trace */
    struct fault_hostile_spec hostile_spec;
    struct sim_rng hostile_random;
    struct sim_timed_fault *timed_faults; /* newest first; held by the world */
    /* Failing allocations (pod_memory.c). The fault survives restarts. */
    struct sim_memory_fault {
        sim_chance chance;
        struct sim_rng random;
        uint64_t failed_life, failed_event; /* the pod's counters at the last failure */
        rp_time_ns failed_ns;               /* the true time of that failure */
        bool was_set;                       /* at any time in this run */
        struct rp_entry_pool *pool;         /* owned, or NULL */
    } memory_fault;

    SIM_ARRAY(rp_time_ns)
    readiness_changes; /* held by the world; after the first one, the node got queries */
    struct sim_store_meters disk_meters;
    struct sim_meter *hash_meter, *log_meter; /* borrowed; NULL until they are used */

    /* The pull counters, summed over the pod's earlier processes. */
    uint64_t counters[RP_PULL_COUNTER_COUNT];
    uint64_t missing_count;     /* registered files that it lacks (truth.c) */
    uint64_t disk_change_count; /* files that appeared, vanished, or were written or damaged */
    bool is_damaged_unseen;     /* stored files were damaged, unknown to this process */
    bool
        has_shutdown_timeout; /* the running process has set that key; `config` may be the next one's */
    bool is_name_withdrawn;             /* it advertises a DNS name that has no record */
    bool is_handing_over;               /* the process is stopping, and its handover is enabled */
    bool was_stopped;                   /* the last process stopped gracefully */
    struct sim_handover_limit handover; /* of the current or last process */
    /* The cause to record for lost copies while a volume fault is being applied. */
    enum sim_loss_cause harm;
    /* While the pod is down: when it was killed outside a graceful stop. Otherwise 0. */
    rp_time_ns crashed_ns;
    rp_time_ns sample_end_ns;  /* until then, it may be measuring a peer (sim_pod_note_request) */
    rp_time_ns volume_lost_ns; /* when it last lost a volume; 0 if never */

    /* The `shutdown_timeout` of the current or last process, and by its clock the time at which that runs out. */
    rp_time_ns stop_limit_ns, stop_due_ns;
    rp_time_ns stop_began_ns; /* true time of the last SIGTERM */
    rp_time_ns stop_clock_ns; /* the same by the pod's clock, if `stop_due_ns` is set */
    const struct sim_pod
        *former_user; /* the last pod that ran on the volume before this one, or NULL */
    bool has_awaited_verification; /* the last process did, before it ended */
    bool has_stop_run_out;         /* the last process was still stopping at that time */
    bool is_volume_leaving;        /* the volume will be deleted when the process has ended */
    bool is_volume_disowned; /* the scenario has ordered that, and the successor will be this pod */
    bool needs_scrub;        /* a fault has changed a file on the volume */
    uint64_t ready_life;     /* the last incarnation that a probe found ready */
    /* The first start on this volume since a process was ready, or 0 if there was none. */
    rp_time_ns first_attempt_ns;
    SIM_ARRAY(struct sim_interruption) interruptions; /* of its start, by the index of the peer */
};

/* Host addresses that pods have released, oldest first. */
#define SIM_RELEASED_HOST_MAX 64
struct sim_released_hosts {
    struct {
        const struct sim_pod *pod;
        char host[SIM_ADDRESS_BYTES_MAX];
    } rows[SIM_RELEASED_HOST_MAX];
    size_t count;
};

/* The state that all clusters of a run share: time, network, disks, names, addresses and the result. */
struct sim_run {
    struct sim_heap *heap; /* owned; it also holds this struct */
    struct rp_alloc alloc;
    struct sim_alloc_watch memory; /* counts the nodes' allocations */
    struct sim_alloc_watch
        pool_memory; /* for the pools in pod_memory.c, whose entries checkers may keep */
    struct sim_event_queue *queue;
    struct sim_trace *trace;
    struct sim_bodies *bodies;
    struct sim_dns *dns;
    struct sim_net *net;
    struct sim_disks *disks;
    struct sim_coarse_list coarse;
    struct rp_entry_pool *pool;
    const struct sim_check_port *check; /* borrowed */
    /* These three are borrowed, and NULL in a simulated run. */
    const struct sim_live_port *live;
    struct live_run *live_run;
    struct live_volumes *live_volumes;
    struct sim_paths paths;
    struct sim_ledger *ledger;
    struct sim_lag_copies *copies;
    struct sim_staleness *staleness;
    struct sim_transfers *transfers;
    struct sim_faults *faults;
    struct sim_meters meters;
    struct sim_usage *usage;

    struct sim_world **worlds; /* owned; the first is the scenario's own cluster */
    size_t world_max, world_count;
    struct sim_pod **pods; /* owned array: the pods of all worlds, by number */
    size_t pod_count, pod_max;
    uint64_t address_count;
    bool is_address_reused;
    struct sim_released_hosts vacancies; /* unused addresses, with the pods that had them */
    struct sim_released_hosts
        leases;           /* addresses at which a pod of another cluster now answers too */
    uint64_t lease_total; /* the number of leases so far */

    enum sim_phase phase;
    rp_time_ns zero_ns;
    rp_time_ns story_end_ns;    /* when the scenario's `run` function returned */
    rp_time_ns measured_ns;     /* the measurements have sampled all earlier instants */
    rp_time_ns probe_at_ns;     /* the instant after which the guarantees are sampled next */
    rp_time_ns fault_ns;        /* when a fault was last known to be active */
    rp_time_ns hindered_ns;     /* the same for a slow link or undetected damage */
    int64_t live_epoch_unix_ns; /* the real wall clock when a live run was created */
    rp_time_ns live_rest_ns;    /* how long a live run waits for the cluster to become idle */
    rp_time_ns longest_rest_ns; /* the longest time that the cluster needed to become idle */
    const char *live_obstacle; /* what this run has relied on that a real node cannot do, or NULL */
    const struct sim_pod *last_leader; /* when the scenario ended; NULL if no node led */
    rp_time_ns restart_began_ns;       /* start of the final rolling restart; 0 before it */
    rp_time_ns rest_began_ns;          /* when the final checks last began to wait for quiescence */
    struct sim_fingerprint measured_fingerprint; /* when the measurements ended */
    const struct sim_story *story;
    bool is_story_done, is_interrupted;
    bool skips_idle_ticks;  /* of Raft: with `shortcuts`, or late in the final checks */
    bool is_tearing_down;   /* The final checks are stopping all nodes for good. */
    bool awaits_guarantees; /* This wait takes the other shortcuts of an idle cluster too. */
    struct sim_run
        *rehearsal; /* borrowed: a trial set-up in progress, which an interrupt ends too */
    bool is_consensus_trusting; /* see sim_world_trust_consensus */
    struct sim_result result;
    struct sim_run_watch watch;
    const rp_time_ns *state_times_ns; /* borrowed: the remaining times of sim/run/state.h */
    size_t state_time_count;
    struct sim_protocol_watch protocol_watch;
    struct sim_reason_watch reason_watch;
    uint64_t flush_number;      /* the sequence number used in the names of flushed files */
    uint64_t flush_count;       /* flush workloads started so far */
    uint64_t compaction_number; /* the sequence number used in the names of compacted files */
    uint64_t pull_end_count;    /* pulls that ended during the scenario */

    uint32_t nemesis_count;
    bool has_nemesis_acted; /* see sim_nemesis_note_action */
    /* Owned: recorded decisions to replay; NULL to make them at random. */
    struct sim_decision *replayed;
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
    struct sim_net *net;
    const struct sim_check_port *check;

    struct sim_ideal_log *ideal_log;
    struct sim_truth *truth;
    struct sim_account account;
    struct rp_table requests; /* the scenario's commands (witness.c) */
    uint64_t signed_count;    /* the files that clients have sent with a request id */
    uint64_t probed_index;    /* the log index up to which the account has the list of files */
    SIM_ARRAY(struct sim_suspect_path) suspects; /* oldest first */
    size_t cleared_count; /* how many of them all ready nodes have answered correctly */
    SIM_ARRAY(struct sim_account_file *) merge_sources; /* oldest first */
    size_t forgotten_count; /* how many of them the manifest no longer knows as sources */
    rp_time_ns judged_ns;   /* when the guarantees were last judged during the scenario */
    /* Why and when the cluster left the fault model; SIM_JUDGED while it is inside. */
    enum sim_unjudged outside_reason;
    rp_time_ns outside_since_ns;
    bool has_sole_voter; /* when the scenario began */
    /* Identifies the Raft log history that the ground truth follows (protocol/raft/generation.h). */
    uint64_t history;
    /* The last log entry that any node has applied: now, and when a volume was last restored. */
    struct sim_raft_end applied_end, applied_end_at_restore;
    struct sim_checks *checks; /* owned by the run */
    struct sim_rng identities; /* the random generator for Raft ids */
    struct rp_table cut_offs;  /* see world_cut_off.c */
    bool has_mixed_macs;       /* some pods run releases that cannot authenticate each other */
    bool has_namesakes;        /* two pods share a node id, or a pod has an alias, now or earlier */
    struct sim_pod **pods;     /* in order of creation */
    size_t pod_count, pod_max;
    struct rp_table pods_by_id; /* maps a node id to the first pod that has it */
    /* The members that the first log entry lists; NULL if nodes join one by one. */
    struct sim_raft_founder *founders;
    size_t founder_count;
    bool is_formed; /* all declared nodes have come up once */
    struct sim_flush *flushes;
    struct sim_compaction *compactions;
    struct sim_clients *clients;                   /* newest first; NULL without c:clients */
    const struct sim_process_watch *process_watch; /* NULL without c:clients */
    uint64_t buffered_count;     /* acknowledged writes that running processes have yet to flush */
    struct sim_alloc_scope held; /* the allocations made by sim_world_hold */
    struct sim_assumed_files assumed_files;
    rp_time_ns buffer_age_min_ns; /* overrides any shorter `ingest.max_buffer_age_ms` */
    size_t open_flush_count;      /* of the writes of clients */
    size_t deletion_count;        /* deletions being retried (settle.c) */

    struct sim_nemesis *nemeses; /* oldest first */
    /* The ongoing faults injected by all nemeses, oldest first. */
    struct nemesis_trouble *troubles;
    struct sim_kubernetes *kubernetes;     /* owned; NULL if the scenario has no controllers */
    struct sim_service *service;           /* NULL unless the pods' service is being measured */
    struct sim_availability *availability; /* NULL unless sim/run is measuring it */
    rp_time_ns sample_at_ns;               /* the instant after which its next sample is due */
    uint64_t replay_count; /* violations of no-replay, even if the run does not report them */
    const struct sim_pod *sampled_leader;  /* the leader at its last sample, or NULL */
    struct sim_outage outages[SIM_MEASURE_COUNT]; /* of `service` and `availability` */
    struct sim_service_clients clients_view;      /* all zero without clients */
};

/* Returns true if the pod has a simulated node or a real process. */
static inline bool sim_pod_has_process(const struct sim_pod *pod)
{
    return pod->node != NULL || pod->process != NULL;
}

/* Returns true if the pod is down and no boot is scheduled. */
static inline bool sim_pod_stays_down(const struct sim_pod *pod)
{
    return pod->state == SIM_POD_DOWN && pod->boot_event == 0;
}

/* Returns true if Arc's /ready would succeed, provided that HTTP is open. A pod that finds no leader passes in the end,
 * because under OrderedReady the other voters would never start. */
bool sim_pod_passes_ready_probe(const struct sim_pod *pod);
/* Returns true if the node passes its release's readiness probe. A real process passes once it reports ready. */
bool sim_pod_passes_own_probe(const struct sim_pod *pod);
/* Returns true if a Service would list the pod, so that it gets requests. With a controller, these are the endpoints, and
 * otherwise the nodes that pass their own probe. Every figure of the outcome follows this rule. */
bool sim_pod_is_in_service(const struct sim_pod *pod);

/* Returns the rules of ingest of the current or last process. */
static inline const struct rp_ingest_rules *sim_pod_ingest_rules(const struct sim_pod *pod)
{
    return &pod->life_ingest;
}

/* Returns the manifest of the pod's simulated node, or NULL. */
static inline const struct rp_manifest *sim_pod_manifest(const struct sim_pod *pod)
{
    return pod->node == NULL ? NULL : rp_node_manifest(pod->node);
}

/* Returns true if the pod's disk has this version, intact. */
static inline bool sim_pod_stores(const struct sim_pod *pod, const struct sim_version *version)
{
    return sim_store_verify(pod->store, version->path, version->key, version->length_bytes);
}

/* Returns the state of the pod's simulated node, or zeros. */
struct rp_node_inspection sim_pod_inspect(const struct sim_pod *pod);
/* Returns the leadership and the term as the running process sees them, or zeros. */
struct rp_consensus_status sim_pod_consensus_status(const struct sim_pod *pod);

/* Returns the name of a further cluster, or "" for the scenario's own. */
const char *sim_world_prefix(const struct sim_world *world);
/* Returns zeroed memory. If nobody releases it earlier, it is freed with the world. */
void *sim_world_hold(struct sim_world *world, size_t size_bytes);
void sim_world_let_go(struct sim_world *world, void *block);
/* Returns a formatted text in memory from sim_world_hold. */
char *sim_world_format(struct sim_world *world, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Returns a copy that lives as long as the world. NULL stays NULL. */
const struct rp_config *sim_world_hold_config(struct sim_world *world,
                                              const struct rp_config *config);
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

/* Creates a cluster without nodes. The run owns the cluster, which borrows the run's event queue, network and disks. */
struct sim_world *sim_world_make(struct sim_run *run, const struct sim_world_spec *spec);
/* Ends the processes of all pods. Call this for all worlds before sim_world_clear. */
void sim_world_end_lives(struct sim_world *world);
void sim_world_clear(struct sim_world *world); /* frees everything but the struct itself */
/* Records a violation of the `liveness` property. `unmet` is an array of SIM_UNMET_COUNT entries that describe the
 * invariants that were not met. The function takes `fields`, and copies the other arguments. */
void sim_world_fail_unmet(struct sim_world *world, const char *place, json_t *fields,
                          const struct sim_unmet *unmet);
/* Creates a pod on an empty volume, without booting it. Errors: see sim_world_add. */
RP_MUST_USE int sim_world_new_pod(struct sim_world *world, const struct sim_add_spec *spec,
                                  struct sim_pod **pod_out);
void sim_pod_set_http_closed(struct sim_pod *pod, bool is_closed);
void sim_pod_heal(struct sim_pod *pod); /* ends all faults of this pod */
/* Returns the time to which sim_pod_heal sets a clock: that of the latest clock, or the true time if that is later. */
int64_t sim_run_furthest_wall(const struct sim_run *run);

/* Returns the pod's meter in `*slot`, which is created at the first call. */
static inline struct sim_meter *sim_pod_meter(const struct sim_pod *pod, struct sim_meter **slot,
                                              enum sim_meter_kind kind)
{
    if (*slot == NULL) {
        *slot = sim_meters_add(&pod->world->run->meters, kind, sim_pod_label(pod), 0);
    }
    return *slot;
}

/* ---- Coarse pieces (pod_coarse.c) ------------------------------------------------------------- */

/* Implements `complete_route` of struct sim_disks_spec. The owner is a pod. */
bool sim_pod_complete_route(void *owner, rp_conn destination, struct sim_coarse *transfer);
/* Observes a signed request, which may need shorter coarse pieces. */
void sim_pod_note_request(struct sim_pod *pod, const struct rp_observation *request);
/* Supplies the pod with the next piece of a file that it flushes or merges. Returns false if that fails. */
bool sim_pod_read_source(struct sim_pod *pod, sim_body_key key, uint64_t size_bytes,
                         uint64_t offset_bytes, size_t asked_bytes, struct rp_chunk *chunk_out);

/* ---- For supervisors -------------------------------------------------------------------------- */

/* Sets the pod's supervisor. NULL removes it. */
void sim_pod_keep(struct sim_pod *pod, const struct sim_pod_keeper *keeper);
/* Records whether the pod is ready in Kubernetes and not terminating. */
void sim_pod_set_in_service(struct sim_pod *pod, bool is_in_service);
/* Ends `awaits_probe`, and puts the process into service. If none runs, that is the next one. */
void sim_pod_pass_probe(struct sim_pod *pod);
/* Records that the process is about to terminate. Call this before it leaves the service. */
void sim_pod_begin_draining(struct sim_pod *pod);
/* Adds a named event (a mark) for this node to the trace. `text` may be empty. */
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
