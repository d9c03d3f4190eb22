/* Sends stream chunks, datagrams and coarse pieces over links with shared bandwidth (line.h). */
#include <stdlib.h>

#include "protocol/base/panic.h"
#include "sim/base/builder.h"
#include "sim/base/memory.h"
#include "sim/ports/net/net_internal.h"

/* A stream that has a link to itself is split into this many chunks per second. A chunk is at least one packet. */
#define PIECES_PER_S 16
#define PACKET_BYTES 1460
/* Chunks shrink on a link with this many streams. Each stream then receives bytes about twice a second; otherwise a
 * short time-out could end every download before its first chunk. */
#define CROWDED_FLOW_COUNT 8

static struct sim_line *shared_link_new(struct sim_net *net, uint64_t bytes_per_s, uint64_t number,
                                        struct sim_meter *meter)
{
    struct sim_line *line = sim_allocate(&net->memory.alloc, sizeof *line);
    *line = (struct sim_line){
        .queue = net->spec.queue, .number = number, .bytes_per_s = bytes_per_s, .meter = meter};
    return line;
}

void net_site_make_lines(struct sim_net *net, struct net_site *site, uint64_t number)
{
    const uint64_t bytes_per_s = net->spec.bandwidth_bytes_per_s;
    const uint64_t shared_number =
        UINT64_C(1) << 63 | number << 1; /* distinct from every link's number */
    site->out_meter = sim_meters_add(net->spec.meters, SIM_METER_LINK_OUT, site->id, bytes_per_s);
    site->in_meter = sim_meters_add(net->spec.meters, SIM_METER_LINK_IN, site->id, bytes_per_s);
    if (net->is_shared) {
        site->out = shared_link_new(net, bytes_per_s, shared_number, site->out_meter);
        site->in = shared_link_new(net, bytes_per_s, shared_number | 1, site->in_meter);
    }
}

static struct sim_line *pipe_new(struct sim_net *net, uint64_t bytes_per_s,
                                 enum sim_meter_kind kind, struct rp_view name)
{
    const uint64_t first_number = UINT64_C(1) << 62; /* distinct from those of links and sites */
    RP_ASSERT(bytes_per_s > 0);
    if (net->drain == NULL) {
        net->drain = shared_link_new(net, 0, first_number, NULL);
    }
    net->pipe_count += 1;
    return shared_link_new(net, bytes_per_s, first_number + net->pipe_count,
                           sim_meters_add(net->spec.meters, kind, name, bytes_per_s));
}

/* Names a list of sites by its first one. */
static void name_sites(const struct sim_net *net, const sim_site *sites, size_t count,
                       struct sim_builder *name)
{
    const struct rp_view id = count == 0 ? rp_view_text("") : net->sites[sites[0]].id;
    sim_builder_format(name, "%.*s", (int)id.length_bytes, (const char *)id.bytes);
    if (count > 1) {
        sim_builder_format(name, " (+%zu)", count - 1);
    }
}

/* Returns "a (+2) to b". The caller frees the text. */
static char *name_route(const struct sim_net *net, const sim_site *sources, size_t source_count,
                        const sim_site *targets, size_t target_count)
{
    struct sim_builder name = {0};
    name_sites(net, sources, source_count, &name);
    sim_builder_format(&name, " to ");
    name_sites(net, targets, target_count, &name);
    return name.bytes;
}

struct sim_line *sim_net_new_pipe(struct sim_net *net, uint64_t bytes_per_s,
                                  const sim_site *sources, size_t source_count,
                                  const sim_site *targets, size_t target_count)
{
    char *name = name_route(net, sources, source_count, targets, target_count);
    struct sim_line *pipe = pipe_new(net, bytes_per_s, SIM_METER_SHARED_LINK, rp_view_text(name));
    free(name);
    return pipe;
}

void sim_net_set_zone(struct sim_net *net, sim_site site, struct rp_view name, uint64_t bytes_per_s)
{
    RP_ASSERT(site < net->site_count);
    struct net_zone *zone = bytes_per_s == 0 ? NULL : net->zones;
    while (zone != NULL && !rp_view_equal(zone->name, name)) {
        zone = zone->next;
    }
    if (zone == NULL && bytes_per_s != 0) {
        zone = sim_allocate(&net->memory.alloc, sizeof *zone + name.length_bytes);
        uint8_t *text = zone->text;
        zone->name = rp_view_place(&text, name);
        zone->out = pipe_new(net, bytes_per_s, SIM_METER_ZONE_OUT, name);
        zone->in = pipe_new(net, bytes_per_s, SIM_METER_ZONE_IN, name);
        zone->next = net->zones;
        net->zones = zone;
    }
    net->sites[site].zone = zone;
}

/* Returns the line on which the link's traffic queues with that of other links, or NULL. While the drain is busy, new
 * traffic takes it too, and so stays behind what has just left a pipe. */
static struct sim_line *pipe_of(const struct sim_net *net, const struct net_link *link)
{
    struct sim_line *pipe = link->trouble->faults.pipe;
    return pipe == NULL && net->drain != NULL && net->drain->first != NULL ? net->drain : pipe;
}

static void move_queued_traffic(struct sim_net *net, const struct net_link *link,
                                struct sim_line *source, struct sim_line *target)
{
    sim_coarse_interrupt_all(net->spec.coarse); /* every remaining load belongs to a transit */
    for (struct sim_flow *flow = source->first, *next; flow != NULL; flow = next) {
        const struct net_transit *transit = flow->first->context;
        next = flow->next;
        if (transit->link == link) {
            sim_line_move(flow, target);
        }
    }
}

void net_link_set_faults(struct sim_net *net, struct net_link *link,
                         const struct sim_link_faults *faults)
{
    RP_ASSERT(link->trouble != &net->no_trouble);
    struct sim_line *source = pipe_of(net, link);
    struct sim_line *target = faults->pipe != NULL ? faults->pipe : net->drain;
    if (source != NULL && source != target) {
        move_queued_traffic(net, link, source, target);
    }
    link->trouble->faults = *faults;
    uint64_t bytes_per_s = link->trouble->faults.bandwidth_bytes_per_s;
    if (link->trouble->line != NULL && link->trouble->line->bytes_per_s != bytes_per_s) {
        sim_line_set_rate(link->trouble->line, bytes_per_s);
    } else if (link->trouble->line == NULL && bytes_per_s != 0) {
        char *name = name_route(net, &link->from, 1, &link->to, 1);
        link->trouble->line = shared_link_new(
            net, bytes_per_s, (uint64_t)link->from << 32 | link->to,
            sim_meters_add(net->spec.meters, SIM_METER_LINK, rp_view_text(name), bytes_per_s));
        free(name);
    }
}

/* Lists the limits that the link shares with others. Returns false if there are none. */
static bool find_pipes(const struct sim_net *net, const struct net_link *link,
                       struct sim_line *lines_out[NET_LINE_COUNT])
{
    const struct net_zone *from = net->sites[link->from].zone, *to = net->sites[link->to].zone;
    lines_out[NET_LINE_PIPE] = pipe_of(net, link);
    lines_out[NET_LINE_ZONE_OUT] = from != to && from != NULL ? from->out : NULL;
    lines_out[NET_LINE_ZONE_IN] = from != to && to != NULL ? to->in : NULL;
    return lines_out[NET_LINE_PIPE] != NULL || from != to;
}

/* Lists the bandwidth limits on a link, each NULL if unlimited. Returns false if all are unlimited. */
static bool find_shared_links(const struct sim_net *net, const struct net_link *link,
                              struct sim_line *lines_out[NET_LINE_COUNT])
{
    struct sim_line *own = link->trouble->line;
    /* After a limit is lifted, new traffic must still stay behind the traffic that is queued. */
    bool is_limited = own != NULL && (own->bytes_per_s != 0 || own->first != NULL);
    lines_out[NET_LINE_OUT] = net->sites[link->from].out;
    lines_out[NET_LINE_IN] = net->sites[link->to].in;
    lines_out[NET_LINE_LINK] = is_limited ? own : NULL;
    return find_pipes(net, link, lines_out) || is_limited || net->is_shared;
}

uint64_t sim_net_bandwidth(struct sim_net *net, sim_site from, sim_site to)
{
    struct sim_line *lines[NET_LINE_COUNT];
    uint64_t lowest = net->spec.bandwidth_bytes_per_s;
    (void)find_shared_links(net, net_link(net, from, to), lines);
    for (size_t row = 0; row < NET_LINE_COUNT; row += 1) {
        const uint64_t bytes_per_s = lines[row] == NULL ? 0 : lines[row]->bytes_per_s;
        lowest = bytes_per_s != 0 && (lowest == 0 || bytes_per_s < lowest) ? bytes_per_s : lowest;
    }
    return lowest;
}

rp_time_ns sim_net_describe_route(struct sim_net *net, sim_site from, sim_site to,
                                  const struct sim_meter *meters_out[SIM_NET_ROUTE_METERS])
{
    static_assert(NET_LINE_COUNT == SIM_NET_ROUTE_METERS, "each line has a meter");
    struct sim_line *lines[NET_LINE_COUNT];
    (void)find_shared_links(net, net_link(net, from, to), lines);
    for (size_t row = 0; row < NET_LINE_COUNT; row += 1) {
        meters_out[row] = lines[row] == NULL ? NULL : lines[row]->meter;
    }
    meters_out[NET_LINE_OUT] = net->sites[from].out_meter;
    meters_out[NET_LINE_IN] = net->sites[to].in_meter;
    const rp_time_ns there_ns = net_latency_middle(net, net_link(net, from, to));
    return there_ns + net_latency_middle(net, net_link(net, to, from));
}

size_t net_piece_max(const struct sim_net *net, const struct net_link *link)
{
    struct sim_line *lines[NET_LINE_COUNT];
    uint64_t most_bytes = SIM_NET_PIECE_BYTES;
    if (!find_shared_links(net, link, lines)) {
        return SIM_NET_PIECE_BYTES;
    }
    for (size_t row = 0; row < NET_LINE_COUNT; row += 1) {
        if (lines[row] != NULL && lines[row]->bytes_per_s != 0) {
            uint64_t part_bytes = lines[row]->bytes_per_s / PIECES_PER_S /
                                  (1 + lines[row]->flow_count / CROWDED_FLOW_COUNT);
            most_bytes = part_bytes < most_bytes ? part_bytes : most_bytes;
        }
    }
    return most_bytes > PACKET_BYTES ? (size_t)most_bytes : PACKET_BYTES;
}

static void on_shared_link_crossed(void *context)
{
    struct net_transit *transit = context;
    transit->line_count -= 1;
    if (transit->line_count == 0) {
        transit->passed(transit);
    }
}

static struct sim_flow *flows_of_sender(struct sim_net *net, struct sim_flow **flows)
{
    if (*flows == NULL) {
        *flows = sim_allocate(&net->memory.alloc, NET_LINE_COUNT * sizeof **flows);
    }
    return *flows;
}

struct net_transit *net_transit_new(struct sim_net *net, struct net_link *link,
                                    struct sim_flow **flows, size_t size_bytes)
{
    struct sim_line *lines[NET_LINE_COUNT];
    if (!find_shared_links(net, link, lines)) {
        return NULL;
    }
    struct net_transit *transit = sim_allocate(net->spec.alloc, sizeof *transit);
    transit->net = net;
    transit->link = link;
    for (size_t row = 0; row < NET_LINE_COUNT; row += 1) {
        if (lines[row] == NULL) {
            continue;
        }
        struct sim_load *load = &transit->loads[row];
        load->passed = on_shared_link_crossed;
        load->context = transit;
        transit->line_count += 1;
        /* A site may have moved to another zone while its former pod's traffic is still queued. */
        struct sim_flow *flow = &flows_of_sender(net, flows)[row];
        sim_line_add(flow->first != NULL ? flow->line : lines[row], flow, load, size_bytes);
    }
    return transit;
}

void net_transit_free(struct net_transit *transit)
{
    if (transit != NULL) {
        for (size_t row = 0; row < NET_LINE_COUNT; row += 1) {
            sim_line_remove(&transit->loads[row]);
        }
        rp_release(transit->net->spec.alloc, transit);
    }
}

/* ---- The route of a coarse transfer (sim/engine/coarse.h) --------------------------------------- */

/* Returns true if the link treats all pieces alike: it may be slow, but it has no fault that acts on single pieces. */
static bool is_steady(const struct sim_net *net, const struct net_link *link)
{
    const struct net_trouble *trouble = link->trouble;
    const struct sim_link_faults *faults = &trouble->faults;
    return link->cut_count == 0 && net->sites[link->from].isolated_count == 0 &&
           net->sites[link->to].isolated_count == 0 && trouble->stalled_until_ns <= net_now(net) &&
           net_loss(net, link) == 0 && faults->reset == 0 && faults->corrupt == 0 &&
           trouble->segment.size_count == 0 && !trouble->segment.is_coalesced;
}

static bool is_tapped(const struct sim_net *net, const struct net_link *link)
{
    for (const struct sim_net_tap *tap = net->taps; tap != NULL; tap = tap->next) {
        if (!tap->is_passive && net_tap_matches(tap, link->from, link->to)) {
            return true;
        }
    }
    return false;
}

static rp_time_ns send_coarse(void *net, void *link, size_t size_bytes)
{
    const struct net_link *own = link;
    return net_passage(net, link, size_bytes) + own->trouble->faults.late_ns;
}

static_assert(NET_LINE_COUNT <= SIM_COARSE_LINES_MAX, "a route has room for every line");

/* Adds the bandwidth limits of the link to the route. */
static void add_coarse_lines(struct sim_net *net, const struct net_link *link,
                             struct sim_flow **flows, struct sim_coarse *transfer)
{
    struct sim_coarse_network *network = &transfer->network;
    struct sim_line *lines[NET_LINE_COUNT];
    rp_time_ns slowest_ns = 0;
    (void)find_shared_links(net, link, lines);
    for (size_t row = 0; row < NET_LINE_COUNT; row += 1) {
        if (lines[row] == NULL) {
            continue;
        }
        struct sim_flow *flow = &flows_of_sender(net, flows)[row];
        struct sim_line *line = flow->first != NULL ? flow->line : lines[row];
        network->lines[network->line_count] = line;
        network->flows[network->line_count++] = flow;
        const rp_time_ns piece_ns = sim_line_transfer_ns(SIM_FINE_BYTES, line->bytes_per_s);
        slowest_ns = net_later(slowest_ns, piece_ns * (line->flow_count + 1));
    }
    transfer->passage_ns += slowest_ns;
}

void *sim_endpoint_add_stage(struct sim_endpoint *endpoint, rp_conn handle,
                             struct sim_coarse *transfer)
{
    struct sim_net *net = endpoint->net;
    const struct net_handle found = net_handle_find(endpoint, handle);
    if (found.conn == NULL) {
        return NULL;
    }
    struct net_conn *conn = found.conn;
    struct net_stream *stream = &conn->sides[found.side].out;
    const struct net_side *receiver = &conn->sides[1 - found.side];
    struct net_link *link = conn->links[found.side];
    /* A stream that still waits for a retransmission is not flowing, although its link has healed. */
    const bool is_flowing = stream->stalled_ns == 0 && conn->forgotten_ns == 0 &&
                            stream->coarse == NULL && receiver->is_open;
    if (!is_flowing || net->firewalls != NULL || !is_steady(net, link) || is_tapped(net, link)) {
        return NULL;
    }
    const struct sim_link_faults *faults = &link->trouble->faults;
    const rp_time_ns ack_ns = net_latency_middle(net, conn->links[1 - found.side]);
    const size_t former_bytes = endpoint->port.unsent_bytes(endpoint, handle);
    const rp_time_ns arrive_ns = stream->last_arrive_ns > net_now(net) || stream->piece_count == 0
                                     ? stream->last_arrive_ns
                                     : net_now(net) + net_latency_middle(net, link);
    transfer->network = (struct sim_coarse_network){
        .send = send_coarse,
        .net = net,
        .link = link,
        .ack_ns = ack_ns,
        .former_bytes =
            former_bytes < net->spec.window_bytes ? former_bytes : net->spec.window_bytes,
        .former_ns = former_bytes == 0 ? 0 : arrive_ns + ack_ns,
    };
    add_coarse_lines(net, link, &stream->flows, transfer);
    transfer->passage_ns +=
        net_latency_range(net, link).high + faults->jitter_ns.high + faults->late_ns;
    transfer->reference = &stream->coarse;
    return receiver->endpoint->owner;
}

void sim_endpoint_set_owner(struct sim_endpoint *endpoint, void *owner)
{
    endpoint->owner = owner;
}
