/* Measures loopback between two processes, through the network port of a real node. A forked server responds to
 * each request with as many bytes as the request asks for. */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "protocol/uv/ports/net.h"
#include "sim/base/memory.h"
#include "sim/tools/node/calibrate/measure.h"

/* A request has the size of a real file request. Its first byte is 1 if it asks for RATE_BYTES, and 0 if it asks for a
 * response of its own size. */
#define REQUEST_BYTES  256u
#define PIECE_BYTES    65536u
#define RATE_BYTES     (UINT64_C(64) << 20)
#define EXCHANGE_COUNT 200u
#define ROUND_NS       UINT64_C(100000000)
#define TIMEOUT_MS     5000u

/* The client's or the server's end. Each has one connection at a time. */
struct calibrate_loopback {
    uv_loop_t loop;
    uv_timer_t timeout;
    struct real_net *net;
    struct rp_net_port port;
    struct rp_block *block; /* owned; PIECE_BYTES zero bytes */
    rp_conn conn;
    bool is_large; /* The current request asks for RATE_BYTES. */
    uint64_t received_bytes, unsent_bytes;

    /* Only the client uses these members. */
    pid_t server; /* 0 in the server */
    char address[32];
    uint64_t connected_ns;
    const char *failure; /* NULL while the server answers */
};

static uint64_t response_bytes(const struct calibrate_loopback *end)
{
    return end->is_large ? RATE_BYTES : REQUEST_BYTES;
}

/* ---- Events ---------------------------------------------------------------------------------- */

static void send_response(void *context, rp_conn conn)
{
    struct calibrate_loopback *end = context;
    while (conn == end->conn && end->unsent_bytes > 0) {
        size_t offered = end->unsent_bytes < PIECE_BYTES ? (size_t)end->unsent_bytes : PIECE_BYTES;
        struct rp_chunk chunk = rp_chunk_slice(rp_chunk_of(end->block), 0, offered);
        size_t taken = end->port.send(end->port.state, conn, chunk);
        end->unsent_bytes -= taken;
        if (taken < offered) {
            return; /* The port calls this function again when it has room. */
        }
    }
}

static void on_accepted(void *context, rp_conn conn)
{
    struct calibrate_loopback *end = context;
    end->conn = conn;
    end->received_bytes = end->unsent_bytes = 0;
}

static void on_connected(void *context, rp_conn conn, int error)
{
    struct calibrate_loopback *end = context;
    const uint8_t request[REQUEST_BYTES] = {end->is_large};
    end->connected_ns = uv_hrtime();
    if (error != 0) {
        end->failure = rp_strerror(error);
        return;
    }
    (void)real_net_send_copy(sim_libc_alloc(), &end->port, conn,
                             rp_view_make(request, sizeof request));
}

static void on_received(void *context, rp_conn conn, struct rp_chunk chunk)
{
    struct calibrate_loopback *end = context;
    if (conn != end->conn) {
        return;
    }
    if (end->server == 0 && end->received_bytes == 0) {
        end->is_large = rp_chunk_view(chunk).bytes[0] != 0;
    }
    end->received_bytes += chunk.length_bytes;
    if (end->server == 0 && end->received_bytes == REQUEST_BYTES) {
        end->unsent_bytes = response_bytes(end);
        send_response(end, conn);
    }
}

static void on_ended(void *context, rp_conn conn, int error)
{
    struct calibrate_loopback *end = context;
    end->failure = rp_strerror(error != 0 ? error : RP_ERR_RESET);
    end->port.close(end->port.state, conn);
}

static void on_timeout(uv_timer_t *timeout)
{
    ((struct calibrate_loopback *)timeout->data)->failure = "no answer";
}

/* ---- Measuring ------------------------------------------------------------------------------- */

/* Connects, sends a request and waits for the response. Returns false on a failure. */
static bool exchange(struct calibrate_loopback *end, bool is_large)
{
    end->is_large = is_large;
    end->received_bytes = 0;
    const int error = end->port.dial(end->port.state, rp_view_text(end->address), &end->conn);
    end->failure = error == 0 ? NULL : rp_strerror(error);
    while (end->failure == NULL && end->received_bytes < response_bytes(end)) {
        (void)uv_run(&end->loop, UV_RUN_ONCE);
    }
    return end->failure == NULL;
}

bool calibrate_measure_loopback(struct calibrate_loopback *end, struct calibrate_samples *all,
                                struct sim_builder *error_out)
{
    const uint64_t round_ns = uv_hrtime();
    (void)uv_timer_start(&end->timeout, on_timeout, TIMEOUT_MS, 0);
    for (unsigned i = 0; i < EXCHANGE_COUNT && uv_hrtime() - round_ns < ROUND_NS; i += 1) {
        const uint64_t began_ns = uv_hrtime();
        if (!exchange(end, false)) {
            break;
        }
        /* A new connection, a request and a response take four one-way trips. */
        calibrate_add_sample(&all[CALIBRATE_NET_LATENCY], calibrate_seconds_since(began_ns) / 4);
        end->port.close(end->port.state, end->conn);
    }
    if (end->failure == NULL && exchange(end, true)) {
        calibrate_add_sample(&all[CALIBRATE_NET_RATE],
                             (double)RATE_BYTES / calibrate_seconds_since(end->connected_ns));
        end->port.close(end->port.state, end->conn);
    }
    (void)uv_timer_stop(&end->timeout);
    return end->failure == NULL ||
           sim_fail(error_out, "loopback (%s): %s", end->address, end->failure);
}

/* ---- Opening and closing --------------------------------------------------------------------- */

static bool open_end(struct calibrate_loopback *end, const char *address)
{
    uint8_t *bytes = NULL;
    const struct real_net_spec spec = {.listen_address = rp_view_text(address)};
    if (uv_loop_init(&end->loop) != 0) {
        return false;
    }
    (void)uv_timer_init(&end->loop, &end->timeout);
    end->timeout.data = end;
    sim_must_succeed(rp_block_new(sim_libc_alloc(), PIECE_BYTES, &end->block, &bytes));
    memset(bytes, 0, PIECE_BYTES);
    sim_must_succeed(real_net_new(sim_libc_alloc(), &end->loop, &spec, &end->net));
    real_net_set_event_handlers(end->net,
                                &(struct rp_net_events){end, on_accepted, on_connected, on_received,
                                                        send_response, on_ended});
    end->port = real_net_port(end->net);
    return end->port.listen(end->port.state) == 0;
}

/* Returns the port of the server, or 0 if it did not start. The server runs until it is killed. */
static unsigned start_server(struct calibrate_loopback *end)
{
    int fds[2];
    unsigned port = 0;
    const pid_t parent = getpid();
    if (pipe(fds) != 0) {
        return 0;
    }
    end->server = fork();
    if (end->server == 0) {
        (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (getppid() == parent && open_end(end, "127.0.0.1:0")) {
            port = real_net_listen_port(end->net);
        }
        if (port != 0 && write(fds[1], &port, sizeof port) == (ssize_t)sizeof port) {
            (void)uv_run(&end->loop, UV_RUN_DEFAULT);
        }
        _exit(EXIT_FAILURE);
    }
    (void)close(fds[1]);
    const bool has_port = read(fds[0], &port, sizeof port) == (ssize_t)sizeof port;
    (void)close(fds[0]);
    return has_port ? port : 0;
}

struct calibrate_loopback *calibrate_loopback_open(struct sim_builder *error_out)
{
    struct calibrate_loopback *end = sim_calloc(1, sizeof *end);
    const unsigned port = start_server(end);
    if (port == 0 || !open_end(end, "")) {
        sim_fail(error_out, "loopback: cannot listen on 127.0.0.1: %s", strerror(errno));
        calibrate_loopback_close(end);
        return NULL;
    }
    (void)snprintf(end->address, sizeof end->address, "127.0.0.1:%u", port);
    return end;
}

void calibrate_loopback_close(struct calibrate_loopback *end)
{
    if (end->server > 0) {
        (void)kill(end->server, SIGKILL);
        (void)waitpid(end->server, NULL, 0);
    }
    if (end->net != NULL) {
        real_net_close(end->net);
        uv_close((uv_handle_t *)&end->timeout, NULL);
        (void)uv_run(&end->loop, UV_RUN_DEFAULT);
        (void)uv_loop_close(&end->loop);
    }
    rp_block_release(end->block);
    free(end);
}
