#include "protocol/role.h"

struct rp_view rp_role_of(const struct rp_traits *traits, struct rp_view text)
{
    static const char *const ROLES[] = {"standalone", "writer", "reader", "compactor"};
    for (size_t row = 0; row < sizeof ROLES / sizeof ROLES[0]; row += 1) {
        if (rp_view_is(text, ROLES[row])) {
            return text;
        }
    }
    return traits->unknown_role == RP_UNKNOWN_ROLE_STANDALONE ? rp_view_text(ROLES[0])
                                                              : rp_view_make(NULL, 0);
}
