/* A fetch asked for (behaviour.md 6): a server that sends anything in any pieces, a sink and a
 * connection that fail, timers and cancels at any time. It ends exactly once; it says OK only when
 * the sink holds bytes with the hash that was asked for; time alone brings every fetch to its end.
 * A valid exchange that nothing disturbs must end with OK. */
#include "protocol/replication/fetch_client.h"

#include "protocol/wire/frame.h"
#include "protocol/wire/hasher.h"
#include "protocol/wire/message.h"
#include "tests/fuzz/computed_chunk.h"
#include "tests/fuzz/exchange.h"
#include "tests/fuzz/mac_rules.h"
#include "tests/lib/hash_view.h"

#define STEP_MAX      256
#define LAST_STEP_MAX 8192 /* enough for an ack and a body that arrive byte by byte */
#define NOW_UNIX_S    1700000000
#define TIMER_MAX     8
#define BODY_MAX      ((size_t)300)
#define OUT_BYTES_MAX ((size_t)1 << 22)

/* A large file is a small one with filler at the end of the prefix and in the body. The filler is only counted, because
 * hashing 4 GiB takes seconds. */
struct counting_hash {
    struct rp_hash hash; /* must be the first member */
    struct rp_hash *real;
    uint64_t computed_bytes;
};

struct session {
    struct fuzz_memory *memory;
    struct fuzz_input *input;
    const struct rp_traits *traits;
    struct rp_auth *auth;
    struct rp_hasher *hasher;
    struct counting_hash hash;
    struct rp_fetch_client *client;
    struct rp_fetch_request request;
    char sha256[RP_SHA256_HEX];
    uint8_t content[BODY_MAX]; /* what the right file holds */
    struct rp_buffer script;   /* what the server sends */
    size_t script_at;
    int64_t prefix_filler_bytes, body_filler_bytes;
    uint64_t filler_unsent_bytes, filler_sunk_bytes; /* of the body */
    size_t body_end;   /* the position in `script` after the file's last byte */
    bool is_ack_wrong; /* it is a refusal, or announces something that was not requested */
    bool is_disturbed; /* by an invalid request or answer, an error, a cancellation or a timeout */
    struct rp_buffer sent, sunk;
    rp_time_ns now_ns;
    rp_time_ns phase_deadline_ns; /* for connecting, sending the request, or receiving the ack */
    bool is_dialling, is_up, is_paused, is_ended;
    struct rp_chunk offered, append; /* by DO_SEND and DO_APPEND, owned references */
    bool is_offered, is_append, wants_room;
    bool has_connected, has_closed, has_ack;
    size_t finish_count;
    struct rp_fetch_action finish;
};

static void print_members(const struct session *session, const char *condition)
{
    FUZZ_PRINT_MEMBER(is_disturbed);
    FUZZ_PRINT_MEMBER(is_ack_wrong);
    FUZZ_PRINT_MEMBER(is_up);
    FUZZ_PRINT_MEMBER(is_paused);
    FUZZ_PRINT_MEMBER(is_ended);
    FUZZ_PRINT_MEMBER(is_offered);
    FUZZ_PRINT_MEMBER(is_append);
    FUZZ_PRINT_MEMBER(has_connected);
    FUZZ_PRINT_MEMBER(has_closed);
    FUZZ_PRINT_MEMBER(has_ack);
    FUZZ_PRINT_MEMBER(finish_count);
}

/* ---- Large files ----------------------------------------------------------------------------- */

static void begin_hash(struct rp_hash *hash)
{
    struct counting_hash *counting = (struct counting_hash *)hash;
    counting->computed_bytes = 0;
    rp_hash_begin(counting->real);
}

static void update_hash(struct rp_hash *hash, struct rp_chunk chunk)
{
    struct counting_hash *counting = (struct counting_hash *)hash;
    if (is_computed(chunk)) {
        counting->computed_bytes += chunk.length_bytes;
    } else {
        rp_hash_update(counting->real, chunk);
    }
}

static void finish_hash(struct rp_hash *hash, char hex_out[RP_SHA256_HEX])
{
    rp_hash_finish(((struct counting_hash *)hash)->real, hex_out);
}

/* An input that begins with "GiB" selects the two sizes of filler with its next two bytes. */
static void take_filler(struct session *session)
{
    static const int64_t SIZES[] = {0, 2 * GIB, 4 * GIB - 8, 4 * GIB, 8 * GIB, (GIB << 23) + 1};
    struct fuzz_input *input = session->input;
    if (fuzz_left(input) >= 3 && memcmp(input->at, "GiB", 3) == 0) {
        input->at += 3;
        session->prefix_filler_bytes = SIZES[fuzz_below(input, sizeof SIZES / sizeof SIZES[0])];
        session->body_filler_bytes = SIZES[fuzz_below(input, sizeof SIZES / sizeof SIZES[0])];
    }
}

/* ---- The request ----------------------------------------------------------------------------- */

static void hash_of(struct rp_view bytes, char hex_out[RP_SHA256_HEX])
{
    uint8_t digest[EVP_MAX_MD_SIZE];
    RP_ASSERT(EVP_Digest(bytes.bytes, bytes.length_bytes, digest, NULL, EVP_sha256(), NULL) == 1);
    digest_to_hex(digest, hex_out);
}

static bool has_offsets(const struct session *session)
{
    return session->traits->wire_fields == RP_WIRE_ACK_CODES_AND_OFFSETS;
}

static void make_request(struct session *session)
{
    struct fuzz_input *input = session->input;
    struct rp_fetch_request *request = &session->request;
    size_t size_bytes = fuzz_byte(input) % BODY_MAX;
    for (size_t i = 0; i < BODY_MAX; i++) {
        session->content[i] = content_at(i);
    }
    hash_of(rp_view_make(session->content, size_bytes), session->sha256);
    request->traits = session->traits;
    request->auth = session->auth;
    request->hash = &session->hash.hash;
    request->node_id = rp_view_text("reader");
    request->cluster = rp_view_text("cluster");
    request->path = rp_view_text("cpu/a.parquet");
    request->nonce = rp_view_text("0011");
    request->sha256 = rp_view_make(session->sha256, RP_SHA256_HEX);
    request->size_bytes = (int64_t)size_bytes;
    request->fetch_timeout_ns = 60 * RP_NS_PER_S;
    uint8_t flags = fuzz_byte(input); /* 0: an ordinary request */
    if ((flags & 1) != 0) {
        request->addressee = rp_view_text("server");
    }
    if ((flags & 2) != 0) {
        request->size_bytes = fuzz_integer(input);
    }
    if ((flags & 4) != 0) {
        request->sha256 = fuzz_view(input, RP_SHA256_HEX);
    }
    if ((flags & 8) != 0) {
        request->byte_offset = (int64_t)fuzz_below(input, size_bytes + 1);
        request->is_prefix_hashed = request->byte_offset > 0;
    }
    if ((flags & 16) != 0) {
        request->byte_offset = fuzz_integer(input);
    }
    if ((flags & (2 | 16)) != 0) {
        session->prefix_filler_bytes = session->body_filler_bytes = 0;
    }
    request->size_bytes += session->prefix_filler_bytes + session->body_filler_bytes;
    request->byte_offset += session->prefix_filler_bytes;
    request->is_prefix_hashed |= session->prefix_filler_bytes > 0;
    session->filler_unsent_bytes = (uint64_t)session->body_filler_bytes;
    FUZZ_NARRATE("the client (%s) wants a file of %" PRId64 " bytes from offset %" PRId64
                 ", with the hash %s",
                 fuzz_release_name(session->traits), request->size_bytes, request->byte_offset,
                 FUZZ_TEXT(request->sha256));
    const bool can_resume = has_offsets(session) && request->byte_offset < request->size_bytes;
    session->is_disturbed =
        (flags & (2 | 4 | 16)) != 0 || (request->byte_offset > 0 && !can_resume);
}

/* What was asked for is hashed before a resume, and counts as sunk. */
static void begin_prefix(struct session *session)
{
    const struct rp_fetch_request *request = &session->request;
    const uint64_t offset = (uint64_t)(request->byte_offset - session->prefix_filler_bytes);
    if (request->is_prefix_hashed && request->byte_offset > 0 && offset <= BODY_MAX) {
        struct rp_view prefix = rp_view_make(session->content, (size_t)offset);
        rp_hash_begin(request->hash);
        hash_view(request->hash, prefix);
        RP_ASSERT(rp_buffer_append(&session->sunk, prefix) == 0);
    } else {
        session->request.is_prefix_hashed = false;
    }
}

/* ---- The server's bytes ---------------------------------------------------------------------- */

/* Appends spaces to the JSON of a frame, which stays valid. */
static void pad_frame(struct rp_buffer *frame, size_t count)
{
    uint8_t *spaces = NULL;
    RP_ASSERT(rp_buffer_extend(frame, count + 1, &spaces) == 0 && spaces != NULL);
    memset(spaces, ' ', count + 1);
    for (size_t i = 0; i < 4; i++) {
        frame->bytes[i] = (uint8_t)((frame->length_bytes - 4) >> (24 - 8 * i));
    }
}

static void script_ack(struct session *session)
{
    struct fuzz_input *input = session->input;
    const struct rp_fetch_request *request = &session->request;
    struct rp_message message = {.type = RP_MSG_FETCH_FILE_ACK};
    struct rp_fetch_file_ack *ack = &message.as.fetch_file_ack;
    uint8_t flags = fuzz_byte(input); /* 0: the right answer */
    ack->status = rp_view_text((flags & 1) != 0 ? "error" : "ok");
    ack->sha256 = request->sha256;
    ack->size_bytes = (int64_t)((uint64_t)request->size_bytes - (uint64_t)request->byte_offset);
    ack->byte_offset = request->byte_offset;
    const struct rp_fetch_file_ack right = *ack;
    if ((flags & 2) != 0) {
        ack->code = fuzz_view(input, 20);
        ack->error = fuzz_view(input, 40);
    }
    if ((flags & 4) != 0) {
        ack->size_bytes = fuzz_integer(input);
    }
    if ((flags & 8) != 0) {
        ack->byte_offset = fuzz_integer(input);
    }
    if ((flags & 16) != 0) {
        ack->sha256 = fuzz_view(input, RP_SHA256_HEX);
    }
    session->is_ack_wrong = (flags & 1) != 0 || ack->size_bytes != right.size_bytes ||
                            !rp_view_equal(ack->sha256, right.sha256) ||
                            (has_offsets(session) && ack->byte_offset != right.byte_offset);
    session->is_disturbed |= session->is_ack_wrong;
    FUZZ_CHECK(rp_message_encode(session->traits, &message, &session->script) == 0,
               "an ack must be encodable");
    if (flags >= 192) {
        pad_frame(&session->script, 17 * (size_t)fuzz_byte(input));
    }
}

static void make_script(struct session *session)
{
    struct fuzz_input *input = session->input;
    uint8_t flags = fuzz_byte(input); /* 0: ack, then the body */
    if ((flags & 1) != 0) {
        RP_ASSERT(rp_buffer_append(&session->script, fuzz_view(input, 255)) == 0);
        session->is_disturbed = true;
    } else {
        script_ack(session);
    }
    size_t header_bytes = session->script.length_bytes;
    FUZZ_NARRATE("the server will answer with %zu bytes and a body: %s", header_bytes,
                 FUZZ_TEXT(rp_buffer_view(&session->script)));
    const size_t offset = (size_t)(session->request.byte_offset - session->prefix_filler_bytes);
    size_t from = offset < BODY_MAX ? offset : 0;
    size_t length = BODY_MAX - from; /* more than the file has: the rest is never looked at */
    struct rp_view body = rp_view_make(session->content + from, length);
    RP_ASSERT(rp_buffer_append(&session->script, body) == 0);
    session->body_end = header_bytes + (size_t)session->request.size_bytes - from -
                        (size_t)(session->prefix_filler_bytes + session->body_filler_bytes);
    if ((flags & 2) != 0) {
        size_t place = header_bytes + fuzz_byte(input) % length;
        session->script.bytes[place] ^= fuzz_byte(input);
        FUZZ_NARRATE("byte %zu of the body may be corrupted", place - header_bytes);
        session->is_disturbed |= place < session->body_end;
    }
    if ((flags & 4) != 0) {
        session->script.length_bytes -= fuzz_below(input, length);
        session->is_disturbed |= session->script.length_bytes < session->body_end;
    }
}

/* ---- Actions --------------------------------------------------------------------------------- */

static void narrate_event(const struct rp_fetch_event *event)
{
    const char *error = rp_strerror(event->error);
    switch (event->kind) {
    case RP_FETCH_EV_START: FUZZ_NARRATE("the fetch is started"); break;
    case RP_FETCH_EV_CONNECTED: FUZZ_NARRATE("connecting ends: %s", error); break;
    case RP_FETCH_EV_SENT:
        FUZZ_NARRATE("the connection takes %zu bytes", event->taken_bytes);
        break;
    case RP_FETCH_EV_WRITABLE: FUZZ_NARRATE("the connection becomes writable"); break;
    case RP_FETCH_EV_RECEIVED: FUZZ_NARRATE("%zu bytes arrive", event->chunk.length_bytes); break;
    case RP_FETCH_EV_ENDED: FUZZ_NARRATE("the server's stream ends: %s", error); break;
    case RP_FETCH_EV_SUNK:
        FUZZ_NARRATE("the store takes %zu bytes: %s", event->taken_bytes, error);
        break;
    case RP_FETCH_EV_TIMER:
        FUZZ_NARRATE("the timer fires at %.3f s", (double)event->now_ns / 1e9);
        break;
    case RP_FETCH_EV_CANCEL: FUZZ_NARRATE("the fetch is cancelled"); break;
    }
}

static void narrate_action(const struct rp_fetch_action *action)
{
    const size_t length = action->chunk.length_bytes;
    switch (action->kind) {
    case RP_FETCH_DO_CONNECT: FUZZ_NARRATE("  the client connects"); break;
    case RP_FETCH_DO_READDRESS: FUZZ_NARRATE("  the client connects again"); break;
    case RP_FETCH_DO_SEND:
        FUZZ_NARRATE("  the client sends %zu bytes: %s", length,
                     FUZZ_TEXT(rp_chunk_view(action->chunk)));
        break;
    case RP_FETCH_DO_REPORT_ACK: FUZZ_NARRATE("  the client has read the ack"); break;
    case RP_FETCH_DO_APPEND: FUZZ_NARRATE("  the client stores %zu bytes", length); break;
    case RP_FETCH_DO_RESUME: FUZZ_NARRATE("  the client resumes receiving"); break;
    case RP_FETCH_DO_CLOSE: FUZZ_NARRATE("  the client closes the connection"); break;
    case RP_FETCH_DO_FINISH:
        FUZZ_NARRATE("  the client finishes with %s (%s), and reports %" PRIu64 " stored bytes",
                     rp_fetch_class_name(action->class), rp_strerror(action->error),
                     action->sunk_bytes);
        break;
    }
}

static void note_finish(struct session *session, const struct rp_fetch_action *action)
{
    FUZZ_CHECK(session->has_closed == session->has_connected || session->is_ended ||
                   !session->is_up,
               "the client must close its connection before it finishes");
    session->finish = *action;
    session->finish_count += 1;
}

static void note_action(struct session *session, const struct rp_fetch_action *action)
{
    FUZZ_CHECK(session->finish_count == 0, "the client must do nothing after it has finished");
    FUZZ_CHECK(!session->has_closed || action->kind == RP_FETCH_DO_FINISH,
               "the client must finish directly after closing");
    switch (action->kind) {
    case RP_FETCH_DO_CONNECT:
        FUZZ_CHECK(!session->has_connected, "the client must connect at most once");
        session->has_connected = true;
        session->is_dialling = true;
        session->phase_deadline_ns = session->now_ns + RP_FETCH_DIAL_TIMEOUT_NS;
        break;
    case RP_FETCH_DO_SEND:
        FUZZ_CHECK(session->is_up && !session->is_offered && action->chunk.length_bytes > 0,
                   "the client must send one non-empty chunk at a time, after connecting");
        session->is_offered = true;
        rp_block_retain(action->chunk.block);
        session->offered = action->chunk;
        break;
    case RP_FETCH_DO_REPORT_ACK:
        FUZZ_CHECK(!session->has_ack && rp_fetch_client_ack(session->client) != NULL,
                   "the client must report an ack once, after reading it");
        session->has_ack = true;
        break;
    case RP_FETCH_DO_APPEND:
        FUZZ_CHECK(!session->is_append && session->has_ack && action->chunk.length_bytes > 0,
                   "the client must store one non-empty chunk at a time, after the ack");
        session->is_append = true;
        session->is_paused = true;
        rp_block_retain(action->chunk.block);
        session->append = action->chunk;
        break;
    case RP_FETCH_DO_RESUME:
        FUZZ_CHECK(session->is_paused && !session->is_append,
                   "receiving must resume only after the last chunk is stored");
        session->is_paused = false;
        break;
    case RP_FETCH_DO_CLOSE:
        FUZZ_CHECK(session->has_connected, "the client must not close before it connects");
        session->has_closed = true;
        break;
    case RP_FETCH_DO_READDRESS:
        FUZZ_CHECK(action->process == 0, "a request that names no process must not be repeated");
        break;
    case RP_FETCH_DO_FINISH: note_finish(session, action); break;
    }
}

static void step(struct session *session, struct rp_fetch_event event)
{
    struct rp_fetch_action action;
    event.now_ns = session->now_ns;
    session->is_disturbed |=
        session->finish_count == 0 && (event.error != 0 || event.kind == RP_FETCH_EV_CANCEL);
    narrate_event(&event);
    rp_fetch_client_step(session->client, &event);
    while (rp_fetch_client_next(session->client, &action)) {
        narrate_action(&action);
        note_action(session, &action);
    }
    if (session->finish_count == 0 && session->traits == rp_release_traits(RP_RELEASE_CURRENT)) {
        const rp_time_ns deadline_ns =
            session->has_ack ? session->request.fetch_timeout_ns : session->phase_deadline_ns;
        FUZZ_EXPECT(
            rp_fetch_client_deadline(session->client), ==, deadline_ns,
            "each phase must get exactly its timeout, and the body the rest of the fetch timeout");
    }
}

/* ---- Answers --------------------------------------------------------------------------------- */

static void answer_dial(struct session *session)
{
    struct rp_fetch_event event = {.kind = RP_FETCH_EV_CONNECTED, .wall_unix_s = NOW_UNIX_S};
    event.error = fuzz_byte(session->input) >= 240 ? RP_ERR_REFUSED : 0;
    session->is_dialling = false;
    session->is_up = event.error == 0;
    session->phase_deadline_ns = session->now_ns + RP_FETCH_SEND_TIMEOUT_NS;
    step(session, event);
}

static void answer_send(struct session *session)
{
    size_t whole = session->offered.length_bytes;
    size_t share = fuzz_byte(session->input);
    size_t taken = share < 200 ? whole : whole * (255 - share) / 256;
    struct rp_block *block = session->offered.block;
    RP_ASSERT(rp_buffer_append(&session->sent,
                               rp_view_make(rp_chunk_view(session->offered).bytes, taken)) == 0);
    session->is_offered = false;
    session->wants_room = taken < whole;
    if (taken == whole) {
        session->phase_deadline_ns = rp_time_add(session->now_ns, RP_FETCH_ACK_TIMEOUT_NS);
    }
    step(session, (struct rp_fetch_event){.kind = RP_FETCH_EV_SENT, .taken_bytes = taken});
    rp_block_release(block);
}

static void answer_append(struct session *session)
{
    size_t whole = session->append.length_bytes;
    size_t share = fuzz_byte(session->input);
    struct rp_fetch_event event = {.kind = RP_FETCH_EV_SUNK};
    struct rp_block *block = session->append.block;
    event.error = share >= 250 ? RP_ERR_NO_SPACE : 0;
    event.taken_bytes = share < 200 ? whole : 1 + (whole - 1) * (255 - share) / 256;
    if (event.error == 0 && is_computed(session->append)) {
        FUZZ_EXPECT(session->append.offset_bytes, ==, session->filler_sunk_bytes,
                    "the client must store the body in order");
        session->filler_sunk_bytes += event.taken_bytes;
    } else if (event.error == 0) {
        struct rp_view taken =
            rp_view_make(rp_chunk_view(session->append).bytes, event.taken_bytes);
        RP_ASSERT(rp_buffer_append(&session->sunk, taken) == 0);
    }
    session->is_append = false;
    step(session, event);
    rp_block_release(block);
}

static void answer_filler(struct session *session, size_t choice)
{
    const size_t left = session->filler_unsent_bytes, length = left - (choice % 2) * (left / 2);
    struct rp_chunk chunk =
        computed_chunk(session->memory, (size_t)session->body_filler_bytes - left, length);
    session->filler_unsent_bytes -= length;
    step(session, (struct rp_fetch_event){.kind = RP_FETCH_EV_RECEIVED, .chunk = chunk});
    rp_block_release(chunk.block);
}

static void answer_bytes(struct session *session)
{
    size_t left = session->script.length_bytes - session->script_at;
    const size_t choice = fuzz_byte(session->input);
    if (session->filler_unsent_bytes > 0 && session->has_ack) {
        answer_filler(session, choice);
        return;
    }
    /* The surplus after the file must not overtake the filler. */
    if (session->filler_unsent_bytes > 0 && session->script_at < session->body_end &&
        session->body_end < session->script.length_bytes) {
        left = session->body_end - session->script_at;
    }
    const size_t length = choice < 192 && 1 + 2 * choice < left ? 1 + 2 * choice : left;
    struct rp_chunk chunk = fuzz_chunk(
        session->memory, rp_view_make(session->script.bytes + session->script_at, length));
    session->script_at += length;
    session->is_disturbed |= session->is_offered || session->wants_room; /* a premature answer */
    step(session, (struct rp_fetch_event){.kind = RP_FETCH_EV_RECEIVED, .chunk = chunk});
    rp_block_release(chunk.block);
}

static bool can_receive(const struct session *session)
{
    const bool has_bytes = session->script_at < session->script.length_bytes ||
                           (session->filler_unsent_bytes > 0 && session->has_ack);
    return session->is_up && !session->is_ended && !session->is_paused && has_bytes;
}

/* The next thing that somebody waits for; false when nobody waits for anything but time. */
static bool answer_next(struct session *session)
{
    if (session->is_dialling) {
        answer_dial(session);
    } else if (session->is_offered) {
        answer_send(session);
    } else if (session->is_append) {
        answer_append(session);
    } else if (session->wants_room) {
        session->wants_room = false;
        step(session, (struct rp_fetch_event){.kind = RP_FETCH_EV_WRITABLE});
    } else if (can_receive(session)) {
        answer_bytes(session);
    } else {
        return false;
    }
    return true;
}

static void end_stream(struct session *session, int error)
{
    if (session->is_up && !session->is_ended) {
        session->is_ended = true;
        step(session, (struct rp_fetch_event){.kind = RP_FETCH_EV_ENDED, .error = error});
    }
}

static void disturb(struct session *session, uint8_t choice)
{
    switch (choice % 8) {
    case 0: session->now_ns += RP_NS_PER_S; break;
    case 1: session->now_ns = rp_fetch_client_deadline(session->client); break;
    case 2:
        session->is_disturbed |=
            session->script_at < session->body_end || session->filler_unsent_bytes > 0;
        end_stream(session, 0);
        return;
    case 3: end_stream(session, RP_ERR_RESET); return;
    case 4: step(session, (struct rp_fetch_event){.kind = RP_FETCH_EV_CANCEL}); return;
    case 5: step(session, (struct rp_fetch_event){.kind = RP_FETCH_EV_START}); return;
    case 6: /* bytes before the request is out */
        if (can_receive(session)) {
            answer_bytes(session);
        }
        return;
    default: break;
    }
    session->is_disturbed |= session->now_ns >= RP_FETCH_DIAL_TIMEOUT_NS; /* the shortest timeout */
    step(session, (struct rp_fetch_event){.kind = RP_FETCH_EV_TIMER});
}

static void run(struct session *session)
{
    step(session, (struct rp_fetch_event){.kind = RP_FETCH_EV_START});
    for (int i = 0; i < STEP_MAX && session->finish_count == 0; i++) {
        uint8_t choice = fuzz_byte(session->input);
        if (choice >= 224) {
            disturb(session, choice);
        } else if (!answer_next(session)) {
            break;
        }
    }
    session->input->at = session->input->end; /* from here on, everything is taken whole */
    for (int i = 0; i < LAST_STEP_MAX && session->finish_count == 0 && !session->is_disturbed;
         i++) {
        if (!answer_next(session)) {
            FUZZ_EXPECT(session->finish_count, ==, 1,
                        "the client must not stall in an undisturbed fetch");
        }
    }
    /* Nobody answers any more. Where a release sets the body no bound, the stream's end does. */
    for (int i = 0; i < TIMER_MAX && session->finish_count == 0; i++) {
        rp_time_ns deadline_ns = rp_fetch_client_deadline(session->client);
        bool is_unbound = deadline_ns == RP_TIME_NEVER;
        FUZZ_CHECK(!is_unbound || (session->traits->body_deadline == RP_BODY_UNBOUND &&
                                   session->has_ack && session->is_up),
                   "an unfinished fetch must have a deadline");
        if (is_unbound && session->is_append) {
            answer_append(session);
        } else if (is_unbound) {
            end_stream(session, 0);
        } else {
            session->now_ns = deadline_ns;
            step(session, (struct rp_fetch_event){.kind = RP_FETCH_EV_TIMER});
        }
    }
}

/* ---- What came of it ------------------------------------------------------------------------- */

static void check_fields(const struct session *session, const struct rp_fetch_file *fetch)
{
    const struct rp_fetch_request *request = &session->request;
    char mac[RP_SHA256_HEX];
    FUZZ_EXPECT_TEXT(fetch->path, request->path, "the request must name the wanted path");
    FUZZ_EXPECT(fetch->byte_offset, ==, request->byte_offset,
                "the request must name the wanted offset");
    FUZZ_EXPECT_TEXT(fetch->node_id, request->node_id, "the request must have the client's ID");
    FUZZ_EXPECT_TEXT(fetch->nonce, request->nonce, "the request must have the client's nonce");
    FUZZ_EXPECT(fetch->timestamp, ==, NOW_UNIX_S, "the request must have the current time");
    compute_fetch_mac(session->traits, fetch, false, mac);
    FUZZ_CHECK_TEXT(is_same_mac(session->traits, fetch->hmac, mac), fetch->hmac,
                    rp_view_make(mac, sizeof mac), "the request must have the right MAC");
    if (session->traits->fetch_binding == RP_FETCH_BINDING_ADDRESSEE &&
        request->addressee.length_bytes > 0) {
        compute_fetch_mac(session->traits, fetch, true, mac);
        FUZZ_CHECK_TEXT(is_same_mac(session->traits, fetch->bound_hmac, mac), fetch->bound_hmac,
                        rp_view_make(mac, sizeof mac),
                        "a request with an addressee must have the right second MAC");
    }
}

/* What went out is a prefix of one request that the peer would accept. */
static void check_request(const struct session *session)
{
    struct rp_frame_reader reader;
    struct rp_frame frame;
    struct rp_arena arena;
    struct rp_message message;
    bool is_out_of_memory = false;
    struct rp_view sent = rp_buffer_view(&session->sent);
    rp_frame_reader_init(&reader, &session->memory->alloc);
    rp_arena_init(&arena, &session->memory->alloc);
    if (rp_frame_reader_take(&reader, &sent, &frame, &is_out_of_memory) == RP_FRAME_READY) {
        FUZZ_EXPECT(sent.length_bytes, ==, 0, "the client must send only one frame");
        FUZZ_EXPECT(rp_message_decode(session->traits, frame.type, frame.payload, &arena, &message),
                    ==, 0, "the request must be a valid message");
        FUZZ_EXPECT(message.type, ==, RP_MSG_FETCH_FILE, "the client must send a fetch request");
        check_fields(session, &message.as.fetch_file);
    } else {
        FUZZ_CHECK(session->is_disturbed, "an undisturbed client must send a complete request");
    }
    rp_arena_clear(&arena);
    rp_frame_reader_clear(&reader);
}

static void check_end(struct session *session)
{
    const struct rp_fetch_action *finish = &session->finish;
    const struct rp_fetch_request *request = &session->request;
    FUZZ_EXPECT(session->finish_count, ==, 1, "every fetch must end");
    FUZZ_CHECK_TEXT(session->is_disturbed || finish->outcome == RP_FETCH_OK,
                    rp_view_text(rp_fetch_class_name(finish->class)), rp_view_text("ok"),
                    "a valid fetch that nothing disturbs must deliver the file");
    const uint64_t stored_bytes = session->sunk.length_bytes + session->filler_sunk_bytes +
                                  (uint64_t)session->prefix_filler_bytes;
    uint64_t prefix = request->is_prefix_hashed ? (uint64_t)request->byte_offset : 0;
    FUZZ_EXPECT(finish->sunk_bytes, ==, stored_bytes - prefix,
                "the client must report how many bytes it stored");
    FUZZ_CHECK(rp_fetch_class_name(finish->class) != NULL, "the result must have a name");
    FUZZ_EXPECT(finish->outcome, <=, RP_FETCH_CANCELLED, "the outcome must be a known one");
    FUZZ_EXPECT(rp_fetch_client_deadline(session->client), ==, RP_TIME_NEVER,
                "a finished fetch must not have a deadline");
    FUZZ_CHECK(finish->class != RP_FETCH_CLASS_BAD_ARGUMENTS || !session->has_connected,
               "the client must not connect with invalid arguments");
    /* Never more than was announced, which is what was asked for. */
    if (finish->sunk_bytes > 0) {
        FUZZ_EXPECT(finish->sunk_bytes, <=, (uint64_t)(request->size_bytes - request->byte_offset),
                    "the client must not store more bytes than it requested");
    }
    if (finish->outcome == RP_FETCH_OK) {
        FUZZ_CHECK(!session->is_ack_wrong,
                   "a refusal, or an ack with another size, hash or offset, must fail the fetch");
        char hex[RP_SHA256_HEX];
        hash_of(rp_buffer_view(&session->sunk), hex);
        FUZZ_EXPECT_TEXT(rp_view_make(hex, sizeof hex), request->sha256,
                         "a delivered file must have the requested hash");
        FUZZ_EXPECT(session->hash.computed_bytes, ==, session->filler_sunk_bytes,
                    "the client must hash every byte that it stores");
        FUZZ_EXPECT((int64_t)stored_bytes, ==, request->size_bytes,
                    "a delivered file must have the requested size");
        FUZZ_CHECK(session->has_ack && rp_fetch_client_ack(session->client)->is_ok,
                   "a fetch must succeed only after an ack with the status ok");
    }
    /* Late events of the world change nothing. */
    step(session, (struct rp_fetch_event){.kind = RP_FETCH_EV_CANCEL});
    step(session, (struct rp_fetch_event){.kind = RP_FETCH_EV_TIMER});
    check_request(session);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct fuzz_input input = fuzz_input_of(data, size);
    struct fuzz_memory memory;
    struct session session;
    fuzz_memory_init(&memory);
    memset(&session, 0, sizeof session);
    session.memory = &memory;
    session.input = &input;
    take_filler(&session);
    session.traits = fuzz_traits(&input);
    rp_buffer_init(&session.script, &memory.alloc, OUT_BYTES_MAX);
    rp_buffer_init(&session.sent, &memory.alloc, OUT_BYTES_MAX);
    rp_buffer_init(&session.sunk, &memory.alloc, OUT_BYTES_MAX);
    RP_ASSERT(rp_auth_new(session.traits, rp_view_text("secret"), &memory.alloc, &session.auth) ==
              0);
    RP_ASSERT(rp_hasher_new(&memory.alloc, &session.hasher) == 0);
    const struct rp_hash_port port = rp_hasher_port(session.hasher);
    RP_ASSERT(port.open(port.state, &session.hash.real) == 0);
    static const struct rp_hash_calls CALLS = {begin_hash, update_hash, finish_hash, NULL};
    session.hash.hash.calls = &CALLS;
    make_request(&session);
    begin_prefix(&session);
    make_script(&session);
    RP_ASSERT(rp_fetch_client_new(&session.request, &memory.alloc, &session.client) == 0);
    run(&session);
    check_end(&session);
    rp_block_release(session.is_offered ? session.offered.block : NULL);
    rp_block_release(session.is_append ? session.append.block : NULL);
    rp_fetch_client_free(session.client);
    rp_auth_free(session.auth);
    rp_hash_close(session.hash.real);
    rp_hasher_free(session.hasher);
    rp_buffer_clear(&session.script);
    rp_buffer_clear(&session.sent);
    rp_buffer_clear(&session.sunk);
    fuzz_memory_check(&memory);
    return 0;
}
