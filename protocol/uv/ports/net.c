/* Connections, the listener and epoll. Each connection is registered once, for all events. libuv's own streams
 * re-register whenever they wait for a different event, which costs more than sending a small file. */
#define _GNU_SOURCE /* accept4 */
#include "protocol/uv/ports/net.h"

#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include "protocol/base/error.h"
#include "protocol/base/list.h"
#include "protocol/base/panic.h"
#include "protocol/uv/ports/log.h"
#include "protocol/uv/ports/net_internal.h"

#define BACKLOG        1024
#define EVENT_MAX      64
#define FIXED_FD_COUNT 32u /* roughly the files that a node has open without connections */
#define SWEEP_MS       500
#define LAST_WORDS_MS  2000 /* time for closed connections to deliver their bytes at shutdown */

/* ---- Parts ------------------------------------------------------------------------------------ */

static void release_net_reference(struct real_net *net);

static void on_handle_closed(uv_handle_t *handle)
{
    release_net_reference(handle->data);
}

static void close_handles(struct real_net *net)
{
    uv_close((uv_handle_t *)&net->sweep, on_handle_closed);
    uv_close((uv_handle_t *)&net->soon, on_handle_closed);
    uv_close((uv_handle_t *)&net->poll, on_handle_closed);
}

static void release_net_reference(struct real_net *net)
{
    net->part_count -= 1;
    if (net->part_count == 0) {
        (void)close(net->poll_fd);
        rp_block_release(net->block);
        rp_handles_clear(&net->handles);
        rp_release(net->alloc, net);
    } else if (net->is_closed && net->first == NULL && !uv_is_closing((uv_handle_t *)&net->sweep)) {
        close_handles(net);
    }
}

void net_log_conn_failure(struct real_net *net, const char *host, const char *reason)
{
    real_log_printf(&net->log, RP_LOG_WARN, "connection %s%s failed: %s",
                    host == NULL ? "from a peer" : "to ", host == NULL ? "" : host, reason);
}

/* ---- Sockets ------------------------------------------------------------------------------------ */

socklen_t net_sockaddr_length(const struct sockaddr *address)
{
    return address->sa_family == AF_INET6 ? sizeof(struct sockaddr_in6)
                                          : sizeof(struct sockaddr_in);
}

bool net_socket_add_to_epoll(struct net_conn *conn)
{
    struct epoll_event event = {.events = EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET,
                                .data.ptr = conn};
    return epoll_ctl(conn->net->poll_fd, EPOLL_CTL_ADD, conn->fd, &event) == 0;
}

static void open_spare_fd(struct real_net *net)
{
    if (net->reserve_fd < 0 && net->listen_fd >= 0) {
        net->reserve_fd = fcntl(net->poll_fd, F_DUPFD_CLOEXEC, 0);
    }
}

/* Closes the reserve descriptor. Returns false if there was none. */
static bool close_spare_fd(struct real_net *net)
{
    bool is_released = net->reserve_fd >= 0 && close(net->reserve_fd) == 0;
    net->reserve_fd = -1;
    return is_released;
}

/* epoll forgets a socket that is closed, as long as no other process has it: a process with a node must not fork. */
void net_socket_close(struct net_conn *conn)
{
    if (conn->fd >= 0) {
        (void)close(conn->fd);
        conn->fd = -1;
        open_spare_fd(conn->net);
    }
}

/* Enables TCP keepalive as net.h describes. Returns false with errno set. */
static bool enable_keepalive(int fd)
{
    int on = 1, idle_s = REAL_NET_IDLE_S, pause_s = REAL_NET_PROBE_S, count = REAL_NET_PROBE_COUNT;
    return setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on) == 0 &&
           setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &idle_s, sizeof idle_s) == 0 &&
           setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &pause_s, sizeof pause_s) == 0 &&
           setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &count, sizeof count) == 0;
}

static void pause_accepting(struct real_net *net, bool is_held_up)
{
    struct epoll_event event = {.events = is_held_up ? 0 : EPOLLIN, .data.ptr = net};
    if (net->listen_fd >= 0) {
        (void)epoll_ctl(net->poll_fd, EPOLL_CTL_MOD, net->listen_fd, &event);
    }
    net->is_held_up = is_held_up;
}

/* ---- Connections ------------------------------------------------------------------------------ */

/* Resets the oldest connection in `phase` if the phase is full. Well-behaved peers leave the phase quickly. */
static void evict_oldest_if_phase_full(struct real_net *net, enum net_phase phase, size_t count_max)
{
    if (net->phase_count[phase] < count_max) {
        return;
    }
    struct net_conn *oldest = net->first;
    while (oldest->phase != phase) {
        oldest = oldest->next;
    }
    net_conn_reset(oldest);
}

static void on_timeout_check_timer(uv_timer_t *sweep);

static void start_sweep_timer(struct real_net *net)
{
    if (!uv_is_active((uv_handle_t *)&net->sweep)) {
        RP_ASSERT(uv_timer_start(&net->sweep, on_timeout_check_timer, SWEEP_MS, SWEEP_MS) == 0);
    }
}

void net_conn_set_phase(struct net_conn *conn, enum net_phase phase)
{
    struct real_net *net = conn->net;
    if (phase == NET_SHAKING) {
        evict_oldest_if_phase_full(net, phase, REAL_NET_SHAKE_MAX);
    } else if (phase == NET_LINGERING) {
        evict_oldest_if_phase_full(net, phase, REAL_NET_LINGER_MAX);
    }
    net->phase_count[conn->phase] -= 1;
    net->phase_count[phase] += 1;
    conn->phase = phase;
    conn->since_ms = uv_now(net->loop);
    if (phase != NET_OPEN && phase != NET_CLOSED) {
        start_sweep_timer(net);
    }
}

struct net_conn *net_conn_new(struct real_net *net, struct net_dial *dial, enum net_phase phase)
{
    struct net_conn *conn = rp_allocate_zeroed(net->alloc, sizeof *conn);
    if (conn == NULL) {
        return NULL;
    }
    conn->net = net;
    conn->dial = dial;
    conn->fd = -1;
    conn->phase = NET_CLOSED;
    net->phase_count[NET_CLOSED] += 1;
    net->part_count += 1;
    RP_QUEUE_APPEND(net->first, net->last, conn);
    net_conn_set_phase(conn, phase);
    return conn;
}

bool net_conn_assign_handle(struct net_conn *conn)
{
    struct real_net *net = conn->net;
    net->last_number += 1;
    conn->handle.number = net->last_number;
    if (rp_handles_add(&net->handles, &conn->handle) != 0) {
        conn->handle.number = 0;
    }
    return conn->handle.number != 0;
}

static void release_handle(struct net_conn *conn)
{
    if (conn->handle.number != 0) {
        rp_handles_remove(&conn->net->handles, &conn->handle);
        conn->handle.number = 0;
    }
}

static struct net_conn *find_conn_by_handle(const struct real_net *net, rp_conn handle)
{
    return (struct net_conn *)rp_handles_find(&net->handles, handle);
}

void net_conn_destroy(struct net_conn *conn)
{
    if (conn->phase == NET_CLOSED) {
        return;
    }
    release_handle(conn);
    net_socket_close(conn);
    net_conn_set_phase(conn, NET_CLOSED);
    if (conn->dial != NULL && conn->dial->is_resolving) {
        (void)uv_cancel((uv_req_t *)&conn->dial->lookup); /* only if the lookup has not begun */
    }
    net_conn_schedule_work(conn);
}

void net_conn_reset(struct net_conn *conn)
{
    struct linger at_once = {.l_onoff = 1, .l_linger = 0};
    if (conn->fd >= 0) {
        (void)setsockopt(conn->fd, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
    }
    net_conn_destroy(conn);
}

static void free_conn(struct net_conn *conn)
{
    struct real_net *net = conn->net;
    if (conn->dial != NULL && conn->dial->is_resolving) {
        return; /* the DNS callback schedules this call again */
    }
    net->phase_count[NET_CLOSED] -= 1;
    RP_QUEUE_REMOVE(net->first, net->last, conn);
    net_stream_clear(conn);
    uv_freeaddrinfo(conn->dial == NULL ? NULL : conn->dial->found);
    rp_release(net->alloc, conn->dial);
    rp_release(net->alloc, conn);
    release_net_reference(net);
}

/* ---- Callbacks of the loop --------------------------------------------------------------------- */

/* Serves the connections with pending work. Those scheduled meanwhile wait for the next loop iteration. */
static void on_idle_serve_connections(uv_idle_t *soon)
{
    struct real_net *net = soon->data;
    struct net_conn *conn = net->due_first;
    net->due_first = NULL;
    net->due_last = NULL;
    RP_ASSERT(uv_idle_stop(&net->soon) == 0);
    while (conn != NULL) {
        struct net_conn *next = conn->due_next;
        conn->is_due = false;
        if (conn->phase == NET_CLOSED) {
            free_conn(conn);
        } else {
            net_stream_run_pending_work(conn);
        }
        conn = next;
    }
}

void net_conn_schedule_work(struct net_conn *conn)
{
    struct real_net *net = conn->net;
    if (!conn->is_due) {
        conn->is_due = true;
        conn->due_next = NULL;
        *(net->due_last == NULL ? &net->due_first : &net->due_last->due_next) = conn;
        net->due_last = conn;
        RP_ASSERT(uv_idle_start(&net->soon, on_idle_serve_connections) == 0);
    }
}

static void expire_lingering_conn(struct net_conn *conn, uint64_t now_ms)
{
    size_t left_bytes = net_stream_unsent_bytes(conn);
    if (left_bytes != conn->left_bytes && !conn->net->is_closed) {
        conn->left_bytes = left_bytes;
        conn->since_ms = now_ms;
    }
    bool is_short = left_bytes == 0 || conn->net->is_closed;
    if (now_ms - conn->since_ms < (is_short ? LAST_WORDS_MS : REAL_NET_LINGER_MS)) {
        return;
    }
    if (left_bytes == 0) {
        net_conn_destroy(conn);
    } else {
        net_conn_reset(conn);
    }
}

static void check_conn_timeouts(struct net_conn *conn, uint64_t now_ms)
{
    if (conn->phase == NET_LINGERING) {
        expire_lingering_conn(conn, now_ms);
    } else if (conn->phase == NET_DIALING) {
        net_dial_check_timeout(conn, now_ms);
    } else if (conn->phase == NET_SHAKING && now_ms - conn->since_ms >= REAL_NET_SHAKE_MS) {
        net_conn_reset(conn);
    } else if (conn->phase == NET_OPEN && conn->dial != NULL && !conn->is_probed) {
        /* Enable TCP keepalive at the first timeout check and not at connect time, since most fetches end sooner. The
         * dial has kept the timer for that check running. */
        conn->is_probed = enable_keepalive(conn->fd);
    }
}

static void on_timeout_check_timer(uv_timer_t *sweep)
{
    struct real_net *net = sweep->data;
    uint64_t now_ms = uv_now(net->loop);
    for (struct net_conn *conn = net->first; conn != NULL; conn = conn->next) {
        check_conn_timeouts(conn, now_ms);
    }
    if (net->is_held_up) {
        pause_accepting(net, false);
    }
    if (net->phase_count[NET_DIALING] + net->phase_count[NET_SHAKING] +
            net->phase_count[NET_LINGERING] ==
        0) {
        RP_ASSERT(uv_timer_stop(&net->sweep) == 0);
    }
}

/* ---- Accepting ---------------------------------------------------------------------------------- */

static bool is_idle(const struct net_conn *conn)
{
    return conn->dial == NULL && conn->fd >= 0 &&
           (conn->phase == NET_LINGERING ? conn->is_shut : !conn->is_claimed);
}

/* Ends the oldest idle connection if there are at least `count_max`. */
static void drop_oldest_idle_conn(struct real_net *net, size_t count_max)
{
    struct net_conn *oldest = NULL;
    size_t count = 0;
    for (struct net_conn *conn = net->first; conn != NULL && net->part_count >= count_max;
         conn = conn->next) {
        oldest = oldest == NULL && is_idle(conn) ? conn : oldest;
        count += is_idle(conn);
    }
    if (oldest == NULL || count < count_max) {
        return;
    }
    if (oldest->phase != NET_LINGERING) {
        real_log_printf(
            &net->log, RP_LOG_WARN, "closed the oldest of %zu idle connections on port %u: %s",
            count, real_net_listen_port(net),
            count < REAL_NET_IDLE_MAX ? "the limit on open files (ulimit -n) allows no more"
                                      : "the connection limit is reached");
    }
    net_stream_fail(oldest, RP_ERR_RESET);
}

static int accept_socket(struct real_net *net)
{
    drop_oldest_idle_conn(net, net->idle_max);
    int fd = accept4(net->listen_fd, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (fd >= 0 || (errno != EMFILE && errno != ENFILE)) {
        return fd;
    }
    if (!close_spare_fd(net)) {
        drop_oldest_idle_conn(net, 1);
        (void)close_spare_fd(net); /* the reserve was reopened on the descriptor just freed */
    }
    return accept4(net->listen_fd, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
}

static void accept_one(struct real_net *net)
{
    int fd = accept_socket(net);
    if (fd < 0 && (errno == EAGAIN || errno == EINTR || errno == ECONNABORTED)) {
        return;
    }
    if (fd < 0) {
        net_log_conn_failure(net, NULL, strerror(errno)); /* most likely too many open files */
        pause_accepting(net, true);
        start_sweep_timer(net);
        return;
    }
    struct net_conn *conn = net_conn_new(net, NULL, net->tls != NULL ? NET_SHAKING : NET_OPEN);
    if (conn == NULL) {
        (void)close(fd);
        return;
    }
    conn->fd = fd;
    if (net_socket_add_to_epoll(conn)) {
        net_stream_begin(conn);
    } else {
        net_conn_destroy(conn);
    }
}

/* Handles epoll's events. Connections that end meanwhile stay in memory until the next loop iteration. The listener is
 * handled last, so that a request that has arrived is read before its connection can be dropped as idle. */
static void on_epoll_events(uv_poll_t *poll, int status, int events)
{
    struct real_net *net = poll->data;
    struct epoll_event found[EVENT_MAX];
    (void)status;
    (void)events;
    bool has_caller = false;
    int count = epoll_wait(net->poll_fd, found, EVENT_MAX, 0);
    for (int i = 0; i < count; i += 1) {
        if (found[i].data.ptr != net) {
            net_stream_handle_events(found[i].data.ptr, found[i].events);
        } else {
            has_caller = true;
        }
    }
    if (has_caller && net->listen_fd >= 0) {
        accept_one(net);
    }
}

/* Returns how many idle connections a listener may keep. The limit is low because a node has three listeners, and needs
 * most descriptors for files and for connections that are in use. */
static size_t idle_connection_limit(void)
{
    struct rlimit files = {.rlim_cur = RLIM_INFINITY};
    (void)getrlimit(RLIMIT_NOFILE, &files);
    rlim_t share = files.rlim_cur < FIXED_FD_COUNT + 16 ? 2 : (files.rlim_cur - FIXED_FD_COUNT) / 8;
    return share < REAL_NET_IDLE_MAX ? (size_t)share : REAL_NET_IDLE_MAX;
}

/* ---- Listening -------------------------------------------------------------------------------- */

static void port_listen_stop(void *state)
{
    struct real_net *net = state;
    if (net->listen_fd >= 0) {
        (void)close(net->listen_fd);
        net->listen_fd = -1;
    }
    (void)close_spare_fd(net);
    net->is_held_up = false;
}

static int bind_and_listen(int fd, const struct sockaddr *address)
{
    int on = 1, off = 0;
    bool is_set =
        setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0 &&
        /* Accepted connections inherit these options. With TCP_NODELAY an answer does not wait for an acknowledgement. */
        enable_keepalive(fd) && setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) == 0 &&
        (address->sa_family != AF_INET6 ||
         setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof off) == 0);
    return is_set && bind(fd, address, net_sockaddr_length(address)) == 0 &&
                   listen(fd, BACKLOG) == 0
               ? 0
               : errno;
}

/* Returns 0 or an errno. */
static int listen_at(struct real_net *net, const struct sockaddr *address)
{
    struct epoll_event event = {.events = EPOLLIN, .data.ptr = net};
    net->listen_fd = socket(address->sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    int error = net->listen_fd < 0 ? errno : bind_and_listen(net->listen_fd, address);
    if (error == 0 && epoll_ctl(net->poll_fd, EPOLL_CTL_ADD, net->listen_fd, &event) != 0) {
        error = errno;
    }
    if (error != 0) {
        port_listen_stop(net);
    }
    open_spare_fd(net);
    return error;
}

/* Resolves the name synchronously, since a starting node has nothing else to do. */
static int resolve_listen_address(struct real_net *net, struct sockaddr_storage *socket_out)
{
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_PASSIVE};
    uv_getaddrinfo_t lookup;
    if (net->address.is_numeric) {
        *socket_out = net->address.socket;
        return 0;
    }
    int status =
        uv_getaddrinfo(net->loop, &lookup, NULL, net->address.host, net->address.port, &hints);
    if (status == 0) {
        memcpy(socket_out, lookup.addrinfo->ai_addr, lookup.addrinfo->ai_addrlen);
        uv_freeaddrinfo(lookup.addrinfo);
    }
    return status;
}

/* An empty host listens on IPv6 and IPv4, or on IPv4 alone where the system has no IPv6. */
static int port_listen(void *state)
{
    struct real_net *net = state;
    struct sockaddr_storage socket;
    if (!net->has_address || net->is_closed) {
        return net->is_closed ? RP_ERR_IO : 0;
    }
    port_listen_stop(net);
    int status = resolve_listen_address(net, &socket);
    status = status != 0 ? status : -listen_at(net, (const struct sockaddr *)&socket);
    if ((status == UV_EAFNOSUPPORT || status == UV_EADDRNOTAVAIL) && net->address.host[0] == 0) {
        status = uv_ip4_addr("0.0.0.0", atoi(net->address.port), (struct sockaddr_in *)&socket);
        status = status != 0 ? status : -listen_at(net, (const struct sockaddr *)&socket);
    }
    if (status != 0) {
        real_log_printf(&net->log, RP_LOG_ERROR, "cannot listen at %s:%s: %s", net->address.host,
                        net->address.port, uv_strerror(status));
    }
    return status == 0 ? 0 : RP_ERR_IO;
}

unsigned real_net_listen_port(const struct real_net *net)
{
    /* The port has the same offset in the addresses of IPv4 and IPv6. */
    static_assert(
        offsetof(struct sockaddr_in, sin_port) == offsetof(struct sockaddr_in6, sin6_port), "port");
    struct sockaddr_in6 socket = {0};
    socklen_t length = sizeof socket;
    if (net->listen_fd < 0 ||
        getsockname(net->listen_fd, (struct sockaddr *)&socket, &length) != 0) {
        return 0;
    }
    return ntohs(socket.sin6_port);
}

size_t real_net_idle_connections_max(const struct real_net *net)
{
    return net->idle_max;
}

/* ---- The port --------------------------------------------------------------------------------- */

static int port_dial(void *state, struct rp_view address, rp_conn *conn_out)
{
    struct real_net *net = state;
    return net->is_closed ? RP_ERR_FULL : net_dial_peer(net, address, conn_out);
}

static size_t port_send(void *state, rp_conn handle, struct rp_chunk chunk)
{
    struct net_conn *conn = find_conn_by_handle(state, handle);
    return conn == NULL ? chunk.length_bytes : net_stream_send(conn, chunk);
}

static void port_pause(void *state, rp_conn handle, bool is_paused)
{
    struct net_conn *conn = find_conn_by_handle(state, handle);
    if (conn != NULL && conn->is_paused != is_paused) {
        net_stream_pause(conn, is_paused);
    }
}

static void port_close(void *state, rp_conn handle)
{
    struct net_conn *conn = find_conn_by_handle(state, handle);
    if (conn == NULL) {
        return;
    }
    release_handle(conn);
    if (conn->phase == NET_OPEN && conn->has_sent && conn->error == 0) {
        net_stream_close_gracefully(conn);
    } else {
        net_conn_destroy(conn);
    }
}

static void port_abort(void *state, rp_conn handle)
{
    struct net_conn *conn = find_conn_by_handle(state, handle);
    if (conn != NULL) {
        net_conn_reset(conn);
    }
}

static size_t port_unsent_bytes(void *state, rp_conn handle)
{
    struct net_conn *conn = find_conn_by_handle(state, handle);
    return conn == NULL ? 0 : net_stream_unsent_bytes(conn);
}

void real_net_set_tls_host(struct real_net *net, const char *host)
{
    net->tls_host = host;
}

struct rp_net_port real_net_port(struct real_net *net)
{
    struct rp_net_port port = {net,        port_listen, port_listen_stop,
                               port_dial,  port_send,   port_pause,
                               port_close, port_abort,  port_unsent_bytes};
    return port;
}

bool real_net_send_copy(const struct rp_alloc *alloc, const struct rp_net_port *port, rp_conn conn,
                        struct rp_view bytes)
{
    struct rp_block *block = NULL;
    bool is_sent = rp_block_copy(alloc, bytes, &block) == 0 &&
                   port->send(port->state, conn, rp_chunk_of(block)) == bytes.length_bytes;
    rp_block_release(block);
    return is_sent;
}

/* ---- Creation and shutdown -------------------------------------------------------------------- */

int real_net_new(const struct rp_alloc *alloc, uv_loop_t *loop, const struct real_net_spec *spec,
                 struct real_net **net_out)
{
    struct real_net *net = rp_allocate_zeroed(alloc, sizeof *net);
    if (net == NULL) {
        return RP_ERR_NOMEM;
    }
    net->has_address = spec->listen_address.length_bytes > 0;
    if (net->has_address && real_address_parse(spec->listen_address, &net->address) != 0) {
        rp_release(alloc, net);
        return RP_ERR_INVALID;
    }
    net->alloc = alloc;
    rp_handles_init(&net->handles, alloc);
    net->loop = loop;
    net->tls = spec->tls;
    net->log = spec->log;
    net->listen_fd = net->reserve_fd = -1;
    net->idle_max = idle_connection_limit();
    net->poll_fd = epoll_create1(EPOLL_CLOEXEC);
    if (net->poll_fd < 0) {
        rp_release(alloc, net);
        return RP_ERR_NOMEM;
    }
    RP_ASSERT(uv_poll_init(loop, &net->poll, net->poll_fd) == 0);
    RP_ASSERT(uv_poll_start(&net->poll, UV_READABLE, on_epoll_events) == 0);
    RP_ASSERT(uv_timer_init(loop, &net->sweep) == 0 && uv_idle_init(loop, &net->soon) == 0);
    net->poll.data = net->sweep.data = net->soon.data = net;
    net->part_count = 3;
    *net_out = net;
    return 0;
}

void real_net_set_event_handlers(struct real_net *net, const struct rp_net_events *events)
{
    net->events = *events;
}

void real_net_close(struct real_net *net)
{
    port_listen_stop(net);
    net->is_closed = true;
    for (struct net_conn *conn = net->first; conn != NULL; conn = conn->next) {
        if (conn->phase == NET_LINGERING) {
            conn->since_ms = uv_now(net->loop);
        } else {
            net_conn_destroy(conn);
        }
    }
    if (net->first == NULL) {
        close_handles(net);
    }
}
