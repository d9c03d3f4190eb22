/* What one run of a sweep gave.
 *
 * A worker sends two lines of JSON through its pipe and ends: first the object that `run --json`
 * prints (docs/reference/results.md), then one with what only sweeps want:
 *
 *   {"lag": [{"node": "reader-1", "count": 300, "unbounded": 0, "p50": 0.004, "p90": 0.01, "p99": 0.02,
 *             "max": 0.09, "buckets": [[0.001, 12], [0.002, 40]]}],
 *    "states": ["9f2c...", ...], "cells": [["kill", "pull.begun", 3], ...]}
 *
 * lag: by node, over the files that it did not make; a bucket is (upper bound in seconds, count), bounds
 * are powers of 2^(1/4) times 1 us, so that the lags of many runs can be added up. states and cells:
 * novelty.h; states that the parent knew when it forked the worker are left out, and it keeps of the others those
 * that no run of its sitting had before. Keys are only added. A worker that died sends less: then the parent makes up the first object
 * (verdict `error`, the scenario, the seed, why, how to repeat it), so everyone behind this border
 * finds one. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_RUN_H
#define REPLISIM_SIM_SEARCH_SWEEP_RUN_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#include "sim/script/script.h"
#include "sim/tools/search/sweep/sweep.h"

/* How a run ended. The first four are those of enum script_end. */
enum sweep_end {
    SWEEP_END_PASS,
    SWEEP_END_FAIL,
    SWEEP_END_ERROR,        /* the scenario or a parameter is wrong */
    SWEEP_END_BROKEN,       /* the program said so itself */
    SWEEP_END_CRASH,        /* ended by a signal */
    SWEEP_END_TIMEOUT,      /* --timeout */
    SWEEP_END_MEMORY,       /* out of memory, or killed for it */
    SWEEP_END_SANITIZER,    /* its report is in `error` */
    SWEEP_END_LOST,         /* ended without a result and without a reason */
    SWEEP_END_INCONCLUSIVE, /* a live run failed on an overloaded machine */
    SWEEP_END_COUNT
};

/* The name is the column `end` of the table `run`. */
const char *sweep_end_name(enum sweep_end end);
bool sweep_end_parse(const char *name, enum sweep_end *end_out);
enum sweep_end sweep_end_of(enum script_end end);
/* Returns the exit code. */
int sweep_end_code(enum sweep_end end);

/* One run that ended. Borrowed by whoever is called with it, for the call. */
struct sweep_run {
    const char *path;     /* of the scenario's file, as the user named it or as it was found */
    const char *scenario; /* its name; of a file that could not be read, its path */
    uint64_t seed;
    enum sweep_end end;
    double wall_s;
    const json_t *result;   /* never NULL; an object as `run --json` prints it */
    const char *line;       /* the same as text, one line without its end */
    const json_t *extra;    /* the second object; NULL when it did not come */
    const char *extra_line; /* the same as text; NULL: not kept, or no more the same */
    int64_t id;             /* in the database from which it was read; else 0 */
};

/* The object of a line of `run --json`, with or without its end. A seed beyond 2^63-1, which Jansson has
 * no number for, is 0 in it. NULL: no JSON. */
json_t *sweep_run_parse(const char *line, size_t length_bytes);

#endif
