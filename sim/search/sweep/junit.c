#include "sim/search/sweep/junit.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "protocol/wire/json.h"
#include "reports/run/remarks.h"
#include "sim/search/sweep/group.h"
#include "sim/search/sweep/loss.h"

/* A scenario's runs so far. */
struct one_case {
    char *path, *scenario; /* owned */
    uint64_t run_count, passed_count, failed_count, error_count, unreached_count;
    uint64_t told_count;
    uint64_t lost_run_count, lost_file_count;
    double wall_s;
    FILE *text; /* what went wrong, plain; over `bytes` */
    char *bytes;
    size_t size_bytes;
    FILE *lost_text; /* which files were lost, likewise; over `lost_bytes` */
    char *lost_bytes;
    size_t lost_size_bytes;
    char type[SWEEP_CAUSE_BYTES];
    struct report_remarks remarks;
    struct sweep_reason reason;
};

struct sweep_junit {
    char *suite;
    struct report_remarks remarks; /* of all cases */
    struct one_case **cases;       /* owned; in the order in which they were first heard of */
    size_t count;
    size_t last; /* heard of last: runs of one scenario mostly come together */
};

/* ---- XML --------------------------------------------------------------------------------------- */

/* Length of the sign at `text` when it may stand in XML; 0: escaped or not, it may not. */
static size_t xml_length(const char *text)
{
    const uint8_t *at = (const uint8_t *)text;
    size_t length = rp_utf8_length(at, at + 4); /* the zero byte ends a cut sequence */
    bool is_control = length == 1 && *at < 0x20 && strchr("\t\n\r", *at) == NULL;
    bool is_no_sign = length == 3 && at[0] == 0xEF && at[1] == 0xBF && at[2] >= 0xBE;
    return is_control || is_no_sign ? 0 : length;
}

/* Text or the value of an attribute. What cannot stand in it is escaped as in results (docs/results.md). */
static void write_text(FILE *file, const char *text, bool is_attribute)
{
    while (*text != '\0') {
        size_t length = xml_length(text);
        char sign = *text;
        if (length == 0) {
            fprintf(file, "\\x%02x", (unsigned)(uint8_t)sign);
        } else if (sign == '&' || sign == '<' || sign == '>' || sign == '"') {
            fputs(sign == '&'   ? "&amp;"
                  : sign == '<' ? "&lt;"
                  : sign == '>' ? "&gt;"
                                : "&quot;",
                  file);
        } else if (sign == '\r' || (is_attribute && (sign == '\t' || sign == '\n'))) {
            fprintf(file, "&#%u;", (unsigned)sign);
        } else {
            fwrite(text, 1, length, file);
        }
        text += length == 0 ? 1 : length;
    }
}

static void write_attribute(FILE *file, const char *name, const char *value)
{
    fprintf(file, " %s=\"", name);
    write_text(file, value, true);
    fputc('"', file);
}

/* "scenarios/rotation/pod.lua" is the class "scenarios.rotation.pod": readers show packages by it. */
static void write_class(FILE *file, const char *path)
{
    size_t length = strlen(path);
    char *class = strdup(path);
    if (class == NULL) {
        write_attribute(file, "classname", path);
        return;
    }
    if (length > 4 && strcmp(class + length - 4, ".lua") == 0) {
        class[length - 4] = '\0';
    }
    char *begin = class;
    while (strncmp(begin, "./", 2) == 0 || strncmp(begin, "../", 3) == 0 || *begin == '/') {
        begin += *begin == '/' ? 1 : strchr(begin, '/') - begin + 1;
    }
    for (char *at = begin; *at != '\0'; at++) {
        *at = *at == '/' ? '.' : *at;
    }
    write_attribute(file, "classname", begin);
    free(class);
}

/* ---- One case ---------------------------------------------------------------------------------- */

static void free_case(struct one_case *one)
{
    if (one == NULL) {
        return;
    }
    if (one->text != NULL) {
        fclose(one->text);
    }
    if (one->lost_text != NULL) {
        fclose(one->lost_text);
    }
    report_remarks_clear(&one->remarks);
    free(one->bytes);
    free(one->lost_bytes);
    free(one->path);
    free(one->scenario);
    free(one);
}

/* NULL: no memory. */
static struct one_case *new_case(const char *path, const char *scenario)
{
    struct one_case *one = calloc(1, sizeof *one);
    if (one == NULL) {
        return NULL;
    }
    one->path = strdup(path);
    one->scenario = strdup(scenario);
    one->text = open_memstream(&one->bytes, &one->size_bytes);
    one->lost_text = open_memstream(&one->lost_bytes, &one->lost_size_bytes);
    if (one->path == NULL || one->scenario == NULL || one->text == NULL || one->lost_text == NULL) {
        free_case(one);
        return NULL;
    }
    return one;
}

/* Writes each warning between `before` and `after`, which are written as they are. */
static void write_warnings(FILE *file, const struct report_remarks *remarks, bool is_first,
                           const char *before, const char *after)
{
    char text[REPORT_REMARK_BYTES];
    for (size_t index = 0; report_remarks_next(remarks, is_first, &index, text);) {
        fputs(before, file);
        write_text(file, text, true);
        fputs(after, file);
    }
}

/* CI systems show this attribute first, and some show nothing else. */
static void write_message(FILE *file, const struct one_case *one)
{
    fputs(" message=\"", file);
    write_warnings(file, &one->remarks, true, "", " ");
    write_text(file, one->reason.text, true);
    fprintf(file, "%s%" PRIu64 " of %" PRIu64 " runs failed",
            one->reason.text[0] == '\0' ? "" : "; ", one->failed_count + one->error_count,
            one->run_count);
    if (one->error_count > 0) {
        fprintf(file, ", %" PRIu64 " of them without a verdict", one->error_count);
    }
    fputc('"', file);
}

static void write_release(FILE *file, const struct report_remarks *remarks, const char *before,
                          const char *after)
{
    char text[REPORT_REMARK_BYTES];
    report_remarks_release(remarks, text);
    fputs(before, file);
    write_text(file, text, true);
    fputs(after, file);
}

static void write_skipped(FILE *file, const struct one_case *one)
{
    fprintf(file, "      <skipped message=\"none of %" PRIu64 " runs was begun\"/>\n",
            one->unreached_count);
}

static void write_problem(FILE *file, const struct one_case *one)
{
    const char *element = one->error_count > 0 ? "error" : "failure";
    uint64_t bad_count = one->failed_count + one->error_count;
    fprintf(file, "      <%s", element);
    write_message(file, one);
    write_attribute(file, "type", one->type);
    fputc('>', file);
    write_text(file, one->bytes, false);
    if (bad_count > one->told_count) {
        fprintf(file, "and %" PRIu64 " more\n", bad_count - one->told_count);
    }
    fprintf(file, "</%s>\n", element);
}

static void write_lost(FILE *file, const struct one_case *one)
{
    if (one->lost_run_count == 0) {
        return;
    }
    fprintf(file, "\n%" PRIu64 " files were lost in %" PRIu64 " runs:\n", one->lost_file_count,
            one->lost_run_count);
    write_text(file, one->lost_bytes, false);
    if (one->lost_run_count > SWEEP_JUNIT_SEEDS_MAX) {
        fprintf(file, "and %" PRIu64 " more\n", one->lost_run_count - SWEEP_JUNIT_SEEDS_MAX);
    }
}

/* In the order that the dialect wants: what went wrong, then what was said. */
static int write_case(const struct one_case *one, FILE *file)
{
    if (fflush(one->text) != 0 || ferror(one->text) || fflush(one->lost_text) != 0 ||
        ferror(one->lost_text)) {
        return SWEEP_ERR_NOMEM;
    }
    fputs("    <testcase", file);
    write_attribute(file, "name", one->scenario);
    write_class(file, one->path);
    fprintf(file, " time=\"%.3f\">\n", one->wall_s);
    if (one->failed_count + one->error_count > 0) {
        write_problem(file, one);
    } else if (one->run_count == 0) {
        write_skipped(file, one);
    }
    fputs("      <system-out>", file);
    write_warnings(file, &one->remarks, true, "warning ", "\n");
    fprintf(file, "%" PRIu64 " runs, %" PRIu64 " passed", one->run_count, one->passed_count);
    if (one->unreached_count > 0) {
        fprintf(file, ", %" PRIu64 " not begun", one->unreached_count);
    }
    if (one->run_count > 0) {
        write_warnings(file, &one->remarks, false, "\nwarning ", "");
        write_release(file, &one->remarks, "\nrelease ", "");
    }
    write_lost(file, one);
    fputs("</system-out>\n    </testcase>\n", file);
    return SWEEP_OK;
}

/* The case of that path, begun if need be: what was not reached is told after all runs. NULL: no memory. */
static struct one_case *case_of(struct sweep_junit *junit, const char *path, const char *scenario)
{
    for (size_t i = 0; i < junit->count; i++) {
        size_t at = (junit->last + i) % junit->count;
        if (strcmp(junit->cases[at]->path, path) == 0) {
            junit->last = at;
            return junit->cases[at];
        }
    }
    struct one_case **cases = realloc(junit->cases, (junit->count + 1) * sizeof *cases);
    junit->cases = cases != NULL ? cases : junit->cases;
    struct one_case *one = cases == NULL ? NULL : new_case(path, scenario);
    if (one != NULL) {
        junit->last = junit->count;
        junit->cases[junit->count++] = one;
    }
    return one;
}

/* ---- From outside ------------------------------------------------------------------------------ */

struct sweep_junit *sweep_junit_new(const char *suite)
{
    struct sweep_junit *junit = calloc(1, sizeof *junit);
    if (junit == NULL) {
        return NULL;
    }
    junit->suite = strdup(suite);
    if (junit->suite == NULL) {
        sweep_junit_free(junit);
        return NULL;
    }
    return junit;
}

void sweep_junit_free(struct sweep_junit *junit)
{
    if (junit == NULL) {
        return;
    }
    for (size_t i = 0; i < junit->count; i++) {
        free_case(junit->cases[i]);
    }
    report_remarks_clear(&junit->remarks);
    free(junit->cases);
    free(junit->suite);
    free(junit);
}

/* What the first bad run of the case shows names the type. */
static void note_type(struct one_case *one, const struct sweep_run *run)
{
    struct sweep_violation first;
    size_t at = 0;
    if (run->end == SWEEP_END_FAIL && sweep_run_violation(run, &at, &first)) {
        snprintf(one->type, sizeof one->type, "%s", first.property);
    } else {
        snprintf(one->type, sizeof one->type, "%s", sweep_end_name(run->end));
    }
}

/* What a run's violations have in common when they have one cause (group.h). */
struct cause {
    struct sweep_violation first;
    char kind[SWEEP_CAUSE_BYTES];
};

static bool is_one_cause(const struct cause *left, const struct cause *right)
{
    return strcmp(left->first.property, right->first.property) == 0 &&
           strcmp(left->first.place, right->first.place) == 0 &&
           strcmp(left->kind, right->kind) == 0;
}

/* The causes behind the first one, each by its first violation. */
static void tell_other_causes(const struct sweep_run *run, FILE *file)
{
    struct cause causes[SWEEP_JUNIT_CAUSES_MAX], next;
    size_t at = 0, count = 0;
    while (count < SWEEP_JUNIT_CAUSES_MAX && sweep_run_violation(run, &at, &next.first)) {
        size_t row = 0;
        sweep_judgement_kind(run->result, next.first.place, next.first.detail, next.kind);
        while (row < count && !is_one_cause(&causes[row], &next)) {
            row += 1;
        }
        if (row < count) {
            continue;
        }
        causes[count++] = next;
        if (count > 1) {
            fprintf(file, "  also %s at %s: %.200s%s%s%s\n", next.first.property, next.first.place,
                    next.first.detail, next.first.node[0] != '\0' ? " (" : "", next.first.node,
                    next.first.node[0] != '\0' ? ")" : "");
        }
    }
}

static void tell_run(struct one_case *one, const struct sweep_run *run)
{
    char why[SWEEP_NOTE_BYTES];
    const char *repeat = json_string_value(json_object_get(run->result, "repeat"));
    sweep_run_explain(run, why);
    fprintf(one->text, "seed %" PRIu64 ": %s\n", run->seed, why);
    if (run->end == SWEEP_END_FAIL) {
        tell_other_causes(run, one->text);
    }
    fprintf(one->text, "  repeat: %s\n", repeat != NULL ? repeat : "-");
    one->told_count += 1;
}

static void tell_loss(struct one_case *one, const struct sweep_run *run)
{
    struct sweep_run_loss lost;
    const char *repeat = json_string_value(json_object_get(run->result, "repeat"));
    if (!sweep_run_loss(run, &lost)) {
        return;
    }
    if (one->lost_run_count < SWEEP_JUNIT_SEEDS_MAX) {
        fprintf(one->lost_text,
                "seed %" PRIu64 ": %" PRIu64 " lost, at %.3f s %s: %s\n  repeat: %s\n", run->seed,
                lost.file_count, lost.time_s, lost.path, lost.reason,
                repeat != NULL ? repeat : "-");
    }
    one->lost_run_count += 1;
    one->lost_file_count += lost.file_count;
}

int sweep_junit_add(struct sweep_junit *junit, const struct sweep_run *run)
{
    struct one_case *one = case_of(junit, run->path, run->scenario);
    if (one == NULL) {
        return SWEEP_ERR_NOMEM;
    }
    int code = sweep_end_code(run->end);
    bool is_first_bad = one->failed_count + one->error_count == 0;
    report_remarks_add(&junit->remarks, run->scenario, run->result);
    report_remarks_add(&one->remarks, run->scenario, run->result);
    sweep_reason_add(&one->reason, run);
    one->run_count += 1;
    one->wall_s += run->wall_s;
    one->passed_count += code == 0;
    one->failed_count += code == 1;
    one->error_count += code > 1;
    if (code != 0 && (is_first_bad || (code > 1 && one->error_count == 1))) {
        note_type(one, run);
    }
    if (code != 0 && one->told_count < SWEEP_JUNIT_SEEDS_MAX) {
        tell_run(one, run);
    }
    tell_loss(one, run);
    return SWEEP_OK;
}

int sweep_junit_unreached(struct sweep_junit *junit, const char *path, const char *scenario,
                          uint64_t run_count)
{
    struct one_case *one = case_of(junit, path, scenario);
    if (one != NULL) {
        one->unreached_count += run_count;
    }
    return one != NULL ? SWEEP_OK : SWEEP_ERR_NOMEM;
}

struct totals {
    uint64_t failures, errors, skipped;
    double wall_s;
};

static struct totals add_up(const struct sweep_junit *junit)
{
    struct totals totals = {0};
    for (size_t i = 0; i < junit->count; i++) {
        const struct one_case *one = junit->cases[i];
        totals.errors += one->error_count > 0;
        totals.failures += one->error_count == 0 && one->failed_count > 0;
        totals.skipped += one->run_count == 0;
        totals.wall_s += one->wall_s;
    }
    return totals;
}

static void write_counts(const struct sweep_junit *junit, const struct totals *totals, FILE *file)
{
    write_attribute(file, "name", junit->suite);
    fprintf(file, " tests=\"%zu\" failures=\"%" PRIu64 "\" errors=\"%" PRIu64 "\" time=\"%.3f\"",
            junit->count, totals->failures, totals->errors, totals->wall_s);
}

int sweep_junit_write(struct sweep_junit *junit, FILE *file)
{
    struct totals totals = add_up(junit);
    int status = SWEEP_OK;
    fputs("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites", file);
    write_counts(junit, &totals, file);
    fputs(">\n  <testsuite", file);
    write_counts(junit, &totals, file);
    fprintf(file, " skipped=\"%" PRIu64 "\">\n", totals.skipped);
    write_release(file, &junit->remarks,
                  "    <properties>\n      <property name=\"release\" value=\"", "\"/>\n");
    write_warnings(file, &junit->remarks, true, "      <property name=\"warning\" value=\"",
                   "\"/>\n");
    write_warnings(file, &junit->remarks, false, "      <property name=\"warning\" value=\"",
                   "\"/>\n");
    fputs("    </properties>\n", file);
    for (size_t i = 0; i < junit->count && status == SWEEP_OK; i++) {
        status = write_case(junit->cases[i], file);
    }
    fputs("  </testsuite>\n</testsuites>\n", file);
    return status != SWEEP_OK ? status : ferror(file) ? SWEEP_ERR_WRITE : SWEEP_OK;
}
