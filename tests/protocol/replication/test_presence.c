/* Verdicts on files by content (behaviour.md 7.3). */
#include <stdio.h>
#include <stdlib.h>

#include "protocol/replication/presence.h"
#include "tests/lib/fetch_bench.h"
#include "tests/lib/test.h"

static struct test_alloc alloc;
static struct rp_presence *presence;

static void setup(enum rp_release release)
{
    test_alloc_init(&alloc);
    ck_assert_int_eq(rp_presence_new(rp_release_traits(release), &alloc.alloc, &presence), 0);
}

static void teardown(void)
{
    rp_presence_free(presence);
    ck_assert_uint_eq(alloc.live_count, 0);
}

static struct rp_file_entry make_entry(const char *path, const char *hash, int64_t size)
{
    return bench_entry(rp_view_text(path), rp_view_text(hash), size);
}

static struct rp_store_stat make_stat(uint64_t size, uint64_t identity, int64_t mtime)
{
    return (struct rp_store_stat){true, size, identity, mtime};
}

/* behaviour.md 7.3: what counts as here, per release, from a stat alone. */
static const struct {
    const char *name;
    enum rp_release release;
    bool is_present;
    uint64_t size;
    enum rp_presence_verdict verdict;
} ROWS[] = {
    {"phase3 takes any size", RP_RELEASE_PHASE3, true, 3, RP_PRESENCE_PRESENT},
    {"phase3 absent", RP_RELEASE_PHASE3, false, 0, RP_PRESENCE_ABSENT},
    {"arc takes the same size", RP_RELEASE_ARC, true, 10, RP_PRESENCE_PRESENT},
    {"arc refuses another size", RP_RELEASE_ARC, true, 9, RP_PRESENCE_ABSENT},
    {"current wants a hash", RP_RELEASE_CURRENT, true, 10, RP_PRESENCE_HASH_NEEDED},
    {"current refuses another size", RP_RELEASE_CURRENT, true, 11, RP_PRESENCE_ABSENT},
    {"current absent", RP_RELEASE_CURRENT, false, 10, RP_PRESENCE_ABSENT},
};

TEST(stat_alone_judges_as_the_release_does, .end = ROWS(ROWS))
{
    setup(ROWS[_i].release);
    struct rp_file_entry entry = make_entry("db/a", "h", 10);
    struct rp_store_stat stat = make_stat(ROWS[_i].size, 1, 1);
    stat.is_present = ROWS[_i].is_present;
    ck_assert_msg(rp_presence_judge(presence, &entry, &stat) == ROWS[_i].verdict, "row %d, %s", _i,
                  ROWS[_i].name);
    teardown();
}

/* A verdict holds for the very object that was hashed: another identity or mtime needs a new hash. */
TEST(verdict_is_kept_while_the_object_is_the_same)
{
    setup(RP_RELEASE_CURRENT);
    struct rp_file_entry entry = make_entry("db/a", "h1", 10);
    struct rp_file_entry update = make_entry("db/a", "h2", 10);
    struct rp_store_stat stat = make_stat(10, 7, 70), other = make_stat(10, 8, 70);
    struct rp_store_stat touched = make_stat(10, 7, 71);
    ck_assert_int_eq(rp_presence_hashed(presence, &entry, &stat, entry.sha256),
                     RP_PRESENCE_PRESENT);
    ck_assert_int_eq(rp_presence_judge(presence, &entry, &stat), RP_PRESENCE_PRESENT);
    ck_assert_int_eq(rp_presence_judge(presence, &entry, &other), RP_PRESENCE_HASH_NEEDED);
    ck_assert_int_eq(rp_presence_judge(presence, &entry, &touched), RP_PRESENCE_HASH_NEEDED);
    ck_assert_int_eq(rp_presence_judge(presence, &update, &stat), RP_PRESENCE_HASH_NEEDED);
    ck_assert(rp_presence_holds(presence, &entry));
    ck_assert(!rp_presence_holds(presence, &update));
    teardown();
}

/* A starting node asks for the versions that old notes name. If it forgot the version that it has verified, it would
 * count that file as missing, and nothing would check it again. */
TEST(question_about_another_version_keeps_the_verdict)
{
    setup(RP_RELEASE_CURRENT);
    struct rp_file_entry entry = make_entry("db/a", "h1", 10), noted = make_entry("db/a", "h2", 20);
    struct rp_store_stat stat = make_stat(10, 7, 70), truncated = make_stat(5, 7, 70);
    rp_presence_verified(presence, &entry, &stat);
    ck_assert_int_eq(rp_presence_judge(presence, &noted, &stat), RP_PRESENCE_ABSENT);
    ck_assert(rp_presence_holds(presence, &entry));
    ck_assert_int_eq(rp_presence_judge(presence, &noted, &truncated), RP_PRESENCE_ABSENT);
    ck_assert(!rp_presence_holds(presence, &entry));
    teardown();
}

/* Wrong bytes of the right size are damage, and whatever was known is forgotten. */
TEST(wrong_bytes_are_damage)
{
    setup(RP_RELEASE_CURRENT);
    struct rp_file_entry entry = make_entry("db/a", "h1", 10);
    struct rp_store_stat stat = make_stat(10, 7, 70);
    rp_presence_verified(presence, &entry, &stat);
    ck_assert_int_eq(rp_presence_hashed(presence, &entry, &stat, rp_view_text("h9")),
                     RP_PRESENCE_DAMAGED);
    ck_assert(!rp_presence_holds(presence, &entry));
    ck_assert(!rp_presence_holds_other(presence, &entry));
    teardown();
}

/* A flush publishes while the version before it is being hashed: what that hash says of the former
 * object does not take the place of what is known of the new one. */
TEST(newer_object_outlives_a_hash_of_the_former)
{
    setup(RP_RELEASE_CURRENT);
    struct rp_file_entry entry = make_entry("db/a", "h1", 10);
    struct rp_file_entry rewritten = make_entry("db/a", "h2", 10);
    struct rp_store_stat stat = make_stat(10, 7, 70), other = make_stat(10, 8, 80);
    rp_presence_hash_begins(presence, entry.path, &stat);
    rp_presence_verified(presence, &rewritten, &other);
    ck_assert_int_eq(rp_presence_hashed(presence, &entry, &stat, entry.sha256), RP_PRESENCE_ABSENT);
    ck_assert(rp_presence_holds(presence, &rewritten));
    ck_assert(rp_presence_holds_other(presence, &entry));
    teardown();
}

/* What is known of an object that is no more does not stand in the way of the hash of the next. */
TEST(former_object_is_void_when_hashing_begins)
{
    setup(RP_RELEASE_CURRENT);
    struct rp_file_entry entry = make_entry("db/a", "h1", 10);
    struct rp_file_entry update = make_entry("db/a", "h2", 10);
    struct rp_store_stat stat = make_stat(10, 7, 70), other = make_stat(10, 8, 80);
    rp_presence_verified(presence, &entry, &stat);
    rp_presence_hash_begins(presence, update.path, &other);
    ck_assert(!rp_presence_holds_other(presence, &update));
    ck_assert_int_eq(rp_presence_hashed(presence, &update, &other, update.sha256),
                     RP_PRESENCE_PRESENT);
    ck_assert(rp_presence_holds(presence, &update));
    teardown();
}

/* The manifest asks for a version that was rewritten here and whose successor waits for its
 * registration: these bytes are no damage, and stay known as what they are. */
TEST(known_bytes_of_another_version_are_no_damage)
{
    setup(RP_RELEASE_CURRENT);
    struct rp_file_entry entry = make_entry("db/a", "h1", 10);
    struct rp_file_entry rewritten = make_entry("db/a", "h2", 10);
    struct rp_store_stat stat = make_stat(10, 7, 70);
    rp_presence_verified(presence, &rewritten, &stat);
    rp_presence_hash_begins(presence, entry.path, &stat);
    ck_assert_int_eq(rp_presence_hashed(presence, &entry, &stat, rewritten.sha256),
                     RP_PRESENCE_ABSENT);
    ck_assert(rp_presence_holds(presence, &rewritten));
    teardown();
}

/* A writer stores a file before it is registered. Once the manifest's entry is judged, the earlier one is released. */
TEST(record_adopts_the_entry_that_is_judged)
{
    setup(RP_RELEASE_CURRENT);
    struct rp_file_entry stored = make_entry("db/a", "h", 10);
    struct rp_file_entry registered = make_entry("db/a", "h", 10);
    const uint32_t reference_count = stored.reference_count;
    struct rp_store_stat stat = make_stat(10, 1, 1);
    rp_presence_verified(presence, &stored, &stat);
    ck_assert_int_eq(rp_presence_judge(presence, &registered, &stat), RP_PRESENCE_PRESENT);
    ck_assert_uint_eq(stored.reference_count, reference_count);
    ck_assert_uint_eq(registered.reference_count, reference_count + 1);
    ck_assert(rp_presence_holds(presence, &stored));
    teardown();
}

/* A verdict on another version of a path ends the one on the former version. */
TEST(replaced_version_counts_as_a_loss)
{
    setup(RP_RELEASE_CURRENT);
    struct rp_file_entry former = make_entry("db/a", "h", 10);
    struct rp_file_entry latter = make_entry("db/a", "i", 10);
    struct rp_store_stat stat = make_stat(10, 1, 1);
    rp_presence_verified(presence, &former, &stat);
    rp_presence_verified(presence, &latter, &stat);
    ck_assert(!rp_presence_holds(presence, &former));
    ck_assert_uint_eq(rp_presence_loss_count(presence), 1);
    teardown();
}

#define MANY 3000

/* Thousands of paths, every third forgotten again: the others stay findable (no broken probe runs),
 * and a plain array agrees. */
TEST(many_paths_survive_removals)
{
    static char paths[MANY][16];
    static struct rp_file_entry entries[MANY];
    setup(RP_RELEASE_CURRENT);
    struct rp_store_stat stat = make_stat(10, 1, 1);
    for (int i = 0; i < MANY; i++) {
        snprintf(paths[i], sizeof paths[i], "db/%d", i);
        entries[i] = make_entry(paths[i], "h", 10);
        rp_presence_verified(presence, &entries[i], &stat);
    }
    for (int i = 0; i < MANY; i += 3) {
        rp_presence_forget(presence, entries[i].path);
    }
    for (int i = 0; i < MANY; i++) {
        ck_assert_int_eq(rp_presence_holds(presence, &entries[i]), i % 3 != 0);
        ck_assert(!rp_presence_holds_other(presence, &entries[i]));
    }
    teardown();
}

/* Paths come and go, in turn and then at random, each with an object of its own: a plain array agrees throughout. */
TEST(records_stay_with_their_paths)
{
    enum { COUNT = 200 };
    static char paths[COUNT][16];
    static struct rp_file_entry entries[COUNT];
    uint64_t identities[COUNT] = {0};
    uint32_t random = 1;
    setup(RP_RELEASE_CURRENT);
    for (int i = 0; i < COUNT; i++) {
        snprintf(paths[i], sizeof paths[i], "db/%d", i);
        entries[i] = make_entry(paths[i], "h", 10);
    }
    for (uint64_t step = 1; step <= 4000; step++) {
        random = random * 1664525U + 1013904223U;
        size_t i = (step <= 800 ? step : random >> 16) % COUNT;
        struct rp_store_stat stat = make_stat(10, identities[i], 1);
        ck_assert_int_eq(rp_presence_judge(presence, &entries[i], &stat),
                         identities[i] != 0 ? RP_PRESENCE_PRESENT : RP_PRESENCE_HASH_NEEDED);
        const bool was_held = identities[i] != 0;
        const uint64_t loss_count = rp_presence_loss_count(presence);
        identities[i] = stat.identity = random >> 30 == 0 ? 0 : step;
        if (identities[i] == 0) {
            rp_presence_forget(presence, entries[i].path);
        } else {
            rp_presence_verified(presence, &entries[i], &stat);
        }
        ck_assert_uint_eq(rp_presence_loss_count(presence) - loss_count,
                          was_held && identities[i] == 0);
    }
    teardown();
    for (int i = 0; i < COUNT; i++) {
        ck_assert_uint_eq(entries[i].reference_count, BENCH_ENTRY_REFERENCES);
    }
}

/* Without memory a verdict is not remembered, which costs a hash, never a wrong answer. */
TEST(out_of_memory_forgets_instead_of_lying)
{
    setup(RP_RELEASE_CURRENT);
    struct rp_file_entry entry = make_entry("db/a", "h", 10);
    struct rp_store_stat stat = make_stat(10, 1, 1);
    alloc.call_count = 0;
    alloc.fail_at = 1;
    rp_presence_verified(presence, &entry, &stat);
    ck_assert(!rp_presence_holds(presence, &entry));
    ck_assert_int_eq(rp_presence_judge(presence, &entry, &stat), RP_PRESENCE_HASH_NEEDED);
    teardown();
}
