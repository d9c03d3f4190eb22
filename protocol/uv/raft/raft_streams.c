#include "protocol/base/error.h"
#include "protocol/base/list.h"
#include "protocol/raft/routes.h"
#include "protocol/uv/raft/raft_transport_internal.h"

/* Memory beyond this size is released after a large message. */
#define KEPT_BYTES 65536u

enum stage { STAGE_GREETING, STAGE_PROOF, STAGE_LENGTH, STAGE_MESSAGE };

struct raft_inbound_stream {
    struct raft_inbound_stream *previous, *next;
    rp_conn conn;
    enum stage stage;
    size_t need_bytes; /* bytes that the current stage needs */
    struct rp_buffer bytes;
    struct real_raft_session session;
    /* When bytes last arrived, or when the peer connected if it is still unauthenticated. */
    rp_time_ns heard_ns;
};

/* Allocates the receive buffer with libraft's allocator, so that libraft can take over a snapshot without a copy. */
static void *libraft_heap_allocate(void *state, size_t size_bytes)
{
    (void)state;
    return raft_malloc(size_bytes);
}

static void *libraft_heap_resize(void *state, void *pointer, size_t size_bytes)
{
    (void)state;
    return raft_realloc(pointer, size_bytes);
}

static void libraft_heap_release(void *state, void *pointer)
{
    (void)state;
    raft_free(pointer);
}

static const struct rp_alloc LIBRARY = {NULL, libraft_heap_allocate, libraft_heap_resize,
                                        libraft_heap_release};

static bool is_unauthenticated(const struct raft_inbound_stream *stream)
{
    return stream->stage == STAGE_GREETING || stream->stage == STAGE_PROOF;
}

/* ---- Creation and shutdown -------------------------------------------------------------------- */

struct raft_inbound_stream *raft_stream_find(const struct real_raft_transport *transport,
                                             rp_conn conn)
{
    struct raft_inbound_stream *stream = transport->streams;
    while (stream != NULL && stream->conn != conn) {
        stream = stream->next;
    }
    return stream;
}

void raft_stream_drop(struct real_raft_transport *transport, struct raft_inbound_stream *stream)
{
    transport->net.abort(transport->net.state, stream->conn);
    transport->stranger_count -= is_unauthenticated(stream);
    RP_LIST_REMOVE(transport->streams, stream);
    rp_buffer_clear(&stream->bytes);
    rp_release(transport->alloc, stream);
}

static void drop_oldest_unauthenticated(struct real_raft_transport *transport)
{
    struct raft_inbound_stream *oldest = NULL;
    for (struct raft_inbound_stream *stream = transport->streams; stream != NULL;
         stream = stream->next) {
        oldest = is_unauthenticated(stream) ? stream : oldest;
    }
    if (oldest != NULL) {
        raft_stream_drop(transport, oldest);
    }
}

void raft_stream_on_accepted(struct real_raft_transport *transport, rp_conn conn)
{
    if (transport->stranger_count == REAL_RAFT_STRANGER_MAX) {
        drop_oldest_unauthenticated(transport);
    }
    struct raft_inbound_stream *stream = rp_allocate_zeroed(transport->alloc, sizeof *stream);
    if (stream == NULL) {
        transport->net.abort(transport->net.state, conn);
        return;
    }
    stream->conn = conn;
    stream->need_bytes = REAL_RAFT_GREETING_BYTES;
    stream->heard_ns = raft_transport_now(transport);
    rp_buffer_init(&stream->bytes, &LIBRARY, REAL_RAFT_MESSAGE_BYTES_MAX);
    RP_LIST_ADD(transport->streams, stream);
    transport->stranger_count += 1;
}

void raft_streams_check_timeouts(struct real_raft_transport *transport)
{
    const rp_time_ns now_ns = raft_transport_now(transport);
    struct raft_inbound_stream *stream = transport->streams;
    while (stream != NULL) {
        struct raft_inbound_stream *next = stream->next;
        if (now_ns - stream->heard_ns >
            (is_unauthenticated(stream) ? REAL_RAFT_STRANGER_NS : RP_RAFT_SILENT_NS)) {
            raft_stream_drop(transport, stream);
        }
        stream = next;
    }
}

/* ---- Stages ---------------------------------------------------------------------------------- */

/* The handler of each receive stage consumes its bytes and enters the next stage. It returns false if the stream must
 * be closed. */

static void set_receive_stage(struct raft_inbound_stream *stream, enum stage stage,
                              size_t need_bytes)
{
    stream->stage = stage;
    stream->need_bytes = need_bytes;
}

static bool handle_greeting(struct real_raft_transport *transport,
                            struct raft_inbound_stream *stream, struct rp_view bytes)
{
    struct rp_block *block = NULL;
    uint8_t *answer;
    memcpy(stream->session.greeting, bytes.bytes, sizeof stream->session.greeting);
    if (!real_raft_answer_greeting(&transport->self, &stream->session) ||
        rp_block_new(transport->alloc, REAL_RAFT_ANSWER_BYTES, &block, &answer) != 0) {
        return false;
    }
    memcpy(answer, stream->session.answer, REAL_RAFT_ANSWER_BYTES);
    size_t taken = transport->net.send(transport->net.state, stream->conn, rp_chunk_of(block));
    rp_block_release(block);
    set_receive_stage(stream, STAGE_PROOF, sizeof stream->session.proof);
    return taken == REAL_RAFT_ANSWER_BYTES;
}

static bool verify_dialler_proof(struct real_raft_transport *transport,
                                 struct raft_inbound_stream *stream, struct rp_view bytes)
{
    memcpy(stream->session.proof, bytes.bytes, sizeof stream->session.proof);
    if (!real_raft_is_dialler_proof_valid(&transport->self, &stream->session)) {
        return false;
    }
    transport->stranger_count -= 1;
    set_receive_stage(stream, STAGE_LENGTH, LENGTH_BYTES);
    return true;
}

static bool parse_length_prefix(struct raft_inbound_stream *stream, struct rp_view bytes)
{
    size_t length_bytes = 0;
    for (unsigned at = 0; at < LENGTH_BYTES; at += 1) {
        length_bytes = length_bytes << 8 | bytes.bytes[at];
    }
    set_receive_stage(stream, STAGE_MESSAGE, length_bytes);
    return length_bytes > 0 && length_bytes <= REAL_RAFT_MESSAGE_BYTES_MAX;
}

/* Returns true if the message is from the stream's peer, is meant for us, and is not a replay (docs/wire.md, 9). */
static bool check_sender_and_replay(struct real_raft_transport *transport,
                                    const struct raft_inbound_stream *stream,
                                    const struct rp_raft_message *message)
{
    return message->source == real_raft_source_id(&stream->session) &&
           message->source_session == real_raft_source_session(&stream->session) &&
           rp_raft_guard_is_meant(&transport->guard, message) &&
           rp_raft_guard_take(&transport->guard, message);
}

/* Moves the snapshot's bytes to the front of the receive buffer, and hands that buffer over to libraft. */
static bool receive_snapshot(struct real_raft_transport *transport,
                             struct raft_inbound_stream *stream, struct rp_raft_message *message)
{
    char *address = rp_raft_text(transport->alloc, message->source_address);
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
    rp_buffer_init(&stream->bytes, &LIBRARY, REAL_RAFT_MESSAGE_BYTES_MAX);
    transport->received(transport->context, message);
    rp_release(transport->alloc, address);
    return true;
}

static bool verify_and_deliver_message(struct real_raft_transport *transport,
                                       struct raft_inbound_stream *stream, struct rp_view bytes)
{
    struct rp_raft_message message;
    set_receive_stage(stream, STAGE_LENGTH, LENGTH_BYTES);
    if (!rp_raft_is_authentic(transport->signer, bytes)) {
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

static bool process_stage_input(struct real_raft_transport *transport,
                                struct raft_inbound_stream *stream, struct rp_view bytes)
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
static bool buffer_stage_input(struct raft_inbound_stream *stream, struct rp_view *bytes)
{
    const size_t missing_bytes = stream->need_bytes - stream->bytes.length_bytes;
    const size_t length_bytes =
        bytes->length_bytes < missing_bytes ? bytes->length_bytes : missing_bytes;
    int error = rp_buffer_append(&stream->bytes, rp_view_make(bytes->bytes, length_bytes));
    *bytes = rp_view_make(bytes->bytes + length_bytes, bytes->length_bytes - length_bytes);
    return error == 0;
}

void raft_stream_on_received(struct real_raft_transport *transport,
                             struct raft_inbound_stream *stream, struct rp_view bytes)
{
    bool is_good = true;
    if (!is_unauthenticated(stream)) {
        stream->heard_ns = raft_transport_now(transport);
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
        raft_stream_drop(transport, stream);
    }
}
