/* Collects the runs of a sweep for its JUnit report, which sim/cli/views/junit.lua prints. Each scenario is one test
 * case, with its failing seeds, their causes (group.h), its lost files, warnings and releases. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_SUMMARY_JUNIT_H
#define REPLISIM_SIM_SEARCH_SWEEP_SUMMARY_JUNIT_H

#include "sim/search/sweep/run.h"

/* A test case lists this many seeds, and this many causes for each. Further seeds are only counted. */
#define SWEEP_JUNIT_SEEDS_MAX  200
#define SWEEP_JUNIT_CAUSES_MAX 16

struct sweep_junit;

struct sweep_junit *sweep_junit_new(const char *suite);
void sweep_junit_free(struct sweep_junit *junit); /* NULL is fine */
/* Runs may come in any order. */
void sweep_junit_add(struct sweep_junit *junit, const struct sweep_run *run);
/* Counts runs that were not started (--budget, --fail-fast). A scenario without any run is a skipped test case. */
void sweep_junit_unreached(struct sweep_junit *junit, const char *path, const char *scenario,
                           uint64_t run_count);
/* Returns the document for the view "junit.sweep". The caller releases it. Its strings may hold any bytes. */
json_t *sweep_junit_json(const struct sweep_junit *junit);

#endif
