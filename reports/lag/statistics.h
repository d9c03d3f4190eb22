/* Statistics of runs. A run is the unit, never a copy: copies of one run share its faults. No shape of a distribution is
 * assumed, and nothing is drawn at random, so equal numbers always give equal answers.
 *
 * Values may be INFINITY (never) and -INFINITY; NAN is not allowed. */
#ifndef REPLISIM_REPORTS_LAG_STATISTICS_H
#define REPLISIM_REPORTS_LAG_STATISTICS_H

#include <stdbool.h>
#include <stddef.h>

/* Fewer values have no interval of 95 %. */
#define MANY_SEEDS_MIN 6

struct many_interval {
    double value;
    double low, high; /* NAN: too few values to tell */
};

/* Sorts ascending. */
void many_sort(double *values, size_t count);

/* The place, from 0, of a quantile by nearest rank; `count` is above 0. */
size_t many_rank(size_t count, double share);

/* The median of sorted values, which lies between low and high with 95 % or a little more. */
struct many_interval many_median(const double *sorted, size_t count);

/* Likewise of `new` less `old`, values that do not belong together in pairs. Both are sorted. */
struct many_interval many_median_apart(const double *old, size_t old_count, const double *new,
                                       size_t new_count);

/* How probable is it that differences lie as far to one side as these, or farther, if each might as well have the other
 * sign? Two-sided, by their ranks (Wilcoxon). Differences of 0 say nothing and are left out. */
double many_sign_flip(const double *differences, size_t count);

/* Likewise of two sets whose values do not belong together in pairs (Mann and Whitney). Both are sorted. */
double many_apart(const double *old, size_t old_count, const double *new, size_t new_count);

/* Corrects probabilities for their number (Holm): one below 5 % afterwards is so with all of them in mind.
 * False: no memory. */
bool many_correct(double *probabilities, size_t count);

/* The factor for a mean's interval of 95 %, from `count` values (Student). */
double many_student(size_t count);

#endif
