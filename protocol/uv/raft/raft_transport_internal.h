/* Declarations shared by raft_transport.c, raft_links.c and raft_streams.c. */
#ifndef REPLISIM_PROTOCOL_UV_RAFT_RAFT_TRANSPORT_INTERNAL_H
#define REPLISIM_PROTOCOL_UV_RAFT_RAFT_TRANSPORT_INTERNAL_H

#include "protocol/raft/message_guard.h"
#include "protocol/uv/raft/raft_session.h"
#include "protocol/uv/raft/raft_transport.h"

#define LENGTH_BYTES 4u

struct raft_outbound_link;
struct raft_inbound_stream;

struct real_raft_transport {
    const struct rp_alloc *alloc;
    struct rp_clock_port clock;
    struct rp_net_port net;
    struct rp_log_port log;
    void (*received)(void *context, struct rp_raft_message *message);
    void *context;
    struct real_raft_identity self;
    struct rp_raft_signer *signer; /* owned */
    struct rp_raft_guard guard;
    struct raft_outbound_link *links;    /* owned */
    struct raft_inbound_stream *streams; /* owned; the newest first */
    size_t stranger_count;
    struct rp_timer sweep;
};

rp_time_ns raft_transport_now(const struct real_raft_transport *transport);

/* ---- raft_links.c: connections that we dialled -------------------------------------------------- */

struct raft_outbound_link *raft_link_find(const struct real_raft_transport *transport,
                                          rp_conn conn);
void raft_link_on_connected(struct real_raft_transport *transport, struct raft_outbound_link *link,
                            int error);
void raft_link_on_received(struct real_raft_transport *transport, struct raft_outbound_link *link,
                           struct rp_view bytes);
void raft_link_on_writable(struct real_raft_transport *transport, struct raft_outbound_link *link);
/* Closes a link and drops its queued messages. */
void raft_link_disconnect(struct real_raft_transport *transport, struct raft_outbound_link *link);
void raft_links_check_timeouts(struct real_raft_transport *transport);
void raft_links_free(struct real_raft_transport *transport);

/* ---- raft_streams.c: connections that others dialled -------------------------------------------- */

void raft_stream_on_accepted(struct real_raft_transport *transport, rp_conn conn);
struct raft_inbound_stream *raft_stream_find(const struct real_raft_transport *transport,
                                             rp_conn conn);
void raft_stream_on_received(struct real_raft_transport *transport,
                             struct raft_inbound_stream *stream, struct rp_view bytes);
void raft_stream_drop(struct real_raft_transport *transport, struct raft_inbound_stream *stream);
void raft_streams_check_timeouts(struct real_raft_transport *transport);

#endif
