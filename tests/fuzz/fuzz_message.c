/* Messages (wire.md 2, 3): every type in every release. What was decoded is encoded to a frame that
 * decodes to the same; releases agree on what is JSON at all; memory is bounded by the payload. */
#include "protocol/wire/message.h"

#include "protocol/limits.h"
#include "protocol/wire/frame.h"
#include "protocol/wire/message_table.h"
#include "tests/fuzz/input.h"
#include "tests/fuzz/valid_json.h"

/* A list of nodes makes the most of its bytes: a struct for each `{},`. */
#define MEMORY_FACTOR      ((size_t)80)
#define MEMORY_FIXED_BYTES ((size_t)16384)
#define USUAL_BYTES_MAX    448

static const uint8_t TYPES[] = {
    RP_MSG_FETCH_FILE,    RP_MSG_FETCH_FILE_ACK, RP_MSG_FORWARD_APPLY,  RP_MSG_FORWARD_APPLY_ACK,
    RP_MSG_JOIN_REQUEST,  RP_MSG_JOIN_RESPONSE,  RP_MSG_LEADER_INFO,    RP_MSG_HEARTBEAT,
    RP_MSG_HEARTBEAT_ACK, RP_MSG_LEAVE_NOTIFY,   RP_MSG_REPLICATE_SYNC, RP_MSG_REPLICATE_SYNC_ACK};
#define TYPE_COUNT (sizeof TYPES / sizeof TYPES[0])

/* The frame in `bytes`, which is all of it. */
static struct rp_frame frame_of(struct fuzz_memory *memory, struct rp_view bytes)
{
    struct rp_frame_reader reader;
    struct rp_frame frame = {.type = 0};
    bool is_out_of_memory = false;
    rp_frame_reader_init(&reader, &memory->alloc);
    FUZZ_CHECK(rp_frame_reader_take(&reader, &bytes, &frame, &is_out_of_memory) == RP_FRAME_READY,
               "an encoded message must be a complete frame");
    FUZZ_CHECK(bytes.length_bytes == 0, "an encoded message must be a single frame");
    rp_frame_reader_clear(&reader);
    return frame;
}

static void check_round_trip(struct fuzz_memory *memory, const struct rp_traits *traits,
                             const struct rp_message *message)
{
    struct rp_buffer first;
    struct rp_buffer second;
    struct rp_arena arena;
    struct rp_message again;
    rp_buffer_init(&first, &memory->alloc, RP_FRAME_LENGTH_MAX + 4);
    rp_buffer_init(&second, &memory->alloc, RP_FRAME_LENGTH_MAX + 4);
    rp_arena_init(&arena, &memory->alloc);
    int error = rp_message_encode(traits, message, &first);
    /* A year or a zone that can be read but not written. */
    FUZZ_CHECK(error == 0 || error == RP_ERR_UNENCODABLE,
               "encoding must fail only for a value that cannot be represented");
    if (error == 0) {
        struct rp_frame frame = frame_of(memory, rp_buffer_view(&first));
        FUZZ_CHECK(frame.type == message->type, "encoding and decoding must preserve the type");
        FUZZ_CHECK(rp_message_decode(traits, frame.type, frame.payload, &arena, &again) == 0,
                   "an encoded message must be decodable");
        FUZZ_CHECK(again.type == message->type, "encoding and decoding must preserve the type");
        FUZZ_CHECK(rp_message_encode(traits, &again, &second) == 0,
                   "a decoded message must be encodable again");
        FUZZ_CHECK(rp_view_equal(rp_buffer_view(&first), rp_buffer_view(&second)),
                   "encoding a message again must give the same bytes");
    }
    FUZZ_CHECK(error == 0 || first.length_bytes == 0, "a failed encoding must leave no output");
    rp_buffer_clear(&first);
    rp_buffer_clear(&second);
    rp_arena_clear(&arena);
}

static int check_release(struct fuzz_memory *memory, enum rp_release release, uint8_t type,
                         struct rp_view payload)
{
    const struct rp_traits *traits = rp_release_traits(release);
    struct rp_arena arena;
    struct rp_message message;
    rp_arena_init(&arena, &memory->alloc);
    size_t asked_before = memory->asked_bytes;
    int error = rp_message_decode(traits, type, payload, &arena, &message);
    FUZZ_CHECK(memory->asked_bytes - asked_before <=
                   MEMORY_FACTOR * payload.length_bytes + MEMORY_FIXED_BYTES,
               "the decoder's memory must be bounded by the size of the payload");
    if (error == 0) {
        check_round_trip(memory, traits, &message);
    }
    rp_arena_clear(&arena);
    return error;
}

/* wire.md 4.1: the first thing that is looked at is whether it is JSON. */
static void check_error(int error, uint8_t type, enum rp_release release, struct rp_view payload)
{
    struct rp_json_walk walk;
    uint32_t features = rp_message_features(rp_release_traits(release));
    const struct rp_message_kind *kind = rp_message_kind_find(type);
    bool is_known = kind != NULL && (kind->needs & ~features) == 0;
    FUZZ_CHECK((error == RP_ERR_UNKNOWN_TYPE) == !is_known,
               "a type must be reported as unknown exactly if the release lacks it");
    if (is_known) {
        bool is_json = rp_json_walk_open(&walk, payload) != RP_ERR_SYNTAX;
        FUZZ_CHECK((error == RP_ERR_SYNTAX) == !is_json,
                   "a syntax error must be reported exactly if the payload is not JSON");
        FUZZ_CHECK(error == 0 || error == RP_ERR_SYNTAX || error == RP_ERR_TYPE ||
                       error == RP_ERR_TIME || error == RP_ERR_BASE64,
                   "decoding must fail only with a documented error");
    }
}

/* A round trip cannot detect a decoder that refuses everything, or a field that is lost in both directions. */
static void check_valid_request(struct fuzz_memory *memory, struct rp_view choices)
{
    struct fuzz_input input = fuzz_input_of(choices.bytes, choices.length_bytes);
    const struct rp_traits *traits = fuzz_traits(&input);
    const int64_t timestamp = fuzz_integer(&input);
    const int64_t offset =
        traits->wire_fields == RP_WIRE_ACK_CODES_AND_OFFSETS ? fuzz_integer(&input) : 0;
    struct valid_json json = {.input = &input};
    valid_json_text_member(&json, "path", "a/b");
    valid_json_text_member(&json, "node_id", "c");
    valid_json_text_member(&json, "nonce", "d");
    valid_json_text_member(&json, "hmac", "e");
    valid_json_number_member(&json, "timestamp", timestamp);
    valid_json_number_member(&json, "byte_offset", offset);
    struct rp_arena arena;
    struct rp_message message;
    rp_arena_init(&arena, &memory->alloc);
    const int error =
        rp_message_decode(traits, RP_MSG_FETCH_FILE, valid_json_end(&json), &arena, &message);
    FUZZ_CHECK(error == 0, "a valid fetch request must be decoded");
    const struct rp_fetch_file *fetch = &message.as.fetch_file;
    FUZZ_CHECK(rp_view_is(fetch->path, "a/b") && rp_view_is(fetch->node_id, "c") &&
                   rp_view_is(fetch->nonce, "d") && rp_view_is(fetch->hmac, "e"),
               "a decoded fetch request must have the strings that were sent");
    FUZZ_CHECK(fetch->timestamp == timestamp && fetch->byte_offset == offset,
               "a decoded fetch request must have the numbers that were sent");
    rp_arena_clear(&arena);
}

static void check_valid_ack(struct fuzz_memory *memory, struct rp_view choices)
{
    struct fuzz_input input = fuzz_input_of(choices.bytes, choices.length_bytes);
    const int64_t size_bytes = fuzz_integer(&input);
    const int64_t offset = fuzz_integer(&input);
    struct valid_json json = {.input = &input};
    valid_json_text_member(&json, "status", "ok");
    valid_json_text_member(&json, "code", "a");
    valid_json_text_member(&json, "error", "b");
    valid_json_text_member(&json, "sha256", "c");
    valid_json_number_member(&json, "size_bytes", size_bytes);
    valid_json_number_member(&json, "byte_offset", offset);
    struct rp_arena arena;
    struct rp_message message;
    rp_arena_init(&arena, &memory->alloc);
    const int error =
        rp_message_decode(rp_release_traits(RP_RELEASE_CURRENT), RP_MSG_FETCH_FILE_ACK,
                          valid_json_end(&json), &arena, &message);
    FUZZ_CHECK(error == 0, "a valid ack must be decoded");
    const struct rp_fetch_file_ack *ack = &message.as.fetch_file_ack;
    FUZZ_CHECK(rp_view_is(ack->status, "ok") && rp_view_is(ack->code, "a") &&
                   rp_view_is(ack->error, "b") && rp_view_is(ack->sha256, "c"),
               "a decoded ack must have the strings that were sent");
    FUZZ_CHECK(ack->size_bytes == size_bytes && ack->byte_offset == offset,
               "a decoded ack must have the numbers that were sent");
    rp_arena_clear(&arena);
}

size_t fuzz_shorten(uint8_t *data, size_t size)
{
    return fuzz_cut_middle(data, size, USUAL_BYTES_MAX);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct fuzz_input input = fuzz_input_of(data, size);
    struct fuzz_memory memory;
    fuzz_memory_init(&memory);
    uint8_t choice = fuzz_byte(&input);
    uint8_t type = choice < 200 ? TYPES[choice % TYPE_COUNT] : choice;
    struct rp_chunk chunk = fuzz_chunk(&memory, fuzz_rest(&input));
    struct rp_view payload = rp_chunk_view(chunk);
    FUZZ_CHECK(rp_message_type_name(type) != NULL, "every message type must have a name");
    RP_FOR_EACH_RELEASE (release) {
        int error = check_release(&memory, release, type, payload);
        check_error(error, type, release, payload);
    }
    (choice % 2 == 0 ? check_valid_request : check_valid_ack)(&memory, payload);
    rp_block_release(chunk.block);
    fuzz_memory_check(&memory);
    return 0;
}
