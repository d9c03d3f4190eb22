/* Tests the hash port of a real process. */
#include "protocol/wire/hasher.h"

#include "protocol/base/error.h"
#include "tests/lib/hash_contract.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

static struct test_alloc memory;
static struct rp_hasher *hasher;
static struct rp_hash_port port;

static void setup(void)
{
    test_alloc_init(&memory);
    ck_assert_int_eq(rp_hasher_new(&memory.alloc, &hasher), 0);
    port = rp_hasher_port(hasher);
}

static void teardown(void)
{
    rp_hasher_free(hasher);
    ck_assert_uint_eq(memory.live_count, 0);
}

TEST(each_file_starts_anew)
{
    check_begin_resets_hash(&port);
}

TEST(files_are_kept_apart)
{
    check_hashes_are_independent(&port);
}

TEST(pieces_do_not_matter)
{
    uint8_t bytes[300];
    for (size_t at = 0; at < sizeof bytes; at += 1) {
        bytes[at] = (uint8_t)(at * 31 % 251);
    }
    struct rp_block block = {.reference_count = 1, .bytes = bytes, .length_bytes = sizeof bytes};
    check_split_gives_same_hash(&port, rp_chunk_of(&block));
}

/* Memory depends on how many files are hashed concurrently, not on the total. */
TEST(what_was_closed_is_used_again)
{
    rp_hash_close(open_hash_or_fail(&port));
    size_t call_count = memory.call_count;
    rp_hash_close(open_hash_or_fail(&port));
    ck_assert_uint_eq(memory.call_count, call_count);
}

TEST(lack_of_memory_is_told)
{
    for (size_t fail_at = 1; fail_at <= 2; fail_at += 1) {
        struct rp_hash *hash = NULL;
        memory.call_count = 0;
        memory.fail_at = fail_at;
        ck_assert_int_eq(port.open(port.state, &hash), RP_ERR_NOMEM);
        ck_assert_ptr_null(hash);
    }
    memory.fail_at = 0;
    rp_hash_close(open_hash_or_fail(&port));
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)
