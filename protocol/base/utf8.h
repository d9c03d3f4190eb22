/* Validates UTF-8. */
#ifndef REPLISIM_PROTOCOL_BASE_UTF8_H
#define REPLISIM_PROTOCOL_BASE_UTF8_H

#include "protocol/base/types.h"

/* Returns the length of the UTF-8 sequence at `at`, which is before `end`, or 0 if it is malformed. */
size_t rp_utf8_length(const uint8_t *at, const uint8_t *end);
bool rp_utf8_is_valid(struct rp_view text);

#endif
