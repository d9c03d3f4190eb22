/* A bridge joins a socket, whose other end is a process, to one side of a simulated connection. It holds at most one
 * chunk in each direction, so a slow link or receiver holds up the sender. */
#define _GNU_SOURCE /* POLLRDHUP */

#include <linux/filter.h>
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

#include "sim/tools/live/proxy/proxy_internal.h"

/* A dial that takes this long has had to repeat its SYN. */
#define SYN_TIMEOUT_NS RP_NS_PER_S

struct proxy_bridge {
    uv_poll_t poll;
    struct proxy_process *process;
    const struct rp_net_port *port;
    rp_conn conn;
    int fd;
    int watched; /* the events that `poll` waits for */
    bool is_dialing;
    bool is_muted;   /* the socket drops all packets */
    bool is_hostile; /* n:hostile may change the answer on this connection */
    rp_time_ns dialed_ns;

    struct rp_chunk outbound; /* owned; read from the socket and not yet taken by the network */
    bool is_outbound_ended;
    bool has_hung_up; /* the process has ended its stream, which may not have been read yet */
    bool is_reset;    /* the socket accepts no more bytes, but may still hold some to read */

    struct proxy_guard guard;
    struct sim_builder inbound; /* received from the network and not yet written to the socket */
    size_t written_bytes;
    bool is_inbound_ended;
};

static struct rp_view key_of(const rp_conn *conn)
{
    return rp_view_make(conn, sizeof *conn);
}

static void on_closed(uv_handle_t *poll)
{
    struct proxy_bridge *bridge = poll->data;
    rp_block_release(bridge->outbound.block);
    rp_frame_reader_clear(&bridge->guard.reader);
    sim_builder_clear(&bridge->inbound);
    free(bridge);
}

/* Closes the socket. The caller closes the simulated connection. */
static void release(struct proxy_bridge *bridge, bool is_reset)
{
    (void)rp_table_remove(&bridge->process->bridges, key_of(&bridge->conn));
    uv_close((uv_handle_t *)&bridge->poll, on_closed);
    if (is_reset) {
        proxy_reset_socket(bridge->fd);
    } else {
        (void)close(bridge->fd);
    }
}

static void reset(struct proxy_bridge *bridge)
{
    bridge->port->abort(bridge->port->state, bridge->conn);
    release(bridge, true);
}

/* ---- Moving bytes ------------------------------------------------------------------------------ */

/* Returns true if the network has taken all bytes that were read. */
static bool send_outbound(struct proxy_bridge *bridge)
{
    struct rp_chunk *chunk = &bridge->outbound;
    if (chunk->block == NULL) {
        return true;
    }
    const size_t taken = bridge->port->send(bridge->port->state, bridge->conn, *chunk);
    *chunk = rp_chunk_slice(*chunk, taken, chunk->length_bytes - taken);
    if (chunk->length_bytes == 0) {
        rp_block_release(chunk->block);
        chunk->block = NULL;
    }
    return chunk->block == NULL;
}

/* Returns false if the process has reset the connection. */
static bool read_socket(struct proxy_bridge *bridge)
{
    uint8_t *bytes = bridge->process->proxy->piece;
    while (!bridge->is_outbound_ended && send_outbound(bridge)) {
        const ssize_t count = recv(bridge->fd, bytes, SIM_NET_PIECE_BYTES, 0);
        if (count < 0) {
            return errno == EAGAIN;
        }
        if (count > 0) {
            struct rp_block *block;
            sim_must_succeed(
                rp_block_copy(sim_libc_alloc(), rp_view_make(bytes, (size_t)count), &block));
            bridge->outbound = rp_chunk_of(block);
        } else if (bridge->is_reset) {
            return false;
        } else if (bridge->is_hostile) { /* The decorator decides when the stream ends. */
            bridge->is_outbound_ended = bridge->is_inbound_ended = true;
        } else {
            bridge->is_outbound_ended = true;
            sim_endpoint_shutdown(bridge->process->endpoint, bridge->conn);
        }
    }
    int error = 0; /* A reset overtakes the bytes that the network has no room for. */
    (void)getsockopt(bridge->fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error});
    return error == 0 && !bridge->is_reset;
}

static void write_socket(struct proxy_bridge *bridge)
{
    struct sim_builder *inbound = &bridge->inbound;
    if (inbound->length_bytes == 0) {
        return;
    }
    const ssize_t count = send(bridge->fd, inbound->bytes + bridge->written_bytes,
                               inbound->length_bytes - bridge->written_bytes, MSG_NOSIGNAL);
    bridge->is_reset = bridge->is_reset || (count < 0 && errno != EAGAIN);
    bridge->written_bytes += count > 0 ? (size_t)count : 0;
    if (bridge->is_reset || bridge->written_bytes == inbound->length_bytes) {
        sim_builder_truncate(inbound, 0);
        bridge->written_bytes = 0;
    }
    bridge->port->pause(bridge->port->state, bridge->conn, inbound->length_bytes > 0);
}

static void on_socket_ready(uv_poll_t *poll, int status, int events);

static void watch(struct proxy_bridge *bridge, int events)
{
    if (events != bridge->watched) {
        bridge->watched = events;
        (void)uv_poll_start(&bridge->poll, events, on_socket_ready);
    }
}

/* Moves what can be moved in both directions, and then waits or releases the bridge. */
static void pump(struct proxy_bridge *bridge)
{
    write_socket(bridge);
    if (!read_socket(bridge)) {
        reset(bridge);
    } else if (bridge->is_outbound_ended && bridge->is_inbound_ended) {
        bridge->port->close(bridge->port->state, bridge->conn);
        release(bridge, false);
    } else {
        const bool wants_bytes = !bridge->is_outbound_ended && bridge->outbound.block == NULL;
        watch(bridge, (wants_bytes ? UV_READABLE : 0) | (bridge->has_hung_up ? 0 : UV_DISCONNECT) |
                          (bridge->inbound.length_bytes > 0 ? UV_WRITABLE : 0));
    }
}

/* The process believes that it is connected while the simulated dial is under way. If it gives up a dial that has
 * found no answer, it would never have sent its bytes, so they must not arrive later. An earlier close may
 * follow a complete notice, but consensus keeps its connections open. */
static bool is_dial_abandoned(const struct proxy_bridge *bridge)
{
    const struct proxy_process *process = bridge->process;
    struct pollfd socket = {bridge->fd, POLLRDHUP, 0};
    return (sim_world_true_now(process->proxy->world) - bridge->dialed_ns >= SYN_TIMEOUT_NS ||
            sim_endpoint_is_consensus(process->endpoint, bridge->conn)) &&
           poll(&socket, 1, 0) == 1;
}

static void on_socket_ready(uv_poll_t *poll, int status, int events)
{
    struct proxy_bridge *bridge = poll->data;
    bridge->has_hung_up = bridge->has_hung_up || (events & UV_DISCONNECT) != 0;
    if (status != 0) {
        bridge->watched = 0; /* libuv has stopped the handle. */
    }
    if (!bridge->is_dialing) {
        pump(bridge);
    } else if (is_dial_abandoned(bridge)) {
        reset(bridge);
    } else {
        watch(bridge, 0);
    }
}

/* ---- Events of the network --------------------------------------------------------------------- */

static struct proxy_bridge *find(const struct proxy_process *process, rp_conn conn)
{
    return rp_table_get(&process->bridges, key_of(&conn));
}

static struct proxy_bridge *bridge_new(struct proxy_process *process, int fd, rp_conn conn)
{
    struct proxy_bridge *bridge = sim_calloc(1, sizeof *bridge);
    bridge->process = process;
    bridge->port = process->port;
    bridge->conn = conn;
    bridge->fd = fd;
    rp_frame_reader_init(&bridge->guard.reader, sim_libc_alloc());
    RP_ASSERT(uv_poll_init_socket(process->proxy->loop, &bridge->poll, fd) == 0);
    bridge->poll.data = bridge;
    sim_must_succeed(rp_table_put(&process->bridges, key_of(&bridge->conn), bridge, NULL));
    return bridge;
}

/* The socket need not be connected yet: until it is, reads and writes report EAGAIN, and later a refusal. */
static void on_accepted(void *context, rp_conn conn)
{
    struct proxy_process *process = context;
    const bool is_consensus = sim_endpoint_is_consensus(process->endpoint, conn);
    const struct sockaddr_in *address =
        &process->addresses[is_consensus ? PROXY_RAFT : PROXY_PEER].socket;
    int fd = proxy_open_socket(process->proxy);
    if (fd < 0) {
        process->port->abort(process->port->state, conn);
        return;
    }
    struct proxy_bridge *bridge = bridge_new(process, fd, conn);
    bridge->guard.is_off = is_consensus;
    bridge->is_hostile = !is_consensus && sim_pod_is_hostile(process->pod);
    if (connect(fd, (const struct sockaddr *)address, sizeof *address) != 0 &&
        errno != EINPROGRESS) {
        proxy_fail(process->proxy, "connect to a process", strerror(errno));
    }
    pump(bridge);
}

static void on_connected(void *context, rp_conn conn, int error)
{
    struct proxy_process *process = context;
    struct proxy_bridge *bridge = find(process, conn);
    if (error != 0) {
        release(bridge, true);
    } else if (is_dial_abandoned(bridge)) {
        reset(bridge);
    } else {
        bridge->is_dialing = false;
        bridge->guard.is_off = sim_endpoint_is_consensus(process->endpoint, conn);
        pump(bridge);
    }
}

static void on_received(void *context, rp_conn conn, struct rp_chunk chunk)
{
    struct proxy_bridge *bridge = find(context, conn);
    if (proxy_guard_pass(&bridge->guard, context, rp_chunk_view(chunk), &bridge->inbound)) {
        pump(bridge);
    } else {
        reset(bridge);
    }
}

static void on_writable(void *context, rp_conn conn)
{
    pump(find(context, conn));
}

/* The end of a stream arrives only when `inbound` is empty, because the connection is paused until then. */
static void on_ended(void *context, rp_conn conn, int error)
{
    struct proxy_bridge *bridge = find(context, conn);
    if (error != 0) {
        release(bridge, true);
        return;
    }
    bridge->is_inbound_ended = true;
    (void)shutdown(bridge->fd, SHUT_WR);
    pump(bridge);
}

struct rp_net_events proxy_bridge_events(struct proxy_process *process)
{
    return (struct rp_net_events){process,     on_accepted, on_connected,
                                  on_received, on_writable, on_ended};
}

void proxy_bridge_dial(struct proxy_process *process, int fd, struct rp_view address)
{
    rp_conn conn;
    if (process->port->dial(process->port->state, address, &conn) != 0) {
        proxy_reset_socket(fd);
        return;
    }
    struct proxy_bridge *bridge = bridge_new(process, fd, conn);
    bridge->is_dialing = bridge->guard.is_dialer = true;
    bridge->dialed_ns = sim_world_true_now(process->proxy->world);
    watch(bridge, UV_DISCONNECT);
}

/* Makes a socket drop all incoming packets, or accept them again. Returns false if the host does not allow that.
 *
 * Recent kernels require CAP_NET_ADMIN for a filter on a TCP socket. Requiring the highest TTL has the same effect,
 * unless that is the TTL with which the host sends. */
static bool set_muted(int fd, bool is_muted)
{
    const struct sock_fprog drop_all = {1, &(struct sock_filter)BPF_STMT(BPF_RET | BPF_K, 0)};
    const int option = is_muted ? SO_ATTACH_FILTER : SO_DETACH_FILTER;
    if (setsockopt(fd, SOL_SOCKET, option, &drop_all, sizeof drop_all) == 0) {
        return true;
    }
    const int ttl_min = is_muted ? UINT8_MAX : 0;
    int ttl = UINT8_MAX;
    (void)getsockopt(fd, IPPROTO_IP, IP_TTL, &ttl, &(socklen_t){sizeof ttl});
    return ttl < UINT8_MAX && setsockopt(fd, IPPROTO_IP, IP_MINTTL, &ttl_min, sizeof ttl_min) == 0;
}

/* Unless a socket is muted, the kernel acknowledges the process's bytes and keep-alive probes across a cut link. */
void proxy_bridges_update(struct proxy_process *process)
{
    size_t cursor = 0;
    for (struct proxy_bridge *bridge;
         (bridge = rp_table_next(&process->bridges, &cursor)) != NULL;) {
        if (bridge->is_muted != sim_endpoint_is_unanswered(process->endpoint, bridge->conn)) {
            bridge->is_muted = !bridge->is_muted;
            if (!set_muted(bridge->fd, bridge->is_muted)) {
                proxy_fail(process->proxy, "drop packets",
                           "this needs CAP_NET_ADMIN, or net.ipv4.ip_default_ttl below 255");
            }
        }
    }
}

void proxy_bridges_end(struct proxy_process *process, bool is_host_lost)
{
    size_t cursor = 0;
    for (struct proxy_bridge *bridge;
         (bridge = rp_table_next(&process->bridges, &cursor)) != NULL;) {
        if (!is_host_lost && bridge->is_dialing && !is_dial_abandoned(bridge)) {
            bridge->is_dialing = !sim_endpoint_finish_dial(process->endpoint, bridge->conn);
        }
        if (!is_host_lost && !bridge->is_dialing && !read_socket(bridge)) {
            reset(bridge);
        } else {
            release(bridge, true);
        }
    }
}
