/* An attacker is a site of its own in the simulated network, from which it dials nodes. An attacker that is a member
 * knows the secret of a node and can sign any request in any name. That node keeps running normally. */
#ifndef REPLISIM_SIM_ATTACK_ATTACKER_H
#define REPLISIM_SIM_ATTACK_ATTACKER_H

#include "protocol/limits.h"
#include "protocol/wire/message.h"
#include "protocol/wire/sha256.h"
#include "sim/cluster/pod.h"
#include "sim/net/net.h"

struct sim_flood;

struct sim_attacker {
    struct sim_world *world; /* borrowed */
    /* Borrowed; the node whose secret and clock the attacker uses, or NULL if it is not a cluster member. */
    struct sim_pod *member;
    sim_site site;
    uint32_t number;
    uint32_t endpoint_count; /* endpoints created so far */
    struct sim_rng rng;
    struct sim_flood *floods; /* active floods, newest first; owned by the world */
};

/* Creates an attacker, which the world owns. */
struct sim_attacker *sim_attacker_new(struct sim_world *world, struct sim_pod *member);

/* Creates an endpoint at an unused address, so that several floods and exchanges can run concurrently. The network
 * owns it. Errors: RP_ERR_INVALID (all addresses are taken). */
RP_MUST_USE int sim_attacker_attach(struct sim_attacker *attacker,
                                    struct sim_endpoint **endpoint_out);

/* Points to the authentication fields of a request, whose keys differ by type. All are NULL if the message is not a
 * request. */
struct sim_proof_fields {
    struct rp_view *node_id, *nonce;
    int64_t *timestamp;
    struct rp_view *hmac;
    struct rp_view *bound_hmac; /* the second MAC; NULL if this request type has none */
};
struct sim_proof_fields sim_proof_fields_of(struct rp_message *message);

/* Storage for the strings that the authentication fields point to. */
struct sim_proof_texts {
    char nonce[RP_NONCE_HEX], hmac[RP_SHA256_HEX], bound_hmac[RP_SHA256_HEX];
};

/* Draws a nonce and stores it in `texts`. */
struct rp_view sim_attacker_nonce(struct sim_attacker *attacker, struct sim_proof_texts *texts);

/* Signs the request for `addressee` with the MACs that the release of `target` knows, and informs the checkers that
 * a member has signed it. Fields that contain NUL are signed too. The attacker must be a member. If it has no
 * secret, the request stays unsigned. */
void sim_attacker_sign(struct sim_attacker *attacker, const struct sim_pod *target,
                       struct rp_view addressee, struct rp_message *request,
                       struct sim_proof_texts *texts);

#endif
