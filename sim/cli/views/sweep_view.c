#include "sim/cli/views/sweep_view.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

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

/* ---- GitHub Actions ------------------------------------------------------------------------------------ */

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
