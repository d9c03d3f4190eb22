#include "sim/tools/peer/sockets.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>
#include <uv.h>

#include "protocol/base/error.h"
#include "protocol/uv/ports/random.h"
#include "sim/base/alloc.h"
#include "sim/base/process/tcp.h"

#define DIAL_TIMEOUT_S 5

/* ---- Addresses ------------------------------------------------------------------------------- */

/* Maps an IPv4 address to IPv6. Any other family becomes the unspecified address. */
static struct in6_addr as_ipv6(const struct addrinfo *address)
{
    struct sockaddr_in6 ipv6 = {0};
    if (address->ai_family == AF_INET6) {
        memcpy(&ipv6, address->ai_addr, sizeof ipv6);
    } else if (address->ai_family == AF_INET) {
        struct sockaddr_in ipv4;
        memcpy(&ipv4, address->ai_addr, sizeof ipv4);
        memset(&ipv6.sin6_addr.s6_addr[10], ipv4.sin_addr.s_addr == INADDR_ANY ? 0 : 0xff, 2);
        memcpy(&ipv6.sin6_addr.s6_addr[12], &ipv4.sin_addr, sizeof ipv4.sin_addr);
    }
    return ipv6.sin6_addr;
}

static const char *check_addresses(const struct addrinfo *list, bool is_own)
{
    for (; list != NULL; list = list->ai_next) {
        const struct in6_addr address = as_ipv6(list);
        const bool is_loopback = IN6_IS_ADDR_LOOPBACK(&address) ||
                                 (IN6_IS_ADDR_V4MAPPED(&address) && address.s6_addr[12] == 127);
        if (IN6_IS_ADDR_UNSPECIFIED(&address)) {
            return "a wildcard address cannot be connected to";
        }
        if (!is_loopback && !is_own) {
            return "not a loopback address; this command sends invalid requests, so it needs "
                   "--i-own-this-peer for other hosts";
        }
    }
    return NULL;
}

const char *peer_resolve(const char *address, bool is_own, peer_resolver resolve,
                         struct peer_target *peer_out)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    struct real_address parts;
    *peer_out = (struct peer_target){0};
    if (real_address_parse(rp_view_text(address), &parts) != 0 || parts.host[0] == '\0') {
        return "expected an address such as 127.0.0.1:9100";
    }
    (void)snprintf(peer_out->host, sizeof peer_out->host, "%s", parts.host);
    const int status = resolve(parts.host, parts.port, &hints, &peer_out->addresses);
    if (status != 0) {
        peer_out->addresses = NULL;
        return gai_strerror(status);
    }
    const char *problem = check_addresses(peer_out->addresses, is_own);
    if (problem != NULL) {
        peer_target_clear(peer_out);
    }
    return problem;
}

void peer_target_clear(struct peer_target *peer)
{
    if (peer->addresses != NULL) {
        freeaddrinfo(peer->addresses);
    }
    free(peer->sessions.items);
    *peer = (struct peer_target){0};
}

/* ---- Connections ------------------------------------------------------------------------------- */

bool peer_connected_address(int connection, char address_out[PEER_ADDRESS_BYTES])
{
    struct sockaddr_storage address;
    socklen_t address_bytes = sizeof address;
    char host[64], port[8];
    if (getpeername(connection, (struct sockaddr *)&address, &address_bytes) != 0) {
        return false;
    }
    if (getnameinfo((struct sockaddr *)&address, address_bytes, host, sizeof host, port,
                    sizeof port, NI_NUMERICHOST | NI_NUMERICSERV) != 0) {
        errno = EAFNOSUPPORT;
        return false;
    }
    (void)snprintf(address_out, PEER_ADDRESS_BYTES,
                   address.ss_family == AF_INET6 ? "[%s]:%s" : "%s:%s", host, port);
    return true;
}

static enum peer_received receive_plain(int connection, rp_time_ns timeout_ns, uint8_t *buffer,
                                        size_t buffer_bytes, size_t *length_out)
{
    struct pollfd wait = {.fd = connection, .events = POLLIN};
    *length_out = 0;
    if (poll(&wait, 1, (int)(timeout_ns / RP_NS_PER_MS)) <= 0) {
        return PEER_SILENT;
    }
    ssize_t length = recv(connection, buffer, buffer_bytes, 0);
    if (length <= 0) {
        return PEER_ENDED; /* The peer resets the connection if it left our bytes unread. */
    }
    *length_out = (size_t)length;
    return PEER_RECEIVED;
}

/* Go's TLS server closes a plaintext connection without sending an alert, so only a real handshake detects TLS. */
bool peer_speaks_tls(struct peer_target *peer)
{
    enum { RECORD_ALERT = 21, RECORD_HANDSHAKE = 22 };
    uint8_t hello[4096], record_type = 0;
    size_t hello_bytes = real_tls_client_hello(sim_libc_alloc(), hello, sizeof hello), length = 0;
    int connection = hello_bytes == 0 ? -1 : sim_tcp_connect(peer->addresses, DIAL_TIMEOUT_S, NULL);
    if (connection < 0) {
        return false;
    }
    if (sim_tcp_send(connection, rp_view_make(hello, hello_bytes))) {
        (void)receive_plain(connection, DIAL_TIMEOUT_S * RP_NS_PER_S, &record_type, 1, &length);
    }
    (void)close(connection);
    return record_type == RECORD_ALERT || record_type == RECORD_HANDSHAKE;
}

static bool send_tls_output(struct real_tls *tls, int connection)
{
    uint8_t bytes[16384];
    bool is_sent = true;
    for (size_t length; is_sent && (length = real_tls_output_bytes(tls)) > 0;) {
        length = length < sizeof bytes ? length : sizeof bytes;
        real_tls_read_output(tls, bytes, length);
        is_sent = sim_tcp_send(connection, rp_view_make(bytes, length));
    }
    return is_sent;
}

static enum peer_received receive_tls_input(struct real_tls *tls, int connection,
                                            rp_time_ns until_ns)
{
    const rp_time_ns now_ns = uv_hrtime();
    uint8_t bytes[16384];
    size_t length = 0;
    enum peer_received received = receive_plain(
        connection, until_ns > now_ns ? until_ns - now_ns : 0, bytes, sizeof bytes, &length);
    sim_must_succeed(real_tls_feed_received(tls, rp_view_make(bytes, length)));
    return received;
}

/* Returns NULL, or why the handshake failed. */
static const char *shake_hands(struct real_tls *tls, int connection)
{
    const rp_time_ns until_ns = uv_hrtime() + DIAL_TIMEOUT_S * RP_NS_PER_S;
    for (bool is_done = false;;) {
        if (real_tls_handshake(tls, &is_done) != 0) {
            return real_tls_failure_reason(tls);
        }
        (void)send_tls_output(tls, connection);
        if (is_done) {
            return NULL;
        }
        if (receive_tls_input(tls, connection, until_ns) != PEER_RECEIVED) {
            return "the handshake did not finish";
        }
    }
}

/* ---- The port ---------------------------------------------------------------------------------- */

/* Returns NULL for a connection without TLS. */
static struct real_tls *session_of(const struct peer_target *peer, int connection)
{
    return peer->tls == NULL ? NULL : peer->sessions.items[connection];
}

static void hang_up(void *state, int connection)
{
    struct real_tls *tls = session_of(state, connection);
    if (tls != NULL) {
        real_tls_shutdown(tls);
        (void)send_tls_output(tls, connection);
        real_tls_free(tls);
    }
    (void)close(connection);
}

static void prepare_reset(void *state, int connection)
{
    const struct linger at_once = {.l_onoff = 1, .l_linger = 0};
    (void)state;
    (void)setsockopt(connection, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
}

static int begin_session(struct peer_target *peer, int connection)
{
    if (connection < 0 || peer->tls == NULL) {
        return connection;
    }
    while (peer->sessions.count <= (size_t)connection) {
        *SIM_APPEND(peer->sessions) = NULL;
    }
    sim_must_succeed(real_tls_new(peer->tls, peer->host, &peer->sessions.items[connection]));
    const char *failure = shake_hands(session_of(peer, connection), connection);
    if (failure == NULL) {
        return connection;
    }
    (void)snprintf(peer->tls_failure, sizeof peer->tls_failure, "%s", failure);
    hang_up(peer, connection);
    errno = EPROTO;
    return -1;
}

static int dial(void *state)
{
    struct peer_target *peer = state;
    return begin_session(peer, sim_tcp_connect(peer->addresses, DIAL_TIMEOUT_S, NULL));
}

static int dial_narrow(void *state)
{
    struct peer_target *peer = state;
    return begin_session(peer, sim_tcp_connect_narrow(peer->addresses, DIAL_TIMEOUT_S));
}

static bool send_all(void *state, int connection, struct rp_view bytes)
{
    struct real_tls *tls = session_of(state, connection);
    return tls == NULL ? sim_tcp_send(connection, bytes)
                       : real_tls_write(tls, bytes) == 0 && send_tls_output(tls, connection);
}

static enum peer_received receive(void *state, int connection, rp_time_ns timeout_ns,
                                  uint8_t *buffer, size_t buffer_bytes, size_t *length_out)
{
    struct peer_target *peer = state;
    struct real_tls *tls = session_of(peer, connection);
    if (tls == NULL) {
        return receive_plain(connection, timeout_ns, buffer, buffer_bytes, length_out);
    }
    const rp_time_ns until_ns = uv_hrtime() + timeout_ns;
    enum peer_received received = PEER_RECEIVED;
    while (received == PEER_RECEIVED) {
        int error = real_tls_read(tls, buffer, buffer_bytes, length_out);
        if (error == RP_ERR_RESET) {
            (void)snprintf(peer->tls_failure, sizeof peer->tls_failure, "%s",
                           real_tls_failure_reason(tls));
        }
        if (error != 0 || *length_out > 0) {
            return error != 0 ? PEER_ENDED : PEER_RECEIVED;
        }
        received = receive_tls_input(tls, connection, until_ns);
    }
    return received;
}

/* ---- Time -------------------------------------------------------------------------------------- */

static rp_time_ns now_ns(void *state)
{
    (void)state;
    return uv_hrtime();
}

static int64_t wall_unix_s(void *state)
{
    (void)state;
    return (int64_t)time(NULL);
}

static void pause_for(void *state, rp_time_ns span_ns)
{
    (void)state;
    const struct timespec span = {.tv_sec = (time_t)(span_ns / RP_NS_PER_S),
                                  .tv_nsec = (long)(span_ns % RP_NS_PER_S)};
    (void)nanosleep(&span, NULL);
}

struct peer_port peer_target_port(struct peer_target *peer)
{
    return (struct peer_port){
        .state = peer,
        .dial = dial,
        .hang_up = hang_up,
        .send = send_all,
        .receive = receive,
        .pause = pause_for,
        .now_ns = now_ns,
        .wall_unix_s = wall_unix_s,
        .random = real_random_port(),
        .dial_narrow = dial_narrow,
        .prepare_reset = prepare_reset,
    };
}
