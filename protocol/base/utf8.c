#include "protocol/base/utf8.h"

size_t rp_utf8_length(const uint8_t *at, const uint8_t *end)
{
    uint8_t first = at[0];
    if (first < 0x80) {
        return 1;
    }
    size_t length = first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4;
    if (first < 0xC2 || first > 0xF4 || (size_t)(end - at) < length) {
        return 0;
    }
    /* Overlong forms, surrogates and code points above U+10FFFF show in the second byte. */
    uint8_t low = first == 0xE0 ? 0xA0 : first == 0xF0 ? 0x90 : 0x80;
    uint8_t high = first == 0xED ? 0x9F : first == 0xF4 ? 0x8F : 0xBF;
    if (at[1] < low || at[1] > high) {
        return 0;
    }
    for (size_t i = 2; i < length; i++) {
        if ((at[i] & 0xC0) != 0x80) {
            return 0;
        }
    }
    return length;
}

bool rp_utf8_is_valid(struct rp_view text)
{
    const uint8_t *at = text.bytes;
    const uint8_t *end = text.length_bytes == 0 ? at : at + text.length_bytes;
    while (at != end) {
        size_t length = rp_utf8_length(at, end);
        if (length == 0) {
            return false;
        }
        at += length;
    }
    return true;
}
