/* A reservation says what kept a run from testing its question (docs/reference/results.md, "Reservations").
 *
 * It is a JSON object in the list `reservations` of a result. Some reservations leave the run undecided by themselves.
 * The others name `limits`, which the run can exceed but not meet. These are recorded even if the run has no such limit,
 * since a report may apply one later. reports/run/verdicts.lua turns the records into the verdict of many runs. */
#ifndef REPLISIM_SIM_BASE_RESERVATION_H
#define REPLISIM_SIM_BASE_RESERVATION_H

#include <jansson.h>

#include "sim/base/limit.h"

/* The groups of limits that a reservation can leave undecided. */
enum sim_limit_group {
    SIM_LIMITS_NONE = 0,
    SIM_LIMITS_DELAYS = 1 << 0, /* with the metrics that grow when rows are late */
    SIM_LIMITS_OUTAGES = 1 << 1,
    SIM_LIMITS_NEVER_VISIBLE = 1 << 2,
    SIM_LIMITS_LOSS = 1 << 3,
    SIM_LIMITS_TIMES = SIM_LIMITS_DELAYS | SIM_LIMITS_OUTAGES
};

/* X(name, code, groups of limits). A reservation without a group leaves its run undecided. */
#define SIM_RESERVATION_TABLE(X)                                                                   \
    X(LESS_DATA, "less_data", SIM_LIMITS_TIMES)                                                    \
    X(FEWER_FILES, "fewer_files", SIM_LIMITS_TIMES | SIM_LIMITS_NEVER_VISIBLE)                     \
    X(UNSIMULATED_SETTING, "unsimulated_setting", SIM_LIMITS_TIMES | SIM_LIMITS_NEVER_VISIBLE)     \
    X(GROWING_BACKLOG, "growing_backlog", SIM_LIMITS_DELAYS)                                       \
    X(SLOWED_LOAD, "slowed_load", SIM_LIMITS_DELAYS)                                               \
    X(NO_DATA, "no_data", SIM_LIMITS_LOSS | SIM_LIMITS_NEVER_VISIBLE)                              \
    X(OPEN_LIMIT, "open_limit", SIM_LIMITS_NONE)                                                   \
    X(NO_EFFECT, "no_effect", SIM_LIMITS_NONE)                                                     \
    X(REFUSED, "refused", SIM_LIMITS_NONE)                                                         \
    X(UNREADY, "unready", SIM_LIMITS_NONE)                                                         \
    X(OTHER, "other", SIM_LIMITS_NONE)

#define SIM_RESERVATION_ENUM(name, ...) SIM_RESERVATION_##name,
enum sim_reservation { SIM_RESERVATION_TABLE(SIM_RESERVATION_ENUM) };
#undef SIM_RESERVATION_ENUM

/* Appends a record to `*list`, which may be NULL at first, unless it has one with that text. `text` has whole sentences.
 * Returns the record, which is borrowed from the list. */
json_t *sim_reservation_add(json_t **list, enum sim_reservation kind, const char *text);
/* Returns true if the reservation keeps a limit on this metric from being met. */
bool sim_reservation_covers(const json_t *record, enum sim_measure measure);
/* Notes that the reservation has left a limit of its run open. A limit of --at-most, for which `is_asked` is true,
 * must be decided in each run of a sweep. */
void sim_reservation_bind(json_t *record, enum sim_measure measure, bool is_asked);
/* Returns the first record that leaves the run undecided, or NULL. */
const json_t *sim_reservations_find_binding(const json_t *list);

/* Adds the reservations that follow from the members `load` and `manifests` of a result. Either may be NULL. */
void sim_reservations_derive(json_t **list, const json_t *load, const json_t *manifests);

#endif
