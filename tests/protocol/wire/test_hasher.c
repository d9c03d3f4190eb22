/* Tests the hash port of a real process. */
#include "protocol/wire/hasher.h"

#include "protocol/base/error.h"
#include "tests/lib/hash_contract.h"
#include "tests/lib/poisoned.h"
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

/* ---- Hashing ahead ----------------------------------------------------------------------------- */

static struct rp_chunk new_chunk(const char *text)
{
    struct rp_block *block = NULL;
    ck_assert_int_eq(rp_block_copy(&memory.alloc, rp_view_text(text), &block), 0);
    return rp_chunk_of(block);
}

/* Each row is a sequence of calls that feeds the hash "abc", whatever was hashed ahead. A lowercase letter updates with
 * that byte, `x` with "bc". `(` copies the state, an uppercase letter hashes that byte ahead and submits it, and `)`
 * submits nothing. `!` restarts the hash, and `~` closes it and opens it again. */
static const char *const AHEAD_CALLS[] = {
    "(Aa(Bb(Cc", "a(Cbc",   "a(Bx",    "(aBbc",   "a(A!abc", "b(!Aabc",
    "b(A~abc",   "b(~Aabc", "a(B(Cbc", "a(B(Bbc", "a()bc",   "(Aa(Aa!abc",
};

TEST(work_done_ahead_never_changes_the_digest, .end = ROWS(AHEAD_CALLS))
{
    struct rp_chunk abc = new_chunk("abc");
    struct rp_hash *hash = open_hash_or_fail(&port);
    struct rp_hash_ahead *ahead = NULL;
    rp_hash_begin(hash);
    for (const char *call = AHEAD_CALLS[_i]; *call != '\0'; call += 1) {
        switch (*call) {
        case '(': ahead = rp_hash_ahead_new(hash); break;
        case ')': rp_hash_ahead_submit(ahead); break;
        case 'A':
        case 'B':
        case 'C':
            rp_hash_ahead_run(ahead, rp_chunk_slice(abc, (size_t)(*call - 'A'), 1));
            rp_hash_ahead_submit(ahead);
            break;
        case '~':
            rp_hash_close(hash);
            hash = open_hash_or_fail(&port);
            rp_hash_begin(hash);
            break;
        case '!': rp_hash_begin(hash); break;
        case 'x': rp_hash_update(hash, rp_chunk_slice(abc, 1, 2)); break;
        default: rp_hash_update(hash, rp_chunk_slice(abc, (size_t)(*call - 'a'), 1));
        }
    }
    assert_final_digest(hash, HASH_OF_ABC);
    rp_hash_close(hash);
    rp_block_release(abc.block);
}

/* The allocator would give the second block the address of the first, if that were freed. */
TEST(work_done_ahead_is_not_taken_for_another_block)
{
    struct rp_hash *hash = open_hash_or_fail(&port);
    rp_hash_begin(hash);
    struct rp_hash_ahead *ahead = rp_hash_ahead_new(hash);
    struct rp_chunk chunk = new_chunk("xyz");
    rp_hash_ahead_run(ahead, chunk);
    rp_hash_ahead_submit(ahead);
    rp_block_release(chunk.block);
    chunk = new_chunk("abc");
    rp_hash_update(hash, chunk);
    assert_final_digest(hash, HASH_OF_ABC);
    rp_hash_close(hash);
    rp_block_release(chunk.block);
}

TEST(hashing_ahead_reports_lack_of_memory, .first = 1, .end = 3)
{
    struct rp_hash *hash = open_hash_or_fail(&port);
    memory.call_count = 0;
    memory.fail_at = (size_t)_i;
    ck_assert_ptr_null(rp_hash_ahead_new(hash));
    rp_hash_close(hash);
}

TEST(closed_hash_is_poisoned_until_it_is_reused)
{
    struct rp_hash *hash = open_hash_or_fail(&port);
    rp_hash_close(hash);
    check_poisoned_after(hash, 0, sizeof *hash);
    ck_assert_ptr_eq(open_hash_or_fail(&port), hash);
    check_poisoned_after(hash, sizeof *hash, sizeof *hash);
    rp_hash_close(hash);
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)
