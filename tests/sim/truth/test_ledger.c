/* sim/truth/ledger.h, and the measures that sim/run derives from it. The cases are in tests/sim/stories/ledger.lua.
 *
 * LEDGER_SEEDS=FIRST:COUNT selects the generated runs in which queries are compared with the ledger. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/json_value.h"
#include "sim/base/memory.h"
#include "sim/lag/distribution.h"
#include "sim/run/run.h"
#include "sim/run/run_visible.h"
#include "sim/script/script.h"
#include "tests/lib/test.h"

#define SET_MAX     7
#define LIMIT(text) (SCRIPT_SET_LIMIT text)

/* Runs the scenario with `sets`, which ends at NULL or after SET_MAX entries. */
static void run(struct script_options options, const char *const *sets,
                struct script_outcome *outcome)
{
    options.path = REPLISIM_SOURCE_DIR "/tests/sim/stories/ledger.lua";
    options.sets = sets;
    while (options.set_count < SET_MAX && sets[options.set_count] != NULL) {
        options.set_count += 1;
    }
    ck_assert_int_eq(script_run_file(&options, outcome), 0);
    ck_assert_msg(outcome->end <= SCRIPT_END_FAIL, "%s: %s", sets[0], outcome->error);
}

/* Returns the value at a path such as "lost.files.0.cause", or NULL. */
static const json_t *value_at(const json_t *value, const char *path)
{
    for (size_t length; *path != '\0'; path += length + (path[length] == '.')) {
        length = strcspn(path, ".");
        value = json_is_array(value) ? json_array_get(value, strtoul(path, NULL, 10))
                                     : json_object_getn(value, path, length);
    }
    return value;
}

/* ---- Values that follow from the scenario ----------------------------------------------------- */

#define FACT_MAX 8
#define NEVER    INFINITY, INFINITY

static const struct {
    const char *sets[SET_MAX];
    struct fact {
        const char *path;
        double low, high; /* JSON's null is infinite */
    } facts[FACT_MAX];
} cases[] = {
    {{"story=quiet", "compactors=1"},
     {{"writes.acknowledged", 5, 5},
      {"visible_seconds.arrived", 5, 5},
      {"visible_seconds.max", 0.001, 0.1},
      {"outcome.timed", 5, 5},
      {"availability.no_writer.seconds", 0, 0},
      {"availability.no_reader.seconds", 0, 0}}},
    {{"story=quiet", "readers=0"},
     {{"visible_seconds.arrived", 5, 5}, {"visible_seconds.max", 0, 0.1}}},
    {{"story=hung_followers"}, {{"availability.no_leader.seconds", 7.9, 8.1}}},
    /* The waits are about 20, 19, ... 11 s and 0 s. */
    {{"story=writer_cut_off"},
     {{"visible_seconds.p50", 15, 15.9},
      {"visible_seconds.p90", 19, 19.9},
      {"visible_seconds.p99", 20, 20.9},
      {"visible_seconds.max", 20, 20.9},
      {"slowest_write.uncommitted", 20, 20.9},
      {"lag_seconds.max", 0, 1},
      {"availability.no_writer.seconds", 0, 0}}},
    /* A reader of `current` returns with the write. One of Arc answers before it has it, which extends the wait. */
    {{"story=reader_down"},
     {{"visible_seconds.max", 0, 0.1}, {"lag_seconds.max", 20, 23}, {"outcome.max_s", 0, 0.1}}},
    {{"story=reader_down", "release=arc-26.09"},
     {{"outcome.max_s", 20, 35}, {"outcome.late", 1, 1}, {"slowest_write.down", 19.9, 21}}},
    /* The instant at which `c:settle` returns counts, unless a reader lacks the write. With three writers, one of
     * them may be the last to get it. */
    {{"story=readers_killed"}, {{"outcome.never_visible", 0, 0}, {"outcome.max_s", 0, 0.2}}},
    {{"story=readers_killed", "readers=1", "release=arc-26.09"}, {{"outcome.max_s", 0, 0.2}}},
    {{"story=readers_killed", "writers=3", "readers=1"}, {{"outcome.max_s", 0, 0.2}}},
    {{"story=readers_killed_early"}, {{"outcome.never_visible", 1, 1}}},
    /* A node that is added at the instant of the acknowledgement, or loses the write again, does not extend it. */
    {{"story=reader_added", "release=arc-26.09"},
     {{"outcome.max_s", 0, 0.1}, {"outcome.behind_s", 15, 40}}},
    {{"story=refill", "release=arc-26.09"}, {{"outcome.max_s", 0, 1}, {"outcome.behind_s", 3, 20}}},
    /* The buffer age is 5 s, and each call to the disk takes 2 s. */
    {{"story=slow_flush", "release=arc-26.09"},
     {{"slowest_write.buffered", 5, 5.01}, {"slowest_write.flushing", 6, 30}}},
    {{"story=gated", "writers=3", "readers=1"},
     {{"visible_seconds.max", 12, 20}, {"slowest_write.down", 12, 20}, {"lag_seconds.max", 0, 5}}},
    /* The wait for a reader that lacks the write ends when that reader stops answering. */
    {{"story=reader_replaced", "after=0.001"}, {{"visible_seconds.max", 0, 1}}},
    {{"story=reader_replaced", "after=30"},
     {{"visible_seconds.cut_short", 0, 0},
      {"visible_seconds.max", 30, 30},
      {"slowest_write.unheard", 29, 30}}},
    {{"story=deleted", "after=1"},
     {{"visible_seconds.cut_short", 1, 1}, {"visible_seconds.max", 1, 1.1}}},
    /* Writes without an acknowledgement have samples, and are not counted as acknowledged. */
    {{"story=refused", "after=0", "down=5"},
     {{"visible_seconds.missing", 10, 10},
      {"writes.refused", 10, 10},
      {"outcome.unacknowledged", 10, 10},
      {"outcome.never_visible", 0, 0},
      {"outcome.p50_s", NEVER},
      {"writes.acknowledged", 0, 0},
      {"writes.unflushed", 0, 0}}},
    {{"story=deleted", "after=30"},
     {{"visible_seconds.cut_short", 1, 1}, {"visible_seconds.max", 30, 31}}},
    {{"story=merged"},
     {{"visible_seconds.arrived", 2, 2},
      {"visible_seconds.max", 20, 30},
      {"lag_seconds.deleted", 2, 2}}},
    /* A rewrite that fails is not a write. */
    {{"story=rewritten"},
     {{"writes.acknowledged", 1, 1},
      {"writes.refused", 0, 0},
      {"availability.no_writer.seconds", 0, 0},
      {"visible_seconds.arrived", 1, 1},
      {"visible_seconds.max", 20, 30}}},
    /* A deletion of rows waits for the last pod that returns them, which is cut off for 20 s. */
    {{"story=rows_deleted", "how=rewrite"},
     {{"outcome.acknowledged", 2, 2},
      {"writes.unflushed", 0, 0},
      {"outcome.max_s", 20, 30},
      {"outcome.late", 1, 1},
      {"outcome.lost", 0, 0}}},
    {{"story=rows_deleted", "how=delete"},
     {{"outcome.acknowledged", 2, 2}, {"outcome.max_s", 19, 30}, {"outcome.lost", 0, 0}}},
    {{"story=rows_deleted", "how=delete", "release=arc-26.09"},
     {{"outcome.max_s", 19, 40}, {"outcome.never_visible", 0, 0}}},
    /* The pod reads the sources of the merged file from which the rows were deleted. */
    {{"story=merged_rows_deleted", "how=rewrite"},
     {{"outcome.acknowledged", 3, 3}, {"outcome.max_s", 15, 40}}},
    {{"story=merged_rows_deleted", "how=delete"}, {{"outcome.max_s", 15, 40}}},
    /* A pod of `current` gets no queries until it has the change. One of Arc returns the old rows first. */
    {{"story=rows_deleted_while_down", "how=rewrite"}, {{"outcome.max_s", 0, 1}}},
    {{"story=rows_deleted_while_down", "how=rewrite", "release=arc-26.09"},
     {{"outcome.max_s", 20, 330}, {"outcome.late", 1, 1}}},
    /* Arc does not pull a version of the same size. */
    {{"story=rows_deleted", "how=same_size", "release=arc-26.09"},
     {{"outcome.never_visible", 1, 1}, {"outcome.lost", 0, 0}, {"outcome.max_s", NEVER}}},
    {{"story=rewrite_lost", "writers=3", "release=arc-26.09"},
     {{"outcome.lost", 1, 1}, {"outcome.never_visible", 1, 1}, {"lost.count", 1, 1}}},
    /* The share of deletions is `after`. They are refused without a primary writer. */
    {{"story=deleting_clients", "after=0.5"},
     {{"metrics.deletes.last", 20, 40},
      {"outcome.acknowledged", 60, 60},
      {"outcome.timed", 60, 60},
      {"outcome.max_s", 0, 1},
      {"outcome.lost", 0, 0}}},
    {{"story=deleting_clients", "after=0"}, {{"metrics.deletes.last", 0, 0}}},
    {{"story=deleting_clients", "after=1", "stops=true"},
     {{"outcome.refused", 60, 60}, {"outcome.acknowledged", 0, 0}}},
    {{"story=lost"},
     {{"lost.count", 1, 1}, {"visible_seconds.missing", 1, 1}, {"visible_seconds.p50", NEVER}}},
    {{"story=writer_down"},
     {{"availability.no_writer.seconds", 7, 7.5},
      {"availability.no_reader.seconds", 0, 0},
      {"availability.primaries.0.from_s", 7, 7.5}}},
    {{"story=disk_full"},
     {{"availability.no_writer.seconds", 6.9, 7.3}, {"writes.refused", 60, 71}}},
    {{"story=readers_paused"}, {{"availability.no_reader.seconds", 4, 4}}},
    {{"story=buffered", "release=arc-26.09"},
     {{"writes.acknowledged", 10, 10},
      {"files", 1, 1},
      {"visible_seconds.arrived", 10, 10},
      {"visible_seconds.p50", 2.5, 3.1},
      {"visible_seconds.max", 5, 5.1},
      {"slowest_write.buffered", 5, 5.01}}},
    {{"story=crash", "release=arc-26.09", "after=4"},
     {{"writes.lost_by_cause.buffer", 4, 4},
      {"lost.count", 1, 1},
      {"lost.files.0.writes", 4, 4},
      {"lost.bytes", 4096, 4096},
      {"visible_seconds.max", NEVER},
      {"writes.refused", 5, 6},
      {"availability.no_writer.seconds", 3, 3}}},
    /* The log is replayed. 26.09.2 also replays the writes that were in a file already. */
    {{"story=crash", "release=arc-26.09", "after=14", "wal=true"},
     {{"lost.count", 0, 0},
      {"writes.unflushed", 0, 0},
      {"service.pods.0.doubled.files_max", 0, 0}}},
    {{"story=crash", "release=26.09.2", "after=14", "wal=true"},
     {{"lost.count", 0, 0}, {"service.pods.0.doubled.files_max", 1, 1}}},
    /* A reader with a log returns the rows of each file twice. */
    {{"story=crash", "release=arc-26.09", "after=24", "wal=true"},
     {{"metrics.duplicated.last", 2, 3}, {"service.pods.1.doubled.files_max", 2, 3}}},
    {{"story=unqueried", "writers=3"},
     {{"service.incomplete.seconds", 0, 0}, {"visible_seconds.max", 0, 1}}},
    {{"story=unqueried", "writers=3", "queried=writer"},
     {{"service.incomplete.seconds", 20, 25}, {"visible_seconds.max", 30, 35}}},
    {{"story=two_services", "after=1"}, {{"availability.no_reader.seconds", 7, 7}}},
    {{"story=two_services", "after=2"}, {{"service.no_reader.seconds", 7, 7}}},
    /* The tolerance starts at the flush, 5 s after the first write. The scenario ends 24.5 s after that write, and the
     * outage continues until the final checks have healed the network. */
    {{"story=buffered_cut_off", "release=arc-26.09"},
     {{"service.incomplete.seconds", 9.6, 9.8}, {"service.incomplete.after_s", 0.1, 0.3}}},
    {{"story=refill"}, {{"refill_seconds.arrived", 5, 5}, {"refill_seconds.max", 5, 20}}},
};

TEST(result_has_the_values_that_the_scenario_implies, .end = ROWS(cases))
{
    struct script_outcome outcome;
    run((struct script_options){.seed = 1}, cases[_i].sets, &outcome);
    json_t *result = sim_result_members(outcome.result);
    for (const struct fact *fact = cases[_i].facts;
         fact < cases[_i].facts + FACT_MAX && fact->path != NULL; fact += 1) {
        const json_t *value = value_at(result, fact->path);
        ck_assert_msg(value != NULL, "%s: no %s", cases[_i].sets[0], fact->path);
        const double number = json_is_null(value) ? INFINITY : json_number_value(value);
        ck_assert_msg(number >= fact->low - 1e-6 && number <= fact->high + 1e-6, "%s: %s is %g",
                      cases[_i].sets[0], fact->path, number);
    }
    json_decref(result);
    script_outcome_clear(&outcome);
}

TEST(write_belongs_to_the_window_of_its_acknowledgement)
{
    struct script_outcome outcome;
    run((struct script_options){.seed = 1}, (const char *[]){"story=gated", NULL}, &outcome);
    const json_t *part = json_array_get(outcome.result->visible.parts, 0);
    ck_assert_str_eq(sim_json_get_text(part, "window"), "gated");
    ck_assert_uint_eq(sim_json_get_count(part, "arrived"), 1);
    part = json_array_get(outcome.result->visible.parts, 1);
    ck_assert_str_eq(sim_json_get_text(part, "window"), "");
    ck_assert_uint_eq(sim_json_get_count(part, "arrived"), 2);
    script_outcome_clear(&outcome);
}

/* The scenario's last warning is the result of c:primary(). */
TEST(primaries_follow_a_failover)
{
    struct script_outcome outcome;
    run((struct script_options){.seed = 1}, (const char *[]){"story=failover", "writers=3", NULL},
        &outcome);
    const json_t *primaries = json_object_get(outcome.result->availability, "primaries");
    const json_t *last = json_array_get(primaries, json_array_size(primaries) - 1);
    const struct sim_warnings *warnings = &outcome.result->warnings;
    ck_assert_str_eq(sim_json_get_text(last, "node"), warnings->texts[warnings->count - 1]);
    ck_assert_double_gt(json_number_value(json_object_get(last, "from_s")), 1);
    script_outcome_clear(&outcome);
}

/* ---- Limits ----------------------------------------------------------------------------------- */

#define INVISIBLE      "writes never became visible"
#define UNACKNOWLEDGED "writes were never acknowledged (at most"

static const struct {
    const char *sets[SET_MAX];
    const char *detail;  /* part of the violation; NULL if the run passes */
    const char *warning; /* part of the first warning, or NULL */
} limits[] = {
    {{"story=writer_cut_off", LIMIT("visible.p50=15s")}, "visible.p50 is 15.", NULL},
    {{"story=writer_cut_off", LIMIT("visible.p90=19s")}, "visible.p90 is 19.", NULL},
    {{"story=writer_cut_off", LIMIT("visible.p99=20s")}, "visible.p99 is 20.", NULL},
    {{"story=writer_cut_off", LIMIT("visible.max=20s")}, " s on reader-", NULL},
    {{"story=writer_cut_off", LIMIT("visible.max=21s"), LIMIT("visible.p50=16s")}, NULL, NULL},
    {{"story=lost", LIMIT("visible.p50=1h")}, INVISIBLE, NULL},
    {{"story=rewrite_lost", "writers=3", "release=arc-26.09"}, "a change of db/cpu/", NULL},
    {{"story=rewrite_lost", "writers=3", "release=arc-26.09", LIMIT("lost_files=0")},
     "the deleted rows",
     NULL},
    {{"story=rewrite_lost", "writers=3", "release=arc-26.09", LIMIT("lost=1")}, NULL, NULL},
    {{"story=writer_down", LIMIT("visible.max=1s")}, NULL, "visible.max is untested"},
    /* A limit does not pass because writes have no sample. */
    {{"story=unanswered", "clients=true", "after=30", LIMIT("visible.p50=1h")},
     UNACKNOWLEDGED,
     NULL},
    {{"story=unanswered", "clients=true", "after=30", "writers=2", LIMIT("visible.p90=1h")},
     UNACKNOWLEDGED,
     NULL},
    {{"story=unanswered", "after=30", LIMIT("visible.max=1h")}, UNACKNOWLEDGED, NULL},
    {{"story=unanswered", "after=5", LIMIT("visible.max=1s")}, NULL, NULL},
    {{"story=paused_under_load", LIMIT("visible.max=1h")}, UNACKNOWLEDGED, NULL},
    {{"story=refused", "after=0", "down=5", LIMIT("visible.p50=1h")}, UNACKNOWLEDGED, NULL},
    {{"story=refused", "after=5", LIMIT("visible.p50=1h")}, UNACKNOWLEDGED, NULL},
    {{"story=refused", "after=5", "returns=true", LIMIT("visible.max=1h")}, NULL, NULL},
    /* Clients do not wait for a reader that stays down, as long as another one answers. */
    {{"story=reader_gone", "clients=true", LIMIT("visible.max=1s")}, NULL, NULL},
    {{"story=reader_gone", "clients=true", "stops=true", LIMIT("visible.max=1s")}, NULL, NULL},
    {{"story=reader_gone", "writers=3", "readers=1", LIMIT("visible.p90=1h")}, INVISIBLE, NULL},
    {{"story=reader_gone", LIMIT("visible.max=1s")}, NULL, NULL},
    {{"story=nobody_queried", "writers=3", LIMIT("visible.p50=1h")}, INVISIBLE, NULL},
    {{"story=reader_replaced", "after=9", LIMIT("visible.max=8s")}, "visible.max is 9 s", NULL},
    {{"story=deleted", "after=9", LIMIT("visible.max=8s")}, "visible.max is at least 9", NULL},
    {{"story=writer_down", LIMIT("no_writer=6s")},
     "writes are refused or unanswered for 7 s",
     NULL},
    {{"story=crash", "release=arc-26.09", "after=4", LIMIT("lost=0")},
     "write-ahead log was off",
     NULL},
    {{"story=crash", "release=arc-26.09", "after=4", LIMIT("lost=3")}, "4 writes lost", NULL},
    {{"story=crash", "release=arc-26.09", "after=4", LIMIT("lost_files=0")}, "1 file lost", NULL},
    {{"story=reader_cut_off", LIMIT("incomplete=0")}, "on reader-1 miss 1 file for 20 s", NULL},
    {{"story=writer_down", LIMIT("no_writer=8s")}, NULL, NULL},
    {{"story=readers_paused", LIMIT("no_reader=3s")}, "no reader answers queries for 4 s", NULL},
};

TEST(limit_fails_the_run_exactly_when_it_is_exceeded, .end = ROWS(limits))
{
    struct script_outcome outcome;
    run((struct script_options){.seed = 1}, limits[_i].sets, &outcome);
    const struct sim_result *result = outcome.result;
    ck_assert_int_eq(outcome.end, limits[_i].detail == NULL ? SCRIPT_END_PASS : SCRIPT_END_FAIL);
    if (limits[_i].detail != NULL) {
        const char *detail = result->violations[result->violation_count - 1].detail;
        ck_assert_msg(strstr(detail, limits[_i].detail) != NULL, "%s", detail);
    }
    if (limits[_i].warning != NULL) {
        ck_assert_ptr_nonnull(strstr(result->warnings.texts[0], limits[_i].warning));
    }
    script_outcome_clear(&outcome);
}

/* ---- Queries against the ledger ---------------------------------------------------------------- */

#define EPSILON_S 1e-8

/* When one node could first return one write. */
struct sample {
    char node[64], path[160];
    double acknowledged_s, visible_at_s; /* infinite if the node never returned the write */
};

struct samples {
    struct sample *items;
    size_t count, capacity;
};

/* Returns the next field, and moves `*line` behind it. */
static const char *next_field(char **line, const char *separators)
{
    char *field = *line;
    const size_t length = strcspn(field, separators);
    *line += length + (field[length] != '\0');
    field[length] = '\0';
    return field;
}

/* Asserts that the stages in each row of visible.csv add up to its time. */
static void check_stages(struct sim_world *world)
{
    char text[512];
    FILE *file = tmpfile();
    ck_assert_ptr_nonnull(file);
    ck_assert_int_eq(sim_world_write_visible_csv(world, file), 0);
    ck_assert_int_eq(fseek(file, 0, SEEK_SET), 0);
    ck_assert_ptr_nonnull(fgets(text, sizeof text, file));
    for (char *line; (line = fgets(text, sizeof text, file)) != NULL;) {
        for (size_t skipped = 0; skipped < 3; skipped += 1) {
            (void)next_field(&line, ",");
        }
        double wait_s = strtod(next_field(&line, ","), NULL);
        (void)next_field(&line, ",");
        while (*line != '\0') {
            wait_s -= strtod(next_field(&line, ","), NULL);
        }
        ck_assert_double_eq_tol(wait_s, 0, EPSILON_S);
    }
    (void)fclose(file);
}

/* Returns what the ledger has for each write on each node. `visible` is derived from these times. */
static struct samples read_samples(const struct sim_run *run)
{
    const struct sim_ledger *ledger = run->ledger;
    struct samples samples = {0};
    for (size_t index = 0; index < ledger->writes.count; index += 1) {
        const struct sim_write *write = ledger->writes.items[index];
        for (size_t number = 0; !write->is_void && number < run->pod_count; number += 1) {
            const rp_time_ns seen_ns = sim_visible_sighting_ns(ledger, write, run->pods[number]);
            struct sim_visible_sample named = {.path = rp_view_text("")};
            sim_visible_describe(ledger, write, run->pods[number], write->acknowledged_ns, &named);
            struct sample *sample = SIM_APPEND(samples);
            (void)snprintf(sample->node, sizeof sample->node, "%.*s", (int)named.node.length_bytes,
                           (const char *)named.node.bytes);
            (void)snprintf(sample->path, sizeof sample->path, "%.*s", (int)named.path.length_bytes,
                           (const char *)named.path.bytes);
            sample->acknowledged_s = lag_scenario_time_s(run->copies, write->acknowledged_ns);
            sample->visible_at_s =
                seen_ns == RP_TIME_NEVER ? INFINITY : lag_scenario_time_s(run->copies, seen_ns);
        }
    }
    return samples;
}

/* The node "-" matches any. */
static const struct sample *find_sample(const struct samples *samples, const char *node,
                                        const char *path)
{
    for (size_t row = 0; row < samples->count; row += 1) {
        const struct sample *sample = &samples->items[row];
        if (strcmp(sample->path, path) == 0 && (*node == '-' || strcmp(sample->node, node) == 0)) {
            return sample;
        }
    }
    return NULL;
}

struct tally {
    size_t returned_count, missed_count, wrong_count;
};

/* Compares one line that the scenario has printed with the ledger. */
static void compare_line(const struct samples *samples, char *line, uint64_t seed,
                         struct tally *tally)
{
    const char *what = next_field(&line, "\t"), *node = next_field(&line, "\t");
    const char *path = next_field(&line, "\t");
    const double time_s = strtod(next_field(&line, "\t"), NULL), since_s = strtod(line, NULL);
    const struct sample *sample = find_sample(samples, node, path);
    const bool is_missed = strstr(what, "missed") != NULL;
    bool agrees;
    if (*path == '\0') {
        return; /* a line of the simulator's own log */
    }
    if (sample == NULL) {
        agrees = false;
    } else if (is_missed) {
        agrees = sample->visible_at_s >= time_s - EPSILON_S ||
                 sample->visible_at_s <= since_s + EPSILON_S;
        tally->missed_count += sample->visible_at_s > time_s;
    } else if (strstr(what, "returned") != NULL) {
        agrees = sample->visible_at_s <= time_s + EPSILON_S;
        tally->returned_count += 1;
    } else {
        agrees = fabs(sample->acknowledged_s - time_s) <= EPSILON_S;
    }
    if (!agrees) {
        tally->wrong_count += 1;
        printf("seed %llu: %s %s %s at %.9f s, but the ledger has %.9f s\n",
               (unsigned long long)seed, what, node, path, time_s,
               sample == NULL ? NAN : sample->visible_at_s);
    }
}

static void compare_run(uint64_t seed, struct tally *tally)
{
    static const char *const releases[] = {"release=current", "release=arc", "release=arc-26.09"};
    const char *const sets[SET_MAX] = {"story=random",
                                       "after=40",
                                       "compactors=1",
                                       releases[seed % 3],
                                       seed / 3 % 2 == 0 ? "writers=1" : "writers=3",
                                       seed / 6 % 2 == 0 ? "gate=true" : "gate=false",
                                       seed % 5 < 2 ? "clients=true" : "clients=false"};
    struct script_outcome outcome;
    char line[512];
    FILE *log = tmpfile();
    ck_assert_ptr_nonnull(log);
    run((struct script_options){.seed = seed, .log = log}, sets, &outcome);
    check_stages(outcome.world);
    struct samples samples = read_samples(outcome.world->run);
    ck_assert_int_eq(fseek(log, 0, SEEK_SET), 0);
    while (fgets(line, sizeof line, log) != NULL) {
        compare_line(&samples, line, seed, tally);
    }
    (void)fclose(log);
    free(samples.items);
    script_outcome_clear(&outcome);
}

TEST(queries_at_random_moments_agree_with_the_ledger)
{
    char *seeds = getenv("LEDGER_SEEDS");
    const uint64_t first = seeds == NULL ? 1 : strtoull(seeds, &seeds, 10);
    const uint64_t count = seeds == NULL ? 6 : strtoull(seeds + 1, NULL, 10);
    struct tally tally = {0};
    for (uint64_t seed = first; seed < first + count; seed += 1) {
        compare_run(seed, &tally);
    }
    printf("%zu queries returned a write, and %zu came before it\n", tally.returned_count,
           tally.missed_count);
    (void)fflush(stdout);
    ck_assert_uint_eq(tally.wrong_count, 0);
    ck_assert_uint_gt(tally.returned_count, 50 * count);
    ck_assert_uint_gt(tally.missed_count, 10 * count);
}
