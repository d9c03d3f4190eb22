/* Delivers protocol events (sim/cluster/protocol_event.h) to a scenario. A node reports them from inside its own code,
 * where nothing may act on it. They are therefore queued, and delivered as soon as the node has returned, before the
 * simulator runs its next event. */
#ifndef REPLISIM_SIM_SCRIPT_SCHEDULER_SCRIPT_EVENT_H
#define REPLISIM_SIM_SCRIPT_SCHEDULER_SCRIPT_EVENT_H

#include "sim/cluster/protocol_event.h"
#include "sim/script/scheduler/script_story.h"

#define SCRIPT_EVENT_ANY SIM_PROTOCOL_EVENT_COUNT

/* The first member of a listener's own struct. */
struct script_listener {
    /* Receives each occurrence of `event`. `begins_step` is false if the node reported another event in the same turn. */
    void (*occurred)(struct script_listener *listener,
                     const struct sim_protocol_occurrence *occurrence, bool begins_step);
    size_t event; /* may be SCRIPT_EVENT_ANY */
    bool is_over; /* The owner sets this, and the listener is freed later. */
    struct script *script;
    uint64_t first_number; /* Earlier occurrences precede the listener. */
    struct script_listener *next;
};

/* Adds a copy of `listener`, followed by zeroes up to `size_bytes`. The script owns it. */
void *script_listen(struct script *script, struct script_listener listener, size_t size_bytes);
/* Returns the first listener, or NULL. The list includes some that are over. */
const struct script_listener *script_listeners(const struct script *script);
/* Reads the name of a protocol event, or "any". */
size_t script_take_event(lua_State *lua, int index, const char *what);

extern const struct script_call script_event_calls[];

#endif
