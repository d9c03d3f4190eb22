/* Valid event sequences, for which no checker may report a violation. test_property_quiet.c runs
 * them all. */
#ifndef REPLISIM_TESTS_SIM_CHECKERS_GOOD_STORY_H
#define REPLISIM_TESTS_SIM_CHECKERS_GOOD_STORY_H

#include "tests/sim/checkers/fake_story.h"

struct good_story {
    const char *name;
    void (*run)(struct sim_world *world);
};

/* good_rows.c: merges, stops and deletions that lose nothing. */
extern const struct good_story good_of_rows[];
extern const size_t good_of_rows_count;

#endif
