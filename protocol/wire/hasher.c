#include "protocol/wire/hasher.h"

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/wire/auth.h"

struct pooled_sha256 {
    struct rp_hash hash; /* must be the first member */
    struct rp_hasher *hasher;
    struct rp_sha256 *sha256; /* owned */
    struct pooled_sha256 *next_idle;
};

struct rp_hasher {
    const struct rp_alloc *alloc; /* borrowed */
    struct pooled_sha256 *idle;   /* owned: closed hashes, kept for reuse */
    size_t open_count;
};

static void begin_hash(struct rp_hash *hash)
{
    rp_sha256_begin(((struct pooled_sha256 *)hash)->sha256);
}

static void update_hash(struct rp_hash *hash, struct rp_chunk chunk)
{
    rp_sha256_update(((struct pooled_sha256 *)hash)->sha256, rp_chunk_view(chunk));
}

static void finish_hash_as_hex(struct rp_hash *hash, char hex_out[RP_SHA256_HEX])
{
    rp_sha256_hex(((struct pooled_sha256 *)hash)->sha256, hex_out);
}

static void close_hash(struct rp_hash *hash)
{
    struct pooled_sha256 *plain = (struct pooled_sha256 *)hash;
    plain->next_idle = plain->hasher->idle;
    plain->hasher->idle = plain;
    plain->hasher->open_count -= 1;
}

static int make_hash(struct rp_hasher *hasher, struct pooled_sha256 **plain_out)
{
    static const struct rp_hash_calls CALLS = {begin_hash, update_hash, finish_hash_as_hex,
                                               close_hash};
    struct pooled_sha256 *plain = rp_allocate_zeroed(hasher->alloc, sizeof *plain);
    if (plain == NULL || rp_sha256_new(hasher->alloc, &plain->sha256) != 0) {
        rp_release(hasher->alloc, plain);
        return RP_ERR_NOMEM;
    }
    plain->hash.calls = &CALLS;
    plain->hasher = hasher;
    *plain_out = plain;
    return 0;
}

static int open_hash(void *state, struct rp_hash **hash_out)
{
    struct rp_hasher *hasher = state;
    struct pooled_sha256 *plain = hasher->idle;
    int error = 0;
    if (plain != NULL) {
        hasher->idle = plain->next_idle;
    } else {
        error = make_hash(hasher, &plain);
    }
    hasher->open_count += error == 0;
    *hash_out = error == 0 ? &plain->hash : NULL;
    return error;
}

int rp_hasher_new(const struct rp_alloc *alloc, struct rp_hasher **hasher_out)
{
    struct rp_hasher *hasher = rp_allocate_zeroed(alloc, sizeof *hasher);
    *hasher_out = hasher;
    if (hasher == NULL) {
        return RP_ERR_NOMEM;
    }
    hasher->alloc = alloc;
    return 0;
}

void rp_hasher_free(struct rp_hasher *hasher)
{
    if (hasher == NULL) {
        return;
    }
    RP_ASSERT(hasher->open_count == 0);
    while (hasher->idle != NULL) {
        struct pooled_sha256 *plain = hasher->idle;
        hasher->idle = plain->next_idle;
        rp_sha256_free(plain->sha256);
        rp_release(hasher->alloc, plain);
    }
    rp_release(hasher->alloc, hasher);
}

struct rp_hash_port rp_hasher_port(struct rp_hasher *hasher)
{
    return (struct rp_hash_port){hasher, open_hash};
}
