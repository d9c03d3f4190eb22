#include "sim/live/node/control_client.h"

#include <errno.h>
#include <inttypes.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define RESPONSE_BYTES_MAX (UINT32_C(64) << 20)
#define PIECE_BYTES        262144u
#define DIALS_PER_S        10u

static bool fail(char note[256], const char *node, const char *why)
{
    (void)snprintf(note, 256, "%.120s: %.100s", node, why);
    return false;
}

/* ---- Connecting -------------------------------------------------------------------------------- */

/* "[::1]:9300", "reader-1:9300", ":9300". */
static bool split(const char *node, char host_out[256], char port_out[16])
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

bool cli_control_is_address(const char *node)
{
    char host[256], port[16];
    return split(node, host, port);
}

static int connect_to(const struct addrinfo *address, unsigned patience_s)
{
    const struct timeval patience = {.tv_sec = (time_t)patience_s};
    int fd = socket(address->ai_family, address->ai_socktype, address->ai_protocol);
    if (fd < 0) {
        return -1;
    }
    (void)setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
    (void)setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    if (connect(fd, address->ai_addr, address->ai_addrlen) != 0) {
        int reason = errno;
        (void)close(fd);
        errno = reason == EINPROGRESS ? ETIMEDOUT : reason;
        return -1;
    }
    return fd;
}

static int dial(const struct cli_request *request, char note[256])
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    struct addrinfo *list = NULL;
    char host[256], port[16];
    int fd = -1;
    if (!split(request->node, host, port)) {
        (void)fail(note, request->node, "is no address as in " LIVE_CONTROL_ADDRESS);
        return -1;
    }
    int status = getaddrinfo(host[0] == '\0' ? NULL : host, port, &hints, &list);
    if (status != 0) {
        (void)fail(note, request->node, gai_strerror(status));
        return -1;
    }
    for (unsigned count = 0;; count += 1) {
        bool is_refused = false;
        for (const struct addrinfo *at = list; at != NULL && fd < 0; at = at->ai_next) {
            fd = connect_to(at, request->patience_s);
            is_refused = is_refused || (fd < 0 && errno == ECONNREFUSED);
        }
        if (fd >= 0 || !is_refused || count == request->startup_s * DIALS_PER_S) {
            break;
        }
        (void)nanosleep(&(struct timespec){.tv_nsec = 1000000000 / DIALS_PER_S}, NULL);
    }
    if (fd < 0) {
        (void)fail(note, request->node, strerror(errno));
    }
    freeaddrinfo(list);
    return fd;
}

/* ---- Sending ----------------------------------------------------------------------------------- */

static bool send_all(int fd, const char *bytes, size_t length)
{
    while (length > 0) {
        ssize_t sent = send(fd, bytes, length, MSG_NOSIGNAL);
        if (sent <= 0) {
            return false;
        }
        bytes += sent;
        length -= (size_t)sent;
    }
    return true;
}

/* A node that refuses the body answers meanwhile, and takes no more: its answer is read all the same. */
static bool send_body(int fd, const struct cli_request *request, char note[256])
{
    static char piece[PIECE_BYTES];
    for (uint64_t at = 0; at < request->body_bytes;) {
        uint64_t left = request->body_bytes - at;
        ssize_t length = pread(request->body_fd, piece,
                               left < sizeof piece ? (size_t)left : sizeof piece, (off_t)at);
        if (length <= 0) {
            return fail(note, "the file", length == 0 ? "became shorter" : strerror(errno));
        }
        if (!send_all(fd, piece, (size_t)length)) {
            return true;
        }
        at += (uint64_t)length;
    }
    return true;
}

static bool send_head(int fd, const struct cli_request *request, char note[256])
{
    static char head[16384];
    int length =
        snprintf(head, sizeof head,
                 "%s %s HTTP/1.1\r\nHost: %s\r\nContent-Length: %" PRIu64 "\r\n%s%s%s%s%s\r\n",
                 request->method, request->target, request->node, request->body_bytes,
                 request->authorization == NULL ? "" : "Authorization: ",
                 request->authorization == NULL ? "" : request->authorization,
                 request->authorization == NULL ? "" : "\r\n",
                 request->skips_barrier ? "Replisim-Barrier: skip\r\n" : "",
                 request->body_bytes == 0 ? "" : "Expect: 100-continue\r\n");
    if (length >= (int)sizeof head) {
        return fail(note, request->node, "the request is too long");
    }
    return send_all(fd, head, (size_t)length) || fail(note, request->node, strerror(errno));
}

/* ---- Receiving --------------------------------------------------------------------------------- */

/* More of the answer; the text stays terminated. */
static bool receive(int fd, struct cli_response *response, size_t *used, size_t *room)
{
    if (*used + PIECE_BYTES + 1 > *room) {
        size_t more = 2 * *room + PIECE_BYTES + 1;
        char *text = more > RESPONSE_BYTES_MAX ? NULL : realloc(response->text, more);
        if (text == NULL) {
            return false;
        }
        response->text = text;
        *room = more;
    }
    ssize_t length = recv(fd, response->text + *used, PIECE_BYTES, 0);
    *used += length > 0 ? (size_t)length : 0;
    response->text[*used] = '\0';
    return length > 0;
}

/* The node takes the body once it said "100 Continue"; any other answer is the last one. That may also stand right behind
 * the first, and then the node takes no body. */
static bool is_awaited(int fd, struct cli_response *response, size_t *used, size_t *room)
{
    static const char GO_ON[] = "HTTP/1.1 100 ";
    while (*used < sizeof GO_ON - 1 || strstr(response->text, "\r\n\r\n") == NULL) {
        if (!receive(fd, response, used, room)) {
            return false;
        }
    }
    if (strncmp(response->text, GO_ON, sizeof GO_ON - 1) != 0) {
        return false;
    }
    const char *rest = strstr(response->text, "\r\n\r\n") + 4;
    *used -= (size_t)(rest - response->text);
    memmove(response->text, rest, *used + 1);
    return *used == 0;
}

static bool read_answer(int fd, const struct cli_request *request, struct cli_response *response,
                        char note[256])
{
    size_t used = 0, room = 0;
    if (request->body_bytes > 0 && is_awaited(fd, response, &used, &room) &&
        !send_body(fd, request, note)) {
        return false;
    }
    errno = 0;
    while (receive(fd, response, &used, &room)) {
    }
    int reason = errno;
    char *body = response->text == NULL ? NULL : strstr(response->text, "\r\n\r\n");
    if (body == NULL || strncmp(response->text, "HTTP/1.1 ", 9) != 0) {
        return fail(note, request->node,
                    reason == EAGAIN || reason == EWOULDBLOCK ? "no answer in time"
                    : reason != 0                             ? strerror(reason)
                    : used == 0 ? "the connection was closed without a response"
                                : "the response is not that of a replisim node");
    }
    response->status = (unsigned)strtoul(response->text + 9, NULL, 10);
    response->body = body + 4;
    return true;
}

void cli_response_clear(struct cli_response *response)
{
    free(response->text);
    *response = (struct cli_response){.text = NULL};
}

bool cli_control_ask(const struct cli_request *request, struct cli_response *response_out,
                     char note_out[256])
{
    *response_out = (struct cli_response){.text = NULL};
    int fd = dial(request, note_out);
    if (fd < 0) {
        return false;
    }
    bool is_answered =
        send_head(fd, request, note_out) && read_answer(fd, request, response_out, note_out);
    (void)close(fd);
    if (!is_answered) {
        cli_response_clear(response_out);
    }
    return is_answered;
}
