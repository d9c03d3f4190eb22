/* Large files share a prefix: their digests are true and cheap, and the checkers still tell the files apart. */
#define OPENSSL_SUPPRESS_DEPRECATED

#include <openssl/sha.h>
#include <stdio.h>

#include "protocol/base/digits.h"
#include "sim/cluster/world_state.h"
#include "sim/script/script.h"
#include "sim/ports/store/prefix.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

#define MIB (UINT64_C(1) << 20)

/* ---- Fixture ------------------------------------------------------------------------------------ */

static struct test_alloc memory;
static struct sim_bodies *bodies;

static void set_up(void)
{
    test_alloc_init(&memory);
    bodies = sim_bodies_new(&memory.alloc);
}

static void tear_down(void)
{
    sim_bodies_free(bodies);
    ck_assert_uint_eq(memory.live_count, 0);
}

TEST_DEFAULTS(.setup = set_up, .teardown = tear_down)

/* ---- Helpers ------------------------------------------------------------------------------------ */

static sim_body_key new_file(uint64_t number, uint64_t length_bytes, size_t prefix_number)
{
    const sim_body_key key = sim_body_key_make(1, rp_view_text("test"), number, false);
    return sim_body_key_share(bodies, key, length_bytes, prefix_number);
}

static void hash_bytes(SHA256_CTX *hash, sim_body_key key, uint64_t from_bytes,
                       uint64_t until_bytes)
{
    uint8_t bytes[10007];
    for (uint64_t at = from_bytes; at < until_bytes; at += sizeof bytes) {
        const size_t part =
            until_bytes - at < sizeof bytes ? (size_t)(until_bytes - at) : sizeof bytes;
        sim_body_fill(bodies, key, at, bytes, part);
        SHA256_Update(hash, bytes, part);
    }
}

static void expect_true_digest(sim_body_key key, uint64_t length_bytes)
{
    SHA256_CTX hash;
    uint8_t digest[RP_SHA256_SIZE];
    char expected[RP_SHA256_HEX], given[RP_SHA256_HEX];
    SHA256_Init(&hash);
    hash_bytes(&hash, key, 0, length_bytes);
    SHA256_Final(digest, &hash);
    rp_hex_write(digest, expected);
    sim_body_sha256(bodies, key, length_bytes, given);
    ck_assert_mem_eq(given, expected, RP_SHA256_HEX);
}

/* The `states` argument adds the slow test of all built-in states. */
static bool has_states_argument;

int test_prepare(int argument_count, char **arguments)
{
    has_states_argument = argument_count == 2 && strcmp(arguments[1], "states") == 0;
    return TEST_RUN;
}

/* ---- Digests ------------------------------------------------------------------------------------ */

/* The lengths lie around a step and around the suffix, in no order. `_i` is the number of the prefix. */
TEST(digests_are_those_of_the_bytes, .end = 2)
{
    static const uint64_t lengths[] = {2 * MIB,     MIB + 1, MIB + 31, MIB + 32, MIB + 33,
                                       3 * MIB - 1, 4097,    4128,     4129};
    for (int row = 0; row < ROWS(lengths); row += 1) {
        const sim_body_key key = new_file((uint64_t)row, lengths[row], (size_t)_i);
        expect_true_digest(key, lengths[row]);
        expect_true_digest(key, lengths[row] - 7);
        expect_true_digest(key, lengths[row] + 5000);
        expect_true_digest(key, (uint64_t)row * 3000);
    }
}

/* Prefix 0 takes the states of its segments from the program, and prefix 1 computes them. */
TEST(digests_are_true_beyond_a_segment, .end = 2)
{
    expect_true_digest(new_file(1, 2 * MIB, (size_t)_i), 2 * MIB);
    expect_true_digest(new_file(2, 65 * MIB, (size_t)_i), 65 * MIB);
}

/* The length in bits exceeds 32 bits. The reference hash starts from the built-in state too, but counts for itself. */
TEST(digests_are_true_beyond_4_gib)
{
    const uint64_t start_bytes = sim_prefix_segment_start_bytes(320),
                   length_bytes = start_bytes + 9000;
    ck_assert_uint_gt(start_bytes, UINT64_C(1) << 32);
    const sim_body_key key = new_file(1, length_bytes, 0);
    uint8_t digest[RP_SHA256_SIZE];
    char expected[RP_SHA256_HEX], given[RP_SHA256_HEX];
    SHA256_CTX hash = {.Nl = (uint32_t)(start_bytes * 8 % (UINT64_C(1) << 32)),
                       .Nh = (uint32_t)(start_bytes * 8 / (UINT64_C(1) << 32)),
                       .md_len = RP_SHA256_SIZE};
    memcpy(hash.h, sim_prefix_built_in_states[320].words, sizeof hash.h);
    hash_bytes(&hash, key, start_bytes, length_bytes);
    SHA256_Final(digest, &hash);
    rp_hex_write(digest, expected);
    sim_body_sha256(bodies, key, length_bytes, given);
    ck_assert_mem_eq(given, expected, RP_SHA256_HEX);
}

TEST(built_in_states_are_those_of_the_bytes, .is_left_out = !has_states_argument)
{
    SHA256_CTX hash;
    size_t wrong_count = 0;
    SHA256_Init(&hash);
    for (size_t row = 0; row < SIM_PREFIX_BUILT_IN_COUNT; row += 1) {
        wrong_count += memcmp(hash.h, sim_prefix_built_in_states[row].words, sizeof hash.h) != 0;
        for (size_t word = 0; word < 8; word += 1) {
            (void)printf("%s0x%08x%s", word == 0 ? "    {{" : "", hash.h[word],
                         word == 7 ? "}},\n" : ", ");
        }
        hash_bytes(&hash, sim_prefix_key(0), sim_prefix_segment_start_bytes(row),
                   sim_prefix_segment_start_bytes(row + 1));
    }
    (void)fflush(stdout);
    ck_assert_uint_eq(wrong_count, 0);
}

TEST(the_first_file_of_a_round_size_is_cheap, .first = 2, .end = 65)
{
    char hex[RP_SHA256_HEX];
    const uint64_t length_bytes = (uint64_t)_i * MIB;
    sim_body_sha256(bodies, new_file(1, length_bytes, 0), length_bytes, hex);
    ck_assert_uint_le(sim_bodies_hashed_bytes(bodies), SIM_PREFIX_STEP_BYTES);
}

TEST(files_of_1_gib_are_cheap_and_have_different_digests)
{
    char previous[RP_SHA256_HEX] = {0}, hex[RP_SHA256_HEX];
    for (uint64_t row = 0; row < 100; row += 1) {
        sim_body_sha256(bodies, new_file(row, 1024 * MIB, 0), 1024 * MIB, hex);
        ck_assert_mem_ne(hex, previous, sizeof hex);
        memcpy(previous, hex, sizeof hex);
    }
    ck_assert_uint_lt(sim_bodies_hashed_bytes(bodies), MIB);
}

TEST(files_up_to_4_kib_share_nothing)
{
    ck_assert_uint_eq(new_file(1, 4096, 0), sim_body_key_make(1, rp_view_text("test"), 1, false));
}

/* ---- Telling files apart ------------------------------------------------------------------------ */

/* A download begins with bytes of another file. The digest cannot reveal that, so the comparison must. */
TEST(a_part_of_another_file_counts_as_wrong)
{
    const sim_body_key wanted = new_file(1, MIB + 100, 0), other = new_file(2, MIB + 100, 0);
    struct sim_content content;
    struct rp_chunk chunk;
    sim_content_init(&content, bodies);
    sim_content_set_body(&content, other, MIB);
    ck_assert_int_eq(sim_body_chunk(bodies, wanted, MIB, 100, &chunk), 0);
    ck_assert_int_eq(sim_content_append(&content, chunk), 0);
    rp_block_release(chunk.block);
    ck_assert(!sim_content_is(&content, wanted, MIB + 100));
    ck_assert(sim_content_goes_on_as(&content, wanted, MIB));
    sim_content_clear(&content);
}

/* Arc stores both paths as one file, so a download of one can resume with the bytes of the other. */
TEST(an_alias_shares_no_prefix)
{
    struct script_outcome outcome;
    const struct script_options options = {
        .path = "case.lua",
        .seed = 1,
        .text = "return { name = 'x', closing = 'short', run = function(c)\n"
                "  c:flush{ bytes = '2MiB', path = 'db/a_b' } c:flush{ bytes = '2MiB', path = "
                "'db/a..b' }\n"
                "end }"};
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    ck_assert_msg(outcome.is_run, "%s", outcome.error);
    size_t cursor = 0;
    const struct sim_version *plain = sim_truth_next_version(outcome.world->truth, &cursor);
    const struct sim_version *alias = sim_truth_next_version(outcome.world->truth, &cursor);
    ck_assert(!sim_bodies_share_prefix(outcome.world->bodies, plain->key, alias->key));
    script_outcome_clear(&outcome);
}

/* A flush, a preloaded file, a merge and a named file are each written twice more, by a rewrite and by a flush. */
TEST(versions_of_a_path_differ_from_their_first_bytes)
{
    struct script_outcome outcome;
    const struct script_options options = {
        .path = "case.lua",
        .seed = 1,
        .text = "return { name = 'x', closing = 'short',\n"
                "cluster = { writers = 1, readers = 1, files = { count = 3, bytes = '2MiB' } },\n"
                "run = function(c)\n"
                "  local w = c:node('writer-1')\n"
                "  c:compact{ inputs = 2 }\n"
                "  w:flush{ bytes = '2MiB' } w:flush{ bytes = '2MiB', path = 'db/a.parquet' }\n"
                "  c:settle()\n"
                "  for _, file in ipairs(c:manifest()) do\n"
                "    w:rewrite(file.path, { bytes = '2MiB' }) c:settle()\n"
                "    w:flush{ path = file.path, bytes = '2MiB' } c:settle()\n"
                "  end\n"
                "end }"};
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    ck_assert_msg(outcome.end == SCRIPT_END_PASS, "%s", outcome.error);
    const struct sim_world *world = outcome.world;
    size_t cursor = 0, pair_count = 0;
    for (const struct sim_version *left;
         (left = sim_truth_next_version(world->truth, &cursor)) != NULL;) {
        size_t later = cursor;
        for (const struct sim_version *right;
             (right = sim_truth_next_version(world->truth, &later)) != NULL;) {
            uint8_t left_bytes[8], right_bytes[8];
            sim_body_fill(world->bodies, left->key, 0, left_bytes, sizeof left_bytes);
            sim_body_fill(world->bodies, right->key, 0, right_bytes, sizeof right_bytes);
            ck_assert(!rp_view_equal(left->sha256, right->sha256));
            if (rp_view_equal(left->path, right->path)) {
                ck_assert_mem_ne(left_bytes, right_bytes, sizeof left_bytes);
                pair_count += 1;
            }
        }
    }
    ck_assert_uint_eq(pair_count, 12);
    /* The run uses three prefixes, and 28 MiB of files. */
    ck_assert_uint_lt(sim_bodies_hashed_bytes(world->bodies), 9 * MIB);
    script_outcome_clear(&outcome);
}
