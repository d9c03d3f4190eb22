/* Tests metrics over many runs: how they are read from databases, and their confidence
 * intervals. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "reports/lag/report.h"
#include "tests/lib/test.h"
#include "tests/sim/search/sweep_files.h"

static const struct many_query whole_run = {.fresh_s = 1};

static int read_result_databases(const char *const *paths, size_t count,
                                 const struct many_query *query, struct many_result_set *set)
{
    int status = REPORT_OK;
    *set = (struct many_result_set){0};
    for (size_t i = 0; i < count && status == REPORT_OK; i++) {
        char ignored[SWEEP_NOTE_BYTES];
        struct sweep_db *db = NULL;
        status =
            sweep_db_skim(paths[i], &db, note) == SWEEP_OK
                ? many_read_database(
                      set, &(struct many_results_database){sweep_db_handle(db), paths[i], false},
                      query, note)
                : REPORT_ERR_READ;
        (void)sweep_db_close(db, ignored);
    }
    return status == REPORT_OK ? many_sort_and_validate(set, query, note) : status;
}

static int read_result_database(const char *path, const struct many_query *query,
                                struct many_result_set *set)
{
    return read_result_databases(&path, 1, query, set);
}

/* ---- Estimates --------------------------------------------------------------------------------- */

static double draw_uniform(uint64_t *state)
{
    *state = *state * 6364136223846793005u + 1442695040888963407u;
    return ((double)(*state >> 11) + 0.5) / 9007199254740992.0;
}

static double draw_normal(uint64_t *state)
{
    double radius = sqrt(-2 * log(draw_uniform(state)));
    return radius * cos(2 * 3.14159265358979 * draw_uniform(state));
}

#define RUNS   30
#define COPIES 200

/* Copies of one run are correlated: half of the variance of their lags comes from the run. */
static void draw_correlated_runs(struct many_result_set *set, struct many_run_group *group,
                                 struct many_run *runs, struct many_histogram_bin *bins,
                                 uint64_t *state)
{
    *group = (struct many_run_group){.run_count = RUNS, .number_end = RUNS, .bins = bins};
    *set = (struct many_result_set){
        .runs = runs, .run_count = RUNS, .groups = group, .group_count = 1};
    for (uint32_t i = 0; i < RUNS; i++) {
        double shared = draw_normal(state);
        runs[i] = (struct many_run){.number = i, .is_distributed = true, .copies = COPIES};
        for (size_t k = 0; k < COPIES; k++) {
            double lag_s = 0.1 * exp(shared + draw_normal(state));
            bins[group->bin_count++] =
                (struct many_histogram_bin){i, (uint16_t)sim_lag_nearest_merged_bucket(lag_s), 1};
            runs[i].values[SIM_MEASURE_LAG_MAX] = fmax(runs[i].values[SIM_MEASURE_LAG_MAX], lag_s);
        }
    }
}

/* The lags of 6,000 file copies from 30 runs are only 30 independent samples. A confidence interval
 * that treated all 6,000 as independent would usually miss the true value. */
TEST(an_interval_over_copies_allows_for_runs, .end = 3)
{
    static struct many_run runs[RUNS];
    static struct many_histogram_bin bins[RUNS * COPIES];
    static const double truths[] = {0.1, 0.6126,
                                    2.6845}; /* true quantiles of the log-normal lags */
    uint64_t state = 11;
    int held = 0;
    for (int round = 0; round < 300; round++) {
        struct many_result_set set;
        struct many_run_group group;
        struct many_summary summary;
        draw_correlated_runs(&set, &group, runs, bins, &state);
        many_summarize(&set, &group, &summary);
        const struct many_interval *lag = &summary.lag[_i];
        ck_assert(lag->low <= lag->value && !(lag->high < lag->value));
        held += lag->low <= truths[_i] * 1.011 && !(lag->high * 1.011 < truths[_i]);
    }
    /* The nominal coverage is 95 %. With 30 runs it is slightly lower in the tail of the
     * distribution. */
    ck_assert_msg(held >= (_i == 2 ? 260 : 275), "%d of 300", held);
}

/* ---- Reading ----------------------------------------------------------------------------------- */

static void execute_sql(const char *path, const char *sql)
{
    char answer[200];
    query(path, sql, answer);
}

/* Each generated run has 40 file copies, of which 39 arrived, and one time window that contains ten copies. */
TEST(a_database_is_read_as_it_is_written)
{
    struct many_result_set set;
    struct many_report report;
    const struct many_query window = {.window = "update", .fresh_s = 1};
    fill("a.db", 1, 8);
    ck_assert_msg(read_result_database("a.db", &whole_run, &set) == REPORT_OK, "%s", note);
    many_report_init(&report, &set, &whole_run);
    ck_assert_uint_eq(set.group_count, 1);
    ck_assert_str_eq(set.groups[0].path, "scenarios/fill.lua");
    ck_assert_str_eq(set.groups[0].params, "readers=3");
    const struct many_summary *summary = &report.summaries[0];
    ck_assert_uint_eq(summary->copies, 320);
    ck_assert_double_eq_tol(summary->lag[SIM_MEASURE_LAG_P50].value, 0.01, 0.0002);
    ck_assert(isinf(summary->lag[SIM_MEASURE_LAG_P99].value));
    ck_assert_uint_eq(summary->watched_runs, 8);
    ck_assert_uint_eq(summary->behind_runs, 8);
    ck_assert_double_eq(summary->stages_s[SIM_LAG_DOWN], 8 * 2.5);
    ck_assert_uint_eq(set.groups[0].slow_count, 8);
    ck_assert(isinf(set.groups[0].slow[0].lag_s));
    ck_assert_uint_eq(set.groups[0].transfers[0].refused, 16);
    many_report_clear(&report);
    many_clear(&set);
    ck_assert_msg(read_result_database("a.db", &window, &set) == REPORT_OK, "%s", note);
    ck_assert_double_eq(set.runs[0].values[SIM_MEASURE_MISSING], 0);
    ck_assert_double_eq_tol(set.runs[0].values[SIM_MEASURE_LAG_P99], 0.02, 0.0005);
    ck_assert_uint_eq(set.runs[0].copies, 10);
    many_clear(&set);
}

/* Results from older replisim versions left copies that never arrived out of their percentiles. The
 * report includes those copies. */
TEST(older_results_count_what_is_missing)
{
    struct many_result_set set;
    fill("a.db", 1, 1);
    execute_sql("a.db", "DELETE FROM lag_part");
    execute_sql("a.db",
                "UPDATE run SET lag_count = 100, lag_unbounded = 5, lag_p90 = 0.2, lag_p99 = 0.3,"
                " lag_max = 0.4");
    ck_assert_int_eq(read_result_database("a.db", &whole_run, &set), REPORT_OK);
    ck_assert_double_eq(set.runs[0].values[SIM_MEASURE_LAG_P90], 0.2);
    ck_assert(isinf(set.runs[0].values[SIM_MEASURE_LAG_P99]));
    ck_assert(isinf(set.runs[0].values[SIM_MEASURE_LAG_MAX]));
    many_clear(&set);
}

/* Two files may contain the same run, as overlapping shards do, but not two different results for
 * it. */
TEST(a_run_counts_once)
{
    static const char *const paths[] = {"a.db", "b.db"};
    struct many_result_set set;
    fill("a.db", 1, 8);
    fill("b.db", 5, 12);
    ck_assert_msg(read_result_databases(paths, 2, &whole_run, &set) == REPORT_OK, "%s", note);
    ck_assert_uint_eq(set.run_count, 12);
    ck_assert_uint_eq(set.groups[0].nodes[0].ends[SIM_LAG_ARRIVED], 468);
    many_clear(&set);
    execute_sql("b.db", "UPDATE run SET fingerprint = 'another' WHERE seed = 6");
    ck_assert_int_eq(read_result_databases(paths, 2, &whole_run, &set), REPORT_ERR_READ);
    ck_assert_msg(
        strstr(note, "a.db and b.db have two results of scenarios/fill.lua with seed 6") == note,
        "%s", note);
    many_clear(&set);
}

/* A corrupt results database must not crash the reader: the file is untrusted, and its pages are
 * not validated in advance. */
TEST(changed_bytes_never_crash)
{
    size_t size_bytes;
    uint32_t state = 7;
    fill("a.db", 1, 6);
    char *bytes = slurp("a.db", &size_bytes);
    FILE *nowhere = fopen("/dev/null", "w");
    for (int round = 0; round < 150; round++) {
        struct many_result_set set;
        struct many_report report;
        size_t at = draw(&state) % size_bytes;
        char byte = bytes[at];
        bytes[at] = (char)draw(&state);
        spill("b.db", bytes, size_bytes);
        bytes[at] = byte;
        if (read_result_database("b.db", &whole_run, &set) == REPORT_OK) {
            many_report_init(&report, &set, &whole_run);
            for (enum many_form form = MANY_TERMINAL; form <= MANY_JSON; form++) {
                many_report_print(&report, form, &(struct many_terminal_colours){"", "", "", ""},
                                  nowhere);
            }
            many_report_clear(&report);
        }
        many_clear(&set);
    }
    fclose(nowhere);
    free(bytes);
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown, .timeout_s = 60)
