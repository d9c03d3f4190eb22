/* Runs scenarios against the simulated behaviour of Arc's releases. By default, a scenario that declares `breaks` runs
 * with the release `current` and with each release that it names. A row of the matrix is one scenario with one release.
 * Each row runs in its own process, so a crash affects only that row. */
#ifndef REPLISIM_SIM_SEARCH_MATRIX_H
#define REPLISIM_SIM_SEARCH_MATRIX_H

#include <jansson.h>

#include "sim/base/builder.h"
#include "sim/base/memory.h"
#include "sim/script/script.h"

struct matrix_row;

struct matrix {
    uint64_t seed;
    uint32_t jobs;
    double timeout_s;    /* for each run */
    double (*now)(void); /* seconds of a monotonic clock */
    bool has_release;    /* Every scenario runs as `release`, whatever it declares. */
    enum rp_release release;
    const char *release_text;          /* borrowed: the name of `release`, or one of its versions */
    SIM_ARRAY(struct matrix_row) rows; /* kept until the process ends */
    /* matrix_run sets this if a run did not end as declared. With `has_release`, only a run that crashed, timed out or
     * hit a bug of replisim counts. */
    bool has_surprise;
};

/* Adds a row for each release that the scenario is to run with. The path is borrowed. */
void matrix_add(struct matrix *matrix, const char *path, const struct script_about *about);
/* Runs all rows. Returns false if a process could not be started. */
bool matrix_run(struct matrix *matrix, struct sim_builder *error_out);

/* Returns the output of `matrix --json`, except for the seed. Its strings may be invalid UTF-8. With `for_view`, each
 * row also has what sim/cli/views/matrix.lua needs. */
json_t *matrix_json(const struct matrix *matrix, bool for_view);

#endif
