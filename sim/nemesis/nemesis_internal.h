/* The inside of the nemesis, shared by nemesis*.c only. */
#ifndef REPLISIM_SIM_NEMESIS_NEMESIS_INTERNAL_H
#define REPLISIM_SIM_NEMESIS_NEMESIS_INTERNAL_H

#include "sim/cluster/world_state.h"
#include "sim/nemesis/nemesis.h"

/* Draws of a tick that finds nothing to do; then it passes. */
#define NEMESIS_TRIES 8
/* A nemesis ends by itself after so many decisions. */
#define NEMESIS_DECISIONS_MAX 100000u

/* Something that lasts. */
struct nemesis_trouble {
    struct sim_nemesis *nemesis;
    struct sim_decision decision; /* its nodes and path are borrowed from the result */
    uint64_t volume;              /* of its first node when it began: sim_raft_folder_serial */
    sim_event heal_event;
    struct nemesis_trouble *next;
};

struct sim_nemesis {
    struct sim_world *world;
    struct sim_nemesis_spec spec;
    uint32_t number, decision_count;
    bool kinds[SIM_TROUBLE_COUNT]; /* of this seed */
    struct sim_rng rng;
    sim_event tick_event;
    size_t replayed_next;   /* in the world's list */
    struct sim_pod *target; /* borrowed; the preferred victim of the current draw, or NULL */
    struct sim_nemesis *next;
};

/* Returns the pod that the decision names in that place, or NULL. */
static inline struct sim_pod *nemesis_pod_at(struct sim_world *world,
                                             const struct sim_decision *decision, uint32_t row)
{
    return row < decision->node_count
               ? sim_world_once_named(world, rp_view_text(decision->nodes[row]))
               : NULL;
}

static inline bool nemesis_is_volume_lost(uint32_t rotate_variant)
{
    return rotate_variant == SIM_ROTATE_STABLE_LOST || rotate_variant == SIM_ROTATE_NEW_LOST;
}

/* nemesis_draw.c: completes a decision that has its kind, but for index, source and time. False:
 * there is nothing that it could be done to. */
bool nemesis_draw(struct sim_nemesis *nemesis, struct sim_decision *decision);

/* nemesis_apply.c: false when the world does not admit it (any more). */
bool nemesis_apply(struct sim_world *world, const struct sim_decision *decision);
void nemesis_undo(struct sim_world *world, const struct nemesis_trouble *trouble);

#endif
