/* An independent computation of the MACs of release `current` from the members of a frame, written from wire.md 8.
 *
 * If signer and verifier both omit a field, neither notices. This code shares only SHA-256 with them. */
#ifndef REPLISIM_SIM_CHECKERS_MODEL_MACS_H
#define REPLISIM_SIM_CHECKERS_MODEL_MACS_H

#include "sim/checkers/model/frames.h"

/* The inputs of a MAC other than the message. */
struct check_signer {
    struct rp_view secret, cluster;
    /* The receiving node; only the second MAC (CHECK_MAC_SECOND) covers it. */
    struct rp_view addressee;
};

enum check_mac { CHECK_MAC_FIRST, CHECK_MAC_SECOND };
enum check_mac_verdict {
    CHECK_MAC_RIGHT,
    CHECK_MAC_WRONG,    /* the MAC is wrong or missing */
    CHECK_MAC_UNNEEDED, /* this message type has no such MAC */
    CHECK_MAC_UNKNOWN   /* a string contains an escape, which is not decoded here */
};

enum check_mac_verdict check_mac_judge(const struct check_signer *signer, enum check_mac mac,
                                       uint8_t type, const struct check_members *members);

#endif
