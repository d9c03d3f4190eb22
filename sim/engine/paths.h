/* Interns the paths of a run and numbers them from 0. Observers keep their data about a path in arrays indexed by
 * that number (dense.h), so its text is hashed only once.
 *
 * The same path is often looked up several times in a row. A caller that passes the interned text gets its record
 * without a comparison of bytes. */
#ifndef REPLISIM_SIM_ENGINE_PATHS_H
#define REPLISIM_SIM_ENGINE_PATHS_H

#include "protocol/base/table.h"
#include "sim/base/dense.h"

/* An interned path. It lives as long as its struct sim_paths. */
struct sim_path {
    struct rp_view text;
    uint32_t number;
};

#define SIM_PATHS_GUESS_COUNT 1024u

struct sim_paths {
    struct rp_table table;       /* text -> struct sim_path, owned */
    struct sim_dense by_number;  /* the same records, by number */
    const struct sim_path *last; /* the last path looked up, or NULL */
    /* A cache keyed by the string's address. Each hit is verified, so results never depend on addresses. */
    struct sim_path_guess {
        uintptr_t address; /* rejects most wrong guesses without reading the path from memory */
        const struct sim_path *path;
    } guesses[SIM_PATHS_GUESS_COUNT];
};

void sim_paths_init(struct sim_paths *paths, const struct rp_alloc *alloc);
void sim_paths_clear(struct sim_paths *paths);

/* Returns the path with this number, which must exist. */
const struct sim_path *sim_paths_at(struct sim_paths *paths, uint32_t number);

/* The slow path of sim_paths_get. */
const struct sim_path *sim_paths_get_slow(struct sim_paths *paths, struct rp_view text);

/* Returns the record of any text, even the empty one, and creates it if it is new. */
static inline const struct sim_path *sim_paths_get(struct sim_paths *paths, struct rp_view text)
{
    const struct sim_path *last = paths->last;
    bool is_last = last != NULL && text.bytes == last->text.bytes &&
                   text.length_bytes == last->text.length_bytes;
    return is_last ? last : sim_paths_get_slow(paths, text);
}

#endif
