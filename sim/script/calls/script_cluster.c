/* The cluster's handle: nodes, manifest, workload and rotation (docs/reference/calls.md). */
#include "sim/truth/truth.h"
#include "sim/script/calls/calls.h"

#include <stdlib.h>

#include "protocol/base/quantity.h"
#include "sim/cluster/world_state.h"
#include "sim/script/scheduler/script_effects.h"
#include "sim/truth/pending.h"
#include "sim/truth/recover.h"
#include "sim/truth/service.h"
#include "sim/workload/rotate.h"
#include "sim/workload/settle.h"

/* ---- Nodes -------------------------------------------------------------------------------------- */

struct node_filter {
    const char *role, *zone; /* NULL: any */
    bool has_up, is_up, has_release, has_votes, is_voter;
    enum rp_release release;
};

/* With ideal consensus every member is as good as a voter. */
static bool votes(const struct sim_pod *pod, struct sim_world *world)
{
    return sim_world_spec(world)->cluster.consensus == SIM_CONSENSUS_IDEAL ||
           sim_recover_is_voter(world, pod);
}

static bool is_wanted(const struct node_filter *filter, const struct sim_pod *pod,
                      struct sim_world *world)
{
    return !sim_pod_is_gone(pod) &&
           (filter->role == NULL || rp_view_is(sim_pod_role(pod), filter->role)) &&
           (filter->zone == NULL || rp_view_is(sim_pod_zone(pod), filter->zone)) &&
           (!filter->has_up || sim_pod_is_up(pod) == filter->is_up) &&
           (!filter->has_release || sim_pod_release(pod) == filter->release) &&
           (!filter->has_votes || votes(pod, world) == filter->is_voter);
}

/* By id, and twins in the order of their birth. */
static int compare_pods(const void *left, const void *right)
{
    const struct sim_pod *const *left_pod = left, *const *right_pod = right;
    int order = script_compare_ids(sim_pod_id(*left_pod), sim_pod_id(*right_pod));
    uint64_t left_number = sim_pod_number(*left_pod), right_number = sim_pod_number(*right_pod);
    return order != 0 ? order : (left_number > right_number) - (left_number < right_number);
}

static int push_nodes(lua_State *lua, const struct node_filter *filter)
{
    struct sim_world *world = script_world(lua);
    size_t count = sim_world_pod_count(world), kept = 0;
    struct sim_pod **pods = lua_newuserdatauv(lua, (count + 1) * sizeof *pods, 0);
    for (size_t index = 0; index < count; index += 1) {
        struct sim_pod *pod = sim_world_pod_at(world, index);
        if (is_wanted(filter, pod, world)) {
            pods[kept++] = pod;
        }
    }
    qsort(pods, kept, sizeof *pods, compare_pods);
    lua_createtable(lua, (int)kept, 0);
    for (size_t index = 0; index < kept; index += 1) {
        script_push_node(lua, pods[index]);
        lua_rawseti(lua, -2, (lua_Integer)index + 1);
    }
    script_spend(lua, count);
    return 1;
}

static int call_node(lua_State *lua)
{
    script_push_node(lua, script_take_node(lua, 2, "c:node"));
    return 1;
}

static const char *const roles[] = {"writer", "reader", "compactor", NULL};

static void read_role(const struct script_value *value)
{
    *(const char **)value->target = roles[script_read_number(value)];
}

#define FILTER(member) SCRIPT_MEMBER(struct node_filter, member)
static const struct script_option nodes_options[] = {
    {"role", SCRIPT_WORD, .to = FILTER(role), .read = read_role, .words = roles},
    {"up", SCRIPT_FLAG, .to = FILTER(is_up), .given = FILTER(has_up), .pass = 1},
    {"zone", SCRIPT_TEXT, .to = FILTER(zone)},
    {"release", SCRIPT_RELEASE, .to = FILTER(release), .given = FILTER(has_release), .pass = 1},
    {"votes", SCRIPT_FLAG, .to = FILTER(is_voter), .given = FILTER(has_votes), .pass = 1},
    {0},
};

static int call_nodes(lua_State *lua)
{
    struct node_filter filter = {.role = NULL};
    script_read_options(lua, &filter);
    return push_nodes(lua, &filter);
}

/* The argument of the call is an index of `roles`. */
static int call_role(lua_State *lua)
{
    return push_nodes(lua,
                      &(struct node_filter){.role = roles[script_running_call(lua)->argument]});
}

static int call_leader(lua_State *lua)
{
    script_push_node(lua, sim_world_leader(script_world(lua)));
    return 1;
}

static int call_primary(lua_State *lua)
{
    script_push_node(lua, sim_world_elected_writer(script_world(lua)));
    return 1;
}

static int call_has_outage(lua_State *lua)
{
    const struct sim_outage *outages = script_of(lua)->world->outages;
    lua_pushboolean(lua, outages[SIM_MEASURE_NO_READER].is_ongoing ||
                             outages[SIM_MEASURE_NO_WRITER].is_ongoing);
    return 1;
}

static int call_write_stage(lua_State *lua)
{
    static const char *const names[] = {"buffered", "pending", "visible"};
    const rp_time_ns until_ns = script_draw_duration(lua, 2, "c:write_stage: time");
    lua_pushstring(lua, names[sim_earliest_write_stage(script_world(lua), until_ns)]);
    return 1;
}

/* A twin is the same pod once more, on another machine: only what a rescheduling changes may differ. */
static int add_pod(lua_State *lua, struct sim_add_spec *spec, struct sim_pod **pod_out)
{
    struct sim_world *world = script_world(lua);
    struct sim_pod *first = spec->id == NULL ? NULL : sim_world_pod(world, rp_view_text(spec->id));
    if (first == NULL || sim_pod_is_gone(first)) {
        spec->role = spec->role == NULL ? "reader" : spec->role;
        return sim_world_add(world, spec, pod_out);
    }
    if (spec->role != NULL && !rp_view_is(sim_pod_role(first), spec->role)) {
        luaL_error(
            lua,
            "c:add: the id is taken by a %s; a second pod with that id must have the same role",
            script_push_view(lua, sim_pod_role(first)));
    }
    int error = sim_pod_twin(first, spec, pod_out);
    if (error == 0) {
        sim_pod_start(*pod_out);
    }
    return error;
}

static void read_new_volume(const struct script_value *value)
{
    if (strcmp(script_take_text(value->lua, -1, value->what), "new") != 0) {
        luaL_error(value->lua, "c:add: volume must be \"new\"");
    }
}

#define ADD(member) SCRIPT_MEMBER(struct sim_add_spec, member)
static const struct script_option add_options[] = {
    {"role", SCRIPT_WORD, .to = ADD(role), .read = read_role, .words = roles,
     .by_default = "reader"},
    {"id", SCRIPT_NAME, .to = ADD(id), .by_default = "the next number"},
    {"volume", SCRIPT_WORD, .read = read_new_volume, .pass = 1, .words = SCRIPT_WORDS("new")},
    {"release", SCRIPT_RELEASE, .to = ADD(release), .version = ADD(version),
     .given = ADD(has_release), .pass = 1},
    {"config", SCRIPT_CONFIG, .to = ADD(config), .pass = 1},
    {"zone", SCRIPT_TEXT, .to = ADD(zone)},
    {"capacity", SCRIPT_SIZE, .to = ADD(capacity_bytes), .given = ADD(has_capacity),
     .by_default = "storage.capacity"},
    {0},
};

static int call_add(lua_State *lua)
{
    struct sim_add_spec spec = {.role = NULL};
    script_refuse_with_manifests(lua, "c:add", "nodes; add a pod with set:scale");
    script_read_options(lua, &spec);
    if (sim_world_node_count(script_world(lua)) >= SCRIPT_NODE_COUNT_MAX) {
        return luaL_error(lua, "c:add: more than %d nodes", (int)SCRIPT_NODE_COUNT_MAX);
    }
    struct sim_pod *pod = NULL;
    int error = add_pod(lua, &spec, &pod);
    if (error != 0) {
        return luaL_error(lua, "c:add: %s",
                          error == RP_ERR_INVALID ? "the id is taken" : rp_strerror(error));
    }
    script_push_node(lua, pod);
    return 1;
}

/* ---- Files -------------------------------------------------------------------------------------- */

static int call_manifest(lua_State *lua)
{
    struct sim_truth *truth = sim_world_truth(script_world(lua));
    size_t place = sim_truth_place(truth, rp_view_text("")), count = 0;
    const struct sim_truth_file *file;
    lua_newtable(lua);
    while ((file = sim_truth_registered(truth, &place)) != NULL) {
        lua_createtable(lua, 0, 5);
        script_set_view(lua, "path", file->path);
        script_set_view(lua, "sha256", file->sha256);
        script_set_view(lua, "origin_node_id", file->origin_node_id);
        script_set_integer(lua, "size_bytes", (uint64_t)file->size_bytes);
        script_set_integer(lua, "lsn", file->lsn);
        lua_rawseti(lua, -2, (lua_Integer)++count);
    }
    script_spend(lua, count * 4);
    return 1;
}

static int call_events(lua_State *lua)
{
    struct sim_pod *pod = script_take_node(lua, 2, "c:events");
    lua_pushinteger(lua,
                    script_awaits_predecessor(lua, 2) ? 0 : (lua_Integer)sim_pod_event_count(pod));
    return 1;
}

static int call_allocations(lua_State *lua)
{
    lua_pushinteger(lua, (lua_Integer)sim_world_block_count(script_world(lua)));
    return 1;
}

/* ---- Rotation ------------------------------------------------------------------------------------ */

static bool rotation_holds(void *context, struct script *script)
{
    struct sim_rotation *rotation = context;
    enum sim_rotation_state state = sim_rotation_step(rotation);
    if (state == SIM_ROTATION_DONE || state == SIM_ROTATION_GOES_ON) {
        return state == SIM_ROTATION_DONE;
    }
    struct sim_pod *late = sim_rotation_late(rotation);
    char *label = sim_copy_view(sim_pod_label(late));
    json_t *fields = sim_failure_of_wait(
        state == SIM_ROTATION_LATE ? SIM_WAIT_ROTATE : SIM_WAIT_SUCCESSOR, label);
    free(label);
    sim_failure_set(fields, "awaited_pod", sim_service_pod_name(late));
    if (state == SIM_ROTATION_LATE) {
        sim_unsettled_describe(late, fields);
    }
    script_story_timed_out(script, "story/rotate", fields);
    return false;
}

/* Reads a count, or a share of the pods, rounded up as Kubernetes does for a StatefulSet. */
static void read_unavailable(const struct script_value *value)
{
    lua_State *lua = value->lua;
    struct sim_rotation_spec *spec = value->target;
    double share = 0;
    if (lua_type(lua, -1) != LUA_TSTRING || strchr(lua_tostring(lua, -1), '%') == NULL) {
        spec->unavailable_max = (uint32_t)script_read_number(value);
    } else if (rp_quantity_share(rp_view_text(lua_tostring(lua, -1)), &share) != 0 || share > 1) {
        luaL_error(lua, "%s: '%s' is neither a count nor a share such as \"25%%\"", value->what,
                   lua_tostring(lua, -1));
    } else {
        const double wanted = share * (double)spec->pod_count;
        const uint32_t whole = (uint32_t)wanted;
        spec->unavailable_max = wanted - whole > 1e-9 ? whole + 1 : whole; /* 7% of 100 is 7 */
    }
    if (spec->unavailable_max == 0) {
        luaL_error(lua, "c:rotate: max_unavailable must be at least 1");
    }
}

#define ROTATION(member) SCRIPT_MEMBER(struct sim_rotation_spec, member)
#define READ_LAST        .pass = 2, .label = SCRIPT_LABEL_TABLE
static const struct script_option rotate_options[] = {
    {"nodes", SCRIPT_NODES, .is_manual = true, .by_default = "all"},
    {"max_unavailable", SCRIPT_DRAWN_COUNT, .read = read_unavailable, .max = SCRIPT_NODE_COUNT_MAX,
     .by_default = "1", .summary = "pods at a time; a percentage is rounded up"},
    {"grace", SCRIPT_DURATION, .to = ROTATION(each.grace_ns), READ_LAST, .by_default = "30s"},
    {"identity", SCRIPT_CHOICE, .to = ROTATION(each.is_new_identity), .pass = 1,
     .words = SCRIPT_WORDS("new", "stable"), .by_default = "stable"},
    {"volume", SCRIPT_CHOICE, .to = ROTATION(each.is_volume_lost), .pass = 1,
     .words = SCRIPT_WORDS("lost", "keep"), .by_default = "keep"},
    {"start_delay", SCRIPT_DURATION_RANGE, .to = ROTATION(start_delay_ns), .by_default = "1s..10s"},
    {"release", SCRIPT_RELEASE, .to = ROTATION(each.release), .version = ROTATION(each.version),
     .given = ROTATION(each.has_release), READ_LAST},
    {"config", SCRIPT_CONFIG, .to = ROTATION(each.config), READ_LAST},
    {"ready_timeout", SCRIPT_DURATION, .to = ROTATION(ready_timeout_ns), .by_default = "5m",
     .summary = "time that each pod may take to become ready"},
    {"address", SCRIPT_CHOICE, .to = ROTATION(each.is_address_kept), .pass = 1,
     .words = SCRIPT_WORDS("keep", "new"), .by_default = "new"},
    {0},
};

static int call_rotate(lua_State *lua)
{
    struct script *script = script_of(lua);
    struct sim_rotation_spec spec = {.unavailable_max = 1,
                                     .each.grace_ns = SCRIPT_GRACE_NS,
                                     .start_delay_ns = {RP_NS_PER_S, 10 * RP_NS_PER_S},
                                     .ready_timeout_ns = 300 * RP_NS_PER_S};
    const struct script_table options = script_open_options(lua, &spec);
    if (!script_get(lua, options.index, "nodes")) {
        lua_pushliteral(lua, "all");
    }
    spec.pods = script_take_nodes(lua, -1, "c:rotate: nodes", false, &spec.pod_count);
    for (size_t index = 0; index < spec.pod_count; index += 1) {
        if (sim_pod_is_gone(spec.pods[index])) {
            const char *subject =
                lua_pushfstring(lua, "nodes: %s", sim_pod_display_name(spec.pods[index]));
            return script_prevented_by_replacement(lua, spec.pods[index], subject);
        }
    }
    script_read_table(&options);
    spec.start_delay_ns.low += script->restart_ns;
    spec.start_delay_ns.high += script->restart_ns;
    if (spec.each.is_new_identity &&
        sim_world_node_count(script_world(lua)) + spec.pod_count > SCRIPT_NODE_COUNT_MAX) {
        return luaL_error(lua, "c:rotate: more than %d nodes, including the new identities",
                          (int)SCRIPT_NODE_COUNT_MAX);
    }
    for (size_t index = 0; index < spec.pod_count && spec.each.is_new_identity; index += 1) {
        script_note_replacement(lua, spec.pods[index]);
    }
    if (spec.pod_count == 0) {
        sim_effect_explain(script_expect_effect(lua, "rollout", NULL), "`nodes` is empty", false);
    }
    struct sim_rotation *rotation = sim_rotation_new(script_world(lua), &spec, &script->draw_rng);
    const struct script_goal goal = {"rotate", rotation_holds, .context = rotation};
    return script_await(lua, goal, RP_TIME_NEVER, 0, script_resume_succeeded);
}

const struct script_call script_cluster_calls[] = {
    SCRIPT_CALL("c:node", call_node, LOOK, READS,
                "Returns a node. In a drill, no id means the local node.",
                SCRIPT_PARAMETERS({"id?", SCRIPT_NODE}), .result = "replisim.Node",
                .works_in_drills = true),
    SCRIPT_CALL("c:nodes", call_nodes, LOOK, READS, "Lists the nodes that match a filter, by id.",
                .options = nodes_options, .result = "replisim.Node[]"),
    SCRIPT_CALL("c:writers", call_role, LOOK, READS, "Lists the writers.", .argument = 0,
                .result = "replisim.Node[]"),
    SCRIPT_CALL("c:readers", call_role, LOOK, READS, "Lists the readers.", .argument = 1,
                .result = "replisim.Node[]"),
    SCRIPT_CALL("c:compactors", call_role, LOOK, READS, "Lists the compactors.", .argument = 2,
                .result = "replisim.Node[]"),
    SCRIPT_CALL("c:leader", call_leader, LOOK, READS,
                "Returns the leader, or nil if there is none.", .result = "replisim.Node?"),
    SCRIPT_CALL("c:primary", call_primary, LOOK, READS,
                "Returns the primary writer, or nil if there is none.", .result = "replisim.Node?",
                .details = "A single writer is the primary while it is up. Of several, it is the "
                           "one that the leader has promoted, so there is none during a failover "
                           "or an election, or in a release that promotes no writer."),
    SCRIPT_CALL("c:has_outage", call_has_outage, LOOK, READS,
                "Returns true while there is no reader or no writer.", .result = "boolean"),
    SCRIPT_CALL("c:write_stage", call_write_stage, LOOK, READS,
                "Returns the earliest stage among the writes until a time.",
                SCRIPT_PARAMETERS({"time", SCRIPT_DURATION}), .result = "string",
                .details =
                    "The stages are \"buffered\", \"pending\" and \"visible\". A write is pending "
                    "while a queried pod would answer without it. Lost writes, and pods that "
                    "do not replicate, are ignored."),
    SCRIPT_CALL("c:add", call_add, WORK, CHANGES, "Adds a pod, or a twin of one that exists.",
                .options = add_options, .result = "replisim.Node",
                .details =
                    "The call returns immediately. With the `id` of an existing pod it creates a "
                    "twin, which has an empty volume and its own address (behaviour.md 16). "
                    "\"reader-2#1\" and \"reader-2#2\" name the two pods. Plain \"reader-2\" means "
                    "the newest in calls, and the first in results."),
    SCRIPT_CALL("c:manifest", call_manifest, LOOK, READS, "Lists the committed files, by path.",
                .result = "{ path: string, sha256: string, origin_node_id: string, size_bytes: "
                          "integer, lsn: integer }[]"),
    SCRIPT_CALL("c:events", call_events, LOOK, READS,
                "Counts the events of a node since its start.",
                SCRIPT_PARAMETERS({"node", SCRIPT_NODE}), .result = "integer"),
    SCRIPT_CALL("c:allocations", call_allocations, LOOK, READS,
                "Counts the memory blocks of all nodes.", .result = "integer",
                .details = "Those of consensus and shared manifest entries do not count."),
    SCRIPT_CALL("c:rotate", call_rotate, FAULT, SLEEPS, "Replaces pods, a few at a time.",
                .options = rotate_options, .result = SCRIPT_SUCCESS,
                .details = "Pods that are down come first. The call returns when the last pod is "
                           "ready. Other options are those of `n:replace`."),
    {0},
};
