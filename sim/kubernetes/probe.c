/* Startup, readiness and liveness probes, timed as in the kubelet's pkg/kubelet/prober. They ask what the control port of
 * a real node answers.
 *
 * Each probe has a timer that starts before the pod's first container, and keeps its phase across restarts. A tick is
 * skipped until initialDelaySeconds have passed since the container's start, and while the startup probe has not
 * succeeded. Whenever the kubelet syncs a started container that is not ready, it runs the readiness probe at once and
 * restarts that probe's timer. It syncs when it sees a new container, when a probe's result changes, and periodically.
 *
 * Not modelled: the time that a process needs before it listens, and periodic syncs that only shift a timer's phase. */
#include "sim/truth/reads.h"
#include "sim/kubernetes/kubernetes_internal.h"

/* The kubelet lists its containers once a second, and probes none before it has seen it. */
#define RELIST_NS RP_NS_PER_S
/* The kubelet syncs a pod after its syncFrequency, plus a jitter of up to a half. */
static const struct sim_range RESYNC_NS = {60 * RP_NS_PER_S, 90 * RP_NS_PER_S};

struct sim_probe_spec sim_probe_defaults(void)
{
    return (struct sim_probe_spec){
        .is_set = true,
        .test = SIM_PROBE_BY_RELEASE,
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

/* Draws from a stream of the pod's own, so that probes do not shift the draws of start delays and DNS. */
static rp_time_ns draw_duration(const struct kube_pod *pod, struct sim_range range_ns)
{
    struct sim_rng rng;
    sim_rng_init(&rng, pod->kube->world->spec.seed, "probes", rp_view_text(pod->name),
                 kube_now(pod->kube));
    return sim_rng_range(&rng, range_ns);
}

static bool has_passed_startup(const struct kube_pod *pod)
{
    return !pod_probe_spec(pod, SIM_PROBE_STARTUP)->is_set ||
           pod->probes[SIM_PROBE_STARTUP].success_count > 0;
}

/* Advances the probe's timer to its first tick at or after `from_ns`. */
static void skip_ticks_before(struct kube_pod *pod, enum sim_probe_kind kind, rp_time_ns from_ns)
{
    const struct sim_probe_spec *spec = pod_probe_spec(pod, kind);
    rp_time_ns *due_ns = &pod->probes[kind].due_ns;
    if (spec->is_set && *due_ns < from_ns) {
        *due_ns += (from_ns - *due_ns + spec->period_ns - 1) / spec->period_ns * spec->period_ns;
    }
}

/* Lets the probe run from `from_ns` on, once its initial delay has passed. */
static void enable_probe(struct kube_pod *pod, enum sim_probe_kind kind, rp_time_ns from_ns)
{
    skip_ticks_before(pod, kind, from_ns);
    skip_ticks_before(pod, kind, pod->began_ns + pod_probe_spec(pod, kind)->initial_delay_ns);
}

/* The periodic sync of an unready pod comes before the next tick of a readiness probe with a long period. */
static void schedule_resync_if_unready(struct kube_pod *pod)
{
    rp_time_ns delay_end_ns =
        pod->began_ns + pod_probe_spec(pod, SIM_PROBE_READINESS)->initial_delay_ns;
    rp_time_ns from_ns = delay_end_ns > kube_now(pod->kube) ? delay_end_ns : kube_now(pod->kube);
    rp_time_ns *due_ns = &pod->probes[SIM_PROBE_READINESS].due_ns;
    if (!pod->passes_readiness && *due_ns > from_ns + RESYNC_NS.low) {
        rp_time_ns resync_ns = from_ns + draw_duration(pod, RESYNC_NS);
        *due_ns = resync_ns < *due_ns ? resync_ns : *due_ns;
    }
}

/* The kubelet considers the container started at `started_ns`, and triggers the readiness probe. */
static void finish_startup_probing(struct kube_pod *pod, rp_time_ns started_ns)
{
    pod->passes_readiness = !pod_probe_spec(pod, SIM_PROBE_READINESS)->is_set;
    pod->probes[SIM_PROBE_READINESS].due_ns = started_ns;
    enable_probe(pod, SIM_PROBE_READINESS, started_ns);
    schedule_resync_if_unready(pod);
    enable_probe(pod, SIM_PROBE_LIVENESS, started_ns);
}

/* An adopted container is past its initial delays. Its timers began one start delay before it. */
static void resume_probes(struct kube_pod *pod)
{
    rp_time_ns age_ns = draw_duration(pod, pod->controller->spec.start_delay_ns);
    for (int kind = 0; kind < SIM_PROBE_COUNT; kind += 1) {
        const struct sim_probe_spec *spec = pod_probe_spec(pod, (enum sim_probe_kind)kind);
        if (spec->is_set) {
            pod->probes[kind].due_ns = pod->began_ns + spec->period_ns - age_ns % spec->period_ns;
        }
    }
    pod->probes[SIM_PROBE_STARTUP].success_count = 1;
}

/* The counts of consecutive results belong to the pod, so a new container inherits them. */
void kube_probes_begin(struct kube_pod *pod, bool has_started)
{
    pod->probes[SIM_PROBE_STARTUP].success_count = 0;
    if (has_started) {
        resume_probes(pod);
    } else if (has_passed_startup(pod)) {
        finish_startup_probing(pod, pod->began_ns + RELIST_NS);
    } else {
        enable_probe(pod, SIM_PROBE_STARTUP, pod->began_ns + RELIST_NS);
    }
}

static void record_probe_success(struct kube_pod *pod, enum sim_probe_kind kind)
{
    struct kube_probe *probe = &pod->probes[kind];
    probe->failure_count = 0;
    probe->success_count += 1;
    if (kind == SIM_PROBE_STARTUP) {
        finish_startup_probing(pod, kube_now(pod->kube));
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
    if (pod->is_released) { /* The final checks restart no container. */
        return;
    }
    probe->failure_count += 1;
    kube_record_event(pod, "Unhealthy", FAILED[kind]);
    if (probe->failure_count < pod_probe_spec(pod, kind)->failure_threshold) {
        return;
    }
    if (kind == SIM_PROBE_READINESS) {
        /* The changed result causes a sync, unless the kubelet is busy stopping the container. */
        if (pod->passes_readiness && pod->kill_at_ns == RP_TIME_NEVER) {
            probe->due_ns = kube_now(pod->kube);
        }
        pod->passes_readiness = false;
        warn_if_unready_for_lack_of_dns(pod);
    } else {
        probe->failure_count = 0;
        kube_stop_container(pod, pod->revision->template.grace_ns, FAILED[kind]);
    }
}

/* A writer goes by its own manifest, so it stays the primary while there is no leader. The role `standalone` needs no
 * election, nor does a single writer in the models without a fence. */
static bool takes_writes_as_primary(struct sim_pod *node)
{
    const struct rp_manifest *manifest = sim_pod_manifest(node);
    const struct rp_node_record *primary =
        manifest == NULL ? NULL : rp_manifest_primary_writer(manifest);
    const bool is_named = primary != NULL && rp_view_equal(primary->id, sim_pod_goes_by(node));
    if (!sim_pod_ingest_rules(node)->fences_writes) {
        return primary != NULL ? is_named : sim_world_primary_writer(sim_pod_world(node)) == node;
    }
    if (strcmp(node->config.role, "standalone") == 0) {
        return sim_pod_passes_ready_probe(node);
    }
    return is_named && !node->is_fenced && sim_pod_passes_ready_probe(node);
}

bool sim_probe_passes(struct sim_pod *node, enum sim_probe_test test)
{
    const struct rp_ingest_rules *rules = sim_pod_ingest_rules(node);
    if (node->is_http_closed) {
        return false;
    }
    switch (test) {
    case SIM_PROBE_BY_RELEASE: return sim_pod_passes_own_probe(node);
    case SIM_PROBE_SERVES: return sim_pod_passes_ready_probe(node);
    case SIM_PROBE_CAUGHT_UP: return sim_pod_is_ready(node);
    case SIM_PROBE_IS_PRIMARY: return rules->has_ready_write && takes_writes_as_primary(node);
    case SIM_PROBE_SERVES_READS: return rules->has_ready_read && sim_pod_passes_ready_probe(node);
    case SIM_PROBE_ANSWERS: break;
    }
    return true;
}

static bool node_passes_probe(struct sim_pod *node, enum sim_probe_test test)
{
    if (test == SIM_PROBE_CAUGHT_UP && sim_pod_release(node) != RP_RELEASE_CURRENT) {
        sim_world_warn(sim_pod_world(node),
                       "The simulated probes wait for catch-up, but Arc's probes do not. To "
                       "simulate Arc, omit the path /readyz.");
    }
    return sim_probe_passes(node, test);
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
    if (answers && sim_pod_is_up(pod->node) && !pod->node->is_http_closed &&
        node_passes_probe(pod->node, spec->test)) {
        record_probe_success(pod, kind);
    } else {
        record_probe_failure(pod, kind);
    }
    if (kind == SIM_PROBE_READINESS) {
        schedule_resync_if_unready(pod);
    }
    kube->has_changed = true;
}

/* A container that is being stopped gets only its readiness probe. */
void kube_probes_sync(struct kube_pod *pod)
{
    for (int index = 0; index < SIM_PROBE_COUNT; index += 1) {
        enum sim_probe_kind kind = (enum sim_probe_kind)index;
        if (pod_probe_spec(pod, kind)->is_set &&
            has_passed_startup(pod) != (kind == SIM_PROBE_STARTUP) &&
            (kind == SIM_PROBE_READINESS || pod->kill_at_ns == RP_TIME_NEVER)) {
            sync_probe(pod, kind);
        }
    }
}

void kube_probes_sync_released(struct kube_pod *pod)
{
    if (!pod->node->awaits_probe) {
        return;
    }
    kube_probes_sync(pod);
    if (pod->passes_readiness) {
        sim_pod_pass_probe(pod->node);
    }
}

static bool would_pass(const struct kube_pod *pod, enum sim_probe_kind kind)
{
    const struct sim_probe_spec *spec = pod_probe_spec(pod, kind);
    return !spec->is_set || sim_probe_passes(pod->node, spec->test);
}

bool sim_kubernetes_awaits_probe(const struct sim_world *world)
{
    const struct kube_pod *pod = world->kubernetes == NULL ? NULL : world->kubernetes->pods;
    for (; pod != NULL; pod = pod->next) {
        if (pod->node->awaits_probe && sim_pod_is_up(pod->node) &&
            would_pass(pod, SIM_PROBE_STARTUP) && would_pass(pod, SIM_PROBE_READINESS)) {
            return true;
        }
    }
    return false;
}
