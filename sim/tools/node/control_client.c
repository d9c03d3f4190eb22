#include "sim/tools/node/control_client.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "sim/base/builder.h"
#include "sim/base/memory.h"
#include "sim/base/process/tcp.h"

#define RESPONSE_BYTES_MAX (UINT32_C(64) << 20)
#define PIECE_BYTES        262144u
#define DIALS_PER_S        10u

static bool set_failure_reason(char reason_out[LIVE_REASON_BYTES], const char *node,
                               const char *why)
{
    (void)snprintf(reason_out, LIVE_REASON_BYTES, "%.120s: %.100s", node, why);
    return false;
}

/* ---- Connecting -------------------------------------------------------------------------------- */

/* Splits an address such as "[::1]:9300", "reader-1:9300" or ":9300". */
static bool split_host_port(const char *node, char host_out[256], char port_out[16])
{
    const char *colon = strrchr(node, ':');
    if (colon == NULL || colon[1] == '\0' || colon - node > 255 || strlen(colon + 1) > 15) {
        return false;
    }
    bool has_brackets = node[0] == '[' && colon > node + 1 && colon[-1] == ']';
    size_t length = (size_t)(colon - node) - (has_brackets ? 2 : 0);
    memcpy(host_out, node + (has_brackets ? 1 : 0), length);
    host_out[length] = '\0';
    memcpy(port_out, colon + 1, strlen(colon + 1) + 1);
    return true;
}

bool live_control_is_address(const char *node)
{
    char host[256], port[16];
    return split_host_port(node, host, port);
}

static int connect_to_node(const struct live_request *request, char reason_out[LIVE_REASON_BYTES])
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    struct addrinfo *list = NULL;
    char host[256], port[16];
    int fd = -1;
    if (!split_host_port(request->node, host, port)) {
        (void)set_failure_reason(reason_out, request->node,
                                 "is not an address such as " LIVE_CONTROL_ADDRESS);
        return -1;
    }
    int status = getaddrinfo(host[0] == '\0' ? NULL : host, port, &hints, &list);
    if (status != 0) {
        (void)set_failure_reason(reason_out, request->node, gai_strerror(status));
        return -1;
    }
    for (unsigned count = 0;; count += 1) {
        bool is_refused = false;
        fd = sim_tcp_connect(list, request->timeout_s, &is_refused);
        if (fd >= 0 || !is_refused || count == request->startup_s * DIALS_PER_S) {
            break;
        }
        (void)nanosleep(&(struct timespec){.tv_nsec = 1000000000 / DIALS_PER_S}, NULL);
    }
    if (fd < 0) {
        (void)set_failure_reason(reason_out, request->node, strerror(errno));
    }
    freeaddrinfo(list);
    return fd;
}

/* ---- Sending ----------------------------------------------------------------------------------- */

/* A failed send is not an error: a node that refuses the body responds early, and that response is still read. */
static bool send_body(int fd, const struct live_request *request,
                      char reason_out[LIVE_REASON_BYTES])
{
    static char piece[PIECE_BYTES];
    for (uint64_t at = 0; at < request->body_bytes;) {
        uint64_t left = request->body_bytes - at;
        ssize_t length = pread(request->body_fd, piece,
                               left < sizeof piece ? (size_t)left : sizeof piece, (off_t)at);
        if (length <= 0) {
            return set_failure_reason(reason_out, "the file",
                                      length == 0 ? "was truncated while it was read"
                                                  : strerror(errno));
        }
        if (!sim_tcp_send(fd, rp_view_make(piece, (size_t)length))) {
            return true;
        }
        at += (uint64_t)length;
    }
    return true;
}

static bool send_http_headers(int fd, const struct live_request *request,
                              char reason_out[LIVE_REASON_BYTES])
{
    struct sim_builder head = {0};
    sim_builder_format(&head, "%s %s HTTP/1.1\r\nHost: %s\r\nContent-Length: %" PRIu64 "\r\n",
                       request->method, request->target, request->node, request->body_bytes);
    if (request->authorization != NULL) {
        sim_builder_format(&head, "Authorization: %s\r\n", request->authorization);
    }
    sim_builder_text(&head, request->skips_barrier ? "Replisim-Barrier: skip\r\n" : "");
    sim_builder_text(&head, request->body_bytes > 0 ? "Expect: 100-continue\r\n\r\n" : "\r\n");
    const bool is_sent = sim_tcp_send(fd, sim_builder_view(&head)) ||
                         set_failure_reason(reason_out, request->node, strerror(errno));
    sim_builder_clear(&head);
    return is_sent;
}

/* ---- Receiving --------------------------------------------------------------------------------- */

/* Appends more of the response. Returns false at its end, after an error, or at the size limit. */
static bool receive_response_chunk(int fd, struct sim_builder *text)
{
    char piece[16384];
    ssize_t length = text->length_bytes < RESPONSE_BYTES_MAX ? recv(fd, piece, sizeof piece, 0) : 0;
    sim_builder_append(text, rp_view_make(piece, length > 0 ? (size_t)length : 0));
    return length > 0;
}

/* Waits for "100 Continue" and removes it from `text`. Returns false if the final response has already begun, with or
 * without a "100 Continue" before it, because the node then does not read the body. */
static bool await_100_continue(int fd, struct sim_builder *text)
{
    static const char CONTINUE[] = "HTTP/1.1 100 ";
    while (text->length_bytes < sizeof CONTINUE - 1 || strstr(text->bytes, "\r\n\r\n") == NULL) {
        if (!receive_response_chunk(fd, text)) {
            return false;
        }
    }
    if (strncmp(text->bytes, CONTINUE, sizeof CONTINUE - 1) != 0) {
        return false;
    }
    const char *rest = strstr(text->bytes, "\r\n\r\n") + 4;
    size_t rest_bytes = text->length_bytes - (size_t)(rest - text->bytes);
    memmove(text->bytes, rest, rest_bytes);
    sim_builder_truncate(text, rest_bytes);
    return rest_bytes == 0;
}

/* Receives the whole response, and checks that it has a head. */
static bool read_response(int fd, const char *node, struct sim_builder *text,
                          char reason_out[LIVE_REASON_BYTES])
{
    errno = 0;
    while (receive_response_chunk(fd, text)) {
    }
    return (strncmp(text->bytes, "HTTP/1.1 ", 9) == 0 && strstr(text->bytes, "\r\n\r\n") != NULL) ||
           set_failure_reason(reason_out, node,
                              errno == EAGAIN || errno == EWOULDBLOCK ? "the request timed out"
                              : errno != 0                            ? strerror(errno)
                              : text->length_bytes == 0
                                  ? "the connection was closed without a response"
                                  : "the response is not from a replisim node");
}

char *live_control_send_request(const struct live_request *request, unsigned *status_out,
                                char reason_out[LIVE_REASON_BYTES])
{
    struct sim_builder text = {0};
    char *body = NULL;
    int fd = connect_to_node(request, reason_out);
    if (fd < 0) {
        return NULL;
    }
    if (send_http_headers(fd, request, reason_out) &&
        (request->body_bytes == 0 || !await_100_continue(fd, &text) ||
         send_body(fd, request, reason_out)) &&
        read_response(fd, request->node, &text, reason_out)) {
        *status_out = (unsigned)strtoul(text.bytes + 9, NULL, 10);
        body = sim_copy_text(strstr(text.bytes, "\r\n\r\n") + 4);
    }
    (void)close(fd);
    sim_builder_clear(&text);
    return body;
}
