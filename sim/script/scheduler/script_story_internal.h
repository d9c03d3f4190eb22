/* The scheduler's state, shared by its coroutines (script_story.c), its conditions (script_condition.c) and its
 * protocol events (script_event.c). */
#ifndef REPLISIM_SIM_SCRIPT_SCHEDULER_SCRIPT_STORY_INTERNAL_H
#define REPLISIM_SIM_SCRIPT_SCHEDULER_SCRIPT_STORY_INTERNAL_H

#include "sim/cluster/protocol_event.h"
#include "sim/script/scheduler/script_story.h"

#define SCRIPT_WAIT_TIMEOUT_NS (300 * RP_NS_PER_S) /* the default time-out of a wait */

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

struct script_events {
    struct script_listener *listeners; /* owned; oldest first, and some may be over */
    SIM_ARRAY(struct sim_protocol_occurrence) queue;
    uint64_t delivered_count; /* occurrences that have left the queue */
    bool is_watching, is_delivering;
};

struct script_story {
    struct script_clock clock;
    size_t task_count;
    uint64_t sequence;           /* counts the resumes that were scheduled */
    struct script_task *tasks;   /* owned; all, free ones too */
    struct script_task *idle;    /* borrowed; those that are free */
    struct script_task *running; /* borrowed; NULL outside of resumes */
    rp_time_ns turn_ns;          /* sleeps that began at this moment, so far */
    uint64_t turn_count;
    struct script_condition *first; /* owned; in order of birth */
    struct script_condition **last;
    struct script_events events;
    size_t every_event_count; /* of ALWAYS conditions to be looked at after each event */
    uint64_t task_number;
    size_t fault_count; /* faults of c:fault_at that have struck and not healed */
    int run_reference, cluster_reference;
    bool is_done, is_dropped; /* the story returned; the world let go of it */
};

/* The world lets go of a story that returned and waits for nothing any more. */
void script_story_end_if_complete(struct script *script);
/* Schedules an empty event, so that conditions are evaluated at that time. */
void script_story_touch(struct script_story *story, rp_time_ns at_ns, uint64_t argument);
/* Draws from `every`, which may be a range. A tick is never at the time of the last one. */
rp_time_ns script_draw_interval(struct script *script, struct sim_range every_ns);

/* Returns true while the scenario must go on, for c:eventually or for a fault of c:fault_at. */
bool script_story_has_eventually(const struct script_story *story);
void script_conditions_at_return(struct script *script);
void script_conditions_end(struct script *script);
void script_conditions_free(struct script *script);

/* Resumes a task that waits in script_yield, within the current event. No other task may be running. */
void script_task_resume_now(struct script_task *task);
/* Adds a copy of `listener`, followed by zeroes up to `size_bytes`. The script owns it. */
void *script_listen(struct script *script, struct script_listener listener, size_t size_bytes);
/* Reads the name of a protocol event, or "any". */
size_t script_take_event(lua_State *lua, int index, const char *what);
void script_events_deliver(struct script_story *story);
void script_events_clear(struct script_events *events);

#endif
