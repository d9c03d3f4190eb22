#include "sim/script/record/script_record.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/json_value.h"
#include "sim/base/literal.h"
#include "sim/truth/recover.h"
#include "sim/run/run.h"

struct script_record {
    FILE *file;
    uint64_t number;         /* of calls */
    bool has_call;           /* what is drawn belongs to the latest call */
    bool is_ended;           /* the story is over */
    struct sim_builder text; /* of the latest call */
    struct sim_builder scratch;
};

__attribute__((format(printf, 2, 3))) static void write_line(const struct script *script,
                                                             const char *format, ...)
{
    FILE *file = script->record->file;
    va_list arguments;
    va_start(arguments, format);
    (void)vfprintf(file, format, arguments);
    va_end(arguments);
    (void)fputc('\n', file);
    (void)fflush(file);
}

static rp_time_ns now_of(const struct script *script)
{
    return script->world == NULL ? 0 : sim_world_now(script->world);
}

static bool is_method(lua_State *lua, const char *method)
{
    return strcmp(script_call_method(script_running_call(lua)), method) == 0;
}

/* Returns the variable that holds a cluster: `c`, or `c_` and its name. It is valid until the next use of `scratch`. */
static const char *cluster_variable(const struct script *script, struct sim_world *world)
{
    struct sim_builder *variable = &script->record->scratch;
    if (world == NULL || world == script->world) {
        return "c";
    }
    sim_builder_truncate(variable, 0);
    sim_builder_format(variable, "c_%s", sim_world_spec(world)->cluster.name);
    for (char *at = variable->bytes; (at = strpbrk(at, "-.")) != NULL;) {
        *at = '_';
    }
    return variable->bytes;
}

static const char *quote(lua_State *lua, int index)
{
    struct sim_builder *quoted = &script_of(lua)->record->scratch;
    sim_builder_truncate(quoted, 0);
    sim_literal_string(quoted, script_view(lua, index));
    return quoted->bytes;
}

/* ---- Native functions of call_text.lua --------------------------------------------------------- */

static int native_quote(lua_State *lua)
{
    lua_pushstring(lua, quote(lua, 1));
    return 1;
}

/* Calls a function with the parameters. What it draws was, or will be, drawn by the run. */
static int native_compute(lua_State *lua)
{
    const struct sim_rng rng = script_of(lua)->math_rng;
    lua_pushvalue(lua, 1);
    script_compute(lua, 2);
    script_of(lua)->math_rng = rng;
    return 1;
}

/* Returns the label of a node and the variable of its cluster, or nothing for any other value. */
static int native_locate_node(lua_State *lua)
{
    const struct script_handle *node = script_to_handle(lua, 1, SCRIPT_OBJECT_NODE);
    if (node == NULL) {
        return 0;
    }
    (void)script_push_label(lua, node->subject);
    lua_pushstring(lua, cluster_variable(script_of(lua), node->world));
    return 2;
}

/* Returns the name of a controller as a string literal, or nil for any other value. */
static int native_controller_name(lua_State *lua)
{
    lua_settop(lua, 1);
    if (script_to_handle(lua, 1, SCRIPT_OBJECT_CONTROLLER) == NULL) {
        lua_pushnil(lua);
    } else {
        lua_pushstring(lua, script_self_name(lua));
        lua_pushstring(lua, quote(lua, 2));
    }
    return 1;
}

static int native_overrides(lua_State *lua)
{
    (void)script_push_setting(lua, "release");
    (void)script_push_setting(lua, "config");
    return 2;
}

static const luaL_Reg natives[] = {{"quote", native_quote},
                                   {"compute", native_compute},
                                   {"locate_node", native_locate_node},
                                   {"controller_name", native_controller_name},
                                   {"overrides", native_overrides},
                                   {"merged", script_native_merged},
                                   {NULL, NULL}};
static const struct script_helper call_text = {"sim.script.record.call_text", natives};

/* ---- Calls ------------------------------------------------------------------------------------ */

/* Returns the kind under which a call is recorded, or SCRIPT_CALL_UNKNOWN if it is not recorded. */
static enum script_call_kind recorded_kind(const struct script_call *call)
{
    if (strcmp(call->name, "n:query") == 0) {
        return SCRIPT_CALL_WORK; /* The node pulls the files that a query missed. */
    }
    if (strcmp(call->name, "c:warn") == 0) {
        return SCRIPT_CALL_LOOK; /* The small scenario keeps the warning. */
    }
    if (strcmp(script_call_method(call), "wait") == 0) {
        return call->parameters[0].type == SCRIPT_FUNCTION ? SCRIPT_CALL_JUDGE : SCRIPT_CALL_WAIT;
    }
    const bool is_recorded = call->kind == SCRIPT_CALL_FAULT || call->kind == SCRIPT_CALL_WORK ||
                             call->kind == SCRIPT_CALL_WAIT;
    return is_recorded ? call->kind : SCRIPT_CALL_UNKNOWN;
}

/* Pushes the text of the running call, or nil if it cannot be written. */
static const char *push_call_text(lua_State *lua, enum script_call_kind kind)
{
    const struct script_binding *binding = lua_touserdata(lua, lua_upvalueindex(1));
    const int count = lua_gettop(lua);
    const bool is_polled = script_of(lua)->is_condition && kind != SCRIPT_CALL_LOOK;
    if (is_polled || script_of(lua)->is_setting_up ||
        script_to_handle(lua, 1, binding->object) == NULL) {
        return lua_pushstring(lua, NULL);
    }
    lua_newtable(lua);
    script_set_text(lua, "object", script_objects[binding->object].prefix);
    script_set_text(lua, "method", script_call_method(binding->call));
    script_set_text(lua, "cluster", cluster_variable(script_of(lua), script_world(lua)));
    /* The function of a wait cannot be written, but the fact that the scenario waited can. */
    script_set_flag(lua, "has_arguments", kind != SCRIPT_CALL_JUDGE);
    for (int index = 1; index <= count; index += 1) {
        lua_pushvalue(lua, index);
    }
    script_call_helper(lua, &call_text, "call", 1 + count, 1);
    return lua_tostring(lua, -1);
}

static void write_call(lua_State *lua)
{
    struct script *script = script_of(lua);
    struct script_record *record = script->record;
    const enum script_call_kind kind = recorded_kind(script_running_call(lua));
    const char *text = push_call_text(lua, kind);
    record->has_call = text != NULL;
    record->number += 1;
    if (record->has_call) {
        sim_builder_truncate(&record->text, 0);
        sim_builder_text(&record->text, text);
        write_line(script, "C\t%" PRIu64 "\t%" PRIu64 "\t%" PRIu64 "\t%s\t%s", record->number,
                   now_of(script), script->task_number, script_call_text(kind), text);
    }
    lua_pop(lua, 1);
}

/* Writes the end of a call, whose results are on the stack. Later calls refer to new files by their paths. */
static void write_end(lua_State *lua, uint64_t number)
{
    struct script *script = script_of(lua);
    const int top = lua_gettop(lua);
    const char *name = is_method(lua, "cluster") ? cluster_variable(script, script_world(lua)) : "";
    if (is_method(lua, "attacker") || is_method(lua, "clients") ||
        (is_method(lua, "capture") && lua_istable(lua, 1))) {
        lua_pushvalue(lua, 1);
        lua_pushstring(lua, script_call_method(script_running_call(lua)));
        script_call_helper(lua, &call_text, "name", 2, 1);
        name = lua_tostring(lua, -1);
    }
    write_line(script, "E\t%" PRIu64 "\t%" PRIu64 "\t%s", number, now_of(script), name);
    if (is_method(lua, "compact") && lua_type(lua, 1) == LUA_TSTRING) {
        write_line(script, "P\t%" PRIu64 "\t0\t%s", number, quote(lua, 1));
    } else if (is_method(lua, "flush") && lua_istable(lua, 1)) {
        for (int row = 1; lua_rawgeti(lua, 1, row) == LUA_TSTRING; lua_pop(lua, 1), row += 1) {
            write_line(script, "P\t%" PRIu64 "\t%d\t%s", number, row, quote(lua, -1));
        }
    }
    lua_settop(lua, top);
}

static int recorded_end(lua_State *lua, int status, lua_KContext number)
{
    if (status != LUA_OK && status != LUA_YIELD) {
        write_line(script_of(lua), "X\t%" PRIu64, (uint64_t)number);
        return lua_error(lua);
    }
    script_record_rest(script_of(lua));
    write_end(lua, (uint64_t)number);
    return lua_gettop(lua);
}

/* The upvalues are the binding and the method. */
static int recorded_call(lua_State *lua)
{
    int count = lua_gettop(lua);
    luaL_checkstack(lua, count + 16, NULL);
    write_call(lua);
    const lua_KContext number = (lua_KContext)script_of(lua)->record->number;
    lua_pushvalue(lua, lua_upvalueindex(2));
    lua_insert(lua, 1);
    return recorded_end(lua, lua_pcallk(lua, count, LUA_MULTRET, 0, number, recorded_end), number);
}

/* ---- Hooks ------------------------------------------------------------------------------------ */

void script_record_wrap(lua_State *lua, const struct script_call *call)
{
    if (script_of(lua)->record != NULL && recorded_kind(call) != SCRIPT_CALL_UNKNOWN) {
        (void)lua_getupvalue(lua, -1, 1);
        lua_insert(lua, -2);
        lua_pushcclosure(lua, recorded_call, 2);
    }
}

void script_record_section(lua_State *lua, const char *section)
{
    struct script *script = script_of(lua);
    if (script->record == NULL || lua_isnil(lua, -1)) {
        return;
    }
    const bool is_cluster = strcmp(section, "cluster") == 0;
    lua_pushvalue(lua, -1);
    if (is_cluster) {
        lua_pushvalue(lua, 3); /* as sections are read: declaration, table, parameters */
    }
    script_call_helper(lua, &call_text, "section", is_cluster ? 2 : 1, 1);
    if (lua_isstring(lua, -1)) {
        write_line(script, "D\t%s\t%s", section, lua_tostring(lua, -1));
    }
    lua_pop(lua, 1);
}

/* The first such string of the call is replaced: ranges are drawn from in the order of their keys, and
 * equal ones are alike. */
static void replace_range(lua_State *lua, int index, int64_t value, bool is_duration)
{
    struct script_record *record = script_of(lua)->record;
    struct sim_builder changed = {0};
    const char *quoted = quote(lua, index);
    const char *at = record->has_call ? strstr(record->text.bytes, quoted) : NULL;
    if (at != NULL) {
        sim_builder_append(&changed,
                           rp_view_make(record->text.bytes, (size_t)(at - record->text.bytes)));
        if (is_duration) {
            sim_literal_duration(&changed, value);
        } else {
            sim_builder_format(&changed, "%" PRId64, value);
        }
        sim_builder_text(&changed, at + strlen(quoted));
        sim_builder_clear(&record->text);
        record->text = changed;
        write_line(script_of(lua), "R\t%" PRIu64 "\t%s", record->number, changed.bytes);
    }
}

void script_record_rest(struct script *script)
{
    if (script->record != NULL) {
        script->record->has_call = false;
    }
}

void script_record_end(struct script *script)
{
    if (script->record != NULL && !script->record->is_ended) {
        script->record->is_ended = true;
        write_line(script, "T\t%" PRIu64, now_of(script));
    }
}

/* ---- What becomes of the run ------------------------------------------------------------------ */

static void on_violated(void *context, struct sim_world *world,
                        const struct sim_violation *violation)
{
    const struct script *script = context;
    /* The final checks stop nodes on purpose. */
    json_t *why = script->record->is_ended ? NULL : sim_recover_no_leader(world);
    write_line(script, "V\t%" PRIu64 "\t%s\t%s\t%" PRIu64 "\t%s", violation->time_ns,
               violation->property, violation->place, sim_json_get_count(why, "voters"),
               sim_json_get_text(why, "text"));
    json_decref(why);
}

/* Its line names the cluster `c`: in another one, that name is bound first. */
static void on_decided(void *context, struct sim_world *world, const struct sim_decision *decision)
{
    static const char opening[] = "function() ";
    struct script *script = context;
    /* A call adds `cluster.restart` to the time that a node is down, and a decision does not. */
    struct sim_decision as_call = *decision;
    if ((decision->kind == SIM_TROUBLE_STOP || decision->kind == SIM_TROUBLE_ROTATE) &&
        decision->duration_ns >= script->restart_ns) {
        as_call.duration_ns -= script->restart_ns;
    }
    char *lua = decision->is_applied ? sim_decision_lua(&as_call) : NULL;
    const char *body = lua == NULL ? NULL : strstr(lua, opening);
    if (body != NULL) {
        const bool is_own = world == script->world;
        body += sizeof opening - 1;
        write_line(script, "N\t%" PRIu64 "\t%.*s%s%s%s%s", decision->at_ns, (int)(body - lua), lua,
                   is_own ? "" : "local c = ", is_own ? "" : cluster_variable(script, world),
                   is_own ? "" : " ", body);
    }
    free(lua);
}

void script_record_world(struct script *script, struct sim_world *world)
{
    if (script->record != NULL) {
        const struct sim_run_watch watch = {
            .context = script, .violated = on_violated, .decided = on_decided};
        sim_world_watch_run(world, &watch);
    }
}

/* ---- Birth and end ------------------------------------------------------------------------------ */

void script_record_begin(struct script *script, FILE *file)
{
    script->record = sim_calloc(1, sizeof *script->record);
    script->record->file = file;
    script->on_draw = replace_range;
}

void script_record_free(struct script_record *record)
{
    if (record != NULL) {
        sim_builder_clear(&record->text);
        sim_builder_clear(&record->scratch);
        free(record);
    }
}
