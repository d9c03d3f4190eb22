/* Returns error messages from code that must not print them. */
#ifndef REPLISIM_SIM_BASE_FAILURE_H
#define REPLISIM_SIM_BASE_FAILURE_H

#include "sim/base/builder.h"

/* Appends a message to `error_out` and returns false, so that a caller can write `return is_valid || sim_fail(...)`. */
__attribute__((format(printf, 2, 3))) static inline bool sim_fail(struct sim_builder *error_out,
                                                                  const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    sim_builder_vformat(error_out, format, arguments);
    va_end(arguments);
    return false;
}

#endif
