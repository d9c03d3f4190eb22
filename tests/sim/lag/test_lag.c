#include "sim/lag/copies_internal.h"

#include <jansson.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "protocol/replication/fetch_client.h"
#include "sim/base/json_value.h"
#include "sim/base/memory.h"
#include "tests/lib/test.h"

/* ---- The report as JSON ------------------------------------------------------------------------ */

/* Asserts that the member `key` of the report's JSON equals `expected`. */
static void assert_json_member(const struct sim_lag_report *report, const char *key,
                               const char *expected)
{
    json_t *members = sim_lag_report_json(report);
    json_t *wanted = json_loads(expected, 0, NULL);
    ck_assert_ptr_nonnull(wanted);
    char *found = json_dumps(json_object_get(members, key), JSON_COMPACT);
    ck_assert_msg(json_equal(json_object_get(members, key), wanted), "%s: %s", key, found);
    free(found);
    json_decref(wanted);
    json_decref(members);
}

/* If no file was replicated, the report's JSON still has every list, and no lag quantile has a numeric value. */
TEST(nothing_measured_has_every_key_and_no_zero_lag)
{
    struct sim_lag_report report = {
        .all = {.p50_s = NAN, .p90_s = NAN, .p99_s = NAN, .max_s = NAN},
    };
    assert_json_member(
        &report, "lag_seconds",
        "{\"count\":0,\"unbounded\":0,\"p50\":null,\"p90\":null,\"p99\":null,"
        "\"max\":null,\"arrived\":0,\"after_story\":0,\"superseded\":0,\"deleted\":0,"
        "\"missing\":0,\"retired\":0}");
    assert_json_member(&report, "staleness", "{}");
    static const char *const lists[] = {"windows", "lag_parts", "transfers", "stages",
                                        "slow_copies"};
    for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i += 1) {
        assert_json_member(&report, lists[i], "[]");
    }
}

/* ---- Copies ------------------------------------------------------------------------------------ */

enum { WRITER, READER, LATER };

struct lag_fixture {
    struct sim_paths *paths;
    struct sim_lag_copies *copies;
    const struct sim_lag_version *version; /* the last committed file version */
    uint64_t index;
};

static rp_time_ns seconds_to_ns(double seconds)
{
    return (rp_time_ns)(seconds * 1e9);
}

static void start_node(struct lag_fixture *record, uint64_t node, const char *id, double at_s)
{
    struct rp_view name = rp_view_text(id);
    ck_assert(sim_lag_life_begins(record->copies, node, name, name, seconds_to_ns(at_s)));
}

/* Creates a writer and a reader. The scenario starts at 10 s. */
static struct lag_fixture new_lag_fixture(void)
{
    struct lag_fixture record = {.paths = malloc(sizeof *record.paths), .index = 1};
    ck_assert_ptr_nonnull(record.paths);
    sim_paths_init(record.paths, sim_libc_alloc());
    record.copies = sim_lag_copies_new(sim_libc_alloc(), record.paths);
    start_node(&record, WRITER, "writer-1", 1);
    start_node(&record, READER, "reader-1", 1);
    sim_lag_story_begins(record.copies, seconds_to_ns(10));
    return record;
}

static void observe_pull_event(struct lag_fixture *record, uint64_t node,
                               enum rp_observation_kind kind, const char *path, uint64_t value,
                               double at_s)
{
    struct rp_observation seen = {.kind = kind,
                                  .path = rp_view_text(path),
                                  .peer_id = rp_view_text("writer-1"),
                                  .code = rp_view_text(value == RP_FETCH_OK ? "" : "refused"),
                                  .value = value};
    sim_lag_sees(record->copies, node, &seen, seconds_to_ns(at_s));
}

/* Commits a file from the writer. The reader needs it, and so does any node that joins later. */
static void commit_file(struct lag_fixture *record, const char *path, double at_s)
{
    struct rp_view name = rp_view_text(path);
    record->index += 1;
    record->version = sim_lag_commits(record->copies, name, 0, record->index, seconds_to_ns(at_s));
    for (uint64_t node = READER; node <= LATER; node += 1) {
        sim_lag_lapses(record->copies, name, node, SIM_LAG_SUPERSEDED, seconds_to_ns(at_s));
        sim_lag_owes(record->copies, record->version, node, seconds_to_ns(at_s));
    }
}

static void record_copy_arrival(struct lag_fixture *record, const char *path, uint64_t node,
                                double at_s)
{
    sim_lag_arrives(record->copies, rp_view_text(path), node, seconds_to_ns(at_s));
}

/* Ends the scenario at 100 s. The cluster is idle at 200 s. */
static struct sim_lag_report end_run_and_build_report(struct lag_fixture *record)
{
    struct sim_lag_report report = {0};
    sim_lag_closes(record->copies, seconds_to_ns(200));
    sim_lag_copies_report(record->copies, &report);
    return report;
}

static void free_fixture_and_report(struct lag_fixture *record, struct sim_lag_report *report)
{
    sim_lag_report_clear(report);
    sim_lag_copies_free(record->copies);
    sim_paths_clear(record->paths);
    free(record->paths);
}

static void assert_csv(const struct lag_fixture *record, const char *rows)
{
    char *text = NULL, expected[2048];
    size_t length = 0;
    FILE *file = open_memstream(&text, &length);
    ck_assert_int_eq(sim_lag_write_csv(record->copies, file), 0);
    fclose(file);
    snprintf(expected, sizeof expected,
             "node,path,committed_s,lag_s,from_s,kind,end,down,unheard,queued,failed,transfer,"
             "verify\n%s",
             rows);
    ck_assert_str_eq(text, expected);
    free(text);
}

static const json_t *find_report_part(const struct sim_lag_report *report, const char *window,
                                      const char *node, const char *kind)
{
    for (size_t row = 0; row < json_array_size(report->parts); row += 1) {
        const json_t *part = json_array_get(report->parts, row);
        if (strcmp(sim_json_get_text(part, "window"), window) == 0 &&
            strcmp(sim_json_get_text(part, "kind"), kind) == 0 &&
            strcmp(sim_json_get_text(part, "node"), node) == 0) {
            return part;
        }
    }
    ck_abort_msg("no %s of %s in window '%s'", kind, node, window);
}

static double number_at(const json_t *object, const char *key)
{
    ck_assert(json_is_number(json_object_get(object, key)));
    return json_number_value(json_object_get(object, key));
}

/* Checks the JSON of each table. A copy that never arrived has no server and infinite lag. */
TEST(rows_have_the_keys_of_the_contract)
{
    struct lag_fixture record = new_lag_fixture();
    sim_lag_window_begins(record.copies, "update", seconds_to_ns(14));
    commit_file(&record, "db/\xff", 14.5);
    observe_pull_event(&record, READER, RP_SEE_FILE_REGISTERED, "db/\xff", record.index, 15.5);
    observe_pull_event(&record, READER, RP_SEE_PULL_BEGIN, "db/\xff", 0, 17.5);
    observe_pull_event(&record, READER, RP_SEE_ATTEMPT_BEGIN, "db/\xff", 1, 17.5);
    observe_pull_event(&record, READER, RP_SEE_FETCH_END, "db/\xff", RP_FETCH_NOT_ON_PEER, 18);
    commit_file(&record, "a", 20);
    record_copy_arrival(&record, "a", READER, 20 + 1e-6);
    sim_lag_story_ends(record.copies, seconds_to_ns(100));
    struct sim_lag_report report = end_run_and_build_report(&record);
    assert_json_member(&report, "windows",
                       "[{\"name\":\"\",\"from_s\":0.0,\"to_s\":90.0},"
                       "{\"name\":\"update\",\"from_s\":4.0,\"to_s\":90.0}]");
#define PART                                                                                       \
    "\"node\":\"reader-1\",\"kind\":\"lag\",\"arrived\":1,\"after_story\":0,\"superseded\":0,"     \
    "\"deleted\":0,\"missing\":1,\"retired\":0,\"p50\":1e-6,\"p90\":null,\"p99\":null,\"max\":"    \
    "null,\"buckets\":[[1e-6,1]]"
    assert_json_member(&report, "lag_parts",
                       "[{\"window\":\"\"," PART "},{\"window\":\"update\"," PART "}]");
#define STAGE "\"node\":\"reader-1\",\"stage\":\"unheard\",\"copies\":1,\"seconds\":1e-6"
    assert_json_member(&report, "stages",
                       "[{\"window\":\"\"," STAGE "},{\"window\":\"update\"," STAGE "}]");
    json_array_remove(report.slow_copies, 1);
    assert_json_member(
        &report, "slow_copies",
        "[{\"node\":\"reader-1\",\"path\":\"db/\\\\xff\",\"committed_s\":4.5,"
        "\"lag_s\":null,\"server\":null,\"attempts\":1,"
        "\"last_code\":\"refused\",\"from_s\":4.5,\"down\":0.0,\"unheard\":1.0,\"queued\":2.0,"
        "\"failed\":182.5,\"transfer\":0.0,\"verify\":0.0}]");
    free_fixture_and_report(&record, &report);
    ck_assert_ptr_null(report.parts);
}

/* Records one file copy for each way in which replication can end. The copy that never arrives has
 * infinite lag, so the maximum lag is infinite. */
TEST(each_copy_ends_in_one_way)
{
    struct lag_fixture record = new_lag_fixture();
    commit_file(&record, "a", 11);
    record_copy_arrival(&record, "a", READER, 11.5);
    commit_file(&record, "b", 12);
    commit_file(&record, "b", 13); /* before the first version of "b" arrived */
    record_copy_arrival(&record, "b", READER, 13.25);
    commit_file(&record, "c", 14);
    sim_lag_lapses(record.copies, rp_view_text("c"), READER, SIM_LAG_DELETED, seconds_to_ns(14));
    commit_file(&record, "d", 15);
    commit_file(&record, "e", 16);
    sim_lag_story_ends(record.copies, seconds_to_ns(100));
    record_copy_arrival(&record, "e", READER, 101);
    struct sim_lag_report report = end_run_and_build_report(&record);
    static const uint64_t ends[SIM_LAG_END_COUNT] = {
        [SIM_LAG_ARRIVED] = 2, [SIM_LAG_AFTER_STORY] = 1, [SIM_LAG_SUPERSEDED] = 1,
        [SIM_LAG_DELETED] = 1, [SIM_LAG_MISSING] = 1,
    };
    for (size_t end = 0; end < SIM_LAG_END_COUNT; end += 1) {
        ck_assert_uint_eq(report.all.ends[end], ends[end]);
    }
    ck_assert_double_eq(report.all.p50_s, 0.5);
    ck_assert_double_infinite(report.all.p99_s);
    ck_assert_double_infinite(report.all.max_s);
    assert_csv(&record, "reader-1,a,1.000000000,0.500000000,1.000000000,lag,arrived,0.000000000,0."
                        "500000000,0.000000000,0.000000000,0.000000000,0.000000000\n"
                        "reader-1,b,2.000000000,,2.000000000,lag,superseded,,,,,,\n"
                        "reader-1,b,3.000000000,0.250000000,3.000000000,lag,arrived,0.000000000,0."
                        "250000000,0.000000000,0.000000000,0.000000000,0.000000000\n"
                        "reader-1,c,4.000000000,,4.000000000,lag,deleted,,,,,,\n"
                        "reader-1,d,5.000000000,,5.000000000,lag,missing,,,,,,\n"
                        "reader-1,e,6.000000000,85.000000000,6.000000000,lag,after_story,0."
                        "000000000,85.000000000,0.000000000,0.000000000,0.000000000,0.000000000\n");
    free_fixture_and_report(&record, &report);
}

/* For a node that joins later, the lag of existing files counts from its creation, not from their
 * commit. */
TEST(filling_counts_from_birth)
{
    struct lag_fixture record = new_lag_fixture();
    commit_file(&record, "a", 11);
    record_copy_arrival(&record, "a", READER, 11);
    start_node(&record, LATER, "reader-2", 50);
    sim_lag_lacks(record.copies, record.version, LATER, seconds_to_ns(50));
    record_copy_arrival(&record, "a", LATER, 52);
    sim_lag_story_ends(record.copies, seconds_to_ns(100));
    struct sim_lag_report report = end_run_and_build_report(&record);
    ck_assert_double_eq(number_at(find_report_part(&report, "", "reader-2", "fill"), "max"), 2);
    ck_assert_double_eq(report.all.max_s, 2);
    free_fixture_and_report(&record, &report);
}

/* A node loses its disk while it is down. The time to fetch the file again is measured from the
 * node's next start, and the file is not counted as a second replicated copy. */
TEST(lost_disk_is_refilled_and_counted_apart)
{
    struct lag_fixture record = new_lag_fixture();
    commit_file(&record, "a", 11);
    record_copy_arrival(&record, "a", READER, 12);
    sim_lag_life_ends(record.copies, READER, seconds_to_ns(20));
    sim_lag_lacks(record.copies, record.version, READER, seconds_to_ns(20));
    ck_assert(sim_lag_life_begins(record.copies, READER, rp_view_text("reader-1"),
                                  rp_view_text("reader-1"), seconds_to_ns(30)));
    sim_lag_lacks(record.copies, record.version, READER, seconds_to_ns(30));
    record_copy_arrival(&record, "a", READER, 33);
    sim_lag_life_ends(record.copies, READER, seconds_to_ns(40)); /* the node keeps its disk */
    ck_assert(!sim_lag_life_begins(record.copies, READER, rp_view_text("reader-1"),
                                   rp_view_text("reader-1"), seconds_to_ns(41)));
    sim_lag_story_ends(record.copies, seconds_to_ns(100));
    struct sim_lag_report report = end_run_and_build_report(&record);
    const json_t *refill = find_report_part(&report, "", "reader-1", "refill");
    ck_assert_double_eq(number_at(refill, "arrived"), 1);
    ck_assert_double_eq(number_at(refill, "max"), 3);
    ck_assert_uint_eq(sim_lag_count(&report.all), 1);
    ck_assert_double_eq(report.all.max_s, 1);
    assert_csv(&record, "reader-1,a,1.000000000,1.000000000,1.000000000,lag,arrived,0.000000000,1."
                        "000000000,0.000000000,0.000000000,0.000000000,0.000000000\n");
    free_fixture_and_report(&record, &report);
}

/* A node is stopped permanently. The files that it had yet to pull count as retired, not lost, and
 * it is not expected to pull newer files. */
TEST(node_stopped_for_good_owes_nothing_more)
{
    struct lag_fixture record = new_lag_fixture();
    commit_file(&record, "a", 11);
    sim_lag_life_ends(record.copies, READER, seconds_to_ns(12));
    commit_file(&record, "b", 13);
    sim_lag_story_ends(record.copies, seconds_to_ns(100));
    sim_lag_retires(record.copies, READER);
    struct sim_lag_report report = end_run_and_build_report(&record);
    ck_assert_uint_eq(report.all.ends[SIM_LAG_RETIRED], 1);
    ck_assert_uint_eq(sim_lag_count(&report.all), 1);
    ck_assert(isnan(report.all.p50_s));
    free_fixture_and_report(&record, &report);
}

/* A scenario can be split into named time windows. A copy's lag counts for the whole scenario, and
 * for the window in which the file was committed or the node began to need it. */
TEST(windows_divide_the_story)
{
    struct lag_fixture record = new_lag_fixture();
    commit_file(&record, "a", 11);
    record_copy_arrival(&record, "a", READER, 12);
    sim_lag_window_begins(record.copies, "update", seconds_to_ns(20));
    commit_file(&record, "b", 20);
    record_copy_arrival(&record, "b", READER, 23);
    sim_lag_window_begins(record.copies, "after", seconds_to_ns(30));
    sim_lag_story_ends(record.copies, seconds_to_ns(100));
    struct sim_lag_report report = end_run_and_build_report(&record);
    assert_json_member(&report, "windows",
                       "[{\"name\":\"\",\"from_s\":0.0,\"to_s\":90.0},"
                       "{\"name\":\"update\",\"from_s\":10.0,\"to_s\":20.0},"
                       "{\"name\":\"after\",\"from_s\":20.0,\"to_s\":90.0}]");
    ck_assert_double_eq(number_at(find_report_part(&report, "", "reader-1", "lag"), "arrived"), 2);
    ck_assert_double_eq(
        number_at(find_report_part(&report, "update", "reader-1", "lag"), "arrived"), 1);
    ck_assert_uint_eq(json_array_size(report.parts), 2);
    free_fixture_and_report(&record, &report);
}

/* The first attempt receives 600 bytes and breaks off. The second runs from 50 s to 54 s. */
static const struct {
    double broken_s;
    uint64_t offset_bytes; /* of the second attempt, in a file of 1000 bytes */
    double transfer_s;
} resumptions[] = {
    {17, 600, 10}, /* all bytes are kept */
    {17, 0, 4},    /* they are discarded */
    {41, 600, 10}, /* they are kept, but the attempt stalled for 24 s */
};

TEST(kept_bytes_count_as_transfer, .end = ROWS(resumptions))
{
    struct lag_fixture record = new_lag_fixture();
    const uint64_t offset_bytes = resumptions[_i].offset_bytes;
    const struct {
        struct rp_observation seen;
        double at_s;
    } steps[] = {
        {{.kind = RP_SEE_DIAL}, 11},
        {{.kind = RP_SEE_FETCH_END, .value = RP_FETCH_FAILED, .value2 = 600},
         resumptions[_i].broken_s},
        {{.kind = RP_SEE_DIAL, .value2 = offset_bytes}, 50},
        {{.kind = RP_SEE_FETCH_END, .value = RP_FETCH_OK, .value2 = 1000 - offset_bytes}, 54},
    };
    commit_file(&record, "a", 11);
    observe_pull_event(&record, READER, RP_SEE_FILE_REGISTERED, "a", record.index, 11);
    observe_pull_event(&record, READER, RP_SEE_PULL_BEGIN, "a", 0, 11);
    for (size_t step = 0; step < sizeof steps / sizeof steps[0]; step += 1) {
        struct rp_observation seen = steps[step].seen;
        seen.path = rp_view_text("a");
        sim_lag_sees(record.copies, READER, &seen, seconds_to_ns(steps[step].at_s));
    }
    record_copy_arrival(&record, "a", READER, 54);
    sim_lag_story_ends(record.copies, seconds_to_ns(100));
    struct sim_lag_report report = end_run_and_build_report(&record);
    const json_t *slow = json_array_get(report.slow_copies, 0);
    ck_assert_double_eq(number_at(slow, "transfer"), resumptions[_i].transfer_s);
    ck_assert_double_eq(number_at(slow, "failed"), 43 - resumptions[_i].transfer_s);
    free_fixture_and_report(&record, &report);
}

/* A pull is refused, the node restarts, and a second attempt succeeds. Each second of the lag is
 * attributed to exactly one stage of the pull, so the stages add up to the lag. */
TEST(stages_add_up_to_the_lag)
{
    struct lag_fixture record = new_lag_fixture();
    commit_file(&record, "a", 11);
    observe_pull_event(&record, READER, RP_SEE_PULL_BEGIN, "a", 0,
                       11.5); /* for an earlier version */
    observe_pull_event(&record, READER, RP_SEE_DIAL, "a", 1, 11.5);
    observe_pull_event(&record, READER, RP_SEE_FILE_REGISTERED, "a", record.index, 12);
    observe_pull_event(&record, READER, RP_SEE_PULL_BEGIN, "a", 0, 14);
    observe_pull_event(&record, READER, RP_SEE_ATTEMPT_BEGIN, "a", 1, 14);
    observe_pull_event(&record, READER, RP_SEE_DIAL, "a", 1, 14);
    observe_pull_event(&record, READER, RP_SEE_FETCH_END, "a", RP_FETCH_NOT_ON_PEER, 15);
    sim_lag_life_ends(record.copies, READER, seconds_to_ns(17));
    (void)sim_lag_life_begins(record.copies, READER, rp_view_text("reader-1"),
                              rp_view_text("reader-1"), seconds_to_ns(27));
    observe_pull_event(&record, READER, RP_SEE_PULL_BEGIN, "a", 0, 28);
    observe_pull_event(&record, READER, RP_SEE_ATTEMPT_BEGIN, "a", 1, 28);
    observe_pull_event(&record, READER, RP_SEE_DIAL, "a", 1, 28);
    observe_pull_event(&record, READER, RP_SEE_FETCH_END, "a", RP_FETCH_OK, 32);
    record_copy_arrival(&record, "a", READER, 32.5);
    sim_lag_story_ends(record.copies, seconds_to_ns(100));
    struct sim_lag_report report = end_run_and_build_report(&record);
    static const double stages_s[SIM_LAG_STAGE_COUNT] = {
        [SIM_LAG_DOWN] = 10,  [SIM_LAG_UNHEARD] = 1,  [SIM_LAG_QUEUED] = 2,
        [SIM_LAG_FAILED] = 4, [SIM_LAG_TRANSFER] = 4, [SIM_LAG_VERIFY] = 0.5,
    };
    ck_assert_uint_eq(json_array_size(report.slow_copies), 1);
    ck_assert_uint_eq(json_array_size(report.stages), SIM_LAG_STAGE_COUNT);
    const json_t *slow = json_array_get(report.slow_copies, 0);
    for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT; stage += 1) {
        ck_assert_double_eq(number_at(slow, sim_lag_stages[stage].key), stages_s[stage]);
        ck_assert_double_eq(number_at(json_array_get(report.stages, stage), "seconds"),
                            stages_s[stage]);
    }
    ck_assert_double_eq(number_at(slow, "lag_s"), 21.5);
    ck_assert_str_eq(sim_json_get_text(slow, "server"), "writer-1");
    ck_assert_str_eq(sim_json_get_text(slow, "last_code"), "refused");
    ck_assert_double_eq(number_at(slow, "attempts"), 2);
    free_fixture_and_report(&record, &report);
}

/* Among thirty copies of increasing lag and one missing copy, the missing one is listed first. */
TEST(slowest_copies_come_first)
{
    struct lag_fixture record = new_lag_fixture();
    char paths[31][8];
    for (int i = 0; i <= 30; i += 1) {
        snprintf(paths[i], sizeof paths[i], "%d", i);
        commit_file(&record, paths[i], 11);
        if (i < 30) {
            record_copy_arrival(&record, paths[i], READER, 12 + i);
        }
    }
    sim_lag_story_ends(record.copies, seconds_to_ns(100));
    struct sim_lag_report report = end_run_and_build_report(&record);
    ck_assert_uint_eq(json_array_size(report.slow_copies), 20);
    ck_assert_str_eq(sim_json_get_text(json_array_get(report.slow_copies, 0), "path"), "30");
    ck_assert(json_is_null(json_object_get(json_array_get(report.slow_copies, 0), "lag_s")));
    for (size_t i = 1; i < 20; i += 1) {
        ck_assert_double_eq(number_at(json_array_get(report.slow_copies, i), "lag_s"),
                            31 - (double)i);
    }
    free_fixture_and_report(&record, &report);
}

/* Rows are sorted by commit, node and path. Commas, quotes and newlines do not break a row. */
TEST(csv_is_sorted_and_quoted)
{
    struct lag_fixture record = new_lag_fixture();
    start_node(&record, LATER, "reader-0", 10);
    commit_file(&record, "db/z", 11.25);
    commit_file(&record, "db/a,b\"c\n", 11.25);
    record_copy_arrival(&record, "db/z", READER, 11.25);
    sim_lag_story_ends(record.copies, seconds_to_ns(100));
    struct sim_lag_report report = end_run_and_build_report(&record);
    assert_csv(&record, "reader-0,\"db/a,b\"\"c\n\",1.250000000,,1.250000000,lag,missing,,,,,,\n"
                        "reader-0,db/z,1.250000000,,1.250000000,lag,missing,,,,,,\n"
                        "reader-1,\"db/a,b\"\"c\n\",1.250000000,,1.250000000,lag,missing,,,,,,\n"
                        "reader-1,db/"
                        "z,1.250000000,0.000000000,1.250000000,lag,arrived,0.000000000,0.000000000,"
                        "0.000000000,0.000000000,0.000000000,0.000000000\n");
    free_fixture_and_report(&record, &report);
}

/* ---- Quantiles and buckets --------------------------------------------------------------------- */

struct quantile_row {
    const char *name;
    size_t count;
    double p50_s, p90_s, p99_s, max_s;
};

static const struct quantile_row quantile_rows[] = {
    {"one copy is every quantile", 1, 1, 1, 1, 1},
    {"two: the median is the lower one", 2, 1, 2, 2, 2},
    {"ten", 10, 5, 9, 10, 10},
    {"a hundred", 100, 50, 90, 99, 100},
    {"a hundred and one", 101, 51, 91, 100, 101},
    {"a thousand", 1000, 500, 900, 990, 1000},
};

/* Quantiles use the nearest-rank method. The lags are 1, 2, 3, ... seconds, so each quantile equals its rank. */
TEST(quantiles_are_nearest_rank, .end = ROWS(quantile_rows))
{
    const struct quantile_row *row = &quantile_rows[_i];
    struct lag_fixture record = new_lag_fixture();
    for (size_t i = 0; i < row->count; i += 1) {
        char path[24];
        snprintf(path, sizeof path, "%zu", i);
        commit_file(&record, path, 11);
        record_copy_arrival(&record, path, READER, 12 + (double)i);
    }
    struct sim_lag_report report = end_run_and_build_report(&record);
    ck_assert_msg(report.all.p50_s == row->p50_s && report.all.p90_s == row->p90_s &&
                      report.all.p99_s == row->p99_s && report.all.max_s == row->max_s,
                  "%s (%d)", row->name, _i);
    free_fixture_and_report(&record, &report);
}

/* The lag histogram has 32 buckets per doubling. A lag goes into the first bucket whose upper bound
 * is at least that lag, which overstates it by at most 2.2 %. */
TEST(buckets_are_narrow_and_complete)
{
    struct lag_fixture record = new_lag_fixture();
    char paths[200][8];
    double lag_s = 1e-3;
    for (int i = 0; i < 200; i += 1, lag_s *= 1.05) {
        snprintf(paths[i], sizeof paths[i], "%d", i);
        commit_file(&record, paths[i], 11);
        record_copy_arrival(&record, paths[i], READER, 11 + lag_s);
    }
    sim_lag_story_ends(record.copies, seconds_to_ns(100));
    struct sim_lag_report report = end_run_and_build_report(&record);
    const json_t *buckets =
        json_object_get(find_report_part(&report, "", "reader-1", "lag"), "buckets");
    ck_assert_uint_eq(json_array_size(buckets), 200); /* lags are 5 % apart: one bucket each */
    lag_s = 1e-3;
    for (int i = 0; i < 200; i += 1, lag_s *= 1.05) {
        const json_t *bucket = json_array_get(buckets, (size_t)i);
        double bound_s = json_real_value(json_array_get(bucket, 0));
        ck_assert_int_eq(json_integer_value(json_array_get(bucket, 1)), 1);
        ck_assert_msg(bound_s >= lag_s * 0.999999 && bound_s <= lag_s * 1.022, "%d: %g, %g", i,
                      lag_s, bound_s);
    }
    free_fixture_and_report(&record, &report);
}

/* A run keeps a record of each copy. With a lag of milliseconds it is small, and any lag is read back exactly. */
TEST(ended_copies_are_small_and_exact)
{
    enum { FILES = 1000, LONG_LAG_BITS = 62 };
    struct lag_fixture record = new_lag_fixture();
    const rp_time_ns commit_ns = seconds_to_ns(11);
    rp_time_ns lags_ns[FILES + LONG_LAG_BITS];
    for (size_t file = 0; file < FILES + LONG_LAG_BITS; file += 1) {
        char path[8];
        snprintf(path, sizeof path, "%zu", file);
        commit_file(&record, path, 11);
    }
    for (size_t file = 0; file < FILES + LONG_LAG_BITS; file += 1) {
        char path[8];
        snprintf(path, sizeof path, "%zu", file);
        lags_ns[file] = file < FILES ? file * 50000 : 50000000 + (UINT64_C(1) << (file - FILES));
        sim_lag_arrives(record.copies, rp_view_text(path), READER, commit_ns + lags_ns[file]);
    }
    ck_assert_uint_le(record.copies->ended.count, (size_t)20 * FILES);
    struct lag_ended_copy copy;
    size_t count = 0;
    for (size_t cursor = 0; lag_next_ended(record.copies, &cursor, &copy); count += 1) {
        ck_assert_uint_eq(copy.version->number, count);
        ck_assert_uint_eq(copy.from_ns, commit_ns);
        ck_assert_uint_eq(copy.lag_ns, lags_ns[count]);
        ck_assert_uint_eq(copy.stages_ns[SIM_LAG_UNHEARD], lags_ns[count]);
    }
    ck_assert_uint_eq(count, FILES + LONG_LAG_BITS);
    free_fixture_and_report(&record, &(struct sim_lag_report){0});
}
