/* What a kubelet does with one pod: it starts the container, starts it again when it exits, and ends it
 * (https://kubernetes.io/docs/concepts/workloads/pods/pod-lifecycle/).
 *
 * A kubelet that has lost the control plane keeps running. It learns of no new pods or deletions, and reports nothing. */
#include "sim/kubernetes/kubernetes_internal.h"

/* The restart back-off follows "Container restarts" in the Kubernetes documentation. */
#define BACK_OFF_FIRST_NS (10 * RP_NS_PER_S)
#define BACK_OFF_MAX_NS   (300 * RP_NS_PER_S)
#define BACK_OFF_RESET_NS (600 * RP_NS_PER_S)
/* "Termination of Pods": a process gets this much time if the preStop hook has used up the grace period. */
#define GRACE_MIN_NS (2 * RP_NS_PER_S)
/* How often a kubelet checks for reasons to evict ("Eviction monitoring interval" in "Node-pressure Eviction"). A real
 * kubelet may see volume sizes that are a minute old. */
#define MEASURE_NS (10 * RP_NS_PER_S)

static bool reaches_control_plane(const struct kube_pod *pod)
{
    return pod->machine != NULL && pod->machine->fault == SIM_MACHINE_SOUND;
}

void kube_set_ready(struct kube_pod *pod, bool is_ready)
{
    if (pod->is_ready != is_ready && !pod->is_unlisted) {
        pod->is_ready = is_ready;
        pod->ready_since_ns = kube_now(pod->kube);
        kube_record_event(pod, is_ready ? "Ready" : "NotReady", "");
    }
}

/* ---- Container starts and exits -------------------------------------------------------------- */

void kube_kubelet_init(struct kube_pod *pod)
{
    /* If the process already runs, store the previous incarnation, so that the next sync sees a start. */
    pod->life = pod->node->life - sim_pod_is_up(pod->node);
    pod->start_at_ns = pod->term_at_ns = pod->kill_at_ns = RP_TIME_NEVER;
    pod->node->has_failed = false; /* The first start in a new pod is not a restart. */
}

static void record_container_start(struct kube_pod *pod)
{
    pod->life = pod->node->life;
    pod->restart_count += pod->has_run;
    pod->is_running = pod->has_run = true;
    pod->node->has_files_in_memory = pod->revision->template.is_in_memory;
    pod->is_backing_off = false;
    pod->began_ns = kube_now(pod->kube);
    pod->measure_at_ns = pod->began_ns + MEASURE_NS;
    pod->start_at_ns = RP_TIME_NEVER;
}

void kube_kubelet_adopt_process(struct kube_pod *pod)
{
    pod->is_admitted = true;
    if (!kube_mount_volume(pod) || !sim_pod_is_up(pod->node)) {
        return;
    }
    bool is_ready = sim_pod_is_ready(pod->node);
    record_container_start(pod);
    kube_probes_begin(pod, is_ready);
    pod->is_ready = pod->passes_readiness = pod->passes_readiness || is_ready;
    kube_endpoint_adopt_running_pod(pod);
}

/* The first restart comes at once. The waits before later ones double. */
static void schedule_container_restart(struct kube_pod *pod)
{
    rp_time_ns now_ns = kube_now(pod->kube);
    rp_time_ns wait_ns = now_ns - pod->began_ns > BACK_OFF_RESET_NS ? 0 : pod->back_off_ns;
    pod->back_off_ns = wait_ns == 0 ? BACK_OFF_FIRST_NS : 2 * wait_ns;
    if (pod->back_off_ns > BACK_OFF_MAX_NS) {
        pod->back_off_ns = BACK_OFF_MAX_NS;
    }
    /* A new container must not overtake the leave notices of the old one. */
    pod->start_at_ns = now_ns + (wait_ns == 0 && pod->node->was_stopped ? RP_NS_PER_S : wait_ns);
    pod->is_backing_off = wait_ns > 0;
    if (pod->is_backing_off) {
        kube_record_event(pod, "BackOff", "");
    }
    if (pod->is_backing_off && pod->node->has_failed && pod->node->restart_count > 0) {
        sim_warnings_add_named(&pod->kube->world->run->result.warnings, "Pod ", pod->name,
                               " was in a crash loop: its container failed again after a restart.",
                               false);
    }
}

static void record_container_exit(struct kube_pod *pod)
{
    /* A failed probe has set the time of the kill. */
    pod->node->has_failed |= pod->kill_at_ns != RP_TIME_NEVER || pod->node->boot_note[0] != '\0';
    pod->is_running = pod->passes_readiness = false;
    pod->term_at_ns = pod->kill_at_ns = RP_TIME_NEVER;
    kube_record_event(pod, "Exited",
                      pod->node->boot_note[0] != '\0' ? "the node refused to start" : "");
    /* The next container gets a new writable layer. A pod that ends loses its files in kube_unmount_volume. */
    if (pod->revision->template.is_in_container && !pod->is_ending &&
        pod->node->replace_count == 0 && !pod->node->is_gone) {
        sim_pod_lose_volume(pod->node);
    }
    if (!pod->is_ending && sim_machine_has_power(pod->machine) && pod->node->replace_count == 0) {
        schedule_container_restart(pod);
    }
}

/* The scenario may replace the node (n:replace). The pod then continues with the new node. */
static void switch_to_replacement_node(struct kube_pod *pod)
{
    while (pod->node->is_gone && pod->node->successor != NULL) {
        struct sim_pod *former = pod->node;
        pod->node = former->successor;
        pod->life = 0;
        pod->node->controller = pod->controller->name;
        sim_service_name_pod(pod->node, pod->name, pod->controller->name);
        pod->member->node = pod->member->node == former ? pod->node : pod->member->node;
    }
    if (pod->node->is_gone) {
        kube_delete_pod(pod, "the scenario removed its node");
    }
}

/* A failed start shows as a process that has begun and ended since the last sync. */
static void detect_container_changes(struct kube_pod *pod)
{
    if (pod->is_running && (pod->life != pod->node->life || !sim_pod_is_up(pod->node))) {
        record_container_exit(pod);
    }
    switch_to_replacement_node(pod);
    if (pod->life != pod->node->life) {
        record_container_start(pod);
        kube_probes_begin(pod, false);
        kube_record_event(pod, "Started", "");
        if (!sim_pod_is_up(pod->node)) {
            record_container_exit(pod);
        }
    }
}

/* ---- Starting and stopping -------------------------------------------------------------------- */

/* The kubelet starts the probes' timers after mounting the volumes, and before pulling the image. */
static void start_probe_timers(struct kube_pod *pod)
{
    for (int kind = 0; kind < SIM_PROBE_COUNT; kind += 1) {
        pod->probes[kind] = (struct kube_probe){.due_ns = kube_now(pod->kube)};
    }
}

static void start_container(struct kube_pod *pod)
{
    struct sim_kubernetes *kube = pod->kube;
    if (pod->node->boot_event != 0 || pod->node->replace_count != 0 || !kube_mount_volume(pod)) {
        return;
    }
    if (pod->start_at_ns == RP_TIME_NEVER) {
        start_probe_timers(pod);
        pod->start_at_ns =
            kube_now(kube) + sim_rng_range(&kube->rng, pod->controller->spec.start_delay_ns);
    }
    sim_pod_boot_at(pod->node, pod->start_at_ns);
}

void kube_stop_container(struct kube_pod *pod, rp_time_ns grace_ns, const char *why)
{
    rp_time_ns now_ns = kube_now(pod->kube);
    rp_time_ns hook_ns = pod->revision->template.pre_stop_ns;
    rp_time_ns term_at_ns = now_ns + (hook_ns < grace_ns ? hook_ns : grace_ns);
    rp_time_ns kill_at_ns =
        now_ns + grace_ns + (grace_ns > 0 && hook_ns >= grace_ns ? GRACE_MIN_NS : 0);
    if (pod->kill_at_ns == RP_TIME_NEVER) {
        pod->term_at_ns = term_at_ns;
        kube_record_event(pod, "Killing", why);
    } else if (pod->term_at_ns != RP_TIME_NEVER && term_at_ns < pod->term_at_ns) {
        pod->term_at_ns = term_at_ns; /* a shorter grace period cuts the hook short */
    }
    pod->kill_at_ns = kill_at_ns < pod->kill_at_ns ? kill_at_ns : pod->kill_at_ns;
}

static void send_due_stop_signals(struct kube_pod *pod)
{
    struct sim_kubernetes *kube = pod->kube;
    rp_time_ns crash_after_ns = pod->revision->template.crash_after_ns;
    if (kube_is_due_or_schedule_sync(kube, pod->kill_at_ns) ||
        (crash_after_ns != RP_TIME_NEVER &&
         kube_is_due_or_schedule_sync(kube, pod->began_ns + crash_after_ns))) {
        pod->node->has_failed = true;
        sim_pod_kill(pod->node, false);
    } else if (kube_is_due_or_schedule_sync(kube, pod->term_at_ns)) {
        pod->term_at_ns = RP_TIME_NEVER;
        sim_pod_stop(pod->node, pod->kill_at_ns - kube_now(kube), NULL);
    }
}

/* ---- Eviction --------------------------------------------------------------------------------- */

static void evict_pod(struct kube_pod *pod, const char *why, rp_time_ns grace_ns)
{
    kube_record_event(pod, "Evicted", why);
    kube_delete_pod(pod, "evicted");
    pod->grace_ns = grace_ns < pod->grace_ns ? grace_ns : pod->grace_ns;
    pod->is_ending = true;
}

void sim_kube_pod_evict(struct sim_pod *node, const char *reason, rp_time_ns grace_ns,
                        rp_time_ns pressure_ns)
{
    struct kube_pod *pod = kube_pod_of_node(node);
    RP_ASSERT(pod != NULL && pod->machine != NULL);
    rp_time_ns until_ns = kube_now(pod->kube) + pressure_ns;
    if (until_ns > pod->machine->pressure_until_ns) {
        pod->machine->pressure_until_ns = until_ns;
    }
    evict_pod(pod, reason, grace_ns);
    kube_sync(pod->kube);
}

/* The sizeLimit of an emptyDir refuses no write. The kubelet measures usage periodically and evicts the pod. */
static void enforce_empty_dir_limit(struct kube_pod *pod)
{
    uint64_t limit_bytes = pod->revision->template.size_limit_bytes;
    if (limit_bytes == 0 || pod->is_ending ||
        !kube_is_due_or_schedule_sync(pod->kube, pod->measure_at_ns)) {
        return;
    }
    pod->measure_at_ns = kube_now(pod->kube) + MEASURE_NS;
    pod->kube->has_changed = true;
    if (sim_store_used_bytes(pod->node->store) > limit_bytes) {
        evict_pod(pod, "its emptyDir exceeds the sizeLimit", 0);
    }
}

/* ---- The pod ---------------------------------------------------------------------------------- */

/* The back-off does not outlive a power failure, because the kubelet keeps it in memory. */
static void keep_container_stopped(struct kube_pod *pod)
{
    pod->back_off_ns = 0;
    pod->is_backing_off = false;
    pod->start_at_ns = RP_TIME_NEVER;
    sim_pod_cancel_boot(pod->node);
    if (sim_pod_is_up(pod->node)) {
        pod->node->has_failed = true;
        sim_pod_kill(pod->node, true);
    } else if (pod->node->has_files_in_memory && pod->has_run &&
               !sim_machine_has_power(pod->machine)) {
        sim_pod_kill(pod->node, true); /* The volume is lost even if no container runs. */
    }
}

static void sync_container(struct kube_pod *pod)
{
    if (!sim_machine_has_power(pod->machine) || !pod->is_admitted ||
        (pod->is_ending && !pod->is_running)) {
        keep_container_stopped(pod);
        return;
    }
    if (!pod->is_running) {
        start_container(pod);
        return;
    }
    enforce_empty_dir_limit(pod);
    if (pod->is_ending) {
        kube_stop_container(pod, pod->grace_ns, "");
    }
    kube_probes_sync(pod);
    send_due_stop_signals(pod);
}

/* Kubernetes might never have let an unready pod recover. The API may not have the kubelet's latest result yet. */
static void note_if_unready_at_end(const struct kube_pod *pod)
{
    struct sim_result *result = &pod->kube->world->run->result;
    if (!pod->is_ready || !pod->passes_readiness) {
        result->has_released_unready_pod = true;
        sim_warnings_add_named(&result->warnings, "Pod ", pod->name,
                               " was not ready when the scenario ended. The final checks run "
                               "without Kubernetes, so they cannot show that it recovers.",
                               false);
    }
}

/* Takes the node out of the kubelet's control for the final checks. It then behaves as if it had never had a pod,
 * except that it gets no requests until it has passed its probes. */
static void release_node_from_kubelet(struct kube_pod *pod)
{
    if (pod->is_released || pod->node->replace_count != 0 || !kube_mount_volume(pod)) {
        return;
    }
    if (pod->is_running && pod->node->state == SIM_POD_STOPPING) {
        return; /* the container must restart before it is released */
    }
    pod->is_released = true;
    pod->kill_at_ns = RP_TIME_NEVER;
    pod->node->awaits_probe = !pod->is_running || !pod->node->is_in_service;
    if (!pod->is_running) {
        start_probe_timers(pod);
        pod->began_ns = kube_now(pod->kube);
        kube_probes_begin(pod, false);
    }
    sim_pod_keep(pod->node, NULL);
    sim_pod_publish(pod->node, pod->is_running ? pod->node->host : "");
    sim_pod_cancel_boot(pod->node);
    sim_pod_start(pod->node);
    kube_probes_sync_released(pod);
}

/* Only the pod's kubelet can confirm that the process is gone. A forced deletion does not wait for confirmation. */
static bool is_pod_termination_done(const struct kube_pod *pod)
{
    bool is_confirmed = pod->machine == NULL || reaches_control_plane(pod) || pod->is_unlisted;
    bool could_run = sim_machine_has_power(pod->machine) && pod->is_admitted && !pod->is_ending;
    return pod->is_deleted && is_confirmed && !could_run && !pod->is_running &&
           pod->node->replace_count == 0;
}

/* Updates the kubelet's view of the pod from the API. If the pod is already gone from the API, the kubelet never learns
 * the deletion's grace period and uses the template's. */
static void sync_pod_from_api_server(struct kube_pod *pod)
{
    if (pod->is_unlisted && !pod->is_ending) {
        pod->grace_ns = pod->revision->template.grace_ns;
    }
    pod->is_admitted = true;
    pod->is_ending = pod->is_deleted;
}

bool kube_kubelet_sync(struct kube_pod *pod)
{
    if (pod->is_released) {
        kube_probes_sync_released(pod);
        return true;
    }
    if (reaches_control_plane(pod)) {
        sync_pod_from_api_server(pod);
    }
    detect_container_changes(pod);
    if (pod->kube->is_over && !pod->is_deleted) {
        note_if_unready_at_end(pod);
        release_node_from_kubelet(pod);
        return true;
    }
    sync_container(pod);
    detect_container_changes(pod);
    if (reaches_control_plane(pod)) {
        kube_set_ready(pod, pod->passes_readiness);
    }
    if (pod->is_deleted && pod->grace_ns == 0) { /* "Forced Pod termination" */
        kube_remove_pod_from_api(pod);
    }
    if (!is_pod_termination_done(pod)) {
        return true;
    }
    kube_remove_pod_from_api(pod);
    kube_unbind_pod(pod);
    sim_pod_keep(pod->node, NULL);
    kube_unmount_volume(pod);
    pod->kube->has_changed = true;
    return false;
}
