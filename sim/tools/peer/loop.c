/* Gives Lua the listener's connections, which do not block. Their events wait in a queue, so no Lua code runs inside
 * libuv. */
#include <signal.h>
#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/uv/ports/net.h"
#include "sim/base/lua/host.h"
#include "sim/tools/peer/native_internal.h"

struct peer_loop {
    const struct peer_spec *spec;
    uv_loop_t loop;
    uv_timer_t timer;
    struct real_net *net; /* NULL if the address is invalid */
    struct rp_net_port port;
    json_t *events;
    sigset_t blocked, former_mask;
    bool is_interrupted;
};

/* ---- Signals ----------------------------------------------------------------------------------- */

/* Signals stay blocked and are polled, so that none cuts the clean-up short. Each of its steps has a time limit. */
static void block_signals(struct peer_loop *loop)
{
    struct sigaction hangup;
    (void)signal(SIGPIPE, SIG_IGN);
    (void)sigemptyset(&loop->blocked);
    (void)sigaddset(&loop->blocked, SIGINT);
    (void)sigaddset(&loop->blocked, SIGTERM);
    (void)sigaddset(&loop->blocked, SIGQUIT);
    if (sigaction(SIGHUP, NULL, &hangup) != 0 ||
        hangup.sa_handler != SIG_IGN) { /* as under nohup */
        (void)sigaddset(&loop->blocked, SIGHUP);
    }
    (void)pthread_sigmask(SIG_BLOCK, &loop->blocked, &loop->former_mask);
}

bool peer_loop_is_interrupted(struct peer_loop *loop)
{
    while (sigtimedwait(&loop->blocked, NULL, &(struct timespec){0}) > 0) {
        loop->is_interrupted = true;
    }
    return loop->is_interrupted;
}

/* ---- Events ------------------------------------------------------------------------------------ */

static void add_event(struct peer_loop *loop, const char *kind, rp_conn conn, json_t *value)
{
    json_array_append_new(loop->events, json_pack("[s I o?]", kind, (json_int_t)conn, value));
}

static void on_accepted(void *loop, rp_conn conn)
{
    add_event(loop, "accepted", conn, NULL);
}

static void on_connected(void *loop, rp_conn conn, int error)
{
    add_event(loop, error == 0 ? "connected" : "ended", conn,
              json_boolean(error == RP_ERR_REFUSED));
}

static void on_received(void *loop, rp_conn conn, struct rp_chunk chunk)
{
    const struct rp_view bytes = rp_chunk_view(chunk);
    add_event(loop, "received", conn,
              json_stringn_nocheck((const char *)bytes.bytes, bytes.length_bytes));
}

static void on_writable(void *loop, rp_conn conn)
{
    (void)loop, (void)conn;
}

static void on_ended(void *loop, rp_conn conn, int error)
{
    (void)error;
    add_event(loop, "ended", conn, NULL);
}

/* The network layer logs why it cannot listen, or why a TLS handshake failed. */
static void on_log(void *state, enum rp_log_level level, struct rp_view text)
{
    const struct peer_loop *loop = state;
    (void)level;
    loop->spec->warn("--listen: %.*s", (int)text.length_bytes, (const char *)text.bytes);
}

static void on_timeout(uv_timer_t *timer)
{
    uv_stop(timer->loop);
}

static int poll_events(lua_State *lua)
{
    struct peer_loop *loop = peer_host(lua)->loop;
    const uint64_t timeout_ms = ((uint64_t)lua_tointeger(lua, 1) + RP_NS_PER_MS - 1) / RP_NS_PER_MS;
    uv_update_time(&loop->loop);
    (void)uv_timer_start(&loop->timer, on_timeout, timeout_ms, 0);
    (void)uv_run(&loop->loop, UV_RUN_ONCE);
    sim_lua_push_json(lua, loop->events);
    json_array_clear(loop->events);
    return 1;
}

/* ---- Connections ------------------------------------------------------------------------------- */

static int listen_at(lua_State *lua)
{
    struct peer_host *host = peer_host(lua);
    struct peer_loop *loop = host->loop = sim_calloc(1, sizeof *loop);
    const struct real_net_spec spec = {peer_check_view(lua, 1), host->spec->tls, {loop, on_log}};
    loop->spec = host->spec;
    loop->events = json_array();
    block_signals(loop); /* before libuv starts a thread, which inherits the mask */
    sim_must_succeed(uv_loop_init(&loop->loop));
    (void)uv_timer_init(&loop->loop, &loop->timer);
    if (real_net_new(sim_libc_alloc(), &loop->loop, &spec, &loop->net) != 0) {
        return luaL_error(lua, "cannot set up the network");
    }
    real_net_set_tls_host(loop->net, host->spec->tls_host);
    real_net_set_event_handlers(loop->net,
                                &(struct rp_net_events){loop, on_accepted, on_connected,
                                                        on_received, on_writable, on_ended});
    loop->port = real_net_port(loop->net);
    return loop->port.listen(loop->port.state) == 0
               ? peer_push_integer(lua, real_net_listen_port(loop->net))
               : 0;
}

static int open_link(lua_State *lua)
{
    const struct rp_net_port *port = &peer_host(lua)->loop->port;
    rp_conn conn = 0;
    return peer_push_integer(
        lua, port->dial(port->state, peer_check_view(lua, 1), &conn) == 0 ? conn : 0);
}

static int write_link(lua_State *lua)
{
    const struct rp_net_port *port = &peer_host(lua)->loop->port;
    const rp_conn conn = (rp_conn)luaL_checkinteger(lua, 1);
    struct rp_block *block = NULL;
    sim_must_succeed(rp_block_copy(sim_libc_alloc(), peer_check_view(lua, 2), &block));
    const size_t taken_bytes = port->send(port->state, conn, rp_chunk_of(block));
    rp_block_release(block);
    return peer_push_integer(lua, taken_bytes);
}

static int close_link(lua_State *lua)
{
    const struct rp_net_port *port = &peer_host(lua)->loop->port;
    (lua_toboolean(lua, 2) ? port->abort : port->close)(port->state,
                                                        (rp_conn)lua_tointeger(lua, 1));
    return 0;
}

void peer_loop_free(struct peer_loop *loop)
{
    if (loop == NULL) {
        return;
    }
    if (loop->net != NULL) {
        real_net_close(loop->net);
    }
    uv_close((uv_handle_t *)&loop->timer, NULL);
    (void)uv_run(&loop->loop, UV_RUN_DEFAULT);
    (void)uv_loop_close(&loop->loop);
    (void)peer_loop_is_interrupted(loop);
    (void)pthread_sigmask(SIG_SETMASK, &loop->former_mask, NULL);
    json_decref(loop->events);
    free(loop);
}

const luaL_Reg PEER_LOOP_FUNCTIONS[] = {{"listen", listen_at},      {"poll", poll_events},
                                        {"open_link", open_link},   {"write_link", write_link},
                                        {"close_link", close_link}, {NULL, NULL}};
