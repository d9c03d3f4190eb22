/* The hooks that restrict a run to what real processes can do. sim/tools/live/run implements them. */
#ifndef REPLISIM_SIM_SCRIPT_SANDBOX_SCRIPT_LIVE_H
#define REPLISIM_SIM_SCRIPT_SANDBOX_SCRIPT_LIVE_H

struct sim_world;

struct script_live {
    void *context;
    /* Returns why a call ("n:disk", NULL) or a key of a table ("storage", "write") cannot work live, or NULL if it can. */
    const char *(*obstacle)(void *context, const char *name, const char *key);
    /* Connects the new world to real processes. If this is NULL, the run is simulated. */
    void (*connect)(void *context, struct sim_world *world);
};

#endif
