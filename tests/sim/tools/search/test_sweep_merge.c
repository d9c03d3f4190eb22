/* Databases of many shards become one. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tests/lib/test.h"
#include "tests/sim/tools/search/sweep_files.h"

static struct sweep_merge_counts counts;

static int merge(const char *target, bool is_forced, const char *first, const char *second)
{
    const char *const sources[] = {first, second};
    const int status = sweep_db_merge(target, sources, 2, is_forced, &counts, note);
    free((void *)counts.unfinished.items);
    return status;
}

/* All that a database says of runs, as text. */
static bool tell_run(void *context, const struct sweep_run *run)
{
    fprintf(context, "%s %" PRIu64 " %s\n%s\n", run->path, run->seed, sweep_end_name(run->end),
            run->line);
    return true;
}

static char *tell(const char *path)
{
    char *text = NULL;
    size_t size_bytes;
    struct sweep_db *db = NULL;
    FILE *file = open_memstream(&text, &size_bytes);
    ck_assert_msg(sweep_db_read(path, &db, note) == SWEEP_OK, "%s", note);
    ck_assert_int_eq(sweep_db_each(db, tell_run, file, note), SWEEP_OK);
    close_db(db);
    fclose(file);
    return text;
}

static const char *const sums[] = {
    "SELECT * FROM failure_group",
    "SELECT * FROM lag_by_node",
    "SELECT kind, name, sum(count) FROM reach GROUP BY kind, name",
    "SELECT node, name, sum(value) FROM counter GROUP BY node, name",
    "SELECT upper_seconds, sum(count) FROM lag_bucket GROUP BY upper_seconds",
    "SELECT name, sum(count), max(max) FROM metric GROUP BY name",
    "SELECT end, count(*), sum(events), sum(lag_unbounded) FROM run GROUP BY end",
    "SELECT count(*), sum(number) FROM decision",
    "SELECT stretch, sum(missing), sum(p50), min(buckets) FROM lag_part GROUP BY stretch",
    "SELECT count(*), sum(lag_seconds IS NULL), min(last_code) FROM slow_copy",
};

/* Shards that overlap, merged in either order, say what one sweep says. Seeds that differ by 100 have equally many
 * events: which of them stands for a group must not depend on the order. */
TEST(merged_shards_equal_one_sweep, .end = 2)
{
    char answer[200], whole_answer[200];
    fill("whole.db", 101, 200);
    fill("whole.db", 1, 100);
    fill("one.db", 1, 90);
    fill("two.db", 81, 200);
    bool is_turned = _i == 1;
    int status =
        merge("all.db", false, is_turned ? "two.db" : "one.db", is_turned ? "one.db" : "two.db");
    ck_assert_msg(status == SWEEP_OK, "%s", note);
    ck_assert_uint_eq(counts.runs, 200);
    ck_assert_uint_eq(counts.duplicates, 10);
    char *all = tell("all.db"), *whole = tell("whole.db");
    ck_assert_str_eq(all, whole);
    for (int i = 0; i < ROWS(sums); i++) {
        query("all.db", sums[i], answer);
        query("whole.db", sums[i], whole_answer);
        ck_assert_msg(strcmp(answer, whole_answer) == 0, "%s: %s, not %s", sums[i], answer,
                      whole_answer);
    }
    query("all.db", "PRAGMA foreign_key_check; ", answer);
    ck_assert_str_eq(answer, "");
    free(all);
    free(whole);
}

/* A source whose sweep was killed, or still runs, gives what it holds; and one alone in a folder nobody may
 * write to is read as it is. */
TEST(a_source_with_a_log_is_read)
{
    size_t size_bytes, log_bytes;
    struct sweep_db *db = open_db("one.db", SWEEP_DB_NEW);
    add(db, "a", 1, SWEEP_END_PASS);
    fill("two.db", 1, 3);
    ck_assert_int_eq(merge("live.db", false, "one.db", "two.db"), SWEEP_OK);
    ck_assert_uint_eq(counts.runs, 4);
    char *file = slurp("one.db", &size_bytes), *log = slurp("one.db-wal", &log_bytes);
    spill("killed.db", file, size_bytes);
    spill("killed.db-wal", log, log_bytes);
    ck_assert_int_eq(merge("after.db", false, "two.db", "killed.db"), SWEEP_OK);
    ck_assert_uint_eq(counts.runs, 4);
    close_db(db);
    free(file);
    free(log);
}

/* Shards on a file system where memory cannot be shared: one has a log that a killed sweep left, one the mark of a
 * log in its header alone. */
TEST(sources_are_read_without_shared_memory, .end = REFUSALS)
{
    size_t size_bytes, log_bytes;
    struct sweep_db *db = open_db("one.db", SWEEP_DB_NEW);
    char *marked = slurp("one.db", &size_bytes);
    spill("marked.db", marked, size_bytes);
    add(db, "a", 1, SWEEP_END_PASS);
    char *file = slurp("one.db", &size_bytes), *log = slurp("one.db-wal", &log_bytes);
    close_db(db);
    spill("killed.db", file, size_bytes);
    spill("killed.db-wal", log, log_bytes);
    refuse_sharing(_i);
    fill("two.db", 1, 3);
    ck_assert_msg(merge("all.db", false, "two.db", "killed.db") == SWEEP_OK, "%s: %s",
                  refusals[_i].name, note);
    ck_assert_uint_eq(counts.runs, 4);
    ck_assert_msg(merge("more.db", false, "all.db", "marked.db") == SWEEP_OK, "%s: %s",
                  refusals[_i].name, note);
    ck_assert_uint_eq(count_in("more.db"), 4);
    free(marked);
    free(file);
    free(log);
}

/* The tables of lag came into version 3 after the others: a file without them gets their rows from its documents
 * when it is merged or resumed. */
TEST(a_file_without_tables_of_lag_will_do)
{
    static const char *const changes[] = {"DROP TABLE stretch",
                                          "DROP TABLE lag_part",
                                          "DROP TABLE presence",
                                          "DROP TABLE stage",
                                          "DROP TABLE transfer",
                                          "DROP TABLE slow_copy",
                                          "ALTER TABLE sweep DROP COLUMN label",
                                          "ALTER TABLE sweep DROP COLUMN commit_time",
                                          "PRAGMA user_version = 3"};
    char answer[200];
    fill("old.db", 1, 5);
    for (int i = 0; i < ROWS(changes); i++) {
        query("old.db", changes[i], answer);
    }
    fill("new.db", 6, 8);
    ck_assert_msg(merge("all.db", false, "old.db", "new.db") == SWEEP_OK, "%s", note);
    query("all.db", "SELECT count(*) FROM run", answer);
    ck_assert_str_eq(answer, "8|");
    query("all.db", "SELECT count(*) FROM slow_copy", answer);
    ck_assert_str_eq(answer, "8|");
    fill("old.db", 6, 7);
    query("old.db", "SELECT count(*), (SELECT label FROM sweep) FROM slow_copy", answer);
    ck_assert_str_eq(answer, "7|NULL|");
}

/* One run, two results: nobody can say which is true, and --force does not help. */
TEST(a_run_with_two_results_is_refused, .end = 2)
{
    fill("one.db", 1, 5);
    struct sweep_db *db = open_db("two.db", SWEEP_DB_NEW);
    add(db, "fill", 3, _i == 0 ? SWEEP_END_FAIL : SWEEP_END_PASS);
    close_db(db);
    if (_i == 1) {
        char answer[200];
        query("two.db", "UPDATE run SET fingerprint = 'other' RETURNING ''", answer);
    }
    for (int forced = 0; forced < 2; forced++) {
        ck_assert_int_eq(merge("all.db", forced == 1, "one.db", "two.db"), SWEEP_ERR_OTHER);
        ck_assert_msg(strstr(note, "two.db: scenarios/fill.lua with seed 3 has two results") ==
                          note,
                      "%s", note);
        ck_assert_int_ne(access("all.db", F_OK), 0);
    }
}

/* Of the parts of an identity, shards differ in seeds and number only. */
TEST(other_programs_are_joined_by_force_only, .end = ROWS(others))
{
    struct sweep_identity other = other_identity(_i);
    struct sweep_db *db = NULL;
    bool is_same = strcmp(others[_i].name, "seeds") == 0 || strcmp(others[_i].name, "shard") == 0 ||
                   strcmp(others[_i].name, "scenario gone") == 0 ||
                   strcmp(others[_i].name, "scenario added") == 0;
    fill("one.db", 1, 5);
    ck_assert_int_eq(sweep_db_open("two.db", &other, SWEEP_DB_NEW, &db, note), SWEEP_OK);
    add(db, "fill", 9, SWEEP_END_PASS);
    close_db(db);
    int status = merge("all.db", false, "one.db", "two.db");
    ck_assert_msg(status == (is_same ? SWEEP_OK : SWEEP_ERR_OTHER), "%s: %s", others[_i].name,
                  note);
    ck_assert(is_same || (strstr(note, "two.db: ") == note && strstr(note, "--force") != NULL));
    unlink("all.db");
    ck_assert_int_eq(merge("all.db", true, "one.db", "two.db"), SWEEP_OK);
    ck_assert_uint_eq(counts.runs, 6);
}

/* What cannot be read, or written, leaves no new file and no half of one. */
TEST(a_failed_merge_leaves_nothing, .end = ROWS(wrong_files))
{
    char answer[200];
    wrong_files[_i].make();
    fill("one.db", 1, 5);
    int status = merge("all.db", true, "one.db", wrong_files[_i].path);
    ck_assert_msg(status == SWEEP_ERR_READ, "%s: %d %s", wrong_files[_i].name, status, note);
    ck_assert_msg(strstr(note, wrong_files[_i].path) == note, "%s", note);
    FILE *list = popen("ls all.db* 2>/dev/null | wc -l", "r");
    ck_assert_ptr_nonnull(fgets(answer, sizeof answer, list));
    pclose(list);
    ck_assert_int_eq(atoi(answer), 0);
}

/* No room for the new file; one of that name; no folder. */
TEST(a_target_that_cannot_be_is_told)
{
    fill("one.db", 1, 60);
    fill("two.db", 50, 99);
    spill("taken.db", "", 0);
    ck_assert_int_eq(merge("taken.db", true, "one.db", "two.db"), SWEEP_ERR_OTHER);
    ck_assert_str_eq(note, "taken.db: already exists; remove it, or name another file");
    ck_assert_int_eq(merge("none/all.db", true, "one.db", "two.db"), SWEEP_ERR_OTHER);
    ck_assert_str_eq(note, "none/all.db: No such file or directory");
    limit_file_size(200000); /* The empty tables fit, and the runs do not. */
    ck_assert_int_eq(merge("all.db", false, "one.db", "two.db"), SWEEP_ERR_WRITE);
    ck_assert_msg(strstr(note, "all.db: cannot be written: the disk is full") == note, "%s", note);
    ck_assert_int_ne(access("all.db", F_OK), 0);
}

/* Damage that opening does not see must not crash a merge either. */
TEST(merging_changed_bytes_never_crashes)
{
    size_t size_bytes;
    uint32_t state = 7;
    fill("x.db", 1, 12);
    fill("one.db", 10, 14);
    char *bytes = slurp("x.db", &size_bytes);
    for (int round = 0; round < 60; round++) {
        size_t at = draw(&state) % size_bytes;
        char byte = bytes[at];
        bytes[at] = (char)draw(&state);
        spill("y.db", bytes, size_bytes);
        bytes[at] = byte;
        int status = merge("all.db", true, "one.db", "y.db");
        ck_assert((status == SWEEP_OK) == (access("all.db", F_OK) == 0));
        unlink("all.db");
    }
    free(bytes);
}

/* The view `failure_group` groups by the stored message, which an earlier version of replisim worded differently. */
TEST(stored_messages_of_an_earlier_version_are_updated, .end = 2)
{
    char answer[200];
    fill("old.db", 1, 10);
    query("old.db",
          "UPDATE document SET result = json_replace(result, '$.violations[0].place', 'story/wait',"
          " '$.violations[0].detail', 'settle timed out: reader-1: not running; ' ||"
          " iif(run = 5, 'not held', 'failing properties') || ': converges')",
          answer);
    query("old.db",
          "UPDATE violation SET place = 'story/wait', message = 'settle timed out; ' ||"
          " iif(run = 5, 'not held', 'failing properties') || ': converges'",
          answer);
    query("old.db", "PRAGMA user_version = 3", answer);
    if (_i == 0) {
        ck_assert_int_eq(merge("all.db", false, "old.db", "old.db"), SWEEP_OK);
    } else {
        close_db(open_db("old.db", SWEEP_DB_RESUME));
    }
    query(_i == 0 ? "all.db" : "old.db", "SELECT message, runs FROM failure_group", answer);
    ck_assert_str_eq(answer, "settle timed out; failing properties: converges|2|");
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)
