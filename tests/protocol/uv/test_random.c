/* Tests protocol/uv/ports/random.c, the source of random bytes in a real process. */
#define OPENSSL_SUPPRESS_DEPRECATED /* the test uses RAND_set_rand_method to break OpenSSL's RNG */
#include <openssl/rand.h>
#include <signal.h>
#include <stdlib.h>

#include "protocol/uv/ports/random.h"
#include "tests/lib/test.h"

/* Random draws of any length fill every byte and differ from each other. Row 1 uses a pool; row 0 does not. */
TEST(draws_differ_and_fill_every_byte, .end = 2)
{
    static struct real_random_pool pool;
    struct rp_random_port port = _i == 1 ? real_random_pooled_port(&pool) : real_random_port();
    uint8_t seen[40] = {0};
    uint8_t draw[40], other[40];
    for (int turn = 0; turn < 100; turn++) {
        memset(draw, 0, sizeof draw);
        port.fill(port.state, RP_RANDOM_NONCE, draw, 39);
        ck_assert_uint_eq(draw[39], 0);
        for (size_t i = 0; i < 39; i++) {
            seen[i] |= draw[i];
        }
        port.fill(port.state, RP_RANDOM_NONCE, other, 39);
        ck_assert_int_ne(memcmp(draw, other, 39), 0);
    }
    for (size_t i = 0; i < 39; i++) {
        ck_assert_uint_eq(seen[i], 0xff);
    }
    port.fill(port.state, RP_RANDOM_CANDIDATES, NULL, 0);
    static uint8_t much[3000];
    port.fill(port.state, RP_RANDOM_CANDIDATES, much, sizeof much);
    ck_assert_int_ne(memcmp(much, much + 1500, 1500), 0);
}

static int fail_random_bytes(unsigned char *bytes, int length)
{
    memset(bytes, 0, (size_t)length);
    return 0;
}

/* Without randomness the process ends, rather than sign with nonces that can be guessed. */
TEST(no_randomness_ends_the_process, .signal = SIGABRT)
{
    static const RAND_METHOD NONE = {.bytes = fail_random_bytes, .pseudorand = fail_random_bytes};
    uint8_t draw[32];
    ck_assert_int_eq(RAND_set_rand_method(&NONE), 1);
    struct rp_random_port port = real_random_port();
    port.fill(port.state, RP_RANDOM_NONCE, draw, sizeof draw);
}
