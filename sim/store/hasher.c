#include "sim/store/hasher.h"

#include "protocol/base/error.h"

struct sim_hash {
    struct rp_hash hash; /* first */
    struct sim_hasher *hasher;
    struct rp_hash *real; /* owned; has been fed everything unless is_one_body */
    bool is_one_body;     /* all that was fed is the first length_bytes of the body `key` */
    sim_body_key key;
    uint64_t length_bytes;
};

static void begin(struct rp_hash *hash)
{
    struct sim_hash *own = (struct sim_hash *)hash;
    own->is_one_body = true;
    own->key = 0;
    own->length_bytes = 0;
}

/* Adds the chunk to the account if it goes on with the body. */
static bool account(struct sim_hash *own, struct rp_chunk chunk)
{
    sim_body_key key;
    uint64_t offset_bytes;
    if (!sim_body_identify(chunk, &key, &offset_bytes) ||
        (own->length_bytes > 0 && key != own->key) ||
        !sim_body_same_place(key, offset_bytes, own->length_bytes)) {
        return false;
    }
    own->key = key;
    own->length_bytes += chunk.length_bytes;
    return true;
}

static void update(struct rp_hash *hash, struct rp_chunk chunk)
{
    struct sim_hash *own = (struct sim_hash *)hash;
    const struct sim_hasher *hasher = own->hasher;
    if (own->is_one_body && chunk.length_bytes > 0 && !account(own, chunk)) {
        own->is_one_body = false;
        rp_hash_begin(own->real);
        sim_body_feed(hasher->bodies, own->key, own->length_bytes, own->real);
    }
    if (!own->is_one_body) {
        rp_hash_update(own->real, chunk);
    }
    if (hasher->hashed != NULL) {
        hasher->hashed(hasher->context, chunk.length_bytes);
    }
}

static void finish(struct rp_hash *hash, char hex_out[RP_SHA256_HEX])
{
    const struct sim_hash *own = (const struct sim_hash *)hash;
    if (own->is_one_body) {
        sim_body_sha256(own->hasher->bodies, own->key, own->length_bytes, hex_out);
    } else {
        rp_hash_finish(own->real, hex_out);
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
