/* Tests the workarounds for libraft bugs. "Guard N" is workaround number N in
 * protocol/raft/libraft_guards.c. Each test fails when its guard is removed. */

#include "protocol/base/error.h"
#include "protocol/raft/bridge_internal.h"
#include "sim/ports/consensus/raft_wire.h"
#include "tests/lib/test.h"
#include "tests/sim/ports/consensus/consensus_harness.h"

#define MEMBERS_MAX 16
#define STEP_NS     (10 * RP_NS_PER_US)

/* ---- Helpers --------------------------------------------------------------------------------- */

static struct rp_bridge *node_raft_bridge(const struct node *node)
{
    return sim_consensus_raft_bridge(node->member);
}

static struct node *pick_follower(struct cluster *cluster)
{
    return &cluster->nodes[cluster_leader(cluster) == &cluster->nodes[2] ? 1 : 2];
}

static void open_stable_cluster(struct cluster *cluster, int seed, unsigned count)
{
    cluster_open(cluster, (uint64_t)seed, count);
    cluster_boot(cluster, count);
    cluster_run(cluster, 3 * RP_NS_PER_S);
    cluster_commit(cluster, "settled");
    cluster_run(cluster, RP_NS_PER_S);
}

static void commit_commands(struct cluster *cluster, unsigned count)
{
    for (unsigned at = 0; at < count; at += 1) {
        cluster_commit(cluster, "file");
    }
}

/* Truncates the logs of the other nodes, so that this node needs a snapshot. */
static void truncate_logs_of_others(struct cluster *cluster, const struct node *node)
{
    for (unsigned at = 0; at < cluster->node_count; at += 1) {
        if (&cluster->nodes[at] != node) {
            rp_bridge_snapshot_soon(node_raft_bridge(&cluster->nodes[at]), 0);
        }
    }
    cluster_commit(cluster, "cut");
    cluster_run(cluster, 300 * RP_NS_PER_MS);
}

static void assert_same_members(const struct node *left, const struct node *right)
{
    struct rp_member_view views[2][MEMBERS_MAX] = {0};
    const size_t count = rp_bridge_members(node_raft_bridge(left), views[0], MEMBERS_MAX);
    ck_assert_uint_eq(rp_bridge_members(node_raft_bridge(right), views[1], MEMBERS_MAX), count);
    ck_assert_mem_eq(views[0], views[1], sizeof views[0]);
}

static void assert_members_converge(struct cluster *cluster)
{
    cluster_commit(cluster, "together");
    ck_assert(cluster_run_until(cluster, cluster_is_level, 5 * RP_NS_PER_S));
}

/* ---- Writes and commits ---------------------------------------------------------------------- */

/* Guard 1: a follower does not acknowledge entries that it failed to write. Once its disk heals, it
 * has all entries, even after a restart. */
TEST(failed_write_is_no_write, .first = 1, .end = 4)
{
    struct cluster cluster;
    open_stable_cluster(&cluster, _i, 3);
    struct node *follower = pick_follower(&cluster);
    const uint64_t before = rp_bridge_log_end(node_raft_bridge(follower)).index;
    node_set_disk(follower, (struct fault_disk_spec){.write_error = FAULT_CHANCE_ALWAYS});
    commit_commands(&cluster, 3);
    cluster_run(&cluster, 3 * RP_NS_PER_S);
    ck_assert_uint_eq(rp_bridge_log_end(node_raft_bridge(follower)).index, before);
    node_set_disk(follower, (struct fault_disk_spec){.write_error = 0});
    assert_members_converge(&cluster);
    node_kill(follower, true);
    node_start(follower);
    cluster_run(&cluster, 2 * RP_NS_PER_S);
    assert_members_converge(&cluster);
    cluster_close(&cluster);
}

/* Guard 2: a follower whose answers are lost falls behind the leader's log, and is sent the
 * leader's snapshot repeatedly. Its commit index never decreases. */
TEST(commit_index_never_falls, .first = 1, .end = 4)
{
    struct cluster cluster;
    open_stable_cluster(&cluster, _i, 3);
    struct node *leader = cluster_leader(&cluster), *follower = pick_follower(&cluster);
    follower->is_mute = true;
    commit_commands(&cluster, 4);
    rp_bridge_snapshot_soon(node_raft_bridge(leader), 0);
    commit_commands(&cluster, 7);
    uint64_t known = 0;
    for (int at = 0; at < 400 && cluster_leader(&cluster) == leader; at += 1) {
        cluster_commit(&cluster, "file");
        cluster_run(&cluster, 2 * RP_NS_PER_MS);
        const uint64_t now = node_raft_bridge(follower)->raft.commit_index;
        ck_assert_uint_ge(now, known);
        known = now;
    }
    follower->is_mute = false;
    assert_members_converge(&cluster);
    cluster_close(&cluster);
}

/* Guard 12: a leader that gets no answer from a follower retries with ever older entries, back to
 * the first one. The follower must accept entries that it has already compacted into a snapshot. */
TEST(entries_of_a_snapshot_are_known, .first = 1, .end = 5)
{
    struct cluster cluster;
    open_stable_cluster(&cluster, _i, 3);
    struct node *follower = pick_follower(&cluster);
    ck_assert_int_eq(rp_bridge_hand_over(node_raft_bridge(cluster_leader(&cluster)), 0), 0);
    follower->is_mute = true;
    cluster_run(&cluster, 500 * RP_NS_PER_MS);
    ck_assert_ptr_ne(cluster_leader(&cluster), follower);
    commit_commands(&cluster, 5);
    cluster_run(&cluster, 300 * RP_NS_PER_MS);
    rp_bridge_snapshot_soon(node_raft_bridge(follower), 0);
    commit_commands(&cluster, 5);
    cluster_run(&cluster, 300 * RP_NS_PER_MS);
    follower->is_mute = false;
    const uint64_t cut_index = sim_raft_folder_first_index(follower->folder);
    ck_assert_uint_gt(cut_index, 1);
    cluster_run(&cluster, RP_NS_PER_S);
    assert_members_converge(&cluster);
    ck_assert_uint_eq(sim_raft_folder_first_index(follower->folder), cut_index);
    ck_assert_uint_eq(sim_raft_folder_last_index(follower->folder),
                      sim_raft_folder_last_index(cluster_leader(&cluster)->folder));
    cluster_close(&cluster);
}

/* ---- Membership changes ---------------------------------------------------------------------- */

/* Guard 3: a follower that was offline receives one message in which a membership change follows
 * other entries. The follower must then be able to lead and to admit another member. */
TEST(change_behind_an_entry_counts, .first = 1, .end = 5)
{
    struct cluster cluster;
    open_stable_cluster(&cluster, _i, 3);
    struct node *follower = pick_follower(&cluster);
    follower->is_isolated = true;
    commit_commands(&cluster, 2);
    node_start(cluster_add(&cluster, "reader"));
    cluster_run(&cluster, 700 * RP_NS_PER_MS);
    cluster_commit(&cluster, "behind the change");
    follower->is_isolated = false;
    cluster_run(&cluster, 10 * RP_NS_PER_S);
    if (cluster_leader(&cluster) != follower) {
        const uint64_t raft_id = sim_raft_folder_raft_id(follower->folder);
        ck_assert_int_eq(rp_bridge_hand_over(node_raft_bridge(cluster_leader(&cluster)), raft_id),
                         0);
        cluster_run(&cluster, RP_NS_PER_S);
    }
    ck_assert_ptr_eq(cluster_leader(&cluster), follower);
    node_start(cluster_add(&cluster, "reader"));
    cluster_run(&cluster, 5 * RP_NS_PER_S);
    struct rp_member_view views[MEMBERS_MAX];
    ck_assert_uint_eq(rp_bridge_members(node_raft_bridge(follower), views, MEMBERS_MAX), 5);
    cluster_close(&cluster);
}

/* Guard 3: one message tells a follower that a membership change is committed, and also carries the
 * next change, which is later abandoned. The first change must stay in effect. */
TEST(change_before_one_given_up_stays, .first = 1, .end = 5)
{
    struct cluster cluster;
    struct outcome admit = {.error = 0};
    open_stable_cluster(&cluster, _i, 5);
    struct node *leader = cluster_leader(&cluster), *follower = pick_follower(&cluster);
    const struct rp_member member = {.node_id = rp_view_text("nowhere"),
                                     .raft_address = rp_view_text("10.0.77.1:9200"),
                                     .role = rp_view_text("reader"),
                                     .raft_id = 4711,
                                     .is_reached = true};
    const uint64_t before = node_raft_bridge(leader)->raft.commit_index;
    admit.request = (struct rp_consensus_request){.done = outcome_done, .context = &admit};
    leader->port.admit(leader->port.state, &admit.request, &member,
                       sim_clock_now(leader->clock) + RP_NS_PER_S);
    while (node_raft_bridge(leader)->raft.commit_index == before) {
        cluster_run(&cluster, STEP_NS);
    }
    for (unsigned at = 0; at < 5; at += 1) {
        struct node *node = &cluster.nodes[at];
        node->is_isolated = node != leader && node != follower;
    }
    cluster_run(&cluster, 50 * RP_NS_PER_MS);
    ck_assert_uint_eq(rp_bridge_log_end(node_raft_bridge(follower)).index, before + 2);
    for (unsigned at = 0; at < 5; at += 1) {
        cluster.nodes[at].is_isolated = !cluster.nodes[at].is_isolated;
    }
    while (cluster_leader(&cluster) == NULL || cluster_leader(&cluster) == leader) {
        cluster_run(&cluster, 10 * RP_NS_PER_MS);
    }
    cluster_commit(&cluster, "in place of the second change");
    leader->is_isolated = false;
    follower->is_isolated = false;
    cluster_run(&cluster, 500 * RP_NS_PER_MS);
    assert_same_members(cluster_leader(&cluster), follower);
    assert_same_members(cluster_leader(&cluster), leader);
    cluster_close(&cluster);
}

/* Guard 9: after a start, all membership changes in the log commit at once, and a snapshot is due.
 * The snapshot holds the newest membership. */
TEST(snapshot_holds_the_last_members, .first = 1, .end = 4)
{
    struct cluster cluster;
    open_stable_cluster(&cluster, _i, 3);
    struct node *follower = pick_follower(&cluster);
    node_kill(follower, false);
    node_start(follower);
    rp_bridge_snapshot_soon(node_raft_bridge(follower), 0);
    cluster_run(&cluster, RP_NS_PER_S);
    ck_assert_uint_gt(sim_raft_folder_snapshot_index(follower->folder), 0);
    node_kill(follower, false);
    follower->is_isolated = true;
    node_start(follower);
    cluster_run(&cluster, 100 * RP_NS_PER_MS);
    assert_same_members(cluster_leader(&cluster), follower);
    cluster_close(&cluster);
}

/* ---- Snapshots in flight --------------------------------------------------------------------- */

/* Guard 4: a leader's snapshot arrives while the follower is storing its own. */
TEST(snapshots_may_meet, .first = 1, .end = 5)
{
    struct cluster cluster;
    open_stable_cluster(&cluster, _i, 3);
    struct node *follower = pick_follower(&cluster);
    node_set_disk(follower, (struct fault_disk_spec){.slow_ns = 3 * RP_NS_PER_S});
    rp_bridge_snapshot_soon(node_raft_bridge(follower), 0);
    cluster_commit(&cluster, "for a snapshot");
    cluster_run(&cluster, 200 * RP_NS_PER_MS);
    follower->is_isolated = true;
    commit_commands(&cluster, 3);
    truncate_logs_of_others(&cluster, follower);
    follower->is_isolated = false;
    cluster_run(&cluster, RP_NS_PER_S);
    ck_assert_uint_eq(sim_raft_folder_snapshot_index(follower->folder), 0);
    cluster_run(&cluster, 5 * RP_NS_PER_S);
    node_set_disk(follower, (struct fault_disk_spec){.slow_ns = 0});
    cluster_run(&cluster, 5 * RP_NS_PER_S);
    assert_members_converge(&cluster);
    ck_assert_uint_gt(follower->restore_count, 0);
    cluster_close(&cluster);
}

/* Guard 6: a snapshot is lost in transit, and the leader takes the next one before the follower
 * answers again. */
TEST(lost_snapshot_is_sent_again, .first = 1, .end = 4)
{
    struct cluster cluster;
    open_stable_cluster(&cluster, _i, 3);
    struct node *follower = pick_follower(&cluster);
    follower->is_isolated = true;
    commit_commands(&cluster, 3);
    truncate_logs_of_others(&cluster, follower);
    cluster.lost_kind = RP_RAFT_SNAPSHOT;
    follower->is_isolated = false;
    while (cluster.lost_kind != 0) {
        cluster_run(&cluster, STEP_NS);
    }
    follower->is_mute = true;
    rp_bridge_snapshot_soon(node_raft_bridge(cluster_leader(&cluster)), 0);
    commit_commands(&cluster, 2);
    cluster_run(&cluster, 5 * RP_NS_PER_MS);
    follower->is_mute = false;
    assert_members_converge(&cluster);
    cluster_close(&cluster);
}

/* Guard 8: a leader asks for an earlier term's snapshot to send to a follower, but the read returns
 * a snapshot of the current term, which the leader has just stored. */
TEST(snapshot_has_its_own_term, .first = 1, .end = 5)
{
    struct cluster cluster;
    open_stable_cluster(&cluster, _i, 3);
    struct node *follower = pick_follower(&cluster);
    follower->is_isolated = true;
    commit_commands(&cluster, 3);
    truncate_logs_of_others(&cluster, follower);
    ck_assert_int_eq(rp_bridge_hand_over(node_raft_bridge(cluster_leader(&cluster)), 0), 0);
    cluster_run(&cluster, 3 * RP_NS_PER_S);
    struct node *leader = cluster_leader(&cluster);
    commit_commands(&cluster, 2);
    rp_bridge_snapshot_soon(node_raft_bridge(leader), 0);
    cluster_commit(&cluster, "in the new term");
    node_set_disk(leader, (struct fault_disk_spec){.slow_ns = 400 * RP_NS_PER_MS});
    follower->is_isolated = false;
    cluster_run(&cluster, 3 * RP_NS_PER_S);
    node_set_disk(leader, (struct fault_disk_spec){.slow_ns = 0});
    assert_members_converge(&cluster);
    cluster_close(&cluster);
}

/* Guard 10: a leader dies while it reads a snapshot for a follower. */
TEST(reader_of_a_snapshot_may_die, .first = 1, .end = 4)
{
    struct cluster cluster;
    open_stable_cluster(&cluster, _i, 3);
    struct node *leader = cluster_leader(&cluster), *follower = pick_follower(&cluster);
    follower->is_isolated = true;
    commit_commands(&cluster, 3);
    truncate_logs_of_others(&cluster, follower);
    node_set_disk(leader, (struct fault_disk_spec){.stuck_ns = 3600 * RP_NS_PER_S});
    follower->is_isolated = false;
    cluster_run(&cluster, 500 * RP_NS_PER_MS);
    node_kill(leader, false);
    node_set_disk(leader, (struct fault_disk_spec){.stuck_ns = 0});
    node_start(leader);
    assert_members_converge(&cluster);
    cluster_close(&cluster);
}

/* ---- Terms ----------------------------------------------------------------------------------- */

static int fail_set_term(struct raft_io *io, raft_term term)
{
    (void)io;
    (void)term;
    return RAFT_IOERR;
}

/* Delivers a message with that term from an unknown sender. An answer makes a leader step down, and
 * a vote request advances a follower's term. */
static void deliver_higher_term_message(struct cluster *cluster, const struct node *node,
                                        enum rp_raft_kind kind, uint64_t term)
{
    struct sim_raft_message *message;
    const struct sim_raft_arrival arrival = {.is_authentic = true, .session = node->life};
    message =
        sim_raft_message_forge(&cluster->test.alloc, kind, 4711,
                               sim_raft_folder_raft_id(node->folder), "10.0.77.1:9200", "test");
    for (size_t field = 0; field < rp_raft_field_count(&message->wire); field += 1) {
        const char *name = rp_raft_field_name(&message->wire, field);
        if (strcmp(name, "term") == 0 || strcmp(name, "disrupt_leader") == 0) {
            rp_raft_field_set(&message->wire, field, term);
        }
    }
    (void)sim_consensus_raft_deliver(node->member, message, &arrival, true);
    sim_raft_message_release(message);
}

/* Guard 11: a sole voter that becomes leader again starts a new term, and only after it has
 * persisted that term. */
TEST(only_voter_begins_a_term, .first = 1, .end = 3)
{
    struct cluster cluster;
    cluster_open(&cluster, (uint64_t)_i, 1);
    cluster_boot(&cluster, 2);
    struct node *voter = cluster_leader(&cluster);
    struct raft_io *io = node_raft_bridge(voter)->params.io;
    int (*set_term)(struct raft_io *, raft_term) = io->set_term;
    deliver_higher_term_message(&cluster, voter, RP_RAFT_APPEND_RESULT, 100);
    ck_assert_ptr_null(cluster_leader(&cluster));
    io->set_term = fail_set_term;
    cluster_run(&cluster, 5 * RP_NS_PER_S);
    ck_assert_ptr_null(cluster_leader(&cluster));
    io->set_term = set_term;
    cluster_run(&cluster, 3 * RP_NS_PER_S);
    ck_assert_ptr_eq(cluster_leader(&cluster), voter);
    ck_assert_uint_eq(voter->port.status(voter->port.state).term, 101);
    assert_members_converge(&cluster);
    cluster_close(&cluster);
}

/* Guard 13: the member with the longest log has the lowest term, and the member with the shortest
 * log has the highest term. The former must learn the higher term. */
TEST(longest_log_learns_the_term, .first = 1, .end = 5)
{
    struct cluster cluster;
    struct outcome outcome;
    open_stable_cluster(&cluster, _i, 3);
    struct node *longest = cluster_leader(&cluster), *shortest = pick_follower(&cluster);
    shortest->is_isolated = true;
    cluster_commit(&cluster, "on two of three");
    cluster_run(&cluster, 200 * RP_NS_PER_MS);
    longest->is_isolated = true;
    outcome_propose(longest, &outcome, "on one");
    for (unsigned at = 0; at < 3; at += 1) {
        struct node *node = &cluster.nodes[at];
        if (node != longest) {
            deliver_higher_term_message(&cluster, node, RP_RAFT_VOTE, node == shortest ? 200 : 100);
            node->is_isolated = true;
        }
    }
    cluster_run(&cluster, 3 * RP_NS_PER_S);
    ck_assert_ptr_null(cluster_leader(&cluster));
    for (unsigned at = 0; at < 3; at += 1) {
        cluster.nodes[at].is_isolated = false;
    }
    ck_assert(cluster_run_until(&cluster, cluster_has_leader, 20 * RP_NS_PER_S));
    assert_members_converge(&cluster);
    cluster_close(&cluster);
}

/* Starts one more node, and isolates it as soon as the leader counts it as a voter. */
static struct node *add_voter_and_isolate_it(struct cluster *cluster)
{
    const unsigned voter_count = cluster_count(cluster, RP_MEMBER_VOTER);
    struct node *node = cluster_add(cluster, "writer");
    node_start(node);
    while (cluster_count(cluster, RP_MEMBER_VOTER) == voter_count) {
        cluster_run(cluster, STEP_NS);
    }
    node->is_isolated = true;
    return node;
}

/* Guard 19: a member has not learned that it is a voter, but its vote is needed: as the second of
 * two voters, or as the fourth while the third is down. */
TEST(new_voter_votes_before_it_knows, .first = 1, .end = 5)
{
    struct cluster cluster;
    const unsigned count = _i % 2 == 0 ? 1 : 3;
    cluster_open(&cluster, (uint64_t)_i, 5);
    cluster_boot(&cluster, count);
    cluster_run(&cluster, 3 * RP_NS_PER_S);
    struct node *node = add_voter_and_isolate_it(&cluster);
    if (count == 3) {
        node_kill(pick_follower(&cluster), false);
    }
    cluster_run(&cluster, 5 * RP_NS_PER_S);
    ck_assert_ptr_null(cluster_leader(&cluster));
    node->is_isolated = false;
    ck_assert(cluster_run_until(&cluster, cluster_has_leader, 20 * RP_NS_PER_S));
    assert_members_converge(&cluster);
    cluster_close(&cluster);
}

static void assert_changed(struct raft_change *change, int status)
{
    (void)change;
    ck_assert_int_eq(status, 0);
}

/* Guard 19: a voter has only a snapshot from before its admission, and its vote is needed. */
TEST(voter_that_its_log_does_not_list_votes, .first = 1, .end = 3)
{
    struct cluster cluster;
    open_stable_cluster(&cluster, _i, 3);
    commit_commands(&cluster, 5);
    truncate_logs_of_others(&cluster, NULL);
    struct node *leader = cluster_leader(&cluster), *node = cluster_add(&cluster, "writer");
    node_start(node);
    while (sim_raft_folder_snapshot_index(node->folder) == 0) {
        cluster_run(&cluster, STEP_NS);
    }
    node->is_isolated = true;
    cluster_run(&cluster, 100 * RP_NS_PER_MS);
    const struct raft *raft = &node_raft_bridge(node)->raft;
    ck_assert_ptr_null(rp_guards_server(raft, raft->id));
    struct raft_change change;
    ck_assert_int_eq(
        rp_guards_grant_vote(&node_raft_bridge(leader)->raft, &change, raft->id, assert_changed),
        0);
    cluster_run(&cluster, 100 * RP_NS_PER_MS);
    node_kill(leader, false);
    cluster_run(&cluster, 5 * RP_NS_PER_S);
    ck_assert_ptr_null(cluster_leader(&cluster));
    node->is_isolated = false;
    ck_assert(cluster_run_until(&cluster, cluster_has_leader, 20 * RP_NS_PER_S));
    assert_members_converge(&cluster);
    cluster_close(&cluster);
}

/* Guard 19: a non-voter ignores candidates while it is in contact with its leader. */
TEST(standby_stays_with_its_leader, .first = 1, .end = 2)
{
    struct cluster cluster;
    open_stable_cluster(&cluster, _i, 3);
    struct node *standby = cluster_add(&cluster, "reader");
    node_start(standby);
    cluster_run(&cluster, 5 * RP_NS_PER_S);
    ck_assert_uint_eq(cluster_count(&cluster, RP_MEMBER_STANDBY), 1);
    struct rp_bridge *bridge = node_raft_bridge(standby);
    const raft_term term = bridge->raft.current_term;
    const raft_id candidate = node_raft_bridge(pick_follower(&cluster))->raft.id;
    struct raft_message message = {
        .type = RAFT_REQUEST_VOTE,
        .server_id = candidate,
        .server_address = "10.9.9.9:9200",
        .request_vote = {.version = 2, .term = term + 1, .candidate_id = candidate},
    };
    rp_guards_receive(&bridge->guards, &message);
    ck_assert_uint_eq(bridge->raft.current_term, term);
    assert_same_members(cluster_leader(&cluster), standby);
    cluster_close(&cluster);
}

/* ---- Latency --------------------------------------------------------------------------------- */

/* Guard 5: a command after an idle moment takes a round trip and two writes, and waits for no heartbeat. */
TEST(idle_leader_commits_at_once, .first = 1, .end = 3)
{
    enum { COUNT = 40 };
    struct cluster cluster;
    open_stable_cluster(&cluster, _i, 3);
    unsigned slow_count = 0;
    for (unsigned at = 0; at < COUNT; at += 1) {
        cluster_run(&cluster, (300 + at * 7 % 100) * RP_NS_PER_MS);
        const rp_time_ns began_ns = sim_event_queue_now(cluster.queue);
        cluster_commit(&cluster, "file");
        slow_count += sim_event_queue_now(cluster.queue) - began_ns > 10 * RP_NS_PER_MS;
    }
    ck_assert_uint_le(slow_count, COUNT / 5);
    cluster_close(&cluster);
}

/* Guard 7: a burst of commands over a high-latency link needs few round trips. */
TEST(burst_needs_few_round_trips, .first = 1, .end = 3)
{
    enum { COUNT = 4000 };
    static struct outcome outcomes[COUNT];
    struct cluster cluster;
    open_stable_cluster(&cluster, _i, 3);
    cluster.latency_ns = (struct sim_range){22 * RP_NS_PER_MS, 23 * RP_NS_PER_MS};
    cluster_run(&cluster, RP_NS_PER_S);
    for (unsigned at = 0; at < COUNT; at += 1) {
        outcome_propose(cluster_leader(&cluster), &outcomes[at], "file");
    }
    ck_assert(cluster_await(&cluster, &outcomes[COUNT - 1], RP_NS_PER_S));
    cluster_close(&cluster);
}

/* Guard 15: a follower receives a late vote for its former candidacy. Without the guard, libraft
 * would read the pre-vote flag from the memory that now holds the leader's address. */
TEST(late_vote_changes_no_term, .first = 1, .end = 3)
{
    struct cluster cluster;
    open_stable_cluster(&cluster, _i, 3);
    struct rp_bridge *bridge = node_raft_bridge(pick_follower(&cluster));
    struct raft *raft = &bridge->raft;
    char *address = raft->follower_state.current_leader.address;
    const raft_term term = raft->current_term;
    struct raft_message message = {
        .type = RAFT_REQUEST_VOTE_RESULT,
        .server_id = raft->follower_state.current_leader.id,
        .server_address = "10.9.9.9:9200",
        .request_vote_result = {.version = 1, .term = term + 1, .pre_vote = true},
    };
    raft->follower_state.current_leader.address = NULL; /* overlaps the pre-vote flag */
    rp_guards_receive(&bridge->guards, &message);
    raft->follower_state.current_leader.address = address;
    ck_assert_uint_eq(raft->current_term, term);
    cluster_close(&cluster);
}

/* ---- Answers to a deposed leader ------------------------------------------------------------- */

static struct raft_append_entries_result captured_answer;

static int capture_answer(struct raft_io *io, struct raft_io_send *request,
                          const struct raft_message *message, raft_io_send_cb done)
{
    (void)io;
    (void)request;
    (void)done;
    ck_assert_int_eq(message->type, RAFT_APPEND_ENTRIES_RESULT);
    captured_answer = message->append_entries_result;
    return RAFT_NOCONNECTION;
}

/* Fills the part of the stack that the next call will use. */
__attribute__((noinline)) static void poison_stack(void)
{
    volatile uint8_t bytes[16384];
    for (size_t at = 0; at < sizeof bytes; at += 1) {
        bytes[at] = 0xa5;
    }
}

/* Guard 21: the answer to a request of an earlier term claims no entry that the member lacks. The rows are an
 * AppendEntries at the start of the log, within it and beyond it, and a snapshot. */
TEST(answer_to_earlier_term_has_a_defined_log_index, .first = 0, .end = 4)
{
    struct cluster cluster;
    open_stable_cluster(&cluster, 1, 3);
    struct rp_guards *guards = &node_raft_bridge(pick_follower(&cluster))->guards;
    const struct rp_guards before = *guards;
    const raft_index last_index = raft_last_index(guards->raft);
    const raft_index previous[] = {0, 2, last_index + 5}, expected[] = {0, 1, last_index, 0};
    const raft_term term = guards->raft->current_term - 1;
    struct raft_message message = {
        .type = RAFT_INSTALL_SNAPSHOT,
        .server_id = guards->raft->follower_state.current_leader.id,
        .server_address = "10.9.9.9:9200",
        .install_snapshot = {.term = term, .last_index = 2},
    };
    if (_i < 3) {
        message.type = RAFT_APPEND_ENTRIES;
        message.append_entries =
            (struct raft_append_entries){.term = term, .prev_log_index = previous[_i]};
    }
    guards->send = capture_answer;
    poison_stack();
    rp_guards_receive(guards, &message);
    guards->send = before.send;
    ck_assert_uint_eq(captured_answer.term, term + 1);
    ck_assert_uint_eq(captured_answer.last_log_index, expected[_i]);
    cluster_close(&cluster);
}
