/* Kubernetes around the nodes of one cluster: controllers, kubelets and machines (docs/kubernetes.md).
 *
 *   controller --- creates and deletes ---> pod --- is scheduled to ---> machine
 *                                            |                             |
 *                                          node (struct sim_pod) <--- its kubelet starts, probes and stops
 *
 * A machine is what Kubernetes calls a Node, since "node" is a member of the replicated cluster here. All objects
 * live as long as their world. A call that changes something returns when the control plane has done all that is
 * due at that moment.
 *
 * Not modelled: the latency of the API server and of controllers, CPU and memory, images, more than one container in
 * a pod, and rate limits of evictions. The rules are those of Kubernetes 1.34 with its default feature gates. */
#ifndef REPLISIM_SIM_KUBERNETES_KUBERNETES_H
#define REPLISIM_SIM_KUBERNETES_KUBERNETES_H

#include "sim/cluster/pod.h"

struct sim_kubernetes;
struct sim_controller;
struct sim_machine;

#define SIM_KUBE_NAME_BYTES 256 /* of a controller, a pod or a machine, with its end */
#define SIM_KUBE_NOTE_BYTES 512

/* The world's own, made at the first call. */
struct sim_kubernetes *sim_kubernetes_of(struct sim_world *world);
/* The story is over. Machines recover, pods that are wanted start at once, and Kubernetes lets go of their nodes, so
 * that the closing can restart them. Nothing is probed or updated from now on. */
void sim_kubernetes_end(struct sim_world *world);
void sim_kubernetes_free(struct sim_world *world);

/* ---- What a manifest says --------------------------------------------------------------------- */

/* A number of pods, or a percentage of the replicas. */
struct sim_kube_amount {
    uint32_t value;
    bool is_percent;
};

enum sim_probe_kind { SIM_PROBE_STARTUP, SIM_PROBE_READINESS, SIM_PROBE_LIVENESS, SIM_PROBE_COUNT };

/* The condition that a probe's path tests. */
enum sim_probe_test {
    SIM_PROBE_ANSWERS,  /* /healthz and /health: the process answers */
    SIM_PROBE_SERVES,   /* /ready: it has also not received SIGTERM */
    SIM_PROBE_CAUGHT_UP /* /readyz: the node has also finished its catch-up */
};

struct sim_probe_spec {
    bool is_set;
    enum sim_probe_test test;
    rp_time_ns initial_delay_ns, period_ns, timeout_ns;
    uint32_t success_threshold, failure_threshold;
};

/* The pod template. A change of it is a new revision. */
struct sim_pod_template {
    bool has_release; /* false, and a config of NULL: what the node had when it was taken over */
    enum rp_release release;
    const struct rp_config *config; /* copied where the template is kept */
    struct sim_probe_spec probes[SIM_PROBE_COUNT];
    rp_time_ns grace_ns, pre_stop_ns, toleration_ns;
    uint64_t size_limit_bytes; /* of an emptyDir; 0: none */
    bool has_anti_affinity;
    rp_time_ns crash_after_ns; /* RP_TIME_NEVER: its containers do not crash */
};

struct sim_disruption_budget {
    size_t count;          /* of budgets that select the pods; the other members apply if it is 1 */
    bool is_min_available; /* else `amount` is maxUnavailable */
    struct sim_kube_amount amount;
    bool always_evicts_unhealthy;
};

enum sim_controller_kind { SIM_STATEFULSET, SIM_DEPLOYMENT };

struct sim_controller_spec {
    enum sim_controller_kind kind;
    uint32_t replicas;
    struct sim_pod_template template;
    bool is_rolling; /* else OnDelete of a StatefulSet, Recreate of a Deployment */
    struct sim_kube_amount max_unavailable, max_surge;
    uint32_t partition;
    bool has_rolling_update;  /* StatefulSet: false if its strategy has a type and nothing else */
    bool has_max_unavailable; /* StatefulSet: this implies the gate MaxUnavailableStatefulSet */
    bool is_parallel;         /* podManagementPolicy */
    rp_time_ns min_ready_ns, progress_deadline_ns;
    bool has_claim; /* else the volume is an emptyDir */
    bool is_claim_pinned, is_claim_deleted_when_scaled;
    uint64_t claim_bytes; /* 0: as large as the node's disk is */
    struct sim_disruption_budget budget;
    bool publishes_not_ready;
    struct sim_range start_delay_ns, dns_delay_ns;
    /* Copied. None: each pod gets a machine of its own. */
    struct sim_machine *const *machines;
    size_t machine_count;
};

/* The defaults of Kubernetes. */
struct sim_controller_spec sim_controller_defaults(enum sim_controller_kind kind);
struct sim_probe_spec sim_probe_defaults(void);

/* ---- Controllers ------------------------------------------------------------------------------ */

/* It takes over `nodes` as its first pods, by ordinal; there are no more of them than replicas, and none is gone or
 * has a controller. Pods that it creates have `role`, a text that outlives it. Errors: RP_ERR_FULL (its machines
 * have no room for these nodes; nothing was made). */
RP_MUST_USE int sim_controller_new(struct sim_kubernetes *kube, const char *name, const char *role,
                                   const struct sim_controller_spec *spec,
                                   struct sim_pod *const *nodes, size_t node_count,
                                   struct sim_controller **controller_out);
struct sim_controller *sim_controller_find(struct sim_kubernetes *kube,
                                           const char *name); /* or NULL */
/* In the order of their creation. NULL: the first, and after the last. */
struct sim_controller *sim_controller_next(struct sim_kubernetes *kube,
                                           const struct sim_controller *controller);
const char *sim_controller_name(const struct sim_controller *controller);
struct sim_world *sim_controller_world(const struct sim_controller *controller);
/* With the template of its newest revision. */
const struct sim_controller_spec *sim_controller_spec(const struct sim_controller *controller);

/* The template of `spec` counts only with `is_new_revision`. */
void sim_controller_apply(struct sim_controller *controller, const struct sim_controller_spec *spec,
                          bool is_new_revision);
/* Back to the revision before. Errors: RP_ERR_NOT_FOUND (there is none). */
RP_MUST_USE int sim_controller_undo(struct sim_controller *controller);

struct sim_controller_status {
    /* Pods that are not being deleted, and so many of them are ... */
    uint32_t replicas, ready_count, available_count, updated_count;
    uint32_t terminating_count, disruptions_allowed;
};
struct sim_controller_status sim_controller_status(const struct sim_controller *controller);
/* `kubectl rollout status` would return, and no pod is still terminating. */
bool sim_controller_is_complete(const struct sim_controller *controller);
/* The rollout of a Deployment has made no progress for progressDeadlineSeconds. */
bool sim_controller_is_late(const struct sim_controller *controller);
/* What an incomplete rollout waits for, in a sentence without its end. `node_out`: the node of the pod that the
 * sentence names, or NULL. */
void sim_controller_say_why(const struct sim_controller *controller,
                            char text_out[SIM_KUBE_NOTE_BYTES], struct sim_pod **node_out);
/* The nodes of its pods, terminating ones included: of a StatefulSet by ordinal, with NULL where a pod is missing; of
 * a Deployment from old to new. Returns how many places there are. */
size_t sim_controller_nodes(const struct sim_controller *controller, struct sim_pod **nodes_out,
                            size_t max);

/* As `kubectl get events` lists them. The texts live as long as the world. */
struct sim_kube_event {
    rp_time_ns at_ns; /* since time 0 */
    const char *reason, *pod_name, *message;
    struct sim_pod *node;
};
/* Oldest first; borrowed until the next event of the run. */
const struct sim_kube_event *sim_controller_events(const struct sim_controller *controller,
                                                   size_t *count_out);

/* ---- Pods, by their nodes --------------------------------------------------------------------- */

struct sim_kube_pod_status {
    const char *name, *state;    /* the state as in the STATUS of `kubectl get pods` */
    struct sim_machine *machine; /* NULL: not scheduled */
    bool is_ready;
    uint32_t restart_count;
};
/* The node of the pod of that name; NULL: there is no such pod. */
struct sim_pod *sim_kube_node_named(const struct sim_world *world, struct rp_view pod_name);
/* The node with which the pod of `node` goes on, when those that are being replaced have ended. */
const struct sim_pod *sim_kube_last_of(const struct sim_pod *node);
/* It or its successor runs in a pod, or a controller keeps it for one. */
bool sim_kube_is_taken(const struct sim_pod *node);
/* False: the node runs in no pod of a controller. */
bool sim_kube_pod_status(struct sim_pod *node, struct sim_kube_pod_status *status_out);

/* The next two need a node that has a pod. `grace_ns` RP_TIME_NEVER: the pod's own; 0: by force. */
void sim_kube_pod_delete(struct sim_pod *node, rp_time_ns grace_ns);
/* By the kubelet of a pod that is scheduled. Its machine takes no pods for `pressure_ns`. `reason` outlives the world. */
void sim_kube_pod_evict(struct sim_pod *node, const char *reason, rp_time_ns grace_ns,
                        rp_time_ns pressure_ns);

/* ---- Machines --------------------------------------------------------------------------------- */

struct sim_machine *sim_machine_find(struct sim_kubernetes *kube, const char *name); /* or NULL */
struct sim_machine *sim_machine_add(struct sim_kubernetes *kube,
                                    const char *name); /* or finds it */
/* In the order of their creation. NULL: the first, and after the last. */
struct sim_machine *sim_machine_next(struct sim_kubernetes *kube,
                                     const struct sim_machine *machine);
const char *sim_machine_name(const struct sim_machine *machine);
struct sim_world *sim_machine_world(const struct sim_machine *machine);

bool sim_machine_has_power(const struct sim_machine *machine); /* NULL has none */

/* False ends a drain too. */
void sim_machine_cordon(struct sim_machine *machine, bool is_cordoned);
/* Cordons it, and evicts its pods as their budgets allow, until none is left or the time is over (0: never). */
void sim_machine_drain(struct sim_machine *machine, rp_time_ns timeout_ns);
bool sim_machine_is_draining(const struct sim_machine *machine);
/* False: it has no pods. Else `text_out` says of one why it is still there. */
bool sim_machine_say_left(const struct sim_machine *machine, char text_out[SIM_KUBE_NOTE_BYTES]);

enum sim_machine_fault {
    SIM_MACHINE_SOUND,
    SIM_MACHINE_DISCONNECTED, /* the kubelet does not reach the control plane; its pods run on */
    SIM_MACHINE_ISOLATED,     /* and its pods reach no others */
    SIM_MACHINE_OFF,          /* without power */
    SIM_MACHINE_DESTROYED     /* for good, with its local volumes; Kubernetes is told so */
};
/* In place of the fault that it had, for `duration_ns` (0: no end). A destroyed machine stays so. */
void sim_machine_set_fault(struct sim_machine *machine, enum sim_machine_fault fault,
                           rp_time_ns duration_ns);

#endif
