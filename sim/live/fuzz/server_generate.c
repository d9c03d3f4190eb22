/* Draws the steps of a case. Most cases differ from a valid request in one or two ways, so that they get past the
 * peer's early checks. A case depends only on the random stream, and on the path and size of the peer's file. */
#include <ctype.h>
#include <inttypes.h>

#include "sim/live/fuzz/server_internal.h"

/* A peer forgets a nonce when its timestamp is too old (wire.md 8.5). With this age that takes 30 s. */
#define USUAL_AGE_S (RP_MAC_TOLERANCE_S - 30)

/* The texts in these tables are parts of steps, in which %XX is a byte. */
/* clang-format off */
static const char *const PATH_PIECES[] = {"/", "//", "/./", "/../", "/x/../", "\\", "\\..\\", "..",
    ".", "%00", "%0A", " ", ":", "*", "?", "~", "%252e%252e/", "%252f", "%C0%AF", "%FF", "%C3%A9",
    "%F0%9F%98%80", "%E2%80%A8", "\"", "<", "%25n"};
/* The files of `replisim node` lie in the folder `files`, next to `raft`. */
static const char *const PATHS[] = {"$UNREGISTERED", "$UNREGISTERED", "../files/$FILE",
    "../raft/metadata1", "x/../../files/$FILE", "..%5Cfiles%5C$FILE", "s3://$FILE", "$FILE/..",
    "$FILE/x", "$FILE ", "/", "a..b/c"};
static const int PATH_LENGTHS[] = {249, 250, 251, 255, 256, 1019, 1020, 1024, 4095, 4096, 4097,
    70000};
static const char *const PATH_FILLERS[] = {"a", "/abcdefg", "/..", "%C3%A9"};

static const char *const SENDERS[] = {"$PEER", "$PEER", FUZZ_NODE_ID ":a", FUZZ_NODE_ID "%00a",
    FUZZ_NODE_ID "%C3%A9%F0%9F%98%80", FUZZ_NODE_ID "\"\\%0A%09<", FUZZ_NODE_ID "%EF%BF%BD"};
/* A request can only get older in transit. So -300 and 301 test the bounds of wire.md 8.2 exactly, and the other two
 * bounds need a margin. No age may grow to 2^63, which older releases take for fresh. */
static const int64_t AGES[] = {0, 150, -150, 290, -300, 301, -310, 590, -590, 86400, -86400,
    INT64_C(1) << 32, -(INT64_C(1) << 32), INT64_C(1) << 55, INT64_C(1) << 62};
static const char *const SIGNINGS[] = {"with another secret", "with an empty secret",
    "for another cluster", "for another node", "without the second MAC", "nothing", "phase3",
    "arc"};
static const char *const SIGNED_KEYS[] = {"hmac", "hmac", "bound_hmac", "bound_hmac", "nonce",
    "node_id"};
static const char *const TAMPERINGS[] = {"path $FILE", "path $UNREGISTERED", "path ../$FILE",
    "byte_offset 0", "byte_offset 1", "timestamp 0", "node_id $PEER", "hmac ", "bound_hmac ",
    "nonce "};

static const char *const VALID_JSON[] = {"null", "null", "true", "false", "0", "-0", "1", "-1",
    "1.0", "1e2", "0.5E-3", "1e999", "4294967296", "9223372036854775807", "9223372036854775808",
    "-9223372036854775808", "-9223372036854775809", "18446744073709551616", "\"\"", "\"1\"",
    "\"$FILE\"", "\"\\u0000\"", "\"\\ud83d\\ude00\"", "\"\\ud800\"", "\"\\udc00x\"",
    "\"\\\"\\\\\\/\\b\\f\\n\\r\\t\"", "\"%FF%C0%80\"", "\"%7F%E2%82\"", "\"}]\\\\\"", "\"e30=\"",
    "\"e30\"", "\"e3\\n0=\"", "\"-_8=\"", "\"2026-01-02T03:04:05.5+01:00\"",
    "\"2026-02-30T00:00:00Z\""};
static const char *const INVALID_JSON[] = {"", "01", "+1", "1.", ".5", "1e", "-", "0x10", "NaN",
    "nul", "True", "'a'", "\"\\x\"", "\"\\u12\"", "\"%0A\"", "\"%00\"", "\"", "[1,]", "{\"a\"}",
    "{\"a\":1,}", "{1:2}", "[}", "/**/1"};
static const char *const JSON_TOKENS[] = {" ", "%09%0D%0A", "%0B", "%00", "%EF%BB%BF", ",", ":",
    "\"", "\\", "{", "}", "[", "{}", "x", "0", "-", ""};
static const int JSON_ENDS[] = {0, 1, -1, -2};

static const int DEPTHS[] = {65, 1025, RP_JSON_DEPTH_MAX, RP_JSON_DEPTH_MAX + 1, 100000};
static const int PADDED_LENGTHS[] = {4096, 16384, 65532, 65536, RP_FRAME_LENGTH_MAX,
    RP_FRAME_LENGTH_MAX + 1};
static const int64_t STATED_LENGTHS[] = {0, 1, 2, 3, RP_FRAME_LENGTH_MAX, RP_FRAME_LENGTH_MAX + 1,
    INT32_MAX, INT64_C(1) << 31, UINT32_MAX - 3, UINT32_MAX};
static const int LENGTH_ERRORS[] = {-5, -1, 1, 4, 1 << 16, 1 << 24};
/* clang-format on */

struct generator {
    const struct fuzz_peer *peer;
    struct sim_rng *choices;
    json_t *steps;
    enum rp_message_type type; /* of the current request */
    struct sim_builder line;   /* the step that is being written */
};

static int below(struct generator *generator, size_t bound)
{
    return (int)sim_rng_below(generator->choices, bound);
}

static bool one_in(struct generator *generator, size_t count)
{
    return below(generator, count) == 0;
}

#define PICK(generator, table) ((table)[below(generator, ROWS(table))])

/* A call draws at most once in its arguments, since C leaves their order open. */
#define WRITE(generator, ...) sim_builder_format(&(generator)->line, __VA_ARGS__)
#define STEP(generator, ...)  (WRITE(generator, __VA_ARGS__), end_step(generator))

static void end_step(struct generator *generator)
{
    json_array_append_new(generator->steps, json_string(generator->line.bytes));
    sim_builder_truncate(&generator->line, 0);
}

static void write_escaped(struct generator *generator, struct rp_view text)
{
    for (size_t index = 0; index < text.length_bytes; index++) {
        const uint8_t byte = text.bytes[index];
        if (byte < ' ' || byte > '~' || byte == '%') {
            WRITE(generator, "%%%02X", byte);
        } else {
            *sim_builder_extend(&generator->line, 1) = (char)byte;
        }
    }
}

/* Returns a key of the current request. Only replisim knows `raft_id`, whatever its release (wire.md 5.6). */
static struct rp_view draw_key(struct generator *generator)
{
    const struct rp_json_shape *shape = &rp_message_kind_find((uint8_t)generator->type)->shape;
    const struct rp_view key = fuzz_field_key(&shape->fields[below(generator, shape->field_count)]);
    return rp_view_is(key, "raft_id") ? rp_view_text("node_id") : key;
}

/* ---- Fetches ----------------------------------------------------------------------------------- */

/* Inserts a piece into the file's path. No piece makes the name of another file that the peer is likely to have. */
static void write_edited_path(struct generator *generator)
{
    const struct rp_view path = generator->peer->file.path;
    size_t offset = (size_t)below(generator, path.length_bytes + 1);
    if (one_in(generator, 2)) {
        while (offset > 0 && path.bytes[offset - 1] != '/') {
            offset--;
        }
    }
    write_escaped(generator, rp_view_make(path.bytes, offset));
    WRITE(generator, "%s", PICK(generator, PATH_PIECES));
    write_escaped(generator, rp_view_make(path.bytes + offset, path.length_bytes - offset));
}

static void draw_path(struct generator *generator)
{
    const int choice = below(generator, 9);
    if (choice == 0) {
        WRITE(generator, "lengthen path %d ", PICK(generator, PATH_LENGTHS));
        STEP(generator, "%s", PICK(generator, PATH_FILLERS));
        return;
    }
    struct rp_buffer path;
    rp_buffer_init(&path, sim_libc_alloc(), RP_FRAME_LENGTH_MAX);
    WRITE(generator, "set path ");
    if (choice == 1) {
        sim_request_append_invalid_path(generator->choices, &path);
    } else if (choice <= 3) {
        sim_request_append_path_variant(generator->choices, rp_view_text("$FILE"), &path);
    } else if (choice <= 5 || generator->peer->file.path.length_bytes == 0) {
        WRITE(generator, "%s", PICK(generator, PATHS));
    } else {
        write_edited_path(generator);
    }
    write_escaped(generator, rp_buffer_view(&path));
    end_step(generator);
    rp_buffer_clear(&path);
}

/* Prefers the end of the file, because short bodies keep the rate of requests up. */
static int64_t draw_offset(struct generator *generator)
{
    const int64_t size = generator->peer->file.size_bytes;
    const int64_t tail_bytes = size < 4096 ? size : 4096;
    switch (below(generator, 10)) {
    case 0:
    case 1: return sim_request_draw_offset(generator->choices, size);
    case 2: return below(generator, (size_t)size + 1);
    case 3: return (below(generator, 5) - 2) * (INT64_C(1) << 31) + size / 2;
    default: return size - below(generator, (size_t)tail_bytes + 1);
    }
}

static void draw_fetch_fields(struct generator *generator)
{
    if (one_in(generator, 3)) {
        draw_path(generator);
    }
    if (!one_in(generator, 8)) {
        STEP(generator, "set byte_offset %" PRId64, draw_offset(generator));
    }
    if (one_in(generator, 10)) {
        STEP(generator, "set node_id %s", PICK(generator, SENDERS));
    }
}

static void draw_age(struct generator *generator)
{
    STEP(generator, "age %" PRId64, one_in(generator, 10) ? PICK(generator, AGES) : USUAL_AGE_S);
}

static void draw_flawed_signature(struct generator *generator)
{
    STEP(generator, "sign %s", PICK(generator, SIGNINGS));
}

static void draw_tampering(struct generator *generator)
{
    const char *key = PICK(generator, SIGNED_KEYS);
    switch (below(generator, 3)) {
    case 0: STEP(generator, "flip %s %d", key, below(generator, RP_SHA256_HEX)); break;
    case 1: STEP(generator, "resize %s %d 0", key, below(generator, RP_SHA256_HEX + 8)); break;
    default: STEP(generator, "tamper %s", PICK(generator, TAMPERINGS)); break;
    }
}

/* ---- JSON and frames --------------------------------------------------------------------------- */

static void write_json_value(struct generator *generator, int depth)
{
    const int choice = below(generator, depth < 3 ? 12 : 9);
    if (choice < 9) {
        WRITE(generator, "%s",
              choice == 0 ? PICK(generator, INVALID_JSON) : PICK(generator, VALID_JSON));
        return;
    }
    const bool is_object = choice == 9;
    WRITE(generator, is_object ? "{" : "[");
    for (int left = below(generator, 3); left > 0; left--) {
        if (is_object) {
            const struct rp_view key = draw_key(generator);
            WRITE(generator, "\"%.*s\":", (int)key.length_bytes, key.bytes);
        }
        write_json_value(generator, depth + 1);
        WRITE(generator, "%s", left > 1 ? "," : "");
    }
    WRITE(generator, is_object ? "}" : "]");
}

/* Writes a key as it is, with capitals or an escape, or with a change that makes it another key. */
static void write_key_variant(struct generator *generator, struct rp_view key)
{
    const size_t changed = (size_t)below(generator, key.length_bytes);
    const int choice = below(generator, 6);
    for (size_t index = 0; index < key.length_bytes; index++) {
        const int letter = key.bytes[index];
        const bool is_capital = choice == 0 || (choice == 1 && index == changed);
        if (index == changed && choice == 2) {
            WRITE(generator, "\\u%04x", (unsigned)letter);
        } else if (index != changed || choice != 3) {
            WRITE(generator, "%c", is_capital ? toupper(letter) : letter);
        }
    }
    WRITE(generator, "%s", choice == 4 ? "_" : "");
}

static void draw_added_member(struct generator *generator)
{
    const bool is_first = one_in(generator, 2);
    WRITE(generator, is_first ? "insert 1 \"" : "insert -2 ,\"");
    write_key_variant(generator, draw_key(generator));
    WRITE(generator, "\":");
    write_json_value(generator, 0);
    STEP(generator, "%s", is_first ? "," : "");
}

static void draw_json_edit(struct generator *generator)
{
    const struct rp_view key = draw_key(generator);
    const int length = (int)key.length_bytes, choice = below(generator, 8);
    if (choice <= 2) {
        draw_added_member(generator);
    } else if (choice == 3) {
        WRITE(generator, "rename %.*s ", length, key.bytes);
        write_key_variant(generator, key);
        end_step(generator);
    } else if (choice == 4) {
        WRITE(generator, "value %.*s ", length, key.bytes);
        write_json_value(generator, 0);
        end_step(generator);
    } else if (choice == 5) {
        STEP(generator, "escape %.*s %d", length, key.bytes, below(generator, 16));
    } else {
        const int position =
            one_in(generator, 3) ? PICK(generator, JSON_ENDS) : below(generator, 400);
        WRITE(generator, "%s %d ", choice == 6 ? "insert" : "replace", position);
        if (one_in(generator, 4)) {
            STEP(generator, "%%%02X", (unsigned)below(generator, 256));
        } else {
            STEP(generator, "%s", PICK(generator, JSON_TOKENS));
        }
    }
}

/* Large frames are rare, because each costs as much time as dozens of small ones. */
static void draw_large_frame(struct generator *generator)
{
    if (one_in(generator, 2)) {
        WRITE(generator, "nest %d ", PICK(generator, DEPTHS));
        STEP(generator, one_in(generator, 2) ? "arrays" : "objects");
    } else {
        STEP(generator, "pad %d", PICK(generator, PADDED_LENGTHS));
    }
}

static void draw_frame_edit(struct generator *generator)
{
    switch (below(generator, 4)) {
    case 0: STEP(generator, "length %" PRId64, PICK(generator, STATED_LENGTHS)); break;
    case 1: STEP(generator, "misstate %d", PICK(generator, LENGTH_ERRORS)); break;
    case 2: STEP(generator, "type %d", (int)sim_request_draw_type(generator->choices)); break;
    default: STEP(generator, "type %d", below(generator, 256)); break;
    }
}

/* ---- Requests and connections ------------------------------------------------------------------ */

static void begin_request(struct generator *generator, enum rp_message_type type)
{
    generator->type = type;
    if (type == RP_MSG_FETCH_FILE) {
        STEP(generator, "fetch");
        draw_fetch_fields(generator);
    } else {
        STEP(generator, "forge %s", rp_message_type_name((uint8_t)type));
    }
    if (type == RP_MSG_FORWARD_APPLY && one_in(generator, 2)) {
        STEP(generator, "set node_id $PEER"); /* then only the MAC is wrong */
    } else if (type == RP_MSG_JOIN_REQUEST && one_in(generator, 4)) {
        STEP(generator, "set cluster_name replisim-fuzz-other");
    }
    draw_age(generator);
}

static void spoil_request(struct generator *generator)
{
    if (one_in(generator, 10)) {
        draw_flawed_signature(generator);
    }
    if (generator->type == RP_MSG_FETCH_FILE && one_in(generator, 6)) {
        draw_tampering(generator);
    }
    while (one_in(generator, 3)) {
        draw_json_edit(generator);
    }
    if (one_in(generator, 150)) {
        draw_large_frame(generator);
    }
    if (one_in(generator, 16)) {
        draw_frame_edit(generator);
    }
}

static void draw_bad_frame(struct generator *generator)
{
    struct rp_buffer frame;
    rp_buffer_init(&frame, sim_libc_alloc(), RP_FRAME_LENGTH_MAX);
    (void)sim_request_append_bad_frame(generator->choices, &frame);
    WRITE(generator, "send ");
    write_escaped(generator, rp_buffer_view(&frame));
    end_step(generator);
    rp_buffer_clear(&frame);
}

static void draw_splits(struct generator *generator)
{
    const size_t piece_bytes_max = one_in(generator, 2) ? 4 : 200;
    int offset = 0;
    for (int left = 1 + below(generator, 4); left > 0; left--) {
        offset += 1 + below(generator, piece_bytes_max);
        const int pause_us = one_in(generator, 2000) ? 300000 : one_in(generator, 50) ? 5000 : 100;
        STEP(generator, "split %d %d", offset, pause_us);
    }
}

static enum rp_message_type draw_type(struct generator *generator)
{
    return one_in(generator, 3) ? sim_request_draw_type(generator->choices) : RP_MSG_FETCH_FILE;
}

static void draw_connection(struct generator *generator)
{
    enum rp_message_type type = draw_type(generator);
    bool has_more = true;
    while (has_more) {
        if (one_in(generator, 30)) {
            draw_bad_frame(generator);
        } else {
            begin_request(generator, type);
            spoil_request(generator);
        }
        has_more = one_in(generator, type == RP_MSG_FORWARD_APPLY ? 2 : 16);
        type = one_in(generator, 4) ? draw_type(generator) : type;
    }
    if (one_in(generator, 40)) {
        STEP(generator, "truncate %d", below(generator, one_in(generator, 2) ? 8 : 400));
    }
    if (one_in(generator, 10)) {
        draw_splits(generator);
    }
    if (one_in(generator, 30)) {
        STEP(generator, "abandon");
    }
}

/* Sends one fetch twice. Either copy may be spoiled, since a refused request must not use up its nonce. */
static void draw_replay(struct generator *generator)
{
    begin_request(generator, RP_MSG_FETCH_FILE);
    json_t *original = json_copy(generator->steps);
    if (one_in(generator, 2)) {
        spoil_request(generator);
    }
    STEP(generator, "connect");
    json_array_extend(generator->steps, original);
    json_decref(original);
    STEP(generator, "reuse-nonce");
    spoil_request(generator);
}

json_t *fuzz_generate(const struct fuzz_peer *peer, struct sim_rng *choices)
{
    struct generator generator = {.peer = peer, .choices = choices, .steps = json_array()};
    if (one_in(&generator, 12)) {
        draw_replay(&generator);
    } else {
        draw_connection(&generator);
    }
    sim_builder_clear(&generator.line);
    return generator.steps;
}
