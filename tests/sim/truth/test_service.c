/* sim/truth/service.c: what the clients of pods see. The cases are in tests/sim/stories/service.lua. */
#include <stdio.h>
#include <string.h>

#include "sim/base/json_value.h"
#include "sim/truth/reads.h"
#include "sim/cluster/world_state.h"
#include "sim/script/script.h"
#include "sim/workload/query.h"
#include "tests/lib/test.h"

#define SET_MAX 4

/* Runs the scenario with `sets`, which ends at NULL or after SET_MAX entries. */
static void run(struct script_options options, const char *const *sets,
                struct script_outcome *outcome)
{
    options.path = REPLISIM_SOURCE_DIR "/tests/sim/stories/service.lua";
    options.sets = sets;
    while (options.set_count < SET_MAX && sets[options.set_count] != NULL) {
        options.set_count += 1;
    }
    ck_assert_int_eq(script_run_file(&options, outcome), 0);
    ck_assert_msg(outcome->end <= SCRIPT_END_FAIL, "%s: %s", sets[0], outcome->error);
}

static double number_at(const json_t *object, const char *key)
{
    return json_number_value(json_object_get(object, key));
}

/* ---- Measures and their limits ---------------------------------------------------------------- */

#define LIMIT(text) SCRIPT_SET_LIMIT text

static const struct {
    const char *sets[SET_MAX];
    const char *detail; /* part of the violation; NULL if the run passes */
} limits[] = {
    {{"story=quiet", LIMIT("incomplete=0")}, NULL},
    {{"story=quiet", LIMIT("incomplete=0"), "tolerance=0"}, "miss 1 file for"},
    {{"story=refill", LIMIT("incomplete=10s")},
     "queries on db-reader-0 miss up to 10 files for 20 s (at most incomplete=10s"},
    {{"story=refill", LIMIT("incomplete=30s")}, NULL},
    {{"story=refill", LIMIT("incomplete=0"), "path=/readyz"}, NULL},
    {{"story=refill", LIMIT("incomplete=0"), "gate=true"}, NULL},
    {{"story=merge", LIMIT("incomplete=0")}, NULL},
    {{"story=merge", LIMIT("incomplete=0"), "release=arc-26.09"}, "miss up to 2 files"},
    {{"story=missed_merge", LIMIT("incomplete=20s"), "release=arc-26.09"},
     "queries on db-reader-0 return duplicate rows from up to 2 files"},
    {{"story=reader_cut_off", LIMIT("incomplete=0")}, "miss up to 2 files for 20 s"},
    {{"story=reader_cut_off", LIMIT("incomplete=0"), "tolerance=31s"}, NULL},
    {{"story=compactor_cut_off", LIMIT("incomplete=0")}, NULL},
    {{"story=standalone", LIMIT("incomplete=0")}, "miss up to 3 files for 20 s"},
    {{"story=power_off", LIMIT("incomplete=0")}, NULL},
    {{"story=power_off", LIMIT("incomplete=0"), "after=15"}, "miss 1 file for 25 s"},
    {{"story=power_cycle", LIMIT("incomplete=0")}, "miss 1 file for 8 s"},
    {{"story=destroy", LIMIT("incomplete=0"), LIMIT("lost=1")}, NULL},
    {{"story=refill", LIMIT("no_reader=0")}, NULL},
    {{"story=refill", LIMIT("no_reader=0"), "readers=1", "gate=true"}, "no reader answers"},
    {{"story=pause_all", LIMIT("no_reader=1s")}, "no reader answers queries for 2 s"},
    {{"story=quiet", LIMIT("no_reader=0"), "readers=0"}, NULL},
    {{"story=pause_all", LIMIT("no_reader=1s"), "readers=0"}, "no reader answers queries for 2 s"},
    {{"story=refill", LIMIT("no_leader=0")}, NULL},
    {{"story=power_off", LIMIT("no_leader=0")}, "the cluster has no leader"},
    {{"story=writer_cut_off", LIMIT("unregistered=0"), "writers=3"}, NULL},
    {{"story=writer_cut_off", LIMIT("unregistered=1"), "release=arc-26.09", "writers=3"},
     "db-writer-0 acknowledges 2 files that the cluster never registers"},
    {{"story=destroy", LIMIT("lost=0")}, "1 write lost"},
    {{"story=destroy", LIMIT("avoidable_loss=0"), LIMIT("lost=1")}, NULL},
    {{"story=destroy", LIMIT("avoidable_loss=0"), "after=15"}, "1 file is lost with db-writer-0"},
    {{"story=merge", "release=arc-26.09", "properties=fail"}, "queries"},
};

TEST(limit_fails_the_run_exactly_when_clients_suffer, .end = ROWS(limits))
{
    struct script_outcome outcome;
    run((struct script_options){.seed = 1}, limits[_i].sets, &outcome);
    const struct sim_result *result = outcome.result;
    size_t row = 0;
    while (row < result->violation_count && result->violations[row].is_tolerated) {
        row += 1;
    }
    const char *detail = row < result->violation_count ? result->violations[row].detail : "";
    const char *wanted = limits[_i].detail;
    ck_assert_msg(wanted == NULL ? detail[0] == '\0' : strstr(detail, wanted) != NULL, "%s: \"%s\"",
                  limits[_i].sets[0], detail);
    ck_assert_int_eq(outcome.end, wanted == NULL ? SCRIPT_END_PASS : SCRIPT_END_FAIL);
    script_outcome_clear(&outcome);
}

TEST(limit_without_a_controller_is_reported_as_untested)
{
    struct script_outcome outcome;
    const char *const sets[SET_MAX] = {"story=no_controller", LIMIT("incomplete=0")};
    run((struct script_options){.seed = 1}, sets, &outcome);
    ck_assert_ptr_null(outcome.result->service);
    ck_assert_ptr_nonnull(strstr(outcome.result->warnings.texts[0], "incomplete is untested"));
    ck_assert_str_eq(script_verdict_name(&outcome), "undecided");
    script_outcome_clear(&outcome);
}

/* The only reader freezes 300 times for 50 ms. */
TEST(lane_is_bounded_and_totals_stay_exact)
{
    struct script_outcome outcome;
    const char *const sets[SET_MAX] = {"story=flap", "readers=1"};
    run((struct script_options){.seed = 1}, sets, &outcome);
    const json_t *service = outcome.result->service,
                 *outage = json_object_get(service, "no_reader");
    const json_t *lane =
        json_object_get(json_array_get(json_object_get(service, "pods"), 1), "lane");
    ck_assert_double_eq_tol(number_at(outage, "seconds"), 15, 1e-6);
    ck_assert_double_eq_tol(number_at(outage, "longest_s"), 0.05, 1e-6);
    ck_assert_uint_le(json_array_size(lane), 200);
    double end_s = 0, unready_s = 0;
    for (size_t row = 0; row < json_array_size(lane); row += 1) {
        const json_t *span = json_array_get(lane, row);
        ck_assert(number_at(span, "from_s") == end_s);
        bool is_unready = strcmp(sim_json_get_text(span, "state"), "unready") == 0;
        unready_s += is_unready ? number_at(span, "to_s") - end_s : 0;
        end_s = number_at(span, "to_s");
    }
    ck_assert_double_eq_tol(end_s, 60, 1e-6);
    ck_assert_double_ge(unready_s, 15);
    script_outcome_clear(&outcome);
}

/* ---- The incremental counts against full queries ---------------------------------------------- */

#define PROBE_COUNT 300

struct probes {
    struct sim_world *world;
    struct sim_rng rng;
    size_t count, missing_count; /* probes, and the answers among them that lacked rows */
    double times_s[PROBE_COUNT];
    const char *leaders[PROBE_COUNT]; /* "" if no node led */
};

static bool is_owed(const struct sim_world *world, const struct sim_rows *rows)
{
    bool is_on_disk = false;
    for (size_t index = 0; index < world->pod_count * rows->holder_count; index += 1) {
        const struct sim_version *holder = rows->holders[index / world->pod_count];
        is_on_disk |= sim_store_verify(world->pods[index % world->pod_count]->store, holder->path,
                                       holder->key, holder->length_bytes);
    }
    return is_on_disk && (rows->is_accepted || rows->is_committed) && !rows->is_deleted &&
           !rows->is_undone;
}

/* Counts all rows again. With a tolerance of 0, all that are owed and committed are due. */
static void compare_with_recount(struct sim_pod *pod)
{
    uint64_t missing_count = 0, doubled_count = 0;
    const struct sim_version *version;
    for (size_t at = 0; (version = sim_truth_next_version(pod->world->truth, &at)) != NULL;) {
        if (version->source_count == 0 && is_owed(pod->world, version->parts[0])) {
            const size_t read_count = sim_pod_read_count(pod, version->parts[0]);
            missing_count += read_count == 0 && version->parts[0]->is_committed;
            doubled_count += read_count > 1;
        }
    }
    ck_assert_uint_eq(pod->answers.missing_count, missing_count);
    ck_assert_uint_eq(pod->answers.doubled_count, doubled_count);
}

/* A query counts registered files. It may also miss a file whose rows it reads in another one, and read two files
 * whose rows nobody is owed. */
static void compare_with_query(struct sim_pod *pod)
{
    struct sim_truth *truth = pod->world->truth;
    struct sim_query_answer answer;
    uint64_t unread_count = 0, shared_count = 0;
    const struct sim_truth_file *file;
    size_t place = sim_truth_place(truth, rp_view_text(""));
    while ((file = sim_truth_registered(truth, &place)) != NULL) {
        bool is_unread = false;
        for (size_t part = 0; part < file->version->part_count; part += 1) {
            const size_t slot = file->version->parts[part]->slot;
            is_unread |=
                slot >= pod->answers.slot_max || pod->answers.by_slot[slot] == SIM_ANSWER_MISSING;
        }
        unread_count += is_unread;
        shared_count += !is_unread && sim_rows_are_shared(file->version) &&
                        !sim_pod_reads_version(pod, file->version);
    }
    ck_assert_int_eq(sim_query(pod, rp_view_text(""), &answer), 0);
    ck_assert_uint_ge(answer.missing_count, unread_count);
    ck_assert_uint_le(answer.missing_count, unread_count + shared_count);
    ck_assert(answer.duplicated_count == 0 || pod->answers.doubled_count > 0);
}

static void probe(void *context, uint64_t argument)
{
    struct probes *probes = context;
    struct sim_world *world = probes->world;
    (void)argument;
    if (world->run->phase == SIM_PHASE_STORY) {
        const struct sim_pod *leader = sim_world_leader(world);
        probes->times_s[probes->count] = (double)sim_world_now(world) / 1e9;
        probes->leaders[probes->count++] =
            leader == NULL || leader->is_frozen ? "" : sim_service_pod_name(leader);
        for (size_t index = 0; index < world->pod_count; index += 1) {
            struct sim_pod *pod = world->pods[index];
            if (pod->serving == SIM_SERVING_YES && !pod->is_frozen && pod->service_pod != NULL &&
                strcmp(pod->role, "compactor") != 0) {
                compare_with_recount(pod);
                compare_with_query(pod);
                probes->missing_count += pod->answers.missing_count != 0;
            }
        }
    }
    if (probes->count < PROBE_COUNT && world->run->phase <= SIM_PHASE_STORY) {
        rp_time_ns delay_ns = sim_rng_range(&probes->rng, (struct sim_range){1, RP_NS_PER_S});
        (void)sim_world_after(world, delay_ns, SIM_EVENT_WORKLOAD, probe, probes, 0);
    }
}

static void begin_probes(void *context, struct sim_world *world)
{
    struct probes *probes = context;
    probes->world = world;
    sim_rng_init(&probes->rng, world->spec.seed, "probes", rp_view_text(""), 0);
    probe(probes, 0);
}

static const char *leader_at(const json_t *leaders, double time_s)
{
    for (size_t row = 0; row < json_array_size(leaders); row += 1) {
        const json_t *span = json_array_get(leaders, row);
        if (number_at(span, "from_s") <= time_s && time_s < number_at(span, "to_s")) {
            return sim_json_get_text(span, "pod");
        }
    }
    return "";
}

#define SEED_COUNT 6

TEST(counts_and_leaders_agree_with_queries_under_random_faults, .end = 3 * SEED_COUNT)
{
    static const char *const releases[] = {"release=current", "release=arc", "release=arc-26.09"};
    const char *const sets[SET_MAX] = {"story=random", "tolerance=0", releases[_i % 3]};
    struct probes probes = {0};
    struct script_outcome outcome;
    run((struct script_options){.seed = (uint64_t)_i / 3 + 1,
                                .watch_context = &probes,
                                .world_begins = begin_probes},
        sets, &outcome);
    ck_assert_uint_gt(probes.missing_count, 0);
    const json_t *leaders = json_object_get(outcome.result->service, "leaders");
    for (size_t row = 0; row < probes.count; row += 1) {
        if (probes.leaders[row] != NULL) { /* NULL: the nemesis made a node without a pod */
            ck_assert_str_eq(leader_at(leaders, probes.times_s[row]), probes.leaders[row]);
        }
    }
    script_outcome_clear(&outcome);
}
