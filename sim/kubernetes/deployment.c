/* The Deployment controller and its ReplicaSets. The Deployment decides how many pods each revision is to have, by
 * the rules of https://kubernetes.io/docs/concepts/workloads/controllers/deployment/; the ReplicaSets create and
 * delete them. Pods that are terminating are not counted, so more processes may run than replicas and surge
 * together. */
#include <stdlib.h>

#include "sim/base/memory.h"
#include "sim/kubernetes/kubernetes_internal.h"

struct revision_pod_counts {
    uint32_t active_count, available_count;
};

static struct revision_pod_counts count_pods(const struct sim_controller *deployment,
                                             const struct kube_revision *revision)
{
    struct revision_pod_counts tally = {0, 0};
    for (const struct kube_pod *pod = NULL; (pod = kube_next_pod(deployment, pod)) != NULL;) {
        if (pod->revision == revision) {
            tally.active_count += !pod->is_deleted;
            tally.available_count += kube_pod_is_available(pod);
        }
    }
    return tally;
}

/* ---- ReplicaSets ------------------------------------------------------------------------------ */

/* Returns whether a scale-down takes the younger pod first. Pending pods go first, then those that are not ready, those
 * on crowded Nodes, those that became ready last, those with most restarts, and the youngest. */
static bool scales_down_before(const struct kube_pod *younger, const struct kube_pod *older)
{
    int younger_stage = (younger->machine != NULL) + younger->has_run + younger->is_ready;
    int older_stage = (older->machine != NULL) + older->has_run + older->is_ready;
    if (younger_stage != older_stage || younger->machine == NULL || older->machine == NULL) {
        return younger_stage <= older_stage;
    }
    if (younger->machine->colocated_count != older->machine->colocated_count) {
        return younger->machine->colocated_count > older->machine->colocated_count;
    }
    if (younger->is_ready && younger->ready_since_ns != older->ready_since_ns) {
        return younger->ready_since_ns > older->ready_since_ns;
    }
    return younger->restart_count >= older->restart_count;
}

static struct kube_pod *pick_pod_to_scale_down(const struct sim_controller *deployment,
                                               const struct kube_revision *revision)
{
    struct kube_pod *picked = NULL;
    kube_count_pods_per_machine(deployment, false);
    for (struct kube_pod *pod = NULL; (pod = kube_next_pod(deployment, pod)) != NULL;) {
        if (pod->revision == revision && !pod->is_deleted &&
            (picked == NULL || scales_down_before(pod, picked))) {
            picked = pod;
        }
    }
    RP_ASSERT(picked != NULL);
    return picked;
}

static void sync_replica_set(struct sim_controller *deployment, struct kube_revision *revision)
{
    uint32_t count = count_pods(deployment, revision).active_count;
    while (count < revision->desired_count && kube_create_pod(deployment, 0, revision) != NULL) {
        count += 1;
    }
    for (; count > revision->desired_count; count -= 1) {
        kube_delete_pod(pick_pod_to_scale_down(deployment, revision),
                        revision == deployment->update ? "scaled down" : "rollout");
    }
}

/* Returns replicas plus maxSurge. A percentage is rounded up. */
static uint32_t replicas_plus_surge(const struct sim_controller_spec *spec)
{
    return spec->replicas + kube_pod_count_round_up(spec->max_surge, spec->replicas);
}

static void resize_replica_set(struct sim_controller *deployment, struct kube_revision *revision,
                               int64_t count)
{
    RP_ASSERT(count >= 0);
    if (revision->desired_count != count) {
        revision->desired_count = (uint32_t)count;
        revision->total_max = replicas_plus_surge(&deployment->spec);
        deployment->kube->has_changed = true;
        sync_replica_set(deployment, revision);
    }
}

void kube_deployment_adopt_pod(struct sim_controller *deployment)
{
    deployment->update->desired_count += 1;
    deployment->update->total_max = replicas_plus_surge(&deployment->spec);
}

/* ---- Strategies ------------------------------------------------------------------------------- */

static int64_t min_int64(int64_t left, int64_t right)
{
    return left < right ? left : right;
}

static int64_t total_desired_pods(const struct sim_controller *deployment)
{
    int64_t total = 0;
    for (const struct kube_revision *each = deployment->revisions; each != NULL;
         each = each->next) {
        total += each->desired_count;
    }
    return total;
}

/* Lists the revisions that are to have pods, largest first. Ties go to the newer one when growing, else to the older.
 * The caller frees the list. */
static struct kube_revision **list_active_revisions(struct sim_controller *deployment,
                                                    bool is_growing, size_t *count_out)
{
    struct kube_revision **active = NULL;
    size_t count = 0, capacity = 0;
    for (struct kube_revision *each = deployment->revisions; each != NULL; each = each->next) {
        if (each->desired_count == 0) {
            continue;
        }
        (void)SIM_APPEND_IN(sim_libc_alloc(), active, count, capacity);
        size_t place = count - 1;
        for (; place > 0 && active[place - 1]->desired_count < each->desired_count + is_growing;
             place -= 1) {
            active[place] = active[place - 1];
        }
        active[place] = each;
    }
    *count_out = count;
    return active;
}

/* Returns the revision's share of a change of the total, rounded to the nearest pod. It never goes beyond `rest`. */
static int64_t proportional_scaling_share(const struct kube_revision *revision, int64_t total,
                                          int64_t rest)
{
    int64_t count = revision->desired_count, former = revision->total_max;
    int64_t share = (2 * count * total + former) / (2 * former) - count;
    if (rest == 0) {
        return 0;
    }
    return rest > 0 ? min_int64(share, rest) : -min_int64(-share, -rest);
}

/* "Proportional scaling": a change of replicas is applied before a rollout, even one that the same patch starts. */
static void scale_proportionally(struct sim_controller *deployment)
{
    const struct sim_controller_spec *spec = &deployment->spec;
    int64_t total = spec->replicas == 0 ? 0 : replicas_plus_surge(spec);
    int64_t rest = total - total_desired_pods(deployment), first_share = 0;
    size_t count = 0;
    struct kube_revision **active = list_active_revisions(deployment, rest > 0, &count);
    if (count == 1) {
        resize_replica_set(deployment, active[0], spec->replicas);
    } else if (count > 1 && spec->is_rolling) {
        for (size_t place = 0; place < count; place += 1) {
            int64_t share = proportional_scaling_share(active[place], total, rest);
            rest -= share;
            active[place]->total_max = replicas_plus_surge(spec);
            if (place == 0) {
                first_share = share;
            } else {
                resize_replica_set(deployment, active[place], active[place]->desired_count + share);
            }
        }
        int64_t largest = active[0]->desired_count + first_share + rest;
        resize_replica_set(deployment, active[0], largest > 0 ? largest : 0);
    }
    free((void *)active);
}

/* Takes up to `count` pods from the older revisions, the oldest first. */
static void scale_down_old_revisions(struct sim_controller *deployment, int64_t count,
                                     bool spares_available)
{
    for (struct kube_revision *old = deployment->revisions; old != NULL && count > 0;
         old = old->next) {
        if (old != deployment->update && old->desired_count > 0) {
            int64_t spared = spares_available ? count_pods(deployment, old).available_count : 0;
            int64_t taken = min_int64(count, old->desired_count - spared);
            resize_replica_set(deployment, old, old->desired_count - taken);
            count -= taken;
        }
    }
}

/* Advances a rolling update. maxUnavailable is rounded down; if it and maxSurge are 0, one pod may be unavailable. */
static void sync_rolling_update(struct sim_controller *deployment)
{
    const struct sim_controller_spec *spec = &deployment->spec;
    struct kube_revision *update = deployment->update;
    int64_t replicas = spec->replicas;
    int64_t surge = replicas_plus_surge(spec) - replicas;
    int64_t unavailable = kube_pod_count_round_down(spec->max_unavailable, spec->replicas);
    int64_t available_min =
        replicas - min_int64(replicas, unavailable + (surge + unavailable == 0));
    int64_t room = replicas + surge - total_desired_pods(deployment);
    resize_replica_set(deployment, update,
                       min_int64(replicas, update->desired_count + (room > 0 ? room : 0)));

    int64_t starting = update->desired_count - count_pods(deployment, update).available_count;
    int64_t spare = total_desired_pods(deployment) - available_min - starting;
    if (spare > 0) {
        scale_down_old_revisions(deployment, spare, true);
        scale_down_old_revisions(
            deployment, sim_controller_status(deployment).available_count - available_min, false);
    }
}

/* "Recreate Deployment": no new pod before all old ones are gone. */
static void sync_recreate_strategy(struct sim_controller *deployment)
{
    scale_down_old_revisions(deployment, total_desired_pods(deployment), false);
    const struct kube_pod *pod = kube_next_pod(deployment, NULL);
    while (pod != NULL && pod->revision == deployment->update) {
        pod = kube_next_pod(deployment, pod);
    }
    if (pod == NULL) {
        resize_replica_set(deployment, deployment->update, deployment->spec.replicas);
    }
}

/* "Progressing Deployment": there are more new pods or fewer old ones, or more pods are ready or available. */
static void record_rollout_progress(struct sim_controller *deployment)
{
    const struct sim_controller_status now = sim_controller_status(deployment);
    const struct sim_controller_status *last = &deployment->last_status;
    if (now.updated_count > last->updated_count ||
        now.replicas - now.updated_count < last->replicas - last->updated_count ||
        now.ready_count > last->ready_count || now.available_count > last->available_count) {
        deployment->progressed_ns = kube_now(deployment->kube);
    }
    deployment->last_status = now;
    uint32_t replicas = deployment->spec.replicas;
    if (now.replicas == replicas && now.updated_count == replicas &&
        now.available_count == replicas) {
        deployment->is_progressing = false;
    }
    (void)sim_controller_missed_deadline(
        deployment); /* schedules a sync at the progress deadline */
}

void kube_deployment_sync(struct sim_controller *deployment)
{
    for (struct kube_revision *each = deployment->revisions; each != NULL; each = each->next) {
        if (each->desired_count > 0) {
            sync_replica_set(deployment, each);
        }
    }
    if (deployment->last_replicas != deployment->spec.replicas) {
        deployment->last_replicas = deployment->spec.replicas;
        scale_proportionally(deployment);
    }
    if (!deployment->spec.is_rolling) {
        sync_recreate_strategy(deployment);
    } else if (!deployment->kube->is_over) {
        sync_rolling_update(deployment);
    }
    record_rollout_progress(deployment);
}
