/* The scheduler of a scenario: coroutines that only the events of a clock resume, and conditions that are evaluated
 * after each instant. A simulation supplies the clock of its world, and a drill one of its own. */
#ifndef REPLISIM_SIM_SCRIPT_SCHEDULER_SCRIPT_STORY_H
#define REPLISIM_SIM_SCRIPT_SCHEDULER_SCRIPT_STORY_H

#include "sim/script/values/options.h"

struct script_clock {
    void *context;
    rp_time_ns (*now)(void *context);
    /* Calls `run` at `at_ns`. Events of one time run in the order in which they were scheduled. */
    void (*schedule)(void *context, rp_time_ns at_ns, sim_event_fn run, void *run_context,
                     uint64_t argument);
    /* Reports once that the scenario has ended. `error` is NULL unless it failed. The function may be NULL. */
    void (*end)(void *context, const char *error);
    size_t task_count_max;       /* coroutines that exist at one time */
    uint64_t instant_sleeps_max; /* sleeps that begin at one instant */
};

/* One coroutine. It waits for at most one thing at a time; its memory outlives it, so that a late
 * completion finds a dead task rather than freed memory. */
struct script_task {
    struct script *script;
    lua_State *thread; /* NULL while the task is free */
    int thread_reference;
    uint64_t number;
    bool is_main;
    bool is_endless;  /* of c:every: it never ends by itself */
    const char *call; /* in which it sleeps, as "c:flush"; NULL before it first runs */
    int result_references[2], result_count; /* handed to the coroutine when it resumes */
    rp_time_ns due_ns;                      /* when it was last scheduled to resume */
    uint64_t sequence;                      /* orders tasks that are due at one time */
    struct json_t *effect; /* borrowed; NULL once the function has acted, woken or returned */
    struct script_task *next, *next_idle;
};

void script_story_new(struct script *script, const struct script_clock *clock);
void script_story_free(struct script *script);
/* Takes `run` from the scenario's table at `table`, and its argument from the top of the stack. */
void script_story_set(lua_State *lua, int table);
/* These functions are the members of struct sim_story. Their argument is the script. */
void script_story_begin(void *script);
void script_conditions_after_instant(void *script);
void script_conditions_after_event(void *script);
void script_story_drop(struct script *script);

/* A script error from C outside of a coroutine's own call: the run ends. */
void script_story_fail(struct script *script);
/* Violates `liveness` and ends the scenario. Takes the fields of the wait (sim/result/failure.h). */
void script_story_timed_out(struct script *script, const char *place, json_t *fields);
/* The world let go of the story, or it ended: completions have nobody to wake. */
bool script_story_is_dropped(const struct script *script);
/* Returns true once `run` has returned. Other coroutines continue while a c:eventually is open. */
bool script_story_has_returned(const struct script *script);
/* Returns the coroutine of c:go or c:at that would resume next, or NULL. */
const struct script_task *script_story_next_task(const struct script *script);
/* Writes "file:line: " for the call in which a task sleeps, or for its function if it has not run. */
void script_task_place(const struct script_task *task, char *text_out, size_t text_bytes);

/* ---- For calls ------------------------------------------------------------------------------- */

rp_time_ns script_now(lua_State *lua);
struct script_task *script_running_task(lua_State *lua); /* NULL outside of coroutines */
/* Precedes each call, so that its effects are counted for its line. */
void script_story_note_call(lua_State *lua, enum script_call_kind kind);
/* These functions apply the guards SCRIPT_CHANGES and SCRIPT_SLEEPS to the running call. */
void script_check_change(lua_State *lua);
void script_check_sleep(lua_State *lua);

/* A call returns the result of one of the next three functions. It continues in `next`; if that is NULL, it returns
 * the values with which the task was completed. */
int script_yield(lua_State *lua, lua_KContext context, lua_KFunction next);
int script_sleep(lua_State *lua, rp_time_ns duration_ns, lua_KContext context, lua_KFunction next);

/* What a call waits for, unless it waits for a Lua function. */
struct script_goal {
    const char *what; /* the field `awaited` after a timeout */
    bool (*holds)(void *context, struct script *script);
    void *context;
    void (*let_go)(void *context);                   /* frees the context; may be NULL */
    void (*describe)(void *context, json_t *fields); /* adds what is missing; may be NULL */
    enum sim_wait_kind kind;
};
/* Waits until the goal holds. After `timeout_ns`, which may be RP_TIME_NEVER, `liveness` is violated. */
int script_await(lua_State *lua, struct script_goal goal, rp_time_ns timeout_ns,
                 lua_KContext context, lua_KFunction next);

/* Resumes a task in an event of its own. `push` gets `data` and returns up to two results; it may be NULL. */
void script_task_complete(struct script_task *task, lua_CFunction push, const void *data);
/* Returns a completion handler that resumes the running task without results. */
struct sim_wait script_task_wait(lua_State *lua);

extern const struct script_call script_time_calls[], script_condition_calls[], script_event_calls[];

#endif
