/* Measures the outages of the scenario's cluster, other than incomplete answers, and which nodes were its leader and
 * its primary writer: the member `availability` of a result, and the same members of `service`. It needs no Kubernetes
 * controllers, and samples as sim/truth/service.h does. Live runs store only `no_reader` and the leaders. */
#include "protocol/raft/bridge.h"
#include "sim/base/json_value.h"
#include "sim/result/measurement.h"
#include "sim/run/run_internal.h"
#include "sim/truth/ledger_state.h"

/* Entries up to `index` that the leader has appended at one time. */
struct appended {
    uint64_t index;
    rp_time_ns overdue_ns; /* from then on, the cluster counts as leaderless until their commit */
};

struct sim_availability {
    struct sim_world *world;
    struct sim_lane leaders, primaries, no_reader_periods, no_writer_periods;
    struct sim_lane service_leaders; /* has a gap while the leader is paused, or commits nothing */
    const struct sim_pod *appender;  /* the leader whose log is followed, or NULL */
    uint64_t last_index;             /* of that log, when it was last looked at */
    struct appended *appended; /* held by the world; those from `first` on are not committed */
    size_t first, count, max;
    rp_time_ns advanced_ns; /* the time of the latest events */
    bool is_stalled;        /* at the last sample */
};

static rp_time_ns overdue_ns(const struct sim_availability *availability)
{
    return availability->first < availability->count
               ? availability->appended[availability->first].overdue_ns
               : RP_TIME_NEVER;
}

/* Notes what the leader has appended and committed in the latest events. */
static void follow_log(struct sim_availability *availability)
{
    struct sim_world *world = availability->world;
    const struct sim_pod *leader = world->sampled_leader;
    const struct rp_commit_progress log =
        leader != NULL && leader->raft != NULL
            ? rp_bridge_commit_progress(sim_consensus_raft_bridge(leader->raft))
            : (struct rp_commit_progress){};
    if (leader != availability->appender || log.last_index == 0) {
        availability->appender = leader;
        availability->first = availability->count;
        availability->last_index = log.commit_index;
    }
    if (log.last_index > availability->last_index) {
        *SIM_APPEND_IN(&world->held.alloc, availability->appended, availability->count,
                       availability->max) = (struct appended){
            log.last_index, availability->advanced_ns + 2 * log.election_timeout_ns};
    }
    availability->last_index = log.last_index;
    while (availability->first < availability->count &&
           availability->appended[availability->first].index <= log.commit_index) {
        availability->first += 1;
    }
    if (availability->first == availability->count) {
        availability->first = availability->count = 0;
    }
}

static bool has_role(const struct sim_pod *pod, const char *role)
{
    return strcmp(pod->role, role) == 0;
}

/* Also schedules a sample for the end of a refusal. */
static bool has_accepting_writer(struct sim_world *world, rp_time_ns true_ns)
{
    if (sim_service_has_clients(world)) {
        return world->clients_view.accepts_writes(world->clients_view.context);
    }
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        if (!sim_pod_has_process(pod) || pod->is_frozen || has_role(pod, "reader") ||
            has_role(pod, "compactor") || !(sim_service_is_routed_to(pod) || pod->is_in_pre_stop)) {
            continue;
        }
        if (pod->refusing_until_ns <= true_ns) {
            return true;
        }
        if (pod->refusing_until_ns < world->sample_at_ns) {
            world->sample_at_ns = pod->refusing_until_ns;
        }
    }
    return false;
}

/* Records which node has a role from now on. `holder` is NULL if none has. */
static void record_holder(struct sim_lane *lane, const struct sim_pod *holder, rp_time_ns now_ns)
{
    const char *name = holder != NULL ? sim_pod_display_name(holder) : NULL;
    sim_lane_extend(lane, (struct sim_span){now_ns, name, name == NULL});
}

static void sample(struct sim_availability *availability, rp_time_ns true_ns)
{
    struct sim_world *world = availability->world;
    struct sim_outage *outages = world->outages;
    const rp_time_ns now_ns = true_ns - world->run->zero_ns;
    world->sample_at_ns = RP_TIME_NEVER;
    sim_outage_record(&outages[SIM_MEASURE_NO_READER], !sim_service_is_answering(world), now_ns);
    const struct sim_pod *leader = world->sampled_leader = sim_world_leader(world);
    follow_log(availability);
    availability->is_stalled = overdue_ns(availability) <= true_ns;
    const bool has_leader = leader != NULL && !leader->is_frozen && !availability->is_stalled;
    sim_outage_record(&outages[SIM_MEASURE_NO_LEADER], !has_leader, now_ns);
    if (world->service != NULL) {
        sim_lane_follow(&availability->no_reader_periods, &outages[SIM_MEASURE_NO_READER], now_ns);
        record_holder(&availability->service_leaders, has_leader ? leader : NULL, now_ns);
    }
    sim_outage_record(&outages[SIM_MEASURE_NO_WRITER], !has_accepting_writer(world, true_ns),
                      now_ns);
    sim_lane_follow(&availability->no_writer_periods, &outages[SIM_MEASURE_NO_WRITER], now_ns);
    sim_outage_record(&outages[SIM_MEASURE_DEAD_ENDPOINT], sim_service_has_dead_endpoint(world),
                      now_ns);
    record_holder(&availability->leaders, leader, now_ns);
    record_holder(&availability->primaries, sim_world_elected_writer(world), now_ns);
}

void sim_availability_advance(struct sim_availability *availability, rp_time_ns now_ns)
{
    struct sim_world *world = availability->world;
    follow_log(availability);
    if (availability->is_stalled && overdue_ns(availability) > availability->advanced_ns) {
        world->sample_at_ns = availability->advanced_ns;
    }
    while (true) {
        const rp_time_ns due_ns =
            availability->is_stalled ? RP_TIME_NEVER : overdue_ns(availability);
        const rp_time_ns at_ns = due_ns < world->sample_at_ns ? due_ns : world->sample_at_ns;
        if (at_ns >= now_ns) {
            break;
        }
        sample(availability, at_ns);
    }
    availability->advanced_ns = now_ns;
}

void sim_availability_begin(struct sim_world *world)
{
    world->availability = sim_world_hold(world, sizeof *world->availability);
    world->availability->world = world;
    world->availability->advanced_ns = sim_world_true_now(world);
    sim_service_changed(world);
}

void sim_availability_end(struct sim_world *world)
{
    const struct sim_availability *availability = world->availability;
    struct sim_result *result = &world->run->result;
    struct sim_outage *outages = world->outages;
    const rp_time_ns end_ns = sim_world_now(world);
    json_t *service = result->service; /* If it is NULL, Jansson only releases the new members. */
    json_t *members =
        json_pack("{so so}", "no_reader", sim_outage_json(outages[SIM_MEASURE_NO_READER], end_ns),
                  "no_leader", sim_outage_json(outages[SIM_MEASURE_NO_LEADER], end_ns));
    json_object_update(service, members);
    json_object_set_new(service, "leaders",
                        sim_lane_json(&availability->service_leaders, "pod", end_ns));
    json_object_set_new(service, "no_reader_periods",
                        sim_lane_json(&availability->no_reader_periods, "state", end_ns));
    if (world->run->live != NULL) {
        json_decref(members);
        world->availability = NULL;
        return;
    }
    const struct sim_outage *no_leader = &outages[SIM_MEASURE_NO_LEADER];
    const struct sim_json_member more[] = {
        {"no_writer", sim_outage_json(outages[SIM_MEASURE_NO_WRITER], end_ns)},
        {"dead_endpoint", sim_outage_json(outages[SIM_MEASURE_DEAD_ENDPOINT], end_ns)},
        {"primaries", sim_lane_json(&availability->primaries, "node", end_ns)},
        {"no_leader_since_s",
         no_leader->is_ongoing ? json_real((double)no_leader->since_ns / 1e9) : json_null()},
        {"leaders", sim_lane_json(&availability->leaders, "node", end_ns)},
        {0},
    };
    result->availability = sim_json_set(members, more);
    json_object_set(service, "no_writer", json_object_get(members, "no_writer"));
    json_object_set_new(service, "no_writer_periods",
                        sim_lane_json(&availability->no_writer_periods, "state", end_ns));
    json_object_set(service, "steps", result->steps); /* NULL adds nothing. */
    for (size_t index = 0; index < world->pod_count; index += 1) {
        result->restart_count += world->pods[index]->restart_count;
    }
    for (enum sim_measure each = SIM_MEASURE_INCOMPLETE; each <= SIM_MEASURE_NO_LEADER; each++) {
        sim_outage_follow(&outages[each], end_ns);
    }
    sim_service_changed(world);
}

void sim_availability_close(struct sim_world *world)
{
    struct sim_run *run = world->run;
    const rp_time_ns end_ns = run->story_end_ns - run->zero_ns;
    for (enum sim_measure each = SIM_MEASURE_INCOMPLETE; each <= SIM_MEASURE_NO_LEADER; each++) {
        json_t *member = sim_measurement_member(&run->result, each);
        if (member == NULL || world->availability == NULL) {
            continue;
        }
        const struct sim_outage *outage = &world->outages[each];
        /* An outage that ends together with the scenario has only become impossible to observe. */
        const bool has_ended_itself =
            !run->result.is_assisted && outage->followed_until_ns > end_ns;
        const bool was_open = json_is_true(json_object_get(member, "at_end"));
        /* Rows that were missing at the end may become overdue only later, or would have without help. */
        const bool was_helped = run->result.is_assisted && run->ledger->has_wait_after_story;
        const bool was_pending =
            each == SIM_MEASURE_INCOMPLETE && (outage->has_recurred || was_helped);
        sim_outage_extend_json(outage, end_ns, sim_world_now(world), member);
        json_object_set_new(member, "lower_bound",
                            json_boolean((was_open && !has_ended_itself) || was_pending));
    }
    world->availability = NULL;
    world->service = NULL;
}
