#include "sim/cli/common/cli.h"

#include <inttypes.h>
#include <math.h>

#include "sim/lag/lag.h"

/* Replication lag in the summary of a run. */

static void print_quantile(const char *name, double lag_s, FILE *file)
{
    char text[32];
    if (isfinite(lag_s)) {
        cli_format_seconds(lag_s, text);
        fprintf(file, "%s %s", name, text);
    } else {
        fprintf(file, "%s %snever%s", name, cli_colour(file, CLI_RED), cli_colour(file, CLI_PLAIN));
    }
}

static void print_end(const struct sim_lag_sums *all, enum sim_lag_end end, enum cli_colour colour,
                      const char *words, FILE *file)
{
    if (all->ends[end] > 0) {
        fprintf(file, ", %s%" PRIu64 " %s%s", cli_colour(file, colour), all->ends[end], words,
                cli_colour(file, CLI_PLAIN));
    }
}

/* What took at least a hundredth of all the time. */
static void print_stages(const struct sim_lag_report *lag, FILE *file)
{
    static const char *const words[SIM_LAG_STAGE_COUNT] = {
        [SIM_LAG_DOWN] = "node down",    [SIM_LAG_UNHEARD] = "not heard of yet",
        [SIM_LAG_QUEUED] = "in a queue", [SIM_LAG_FAILED] = "retrying",
        [SIM_LAG_TRANSFER] = "transfer", [SIM_LAG_VERIFY] = "verifying and storing",
    };
    double seconds[SIM_LAG_STAGE_COUNT] = {0}, total_s = 0;
    const char *before = "  time went to ";
    for (size_t row = 0; row < lag->stage_count; row += 1) {
        if (lag->stages[row].window == 0) {
            seconds[lag->stages[row].stage] += lag->stages[row].seconds;
            total_s += lag->stages[row].seconds;
        }
    }
    for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT && total_s > 0; stage += 1) {
        double share = 100 * seconds[stage] / total_s;
        if (share >= 1) {
            fprintf(file, "%s%s %.0f %%", before, words[stage], share);
            before = ", ";
        }
    }
    fputs(total_s > 0 ? "\n" : "", file);
}

/* What users of a node notice: it answered, and what it knew was old. */
static void print_behind(const struct sim_lag_report *lag, FILE *file)
{
    const struct sim_lag_staleness *worst = NULL;
    size_t count = 0;
    char text[32];
    for (size_t row = 0; row < lag->staleness_count; row += 1) {
        const struct sim_lag_staleness *node = &lag->staleness[row];
        if (node->behind_s > 0) {
            count += 1;
            worst = worst == NULL || node->ready_max_s > worst->ready_max_s ? node : worst;
        }
    }
    if (worst != NULL) {
        cli_format_seconds(worst->ready_max_s, text);
        fprintf(file, "  behind       %zu of %zu nodes for over 1 s while ready, %s for up to %s\n",
                count, lag->staleness_count, worst->node, text);
    }
}

void cli_lag_print(const struct sim_lag_report *lag, bool has_lost_files, FILE *file)
{
    const struct sim_lag_sums *all = &lag->all;
    uint64_t count = sim_lag_count(all);
    if (count == 0) {
        fprintf(file, "  lag          %s\n",
                has_lost_files ? "no file was copied to another node"
                               : "no file had to be copied to another node");
        return;
    }
    fputs("  lag          ", file);
    if (all->ends[SIM_LAG_ARRIVED] + all->ends[SIM_LAG_AFTER_STORY] == 0) {
        fprintf(file, "%snone%s of ", cli_colour(file, CLI_RED), cli_colour(file, CLI_PLAIN));
        fprintf(file, "%" PRIu64 " copies arrived", count);
    } else {
        print_quantile("p50", all->p50_s, file);
        print_quantile(", p90", all->p90_s, file);
        print_quantile(", p99", all->p99_s, file);
        print_quantile(", max", all->max_s, file);
        fprintf(file, "; %" PRIu64 " cop%s", count, count == 1 ? "y" : "ies");
    }
    print_end(all, SIM_LAG_MISSING, CLI_RED, "never arrived", file);
    print_end(all, SIM_LAG_AFTER_STORY, CLI_RED, "only after the story", file);
    print_end(all, SIM_LAG_SUPERSEDED, CLI_PLAIN, "replaced before they arrived", file);
    print_end(all, SIM_LAG_DELETED, CLI_PLAIN, "deleted before they arrived", file);
    print_end(all, SIM_LAG_RETIRED, CLI_PLAIN, "of nodes that were stopped for good", file);
    fputc('\n', file);
    print_stages(lag, file);
    print_behind(lag, file);
}
