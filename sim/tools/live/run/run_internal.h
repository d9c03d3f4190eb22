/* The state of a live run, which the files of this folder share. */
#ifndef REPLISIM_SIM_LIVE_RUN_RUN_INTERNAL_H
#define REPLISIM_SIM_LIVE_RUN_RUN_INTERNAL_H

#include "sim/base/memory.h"
#include "sim/cluster/world_state.h"
#include "sim/tools/live/run/run.h"
#include "sim/tools/live/volume/volume.h"

struct live_run {
    const struct script_options *options; /* borrowed */
    struct script_options simulated;      /* the options of the rehearsal */
    uv_loop_t loop;
    struct live_driver *driver;
    struct live_proxy *proxy;
    struct live_volumes *volumes;
    const char *folder; /* borrowed from the driver */
    bool uses_clocks;   /* The scenario calls n:clock. */
    rp_time_ns rest_ns; /* how long the final checks wait for the cluster to become idle */

    /* Times on the real clock count from `began_ns`, and so match those of the event queue. */
    uint64_t began_ns;
    rp_time_ns polled_ns; /* when the sockets were last handled */
    rp_time_ns
        blocked_ns;      /* how much of the present backlog the run's own blocking calls explain */
    rp_time_ns stall_ns; /* the longest delay of an event that they do not explain */
};

/* port.c: Connects a new world to the real clock and to real processes. `context` is the live run. */
void live_connect(void *context, struct sim_world *world);
/* Ends all processes, and leaves a world that can only be read and freed. */
void live_disconnect(struct live_run *live, struct sim_world *world);
/* Returns the pod's private folder. The caller frees the name. */
char *live_scratch_folder(const struct live_run *live, const struct sim_pod *pod);

/* limits.c: This function is the member `obstacle` of struct script_live. */
const char *live_obstacle(void *context, const char *name, const char *key);
/* Returns false, with the reason, if the rehearsal shows that the scenario cannot run live. Enables the driver's
 * clocks if the scenario needs them. */
bool live_check_rehearsal(const struct live_run *live, const struct script_outcome *rehearsal,
                          struct sim_builder *reason_out);

/* compare.c: Returns the member `compared` of result.json. Each difference becomes a violation of the live run.
 * `options` are those of the simulation. */
json_t *live_compare(const struct script_options *options, const struct script_outcome *simulated,
                     struct script_outcome *live);

#endif
