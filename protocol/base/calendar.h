/* Converts between dates of the proleptic Gregorian calendar and days since 1970-01-01. */
#ifndef REPLISIM_PROTOCOL_BASE_CALENDAR_H
#define REPLISIM_PROTOCOL_BASE_CALENDAR_H

#include "protocol/base/types.h"

#define RP_SECONDS_PER_DAY INT64_C(86400)

struct rp_date {
    int64_t year;
    int64_t month, day; /* both start at 1 */
};

int64_t rp_days_of_date(struct rp_date date);
struct rp_date rp_date_of_days(int64_t days);
int64_t rp_days_in_month(int64_t year, int64_t month);

/* Divides and rounds down, also for negative values. `by` must be positive. */
static inline int64_t rp_floor_div(int64_t value, int64_t by)
{
    return value / by - (value % by < 0);
}

#endif
