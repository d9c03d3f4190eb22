#include "sim/engine/paths.h"

#include "protocol/base/panic.h"
#include "sim/base/memory.h"

void sim_paths_init(struct sim_paths *paths, const struct rp_alloc *alloc)
{
    *paths = (struct sim_paths){0};
    rp_table_init(&paths->table, alloc);
}

void sim_paths_clear(struct sim_paths *paths)
{
    sim_dense_release_all(paths->table.alloc, &paths->by_number);
    rp_table_clear(&paths->table);
    sim_paths_init(paths, paths->table.alloc);
}

static const struct sim_path *intern_new_path(struct sim_paths *paths, struct rp_view text)
{
    struct sim_path *path =
        sim_must(rp_allocate(paths->table.alloc, sizeof *path + text.length_bytes));
    uint8_t *place = (uint8_t *)(path + 1);
    path->text = rp_view_place(&place, text);
    path->number = (uint32_t)rp_table_count(&paths->table);
    sim_table_put(&paths->table, path->text, path);
    sim_dense_put(paths->table.alloc, &paths->by_number, path->number, path);
    return path;
}

const struct sim_path *sim_paths_at(struct sim_paths *paths, uint32_t number)
{
    paths->last = sim_dense_get(&paths->by_number, number);
    RP_ASSERT(paths->last != NULL);
    return paths->last;
}

/* Tries a cache keyed by the text's address first. A node keeps a path at one address while using it, and a comparison
 * costs less than a search. */
const struct sim_path *sim_paths_get_slow(struct sim_paths *paths, struct rp_view text)
{
    const uintptr_t address = (uintptr_t)text.bytes;
    const uint64_t mixed = address * UINT64_C(0x9e3779b97f4a7c15);
    struct sim_path_guess *guess = &paths->guesses[(mixed >> 32) % SIM_PATHS_GUESS_COUNT];
    if (guess->address != address || guess->path == NULL ||
        !rp_view_equal(guess->path->text, text)) {
        const struct sim_path *known = rp_table_get(&paths->table, text);
        guess->address = address;
        guess->path = known != NULL ? known : intern_new_path(paths, text);
    }
    paths->last = guess->path;
    return paths->last;
}
