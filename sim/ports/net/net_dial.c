/* The birth of connections: the SYN, its answer or its silence, and the kick that sends it again. */
#include "protocol/base/error.h"
#include "protocol/base/list.h"
#include "sim/base/memory.h"
#include "sim/ports/net/net_internal.h"
#include "sim/ports/net/net_live.h"

/* Within these limits a short exchange takes milliseconds, even next to other traffic. */
#define FAST_LATENCY_MAX_NS  (10 * RP_NS_PER_MS)
#define FAST_BYTES_PER_S_MIN UINT64_C(1000000)

static void dial_outcome(struct net_conn *conn, int outcome, rp_time_ns at_ns)
{
    conn->sides[0].has_outcome = true;
    conn->sides[0].outcome = outcome;
    conn->sides[0].outcome_ns = at_ns;
    net_side_schedule(conn, 0);
}

static void conn_accept(struct net_conn *conn, struct sim_endpoint *endpoint)
{
    struct sim_net *net = conn->net;
    rp_time_ns answered_ns = net_now(net) + net_latency(net, conn->links[1]);
    conn->is_dialing = false;
    net_side_open(endpoint, conn, 1);
    conn->sides[1].has_outcome = true;
    conn->sides[1].outcome_ns = net_now(net);
    conn->sides[1].out.last_arrive_ns = answered_ns;
    net_side_schedule(conn, 1);
    dial_outcome(conn, 0, answered_ns);
}

/* The host was found by its name already, maybe by another one than its own. */
static struct rp_view port_of(struct rp_view address)
{
    const size_t offset = sim_address_port_offset(address);
    return rp_view_make(address.bytes + offset, address.length_bytes - offset);
}

static bool is_consensus_address(struct rp_view address)
{
    return rp_view_is(port_of(address), SIM_NET_CONSENSUS_PORT);
}

enum sim_net_inbound net_host_inbound(const struct sim_net *net, const struct net_host *host,
                                      struct rp_view address)
{
    const struct sim_endpoint *endpoint = host->endpoint;
    if (is_consensus_address(address) && endpoint != NULL && endpoint->is_listening_for_consensus) {
        return SIM_NET_ANSWERS;
    }
    if (net->sites[host->site].inbound != SIM_NET_ANSWERS) {
        return net->sites[host->site].inbound;
    }
    bool is_same_port = rp_view_equal(port_of(address), port_of(host->address));
    return endpoint != NULL && endpoint->is_listening && is_same_port ? SIM_NET_ANSWERS
                                                                      : SIM_NET_REFUSES;
}

/* The SYN comes: it is answered, or a later one may be (net_kick). */
static void syn_due(void *context, uint64_t argument)
{
    (void)argument;
    struct net_conn *conn = context;
    struct sim_net *net = conn->net;
    conn->syn_event = 0;
    struct net_host *host = net_dialed_host(conn);
    if (host == NULL || !host->is_present) {
        return;
    }
    conn->links[0] = net_link(net, conn->from, host->site);
    conn->links[1] = net_link(net, host->site, conn->from);
    enum sim_net_inbound inbound = net_host_inbound(net, host, conn->address);
    const bool is_cut = net_drops(net, conn->links[0]) || net_drops(net, conn->links[1]);
    if (inbound == SIM_NET_BLACKHOLE) {
        sim_reach_fault(net->spec.reach, "blackhole");
        sim_effects_count(net->spec.reach, "blackhole", host->site);
    }
    if (is_cut || inbound == SIM_NET_BLACKHOLE) {
        return;
    }
    if (inbound == SIM_NET_REFUSES) {
        if (net->sites[host->site].inbound == SIM_NET_REFUSES) {
            sim_reach_fault(net->spec.reach, "refuse");
            sim_effects_count(net->spec.reach, "refuse", host->site);
        }
        dial_outcome(conn, RP_ERR_REFUSED, net_now(net) + net_latency(net, conn->links[1]));
        return;
    }
    conn_accept(conn, host->endpoint);
}

static void syn_send(struct net_conn *conn, rp_time_ns at_ns)
{
    struct sim_net *net = conn->net;
    struct net_host *host = net_dialed_host(conn);
    if (host == NULL) {
        return;
    }
    struct net_link *link = net_link(net, conn->from, host->site);
    if (link->trouble->faults.has_latency || link->trouble->stalled_until_ns > at_ns) {
        net_count_effect(net, "link", link);
    }
    rp_time_ns arrive_ns =
        net_later(at_ns + net_latency(net, link), link->trouble->stalled_until_ns);
    for (rp_time_ns wait_ns = RP_NS_PER_S;
         wait_ns < SIM_NET_RTO_MAX_NS && net_draw_fault(net, link, net_loss(net, link));
         wait_ns *= 2) {
        arrive_ns += wait_ns;
    }
    conn->syn_event = sim_event_queue_add(net->spec.queue, arrive_ns, SIM_EVENT_NET, syn_due, conn,
                                          conn->serial << 1);
}

int net_dial(void *state, struct rp_view address, rp_conn *conn_out)
{
    struct sim_endpoint *endpoint = state;
    struct sim_net *net = endpoint->net;
    char text[SIM_ADDRESS_BYTES_MAX];
    int error = sim_dns_resolve(net->spec.dns, net_now(net), sim_net_site_id(net, endpoint->site),
                                &address, text);
    if (error == RP_ERR_INVALID || address.length_bytes > SIM_ADDRESS_BYTES_MAX) {
        return RP_ERR_INVALID;
    }
    struct net_conn *conn = sim_allocate(net->spec.alloc, sizeof *conn + address.length_bytes);
    conn->net = net;
    conn->serial = ++net->serial_next;
    conn->is_dialing = true;
    conn->dialed_ns = net_now(net);
    conn->is_consensus = is_consensus_address(address);
    conn->from = endpoint->site;
    rp_view_copy(conn->text, address);
    conn->address = rp_view_make(conn->text, address.length_bytes);
    RP_QUEUE_APPEND(net->first, net->last, conn);
    net->conn_count += 1;
    net_side_open(endpoint, conn, 0);
    *conn_out = conn->sides[0].handle;
    if (error != 0) {
        dial_outcome(conn, RP_ERR_UNREACHABLE, net_now(net) + net->spec.latency_ns.high);
    } else {
        syn_send(conn, net_now(net));
    }
    return 0;
}

void net_dial_again(struct net_conn *conn)
{
    if (conn->syn_event == 0 && !conn->sides[0].has_outcome) {
        syn_send(conn, net_retry_ns(conn->net, conn->dialed_ns, RP_NS_PER_S));
    }
}

void net_dial_hurry(struct net_conn *conn)
{
    if (sim_event_queue_cancel(conn->net->spec.queue, conn->syn_event)) {
        syn_due(conn, 0);
    }
}

static bool is_fast(struct sim_net *net, sim_site from, sim_site to)
{
    const uint64_t bytes_per_s = sim_net_bandwidth(net, from, to);
    return net->spec.latency_ns.high <= FAST_LATENCY_MAX_NS &&
           (bytes_per_s == 0 || bytes_per_s >= FAST_BYTES_PER_S_MIN);
}

void *sim_endpoint_foresee_dial(struct sim_endpoint *endpoint, struct rp_view address)
{
    struct sim_net *net = endpoint->net;
    const sim_site from = endpoint->site;
    char text[SIM_ADDRESS_BYTES_MAX];
    if (sim_dns_resolve(net->spec.dns, net_now(net), sim_net_site_id(net, from), &address, text) !=
        0) {
        return NULL;
    }
    const struct net_host *host = net_answering_host(net, address);
    const bool is_accepted = host != NULL && host->is_present &&
                             net_host_inbound(net, host, address) == SIM_NET_ANSWERS &&
                             sim_net_is_faultless(net, from, host->site) &&
                             is_fast(net, from, host->site) && is_fast(net, host->site, from);
    return is_accepted ? host->endpoint->owner : NULL;
}
