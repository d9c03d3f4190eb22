/* Tests the containers that observers of a run use, each against a naive implementation:
 * sim/engine/paths.c, dense.c, sim/checkers/common/numbered.c, sim/base/hash_set.c, and the sorted
 * files of sim/truth/truth.c. */
#include <stdio.h>
#include <stdlib.h>

#include "sim/base/hash_set.h"
#include "sim/checkers/common/numbered.h"
#include "sim/base/alloc.h"
#include "sim/base/dense.h"
#include "sim/engine/paths.h"
#include "sim/engine/rng.h"
#include "sim/script/script.h"
#include "tests/lib/test.h"

#define KEY_COUNT  300u
#define STEP_COUNT 5000u

static struct sim_alloc_scope memory;
static struct sim_rng rng;

static void set_up(void)
{
    sim_alloc_scope_init(&memory, sim_libc_alloc());
    sim_rng_init(&rng, 1, "test", rp_view_text(""), 0);
}

static void tear_down(void)
{
    sim_alloc_scope_clear(&memory);
}

static uint32_t draw_key(void)
{
    return (uint32_t)sim_rng_below(&rng, KEY_COUNT);
}

/* All paths are passed in one reused buffer, as a node may do. */
TEST(a_path_keeps_the_number_that_it_got_first)
{
    const struct sim_path *known[KEY_COUNT] = {0};
    struct sim_paths paths;
    uint32_t count = 0;
    char text[16];
    sim_paths_init(&paths, &memory.alloc);
    for (uint32_t step = 0; step < STEP_COUNT; step += 1) {
        uint32_t key = draw_key();
        (void)snprintf(text, sizeof text, "db/%u", key);
        const struct sim_path *path = sim_paths_get(&paths, rp_view_text(text));
        if (known[key] == NULL) {
            ck_assert_uint_eq(path->number, count++);
            known[key] = path;
        }
        ck_assert(path == known[key] && rp_view_equal(path->text, rp_view_text(text)) &&
                  sim_paths_get(&paths, path->text) == path &&
                  sim_paths_at(&paths, path->number) == path);
    }
    sim_paths_clear(&paths);
    ck_assert_ptr_null(memory.blocks);
}

TEST(the_beginning_of_a_path_is_another_path)
{
    struct sim_paths paths;
    sim_paths_init(&paths, &memory.alloc);
    const struct sim_path *part = sim_paths_get(&paths, rp_view_text("a.part"));
    ck_assert_uint_eq(sim_paths_get(&paths, rp_view_make(part->text.bytes, 1))->number, 1);
    ck_assert_uint_eq(sim_paths_get(&paths, rp_view_make(NULL, 0))->number, 2);
    ck_assert_uint_eq(sim_paths_get(&paths, rp_view_text(""))->number, 2);
    ck_assert_uint_eq(sim_paths_get(&paths, rp_view_text("a"))->number, 1);
}

TEST(a_dense_array_has_what_was_put_and_not_taken)
{
    void *plain[KEY_COUNT] = {0};
    struct sim_dense dense = {0};
    for (uint32_t step = 0; step < STEP_COUNT; step += 1) {
        uint32_t key = draw_key() % (step + 1);
        ck_assert(sim_dense_take(&dense, key) == plain[key]);
        rp_release(&memory.alloc, plain[key]);
        plain[key] = plain[key] == NULL ? rp_allocate(&memory.alloc, 1) : NULL;
        if (plain[key] != NULL) {
            sim_dense_put(&memory.alloc, &dense, key, plain[key]);
        }
    }
    size_t cursor = 0;
    for (uint32_t key = 0; key < KEY_COUNT; key += 1) {
        ck_assert_ptr_eq(sim_dense_get(&dense, key), plain[key]);
        ck_assert(plain[key] == NULL || sim_dense_next(&dense, &cursor) == plain[key]);
    }
    ck_assert_ptr_null(sim_dense_next(&dense, &cursor));
    sim_dense_release_all(&memory.alloc, &dense);
    ck_assert_ptr_null(memory.blocks);
}

struct numbered_record {
    struct check_link link;
    uint32_t step; /* the test step that added this record */
};

TEST(numbered_records_are_found_and_keep_their_order)
{
    struct numbered_record *plain[KEY_COUNT] = {0};
    struct check_numbered table = {0};
    size_t count = 0;
    for (uint32_t step = 1; step <= STEP_COUNT; step += 1) {
        uint32_t key = draw_key();
        uint64_t number = (uint64_t)(key / 20) << 32 | key % 20;
        ck_assert(check_numbered_find(&table, number) == plain[key]);
        if (plain[key] == NULL) {
            plain[key] = check_numbered_add(&table, &memory.alloc, number, sizeof *plain[key]);
            plain[key]->step = step;
            count += 1;
        } else {
            check_numbered_remove(&table, &plain[key]->link);
            plain[key] = NULL;
            count -= 1;
        }
    }
    ck_assert_uint_eq(table.handles.count, count);
    uint32_t step = 0;
    for (const struct check_link *link = table.first; link != NULL; link = link->next) {
        ck_assert_uint_gt(((const struct numbered_record *)link)->step, step);
        step = ((const struct numbered_record *)link)->step;
        count -= 1;
    }
    ck_assert_uint_eq(count, 0);
}

/* Many hashes collide in one slot, and one hash is 0. */
TEST(a_set_has_the_hashes_that_were_added)
{
    bool plain[KEY_COUNT] = {0};
    struct sim_hash_set hashes = {0};
    for (uint32_t step = 0; step < STEP_COUNT; step += 1) {
        uint32_t key = step == 0 ? 0 : draw_key();
        uint64_t hash = (uint64_t)key * 48;
        ck_assert(sim_hash_set_contains(&hashes, hash) == plain[key] &&
                  sim_hash_set_add(&hashes, &memory.alloc, hash) == !plain[key]);
        plain[key] = true;
    }
    sim_hash_set_clear(&hashes, &memory.alloc);
    ck_assert(!sim_hash_set_contains(&hashes, 0));
}

TEST(committed_files_are_listed_in_order_after_each_change)
{
    const struct script_options options = {
        .path = REPLISIM_SOURCE_DIR "/tests/sim/stories/pages.lua", .seed = 1};
    struct script_outcome outcome;
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    ck_assert_msg(outcome.end == SCRIPT_END_PASS, "%s", outcome.error);
    script_outcome_clear(&outcome);
}

TEST_DEFAULTS(.setup = set_up, .teardown = tear_down)
