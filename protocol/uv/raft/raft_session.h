/* How two members agree on a session, before the first consensus message (docs/wire.md, 9):
 *
 *   who dials   greeting: whom it wants, who it is, its session, a nonce
 *   who listens answer: its session, a nonce, and a proof over greeting and answer
 *   who dials   proof over the same
 *
 * Proofs are MACs with the shared secret. They cover both nonces and the name of the cluster, so none can be used
 * twice, and each side proves the secret before it hears anything else of the other. */
#ifndef REPLISIM_PROTOCOL_UV_RAFT_RAFT_SESSION_H
#define REPLISIM_PROTOCOL_UV_RAFT_RAFT_SESSION_H

#include "protocol/ports.h"

struct rp_raft_signer;

#define REAL_RAFT_NONCE_BYTES    32u
#define REAL_RAFT_GREETING_BYTES (4u + 8u + 8u + 8u + REAL_RAFT_NONCE_BYTES)
#define REAL_RAFT_OPENING_BYTES  (8u + REAL_RAFT_NONCE_BYTES) /* of an answer, before its proof */
#define REAL_RAFT_ANSWER_BYTES   (REAL_RAFT_OPENING_BYTES + RP_SHA256_HEX)

/* What this member says of itself. */
struct real_raft_self {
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

/* Who dials: fills the greeting. */
void real_raft_greet(const struct real_raft_self *self, uint64_t target,
                     struct real_raft_session *session);
/* Who listens got a greeting, and fills the answer. False: it is not for this member. */
RP_MUST_USE bool real_raft_answer(const struct real_raft_self *self,
                                  struct real_raft_session *session);
/* Who dials got an answer, and fills the proof. False: that member does not prove the secret. */
RP_MUST_USE bool real_raft_prove(const struct real_raft_self *self,
                                 struct real_raft_session *session);
/* Who listens got the proof. */
RP_MUST_USE bool real_raft_is_proven(const struct real_raft_self *self,
                                     const struct real_raft_session *session);

/* Of who dials, and the life of who listens. */
uint64_t real_raft_source(const struct real_raft_session *session);
uint64_t real_raft_source_session(const struct real_raft_session *session);
uint64_t real_raft_target_session(const struct real_raft_session *session);

#endif
