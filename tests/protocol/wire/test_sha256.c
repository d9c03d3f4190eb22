#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "protocol/base/digits.h"
#include "protocol/wire/sha256.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

/* The limit exceeds three blocks, so that every padding case occurs. */
#define LENGTH_MAX 200

static void fill_byte_pattern(uint8_t bytes[LENGTH_MAX], size_t step)
{
    for (size_t index = 0; index < LENGTH_MAX; index += 1) {
        bytes[index] = (uint8_t)(index * step + 1);
    }
}

/* Reuses one hash object for inputs of every length, each fed in two pieces. */
TEST(hash_agrees_with_evp)
{
    struct test_alloc memory;
    struct rp_sha256 *hash;
    uint8_t text[LENGTH_MAX], digest[RP_SHA256_SIZE];
    char hex[RP_SHA256_HEX], wanted[RP_SHA256_HEX];
    test_alloc_init(&memory);
    fill_byte_pattern(text, 37);
    ck_assert_int_eq(rp_sha256_new(&memory.alloc, &hash), 0);
    for (size_t length = 0; length <= LENGTH_MAX; length += 1) {
        size_t cut = length / 3;
        rp_sha256_update(hash, rp_view_make(text, cut));
        rp_sha256_update(hash, rp_view_make(text + cut, length - cut));
        rp_sha256_hex(hash, hex);
        rp_sha256_begin(hash);
        ck_assert_int_eq(EVP_Digest(text, length, digest, NULL, EVP_sha256(), NULL), 1);
        rp_hex_write(digest, wanted);
        ck_assert_mem_eq(hex, wanted, sizeof hex);
    }
    rp_sha256_free(hash);
    ck_assert_uint_eq(memory.live_count, 0);
}

static bool mac_matches_openssl(struct rp_hmac *hmac, struct rp_view key, struct rp_view text)
{
    uint8_t mac[RP_SHA256_SIZE], wanted[RP_SHA256_SIZE];
    size_t cut = text.length_bytes / 3;
    rp_hmac_begin(hmac);
    rp_hmac_update(hmac, rp_view_make(text.bytes, cut));
    rp_hmac_update(hmac, rp_view_make(text.bytes + cut, text.length_bytes - cut));
    rp_hmac_end(hmac, mac);
    return HMAC(EVP_sha256(), key.bytes, (int)key.length_bytes, text.bytes, text.length_bytes,
                wanted, NULL) != NULL &&
           memcmp(mac, wanted, sizeof mac) == 0;
}

/* Tries keys shorter and longer than a block, each with messages of every length. */
TEST(mac_agrees_with_openssl)
{
    static const size_t KEY_LENGTHS[] = {0, 1, 11, 31, 32, 33, 55, 56, 63, 64, 65, 119, 128, 200};
    struct test_alloc memory;
    uint8_t secret[LENGTH_MAX], text[LENGTH_MAX];
    test_alloc_init(&memory);
    fill_byte_pattern(secret, 101);
    fill_byte_pattern(text, 37);
    for (size_t row = 0; row < sizeof KEY_LENGTHS / sizeof KEY_LENGTHS[0]; row += 1) {
        struct rp_view key = rp_view_make(secret, KEY_LENGTHS[row]);
        struct rp_hmac *hmac;
        ck_assert_int_eq(rp_hmac_new(&memory.alloc, key, &hmac), 0);
        rp_hmac_update(hmac, rp_view_text("abandoned"));
        for (size_t length = 0; length <= LENGTH_MAX; length += 1) {
            ck_assert_msg(mac_matches_openssl(hmac, key, rp_view_make(text, length)),
                          "key of %zu, message of %zu", key.length_bytes, length);
        }
        rp_hmac_free(hmac);
    }
    ck_assert_uint_eq(memory.live_count, 0);
}
