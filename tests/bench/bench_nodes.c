/* Measures the CPU time and memory of large clusters, whose work grows with the number of node
 * pairs.
 *
 * usage: bench_nodes [NODES]
 *
 * The larger cluster has NODES nodes, by default 1,000, and ten times as many files. Its cost grows
 * with the square of NODES, and its metrics are scaled to 1,000 nodes accordingly. */
#include <inttypes.h>

#include "tests/bench/apart.h"

#define FULL_NODE_COUNT 1000

static void measure(const char *name, const char *scenario, const char *const *sets,
                    size_t set_count, double scale)
{
    const struct bench_cost cost = bench_run_in_subprocess(scenario, sets, set_count);
    const double memory_mib = (double)cost.memory_bytes / (1 << 20);
    printf("%s with %s: %.1f s, %" PRIu64 " events, %.0f MiB\n", scenario, sets[0], cost.seconds,
           cost.events, memory_mib);
    printf("metric %s_cpu %g s\n", name, cost.seconds * scale);
    printf("metric %s_memory %g\n", name, memory_mib * scale);
}

int main(int argument_count, char **arguments)
{
    const unsigned node_count =
        BENCH_IS_OPTIMISED ? bench_size(argument_count, arguments, FULL_NODE_COUNT) : 3;
    const double scale = (double)FULL_NODE_COUNT / node_count;
    const char *readers = BENCH_IS_OPTIMISED ? "readers=200" : "readers=5";
    char nodes[32], files[32];
    const char *sets[] = {nodes, files};
    (void)snprintf(nodes, sizeof nodes, "nodes=%u", node_count);
    (void)snprintf(files, sizeof files, "files=%u", 10 * node_count);
    measure("readers", "readers.lua", &readers, 1, 1);
    measure("thousand", "thousand.lua", sets, 2, scale * scale);
    return 0;
}
