/* Tests the faster set-up and final stop that the simulator uses for large clusters (docs/internals/architecture.md, "A run"). */
#include <stdio.h>
#include <stdlib.h>

#include "protocol/raft/bridge.h"
#include "sim/cluster/world_state.h"
#include "sim/script/script.h"
#include "tests/lib/test.h"

#define NODES_MAX 64

/* This override changes no behaviour, but makes the nodes join one by one. */
#define ONE_BY_ONE "releases = { ['reader-1'] = 'current' }"

/* ---- Helpers ------------------------------------------------------------------------------------ */

/* The state at the end of a run. */
struct final_cluster_state {
    char *state; /* owned; the state of each running node */
    size_t founder_count, stopped_count;
};

/* Returns the membership rank of `other` as `pod` sees it, or -1 if `other` is not a member. */
static int member_rank_seen_by(struct sim_pod *pod, const struct sim_pod *other)
{
    struct rp_member_view members[NODES_MAX];
    size_t count = rp_bridge_members(sim_consensus_raft_bridge(pod->raft), members, NODES_MAX);
    ck_assert_uint_eq(count, pod->world->pod_count);
    for (size_t row = 0; row < count; row += 1) {
        if (members[row].raft_id == sim_raft_folder_raft_id(other->folder)) {
            return (int)members[row].rank;
        }
    }
    return -1;
}

static void check_member_and_print_rank(FILE *stream, struct sim_pod *pod,
                                        const struct sim_pod *other)
{
    const struct rp_node_record *record =
        rp_manifest_node(rp_node_manifest(pod->node), sim_pod_id(other));
    ck_assert_ptr_nonnull(record);
    ck_assert(rp_view_equal(record->address, sim_pod_address(other)));
    ck_assert_uint_eq(record->raft_id, sim_raft_folder_raft_id(other->folder));
    (void)fprintf(stream, " %d", member_rank_seen_by(pod, other));
}

/* The timing of the first heartbeats decides which compactor is active, so that differs between seeds too. */
static void print_role_holders(FILE *stream, const struct rp_manifest *manifest)
{
    const struct rp_node_record *primary = rp_manifest_primary_writer(manifest);
    const struct rp_view id = primary == NULL ? rp_view_text("nobody") : primary->id;
    (void)fprintf(stream, " %.*s, has compactor %d,", (int)id.length_bytes, (const char *)id.bytes,
                  rp_manifest_active_compactor(manifest) != NULL);
}

static void print_peer_counts(FILE *stream, struct sim_pod *pod)
{
    size_t cursor = 0, healthy_count = 0, reached_count = 0;
    for (const struct rp_peer *peer; (peer = rp_node_next_listed(pod->node, &cursor)) != NULL;) {
        healthy_count += peer->state == RP_PEER_HEALTHY;
        reached_count += peer->is_reached;
    }
    (void)fprintf(stream, " healthy %zu, reached %zu, ranks", healthy_count, reached_count);
}

static void print_node_state(FILE *stream, struct sim_pod *pod)
{
    const struct rp_consensus_status status =
        pod->ports.consensus.status(pod->ports.consensus.state);
    struct rp_node_inspection inspection;
    rp_node_inspect(pod->node, &inspection);
    (void)fprintf(stream, "\n%s: ready %d, joined %d, term %llu, leader %llu, all applied %d,",
                  pod->id, sim_pod_is_ready(pod), inspection.is_joined,
                  (unsigned long long)status.term, (unsigned long long)status.leader_raft_id,
                  status.applied_index == sim_raft_folder_last_index(pod->folder));
    print_role_holders(stream, rp_node_manifest(pod->node));
    print_peer_counts(stream, pod);
    for (size_t index = 0; index < pod->world->pod_count; index += 1) {
        check_member_and_print_rank(stream, pod, pod->world->pods[index]);
    }
}

static void capture_final_state(void *context, struct sim_world *world)
{
    struct final_cluster_state *seen = context;
    size_t state_bytes = 0;
    FILE *stream = open_memstream(&seen->state, &state_bytes);
    ck_assert_ptr_nonnull(stream);
    seen->founder_count = world->founder_count;
    for (size_t index = 0; index < world->pod_count; index += 1) {
        struct sim_pod *pod = world->pods[index];
        if (sim_pod_is_up(pod)) {
            print_node_state(stream, pod);
        } else {
            seen->stopped_count += pod->was_stopped;
        }
    }
    ck_assert_int_eq(fclose(stream), 0);
}

static struct final_cluster_state run_and_capture_state(const char *keys, const char *cluster,
                                                        const char *more, const char *story,
                                                        enum script_end end)
{
    char text[1024];
    struct final_cluster_state seen = {0};
    struct script_outcome outcome;
    (void)snprintf(text, sizeof text,
                   "return { name = 'x', %s cluster = { %s, %s }, run = function(c) %s end }", keys,
                   cluster, more, story);
    const struct script_options options = {.path = "case.lua",
                                           .text = text,
                                           .seed = 5,
                                           .watch_context = &seen,
                                           .world_ends = capture_final_state};
    ck_assert_int_eq(script_run_file(&options, &outcome), 0);
    bool has_any = outcome.result != NULL && outcome.result->violation_count > 0;
    ck_assert_msg(outcome.end == end && !has_any, "%s",
                  has_any ? outcome.result->violations[0].detail : outcome.error);
    script_outcome_clear(&outcome);
    return seen;
}

/* A failing scenario skips the final checks, so the nodes stay as set-up left them. */
static struct final_cluster_state capture_state_after_set_up(const char *keys, const char *cluster,
                                                             const char *more)
{
    return run_and_capture_state(keys, cluster, more, "error('enough')", SCRIPT_END_ERROR);
}

/* ---- Tests -------------------------------------------------------------------------------------- */

static const struct {
    const char *keys, *cluster;
} founded[] = {
    {"", "readers = 32"},
    {"", "writers = 2, compactors = 2, readers = 29, voters = 3"},
    {"network = { latency = '10ms' },", "readers = 32, files = { count = 3 }, voters = 1"},
};

TEST(founders_begin_as_if_they_had_come_one_by_one, .end = ROWS(founded))
{
    struct final_cluster_state at_once =
        capture_state_after_set_up(founded[_i].keys, founded[_i].cluster, "");
    struct final_cluster_state one_by_one =
        capture_state_after_set_up(founded[_i].keys, founded[_i].cluster, ONE_BY_ONE);
    ck_assert_uint_eq(at_once.founder_count, 32);
    ck_assert_uint_eq(one_by_one.founder_count, 0);
    ck_assert_ptr_nonnull(strstr(at_once.state, "reader-29: ready 1"));
    ck_assert_msg(strcmp(at_once.state, one_by_one.state) == 0, "%.400s\n%.400s", at_once.state,
                  one_by_one.state);
    free(at_once.state);
    free(one_by_one.state);
}

/* Runs the rolling restart and the final stop with all checks. No node is killed, and none is left
 * running. */
TEST(large_cluster_closes_in_good_order)
{
    struct final_cluster_state seen = run_and_capture_state(
        "", "readers = 39", "", "c:flush{ files = 2 } c:settle()", SCRIPT_END_PASS);
    ck_assert_uint_eq(seen.stopped_count, 40);
    free(seen.state);
}
