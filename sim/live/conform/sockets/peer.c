#include "sim/live/conform/sockets/peer.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#include "protocol/uv/ports/address.h"
#include "protocol/uv/ports/random.h"
#include "protocol/uv/ports/tls.h"

#define DIAL_PATIENCE_S 5

/* ---- Where it is ------------------------------------------------------------------------------- */

static bool is_loopback(const struct sockaddr *address)
{
    if (address->sa_family == AF_INET) {
        struct sockaddr_in ipv4;
        memcpy(&ipv4, address, sizeof ipv4);
        return ntohl(ipv4.sin_addr.s_addr) >> 24 == 127;
    }
    struct sockaddr_in6 ipv6;
    if (address->sa_family != AF_INET6) {
        return false;
    }
    memcpy(&ipv6, address, sizeof ipv6);
    return IN6_IS_ADDR_LOOPBACK(&ipv6.sin6_addr) ||
           (IN6_IS_ADDR_V4MAPPED(&ipv6.sin6_addr) && ipv6.sin6_addr.s6_addr[12] == 127);
}

/* "0.0.0.0" and "::" are where one listens, and nobody can dial them. */
static bool is_any(const struct sockaddr *address)
{
    static const uint8_t NOTHING[16] = {0};
    struct sockaddr_in ipv4;
    struct sockaddr_in6 ipv6;
    if (address->sa_family == AF_INET) {
        memcpy(&ipv4, address, sizeof ipv4);
        return ipv4.sin_addr.s_addr == 0;
    }
    if (address->sa_family != AF_INET6) {
        return false;
    }
    memcpy(&ipv6, address, sizeof ipv6);
    return memcmp(&ipv6.sin6_addr, NOTHING, sizeof NOTHING) == 0;
}

static bool is_all_loopback(const struct addrinfo *list)
{
    for (; list != NULL; list = list->ai_next) {
        if (!is_loopback(list->ai_addr)) {
            return false;
        }
    }
    return true;
}

enum cli_found cli_peer_find(const char *address, bool is_own, cli_resolve resolve,
                             struct cli_peer *peer_out, char note_out[CONFORM_NOTE_BYTES])
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    struct real_address parts;
    *peer_out = (struct cli_peer){NULL};
    if (real_address_parse(rp_view_text(address), &parts) != 0 || parts.host[0] == '\0') {
        (void)snprintf(note_out, CONFORM_NOTE_BYTES, "is no address as in 127.0.0.1:9100");
        return CLI_PEER_UNKNOWN;
    }
    int status = resolve(parts.host, parts.port, &hints, &peer_out->addresses);
    if (status != 0) {
        peer_out->addresses = NULL;
        (void)snprintf(note_out, CONFORM_NOTE_BYTES, "%s", gai_strerror(status));
        return CLI_PEER_UNKNOWN;
    }
    if (is_any(peer_out->addresses->ai_addr)) {
        cli_peer_clear(peer_out);
        (void)snprintf(note_out, CONFORM_NOTE_BYTES, "is no address that others can dial");
        return CLI_PEER_UNKNOWN;
    }
    if (!is_own && !is_all_loopback(peer_out->addresses)) {
        cli_peer_clear(peer_out);
        (void)snprintf(
            note_out, CONFORM_NOTE_BYTES,
            "is not on this machine's loopback; the suite says wrong things on purpose, so "
            "say --i-own-this-peer if it is yours");
        return CLI_PEER_FOREIGN;
    }
    return CLI_PEER_FOUND;
}

void cli_peer_clear(struct cli_peer *peer)
{
    if (peer->addresses != NULL) {
        freeaddrinfo(peer->addresses);
        peer->addresses = NULL;
    }
}

/* ---- Connections ------------------------------------------------------------------------------- */

static int connect_to(const struct addrinfo *address)
{
    const struct timeval patience = {.tv_sec = DIAL_PATIENCE_S};
    const int is_at_once = 1;
    int connection = socket(address->ai_family, address->ai_socktype, address->ai_protocol);
    if (connection < 0) {
        return -1;
    }
    (void)setsockopt(connection, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
    (void)setsockopt(connection, IPPROTO_TCP, TCP_NODELAY, &is_at_once, sizeof is_at_once);
    if (connect(connection, address->ai_addr, address->ai_addrlen) != 0) {
        int reason = errno;
        (void)close(connection);
        errno = reason == EINPROGRESS ? ETIMEDOUT : reason;
        return -1;
    }
    return connection;
}

static int dial(void *state)
{
    const struct cli_peer *peer = state;
    int connection = -1;
    for (const struct addrinfo *at = peer->addresses; at != NULL && connection < 0;
         at = at->ai_next) {
        connection = connect_to(at);
    }
    return connection;
}

bool cli_peer_reached(int connection, char address_out[CLI_PEER_ADDRESS_BYTES])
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
    (void)snprintf(address_out, CLI_PEER_ADDRESS_BYTES,
                   address.ss_family == AF_INET6 ? "[%s]:%s" : "%s:%s", host, port);
    return true;
}

static void hang_up(void *state, int connection)
{
    (void)state;
    if (connection >= 0) {
        (void)close(connection);
    }
}

static bool send_all(void *state, int connection, struct rp_view bytes)
{
    (void)state;
    while (bytes.length_bytes > 0) {
        ssize_t sent = send(connection, bytes.bytes, bytes.length_bytes, MSG_NOSIGNAL);
        if (sent <= 0) {
            return false;
        }
        bytes = rp_view_make(bytes.bytes + sent, bytes.length_bytes - (size_t)sent);
    }
    return true;
}

static enum conform_received receive(void *state, int connection, rp_time_ns patience_ns,
                                     uint8_t *room, size_t room_bytes, size_t *length_out)
{
    (void)state;
    struct pollfd wait = {.fd = connection, .events = POLLIN};
    *length_out = 0;
    if (poll(&wait, 1, (int)(patience_ns / RP_NS_PER_MS)) <= 0) {
        return CONFORM_SILENT;
    }
    ssize_t length = recv(connection, room, room_bytes, 0);
    if (length <= 0) {
        return CONFORM_ENDED; /* a reset is an end, too: the peer left bytes of ours unread */
    }
    *length_out = (size_t)length;
    return CONFORM_RECEIVED;
}

/* Go's TLS server closes the connection on plain bytes without an alert, so only a real handshake reveals it. */
bool cli_peer_speaks_tls(struct cli_peer *peer, const struct rp_alloc *alloc)
{
    enum { RECORD_ALERT = 21, RECORD_HANDSHAKE = 22 };
    uint8_t hello[4096], record_type = 0;
    size_t hello_bytes = real_tls_client_hello(alloc, hello, sizeof hello), length = 0;
    int connection = hello_bytes == 0 ? -1 : dial(peer);
    if (connection >= 0 && send_all(peer, connection, rp_view_make(hello, hello_bytes))) {
        (void)receive(peer, connection, DIAL_PATIENCE_S * RP_NS_PER_S, &record_type, 1, &length);
    }
    hang_up(peer, connection);
    return record_type == RECORD_ALERT || record_type == RECORD_HANDSHAKE;
}

/* ---- Time -------------------------------------------------------------------------------------- */

static rp_time_ns now_ns(void *state)
{
    (void)state;
    struct timespec now;
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (rp_time_ns)now.tv_sec * RP_NS_PER_S + (rp_time_ns)now.tv_nsec;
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

struct conform_port cli_peer_port(struct cli_peer *peer)
{
    return (struct conform_port){
        .state = peer,
        .dial = dial,
        .hang_up = hang_up,
        .send = send_all,
        .receive = receive,
        .pause = pause_for,
        .now_ns = now_ns,
        .wall_unix_s = wall_unix_s,
        .random = real_random_port(),
    };
}
