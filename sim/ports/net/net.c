#include "sim/ports/net/net.h"

#include "protocol/base/error.h"
#include "protocol/base/list.h"
#include "protocol/base/panic.h"
#include "sim/base/memory.h"
#include "sim/ports/net/net_internal.h"

struct sim_net *sim_net_new(const struct sim_net_spec *spec)
{
    struct sim_net *net = sim_allocate(spec->alloc, sizeof *net);
    net->spec = *spec;
    sim_alloc_scope_init(&net->memory, spec->alloc);
    rp_table_init(&net->hosts, &net->memory.alloc);
    RP_ASSERT(spec->window_bytes > 0);
    /* If a site sends a whole window within a millisecond, fair sharing is skipped: traffic is transmitted in the order
     * of sending, which needs no simulator events. */
    net->is_shared = spec->bandwidth_bytes_per_s != 0 &&
                     spec->bandwidth_bytes_per_s <= spec->window_bytes * UINT64_C(1000);
    return net;
}

static void datagram_free(struct net_datagram *datagram)
{
    struct sim_net *net = datagram->net;
    RP_QUEUE_REMOVE(net->datagram_first, net->datagram_last, datagram);
    sim_event_queue_cancel(net->spec.queue, datagram->event);
    net_transit_free(datagram->transit);
    rp_block_release(datagram->chunk.block);
    rp_release(net->spec.alloc, datagram);
}

void sim_net_free(struct sim_net *net)
{
    if (net == NULL) {
        return;
    }
    while (net->first != NULL) {
        net_conn_free(net->first);
    }
    while (net->datagram_first != NULL) {
        datagram_free(net->datagram_first);
    }
    net_partitions_free(net);
    net_firewalls_free(net);
    sim_alloc_scope_clear(&net->memory);
    rp_release(net->spec.alloc, net);
}

/* ---- Sites and hosts --------------------------------------------------------------------------- */

sim_site sim_net_site(struct sim_net *net, struct rp_view id)
{
    for (size_t site = 0; site < net->site_count; site += 1) {
        if (rp_view_equal(sim_net_site_id(net, (sim_site)site), id)) {
            return (sim_site)site;
        }
    }
    const sim_site number = (sim_site)net->site_count;
    struct net_site *site =
        SIM_APPEND_IN(&net->memory.alloc, net->sites, net->site_count, net->site_max);
    uint8_t *text = sim_allocate(&net->memory.alloc, id.length_bytes);
    site->id = rp_view_place(&text, id);
    net_site_make_lines(net, site, number);
    return number;
}

struct rp_view sim_net_site_id(const struct sim_net *net, sim_site site)
{
    RP_ASSERT(site < net->site_count);
    return net->sites[site].id;
}

size_t sim_net_site_count(const struct sim_net *net)
{
    return net->site_count;
}

/* An address without its port. */
static struct rp_view host_part(struct rp_view address)
{
    const size_t offset = sim_address_port_offset(address);
    return offset == 0 ? address : rp_view_make(address.bytes, offset - 1);
}

/* The record of the address itself. */
static struct net_host *host_lookup(const struct sim_net *net, struct rp_view address)
{
    return rp_table_get(&net->hosts, host_part(address));
}

static struct net_host *who_answers(struct net_host *host)
{
    bool is_forwarded = host != NULL && host->endpoint == NULL && host->stand_in != NULL;
    return is_forwarded ? host->stand_in : host;
}

struct net_host *net_answering_host(const struct sim_net *net, struct rp_view address)
{
    return who_answers(host_lookup(net, address));
}

struct net_host *net_dialed_host(struct net_conn *conn)
{
    if (conn->dialed == NULL) {
        conn->dialed = host_lookup(conn->net, conn->address);
    }
    return who_answers(conn->dialed);
}

static struct net_host *host_make(struct sim_net *net, struct rp_view address)
{
    struct net_host *host = host_lookup(net, address);
    if (host == NULL) {
        host = sim_allocate(&net->memory.alloc, sizeof *host + address.length_bytes);
        uint8_t *text = host->text;
        host->address = rp_view_place(&text, address);
        sim_table_put(&net->hosts, host_part(host->address), host);
    }
    return host;
}

int sim_net_attach(struct sim_net *net, sim_site site, struct rp_view address,
                   const struct sim_gate *gate, struct sim_endpoint **endpoint_out)
{
    RP_ASSERT(site < net->site_count);
    struct net_host *host = address.length_bytes == 0 ? NULL : host_make(net, address);
    if (host == NULL || host->endpoint != NULL ||
        host->address.length_bytes != address.length_bytes) {
        return RP_ERR_INVALID;
    }
    struct sim_endpoint *endpoint = sim_allocate(&net->memory.alloc, sizeof *endpoint);
    rp_view_copy(host->text, address); /* the port may be another */
    endpoint->net = net;
    endpoint->host = host;
    endpoint->site = site;
    endpoint->session = ++net->session_last;
    if (gate != NULL) {
        endpoint->gate = *gate;
    }
    net_port_init(endpoint);
    host->endpoint = endpoint;
    host->is_present = true;
    host->site = site;
    net_kick(net); /* dials that nobody answered may be */
    *endpoint_out = endpoint;
    return 0;
}

const struct rp_net_port *sim_endpoint_port(struct sim_endpoint *endpoint)
{
    return &endpoint->port;
}

void sim_endpoint_events(struct sim_endpoint *endpoint, const struct rp_net_events *events)
{
    endpoint->events = *events;
}

void sim_endpoint_datagrams(struct sim_endpoint *endpoint, void *context, sim_datagram_fn receive)
{
    endpoint->receive = receive;
    endpoint->receive_context = context;
}

uint64_t sim_endpoint_session(const struct sim_endpoint *endpoint)
{
    return endpoint->session;
}

struct rp_view sim_endpoint_address(const struct sim_endpoint *endpoint)
{
    return endpoint->host->address;
}

size_t sim_endpoint_conn_count(const struct sim_endpoint *endpoint)
{
    return endpoint->handle_count;
}

void sim_net_detach(struct sim_endpoint *endpoint, enum sim_net_end end)
{
    struct sim_net *net = endpoint->net;
    for (size_t index = 0; index < endpoint->handle_max; index += 1) {
        if (endpoint->handles[index].conn != NULL) {
            net_side_end(endpoint->handles[index].conn, endpoint->handles[index].side,
                         end == SIM_NET_HOST_LOST);
        }
    }
    struct net_datagram *datagram = endpoint->holds_datagrams ? net->datagram_first : NULL;
    while (datagram != NULL) {
        struct net_datagram *next = datagram->next;
        if (datagram->held_by == endpoint) {
            datagram_free(datagram);
        }
        datagram = next;
    }
    if (end == SIM_NET_HOST_LOST) {
        net_host_gone(net, endpoint->host);
    }
    endpoint->host->endpoint = NULL;
    endpoint->host->is_present = end == SIM_NET_PROCESS_ENDED;
    rp_release(&net->memory.alloc, endpoint->handles);
    rp_release(&net->memory.alloc, endpoint);
}

void sim_net_vacate(struct sim_net *net, struct rp_view address)
{
    struct net_host *host = host_lookup(net, address);
    if (host != NULL && host->endpoint == NULL) {
        host->is_present = false;
        net_host_gone(net, host);
    }
}

void sim_net_forward(struct sim_net *net, struct rp_view host, struct rp_view target)
{
    struct net_host *from = host_lookup(net, host);
    struct net_host *to = target.length_bytes == 0 ? NULL : host_lookup(net, target);
    if (from != NULL && from != to) {
        from->stand_in = to;
        net_kick(net); /* dials that nobody answered may be */
    }
}

/* ---- Passage over the links -------------------------------------------------------------------- */

rp_time_ns net_passage(struct sim_net *net, struct net_link *link, size_t wire_bytes)
{
    struct net_site *from = &net->sites[link->from];
    struct net_site *to = &net->sites[link->to];
    rp_time_ns now_ns = net_now(net);
    rp_time_ns arrive_ns = now_ns;
    net_count_faults(net, link);
    if (!net->is_shared) {
        rp_time_ns wire_ns = sim_line_transfer_ns(wire_bytes, net->spec.bandwidth_bytes_per_s);
        from->egress_free_ns = net_later(now_ns, from->egress_free_ns) + wire_ns;
        /* The receiver's link is taken in the order of sending: what is late holds up nobody else. */
        arrive_ns =
            net_later(from->egress_free_ns, net_later(to->ingress_free_ns, now_ns) + wire_ns);
        to->ingress_free_ns = arrive_ns;
        sim_meter_add_work(from->out_meter, wire_ns);
        sim_meter_add_work(to->in_meter, wire_ns);
    }
    return arrive_ns - now_ns + net_latency(net, link);
}

/* ---- Datagrams --------------------------------------------------------------------------------- */

static void datagram_due(void *context, uint64_t argument)
{
    (void)argument;
    struct net_datagram *datagram = context;
    struct sim_net *net = datagram->net;
    struct sim_endpoint *endpoint = datagram->host->endpoint;
    datagram->event = 0;
    if (endpoint == NULL || endpoint->receive == NULL ||
        net_drops(net, net_link(net, datagram->from, endpoint->site))) {
        datagram_free(datagram);
        return;
    }
    if (!sim_gate_enter(&endpoint->gate)) {
        datagram->held_by = endpoint;
        endpoint->holds_datagrams = true;
        return;
    }
    struct sim_gate gate = endpoint->gate;
    struct sim_net_arrival arrival = {datagram->from, datagram->session, datagram->is_resent};
    endpoint->receive(endpoint->receive_context, &arrival, datagram->chunk);
    datagram_free(datagram);
    sim_gate_leave(&gate);
}

void sim_net_thaw(struct sim_endpoint *endpoint)
{
    struct sim_net *net = endpoint->net;
    for (size_t index = 0; index < endpoint->handle_max; index += 1) {
        struct net_conn *conn = endpoint->handles[index].conn;
        if (conn != NULL) {
            unsigned side = endpoint->handles[index].side;
            conn->sides[side].is_held = false;
            net_side_schedule(conn, side);
        }
    }
    if (!endpoint->holds_datagrams) {
        return;
    }
    endpoint->holds_datagrams = false;
    for (struct net_datagram *datagram = net->datagram_first; datagram != NULL;
         datagram = datagram->next) {
        if (datagram->held_by == endpoint) {
            datagram->held_by = NULL;
            datagram->event =
                sim_event_queue_add(net->spec.queue, net_now(net), SIM_EVENT_RAFT_MESSAGE,
                                    datagram_due, datagram, endpoint->site);
        }
    }
}

void net_datagram_due_at(struct net_datagram *datagram, rp_time_ns arrive_ns)
{
    struct sim_event_queue *queue = datagram->net->spec.queue;
    sim_event_queue_cancel(queue, datagram->event);
    datagram->arrive_ns = arrive_ns;
    datagram->event =
        sim_event_queue_add(queue, arrive_ns, SIM_EVENT_RAFT_MESSAGE, datagram_due, datagram,
                            (uint64_t)datagram->from << 32 | datagram->host->site);
}

static uint64_t session_at(const struct net_host *host)
{
    return host->endpoint == NULL ? 0 : host->endpoint->session;
}

/* Its turn comes in order, as on one connection; faults may hold it back after that. */
static void datagram_passed(struct net_datagram *datagram, struct net_link *link,
                            rp_time_ns rest_ns)
{
    rp_time_ns arrive_ns =
        net_later(net_now(datagram->net) + rest_ns, link->trouble->stalled_until_ns);
    struct net_channel *channel = net_link_channel(datagram->net, link);
    channel->last_arrive_ns = net_later(arrive_ns, channel->last_arrive_ns);
    net_datagram_due_at(datagram, channel->last_arrive_ns + datagram->held_back_ns);
}

static void transit_passed(struct net_transit *transit)
{
    struct net_datagram *datagram = transit->owner;
    rp_time_ns rest_ns = transit->rest_ns;
    datagram->transit = NULL;
    net_transit_free(transit);
    datagram_passed(datagram, net_link(datagram->net, datagram->from, datagram->host->site),
                    rest_ns);
}

static void datagram_launch(struct sim_endpoint *from, struct net_host *host, struct rp_chunk chunk,
                            size_t wire_bytes, rp_time_ns rest_ns, rp_time_ns held_back_ns,
                            bool is_resent)
{
    struct sim_net *net = from->net;
    struct net_datagram *datagram = sim_allocate(net->spec.alloc, sizeof *datagram);
    datagram->net = net;
    datagram->host = host;
    datagram->chunk = chunk;
    rp_block_retain(chunk.block);
    datagram->from = from->site;
    datagram->session = session_at(host);
    datagram->is_resent = is_resent;
    datagram->held_back_ns = held_back_ns;
    RP_QUEUE_APPEND(net->datagram_first, net->datagram_last, datagram);
    struct net_link *link = net_link(net, from->site, host->site);
    struct net_transit *transit =
        net_transit_new(net, link, &net_link_channel(net, link)->flows, wire_bytes);
    if (transit == NULL) {
        datagram_passed(datagram, link, rest_ns);
        return;
    }
    transit->rest_ns = rest_ns;
    transit->passed = transit_passed;
    transit->owner = datagram;
    datagram->transit = transit;
}

void sim_net_set_redial(struct sim_net *net, rp_time_ns pause_ns)
{
    net->redial_pause_ns = pause_ns;
}

/* Has somebody refused the sender a short while ago, or does so now? */
static bool is_refused(const struct sim_net *net, struct net_channel *channel,
                       const struct net_host *host)
{
    rp_time_ns now_ns = net_now(net);
    if (net->redial_pause_ns == 0 || now_ns < channel->redial_ns) {
        return net->redial_pause_ns > 0;
    }
    if (host->endpoint == NULL) {
        channel->redial_ns = now_ns + net->redial_pause_ns;
    }
    return host->endpoint == NULL;
}

/* `*chunk` stays the caller's, also when a tap put another in its place. */
static void datagram_send(struct sim_endpoint *from, struct rp_view address, struct rp_chunk *chunk,
                          size_t wire_bytes)
{
    struct sim_net *net = from->net;
    char text[SIM_ADDRESS_BYTES_MAX];
    if (sim_dns_resolve(net->spec.dns, net_now(net), sim_net_site_id(net, from->site), &address,
                        text) != 0) {
        return;
    }
    struct net_host *host = net_answering_host(net, address);
    if (host == NULL || !host->is_present) {
        return;
    }
    /* Taps own the reference while they look, and may drop it. */
    net_run_taps(
        net,
        (struct sim_net_passage){.from = from->site, .to = host->site, .session = session_at(host)},
        chunk);
    if (chunk->block == NULL) {
        return;
    }
    struct net_link *link = net_link(net, from->site, host->site);
    rp_time_ns rest_ns = net_passage(net, link, wire_bytes);
    if (net_draw_fault(net, link, net_loss(net, link)) || net_drops(net, link) ||
        is_refused(net, net_link_channel(net, link), host) ||
        net_firewall_loses(net, link, from->session, session_at(host))) {
        return;
    }
    bool is_late = net_draw_fault(net, link, link->trouble->faults.reorder);
    rp_time_ns held_back_ns = is_late ? net_latency(net, link) * 2 : 0;
    datagram_launch(from, host, *chunk, wire_bytes, rest_ns, held_back_ns, false);
    if (net_draw_fault(net, link, link->trouble->faults.duplicate)) {
        held_back_ns += net_latency(net, link);
        datagram_launch(from, host, *chunk, wire_bytes, rest_ns, held_back_ns, true);
    }
}

void sim_net_datagram(struct sim_endpoint *from, struct rp_view address, struct rp_chunk chunk,
                      size_t wire_bytes)
{
    rp_block_retain(chunk.block);
    datagram_send(from, address, &chunk, wire_bytes);
    rp_block_release(chunk.block);
}

/* ---- Watching ---------------------------------------------------------------------------------- */

void sim_net_tap(struct sim_net *net, struct sim_net_tap *tap)
{
    tap->has_interfered = false;
    tap->next = net->taps;
    net->taps = tap;
    if (!tap->is_passive) {
        sim_coarse_interrupt_all(net->spec.coarse);
    }
}

void sim_net_untap(struct sim_net *net, struct sim_net_tap *tap)
{
    struct sim_net_tap **link = &net->taps;
    while (*link != NULL && *link != tap) {
        link = &(*link)->next;
    }
    if (*link == tap) {
        *link = tap->next;
    }
}

bool sim_net_is_attacked(const struct sim_net *net, sim_site from, sim_site to)
{
    const struct sim_net_tap *tap = net->taps;
    while (tap != NULL && !(tap->has_interfered && net_tap_matches(tap, from, to))) {
        tap = tap->next;
    }
    return tap != NULL;
}

size_t sim_net_live_connections(const struct sim_net *net)
{
    return net->conn_count;
}
