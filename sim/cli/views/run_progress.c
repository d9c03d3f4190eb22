/* This feature macro exposes fopencookie. */
#define _GNU_SOURCE
#include <inttypes.h>

#include "sim/base/memory.h"
#include "sim/cli/common/cli.h"
#include "sim/cli/views/summary.h"
#include "sim/run/run.h"

#define DELAY_S    2.0
#define INTERVAL_S 0.2

static bool is_line_open;
static double began_s, printed_s;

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
    char real_time[32], virtual_time[32];
    const double now_s = cli_watch_now();
    (void)context;
    if (now_s < began_s + DELAY_S || now_s < printed_s + INTERVAL_S) {
        return;
    }
    printed_s = now_s;
    cli_run_progress_hide();
    (void)fprintf(stderr, "running for %s: %s of virtual time, %" PRIu64 " events",
                  cli_format_seconds((double)(uint64_t)(now_s - began_s), real_time),
                  cli_format_seconds((double)sim_world_now(world) / 1e9, virtual_time),
                  sim_world_progress(world));
    is_line_open = true;
}

void cli_run_progress_watch(struct sim_world *world)
{
    began_s = cli_watch_now();
    if (cli_has_terminal()) {
        sim_world_watch_run(world, &(struct sim_run_watch){.lives = print_progress});
    }
}
