#include "sim/workload/delete_retry.h"

#include "sim/cluster/truth.h"
#include "sim/cluster/world_state.h"
#include "sim/workload/workload.h"

#define AGAIN_NS RP_NS_PER_S

/* Held by the world until its last event. */
struct deletion {
    struct sim_world *world;
    uint64_t lsn; /* of the version that was to go: a later one under that name stays */
    size_t path_bytes;
    uint8_t path[];
};

static bool is_owed(const struct deletion *deletion)
{
    const struct sim_truth_file *file =
        sim_truth_file(deletion->world->truth, rp_view_make(deletion->path, deletion->path_bytes));
    return file != NULL && file->is_registered && file->lsn == deletion->lsn &&
           deletion->world->run->phase != SIM_PHASE_CLOSING;
}

static void ignore(void *context, const struct sim_propose_result *result)
{
    (void)context;
    (void)result; /* truth tells whether it came to anything */
}

static void wait_on(struct deletion *deletion);

static void propose_again(void *context, uint64_t argument)
{
    struct deletion *deletion = context;
    struct sim_world *world = deletion->world;
    struct rp_view path = rp_view_make(deletion->path, deletion->path_bytes);
    (void)argument;
    if (!is_owed(deletion)) {
        world->deletion_count -= 1;
        sim_world_let_go(world, deletion);
        return;
    }
    struct sim_propose_wait wait = {ignore, NULL};
    sim_workload_delete(world, path, rp_view_text("retention"), &wait);
    wait_on(deletion);
}

static void wait_on(struct deletion *deletion)
{
    struct sim_world *world = deletion->world;
    (void)sim_event_queue_add(world->queue, sim_world_true_now(world) + AGAIN_NS,
                              SIM_EVENT_WORKLOAD, propose_again, deletion, 0);
}

void sim_retention_insist(struct sim_world *world, struct rp_view path)
{
    const struct sim_truth_file *file = sim_truth_file(world->truth, path);
    if (file == NULL || !file->is_registered) {
        return;
    }
    struct deletion *deletion = sim_world_hold(world, sizeof *deletion + path.length_bytes);
    deletion->world = world;
    deletion->lsn = file->lsn;
    deletion->path_bytes = path.length_bytes;
    memcpy(deletion->path, path.bytes, path.length_bytes);
    world->deletion_count += 1;
    wait_on(deletion);
}

bool sim_retention_is_done(const struct sim_world *world)
{
    return world->deletion_count == 0;
}
