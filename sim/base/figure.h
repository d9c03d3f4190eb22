/* The figures of the outcome, which says what clients got (docs/reference/results.md).
 *
 * One row defines a figure for result.json, the database, summaries, limits, gates, the help and the reference.
 * sim/result/outcome.c measures it, and Lua reads the table through reports/run/outcome.lua. */
#ifndef REPLISIM_SIM_BASE_FIGURE_H
#define REPLISIM_SIM_BASE_FIGURE_H

#include <jansson.h>

/* Where a limit reads its value. Whatever the source, the outcome has the same value. */
enum sim_source {
    SIM_SOURCE_OUTCOME,
    SIM_SOURCE_SERVICE, /* a member of the result's `availability` or `service` */
    SIM_SOURCE_OWN      /* a case in sim/result/measurement.c */
};

struct sim_figure {
    const char *key;   /* in JSON and the database; the keys of times end in "_s" */
    const char *row;   /* of a summary, which omits a figure without one */
    const char *text;  /* in that row, with "%s" for the value and then the tolerance */
    const char *needs; /* keys of which one must be above 0 for a summary to show the figure */
    const char *name;  /* for --at-most and --gate */
    const char *plus;  /* the key of a figure that summaries, limits and gates add to this one */
    enum sim_source source;
    int harm;          /* ranks scenarios, from 1 for the worst harm; 0 does not rank them */
    const char *label; /* of the figure's row in a report; a comparison also needs `name` */
    /* The next two members describe the row in a comparison. */
    const char *of;      /* the row has the figure's share of the sum of these keys */
    double least_change; /* a smaller difference between two runs does not matter */
    const char *about;   /* for the reference */
};

/* Only stored results have these (reports/run/legacy.c). They have no name, so nothing limits or compares them. */
#define FORMER_FIGURE(X, key, type, label_end, ...)                                                \
    X("former_" key, type, .row = "former", .label = "former " label_end, __VA_ARGS__,             \
      .about = "Only in reports: `" key "` as versions 0.3.0 and 0.4.0 defined it.")

/* A row is X(key, SQL type, other members), or N(enum sim_measure, name, key, ...) if limits and gates can name the
 * figure. The rows are in the order of summaries. */
/* clang-format off */
#define SIM_FIGURE_TABLE(X, N) \
    X("acknowledged", "INTEGER", .row = "writes", .text = "%s acknowledged", \
      .about = "How many writes were acknowledged.") \
    N(SIM_MEASURE_REFUSED, "refused", "refused", "INTEGER", .row = "writes", .text = "%s refused", \
      .harm = 9, .plus = "unanswered", .label = "refused writes", \
      .of = "timed refused unanswered", .least_change = 0.005, \
      .about = "How many writes were refused, even if a retry succeeded.") \
    X("unanswered", "INTEGER", .row = "writes", .text = "of which %s unanswered", \
      .needs = "unanswered", .harm = 15, .about = "How many writes never got an answer.") \
    N(SIM_MEASURE_LOST, "lost", "lost", "INTEGER", .row = "writes", .text = "%s lost", .harm = 1, \
      .source = SIM_SOURCE_OWN, .label = "lost writes", .of = "timed", \
      .about = "How many acknowledged writes were lost.") \
    N(SIM_MEASURE_NEVER_VISIBLE, "never_visible", "never_visible", "INTEGER", .row = "writes", \
      .text = "%s never visible", .harm = 2, .label = "never visible", .of = "timed", \
      .about = "How many acknowledged writes never became visible.") \
    X("timed", "INTEGER", .about = "How many writes the metrics of the row `visible` cover.") \
    N(SIM_MEASURE_VISIBLE_P50, "visible.p50", "p50_s", "REAL", .row = "visible", .text = "p50 %s", \
      .harm = 16, .source = SIM_SOURCE_OWN, .label = "visible p50", .least_change = 0.1, \
      .about = "Half of the writes were visible within this time after their acknowledgement.") \
    N(SIM_MEASURE_VISIBLE_P90, "visible.p90", "p90_s", "REAL", .row = "visible", .text = "p90 %s", \
      .harm = 17, .source = SIM_SOURCE_OWN, .label = "visible p90", .least_change = 0.5, \
      .about = "90 % of the writes were visible within this time after their acknowledgement.") \
    N(SIM_MEASURE_VISIBLE_P99, "visible.p99", "p99_s", "REAL", .row = "visible", .text = "p99 %s", \
      .source = SIM_SOURCE_OWN, .label = "visible p99", .least_change = 1, \
      .about = "99 % of the writes were visible within this time after their acknowledgement.") \
    N(SIM_MEASURE_VISIBLE_MAX, "visible.max", "max_s", "REAL", .row = "visible", .text = "max %s", \
      .harm = 18, .source = SIM_SOURCE_OWN, .label = "visible max", .least_change = 2, \
      .about = "All writes were visible within this time after their acknowledgement.") \
    N(SIM_MEASURE_LATE, "late", "late", "INTEGER", .row = "visible", .text = "%s not within %s", \
      .needs = "late", .harm = 6, .plus = "never_visible", .label = "not visible in time", \
      .of = "timed", .least_change = 0.005, \
      .about = "How many writes became visible only after expect.lag_tolerance.") \
    X("tolerance_s", "REAL", .about = "The value of `expect.lag_tolerance`.") \
    X("slowest_s", "REAL", .row = "visible", .text = "slowest visible write %s", \
      .needs = "never_visible unacknowledged", .harm = 14, .label = "slowest visible write", \
      .about = "The longest time until a write that became visible did so.") \
    X("unacknowledged", "INTEGER", .row = "visible", .text = "%s refused to the end", \
      .needs = "unacknowledged", .label = "refused to the end", \
      .about = "How many writes had found no writer for longer than `lag_tolerance` when the " \
               "scenario ended. The percentiles count them as never visible.") \
    FORMER_FIGURE(X, "p50_s", "REAL", "p50", .text = "p50 %s") \
    FORMER_FIGURE(X, "p90_s", "REAL", "p90", .text = "p90 %s") \
    FORMER_FIGURE(X, "max_s", "REAL", "max", .text = "max %s") \
    FORMER_FIGURE(X, "late", "INTEGER", "not in time", .text = "%s not within %s", \
      .needs = "former_late", .plus = "never_visible") \
    FORMER_FIGURE(X, "slowest_s", "REAL", "slowest write", .text = "slowest write %s", \
      .needs = "never_visible") \
    N(SIM_MEASURE_INCOMPLETE, "incomplete", "incomplete_s", "REAL", .row = "outages", \
      .text = "incomplete answers %s", .harm = 4, .source = SIM_SOURCE_SERVICE, \
      .label = "incomplete answers", .least_change = 1, \
      .about = "How long at least one Kubernetes pod answered queries with rows missing or " \
               "doubled. Rows count as missing after expect.lag_tolerance, 10 s by default, " \
               "unless they are lost or were never registered.") \
    N(SIM_MEASURE_BEHIND, "behind", "behind_s", "REAL", .row = "outages", \
      .text = "ready but behind %s", .harm = 10, .source = SIM_SOURCE_OWN, \
      .label = "ready but behind", .least_change = 2, \
      .about = "How long nodes reported ready while they were missing a committed file, not " \
               "counting the first second of each such period. The times of all nodes are " \
               "added up.") \
    N(SIM_MEASURE_NO_READER, "no_reader", "no_reader_s", "REAL", .row = "outages", \
      .text = "no reader %s", .harm = 7, .source = SIM_SOURCE_SERVICE, .label = "no reader", \
      .least_change = 1, \
      .about = "How long no reader answered queries, or no node at all in a cluster without " \
               "readers.") \
    N(SIM_MEASURE_NO_WRITER, "no_writer", "no_writer_s", "REAL", .row = "outages", \
      .text = "no writer %s", .harm = 11, .source = SIM_SOURCE_SERVICE, .label = "no writer", \
      .least_change = 1, \
      .about = "How long writes were refused, or a client's write had waited for an answer for " \
               "longer than expect.lag_tolerance, in total.") \
    N(SIM_MEASURE_DEAD_ENDPOINT, "dead_endpoint", "dead_endpoint_s", "REAL", .row = "outages", \
      .text = "dead endpoint %s", .harm = 8, .source = SIM_SOURCE_SERVICE, \
      .label = "dead endpoint", .least_change = 1, \
      .about = "How long a Service listed a pod that could not answer, because it was down or " \
               "paused, had closed its port, or refused queries until it had caught up.") \
    N(SIM_MEASURE_NO_LEADER, "no_leader", "no_leader_s", "REAL", .row = "outages", \
      .text = "no leader %s", .harm = 19, .source = SIM_SOURCE_SERVICE, .label = "no leader", \
      .least_change = 1, \
      .about = "How long the cluster had no leader, or one that could commit nothing, in total.") \
    N(SIM_MEASURE_WRONG_ROWS, "wrong_rows", "wrong_rows_s", "REAL", .row = "outages", \
      .text = "deleted or damaged rows %s", .needs = "wrong_rows_s", .harm = 5, \
      .label = "wrong rows", .least_change = 10, \
      .about = "How long ready nodes returned deleted or damaged rows, or 0 if that was under " \
               "10 s.") \
    N(SIM_MEASURE_RESTARTS, "restarts", "restarts", "INTEGER", .row = "pods", \
      .text = "restarts %s", .needs = "restarts", .harm = 12, .label = "restarts", \
      .about = "How often containers restarted, other than after the scenario's own kill or stop.") \
    N(SIM_MEASURE_UNREADY, "unready", "unready", "INTEGER", .row = "pods", \
      .text = "unready at the end %s", .needs = "unready", .harm = 13, .label = "unready pods", \
      .about = "How many pods were not ready when the scenario ended. It needs controllers or " \
               "clients.") \
    X("attacks", "INTEGER", .row = "attacks", .text = "%s sent", \
      .about = "How many requests of `a:send` and `a:replay` reached a node.") \
    N(SIM_MEASURE_ATTACKS, "attacks", "attacks_accepted", "INTEGER", .row = "attacks", \
      .text = "%s accepted", .harm = 3, .label = "accepted attacks", .of = "attacks", \
      .about = "How many requests of `a:send` and `a:replay` a node served, except late deliveries.") \
    X("attacks_unknown", "INTEGER", .row = "attacks", .text = "%s unknown (no answer)", \
      .needs = "attacks_unknown", .about = "How many attacks got no answer.") \
    N(SIM_MEASURE_GUARANTEES, "guarantees", "broken_count", "INTEGER", \
      .about = "How many of the four guarantees were broken, even if the scenario tolerates that.")
/* clang-format on */

/* Returns the figure with this name for limits, or NULL. */
const struct sim_figure *sim_figure_named(const char *name);
/* Returns the table as an array of objects, which the caller releases. */
json_t *sim_figures_json(void);

#endif
