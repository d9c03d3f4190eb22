/* An attacker: a place of its own in the simulated network, from which it dials nodes. One that is a member has the
 * secret of a node, and signs whatever it likes in any name; the node itself runs on as ever. */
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
    struct sim_pod *member; /* borrowed: the node whose secret and clock it has; NULL: a stranger */
    sim_site site;
    uint32_t number;
    uint32_t endpoint_count; /* ever */
    struct sim_rng rng;
    struct sim_flood *floods; /* those that go on, newest first; held by the world */
};

/* The world holds it. */
struct sim_attacker *sim_attacker_new(struct sim_world *world, struct sim_pod *member);

/* A new endpoint at an address that nobody has at this moment: several floods and exchanges go on side
 * by side. The network's. Errors: RP_ERR_INVALID (all addresses are taken). */
RP_MUST_USE int sim_attacker_attach(struct sim_attacker *attacker,
                                    struct sim_endpoint **endpoint_out);

/* The members of a request that prove its sender, whatever their keys. All NULL: the message is no request. */
struct sim_proof_fields {
    struct rp_view *node_id, *nonce;
    int64_t *timestamp;
    struct rp_view *hmac;
    struct rp_view *bound_hmac; /* NULL: this kind has no second MAC */
};
struct sim_proof_fields sim_proof_fields_of(struct rp_message *message);

/* The texts that those members borrow. */
struct sim_proof_texts {
    char nonce[RP_NONCE_HEX], hmac[RP_SHA256_HEX], bound_hmac[RP_SHA256_HEX];
};

/* A new nonce, in `texts`. */
struct rp_view sim_attacker_nonce(struct sim_attacker *attacker, struct sim_proof_texts *texts);

/* Gives the request the MACs that the release of `target` knows, made for `addressee`, and tells the checkers that a
 * member has signed it. Fields with NUL are signed too. For members only; one without a secret signs nothing. */
void sim_attacker_sign(struct sim_attacker *attacker, const struct sim_pod *target,
                       struct rp_view addressee, struct rp_message *request,
                       struct sim_proof_texts *texts);

#endif
