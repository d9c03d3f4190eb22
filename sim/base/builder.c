#include "sim/base/builder.h"

#include <stdio.h>
#include <stdlib.h>

#include "protocol/base/panic.h"
#include "sim/base/memory.h"

void sim_builder_reserve(struct sim_builder *builder, size_t more_bytes)
{
    RP_ASSERT(more_bytes < SIZE_MAX / 4 - builder->length_bytes);
    if (builder->length_bytes + more_bytes >= builder->capacity_bytes) {
        builder->capacity_bytes = 2 * builder->length_bytes + more_bytes + 64;
        builder->bytes = sim_must(realloc(builder->bytes, builder->capacity_bytes));
    }
}

void sim_builder_vformat(struct sim_builder *builder, const char *format, va_list arguments)
{
    va_list copy;
    va_copy(copy, arguments);
    const int length = vsnprintf(NULL, 0, format, copy);
    va_end(copy);
    RP_ASSERT(length >= 0);
    (void)vsnprintf(sim_builder_extend(builder, (size_t)length), (size_t)length + 1, format,
                    arguments);
}

void sim_builder_format(struct sim_builder *builder, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    sim_builder_vformat(builder, format, arguments);
    va_end(arguments);
}

void sim_builder_truncate(struct sim_builder *builder, size_t length_bytes)
{
    RP_ASSERT(length_bytes <= builder->length_bytes);
    builder->length_bytes = length_bytes;
    (void)sim_builder_extend(builder, 0);
}

char *sim_builder_take(struct sim_builder *builder)
{
    (void)sim_builder_extend(builder, 0);
    char *text = builder->bytes;
    *builder = (struct sim_builder){0};
    return text;
}

void sim_builder_clear(struct sim_builder *builder)
{
    free(builder->bytes);
    *builder = (struct sim_builder){0};
}

char *sim_format(const char *format, ...)
{
    struct sim_builder builder = {0};
    va_list arguments;
    va_start(arguments, format);
    sim_builder_vformat(&builder, format, arguments);
    va_end(arguments);
    return sim_builder_take(&builder);
}
