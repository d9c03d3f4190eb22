/* The paths of a run, each kept once and numbered from 0 on. Those who watch a run keep what they know of a path in
 * arrays by that number (dense.h), so that its text is hashed once for all of them.
 *
 * Many ask for the same path in a row. Whoever asks first passes the record's own text on: that is recognised without a
 * look at its bytes. */
#ifndef REPLISIM_SIM_ENGINE_PATHS_H
#define REPLISIM_SIM_ENGINE_PATHS_H

#include "protocol/base/table.h"
#include "sim/base/dense.h"

/* Lives as long as all paths. */
struct sim_path {
    struct rp_view text;
    uint32_t number;
};

#define SIM_PATHS_GUESS_COUNT 1024u

struct sim_paths {
    struct rp_table table;       /* text -> struct sim_path, owned */
    struct sim_dense by_number;  /* the same */
    const struct sim_path *last; /* that was asked for; NULL: none yet */
    /* By the address of a text: the path that lay there before. It is compared, so addresses decide nothing. */
    const struct sim_path *guesses[SIM_PATHS_GUESS_COUNT];
};

void sim_paths_init(struct sim_paths *paths, const struct rp_alloc *alloc);
void sim_paths_clear(struct sim_paths *paths);

/* The path that has this number; there must be one. */
const struct sim_path *sim_paths_at(struct sim_paths *paths, uint32_t number);

/* For sim_paths_get. */
const struct sim_path *sim_paths_look_up(struct sim_paths *paths, struct rp_view text);

/* The record of any text, the empty one too. It is made when the text is new. */
static inline const struct sim_path *sim_paths_get(struct sim_paths *paths, struct rp_view text)
{
    const struct sim_path *last = paths->last;
    bool is_last = last != NULL && text.bytes == last->text.bytes &&
                   text.length_bytes == last->text.length_bytes;
    return is_last ? last : sim_paths_look_up(paths, text);
}

#endif
