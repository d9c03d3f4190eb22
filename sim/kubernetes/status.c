/* Read-only views of controllers and pods, as kubectl would show them. */
#include "sim/kubernetes/kubernetes_internal.h"

/* ---- Pods ------------------------------------------------------------------------------------- */

static const char *pod_status_text(const struct kube_pod *pod)
{
    if (pod->is_deleted) {
        return "Terminating";
    }
    if (pod->machine == NULL) {
        return "Pending";
    }
    if (pod->machine->is_not_ready) {
        return "Unknown";
    }
    if (pod->is_running) {
        return "Running";
    }
    return pod->is_backing_off ? "CrashLoopBackOff" : "ContainerCreating";
}

struct sim_pod *sim_kube_node_by_pod_name(const struct sim_world *world, struct rp_view pod_name)
{
    const struct kube_pod *pod = world->kubernetes == NULL ? NULL : world->kubernetes->pods;
    while (pod != NULL && (pod->is_unlisted || !rp_view_equal(rp_view_text(pod->name), pod_name))) {
        pod = pod->next;
    }
    return pod == NULL ? NULL : pod->node;
}

const struct sim_pod *sim_kube_last_replacement_node(const struct sim_pod *node)
{
    while (node->successor != NULL) {
        node = node->successor;
    }
    return node;
}

bool sim_kube_node_has_controller(const struct sim_pod *node)
{
    const struct sim_kubernetes *kube = node->world->kubernetes;
    const struct sim_controller *each = kube != NULL ? kube->controllers : NULL;
    for (; each != NULL; each = each->next) {
        for (size_t ordinal = 0; ordinal < each->member_count; ordinal += 1) {
            if (each->members[ordinal]->node == node) {
                return true;
            }
        }
    }
    return node->keeper != NULL || sim_kube_last_replacement_node(node)->keeper != NULL;
}

bool sim_kube_pod_status(struct sim_pod *node, struct sim_kube_pod_status *status_out)
{
    const struct kube_pod *pod = kube_pod_of_node(node);
    if (pod == NULL) {
        return false;
    }
    *status_out = (struct sim_kube_pod_status){
        .name = pod->name,
        .state = pod_status_text(pod),
        .machine = pod->machine,
        .is_ready = pod->is_ready,
        .restart_count = pod->restart_count,
    };
    return true;
}

/* ---- Controllers ------------------------------------------------------------------------------ */

/* A Deployment does not wait for a terminating pod on an unreachable Node. A StatefulSet does, to reuse the pod's
 * name. */
static bool blocks_rollout(const struct kube_pod *pod)
{
    bool is_stranded = pod->is_deleted && pod->machine != NULL && pod->machine->is_not_ready;
    return !kube_pod_is_available(pod) &&
           !(is_stranded && pod->controller->spec.kind == SIM_DEPLOYMENT);
}

bool sim_controller_is_rolled_out(const struct sim_controller *controller)
{
    uint32_t count = 0, updated_count = 0;
    for (const struct kube_pod *pod = NULL; (pod = kube_next_pod(controller, pod)) != NULL;) {
        if (blocks_rollout(pod)) {
            return false;
        }
        count += !pod->is_deleted;
        updated_count += !pod->is_deleted && pod->revision == controller->update;
    }
    return count == controller->spec.replicas &&
           (controller->spec.kind == SIM_STATEFULSET ? kube_statefulset_is_updated(controller)
                                                     : updated_count == count);
}

bool sim_controller_missed_deadline(const struct sim_controller *controller)
{
    return controller->spec.kind == SIM_DEPLOYMENT && controller->is_progressing &&
           kube_is_due_or_schedule_sync(
               controller->kube, controller->progressed_ns + controller->spec.progress_deadline_ns);
}

struct sim_controller_status sim_controller_status(const struct sim_controller *controller)
{
    struct sim_controller_status status = {0};
    for (const struct kube_pod *pod = NULL; (pod = kube_next_pod(controller, pod)) != NULL;) {
        status.terminating_count += pod->is_deleted;
        status.replicas += !pod->is_deleted;
        status.ready_count += !pod->is_deleted && pod->is_ready;
        status.available_count += kube_pod_is_available(pod);
        status.updated_count += !pod->is_deleted && pod->revision == controller->update;
    }
    status.disruptions_allowed = kube_disruptions_allowed(controller);
    return status;
}

static const char *pod_wait_reason(const struct kube_pod *pod)
{
    if (pod->machine == NULL) {
        return ", because no Node has room for it";
    }
    if (pod->machine->fault != SIM_MACHINE_SOUND) {
        return " on an unreachable Node";
    }
    if (pod->is_deleted) {
        return "";
    }
    if (pod->is_running) {
        return pod->is_ready ? ", and ready for less than minReadySeconds" : ", but not ready";
    }
    return pod->start_at_ns == RP_TIME_NEVER ? ", because another pod is using its volume" : "";
}

struct sim_pod *sim_controller_explain_wait(const struct sim_controller *controller, json_t *fields)
{
    struct sim_controller_status status = sim_controller_status(controller);
    const struct kube_pod *pod = kube_next_pod(controller, NULL);
    while (pod != NULL && !blocks_rollout(pod)) {
        pod = kube_next_pod(controller, pod);
    }
    sim_failure_add_missing(fields, "of %u replicas, %u are updated and %u available",
                            controller->spec.replicas, status.updated_count,
                            status.available_count);
    if (controller->is_out_of_nodes) {
        sim_failure_add_missing(fields, "the run has reached its node limit");
    } else if (pod != NULL) {
        sim_failure_set(fields, "blocking_pod", pod->name);
        sim_failure_add_missing(fields, "pod %s (%u restarts) is %s%s", pod->name,
                                pod->restart_count, pod_status_text(pod), pod_wait_reason(pod));
    }
    return pod != NULL ? pod->node : NULL;
}

size_t sim_controller_nodes(const struct sim_controller *controller, struct sim_pod **nodes_out,
                            size_t max)
{
    size_t count = 0;
    if (controller->spec.kind == SIM_STATEFULSET) {
        for (; count < controller->member_count && count < max; count += 1) {
            const struct kube_pod *pod = controller->members[count]->pod;
            nodes_out[count] = pod != NULL ? pod->node : NULL;
        }
        return count;
    }
    for (const struct kube_pod *pod = NULL;
         count < max && (pod = kube_next_pod(controller, pod)) != NULL;) {
        nodes_out[count++] = pod->node;
    }
    return count;
}

const struct sim_kube_event *sim_controller_events(const struct sim_controller *controller,
                                                   size_t *count_out)
{
    *count_out = controller->event_count;
    return controller->events;
}
