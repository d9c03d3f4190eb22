#include "reports/lag/pages.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "reports/run/format.h"
#include "reports/run/html_plot.h"
#include "reports/lag/page_tables.h"
#include "reports/lag/plots.h"
#include "reports/run/markup.h"
#include "reports/run/plot.h"
#include "reports/run/read.h"

/* What the parts of a page need. */
struct page {
    const struct many_report *report;
    const struct many_again *again;
    const char *folder, *plots_folder;
    const char *plots_note;
    size_t group; /* SIZE_MAX: the index */
    FILE *file;
};

static void write_table(const struct page *page, struct many_table *table)
{
    fputs("<section>\n", page->file);
    many_table_html(table, page->file);
    fputs("</section>\n", page->file);
    many_table_clear(table);
}

/* What is worse than late comes first. */
static void write_troubles(const struct page *page, const struct many_figures *figures)
{
    struct many_trouble list[MANY_TROUBLES_MAX];
    size_t count = many_troubles(page->report, figures, list);
    for (size_t i = 0; i < count; i++) {
        report_element("<p class=\"bad\">", list[i].text, "</p>\n", page->file);
        if (list[i].reason != NULL) {
            report_element("<p class=\"soft\">", list[i].reason, "</p>\n", page->file);
        }
        if (list[i].repeat != NULL) {
            report_element("<pre>", list[i].repeat, "</pre>\n", page->file);
        }
    }
}

/* ---- index.html -------------------------------------------------------------------------------- */

/* Sentences of so many scenarios; the table has all. */
#define SENTENCES_MAX 5

static void write_sentences(const struct page *page)
{
    const struct many_report *report = page->report;
    const struct many_figures *worst = many_next_worst(report, NULL);
    char answer[512];
    many_answer(report, answer);
    report_element("<p class=\"answer\">", answer, "</p>\n", page->file);
    if (report->set->group_count == 1 || worst == NULL) {
        return; /* the table below leads to its page */
    }
    fputs("<section><ul>\n", page->file);
    for (size_t i = 0; i < SENTENCES_MAX && worst != NULL; i++) {
        char text[512], name[MANY_NAME_BYTES], link[MANY_NAME_BYTES];
        many_sentence(report, worst, text);
        many_name(report, worst->group, name);
        many_page_name(report, (size_t)(worst - report->figures), link);
        report_element("<li><a href=\"", link, "\">", page->file);
        report_element("", name, "</a>: ", page->file);
        report_element("", text, "</li>\n", page->file);
        worst = many_next_worst(report, worst);
    }
    fputs(worst != NULL ? "</ul><p class=\"soft\">These are the latest; the table below has "
                          "all.</p></section>\n"
                        : "</ul></section>\n",
          page->file);
}

static void write_changes(const struct page *page)
{
    struct many_table table;
    char verdicts[128], wall[160], differences[1024];
    many_verdicts_text(page->report->comparison, verdicts);
    many_differences_text(page->report->comparison, differences);
    report_element("<h2>What changed: ", verdicts, "</h2>\n", page->file);
    report_element("<p>What differs: ", differences, "</p>\n", page->file);
    fputs(
        "<p class=\"soft\">A run is compared with the run of the same seed before. A verdict needs "
        "an "
        "interval (95 %) that lies wholly beyond the limit, and \"cannot tell\" is a result.</p>\n",
        page->file);
    report_write_plot(
        page->folder, "change",
        "New by old with its interval, a line a scenario; the table below has the same",
        page->file);
    many_changes_table(page->report, &table);
    write_table(page, &table);
    many_wall_text(page->report->comparison, wall);
    report_element("<p class=\"soft\">", wall, "</p>\n", page->file);
    many_unmatched_text(page->report->comparison, wall);
    if (wall[0] != '\0') {
        report_element("<p class=\"soft\">", wall, "</p>\n", page->file);
    }
}

static void write_limits(const struct page *page)
{
    const struct many_limits *limits = page->report->limits;
    struct many_table table;
    char text[64];
    if (limits == NULL) {
        return;
    }
    many_limits_text(limits, text);
    report_element(limits->exceeded > 0 ? "<p class=\"bad\">" : "<p>", text, "</p>\n", page->file);
    if (limits->exceeded > 0) {
        many_limits_table(page->report, &table);
        write_table(page, &table);
    }
}

static void write_details(const struct page *page);

/* One run, and nothing to compare it with: the first page tells all of it. */
static bool is_alone(const struct many_report *report)
{
    return report->set->group_count == 1 && report->set->groups[0].run_count == 1 &&
           report->comparison == NULL && report->query->by == NULL;
}

static void write_index(const struct page *page)
{
    const struct many_report *report = page->report;
    struct many_table table;
    fputs(is_alone(report) ? "<h1>Replication lag</h1>\n"
                           : "<h1>Replication lag of many runs</h1>\n",
          page->file);
    if (report->query->window != NULL) {
        report_element("<p class=\"soft\">Only what was committed in the window \"",
                       report->query->window, "\".</p>\n", page->file);
    }
    report_remarks_html(&report->set->remarks, true, page->file);
    char unfinished[160];
    many_unfinished_text(report, unfinished);
    if (unfinished[0] != '\0') {
        report_element("<p class=\"warn\">", unfinished, "</p>\n", page->file);
    }
    write_troubles(page, NULL);
    write_limits(page);
    report_remarks_html(&report->set->remarks, false, page->file);
    report_remarks_html_release(&report->set->remarks, page->file);
    write_sentences(page);
    if (is_alone(report)) {
        struct page details = *page;
        details.group = 0;
        write_details(&details);
        return;
    }
    if (report->comparison != NULL) {
        write_changes(page);
    }
    if (many_has_spread(report)) {
        fputs("<h2>Side by side</h2>\n", page->file);
        many_spread_table(report, &table);
        write_table(page, &table);
        fputs("<p class=\"soft\">Of the median run, and between which values all runs "
              "lie.</p>\n",
              page->file);
    }
    for (size_t i = 0; report->query->by != NULL && i < report->set->group_count;) {
        char name[MANY_NAME_BYTES];
        many_by_name(report, &report->set->groups[i], name);
        report_element("<h2>", name, " by ", page->file);
        report_element("", report->query->by, "</h2>\n", page->file);
        i = many_by_table(report, i, &table);
        write_table(page, &table);
    }
    fputs("<h2>Scenarios</h2>\n", page->file);
    many_scenarios_table(report, true, &table);
    write_table(page, &table);
    fputs("<p class=\"soft\">Lags over all copies of all runs, and in brackets where they would "
          "lie with "
          "other seeds (95 %). What never arrived is infinitely late.</p>\n",
          page->file);
}

/* ---- A scenario -------------------------------------------------------------------------------- */

/* The first plot of the run's own page, which has it in both sizes already: gnuplot takes longer than all the rest. */
static void write_curves(const char *folder, FILE *page)
{
    char path[4400], note[REPORT_NOTE_BYTES];
    size_t length = 0;
    snprintf(path, sizeof path, "%.4096s/%s.svg", folder, report_plot_name(0));
    if (access(path, F_OK) != 0) {
        return; /* without gnuplot, or nothing was to be seen */
    }
    snprintf(path, sizeof path, "%.4096s/index.html", folder);
    char *text = report_read_text(path, &length, note);
    const char *begin = text != NULL ? strstr(text, "<figure>") : NULL;
    const char *end = begin != NULL ? strstr(begin, "</figure>") : NULL;
    if (end != NULL) {
        fwrite(begin, 1, (size_t)(end - begin) + strlen("</figure>"), page);
        fputc('\n', page);
    }
    free(text);
}

static void write_again(const struct page *page, const struct many_again *again)
{
    if (again->note[0] != '\0') {
        report_element("<p class=\"soft\">", again->note, "</p>\n", page->file);
    }
    if (again->folder[0] != '\0') {
        write_curves(again->folder, page->file);
    }
}

static void write_worst(const struct page *page, const struct many_figures *figures)
{
    const struct many_run *worst = figures->worst;
    char late[64], run[MANY_NAME_BYTES];
    if (worst == NULL) {
        return;
    }
    many_value(SIM_MEASURE_LAG_MAX, worst->values[SIM_MEASURE_LAG_MAX], late);
    many_run_text(figures->group, worst, run);
    if (figures->group->run_count == 1) {
        write_again(page, &page->again[page->group]);
        if (!figures->group->is_traced) {
            report_element("<p>Repeat it:</p>\n<pre>",
                           worst->repeat != NULL ? worst->repeat : "(not known)", "</pre>\n",
                           page->file);
        }
        return;
    }
    report_element("<h2>The worst run: ", run, "</h2>\n", page->file);
    if (isinf(worst->values[SIM_MEASURE_LAG_MAX])) {
        fputs("<p>Some of its copies never arrived. ", page->file);
    } else if (late[0] != '\0') {
        report_element("<p>Its latest copy took ", late, ". ", page->file);
    } else {
        fputs("<p>It replicated no file. ", page->file);
    }
    if (figures->group->run_count >= MANY_SEEDS_MIN) {
        double share = 300.0 / (double)figures->group->run_count;
        fprintf(page->file, "A new run is worse in at most %.2g %% of cases. ", fmin(100, share));
    }
    fputs("</p>\n", page->file);
    write_again(page, &page->again[page->group]);
    report_element(figures->group->is_traced ? "<p>Report it alone:</p>\n<pre>"
                                             : "<p>Repeat it:</p>\n<pre>",
                   worst->repeat != NULL ? worst->repeat : "(not known)", "</pre>\n", page->file);
}

static void write_spread(const struct page *page, const struct many_figures *figures)
{
    struct many_table table;
    char name[32];
    many_plot_name("lags", page->group + 1, name);
    fputs("<h2>How late copies were</h2>\n", page->file);
    report_write_plot(
        page->folder, name,
        "Share of copies that had arrived within a given lag; the table below sums it up",
        page->file);
    many_quantiles_table(figures, &table);
    write_table(page, &table);
}

static void write_part(const struct page *page, const char *title, const char *words,
                       const struct many_group *group,
                       void (*make)(const struct many_group *group, struct many_table *table))
{
    struct many_table table;
    make(group, &table);
    if (many_table_rows(&table) == 0) {
        many_table_clear(&table);
        return;
    }
    report_element("<h2>", title, "</h2>\n", page->file);
    report_element("<p class=\"soft\">", words, "</p>\n", page->file);
    write_table(page, &table);
}

static void write_origin(const struct page *page, const struct many_group *group)
{
    struct many_table table;
    fputs("<h2>Where this comes from</h2>\n", page->file);
    many_origin_table(page->report, group, &table);
    write_table(page, &table);
    fputs("<p class=\"soft\">A run is the unit, since the copies of one run share its faults. "
          "Quantiles are "
          "by nearest rank, and copies that never arrived are infinitely late. The interval of the "
          "median "
          "run comes from order statistics, that of all copies from how much runs differ; no shape "
          "of a "
          "distribution is assumed.</p>\n",
          page->file);
    if (!is_alone(page->report)) {
        fputs("<p><a href=\"index.html\">All scenarios</a></p>\n", page->file);
    }
}

static void write_details(const struct page *page)
{
    const struct many_figures *figures = &page->report->figures[page->group];
    for (size_t i = 0; i < figures->group->note_count; i++) {
        report_element("<p class=\"soft\">", figures->group->notes[i], "</p>\n", page->file);
    }
    write_worst(page, figures);
    write_spread(page, figures);
    write_part(page, "Where the time went",
               "Shares of the lag of all copies of a node. A long time \"down\" asks for shorter "
               "restarts, one "
               "in the queue for more workers.",
               figures->group, many_stages_table);
    write_part(page, "Nodes", "Ready but behind, not ready and down: the mean of all runs.",
               figures->group, many_nodes_table);
    write_part(page, "Who served whom", "Sums over all runs, the largest first.", figures->group,
               many_flows_table);
    write_part(page, "The slowest copies", "Of all runs.", figures->group, many_slow_table);
    write_origin(page, figures->group);
}

static void write_group(const struct page *page)
{
    const struct many_figures *figures = &page->report->figures[page->group];
    char name[MANY_NAME_BYTES], text[512];
    many_name(page->report, figures->group, name);
    many_sentence(page->report, figures, text);
    report_element("<h1>", name, "</h1>\n", page->file);
    report_remarks_html(&figures->group->remarks, true, page->file);
    write_troubles(page, figures);
    report_remarks_html(&figures->group->remarks, false, page->file);
    report_remarks_html_release(&figures->group->remarks, page->file);
    report_element("<p>", text, "</p>\n", page->file);
    write_details(page);
}

/* ---- Files ------------------------------------------------------------------------------------- */

static void write_title(const struct page *page)
{
    char name[MANY_NAME_BYTES] = "many runs";
    if (page->group != SIZE_MAX || is_alone(page->report)) {
        size_t group = page->group != SIZE_MAX ? page->group : 0;
        many_name(page->report, &page->report->set->groups[group], name);
    }
    report_element("Replication lag: ", name, "", page->file);
}

static void fill_template(const struct page *page, const char *template)
{
    const char *title = strstr(template, "@TITLE@"), *body = strstr(template, "@BODY@");
    if (title == NULL || body == NULL || title > body) {
        return;
    }
    fwrite(template, 1, (size_t)(title - template), page->file);
    write_title(page);
    title += strlen("@TITLE@");
    fwrite(title, 1, (size_t)(body - title), page->file);
    if (page->group == SIZE_MAX) {
        write_index(page);
    } else {
        write_group(page);
    }
    fputs(body + strlen("@BODY@"), page->file);
}

static int refuse(const char *path, char note_out[MANY_NOTE_BYTES])
{
    snprintf(note_out, MANY_NOTE_BYTES, "%.300s: %s", path, strerror(errno));
    return MANY_ERR_WRITE;
}

static int write_file(struct page page, const char *name, const char *template,
                      char note_out[MANY_NOTE_BYTES])
{
    char path[4400];
    snprintf(path, sizeof path, "%.4096s/%.255s", page.folder, name);
    page.file = fopen(path, "w");
    if (page.file == NULL) {
        return refuse(path, note_out);
    }
    if (template != NULL) {
        fill_template(&page, template);
    } else {
        many_csv(page.report, page.file);
    }
    bool is_written = !ferror(page.file);
    return fclose(page.file) == 0 && is_written ? MANY_OK : refuse(path, note_out);
}

int many_pages_write(const struct many_report *report, const struct many_again *again,
                     const char *folder, const char *plots_folder, char note_out[MANY_NOTE_BYTES])
{
    char path[4400], plots_note[MANY_NOTE_BYTES];
    size_t length = 0;
    snprintf(path, sizeof path, "%.4096s/../page.html.in", plots_folder);
    char *template = report_read_text(path, &length, note_out);
    if (template == NULL) {
        return MANY_ERR_READ;
    }
    int status = many_plots_write(report, folder, plots_folder, plots_note);
    struct page page = {.report = report,
                        .again = again,
                        .folder = folder,
                        .plots_folder = plots_folder,
                        .plots_note = plots_note,
                        .group = SIZE_MAX};
    memcpy(note_out, plots_note, sizeof plots_note);
    status = status == MANY_OK ? write_file(page, "index.html", template, note_out) : status;
    for (page.group = 0; page.group < report->set->group_count && status == MANY_OK; page.group++) {
        char name[MANY_NAME_BYTES];
        many_page_name(report, page.group, name);
        status = write_file(page, name, template, note_out);
    }
    status = status == MANY_OK ? write_file(page, "report.csv", NULL, note_out) : status;
    many_plots_remove(report, folder);
    free(template);
    return status;
}
