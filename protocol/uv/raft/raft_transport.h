/* Consensus messages between real members, over a network port of their own (docs/internals/wire.md, 9).
 *
 * Each member sends on connections that it dials, and receives on inbound ones. So there are two connections between
 * two members, and a third one while a snapshot passes: heartbeats continue meanwhile.
 *
 *   message -> waits for a session -> signed -> sent          (links)
 *   bytes -> greeting, proof -> MAC, number -> `received`     (streams)
 *
 * Messages may be lost: those to a member that cannot be reached are dropped, and so are those that overflow its queue.
 * An unauthenticated peer costs a connection and a few hundred bytes, for five seconds; when there are many, the oldest
 * one is dropped. */
#ifndef REPLISIM_PROTOCOL_UV_RAFT_RAFT_TRANSPORT_H
#define REPLISIM_PROTOCOL_UV_RAFT_RAFT_TRANSPORT_H

#include "protocol/limits.h"
#include "protocol/ports.h"
#include "protocol/raft/message.h"

#define REAL_RAFT_MESSAGE_BYTES_MAX (1u << 30)
/* The limit on the bytes queued for one member, not counting the first message. */
#define REAL_RAFT_QUEUE_BYTES_MAX (32u << 20)
#define REAL_RAFT_STRANGER_MAX    64u
#define REAL_RAFT_STRANGER_NS     (5 * RP_NS_PER_S)
#define REAL_RAFT_DIAL_NS         (3 * RP_NS_PER_S)
#define REAL_RAFT_INSTALL_NS      (10 * RP_NS_PER_S) /* the time allowed for installing a snapshot */

struct real_raft_transport;
struct rp_raft_guard;

struct real_raft_transport_spec {
    struct rp_clock_port clock;
    struct rp_random_port random;
    struct rp_net_port net; /* borrowed until free */
    struct rp_log_port log;
    uint64_t raft_id, session;
    struct rp_view cluster_name;  /* borrowed until free */
    struct rp_view secret;        /* borrowed for the call */
    struct rp_view second_secret; /* borrowed for the call; also accepted; may be empty */
    /* Called once for each authenticated message. The callee owns the payload; a snapshot's bytes come from libraft's
     * allocator. The message's strings and `data` are only borrowed. */
    void (*received)(void *context, struct rp_raft_message *message);
    void *context;
};

/* Errors: RP_ERR_NOMEM. */
RP_MUST_USE int real_raft_transport_new(const struct rp_alloc *alloc,
                                        const struct real_raft_transport_spec *spec,
                                        struct real_raft_transport **transport_out);
/* Returns the handlers for the net port's events. */
struct rp_net_events real_raft_transport_events(struct real_raft_transport *transport);
/* Sends a message to its target at this address, and fills in the envelope except `source_address`. It keeps only a
 * reference to `data`, which holds the bytes of a snapshot and is NULL for other messages. */
void real_raft_transport_send(struct real_raft_transport *transport, struct rp_view address,
                              struct rp_raft_message *message, struct rp_block *data);
/* Returns true if a snapshot is on its way to that member, or has just arrived there. */
bool real_raft_transport_is_sending_snapshot(const struct real_raft_transport *transport,
                                             uint64_t raft_id);
/* Returns the guard that rejects replayed messages, borrowed until the transport is freed. */
struct rp_raft_guard *real_raft_transport_replay_guard(struct real_raft_transport *transport);
/* Closes all connections and frees the transport. NULL is allowed. Do not call this from within `received`. */
void real_raft_transport_free(struct real_raft_transport *transport);

#endif
