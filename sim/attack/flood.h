/* A flood: many connections of an attacker to one node, opened at a rate, up to a number at a time. One that has ended
 * is opened anew when its turn comes (docs/scenario-api.md, attackers). */
#ifndef REPLISIM_SIM_ATTACK_FLOOD_H
#define REPLISIM_SIM_ATTACK_FLOOD_H

#include "sim/attack/attacker.h"

enum sim_flood_kind {
    SIM_FLOOD_CONNECT,    /* silence */
    SIM_FLOOD_GARBAGE,    /* random bytes */
    SIM_FLOOD_SLOW_FRAME, /* a frame that grows by a byte a second */
    SIM_FLOOD_REFUSED,    /* this and the next two: see request.h */
    SIM_FLOOD_FETCHES,    /* members only */
    SIM_FLOOD_COMMANDS    /* members only */
};

#define SIM_FLOOD_CONNECTIONS_DEFAULT 100
#define SIM_FLOOD_RATE_MAX            1000000

struct sim_flood_spec {
    enum sim_flood_kind kind;
    size_t connection_max;  /* above 0 */
    uint64_t rate_per_s;    /* 1 to SIM_FLOOD_RATE_MAX */
    rp_time_ns duration_ns; /* 0: until it is stopped, or the story ends */
};

/* Dials for the first time at once. Errors: RP_ERR_INVALID (the attacker has no address left). */
RP_MUST_USE int sim_flood_begin(struct sim_attacker *attacker, struct sim_pod *target,
                                const struct sim_flood_spec *spec);
/* Ends all floods of the attacker. A connection that its node has to close is left to that node: if the attacker
 * closed it, nobody would see that the node forgets to. */
void sim_flood_stop_all(struct sim_attacker *attacker);

#endif
