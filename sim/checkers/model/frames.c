#include "sim/checkers/model/frames.h"

#include "sim/base/memory.h"

/* wire.md 1.1: the limit for the type byte and the JSON together. */
#define LENGTH_MAX 1048576u

/* ---- Frames ----------------------------------------------------------------------------------- */

size_t check_frame_size(const uint8_t prefix[CHECK_PREFIX_BYTES])
{
    uint32_t length = 0;
    for (size_t at = 0; at < CHECK_PREFIX_BYTES; at += 1) {
        length = length * 256 + prefix[at];
    }
    return length >= 1 && length <= LENGTH_MAX ? CHECK_PREFIX_BYTES + length : 0;
}

bool check_frame_of(struct rp_view bytes, struct check_frame *frame_out)
{
    if (bytes.length_bytes <= CHECK_PREFIX_BYTES ||
        check_frame_size(bytes.bytes) != bytes.length_bytes) {
        return false;
    }
    const uint8_t *type = bytes.bytes + CHECK_PREFIX_BYTES;
    frame_out->type = *type;
    frame_out->json = rp_view_make(type + 1, bytes.length_bytes - CHECK_PREFIX_BYTES - 1);
    return true;
}

static struct rp_view consume_bytes(struct rp_view *input, size_t length_bytes)
{
    struct rp_view front = rp_view_make(input->bytes, length_bytes);
    *input = rp_view_make(input->bytes + length_bytes, input->length_bytes - length_bytes);
    return front;
}

/* Moves input into the buffer `begun` until that holds `size_bytes`. Returns false if the input ends first. */
static bool fill_buffer_to_size(struct rp_buffer *begun, struct rp_view *input, size_t size_bytes)
{
    if (begun->length_bytes < size_bytes && input->length_bytes > 0) {
        size_t lacking_bytes = size_bytes - begun->length_bytes;
        size_t length_bytes =
            lacking_bytes < input->length_bytes ? lacking_bytes : input->length_bytes;
        sim_must_succeed(rp_buffer_append(begun, consume_bytes(input, length_bytes)));
    }
    return begun->length_bytes >= size_bytes;
}

enum check_frame_step check_frame_read_next(struct rp_buffer *begun, struct rp_view *input,
                                            struct check_frame *frame_out)
{
    /* Nearly every frame is sent by itself and in one piece, and needs no copy. */
    if (begun->length_bytes == 0 && check_frame_of(*input, frame_out)) {
        (void)consume_bytes(input, input->length_bytes);
        return CHECK_FRAME_WHOLE;
    }
    if (!fill_buffer_to_size(begun, input, CHECK_PREFIX_BYTES)) {
        return CHECK_FRAME_PARTIAL;
    }
    size_t size_bytes = check_frame_size(begun->bytes);
    if (size_bytes == 0) {
        return CHECK_FRAME_BAD_LENGTH;
    }
    (void)fill_buffer_to_size(begun, input, size_bytes);
    return check_frame_of(rp_buffer_view(begun), frame_out) ? CHECK_FRAME_WHOLE
                                                            : CHECK_FRAME_PARTIAL;
}

/* ---- Members ---------------------------------------------------------------------------------- */

static bool consume_byte_if_next(struct rp_view *rest, char byte)
{
    bool is_next = rest->length_bytes > 0 && rest->bytes[0] == (uint8_t)byte;
    (void)consume_bytes(rest, is_next ? 1 : 0);
    return is_next;
}

static bool is_key_byte(uint8_t byte)
{
    return (byte >= 'a' && byte <= 'z') || (byte >= '0' && byte <= '9') || byte == '_';
}

static bool parse_json_key(struct rp_view *rest, struct rp_view *key_out)
{
    size_t length_bytes = 0;
    if (!consume_byte_if_next(rest, '"')) {
        return false;
    }
    while (length_bytes < rest->length_bytes && is_key_byte(rest->bytes[length_bytes])) {
        length_bytes += 1;
    }
    *key_out = consume_bytes(rest, length_bytes);
    return consume_byte_if_next(rest, '"') && consume_byte_if_next(rest, ':');
}

/* Returns the position of the quote that ends the string at `opening`, or the length if there is none. */
static size_t find_string_end(struct rp_view rest, size_t opening)
{
    const uint8_t *quote = rest.bytes + opening, *end = rest.bytes + rest.length_bytes;
    while ((quote = memchr(quote + 1, '"', (size_t)(end - quote) - 1)) != NULL) {
        size_t backslash_count = 0;
        while (*(quote - 1 - backslash_count) == '\\') {
            backslash_count += 1;
        }
        if (backslash_count % 2 == 0) {
            return (size_t)(quote - rest.bytes);
        }
    }
    return rest.length_bytes;
}

/* Returns the length up to the comma or brace that ends the value. Returns 0 if there is none, or if there is
 * whitespace outside strings. */
static size_t json_value_length(struct rp_view rest)
{
    size_t depth = 0;
    for (size_t at = 0; at < rest.length_bytes; at += 1) {
        uint8_t byte = rest.bytes[at];
        if (byte == '"') {
            at = find_string_end(rest, at);
        } else if (byte <= ' ') {
            return 0;
        } else if (byte == '[' || byte == '{') {
            depth += 1;
        } else if (byte == ']' || byte == '}' || byte == ',') {
            if (depth == 0) {
                return at;
            }
            depth -= byte != ',';
        }
    }
    return 0;
}

static bool parse_json_value(struct rp_view *rest, struct rp_view *value_out)
{
    struct rp_view value = consume_bytes(rest, json_value_length(*rest));
    bool is_string = value.length_bytes >= 2 && value.bytes[0] == '"';
    *value_out = is_string ? rp_view_make(value.bytes + 1, value.length_bytes - 2) : value;
    return value.length_bytes > 0;
}

/* Returns the index of the key, or the number of members if it is absent. */
static size_t find_key(const struct check_members *members, struct rp_view key)
{
    size_t row = 0;
    while (row < members->count && !rp_view_equal(members->rows[row].key, key)) {
        row += 1;
    }
    return row;
}

bool check_members_read(struct rp_view json, struct check_members *members_out)
{
    members_out->count = 0;
    if (!consume_byte_if_next(&json, '{')) {
        return false;
    }
    do {
        size_t row = members_out->count;
        if (row == CHECK_MEMBERS_MAX || !parse_json_key(&json, &members_out->rows[row].key) ||
            find_key(members_out, members_out->rows[row].key) != row ||
            !parse_json_value(&json, &members_out->rows[row].value)) {
            return false;
        }
        members_out->count += 1;
    } while (consume_byte_if_next(&json, ','));
    return consume_byte_if_next(&json, '}') && json.length_bytes == 0;
}

bool check_json_members_has_key(const struct check_members *members, const char *key)
{
    return find_key(members, rp_view_text(key)) < members->count;
}

struct rp_view check_members_get(const struct check_members *members, const char *key)
{
    size_t row = find_key(members, rp_view_text(key));
    return row < members->count ? members->rows[row].value : rp_view_text("");
}
