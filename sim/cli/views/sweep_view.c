#include "sim/cli/views/sweep_view.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/json_value.h"
#include "sim/cli/common/cli.h"
#include "sim/cli/views/view.h"

/* ---- Progress ------------------------------------------------------------------------------------------ */

#define BAR_CELLS    24
#define BAR_EVERY_S  0.1
#define LINE_EVERY_S 30.0
#define LINE_BYTES   200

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
    if (progress->title != NULL) {
        (void)snprintf(text_out, LINE_BYTES, "%.20s: %" PRIu64 "%s runs%s", progress->title,
                       state->ran, planned, left);
        return;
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
    double every_s = cli_has_terminal() ? BAR_EVERY_S : LINE_EVERY_S;
    if (progress->is_quiet || state->elapsed_s - progress->shown_s < every_s) {
        return;
    }
    progress->shown_s = state->elapsed_s;
    if (cli_has_terminal()) {
        show_bar(progress, state);
    } else {
        format_state(progress, state, text);
        fprintf(stderr, "%s\n", text);
    }
}

/* ---- The summary --------------------------------------------------------------------------------------- */

const char *cli_sweep_stop_name(enum sweep_stop stop)
{
    static const char *const names[] = {
        [SWEEP_STOP_COMPLETE] = "complete",   [SWEEP_STOP_BUDGET] = "budget",
        [SWEEP_STOP_FAIL_FAST] = "fail-fast", [SWEEP_STOP_INTERRUPTED] = "interrupted",
        [SWEEP_STOP_BROKEN] = "broken",
    };
    return names[stop];
}

json_t *cli_sweep_json(const struct sweep_summary *summary, const struct sweep_driven *driven,
                       uint32_t jobs, int code)
{
    const struct sweep_state *state = &driven->state;
    const struct sim_json_member members[] = {
        {"exit_code", json_integer(code)},
        {"stop", json_string(cli_sweep_stop_name(driven->stop))},
        {"jobs", json_integer(jobs)},
        {"ran", sim_json_count(state->ran)},
        {"wall_seconds", json_real(state->elapsed_s)},
        {"runs_per_second",
         json_real(state->elapsed_s > 0 ? (double)state->ran / state->elapsed_s : 0)},
        {0},
    };
    return sim_json_set(sweep_summary_json(summary), members);
}

static void add_to_row(json_t *rows, size_t index, const char *key, json_t *value)
{
    json_object_set_new(json_array_get(rows, index), key, value);
}

/* Adds what the views need to the rows of the JSON summary. */
static void annotate_rows(const struct sweep_summary *summary, json_t *document)
{
    for (size_t index = 0; index < sweep_groups_count(summary->groups); index++) {
        add_to_row(json_object_get(document, "groups"), index, "arguments",
                   json_incref(sweep_groups_at(summary->groups, index)->arguments));
    }
    for (size_t index = 0; index < summary->losses.count; index++) {
        add_to_row(json_object_get(json_object_get(document, "lost"), "scenarios"), index,
                   "arguments", json_incref(summary->losses.list[index].arguments));
    }
    for (size_t index = 0; index < summary->lags.count; index++) {
        add_to_row(json_object_get(document, "lag"), index, "worst_seed",
                   sim_json_seed(summary->lags.list[index].worst_seed));
    }
    json_t *ranges = json_object_get(document, "not_reached");
    for (size_t index = 0; index < summary->missing.count; index++) {
        const struct sweep_range *range = &summary->missing.ranges[index];
        add_to_row(ranges, index, "runs",
                   sim_json_seed(range->count)); /* It may exceed INT64_MAX. */
        add_to_row(ranges, index, "has_run",
                   json_boolean(summary->scenarios[range->scenario].runs > 0));
    }
}

json_t *cli_sweep_document(const struct sweep_summary *summary, const struct sweep_driven *driven,
                           const struct cli_sweep_words *words)
{
    json_t *document = cli_sweep_json(summary, driven, words->jobs, words->verdict);
    annotate_rows(summary, document);
    size_t wrong_count = 0, floor_count = 0;
    for (size_t index = 0; index < summary->plan->scenario_count; index++) {
        wrong_count += summary->scenarios[index].wrong_runs > 0;
    }
    for (enum sim_reach_group group = 0; group < SIM_REACH_GROUP_COUNT; group++) {
        floor_count += sim_reach_row_count(group);
    }
    const struct sim_json_member members[] = {
        {"program", json_string(cli_version())},
        {"remarks", report_remarks_document(&summary->remarks)},
        {"wrong_scenarios", sim_json_count(wrong_count)},
        {"floor_count", sim_json_count(floor_count)},
        {"is_quiet", json_boolean(words->is_quiet)},
        {"is_reach_listed", json_boolean(words->is_reach_listed)},
        {"is_explored", json_boolean(words->is_explored)},
        {"is_seed_alone", json_boolean(words->is_seed_alone)},
        {0},
    };
    return sim_json_set(document, members);
}

void cli_print_github(const char *annotations_view, const char *page_view, json_t *document)
{
    const char *actions = getenv("GITHUB_ACTIONS"), *path = getenv("GITHUB_STEP_SUMMARY");
    if (actions == NULL || strcmp(actions, "true") != 0) {
        return;
    }
    (void)fflush(stdout);
    cli_view(stderr, annotations_view, json_incref(document));
    FILE *page = path == NULL || path[0] == '\0' ? NULL : fopen(path, "a");
    if (page != NULL) {
        cli_view(page, page_view, json_incref(document));
        (void)fclose(page);
    }
}
