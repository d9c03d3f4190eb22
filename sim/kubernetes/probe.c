/* Start-up, readiness and liveness probes (https://kubernetes.io/docs/concepts/workloads/pods/probes/).
 * They ask what the control port of a real node answers. A kubelet probes on a timer that is independent of the container,
 * and asks more often while a pod is not ready; these probes are timed from the container's start. */
#include "sim/kubernetes/kubernetes_internal.h"

struct sim_probe_spec sim_probe_defaults(void)
{
    return (struct sim_probe_spec){
        .is_set = true,
        .test = SIM_PROBE_CAUGHT_UP,
        .period_ns = 10 * RP_NS_PER_S,
        .timeout_ns = RP_NS_PER_S,
        .success_threshold = 1,
        .failure_threshold = 3,
    };
}

static const struct sim_probe_spec *pod_probe_spec(const struct kube_pod *pod,
                                                   enum sim_probe_kind kind)
{
    return &pod->revision->template.probes[kind];
}

/* Without an initial delay the first probe comes after a period, so that a container has failureThreshold times
 * periodSeconds to start, as the documentation promises. */
static void schedule_first_probe(struct kube_pod *pod, enum sim_probe_kind kind)
{
    const struct sim_probe_spec *spec = pod_probe_spec(pod, kind);
    rp_time_ns delay_ns = spec->initial_delay_ns != 0 ? spec->initial_delay_ns : spec->period_ns;
    if (spec->is_set) {
        pod->probes[kind].due_ns = kube_now(pod->kube) + delay_ns;
    }
}

/* The readiness and liveness probes wait until the start-up probe has succeeded. */
static void finish_startup_probing(struct kube_pod *pod)
{
    pod->probes[SIM_PROBE_STARTUP].due_ns = RP_TIME_NEVER;
    pod->passes_readiness = !pod_probe_spec(pod, SIM_PROBE_READINESS)->is_set;
    schedule_first_probe(pod, SIM_PROBE_READINESS);
    schedule_first_probe(pod, SIM_PROBE_LIVENESS);
}

void kube_probes_begin(struct kube_pod *pod, bool has_started)
{
    for (int kind = 0; kind < SIM_PROBE_COUNT; kind += 1) {
        pod->probes[kind] = (struct kube_probe){.due_ns = RP_TIME_NEVER};
    }
    if (has_started || !pod_probe_spec(pod, SIM_PROBE_STARTUP)->is_set) {
        finish_startup_probing(pod);
    } else {
        schedule_first_probe(pod, SIM_PROBE_STARTUP);
    }
}

static void record_probe_success(struct kube_pod *pod, enum sim_probe_kind kind)
{
    struct kube_probe *probe = &pod->probes[kind];
    probe->failure_count = 0;
    probe->success_count += 1;
    if (kind == SIM_PROBE_STARTUP) {
        finish_startup_probing(pod);
    } else if (kind == SIM_PROBE_READINESS &&
               probe->success_count >= pod_probe_spec(pod, kind)->success_threshold) {
        pod->passes_readiness = true;
    }
}

/* The leader cannot reach a pod by a name that DNS publishes only once the pod is ready. */
static void warn_if_unready_for_lack_of_dns(const struct kube_pod *pod)
{
    struct sim_world *world = pod->kube->world;
    const struct kube_probe *probe = &pod->probes[SIM_PROBE_READINESS];
    const rp_time_ns failing_ns =
        probe->failure_count * pod_probe_spec(pod, SIM_PROBE_READINESS)->period_ns;
    if (world->spec.cluster.advertises_names && pod->published == NULL && !pod->is_deleted &&
        !pod->controller->spec.publishes_not_ready && failing_ns >= 60 * RP_NS_PER_S) {
        sim_world_warn(
            world,
            "A pod stays unready because DNS does not resolve the name that it advertises: the "
            "headless Service lists only ready pods. Set publishNotReadyAddresses = true.");
    }
}

static void record_probe_failure(struct kube_pod *pod, enum sim_probe_kind kind)
{
    static const char *const FAILED[SIM_PROBE_COUNT] = {
        [SIM_PROBE_STARTUP] = "startup probe failed",
        [SIM_PROBE_READINESS] = "readiness probe failed",
        [SIM_PROBE_LIVENESS] = "liveness probe failed",
    };
    struct kube_probe *probe = &pod->probes[kind];
    probe->success_count = 0;
    probe->failure_count += 1;
    kube_record_event(pod, "Unhealthy", FAILED[kind]);
    if (probe->failure_count < pod_probe_spec(pod, kind)->failure_threshold) {
        return;
    }
    if (kind == SIM_PROBE_READINESS) {
        pod->passes_readiness = false;
        warn_if_unready_for_lack_of_dns(pod);
    } else {
        kube_stop_container(pod, pod->revision->template.grace_ns, FAILED[kind]);
    }
}

static bool node_passes_probe(struct sim_pod *node, enum sim_probe_test test)
{
    if (test == SIM_PROBE_CAUGHT_UP && sim_pod_release(node) != RP_RELEASE_CURRENT) {
        sim_world_warn(sim_pod_world(node),
                       "The simulated probes wait for catch-up, but Arc's probes do not. To "
                       "simulate Arc, set path = \"/ready\" in place of the default, /readyz.");
    }
    switch (test) {
    case SIM_PROBE_SERVES: return sim_pod_state(node) == SIM_POD_UP;
    case SIM_PROBE_CAUGHT_UP: return sim_pod_is_ready(node);
    case SIM_PROBE_IS_PRIMARY:
        return sim_pod_ingest_rules(node)->has_ready_write &&
               sim_world_primary_writer(sim_pod_world(node)) == node;
    case SIM_PROBE_ANSWERS: break;
    }
    return true;
}

/* Runs the probe if it is due. A paused process has until the probe's timeout to answer. */
static void sync_probe(struct kube_pod *pod, enum sim_probe_kind kind)
{
    struct sim_kubernetes *kube = pod->kube;
    const struct sim_probe_spec *spec = pod_probe_spec(pod, kind);
    struct kube_probe *probe = &pod->probes[kind];
    if (!kube_is_due_or_schedule_sync(kube, probe->due_ns)) {
        return;
    }
    bool answers = sim_pod_state(pod->node) != SIM_POD_PAUSED;
    if (!answers && !kube_is_due_or_schedule_sync(kube, probe->due_ns + spec->timeout_ns)) {
        return;
    }
    probe->due_ns += spec->period_ns;
    if (probe->due_ns < kube_now(kube)) {
        probe->due_ns = kube_now(kube);
    }
    if (answers && !pod->node->is_http_closed && node_passes_probe(pod->node, spec->test)) {
        record_probe_success(pod, kind);
    } else {
        record_probe_failure(pod, kind);
    }
    kube->has_changed = true;
}

/* A container that is being stopped gets only its readiness probe. */
void kube_probes_sync(struct kube_pod *pod)
{
    for (int kind = 0; kind < SIM_PROBE_COUNT; kind += 1) {
        if (kind == SIM_PROBE_READINESS || pod->kill_at_ns == RP_TIME_NEVER) {
            sync_probe(pod, (enum sim_probe_kind)kind);
        }
    }
}
