/* Outbound connections. The name is resolved for each dial in libuv's thread pool, and its addresses are tried in turn. */
#include <errno.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#include "protocol/base/error.h"
#include "protocol/uv/ports/log.h"
#include "protocol/uv/ports/net_internal.h"

/* After this long without an answer, the next address is tried. The last address has as long as the node allows. */
#define ATTEMPT_MS 1000

/* ---- Attempts ---------------------------------------------------------------------------------- */

static int dial_error_from_errno(int error)
{
    switch (error) {
    case ECONNREFUSED: return RP_ERR_REFUSED;
    case ECONNRESET: return RP_ERR_RESET;
    default: return RP_ERR_UNREACHABLE;
    }
}

/* Ends an attempt. The next address is tried from the loop. */
static void fail_connect_attempt(struct net_conn *conn, int error)
{
    conn->dial->is_connecting = false;
    conn->dial->error = error;
    net_socket_close(conn);
    net_conn_schedule_work(conn);
}

static int connect_to(struct net_conn *conn, const struct sockaddr *address)
{
    conn->since_ms = uv_now(conn->net->loop);
    conn->fd = socket(address->sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (conn->fd < 0 ||
        (connect(conn->fd, address, net_sockaddr_length(address)) != 0 && errno != EINPROGRESS)) {
        return errno;
    }
    return net_socket_add_to_epoll(conn) ? 0 : ENOMEM;
}

static void start_connect_attempt(struct net_conn *conn, const struct sockaddr *address)
{
    conn->dial->error = 0;
    conn->dial->is_connecting = true;
    int error = connect_to(conn, address);
    if (error != 0 && conn->fd < 0 && error != EAFNOSUPPORT) {
        net_log_conn_failure(conn->net, conn->dial->address.host,
                             strerror(error)); /* the owner sees only "unreachable" */
    }
    if (error != 0) {
        fail_connect_attempt(conn, error);
    }
}

bool net_dial_try_next_address(struct net_conn *conn)
{
    struct net_dial *dial = conn->dial;
    if (dial->error == 0) {
        return false;
    }
    if (dial->next == NULL) {
        net_stream_fail(conn, dial_error_from_errno(dial->error));
        return true;
    }
    const struct addrinfo *address = dial->next;
    dial->next = address->ai_next;
    start_connect_attempt(conn, address->ai_addr);
    return true;
}

bool net_dial_handle_events(struct net_conn *conn, uint32_t events)
{
    struct net_dial *dial = conn->dial;
    int error = 0;
    socklen_t length = sizeof error;
    if (!dial->is_connecting) {
        return false;
    }
    if ((events & (EPOLLERR | EPOLLHUP)) != 0 &&
        getsockopt(conn->fd, SOL_SOCKET, SO_ERROR, &error, &length) != 0) {
        error = errno;
    }
    if (error != 0) {
        fail_connect_attempt(conn, error);
        return true;
    }
    if ((events & EPOLLOUT) == 0) {
        return true;
    }
    dial->is_connecting = false;
    dial->next = NULL;
    net_stream_begin(conn);
    return false;
}

void net_dial_check_timeout(struct net_conn *conn, uint64_t now_ms)
{
    const struct net_dial *dial = conn->dial;
    if (dial->next != NULL && dial->is_connecting && now_ms - conn->since_ms >= ATTEMPT_MS) {
        fail_connect_attempt(conn, ETIMEDOUT);
    }
}

/* ---- Starting a dial ---------------------------------------------------------------------------- */

static void on_resolved(uv_getaddrinfo_t *lookup, int status, struct addrinfo *found)
{
    struct net_conn *conn = lookup->data;
    conn->dial->is_resolving = false;
    conn->dial->found = found;
    conn->dial->next = found;
    conn->dial->error = EHOSTUNREACH; /* the result unless one of the addresses connects */
    if (status != 0 && conn->phase != NET_CLOSED) {
        real_log_printf(&conn->net->log, RP_LOG_WARN, "cannot resolve the host name %s: %s",
                        conn->dial->address.host, uv_strerror(status));
    }
    net_conn_schedule_work(conn);
}

static int resolve_or_connect(struct net_conn *conn)
{
    struct net_dial *dial = conn->dial;
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    if (dial->address.is_numeric) {
        start_connect_attempt(conn, (const struct sockaddr *)&dial->address.socket);
        return 0;
    }
    dial->lookup.data = conn;
    int status = uv_getaddrinfo(conn->net->loop, &dial->lookup, on_resolved, dial->address.host,
                                dial->address.port, &hints);
    dial->is_resolving = status == 0;
    return status == 0 ? 0 : RP_ERR_INVALID; /* the name is malformed */
}

int net_dial_peer(struct real_net *net, struct rp_view address, rp_conn *conn_out)
{
    struct net_dial *dial = rp_allocate_zeroed(net->alloc, sizeof *dial);
    struct net_conn *conn = dial == NULL ? NULL : net_conn_new(net, dial, NET_DIALING);
    if (conn == NULL) {
        rp_release(net->alloc, dial);
        return RP_ERR_FULL;
    }
    int error = real_address_parse(address, &dial->address);
    error = error == 0 && dial->address.host[0] == 0 ? RP_ERR_INVALID : error;
    error = error == 0 && !net_conn_assign_handle(conn) ? RP_ERR_FULL : error;
    error = error == 0 ? resolve_or_connect(conn) : error;
    if (error != 0) {
        net_conn_destroy(conn);
        return error;
    }
    *conn_out = conn->handle.number;
    return 0;
}
