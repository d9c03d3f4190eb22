/* replisim explain: the necessary faults of a failing run, each left out in turn; what came last; the rule. */
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "reports/run/explanation.h"
#include "sim/cli/commands/shrink_common.h"
#include "sim/result/expect.h"
#include "sim/result/failure_message.h"
#include "sim/result/property.h"
#include "sim/script/script.h"
#include "sim/search/shrink/retell.h"
#include "sim/search/shrink/text.h"
#include "sim/search/shrink/weaken.h"
#include "sim/search/explain/witness.h"

#define PASSES    "passes"
#define LINES_MAX (SHRINK_LINES_MAX + SHRINK_RANK_COUNT)

/* One fault that stayed, and the run without it. */
struct fault {
    char *text; /* owned; on one line */
    struct shrink_report without;
    bool is_run;
};

struct explanation {
    struct cli_small *small;
    const struct shrink_small *found;
    struct shrink_trials trials;
    struct fault *faults; /* owned; those that were left out */
    size_t fault_count;
    size_t untried_count;         /* that an interrupt left no time for */
    struct shrink_report reduced; /* the run with nothing but the necessary faults, ... */
    bool is_reduced;              /* ... if it was run */
    char *lines[LINES_MAX];       /* owned; of witness.h, without the last one */
    size_t line_count;
    unsigned long long left_out_count; /* events */
    char *picture;                     /* owned; HTML, "" when there is none */
};

/* ---- Left out in turn -------------------------------------------------------------------------- */

/* A statement of several lines on one. */
static char *one_line(const char *text, const struct shrink_span *span)
{
    struct shrink_text line = {.bytes = NULL};
    bool is_blank = false;
    for (size_t at = span->statement; at < span->end; at += 1) {
        bool is_space = text[at] == ' ' || text[at] == '\n' || text[at] == '\t';
        if (is_space) {
            is_blank = true;
            continue;
        }
        shrink_put(&line, " ", is_blank && line.length > 0 ? 1 : 0);
        shrink_put(&line, &text[at], 1);
        is_blank = false;
    }
    return shrink_take(&line);
}

static void leave_out(struct explanation *explanation, const struct shrink_span *spans, size_t row)
{
    const char *text = explanation->found->text;
    struct fault *fault = &explanation->faults[row];
    bool *kept = shrink_grow(NULL, explanation->fault_count * sizeof *kept);
    for (size_t other = 0; other < explanation->fault_count; other += 1) {
        kept[other] = other != row;
    }
    char *without = shrink_without(text, spans, kept, explanation->fault_count);
    char *line = one_line(text, &spans[row]), *plain = shrink_unguarded(line);
    fault->text = shrink_story_name_files(explanation->found->story, plain);
    free(plain);
    free(line);
    fault->is_run = shrink_trial_run(&explanation->trials, without, NULL, 0, NULL, &fault->without);
    free(without);
    free(kept);
}

static void leave_each_out(struct explanation *explanation)
{
    size_t count = 0;
    struct shrink_span *spans = shrink_fault_spans(explanation->found->text, &count);
    explanation->fault_count = count;
    explanation->faults = shrink_grow(NULL, (count + 1) * sizeof *explanation->faults);
    memset(explanation->faults, 0, (count + 1) * sizeof *explanation->faults);
    size_t tried = 0;
    while (tried < count && !cli_watch_is_interrupted()) {
        leave_out(explanation, spans, tried);
        tried += !cli_watch_is_interrupted(); /* that run was cut off */
    }
    explanation->fault_count = tried;
    explanation->untried_count = count - tried;
    free(spans);
}

static void take_lines(struct explanation *explanation, FILE *lines)
{
    char *line = NULL;
    size_t max = 0;
    rewind(lines);
    while (getline(&line, &max, lines) > 0) {
        line[strcspn(line, "\n")] = '\0';
        if (strncmp(line, "+ ", 2) == 0) {
            explanation->left_out_count = strtoull(line + 2, NULL, 10);
        } else if (explanation->line_count < LINES_MAX) {
            explanation->lines[explanation->line_count++] = shrink_copy(line, strlen(line));
        }
    }
    free(line);
}

static char *take_all(FILE *file)
{
    struct shrink_text text = {.bytes = NULL};
    char block[4096];
    size_t count = 0;
    rewind(file);
    while ((count = fread(block, 1, sizeof block, file)) > 0) {
        shrink_put(&text, block, count);
    }
    return shrink_take(&text);
}

/* The run with nothing but the necessary faults once more, and what happened in it. */
static void take_events(struct explanation *explanation)
{
    struct shrink_report *report = &explanation->reduced;
    FILE *lines = tmpfile(), *picture = tmpfile();
    if (lines != NULL && picture != NULL) {
        bool is_run = shrink_trial_witness(&explanation->trials, explanation->found->text,
                                           &explanation->found->last, lines, picture, report);
        if (sim_is_loss(explanation->found->failure.place)) {
            /* The run ended at the loss, when files that are saved later still counted as lost. */
            *report = explanation->found->last;
        }
        explanation->is_reduced = is_run && report->has_target;
        take_lines(explanation, lines);
        explanation->picture = take_all(picture);
    }
    if (lines != NULL) {
        (void)fclose(lines);
    }
    if (picture != NULL) {
        (void)fclose(picture);
    }
}

static bool is_cut_short(const struct explanation *explanation)
{
    return explanation->found->end == SHRINK_CUT_SHORT || explanation->untried_count > 0 ||
           cli_watch_is_interrupted();
}

static void clear(struct explanation *explanation)
{
    for (size_t row = 0; row < explanation->fault_count + explanation->untried_count; row += 1) {
        free(explanation->faults[row].text);
    }
    for (size_t row = 0; row < explanation->line_count; row += 1) {
        free(explanation->lines[row]);
    }
    free(explanation->picture);
    free(explanation->faults);
}

/* ---- Words ------------------------------------------------------------------------------------- */

/* What a shorter text says of its lines is no help. */
static const char *said(const struct shrink_report *report)
{
    return sim_judgement_said(report->failure.place, report->detail);
}

/* "passes", "fails in another way: ...", ... */
static char *verdict_of(const struct explanation *explanation, const struct fault *fault)
{
    const struct shrink_report *report = &fault->without;
    const struct shrink_failure *target = &explanation->found->failure;
    struct shrink_text text = {.bytes = NULL};
    bool is_alike = target->is_crash
                        ? report->has_failure && shrink_is_alike(&report->failure, target)
                        : report->has_target;
    if (!fault->is_run || (!report->is_complete && !report->has_failure)) {
        shrink_say(&text, "has no known end: %s", report->error);
    } else if (is_alike) {
        shrink_say(&text, "fails in the same way");
    } else if (report->has_failure && report->failure.is_crash) {
        shrink_say(&text, "crashes: %s", report->error);
    } else if (report->end == SCRIPT_END_ERROR) {
        shrink_say(&text, "proves nothing, since the script stops: %s", report->error);
    } else if (report->has_failure && strcmp(report->failure.place, target->place) == 0 &&
               target->file[0] != '\0') {
        shrink_say(&text,
                   "fails in another way: it loses %llu file%s, but not this file in this way",
                   (unsigned long long)report->lost_count, report->lost_count == 1 ? "" : "s");
    } else if (report->has_failure) {
        bool is_judgement = report->failure.what[0] != '\0'; /* the place says little of it */
        shrink_say(&text, "fails in another way: %s at %s%s%s", report->failure.property,
                   report->failure.place, is_judgement ? ": " : "",
                   is_judgement ? said(report) : "");
    } else {
        shrink_say(&text, PASSES);
    }
    return shrink_take(&text);
}

static bool find_property(const struct explanation *explanation, enum sim_property *property_out)
{
    return sim_property_parse(rp_view_text(explanation->found->failure.property), property_out);
}

static void print_rule(const struct explanation *explanation, FILE *file)
{
    enum sim_property property;
    if (find_property(explanation, &property)) {
        (void)fprintf(file,
                      "\nthe rule: %s\n  %s\n  %s\n  docs/invariants.md; replisim describe %s\n",
                      sim_property_name(property), sim_property_about(property),
                      sim_property_judged(property), sim_property_name(property));
    }
}

static void print_failure(const struct explanation *explanation, FILE *file)
{
    const struct shrink_small *found = explanation->found;
    if (found->failure.is_crash) {
        (void)fprintf(file, "the program crashes: %s\n", found->first.error);
        return;
    }
    (void)fprintf(file, "%s%s%s at %s\n", cli_colour(file, CLI_RED), found->failure.property,
                  cli_colour(file, CLI_PLAIN), found->failure.place);
    cli_line(file, "  at %.3f s%s%s: %s", found->first.time_s,
             found->first.node[0] == '\0' ? "" : " on ", found->first.node, found->first.detail);
}

/* Beside the failure, unless it is that. */
static void print_lost(const struct explanation *explanation, FILE *file)
{
    const struct shrink_report *first = &explanation->found->first;
    if (first->lost_count > 0 && !sim_is_loss(explanation->found->failure.place)) {
        (void)fprintf(file, "\nthe run also lost %llu file%s, the first at %.3f s:\n",
                      (unsigned long long)first->lost_count, first->lost_count == 1 ? "" : "s",
                      first->lost_s);
        cli_line(file, "  %s", first->lost);
    }
}

static void print_faults(const struct explanation *explanation, FILE *file)
{
    size_t decided = explanation->found->fault_count;
    if (explanation->fault_count + explanation->untried_count == 0) {
        (void)fprintf(file, "\nno fault was necessary: %s\n",
                      decided == 0 ? "there was none" : "it fails in the same way without any");
        return;
    }
    if (explanation->fault_count > 0) {
        (void)fprintf(file, "\nnecessary faults (%zu of %zu):\n", explanation->fault_count,
                      decided);
    }
    for (size_t row = 0; row < explanation->fault_count; row += 1) {
        char *verdict = verdict_of(explanation, &explanation->faults[row]);
        cli_line(file, "  %s", explanation->faults[row].text);
        cli_line(file, "    without it: the run %s", verdict);
        free(verdict);
    }
    if (explanation->untried_count > 0) {
        (void)fprintf(file, "\nfaults not tried, so perhaps not necessary: %zu of %zu\n",
                      explanation->untried_count, decided);
    }
}

/* Its events are not those of the run that was asked about. */
static void print_reduced(const struct explanation *explanation, FILE *file)
{
    const struct shrink_report *reduced = &explanation->reduced;
    if (explanation->is_reduced) {
        size_t left = explanation->fault_count + explanation->untried_count;
        (void)fputc('\n', file);
        cli_line(file, "in a run %s it fails at %.3f s%s%s: %s",
                 left == 0   ? "without faults"
                 : left == 1 ? "with only this fault"
                             : "with only these faults",
                 reduced->time_s, reduced->node[0] == '\0' ? "" : " on ", reduced->node,
                 said(reduced));
    }
    for (size_t row = 0; row < explanation->line_count; row += 1) {
        const char *line = explanation->lines[row];
        bool is_heading = strncmp(line, "# ", 2) == 0;
        cli_line(file, is_heading ? "%s, in that run:" : "  %s", line + 2 * is_heading);
    }
    if (explanation->left_out_count > 0) {
        (void)fprintf(file, "left out: %llu other events, such as heartbeats\n",
                      explanation->left_out_count);
    }
}

static char *repeat_of(const struct explanation *explanation)
{
    return cli_small_repeat(explanation->small, explanation->small->request.path, true);
}

/* A picture if there is none yet; then a small file to keep, unless it is one. */
static char *next_of(const struct explanation *explanation)
{
    const struct cli_small *small = explanation->small;
    bool is_small = explanation->fault_count == explanation->found->fault_count;
    const char *command = small->out == NULL ? "explain" : is_small ? "run" : "shrink";
    const char *rest = small->out == NULL ? " --out cause"
                       : is_small         ? " --trace run.json"
                                          : " --out small.lua";
    return cli_small_command(small, command, small->request.path, true, rest);
}

static void print_explanation(const struct explanation *explanation, FILE *file)
{
    char *repeat = repeat_of(explanation);
    print_failure(explanation, file);
    cli_small_remarks_print(explanation->found, file);
    print_lost(explanation, file);
    print_faults(explanation, file);
    print_reduced(explanation, file);
    print_rule(explanation, file);
    if (is_cut_short(explanation)) {
        (void)fprintf(file, "\nthe search was cut short: perhaps fewer faults are necessary\n");
    }
    (void)fputc('\n', file);
    cli_line(file, "repeat: %s", repeat);
    free(repeat);
}

/* ---- The page ----------------------------------------------------------------------------------- */

/* A loss is what the scenario's `expect` was about, and more than that to who reads it. */
static char *title_of(const struct explanation *explanation)
{
    const struct shrink_failure *failure = &explanation->found->failure;
    unsigned long long count = (unsigned long long)explanation->found->first.lost_count;
    struct shrink_text title = {.bytes = NULL};
    if (failure->is_crash) {
        shrink_say(&title, "The program crashes");
    } else if (sim_is_loss(failure->place)) {
        shrink_say(&title, "%llu file%s lost", count, count == 1 ? " is" : "s are");
    } else if (sim_limit_at(failure->place) != NULL) {
        shrink_say(&title, "The limit on %s is exceeded", sim_limit_at(failure->place));
    } else {
        shrink_say(&title, "%s", failure->property);
    }
    return shrink_take(&title);
}

/* Which rule was violated, or which file was lost first and why; and by what run. */
static char *subtitle_of(const struct explanation *explanation)
{
    struct shrink_text subtitle = {.bytes = NULL};
    const struct cli_small *small = explanation->small;
    enum sim_property property;
    if (sim_is_loss(explanation->found->failure.place)) {
        shrink_say(&subtitle, "%s \xE2\x80\x93 in ", explanation->found->first.lost);
    } else if (find_property(explanation, &property)) {
        shrink_say(&subtitle, "%s \xE2\x80\x93 violated by ", sim_property_about(property));
    }
    shrink_say(&subtitle, "%s, seed %llu", small->request.path,
               (unsigned long long)small->request.seed);
    return shrink_take(&subtitle);
}

static bool write_page(const struct explanation *explanation, FILE *page)
{
    char note[REPORT_NOTE_BYTES] = "", template[CLI_PATH_MAX], *text = NULL;
    size_t length = 0;
    FILE *memory = open_memstream(&text, &length);
    if (memory == NULL) {
        return false;
    }
    print_explanation(explanation, memory);
    (void)fclose(memory);
    char *title = title_of(explanation), *subtitle = subtitle_of(explanation);
    struct report_explanation told = {
        .title = title,
        .subtitle = subtitle,
        .text = text,
        .picture = explanation->picture == NULL ? "" : explanation->picture,
    };
    cli_data_path("reports/page.html.in", template);
    int error = report_explanation_write(&told, template, page, note);
    if (error != 0) {
        cli_error("%s", note);
    }
    free(title);
    free(subtitle);
    free(text);
    return error == 0;
}

static int write_folder(const struct explanation *explanation)
{
    struct cli_folder folder;
    char path[CLI_PATH_MAX + 64];
    if (!cli_folder_open(&folder, explanation->small->out)) {
        return CLI_EXIT_WRONG;
    }
    (void)snprintf(path, sizeof path, "%s/index.html", folder.temporary);
    FILE *page = fopen(path, "w");
    bool is_written = page != NULL && write_page(explanation, page) && !ferror(page);
    is_written = page != NULL && fclose(page) == 0 && is_written;
    if (!is_written) {
        cli_folder_drop(&folder);
        cli_error("%s: the page cannot be written", explanation->small->out);
        return CLI_EXIT_WRONG;
    }
    return cli_folder_commit(&folder) ? CLI_EXIT_PASS : CLI_EXIT_WRONG;
}

/* ---- JSON --------------------------------------------------------------------------------------- */

static json_t *make_faults(const struct explanation *explanation)
{
    json_t *list = json_array();
    for (size_t row = 0; row < explanation->fault_count; row += 1) {
        char *verdict = verdict_of(explanation, &explanation->faults[row]);
        bool is_passing = strcmp(verdict, PASSES) == 0; /* "holds" in JSON */
        (void)json_array_append_new(list,
                                    json_pack("{ss ss}", "fault", explanation->faults[row].text,
                                              "without", is_passing ? "holds" : verdict));
        free(verdict);
    }
    return list;
}

/* null: it was not run. */
static json_t *make_reduced(const struct explanation *explanation)
{
    const struct shrink_report *reduced = &explanation->reduced;
    return explanation->is_reduced ? json_pack("{sf ss ss}", "time_s", reduced->time_s, "node",
                                               reduced->node, "detail", reduced->detail)
                                   : json_null();
}

static bool print_json(const struct explanation *explanation)
{
    const struct shrink_small *found = explanation->found;
    char *repeat = repeat_of(explanation);
    enum sim_property property;
    bool has_rule = find_property(explanation, &property);
    json_t *tail = json_array();
    for (size_t row = 0; row < explanation->line_count; row += 1) {
        const char *line = explanation->lines[row];
        if (strncmp(line, "# ", 2) != 0) {
            (void)json_array_append_new(tail, json_string(line));
        }
    }
    json_t *object =
        json_pack("{ss ss ss ss sf sb sI so so so sI ss sb ss sI ss}", "property",
                  found->failure.property, "place", found->failure.place, "node", found->first.node,
                  "detail", found->first.detail, "time_s", found->first.time_s, "crash",
                  (int)found->failure.is_crash, "decisions", (json_int_t)found->fault_count,
                  "necessary", make_faults(explanation), "reduced", make_reduced(explanation),
                  "last", tail, "left_out", (json_int_t)explanation->left_out_count, "rule",
                  has_rule ? sim_property_about(property) : "", "cut_short",
                  (int)is_cut_short(explanation), "repeat", repeat, "lost",
                  (json_int_t)found->first.lost_count, "lost_first", found->first.lost);
    cli_small_remarks_json(found, object);
    char *text = object == NULL ? NULL : json_dumps(object, JSON_COMPACT | JSON_ENSURE_ASCII);
    if (text != NULL) {
        (void)puts(text);
    }
    json_decref(object);
    free(repeat);
    free(text);
    return text != NULL;
}

/* ---- The command -------------------------------------------------------------------------------- */

static void print_next(const struct explanation *explanation)
{
    char *next = next_of(explanation);
    if (explanation->small->out != NULL) {
        cli_line(stdout, "page: %s/index.html", explanation->small->out);
    }
    cli_line(stdout, "next: %s", next);
    free(next);
}

static int explain(struct cli_small *small, const struct shrink_small *found)
{
    struct explanation explanation = {.small = small, .found = found};
    if (found->text == NULL || (found->end != SHRINK_DONE && found->end != SHRINK_CUT_SHORT)) {
        return cli_small_refuse(small, found);
    }
    explanation.trials = (struct shrink_trials){
        .now = cli_watch_now,
        .path = small->request.path,
        .seed = small->request.seed,
        .target = found->failure,
        .jobs = 1,
        .timeout_s = small->request.timeout_s > 0 ? small->request.timeout_s : 3600,
        .is_interrupted = cli_watch_is_interrupted,
    };
    leave_each_out(&explanation);
    take_events(&explanation);
    cli_small_end_line(small);
    int code = small->out == NULL ? CLI_EXIT_PASS : write_folder(&explanation);
    if (code == CLI_EXIT_PASS && small->is_json) {
        code = print_json(&explanation) ? code : CLI_EXIT_BROKEN;
    } else if (code == CLI_EXIT_PASS) {
        print_explanation(&explanation, stdout);
        print_next(&explanation);
    }
    clear(&explanation);
    return cli_watch_is_interrupted() ? CLI_EXIT_INTERRUPTED : code;
}

static int explain_command(void)
{
    static const char plan[] =
        "Looks for the faults that the failure needs: repeats the run without some of "
        "them, again and again.";
    struct shrink_small found;
    int code = CLI_EXIT_WRONG;
    if (cli_small_begin(&cli_small, plan) &&
        (cli_small.out == NULL || cli_folder_check(cli_small.out))) {
        cli_small.request.is_faults_only = true;
        cli_watch_begin(0);
        shrink_make_small(&cli_small.request, &found);
        code = explain(&cli_small, &found);
        cli_watch_end();
        shrink_small_clear(&found);
    }
    return code;
}

static const struct cli_option option_rows[] = {
    CLI_FAILING_RUN_OPTIONS,
    {"--no-loss", .flag = &cli_small.request.is_no_loss,
     .help = "explain why a file is lost, also when the run passes"},
    {"--at-most", "WHAT=LIMIT", .limits = &cli_small.sets,
     .help = "a limit of the failing run; may be given again"},
    {"--property", "NAME", .take = cli_small_take_property, .complete = cli_complete_properties,
     .help = "explain the first violation of this property; default: the first of the\n"
             "run"},
    {"--out", "DIR", .alias = "-o", .folder = &cli_small.out,
     .help = "also write DIR/index.html: the same text beside a diagram of the\n"
             "messages and faults before the failure"},
    {"--jobs", "N", .alias = "-j", .count = &cli_small.request.jobs, .min = 1,
     .max = SHRINK_JOBS_MAX,
     .help = "runs at the same time; default: as many as processors. The result is\n"
             "the same"},
    {"--tries", "N", .number = &cli_small.request.tries_max, .min = 1,
     .help = "at most N runs; default 3000"},
    {"--budget", "TIME", .seconds = &cli_small.request.budget_s,
     .help = "stop searching after so long, such as 10m"},
    {"--timeout", "TIME", .seconds = &cli_small.request.timeout_s,
     .help = "stop a single run after so long"},
    {"--json", .flag = &cli_small.is_json, .help = "one JSON object instead of the text"},
    {"-q", .alias = "--quiet", .flag = &cli_small.is_quiet, .help = "no progress"},
    {0},
};

const struct cli_command cli_explain_command = {
    .name = "explain",
    .summary = "finds out which faults a failing run needs, and shows its last events",
    .usage = "FILE.lua --seed N [OPTION...]",
    .prose =
        "Finds out why a run fails. The run is repeated without some of its faults until only those\n"
        "are left that the failure needs. You read\n"
        "  - which faults these are, and what happens without each of them,\n"
        "  - what the nodes did before the failure, the file and the property concerned first,\n"
        "  - the rule that was broken.\n"
        "This takes some 20 runs. Ctrl-C ends the search and prints what it found.\n",
    .options = option_rows,
    .epilogue =
        "exit codes: 0 explained; 2 the run does not fail, or the command or the scenario is wrong;\n"
        "3 the program itself failed; 130 interrupted\n\n"
        "example:\n"
        "  replisim explain scenarios/nemesis/storm.lua --seed 7 --set release=arc --out cause\n",
    .help_column = 22,
    .take_word = cli_small_take_scenario,
    .complete = cli_complete_scenarios,
    .is_simulation = true,
    .run = explain_command,
};
