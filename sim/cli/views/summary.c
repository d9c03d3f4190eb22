#include "sim/cli/common/cli.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "protocol/base/panic.h"
#include "reports/run/format.h"
#include "reports/run/remarks.h"
#include "sim/base/printable.h"
#include "sim/nemesis/nemesis.h"
#include "sim/result/cut_off.h"
#include "sim/result/expect.h"
#include "sim/result/reason.h"
#include "sim/store/body.h"

/* Groups and samples beyond these are only counted. */
#define GROUPS_SHOWN   12
#define SAMPLES_SHOWN  3
#define CUT_OFFS_SHOWN 12
#define GONE_SHOWN     5

void cli_format_bytes(uint64_t bytes, char text_out[32])
{
    report_format_bytes((double)bytes, text_out);
}

void cli_format_seconds(double seconds, char text_out[32])
{
    report_format_seconds(seconds, text_out);
}

void cli_line(FILE *file, const char *format, ...)
{
    char *text = NULL;
    size_t length = 0;
    FILE *memory = open_memstream(&text, &length);
    RP_ASSERT(memory != NULL);
    va_list arguments;
    va_start(arguments, format);
    vfprintf(memory, format, arguments);
    va_end(arguments);
    int status = fclose(memory);
    RP_ASSERT(status == 0);
    sim_one_line_write(text, file);
    fputc('\n', file);
    free(text);
}

static bool is_one_group(const struct sim_violation *left, const struct sim_violation *right)
{
    return strcmp(left->property, right->property) == 0 && strcmp(left->place, right->place) == 0 &&
           left->is_tolerated == right->is_tolerated;
}

static bool is_first_of_group(const struct sim_result *result, size_t index)
{
    for (size_t i = 0; i < index; i++) {
        if (is_one_group(&result->violations[i], &result->violations[index])) {
            return false;
        }
    }
    return true;
}

/* What the property demands, once, and why a violation of it may be no failure. */
static void print_rule(const struct sim_result *result, size_t index, FILE *file)
{
    enum sim_property property;
    const struct sim_violation *violation = &result->violations[index];
    size_t first = 0;
    while (strcmp(result->violations[first].property, violation->property) != 0) {
        first += 1;
    }
    if (first == index && sim_property_parse(rp_view_text(violation->property), &property)) {
        fprintf(file, "    rule: %s\n", sim_property_about(property));
    }
    if (violation->is_tolerated) {
        fputs("    does not fail the run: older releases are known to break this rule\n", file);
    } else if (violation->is_awaited) {
        fputs("    does not fail the run: the scenario expects it\n", file);
    }
}

static void print_group(const struct sim_result *result, size_t first, FILE *file)
{
    const struct sim_violation *group = &result->violations[first];
    size_t count = 0;
    fprintf(file, "\n  %s%s%s %s%s  at %s\n",
            cli_colour(file, group->is_tolerated ? CLI_YELLOW : CLI_RED),
            group->is_tolerated ? "accepted" : "violated", cli_colour(file, CLI_PLAIN),
            cli_colour(file, CLI_BOLD), group->property, group->place);
    fputs(cli_colour(file, CLI_PLAIN), file);
    print_rule(result, first, file);
    for (size_t i = first; i < result->violation_count; i++) {
        const struct sim_violation *violation = &result->violations[i];
        if (is_one_group(group, violation) && count++ < SAMPLES_SHOWN) {
            cli_line(file, "    %10.3f s  %s  %s", (double)violation->time_ns / 1e9,
                     violation->node, violation->detail);
        }
    }
    if (count > SAMPLES_SHOWN) {
        fprintf(file, "    and %zu more like these\n", count - SAMPLES_SHOWN);
    }
}

static void print_violations(const struct sim_result *result, FILE *file)
{
    size_t groups = 0;
    for (size_t i = 0; i < result->violation_count; i++) {
        if (is_first_of_group(result, i) && groups++ < GROUPS_SHOWN) {
            print_group(result, i, file);
        }
        if (groups > GROUPS_SHOWN) {
            fprintf(file, "\n  and more: `violations` in the result (--json) has all %zu\n",
                    result->violation_count);
            return;
        }
    }
}

static void print_names(const char *label, char *const *names, size_t count, FILE *file)
{
    for (size_t i = 0; i < count; i++) {
        fputs(i == 0 ? label : ", ", file);
        sim_one_line_write(names[i], file);
    }
    if (count > 0) {
        fputc('\n', file);
    }
}

static void print_cut_offs(const struct sim_result *result, FILE *file)
{
    char text[SIM_CUT_OFF_TEXT_MAX];
    size_t cursor = 0, count = 0;
    while (sim_cut_off_next_text(result->cut_offs, result->cut_off_count, &cursor, text)) {
        if (count++ < CUT_OFFS_SHOWN) {
            fprintf(file, "  %scut off%s", cli_colour(file, CLI_YELLOW),
                    cli_colour(file, CLI_PLAIN));
            cli_line(file, "      %s", text);
        }
    }
    if (count > CUT_OFFS_SHOWN) {
        fprintf(file, "               and %zu more; the result (--json) has them all\n",
                count - CUT_OFFS_SHOWN);
    }
}

static bool has_failed_by_loss(const struct sim_result *result)
{
    size_t row = 0;
    while (row < result->violation_count && !sim_is_loss(result->violations[row].place)) {
        row += 1;
    }
    return row < result->violation_count;
}

/* Such a file may still lie on a disk. */
static bool is_any_undone(const struct sim_result *result)
{
    size_t row = 0;
    while (row < result->lost_listed_count && strcmp(result->lost[row].cause, "undone") != 0) {
        row += 1;
    }
    return row < result->lost_listed_count;
}

/* Its size, when, and why: of the first few. */
static void print_lost(const struct sim_result *result, FILE *file)
{
    char size[32];
    if (result->lost_count == 0) {
        return;
    }
    cli_format_bytes(result->lost_bytes, size);
    fprintf(file, "  %slost%s         %" PRIu64 " file%s (%s) %s %s\n", cli_colour(file, CLI_RED),
            cli_colour(file, CLI_PLAIN), result->lost_count, result->lost_count == 1 ? "" : "s",
            size, result->lost_count == 1 ? "is" : "are",
            is_any_undone(result) ? "in no manifest or on no disk any more"
                                  : "on no disk any more");
    for (size_t i = 0; i < result->lost_listed_count && i < SAMPLES_SHOWN; i++) {
        const struct sim_lost *lost = &result->lost[i];
        cli_line(file, "    %10.3f s  %s%s%s", lost->time_s, lost->cluster,
                 lost->cluster[0] == '\0' ? "" : ": ", lost->path);
        cli_line(file, "                  %s", lost->reason);
    }
    if (result->lost_count > SAMPLES_SHOWN) {
        fprintf(file,
                "                  and %" PRIu64 " more: `lost` in the result (--json, --out)\n",
                result->lost_count - SAMPLES_SHOWN);
    }
    if (!has_failed_by_loss(result)) { /* else that has commands of its own */
        cli_loss_next_print(result->repeat, "                  ", file);
    }
}

/* Lost files are told as such. */
static bool is_told_as_lost(const struct sim_result *result, const struct sim_unrecoverable *gone)
{
    size_t row = 0;
    while (row < result->lost_listed_count &&
           (strcmp(result->lost[row].path, gone->path) != 0 ||
            strcmp(result->lost[row].cluster, gone->cluster) != 0)) {
        row += 1;
    }
    return row < result->lost_listed_count;
}

static void print_unrecoverable(const struct sim_result *result, FILE *file)
{
    size_t count = 0;
    for (size_t i = 0; i < result->unrecoverable_count; i++) {
        const struct sim_unrecoverable *gone = &result->unrecoverable[i];
        if (is_told_as_lost(result, gone) || count++ >= GONE_SHOWN) {
            continue;
        }
        fprintf(file, "  %sno recovery%s", cli_colour(file, CLI_YELLOW),
                cli_colour(file, CLI_PLAIN));
        cli_line(file, "  %s%s%s%s%s", gone->cluster, gone->cluster[0] == '\0' ? "" : ": ",
                 gone->path, gone->path[0] == '\0' ? "" : ": ", gone->reason);
    }
    if (count > GONE_SHOWN) {
        fprintf(file,
                "               and %zu more; `unrecoverable` in the result (--json) has all\n",
                count - GONE_SHOWN);
    }
    if (count > 0) {
        fputs("               The nodes that run cannot repair this. By itself it fails no run; a "
              "wait "
              "for it does.\n",
              file);
    }
}

static void print_decisions(const struct sim_result *result, FILE *file)
{
    uint64_t counts[SIM_TROUBLE_COUNT], total = 0;
    const char *before = ": ";
    sim_nemesis_count(result->decisions, result->decision_count, counts);
    for (int kind = 0; kind < SIM_TROUBLE_COUNT; kind++) {
        total += counts[kind];
    }
    if (result->decision_count > 0) {
        fprintf(file, "  faults       %" PRIu64 " at random", total);
        for (int kind = 0; kind < SIM_TROUBLE_COUNT; kind++) {
            if (counts[kind] > 0) {
                fprintf(file, "%s%" PRIu64 " %s", before, counts[kind],
                        sim_trouble_name((enum sim_trouble)kind));
                before = ", ";
            }
        }
        fputc('\n', file);
    }
    if (result->is_vacuous) {
        fprintf(
            file,
            "  %sno effect%s    c:nemesis caused no fault, or no file was fetched in the story: "
            "this run\n               proves little. Give it more time or more files.\n",
            cli_colour(file, CLI_YELLOW), cli_colour(file, CLI_PLAIN));
    }
}

static void print_verdict(const struct sim_result *result, FILE *file)
{
    static const char *const words[] = {"PASS", "FAIL", "ERROR"};
    enum cli_colour colour = result->verdict == SIM_VERDICT_PASS ? CLI_GREEN : CLI_RED;
    fprintf(file, "%s%s%s  %s%s%s  seed %" PRIu64 "\n", cli_colour(file, colour),
            words[result->verdict], cli_colour(file, CLI_PLAIN), cli_colour(file, CLI_BOLD),
            result->scenario == NULL ? "" : result->scenario, cli_colour(file, CLI_PLAIN),
            result->seed);
}

static void print_without(const struct sim_result *result, FILE *file)
{
    const char *between = "  not checked  ";
    for (int i = 0; i < SIM_PROPERTY_COUNT; i++) {
        if (result->is_without[i]) {
            fprintf(file, "%s%s", between, sim_property_name((enum sim_property)i));
            between = ", ";
        }
    }
    fputs(between[0] == ',' ? " (--without)\n" : "", file);
}

void cli_remarks_print(const struct report_remarks *remarks, const char *reason, FILE *file)
{
    char label[64], release[REPORT_REMARK_BYTES];
    snprintf(label, sizeof label, "  %swarning%s      ", cli_colour(file, CLI_YELLOW),
             cli_colour(file, CLI_PLAIN));
    report_remarks_print(remarks, true, label, file);
    if (reason[0] != '\0') {
        cli_line(file, "  reason       %s", reason);
    }
    report_remarks_print(remarks, false, label, file);
    if (remarks->run_count > 0) {
        report_remarks_release(remarks, release);
        fprintf(file, "  release      %s\n", release);
    }
}

void cli_result_remarks_print(const struct sim_result *result, const char *reason, FILE *file)
{
    struct report_remarks remarks = {.run_count = 0};
    json_t *object = sim_result_remarks(result);
    report_remarks_add(&remarks, "", object);
    json_decref(object);
    cli_remarks_print(&remarks, reason, file);
    report_remarks_clear(&remarks);
}

static void print_head(const struct sim_result *result, const char *path, FILE *file)
{
    char virtual_time[32], wall_time[32], bytes[32], reason[SIM_REASON_BYTES];
    cli_format_seconds(result->virtual_seconds, virtual_time);
    cli_format_seconds(result->wall_seconds, wall_time);
    cli_format_bytes(result->bytes_replicated, bytes);
    print_verdict(result, file);
    sim_result_reason(result, reason);
    cli_result_remarks_print(result, reason, file);
    cli_line(file, "  scenario     %s", path);
    if (result->params_json != NULL && strcmp(result->params_json, "{}") != 0) {
        cli_line(file, "  parameters   %s", result->params_json);
    }
    fprintf(file, "  ran          %s of virtual time in %s, %" PRIu64 " events\n", virtual_time,
            wall_time, result->events);
    fprintf(file,
            "  cluster      %" PRIu64 " node%s, %" PRIu64 " registered file%s, %s replicated\n",
            result->nodes, result->nodes == 1 ? "" : "s", result->files,
            result->files == 1 ? "" : "s", bytes);
}

void cli_next_print(const char *repeat, const char *property, const char *indent, FILE *file)
{
    static const char run[] = "replisim run ";
    const char *rest = repeat + strlen(run);
    if (strncmp(repeat, run, strlen(run)) == 0 && strstr(rest, " --decisions ") == NULL &&
        strstr(rest, " --without ") == NULL) {
        const char *option = property == NULL ? "" : " --property ";
        const char *name = property == NULL ? "" : property;
        cli_line(file, "%sexplain: replisim explain %s%s%s", indent, rest, option, name);
        cli_line(file, "%sshrink: replisim shrink %s%s%s --out small.lua", indent, rest, option,
                 name);
    }
}

void cli_loss_next_print(const char *repeat, const char *indent, FILE *file)
{
    static const char run[] = "replisim run ", option[] = " --no-loss";
    bool is_failure = strstr(repeat, option) != NULL; /* told as such */
    if (strncmp(repeat, run, strlen(run)) == 0 && strstr(repeat, " --decisions ") == NULL &&
        strstr(repeat, " --without ") == NULL && !is_failure) {
        cli_line(file, "%swhy: replisim explain %s%s", indent, repeat + strlen(run), option);
    }
}

/* The next violation that fails the run and is the first of its property; NULL: there is none. */
static const struct sim_violation *next_property(const struct sim_result *result, size_t *at)
{
    for (; *at < result->violation_count; *at += 1) {
        const struct sim_violation *violation = &result->violations[*at];
        bool is_first = !violation->is_tolerated;
        for (size_t before = 0; before < *at && is_first; before += 1) {
            const struct sim_violation *other = &result->violations[before];
            is_first = other->is_tolerated || strcmp(other->property, violation->property) != 0;
        }
        if (is_first) {
            *at += 1;
            return violation;
        }
    }
    return NULL;
}

/* Several properties failed: each may have its own cause. */
static void print_next(const struct sim_result *result, FILE *file)
{
    size_t at = 0;
    const struct sim_violation *first = next_property(result, &at);
    const struct sim_violation *next = next_property(result, &at);
    if (next == NULL) {
        cli_next_print(result->repeat, NULL, "  ", file);
        return;
    }
    cli_next_print(result->repeat, first->property, "  ", file);
    for (; next != NULL; next = next_property(result, &at)) {
        cli_next_print(result->repeat, next->property, "  ", file);
    }
}

void cli_summary_print(const struct sim_result *result, const struct cli_summary *summary,
                       FILE *file)
{
    char fingerprint[33], version[128];
    sim_fingerprint_text(result->fingerprint, fingerprint);
    cli_version(version);
    print_head(result, summary->path, file);
    cli_lag_print(&result->lag, result->lost_count > 0, file);
    print_lost(result, file);
    print_cut_offs(result, file);
    print_unrecoverable(result, file);
    print_names("  seen         c:sometimes: ", result->reached, result->reached_count, file);
    print_names("  never seen   c:sometimes: ", result->missed, result->missed_count, file);
    print_without(result, file);
    print_decisions(result, file);
    if (result->is_closing_short) {
        fputs("  closing      short: the final checks ran once, without restarting the nodes\n",
              file);
    }
    fprintf(file, "  fingerprint  %s\n", fingerprint);
    print_violations(result, file);
    if (result->verdict != SIM_VERDICT_PASS) {
        fputc('\n', file);
    }
    if (summary->is_repeated) {
        fputs("  determinism: a second run was the same, event by event\n", file);
    }
    if (summary->hashes != NULL && summary->hashes->is_on) {
        fprintf(file, "  hashes       %" PRIu64 " compared with their bytes, %" PRIu64 " wrong\n",
                summary->hashes->compared_count, summary->hashes->differing_count);
    }
    if (summary->report != NULL) {
        cli_line(file, "  report: %s/index.html", summary->report);
    }
    fprintf(file, "  version: %s\n", version);
    cli_line(file, "  repeat: %s", result->repeat);
    if (result->verdict == SIM_VERDICT_FAIL) {
        print_next(result, file);
    }
}
