/* Consensus messages between real members, over a network port of their own (docs/wire.md, 9).
 *
 * Each member dials whom it sends to, and only listens to who dialled it. So there are two connections between two
 * members, and a third one while a snapshot passes: heartbeats go on beside it.
 *
 *   message -> waits for a session -> signed -> sent          (raft_links.c)
 *   bytes -> greeting, proof -> MAC, number -> `received`     (raft_streams.c)
 *
 * Messages may be lost: those to a member that cannot be reached are dropped, and so is what a slow one does not take.
 * A stranger costs a connection and a few hundred bytes, for five seconds; when there are many, the oldest one goes. */
#ifndef REPLISIM_PROTOCOL_UV_RAFT_RAFT_TRANSPORT_H
#define REPLISIM_PROTOCOL_UV_RAFT_RAFT_TRANSPORT_H

#include "protocol/limits.h"
#include "protocol/ports.h"
#include "protocol/raft/message.h"

#define REAL_RAFT_MESSAGE_BYTES_MAX (1u << 30)
/* Waiting for one member, beyond its first message. */
#define REAL_RAFT_QUEUE_BYTES_MAX (32u << 20)
#define REAL_RAFT_STRANGER_MAX    64u
#define REAL_RAFT_STRANGER_NS     (5 * RP_NS_PER_S)
#define REAL_RAFT_DIAL_NS         (3 * RP_NS_PER_S)
#define REAL_RAFT_INSTALL_NS      (10 * RP_NS_PER_S) /* for a member to store a snapshot */

struct real_raft_transport;
struct rp_raft_guard;

struct real_raft_transport_spec {
    struct rp_clock_port clock;
    struct rp_random_port random;
    struct rp_net_port net; /* borrowed until free */
    struct rp_log_port log;
    uint64_t raft_id, session;
    struct rp_view cluster_name;  /* borrowed for life */
    struct rp_view secret;        /* borrowed for the call */
    struct rp_view second_secret; /* likewise; accepted too; empty: none */
    /* An authentic message, taken for the first time. It hands over its payload, with the bytes of a snapshot in the
     * library's memory; texts and `data` are borrowed. */
    void (*received)(void *context, struct rp_raft_message *message);
    void *context;
};

/* Errors: RP_ERR_NOMEM. */
RP_MUST_USE int real_raft_transport_new(const struct rp_alloc *alloc,
                                        const struct real_raft_transport_spec *spec,
                                        struct real_raft_transport **transport_out);
/* What the net port tells. */
struct rp_net_events real_raft_transport_events(struct real_raft_transport *transport);
/* To its target, at this address. Fills in the envelope, but for `source_address`. Keeps nothing of the message but a
 * reference to `data`, the bytes of a snapshot; NULL for all others. */
void real_raft_transport_send(struct real_raft_transport *transport, struct rp_view address,
                              struct rp_raft_message *message, struct rp_block *data);
/* A snapshot is on its way to that member, or has just arrived there. */
bool real_raft_transport_has_snapshot(const struct real_raft_transport *transport,
                                      uint64_t raft_id);
/* Borrowed until free. */
const struct rp_raft_guard *real_raft_transport_guard(const struct real_raft_transport *transport);
/* Closes its connections. NULL is fine. Not from within `received`. */
void real_raft_transport_free(struct real_raft_transport *transport);

#endif
