/* The secrets of a member as the simulator knows them: digests, so that messages between honest members need no MAC. */
#ifndef REPLISIM_SIM_CONSENSUS_SECRETS_H
#define REPLISIM_SIM_CONSENSUS_SECRETS_H

#include "protocol/config.h"

struct sim_secrets {
    uint64_t own;    /* the secret that it signs with */
    uint64_t second; /* a second secret that it accepts, or 0 */
};

struct sim_secrets sim_secrets_of(const struct rp_config *config, enum rp_release release);
/* Returns true if the receiver accepts the signer's messages. */
bool sim_secrets_accept(struct sim_secrets receiver, struct sim_secrets signer);
/* Returns true if each accepts the other's messages, as a consensus session requires (wire.md 9). */
bool sim_secrets_agree(struct sim_secrets left, struct sim_secrets right);

#endif
