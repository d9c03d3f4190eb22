/* Figures as people read them. */
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "reports/run/format.h"
#include "reports/lag/report.h"
#include "reports/lag/words.h"

static size_t append(char *text, size_t size_bytes, const char *more)
{
    size_t used = strlen(text);
    snprintf(text + used, size_bytes - used, "%s", more);
    return strlen(text);
}

/* Two long paths differ in their ends rather than in their beginnings. */
static const char *end_of_path(const char *path)
{
    size_t length = strlen(path);
    const char *folder = length > 60 ? strchr(path + length - 60, '/') : NULL;
    return folder != NULL ? folder + 1 : path;
}

/* The name that its file gives it, and that file where another one gives the same name. Real runs of a scenario are told from
 * its simulated ones. */
static void name_scenario(const struct many_report *report, const struct many_group *group,
                          char text_out[MANY_NAME_BYTES])
{
    bool has_namesake = false, is_beside = false;
    for (size_t i = 0; i < report->set->group_count; i++) {
        const struct many_group *other = &report->set->groups[i];
        bool is_namesake =
            strcmp(other->scenario, group->scenario) == 0 && strcmp(other->path, group->path) != 0;
        has_namesake = has_namesake || (is_namesake && other->is_traced == group->is_traced);
        is_beside = is_beside || (is_namesake && group->is_traced && !other->is_traced);
    }
    snprintf(text_out, MANY_NAME_BYTES, "%.120s%s%s%.60s", group->scenario,
             is_beside ? " (traces)" : "", has_namesake ? " " : "",
             has_namesake ? end_of_path(group->path) : "");
}

void many_name(const struct many_report *report, const struct many_group *group,
               char text_out[MANY_NAME_BYTES])
{
    size_t others = 0;
    for (size_t i = 0; i < report->set->group_count; i++) {
        others += strcmp(report->set->groups[i].path, group->path) == 0;
    }
    name_scenario(report, group, text_out);
    if (others > 1 && group->value != NULL) {
        char value[128];
        snprintf(value, sizeof value, " %.60s=%.60s", report->query->by, group->value);
        append(text_out, MANY_NAME_BYTES, value);
    }
    if (others > 1 && group->params[0] != '\0') {
        append(text_out, MANY_NAME_BYTES, " ");
        append(text_out, MANY_NAME_BYTES, group->params);
    }
}

void many_by_name(const struct many_report *report, const struct many_group *group,
                  char text_out[MANY_NAME_BYTES])
{
    name_scenario(report, group, text_out);
    append(text_out, MANY_NAME_BYTES, group->params[0] != '\0' ? " " : "");
    append(text_out, MANY_NAME_BYTES, group->params);
}

void many_run_text(const struct many_group *group, const struct many_run *run,
                   char text_out[MANY_NAME_BYTES])
{
    struct many_words words = {0};
    bool is_named = group->is_traced && run->repeat != NULL && many_words_read(&words, run->repeat);
    if (is_named && words.count == 3) {
        const char *slash = strrchr(words.words[2], '/');
        snprintf(text_out, MANY_NAME_BYTES, "%s",
                 slash != NULL && slash[1] != '\0' ? slash + 1 : words.words[2]);
    } else {
        snprintf(text_out, MANY_NAME_BYTES, "seed %" PRIu64, run->seed);
    }
    many_words_clear(&words);
}

void many_runs_text(const struct many_group *group, char text_out[48])
{
    snprintf(text_out, 48, "%zu %s%s", group->run_count, group->is_traced ? "run" : "seed",
             group->run_count == 1 ? "" : "s");
}

void many_count(uint64_t count, char text_out[32])
{
    char digits[24];
    int length = snprintf(digits, sizeof digits, "%" PRIu64, count);
    for (int i = 0; i <= length; i++) {
        if (i > 0 && i < length && (length - i) % 3 == 0) {
            *text_out++ = ',';
        }
        *text_out++ = digits[i];
    }
}

void many_value(enum sim_measure what, double value, char text_out[64])
{
    char quantity[REPORT_QUANTITY_BYTES] = "";
    if (isnan(value)) {
        text_out[0] = '\0';
        return;
    }
    switch (sim_measure_unit(what)) {
    case SIM_UNIT_SECONDS: report_format_seconds(value, quantity); break;
    case SIM_UNIT_BYTES: report_format_bytes(value, quantity); break;
    default: many_count((uint64_t)value, quantity);
    }
    snprintf(text_out, 64, "%s", quantity);
}

/* The unit of "181 ms"; NULL: it is no such text. */
static const char *unit_of(const char *text)
{
    const char *blank = strchr(text, ' ');
    return blank != NULL && strchr(blank + 1, ' ') == NULL ? blank : NULL;
}

void many_estimate(enum sim_measure what, const struct many_interval *interval, char text_out[128])
{
    char value[64], low[64], high[64];
    many_value(what, interval->value, value);
    many_value(what, interval->low, low);
    many_value(what, interval->high, high);
    snprintf(text_out, 128, "%s", value);
    if (low[0] == '\0' || isinf(interval->low)) {
        return;
    }
    if (high[0] == '\0') {
        snprintf(text_out, 128, "%.40s (%.35s or more)", value, low);
        return;
    }
    const char *unit = unit_of(value), *low_unit = unit_of(low), *high_unit = unit_of(high);
    if (unit != NULL && low_unit != NULL && high_unit != NULL && strcmp(unit, low_unit) == 0 &&
        strcmp(unit, high_unit) == 0) {
        low[low_unit - low] = '\0';
        high[high_unit - high] = '\0';
    }
    if (strcmp(low, high) != 0) {
        snprintf(text_out, 128, "%.40s (%.35s..%.35s)", value, low, high);
    }
}

/* ---- Changes ----------------------------------------------------------------------------------- */

static void one_change(const struct many_change *change, double value, char text_out[48])
{
    char amount[64];
    if (change->gate.factor > 0) {
        double part = round((value - 1) * 1000) / 10;
        if (isinf(value)) {
            snprintf(text_out, 48, "never");
        } else if (value >= 10) {
            snprintf(text_out, 48, "%.0f times", value);
        } else if (part == 0) {
            snprintf(text_out, 48, "0 %%");
        } else {
            snprintf(text_out, 48, "%+.*f %%", fabs(part) < 9.95 ? 1 : 0, part);
        }
        return;
    }
    many_value(change->gate.what, fabs(value), amount);
    snprintf(text_out, 48, "%s%.40s", value < 0 ? "-" : value > 0 ? "+" : "", amount);
}

void many_change_text(const struct many_change *change, char text_out[128])
{
    char low[48], high[48];
    const struct many_interval *interval = &change->change;
    if (isnan(interval->value)) {
        snprintf(text_out, 128, "not known");
        return;
    }
    one_change(change, isnan(interval->low) ? interval->value : interval->low, low);
    one_change(change, isnan(interval->high) ? interval->value : interval->high, high);
    if (strcmp(low, high) == 0) {
        snprintf(text_out, 128, "%s", low);
    } else {
        snprintf(text_out, 128, "%s to %s", low, high);
    }
}

void many_verdicts_text(const struct many_comparison *comparison, char text_out[128])
{
    static const enum many_verdict order[] = {MANY_SLOWER, MANY_FASTER, MANY_CANNOT_TELL,
                                              MANY_SAME};
    text_out[0] = '\0';
    for (size_t i = 0; i < sizeof order / sizeof order[0]; i++) {
        char part[48];
        if (comparison->verdicts[order[i]] > 0) {
            snprintf(part, sizeof part, "%s%zu %s", text_out[0] != '\0' ? ", " : "",
                     comparison->verdicts[order[i]],
                     many_verdict_name(order[i], SIM_MEASURE_LAG_P99));
            append(text_out, 128, part);
        }
    }
}

void many_differences_text(const struct many_comparison *comparison, char text_out[1024])
{
    static const size_t told_max = 6;
    char part[256];
    snprintf(text_out, 1024, "%s",
             comparison->difference_count == 0 ? "nothing that the results tell" : "");
    for (size_t i = 0; i < comparison->difference_count; i++) {
        if (i == told_max) {
            snprintf(part, sizeof part, "; and %zu more", comparison->difference_count - i);
            append(text_out, 1024, part);
            return;
        }
        append(text_out, 1024, i > 0 ? "; " : "");
        many_difference_text(&comparison->differences[i], part);
        part[150] = '\0';
        append(text_out, 1024, part);
    }
}

void many_unmatched_text(const struct many_comparison *comparison, char text_out[160])
{
    size_t here = comparison->only_new, before = comparison->only_old;
    char first[64] = "", second[64] = "";
    if (here > 0) {
        snprintf(first, sizeof first, "%zu only here", here);
    }
    if (before > 0) {
        snprintf(second, sizeof second, "%s%zu only behind --against", here > 0 ? ", " : "",
                 before);
    }
    text_out[0] = '\0';
    if (here + before > 0) {
        snprintf(text_out, 160, "Scenarios without a counterpart: %s%s.", first, second);
    }
}

void many_limits_text(const struct many_limits *limits, char text_out[64])
{
    if (limits->exceeded == 0) {
        snprintf(text_out, 64, "all limits kept");
    } else {
        snprintf(text_out, 64, "%zu of %zu limit%s exceeded", limits->exceeded, limits->count,
                 limits->count == 1 ? "" : "s");
    }
}

void many_limit_text(const struct many_gate *gate, char text_out[64])
{
    if (gate->factor > 0) {
        snprintf(text_out, 64, "%.3g %%", (gate->factor - 1) * 100);
    } else {
        many_value(gate->what, gate->amount, text_out);
    }
}

void many_wall_text(const struct many_comparison *comparison, char text_out[160])
{
    char before[64], now[64];
    text_out[0] = '\0';
    if (comparison->wall_before_s == 0 || comparison->wall_now_s == 0) {
        return; /* real nodes */
    }
    many_value(SIM_MEASURE_LAG_MAX, comparison->wall_before_s, before);
    many_value(SIM_MEASURE_LAG_MAX, comparison->wall_now_s, now);
    snprintf(text_out, 160,
             "The simulator took %.30s a run, before %.30s; this depends on the machine.", now,
             before);
}

/* ---- The answer -------------------------------------------------------------------------------- */

void many_behind_text(const struct many_figures *figures, char text_out[80])
{
    char behind[32], all[32];
    many_count(figures->behind_runs, behind);
    many_count(figures->watched_runs, all);
    snprintf(text_out, 80, "%s of %s run%s", behind, all, figures->watched_runs == 1 ? "" : "s");
}

/* Of one run; else nobody. */
static const char *who_was_behind(const struct many_figures *figures)
{
    const struct many_group *group = figures->group;
    for (size_t i = 0; group != NULL && group->run_count == 1 && i < group->node_count; i++) {
        if (group->nodes[i].ready_stalest_s == figures->ready_stalest_s) {
            return group->nodes[i].name;
        }
    }
    return NULL;
}

/* Was a node behind while it said that it was ready? Nothing where the results do not say. */
static void tell_ready(const struct many_report *report, const struct many_figures *figures,
                       char text_out[200])
{
    char how_far[REPORT_QUANTITY_BYTES], runs[80];
    bool is_known = !isnan(figures->ready_stalest_s);
    const char *node = who_was_behind(figures);
    many_behind_text(figures, runs);
    text_out[0] = '\0';
    if (figures->watched_runs == 0) {
        return;
    }
    if (figures->behind_runs == 0 &&
        figures->lost_files + figures->missing + figures->failed_runs > 0) {
        return; /* An all-clear would mislead beside a failure, or files that are lost or never arrived. */
    }
    if (figures->behind_runs == 0) {
        report_format_seconds(report->query->fresh_s, how_far);
        snprintf(text_out, 200, "No node said that it was ready while behind for more than %s. ",
                 how_far);
        return;
    }
    report_format_seconds(is_known ? figures->ready_stalest_s : report->query->fresh_s, how_far);
    if (node != NULL) {
        snprintf(text_out, 200, "%.100s said that it was ready while behind for up to %s. ", node,
                 how_far);
        return;
    }
    snprintf(text_out, 200, "In %s a node said that it was ready while behind for %s %s. ", runs,
             is_known ? "up to" : "over", how_far);
}

void many_sentence(const struct many_report *report, const struct many_figures *figures,
                   char text_out[512])
{
    char late[64], ready[200], missing[32], copies[32];
    many_count(figures->missing, missing);
    many_count(figures->copies, copies);
    tell_ready(report, figures, ready);
    many_value(SIM_MEASURE_LAG_MAX, figures->lag[SIM_MEASURE_LAG_MAX].value, late);
    if (figures->copies == 0) {
        snprintf(text_out, 512, "No file %s replicated.",
                 figures->lost_files + figures->failed_runs > 0 ? "was" : "had to be");
    } else if (figures->missing > 0) {
        snprintf(text_out, 512, "%s%s of %s copies never arrived.", ready, missing, copies);
    } else if (figures->lost_files > 0) {
        snprintf(text_out, 512, "%sLag does not count the lost files%s%s.", ready,
                 late[0] != '\0' ? "; the slowest copy of the others took " : "", late);
    } else {
        snprintf(text_out, 512, "%s%s%s%s.", ready,
                 figures->failed_runs > 0 ? "All copies of registered files arrived"
                                          : "No copy is missing",
                 late[0] != '\0' ? ", and the latest took " : "", late);
    }
}

void many_answer(const struct many_report *report, char text_out[512])
{
    struct many_figures all = {.ready_stalest_s = NAN};
    all.group = report->set->group_count == 1 ? &report->set->groups[0] : NULL;
    double latest_s = NAN;
    for (size_t i = 0; i < report->set->group_count; i++) {
        const struct many_figures *one = &report->figures[i];
        all.copies += one->copies;
        all.missing += one->missing;
        all.lost_files += one->lost_files;
        all.failed_runs += one->failed_runs;
        all.watched_runs += one->watched_runs;
        all.behind_runs += one->behind_runs;
        all.ready_stalest_s = fmax(all.ready_stalest_s, one->ready_stalest_s);
        latest_s = fmax(latest_s, one->lag[SIM_MEASURE_LAG_MAX].value);
    }
    all.lag[SIM_MEASURE_LAG_MAX].value = latest_s;
    many_sentence(report, &all, text_out);
}

void many_unfinished_text(const struct many_report *report, char text_out[160])
{
    const struct many_comparison *comparison = report->comparison;
    bool is_before = comparison != NULL && comparison->unfinished_old > 0;
    bool is_now = report->set->unfinished > 0;
    snprintf(
        text_out, 160, "%s%s%s", is_now ? "A sweep has not ended: these are its runs so far." : "",
        is_now && is_before ? " " : "", is_before ? "Behind --against a sweep has not ended." : "");
}

/* ---- Worse than late --------------------------------------------------------------------------- */

/* One of either may be there already: the example with the most files, then that of the first group. */
static void add_trouble(struct many_trouble *trouble, size_t runs, uint64_t files, uint64_t seed,
                        const char *repeat, const char *reason)
{
    if (runs > 0 && (trouble->runs == 0 || files > trouble->files)) {
        trouble->seed = seed;
        trouble->repeat = repeat;
        trouble->reason = reason;
    }
    trouble->runs += runs;
    trouble->files += files;
}

static void tell_trouble(struct many_trouble *trouble, int kind, size_t run_count)
{
    char runs[32], all[32], files[32];
    many_count(trouble->runs, runs);
    many_count(run_count, all);
    many_count(trouble->files, files);
    const char *s = run_count == 1 ? "" : "s";
    if (kind == 0) {
        bool is_one = trouble->files == 1;
        snprintf(trouble->text, sizeof trouble->text,
                 "%s file%s lost in %s of %s run%s: no disk has %s any more.", files,
                 is_one ? " was" : "s were", runs, all, s, is_one ? "it" : "them");
    } else {
        snprintf(trouble->text, sizeof trouble->text, "%s of %s run%s %s.", runs, all, s,
                 kind == 1 ? "failed" : "ended without a result");
    }
}

size_t many_troubles(const struct many_report *report, const struct many_figures *figures,
                     struct many_trouble list_out[MANY_TROUBLES_MAX])
{
    struct many_trouble troubles[MANY_TROUBLES_MAX] = {
        {.key = "lost"}, {.key = "failed"}, {.key = "without_result"}};
    size_t run_count = 0, count = 0;
    for (size_t i = 0; i < report->set->group_count; i++) {
        const struct many_figures *one = &report->figures[i];
        const struct many_group *group = one->group;
        const struct many_run *lost = one->most_lost, *failed = one->first_failed;
        if (figures != NULL && figures != one) {
            continue;
        }
        run_count += group->run_count + group->unmeasured;
        if (lost != NULL) {
            add_trouble(&troubles[0], one->lost_runs, one->lost_files, lost->seed, lost->repeat,
                        lost->loss);
        }
        if (failed != NULL) {
            add_trouble(&troubles[1], one->failed_runs, 0, failed->seed, failed->repeat,
                        failed->reason);
        }
        add_trouble(&troubles[2], group->unmeasured, 0, group->unmeasured_seed,
                    group->unmeasured_repeat, NULL);
    }
    for (int kind = 0; kind < MANY_TROUBLES_MAX; kind++) {
        if (troubles[kind].runs > 0) {
            tell_trouble(&troubles[kind], kind, run_count);
            list_out[count++] = troubles[kind];
        }
    }
    return count;
}
