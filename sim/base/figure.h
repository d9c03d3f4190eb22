/* The figures of the outcome, which says what clients got (docs/reference/results.md).
 *
 * This table defines them for result.json, the database, summaries, limits, gates and the reference.
 * sim/result/outcome.c measures them, and Lua reads the table through reports/run/outcome.lua. */
#ifndef REPLISIM_SIM_BASE_FIGURE_H
#define REPLISIM_SIM_BASE_FIGURE_H

#include <jansson.h>

struct sim_figure {
    const char *key;   /* in JSON and the database; the keys of times end in "_s" */
    const char *row;   /* of a summary, which omits a figure without one */
    const char *text;  /* in that row, with "%s" for the value and then the tolerance */
    const char *needs; /* keys that must all be above 0 for a summary to show the figure */
    int harm;          /* ranks scenarios, from 1 for the worst harm; 0 does not rank them */
    const char *name;  /* for --at-most and --gate; sim/base/limit.h explains each name */
    const char *plus;  /* the key of a figure that limits and gates add to this one */
    /* The remaining members describe the figure's row in a comparison, if it has one. */
    const char *label;
    const char *of;      /* the row has the figure's share of the sum of these keys */
    double least_change; /* a smaller difference between two runs does not matter */
    const char *about;   /* for the reference; by default that of `name` */
};

/* X(key, SQL type, other members), in the order of summaries. */
/* clang-format off */
#define SIM_FIGURE_TABLE(X) \
    X("acknowledged", "INTEGER", .row = "writes", .text = "%s acknowledged", \
      .about = "How many writes were acknowledged.") \
    X("refused", "INTEGER", .row = "writes", .text = "%s refused", .harm = 9, .name = "refused", \
      .plus = "unanswered", .label = "refused writes", .of = "timed refused unanswered", \
      .least_change = 0.005, .about = "How many writes were refused, even if a retry succeeded.") \
    X("unanswered", "INTEGER", .row = "writes", .text = "%s unanswered", .needs = "unanswered", \
      .harm = 15, .about = "How many writes never got an answer.") \
    X("lost", "INTEGER", .row = "writes", .text = "%s lost", .harm = 1, .name = "lost", \
      .label = "lost writes", .of = "timed", \
      .about = "How many acknowledged writes were lost. A limit of this name counts files.") \
    X("never_visible", "INTEGER", .row = "writes", .text = "%s never visible", .harm = 2, \
      .name = "never_visible", .label = "never visible", .of = "timed") \
    X("timed", "INTEGER", .about = "How many writes the figures of the row `visible` cover.") \
    X("p50_s", "REAL", .row = "visible", .text = "p50 %s", .harm = 16, .name = "visible.p50", \
      .label = "visible p50", .least_change = 0.1, \
      .about = "The median time until every pod that gets queries has a write, or null for " \
               "never. A limit of this name has a sample for each node.") \
    X("p90_s", "REAL", .row = "visible", .text = "p90 %s", .harm = 17, .name = "visible.p90", \
      .label = "visible p90", .least_change = 0.5, .about = "Likewise for 90 % of the writes.") \
    X("max_s", "REAL", .row = "visible", .text = "max %s", .harm = 18, \
      .about = "Likewise for all writes.") \
    X("late", "INTEGER", .row = "visible", .text = "%s took over %s", .needs = "late", .harm = 6, \
      .name = "late", .plus = "never_visible", .label = "late or never", .of = "timed", \
      .least_change = 0.005, .about = "How many writes became visible only after the tolerance.") \
    X("tolerance_s", "REAL", .about = "The value of `expect.lag_tolerance`.") \
    X("slowest_s", "REAL", .row = "visible", .text = "longest wait that ended %s", \
      .needs = "late never_visible", .harm = 14, .name = "visible.max", .label = "longest wait", \
      .least_change = 2, .about = "The longest time until a write that became visible did so.") \
    X("incomplete_s", "REAL", .row = "outages", .text = "incomplete answers %s", .harm = 4, \
      .name = "incomplete", .label = "incomplete answers", .least_change = 1) \
    X("behind_s", "REAL", .row = "outages", .text = "ready but behind %s", .harm = 10, \
      .name = "behind", .label = "ready but behind", .least_change = 2) \
    X("no_reader_s", "REAL", .row = "outages", .text = "no reader %s", .harm = 7, \
      .name = "no_reader", .label = "no reader", .least_change = 1) \
    X("no_writer_s", "REAL", .row = "outages", .text = "no writer %s", .harm = 11, \
      .name = "no_writer", .label = "no writer", .least_change = 1) \
    X("dead_endpoint_s", "REAL", .row = "outages", .text = "dead endpoint %s", .harm = 8, \
      .name = "dead_endpoint", .label = "dead endpoint", .least_change = 1) \
    X("no_leader_s", "REAL", .row = "outages", .text = "no leader %s", .harm = 19, \
      .name = "no_leader", .label = "no leader", .least_change = 1) \
    X("wrong_rows_s", "REAL", .row = "outages", .text = "deleted or damaged rows %s", \
      .needs = "wrong_rows_s", .harm = 5, .name = "wrong_rows", .label = "wrong rows", \
      .least_change = 10) \
    X("restarts", "INTEGER", .row = "pods", .text = "restarts %s", .needs = "restarts", .harm = 12, \
      .name = "restarts", .label = "restarts") \
    X("unready", "INTEGER", .row = "pods", .text = "unready at the end %s", .needs = "unready", \
      .harm = 13, .name = "unready", .label = "unready pods") \
    X("attacks", "INTEGER", .row = "attacks", .text = "%s sent", \
      .about = "How many requests of `a:send` and `a:replay` reached a node.") \
    X("attacks_accepted", "INTEGER", .row = "attacks", .text = "%s accepted", .harm = 3, \
      .name = "attacks", .label = "accepted attacks", .of = "attacks") \
    X("attacks_unknown", "INTEGER", .row = "attacks", .text = "%s unknown (no answer)", \
      .needs = "attacks_unknown", .about = "How many attacks got no answer.") \
    X("broken_count", "INTEGER", .name = "guarantees")
/* clang-format on */

/* Returns the figure with this name for limits, or NULL. */
const struct sim_figure *sim_figure_named(const char *name);
/* Returns the table as an array of objects, which the caller releases. */
json_t *sim_figures_json(void);

#endif
