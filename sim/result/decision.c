#include "sim/result/decision.h"

#include <stdlib.h>
#include <string.h>

#include "fault/disk.h"
#include "fault/hostile.h"
#include "fault/snapshot.h"
#include "sim/base/memory.h"

/* ---- Variants ----------------------------------------------------------------------------------- */

#define CUT(sides, options) "c.net:partition(" sides ", { " options "for_ = $time })"
static const struct sim_variant cuts[] = {
    [SIM_CUT_HALVES] = {"halves", .lua = CUT("$left, $right", ""), .targets = SIM_TARGET_SIDES,
                        .takes_down = true},
    [SIM_CUT_ISOLATE] = {"isolate", .lua = "c.net:isolate($node, { for_ = $time })",
                         .takes_down = true},
    [SIM_CUT_OUT] = {"one-way-out", .lua = CUT("$left, $right", "oneway = true, "),
                     .takes_down = true},
    [SIM_CUT_IN] = {"one-way-in", .lua = CUT("$right, $left", "oneway = true, "),
                    .takes_down = true},
    [SIM_CUT_PAIR] = {"pair", .lua = CUT("$left, $right", ""), .targets = SIM_TARGET_PAIR},
    [SIM_CUT_PAIR_ONE_WAY] = {"pair-one-way", .lua = CUT("$left, $right", "oneway = true, "),
                              .targets = SIM_TARGET_PAIR},
};

#define KILL(host) "local n = c:node($node) n:kill{ host = " host " } c:sleep($time) n:start()"
static const struct sim_variant kills[] = {
    [SIM_KILL_POD] = {"pod", .lua = KILL("false"), .takes_down = true},
    [SIM_KILL_HOST] = {"host", .lua = KILL("true"), .takes_down = true},
};

#define REPLACE(identity, volume)                                                                  \
    .lua = "c:node($node):replace{ identity = \"" identity "\", volume = \"" volume                \
           "\", grace = $ms, start_delay = $time }",                                               \
    .values = {"grace_ms"}, .takes_down = true
static const struct sim_variant rotations[] = {
    [SIM_ROTATE_STABLE_KEEP] = {"stable-keep", REPLACE("stable", "keep")},
    [SIM_ROTATE_STABLE_LOST] = {"stable-lost", REPLACE("stable", "lost")},
    [SIM_ROTATE_NEW_KEEP] = {"new-keep", REPLACE("new", "keep")},
    [SIM_ROTATE_NEW_LOST] = {"new-lost", REPLACE("new", "lost")},
};
static const struct sim_variant stops[] = {
    {"stop", .lua = "c:node($node):restart{ down = $time, grace = $ms }", .values = {"grace_ms"},
     .drawn = {{1, 30, 1000}}, .takes_down = true},
};
static const struct sim_variant pauses[] = {
    {"pause", .lua = "c:node($node):pause($time)", .takes_down = true},
};

#define CLOCK(set, back)                                                                           \
    "local n = c:node($node) n:clock{ " set " } c:sleep($time) n:clock{ " back " }"
#define SKEW .lua = CLOCK("skew = $ms", "skew = 0, drift_ppm = 0"), .values = {"skew_ms"}
#define JUMP .lua = CLOCK("jump = $ms", "jump = $back"), .values = {"jump_ms"}
#define DRIFT                                                                                      \
    .lua = CLOCK("drift_ppm = $number", "skew = 0, drift_ppm = 0"), .values = {"drift_ppm"}
static const struct sim_variant clocks[] = {
    [SIM_CLOCK_SKEW] = {"skew", SKEW, .drawn = {{1, 140, 1000}}},
    [SIM_CLOCK_JUMP] = {"jump", JUMP, .drawn = {{1, 100000, 1}}},
    [SIM_CLOCK_DRIFT] = {"drift", DRIFT, .drawn = {{20, 500, 1}}},
    [SIM_CLOCK_SKEW_OUTSIDE] = {"skew-outside", SKEW, .drawn = {{310, 7200, 1000}},
                                .takes_down = true},
    [SIM_CLOCK_JUMP_OUTSIDE] = {"jump-outside", JUMP, .drawn = {{310, 7200, 1000}},
                                .takes_down = true},
    [SIM_CLOCK_DRIFT_HARD] = {"drift-hard", DRIFT, .drawn = {{1000, 20000, 1}}},
};

/* By the kind of value that the fault has in fault/disk.h. */
#define DISK(key, text)                                                                            \
    .lua = "local n = c:node($node) n:disk{ " key " = " text " } c:sleep($time) n:disk{ " key      \
           " = false }"
#define DISK_FLAG(key)     DISK(key, "true")
#define DISK_CHANCE(key)   DISK(key, "$chance"), .values = {"per_1024"}, .drawn = {{30, 800, 1}}
#define DISK_DURATION(key) DISK(key, "$ms"), .values = {key "_ms"}, .drawn = {{5, 200, 1}}
#define DISK_PERIOD(key)   DISK(key, "$time")
#define DISK_SIZE(key)     DISK(key, "$number"), .values = {key "_bytes"}, .drawn = {{0, 1 << 20, 1}}

#define DISK_ROW(name, key, value, member, about, explanation, example) {key, DISK_##value(key)},
static const struct sim_variant disks[] = {FAULT_DISK_TABLE(DISK_ROW)};

#define STAT_ERRORS(look)                                                                          \
    .lua = "local n = c:node($node) n:disk{ stat_error = $chance } " look                          \
           " c:sleep($time) n:disk{ stat_error = false }",                                         \
    .values = {"per_1024"}, .drawn = {{1, 4, 256}}
static const struct sim_variant stat_errors[] = {
    [SIM_STAT_SCRUB] = {"scrub", STAT_ERRORS("n:scrub()")},
    [SIM_STAT_RESTART] = {"restart", STAT_ERRORS("n:kill{ host = false } n:start()"),
                          .takes_down = true},
};

#define DAMAGE(name)                                                                               \
    {                                                                                              \
        name,                                                                                      \
            .lua = "local n = c:node($node) n:corrupt($path, { kind = \"" name                     \
                   "\" }) c:sleep($time) n:scrub()",                                               \
            .has_path = true                                                                       \
    }
static const struct sim_variant damages[] = {DAMAGE("flip"), DAMAGE("truncate"), DAMAGE("zero"),
                                             DAMAGE("swap")};
static const struct sim_variant removals[] = {
    {"remove", .lua = "local n = c:node($node) n:remove($path) c:sleep($time) n:scrub()",
     .has_path = true},
};

#define HOSTILE_ROW(name, text, about, explanation)                                                \
    {text, .lua = "c:node($node):hostile{ kind = \"" text "\", p = $chance$after, for_ = $time }", \
     .values = {"per_1024", "after_bytes"}},
static const struct sim_variant hostiles[] = {FAULT_HOSTILE_TABLE(HOSTILE_ROW)};

#define ENDS(call, value, none)                                                                    \
    .lua = "c.net:" call "($left, $right, " value ") c:sleep($time) c.net:" call                   \
           "($left, $right, " none ")",                                                            \
    .targets = SIM_TARGET_ENDS
#define LINK(key, text)    ENDS("link", "{ " key " = " text " }", "{}")
#define LINK_CHANCE(key)   key, LINK(key, "$chance"), .values = {"per_1024"}
#define LINK_DURATION(key) key, LINK(key, "$ms"), .values = {key "_ms"}
#define LINK_ROW(name, key, value, member, low, high, about)                                       \
    {LINK_##value(key), .drawn = {{low, high, 1}}},
static const struct sim_variant links[] = {
    [SIM_LINK_LATENCY] = {"latency", LINK("latency", "$ms"), .values = {"latency_ms"},
                          .drawn = {{5, 300, 1}}},
    [SIM_LINK_JITTER] = {"jitter", LINK("jitter", "$ms"), .values = {"jitter_ms"},
                         .drawn = {{5, 200, 1}}},
    [SIM_LINK_LOSS] = {LINK_CHANCE("loss"), .drawn = {{10, 200, 1}}},
    [SIM_LINK_BANDWIDTH] = {"bandwidth", LINK("bandwidth", "\"$numberB/s\""),
                            .values = {"bytes_per_s"}, .drawn = {{20000, 2000000, 1}}},
    FAULT_LINK_TABLE(LINK_ROW) /* each with its comma */
    {"stall", .lua = "c.net:link($left, $right, { stall = $time })", .targets = SIM_TARGET_ENDS},
};
static const struct sim_variant segments[] = {
    [SIM_SEGMENT_BYTES] = {"bytes", ENDS("segment", "{ sizes = { 1 } }", "{}")},
    [SIM_SEGMENT_SIZES] = {"sizes", ENDS("segment", "{ sizes = { $number, $next } }", "{}"),
                           .values = {"size_bytes", "next_bytes"},
                           .drawn = {{1, 40, 1}, {1, 4000, 1}}},
    [SIM_SEGMENT_COALESCE] = {"coalesce", ENDS("segment", "{ coalesce = true }", "{}")},
};
static const struct sim_variant lates[] = {
    {"late", ENDS("late", "$ms", "0"), .values = {"late_ms"}, .drawn = {{20, 12000, 1}}},
};

#define REFUSE(name)                                                                               \
    {                                                                                              \
        name, .lua = "c.net:" name "($node) c:sleep($time) c.net:" name "($node, false)"           \
    }
static const struct sim_variant refusals[] = {
    [SIM_REFUSE_DIALS] = REFUSE("refuse"), [SIM_REFUSE_BLACKHOLE] = REFUSE("blackhole")};
static const struct sim_variant handles[] = {
    {"reuse", .lua = "c.net:reuse_handles(true) c:sleep($time) c.net:reuse_handles(false)",
     .targets = SIM_TARGET_ALL},
};
#define STALE(reuse)                                                                               \
    .lua = "c.net:stale_dns($time, { reuse = " reuse " }) c:sleep($time) c.net:stale_dns(0)",      \
    .targets = SIM_TARGET_ALL
static const struct sim_variant stale_names[] = {
    [SIM_STALE_NAMES] = {"stale", STALE("false")},
    [SIM_STALE_REUSE] = {"reuse", STALE("true")},
};

/* Asked for, not waited for: under trouble it may not come. */
static const struct sim_variant snapshots[] = {
    [SIM_SNAPSHOT_TAKE] = {"snapshot", .lua = "c:snapshot($node, { wait = false })",
                           .is_instant = true},
    [SIM_SNAPSHOT_TRUNCATE] = {"truncate", .lua = "c:truncate_log{ wait = false }",
                               .targets = SIM_TARGET_ALL, .is_instant = true},
};
#define BAD_SNAPSHOT(kind, restart)                                                                \
    .lua = "local n = c:node($node) n:corrupt_snapshot{ kind = \"" kind "\" } " restart            \
           "c:sleep($time) n:corrupt_snapshot(false) n:start()"
#define BAD_SNAPSHOT_ROW(name, text)                                                               \
    {text, BAD_SNAPSHOT(text, "n:kill{ host = false } n:start() "), .takes_down = true},
static const struct sim_variant bad_snapshots[] = {
    FAULT_SNAPSHOT_TABLE(BAD_SNAPSHOT_ROW) /* each with its comma */
    {"while-running", BAD_SNAPSHOT("flip", "")},
};
static const struct sim_variant leaders[] = {
    [SIM_LEADER_TRANSFER] = {"transfer", .lua = "c:transfer_leader($node, { wait = false })",
                             .is_instant = true},
    [SIM_LEADER_ELECTION] = {"election", .lua = "c:force_election{ wait = false }",
                             .targets = SIM_TARGET_ALL, .is_instant = true},
};

#define FLOOD(attacker, target, kind)                                                              \
    kind,                                                                                          \
        .lua = "c:attacker{" attacker "}:flood(" target ", { kind = \"" kind                       \
               "\", rate = $number, for_ = $time })",                                              \
        .values = {"per_s"}, .drawn = {{5, 40, 1}}
#define STRANGER(kind) FLOOD("", "$node", kind)
#define ROGUE(kind)    FLOOD(" member = $left ", "$right", kind), .targets = SIM_TARGET_PAIR
static const struct sim_variant floods[] = {
    [SIM_STRANGER_REFUSED] = {STRANGER("refused")},
    [SIM_STRANGER_CONNECT] = {STRANGER("connect")},
    [SIM_STRANGER_GARBAGE] = {STRANGER("garbage")},
    [SIM_STRANGER_SLOW_FRAME] = {STRANGER("slow-frame")},
};
static const struct sim_variant rogues[] = {
    [SIM_ROGUE_REFUSED] = {ROGUE("refused")},
    [SIM_ROGUE_FETCHES] = {ROGUE("fetches")},
    [SIM_ROGUE_COMMANDS] = {ROGUE("commands")},
};

/* ---- Kinds -------------------------------------------------------------------------------------- */

#define KIND_ROW(kind, text, about, variants, draw, set, is_undone)                                \
    [kind] = {text, about, variants, sizeof(variants) / sizeof(variants)[0]},
static const struct {
    const char *name, *about;
    const struct sim_variant *variants;
    size_t variant_count;
} kinds[SIM_TROUBLE_COUNT] = {SIM_TROUBLE_TABLE(KIND_ROW)};

const char *sim_trouble_name(enum sim_trouble kind)
{
    return kinds[kind].name;
}

const char *sim_trouble_about(enum sim_trouble kind)
{
    return kinds[kind].about;
}

bool sim_trouble_parse(struct rp_view name, enum sim_trouble *kind_out)
{
    if (rp_view_is(name, "crash")) { /* c:fault_at uses this name. */
        name = rp_view_text(kinds[SIM_TROUBLE_KILL].name);
    }
    for (int kind = 0; kind < SIM_TROUBLE_COUNT; kind += 1) {
        if (rp_view_equal(name, rp_view_text(kinds[kind].name))) {
            *kind_out = (enum sim_trouble)kind;
            return true;
        }
    }
    return false;
}

size_t sim_variant_count(enum sim_trouble kind)
{
    return kinds[kind].variant_count;
}

const struct sim_variant *sim_variant_at(enum sim_trouble kind, size_t variant)
{
    return &kinds[kind].variants[variant];
}

uint32_t sim_decision_left(const struct sim_decision *decision)
{
    if (sim_variant_at(decision->kind, decision->variant)->targets == SIM_TARGET_SIDES) {
        return decision->left_count;
    }
    return decision->node_count > 0 ? 1 : 0;
}

/* ---- Records ---------------------------------------------------------------------------------- */

void sim_decision_add_node(struct sim_decision *decision, struct rp_view node_id)
{
    decision->nodes =
        sim_must(realloc(decision->nodes, (decision->node_count + 1) * sizeof(char *)));
    decision->nodes[decision->node_count++] = sim_copy_view(node_id);
}

void sim_decision_copy(const struct sim_decision *source, struct sim_decision *target)
{
    *target = *source;
    target->nodes = NULL;
    target->node_count = 0;
    target->path = source->path == NULL ? NULL : sim_copy_text(source->path);
    for (uint32_t row = 0; row < source->node_count; row += 1) {
        sim_decision_add_node(target, rp_view_text(source->nodes[row]));
    }
}

void sim_decision_clear(struct sim_decision *decision)
{
    for (uint32_t row = 0; row < decision->node_count; row += 1) {
        free(decision->nodes[row]);
    }
    free(decision->nodes);
    free(decision->path);
    memset(decision, 0, sizeof *decision);
}
