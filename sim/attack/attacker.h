/* An attacker is a site of its own in the simulated network, from which it dials nodes. An attacker that is a member
 * knows the secret of a node and can sign any request in any name. That node keeps running normally. */
#ifndef REPLISIM_SIM_ATTACK_ATTACKER_H
#define REPLISIM_SIM_ATTACK_ATTACKER_H

#include "sim/attack/request_builder.h"
#include "sim/cluster/pod.h"
#include "sim/lag/faults.h"
#include "sim/ports/net/net.h"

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

/* Adds an attack that begins now to faults.csv, and returns its row (sim/lag/faults.h). `target` may be empty. */
struct fault_csv_row *sim_attacker_record(const struct sim_attacker *attacker, const char *name,
                                          struct rp_view target, rp_time_ns until_ns);

/* Signs with the secret of the attacker's member, and informs the checkers that a member has signed. */
struct sim_attacker_signer {
    struct sim_signer base; /* the caller clears it with sim_signer_clear */
    struct sim_pod *member; /* borrowed */
    enum rp_release release;
};
/* Prepares the MACs that the release of `target` knows. The attacker must be a member. */
void sim_attacker_signer_init(struct sim_attacker_signer *signer,
                              const struct sim_attacker *attacker, const struct sim_pod *target);

#endif
