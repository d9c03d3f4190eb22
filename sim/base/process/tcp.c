#include "sim/base/process/tcp.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

static int connect_to(const struct addrinfo *addresses, unsigned timeout_s, bool is_narrow,
                      bool *is_refused_out)
{
    const struct timeval timeout = {.tv_sec = (time_t)timeout_s};
    const int enabled = 1, segment_bytes = 536, window_bytes = 4096;
    for (const struct addrinfo *at = addresses; at != NULL; at = at->ai_next) {
        int connection = socket(at->ai_family, at->ai_socktype, at->ai_protocol);
        if (connection < 0) {
            continue;
        }
        (void)setsockopt(connection, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
        (void)setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
        (void)setsockopt(connection, IPPROTO_TCP, TCP_NODELAY, &enabled, sizeof enabled);
        if (is_narrow) {
            (void)setsockopt(connection, IPPROTO_TCP, TCP_MAXSEG, &segment_bytes, sizeof(int));
            (void)setsockopt(connection, SOL_SOCKET, SO_RCVBUF, &window_bytes, sizeof(int));
        }
        if (connect(connection, at->ai_addr, at->ai_addrlen) == 0) {
            return connection;
        }
        int reason = errno;
        (void)close(connection);
        errno = reason == EINPROGRESS ? ETIMEDOUT : reason;
        if (is_refused_out != NULL && reason == ECONNREFUSED) {
            *is_refused_out = true;
        }
    }
    return -1;
}

int sim_tcp_connect(const struct addrinfo *addresses, unsigned timeout_s, bool *is_refused_out)
{
    return connect_to(addresses, timeout_s, false, is_refused_out);
}

int sim_tcp_connect_narrow(const struct addrinfo *addresses, unsigned timeout_s)
{
    return connect_to(addresses, timeout_s, true, NULL);
}

bool sim_tcp_send(int connection, struct rp_view bytes)
{
    while (bytes.length_bytes > 0) {
        ssize_t sent = send(connection, bytes.bytes, bytes.length_bytes, MSG_NOSIGNAL);
        if (sent <= 0) {
            return false;
        }
        bytes = rp_view_make(bytes.bytes + sent, bytes.length_bytes - (size_t)sent);
    }
    return true;
}
