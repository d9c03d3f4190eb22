/* Runs an import. C reads the files, and the Lua modules of manifest/ and incident/ make a scenario of them. */
#include "sim/import/import.h"

#include <stdlib.h>

#include "sim/base/lua/host.h"
#include "sim/import/native.h"

#define PATTERN_BYTES_MAX 255

/* ---- Options --------------------------------------------------------------------------------- */

/* Returns the VALUE of PATTERN=VALUE, or NULL if the rule does not have that form. */
static const char *value_of_rule(const char *rule)
{
    const char *equals = strrchr(rule, '=');
    return equals != NULL && equals > rule && equals - rule <= PATTERN_BYTES_MAX ? equals + 1
                                                                                 : NULL;
}

bool import_is_role_rule(const char *text)
{
    static const char *const roles[] = {"writer",  "reader",  "compactor",
                                        "writers", "readers", "compactors"};
    const char *role = value_of_rule(text);
    for (size_t row = 0; role != NULL && row < IMPORT_ROWS(roles); row += 1) {
        if (strcmp(role, roles[row]) == 0) {
            return true;
        }
    }
    return false;
}

bool import_is_replicas_rule(const char *text)
{
    const char *digits = strchr(text, '=') == NULL ? text : value_of_rule(text);
    if (digits == NULL || digits[strspn(digits, "0123456789")] != '\0') {
        return false;
    }
    const long count = strtol(digits, NULL, 10);
    return count >= 1 && count <= IMPORT_PODS_MAX;
}

static void set_texts(lua_State *lua, const char *key, const char *const *texts, size_t count)
{
    lua_newtable(lua);
    for (size_t index = 0; index < count; index += 1) {
        (void)lua_pushstring(lua, texts[index]);
        lua_rawseti(lua, -2, (lua_Integer)index + 1);
    }
    lua_setfield(lua, -2, key);
}

/* Pushes an import.Options (job.lua). */
static void push_options(lua_State *lua, struct import_native *native)
{
    static const char *const volumes[] = {
        [IMPORT_VOLUME_KEPT] = "keep", [IMPORT_VOLUME_LOST] = "lost"};
    const struct import_options *options = native->job.options;
    lua_newtable(lua);
    set_texts(lua, "selections", options->selections, options->selection_count);
    set_texts(lua, "roles", options->roles, options->role_count);
    set_texts(lua, "replicas", options->replicas, options->replicas_count);
    IMPORT_SET_TEXT(lua, "namespace", options->namespace_name);
    IMPORT_SET_TEXT(lua, "container", options->container);
    IMPORT_SET_TEXT(lua, "release", options->release);
    IMPORT_SET_TEXT(lua, "volume", volumes[options->volume]);
    IMPORT_SET_FLAG(lua, "is_verbose", options->is_verbose);
    IMPORT_SET_INTEGER(lua, "since_s", options->since_unix_s);
    IMPORT_SET_INTEGER(lua, "until_s", options->until_unix_s);
    lua_newtable(lua);
    for (size_t index = 0; index < native->file_count; index += 1) {
        (void)lua_pushstring(lua, import_name(&native->job, native->files[index].name));
        lua_rawseti(lua, -2, (lua_Integer)index + 1);
    }
    lua_setfield(lua, -2, "files");
}

/* ---- Running --------------------------------------------------------------------------------- */

struct call {
    const char *module;
    struct import_native native;
};

static void call_module(lua_State *lua, void *context)
{
    struct call *call = context;
    import_native_open(lua, &call->native);
    sim_lua_push_function(lua, call->module, "import");
    push_options(lua, &call->native);
    lua_call(lua, 1, 2);
    const char *scenario = luaL_checkstring(lua, -2), *summary = luaL_checkstring(lua, -1);
    call->native.job.result->scenario = sim_copy_text(scenario);
    call->native.job.result->summary = sim_copy_text(summary);
}

static bool run(const char *module, const struct import_file *files, size_t file_count,
                const struct import_options *options, struct import_result *result_out)
{
    RP_ASSERT(file_count > 0);
    struct call call = {module, {.files = files, .file_count = file_count}};
    struct import_job *job = &call.native.job;
    struct sim_builder lua_error = {NULL, 0, 0};
    import_job_init(job, options, result_out);
    import_index_init(&call.native.index, job);
    const int error = sim_lua_run(call_module, &call, IMPORT_KEPT_BYTES_MAX, &lua_error);
    if (error == RP_ERR_TOO_LARGE) {
        (void)import_fail_too_large(job, (struct import_place){import_name(job, files->name), 0});
    } else if (error != RP_OK && !import_has_failed(job)) {
        rp_panic(__FILE__, __LINE__, lua_error.bytes); /* No input may cause a Lua error. */
    }
    RP_ASSERT((error != RP_OK) == import_has_failed(job));
    sim_builder_clear(&lua_error);
    import_native_release(&call.native);
    import_index_clear(&call.native.index);
    import_job_clear(job);
    return error == RP_OK;
}

bool import_incident(const struct import_file *events, const struct import_file *pods,
                     const struct import_options *options, struct import_result *result_out)
{
    const struct import_file files[] = {*events, pods == NULL ? *events : *pods};
    return run("sim.import.incident.main", files, pods == NULL ? 1 : 2, options, result_out);
}

bool import_manifests(const struct import_file *files, size_t file_count,
                      const struct import_options *options, struct import_result *result_out)
{
    return run("sim.import.manifest.main", files, file_count, options, result_out);
}

void import_result_clear(struct import_result *result)
{
    free(result->scenario);
    free(result->summary);
    result->scenario = result->summary = NULL;
}
