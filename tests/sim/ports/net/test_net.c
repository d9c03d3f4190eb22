#include <stdio.h>
#include <stdlib.h>

#include "protocol/base/error.h"
#include "sim/ports/net/net.h"
#include "sim/ports/store/body.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

#define TOTAL_BYTES ((size_t)4 << 20)

/* One process: it counts what it is told and may echo nothing. */
struct peer {
    struct sim_endpoint *endpoint;
    const struct rp_net_port *port;
    rp_conn conn;
    int accepted_count, connected_count, ended_count, writable_count, piece_count;
    int connect_error, end_error;
    size_t received_bytes;
    sim_body_key key;
    bool is_in_order, closes_on_accept;
    rp_time_ns told_ns;
    size_t left_bytes; /* still to send of the body */
    struct world *world;
};

struct world {
    struct test_alloc test;
    struct sim_event_queue *queue;
    struct sim_bodies *bodies;
    struct sim_trace *trace;
    struct sim_dns *dns;
    struct sim_reach reach;
    struct sim_net *net;
    struct peer left, right;
    sim_site left_site, right_site;
};

static void on_accepted(void *context, rp_conn conn)
{
    struct peer *peer = context;
    peer->accepted_count += 1;
    peer->conn = conn;
    if (peer->closes_on_accept) {
        peer->port->close(peer->port->state, conn);
    }
}

static void on_connected(void *context, rp_conn conn, int error)
{
    struct peer *peer = context;
    ck_assert_uint_eq(conn, peer->conn);
    peer->connected_count += 1;
    peer->connect_error = error;
    peer->told_ns = sim_event_queue_now(peer->world->queue);
}

static void on_received(void *context, rp_conn conn, struct rp_chunk chunk)
{
    struct peer *peer = context;
    uint8_t expected[64];
    ck_assert_uint_eq(conn, peer->conn);
    size_t part = chunk.length_bytes < sizeof expected ? chunk.length_bytes : sizeof expected;
    sim_body_fill(peer->world->bodies, peer->key, peer->received_bytes, expected, part);
    peer->is_in_order =
        peer->is_in_order && memcmp(expected, rp_chunk_view(chunk).bytes, part) == 0;
    peer->received_bytes += chunk.length_bytes;
    peer->piece_count += 1;
}

static void feed(struct peer *peer)
{
    while (peer->left_bytes > 0) {
        struct rp_chunk chunk;
        uint64_t offset = TOTAL_BYTES - peer->left_bytes;
        ck_assert_int_eq(
            sim_body_chunk(peer->world->bodies, peer->key, offset, peer->left_bytes, &chunk), 0);
        size_t taken = peer->port->send(peer->port->state, peer->conn, chunk);
        bool is_full = taken < chunk.length_bytes;
        rp_block_release(chunk.block);
        peer->left_bytes -= taken;
        if (is_full) {
            return;
        }
    }
}

static void on_writable(void *context, rp_conn conn)
{
    struct peer *peer = context;
    ck_assert_uint_eq(conn, peer->conn);
    peer->writable_count += 1;
    feed(peer);
}

static void on_ended(void *context, rp_conn conn, int error)
{
    struct peer *peer = context;
    ck_assert_uint_eq(conn, peer->conn);
    peer->ended_count += 1;
    peer->end_error = error;
}

static void peer_attach(struct world *world, struct peer *peer, sim_site site, const char *address)
{
    struct rp_net_events events = {peer,        on_accepted, on_connected,
                                   on_received, on_writable, on_ended};
    memset(peer, 0, sizeof *peer);
    peer->world = world;
    peer->is_in_order = true;
    peer->key = 7;
    ck_assert_int_eq(sim_net_attach(world->net, site, rp_view_text(address), NULL, &peer->endpoint),
                     0);
    sim_endpoint_events(peer->endpoint, &events);
    peer->port = sim_endpoint_port(peer->endpoint);
}

static void world_make_slow(struct world *world, uint64_t bandwidth_bytes_per_s)
{
    memset(world, 0, sizeof *world);
    test_alloc_init(&world->test);
    const struct rp_alloc *alloc = &world->test.alloc;
    world->queue = sim_event_queue_new(alloc);
    world->bodies = sim_bodies_new(alloc);
    world->trace = sim_trace_new(alloc);
    world->dns = sim_dns_new(alloc, 1);
    struct sim_net_spec spec = {.alloc = alloc,
                                .window_bytes = SIM_NET_WINDOW_BYTES,
                                .queue = world->queue,
                                .trace = world->trace,
                                .dns = world->dns,
                                .reach = &world->reach,
                                .seed = 1,
                                .latency_ns = {RP_NS_PER_MS, RP_NS_PER_MS},
                                .bandwidth_bytes_per_s = bandwidth_bytes_per_s};
    world->net = sim_net_new(&spec);
    world->left_site = sim_net_site(world->net, rp_view_text("left"));
    world->right_site = sim_net_site(world->net, rp_view_text("right"));
    peer_attach(world, &world->left, world->left_site, "10.0.0.1:9100");
    peer_attach(world, &world->right, world->right_site, "10.0.0.2:9100");
}

static void world_make(struct world *world)
{
    world_make_slow(world, 1250000000);
}

static void world_clear(struct world *world)
{
    sim_net_free(world->net);
    sim_dns_free(world->dns);
    sim_trace_free(world->trace);
    sim_bodies_free(world->bodies);
    sim_event_queue_free(world->queue);
    ck_assert_uint_eq(world->test.live_count, 0);
}

static void run_for(struct world *world, rp_time_ns duration_ns)
{
    rp_time_ns end_ns = sim_event_queue_now(world->queue) + duration_ns;
    while (sim_event_queue_next_time(world->queue) <= end_ns) {
        sim_event_queue_step(world->queue);
    }
    sim_event_queue_advance(world->queue, end_ns);
}

static void dial(struct world *world, const char *address)
{
    struct peer *left = &world->left;
    ck_assert_int_eq(left->port->dial(left->port->state, rp_view_text(address), &left->conn), 0);
}

static void dial_right(struct world *world)
{
    world->right.port->listen(world->right.port->state);
    dial(world, "10.0.0.2:9100");
    run_for(world, 10 * RP_NS_PER_MS);
    ck_assert_int_eq(world->left.connected_count, 1);
    ck_assert_int_eq(world->right.accepted_count, 1);
}

/* A dial takes one round trip of the links' latency. */
TEST(dial_takes_one_round_trip)
{
    struct world world;
    world_make(&world);
    dial_right(&world);
    ck_assert_int_eq(world.left.connect_error, 0);
    ck_assert_uint_eq(world.left.told_ns, 2 * RP_NS_PER_MS);
    world_clear(&world);
}

/* A host without a listener refuses; an address without a host never answers. */
TEST(dial_without_listener_is_refused_and_without_host_silent)
{
    struct world world;
    world_make(&world);
    dial(&world, "10.0.0.2:9100");
    run_for(&world, RP_NS_PER_S);
    ck_assert_int_eq(world.left.connect_error, RP_ERR_REFUSED);
    ck_assert_uint_eq(world.left.told_ns, 2 * RP_NS_PER_MS);
    dial(&world, "10.0.0.9:9100");
    run_for(&world, 3600 * RP_NS_PER_S);
    ck_assert_int_eq(world.left.connected_count, 1);
    world_clear(&world);
}

/* An address that was left answers from where it is forwarded to, whatever way the message takes, until
 * somebody lives there again or the forwarding ends. */
TEST(left_address_answers_from_elsewhere_until_somebody_lives_there)
{
    struct world world;
    struct peer former;
    struct rp_view host = rp_view_text("10.0.0.3");
    world_make(&world);
    peer_attach(&world, &former, world.right_site, "10.0.0.3:9100");
    sim_net_detach(former.endpoint, SIM_NET_PROCESS_ENDED);
    sim_net_vacate(world.net, rp_view_text("10.0.0.3:9100"));
    world.right.port->listen(world.right.port->state);
    dial(&world, "10.0.0.3:9100");
    run_for(&world, RP_NS_PER_S / 2);
    ck_assert_int_eq(world.left.connected_count, 0);

    sim_net_forward(world.net, host, rp_view_text("10.0.0.2"));
    run_for(&world, 2 * RP_NS_PER_S); /* the dial is sent again */
    ck_assert_int_eq(world.left.connected_count, 1);
    ck_assert_int_eq(world.left.connect_error, 0);
    ck_assert_int_eq(world.right.accepted_count, 1);
    dial(&world, "10.0.0.3:9101"); /* the port counts there as everywhere */
    run_for(&world, RP_NS_PER_S);
    ck_assert_int_eq(world.left.connect_error, RP_ERR_REFUSED);

    peer_attach(&world, &former, world.left_site, "10.0.0.3:9100");
    former.port->listen(former.port->state);
    dial(&world, "10.0.0.3:9100");
    run_for(&world, RP_NS_PER_S);
    ck_assert_int_eq(former.accepted_count, 1);
    ck_assert_int_eq(world.right.accepted_count, 1);
    sim_net_detach(former.endpoint, SIM_NET_HOST_LOST);

    sim_net_forward(world.net, host, rp_view_make(NULL, 0));
    dial(&world, "10.0.0.3:9100");
    run_for(&world, RP_NS_PER_S);
    ck_assert_int_eq(world.right.accepted_count, 1);
    world_clear(&world);
}

/* More than the window goes through in order, the sender being held up meanwhile. */
TEST(body_beyond_window_arrives_whole_and_in_order)
{
    struct world world;
    world_make(&world);
    dial_right(&world);
    world.left.left_bytes = TOTAL_BYTES;
    feed(&world.left);
    ck_assert_uint_eq(world.left.left_bytes, TOTAL_BYTES - SIM_NET_WINDOW_BYTES);
    run_for(&world, RP_NS_PER_S);
    ck_assert_uint_eq(world.right.received_bytes, TOTAL_BYTES);
    ck_assert(world.right.is_in_order);
    ck_assert_int_gt(world.left.writable_count, 0);
    world.left.port->close(world.left.port->state, world.left.conn);
    run_for(&world, RP_NS_PER_S);
    ck_assert_int_eq(world.right.ended_count, 1);
    ck_assert_int_eq(world.right.end_error, 0);
    world_clear(&world);
}

/* A receiver that pauses holds its sender up at the window. */
TEST(pause_holds_the_sender_up)
{
    struct world world;
    world_make(&world);
    dial_right(&world);
    world.right.port->pause(world.right.port->state, world.right.conn, true);
    world.left.left_bytes = TOTAL_BYTES;
    feed(&world.left);
    run_for(&world, RP_NS_PER_S);
    ck_assert_uint_eq(world.right.received_bytes, 0);
    ck_assert_int_eq(world.left.writable_count, 0);
    world.right.port->pause(world.right.port->state, world.right.conn, false);
    run_for(&world, RP_NS_PER_S);
    ck_assert_uint_eq(world.right.received_bytes, TOTAL_BYTES);
    world_clear(&world);
}

/* Nothing passes a partition, nothing fails because of it, and all comes after the healing. */
TEST(partition_stalls_until_healed)
{
    struct world world;
    world_make(&world);
    dial_right(&world);
    sim_net_partition(world.net, &world.left_site, 1, &world.right_site, 1, false, 0);
    world.left.left_bytes = TOTAL_BYTES;
    feed(&world.left);
    run_for(&world, 100 * RP_NS_PER_S);
    ck_assert_uint_eq(world.right.received_bytes, 0);
    ck_assert_int_eq(world.left.ended_count, 0);
    sim_net_heal(world.net);
    run_for(&world, 300 * RP_NS_PER_S);
    ck_assert_uint_eq(world.right.received_bytes, TOTAL_BYTES);
    ck_assert(world.right.is_in_order);
    world_clear(&world);
}

/* What a link loses for good holds up its own connections, and nobody else's to the same site. */
TEST(loss_on_one_link_delays_no_other)
{
    struct world world;
    struct peer other;
    sim_site other_site;
    world_make(&world);
    other_site = sim_net_site(world.net, rp_view_text("other"));
    peer_attach(&world, &other, other_site, "10.0.0.3:9100");
    world.right.port->listen(world.right.port->state);
    ck_assert_int_eq(
        other.port->dial(other.port->state, rp_view_text("10.0.0.2:9100"), &other.conn), 0);
    run_for(&world, 10 * RP_NS_PER_MS);
    dial(&world, "10.0.0.2:9100");
    run_for(&world, 10 * RP_NS_PER_MS);
    ck_assert_int_eq(world.right.accepted_count, 2);
    struct sim_link_faults faults = {.has_loss = true, .loss = SIM_CHANCE_ALWAYS};
    sim_net_set_link(world.net, other_site, world.right_site, &faults);
    other.left_bytes = TOTAL_BYTES;
    feed(&other);
    world.left.left_bytes = TOTAL_BYTES;
    feed(&world.left);
    run_for(&world, RP_NS_PER_S);
    ck_assert_uint_eq(world.right.received_bytes, TOTAL_BYTES);
    ck_assert(world.right.is_in_order);
    world_clear(&world);
}

/* Bytes for a connection that was closed are answered with a reset. */
TEST(send_to_a_closed_connection_is_reset)
{
    struct world world;
    world_make(&world);
    world.right.closes_on_accept = true;
    dial_right(&world);
    ck_assert_int_eq(world.left.ended_count, 1);
    ck_assert_int_eq(world.left.end_error, 0);
    world.left.left_bytes = 1000;
    feed(&world.left);
    run_for(&world, RP_NS_PER_S);
    ck_assert_int_eq(world.left.ended_count, 2);
    ck_assert_int_eq(world.left.end_error, RP_ERR_RESET);
    ck_assert_uint_eq(sim_net_live_connections(world.net), 0);
    world_clear(&world);
}

/* A process that dies ends its connections; a host that dies falls silent. */
TEST(process_death_ends_and_host_death_is_silent, .end = 2)
{
    struct world world;
    world_make(&world);
    dial_right(&world);
    sim_net_detach(world.right.endpoint, _i == 0 ? SIM_NET_PROCESS_ENDED : SIM_NET_HOST_LOST);
    run_for(&world, 100 * RP_NS_PER_S);
    ck_assert_int_eq(world.left.ended_count, _i == 0 ? 1 : 0);
    world_clear(&world);
}

/* Bytes that a cut holds up, of a connection that its process has closed already: the kernel goes on
 * sending them, also when the process has ended; a host that was lost sends nothing again, and neither does a
 * pod that was taken away. */
static const struct {
    const char *name;
    bool ends, is_host_lost, is_vacated;
    size_t received_bytes;
} LEFT_BEHIND[] = {
    {"closed", false, false, false, 100},
    {"process ended", true, false, false, 100},
    {"host lost", true, true, false, 0},
    {"pod taken away", true, false, true, 0},
};
TEST(lost_host_sends_nothing_again, .end = 4)
{
    struct world world;
    struct rp_chunk chunk;
    world_make(&world);
    dial_right(&world);
    sim_net_partition(world.net, &world.left_site, 1, &world.right_site, 1, true, 0);
    ck_assert_int_eq(sim_body_chunk(world.bodies, 7, 0, 100, &chunk), 0);
    ck_assert_uint_eq(world.left.port->send(world.left.port->state, world.left.conn, chunk), 100);
    rp_block_release(chunk.block);
    world.left.port->close(world.left.port->state, world.left.conn);
    run_for(&world, RP_NS_PER_S);
    if (LEFT_BEHIND[_i].ends) {
        char address[64];
        struct rp_view view = sim_endpoint_address(world.left.endpoint);
        snprintf(address, sizeof address, "%.*s", (int)view.length_bytes, (const char *)view.bytes);
        sim_net_detach(world.left.endpoint,
                       LEFT_BEHIND[_i].is_host_lost ? SIM_NET_HOST_LOST : SIM_NET_PROCESS_ENDED);
        world.left.endpoint = NULL;
        if (LEFT_BEHIND[_i].is_vacated) {
            sim_net_vacate(world.net, rp_view_text(address));
        }
    }
    sim_net_heal(world.net);
    run_for(&world, 100 * RP_NS_PER_S);
    ck_assert_msg(world.right.received_bytes == LEFT_BEHIND[_i].received_bytes, "%s: %zu bytes",
                  LEFT_BEHIND[_i].name, world.right.received_bytes);
    world_clear(&world);
}

/* A segmented link cuts the stream into the sizes asked for. */
TEST(segment_cuts_into_single_bytes)
{
    struct world world;
    world_make(&world);
    size_t size = 1;
    ck_assert_int_eq(sim_net_segment(world.net, world.left_site, world.right_site, &size, 1, false),
                     0);
    dial_right(&world);
    world.left.left_bytes = TOTAL_BYTES;
    struct rp_chunk chunk;
    ck_assert_int_eq(sim_body_chunk(world.bodies, 7, 0, 100, &chunk), 0);
    ck_assert_uint_eq(world.left.port->send(world.left.port->state, world.left.conn, chunk), 100);
    rp_block_release(chunk.block);
    run_for(&world, RP_NS_PER_S);
    ck_assert_int_eq(world.right.piece_count, 100);
    ck_assert(world.right.is_in_order);
    world_clear(&world);
}

/* ---- Datagrams and links ------------------------------------------------------------------------- */

struct mail {
    uint8_t seen[64];
    size_t count, resent_count;
    uint64_t session;
};

static void on_mail(void *context, const struct sim_net_arrival *arrival, struct rp_chunk chunk)
{
    struct mail *mail = context;
    mail->resent_count += arrival->is_resent;
    mail->session = arrival->session;
    ck_assert_uint_lt(mail->count, sizeof mail->seen);
    mail->seen[mail->count++] = rp_chunk_view(chunk).bytes[0];
}

/* A hundred bytes on the links. */
static void send_letter_to(struct world *world, struct rp_view address, uint8_t number)
{
    struct rp_block *block = NULL;
    uint8_t *bytes = NULL;
    ck_assert_int_eq(rp_block_new(&world->test.alloc, 1, &block, &bytes), 0);
    bytes[0] = number;
    sim_net_datagram(world->left.endpoint, address, rp_chunk_of(block), 100);
    rp_block_release(block);
}

static void send_letter(struct world *world, uint8_t number)
{
    send_letter_to(world, sim_endpoint_address(world->right.endpoint), number);
}

static void send_mail(struct world *world, uint8_t count, struct mail *mail)
{
    memset(mail, 0, sizeof *mail);
    sim_endpoint_datagrams(world->right.endpoint, mail, on_mail);
    for (uint8_t number = 0; number < count; number += 1) {
        send_letter(world, number);
    }
    run_for(world, 10 * RP_NS_PER_S);
}

static bool is_sorted(const struct mail *mail)
{
    for (size_t at = 1; at < mail->count; at += 1) {
        if (mail->seen[at] < mail->seen[at - 1]) {
            return false;
        }
    }
    return true;
}

/* Datagrams of one link come once and in order, unless duplicate or reorder say otherwise. */
TEST(datagrams_come_twice_or_out_of_order_when_told, .end = 3)
{
    struct world world;
    struct mail mail;
    world_make(&world);
    struct sim_link_faults faults = {.has_latency = true, .latency_ns = {1000000, 9000000}};
    faults.duplicate = _i == 1 ? SIM_CHANCE_ALWAYS : 0;
    faults.reorder = _i == 2 ? SIM_CHANCE_ALWAYS / 2 : 0;
    sim_net_set_link(world.net, world.left_site, world.right_site, &faults);
    send_mail(&world, 20, &mail);
    ck_assert_uint_eq(mail.count, _i == 1 ? 40 : 20);
    ck_assert_uint_eq(mail.resent_count, _i == 1 ? 20 : 0);
    ck_assert_uint_eq(mail.session, sim_endpoint_session(world.right.endpoint));
    ck_assert_int_eq(is_sorted(&mail), _i == 0);
    world_clear(&world);
}

/* A process that was gone is back: with a pause, what is sent before its end is lost. */
TEST(refused_sender_dials_again_after_its_pause, .end = 2)
{
    struct world world;
    struct mail mail = {0};
    struct rp_view address = rp_view_text("10.0.0.2:9100");
    world_make(&world);
    sim_net_set_redial(world.net, _i == 0 ? 0 : 250 * RP_NS_PER_MS);
    sim_net_detach(world.right.endpoint, SIM_NET_PROCESS_ENDED);
    send_letter_to(&world, address, 1);
    run_for(&world, 100 * RP_NS_PER_MS);
    peer_attach(&world, &world.right, world.right_site, "10.0.0.2:9100");
    sim_endpoint_datagrams(world.right.endpoint, &mail, on_mail);
    send_letter(&world, 2);
    run_for(&world, 200 * RP_NS_PER_MS);
    ck_assert_uint_eq(mail.count, _i == 0 ? 1 : 0);
    send_letter(&world, 3);
    run_for(&world, 100 * RP_NS_PER_MS);
    ck_assert_uint_eq(mail.count, _i == 0 ? 2 : 1);
    world_clear(&world);
}

static void set_firewall(struct world *world, rp_time_ns idle_s, bool is_reset)
{
    const struct sim_firewall_spec spec = {.idle_ns = idle_s * RP_NS_PER_S, .is_reset = is_reset};
    sim_net_firewall(world->net, &world->right_site, 1, &world->left_site, 1, &spec);
}

/* One byte from left to right, after that silence, and a second for it. */
static void say_after(struct world *world, rp_time_ns silence_s)
{
    run_for(world, silence_s * RP_NS_PER_S);
    world->left.left_bytes = 1;
    feed(&world->left);
    run_for(world, RP_NS_PER_S);
}

/* With a drop nobody is told, and the bytes come after the heal. A reset reaches the sender alone. */
TEST(firewall_forgets_an_idle_connection, .end = 2)
{
    struct world world;
    const bool is_reset = _i == 1;
    world_make(&world);
    dial_right(&world);
    run_for(&world, 100 * RP_NS_PER_S); /* before the firewall: that does not count */
    set_firewall(&world, 10, is_reset);
    say_after(&world, 8);
    say_after(&world, 8);
    ck_assert_uint_eq(world.right.received_bytes, 2);
    say_after(&world, 10);
    run_for(&world, 100 * RP_NS_PER_S);
    ck_assert_uint_eq(world.right.received_bytes, 2);
    ck_assert_int_eq(world.left.end_error, is_reset ? RP_ERR_RESET : 0);
    sim_net_heal(world.net);
    run_for(&world, SIM_NET_RTO_MAX_NS);
    ck_assert_uint_eq(world.right.received_bytes, is_reset ? 2 : 3);
    ck_assert_int_eq(world.right.ended_count, 0);
    world_clear(&world);
}

/* Neither a close nor an abort of the forgotten one is seen, and a new connection works. */
TEST(firewall_lets_new_connections_pass, .end = 2)
{
    struct world world;
    world_make(&world);
    set_firewall(&world, 10, false);
    dial_right(&world);
    run_for(&world, 11 * RP_NS_PER_S);
    (_i == 0 ? world.left.port->close : world.left.port->abort)(world.left.port->state,
                                                                world.left.conn);
    run_for(&world, RP_NS_PER_S);
    ck_assert_int_eq(world.right.ended_count, 0);
    dial(&world, "10.0.0.2:9100");
    say_after(&world, 1);
    ck_assert_uint_eq(world.right.received_bytes, 1);
    world_clear(&world);
}

/* What a partition holds up for longer than the firewall remembers does not come after it. */
TEST(firewall_forgets_during_a_partition, .end = 2)
{
    struct world world;
    world_make(&world);
    set_firewall(&world, 10, false);
    dial_right(&world);
    sim_net_isolate(world.net, world.left_site, (_i == 0 ? 5 : 20) * RP_NS_PER_S);
    say_after(&world, 0);
    run_for(&world, 100 * RP_NS_PER_S);
    ck_assert_uint_eq(world.right.received_bytes, _i == 0 ? 1 : 0);
    world_clear(&world);
}

static const struct {
    const char *name;
    rp_time_ns idle_s, silence_s;
    bool is_reset;
    size_t lost_count; /* of one letter a second */
} silences[] = {
    {"remembered", 20, 19, false, 0},
    {"dropped until the sender gives up", 20, 21, false, 11},
    {"reset", 20, 21, true, 1},
    {"closed before it is forgotten", 350, 400, false, 0},
};

TEST(firewall_forgets_the_connection_of_datagrams, .end = ROWS(silences))
{
    struct world world;
    struct mail mail = {0};
    world_make(&world);
    run_for(&world, RP_NS_PER_S);
    sim_endpoint_datagrams(world.right.endpoint, &mail, on_mail);
    set_firewall(&world, silences[_i].idle_s, silences[_i].is_reset);
    send_letter(&world, 0);
    run_for(&world, silences[_i].silence_s * RP_NS_PER_S);
    for (uint8_t number = 1; number <= 20; number += 1) {
        send_letter(&world, number);
        run_for(&world, RP_NS_PER_S);
    }
    ck_assert_msg(mail.count == 21 - silences[_i].lost_count, "%s: %zu came", silences[_i].name,
                  mail.count);
    world_clear(&world);
}

/* What is sent at the moment in which a slow link recovers does not overtake what waited before it. */
TEST(recovered_link_keeps_the_order)
{
    struct world world;
    struct mail mail = {0};
    world_make(&world);
    struct sim_link_faults slow = {.bandwidth_bytes_per_s = 10};
    sim_net_set_link(world.net, world.left_site, world.right_site, &slow);
    sim_endpoint_datagrams(world.right.endpoint, &mail, on_mail);
    for (uint8_t number = 0; number < 20; number += 1) {
        if (number == 10) {
            sim_net_heal(world.net);
        }
        send_letter(&world, number);
    }
    run_for(&world, RP_NS_PER_S);
    ck_assert_uint_eq(mail.count, 20);
    ck_assert(is_sorted(&mail));
    world_clear(&world);
}

static void end_trouble(struct world *world, bool is_healed)
{
    static const struct sim_link_faults NONE;
    if (is_healed) {
        sim_net_heal(world->net);
        return;
    }
    sim_net_set_link(world->net, world->left_site, world->right_site, &NONE);
    sim_net_stall(world->net, world->left_site, world->right_site, 0);
}

/* What gathered before a slow or stalled line is not kept back when that is over, and keeps its order. */
TEST(recovered_line_delivers_what_waited, .end = 4)
{
    struct world world;
    struct mail mail;
    world_make(&world);
    dial_right(&world);
    struct sim_link_faults slow = {.bandwidth_bytes_per_s = 10};
    if (_i % 2 == 0) {
        sim_net_set_link(world.net, world.left_site, world.right_site, &slow);
    } else {
        sim_net_stall(world.net, world.left_site, world.right_site, 3600 * RP_NS_PER_S);
    }
    world.left.left_bytes = TOTAL_BYTES;
    feed(&world.left);
    send_mail(&world, 20, &mail);
    ck_assert_uint_eq(mail.count, 0);
    end_trouble(&world, _i / 2 == 0);
    run_for(&world, RP_NS_PER_S);
    ck_assert_uint_eq(mail.count, 20);
    ck_assert(is_sorted(&mail));
    ck_assert_uint_eq(world.right.received_bytes, TOTAL_BYTES);
    ck_assert(world.right.is_in_order);
    world_clear(&world);
}

/* A line that gets ten times faster needs a tenth of the time for what waits. */
TEST(faster_line_shortens_the_wait)
{
    struct world world;
    struct mail mail;
    world_make(&world);
    struct sim_link_faults faults = {.bandwidth_bytes_per_s = 10};
    sim_net_set_link(world.net, world.left_site, world.right_site, &faults);
    send_mail(&world, 20, &mail); /* 10 s each, and 10 s pass */
    faults.bandwidth_bytes_per_s = 100;
    sim_net_set_link(world.net, world.left_site, world.right_site, &faults);
    run_for(&world, 10 * RP_NS_PER_S);
    ck_assert_uint_ge(mail.count, 10);
    ck_assert_uint_le(mail.count, 12);
    run_for(&world, 10 * RP_NS_PER_S);
    ck_assert_uint_eq(mail.count, 20);
    ck_assert(is_sorted(&mail));
    world_clear(&world);
}

/* Datagrams that wait in a pipe move with their link, keep their order, and are not overtaken by new ones. */
TEST(leaving_a_pipe_keeps_the_order, .end = 3)
{
    struct world world;
    struct mail mail = {0};
    world_make(&world);
    struct sim_link_faults faults = {.pipe = sim_net_new_pipe(world.net, 10, NULL, 0, NULL, 0)};
    sim_net_set_link(world.net, world.left_site, world.right_site, &faults);
    ck_assert_uint_eq(sim_net_bandwidth(world.net, world.left_site, world.right_site), 10);
    sim_endpoint_datagrams(world.right.endpoint, &mail, on_mail);
    for (uint8_t number = 0; number < 20; number += 1) {
        if (number == 10 && _i != 0) {
            sim_net_heal(world.net);
        }
        if (number == 10 && _i != 1) {
            faults.pipe = sim_net_new_pipe(world.net, 10000, NULL, 0, NULL, 0);
            sim_net_set_link(world.net, world.left_site, world.right_site, &faults);
        }
        send_letter(&world, number);
    }
    run_for(&world, RP_NS_PER_S);
    ck_assert_uint_eq(mail.count, 20);
    ck_assert(is_sorted(&mail));
    world_clear(&world);
}

static void send_some(struct world *world, size_t offset, size_t length)
{
    struct rp_chunk chunk;
    ck_assert_int_eq(sim_body_chunk(world->bodies, 7, offset, length, &chunk), 0);
    const struct rp_net_port *port = world->left.port;
    ck_assert_uint_eq(port->send(port->state, world->left.conn, chunk), length);
    rp_block_release(chunk.block);
}

/* Pieces that come within a millisecond are given as one. */
TEST(coalesced_pieces_come_as_one, .end = 2)
{
    struct world world;
    world_make(&world);
    if (_i == 1) {
        ck_assert_int_eq(
            sim_net_segment(world.net, world.left_site, world.right_site, NULL, 0, true), 0);
    }
    dial_right(&world);
    for (size_t piece = 0; piece < 5; piece += 1) {
        send_some(&world, piece * 100, 100);
    }
    run_for(&world, RP_NS_PER_S);
    ck_assert_int_eq(world.right.piece_count, _i == 1 ? 1 : 5);
    ck_assert_uint_eq(world.right.received_bytes, 500);
    ck_assert(world.right.is_in_order);
    world_clear(&world);
}

/* A stream that comes together and is read in small sizes is copied about once, however much of it waits. */
TEST(coalesced_stream_in_small_sizes_is_copied_once)
{
    struct world world;
    world_make(&world);
    size_t size = 64;
    ck_assert_int_eq(sim_net_segment(world.net, world.left_site, world.right_site, &size, 1, true),
                     0);
    dial_right(&world);
    world.left.left_bytes = TOTAL_BYTES;
    size_t before_bytes = world.test.asked_bytes;
    feed(&world.left);
    run_for(&world, 60 * RP_NS_PER_S);
    ck_assert_uint_eq(world.right.received_bytes, TOTAL_BYTES);
    ck_assert(world.right.is_in_order);
    ck_assert_uint_lt(world.test.asked_bytes - before_bytes, 8 * (size_t)TOTAL_BYTES);
    world_clear(&world);
}

/* A piece that is late on its way (lost often, or on a slow link) holds up nobody else's. */
TEST(late_piece_holds_up_its_own_connection_only)
{
    struct world world;
    struct mail mail;
    world_make(&world);
    dial_right(&world);
    struct sim_link_faults faults = {.late_ns = 100 * RP_NS_PER_S};
    sim_net_set_link(world.net, world.left_site, world.right_site, &faults);
    send_some(&world, 0, 100);
    faults.late_ns = 0;
    sim_net_set_link(world.net, world.left_site, world.right_site, &faults);
    send_mail(&world, 3, &mail);
    ck_assert_uint_eq(mail.count, 3);
    ck_assert_uint_eq(world.right.received_bytes, 0);
    run_for(&world, 100 * RP_NS_PER_S);
    ck_assert_uint_eq(world.right.received_bytes, 100);
    world_clear(&world);
}

/* A handle is never used again, unless the world is told to. */
TEST(handles_are_used_again_when_told, .end = 2)
{
    struct world world;
    world_make(&world);
    sim_net_reuse_handles(world.net, _i == 1);
    dial_right(&world);
    rp_conn first = world.left.conn;
    world.left.port->close(world.left.port->state, first);
    run_for(&world, RP_NS_PER_S);
    world.right.port->close(world.right.port->state, world.right.conn);
    world.left.connected_count = world.right.accepted_count = 0;
    dial_right(&world);
    ck_assert_int_eq(world.left.conn == first, _i == 1);
    world_clear(&world);
}

/* Handles that were closed in any order are given out again from the lowest on. */
TEST(lowest_free_handle_comes_first)
{
    static const size_t CLOSED[] = {30, 2, 17}, GIVEN[] = {2, 17, 30};
    struct world world;
    rp_conn conns[40];
    world_make(&world);
    sim_net_reuse_handles(world.net, true);
    for (size_t row = 0; row < 40; row += 1) {
        dial(&world, "10.0.0.9:9100");
        conns[row] = world.left.conn;
    }
    for (size_t row = 0; row < 3; row += 1) {
        world.left.port->close(world.left.port->state, conns[CLOSED[row]]);
    }
    for (size_t row = 0; row < 3; row += 1) {
        dial(&world, "10.0.0.9:9100");
        ck_assert_uint_eq(world.left.conn, conns[GIVEN[row]]);
    }
    dial(&world, "10.0.0.9:9100");
    ck_assert_uint_eq(world.left.conn, conns[39] + 1);
    world_clear(&world);
}

/* An address that nobody had when it was dialed answers once somebody lives there. */
TEST(dial_finds_a_host_that_comes_later)
{
    struct world world;
    struct peer late;
    world_make(&world);
    dial(&world, "10.0.0.3:9100");
    run_for(&world, RP_NS_PER_S / 2);
    peer_attach(&world, &late, world.right_site, "10.0.0.3:9100");
    late.port->listen(late.port->state);
    run_for(&world, 2 * RP_NS_PER_S);
    ck_assert_int_eq(late.accepted_count, 1);
    world_clear(&world);
}

/* Healthy links share what says so; a fault of one is not that of another. */
TEST(fault_stays_with_its_link)
{
    const struct sim_link_faults faults = {.late_ns = RP_NS_PER_S};
    const size_t size_bytes = 1;
    struct world world;
    world_make(&world);
    sim_net_set_link(world.net, world.left_site, world.left_site, &faults);
    sim_net_stall(world.net, world.right_site, world.right_site, RP_NS_PER_S);
    ck_assert_int_eq(
        sim_net_segment(world.net, world.right_site, world.left_site, &size_bytes, 1, true), 0);
    ck_assert(!sim_net_is_clear(world.net, world.left_site, world.left_site));
    ck_assert(!sim_net_is_clear(world.net, world.right_site, world.right_site));
    ck_assert(sim_net_is_clear(world.net, world.left_site, world.right_site));
    dial_right(&world);
    world.left.left_bytes = 100;
    feed(&world.left);
    run_for(&world, 2 * RP_NS_PER_MS);
    ck_assert_int_eq(world.right.piece_count, 1);
    sim_net_heal(world.net);
    ck_assert(sim_net_is_clear(world.net, world.left_site, world.left_site));
    ck_assert(sim_net_is_clear(world.net, world.right_site, world.right_site));
    world_clear(&world);
}

/* Sites come one by one, so that the rows of links grow while some are in use. */
TEST(each_pair_of_sites_has_its_own_link)
{
    enum { SITE_COUNT = 70 };
    struct world world;
    world_make(&world);
    for (sim_site site = 0; site + 1 < SITE_COUNT;) {
        char id[16];
        (void)snprintf(id, sizeof id, "site-%u", (unsigned)site);
        site = sim_net_site(world.net, rp_view_text(id));
        for (sim_site from = 0; from < site; from += 1) {
            const struct sim_link_faults faults = {.late_ns = from * SITE_COUNT + site};
            sim_net_set_link(world.net, from, site, &faults);
        }
    }
    for (sim_site from = 0; from < SITE_COUNT; from += 1) {
        for (sim_site to = 2; to < SITE_COUNT; to += 1) {
            const rp_time_ns late_ns = from < to ? from * SITE_COUNT + to : 0;
            ck_assert_uint_eq(sim_net_link(world.net, from, to)->late_ns, late_ns);
        }
    }
    world_clear(&world);
}

/* ---- Shared lines -------------------------------------------------------------------------------- */

/* A consensus message has a connection of its own, and does not wait behind a body. */
TEST(datagram_does_not_wait_behind_a_body)
{
    struct world world;
    struct mail mail = {0};
    world_make_slow(&world, 100000);
    dial_right(&world);
    world.left.left_bytes = TOTAL_BYTES;
    feed(&world.left);
    run_for(&world, RP_NS_PER_S);
    sim_endpoint_datagrams(world.right.endpoint, &mail, on_mail);
    send_letter(&world, 1);
    run_for(&world, 4 * RP_NS_PER_MS); /* twice its millisecond on the line, and one of latency */
    ck_assert_uint_eq(mail.count, 1);
    run_for(&world, 9 * RP_NS_PER_S);
    ck_assert_uint_le(world.right.received_bytes, 1000000);
    ck_assert_uint_ge(world.right.received_bytes, 980000); /* and it comes steadily */
    ck_assert(world.right.is_in_order);
    world_clear(&world);
}

/* Bytes that are still on the line when their receiver closes: the sender hears of it when the next of
 * them arrive, and the rest takes nothing of the line. */
TEST(closed_connection_leaves_the_line)
{
    struct world world;
    world_make_slow(&world, 100000);
    dial_right(&world);
    world.left.left_bytes = TOTAL_BYTES;
    feed(&world.left); /* five seconds */
    run_for(&world, RP_NS_PER_S);
    world.right.port->close(world.right.port->state, world.right.conn);
    run_for(&world, 200 * RP_NS_PER_MS);
    ck_assert_int_eq(world.left.end_error, RP_ERR_RESET);
    ck_assert_uint_eq(sim_net_live_connections(world.net), 0);
    world.left.connected_count = world.right.accepted_count = 0;
    world.right.received_bytes = 0;
    dial_right(&world);
    world.left.left_bytes = TOTAL_BYTES;
    feed(&world.left);
    run_for(&world, RP_NS_PER_S);
    ck_assert_uint_ge(world.right.received_bytes, 90000);
    world_clear(&world);
}
