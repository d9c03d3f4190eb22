#include "protocol/uv/ports/random.h"

#include <limits.h>
#include <openssl/err.h>
#include <openssl/rand.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

[[noreturn]] static void abort_on_rng_failure(void)
{
    char reason[256];
    ERR_error_string_n(ERR_get_error(), reason, sizeof reason);
    (void)fprintf(stderr, "fatal: OpenSSL has no random bytes, which every nonce needs: %s\n",
                  reason);
    abort();
}

static void port_fill(void *state, enum rp_random_purpose purpose, uint8_t *bytes,
                      size_t length_bytes)
{
    (void)state;
    (void)purpose;
    while (length_bytes > 0) {
        int part = length_bytes < INT_MAX ? (int)length_bytes : INT_MAX;
        if (RAND_bytes(bytes, part) != 1) {
            abort_on_rng_failure();
        }
        bytes += part;
        length_bytes -= (size_t)part;
    }
}

/* Bytes are wiped from the pool once they are drawn, so that they cannot leak later. */
static void pool_fill(void *state, enum rp_random_purpose purpose, uint8_t *bytes,
                      size_t length_bytes)
{
    struct real_random_pool *pool = state;
    if (length_bytes == 0 || length_bytes > sizeof pool->bytes) {
        port_fill(NULL, purpose, bytes, length_bytes);
        return;
    }
    if (pool->left_bytes < length_bytes) {
        port_fill(NULL, purpose, pool->bytes, sizeof pool->bytes);
        pool->left_bytes = sizeof pool->bytes;
    }
    pool->left_bytes -= length_bytes;
    memcpy(bytes, pool->bytes + pool->left_bytes, length_bytes);
    memset(pool->bytes + pool->left_bytes, 0, length_bytes);
}

struct rp_random_port real_random_pooled_port(struct real_random_pool *pool)
{
    struct rp_random_port port = {pool, pool_fill};
    return port;
}

struct rp_random_port real_random_port(void)
{
    struct rp_random_port port = {NULL, port_fill};
    return port;
}
