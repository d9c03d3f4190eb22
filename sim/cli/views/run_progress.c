/* This feature macro exposes fopencookie. */
#define _GNU_SOURCE
#include "sim/base/memory.h"
#include "sim/cli/common/cli.h"
#include "sim/cli/views/summary.h"
#include "sim/cli/views/sweep_view.h"
#include "sim/run/run.h"

#define DELAY_S    2.0
#define INTERVAL_S 0.2

static bool is_line_open;
static double began_s, due_s;

void cli_run_progress_hide(void)
{
    if (is_line_open) {
        (void)fputs("\r\x1b[K", stderr);
        is_line_open = false;
    }
}

/* Output of the scenario replaces the progress line, which the next update prints below it. */
static ssize_t write_log(void *context, const char *bytes, size_t length)
{
    (void)context;
    cli_run_progress_hide();
    return (ssize_t)fwrite(bytes, 1, length, stderr);
}

FILE *cli_run_progress_log(void)
{
    if (!cli_has_terminal()) {
        return stderr;
    }
    FILE *log = sim_must(fopencookie(NULL, "w", (cookie_io_functions_t){.write = write_log}));
    (void)setvbuf(log, NULL, _IOLBF, 0);
    return log;
}

static void print_progress(void *context, const struct sim_world *world)
{
    const double real_s = cli_watch_now() - began_s;
    (void)context;
    if (real_s < due_s) {
        return;
    }
    struct sim_builder text = {0};
    cli_progress_describe_run(real_s, (double)sim_world_now(world) / 1e9, &text);
    cli_run_progress_hide();
    is_line_open = cli_has_terminal();
    due_s = real_s + (is_line_open ? INTERVAL_S : CLI_PROGRESS_EVERY_S);
    (void)fprintf(stderr, "running for %s%s", text.bytes, is_line_open ? "" : "\n");
    sim_builder_clear(&text);
}

void cli_run_progress_watch(struct sim_world *world)
{
    began_s = cli_watch_now();
    due_s = cli_has_terminal() ? DELAY_S : CLI_PROGRESS_FIRST_S;
    sim_world_watch_run(world, &(struct sim_run_watch){.lives = print_progress});
}
