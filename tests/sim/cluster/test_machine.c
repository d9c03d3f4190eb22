/* Tests the simulated costs of a node's host: `hash` and `sync` in a scenario's `storage`. */
#include <stdio.h>
#include <string.h>

#include "sim/cluster/world_state.h"
#include "sim/script/script.h"
#include "sim/ports/store/hasher.h"
#include "tests/lib/hash_contract.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

/* ---- The port ----------------------------------------------------------------------------------- */

static void count_hashed_bytes(void *context, size_t length_bytes)
{
    *(size_t *)context += length_bytes;
}

TEST(port_keeps_its_contract_and_tells_each_byte)
{
    struct test_alloc memory;
    struct sim_bodies *bodies;
    size_t hashed_bytes = 0;
    uint8_t bytes[200] = "any";
    struct rp_block block = {.reference_count = 1, .bytes = bytes, .length_bytes = sizeof bytes};
    test_alloc_init(&memory);
    bodies = sim_bodies_new(&memory.alloc);
    struct sim_hasher hasher = {
        .bodies = bodies, .context = &hashed_bytes, .hashed = count_hashed_bytes};
    const struct rp_hash_port port = sim_hasher_port(&hasher);
    check_begin_resets_hash(&port);
    check_hashes_are_independent(&port);
    hashed_bytes = 0;
    check_split_gives_same_hash(&port, rp_chunk_of(&block));
    ck_assert_uint_eq(hashed_bytes, (1 + 130 + 201) * sizeof bytes);
    sim_bodies_free(bodies);
    ck_assert_uint_eq(memory.live_count, 0);
}

/* ---- Runs --------------------------------------------------------------------------------------- */

static void run_storage_scenario(const char *storage, const char *story,
                                 struct script_outcome *outcome)
{
    char text[2048];
    (void)snprintf(text, sizeof text,
                   "return { name = 'x', about = 'x', closing = 'short', storage = %s,\n"
                   "cluster = { readers = 1 }, run = function(c)\n"
                   "local w, n = c:node('writer-1'), c:node('reader-1')\n"
                   "local function takes(low, high, fn)\n"
                   "  local began = c:now()\n"
                   "  fn()\n"
                   "  local took = c:now() - began\n"
                   "  c:check(took >= low and took < high, 'it took ' .. took)\n"
                   "end\n"
                   "%s end }",
                   storage, story);
    const struct script_options options = {.path = "x.lua", .text = text, .seed = 1};
    ck_assert_int_eq(script_run_file(&options, outcome), 0);
    ck_assert_msg(outcome->end == SCRIPT_END_PASS, "%s%s", outcome->error,
                  outcome->result != NULL && outcome->result->violation_count > 0
                      ? outcome->result->violations[0].detail
                      : "");
}

/* Runs four concurrent flushes of 100 kB each. */
#define FOUR_AT_A_TIME                                                                             \
    "local count = 0\n"                                                                            \
    "for row = 1, 4 do c:go(function()\n"                                                          \
    "  c:flush{ bytes = 100000 } count = count + 1 end) end\n"                                     \
    "c:wait(function() return count == 4 end, '1m', 'they end')"

static const struct {
    const char *storage, *story;
} costs[] = {
    {"{}", "takes(0, 0.005, function() c:flush{ bytes = 100000 } end)"},
    {"{ hash = '1MB/s' }", "takes(0.1, 0.105, function() c:flush{ bytes = 100000 } end)"},
    /* One thread hashes the four files one after another. */
    {"{ hash = '1MB/s' }", "takes(0.4, 0.41, function() " FOUR_AT_A_TIME " end)"},
    /* The writer hashes the file, and then the reader hashes its copy. */
    {"{ hash = '1MB/s' }", "takes(0.2, 0.3, function()\n"
                           "  local path = c:flush{ bytes = 100000 }[1]\n"
                           "  c:wait(function() return n:has(path) end, '1m', 'it is there') end)"},
    /* A flush syncs its note, and then its file. */
    {"{ sync = '100ms' }", "takes(0.2, 0.205, function() c:flush{ bytes = 100000 } end)"},
    /* The cluster gets enough time to start despite slow syncs. */
    {"{ sync = '2s' }", "takes(4, 4.1, function() c:flush{ bytes = 100 } end)"},
    /* The syncs of four concurrent flushes overlap. */
    {"{ sync = '100ms' }", "takes(0.2, 0.22, function() " FOUR_AT_A_TIME " end)"},
};

TEST(takes_the_time_that_the_figures_demand, .end = ROWS(costs))
{
    struct script_outcome outcome;
    run_storage_scenario(costs[_i].storage, costs[_i].story, &outcome);
    script_outcome_clear(&outcome);
}

TEST(two_runs_are_alike)
{
    static const char story[] = "c:flush{ files = 20, bytes = '1KiB..300KiB' }"
                                " n:kill() n:start() c:settle()";
    struct script_outcome outcomes[3];
    run_storage_scenario("{ hash = '20MB/s', sync = '1ms..9ms' }", story, &outcomes[0]);
    run_storage_scenario("{ hash = '20MB/s', sync = '1ms..9ms' }", story, &outcomes[1]);
    run_storage_scenario("{}", story, &outcomes[2]);
    const struct sim_fingerprint *first = &outcomes[0].result->fingerprint;
    ck_assert_mem_eq(first, &outcomes[1].result->fingerprint, sizeof *first);
    ck_assert_mem_ne(first, &outcomes[2].result->fingerprint, sizeof *first);
    for (size_t row = 0; row < 3; row += 1) {
        script_outcome_clear(&outcomes[row]);
    }
}

/* Covers flush, fetch, the check after a kill, and the scrub, with all checkers enabled. */
TEST(an_ordinary_run_makes_no_bytes_and_hashes_each_file_once)
{
    struct script_outcome outcome;
    run_storage_scenario("{}",
                         "c:flush{ files = 5, bytes = 300000 } c:settle()"
                         " n:kill() n:start() c:settle() n:scrub() c:sleep('30s')",
                         &outcome);
    ck_assert_uint_ge(outcome.result->bytes_hashed, UINT64_C(4) * 5 * 300000);
    ck_assert_uint_eq(sim_bodies_made_bytes(outcome.world->bodies), 0);
    /* The files share ten steps of their prefix after a built-in state, and each has 992 more bytes. */
    ck_assert_uint_eq(sim_bodies_hashed_bytes(outcome.world->bodies),
                      UINT64_C(10) * 4096 + UINT64_C(5) * 992);
    script_outcome_clear(&outcome);
}
