/* A fetch served (behaviour.md 5): one request, in any bytes or signed as it should be, then a store,
 * a connection, timers and cancels that answer as the input says. Without the right MAC nothing
 * but a refusal goes out; a refusal carries no body; what goes out is the announced tail of the
 * file that the manifest has; the session always ends, exactly once. A valid request that nothing
 * disturbs must be served in full. */
#include "protocol/replication/fetch_server.h"

#include <strings.h>

#include "protocol/wire/frame.h"
#include "tests/fuzz/computed_chunk.h"
#include "tests/fuzz/exchange.h"
#include "tests/fuzz/mac_rules.h"

#define STEP_MAX       256
#define TIMER_MAX      8
#define OUT_BYTES_MAX  ((size_t)1 << 22)
#define NOW_UNIX_S     1700000000
#define REFERENCES     1000000u
#define SERVE_TIMEOUT  (3 * RP_NS_PER_S)
#define FILE_COUNT     4
#define OWN_PATH_COUNT 6
#define ENTRY_COUNT    8 /* An input selects a large file by spelling out its path. */

static const struct {
    const char *path;
    int64_t size_bytes;
} FILES[ENTRY_COUNT] = {{"cpu/a.parquet", 700},  {"cpu/empty", 0},
                        {"cpu/big", 600000},     {"odd", -5},
                        {"2GiB", 2 * GIB + 700}, {"4GiB", 4 * GIB},
                        {"8GiB", 8 * GIB + 700}, {"8PiB", (GIB << 23) + 701}};
static const char *const OTHER_PATHS[OWN_PATH_COUNT - FILE_COUNT] = {"cpu/unknown", "../cpu/a"};
static const char HASH[] = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";
static const char MARKED_NONCE[] =
    "00112233445566778899aabbccddeeff00000000000000007265706c6973696d";
/* wire.md 8.13: the nonces name the server's process and another one. */
#define PROCESS UINT64_C(0x0010000000000007)
static const char OWN_NONCE[] = "0011223344556677000000000000000000100000000000077265706c6973696d";
static const char STRAY_NONCE[] =
    "0011223344556677000000000000000000100000000000087265706c6973696d";

struct session {
    struct fuzz_memory *memory;
    struct fuzz_input *input;
    const struct rp_traits *traits;
    struct rp_auth *auth;
    struct rp_fetch_server *server;
    struct rp_file_entry entries[ENTRY_COUNT];
    struct rp_fetch_file message;
    bool is_authentic, is_replayed; /* as this side sees it */
    bool is_misaddressed;  /* authentic, but for another process, which counts as replayed */
    bool is_node_ready;    /* it has consensus, a manifest and a store */
    bool is_disturbed;     /* by a fault of the store, a reset, a cancellation or a timeout */
    struct rp_buffer sent; /* the ack */
    uint64_t body_bytes;
    rp_time_ns now_ns;
    rp_time_ns body_deadline_ns; /* 0 until the ack is sent */
    /* What the server asked for and has not been told. */
    bool wants_stat, wants_open, wants_read, wants_room;
    uint64_t object_bytes, read_offset;
    size_t read_bytes, read_bytes_max;
    struct rp_chunk offered; /* by DO_SEND, owned reference */
    bool is_offered, is_body;
    size_t open_count, close_count;
    bool has_begun, has_accepted, has_refused, has_closed;
    size_t finish_count;
    struct rp_serve_action finish;
};

static void print_members(const struct session *session, const char *condition)
{
    FUZZ_PRINT_MEMBER(is_authentic);
    FUZZ_PRINT_MEMBER(is_replayed);
    FUZZ_PRINT_MEMBER(is_misaddressed);
    FUZZ_PRINT_MEMBER(is_node_ready);
    FUZZ_PRINT_MEMBER(is_disturbed);
    FUZZ_PRINT_MEMBER(is_offered);
    FUZZ_PRINT_MEMBER(is_body);
    FUZZ_PRINT_MEMBER(open_count);
    FUZZ_PRINT_MEMBER(close_count);
    FUZZ_PRINT_MEMBER(has_begun);
    FUZZ_PRINT_MEMBER(has_accepted);
    FUZZ_PRINT_MEMBER(has_refused);
    FUZZ_PRINT_MEMBER(has_closed);
    FUZZ_PRINT_MEMBER(finish_count);
    FUZZ_PRINT_MEMBER(finish.outcome);
    FUZZ_PRINT_MEMBER(finish.refusal);
}

/* ---- What the node knows --------------------------------------------------------------------- */

static const struct rp_file_entry *listed_entry(const struct session *session, struct rp_view path)
{
    for (size_t i = 0; i < ENTRY_COUNT; i++) {
        if (rp_view_equal(session->entries[i].path, path)) {
            return &session->entries[i];
        }
    }
    return NULL;
}

static const struct rp_file_entry *find_entry(void *context, struct rp_view path)
{
    struct session *session = context;
    FUZZ_CHECK(session->is_authentic,
               "a request with a wrong MAC or an expired timestamp must not reach the manifest");
    return listed_entry(session, path);
}

static bool remember_nonce(void *context, struct rp_view node_id, struct rp_view nonce,
                           int64_t timestamp_unix_s)
{
    struct session *session = context;
    FUZZ_CHECK(session->is_authentic,
               "a request with a wrong MAC or an expired timestamp must not use up a nonce");
    FUZZ_CHECK(!session->is_misaddressed, "a request for another process must be refused at once");
    FUZZ_EXPECT_TEXT(node_id, session->message.node_id, "the server must remember the sender");
    FUZZ_EXPECT_TEXT(nonce, session->message.nonce, "the server must remember the nonce");
    FUZZ_EXPECT(timestamp_unix_s, ==, session->message.timestamp,
                "the server must remember the timestamp");
    return !session->is_replayed;
}

static bool is_bound_sender(void *context, struct rp_view node_id)
{
    (void)context;
    return node_id.length_bytes % 2 == 1;
}

/* ---- The request ----------------------------------------------------------------------------- */

/* wire.md 8.3: a nonce of 32 bytes that ends in "replisim" announces a second MAC. */
static bool is_marked(struct rp_view nonce)
{
    char text[sizeof MARKED_NONCE] = "";
    if (nonce.length_bytes == sizeof text - 1) {
        memcpy(text, nonce.bytes, nonce.length_bytes);
    }
    const size_t mark_index = sizeof text - 1 - 2 * strlen("replisim");
    return strspn(text, "0123456789abcdefABCDEF") == sizeof text - 1 &&
           strcasecmp(text + mark_index, MARKED_NONCE + mark_index) == 0;
}

static int64_t requested_offset(const struct session *session)
{
    return session->traits->offset_rule == RP_OFFSET_IGNORED ? 0 : session->message.byte_offset;
}

/* behaviour.md 5.1, check 9 */
static bool is_offset_valid(const struct session *session, const struct rp_file_entry *entry)
{
    const int64_t offset = requested_offset(session);
    if (offset == 0 && session->traits->offset_rule != RP_OFFSET_BELOW_SIZE) {
        return true;
    }
    return offset >= 0 && offset < entry->size_bytes;
}

static struct rp_fetch_file take_message(struct fuzz_input *input)
{
    struct rp_fetch_file message;
    memset(&message, 0, sizeof message);
    size_t choice = fuzz_below(input, OWN_PATH_COUNT + 1);
    if (choice < FILE_COUNT) {
        message.path = rp_view_text(FILES[choice].path);
    } else if (choice < OWN_PATH_COUNT) {
        message.path = rp_view_text(OTHER_PATHS[choice - FILE_COUNT]);
    } else {
        message.path = fuzz_view(input, 200);
    }
    const uint8_t sender = fuzz_byte(input);
    message.node_id = sender % 2 == 1 ? fuzz_view(input, 20) : rp_view_text("reader");
    static const char *const MARKED_NONCES[] = {MARKED_NONCE, MARKED_NONCE, OWN_NONCE, STRAY_NONCE};
    message.nonce = rp_view_text(sender >= 192 ? MARKED_NONCES[(sender - 192) / 16] : "0011");
    message.timestamp = NOW_UNIX_S;
    const uint8_t skew = fuzz_byte(input);
    if (skew % 2 == 1) {
        message.timestamp = (int64_t)((uint64_t)NOW_UNIX_S + (uint64_t)fuzz_integer(input));
    } else if (skew >= 192) {
        static const int64_t EDGES_S[] = {RP_MAC_TOLERANCE_S, RP_MAC_TOLERANCE_S + 1,
                                          -RP_MAC_TOLERANCE_S, -RP_MAC_TOLERANCE_S - 1};
        message.timestamp += EDGES_S[skew / 2 % 4];
    }
    message.byte_offset = fuzz_integer(input);
    return message;
}

/* Through frame and codec when the input has the bytes; else field by field. */
static bool take_request(struct session *session, struct rp_arena *arena)
{
    struct fuzz_input *input = session->input;
    if (!fuzz_flag(input)) {
        session->message = take_message(input);
        return true;
    }
    struct rp_message message;
    struct rp_view payload = fuzz_view(input, 255);
    if (rp_message_decode(session->traits, RP_MSG_FETCH_FILE, payload, arena, &message) != 0) {
        return false;
    }
    session->message = message.as.fetch_file;
    return true;
}

/* Gives the request its first or second MAC, stored in `text`, and returns whether that MAC is right. Flags 1 and 2
 * leave it as it came; with flag 128, they change one digit of the right MAC instead. */
static bool set_mac(struct session *session, bool is_bound, uint8_t flags, char text[RP_SHA256_HEX])
{
    struct rp_view *mac = is_bound ? &session->message.bound_hmac : &session->message.hmac;
    char right[RP_SHA256_HEX];
    compute_fetch_mac(session->traits, &session->message, is_bound, right);
    memcpy(text, right, sizeof right);
    if ((flags & (is_bound ? 2 : 1)) == 0) {
        *mac = rp_view_make(text, sizeof right);
    } else if ((flags & 128) != 0) {
        char *digit = &text[fuzz_below(session->input, sizeof right)];
        *digit = *digit == '0' ? '1' : '0';
        *mac = rp_view_make(text, sizeof right);
    }
    return is_same_mac(session->traits, *mac, right);
}

/* The facts that this side needs to judge, made before the server sees the message. */
static void judge(struct session *session, uint8_t flags, char macs[2][RP_SHA256_HEX])
{
    const struct rp_traits *traits = session->traits;
    const struct rp_fetch_file *message = &session->message;
    const bool has_first_mac = set_mac(session, false, flags, macs[0]);
    bool is_signed = has_first_mac;
    if (traits->fetch_binding == RP_FETCH_BINDING_ADDRESSEE) {
        const bool is_bound = set_mac(session, true, flags, macs[1]);
        const bool needs_binding = message->bound_hmac.length_bytes > 0 ||
                                   is_marked(message->nonce) ||
                                   is_bound_sender(NULL, message->node_id);
        is_signed = is_signed && (is_bound || !needs_binding);
    }
    const bool is_signable =
        traits->mac_fields == RP_MAC_FIELDS_ANY ||
        !(has_nul(message->nonce) || has_nul(message->node_id) || has_nul(message->path));
    FUZZ_NARRATE("\"%s\" asks the server (%s) for \"%s\" from offset %" PRId64
                 ", with the nonce \"%s\"",
                 FUZZ_TEXT(message->node_id), fuzz_release_name(traits), FUZZ_TEXT(message->path),
                 message->byte_offset, FUZZ_TEXT(message->nonce));
    FUZZ_NARRATE("the request has %s, and the timestamp %" PRId64 " at the time %d",
                 !has_first_mac ? "a wrong MAC"
                 : is_signed    ? "the right MACs"
                                : "a wrong or missing second MAC",
                 message->timestamp, NOW_UNIX_S);
    session->is_authentic =
        is_signed && is_signable && is_fresh(traits, message->timestamp, NOW_UNIX_S);
}

/* ---- Actions --------------------------------------------------------------------------------- */

static void narrate_event(const struct rp_serve_event *event)
{
    const char *error = rp_strerror(event->error);
    switch (event->kind) {
    case RP_SERVE_EV_START: FUZZ_NARRATE("the server is started"); break;
    case RP_SERVE_EV_REGISTERED: FUZZ_NARRATE("the file is registered"); break;
    case RP_SERVE_EV_STATED:
        FUZZ_NARRATE("the file is %s: %s", event->is_present ? "present" : "missing", error);
        break;
    case RP_SERVE_EV_OPENED:
        FUZZ_NARRATE("the store opens a file of %" PRIu64 " bytes%s%s%s: %s", event->size_bytes,
                     event->is_other_version ? ", another version" : "",
                     event->is_unregistered ? ", unregistered" : "",
                     event->is_busy ? ", and the node is busy" : "", error);
        break;
    case RP_SERVE_EV_READ_DONE:
        FUZZ_NARRATE("the store returns %zu bytes: %s", event->chunk.length_bytes, error);
        break;
    case RP_SERVE_EV_SENT:
        FUZZ_NARRATE("the connection takes %zu bytes", event->taken_bytes);
        break;
    case RP_SERVE_EV_WRITABLE: FUZZ_NARRATE("the connection becomes writable"); break;
    case RP_SERVE_EV_ENDED: FUZZ_NARRATE("the client's stream ends: %s", error); break;
    case RP_SERVE_EV_TIMER:
        FUZZ_NARRATE("the timer fires at %.3f s", (double)event->now_ns / 1e9);
        break;
    case RP_SERVE_EV_CANCEL: FUZZ_NARRATE("the fetch is cancelled"); break;
    }
}

#define REFUSAL_NAME(name, text) #name,

static void narrate_action(const struct rp_serve_action *action)
{
    static const char *const REFUSALS[] = {RP_SERVE_REFUSAL_TABLE(REFUSAL_NAME)};
    static const char *const OUTCOMES[] = {"served",    "refused",   "cut short", "peer gone",
                                           "timed out", "cancelled", "no memory"};
    switch (action->kind) {
    case RP_SERVE_DO_REPORT_ACCEPTED: FUZZ_NARRATE("  the server authenticates the request"); break;
    case RP_SERVE_DO_REPORT_REFUSED:
        FUZZ_NARRATE("  the server refuses: %s", action->refusal < RP_SERVE_REFUSAL_COUNT
                                                     ? REFUSALS[action->refusal]
                                                     : "unknown");
        break;
    case RP_SERVE_DO_REPORT_BEGIN: FUZZ_NARRATE("  the server begins to serve"); break;
    case RP_SERVE_DO_STAT: FUZZ_NARRATE("  the server looks for the file"); break;
    case RP_SERVE_DO_OPEN: FUZZ_NARRATE("  the server opens the file"); break;
    case RP_SERVE_DO_READ:
        FUZZ_NARRATE("  the server reads %zu bytes at offset %" PRIu64, action->length_bytes,
                     action->offset_bytes);
        break;
    case RP_SERVE_DO_CANCEL_STORE: FUZZ_NARRATE("  the server cancels its store call"); break;
    case RP_SERVE_DO_READ_CLOSE: FUZZ_NARRATE("  the server closes the file"); break;
    case RP_SERVE_DO_SEND:
        FUZZ_NARRATE("  the server sends %zu bytes: %s", action->chunk.length_bytes,
                     action->body_bytes > 0 || is_computed(action->chunk)
                         ? "body"
                         : FUZZ_TEXT(rp_chunk_view(action->chunk)));
        break;
    case RP_SERVE_DO_CLOSE: FUZZ_NARRATE("  the server closes the connection"); break;
    case RP_SERVE_DO_FINISH:
        FUZZ_NARRATE("  the server finishes with %s (%s), and reports %" PRIu64 " body bytes",
                     action->outcome <= RP_SERVE_NO_MEMORY ? OUTCOMES[action->outcome] : "unknown",
                     rp_strerror(action->error), action->body_bytes);
        break;
    }
}

static void note_send(struct session *session, const struct rp_serve_action *action)
{
    FUZZ_CHECK(!session->is_offered && !session->has_closed,
               "the server must send one chunk at a time, and none after closing");
    FUZZ_EXPECT(action->chunk.length_bytes, >, 0, "the server must not send an empty chunk");
    session->is_offered = true;
    session->is_body = action->body_bytes > 0;
    FUZZ_EXPECT(action->body_bytes, ==, session->is_body ? action->chunk.length_bytes : 0,
                "a chunk must not mix ack and body");
    FUZZ_CHECK(!session->is_body || session->has_begun, "only an accepted fetch may have a body");
    rp_block_retain(action->chunk.block);
    session->offered = action->chunk;
}

static void note_read(struct session *session, const struct rp_serve_action *action)
{
    FUZZ_CHECK(session->open_count > session->close_count,
               "the server must read only from an open file");
    FUZZ_EXPECT(action->length_bytes, >, 0, "a read must ask for at least one byte");
    FUZZ_EXPECT(action->length_bytes, <=, RP_BODY_CHUNK_BYTES,
                "a read must ask for at most one chunk");
    session->wants_read = true;
    session->read_offset = action->offset_bytes;
    session->read_bytes = action->length_bytes;
    session->read_bytes_max = action->left_bytes;
}

static bool is_store_busy(const struct session *session)
{
    return session->wants_stat || session->wants_open || session->wants_read;
}

static void note_action(struct session *session, const struct rp_serve_action *action)
{
    bool is_store_call = action->kind == RP_SERVE_DO_STAT || action->kind == RP_SERVE_DO_OPEN ||
                         action->kind == RP_SERVE_DO_READ;
    FUZZ_CHECK(session->finish_count == 0, "the server must do nothing after it has finished");
    FUZZ_CHECK(!is_store_call || !is_store_busy(session),
               "the server must make one store call at a time");
    FUZZ_CHECK(!is_store_call || (session->is_authentic && !session->is_replayed),
               "a forged, expired or replayed request must not reach the store");
    FUZZ_CHECK_TEXT(!is_store_call || rp_view_equal(action->path, session->message.path),
                    action->path, session->message.path,
                    "the server must read only the requested file");
    FUZZ_CHECK(!session->has_closed || action->kind == RP_SERVE_DO_FINISH,
               "the server must finish directly after closing");
    switch (action->kind) {
    case RP_SERVE_DO_REPORT_ACCEPTED:
        FUZZ_CHECK(session->is_authentic,
                   "a request with a wrong MAC or an expired timestamp must be refused");
        FUZZ_CHECK(!session->is_replayed, "a replayed request must be refused");
        FUZZ_CHECK(!session->has_accepted, "a request must be accepted at most once");
        session->has_accepted = true;
        break;
    case RP_SERVE_DO_REPORT_REFUSED:
        FUZZ_CHECK(action->refusal != RP_SERVE_REFUSED_NOT && !session->has_refused,
                   "a refusal must have a reason, and be reported once");
        FUZZ_CHECK(!session->has_begun, "the server must not refuse after it has begun to serve");
        session->has_refused = true;
        break;
    case RP_SERVE_DO_REPORT_BEGIN:
        FUZZ_CHECK(session->has_accepted && !session->has_refused && !session->has_begun,
                   "serving must begin once, and only for an accepted request");
        session->has_begun = true;
        break;
    case RP_SERVE_DO_STAT: session->wants_stat = true; break;
    case RP_SERVE_DO_OPEN: session->wants_open = true; break;
    case RP_SERVE_DO_READ: note_read(session, action); break;
    case RP_SERVE_DO_CANCEL_STORE:
        FUZZ_CHECK(is_store_busy(session), "the server must cancel only a pending store call");
        session->wants_stat = session->wants_open = session->wants_read = false;
        break;
    case RP_SERVE_DO_READ_CLOSE: session->close_count += 1; break;
    case RP_SERVE_DO_SEND: note_send(session, action); break;
    case RP_SERVE_DO_CLOSE: session->has_closed = true; break;
    case RP_SERVE_DO_FINISH:
        FUZZ_CHECK(session->has_closed, "the server must close the connection before it finishes");
        session->finish = *action;
        session->finish_count += 1;
        break;
    }
}

static void step(struct session *session, struct rp_serve_event event)
{
    struct rp_serve_action action;
    event.now_ns = session->now_ns;
    session->is_disturbed |= event.error != 0 || event.kind == RP_SERVE_EV_CANCEL;
    narrate_event(&event);
    rp_fetch_server_step(session->server, &event);
    while (rp_fetch_server_next(session->server, &action)) {
        narrate_action(&action);
        note_action(session, &action);
    }
    bool is_over = session->finish_count > 0;
    FUZZ_EXPECT(rp_fetch_server_deadline(session->server) == RP_TIME_NEVER, ==, is_over,
                "the server must have a deadline exactly until it finishes");
    if (session->body_deadline_ns == 0 && session->has_begun && is_store_busy(session)) {
        session->body_deadline_ns = session->now_ns + SERVE_TIMEOUT;
    }
    if (!is_over && session->body_deadline_ns != 0) {
        FUZZ_EXPECT(rp_fetch_server_deadline(session->server), ==, session->body_deadline_ns,
                    "the whole body must get exactly the serve timeout");
    }
}

/* ---- Answers --------------------------------------------------------------------------------- */

static int take_error(struct fuzz_input *input)
{
    static const int ERRORS[] = {0, 0, 0, RP_ERR_IO, RP_ERR_NOT_FOUND, RP_ERR_CANCELLED};
    return ERRORS[fuzz_below(input, sizeof ERRORS / sizeof ERRORS[0])];
}

static void answer_open(struct session *session)
{
    const struct rp_file_entry *entry = listed_entry(session, session->message.path);
    struct rp_serve_event event = {.kind = RP_SERVE_EV_OPENED, .error = take_error(session->input)};
    FUZZ_CHECK(entry != NULL, "a path that is not in the manifest must be refused");
    /* Mostly the size that the manifest says. */
    const uint8_t choice = fuzz_byte(session->input);
    const bool is_shorter = choice % 8 == 5 && entry->size_bytes > 0;
    event.size_bytes = (uint64_t)entry->size_bytes + (choice % 8 >= 6) - is_shorter;
    event.is_other_version = choice % 16 == 12;
    event.is_busy = choice % 16 == 11;
    event.is_unregistered = choice >= 128;
    const bool is_servable = event.error == 0 && event.size_bytes == (uint64_t)entry->size_bytes &&
                             !event.is_other_version && !event.is_busy;
    session->object_bytes = entry->size_bytes < 0 ? 0 : event.size_bytes;
    session->is_disturbed |= !is_servable;
    session->wants_open = false;
    session->open_count += event.error == 0;
    step(session, event);
    FUZZ_CHECK(is_servable || session->has_refused ||
                   session->traits->serve_length != RP_SERVE_ANNOUNCED,
               "the server must refuse if it is busy, or its file is not the registered version");
}

/* The object's bytes follow from their place; the store may also come short. */
static void answer_read(struct session *session)
{
    struct rp_serve_event event = {.kind = RP_SERVE_EV_READ_DONE,
                                   .error = take_error(session->input)};
    uint64_t left = session->object_bytes <= session->read_offset
                        ? 0
                        : session->object_bytes - session->read_offset;
    size_t length = left < session->read_bytes ? (size_t)left : session->read_bytes;
    size_t cut = fuzz_byte(session->input);
    session->is_disturbed |= cut >= 200;
    length = cut < 200 ? length : length * (255 - cut) / 256;
    struct rp_block *block;
    if (session->object_bytes >= GIB) {
        /* A read may return more than was asked for. This one leaves 300 bytes for the next. */
        if (cut < 200 && cut % 2 == 0 && left > length + 300 && session->read_bytes_max > length) {
            length = left - 300 < session->read_bytes_max ? left - 300 : session->read_bytes_max;
        }
        event.chunk = computed_chunk(session->memory, session->read_offset, length);
        block = event.chunk.block;
    } else {
        uint8_t *bytes;
        RP_ASSERT(rp_block_new(&session->memory->alloc, length, &block, &bytes) == 0);
        for (size_t i = 0; i < length; i++) {
            bytes[i] = content_at(session->read_offset + i);
        }
        event.chunk = rp_chunk_of(block);
    }
    session->wants_read = false;
    step(session, event);
    rp_block_release(block);
}

static void take_sent(struct session *session, size_t taken)
{
    if (!session->is_body) {
        FUZZ_EXPECT(session->body_bytes, ==, 0,
                    "a body may only follow a complete ack with the status ok");
        RP_ASSERT(rp_buffer_append(&session->sent,
                                   rp_chunk_view(rp_chunk_slice(session->offered, 0, taken))) == 0);
        return;
    }
    /* The first byte of a computed chunk determines the others. */
    const size_t length = is_computed(session->offered) && taken > 0 ? 1 : taken;
    const uint8_t *sent = rp_chunk_view(rp_chunk_slice(session->offered, 0, length)).bytes;
    const uint64_t offset = (uint64_t)requested_offset(session) + session->body_bytes;
    for (size_t i = 0; i < length; i++) {
        FUZZ_EXPECT(sent[i], ==, content_at(offset + i),
                    "the body must be the file's bytes from the requested offset");
    }
    session->body_bytes += taken;
}

static void answer_send(struct session *session)
{
    size_t whole = session->offered.length_bytes;
    size_t share = fuzz_byte(session->input);
    size_t taken = share < 200 ? whole : whole * (255 - share) / 256;
    struct rp_block *block = session->offered.block;
    take_sent(session, taken);
    session->is_offered = false;
    session->wants_room = taken < whole;
    step(session, (struct rp_serve_event){.kind = RP_SERVE_EV_SENT, .taken_bytes = taken});
    rp_block_release(block);
}

/* The next thing that somebody waits for; false when nobody waits for anything but time. */
static bool answer_next(struct session *session)
{
    if (session->is_offered) {
        answer_send(session);
    } else if (session->wants_room) {
        session->wants_room = false;
        step(session, (struct rp_serve_event){.kind = RP_SERVE_EV_WRITABLE});
    } else if (session->wants_stat) {
        struct rp_serve_event event = {.kind = RP_SERVE_EV_STATED,
                                       .error = take_error(session->input)};
        event.is_present = fuzz_below(session->input, 4) != 3;
        session->is_disturbed |= !event.is_present;
        session->wants_stat = false;
        step(session, event);
    } else if (session->wants_open) {
        answer_open(session);
    } else if (session->wants_read) {
        answer_read(session);
    } else {
        return false;
    }
    return true;
}

/* What comes unasked. */
static void disturb(struct session *session, uint8_t choice)
{
    struct rp_serve_event event = {.kind = RP_SERVE_EV_TIMER};
    switch (choice % 8) {
    case 0: session->now_ns = rp_fetch_server_deadline(session->server); break;
    case 1: session->now_ns += RP_NS_PER_S; break;
    case 2: event.kind = RP_SERVE_EV_CANCEL; break;
    case 3:
        event.kind = RP_SERVE_EV_ENDED;
        event.error = RP_ERR_RESET;
        break;
    case 4: event.kind = RP_SERVE_EV_ENDED; break;
    case 5: event.kind = RP_SERVE_EV_WRITABLE; break;
    case 6: event.kind = RP_SERVE_EV_STATED; break;
    default: event.kind = RP_SERVE_EV_START; break;
    }
    session->is_disturbed |= session->now_ns >= SERVE_TIMEOUT; /* the shortest timeout */
    bool is_answer_of_stat = event.kind == RP_SERVE_EV_STATED && session->wants_stat;
    bool is_early_room = event.kind == RP_SERVE_EV_WRITABLE && session->is_offered;
    if (!is_answer_of_stat && !is_early_room) {
        session->wants_room = session->wants_room && event.kind != RP_SERVE_EV_WRITABLE;
        step(session, event);
    }
}

static void run(struct session *session)
{
    for (int i = 0; i < STEP_MAX && session->finish_count == 0; i++) {
        uint8_t choice = fuzz_byte(session->input);
        if (choice >= 224) {
            disturb(session, choice);
        } else if (!answer_next(session)) {
            break;
        }
    }
    /* Let an undisturbed exchange finish, however many steps the input has used. */
    session->input->at = session->input->end;
    for (int i = 0; i < STEP_MAX && session->finish_count == 0 && !session->is_disturbed; i++) {
        if (!answer_next(session)) {
            FUZZ_EXPECT(session->finish_count, ==, 1,
                        "the server must not stall in an undisturbed fetch");
        }
    }
    /* Nobody answers any more: time alone ends it, in a few steps. */
    for (int i = 0; i < TIMER_MAX && session->finish_count == 0; i++) {
        session->now_ns = rp_fetch_server_deadline(session->server);
        step(session, (struct rp_serve_event){.kind = RP_SERVE_EV_TIMER});
    }
    FUZZ_EXPECT(session->finish_count, ==, 1, "timeouts must end every session");
}

/* ---- What came of it ------------------------------------------------------------------------- */

static bool is_known_code(struct rp_view code)
{
    static const char *const CODES[] = {"auth",    "invalid_path", "raft",      "manifest",
                                        "backend", "not_found",    "bad_offset"};
    for (size_t i = 0; i < sizeof CODES / sizeof CODES[0]; i++) {
        if (rp_view_equal(code, rp_view_text(CODES[i]))) {
            return true;
        }
    }
    return false;
}

/* wire.md 7: the code decides what the client tries next. */
static void check_code(const struct session *session, struct rp_view code)
{
    const char *expected = "bad_offset";
    bool is_right = rp_view_is(code, expected);
    if (!session->is_authentic || session->is_replayed) {
        expected = "auth";
        is_right = rp_view_is(code, expected);
    } else if (!session->is_node_ready || session->is_disturbed) {
        expected = "any code but auth";
        is_right = !rp_view_is(code, "auth");
    } else if (listed_entry(session, session->message.path) == NULL) {
        expected = "manifest or invalid_path";
        is_right = rp_view_is(code, "manifest") || rp_view_is(code, "invalid_path");
    }
    FUZZ_CHECK_TEXT(is_right, code, rp_view_text(expected),
                    "the code of a refusal must name its cause");
}

static void check_ack(const struct session *session, const struct rp_fetch_file_ack *ack)
{
    bool has_codes = session->traits->wire_fields != RP_WIRE_PLAIN;
    FUZZ_EXPECT_TEXT(ack->status, rp_view_text(session->has_refused ? "error" : "ok"),
                     "the status of the ack must match the server's decision");
    if (session->has_refused) {
        FUZZ_EXPECT(session->body_bytes, ==, 0,
                    "a body may only follow a complete ack with the status ok");
        FUZZ_EXPECT(is_known_code(ack->code), ==, has_codes,
                    "a refusal must have a known code exactly if the release has codes");
        if (has_codes) {
            check_code(session, ack->code);
        }
        FUZZ_EXPECT(ack->size_bytes, ==, 0, "a refusal must not reveal a size");
        FUZZ_EXPECT(
            ack->process, ==, session->is_misaddressed ? PROCESS : 0,
            "a refusal must name the process exactly if an authentic request named another");
        FUZZ_EXPECT_TEXT(ack->sha256, rp_view_text(""), "a refusal must not reveal a hash");
        return;
    }
    const struct rp_file_entry *entry = listed_entry(session, session->message.path);
    int64_t offset = requested_offset(session);
    FUZZ_CHECK(entry != NULL, "a path that is not in the manifest must be refused");
    FUZZ_CHECK(session->is_node_ready, "a node without a manifest or a store must refuse");
    FUZZ_CHECK(is_offset_valid(session, entry), "an offset outside the file must be refused");
    FUZZ_EXPECT(ack->byte_offset, ==, offset, "the ack must repeat the requested offset");
    FUZZ_EXPECT_TEXT(ack->sha256, entry->sha256, "the ack must have the hash from the manifest");
    FUZZ_EXPECT(ack->size_bytes, ==, entry->size_bytes - offset,
                "the ack must announce the size from the offset to the end of the file");
    bool is_announced = session->traits->serve_length == RP_SERVE_ANNOUNCED;
    if (is_announced) {
        FUZZ_EXPECT(session->body_bytes, <=, (uint64_t)ack->size_bytes,
                    "the body must not be longer than announced");
        if (session->finish.outcome == RP_SERVE_SERVED) {
            FUZZ_EXPECT(session->body_bytes, ==, (uint64_t)ack->size_bytes,
                        "a served body must have the announced size");
        }
    }
}

static void check_sent(const struct session *session)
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
        FUZZ_EXPECT(sent.length_bytes, ==, 0, "the server must send only one frame");
        FUZZ_EXPECT(rp_message_decode(session->traits, frame.type, frame.payload, &arena, &message),
                    ==, 0, "the server's answer must be a valid message");
        FUZZ_EXPECT(message.type, ==, RP_MSG_FETCH_FILE_ACK,
                    "the server's answer must be a fetch ack");
        check_ack(session, &message.as.fetch_file_ack);
    } else {
        FUZZ_CHECK(session->is_disturbed, "an undisturbed request must get a complete ack");
        FUZZ_EXPECT(session->body_bytes, ==, 0,
                    "a body may only follow a complete ack with the status ok");
    }
    rp_arena_clear(&arena);
    rp_frame_reader_clear(&reader);
}

static void check_success(const struct session *session)
{
    const struct rp_file_entry *entry = listed_entry(session, session->message.path);
    const bool is_allowed = session->is_authentic && !session->is_replayed;
    const bool is_valid =
        entry != NULL && entry->size_bytes >= 0 && is_offset_valid(session, entry);
    FUZZ_CHECK(!is_allowed || session->has_accepted,
               "a new request with the right MACs and timestamp must pass authentication");
    if (is_allowed && is_valid && session->is_node_ready && !session->is_disturbed) {
        FUZZ_EXPECT(session->finish.outcome, ==, RP_SERVE_SERVED,
                    "a valid request that nothing disturbs must be served");
        FUZZ_EXPECT(session->body_bytes, ==,
                    (uint64_t)(entry->size_bytes - requested_offset(session)),
                    "the server must send all bytes from the offset to the end of the file");
    }
}

static void check_end(const struct session *session)
{
    check_success(session);
    FUZZ_EXPECT(session->finish.body_bytes, ==, session->body_bytes,
                "the server must report how many body bytes it sent");
    FUZZ_CHECK((session->finish.refusal != RP_SERVE_REFUSED_NOT) == session->has_refused,
               "the result must name a refusal exactly if there was one");
    FUZZ_CHECK(session->is_authentic || session->has_refused,
               "a request with a wrong MAC or an expired timestamp must be refused");
    FUZZ_CHECK(session->finish.outcome != RP_SERVE_SERVED || session->has_begun,
               "a fetch that never began must not count as served");
    FUZZ_EXPECT(session->close_count, ==, session->open_count,
                "the server must close each opened file once");
    FUZZ_EXPECT(session->finish.outcome, <=, RP_SERVE_NO_MEMORY, "the outcome must be a known one");
    FUZZ_EXPECT(session->finish.refusal, <, RP_SERVE_REFUSAL_COUNT,
                "the reason of a refusal must be a known one");
    check_sent(session);
}

/* ---- A session ------------------------------------------------------------------------------- */

static void open_session(struct session *session)
{
    struct fuzz_input *input = session->input;
    char macs[2][RP_SHA256_HEX];
    uint8_t flags = fuzz_byte(input); /* 0: all is there and signed */
    judge(session, flags, macs);
    const bool refuses_replays = session->traits->replay_memory == RP_REPLAY_EVERY_KIND;
    struct rp_serve_facts facts = {.auth = (flags & 8) != 0 ? NULL : session->auth,
                                   .self_id = rp_view_text("server"),
                                   .process = refuses_replays ? PROCESS : 0,
                                   .cluster = rp_view_text("cluster"),
                                   .wall_unix_s = NOW_UNIX_S,
                                   .serve_timeout_ns = SERVE_TIMEOUT,
                                   .has_consensus = (flags & 16) == 0,
                                   .has_fsm = (flags & 32) == 0,
                                   .has_backend = (flags & 64) == 0,
                                   .context = session,
                                   .is_bound_sender = is_bound_sender,
                                   .remember_nonce = remember_nonce,
                                   .find_entry = find_entry};
    session->is_authentic = session->is_authentic && facts.auth != NULL;
    session->is_misaddressed =
        refuses_replays && session->is_authentic && rp_view_is(session->message.nonce, STRAY_NONCE);
    session->is_replayed = session->is_misaddressed || (refuses_replays && (flags & 4) != 0);
    session->is_node_ready = facts.has_consensus && facts.has_fsm && facts.has_backend;
    const struct rp_file_entry *entry = listed_entry(session, session->message.path);
    FUZZ_NARRATE("the nonce is %s; the node has %s secret and is %s; the manifest lists %" PRId64
                 " bytes%s",
                 session->is_replayed ? "replayed" : "new", facts.auth != NULL ? "a" : "no",
                 session->is_node_ready ? "ready" : "not ready",
                 entry != NULL ? entry->size_bytes : 0, entry != NULL ? "" : " (no entry)");
    step(session, (struct rp_serve_event){
                      .kind = RP_SERVE_EV_START, .message = &session->message, .facts = &facts});
    FUZZ_CHECK(session->has_refused || session->is_authentic,
               "a request with a wrong MAC or an expired timestamp must be refused at once");
}

static void make_entries(struct session *session)
{
    for (size_t i = 0; i < ENTRY_COUNT; i++) {
        session->entries[i] = (struct rp_file_entry){.reference_count = REFERENCES,
                                                     .path = rp_view_text(FILES[i].path),
                                                     .sha256 = rp_view_text(HASH),
                                                     .size_bytes = FILES[i].size_bytes};
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct fuzz_input input = fuzz_input_of(data, size);
    struct fuzz_memory memory;
    struct session session;
    struct rp_arena arena;
    fuzz_memory_init(&memory);
    memset(&session, 0, sizeof session);
    session.memory = &memory;
    session.input = &input;
    session.traits = fuzz_traits(&input);
    make_entries(&session);
    rp_arena_init(&arena, &memory.alloc);
    rp_buffer_init(&session.sent, &memory.alloc, OUT_BYTES_MAX);
    RP_ASSERT(rp_auth_new(session.traits, rp_view_text("secret"), &memory.alloc, &session.auth) ==
              0);
    RP_ASSERT(rp_fetch_server_new(session.traits, &memory.alloc, &session.server) == 0);
    if (take_request(&session, &arena)) {
        open_session(&session);
        run(&session);
        check_end(&session);
    }
    if (session.is_offered) {
        rp_block_release(session.offered.block);
    }
    rp_fetch_server_free(session.server);
    rp_auth_free(session.auth);
    rp_buffer_clear(&session.sent);
    rp_arena_clear(&arena);
    for (size_t i = 0; i < ENTRY_COUNT; i++) {
        FUZZ_EXPECT(session.entries[i].reference_count, ==, REFERENCES,
                    "the server must release its manifest entry once");
    }
    fuzz_memory_check(&memory);
    return 0;
}
