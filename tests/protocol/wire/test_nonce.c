#include "protocol/base/digits.h"
#include "protocol/wire/nonce.h"
#include "tests/lib/test.h"

#define RANDOM_HALF "000102030405060708090a0b0c0d0e0f"

TEST(marking_keeps_the_first_half)
{
    uint8_t bytes[RP_NONCE_BYTES];
    char hex[2 * RP_NONCE_BYTES];
    for (size_t at = 0; at < sizeof bytes; at += 1) {
        bytes[at] = (uint8_t)at;
    }
    rp_nonce_mark(bytes, UINT64_C(0x8000000000000102));
    rp_hex_write(bytes, hex);
    const struct rp_view nonce = rp_view_make(hex, sizeof hex);
    ck_assert(rp_view_is(nonce, RANDOM_HALF "80000000000001027265706c6973696d"));
    ck_assert(rp_nonce_is_marked(nonce));
    ck_assert_uint_eq(rp_nonce_index(nonce), UINT64_C(0x8000000000000102));
}

TEST(other_nonces_have_no_mark_and_no_index, .end = 5)
{
    static const char *const nonces[] = {
        "",
        "7265706c6973696d",
        RANDOM_HALF "00000000000000077265706c6973696e",
        RANDOM_HALF "000000000000000x7265706c6973696d",
        RANDOM_HALF "00000000000000077265706c6973696d00",
    };
    ck_assert(!rp_nonce_is_marked(rp_view_text(nonces[_i])));
    ck_assert_uint_eq(rp_nonce_index(rp_view_text(nonces[_i])), 0);
}
