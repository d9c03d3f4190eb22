/* The measures by which a run is judged, and upper limits on them: `--at-most`, `expect.at_most`, `report --gate`. */
#ifndef REPLISIM_SIM_BASE_LIMIT_H
#define REPLISIM_SIM_BASE_LIMIT_H

#include <stdbool.h>
#include <stddef.h>

/* X(id, name, unit, description): the metrics of a run on which a user can set a limit. */
#define SIM_MEASURE_TABLE(X)                                                                       \
    X(SIM_MEASURE_LAG_P50, "lag.p50", SIM_UNIT_SECONDS,                                            \
      "Half of all copies of files arrived within this time after their commit.")                  \
    X(SIM_MEASURE_LAG_P90, "lag.p90", SIM_UNIT_SECONDS,                                            \
      "90 % of all copies of files arrived within this time after their commit.")                  \
    X(SIM_MEASURE_LAG_P99, "lag.p99", SIM_UNIT_SECONDS,                                            \
      "99 % of all copies of files arrived within this time after their commit.")                  \
    X(SIM_MEASURE_LAG_MAX, "lag.max", SIM_UNIT_SECONDS,                                            \
      "The slowest copy of a file arrived this long after its commit.")                            \
    X(SIM_MEASURE_STALE_MAX, "stale.max", SIM_UNIT_SECONDS,                                        \
      "How far the stalest node was behind: the age of the oldest committed file that it was "     \
      "missing, whether it was ready, starting or down.")                                          \
    X(SIM_MEASURE_BEHIND, "behind", SIM_UNIT_SECONDS,                                              \
      "How long nodes reported ready while they were missing a committed file, not counting the "  \
      "first second of each such period. The times of all nodes are added up.")                    \
    X(SIM_MEASURE_BYTES, "bytes", SIM_UNIT_BYTES, "Bytes that nodes downloaded from each other.")  \
    X(SIM_MEASURE_MISSING, "missing", SIM_UNIT_COUNT,                                              \
      "How many copies of files never arrived, although nodes should have had them.")              \
    X(SIM_MEASURE_LOST, "lost", SIM_UNIT_COUNT,                                                    \
      "How many acknowledged files no query will return.")                                         \
    X(SIM_MEASURE_VISIBLE_P50, "visible.p50", SIM_UNIT_SECONDS,                                    \
      "In half of all cases, a node could return a write within this time after its "              \
      "acknowledgement.")                                                                          \
    X(SIM_MEASURE_VISIBLE_P90, "visible.p90", SIM_UNIT_SECONDS,                                    \
      "In 90 % of all cases, a node could return a write within this time after its "              \
      "acknowledgement.")                                                                          \
    X(SIM_MEASURE_VISIBLE_P99, "visible.p99", SIM_UNIT_SECONDS,                                    \
      "In 99 % of all cases, a node could return a write within this time after its "              \
      "acknowledgement.")                                                                          \
    X(SIM_MEASURE_VISIBLE_MAX, "visible.max", SIM_UNIT_SECONDS,                                    \
      "The longest time from the acknowledgement of a write until a node could return it.")        \
    X(SIM_MEASURE_INCOMPLETE, "incomplete", SIM_UNIT_SECONDS,                                      \
      "How long at least one Kubernetes pod answered queries with rows missing or doubled. Rows "  \
      "count as missing after expect.lag_tolerance, 10 s by default.")                             \
    X(SIM_MEASURE_NO_READER, "no_reader", SIM_UNIT_SECONDS,                                        \
      "How long no reader answered queries, or no node at all in a cluster without readers.")      \
    X(SIM_MEASURE_NO_WRITER, "no_writer", SIM_UNIT_SECONDS,                                        \
      "How long writes were refused, or a client's write had waited for an answer for longer "     \
      "than expect.lag_tolerance, in total.")                                                      \
    X(SIM_MEASURE_DEAD_ENDPOINT, "dead_endpoint", SIM_UNIT_SECONDS,                                \
      "How long a Service listed a pod that could not answer, because it was down or paused, had " \
      "closed its port, or refused queries until it had caught up.")                               \
    X(SIM_MEASURE_NO_LEADER, "no_leader", SIM_UNIT_SECONDS,                                        \
      "How long the cluster had no leader, in total.")                                             \
    X(SIM_MEASURE_UNREGISTERED, "unregistered", SIM_UNIT_COUNT,                                    \
      "How many files Kubernetes pods acknowledged and still have, but never registered.")         \
    X(SIM_MEASURE_AVOIDABLE_LOSS, "avoidable_loss", SIM_UNIT_COUNT,                                \
      "How many files Kubernetes pods lost although there was time to copy them.")                 \
    X(SIM_MEASURE_REFUSED, "refused", SIM_UNIT_COUNT,                                              \
      "How many writes were refused, even if a retry succeeded, or never got an answer.")          \
    X(SIM_MEASURE_NEVER_VISIBLE, "never_visible", SIM_UNIT_COUNT,                                  \
      "How many acknowledged writes never reached every pod that gets queries.")                   \
    X(SIM_MEASURE_LATE, "late", SIM_UNIT_COUNT,                                                    \
      "How many writes became visible only after expect.lag_tolerance, or never.")                 \
    X(SIM_MEASURE_WRONG_ROWS, "wrong_rows", SIM_UNIT_SECONDS,                                      \
      "How long ready nodes returned deleted or damaged rows, or 0 if that was under 10 s.")       \
    X(SIM_MEASURE_RESTARTS, "restarts", SIM_UNIT_COUNT,                                            \
      "How often containers restarted, other than after the scenario's own kill or stop.")         \
    X(SIM_MEASURE_UNREADY, "unready", SIM_UNIT_COUNT,                                              \
      "How many pods were not ready when the scenario ended. It needs controllers or clients.")    \
    X(SIM_MEASURE_ATTACKS, "attacks", SIM_UNIT_COUNT,                                              \
      "How many requests of `a:send` and `a:replay` a node served.")                               \
    X(SIM_MEASURE_GUARANTEES, "guarantees", SIM_UNIT_COUNT,                                        \
      "How many of the four guarantees were broken, even if the scenario tolerates that.")

enum sim_unit {
    SIM_UNIT_SECONDS,
    SIM_UNIT_BYTES,
    SIM_UNIT_COUNT /* a number, such as of files or writes */
};
#define SIM_MEASURE_ENUM(id, name, unit, about) id,
enum sim_measure { SIM_MEASURE_TABLE(SIM_MEASURE_ENUM) SIM_MEASURE_COUNT };
#undef SIM_MEASURE_ENUM
/* This measure and the later ones are members of a result's `service`, which only runs with controllers or clients have.
 * The outages other than `incomplete` are also members of `availability`, which every simulated run has. */
#define SIM_MEASURE_SERVICE_FIRST SIM_MEASURE_INCOMPLETE
/* This measure and the later ones are instead figures of the outcome (figure.h). */
#define SIM_MEASURE_OUTCOME_FIRST SIM_MEASURE_REFUSED

const char *sim_measure_name(enum sim_measure measure);
enum sim_unit sim_measure_unit(enum sim_measure measure);
const char *sim_measure_about(enum sim_measure measure);

#define SIM_LIMIT_TEXT_BYTES 48
#define SIM_LIMIT_NOTE_BYTES 400

struct sim_limit {
    enum sim_measure measure;
    double amount;                   /* the upper limit, in the measure's unit (enum sim_unit) */
    char text[SIM_LIMIT_TEXT_BYTES]; /* the amount as the user wrote it; "" if there is no limit */
};

/* Parses the name in "NAME=VALUE". Returns the value, or NULL with the cause in `note_out`. */
const char *sim_limit_parse_name(const char *text, enum sim_measure *measure_out,
                                 char note_out[SIM_LIMIT_NOTE_BYTES]);
/* Parses "lag.p99=10s", "bytes=1MiB" or "missing=0". Returns false with the cause in `note_out`. */
bool sim_limit_parse(const char *text, struct sim_limit *limit_out,
                     char note_out[SIM_LIMIT_NOTE_BYTES]);
/* Describes the values that a measure takes: "duration such as 200ms". */
const char *sim_limit_value_syntax(enum sim_measure measure);

#endif
