/* Arrays of rows that begin with a raft id and are sorted by it. */
#ifndef REPLISIM_PROTOCOL_RAFT_ID_ROWS_H
#define REPLISIM_PROTOCOL_RAFT_ID_ROWS_H

#include "protocol/base/types.h"

static inline uint64_t rp_id_rows_raft_id_at(const void *rows, size_t row_bytes, size_t place)
{
    uint64_t raft_id;
    memcpy(&raft_id, (const char *)rows + place * row_bytes, sizeof raft_id);
    return raft_id;
}

/* Returns the position of that id, or where it belongs. `guess` is tried first and may be any number, since a
 * follower receives almost all messages from its leader. */
static inline size_t rp_id_rows_place(const void *rows, size_t row_bytes, size_t count,
                                      uint64_t raft_id, size_t guess)
{
    if (guess < count && rp_id_rows_raft_id_at(rows, row_bytes, guess) == raft_id) {
        return guess;
    }
    /* A leader's peers answer in random order, so no branch depends on the comparison. */
    size_t low = 0;
    for (; count > 0; count /= 2) {
        const bool is_above = rp_id_rows_raft_id_at(rows, row_bytes, low + count / 2) < raft_id;
        low += is_above * (count - count / 2);
    }
    return low;
}

/* Inserts a zeroed row for the id at its place. Returns the array, which may have moved, or NULL if memory is short. */
static inline void *rp_id_rows_insert(const struct rp_alloc *alloc, void *rows, size_t row_bytes,
                                      size_t count, size_t place, uint64_t raft_id)
{
    char *grown = rp_resize(alloc, rows, (count + 1) * row_bytes);
    if (grown != NULL) {
        char *row = grown + place * row_bytes;
        memmove(row + row_bytes, row, (count - place) * row_bytes);
        memset(row, 0, row_bytes);
        memcpy(row, &raft_id, sizeof raft_id);
    }
    return grown;
}

#endif
