/* Loads a driver into a Lua state of its own. */
#define _GNU_SOURCE /* needed for GLOB_BRACE */
#include "sim/tools/live/driver/driver_internal.h"

#include <errno.h>
#include <glob.h>
#include <limits.h>
#include <lualib.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>
#include <openssl/sha.h>
#include <stdlib.h>

#include "sim/base/failure.h"
#include "sim/base/lua/host.h"
#include "sim/base/memory.h"
#include "sim/base/process/spawn.h"
#include "sim/base/text.h"

/* ---- Functions for runtime.lua ----------------------------------------------------------------- */

static int decode_json(lua_State *lua)
{
    size_t length = 0;
    const char *text = luaL_checklstring(lua, 1, &length);
    json_error_t error;
    json_t *value = json_loadb(text, length, JSON_DECODE_ANY | JSON_ALLOW_NUL, &error);
    if (value == NULL) {
        lua_pushnil(lua);
        lua_pushstring(lua, error.text);
        return 2;
    }
    sim_lua_push_json(lua, value);
    json_decref(value);
    return 1;
}

static int sha256(lua_State *lua)
{
    size_t length = 0;
    const char *bytes = luaL_checklstring(lua, 1, &length);
    uint8_t digest[SHA256_DIGEST_LENGTH];
    lua_pushlstring(lua, sim_must(SHA256((const uint8_t *)bytes, length, digest)), sizeof digest);
    return 1;
}

static int hmac(lua_State *lua)
{
    size_t key_length = 0, length = 0;
    const char *key = luaL_checklstring(lua, 1, &key_length);
    const char *bytes = luaL_checklstring(lua, 2, &length);
    uint8_t mac[SHA256_DIGEST_LENGTH];
    luaL_argcheck(lua, key_length <= INT_MAX, 1, "too long");
    (void)sim_must(
        HMAC(EVP_sha256(), key, (int)key_length, (const uint8_t *)bytes, length, mac, NULL));
    lua_pushlstring(lua, (const char *)mac, sizeof mac);
    return 1;
}

static int nonce(lua_State *lua)
{
    uint8_t bytes[16];
    RP_ASSERT(RAND_bytes(bytes, sizeof bytes) == 1);
    lua_pushlstring(lua, (const char *)bytes, sizeof bytes);
    return 1;
}

static int wall_time(lua_State *lua)
{
    uv_timeval64_t now = {0};
    (void)uv_gettimeofday(&now);
    lua_pushnumber(lua, (double)now.tv_sec + now.tv_usec / 1e6);
    return 1;
}

static int release_bits(lua_State *lua)
{
    lua_pushinteger(lua, rp_release_parse_range(rp_view_text(luaL_checkstring(lua, 1))));
    return 1;
}

static int load_module(lua_State *lua)
{
    sim_lua_load_module(lua, luaL_checkstring(lua, 1));
    return 1;
}

/* ---- The driver -------------------------------------------------------------------------------- */

/* A driver's errors never come here, so this is a lack of memory or a bug. */
static int on_unprotected_error(lua_State *lua)
{
    const char *message = lua_tostring(lua, -1);
    if (message != NULL && strcmp(message, "not enough memory") == 0) {
        sim_out_of_memory();
    }
    (void)fprintf(stderr, "replisim: %s\n", message != NULL ? message : "error in runtime.lua");
    return 0;
}

static lua_State *open_runtime(void)
{
    static const luaL_Reg NATIVE[] = {
        {"json", decode_json}, {"sha256", sha256},           {"hmac", hmac}, {"nonce", nonce},
        {"time", wall_time},   {"load_module", load_module}, {NULL, NULL}};
    char *program = process_own_program();
    lua_State *lua = sim_must(luaL_newstate());
    (void)lua_atpanic(lua, on_unprotected_error);
    luaL_openlibs(lua);
    sim_lua_load_module(lua, "sim.tools.live.driver.runtime");
    luaL_newlib(lua, NATIVE);
    lua_pushstring(lua, program);
    free(program);
    lua_setfield(lua, -2, "program");
    lua_call(lua, 1, 1);
    return lua;
}

void driver_call_runtime(struct live_driver *driver, const char *function, int result_count)
{
    const int argument_count = lua_gettop(driver->lua) - LOADED_INDEX;
    (void)lua_getfield(driver->lua, RUNTIME_INDEX, function);
    lua_insert(driver->lua, LOADED_INDEX + 1);
    lua_call(driver->lua, argument_count, result_count);
}

/* A name with a slash or a dot is a file. */
static bool run_driver_file(struct live_driver *driver, const char *name,
                            struct sim_builder *error_out)
{
    lua_State *lua = driver->lua;
    struct sim_text text = {0};
    const int error = strpbrk(name, "/.") != NULL ? sim_text_read(name, &text) : 0;
    if (error != 0) {
        return sim_fail(error_out, "%s: %s", name,
                        error == RP_ERR_IO ? strerror(errno) : rp_strerror(error));
    }
    (void)lua_getfield(lua, RUNTIME_INDEX, "load");
    lua_pushcfunction(lua, release_bits);
    lua_pushstring(lua, name);
    if (text.bytes != NULL) {
        lua_pushlstring(lua, text.bytes, text.length_bytes);
    }
    lua_call(lua, text.bytes != NULL ? 3 : 2, 3);
    sim_text_clear(&text);
    if (lua_isnil(lua, LOADED_INDEX)) {
        return sim_fail(error_out, "%s", lua_tostring(lua, -2));
    }
    driver->files_folder = lua_tostring(lua, -2);
    driver->releases = (uint32_t)lua_tointeger(lua, -1);
    lua_settop(lua, LOADED_INDEX);
    return true;
}

struct live_driver *live_driver_load(const char *name, uv_loop_t *loop,
                                     struct sim_builder *error_out)
{
    struct live_driver *driver = sim_calloc(1, sizeof *driver);
    *driver = (struct live_driver){.loop = loop, .lua = open_runtime()};
    if (!run_driver_file(driver, name, error_out)) {
        live_driver_free(driver);
        return NULL;
    }
    return driver;
}

void live_driver_free(struct live_driver *driver)
{
    if (driver != NULL) {
        folder_guard_stop(&driver->folder);
        lua_close(driver->lua);
        free(driver->faketime_library);
        free(driver->error);
        free(driver);
    }
}

const char *live_driver_create_folder(struct live_driver *driver, struct sim_builder *error_out)
{
    RP_ASSERT(driver->folder.path == NULL);
    return folder_guard_start(&driver->folder, error_out) ? driver->folder.path : NULL;
}

bool live_driver_enable_clocks(struct live_driver *driver, char note_out[160])
{
    glob_t found = {0};
    if (driver->faketime_library == NULL &&
        glob("{/usr/local,/usr}/{lib,lib64,lib/*-linux-*}/{,lib}faketime/libfaketimeMT.so.1",
             GLOB_BRACE, NULL, &found) == 0) {
        driver->faketime_library = sim_copy_text(found.gl_pathv[0]);
    }
    globfree(&found);
    if (driver->faketime_library == NULL) {
        (void)snprintf(note_out, 160,
                       "clock faults need libfaketime, which is not installed (Debian: faketime)");
    }
    return driver->faketime_library != NULL;
}

bool live_driver_has(const struct live_driver *driver, const char *function)
{
    const bool is_defined = lua_getfield(driver->lua, LOADED_INDEX, function) == LUA_TFUNCTION;
    lua_pop(driver->lua, 1);
    return is_defined;
}

uint32_t live_driver_releases(const struct live_driver *driver)
{
    return driver->releases;
}

const char *live_driver_files_folder(const struct live_driver *driver)
{
    return driver->files_folder;
}

const char *live_driver_error(const struct live_driver *driver)
{
    return driver->error;
}

void driver_fail(struct live_driver *driver, const char *reason)
{
    if (driver->error == NULL && reason != NULL) {
        driver->error = sim_copy_text(reason);
    }
}

bool live_driver_is_data_file(struct live_driver *driver, const char *path)
{
    lua_pushstring(driver->lua, path);
    driver_call_runtime(driver, "is_data_file", 2);
    const bool is_data_file = lua_toboolean(driver->lua, -2);
    driver_fail(driver, lua_tostring(driver->lua, -1));
    lua_settop(driver->lua, LOADED_INDEX);
    return is_data_file;
}
