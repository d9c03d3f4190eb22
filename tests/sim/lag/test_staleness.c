/* Tests sim/lag/staleness.c and sim/lag/faults.c: when a node counts as behind, and the output
 * files. The cases in tests/sim/stories/behind.lua check the same in whole runs, along with which
 * node served which. */
#include "sim/base/builder.h"
#include "sim/engine/trace.h"
#include "sim/engine/trace_read.h"
#include "sim/lag/staleness.h"

#include <jansson.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "sim/base/alloc.h"
#include "sim/lag/faults.h"
#include "sim/script/script.h"
#include "tests/lib/test.h"

#define S             RP_NS_PER_S
#define CURVE_HEADER  "node,time_s,staleness_s\n"
#define LANES_HEADER  "node,from_s,to_s,state\n"
#define STEP_ROWS_MAX 12

/* ---- One node, step by step ------------------------------------------------------------------------- */

enum step_kind { END, LACKS, HAS, SAYS, RETIRES };

struct staleness_step {
    enum step_kind kind;
    uint32_t at_s;
    uint32_t what; /* a file number, or the state that the node reports */
};

static const struct {
    const char *name;
    struct staleness_step steps[STEP_ROWS_MAX]; /* the scenario lasts 20 s */
    double max_s, max_at_s, ready_max_s, behind_s, not_ready_s, down_s;
    const char *curve; /* expected staleness over time, as format_staleness_curve prints it */
} rows[] = {
    {"it grows with the oldest file, whatever comes later",
     {{SAYS, 0, SIM_NODE_READY}, {LACKS, 2, 7}, {LACKS, 4, 3}, {HAS, 6, 3}, {HAS, 9, 7}},
     .max_s = 7,
     .max_at_s = 9,
     .ready_max_s = 7,
     .behind_s = 6,
     .curve = "0,0 2,0 9,7 9,0 20,0"},
    {"the next oldest takes over",
     {{SAYS, 0, SIM_NODE_READY}, {LACKS, 2, 0}, {LACKS, 4, 1}, {HAS, 6, 0}, {HAS, 9, 1}},
     .max_s = 5,
     .max_at_s = 9,
     .ready_max_s = 5,
     .behind_s = 6,
     .curve = "0,0 2,0 6,4 6,2 9,5 9,0 20,0"},
    {"a newer version of what is lacking changes nothing",
     {{SAYS, 0, SIM_NODE_READY}, {LACKS, 2, 0}, {LACKS, 5, 0}, {HAS, 6, 0}},
     .max_s = 4,
     .max_at_s = 6,
     .ready_max_s = 4,
     .behind_s = 3,
     .curve = "0,0 2,0 6,4 6,0 20,0"},
    {"nobody lacks anything before birth",
     {{LACKS, 0, 0},
      {LACKS, 1, 1},
      {SAYS, 10, SIM_NODE_NOT_READY},
      {HAS, 12, 0},
      {HAS, 13, 1},
      {SAYS, 13, SIM_NODE_READY}},
     .max_s = 3,
     .max_at_s = 13,
     .not_ready_s = 3,
     .curve = "10,0 13,3 13,0 20,0"},
    {"down and not ready is not behind",
     {{SAYS, 0, SIM_NODE_READY},
      {SAYS, 1, SIM_NODE_DOWN},
      {LACKS, 2, 0},
      {SAYS, 8, SIM_NODE_NOT_READY},
      {HAS, 10, 0},
      {SAYS, 11, SIM_NODE_READY}},
     .max_s = 8,
     .max_at_s = 10,
     .not_ready_s = 3,
     .down_s = 7,
     .curve = "0,0 2,0 10,8 10,0 20,0"},
    {"what comes in the moment of readiness is not behind",
     {{SAYS, 0, SIM_NODE_NOT_READY}, {LACKS, 1, 0}, {SAYS, 8, SIM_NODE_READY}, {HAS, 9, 0}},
     .max_s = 8,
     .max_at_s = 9,
     .ready_max_s = 1,
     .not_ready_s = 8,
     .curve = "0,0 1,0 9,8 9,0 20,0"},
    {"what was lacking before counts from readiness on",
     {{SAYS, 0, SIM_NODE_NOT_READY},
      {LACKS, 1, 0},
      {LACKS, 2, 1},
      {SAYS, 8, SIM_NODE_READY},
      {HAS, 9, 0},
      {HAS, 12, 1}},
     .max_s = 10,
     .max_at_s = 12,
     .ready_max_s = 4,
     .behind_s = 3,
     .not_ready_s = 8,
     .curve = "0,0 1,0 9,8 9,7 12,10 12,0 20,0"},
    {"who is stopped for good is absent from then on",
     {{SAYS, 0, SIM_NODE_READY},
      {LACKS, 1, 0},
      {HAS, 2, 0},
      {SAYS, 5, SIM_NODE_DOWN},
      {LACKS, 6, 0},
      {LACKS, 7, 1},
      {RETIRES, 0, 0}},
     .max_s = 1,
     .max_at_s = 2,
     .ready_max_s = 1,
     .curve = "0,0 1,0 2,1 2,0 5,0"},
    {"what never comes counts to the end of the story",
     {{SAYS, 0, SIM_NODE_READY}, {LACKS, 5, 0}},
     .max_s = 15,
     .max_at_s = 20,
     .ready_max_s = 15,
     .behind_s = 14,
     .curve = "0,0 5,0 20,15"},
    {"what lasts for no time is not there",
     {{SAYS, 0, SIM_NODE_READY}, {LACKS, 5, 0}, {HAS, 5, 0}},
     .max_at_s = NAN,
     .curve = "0,0 20,0"},
};

static struct sim_staleness *replay_staleness_steps(const struct staleness_step *steps)
{
    struct sim_staleness *stale = sim_staleness_new(sim_libc_alloc());
    sim_staleness_keep_history(stale);
    for (const struct staleness_step *step = steps; step->kind != END; step += 1) {
        if (step->kind == SAYS) {
            sim_staleness_says(stale, 0, (enum sim_node_says)step->what, step->at_s * S);
        } else if (step->kind == RETIRES) {
            sim_staleness_retire_node(stale, 0);
        } else {
            sim_staleness_lacks(stale, 0, step->what, step->kind == LACKS, step->at_s * S);
        }
    }
    sim_staleness_end(stale, 20 * S);
    sim_staleness_lacks(stale, 0, 9, true, 25 * S); /* ignored: recording ended at 20 s */
    return stale;
}

/* Returns the curve's vertices as "TIME,STALENESS ...". The caller frees the result. */
static char *format_staleness_curve(const struct sim_staleness *stale)
{
    const struct rp_view name = rp_view_text("n");
    char *text = NULL, *short_text = NULL;
    size_t length = 0;
    FILE *file = open_memstream(&text, &length);
    ck_assert_int_eq(sim_staleness_write_curves(stale, &name, file), 0);
    ck_assert_int_eq(fclose(file), 0);
    ck_assert_int_eq(strncmp(text, CURVE_HEADER, strlen(CURVE_HEADER)), 0);
    file = open_memstream(&short_text, &length);
    double time_s, value_s;
    int taken = 0;
    const char *before = "";
    for (const char *at = text + strlen(CURVE_HEADER);
         sscanf(at, "n,%lf,%lf\n%n", &time_s, &value_s, &taken) == 2; at += taken) {
        (void)fprintf(file, "%s%g,%g", before, time_s, value_s);
        before = " ";
    }
    ck_assert_int_eq(fclose(file), 0);
    free(text);
    return short_text;
}

struct staleness_row {
    double max_s, max_at_s, ready_max_s, behind_s, not_ready_s, down_s;
};

/* Reads the node's row of the report, which must have exactly the documented keys. */
static struct staleness_row read_row(const struct sim_lag_report *report, const char *node)
{
    struct staleness_row row;
    json_t *max_at, *ready_max, *ready_max_at, *at_end;
    ck_assert_int_eq(json_unpack(json_object_get(report->staleness, node),
                                 "{sf so so so sf sf sf s?o !}", "max", &row.max_s, "max_at",
                                 &max_at, "ready_max", &ready_max, "ready_max_at", &ready_max_at,
                                 "behind", &row.behind_s, "not_ready", &row.not_ready_s, "down",
                                 &row.down_s, "at_end", &at_end),
                     0);
    ck_assert(json_is_real(ready_max_at) == (json_real_value(ready_max) > 0));
    row.max_at_s = json_is_null(max_at) ? NAN : json_real_value(max_at);
    row.ready_max_s = json_is_null(ready_max) ? NAN : json_real_value(ready_max);
    return row;
}

TEST(staleness_is_that_of_the_oldest_file, .end = ROWS(rows))
{
    struct sim_staleness *stale = replay_staleness_steps(rows[_i].steps);
    struct sim_lag_report report = {0};
    const struct rp_view name = rp_view_text("n");
    sim_staleness_report(stale, &name, &report);
    ck_assert_uint_eq(json_object_size(report.staleness), 1);
    const struct staleness_row found = read_row(&report, "n");
    ck_assert_msg(found.max_s == rows[_i].max_s && found.ready_max_s == rows[_i].ready_max_s &&
                      found.behind_s == rows[_i].behind_s &&
                      found.not_ready_s == rows[_i].not_ready_s && found.down_s == rows[_i].down_s,
                  "%s: %g s, %g s when ready, %g s behind, %g s not ready, %g s down",
                  rows[_i].name, found.max_s, found.ready_max_s, found.behind_s, found.not_ready_s,
                  found.down_s);
    ck_assert_msg(found.max_at_s == rows[_i].max_at_s || found.max_s == 0, "%s: at %g s",
                  rows[_i].name, found.max_at_s);
    char *curve = format_staleness_curve(stale);
    ck_assert_msg(strcmp(curve, rows[_i].curve) == 0, "%s: %s", rows[_i].name, curve);
    free(curve);
    sim_lag_report_clear(&report);
    sim_staleness_free(stale);
}

/* Checks the output of a node's state timeline, with all four states. Each interval appears once,
 * and node names are escaped. */
TEST(lanes_say_what_a_node_said)
{
    static const struct staleness_step steps[] = {
        {SAYS, 1, SIM_NODE_NOT_READY},
        {SAYS, 2, SIM_NODE_READY},
        {LACKS, 3, 0},
        {LACKS, 5, 1},
        {HAS, 6, 0},
        {HAS, 8, 1},
        {SAYS, 9, SIM_NODE_DOWN},
        {SAYS, 10, SIM_NODE_READY},
        {END, 0, 0},
    };
    struct sim_staleness *stale = replay_staleness_steps(steps);
    const struct rp_view name = rp_view_text("a,b");
    char *text = NULL;
    size_t length = 0;
    FILE *file = open_memstream(&text, &length);
    ck_assert_int_eq(sim_staleness_write_timelines(stale, &name, file), 0);
    ck_assert_int_eq(fclose(file), 0);
    ck_assert_str_eq(text, LANES_HEADER "\"a,b\",1.000000000,2.000000000,not-ready\n"
                                        "\"a,b\",2.000000000,4.000000000,ready\n"
                                        "\"a,b\",4.000000000,8.000000000,behind\n"
                                        "\"a,b\",8.000000000,9.000000000,ready\n"
                                        "\"a,b\",9.000000000,10.000000000,down\n"
                                        "\"a,b\",10.000000000,20.000000000,ready\n");
    free(text);
    sim_staleness_free(stale);
}

/* After any sequence of missed and received files, the oldest missing file is the same as a scan of all files finds. */
TEST(the_oldest_is_found_among_many)
{
    enum { FILES = 40, STEPS = 4000 };
    uint64_t since[FILES] = {0}, random = 1;
    struct sim_staleness *stale = sim_staleness_new(sim_libc_alloc());
    sim_staleness_says(stale, 0, SIM_NODE_READY, 0);
    double max_s = 0;
    for (uint64_t now = 1; now <= STEPS; now += 1) {
        uint64_t oldest = now;
        for (size_t file = 0; file < FILES; file += 1) {
            oldest = since[file] != 0 && since[file] < oldest ? since[file] : oldest;
        }
        max_s = (double)(now - oldest) > max_s ? (double)(now - oldest) : max_s;
        random = random * UINT64_C(6364136223846793005) + 1442695040888963407u;
        uint32_t file = (uint32_t)(random >> 33) % FILES;
        since[file] = since[file] == 0 ? now : 0;
        sim_staleness_lacks(stale, 0, file, since[file] != 0, now * S);
    }
    sim_staleness_end(stale, STEPS * S);
    struct sim_lag_report report = {0};
    const struct rp_view name = rp_view_text("n");
    sim_staleness_report(stale, &name, &report);
    ck_assert_double_eq(read_row(&report, "n").max_s, max_s);
    sim_lag_report_clear(&report);
    sim_staleness_free(stale);
}

static size_t largest_array_bytes;

static void *resize_and_measure(void *state, void *block, size_t size_bytes)
{
    largest_array_bytes = size_bytes > largest_array_bytes ? size_bytes : largest_array_bytes;
    return sim_libc_alloc()->resize(state, block, size_bytes);
}

/* Records random changes of a node, several of them at the same time. The node is then down for long, and retires. */
static struct sim_lag_report report_random_history(uint64_t random, bool keeps_history)
{
    enum { FILES = 4, STEPS = 20000, DOWN_STEPS = 300 };
    struct rp_alloc alloc = *sim_libc_alloc();
    alloc.resize = resize_and_measure;
    struct sim_staleness *stale = sim_staleness_new(&alloc);
    if (keeps_history) {
        sim_staleness_keep_history(stale);
    }
    rp_time_ns now_ns = 0;
    for (size_t step = 0; step < STEPS + DOWN_STEPS; step += 1) {
        random = random * UINT64_C(6364136223846793005) + 1442695040888963407u;
        now_ns += (random >> 20) % 3 * ((random >> 24) % S);
        if (step == STEPS) {
            sim_staleness_says(stale, 0, SIM_NODE_DOWN, now_ns);
        } else if (step < STEPS && (random >> 56) % 8 == 0) {
            sim_staleness_says(stale, 0, (enum sim_node_says)(SIM_NODE_DOWN + (random >> 40) % 3),
                               now_ns);
        } else {
            sim_staleness_lacks(stale, 0, (uint32_t)(random >> 33) % FILES, random >> 63, now_ns);
        }
    }
    sim_staleness_retire_node(stale, 0);
    sim_staleness_end(stale, now_ns + S);
    struct sim_lag_report report = {0};
    const struct rp_view name = rp_view_text("n");
    sim_staleness_report(stale, &name, &report);
    sim_staleness_free(stale);
    return report;
}

/* Unless the CSV files need the history, memory does not grow with the run, and the report is the same. */
TEST(folded_history_is_small_and_gives_the_same_report)
{
    for (uint64_t seed = 1; seed <= 20; seed += 1) {
        largest_array_bytes = 0;
        struct sim_lag_report folded = report_random_history(seed, false);
        ck_assert_uint_le(largest_array_bytes, 8192);
        struct sim_lag_report whole = report_random_history(seed, true);
        ck_assert_uint_gt(largest_array_bytes, 65536);
        ck_assert(json_equal(folded.staleness, whole.staleness));
        sim_lag_report_clear(&folded);
        sim_lag_report_clear(&whole);
    }
}

/* ---- Faults ------------------------------------------------------------------------------------------ */

/* Two network partitions are recorded as two faults, but a disk fault that is set twice as one. A
 * fault that is still active ends when the scenario ends. */
TEST(faults_last_until_their_end)
{
    static const struct {
        const char *name, *node, *text;
        uint64_t at_s;
    } marks[] = {
        {"disk", "a", "", 1},      {"partition", "", "a | b", 2}, {"partition", "", "a, b | c", 3},
        {"disk", "a", "", 4},      {"partition-over", "", "", 5}, {"isolate", "b", "", 6},
        {"link", "a", "b", 7},     {"disk-right", "b", "", 8},    {"disk-right", "a", "", 9},
        {"pause", "a", "", 10},    {"pause", "b", "", 11},        {"heal", "", "", 12},
        {"kill", "a", "host", 13}, {"clock", "c", "", 14},        {"phase", "", "story", 15},
    };
    struct sim_faults *faults = sim_faults_new(sim_libc_alloc());
    char *text = NULL;
    size_t length = 0;
    for (size_t row = 0; row < sizeof marks / sizeof marks[0]; row += 1) {
        struct sim_fault_record fault = {.node = rp_view_text(marks[row].node),
                                         .text = rp_view_text(marks[row].text)};
        if (sim_fault_parse_mark(rp_view_text(marks[row].name), &fault)) {
            sim_faults_record(faults, &fault, marks[row].at_s * S);
        }
    }
    sim_faults_end(faults, 20 * S);
    sim_faults_record(
        faults, &(struct sim_fault_record){SIM_FAULT_CLOCK, .node = rp_view_text("b")}, 21 * S);
    FILE *file = open_memstream(&text, &length);
    ck_assert_int_eq(sim_faults_write_csv(faults, file), 0);
    ck_assert_int_eq(fclose(file), 0);
    ck_assert_str_eq(text, "fault,node,detail,from_s,to_s\n"
                           "disk,a,\"\",1.000000000,9.000000000\n"
                           "partition,\"\",a | b,2.000000000,12.000000000\n"
                           "partition,\"\",\"a, b | c\",3.000000000,5.000000000\n"
                           "isolate,b,\"\",6.000000000,12.000000000\n"
                           "pause,a,\"\",10.000000000,13.000000000\n"
                           "pause,b,\"\",11.000000000,20.000000000\n"
                           "clock,c,\"\",14.000000000,20.000000000\n");
    free(text);
    sim_faults_free(faults);
}

/* Records a fault after writing it to a trace line and parsing it back, as reports of stored traces do. */
static void record_fault_via_trace(struct sim_faults *faults, const struct sim_fault_record *fault,
                                   rp_time_ns now_ns)
{
    struct sim_builder line = {0};
    struct sim_trace_entry entry;
    struct rp_arena arena;
    rp_arena_init(&arena, sim_libc_alloc());
    sim_trace_line_set(
        &line, &(struct sim_trace_record){.sort = SIM_TRACE_MARK,
                                          .name = sim_fault_mark(fault->kind, fault->is_end),
                                          .node_id = fault->node,
                                          .fault = fault});
    ck_assert_int_eq(sim_trace_line_read(sim_builder_view(&line), &arena, &entry), 0);
    ck_assert(entry.is_fault);
    sim_faults_record(faults, &entry.fault, now_ns);
    rp_arena_clear(&arena);
    sim_builder_clear(&line);
}

/* Each disk setting is recorded as a separate fault. The end of a network partition is matched to
 * that partition, even if a newer one is active. */
TEST(each_fault_has_its_own_row)
{
    struct sim_faults *faults = sim_faults_new(sim_libc_alloc());
    struct sim_fault_record disk = {SIM_FAULT_DISK, .node = rp_view_text("a")};
    struct sim_fault_settings storage;
    sim_fault_set_value(&disk, &storage, "slow", FAULT_VALUE_DURATION, 50 * RP_NS_PER_MS);
    record_fault_via_trace(faults, &disk, 1 * S);
    sim_fault_set_value(&disk, &storage, "torn", FAULT_VALUE_CHANCE, FAULT_CHANCE_ALWAYS / 10);
    record_fault_via_trace(faults, &disk, 2 * S);
    disk.setting_count = 0;
    sim_fault_unset(&disk, &storage, "slow");
    record_fault_via_trace(faults, &disk, 3 * S);
    for (uint64_t id = 1; id <= 2; id += 1) {
        record_fault_via_trace(faults, &(struct sim_fault_record){SIM_FAULT_PARTITION, .id = id},
                               (3 + id) * S);
    }
    sim_faults_record(
        faults, &(struct sim_fault_record){SIM_FAULT_PARTITION, .is_end = true, .id = 1}, 6 * S);
    sim_faults_end(faults, 7 * S);

    char *text = NULL;
    size_t length = 0;
    FILE *file = open_memstream(&text, &length);
    ck_assert_int_eq(sim_faults_write_csv(faults, file), 0);
    ck_assert_int_eq(fclose(file), 0);
    ck_assert_str_eq(text, "fault,node,detail,from_s,to_s\n"
                           "disk,a,\"slow = \"\"50ms\"\"\",1.000000000,3.000000000\n"
                           "disk,a,torn = 0.1,2.000000000,7.000000000\n"
                           "partition,\"\",\"\",4.000000000,6.000000000\n"
                           "partition,\"\",\"\",5.000000000,7.000000000\n");
    free(text);
    sim_faults_free(faults);
}

/* ---- Whole runs -------------------------------------------------------------------------------------- */

static void run_staleness_scenario(const char *story, struct script_outcome *outcome)
{
    char word[64];
    const char *sets[1] = {word};
    struct script_options options;
    memset(&options, 0, sizeof options);
    (void)snprintf(word, sizeof word, "story=%s", story);
    options.path = REPLISIM_SOURCE_DIR "/tests/sim/stories/behind.lua";
    options.sets = sets;
    options.set_count = 1;
    options.seed = 1;
    ck_assert_int_eq(script_run_file(&options, outcome), 0);
    ck_assert_msg(outcome->result != NULL, "%s: %s", story, outcome->error);
}

/* Expected bounds for the node that each scenario is about. */
static const struct {
    const char *story, *node;
    double max_low_s, max_high_s, behind_low_s, behind_high_s, down_low_s, down_high_s;
} story_rows[] = {
    {"rewritten", "reader-2", 600, 602, 599, 601, 0, 0},
    {"rewritten", "reader-1", 0, 0.2, 0, 0, 0, 0},
    {"rewrites_alone", "writer-1", 0, 1, 0, 0, 0, 0},
    {"joins_late", "reader-3", 0, 1, 0, 0, 0, 0},
    {"restarted", "reader-2", 20, 21, 0, 0, 29, 31},
    {"stopped_for_good", "reader-2", 0, 0.2, 0, 0, 0, 0},
    {"loses_its_disk", "reader-2", 10, 11, 0, 0, 10, 11},
};

TEST(run_tells_how_far_each_node_was_behind, .end = ROWS(story_rows))
{
    struct script_outcome outcome;
    run_staleness_scenario(story_rows[_i].story, &outcome);
    const struct staleness_row found = read_row(&outcome.result->lag, story_rows[_i].node);
    bool is_right =
        found.max_s >= story_rows[_i].max_low_s && found.max_s <= story_rows[_i].max_high_s &&
        found.behind_s >= story_rows[_i].behind_low_s &&
        found.behind_s <= story_rows[_i].behind_high_s &&
        found.down_s >= story_rows[_i].down_low_s && found.down_s <= story_rows[_i].down_high_s;
    ck_assert_msg(is_right, "%s, %s: %g s, %g s behind, %g s down", story_rows[_i].story,
                  story_rows[_i].node, found.max_s, found.behind_s, found.down_s);
    script_outcome_clear(&outcome);
}
