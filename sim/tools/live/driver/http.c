#include "sim/tools/live/driver/http_internal.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

#include "protocol/uv/ports/address.h"
#include "sim/base/memory.h"

#define RESPONSE_BYTES_MAX (UINT32_C(64) << 20)

/* Sends and receives as much as possible. Returns true if the exchange is over. */
static bool transfer(struct http_exchange *exchange)
{
    char piece[16384];
    struct rp_view *unsent = &exchange->unsent;
    ssize_t length = unsent->length_bytes == 0 ? 0
                                               : send(exchange->socket, unsent->bytes,
                                                      unsent->length_bytes, MSG_NOSIGNAL);
    /* A server may answer and close before it has read the request, so a failed send does not end the exchange. */
    int error = length < 0 && errno != EAGAIN ? errno : 0;
    if (length > 0) {
        *unsent = rp_view_make(unsent->bytes + length, unsent->length_bytes - (size_t)length);
    }
    while ((length = recv(exchange->socket, piece, sizeof piece, 0)) > 0) {
        sim_builder_append(&exchange->response, rp_view_make(piece, (size_t)length));
        if (exchange->response.length_bytes > RESPONSE_BYTES_MAX) {
            exchange->error = "the response is larger than 64 MiB";
            return true;
        }
    }
    error = error == 0 && length < 0 ? errno : error;
    if (error != 0 && error != EAGAIN && exchange->response.length_bytes == 0) {
        exchange->error = uv_strerror(uv_translate_sys_error(error));
    }
    return error != EAGAIN;
}

static void on_ready(uv_poll_t *poll, int status, int events)
{
    struct http_exchange *exchange = poll->data;
    (void)status;
    if (transfer(exchange)) {
        (void)uv_poll_stop(poll);
        exchange->done(exchange->context);
    } else if ((events & UV_WRITABLE) != 0 && exchange->unsent.length_bytes == 0) {
        (void)uv_poll_start(poll, UV_READABLE, on_ready);
    }
}

struct http_exchange *http_begin(uv_loop_t *loop, const char *address, struct rp_view request,
                                 void (*done)(void *context), void *context)
{
    /* Closing with a reset leaves no socket in TIME_WAIT, of which polling would create thousands. */
    static const struct linger RESET = {.l_onoff = 1};
    struct real_address server;
    struct sockaddr_in target;
    RP_ASSERT(real_address_parse(rp_view_text(address), &server) == 0 && server.is_numeric);
    memcpy(&target, &server.socket, sizeof target);
    RP_ASSERT(target.sin_family == AF_INET && ntohl(target.sin_addr.s_addr) >> 24 == 127);

    struct http_exchange *exchange = sim_calloc(1, sizeof *exchange);
    *exchange = (struct http_exchange){.unsent = request, .done = done, .context = context};
    exchange->socket = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (exchange->socket < 0 ||
        setsockopt(exchange->socket, SOL_SOCKET, SO_LINGER, &RESET, sizeof RESET) != 0 ||
        (connect(exchange->socket, (const struct sockaddr *)&target, sizeof target) != 0 &&
         errno != EINPROGRESS) ||
        uv_poll_init(loop, &exchange->poll, exchange->socket) != 0) {
        exchange->error = uv_strerror(uv_translate_sys_error(errno));
        return exchange;
    }
    exchange->poll.data = exchange;
    (void)uv_poll_start(&exchange->poll, UV_READABLE | UV_WRITABLE, on_ready);
    return exchange;
}

void http_wait(struct http_exchange *exchange, rp_time_ns deadline_ns)
{
    while (exchange->error == NULL && !transfer(exchange)) {
        const rp_time_ns now_ns = uv_hrtime();
        struct pollfd event = {exchange->socket,
                               exchange->unsent.length_bytes > 0 ? POLLIN | POLLOUT : POLLIN, 0};
        if (now_ns >= deadline_ns) {
            exchange->error = "timed out";
        } else {
            (void)poll(&event, 1, (int)((deadline_ns - now_ns) / RP_NS_PER_MS) + 1);
        }
    }
}

static void on_closed(uv_handle_t *handle)
{
    free(handle->data);
}

void http_free(struct http_exchange *exchange)
{
    if (exchange == NULL) {
        return;
    }
    const int socket = exchange->socket;
    sim_builder_clear(&exchange->response);
    if (exchange->poll.data != NULL) {
        uv_close((uv_handle_t *)&exchange->poll, on_closed);
    } else {
        free(exchange);
    }
    (void)close(socket);
}
