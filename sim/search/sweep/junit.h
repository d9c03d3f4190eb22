/* JUnit's XML, the dialect that Jenkins, GitLab and GitHub's actions read: one suite, a test case a
 * scenario. A scenario fails when one of its runs did; its failing seeds stand in it, each with the causes
 * (group.h) and the command that repeats it. `error` is the program's failure (exit code 3) or a wrong scenario (2),
 * `failure` a property's. Lost files, warnings and the release are in `system-out`; the last two are also
 * properties of the suite. Whatever
 * bytes texts hold, the file is valid XML. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_JUNIT_H
#define REPLISIM_SIM_SEARCH_SWEEP_JUNIT_H

#include <stdio.h>

#include "sim/search/sweep/run.h"

/* A test case tells this many seeds; further ones are counted. */
#define SWEEP_JUNIT_SEEDS_MAX 200
/* And this many causes of one run. */
#define SWEEP_JUNIT_CAUSES_MAX 16

struct sweep_junit;

/* NULL: no memory. */
struct sweep_junit *sweep_junit_new(const char *suite);
void sweep_junit_free(struct sweep_junit *junit); /* NULL is fine */
/* In any order: a scenario is one test case. Errors: NOMEM. */
SWEEP_MUST_USE int sweep_junit_add(struct sweep_junit *junit, const struct sweep_run *run);
/* `run_count` runs of that scenario were not begun (budget, --fail-fast). A scenario without any run is a
 * skipped test case. Errors: NOMEM. */
SWEEP_MUST_USE int sweep_junit_unreached(struct sweep_junit *junit, const char *path,
                                         const char *scenario, uint64_t run_count);
/* The whole document. Errors: NOMEM, WRITE. */
SWEEP_MUST_USE int sweep_junit_write(struct sweep_junit *junit, FILE *file);

#endif
