/* The answers of a hostile peer: what it says instead of the node's ack. */
#include "fault/hostile_inner.h"

#include <inttypes.h>
#include <stdio.h>

#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "protocol/wire/auth.h"

#define PREFIX_BYTES      4u /* a frame's length */
#define GARBAGE_BYTES_MAX 256u
/* A forged body is hashed before its ack: above this the hash is a drawn one. */
#define FORGED_BYTES_MAX (UINT64_C(256) << 20)
#define FORGE_STEP_BYTES 65536u
#define LIE_TEXT_BYTES   128

/* ---- Names ------------------------------------------------------------------------------------- */

#define HOSTILE_NAME(name, text, about, explanation) [name] = (text),
static const char *const names[FAULT_HOSTILE_KIND_COUNT] = {
    [FAULT_HOSTILE_NONE] = "none", FAULT_HOSTILE_TABLE(HOSTILE_NAME) /* each with its comma */
};

const char *fault_hostile_name(enum fault_hostile_kind kind)
{
    return names[kind];
}

bool fault_hostile_parse(struct rp_view name, enum fault_hostile_kind *kind_out)
{
    for (int kind = FAULT_HOSTILE_NONE + 1; kind < FAULT_HOSTILE_KIND_COUNT; kind += 1) {
        if (rp_view_equal(name, rp_view_text(names[kind]))) {
            *kind_out = (enum fault_hostile_kind)kind;
            return true;
        }
    }
    return false;
}

bool fault_hostile_has_place(enum fault_hostile_kind kind)
{
    switch (kind) {
    case FAULT_HOSTILE_CORRUPT_BODY:
    case FAULT_HOSTILE_SHORT_BODY:
    case FAULT_HOSTILE_LONG_BODY:
    case FAULT_HOSTILE_STALL:
    case FAULT_HOSTILE_SLOW_DRIP:
    case FAULT_HOSTILE_CLOSE_EARLY:
    case FAULT_HOSTILE_RESET: return true;
    default: return false;
    }
}

/* ---- Drawn bytes ------------------------------------------------------------------------------- */

static uint64_t mix(uint64_t word)
{
    word += UINT64_C(0x9e3779b97f4a7c15);
    word = (word ^ word >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
    word = (word ^ word >> 27) * UINT64_C(0x94d049bb133111eb);
    return word ^ word >> 31;
}

/* A byte depends on its place alone, so that a piece that was not taken is the same the next time. */
void hostile_forge(const struct hostile_misdeed *misdeed, uint64_t offset, uint8_t *bytes,
                   size_t length_bytes)
{
    for (size_t at = 0; at < length_bytes; at += 1) {
        uint64_t place = offset + at;
        bytes[at] = (uint8_t)(mix(misdeed->key + place / 8) >> place % 8 * 8);
    }
}

static void draw_hex(const struct fault_random *random, char hex_out[RP_SHA256_HEX])
{
    static const char digits[] = "0123456789abcdef";
    for (size_t at = 0; at < RP_SHA256_HEX; at += 1) {
        hex_out[at] = digits[fault_random_below(random, 16)];
    }
}

static int hash_forged(const struct fault_hostile_params *params,
                       const struct hostile_misdeed *misdeed, char hex_out[RP_SHA256_HEX])
{
    if (misdeed->tail_bytes > FORGED_BYTES_MAX) {
        draw_hex(&params->random, hex_out);
        return 0;
    }
    struct rp_sha256 *hash = NULL;
    uint8_t *bytes = rp_allocate(params->alloc, FORGE_STEP_BYTES);
    if (bytes == NULL || rp_sha256_new(params->alloc, &hash) != 0) {
        rp_release(params->alloc, bytes);
        return RP_ERR_NOMEM;
    }
    rp_sha256_begin(hash);
    for (uint64_t at = 0; at < misdeed->tail_bytes; at += FORGE_STEP_BYTES) {
        uint64_t left = misdeed->tail_bytes - at;
        size_t part = left < FORGE_STEP_BYTES ? (size_t)left : FORGE_STEP_BYTES;
        hostile_forge(misdeed, at, bytes, part);
        rp_sha256_update(hash, rp_view_make(bytes, part));
    }
    rp_sha256_hex(hash, hex_out);
    rp_sha256_free(hash);
    rp_release(params->alloc, bytes);
    return 0;
}

/* ---- Frames that are no acks --------------------------------------------------------------------- */

static int append_length(struct rp_buffer *frame, uint32_t length)
{
    uint8_t prefix[PREFIX_BYTES] = {(uint8_t)(length >> 24), (uint8_t)(length >> 16),
                                    (uint8_t)(length >> 8), (uint8_t)length};
    return rp_buffer_append(frame, rp_view_make(prefix, sizeof prefix));
}

static int append_drawn(const struct fault_random *random, size_t length_bytes,
                        struct rp_buffer *frame)
{
    uint8_t *bytes = NULL;
    int error = rp_buffer_extend(frame, length_bytes, &bytes);
    for (size_t at = 0; error == 0 && at < length_bytes; at += 1) {
        bytes[at] = (uint8_t)(random->next(random->state) >> 56);
    }
    return error;
}

static int huge_frame(const struct fault_random *random, struct rp_buffer *frame)
{
    uint32_t above = UINT32_MAX - RP_FRAME_LENGTH_MAX;
    uint32_t length = RP_FRAME_LENGTH_MAX + 1 + (uint32_t)fault_random_below(random, above);
    int error = append_length(frame, length);
    error = error != 0 ? error : rp_buffer_append_byte(frame, RP_MSG_FETCH_FILE_ACK);
    return error != 0 ? error : append_drawn(random, 16, frame);
}

/* The honest text under another number: known types, and one that nobody has. */
static int wrong_type(const struct fault_random *random, struct rp_view honest,
                      struct rp_buffer *frame)
{
    static const uint8_t types[] = {RP_MSG_JOIN_RESPONSE,
                                    RP_MSG_LEADER_INFO,
                                    RP_MSG_HEARTBEAT_ACK,
                                    RP_MSG_FETCH_FILE,
                                    RP_MSG_REPLICATE_SYNC_ACK,
                                    RP_MSG_FORWARD_APPLY_ACK,
                                    0x7f};
    int error = rp_buffer_append(frame, honest);
    if (error == 0) {
        frame->bytes[PREFIX_BYTES] = types[fault_random_below(random, sizeof types)];
    }
    return error;
}

/* The honest text, cut off somewhere: no beginning of an object is a whole document. */
static int malformed_json(const struct fault_random *random, struct rp_view honest,
                          struct rp_buffer *frame)
{
    size_t text_bytes = honest.length_bytes - PREFIX_BYTES - 1;
    size_t kept = text_bytes < 2 ? 0 : 1 + (size_t)fault_random_below(random, text_bytes - 1);
    int error = append_length(frame, (uint32_t)kept + 1);
    return error != 0
               ? error
               : rp_buffer_append(frame, rp_view_make(honest.bytes + PREFIX_BYTES, kept + 1));
}

/* ---- Lies: error acks ------------------------------------------------------------------------------ */

struct lie {
    const char *code, *text;
};

/* Returns the error that the ack reports. Its code is NULL if the kind is not a lie. `text` may hold its text. */
static struct lie lie(const struct fault_random *random, const struct hostile_misdeed *misdeed,
                      char text[LIE_TEXT_BYTES])
{
    static const struct lie mismatches[] = {
        {"auth", "file not in manifest"},
        {"backend", "file not found on local backend"},
        {"bad_offset", "file not in manifest"},
        {"from_a_later_release", "file not found on local backend"},
        {"not_found", "authentication failed"},
        {"manifest", "invalid byte offset 1 for file size 0"},
    };
    static const struct lie near_misses[] = {
        {"", "file not in manifest "},
        {"", "File not in manifest"},
        {"", "file not found on local backend."},
        {"", "file not found locally"},
        {"", " file not in manifest"},
        {"", "file not in the manifest"},
    };
    switch (misdeed->kind) {
    case FAULT_HOSTILE_NOT_FOUND_LIE:
        return (struct lie){"not_found", "file not found on local backend"};
    case FAULT_HOSTILE_MANIFEST_LIE: return (struct lie){"manifest", "file not in manifest"};
    case FAULT_HOSTILE_AUTH_LIE: return (struct lie){"auth", "authentication failed"};
    case FAULT_HOSTILE_BAD_OFFSET_LIE:
        /* The text of an honest refusal, for what was asked and the size that the honest ack tells. */
        snprintf(text, LIE_TEXT_BYTES, "invalid byte offset %" PRId64 " for file size %" PRId64,
                 misdeed->asked_offset,
                 (int64_t)(misdeed->tail_bytes + (uint64_t)misdeed->asked_offset));
        return (struct lie){"bad_offset", text};
    case FAULT_HOSTILE_LEGACY_NEAR_MISS:
        return near_misses[fault_random_below(random, sizeof near_misses / sizeof near_misses[0])];
    case FAULT_HOSTILE_CODE_TEXT_MISMATCH:
        return mismatches[fault_random_below(random, sizeof mismatches / sizeof mismatches[0])];
    default: return (struct lie){NULL, NULL};
    }
}

/* ---- Acks with a field changed ----------------------------------------------------------------------- */

static int64_t wrong_size(const struct fault_random *random, int64_t size_bytes)
{
    int64_t change = 1 + (int64_t)fault_random_below(random, 16);
    bool is_more = fault_random_below(random, 2) == 0 || change > size_bytes;
    if (is_more && size_bytes <= INT64_MAX - change) {
        return size_bytes + change;
    }
    return size_bytes - change;
}

/* Leaves well-formed hex that differs in at least one digit. */
static void wrong_hash(const struct fault_random *random, struct rp_view honest,
                       char hex[RP_SHA256_HEX])
{
    draw_hex(random, hex);
    if (rp_view_equal(honest, rp_view_make(hex, RP_SHA256_HEX))) {
        hex[0] = hex[0] == '0' ? '1' : '0';
    }
}

/* The ack stays an ok one. `hex` holds what it may refer to. Errors: RP_ERR_NOMEM. */
static int change_field(const struct fault_hostile_params *params,
                        const struct hostile_misdeed *misdeed, struct rp_fetch_file_ack *ack,
                        char hex[RP_SHA256_HEX])
{
    const struct fault_random *random = &params->random;
    switch (misdeed->kind) {
    case FAULT_HOSTILE_FORGERY:
        ack->sha256 = rp_view_make(hex, RP_SHA256_HEX);
        return hash_forged(params, misdeed, hex);
    case FAULT_HOSTILE_WRONG_HASH:
        wrong_hash(random, ack->sha256, hex);
        ack->sha256 = rp_view_make(hex, RP_SHA256_HEX);
        break;
    case FAULT_HOSTILE_WRONG_SIZE: ack->size_bytes = wrong_size(random, ack->size_bytes); break;
    case FAULT_HOSTILE_NEGATIVE_SIZE: ack->size_bytes = -1 - ack->size_bytes; break;
    case FAULT_HOSTILE_HUGE_SIZE: ack->size_bytes = INT64_MAX; break;
    case FAULT_HOSTILE_WRONG_OFFSET:
        ack->byte_offset += 1 + (int64_t)fault_random_below(
                                    random, misdeed->tail_bytes == 0 ? 1 : misdeed->tail_bytes);
        break;
    default: break;
    }
    return 0;
}

/* ---- The answer ---------------------------------------------------------------------------------------- */

/* Where the misdeed of the body begins when the scenario does not say. */
static void place(const struct fault_hostile_params *params, struct hostile_misdeed *misdeed)
{
    if (misdeed->has_place) {
        return;
    }
    misdeed->place = 0;
    if (misdeed->kind == FAULT_HOSTILE_SHORT_BODY && misdeed->tail_bytes > 0) {
        misdeed->place = fault_random_below(&params->random, misdeed->tail_bytes);
    } else if (misdeed->kind == FAULT_HOSTILE_LONG_BODY) {
        misdeed->place = misdeed->tail_bytes;
    }
}

/* No ack of an honest node is undecodable or too large once changed: what is left is memory. */
static int answer_by_ack(const struct fault_hostile_params *params, struct hostile_misdeed *misdeed,
                         struct rp_message *message, struct rp_view honest,
                         struct rp_buffer *frame_out, enum hostile_answer *answer_out)
{
    struct rp_fetch_file_ack *ack = &message->as.fetch_file_ack;
    bool is_ok = rp_view_is(ack->status, "ok");
    char text[LIE_TEXT_BYTES];
    misdeed->tail_bytes = is_ok && ack->size_bytes > 0 ? (uint64_t)ack->size_bytes : 0;
    misdeed->key = params->random.next(params->random.state);
    place(params, misdeed);
    const struct lie refusal = lie(&params->random, misdeed, text);
    if (refusal.code != NULL) {
        *answer_out = HOSTILE_ANSWER_CLOSE;
        *ack = (struct rp_fetch_file_ack){.status = rp_view_text("error"),
                                          .code = rp_view_text(refusal.code),
                                          .error = rp_view_text(refusal.text)};
        return rp_message_encode(params->traits, message, frame_out);
    }
    *answer_out = is_ok ? HOSTILE_ANSWER_BODY : HOSTILE_ANSWER_HONEST;
    if (!is_ok || fault_hostile_has_place(misdeed->kind)) {
        return rp_buffer_append(frame_out, honest);
    }
    int error = change_field(params, misdeed, ack, text);
    return error != 0 ? error : rp_message_encode(params->traits, message, frame_out);
}

int hostile_answer(const struct fault_hostile_params *params, struct hostile_misdeed *misdeed,
                   struct rp_view frame, struct rp_buffer *frame_out,
                   enum hostile_answer *answer_out)
{
    const struct fault_random *random = &params->random;
    /* A close would free a puller that waits for more. */
    *answer_out = HOSTILE_ANSWER_HOLD;
    switch (misdeed->kind) {
    case FAULT_HOSTILE_NEVER_ACK: return 0;
    case FAULT_HOSTILE_HUGE_FRAME: return huge_frame(random, frame_out);
    case FAULT_HOSTILE_ZERO_FRAME: return append_length(frame_out, 0);
    case FAULT_HOSTILE_WRONG_TYPE: return wrong_type(random, frame, frame_out);
    case FAULT_HOSTILE_MALFORMED_JSON: return malformed_json(random, frame, frame_out);
    case FAULT_HOSTILE_GARBAGE_FRAME:
        *answer_out = HOSTILE_ANSWER_SWALLOW; /* Garbage may be the beginning of a frame. */
        return append_drawn(random, 1 + (size_t)fault_random_below(random, GARBAGE_BYTES_MAX),
                            frame_out);
    default: break;
    }
    const bool is_reset = misdeed->kind == FAULT_HOSTILE_RESET;
    if (!misdeed->has_place && (is_reset || misdeed->kind == FAULT_HOSTILE_CLOSE_EARLY)) {
        *answer_out = is_reset ? HOSTILE_ANSWER_RESET : HOSTILE_ANSWER_CLOSE;
        return 0;
    }
    struct rp_arena arena;
    struct rp_message message;
    rp_arena_init(&arena, params->alloc);
    int error = rp_message_decode(
        params->traits, frame.bytes[PREFIX_BYTES],
        rp_view_make(frame.bytes + PREFIX_BYTES + 1, frame.length_bytes - PREFIX_BYTES - 1), &arena,
        &message);
    if (error == 0 && message.type == RP_MSG_FETCH_FILE_ACK) {
        error = answer_by_ack(params, misdeed, &message, frame, frame_out, answer_out);
    } else if (error != RP_ERR_NOMEM) {
        *answer_out = HOSTILE_ANSWER_HONEST;
        error = rp_buffer_append(frame_out, frame);
    }
    rp_arena_clear(&arena);
    return error;
}
