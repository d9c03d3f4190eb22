/* What a cluster and its run consist of, open to the folders that act on clusters: sim/workload, sim/nemesis and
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

/* So fast are staged bytes hashed, in the time that their disk takes, where the scenario gives no rate. */
#define SIM_HASH_BYTES_PER_S UINT64_C(1750000000)

/* Whoever starts the processes of a pod and tells DNS of it, in place of the pod itself: sim/kubernetes. */
struct sim_pod_keeper {
    void *context;
    /* A life began or ended, or a boot was called off. It may do nothing to the pod in this call. */
    void (*changed)(void *context);
};

/* The consensus connections between a pod and one process of a peer. Peers share slots by site. */
struct sim_raft_connection {
    uint64_t session;           /* of that process; 0: the slot is free */
    const struct sim_pod *peer; /* NULL: the sender is not a pod of this cluster */
    rp_time_ns inbound_until_ns, outbound_until_ns; /* each is open until then */
};
#define SIM_RAFT_CONNECTION_MAX 16

struct sim_pod {
    struct sim_world *world;
    struct check_pod *checked; /* the checkers' record of it; borrowed */
    uint64_t number;           /* order of birth, over all clusters of the run */
    char *id, *role, *zone;    /* owned */
    char *label;               /* owned: its id, in a further cluster behind the cluster's name */
    size_t id_bytes, label_bytes;
    char *rank_name;         /* owned: "reader-2#1" for the first pod with its id */
    const char *own_label;   /* the end of `label`, without the cluster's name */
    struct sim_alias *alias; /* the latest that its node took, or NULL; held by the world */
    bool has_twin;           /* another pod has its id, or had it */
    enum sim_pod_state state;
    bool is_gone, is_bootstrap;
    bool is_in_service;                  /* its keeper sends it queries */
    enum sim_serving serving;            /* as last marked in the trace */
    struct sim_pod *successor;           /* of another identity, once one was ordered; borrowed */
    const struct sim_pod_keeper *keeper; /* borrowed; or NULL */
    uint32_t replace_count; /* calls of sim_pod_replace that wait for the end of a life */
    char boot_note[320];    /* why its last boot failed; "" else */
    enum rp_config_judgement judgement; /* of its last boot: whether it may run, and with others */
    enum rp_release release;            /* of the next life */
    enum rp_release life_release;       /* of the present or last one */
    struct sim_secrets life_secrets;    /* likewise */
    struct rp_config config;            /* owned: of the next life */

    sim_site site;
    char address[SIM_ADDRESS_BYTES_MAX];      /* host:9100 */
    char raft_address[SIM_ADDRESS_BYTES_MAX]; /* host:9200 */
    char host[SIM_ADDRESS_BYTES_MAX];
    struct sim_store *store;        /* the volume */
    struct sim_raft_folder *folder; /* on it */
    uint64_t folder_count;
    uint64_t ideal_raft_id;
    uint64_t member_id;                    /* its raft id at the last start; 0: it never started */
    struct sim_volume_snapshot *snapshots; /* owned; newest first */
    bool is_restored;                      /* from one of them, and has met no leader since */
    uint32_t forced_generation;            /* of its next life; 0: it starts as ever */
    struct sim_clock *clock;
    int64_t wall_before_ns;     /* what its wall clock showed when it was last changed, */
    uint64_t wall_changed_life; /* and in which life that was; 0: never */

    /* The present life. */
    uint64_t life;
    rp_time_ns life_began_ns;
    uint64_t event_count;
    bool is_frozen, is_kill_at_event;
    bool is_stopped; /* the node's stop completed; the pod ends it from an event */
    bool is_deaf;    /* its consensus hears nothing more in this life (RP_STALLED_PORT_BLOCKED) */
    rp_time_ns frozen_since_ns,
        frozen_ns;           /* by its own clock: now, and of this life before; hashing counts */
    rp_time_ns hashed_at_ns; /* while hash_event is due: when all is hashed */
    sim_event hash_event;
    uint64_t stop_at_event; /* 0: never */
    sim_event life_event;   /* grace end, pause end, boot: one at a time each below */
    sim_event grace_event, boot_event, thaw_event, chosen_event, crash_event;
    rp_time_ns grace_ns; /* of the stop under way */
    struct sim_rng random[RP_RANDOM_PURPOSE_COUNT];
    struct sim_rng handshake_random;
    struct sim_raft_connection connections[SIM_RAFT_CONNECTION_MAX];
    struct sim_hasher hasher;
    struct rp_ports ports;
    struct rp_observer observer;
    struct sim_endpoint *endpoint;
    struct fault_hostile *hostile; /* between endpoint and node */
    struct sim_port_watch *watch;  /* next to the node */
    struct rp_entry_pool *pool;    /* owned; NULL: it shares the world's */
    struct sim_consensus_raft *raft;
    struct sim_consensus_ideal *ideal;
    struct rp_node *node;
    struct sim_wait *waits; /* owned array: whoever awaits the end of this life */
    size_t wait_count;

    /* Its misdeeds; they outlast a life. */
    bool is_hostile, was_hostile;
    struct fault_disk_spec published_disk; /* the disk faults in the latest record */
    struct fault_hostile_spec hostile_spec;
    struct sim_rng hostile_random;
    sim_event hostile_event; /* its end */

    uint64_t counters[RP_PULL_COUNTER_COUNT]; /* of former lives */
    uint64_t missing_count;                   /* truth.c */
    bool is_damaged_unseen;    /* files at rest, behind the back of the present life */
    bool was_stopped;          /* the last life came to an orderly end */
    enum sim_loss_cause harm;  /* what its volume suffers at this moment */
    rp_time_ns volume_lost_ns; /* when it last lost one; 0: never */
};

/* A host address whose pod is gone from it. */
struct sim_vacancy {
    const struct sim_pod *former;
    char host[SIM_ADDRESS_BYTES_MAX];
};
#define SIM_VACANCY_MAX 64

/* One that a pod of another cluster answers at, besides its own. */
struct sim_lease {
    struct sim_pod *holder;
    char host[SIM_ADDRESS_BYTES_MAX];
};

/* What the clusters of a run share: time, network, disks, names, addresses and the result. */
struct sim_run {
    struct sim_heap *heap; /* owned; the run lies in it too */
    struct rp_alloc alloc;
    struct sim_alloc_watch memory; /* of nodes */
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
    struct sim_pod **pods; /* those of all worlds, by number; array owned */
    size_t pod_count, pod_max;
    uint64_t address_count;
    bool is_address_reused;
    struct sim_vacancy vacancies[SIM_VACANCY_MAX]; /* oldest first */
    size_t vacancy_count;
    struct sim_lease leases[SIM_VACANCY_MAX]; /* oldest first */
    size_t lease_count;
    uint64_t lease_total; /* ever */

    enum sim_phase phase;
    rp_time_ns zero_ns, limit_ns;
    enum sim_closing closing;
    rp_time_ns restart_began_ns; /* the closing's own; 0: not yet */
    const struct sim_story *story;
    bool is_story_done, is_story_dropped, is_interrupted;
    struct sim_run
        *rehearsal; /* borrowed; of set-up, while it is under way: an interrupt ends it too */
    bool is_consensus_trusting; /* sim_world_trust_consensus */
    struct sim_result result;
    struct sim_run_watch watch;
    uint64_t flush_number;      /* of files, in their names */
    uint64_t flush_count;       /* of workloads */
    uint64_t compaction_number; /* in the names of their outputs */
    uint64_t pull_end_count;    /* in the story */

    uint32_t nemesis_count;
    struct sim_decision *replayed; /* owned; NULL: they draw */
    size_t replayed_count, decision_max;
};

/* One cluster of a run. Parts of the run that its pods use all the time are borrowed by name. */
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
    uint64_t history;          /* that truth follows (protocol/raft/generation.h) */
    struct sim_checks *checks; /* owned by the run */
    struct sim_rng identities; /* raft ids */
    struct rp_table cut_offs;  /* world_cut_off.c */
    bool has_mixed_macs;       /* pods of releases that cannot authenticate each other */
    bool has_namesakes;        /* a pod has a twin or an alias, or had one */
    struct sim_pod **pods;     /* owned, in order of birth */
    size_t pod_count, pod_max;
    struct rp_table pods_by_id;        /* of twins the first */
    struct sim_raft_founder *founders; /* held; NULL: all come in one by one */
    size_t founder_count;
    bool is_formed; /* all declared nodes have come up once */
    struct sim_flush *flushes;
    struct sim_compaction *compactions;
    struct sim_alloc_scope held; /* sim_world_hold */
    size_t deletion_count;       /* delete_retry.c: that are insisted on */

    struct sim_nemesis *nemeses;       /* owned, oldest first */
    struct sim_kubernetes *kubernetes; /* owned; NULL: the story has no controllers */
};

/* Zeroed memory for what an event will end, which the world releases when it is freed before that event. */
void *sim_world_hold(struct sim_world *world, size_t size_bytes);
void sim_world_let_go(struct sim_world *world, void *block);

/* world_setup.c. The nodes of the declaration, none booted yet; `note_out` says what is wrong. Errors:
 * RP_ERR_INVALID (no nodes). */
RP_MUST_USE int sim_world_make_nodes(struct sim_world *world, char note_out[160]);
void sim_world_boot_all(struct sim_world *world);
/* In its place: all are members of consensus from the log's first entry on, and join in quick succession. */
void sim_world_found(struct sim_world *world);
/* From sim_world_found until the last node has booted. */
rp_time_ns sim_world_founding_ns(const struct sim_cluster_spec *cluster);

/* A cluster that borrows all parts of the run, and is the run's. Its nodes are to be made. */
struct sim_world *sim_world_make(struct sim_run *run, const struct sim_world_spec *spec);
void sim_world_end_lives(struct sim_world *world); /* for run.c: first all lives, then the rest */
void sim_world_clear(struct sim_world *world);     /* but for the struct itself */
char *sim_world_copy_text(const struct sim_world *world, const char *text, size_t length);
/* `liveness`, and what it names: SIM_UNMET_COUNT rows. Texts and rows are copied. */
void sim_world_fail_unmet(struct sim_world *world, const char *place, const char *detail,
                          const struct sim_unmet *unmet);
RP_MUST_USE int sim_world_new_pod(struct sim_world *world, const struct sim_add_spec *spec,
                                  struct sim_pod **pod_out);
void sim_world_sum_up_cut_offs(struct sim_world *world);
void sim_pod_heal(struct sim_pod *pod); /* all faults of its own end */

/* ---- For keepers ------------------------------------------------------------------------------ */

void sim_pod_keep(struct sim_pod *pod, const struct sim_pod_keeper *keeper); /* NULL: no more */
/* Records whether the pod is ready in Kubernetes and not terminating. */
void sim_pod_set_in_service(struct sim_pod *pod, bool is_in_service);
/* A mark of that node in the trace, for readers. `text` may be empty. */
void sim_pod_mark(const struct sim_pod *pod, const char *name, struct rp_view text);
/* Publishes a fault of this pod in the trace. */
void sim_pod_publish_fault(const struct sim_pod *pod, struct sim_fault_record fault);
/* Nothing unless it is down and no boot is planned. */
void sim_pod_boot_at(struct sim_pod *pod, rp_time_ns at_ns);
void sim_pod_cancel_boot(struct sim_pod *pod);
/* DNS gives that host for the pod from now on; "": none. */
void sim_pod_publish(struct sim_pod *pod, const char *host);
/* It is down, and nothing that was ordered will start it. The calls below need that. */
bool sim_pod_is_idle(const struct sim_pod *pod);
void sim_pod_leave_address(struct sim_pod *pod); /* for a new one */
void sim_pod_lose_volume(struct sim_pod *pod);
/* It is gone for good. Its volume goes to `heir`, which is down too; NULL: it is lost. */
void sim_pod_retire(struct sim_pod *pod, struct sim_pod *heir);

#endif
