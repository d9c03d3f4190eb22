/* The measures by which a run is judged, and upper limits on them: `--at-most`, `expect.at_most`, `report --gate`. */
#ifndef REPLISIM_SIM_BASE_LIMIT_H
#define REPLISIM_SIM_BASE_LIMIT_H

#include <stddef.h>

#include "sim/base/figure.h"

/* X(id, name, unit, source, description): the metrics that can have a limit, but are not in the outcome (figure.h). */
#define SIM_MEASURE_TABLE(X)                                                                       \
    X(SIM_MEASURE_LAG_P50, "lag.p50", SIM_UNIT_SECONDS, SIM_SOURCE_OWN,                            \
      "Half of all copies of files arrived within this time after their commit.")                  \
    X(SIM_MEASURE_LAG_P90, "lag.p90", SIM_UNIT_SECONDS, SIM_SOURCE_OWN,                            \
      "90 % of all copies of files arrived within this time after their commit.")                  \
    X(SIM_MEASURE_LAG_P99, "lag.p99", SIM_UNIT_SECONDS, SIM_SOURCE_OWN,                            \
      "99 % of all copies of files arrived within this time after their commit.")                  \
    X(SIM_MEASURE_LAG_MAX, "lag.max", SIM_UNIT_SECONDS, SIM_SOURCE_OWN,                            \
      "The slowest copy of a file arrived this long after its commit.")                            \
    X(SIM_MEASURE_STALE_MAX, "stale.max", SIM_UNIT_SECONDS, SIM_SOURCE_OWN,                        \
      "How far the stalest node was behind: the age of the oldest committed file that it was "     \
      "missing, whether it was ready, starting or down.")                                          \
    X(SIM_MEASURE_BYTES, "bytes", SIM_UNIT_BYTES, SIM_SOURCE_OWN,                                  \
      "Bytes that nodes downloaded from each other.")                                              \
    X(SIM_MEASURE_MISSING, "missing", SIM_UNIT_COUNT, SIM_SOURCE_OWN,                              \
      "How many copies of files never arrived, although nodes should have had them.")              \
    X(SIM_MEASURE_LOST_FILES, "lost_files", SIM_UNIT_COUNT, SIM_SOURCE_OWN,                        \
      "How many files and write buffers held the writes that were lost.")                          \
    X(SIM_MEASURE_UNREGISTERED, "unregistered", SIM_UNIT_COUNT, SIM_SOURCE_SERVICE,                \
      "How many files Kubernetes pods acknowledged and still have, but never registered.")         \
    X(SIM_MEASURE_AVOIDABLE_LOSS, "avoidable_loss", SIM_UNIT_COUNT, SIM_SOURCE_SERVICE,            \
      "How many files Kubernetes pods lost although there was time to copy them.")

enum sim_unit {
    SIM_UNIT_SECONDS,
    SIM_UNIT_BYTES,
    SIM_UNIT_COUNT /* a number, such as of files or writes */
};

/* Expands X(id, name, ...) for all metrics. */
#define SIM_EACH_MEASURE(X) SIM_MEASURE_TABLE(X) SIM_FIGURE_TABLE(SIM_MEASURE_NONE, X)
#define SIM_MEASURE_NONE(...)
#define SIM_MEASURE_ENUM(id, ...) id,
enum sim_measure { SIM_EACH_MEASURE(SIM_MEASURE_ENUM) SIM_MEASURE_COUNT };
#undef SIM_MEASURE_ENUM

enum sim_source sim_measure_source(enum sim_measure measure);
const char *sim_measure_name(enum sim_measure measure);
enum sim_unit sim_measure_unit(enum sim_measure measure);
/* Returns "seconds", "bytes" or "count". */
const char *sim_measure_unit_name(enum sim_measure measure);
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
