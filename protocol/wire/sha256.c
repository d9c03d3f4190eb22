/* This file uses OpenSSL's SHA256_CTX, which version 3 ships but marks as deprecated. That state is a plain
 * struct, so a MAC begins with a copy of it. The EVP calls run the same code for the blocks, but allocate, wipe and
 * free a state for every start, which costs more than the hashing of a short message. */
#define OPENSSL_SUPPRESS_DEPRECATED

#include "protocol/wire/sha256.h"

#include <openssl/crypto.h>
#include <openssl/sha.h>

#include "protocol/base/digits.h"
#include "protocol/base/error.h"
#include "protocol/base/panic.h"

/* The pads of RFC 2104. */
#define INNER_PAD 0x36
#define OUTER_PAD 0x5c

static void sha256_state_begin(SHA256_CTX *state)
{
    int begun = SHA256_Init(state);
    RP_ASSERT(begun == 1);
}

static void sha256_state_update(SHA256_CTX *state, struct rp_view bytes)
{
    int taken = SHA256_Update(state, bytes.bytes, bytes.length_bytes);
    RP_ASSERT(taken == 1);
}

static void sha256_state_finish(SHA256_CTX *state, uint8_t digest_out[RP_SHA256_SIZE])
{
    int ended = SHA256_Final(digest_out, state);
    RP_ASSERT(ended == 1);
}

/* ---- Hashes ---------------------------------------------------------------------------------- */

struct rp_sha256 {
    const struct rp_alloc *alloc; /* borrowed */
    SHA256_CTX state;
};

int rp_sha256_new(const struct rp_alloc *alloc, struct rp_sha256 **hash_out)
{
    struct rp_sha256 *hash = rp_allocate(alloc, sizeof *hash);
    *hash_out = hash;
    if (hash == NULL) {
        return RP_ERR_NOMEM;
    }
    hash->alloc = alloc;
    sha256_state_begin(&hash->state);
    return 0;
}

void rp_sha256_free(struct rp_sha256 *hash)
{
    if (hash != NULL) {
        OPENSSL_cleanse(&hash->state, sizeof hash->state);
        rp_release(hash->alloc, hash);
    }
}

void rp_sha256_begin(struct rp_sha256 *hash)
{
    sha256_state_begin(&hash->state);
}

void rp_sha256_copy(struct rp_sha256 *target, const struct rp_sha256 *source)
{
    target->state = source->state;
}

void rp_sha256_update(struct rp_sha256 *hash, struct rp_view bytes)
{
    sha256_state_update(&hash->state, bytes);
}

void rp_sha256_hex(struct rp_sha256 *hash, char hex_out[RP_SHA256_HEX])
{
    uint8_t digest[RP_SHA256_SIZE];
    sha256_state_finish(&hash->state, digest);
    rp_hex_write(digest, hex_out);
}

/* ---- MACs ------------------------------------------------------------------------------------ */

/* Everything that is derived from the key is kept here, and none of it on the stack. */
struct rp_hmac {
    const struct rp_alloc *alloc; /* borrowed */
    SHA256_CTX inner, outer;      /* the states after hashing the padded key */
    SHA256_CTX running;
};

static void begin_with_key(SHA256_CTX *state, const uint8_t key[SHA256_CBLOCK], uint8_t pad)
{
    uint8_t block[SHA256_CBLOCK];
    for (size_t index = 0; index < sizeof block; index += 1) {
        block[index] = key[index] ^ pad;
    }
    sha256_state_begin(state);
    sha256_state_update(state, rp_view_make(block, sizeof block));
    OPENSSL_cleanse(block, sizeof block);
}

int rp_hmac_new(const struct rp_alloc *alloc, struct rp_view key, struct rp_hmac **hmac_out)
{
    uint8_t block[SHA256_CBLOCK] = {0};
    struct rp_hmac *hmac = rp_allocate(alloc, sizeof *hmac);
    *hmac_out = hmac;
    if (hmac == NULL) {
        return RP_ERR_NOMEM;
    }
    hmac->alloc = alloc;
    if (key.length_bytes > sizeof block) {
        sha256_state_begin(&hmac->running);
        sha256_state_update(&hmac->running, key);
        sha256_state_finish(&hmac->running, block);
    } else {
        rp_view_copy(block, key);
    }
    begin_with_key(&hmac->inner, block, INNER_PAD);
    begin_with_key(&hmac->outer, block, OUTER_PAD);
    OPENSSL_cleanse(block, sizeof block);
    rp_hmac_begin(hmac);
    return 0;
}

void rp_hmac_free(struct rp_hmac *hmac)
{
    if (hmac != NULL) {
        const struct rp_alloc *alloc = hmac->alloc;
        OPENSSL_cleanse(hmac, sizeof *hmac);
        rp_release(alloc, hmac);
    }
}

void rp_hmac_begin(struct rp_hmac *hmac)
{
    hmac->running = hmac->inner;
}

void rp_hmac_update(struct rp_hmac *hmac, struct rp_view bytes)
{
    sha256_state_update(&hmac->running, bytes);
}

void rp_hmac_end(struct rp_hmac *hmac, uint8_t mac_out[RP_SHA256_SIZE])
{
    sha256_state_finish(&hmac->running, mac_out);
    hmac->running = hmac->outer;
    sha256_state_update(&hmac->running, rp_view_make(mac_out, RP_SHA256_SIZE));
    sha256_state_finish(&hmac->running, mac_out);
}
