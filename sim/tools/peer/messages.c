/* Gives Lua the messages of the peer channel, as tables with the keys of wire.md 3. */
#include <stdlib.h>
#include <strings.h>

#include "protocol/manifest/command.h"
#include "protocol/wire/message_table.h"
#include "protocol/wire/probe.h"
#include "sim/tools/peer/native_internal.h"

/* ---- Conversion -------------------------------------------------------------------------------- */

static const struct rp_message_kind *find_kind(lua_State *lua, struct rp_view name)
{
    for (unsigned type = 0; type <= UINT8_MAX; type++) {
        const struct rp_message_kind *kind = rp_message_kind_find((uint8_t)type);
        if (kind != NULL && rp_view_is(name, kind->name)) {
            return kind;
        }
    }
    (void)luaL_error(lua, "unknown message type");
    abort();
}

static enum rp_release find_release(lua_State *lua, struct rp_view name)
{
    enum rp_release release = peer_host(lua)->spec->release;
    luaL_argcheck(lua, name.length_bytes == 0 || rp_release_parse(name, &release), 2, "release");
    return release;
}

/* The prefix of a field is `,"key":`. */
static const char *push_key(lua_State *lua, const struct rp_json_field *field)
{
    return lua_pushlstring(lua, field->prefix + 2, (size_t)field->prefix_length - 4);
}

struct rp_message peer_check_message(lua_State *lua, int index)
{
    const struct rp_message_kind *kind = find_kind(lua, peer_get_view(lua, index, "type"));
    struct rp_message message;
    memset(&message, 0, sizeof message);
    message.type = kind->type;
    for (size_t row = 0; row < kind->shape.field_count; row++) {
        const struct rp_json_field *field = &kind->shape.fields[row];
        void *member = (char *)&message.as + field->offset;
        const char *key = push_key(lua, field);
        switch (field->kind) {
        case RP_JSON_TEXT: *(struct rp_view *)member = peer_get_view(lua, index, key); break;
        case RP_JSON_BOOL: *(bool *)member = peer_get_integer(lua, index, key) != 0; break;
        case RP_JSON_BYTES:
            *(struct rp_bytes *)member = (struct rp_bytes){peer_get_view(lua, index, key), true};
            break;
        case RP_JSON_INT:
        case RP_JSON_UINT:
        case RP_JSON_TIME: *(int64_t *)member = peer_get_integer(lua, index, key); break;
        default: break;
        }
        lua_pop(lua, 1);
    }
    return message;
}

static int push_message(lua_State *lua, const struct rp_message *message)
{
    static_assert(offsetof(struct rp_wall_time, unix_s) == 0, "a time begins with its seconds");
    const struct rp_message_kind *kind = rp_message_kind_find((uint8_t)message->type);
    lua_createtable(lua, 0, (int)kind->shape.field_count + 2);
    lua_pushstring(lua, kind->name);
    lua_setfield(lua, -2, "type");
    for (size_t row = 0; row < kind->shape.field_count; row++) {
        const struct rp_json_field *field = &kind->shape.fields[row];
        const void *member = (const char *)&message->as + field->offset;
        (void)push_key(lua, field);
        switch (field->kind) {
        case RP_JSON_TEXT: peer_push_view(lua, *(const struct rp_view *)member); break;
        case RP_JSON_BOOL: lua_pushboolean(lua, *(const bool *)member); break;
        case RP_JSON_BYTES: peer_push_view(lua, ((const struct rp_bytes *)member)->view); break;
        case RP_JSON_INT:
        case RP_JSON_UINT:
        case RP_JSON_TIME: lua_pushinteger(lua, *(const int64_t *)member); break;
        default: lua_pushnil(lua); break;
        }
        lua_rawset(lua, -3);
    }
    if (message->type == RP_MSG_HEARTBEAT_ACK) {
        lua_pushinteger(lua, message->as.heartbeat_ack.timestamp.nsec);
        lua_setfield(lua, -2, "timestamp_fraction_ns");
    }
    return 1;
}

static int describe_type(lua_State *lua)
{
    const struct rp_message_kind *kind = rp_message_kind_find((uint8_t)luaL_checkinteger(lua, 1));
    luaL_argcheck(lua, kind != NULL, 1, "unknown message type");
    lua_pushstring(lua, kind->name);
    lua_newtable(lua);
    for (size_t row = 0; row < kind->shape.field_count; row++) {
        (void)push_key(lua, &kind->shape.fields[row]);
        lua_rawseti(lua, -2, (lua_Integer)row + 1);
    }
    return 2;
}

/* ---- Requests ---------------------------------------------------------------------------------- */

static int harmless_request(lua_State *lua)
{
    const struct rp_message request =
        sim_request_harmless(find_kind(lua, peer_check_view(lua, 1))->type, peer_check_view(lua, 2),
                             peer_host(lua)->spec->cluster, luaL_checkinteger(lua, 3));
    return push_message(lua, &request);
}

static int authenticate(lua_State *lua)
{
    static const char *const FLAWS[] = {[SIM_FLAW_NO_MAC] = "no MAC",
                                        [SIM_FLAW_WRONG_MAC] = "wrong MAC",
                                        [SIM_FLAW_TOO_OLD] = "too old",
                                        [SIM_FLAW_TOO_NEW] = "too new",
                                        [SIM_FLAW_FOR_ANOTHER] = "for another",
                                        [SIM_FLAW_NO_SECOND_MAC] = "no second MAC",
                                        [SIM_FLAW_NONE] = "none",
                                        NULL};
    const struct peer_spec *spec = peer_host(lua)->spec;
    const struct rp_view secret = peer_get_view(lua, 2, "secret");
    const struct rp_view cluster = peer_get_view(lua, 2, "cluster");
    struct rp_message request = peer_check_message(lua, 1);
    (void)lua_getfield(lua, 2, "flaw");
    const int flaw = luaL_checkoption(lua, -1, "none", FLAWS);
    struct sim_signer signer;
    struct sim_request_builder builder = {.signer = &signer,
                                          .nonce = peer_get_view(lua, 2, "nonce"),
                                          .addressee = peer_get_view(lua, 2, "addressee"),
                                          .timestamp_unix_s = peer_get_integer(lua, 2, "unix_s")};
    sim_signer_init(&signer, find_release(lua, peer_get_view(lua, 2, "release")),
                    secret.length_bytes > 0 ? secret : spec->secret,
                    cluster.length_bytes > 0 ? cluster : spec->cluster);
    sim_request_authenticate(&builder, (enum sim_request_flaw)flaw, &request);
    sim_signer_clear(&signer);
    /* wire.md 8.7: a second MAC needs the node's id, and a client that is not a member may omit it. */
    if (request.type == RP_MSG_FETCH_FILE && builder.addressee.length_bytes == 0 &&
        flaw != SIM_FLAW_FOR_ANOTHER) {
        request.as.fetch_file.bound_hmac = rp_view_text("");
    }
    return push_message(lua, &request);
}

static int encode(lua_State *lua)
{
    const struct rp_traits *traits = rp_release_traits(find_release(lua, peer_check_view(lua, 2)));
    const struct rp_message message = peer_check_message(lua, 1);
    struct rp_buffer frame = peer_new_buffer();
    const int error = rp_message_encode(traits, &message, &frame);
    peer_push_buffer(lua, &frame);
    return error == 0 ? 1 : 0;
}

/* Converts the test file at the top of the stack. `record` backs a registration. */
static struct rp_batch_operation file_operation(lua_State *lua, struct rp_file_record *record)
{
    const struct rp_wall_time now = {.unix_s = luaL_checkinteger(lua, 3)};
    *record = (struct rp_file_record){.path = peer_get_view(lua, -1, "path"),
                                      .sha256 = peer_get_view(lua, -1, "sha256"),
                                      .size_bytes = peer_get_integer(lua, -1, "size_bytes"),
                                      .database = rp_view_text("replisim_conform"),
                                      .measurement = rp_view_text("puller"),
                                      .partition_time = now,
                                      .origin_node_id = peer_check_view(lua, 2),
                                      .tier = rp_view_text("hot"),
                                      .created_at = now};
    return rp_view_is(peer_get_view(lua, -1, "stage"), "withdrawn")
               ? (struct rp_batch_operation){.type = RP_CMD_DELETE_FILE,
                                             .delete_path = record->path,
                                             .delete_reason = rp_view_text("conform")}
               : (struct rp_batch_operation){.type = RP_CMD_REGISTER_FILE, .file = record};
}

static int encode_batch(lua_State *lua)
{
    const size_t count = lua_rawlen(lua, 1);
    struct rp_file_record *records = lua_newuserdatauv(lua, count * sizeof *records, 0);
    struct rp_batch_operation *operations = lua_newuserdatauv(lua, count * sizeof *operations, 0);
    for (size_t index = 0; index < count; index++) {
        (void)lua_rawgeti(lua, 1, (lua_Integer)index + 1);
        operations[index] = file_operation(lua, &records[index]);
        lua_pop(lua, 1);
    }
    struct rp_buffer command = peer_new_buffer();
    sim_must_succeed(rp_command_encode_batch(&command, operations, count));
    return peer_push_buffer(lua, &command);
}

/* ---- Answers ----------------------------------------------------------------------------------- */

static int decode(lua_State *lua)
{
    const struct rp_traits *traits = rp_release_traits(find_release(lua, peer_check_view(lua, 2)));
    const struct rp_view frame = peer_check_view(lua, 1);
    struct rp_arena arena;
    struct rp_message message;
    luaL_argcheck(lua, frame.length_bytes > 0, 1, "a frame has a type");
    rp_arena_init(&arena, sim_libc_alloc());
    const int error =
        rp_message_decode(traits, frame.bytes[0],
                          rp_view_make(frame.bytes + 1, frame.length_bytes - 1), &arena, &message);
    if (error == 0) {
        const bool has_wrong_mac =
            lua_isstring(lua, 3) && rp_message_proof(&message) != NULL &&
            !rp_auth_is_answer_right(peer_host(lua)->signer.auth, peer_check_view(lua, 3),
                                     lua_tointeger(lua, 4), &message);
        push_message(lua, &message);
        lua_pushboolean(lua, has_wrong_mac);
        lua_setfield(lua, -2, "has_wrong_mac");
    }
    rp_arena_clear(&arena);
    return error == 0 ? 1 : 0;
}

/* wire.md 4: the limits of an ordinary message. */
#define ORDINARY_DEPTH_MAX        32
#define ORDINARY_STRING_BYTES_MAX 4096
#define ORDINARY_INTEGER_MAX      ((INT64_C(1) << 53) - 1)

static bool is_within_limits(json_t *value, int depth)
{
    const char *key = NULL;
    size_t index = 0;
    json_t *member = NULL;
    bool is_within = depth <= ORDINARY_DEPTH_MAX &&
                     json_string_length(value) <= ORDINARY_STRING_BYTES_MAX &&
                     json_integer_value(value) <= ORDINARY_INTEGER_MAX &&
                     json_integer_value(value) >= -ORDINARY_INTEGER_MAX;
    json_array_foreach(value, index, member)
    {
        is_within = is_within && is_within_limits(member, depth + 1);
    }
    json_object_foreach(value, key, member)
    {
        is_within = is_within && strlen(key) <= ORDINARY_STRING_BYTES_MAX &&
                    is_within_limits(member, depth + 1);
    }
    return is_within;
}

/* Go also folds U+017F and U+212A to `s` and `k`. */
static bool is_ordinary_member(lua_State *lua, const struct rp_message_kind *kind, const char *key,
                               const json_t *value)
{
    bool is_ordinary = strstr(key, "\u017f") == NULL && strstr(key, "\u212a") == NULL;
    for (size_t row = 0; row < kind->shape.field_count; row++) {
        const char *known = push_key(lua, &kind->shape.fields[row]);
        if (strcasecmp(key, known) == 0 && (strcmp(key, known) != 0 || json_is_null(value))) {
            is_ordinary = false;
        }
        lua_pop(lua, 1);
    }
    return is_ordinary;
}

/* Our decoder refuses mistyped values. Jansson refuses invalid UTF-8, NUL and duplicate keys. */
static int is_ordinary_frame(lua_State *lua)
{
    const struct rp_view frame = peer_check_view(lua, 1);
    lua_settop(lua, 1);
    json_t *message = decode(lua) == 0
                          ? NULL
                          : json_loadb((const char *)frame.bytes + 1, frame.length_bytes - 1,
                                       JSON_REJECT_DUPLICATES, NULL);
    const char *key = NULL;
    json_t *value = NULL;
    bool is_ordinary = json_is_object(message) && is_within_limits(message, 1);
    json_object_foreach(message, key, value)
    {
        is_ordinary = is_ordinary &&
                      is_ordinary_member(lua, rp_message_kind_find(frame.bytes[0]), key, value);
    }
    json_decref(message);
    lua_pushboolean(lua, is_ordinary);
    return 1;
}

/* A short secret may be an ordinary word. */
static int has_secret(lua_State *lua)
{
    const struct rp_view text = peer_check_view(lua, 1), secret = peer_host(lua)->spec->secret;
    bool is_found = false;
    for (size_t at = 0; !is_found && at + secret.length_bytes <= text.length_bytes; at++) {
        is_found = rp_view_equal(rp_view_make(text.bytes + at, secret.length_bytes), secret);
    }
    lua_pushboolean(lua, is_found && secret.length_bytes >= 8);
    return 1;
}

static int encode_probe(lua_State *lua)
{
    const int64_t now_unix_s = luaL_checkinteger(lua, 1);
    struct rp_buffer frame = peer_new_buffer();
    sim_must_succeed(rp_probe_encode(now_unix_s, &frame));
    peer_push_buffer(lua, &frame);
    lua_pushliteral(lua, RP_PROBE_NONCE);
    return 2;
}

static int is_replisim(lua_State *lua)
{
    const struct rp_message answer = peer_check_message(lua, 1);
    lua_pushboolean(lua, rp_probe_is_from_replisim(&answer));
    return 1;
}

/* clang-format off */
const luaL_Reg PEER_MESSAGE_FUNCTIONS[] = {
    {"describe_type", describe_type}, {"harmless_request", harmless_request},
    {"authenticate", authenticate}, {"encode", encode}, {"encode_batch", encode_batch},
    {"decode", decode}, {"encode_probe", encode_probe}, {"is_replisim", is_replisim},
    {"is_ordinary", is_ordinary_frame}, {"has_secret", has_secret}, {NULL, NULL}};
/* clang-format on */
