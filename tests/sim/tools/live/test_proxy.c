/* The test process plays both pods: it owns the client's connections, and listens on the server's addresses. */
#define _GNU_SOURCE /* syscall() */

#include <linux/capability.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "fault/hostile.h"
#include "protocol/manifest/command.h"
#include "protocol/uv/ports/address.h"
#include "protocol/wire/message.h"
#include "sim/base/builder.h"
#include "sim/cluster/world_state.h"
#include "sim/tools/live/proxy/proxy.h"
#include "sim/run/run.h"
#include "tests/lib/test.h"

#define MS RP_NS_PER_MS

static uv_loop_t loop;
static struct sim_world *world;
static struct live_proxy *proxy;
static struct sim_pod *client, *server, *third;
static struct live_addresses addresses; /* the server's */
static int listener;

/* ---- Helpers ----------------------------------------------------------------------------------- */

/* Loopback delivers within the sending call, so the test can run on virtual time. */
static void run_for(rp_time_ns duration_ns)
{
    const rp_time_ns end_ns = sim_world_true_now(world) + duration_ns;
    for (;;) {
        live_proxy_update(proxy);
        (void)uv_run(&loop, UV_RUN_NOWAIT);
        if (sim_event_queue_next_time(world->queue) > end_ns) {
            break;
        }
        (void)sim_event_queue_step(world->queue);
    }
    sim_event_queue_advance(world->queue, end_ns);
}

static int open_socket(const char *address,
                       int (*call)(int fd, const struct sockaddr *address, socklen_t length))
{
    struct real_address parsed;
    ck_assert_int_eq(real_address_parse(rp_view_text(address), &parsed), 0);
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    ck_assert(call(fd, (struct sockaddr *)&parsed.socket, sizeof(struct sockaddr_in)) == 0 ||
              errno == EINPROGRESS);
    return fd;
}

static int listen_on(const char *address)
{
    int fd = open_socket(address, bind);
    ck_assert_int_eq(listen(fd, 16), 0);
    run_for(MS);
    return fd;
}

static bool is_ready(int fd, short events, int timeout_ms)
{
    return poll(&(struct pollfd){fd, events, 0}, 1, timeout_ms) == 1;
}

/* Returns the errno of a connection attempt, or ETIMEDOUT if the address is silent. */
static int dial_error(const char *address)
{
    run_for(MS);
    int fd = open_socket(address, connect), error = ETIMEDOUT;
    if (is_ready(fd, POLLOUT, 50)) {
        (void)getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error});
    }
    (void)close(fd);
    return error;
}

static int dial_and_send(const char *address, struct rp_view bytes)
{
    int fd = open_socket(address, connect);
    ck_assert(is_ready(fd, POLLOUT, 1000));
    ck_assert_int_eq(send(fd, bytes.bytes, bytes.length_bytes, 0), (ssize_t)bytes.length_bytes);
    return fd;
}

/* Returns what the next connection to the server has delivered; the text is empty if there is no connection. */
static struct rp_view receive_request(void)
{
    static char bytes[4096];
    run_for(100 * MS);
    int fd = accept(listener, NULL, NULL);
    const ssize_t count = fd < 0 ? 0 : recv(fd, bytes, sizeof bytes, MSG_DONTWAIT);
    (void)close(fd);
    return rp_view_make(bytes, count < 0 ? 0 : (size_t)count);
}

static struct rp_view encode(struct rp_message message)
{
    static uint8_t bytes[1024];
    struct rp_buffer frame;
    rp_buffer_init(&frame, sim_libc_alloc(), sizeof bytes);
    ck_assert_int_eq(rp_message_encode(rp_release_traits(RP_RELEASE_CURRENT), &message, &frame), 0);
    const struct rp_view view =
        rp_view_make(memcpy(bytes, frame.bytes, frame.length_bytes), frame.length_bytes);
    rp_buffer_clear(&frame);
    return view;
}

static struct rp_view join_from(const char *address)
{
    return encode((struct rp_message){RP_MSG_JOIN_REQUEST,
                                      .as.join_request = {.coord_addr = rp_view_text(address)}});
}

static void partition(const struct sim_pod *left, const struct sim_pod *right)
{
    sim_net_partition(world->net, &left->site, 1, &right->site, 1, false, 0);
}

static struct sim_pod *attach(const char *role, struct live_addresses *addresses_out)
{
    struct sim_pod *pod;
    char note[160];
    ck_assert_int_eq(sim_world_new_pod(world, &(struct sim_add_spec){.role = role}, &pod), 0);
    const char *keys[][2] = {{"advertise_addr", pod->address},
                             {"raft_advertise_addr", pod->raft_address},
                             {"seeds", "unknown:9100,10.9.9.9:9100"}};
    for (int row = 0; row < ROWS(keys); row += 1) {
        ck_assert_int_eq(rp_config_set_text(&pod->config, rp_view_text(keys[row][0]),
                                            rp_view_text(keys[row][1]), note),
                         0);
    }
    ck_assert_msg(live_proxy_attach(proxy, pod, addresses_out, note), "%s", note);
    return pod;
}

static void setup(void)
{
    struct sim_world_spec spec;
    sim_world_spec_init(&spec);
    world = sim_world_new(&spec);
    sim_world_spec_clear(&spec);
    ck_assert_int_eq(uv_loop_init(&loop), 0);
    proxy = live_proxy_new(&loop, world);
    client = attach("reader", &addresses);
    third = attach("reader", &addresses);
    server = attach("writer", &addresses);
    live_proxy_set_process(proxy, client, getpid());
    listener = listen_on(addresses.peer);
}

static void teardown(void)
{
    live_proxy_free(proxy);
    (void)uv_run(&loop, UV_RUN_DEFAULT);
    ck_assert_int_eq(uv_loop_close(&loop), 0);
    /* These pods never booted, so the end of a process does not free what attaching them made. */
    for (size_t index = 0; index < world->pod_count; index += 1) {
        fault_hostile_free(world->pods[index]->hostile);
    }
    sim_world_free(world);
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)

/* ---- Streams ----------------------------------------------------------------------------------- */

TEST(answer_follows_half_close)
{
    char bytes[8];
    int fd = dial_and_send(addresses.advertised_peer, rp_view_text("ping"));
    ck_assert_int_eq(shutdown(fd, SHUT_WR), 0);
    run_for(100 * MS);
    int accepted = accept(listener, NULL, NULL);
    ck_assert_int_eq(recv(accepted, bytes, sizeof bytes, MSG_WAITALL), 4);
    ck_assert_int_eq(send(accepted, "pong", 4, 0), 4);
    (void)close(accepted);
    run_for(100 * MS);
    ck_assert_int_eq(recv(fd, bytes, sizeof bytes, 0), 4);
    ck_assert_mem_eq(bytes, "pong", 4);
    ck_assert_int_eq(recv(fd, bytes, sizeof bytes, 0), 0);
    ck_assert_uint_eq(sim_net_live_connections(world->net), 0);
}

/* Closing a socket with unread bytes resets the connection. */
TEST(reset_follows_the_last_bytes)
{
    char bytes[8];
    int fd = dial_and_send(addresses.advertised_peer, rp_view_text("ping"));
    run_for(100 * MS);
    int accepted = accept(listener, NULL, NULL);
    ck_assert_int_eq(send(accepted, "no", 2, 0), 2);
    (void)close(accepted);
    run_for(100 * MS);
    ck_assert_int_eq(recv(fd, bytes, sizeof bytes, 0), 2);
    ck_assert_int_eq(recv(fd, bytes, sizeof bytes, 0), -1);
    ck_assert_int_eq(errno, ECONNRESET);
}

TEST(receiver_holds_up_sender_and_loses_nothing)
{
    static uint8_t sent[32 << 20], received[sizeof sent];
    size_t sent_bytes = 0, received_bytes = 0;
    for (size_t index = 0; index < sizeof sent; index += 1000) {
        sent[index] = (uint8_t)(index / 1000);
    }
    int fd = dial_and_send(addresses.advertised_peer, rp_view_text(""));
    run_for(100 * MS);
    int accepted = accept(listener, NULL, NULL);
    for (int round = 0; received_bytes < sizeof sent; round += 1) {
        ssize_t count = send(fd, sent + sent_bytes, sizeof sent - sent_bytes, 0);
        sent_bytes += count < 0 ? 0 : (size_t)count;
        run_for(10 * MS);
        if (round < 200) {
            ck_assert_uint_lt(sent_bytes, sizeof sent);
            continue;
        }
        count =
            recv(accepted, received + received_bytes, sizeof sent - received_bytes, MSG_DONTWAIT);
        received_bytes += count < 0 ? 0 : (size_t)count;
    }
    ck_assert(memcmp(sent, received, sizeof sent) == 0);
}

TEST(lost_host_falls_silent)
{
    int fd = dial_and_send(addresses.advertised_peer, rp_view_text("ping"));
    run_for(100 * MS);
    (void)close(accept(listener, NULL, NULL));
    live_proxy_detach(proxy, server, true);
    ck_assert_int_eq(dial_error(addresses.advertised_peer), ETIMEDOUT);
    run_for(RP_NS_PER_S);
    ck_assert(!is_ready(fd, POLLIN, 0));
}

/* ---- Refusal and silence ----------------------------------------------------------------------- */

TEST(address_refuses_until_the_process_listens_and_after_it_ends)
{
    ck_assert_int_eq(dial_error(addresses.advertised_raft), ECONNREFUSED);
    (void)listen_on(addresses.raft);
    ck_assert_int_eq(dial_error(addresses.advertised_raft), 0);
    live_proxy_detach(proxy, server, false);
    ck_assert_int_eq(dial_error(addresses.advertised_raft), ECONNREFUSED);
}

TEST(inbound_faults_reach_the_kernel_and_spare_consensus)
{
    (void)listen_on(addresses.raft);
    const int errors[] = {
        [SIM_NET_ANSWERS] = 0, [SIM_NET_REFUSES] = ECONNREFUSED, [SIM_NET_BLACKHOLE] = ETIMEDOUT};
    for (const char *mode = "1210201"; *mode != '\0'; mode += 1) { /* every transition */
        sim_net_set_inbound(world->net, server->site, (enum sim_net_inbound)(*mode - '0'));
        ck_assert_int_eq(dial_error(addresses.advertised_peer), errors[*mode - '0']);
        ck_assert_int_eq(dial_error(addresses.advertised_raft), 0);
    }
}

TEST(unknown_name_refuses_and_unknown_host_is_silent)
{
    const char *name = live_proxy_translate(proxy, rp_view_text("unknown:9100"));
    const char *host = live_proxy_translate(proxy, rp_view_text("10.9.9.9:9100"));
    char *seeds = sim_format("%s,%s", name, host);
    ck_assert_str_eq(addresses.seeds, seeds);
    free(seeds);
    ck_assert_int_eq(dial_error(name), ECONNREFUSED);
    ck_assert_int_eq(dial_error(host), ETIMEDOUT);
}

TEST(address_is_silent_when_no_process_reaches_it)
{
    partition(third, server);
    ck_assert_int_eq(dial_error(addresses.advertised_peer), 0);
    partition(client, server);
    ck_assert_int_eq(dial_error(addresses.advertised_peer), ETIMEDOUT);
}

/* ---- Sources ----------------------------------------------------------------------------------- */

/* In the second round the dialer gives up during the partition. */
TEST(partition_stalls_a_request_until_it_heals, .end = 2)
{
    partition(client, server);
    int fd = dial_and_send(addresses.advertised_peer, rp_view_text("ping"));
    run_for(2 * RP_NS_PER_S);
    ck_assert(!is_ready(listener, POLLIN, 0));
    if (_i == 1) {
        (void)close(fd);
    }
    sim_net_heal(world->net);
    run_for(5 * RP_NS_PER_S);
    ck_assert_uint_eq(receive_request().length_bytes, _i == 1 ? 0 : 4);
}

static void drop_capabilities(void)
{
    struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
    const struct __user_cap_data_struct none[_LINUX_CAPABILITY_U32S_3] = {{0}};
    ck_assert_int_eq(syscall(SYS_capset, &header, none), 0);
}

/* A process that watches its acknowledgements can tell a cut link from a slow peer. In the second round, the proxy has
 * only the rights of an ordinary user. */
TEST(bytes_are_not_acknowledged_across_a_partition, .end = 2)
{
    if (_i == 1) {
        drop_capabilities();
    }
    int fd = dial_and_send(addresses.advertised_peer, rp_view_text("ping")), unacknowledged = 0;
    run_for(100 * MS);
    int accepted = accept(listener, NULL, NULL);
    partition(client, server);
    run_for(MS);
    ck_assert_int_eq(send(fd, "again", 5, 0), 5);
    (void)poll(NULL, 0, 100); /* longer than a delayed acknowledgement */
    ck_assert_int_eq(ioctl(fd, TIOCOUTQ, &unacknowledged), 0);
    ck_assert_int_ge(unacknowledged, 5);

    char bytes[16];
    sim_net_heal(world->net);
    while (recv(accepted, bytes, sizeof bytes, MSG_DONTWAIT | MSG_PEEK) < 9) {
        (void)poll(NULL, 0, 10); /* The kernel retransmits in real time. */
        run_for(10 * MS);
    }
    ck_assert_mem_eq(bytes, "pingagain", 9);
}

TEST(bytes_pass_against_a_one_way_partition)
{
    char bytes[16];
    int fd = dial_and_send(addresses.advertised_peer, rp_view_text("ping"));
    run_for(100 * MS);
    int accepted = accept(listener, NULL, NULL);
    sim_net_partition(world->net, &server->site, 1, &client->site, 1, true, 0);
    run_for(MS);
    ck_assert_int_eq(send(fd, "again", 5, 0), 5);
    run_for(100 * MS);
    ck_assert_int_eq(recv(accepted, bytes, sizeof bytes, MSG_DONTWAIT), 9);
}

/* Arc gives up a handshake after 400 ms. A burst of such connections would block the consensus port of its peer. */
TEST(consensus_dial_that_is_given_up_early_never_arrives, .end = 2)
{
    listener = listen_on(addresses.raft);
    partition(client, server);
    int fd = dial_and_send(addresses.advertised_raft, rp_view_text("ping"));
    run_for(400 * MS);
    if (_i == 1) {
        (void)close(fd);
    }
    run_for(100 * MS);
    sim_net_heal(world->net);
    run_for(5 * RP_NS_PER_S);
    ck_assert_int_eq(is_ready(listener, POLLIN, 0), _i == 0);
}

/* The third pod is a child process, whose own child dials. Only the client is cut off. */
TEST(connection_of_a_descendant_belongs_to_its_pod)
{
    int pipes[2];
    char byte;
    ck_assert_int_eq(socketpair(AF_UNIX, SOCK_STREAM, 0, pipes), 0);
    partition(client, server);
    const pid_t child = fork();
    if (child == 0) {
        (void)close(pipes[0]);
        if (fork() == 0) {
            (void)dial_and_send(addresses.advertised_peer, rp_view_text("ping"));
            _exit(write(pipes[1], "", 1) != 1 || read(pipes[1], &byte, 1) != 0);
        }
        _exit(wait(NULL) < 0);
    }
    live_proxy_set_process(proxy, third, child);
    ck_assert_int_eq(read(pipes[0], &byte, 1), 1);
    ck_assert(rp_view_is(receive_request(), "ping"));
    (void)close(pipes[0]);
    ck_assert_int_eq(waitpid(child, NULL, 0), child);
}

/* The process sends its notice and ends before the proxy has accepted the connection. */
TEST(leave_notice_of_an_ended_process_arrives_unless_it_is_cut_off, .end = 2)
{
    const struct rp_view notice = encode((struct rp_message){
        RP_MSG_LEAVE_NOTIFY, .as.leave_notify = {.node_id = sim_pod_id(client)}});
    partition(_i == 0 ? third : client, server);
    (void)close(dial_and_send(addresses.advertised_peer, notice));
    client->state = SIM_POD_STOPPING;
    live_proxy_detach(proxy, client, false);
    client->state = SIM_POD_DOWN;
    ck_assert_uint_eq(receive_request().length_bytes, _i == 0 ? notice.length_bytes : 0);
}

TEST(connection_of_unknown_source_is_dropped)
{
    (void)close(dial_and_send(addresses.advertised_peer, rp_view_text("anonymous")));
    ck_assert_uint_eq(receive_request().length_bytes, 0);
}

/* ---- Forged addresses -------------------------------------------------------------------------- */

TEST(forged_address_is_replaced_by_a_listener)
{
    (void)dial_and_send(addresses.advertised_peer, join_from("peer.invalid:80"));
    const struct rp_view request = receive_request();
    const char *own = live_proxy_translate(proxy, rp_view_text("peer.invalid:80"));
    ck_assert_mem_eq(own, "127.", 4);
    ck_assert(rp_view_equal(request, join_from(own)));
    ck_assert_ptr_null(live_proxy_error(proxy));
}

TEST(forged_address_with_a_nul_does_not_shadow_the_true_one)
{
    const char *own = addresses.advertised_peer;
    ck_assert_str_ne(live_proxy_translate(proxy, rp_view_make(own, strlen(own) + 1)), own);
    ck_assert_str_eq(live_proxy_translate(proxy, rp_view_text(own)), own);
}

/* In the first round the address is the proxy's own. */
TEST(split_message_with_a_forged_address_is_never_completed, .end = 2)
{
    const struct rp_view join = join_from(_i == 0 ? addresses.advertised_peer : "peer.invalid:80");
    ck_assert_int_eq(
        sim_net_segment(world->net, client->site, server->site, &(size_t){7}, 1, false), 0);
    (void)dial_and_send(addresses.advertised_peer, join);
    ck_assert_int_eq(receive_request().length_bytes == join.length_bytes, _i == 0);
    ck_assert_int_eq(live_proxy_error(proxy) == NULL, _i == 0);
}

TEST(command_with_a_forged_address_is_an_error)
{
    struct rp_buffer command;
    rp_buffer_init(&command, sim_libc_alloc(), 1024);
    const struct rp_node_record node = {.id = rp_view_text("x"),
                                        .address = rp_view_text("peer.invalid:80")};
    ck_assert_int_eq(rp_command_encode_node(&command, RP_CMD_ADD_NODE, &node), 0);
    (void)dial_and_send(
        addresses.advertised_peer,
        encode((struct rp_message){RP_MSG_FORWARD_APPLY, .as.forward_apply.command_json = {
                                                             rp_buffer_view(&command), true}}));
    rp_buffer_clear(&command);
    ck_assert_uint_eq(receive_request().length_bytes, 0);
    ck_assert_ptr_nonnull(strstr(live_proxy_error(proxy), "forged address"));
}

/* ---- Hostile peers ----------------------------------------------------------------------------- */

TEST(hostile_server_withholds_its_answer_and_its_close)
{
    const struct fault_hostile_spec spec = {FAULT_HOSTILE_NEVER_ACK, .chance = SIM_CHANCE_ALWAYS};
    sim_pod_set_hostile(server, &spec, 0);
    int fd = dial_and_send(addresses.advertised_peer,
                           encode((struct rp_message){.type = RP_MSG_FETCH_FILE}));
    run_for(100 * MS);
    int accepted = accept(listener, NULL, NULL);
    char request[1024];
    ck_assert_int_gt(recv(accepted, request, sizeof request, 0), 0);
    const struct rp_view ack = encode((struct rp_message){
        RP_MSG_FETCH_FILE_ACK, .as.fetch_file_ack = {.status = rp_view_text("ok")}});
    ck_assert_int_gt(send(accepted, ack.bytes, ack.length_bytes, 0), 0);
    (void)close(accepted);
    run_for(RP_NS_PER_S);
    ck_assert(!is_ready(fd, POLLIN, 0));
    sim_pod_set_hostile(server, NULL, 0);
    run_for(100 * MS);
    ck_assert_int_eq(recv(fd, request, sizeof request, 0), 0);
}

/* ---- Slow links -------------------------------------------------------------------------------- */

/* The link would need seconds for what the sender has buffered. In the second round the sender is held up. */
TEST(reset_discards_what_waits_for_a_slow_link, .end = 2)
{
    static uint8_t bytes[1 << 20];
    const struct sim_link_faults slow = {.bandwidth_bytes_per_s = 10000};
    sim_net_set_link(world->net, client->site, server->site, &slow);
    int fd = dial_and_send(addresses.advertised_peer, rp_view_text(""));
    for (int round = 0; round < 3; round += 1) {
        (void)send(fd, bytes, _i == 0 ? 20000 : sizeof bytes, 0);
        run_for(100 * MS);
    }
    int accepted = accept(listener, NULL, NULL);
    const struct linger at_once = {.l_onoff = 1};
    ck_assert_int_eq(setsockopt(fd, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once), 0);
    (void)close(fd);
    run_for(RP_NS_PER_S);
    ck_assert(is_ready(accepted, POLLERR, 0));
}
