#include "sim/ports/store/body.h"

#include <signal.h>
#include <stdlib.h>
#include <xxhash.h>

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/base/table.h"
#include "protocol/wire/hasher.h"
#include "sim/base/arena.h"
#include "sim/ports/store/lazy.h"
#include "sim/ports/store/prefix.h"

#define KEY_LITERAL   (UINT64_C(1) << 63)
#define KEY_SPARSE    (UINT64_C(1) << 62)
#define KEY_SHARING   (KEY_LITERAL | KEY_SPARSE)
#define KEY_KIND_MASK (KEY_LITERAL | KEY_SPARSE)
#define SUFFIX_BYTES  32 /* at the end of a sharing body, which make its digest unique */
#define SCRATCH_BYTES ((size_t)16384) /* stays in the processor's first cache */

/* A range of a generated body. */
struct piece {
    struct sim_lazy lazy; /* first */
    struct sim_bodies *bodies;
    sim_body_key key;
    uint64_t offset_bytes; /* within the body */
    enum sim_piece_kind kind;
};

struct literal {
    struct rp_block block; /* first */
    const struct rp_alloc *alloc;
    sim_body_key key;
    uint8_t bytes[];
};

/* A body that begins with a shared prefix, and continues as the generated body `suffix_key`. */
struct sharing_body {
    sim_body_key suffix_key;
    uint64_t shared_bytes;
    size_t prefix_number;
};

struct path_use {
    struct rp_view path;
    size_t count;
};

struct digest {
    uint64_t of[2]; /* key and length */
    char hex[RP_SHA256_HEX];
};

struct sim_bodies {
    const struct rp_alloc *alloc;
    struct rp_arena records;              /* holds digests and uses of paths */
    SIM_ARRAY(struct literal *) literals; /* owned */
    SIM_ARRAY(struct sharing_body) sharing;
    SIM_ARRAY(struct sim_prefix *) prefixes; /* owned; by number */
    struct rp_table path_uses;               /* by path -> struct path_use */
    size_t piece_count;
    uint64_t made_bytes, hashed_bytes;
    struct rp_hasher *hasher; /* owned */
    struct rp_hash *hash;     /* owned: for sim_body_sha256 */
    struct sim_hash_check check;
    volatile sig_atomic_t is_abandoned;
    struct rp_table digests; /* by `of` -> struct digest */
};

/* ---- The function ------------------------------------------------------------------------------ */

static uint64_t word_at(uint64_t key, uint64_t index)
{
    uint64_t value = (key ^ UINT64_C(0x2545f4914f6cdd1d)) + index * UINT64_C(0x9e3779b97f4a7c15);
    value ^= value >> 32;
    value *= UINT64_C(0xd6e8feb86659fd93);
    return value ^ (value >> 29);
}

static void put_word(uint8_t *bytes, uint64_t word)
{
#if __BYTE_ORDER__ == __ORDER_BIG_ENDIAN__
    word = __builtin_bswap64(word);
#endif
    memcpy(bytes, &word, sizeof word);
}

static void fill_part(uint64_t key, uint64_t offset_bytes, uint8_t *bytes, size_t length_bytes)
{
    for (size_t at = 0; at < length_bytes; at += 1) {
        uint64_t place = offset_bytes + at;
        bytes[at] = (uint8_t)(word_at(key, place / 8) >> (8 * (place % 8)));
    }
}

static void fill_generated(uint64_t key, uint64_t offset_bytes, uint8_t *bytes, size_t length_bytes)
{
    size_t head = (size_t)((8 - offset_bytes % 8) % 8);
    head = head < length_bytes ? head : length_bytes;
    fill_part(key, offset_bytes, bytes, head);
    uint64_t index = (offset_bytes + head) / 8;
    size_t at = head;
    for (; length_bytes - at >= 8; at += 8) {
        put_word(bytes + at, word_at(key, index));
        index += 1;
    }
    fill_part(key, offset_bytes + at, bytes + at, length_bytes - at);
}

static struct literal *literal_of(const struct sim_bodies *bodies, sim_body_key key)
{
    uint64_t index = key & ~KEY_LITERAL;
    RP_ASSERT(index < bodies->literals.count);
    return bodies->literals.items[index];
}

static void fill_literal(const struct literal *literal, uint64_t offset_bytes, uint8_t *bytes,
                         size_t length_bytes)
{
    uint64_t there = literal->block.length_bytes;
    size_t copied = 0;
    if (offset_bytes < there) {
        copied =
            there - offset_bytes < length_bytes ? (size_t)(there - offset_bytes) : length_bytes;
        memcpy(bytes, literal->bytes + offset_bytes, copied);
    }
    memset(bytes + copied, 0, length_bytes - copied);
}

/* Returns NULL for any other kind of body. */
static const struct sharing_body *sharing_of(const struct sim_bodies *bodies, sim_body_key key)
{
    if ((key & KEY_KIND_MASK) != KEY_SHARING) {
        return NULL;
    }
    RP_ASSERT((key & ~KEY_KIND_MASK) < bodies->sharing.count);
    return &bodies->sharing.items[key & ~KEY_KIND_MASK];
}

static void fill_sharing(const struct sharing_body *body, uint64_t offset_bytes, uint8_t *bytes,
                         size_t length_bytes)
{
    const uint64_t rest = offset_bytes < body->shared_bytes ? body->shared_bytes - offset_bytes : 0;
    const size_t part = rest < length_bytes ? (size_t)rest : length_bytes;
    fill_generated(sim_prefix_key(body->prefix_number), offset_bytes, bytes, part);
    fill_generated(body->suffix_key, offset_bytes + part, bytes + part, length_bytes - part);
}

static void fill_sparse(uint64_t key, uint64_t offset_bytes, uint8_t *bytes, size_t length_bytes)
{
    while (length_bytes > 0) {
        uint64_t start = offset_bytes % SIM_BODY_PIECE_BYTES;
        size_t part = (size_t)(SIM_BODY_PIECE_BYTES - start);
        part = part < length_bytes ? part : length_bytes;
        fill_generated(key, start, bytes, part);
        bytes += part;
        offset_bytes += part;
        length_bytes -= part;
    }
}

void sim_body_fill(const struct sim_bodies *bodies, sim_body_key key, uint64_t offset_bytes,
                   uint8_t *bytes, size_t length_bytes)
{
    if (length_bytes == 0) {
        return;
    }
    switch (key & KEY_KIND_MASK) {
    case KEY_SHARING:
        fill_sharing(sharing_of(bodies, key), offset_bytes, bytes, length_bytes);
        break;
    case KEY_LITERAL:
        fill_literal(literal_of(bodies, key), offset_bytes, bytes, length_bytes);
        break;
    case KEY_SPARSE: fill_sparse(key, offset_bytes, bytes, length_bytes); break;
    default: fill_generated(key, offset_bytes, bytes, length_bytes); break;
    }
}

sim_body_key sim_body_key_make(uint64_t seed, struct rp_view name, uint64_t number, bool is_sparse)
{
    uint64_t hash = XXH3_64bits_withSeed(name.length_bytes == 0 ? "" : (const void *)name.bytes,
                                         name.length_bytes, seed);
    hash = word_at(hash, number) & ~KEY_KIND_MASK;
    return is_sparse ? hash | KEY_SPARSE : hash;
}

/* ---- Shared prefixes --------------------------------------------------------------------------- */

sim_body_key sim_body_key_share(struct sim_bodies *bodies, sim_body_key key, uint64_t length_bytes,
                                size_t prefix_number)
{
    RP_ASSERT((key & KEY_KIND_MASK) == 0);
    if (length_bytes <= SIM_PREFIX_STEP_BYTES) {
        return key;
    }
    while (bodies->prefixes.count <= prefix_number) {
        struct sim_prefix *prefix = sim_prefix_new(bodies, bodies->prefixes.count);
        *SIM_APPEND(bodies->prefixes) = prefix;
    }
    *SIM_APPEND(bodies->sharing) =
        (struct sharing_body){key, length_bytes - SUFFIX_BYTES, prefix_number};
    return KEY_SHARING | (bodies->sharing.count - 1);
}

size_t sim_bodies_count_path_use(struct sim_bodies *bodies, struct rp_view path)
{
    struct path_use *use =
        sim_arena_record(&bodies->records, &bodies->path_uses, path, sizeof *use);
    return use->count++;
}

bool sim_bodies_share_prefix(const struct sim_bodies *bodies, sim_body_key left, sim_body_key right)
{
    const struct sharing_body *first = sharing_of(bodies, left),
                              *second = sharing_of(bodies, right);
    return left != right && first != NULL && second != NULL &&
           first->prefix_number == second->prefix_number;
}

/* ---- Chunks ------------------------------------------------------------------------------------ */

static void piece_destroy(struct rp_block_kind const *kind, void *block)
{
    (void)kind;
    struct piece *piece = block;
    piece->bodies->piece_count -= 1;
    sim_lazy_free(&piece->lazy);
}

static void piece_fill(const struct sim_lazy *lazy, size_t offset_bytes, uint8_t *bytes,
                       size_t length_bytes)
{
    const struct piece *piece = (const struct piece *)lazy;
    sim_body_fill(piece->bodies, piece->key, piece->offset_bytes + offset_bytes, bytes,
                  length_bytes);
    piece->bodies->made_bytes += length_bytes;
}

static void literal_destroy(struct rp_block_kind const *kind, void *block)
{
    (void)kind;
    struct literal *literal = block;
    rp_release(literal->alloc, literal);
}

static const struct rp_block_kind SIM_BODY_BLOCK = {"body", piece_destroy, sim_lazy_make};
static const struct rp_block_kind SIM_LITERAL_BLOCK = {"literal", literal_destroy, NULL};

int sim_body_piece(struct sim_bodies *bodies, sim_body_key key, uint64_t offset_bytes,
                   size_t length_bytes, enum sim_piece_kind kind, struct rp_chunk *chunk_out)
{
    if ((key & KEY_KIND_MASK) == KEY_LITERAL) {
        RP_ASSERT(kind == SIM_PIECE_FINE);
        struct rp_block *block = rp_block_retain(&literal_of(bodies, key)->block);
        size_t rest = block->length_bytes - (size_t)offset_bytes;
        *chunk_out = rp_chunk_slice(rp_chunk_of(block), (size_t)offset_bytes,
                                    length_bytes < rest ? length_bytes : rest);
        return 0;
    }
    struct piece *piece = rp_allocate(bodies->alloc, sizeof *piece);
    if (piece == NULL) {
        return RP_ERR_NOMEM;
    }
    size_t start = (size_t)(offset_bytes % SIM_BODY_PIECE_BYTES);
    size_t rest = kind == SIM_PIECE_FINE ? (size_t)SIM_BODY_PIECE_BYTES - start : length_bytes;
    *piece = (struct piece){
        .lazy = {.block = {&SIM_BODY_BLOCK, 1, NULL, length_bytes < rest ? length_bytes : rest},
                 .alloc = bodies->alloc,
                 .fill = piece_fill},
        .bodies = bodies,
        .key = key,
        .offset_bytes = (key & KEY_KIND_MASK) == KEY_SPARSE ? start : offset_bytes,
        .kind = kind,
    };
    bodies->piece_count += 1;
    *chunk_out = rp_chunk_of(&piece->lazy.block);
    return 0;
}

int sim_body_chunk(struct sim_bodies *bodies, sim_body_key key, uint64_t offset_bytes,
                   size_t length_bytes, struct rp_chunk *chunk_out)
{
    return sim_body_piece(bodies, key, offset_bytes, length_bytes, SIM_PIECE_FINE, chunk_out);
}

enum sim_piece_kind sim_piece_kind_of(struct rp_chunk chunk)
{
    bool is_piece = chunk.block != NULL && chunk.block->kind == &SIM_BODY_BLOCK;
    return is_piece ? ((const struct piece *)chunk.block)->kind : SIM_PIECE_FINE;
}

bool sim_body_is_literal(sim_body_key key)
{
    return (key & KEY_KIND_MASK) == KEY_LITERAL;
}

bool sim_body_identify(struct rp_chunk chunk, sim_body_key *key_out, uint64_t *offset_out)
{
    if (chunk.block == NULL) {
        return false;
    }
    if (chunk.block->kind == &SIM_BODY_BLOCK) {
        const struct piece *piece = (const struct piece *)chunk.block;
        *key_out = piece->key;
        *offset_out = piece->offset_bytes + chunk.offset_bytes;
        return true;
    }
    if (chunk.block->kind == &SIM_LITERAL_BLOCK) {
        *key_out = ((const struct literal *)chunk.block)->key;
        *offset_out = chunk.offset_bytes;
        return true;
    }
    return false;
}

bool sim_body_same_place(sim_body_key key, uint64_t left_bytes, uint64_t right_bytes)
{
    if ((key & KEY_KIND_MASK) == KEY_SPARSE) {
        return left_bytes % SIM_BODY_PIECE_BYTES == right_bytes % SIM_BODY_PIECE_BYTES;
    }
    return left_bytes == right_bytes;
}

/* ---- Life -------------------------------------------------------------------------------------- */

struct sim_bodies *sim_bodies_new(const struct rp_alloc *alloc)
{
    struct sim_bodies *bodies = sim_allocate(alloc, sizeof *bodies);
    bodies->alloc = alloc;
    rp_arena_init(&bodies->records, alloc);
    rp_table_init(&bodies->digests, alloc);
    rp_table_init(&bodies->path_uses, alloc);
    sim_must_succeed(rp_hasher_new(alloc, &bodies->hasher));
    sim_must_succeed(sim_bodies_open_hash(bodies, &bodies->hash));
    return bodies;
}

void sim_bodies_free(struct sim_bodies *bodies)
{
    if (bodies == NULL) {
        return;
    }
    RP_ASSERT(bodies->piece_count == 0);
    rp_table_clear(&bodies->digests);
    rp_table_clear(&bodies->path_uses);
    rp_arena_clear(&bodies->records);
    for (size_t index = 0; index < bodies->prefixes.count; index += 1) {
        sim_prefix_free(bodies->prefixes.items[index]);
    }
    free((void *)bodies->prefixes.items);
    free(bodies->sharing.items);
    for (size_t index = 0; index < bodies->literals.count; index += 1) {
        rp_block_release(&bodies->literals.items[index]->block);
    }
    free((void *)bodies->literals.items);
    rp_hash_close(bodies->hash);
    rp_hasher_free(bodies->hasher);
    rp_release(bodies->alloc, bodies);
}

sim_body_key sim_bodies_literal(struct sim_bodies *bodies, struct rp_view bytes)
{
    struct literal *literal =
        sim_must(rp_allocate(bodies->alloc, sizeof *literal + bytes.length_bytes));
    literal->block = (struct rp_block){&SIM_LITERAL_BLOCK, 1, literal->bytes, bytes.length_bytes};
    literal->alloc = bodies->alloc;
    literal->key = KEY_LITERAL | bodies->literals.count;
    rp_view_copy(literal->bytes, bytes);
    *SIM_APPEND(bodies->literals) = literal;
    return literal->key;
}

void sim_bodies_abandon(struct sim_bodies *bodies)
{
    bodies->is_abandoned = 1;
}

bool sim_bodies_are_abandoned(const struct sim_bodies *bodies)
{
    return bodies->is_abandoned != 0;
}

const struct rp_alloc *sim_bodies_alloc(const struct sim_bodies *bodies)
{
    return bodies->alloc;
}

uint64_t sim_bodies_made_bytes(const struct sim_bodies *bodies)
{
    return bodies->made_bytes;
}

uint64_t sim_bodies_hashed_bytes(const struct sim_bodies *bodies)
{
    return bodies->hashed_bytes;
}

struct sim_hash_check *sim_bodies_check(struct sim_bodies *bodies)
{
    return &bodies->check;
}

/* ---- Digests ----------------------------------------------------------------------------------- */

int sim_bodies_open_hash(struct sim_bodies *bodies, struct rp_hash **hash_out)
{
    const struct rp_hash_port port = rp_hasher_port(bodies->hasher);
    return port.open(port.state, hash_out);
}

void sim_body_feed(struct sim_bodies *bodies, sim_body_key key, uint64_t length_bytes,
                   struct rp_hash *hash)
{
    uint8_t scratch[SCRATCH_BYTES];
    struct rp_block block = {.reference_count = 1, .bytes = scratch};
    for (uint64_t at = 0; at < length_bytes && !bodies->is_abandoned; at += sizeof scratch) {
        uint64_t rest = length_bytes - at;
        block.length_bytes = rest < sizeof scratch ? (size_t)rest : sizeof scratch;
        sim_body_fill(bodies, key, at, scratch, block.length_bytes);
        rp_hash_update(hash, rp_chunk_of(&block));
    }
    bodies->hashed_bytes += length_bytes;
}

/* Without memory the digest is computed again when it is next asked for. */
static void remember(struct sim_bodies *bodies, const struct digest *digest)
{
    struct digest *kept = rp_arena_allocate(&bodies->records, sizeof *kept);
    if (kept != NULL) {
        *kept = *digest;
        rp_ignore(
            rp_table_put(&bodies->digests, rp_view_make(kept->of, sizeof kept->of), kept, NULL));
    }
}

static void compute_digest(struct sim_bodies *bodies, sim_body_key key, uint64_t length_bytes,
                           char hex_out[RP_SHA256_HEX])
{
    const struct sharing_body *body = sharing_of(bodies, key);
    if (body != NULL) {
        bodies->hashed_bytes += sim_prefix_sha256(bodies->prefixes.items[body->prefix_number], key,
                                                  body->shared_bytes, length_bytes, hex_out);
        return;
    }
    rp_hash_begin(bodies->hash);
    sim_body_feed(bodies, key, length_bytes, bodies->hash);
    rp_hash_finish(bodies->hash, hex_out);
}

void sim_body_sha256(struct sim_bodies *bodies, sim_body_key key, uint64_t length_bytes,
                     char hex_out[64])
{
    struct digest fresh = {.of = {key, length_bytes}};
    const struct digest *digest =
        rp_table_get(&bodies->digests, rp_view_make(fresh.of, sizeof fresh.of));
    if (digest == NULL) {
        compute_digest(bodies, key, length_bytes, fresh.hex);
        remember(bodies, &fresh);
        digest = &fresh;
    }
    memcpy(hex_out, digest->hex, RP_SHA256_HEX);
}
