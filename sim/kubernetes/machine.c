/* Kubernetes Nodes: scheduling pods on them, and what happens to pods when one fails
 * (https://kubernetes.io/docs/concepts/architecture/nodes/, "Node controller"). */
#include <stdio.h>

#include "sim/kubernetes/kubernetes_internal.h"

/* --node-monitor-grace-period (https://kubernetes.io/docs/reference/node/node-status/#condition). Older releases
 * of Kubernetes have 40 s. */
#define MONITOR_GRACE_NS (50 * RP_NS_PER_S)

struct sim_machine *sim_machine_next(struct sim_kubernetes *kube, const struct sim_machine *machine)
{
    return machine == NULL ? kube->machines : machine->next;
}

struct sim_machine *sim_machine_find(struct sim_kubernetes *kube, const char *name)
{
    struct sim_machine *machine = kube->machines;
    while (machine != NULL && strcmp(machine->name, name) != 0) {
        machine = machine->next;
    }
    return machine;
}

struct sim_machine *sim_machine_add(struct sim_kubernetes *kube, const char *name)
{
    struct sim_machine **link = &kube->machines;
    while (*link != NULL && strcmp((*link)->name, name) != 0) {
        link = &(*link)->next;
    }
    if (*link == NULL) {
        *link = sim_world_hold(kube->world, sizeof **link);
        (*link)->kube = kube;
        (void)snprintf((*link)->name, sizeof(*link)->name, "%s", name);
    }
    return *link;
}

const char *sim_machine_name(const struct sim_machine *machine)
{
    return machine->name;
}

struct sim_world *sim_machine_world(const struct sim_machine *machine)
{
    return machine->kube->world;
}

/* ---- Faults ----------------------------------------------------------------------------------- */

bool sim_machine_has_power(const struct sim_machine *machine)
{
    return machine != NULL && machine->fault != SIM_MACHINE_OFF &&
           machine->fault != SIM_MACHINE_DESTROYED;
}

bool sim_machine_is_retired_by(const struct sim_machine *machine, enum sim_machine_fault fault)
{
    return machine->has_had_pod && fault >= SIM_MACHINE_OFF && fault > machine->fault;
}

void sim_machine_set_fault(struct sim_machine *machine, enum sim_machine_fault fault,
                           rp_time_ns duration_ns)
{
    rp_time_ns now_ns = kube_now(machine->kube);
    if (machine->fault == SIM_MACHINE_DESTROYED) {
        return;
    }
    if (machine->fault == SIM_MACHINE_SOUND) {
        machine->silent_since_ns = now_ns;
    }
    const rp_time_ns end_ns = duration_ns == 0 ? RP_TIME_NEVER : now_ns + duration_ns;
    if (fault == SIM_MACHINE_SOUND) {
        memset(machine->fault_ends_ns, 0, sizeof machine->fault_ends_ns);
    } else if (end_ns > machine->fault_ends_ns[fault]) {
        machine->fault_ends_ns[fault] = end_ns;
    }
    machine->fault = fault > machine->fault ? fault : machine->fault;
    kube_sync(machine->kube);
}

void kube_machine_sync(struct sim_machine *machine)
{
    struct sim_kubernetes *kube = machine->kube;
    while (machine->fault != SIM_MACHINE_SOUND && machine->fault != SIM_MACHINE_DESTROYED &&
           (kube->is_over ||
            kube_is_due_or_schedule_sync(kube, machine->fault_ends_ns[machine->fault]))) {
        machine->fault -= 1;
    }
    machine->is_not_ready =
        machine->fault == SIM_MACHINE_DESTROYED ||
        (machine->fault != SIM_MACHINE_SOUND &&
         kube_is_due_or_schedule_sync(kube, machine->silent_since_ns + MONITOR_GRACE_NS));
}

static void apply_machine_isolation(struct kube_pod *pod)
{
    struct sim_net *net = pod->kube->world->net;
    bool is_isolated = pod->machine->fault == SIM_MACHINE_ISOLATED;
    if (pod->cut_off != NULL && (!is_isolated || pod->cut_off != pod->node)) {
        sim_net_end_isolation(net, pod->cut_off->site);
        pod->cut_off = NULL;
    }
    if (is_isolated && pod->cut_off == NULL) {
        /* Any call can start a pod on this Node, so the running one is not charged with the isolation. */
        struct sim_reach *reach = sim_world_reach(pod->kube->world);
        struct sim_effects *effects = reach->effects;
        reach->effects = NULL;
        sim_net_isolate(net, pod->node->site, 0);
        reach->effects = effects;
        pod->cut_off = pod->node;
    }
}

/* On an unreachable Node, the control plane can only request a pod's deletion. No kubelet confirms it. */
static void handle_pod_on_unreachable_node(struct kube_pod *pod)
{
    const struct sim_machine *machine = pod->machine;
    if (machine->fault == SIM_MACHINE_DESTROYED) {
        kube_delete_pod(pod, "its Node is gone");
        kube_remove_pod_from_api(pod);
        return;
    }
    if (pod->is_ready) {
        kube_record_event(pod, "NodeNotReady", machine->name);
        kube_set_ready(pod, false);
    }
    rp_time_ns tolerated_ns = MONITOR_GRACE_NS + pod->revision->template.toleration_ns;
    if (kube_is_due_or_schedule_sync(machine->kube, machine->silent_since_ns + tolerated_ns)) {
        kube_delete_pod(pod, "its Node is unreachable");
    }
}

/* ---- The scheduler ---------------------------------------------------------------------------- */

bool kube_is_schedulable(const struct sim_machine *machine)
{
    return !machine->is_cordoned && !machine->is_not_ready &&
           kube_is_due_or_schedule_sync(machine->kube, machine->pressure_until_ns);
}

/* Returns an empty Node, or adds one as an autoscaler would. */
static struct sim_machine *pick_autoscaled_machine(struct sim_kubernetes *kube)
{
    struct sim_machine *machine = kube->machines;
    while (machine != NULL &&
           !(machine->is_automatic && machine->pod_count == 0 && kube_is_schedulable(machine))) {
        machine = machine->next;
    }
    while (machine == NULL) {
        char name[32];
        (void)snprintf(name, sizeof name, "machine-%llu",
                       (unsigned long long)++kube->machine_number);
        machine = sim_machine_find(kube, name) == NULL ? sim_machine_add(kube, name) : NULL;
    }
    machine->is_automatic = true;
    return machine;
}

void kube_count_pods_per_machine(const struct sim_controller *controller, bool counts_deleted)
{
    for (struct sim_machine *each = controller->kube->machines; each != NULL; each = each->next) {
        each->colocated_count = 0;
    }
    for (const struct kube_pod *pod = NULL; (pod = kube_next_pod(controller, pod)) != NULL;) {
        if (pod->machine != NULL && (counts_deleted || !pod->is_deleted)) {
            pod->machine->colocated_count += 1;
        }
    }
}

static bool has_fewer_pods(const struct sim_machine *left, const struct sim_machine *right)
{
    return left->colocated_count != right->colocated_count
               ? left->colocated_count < right->colocated_count
               : left->pod_count < right->pod_count;
}

struct sim_machine *kube_pick_machine(const struct kube_pod *pod)
{
    const struct sim_controller *controller = pod->controller;
    if (pod->member->machine != NULL) {
        return kube_is_schedulable(pod->member->machine) ? pod->member->machine : NULL;
    }
    if (controller->spec.machine_count == 0) {
        return pick_autoscaled_machine(controller->kube);
    }
    struct sim_machine *best = NULL;
    kube_count_pods_per_machine(controller, true);
    for (size_t row = 0; row < controller->spec.machine_count; row += 1) {
        struct sim_machine *machine = controller->spec.machines[row];
        bool is_excluded =
            pod->revision->template.has_anti_affinity && machine->colocated_count > 0;
        if (!is_excluded && kube_is_schedulable(machine) &&
            (best == NULL || has_fewer_pods(machine, best))) {
            best = machine;
        }
    }
    return best;
}

void kube_bind_pod(struct kube_pod *pod, struct sim_machine *machine)
{
    RP_ASSERT(pod->machine == NULL && machine != NULL);
    pod->machine = machine;
    machine->pod_count += 1;
    machine->has_had_pod = true;
    if (pod->controller->spec.is_claim_pinned) {
        pod->member->machine = machine;
    }
}

void kube_unbind_pod(struct kube_pod *pod)
{
    if (pod->cut_off != NULL) {
        sim_net_end_isolation(pod->kube->world->net, pod->cut_off->site);
    }
    if (pod->machine != NULL) {
        pod->machine->pod_count -= 1;
    }
}

static void schedule_pod(struct kube_pod *pod)
{
    struct sim_machine *machine = kube_pick_machine(pod);
    if (machine != NULL) {
        kube_bind_pod(pod, machine);
        kube_record_event(pod, "Scheduled", machine->name);
    } else if (!pod->is_unschedulable) {
        pod->is_unschedulable = true;
        kube_record_event(pod, "FailedScheduling", "no Node has room for it");
    }
}

void kube_placement_sync(struct kube_pod *pod)
{
    if (pod->machine == NULL && !pod->is_deleted) {
        schedule_pod(pod);
    }
    if (pod->machine == NULL) {
        return;
    }
    apply_machine_isolation(pod);
    if (pod->machine->is_not_ready) {
        handle_pod_on_unreachable_node(pod);
    }
}
