/* Tests conversions between dates and day numbers, against each other and against well-known
 * dates. */
#include "protocol/base/calendar.h"
#include "tests/lib/test.h"

#include <stdlib.h>

static const struct {
    int64_t days;
    struct rp_date date;
} known[] = {
    {0, {1970, 1, 1}},     {-1, {1969, 12, 31}},      {11016, {2000, 2, 29}},
    {11017, {2000, 3, 1}}, {-25509, {1900, 2, 28}},   {-25508, {1900, 3, 1}},
    {-719528, {0, 1, 1}},  {2932896, {9999, 12, 31}}, {-719529, {-1, 12, 31}},
};

TEST(known_dates_are_right, .end = ROWS(known))
{
    struct rp_date date = rp_date_of_days(known[_i].days);
    ck_assert_int_eq(date.year, known[_i].date.year);
    ck_assert_int_eq(date.month, known[_i].date.month);
    ck_assert_int_eq(date.day, known[_i].date.day);
    ck_assert_int_eq(rp_days_of_date(date), known[_i].days);
}

/* Checks that consecutive day numbers give consecutive dates, for 400 years on each side of year 0. */
TEST(days_follow_each_other)
{
    struct rp_date last = rp_date_of_days(-719529 - 146097);
    for (int64_t days = -719528 - 146097; days < -719528 + 146097; days++) {
        struct rp_date date = rp_date_of_days(days);
        bool is_month_over = last.day == rp_days_in_month(last.year, last.month);
        ck_assert_int_eq(date.day, is_month_over ? 1 : last.day + 1);
        ck_assert_int_eq(date.month, is_month_over ? last.month % 12 + 1 : last.month);
        ck_assert_int_eq(date.year, last.year + (is_month_over && last.month == 12));
        ck_assert_int_eq(rp_days_of_date(date), days);
        last = date;
    }
}
