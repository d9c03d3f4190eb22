/* Statistics over runs. The unit is a run, never a copy, because the copies of one run share its faults. The methods
 * assume no distribution and draw nothing at random, so equal inputs always give equal answers.
 *
 * Values may be INFINITY (never) and -INFINITY, but not NAN. */
#ifndef REPLISIM_REPORTS_LAG_STATISTICS_H
#define REPLISIM_REPORTS_LAG_STATISTICS_H

#include <stddef.h>

/* A 95 % confidence interval needs at least this many values. */
#define MANY_SEEDS_MIN 6

struct many_interval {
    double value;
    double low, high; /* bounds of the confidence interval; NAN if there are too few values */
};

/* Sorts ascending. */
void many_sort_ascending(double *values, size_t count);

/* Returns the index of a quantile by nearest rank. `count` must be above 0. */
size_t many_quantile_index(size_t count, double share);

/* Returns `from - amount`, but 0 instead of NAN if both are the same infinity. */
double many_subtract_allowing_inf(double from, double amount);

/* Returns the median of sorted values, with a confidence interval of at least 95 %. */
struct many_interval many_median(const double *sorted, size_t count);

/* Returns the median of `new` minus that of `old`, with a 95 % interval. The samples are sorted and unpaired. */
struct many_interval many_median_difference(const double *old, size_t old_count, const double *new,
                                            size_t new_count);

/* Returns the two-sided p-value of Wilcoxon's signed-rank test. Differences of 0 are ignored. */
double many_wilcoxon_p_value(const double *differences, size_t count);

/* Returns the two-sided p-value of the Mann-Whitney test for two sorted, unpaired samples. */
double many_mann_whitney_p_value(const double *old, size_t old_count, const double *new,
                                 size_t new_count);

/* Corrects p-values for multiple comparisons by Holm's method. */
void many_holm_correct(double *probabilities, size_t count);

/* Returns Student's t for the 95 % confidence interval of the mean of `count` values. */
double many_student_t_95(size_t count);

#endif
