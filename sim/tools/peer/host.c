#include "sim/tools/peer/host.h"

#include <errno.h>

#include "sim/base/lua/host.h"
#include "sim/base/release_facts.h"
#include "sim/tools/peer/native_internal.h"

void *peer_new_object(lua_State *lua, size_t size_bytes, const char *name, lua_CFunction release)
{
    void *object = memset(lua_newuserdatauv(lua, size_bytes, 0), 0, size_bytes);
    if (luaL_newmetatable(lua, name) && release != NULL) {
        lua_pushcfunction(lua, release);
        lua_setfield(lua, -2, "__gc");
    }
    lua_setmetatable(lua, -2);
    return object;
}

/* ---- The process ------------------------------------------------------------------------------- */

static int now_ns(lua_State *lua)
{
    const struct peer_port *port = peer_host(lua)->spec->ports;
    return peer_push_integer(lua, port->now_ns(port->state));
}

static int wall_unix_s(lua_State *lua)
{
    const struct peer_port *port = peer_host(lua)->spec->ports;
    return peer_push_integer(lua, (uint64_t)port->wall_unix_s(port->state));
}

static int pause_for(lua_State *lua)
{
    const struct peer_port *port = peer_host(lua)->spec->ports;
    port->pause(port->state, (rp_time_ns)luaL_checkinteger(lua, 1));
    return 0;
}

static int is_interrupted(lua_State *lua)
{
    const struct peer_host *host = peer_host(lua);
    lua_pushboolean(lua, (host->loop != NULL && peer_loop_is_interrupted(host->loop)) ||
                             (host->spec->is_interrupted != NULL && host->spec->is_interrupted()));
    return 1;
}

static int print_warning(lua_State *lua)
{
    peer_host(lua)->spec->warn("%s", luaL_checkstring(lua, 1));
    return 0;
}

static int report_progress(lua_State *lua)
{
    json_t *progress = sim_lua_to_json(lua);
    if (peer_host(lua)->spec->on_progress != NULL) {
        peer_host(lua)->spec->on_progress(progress);
    }
    json_decref(progress);
    return 0;
}

/* ---- Blocking connections ---------------------------------------------------------------------- */

static const struct peer_port *check_port(lua_State *lua)
{
    return &peer_host(lua)->spec->ports[luaL_checkinteger(lua, 1) - 1];
}

static int dial(lua_State *lua)
{
    const struct peer_port *port = check_port(lua);
    const int connection = (lua_toboolean(lua, 2) ? port->dial_narrow : port->dial)(port->state);
    const int reason = errno;
    if (connection >= 0) {
        return peer_push_integer(lua, (uint64_t)connection);
    }
    const bool is_broken = reason == ECONNRESET || reason == ETIMEDOUT || reason == EPROTO;
    lua_pushnil(lua);
    lua_pushstring(lua, reason == ECONNREFUSED ? "refused" : is_broken ? "broken" : "unreachable");
    lua_pushstring(lua, strerror(reason));
    return 3;
}

static int send_bytes(lua_State *lua)
{
    const struct peer_port *port = check_port(lua);
    (void)port->send(port->state, (int)luaL_checkinteger(lua, 2), peer_check_view(lua, 3));
    return 0;
}

static int receive_bytes(lua_State *lua)
{
    const struct peer_port *port = check_port(lua);
    struct peer_host *host = peer_host(lua);
    size_t length = 0;
    const enum peer_received received = port->receive(port->state, (int)luaL_checkinteger(lua, 2),
                                                      (rp_time_ns)luaL_checkinteger(lua, 3),
                                                      host->piece, sizeof host->piece, &length);
    if (received == PEER_RECEIVED) {
        return peer_push_view(lua, rp_view_make(host->piece, length));
    }
    lua_pushnil(lua);
    lua_pushstring(lua, received == PEER_ENDED ? "closed" : "silent");
    return 2;
}

static int hang_up(lua_State *lua)
{
    const struct peer_port *port = check_port(lua);
    const int connection = (int)luaL_checkinteger(lua, 2);
    if (lua_toboolean(lua, 3) && port->prepare_reset != NULL) {
        port->prepare_reset(port->state, connection);
    }
    port->hang_up(port->state, connection);
    return 0;
}

/* ---- Random choices ---------------------------------------------------------------------------- */

static int new_stream(lua_State *lua)
{
    sim_rng_init(peer_new_object(lua, sizeof(struct sim_rng), "stream", NULL),
                 (uint64_t)luaL_checkinteger(lua, 1), luaL_checkstring(lua, 2),
                 peer_check_view(lua, 3), (uint64_t)luaL_checkinteger(lua, 4));
    return 1;
}

static int draw(lua_State *lua)
{
    enum { BELOW, TYPE, OFFSET, BAD_FRAME, INVALID_PATH, PATH_VARIANT };
    static const char *const NAMES[] = {"below",        "type",         "offset", "bad frame",
                                        "invalid path", "path variant", NULL};
    struct sim_rng *stream = luaL_checkudata(lua, 1, "stream");
    const int64_t number = lua_tointeger(lua, 3);
    struct rp_buffer text = peer_new_buffer();
    switch (luaL_checkoption(lua, 2, NULL, NAMES)) {
    case BELOW: return peer_push_integer(lua, sim_rng_below(stream, (uint64_t)number));
    case TYPE: return peer_push_integer(lua, sim_request_draw_type(stream));
    case OFFSET: return peer_push_integer(lua, (uint64_t)sim_request_draw_offset(stream, number));
    case BAD_FRAME: (void)sim_request_append_bad_frame(stream, &text); break;
    case INVALID_PATH: sim_request_append_invalid_path(stream, &text); break;
    default: sim_request_append_path_variant(stream, peer_check_view(lua, 3), &text); break;
    }
    return peer_push_buffer(lua, &text);
}

static int draw_nonce(lua_State *lua)
{
    struct sim_proof_texts texts;
    return peer_push_view(lua, sim_request_draw_nonce(&peer_host(lua)->nonces, &texts));
}

/* ---- The module -------------------------------------------------------------------------------- */

static json_t *describe_release(const struct rp_traits *traits)
{
    const struct {
        const char *name;
        bool is_true;
    } facts[] = {
        {"has_unsigned_heartbeats", traits->heartbeat_auth == RP_HEARTBEAT_OPEN},
        {"accepts_replayed_heartbeats", traits->replay_memory == RP_REPLAY_NONE ||
                                            traits->replay_memory == RP_REPLAY_FORWARD_ONLY},
        {"accepts_replayed_fetches", traits->replay_memory != RP_REPLAY_EVERY_KIND},
        {"lacks_second_mac", traits->fetch_binding == RP_FETCH_BINDING_NONE},
        {"lacks_codes", traits->wire_fields == RP_WIRE_PLAIN},
        {"signs_answers", traits->mac_scope == RP_MAC_SIGNS_MESSAGE},
        {"reveals_cluster_name", traits->join_refusal == RP_JOIN_REFUSAL_TELLS},
        {"ignores_offsets", traits->offset_rule == RP_OFFSET_IGNORED},
        {"cannot_serve_empty_files", traits->offset_rule == RP_OFFSET_BELOW_SIZE},
        {"serves_past_announced_size", traits->serve_length == RP_SERVE_WHOLE_OBJECT},
        {"dies_of_early_fetch", traits->serve_context != RP_SERVE_CONTEXT_FROM_START},
        {"lacks_body_timeout", traits->body_deadline == RP_BODY_UNBOUND},
        /* behaviour.md 7.3: a part file of the full size is accepted, whatever it contains. */
        {"trusts_full_part_files", traits->presence == RP_PRESENT_SAME_SIZE},
        /* behaviour.md 7.5: the file under the final name is deleted, but the part file stays. */
        {"keeps_wrong_part_files", traits->resume != RP_RESUME_NEVER &&
                                       traits->mismatch_removes == RP_MISMATCH_REMOVES_FINAL},
    };
    json_t *described = json_object();
    for (size_t row = 0; row < sizeof facts / sizeof facts[0]; row++) {
        json_object_set_new(described, facts[row].name, json_boolean(facts[row].is_true));
    }
    return described;
}

/* Returns the members of native.lua that are not functions. */
static json_t *describe_constants(enum rp_release tested, json_t *options)
{
    json_t *releases = json_object();
    struct sim_builder reason = {0};
    RP_FOR_EACH_RELEASE (release) {
        if (sim_release_check_wire(release, &reason)) {
            json_object_set_new(releases, rp_release_name(release),
                                describe_release(rp_release_traits(release)));
        }
    }
    sim_builder_clear(&reason);
    const char *release = rp_release_name(tested);
    return json_pack("{sO ss sO so si si si si sI ss}", "options", options, "release", release,
                     "traits", json_object_get(releases, release), "releases", releases,
                     "FRAME_LENGTH_MAX", RP_FRAME_LENGTH_MAX, "JSON_DEPTH_MAX", RP_JSON_DEPTH_MAX,
                     "MAC_TOLERANCE_S", RP_MAC_TOLERANCE_S, "NONCE_COUNT_MAX", RP_NONCE_COUNT_MAX,
                     "FIRST_FRAME_TIMEOUT_NS", (json_int_t)RP_FIRST_FRAME_TIMEOUT_NS, "NO_FILE",
                     SIM_NO_FILE);
}

struct call {
    struct peer_host host;
    const char *module, *function;
    json_t *constants, *result;
};

static void call_function(lua_State *lua, void *context)
{
    /* clang-format off */
    static const luaL_Reg FUNCTIONS[] = {
        {"now_ns", now_ns}, {"wall_unix_s", wall_unix_s}, {"pause", pause_for},
        {"is_interrupted", is_interrupted}, {"warn", print_warning}, {"progress", report_progress},
        {"dial", dial}, {"send", send_bytes}, {"receive", receive_bytes}, {"hang_up", hang_up},
        {"stream", new_stream}, {"draw", draw}, {"nonce", draw_nonce}, {NULL, NULL}};
    /* clang-format on */
    const luaL_Reg *const tables[] = {FUNCTIONS,
                                      PEER_MESSAGE_FUNCTIONS,
                                      PEER_MODEL_FUNCTIONS,
                                      PEER_LOOP_FUNCTIONS,
                                      PEER_PROCESS_FUNCTIONS,
                                      PEER_WORKSPACE_FUNCTIONS,
                                      NULL};
    struct call *call = context;
    luaL_getsubtable(lua, LUA_REGISTRYINDEX, LUA_LOADED_TABLE);
    sim_lua_push_json(lua, call->constants);
    for (const luaL_Reg *const *table = tables; *table != NULL; table++) {
        lua_pushlightuserdata(lua, &call->host);
        luaL_setfuncs(lua, *table, 1);
    }
    lua_setfield(lua, -2, "sim.tools.peer.native");
    sim_lua_push_function(lua, lua_pushfstring(lua, "sim.tools.peer.%s", call->module),
                          call->function);
    lua_call(lua, 0, 1);
    call->result = sim_lua_to_json(lua);
}

json_t *peer_run(const struct peer_spec *spec, const char *module, const char *function,
                 json_t *options, struct sim_builder *error_out)
{
    struct call call = {
        {.spec = spec}, module, function, describe_constants(spec->release, options), NULL};
    /* Nonces must differ between runs, since the node remembers them. */
    uint8_t key[32];
    spec->ports->random.fill(spec->ports->random.state, RP_RANDOM_NONCE, key, sizeof key);
    sim_rng_init(&call.host.nonces, 0, "nonces", rp_view_make(key, sizeof key), 0);
    sim_signer_init(&call.host.signer, spec->release, spec->secret, spec->cluster);
    const int error = sim_lua_run(call_function, &call, error_out);
    peer_workspace_clear(&call.host.workspace);
    peer_loop_free(call.host.loop);
    sim_signer_clear(&call.host.signer);
    json_decref(call.constants);
    return error == 0 ? call.result : NULL;
}
