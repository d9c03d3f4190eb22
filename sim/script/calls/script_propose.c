/* n:propose and c:delete: commands as a member with the secret may send them, and the answer that it
 * gets (docs/reference/calls.md). */
#include "protocol/manifest/command.h"
#include "protocol/manifest/manifest.h"
#include "protocol/node/node.h"
#include "protocol/wire/json.h"
#include "sim/script/calls/calls.h"
#include "sim/workload/settle.h"
#include "sim/workload/workload.h"

#define COMMAND_BYTES_MAX ((size_t)16 << 20)
#define BATCH_DEPTH_MAX   4
#define CALL_TEXT_BYTES   40
#define EMPTY_SHA256      "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"

/* ---- Answers -------------------------------------------------------------------------------------- */

static int list_answer(lua_State *lua)
{
    const struct sim_propose_result *result = lua_touserdata(lua, 1);
    lua_createtable(lua, 0, 3);
    script_set_text(lua, "status", result->status);
    script_set_text(lua, "code", result->code);
    script_set_text(lua, "error", result->text);
    return 1;
}

static void propose_done(void *context, const struct sim_propose_result *result)
{
    script_task_complete(context, list_answer, result);
}

/* The answer is on top of the stack. Who was asked may have lost the leadership meanwhile, and the command with
 * it. */
static int return_deleted(lua_State *lua, int status, lua_KContext context)
{
    (void)status;
    (void)context;
    sim_retention_insist(script_world(lua), script_view(lua, 2));
    return 1;
}

/* Right after a flush the file is on its way into the manifest; what is in it can be deleted. */
static int delete_file(lua_State *lua, int status, lua_KContext since)
{
    struct sim_world *world = script_world(lua);
    const struct rp_view path = script_view(lua, 2);
    (void)status;
    if (script_awaits_registration(lua, path, &since)) {
        return script_sleep(lua, SCRIPT_REGISTERED_POLL_NS, since, delete_file);
    }
    if (sim_world_leader(world) == NULL && sim_world_primary_writer(world) == NULL) {
        return script_wait_for_process(lua, "no writer is up, and there is no leader", since,
                                       delete_file);
    }
    struct sim_propose_wait wait = {propose_done, script_running_task(lua)};
    sim_workload_delete(world, path, rp_view_text("retention"), &wait);
    return script_yield(lua, 0, return_deleted);
}

static int call_delete(lua_State *lua)
{
    lua_settop(lua, 2);
    return delete_file(lua, LUA_OK, 0);
}

/* ---- Types ---------------------------------------------------------------------------------------- */

enum payload_kind { PAYLOAD_RAW, PAYLOAD_FILE, PAYLOAD_NODE, PAYLOAD_FLAT, PAYLOAD_BATCH };

struct command_name {
    const char *name;
    uint8_t type;
    enum payload_kind kind;
    const char *const *keys;
};

#define COMMON       "type", "payload"
#define COMMON_COUNT 2
static const char *const file_keys[] = {COMMON,           "path",        "sha256", "size_bytes",
                                        "database",       "measurement", "tier",   "origin_node_id",
                                        "partition_time", "created_at",  NULL};
static const char *const node_keys[] = {
    COMMON,  "id",      "name",         "role",         "address",    "cluster_name", "api_address",
    "state", "version", "writer_state", "raft_address", "core_count", "raft_id",      NULL};
static const char *const promote_keys[] = {COMMON, "node_id", "old_primary_id", NULL};
static const char *const raw_keys[] = {COMMON, NULL};

static const struct command_name command_names[] = {
    {"AddNode", RP_CMD_ADD_NODE, PAYLOAD_NODE, node_keys},
    {"RemoveNode", RP_CMD_REMOVE_NODE, PAYLOAD_FLAT, SCRIPT_WORDS(COMMON, "node_id")},
    {"UpdateNode", RP_CMD_UPDATE_NODE, PAYLOAD_NODE, node_keys},
    {"UpdateNodeState", RP_CMD_UPDATE_NODE_STATE, PAYLOAD_FLAT,
     SCRIPT_WORDS(COMMON, "node_id", "new_state")},
    {"PromoteWriter", RP_CMD_PROMOTE_WRITER, PAYLOAD_FLAT, promote_keys},
    {"DemoteWriter", RP_CMD_DEMOTE_WRITER, PAYLOAD_FLAT, promote_keys},
    {"RegisterFile", RP_CMD_REGISTER_FILE, PAYLOAD_FILE, file_keys},
    {"DeleteFile", RP_CMD_DELETE_FILE, PAYLOAD_FLAT,
     SCRIPT_WORDS(COMMON, "path", "reason", "request_id")},
    {"AssignCompactor", RP_CMD_ASSIGN_COMPACTOR, PAYLOAD_FLAT,
     SCRIPT_WORDS(COMMON, "node_id", "old_compactor_id")},
    {"BatchFileOps", RP_CMD_BATCH_FILE_OPS, PAYLOAD_BATCH, SCRIPT_WORDS(COMMON, "ops")},
    {"UpdateFile", RP_CMD_UPDATE_FILE, PAYLOAD_FILE, file_keys},
    {"Barrier", RP_CMD_BARRIER, PAYLOAD_FLAT, SCRIPT_WORDS(COMMON, "token", "node_id")},
};

/* The command that the value on top of the stack names. */
static struct command_name take_type(lua_State *lua, const char *call)
{
    char what[CALL_TEXT_BYTES];
    const char *names[sizeof command_names / sizeof command_names[0] + 1] = {NULL};
    (void)snprintf(what, sizeof what, "%s: type", call);
    const char *name = lua_type(lua, -1) == LUA_TSTRING ? lua_tostring(lua, -1) : NULL;
    const uint8_t type = name != NULL ? 0 : (uint8_t)script_take_count(lua, -1, what, UINT8_MAX);
    for (size_t row = 0; row < sizeof command_names / sizeof command_names[0]; row += 1) {
        names[row] = command_names[row].name;
        if (name != NULL ? strcmp(name, names[row]) == 0 : type == command_names[row].type) {
            return command_names[row];
        }
    }
    if (name != NULL) {
        (void)script_refuse_word(lua, what, name, names);
    }
    return (struct command_name){"", type, PAYLOAD_RAW, raw_keys};
}

/* Fields may also stand in the table of their own that the payload has for them: file = {...}. Pushes
 * it when there is one. */
static bool push_inner(lua_State *lua, int fields, const struct command_name *command)
{
    const bool is_file = command->kind == PAYLOAD_FILE;
    return (is_file || command->kind == PAYLOAD_NODE) &&
           script_get(lua, fields, is_file ? "file" : "node") && lua_istable(lua, -1);
}

/* ---- Payloads ------------------------------------------------------------------------------------- */

/* JSON under way. */
struct payload {
    lua_State *lua;
    const char *call; /* which errors name */
    struct sim_pod *pod;
    struct rp_buffer *json; /* in Lua's memory */
    bool is_first;
};

static void check_fits(const struct payload *payload, int error)
{
    if (error != 0) {
        luaL_error(payload->lua, "%s: the command is too large", payload->call);
    }
}

static void append(struct payload *payload, const char *text)
{
    check_fits(payload, rp_buffer_append_text(payload->json, text));
}

static void append_key(struct payload *payload, const char *key)
{
    append(payload, payload->is_first ? "" : ",");
    payload->is_first = false;
    check_fits(payload, rp_json_append_text(payload->json, rp_view_text(key)));
    append(payload, ":");
}

/* The value on top of the stack, as the kind it is: refusable ones are what this call is for. */
static void append_value(struct payload *payload, const char *key)
{
    lua_State *lua = payload->lua;
    if (lua_type(lua, -1) == LUA_TSTRING) {
        check_fits(payload, rp_json_append_text(payload->json, script_view(lua, -1)));
    } else if (lua_type(lua, -1) == LUA_TBOOLEAN) {
        append(payload, lua_toboolean(lua, -1) ? "true" : "false");
    } else if (lua_isinteger(lua, -1) &&
               (strcmp(key, "created_at") == 0 || strcmp(key, "partition_time") == 0)) {
        const struct rp_wall_time time = {.unix_s = lua_tointeger(lua, -1)};
        append(payload, "\"");
        check_fits(payload, rp_wall_time_append(payload->json, time));
        append(payload, "\"");
    } else if (lua_isinteger(lua, -1)) {
        check_fits(payload, rp_json_append_int(payload->json, lua_tointeger(lua, -1)));
    } else {
        luaL_error(lua, "%s: %s: expected a string, a whole number or a boolean, got %s",
                   payload->call, key, luaL_typename(lua, -1));
    }
}

/* What the sender knows of the node that the fields name; NULL: nothing. */
static const struct rp_node_record *known_record(const struct payload *payload, int fields)
{
    const struct rp_node_record *record = NULL;
    struct rp_node *node = sim_pod_node(payload->pod);
    const struct rp_manifest *manifest = node == NULL ? NULL : rp_node_manifest(node);
    if (script_get(payload->lua, fields, "id") && lua_type(payload->lua, -1) == LUA_TSTRING &&
        manifest != NULL) {
        record = rp_manifest_node(manifest, script_view(payload->lua, -1));
    }
    lua_pop(payload->lua, 1);
    return record;
}

/* Pushes the values of the fields that a scenario may omit. A node's record replaces the previous one as a whole, so
 * its omitted fields keep their values. */
static void push_defaults(const struct payload *payload, const struct command_name *command,
                          const struct rp_node_record *record)
{
    lua_State *lua = payload->lua;
    lua_newtable(lua);
    if (command->kind == PAYLOAD_FILE) {
        script_set_text(lua, "sha256", EMPTY_SHA256);
        script_set_text(lua, "database", "db");
        script_set_text(lua, "measurement", "cpu");
        script_set_text(lua, "tier", "hot");
        script_set_view(lua, "origin_node_id", sim_pod_goes_by(payload->pod));
        script_set_integer(lua, "partition_time", (uint64_t)sim_pod_wall_s(payload->pod));
        script_set_integer(lua, "created_at", (uint64_t)sim_pod_wall_s(payload->pod));
    } else if (record != NULL) {
        script_set_view(lua, "name", record->name);
        script_set_view(lua, "role", record->role);
        script_set_view(lua, "address", record->address);
        script_set_view(lua, "cluster_name", record->cluster_name);
        script_set_view(lua, "api_address", record->api_address);
        script_set_view(lua, "state", record->state);
        script_set_view(lua, "version", record->version);
        script_set_view(lua, "writer_state", record->writer_state);
        script_set_view(lua, "raft_address", record->raft_address);
    }
}

static void append_fields(struct payload *payload, int fields, const struct command_name *command)
{
    lua_State *lua = payload->lua;
    const struct rp_node_record *record =
        command->kind == PAYLOAD_NODE ? known_record(payload, fields) : NULL;
    push_defaults(payload, command, record);
    const int defaults = lua_gettop(lua);
    for (const char *const *key = command->keys + COMMON_COUNT; *key != NULL; key += 1) {
        if (script_get(lua, fields, *key) || script_get(lua, defaults, *key)) {
            append_key(payload, *key);
            append_value(payload, *key);
        }
        lua_settop(lua, defaults);
    }
    if (record == NULL) {
        return;
    }
    if (!script_get(lua, fields, "raft_id")) { /* It may be too large for a Lua integer. */
        append_key(payload, "raft_id");
        check_fits(payload, rp_json_append_uint(payload->json, record->raft_id));
    }
    append_key(payload, "joined_unix_s");
    check_fits(payload, rp_json_append_int(payload->json, record->joined_unix_s));
    append_key(payload, "bound_fetch");
    append(payload, record->is_bound_fetch ? "true" : "false");
}

static void append_command(const struct payload *outer, int fields);

/* Each operation is {"type":N,"payload":base64}, as a command of its own would be. */
static void append_operations(struct payload *payload, int fields)
{
    lua_State *lua = payload->lua;
    append_key(payload, "ops");
    append(payload, "[");
    const size_t count = script_get(lua, fields, "ops") ? lua_rawlen(lua, -1) : 0;
    for (size_t row = 1; row <= count; row += 1) {
        append(payload, row == 1 ? "" : ",");
        lua_rawgeti(lua, -1, (lua_Integer)row);
        append_command(payload, lua_gettop(lua));
        lua_pop(lua, 1);
    }
    append(payload, "]");
}

static void append_payload(struct payload *payload, int fields, const struct command_name *command)
{
    lua_State *lua = payload->lua;
    if (script_get(lua, fields, "payload") && lua_type(lua, -1) == LUA_TSTRING) {
        check_fits(payload, rp_buffer_append(payload->json, script_view(lua, -1)));
        return;
    }
    const bool is_file = command->kind == PAYLOAD_FILE, is_node = command->kind == PAYLOAD_NODE;
    append(payload, is_file ? "{\"file\":{" : is_node ? "{\"node\":{" : "{");
    if (command->kind == PAYLOAD_BATCH) {
        append_operations(payload, fields);
    } else {
        append_fields(payload, push_inner(lua, fields, command) ? lua_gettop(lua) : fields,
                      command);
    }
    append(payload, is_file || is_node ? "}}" : "}");
}

/* Appends the command at `fields`, which check_fields has accepted. */
static void append_command(const struct payload *outer, int fields)
{
    lua_State *lua = outer->lua;
    const int top = lua_gettop(lua);
    luaL_checkstack(lua, 16, outer->call);
    (void)script_get(lua, fields, "type");
    const struct command_name command = take_type(lua, outer->call);
    struct payload inner = {lua, outer->call, outer->pod,
                            script_push_buffer(lua, COMMAND_BYTES_MAX), true};
    append_payload(&inner, fields, &command);
    check_fits(outer, rp_command_encode_raw(outer->json, command.type, rp_buffer_view(inner.json)));
    rp_buffer_clear(inner.json);
    lua_settop(lua, top);
}

/* ---- n:propose ------------------------------------------------------------------------------------ */

/* Checks the types and keys of a command and of all its operations. */
static void check_fields(lua_State *lua, int fields, int depth, const char *call)
{
    fields = lua_absindex(lua, fields);
    if (!lua_istable(lua, fields) || !script_get(lua, fields, "type")) {
        luaL_error(lua, "%s: expected a table with a type", call);
    }
    luaL_checkstack(lua, 16, call);
    struct command_name command = take_type(lua, call);
    lua_pop(lua, 1);
    if (push_inner(lua, fields, &command)) {
        static const char *const outer_keys[] = {"type", "file", "node", NULL};
        script_check_keys(lua, fields, call, outer_keys);
        fields = lua_gettop(lua);
    }
    script_check_keys(lua, fields, call, command.keys);
    if (command.kind != PAYLOAD_BATCH || !script_get(lua, fields, "ops")) {
        return;
    }
    if (!lua_istable(lua, -1) || depth >= BATCH_DEPTH_MAX) {
        luaL_error(lua, "%s: ops: expected a list of tables", call);
    }
    const int list = lua_gettop(lua);
    lua_Integer count = (lua_Integer)lua_rawlen(lua, list);
    script_spend(lua, (uint64_t)count * 8);
    for (lua_Integer row = 1; row <= count; row += 1) {
        lua_rawgeti(lua, list, row);
        check_fields(lua, -1, depth + 1, call);
        lua_settop(lua, list);
    }
}

void script_push_command(lua_State *lua, struct sim_pod *pod, int fields, const char *call)
{
    int top = lua_gettop(lua);
    check_fields(lua, fields, 0, call);
    lua_settop(lua, top);
    const struct payload payload = {lua, call, pod, script_push_buffer(lua, COMMAND_BYTES_MAX),
                                    true};
    append_command(&payload, fields);
    script_finish_buffer(lua, payload.json);
}

static int node_propose(lua_State *lua)
{
    lua_settop(lua, 2);
    script_push_command(lua, script_self(lua), 2, "n:propose");
    struct sim_propose_wait wait = {propose_done, script_running_task(lua)};
    sim_workload_propose(script_self(lua), script_view(lua, -1), &wait);
    return script_yield(lua, 0, NULL);
}

#define ANSWER "{ status: string, code: string, error: string }"
const struct script_call script_propose_calls[] = {
    SCRIPT_CALL("c:delete", call_delete, WORK, SLEEPS, "Deletes a file through consensus.",
                SCRIPT_PARAMETERS({"path", SCRIPT_PATH}), .result = ANSWER,
                .details = "It waits for the registration, and retries until the file is gone."),
    SCRIPT_CALL(
        "n:propose", node_propose, WORK, SLEEPS, "Proposes any command, as a member could.",
        SCRIPT_PARAMETERS({"command", SCRIPT_COMMAND}), .result = ANSWER,
        .details =
            "Omitted fields get plausible values, and `payload` passes raw JSON. The fields by "
            "`type`:\n- `RegisterFile`, `UpdateFile`: path, sha256, size_bytes, database, "
            "measurement, tier, origin_node_id, partition_time, created_at\n- `DeleteFile`: path, "
            "reason, request_id. `BatchFileOps`: ops, a list of commands\n- `AddNode`, "
            "`UpdateNode`: id, name, role, state, address, api_address, raft_address, raft_id, "
            "cluster_name, version, writer_state, core_count\n- `RemoveNode`, `UpdateNodeState`, "
            "`PromoteWriter`, `DemoteWriter`, `AssignCompactor`, `Barrier`: node_id, and where "
            "they apply new_state, old_primary_id, old_compactor_id, token"),
    {0},
};
