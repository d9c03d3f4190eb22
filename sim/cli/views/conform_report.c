#include "sim/cli/views/conform_report.h"

#include <jansson.h>
#include <stdlib.h>

#include "sim/cli/common/cli.h"

static double seconds_of(rp_time_ns span_ns)
{
    return (double)span_ns / (double)RP_NS_PER_S;
}

/* ---- Text -------------------------------------------------------------------------------------- */

static void print_item(const struct conform_report *report, size_t index)
{
    static const enum cli_colour COLOURS[CONFORM_VERDICT_COUNT] = {CLI_GREEN, CLI_RED, CLI_YELLOW,
                                                                   CLI_DIM};
    const struct conform_item *item = report->suite->at(index);
    const struct conform_result *result = &report->results[index];
    printf("%3zu  %s%-7s%s  %-16s  %s (wire.md %s)\n", index + 1,
           cli_colour(stdout, COLOURS[result->verdict]), conform_verdict_name(result->verdict),
           cli_colour(stdout, CLI_PLAIN), item->name, item->claim, item->section);
    if (result->note[0] != '\0') {
        printf("                                %s\n", result->note);
    }
    (void)fflush(stdout);
}

static void print_sum(const struct conform_report *report)
{
    printf("\n%zu held, %zu failed, %zu known weaknesses of %s, %zu skipped\n",
           report->counts[CONFORM_HELD], report->counts[CONFORM_FAILED],
           report->counts[CONFORM_WEAK], rp_release_name(report->release),
           report->counts[CONFORM_SKIPPED]);
    if (report->results[0].verdict == CONFORM_FAILED) {
        printf("%s\n", report->suite->first_failed);
    }
}

void conform_report_catalogue(const struct conform_suite *suite)
{
    for (size_t i = 0; i < suite->count(); i++) {
        const struct conform_item *item = suite->at(i);
        const char *before = "                       not in ";
        printf("%3zu  %-16s  %s (wire.md %s)\n", i + 1, item->name, item->claim, item->section);
        for (int release = 0; item->is_weak != NULL && release < RP_RELEASE_COUNT; release++) {
            if (item->is_weak(rp_release_traits((enum rp_release)release))) {
                printf("%s%s", before, rp_release_name((enum rp_release)release));
                before = ", ";
            }
        }
        if (item->is_weak != NULL) {
            printf(": %s\n", item->weakness);
        }
    }
}

/* ---- JSON -------------------------------------------------------------------------------------- */

static json_t *item_json(const struct conform_report *report, size_t index)
{
    const struct conform_item *item = report->suite->at(index);
    const struct conform_result *result = &report->results[index];
    return json_pack("{s:I, s:s, s:s, s:s, s:s, s:s, s:f}", "number", (json_int_t)index + 1, "name",
                     item->name, "section", item->section, "claim", item->claim, "verdict",
                     conform_verdict_name(result->verdict), "note", result->note, "seconds",
                     seconds_of(result->took_ns));
}

static bool print_json(const struct conform_report *report)
{
    json_t *items = json_array();
    json_t *whole = json_pack("{s:s, s:s, s:o}", "peer", report->address, "release",
                              rp_release_name(report->release), "items", items);
    bool is_made = whole != NULL;
    for (size_t i = 0; i < report->suite->count() && is_made; i++) {
        is_made = json_array_append_new(items, item_json(report, i)) == 0;
    }
    for (int verdict = 0; verdict < CONFORM_VERDICT_COUNT && is_made; verdict++) {
        is_made = json_object_set_new(whole, conform_verdict_name((enum conform_verdict)verdict),
                                      json_integer((json_int_t)report->counts[verdict])) == 0;
    }
    is_made = is_made && json_dumpf(whole, stdout, JSON_INDENT(2)) == 0;
    json_decref(whole);
    printf("\n");
    return is_made;
}

/* ---- JUnit ------------------------------------------------------------------------------------- */

/* Printable ASCII, as text or the value of an attribute. */
static void write_escaped(FILE *file, const char *text)
{
    for (; *text != '\0'; text++) {
        switch (*text) {
        case '&': (void)fputs("&amp;", file); break;
        case '<': (void)fputs("&lt;", file); break;
        case '>': (void)fputs("&gt;", file); break;
        case '"': (void)fputs("&quot;", file); break;
        default: (void)fputc(*text, file); break;
        }
    }
}

static void write_case(FILE *file, const struct conform_report *report, size_t index)
{
    static const char *const BEFORE[CONFORM_VERDICT_COUNT] = {
        [CONFORM_FAILED] = "<failure type=\"conform\" message=\"",
        [CONFORM_WEAK] = "<system-out>known weakness: ",
        [CONFORM_SKIPPED] = "<skipped message=\"",
    };
    static const char *const BEHIND[CONFORM_VERDICT_COUNT] = {
        [CONFORM_FAILED] = "\"/>",
        [CONFORM_WEAK] = "</system-out>",
        [CONFORM_SKIPPED] = "\"/>",
    };
    const struct conform_item *item = report->suite->at(index);
    const struct conform_result *result = &report->results[index];
    (void)fprintf(file, "    <testcase classname=\"wire.md %s\" time=\"%.3f\" name=\"",
                  item->section, seconds_of(result->took_ns));
    write_escaped(file, item->name);
    (void)fputs(": ", file);
    write_escaped(file, item->claim);
    (void)fputs("\">", file);
    if (BEFORE[result->verdict] != NULL) {
        (void)fputs(BEFORE[result->verdict], file);
        write_escaped(file, result->note);
        (void)fputs(BEHIND[result->verdict], file);
    }
    (void)fputs("</testcase>\n", file);
}

static void write_counts(FILE *file, const struct conform_report *report)
{
    (void)fprintf(file, " tests=\"%zu\" failures=\"%zu\" errors=\"0\" time=\"%.3f\"",
                  report->suite->count(), report->counts[CONFORM_FAILED],
                  seconds_of(report->took_ns));
}

static bool write_junit(const struct conform_report *report, const char *junit)
{
    struct cli_file output;
    if (!cli_file_open(&output, junit)) {
        return false;
    }
    (void)fputs("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites", output.file);
    write_counts(output.file, report);
    (void)fprintf(output.file, ">\n  <testsuite name=\"replisim conform, release %s\"",
                  rp_release_name(report->release));
    write_counts(output.file, report);
    (void)fprintf(output.file, " skipped=\"%zu\">\n", report->counts[CONFORM_SKIPPED]);
    (void)fprintf(output.file,
                  "    <properties>\n      <property name=\"release\" value=\"%s\"/>\n"
                  "    </properties>\n",
                  rp_release_name(report->release));
    for (size_t i = 0; i < report->suite->count(); i++) {
        write_case(output.file, report, i);
    }
    (void)fputs("  </testsuite>\n</testsuites>\n", output.file);
    return cli_file_commit(&output);
}

/* ---- A run --------------------------------------------------------------------------------------- */

bool conform_report_begin(struct conform_report *report)
{
    report->results = calloc(report->suite->count(), sizeof *report->results);
    return report->results != NULL;
}

void conform_report_clear(struct conform_report *report)
{
    free(report->results);
}

void conform_report_add(struct conform_report *report, size_t index,
                        const struct conform_result *result)
{
    report->results[index] = *result;
    report->counts[result->verdict] += 1;
    report->took_ns += result->took_ns;
    if (!report->is_json) {
        print_item(report, index);
    }
}

int conform_report_end(const struct conform_report *report, const char *junit)
{
    bool is_told = true;
    if (report->is_json) {
        is_told = print_json(report);
    } else {
        print_sum(report);
    }
    if (junit != NULL && !write_junit(report, junit)) {
        return CLI_EXIT_WRONG;
    }
    return !is_told                             ? CLI_EXIT_BROKEN
           : report->counts[CONFORM_FAILED] > 0 ? CLI_EXIT_FAIL
                                                : CLI_EXIT_PASS;
}
