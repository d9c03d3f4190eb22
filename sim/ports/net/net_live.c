#include "sim/ports/net/net_live.h"

#include "protocol/base/panic.h"
#include "sim/ports/net/net_internal.h"

void sim_endpoint_set_listening(struct sim_endpoint *endpoint, bool is_consensus, bool is_listening)
{
    *(is_consensus ? &endpoint->is_listening_for_consensus : &endpoint->is_listening) =
        is_listening;
}

enum sim_net_inbound sim_net_predict_dial(struct sim_net *net, const sim_site *sources,
                                          size_t source_count, struct rp_view address)
{
    char resolved[SIM_ADDRESS_BYTES_MAX];
    const size_t record_count = sim_dns_peek(net->spec.dns, net_now(net), address, resolved);
    if (record_count != 1) {
        return record_count == 0 ? SIM_NET_REFUSES : SIM_NET_ANSWERS;
    }
    const struct net_host *host = net_answering_host(net, rp_view_text(resolved));
    if (host == NULL || !host->is_present) {
        return SIM_NET_BLACKHOLE;
    }
    const enum sim_net_inbound inbound = net_host_inbound(net, host, rp_view_text(resolved));
    size_t other_count = 0, cut_count = 0;
    for (size_t index = 0; index < source_count; index += 1) {
        other_count += sources[index] != host->site;
        cut_count += net_would_cut(net, net_link(net, sources[index], host->site)) ||
                     net_would_cut(net, net_link(net, host->site, sources[index]));
    }
    if (cut_count == 0 || inbound == SIM_NET_BLACKHOLE) {
        return inbound;
    }
    return cut_count == other_count ? SIM_NET_BLACKHOLE : SIM_NET_ANSWERS;
}

static struct net_handle find_open(const struct sim_endpoint *endpoint, rp_conn handle)
{
    const struct net_handle found = net_handle_find(endpoint, handle);
    RP_ASSERT(found.conn != NULL);
    return found;
}

bool sim_endpoint_is_consensus(const struct sim_endpoint *endpoint, rp_conn handle)
{
    return find_open(endpoint, handle).conn->is_consensus;
}

bool sim_endpoint_is_unanswered(const struct sim_endpoint *endpoint, rp_conn handle)
{
    const struct net_handle found = find_open(endpoint, handle);
    struct net_conn *conn = found.conn;
    return !conn->is_dialing && (net_would_cut(conn->net, conn->links[found.side]) ||
                                 (conn->forgotten_ns != 0 && !conn->is_rejected) ||
                                 !net_is_answering(conn, 1u - found.side));
}

bool sim_endpoint_finish_dial(struct sim_endpoint *endpoint, rp_conn handle)
{
    struct net_conn *conn = find_open(endpoint, handle).conn;
    net_dial_hurry(conn);
    conn->sides[0].is_told = !conn->is_dialing;
    return !conn->is_dialing;
}

void sim_endpoint_shutdown(struct sim_endpoint *endpoint, rp_conn handle)
{
    const struct net_handle found = find_open(endpoint, handle);
    net_send_end(found.conn, found.side);
}

void sim_endpoint_reset(void *endpoint, rp_conn handle)
{
    const struct net_handle found = find_open(endpoint, handle);
    struct net_stream *stream = &found.conn->sides[found.side].out;
    if (!stream->is_ended) {
        stream->ends_with_reset = true;
        net_drop_queued(stream);
    }
    net_side_end(found.conn, found.side, false);
}
