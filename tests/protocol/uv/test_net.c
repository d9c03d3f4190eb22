/* Tests protocol/uv/net*.c and tls.c, with a client and a server in one process, over loopback. */
#include <arpa/inet.h>
#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <time.h>

#include "protocol/base/error.h"
#include "protocol/uv/ports/net.h"
#include "tests/lib/certificates.h"
#include "tests/lib/scratch.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

static bool is_slow; /* The argument "slow" adds the checks that depend on real time. */

/* One node's side of the port, which records the events that it receives. */
struct net_endpoint {
    struct real_net *net;
    struct rp_net_port port;
    struct real_tls_context *tls;
    rp_conn conn; /* the latest accepted or dialled connection */
    int accepted_count, connected_count, writable_count, ended_count;
    int connected_error, ended_error, received_count;
    uint64_t received_bytes;
    uint8_t next;          /* the next expected byte of the pattern */
    struct rp_block *kept; /* the last received block, if is_keeping */
    bool is_keeping, is_counting;
    rp_conn closed; /* a closed connection, which must get no more events */
    char log[600];
};

struct fixture {
    struct test_alloc test;
    uv_loop_t loop;
    uv_timer_t guard;
    struct scratch scratch;
    struct net_endpoint server, client;
    char address[64]; /* the server's address */
};

/* ---- Fixture ---------------------------------------------------------------------------------- */

static void on_accepted(void *context, rp_conn conn)
{
    struct net_endpoint *end = context;
    end->conn = conn;
    end->accepted_count += 1;
}

static void on_connected(void *context, rp_conn conn, int error)
{
    struct net_endpoint *end = context;
    ck_assert_uint_ne(conn, end->closed);
    ck_assert_uint_eq(conn, end->conn);
    end->connected_error = error;
    end->connected_count += 1;
}

static void on_received(void *context, rp_conn conn, struct rp_chunk chunk)
{
    struct net_endpoint *end = context;
    ck_assert_uint_ne(conn, end->closed);
    ck_assert_uint_gt(chunk.length_bytes, 0);
    const uint8_t *bytes = rp_chunk_view(chunk).bytes;
    for (size_t i = 0; i < chunk.length_bytes && !end->is_counting; i++) {
        ck_assert_uint_eq(bytes[i], end->next);
        end->next = (uint8_t)(end->next + 1);
    }
    end->received_bytes += chunk.length_bytes;
    end->received_count += 1;
    if (end->is_keeping) {
        rp_block_release(end->kept);
        end->kept = rp_block_retain(chunk.block);
    }
}

static void on_writable(void *context, rp_conn conn)
{
    struct net_endpoint *end = context;
    ck_assert_uint_ne(conn, end->closed);
    end->writable_count += 1;
}

static void on_ended(void *context, rp_conn conn, int error)
{
    struct net_endpoint *end = context;
    ck_assert_uint_ne(conn, end->closed);
    end->ended_count += 1;
    end->ended_error = error;
}

static void on_log(void *state, enum rp_log_level level, struct rp_view text)
{
    struct net_endpoint *end = state;
    (void)level;
    (void)snprintf(end->log, sizeof end->log, "%.*s", (int)text.length_bytes,
                   (const char *)text.bytes);
}

static void start_endpoint(struct fixture *fixture, struct net_endpoint *end, const char *address)
{
    struct real_net_spec spec = {rp_view_text(address), end->tls, {end, on_log}};
    struct rp_net_events events = {end,         on_accepted, on_connected,
                                   on_received, on_writable, on_ended};
    ck_assert_int_eq(real_net_new(&fixture->test.alloc, &fixture->loop, &spec, &end->net), 0);
    real_net_set_event_handlers(end->net, &events);
    end->port = real_net_port(end->net);
    ck_assert_int_eq(end->port.listen(end->port.state), 0);
}

static void load_endpoint_tls(struct fixture *fixture, struct net_endpoint *end, const char *name,
                              const char *ca)
{
    char paths[3][256] = {"", "", ""};
    char note[160] = "";
    (void)snprintf(paths[0], sizeof paths[0], "%s/%s.crt", fixture->scratch.folder, name);
    (void)snprintf(paths[1], sizeof paths[1], "%s/%s.key", fixture->scratch.folder, name);
    if (ca != NULL) {
        (void)snprintf(paths[2], sizeof paths[2], "%s/%s.crt", fixture->scratch.folder, ca);
    }
    struct real_tls_files files = {paths[0], paths[1], paths[2]};
    int error = real_tls_context_new(&fixture->test.alloc, &files, &end->tls, note);
    ck_assert_msg(error == 0, "%s", note);
}

static void init_fixture(struct fixture *fixture)
{
    memset(fixture, 0, sizeof *fixture);
    test_alloc_init(&fixture->test);
    scratch_make(&fixture->scratch);
    (void)signal(SIGPIPE, SIG_IGN);
    ck_assert_int_eq(uv_loop_init(&fixture->loop), 0);
    ck_assert_int_eq(uv_timer_init(&fixture->loop, &fixture->guard), 0);
}

static void start_both_endpoints(struct fixture *fixture)
{
    start_endpoint(fixture, &fixture->server, "127.0.0.1:0");
    start_endpoint(fixture, &fixture->client, "");
    (void)snprintf(fixture->address, sizeof fixture->address, "127.0.0.1:%u",
                   real_net_listen_port(fixture->server.net));
}

/* Starts both ends. With `is_tls` (row 1 of the looped tests), they use certificates from one
 * CA. */
static void set_up_fixture(struct fixture *fixture, int is_tls)
{
    init_fixture(fixture);
    if (is_tls) {
        struct certificate ca = certificate_make(fixture->scratch.folder, "ca", NULL, NULL);
        struct certificate node =
            certificate_make(fixture->scratch.folder, "node", "DNS:localhost,IP:127.0.0.1", &ca);
        load_endpoint_tls(fixture, &fixture->server, "node", "ca");
        load_endpoint_tls(fixture, &fixture->client, "node", "ca");
        certificate_clear(&ca);
        certificate_clear(&node);
    }
    start_both_endpoints(fixture);
}

static void tear_down_fixture(struct fixture *fixture)
{
    struct net_endpoint *ends[] = {&fixture->server, &fixture->client};
    for (int i = 0; i < 2; i++) {
        real_net_close(ends[i]->net);
        rp_block_release(ends[i]->kept);
        real_tls_context_free(ends[i]->tls);
    }
    uv_close((uv_handle_t *)&fixture->guard, NULL);
    ck_assert_int_eq(uv_run(&fixture->loop, UV_RUN_DEFAULT), 0);
    ck_assert_int_eq(uv_loop_close(&fixture->loop), 0);
    ck_assert_uint_eq(fixture->test.live_count, 0);
    scratch_remove(&fixture->scratch);
}

static void on_wakeup_timer(uv_timer_t *timer)
{
    (void)timer;
}

/* Runs the loop until `condition` holds, for five minutes at most. Tests must use this, and not a
 * fixed delay, to wait for anything that has to happen. */
#define RUN_UNTIL(fixture, condition)                                                              \
    for (uint64_t wait_begin_ms = now_ms(); !(condition); run_loop_once(fixture))                  \
    ck_assert_msg(now_ms() - wait_begin_ms < 300000, "timed out waiting for %s", #condition)

static uint64_t now_ms(void)
{
    return uv_hrtime() / 1000000;
}

/* Runs one iteration of the loop, which blocks for 10 ms at most. */
static void run_loop_once(struct fixture *fixture)
{
    ck_assert_int_eq(uv_timer_start(&fixture->guard, on_wakeup_timer, 10, 10), 0);
    (void)uv_run(&fixture->loop, UV_RUN_ONCE);
    ck_assert_int_eq(uv_timer_stop(&fixture->guard), 0);
}

static void run_until_count(struct fixture *fixture, const int *count, int wanted)
{
    RUN_UNTIL(fixture, *count >= wanted);
}

static bool has_ready_socket(const struct fixture *fixture)
{
    return poll(&(struct pollfd){uv_backend_fd(&fixture->loop), POLLIN, 0}, 1, 0) > 0;
}

/* Runs the loop for `span_ms`, and then until it is idle, since a busy host may not run the process in that span.
 * One idle iteration is not enough: libuv registers a new socket only in the next. */
static void run_loop_for_ms(struct fixture *fixture, uint64_t span_ms)
{
    for (uint64_t begin_ms = now_ms(); now_ms() - begin_ms < span_ms;) {
        run_loop_once(fixture);
    }
    for (int idle_count = 0; idle_count < 3;) {
        (void)uv_run(&fixture->loop, UV_RUN_NOWAIT);
        idle_count = has_ready_socket(fixture) ? 0 : idle_count + 1;
    }
}

static size_t unacknowledged_bytes(const struct net_endpoint *end)
{
    return end->port.unsent_bytes(end->port.state, end->conn);
}

static void dial_from_client(struct fixture *fixture, const char *address)
{
    struct net_endpoint *client = &fixture->client;
    ck_assert_int_eq(client->port.dial(client->port.state, rp_view_text(address), &client->conn),
                     0);
    ck_assert_int_eq(client->connected_count, 0); /* the callback must not run inside dial() */
}

static void connect_client_to_server(struct fixture *fixture)
{
    dial_from_client(fixture, fixture->address);
    run_until_count(fixture, &fixture->client.connected_count, 1);
    ck_assert_int_eq(fixture->client.connected_error, 0);
    run_until_count(fixture, &fixture->server.accepted_count, 1);
}

/* Sends the bytes 0, 1, ... 255, 0, ... starting at `*sent`, as many as the port accepts. */
static bool send_pattern(struct fixture *fixture, struct net_endpoint *end, uint64_t *sent,
                         uint64_t total)
{
    struct rp_block *block;
    uint8_t *bytes;
    ck_assert_int_eq(rp_block_new(&fixture->test.alloc, 262144, &block, &bytes), 0);
    for (size_t i = 0; i < 256; i++) {
        bytes[i] = (uint8_t)i;
    }
    for (size_t filled = 256; filled < 262144; filled *= 2) {
        memcpy(bytes + filled, bytes, filled);
    }
    bool is_room = true;
    while (is_room && *sent < total) {
        size_t at = *sent % 256;
        size_t length = total - *sent < 262144 - at ? (size_t)(total - *sent) : 262144 - at;
        struct rp_chunk chunk = rp_chunk_slice(rp_chunk_of(block), at, length);
        size_t taken = end->port.send(end->port.state, end->conn, chunk);
        *sent += taken;
        is_room = taken == length;
    }
    rp_block_release(block);
    return is_room;
}

static void send_whole_pattern(struct fixture *fixture, struct net_endpoint *end, uint64_t total)
{
    uint64_t sent = 0;
    while (!send_pattern(fixture, end, &sent, total)) {
        run_until_count(fixture, &end->writable_count, end->writable_count + 1);
    }
}

static void wait_for_bytes(struct fixture *fixture, const struct net_endpoint *end, uint64_t bytes)
{
    RUN_UNTIL(fixture, end->received_bytes >= bytes);
    ck_assert_uint_eq(end->received_bytes, bytes);
}

/* ---- Tests ------------------------------------------------------------------------------------ */

/* Bytes arrive complete and in order in both directions, even if the receiver keeps pieces. */
TEST(bytes_pass_in_order, .end = 2)
{
    struct fixture fixture;
    set_up_fixture(&fixture, _i);
    fixture.server.is_keeping = true;
    connect_client_to_server(&fixture);
    send_whole_pattern(&fixture, &fixture.client, 5000001);
    send_whole_pattern(&fixture, &fixture.server, 3000000);
    wait_for_bytes(&fixture, &fixture.server, 5000001);
    wait_for_bytes(&fixture, &fixture.client, 3000000);
    /* The kernel may delay the last acknowledgement until after the bytes were read. */
    RUN_UNTIL(&fixture, unacknowledged_bytes(&fixture.client) == 0);
    tear_down_fixture(&fixture);
}

/* A paused receiver blocks the sender, and gets no events until it resumes. */
TEST(paused_receiver_holds_the_sender_up, .end = 2)
{
    struct fixture fixture;
    uint64_t sent = 0;
    set_up_fixture(&fixture, _i);
    connect_client_to_server(&fixture);
    struct net_endpoint *server = &fixture.server;
    server->port.pause(server->port.state, server->conn, true);
    for (int turn = 0; turn < 20; turn++) {
        (void)send_pattern(&fixture, &fixture.client, &sent, UINT64_C(1) << 30);
        run_loop_for_ms(&fixture, 10);
    }
    ck_assert_uint_eq(server->received_bytes, 0);
    ck_assert_uint_lt(sent, 32u << 20); /* bounded by the kernel's buffers */
    ck_assert_uint_gt(unacknowledged_bytes(&fixture.client), 0);
    server->port.pause(server->port.state, server->conn, false);
    wait_for_bytes(&fixture, server, sent);
    tear_down_fixture(&fixture);
}

/* Bytes accepted before a close arrive even if the closing side has unread bytes. Then the stream
 * ends. */
TEST(close_delivers_what_was_taken, .end = 2)
{
    struct fixture fixture;
    uint64_t sent = 0;
    set_up_fixture(&fixture, _i);
    connect_client_to_server(&fixture);
    struct net_endpoint *server = &fixture.server;
    server->port.pause(server->port.state, server->conn, true);
    send_whole_pattern(&fixture, &fixture.client, 100000);
    run_loop_for_ms(&fixture, 20);
    (void)send_pattern(&fixture, server, &sent, 20000000);
    ck_assert_uint_gt(sent, 200000);
    server->port.close(server->port.state, server->conn);
    server->closed = server->conn;
    ck_assert_uint_eq(unacknowledged_bytes(server), 0);
    run_until_count(&fixture, &fixture.client.ended_count, 1);
    ck_assert_int_eq(fixture.client.ended_error, 0);
    ck_assert_uint_eq(fixture.client.received_bytes, sent);
    tear_down_fixture(&fixture);
}

/* The node may close a connection inside a callback. No more events follow, and both ends are
 * released. */
TEST(abort_resets_the_peer, .end = 2)
{
    struct fixture fixture;
    set_up_fixture(&fixture, _i);
    connect_client_to_server(&fixture);
    struct net_endpoint *server = &fixture.server;
    server->port.abort(server->port.state, server->conn);
    server->closed = server->conn;
    run_until_count(&fixture, &fixture.client.ended_count, 1);
    ck_assert_int_eq(fixture.client.ended_error, RP_ERR_RESET);
    uint64_t sent = 0; /* a closed handle accepts and discards everything */
    ck_assert(send_pattern(&fixture, &fixture.client, &sent, 1000000));
    fixture.client.port.close(fixture.client.port.state, fixture.client.conn);
    tear_down_fixture(&fixture);
}

/* A dial that is closed before it completes causes no event, and the next dial gets a different
 * handle. */
TEST(closed_dial_is_silent, .end = 2)
{
    struct fixture fixture;
    static const char *const HOSTS[] = {"127.0.0.1", "localhost"};
    set_up_fixture(&fixture, _i);
    for (int i = 0; i < 2; i++) {
        struct net_endpoint *client = &fixture.client;
        rp_conn before = client->closed;
        (void)snprintf(fixture.address, sizeof fixture.address, "%s:%u", HOSTS[i],
                       real_net_listen_port(fixture.server.net));
        dial_from_client(&fixture, fixture.address);
        ck_assert_uint_ne(client->conn, before);
        client->closed = client->conn;
        client->port.close(client->port.state, client->conn);
        run_loop_for_ms(&fixture, 50);
        ck_assert_int_eq(client->connected_count, 0);
    }
    tear_down_fixture(&fixture);
}

static const struct {
    const char *address; /* "%u" stands for the server's port */
    int dial_error, connected_error;
} ADDRESSES[] = {
    {"localhost:%u", 0, 0},
    {"127.0.0.1:%u", 0, 0},
    {"[::1]:%u", 0, RP_ERR_REFUSED}, /* RP_ERR_UNREACHABLE on a host without IPv6 */
    {"127.0.0.1", RP_ERR_INVALID, 0},
    {"::1:%u", RP_ERR_INVALID, 0},
    {":%u", RP_ERR_INVALID, 0},
    {"127.0.0.1:99999", RP_ERR_INVALID, 0},
    {"127.0.0.1:-1", RP_ERR_INVALID, 0},
    {"", RP_ERR_INVALID, 0},
};

/* Valid addresses connect, and invalid ones give the right error. */
TEST(dialled_address_is_judged, .end = ROWS(ADDRESSES))
{
    struct fixture fixture;
    char address[64];
    set_up_fixture(&fixture, 0);
    struct net_endpoint *client = &fixture.client;
    (void)snprintf(address, sizeof address, "%s", ADDRESSES[_i].address);
    char *port = strstr(address, "%u");
    if (port != NULL) {
        (void)snprintf(port, 8, "%u", real_net_listen_port(fixture.server.net));
    }
    ck_assert_int_eq(client->port.dial(client->port.state, rp_view_text(address), &client->conn),
                     ADDRESSES[_i].dial_error);
    if (ADDRESSES[_i].dial_error == 0) {
        run_until_count(&fixture, &client->connected_count, 1);
        ck_assert(client->connected_error == ADDRESSES[_i].connected_error ||
                  (address[0] == '[' && client->connected_error == RP_ERR_UNREACHABLE));
    }
    tear_down_fixture(&fixture);
}

/* ":0" also listens on IPv4. A port in use gives an error that names the cause. */
TEST(listener_tells_what_is_wrong)
{
    struct fixture fixture;
    init_fixture(&fixture);
    start_endpoint(&fixture, &fixture.server, ":0");
    start_endpoint(&fixture, &fixture.client, "");
    (void)snprintf(fixture.address, sizeof fixture.address, "127.0.0.1:%u",
                   real_net_listen_port(fixture.server.net));
    connect_client_to_server(&fixture);
    struct net_endpoint second = {0};
    struct real_net_spec spec = {rp_view_text(fixture.address), NULL, {&second, on_log}};
    ck_assert_int_eq(real_net_new(&fixture.test.alloc, &fixture.loop, &spec, &second.net), 0);
    second.port = real_net_port(second.net);
    ck_assert_int_eq(second.port.listen(second.port.state), RP_ERR_IO);
    ck_assert_ptr_nonnull(strstr(second.log, "address already in use"));
    real_net_close(second.net);
    spec.listen_address = rp_view_text("no port");
    ck_assert_int_eq(real_net_new(&fixture.test.alloc, &fixture.loop, &spec, &second.net),
                     RP_ERR_INVALID);
    tear_down_fixture(&fixture);
}

/* A stopped listener refuses connections. */
TEST(stopped_listener_refuses, .end = 2)
{
    struct fixture fixture;
    set_up_fixture(&fixture, _i);
    fixture.server.port.listen_stop(fixture.server.port.state);
    dial_from_client(&fixture, fixture.address);
    run_until_count(&fixture, &fixture.client.connected_count, 1);
    ck_assert_int_eq(fixture.client.connected_error, RP_ERR_REFUSED);
    tear_down_fixture(&fixture);
}

/* If "localhost" resolves to ::1 before 127.0.0.1 and the first never accepts, the dial falls back
 * to the second. */
TEST(silent_address_is_left_for_the_next)
{
    struct fixture fixture;
    struct sockaddr_in6 first = {.sin6_family = AF_INET6, .sin6_addr = IN6ADDR_LOOPBACK_INIT};
    int fds[4];
    set_up_fixture(&fixture, 0);
    unsigned port = real_net_listen_port(fixture.server.net);
    first.sin6_port = htons((uint16_t)port);
    for (int i = 0; i < 4; i++) {
        fds[i] = socket(AF_INET6, SOCK_STREAM, 0);
        if (i == 0 && (bind(fds[0], (struct sockaddr *)&first, sizeof first) != 0 ||
                       listen(fds[0], 0) != 0)) {
            tear_down_fixture(&fixture); /* no IPv6 here */
            return;
        }
        (void)fcntl(fds[i], F_SETFL, O_NONBLOCK);
        (void)(i == 0 ? 0 : connect(fds[i], (struct sockaddr *)&first, sizeof first));
    }
    (void)snprintf(fixture.address, sizeof fixture.address, "localhost:%u", port);
    connect_client_to_server(&fixture);
    for (int i = 0; i < 4; i++) {
        (void)close(fds[i]);
    }
    tear_down_fixture(&fixture);
}

/* Fails each allocation of an exchange in turn. The connection may be lost, but the next connection works. */
TEST(missing_memory_costs_a_connection, .end = 2)
{
    struct fixture fixture;
    bool is_over = false;
    set_up_fixture(&fixture, _i);
    struct net_endpoint *client = &fixture.client, *server = &fixture.server;
    for (size_t fail_at = 1; !is_over; fail_at++) {
        for (int turn = 0; turn < 2; turn++) {
            client->connected_count = server->accepted_count = server->ended_count = 0;
            client->next = server->next = 0;
            server->received_bytes = 0;
            fixture.test.call_count = 0;
            fixture.test.fail_at = turn == 0 ? fail_at : 0;
            int error =
                client->port.dial(client->port.state, rp_view_text(fixture.address), &client->conn);
            ck_assert(error == 0 || (turn == 0 && error == RP_ERR_FULL));
            if (turn == 0) {
                run_loop_for_ms(&fixture, 5);
                is_over = fixture.test.call_count < fail_at;
                fixture.test.fail_at = 0;
            } else {
                run_until_count(&fixture, &server->accepted_count, 1);
                run_until_count(&fixture, &client->connected_count, 1);
                ck_assert_int_eq(client->connected_error, 0);
                send_whole_pattern(&fixture, client, 1000);
                wait_for_bytes(&fixture, server, 1000);
            }
            client->port.close(client->port.state, error == 0 ? client->conn : 0);
            run_until_count(&fixture, &server->ended_count, turn);
            server->port.close(server->port.state, server->conn);
        }
    }
    tear_down_fixture(&fixture);
}

/* Dials with a raw socket, to do things that the port never does. */
static int connect_raw_socket(const struct fixture *fixture)
{
    struct sockaddr_in address = {.sin_family = AF_INET,
                                  .sin_port =
                                      htons((uint16_t)real_net_listen_port(fixture->server.net)),
                                  .sin_addr = {htonl(INADDR_LOOPBACK)}};
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    ck_assert_int_ge(fd, 0);
    ck_assert_int_eq(connect(fd, (struct sockaddr *)&address, sizeof address), 0);
    return fd;
}

/* A peer that has half-closed its connection can still be answered. */
TEST(half_closed_peer_is_answered)
{
    struct fixture fixture;
    uint8_t answer[2000];
    set_up_fixture(&fixture, 0);
    int fd = connect_raw_socket(&fixture);
    ck_assert_int_eq(shutdown(fd, SHUT_WR), 0);
    run_until_count(&fixture, &fixture.server.ended_count, 1);
    ck_assert_int_eq(fixture.server.ended_error, 0);
    send_whole_pattern(&fixture, &fixture.server, sizeof answer);
    fixture.server.port.close(fixture.server.port.state, fixture.server.conn);
    run_loop_for_ms(&fixture, 50);
    ck_assert_int_eq(recv(fd, answer, sizeof answer, MSG_WAITALL), sizeof answer);
    ck_assert_int_eq(recv(fd, answer, sizeof answer, 0), 0);
    (void)close(fd);
    tear_down_fixture(&fixture);
}

/* Bytes sent in one loop iteration arrive in one read, together with the end of the stream. This
 * matters because each extra write and read costs more than the bytes of a small file do. */
TEST(small_pieces_come_together)
{
    struct fixture fixture;
    set_up_fixture(&fixture, 0);
    connect_client_to_server(&fixture);
    for (int i = 0; i < 3; i++) {
        uint64_t sent = (uint64_t)i * 10;
        ck_assert(send_pattern(&fixture, &fixture.client, &sent, sent + 10));
    }
    fixture.client.port.close(fixture.client.port.state, fixture.client.conn);
    run_until_count(&fixture, &fixture.server.ended_count, 1);
    ck_assert_int_eq(fixture.server.ended_error, 0);
    ck_assert_uint_eq(fixture.server.received_bytes, 30);
    ck_assert_int_eq(fixture.server.received_count, 1);
    tear_down_fixture(&fixture);
}

/* A process that is out of file descriptors lets connections wait without busy-looping, and accepts
 * them later. */
TEST(callers_wait_for_a_free_file)
{
    struct fixture fixture;
    struct rlimit files, few;
    set_up_fixture(&fixture, 0);
    int fd = connect_raw_socket(&fixture);
    ck_assert_int_eq(getrlimit(RLIMIT_NOFILE, &files), 0);
    few = files;
    few.rlim_cur = 3;
    ck_assert_int_eq(setrlimit(RLIMIT_NOFILE, &few), 0);
    RUN_UNTIL(&fixture, fixture.server.log[0] != '\0');
    unsigned turns = 0;
    for (uint64_t begin_ms = now_ms(); now_ms() - begin_ms < 100;) {
        ck_assert_int_eq(uv_timer_start(&fixture.guard, on_wakeup_timer, 20, 0), 0);
        (void)uv_run(&fixture.loop, UV_RUN_ONCE);
        turns += 1;
    }
    ck_assert_uint_lt(turns, 20);
    ck_assert_int_eq(fixture.server.accepted_count, 0);
    ck_assert_ptr_nonnull(strstr(fixture.server.log, "open files"));
    ck_assert_int_eq(setrlimit(RLIMIT_NOFILE, &files), 0);
    run_until_count(&fixture, &fixture.server.accepted_count, 1);
    (void)close(fd);
    tear_down_fixture(&fixture);
}

/* When the process is out of file descriptors, the first client gets a reserved descriptor. The
 * next client takes it over, because the first is idle. */
TEST(reserve_lets_callers_in_without_a_free_file)
{
    struct fixture fixture;
    struct rlimit files, few;
    set_up_fixture(&fixture, 0);
    int first = connect_raw_socket(&fixture), second = connect_raw_socket(&fixture);
    int lowest_free = dup(first);
    ck_assert_int_eq(close(lowest_free), 0);
    ck_assert_int_eq(getrlimit(RLIMIT_NOFILE, &files), 0);
    few = files;
    few.rlim_cur = (rlim_t)lowest_free;
    ck_assert_int_eq(setrlimit(RLIMIT_NOFILE, &few), 0);
    run_until_count(&fixture, &fixture.server.accepted_count, 2);
    ck_assert_int_eq(setrlimit(RLIMIT_NOFILE, &files), 0);
    ck_assert_ptr_nonnull(strstr(fixture.server.log, "idle connections"));
    (void)close(first);
    (void)close(second);
    tear_down_fixture(&fixture);
}

/* ---- TLS -------------------------------------------------------------------------------------- */

static const struct {
    const char *name;
    const char *server, *client;       /* certificate names */
    const char *server_ca, *client_ca; /* the CA that each trusts */
    const char *host;
    bool is_dialled; /* does the dial succeed? */
    bool is_accepted;
    const char *reason; /* in the dialler's log */
} TRUSTS[] = {
    {"mutual", "node", "other", "ca", "ca", "127.0.0.1", true, true, ""},
    {"by name", "node", "other", "ca", "ca", "localhost", true, true, ""},
    {"for another name", "other", "node", "ca", "ca", "localhost", false, false,
     "ostname mismatch"},
    {"for another address", "other", "node", "ca", "ca", "127.0.0.1", false, false,
     "address mismatch"},
    {"server of a stranger", "stranger", "node", "ca", "ca", "localhost", false, false,
     "certificate"},
    /* In TLS 1.3 the dial succeeds before the client is verified. The client then gets a reset. */
    {"client of a stranger", "node", "stranger", "ca", "ca", "localhost", true, false, ""},
    {"no authority but the system's", "node", "other", NULL, NULL, "localhost", false, false,
     "certificate"},
};

static void make_certificates(const struct fixture *fixture)
{
    const char *folder = fixture->scratch.folder;
    struct certificate ca = certificate_make(folder, "ca", NULL, NULL);
    struct certificate made[] = {
        certificate_make(folder, "node", "DNS:localhost,IP:127.0.0.1", &ca),
        certificate_make(folder, "other", "DNS:other.example,IP:127.0.0.9", &ca),
        certificate_make(folder, "stranger", "DNS:localhost,IP:127.0.0.1", NULL),
    };
    for (size_t i = 0; i < 3; i++) {
        certificate_clear(&made[i]);
    }
    certificate_clear(&ca);
}

/* Each row of TRUSTS combines certificates and CAs, and says whether the TLS connection must be accepted. */
TEST(certificates_decide, .end = ROWS(TRUSTS))
{
    struct fixture fixture;
    init_fixture(&fixture);
    make_certificates(&fixture);
    load_endpoint_tls(&fixture, &fixture.server, TRUSTS[_i].server, TRUSTS[_i].server_ca);
    load_endpoint_tls(&fixture, &fixture.client, TRUSTS[_i].client, TRUSTS[_i].client_ca);
    start_both_endpoints(&fixture);
    (void)snprintf(fixture.address, sizeof fixture.address, "%s:%u", TRUSTS[_i].host,
                   real_net_listen_port(fixture.server.net));
    dial_from_client(&fixture, fixture.address);
    run_until_count(&fixture, &fixture.client.connected_count, 1);
    ck_assert_msg((fixture.client.connected_error == 0) == TRUSTS[_i].is_dialled, "%s: %s",
                  TRUSTS[_i].name, fixture.client.log);
    if (TRUSTS[_i].is_dialled) {
        RUN_UNTIL(&fixture, fixture.server.accepted_count + fixture.client.ended_count > 0);
    }
    run_loop_for_ms(&fixture, 50);
    ck_assert_msg(fixture.server.accepted_count == TRUSTS[_i].is_accepted, "%s", TRUSTS[_i].name);
    ck_assert_int_eq(fixture.client.ended_count, TRUSTS[_i].is_dialled && !TRUSTS[_i].is_accepted);
    ck_assert_msg(strstr(fixture.client.log, TRUSTS[_i].reason) != NULL, "%s: %s", TRUSTS[_i].name,
                  fixture.client.log);
    tear_down_fixture(&fixture);
}

/* The error for an unusable certificate or key names the file and the reason. */
TEST(unusable_files_are_named)
{
    struct fixture fixture;
    struct real_tls_context *tls = NULL;
    char cert[256], key[256], note[160];
    init_fixture(&fixture);
    make_certificates(&fixture);
    (void)snprintf(cert, sizeof cert, "%s/node.crt", fixture.scratch.folder);
    (void)snprintf(key, sizeof key, "%s/other.key", fixture.scratch.folder);
    struct real_tls_files files = {"/no/such.crt", key, ""};
    ck_assert_int_eq(real_tls_context_new(&fixture.test.alloc, &files, &tls, note), RP_ERR_INVALID);
    ck_assert_str_eq(note, "tls_cert_file /no/such.crt: No such file or directory");
    files.cert_file = cert;
    ck_assert_int_eq(real_tls_context_new(&fixture.test.alloc, &files, &tls, note), RP_ERR_INVALID);
    ck_assert_ptr_nonnull(strstr(note, "tls_key_file"));
    ck_assert_ptr_nonnull(strstr(note, "key values mismatch"));
    start_both_endpoints(&fixture);
    tear_down_fixture(&fixture);
}

/* Returns CPU time, since one thread does all the work and the host may be busy with other
 * tests. */
static double cpu_time_ms(void)
{
    return (double)clock() * 1000 / CLOCKS_PER_SEC;
}

/* Times `count` sequential dials, each with a one-byte round trip. */
static double measure_dial_time(struct fixture *fixture, int count)
{
    double begin_ms = cpu_time_ms();
    for (int i = 0; i < count; i++) {
        struct net_endpoint *client = &fixture->client, *server = &fixture->server;
        client->connected_count = server->accepted_count = 0;
        client->next = server->next = 0;
        client->received_bytes = server->received_bytes = 0;
        connect_client_to_server(fixture);
        send_whole_pattern(fixture, client, 1);
        while (server->received_bytes == 0) {
            (void)uv_run(&fixture->loop, UV_RUN_ONCE);
        }
        send_whole_pattern(fixture, server, 1);
        while (client->received_bytes == 0) {
            (void)uv_run(&fixture->loop, UV_RUN_ONCE);
        }
        server->port.close(server->port.state, server->conn);
        client->port.close(client->port.state, client->conn);
    }
    return cpu_time_ms() - begin_ms;
}

static bool was_connection_reset(int fd)
{
    char byte;
    return recv(fd, &byte, 1, MSG_DONTWAIT) < 0 && errno == ECONNRESET;
}

/* A thousand peers that stay silent, send garbage or stall in the handshake do not delay a valid
 * peer, and cost little memory. The node never sees them. Only the slow run times the dials: on a
 * busy host, a hundred of them outlast the time limit of the stalled handshakes. */
TEST(strangers_do_not_delay_others)
{
    enum { COUNT = 1000 };
    static const char *const SAYINGS[] = {"", "GET / HTTP/1.0\r\n\r\n", "\x16\x03\x01\x40\x00\x01"};
    struct fixture fixture;
    static int fds[COUNT];
    struct rlimit files;
    ck_assert_int_eq(getrlimit(RLIMIT_NOFILE, &files), 0);
    files.rlim_cur = files.rlim_max; /* both ends are in this process */
    ck_assert_int_eq(setrlimit(RLIMIT_NOFILE, &files), 0);
    set_up_fixture(&fixture, 1);
    const int dial_count = is_slow ? 100 : 5;
    (void)measure_dial_time(&fixture, dial_count / 5);
    double alone_ms = measure_dial_time(&fixture, dial_count);
    size_t before_bytes = 0;
    ck_assert_int_eq(uv_resident_set_memory(&before_bytes), 0);
    for (int i = 0; i < COUNT; i++) {
        const char *saying = SAYINGS[i % 3];
        fds[i] = connect_raw_socket(&fixture);
        ck_assert_int_eq(send(fds[i], saying, strlen(saying), 0), (ssize_t)strlen(saying));
        if (i % 100 == 99) {
            run_loop_for_ms(&fixture, 5);
        }
    }
    double among_ms = measure_dial_time(&fixture, dial_count);
    size_t grown_bytes = 0;
    ck_assert_int_eq(uv_resident_set_memory(&grown_bytes), 0);
    grown_bytes -= before_bytes;
    printf("%d dials: %.1f ms alone, %.1f ms among strangers, who take %zu KiB\n", dial_count,
           alone_ms, among_ms, grown_bytes / 1024);
    if (is_slow) {
        ck_assert_double_lt(among_ms, alone_ms * 2);
    }
    ck_assert(was_connection_reset(fds[0])); /* the oldest connection was evicted */
    ck_assert(!was_connection_reset(fds[COUNT - 1]));
#ifndef IS_SANITIZED /* the sanitizers quarantine freed memory */
    ck_assert_uint_lt(grown_bytes, 32u << 20);
#endif
    for (int i = 0; i < COUNT; i++) {
        (void)close(fds[i]);
    }
    tear_down_fixture(&fixture);
}

/* A peer is reset if it never finishes its handshake, or never reads what was sent before the node
 * closed. */
TEST(silent_peers_are_given_up, .is_left_out = !is_slow)
{
    struct fixture shaking, reading;
    uint64_t sent = 0;
    set_up_fixture(&shaking, 1);
    set_up_fixture(&reading, 0);
    int stranger = connect_raw_socket(&shaking), peer = connect_raw_socket(&reading);
    run_until_count(&reading, &reading.server.accepted_count, 1);
    (void)send_pattern(&reading, &reading.server, &sent, UINT64_C(1) << 30);
    reading.server.port.close(reading.server.port.state, reading.server.conn);
    for (unsigned turn = 0; turn < REAL_NET_SHAKE_MS / 100 - 10; turn++) {
        run_loop_for_ms(&shaking, 50);
        run_loop_for_ms(&reading, 50);
    }
    ck_assert(!was_connection_reset(stranger));
    for (int turn = 0; turn < 25; turn++) {
        run_loop_for_ms(&shaking, 50);
        run_loop_for_ms(&reading, 50);
    }
    ck_assert(was_connection_reset(stranger));
    char bytes[65536];
    ssize_t got;
    do {
        got = recv(peer, bytes, sizeof bytes, 0);
    } while (got > 0);
    ck_assert_int_eq(got, -1);
    ck_assert_int_eq(errno, ECONNRESET);
    (void)close(stranger);
    (void)close(peer);
    tear_down_fixture(&shaking);
    tear_down_fixture(&reading);
}

/* Run manually with: test_uv_net speed */
static int benchmark_throughput(void)
{
    for (int is_tls = 0; is_tls < 2; is_tls++) {
        struct fixture fixture;
        const uint64_t total = UINT64_C(4) << 30;
        set_up_fixture(&fixture, is_tls);
        fixture.server.is_counting = true;
        connect_client_to_server(&fixture);
        uint64_t begin_ns = uv_hrtime(), sent = 0;
        double begin_ms = cpu_time_ms();
        while (fixture.server.received_bytes < total) {
            (void)send_pattern(&fixture, &fixture.client, &sent, total);
            (void)uv_run(&fixture.loop, UV_RUN_ONCE);
        }
        printf("%s: %.2f GB/s; %.2f GB in a second of the processor, both ends\n",
               is_tls ? "TLS" : "TCP", (double)total / (double)(uv_hrtime() - begin_ns),
               (double)total / 1e6 / (cpu_time_ms() - begin_ms));
        tear_down_fixture(&fixture);
    }
    return EXIT_SUCCESS;
}

/* Some hosts have no /etc/hosts. */
static bool can_resolve_localhost(void)
{
    struct addrinfo *found = NULL;
    bool is_known = getaddrinfo("localhost", NULL, NULL, &found) == 0;
    if (is_known) {
        freeaddrinfo(found);
    }
    return is_known;
}

int test_prepare(int argument_count, char **arguments)
{
    const char *mode = argument_count == 2 ? arguments[1] : "";
    if (!can_resolve_localhost()) {
        puts("SKIPPED: nothing here says where localhost is");
        return TEST_SKIPPED;
    }
    is_slow = strcmp(mode, "slow") == 0;
    return strcmp(mode, "speed") == 0 ? benchmark_throughput() : TEST_RUN;
}
