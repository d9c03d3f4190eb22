/* Makes a failing scenario small: what does not matter for the failure is taken out, what is left is
 * made weaker, and every step is a run that failed alike.
 * search.lua chooses the candidates, and trials.lua runs them. */
#ifndef REPLISIM_SIM_SEARCH_SHRINK_SHRINK_H
#define REPLISIM_SIM_SEARCH_SHRINK_SHRINK_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#include "sim/result/property.h"
#include "sim/script/script.h"

#define SHRINK_JOBS_MAX 64

struct shrink_progress {
    const char *phase;
    size_t fault_count; /* in the smallest scenario so far */
    uint64_t run_count;
    double run_s; /* real seconds that the first run took up to its failure; 0: it is not over */
};

struct shrink_request {
    const char *path; /* of the scenario: where its `from` and `require` look */
    uint64_t seed;
    const char *property; /* whose first violation it is about; NULL: the earliest of the run */
    const char *const *sets;
    size_t set_count;
    json_t *manifests;                 /* of every run, as in struct script_options; may be NULL */
    const enum sim_property *withouts; /* properties that no run checks */
    size_t without_count;
    bool is_no_loss;         /* as `run --no-loss` */
    const char *passes_with; /* a program on which every accepted scenario must pass, or NULL */
    unsigned jobs;
    double timeout_s; /* a run; 0: from how long the first one took */
    double budget_s;  /* for all; 0: none */
    double cpu_max_s; /* for this process and its workers; 0: none */
    uint64_t tries_max;
    bool is_faults_only; /* leaves the rest as it is */
    bool is_verbose;     /* `explain` names the code in protocol/ for the models of Arc too */
    double (*now)(void); /* seconds of a monotonic clock */
    bool (*is_interrupted)(void);
    void (*on_progress)(const struct shrink_progress *progress);
};

/* Returns a shrink.Small (native.lua), or an object with `error` and `exit_code`. Its strings may hold any bytes. The
 * caller owns it. */
json_t *shrink_make_small(const struct shrink_request *request);

/* Returns the options that run the small scenario, or the original if `small_path` is NULL. */
struct script_options shrink_script_options(const struct shrink_request *request,
                                            const char *small_path);
/* Returns the same as arguments (sim/base/arguments.h). */
json_t *shrink_arguments(const struct shrink_request *request, const char *small_path);

/* Returns the result of a function of file.lua for a shrink.Written. The caller owns it. */
json_t *shrink_render(const char *function, json_t *written);

/* Runs the scenario file with a new process of this program, and returns whether it ends in this shrink.Failure. */
bool shrink_fails_alone(const struct shrink_request *request, const char *path,
                        const json_t *failure);
/* Does the same with a text, in a temporary file. */
bool shrink_text_fails_alone(const struct shrink_request *request, const char *text,
                             const json_t *failure);

#endif
