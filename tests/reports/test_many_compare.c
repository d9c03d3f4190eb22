/* Tests the verdicts of a comparison: real changes are found, noise is not, and too little data is
 * reported as such. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "reports/lag/limits.h"
#include "tests/lib/test.h"

#define RUNS_MAX 200

static char note[REPORT_NOTE_BYTES];

/* The runs of one scenario. Lags are log-normal, like those of real runs. */
struct comparison_side {
    struct many_run runs[RUNS_MAX];
    struct many_run_group group;
    struct many_result_set set;
};

static double draw_uniform(uint64_t *state)
{
    *state = *state * 6364136223846793005u + 1442695040888963407u;
    return ((double)(*state >> 11) + 0.5) / 9007199254740992.0;
}

/* Draws from a normal distribution. */
static double draw_normal(uint64_t *state)
{
    double radius = sqrt(-2 * log(draw_uniform(state)));
    return radius * cos(2 * 3.14159265358979 * draw_uniform(state));
}

static void set_lags(struct many_run *run, double lag_s)
{
    for (int i = 0; i < SIM_MEASURE_COUNT; i++) {
        run->values[i] = i < MANY_QUANTILES ? lag_s * (1 + i) : 0;
    }
}

static void generate_runs(struct comparison_side *side, size_t count, uint64_t first_seed,
                          uint64_t draws)
{
    static char path[] = "a.lua", name[] = "a", params[] = "";
    memset(side, 0, sizeof *side);
    for (size_t i = 0; i < count; i++) {
        side->runs[i].seed = first_seed + i;
        set_lags(&side->runs[i], exp(draw_normal(&draws)));
    }
    side->group = (struct many_run_group){
        .path = path, .scenario = name, .params = params, .run_count = count};
    side->set = (struct many_result_set){
        .runs = side->runs, .run_count = count, .groups = &side->group, .group_count = 1};
}

/* Multiplies the lags of each run by its own random factor. */
static void scale_lags_randomly(struct comparison_side *side, double median, double spread,
                                uint64_t *state)
{
    for (size_t i = 0; i < side->set.run_count; i++) {
        double factor = median * exp(spread * draw_normal(state));
        for (int k = 0; k < MANY_QUANTILES; k++) {
            side->runs[i].values[k] *= factor;
        }
    }
}

static struct many_metric_change compare_with_gate(const struct comparison_side *old,
                                                   const struct comparison_side *new,
                                                   const char *gate, bool is_unpaired)
{
    struct many_regression_gate gates[1];
    struct many_comparison comparison;
    ck_assert_msg(many_gate_parse(gate, gates, note), "%s", note);
    int status = many_compare(&old->set, &new->set, gates, 1, is_unpaired, &comparison, note);
    ck_assert_msg(status == REPORT_OK, "%s", note);
    struct many_metric_change first = comparison.changes[0];
    many_comparison_clear(&comparison);
    return first;
}

static const struct {
    const char *name;
    double median, spread;
    enum many_verdict verdict;
    int at_least, at_most; /* out of 100 repetitions */
} repetitions[] = {
    {"15 % slower", 1.15, 0.1, MANY_SLOWER, 95, 100},
    {"nothing changed", 1.00, 0.1, MANY_SLOWER, 0, 5},
    {"nothing changed", 1.00, 0.1, MANY_FASTER, 0, 5},
    {"15 % faster", 1 / 1.15, 0.1, MANY_FASTER, 95, 100},
    {"nothing changed, and it is noisy", 1.00, 0.5, MANY_SLOWER, 0, 5},
    {"as much slower as it may be", 1.05, 0.1, MANY_SLOWER, 0, 5},
};

/* In 40 pairs of runs, each new run is slower by its own random factor. The variation between seeds
 * is far larger. */
TEST(only_a_real_change_is_one, .end = ROWS(repetitions))
{
    struct comparison_side old, new;
    uint64_t state = 1;
    int found = 0;
    for (uint64_t round = 0; round < 100; round++) {
        generate_runs(&old, 40, 1, round);
        generate_runs(&new, 40, 1, round);
        scale_lags_randomly(&new, repetitions[_i].median, repetitions[_i].spread, &state);
        found +=
            compare_with_gate(&old, &new, "lag.p99=5%", false).verdict == repetitions[_i].verdict;
    }
    ck_assert_msg(found >= repetitions[_i].at_least && found <= repetitions[_i].at_most,
                  "%s: %d of 100", repetitions[_i].name, found);
}

/* Different seeds of the same program differ only by noise, which must not be reported as a
 * change. */
TEST(other_seeds_of_one_program_are_not_slower)
{
    struct comparison_side old, new;
    int slower = 0, faster = 0;
    for (uint64_t round = 0; round < 200; round++) {
        generate_runs(&old, 20, 1, 2 * round);
        generate_runs(&new, 20, 21, 2 * round + 1);
        enum many_verdict verdict = compare_with_gate(&old, &new, "lag.p99=5%", true).verdict;
        slower += verdict == MANY_SLOWER;
        faster += verdict == MANY_FASTER;
    }
    ck_assert_msg(slower <= 10 && faster <= 10, "%d slower, %d faster", slower, faster);
    generate_runs(&new, 20, 21, 1);
    scale_lags_randomly(&new, 100, 0.1, &(uint64_t){1});
    ck_assert_int_eq(compare_with_gate(&old, &new, "lag.p99=5%", true).verdict, MANY_SLOWER);
}

static const struct {
    const char *name, *gate;
    double factor, added;
    size_t count;
    enum many_verdict verdict;
} cases[] = {
    {"the same runs", "lag.p99=0%", 1, 0, 20, MANY_SAME},
    {"one run, and it is the same", "lag.p99=5%", 1, 0, 1, MANY_SAME},
    {"20 % slower", "lag.p99=5%", 1.2, 0, 20, MANY_SLOWER},
    {"20 % slower, and it may be", "lag.p99=30%", 1.2, 0, 20, MANY_SAME},
    {"20 % slower in five runs", "lag.p99=5%", 1.2, 0, 5, MANY_CANNOT_TELL},
    {"100 ms slower", "lag.p50=50ms", 1, 0.1, 20, MANY_SLOWER},
    {"100 ms slower, and it may be", "lag.p50=200ms", 1, 0.1, 20, MANY_SAME},
    {"never", "lag.max=50%", INFINITY, 0, 20, MANY_SLOWER},
};

TEST(a_limit_decides, .end = ROWS(cases))
{
    struct comparison_side old, new;
    generate_runs(&old, cases[_i].count, 1, 7);
    generate_runs(&new, cases[_i].count, 1, 7);
    for (size_t i = 0; i < cases[_i].count; i++) {
        for (int k = 0; k < MANY_QUANTILES; k++) {
            new.runs[i].values[k] = new.runs[i].values[k] * cases[_i].factor + cases[_i].added;
        }
    }
    struct many_metric_change found = compare_with_gate(&old, &new, cases[_i].gate, false);
    ck_assert_msg(found.verdict == cases[_i].verdict, "%s: %s", cases[_i].name,
                  many_verdict_name(found.verdict, found.gate.measure));
    ck_assert(found.fails_gate == (found.verdict == MANY_SLOWER));
    ck_assert(found.verdict != MANY_CANNOT_TELL || found.seeds_needed >= MANY_SEEDS_MIN);
}

/* The verdict "cannot tell" comes with a suggested number of random seeds, and that many are enough
 * for a definite verdict. */
TEST(as_many_seeds_as_it_says_will_do)
{
    struct comparison_side old, new;
    uint64_t state = 3;
    int told = 0, asked = 0;
    for (uint64_t round = 0; round < 50; round++) {
        size_t count = 12;
        for (int attempt = 0; attempt < 2; attempt++) {
            generate_runs(&old, count, 1, round);
            generate_runs(&new, count, 1, round);
            scale_lags_randomly(&new, 1.15, 0.2, &state);
            struct many_metric_change found = compare_with_gate(&old, &new, "lag.p99=5%", false);
            asked += attempt == 1;
            told += attempt == 1 && found.verdict != MANY_CANNOT_TELL;
            if (found.verdict != MANY_CANNOT_TELL || found.seeds_needed == 0 ||
                found.seeds_needed > RUNS_MAX) {
                break;
            }
            count = found.seeds_needed;
        }
    }
    ck_assert_msg(asked >= 10 && told * 2 >= asked, "%d of %d", told, asked);
}

/* One more file copy that never arrived fails every regression gate, even if other metrics improved. */
TEST(a_missing_copy_closes_every_gate)
{
    struct comparison_side old, new;
    struct many_regression_gate gate;
    struct many_comparison comparison;
    generate_runs(&old, 8, 1, 7);
    generate_runs(&new, 8, 1, 7);
    new.runs[5].values[SIM_MEASURE_MISSING] = 1;
    ck_assert(many_gate_parse("lag.p50=50%", &gate, note));
    ck_assert_int_eq(many_compare(&old.set, &new.set, &gate, 1, false, &comparison, note),
                     REPORT_OK);
    ck_assert_uint_eq(comparison.failed_gates, 1);
    ck_assert_int_eq(comparison.changes[1].gate.measure, SIM_MEASURE_MISSING);
    many_comparison_clear(&comparison);
    ck_assert_int_eq(many_compare(&old.set, &new.set, NULL, 0, false, &comparison, note),
                     REPORT_OK);
    ck_assert_uint_eq(comparison.failed_gates, 0);
    ck_assert_uint_eq(comparison.verdicts[MANY_SLOWER], 1);
    many_comparison_clear(&comparison);
    ck_assert(compare_with_gate(&old, &new, "missing=0", false).fails_gate);
    ck_assert(!compare_with_gate(&old, &new, "missing=1", false).fails_gate);
}

TEST(strangers_are_not_compared)
{
    struct comparison_side old, new;
    struct many_comparison comparison;
    generate_runs(&old, 8, 1, 7);
    generate_runs(&new, 8, 9, 7);
    ck_assert_int_eq(many_compare(&old.set, &new.set, NULL, 0, false, &comparison, note),
                     REPORT_ERR_READ);
    ck_assert_ptr_nonnull(strstr(note, "--unpaired"));
    many_comparison_clear(&comparison);
    char other[] = "b";
    new.group.scenario = other;
    ck_assert_int_eq(many_compare(&old.set, &new.set, NULL, 0, true, &comparison, note),
                     REPORT_ERR_READ);
    ck_assert_ptr_nonnull(strstr(note, "no scenario in common: b here, and a in --against"));
    many_comparison_clear(&comparison);
    generate_runs(&new, 8, 1, 7);
    for (size_t i = 0; i < 8; i++) {
        new.runs[i].values[SIM_MEASURE_BEHIND] = NAN;
    }
    const struct many_regression_gate behind = {.measure = SIM_MEASURE_BEHIND, .factor = 1.05};
    ck_assert_int_eq(many_compare(&old.set, &new.set, &behind, 1, false, &comparison, note),
                     REPORT_OK); /* missing copies can be compared */
    ck_assert_int_eq(comparison.changes[0].verdict, MANY_CANNOT_TELL);
    ck_assert_uint_eq(comparison.changes[0].seeds_needed, 0);
    many_comparison_clear(&comparison);
}

static const struct {
    const char *name;
    struct {
        char name[32], value[4];
        enum many_setting_kind kind;
    } before, now;    /* an empty name means unset */
    const char *text; /* describes the difference, or NULL */
} differences[] = {
    {"the default is a value",
     {"", "", MANY_PARAM},
     {"replication_pull_workers", "8", MANY_CONFIG},
     "replication_pull_workers: 4 -> 8"},
    {"the default is set",
     {"", "", MANY_PARAM},
     {"replication_pull_workers", "4", MANY_CONFIG},
     NULL},
    {"taken away again",
     {"replication_pull_workers", "8", MANY_CONFIG},
     {"", "", MANY_PARAM},
     "replication_pull_workers: 8 -> 4"},
    {"a parameter", {"files", "3", MANY_PARAM}, {"files", "4", MANY_PARAM}, "files: 3 -> 4"},
    {"a new parameter", {"", "", MANY_PARAM}, {"files", "4", MANY_PARAM}, "files: not set -> 4"},
    {"another program",
     {"replisim", "1", MANY_ORIGIN},
     {"replisim", "2", MANY_ORIGIN},
     "replisim: 1 -> 2"},
    {"a program that is not known", {"", "", MANY_PARAM}, {"replisim", "2", MANY_ORIGIN}, NULL},
    {"the scenario", {"x/a.lua", "1", MANY_FILE}, {"y/a.lua", "2", MANY_FILE}, "a.lua has changed"},
    {"the scenario in another folder",
     {"x/a.lua", "1", MANY_FILE},
     {"y/a.lua", "1", MANY_FILE},
     NULL},
};

static void set_side_setting(struct comparison_side *side, struct many_setting settings[2],
                             const char *name, const char *value, enum many_setting_kind kind)
{
    settings[1] = (struct many_setting){name, value, kind};
    side->group.settings = settings;
    side->group.setting_count = name[0] != '\0' ? 2 : 1;
}

/* Differing settings are named in the comparison, and never prevent it. */
TEST(other_settings_are_compared_and_named, .end = ROWS(differences))
{
    struct comparison_side old, new;
    struct many_comparison comparison;
    char release[] = "release", current[] = "current", text[256];
    struct many_setting before[2] = {{release, current, MANY_ORIGIN}};
    struct many_setting now[2] = {{release, current, MANY_ORIGIN}};
    generate_runs(&old, 8, 1, 7);
    generate_runs(&new, 8, 1, 7);
    set_side_setting(&old, before, differences[_i].before.name, differences[_i].before.value,
                     differences[_i].before.kind);
    set_side_setting(&new, now, differences[_i].now.name, differences[_i].now.value,
                     differences[_i].now.kind);
    ck_assert_int_eq(many_compare(&old.set, &new.set, NULL, 0, false, &comparison, note),
                     REPORT_OK);
    ck_assert_msg(comparison.difference_count == (differences[_i].text != NULL), "%s: %zu",
                  differences[_i].name, comparison.difference_count);
    if (differences[_i].text != NULL) {
        many_difference_text(&comparison.differences[0], text);
        ck_assert_str_eq(text, differences[_i].text);
    }
    many_comparison_clear(&comparison);
}

static const struct {
    const char *name;
    double before_s, now_s;
    enum many_verdict verdict;
    double change; /* absolute difference in seconds */
} tiny[] = {{"ten times nothing much", 0.00005, 0.0005, MANY_SAME, 0},
            {"nothing, and nothing", 0, 0, MANY_SAME, 0},
            {"from nothing to seconds", 0, 2, MANY_SLOWER, 2}};

/* A microsecond added to several seconds is not reported as a change, although 200 ms would be. */
TEST(next_to_no_difference_is_none)
{
    struct comparison_side old, new;
    generate_runs(&old, 8, 1, 7);
    generate_runs(&new, 8, 1, 7);
    for (size_t i = 0; i < 8; i++) {
        set_lags(&old.runs[i], 8);
        set_lags(&new.runs[i], 8.000001);
    }
    ck_assert_double_eq(compare_with_gate(&old, &new, "lag.p50=200ms", false).change.high, 0);
    ck_assert_double_gt(compare_with_gate(&old, &new, "lag.p50=0ms", false).change.high, 0);
    ck_assert(compare_with_gate(&old, &new, "lag.p50=0ms", false).fails_gate);
}

/* Tiny baselines get no ratio: 0.05 ms to 0.5 ms is not "+900 %", and 0 to 2 s is not "2,000,000
 * times". */
TEST(next_to_nothing_has_no_percentage, .end = ROWS(tiny))
{
    struct comparison_side old, new;
    generate_runs(&old, 8, 1, 7);
    generate_runs(&new, 8, 1, 7);
    for (size_t i = 0; i < 8; i++) {
        set_lags(&old.runs[i], tiny[_i].before_s);
        set_lags(&new.runs[i], tiny[_i].now_s);
    }
    struct many_metric_change found = compare_with_gate(&old, &new, "lag.p50=5%", false);
    ck_assert_msg(found.verdict == tiny[_i].verdict, "%s", tiny[_i].name);
    ck_assert_double_eq(found.gate.factor, 0);
    ck_assert_double_eq_tol(found.change.value, tiny[_i].change, 1e-12);
    ck_assert_double_eq_tol(found.before.value, tiny[_i].before_s, 1e-12);
}

/* A gate with an absolute limit needs no baseline. It fails if one run is above the limit, and a
 * copy that never arrived exceeds any limit. */
TEST(no_run_may_be_above_a_limit, .end = 5)
{
    static const struct {
        const char *text;
        bool is_exceeded;
    } rows[] = {{"lag.max=3s", false},
                {"lag.max=2s", true},
                {"missing=0", true},
                {"missing=1", false},
                {"stale.max=1h", true}};
    struct comparison_side side;
    struct many_regression_gate limit;
    struct many_limit_results limits;
    generate_runs(&side, 4, 1, 7);
    for (size_t i = 0; i < 4; i++) {
        set_lags(&side.runs[i], 0.5);
    }
    side.runs[2].values[SIM_MEASURE_LAG_MAX] = 2.5;
    side.runs[2].values[SIM_MEASURE_MISSING] = 1;
    side.runs[2].values[SIM_MEASURE_STALE_MAX] = INFINITY;
    ck_assert(many_limit_parse(rows[_i].text, &limit, note));
    ck_assert_int_eq(many_limits_check(&side.set, &limit, 1, &limits, note), REPORT_OK);
    ck_assert_msg(limits.exceeded == rows[_i].is_exceeded, "%s", rows[_i].text);
    ck_assert_uint_eq(limits.list[0].worst->seed, 3);
    many_limits_clear(&limits);
    side.runs[0].values[limit.measure] = NAN;
    side.runs[0].copies = 1;
    ck_assert_int_eq(many_limits_check(&side.set, &limit, 1, &limits, note), REPORT_ERR_READ);
    many_limits_clear(&limits);
    ck_assert(!many_limit_parse("lag.max=5%", &limit, note));
    ck_assert_str_eq(note, "--at-most lag.max=5%: the limit is not a duration such as 200ms");
}

static const struct {
    const char *text,
        *word; /* `word` is part of the expected error, or NULL if `text` is a valid gate */
} gates[] = {{"lag.p99=5%", NULL},
             {"stale.max=1m30s", NULL},
             {"bytes=10MiB", NULL},
             {"missing=3", NULL},
             {"missing=3%", "not a whole number"},
             {"lag.p98=5%", "one of lag.p50, lag.p90"},
             {"lag.p99", "WHAT=LIMIT"},
             {"lag.p99=", "neither a percentage"},
             {"lag.p99=-5%", "neither a percentage"},
             {"lag.p99=5%%", "neither a percentage"},
             {"bytes=5s", "nor a size"}};

TEST(a_wrong_gate_is_told, .end = ROWS(gates))
{
    struct many_regression_gate gate;
    bool is_good = many_gate_parse(gates[_i].text, &gate, note);
    ck_assert_msg(is_good == (gates[_i].word == NULL), "%s", gates[_i].text);
    ck_assert_msg(is_good || strstr(note, gates[_i].word) != NULL, "%s", note);
}

/* ---- Statistical tests ----------------------------------------------------------------------- */

/* Checks the p-values of the rank tests against published tables. For example, the Wilcoxon test
 * gives 2 / 2^6 for six positive differences. */
TEST(probabilities_are_those_of_all_flips)
{
    double up[] = {1, 2, 3, 4, 5, 6}, mixed[] = {-1, 2, 3, 4, 5, 6, 7, 8};
    double ties[] = {1, 1, 1, 1, 1, 1, 0, 0};
    ck_assert_double_eq_tol(many_wilcoxon_p_value(up, 6), 2.0 / 64, 1e-12);
    ck_assert_double_eq_tol(many_wilcoxon_p_value(mixed, 8), 4.0 / 256, 1e-12);
    ck_assert_double_eq_tol(many_wilcoxon_p_value(ties, 8), 2.0 / 64, 1e-12);
    ck_assert_double_eq(many_wilcoxon_p_value(ties + 6, 2), 1);
    double far[] = {7, 8, 9, 10, 11, 12};
    ck_assert_double_lt(many_mann_whitney_p_value(up, 6, far, 6), 0.01);
    ck_assert_double_gt(many_mann_whitney_p_value(up, 6, up, 6), 0.9);
    double probabilities[] = {0.04, 0.01, 0.03};
    many_holm_correct(probabilities, 3);
    ck_assert_double_eq_tol(probabilities[0], 0.06, 1e-12);
    ck_assert_double_eq_tol(probabilities[1], 0.03, 1e-12);
    ck_assert_double_eq_tol(probabilities[2], 0.06, 1e-12);
}

/* The confidence interval of a median contains the true median in 95 of 100 cases, for any
 * distribution. */
TEST(an_interval_holds_what_it_promises, .end = 3)
{
    static const size_t counts[] = {6, 20, 101};
    uint64_t state = 5;
    int held = 0;
    for (int round = 0; round < 2000; round++) {
        double values[101];
        for (size_t i = 0; i < counts[_i]; i++) {
            values[i] = exp(3 * draw_normal(&state));
        }
        many_sort_ascending(values, counts[_i]);
        struct many_interval median = many_median(values, counts[_i]);
        held += median.low <= 1 && 1 <= median.high;
    }
    ck_assert_msg(held >= 1880 && held < 2000, "%d of 2000 with %zu", held, counts[_i]);
}

TEST_DEFAULTS(.timeout_s = 20)
