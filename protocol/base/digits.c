#include "protocol/base/digits.h"

#include "protocol/base/bytes.h"

struct rp_view rp_decimal_unsigned(uint64_t value, char text[RP_DECIMAL_MAX])
{
    size_t at = RP_DECIMAL_MAX - 2;
    for (; value >= 100; value /= 100) {
        rp_decimal_pair((uint32_t)(value % 100), text + at);
        at -= 2;
    }
    rp_decimal_pair((uint32_t)value, text + at);
    at += value < 10;
    return rp_view_make(text + at, RP_DECIMAL_MAX - at);
}

struct rp_view rp_decimal_signed(int64_t value, char text[RP_DECIMAL_MAX])
{
    if (value >= 0) {
        return rp_decimal_unsigned((uint64_t)value, text);
    }
    /* The unsigned negation is right for INT64_MIN too. */
    struct rp_view digits = rp_decimal_unsigned(0 - (uint64_t)value, text);
    size_t at = RP_DECIMAL_MAX - digits.length_bytes - 1;
    text[at] = '-';
    return rp_view_make(text + at, RP_DECIMAL_MAX - at);
}

/* The hex loops have a fixed length, no table and no early exit, so compilers can vectorize them. */

static char hex_digit(uint8_t value)
{
    return (char)(value + (value < 10 ? '0' : 'a' - 10));
}

void rp_hex_write(const uint8_t bytes[restrict RP_SHA256_SIZE],
                  char hex_out[restrict RP_SHA256_HEX])
{
    for (size_t index = 0; index < RP_SHA256_SIZE; index += 1) {
        hex_out[2 * index] = hex_digit(bytes[index] >> 4);
        hex_out[2 * index + 1] = hex_digit(bytes[index] & 0x0f);
    }
}

bool rp_hex_read(struct rp_view hex, uint8_t bytes_out[restrict RP_SHA256_SIZE])
{
    uint8_t values[RP_SHA256_HEX];
    uint8_t all_bits = 0;
    if (hex.length_bytes != RP_SHA256_HEX) {
        return false;
    }
    for (size_t index = 0; index < RP_SHA256_HEX; index += 1) {
        values[index] = rp_hex_value(hex.bytes[index]);
        all_bits |= values[index];
    }
    for (size_t index = 0; index < RP_SHA256_SIZE; index += 1) {
        bytes_out[index] = (uint8_t)(values[2 * index] << 4 | values[2 * index + 1]);
    }
    return all_bits <= 0x0f;
}
