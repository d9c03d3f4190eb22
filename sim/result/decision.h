/* One decision of random trouble (sim/nemesis/nemesis.h): what goes wrong, where, when and for how long.
 *
 * A decision holds everything that was drawn for it, and nothing of it depends on another one. So a
 * list of them can be replayed, and any of them left out or weakened while the others stay as they
 * were: that is how a failing run is made smaller. */
#ifndef REPLISIM_SIM_RESULT_DECISION_H
#define REPLISIM_SIM_RESULT_DECISION_H

#include "fault/link.h"
#include "protocol/base/types.h"

/* X(name, text, about, variants, draw, set, is_undone): the kinds of random trouble. `variants` is a
 * table of decision.c. `draw` (nemesis_draw.c) draws whom it happens to and what the variant's row has no
 * bounds for; `set` (nemesis_apply.c) does it and, if `is_undone`, ends it: other kinds end by
 * themselves. Append only: random draws and the trace hold the numbers. */
#define SIM_TROUBLE_TABLE(X)                                                                       \
    X(SIM_TROUBLE_PARTITION, "partition", "nodes cannot reach each other", cuts, name_targets,     \
      set_partition, false)                                                                        \
    X(SIM_TROUBLE_KILL, "kill", "a process or its host dies, and starts again", kills,             \
      name_targets, set_killed, true)                                                              \
    X(SIM_TROUBLE_ROTATE, "rotate", "a pod is rescheduled: identity and volume vary", rotations,   \
      draw_rotation, set_replaced, false)                                                          \
    X(SIM_TROUBLE_PAUSE, "pause", "a process is frozen", pauses, name_targets, set_paused, false)  \
    X(SIM_TROUBLE_CLOCK, "clock", "a wall clock is skewed, jumps or drifts", clocks, draw_clock,   \
      set_clock, true)                                                                             \
    X(SIM_TROUBLE_DISK, "disk", "a disk fails, lies or is slow", disks, name_targets, set_disk,    \
      true)                                                                                        \
    X(SIM_TROUBLE_CORRUPT, "corrupt", "a stored file is damaged", damages, draw_file, set_damaged, \
      true)                                                                                        \
    X(SIM_TROUBLE_HOSTILE, "hostile", "a member answers fetches wrongly", hostiles, draw_hostile,  \
      set_hostile, false)                                                                          \
    X(SIM_TROUBLE_LINK, "link", "links lose, delay, corrupt or reset", links, name_targets,        \
      set_links, true)                                                                             \
    X(SIM_TROUBLE_STOP, "stop", "a node is stopped gracefully, and starts again", stops,           \
      name_targets, set_replaced, false)                                                           \
    X(SIM_TROUBLE_REMOVE, "remove", "a stored file vanishes", removals, draw_file, set_damaged,    \
      true)                                                                                        \
    X(SIM_TROUBLE_SNAPSHOT, "snapshot",                                                            \
      "a node takes a snapshot, or all nodes also drop the log before it", snapshots,              \
      draw_consensus, set_snapshot, false)                                                         \
    X(SIM_TROUBLE_LEADER, "leader", "the leadership moves or is lost", leaders, draw_consensus,    \
      set_leader, false)                                                                           \
    X(SIM_TROUBLE_SEGMENT, "segment", "connections split their data into different segments",      \
      segments, draw_segment, set_links, true)                                                     \
    X(SIM_TROUBLE_LATE, "late", "data and disconnects arrive late", lates, name_targets,           \
      set_links, true)                                                                             \
    X(SIM_TROUBLE_REFUSE, "refuse", "connections to a node are refused or never answered",         \
      refusals, name_targets, set_inbound, true)                                                   \
    X(SIM_TROUBLE_HANDLES, "handles", "connection handles are reused immediately", handles,        \
      name_targets, set_handles, true)                                                             \
    X(SIM_TROUBLE_STALE_DNS, "stale_dns", "names of replaced pods resolve to old addresses",       \
      stale_names, name_targets, set_stale_names, true)                                            \
    X(SIM_TROUBLE_BAD_SNAPSHOT, "bad_snapshot", "a stored snapshot of the manifest is damaged",    \
      bad_snapshots, name_targets, set_bad_snapshot, true)                                         \
    X(SIM_TROUBLE_STAT_ERROR, "stat_error",                                                        \
      "a disk fails to stat its files while the node checks them", stat_errors, name_targets,      \
      set_stat_errors, true)                                                                       \
    X(SIM_TROUBLE_FLOOD, "flood",                                                                  \
      "an unauthenticated peer floods a node with connections or refused requests", floods,        \
      name_targets, set_flood, false)                                                              \
    X(SIM_TROUBLE_ROGUE, "rogue", "a member forges and signs fetches and commands in any name",    \
      rogues, draw_rogue, set_rogue, false)

#define SIM_TROUBLE_ENUM(name, text, about, variants, draw, set, is_undone) name,
enum sim_trouble { SIM_TROUBLE_TABLE(SIM_TROUBLE_ENUM) SIM_TROUBLE_COUNT };
#undef SIM_TROUBLE_ENUM

const char *sim_trouble_name(enum sim_trouble kind);
const char *sim_trouble_about(enum sim_trouble kind);
bool sim_trouble_parse(struct rp_view name, enum sim_trouble *kind_out);

/* Which nodes a decision names. */
enum sim_targets {
    SIM_TARGET_NODE,
    SIM_TARGET_PAIR,  /* two nodes */
    SIM_TARGET_SIDES, /* two or more, of which the first left_count are the left side */
    SIM_TARGET_ENDS,  /* up to two: one stands for its links to all others, none for all links */
    SIM_TARGET_ALL    /* none: it is of the whole cluster */
};

/* One form of a kind. */
#define SIM_DECISION_VALUE_MAX 2
struct sim_variant {
    const char *name;
    const char *lua;                            /* the call: decision_lua.c */
    const char *values[SIM_DECISION_VALUE_MAX]; /* names of its numbers; NULL: it has none */
    /* Its numbers are drawn from low to high, in steps of `step`. Zeroes: not so. */
    struct {
        uint32_t low, high, step;
    } drawn[SIM_DECISION_VALUE_MAX];
    enum sim_targets targets;
    bool takes_down; /* the node is down, frozen or cut off alone meanwhile */
    bool is_instant; /* done at once; else it lasts for its duration */
    bool has_path;
};
size_t sim_variant_count(enum sim_trouble kind);
const struct sim_variant *sim_variant_at(enum sim_trouble kind, size_t variant);

/* By name, in the order of their tables. Those of a disk are enum fault_disk_kind. Those of a bad snapshot are enum
 * fault_snapshot_kind, each with a restart, and then a flip without one. */
enum sim_partition_variant {
    SIM_CUT_HALVES,
    SIM_CUT_ISOLATE,
    SIM_CUT_OUT,
    SIM_CUT_IN,
    SIM_CUT_PAIR,
    SIM_CUT_PAIR_ONE_WAY
};
enum sim_kill_variant { SIM_KILL_POD, SIM_KILL_HOST };
enum sim_rotate_variant {
    SIM_ROTATE_STABLE_KEEP,
    SIM_ROTATE_STABLE_LOST,
    SIM_ROTATE_NEW_KEEP,
    SIM_ROTATE_NEW_LOST
};
enum sim_clock_variant {
    SIM_CLOCK_SKEW,
    SIM_CLOCK_JUMP,
    SIM_CLOCK_DRIFT,
    SIM_CLOCK_SKEW_OUTSIDE, /* beyond the authenticator's tolerance */
    SIM_CLOCK_JUMP_OUTSIDE,
    SIM_CLOCK_DRIFT_HARD
};
#define SIM_LINK_VARIANT(name, ...) SIM_LINK_##name,
enum sim_link_variant {
    SIM_LINK_LATENCY,
    SIM_LINK_JITTER,
    SIM_LINK_LOSS,
    SIM_LINK_BANDWIDTH,
    FAULT_LINK_TABLE(SIM_LINK_VARIANT) /* each with its comma */
    SIM_LINK_STALL
};
enum sim_snapshot_variant { SIM_SNAPSHOT_TAKE, SIM_SNAPSHOT_TRUNCATE };
enum sim_stat_variant { SIM_STAT_SCRUB, SIM_STAT_RESTART };
enum sim_leader_variant { SIM_LEADER_TRANSFER, SIM_LEADER_ELECTION };
enum sim_segment_variant { SIM_SEGMENT_BYTES, SIM_SEGMENT_SIZES, SIM_SEGMENT_COALESCE };
enum sim_refuse_variant { SIM_REFUSE_DIALS, SIM_REFUSE_BLACKHOLE };
enum sim_stale_variant { SIM_STALE_NAMES, SIM_STALE_REUSE };
enum sim_flood_variant {
    SIM_STRANGER_REFUSED,
    SIM_STRANGER_CONNECT,
    SIM_STRANGER_GARBAGE,
    SIM_STRANGER_SLOW_FRAME
};
enum sim_rogue_variant { SIM_ROGUE_REFUSED, SIM_ROGUE_FETCHES, SIM_ROGUE_COMMANDS };

/* Strings and lists are owned (libc). */
struct sim_decision {
    uint32_t index;  /* in the run that drew it, from 0 */
    uint32_t source; /* which nemesis of the run, from 0 */
    enum sim_trouble kind;
    uint32_t variant;
    bool is_applied; /* false: at its time there was nothing that it could be done to */
    rp_time_ns at_ns, duration_ns; /* virtual time since 0; whole milliseconds */
    char **nodes;                  /* ids; none: all nodes */
    uint32_t node_count;
    uint32_t left_count; /* of a cut into two sides: that many first ones are the left side */
    int64_t values[SIM_DECISION_VALUE_MAX];
    char *path; /* of corrupt and remove; may hold any byte but NUL */
};

void sim_decision_copy(const struct sim_decision *source, struct sim_decision *target);
void sim_decision_clear(struct sim_decision *decision);
/* Adds a copy of the id. */
void sim_decision_add_node(struct sim_decision *decision, struct rp_view node_id);

/* The nodes before it are the left end of what is done between nodes, the others the right one. */
uint32_t sim_decision_left(const struct sim_decision *decision);

/* The decision in the words of the scenario API, one line without its end: c:at(12.5, function() ...
 * end). A story of such lines brings the same trouble about. Owned by the caller (free); NULL: out of
 * memory. */
char *sim_decision_lua(const struct sim_decision *decision);

#endif
