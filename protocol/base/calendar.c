#include "protocol/base/calendar.h"

#include "protocol/base/panic.h"

/* Years begin in March here, so that the leap day comes last, and are counted in eras of 400 years, which all have
 * equally many days. */
#define DAYS_PER_ERA      146097
#define YEARS_PER_ERA     400
#define DAYS_BEFORE_1970  719468 /* counted from 0000-03-01 */
#define DAYS_PER_5_MONTHS 153

int64_t rp_days_of_date(struct rp_date date)
{
    int64_t year = date.year - (date.month <= 2);
    int64_t era = rp_floor_div(year, YEARS_PER_ERA);
    uint32_t year_of_era = (uint32_t)(year - era * YEARS_PER_ERA);
    uint32_t month_from_march = (uint32_t)(date.month + 9) % 12;
    int64_t day_of_year = (DAYS_PER_5_MONTHS * month_from_march + 2) / 5 + date.day - 1;
    int64_t day_of_era = year_of_era * 365 + year_of_era / 4 - year_of_era / 100 + day_of_year;
    return era * DAYS_PER_ERA + day_of_era - DAYS_BEFORE_1970;
}

struct rp_date rp_date_of_days(int64_t days)
{
    days += DAYS_BEFORE_1970;
    int64_t era = rp_floor_div(days, DAYS_PER_ERA);
    uint32_t day_of_era = (uint32_t)(days - era * DAYS_PER_ERA);
    uint32_t year_of_era =
        (day_of_era - day_of_era / 1460 + day_of_era / 36524 - day_of_era / 146096) / 365;
    uint32_t day_of_year = day_of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
    uint32_t month_from_march = (5 * day_of_year + 2) / DAYS_PER_5_MONTHS;
    struct rp_date date;
    date.day = day_of_year - (DAYS_PER_5_MONTHS * month_from_march + 2) / 5 + 1;
    date.month = month_from_march < 10 ? month_from_march + 3 : month_from_march - 9;
    date.year = year_of_era + era * YEARS_PER_ERA + (date.month <= 2);
    return date;
}

int64_t rp_days_in_month(int64_t year, int64_t month)
{
    static const uint8_t DAYS[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
    RP_ASSERT(month >= 1 && month <= 12);
    bool has_leap_day = month == 2 && year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
    return DAYS[month - 1] + has_leap_day;
}
