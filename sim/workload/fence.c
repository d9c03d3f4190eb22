#include "sim/workload/fence.h"

#include "protocol/raft/bridge_contact.h"
#include "sim/cluster/world_state.h"

/* These are Arc's constants. */
#define TICK_NS         (250 * RP_NS_PER_MS)
#define STEADY_NS       (2 * RP_NS_PER_S)
#define SILENCE_MIN_NS  (3 * RP_NS_PER_S)
#define DIAL_TIMEOUT_NS (5 * RP_NS_PER_S)
#define POOL_IDLE_NS    (90 * RP_NS_PER_S)
#define VOTER_COUNT_MIN 3u

/* The state of one process. Times are by the pod's clock. */
struct sim_fence {
    /* The settings are copies, because the pod's configuration may already be that of its next process. */
    rp_time_ns silence_max_ns, heartbeat_timeout_ns, forward_timeout_ns;
    bool needs_contact, is_standalone;

    rp_time_ns led_ns;    /* when the process was last seen leading, or RP_TIME_NEVER */
    rp_time_ns steady_ns; /* since when contact has been steady, or RP_TIME_NEVER */
    bool has_lost_contact;
    uint64_t loss_count; /* Each loss of contact needs a barrier of its own. */
    enum sim_write_fate sampled_fate;
    const struct sim_pod *pooled; /* the writer to which an idle connection leads, or NULL */
    uint64_t pooled_life;
    rp_time_ns pooled_ns; /* when that connection was last used */
};

static bool is_writer(const struct sim_pod *pod)
{
    return strcmp(pod->role, "writer") == 0;
}

static bool is_cut_off(const struct sim_pod *left, const struct sim_pod *right)
{
    return sim_net_is_cut(left->world->net, left->site, right->site) ||
           sim_net_is_cut(left->world->net, right->site, left->site);
}

/* Returns the primary writer that the pod's own manifest names, or NULL. */
static const struct rp_node_record *named_primary(const struct sim_pod *pod)
{
    const struct rp_manifest *manifest = sim_pod_manifest(pod);
    return manifest == NULL ? NULL : rp_manifest_primary_writer(manifest);
}

static bool names_other_primary(const struct sim_pod *pod)
{
    const struct rp_node_record *primary = named_primary(pod);
    return primary != NULL && !rp_view_equal(primary->id, sim_pod_goes_by(pod));
}

/* ---- The fence --------------------------------------------------------------------------------- */

static size_t count_other_writers(const struct sim_pod *pod)
{
    const struct rp_manifest *manifest = sim_pod_manifest(pod);
    size_t count = 0;
    for (size_t index = 0; manifest != NULL && index < pod->world->pod_count; index += 1) {
        const struct sim_pod *other = pod->world->pods[index];
        const struct rp_node_record *record = rp_manifest_node(manifest, sim_pod_goes_by(other));
        count += other != pod && record != NULL && rp_view_is(record->role, "writer");
    }
    return count;
}

/* A leader is in contact until it steps down. With ideal consensus every writer counts as a voter. */
static struct rp_bridge_contact contact_of(const struct sim_pod *pod)
{
    const struct rp_consensus_status status = sim_pod_consensus_status(pod);
    struct rp_bridge_contact contact =
        pod->raft != NULL ? rp_bridge_contact(sim_consensus_raft_bridge(pod->raft))
                          : (struct rp_bridge_contact){status.has_leader ? 0 : RP_TIME_NEVER,
                                                       count_other_writers(pod) + 1};
    const rp_time_ns now_ns = sim_clock_now(pod->clock);
    const rp_time_ns led_ns = status.is_leader ? now_ns : pod->fence->led_ns;
    if (led_ns != RP_TIME_NEVER && now_ns - led_ns < contact.silence_ns) {
        contact.silence_ns = now_ns - led_ns;
    }
    return contact;
}

/* Returns true if the writer must refuse writes for lack of contact. As in Arc, `has_lost_contact` keeps its value
 * while the rule does not apply, and then still keeps a standby from forwarding. */
static bool check_contact(struct sim_pod *pod)
{
    struct sim_fence *fence = pod->fence;
    const rp_time_ns now_ns = sim_clock_now(pod->clock);
    const struct rp_bridge_contact contact = contact_of(pod);
    if (sim_pod_consensus_status(pod).is_leader) {
        fence->led_ns = now_ns;
    }
    if (!fence->needs_contact || contact.voter_count < VOTER_COUNT_MIN ||
        count_other_writers(pod) == 0) {
        return false;
    }
    if (contact.silence_ns > fence->silence_max_ns) {
        fence->loss_count += !fence->has_lost_contact;
        fence->has_lost_contact = true;
        fence->steady_ns = RP_TIME_NEVER;
    } else if (fence->has_lost_contact) {
        /* Arc wants a message in each tick. The model's leader sends fewer heartbeats than Arc's. */
        if (contact.silence_ns > TICK_NS + fence->heartbeat_timeout_ns / 5) {
            fence->steady_ns = RP_TIME_NEVER;
        } else if (fence->steady_ns == RP_TIME_NEVER) {
            fence->steady_ns = now_ns;
        }
        fence->has_lost_contact = !rp_node_pass_barrier(pod->node, fence->loss_count) ||
                                  fence->steady_ns == RP_TIME_NEVER ||
                                  now_ns - fence->steady_ns < STEADY_NS;
    }
    return fence->has_lost_contact;
}

/* With failover, the leader would replace a primary in this state. */
static void warn_of_disabled_failover(const struct sim_pod *leader)
{
    const enum rp_peer_state state = rp_node_lists(leader->node, named_primary(leader)->id);
    if (!leader->fence->needs_contact && (state == RP_PEER_UNHEALTHY || state == RP_PEER_DEAD)) {
        leader->world->run->result.has_warned_of_cause = true;
        sim_warnings_add(&leader->world->run->result.warnings,
                         "The primary writer failed, and no other writer replaced it, because "
                         "failover_enabled (ARC_CLUSTER_FAILOVER_ENABLED) is off.",
                         true);
    }
}

/* Nothing else reports a change of a link or of a peer's health to the measurement, so readers tick too. */
static void tick(void *context, uint64_t life)
{
    struct sim_pod *pod = context;
    if (pod->life != life) {
        return;
    }
    if (pod->node == NULL || pod->world->run->phase != SIM_PHASE_STORY) {
        pod->is_fenced = false;
        return;
    }
    if (!pod->is_frozen && !pod->fence->is_standalone) {
        pod->is_fenced = is_writer(pod) && (check_contact(pod) || names_other_primary(pod));
        if (sim_pod_consensus_status(pod).is_leader && names_other_primary(pod)) {
            warn_of_disabled_failover(pod);
        }
        const enum sim_write_fate fate = sim_fence_route(pod, 0).fate;
        if (fate != pod->fence->sampled_fate) {
            pod->fence->sampled_fate = fate;
            sim_service_changed(pod->world);
        }
    }
    (void)sim_world_after(pod->world, is_writer(pod) ? TICK_NS : RP_NS_PER_S, SIM_EVENT_WORKLOAD,
                          tick, pod, life);
}

/* Returns how long a writer accepts writes without a message of the leader. */
static rp_time_ns allowed_silence(const struct rp_config *config)
{
    const rp_time_ns interval_ns = config->health_check_interval_ns;
    const rp_time_ns detection_ns = interval_ns > RP_TIME_NEVER / config->unhealthy_threshold
                                        ? RP_TIME_NEVER - 1
                                        : interval_ns * config->unhealthy_threshold;
    const rp_time_ns given_ns = config->ingest_fence_after_ns;
    const rp_time_ns elections_ns = 3 * config->raft_election_timeout_ns;
    const rp_time_ns min_ns = elections_ns > SILENCE_MIN_NS ? elections_ns : SILENCE_MIN_NS;
    const rp_time_ns wanted_ns = given_ns == 0             ? detection_ns / 2
                                 : given_ns > detection_ns ? detection_ns
                                                           : given_ns;
    return wanted_ns > min_ns ? wanted_ns : min_ns;
}

void sim_fence_attach(struct sim_pod *pod)
{
    const struct rp_config *config = &pod->config;
    pod->is_fenced = false;
    if (!sim_pod_ingest_rules(pod)->fences_writes) {
        return;
    }
    if (pod->fence == NULL) {
        pod->fence = sim_world_hold(pod->world, sizeof *pod->fence);
    }
    *pod->fence = (struct sim_fence){
        .silence_max_ns = allowed_silence(config),
        .heartbeat_timeout_ns = config->raft_heartbeat_timeout_ns,
        .forward_timeout_ns = config->write_forward_timeout_ns,
        .needs_contact = config->is_failover_enabled,
        .is_standalone = strcmp(config->role, "standalone") == 0,
        .led_ns = RP_TIME_NEVER,
        .steady_ns = RP_TIME_NEVER,
    };
    (void)sim_world_after(pod->world, 0, SIM_EVENT_WORKLOAD, tick, pod, pod->life);
}

/* ---- Forwarding -------------------------------------------------------------------------------- */

static bool may_forward(const struct sim_pod *standby)
{
    const struct sim_fence *fence = standby->fence;
    return !fence->has_lost_contact &&
           (!fence->needs_contact || contact_of(standby).silence_ns <= fence->silence_max_ns);
}

/* Returns the primary if the pod lists it as healthy. Otherwise a reader takes another healthy writer: the first here,
 * and each in turn in Arc. */
static struct sim_pod *forward_target(struct sim_pod *pod)
{
    const struct rp_node_record *primary = named_primary(pod);
    if (primary != NULL && rp_node_lists(pod->node, primary->id) == RP_PEER_HEALTHY) {
        return sim_pod_means(pod, primary->id);
    }
    size_t cursor = 0;
    for (const struct rp_peer *peer;
         !is_writer(pod) && (peer = rp_node_next_listed(pod->node, &cursor)) != NULL;) {
        if (rp_view_is(peer->role, "writer") && peer->state == RP_PEER_HEALTHY) {
            return sim_pod_means(pod, peer->id);
        }
    }
    return NULL;
}

/* A terminating pod loses its DNS name, but keeps its connections. */
enum sim_write_fate sim_fence_forward(const struct sim_pod *pod, const struct sim_pod *writer)
{
    const bool is_listening = writer->node != NULL && !writer->is_http_closed &&
                              (writer->state == SIM_POD_STOPPING
                                   ? writer->is_draining && sim_pod_ingest_rules(writer)->has_buffer
                                   : !writer->is_name_withdrawn);
    if (is_listening && (writer->is_frozen || is_cut_off(pod, writer))) {
        return SIM_WRITE_HANGS;
    }
    return is_listening && !writer->is_fenced ? SIM_WRITE_ACCEPTED : SIM_WRITE_REFUSED;
}

/* The kernel of a paused writer still accepts connections. The idle connection needs no dial, and takes one write. */
rp_time_ns sim_fence_forward_timeout(const struct sim_pod *pod, const struct sim_pod *writer)
{
    struct sim_fence *fence = pod->fence;
    const rp_time_ns timeout_ns = fence->forward_timeout_ns;
    const bool is_pooled = fence->pooled == writer && fence->pooled_life == writer->life &&
                           sim_clock_now(pod->clock) - fence->pooled_ns < POOL_IDLE_NS;
    fence->pooled = NULL;
    return !is_pooled && is_cut_off(pod, writer) && timeout_ns > DIAL_TIMEOUT_NS ? DIAL_TIMEOUT_NS
                                                                                 : timeout_ns;
}

static bool is_sent_in_time(const struct sim_pod *pod, const struct sim_pod *writer,
                            uint64_t size_bytes)
{
    const uint64_t bytes_per_s = sim_net_bandwidth(pod->world->net, pod->site, writer->site);
    return bytes_per_s == 0 ||
           size_bytes * 1000 / bytes_per_s < pod->fence->forward_timeout_ns / RP_NS_PER_MS;
}

struct sim_write_route sim_fence_route(struct sim_pod *pod, uint64_t size_bytes)
{
    RP_ASSERT(sim_pod_ingest_rules(pod)->fences_writes && pod->fence != NULL);
    if (pod->fence->is_standalone) {
        return (struct sim_write_route){SIM_WRITE_ACCEPTED, pod};
    }
    struct sim_pod *writer = !is_writer(pod) || (names_other_primary(pod) && may_forward(pod))
                                 ? forward_target(pod)
                                 : NULL;
    if (writer == NULL) {
        const bool accepts = is_writer(pod) && !pod->is_fenced;
        return (struct sim_write_route){accepts ? SIM_WRITE_ACCEPTED : SIM_WRITE_REFUSED, pod};
    }
    const enum sim_write_fate fate = is_sent_in_time(pod, writer, size_bytes)
                                         ? sim_fence_forward(pod, writer)
                                         : SIM_WRITE_REFUSED;
    if (fate == SIM_WRITE_ACCEPTED && size_bytes != 0) {
        pod->fence->pooled = writer;
        pod->fence->pooled_life = writer->life;
        pod->fence->pooled_ns = sim_clock_now(pod->clock);
    }
    return (struct sim_write_route){fate, writer};
}
