/* Binary search in rows that begin with a raft id and are sorted by it. */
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
    size_t low = 0;
    size_t high = count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (rp_id_rows_raft_id_at(rows, row_bytes, middle) < raft_id) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

#endif
