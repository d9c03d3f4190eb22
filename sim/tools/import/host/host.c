/* Implements import.h. Each import runs in a Lua state of its own, whose memory is limited. */
#include "sim/base/lua/host.h"

#include <inttypes.h>
#include <stdlib.h>

#include "protocol/release_description.h"
#include "sim/base/json_value.h"
#include "sim/tools/import/host/native.h"
#include "sim/tools/import/read/items.h"

#define INCIDENT_MODULE "sim.tools.import.incident.incident"

/* Garbage takes time, so the sum of all allocations is limited too. After each object that is read, it may reach this
 * many bytes plus a multiple of the memory in use. */
#define ALLOWANCE_BYTES  ((size_t)1 << 30)
#define ALLOWANCE_FACTOR 8

struct import_run {
    struct import_job job;
    const char *module, *function;
    const struct import_file *files; /* borrowed */
    size_t file_count;
    json_t *options;       /* owned */
    const json_t *objects; /* borrowed; the input if there are no files */
    json_t *output;        /* owned; the result of the function */
    lua_State *lua;
    struct import_event_file_info source; /* describes the file that is being read */
    size_t heap_bytes, allowance_bytes;
    bool is_limited;
};

static void *allocate_within_limit(void *context, void *block, size_t old_bytes, size_t new_bytes)
{
    struct import_run *run = context;
    old_bytes = block == NULL ? 0 : old_bytes;
    const size_t heap_bytes = run->heap_bytes - old_bytes + new_bytes;
    if (run->is_limited && new_bytes > old_bytes) {
        if (heap_bytes + run->job.kept_bytes > run->job.memory_bytes_max ||
            new_bytes - old_bytes > run->allowance_bytes) {
            return NULL;
        }
        run->allowance_bytes -= new_bytes - old_bytes;
    }
    run->heap_bytes = heap_bytes;
    if (new_bytes == 0) {
        free(block);
        return NULL;
    }
    return sim_must(realloc(block, new_bytes));
}

/* Turns a Lua error into the job's error, unless native.fail has already recorded one. */
static void fail_with_lua_error(struct import_job *job, struct import_file_location place,
                                const char *message)
{
    char shown[IMPORT_SHOWN_BYTES];
    if (strcmp(message, "not enough memory") == 0) {
        (void)import_fail_for_memory(job, place);
    }
    (void)import_fail(job, place, "internal error: %s", import_printable(message, shown));
}

static int fail(lua_State *lua)
{
    struct import_run *run = lua_touserdata(lua, lua_upvalueindex(1));
    const struct import_file_location place = {luaL_checkstring(lua, 1),
                                               (size_t)luaL_checkinteger(lua, 2)};
    (void)(lua_isnoneornil(lua, 3) ? import_fail_for_helm(&run->job, place)
                                   : import_fail(&run->job, place, "%s", luaL_checkstring(lua, 3)));
    return luaL_error(lua, "refused");
}

/* ---- Reading files --------------------------------------------------------------------------- */

/* Walks the value on top of the stack along with its JSON form, and adds `lines` to the metatable of each object. */
static void add_key_lines(lua_State *lua, const struct import_parsed_object *item, json_t *value)
{
    luaL_checkstack(lua, 4, "the object is nested too deeply");
    for (size_t index = 0; index < json_array_size(value); index += 1) {
        (void)lua_rawgeti(lua, -1, (lua_Integer)index + 1);
        add_key_lines(lua, item, json_array_get(value, index));
        lua_pop(lua, 1);
    }
    if (!json_is_object(value) || !lua_getmetatable(lua, -1)) {
        return;
    }
    lua_createtable(lua, 0, (int)json_object_size(value));
    for (void *at = json_object_iter(value); at != NULL; at = json_object_iter_next(value, at)) {
        const char *key = json_object_iter_key(at);
        lua_pushinteger(lua, (lua_Integer)import_key_location(item, value, key).line);
        lua_setfield(lua, -2, key);
        (void)lua_getfield(lua, -3, key);
        add_key_lines(lua, item, json_object_iter_value(at));
        lua_pop(lua, 1);
    }
    lua_setfield(lua, -2, "lines");
    lua_pop(lua, 1);
}

/* The arguments are the item, and the arguments `consume` and `is_incident` of native.read. */
static int call_consumer(lua_State *lua)
{
    const struct import_parsed_object *item = lua_touserdata(lua, 1);
    lua_pushvalue(lua, 2);
    sim_lua_push_json(lua, item->value);
    if (item->lines != NULL && !lua_toboolean(lua, 3)) {
        add_key_lines(lua, item, item->value);
    }
    lua_pushinteger(lua, (lua_Integer)item->place.line);
    lua_pushstring(lua, item->template);
    lua_call(lua, 3, 1);
    return 1;
}

/* No Lua error may pass through a reader, which would then leak its memory. */
static void consume_item(void *context, struct import_parsed_object item)
{
    struct import_run *run = context;
    lua_State *lua = run->lua;
    run->allowance_bytes = ALLOWANCE_BYTES + ALLOWANCE_FACTOR * run->heap_bytes;
    lua_pushcfunction(lua, call_consumer);
    lua_pushlightuserdata(lua, &item);
    lua_pushvalue(lua, 2);
    lua_pushvalue(lua, 3);
    if (lua_pcall(lua, 3, 1, 0) != LUA_OK) {
        fail_with_lua_error(&run->job, item.place, lua_tostring(lua, -1));
    } else if (lua_toboolean(lua, -1)) {
        import_count_skipped_line(&run->source, item.place.line);
    }
    lua_pop(lua, 1);
}

static int read_file(lua_State *lua)
{
    struct import_run *run = lua_touserdata(lua, lua_upvalueindex(1));
    struct import_event_file_info *source = &run->source;
    const struct import_file *file = &run->files[luaL_checkinteger(lua, 1) - 1];
    char name[IMPORT_SHOWN_BYTES];
    const struct import_file shown = {import_printable(file->name, name), file->stream};
    *source = (struct import_event_file_info){0};
    lua_settop(lua, 3);
    const struct import_item_consumer consumer = {run, consume_item,
                                                  lua_toboolean(lua, 3) ? source : NULL};
    if (!import_read_items(&run->job, &shown, consumer)) {
        return luaL_error(lua, "refused");
    }
    lua_pushinteger(lua, (lua_Integer)source->skipped_count);
    lua_pushinteger(lua, (lua_Integer)source->first_skipped_line);
    lua_pushinteger(lua, source->printed_s);
    lua_pushboolean(lua, source->is_dated);
    lua_pushboolean(lua, source->has_coarse_times);
    return 5;
}

/* ---- Running an import ----------------------------------------------------------------------- */

static json_t *texts_json(const char *const *texts, size_t count)
{
    json_t *list = json_array();
    for (size_t index = 0; index < count; index += 1) {
        (void)json_array_append_new(list, json_string_nocheck(texts[index]));
    }
    return list;
}

/* Returns the import.Options of native.lua. */
static json_t *options_json(const struct import_run *run)
{
    static const char *const volumes[] = {
        [IMPORT_VOLUME_KEPT] = "kept", [IMPORT_VOLUME_LOST] = "lost"};
    const struct import_options *options = run->job.options;
    json_t *files = json_array(), *configs = json_array();
    for (size_t index = 0; index < run->file_count; index += 1) {
        char name[IMPORT_SHOWN_BYTES];
        (void)json_array_append_new(
            files, json_string_nocheck(import_printable(run->files[index].name, name)));
    }
    for (size_t index = 0; index < options->config_count; index += 1) {
        const struct import_config *config = &options->configs[index];
        (void)json_array_append_new(configs, json_pack("{so* so* so*}", "file",
                                                       json_string_nocheck(config->file), "key",
                                                       json_string_nocheck(config->key), "text",
                                                       json_string_nocheck(config->text)));
    }
    const struct sim_json_member members[] = {
        {"files", files},
        {"configs", configs},
        {"selections", texts_json(options->selections, options->selection_count)},
        {"roles", texts_json(options->roles, options->role_count)},
        {"replicas", texts_json(options->replicas, options->replicas_count)},
        {"namespace", json_string_nocheck(options->namespace_name)},
        {"container", json_string_nocheck(options->container)},
        {"release", json_string_nocheck(options->release)},
        {"other_release", json_string_nocheck(options->other_release)},
        {"release_images", json_deep_copy(options->release_images)},
        {"events_hint", json_string(import_events_hint(&run->job))},
        {"is_verbose", json_boolean(options->is_verbose)},
        {"volumes", sim_json_text(options->volumes)},
        {"is_strict", json_boolean(options->is_strict)},
        {"volume", json_string_nocheck(volumes[options->volume])},
        {"since_s", json_integer(options->since_unix_s)},
        {"until_s", json_integer(options->until_unix_s)},
        {"sets", json_deep_copy(options->sets)},
        {"objects", json_deep_copy(run->objects)},
        {0},
    };
    return sim_json_set(json_object(), members);
}

static void call_import(lua_State *lua, void *context)
{
    static const luaL_Reg functions[] = {{"fail", fail}, {"read", read_file}, {NULL, NULL}};
    struct import_run *run = context;
    run->lua = lua;
    run->heap_bytes = (size_t)lua_gc(lua, LUA_GCCOUNT) * 1024 + (size_t)lua_gc(lua, LUA_GCCOUNTB);
    lua_setallocf(lua, allocate_within_limit, run);
    lua_getglobal(lua, "require");
    lua_pushliteral(lua, "sim.tools.import.native");
    lua_call(lua, 1, 1);
    lua_pushlightuserdata(lua, run);
    luaL_setfuncs(lua, functions, 1);
    lua_pushlightuserdata(lua, &run->job);
    luaL_setfuncs(lua, import_native_functions, 1);
    sim_lua_push_json(lua, run->options);
    lua_setfield(lua, -2, "options");
    sim_lua_push_function(lua, run->module, run->function);
    run->allowance_bytes = ALLOWANCE_BYTES;
    run->is_limited = true;
    lua_call(lua, 0, 1);
    run->is_limited = false;
    run->output = sim_lua_to_json(lua);
}

/* Returns the result of the Lua function, which the caller owns, or NULL with an error in the result. */
static json_t *run_import(struct import_run run, const struct import_options *options,
                          struct import_result *result_out)
{
    struct sim_builder error = {0};
    *result_out = (struct import_result){.scenario = NULL};
    const size_t memory_mib_max = strcmp(run.module, INCIDENT_MODULE) == 0
                                      ? IMPORT_INCIDENT_MIB_MAX
                                      : IMPORT_MANIFESTS_MIB_MAX;
    run.job = (struct import_job){options, result_out, .memory_bytes_max = memory_mib_max << 20};
    sim_alloc_scope_init(&run.job.scope, sim_libc_alloc());
    rp_arena_init(&run.job.arena, &run.job.scope.alloc);
    run.options = options_json(&run);
    if (sim_lua_run(call_import, &run, &error) != 0) {
        char name[IMPORT_SHOWN_BYTES];
        const char *file = run.file_count == 0 ? "the manifests" : run.files[0].name;
        fail_with_lua_error(
            &run.job, (struct import_file_location){import_printable(file, name), 0}, error.bytes);
    }
    sim_builder_clear(&error);
    json_decref(run.options);
    sim_alloc_scope_clear(&run.job.scope);
    return run.output;
}

static bool import_scenario(const char *module, const struct import_file *files, size_t file_count,
                            const struct import_options *options, struct import_result *result_out)
{
    const struct import_run run = {.module = module, "import", files, file_count};
    json_t *texts = run_import(run, options, result_out);
    if (texts != NULL) {
        result_out->scenario = sim_copy_text(sim_json_get_text(texts, "scenario"));
        result_out->summary = sim_copy_text(sim_json_get_text(texts, "summary"));
        json_decref(texts);
    }
    return result_out->scenario != NULL;
}

bool import_incident(const struct import_file *events, const struct import_file *pods,
                     const struct import_options *options, struct import_result *result_out)
{
    const struct import_file files[] = {*events, pods == NULL ? *events : *pods};
    return import_scenario(INCIDENT_MODULE, files, pods == NULL ? 1 : 2, options, result_out);
}

bool import_manifests(const struct import_file *files, size_t file_count,
                      const struct import_options *options, struct import_result *result_out)
{
    return import_scenario("sim.tools.import.manifest.rollout", files, file_count, options,
                           result_out);
}

json_t *import_model_of_files(const struct import_file *files, size_t file_count,
                              const struct import_options *options,
                              struct import_result *result_out)
{
    const struct import_run run = {
        .module = "sim.tools.import.manifest.model", "of_files", files, file_count};
    return run_import(run, options, result_out);
}

json_t *import_model_of_objects(const json_t *objects, const struct import_options *options,
                                struct import_result *result_out)
{
    const struct import_run run = {
        .module = "sim.tools.import.manifest.model", "of_objects", .objects = objects};
    return run_import(run, options, result_out);
}

/* Returns true if all nodes of the supply begin with exactly this release. */
static bool begins_with(const json_t *supply, const char *release)
{
    const json_t *sections = json_object_get(json_object_get(supply, "simulated"), "sections");
    const json_t *cluster = json_object_get(sections, "cluster");
    return strcmp(sim_json_get_text(cluster, "release"), release) == 0 &&
           json_object_get(cluster, "releases") == NULL;
}

/* Adds the member `releases`: what a rollout of each other release of Arc needs to know, or the error of its import. */
static json_t *import_with_releases(struct import_run run, const struct import_options *options,
                                    struct import_result *result_out)
{
    json_t *supply = run_import(run, options, result_out), *releases = json_object();
    struct import_options other = *options;
    struct import_result result;
    const char *own = sim_json_get_text(json_object_get(supply, "record"), "digest");
    uint64_t digest = strtoull(own, NULL, 16);
    run.function = "import_for_rollout";
    RP_FOR_EACH_RELEASE (release) {
        other.other_release = rp_release_describe(release)->versions.last;
        if (supply == NULL || other.other_release == NULL ||
            begins_with(supply, rp_release_name(release))) {
            continue;
        }
        for (size_t index = 0; index < run.file_count; index += 1) {
            (void)fseek(run.files[index].stream, 0, SEEK_SET);
        }
        json_t *found = run_import(run, &other, &result);
        digest = 31 * digest + strtoull(sim_json_get_text(found, "digest"), NULL, 16);
        json_object_set_new(releases, rp_release_name(release),
                            found != NULL ? found : sim_json_text(result.error));
    }
    json_object_set_new(supply, "releases", releases);
    json_object_set_new(supply, "digest_with_releases", json_sprintf("%016" PRIx64, digest));
    return supply;
}

json_t *import_supply(const struct import_file *files, size_t file_count,
                      const struct import_options *options, struct import_result *result_out)
{
    const struct import_run run = {
        .module = "sim.tools.import.manifest.supply", "import", files, file_count};
    return import_with_releases(run, options, result_out);
}

json_t *import_supply_of_objects(const json_t *objects, const struct import_options *options,
                                 struct import_result *result_out)
{
    const struct import_run run = {
        .module = "sim.tools.import.manifest.supply", "import", .objects = objects};
    return import_with_releases(run, options, result_out);
}

void import_result_clear(struct import_result *result)
{
    free(result->scenario);
    free(result->summary);
    result->scenario = result->summary = NULL;
}
