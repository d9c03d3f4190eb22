/* protocol/membership/role_watch.c: TestHealth_* of reference-tests.md */
#include <stdlib.h>

#include "protocol/membership/role_watch.h"
#include "tests/lib/test.h"

#define INTERVAL (60 * RP_NS_PER_S)

static bool told(struct rp_role_watch *watch, uint64_t at_s, size_t elected_count,
                 enum rp_role_warning expected)
{
    enum rp_role_warning warning = RP_ROLE_WARNING_COUNT;
    bool is_told = rp_role_watch_check(watch, at_s * RP_NS_PER_S, elected_count, &warning);
    return is_told && warning == expected;
}

/* TestHealth_NoCompactorElectedFiresWarning, MultipleCompactorsFiresWarning, SingleCompactorIsQuiet:
 * one is right, none and several are told of, each in its own words. */
TEST(only_one_is_right)
{
    struct rp_role_watch watch;
    rp_role_watch_init(&watch, INTERVAL);
    ck_assert(told(&watch, 5, 0, RP_ROLE_NO_COMPACTOR));
    ck_assert(told(&watch, 5, 2, RP_ROLE_MANY_COMPACTORS));
    ck_assert(!told(&watch, 500, 1, RP_ROLE_NO_COMPACTOR));
    ck_assert(!told(&watch, 500, 1, RP_ROLE_MANY_COMPACTORS));
    ck_assert_str_ne(rp_role_warning_text(RP_ROLE_NO_COMPACTOR),
                     rp_role_warning_text(RP_ROLE_MANY_COMPACTORS));
}

/* TestHealth_WarnRateLimit, WarnRateLimitReleasesAfterInterval: once in a minute, then again. */
TEST(each_is_told_once_a_minute)
{
    struct rp_role_watch watch;
    rp_role_watch_init(&watch, INTERVAL);
    ck_assert(told(&watch, 5, 0, RP_ROLE_NO_COMPACTOR));
    for (uint64_t at_s = 10; at_s < 65; at_s += 5) {
        ck_assert(!told(&watch, at_s, 0, RP_ROLE_NO_COMPACTOR));
    }
    ck_assert(told(&watch, 65, 0, RP_ROLE_NO_COMPACTOR));
}

/* TestHealth_SeparateTimersForFlappingMisconfig: none and several in turn are told of once each. */
TEST(kinds_have_their_own_time)
{
    struct rp_role_watch watch;
    rp_role_watch_init(&watch, INTERVAL);
    for (uint64_t at_s = 0; at_s < 60; at_s += 10) {
        ck_assert_int_eq(told(&watch, at_s, 0, RP_ROLE_NO_COMPACTOR), at_s == 0);
        ck_assert_int_eq(told(&watch, at_s + 5, 3, RP_ROLE_MANY_COMPACTORS), at_s == 0);
    }
}

/* TestHealth_WarnDisabled: an interval of zero says nothing. */
TEST(no_interval_no_warning)
{
    struct rp_role_watch watch;
    rp_role_watch_init(&watch, 0);
    ck_assert(!told(&watch, 5, 0, RP_ROLE_NO_COMPACTOR));
    ck_assert(!told(&watch, 500, 2, RP_ROLE_MANY_COMPACTORS));
}

/* A role that nobody has is given at once; a holder that is absent has until the second look, and
 * one that came back starts anew. */
TEST(holder_is_given_a_second_look)
{
    struct rp_role_vacancy vacancy = {0};
    ck_assert(rp_role_vacancy_look(&vacancy, false, false));
    vacancy.absent_count = 0;
    ck_assert(!rp_role_vacancy_look(&vacancy, true, true));
    ck_assert(!rp_role_vacancy_look(&vacancy, true, false));
    ck_assert(!rp_role_vacancy_look(&vacancy, true, true));
    ck_assert(!rp_role_vacancy_look(&vacancy, true, false));
    ck_assert(rp_role_vacancy_look(&vacancy, true, false));
    ck_assert(rp_role_vacancy_look(&vacancy, true, false));
}
