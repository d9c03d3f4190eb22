/* What the C files behind native.lua share. That file documents each function that they export to Lua. */
#ifndef REPLISIM_SIM_PEER_NATIVE_INTERNAL_H
#define REPLISIM_SIM_PEER_NATIVE_INTERNAL_H

#include <lauxlib.h>

#include "sim/attack/request_builder.h"
#include "sim/base/memory.h"
#include "sim/base/process/supervisor.h"
#include "sim/tools/peer/host.h"

struct peer_workspace {
    struct folder_guard guard;
    int watcher;           /* an inotify instance */
    json_t *changed_names; /* owned; the set of the names in its events */
};

struct peer_host {
    const struct peer_spec *spec;
    struct sim_signer signer; /* for the release of the node */
    struct sim_rng nonces;
    struct peer_loop *loop;          /* owned; NULL until native.listen */
    struct peer_workspace workspace; /* all zero until native.open_workspace */
    uint8_t piece[65536];
};

extern const luaL_Reg PEER_MESSAGE_FUNCTIONS[], PEER_MODEL_FUNCTIONS[], PEER_LOOP_FUNCTIONS[],
    PEER_PROCESS_FUNCTIONS[], PEER_WORKSPACE_FUNCTIONS[];

/* Returns true once a signal has asked the listener to stop. */
bool peer_loop_is_interrupted(struct peer_loop *loop);
void peer_loop_free(struct peer_loop *loop);
/* Removes the folder. All clients must have been stopped. */
void peer_workspace_clear(struct peer_workspace *workspace);

/* Converts the table at `index`. The message borrows its strings. */
struct rp_message peer_check_message(lua_State *lua, int index);
/* Pushes zeroed memory with the type `name`. `release` may be NULL; the garbage collector calls it. */
void *peer_new_object(lua_State *lua, size_t size_bytes, const char *name, lua_CFunction release);

static inline struct peer_host *peer_host(lua_State *lua)
{
    return lua_touserdata(lua, lua_upvalueindex(1));
}

static inline struct rp_view peer_check_view(lua_State *lua, int index)
{
    size_t length_bytes = 0;
    const char *bytes = luaL_optlstring(lua, index, "", &length_bytes);
    return rp_view_make(bytes, length_bytes);
}

/* These two functions read a member of the table at `index`. A missing one is empty or 0. */
static inline struct rp_view peer_get_view(lua_State *lua, int index, const char *key)
{
    const bool is_text = lua_getfield(lua, index, key) == LUA_TSTRING;
    const struct rp_view text = is_text ? peer_check_view(lua, -1) : rp_view_text("");
    lua_pop(lua, 1);
    return text;
}

static inline int64_t peer_get_integer(lua_State *lua, int index, const char *key)
{
    const bool is_flag = lua_getfield(lua, index, key) == LUA_TBOOLEAN;
    const int64_t number = is_flag ? lua_toboolean(lua, -1) : lua_tointeger(lua, -1);
    lua_pop(lua, 1);
    return number;
}

/* These functions return 1, the number of values pushed. The last one clears the buffer. */
static inline int peer_push_view(lua_State *lua, struct rp_view text)
{
    lua_pushlstring(lua, text.length_bytes > 0 ? (const char *)text.bytes : "", text.length_bytes);
    return 1;
}

static inline int peer_push_integer(lua_State *lua, uint64_t number)
{
    lua_pushinteger(lua, (lua_Integer)number);
    return 1;
}

static inline int peer_push_buffer(lua_State *lua, struct rp_buffer *buffer)
{
    peer_push_view(lua, rp_buffer_view(buffer));
    rp_buffer_clear(buffer);
    return 1;
}

/* Returns an empty buffer with room for the largest frame. */
static inline struct rp_buffer peer_new_buffer(void)
{
    struct rp_buffer buffer;
    rp_buffer_init(&buffer, sim_libc_alloc(), RP_FRAME_LENGTH_MAX + 4);
    return buffer;
}

#endif
