/* A flood is a series of connections from an attacker to one node, opened at a given rate and limited in number. A
 * connection that has ended is replaced at its next turn (docs/reference/scenario-api.md, attackers). */
#ifndef REPLISIM_SIM_ATTACK_FLOOD_H
#define REPLISIM_SIM_ATTACK_FLOOD_H

#include "sim/attack/attacker.h"

enum sim_flood_kind {
    SIM_FLOOD_CONNECT,    /* connects and sends nothing */
    SIM_FLOOD_GARBAGE,    /* random bytes */
    SIM_FLOOD_SLOW_FRAME, /* a frame that grows by a byte a second */
    SIM_FLOOD_REFUSED,    /* invalid requests (request.h) */
    SIM_FLOOD_FETCHES,    /* signed fetches; the attacker must be a cluster member */
    SIM_FLOOD_COMMANDS    /* signed commands; the attacker must be a cluster member */
};

#define SIM_FLOOD_CONNECTIONS_DEFAULT 100
#define SIM_FLOOD_RATE_MAX            1000000

struct sim_flood_spec {
    enum sim_flood_kind kind;
    size_t connection_max;  /* limit on concurrent connections; above 0 */
    uint64_t rate_per_s;    /* new connections per second, 1 to SIM_FLOOD_RATE_MAX */
    rp_time_ns duration_ns; /* 0 means until it is stopped or the scenario ends */
};

/* Starts a flood and dials its first connection at once. Errors: RP_ERR_INVALID (the attacker has no address left). */
RP_MUST_USE int sim_flood_begin(struct sim_attacker *attacker, struct sim_pod *target,
                                const struct sim_flood_spec *spec);
/* Ends all floods of the attacker. A connection that the target node has to close stays open: if the attacker
 * closed it, a node that leaks the connection would go unnoticed. */
void sim_flood_stop_all(struct sim_attacker *attacker);

#endif
