/* The tables of calls in this folder, and what other files need of their implementations. */
#ifndef REPLISIM_SIM_SCRIPT_CALLS_CALLS_H
#define REPLISIM_SIM_SCRIPT_CALLS_CALLS_H

#include "fault/disk.h"
#include "fault/hostile.h"
#include "sim/script/scheduler/script_prevented.h"
#include "sim/script/scheduler/script_story.h"

extern const struct script_call script_check_calls[], script_clients_calls[],
    script_cluster_calls[], script_compact_calls[], script_consensus_calls[], script_disk_calls[],
    script_flush_calls[], script_further_cluster_calls[], script_hostile_calls[],
    script_nemesis_calls[], script_net_calls[], script_node_calls[], script_propose_calls[],
    script_reconcile_calls[], script_rng_calls[];

/* The options of n:disk, n:clock and n:hostile are read into these structs, in simulations and in drills. */
struct script_disk_options {
    bool is_any; /* false for an empty table, which ends all disk faults */
    struct script_disk_change {
        bool is_given, is_set; /* The fault begins if is_set, and ends otherwise. */
        uint64_t value;
    } changes[FAULT_DISK_COUNT];
    rp_time_ns duration_ns; /* 0 without `for_`, as in the next two */
};
struct script_clock_options {
    bool has_skew, has_jump, has_drift;
    int64_t skew_ns, jump_ns, drift_ppm;
    rp_time_ns duration_ns;
};
struct script_hostile_options {
    struct fault_hostile_spec spec;
    rp_time_ns duration_ns;
};

/* The row of the option `for_`. It is read last, so that a range does not shift the draws of other options. */
#define SCRIPT_FOR(...)                                                                            \
    {                                                                                              \
        "for_", SCRIPT_DURATION, .to = __VA_ARGS__, .read = script_read_fault_duration, .pass = 2  \
    }

#define SCRIPT_GRACE_NS (30 * RP_NS_PER_S) /* the default of the option `grace` */

/* Returns true if a call that polls has waited for `limit_ns`. `since` is 0 at first, and is passed on as the context
 * of each sleep. */
bool script_has_waited(lua_State *lua, lua_KContext *since, rp_time_ns limit_ns);
/* A call that follows a flush polls until the path is registered, for at most a minute. Returns true while it should
 * sleep for SCRIPT_REGISTERED_POLL_NS. */
#define SCRIPT_REGISTERED_POLL_NS (5 * RP_NS_PER_MS)
bool script_awaits_registration(lua_State *lua, struct rp_view path, lua_KContext *since);
/* Sleeps briefly while a node is down and continues in `again`, so that a workload survives restarts. If the
 * scenario's `run` function itself waits for five minutes, the property `liveness` is violated with `reason`. */
int script_wait_for_process(lua_State *lua, const char *reason, lua_KContext since,
                            lua_KFunction again);
/* Returns 0, or the result of script_prevented if the node is a reader whose files the leader would not register. */
int script_refuse_reader(lua_State *lua, struct sim_pod *pod);
/* Returns true if a flush, a merge or n:put has made a file with this path in the pod's cluster. */
bool script_has_made(struct sim_pod *pod, struct rp_view path);
/* Returns the result of script_prevented for a receiver that a pod with another name has replaced. */
int script_refuse_gone_self(lua_State *lua);
/* Pushes the bytes of the command that the table at `fields` describes. Missing fields get the values that `pod`
 * would use. Errors begin with `call`. */
void script_push_command(lua_State *lua, struct sim_pod *pod, int fields, const char *call);

#endif
