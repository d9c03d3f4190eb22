/* The objects of sim/kubernetes.
 *
 * Like Kubernetes, all of it is level-triggered. Each part has a `sync` function that compares what is with what
 * should be, and may be called at any time. kube_sync calls them all until none changes anything. Time enters through
 * kube_is_due alone, which has kube_sync called again when that moment comes. So there is one event, and no timer
 * that could outlive its pod. Times are true virtual time. */
#ifndef REPLISIM_SIM_KUBERNETES_KUBERNETES_INTERNAL_H
#define REPLISIM_SIM_KUBERNETES_KUBERNETES_INTERNAL_H

#include "sim/cluster/world_state.h"
#include "sim/kubernetes/kubernetes.h"

struct sim_kubernetes {
    struct sim_world *world;
    struct sim_pod_keeper keeper;
    struct sim_rng rng;
    struct sim_controller *controllers; /* oldest first, as are the next two */
    struct sim_machine *machines;
    struct kube_pod *pods; /* that the API lists, or whose process may still run */
    uint64_t machine_number;
    sim_event sync_event;
    rp_time_ns sync_at_ns; /* the earliest moment that a sync has asked for */
    bool is_syncing, has_changed;
    bool has_max_unavailable_gate; /* MaxUnavailableStatefulSet, for all StatefulSets */
    bool is_over;                  /* sim_kubernetes_end */
};

struct sim_machine {
    struct sim_kubernetes *kube;
    struct sim_machine *next;
    char name[SIM_KUBE_NAME_BYTES];
    bool is_automatic; /* made for a pod of a controller that names no machines */
    bool is_cordoned;
    enum sim_machine_fault fault;
    rp_time_ns silent_since_ns, recovers_at_ns;
    bool is_not_ready; /* the control plane has noticed its silence */
    rp_time_ns pressure_until_ns;
    bool is_draining;
    rp_time_ns drain_until_ns, evict_at_ns;
    uint32_t pod_count;
    uint32_t rival_count; /* kube_count_rivals */
};

/* A template as it was applied; of a Deployment its ReplicaSet. */
struct kube_revision {
    struct kube_revision *next; /* younger */
    struct sim_pod_template template;
    struct rp_config config; /* owned when the template points to it */
    uint32_t desired_count;  /* Deployment */
    uint32_t total_max;      /* Deployment: replicas plus surge when the count was last set */
};

/* What outlives pods: an ordinal of a StatefulSet, or all of a Deployment. */
struct kube_member {
    struct kube_pod *pod;          /* StatefulSet: its pod, or NULL */
    struct sim_pod *node;          /* which has the volume of its claim; NULL: none yet */
    struct sim_machine *machine;   /* where a pinned claim is; NULL: nowhere yet */
    const struct sim_store *sized; /* the volume that was given the size of the claim */
    size_t ordinal;
    const char *role;
    enum rp_release release; /* with `config`: for templates that do not say */
    struct rp_config config; /* owned */
};

struct kube_endpoint_change;

struct sim_controller {
    struct sim_kubernetes *kube;
    struct sim_controller *next;
    char name[SIM_KUBE_NAME_BYTES];
    const char *role;
    struct sim_controller_spec spec;
    struct sim_machine **machines; /* owned; the spec points to them */
    struct kube_revision *revisions;
    struct kube_revision *update;   /* the one that is wanted */
    struct kube_revision *previous; /* the one before, or NULL */
    struct kube_revision *current;  /* StatefulSet: the last that all pods had */
    uint32_t current_count;         /* StatefulSet: status.currentReplicas */
    struct kube_member **members;   /* owned array */
    size_t member_count;
    bool is_out_of_nodes; /* the run has as many as it may */

    bool is_progressing; /* Deployment: a rollout is under way, and last got further at ... */
    rp_time_ns progressed_ns;
    struct sim_controller_status last_status; /* Deployment: as of the last sync */
    uint32_t last_replicas;                   /* Deployment: spec.replicas as of the last sync */

    struct kube_endpoint_change *first_change, *last_change;
    struct sim_kube_event *events; /* owned array */
    size_t event_count, event_max;
};

struct kube_probe {
    rp_time_ns due_ns;                     /* RP_TIME_NEVER: it does not run */
    uint32_t success_count, failure_count; /* in a row */
};

struct kube_pod {
    struct kube_pod *next;
    struct sim_controller *controller;
    struct kube_member *member;
    struct kube_revision *revision;
    struct sim_pod *node;
    struct sim_machine *machine; /* NULL: not scheduled */
    char name[SIM_KUBE_NAME_BYTES];

    /* In the API. */
    bool is_deleted;  /* Terminating */
    bool is_unlisted; /* deleted by force, or finished: controllers do not see it */
    bool is_ready, is_unschedulable;
    rp_time_ns ready_since_ns; /* 0: since before it had a controller, and long enough */
    rp_time_ns grace_ns;
    struct sim_pod *published; /* its node, while it is an endpoint at this address: */
    char published_host[SIM_ADDRESS_BYTES_MAX];

    /* In its kubelet. */
    bool is_admitted, is_ending; /* the kubelet has heard of it; and of its deletion */
    bool is_released;            /* sim_kubernetes_end */
    struct sim_pod *cut_off;     /* its node, while its machine isolates it */
    bool has_volume, is_running, has_run, passes_readiness;
    uint64_t life; /* of the node, when it was last looked at */
    uint32_t restart_count;
    rp_time_ns began_ns;
    rp_time_ns back_off_ns; /* the wait before the next restart; 0 before the first */
    bool is_backing_off;
    /* RP_TIME_NEVER: not planned. SIGTERM comes after the preStop hook. */
    rp_time_ns start_at_ns, term_at_ns, kill_at_ns, measure_at_ns;
    struct kube_probe probes[SIM_PROBE_COUNT];
};

/* ---- kubernetes.c ----------------------------------------------------------------------------- */

void kube_sync(struct sim_kubernetes *kube);
rp_time_ns kube_now(const struct sim_kubernetes *kube);
/* Has that moment come? If not, there will be a sync when it does. */
bool kube_is_due(struct sim_kubernetes *kube, rp_time_ns at_ns);
/* Zeroed, and freed with the world at the latest. */
void *kube_allocate(struct sim_kubernetes *kube, size_t size_bytes);
void *kube_resize(struct sim_kubernetes *kube, void *block, size_t size_bytes);
/* An event, and a mark in the trace. It counts as a change. The texts live as long as the world. */
void kube_tell(struct kube_pod *pod, const char *reason, const char *message);

/* ---- controller.c ----------------------------------------------------------------------------- */

/* The controller's pods that the API lists, oldest first. NULL: the first, and after the last. */
struct kube_pod *kube_next_pod(const struct sim_controller *controller, const struct kube_pod *pod);
struct kube_pod *kube_pod_of(const struct sim_pod *node); /* or NULL */
uint32_t kube_amount_up(struct sim_kube_amount amount, uint32_t replicas);
uint32_t kube_amount_down(struct sim_kube_amount amount, uint32_t replicas);
/* The one of that ordinal, made when it is new. A Deployment has 0 only. */
struct kube_member *kube_member_at(struct sim_controller *controller, size_t ordinal);
/* NULL: the run has no room for another node. */
struct kube_pod *kube_create_pod(struct sim_controller *controller, size_t ordinal,
                                 struct kube_revision *revision);
void kube_delete_pod(struct kube_pod *pod, const char *why);
/* Ready for minReadySeconds, and not deleted. NULL is not. */
bool kube_is_available(const struct kube_pod *pod);
/* It is deleted by force, or its end is confirmed: its name is free. */
void kube_unlist_pod(struct kube_pod *pod);
void kube_controller_free(struct sim_controller *controller);

/* ---- statefulset.c, deployment.c -------------------------------------------------------------- */

void kube_statefulset_sync(struct sim_controller *set);
/* Has every pod the revision that the controller will give it? */
bool kube_statefulset_is_updated(const struct sim_controller *set);
/* Counts a pod that the Deployment takes over as one of its newest revision. */
void kube_deployment_adopt(struct sim_controller *deployment);
void kube_deployment_sync(struct sim_controller *deployment);

/* ---- machine.c, drain.c ----------------------------------------------------------------------- */

void kube_machine_sync(struct sim_machine *machine);
/* Notes in each machine how many pods of this controller it has. */
void kube_count_rivals(const struct sim_controller *controller, bool counts_deleted);
bool kube_takes_pods(const struct sim_machine *machine);
/* The machine for a new pod; NULL: none has room. */
struct sim_machine *kube_pick_machine(const struct kube_pod *pod);
void kube_bind(struct kube_pod *pod, struct sim_machine *machine);
void kube_unbind(struct kube_pod *pod); /* at its end */
/* Schedules the pod, and has it bear what its machine does. */
void kube_placement_sync(struct kube_pod *pod);
void kube_drain_sync(struct sim_machine *machine);
/* Returns how many ready pods can be evicted at this moment. */
uint32_t kube_disruptions_allowed(const struct sim_controller *controller);

/* ---- kubelet.c, probe.c ----------------------------------------------------------------------- */

void kube_kubelet_init(struct kube_pod *pod);
/* Of a node that ran before it had a pod. */
void kube_kubelet_adopt(struct kube_pod *pod);
/* False: the pod is over, and no longer in the kubelet's hands. */
bool kube_kubelet_sync(struct kube_pod *pod);
void kube_set_ready(struct kube_pod *pod, bool is_ready);
/* preStop, SIGTERM, and SIGKILL when the grace is over. */
void kube_stop_container(struct kube_pod *pod, rp_time_ns grace_ns, const char *why);
void kube_probes_begin(struct kube_pod *pod, bool has_started);
void kube_probes_sync(struct kube_pod *pod);

/* ---- volume.c, endpoints.c -------------------------------------------------------------------- */

/* Gives the pod's node the volume that it is to run on. False: another pod has it. */
bool kube_mount_volume(struct kube_pod *pod);
/* The pod is over and its process gone. */
void kube_unmount_volume(struct kube_pod *pod);
/* Pinned claims go with their machine. */
void kube_claims_sync(struct sim_controller *controller);
void kube_endpoint_adopt(struct kube_pod *pod); /* DNS has its running node already */
void kube_endpoint_sync(struct kube_pod *pod);
void kube_dns_sync(struct sim_controller *controller);

#endif
