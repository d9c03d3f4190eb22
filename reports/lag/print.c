/* On the terminal: the answer first. */
#include <math.h>
#include <string.h>

#include "reports/run/format.h"
#include "reports/lag/report.h"

/* So many scenarios are told in full, more in a table. */
#define TOLD_MAX 6

/* The largest shares of all lag. */
static void print_stages(const struct many_figures *figures, FILE *file)
{
    bool is_told[MANY_STAGE_COUNT] = {false};
    if (!(figures->stage_sum_s > 0)) {
        return;
    }
    fputs("  why          ", file);
    for (int shown = 0; shown < 3; shown++) {
        int largest = -1;
        for (int i = 0; i < MANY_STAGE_COUNT; i++) {
            bool is_larger = largest < 0 || figures->stages_s[i] > figures->stages_s[largest];
            largest = !is_told[i] && is_larger ? i : largest;
        }
        is_told[largest] = true;
        double share = 100 * figures->stages_s[largest] / figures->stage_sum_s;
        if (shown == 0 || share >= 1) {
            fprintf(file, "%s%s %.0f %%", shown > 0 ? ", " : "",
                    many_stage_text((enum many_stage)largest), share);
        }
    }
    fputs(" of all lag\n", file);
}

static void print_lag(const struct many_figures *figures, FILE *file)
{
    char p50[128], p99[128], worst[64], run[MANY_NAME_BYTES];
    many_estimate(SIM_MEASURE_LAG_P50, &figures->lag[SIM_MEASURE_LAG_P50], p50);
    many_estimate(SIM_MEASURE_LAG_P99, &figures->lag[SIM_MEASURE_LAG_P99], p99);
    many_value(SIM_MEASURE_LAG_MAX, figures->lag[SIM_MEASURE_LAG_MAX].value, worst);
    fprintf(file, "  lag          p50 %s", p50);
    if (figures->copies >= MANY_P99_COPIES_MIN) {
        fprintf(file, ", p99 %s", p99);
    }
    many_run_text(figures->group, figures->worst, run);
    fprintf(file, ", worst %s (%s)\n", worst, run);
    if (!figures->is_distributed && figures->group->run_count > 1) {
        fputs("               of the median run: these results do not say how lags are spread\n",
              file);
    }
    if (!isnan(figures->refill_p99)) {
        many_value(SIM_MEASURE_LAG_P99, figures->refill_p99, worst);
        fprintf(file, "  refill       after a lost disk: p99 %s\n", worst);
    }
}

static void print_behind(const struct many_report *report, const struct many_figures *figures,
                         FILE *file)
{
    char fresh[REPORT_QUANTITY_BYTES], stalest[REPORT_QUANTITY_BYTES], runs[80];
    if (figures->behind_runs == 0) {
        return;
    }
    many_behind_text(figures, runs);
    report_format_seconds(report->query->fresh_s, fresh);
    fprintf(file, "  ready        but over %s behind: a node in %s", fresh, runs);
    if (!isnan(figures->ready_stalest_s)) {
        report_format_seconds(figures->ready_stalest_s, stalest);
        fprintf(file, ", at most %s", stalest);
    }
    fputc('\n', file);
}

static void print_release(const struct report_remarks *remarks, const char *label, FILE *file)
{
    char text[REPORT_REMARK_BYTES];
    report_remarks_release(remarks, text);
    fprintf(file, "%s%s\n", label, text);
}

static void print_group(const struct many_report *report, const struct many_figures *figures,
                        const char *const colours[MANY_TONE_COUNT], FILE *file)
{
    const struct many_group *group = figures->group;
    char name[MANY_NAME_BYTES], copies[32], missing[32], runs[48];
    many_name(report, group, name);
    many_count(figures->copies, copies);
    many_count(figures->missing, missing);
    many_runs_text(group, runs);
    fprintf(file, "\n%s   %s, ", name, runs);
    if (report->query->window != NULL) {
        fprintf(file, "window \"%s\", ", report->query->window);
    }
    fprintf(file, "%s copies, ", copies);
    if (figures->missing > 0) {
        fprintf(file, "%s%s missing%s", colours[MANY_BAD], missing, colours[MANY_PLAIN]);
    } else if (figures->lost_files == 0) {
        fputs("none missing", file);
    }
    if (figures->lost_files > 0) {
        many_count(figures->lost_files, missing);
        fprintf(file, "%s%s%s file%s lost%s", figures->missing > 0 ? ", " : "", colours[MANY_BAD],
                missing, figures->lost_files == 1 ? "" : "s", colours[MANY_PLAIN]);
    }
    if (figures->outdated > 0) {
        many_count(figures->outdated, copies);
        fprintf(file, "; %s replaced or deleted before they arrived", copies);
    }
    if (group->unmeasured > 0) {
        fprintf(file, "; %zu more ended without a result", group->unmeasured);
    }
    fputc('\n', file);
    if (report->set->group_count > 1) {
        print_release(&group->remarks, "  release      ", file);
    }
    if (figures->copies > 0 && figures->worst != NULL) {
        print_lag(figures, file);
        print_stages(figures, file);
        print_behind(report, figures, file);
        fprintf(file, "  worst run    %s\n",
                figures->worst->repeat != NULL ? figures->worst->repeat : "not known");
    }
    for (size_t i = 0; i < group->note_count; i++) {
        fprintf(file, "  %-12s %s\n", i == 0 ? "note" : "", group->notes[i]);
    }
}

static void print_changes(const struct many_report *report,
                          const char *const colours[MANY_TONE_COUNT], FILE *file)
{
    struct many_table table;
    char verdicts[128], wall[160], differences[1024], answer[512];
    many_verdicts_text(report->comparison, verdicts);
    many_differences_text(report->comparison, differences);
    fprintf(file, "Replication lag: %s\n", verdicts);
    fprintf(file, "What differs: %s\n\n", differences);
    many_changes_table(report, &table);
    many_table_print(&table, colours, file);
    many_table_clear(&table);
    many_wall_text(report->comparison, wall);
    fprintf(file, "%s%s\n", wall[0] != '\0' ? "\n" : "", wall);
    many_unmatched_text(report->comparison, wall);
    fprintf(file, "%s%s", wall, wall[0] != '\0' ? "\n" : "");
    many_answer(report, answer);
    fprintf(file, "Now: %s\n", answer);
}

static void print_by(const struct many_report *report, const char *const colours[MANY_TONE_COUNT],
                     FILE *file)
{
    for (size_t i = 0; i < report->set->group_count;) {
        struct many_table table;
        char name[MANY_NAME_BYTES];
        size_t next = many_by_table(report, i, &table);
        many_by_name(report, &report->set->groups[i], name);
        fprintf(file, "%s%s\n", i > 0 ? "\n" : "", name);
        many_table_print(&table, colours, file);
        many_table_clear(&table);
        i = next;
    }
}

/* Before all that is only late. */
static void print_troubles(const struct many_report *report,
                           const char *const colours[MANY_TONE_COUNT], FILE *file)
{
    struct many_trouble list[MANY_TROUBLES_MAX];
    size_t count = many_troubles(report, NULL, list);
    for (size_t i = 0; i < count; i++) {
        fprintf(file, "%s%s%s\n", colours[MANY_BAD], list[i].text, colours[MANY_PLAIN]);
        if (list[i].reason != NULL) {
            fprintf(file, "  %s\n", list[i].reason);
        }
        if (list[i].repeat != NULL) {
            fprintf(file, "  %s\n", list[i].repeat);
        }
    }
}

static void print_limits(const struct many_report *report,
                         const char *const colours[MANY_TONE_COUNT], FILE *file)
{
    struct many_table table;
    char text[64];
    if (report->limits == NULL) {
        return;
    }
    bool is_kept = report->limits->exceeded == 0;
    many_limits_text(report->limits, text);
    fprintf(file, "%s%s%s\n", colours[is_kept ? MANY_GOOD : MANY_BAD], text, colours[MANY_PLAIN]);
    if (!is_kept) {
        fputc('\n', file);
        many_limits_table(report, &table);
        many_table_print(&table, colours, file);
        many_table_clear(&table);
        fputc('\n', file);
    }
}

void many_print(const struct many_report *report, const char *const colours[MANY_TONE_COUNT],
                FILE *file)
{
    const struct many_figures *worst = many_next_worst(report, NULL);
    char text[512];
    report_remarks_print(&report->set->remarks, true, "warning  ", file);
    many_unfinished_text(report, text);
    if (text[0] != '\0') {
        fprintf(file, "%s%s%s\n", colours[MANY_DOUBT], text, colours[MANY_PLAIN]);
    }
    print_troubles(report, colours, file);
    print_limits(report, colours, file);
    if (report->comparison != NULL) {
        print_changes(report, colours, file);
    } else {
        many_answer(report, text);
        fprintf(file, "%s\n", text);
    }
    report_remarks_print(&report->set->remarks, false, "warning  ", file);
    print_release(&report->set->remarks, "release  ", file);
    if (many_has_spread(report)) {
        struct many_table table;
        fputc('\n', file);
        many_spread_table(report, &table);
        many_table_print(&table, colours, file);
        many_table_clear(&table);
    }
    if (report->query->by != NULL) {
        fputc('\n', file);
        print_by(report, colours, file);
    } else if (report->set->group_count > TOLD_MAX) {
        struct many_table table;
        fputc('\n', file);
        many_scenarios_table(report, false, &table);
        many_table_print(&table, colours, file);
        many_table_clear(&table);
    }
    for (size_t i = 0; i < report->set->group_count; i++) {
        bool is_told = report->query->by == NULL && report->set->group_count <= TOLD_MAX;
        if (is_told || (worst != NULL && &report->figures[i] == worst)) {
            print_group(report, &report->figures[i], colours, file);
        }
    }
}
