/* All that a report over many runs says, and its forms. */
#ifndef REPLISIM_REPORTS_LAG_REPORT_H
#define REPLISIM_REPORTS_LAG_REPORT_H

#include <stdio.h>

#include "reports/lag/compare.h"
#include "reports/lag/figures.h"
#include "reports/lag/limits.h"
#include "reports/lag/table.h"

/* p99 of fewer copies is the greatest lag. */
#define MANY_P99_COPIES_MIN 100
#define MANY_NAME_BYTES     256

struct many_report {
    const struct many_set *set;               /* borrowed */
    const struct many_query *query;           /* borrowed */
    struct many_figures *figures;             /* owned; one a group */
    const struct many_comparison *comparison; /* borrowed; NULL: not asked for */
    const struct many_limits *limits;         /* borrowed; NULL: none */
    bool is_unpaired;
};

/* Errors: NOMEM. To be cleared in any case. */
MANY_MUST_USE int many_report_make(struct many_report *report, const struct many_set *set,
                                   const struct many_query *query);
void many_report_clear(struct many_report *report);

/* The scenario with the most missing copies, or the latest one; behind `before` (NULL: of all). NULL: none is left that had to
 * replicate anything. */
const struct many_figures *many_next_worst(const struct many_report *report,
                                           const struct many_figures *before);

/* ---- Words ------------------------------------------------------------------------------------- */

/* The name of a scenario, with its parameters where several groups are of its file, and with that file where two have the
 * same name. */
void many_name(const struct many_report *report, const struct many_group *group,
               char text_out[MANY_NAME_BYTES]);
/* Of a table by the parameter of --by: without that. */
void many_by_name(const struct many_report *report, const struct many_group *group,
                  char text_out[MANY_NAME_BYTES]);
/* "seed 3"; of a cluster whose traces were read, the name of their folder. */
void many_run_text(const struct many_group *group, const struct many_run *run,
                   char text_out[MANY_NAME_BYTES]);
/* "12 seeds", "1 run" */
void many_runs_text(const struct many_group *group, char text_out[48]);
/* "22,044" */
void many_count(uint64_t count, char text_out[32]);
/* As people read it: "181 ms", "never", "1.5 GiB", "3"; "" for what is not known. */
void many_value(enum sim_measure what, double value, char text_out[64]);
/* "9.1 s (8.8..9.5)", without what is not known. */
void many_estimate(enum sim_measure what, const struct many_interval *interval, char text_out[128]);
/* "+18 % to +22 %", "+200 ms" */
void many_change_text(const struct many_change *change, char text_out[128]);
/* Whether a reader was behind and did not say so, how late data was, what is missing: one sentence. */
void many_sentence(const struct many_report *report, const struct many_figures *figures,
                   char text_out[512]);
/* The same over all scenarios: the latest one may be harmless, and another one not. */
void many_answer(const struct many_report *report, char text_out[512]);
/* Which results are of sweeps that have not ended; "": none. */
void many_unfinished_text(const struct many_report *report, char text_out[160]);
/* In how many runs a node was ready and not fresh: "21 of 50 runs". */
void many_behind_text(const struct many_figures *figures, char text_out[80]);
/* "2 slower, 1 cannot tell, 5 same" */
void many_verdicts_text(const struct many_comparison *comparison, char text_out[128]);
/* What the two sides differ in: "replication_pull_workers: 4 -> 8; release: arc -> current". */
void many_differences_text(const struct many_comparison *comparison, char text_out[1024]);
/* Scenarios that could not be compared; "": none. */
void many_unmatched_text(const struct many_comparison *comparison, char text_out[160]);
/* "2 of 5 limits exceeded" */
void many_limits_text(const struct many_limits *limits, char text_out[64]);
/* "5 %", "200 ms" */
void many_limit_text(const struct many_gate *gate, char text_out[64]);
/* How long the simulator took, which no gate is about. */
void many_wall_text(const struct many_comparison *comparison, char text_out[160]);

/* Worse than late: files that were lost, runs that failed, and runs that ended without a result. */
struct many_trouble {
    const char *key; /* in JSON */
    size_t runs;
    uint64_t files;     /* lost */
    uint64_t seed;      /* of an example */
    const char *repeat; /* borrowed; its command, NULL: not known */
    const char
        *reason;    /* borrowed; how its first file was lost, or why it failed; NULL: not known */
    char text[200]; /* all of it in a sentence */
};
#define MANY_TROUBLES_MAX 3
/* Of one group, or of all (NULL). Gives their number. */
size_t many_troubles(const struct many_report *report, const struct many_figures *figures,
                     struct many_trouble list_out[MANY_TROUBLES_MAX]);

/* ---- Tables ------------------------------------------------------------------------------------ */

/* One row a group; `pages`: with links to them. */
void many_scenarios_table(const struct many_report *report, bool has_pages,
                          struct many_table *table);
/* Of the median run, the least and the greatest of all runs. */
struct many_interval many_range(const struct many_report *report,
                                const struct many_figures *figures, enum sim_measure what);
/* Are there traces, and something to set them beside? */
bool many_has_spread(const struct many_report *report);
/* A row a group: the runs of traces and of sweeps side by side. */
void many_spread_table(const struct many_report *report, struct many_table *table);
/* Of groups that differ in the parameter of --by alone, from `first` on: a column each. Gives the group behind the last
 * one. */
size_t many_by_table(const struct many_report *report, size_t first, struct many_table *table);
void many_changes_table(const struct many_report *report, struct many_table *table);
/* Those that are exceeded. */
void many_limits_table(const struct many_report *report, struct many_table *table);
/* The page of a group, beside index.html. */
void many_page_name(const struct many_report *report, size_t group, char text_out[MANY_NAME_BYTES]);

/* ---- Forms ------------------------------------------------------------------------------------- */

void many_print(const struct many_report *report, const char *const colours[MANY_TONE_COUNT],
                FILE *file);
/* At most 65,536 characters; the longest tables are cut first. Errors: NOMEM. */
MANY_MUST_USE int many_markdown(const struct many_report *report, FILE *file);
void many_csv(const struct many_report *report, FILE *file);
void many_openmetrics(const struct many_report *report, FILE *file);
/* Errors: NOMEM. */
MANY_MUST_USE int many_json(const struct many_report *report, FILE *file);

#endif
