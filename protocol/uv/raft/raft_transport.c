#include "protocol/uv/raft/raft_transport.h"

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/list.h"
#include "protocol/raft/message_guard.h"
#include "protocol/uv/ports/log.h"
#include "protocol/uv/ports/net.h"
#include "protocol/uv/raft/raft_session.h"

#define SWEEP_NS     (250 * RP_NS_PER_MS)
#define LENGTH_BYTES 4u
/* Memory beyond this size is released after a large message. */
#define KEPT_BYTES 65536u

enum stage { STAGE_GREETING, STAGE_PROOF, STAGE_LENGTH, STAGE_MESSAGE };

struct stream {
    struct stream *previous, *next;
    rp_conn conn;
    enum stage stage;
    size_t need_bytes; /* bytes that the current stage needs */
    struct rp_buffer
        bytes; /* in libraft's memory, so that libraft can take over a snapshot without a copy */
    struct real_raft_session session;
    /* When bytes last arrived, or when the peer connected if it is still unauthenticated. */
    rp_time_ns heard_ns;
};

/* A message in transit. A snapshot has three parts: its length and head, its bytes, and the MAC. Other messages have
 * one part. */
struct outgoing_message {
    struct outgoing_message *next;
    struct rp_block *parts[3]; /* owned references; NULL for the parts that it lacks */
    uint8_t *head, *mac;       /* within the parts; the head follows the length */
    size_t head_bytes;
    size_t size_bytes;
};

enum link_state { LINK_IDLE, LINK_DIALLING, LINK_GREETED, LINK_OPEN };

struct link {
    struct link *previous, *next;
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

struct real_raft_transport {
    const struct rp_alloc *alloc;
    struct rp_clock_port clock;
    struct rp_net_port net;
    struct rp_log_port log;
    void (*received)(void *context, struct rp_raft_message *message);
    void *context;
    struct real_raft_identity self; /* its signer is owned */
    struct rp_raft_guard guard;
    struct link *links;     /* owned */
    struct stream *streams; /* owned; the newest first */
    size_t stranger_count;
    struct rp_timer sweep;
};

static rp_time_ns now_of(const struct real_raft_transport *transport)
{
    return transport->clock.now_ns(transport->clock.state);
}

/* ---- Outbound messages -------------------------------------------------------------------------- */

static void outgoing_message_free(const struct rp_alloc *alloc, struct outgoing_message *outgoing)
{
    rp_block_release(outgoing->parts[0]);
    rp_block_release(outgoing->parts[1]);
    rp_block_release(outgoing->parts[2]);
    rp_release(alloc, outgoing);
}

/* `encoded` is the head of a snapshot, or else the whole message with room for its MAC. */
static bool fill_parts(const struct rp_alloc *alloc, struct outgoing_message *outgoing,
                       struct rp_view encoded, struct rp_block *data)
{
    uint8_t *bytes;
    outgoing->size_bytes = LENGTH_BYTES + encoded.length_bytes +
                           (data == NULL ? 0 : data->length_bytes + RP_SHA256_HEX);
    if (outgoing->size_bytes > REAL_RAFT_MESSAGE_BYTES_MAX ||
        rp_block_new(alloc, LENGTH_BYTES + encoded.length_bytes, &outgoing->parts[0], &bytes) !=
            0) {
        return false;
    }
    rp_store_big_endian(bytes, LENGTH_BYTES, outgoing->size_bytes - LENGTH_BYTES);
    outgoing->head = bytes + LENGTH_BYTES;
    rp_view_copy(outgoing->head, encoded);
    outgoing->head_bytes = encoded.length_bytes - (data == NULL ? RP_SHA256_HEX : 0);
    outgoing->mac = outgoing->head + outgoing->head_bytes;
    outgoing->parts[1] = rp_block_retain(data);
    return data == NULL ||
           rp_block_new(alloc, RP_SHA256_HEX, &outgoing->parts[2], &outgoing->mac) == 0;
}

/* Returns NULL if memory is short or the message is too large. */
static struct outgoing_message *outgoing_message_new(const struct rp_alloc *alloc,
                                                     const struct rp_raft_message *message,
                                                     struct rp_block *data)
{
    struct outgoing_message *outgoing = rp_allocate_zeroed(alloc, sizeof *outgoing);
    struct rp_buffer head;
    rp_buffer_init(&head, alloc, REAL_RAFT_MESSAGE_BYTES_MAX);
    int error = data != NULL ? rp_raft_message_encode_head(message, &head)
                             : rp_raft_message_encode(message, &head);
    if (outgoing != NULL &&
        (error != 0 || !fill_parts(alloc, outgoing, rp_buffer_view(&head), data))) {
        outgoing_message_free(alloc, outgoing);
        outgoing = NULL;
    }
    rp_buffer_clear(&head);
    return outgoing;
}

static void sign_outgoing_message(struct outgoing_message *outgoing, uint64_t session,
                                  struct rp_raft_signer *signer)
{
    const struct rp_view data = outgoing->parts[1] == NULL
                                    ? rp_view_text("")
                                    : rp_chunk_view(rp_chunk_of(outgoing->parts[1]));
    rp_raft_message_seal(outgoing->head, outgoing->head_bytes, data, session, signer,
                         (char *)outgoing->mac);
}

/* Returns the unsent rest of the current part. Some bytes must remain after `sent_bytes`. */
static struct rp_chunk next_unsent_chunk(const struct outgoing_message *outgoing, size_t sent_bytes)
{
    for (unsigned part = 0; part < 3 && outgoing->parts[part] != NULL; part += 1) {
        const size_t length_bytes = outgoing->parts[part]->length_bytes;
        if (sent_bytes < length_bytes) {
            return (struct rp_chunk){outgoing->parts[part], sent_bytes, length_bytes - sent_bytes};
        }
        sent_bytes -= length_bytes;
    }
    return (struct rp_chunk){0};
}

static void enqueue_message(struct link *link, struct outgoing_message *outgoing)
{
    *(link->last == NULL ? &link->first : &link->last->next) = outgoing;
    link->last = outgoing;
    link->queued_bytes += outgoing->size_bytes;
    link->pushed_bytes += outgoing->size_bytes;
}

static void drop_first_message(const struct rp_alloc *alloc, struct link *link)
{
    struct outgoing_message *outgoing = link->first;
    link->first = outgoing->next;
    link->last = link->first == NULL ? NULL : link->last;
    link->queued_bytes -= outgoing->size_bytes;
    link->sent_bytes = 0;
    outgoing_message_free(alloc, outgoing);
}

/* ---- Outbound connections ----------------------------------------------------------------------- */

static struct link *find_link(const struct real_raft_transport *transport, rp_conn conn)
{
    struct link *link = transport->links;
    while (link != NULL && link->conn != conn) {
        link = link->next;
    }
    return link;
}

static void set_link_state(struct real_raft_transport *transport, struct link *link,
                           enum link_state state)
{
    link->state = state;
    link->since_ns = now_of(transport);
    link->pushed_bytes = link->queued_bytes;
    link->acked_bytes = 0;
}

/* Closes the link and drops its queued messages. That is safe, because libraft resends those that matter. */
static void disconnect_link(struct real_raft_transport *transport, struct link *link)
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

static void send_queued_messages(struct real_raft_transport *transport, struct link *link)
{
    while (link->state == LINK_OPEN && link->first != NULL) {
        struct outgoing_message *outgoing = link->first;
        if (link->sent_bytes == 0) {
            sign_outgoing_message(outgoing, real_raft_target_session(&link->session),
                                  transport->self.signer);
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

static void on_connected(void *context, rp_conn conn, int error)
{
    struct real_raft_transport *transport = context;
    struct link *link = find_link(transport, conn);
    if (link == NULL) {
        return;
    }
    if (error != 0) {
        link->conn = 0;
        disconnect_link(transport, link);
        return;
    }
    set_link_state(transport, link, LINK_GREETED);
    real_raft_build_greeting(&transport->self, link->raft_id, &link->session);
    if (!real_net_send_copy(transport->alloc, &transport->net, link->conn,
                            rp_view_make(link->session.greeting, sizeof link->session.greeting))) {
        disconnect_link(transport, link);
    }
}

static void receive_on_link(struct real_raft_transport *transport, struct link *link,
                            struct rp_view bytes)
{
    if (link->state != LINK_GREETED ||
        bytes.length_bytes > REAL_RAFT_ANSWER_BYTES - link->answer_bytes) {
        disconnect_link(transport, link); /* the peer must not send on this connection */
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
        disconnect_link(transport, link);
        return;
    }
    if (!real_net_send_copy(transport->alloc, &transport->net, link->conn,
                            rp_view_make(link->session.proof, sizeof link->session.proof))) {
        disconnect_link(transport, link);
        return;
    }
    set_link_state(transport, link, LINK_OPEN);
    send_queued_messages(transport, link);
}

/* ---- Outbound links ----------------------------------------------------------------------------- */

static struct link *find_link_to_member(const struct real_raft_transport *transport,
                                        uint64_t raft_id, bool is_for_snapshots)
{
    struct link *link = transport->links;
    while (link != NULL &&
           (link->raft_id != raft_id || link->is_for_snapshots != is_for_snapshots)) {
        link = link->next;
    }
    return link;
}

static struct link *find_or_add_link(struct real_raft_transport *transport, uint64_t raft_id,
                                     bool is_for_snapshots)
{
    struct link *link = find_link_to_member(transport, raft_id, is_for_snapshots);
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

static void link_free(struct real_raft_transport *transport, struct link *link)
{
    disconnect_link(transport, link);
    RP_LIST_REMOVE(transport->links, link);
    rp_release(transport->alloc, link->address);
    rp_release(transport->alloc, link);
}

/* Dials if the link is idle or the member's address has changed. Returns false if not connected or dialling. */
static bool ensure_link_dialled(struct real_raft_transport *transport, struct link *link,
                                struct rp_view address)
{
    const rp_time_ns now_ns = now_of(transport);
    if (link->address == NULL || !rp_view_equal(rp_view_text(link->address), address)) {
        char *text = rp_view_duplicate(transport->alloc, address);
        if (text == NULL) {
            return false;
        }
        disconnect_link(transport, link);
        rp_release(transport->alloc, link->address);
        link->address = text;
    } else if (link->state == LINK_IDLE && now_ns - link->since_ns < RP_RAFT_RETRY_NS) {
        return false;
    }
    if (link->state == LINK_IDLE) {
        set_link_state(transport, link, LINK_DIALLING);
        if (transport->net.dial(transport->net.state, address, &link->conn) != 0) {
            link->conn = 0;
            disconnect_link(transport, link);
        }
    }
    return link->state != LINK_IDLE;
}

void real_raft_transport_send(struct real_raft_transport *transport, struct rp_view address,
                              struct rp_raft_message *message, struct rp_block *data)
{
    struct link *link =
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
        link->busy_ns = now_of(transport);
        send_queued_messages(transport, link);
    }
}

static size_t unsent_bytes_of(const struct real_raft_transport *transport, const struct link *link)
{
    return link->queued_bytes - link->sent_bytes +
           transport->net.unsent_bytes(transport->net.state, link->conn);
}

bool real_raft_transport_is_sending_snapshot(const struct real_raft_transport *transport,
                                             uint64_t raft_id)
{
    const struct link *link = find_link_to_member(transport, raft_id, true);
    return link != NULL && link->busy_ns != 0 &&
           now_of(transport) - link->busy_ns < REAL_RAFT_INSTALL_NS;
}

/* A member whose host is gone acknowledges nothing, but does not close the connection either. */
static void check_link_timeouts(struct real_raft_transport *transport, struct link *link)
{
    const rp_time_ns now_ns = now_of(transport);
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
        disconnect_link(transport, link);
    }
}

/* ---- Inbound streams ---------------------------------------------------------------------------- */

static bool is_unauthenticated(const struct stream *stream)
{
    return stream->stage == STAGE_GREETING || stream->stage == STAGE_PROOF;
}

static struct stream *find_stream(const struct real_raft_transport *transport, rp_conn conn)
{
    struct stream *stream = transport->streams;
    while (stream != NULL && stream->conn != conn) {
        stream = stream->next;
    }
    return stream;
}

static void drop_stream(struct real_raft_transport *transport, struct stream *stream)
{
    transport->net.abort(transport->net.state, stream->conn);
    transport->stranger_count -= is_unauthenticated(stream);
    RP_LIST_REMOVE(transport->streams, stream);
    rp_buffer_clear(&stream->bytes);
    rp_release(transport->alloc, stream);
}

static void drop_oldest_unauthenticated(struct real_raft_transport *transport)
{
    struct stream *oldest = NULL;
    for (struct stream *stream = transport->streams; stream != NULL; stream = stream->next) {
        oldest = is_unauthenticated(stream) ? stream : oldest;
    }
    if (oldest != NULL) {
        drop_stream(transport, oldest);
    }
}

static void on_accepted(void *context, rp_conn conn)
{
    struct real_raft_transport *transport = context;
    if (transport->stranger_count == REAL_RAFT_STRANGER_MAX) {
        drop_oldest_unauthenticated(transport);
    }
    struct stream *stream = rp_allocate_zeroed(transport->alloc, sizeof *stream);
    if (stream == NULL) {
        transport->net.abort(transport->net.state, conn);
        return;
    }
    stream->conn = conn;
    stream->need_bytes = REAL_RAFT_GREETING_BYTES;
    stream->heard_ns = now_of(transport);
    rp_buffer_init(&stream->bytes, &RP_RAFT_HEAP, REAL_RAFT_MESSAGE_BYTES_MAX);
    RP_LIST_ADD(transport->streams, stream);
    transport->stranger_count += 1;
}

/* ---- Stages of an inbound stream ---------------------------------------------------------------- */

/* The handler of each receive stage consumes its bytes and enters the next stage. It returns false if the stream must
 * be closed. */

static void set_receive_stage(struct stream *stream, enum stage stage, size_t need_bytes)
{
    stream->stage = stage;
    stream->need_bytes = need_bytes;
}

static bool handle_greeting(struct real_raft_transport *transport, struct stream *stream,
                            struct rp_view bytes)
{
    struct real_raft_session *session = &stream->session;
    memcpy(session->greeting, bytes.bytes, sizeof session->greeting);
    set_receive_stage(stream, STAGE_PROOF, sizeof session->proof);
    return real_raft_answer_greeting(&transport->self, session) &&
           real_net_send_copy(transport->alloc, &transport->net, stream->conn,
                              rp_view_make(session->answer, sizeof session->answer));
}

static bool verify_dialler_proof(struct real_raft_transport *transport, struct stream *stream,
                                 struct rp_view bytes)
{
    memcpy(stream->session.proof, bytes.bytes, sizeof stream->session.proof);
    if (!real_raft_is_dialler_proof_valid(&transport->self, &stream->session)) {
        return false;
    }
    transport->stranger_count -= 1;
    set_receive_stage(stream, STAGE_LENGTH, LENGTH_BYTES);
    return true;
}

static bool parse_length_prefix(struct stream *stream, struct rp_view bytes)
{
    size_t length_bytes = (size_t)rp_load_big_endian(bytes.bytes, LENGTH_BYTES);
    set_receive_stage(stream, STAGE_MESSAGE, length_bytes);
    return length_bytes > 0 && length_bytes <= REAL_RAFT_MESSAGE_BYTES_MAX;
}

/* Returns true if the message is from the stream's peer, is meant for us, and is not a replay (docs/internals/wire.md, 9). */
static bool check_sender_and_replay(struct real_raft_transport *transport,
                                    const struct stream *stream,
                                    const struct rp_raft_message *message)
{
    return message->source == real_raft_source_id(&stream->session) &&
           message->source_session == real_raft_source_session(&stream->session) &&
           rp_raft_guard_is_meant(&transport->guard, message) &&
           rp_raft_guard_take(&transport->guard, message);
}

/* Moves the snapshot's bytes to the front of the receive buffer, and hands that buffer over to libraft. */
static bool receive_snapshot(struct real_raft_transport *transport, struct stream *stream,
                             struct rp_raft_message *message)
{
    char *address = rp_view_duplicate(transport->alloc, message->source_address);
    const size_t length_bytes = message->data.length_bytes;
    if (address == NULL) {
        rp_raft_message_clear(message);
        return true;
    }
    memmove(stream->bytes.bytes, message->data.bytes, length_bytes);
    message->body.install_snapshot.data = (struct raft_buffer){stream->bytes.bytes, length_bytes};
    message->data = rp_view_text("");
    message->source_address = rp_view_text(address);
    message->cluster_name = transport->self.cluster_name;
    rp_buffer_init(&stream->bytes, &RP_RAFT_HEAP, REAL_RAFT_MESSAGE_BYTES_MAX);
    transport->received(transport->context, message);
    rp_release(transport->alloc, address);
    return true;
}

static bool verify_and_deliver_message(struct real_raft_transport *transport, struct stream *stream,
                                       struct rp_view bytes)
{
    struct rp_raft_message message;
    set_receive_stage(stream, STAGE_LENGTH, LENGTH_BYTES);
    if (!rp_raft_is_authentic(transport->self.signer, bytes)) {
        return false;
    }
    int error = rp_raft_message_decode(bytes, &message);
    if (error != 0) {
        return error == RP_ERR_NOMEM; /* out of memory: drop the message, keep the stream */
    }
    if (!check_sender_and_replay(transport, stream, &message)) {
        rp_raft_message_clear(&message);
        return true;
    }
    if (message.kind == RP_RAFT_SNAPSHOT) {
        return receive_snapshot(transport, stream, &message);
    }
    transport->received(transport->context, &message);
    return true;
}

static bool process_stage_input(struct real_raft_transport *transport, struct stream *stream,
                                struct rp_view bytes)
{
    switch (stream->stage) {
    case STAGE_GREETING: return handle_greeting(transport, stream, bytes);
    case STAGE_PROOF: return verify_dialler_proof(transport, stream, bytes);
    case STAGE_LENGTH: return parse_length_prefix(stream, bytes);
    case STAGE_MESSAGE: return verify_and_deliver_message(transport, stream, bytes);
    }
    return false;
}

/* Memory grows with the bytes that have arrived, not with the announced length. */
static bool buffer_stage_input(struct stream *stream, struct rp_view *bytes)
{
    const size_t missing_bytes = stream->need_bytes - stream->bytes.length_bytes;
    const size_t length_bytes =
        bytes->length_bytes < missing_bytes ? bytes->length_bytes : missing_bytes;
    int error = rp_buffer_append(&stream->bytes, rp_view_make(bytes->bytes, length_bytes));
    *bytes = rp_view_skip(*bytes, length_bytes);
    return error == 0;
}

static void receive_on_stream(struct real_raft_transport *transport, struct stream *stream,
                              struct rp_view bytes)
{
    bool is_good = true;
    if (!is_unauthenticated(stream)) {
        stream->heard_ns = now_of(transport);
    }
    while (is_good && bytes.length_bytes > 0) {
        is_good = buffer_stage_input(stream, &bytes);
        if (is_good && stream->bytes.length_bytes == stream->need_bytes) {
            is_good = process_stage_input(transport, stream, rp_buffer_view(&stream->bytes));
            rp_buffer_reset(&stream->bytes);
            if (stream->bytes.capacity_bytes > KEPT_BYTES) {
                rp_buffer_clear(&stream->bytes);
            }
        }
    }
    if (!is_good) {
        drop_stream(transport, stream);
    }
}

/* ---- Events, creation and shutdown -------------------------------------------------------------- */

static void on_received(void *context, rp_conn conn, struct rp_chunk chunk)
{
    struct link *link = find_link(context, conn);
    struct stream *stream = link != NULL ? NULL : find_stream(context, conn);
    if (link != NULL) {
        receive_on_link(context, link, rp_chunk_view(chunk));
    } else if (stream != NULL) {
        receive_on_stream(context, stream, rp_chunk_view(chunk));
    }
}

static void on_writable(void *context, rp_conn conn)
{
    struct link *link = find_link(context, conn);
    if (link != NULL) {
        send_queued_messages(context, link);
    }
}

/* A half-closed connection is of no use to either side. */
static void on_connection_ended(void *context, rp_conn conn, int error)
{
    struct link *link = find_link(context, conn);
    struct stream *stream = link != NULL ? NULL : find_stream(context, conn);
    (void)error;
    if (link != NULL) {
        disconnect_link(context, link);
    } else if (stream != NULL) {
        drop_stream(context, stream);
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
    const rp_time_ns now_ns = now_of(transport);
    for (struct link *link = transport->links, *next; link != NULL; link = next) {
        next = link->next;
        check_link_timeouts(transport, link);
    }
    for (struct stream *stream = transport->streams, *next; stream != NULL; stream = next) {
        next = stream->next;
        if (now_ns - stream->heard_ns >
            (is_unauthenticated(stream) ? REAL_RAFT_STRANGER_NS : RP_RAFT_SILENT_NS)) {
            drop_stream(transport, stream);
        }
    }
    transport->clock.arm(transport->clock.state, &transport->sweep, now_of(transport) + SWEEP_NS);
}

int real_raft_transport_new(const struct rp_alloc *alloc,
                            const struct real_raft_transport_spec *spec,
                            struct real_raft_transport **transport_out)
{
    struct real_raft_transport *transport = rp_allocate_zeroed(alloc, sizeof *transport);
    if (transport == NULL ||
        rp_raft_signer_new(alloc, spec->secret, &transport->self.signer) != 0) {
        rp_release(alloc, transport);
        return RP_ERR_NOMEM;
    }
    rp_raft_signer_accept_second(transport->self.signer, spec->second_secret);
    transport->alloc = alloc;
    transport->clock = spec->clock;
    transport->net = spec->net;
    transport->log = spec->log;
    transport->received = spec->received;
    transport->context = spec->context;
    transport->self = (struct real_raft_identity){
        alloc,         spec->random, transport->self.signer, spec->cluster_name,
        spec->raft_id, spec->session};
    transport->guard = (struct rp_raft_guard){.alloc = alloc,
                                              .raft_id = spec->raft_id,
                                              .session = spec->session,
                                              .cluster_name = spec->cluster_name};
    transport->sweep = (struct rp_timer){on_timeout_check_timer, transport, 0};
    transport->clock.arm(transport->clock.state, &transport->sweep, now_of(transport) + SWEEP_NS);
    *transport_out = transport;
    return 0;
}

struct rp_raft_guard *real_raft_transport_replay_guard(struct real_raft_transport *transport)
{
    return &transport->guard;
}

void real_raft_transport_free(struct real_raft_transport *transport)
{
    if (transport == NULL) {
        return;
    }
    transport->clock.disarm(transport->clock.state, &transport->sweep);
    while (transport->links != NULL) {
        link_free(transport, transport->links);
    }
    while (transport->streams != NULL) {
        drop_stream(transport, transport->streams);
    }
    rp_raft_guard_clear(&transport->guard);
    rp_raft_signer_free(transport->self.signer);
    rp_release(transport->alloc, transport);
}
