#include "protocol/wire/hasher.h"

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/base/poison.h"
#include "protocol/wire/auth.h"

struct pooled_sha256 {
    struct rp_hash hash; /* must be the first member */
    struct rp_hasher *hasher;
    struct rp_sha256 *sha256;    /* owned */
    uint64_t version;            /* changes with every call on the hash */
    struct rp_hash_ahead *ahead; /* owned, with a reference to its chunk; continues this version */
    struct pooled_sha256 *next_idle;
};

struct rp_hasher {
    const struct rp_alloc *alloc; /* borrowed */
    struct pooled_sha256 *idle;   /* owned: closed hashes, kept for reuse */
    size_t open_count;
};

struct rp_hash_ahead {
    const struct rp_alloc *alloc; /* borrowed */
    struct pooled_sha256 *origin; /* borrowed from the hasher, which also keeps closed hashes */
    uint64_t version;             /* of `origin`, when its state was copied */
    struct rp_sha256 *sha256;     /* owned: that state, updated with `chunk` */
    struct rp_chunk chunk;
};

/* ---- The port ---------------------------------------------------------------------------------- */

/* Invalidates all that was computed, or is being computed, from the current state. */
static void advance_version(struct pooled_sha256 *plain)
{
    plain->version += 1;
    if (plain->ahead != NULL) {
        rp_block_release(plain->ahead->chunk.block);
        rp_hash_ahead_free(plain->ahead);
        plain->ahead = NULL;
    }
}

static void begin_hash(struct rp_hash *hash)
{
    struct pooled_sha256 *plain = (struct pooled_sha256 *)hash;
    rp_sha256_begin(plain->sha256);
    advance_version(plain);
}

static bool is_same_chunk(struct rp_chunk first, struct rp_chunk second)
{
    return first.block == second.block && first.offset_bytes == second.offset_bytes &&
           first.length_bytes == second.length_bytes;
}

static void update_hash(struct rp_hash *hash, struct rp_chunk chunk)
{
    struct pooled_sha256 *plain = (struct pooled_sha256 *)hash;
    if (plain->ahead != NULL && is_same_chunk(plain->ahead->chunk, chunk)) {
        rp_sha256_copy(plain->sha256, plain->ahead->sha256);
    } else {
        rp_sha256_update(plain->sha256, rp_chunk_view(chunk));
    }
    advance_version(plain);
}

static void finish_hash_as_hex(struct rp_hash *hash, char hex_out[RP_SHA256_HEX])
{
    struct pooled_sha256 *plain = (struct pooled_sha256 *)hash;
    rp_sha256_hex(plain->sha256, hex_out);
    advance_version(plain);
}

static void close_hash(struct rp_hash *hash)
{
    struct pooled_sha256 *plain = (struct pooled_sha256 *)hash;
    advance_version(plain);
    plain->next_idle = plain->hasher->idle;
    plain->hasher->idle = plain;
    plain->hasher->open_count -= 1;
    /* Every call on a hash reads this member. The pool and rp_hash_ahead_submit still need the others. */
    RP_POISON(&plain->hash, sizeof plain->hash);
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
        RP_UNPOISON(&plain->hash, sizeof plain->hash);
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
        RP_UNPOISON(&plain->hash, sizeof plain->hash);
        rp_sha256_free(plain->sha256);
        rp_release(hasher->alloc, plain);
    }
    rp_release(hasher->alloc, hasher);
}

struct rp_hash_port rp_hasher_port(struct rp_hasher *hasher)
{
    return (struct rp_hash_port){hasher, open_hash};
}

/* ---- Hashing ahead ----------------------------------------------------------------------------- */

struct rp_hash_ahead *rp_hash_ahead_new(struct rp_hash *hash)
{
    RP_ASSERT(hash->calls->update == update_hash);
    struct pooled_sha256 *plain = (struct pooled_sha256 *)hash;
    const struct rp_alloc *alloc = plain->hasher->alloc;
    struct rp_hash_ahead *ahead = rp_allocate_zeroed(alloc, sizeof *ahead);
    if (ahead == NULL || rp_sha256_new(alloc, &ahead->sha256) != 0) {
        rp_release(alloc, ahead);
        return NULL;
    }
    ahead->alloc = alloc;
    ahead->origin = plain;
    ahead->version = plain->version;
    rp_sha256_copy(ahead->sha256, plain->sha256);
    return ahead;
}

void rp_hash_ahead_run(struct rp_hash_ahead *ahead, struct rp_chunk chunk)
{
    RP_ASSERT(ahead->chunk.block == NULL);
    ahead->chunk = chunk;
    rp_sha256_update(ahead->sha256, rp_chunk_view(chunk));
}

void rp_hash_ahead_submit(struct rp_hash_ahead *ahead)
{
    struct pooled_sha256 *plain = ahead->origin;
    if (ahead->chunk.block == NULL || ahead->version != plain->version) {
        rp_hash_ahead_free(ahead);
        return;
    }
    /* The reference keeps the block's address from being reused for other bytes. */
    (void)rp_block_retain(ahead->chunk.block);
    advance_version(plain);
    plain->ahead = ahead;
}

void rp_hash_ahead_free(struct rp_hash_ahead *ahead)
{
    if (ahead != NULL) {
        rp_sha256_free(ahead->sha256);
        rp_release(ahead->alloc, ahead);
    }
}
