/* Delivers protocol events (sim/cluster/protocol_event.h) to a scenario. A node reports them from inside its own code,
 * where nothing may act on it. They are therefore queued, and delivered as soon as the node has returned, before the
 * simulator runs its next event. */
#include <stdlib.h>

#include "sim/script/scheduler/script_story_internal.h"

/* ---- Delivery ---------------------------------------------------------------------------------- */

static void enqueue(void *context, struct sim_protocol_occurrence occurrence)
{
    struct script_events *events = context;
    *SIM_APPEND(events->queue) = occurrence;
}

void *script_listen(struct script *script, struct script_listener listener, size_t size_bytes)
{
    struct script_events *events = &script->story->events;
    events->is_watching = true;
    sim_protocol_events_watch(script->world, (struct sim_protocol_watch){events, enqueue});
    struct script_listener **link = &events->listeners;
    while (*link != NULL) {
        link = &(*link)->next;
    }
    /* A coroutine that an event has resumed can wait for a later event of the same turn. */
    listener.first_number =
        events->delivered_count + (events->is_delivering ? 0 : events->queue.count);
    listener.script = script;
    *link = sim_calloc(1, size_bytes);
    **link = listener;
    return *link;
}

static void deliver_one(struct script_story *story, size_t index)
{
    struct script_events *events = &story->events;
    const struct sim_protocol_occurrence occurrence = events->queue.items[index];
    const uint64_t number = events->delivered_count++;
    bool begins_step = true;
    for (size_t earlier = 0; earlier < index && begins_step; earlier += 1) {
        begins_step = events->queue.items[earlier].pod != occurrence.pod;
    }
    struct script_listener **link = &events->listeners;
    while (*link != NULL && !story->is_dropped) {
        struct script_listener *listener = *link;
        if (listener->is_over) {
            *link = listener->next;
            free(listener);
            continue;
        }
        if (listener->first_number <= number &&
            (listener->event == occurrence.event || listener->event == SCRIPT_EVENT_ANY)) {
            listener->occurred(listener, &occurrence, begins_step);
        }
        link = &listener->next;
    }
}

void script_events_deliver(struct script_story *story)
{
    struct script_events *events = &story->events;
    events->is_delivering = true;
    for (size_t index = 0; index < events->queue.count; index += 1) {
        deliver_one(story, index);
    }
    events->queue.count = 0;
    events->is_delivering = false;
}

void script_events_clear(struct script_events *events)
{
    while (events->listeners != NULL) {
        struct script_listener *listener = events->listeners;
        events->listeners = listener->next;
        free(listener);
    }
    free(events->queue.items);
}

/* ---- wait_event, protocol_events --------------------------------------------------------------- */

size_t script_take_event(lua_State *lua, int index, const char *what)
{
    const char *names[SIM_PROTOCOL_EVENT_COUNT + 2] = {[SCRIPT_EVENT_ANY] = "any"};
    for (size_t event = 0; event < SIM_PROTOCOL_EVENT_COUNT; event += 1) {
        names[event] = sim_protocol_event_name(event);
    }
    return script_take_word(lua, index, what, names);
}

struct wait_options {
    struct sim_pod *pod; /* NULL matches any pod of the cluster. */
    uint64_t count;
    rp_time_ns timeout_ns;
};

struct event_wait {
    struct script_listener listener;
    struct wait_options options; /* `count` counts down. */
    struct sim_world *world;
    struct script_task *task;
    sim_event timeout_event;
    struct sim_protocol_occurrence found; /* `pod` stays NULL after a time-out. */
};

static void end_wait(struct event_wait *wait)
{
    wait->listener.is_over = true;
    script_task_resume_now(wait->task);
}

static void on_awaited(struct script_listener *listener,
                       const struct sim_protocol_occurrence *occurrence, bool begins_step)
{
    struct event_wait *wait = (struct event_wait *)listener;
    (void)begins_step;
    const bool is_match = wait->options.pod != NULL ? occurrence->pod == wait->options.pod
                                                    : sim_pod_world(occurrence->pod) == wait->world;
    if (is_match && --wait->options.count == 0) {
        sim_world_cancel(wait->world, wait->timeout_event);
        wait->found = *occurrence;
        end_wait(wait);
    }
}

static void on_timeout(void *context, uint64_t argument)
{
    (void)argument;
    end_wait(context);
}

static int wait_returned(lua_State *lua, int status, lua_KContext context)
{
    const struct event_wait *wait = lua_touserdata(lua, -1);
    (void)status;
    (void)context;
    script_push_node(lua, wait->found.pod);
    if (wait->found.path.length_bytes == 0) {
        return 1;
    }
    script_push_view(lua, wait->found.path);
    return 2;
}

#define WAIT(member) SCRIPT_MEMBER(struct wait_options, member)
static const struct script_option wait_options[] = {
    {"node", SCRIPT_NODE, .to = WAIT(pod)},
    {"count", SCRIPT_COUNT, .to = WAIT(count), .if_smaller = ": must be at least 1",
     .by_default = "1"},
    {"timeout", SCRIPT_DURATION, .to = WAIT(timeout_ns), .by_default = "5m"},
    {0},
};

static int call_wait_event(lua_State *lua)
{
    const struct script_listener listener = {on_awaited,
                                             .event = script_take_event(lua, 2, "c:wait_event")};
    struct wait_options options = {.count = 1, .timeout_ns = SCRIPT_WAIT_TIMEOUT_NS};
    script_read_options(lua, &options);
    struct event_wait *wait = script_listen(script_of(lua), listener, sizeof *wait);
    wait->options = options;
    wait->world = script_world(lua);
    wait->task = script_running_task(lua);
    wait->timeout_event =
        sim_world_at(wait->world, script_now(lua) + options.timeout_ns, on_timeout, wait, 0);
    lua_pushlightuserdata(lua, wait);
    return script_yield(lua, 0, wait_returned);
}

static int call_protocol_events(lua_State *lua)
{
    lua_createtable(lua, SIM_PROTOCOL_EVENT_COUNT, 0);
    for (size_t event = 0; event < SIM_PROTOCOL_EVENT_COUNT; event += 1) {
        lua_pushstring(lua, sim_protocol_event_name(event));
        lua_rawseti(lua, -2, (lua_Integer)event + 1);
    }
    return 1;
}

const struct script_call script_event_calls[] = {
    SCRIPT_CALL(
        "c:wait_event", call_wait_event, WAIT, SLEEPS,
        "Waits for a protocol event, and returns its node, or nil on time-out.",
        SCRIPT_PARAMETERS({"event", SCRIPT_TEXT}), .options = wait_options,
        .result = "replisim.Node?, string?",
        .details =
            "`replisim list events` lists the events, and \"any\" matches all. The second result "
            "is the event's path. The scenario resumes before the node does anything else."),
    SCRIPT_CALL("c:protocol_events", call_protocol_events, LOOK, READS,
                "Lists the names of the protocol events.", .result = "string[]"),
    {0},
};
