/* The scheduler's state, shared by its coroutines (script_story.c), its conditions (script_condition.c) and its
 * protocol events (script_event.c). */
#ifndef REPLISIM_SIM_SCRIPT_SCHEDULER_SCRIPT_STORY_INTERNAL_H
#define REPLISIM_SIM_SCRIPT_SCHEDULER_SCRIPT_STORY_INTERNAL_H

#include "sim/script/scheduler/script_story.h"

#define SCRIPT_WAIT_TIMEOUT_NS (300 * RP_NS_PER_S) /* the default time-out of a wait */

struct script_condition;
struct script_events;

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
    struct script_events *events; /* owned; NULL until something listens for protocol events */
    size_t every_event_count;     /* of ALWAYS conditions to be looked at after each event */
    uint64_t instant_count;       /* instants after which conditions were evaluated */
    uint64_t task_number;
    size_t fault_count; /* faults of c:fault_at that have struck and not healed */
    int run_reference, cluster_reference;
    bool is_done, is_dropped; /* the story returned; the world let go of it */
};

/* The world lets go of a story that returned and waits for nothing any more. */
void script_story_end_if_complete(struct script *script);
/* Draws from `every`, which may be a range. A tick is never at the time of the last one. */
rp_time_ns script_draw_interval(struct script *script, struct sim_range every_ns);

/* Returns true while the scenario must go on, for c:eventually or for a fault of c:fault_at. */
bool script_story_has_eventually(const struct script_story *story);
void script_conditions_at_return(struct script *script);
void script_conditions_end(struct script *script);
void script_conditions_free(struct script_story *story);

/* Resumes a task that waits in script_yield, within the current event. No other task may be running. */
void script_task_resume_now(struct script_task *task);
void script_events_deliver(struct script_story *story);
void script_events_free(struct script_events *events);

#endif
