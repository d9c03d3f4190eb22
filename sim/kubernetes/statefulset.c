/* The StatefulSet controller. Its rules are those of
 * https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/, whose sections are named here. */
#include "sim/kubernetes/kubernetes_internal.h"

static struct kube_pod *pod_at(const struct sim_controller *set, size_t ordinal)
{
    return ordinal < set->member_count ? set->members[ordinal]->pod : NULL;
}

/* Kubernetes docs, "Partitioned rolling updates": a pod below the partition keeps its revision, even when it is deleted
 * and recreated. If updateStrategy has no rollingUpdate block, the number of pods that still have the current revision
 * serves as the partition. */
static struct kube_revision *revision_for_ordinal(const struct sim_controller *set, size_t ordinal)
{
    size_t boundary = set->spec.has_rolling_update ? set->spec.partition : set->current_count;
    return set->spec.is_rolling && ordinal < boundary ? set->current : set->update;
}

static bool uses_ordered_ready(const struct sim_controller *set)
{
    return !set->spec.is_parallel && !set->kube->is_over;
}

/* Kubernetes docs, "Deployment and Scaling Guarantees": creates pods from ordinal 0 up. Returns false if the controller
 * must wait for a pod before it does anything else. */
static bool create_missing_pods(struct sim_controller *set)
{
    for (size_t ordinal = 0; ordinal < set->spec.replicas; ordinal += 1) {
        if (pod_at(set, ordinal) == NULL &&
            kube_create_pod(set, ordinal, revision_for_ordinal(set, ordinal)) == NULL) {
            return false;
        }
        if (uses_ordered_ready(set) && !kube_pod_is_available(pod_at(set, ordinal))) {
            return false;
        }
    }
    return true;
}

static bool has_unavailable_lower_pod(const struct sim_controller *set, size_t ordinal)
{
    size_t below = 0;
    while (below < ordinal &&
           (pod_at(set, below) == NULL || kube_pod_is_available(pod_at(set, below)))) {
        below += 1;
    }
    return below < ordinal;
}

/* Scales down from the highest ordinal, deleting each pod once the next higher one is gone. As in Kubernetes, an
 * unhealthy pod is deleted only if no lower pod is unhealthy. Returns false if the controller must wait for a pod
 * before it does anything else. */
static bool delete_surplus_pods(struct sim_controller *set)
{
    for (size_t ordinal = set->member_count; ordinal-- > set->spec.replicas;) {
        struct kube_pod *pod = pod_at(set, ordinal);
        if (pod == NULL) {
            continue;
        }
        if (!uses_ordered_ready(set) || kube_pod_is_available(pod) ||
            !has_unavailable_lower_pod(set, ordinal)) {
            kube_delete_pod(pod, "scaled down");
        }
        if (uses_ordered_ready(set)) {
            return false;
        }
    }
    return true;
}

static bool is_outdated(const struct sim_controller *set, const struct kube_pod *pod)
{
    return pod->revision != set->update && !pod->is_deleted;
}

/* Kubernetes docs, "Rolling Updates": replaces the outdated pod with the highest ordinal once all higher pods are
 * available. Lower pods are not checked; they can be unavailable here only with podManagementPolicy Parallel. */
static void update_next_pod(struct sim_controller *set)
{
    for (size_t ordinal = set->spec.replicas; ordinal-- > set->spec.partition;) {
        struct kube_pod *pod = pod_at(set, ordinal);
        if (is_outdated(set, pod)) {
            kube_delete_pod(pod, "rolling update");
        }
        if (!kube_pod_is_available(pod)) {
            return;
        }
    }
}

/* Kubernetes docs, "Maximum unavailable Pods": every unavailable pod counts against maxUnavailable, even one that the
 * update would repair. Contrary to the docs, the real controller rounds a percentage down, to no less than 1. */
static void update_up_to_max_unavailable(struct sim_controller *set)
{
    int64_t allowed = kube_pod_count_round_down(set->spec.max_unavailable, set->spec.replicas);
    allowed += allowed == 0;
    for (size_t ordinal = 0; ordinal < set->spec.replicas; ordinal += 1) {
        allowed -= !kube_pod_is_available(pod_at(set, ordinal));
    }
    for (size_t ordinal = set->spec.replicas; ordinal-- > set->spec.partition && allowed > 0;) {
        if (is_outdated(set, pod_at(set, ordinal))) {
            kube_delete_pod(pod_at(set, ordinal), "rolling update");
            allowed -= 1;
        }
    }
}

bool kube_statefulset_is_updated(const struct sim_controller *set)
{
    size_t ordinal = set->spec.partition;
    while (ordinal < set->spec.replicas && pod_at(set, ordinal) != NULL &&
           pod_at(set, ordinal)->revision == set->update) {
        ordinal += 1;
    }
    return !set->spec.is_rolling || ordinal >= set->spec.replicas;
}

/* A rolling update ends when all pods are updated and ready, whatever minReadySeconds says. With OnDelete the
 * current revision never advances. */
static void update_status(struct sim_controller *set)
{
    struct sim_controller_status status = sim_controller_status(set);
    uint32_t replicas = set->spec.replicas;
    if (set->spec.is_rolling && status.replicas + status.terminating_count == replicas &&
        status.updated_count == replicas && status.ready_count == replicas) {
        set->current = set->update;
    }
    set->current_count = 0;
    for (const struct kube_pod *pod = NULL; (pod = kube_next_pod(set, pod)) != NULL;) {
        set->current_count += pod->revision == set->current && !pod->is_deleted;
    }
}

void kube_statefulset_sync(struct sim_controller *set)
{
    update_status(set);
    if (create_missing_pods(set) && delete_surplus_pods(set) && set->spec.is_rolling &&
        !set->kube->is_over) {
        if (set->kube->has_max_unavailable_gate) {
            update_up_to_max_unavailable(set);
        } else {
            update_next_pod(set);
        }
    }
}
