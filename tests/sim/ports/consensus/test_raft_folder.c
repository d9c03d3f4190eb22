/* sim/ports/consensus/raft_folder.c: the simulated Raft log on a volume. */
#include "sim/ports/consensus/consensus_raft_internal.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

static struct test_alloc memory;

static void set_up(void)
{
    test_alloc_init(&memory);
}

static void tear_down(void)
{
    ck_assert_uint_eq(memory.live_count, 0);
}

/* The log of a forced cluster may be shorter than the one that its snapshot replaces. */
TEST(snapshot_at_a_lower_index_lowers_the_synced_index)
{
    struct sim_raft_folder *folder = sim_raft_folder_new(&memory.alloc, 1);
    struct raft_stored_snapshot longer = {.index = 100, .term = 1};
    struct raft_stored_snapshot shorter = {.index = 10, .term = 2};
    ck_assert(raft_folder_install(folder, &longer, 0));
    ck_assert_uint_eq(sim_raft_folder_synced_index(folder), 100);
    ck_assert(raft_folder_install(folder, &shorter, 0));
    ck_assert_uint_eq(sim_raft_folder_synced_index(folder), 10);
    sim_raft_folder_free(folder);
}

TEST_DEFAULTS(.setup = set_up, .teardown = tear_down)
