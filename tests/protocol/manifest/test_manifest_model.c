/* protocol/manifest*.c: the manifest against a plain array, and its trees against their own rules. */
#include <stdio.h>
#include <stdlib.h>

#include "protocol/manifest/manifest.h"
#include "protocol/manifest/manifest_state.h"
#include "tests/lib/manifest_bench.h"
#include "tests/lib/test.h"

#define MODEL_PATHS 600

struct model {
    bool is_present[MODEL_PATHS];
    char database[MODEL_PATHS];
    uint64_t lsn[MODEL_PATHS];
};

static void model_path(int i, char path[16])
{
    snprintf(path, 16, "d/%04d", i);
}

static size_t model_count(const struct model *model)
{
    size_t count = 0;
    for (int i = 0; i < MODEL_PATHS; i++) {
        count += model->is_present[i] ? 1 : 0;
    }
    return count;
}

static void check_trees(const struct manifest_member *member)
{
    /* Reads the trees through a snapshot's state: sound, and equal to the same files put in order. */
    struct rp_block *block = manifest_snapshot_of(member);
    struct rp_state *state;
    uint64_t index;
    uint64_t refused;
    ck_assert_int_eq(rp_snapshot_read(&manifest_bench.memory.alloc,
                                      rp_release_traits(RP_RELEASE_CURRENT), NULL,
                                      rp_view_make(block->bytes, block->length_bytes), 0, &state,
                                      &index, &refused),
                     0);
    struct rp_digest digest = rp_manifest_digest(member->manifest);
    struct rp_digest again = rp_state_digest(state);
    ck_assert_uint_eq(digest.low, again.low);
    ck_assert_uint_eq(digest.high, again.high);
    ck_assert(rp_tree_is_sound(RP_TREE_BY_PATH, state->files));
    ck_assert(rp_tree_is_sound(RP_TREE_BY_DATABASE, state->by_database));
    rp_state_release(state);
    rp_block_release(block);
}

/* Pages of odd sizes give every present entry once, in order, by path and by database. */
static void check_pages(const struct manifest_member *member, const struct model *model,
                        size_t page_max)
{
    const struct rp_file_entry *page[64];
    char cursor[16] = "";
    int at = 0;
    size_t seen = 0;
    for (;;) {
        size_t count = rp_manifest_page(member->manifest, rp_view_text(cursor), page, page_max);
        for (size_t i = 0; i < count; i++, at++, seen++) {
            while (at < MODEL_PATHS && !model->is_present[at]) {
                at += 1;
            }
            model_path(at, cursor);
            ck_assert(rp_view_equal(page[i]->path, rp_view_text(cursor)));
            ck_assert_uint_eq(page[i]->lsn, model->lsn[at]);
            ck_assert_int_eq(page[i]->database.bytes[0], model->database[at]);
            rp_file_entry_release(page[i]);
        }
        if (count < page_max) {
            break;
        }
    }
    ck_assert_uint_eq(seen, model_count(model));
    ck_assert_uint_eq(rp_manifest_file_count(member->manifest), seen);
}

static void check_databases(const struct manifest_member *member, const struct model *model)
{
    static const struct rp_file_entry *page[MODEL_PATHS];
    size_t total = 0;
    for (char database = 'a'; database <= 'd'; database++) {
        struct rp_view name = rp_view_make(&database, 1);
        size_t count =
            rp_manifest_database_page(member->manifest, name, rp_view_text(""), page, MODEL_PATHS);
        for (size_t i = 0; i < count; i++) {
            char digits[5] = "";
            memcpy(digits, page[i]->path.bytes + 2, 4);
            int number = atoi(digits);
            ck_assert(model->is_present[number] && model->database[number] == database);
            rp_file_entry_release(page[i]);
        }
        total += count;
    }
    ck_assert_uint_eq(total, model_count(model));
}

static void check_files(const struct manifest_member *member, const struct model *model)
{
    for (int i = 0; i < MODEL_PATHS; i++) {
        char path[16];
        model_path(i, path);
        const struct rp_file_entry *entry = rp_manifest_file(member->manifest, rp_view_text(path));
        ck_assert_uint_eq(entry == NULL ? 0 : entry->lsn, model->is_present[i] ? model->lsn[i] : 0);
    }
}

/* Up to this index the database grows with the path, so that both orders are one. */
static const uint64_t ONE_ORDER_UNTIL[] = {0, 0, 1200, 3000};

/* index-consistent: random registers, moves and deletes, growing and then shrinking to nothing. */
TEST(random_operations_agree_with_model, .end = 4)
{
    struct manifest_member *member = manifest_member_new(RP_RELEASE_CURRENT);
    struct model *model = calloc(1, sizeof *model);
    uint64_t random = (uint64_t)_i * 977 + 1;
    for (uint64_t index = 1; index <= 3000; index++) {
        char path[16];
        random = random * UINT64_C(6364136223846793005) + 1442695040888963407u;
        int i = (int)((random >> 33) % MODEL_PATHS);
        bool is_drop = (random >> 20) % 10 < (index < 1500 ? 2u : 8u);
        int letter = index <= ONE_ORDER_UNTIL[_i] ? i * 4 / MODEL_PATHS : (int)((random >> 50) % 4);
        char database[2] = {(char)('a' + letter), '\0'};
        model_path(i, path);
        if (is_drop) {
            ck_assert_int_eq(manifest_drop(member, index, path), 0);
        } else {
            ck_assert_int_eq(manifest_put(member, index, path, database), 0);
            model->database[i] = database[0];
            model->lsn[i] = index;
        }
        model->is_present[i] = !is_drop;
        member->told[0] = '\0';
        if (index % 500 == 0) {
            check_pages(member, model, 1 + index % 63);
            check_files(member, model);
            check_databases(member, model);
            check_trees(member);
        }
    }
    free(model);
    manifest_member_free(member);
}

static const struct rp_file_entry *entry_of(int number)
{
    char path[16];
    const struct rp_file_entry *entry;
    model_path(number, path);
    struct rp_file_record file = manifest_record_of(path, number % 3 == 0 ? "one" : "two");
    ck_assert_int_eq(
        rp_file_entry_new(&manifest_bench.memory.alloc, &file, (uint64_t)number, &entry), 0);
    return entry;
}

/* Searches a tree of any order. */
static bool has_path(const struct rp_tree_node *root, struct rp_view path)
{
    struct rp_tree_walk walk;
    rp_tree_walk_first(&walk, root);
    const struct rp_file_entry *entry = rp_tree_walk_next(&walk);
    while (entry != NULL && !rp_view_equal(entry->path, path)) {
        entry = rp_tree_walk_next(&walk);
    }
    return entry != NULL;
}

/* The tree itself, changed for real and in every order: sound after every step, and old roots stay
 * what they were. */
TEST(tree_stays_sound_and_old_roots_stay, .end = 3)
{
    struct rp_tree tree = {&manifest_bench.memory.alloc, (enum rp_tree_order)_i};
    const struct rp_tree_node *root = NULL;
    for (int step = 0; step < MODEL_PATHS; step++) {
        const struct rp_file_entry *entry = entry_of(step * 7 % MODEL_PATHS);
        const struct rp_tree_node *old = rp_tree_retain(root);
        ck_assert_int_eq(rp_tree_put(&tree, &root, entry), 0);
        ck_assert_uint_eq(rp_tree_count(old), (size_t)step);
        rp_tree_release(tree.alloc, old);
        rp_file_entry_release(entry);
        ck_assert(rp_tree_is_sound(tree.order, root));
    }
    const struct rp_tree_node *full = rp_tree_retain(root);
    for (int step = 0; step < MODEL_PATHS; step++) {
        const struct rp_file_entry *entry = entry_of(step * 11 % MODEL_PATHS);
        ck_assert(has_path(root, entry->path));
        ck_assert_int_eq(rp_tree_remove(&tree, &root, entry), 0);
        ck_assert(rp_tree_is_sound(tree.order, root));
        ck_assert(!has_path(root, entry->path));
        ck_assert(has_path(full, entry->path));
        rp_file_entry_release(entry);
    }
    ck_assert_ptr_null(root);
    ck_assert(rp_tree_is_sound(tree.order, full));
    rp_tree_release(tree.alloc, full);
}

static const struct rp_tree_node *put_number(const struct rp_tree *tree,
                                             const struct rp_tree_node *root, int number)
{
    const struct rp_file_entry *entry = entry_of(number);
    ck_assert_int_eq(rp_tree_put(tree, &root, entry), 0);
    rp_file_entry_release(entry);
    return root;
}

/* Two trees of three levels, one grown at its end and one all over, with different entries. Each is
 * asked with the hints that the other left, with its own, with those of the path
 * before, and with nonsense. */
TEST(any_hint_gives_the_answer_of_a_search)
{
    enum { COUNT = 1500 };
    struct rp_tree tree = {&manifest_bench.memory.alloc, RP_TREE_BY_PATH};
    const struct rp_tree_node *roots[3] = {NULL};
    for (int step = 0; step < COUNT; step++) {
        roots[0] = put_number(&tree, roots[0], 2 * step);
        roots[1] = put_number(&tree, roots[1], 3 * (step * 7 % COUNT));
    }
    ck_assert(rp_tree_is_sound(tree.order, roots[0]));
    rp_tree_hint neighbours[2] = {0};
    for (int number = -1; number <= 3 * COUNT; number++) {
        char path[16];
        model_path(number, path);
        struct rp_tree_key key = {.path = rp_view_text(path)};
        for (int i = 0; i < 2; i++) {
            if (rp_tree_find_path(roots[i], key.path, &neighbours[i]) !=
                rp_tree_find(roots[i], key.path)) {
                ck_abort_msg("%s with the hint of the path before it", path);
            }
        }
        rp_tree_hint hint = (rp_tree_hint)number * 2654435761U;
        for (int turn = 0; turn < 6; turn++) {
            const struct rp_tree_node *root = roots[turn / 2];
            if (rp_tree_find_path(root, key.path, &hint) != rp_tree_find(root, key.path)) {
                ck_abort_msg("%s in turn %d", path, turn);
            }
            if (turn == 0 && number % 2 == 0 && number < 2 * COUNT) {
                ck_assert_uint_eq(hint % (1U << 15), (rp_tree_hint)number / 2); /* nodes are full */
            }
        }
    }
    rp_tree_release(tree.alloc, roots[0]);
    rp_tree_release(tree.alloc, roots[1]);
}

static void put_in_database(struct rp_state *state, int number, const char *database)
{
    char path[16];
    const struct rp_file_entry *entry;
    model_path(number, path);
    struct rp_file_record file = manifest_record_of(path, database);
    ck_assert_int_eq(rp_file_entry_new(state->alloc, &file, 1, &entry), 0);
    ck_assert_int_eq(rp_state_put_file(state, entry), 0);
    rp_file_entry_release(entry);
}

/* Even numbers are there: up to 62, which ends the first leaf, in database b, from 64 on in d. */
static const struct {
    const char *name;
    const char *database;
    int number;
    bool is_one_tree;
} NEWCOMERS[] = {
    {"among its own", "b", 11, true},
    {"between two databases", "c", 63, true},
    {"a later one at the end", "e", 999, true},
    {"the same again", "d", 64, true},
    {"too early", "e", 63, false},
    {"too late", "a", 63, false},
    {"too late at the end", "c", 999, false},
    {"moved", "a", 64, false},
};

TEST(orders_that_agree_have_one_tree, .end = ROWS(NEWCOMERS))
{
    struct rp_state *state;
    ck_assert_int_eq(rp_state_new(&manifest_bench.memory.alloc, &state), 0);
    for (int number = 0; number < 100; number += 2) {
        put_in_database(state, number, number < 64 ? "b" : "d");
    }
    put_in_database(state, NEWCOMERS[_i].number, NEWCOMERS[_i].database);
    ck_assert_msg((state->by_database == state->files) == NEWCOMERS[_i].is_one_tree, "%s",
                  NEWCOMERS[_i].name);
    ck_assert(rp_tree_is_sound(RP_TREE_BY_DATABASE, state->by_database));
    ck_assert_uint_eq(rp_tree_count(state->by_database), rp_tree_count(state->files));
    rp_state_release(state);
}

TEST_DEFAULTS(.setup = manifest_bench_setup, .teardown = manifest_bench_teardown)
