#include "sim/ports/store/hasher.h"

#include "protocol/base/error.h"
#include "sim/ports/store/joined.h"
#include "sim/ports/store/lazy.h"

struct sim_hash {
    struct rp_hash hash; /* must be the first member */
    struct sim_hasher *hasher;
    struct rp_hash *real; /* owned */
    bool is_real_fed;     /* `real` has been given every byte since `begin` */
    bool is_one_body;     /* the input so far is a prefix of the generated file body `key` */
    sim_body_key key;
    uint64_t length_bytes;
};

static void begin(struct rp_hash *hash)
{
    struct sim_hash *own = (struct sim_hash *)hash;
    own->is_one_body = true;
    own->key = 0;
    own->length_bytes = 0;
    own->is_real_fed = sim_bodies_check(own->hasher->bodies)->is_on;
    if (own->is_real_fed) {
        rp_hash_begin(own->real);
    }
}

static bool chunk_continues_file_body(const struct sim_hash *own, struct rp_chunk part,
                                      sim_body_key *key_out)
{
    const struct sim_hasher *hasher = own->hasher;
    uint64_t offset_bytes;
    if (!sim_body_identify(part, key_out, &offset_bytes) ||
        !sim_body_same_place(*key_out, offset_bytes, own->length_bytes)) {
        return false;
    }
    if (own->length_bytes == 0 || *key_out == own->key) {
        return true;
    }
    if (hasher->mixed != NULL && sim_bodies_share_prefix(hasher->bodies, own->key, *key_out)) {
        hasher->mixed(hasher->context);
    }
    return false;
}

/* Returns true, and adds the chunk's length, if the whole chunk continues the file body hashed so far. */
static bool try_extend_file_body_prefix(struct sim_hash *own, struct rp_chunk chunk)
{
    struct sim_hash after = *own;
    while (chunk.length_bytes > 0) {
        struct rp_chunk part = sim_joined_take(&chunk);
        sim_body_key key;
        if (!chunk_continues_file_body(&after, part, &key)) {
            return false;
        }
        after.key = key;
        after.length_bytes += part.length_bytes;
    }
    *own = after;
    return true;
}

/* A coarse piece may have gigabytes, so its bytes are generated in small steps. */
static void hash_real_bytes(const struct sim_hash *own, struct rp_chunk chunk)
{
    uint8_t scratch[16384];
    struct rp_block block = {.reference_count = 1, .bytes = scratch};
    for (size_t at = 0; at < chunk.length_bytes && !sim_bodies_are_abandoned(own->hasher->bodies);
         at += sizeof scratch) {
        size_t rest = chunk.length_bytes - at;
        block.length_bytes = rest < sizeof scratch ? rest : sizeof scratch;
        sim_chunk_copy(rp_chunk_slice(chunk, at, block.length_bytes), scratch);
        rp_hash_update(own->real, rp_chunk_of(&block));
    }
}

static void update(struct rp_hash *hash, struct rp_chunk chunk)
{
    struct sim_hash *own = (struct sim_hash *)hash;
    const struct sim_hasher *hasher = own->hasher;
    own->is_one_body = own->is_one_body && try_extend_file_body_prefix(own, chunk);
    if (!own->is_one_body && !own->is_real_fed) {
        own->is_real_fed = true;
        rp_hash_begin(own->real);
        sim_body_feed(hasher->bodies, own->key, own->length_bytes, own->real);
    }
    if (own->is_real_fed) {
        hash_real_bytes(own, chunk);
    }
    if (hasher->hashed != NULL) {
        hasher->hashed(hasher->context, chunk.length_bytes);
    }
}

static void cross_check_real_digest(const struct sim_hash *own, const char given[RP_SHA256_HEX])
{
    struct sim_hash_check *check = sim_bodies_check(own->hasher->bodies);
    char computed[RP_SHA256_HEX];
    rp_hash_finish(own->real, computed);
    check->compared_count += 1;
    if (memcmp(given, computed, RP_SHA256_HEX) == 0) {
        return;
    }
    check->differing_count += 1;
    if (check->differing_count == 1) {
        check->first.length_bytes = own->length_bytes;
        memcpy(check->first.given, given, RP_SHA256_HEX);
        memcpy(check->first.computed, computed, RP_SHA256_HEX);
    }
}

static void finish(struct rp_hash *hash, char hex_out[RP_SHA256_HEX])
{
    const struct sim_hash *own = (const struct sim_hash *)hash;
    if (!own->is_one_body) {
        rp_hash_finish(own->real, hex_out);
        return;
    }
    sim_body_sha256(own->hasher->bodies, own->key, own->length_bytes, hex_out);
    if (own->is_real_fed && !sim_bodies_are_abandoned(own->hasher->bodies)) {
        cross_check_real_digest(own, hex_out);
    }
}

static void close_hash(struct rp_hash *hash)
{
    struct sim_hash *own = (struct sim_hash *)hash;
    rp_hash_close(own->real);
    rp_release(sim_bodies_alloc(own->hasher->bodies), own);
}

static int open_hash(void *state, struct rp_hash **hash_out)
{
    static const struct rp_hash_calls CALLS = {begin, update, finish, close_hash};
    struct sim_hasher *hasher = state;
    const struct rp_alloc *alloc = sim_bodies_alloc(hasher->bodies);
    struct sim_hash *own = rp_allocate(alloc, sizeof *own);
    *hash_out = NULL;
    if (own == NULL || sim_bodies_open_hash(hasher->bodies, &own->real) != 0) {
        rp_release(alloc, own);
        return RP_ERR_NOMEM;
    }
    own->hash.calls = &CALLS;
    own->hasher = hasher;
    begin(&own->hash);
    *hash_out = &own->hash;
    return 0;
}

struct rp_hash_port sim_hasher_port(struct sim_hasher *hasher)
{
    return (struct rp_hash_port){hasher, open_hash};
}
