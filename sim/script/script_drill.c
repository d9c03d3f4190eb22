/* Runs the scenario of a drill with the ordinary scheduler on a clock of its own. There is no simulated cluster, so
 * only the calls that are declared with `works_in_drills` are available. */
#include "sim/script/script_drill.h"

#include <stdlib.h>

#include "sim/base/literal.h"
#include "sim/script/api.h"
#include "sim/script/calls/calls.h"
#include "sim/script/declare/script_declare.h"

#define DRILL_KEY "script.drill" /* The registry holds the struct script_drill under this name. */

#define TASK_COUNT_MAX   10000u
#define RESUME_COUNT_MAX 1000000u

/* ---- The clock ----------------------------------------------------------------------------------- */

static rp_time_ns clock_now(void *queue)
{
    return sim_event_queue_now(queue);
}

static void clock_schedule(void *queue, rp_time_ns at_ns, sim_event_fn run, void *context,
                           uint64_t argument)
{
    (void)sim_event_queue_add(queue, at_ns, SIM_EVENT_STORY, run, context, argument);
}

/* ---- Steps --------------------------------------------------------------------------------------- */

/* Adds a step for the receiver at the current time. The caller completes it, and gives it a text. */
static struct script_drill_step *add_step(lua_State *lua, enum script_drill_kind kind)
{
    (void)lua_getfield(lua, LUA_REGISTRYINDEX, DRILL_KEY);
    struct script_drill *drill = lua_touserdata(lua, -1);
    if (drill->step_count == SCRIPT_DRILL_STEP_MAX) {
        luaL_error(lua, "a drill has at most %d faults", (int)SCRIPT_DRILL_STEP_MAX);
    }
    struct script_drill_step *step =
        SIM_APPEND_IN(sim_libc_alloc(), drill->steps, drill->step_count, drill->step_capacity);
    step->at_ns = script_now(lua);
    step->is_repeated = script_running_task(lua)->is_endless;
    step->kind = kind;
    step->node =
        lua_getiuservalue(lua, 1, 2) == LUA_TNIL ? NULL : sim_copy_text(lua_tostring(lua, -1));
    lua_pop(lua, 2);
    return step;
}

/* Appends a duration without Lua's quotes, which logs would escape. */
static void append_duration(struct sim_builder *text, const char *before, int64_t duration_ns)
{
    struct sim_builder quoted = {0};
    sim_literal_duration(&quoted, duration_ns);
    sim_builder_format(text, "%s%.*s", before, (int)quoted.length_bytes - 2, quoted.bytes + 1);
    sim_builder_clear(&quoted);
}

/* Moves the text into the step, followed by the source location of the call: " (drill.lua:7)". */
static int set_step_description(lua_State *lua, struct script_drill_step *step,
                                struct sim_builder *text)
{
    char place[128];
    script_write_place(lua, place, sizeof place);
    size_t place_length = strlen(place);
    step->place_at = text->length_bytes + 2;
    sim_builder_format(text, " (%.*s)", place_length < 2 ? 0 : (int)place_length - 2, place);
    step->text = sim_builder_take(text);
    return 0;
}

/* Adds a step that ends all faults of a kind. */
static int add_repair_step(lua_State *lua, enum script_drill_kind kind)
{
    struct script_drill_step *step = add_step(lua, kind);
    struct sim_builder text = {0};
    step->is_right = true;
    sim_builder_text(&text, script_call_method(script_running_call(lua)));
    return set_step_description(lua, step, &text);
}

/* Adds a disk fault step. If the scenario gives a range, the step's text shows the randomly drawn value. */
static void add_disk_step(lua_State *lua, enum fault_disk_kind kind,
                          struct script_disk_change change)
{
    const struct fault_disk_row *row = &fault_disk_rows[kind];
    if (kind == FAULT_DISK_TORN || kind == FAULT_DISK_LOSE_UNSYNCED ||
        kind == FAULT_DISK_LIE_ABOUT_SYNC || kind == FAULT_DISK_NO_TIMESTAMPS) {
        luaL_error(lua, "n:disk: %s: works only on a simulated disk", row->key);
    }
    struct script_drill_step *step = add_step(lua, SCRIPT_DRILL_DISK);
    struct sim_builder text = {0};
    step->disk.kind = kind;
    step->disk.is_set = change.is_set;
    step->disk.value = change.value;
    sim_builder_format(&text, "disk %s", row->key);
    if (change.is_set && row->value == FAULT_VALUE_SIZE) {
        sim_builder_format(&text, " = %llu", (unsigned long long)change.value);
    } else if (change.is_set && row->value == FAULT_VALUE_CHANCE) {
        sim_builder_text(&text, " = ");
        (void)script_get(lua, 2, row->key);
        if (lua_type(lua, -1) == LUA_TSTRING) {
            sim_literal_string(&text, script_view(lua, -1));
        } else {
            script_literal_put_number(&text, lua_tonumber(lua, -1));
        }
        lua_pop(lua, 1);
    } else if (change.is_set && row->value != FAULT_VALUE_FLAG) {
        append_duration(&text, " = ", (int64_t)change.value);
    }
    (void)set_step_description(lua, step, &text);
}

static int node_disk(lua_State *lua)
{
    struct script_disk_options options = {.is_any = false};
    script_read_options(lua, &options);
    for (enum fault_disk_kind kind = 0; kind < FAULT_DISK_COUNT; kind += 1) {
        if (options.changes[kind].is_given) {
            add_disk_step(lua, kind, options.changes[kind]);
        }
    }
    return options.is_any ? 0 : add_repair_step(lua, SCRIPT_DRILL_DISK);
}

static int node_clock(lua_State *lua)
{
    struct script_clock_options change = {.has_skew = false};
    lua_settop(lua, 2);
    script_read_options(lua, &change);
    if (!change.has_skew && !change.has_jump && !change.has_drift) {
        return add_repair_step(lua, SCRIPT_DRILL_CLOCK);
    }
    struct script_drill_step *step = add_step(lua, SCRIPT_DRILL_CLOCK);
    struct sim_builder text = {0};
    step->clock.has_skew = change.has_skew;
    step->clock.has_drift = change.has_drift;
    step->clock.skew_ns = change.skew_ns;
    step->clock.jump_ns = change.jump_ns;
    step->clock.drift_ppm = change.drift_ppm;
    sim_builder_text(&text, "clock");
    if (change.has_skew) {
        append_duration(&text, " skew = ", change.skew_ns);
    }
    if (change.has_jump) {
        append_duration(&text, " jump = ", change.jump_ns);
    }
    if (change.has_drift) {
        sim_builder_format(&text, " drift_ppm = %lld", (long long)change.drift_ppm);
    }
    return set_step_description(lua, step, &text);
}

static void read_hostile_fault_paths(lua_State *lua, struct script_drill_step *step)
{
    if (!lua_istable(lua, -1)) {
        luaL_error(lua, "n:hostile: paths: a drill takes a list of paths, not a pattern");
    }
    lua_Integer count = luaL_len(lua, -1);
    if (count < 0 || count > SCRIPT_FILE_COUNT_MAX) {
        luaL_error(lua, "n:hostile: paths: more than a million paths");
    }
    step->paths = sim_calloc((size_t)count + 1, sizeof *step->paths);
    for (lua_Integer row = 1; row <= count; row += 1) {
        lua_rawgeti(lua, -1, row);
        const char *path = script_take_text(lua, -1, "n:hostile: paths");
        step->paths[step->path_count++] = sim_copy_text(path);
        lua_pop(lua, 1);
    }
}

static int node_hostile(lua_State *lua)
{
    struct script_hostile_options options = {.spec.chance = FAULT_CHANCE_ALWAYS};
    if (lua_isnoneornil(lua, 2)) {
        return add_repair_step(lua, SCRIPT_DRILL_HOSTILE);
    }
    script_read_options(lua, &options);
    struct script_drill_step *step = add_step(lua, SCRIPT_DRILL_HOSTILE);
    struct sim_builder text = {0};
    step->hostile = options.spec;
    step->hostile_ns = options.duration_ns;
    sim_builder_format(&text, "hostile %s", fault_hostile_name(step->hostile.kind));
    (void)set_step_description(lua, step, &text);
    if (script_get(lua, 2, "paths")) {
        read_hostile_fault_paths(lua, step);
    }
    return 0;
}

/* ---- Objects ------------------------------------------------------------------------------------- */

static void push_drill_object(lua_State *lua, enum script_object object)
{
    script_push_object(lua, (struct script_handle){.object = object}, sizeof(struct script_handle));
}

/* Implements c:node in a drill, where a node object has no pod. The object's second Lua user value is the node's id, or
 * nil for the node that loads the drill file. */
static int call_node(lua_State *lua)
{
    lua_settop(lua, 2);
    if (!lua_isnil(lua, 2)) {
        (void)script_take_name(lua, 2, "c:node");
    }
    push_drill_object(lua, SCRIPT_OBJECT_NODE);
    lua_pushvalue(lua, 2);
    (void)lua_setiuservalue(lua, -2, 2);
    return 1;
}

static int refuse_call_in_drill(lua_State *lua)
{
    const struct script_call *call = script_running_call(lua);
    return luaL_error(lua,
                      "%s:%s: is not available on a real node; a drill has n:clock, n:disk and "
                      "n:hostile, with c:node, c:sleep, c:at, c:every, c:go and c:now",
                      script_call_variable(call), script_call_method(call));
}

static void rebind_call_for_drill(struct script_binding *binding)
{
    static const luaL_Reg own[] = {{"c:node", call_node},
                                   {"n:clock", node_clock},
                                   {"n:disk", node_disk},
                                   {"n:hostile", node_hostile}};
    for (size_t row = 0; row < sizeof own / sizeof own[0]; row += 1) {
        if (strcmp(own[row].name, binding->call->name) == 0) {
            binding->function = own[row].func;
        }
    }
    if (!binding->call->works_in_drills) {
        binding->function = refuse_call_in_drill;
        binding->guard = SCRIPT_UNGUARDED;
    }
}

/* The arguments are the scenario's table, its parameters and the drill. */
static int set_up_drill_lua_api(lua_State *lua)
{
    lua_setfield(lua, LUA_REGISTRYINDEX, DRILL_KEY);
    script_bind_api(lua, rebind_call_for_drill);
    script_declare_drawn(lua, 1, 2);
    luaL_getmetatable(lua, SCRIPT_NODE_TYPE);
    script_set_text(lua, "__tostring", NULL); /* __tostring needs a pod, and drills have none. */
    push_drill_object(lua, SCRIPT_OBJECT_CLUSTER);
    const int cluster = lua_gettop(lua);
    /* Store the cluster's fields in its method table (the upvalue of __index), so that errors suggest them too. */
    (void)luaL_getmetafield(lua, cluster, "__index");
    (void)lua_getupvalue(lua, -1, 1);
    lua_pushvalue(lua, 2);
    lua_setfield(lua, -2, "params");
    (void)lua_getfield(lua, LUA_REGISTRYINDEX, SCRIPT_DRAWN_KEY);
    lua_setfield(lua, -2, "drawn");
    push_drill_object(lua, SCRIPT_OBJECT_RNG);
    lua_setfield(lua, -2, "rng");
    push_drill_object(lua, SCRIPT_OBJECT_NET);
    lua_setfield(lua, -2, "net");
    lua_settop(lua, cluster);
    script_story_set(lua, 1);
    return 0;
}

/* ---- Running the scenario ------------------------------------------------------------------------ */

/* Reports an error if a task of c:go or c:at is unfinished when the drill ends, rather than silently dropping it. */
static bool check_no_unfinished_tasks(struct script *script, const struct script_drill *drill)
{
    const struct script_task *task = script_story_next_task(script);
    if (task != NULL) {
        char text[SCRIPT_TEXT_MAX], place[160];
        script_task_place(task, place, sizeof place);
        (void)snprintf(text, sizeof text,
                       "%sthis would happen after `run` returns at %.6g s; add a c:sleep that "
                       "lasts until then",
                       place, (double)drill->end_ns / (double)RP_NS_PER_S);
        script_place_error(script, text);
    }
    return task == NULL;
}

static bool step_begins_fault(const struct script_drill_step *step)
{
    struct fault_disk_spec disk = {.free_bytes = 0};
    switch (step->kind) {
    case SCRIPT_DRILL_DISK:
        fault_disk_change(&disk, step->disk.kind, step->disk.is_set, step->disk.value);
        return !step->is_right && fault_disk_has(&disk, step->disk.kind);
    case SCRIPT_DRILL_CLOCK:
        return step->clock.skew_ns != 0 || step->clock.jump_ns != 0 || step->clock.drift_ppm != 0;
    default: return !step->is_right;
    }
}

/* Refuses a fault that begins when the drill ends, since it would have no effect. Faults of c:every are exempt. */
static bool check_no_fault_starts_at_end(struct script *script, const struct script_drill *drill)
{
    for (size_t index = drill->step_count; index > 0; index -= 1) {
        const struct script_drill_step *step = &drill->steps[index - 1];
        if (step->at_ns < drill->end_ns) {
            return true;
        }
        if (!step->is_repeated && step_begins_fault(step)) {
            char text[SCRIPT_TEXT_MAX];
            const char *place = step->text + step->place_at;
            int place_length = (int)strlen(place) - 1;
            (void)snprintf(text, sizeof text,
                           "%.*s%s%.*s: `run` returns here, which ends all faults; add a c:sleep "
                           "for the duration of this one",
                           place_length, place, place_length == 0 ? "" : ": ",
                           (int)step->place_at - 2, step->text);
            script_place_error(script, text);
            return false;
        }
    }
    return true;
}

/* The scenario's table and its parameters are on the stack. Returns false after setting the script's error. */
static bool run_scenario(struct script *script, struct sim_event_queue *queue,
                         struct script_drill *drill)
{
    lua_pushcfunction(script->lua, set_up_drill_lua_api);
    lua_insert(script->lua, -3);
    lua_pushlightuserdata(script->lua, drill);
    if (!script_pcall(script, 3, 0)) {
        return false;
    }
    script_story_begin(script);
    for (size_t resume_count = 1; !script_story_is_dropped(script); resume_count += 1) {
        if (resume_count == RESUME_COUNT_MAX) {
            script_place_error(script, "run: a drill must end within a million sleeps");
            return false;
        }
        const bool has_run = sim_event_queue_step(queue);
        RP_ASSERT(has_run); /* The sleeping `run` function always has a wake-up event queued. */
    }
    drill->end_ns = sim_event_queue_now(queue);
    return script->error[0] == '\0' && check_no_unfinished_tasks(script, drill) &&
           check_no_fault_starts_at_end(script, drill);
}

int script_drill_read(const char *path, uint64_t seed, FILE *log, struct script_drill *drill_out,
                      char error_out[SCRIPT_TEXT_MAX])
{
    struct script *script = script_new(path, seed, log);
    struct sim_event_queue *queue = sim_event_queue_new(sim_libc_alloc());
    struct script_declaration declaration = {.sets = NULL};
    memset(drill_out, 0, sizeof *drill_out);
    script->push_tables = script_push_tables;
    script_story_new(script, &(struct script_clock){queue, clock_now, clock_schedule, NULL,
                                                    TASK_COUNT_MAX, UINT64_MAX});
    const bool is_ok = script_declare_load(script) && script_declare_head(script, &declaration) &&
                       run_scenario(script, queue, drill_out);
    if (!is_ok) {
        script_copy_error(error_out, script->error);
        script_drill_clear(drill_out);
    }
    script_about_clear(&declaration.head);
    script_story_free(script);
    sim_event_queue_free(queue);
    script_free(script);
    return is_ok ? 0 : RP_ERR_INVALID;
}

void script_drill_clear(struct script_drill *drill)
{
    for (size_t index = 0; index < drill->step_count; index += 1) {
        struct script_drill_step *step = &drill->steps[index];
        for (size_t row = 0; row < step->path_count; row += 1) {
            free(step->paths[row]);
        }
        free(step->paths);
        free(step->node);
        free(step->text);
    }
    free(drill->steps);
    memset(drill, 0, sizeof *drill);
}
