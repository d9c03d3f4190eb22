#include "protocol/base/digits.h"
#include "protocol/wire/nonce.h"
#include "tests/lib/test.h"

#define RANDOM_PART "0001020304050607"
#define MARK        "7265706c6973696d"
#define PROCESS     (RP_PROCESS_UNKNOWN + 7)

TEST(marked_nonce_has_a_position_and_a_process)
{
    uint8_t bytes[RP_NONCE_BYTES];
    char hex[2 * RP_NONCE_BYTES];
    for (size_t at = 0; at < sizeof bytes; at += 1) {
        bytes[at] = (uint8_t)at;
    }
    rp_nonce_mark(bytes, PROCESS, UINT64_C(0x8000000000000102));
    rp_hex_write(bytes, hex);
    const struct rp_view nonce = rp_view_make(hex, sizeof hex);
    ck_assert(rp_view_is(nonce, RANDOM_PART "80000000000001020010000000000007" MARK));
    ck_assert(rp_nonce_is_marked(nonce));
    ck_assert_uint_eq(rp_nonce_position(nonce), UINT64_C(0x8000000000000102));
    ck_assert_uint_eq(rp_nonce_process(nonce), PROCESS);
    ck_assert(!rp_nonce_is_misaddressed(nonce, PROCESS));
    ck_assert(!rp_nonce_is_misaddressed(nonce, 0));
    ck_assert(rp_nonce_is_misaddressed(nonce, PROCESS + 1));
}

/* Version 0.5.0 sends random bytes in place of the position, and 0 or a log index in place of the process. */
TEST(marked_nonce_without_a_process_is_for_any_process, .end = 2)
{
    static const char *const nonces[] = {
        RANDOM_PART "08090a0b0c0d0e0f0000000000000000" MARK,
        RANDOM_PART "08090a0b0c0d0e0f000000e8d4a51000" MARK,
    };
    const struct rp_view nonce = rp_view_text(nonces[_i]);
    ck_assert(rp_nonce_is_marked(nonce));
    ck_assert_uint_eq(rp_nonce_position(nonce), 0);
    ck_assert(!rp_nonce_is_misaddressed(nonce, PROCESS));
}

TEST(other_nonces_have_no_mark_and_no_fields, .end = 5)
{
    static const char *const nonces[] = {
        "",
        MARK,
        RANDOM_PART "000000000000000100100000000000087265706c6973696e",
        RANDOM_PART "0000000000000001001000000000000x" MARK,
        RANDOM_PART "00000000000000010010000000000008" MARK "00",
    };
    const struct rp_view nonce = rp_view_text(nonces[_i]);
    ck_assert(!rp_nonce_is_marked(nonce));
    ck_assert_uint_eq(rp_nonce_position(nonce), 0);
    ck_assert_uint_eq(rp_nonce_process(nonce), 0);
}

TEST(drawn_process_number_is_valid_and_never_the_unknown_one, .end = 4)
{
    static const uint64_t randoms[] = {0, RP_PROCESS_UNKNOWN - 2, RP_PROCESS_UNKNOWN - 1,
                                       UINT64_MAX};
    const uint64_t process = rp_process_of_random(randoms[_i]);
    ck_assert(rp_process_is_valid(process));
    ck_assert_uint_ne(process, RP_PROCESS_UNKNOWN);
}
