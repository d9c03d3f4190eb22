/* Gives Lua the fetch server and the fetch client of our own node, as models of the node under test. */
#include "protocol/replication/fetch_client.h"
#include "protocol/replication/fetch_server.h"
#include "protocol/manifest/command.h"
#include "protocol/wire/hasher.h"
#include "sim/tools/peer/native_internal.h"

/* The longest --fetch-timeout. serving.lua applies the one that was given. */
#define FETCH_TIMEOUT_NS (60 * RP_NS_PER_S)

/* ---- SHA-256 ----------------------------------------------------------------------------------- */

static int free_hash(lua_State *lua)
{
    rp_sha256_free(*(struct rp_sha256 **)lua_touserdata(lua, 1));
    return 0;
}

static int update_hash(lua_State *lua)
{
    if (lua_isnoneornil(lua, 2)) {
        lua_settop(lua, 1);
        sim_must_succeed(rp_sha256_new(
            sim_libc_alloc(), peer_new_object(lua, sizeof(struct rp_sha256 *), "hash", free_hash)));
    }
    rp_sha256_update(*(struct rp_sha256 **)luaL_checkudata(lua, 2, "hash"),
                     peer_check_view(lua, 1));
    return 1;
}

static int finish_hash(lua_State *lua)
{
    char hex[RP_SHA256_HEX];
    rp_sha256_hex(*(struct rp_sha256 **)luaL_checkudata(lua, 1, "hash"), hex);
    return peer_push_view(lua, rp_view_make(hex, sizeof hex));
}

/* ---- The fetch server -------------------------------------------------------------------------- */

struct served_node {
    struct rp_view node_id;
    struct rp_file_entry file;
    bool is_replay, has_remembered_nonce;
};

/* The node is the only member whose name is known, and its record says whether it signs second MACs. */
static bool is_bound_sender(void *context, struct rp_view node_id)
{
    return node_id.length_bytes > 0 &&
           rp_view_equal(node_id, ((const struct served_node *)context)->node_id);
}

static bool remember_nonce(void *context, struct rp_view node_id, struct rp_view nonce,
                           int64_t timestamp_unix_s)
{
    struct served_node *node = context;
    (void)node_id, (void)nonce, (void)timestamp_unix_s;
    node->has_remembered_nonce = true;
    return !node->is_replay;
}

static const struct rp_file_entry *find_entry(void *context, struct rp_view path)
{
    const struct rp_file_entry *file = &((const struct served_node *)context)->file;
    return path.length_bytes > 0 && rp_view_equal(path, file->path) ? file : NULL;
}

static int serve(lua_State *lua)
{
    const struct peer_spec *spec = peer_host(lua)->spec;
    const struct rp_message request = peer_check_message(lua, 1);
    struct served_node node = {.node_id = peer_check_view(lua, 3),
                               .file = {.reference_count = 1,
                                        .path = peer_get_view(lua, 2, "path"),
                                        .sha256 = peer_get_view(lua, 2, "sha256"),
                                        .size_bytes = peer_get_integer(lua, 2, "size_bytes")},
                               .is_replay = lua_toboolean(lua, 5)};
    const struct rp_traits *traits = rp_release_traits(spec->release);
    struct rp_auth *auth = NULL;
    struct rp_fetch_server *server = NULL;
    sim_must_succeed(rp_auth_new(traits, spec->secret, sim_libc_alloc(), &auth));
    sim_must_succeed(rp_fetch_server_new(traits, sim_libc_alloc(), &server));
    const struct rp_serve_facts facts = {.auth = auth,
                                         .self_id = node.node_id,
                                         .cluster = spec->cluster,
                                         .wall_unix_s = lua_tointeger(lua, 4),
                                         .has_consensus = true,
                                         .has_fsm = true,
                                         .has_backend = true,
                                         .context = &node,
                                         .is_bound_sender = is_bound_sender,
                                         .remember_nonce = remember_nonce,
                                         .find_entry = find_entry};
    struct rp_serve_event event = {.kind = RP_SERVE_EV_START,
                                   .message = &request.as.fetch_file,
                                   .facts = &facts,
                                   .is_present = true,
                                   .size_bytes = (uint64_t)node.file.size_bytes};
    struct rp_serve_action action;
    rp_fetch_server_step(server, &event);
    while (rp_fetch_server_next(server, &action) && action.kind != RP_SERVE_DO_SEND) {
        if (action.kind == RP_SERVE_DO_STAT || action.kind == RP_SERVE_DO_OPEN) {
            event.kind = action.kind == RP_SERVE_DO_STAT ? RP_SERVE_EV_STATED : RP_SERVE_EV_OPENED;
            rp_fetch_server_step(server, &event);
        }
    }
    RP_ASSERT(action.kind == RP_SERVE_DO_SEND);
    peer_push_view(lua, rp_chunk_view(action.chunk));
    lua_pushboolean(lua, node.has_remembered_nonce);
    rp_fetch_server_free(server);
    rp_auth_free(auth);
    return 2;
}

/* ---- The fetch client -------------------------------------------------------------------------- */

struct fetch { /* owns all its members */
    struct rp_hasher *hasher;
    struct rp_hash *hash;
    struct rp_fetch_client *client;
};

static int free_fetch(lua_State *lua)
{
    struct fetch *fetch = lua_touserdata(lua, 1);
    rp_fetch_client_free(fetch->client);
    rp_hash_close(fetch->hash);
    rp_hasher_free(fetch->hasher);
    return 0;
}

static struct rp_block *copy_block(struct rp_view bytes)
{
    struct rp_block *block = NULL;
    sim_must_succeed(rp_block_copy(sim_libc_alloc(), bytes, &block));
    return block;
}

static int new_fetch(lua_State *lua)
{
    const struct peer_host *host = peer_host(lua);
    const struct rp_view staged = peer_get_view(lua, 2, "staged");
    struct fetch *fetch = peer_new_object(lua, sizeof *fetch, "fetch", free_fetch);
    sim_must_succeed(rp_hasher_new(sim_libc_alloc(), &fetch->hasher));
    const struct rp_hash_port hashes = rp_hasher_port(fetch->hasher);
    sim_must_succeed(hashes.open(hashes.state, &fetch->hash));
    if (staged.length_bytes > 0) {
        struct rp_block *block = copy_block(staged);
        rp_hash_begin(fetch->hash);
        rp_hash_update(fetch->hash, rp_chunk_of(block));
        rp_block_release(block);
    }
    const struct rp_fetch_request request = {.traits = rp_release_traits(host->spec->release),
                                             .auth = host->signer.auth,
                                             .hash = fetch->hash,
                                             .node_id = peer_get_view(lua, 2, "sender"),
                                             .cluster = host->spec->cluster,
                                             .path = peer_get_view(lua, 1, "path"),
                                             .sha256 = peer_get_view(lua, 1, "sha256"),
                                             .size_bytes = peer_get_integer(lua, 1, "size_bytes"),
                                             .nonce = peer_get_view(lua, 2, "nonce"),
                                             .addressee = peer_get_view(lua, 2, "addressee"),
                                             .byte_offset = (int64_t)staged.length_bytes,
                                             .is_prefix_hashed = staged.length_bytes > 0,
                                             .fetch_timeout_ns = FETCH_TIMEOUT_NS};
    sim_must_succeed(rp_fetch_client_new(&request, sim_libc_alloc(), &fetch->client));
    return 1;
}

static int step_fetch(lua_State *lua)
{
    static const char *const NAMES[] = {"start", "connected", "received", NULL};
    static const enum rp_fetch_event_kind KINDS[] = {RP_FETCH_EV_START, RP_FETCH_EV_CONNECTED,
                                                     RP_FETCH_EV_RECEIVED};
    const struct peer_port *port = peer_host(lua)->spec->ports;
    struct rp_fetch_client *client = ((struct fetch *)luaL_checkudata(lua, 1, "fetch"))->client;
    struct rp_fetch_event event = {.kind = KINDS[luaL_checkoption(lua, 2, NULL, NAMES)],
                                   .now_ns = port->now_ns(port->state),
                                   .wall_unix_s = port->wall_unix_s(port->state)};
    struct rp_block *block = copy_block(peer_check_view(lua, 3));
    struct sim_builder output = {0};
    struct rp_fetch_action action;
    const char *class = NULL;
    event.chunk = rp_chunk_of(block);
    rp_fetch_client_step(client, &event);
    while (rp_fetch_client_next(client, &action)) {
        if (action.kind == RP_FETCH_DO_SEND || action.kind == RP_FETCH_DO_APPEND) {
            sim_builder_append(&output, rp_chunk_view(action.chunk));
            event.kind = action.kind == RP_FETCH_DO_SEND ? RP_FETCH_EV_SENT : RP_FETCH_EV_SUNK;
            event.taken_bytes = action.chunk.length_bytes;
            rp_fetch_client_step(client, &event);
        } else if (action.kind == RP_FETCH_DO_FINISH) {
            class = rp_fetch_class_name(action.class);
        }
    }
    const rp_time_ns deadline_ns = rp_fetch_client_deadline(client);
    peer_push_view(lua, sim_builder_view(&output));
    lua_pushstring(lua, class);
    lua_pushinteger(lua, deadline_ns == RP_TIME_NEVER ? LUA_MAXINTEGER : (lua_Integer)deadline_ns);
    sim_builder_clear(&output);
    rp_block_release(block);
    return 3;
}

const luaL_Reg PEER_MODEL_FUNCTIONS[] = {{"hash", update_hash},      {"hex", finish_hash},
                                         {"serve", serve},           {"new_fetch", new_fetch},
                                         {"step_fetch", step_fetch}, {NULL, NULL}};
