#include <inttypes.h>
#include <stdio.h>

#include "protocol/base/digits.h"
#include "tests/lib/test.h"

static void assert_decimal(uint64_t value)
{
    char text[RP_DECIMAL_MAX], wanted[RP_DECIMAL_MAX + 1];
    snprintf(wanted, sizeof wanted, "%" PRIu64, value);
    ck_assert_msg(rp_view_equal(rp_decimal_unsigned(value, text), rp_view_text(wanted)), "%s",
                  wanted);
    snprintf(wanted, sizeof wanted, "%" PRId64, (int64_t)value);
    ck_assert_msg(rp_view_equal(rp_decimal_signed((int64_t)value, text), rp_view_text(wanted)),
                  "%s", wanted);
}

/* Covers every pair of digits, both sides of every power of ten, and the limits of both types. */
TEST(decimals_agree_with_printf)
{
    for (uint64_t value = 0; value < 200; value += 1) {
        assert_decimal(value);
        assert_decimal(0 - value);
    }
    uint64_t power = 1;
    for (int exponent = 1; exponent < RP_DECIMAL_MAX; exponent += 1) {
        power *= 10;
        assert_decimal(power - 1);
        assert_decimal(power);
        assert_decimal(1 - power);
        assert_decimal(0 - power);
    }
    assert_decimal(INT64_MAX);
    assert_decimal((uint64_t)INT64_MIN);
}

/* Covers every byte value. */
TEST(hex_agrees_with_printf_and_is_read_back)
{
    uint8_t bytes[RP_SHA256_SIZE], read[RP_SHA256_SIZE];
    char hex[RP_SHA256_HEX], wanted[RP_SHA256_HEX + 1];
    for (size_t first = 0; first < 256; first += RP_SHA256_SIZE) {
        for (size_t index = 0; index < RP_SHA256_SIZE; index += 1) {
            bytes[index] = (uint8_t)(first + index);
            snprintf(wanted + 2 * index, 3, "%02x", bytes[index]);
        }
        rp_hex_write(bytes, hex);
        ck_assert_mem_eq(hex, wanted, sizeof hex);
        ck_assert(rp_hex_read(rp_view_make(hex, sizeof hex), read));
        ck_assert_mem_eq(read, bytes, sizeof read);
        ck_assert(!rp_hex_read(rp_view_make(wanted, sizeof hex - 1), read));
        ck_assert(!rp_hex_read(rp_view_make(wanted, sizeof hex + 1), read));
    }
}

/* Tries every character at every position. */
TEST(only_hex_digits_are_read)
{
    static const char DIGITS[] = "0123456789abcdefABCDEF";
    uint8_t hex[RP_SHA256_HEX], read[RP_SHA256_SIZE];
    for (size_t at = 0; at < sizeof hex; at += 1) {
        size_t wrong_count = 0;
        memset(hex, '0', sizeof hex);
        for (int character = 0; character < 256; character += 1) {
            const char *digit = memchr(DIGITS, character, sizeof DIGITS - 1);
            hex[at] = (uint8_t)character;
            bool is_read = rp_hex_read(rp_view_make(hex, sizeof hex), read);
            wrong_count += is_read != (digit != NULL);
            if (is_read && digit != NULL) {
                ptrdiff_t value = digit - DIGITS < 16 ? digit - DIGITS : digit - DIGITS - 6;
                wrong_count += read[at / 2] != (at % 2 == 0 ? value * 16 : value);
            }
        }
        ck_assert_msg(wrong_count == 0, "at %zu", at);
    }
}
