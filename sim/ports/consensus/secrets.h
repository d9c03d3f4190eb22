/* Digests of a member's shared secrets. The simulator compares them instead of computing MACs between honest
 * members. */
#ifndef REPLISIM_SIM_CONSENSUS_SECRETS_H
#define REPLISIM_SIM_CONSENSUS_SECRETS_H

#include "protocol/config.h"

struct sim_secrets {
    uint64_t own;    /* a digest of the secret that the member signs with */
    uint64_t second; /* a digest of a second secret that the member accepts, or 0 */
};

struct sim_secrets sim_secrets_of(const struct rp_config *config, enum rp_release release);
/* Returns true if the receiver accepts the signer's messages. */
bool sim_secrets_accept(struct sim_secrets receiver, struct sim_secrets signer);
/* Returns true if each accepts the other's messages, as a consensus session requires (wire.md 9). */
bool sim_secrets_agree(struct sim_secrets left, struct sim_secrets right);

#endif
