/* c:attacker: somebody at a place of its own in the network, who may dial, speak any bytes, repeat what it
 * saw pass and, as a member, sign (docs/reference/scenario-api.md, attackers). */
#include "protocol/wire/nonce.h"
#include "sim/script/attacker/script_attacker.h"

#include "protocol/limits.h"
#include "protocol/wire/frame.h"
#include "protocol/wire/message.h"
#include "sim/attack/flood.h"
#include "sim/cluster/live_port.h"
#include "sim/cluster/world_state.h"
#include "sim/truth/truth.h"
#include "sim/script/attacker/script_message.h"
#include "sim/script/calls/calls.h"

#define REPLY_TIMEOUT_NS (30 * RP_NS_PER_S)

/* ---- One exchange: dial, send, take the reply ----------------------------------------------------- */

/* In Lua's memory, kept by a reference while it goes on; its __gc frees what is left when the run is
 * torn down in the middle. */
struct exchange {
    struct script *script;
    struct script_task *task;
    struct json_t *effect;     /* borrowed */
    struct fault_csv_row *row; /* borrowed */
    int reference;
    struct sim_endpoint *endpoint; /* the network's; NULL once the exchange is over */
    rp_conn conn;
    struct rp_block *request; /* owned reference */
    size_t sent_bytes;
    struct rp_frame_reader reader;
    struct rp_buffer payload;
    bool has_frame;
    uint8_t type;
    uint64_t body_bytes;
    sim_event deadline;
    bool is_copy;          /* see is_exact_copy */
    uint64_t replay_count; /* of the world, when the exchange began */
};

static int collect_exchange(lua_State *lua)
{
    struct exchange *exchange = lua_touserdata(lua, 1);
    rp_frame_reader_clear(&exchange->reader);
    rp_buffer_clear(&exchange->payload);
    rp_block_release(exchange->request);
    return 0;
}

static uint8_t request_type(const struct exchange *exchange)
{
    const struct rp_view frame = rp_chunk_view(rp_chunk_of(exchange->request));
    return frame.length_bytes > 4 ? frame.bytes[4] : 0; /* wire.md 1.1 */
}

/* nil when no frame came; else the fields of the answer, and what they come to. */
static int push_reply(lua_State *lua)
{
    static const char *const copied[] = {"status", "code", "error", "sha256", "size_bytes"};
    const struct exchange *exchange = lua_touserdata(lua, 1);
    if (!exchange->has_frame) {
        lua_pushnil(lua);
        return 1;
    }
    script_push_message(lua, exchange->type, rp_buffer_view(&exchange->payload));
    int fields = lua_gettop(lua);
    lua_createtable(lua, 0, 8);
    for (size_t key = 0; key < sizeof copied / sizeof copied[0]; key += 1) {
        lua_getfield(lua, fields, copied[key]);
        lua_setfield(lua, -2, copied[key]);
    }
    /* A join response says success or not; what has no status of its own has its type's name. */
    const bool is_success = script_get(lua, fields, "success") && lua_toboolean(lua, -1);
    const bool has_status = script_get(lua, fields, "status");
    lua_pop(lua, 2);
    const bool is_wrong_process = exchange->type == RP_MSG_WRONG_PROCESS;
    if (exchange->type == RP_MSG_JOIN_RESPONSE || is_wrong_process) {
        script_set_text(lua, "status", is_success ? "ok" : "error");
    } else if (!has_status) {
        script_set_text(lua, "status", rp_message_type_name(exchange->type));
    }
    /* A refused heartbeat gets no answer, and LeaderInfo only redirects the request. */
    const bool is_ok = script_get(lua, lua_gettop(lua), "status") && script_is_text(lua, -1, "ok");
    lua_pop(lua, 1);
    const bool is_overtaken = script_get(lua, fields, "overtaken") && lua_toboolean(lua, -1);
    lua_pop(lua, 1);
    const bool is_served = is_ok || (exchange->type == RP_MSG_HEARTBEAT_ACK && !is_overtaken);
    /* No node can tell a request that arrives once and in order from one that the network has delayed. */
    const bool is_late =
        exchange->is_copy && exchange->replay_count == exchange->script->world->replay_count;
    const char *answer = !is_served ? "refused" : is_late ? "late" : "accepted";
    sim_effect_add_answer(exchange->effect, answer);
    sim_faults_end_attack(exchange->row, answer, sim_world_now(exchange->script->world));
    script_set_text(lua, "type", rp_message_type_name(exchange->type));
    lua_pushvalue(lua, fields);
    lua_setfield(lua, -2, "fields");
    script_set_integer(lua, "body_bytes", exchange->body_bytes);
    /* Scenarios get nil for every refusal of a heartbeat or a leave notice. */
    if (is_overtaken || (is_wrong_process && request_type(exchange) != RP_MSG_JOIN_REQUEST)) {
        lua_pushnil(lua);
    }
    return 1;
}

/* From an event of the network or the time-out: the story resumes in an event of its own. */
static void end_exchange(struct exchange *exchange)
{
    struct script *script = exchange->script;
    struct sim_endpoint *endpoint = exchange->endpoint;
    if (endpoint == NULL) {
        return;
    }
    exchange->endpoint = NULL;
    sim_world_cancel(script->world, exchange->deadline);
    sim_net_detach(endpoint, SIM_NET_PROCESS_ENDED);
    script_task_complete(exchange->task, push_reply, exchange);
    luaL_unref(script->lua, LUA_REGISTRYINDEX, exchange->reference);
}

static void deadline_event(void *context, uint64_t argument)
{
    (void)argument;
    end_exchange(context);
}

static void send_more(struct exchange *exchange)
{
    const struct rp_net_port *port = sim_endpoint_port(exchange->endpoint);
    struct rp_chunk whole = rp_chunk_of(exchange->request);
    size_t left = whole.length_bytes - exchange->sent_bytes;
    if (left > 0) {
        struct rp_chunk rest = rp_chunk_slice(whole, exchange->sent_bytes, left);
        exchange->sent_bytes += port->send(port->state, exchange->conn, rest);
    }
}

static void on_accepted(void *context, rp_conn conn)
{
    struct exchange *exchange = context;
    const struct rp_net_port *port = sim_endpoint_port(exchange->endpoint);
    port->abort(port->state, conn); /* nobody dials an attacker */
}

static void on_connected(void *context, rp_conn conn, int error)
{
    struct exchange *exchange = context;
    (void)conn;
    if (error != 0) {
        end_exchange(exchange);
    } else {
        sim_effect_add(exchange->effect);
        send_more(exchange);
    }
}

/* False: what came is no frame. */
static bool take_frame(struct exchange *exchange, struct rp_view *input)
{
    struct rp_frame frame;
    bool is_out_of_memory = false;
    enum rp_frame_progress progress =
        rp_frame_reader_take(&exchange->reader, input, &frame, &is_out_of_memory);
    if (progress != RP_FRAME_READY) {
        return progress == RP_FRAME_NEED_MORE;
    }
    exchange->has_frame = true;
    exchange->type = frame.type;
    return rp_buffer_append(&exchange->payload, frame.payload) == 0;
}

static void on_received(void *context, rp_conn conn, struct rp_chunk chunk)
{
    struct exchange *exchange = context;
    struct rp_view input = rp_chunk_view(chunk);
    (void)conn;
    if (!exchange->has_frame && !take_frame(exchange, &input)) {
        end_exchange(exchange);
        return;
    }
    exchange->body_bytes += exchange->has_frame ? input.length_bytes : 0;
    /* A body follows this one alone; some connections stay open for more. */
    if (exchange->has_frame && exchange->type != RP_MSG_FETCH_FILE_ACK) {
        end_exchange(exchange);
    }
}

static void on_writable(void *context, rp_conn conn)
{
    (void)conn;
    send_more(context);
}

static void on_ended(void *context, rp_conn conn, int error)
{
    (void)conn;
    (void)error;
    end_exchange(context);
}

/* ---- The attacker --------------------------------------------------------------------------------- */

struct script_attacker *script_take_attacker(lua_State *lua)
{
    return luaL_checkudata(lua, 1, script_objects[SCRIPT_OBJECT_ATTACKER].type);
}

/* Sends the bytes to the node and waits for what comes back. */
static int begin_exchange(lua_State *lua, struct script_attacker *attacker, struct sim_pod *pod,
                          struct rp_view bytes, bool is_copy)
{
    struct script *script = script_of(lua);
    struct exchange *exchange = script_push_block(lua, sizeof *exchange, collect_exchange);
    exchange->script = script;
    exchange->is_copy = is_copy;
    exchange->replay_count = script->world->replay_count;
    exchange->task = script_running_task(lua);
    exchange->task->call = "a:send"; /* also for a:replay */
    exchange->effect = script_expect_effect(lua, NULL, pod);
    exchange->row =
        sim_attacker_record(attacker->self, script_call_method(script_running_call(lua)),
                            sim_pod_label(pod), script_now(lua));
    rp_frame_reader_init(&exchange->reader, sim_libc_alloc());
    rp_buffer_init(&exchange->payload, sim_libc_alloc(), RP_FRAME_LENGTH_MAX);
    exchange->reference = luaL_ref(lua, LUA_REGISTRYINDEX);
    sim_must_succeed(rp_block_copy(sim_libc_alloc(), bytes, &exchange->request));
    if (sim_attacker_attach(attacker->self, &exchange->endpoint) != 0) {
        return luaL_error(lua, "a:send: out of memory");
    }
    const struct rp_net_events events = {exchange,    on_accepted, on_connected,
                                         on_received, on_writable, on_ended};
    sim_endpoint_events(exchange->endpoint, &events);
    exchange->deadline =
        sim_world_at(script->world, sim_world_now(script->world) + REPLY_TIMEOUT_NS, deadline_event,
                     exchange, 0);
    const struct rp_net_port *port = sim_endpoint_port(exchange->endpoint);
    if (port->dial(port->state, sim_pod_address(pod), &exchange->conn) != 0) {
        end_exchange(exchange);
    }
    return script_yield(lua, 0, NULL);
}

/* ---- Messages -------------------------------------------------------------------------------------- */

/* Pushes a copy of the table without `type`, and gives the type of that name. */
static uint8_t push_fields(lua_State *lua, const char *name, int fields, const char *what)
{
    const uint8_t type = script_require_message_type(lua, what, name);
    script_push_merged(lua, fields, fields);
    lua_pushnil(lua);
    lua_setfield(lua, -2, "type");
    return type;
}

/* Pushes the frame of a fetch or a forwarded command, with those parts of its proof that the table leaves out. */
static void push_signed(lua_State *lua, struct sim_attacker *attacker, struct sim_pod *target,
                        uint8_t type, int fields)
{
    struct rp_message message;
    struct sim_proof_texts texts;
    script_take_message(lua, type, fields, "a:send", &message);
    luaL_checkstack(lua, LUA_MINSTACK, "a:send");
    struct sim_proof_fields proof = sim_proof_fields_of(&message);
    struct rp_view given_hmac = *proof.hmac;
    struct rp_view given_bound_hmac = *proof.bound_hmac;
    if (!script_get(lua, fields, "node_id")) {
        *proof.node_id = sim_pod_goes_by(attacker->member);
    }
    if (!script_get(lua, fields, "nonce")) {
        *proof.nonce = sim_request_draw_nonce(&attacker->rng, &texts);
    }
    if (!script_get(lua, fields, "timestamp")) {
        *proof.timestamp = sim_pod_wall_s(attacker->member);
    }
    struct sim_attacker_signer signer;
    sim_attacker_signer_init(&signer, attacker, target);
    sim_signer_sign(&signer.base, sim_pod_goes_by(target), &message, &texts);
    sim_signer_clear(&signer.base);
    if (script_get(lua, fields, "hmac")) {
        *proof.hmac = given_hmac;
    }
    if (script_get(lua, fields, "bound_hmac")) {
        *proof.bound_hmac = given_bound_hmac;
    }
    script_push_encoded(lua, &message, "a:send");
}

/* A live run sees only that a file has left the manifest, and counts it as lost unless its deletion was requested. The
 * command is on top of the stack. */
static void expect_deletion(lua_State *lua, struct sim_pod *author)
{
    struct sim_world *world = sim_pod_world(author);
    const int command = lua_gettop(lua);
    if (sim_world_live(world) != NULL && script_get(lua, command, "type") &&
        script_is_text(lua, -1, "DeleteFile") && script_get(lua, command, "path") &&
        lua_isstring(lua, -1)) {
        sim_truth_expect_deletion(sim_world_truth(world), script_view(lua, -1));
    }
    lua_settop(lua, command);
}

/* `command` of the table, as n:propose takes it, becomes its `command_json`. */
static void encode_command(lua_State *lua, struct sim_pod *author, int fields)
{
    if (script_get(lua, fields, "command")) {
        expect_deletion(lua, author);
        script_push_command(lua, author, lua_gettop(lua), "a:send: command");
        lua_setfield(lua, fields, "command_json");
        lua_pushnil(lua);
        lua_setfield(lua, fields, "command");
    }
    lua_settop(lua, fields);
}

/* Pushes the frame of the table at 3. */
static void push_request(lua_State *lua, struct sim_attacker *attacker, struct sim_pod *target,
                         const char *name)
{
    uint8_t type = push_fields(lua, name, 3, "a:send");
    int fields = lua_gettop(lua);
    if (type == RP_MSG_FORWARD_APPLY) {
        encode_command(lua, attacker->member != NULL ? attacker->member : target, fields);
    }
    if (attacker->member != NULL && (type == RP_MSG_FETCH_FILE || type == RP_MSG_FORWARD_APPLY)) {
        push_signed(lua, attacker, target, type, fields);
    } else {
        script_push_frame(lua, type, fields, "a:send");
    }
}

static int attacker_send(lua_State *lua)
{
    enum rp_raft_kind kind = RP_RAFT_VOTE;
    struct script_attacker *attacker = script_take_attacker(lua);
    script_check_sleep(lua);
    struct sim_pod *pod = script_take_node(lua, 2, "a:send");
    lua_settop(lua, 3);
    if (lua_istable(lua, 3)) {
        (void)script_get(lua, 3, "type");
        const char *type = script_take_text(lua, -1, "a:send: type");
        if (rp_raft_kind_parse(type, &kind)) {
            script_check_live(lua, "attacker", "consensus");
            return script_send_raft(lua, attacker, pod, kind);
        }
        push_request(lua, attacker->self, pod, type);
    } else if (lua_type(lua, 3) != LUA_TSTRING) {
        return luaL_error(lua, "a:send: expected bytes, or a table with a type, got %s",
                          luaL_typename(lua, 3));
    }
    return begin_exchange(lua, attacker, pod, script_view(lua, -1), false);
}

/* ---- Replay ---------------------------------------------------------------------------------------- */

/* Pushes the bytes of the capture at 2, with the fields of the table at `changes` changed; a `type` among them
 * makes it another message, with what both kinds have. */
static void push_changed(lua_State *lua, int changes)
{
    uint8_t type = 0;
    changes = lua_absindex(lua, changes);
    bool is_typed = script_get(lua, 2, "type") &&
                    script_message_type(script_take_text(lua, -1, "a:replay: type"), &type);
    const char *name = is_typed ? lua_tostring(lua, -1) : NULL;
    if (name == NULL || !script_get(lua, 2, "fields") || !lua_istable(lua, -1)) {
        luaL_error(lua, "a:replay: the first argument is not a capture");
    }
    int fields = lua_gettop(lua);
    if (script_get(lua, changes, "type")) {
        name = script_take_text(lua, -1, "a:replay: fields.type");
        script_push_known_fields(lua, script_require_message_type(lua, "a:replay", name), fields);
        fields = lua_gettop(lua);
    }
    script_push_merged(lua, fields, changes);
    type = push_fields(lua, name, -1, "a:replay: fields");
    script_push_frame(lua, type, -1, "a:replay: fields");
}

static bool is_raft_capture(lua_State *lua)
{
    enum rp_raft_kind kind = RP_RAFT_AUX;
    bool is_raft = script_get(lua, 2, "type") && lua_type(lua, -1) == LUA_TSTRING &&
                   rp_raft_kind_parse(lua_tostring(lua, -1), &kind);
    lua_pop(lua, 1);
    return is_raft;
}

/* Returns true if the options at 3 leave the capture at 2 unchanged, and the checkers can tell whether the request is a
 * repetition or was overtaken. That needs a marked nonce, and a simulated receiver that numbers requests (wire.md 8.14). */
static bool is_exact_copy(lua_State *lua, const struct sim_pod *pod)
{
    const int top = lua_gettop(lua);
    const bool is_copy =
        !script_get(lua, 3, "fields") && script_get(lua, 2, "fields") && lua_istable(lua, -1) &&
        (script_get(lua, top + 2, "nonce") || script_get(lua, top + 2, "auth_nonce")) &&
        lua_isstring(lua, -1) && rp_nonce_is_marked(script_view(lua, -1));
    lua_settop(lua, top);
    return is_copy && pod->raft != NULL && sim_pod_release(pod) == RP_RELEASE_CURRENT;
}

static int replay_now(lua_State *lua, int status, lua_KContext context)
{
    struct script_attacker *attacker = script_take_attacker(lua);
    (void)status;
    (void)context;
    lua_settop(lua, 3);
    if (!script_get(lua, 3, "to")) {
        (void)script_get(lua, 2, "to");
    }
    struct sim_pod *pod = script_take_node(lua, -1, "a:replay: to");
    sim_reach_fault(sim_world_reach(script_of(lua)->world), "replay");
    if (is_raft_capture(lua)) {
        return script_replay_raft(lua, attacker, pod);
    }
    const bool is_copy = is_exact_copy(lua, pod);
    if (script_get(lua, 3, "fields")) {
        luaL_checktype(lua, -1, LUA_TTABLE);
        push_changed(lua, lua_gettop(lua));
    } else if (!script_get(lua, 2, "bytes")) {
        return luaL_error(lua, "a:replay: the first argument is not a capture");
    }
    return begin_exchange(lua, attacker, pod, script_view(lua, -1), is_copy);
}

static const struct script_option replay_options[] = {
    {"to", SCRIPT_NODE, .is_manual = true, .by_default = "its receiver"},
    {"after", SCRIPT_DURATION, .to = SCRIPT_WHOLE(rp_time_ns), .by_default = "0"},
    {"fields", SCRIPT_TABLE, .is_manual = true,
     .summary = "fields to change; a `type` among them converts the message"},
    {0},
};

static int attacker_replay(lua_State *lua)
{
    rp_time_ns after_ns = RP_TIME_NEVER;
    (void)script_take_attacker(lua);
    luaL_checktype(lua, 2, LUA_TTABLE);
    script_read_options(lua, &after_ns);
    (void)script_expect_effect(lua, NULL, NULL); /* The scenario may end during the delay. */
    return after_ns == RP_TIME_NEVER ? replay_now(lua, LUA_OK, 0)
                                     : script_sleep(lua, after_ns, 0, replay_now);
}

/* ---- Ends ------------------------------------------------------------------------------------------- */

static int attacker_stop(lua_State *lua)
{
    struct script_attacker *attacker = script_take_attacker(lua);
    script_rules_stop(attacker);
    sim_flood_stop_all(attacker->self);
    return 0;
}

void script_attackers_end(struct script *script)
{
    struct script_attacker *attacker = script->attackers;
    for (; attacker != NULL; attacker = attacker->next) {
        script_rules_stop(attacker);
        script_tap_end(attacker);
        sim_flood_stop_all(attacker->self);
    }
    script->attackers = NULL;
}

/* ---- The object ------------------------------------------------------------------------------------- */

/* One end of the path, at the top of the stack: a node, or all of them. */
static sim_site take_end(lua_State *lua, struct script_attacker *attacker)
{
    size_t count = 0;
    if (script_is_text(lua, -1, "all")) {
        return SIM_SITE_NONE;
    }
    struct sim_pod **pods = script_take_nodes(lua, -1, "c:attacker: on_path", true, &count);
    if (count != 1) {
        luaL_error(lua, "c:attacker: on_path: each end must be one node, or \"all\"");
    }
    const struct sim_world_spec *spec = sim_world_spec(sim_pod_world(pods[0]));
    attacker->is_blind = attacker->is_blind || spec->cluster.is_tls;
    return sim_pod_site(pods[0]);
}

static void read_path(const struct script_value *value)
{
    lua_State *lua = value->lua;
    struct script_attacker *attacker = value->target;
    attacker->is_on_path = true;
    attacker->is_blind = sim_world_spec(script_world(lua))->cluster.is_tls;
    if (script_is_text(lua, -1, "all")) {
        return;
    }
    if (!lua_istable(lua, -1) || luaL_len(lua, -1) != 2) {
        luaL_error(lua, "c:attacker: on_path must be a list of two nodes, or \"all\"");
    }
    int ends = lua_gettop(lua);
    lua_rawgeti(lua, ends, 1);
    attacker->tap.left = take_end(lua, attacker);
    lua_rawgeti(lua, ends, 2);
    attacker->tap.right = take_end(lua, attacker);
    if (attacker->tap.left == attacker->tap.right && attacker->tap.left != SIM_SITE_NONE) {
        luaL_error(lua, "c:attacker: on_path: the two ends must be different nodes");
    }
}

static const struct script_option attacker_options[] = {
    {"on_path", SCRIPT_NODES, .read = read_path, .pass = 1,
     .annotation = "replisim.Nodes[]|\"all\"",
     .summary = "two nodes, or \"all\", whose messages it sees unless `tls` is set"},
    {"member", SCRIPT_NODE, .to = SCRIPT_MEMBER(struct script_attacker, handle.subject),
     .summary = "a node whose secret and clock it has, even while that node is down"},
    {0},
};

static int cluster_attacker(lua_State *lua)
{
    struct script *script = script_of(lua);
    struct script_attacker fresh = {{SCRIPT_OBJECT_ATTACKER, script_world(lua), NULL},
                                    script,
                                    .tap = {.left = SIM_SITE_NONE, .right = SIM_SITE_NONE}};
    script_read_options(lua, &fresh);
    fresh.self = sim_attacker_new(fresh.handle.world, fresh.handle.subject);
    fresh.handle.world = fresh.self->world;
    fresh.next = script->attackers;
    script->attackers = script_push_object(lua, fresh.handle, sizeof fresh);
    *script->attackers = fresh;
    lua_pushvalue(lua, -1);
    (void)luaL_ref(lua, LUA_REGISTRYINDEX); /* it acts as long as the story lasts */
    if (fresh.is_on_path) {
        script_tap_begin(script->attackers);
    }
    return 1;
}

#define REPLY                                                                                      \
    "{ type: string, fields: table, status: string, code: string?, error: string?, sha256: "       \
    "string?, size_bytes: integer?, body_bytes: integer }?"
const struct script_call script_attacker_calls[] = {
    SCRIPT_CALL("c:attacker", cluster_attacker, FAULT, CHANGES, "Creates an attacker.",
                .options = attacker_options, .result = "replisim.Attacker"),
    SCRIPT_CALL(
        "a:send", attacker_send, FAULT, UNGUARDED,
        "Sends a message or bytes, and returns the reply.",
        SCRIPT_PARAMETERS({"node", SCRIPT_NODE}, {"message", SCRIPT_MESSAGE}), .result = REPLY,
        .details = "A table has `type` and the fields. A member's `FetchFile` and `ForwardApply` "
                   "are signed, and missing `node_id`, `nonce` and `timestamp` are filled in. "
                   "`ForwardApply` takes `command` as in `n:propose`, or `command_json`. A "
                   "consensus message takes `as`, its sender (the leader)."),
    SCRIPT_CALL("a:replay", attacker_replay, FAULT, SLEEPS, "Sends a captured message again.",
                SCRIPT_PARAMETERS({"capture", SCRIPT_CAPTURE}), .options = replay_options,
                .result = REPLY),
    SCRIPT_CALL("a:stop", attacker_stop, FAULT, CHANGES, "Ends floods, tampering and drops.",
                .effect = SCRIPT_ENDS),
    {0},
};
