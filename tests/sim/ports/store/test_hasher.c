/* The simulator's hash port gives the SHA-256 of what it is fed, and computes as little as it can. */
#include <openssl/sha.h>
#include <stdio.h>

#include "protocol/base/buffer.h"
#include "sim/engine/rng.h"
#include "sim/ports/store/hasher.h"
#include "sim/ports/store/joined.h"
#include "sim/ports/store/lazy.h"
#include "tests/lib/hash_contract.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

#define LITERAL_BYTES 40000U
#define STEP_BYTES    3000U
#define STEP_MAX      6U

/* ---- Fixture ------------------------------------------------------------------------------------ */

enum { GENERATED, OTHER, SPARSE, LITERAL, KEY_COUNT };

static struct test_alloc memory;
static struct sim_bodies *bodies;
static struct sim_hasher hasher;
static struct rp_hash *hash;
static sim_body_key keys[KEY_COUNT];
static struct rp_buffer fed; /* all bytes fed to the hash, generated without chunks */
static struct sim_rng rng;

static void set_up(void)
{
    static uint8_t literal[LITERAL_BYTES];
    test_alloc_init(&memory);
    bodies = sim_bodies_new(&memory.alloc);
    hasher = (struct sim_hasher){.bodies = bodies};
    const struct rp_hash_port port = sim_hasher_port(&hasher);
    hash = open_hash_or_fail(&port);
    for (uint64_t row = 0; row < LITERAL; row += 1) {
        keys[row] = sim_body_key_make(1, rp_view_text("test"), row, row == SPARSE);
    }
    sim_rng_init(&rng, 1, "test", rp_view_text("literal"), 0);
    sim_rng_fill(&rng, literal, sizeof literal);
    keys[LITERAL] = sim_bodies_literal(bodies, rp_view_make(literal, sizeof literal));
    rp_buffer_init(&fed, &memory.alloc, SIZE_MAX / 2);
}

static void tear_down(void)
{
    rp_buffer_clear(&fed);
    rp_hash_close(hash);
    sim_bodies_free(bodies);
    ck_assert_uint_eq(memory.live_count, 0);
}

/* ---- Helpers ------------------------------------------------------------------------------------ */

static void restart_hash(void)
{
    rp_buffer_clear(&fed);
    rp_hash_begin(hash);
}

static void expect_hash_of_fed_bytes(void)
{
    uint8_t digest[SHA256_DIGEST_LENGTH];
    char hex[RP_SHA256_HEX + 1];
    SHA256(fed.bytes, fed.length_bytes, digest);
    for (size_t at = 0; at < sizeof digest; at += 1) {
        (void)snprintf(hex + 2 * at, 3, "%02x", digest[at]);
    }
    assert_final_digest(hash, hex);
}

/* Returns a chunk of a file body, possibly shorter than requested, and appends its bytes to `fed`.
 * The caller must release the chunk. */
static struct rp_chunk take_body_chunk(sim_body_key key, uint64_t offset_bytes, size_t length_bytes)
{
    struct rp_chunk chunk;
    uint8_t *bytes = NULL;
    RP_ASSERT(sim_body_chunk(bodies, key, offset_bytes, length_bytes, &chunk) == 0);
    if (chunk.length_bytes > 0) {
        RP_ASSERT(rp_buffer_extend(&fed, chunk.length_bytes, &bytes) == 0);
        sim_body_fill(bodies, key, offset_bytes, bytes, chunk.length_bytes);
    }
    return chunk;
}

static void hash_and_release_chunk(struct rp_chunk chunk)
{
    rp_hash_update(hash, chunk);
    rp_block_release(chunk.block);
}

/* Concatenates two chunks. The result takes over the references to both. */
static struct rp_chunk join_chunks(struct rp_chunk first, struct rp_chunk second)
{
    struct rp_block *block;
    RP_ASSERT(sim_joined_new(&memory.alloc, &block) == 0);
    RP_ASSERT(sim_joined_add(block, first) == 0 && sim_joined_add(block, second) == 0);
    rp_block_release(first.block);
    rp_block_release(second.block);
    return rp_chunk_of(block);
}

/* Replaces `chunk`, the last one from take_body_chunk, with a newly allocated copy in which the
 * bits of `mask` are flipped. */
static struct rp_chunk copy_chunk_flipping_bits(struct rp_chunk chunk, uint8_t mask)
{
    struct rp_block *block;
    uint8_t *bytes;
    RP_ASSERT(rp_block_new(&memory.alloc, chunk.length_bytes, &block, &bytes) == 0);
    sim_chunk_copy(chunk, bytes);
    if (chunk.length_bytes > 0) {
        bytes[chunk.length_bytes - 1] ^= mask;
        fed.bytes[fed.length_bytes - 1] ^= mask;
    }
    rp_block_release(chunk.block);
    return rp_chunk_of(block);
}

static uint64_t draw_below(uint64_t bound)
{
    return sim_rng_below(&rng, bound);
}

/* Draws a chunk, usually the next bytes of the body, which begin at `offset_bytes`. */
static struct rp_chunk draw_chunk(sim_body_key key, uint64_t *offset_bytes)
{
    enum { GAP, REPETITION, ANOTHER_BODY, DAMAGE, COPY, EMPTY, KIND_COUNT };
    uint64_t kind = draw_below(4 * (uint64_t)KIND_COUNT);
    if (kind == GAP) {
        *offset_bytes += 1 + draw_below(2);
    } else if (kind == REPETITION) {
        *offset_bytes = draw_below(*offset_bytes + 1);
    }
    struct rp_chunk chunk =
        take_body_chunk(kind == ANOTHER_BODY ? keys[draw_below(KEY_COUNT)] : key, *offset_bytes,
                        kind == EMPTY ? 0 : draw_below(STEP_BYTES));
    *offset_bytes += chunk.length_bytes;
    return kind == DAMAGE || kind == COPY ? copy_chunk_flipping_bits(chunk, kind == DAMAGE) : chunk;
}

static void hash_random_chunks(void)
{
    sim_body_key key = keys[draw_below(KEY_COUNT)];
    uint64_t offset_bytes = draw_below(10) == 0 ? draw_below(STEP_BYTES) : 0;
    for (uint64_t step_count = draw_below(STEP_MAX); step_count > 0; step_count -= 1) {
        struct rp_chunk chunk = draw_chunk(key, &offset_bytes);
        for (int joins = 0; joins < 2 && draw_below(4) == 0 && offset_bytes < LITERAL_BYTES / 2;
             joins += 1) {
            chunk = join_chunks(chunk, draw_chunk(key, &offset_bytes));
        }
        size_t split = draw_below(chunk.length_bytes + 1);
        rp_hash_update(hash, rp_chunk_slice(chunk, 0, split));
        hash_and_release_chunk(rp_chunk_slice(chunk, split, chunk.length_bytes - split));
    }
}

/* ---- Tests -------------------------------------------------------------------------------------- */

/* Odd rows enable --check-hashes, which must find no mismatch. */
TEST(any_mixture_has_the_hash_of_its_bytes, .end = 4)
{
    struct sim_hash_check *check = sim_bodies_check(bodies);
    check->is_on = _i % 2 == 1;
    sim_rng_init(&rng, (uint64_t)_i, "test", rp_view_text("mixture"), 0);
    for (int file = 0; file < 1000; file += 1) {
        restart_hash();
        hash_random_chunks();
        if (draw_below(10) != 0) { /* otherwise the hash is abandoned */
            expect_hash_of_fed_bytes();
        }
    }
    ck_assert_uint_eq(check->differing_count, 0);
    ck_assert(!check->is_on || (check->compared_count > 300 && check->compared_count < 700));
}

/* Hashes three copies of a file body, each split into chunks differently; one has chunks that cross
 * piece boundaries. Then hashes a prefix of the body, which must give a different digest. */
TEST(copies_of_a_body_are_hashed_once_and_need_no_bytes, .first = GENERATED, .end = LITERAL)
{
    const uint64_t length_bytes = 2 * SIM_BODY_PIECE_BYTES + 100;
    for (size_t round = 0; round < 3; round += 1) {
        restart_hash();
        while (fed.length_bytes < length_bytes) {
            size_t rest = length_bytes - fed.length_bytes;
            size_t wanted = rest < 50000 * (round + 1) ? rest : 50000 * (round + 1);
            struct rp_chunk chunk = take_body_chunk(keys[_i], fed.length_bytes, wanted);
            size_t missing = wanted - chunk.length_bytes;
            hash_and_release_chunk(
                round == 2
                    ? join_chunks(chunk, take_body_chunk(keys[_i], fed.length_bytes, missing))
                    : chunk);
        }
        expect_hash_of_fed_bytes();
    }
    ck_assert_uint_eq(sim_bodies_hashed_bytes(bodies), length_bytes);
    restart_hash();
    hash_and_release_chunk(take_body_chunk(keys[_i], 0, 100));
    expect_hash_of_fed_bytes();
    ck_assert_uint_eq(sim_bodies_hashed_bytes(bodies), length_bytes + 100);
    ck_assert_uint_eq(sim_bodies_made_bytes(bodies), 0);
}

/* Hashes a body's first piece twice in a row. Those bytes equal the start of a sparse body, but not
 * of a generated body. */
TEST(a_repeated_piece_has_the_hash_of_its_bytes, .first = GENERATED, .end = LITERAL)
{
    restart_hash();
    hash_and_release_chunk(take_body_chunk(keys[_i], 0, SIM_BODY_PIECE_BYTES));
    hash_and_release_chunk(take_body_chunk(keys[_i], 0, SIM_BODY_PIECE_BYTES));
    expect_hash_of_fed_bytes();
}

static void count_mixed(void *context)
{
    *(int *)context += 1;
}

/* The hash begins with another file. `_i` is that file's prefix, and only prefix 0 gives equal bytes. */
TEST(files_with_one_prefix_are_reported_when_mixed, .end = 2)
{
    const uint64_t length_bytes = (UINT64_C(1) << 20) + 1;
    const sim_body_key wanted = sim_body_key_share(bodies, keys[GENERATED], length_bytes, 0);
    const sim_body_key other = sim_body_key_share(bodies, keys[OTHER], length_bytes, (size_t)_i);
    int mixed_count = 0;
    hasher.context = &mixed_count;
    hasher.mixed = count_mixed;
    restart_hash();
    hash_and_release_chunk(take_body_chunk(other, 0, 100));
    hash_and_release_chunk(take_body_chunk(wanted, 100, 100));
    expect_hash_of_fed_bytes();
    ck_assert_int_eq(mixed_count, _i == 0 ? 1 : 0);
}

/* If the allocation for caching a digest fails, the digest is still right, and is recomputed next
 * time. */
TEST(a_digest_needs_no_memory)
{
    for (size_t round = 1; round <= 2; round += 1) {
        restart_hash();
        hash_and_release_chunk(take_body_chunk(keys[GENERATED], 0, 100));
        memory.fail_at = memory.call_count + round;
        expect_hash_of_fed_bytes();
        ck_assert_uint_eq(sim_bodies_hashed_bytes(bodies), 100 * round);
    }
}

TEST_DEFAULTS(.setup = set_up, .teardown = tear_down)
