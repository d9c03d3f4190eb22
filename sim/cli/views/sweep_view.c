#include "sim/cli/views/sweep_view.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/cli/common/cli.h"
#include "sim/base/printable.h"

/* Beyond these there is --json. */
#define GROUPS_SHOWN 20
#define ROWS_SHOWN   12
#define NAMES_SHOWN  6
/* GitHub shows ten annotations a step, and takes a page of 1 MiB. */
#define ANNOTATIONS_MAX 10
#define GROUPS_ON_PAGE  500

/* ---- Progress ------------------------------------------------------------------------------------------ */

#define BAR_CELLS    24
#define BAR_EVERY_S  0.1
#define LINE_EVERY_S 30.0
#define LINE_BYTES   200

void cli_progress_begin(struct cli_progress *progress, bool is_quiet, double budget_s)
{
    memset(progress, 0, sizeof *progress);
    progress->budget_s = budget_s;
    progress->is_quiet = is_quiet;
    progress->is_terminal = cli_has_terminal();
}

void cli_progress_clear(struct cli_progress *progress)
{
    if (progress->width > 0) {
        fprintf(stderr, "\r%*s\r", (int)progress->width, "");
        fflush(stderr);
        progress->width = 0;
    }
}

/* By the runs so far, and no longer than the budget lasts. */
static void format_left(const struct cli_progress *progress, const struct sweep_state *state,
                        char text_out[48])
{
    char time[32];
    double rate = state->elapsed_s > 0 ? (double)state->ran / state->elapsed_s : 0;
    double budget_s = progress->budget_s - state->elapsed_s;
    double runs_s = rate > 0 && state->planned != UINT64_MAX
                        ? (double)(state->planned - state->found - state->ran) / rate
                        : INFINITY;
    bool is_cut_short = budget_s < runs_s;
    double left_s = is_cut_short ? budget_s : runs_s;
    text_out[0] = '\0';
    if (left_s < INFINITY) {
        cli_format_seconds(left_s > 0 ? (double)((uint64_t)left_s + 1) : 0, time);
        (void)snprintf(text_out, 48, is_cut_short ? ", %s of the budget left" : ", about %s left",
                       time);
    }
}

static void format_state(const struct cli_progress *progress, const struct sweep_state *state,
                         char text_out[LINE_BYTES])
{
    char left[48], planned[32] = "";
    format_left(progress, state, left);
    if (state->planned != UINT64_MAX) {
        (void)snprintf(planned, sizeof planned, " of %" PRIu64, state->planned);
    }
    (void)snprintf(text_out, LINE_BYTES, "%" PRIu64 "%s runs, %" PRIu64 " failed%s",
                   state->found + state->ran, planned, state->bad, left);
}

static void show_bar(struct cli_progress *progress, const struct sweep_state *state)
{
    char text[LINE_BYTES], cells[BAR_CELLS + 1];
    double runs = (double)(state->found + state->ran) / (double)state->planned;
    double time = state->elapsed_s / progress->budget_s;
    double share = runs > time ? runs : time;
    /* With no plan or a budget of 0 it is no number. */
    size_t full = share < 1 ? (size_t)(share * BAR_CELLS) : BAR_CELLS;
    memset(cells, ' ', BAR_CELLS);
    memset(cells, '=', full);
    cells[BAR_CELLS] = '\0';
    format_state(progress, state, text);
    size_t width = strlen(text) + BAR_CELLS + 3;
    fprintf(stderr, "\r[%s] %s%s%s", cells,
            cli_colour(stderr, state->bad > 0 ? CLI_RED : CLI_PLAIN), text,
            cli_colour(stderr, CLI_PLAIN));
    if (width < progress->width) {
        fprintf(stderr, "%*s", (int)(progress->width - width), "");
    }
    fflush(stderr);
    progress->width = width;
}

void cli_progress_show(struct cli_progress *progress, const struct sweep_state *state)
{
    char text[LINE_BYTES];
    double every_s = progress->is_terminal ? BAR_EVERY_S : LINE_EVERY_S;
    if (progress->is_quiet || state->elapsed_s - progress->shown_s < every_s) {
        return;
    }
    progress->shown_s = state->elapsed_s;
    if (progress->is_terminal) {
        show_bar(progress, state);
    } else {
        format_state(progress, state, text);
        fprintf(stderr, "%s\n", text);
    }
}

/* ---- The summary --------------------------------------------------------------------------------------- */

static const char *stop_name(enum sweep_stop stop)
{
    switch (stop) {
    case SWEEP_STOP_COMPLETE: return "complete";
    case SWEEP_STOP_BUDGET: return "budget";
    case SWEEP_STOP_FAIL_FAST: return "fail-fast";
    case SWEEP_STOP_INTERRUPTED: return "interrupted";
    case SWEEP_STOP_BROKEN: break;
    }
    return "broken";
}

/* No run has ended, in this sitting or in an earlier one, and some should have. */
static bool has_no_result(const struct sweep_summary *summary)
{
    return summary->runs == 0 && summary->missing.count > 0;
}

static const char *verdict_of(const struct sweep_summary *summary,
                              const struct sweep_driven *driven,
                              const struct cli_sweep_words *words, enum cli_colour *colour_out)
{
    /* An interrupt is no failure, and no success either. */
    bool is_open = driven->stop == SWEEP_STOP_INTERRUPTED &&
                   (summary->runs == 0 || sweep_summary_code(summary) == 0);
    *colour_out = words->verdict == CLI_EXIT_PASS ? CLI_GREEN : is_open ? CLI_YELLOW : CLI_RED;
    if (is_open) {
        return "INTERRUPTED";
    }
    if (has_no_result(summary)) {
        return "NO RESULT";
    }
    if (summary->runs == 0 && words->verdict == CLI_EXIT_PASS) {
        return "NOTHING TO RUN";
    }
    return words->verdict == CLI_EXIT_PASS    ? "PASS"
           : words->verdict == CLI_EXIT_WRONG ? "ERROR"
                                              : "FAIL";
}

static const char *plural(uint64_t count)
{
    return count == 1 ? "" : "s";
}

static void print_seeds(const struct sweep_plan *plan, const struct cli_sweep_words *words,
                        FILE *file)
{
    if (plan->seed_first != plan->seed_last) {
        fprintf(file, "seeds %" PRIu64 "..%" PRIu64, plan->seed_first, plan->seed_last);
        return;
    }
    fprintf(file, "seed %" PRIu64, plan->seed_first);
    if (words->is_seed_alone && plan->seed_first > 1) {
        fprintf(file, " alone (for seeds 1 to %" PRIu64 ": --seeds 1..%" PRIu64 ")",
                plan->seed_first, plan->seed_first);
    }
}

static void print_head(const struct sweep_summary *summary, const struct sweep_driven *driven,
                       const struct cli_sweep_words *words, FILE *file)
{
    const struct sweep_plan *plan = summary->plan;
    enum cli_colour colour;
    const char *word = verdict_of(summary, driven, words, &colour);
    fprintf(file, "%s%s%s  %zu scenario%s, ", cli_colour(file, colour), word,
            cli_colour(file, CLI_PLAIN), plan->scenario_count, plural(plan->scenario_count));
    print_seeds(plan, words, file);
    if (plan->shard_count > 1) {
        fprintf(file, ", shard %" PRIu32 "/%" PRIu32, plan->shard_index, plan->shard_count);
    }
    fputc('\n', file);
}

/* How many runs ended in which way; and of the scenarios that are wrong, what became of the others. */
static void print_runs(const struct sweep_summary *summary, FILE *file)
{
    static const char *const words[SWEEP_END_COUNT] = {
        [SWEEP_END_PASS] = "passed",
        [SWEEP_END_FAIL] = "failed",
        [SWEEP_END_ERROR] = "had an error in the scenario",
        [SWEEP_END_BROKEN] = "ended with an error of replisim",
        [SWEEP_END_CRASH] = "crashed",
        [SWEEP_END_TIMEOUT] = "took too long",
        [SWEEP_END_MEMORY] = "ran out of memory",
        [SWEEP_END_SANITIZER] = "were stopped by a sanitizer",
        [SWEEP_END_LOST] = "ended without a result",
    };
    size_t wrong_count = 0;
    const char *between = "  runs         ";
    if (summary->runs == 0) {
        fputs(has_no_result(summary) ? "  runs         none has ended: give the sweep more time\n"
                                     : "  runs         none: there are fewer runs than shards\n",
              file);
        return;
    }
    for (int end = 0; end < SWEEP_END_COUNT; end++) {
        if (summary->ends[end] > 0) {
            fprintf(file, "%s%" PRIu64 " %s", between, summary->ends[end], words[end]);
            between = ", ";
        }
    }
    fputc('\n', file);
    for (size_t i = 0; i < summary->plan->scenario_count; i++) {
        wrong_count += summary->scenarios[i].wrong_runs > 0;
    }
    if (wrong_count > 0) {
        uint64_t others = summary->runs - summary->ends[SWEEP_END_ERROR];
        fprintf(file, "  errors       in %zu scenario%s, named below%s\n", wrong_count,
                plural(wrong_count),
                others > 0 && summary->ends[SWEEP_END_PASS] == others ? "; all other runs passed"
                                                                      : "");
    }
    if (summary->vacuous > 0) {
        fprintf(file,
                "  untested     %" PRIu64 " run%s with random faults: none struck, or no file was "
                "replicated meanwhile\n",
                summary->vacuous, plural(summary->vacuous));
    }
}

static void print_loss(const struct sweep_loss *loss, FILE *file)
{
    fprintf(file, "    %s: %" PRIu64 " file%s in %" PRIu64 " run%s, seed%s", loss->scenario,
            loss->file_count, plural(loss->file_count), loss->run_count, plural(loss->run_count),
            plural(loss->run_count));
    for (size_t i = 0; i < loss->run_count && i < SWEEP_LOSS_SEEDS_MAX; i++) {
        fprintf(file, "%s %" PRIu64, i == 0 ? "" : ",", loss->seeds[i]);
    }
    fputs(loss->run_count > SWEEP_LOSS_SEEDS_MAX ? ", ...\n" : "\n", file);
    cli_line(file, "      %s", loss->example);
    cli_loss_next_print(loss->repeat, "      ", file);
}

static void print_losses(const struct sweep_losses *losses, FILE *file)
{
    char size[32];
    if (losses->count == 0) {
        return;
    }
    cli_format_bytes(losses->byte_count, size);
    fprintf(file, "\n  %slost%s %" PRIu64 " file%s (%s) in %" PRIu64 " run%s\n",
            cli_colour(file, CLI_RED), cli_colour(file, CLI_PLAIN), losses->file_count,
            plural(losses->file_count), size, losses->run_count, plural(losses->run_count));
    for (size_t i = 0; i < losses->count && i < ROWS_SHOWN; i++) {
        print_loss(&losses->list[i], file);
    }
    if (losses->count > ROWS_SHOWN) {
        fprintf(file, "    and in %zu more scenarios; --json and --db have all\n",
                losses->count - ROWS_SHOWN);
    }
}

static void print_times(const struct sweep_summary *summary, const struct sweep_driven *driven,
                        const struct cli_sweep_words *words, FILE *file)
{
    char elapsed[32];
    const struct sweep_state *state = &driven->state;
    uint64_t found = summary->runs - state->ran;
    cli_format_seconds(state->elapsed_s, elapsed);
    if (state->ran > 0) {
        fprintf(file, "  took         %s with %" PRIu32 " worker%s, %.3g runs a second", elapsed,
                words->jobs, plural(words->jobs), (double)state->ran / state->elapsed_s);
    } else {
        fprintf(file, "  took         %s, in which no run ended", elapsed);
    }
    if (found > 0) {
        fprintf(file, "; %" PRIu64 " run%s in the database before", found,
                found == 1 ? " was" : "s were");
    }
    fputc('\n', file);
}

static void print_group(const struct sweep_group *group, FILE *file)
{
    int detail_length = (int)strcspn(group->detail, "\n");
    bool is_violation = group->property[0] != '\0';
    fprintf(file, "\n  %s%s%s", cli_colour(file, CLI_RED), sweep_end_name(group->end),
            cli_colour(file, CLI_PLAIN));
    if (is_violation) {
        fprintf(file, " %s%s%s at %s\n", cli_colour(file, CLI_BOLD), group->property,
                cli_colour(file, CLI_PLAIN), group->place);
    } else {
        cli_line(file, " %.*s", detail_length, group->detail);
    }
    fprintf(file, "    %" PRIu64 " run%s of ", group->run_count, plural(group->run_count));
    sim_one_line_write(group->scenario_count == 0 ? group->scenario : group->scenarios[0], file);
    for (size_t i = 1; i < group->scenario_count && i < ROWS_SHOWN; i++) {
        fputs(", ", file);
        sim_one_line_write(group->scenarios[i], file);
    }
    if (group->scenario_count > ROWS_SHOWN) {
        fprintf(file, " and %zu more", group->scenario_count - ROWS_SHOWN);
    }
    fputs(is_violation ? ", such as this:\n" : "\n", file);
    if (is_violation) {
        cli_line(file, "    %s%s%.*s", group->node, group->node[0] == '\0' ? "" : ": ",
                 detail_length, group->detail);
    }
    cli_line(file, "    repeat: %s", group->repeat);
    if (group->end == SWEEP_END_FAIL) {
        cli_next_print(group->repeat, group->property, "    ", file);
    }
}

static void print_groups(const struct sweep_summary *summary, size_t count_max, FILE *file)
{
    size_t count = sweep_groups_count(summary->groups);
    for (size_t i = 0; i < count && i < count_max; i++) {
        const struct sweep_group *group = sweep_groups_at(summary->groups, i);
        if (group != NULL) {
            print_group(group, file);
        }
    }
    if (count > count_max) {
        fprintf(file, "\n  and %zu more causes; --json, --junit and --db have all\n",
                count - count_max);
    }
}

/* ---- What was not reached ---- */

static bool is_one_range(const struct sweep_range *left, const struct sweep_range *right)
{
    return left->seed_first == right->seed_first && left->seed_last == right->seed_last &&
           left->count == right->count;
}

/* Is there another range of the same seeds before it? */
static bool is_told(const struct sweep_ranges *missing, size_t index)
{
    size_t i = 0;
    while (!is_one_range(&missing->ranges[i], &missing->ranges[index])) {
        i += 1;
    }
    return i < index;
}

/* All scenarios that lack the same seeds, in one line. */
static void print_range(const struct sweep_summary *summary, size_t index, FILE *file)
{
    const struct sweep_ranges *missing = &summary->missing;
    const struct sweep_range *range = &missing->ranges[index];
    size_t names = 0;
    fprintf(file, "    seed%s %" PRIu64, range->count == 1 ? "" : "s", range->seed_first);
    if (range->count > 1) {
        fprintf(file, "..%" PRIu64 " (%" PRIu64 " runs)", range->seed_last, range->count);
    }
    for (size_t i = index; i < missing->count; i++) {
        if (is_one_range(&missing->ranges[i], range) && names++ < NAMES_SHOWN) {
            fputs(names == 1 ? " of " : ", ", file);
            sim_one_line_write(summary->plan->scenarios[missing->ranges[i].scenario].name, file);
        }
    }
    if (names > NAMES_SHOWN) {
        fprintf(file, " and %zu more scenarios", names - NAMES_SHOWN);
    }
    fputc('\n', file);
}

static void print_missing(const struct sweep_summary *summary, const struct sweep_driven *driven,
                          FILE *file)
{
    static const char *const reasons[] = {
        [SWEEP_STOP_COMPLETE] = "",
        [SWEEP_STOP_BUDGET] = ": the time budget was over",
        [SWEEP_STOP_FAIL_FAST] = ": --fail-fast stopped at the first failure",
        [SWEEP_STOP_INTERRUPTED] = ": the sweep was interrupted",
        [SWEEP_STOP_BROKEN] = ": the sweep could not go on",
    };
    const struct sweep_ranges *missing = &summary->missing;
    size_t rows = 0;
    if (missing->count > 0) {
        fprintf(file, "\n  %snot reached%s%s\n", cli_colour(file, CLI_YELLOW),
                cli_colour(file, CLI_PLAIN), reasons[driven->stop]);
    }
    /* Scenarios that never ran come first. */
    for (int has_run = 0; has_run < 2; has_run++) {
        for (size_t i = 0; i < missing->count && rows < ROWS_SHOWN; i++) {
            size_t scenario = missing->ranges[i].scenario;
            if ((summary->scenarios[scenario].runs > 0) == has_run && !is_told(missing, i)) {
                print_range(summary, i, file);
                rows += 1;
            }
        }
    }
    if (rows == ROWS_SHOWN) {
        fputs("    (--json lists all)\n", file);
    }
}

static void print_unseen(const struct sweep_summary *summary, FILE *file)
{
    size_t rows = 0;
    for (size_t i = 0; i < summary->plan->scenario_count; i++) {
        const struct sweep_scenario_sum *sum = &summary->scenarios[i];
        for (size_t k = 0; k < sum->name_count; k++) {
            if (!sum->names[k].is_reached && rows++ < ROWS_SHOWN) {
                fputs(rows == 1 ? "\n  never the case in any run (c:sometimes):\n" : "", file);
                cli_line(file, "    %-24s %s", summary->plan->scenarios[i].name,
                         sum->names[k].name);
            }
        }
    }
    if (rows > ROWS_SHOWN) {
        fprintf(file, "    and %zu more; --json lists all\n", rows - ROWS_SHOWN);
    }
}

/* ---- What the runs came to (--reach, --explore) ---- */

static void print_floors(const struct sweep_summary *summary, FILE *file)
{
    struct sweep_short row;
    size_t at = 0, rows = 0, below = sweep_summary_short_count(summary);
    for (int group = 0; group < SIM_REACH_GROUP_COUNT; group++) {
        rows += sim_reach_row_count((enum sim_reach_group)group);
    }
    fprintf(file,
            "  reach        %zu of %zu checks, faults, states and ack codes came up often "
            "enough%s\n",
            rows - below, rows, below > 0 ? "; too seldom:" : "");
    while (sweep_summary_next_short(summary, &at, &row)) {
        fprintf(file, "    %-14s %-28s %" PRIu64 " of %" PRIu64 "\n",
                sim_reach_group_name(row.group), sim_reach_row_name(row.group, row.row), row.count,
                row.floor);
    }
}

static void print_explored(const struct sweep_summary *summary, const struct sweep_explore *explore,
                           FILE *file)
{
    struct sweep_explore_sum sum = sweep_explore_sum(explore);
    fprintf(file, "  states       %" PRIu64 " abstract ones\n  faults met   ",
            sweep_seen_states(summary->seen));
    sweep_seen_print_counts(summary->seen, file);
    fprintf(file,
            "\n  explored     %" PRIu64 " runs, %" PRIu64
            " of them with changed decisions, which found %" PRIu64
            " states that no run before them had\n",
            sum.runs, sum.changed_runs, sum.changed_states);
}

static const char *reason_of(const struct sweep_summary *summary,
                             const struct cli_sweep_words *words)
{
    bool is_short_of_reach = words->verdict == CLI_EXIT_FAIL && summary->ends[SWEEP_END_FAIL] == 0;
    return is_short_of_reach
               ? "The runs reached some checks, faults or states too seldom (--reach)."
               : summary->reason.text;
}

static void print_all(const struct sweep_summary *summary, const struct sweep_driven *driven,
                      const struct cli_sweep_words *words, size_t groups_max, FILE *file)
{
    const char *reason = reason_of(summary, words);
    if (!words->is_quiet) {
        print_head(summary, driven, words, file);
    }
    if (!words->is_quiet || reason[0] != '\0' || summary->remarks.warning_count > 0) {
        cli_remarks_print(&summary->remarks, reason, file);
    }
    if (!words->is_quiet) {
        print_runs(summary, file);
        print_times(summary, driven, words, file);
        cli_sweep_print_lags(&summary->lags, file);
    }
    if (words->explore != NULL && !words->is_quiet) {
        print_explored(summary, words->explore, file);
    }
    if (words->is_reach_listed) {
        print_floors(summary, file);
        fputs("  ", file);
        sweep_seen_print(summary->seen, file);
    }
    print_groups(summary, groups_max, file);
    print_losses(&summary->losses, file);
    if (words->explore == NULL) { /* it has no end to reach */
        print_missing(summary, driven, file);
    }
    if (!words->is_quiet) {
        print_unseen(summary, file);
    }
}

void cli_sweep_print(const struct sweep_summary *summary, const struct sweep_driven *driven,
                     const struct cli_sweep_words *words, FILE *file)
{
    print_all(summary, driven, words, GROUPS_SHOWN, file);
}

bool cli_sweep_print_json(const struct sweep_summary *summary, const struct sweep_driven *driven,
                          uint32_t jobs, int code)
{
    json_t *line = sweep_summary_json(summary);
    const struct sweep_state *state = &driven->state;
    if (line == NULL) {
        return false;
    }
    json_object_set_new(line, "exit_code", json_integer(code));
    json_object_set_new(line, "stop", json_string(stop_name(driven->stop)));
    json_object_set_new(line, "jobs", json_integer((json_int_t)jobs));
    json_object_set_new(line, "ran", json_integer((json_int_t)state->ran));
    json_object_set_new(line, "wall_seconds", json_real(state->elapsed_s));
    json_object_set_new(
        line, "runs_per_second",
        json_real(state->elapsed_s > 0 ? (double)state->ran / state->elapsed_s : 0.0));
    bool is_printed =
        json_dumpf(line, stdout, JSON_COMPACT | JSON_ENSURE_ASCII | JSON_REAL_PRECISION(15)) == 0 &&
        putchar('\n') != EOF;
    json_decref(line);
    return is_printed;
}

/* ---- GitHub ---------------------------------------------------------------------------------------------- */

/* Ends of lines and percent signs would end the command. */
static void print_escaped(const char *text, bool is_property, FILE *file)
{
    for (; *text != '\0'; text++) {
        bool is_special = *text == '%' || *text == '\r' || *text == '\n' ||
                          (is_property && (*text == ':' || *text == ','));
        if (is_special) {
            fprintf(file, "%%%02X", (unsigned)(unsigned char)*text);
        } else {
            fputc(*text, file);
        }
    }
}

/* "file.lua:12: what", with or without folders, has a line; else it is the file as a whole. */
static unsigned line_of(const struct sweep_group *group)
{
    const char *slash = strrchr(group->path, '/');
    const char *name = slash == NULL ? group->path : slash + 1;
    const char *found = strstr(group->detail, name);
    unsigned line = 0;
    if (found != NULL && sscanf(found + strlen(name), ":%9u:", &line) == 1 && line > 0) {
        return line;
    }
    return 1;
}

static void annotate(const struct sweep_group *group, FILE *file)
{
    fputs("::error file=", file);
    print_escaped(group->path, true, file);
    fprintf(file, ",line=%u,title=", line_of(group));
    print_escaped(group->property[0] != '\0' ? group->property : sweep_end_name(group->end), true,
                  file);
    fputs("::", file);
    print_escaped(group->place, false, file);
    fputs(": ", file);
    print_escaped(group->detail, false, file);
    fprintf(file, "%%0A%" PRIu64 " run%s%%0A", group->run_count, plural(group->run_count));
    print_escaped(group->repeat, false, file);
    fputc('\n', file);
}

/* Losses that fail no run are warnings. */
static void annotate_losses(const struct sweep_losses *losses, FILE *file)
{
    for (size_t i = 0; i < losses->count && i < ANNOTATIONS_MAX; i++) {
        const struct sweep_loss *loss = &losses->list[i];
        fputs("::warning file=", file);
        print_escaped(loss->path, true, file);
        fprintf(file,
                ",line=1,title=%" PRIu64 " file%s lost in %" PRIu64 " run%s::", loss->file_count,
                plural(loss->file_count), loss->run_count, plural(loss->run_count));
        print_escaped(loss->example, false, file);
        fputs("%0A", file);
        print_escaped(loss->repeat, false, file);
        fputc('\n', file);
    }
}

static void annotate_warnings(const struct report_remarks *remarks, FILE *file)
{
    for (size_t i = 0; i < remarks->warning_count && i < ANNOTATIONS_MAX; i++) {
        fputs("::warning title=replisim::", file);
        print_escaped(remarks->warnings[i].text, false, file);
        fputc('\n', file);
    }
}

static void annotate_all(const struct sweep_summary *summary, FILE *file)
{
    size_t count = sweep_groups_count(summary->groups);
    size_t shown = count > ANNOTATIONS_MAX ? ANNOTATIONS_MAX - 1 : count;
    for (size_t i = 0; i < shown; i++) {
        const struct sweep_group *group = sweep_groups_at(summary->groups, i);
        if (group != NULL) {
            annotate(group, file);
        }
    }
    if (count > shown) {
        fprintf(file, "::error title=replisim::%zu more causes are in the summary of this job\n",
                count - shown);
    }
}

static void print_page(const struct sweep_summary *summary, const struct sweep_driven *driven,
                       const struct cli_sweep_words *words, FILE *file)
{
    static const char fence[] = "~~~~~~~~~~~~~~~~";
    char version[128];
    struct cli_sweep_words all = *words;
    all.is_quiet = false;
    cli_version(version);
    fprintf(file, "### replisim sweep\n\n%stext\n", fence);
    print_all(summary, driven, &all, GROUPS_ON_PAGE, file);
    fprintf(file, "\n  version: %s\n%s\n\n", version, fence);
}

void cli_sweep_tell_github(const struct sweep_summary *summary, const struct sweep_driven *driven,
                           const struct cli_sweep_words *words)
{
    const char *actions = getenv("GITHUB_ACTIONS"), *path = getenv("GITHUB_STEP_SUMMARY");
    if (actions == NULL || strcmp(actions, "true") != 0) {
        return;
    }
    (void)fflush(stdout);
    annotate_all(summary, stderr);
    annotate_losses(&summary->losses, stderr);
    annotate_warnings(&summary->remarks, stderr);
    FILE *page = path == NULL || path[0] == '\0' ? NULL : fopen(path, "a");
    if (page != NULL) {
        print_page(summary, driven, words, page);
        (void)fclose(page);
    }
}
