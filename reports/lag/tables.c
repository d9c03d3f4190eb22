#include <ctype.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "reports/lag/report.h"

int many_report_make(struct many_report *report, const struct many_set *set,
                     const struct many_query *query)
{
    *report =
        (struct many_report){.set = set,
                             .query = query,
                             .figures = calloc(set->group_count + 1, sizeof *report->figures)};
    int status = report->figures != NULL ? MANY_OK : MANY_ERR_NOMEM;
    for (size_t i = 0; i < set->group_count && status == MANY_OK; i++) {
        status = many_figures_make(set, &set->groups[i], &report->figures[i]);
    }
    return status;
}

void many_report_clear(struct many_report *report)
{
    free(report->figures);
    *report = (struct many_report){0};
}

/* Of two alike the first one comes first. */
static bool is_worse(const struct many_figures *left, const struct many_figures *right)
{
    double left_s = fmax(0, left->lag[SIM_MEASURE_LAG_MAX].value); /* one that is not known is 0 */
    double right_s = fmax(0, right->lag[SIM_MEASURE_LAG_MAX].value);
    if (left->missing != right->missing) {
        return left->missing > right->missing;
    }
    return left_s > right_s || (left_s == right_s && left < right);
}

const struct many_figures *many_next_worst(const struct many_report *report,
                                           const struct many_figures *before)
{
    const struct many_figures *worst = NULL;
    for (size_t i = 0; i < report->set->group_count; i++) {
        const struct many_figures *figures = &report->figures[i];
        if (figures->copies > 0 && (before == NULL || is_worse(before, figures)) &&
            (worst == NULL || is_worse(figures, worst))) {
            worst = figures;
        }
    }
    return worst;
}

static void make_slug(const char *scenario, char slug_out[64])
{
    size_t length = 0;
    for (; *scenario != '\0' && length < 60; scenario++) {
        int letter = tolower((unsigned char)*scenario);
        slug_out[length++] = (char)(isalnum(letter) != 0 ? letter : '-');
    }
    slug_out[length] = '\0';
}

/* The same from one report to the next, so that a link to it stays good. */
void many_page_name(const struct many_report *report, size_t group, char text_out[MANY_NAME_BYTES])
{
    char slug[64], other[64];
    size_t number = 1;
    make_slug(report->set->groups[group].scenario, slug);
    for (size_t i = 0; i < group; i++) {
        make_slug(report->set->groups[i].scenario, other);
        number += strcmp(slug, other) == 0;
    }
    snprintf(text_out, MANY_NAME_BYTES, number > 1 ? "scenario-%s.%zu.html" : "scenario-%s.html",
             slug, number);
}

/* ---- Scenarios --------------------------------------------------------------------------------- */

static void add_estimate(struct many_table *table, enum sim_measure what,
                         const struct many_interval *interval)
{
    char text[128];
    many_estimate(what, interval, text);
    many_table_cell(table, isinf(interval->value) ? MANY_BAD : MANY_PLAIN, text);
}

/* Of few copies the 99th percentile is the latest one. */
static void add_p99(struct many_table *table, const struct many_figures *figures)
{
    bool is_latest = figures->copies < MANY_P99_COPIES_MIN;
    add_estimate(table, SIM_MEASURE_LAG_P99,
                 &figures->lag[is_latest ? SIM_MEASURE_LAG_MAX : SIM_MEASURE_LAG_P99]);
}

static void add_missing(struct many_table *table, const struct many_figures *figures)
{
    many_table_count(table, figures->missing > 0 ? MANY_BAD : MANY_PLAIN, figures->missing);
}

/* Older results do not say it. */
static void add_lost(struct many_table *table, const struct many_figures *figures)
{
    if (isnan(figures->median[SIM_MEASURE_LOST].value)) {
        many_table_cell(table, MANY_PLAIN, "not known");
    } else {
        many_table_count(table, figures->lost_files > 0 ? MANY_BAD : MANY_PLAIN,
                         figures->lost_files);
    }
}

/* With those that ended without a result. */
static void add_failed(struct many_table *table, const struct many_figures *figures)
{
    size_t count = figures->failed_runs + figures->group->unmeasured;
    many_table_count(table, count > 0 ? MANY_BAD : MANY_PLAIN, count);
}

static void add_behind(struct many_table *table, const struct many_figures *figures)
{
    char text[80];
    many_behind_text(figures, text);
    many_table_cell(table, figures->behind_runs > 0 ? MANY_BAD : MANY_PLAIN,
                    figures->watched_runs > 0 ? text : "not known");
}

/* The worst news first: a narrow screen shows only the first columns. */
void many_scenarios_table(const struct many_report *report, bool has_pages,
                          struct many_table *table)
{
    many_table_begin(table, "Scenarios");
    many_table_column(table, "scenario", false, false);
    many_table_column(table, "lost files", true, false);
    many_table_column(table, "failed runs", true, false);
    many_table_column(table, "missing", true, false);
    many_table_column(table, "ready but behind", true, false);
    many_table_column(table, "worst", true, false);
    if (!has_pages) { /* a page tells of its own worst run */
        many_table_column(table, "of run", true, false);
    }
    many_table_column(table, "p99", true, false);
    many_table_column(table, "p50", true, false);
    many_table_column(table, "copies", true, false);
    many_table_column(table, "runs", true, false);
    for (size_t i = 0; i < report->set->group_count; i++) {
        const struct many_figures *figures = &report->figures[i];
        char name[MANY_NAME_BYTES], page[MANY_NAME_BYTES];
        many_name(report, figures->group, name);
        many_page_name(report, i, page);
        many_table_name(table, name, has_pages ? page : NULL);
        add_lost(table, figures);
        add_failed(table, figures);
        add_missing(table, figures);
        add_behind(table, figures);
        add_estimate(table, SIM_MEASURE_LAG_MAX, &figures->lag[SIM_MEASURE_LAG_MAX]);
        if (!has_pages && figures->worst != NULL && figures->copies > 0) {
            many_run_text(figures->group, figures->worst, name);
            many_table_name(table, name, NULL);
        } else if (!has_pages) {
            many_table_cell(table, MANY_PLAIN, " ");
        }
        add_p99(table, figures);
        add_estimate(table, SIM_MEASURE_LAG_P50, &figures->lag[SIM_MEASURE_LAG_P50]);
        many_table_count(table, MANY_PLAIN, figures->copies);
        many_table_count(table, MANY_PLAIN, figures->group->run_count);
    }
}

/* ---- By a parameter ---------------------------------------------------------------------------- */

static bool is_column_of(const struct many_group *group, const struct many_group *first)
{
    return strcmp(group->path, first->path) == 0 && strcmp(group->params, first->params) == 0;
}

size_t many_by_table(const struct many_report *report, size_t first, struct many_table *table)
{
    static const char *const rows[] = {
        "seeds", "p50", "p99", "worst", "ready but behind", "missing", "lost files", "failed runs"};
    const struct many_group *groups = report->set->groups;
    size_t end = first;
    many_table_begin(table, groups[first].scenario);
    many_table_column(table, report->query->by, false, true);
    /* More values than columns go on in a further table. */
    while (end < report->set->group_count && is_column_of(&groups[end], &groups[first]) &&
           table->column_count < MANY_COLUMNS_MAX) {
        many_table_column(table, groups[end].value != NULL ? groups[end].value : "not set", true,
                          true);
        end++;
    }
    for (size_t row = 0; row < sizeof rows / sizeof rows[0]; row++) {
        many_table_cell(table, MANY_PLAIN, rows[row]);
        for (size_t i = first; i < end; i++) {
            const struct many_figures *figures = &report->figures[i];
            switch (row) {
            case 0: many_table_count(table, MANY_PLAIN, groups[i].run_count); break;
            case 1:
                add_estimate(table, SIM_MEASURE_LAG_P50, &figures->lag[SIM_MEASURE_LAG_P50]);
                break;
            case 2: add_p99(table, figures); break;
            case 3:
                add_estimate(table, SIM_MEASURE_LAG_MAX, &figures->lag[SIM_MEASURE_LAG_MAX]);
                break;
            case 4: add_behind(table, figures); break;
            case 5: add_missing(table, figures); break;
            case 6: add_lost(table, figures); break;
            default: add_failed(table, figures);
            }
        }
    }
    return end;
}

/* ---- Changes ----------------------------------------------------------------------------------- */

static void add_verdict(struct many_table *table, const struct many_change *change)
{
    static const enum many_tone tones[MANY_VERDICT_COUNT] = {[MANY_SLOWER] = MANY_BAD,
                                                             [MANY_FASTER] = MANY_GOOD,
                                                             [MANY_SAME] = MANY_PLAIN,
                                                             [MANY_CANNOT_TELL] = MANY_DOUBT};
    const char *name = many_verdict_name(change->verdict, change->gate.what);
    char text[64];
    snprintf(text, sizeof text, "%s%s", name, change->is_closed ? ": gate closed" : "");
    if (change->verdict == MANY_CANNOT_TELL && change->seeds_needed > 0) {
        snprintf(text, sizeof text, "%s; %zu seeds might", name, change->seeds_needed);
    }
    many_table_cell(table, tones[change->verdict], text);
}

/* The verdict before its reasons: a narrow screen shows only the first columns. */
void many_changes_table(const struct many_report *report, struct many_table *table)
{
    const struct many_comparison *comparison = report->comparison;
    many_table_begin(table, "Changes");
    many_table_column(table, "scenario", false, false);
    many_table_column(table, "figure", false, false);
    many_table_column(table, "verdict", false, false);
    many_table_column(table, "before", true, false);
    many_table_column(table, "now", true, false);
    many_table_column(table, report->is_unpaired ? "change" : "change by seed", true, false);
    many_table_column(table, "limit", true, false);
    many_table_column(table, report->is_unpaired ? "seeds" : "pairs", true, false);
    /* What got worse comes first. */
    for (int verdict = 0; verdict < MANY_VERDICT_COUNT; verdict++) {
        static const enum many_verdict order[] = {MANY_SLOWER, MANY_CANNOT_TELL, MANY_FASTER,
                                                  MANY_SAME};
        for (size_t i = 0; i < comparison->count; i++) {
            const struct many_change *change = &comparison->changes[i];
            char name[MANY_NAME_BYTES], before[64], now[64], limit[64], text[128];
            if (change->verdict != order[verdict]) {
                continue;
            }
            many_name(report, change->new, name);
            many_value(change->gate.what, change->before.value, before);
            many_value(change->gate.what, change->now.value, now);
            many_change_text(change, text);
            many_limit_text(&change->gate, limit);
            many_table_name(table, name, NULL);
            many_table_cell(table, MANY_PLAIN, sim_measure_name(change->gate.what));
            add_verdict(table, change);
            many_table_cell(table, MANY_PLAIN, before);
            many_table_cell(table, MANY_PLAIN, now);
            many_table_cell(table, MANY_PLAIN, text);
            many_table_cell(table, MANY_PLAIN, limit);
            many_table_count(table, MANY_PLAIN, change->pairs);
        }
    }
}

/* ---- Limits ------------------------------------------------------------------------------------ */

void many_limits_table(const struct many_report *report, struct many_table *table)
{
    many_table_begin(table, "Limits exceeded");
    many_table_column(table, "scenario", false, false);
    many_table_column(table, "figure", false, false);
    many_table_column(table, "at most", true, false);
    many_table_column(table, "worst run", true, false);
    many_table_column(table, "to see it", false, false);
    for (size_t i = 0; i < report->limits->count; i++) {
        const struct many_limit *limit = &report->limits->list[i];
        char name[MANY_NAME_BYTES], most[64], worst[64];
        if (!limit->is_exceeded) {
            continue;
        }
        many_name(report, limit->group, name);
        many_limit_text(&limit->limit, most);
        many_value(limit->limit.what, limit->worst->values[limit->limit.what], worst);
        many_table_name(table, name, NULL);
        many_table_cell(table, MANY_PLAIN, sim_measure_name(limit->limit.what));
        many_table_cell(table, MANY_PLAIN, most);
        many_table_cell(table, MANY_BAD, worst);
        many_table_name(table, limit->worst->repeat != NULL ? limit->worst->repeat : "", NULL);
    }
}
