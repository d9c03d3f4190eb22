#include "reports/run/html_lag.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "reports/run/format.h"
#include "reports/run/html_plot.h"
#include "reports/run/markup.h"
#include "reports/run/stages.h"

/* ---- Figures --------------------------------------------------------------------------------- */

double report_lag_missing(const struct report_run *run)
{
    return report_number(json_object_get(run->root, "lag_seconds"), "unbounded");
}

bool report_lag_has_lost_files(const struct report_run *run)
{
    return report_number(json_object_get(run->root, "lost"), "count") > 0;
}

/* Older results have one count only, and 0 where nothing arrived. */
double report_lag_quantile(const struct report_run *run, const char *key)
{
    const json_t *lag = json_object_get(run->root, "lag_seconds");
    bool is_told_apart = json_object_get(lag, "arrived") != NULL;
    double missing = report_lag_missing(run);
    double all = is_told_apart
                     ? report_number(lag, "arrived") + report_number(lag, "after_story") + missing
                     : report_number(lag, "count");
    if (all <= 0) {
        return NAN;
    }
    bool is_never = missing >= all || !json_is_number(json_object_get(lag, key));
    return is_never ? INFINITY : report_number(lag, key);
}

/* Of an object of numbers; NaN: null, or not there. */
static double seconds_of(const json_t *object, const char *key)
{
    const json_t *value = json_object_get(object, key);
    return json_is_number(value) ? json_number_value(value) : NAN;
}

/* ---- Who was behind -------------------------------------------------------------------------- */

void report_lag_write_answer(const struct report_run *run, FILE *page)
{
    json_t *nodes = json_object_get(run->root, "staleness");
    const char *name, *worst = "";
    json_t *node;
    size_t behind_count = 0;
    double worst_s = 0;
    char text[REPORT_QUANTITY_BYTES];
    if (json_object_size(nodes) == 0) {
        return;
    }
    json_object_foreach(nodes, name, node)
    {
        bool is_behind = report_number(node, "behind") > 0;
        behind_count += is_behind;
        if (is_behind && report_number(node, "ready_max") > worst_s) {
            worst_s = report_number(node, "ready_max");
            worst = name;
        }
    }
    report_format_seconds(worst_s, text);
    bool is_pass = strcmp(report_text(run->root, "verdict", "pass"), "pass") == 0;
    if (behind_count == 0 &&
        (!is_pass || report_lag_has_lost_files(run) || report_lag_missing(run) > 0)) {
        return; /* An all-clear would mislead beside a failure, or files that are lost or never arrived. */
    }
    if (behind_count == 0) {
        fputs("<p class=\"answer\">No node was behind for more than a second while it said that it "
              "was ready.</p>\n",
              page);
    } else if (behind_count == 1) {
        report_element("<p class=\"answer\"><span class=\"name\">", worst,
                       "</span> was behind for up to ", page);
        report_element("", text, " while it said that it was ready.</p>\n", page);
    } else {
        fprintf(page,
                "<p class=\"answer\">%zu of %zu nodes said that they were ready while they had "
                "lacked a file for over a second, ",
                behind_count, json_object_size(nodes));
        report_element("<span class=\"name\">", worst, "</span> for up to ", page);
        report_element("", text, ".</p>\n", page);
    }
}

struct node_row {
    const char *name;
    const json_t *sums;
    size_t number;
};

/* Who was behind for longest comes first, then who was stalest. */
static int order_of_nodes(const void *left_pointer, const void *right_pointer)
{
    static const char *const keys[] = {"behind", "max"};
    const struct node_row *left = left_pointer, *right = right_pointer;
    for (size_t key = 0; key < 2; key += 1) {
        double a = report_number(left->sums, keys[key]), b = report_number(right->sums, keys[key]);
        if (a != b) {
            return a > b ? -1 : 1;
        }
    }
    return (left->number > right->number) - (left->number < right->number);
}

static void write_node_rows(const struct node_row *rows, size_t count, FILE *page)
{
    static const struct report_column columns[] = {{"node", REPORT_COLUMN_NAME},
                                                   {"ready, but behind for", REPORT_COLUMN_NUMBER},
                                                   {"longest at once", REPORT_COLUMN_NUMBER},
                                                   {"not ready for", REPORT_COLUMN_NUMBER},
                                                   {"down for", REPORT_COLUMN_NUMBER},
                                                   {"stalest ever", REPORT_COLUMN_NUMBER},
                                                   {"at", REPORT_COLUMN_NUMBER},
                                                   {NULL, REPORT_COLUMN_TEXT}};
    struct report_table table = report_table_begin("How far each node was behind", columns, page);
    for (size_t row = 0; row < count && row < REPORT_NODE_ROWS_MAX; row += 1) {
        const json_t *sums = rows[row].sums;
        report_row_begin(&table);
        report_cell(&table, rows[row].name);
        report_cell_seconds(&table, report_number(sums, "behind"));
        report_cell_seconds(&table, seconds_of(sums, "ready_max"));
        report_cell_seconds(&table, report_number(sums, "not_ready"));
        report_cell_seconds(&table, report_number(sums, "down"));
        report_cell_seconds(&table, report_number(sums, "max"));
        report_cell_moment(&table, seconds_of(sums, "max_at"));
        report_row_end(&table);
    }
    report_table_end(&table);
    if (count > REPORT_NODE_ROWS_MAX) {
        fprintf(page, "<p>The first %d of %zu nodes; result.json has all.</p>",
                REPORT_NODE_ROWS_MAX, count);
    }
}

static void write_faults(const struct report_run *run, FILE *page)
{
    static const struct report_column columns[] = {
        {"fault", REPORT_COLUMN_NAME},  {"node", REPORT_COLUMN_NAME},
        {"from", REPORT_COLUMN_NUMBER}, {"for", REPORT_COLUMN_NUMBER},
        {"detail", REPORT_COLUMN_TEXT}, {NULL, REPORT_COLUMN_TEXT}};
    if (run->fault_count == 0) {
        return;
    }
    fputs("<h2>Faults</h2>\n<section>", page);
    struct report_table table = report_table_begin("Faults in the story", columns, page);
    for (size_t row = 0; row < run->fault_count && row < REPORT_FAULT_ROWS_MAX; row += 1) {
        const struct report_fault *fault = &run->faults[row];
        report_row_begin(&table);
        report_cell(&table, fault->kind);
        report_cell(&table, fault->node);
        report_cell_moment(&table, fault->from_s);
        report_cell_seconds(&table, fault->to_s - fault->from_s);
        report_cell(&table, fault->detail);
        report_row_end(&table);
    }
    report_table_end(&table);
    if (run->fault_count > REPORT_FAULT_ROWS_MAX) {
        fprintf(page, "<p>The first %d of %zu faults; faults.csv has all.</p>",
                REPORT_FAULT_ROWS_MAX, run->fault_count);
    }
    fputs("</section>\n", page);
}

static void write_nodes(const struct report_run *run, const char *folder, FILE *page)
{
    json_t *nodes = json_object_get(run->root, "staleness");
    const char *name;
    json_t *node;
    size_t count = 0;
    struct node_row *rows = calloc(json_object_size(nodes) + 1, sizeof *rows);
    if (json_object_size(nodes) == 0 || rows == NULL) {
        free(rows);
        return;
    }
    fputs("<h2>Which nodes were behind?</h2>\n<p class=\"soft\">Staleness: for how long a node has "
          "lacked the committed file that it has lacked longest.</p>\n",
          page);
    report_write_plot(folder, "staleness",
                      "Staleness of nodes over time, and when each was down, not ready, ready, or "
                      "ready but behind. The table below has the figures.",
                      page);
    json_object_foreach(nodes, name, node)
    {
        rows[count] = (struct node_row){name, node, count};
        count += 1;
    }
    qsort(rows, count, sizeof *rows, order_of_nodes);
    fputs("<section>", page);
    write_node_rows(rows, count, page);
    fputs("</section>\n", page);
    free(rows);
}

/* ---- Where the time went --------------------------------------------------------------------- */

#define STAGE_COLUMN(name, column, words) {words, REPORT_COLUMN_NUMBER},

static void write_stages(const struct report_run *run, const char *folder, FILE *page)
{
    static const struct report_column columns[] = {
        {"copies", REPORT_COLUMN_NAME},
        {"lag up to", REPORT_COLUMN_NUMBER},
        REPORT_STAGE_TABLE(STAGE_COLUMN){NULL, REPORT_COLUMN_TEXT}};
    struct report_group groups[REPORT_GROUPS_MAX];
    size_t count = report_stages_group(run, groups);
    if (count == 0) {
        return;
    }
    fputs("<h2>Where did the time go?</h2>\n<p class=\"soft\">Between the commit of a file and its "
          "arrival on a node, for copies that arrived.</p>\n",
          page);
    report_write_plot(folder, "stages",
                      "For groups of copies from fast to slow: the share of their time that each "
                      "stage took. The table below has the figures.",
                      page);
    fputs("<section>", page);
    struct report_table table = report_table_begin("Where the time of copies went", columns, page);
    for (size_t row = 0; row < count; row += 1) {
        report_row_begin(&table);
        report_cell(&table, groups[row].name);
        report_cell_seconds(&table, groups[row].slowest_s);
        for (size_t stage = 0; stage < REPORT_STAGE_COUNT; stage += 1) {
            char share[32];
            snprintf(share, sizeof share, "%.0f %%", 100 * groups[row].shares[stage]);
            report_cell(&table, share);
        }
        report_row_end(&table);
    }
    report_table_end(&table);
    fputs("</section>\n", page);
}

/* ---- How late copies were -------------------------------------------------------------------- */

/* Of the whole story; windows are for those who read result.json. */
static bool is_whole_story(const json_t *part)
{
    return report_text(part, "window", "?")[0] == '\0';
}

static const char *kind_words(const json_t *part)
{
    static const char *const words[][2] = {
        {"lag", "new files"}, {"fill", "older than the node"}, {"refill", "had it, and lost it"}};
    const char *kind = report_text(part, "kind", "");
    for (size_t row = 0; row < sizeof words / sizeof words[0]; row += 1) {
        if (strcmp(kind, words[row][0]) == 0) {
            return words[row][1];
        }
    }
    return kind;
}

static void write_part(const json_t *part, struct report_table *table)
{
    static const char *const keys[] = {"p50", "p99", "max"};
    double missing = report_number(part, "missing");
    double owed = report_number(part, "arrived") + report_number(part, "after_story") + missing;
    report_row_begin(table);
    report_cell(table, report_text(part, "node", "?"));
    report_cell(table, kind_words(part));
    report_cell_count(table, owed);
    for (size_t key = 0; key < 3; key += 1) {
        double value_s = seconds_of(part, keys[key]);
        report_cell_seconds(table, isnan(value_s) && missing > 0 ? INFINITY : value_s);
    }
    report_cell_count(table, report_number(part, "after_story"));
    report_cell_count(table, missing);
    report_row_end(table);
}

static void write_parts(const struct report_run *run, FILE *page)
{
    static const struct report_column columns[] = {{"node", REPORT_COLUMN_NAME},
                                                   {"files", REPORT_COLUMN_TEXT},
                                                   {"copies", REPORT_COLUMN_NUMBER},
                                                   {"median lag", REPORT_COLUMN_NUMBER},
                                                   {"99 % within", REPORT_COLUMN_NUMBER},
                                                   {"slowest", REPORT_COLUMN_NUMBER},
                                                   {"only after the story", REPORT_COLUMN_NUMBER},
                                                   {"never arrived", REPORT_COLUMN_NUMBER},
                                                   {NULL, REPORT_COLUMN_TEXT}};
    const json_t *list = json_object_get(run->root, "lag_parts");
    size_t shown = 0, count = 0;
    for (size_t row = 0; row < json_array_size(list); row += 1) {
        count += is_whole_story(json_array_get(list, row));
    }
    if (count == 0) {
        return;
    }
    fputs("<section>", page);
    struct report_table table = report_table_begin("Lag by node", columns, page);
    for (size_t row = 0; shown < count && shown < REPORT_PART_ROWS_MAX; row += 1) {
        const json_t *part = json_array_get(list, row);
        if (is_whole_story(part)) {
            write_part(part, &table);
            shown += 1;
        }
    }
    report_table_end(&table);
    if (shown < count) {
        fprintf(page, "<p>The first %zu of %zu rows; result.json has all.</p>", shown, count);
    }
    fputs("</section>\n", page);
}

static void write_distribution(const struct report_run *run, const char *folder, FILE *page)
{
    fputs("<h2>How late were copies?</h2>\n", page);
    if (run->sample_count == 0) {
        fprintf(page, "<section>No file %s replicated in this run.</section>\n",
                report_lag_has_lost_files(run) ? "was" : "had to be");
        return;
    }
    fputs("<p class=\"soft\">Lag: from the commit of a file to the moment when a node had it, "
          "whole and "
          "safe from a power loss; its maker does not count.</p>\n",
          page);
    report_write_plot(folder, "distribution",
                      "Share of the copies that had arrived within a given lag, by node.", page);
    write_parts(run, page);
}

static void write_unbounded(const struct report_run *run, FILE *page)
{
    static const struct report_column columns[] = {{"node", REPORT_COLUMN_NAME},
                                                   {"committed at", REPORT_COLUMN_NUMBER},
                                                   {"file", REPORT_COLUMN_PATH},
                                                   {NULL, REPORT_COLUMN_TEXT}};
    size_t shown = 0;
    if (run->unbounded_count == 0) {
        return;
    }
    fprintf(page, "<h2>Never arrived (%zu)</h2>\n<section>", run->unbounded_count);
    struct report_table table = report_table_begin("Copies that never arrived", columns, page);
    for (size_t i = 0; i < run->sample_count && shown < REPORT_UNBOUNDED_ROWS_MAX; i++) {
        const struct report_sample *sample = &run->samples[i];
        if (sample->lag_s < 0) {
            report_row_begin(&table);
            report_cell(&table, sample->node);
            report_cell_moment(&table, sample->committed_s);
            report_cell_code(&table, sample->path);
            report_row_end(&table);
            shown += 1;
        }
    }
    report_table_end(&table);
    if (shown < run->unbounded_count) {
        fprintf(page, "<p>The first %zu of %zu copies; lag.csv has all, with an empty lag.</p>",
                shown, run->unbounded_count);
    }
    fputs("</section>\n", page);
}

/* ---- Who served whom ------------------------------------------------------------------------- */

static void write_transfers(const struct report_run *run, FILE *page)
{
    static const struct report_column columns[] = {{"server", REPORT_COLUMN_NAME},
                                                   {"to", REPORT_COLUMN_NAME},
                                                   {"files", REPORT_COLUMN_NUMBER},
                                                   {"bytes", REPORT_COLUMN_NUMBER},
                                                   {"of them wasted", REPORT_COLUMN_NUMBER},
                                                   {"refused", REPORT_COLUMN_NUMBER},
                                                   {"broken", REPORT_COLUMN_NUMBER},
                                                   {"retries", REPORT_COLUMN_NUMBER},
                                                   {NULL, REPORT_COLUMN_TEXT}};
    static const char *const counts[] = {"refused", "broken", "retries"};
    const json_t *list = json_object_get(run->root, "transfers");
    size_t count = json_array_size(list);
    if (count == 0) {
        return;
    }
    fputs("<h2>Who served whom?</h2>\n<section>", page);
    struct report_table table = report_table_begin("Who served whom", columns, page);
    for (size_t row = 0; row < count && row < REPORT_TRANSFER_ROWS_MAX; row += 1) {
        const json_t *pair = json_array_get(list, row);
        const char *server = report_text(pair, "server", "");
        report_row_begin(&table);
        report_cell(&table, server[0] == '\0' ? "all others" : server);
        report_cell(&table, report_text(pair, "puller", ""));
        report_cell_count(&table, report_number(pair, "files"));
        report_cell_bytes(&table, report_number(pair, "bytes"));
        report_cell_bytes(&table, report_number(pair, "wasted_bytes"));
        for (size_t key = 0; key < 3; key += 1) {
            report_cell_count(&table, report_number(pair, counts[key]));
        }
        report_row_end(&table);
    }
    report_table_end(&table);
    if (count > REPORT_TRANSFER_ROWS_MAX) {
        fprintf(page, "<p>The %d pairs with the most bytes; result.json has more.</p>",
                REPORT_TRANSFER_ROWS_MAX);
    }
    fputs("</section>\n", page);
}

/* ---- The slowest copies ---------------------------------------------------------------------- */

static void write_slow_copies(const struct report_run *run, FILE *page)
{
    static const struct report_column columns[] = {
        {"node", REPORT_COLUMN_NAME},
        {"lag", REPORT_COLUMN_NUMBER},
        {"file", REPORT_COLUMN_PATH},
        REPORT_STAGE_TABLE(STAGE_COLUMN){"from", REPORT_COLUMN_NAME},
        {"last failure", REPORT_COLUMN_NAME},
        {NULL, REPORT_COLUMN_TEXT}};
    static const char *const stages[] = {
#define STAGE_KEY(name, column, words) column,
        REPORT_STAGE_TABLE(STAGE_KEY)
#undef STAGE_KEY
    };
    const json_t *list = json_object_get(run->root, "slow_copies");
    if (json_array_size(list) == 0) {
        return;
    }
    fputs("<h2>The slowest copies</h2>\n<section>", page);
    struct report_table table = report_table_begin("The slowest copies", columns, page);
    for (size_t row = 0; row < json_array_size(list); row += 1) {
        const json_t *copy = json_array_get(list, row);
        double lag_s = seconds_of(copy, "lag_s");
        report_row_begin(&table);
        report_cell(&table, report_text(copy, "node", "?"));
        report_cell_seconds(&table, isnan(lag_s) ? INFINITY : lag_s);
        report_cell_code(&table, report_text(copy, "path", "?"));
        for (size_t stage = 0; stage < REPORT_STAGE_COUNT; stage += 1) {
            report_cell_seconds(&table, seconds_of(copy, stages[stage]));
        }
        report_cell(&table, report_text(copy, "server", ""));
        report_cell_code(&table, report_failure_text(report_text(copy, "last_code", "")));
        report_row_end(&table);
    }
    report_table_end(&table);
    fputs("</section>\n", page);
}

void report_lag_write_sections(const struct report_run *run, const char *folder,
                               const char *plots_note, FILE *page)
{
    if (plots_note[0] != '\0') {
        report_element("<section>", plots_note, "</section>\n", page);
    }
    write_nodes(run, folder, page);
    write_faults(run, page);
    write_stages(run, folder, page);
    write_distribution(run, folder, page);
    write_slow_copies(run, page);
    write_unbounded(run, page);
    write_transfers(run, page);
}
