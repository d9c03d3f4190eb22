/* Marked nonces (wire.md 8.3). Every release signs the nonce, and none reads it. So a sender can state two facts in it
 * that nobody can remove, and that older receivers ignore:
 *
 *     16 random bytes | 8 bytes: a log index, big-endian | 8 bytes: "replisim"
 *
 * The mark says that the sender signs second MACs. The index is 0, except in a leave notice, where it may name the
 * sender's node record. */
#ifndef REPLISIM_PROTOCOL_WIRE_NONCE_H
#define REPLISIM_PROTOCOL_WIRE_NONCE_H

#include "protocol/base/types.h"

#define RP_NONCE_BYTES 32

/* Overwrites the second half of a random nonce. */
void rp_nonce_mark(uint8_t bytes[RP_NONCE_BYTES], uint64_t index);
/* These functions take a nonce as it is on the wire. The index of an unmarked one is 0. */
bool rp_nonce_is_marked(struct rp_view nonce);
uint64_t rp_nonce_index(struct rp_view nonce);

#endif
