#include "sim/script/record/script_record.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sim/cluster/recover.h"
#include "sim/run/run.h"
#include "sim/script/record/script_record_text.h"

struct script_record {
    FILE *file;
    uint64_t number;         /* of calls */
    uint64_t name_count;     /* of objects */
    bool has_call;           /* what is drawn belongs to the latest call */
    bool is_ended;           /* the story is over */
    struct sim_builder text; /* of the latest call */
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

/* ---- Words ------------------------------------------------------------------------------------ */

/* The variable that holds a cluster: `c`, or `c_` and its name. */
static void put_cluster_name(struct sim_world *world, struct sim_world *first,
                             struct sim_builder *text)
{
    sim_builder_text(text, "c");
    if (world == NULL || world == first) {
        return;
    }
    sim_builder_text(text, "_");
    for (const char *at = sim_world_spec(world)->cluster.name; *at != '\0'; at += 1) {
        bool is_plain = strchr("-.", *at) == NULL;
        sim_builder_append(text, rp_view_make(is_plain ? at : "_", 1));
    }
}

static bool put_receiver(lua_State *lua, struct sim_builder *text)
{
    const struct script_binding *binding = lua_touserdata(lua, lua_upvalueindex(1));
    const enum script_object object = binding->object;
    struct sim_world *world = script_world(lua);
    if (object == SCRIPT_OBJECT_ATTACKER) {
        return record_put_value(lua, 1, 0, world, text);
    }
    put_cluster_name(world, script_of(lua)->world, text);
    if (object == SCRIPT_OBJECT_CLUSTER || object == SCRIPT_OBJECT_NET) {
        sim_builder_text(text, object == SCRIPT_OBJECT_NET ? ".net" : "");
        return true;
    }
    const bool is_node = object == SCRIPT_OBJECT_NODE;
    if (is_node ? script_to_handle(lua, 1, object) == NULL : script_self_name(lua) == NULL) {
        return false;
    }
    sim_builder_text(text, is_node                           ? ":node("
                           : object == SCRIPT_OBJECT_MACHINE ? ":machine("
                                                             : ":controller(");
    sim_literal_string(text, is_node ? sim_pod_name(script_self(lua))
                                     : rp_view_text(script_self_name(lua)));
    sim_builder_text(text, ")");
    return true;
}

static bool put_arguments(lua_State *lua, struct sim_builder *text)
{
    struct sim_world *world = script_world(lua);
    const int top = lua_gettop(lua);
    const bool is_cluster = is_method(lua, "cluster");
    int count = top;
    while (count > 1 && lua_isnil(lua, count) && !is_method(lua, "hostile")) {
        count -= 1;
    }
    if (is_cluster) {
        (void)lua_getfield(lua, 1, "params");
    }
    const size_t opening = text->length_bytes;
    sim_builder_text(text, "(");
    bool is_good = true;
    for (int index = 2; index <= count && is_good; index += 1) {
        sim_builder_text(text, index > 2 ? ", " : "");
        is_good = is_cluster ? record_put_cluster(lua, index, top + 1, world, text)
                             : record_put_value(lua, index, 0, world, text);
    }
    /* "f({ a = 1 })" is "f{ a = 1 }"; a table that has a name keeps its brackets. */
    if (count == 2 && text->bytes[opening + 1] == '{') {
        memmove(text->bytes + opening, text->bytes + opening + 1, text->length_bytes-- - opening);
    } else {
        sim_builder_text(text, ")");
    }
    lua_settop(lua, top);
    return is_good;
}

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

static void write_call(lua_State *lua)
{
    const struct script_call *call = script_running_call(lua);
    struct script *script = script_of(lua);
    struct script_record *record = script->record;
    struct sim_builder *text = &record->text;
    sim_builder_truncate(text, 0);
    const enum script_call_kind kind = recorded_kind(call);
    const bool is_polled = script->is_condition && kind != SCRIPT_CALL_LOOK;
    bool is_good = !is_polled && lua_gettop(lua) >= 1 && put_receiver(lua, text);
    sim_builder_format(text, ":%s", script_call_method(call));
    /* A function cannot be told; that somebody waited can. */
    record->has_call = is_good && (kind == SCRIPT_CALL_JUDGE || put_arguments(lua, text));
    record->number += 1;
    if (record->has_call) {
        write_line(script, "C\t%" PRIu64 "\t%" PRIu64 "\t%" PRIu64 "\t%s\t%s", record->number,
                   now_of(script), script->task_number, script_call_text(kind), text->bytes);
    }
}

/* Gives the first result a name, by which later calls refer to it. */
static void name_result(lua_State *lua, const char *prefix, struct sim_builder *name)
{
    sim_builder_format(name, "%s%" PRIu64, prefix, ++script_of(lua)->record->name_count);
    (void)luaL_getsubtable(lua, LUA_REGISTRYINDEX, SCRIPT_RECORD_NAMES);
    lua_pushvalue(lua, 1);
    lua_pushstring(lua, name->bytes);
    lua_rawset(lua, -3);
    lua_pop(lua, 1);
}

static void write_path(lua_State *lua, int index, uint64_t number, lua_Integer row)
{
    struct sim_builder *path = &script_of(lua)->record->text;
    sim_builder_truncate(path, 0);
    sim_literal_string(path, script_view(lua, index));
    write_line(script_of(lua), "P\t%" PRIu64 "\t%lld\t%s", number, (long long)row, path->bytes);
}

/* Writes the end of a call, whose results are on the stack. Later calls refer to new files by their paths. */
static void write_end(lua_State *lua, uint64_t number)
{
    struct script *script = script_of(lua);
    struct sim_builder *name = &script->record->text;
    sim_builder_truncate(name, 0);
    if (is_method(lua, "attacker")) {
        name_result(lua, "attacker_", name);
    } else if (is_method(lua, "capture") && lua_istable(lua, 1)) {
        name_result(lua, "capture_", name);
    } else if (is_method(lua, "cluster")) {
        put_cluster_name(script_world(lua), script->world, name);
    }
    write_line(script, "E\t%" PRIu64 "\t%" PRIu64 "\t%s", number, now_of(script), name->bytes);
    if (is_method(lua, "compact") && lua_type(lua, 1) == LUA_TSTRING) {
        write_path(lua, 1, number, 0);
    } else if (is_method(lua, "flush") && lua_istable(lua, 1)) {
        for (lua_Integer row = 1; lua_rawgeti(lua, 1, row) == LUA_TSTRING; row += 1) {
            write_path(lua, -1, number, row);
            lua_pop(lua, 1);
        }
        lua_pop(lua, 1);
    }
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
    luaL_checkstack(lua, 16, NULL);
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
    struct sim_builder *text = &script->record->text;
    sim_builder_truncate(text, 0);
    const int params = 3; /* as sections are read: declaration, table, parameters */
    if (strcmp(section, "cluster") == 0 ? record_put_cluster(lua, -1, params, NULL, text)
                                        : record_put_value(lua, -1, 0, NULL, text)) {
        write_line(script, "D\t%s\t%s", section, text->bytes);
    }
}

/* The first such string of the call is replaced: ranges are drawn from in the order of their keys, and
 * equal ones are alike. */
static void replace_range(lua_State *lua, int index, int64_t value, bool is_duration)
{
    struct script_record *record = script_of(lua)->record;
    struct sim_builder quoted = {0}, changed = {0};
    sim_literal_string(&quoted, script_view(lua, index));
    const char *at = record->has_call ? strstr(record->text.bytes, quoted.bytes) : NULL;
    if (at != NULL) {
        sim_builder_append(&changed,
                           rp_view_make(record->text.bytes, (size_t)(at - record->text.bytes)));
        if (is_duration) {
            sim_literal_duration(&changed, value);
        } else {
            sim_builder_format(&changed, "%" PRId64, value);
        }
        sim_builder_text(&changed, at + quoted.length_bytes);
        sim_builder_clear(&record->text);
        record->text = changed;
        write_line(script_of(lua), "R\t%" PRIu64 "\t%s", record->number, changed.bytes);
    }
    sim_builder_clear(&quoted);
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
    struct sim_builder why = {0};
    /* The final checks stop nodes on purpose. */
    const bool is_lost = !script->record->is_ended && sim_recover_leader_text(world, "", &why);
    write_line(script, "V\t%" PRIu64 "\t%s\t%s\t%s", violation->time_ns, violation->property,
               violation->place, is_lost ? why.bytes : "");
    sim_builder_clear(&why);
}

/* Its line names the cluster `c`: in another one, that name is bound first. */
static void on_decided(void *context, struct sim_world *world, const struct sim_decision *decision)
{
    static const char opening[] = "function() ";
    struct script *script = context;
    char *lua = decision->is_applied ? sim_decision_lua(decision) : NULL;
    const char *body = lua == NULL ? NULL : strstr(lua, opening);
    if (body == NULL) {
        free(lua);
        return;
    }
    struct sim_builder text = {.bytes = NULL};
    body += sizeof opening - 1;
    sim_builder_append(&text, rp_view_make(lua, (size_t)(body - lua)));
    if (world != script->world) {
        sim_builder_text(&text, "local c = ");
        put_cluster_name(world, script->world, &text);
        sim_builder_text(&text, " ");
    }
    write_line(script, "N\t%" PRIu64 "\t%s%s", decision->at_ns, text.bytes, body);
    sim_builder_clear(&text);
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
        free(record);
    }
}
