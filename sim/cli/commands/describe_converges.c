#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "protocol/limits.h"
#include "sim/cli/commands/describe.h"
#include "sim/cli/common/cli.h"
#include "sim/cluster/converge.h"
#include "sim/cluster/world.h"
#include "sim/script/script.h"

void cli_describe_bound(void)
{
    printf("  When the last fault has ended, all nodes must have all files within\n"
           "    T_conv = rescan interval (%" PRIu64 " s)\n"
           "           + attempts x peers x fetch timeout\n"
           "           + pauses between the attempts\n"
           "           + files per worker x (connect + answer + size / speed of the slowest link)\n"
           "           + 3 health intervals\n"
           "  and up to %" PRIu64
           " s later when faults lasted long, because rescans then become rare.\n  All workers of "
           "all nodes share the slowest link; disks and hashing count as links.\n  Files without "
           "an intact copy on a running node are ignored: `unrecoverable` in the\n  result lists "
           "them. To compute the time for a scenario:\n    replisim describe converges FILE.lua "
           "[--set KEY=VALUE]...\n",
           RP_RESCAN_FIRST_NS / RP_NS_PER_S, (RP_RESCAN_MAX_NS - RP_RESCAN_FIRST_NS) / RP_NS_PER_S);
}

static double seconds(rp_time_ns time_ns)
{
    return (double)time_ns / 1e9;
}

static void print_terms(const struct sim_converge *bound)
{
    printf("    rescan interval                          %12.3f s\n", seconds(bound->rescan_ns));
    printf("    %" PRIu64 " attempts x %" PRIu64 " peers x %g s fetch timeout\n"
           "                                             %12.3f s\n",
           bound->attempts, bound->candidates, seconds(bound->fetch_timeout_ns),
           seconds(bound->fetches_ns));
    printf("    pauses between the attempts              %12.3f s\n", seconds(bound->backoffs_ns));
    printf("    transfers by %-4" PRIu64 " workers                %12.3f s\n", bound->workers,
           seconds(bound->transfers_ns));
    printf("    3 health intervals                       %12.3f s\n", seconds(bound->health_ns));
    printf("    T_conv                                   %12.3f s\n", seconds(bound->total_ns));
}

/* The files that a story will make are not known before it runs. */
static void print_figures(const struct sim_world_spec *spec)
{
    static const struct {
        uint64_t entries, size_bytes;
        const char *text;
    } loads[] = {{0, 0, "no files yet"}, {1000, 1 << 20, "1000 files of 1 MiB"}};
    const struct sim_cluster_spec *cluster = &spec->cluster;
    uint64_t node_count = sim_cluster_node_count(cluster);
    for (size_t i = 0; i < sizeof loads / sizeof loads[0]; i++) {
        struct sim_converge bound;
        sim_converge_begin(&bound, spec);
        sim_converge_finish(&bound, node_count, loads[i].entries, loads[i].size_bytes);
        printf("  %" PRIu64 " nodes, %s:\n", node_count, loads[i].text);
        print_terms(&bound);
    }
    printf("  The result of a run has the time for its own files: `t_conv_s`.\n");
}

int cli_describe_converges(const char *path, const struct cli_sets *sets)
{
    char error[SCRIPT_TEXT_MAX];
    struct sim_world_spec spec;
    const struct script_options script = cli_script_options(sets, path, 1);
    if (path == NULL) {
        return cli_error("replisim describe converges: --set and --config need a scenario file");
    }
    if (script_read_spec(&script, &spec, error) != 0) {
        return cli_error("%s", error);
    }
    cli_describe_heading("converges", path);
    print_figures(&spec);
    sim_world_spec_clear(&spec);
    return CLI_EXIT_PASS;
}
