/* Makes a failing scenario small: what does not matter for the failure is taken out, what is left is
 * made weaker, and every step is a run that failed alike.
 * search.lua chooses the candidates, and trial.h runs them. */
#ifndef REPLISIM_SIM_SEARCH_SHRINK_SHRINK_H
#define REPLISIM_SIM_SEARCH_SHRINK_SHRINK_H

#include <jansson.h>

#include "sim/search/shrink/trial.h"

enum shrink_end {
    SHRINK_DONE,
    SHRINK_CUT_SHORT, /* by an interrupt, the budget or the tries; the text still fails */
    SHRINK_PASSES,    /* the run does not fail */
    SHRINK_ERROR,     /* the scenario is wrong, or the system refused; `error` tells */
    SHRINK_UNLIKE     /* no text of its own fails alike; `error` has the details */
};

struct shrink_small {
    enum shrink_end end;
    char *text;                    /* owned; NULL: none. Without a heading */
    struct shrink_failure failure; /* what it is about */
    struct shrink_report first, last;
    size_t fault_count, kept_count; /* random faults in the first run, and in the last */
    uint64_t try_count, run_count;
    double wall_s;
    char *record;   /* owned; the record of the first run (recording.lua) */
    json_t *replay; /* owned; shrink.Replay of native.lua, or NULL unless `is_faults_only` */
    char error[1024];
};

void shrink_make_small(const struct shrink_request *request, struct shrink_small *small_out);
void shrink_small_clear(struct shrink_small *small);

/* These return the records that native.lua declares. Their strings may hold any bytes. The caller owns them. */
json_t *shrink_report_json(const struct shrink_report *report);
json_t *shrink_small_json(const struct shrink_request *request, const struct shrink_small *small);
/* Returns the arguments (sim/base/arguments.h) that run the small scenario, or the original if `small_path` is NULL. */
json_t *shrink_arguments(const struct shrink_request *request, const char *small_path);

/* Runs the scenario file with a new process of this program, and returns whether it fails in the same way. */
bool shrink_fails_alone(const char *path, uint64_t seed, const struct shrink_failure *failure);
/* Does the same with a text, in a temporary file. */
bool shrink_text_fails_alone(const char *text, uint64_t seed, const struct shrink_failure *failure);

#endif
