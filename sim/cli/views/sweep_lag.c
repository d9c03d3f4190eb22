#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/cli/common/cli.h"
#include "sim/cli/views/sweep_view.h"

#define ROWS_SHOWN 6

static void format_lag(double seconds, char text_out[32])
{
    if (seconds < INFINITY) {
        cli_format_seconds(seconds, text_out);
    } else {
        (void)snprintf(text_out, 32, "never");
    }
}

/* The later, the sooner; of two alike the first. */
static const struct sweep_lag *next_worst(const struct sweep_lags *lags,
                                          const struct sweep_lag *before)
{
    const struct sweep_lag *worst = NULL;
    for (size_t i = 0; i < lags->count; i++) {
        const struct sweep_lag *lag = &lags->list[i];
        bool is_left = before == NULL || lag->max_s < before->max_s ||
                       (lag->max_s == before->max_s && lag > before);
        if (is_left && (worst == NULL || lag->max_s > worst->max_s)) {
            worst = lag;
        }
    }
    return worst;
}

/* Of the names that are shown, so that figures stand in columns. */
static int longest_name(const struct sweep_lags *lags)
{
    const struct sweep_lag *lag = NULL;
    int longest = 24;
    for (size_t row = 0; row < ROWS_SHOWN && (lag = next_worst(lags, lag)) != NULL; row++) {
        int length = (int)strnlen(lag->scenario, 60);
        longest = length > longest ? length : longest;
    }
    return longest;
}

void cli_sweep_print_lags(const struct sweep_lags *lags, FILE *file)
{
    const struct sweep_lag *lag = NULL;
    int width = longest_name(lags);
    if (lags->count == 0) {
        return;
    }
    (void)fprintf(file, "  lag          of copies in the median run, and the worst copy of all%s\n",
                  lags->count > ROWS_SHOWN ? "; the latest scenarios" : "");
    for (size_t row = 0; row < ROWS_SHOWN && (lag = next_worst(lags, lag)) != NULL; row++) {
        char p50[32], p99[32], max[32];
        format_lag(lag->p50_s, p50);
        format_lag(lag->p99_s, p99);
        format_lag(lag->max_s, max);
        (void)fprintf(file, "    %-*s p50 %s, p99 %s, worst %s (seed %" PRIu64 ")", width,
                      lag->scenario, p50, p99, max, lag->worst_seed);
        if (lag->missing_count > 0) {
            (void)fprintf(file, ", %s%" PRIu64 " missing%s", cli_colour(file, CLI_RED),
                          lag->missing_count, cli_colour(file, CLI_PLAIN));
        }
        (void)fputc('\n', file);
    }
}
