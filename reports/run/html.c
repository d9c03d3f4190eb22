#include "reports/run/html.h"

#include <errno.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "reports/run/format.h"
#include "reports/run/html_lag.h"
#include "reports/run/markup.h"
#include "reports/run/remarks.h"
#include "reports/run/spacetime.h"

/* ---- Parts of the page ----------------------------------------------------------------------- */

static void write_remarks(const struct report_run *run, FILE *page)
{
    struct report_remarks remarks = {.run_count = 0};
    const char *reason = report_text(run->root, "reason", NULL);
    bool is_pass = strcmp(report_text(run->root, "verdict", ""), "pass") == 0;
    report_remarks_add(&remarks, "", run->root);
    report_remarks_html(&remarks, true, page);
    if (reason != NULL) {
        report_element(is_pass ? "<p class=\"answer warn\">" : "<p class=\"answer bad\">", reason,
                       "</p>\n", page);
    }
    report_remarks_html(&remarks, false, page);
    report_remarks_html_release(&remarks, page);
    report_remarks_clear(&remarks);
}

static void write_head(const struct report_run *run, FILE *page)
{
    const char *verdict = report_text(run->root, "verdict", "error");
    bool is_known = strcmp(verdict, "pass") == 0 || strcmp(verdict, "fail") == 0;
    report_element("<h1>", report_text(run->root, "scenario", "(no name)"), "", page);
    fprintf(page, "<span class=\"verdict %s\">", is_known ? verdict : "error");
    report_element("", verdict, "</span></h1>\n", page);
    write_remarks(run, page);
    report_element("<p class=\"soft\">seed ", run->seed, "", page);
    report_element(" &middot; fingerprint <code>", report_text(run->root, "fingerprint", "?"),
                   "</code></p>\n", page);
    const char *error = report_text(run->root, "error", NULL);
    if (error != NULL) {
        report_element("<p class=\"bad\">", error, "</p>\n", page);
    }
}

static void write_figure(const char *label, const char *value, bool is_bad, FILE *page)
{
    report_element("<div><dt>", label, "</dt>", page);
    report_element(is_bad ? "<dd class=\"bad\">" : "<dd>", value, "</dd></div>\n", page);
}

static void write_count(const char *label, double count, bool is_bad, FILE *page)
{
    char text[64];
    snprintf(text, sizeof text, "%.0f", count);
    write_figure(label, text, is_bad && count > 0, page);
}

static void write_seconds(const char *label, double seconds, FILE *page)
{
    char text[REPORT_QUANTITY_BYTES] = "none";
    if (!isnan(seconds)) {
        report_format_seconds(seconds, text);
    }
    write_figure(label, text, false, page);
}

static void write_figures(const struct report_run *run, FILE *page)
{
    char bytes[REPORT_QUANTITY_BYTES];
    report_format_bytes(report_number(run->root, "bytes_replicated"), bytes);
    fputs("<dl class=\"figures\">\n", page);
    write_count("files lost", report_number(json_object_get(run->root, "lost"), "count"), true,
                page);
    if (report_lag_missing(run) > 0 ||
        !report_lag_has_lost_files(run)) { /* Lag does not count lost files. */
        write_count("copies never arrived", report_lag_missing(run), true, page);
    }
    write_seconds("median lag", report_lag_quantile(run, "p50"), page);
    write_seconds("99 % within", report_lag_quantile(run, "p99"), page);
    write_seconds("slowest copy", report_lag_quantile(run, "max"), page);
    write_count("nodes", report_number(run->root, "nodes"), false, page);
    write_count("files", report_number(run->root, "files"), false, page);
    write_figure("replicated", bytes, false, page);
    write_seconds("virtual time", report_number(run->root, "virtual_seconds"), page);
    fputs("</dl>\n", page);
}

static void write_repeat(const struct report_run *run, FILE *page)
{
    report_element("<h2>Repeat this run</h2>\n<pre>", report_text(run->root, "repeat", "(unknown)"),
                   "</pre>\n", page);
}

static void write_violation_row(const json_t *row, struct report_table *table)
{
    bool is_tolerated = json_is_true(json_object_get(row, "tolerated"));
    report_row_begin(table);
    report_cell_moment(table, report_number(row, "time_s"));
    report_cell_begin(table);
    report_element(is_tolerated ? "<span class=\"warn\">" : "<span class=\"bad\">",
                   report_text(row, "property", "?"), "</span>", table->page);
    fputs(is_tolerated ? " (accepted)" : "", table->page);
    report_cell_end(table);
    report_cell(table, report_text(row, "detail", ""));
    report_cell(table, report_text(row, "node", ""));
    report_cell_code(table, report_text(row, "place", ""));
    report_row_end(table);
}

static const char *no_violation_text(const struct report_run *run)
{
    if (strcmp(report_text(run->root, "verdict", ""), "pass") != 0) {
        return "None before the run ended without a verdict.";
    }
    if (report_lag_has_lost_files(run)) {
        return "None. Files were lost, but a loss violates no property by itself.";
    }
    bool is_all_checked = json_array_size(json_object_get(run->root, "without")) == 0;
    return is_all_checked ? "None: every property held."
                          : "None among the properties that were checked.";
}

static void write_violations(const struct report_run *run, FILE *page)
{
    static const struct report_column columns[] = {
        {"time", REPORT_COLUMN_NUMBER},        {"property", REPORT_COLUMN_TEXT},
        {"what happened", REPORT_COLUMN_PATH}, {"node", REPORT_COLUMN_NAME},
        {"place", REPORT_COLUMN_TEXT},         {NULL, REPORT_COLUMN_TEXT}};
    const json_t *list = json_object_get(run->root, "violations");
    size_t count = json_array_size(list);
    if (count == 0) {
        report_element("<h2>Violations</h2>\n<section>", no_violation_text(run), "</section>\n",
                       page);
        return;
    }
    fprintf(page, "<h2>Violations (%zu)</h2>\n<section>", count);
    struct report_table table = report_table_begin("Violations", columns, page);
    for (size_t i = 0; i < count && i < REPORT_VIOLATION_ROWS_MAX; i++) {
        write_violation_row(json_array_get(list, i), &table);
    }
    report_table_end(&table);
    if (count > REPORT_VIOLATION_ROWS_MAX) {
        fprintf(page, "<p>The first %d of %zu violations; result.json has all.</p>",
                REPORT_VIOLATION_ROWS_MAX, count);
    }
    fputs("</section>\n", page);
}

static void write_lost_row(const json_t *row, struct report_table *table)
{
    const char *cluster = report_text(row, "cluster", "");
    report_row_begin(table);
    report_cell_moment(table, report_number(row, "time_s"));
    report_cell(table, report_text(row, "reason", ""));
    report_cell_begin(table);
    report_element("<code>", cluster, cluster[0] == '\0' ? "" : ": ", table->page);
    report_element("", report_text(row, "path", "?"), "</code>", table->page);
    report_cell_end(table);
    report_cell(table, report_text(row, "node", ""));
    report_cell_bytes(table, report_number(row, "size_bytes"));
    report_row_end(table);
}

/* In words, so that a narrow screen shows it as well. */
static void write_first_lost(const json_t *row, double count, FILE *page)
{
    char words[64];
    snprintf(words, sizeof words, count == 1 ? "%.0f file is lost" : "%.0f files are lost", count);
    report_element("<p class=\"answer bad\">", words, "</p>\n", page);
    fprintf(page, "<p>%s %.3f s%s", count == 1 ? "At" : "The first at",
            report_number(row, "time_s"), report_text(row, "node", "")[0] == '\0' ? "" : " on ");
    report_element("", report_text(row, "node", ""), ": <code>", page);
    report_element("", report_text(row, "path", "?"), "</code>. ", page);
    report_element("", report_text(row, "reason", ""), ".</p>\n", page);
}

/* The command that tells what the loss took. */
static void write_explain(const struct report_run *run, FILE *page)
{
    static const char run_words[] = "replisim run ", loss_word[] = " --no-loss";
    const char *repeat = report_text(run->root, "repeat", "");
    if (strncmp(repeat, run_words, strlen(run_words)) == 0) {
        report_element("<pre>replisim explain ", repeat + strlen(run_words),
                       strstr(repeat, loss_word) == NULL ? loss_word : "", page);
        fputs("</pre>\n", page);
    }
}

static void write_lost(const struct report_run *run, FILE *page)
{
    static const struct report_column columns[] = {
        {"lost at", REPORT_COLUMN_NUMBER}, {"what happened", REPORT_COLUMN_PATH},
        {"file", REPORT_COLUMN_PATH},      {"last copy on", REPORT_COLUMN_NAME},
        {"size", REPORT_COLUMN_NUMBER},    {NULL, REPORT_COLUMN_TEXT}};
    const json_t *lost = json_object_get(run->root, "lost");
    const json_t *list = json_object_get(lost, "files");
    double count = report_number(lost, "count");
    size_t shown = 0;
    if (count <= 0) {
        return;
    }
    write_first_lost(json_array_get(list, 0), count, page);
    fprintf(page, "<h2>Lost files (%.0f)</h2>\n", count);
    fputs("<p class=\"soft\">Nodes had accepted them, and no disk has them any more. To see what "
          "it took:</p>\n",
          page);
    write_explain(run, page);
    fputs("<section>", page);
    struct report_table table = report_table_begin("Lost files", columns, page);
    for (; shown < json_array_size(list) && shown < REPORT_LOST_ROWS_MAX; shown++) {
        write_lost_row(json_array_get(list, shown), &table);
    }
    report_table_end(&table);
    if ((double)shown < count) {
        fprintf(page, "<p>The first %zu of %.0f lost files.</p>", shown, count);
    }
    fputs("</section>\n", page);
}

static void write_scalar(const json_t *value, FILE *page)
{
    char *text = json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT | JSON_REAL_PRECISION(15));
    size_t length = text == NULL ? 0 : strlen(text);
    /* Integers were read as reals; they are shown as they were written. */
    if (json_is_real(value) && length > 2 && strcmp(text + length - 2, ".0") == 0) {
        text[length - 2] = '\0';
    }
    spacetime_write_text(json_is_string(value) ? json_string_value(value)
                         : text == NULL        ? ""
                                               : text,
                         page);
    free(text);
}

static void write_params(const struct report_run *run, FILE *page)
{
    static const struct report_column columns[] = {{"parameter", REPORT_COLUMN_NAME},
                                                   {"value", REPORT_COLUMN_TEXT},
                                                   {NULL, REPORT_COLUMN_TEXT}};
    json_t *params = json_object_get(run->root, "params");
    const char *key;
    json_t *value;
    if (json_object_size(params) == 0) {
        return;
    }
    fputs("<h2>Parameters</h2>\n<section>", page);
    struct report_table table = report_table_begin("Parameters", columns, page);
    json_object_foreach(params, key, value)
    {
        report_row_begin(&table);
        report_cell(&table, key);
        report_cell_begin(&table);
        write_scalar(value, page);
        report_cell_end(&table);
        report_row_end(&table);
    }
    report_table_end(&table);
    fputs("</section>\n", page);
}

#define COUNTER_COLUMNS_MAX 64

/* Columns are the counters of the first node; all nodes have the same ones. */
static void write_counters(const struct report_run *run, FILE *page)
{
    struct report_column columns[COUNTER_COLUMNS_MAX + 2] = {{"node", REPORT_COLUMN_NAME}};
    json_t *nodes = json_object_get(run->root, "counters");
    json_t *first = json_object_iter_value(json_object_iter(nodes));
    const char *node, *name;
    json_t *counters, *value;
    size_t column_count = 1;
    if (json_object_size(nodes) == 0 || json_object_size(first) == 0) {
        return;
    }
    json_object_foreach(first, name, value)
    {
        if (column_count <= COUNTER_COLUMNS_MAX) {
            columns[column_count++] = (struct report_column){name, REPORT_COLUMN_NUMBER};
        }
    }
    fputs("<h2>Pullers</h2>\n<section>", page);
    struct report_table table = report_table_begin("Counters of pullers", columns, page);
    json_object_foreach(nodes, node, counters)
    {
        report_row_begin(&table);
        report_cell(&table, node);
        for (size_t column = 1; column < column_count; column++) {
            report_cell_count(&table, report_number(counters, columns[column].title));
        }
        report_row_end(&table);
    }
    report_table_end(&table);
    fputs("</section>\n", page);
}

static void write_metric(struct report_table *table, const json_t *metric, const char *key)
{
    char text[64];
    snprintf(text, sizeof text, "%.6g", report_number(metric, key));
    report_cell(table, text);
}

static void write_metrics(const struct report_run *run, FILE *page)
{
    static const struct report_column columns[] = {{"metric", REPORT_COLUMN_NAME},
                                                   {"samples", REPORT_COLUMN_NUMBER},
                                                   {"last", REPORT_COLUMN_NUMBER},
                                                   {"greatest", REPORT_COLUMN_NUMBER},
                                                   {NULL, REPORT_COLUMN_TEXT}};
    json_t *metrics = json_object_get(run->root, "metrics");
    const char *name;
    json_t *metric;
    if (json_object_size(metrics) == 0) {
        return;
    }
    fputs("<h2>The scenario's own metrics</h2>\n<section>", page);
    struct report_table table = report_table_begin("Metrics of the scenario", columns, page);
    json_object_foreach(metrics, name, metric)
    {
        report_row_begin(&table);
        report_cell(&table, name);
        report_cell_count(&table, report_number(metric, "count"));
        write_metric(&table, metric, "last");
        write_metric(&table, metric, "max");
        report_row_end(&table);
    }
    report_table_end(&table);
    fputs("</section>\n", page);
}

static void write_reached(const struct report_run *run, FILE *page)
{
    const json_t *list = json_object_get(run->root, "reached");
    if (json_array_size(list) == 0) {
        return;
    }
    fputs("<h2>Reached</h2>\n<section>", page);
    for (size_t i = 0; i < json_array_size(list); i++) {
        const char *name = json_string_value(json_array_get(list, i));
        report_element(i == 0 ? "<code>" : " &middot; <code>", name == NULL ? "?" : name, "</code>",
                       page);
    }
    fputs("</section>\n", page);
}

static void write_body(const struct report_run *run, const char *folder, const char *plots_note,
                       FILE *page)
{
    write_head(run, page);
    write_lost(run, page);
    report_lag_write_answer(run, page);
    write_figures(run, page);
    write_violations(run, page);
    report_lag_write_sections(run, folder, plots_note, page);
    write_repeat(run, page);
    write_params(run, page);
    write_counters(run, page);
    write_metrics(run, page);
    write_reached(run, page);
}

/* ---- The template ---------------------------------------------------------------------------- */

static void write_page(const struct report_run *run, const char *folder, const char *plots_note,
                       const char *template, FILE *page)
{
    const char *at = template;
    while (*at != '\0') {
        if (strncmp(at, "@TITLE@", 7) == 0) {
            report_element("", report_text(run->root, "scenario", "run"), ", seed ", page);
            spacetime_write_text(run->seed, page);
            at += 7;
        } else if (strncmp(at, "@BODY@", 6) == 0) {
            write_body(run, folder, plots_note, page);
            at += 6;
        } else {
            fputc(*at++, page);
        }
    }
}

int report_html_write(const struct report_run *run, const char *folder, const char *plots_folder,
                      const char *plots_note, char note_out[REPORT_NOTE_BYTES])
{
    char path[4400];
    size_t length = 0;
    snprintf(path, sizeof path, "%.4096s/../page.html.in", plots_folder);
    char *template = report_read_text(path, &length, note_out);
    if (template == NULL) {
        return REPORT_ERR_READ;
    }
    snprintf(path, sizeof path, "%.4096s/index.html", folder);
    FILE *page = fopen(path, "w");
    bool is_written = page != NULL;
    if (page != NULL) {
        write_page(run, folder, plots_note, template, page);
        is_written = !ferror(page);
        is_written = fclose(page) == 0 && is_written;
    }
    if (!is_written) {
        snprintf(note_out, REPORT_NOTE_BYTES, "%.300s: %s", path, strerror(errno));
    }
    free(template);
    return is_written ? 0 : REPORT_ERR_WRITE;
}
