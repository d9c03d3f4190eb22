/* Helpers for parsers and encoders: parts of views, byte order, hex digits and UTF-8. */
#ifndef REPLISIM_PROTOCOL_BASE_BYTES_H
#define REPLISIM_PROTOCOL_BASE_BYTES_H

#include "protocol/base/types.h"

/* Returns the view without its first `count` bytes, which it must have. */
static inline struct rp_view rp_view_skip(struct rp_view view, size_t count)
{
    return rp_view_make(view.bytes + count, view.length_bytes - count);
}

static inline bool rp_is_digit(uint8_t byte)
{
    return byte >= '0' && byte <= '9';
}

static inline bool rp_view_has_byte(struct rp_view view, uint8_t byte)
{
    return view.length_bytes > 0 && memchr(view.bytes, byte, view.length_bytes) != NULL;
}

static inline bool rp_view_has_suffix(struct rp_view view, struct rp_view suffix)
{
    return view.length_bytes >= suffix.length_bytes &&
           rp_view_equal(rp_view_skip(view, view.length_bytes - suffix.length_bytes), suffix);
}

/* Returns a NUL-terminated copy, or NULL if memory is short. */
static inline char *rp_view_duplicate(const struct rp_alloc *alloc, struct rp_view view)
{
    char *text = rp_allocate(alloc, view.length_bytes + 1);
    if (text != NULL) {
        rp_view_copy(text, view);
        text[view.length_bytes] = '\0';
    }
    return text;
}

/* The expression is written out, so that compilers make one load of it. */
static inline uint64_t rp_load_little_endian(const uint8_t bytes[8])
{
    return (uint64_t)bytes[0] | (uint64_t)bytes[1] << 8 | (uint64_t)bytes[2] << 16 |
           (uint64_t)bytes[3] << 24 | (uint64_t)bytes[4] << 32 | (uint64_t)bytes[5] << 40 |
           (uint64_t)bytes[6] << 48 | (uint64_t)bytes[7] << 56;
}

/* Returns the last `count` bytes of the view, 1 to 7, as a little-endian number. */
static inline uint64_t rp_load_tail(struct rp_view view, size_t count)
{
    if (view.length_bytes >= 8) {
        return rp_load_little_endian(view.bytes + view.length_bytes - 8) >> (8 * (8 - count));
    }
    uint64_t number = 0;
    for (size_t at = 0; at < count; at += 1) {
        number |= (uint64_t)view.bytes[at] << (8 * at);
    }
    return number;
}

static inline void rp_store_little_endian(uint8_t bytes[8], uint64_t number)
{
    for (size_t at = 0; at < 8; at += 1) {
        bytes[at] = (uint8_t)(number >> (8 * at));
    }
}

static inline uint64_t rp_load_big_endian(const uint8_t *bytes, size_t count)
{
    uint64_t number = 0;
    for (size_t at = 0; at < count; at += 1) {
        number = number << 8 | bytes[at];
    }
    return number;
}

static inline void rp_store_big_endian(uint8_t *bytes, size_t count, uint64_t number)
{
    for (size_t at = 0; at < count; at += 1) {
        bytes[at] = (uint8_t)(number >> (8 * (count - 1 - at)));
    }
}

/* Returns the value of a hex digit in either case, or a number above 15 for any other byte. */
static inline uint8_t rp_hex_value(uint8_t character)
{
    uint8_t digit = (uint8_t)(character - '0');
    uint8_t letter = (uint8_t)((character | 0x20) - 'a');
    uint8_t value = letter < 6 ? (uint8_t)(letter + 10) : UINT8_MAX;
    return digit < 10 ? digit : value;
}

/* Writes a code point as UTF-8, and returns the number of bytes. */
static inline size_t rp_utf8_encode(uint32_t code, uint8_t *out)
{
    static const uint8_t LEADS[] = {0, 0, 0xc0, 0xe0, 0xf0};
    size_t length = code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
    for (size_t at = length - 1; at > 0; at -= 1, code >>= 6) {
        out[at] = (uint8_t)(0x80 | (code & 0x3f));
    }
    out[0] = (uint8_t)(LEADS[length] | code);
    return length;
}

#endif
