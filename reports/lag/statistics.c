#include "reports/lag/statistics.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"

/* With more values than this, a sum of ranks is close enough to a normal distribution. */
#define EXACT_MAX 60

static int compare_doubles(const void *left_pointer, const void *right_pointer)
{
    double left = *(const double *)left_pointer, right = *(const double *)right_pointer;
    return (left > right) - (left < right);
}

void many_sort_ascending(double *values, size_t count)
{
    if (count > 1) {
        qsort(values, count, sizeof *values, compare_doubles);
    }
}

size_t many_quantile_index(size_t count, double share)
{
    double rank = ceil(share * (double)count - 1e-9);
    return rank < 1 ? 0 : rank > (double)count ? count - 1 : (size_t)rank - 1;
}

/* ---- Medians ----------------------------------------------------------------------------------- */

/* Returns how many of `count` sorted values can be cut from each end so that the true median lies outside the rest
 * with a probability of at most `risk`, or -1 if even the full range is too narrow. The number of values below the
 * median has a binomial distribution. */
static long median_interval_trim_count(size_t count, double risk)
{
    double n = (double)count, tail = 0;
    long cut = -1;
    for (size_t heads = 0; heads < count / 2; heads++) {
        double k = (double)heads;
        tail += exp(lgamma(n + 1) - lgamma(k + 1) - lgamma(n - k + 1) - n * log(2));
        if (2 * tail > risk) {
            break;
        }
        cut = (long)heads;
    }
    return cut;
}

static double median_of_sorted(const double *sorted, size_t count)
{
    double low = sorted[(count - 1) / 2], high = sorted[count / 2];
    /* Return equal values directly, without adding them. */
    return low == high ? low : (low + high) / 2;
}

static struct many_interval median_with_interval(const double *sorted, size_t count, double risk)
{
    struct many_interval median = {median_of_sorted(sorted, count), NAN, NAN};
    long cut = median_interval_trim_count(count, risk);
    if (cut >= 0) {
        median.low = sorted[cut];
        median.high = sorted[count - 1 - (size_t)cut];
    }
    return median;
}

struct many_interval many_median(const double *sorted, size_t count)
{
    return median_with_interval(sorted, count, 0.05);
}

double many_subtract_allowing_inf(double from, double amount)
{
    return from == amount ? 0 : from - amount;
}

/* Each median gets a 97.5 % confidence interval, so that both intervals together have at least 95 % confidence. */
struct many_interval many_median_difference(const double *old, size_t old_count, const double *new,
                                            size_t new_count)
{
    struct many_interval before = median_with_interval(old, old_count, 0.025);
    struct many_interval now = median_with_interval(new, new_count, 0.025);
    return (struct many_interval){many_subtract_allowing_inf(now.value, before.value),
                                  many_subtract_allowing_inf(now.low, before.high),
                                  many_subtract_allowing_inf(now.high, before.low)};
}

/* ---- Tests ------------------------------------------------------------------------------------- */

/* Returns the probability that a normal variable lies beyond `z` on either side. */
static double normal_two_sided_p_value(double z)
{
    return erfc(fabs(z) / sqrt(2));
}

static int compare_absolute_values(const void *left_pointer, const void *right_pointer)
{
    double left = fabs(*(const double *)left_pointer), right = fabs(*(const double *)right_pointer);
    return (left > right) - (left < right);
}

/* Ties share the mean of their ranks, so ranks are doubled to keep them whole. The distribution of the sum over all
 * choices of signs is built up one rank at a time. */
static double signed_rank_exact_p_value(const size_t *ranks, size_t count, size_t sum)
{
    double ways[EXACT_MAX * (EXACT_MAX + 1) + 1];
    size_t most = count * (count + 1);
    double below = 0, above = 0;
    memset(ways, 0, sizeof ways);
    ways[0] = 1;
    for (size_t i = 0; i < count; i++) {
        for (size_t at = most + 1; at-- > 0;) {
            ways[at] = (ways[at] + (at >= ranks[i] ? ways[at - ranks[i]] : 0)) / 2;
        }
    }
    for (size_t at = 0; at <= most; at++) {
        below += at <= sum ? ways[at] : 0;
        above += at >= sum ? ways[at] : 0;
    }
    return fmin(1, 2 * fmin(below, above));
}

static double signed_rank_p_value(double *differences, size_t *ranks, size_t count)
{
    double sum = 0, squares = 0, all = 0;
    qsort(differences, count, sizeof *differences, compare_absolute_values);
    for (size_t first = 0, last; first < count; first = last) {
        for (last = first; last < count && fabs(differences[last]) == fabs(differences[first]);) {
            last++;
        }
        for (size_t i = first; i < last; i++) {
            ranks[i] = first + 1 + last;
            all += (double)ranks[i];
            squares += (double)ranks[i] * (double)ranks[i];
            sum += differences[i] > 0 ? (double)ranks[i] : 0;
        }
    }
    return count <= EXACT_MAX ? signed_rank_exact_p_value(ranks, count, (size_t)sum)
                              : normal_two_sided_p_value((sum - all / 2) / sqrt(squares / 4));
}

double many_wilcoxon_p_value(const double *differences, size_t count)
{
    double *changed = sim_calloc(count + 1, sizeof *changed);
    size_t *ranks = sim_calloc(count + 1, sizeof *ranks);
    double probability = 1;
    size_t changed_count = 0;
    for (size_t i = 0; i < count; i++) {
        if (differences[i] != 0) {
            changed[changed_count++] = differences[i];
        }
    }
    if (changed_count > 0) {
        probability = signed_rank_p_value(changed, ranks, changed_count);
    }
    free(changed);
    free(ranks);
    return probability;
}

double many_mann_whitney_p_value(const double *old, size_t old_count, const double *new,
                                 size_t new_count)
{
    double n = (double)old_count, m = (double)new_count, all = n + m;
    double wins = 0, ties = 0; /* `wins` counts pairs whose new value is greater; a tie is half. */
    if (old_count == 0 || new_count == 0) {
        return 1;
    }
    for (size_t i = 0, j = 0; i < old_count || j < new_count;) {
        double value = i == old_count ? new[j] : j == new_count ? old[i] : fmin(old[i], new[j]);
        size_t from_i = i, from_j = j;
        for (; i < old_count && old[i] == value;) {
            i++;
        }
        for (; j < new_count && new[j] == value;) {
            j++;
        }
        double here = (double)(i - from_i + j - from_j);
        wins += (double)(j - from_j) * ((double)from_i + (double)(i - from_i) / 2);
        ties += here * here * here - here;
    }
    double variance = n * m / 12 * (all + 1 - ties / (all * (all - 1)));
    return variance > 0 ? normal_two_sided_p_value((wins - n * m / 2) / sqrt(variance)) : 1;
}

void many_holm_correct(double *probabilities, size_t count)
{
    double *sorted = sim_calloc(count + 1, sizeof *sorted);
    memcpy(sorted, probabilities, count * sizeof *sorted);
    many_sort_ascending(sorted, count);
    /* Equal p-values get the same corrected value: the first has the largest multiplier, and `highest` never falls. */
    double *corrected = sim_calloc(count + 1, sizeof *corrected), highest = 0;
    for (size_t k = 0; k < count; k++) {
        highest = fmax(highest, sorted[k] * (double)(count - k));
        corrected[k] = fmin(1, highest);
    }
    for (size_t i = 0; i < count; i++) {
        const double *found =
            bsearch(&probabilities[i], sorted, count, sizeof *sorted, compare_doubles);
        RP_ASSERT(found != NULL);
        probabilities[i] = corrected[found - sorted];
    }
    free(corrected);
    free(sorted);
}

double many_student_t_95(size_t count)
{
    /* Student's t values by degrees of freedom, starting at one. */
    static const double factors[] = {12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306,
                                     2.262,  2.228, 2.201, 2.179, 2.160, 2.145, 2.131, 2.120,
                                     2.110,  2.101, 2.093, 2.086, 2.080, 2.074, 2.069, 2.064,
                                     2.060,  2.056, 2.052, 2.048, 2.045, 2.042};
    size_t freedom = count > 1 ? count - 1 : 1;
    return freedom <= sizeof factors / sizeof factors[0] ? factors[freedom - 1]
                                                         : 1.96 + 2.4 / (double)freedom;
}
