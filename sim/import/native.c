/* The functions through which Lua reads files, looks into the index, and fails. */
#include "sim/import/native.h"

#include "sim/base/lua/host.h"
#include "sim/import/value.h"

#define OBJECT_TYPE "import.Object"
#define RECORD_TYPE "import.Record"

/* Ends an __index metamethod with the value, if `key` is the name. */
#define FIELD(name, push, value)                                                                   \
    if (strcmp(key, name) == 0) {                                                                  \
        (void)push(lua, value);                                                                    \
        return 1;                                                                                  \
    }

/* ---- Errors and memory ----------------------------------------------------------------------- */

/* Unwinds Lua if the job has failed. The job holds the message. */
static int raise_if_failed(lua_State *lua)
{
    return import_has_failed(&import_native_of(lua)->job) ? luaL_error(lua, "invalid input") : 0;
}

/* Reads an import.Place from the first argument. The result is valid until the function returns. */
static struct import_place check_place(lua_State *lua)
{
    (void)lua_getfield(lua, 1, "file");
    (void)lua_getfield(lua, 1, "line");
    return (struct import_place){luaL_checkstring(lua, -2), (size_t)lua_tointeger(lua, -1)};
}

static int fail(lua_State *lua)
{
    const char *message = luaL_checkstring(lua, 2);
    (void)import_fail(&import_native_of(lua)->job, check_place(lua), "%s", message);
    return raise_if_failed(lua);
}

static int charge(lua_State *lua)
{
    struct import_job *job = &import_native_of(lua)->job;
    job->kept_bytes += (size_t)luaL_checkinteger(lua, 2);
    (void)import_check_memory(job, check_place(lua));
    lua_pushinteger(lua, (lua_Integer)job->kept_bytes);
    return raise_if_failed(lua) + 1;
}

/* ---- Files ----------------------------------------------------------------------------------- */

/* Differs from sim_lua_push_json in that it keeps nulls and line numbers; see value.lua. */
static void push_value(lua_State *lua, const json_t *lines, json_t *value)
{
    luaL_checkstack(lua, 5, NULL);
    lua_Integer count = 0;
    if (json_is_object(value)) {
        lua_createtable(lua, 0, (int)json_object_size(value));
        lua_createtable(lua, (int)json_object_size(value), 0);
        for (void *at = json_object_iter(value); at != NULL;
             at = json_object_iter_next(value, at)) {
            const char *key = json_object_iter_key(at);
            (void)lua_pushstring(lua, key);
            lua_pushvalue(lua, -1);
            lua_rawseti(lua, -3, ++count);
            push_value(lua, lines, json_object_iter_value(at));
            lua_rawset(lua, -4);
            if (lines != NULL) {
                lua_pushinteger(lua, (lua_Integer)import_line_of(lines, value, key));
                lua_rawseti(lua, -2, -count);
            }
        }
        (void)lua_setmetatable(lua, -2);
    } else if (json_is_array(value)) {
        lua_createtable(lua, (int)json_array_size(value), 0);
        while ((size_t)count < json_array_size(value)) {
            push_value(lua, lines, json_array_get(value, (size_t)count));
            lua_rawseti(lua, -2, ++count);
        }
    } else if (json_is_null(value)) {
        lua_pushlightuserdata(lua, NULL);
    } else {
        sim_lua_push_json(lua, value);
    }
}

struct reading {
    lua_State *lua; /* has the callback at stack index 3 */
    struct import_native *native;
    struct import_consumer consumer;
    bool indexes_events;
    const struct import_item *item;
    json_t *value; /* the item's value without wrappers */
};

/* Arguments: the reading and the callback. */
static int call_back(lua_State *lua)
{
    const struct reading *reading = lua_touserdata(lua, 1);
    const struct import_item *item = reading->item;
    lua_createtable(lua, 0, 6);
    /* Incidents need no line numbers within their objects. */
    push_value(lua, reading->consumer.source == NULL ? item->lines : NULL, reading->value);
    lua_setfield(lua, -2, "value");
    IMPORT_SET_TEXT(lua, "kind", import_kind_of(reading->value));
    IMPORT_SET_TEXT(lua, "file", item->place.file);
    IMPORT_SET_INTEGER(lua, "line", item->place.line);
    IMPORT_SET_INTEGER(lua, "memory_bytes", item->memory_bytes);
    IMPORT_SET_FLAG(lua, "is_wrapped", reading->value != item->value);
    lua_call(lua, 1, 1);
    return 1;
}

/* The callback runs in protected mode, because the readers must release what they hold. */
static bool consume(void *context, const struct import_item *item)
{
    struct reading *reading = context;
    struct import_native *native = reading->native;
    reading->item = item;
    reading->value = reading->consumer.source == NULL ? item->value : import_unwrap(item->value);
    if (reading->indexes_events && strcmp(import_kind_of(reading->value), "Event") == 0) {
        import_index_event(&native->index, item->place, reading->value);
        return !import_has_failed(&native->job);
    }
    lua_State *lua = reading->lua;
    native->item = reading->value;
    native->item_place = item->place;
    lua_pushcfunction(lua, call_back);
    lua_pushlightuserdata(lua, reading);
    lua_pushvalue(lua, 3);
    const int status = lua_pcall(lua, 2, 1, 0);
    native->item = NULL;
    if (status == LUA_ERRMEM) {
        (void)import_fail_too_large(&native->job, item->place);
    } else if (status != LUA_OK && !import_has_failed(&native->job)) {
        rp_panic(__FILE__, __LINE__, lua_tostring(lua, -1));
    } else if (status == LUA_OK && lua_toboolean(lua, -1)) {
        import_skip(&reading->consumer, item->place.line);
    }
    lua_pop(lua, 1);
    return status == LUA_OK;
}

static int read_file(lua_State *lua)
{
    enum { MANIFESTS, EVENTS, PODS };
    static const char *const contents[] = {"manifests", "events", "pods", NULL};
    struct import_native *native = import_native_of(lua);
    const size_t index = (size_t)luaL_checkinteger(lua, 1) - 1;
    const int content = luaL_checkoption(lua, 2, NULL, contents);
    RP_ASSERT(index < native->file_count);

    struct import_source source = {.skipped_count = 0};
    struct reading reading = {.lua = lua, .native = native, .indexes_events = content == EVENTS};
    reading.consumer =
        (struct import_consumer){&reading, consume, content == MANIFESTS ? NULL : &source};
    const bool is_read = import_read_items(&native->job, &native->files[index], &reading.consumer);
    RP_ASSERT(is_read != import_has_failed(&native->job));
    native->index.ignores_status_times |= content == EVENTS && source.table.now_s != 0;

    lua_newtable(lua);
    IMPORT_SET_INTEGER(lua, "event_count", native->index.event_count);
    IMPORT_SET_INTEGER(lua, "skipped_count", source.skipped_count);
    IMPORT_SET_INTEGER(lua, "first_skipped_line", source.first_skipped_line);
    IMPORT_SET_FLAG(lua, "is_table", source.table.now_s != 0);
    IMPORT_SET_INTEGER(lua, "now_s", source.table.now_s);
    IMPORT_SET_FLAG(lua, "is_dated", source.table.is_dated);
    IMPORT_SET_FLAG(lua, "has_coarse_times", source.table.has_coarse_times);
    return raise_if_failed(lua) + 1;
}

/* ---- The index ------------------------------------------------------------------------------- */

static int index_pod(lua_State *lua)
{
    struct import_native *native = import_native_of(lua);
    RP_ASSERT(native->item != NULL);
    const json_t *container = json_array_get(import_get(native->item, "spec.containers"),
                                             (size_t)luaL_optinteger(lua, 1, 0) - 1);
    import_index_pod(&native->index, native->item_place, native->item, container,
                     lua_toboolean(lua, 2));
    return raise_if_failed(lua);
}

static int object_count(lua_State *lua)
{
    lua_pushinteger(lua, (lua_Integer)import_native_of(lua)->index.objects.count);
    return 1;
}

/* Returns the object whose number is at the top of the stack. */
static const struct import_object *check_object(lua_State *lua)
{
    const struct import_index *index = &import_native_of(lua)->index;
    const size_t position = (size_t)luaL_checkinteger(lua, -1) - 1;
    RP_ASSERT(position < index->objects.count);
    return index->objects.items[position];
}

static void push_images(lua_State *lua, const struct import_image *image)
{
    lua_newtable(lua);
    for (lua_Integer count = 1; image != NULL; image = image->next, count += 1) {
        lua_createtable(lua, 0, 4);
        IMPORT_SET_TEXT(lua, "name", image->name);
        IMPORT_SET_TEXT(lua, "container", image->container);
        IMPORT_SET_INTEGER(lua, "time_s", image->time_s);
        IMPORT_SET_INTEGER(lua, "line", image->line);
        lua_rawseti(lua, -2, count);
    }
}

static void push_pod_summary(lua_State *lua, const struct import_pod *pod)
{
    lua_createtable(lua, 0, 16);
    IMPORT_SET_TEXT(lua, "file", pod->place.file);
    IMPORT_SET_INTEGER(lua, "line", pod->place.line);
    IMPORT_SET_INTEGER(lua, "created_s", pod->created_s);
    IMPORT_SET_INTEGER(lua, "grace_s", pod->grace_s);
    IMPORT_SET_INTEGER(lua, "restart_count", pod->restart_count);
    IMPORT_SET_INTEGER(lua, "readiness_period_s", pod->readiness_period_s);
    IMPORT_SET_INTEGER(lua, "liveness_period_s", pod->liveness_period_s);
    IMPORT_SET_FLAG(lua, "has_selected_label", pod->has_selected_label);
    IMPORT_SET_FLAG(lua, "is_finished", pod->is_finished);
}

/* An object is a table that holds only its number and what Lua assigns. Other fields are read from the index. */
static int get_object_field(lua_State *lua)
{
    const char *key = luaL_checkstring(lua, 2);
    (void)lua_getfield(lua, 1, "number");
    const struct import_object *object = check_object(lua);
    FIELD("name", lua_pushstring, object->key.name)
    FIELD("kind", lua_pushstring, object->key.kind)
    FIELD("namespace", lua_pushstring, object->key.namespace_name)
    FIELD("uid", lua_pushstring, object->key.uid)
    FIELD("host", lua_pushstring, object->host)
    FIELD("first_s", lua_pushinteger, object->first_s)
    FIELD("born_s", lua_pushinteger, object->born_s)
    FIELD("event_count", lua_pushinteger, (lua_Integer)object->event_count)
    FIELD("routine_count", lua_pushinteger, (lua_Integer)object->routine_count)
    FIELD("images", push_images, object->images)
    if (object->pod != NULL) {
        FIELD("spec", push_pod_summary, object->pod)
    }
    return 0;
}

static int get_object(lua_State *lua)
{
    lua_createtable(lua, 0, 1);
    IMPORT_SET_INTEGER(lua, "number", luaL_checkinteger(lua, 1));
    luaL_setmetatable(lua, OBJECT_TYPE);
    return 1;
}

static int get_pod(lua_State *lua)
{
    struct import_native *native = import_native_of(lua);
    const struct import_pod *pod = check_object(lua)->pod;
    RP_ASSERT(pod != NULL);
    json_decref(native->decoded);
    native->decoded = json_loads(pod->json, JSON_ALLOW_NUL, NULL);
    if (native->decoded == NULL) {
        (void)import_fail(&native->job, pod->place, "the pod is nested too deeply");
        return raise_if_failed(lua);
    }
    push_value(lua, NULL, native->decoded);
    return 1;
}

/* Lua sees a record through a pointer, because a table would take five times its memory. */
static int get_record_field(lua_State *lua)
{
    const struct import_record *record = *(const struct import_record **)lua_touserdata(lua, 1);
    const char *key = luaL_checkstring(lua, 2);
    FIELD("type", lua_pushstring, record->type)
    FIELD("first_s", lua_pushinteger, record->first_s)
    FIELD("last_s", lua_pushinteger, record->last_s)
    FIELD("container", lua_pushstring, record->container)
    FIELD("is_from_status", lua_pushboolean, record->is_from_status)
    FIELD("is_of_init_container", lua_pushboolean, record->is_of_init_container)
    FIELD("count", lua_pushinteger, record->count)
    FIELD("reason", lua_pushstring, record->reason)
    FIELD("series", lua_pushinteger, (lua_Integer)(record->series >> 1))
    FIELD("line", lua_pushinteger, (lua_Integer)record->line)
    return luaL_error(lua, "a record has no field %s", key);
}

static int get_records(lua_State *lua)
{
    const struct import_record *last = check_object(lua)->last_record;
    int count = 0;
    for (const struct import_record *record = last; record != NULL; record = record->previous) {
        count += 1;
    }
    lua_createtable(lua, count, 0);
    for (const struct import_record *record = last; record != NULL; record = record->previous) {
        *(const void **)lua_newuserdatauv(lua, sizeof(void *), 0) = record;
        luaL_setmetatable(lua, RECORD_TYPE);
        lua_rawseti(lua, -2, count--);
    }
    return 1;
}

/* ---- The module ------------------------------------------------------------------------------ */

void import_native_open(lua_State *lua, struct import_native *native)
{
    static const luaL_Reg functions[] = {
        {"fail", fail},
        {"charge", charge},
        {"read_file", read_file},
        {"index_pod", index_pod},
        {"object_count", object_count},
        {"object", get_object},
        {"pod", get_pod},
        {"records", get_records},
        {NULL, NULL},
    };
    (void)luaL_newmetatable(lua, OBJECT_TYPE);
    lua_pushlightuserdata(lua, native);
    lua_pushcclosure(lua, get_object_field, 1);
    lua_setfield(lua, -2, "__index");
    (void)luaL_newmetatable(lua, RECORD_TYPE);
    IMPORT_SET(lua, lua_pushcfunction, "__index", get_record_field);
    (void)luaL_getsubtable(lua, LUA_REGISTRYINDEX, LUA_LOADED_TABLE);
    lua_newtable(lua);
    lua_pushlightuserdata(lua, native);
    luaL_setfuncs(lua, functions, 1);
    lua_pushlightuserdata(lua, native);
    luaL_setfuncs(lua, import_text_functions, 1);
    IMPORT_SET(lua, lua_pushlightuserdata, "NULL", NULL);
    IMPORT_SET_TEXT(lua, "HELM_ADVICE", IMPORT_HELM_ADVICE);
    IMPORT_SET_INTEGER(lua, "PODS_MAX", IMPORT_PODS_MAX);
    lua_setfield(lua, -2, "sim.import.native");
    lua_pop(lua, 3);
}

void import_native_release(struct import_native *native)
{
    json_decref(native->decoded);
    native->decoded = NULL;
    if (native->has_toml) {
        rp_toml_clear(&native->toml);
        native->has_toml = false;
    }
}
