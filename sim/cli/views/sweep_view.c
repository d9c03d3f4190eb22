#include "sim/cli/views/sweep_view.h"

#include <inttypes.h>
#include <math.h>

#include "sim/cli/common/cli.h"

#define FULL_BAR    "========================"
#define BAR_CELLS   ((int)sizeof FULL_BAR - 1)
#define BAR_EVERY_S 0.1

void cli_progress_clear(struct cli_progress *progress)
{
    if (progress->width > 0) {
        fprintf(stderr, "\r%*s\r", (int)progress->width, "");
        progress->width = 0;
    }
}

void cli_progress_describe_run(double real_s, double virtual_s, struct sim_builder *text)
{
    char times[3][32];
    sim_builder_format(
        text, "%s: %s of virtual time, %s per second", cli_format_seconds(floor(real_s), times[0]),
        cli_format_seconds(virtual_s, times[1]), cli_format_seconds(virtual_s / real_s, times[2]));
}

/* The time left goes by the runs so far, and is no longer than the budget lasts. */
static void describe(const struct cli_progress *progress, const struct sweep_state *state,
                     struct sim_builder *text)
{
    char time[32];
    const bool has_end = state->planned != UINT64_MAX;
    const uint64_t done = state->found + state->ran;
    const double rate = state->elapsed_s > 0 ? (double)state->ran / state->elapsed_s : 0;
    const double runs_s = rate > 0 && has_end ? (double)(state->planned - done) / rate : INFINITY;
    const double left_s = fmin(progress->budget_s - state->elapsed_s, runs_s);
    if (progress->title != NULL) {
        sim_builder_format(text, "%.20s: ", progress->title);
    }
    sim_builder_format(text, has_end ? "%" PRIu64 " of %" PRIu64 " runs" : "%" PRIu64 " runs", done,
                       state->planned);
    if (progress->title == NULL) {
        sim_builder_format(text, ", %" PRIu64 " failed", state->bad);
    }
    if (left_s < INFINITY) {
        sim_builder_format(text, left_s < runs_s ? ", %s of the budget left" : ", about %s left",
                           cli_format_seconds(left_s > 0 ? floor(left_s) + 1 : 0, time));
    }
}

static void show_bar(struct cli_progress *progress, const struct sweep_state *state,
                     const char *text)
{
    double runs = (double)(state->found + state->ran) / (double)state->planned;
    double time = state->elapsed_s / progress->budget_s;
    double share = progress->share > 0 ? progress->share : runs > time ? runs : time;
    /* With no plan or a budget of 0 it is no number. */
    int full = share < 1 ? (int)(share * BAR_CELLS) : BAR_CELLS;
    size_t width = strlen(text) + BAR_CELLS + 3;
    fprintf(stderr, "\r[%-*.*s] %s%s%s%*s", BAR_CELLS, full, FULL_BAR,
            cli_colour(stderr, state->bad > 0 ? CLI_RED : CLI_PLAIN), text,
            cli_colour(stderr, CLI_PLAIN),
            width < progress->width ? (int)(progress->width - width) : 0, "");
    progress->width = width;
}

void cli_progress_show(struct cli_progress *progress, const struct sweep_state *state)
{
    struct sim_builder text = {0};
    const bool has_long_run = state->longest_real_s >= CLI_PROGRESS_FIRST_S;
    const double line_s =
        has_long_run && progress->shown_s == 0 ? CLI_PROGRESS_FIRST_S : CLI_PROGRESS_EVERY_S;
    const double every_s = cli_has_terminal() ? BAR_EVERY_S : line_s;
    if (progress->is_quiet || state->elapsed_s - progress->shown_s < every_s) {
        return;
    }
    progress->shown_s = state->elapsed_s;
    describe(progress, state, &text);
    if (has_long_run && !cli_has_terminal()) {
        sim_builder_text(&text, "; one has been running for ");
        cli_progress_describe_run(state->longest_real_s, state->longest_virtual_s, &text);
    } else if (has_long_run &&
               state->ran == 0) { /* The bar has room until it shows the time left. */
        sim_builder_format(&text, ", at %s",
                           cli_format_seconds(state->longest_virtual_s, (char[32]){0}));
    }
    if (cli_has_terminal()) {
        show_bar(progress, state, text.bytes);
    } else {
        fprintf(stderr, "%s\n", text.bytes);
    }
    sim_builder_clear(&text);
}
