/* Tests protocol/replication/progress.c, which records which files a node has read at startup, for
 * use after its next restart (behaviour.md 7.3). */
#include "protocol/replication/progress.h"

#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/manifest/command_decode.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

static struct test_alloc memory;
static struct rp_progress *progress;

static void setup(void)
{
    test_alloc_init(&memory);
    ck_assert_int_eq(
        rp_progress_new(rp_release_traits(RP_RELEASE_CURRENT), &memory.alloc, &progress), 0);
}

static void teardown(void)
{
    rp_progress_free(progress);
    ck_assert_uint_eq(memory.live_count, 0);
}

static const struct rp_file_entry *make_file_entry(const char *path, const char *sha256)
{
    struct rp_file_record record = {
        .path = rp_view_text(path), .sha256 = rp_view_text(sha256), .size_bytes = 10};
    const struct rp_file_entry *entry = NULL;
    ck_assert_int_eq(rp_file_entry_new(&memory.alloc, &record, 5, &entry), 0);
    return entry;
}

/* Serializes the progress record, and simulates a restart that loads it. */
static void save_and_reload_progress(void)
{
    struct rp_buffer json;
    rp_buffer_init(&json, &memory.alloc, RP_PROGRESS_BYTES_MAX);
    ck_assert_int_eq(rp_progress_write(progress, &json), 0);
    rp_progress_free(progress);
    ck_assert_int_eq(
        rp_progress_new(rp_release_traits(RP_RELEASE_CURRENT), &memory.alloc, &progress), 0);
    ck_assert_int_eq(rp_progress_read(progress, rp_buffer_view(&json)), 0);
    rp_buffer_clear(&json);
}

/* Progress survives several restarts, and applies only to the exact file that was read. */
TEST(next_lives_know_what_was_read)
{
    const struct rp_file_entry *first = make_file_entry("db/a \"1\"", "aa");
    const struct rp_file_entry *second = make_file_entry("db/b", "bb");
    const struct rp_file_entry *other = make_file_entry("db/b", "cc");
    struct rp_store_stat stat = {true, 10, UINT64_MAX, -3};
    rp_progress_add(progress, first, &stat);
    ck_assert_msg(!rp_progress_take(progress, first, &stat), "only earlier lives count");
    save_and_reload_progress();
    ck_assert(rp_progress_take(progress, first, &stat));
    ck_assert_msg(!rp_progress_take(progress, first, &stat), "once");
    ck_assert(!rp_progress_take(progress, second, &stat));
    rp_progress_add(progress, second, &stat);
    save_and_reload_progress();
    ck_assert_uint_eq(rp_progress_count(progress), 2);
    ck_assert(rp_progress_take(progress, second, &stat));
    ck_assert(!rp_progress_take(progress, other, &stat));
    stat.mtime_unix_ns += 1;
    ck_assert(!rp_progress_take(progress, first, &stat));
    rp_file_entry_release(first);
    rp_file_entry_release(second);
    rp_file_entry_release(other);
}

static const struct {
    const char *json;
    int error;
} BAD[] = {
    {"", RP_ERR_SYNTAX},
    {"{\"files\":[", RP_ERR_SYNTAX},
    {"{\"files\":7}", RP_ERR_TYPE},
    {"{\"files\":[{\"size_bytes\":1}]}", RP_ERR_INVALID},
    {"{\"files\":[{\"path\":\"db/a\",\"size_bytes\":-1}]}", RP_ERR_INVALID},
};

/* A corrupt progress file is rejected with an error, and nothing is loaded. */
TEST(nonsense_is_refused, .end = ROWS(BAD))
{
    int error = rp_progress_read(progress, rp_view_text(BAD[_i].json));
    ck_assert_msg(error == BAD[_i].error, "row %d: %d", _i, error);
    ck_assert_uint_eq(rp_progress_count(progress), 0);
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)
