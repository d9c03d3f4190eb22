/* The network's part in the route of a coarse piece (sim/engine/coarse.h). */
#include "sim/net/net_internal.h"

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

static struct sim_range stream_latency(const struct sim_net *net, const struct net_link *link)
{
    const struct sim_link_faults *faults = &link->trouble->faults;
    const struct sim_range base = net_latency_range(net, link);
    return (struct sim_range){base.low + faults->jitter_ns.low + faults->late_ns,
                              base.high + faults->jitter_ns.high + faults->late_ns};
}

void *sim_endpoint_add_stage(struct sim_endpoint *endpoint, rp_conn handle,
                             struct sim_coarse *piece)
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
    net_add_coarse_lines(net, link, &stream->flows, piece);
    piece->latency_ns[SIM_STAGE_NETWORK] = stream_latency(net, link);
    piece->ack_ns = net_latency_middle(net, conn->links[1 - found.side]);
    piece->reference = &stream->coarse;
    return receiver->endpoint->owner;
}

void sim_endpoint_set_owner(struct sim_endpoint *endpoint, void *owner)
{
    endpoint->owner = owner;
}
