/* Passes what happens in a run to witness.lua, which records the events before its failure.
 *
 * Properties and observations have topics, so that an explanation can show the observations that bear on the property
 * that failed. */
#define _GNU_SOURCE /* memmem */
#include "sim/search/explain/explain.h"

#include <stdlib.h>

#include "protocol/limits.h"
#include "protocol/replication/fetch_client.h"
#include "protocol/replication/puller.h"
#include "sim/base/json_value.h"
#include "sim/base/lua/host.h"
#include "sim/base/memory.h"
#include "sim/cluster/loss.h"
#include "sim/cluster/pod.h"
#include "sim/cluster/world.h"
#include "sim/consensus/raft_wire.h"
#include "sim/engine/fault_record.h"
#include "sim/net/net.h"
#include "sim/result/expect.h"
#include "sim/run/run.h"
#include "sim/search/shrink/trial.h"

#define NONCE_OFFSET_MAX 4096
#define NO_SITE          UINT64_MAX

struct consensus_message {
    struct rp_block *block; /* owned reference */
    sim_site to;
    lua_Integer serial;
};

struct witness {
    lua_State *lua;    /* The first value on its stack is an explain.Witness. */
    const char *place; /* where and when the run fails */
    double failure_s;
    unsigned topics;         /* the topics of the property that failed */
    struct sim_world *world; /* borrowed */
    struct sim_net_tap tap;
    SIM_ARRAY(struct consensus_message) in_flight;
    lua_Integer raft_count, event_count;
    /* The time of the running simulator event, and its destination if it delivers a Raft message. */
    double event_s;
    uint64_t message_site;
};

/* A set of topics is a union of these bits. */
enum topic {
    TOPIC_FILES = 1,     /* writing, registering, fetching and deleting files */
    TOPIC_CATCH_UP = 2,  /* the start of a node, until it is ready */
    TOPIC_CONSENSUS = 4, /* leadership and the log */
    TOPIC_REQUESTS = 8,  /* signing and accepting requests */
    TOPIC_STOPS = 16,    /* the shutdown of a node */
    TOPIC_ROUTINE = 32   /* activity that any run has */
};

/* ---- Properties --------------------------------------------------------------------------------- */

/* The topics of each property. A property that is not listed has only TOPIC_FILES. */
static const unsigned properties[SIM_PROPERTY_COUNT] = {
    [SIM_PROP_MANIFEST_AGREEMENT] = TOPIC_FILES | TOPIC_CONSENSUS,
    [SIM_PROP_APPLY_DETERMINISTIC] = TOPIC_CONSENSUS,
    [SIM_PROP_ALL_OR_NOTHING] = TOPIC_CONSENSUS,
    [SIM_PROP_CALLBACK_ORDER] = TOPIC_FILES | TOPIC_CONSENSUS,
    [SIM_PROP_WALK_COMPLETE] = TOPIC_CATCH_UP,
    [SIM_PROP_QUERY_COMPLETE] = TOPIC_CATCH_UP,
    [SIM_PROP_CRASH_DURABLE] = TOPIC_FILES | TOPIC_CATCH_UP,
    [SIM_PROP_AUTH_BEFORE_EFFECT] = TOPIC_REQUESTS,
    [SIM_PROP_MAC_BINDS_ALL] = TOPIC_REQUESTS,
    [SIM_PROP_NO_REPLAY] = TOPIC_REQUESTS,
    [SIM_PROP_FRESHNESS_WINDOW] = TOPIC_REQUESTS,
    [SIM_PROP_UNIFORM_REFUSAL] = TOPIC_REQUESTS,
    [SIM_PROP_FAIL_CLOSED_START] = TOPIC_REQUESTS | TOPIC_CATCH_UP,
    [SIM_PROP_CONSENSUS_AUTHENTICATED] = TOPIC_CONSENSUS,
    [SIM_PROP_BECOMES_READY] = TOPIC_CATCH_UP,
    [SIM_PROP_STAYS_READY] = TOPIC_CATCH_UP,
    [SIM_PROP_WALK_ENDS] = TOPIC_CATCH_UP,
    [SIM_PROP_STAYS_AVAILABLE] = TOPIC_REQUESTS,
    [SIM_PROP_STOPS_IN_TIME] = TOPIC_STOPS,
    [SIM_PROP_NO_LEAKS] = TOPIC_FILES | TOPIC_STOPS,
    [SIM_PROP_CONSENSUS_SAFE] = TOPIC_CONSENSUS,
    [SIM_PROP_LIVENESS] = TOPIC_FILES | TOPIC_CATCH_UP | TOPIC_CONSENSUS,
    [SIM_PROP_SCENARIO_CHECK] = TOPIC_FILES | TOPIC_CATCH_UP,
};

static unsigned property_topics(const char *property)
{
    enum sim_property parsed;
    bool is_known = sim_property_parse(rp_view_text(property), &parsed);
    return is_known && properties[parsed] != 0 ? properties[parsed] : TOPIC_FILES;
}

/* ---- Observations ------------------------------------------------------------------------------- */

static const struct {
    const char *description;
    unsigned topics;
} observations[RP_OBSERVATION_KIND_COUNT] = {
    [RP_SEE_APPLIED] = {"applies a log entry", TOPIC_ROUTINE},
    [RP_SEE_RESTORED] = {"restores a snapshot", TOPIC_CONSENSUS | TOPIC_CATCH_UP},
    [RP_SEE_FILE_REGISTERED] = {"learns of the file", TOPIC_FILES},
    [RP_SEE_FILE_DELETED] = {"learns that the file is deleted", TOPIC_FILES},
    [RP_SEE_ANNOUNCED] = {"may need the file", TOPIC_ROUTINE},
    [RP_SEE_PULL_BEGIN] = {"starts pulling the file", TOPIC_ROUTINE},
    [RP_SEE_ATTEMPT_BEGIN] = {"looks for a source", TOPIC_ROUTINE},
    [RP_SEE_DIAL] = {"connects to a source", TOPIC_ROUTINE},
    [RP_SEE_ACK] = {"receives a response", TOPIC_ROUTINE},
    [RP_SEE_FETCH_END] = {"ends the download", TOPIC_FILES},
    [RP_SEE_PUBLISH_BEGIN] = {"has received and verified all bytes", TOPIC_ROUTINE},
    [RP_SEE_PUBLISHED] = {"has the file", TOPIC_FILES},
    [RP_SEE_PULL_END] = {"finishes pulling the file", TOPIC_FILES},
    [RP_SEE_PRESENT] = {"accepts its local copy of the file", TOPIC_FILES},
    [RP_SEE_ABSENT] = {"finds the file missing", TOPIC_FILES},
    [RP_SEE_REMOVED] = {"removes the file", TOPIC_FILES},
    [RP_SEE_REQUEST_ACCEPTED] = {"accepts a request", TOPIC_REQUESTS},
    [RP_SEE_REQUEST_REFUSED] = {"refuses a request", TOPIC_REQUESTS},
    [RP_SEE_SERVE_BEGIN] = {"sends the file", TOPIC_FILES},
    [RP_SEE_SERVE_BYTES] = {"sends bytes of the file", TOPIC_ROUTINE},
    [RP_SEE_SERVE_END] = {"stops serving the file", TOPIC_ROUTINE},
    [RP_SEE_FLUSH_QUEUED] = {"wrote the file", TOPIC_FILES},
    [RP_SEE_PROPOSED] = {"proposes a registration", TOPIC_ROUTINE},
    [RP_SEE_PROPOSE_END] = {"receives the result of a registration", TOPIC_ROUTINE},
    [RP_SEE_REGISTER_DONE] = {"sees the file registered", TOPIC_ROUTINE},
    [RP_SEE_BARRIER_BEGIN] = {"waits for an up-to-date manifest", TOPIC_CATCH_UP | TOPIC_CONSENSUS},
    [RP_SEE_BARRIER_END] = {"considers its manifest up to date", TOPIC_CATCH_UP | TOPIC_CONSENSUS},
    [RP_SEE_WALK_BEGIN] = {"starts comparing its disk with the manifest", TOPIC_CATCH_UP},
    [RP_SEE_WALK_END] = {"has compared its disk with the manifest", TOPIC_CATCH_UP},
    [RP_SEE_READY] = {"reports ready", TOPIC_CATCH_UP},
    [RP_SEE_RESCAN] = {"looks for missing files again", TOPIC_ROUTINE},
    [RP_SEE_UNCHANGED] = {"finds a run of files unchanged", TOPIC_ROUTINE},
    [RP_SEE_PEER] = {"changes its view of a peer", TOPIC_ROUTINE},
    [RP_SEE_JOIN_BEGIN] = {"asks to join", TOPIC_CATCH_UP},
    [RP_SEE_JOIN_END] = {"has joined", TOPIC_CATCH_UP},
    [RP_SEE_HEARTBEAT] = {"completes a heartbeat", TOPIC_ROUTINE},
    [RP_SEE_JOIN_REFUSED] = {"refuses the join of an older node", TOPIC_ROUTINE},
    [RP_SEE_STAGING_ENABLED] = {"enables staged compaction", TOPIC_ROUTINE},
    [RP_SEE_HEARTBEAT_REPEATED] = {"receives a heartbeat", TOPIC_ROUTINE},
    [RP_SEE_LEADER] = {"sees a new leader", TOPIC_CONSENSUS | TOPIC_CATCH_UP},
    [RP_SEE_STARTED] = {"starts", TOPIC_CATCH_UP | TOPIC_STOPS | TOPIC_CONSENSUS},
    [RP_SEE_STOP_BEGIN] = {"starts shutting down", TOPIC_STOPS | TOPIC_CATCH_UP},
    [RP_SEE_STOPPED] = {"has stopped", TOPIC_STOPS | TOPIC_CATCH_UP},
    [RP_SEE_RECONCILE_BEGIN] = {"starts scanning for orphans", TOPIC_FILES},
    [RP_SEE_RECONCILE_LISTED] = {"has listed its files", TOPIC_FILES},
    [RP_SEE_RECONCILE_DELETE] = {"treats the file as an orphan", TOPIC_FILES},
    [RP_SEE_RECONCILE_SWEPT] = {"has scanned for one kind of orphan", TOPIC_ROUTINE},
    [RP_SEE_RECONCILE_END] = {"has scanned for orphans", TOPIC_FILES},
    [RP_SEE_CRASHED] = {"crashes", TOPIC_STOPS | TOPIC_CATCH_UP | TOPIC_FILES},
    [RP_SEE_COMPACTION] = {"compacts files", TOPIC_FILES},
    [RP_SEE_SIGNED] = {"signs a request", TOPIC_REQUESTS},
    [RP_SEE_JOIN_SAID] = {"sends its join request", TOPIC_ROUTINE},
    [RP_SEE_JOIN_BELIEVED] = {"accepts a join request", TOPIC_CATCH_UP},
    [RP_SEE_GIVEN_UP] = {"is ready without a file that no node has", TOPIC_FILES},
    [RP_SEE_OWED_FOUND] = {"finds that it is missing a file", TOPIC_FILES},
    [RP_SEE_PULL_PAUSED] = {"will retry later", TOPIC_FILES},
    [RP_SEE_HANDOVER_BEGIN] = {"starts handing over the files that only it has", TOPIC_ROUTINE},
    [RP_SEE_LEFT_ALONE] = {"leaves with the only copy", TOPIC_FILES | TOPIC_STOPS},
    [RP_SEE_HANDOVER_END] = {"finishes its handover", TOPIC_STOPS},
    [RP_SEE_ALIAS] = {"continues under an alias", TOPIC_CATCH_UP | TOPIC_CONSENSUS},
    [RP_SEE_FOLDER_REFUSED] = {"exits because its data folder is refused",
                               TOPIC_STOPS | TOPIC_CONSENSUS},
    [RP_SEE_FILE_WAITS] = {"learns of a merge", TOPIC_FILES},
};

/* A successful download is routine, because the arrival of the file already shows it. */
static bool is_routine_outcome(const struct rp_observation *seen)
{
    return rp_view_is(seen->code, "heartbeat") ||
           (seen->kind == RP_SEE_FETCH_END && seen->value == RP_FETCH_OK) ||
           (seen->kind == RP_SEE_PULL_END &&
            (seen->value == RP_PULL_PULLED || seen->value == RP_PULL_PRESENT));
}

/* Returns whether a node gave up on registering or fetching a file. */
static bool observation_is_final_failure(const struct rp_observation *seen)
{
    return (seen->kind == RP_SEE_REGISTER_DONE && seen->error != 0) ||
           (seen->kind == RP_SEE_PULL_END && seen->value == RP_PULL_FAILED);
}

static unsigned observation_topics(const struct rp_observation *seen)
{
    return observation_is_final_failure(seen) ? TOPIC_FILES
           : is_routine_outcome(seen)         ? TOPIC_ROUTINE
                                              : observations[seen->kind].topics;
}

/* Returns a constant phrase that follows the name of the node, such as "has the file". */
static const char *observation_describe(const struct rp_observation *seen)
{
    static const char *const fetch_ends[] = {
        [RP_FETCH_OK] = "has all bytes",
        [RP_FETCH_NOT_ON_PEER] = "learns that the peer does not have the file",
        [RP_FETCH_BAD_OFFSET] = "learns that its resume offset is invalid",
        [RP_FETCH_CHECKSUM_MISMATCH] = "receives bytes with the wrong checksum",
        [RP_FETCH_FAILED] = "gives up on this source",
        [RP_FETCH_CANCELLED] = "cancels the download",
    };
    const char *usual = observations[seen->kind].description;
    switch (seen->kind) {
    case RP_SEE_FETCH_END:
        return seen->value < sizeof fetch_ends / sizeof fetch_ends[0] ? fetch_ends[seen->value]
                                                                      : usual;
    case RP_SEE_PULL_END:
        return seen->value == RP_PULL_FAILED ? "gives up pulling the file" : usual;
    case RP_SEE_REGISTER_DONE: return seen->error != 0 ? "gives up registering the file" : usual;
    case RP_SEE_READY: return seen->value == 0 ? "is no longer ready" : usual;
    case RP_SEE_ABSENT: return seen->value != 0 ? "finds the file damaged" : usual;
    case RP_SEE_LEADER:
        return seen->value2 != 0 ? "leads" : seen->value == 0 ? "knows no leader" : "has a leader";
    case RP_SEE_PUBLISHED: return seen->error != 0 ? "cannot store the file" : usual;
    default: return usual;
    }
}

/* ---- Records ---------------------------------------------------------------------------------- */

static void set_text(lua_State *lua, const char *key, struct rp_view text)
{
    lua_pushlstring(lua, (const char *)text.bytes, text.length_bytes);
    lua_setfield(lua, -2, key);
}

static void set_integer(lua_State *lua, const char *key, lua_Integer value)
{
    lua_pushinteger(lua, value);
    lua_setfield(lua, -2, key);
}

static void set_flag(lua_State *lua, const char *key, bool value)
{
    lua_pushboolean(lua, value);
    lua_setfield(lua, -2, key);
}

static void append_text(lua_State *lua, struct rp_view text)
{
    lua_pushlstring(lua, (const char *)text.bytes, text.length_bytes);
    lua_rawseti(lua, -2, (lua_Integer)lua_rawlen(lua, -2) + 1);
}

/* Pushes a function of witness.lua and its arguments: the witness, and a new record with the time. */
static lua_State *begin_call(const struct witness *witness, const char *function, double time_s)
{
    lua_State *lua = witness->lua;
    sim_lua_push_function(lua, "sim.search.explain.witness", function);
    lua_pushvalue(lua, 1);
    lua_createtable(lua, 0, 16);
    lua_pushnumber(lua, time_s);
    lua_setfield(lua, -2, "time_s");
    return lua;
}

/* A Lua error must not unwind the simulator. The witness keeps the first one as its `error`. */
static void end_call(lua_State *lua)
{
    const int base = lua_gettop(lua) - 3;
    if (lua_pcall(lua, 2, 0, 0) != LUA_OK && lua_getfield(lua, 1, "error") == LUA_TNIL) {
        lua_pop(lua, 1);
        lua_setfield(lua, 1, "error");
    }
    lua_settop(lua, base);
}

static void set_relevance(const struct witness *witness, unsigned topics)
{
    set_text(witness->lua, "relevance",
             rp_view_text((topics & TOPIC_ROUTINE) != 0     ? "routine"
                          : (topics & witness->topics) != 0 ? "property"
                                                            : "other"));
}

/* ---- The network ------------------------------------------------------------------------------ */

static lua_State *begin_passage(const struct witness *witness, const char *function,
                                const struct sim_net_passage *passage)
{
    const double now_s = sim_world_seconds(witness->world, sim_world_true_now(witness->world));
    lua_State *lua = begin_call(witness, function, now_s);
    set_text(lua, "node", sim_net_site_id(sim_world_net(witness->world), passage->from));
    return lua;
}

/* A request is a JSON frame with a unique nonce. */
static void on_bytes(const struct witness *witness, const struct sim_net_passage *passage,
                     struct rp_view sent)
{
    static const char key[] = "\"nonce\":\"";
    const size_t room = sent.length_bytes > RP_NONCE_HEX ? sent.length_bytes - RP_NONCE_HEX : 0;
    const char *found = room == 0
                            ? NULL
                            : memmem(sent.bytes, room < NONCE_OFFSET_MAX ? room : NONCE_OFFSET_MAX,
                                     key, sizeof key - 1);
    if (found != NULL) {
        lua_State *lua = begin_passage(witness, "frame_sent", passage);
        set_text(lua, "nonce", rp_view_make(found + sizeof key - 1, RP_NONCE_HEX));
        end_call(lua);
    }
}

/* Returns NULL for the messages that an idle cluster sends too. */
static const char *describe_raft_message(const struct sim_raft_message *message)
{
    switch (sim_raft_message_kind(message)) {
    case RP_RAFT_APPEND: return sim_raft_entry_count(message) > 0 ? "sends log entries" : NULL;
    case RP_RAFT_VOTE: return "asks for a vote";
    case RP_RAFT_VOTE_RESULT: return "sends its vote";
    case RP_RAFT_SNAPSHOT: return "sends a snapshot";
    case RP_RAFT_TIMEOUT_NOW: return "transfers leadership";
    default: return NULL;
    }
}

static void on_network_send(void *context, const struct sim_net_passage *passage,
                            struct rp_chunk *chunk)
{
    struct witness *witness = context;
    if (passage->connection != 0) {
        on_bytes(witness, passage, rp_chunk_view(*chunk));
        return;
    }
    const struct sim_raft_message *message = sim_pod_raft_message(*chunk);
    const char *description = message != NULL ? describe_raft_message(message) : NULL;
    if (description == NULL) {
        return;
    }
    const bool is_append = sim_raft_message_kind(message) == RP_RAFT_APPEND;
    const bool has_data = is_append || sim_raft_message_kind(message) == RP_RAFT_SNAPSHOT;
    *SIM_APPEND(witness->in_flight) = (struct consensus_message){
        rp_block_retain(chunk->block), passage->to, ++witness->raft_count};
    lua_State *lua = begin_passage(witness, "raft_sent", passage);
    set_text(lua, "peer", sim_net_site_id(sim_world_net(witness->world), passage->to));
    set_text(lua, "description", rp_view_text(description));
    set_integer(lua, "serial", witness->raft_count);
    set_flag(lua, "is_append", is_append);
    set_relevance(witness, TOPIC_CONSENSUS | (has_data ? TOPIC_CATCH_UP : 0));
    for (size_t entry = 0; entry < sim_raft_entry_count(message); entry += 1) {
        append_text(lua, sim_raft_entry_at(message, entry).bytes);
    }
    end_call(lua);
}

/* A Raft message has been delivered or lost once the network has released its reference to it. */
static void find_ended_raft_messages(struct witness *witness)
{
    size_t kept = 0;
    for (size_t at = 0; at < witness->in_flight.count; at += 1) {
        const struct consensus_message message = witness->in_flight.items[at];
        if (message.block->reference_count > 1) {
            witness->in_flight.items[kept++] = message;
            continue;
        }
        lua_State *lua = begin_call(witness, "raft_ended", witness->event_s);
        set_integer(lua, "serial", message.serial);
        set_flag(lua, "is_at_recipient", witness->message_site == message.to);
        end_call(lua);
        rp_block_release(message.block);
    }
    witness->in_flight.count = kept;
}

/* ---- The trace -------------------------------------------------------------------------------- */

static void on_observation(const struct witness *witness, const struct sim_trace_record *record,
                           double now_s)
{
    const struct rp_observation *seen = &record->observation;
    lua_State *lua = begin_call(witness, "observation", now_s);
    set_text(lua, "kind", rp_view_text(rp_observation_name(seen->kind)));
    set_text(lua, "description", rp_view_text(observation_describe(seen)));
    set_text(lua, "node", record->node_id);
    set_text(lua, "peer", seen->peer_id);
    set_text(lua, "path", seen->path);
    set_text(lua, "hash", seen->sha256);
    set_text(lua, "code", seen->code);
    set_integer(lua, "value", (lua_Integer)seen->value);
    set_integer(lua, "lsn", (lua_Integer)seen->lsn);
    set_flag(lua, "has_error", seen->error != 0);
    set_flag(lua, "is_stale", seen->error == RP_ERR_TIME);
    set_flag(lua, "is_failure", observation_is_final_failure(seen));
    set_relevance(witness, observation_topics(seen));
    end_call(lua);
}

static void on_fault(const struct witness *witness, const struct sim_fault_record *fault,
                     double now_s)
{
    lua_State *lua = begin_call(witness, "fault", now_s);
    const bool is_heal = fault->kind == SIM_FAULT_NETWORK;
    set_text(lua, "mark", rp_view_text(is_heal ? "" : sim_fault_mark(fault->kind, false)));
    set_text(lua, "node", fault->node);
    set_text(lua, "text", fault->text);
    set_integer(lua, "id", (lua_Integer)fault->id);
    set_integer(lua, "event_number", witness->event_count);
    set_flag(lua, "is_end", fault->is_end);
    set_flag(lua, "is_oneway", fault->is_oneway);
    lua_pushnumber(lua, witness->event_s);
    lua_setfield(lua, -2, "event_s");
    for (size_t row = 0; row < fault->setting_count; row += 1) {
        append_text(lua, fault->settings[row].key);
        append_text(lua, fault->settings[row].value);
    }
    for (int side = 0; side < 2; side += 1) {
        lua_newtable(lua);
        for (size_t row = 0; row < fault->sides[side].count; row += 1) {
            append_text(lua, fault->sides[side].nodes[row]);
        }
        lua_setfield(lua, -2, side == 0 ? "first_side" : "second_side");
    }
    end_call(lua);
}

/* Passes on the note or mark if its name starts with `prefix`. */
static void pass_on(const struct witness *witness, const struct sim_trace_record *record,
                    const char *prefix, const char *function, double now_s)
{
    if (strncmp(record->name, prefix, strlen(prefix)) == 0) {
        lua_State *lua = begin_call(witness, function, now_s);
        set_text(lua, "name", rp_view_text(record->name + strlen(prefix)));
        set_text(lua, "node", record->node_id);
        set_text(lua, "text", record->data);
        end_call(lua);
    }
}

static void on_trace_record(void *context, const struct sim_trace_record *record)
{
    struct witness *witness = context;
    const char *place = witness->place;
    const double now_s = sim_world_seconds(witness->world, record->time_ns);
    const bool is_late = now_s > witness->failure_s;
    if (is_late && sim_is_loss(place)) {
        /* Later events cannot explain the loss, and an interrupted run still reports it. */
        sim_world_interrupt(witness->world);
    } else if (is_late && sim_limit_at(place) != NULL) {
        return; /* Limits are checked only at the end, so the run must continue. */
    } else if (record->sort == SIM_TRACE_EVENT) { /* The previous event has ended. */
        find_ended_raft_messages(witness);
        witness->event_s = now_s;
        witness->event_count += 1;
        witness->message_site =
            record->event_kind == SIM_EVENT_RAFT_MESSAGE ? record->argument & UINT32_MAX : NO_SITE;
    } else if (record->sort == SIM_TRACE_OBSERVATION) {
        on_observation(witness, record, now_s);
    } else if (record->sort == SIM_TRACE_NOTE) {
        pass_on(witness, record, "life-", "process_changed", witness->event_s);
    } else if (record->fault != NULL) {
        on_fault(witness, record->fault, now_s);
    } else {
        pass_on(witness, record, "phase", "phase", now_s);
        pass_on(witness, record, SIM_LOSS_MARK, "copy_lost", now_s);
    }
}

/* ---- The run ---------------------------------------------------------------------------------- */

static void begin_recording(void *context, struct sim_world *world)
{
    struct witness *witness = context;
    witness->world = world;
    witness->tap = (struct sim_net_tap){.context = witness,
                                        .left = SIM_SITE_NONE,
                                        .right = SIM_SITE_NONE,
                                        .passes = on_network_send,
                                        .is_passive = true};
    sim_trace_listen(sim_world_trace(world),
                     &(struct sim_trace_listener){witness, on_trace_record});
    sim_net_tap(sim_world_net(world), &witness->tap);
}

static void end_recording(void *context)
{
    struct witness *witness = context;
    end_call(begin_call(witness, "failure_reached", witness->event_s));
    find_ended_raft_messages(witness);
    lua_State *lua = begin_call(witness, "finish", witness->event_s);
    set_integer(lua, "event_number", witness->event_count);
    set_integer(lua, "node_count",
                witness->world == NULL ? 0 : (lua_Integer)sim_world_node_count(witness->world));
    end_call(lua);
}

static int run_with_witness(lua_State *lua)
{
    struct witness witness = {.lua = lua, .message_site = NO_SITE};
    witness.topics = property_topics(luaL_checkstring(lua, 2));
    witness.place = luaL_checkstring(lua, 3);
    witness.failure_s = luaL_checknumber(lua, 4);
    lua_pushboolean(lua, (witness.topics & TOPIC_FILES) != 0);
    lua_setfield(lua, 1, "is_about_files");
    shrink_simulate(lua, &(struct shrink_observer){&witness, begin_recording, end_recording});
    free(witness.in_flight.items);
    return 1;
}

void explain_failure(const struct shrink_request *request, json_t *small)
{
    const char *name = sim_json_get_text(json_object_get(small, "failure"), "property");
    enum sim_property property;
    if (sim_property_parse(rp_view_text(name), &property)) {
        (void)json_object_set_new(small, "rule",
                                  json_pack("{ss ss}", "about", sim_property_about(property),
                                            "judged", sim_property_judged(property)));
    }
    const struct shrink_system system = {.request = request, .witness = run_with_witness};
    (void)json_object_update_new(small,
                                 shrink_call(system, "sim.search.explain.explain", "run", small));
}
