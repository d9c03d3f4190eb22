/* The headless Service by which nodes find their seeds. It lists the pods that are ready, or with
 * publishNotReadyAddresses all that have an address
 * (https://kubernetes.io/docs/concepts/services-networking/dns-pod-service/). Changes reach DNS after a delay, in order.
 *
 * Queries arrive through an ordinary Service, which lists the pods that are ready and not terminating, without delay. If
 * there are none, kube-proxy uses the terminating pods that are still ready (pkg/proxy/topology.go). Here such a pod
 * answers only until SIGTERM. */
#include <stdio.h>

#include "sim/kubernetes/kubernetes_internal.h"
#include "sim/truth/service.h"

struct kube_endpoint_change {
    struct kube_endpoint_change *next;
    rp_time_ns due_ns;
    struct sim_pod *node;
    char host[SIM_ADDRESS_BYTES_MAX]; /* "" if the pod is no longer an endpoint */
};

static void queue_dns_change(struct sim_controller *controller, struct sim_pod *node,
                             const char *host)
{
    struct sim_kubernetes *kube = controller->kube;
    struct kube_endpoint_change *change = sim_world_hold(kube->world, sizeof *change);
    change->due_ns = kube_now(kube) + sim_rng_range(&kube->rng, controller->spec.dns_delay_ns);
    change->node = node;
    (void)snprintf(change->host, sizeof change->host, "%s", host);
    if (controller->first_change == NULL) {
        controller->first_change = change;
    } else {
        controller->last_change->next = change;
    }
    controller->last_change = change;
}

void kube_endpoint_adopt_running_pod(struct kube_pod *pod)
{
    pod->published = pod->node;
    memcpy(pod->published_host, pod->node->host, sizeof pod->published_host);
}

static bool is_endpoint(const struct kube_pod *pod)
{
    if (pod->is_unlisted) {
        return false;
    }
    return pod->controller->spec.publishes_not_ready ? pod->has_run
                                                     : pod->is_ready && !pod->is_deleted;
}

void kube_endpoint_sync(struct kube_pod *pod)
{
    bool is_wanted = is_endpoint(pod);
    if (pod->is_deleted) {
        sim_pod_begin_draining(pod->node);
    }
    const bool is_in_pre_stop =
        pod->is_deleted && pod->is_ready && !pod->is_unlisted && pod->node->state == SIM_POD_UP;
    if (pod->node->is_in_pre_stop != is_in_pre_stop) {
        pod->node->is_in_pre_stop = is_in_pre_stop;
        sim_service_changed(pod->kube->world);
    }
    if (!is_in_pre_stop) {
        sim_pod_set_in_service(pod->node, pod->is_ready && !pod->is_deleted);
    }
    if (pod->published != NULL && (!is_wanted || pod->published != pod->node ||
                                   strcmp(pod->published_host, pod->node->host) != 0)) {
        queue_dns_change(pod->controller, pod->published, "");
        pod->published = NULL;
    }
    if (is_wanted && pod->published == NULL) {
        queue_dns_change(pod->controller, pod->node, pod->node->host);
        kube_endpoint_adopt_running_pod(pod);
    }
}

void kube_terminating_endpoints_sync(struct sim_kubernetes *kube)
{
    for (struct kube_pod *pod = kube->pods; pod != NULL; pod = pod->next) {
        if (pod->node->is_in_pre_stop) {
            sim_pod_set_in_service(pod->node, sim_service_queries_fall_back_to(pod->node));
        }
    }
}

/* Applies the DNS changes that are due. A running node that Kubernetes no longer controls updates DNS itself. */
void kube_dns_sync(struct sim_controller *controller)
{
    struct sim_kubernetes *kube = controller->kube;
    while (
        controller->first_change != NULL &&
        (kube->is_over || kube_is_due_or_schedule_sync(kube, controller->first_change->due_ns))) {
        struct kube_endpoint_change *change = controller->first_change;
        controller->first_change = change->next;
        if (change->node->keeper != NULL) {
            sim_pod_publish(change->node, change->host);
        } else if (!sim_pod_is_up(change->node)) {
            sim_pod_publish(change->node, kube->is_over ? "" : change->host);
        }
        sim_world_let_go(kube->world, change);
    }
}
