#include "sim/script/attacker/script_raft.h"

#include "protocol/base/error.h"
#include "sim/base/alloc.h"
#include "sim/script/attacker/script_message.h"

#define MAC_BYTES   RP_SHA256_HEX
#define KEYS_MAX    64
#define ENTRIES_MAX 10000u

bool script_any_type(const char *name, uint16_t *type_out)
{
    uint8_t type = 0;
    enum rp_raft_kind kind = RP_RAFT_AUX;
    if (script_message_type(name, &type)) {
        *type_out = type;
        return true;
    }
    if (rp_raft_kind_parse(name, &kind)) {
        *type_out = (uint16_t)(SCRIPT_RAFT_TYPE | (unsigned)kind);
        return true;
    }
    return false;
}

static int collect_slot(lua_State *lua)
{
    struct sim_raft_message **slot = lua_touserdata(lua, 1);
    sim_raft_message_release(*slot);
    *slot = NULL;
    return 0;
}

struct sim_raft_message **script_push_raft_slot(lua_State *lua)
{
    return script_push_block(lua, sizeof(void *), collect_slot);
}

/* ---- To Lua ------------------------------------------------------------------------------------ */

static void push_entries(lua_State *lua, const struct sim_raft_message *message)
{
    size_t count = sim_raft_entry_count(message);
    lua_createtable(lua, (int)count, 0);
    for (size_t at = 0; at < count; at += 1) {
        struct sim_raft_entry_view entry = sim_raft_entry_at(message, at);
        lua_createtable(lua, 0, 3);
        script_set_integer(lua, "term", entry.term);
        script_set_integer(lua, "type", entry.type);
        script_set_view(lua, "bytes", entry.bytes);
        lua_rawseti(lua, -2, (lua_Integer)at + 1);
    }
}

static bool has_data(const struct sim_raft_message *message)
{
    enum rp_raft_kind kind = sim_raft_message_kind(message);
    return kind == RP_RAFT_SNAPSHOT || kind == RP_RAFT_AUX || kind == RP_RAFT_LEAVE;
}

void script_push_raft_fields(lua_State *lua, const struct sim_raft_message *message)
{
    luaL_checkstack(lua, 6, "message");
    lua_newtable(lua);
    for (size_t field = 0; field < sim_raft_field_count(message); field += 1) {
        uint64_t value = sim_raft_field_get(message, field);
        if (sim_raft_field_is_flag(message, field)) {
            lua_pushboolean(lua, value != 0);
        } else {
            lua_pushinteger(lua, (lua_Integer)value);
        }
        lua_setfield(lua, -2, sim_raft_field_name(message, field));
    }
    script_set_text(lua, "cluster_name", sim_raft_envelope_of(message).cluster_name);
    script_set_text(lua, "sender_addr", sim_raft_envelope_of(message).source_address);
    if (sim_raft_message_kind(message) == RP_RAFT_APPEND) {
        push_entries(lua, message);
        lua_setfield(lua, -2, "entries");
    }
    if (has_data(message)) {
        script_set_view(lua, "data", sim_raft_message_data(message));
    }
}

void script_push_raft_bytes(lua_State *lua, const struct sim_raft_message *message,
                            struct rp_view secret)
{
    struct rp_buffer *bytes = script_push_buffer(lua, SIZE_MAX / 2);
    sim_raft_message_encode(message, 0, secret, bytes);
    script_finish_buffer(lua, bytes);
}

void script_push_raft_changed(lua_State *lua, struct rp_view bytes, int changes, const char *what)
{
    bool is_authentic = false;
    changes = lua_absindex(lua, changes);
    struct sim_raft_message **slot = script_push_raft_slot(lua);
    if (sim_raft_message_decode(sim_libc_alloc(), bytes, NULL, slot, &is_authentic) != 0) {
        luaL_error(lua, "%s: these bytes are not a consensus message", what);
    }
    script_set_raft_fields(lua, *slot, changes, what, NULL);
    script_push_raft_bytes(lua, *slot, rp_view_text(""));
    size_t length_bytes = 0;
    const char *changed = lua_tolstring(lua, -1, &length_bytes);
    lua_pushlstring(lua, changed, length_bytes - MAC_BYTES);
    lua_pushlstring(lua, (const char *)bytes.bytes + bytes.length_bytes - MAC_BYTES, MAC_BYTES);
    lua_concat(lua, 2);
    lua_replace(lua, -3); /* in the slot's place, which the stack held until now */
    lua_pop(lua, 1);
}

/* ---- From Lua ---------------------------------------------------------------------------------- */

/* Ids are drawn from all 64 bits, so that half of them look negative here. */
static uint64_t take_number(lua_State *lua, const char *what, const char *name)
{
    size_t length = strlen(name);
    int64_t number = script_take_field_integer(lua, what, name);
    bool is_id = length > 3 && strcmp(name + length - 3, "_id") == 0;
    if (number < 0 && !is_id) {
        luaL_error(lua, "%s: %s: must not be negative", what, name);
    }
    return (uint64_t)number;
}

/* The strings stay in their tables, which the stack holds. */
static void take_entry(lua_State *lua, const char *what, struct sim_raft_entry_view *entry)
{
    static const char *const keys[] = {"term", "type", "bytes", NULL};
    int row = lua_gettop(lua);
    script_check_keys(lua, row, what, keys);
    *entry = (struct sim_raft_entry_view){.type = 1, .bytes = rp_view_make("", 0)};
    if (script_get(lua, row, "term")) {
        entry->term = take_number(lua, what, "entries: term");
    }
    if (script_get(lua, row, "type")) {
        entry->type = take_number(lua, what, "entries: type");
    }
    if (script_get(lua, row, "bytes")) {
        entry->bytes = script_take_field_bytes(lua, what, "entries: bytes");
    }
    lua_settop(lua, row - 1);
}

static void set_entries(lua_State *lua, struct sim_raft_message *message, const char *what)
{
    int list = lua_gettop(lua);
    size_t count = lua_istable(lua, list) ? (size_t)luaL_len(lua, list) : 0;
    script_check_field(lua, lua_istable(lua, list) && count <= ENTRIES_MAX, what, "entries");
    struct sim_raft_entry_view *entries = lua_newuserdatauv(lua, (count + 1) * sizeof *entries, 0);
    for (size_t at = 0; at < count; at += 1) {
        lua_rawgeti(lua, list, (lua_Integer)at + 1);
        take_entry(lua, what, &entries[at]);
    }
    sim_raft_entries_set(message, entries, count);
}

void script_set_raft_fields(lua_State *lua, struct sim_raft_message *message, int table,
                            const char *what, const char *const *others)
{
    luaL_checkstack(lua, 12, "message");
    table = lua_absindex(lua, table);
    int top = lua_gettop(lua);
    const char *keys[KEYS_MAX + 1] = {NULL};
    size_t count = 0;
    for (; count < sim_raft_field_count(message); count += 1) {
        keys[count] = sim_raft_field_name(message, count);
    }
    for (; others != NULL && *others != NULL; others += 1) {
        keys[count++] = *others;
    }
    RP_ASSERT(count < KEYS_MAX);
    keys[count] = sim_raft_message_kind(message) == RP_RAFT_APPEND ? "entries"
                  : has_data(message)                              ? "data"
                                                                   : NULL;
    script_check_keys(lua, table, what, keys);
    for (size_t field = 0; field < sim_raft_field_count(message); field += 1) {
        const bool is_flag = sim_raft_field_is_flag(message, field);
        if (script_get(lua, table, keys[field])) {
            script_check_field(lua, !is_flag || lua_isboolean(lua, -1), what, keys[field]);
            sim_raft_field_set(message, field,
                               is_flag ? (uint64_t)lua_toboolean(lua, -1)
                                       : take_number(lua, what, keys[field]));
        }
        lua_settop(lua, top);
    }
    if (sim_raft_message_kind(message) == RP_RAFT_APPEND && script_get(lua, table, "entries")) {
        set_entries(lua, message, what);
    }
    lua_settop(lua, top);
    if (has_data(message) && script_get(lua, table, "data")) {
        sim_raft_message_set_data(message, script_take_field_bytes(lua, what, "data"));
    }
    lua_settop(lua, top);
}
