/* Numbers the releases without a gap, for tests that loop over all of them. `current` is the last one. */
#ifndef REPLISIM_TESTS_LIB_RELEASES_H
#define REPLISIM_TESTS_LIB_RELEASES_H

#include "protocol/release.h"

static inline int test_release_count(void)
{
    int count = 0;
    RP_FOR_EACH_RELEASE (release) {
        count += 1;
    }
    return count;
}

static inline enum rp_release test_release_at(int position)
{
    return position == test_release_count() - 1 ? RP_RELEASE_CURRENT : (enum rp_release)position;
}

/* Tables of expected results have the columns phase2, phase3, arc, arc-26.09 and current. A later release of Arc must
 * match the column of arc-26.09. */
#define TEST_RELEASE_COLUMNS 5
static inline int test_release_column(enum rp_release release)
{
    const int arc_column = release < RP_RELEASE_ARC_26_09 ? (int)release : RP_RELEASE_ARC_26_09;
    return release == RP_RELEASE_CURRENT ? TEST_RELEASE_COLUMNS - 1 : arc_column;
}

#endif
