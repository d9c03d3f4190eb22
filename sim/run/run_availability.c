/* Measures the outages of the scenario's cluster, other than incomplete answers, and which nodes were its leader and
 * its primary writer: the member `availability` of a result. It needs no Kubernetes controllers, and samples as
 * sim/truth/service.h does. */
#include "sim/lag/timeline.h"
#include "sim/result/measurement.h"
#include "sim/run/run_internal.h"

struct sim_availability {
    struct sim_world *world;
    struct sim_outage no_reader, no_writer, dead_endpoint, no_leader;
    struct sim_lane leaders, primaries, no_writer_periods;
    rp_time_ns leaderless_ns; /* since when there has been no leader, or RP_TIME_NEVER */
};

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
            has_role(pod, "compactor") || !sim_service_is_routed_to(pod)) {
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
    const char *name = sim_service_pod_name(holder);
    name = name == NULL && holder != NULL ? holder->label : name;
    sim_lane_extend(lane, (struct sim_span){now_ns, name, name == NULL});
}

static void sample(struct sim_availability *availability, rp_time_ns true_ns)
{
    struct sim_world *world = availability->world;
    const rp_time_ns now_ns = true_ns - world->run->zero_ns;
    world->sample_at_ns = RP_TIME_NEVER;
    sim_outage_record(&availability->no_reader, !sim_service_is_answering(world, false), now_ns);
    sim_outage_record(&availability->no_writer, !has_accepting_writer(world, true_ns), now_ns);
    sim_lane_follow(&availability->no_writer_periods, &availability->no_writer, now_ns);
    sim_outage_record(&availability->dead_endpoint, sim_service_has_dead_endpoint(world), now_ns);
    world->sampled_leader = sim_world_leader(world);
    sim_outage_record(&availability->no_leader,
                      world->sampled_leader == NULL || world->sampled_leader->is_frozen, now_ns);
    if (world->sampled_leader != NULL) {
        availability->leaderless_ns = RP_TIME_NEVER;
    } else if (availability->leaderless_ns == RP_TIME_NEVER) {
        availability->leaderless_ns = now_ns;
    }
    record_holder(&availability->leaders, world->sampled_leader, now_ns);
    record_holder(&availability->primaries, sim_world_elected_writer(world), now_ns);
}

void sim_availability_advance(struct sim_availability *availability, rp_time_ns now_ns)
{
    while (availability->world->sample_at_ns < now_ns) {
        sample(availability, availability->world->sample_at_ns);
    }
}

void sim_availability_begin(struct sim_world *world)
{
    world->availability = sim_world_hold(world, sizeof *world->availability);
    world->availability->world = world;
    world->availability->leaderless_ns = RP_TIME_NEVER;
    sim_service_changed(world);
}

/* Returns the record behind sim_measurement_member. */
static struct sim_outage *outage_of(struct sim_world *world, enum sim_measure measure)
{
    if (measure == SIM_MEASURE_NO_WRITER) {
        return &world->availability->no_writer;
    }
    if (measure == SIM_MEASURE_DEAD_ENDPOINT) {
        return &world->availability->dead_endpoint;
    }
    if (measure == SIM_MEASURE_NO_LEADER && world->service == NULL) {
        return &world->availability->no_leader;
    }
    if (measure == SIM_MEASURE_NO_READER && (world->service == NULL || world->kubernetes == NULL)) {
        return &world->availability->no_reader;
    }
    return sim_service_outage(world->service, measure);
}

void sim_availability_end(struct sim_world *world)
{
    const struct sim_availability *availability = world->availability;
    struct sim_result *result = &world->run->result;
    if (availability == NULL) {
        return;
    }
    const rp_time_ns end_ns = sim_world_now(world);
    json_t *no_writer = sim_outage_json(availability->no_writer, end_ns);
    /* With controllers, the Service decides who gets queries. */
    json_t *no_reader = result->service != NULL && world->kubernetes != NULL
                            ? json_incref(json_object_get(result->service, "no_reader"))
                            : sim_outage_json(availability->no_reader, end_ns);
    if (result->service != NULL) {
        json_object_set(result->service, "no_writer", no_writer);
        json_object_set_new(result->service, "no_writer_periods",
                            sim_lane_json(&availability->no_writer_periods, "state", end_ns));
    }
    if (result->service != NULL && result->steps != NULL) {
        json_object_set(result->service, "steps", result->steps);
    }
    json_t *no_leader = result->service != NULL
                            ? json_incref(json_object_get(result->service, "no_leader"))
                            : sim_outage_json(availability->no_leader, end_ns);
    for (size_t index = 0; index < world->pod_count; index += 1) {
        result->restart_count += world->pods[index]->restart_count;
    }
    result->availability = json_pack(
        "{so so so so so}", "no_reader", no_reader, "no_writer", no_writer, "dead_endpoint",
        sim_outage_json(availability->dead_endpoint, end_ns), "no_leader", no_leader, "primaries",
        sim_lane_json(&availability->primaries, "node", end_ns));
    json_object_set_new(result->availability, "no_leader_since_s",
                        availability->leaderless_ns == RP_TIME_NEVER
                            ? json_null()
                            : json_real((double)availability->leaderless_ns / 1e9));
    json_object_set_new(result->availability, "leaders",
                        sim_lane_json(&availability->leaders, "node", end_ns));
    for (enum sim_measure each = SIM_MEASURE_INCOMPLETE; each <= SIM_MEASURE_NO_LEADER; each++) {
        if (sim_measurement_member(result, each) != NULL) {
            sim_outage_follow(outage_of(world, each), end_ns);
        }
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
        const struct sim_outage *outage = outage_of(world, each);
        /* An outage that ends together with the scenario has only become impossible to observe. */
        const bool has_ended_itself =
            !run->result.is_assisted && outage->followed_until_ns > end_ns;
        const bool was_open = json_is_true(json_object_get(member, "at_end"));
        /* Rows that were missing at the end may become overdue only later, or would have without help. */
        const bool was_helped =
            run->result.is_assisted && run->result.visible.all.ends[SIM_LAG_AFTER_STORY] > 0;
        const bool was_pending =
            each == SIM_MEASURE_INCOMPLETE && (outage->has_recurred || was_helped);
        sim_outage_extend_json(outage, end_ns, sim_world_now(world), member);
        json_object_set_new(member, "lower_bound",
                            json_boolean((was_open && !has_ended_itself) || was_pending));
    }
    world->availability = NULL;
    world->service = NULL;
}
