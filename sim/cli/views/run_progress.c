/* This feature macro exposes fopencookie. */
#define _GNU_SOURCE
#include "sim/cli/views/run_progress.h"

#include <inttypes.h>

#include "sim/cli/common/cli.h"
#include "sim/run/run.h"

#define DELAY_S    2.0
#define INTERVAL_S 0.2

void cli_run_progress_hide(struct cli_run_progress *progress)
{
    if (progress->is_line_open) {
        (void)fputs("\r\x1b[K", stderr);
        progress->is_line_open = false;
    }
}

/* Output of the scenario replaces the progress line, which the next update prints below it. */
static ssize_t write_log(void *context, const char *bytes, size_t length)
{
    cli_run_progress_hide(context);
    return (ssize_t)fwrite(bytes, 1, length, stderr);
}

void cli_run_progress_begin(struct cli_run_progress *progress, bool is_quiet)
{
    static const cookie_io_functions_t functions = {.write = write_log};
    *progress = (struct cli_run_progress){.began_s = cli_watch_now()};
    if (!is_quiet && cli_has_terminal()) {
        progress->log = fopencookie(progress, "w", functions);
        progress->is_shown = progress->log != NULL;
    }
    if (progress->is_shown) {
        (void)setvbuf(progress->log, NULL, _IOLBF, 0);
    }
}

static void print_progress(void *context, const struct sim_world *world)
{
    struct cli_run_progress *progress = context;
    double now_s = cli_watch_now();
    if (now_s < progress->began_s + DELAY_S || now_s < progress->printed_s + INTERVAL_S) {
        return;
    }
    char real_time[32], virtual_time[32];
    progress->printed_s = now_s;
    cli_run_progress_hide(progress);
    cli_format_seconds((double)(uint64_t)(now_s - progress->began_s), real_time);
    cli_format_seconds((double)sim_world_now(world) / 1e9, virtual_time);
    (void)fprintf(stderr, "running for %s: %s of virtual time, %" PRIu64 " events", real_time,
                  virtual_time, sim_world_progress(world));
    progress->is_line_open = true;
}

void cli_run_progress_watch(struct cli_run_progress *progress, struct sim_world *world)
{
    const struct sim_run_watch watch = {.context = progress, .lives = print_progress};
    if (progress->is_shown) {
        sim_world_watch_run(world, &watch);
    }
}

void cli_run_progress_end(struct cli_run_progress *progress)
{
    cli_run_progress_hide(progress);
    if (progress->log != NULL) {
        (void)fclose(progress->log);
    }
    *progress = (struct cli_run_progress){.is_shown = false};
}
