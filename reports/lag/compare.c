#include "reports/lag/compare.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "reports/lag/many_internal.h"

#define DEFAULT_FACTOR 1.05
/* The noise floor of each unit. If the old value is below it, a change is reported as a difference and not as a ratio.
 * A difference below it counts as 0. */
static const double floors[] = {
    [SIM_UNIT_SECONDS] = 1e-3, [SIM_UNIT_BYTES] = 1024, [SIM_UNIT_COUNT] = 1};
/* The largest number of random seeds to suggest. A change that needs more is about as large as the gate's limit. */
#define SEEDS_MAX 10000

const char *many_verdict_name(enum many_verdict verdict, enum sim_measure measure)
{
    static const char *const names[MANY_VERDICT_COUNT][2] = {
        [MANY_SLOWER] = {"slower", "more"},
        [MANY_FASTER] = {"faster", "less"},
        [MANY_SAME] = {"same", "same"},
        [MANY_CANNOT_TELL] = {"cannot tell", "cannot tell"}};
    return names[verdict][sim_measure_unit(measure) != SIM_UNIT_SECONDS];
}

/* ---- One change -------------------------------------------------------------------------------- */

struct old_new_samples {
    double *old, *new;   /* owned; a value for each run; equal indices form a pair */
    double *differences; /* owned; one for each pair, on the scale of the gate */
    size_t old_count, new_count, pair_count;
};

static void samples_clear(struct old_new_samples *sides)
{
    free(sides->old);
    free(sides->new);
    free(sides->differences);
}

/* Takes the logarithm if the gate is a factor, so that ratios can be compared as differences. */
static double to_gate_scale(const struct many_regression_gate *gate, double value)
{
    return gate->factor > 0 ? log(fmax(value, floors[sim_measure_unit(gate->measure)])) : value;
}

/* Pairs the old and new runs that have the same random seed. The runs of both groups are sorted by seed. */
static void pair_runs_by_seed(const struct many_result_set *old_set,
                              const struct many_result_set *new_set,
                              const struct many_metric_change *change,
                              struct old_new_samples *sides)
{
    size_t old_end = change->old->first_run + change->old->run_count;
    size_t new_end = change->new->first_run + change->new->run_count;
    for (size_t i = change->old->first_run, j = change->new->first_run;
         i < old_end &&j < new_end;) {
        const struct many_run *old = &old_set->runs[i], *new = &new_set->runs[j];
        double old_value = old->values[change->gate.measure],
               new_value = new->values[change->gate.measure];
        if (old->seed == new->seed && !isnan(old_value) && !isnan(new_value)) {
            sides->old[sides->pair_count] = old_value;
            sides->new[sides->pair_count] = new_value;
            sides->pair_count += 1;
        }
        i += old->seed <= new->seed;
        j += new->seed <= old->seed;
    }
    sides->old_count = sides->new_count = sides->pair_count;
}

static void compute_pair_differences(const struct many_regression_gate *gate,
                                     struct old_new_samples *sides)
{
    for (size_t i = 0; i < sides->pair_count; i++) {
        sides->differences[i] = many_subtract_allowing_inf(to_gate_scale(gate, sides->new[i]),
                                                           to_gate_scale(gate, sides->old[i]));
    }
}

static void values_to_gate_scale(const struct many_regression_gate *gate, double *values,
                                 size_t count)
{
    for (size_t i = 0; i < count; i++) {
        values[i] = to_gate_scale(gate, values[i]);
    }
}

/* Turns a percentage gate into an absolute one if the old median, `before`, is below the noise floor. */
static void use_absolute_gate_if_tiny(struct many_regression_gate *gate, double before)
{
    double floor = floors[sim_measure_unit(gate->measure)];
    if (gate->factor > 0 && before < floor) {
        *gate = (struct many_regression_gate){.measure = gate->measure, .amount = floor};
    }
}

/* Returns 0 for a difference that is below both the noise floor and the gate's limit, else the difference. */
static double zero_if_negligible(const struct many_regression_gate *gate, double difference)
{
    double floor = fmin(floors[sim_measure_unit(gate->measure)], gate->amount);
    return fabs(difference) < floor ? 0 : difference;
}

/* Converts an interval back to factors or differences. */
static struct many_interval interval_from_gate_scale(const struct many_regression_gate *gate,
                                                     struct many_interval interval)
{
    double *values[] = {&interval.value, &interval.low, &interval.high};
    for (size_t i = 0; i < sizeof values / sizeof values[0]; i++) {
        *values[i] = gate->factor > 0 ? exp(*values[i]) : zero_if_negligible(gate, *values[i]);
    }
    return interval;
}

/* Returns the least number of pairs that can reach a corrected p-value of 5 %. */
static size_t min_pairs_for_significance(size_t test_count)
{
    return (size_t)fmax(MANY_SEEDS_MIN, ceil(1 + log2(20 * (double)test_count)));
}

/* Estimates how many seeds would narrow the interval until it lies on one side of the limit, if the median stays where
 * it is. */
static size_t estimate_seeds_needed(const struct many_interval *change, double limit, size_t count,
                                    size_t test_count)
{
    size_t least = min_pairs_for_significance(test_count);
    if (count < least) {
        return least;
    }
    double half = (change->high - change->low) / 2;
    double distance = fabs(fabs(change->value) - limit);
    double seeds = (double)count * half * half / (distance * distance) + 1;
    return isfinite(seeds) && seeds <= SEEDS_MAX ? (size_t)fmax(seeds, (double)count + 1) : 0;
}

static void set_change_verdict(struct many_metric_change *change, double limit, size_t test_count)
{
    const struct many_interval *interval = &change->change;
    bool is_certain = change->probability < 0.05;
    if (interval->low > limit && is_certain) {
        change->verdict = MANY_SLOWER;
    } else if (interval->high < -limit && is_certain) {
        change->verdict = MANY_FASTER;
    } else if (interval->low >= -limit && interval->high <= limit) {
        change->verdict = MANY_SAME;
    } else {
        change->verdict = MANY_CANNOT_TELL;
        change->seeds_needed =
            change->pairs > 0 ? estimate_seeds_needed(interval, limit, change->pairs, test_count)
                              : 0;
    }
}

/* Missing copies and lost files are counted exactly, since any increase is a regression. */
static void compare_exact_counts(struct many_metric_change *change,
                                 const struct old_new_samples *sides)
{
    double before = 0, now = 0;
    for (size_t i = 0; i < sides->pair_count; i++) {
        before += sides->old[i];
        now += sides->new[i];
    }
    change->before = (struct many_interval){before, NAN, NAN};
    change->now = (struct many_interval){now, NAN, NAN};
    change->change = (struct many_interval){now - before, now - before, now - before};
    change->probability = 0;
}

static bool is_unchanged(const struct old_new_samples *sides)
{
    for (size_t i = 0; i < sides->pair_count; i++) {
        if (sides->differences[i] != 0) {
            return false;
        }
    }
    return sides->pair_count > 0;
}

static void compare_paired_medians(struct many_metric_change *change, struct old_new_samples *sides)
{
    size_t count = sides->pair_count;
    memcpy(sides->differences, sides->old, count * sizeof *sides->old);
    many_sort_ascending(sides->differences, count);
    change->before = many_median(sides->differences, count);
    use_absolute_gate_if_tiny(&change->gate, change->before.value);
    compute_pair_differences(&change->gate, sides);
    change->probability = many_wilcoxon_p_value(sides->differences, count);
    bool is_same = is_unchanged(sides);
    many_sort_ascending(sides->differences, count);
    change->change =
        is_same ? (struct many_interval){0, 0, 0} : many_median(sides->differences, count);
    many_sort_ascending(sides->new, count);
    change->now = many_median(sides->new, count);
}

/* Fills in all but the verdict, which needs the p-values of all changes. */
static void measure_change(const struct many_result_set *old_set,
                           const struct many_result_set *new_set, struct many_metric_change *change,
                           bool is_unpaired, struct old_new_samples *sides)
{
    if (is_unpaired) {
        sides->old_count =
            many_collect_metric_values(old_set, change->old, change->gate.measure, sides->old);
        sides->new_count =
            many_collect_metric_values(new_set, change->new, change->gate.measure, sides->new);
        change->pairs = sides->old_count < sides->new_count ? sides->old_count : sides->new_count;
    } else {
        pair_runs_by_seed(old_set, new_set, change, sides);
        change->pairs = sides->pair_count;
    }
    change->probability = 1;
    change->change = change->before = change->now = (struct many_interval){NAN, NAN, NAN};
    if (change->pairs == 0) {
        return;
    }
    if (!is_unpaired) {
        if (sim_measure_unit(change->gate.measure) == SIM_UNIT_COUNT) {
            compare_exact_counts(change, sides);
        } else {
            compare_paired_medians(change, sides);
        }
        return;
    }
    struct many_regression_gate *gate = &change->gate;
    many_sort_ascending(sides->old, sides->old_count);
    many_sort_ascending(sides->new, sides->new_count);
    change->before = many_median(sides->old, sides->old_count);
    change->now = many_median(sides->new, sides->new_count);
    use_absolute_gate_if_tiny(gate, change->before.value);
    values_to_gate_scale(gate, sides->old, sides->old_count);
    values_to_gate_scale(gate, sides->new, sides->new_count);
    change->change =
        many_median_difference(sides->old, sides->old_count, sides->new, sides->new_count);
    change->probability =
        many_mann_whitney_p_value(sides->old, sides->old_count, sides->new, sides->new_count);
}

/* ---- All changes ------------------------------------------------------------------------------- */

static void measure_all_changes(const struct many_result_set *old,
                                const struct many_result_set *new, bool is_unpaired,
                                struct many_comparison *comparison)
{
    size_t most = old->run_count > new->run_count ? old->run_count : new->run_count;
    struct old_new_samples sides = {.old = sim_calloc(most + 1, sizeof(double)),
                                    .new = sim_calloc(most + 1, sizeof(double)),
                                    .differences = sim_calloc(most + 1, sizeof(double))};
    double *probabilities = sim_calloc(comparison->count + 1, sizeof *probabilities);
    for (size_t i = 0; i < comparison->count; i++) {
        sides.old_count = sides.new_count = sides.pair_count = 0;
        measure_change(old, new, &comparison->changes[i], is_unpaired, &sides);
        probabilities[i] = comparison->changes[i].probability;
    }
    many_holm_correct(probabilities, comparison->count);
    for (size_t i = 0; i < comparison->count; i++) {
        comparison->changes[i].probability = probabilities[i];
    }
    free(probabilities);
    samples_clear(&sides);
}

static void set_all_verdicts(struct many_comparison *comparison, bool is_gated)
{
    for (size_t i = 0; i < comparison->count; i++) {
        struct many_metric_change *change = &comparison->changes[i];
        const struct many_regression_gate *gate = &change->gate;
        set_change_verdict(change, gate->factor > 0 ? log(gate->factor) : gate->amount,
                           comparison->count);
        change->change = interval_from_gate_scale(gate, change->change);
        change->fails_gate = is_gated && change->verdict == MANY_SLOWER;
        comparison->verdicts[change->verdict] += 1;
        comparison->failed_gates += change->fails_gate;
    }
}

static double mean_wall_time_s(const struct many_result_set *set)
{
    double sum_s = 0;
    for (size_t i = 0; i < set->run_count; i++) {
        sum_s += set->runs[i].wall_s;
    }
    return sum_s / (double)set->run_count;
}

/* A difference that several scenarios share is listed once. */
static void add_setting_differences(struct many_comparison *comparison,
                                    const struct many_run_group *old,
                                    const struct many_run_group *new)
{
    struct many_setting_difference list[MANY_DIFFERENCES_MAX];
    size_t count = many_list_changed_settings(old, new, list);
    for (size_t i = 0; i < count; i++) {
        char text[256], other[256];
        size_t at = 0;
        many_difference_text(&list[i], text);
        for (; at < comparison->difference_count; at++) {
            many_difference_text(&comparison->differences[at], other);
            if (strcmp(text, other) == 0) {
                break;
            }
        }
        if (at == comparison->difference_count && at < MANY_DIFFERENCES_MAX) {
            comparison->differences[comparison->difference_count++] = list[i];
        }
    }
}

static size_t count_unmatched_old_groups(const struct many_comparison *comparison,
                                         const struct many_result_set *old)
{
    bool *is_compared = sim_calloc(old->group_count + 1, sizeof *is_compared);
    size_t count = old->group_count;
    for (size_t i = 0; i < comparison->count; i++) {
        const size_t index = (size_t)(comparison->changes[i].old - old->groups);
        count -= !is_compared[index];
        is_compared[index] = true;
    }
    free(is_compared);
    return count;
}

int many_compare(const struct many_result_set *old, const struct many_result_set *new,
                 const struct many_regression_gate *gates, size_t gate_count, bool is_unpaired,
                 struct many_comparison *comparison_out, char note_out[REPORT_NOTE_BYTES])
{
    static const struct many_regression_gate defaults[] = {{SIM_MEASURE_LAG_P50, DEFAULT_FACTOR, 0},
                                                           {SIM_MEASURE_LAG_P99, DEFAULT_FACTOR, 0},
                                                           {SIM_MEASURE_MISSING, 0, 0}};
    bool is_gated = gate_count > 0, has_missing = !is_gated;
    const struct many_regression_gate *used = is_gated ? gates : defaults;
    size_t used_count = is_gated ? gate_count : sizeof defaults / sizeof defaults[0];
    for (size_t i = 0; i < gate_count; i++) {
        has_missing = has_missing || gates[i].measure == SIM_MEASURE_MISSING;
    }
    *comparison_out =
        (struct many_comparison){.changes = sim_calloc(new->group_count *(used_count + 1) + 1,
                                                       sizeof(struct many_metric_change))};
    for (size_t i = 0; i < new->group_count; i++) {
        const struct many_run_group *partner;
        int status = many_find_baseline_group(old, &new->groups[i], &partner, note_out);
        if (status != REPORT_OK) {
            return status;
        }
        comparison_out->only_new += partner == NULL;
        if (partner != NULL) {
            add_setting_differences(comparison_out, partner, &new->groups[i]);
        }
        for (size_t k = 0; partner != NULL && k < used_count + !has_missing; k++) {
            comparison_out->changes[comparison_out->count++] =
                (struct many_metric_change){.old = partner,
                                            .new = &new->groups[i],
                                            .gate = k < used_count ? used[k] : defaults[2]};
        }
    }
    comparison_out->only_old = count_unmatched_old_groups(comparison_out, old);
    is_unpaired = is_unpaired || old->is_traced || new->is_traced;
    comparison_out->is_unpaired = is_unpaired;
    comparison_out->is_old_unfinished = old->is_unfinished;
    comparison_out->wall_before_s = mean_wall_time_s(old);
    comparison_out->wall_now_s = mean_wall_time_s(new);
    measure_all_changes(old, new, is_unpaired, comparison_out);
    set_all_verdicts(comparison_out, is_gated);
    return many_check_comparable(comparison_out, old, new, note_out);
}

void many_comparison_clear(struct many_comparison *comparison)
{
    free(comparison->changes);
    *comparison = (struct many_comparison){0};
}

size_t many_comparison_seeds_required(const struct many_comparison *comparison)
{
    size_t least = min_pairs_for_significance(comparison->count);
    for (size_t i = 0; i < comparison->count; i++) {
        if (sim_measure_unit(comparison->changes[i].gate.measure) != SIM_UNIT_COUNT &&
            comparison->changes[i].pairs >= least) {
            return 0;
        }
    }
    return least;
}
