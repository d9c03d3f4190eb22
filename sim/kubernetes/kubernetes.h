/* Kubernetes around the nodes of one cluster: controllers, kubelets and machines (docs/reference/kubernetes.md).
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

#define SIM_KUBE_NAME_BYTES 256 /* longest name of a controller, pod or Node, with its NUL */
#define SIM_KUBE_NOTE_BYTES 512

/* Returns the world's Kubernetes, and creates it at the first call. */
struct sim_kubernetes *sim_kubernetes_get_or_create(struct sim_world *world);
/* Ends Kubernetes' control when the scenario is over. Nodes recover, wanted pods start at once, and their processes
 * are released so that the final checks can restart them. Nothing is updated afterwards, and a pod is probed only until
 * it is ready. */
void sim_kubernetes_end(struct sim_world *world);
/* Returns true if a released pod is unready only because its probes have yet to run. */
bool sim_kubernetes_awaits_probe(const struct sim_world *world);
/* Returns true if the node runs in a pod without a volume claim. */
bool sim_kubernetes_has_empty_dir(const struct sim_pod *node);
/* Sets `is_volume_disowned` if the node's deleted pod is still stopping, and will come back on a new emptyDir. */
void sim_kubernetes_disown_empty_dir(struct sim_pod *node);
/* Returns true if the node is down, and has the retained claim of a replica that its controller no longer wants. */
bool sim_kubernetes_is_scaled_in(const struct sim_pod *node);

/* ---- The fields of a Kubernetes manifest ----------------------------------------------------- */

/* A number of pods, or a percentage of the replicas. */
struct sim_kube_int_or_percent {
    uint32_t value;
    bool is_percent;
};

enum sim_probe_kind { SIM_PROBE_STARTUP, SIM_PROBE_READINESS, SIM_PROBE_LIVENESS, SIM_PROBE_COUNT };

/* The condition that a probe's path tests. */
enum sim_probe_test {
    SIM_PROBE_BY_RELEASE,  /* no path: /readyz if the process is of `current`, and else /ready */
    SIM_PROBE_ANSWERS,     /* /healthz and /health: the process answers */
    SIM_PROBE_SERVES,      /* /ready: the process answers and has not received SIGTERM */
    SIM_PROBE_CAUGHT_UP,   /* /readyz: the node has also finished its catch-up */
    SIM_PROBE_IS_PRIMARY,  /* /ready/write: as /ready, and the node takes writes as the primary */
    SIM_PROBE_SERVES_READS /* /ready/read: as /ready, in the versions that have the path */
};

/* Returns true if the node would pass this test now. SIM_PROBE_ANSWERS assumes that its process runs. */
bool sim_probe_passes(struct sim_pod *node, enum sim_probe_test test);

struct sim_probe_spec {
    bool is_set;
    enum sim_probe_test test;
    rp_time_ns initial_delay_ns, period_ns, timeout_ns;
    uint32_t success_threshold, failure_threshold;
};

/* The pod template. Changing it creates a new revision. */
struct sim_pod_template {
    bool has_release; /* if false, the node keeps its release; likewise for a NULL config */
    enum rp_release release;
    rp_version version;
    const struct rp_config *config; /* copied when the template is stored */
    struct sim_probe_spec probes[SIM_PROBE_COUNT];
    rp_time_ns grace_ns, pre_stop_ns, toleration_ns;
    uint64_t size_limit_bytes; /* the emptyDir's sizeLimit, or 0 */
    bool is_in_memory;         /* the emptyDir has medium: Memory */
    bool is_in_container;      /* there is no volume, so each container starts without files */
    bool has_anti_affinity;
    rp_time_ns crash_after_ns; /* RP_TIME_NEVER if the containers do not crash */
};

struct sim_disruption_budget {
    size_t count; /* how many PDBs select the pods; the fields below apply only if it is 1 */
    /* Controllers whose budgets have the same name share one budget. An empty name is not shared. */
    char name[SIM_KUBE_NAME_BYTES];
    uint32_t other_pod_count; /* selected pods that are not simulated, and are always ready */
    enum { SIM_BUDGET_NO_LIMIT, SIM_BUDGET_MIN_AVAILABLE, SIM_BUDGET_MAX_UNAVAILABLE } limit;
    struct sim_kube_int_or_percent amount;
    bool always_evicts_unhealthy;
};

enum sim_controller_kind { SIM_STATEFULSET, SIM_DEPLOYMENT };

struct sim_controller_spec {
    enum sim_controller_kind kind;
    uint32_t replicas;
    struct sim_pod_template template;
    bool is_rolling; /* else OnDelete (StatefulSet) or Recreate (Deployment) */
    struct sim_kube_int_or_percent max_unavailable, max_surge;
    uint32_t partition;
    bool has_rolling_update;  /* StatefulSet: updateStrategy has more than just a `type` */
    bool has_max_unavailable; /* StatefulSet: implies the feature gate MaxUnavailableStatefulSet */
    bool is_parallel;         /* podManagementPolicy is Parallel */
    rp_time_ns min_ready_ns, progress_deadline_ns;
    bool has_claim; /* else the volume is an emptyDir */
    bool is_claim_pinned, is_claim_deleted_when_scaled;
    uint64_t claim_bytes; /* the PVC's size; 0 keeps the size of the node's disk */
    struct sim_disruption_budget budget;
    bool publishes_not_ready;
    struct sim_range start_delay_ns, dns_delay_ns;
    /* The Nodes to schedule on; the array is copied. If there are none, each pod gets a Node of its own. */
    struct sim_machine *const *machines;
    size_t machine_count;
    /* The Nodes of the first adopted pods, in their order. Only sim_controller_new reads it. */
    struct sim_machine *const *placement;
    size_t placement_count;
};

/* Returns a spec with the defaults of Kubernetes. */
struct sim_controller_spec sim_controller_defaults(enum sim_controller_kind kind);
struct sim_probe_spec sim_probe_defaults(void);

/* ---- Controllers ------------------------------------------------------------------------------ */

/* Creates a controller that adopts `nodes` as its first pods, by ordinal. They must not outnumber the replicas, be
 * gone or have a controller. Pods that it creates get `role`, which must outlive it. Errors: RP_ERR_FULL (its Nodes
 * have no room for these pods; nothing was created). */
RP_MUST_USE int sim_controller_new(struct sim_kubernetes *kube, const char *name, const char *role,
                                   const struct sim_controller_spec *spec,
                                   struct sim_pod *const *nodes, size_t node_count,
                                   struct sim_controller **controller_out);
struct sim_controller *sim_controller_find(struct sim_kubernetes *kube,
                                           const char *name); /* NULL if unknown */
/* Iterates in order of creation. Pass NULL to get the first. Returns NULL after the last. */
struct sim_controller *sim_controller_next(struct sim_kubernetes *kube,
                                           const struct sim_controller *controller);
const char *sim_controller_name(const struct sim_controller *controller);
/* Returns true if one of its pods has the role, or, while it has no pods, if new ones would get it. */
bool sim_controller_has_role(const struct sim_controller *controller, const char *role);
/* Returns the spec, with the template of the newest revision. */
const struct sim_controller_spec *sim_controller_spec(const struct sim_controller *controller);

/* Applies a new spec. Its template is used only if `is_new_revision` is set. */
void sim_controller_apply(struct sim_controller *controller, const struct sim_controller_spec *spec,
                          bool is_new_revision);
/* Rolls back to the previous revision. Errors: RP_ERR_NOT_FOUND (there is none). */
RP_MUST_USE int sim_controller_undo_rollout(struct sim_controller *controller);

struct sim_controller_status {
    /* The number of pods that are not being deleted, and how many of them are in each state. */
    uint32_t replicas, ready_count, available_count, updated_count;
    uint32_t terminating_count, disruptions_allowed;
};
struct sim_controller_status sim_controller_status(const struct sim_controller *controller);
/* Returns true if `kubectl rollout status` would return and no pod is still terminating. */
bool sim_controller_is_rolled_out(const struct sim_controller *controller);
/* Returns true if a Deployment's rollout has made no progress for progressDeadlineSeconds. */
bool sim_controller_missed_deadline(const struct sim_controller *controller);
/* Adds what an incomplete rollout waits for to the fields of a wait (sim/result/failure.h). Returns the node of the
 * pod that blocks the rollout, or NULL. */
struct sim_pod *sim_controller_explain_wait(const struct sim_controller *controller,
                                            json_t *fields);
/* Lists the nodes of the controller's pods, including terminating ones, and returns their number. A StatefulSet
 * lists them by ordinal, with NULL for a missing pod. A Deployment lists them from old to new. */
size_t sim_controller_nodes(const struct sim_controller *controller, struct sim_pod **nodes_out,
                            size_t max);

/* An event as `kubectl get events` lists it. The texts live as long as the world. */
struct sim_kube_event {
    rp_time_ns at_ns; /* since time 0 */
    const char *reason, *pod_name, *message;
    struct sim_pod *node;
};
/* Returns the events, oldest first. They are borrowed until the next event of the run. */
const struct sim_kube_event *sim_controller_events(const struct sim_controller *controller,
                                                   size_t *count_out);

/* ---- Pods, by their nodes --------------------------------------------------------------------- */

struct sim_kube_pod_status {
    const char *name, *state;    /* the state is the STATUS of `kubectl get pods` */
    struct sim_machine *machine; /* NULL if the pod is not scheduled */
    bool is_ready;
    uint32_t restart_count;
};
/* Returns the node that runs in the named pod, or NULL if there is no such pod. */
struct sim_pod *sim_kube_node_by_pod_name(const struct sim_world *world, struct rp_view pod_name);
/* Returns the database node that will run in place of `node` once all pending pod replacements are done. */
const struct sim_pod *sim_kube_last_replacement_node(const struct sim_pod *node);
/* Returns true if a controller manages the node: the node or its replacement runs in a pod, or is reserved for one. */
bool sim_kube_node_has_controller(const struct sim_pod *node);
/* Returns false if the node does not run in a controller's pod. */
bool sim_kube_pod_status(struct sim_pod *node, struct sim_kube_pod_status *status_out);

/* Deletes the node's pod, which must exist. A `grace_ns` of RP_TIME_NEVER selects the pod's own, and 0 forces the
 * deletion. */
void sim_kube_pod_delete(struct sim_pod *node, rp_time_ns grace_ns);
/* Makes the kubelet evict a scheduled pod. Its Node accepts no pods for `pressure_ns`. `reason` must outlive the
 * world. */
void sim_kube_pod_evict(struct sim_pod *node, const char *reason, rp_time_ns grace_ns,
                        rp_time_ns pressure_ns);

/* ---- Machines --------------------------------------------------------------------------------- */

/* Returns NULL for an unknown name. */
struct sim_machine *sim_machine_find(struct sim_kubernetes *kube, const char *name);
struct sim_machine *sim_machine_add(struct sim_kubernetes *kube,
                                    const char *name); /* returns the Node if it exists */
/* Iterates in order of creation. Pass NULL to get the first. Returns NULL after the last. */
struct sim_machine *sim_machine_next(struct sim_kubernetes *kube,
                                     const struct sim_machine *machine);
const char *sim_machine_name(const struct sim_machine *machine);
struct sim_world *sim_machine_world(const struct sim_machine *machine);

bool sim_machine_has_power(const struct sim_machine *machine); /* false for NULL */
/* Returns true if the node has a local volume on this Node, whether or not a pod uses it. */
bool sim_machine_has_volume_of(const struct sim_machine *machine, const struct sim_pod *node);

/* Cordons or uncordons the Node. Uncordoning also ends a drain. */
void sim_machine_cordon(struct sim_machine *machine, bool is_cordoned);
/* Cordons the Node and evicts its pods as their budgets allow, until none is left or the timeout expires (0: never). */
void sim_machine_drain(struct sim_machine *machine, rp_time_ns timeout_ns);
bool sim_machine_is_draining(const struct sim_machine *machine);
/* Writes why one of the Node's pods is still there. Returns false if it has no pods. */
bool sim_machine_explain_drain_wait(const struct sim_machine *machine,
                                    char text_out[SIM_KUBE_NOTE_BYTES]);

enum sim_machine_fault {
    SIM_MACHINE_SOUND,
    SIM_MACHINE_DISCONNECTED, /* the kubelet cannot reach the control plane; pods keep running */
    SIM_MACHINE_ISOLATED,     /* disconnected, and its pods cannot reach other pods */
    SIM_MACHINE_OFF,          /* without power */
    SIM_MACHINE_DESTROYED     /* gone for good with its local volumes; the control plane knows */
};
/* Adds a fault for `duration_ns` (0: no end). Of overlapping faults, the last in the enum applies. SIM_MACHINE_SOUND ends
 * all, but a destroyed Node stays destroyed. */
void sim_machine_set_fault(struct sim_machine *machine, enum sim_machine_fault fault,
                           rp_time_ns duration_ns);
/* Returns true if the Node has ever had a pod, and the fault would power it off or destroy it. */
bool sim_machine_is_retired_by(const struct sim_machine *machine, enum sim_machine_fault fault);

#endif
