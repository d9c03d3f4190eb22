#include "protocol/membership/alias.h"

#include <string.h>

#define DIGIT_COUNT 8

static_assert(RP_ALIAS_BYTES_MAX > 1 + DIGIT_COUNT, "an alias has room for a part of the name");

struct rp_view rp_alias_of(struct rp_view name, uint64_t raft_id, char text[RP_ALIAS_BYTES_MAX])
{
    size_t length_bytes = name.length_bytes;
    if (length_bytes > RP_ALIAS_BYTES_MAX - 1 - DIGIT_COUNT) {
        length_bytes = RP_ALIAS_BYTES_MAX - 1 - DIGIT_COUNT;
        while (length_bytes > 0 && (name.bytes[length_bytes] & 0xc0u) == 0x80u) {
            length_bytes -= 1;
        }
    }
    rp_view_copy(text, rp_view_make(name.bytes, length_bytes));
    text[length_bytes++] = '~';
    for (int digit = DIGIT_COUNT - 1; digit >= 0; digit -= 1) {
        text[length_bytes++] = "0123456789abcdef"[raft_id >> (4 * digit) & 15u];
    }
    return rp_view_make(text, length_bytes);
}

bool rp_alias_is_of(struct rp_view alias, struct rp_view name)
{
    char text[RP_ALIAS_BYTES_MAX];
    struct rp_view any = rp_alias_of(name, 0, text);
    return alias.length_bytes == any.length_bytes &&
           memcmp(alias.bytes, any.bytes, any.length_bytes - DIGIT_COUNT) == 0;
}
