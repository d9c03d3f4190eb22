#include "protocol/base/error.h"
#include "protocol/base/list.h"
#include "protocol/raft/routes.h"
#include "protocol/uv/ports/log.h"
#include "protocol/uv/raft/raft_transport_internal.h"

/* Encoded message bytes. They are reference counted, because the net port may hold them longer than the link does. */
struct encoded_block {
    struct rp_block block; /* must be the first member */
    struct rp_buffer buffer;
};

/* A message in transit. A snapshot has three parts: its length and head, its bytes, and the MAC. Other messages have
 * one part. */
struct outgoing_message {
    struct outgoing_message *next;
    struct encoded_block *head, *tail; /* owned references; only a snapshot has a tail */
    struct rp_block *data;             /* owned reference; only for a snapshot */
    size_t size_bytes;
};

enum link_state { LINK_IDLE, LINK_DIALLING, LINK_GREETED, LINK_OPEN };

struct raft_outbound_link {
    struct raft_outbound_link *previous, *next;
    uint64_t raft_id;
    bool is_for_snapshots;
    char *address; /* owned; the address that the link dials */
    enum link_state state;
    rp_conn conn;        /* 0 while the link is idle */
    rp_time_ns since_ns; /* when its state began; if open, when bytes were last acknowledged */
    uint64_t pushed_bytes, acked_bytes; /* totals since the link was opened */
    struct real_raft_session session;
    size_t answer_bytes;
    struct outgoing_message *first, *last;
    size_t queued_bytes;
    size_t sent_bytes;  /* sent bytes of the first message */
    rp_time_ns busy_ns; /* when bytes were last in transit; 0 if none arrived */
};

/* ---- Messages --------------------------------------------------------------------------------- */

static void encoded_block_destroy(struct rp_block_kind const *kind, void *block)
{
    struct encoded_block *text = block;
    const struct rp_alloc *alloc = text->buffer.alloc;
    (void)kind;
    rp_buffer_clear(&text->buffer);
    rp_release(alloc, text);
}

static const struct rp_block_kind TEXT = {"consensus message", encoded_block_destroy, NULL};

/* Returns NULL if memory is short. */
static struct encoded_block *encoded_block_new(const struct rp_alloc *alloc, size_t length_bytes)
{
    struct encoded_block *text = rp_allocate_zeroed(alloc, sizeof *text);
    uint8_t *bytes;
    if (text == NULL) {
        return NULL;
    }
    rp_buffer_init(&text->buffer, alloc, REAL_RAFT_MESSAGE_BYTES_MAX);
    text->block.kind = &TEXT;
    text->block.reference_count = 1;
    if (rp_buffer_extend(&text->buffer, length_bytes, &bytes) != 0) {
        rp_block_release(&text->block);
        return NULL;
    }
    return text;
}

static size_t encoded_block_finish(struct encoded_block *text)
{
    text->block.bytes = text->buffer.bytes;
    text->block.length_bytes = text->buffer.length_bytes;
    return text->block.length_bytes;
}

static void outgoing_message_free(const struct rp_alloc *alloc, struct outgoing_message *outgoing)
{
    rp_block_release(outgoing->head == NULL ? NULL : &outgoing->head->block);
    rp_block_release(outgoing->tail == NULL ? NULL : &outgoing->tail->block);
    rp_block_release(outgoing->data);
    rp_release(alloc, outgoing);
}

static void write_length_prefix(uint8_t *bytes, size_t length)
{
    for (unsigned at = 0; at < LENGTH_BYTES; at += 1) {
        bytes[at] = (uint8_t)(length >> (8 * (LENGTH_BYTES - 1 - at)));
    }
}

static bool encode_outgoing_message(const struct rp_alloc *alloc, struct outgoing_message *outgoing,
                                    const struct rp_raft_message *message, struct rp_block *data)
{
    outgoing->head = encoded_block_new(alloc, LENGTH_BYTES);
    if (data != NULL) {
        outgoing->data = rp_block_retain(data);
        outgoing->tail = encoded_block_new(alloc, RP_SHA256_HEX);
    }
    if (outgoing->head == NULL || (data != NULL && outgoing->tail == NULL)) {
        return false;
    }
    struct rp_buffer *head = &outgoing->head->buffer;
    int error = data != NULL ? rp_raft_message_encode_head(message, head)
                             : rp_raft_message_encode(message, head);
    outgoing->size_bytes = encoded_block_finish(outgoing->head);
    if (data != NULL) {
        outgoing->size_bytes += data->length_bytes + encoded_block_finish(outgoing->tail);
    }
    write_length_prefix(head->bytes, outgoing->size_bytes - LENGTH_BYTES);
    return error == 0 && outgoing->size_bytes <= REAL_RAFT_MESSAGE_BYTES_MAX;
}

/* Returns NULL if memory is short or the message is too large. */
static struct outgoing_message *outgoing_message_new(const struct rp_alloc *alloc,
                                                     const struct rp_raft_message *message,
                                                     struct rp_block *data)
{
    struct outgoing_message *outgoing = rp_allocate_zeroed(alloc, sizeof *outgoing);
    if (outgoing != NULL && !encode_outgoing_message(alloc, outgoing, message, data)) {
        outgoing_message_free(alloc, outgoing);
        return NULL;
    }
    return outgoing;
}

static void sign_outgoing_message(struct outgoing_message *outgoing, uint64_t session,
                                  struct rp_raft_signer *signer)
{
    const struct rp_buffer *head = &outgoing->head->buffer;
    const bool is_whole = outgoing->tail == NULL;
    const size_t head_bytes = head->length_bytes - LENGTH_BYTES - (is_whole ? RP_SHA256_HEX : 0);
    uint8_t *mac =
        is_whole ? head->bytes + LENGTH_BYTES + head_bytes : outgoing->tail->buffer.bytes;
    const struct rp_view data =
        is_whole ? rp_view_text("") : rp_chunk_view(rp_chunk_of(outgoing->data));
    rp_raft_message_seal(head->bytes + LENGTH_BYTES, head_bytes, data, session, signer,
                         (char *)mac);
}

/* Returns the unsent rest of the current part. Some bytes must remain after `sent_bytes`. */
static struct rp_chunk next_unsent_chunk(const struct outgoing_message *outgoing, size_t sent_bytes)
{
    struct rp_block *const parts[] = {&outgoing->head->block, outgoing->data,
                                      outgoing->tail == NULL ? NULL : &outgoing->tail->block};
    for (unsigned part = 0; part < sizeof parts / sizeof parts[0] && parts[part] != NULL;
         part += 1) {
        const size_t length_bytes = parts[part]->length_bytes;
        if (sent_bytes < length_bytes) {
            return rp_chunk_slice(rp_chunk_of(parts[part]), sent_bytes, length_bytes - sent_bytes);
        }
        sent_bytes -= length_bytes;
    }
    return (struct rp_chunk){0};
}

static void enqueue_message(struct raft_outbound_link *link, struct outgoing_message *outgoing)
{
    if (link->last == NULL) {
        link->first = outgoing;
    } else {
        link->last->next = outgoing;
    }
    link->last = outgoing;
    link->queued_bytes += outgoing->size_bytes;
    link->pushed_bytes += outgoing->size_bytes;
}

static void drop_first_message(const struct rp_alloc *alloc, struct raft_outbound_link *link)
{
    struct outgoing_message *outgoing = link->first;
    link->first = outgoing->next;
    link->last = link->first == NULL ? NULL : link->last;
    link->queued_bytes -= outgoing->size_bytes;
    link->sent_bytes = 0;
    outgoing_message_free(alloc, outgoing);
}

/* ---- Connections ------------------------------------------------------------------------------ */

static void set_link_state(struct real_raft_transport *transport, struct raft_outbound_link *link,
                           enum link_state state)
{
    link->state = state;
    link->since_ns = raft_transport_now(transport);
    link->pushed_bytes = link->queued_bytes;
    link->acked_bytes = 0;
}

/* Closes the link and drops its queued messages. That is safe, because libraft resends those that matter. */
void raft_link_disconnect(struct real_raft_transport *transport, struct raft_outbound_link *link)
{
    if (link->conn != 0) {
        transport->net.abort(transport->net.state, link->conn);
    }
    link->conn = 0;
    link->busy_ns = 0;
    link->answer_bytes = 0;
    while (link->first != NULL) {
        drop_first_message(transport->alloc, link);
    }
    set_link_state(transport, link, LINK_IDLE);
}

static bool send_all(struct real_raft_transport *transport, rp_conn conn, const void *bytes,
                     size_t length_bytes)
{
    struct rp_block *block = NULL;
    if (rp_block_copy(transport->alloc, rp_view_make(bytes, length_bytes), &block) != 0) {
        return false;
    }
    size_t taken = transport->net.send(transport->net.state, conn, rp_chunk_of(block));
    rp_block_release(block);
    return taken == length_bytes;
}

static void send_queued_messages(struct real_raft_transport *transport,
                                 struct raft_outbound_link *link)
{
    while (link->state == LINK_OPEN && link->first != NULL) {
        struct outgoing_message *outgoing = link->first;
        if (link->sent_bytes == 0) {
            sign_outgoing_message(outgoing, real_raft_target_session(&link->session),
                                  transport->signer);
        }
        const struct rp_chunk rest = next_unsent_chunk(outgoing, link->sent_bytes);
        size_t taken = transport->net.send(transport->net.state, link->conn, rest);
        link->sent_bytes += taken;
        if (link->sent_bytes == outgoing->size_bytes) {
            drop_first_message(transport->alloc, link);
        } else if (taken < rest.length_bytes) {
            return; /* wait until the connection is writable */
        }
    }
}

void raft_link_on_writable(struct real_raft_transport *transport, struct raft_outbound_link *link)
{
    send_queued_messages(transport, link);
}

void raft_link_on_connected(struct real_raft_transport *transport, struct raft_outbound_link *link,
                            int error)
{
    if (error != 0) {
        link->conn = 0;
        raft_link_disconnect(transport, link);
        return;
    }
    set_link_state(transport, link, LINK_GREETED);
    real_raft_build_greeting(&transport->self, link->raft_id, &link->session);
    if (!send_all(transport, link->conn, link->session.greeting, sizeof link->session.greeting)) {
        raft_link_disconnect(transport, link);
    }
}

void raft_link_on_received(struct real_raft_transport *transport, struct raft_outbound_link *link,
                           struct rp_view bytes)
{
    if (link->state != LINK_GREETED ||
        bytes.length_bytes > REAL_RAFT_ANSWER_BYTES - link->answer_bytes) {
        raft_link_disconnect(transport, link); /* the peer must not send on this connection */
        return;
    }
    memcpy(link->session.answer + link->answer_bytes, bytes.bytes, bytes.length_bytes);
    link->answer_bytes += bytes.length_bytes;
    if (link->answer_bytes < REAL_RAFT_ANSWER_BYTES) {
        return;
    }
    if (!real_raft_verify_answer_and_sign(&transport->self, &link->session)) {
        real_log_printf(&transport->log, RP_LOG_WARN,
                        "consensus: %s failed to authenticate with the shared secret",
                        link->address);
        raft_link_disconnect(transport, link);
        return;
    }
    if (!send_all(transport, link->conn, link->session.proof, sizeof link->session.proof)) {
        raft_link_disconnect(transport, link);
        return;
    }
    set_link_state(transport, link, LINK_OPEN);
    send_queued_messages(transport, link);
}

/* ---- Links ------------------------------------------------------------------------------------ */

struct raft_outbound_link *raft_link_find(const struct real_raft_transport *transport, rp_conn conn)
{
    struct raft_outbound_link *link = transport->links;
    while (link != NULL && link->conn != conn) {
        link = link->next;
    }
    return link;
}

static struct raft_outbound_link *link_find(const struct real_raft_transport *transport,
                                            uint64_t raft_id, bool is_for_snapshots)
{
    struct raft_outbound_link *link = transport->links;
    while (link != NULL &&
           (link->raft_id != raft_id || link->is_for_snapshots != is_for_snapshots)) {
        link = link->next;
    }
    return link;
}

static struct raft_outbound_link *find_or_add_link(struct real_raft_transport *transport,
                                                   uint64_t raft_id, bool is_for_snapshots)
{
    struct raft_outbound_link *link = link_find(transport, raft_id, is_for_snapshots);
    if (link == NULL) {
        link = rp_allocate_zeroed(transport->alloc, sizeof *link);
        if (link != NULL) {
            link->raft_id = raft_id;
            link->is_for_snapshots = is_for_snapshots;
            RP_LIST_ADD(transport->links, link);
        }
    }
    return link;
}

static void link_free(struct real_raft_transport *transport, struct raft_outbound_link *link)
{
    raft_link_disconnect(transport, link);
    RP_LIST_REMOVE(transport->links, link);
    rp_release(transport->alloc, link->address);
    rp_release(transport->alloc, link);
}

/* Dials if the link is idle or the member's address has changed. Returns false if not connected or dialling. */
static bool ensure_link_dialled(struct real_raft_transport *transport,
                                struct raft_outbound_link *link, struct rp_view address)
{
    const rp_time_ns now_ns = raft_transport_now(transport);
    if (link->address == NULL || !rp_view_equal(rp_view_text(link->address), address)) {
        char *text = rp_raft_text(transport->alloc, address);
        if (text == NULL) {
            return false;
        }
        raft_link_disconnect(transport, link);
        rp_release(transport->alloc, link->address);
        link->address = text;
    } else if (link->state == LINK_IDLE && now_ns - link->since_ns < RP_RAFT_RETRY_NS) {
        return false;
    }
    if (link->state == LINK_IDLE) {
        set_link_state(transport, link, LINK_DIALLING);
        if (transport->net.dial(transport->net.state, address, &link->conn) != 0) {
            link->conn = 0;
            raft_link_disconnect(transport, link);
        }
    }
    return link->state != LINK_IDLE;
}

void real_raft_transport_send(struct real_raft_transport *transport, struct rp_view address,
                              struct rp_raft_message *message, struct rp_block *data)
{
    struct raft_outbound_link *link =
        address.length_bytes == 0
            ? NULL
            : find_or_add_link(transport, message->target, message->kind == RP_RAFT_SNAPSHOT);
    if (link == NULL || !ensure_link_dialled(transport, link, address)) {
        return;
    }
    if (link->first != NULL &&
        (link->is_for_snapshots || link->queued_bytes > REAL_RAFT_QUEUE_BYTES_MAX)) {
        return;
    }
    message->source = transport->self.raft_id;
    message->source_session = transport->self.session;
    message->cluster_name = transport->self.cluster_name;
    message->number = rp_raft_guard_next(&transport->guard, message->target, message->kind);
    struct outgoing_message *outgoing =
        message->number == 0 ? NULL : outgoing_message_new(transport->alloc, message, data);
    if (outgoing != NULL) {
        enqueue_message(link, outgoing);
        link->busy_ns = raft_transport_now(transport);
        send_queued_messages(transport, link);
    }
}

static size_t unsent_bytes_of(const struct real_raft_transport *transport,
                              const struct raft_outbound_link *link)
{
    return link->queued_bytes - link->sent_bytes +
           transport->net.unsent_bytes(transport->net.state, link->conn);
}

bool real_raft_transport_is_sending_snapshot(const struct real_raft_transport *transport,
                                             uint64_t raft_id)
{
    const struct raft_outbound_link *link = link_find(transport, raft_id, true);
    return link != NULL && link->busy_ns != 0 &&
           raft_transport_now(transport) - link->busy_ns < REAL_RAFT_INSTALL_NS;
}

/* A member whose host is gone acknowledges nothing, but does not close the connection either. */
static void check_link_timeouts(struct real_raft_transport *transport,
                                struct raft_outbound_link *link)
{
    const rp_time_ns now_ns = raft_transport_now(transport);
    rp_time_ns patience_ns = REAL_RAFT_DIAL_NS;
    if (link->state == LINK_OPEN) {
        const uint64_t unsent_bytes = unsent_bytes_of(transport, link);
        const uint64_t acked_bytes = link->pushed_bytes - unsent_bytes;
        link->busy_ns = unsent_bytes > 0 ? now_ns : link->busy_ns;
        if (unsent_bytes == 0 || acked_bytes != link->acked_bytes) {
            link->since_ns = now_ns;
            link->acked_bytes = acked_bytes;
        }
        patience_ns = RP_RAFT_STUCK_NS;
    }
    if (link->state == LINK_IDLE && now_ns - link->since_ns > RP_RAFT_SILENT_NS) {
        link_free(transport, link);
    } else if (link->state != LINK_IDLE && now_ns - link->since_ns > patience_ns) {
        raft_link_disconnect(transport, link);
    }
}

void raft_links_check_timeouts(struct real_raft_transport *transport)
{
    struct raft_outbound_link *link = transport->links;
    while (link != NULL) {
        struct raft_outbound_link *next = link->next;
        check_link_timeouts(transport, link);
        link = next;
    }
}

void raft_links_free(struct real_raft_transport *transport)
{
    while (transport->links != NULL) {
        link_free(transport, transport->links);
    }
}
