/* Random trouble (docs/reference/scenario-api.md, Random faults): draws what goes wrong, does it, and undoes it.
 *
 * Each nemesis draws first which kinds of trouble this seed is about, and then from those only: runs
 * that are about few things find what runs that are about everything hide. Every decision goes into
 * the result of the run, complete: given as a list, they are done again without a draw.
 *
 * At most `down_max` nodes are down, frozen or cut off alone at a time (a cut into halves happens
 * while none is, and takes the whole allowance); a node counts until it is ready again. Unless it is
 * told otherwise, it takes away nothing that cannot come back. */
#ifndef REPLISIM_SIM_NEMESIS_NEMESIS_H
#define REPLISIM_SIM_NEMESIS_NEMESIS_H

#include "sim/cluster/world.h"
#include "sim/result/decision.h"

struct sim_nemesis;

struct sim_nemesis_spec {
    bool kinds[SIM_TROUBLE_COUNT];      /* to draw from */
    bool is_swarm;                      /* a drawn subset of them; else all */
    bool may_destroy;                   /* also what cannot come back */
    bool is_within_model;               /* see within_model.h */
    struct sim_range every_ns, heal_ns; /* between decisions; until one is undone. At least 1 ms */
    rp_time_ns until_ns;                /* virtual time; RP_TIME_NEVER: until the story returns */
    uint32_t down_max;
    bool is_driven; /* The nemesis has no schedule; only sim_nemesis_inject draws faults. */
};

/* All kinds, a swarm, 5s..30s, 5s..20s, until the story returns, one node down. */
void sim_nemesis_spec_init(struct sim_nemesis_spec *spec);

/* Begins now, in an event of the story. The world owns it. `nemesis_out` may be NULL. Errors: RP_ERR_INVALID (no
 * kind, an empty interval). */
RP_MUST_USE int sim_nemesis_new(struct sim_world *world, const struct sim_nemesis_spec *spec,
                                struct sim_nemesis **nemesis_out);

/* driver.lua schedules a driven nemesis through the next four functions. */

/* Draws a fault of that kind and injects it now, on `target` if the limits allow that. `target` may be NULL. The call
 * does nothing while decisions are replayed. */
void sim_nemesis_inject(struct sim_nemesis *nemesis, enum sim_trouble kind, struct sim_pod *target);
/* These functions return whether the limits of the nemesis allow that now. */
bool sim_nemesis_may_take_down(const struct sim_nemesis *nemesis, const struct sim_pod *pod);
bool sim_nemesis_may_lose_volume(const struct sim_nemesis *nemesis, struct sim_pod *pod);
/* This one applies to a volume that is deleted after a graceful stop. */
bool sim_nemesis_may_discard_volume(const struct sim_nemesis *nemesis, struct sim_pod *pod);
/* Counts an action of the driver as an effect of the nemesis, so that the run is not vacuous. */
void sim_nemesis_note_action(struct sim_nemesis *nemesis);

/* From now on each nemesis of this run does those of these decisions that are its own (by `source`),
 * instead of drawing: those that were applied, at their times, each as far as the world then admits
 * it. The list is copied. Before the run. */
void sim_nemesis_replay(struct sim_world *world, const struct sim_decision *decisions,
                        size_t count);

/* Undoes what lasts of all of them and draws no more: the story ended. */
void sim_nemesis_end_all(struct sim_world *world);

/* How often each kind was applied. */
void sim_nemesis_count(const struct sim_decision *decisions, size_t count,
                       uint64_t counts_out[SIM_TROUBLE_COUNT]);

#endif
