#include "protocol/base/digest.h"
#include "tests/lib/test.h"

/* Adding a byte string to a digest is the same as adding its length, and then its bytes as
 * little-endian 64-bit numbers. */
TEST(view_is_mixed_as_its_numbers)
{
    static const char TEXT[] = "db/cpu/2026/04/11/14/\xff\x80.parquet";
    for (size_t length = 0; length < sizeof TEXT; length += 1) {
        uint64_t numbers[sizeof TEXT / 8 + 1] = {0};
        struct rp_mixer whole, plain;
        for (size_t at = 0; at < length; at += 1) {
            numbers[at / 8] |= (uint64_t)(uint8_t)TEXT[at] << 8 * (at % 8);
        }
        rp_mixer_begin(&plain);
        rp_mixer_number(&plain, length);
        for (size_t at = 0; at < length; at += 8) {
            rp_mixer_number(&plain, numbers[at / 8]);
        }
        rp_mixer_begin(&whole);
        rp_mixer_view(&whole, rp_view_make(TEXT, length));
        ck_assert_msg(whole.low == plain.low && whole.high == plain.high, "length %zu", length);
    }
}
