/* The objects of sim/kubernetes.
 *
 * Like Kubernetes, all of it is level-triggered. Each part has a `sync` function that compares the actual state with
 * the desired one, and may be called at any time. kube_sync calls them all until none changes anything. Time enters
 * only through kube_is_due_or_schedule_sync, which schedules another kube_sync for that moment. So there is one event, and no timer that
 * could outlive its pod. Times are true virtual time. All memory is the world's (sim_world_hold). */
#ifndef REPLISIM_SIM_KUBERNETES_KUBERNETES_INTERNAL_H
#define REPLISIM_SIM_KUBERNETES_KUBERNETES_INTERNAL_H

#include "sim/cluster/world_state.h"
#include "sim/kubernetes/kubernetes.h"

struct sim_kubernetes {
    struct sim_world *world;
    struct sim_pod_keeper keeper;
    struct sim_rng rng;
    struct sim_controller *controllers; /* this list and the next two are oldest first */
    struct sim_machine *machines;
    struct kube_pod *pods; /* pods that the API lists, or whose process may still run */
    uint64_t machine_number;
    sim_event sync_event;
    rp_time_ns sync_at_ns; /* the earliest time for which another sync was requested */
    bool is_syncing, has_changed;
    bool has_max_unavailable_gate; /* MaxUnavailableStatefulSet, for all StatefulSets */
    bool is_over;                  /* set by sim_kubernetes_end */
};

struct sim_machine {
    struct sim_kubernetes *kube;
    struct sim_machine *next;
    char name[SIM_KUBE_NAME_BYTES];
    bool is_automatic; /* created for a controller that names no Nodes */
    bool is_cordoned;
    enum sim_machine_fault fault;
    rp_time_ns silent_since_ns;
    rp_time_ns
        fault_ends_ns[SIM_MACHINE_DESTROYED + 1]; /* `fault` is the worst that has not ended. */
    bool is_not_ready; /* the control plane has noticed that the Node is silent */
    rp_time_ns pressure_until_ns;
    bool is_draining;
    rp_time_ns drain_until_ns, evict_at_ns;
    json_t *drain_effect; /* borrowed; the record of the last drain, or NULL */
    bool has_had_pod;
    uint32_t pod_count;
    uint32_t colocated_count; /* set by kube_count_pods_per_machine */
};

/* A template as it was applied. For a Deployment, this is a ReplicaSet. */
struct kube_revision {
    struct kube_revision *next; /* the next newer revision */
    struct sim_pod_template template;
    uint32_t desired_count; /* Deployment: the pods that this revision should have */
    uint32_t total_max;     /* Deployment: replicas + maxSurge when desired_count was last set */
    const struct kube_revision *base; /* the revision that it was made from, or NULL */
    json_t *effect; /* borrowed; the record of the call that last rolled it out, or NULL */
};

/* The state that outlives pods: one ordinal of a StatefulSet, or a whole Deployment. */
struct kube_ordinal_slot {
    struct kube_pod *pod;          /* StatefulSet: the ordinal's pod, or NULL */
    struct sim_pod *node;          /* the database node that holds the PVC's volume, or NULL */
    struct sim_machine *machine;   /* the Node that a local PVC is bound to; NULL until bound */
    const struct sim_store *sized; /* the volume that was already resized to the PVC's size */
    size_t ordinal;
    const char *role;
    enum rp_release release; /* the default, like `config`, if the pod template sets none */
    rp_version version;
    const struct rp_config *config;
};

struct kube_endpoint_change;

struct sim_controller {
    struct sim_kubernetes *kube;
    struct sim_controller *next;
    char name[SIM_KUBE_NAME_BYTES];
    const char *role;
    struct sim_controller_spec spec;
    struct kube_revision *revisions;
    struct kube_revision *update;   /* the desired revision */
    struct kube_revision *previous; /* the previous revision, or NULL */
    struct kube_revision *current;  /* StatefulSet: the last revision that all pods had */
    uint32_t current_count;         /* StatefulSet: status.currentReplicas */
    struct kube_ordinal_slot **members;
    size_t member_count, member_max;
    bool is_out_of_nodes; /* the run has reached its limit of nodes */

    bool is_progressing; /* Deployment: a rollout is under way */
    rp_time_ns progressed_ns;
    struct sim_controller_status last_status; /* Deployment: as of the last sync */
    uint32_t last_replicas;                   /* Deployment: spec.replicas as of the last sync */

    struct kube_endpoint_change *first_change, *last_change;
    struct sim_kube_event *events;
    size_t event_count, event_max;
};

struct kube_probe {
    rp_time_ns due_ns;                     /* the next tick of the probe's timer */
    uint32_t success_count, failure_count; /* consecutive results */
};

struct kube_pod {
    struct kube_pod *next;
    struct sim_kubernetes *kube;
    struct sim_controller *controller;
    struct kube_ordinal_slot *member;
    struct kube_revision *revision;
    struct sim_pod *node;
    struct sim_machine *machine; /* NULL if the pod is not scheduled */
    char name[SIM_KUBE_NAME_BYTES];

    /* The pod's state in the API. */
    bool is_deleted;  /* Terminating */
    bool is_unlisted; /* force-deleted or finished; controllers do not see it */
    bool is_ready, is_unschedulable;
    rp_time_ns ready_since_ns; /* 0 if the pod was ready long before it had a controller */
    rp_time_ns grace_ns;
    struct sim_pod *published; /* the pod's node, while the pod is published as an endpoint */
    char published_host[SIM_ADDRESS_BYTES_MAX];

    /* The pod's state in its kubelet. */
    bool is_admitted, is_ending; /* the kubelet knows of the pod; it knows of the deletion */
    bool is_released; /* sim_kubernetes_end has taken the process from the kubelet's control */
    struct sim_pod *cut_off; /* the database node that a Node isolation has cut off, or NULL */
    bool has_volume, is_running, has_run, passes_readiness;
    uint64_t life; /* the node's incarnation at the last sync */
    uint32_t restart_count;
    rp_time_ns began_ns;
    rp_time_ns back_off_ns; /* the wait before the next restart; 0 before the first */
    bool is_backing_off;
    /* Each time is RP_TIME_NEVER unless it is scheduled. SIGTERM follows the preStop hook. */
    rp_time_ns start_at_ns, term_at_ns, kill_at_ns, measure_at_ns;
    struct kube_probe probes[SIM_PROBE_COUNT];
};

/* ---- kubernetes.c ----------------------------------------------------------------------------- */

void kube_sync(struct sim_kubernetes *kube);
rp_time_ns kube_now(const struct sim_kubernetes *kube);
/* Returns true if `at_ns` has been reached. Otherwise schedules a sync for that time. */
bool kube_is_due_or_schedule_sync(struct sim_kubernetes *kube, rp_time_ns at_ns);
/* Records a Kubernetes event and a trace mark, and sets `has_changed`. The strings must live as long as the world. */
void kube_record_event(struct kube_pod *pod, const char *reason, const char *message);

/* ---- controller.c ----------------------------------------------------------------------------- */

/* Iterates over the controller's listed pods, oldest first. Pass NULL to get the first. Returns NULL after the last. */
struct kube_pod *kube_next_pod(const struct sim_controller *controller, const struct kube_pod *pod);
struct kube_pod *kube_pod_of_node(const struct sim_pod *node); /* NULL if the node has no pod */
uint32_t kube_pod_count_round_up(struct sim_kube_int_or_percent amount, uint32_t replicas);
uint32_t kube_pod_count_round_down(struct sim_kube_int_or_percent amount, uint32_t replicas);
/* Returns NULL if the run has no room for another node. */
struct kube_pod *kube_create_pod(struct sim_controller *controller, size_t ordinal,
                                 struct kube_revision *revision);
void kube_delete_pod(struct kube_pod *pod, const char *why);
/* Returns true if the pod has been ready for minReadySeconds and is not deleted. NULL is not available. */
bool kube_pod_is_available(const struct kube_pod *pod);
/* Removes the pod from the API after a forced deletion or a confirmed end. Its name becomes free. */
void kube_remove_pod_from_api(struct kube_pod *pod);

/* ---- statefulset.c, deployment.c -------------------------------------------------------------- */

void kube_statefulset_sync(struct sim_controller *set);
/* Returns true if every pod has the revision that the controller wants for it. */
bool kube_statefulset_is_updated(const struct sim_controller *set);
/* Counts an adopted, already running pod toward the Deployment's newest revision. */
void kube_deployment_adopt_pod(struct sim_controller *deployment);
void kube_deployment_sync(struct sim_controller *deployment);

/* ---- machine.c, drain.c ----------------------------------------------------------------------- */

void kube_machine_sync(struct sim_machine *machine);
/* Stores in each Node how many of this controller's pods it has. */
void kube_count_pods_per_machine(const struct sim_controller *controller, bool counts_deleted);
bool kube_is_schedulable(const struct sim_machine *machine);
/* Returns the Node for a new pod, or NULL if none has room. */
struct sim_machine *kube_pick_machine(const struct kube_pod *pod);
void kube_bind_pod(struct kube_pod *pod, struct sim_machine *machine);
void kube_unbind_pod(struct kube_pod *pod); /* call this when the pod ends */
/* Schedules the pod, and applies its Node's faults to it. */
void kube_placement_sync(struct kube_pod *pod);
void kube_drain_sync(struct sim_machine *machine);
/* Returns how many ready pods can be evicted at this moment. */
uint32_t kube_disruptions_allowed(const struct sim_controller *controller);

/* ---- kubelet.c, probe.c ----------------------------------------------------------------------- */

void kube_kubelet_init(struct kube_pod *pod);
/* Adopts a node that was running before it had a pod. */
void kube_kubelet_adopt_process(struct kube_pod *pod);
/* Returns false once the pod has ended and the kubelet has released it. */
bool kube_kubelet_sync(struct kube_pod *pod);
void kube_set_ready(struct kube_pod *pod, bool is_ready);
/* Runs the preStop hook, sends SIGTERM, and sends SIGKILL when the grace period is over. */
void kube_stop_container(struct kube_pod *pod, rp_time_ns grace_ns, const char *why);
void kube_probes_begin(struct kube_pod *pod, bool has_started);
void kube_probes_sync(struct kube_pod *pod);
/* Probes a released pod until it is ready for the first time, and then puts its process into service. */
void kube_probes_sync_released(struct kube_pod *pod);

/* ---- volume.c, endpoints.c -------------------------------------------------------------------- */

/* Gives the pod's node its volume. Returns false if another pod still has it. */
bool kube_mount_volume(struct kube_pod *pod);
/* Releases the volume after the pod has ended and its process is gone. */
void kube_unmount_volume(struct kube_pod *pod);
/* Wipes the local PVCs (claims pinned to one Node) whose Node was destroyed. */
void kube_claims_sync(struct sim_controller *controller);
void kube_endpoint_adopt_running_pod(
    struct kube_pod *pod); /* adds an already running node that DNS already lists */
void kube_endpoint_sync(struct kube_pod *pod);
/* Decides which terminating pods get queries. Call it after kube_endpoint_sync of all pods. */
void kube_terminating_endpoints_sync(struct sim_kubernetes *kube);
void kube_dns_sync(struct sim_controller *controller);

#endif
