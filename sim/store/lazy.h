/* Blocks that make their bytes when somebody asks for them (rp_chunk_view). Until then they have no
 * room for bytes. Sanitizer builds poison the part of the room that was not made. */
#ifndef REPLISIM_SIM_STORE_LAZY_H
#define REPLISIM_SIM_STORE_LAZY_H

#include "protocol/base/chunk.h"

/* Embedded first in a block whose kind has sim_lazy_make. The maker sets the first three members. */
struct sim_lazy {
    struct rp_block block;
    const struct rp_alloc *alloc; /* borrowed */
    /* Writes a range of the block to `bytes`. */
    void (*fill)(const struct sim_lazy *lazy, size_t offset_bytes, uint8_t *bytes,
                 size_t length_bytes);
    uint8_t *room;                /* owned; NULL until a byte is asked for */
    size_t made_from, made_until; /* the part of the room that holds bytes */
};

/* A reader has no way to fail, so lack of memory ends the process. */
const uint8_t *sim_lazy_make(void *block, size_t offset_bytes, size_t length_bytes);
/* Releases the room and the block's own memory. */
void sim_lazy_free(struct sim_lazy *lazy);

/* Of any chunk: its bytes, and their XXH3. A lazy block keeps nothing of that. */
void sim_chunk_copy(struct rp_chunk chunk, uint8_t *bytes);
uint64_t sim_chunk_xxh3(struct rp_chunk chunk);

#endif
