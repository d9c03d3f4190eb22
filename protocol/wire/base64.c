#include "protocol/wire/json.h"

#include "protocol/base/error.h"

#define NO 255 /* not of the alphabet */

static const uint8_t VALUES[256] = {
    NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO,
    NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, 62, NO, NO, NO, 63,
    52, 53, 54, 55, 56, 57, 58, 59, 60, 61, NO, NO, NO, NO, NO, NO, NO, 0,  1,  2,  3,  4,  5,  6,
    7,  8,  9,  10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, NO, NO, NO, NO, NO,
    NO, 26, 27, 28, 29, 30, 31, 32, 33, 34, 35, 36, 37, 38, 39, 40, 41, 42, 43, 44, 45, 46, 47, 48,
    49, 50, 51, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO,
    NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO,
    NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO,
    NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO,
    NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO,
    NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO, NO,
};

static const char ALPHABET[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

static inline void put_group(uint8_t first, uint8_t second, uint8_t third, uint8_t out[4])
{
    uint32_t group = (uint32_t)first << 16 | (uint32_t)second << 8 | third;
    out[0] = (uint8_t)ALPHABET[group >> 18];
    out[1] = (uint8_t)ALPHABET[group >> 12 & 63];
    out[2] = (uint8_t)ALPHABET[group >> 6 & 63];
    out[3] = (uint8_t)ALPHABET[group & 63];
}

int rp_base64_append(struct rp_buffer *text_out, struct rp_view bytes)
{
    uint8_t *out;
    int error = rp_buffer_extend(text_out, (bytes.length_bytes + 2) / 3 * 4, &out);
    if (error != RP_OK) {
        return error;
    }
    size_t at = 0;
    for (; bytes.length_bytes - at >= 3; at += 3, out += 4) {
        put_group(bytes.bytes[at], bytes.bytes[at + 1], bytes.bytes[at + 2], out);
    }
    if (at < bytes.length_bytes) {
        bool has_two = bytes.length_bytes - at == 2;
        put_group(bytes.bytes[at], has_two ? bytes.bytes[at + 1] : 0, 0, out);
        out[2] = has_two ? out[2] : '=';
        out[3] = '=';
    }
    return RP_OK;
}

/* Decodes groups of four letters until something else comes, which in most texts is the padding. Returns how many
 * letters were read. */
static size_t decode_whole_groups(struct rp_view text, uint8_t *out)
{
    size_t at = 0;
    for (; text.length_bytes - at >= 4; at += 4) {
        uint32_t a = VALUES[text.bytes[at]];
        uint32_t b = VALUES[text.bytes[at + 1]];
        uint32_t c = VALUES[text.bytes[at + 2]];
        uint32_t d = VALUES[text.bytes[at + 3]];
        if ((a | b | c | d) > 63) {
            break;
        }
        uint32_t group = a << 18 | b << 12 | c << 6 | d;
        *out++ = (uint8_t)(group >> 16);
        *out++ = (uint8_t)(group >> 8);
        *out++ = (uint8_t)group;
    }
    return at;
}

int rp_base64_decode(struct rp_view text, struct rp_arena *arena, struct rp_view *bytes_out)
{
    /* wire.md 4.7: never more than three bytes for four letters. */
    uint8_t *bytes = rp_arena_allocate(arena, text.length_bytes / 4 * 3 + 3);
    if (bytes == NULL) {
        return RP_ERR_NOMEM;
    }
    size_t at = decode_whole_groups(text, bytes);
    size_t length_bytes = at / 4 * 3, letter_count = 0, pad_count = 0;
    for (uint32_t bits = 0; at < text.length_bytes; at += 1) {
        uint8_t letter = text.bytes[at];
        if (letter == '=') {
            pad_count += 1;
        } else if (VALUES[letter] != NO && pad_count == 0) {
            bits = bits << 6 | VALUES[letter];
            size_t place =
                letter_count++ % 4; /* each letter but the first of a group completes a byte */
            if (place > 0) {
                bytes[length_bytes++] = (uint8_t)(bits >> (6 - 2 * place));
            }
        } else if (letter != '\r' && letter != '\n') {
            return RP_ERR_BASE64;
        }
    }
    *bytes_out = rp_view_make(bytes, length_bytes);
    return pad_count <= 2 && (letter_count + pad_count) % 4 == 0 ? RP_OK : RP_ERR_BASE64;
}
