/* Mounts and unmounts a node's volume as pods come and go. An emptyDir outlives containers, but not its pod. A
 * PersistentVolumeClaim outlives pods: each ordinal of a StatefulSet has one, and each replacement pod of a Deployment
 * takes over that of its predecessor. */
#include "sim/kubernetes/kubernetes_internal.h"

bool kube_mount_volume(struct kube_pod *pod)
{
    const struct sim_controller_spec *spec = &pod->controller->spec;
    struct sim_pod *holder = pod->member->node;
    if (!spec->has_claim || pod->has_volume) {
        return true;
    }
    if (spec->kind == SIM_DEPLOYMENT && holder != pod->node) {
        if (holder != NULL && (kube_pod_of_node(holder) != NULL || !sim_pod_is_idle(holder))) {
            return false;
        }
        if (holder != NULL && !holder->is_gone) {
            sim_pod_retire(holder, pod->node);
        }
        pod->member->node = pod->node;
    }
    if (spec->claim_bytes != 0 && pod->member->sized != pod->node->store) {
        /* Set the volume's size only once, since the scenario may resize it. */
        pod->member->sized = pod->node->store;
        sim_pod_set_capacity(pod->node, spec->claim_bytes);
    }
    pod->has_volume = true;
    return true;
}

bool sim_kubernetes_has_empty_dir(const struct sim_pod *node)
{
    const struct kube_pod *pod = kube_pod_of_node(node);
    return pod != NULL && !pod->controller->spec.has_claim;
}

void sim_kubernetes_disown_empty_dir(struct sim_pod *node)
{
    const struct kube_pod *pod = kube_pod_of_node(node);
    node->is_volume_disowned |= sim_kubernetes_has_empty_dir(node) && pod->is_deleted &&
                                pod->controller->spec.kind == SIM_STATEFULSET &&
                                pod->member->node == node;
}

bool sim_kubernetes_is_scaled_in(const struct sim_pod *node)
{
    if (node->world->kubernetes == NULL || !sim_pod_stays_down(node)) {
        return false;
    }
    const struct sim_controller *controller = node->world->kubernetes->controllers;
    for (; controller != NULL; controller = controller->next) {
        for (size_t ordinal = controller->spec.replicas; ordinal < controller->member_count;
             ordinal += 1) {
            if (controller->members[ordinal]->node == node) {
                return controller->spec.has_claim;
            }
        }
    }
    return false;
}

bool sim_machine_has_volume_of(const struct sim_machine *machine, const struct sim_pod *node)
{
    const struct sim_controller *controller = machine->kube->controllers;
    for (; controller != NULL; controller = controller->next) {
        for (size_t ordinal = 0; ordinal < controller->member_count; ordinal += 1) {
            if (controller->members[ordinal]->node == node) {
                return controller->members[ordinal]->machine == machine;
            }
        }
    }
    return false;
}

static bool loses_claim_on_scale_down(const struct kube_pod *pod)
{
    const struct sim_controller_spec *spec = &pod->controller->spec;
    return spec->is_claim_deleted_when_scaled && pod->member->ordinal >= spec->replicas;
}

void kube_unmount_volume(struct kube_pod *pod)
{
    const struct sim_controller_spec *spec = &pod->controller->spec;
    struct sim_pod *node = pod->node, *heir = pod->member->node;
    if (node->is_gone) {
        return;
    }
    sim_pod_leave_address(node);
    if (node != heir) {
        /* When the pod has already been replaced (in a Deployment, or by a second pod with the same identity), the
         * newer pod inherits the PersistentVolumeClaim, unless it has already started without it. */
        bool is_awaited =
            spec->kind == SIM_STATEFULSET && spec->has_claim && heir->life == 0 && !heir->is_gone;
        sim_pod_retire(node, is_awaited ? heir : NULL);
    } else if (!spec->has_claim || loses_claim_on_scale_down(pod)) {
        sim_pod_lose_volume(node);
        pod->member->machine = NULL;
    }
}

void kube_claims_sync(struct sim_controller *controller)
{
    for (size_t ordinal = 0; ordinal < controller->member_count; ordinal += 1) {
        struct kube_ordinal_slot *member = controller->members[ordinal];
        if (member->machine == NULL || member->machine->fault != SIM_MACHINE_DESTROYED ||
            (member->pod != NULL && member->pod->machine != NULL)) {
            continue;
        }
        if (sim_pod_is_idle(member->node) && !member->node->is_gone) {
            sim_pod_lose_volume(member->node);
        }
        member->machine = NULL;
        controller->kube->has_changed = true;
    }
}
