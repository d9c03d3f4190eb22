/* The fields of a scenario's own failures: a failed check, or a wait that timed out.
 *
 * These failures share a few places, so their fields distinguish them. The fields are a JSON object whose members
 * become part of the violation in result.json (docs/reference/fields.md). All its strings are printable (sim/base/printable.h).
 * The functions that only read `fields` also accept NULL, and a whole violation of result.json. */
#ifndef REPLISIM_SIM_RESULT_FAILURE_H
#define REPLISIM_SIM_RESULT_FAILURE_H

#include <jansson.h>

#include "sim/base/builder.h"

/* The kind of a wait. Each comment says what the field `awaited` holds. */
enum sim_wait_kind {
    SIM_WAIT_CONDITION, /* the scenario's description of a condition */
    SIM_WAIT_UNNAMED,   /* nothing, because the scenario did not describe the condition */
    SIM_WAIT_CALL,      /* the name of a call */
    SIM_WAIT_ROLLOUT,   /* a controller */
    SIM_WAIT_DEADLINE,  /* a Deployment that exceeded its progress deadline */
    SIM_WAIT_ROTATE,    /* a node that c:rotate restarted */
    SIM_WAIT_SUCCESSOR, /* a node that c:rotate could not replace */
    SIM_WAIT_LIMIT,     /* the scenario's `limit` in seconds */
    SIM_WAIT_KIND_COUNT
};

/* Returns whether violations at this place are a scenario's own failures. */
bool sim_failure_is_own(const char *place);

/* These functions return new fields, which the caller owns. `file` is NULL if the position is unknown. */
json_t *sim_failure_of_check(const char *message, const char *file, int line);
json_t *sim_failure_of_wait(enum sim_wait_kind kind, const char *awaited);
/* Sets a field to the printable form of a text. NULL leaves the field absent. */
void sim_failure_set(json_t *fields, const char *key, const char *text);
/* Adds one thing that a wait was missing. The most important one comes first. */
void sim_failure_add_missing(json_t *fields, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Sets the `message` of a wait from what it awaited and the first thing that was missing. */
void sim_failure_summarize(json_t *fields);

/* These functions return a text that the caller frees. */
char *sim_failure_detail(const json_t *fields);
/* Describes a failure without its position, and without what a call or a rollout was missing, since that differs
 * between runs. This text and the failing properties identify the cause. It is empty for other violations. */
char *sim_failure_cause(const json_t *fields);
/* Appends "; failing properties: a, b", or nothing if no property failed. */
void sim_failure_append_failing(const json_t *fields, struct sim_builder *text);

#endif
