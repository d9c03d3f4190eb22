#include "sim/base/walk_cost.h"

#include "protocol/base/panic.h"
#include "protocol/limits.h"

#define PAGE_COUNT    1000
#define COMPARISON_NS 37   /* This gives 0.74 s for a million paths. */
#define STAT_NS       2000 /* for each file, with several workers and cached inodes */

static rp_time_ns sort_time_ns(uint64_t count)
{
    uint64_t depth = 0;
    while (count >> depth > 0) {
        depth += 1;
    }
    return COMPARISON_NS * count * depth;
}

struct rp_walk_cost sim_walk_cost(enum rp_walk_sorts sorts, struct sim_assumed_files assumed,
                                  uint64_t simulated_count, uint64_t high_water)
{
    RP_ASSERT(assumed.count <= SIM_WALK_FILE_COUNT_MAX && high_water > 0);
    if (assumed.interval_ns == 0) {
        return (struct rp_walk_cost){0};
    }
    const uint64_t count = assumed.count + simulated_count;
    const rp_time_ns sort_ns = sort_time_ns(count);
    const rp_time_ns paced_ns = RP_WALK_PAUSE_NS / high_water;
    const rp_time_ns file_ns = paced_ns > STAT_NS ? paced_ns : STAT_NS;
    uint64_t sort_count =
        sorts == RP_WALK_SORTS_EACH_PAGE ? count / PAGE_COUNT + 1 : sorts == RP_WALK_SORTS_ONCE;
    /* Each registration during the walk causes at most one sort, which prolongs the walk in turn. */
    if (assumed.interval_ns > sort_ns) {
        const uint64_t caused_count = 1 + count * file_ns / (assumed.interval_ns - sort_ns);
        sort_count = caused_count < sort_count ? caused_count : sort_count;
    }
    /* A registration that meets a sort waits for half of it. */
    const rp_time_ns sorting_ns = sort_count * sort_ns;
    const uint64_t sorting_percent = 100 * sorting_ns / (sorting_ns + count * file_ns + 1);
    return (struct rp_walk_cost){
        .duration_ns = sorting_ns + assumed.count * file_ns,
        .wait_ns = sorts == RP_WALK_SORTS_EACH_PAGE ? sort_ns * sorting_percent / 200 : 0,
    };
}
