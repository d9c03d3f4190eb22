/* Passes what happens in a run to witness.lua, until the run fails. */
#define _GNU_SOURCE /* memmem */
#include "sim/tools/search/explain/explain.h"

#include <stdlib.h>

#include "protocol/decision.h"
#include "protocol/limits.h"
#include "protocol/manifest/command_decode.h"
#include "sim/base/alloc.h"
#include "sim/base/json_value.h"
#include "sim/base/lua/host.h"
#include "sim/base/memory.h"
#include "sim/truth/loss.h"
#include "sim/truth/truth.h"
#include "sim/cluster/pod.h"
#include "sim/cluster/volume_snapshot.h"
#include "sim/cluster/world.h"
#include "sim/ports/consensus/raft_wire.h"
#include "sim/engine/fault_record.h"
#include "sim/ports/net/net.h"
#include "sim/result/expect.h"
#include "sim/run/run.h"
#include "sim/run/state.h"
#include "sim/tools/search/shrink/trial.h"

#define NONCE_OFFSET_MAX 4096
#define STATE_COUNT_MAX  200 /* nodes that are described at the failure */
#define TOLERANCE_S      1e-7
#define NO_SITE          UINT64_MAX

struct consensus_message {
    struct rp_block *block; /* owned reference */
    sim_site to;
    lua_Integer serial;
};

struct witness {
    lua_State *lua;               /* The first value on its stack is an explain.Witness. */
    const char *property, *place; /* how and when the run fails */
    double failure_s;
    /* The `course` (native.lua) of this run so far, and that with which it crashes, or 0. */
    const uint64_t *course;
    uint64_t crash_course;
    bool has_failed;         /* Nothing is recorded from then on. */
    struct sim_world *world; /* borrowed */
    struct sim_net_tap tap;
    SIM_ARRAY(struct consensus_message) in_flight;
    lua_Integer raft_count, event_count;
    /* The time of the running simulator event, and its destination if it delivers a Raft message. */
    double event_s;
    uint64_t message_site;
};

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

/* Leaves an empty text out, as sim_lua_push_observation does. */
static void set_optional(lua_State *lua, const char *key, struct rp_view text)
{
    if (text.length_bytes != 0) {
        set_text(lua, key, text);
    }
}

/* Pushes a function of witness.lua and its arguments: the witness, and a new record with the time and the fields of the
 * observation, which may be NULL. */
static lua_State *begin_call_with(const struct witness *witness, const char *function,
                                  double time_s, const struct rp_observation *seen)
{
    lua_State *lua = witness->lua;
    sim_lua_push_function(lua, "sim.tools.search.explain.witness", function);
    lua_pushvalue(lua, 1);
    if (seen != NULL) {
        sim_lua_push_observation(lua, seen);
    } else {
        lua_createtable(lua, 0, 16);
    }
    lua_pushnumber(lua, time_s);
    lua_setfield(lua, -2, "time_s");
    return lua;
}

static lua_State *begin_call(const struct witness *witness, const char *function, double time_s)
{
    return begin_call_with(witness, function, time_s, NULL);
}

static double seconds_now(const struct witness *witness)
{
    return sim_world_seconds(witness->world, sim_world_true_now(witness->world));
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

/* ---- The network ------------------------------------------------------------------------------ */

static lua_State *begin_passage(const struct witness *witness, const char *function,
                                const struct sim_net_passage *passage)
{
    lua_State *lua = begin_call(witness, function, seconds_now(witness));
    set_text(lua, "node", sim_net_site_id(sim_world_net(witness->world), passage->from));
    return lua;
}

/* A request is a JSON frame with a unique `nonce` or `auth_nonce`. */
static void on_bytes(const struct witness *witness, const struct sim_net_passage *passage,
                     struct rp_view sent)
{
    static const char key[] = "nonce\":\"";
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
    const struct raft_message *body = &message->wire.body;
    switch (sim_raft_message_kind(message)) {
    case RP_RAFT_APPEND: return sim_raft_entry_count(message) > 0 ? "sends log entries" : NULL;
    case RP_RAFT_VOTE:
        return body->request_vote.pre_vote ? "asks whether it could win term $term"
                                           : "asks for a vote in term $term";
    case RP_RAFT_VOTE_RESULT:
        return body->request_vote_result.vote_granted ? "grants its vote in term $term"
                                                      : "denies its vote in term $term";
    case RP_RAFT_SNAPSHOT: return "sends a snapshot";
    case RP_RAFT_TIMEOUT_NOW: return "transfers leadership";
    default: return NULL;
    }
}

static void on_network_send(void *context, const struct sim_net_passage *passage,
                            struct rp_chunk *chunk)
{
    struct witness *witness = context;
    if (witness->has_failed) {
        return;
    }
    if (passage->connection != 0) {
        on_bytes(witness, passage, rp_chunk_view(*chunk));
        return;
    }
    const struct sim_raft_message *message = sim_pod_raft_message(*chunk);
    const char *description = message != NULL ? describe_raft_message(message) : NULL;
    if (description == NULL) {
        return;
    }
    const enum rp_raft_kind kind = sim_raft_message_kind(message);
    const struct raft_message *body = &message->wire.body;
    *SIM_APPEND(witness->in_flight) = (struct consensus_message){
        rp_block_retain(chunk->block), passage->to, ++witness->raft_count};
    lua_State *lua = begin_passage(witness, "raft_sent", passage);
    set_text(lua, "peer", sim_net_site_id(sim_world_net(witness->world), passage->to));
    set_text(lua, "text", rp_view_text(description));
    set_integer(lua, "serial", witness->raft_count);
    set_flag(lua, "has_entries", kind == RP_RAFT_APPEND || kind == RP_RAFT_SNAPSHOT);
    set_integer(lua, "term",
                (lua_Integer)(kind == RP_RAFT_VOTE ? body->request_vote.term
                                                   : body->request_vote_result.term));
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

/* ---- Observations and decisions --------------------------------------------------------------- */

static void set_peer_by_raft_id(const struct witness *witness, uint64_t raft_id)
{
    for (size_t index = 0; raft_id != 0 && index < sim_world_pod_count(witness->world);
         index += 1) {
        const struct sim_pod *pod = sim_world_pod_at(witness->world, index);
        struct sim_pod_log log;
        if (sim_pod_log(pod, &log) && log.raft_id == raft_id) {
            set_text(witness->lua, "peer", sim_pod_label(pod));
        }
    }
}

static void on_observation(const struct witness *witness, const struct sim_trace_record *record,
                           double now_s)
{
    const struct rp_observation *seen = &record->observation;
    lua_State *lua = begin_call_with(witness, "observation", now_s, seen);
    set_text(lua, "node", record->node_id);
    set_peer_by_raft_id(witness, seen->kind == RP_SEE_LEADER ? seen->value : 0);
    end_call(lua);
}

/* Pushes a table whose items are the command's operations on files. */
static void push_command(lua_State *lua, struct rp_view bytes)
{
    const struct rp_command *command = NULL;
    sim_must_succeed(rp_command_decode(sim_libc_alloc(), 0, bytes, &command));
    lua_newtable(lua);
    set_integer(lua, "type", command->type);
    set_flag(lua, "is_malformed", command->error != 0);
    set_optional(lua, "subject", command->node != NULL ? command->node->id : command->node_id);
    set_optional(lua, "state", command->new_state);
    for (size_t row = 0; row < command->operation_count; row += 1) {
        const struct rp_command_operation *operation = &command->operations[row];
        const struct rp_file_entry *entry = operation->entry;
        lua_newtable(lua);
        set_integer(lua, "type", operation->type);
        set_text(lua, "path", entry != NULL ? entry->path : operation->path);
        set_optional(lua, "sha256", entry != NULL ? entry->sha256 : operation->sha256);
        set_optional(lua, "successor", operation->replaced_by);
        set_flag(lua, "is_merge_output", operation->replaces != 0);
        set_flag(lua, "takes_back", operation->takes_back);
        lua_rawseti(lua, -2, (lua_Integer)row + 1);
    }
    rp_command_release(command);
}

static void on_decided(void *context, struct sim_pod *pod, const struct rp_decision *decision)
{
    const struct witness *witness = context;
    if (witness->has_failed) {
        return;
    }
    /* This kind of observation has only one field, the name of the error. */
    const struct rp_observation failed = {RP_SEE_STORE_FAILED, .error = decision->error};
    lua_State *lua = begin_call_with(witness, "decision", seconds_now(witness), &failed);
    set_text(lua, "node", sim_pod_label(pod));
    set_text(lua, "file", rp_view_text(decision->file));
    set_text(lua, "function", rp_view_text(decision->function));
    set_integer(lua, "line", decision->line);
    set_optional(lua, "text", rp_view_text(decision->text));
    set_optional(
        lua, "explains",
        rp_view_text(decision->text == NULL ? rp_observation_name(decision->explains) : NULL));
    set_optional(lua, "path", decision->path);
    set_optional(lua, "successor", decision->successor);
    set_optional(lua, "reason", decision->reason);
    set_integer(lua, "amount", (lua_Integer)decision->number);
    set_peer_by_raft_id(witness, decision->raft_id);
    if (decision->command.length_bytes != 0) {
        push_command(lua, decision->command);
        lua_setfield(lua, -2, "command");
    }
    end_call(lua);
}

/* ---- The trace -------------------------------------------------------------------------------- */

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

static void reach_failure(struct witness *witness, double now_s)
{
    const size_t pod_count = sim_world_pod_count(witness->world);
    json_t *states = json_array();
    for (size_t index = 0; index < pod_count && index < STATE_COUNT_MAX; index += 1) {
        json_array_append_new(states, sim_pod_describe(sim_world_pod_at(witness->world, index)));
    }
    witness->has_failed = true;
    find_ended_raft_messages(witness);
    lua_State *lua = begin_call(witness, "failure_reached", now_s);
    set_integer(lua, "event_number", witness->event_count);
    set_integer(lua, "node_count", (lua_Integer)sim_world_node_count(witness->world));
    sim_lua_push_json(lua, states);
    lua_setfield(lua, -2, "states");
    end_call(lua);
    json_decref(states);
}

/* Returns whether the record reports the violation that is being explained. */
static bool is_failure(const struct witness *witness, const struct sim_trace_record *record)
{
    if (record->sort != SIM_TRACE_NOTE || strcmp(record->name, "violation") != 0) {
        return false;
    }
    const struct sim_result *result = sim_world_result(witness->world);
    const struct sim_violation *last = &result->violations[result->violation_count - 1];
    return strcmp(last->place, witness->place) == 0 &&
           rp_view_is(record->data, witness->property) &&
           (double)last->time_ns / 1e9 >= witness->failure_s - TOLERANCE_S;
}

static void on_trace_record(void *context, const struct sim_trace_record *record)
{
    struct witness *witness = context;
    const double now_s = sim_world_seconds(witness->world, record->time_ns);
    if (witness->has_failed) {
        /* A loss or a limit is judged only when the run ends. The report comes from an earlier run. */
        sim_world_interrupt(witness->world);
    } else if (is_failure(witness, record)) {
        reach_failure(witness, seconds_now(witness));
    } else if (now_s > witness->failure_s + TOLERANCE_S) {
        reach_failure(witness, witness->failure_s);
    } else if (record->sort == SIM_TRACE_EVENT) { /* The previous event has ended. */
        find_ended_raft_messages(witness);
        witness->event_s = now_s;
        witness->event_count += 1;
        witness->message_site =
            record->event_kind == SIM_EVENT_RAFT_MESSAGE ? record->argument & UINT32_MAX : NO_SITE;
    } else if (record->sort == SIM_TRACE_OBSERVATION) {
        on_observation(witness, record, now_s);
        if (witness->crash_course != 0 && *witness->course == witness->crash_course) {
            /* The run cannot be stopped within this event, so it is abandoned. Its process ends soon. */
            reach_failure(witness, now_s);
            lua_pushliteral(witness->lua, "the run is about to crash");
            lua_error(witness->lua);
        }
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
    sim_world_watch_reasons(world, (struct sim_reason_watch){witness, on_decided});
}

static void end_recording(void *context)
{
    struct witness *witness = context;
    if (!witness->has_failed && witness->world != NULL) {
        reach_failure(witness, witness->event_s);
    }
}

static int run_with_witness(lua_State *lua)
{
    struct witness witness = {.lua = lua, .message_site = NO_SITE};
    witness.property = luaL_checkstring(lua, 2);
    witness.place = luaL_checkstring(lua, 3);
    witness.failure_s = luaL_checknumber(lua, 4);
    witness.crash_course = (uint64_t)luaL_checkinteger(lua, 5);
    witness.course = shrink_system_of(lua)->course;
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
                                  json_pack("{ss}", "about", sim_property_about(property)));
    }
    const struct shrink_system system = {.request = request, .witness = run_with_witness};
    (void)json_object_update_new(
        small, shrink_call(system, "sim.tools.search.explain.explain", "run", small));
}

void explain_conclude(json_t *explanation, json_t *diagnosis)
{
    (void)json_object_set_new(explanation, "diagnosis", json_pack("o?", diagnosis));
    (void)json_object_update_new(explanation, shrink_call((struct shrink_system){0},
                                                          "sim.tools.search.explain.explain",
                                                          "conclude", explanation));
}
