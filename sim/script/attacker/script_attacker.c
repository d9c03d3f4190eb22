/* c:attacker: somebody at a place of its own in the network, who may dial, speak any bytes, repeat what it
 * saw pass and, as a member, sign (docs/scenario-api.md, attackers). */
#include "sim/script/attacker/script_attacker.h"
#include "sim/base/alloc.h"

#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "protocol/wire/frame.h"
#include "protocol/wire/message.h"
#include "sim/attack/flood.h"
#include "sim/script/attacker/script_message.h"
#include "sim/script/attacker/script_raft.h"

#define REPLY_TIMEOUT_NS (30 * RP_NS_PER_S)

#define EXCHANGE_TYPE "attacker.exchange"

/* ---- One exchange: dial, send, take the reply ----------------------------------------------------- */

/* In Lua's memory, kept by a reference while it goes on; its __gc frees what is left when the run is
 * torn down in the middle. */
struct exchange {
    struct script *script;
    struct script_task *task;
    int reference;
    bool is_over;
    struct sim_endpoint *endpoint; /* the network's */
    rp_conn conn;
    struct rp_block *request; /* owned reference */
    size_t sent_bytes;
    struct rp_frame_reader reader;
    struct rp_buffer payload;
    bool has_frame;
    uint8_t type;
    uint64_t body_bytes;
    sim_event deadline;
};

static void free_exchange(struct exchange *exchange)
{
    rp_frame_reader_clear(&exchange->reader);
    rp_buffer_clear(&exchange->payload);
    rp_block_release(exchange->request);
    exchange->request = NULL;
}

static int collect_exchange(lua_State *lua)
{
    free_exchange(lua_touserdata(lua, 1));
    return 0;
}

static void set_text(lua_State *lua, const char *key, const char *text)
{
    lua_pushstring(lua, text);
    lua_setfield(lua, -2, key);
}

/* The reply is on top of the stack. A join response says success or not; what has no status of its
 * own has its type's name. */
static void set_status(lua_State *lua, int fields, uint8_t type)
{
    lua_getfield(lua, fields, "success");
    lua_getfield(lua, fields, "status");
    bool is_success = lua_toboolean(lua, -2) != 0;
    bool has_status = !lua_isnil(lua, -1);
    lua_pop(lua, 2);
    if (type == RP_MSG_JOIN_RESPONSE) {
        set_text(lua, "status", is_success ? "ok" : "error");
    } else if (!has_status) {
        set_text(lua, "status", rp_message_type_name(type));
    }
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
    set_status(lua, fields, exchange->type);
    set_text(lua, "type", rp_message_type_name(exchange->type));
    lua_pushvalue(lua, fields);
    lua_setfield(lua, -2, "fields");
    lua_pushinteger(lua, (lua_Integer)exchange->body_bytes);
    lua_setfield(lua, -2, "body_bytes");
    return 1;
}

/* From an event of the network or the time-out: the story resumes in an event of its own. */
static void end_exchange(struct exchange *exchange)
{
    struct script *script = exchange->script;
    if (exchange->is_over) {
        return;
    }
    exchange->is_over = true;
    sim_world_cancel(script->world, exchange->deadline);
    sim_net_detach(exchange->endpoint, SIM_NET_PROCESS_ENDED);
    exchange->endpoint = NULL;
    if (!script_story_is_dropped(script)) {
        lua_pushcfunction(script->lua, push_reply);
        lua_pushlightuserdata(script->lua, exchange);
        if (script_call(script, 1, 1)) {
            script_task_wake(exchange->task, true);
        } else {
            script_story_fail(script);
        }
    }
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
    (void)conn;
    if (error != 0) {
        end_exchange(context);
    } else {
        send_more(context);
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
    return luaL_checkudata(lua, 1, SCRIPT_ATTACKER_TYPE);
}

sim_site script_take_site(lua_State *lua, int options, const char *key)
{
    sim_site site = SIM_SITE_NONE;
    if (script_get(lua, options, key)) {
        site = sim_pod_site(script_take_node(lua, -1, key));
    }
    lua_pop(lua, 1);
    return site;
}

static int return_reply(lua_State *lua, int status, lua_KContext context)
{
    (void)lua;
    (void)status;
    (void)context;
    return 1;
}

static struct exchange *new_exchange(lua_State *lua, struct script_task *task)
{
    struct exchange *exchange = lua_newuserdatauv(lua, sizeof *exchange, 0);
    memset(exchange, 0, sizeof *exchange);
    exchange->script = script_of(lua);
    exchange->task = task;
    rp_frame_reader_init(&exchange->reader, sim_libc_alloc());
    rp_buffer_init(&exchange->payload, sim_libc_alloc(), RP_FRAME_LENGTH_MAX);
    if (luaL_newmetatable(lua, EXCHANGE_TYPE)) {
        lua_pushcfunction(lua, collect_exchange);
        lua_setfield(lua, -2, "__gc");
    }
    lua_setmetatable(lua, -2);
    exchange->reference = luaL_ref(lua, LUA_REGISTRYINDEX);
    return exchange;
}

/* Sends the bytes to the node and waits for what comes back. */
static int begin_exchange(lua_State *lua, struct script_attacker *attacker, struct sim_pod *pod,
                          struct rp_view bytes)
{
    static const struct rp_net_events handlers = {NULL,        on_accepted, on_connected,
                                                  on_received, on_writable, on_ended};
    struct script *script = script_of(lua);
    struct script_task *task = script_running_task(lua, "a:send");
    struct exchange *exchange = new_exchange(lua, task);
    uint8_t *copy = NULL;
    if (rp_block_new(sim_libc_alloc(), bytes.length_bytes, &exchange->request, &copy) != 0 ||
        sim_attacker_attach(attacker->self, &exchange->endpoint) != 0) {
        return luaL_error(lua, "a:send: out of memory");
    }
    if (bytes.length_bytes > 0) {
        memcpy(copy, bytes.bytes, bytes.length_bytes);
    }
    struct rp_net_events events = handlers;
    events.context = exchange;
    sim_endpoint_events(exchange->endpoint, &events);
    exchange->deadline =
        sim_world_at(script->world, sim_world_now(script->world) + REPLY_TIMEOUT_NS, deadline_event,
                     exchange, 0);
    const struct rp_net_port *port = sim_endpoint_port(exchange->endpoint);
    if (port->dial(port->state, sim_pod_address(pod), &exchange->conn) != 0) {
        end_exchange(exchange);
    }
    return script_yield(lua, task, 0, return_reply);
}

/* ---- Messages -------------------------------------------------------------------------------------- */

/* Pushes a copy of the table without `type`, and gives the type of that name. */
static uint8_t push_fields(lua_State *lua, const char *name, int fields, const char *what)
{
    uint8_t type = 0;
    if (!script_message_type(name, &type)) {
        (void)script_refuse_message_type(lua, what, name);
    }
    fields = lua_absindex(lua, fields);
    lua_newtable(lua);
    script_push_merged(lua, lua_gettop(lua), fields);
    lua_pushnil(lua);
    lua_setfield(lua, -2, "type");
    return type;
}

/* Pushes the frame of that type with the fields of the table, without `type`. */
static void push_named(lua_State *lua, const char *name, int fields, const char *what)
{
    uint8_t type = push_fields(lua, name, fields, what);
    script_push_frame(lua, type, lua_gettop(lua), what);
}

static bool is_given(lua_State *lua, int fields, const char *key)
{
    bool is_there = script_get(lua, fields, key);
    lua_pop(lua, 1);
    return is_there;
}

/* Pushes the frame of a fetch or a forwarded command, with those parts of its proof that the table leaves out. */
static void push_signed(lua_State *lua, struct sim_attacker *attacker, struct sim_pod *target,
                        uint8_t type, int fields)
{
    struct rp_message message;
    struct sim_proof_texts texts;
    script_take_message(lua, type, fields, "a:send", &message);
    struct sim_proof_fields proof = sim_proof_fields_of(&message);
    struct rp_view given_hmac = *proof.hmac;
    struct rp_view given_bound_hmac = *proof.bound_hmac;
    if (!is_given(lua, fields, "node_id")) {
        *proof.node_id = sim_pod_goes_by(attacker->member);
    }
    if (!is_given(lua, fields, "nonce")) {
        *proof.nonce = sim_attacker_nonce(attacker, &texts);
    }
    if (!is_given(lua, fields, "timestamp")) {
        *proof.timestamp = sim_pod_wall_s(attacker->member);
    }
    sim_attacker_sign(attacker, target, sim_pod_goes_by(target), &message, &texts);
    if (is_given(lua, fields, "hmac")) {
        *proof.hmac = given_hmac;
    }
    if (is_given(lua, fields, "bound_hmac")) {
        *proof.bound_hmac = given_bound_hmac;
    }
    script_push_encoded(lua, &message, "a:send");
}

/* `command` of the table, as n:propose takes it, becomes its `command_json`. */
static void encode_command(lua_State *lua, struct sim_pod *author, int fields)
{
    if (script_get(lua, fields, "command")) {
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
    (void)script_running_task(lua, "a:send");
    struct sim_pod *pod = script_take_node(lua, 2, "a:send");
    lua_settop(lua, 3);
    if (lua_istable(lua, 3)) {
        (void)script_get(lua, 3, "type");
        const char *type = script_take_text(lua, -1, "a:send: type");
        if (rp_raft_kind_parse(type, &kind)) {
            return script_send_raft(lua, attacker, pod, kind);
        }
        push_request(lua, attacker->self, pod, type);
    } else {
        if (lua_type(lua, 3) != LUA_TSTRING) {
            return luaL_error(lua, "a:send: expected bytes, or a table with a type, got %s",
                              luaL_typename(lua, 3));
        }
        lua_pushvalue(lua, 3);
    }
    size_t length_bytes = 0;
    const char *bytes = lua_tolstring(lua, -1, &length_bytes);
    return begin_exchange(lua, attacker, pod, rp_view_make(bytes, length_bytes));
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
    if (name == NULL || !script_get(lua, 2, "fields")) {
        luaL_error(lua, "a:replay: the first argument is no capture");
    }
    int fields = lua_gettop(lua);
    if (script_get(lua, changes, "type")) {
        name = script_take_text(lua, -1, "a:replay: fields.type");
        if (!script_message_type(name, &type)) {
            (void)script_refuse_message_type(lua, "a:replay", name);
        }
        script_push_known_fields(lua, type, fields);
        fields = lua_gettop(lua);
    }
    script_push_merged(lua, fields, changes);
    push_named(lua, name, lua_gettop(lua), "a:replay: fields");
}

static bool is_raft_capture(lua_State *lua)
{
    enum rp_raft_kind kind = RP_RAFT_AUX;
    bool is_raft = script_get(lua, 2, "type") && lua_type(lua, -1) == LUA_TSTRING &&
                   rp_raft_kind_parse(lua_tostring(lua, -1), &kind);
    lua_pop(lua, 1);
    return is_raft;
}

static int replay_now(lua_State *lua, int status, lua_KContext context)
{
    struct script_attacker *attacker = script_take_attacker(lua);
    (void)status;
    (void)context;
    lua_settop(lua, 3);
    const char *key = script_get(lua, 3, "to") ? "to" : NULL;
    if (key == NULL) {
        (void)script_get(lua, 2, "to");
    }
    struct sim_pod *pod = script_take_node(lua, -1, "a:replay: to");
    sim_reach_fault(sim_world_reach(script_of(lua)->world), "replay");
    if (is_raft_capture(lua)) {
        return script_replay_raft(lua, attacker, pod);
    }
    if (script_get(lua, 3, "fields")) {
        luaL_checktype(lua, -1, LUA_TTABLE);
        push_changed(lua, lua_gettop(lua));
    } else if (!script_get(lua, 2, "bytes")) {
        return luaL_error(lua, "a:replay: the first argument is no capture");
    }
    size_t length_bytes = 0;
    const char *bytes = luaL_checklstring(lua, -1, &length_bytes);
    return begin_exchange(lua, attacker, pod, rp_view_make(bytes, length_bytes));
}

static int attacker_replay(lua_State *lua)
{
    static const char *const keys[] = {"to", "after", "fields", NULL};
    struct script_task *task = script_running_task(lua, "a:replay");
    (void)script_take_attacker(lua);
    luaL_checktype(lua, 2, LUA_TTABLE);
    lua_settop(lua, 3);
    if (!lua_isnil(lua, 3)) {
        script_check_keys(lua, 3, "a:replay", keys);
    }
    if (!script_get(lua, 3, "after")) {
        return replay_now(lua, LUA_OK, 0);
    }
    uint64_t after_ns = script_draw_duration(lua, -1, "a:replay: after");
    return script_sleep(lua, task, after_ns, 0, replay_now);
}

/* ---- Ends ------------------------------------------------------------------------------------------- */

static int attacker_stop(lua_State *lua)
{
    script_check_change(lua, "a:stop");
    struct script_attacker *attacker = script_take_attacker(lua);
    script_rules_stop(attacker);
    sim_flood_stop_all(attacker->self);
    return 0;
}

/* The story is over: nobody meddles any more. */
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

static bool is_all(lua_State *lua, int index)
{
    return lua_type(lua, index) == LUA_TSTRING && strcmp(lua_tostring(lua, index), "all") == 0;
}

/* One end of the path, at the top of the stack: a node, or all of them. */
static sim_site take_end(lua_State *lua, struct script_attacker *attacker)
{
    size_t count = 0;
    if (is_all(lua, -1)) {
        return SIM_SITE_NONE;
    }
    struct sim_pod **pods = script_take_any_nodes(lua, -1, "c:attacker: on_path", &count);
    if (count != 1) {
        luaL_error(lua, "c:attacker: on_path: each end is one node, or \"all\"");
    }
    const struct sim_world_spec *spec = sim_world_spec(sim_pod_world(pods[0]));
    attacker->is_blind = attacker->is_blind || spec->cluster.is_tls;
    return sim_pod_site(pods[0]);
}

static void take_path(lua_State *lua, int options, struct script_attacker *attacker)
{
    if (!script_get(lua, options, "on_path")) {
        return;
    }
    attacker->is_on_path = true;
    attacker->is_blind = sim_world_spec(script_world(lua))->cluster.is_tls;
    if (is_all(lua, -1)) {
        return;
    }
    if (!lua_istable(lua, -1) || luaL_len(lua, -1) != 2) {
        luaL_error(lua, "c:attacker: on_path is a list of two nodes, or \"all\"");
    }
    int ends = lua_gettop(lua);
    lua_rawgeti(lua, ends, 1);
    attacker->left = take_end(lua, attacker);
    lua_rawgeti(lua, ends, 2);
    attacker->right = take_end(lua, attacker);
    if (attacker->left == attacker->right && attacker->left != SIM_SITE_NONE) {
        luaL_error(lua, "c:attacker: on_path: from a node to itself nothing passes");
    }
}

const luaL_Reg script_attacker_methods[] = {
    {"send", attacker_send},        {"capture", script_attacker_capture},
    {"replay", attacker_replay},    {"tamper", script_attacker_tamper},
    {"drop", script_attacker_drop}, {"flood", script_attacker_flood},
    {"stop", attacker_stop},        {NULL, NULL},
};

void script_push_attacker(lua_State *lua, int options)
{
    static const char *const keys[] = {"on_path", "member", NULL};
    struct script *script = script_of(lua);
    struct script_attacker fresh = {
        .script = script, .left = SIM_SITE_NONE, .right = SIM_SITE_NONE};
    if (!lua_isnil(lua, options)) {
        script_check_keys(lua, options, "c:attacker", keys);
    }
    struct sim_pod *member =
        script_get(lua, options, "member") ? script_take_node(lua, -1, "c:attacker: member") : NULL;
    take_path(lua, options, &fresh);
    fresh.self = sim_attacker_new(script_world(lua), member);
    struct script_attacker *attacker = script_push_object_sized(
        lua, SCRIPT_ATTACKER_TYPE, script_attacker_methods, sizeof *attacker);
    *attacker = fresh;
    lua_pushvalue(lua, -1);
    (void)luaL_ref(lua, LUA_REGISTRYINDEX); /* it acts as long as the story lasts */
    attacker->next = script->attackers;
    script->attackers = attacker;
    if (attacker->is_on_path) {
        script_tap_begin(attacker);
    }
}
