/* How two members agree on a session, before the first consensus message (docs/internals/wire.md, 9):
 *
 *   dialler       greeting: whom it wants, who it is, its session, a nonce
 *   listener      answer: its session, a nonce, and a proof over greeting and answer
 *   dialler       proof over the same
 *
 * Proofs are MACs with the shared secret. They cover both nonces and the name of the cluster, so none can be used
 * twice, and each side proves the secret before any other message. */
#ifndef REPLISIM_PROTOCOL_UV_RAFT_RAFT_SESSION_H
#define REPLISIM_PROTOCOL_UV_RAFT_RAFT_SESSION_H

#include "protocol/ports.h"

struct rp_raft_signer;

#define REAL_RAFT_NONCE_BYTES    32u
#define REAL_RAFT_GREETING_BYTES (4u + 8u + 8u + 8u + REAL_RAFT_NONCE_BYTES)
#define REAL_RAFT_OPENING_BYTES                                                                    \
    (8u + REAL_RAFT_NONCE_BYTES) /* the size of the listener's answer without its MAC */
#define REAL_RAFT_ANSWER_BYTES (REAL_RAFT_OPENING_BYTES + RP_SHA256_HEX)

/* This member's identity. */
struct real_raft_identity {
    const struct rp_alloc *alloc;
    struct rp_random_port random;
    struct rp_raft_signer *signer; /* borrowed */
    struct rp_view cluster_name;   /* borrowed */
    uint64_t raft_id, session;
};

struct real_raft_session {
    uint8_t greeting[REAL_RAFT_GREETING_BYTES];
    uint8_t answer[REAL_RAFT_ANSWER_BYTES];
    uint8_t proof[RP_SHA256_HEX];
};

/* Fills in the dialler's greeting. */
void real_raft_build_greeting(const struct real_raft_identity *self, uint64_t target,
                              struct real_raft_session *session);
/* Fills in the listener's answer to a greeting. Returns false if the greeting is for another member. */
RP_MUST_USE bool real_raft_answer_greeting(const struct real_raft_identity *self,
                                           struct real_raft_session *session);
/* Fills in the dialler's proof (a MAC). Returns false if the MAC in the listener's answer is invalid. */
RP_MUST_USE bool real_raft_verify_answer_and_sign(const struct real_raft_identity *self,
                                                  struct real_raft_session *session);
/* Returns true if the proof that the listener received is valid. */
RP_MUST_USE bool real_raft_is_dialler_proof_valid(const struct real_raft_identity *self,
                                                  const struct real_raft_session *session);

/* These functions return the dialler's raft id, the dialler's session number, and the listener's session number. */
uint64_t real_raft_source_id(const struct real_raft_session *session);
uint64_t real_raft_source_session(const struct real_raft_session *session);
uint64_t real_raft_target_session(const struct real_raft_session *session);

#endif
