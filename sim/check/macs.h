/* The MACs of release `current`, computed from the members of a frame as wire.md 8 tells it.
 *
 * A field that signer and verifier both leave out goes unnoticed by them. Of their code only SHA-256 is used here. Out of
 * memory is a panic. */
#ifndef REPLISIM_SIM_CHECK_MACS_H
#define REPLISIM_SIM_CHECK_MACS_H

#include "sim/check/frames.h"

/* What MACs depend on besides the message. */
struct check_signer {
    const struct rp_alloc *alloc; /* borrowed: for scratch */
    struct rp_view secret, cluster;
    struct rp_view addressee; /* of second MACs */
};

enum check_mac { CHECK_MAC_FIRST, CHECK_MAC_SECOND };
enum check_mac_verdict {
    CHECK_MAC_RIGHT,
    CHECK_MAC_WRONG,    /* or missing */
    CHECK_MAC_UNNEEDED, /* such a message has none */
    CHECK_MAC_UNKNOWN   /* one of its strings has an escape, and these are not decoded */
};

enum check_mac_verdict check_mac_judge(const struct check_signer *signer, enum check_mac mac,
                                       uint8_t type, const struct check_members *members);

#endif
