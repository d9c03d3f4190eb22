/* Growing bytes with an upper bound, and a bump arena whose contents die together.
 * AddressSanitizer reports any access to their unused memory (poison.h). */
#ifndef REPLISIM_PROTOCOL_BASE_BUFFER_H
#define REPLISIM_PROTOCOL_BASE_BUFFER_H

#include "protocol/base/error.h"
#include "protocol/base/poison.h"
#include "protocol/base/types.h"

struct rp_buffer {
    const struct rp_alloc *alloc; /* borrowed */
    uint8_t *bytes;               /* owned */
    size_t length_bytes;
    size_t capacity_bytes;
    size_t max_bytes; /* appends beyond it fail with RP_ERR_TOO_LARGE */
};

void rp_buffer_init(struct rp_buffer *buffer, const struct rp_alloc *alloc, size_t max_bytes);
void rp_buffer_clear(struct rp_buffer *buffer); /* frees; the buffer may be used again */
/* Shortens the contents to `length_bytes`, which must not exceed their length. Keeps the memory. */
static inline void rp_buffer_truncate(struct rp_buffer *buffer, size_t length_bytes)
{
    if (RP_HAS_ASAN && length_bytes < buffer->length_bytes) {
        RP_POISON(buffer->bytes + length_bytes, buffer->length_bytes - length_bytes);
    }
    buffer->length_bytes = length_bytes;
}
static inline void rp_buffer_reset(struct rp_buffer *buffer)
{
    rp_buffer_truncate(buffer, 0);
}
static inline struct rp_view rp_buffer_view(const struct rp_buffer *buffer)
{
    return rp_view_make(buffer->bytes, buffer->length_bytes);
}

/* Errors of all that follow: RP_ERR_NOMEM, RP_ERR_TOO_LARGE; nothing appended then. They are inline because
 * messages are written in pieces of a few bytes. */

/* Makes sure that so many more bytes fit. */
RP_MUST_USE int rp_buffer_reserve(struct rp_buffer *buffer, size_t length_bytes);

/* Room for that many more bytes, uninitialised, counted into the length. */
RP_MUST_USE static inline int rp_buffer_extend(struct rp_buffer *buffer, size_t length_bytes,
                                               uint8_t **bytes_out)
{
    size_t limit_bytes =
        buffer->capacity_bytes < buffer->max_bytes ? buffer->capacity_bytes : buffer->max_bytes;
    if (length_bytes > limit_bytes - buffer->length_bytes) {
        int error = rp_buffer_reserve(buffer, length_bytes);
        if (error != RP_OK) {
            return error;
        }
    }
    *bytes_out = length_bytes == 0 ? NULL : buffer->bytes + buffer->length_bytes;
    RP_UNPOISON(*bytes_out, length_bytes);
    buffer->length_bytes += length_bytes;
    return RP_OK;
}

RP_MUST_USE static inline int rp_buffer_append(struct rp_buffer *buffer, struct rp_view view)
{
    uint8_t *room;
    int error = rp_buffer_extend(buffer, view.length_bytes, &room);
    if (error == RP_OK && view.length_bytes != 0) {
        memcpy(room, view.bytes, view.length_bytes);
    }
    return error;
}

RP_MUST_USE static inline int rp_buffer_append_byte(struct rp_buffer *buffer, uint8_t byte)
{
    return rp_buffer_append(buffer, rp_view_make(&byte, 1));
}

RP_MUST_USE static inline int rp_buffer_append_text(struct rp_buffer *buffer, const char *text)
{
    return rp_buffer_append(buffer, rp_view_text(text));
}

/* Replaces the contents. The buffer is empty after an error. */
RP_MUST_USE static inline int rp_buffer_set(struct rp_buffer *buffer, struct rp_view view)
{
    rp_buffer_reset(buffer);
    return rp_buffer_append(buffer, view);
}

/* Makes room for one more item in an array that holds `count` of `*capacity` items. Returns the array, which may have
 * moved, or NULL if memory is short. The old array then stays valid. */
void *rp_grow(const struct rp_alloc *alloc, void *array, size_t *capacity, size_t count,
              size_t item_bytes);

/* Memory for one step or one message: allocations are bumped off blocks, freed in one go. */
struct rp_arena_block;
struct rp_arena {
    const struct rp_alloc *alloc; /* borrowed */
    struct rp_arena_block *first; /* owned */
    struct rp_arena_block *used;
    bool has_contents; /* since the last reset */
};

void rp_arena_init(struct rp_arena *arena, const struct rp_alloc *alloc);
void rp_arena_clear(struct rp_arena *arena); /* frees everything */
void rp_arena_reset(struct rp_arena *arena); /* forgets everything, keeps one block */
/* Aligned for any type, uninitialised. NULL: out of memory. */
void *rp_arena_allocate(struct rp_arena *arena, size_t size_bytes);
/* A copy that lives as long as the arena. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_arena_copy(struct rp_arena *arena, struct rp_view view,
                              struct rp_view *copy_out);

#endif
