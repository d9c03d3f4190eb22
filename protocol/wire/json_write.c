#include "protocol/wire/json.h"

#include "protocol/base/digits.h"
#include "protocol/base/error.h"
#include "protocol/wire/lanes.h"

/* ---- Text ------------------------------------------------------------------------------------ */

/* What needs no second look: ASCII without controls, quotes, backslash and the three of HTML. */
static bool is_plain(uint8_t byte)
{
    return byte >= 0x20 && byte < 0x80 && byte != '"' && byte != '\\' && byte != '<' &&
           byte != '>' && byte != '&';
}

static bool are_lanes_plain(const uint8_t *at)
{
    rp_lanes bytes = rp_lanes_load(at);
    return !rp_lanes_any((bytes < ' ') | (bytes == '"') | (bytes == '\\') | (bytes == '<') |
                         (bytes == '>') | (bytes == '&'));
}

/* How many bytes at the beginning are plain. Texts are paths, hashes and base64, so mostly all. */
static size_t plain_length(struct rp_view text)
{
    size_t length = 0;
    if (text.length_bytes >= RP_LANE_COUNT) {
        size_t last = text.length_bytes - RP_LANE_COUNT;
        while (length < last && are_lanes_plain(text.bytes + length)) {
            length += RP_LANE_COUNT;
        }
        /* The last lanes may overlap those before. */
        if (length >= last && are_lanes_plain(text.bytes + last)) {
            return text.length_bytes;
        }
    }
    while (length < text.length_bytes && is_plain(text.bytes[length])) {
        length += 1;
    }
    return length;
}

static int append_ascii_escape(struct rp_buffer *out, uint8_t byte)
{
    static const char BYTES[] = "\b\f\n\r\t\"\\", LETTERS[] = "bfnrt\"\\";
    const char *row = memchr(BYTES, byte, sizeof BYTES - 1);
    if (row != NULL) {
        const char escape[2] = {'\\', LETTERS[row - BYTES]};
        return rp_buffer_append(out, rp_view_make(escape, 2));
    }
    const char *hex = "0123456789abcdef";
    const char escape[6] = {'\\', 'u', '0', '0', hex[byte >> 4], hex[byte & 15]};
    return rp_buffer_append(out, rp_view_make(escape, 6));
}

/* One character that is not plain, at `*at`; moves on. wire.md 4.5 */
static int append_special(struct rp_buffer *out, const uint8_t **at, const uint8_t *end)
{
    const uint8_t *start = *at;
    size_t length = rp_utf8_length(start, end);
    *at += length == 0 ? 1 : length;
    if (length == 0) {
        return rp_buffer_append_text(out, "\\ufffd");
    }
    if (length == 1) {
        return append_ascii_escape(out, *start);
    }
    /* U+2028 and U+2029 end a line in JavaScript. */
    bool is_separator = length == 3 && start[0] == 0xE2 && start[1] == 0x80 &&
                        (start[2] == 0xA8 || start[2] == 0xA9);
    if (is_separator) {
        return rp_buffer_append_text(out, start[2] == 0xA8 ? "\\u2028" : "\\u2029");
    }
    return rp_buffer_append(out, rp_view_make(start, length));
}

static int append_escaped(struct rp_buffer *out, struct rp_view text)
{
    size_t length_before = out->length_bytes;
    const uint8_t *at = text.bytes;
    const uint8_t *end = text.length_bytes == 0 ? at : at + text.length_bytes;
    int error = rp_buffer_append_byte(out, '"');
    while (at != end && error == RP_OK) {
        const uint8_t *start = at;
        at += plain_length(rp_view_make(at, (size_t)(end - at)));
        error = rp_buffer_append(out, rp_view_make(start, (size_t)(at - start)));
        if (error == RP_OK && at < end) {
            error = append_special(out, &at, end);
        }
    }
    if (error == RP_OK) {
        error = rp_buffer_append_byte(out, '"');
    }
    if (error != RP_OK) {
        rp_buffer_truncate(out, length_before);
    }
    return error;
}

int rp_json_append_text(struct rp_buffer *json_out, struct rp_view text)
{
    if (text.length_bytes == 0 || plain_length(text) < text.length_bytes) {
        return append_escaped(json_out, text);
    }
    uint8_t *room;
    int error = rp_buffer_extend(json_out, text.length_bytes + 2, &room);
    if (error == RP_OK) {
        room[0] = room[text.length_bytes + 1] = '"';
        memcpy(room + 1, text.bytes, text.length_bytes);
    }
    return error;
}

/* ---- Numbers --------------------------------------------------------------------------------- */

int rp_json_append_uint(struct rp_buffer *json_out, uint64_t value)
{
    char text[RP_DECIMAL_MAX];
    return rp_buffer_append(json_out, rp_decimal_unsigned(value, text));
}

int rp_json_append_int(struct rp_buffer *json_out, int64_t value)
{
    char text[RP_DECIMAL_MAX];
    return rp_buffer_append(json_out, rp_decimal_signed(value, text));
}

/* ---- Structs --------------------------------------------------------------------------------- */

static int append_struct(struct rp_buffer *out, const struct rp_json_shape *shape,
                         uint32_t features, const void *source);

static const void *member_of(const void *source, size_t offset)
{
    return (const uint8_t *)source + offset;
}

static bool list_is_present(const struct rp_json_field *field, const void *source)
{
    const bool *is_present = member_of(source, field->present_offset);
    return *is_present;
}

static size_t list_count(const struct rp_json_field *field, const void *source)
{
    const size_t *count = member_of(source, field->count_offset);
    return *count;
}

/* Objects and times have no zero that would be left out. */
static bool is_zero(const struct rp_json_field *field, const void *source)
{
    const void *member = member_of(source, field->offset);
    switch ((enum rp_json_kind)field->kind) {
    case RP_JSON_TEXT:
    case RP_JSON_RAW: return ((const struct rp_view *)member)->length_bytes == 0;
    case RP_JSON_INT: return *(const int64_t *)member == 0;
    case RP_JSON_UINT: return *(const uint64_t *)member == 0;
    case RP_JSON_UINT8: return *(const uint8_t *)member == 0;
    case RP_JSON_BOOL: return !*(const bool *)member;
    case RP_JSON_BYTES: return ((const struct rp_bytes *)member)->view.length_bytes == 0;
    case RP_JSON_LIST:
        return !list_is_present(field, source) ||
               (list_count(field, source) == 0 && !field->keeps_empty_list);
    case RP_JSON_TIME:
    case RP_JSON_OBJECT: return false;
    }
    return false;
}

/* absent bytes are null, empty ones "" (wire.md 4.5). */
static int append_bytes(struct rp_buffer *out, const struct rp_bytes *bytes)
{
    if (!bytes->is_present) {
        return rp_buffer_append_text(out, "null");
    }
    int error = rp_buffer_append_byte(out, '"');
    if (error == RP_OK) {
        error = rp_base64_append(out, bytes->view);
    }
    return error == RP_OK ? rp_buffer_append_byte(out, '"') : error;
}

static int append_time(struct rp_buffer *out, const struct rp_wall_time *time)
{
    int error = rp_buffer_append_byte(out, '"');
    if (error == RP_OK) {
        error = rp_wall_time_append(out, *time);
    }
    return error == RP_OK ? rp_buffer_append_byte(out, '"') : error;
}

static int append_list(struct rp_buffer *out, const struct rp_json_field *field, uint32_t features,
                       const void *source)
{
    if (!list_is_present(field, source)) {
        return rp_buffer_append_text(out, "null");
    }
    const uint8_t *items;
    memcpy(&items, member_of(source, field->offset), sizeof items);
    size_t count = list_count(field, source);
    int error = rp_buffer_append_byte(out, '[');
    for (size_t i = 0; i < count && error == RP_OK; i++) {
        error = i == 0 ? RP_OK : rp_buffer_append_byte(out, ',');
        if (error == RP_OK) {
            error =
                append_struct(out, field->shape, features, items + i * field->shape->struct_bytes);
        }
    }
    return error == RP_OK ? rp_buffer_append_byte(out, ']') : error;
}

static int append_value(struct rp_buffer *out, const struct rp_json_field *field, uint32_t features,
                        const void *source)
{
    const void *member = member_of(source, field->offset);
    switch ((enum rp_json_kind)field->kind) {
    case RP_JSON_TEXT: return rp_json_append_text(out, *(const struct rp_view *)member);
    case RP_JSON_RAW: return rp_buffer_append(out, *(const struct rp_view *)member);
    case RP_JSON_INT: return rp_json_append_int(out, *(const int64_t *)member);
    case RP_JSON_UINT: return rp_json_append_uint(out, *(const uint64_t *)member);
    case RP_JSON_UINT8: return rp_json_append_uint(out, *(const uint8_t *)member);
    case RP_JSON_BOOL: return rp_buffer_append_text(out, *(const bool *)member ? "true" : "false");
    case RP_JSON_BYTES: return append_bytes(out, member);
    case RP_JSON_TIME: return append_time(out, member);
    case RP_JSON_OBJECT: return append_struct(out, field->shape, features, member);
    case RP_JSON_LIST: return append_list(out, field, features, source);
    }
    return RP_ERR_INVALID;
}

static int append_struct(struct rp_buffer *out, const struct rp_json_shape *shape,
                         uint32_t features, const void *source)
{
    int error = rp_buffer_append_byte(out, '{');
    size_t comma_bytes = 0;
    for (size_t i = 0; i < shape->field_count && error == RP_OK; i++) {
        const struct rp_json_field *field = &shape->fields[i];
        bool is_known = (field->needs & ~features) == 0;
        if (!is_known || (field->omit_zero && is_zero(field, source))) {
            continue;
        }
        /* The prefix begins with a comma, which the first member does without. */
        error = rp_buffer_append(out, rp_view_make(field->prefix + 1 - comma_bytes,
                                                   field->prefix_length - 1 + comma_bytes));
        comma_bytes = 1;
        if (error == RP_OK) {
            error = append_value(out, field, features, source);
        }
    }
    return error == RP_OK ? rp_buffer_append_byte(out, '}') : error;
}

int rp_json_encode_object(const struct rp_json_shape *shape, uint32_t features, const void *source,
                          struct rp_buffer *json_out)
{
    size_t length_before = json_out->length_bytes;
    int error = append_struct(json_out, shape, features, source);
    if (error != RP_OK) {
        rp_buffer_truncate(json_out, length_before);
    }
    return error;
}
