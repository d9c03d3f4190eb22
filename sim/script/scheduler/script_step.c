#include "sim/script/scheduler/script_step.h"

#include <jansson.h>

#include "sim/truth/service.h"
#include "sim/nemesis/node_fault.h"
#include "sim/script/record/script_record.h"
#include "sim/script/scheduler/script_effects.h"
#include "sim/script/scheduler/script_story_internal.h"

/* ---- c:fault_at -------------------------------------------------------------------------------- */

struct armed_fault {
    struct script_listener listener;
    const char *node; /* a label or a pod name, because the node may not exist yet */
    enum sim_node_fault kind;
    uint64_t count; /* counts down */
    rp_time_ns duration_ns;
    bool is_from_command_line;
    struct json_t *effect; /* borrowed */
    char place[128];       /* of the call */
    char label[];          /* the copy to which `node` points */
};

static void on_healed(void *context, uint64_t argument)
{
    struct script *script = context;
    (void)argument;
    script->story->fault_count -= 1;
    script_story_end_if_complete(script);
}

static bool has_name(const struct sim_pod *pod, const char *name)
{
    const char *pod_name = sim_service_pod_name(pod);
    return rp_view_is(sim_pod_label(pod), name) ||
           (pod_name != NULL && strcmp(pod_name, name) == 0);
}

static void on_trigger(struct script_listener *listener,
                       const struct sim_protocol_occurrence *occurrence, bool begins_step)
{
    struct armed_fault *fault = (struct armed_fault *)listener;
    struct script *script = listener->script;
    (void)begins_step;
    listener->is_over = has_name(occurrence->pod, fault->node) && fault->count > 0 &&
                        --fault->count == 0 && sim_pod_is_up(occurrence->pod);
    if (listener->is_over) {
        sim_effect_add(fault->effect);
        sim_node_fault_inject(occurrence->pod, fault->kind, fault->duration_ns);
        script->is_fault_injected |= fault->is_from_command_line;
        script->story->fault_count += 1; /* The final checks would cut the fault short. */
        (void)sim_world_at(script->world, sim_world_now(script->world) + fault->duration_ns,
                           on_healed, script, 0);
    }
}

#define FAULT(member) SCRIPT_MEMBER(struct armed_fault, member)
static const struct script_option fault_options[] = {
    {"node", SCRIPT_TEXT, .to = FAULT(node), .is_required = true},
    {"kind", SCRIPT_WORD, .to = FAULT(kind), .words = sim_node_fault_names, .is_required = true},
    {"count", SCRIPT_COUNT, .to = FAULT(count), .if_smaller = ": must be at least 1",
     .by_default = "1", .summary = "which occurrence"},
    {"for_", SCRIPT_DURATION, .to = FAULT(duration_ns), .if_smaller = ": must be more than 0",
     .by_default = "20s"},
    {0},
};

static int call_fault_at(lua_State *lua)
{
    struct armed_fault read = {{on_trigger, .event = script_take_event(lua, 2, "c:fault_at")},
                               .count = 1,
                               .duration_ns = 20 * RP_NS_PER_S,
                               .is_from_command_line = script_running_task(lua) == NULL};
    script_read_options(lua, &read);
    read.kind = read.kind == SIM_NODE_FAULT_COUNT ? SIM_NODE_CRASH : read.kind; /* "kill" */
    const size_t label_bytes = strlen(read.node) + 1;
    struct armed_fault *fault =
        script_listen(script_of(lua), read.listener, sizeof read + label_bytes);
    read.listener = fault->listener;
    *fault = read;
    fault->node = memcpy(fault->label, read.node, label_bytes);
    script_write_place(lua, fault->place, sizeof fault->place);
    const size_t event = read.listener.event;
    const char *reason =
        lua_pushfstring(lua, "%s did not report the event '%s' in time", fault->node,
                        event == SCRIPT_EVENT_ANY ? "any" : sim_protocol_event_name(event));
    fault->effect = script_expect_effect(lua, "trigger", NULL);
    sim_effect_explain(fault->effect, reason, false);
    return 0;
}

static bool has_node(struct sim_world *world, const char *name)
{
    bool is_known = sim_world_labelled(world, rp_view_text(name)) != NULL;
    for (size_t index = 0; !is_known && index < sim_world_pod_count(world); index += 1) {
        is_known = has_name(sim_world_pod_at(world, index), name);
    }
    return is_known;
}

bool script_steps_check_nodes(const struct script *script, char *error_out, size_t error_bytes)
{
    for (const struct script_listener *each = script->story->events.listeners; each != NULL;
         each = each->next) {
        if (each->occurred != on_trigger || each->is_over) {
            continue;
        }
        const struct armed_fault *fault = (const struct armed_fault *)each;
        if (!has_node(script->world, fault->node)) {
            (void)snprintf(error_out, error_bytes, "%sc:fault_at: the run had no node '%s'",
                           fault->place, fault->node);
            return false;
        }
    }
    return true;
}

const struct script_call script_step_calls[] = {
    SCRIPT_CALL(
        "c:fault_at", call_fault_at, FAULT, CHANGES,
        "Injects a fault when a node reports a protocol event.",
        SCRIPT_PARAMETERS({"event", SCRIPT_TEXT}), .options = fault_options, .needs_options = true,
        .details =
            "The call returns immediately, and the node need not exist yet. The final checks wait "
            "until the fault has healed. If the event never comes, the run is UNDECIDED."),
    {0},
};

/* Makes the call that `--set fault_at=` stands for, so that it is recorded like one of the scenario. */
static int arm_from_command_line(lua_State *lua)
{
    const struct script *script = script_of(lua);
    char kind[32], node[256], event[32], count[32], duration[32], excess = '\0';
    if (sscanf(script->fault_at, "%31[^:]:%255[^:]:%31[^:]:%31[0-9]:%31[^:]%c", kind, node, event,
               count, duration, &excess) != 5) {
        return luaL_error(lua,
                          "--set fault_at=%s: expected KIND:NODE:EVENT:COUNT:DURATION, as in "
                          "crash:reader-1:barrier-begin:1:20s",
                          script->fault_at);
    }
    lua_pushstring(lua, script->fault_at);
    script_record_section(lua, "fault_at");
    lua_rawgeti(lua, LUA_REGISTRYINDEX, script->story->cluster_reference);
    lua_getfield(lua, -1, "fault_at");
    lua_insert(lua, -2);
    lua_pushstring(lua, event);
    lua_newtable(lua);
    script_set_text(lua, "kind", kind);
    script_set_text(lua, "node", node);
    script_set_text(lua, "for_", duration);
    (void)lua_stringtonumber(lua, count);
    lua_setfield(lua, -2, "count");
    lua_call(lua, 3, 0);
    return 0;
}

/* ---- The list of steps ------------------------------------------------------------------------- */

struct step_list {
    struct script_listener listener;
    uint32_t counts[SIM_NODE_COUNT_MAX][SIM_PROTOCOL_EVENT_COUNT]; /* by pod number and event */
};

static void on_any_event(struct script_listener *listener,
                         const struct sim_protocol_occurrence *occurrence, bool begins_step)
{
    struct script *script = listener->script;
    const struct sim_pod *pod = occurrence->pod;
    RP_ASSERT(sim_pod_number(pod) < SIM_NODE_COUNT_MAX);
    const uint32_t count =
        ++((struct step_list *)listener)->counts[sim_pod_number(pod)][occurrence->event];
    if (begins_step && sim_pod_is_up(pod)) {
        const struct rp_view label = sim_pod_label(pod);
        json_array_append_new(script->steps,
                              json_sprintf("%.*s:%s:%u", (int)label.length_bytes,
                                           (const char *)label.bytes,
                                           sim_protocol_event_name(occurrence->event), count));
    }
    if (json_array_size(script->steps) > SCRIPT_STEP_COUNT_MAX) {
        (void)snprintf(script->error, sizeof script->error,
                       "%s: has more than %d steps; use fewer nodes or files", script->path,
                       SCRIPT_STEP_COUNT_MAX);
        script_story_fail(script);
    }
}

bool script_steps_begin(struct script *script)
{
    if (script->steps != NULL) {
        const struct script_listener listener = {on_any_event, .event = SCRIPT_EVENT_ANY};
        (void)script_listen(script, listener, sizeof(struct step_list));
    }
    return script->fault_at == NULL || script_pcall_with(script, arm_from_command_line, NULL, 0);
}
