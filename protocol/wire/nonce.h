/* Marked nonces (wire.md 8.3, 8.13). Every release signs the nonce, and Arc does not read it. So a sender can state
 * facts in it that nobody can remove, and that Arc ignores. Numbers are big-endian.
 *
 *     8 bytes: the number | 8 bytes: the position | 8 bytes: the addressee's process number | 8 bytes: "replisim"
 *
 * The mark says that the sender signs second MACs. Heartbeats, leave notices and forwarded commands have a number
 * (wire.md 8.14). Other requests, and all those of 0.6.0, have random bytes instead. The position is the Raft term in a
 * forwarded command, and the sender's session in a numbered heartbeat. It may be the log index of the sender's node
 * record in a leave notice, and is otherwise 0. */
#ifndef REPLISIM_PROTOCOL_WIRE_NONCE_H
#define REPLISIM_PROTOCOL_WIRE_NONCE_H

#include "protocol/base/types.h"

#define RP_NONCE_BYTES 32

/* Process numbers have exactly 53 bits, which every JSON reader can hold. No process has the lowest one, which a sender
 * names until it has learned the right one. */
#define RP_PROCESS_UNKNOWN (UINT64_C(1) << 52)

static inline bool rp_process_is_valid(uint64_t number)
{
    return number >> 52 == 1;
}

/* Returns the process number for 64 random bits. */
static inline uint64_t rp_process_of_random(uint64_t random)
{
    return RP_PROCESS_UNKNOWN + 1 + random % (RP_PROCESS_UNKNOWN - 1);
}

struct rp_request_number {
    uint32_t sender_tag; /* 24 bits that stand for the sending process */
    uint64_t count;      /* 40 bits, from 1 */
};

/* Returns the tag of the process with this session on this Raft log. It is never 0. */
uint32_t rp_sender_tag(uint64_t raft_id, uint64_t session);

/* Overwrites the beginning of a nonce. */
void rp_nonce_set_number(uint8_t bytes[RP_NONCE_BYTES], struct rp_request_number number);
/* Overwrites all but the beginning of a random nonce. */
void rp_nonce_mark(uint8_t bytes[RP_NONCE_BYTES], uint64_t process, uint64_t position);

/* The remaining functions take a nonce as it is on the wire. */
bool rp_nonce_is_marked(struct rp_view nonce);
/* These return 0 if the nonce names no process. */
uint64_t rp_nonce_process(struct rp_view nonce);
struct rp_request_number rp_nonce_number(struct rp_view nonce);
uint64_t rp_nonce_position(struct rp_view nonce);
/* Returns true if the nonce names another process than the receiver's. A receiver without a number passes 0. */
bool rp_nonce_is_misaddressed(struct rp_view nonce, uint64_t own_process);

#endif
