#include "sim/script/attacker/script_message.h"

#include "protocol/limits.h"
#include "protocol/wire/message.h"
#include "protocol/wire/message_table.h"
#include "sim/ports/consensus/raft_wire.h"

#define FRAME_BYTES_MAX (RP_FRAME_LENGTH_MAX + 4)
#define LIST_LENGTH_MAX RP_JOIN_NODES_MAX

bool script_message_type(const char *name, uint8_t *type_out)
{
    for (unsigned type = 0; type < 256; type += 1) {
        const struct rp_message_kind *kind = rp_message_kind_find((uint8_t)type);
        if (kind != NULL && strcmp(kind->name, name) == 0) {
            *type_out = (uint8_t)type;
            return true;
        }
    }
    return false;
}

uint8_t script_require_message_type(lua_State *lua, const char *what, const char *name)
{
    struct rp_nearest nearest;
    uint8_t found = 0;
    if (script_message_type(name, &found)) {
        return found;
    }
    rp_nearest_init(&nearest, name);
    for (unsigned type = 0; type < 256; type += 1) {
        if (rp_message_kind_find((uint8_t)type) != NULL) {
            rp_nearest_try(&nearest, rp_message_type_name((uint8_t)type));
        }
    }
    for (int kind = RP_RAFT_APPEND; kind <= RP_RAFT_LEAVE; kind += 1) {
        rp_nearest_try(&nearest, rp_raft_kind_name((enum rp_raft_kind)kind));
    }
    return (uint8_t)luaL_error(lua, "%s: there is no message type '%s'%s", what, name,
                               script_nearest_text(lua, &nearest));
}

struct rp_view script_frame_payload(struct rp_view frame)
{
    return rp_view_make(frame.bytes + SCRIPT_HEADER_BYTES,
                        frame.length_bytes - SCRIPT_HEADER_BYTES);
}

/* `,"key":` */
static void push_key(lua_State *lua, const struct rp_json_field *field)
{
    lua_pushlstring(lua, field->prefix + 2, (size_t)field->prefix_length - 4);
}

/* ---- To Lua -------------------------------------------------------------------------------------- */

static void push_fields(lua_State *lua, const struct rp_json_shape *shape, const void *source);

static void push_time(lua_State *lua, const struct rp_wall_time *time)
{
    struct rp_buffer *text = script_push_buffer(lua, 64);
    if (rp_wall_time_append(text, *time) == 0) {
        script_finish_buffer(lua, text);
    } else {
        lua_pop(lua, 1);
        lua_pushnil(lua);
    }
}

static void push_list(lua_State *lua, const struct rp_json_field *field, const char *source)
{
    const char *items = *(const char *const *)(const void *)(source + field->offset);
    size_t count = *(const size_t *)(const void *)(source + field->count_offset);
    lua_createtable(lua, (int)count, 0);
    for (size_t index = 0; index < count; index += 1) {
        push_fields(lua, field->shape, items + index * field->shape->struct_bytes);
        lua_rawseti(lua, -2, (lua_Integer)index + 1);
    }
}

static void push_value(lua_State *lua, const struct rp_json_field *field, const char *source)
{
    const void *member = source + field->offset;
    switch ((enum rp_json_kind)field->kind) {
    case RP_JSON_TEXT:
    case RP_JSON_RAW: script_push_view(lua, *(const struct rp_view *)member); break;
    case RP_JSON_INT: lua_pushinteger(lua, *(const int64_t *)member); break;
    case RP_JSON_UINT: lua_pushinteger(lua, (lua_Integer) * (const uint64_t *)member); break;
    case RP_JSON_UINT8: lua_pushinteger(lua, *(const uint8_t *)member); break;
    case RP_JSON_BOOL: lua_pushboolean(lua, *(const bool *)member); break;
    case RP_JSON_BYTES: script_push_view(lua, ((const struct rp_bytes *)member)->view); break;
    case RP_JSON_TIME: push_time(lua, member); break;
    case RP_JSON_OBJECT: push_fields(lua, field->shape, member); break;
    case RP_JSON_LIST: push_list(lua, field, source); break;
    }
}

static void push_fields(lua_State *lua, const struct rp_json_shape *shape, const void *source)
{
    luaL_checkstack(lua, 6, "message");
    lua_createtable(lua, 0, (int)shape->field_count);
    for (size_t row = 0; row < shape->field_count; row += 1) {
        push_key(lua, &shape->fields[row]);
        push_value(lua, &shape->fields[row], source);
        lua_rawset(lua, -3);
    }
}

/* Attackers speak the keys of all releases. */
static struct rp_traits every_key(void)
{
    struct rp_traits traits = *rp_release_traits(RP_RELEASE_CURRENT);
    traits.mac_scope = RP_MAC_SIGNS_MESSAGE;
    return traits;
}

void script_push_message(lua_State *lua, uint8_t type, struct rp_view payload)
{
    struct rp_arena arena;
    struct rp_message message;
    rp_arena_init(&arena, sim_libc_alloc());
    const struct rp_traits traits = every_key();
    int error = rp_message_decode(&traits, type, payload, &arena, &message);
    if (error == 0) {
        push_fields(lua, &rp_message_kind_find(type)->shape, &message.as);
    } else {
        lua_newtable(lua);
    }
    rp_arena_clear(&arena);
}

/* ---- From Lua ------------------------------------------------------------------------------------ */

/* What is taken stays referenced: strings by the table they are in, memory by the stack. */
static void take_fields(lua_State *lua, const struct rp_json_shape *shape, int table, char *target,
                        const char *what);

void script_check_field(lua_State *lua, bool is_right, const char *what, const char *name)
{
    if (!is_right) {
        luaL_error(lua, "%s: %s: cannot be a %s", what, name, luaL_typename(lua, -1));
    }
}

int64_t script_take_field_integer(lua_State *lua, const char *what, const char *name)
{
    int is_whole = 0;
    const int64_t number = lua_tointegerx(lua, -1, &is_whole);
    script_check_field(lua, is_whole && lua_type(lua, -1) == LUA_TNUMBER, what, name);
    return number;
}

struct rp_view script_take_field_bytes(lua_State *lua, const char *what, const char *name)
{
    script_check_field(lua, lua_type(lua, -1) == LUA_TSTRING, what, name);
    return script_view(lua, -1);
}

static void take_list(lua_State *lua, const struct rp_json_field *field, char *target,
                      const char *what, const char *name)
{
    int list = lua_gettop(lua);
    size_t count = lua_istable(lua, list) ? (size_t)luaL_len(lua, list) : 0;
    script_check_field(lua, lua_istable(lua, list) && count <= LIST_LENGTH_MAX, what, name);
    size_t item_bytes = field->shape->struct_bytes;
    char *items = script_push_block(lua, count * item_bytes + 1, NULL);
    for (size_t index = 0; index < count; index += 1) {
        lua_rawgeti(lua, list, (lua_Integer)index + 1);
        take_fields(lua, field->shape, lua_gettop(lua), items + index * item_bytes, what);
    }
    *(char **)(void *)(target + field->offset) = items;
    *(size_t *)(void *)(target + field->count_offset) = count;
    *(bool *)(void *)(target + field->present_offset) = true;
}

/* The value is on top of the stack. */
static void take_value(lua_State *lua, const struct rp_json_field *field, char *target,
                       const char *what, const char *name)
{
    void *member = target + field->offset;
    switch ((enum rp_json_kind)field->kind) {
    case RP_JSON_TEXT:
    case RP_JSON_RAW: *(struct rp_view *)member = script_take_field_bytes(lua, what, name); break;
    case RP_JSON_INT: *(int64_t *)member = script_take_field_integer(lua, what, name); break;
    case RP_JSON_UINT:
        *(uint64_t *)member = (uint64_t)script_take_field_integer(lua, what, name);
        break;
    case RP_JSON_UINT8:
        *(uint8_t *)member = (uint8_t)script_take_field_integer(lua, what, name);
        break;
    case RP_JSON_BOOL:
        script_check_field(lua, lua_isboolean(lua, -1), what, name);
        *(bool *)member = lua_toboolean(lua, -1) != 0;
        break;
    case RP_JSON_BYTES:
        *(struct rp_bytes *)member =
            (struct rp_bytes){script_take_field_bytes(lua, what, name), true};
        break;
    case RP_JSON_TIME:
        script_check_field(
            lua, rp_wall_time_parse(script_take_field_bytes(lua, what, name), member) == 0, what,
            name);
        break;
    case RP_JSON_OBJECT: take_fields(lua, field->shape, lua_gettop(lua), member, what); break;
    case RP_JSON_LIST: take_list(lua, field, target, what, name); break;
    }
}

static void take_fields(lua_State *lua, const struct rp_json_shape *shape, int table, char *target,
                        const char *what)
{
    luaL_checkstack(lua, (int)shape->field_count * 3 + 8, "message");
    const char **keys = script_push_block(lua, (shape->field_count + 1) * sizeof *keys, NULL);
    for (size_t row = 0; row < shape->field_count; row += 1) {
        push_key(lua, &shape->fields[row]);
        keys[row] = lua_tostring(lua, -1); /* kept by the stack */
    }
    script_check_keys(lua, table, what, keys);
    for (size_t row = 0; row < shape->field_count; row += 1) {
        const struct rp_json_field *field = &shape->fields[row];
        if (field->kind == RP_JSON_TIME) {
            *(struct rp_wall_time *)(void *)(target + field->offset) =
                (struct rp_wall_time){.unix_s = RP_TIME_ZERO_UNIX_S};
        }
        if (script_get(lua, table, keys[row])) {
            take_value(lua, field, target, what, keys[row]);
        }
    }
}

void script_take_message(lua_State *lua, uint8_t type, int fields, const char *what,
                         struct rp_message *message_out)
{
    memset(message_out, 0, sizeof *message_out);
    message_out->type = (enum rp_message_type)type;
    take_fields(lua, &rp_message_kind_find(type)->shape, lua_absindex(lua, fields),
                (char *)&message_out->as, what);
}

void script_push_encoded(lua_State *lua, const struct rp_message *message, const char *what)
{
    struct rp_buffer *frame = script_push_buffer(lua, FRAME_BYTES_MAX);
    const struct rp_traits traits = every_key();
    int error = rp_message_encode(&traits, message, frame);
    if (error != 0) {
        luaL_error(lua, "%s: the message cannot be encoded: %s", what, rp_strerror(error));
    }
    script_finish_buffer(lua, frame);
}

void script_push_frame(lua_State *lua, uint8_t type, int fields, const char *what)
{
    struct rp_message message;
    int top = lua_gettop(lua);
    script_take_message(lua, type, fields, what, &message);
    script_push_encoded(lua, &message, what);
    lua_replace(lua, top + 1); /* what the message borrows from is not needed any more */
    lua_settop(lua, top + 1);
}

void script_push_known_fields(lua_State *lua, uint8_t type, int fields)
{
    const struct rp_json_shape *shape = &rp_message_kind_find(type)->shape;
    fields = lua_absindex(lua, fields);
    lua_newtable(lua);
    for (size_t row = 0; row < shape->field_count; row += 1) {
        push_key(lua, &shape->fields[row]);
        lua_pushvalue(lua, -1);
        lua_rawget(lua, fields);
        lua_rawset(lua, -3);
    }
}
