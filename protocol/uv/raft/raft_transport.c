#include "protocol/uv/raft/raft_transport.h"

#include "protocol/base/error.h"
#include "protocol/uv/raft/raft_transport_internal.h"

#define SWEEP_NS (250 * RP_NS_PER_MS)

rp_time_ns raft_transport_now(const struct real_raft_transport *transport)
{
    return transport->clock.now_ns(transport->clock.state);
}

static void on_accepted(void *context, rp_conn conn)
{
    raft_stream_on_accepted(context, conn);
}

static void on_connected(void *context, rp_conn conn, int error)
{
    struct raft_outbound_link *link = raft_link_find(context, conn);
    if (link != NULL) {
        raft_link_on_connected(context, link, error);
    }
}

static void on_received(void *context, rp_conn conn, struct rp_chunk chunk)
{
    struct raft_outbound_link *link = raft_link_find(context, conn);
    struct raft_inbound_stream *stream = link != NULL ? NULL : raft_stream_find(context, conn);
    if (link != NULL) {
        raft_link_on_received(context, link, rp_chunk_view(chunk));
    } else if (stream != NULL) {
        raft_stream_on_received(context, stream, rp_chunk_view(chunk));
    }
}

static void on_writable(void *context, rp_conn conn)
{
    struct raft_outbound_link *link = raft_link_find(context, conn);
    if (link != NULL) {
        raft_link_on_writable(context, link);
    }
}

/* A half-closed connection is of no use to either side. */
static void on_connection_ended(void *context, rp_conn conn, int error)
{
    struct raft_outbound_link *link = raft_link_find(context, conn);
    struct raft_inbound_stream *stream = link != NULL ? NULL : raft_stream_find(context, conn);
    (void)error;
    if (link != NULL) {
        raft_link_disconnect(context, link);
    } else if (stream != NULL) {
        raft_stream_drop(context, stream);
    }
}

struct rp_net_events real_raft_transport_events(struct real_raft_transport *transport)
{
    return (struct rp_net_events){.context = transport,
                                  .accepted = on_accepted,
                                  .connected = on_connected,
                                  .received = on_received,
                                  .writable = on_writable,
                                  .ended = on_connection_ended};
}

static void on_timeout_check_timer(void *context)
{
    struct real_raft_transport *transport = context;
    raft_links_check_timeouts(transport);
    raft_streams_check_timeouts(transport);
    transport->clock.arm(transport->clock.state, &transport->sweep,
                         raft_transport_now(transport) + SWEEP_NS);
}

int real_raft_transport_new(const struct rp_alloc *alloc,
                            const struct real_raft_transport_spec *spec,
                            struct real_raft_transport **transport_out)
{
    struct real_raft_transport *transport = rp_allocate_zeroed(alloc, sizeof *transport);
    if (transport == NULL || rp_raft_signer_new(alloc, spec->secret, &transport->signer) != 0) {
        rp_release(alloc, transport);
        return RP_ERR_NOMEM;
    }
    rp_raft_signer_accept_second(transport->signer, spec->second_secret);
    transport->alloc = alloc;
    transport->clock = spec->clock;
    transport->net = spec->net;
    transport->log = spec->log;
    transport->received = spec->received;
    transport->context = spec->context;
    transport->self = (struct real_raft_identity){
        alloc, spec->random, transport->signer, spec->cluster_name, spec->raft_id, spec->session};
    transport->guard = (struct rp_raft_guard){.alloc = alloc,
                                              .raft_id = spec->raft_id,
                                              .session = spec->session,
                                              .cluster_name = spec->cluster_name};
    transport->sweep = (struct rp_timer){on_timeout_check_timer, transport, 0};
    transport->clock.arm(transport->clock.state, &transport->sweep,
                         raft_transport_now(transport) + SWEEP_NS);
    *transport_out = transport;
    return 0;
}

const struct rp_raft_guard *
real_raft_transport_replay_guard(const struct real_raft_transport *transport)
{
    return &transport->guard;
}

void real_raft_transport_free(struct real_raft_transport *transport)
{
    if (transport == NULL) {
        return;
    }
    transport->clock.disarm(transport->clock.state, &transport->sweep);
    raft_links_free(transport);
    while (transport->streams != NULL) {
        raft_stream_drop(transport, transport->streams);
    }
    rp_raft_guard_clear(&transport->guard);
    rp_raft_signer_free(transport->signer);
    rp_release(transport->alloc, transport);
}
