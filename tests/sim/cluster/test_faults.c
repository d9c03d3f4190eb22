/* Faults as scenarios set them: each row is a run of a story in tests/sim/stories, which checks that
 * the fault changes an outcome and that its end ends that; every property must hold in it too. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/cluster/world_state.h"
#include "sim/result/result.h"
#include "sim/script/script.h"
#include "sim/workload/consensus_control.h"
#include "tests/lib/test.h"

/* ---- Helpers ------------------------------------------------------------------------------------ */

/* `words`: the story's file, then "key=value", separated by blanks. */
static void run(const char *words, uint64_t seed, char fingerprint_out[33])
{
    char path[512], copy[256];
    const char *sets[8];
    size_t set_count = 0;
    (void)snprintf(copy, sizeof copy, "%s", words);
    char *rest = copy;
    const char *story = strtok_r(rest, " ", &rest);
    (void)snprintf(path, sizeof path, REPLISIM_SOURCE_DIR "/tests/sim/stories/%s.lua", story);
    for (char *word; (word = strtok_r(rest, " ", &rest)) != NULL;) {
        sets[set_count++] = word;
    }
    struct script_options options = {
        .path = path, .sets = sets, .set_count = set_count, .seed = seed};
    struct script_outcome outcome;
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    const struct sim_result *result = outcome.result;
    ck_assert_msg(
        outcome.end == SCRIPT_END_PASS, "%s: %s %s: %s", words, outcome.error,
        result != NULL && result->violation_count > 0 ? result->violations[0].property : "",
        result != NULL && result->violation_count > 0 ? result->violations[0].detail : "");
    if (fingerprint_out != NULL) {
        sim_fingerprint_text(result->fingerprint, fingerprint_out);
    }
    script_outcome_clear(&outcome);
}

/* ---- Tables --------------------------------------------------------------------------------------- */

static const char *const stories[] = {
    "attack story=tamper",
    "attack story=drop",
    "attack story=left_on",
    "attack story=forms",
    "attack story=pieces",
    "attack story=kinds",
    "attack story=tls tls=true",
    "attack story=send readers=2",
    "attack story=consensus readers=4",
    "attack story=flood kind=connect",
    "attack story=flood kind=garbage",
    "attack story=flood kind=slow-frame",
    "damage_in_queue",
    "damage_settled",
    "scrub_of_a_fresh_node",
    "deleted_under_a_rewrite",
    "rewritten_while_it_waits",
    "stand_in_removed_under_a_check",
    "successors_without_a_majority",
    "../../../scenarios/consensus/forced_before_a_merge has_output=false",
    "registration story=put",
    "registration story=two_writers",
    "registration story=one_writer",
    "registration story=late_repetition",
    "registration story=old_rewrite",
    "registration story=no_memory",
    "registration story=name_of_output",
    "registration story=name_of_output delay=100ms",
    "registration story=name_of_output delay=300ms",
    "written_over",
    "written_over identity=new",
    "stuck_in_backoff",
    "progress case=constant_scrub",
    "progress case=frequent_reconciliation",
    "progress case=short_serve_timeout",
    "progress case=propose_while_stopping",
    "progress case=late_heartbeats",
    "progress case=stale_by_deleted_file",
    "progress case=walk_without_memory",
    "progress case=frozen",
    "progress case=lost_after_catch_up",
    "progress case=lost_file_reconciled",
    "disk story=full",
    "disk story=free",
    "disk story=slow",
    "disk story=stuck",
    "disk story=stuck_ends",
    "disk story=read_error",
    "disk story=write_error",
    "disk story=short_write",
    "disk story=sync_error",
    "disk story=stat_error",
    "disk story=list_error",
    "disk story=no_append release=arc",
    "disk story=several",
    "disk story=added",
    "disk story=lie_about_sync",
    "disk story=lose_unsynced",
    "fault_under_load fault=reorder",
    "fault_under_load fault=no_timestamps",
    "fault_under_load fault=mismatch",
    "memory story=apply",
    "memory story=deletion",
    "memory story=new_peer",
    "memory story=flush",
    "memory story=catch_up",
    "disk_moved identity=stable volume=keep",
    "disk_moved identity=stable volume=lost",
    "disk_moved identity=new volume=keep",
    "disk_moved identity=new volume=lost",
    "disk_moved identity=stable volume=keep rotated=true",
    "disk_moved identity=stable volume=lost rotated=true",
    "disk_moved identity=new volume=keep rotated=true",
    "disk_moved identity=new volume=lost rotated=true",
    "disk_moved identity=stable volume=keep ordered=true",
    "disk_moved identity=stable volume=lost ordered=true",
    "disk_moved identity=new volume=keep ordered=true",
    "disk_moved identity=new volume=lost ordered=true",
    "disk_moved identity=new volume=keep ordered=true free=0B old=1GiB",
    "network story=latency",
    "network story=jitter",
    "network story=bandwidth",
    "network story=loss",
    "network story=stall",
    "network story=late",
    "network story=partition",
    "network story=oneway",
    "network story=isolate",
    "network story=refuse",
    "network story=blackhole",
    "network story=reset",
    "network story=corrupt",
    "network story=segment",
    "network story=duplicate",
    "network story=stale_dns",
    "network story=reuse readers=2",
    "hostile story=chance",
    "hostile story=paths",
    "hostile story=time",
    "hostile story=left_on",
    "hostile story=contained kind=corrupt-body",
    "hostile story=contained kind=stall",
    "hostile story=contained kind=never-ack",
    "hostile story=contained kind=bad-offset-lie",
    "hostile kind=corrupt-body mismatch=true",
    "hostile kind=corrupt-body mismatch=true after=100000",
    "hostile kind=self-consistent-forgery mismatch=true",
    "hostile kind=short-body",
    "hostile kind=long-body mismatch=true after=100",
    "hostile kind=wrong-hash mismatch=true",
    "hostile kind=wrong-size",
    "hostile kind=negative-size",
    "hostile kind=huge-size",
    "hostile kind=wrong-offset",
    "hostile kind=stall",
    "hostile kind=slow-drip",
    "hostile kind=garbage-frame",
    "hostile kind=huge-frame",
    "hostile kind=zero-frame",
    "hostile kind=wrong-type",
    "hostile kind=malformed-json",
    "hostile kind=not-found-lie",
    "hostile kind=manifest-lie",
    "hostile kind=auth-lie",
    "hostile kind=bad-offset-lie",
    "hostile kind=legacy-error-near-miss",
    "hostile kind=close-early",
    "hostile kind=close-early after=4000",
    "hostile kind=reset",
    "hostile kind=reset after=4000",
    "hostile kind=never-ack",
};

/* ---- Tests ---------------------------------------------------------------------------------------- */

/* docs/reference/calls.md: the fault does what the page says, with each seed. */
TEST(fault_changes_an_outcome, .end = ROWS(stories))
{
    run(stories[_i], 1, NULL);
    run(stories[_i], 2, NULL);
}

/* One seed gives one run, faults included; another gives another. */
TEST(faults_come_from_the_seed, .end = 3)
{
    static const char *const drawn[] = {"hostile story=chance", "hostile kind=garbage-frame",
                                        "disk story=several"};
    char first[33], again[33], other[33];
    run(drawn[_i], 1, first);
    run(drawn[_i], 1, again);
    run(drawn[_i], 2, other);
    ck_assert_str_eq(first, again);
    ck_assert_str_ne(first, other);
}

/* ---- What the trace says of a disk ---------------------------------------------------------------- */

#define SPOKEN_BYTES 512
#define SETTINGS_MAX 400

/* What was noted of each setting, and the mark that followed. */
struct spoken {
    char notes[SETTINGS_MAX][SPOKEN_BYTES];
    size_t bytes[SETTINGS_MAX];
    char mark[16];
    size_t count;
};

static void hear(void *context, const struct sim_trace_record *record)
{
    struct spoken *spoken = context;
    if (record->sort == SIM_TRACE_MARK) {
        (void)snprintf(spoken->mark, sizeof spoken->mark, "%s", record->name);
        return;
    }
    size_t *bytes = &spoken->bytes[spoken->count];
    ck_assert_uint_le(*bytes + record->data.length_bytes, SPOKEN_BYTES);
    memcpy(spoken->notes[spoken->count] + *bytes, record->data.bytes, record->data.length_bytes);
    *bytes += record->data.length_bytes;
}

static void set_disk(struct sim_pod *pod, const struct fault_disk_spec *faults,
                     struct spoken *spoken, const char *mark)
{
    ck_assert_uint_lt(spoken->count, SETTINGS_MAX);
    sim_pod_set_disk(pod, faults);
    ck_assert_str_eq(spoken->mark, mark);
    for (size_t row = 0; row < spoken->count; row += 1) {
        ck_assert_msg(
            spoken->bytes[row] != spoken->bytes[spoken->count] ||
                memcmp(spoken->notes[row], spoken->notes[spoken->count], spoken->bytes[row]) != 0,
            "settings %zu and %zu are noted alike", row, spoken->count);
    }
    spoken->count += 1;
}

static void set_each_pair(void *context, uint64_t argument)
{
    static const struct fault_disk_spec HEALTHY;
    struct sim_world *world = context;
    struct spoken *spoken = calloc(1, sizeof *spoken);
    struct sim_trace_listener listener = {.context = spoken, .record = hear};
    (void)argument;
    ck_assert_ptr_nonnull(spoken);
    sim_trace_listen(world->trace, &listener);
    for (size_t first = 0; first < FAULT_DISK_COUNT; first += 1) {
        for (size_t second = first; second < FAULT_DISK_COUNT; second += 1) {
            struct fault_disk_spec faults = HEALTHY;
            fault_disk_change(&faults, (enum fault_disk_kind)first, true, 1);
            fault_disk_change(&faults, (enum fault_disk_kind)second, true, 1);
            set_disk(world->pods[0], &faults, spoken, "disk");
        }
    }
    /* Chances that are multiples of each other. */
    for (unsigned read = 0; read < 4; read += 1) {
        for (unsigned write = 0; write < 4; write += 1) {
            struct fault_disk_spec faults = {.read_error = UINT64_C(1) << (50 + read),
                                             .write_error = UINT64_C(1) << (50 + write)};
            set_disk(world->pods[0], &faults, spoken, "disk");
        }
    }
    set_disk(world->pods[0], &HEALTHY, spoken, "disk-right");
    sim_trace_unlisten(world->trace, spoken);
    free(spoken);
}

static void set_disks_soon(void *context, struct sim_world *world)
{
    (void)context;
    (void)sim_world_at(world, RP_NS_PER_S, set_each_pair, world, 0);
}

/* Only a disk without any fault is marked as healthy, and no two settings have the same notes. */
TEST(faults_of_a_disk_do_not_hide_each_other)
{
    struct script_options options = {
        .path = REPLISIM_SOURCE_DIR "/tests/sim/stories/disk.lua",
        .seed = 1,
        .world_begins = set_disks_soon,
    };
    struct script_outcome outcome;
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    ck_assert_int_eq(outcome.end, SCRIPT_END_PASS);
    script_outcome_clear(&outcome);
}

/* ---- The log on a disk ---------------------------------------------------------------------------- */

/* An entry is on its way to the leader's disk when its process is killed. */
static void kill_amid_a_write(void *context, uint64_t is_lost)
{
    struct sim_world *world = context;
    struct sim_pod *leader = sim_world_leader(world);
    const struct fault_disk_spec faults = {.loses_unsynced = is_lost != 0};
    struct sim_pod_log log;
    uint64_t mark;
    ck_assert(sim_pod_log(leader, &log));
    const uint64_t durable_index = log.durable_index;
    sim_pod_set_disk(leader, &faults);
    ck_assert_int_eq(sim_chosen_snapshot(leader, &mark), 0);
    ck_assert(sim_pod_log(leader, &log));
    ck_assert_uint_gt(log.last_index, durable_index);
    sim_pod_kill(leader, false);
    ck_assert(sim_pod_log(leader, &log));
    ck_assert_int_eq(log.last_index == durable_index, is_lost != 0);
    sim_pod_start(leader);
}

static void kill_soon(void *context, struct sim_world *world)
{
    const uint64_t *is_lost = context;
    (void)sim_world_at(world, 30 * RP_NS_PER_S, kill_amid_a_write, world, *is_lost);
}

/* lose_unsynced is of the volume, so the log loses with it what was not synced, and else nothing. */
TEST(killed_process_leaves_its_log, .end = 2)
{
    uint64_t is_lost = (uint64_t)_i;
    struct script_options options = {
        .path = REPLISIM_SOURCE_DIR "/tests/sim/stories/disk_moved.lua",
        .seed = 1,
        .watch_context = &is_lost,
        .world_begins = kill_soon,
    };
    struct script_outcome outcome;
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    ck_assert_msg(outcome.end == SCRIPT_END_PASS, "%s", outcome.error);
    script_outcome_clear(&outcome);
}
