/* Files of scenarios: read once, for every run of a sweep, and known by their content.
 *
 * The digest is of the texts as Lua takes them, so copies with other line ends or encodings have the same. It covers the file and what it requires, found by reading it: `require` with a name in quotes, in those
 * files too. A name that is computed at run time is not seen. So are the states worth reaching: calls of
 * `c:sometimes` with a name in quotes. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_SCENARIO_FILE_H
#define REPLISIM_SIM_SEARCH_SWEEP_SCENARIO_FILE_H

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>

#include "sim/tools/search/sweep/sweep.h"
#include "sim/base/process/path.h"

struct sweep_source {
    char *path;             /* owned */
    char *text;             /* owned; NULL: cannot be read as a text */
    char digest[33];        /* hexadecimal */
    struct path_list names; /* of c:sometimes, sorted */
    /* The caller may set these members, which are borrowed. */
    const char *typed_path; /* see script_options */
    const json_t *load;     /* a run_load.Run of sim/tools/check/model/run_load.lua */
};

/* A file that cannot be read has no text and a digest of its path. */
void sweep_source_read(const char *path, struct sweep_source *source_out);
void sweep_source_clear(struct sweep_source *source);

#endif
