/* Sockets and epoll. Each connection is registered once, for all events. libuv's own streams re-register whenever
 * they wait for a different event, which costs more than sending a small file. */
#define _GNU_SOURCE /* accept4 */
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/uv/ports/log.h"
#include "protocol/uv/ports/net_internal.h"

#define BACKLOG        1024
#define EVENT_MAX      64
#define FIXED_FD_COUNT 32u /* roughly the files that a node has open without connections */

socklen_t net_sockaddr_length(const struct sockaddr *address)
{
    return address->sa_family == AF_INET6 ? sizeof(struct sockaddr_in6)
                                          : sizeof(struct sockaddr_in);
}

/* ---- Connections -------------------------------------------------------------------------------- */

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
        net_socket_pause_accepting(net, true);
        net_start_sweep_timer(net);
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

int net_sockets_open(struct real_net *net)
{
    net->listen_fd = net->reserve_fd = -1;
    net->idle_max = idle_connection_limit();
    net->poll_fd = epoll_create1(EPOLL_CLOEXEC);
    if (net->poll_fd < 0) {
        return RP_ERR_NOMEM;
    }
    RP_ASSERT(uv_poll_init(net->loop, &net->poll, net->poll_fd) == 0);
    net->poll.data = net;
    RP_ASSERT(uv_poll_start(&net->poll, UV_READABLE, on_epoll_events) == 0);
    return 0;
}

/* ---- Silent peers ------------------------------------------------------------------------------- */

bool net_socket_enable_keepalive(int fd)
{
    int on = 1, idle_s = REAL_NET_IDLE_S, pause_s = REAL_NET_PROBE_S, count = REAL_NET_PROBE_COUNT;
    return setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on) == 0 &&
           setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &idle_s, sizeof idle_s) == 0 &&
           setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &pause_s, sizeof pause_s) == 0 &&
           setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &count, sizeof count) == 0;
}

/* ---- The listener ------------------------------------------------------------------------------- */

static int bind_and_listen(int fd, const struct sockaddr *address)
{
    int on = 1, off = 0;
    bool is_set =
        setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0 &&
        /* Accepted connections inherit these options. With TCP_NODELAY an answer does not wait for an acknowledgement. */
        net_socket_enable_keepalive(fd) &&
        setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) == 0 &&
        (address->sa_family != AF_INET6 ||
         setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof off) == 0);
    return is_set && bind(fd, address, net_sockaddr_length(address)) == 0 &&
                   listen(fd, BACKLOG) == 0
               ? 0
               : errno;
}

int net_socket_listen(struct real_net *net, const struct sockaddr *address)
{
    struct epoll_event event = {.events = EPOLLIN, .data.ptr = net};
    net->listen_fd = socket(address->sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    int error = net->listen_fd < 0 ? errno : bind_and_listen(net->listen_fd, address);
    if (error == 0 && epoll_ctl(net->poll_fd, EPOLL_CTL_ADD, net->listen_fd, &event) != 0) {
        error = errno;
    }
    if (error != 0) {
        net_socket_listen_stop(net);
    }
    open_spare_fd(net);
    return error;
}

void net_socket_listen_stop(struct real_net *net)
{
    if (net->listen_fd >= 0) {
        (void)close(net->listen_fd);
        net->listen_fd = -1;
    }
    (void)close_spare_fd(net);
    net->is_held_up = false;
}

void net_socket_pause_accepting(struct real_net *net, bool is_held_up)
{
    struct epoll_event event = {.events = is_held_up ? 0 : EPOLLIN, .data.ptr = net};
    if (net->listen_fd >= 0) {
        (void)epoll_ctl(net->poll_fd, EPOLL_CTL_MOD, net->listen_fd, &event);
    }
    net->is_held_up = is_held_up;
}
