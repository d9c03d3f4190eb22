/* Measures loopback between two processes, through the network port of a real node. A forked server responds to
 * each request with as many bytes as the request asks for. */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "protocol/base/error.h"
#include "protocol/uv/ports/net.h"
#include "sim/base/memory.h"
#include "sim/live/calibrate/measure.h"

/* A request has the size of a real file request, and starts with the length of the response. */
#define REQUEST_BYTES  256u
#define PIECE_BYTES    65536u
#define RATE_BYTES     (UINT64_C(64) << 20)
#define EXCHANGE_COUNT 200u
#define ROUND_NS       UINT64_C(100000000)
#define TIMEOUT_MS     5000u

/* The client's or the server's end of the connection. */
struct loopback_endpoint {
    uv_loop_t loop;
    struct real_net *net;
    struct rp_net_port port;
    struct rp_block *block; /* owned; a buffer of PIECE_BYTES bytes */
    rp_conn conn;           /* the current connection, or 0 */
    /* The client uses these members. */
    bool is_connected;
    uint64_t received_bytes;
    int error; /* not zero once the connection is lost */
    /* The server uses these members. */
    uint8_t request[REQUEST_BYTES];
    size_t request_bytes;
    uint64_t unsent_bytes;
};

struct calibrate_loopback {
    struct loopback_endpoint end;
    uv_timer_t timeout;
    bool is_timed_out;
    pid_t server;
    char address[32];
};

/* ---- Both ends ------------------------------------------------------------------------------- */

static bool open_endpoint(struct loopback_endpoint *end, const char *address,
                          const struct rp_net_events *events)
{
    uint8_t *bytes = NULL;
    const struct real_net_spec spec = {.listen_address = rp_view_text(address)};
    if (uv_loop_init(&end->loop) != 0 ||
        rp_block_new(sim_libc_alloc(), PIECE_BYTES, &end->block, &bytes) != 0 ||
        real_net_new(sim_libc_alloc(), &end->loop, &spec, &end->net) != 0) {
        return false;
    }
    memset(bytes, 0, PIECE_BYTES);
    real_net_set_event_handlers(end->net, events);
    end->port = real_net_port(end->net);
    return end->port.listen(end->port.state) == 0;
}

/* ---- Server ---------------------------------------------------------------------------------- */

static void send_pending_response(struct loopback_endpoint *end)
{
    while (end->unsent_bytes > 0) {
        size_t offered = end->unsent_bytes < PIECE_BYTES ? (size_t)end->unsent_bytes : PIECE_BYTES;
        struct rp_chunk chunk = rp_chunk_slice(rp_chunk_of(end->block), 0, offered);
        size_t taken = end->port.send(end->port.state, end->conn, chunk);
        end->unsent_bytes -= taken;
        if (taken < offered) {
            return; /* on_writable sends the rest. */
        }
    }
}

static void on_accepted(void *context, rp_conn conn)
{
    struct loopback_endpoint *end = context;
    end->conn = conn;
    end->request_bytes = 0;
    end->unsent_bytes = 0;
}

static void on_request(void *context, rp_conn conn, struct rp_chunk chunk)
{
    struct loopback_endpoint *end = context;
    size_t room = REQUEST_BYTES - end->request_bytes;
    size_t taken = chunk.length_bytes < room ? chunk.length_bytes : room;
    if (conn != end->conn) {
        return;
    }
    memcpy(end->request + end->request_bytes, rp_chunk_view(chunk).bytes, taken);
    end->request_bytes += taken;
    if (end->request_bytes == REQUEST_BYTES) {
        end->request_bytes = 0;
        memcpy(&end->unsent_bytes, end->request, sizeof end->unsent_bytes);
        send_pending_response(end);
    }
}

static void on_writable(void *context, rp_conn conn)
{
    struct loopback_endpoint *end = context;
    if (conn == end->conn) {
        send_pending_response(end);
    }
}

static void on_client_disconnected(void *context, rp_conn conn, int error)
{
    struct loopback_endpoint *end = context;
    if (error == 0) {
        end->port.close(end->port.state, conn);
    }
}

/* Writes the port to the pipe, and serves until the process is killed. */
static void run_loopback_server(int pipe_fd)
{
    struct loopback_endpoint end = {.conn = 0};
    const struct rp_net_events events = {&end,       on_accepted, NULL,
                                         on_request, on_writable, on_client_disconnected};
    unsigned port = open_endpoint(&end, "127.0.0.1:0", &events) ? real_net_listen_port(end.net) : 0;
    ssize_t written = write(pipe_fd, &port, sizeof port);
    (void)close(pipe_fd);
    if (written == (ssize_t)sizeof port && port != 0) {
        (void)uv_run(&end.loop, UV_RUN_DEFAULT);
    }
}

/* ---- Client ---------------------------------------------------------------------------------- */

static void on_connected(void *context, rp_conn conn, int error)
{
    struct loopback_endpoint *end = context;
    (void)conn;
    end->is_connected = error == 0;
    end->error = error;
}

static void on_response(void *context, rp_conn conn, struct rp_chunk chunk)
{
    struct loopback_endpoint *end = context;
    (void)conn;
    end->received_bytes += chunk.length_bytes;
}

static void ignore_event(void *context, rp_conn conn)
{
    (void)context;
    (void)conn;
}

static void on_server_disconnected(void *context, rp_conn conn, int error)
{
    struct loopback_endpoint *end = context;
    (void)conn;
    end->error = error != 0 ? error : RP_ERR_RESET;
}

static void on_timeout(uv_timer_t *timeout)
{
    struct calibrate_loopback *loopback = timeout->data;
    loopback->is_timed_out = true;
}

static bool is_healthy(const struct calibrate_loopback *loopback)
{
    return loopback->end.error == 0 && !loopback->is_timed_out;
}

/* Connects, requests this many bytes and waits for them. Returns the seconds that it took once it was connected. */
static double fetch_bytes(struct calibrate_loopback *loopback, uint64_t response_bytes)
{
    struct loopback_endpoint *end = &loopback->end;
    end->is_connected = false;
    end->received_bytes = 0;
    end->error = end->port.dial(end->port.state, rp_view_text(loopback->address), &end->conn);
    while (is_healthy(loopback) && !end->is_connected) {
        (void)uv_run(&end->loop, UV_RUN_ONCE);
    }
    const uint64_t connected_ns = uv_hrtime();
    if (is_healthy(loopback)) {
        struct rp_block *block = NULL;
        const uint64_t request[REQUEST_BYTES / sizeof(uint64_t)] = {response_bytes};
        sim_must_succeed(
            rp_block_copy(sim_libc_alloc(), rp_view_make(request, sizeof request), &block));
        (void)end->port.send(end->port.state, end->conn, rp_chunk_of(block));
        rp_block_release(block);
    }
    while (is_healthy(loopback) && end->received_bytes < response_bytes) {
        (void)uv_run(&end->loop, UV_RUN_ONCE);
    }
    return calibrate_seconds_since(connected_ns);
}

bool calibrate_measure_loopback(struct calibrate_loopback *loopback, struct calibrate_samples *all,
                                struct sim_builder *error_out)
{
    const struct loopback_endpoint *end = &loopback->end;
    const uint64_t round_ns = uv_hrtime();
    (void)uv_timer_start(&loopback->timeout, on_timeout, TIMEOUT_MS, 0);
    for (unsigned i = 0;
         is_healthy(loopback) && i < EXCHANGE_COUNT && uv_hrtime() - round_ns < ROUND_NS; i += 1) {
        /* A new connection, a request and a response take four one-way trips. */
        const uint64_t began_ns = uv_hrtime();
        (void)fetch_bytes(loopback, REQUEST_BYTES);
        calibrate_add_sample(&all[CALIBRATE_NET_LATENCY], calibrate_seconds_since(began_ns) / 4);
        end->port.close(end->port.state, end->conn);
    }
    if (is_healthy(loopback)) {
        calibrate_add_sample(&all[CALIBRATE_NET_RATE],
                             (double)RATE_BYTES / fetch_bytes(loopback, RATE_BYTES));
        end->port.close(end->port.state, end->conn);
    }
    (void)uv_timer_stop(&loopback->timeout);
    return is_healthy(loopback) ||
           sim_fail(error_out, "loopback (%s): %s", loopback->address,
                    loopback->is_timed_out ? "no answer" : rp_strerror(loopback->end.error));
}

/* ---- Opening and closing --------------------------------------------------------------------- */

/* Returns the port of the server, or 0 if it did not start. */
static unsigned start_server(struct calibrate_loopback *loopback)
{
    int fds[2];
    unsigned port = 0;
    pid_t parent = getpid();
    if (pipe(fds) != 0) {
        return 0;
    }
    loopback->server = fork();
    if (loopback->server == 0) {
        (void)close(fds[0]);
        (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (getppid() == parent) {
            run_loopback_server(fds[1]);
        }
        _exit(EXIT_FAILURE);
    }
    (void)close(fds[1]);
    if (loopback->server < 0 || read(fds[0], &port, sizeof port) != (ssize_t)sizeof port) {
        port = 0;
    }
    (void)close(fds[0]);
    return port;
}

struct calibrate_loopback *calibrate_loopback_open(struct sim_builder *error_out)
{
    struct calibrate_loopback *loopback = sim_calloc(1, sizeof *loopback);
    const struct rp_net_events events = {&loopback->end, NULL,         on_connected,
                                         on_response,    ignore_event, on_server_disconnected};
    const unsigned port = start_server(loopback);
    if (port == 0 || !open_endpoint(&loopback->end, "", &events) ||
        uv_timer_init(&loopback->end.loop, &loopback->timeout) != 0) {
        sim_fail(error_out, "loopback: cannot listen on 127.0.0.1: %s", strerror(errno));
        calibrate_loopback_close(loopback);
        return NULL;
    }
    (void)snprintf(loopback->address, sizeof loopback->address, "127.0.0.1:%u", port);
    loopback->timeout.data = loopback;
    return loopback;
}

void calibrate_loopback_close(struct calibrate_loopback *loopback)
{
    if (loopback->server > 0) {
        (void)kill(loopback->server, SIGKILL);
        (void)waitpid(loopback->server, NULL, 0);
    }
    if (loopback->end.net != NULL) {
        real_net_close(loopback->end.net);
    }
    if (loopback->timeout.data != NULL) {
        uv_close((uv_handle_t *)&loopback->timeout, NULL);
        (void)uv_run(&loopback->end.loop, UV_RUN_DEFAULT);
        (void)uv_loop_close(&loopback->end.loop);
    }
    rp_block_release(loopback->end.block);
    free(loopback);
}
