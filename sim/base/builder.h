/* A growing string. It may contain zero bytes, and is always followed by one. */
#ifndef REPLISIM_SIM_BASE_BUILDER_H
#define REPLISIM_SIM_BASE_BUILDER_H

#include <stdarg.h>

#include "protocol/base/types.h"

/* A builder that is all zero is empty. */
struct sim_builder {
    char *bytes; /* owned; NULL until the first append */
    size_t length_bytes, capacity_bytes;
};

/* Makes room for this many more bytes, without changing the length. */
void sim_builder_reserve(struct sim_builder *builder, size_t more_bytes);

/* Lengthens the string and returns the new, uninitialized part. It is inline because traces append millions of
 * short pieces. */
static inline char *sim_builder_extend(struct sim_builder *builder, size_t more_bytes)
{
    if (more_bytes >= builder->capacity_bytes - builder->length_bytes) {
        sim_builder_reserve(builder, more_bytes);
    }
    char *end = builder->bytes + builder->length_bytes;
    end[more_bytes] = '\0';
    builder->length_bytes += more_bytes;
    return end;
}

static inline void sim_builder_append(struct sim_builder *builder, struct rp_view view)
{
    uint8_t *end = (uint8_t *)sim_builder_extend(builder, view.length_bytes);
    (void)rp_view_place(&end, view);
}

static inline void sim_builder_text(struct sim_builder *builder, const char *text)
{
    sim_builder_append(builder, rp_view_text(text));
}

void sim_builder_format(struct sim_builder *builder, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void sim_builder_vformat(struct sim_builder *builder, const char *format, va_list arguments)
    __attribute__((format(printf, 2, 0)));

/* Shortens the string and keeps its memory. */
void sim_builder_truncate(struct sim_builder *builder, size_t length_bytes);
/* Returns the string, which the caller frees, and leaves the builder empty. */
__attribute__((returns_nonnull)) char *sim_builder_take(struct sim_builder *builder);
void sim_builder_clear(struct sim_builder *builder);

static inline struct rp_view sim_builder_view(const struct sim_builder *builder)
{
    return rp_view_make(builder->bytes, builder->length_bytes);
}

/* Returns a formatted string, which the caller frees. */
char *sim_format(const char *format, ...) __attribute__((format(printf, 1, 2), returns_nonnull));

#endif
