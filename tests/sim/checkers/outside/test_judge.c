/* Each property of the outside judge fires: on a defect of one of Arc's releases, or on an honest run of which the
 * judge gets a falsified report or frame. */
#include <jansson.h>
#include <stdio.h>

#include "protocol/node/node_context.h"
#include "protocol/wire/nonce.h"
#include "sim/cluster/world_state.h"
#include "sim/checkers/outside/judge.h"
#include "sim/checkers/outside/state.h"
#include "sim/script/script.h"
#include "tests/lib/test.h"

/* ---- Helpers ---------------------------------------------------------------------------------- */

static struct script_outcome outcome;

static void run(struct script_options options, const char *set)
{
    const char *const sets[] = {"judge=outside", set};
    options.sets = sets;
    options.set_count = set == NULL ? 1 : 2;
    options.seed = 1;
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    ck_assert_msg(outcome.is_run, "%s", outcome.error);
}

static void assert_violated(const char *property, const char *what)
{
    bool is_found = false;
    for (size_t row = 0; row < outcome.result->violation_count; row += 1) {
        const struct sim_violation *violation = &outcome.result->violations[row];
        is_found |=
            strcmp(violation->property, property) == 0 && strstr(violation->place, what) != NULL;
    }
    ck_assert_msg(is_found, "%s was not violated at %s", property, what);
}

/* ---- Defects of Arc's releases ---------------------------------------------------------------- */

static const struct {
    const char *property, *what, *scenario, *release;
} DEFECTS[] = {
    {"atomic-publish", "visible/partial", "storage/tail_published_alone", "arc"},
    {"auth-before-effect", "accepted/unsigned", "reference/forged_heartbeat", "phase3"},
    {"becomes-ready", "rest/not-ready", "reference/gate_after_delete", "arc"},
    {"consensus-safe", "leader/log", "reference/empty_volume_votes", "arc"},
    {"converges", "rest/missing", "reference/own_file_lost", "arc"},
    {"exact-stream", "sent/beyond", "reference/whole_object_served", "arc"},
    {"fail-closed-start", "started", "security/no_secret_no_start", "phase3"},
    {"intact-bytes", "rest/visible", "reference/any_size_is_present", "phase2"},
    {"keeps-majority", "stop/vote-needed", "reference/stopped_leader_keeps_its_vote", "arc"},
    {"last-copy", "stopped", "reference/last_copy_leaves", "arc"},
    {"lists-members", "rest/unlisted", "reference/leader_never_listed_again", "arc"},
    {"mac-binds-all", "accepted", "security/heartbeat_as_leave", "phase3"},
    {"manifest-clean", "entry", "reference/negative_size", "arc"},
    {"memory-safe", "crash", "reference/crash_before_stream", "phase2"},
    {"no-replay", "accepted", "reference/fetch_replay", "arc"},
    {"no-replay", "accepted", "reference/leave_replay", "arc"},
    {"no-resurrection", "rest/visible", "reference/deletes_only_logged", "phase2"},
    {"no-wrong-delete", "unlink", "reference/delete_then_write_again", "arc"},
    {"nothing-forgotten", "rest/not-named", "reference/killed_before_it_registered", "arc"},
    {"publish-current", "publish-begin", "reference/delete_during_pull", "arc"},
    {"query-complete", "ready/missing", "reference/gate_without_peers", "arc"},
    {"query-complete", "ready/manifest-behind", "reference/ready_without_leader", "arc"},
    {"refuses-alone", "flush", "rotation/refuses_without_a_leader", "arc"},
    {"registers-all", "rest/not-registered", "reference/follower_origin", "phase2"},
    {"stops-in-time", "stop/late", "reference/stop_waits_for_body", "arc"},
    {"uniform-refusal", "refused", "reference/join_tells_name", "arc"},
};

TEST(defect_of_arc_is_found, .end = ROWS(DEFECTS))
{
    char path[512], set[32];
    (void)snprintf(path, sizeof path, REPLISIM_SOURCE_DIR "/scenarios/%s.lua",
                   DEFECTS[_i].scenario);
    (void)snprintf(set, sizeof set, "release=%s", DEFECTS[_i].release);
    run((struct script_options){.path = path}, set);
    assert_violated(DEFECTS[_i].property, DEFECTS[_i].what);
    script_outcome_clear(&outcome);
}

/* The first 4,100 missing files are lost for good. The last one is on a running peer, and Arc does not fetch it. */
static const char MANY_LOST[] =
    "return { name = 'many-lost', cluster = { writers = 1, readers = 1 }, closing = 'short',"
    "  run = function(c) local writer, reader = c:node('writer-1'), c:node('reader-1')"
    "  local lost = c:flush{ files = 4100, bytes = 1, every = '5ms' }"
    "  local last = c:flush{ path = 'zz/cpu/a.parquet', bytes = 1 }[1] c:settle('5m')"
    "  for _, path in ipairs(lost) do writer:remove(path) reader:remove(path) end"
    "  writer:remove(last) writer:stop{} c:sleep(1) writer:start{} c:sleep('2m') end }";

TEST(lost_files_do_not_hide_a_missing_one, .end = 2)
{
    const char *const sets[] = {"release=arc", "judge=outside"};
    const struct script_options options = {.path = "many_lost.lua",
                                           .text = MANY_LOST,
                                           .sets = sets,
                                           .set_count = 1 + (size_t)_i,
                                           .seed = 1};
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    ck_assert_msg(outcome.is_run, "%s", outcome.error);
    assert_violated("converges", "rest/missing");
    script_outcome_clear(&outcome);
}

/* ---- Falsified evidence ----------------------------------------------------------------------- */

static const char HONEST[] =
    "return { name = 'honest', cluster = { writers = 2, readers = 2,"
    "    config = { health_check_interval = 1 } }, closing = 'short', run = function(c)"
    "  c:flush{ path = 'db/cpu/a.parquet', bytes = 1000 } c:sleep('5s')"
    "  c:flush{ path = 'db/cpu/b.parquet', bytes = 1000 } c:sleep('20s')"
    "  c:node('writer-1'):kill{} c:sleep('50s') end }";

/* These functions change the reports from second 10 to 15, unless they say otherwise. */
static bool is_lying(const struct judge_pod *pod, const char *id)
{
    const rp_time_ns now_s = sim_world_now(pod->judge->world) / RP_NS_PER_S;
    return rp_view_is(sim_pod_id(pod->pod), id) && now_s >= 10 && now_s < 15;
}

static void hide_last_file(struct judge_pod *pod, struct sim_report *report)
{
    report->file_count -= is_lying(pod, "reader-1");
    report->files_version += is_lying(pod, "reader-1");
}

static void deny_readiness(struct judge_pod *pod, struct sim_report *report)
{
    report->is_ready &= !is_lying(pod, "reader-1");
}

static void claim_leadership(struct judge_pod *pod, struct sim_report *report)
{
    report->is_leader |= is_lying(pod, "reader-1");
}

static void begin_stop(struct judge_pod *pod, struct sim_report *report)
{
    (void)report;
    if (is_lying(pod, "writer-1") && pod->process.stop_ns == 0) {
        pod->process.config.raft_election_timeout_ns = 0;
        SIM_JUDGE_PORT.stop_begins(pod->pod->checked);
    }
}

/* The remaining functions change all reports. */
static void keep_primary(struct judge_pod *pod, struct sim_report *report)
{
    (void)pod;
    report->primary_id = rp_view_text("writer-1");
}

static void switch_replication_off(struct judge_pod *pod, struct sim_report *report)
{
    (void)report;
    pod->process.config.is_replication_enabled = false;
}

static void deny_leader(struct judge_pod *pod, struct sim_report *report)
{
    report->leader_id.length_bytes *= !rp_view_is(sim_pod_role(pod->pod), "reader");
}

static const struct lie {
    const char *property, *what;
    void (*falsify)(struct judge_pod *pod, struct sim_report *report);
    const char *from, *to; /* a replacement in the frames */
} LIES[] = {
    {"manifest-agreement", "applied", .falsify = hide_last_file},
    {"stays-deleted", "applied/again", .falsify = hide_last_file},
    {"stays-ready", "ready-lost", .falsify = deny_readiness},
    {"consensus-safe", "/leader", .falsify = claim_leadership},
    {"stops-in-time", "handover/slow", .falsify = begin_stop},
    {"fails-over", "rest/vacant", .falsify = keep_primary},
    {"stays-off", "replication_enabled", .falsify = switch_replication_off},
    {"converges", "rest/no-leader", .falsify = deny_leader},
    {"auth-before-effect", "accepted/mac", NULL, "\"hmac\":\"", "\"hmac\":\"0"},
    {"mac-binds-all", "sent/mac", NULL, "\"hmac\":\"", "\"hmac\":\"0"},
    {"mac-binds-all", "accepted/binding", NULL, "\"bound_hmac\":\"", "\"bound_hmac\":\"0"},
    {"freshness-window", "accepted", NULL, "\"auth_timestamp\":17", "\"auth_timestamp\":16"},
    {"serve-manifest-only", "not-registered", NULL, "a.parquet", "z.parquet"},
    {"transfer-budget", "attempt/present", NULL, "b.parquet", "a.parquet"},
    {"ack-code-fixed", "ack/code", NULL, "\"status\":\"ok\"", "\"code\":\"odd\""},
    {"stays-available", "refused", NULL, "\"status\":\"ok\"", "\"code\":\"auth\""},
};

static const struct lie *lie;
static struct sim_check_port lying_port;

static void report_falsely(struct check_pod *pod, const struct sim_report *honest)
{
    struct sim_report report = *honest;
    lie->falsify((struct judge_pod *)pod, &report);
    SIM_JUDGE_PORT.reported(pod, &report);
}

/* Each frame of a simulated node passes in one piece. */
static void pass_falsely(void *judge, const struct sim_net_passage *passage, struct rp_chunk *chunk)
{
    char honest[1024] = "", frame[1100] = "";
    if (passage->connection != 0 && chunk->length_bytes > 5 &&
        chunk->length_bytes < sizeof honest) {
        rp_view_copy(honest, rp_chunk_view(*chunk));
    }
    const char *json = honest + 5, *found = strstr(json, lie->from);
    if (found == NULL) {
        judge_passes(judge, passage, chunk);
        return;
    }
    const int length = snprintf(frame + 4, sizeof frame - 4, "%c%.*s%s%s", honest[4],
                                (int)(found - json), json, lie->to, found + strlen(lie->from));
    frame[2] = (char)(length / 256);
    frame[3] = (char)(length % 256);
    struct rp_block block = {.bytes = (const uint8_t *)frame, .length_bytes = (size_t)length + 4};
    struct rp_chunk changed = rp_chunk_of(&block);
    judge_passes(judge, passage, &changed);
}

static void install_lie(void *context, struct sim_world *world)
{
    (void)context;
    if (lie->falsify != NULL) {
        lying_port = SIM_JUDGE_PORT;
        lying_port.reported = report_falsely;
        world->check = &lying_port;
    } else {
        ((struct judge *)world->checks)->tap.passes = pass_falsely;
    }
}

TEST(falsified_evidence_is_a_violation, .end = ROWS(LIES))
{
    lie = &LIES[_i];
    run((struct script_options){"honest.lua", .text = HONEST, .world_begins = install_lie}, NULL);
    assert_violated(lie->property, lie->what);
    script_outcome_clear(&outcome);
}

/* ---- Replays after a restart ------------------------------------------------------------------ */

static const char REPLAY_AFTER_KILL[] =
    "return { name = 'replay', cluster = { writers = 1, readers = 2 }, closing = 'short',"
    "  run = function(c) local writer = c:node('writer-1')"
    "  local attacker = c:attacker{ on_path = { writer, 'reader-1' } }"
    "  c:go(function() writer:flush() end) local request = attacker:capture{ type = 'FetchFile' }"
    "  c:settle() writer:kill() writer:start() c:settle()"
    "  c:check(attacker:replay(request).code == 'auth') end }";

static const struct sim_check_port *honest_port;
static struct sim_world *replayed_world;

static void step_with_fixed_number(struct check_pod *pod)
{
    for (size_t index = 0; index < replayed_world->pod_count; index += 1) {
        struct rp_node *node = sim_pod_node(replayed_world->pods[index]);
        if (node != NULL && node->process != 0) {
            node->process = RP_PROCESS_UNKNOWN + 1;
        }
    }
    honest_port->step(pod);
}

/* Gives every process the same number. */
static void fix_process_numbers(void *context, struct sim_world *world)
{
    (void)context;
    replayed_world = world;
    honest_port = world->check;
    lying_port = *honest_port;
    lying_port.step = step_with_fixed_number;
    world->check = &lying_port;
}

/* Runs with the simulator's checkers, and then with the outside judge. */
TEST(replay_after_a_crash_is_a_violation, .end = 2)
{
    const char *const sets[] = {"judge=outside"};
    struct script_options options = {"replay.lua", REPLAY_AFTER_KILL, .sets = sets,
                                     .set_count = (size_t)_i, .seed = 1};
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    ck_assert_int_eq(outcome.end, SCRIPT_END_PASS);
    script_outcome_clear(&outcome);
    options.world_begins = fix_process_numbers;
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    assert_violated("no-replay", _i == 0 ? "accepted/process" : "accepted");
    script_outcome_clear(&outcome);
}

/* ---- What is judged --------------------------------------------------------------------------- */

TEST(honest_run_passes_and_lists_what_was_not_judged)
{
    run((struct script_options){"honest.lua", .text = HONEST}, NULL);
    ck_assert_int_eq(outcome.end, SCRIPT_END_PASS);
    ck_assert(sim_judge_is_satisfied(outcome.world->checks));
    json_t *members = sim_result_members(outcome.result);
    const json_t *names = json_object_get(members, "not_judged");
    ck_assert_str_eq(json_string_value(json_array_get(names, 0)), "kept");
    ck_assert_str_eq(json_string_value(json_array_get(names, 4)), "staging-discipline");
    ck_assert_uint_ge(SIM_PROPERTY_COUNT - json_array_size(names), 25 + 2);
    json_decref(members);
    script_outcome_clear(&outcome);
}

TEST(each_judged_property_has_a_test)
{
    const struct sim_world_spec spec = {0};
    for (int property = 0; property < SIM_PROP_LIVENESS; property += 1) {
        const char *name = sim_property_name((enum sim_property)property);
        bool is_tested = false;
        for (size_t row = 0; row < sizeof DEFECTS / sizeof DEFECTS[0]; row += 1) {
            is_tested |= strcmp(DEFECTS[row].property, name) == 0;
        }
        for (size_t row = 0; row < sizeof LIES / sizeof LIES[0]; row += 1) {
            is_tested |= strcmp(LIES[row].property, name) == 0;
        }
        ck_assert_msg(is_tested == sim_judge_judges(&spec, (enum sim_property)property), "%s",
                      name);
    }
}

/* TLS hides the frames, without which no-replay cannot be judged. */
static const char *const UNJUDGED[] = {
    "return { name = 'a', expect = { violates = 'step-budget' }, run = function() end }",
    "return { name = 'a', cluster = { tls = true }, expect = { violates = 'no-replay' },"
    "  run = function() end }",
};

TEST(expected_violation_that_is_not_judged_is_an_error, .end = ROWS(UNJUDGED))
{
    run((struct script_options){"a.lua", .text = UNJUDGED[_i]}, NULL);
    ck_assert_int_eq(outcome.end, SCRIPT_END_ERROR);
    ck_assert_ptr_nonnull(strstr(outcome.error, "cannot be judged from outside"));
    script_outcome_clear(&outcome);
}
