/* Whole worlds under trouble: each row is a run of a story in tests/sim/stories, and every property
 * must hold in it. Without arguments a sample runs; with `whole` every row, a third of the
 * seeds and every eleventh k, which ctest does as `sim.world_whole`; with `every` all of it, by hand. */
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "protocol/base/error.h"
#include "protocol/node/node.h"
#include "sim/cluster/pod.h"
#include "sim/run/run.h"
#include "sim/script/script.h"
#include "sim/ports/store/store.h"
#include "sim/workload/workload.h"
#include "tests/lib/rounds.h"
#include "tests/lib/test.h"

static bool is_whole, is_every;
static uint64_t event_step;

/* ---- Helpers ------------------------------------------------------------------------------------ */

/* The last seed of a row: of a sample, or of how much was asked for. */
static uint64_t last_seed(uint64_t sample, uint64_t every)
{
    uint64_t third = (every + 2) / 3;
    return is_every ? every : is_whole ? third : TEST_ROUNDS(sample, 1);
}

/* What C adds to a story: a disk that fails for a while. */
struct disk_trouble {
    const char *node;
    struct fault_disk_spec faults;
    rp_time_ns from_ns, until_ns;
    struct sim_world *world;
};

static void set_faults(void *context, uint64_t is_on)
{
    static const struct fault_disk_spec HEALTHY;
    struct disk_trouble *trouble = context;
    struct sim_pod *pod = sim_world_pod(trouble->world, rp_view_text(trouble->node));
    ck_assert_ptr_nonnull(pod);
    sim_store_set_faults(sim_pod_store(pod), is_on != 0 ? &trouble->faults : &HEALTHY);
}

static void add_trouble(void *context, struct sim_world *world)
{
    struct disk_trouble *trouble = context;
    trouble->world = world;
    (void)sim_world_at(world, trouble->from_ns, set_faults, trouble, 1);
    (void)sim_world_at(world, trouble->until_ns, set_faults, trouble, 0);
}

static void explain(const struct script_outcome *outcome, char *text, size_t size)
{
    (void)snprintf(text, size, "%s: %s",
                   json_string_value(json_object_get(outcome->arguments, "text")), outcome->error);
    const struct sim_result *result = outcome->result;
    for (size_t row = 0; result != NULL && row < result->violation_count; row += 1) {
        size_t used = strlen(text);
        (void)snprintf(text + used, size - used, "\n%s at %s on %s: %s",
                       result->violations[row].property, result->violations[row].place,
                       result->violations[row].node, result->violations[row].detail);
    }
}

/* `words`: "key=value" separated by blanks. */
static void run_with(const char *story, const char *words, uint64_t seed,
                     struct disk_trouble *trouble)
{
    char path[512];
    char copy[512];
    const char *sets[16];
    size_t set_count = 0;
    (void)snprintf(path, sizeof path, REPLISIM_SOURCE_DIR "/tests/sim/stories/%s.lua", story);
    (void)snprintf(copy, sizeof copy, "%s", words);
    char *rest = copy;
    for (char *word; (word = strtok_r(rest, " ", &rest)) != NULL;) {
        sets[set_count++] = word;
    }
    struct script_options options;
    memset(&options, 0, sizeof options);
    options.path = path;
    options.sets = sets;
    options.set_count = set_count;
    options.seed = seed;
    options.watch_context = trouble;
    options.world_begins = trouble == NULL ? NULL : add_trouble;
    struct script_outcome outcome;
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    char text[4096];
    explain(&outcome, text, sizeof text);
    ck_assert_msg(outcome.end == SCRIPT_END_PASS, "%s", text);
    script_outcome_clear(&outcome);
}

static void run(const char *story, const char *words, uint64_t seed)
{
    run_with(story, words, seed, NULL);
}

/* ---- The end of a life at any event -------------------------------------------------------------- */

static const char *const lives[] = {
    "node=reader-1 phase=start how=kill",    "node=reader-1 phase=start how=stop",
    "node=reader-1 phase=start how=power",   "node=reader-1 phase=busy how=kill",
    "node=reader-1 phase=busy how=stop",     "node=reader-1 phase=busy how=power",
    "node=writer-1 phase=start how=kill",    "node=writer-1 phase=start how=stop",
    "node=writer-1 phase=start how=power",   "node=writer-1 phase=busy how=kill",
    "node=writer-1 phase=busy how=stop",     "node=writer-1 phase=busy how=power",
    "node=compactor-1 phase=start how=kill", "node=compactor-1 phase=start how=stop",
    "node=compactor-1 phase=busy how=kill",  "node=compactor-1 phase=busy how=stop",
};

/* A life may end at its k-th event, and the cluster converges afterwards. */
TEST(life_may_end_at_any_event, .end = ROWS(lives))
{
    for (uint64_t event = 1 + (uint64_t)_i % event_step; event <= 260; event += event_step) {
        char words[128];
        (void)snprintf(words, sizeof words, "%s event=%llu", lives[_i], (unsigned long long)event);
        run("kill_at", words, event);
    }
}

/* ---- The network and clocks ------------------------------------------------------------------------ */

static const char *const troubles[] = {
    "kind=cut node=reader-1 for_=1s",
    "kind=cut node=reader-1 for_=3m",
    "kind=cut node=writer-1 for_=20s",
    "kind=cut node=writer-1 for_=3m",
    "kind=cut_out node=reader-1 for_=20s",
    "kind=cut_out node=writer-1 for_=20s",
    "kind=cut_in node=reader-1 for_=20s",
    "kind=cut_in node=writer-1 for_=20s",
    "kind=blackhole node=writer-1 for_=20s",
    "kind=refuse node=writer-1 for_=20s",
    "kind=pause node=reader-1 for_=20s",
    "kind=pause node=writer-1 for_=20s",
    "kind=pause_fetch node=reader-1 for_=30s",
    "kind=pause_stop node=reader-1",
    "kind=pause_stop node=writer-1",
    "kind=skew299 node=reader-1",
    "kind=skew301 node=reader-1",
    "kind=skew301 node=writer-1",
    "kind=jump node=writer-1",
    "kind=loss1 for_=30s",
    "kind=loss5 for_=30s",
    "kind=loss20 for_=30s",
    "kind=reset for_=30s",
    "kind=corrupt for_=30s",
    "kind=slow for_=30s",
    "kind=narrow for_=30s",
    "kind=stall for_=30s",
    "kind=datagrams for_=30s",
    "kind=bytes for_=10s",
    "kind=coalesce for_=10s",
    "kind=late for_=30s",
    "kind=handles for_=10s",
    "kind=same_bytes node=compactor-1 for_=5s",
};

/* Trouble on the way ends, and every file reaches every node. */
TEST(trouble_on_the_way_is_survived, .end = ROWS(troubles))
{
    for (uint64_t seed = 1; seed <= last_seed(1, 10); seed += 1) {
        run("trouble", troubles[_i], seed);
    }
}

/* ---- Disks ------------------------------------------------------------------------------------------ */

#define PERCENT(n) (SIM_CHANCE_ALWAYS / 100 * (n))

struct disk_row {
    const char *name;
    struct fault_disk_spec faults;
};

static const struct disk_row disks[] = {
    {"full", {.is_full = true}},
    {"nearly full", {.has_free_bytes = true, .free_bytes = 300000}},
    {"slow", {.slow_ns = 50 * RP_NS_PER_MS}},
    {"stuck", {.stuck_ns = 30 * RP_NS_PER_S}},
    {"write errors", {.write_error = PERCENT(30)}},
    {"sync errors", {.sync_error = PERCENT(50)}},
    {"read errors", {.read_error = PERCENT(30)}},
    {"stat errors", {.stat_error = PERCENT(30)}},
    {"short writes", {.short_write = PERCENT(70)}},
    {"all at once",
     {.write_error = PERCENT(5),
      .sync_error = PERCENT(5),
      .read_error = PERCENT(5),
      .stat_error = PERCENT(5),
      .short_write = PERCENT(30),
      .slow_ns = RP_NS_PER_MS}},
};

/* A reader's disk that fails for a while costs time only. */
TEST(failing_disk_of_a_reader_costs_time_only, .end = ROWS(disks))
{
    for (uint64_t seed = 1; seed <= last_seed(2, 10); seed += 1) {
        struct disk_trouble trouble = {.node = "reader-1",
                                       .faults = disks[_i].faults,
                                       .from_ns = RP_NS_PER_S,
                                       .until_ns = 40 * RP_NS_PER_S};
        run_with("ingest", "", seed, &trouble);
    }
}

/* So does one under a node that stops and starts meanwhile. */
TEST(failing_disk_outlasts_a_restart, .end = ROWS(disks))
{
    for (uint64_t seed = 1; seed <= last_seed(1, 10); seed += 1) {
        struct disk_trouble trouble = {.node = "reader-1",
                                       .faults = disks[_i].faults,
                                       .from_ns = RP_NS_PER_S,
                                       .until_ns = 40 * RP_NS_PER_S};
        run_with("ingest", "restart=true", seed, &trouble);
    }
}

/* Power loss takes what was not synced, half of it torn, and no more. */
TEST(power_loss_takes_only_what_was_not_synced)
{
    for (uint64_t seed = 1; seed <= last_seed(3, 30); seed += 1) {
        struct disk_trouble trouble = {
            .node = "reader-1",
            .faults = {.loses_unsynced = true, .torn = PERCENT(50), .slow_ns = 5 * RP_NS_PER_MS},
            .from_ns = 0,
            .until_ns = 40 * RP_NS_PER_S};
        run_with("ingest", "restart=true power=true", seed, &trouble);
    }
}

/* Damage at rest is found at the next start and repaired from peers. */
TEST(damage_at_rest_is_repaired, .end = 5)
{
    static const char *const kinds[] = {"flip", "truncate", "zero", "swap", "remove"};
    static const char *const nodes[] = {"reader-1", "writer-1"};
    static const char *const sizes[] = {"1B", "64KiB", "300KiB"};
    for (int row = 0; row < 12; row += TEST_ROUNDS(1, 5)) {
        char words[128];
        (void)snprintf(words, sizeof words, "kind=%s node=%s bytes=%s power=%s", kinds[_i],
                       nodes[row % 2], sizes[row / 2 % 3], row < 6 ? "true" : "false");
        run("damage", words, 1);
    }
}

/* ---- Paths ------------------------------------------------------------------------------------------- */

static const char *const paths[] = {
    "story=delete_in_pull",
    "story=again_in_grace",
    /* Its only copy may not fall to the old deletion while the registration waits for a leader. */
    "story=again_without_leader",
    "story=sizes",
    "story=names",
    "story=twice",
    "story=two_writers_one_path",
};

/* Whatever happens to a path, its last version is everywhere in the end, or none is. */
TEST(path_ends_in_one_state_everywhere, .end = ROWS(paths))
{
    for (uint64_t seed = 1; seed <= last_seed(2, 20); seed += 1) {
        run("paths", paths[_i], seed);
    }
}

/* ---- Settings and sizes -------------------------------------------------------------------------------- */

static const char *const settings[] = {
    "setting=queue2",
    "setting=worker1",
    "setting=attempt1",
    "setting=no_catchup late=false",
    "setting=high0",
    "setting=high1",
    "setting=gate",
    "setting=none writers=2 compactors=2 files=40",
    "setting=none readers=0 late=false files=40",
    "setting=none voters=1 files=40",
    "setting=none voters=3 readers=6 files=40",
    "setting=none readers=20 files=20",
    "setting=none consensus=ideal readers=50 files=5",
};

/* Edges of what is admissible change how fast files arrive, not whether they do. */
TEST(edge_of_the_settings_converges, .end = ROWS(settings))
{
    for (uint64_t seed = 1; seed <= last_seed(1, 10); seed += 1) {
        run("settings", settings[_i], seed);
    }
}

static const char *const rotations[] = {
    "identity=stable volume=keep",           "identity=new volume=keep",
    "identity=stable volume=lost writers=2", "identity=new volume=lost writers=2",
    "identity=stable volume=keep grace=0s",
};

/* Every pod is replaced under load, and no file with a holder is lost. */
TEST(rotation_under_load_loses_nothing, .end = ROWS(rotations))
{
    for (uint64_t seed = 1; seed <= last_seed(2, 30); seed += 1) {
        run("rolling", rotations[_i], seed);
    }
}

/* ---- Set-up -------------------------------------------------------------------------------------------------- */

static const char *const slow_worlds[] = {
    "latency=200ms",
    "latency=300ms readers=2",
    "latency=300ms bandwidth=500kbit/s loss=0.01",
    "latency=1s readers=4",
    "latency=150ms loss=0.01 further=true",
    "bandwidth=500kbit/s",
    "disk=300ms",
    "latency=200ms bandwidth=1Mbit/s readers=2 further=true",
};

/* The length of set-up follows from what is declared, and time 0 is when all are ready. */
TEST(slow_network_gets_a_longer_set_up, .end = ROWS(slow_worlds))
{
    for (uint64_t seed = 1; seed <= last_seed(2, 30); seed += 1) {
        run("slow_set_up", slow_worlds[_i], seed);
    }
}

/* ---- Frozen ------------------------------------------------------------------------------------------------ */

struct frozen_story {
    struct sim_world *world;
    struct sim_pod *pod;
    bool was_ready_when_asked, was_ready_when_frozen, is_ended;
    rp_time_ns ended_ns;
};

static void end_frozen(void *context, uint64_t argument)
{
    struct frozen_story *story = context;
    ck_assert_uint_eq(argument, 0);
    story->is_ended = true;
    story->ended_ns = sim_world_now(story->world);
    sim_world_story_done(story->world);
}

static void look_at_frozen(void *context, uint64_t argument)
{
    struct frozen_story *story = context;
    (void)argument;
    story->was_ready_when_frozen = rp_node_is_ready(sim_pod_node(story->pod));
}

/* invariants.md, When: clocks that a story leaves wrong are a fault that ends with it, and ending
 * it sets none back, for that would have nodes refuse their peers for minutes. */
TEST(clocks_left_wrong_agree_in_the_closing)
{
    run("clocks_left", "ahead=20m", 1);
    run("clocks_left", "ahead=2d behind=-299s", 2);
}

static void begin_frozen(void *context)
{
    struct frozen_story *story = context;
    struct sim_wait wait = {end_frozen, story};
    story->pod = sim_world_pod(story->world, rp_view_text("reader-1"));
    story->was_ready_when_asked = rp_node_is_ready(sim_pod_node(story->pod));
    sim_pod_pause(story->pod, 5 * RP_NS_PER_S);
    sim_pod_stop(story->pod, 30 * RP_NS_PER_S, &wait);
    (void)sim_world_at(story->world, 4 * RP_NS_PER_S, look_at_frozen, story, 0);
}

/* A frozen process runs no code: it hears of its stop when it thaws, and stops in time from there. */
TEST(frozen_process_stops_after_it_thaws)
{
    struct sim_world_spec spec;
    char note[160];
    struct frozen_story story = {NULL, NULL, false, false, false, 0};
    sim_world_spec_init(&spec);
    story.world = sim_world_new(&spec);
    struct sim_story face = {.context = &story, .begin = begin_frozen};
    ck_assert_int_eq(sim_world_run(story.world, &face, note), 0);
    ck_assert(story.was_ready_when_asked);
    ck_assert(story.was_ready_when_frozen);
    ck_assert(story.is_ended);
    ck_assert_uint_ge(story.ended_ns, 5 * RP_NS_PER_S);
    ck_assert_uint_lt(story.ended_ns, 14 * RP_NS_PER_S);
    ck_assert_int_eq(sim_world_result(story.world)->verdict, SIM_VERDICT_PASS);
    sim_world_free(story.world);
    sim_world_spec_clear(&spec);
}

int test_prepare(int argument_count, char **arguments)
{
    const char *part = argument_count > 1 ? arguments[1] : "";
    is_every = strcmp(part, "every") == 0;
    is_whole = is_every || strcmp(part, "whole") == 0;
    event_step = is_every ? 1 : is_whole ? 11 : TEST_ROUNDS(37, 111);
    return TEST_RUN;
}
