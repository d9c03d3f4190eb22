/* Consensus at chosen points: c:snapshot, c:truncate_log, c:transfer_leader, c:force_election
 * (docs/reference/calls.md). Each sleeps until it has happened. */
#include "sim/script/calls/calls.h"

#include "sim/workload/consensus_control.h"

#define CHOSEN_TIMEOUT_NS (120 * RP_NS_PER_S)
#define ASK_AGAIN_NS      RP_NS_PER_S

/* What is waited for. What was asked of a leader or a node may be lost with its process, or given up
 * by the library after an election time-out; so it is asked for again. It lives on the stack of the
 * coroutine that waits. */
struct point {
    struct sim_world *world;
    struct sim_pod *pod; /* snapshot, transfer; NULL else */
    uint64_t life;       /* of the pod, when it was asked; 0: it has still to boot */
    uint64_t mark;       /* an index or a term */
    rp_time_ns asked_ns;
    bool was_admitted; /* once: `mark` is known */
    bool has_died;     /* the pod, before it was done */
    enum request { SNAPSHOT, TRUNCATE, TRANSFER, ELECT } request;
};

static int ask(const struct point *point, uint64_t *mark_out)
{
    switch (point->request) {
    case SNAPSHOT: return sim_chosen_snapshot(point->pod, mark_out);
    case TRUNCATE: return sim_chosen_truncate(point->world, mark_out);
    case TRANSFER: return sim_chosen_transfer(point->pod);
    default: return sim_chosen_election(point->world, mark_out);
    }
}

static bool has_happened(const struct point *point)
{
    switch (point->request) {
    case SNAPSHOT: return sim_chosen_has_snapshot(point->pod, point->mark);
    case TRUNCATE: return sim_chosen_is_truncated(point->world, point->mark);
    case TRANSFER: return sim_world_leader(point->world) == point->pod;
    default: return sim_chosen_is_elected(point->world, point->mark);
    }
}

/* ---- Waiting ----------------------------------------------------------------------------------- */

static bool is_booting(const struct point *point)
{
    return point->pod != NULL && sim_chosen_is_booting(point->pod);
}

static bool is_dead(const struct point *point)
{
    return point->pod != NULL &&
           (sim_pod_life(point->pod) != point->life || !sim_chosen_is_running(point->pod));
}

/* For the first time, as soon as there is a process, and somebody leads. False: not yet, and it may
 * still come to that. */
static bool is_asked(struct point *point)
{
    if (point->life == 0 && sim_chosen_is_running(point->pod)) {
        point->life = sim_pod_life(point->pod);
    }
    if (point->life == 0) {
        return !is_booting(point);
    }
    if (!point->was_admitted && !is_dead(point)) {
        point->was_admitted = ask(point, &point->mark) == 0;
    }
    return point->was_admitted || is_dead(point);
}

static bool is_over(void *context, struct script *script)
{
    struct point *point = context;
    uint64_t mark = 0; /* what was to be reached stays what it was */
    (void)script;
    if (!is_asked(point)) {
        return false;
    }
    if (point->was_admitted && has_happened(point)) {
        return true;
    }
    point->has_died = is_dead(point);
    rp_time_ns now_ns = sim_world_now(point->world);
    if (!point->has_died && now_ns - point->asked_ns >= ASK_AGAIN_NS) {
        point->asked_ns = now_ns;
        rp_ignore(ask(point, &mark));
    }
    return point->has_died;
}

/* True; or nil and why. */
static int return_point(lua_State *lua, int status, lua_KContext context)
{
    const struct point *point = lua_touserdata(lua, (int)context);
    (void)status;
    if (!point->has_died) {
        lua_pushboolean(lua, 1);
        return 1;
    }
    lua_pushnil(lua);
    lua_pushliteral(lua, "the node died first");
    return 2;
}

static const char *refusal_text(int error)
{
    switch (error) {
    case RP_ERR_STOPPED: return "the node is down";
    case RP_ERR_NOT_FOUND: return "the node is not a member";
    case RP_ERR_INVALID: return "the node does not vote";
    case RP_ERR_UNREACHABLE: return "no other voter is reachable";
    default: return rp_strerror(error);
    }
}

/* With `wait = false` the request is made once, and the call returns whether it was admitted. */
static const struct script_option consensus_options[] = {
    {"wait", SCRIPT_FLAG, .to = SCRIPT_WHOLE(bool), .label = SCRIPT_LABEL_TABLE,
     .by_default = "true",
     .summary = "with false, asks once and returns whether the request was accepted"},
    {0},
};

/* Makes the request and waits for it. It concerns the node at 2 if the call has that parameter. */
static int call_request(lua_State *lua)
{
    const struct script_call *call = script_running_call(lua);
    bool is_awaited = true;
    struct point point = {script_world(lua), .life = 1, .request = (enum request)call->argument};
    if (call->parameters[0].name != NULL) {
        point.pod = script_take_node(lua, 2, call->name);
        point.life = is_booting(&point) ? 0 : sim_pod_life(point.pod);
    }
    script_read_options(lua, &is_awaited);
    const int error = point.life == 0 ? RP_ERR_NO_LEADER : ask(&point, &point.mark);
    if (!is_awaited) {
        lua_pushboolean(lua, error == 0);
        return 1;
    }
    if (error != 0 && error != RP_ERR_NO_LEADER) { /* an election is decided within seconds */
        return script_prevented(lua, false, "%s", refusal_text(error));
    }
    point.was_admitted = error == 0;
    point.asked_ns = script_now(lua);
    struct point *kept = lua_newuserdatauv(lua, sizeof point, 0);
    *kept = point;
    const struct script_goal goal = {script_call_method(call), is_over, .context = kept};
    return script_await(lua, goal, CHOSEN_TIMEOUT_NS, lua_gettop(lua), return_point);
}

#define REQUEST(request)                                                                           \
    .argument = (request), .options = consensus_options, .result = "boolean?, string?"
const struct script_call script_consensus_calls[] = {
    SCRIPT_CALL(
        "c:snapshot", call_request, FAULT, SLEEPS, "Makes a node take a snapshot of the manifest.",
        SCRIPT_PARAMETERS({"node", SCRIPT_NODE}), REQUEST(SNAPSHOT),
        .details = "Like the next three calls, it retries every second and returns true, or nil "
                   "and the reason if the node died. After two minutes `liveness` is violated."),
    SCRIPT_CALL("c:truncate_log", call_request, FAULT, SLEEPS,
                "Makes all nodes take a snapshot and drop the log before it.", REQUEST(TRUNCATE),
                .details =
                    "Call it before a restart to model a cluster that has run for weeks. Arc's "
                    "releases keep 10,240 entries unless `raft_trailing_logs` is set."),
    SCRIPT_CALL("c:transfer_leader", call_request, FAULT, SLEEPS, "Makes a voter the leader.",
                SCRIPT_PARAMETERS({"node", SCRIPT_NODE}), REQUEST(TRANSFER)),
    SCRIPT_CALL("c:force_election", call_request, FAULT, SLEEPS,
                "Makes another node lead in a later term.", REQUEST(ELECT)),
    {0},
};
