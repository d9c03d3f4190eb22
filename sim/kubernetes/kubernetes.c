/* The control loop, and the helpers that all its parts use. */
#include <stdio.h>

#include "sim/base/memory.h"
#include "sim/kubernetes/kubernetes_internal.h"

rp_time_ns kube_now(const struct sim_kubernetes *kube)
{
    return sim_world_true_now(kube->world);
}

void kube_record_event(struct kube_pod *pod, const char *reason, const char *message)
{
    struct sim_controller *controller = pod->controller;
    struct sim_kubernetes *kube = controller->kube;
    *SIM_APPEND_IN(&kube->world->held.alloc, controller->events, controller->event_count,
                   controller->event_max) = (struct sim_kube_event){
        .at_ns = sim_world_now(kube->world),
        .reason = reason,
        .pod_name = pod->name,
        .message = message,
        .node = pod->node,
    };
    char text[3 * SIM_KUBE_NAME_BYTES];
    (void)snprintf(text, sizeof text, "%s %s%s%s", reason, pod->name,
                   message[0] == '\0' ? "" : ": ", message);
    sim_pod_mark(pod->node, "kubernetes", rp_view_text(text));
    kube->has_changed = true;
}

/* ---- The loop --------------------------------------------------------------------------------- */

static void on_sync_due(void *context, uint64_t argument)
{
    (void)argument;
    kube_sync(context);
}

static void schedule_next_sync(struct sim_kubernetes *kube)
{
    sim_world_cancel(kube->world, kube->sync_event);
    if (kube->sync_at_ns != RP_TIME_NEVER) {
        kube->sync_event = sim_event_queue_add(kube->world->queue, kube->sync_at_ns, SIM_EVENT_POD,
                                               on_sync_due, kube, 0);
    }
}

bool kube_is_due_or_schedule_sync(struct sim_kubernetes *kube, rp_time_ns at_ns)
{
    if (at_ns <= kube_now(kube)) {
        return true;
    }
    if (kube->is_syncing && at_ns < kube->sync_at_ns) {
        kube->sync_at_ns = at_ns;
    }
    return false;
}

/* This callback runs within the node's start or stop, so it only schedules a sync and must not change the node. */
static void on_process_started_or_stopped(void *context)
{
    struct sim_kubernetes *kube = context;
    kube->has_changed = true;
    if (!kube->is_syncing) {
        kube->sync_at_ns = kube_now(kube);
        schedule_next_sync(kube);
    }
}

static void sync_pods(struct sim_kubernetes *kube)
{
    for (struct kube_pod **link = &kube->pods; *link != NULL;) {
        struct kube_pod *pod = *link;
        kube_placement_sync(pod);
        bool goes_on = kube_kubelet_sync(pod);
        kube_endpoint_sync(pod);
        if (goes_on) {
            link = &pod->next;
        } else {
            *link = pod->next; /* the pod is not freed: events point to its name */
        }
    }
    kube_terminating_endpoints_sync(kube);
}

static void sync_controller(struct sim_controller *controller)
{
    kube_claims_sync(controller);
    if (controller->spec.kind == SIM_STATEFULSET) {
        kube_statefulset_sync(controller);
    } else {
        kube_deployment_sync(controller);
    }
    kube_dns_sync(controller);
}

/* Kubelets run before the controllers, so that the controllers act on the current state. */
void kube_sync(struct sim_kubernetes *kube)
{
    RP_ASSERT(!kube->is_syncing);
    kube->is_syncing = true;
    do {
        kube->has_changed = false;
        kube->sync_at_ns = RP_TIME_NEVER;
        for (struct sim_machine *each = kube->machines; each != NULL; each = each->next) {
            kube_machine_sync(each);
        }
        sync_pods(kube);
        for (struct sim_controller *each = kube->controllers; each != NULL; each = each->next) {
            sync_controller(each);
        }
        for (struct sim_machine *each = kube->machines; each != NULL; each = each->next) {
            kube_drain_sync(each);
        }
    } while (kube->has_changed);
    kube->is_syncing = false;
    schedule_next_sync(kube);
}

/* ---- Creating and ending --------------------------------------------------------------------- */

struct sim_kubernetes *sim_kubernetes_get_or_create(struct sim_world *world)
{
    if (world->kubernetes == NULL) {
        struct sim_kubernetes *kube = sim_world_hold(world, sizeof *kube);
        kube->world = world;
        kube->keeper = (struct sim_pod_keeper){kube, on_process_started_or_stopped};
        sim_rng_init(&kube->rng, world->spec.seed, "kubernetes",
                     rp_view_text(world->spec.cluster.name), 0);
        world->kubernetes = kube;
    }
    return world->kubernetes;
}

void sim_kubernetes_end(struct sim_world *world)
{
    if (world->kubernetes != NULL) {
        world->kubernetes->is_over = true;
        kube_sync(world->kubernetes);
    }
}
