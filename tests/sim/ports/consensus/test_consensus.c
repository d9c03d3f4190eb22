#include <stdio.h>
#include <time.h>

#include "protocol/base/error.h"
#include "sim/ports/consensus/consensus_raft_internal.h"
#include "tests/lib/test.h"
#include "tests/sim/ports/consensus/consensus_harness.h"

/* ---- Helpers --------------------------------------------------------------------------------- */

static struct node *follower_of(struct cluster *cluster)
{
    struct node *leader = cluster_leader(cluster);
    for (unsigned i = 0; i < cluster->node_count; i++) {
        if (&cluster->nodes[i] != leader && cluster->nodes[i].member != NULL) {
            return &cluster->nodes[i];
        }
    }
    return NULL;
}

static void commit_many(struct cluster *cluster, unsigned count, const char *name)
{
    for (unsigned i = 0; i < count; i++) {
        char text[HARNESS_COMMAND_MAX];
        snprintf(text, sizeof text, "%s %u", name, i);
        cluster_commit(cluster, text);
    }
}

/* ---- Committing ------------------------------------------------------------------------------ */

static const unsigned SIZES[] = {1, 3, 5};

/* Commands proposed on the leader are applied everywhere, in one order. */
TEST(commits_reach_every_member, .end = 3)
{
    struct cluster cluster;
    cluster_open(&cluster, 1, 5);
    cluster_boot(&cluster, SIZES[_i]);
    commit_many(&cluster, 50, "file");
    ck_assert(cluster_run_until(&cluster, cluster_is_level, RP_NS_PER_S));
    ck_assert_uint_ge(cluster.nodes[0].row_count, 50);
    cluster_close(&cluster);
}

/* A command that the state machine refuses is committed, and its proposer learns why. */
TEST(refused_command_is_an_outcome)
{
    struct cluster cluster;
    cluster_open(&cluster, 2, 5);
    cluster_boot(&cluster, 3);
    struct outcome outcome;
    outcome_propose(cluster_leader(&cluster), &outcome, "refuse me");
    ck_assert(cluster_await(&cluster, &outcome, RP_NS_PER_S));
    ck_assert_int_eq(outcome.error, 0);
    ck_assert_int_eq(outcome.request.apply_error, RP_ERR_INVALID);
    ck_assert_uint_gt(outcome.request.index, 0);
    commit_many(&cluster, 3, "after");
    ck_assert(cluster_run_until(&cluster, cluster_is_level, RP_NS_PER_S));
    cluster_close(&cluster);
}

/* Commands that are committed together are all applied before the first proposer is answered. */
TEST(commands_of_one_commit_have_their_own_outcomes)
{
    struct cluster cluster;
    cluster_open(&cluster, 2, 5);
    cluster_boot(&cluster, 3);
    /* The followers' answers are lost for a while, so that one later answer commits all commands. */
    for (unsigned row = 0; row < 3; row += 1) {
        cluster.nodes[row].is_mute = &cluster.nodes[row] != cluster_leader(&cluster);
    }
    struct outcome outcomes[8];
    for (size_t row = 0; row < 8; row += 1) {
        outcome_propose(cluster_leader(&cluster), &outcomes[row],
                        row % 2 == 0 ? "refuse me" : "file");
    }
    cluster_run(&cluster, 50 * RP_NS_PER_MS);
    for (unsigned row = 0; row < 3; row += 1) {
        cluster.nodes[row].is_mute = false;
    }
    for (size_t row = 0; row < 8; row += 1) {
        ck_assert(cluster_await(&cluster, &outcomes[row], RP_NS_PER_S));
        ck_assert_int_eq(outcomes[row].error, 0);
        ck_assert_int_eq(outcomes[row].request.apply_error, row % 2 == 0 ? RP_ERR_INVALID : 0);
    }
    cluster_close(&cluster);
}

TEST(follower_refuses_a_proposal)
{
    struct cluster cluster;
    cluster_open(&cluster, 3, 5);
    cluster_boot(&cluster, 3);
    struct outcome outcome;
    outcome_propose(follower_of(&cluster), &outcome, "file");
    ck_assert(cluster_await(&cluster, &outcome, RP_NS_PER_S));
    ck_assert_int_eq(outcome.error, RP_ERR_NOT_LEADER);
    cluster_close(&cluster);
}

/* ---- Leaders come and go --------------------------------------------------------------------- */

TEST(killed_leader_is_replaced, .end = 4)
{
    struct cluster cluster;
    cluster_open(&cluster, 4 + (uint64_t)_i, 5);
    cluster_boot(&cluster, 5);
    commit_many(&cluster, 10, "before");
    struct node *old = cluster_leader(&cluster);
    node_kill(old, _i % 2 == 1);
    ck_assert(cluster_run_until(&cluster, cluster_has_leader, 5 * RP_NS_PER_S));
    ck_assert_ptr_ne(cluster_leader(&cluster), old);
    commit_many(&cluster, 10, "after");
    node_start(old);
    cluster_run(&cluster, 3 * RP_NS_PER_S);
    ck_assert(cluster_is_level(&cluster));
    cluster_close(&cluster);
}

/* A leader cut off from the others cannot say what becomes of its proposal. */
TEST(isolated_leader_loses_leadership)
{
    struct cluster cluster;
    cluster_open(&cluster, 9, 5);
    cluster_boot(&cluster, 3);
    struct node *old = cluster_leader(&cluster);
    old->is_isolated = true;
    struct outcome outcome;
    outcome_propose(old, &outcome, "lost");
    ck_assert(cluster_await(&cluster, &outcome, 5 * RP_NS_PER_S));
    ck_assert_int_eq(outcome.error, RP_ERR_LEADERSHIP_LOST);
    ck_assert(cluster_run_until(&cluster, cluster_has_leader, 5 * RP_NS_PER_S));
    commit_many(&cluster, 5, "without it");
    old->is_isolated = false;
    cluster_run(&cluster, 3 * RP_NS_PER_S);
    ck_assert(cluster_is_level(&cluster));
    cluster_close(&cluster);
}

static unsigned leader_count_elsewhere(struct cluster *cluster, const struct node *node)
{
    struct node *leader = cluster_leader(cluster);
    return leader != NULL && leader != node;
}

/* An orderly stop hands leadership on first, without an election time-out. */
TEST(transfer_moves_leadership_at_once)
{
    struct cluster cluster;
    cluster_open(&cluster, 10, 5);
    cluster_boot(&cluster, 3);
    struct node *old = cluster_leader(&cluster);
    struct outcome outcome = {.request = {.done = outcome_done, .context = &outcome}};
    old->port.transfer(old->port.state, &outcome.request, sim_clock_now(old->clock) + RP_NS_PER_S);
    ck_assert(cluster_await(&cluster, &outcome, RP_NS_PER_S));
    ck_assert_int_eq(outcome.error, 0);
    cluster_run(&cluster, 100 * RP_NS_PER_MS);
    ck_assert_uint_eq(leader_count_elsewhere(&cluster, old), 1);
    node_stop(old);
    commit_many(&cluster, 3, "after");
    cluster_close(&cluster);
}

/* Joins go to the leader over the peer channel: leadership is not given to a voter whose node does not
 * answer there while another one does. */
TEST(transfer_prefers_who_answers_dials, .end = 2)
{
    struct cluster cluster;
    cluster_open(&cluster, 10, 5);
    cluster_boot(&cluster, 3);
    struct node *old = cluster_leader(&cluster);
    struct node *others[2];
    unsigned count = 0;
    for (unsigned i = 0; i < 3; i++) {
        if (&cluster.nodes[i] != old) {
            others[count++] = &cluster.nodes[i];
        }
    }
    others[_i]->is_undialled = true;
    struct outcome outcome = {.request = {.done = outcome_done, .context = &outcome}};
    old->port.transfer(old->port.state, &outcome.request, sim_clock_now(old->clock) + RP_NS_PER_S);
    ck_assert(cluster_await(&cluster, &outcome, RP_NS_PER_S));
    cluster_run(&cluster, 100 * RP_NS_PER_MS);
    ck_assert_ptr_eq(cluster_leader(&cluster), others[1 - _i]);
    cluster_close(&cluster);
}

/* Stop ends everything that waits, then itself. */
TEST(stop_ends_pending_requests)
{
    struct cluster cluster;
    cluster_open(&cluster, 11, 5);
    cluster_boot(&cluster, 3);
    struct node *old = cluster_leader(&cluster);
    old->is_isolated = true;
    struct outcome proposal;
    outcome_propose(old, &proposal, "never");
    struct outcome read = {.request = {.done = outcome_done, .context = &read}};
    old->port.read_index(old->port.state, &read.request, RP_TIME_NEVER);
    node_stop(old);
    ck_assert(proposal.is_done && read.is_done);
    ck_assert_int_eq(proposal.error, RP_ERR_STOPPED);
    ck_assert_int_eq(read.error, RP_ERR_STOPPED);
    cluster_close(&cluster);
}

/* ---- Read index ------------------------------------------------------------------------------ */

/* What was committed before the question is applied here when the answer comes, on any member. */
TEST(read_index_waits_for_what_was_committed, .end = 5)
{
    struct cluster cluster;
    cluster_open(&cluster, 20 + (uint64_t)_i, 3);
    cluster_boot(&cluster, 5);
    struct node *node = &cluster.nodes[_i];
    for (int round = 0; round < 20; round++) {
        commit_many(&cluster, 3, "file");
        uint64_t committed =
            cluster_leader(&cluster)->rows[cluster_leader(&cluster)->row_count - 1].index;
        struct outcome read = {.request = {.done = outcome_done, .context = &read}};
        node->port.read_index(node->port.state, &read.request,
                              sim_clock_now(node->clock) + 5 * RP_NS_PER_S);
        ck_assert(cluster_await(&cluster, &read, 6 * RP_NS_PER_S));
        ck_assert_int_eq(read.error, 0);
        ck_assert_uint_ge(read.request.index, committed);
        ck_assert_uint_ge(node->rows[node->row_count - 1].index, committed);
    }
    cluster_close(&cluster);
}

/* A member that hears nobody gives up at the deadline, not later. */
TEST(read_index_gives_up_at_its_deadline)
{
    struct cluster cluster;
    cluster_open(&cluster, 30, 3);
    cluster_boot(&cluster, 3);
    struct node *node = follower_of(&cluster);
    node->is_isolated = true;
    cluster_run(&cluster, 100 * RP_NS_PER_MS);
    rp_time_ns start_ns = sim_event_queue_now(cluster.queue);
    struct outcome read = {.request = {.done = outcome_done, .context = &read}};
    node->port.read_index(node->port.state, &read.request,
                          sim_clock_now(node->clock) + 10 * RP_NS_PER_S);
    ck_assert(cluster_await(&cluster, &read, 11 * RP_NS_PER_S));
    ck_assert_int_eq(read.error, RP_ERR_TIMEOUT);
    ck_assert_uint_eq(sim_event_queue_now(cluster.queue) - start_ns, 10 * RP_NS_PER_S);
    cluster_close(&cluster);
}

/* ---- Snapshots and folders ------------------------------------------------------------------- */

/* A standby that was away while the log was cut gets the state as a snapshot. */
TEST(lagging_standby_gets_a_snapshot)
{
    struct cluster cluster;
    cluster_open(&cluster, 40, 1);
    cluster.config.raft_snapshot_threshold = 20;
    cluster_boot(&cluster, 2);
    struct node *standby = &cluster.nodes[1];
    node_kill(standby, false);
    commit_many(&cluster, 100, "file");
    node_start(standby);
    cluster_run(&cluster, 3 * RP_NS_PER_S);
    ck_assert_uint_gt(standby->restore_count, 0);
    ck_assert(cluster_is_level(&cluster));
    commit_many(&cluster, 5, "more");
    ck_assert(cluster_run_until(&cluster, cluster_is_level, RP_NS_PER_S));
    cluster_close(&cluster);
}

/* Counts the snapshots of a sole member while its state grows to 2,000 rows. */
static size_t count_snapshots(bool is_threshold_given)
{
    struct cluster cluster;
    size_t count = 0;
    cluster_open(&cluster, 41, 1);
    cluster.config.raft_snapshot_threshold = 20;
    cluster.config.is_snapshot_threshold_given = is_threshold_given;
    cluster_boot(&cluster, 1);
    for (int batch = 0; batch < 100; batch += 1) {
        const uint64_t former_index = sim_raft_folder_snapshot_index(cluster.nodes[0].folder);
        commit_many(&cluster, 20, "file");
        count += sim_raft_folder_snapshot_index(cluster.nodes[0].folder) != former_index;
    }
    cluster_close(&cluster);
    return count;
}

TEST(snapshots_become_rarer_unless_the_threshold_is_set)
{
    ck_assert_uint_ge(count_snapshots(true), 90);
    ck_assert_uint_le(count_snapshots(false), 30);
    ck_assert_uint_ge(count_snapshots(false), 3);
}

/* A follower's libraft holds references to long commands (raft_loans.c), and releases them with its snapshots. As the
 * next leader, it still gives the true commands to a member that has missed them. */
TEST(lent_commands_outlive_snapshots_and_their_sender)
{
    static const char text[] = "a command that is longer than a reference";
    struct cluster cluster;
    cluster_open(&cluster, 42, 3);
    cluster.config.raft_snapshot_threshold = 20;
    cluster.config.raft_snapshot_interval_ns = 0;
    cluster_boot(&cluster, 3);
    struct node *leader = cluster_leader(&cluster);
    struct node *absent = &cluster.nodes[leader == &cluster.nodes[2] ? 1 : 2];
    commit_many(&cluster, 100, text);
    ck_assert(cluster_run_until(&cluster, cluster_is_level, RP_NS_PER_S));
    ck_assert_uint_gt(sim_raft_folder_first_index(absent->folder), 40);
    node_kill(absent, false);
    commit_many(&cluster, 10, text);
    node_kill(leader, false);
    node_start(absent);
    cluster_run(&cluster, 10 * RP_NS_PER_S);
    commit_many(&cluster, 1, text);
    ck_assert(cluster_run_until(&cluster, cluster_is_level, RP_NS_PER_S));
    ck_assert_uint_ge(absent->row_count, 111);
    cluster_close(&cluster);
}

/* A snapshot asked for cuts the log as told, and the state survives a start from it. */
TEST(start_from_a_snapshot_and_a_cut_log)
{
    struct cluster cluster;
    cluster_open(&cluster, 41, 3);
    cluster_boot(&cluster, 3);
    commit_many(&cluster, 30, "file");
    struct node *node = cluster_leader(&cluster);
    rp_bridge_snapshot_soon(sim_consensus_raft_bridge(node->member), 0);
    commit_many(&cluster, 1, "cut");
    cluster_run(&cluster, 100 * RP_NS_PER_MS);
    ck_assert_uint_gt(sim_raft_folder_first_index(node->folder), 30);
    node_kill(node, true);
    commit_many(&cluster, 5, "away");
    node_start(node);
    cluster_run(&cluster, 5 * RP_NS_PER_S);
    ck_assert(cluster_is_level(&cluster));
    ck_assert_uint_ge(node->row_count, 36);
    cluster_close(&cluster);
}

/* Power loss everywhere at once, in the middle of traffic: whatever was acknowledged is there. */
TEST(power_loss_keeps_what_was_acknowledged, .end = 5)
{
    struct cluster cluster;
    cluster_open(&cluster, 50 + (uint64_t)_i, 3);
    cluster_boot(&cluster, 3);
    enum { COUNT = 40 };
    struct outcome outcomes[COUNT];
    struct node *leader = cluster_leader(&cluster);
    for (int i = 0; i < COUNT; i++) {
        char text[HARNESS_COMMAND_MAX];
        snprintf(text, sizeof text, "file %d", i);
        outcome_propose(leader, &outcomes[i], text);
        cluster_run(&cluster, (rp_time_ns)(200 + 40 * _i) * RP_NS_PER_US);
    }
    for (unsigned i = 0; i < 3; i++) {
        node_kill(&cluster.nodes[i], true);
    }
    cluster_run(&cluster, 10 * RP_NS_PER_MS);
    for (unsigned i = 0; i < 3; i++) {
        node_start(&cluster.nodes[i]);
    }
    ck_assert(cluster_run_until(&cluster, cluster_has_leader, 5 * RP_NS_PER_S));
    cluster_commit(&cluster, "again");
    ck_assert(cluster_run_until(&cluster, cluster_is_level, 5 * RP_NS_PER_S));
    int acknowledged = 0;
    for (int i = 0; i < COUNT; i++) {
        char text[HARNESS_COMMAND_MAX];
        snprintf(text, sizeof text, "file %d", i);
        if (outcomes[i].is_done && outcomes[i].error == 0) {
            acknowledged += 1;
            ck_assert(node_has(&cluster.nodes[0], outcomes[i].request.index,
                               harness_hash(text, strlen(text), 0)));
        }
    }
    ck_assert_int_gt(acknowledged, 0);
    ck_assert_int_lt(acknowledged, COUNT); /* something was in flight: the test bites */
    cluster_close(&cluster);
}

/* ---- Sick volumes ---------------------------------------------------------------------------- */

/* The only voter commits nothing while its volume takes nothing, and all of it afterwards. */
TEST(log_waits_for_its_volume, .end = 3)
{
    static const struct fault_disk_spec rows[] = {
        {.stuck_ns = 3600 * RP_NS_PER_S},
        {.write_error = FAULT_CHANCE_ALWAYS},
        {.sync_error = FAULT_CHANCE_ALWAYS},
    };
    struct cluster cluster;
    cluster_open(&cluster, 90 + (uint64_t)_i, 1);
    cluster_boot(&cluster, 2);
    struct node *voter = cluster_leader(&cluster);
    node_set_disk(voter, rows[_i]);
    struct outcome outcomes[3];
    for (int row = 0; row < 3; row += 1) {
        outcome_propose(voter, &outcomes[row], "file");
        ck_assert(!cluster_await(&cluster, &outcomes[row], 3 * RP_NS_PER_S));
    }
    node_set_disk(voter, (struct fault_disk_spec){.is_full = false});
    for (int row = 0; row < 3; row += 1) {
        ck_assert(cluster_await(&cluster, &outcomes[row], 2 * RP_NS_PER_S));
        ck_assert_int_eq(outcomes[row].error, 0);
    }
    ck_assert(cluster_run_until(&cluster, cluster_is_level, RP_NS_PER_S));
    cluster_close(&cluster);
}

/* Each write takes longer, but those that wait are written together. */
TEST(slow_volume_delays_a_commit)
{
    enum { COUNT = 20 };
    struct cluster cluster;
    cluster_open(&cluster, 94, 1);
    cluster_boot(&cluster, 1);
    commit_many(&cluster, 1, "before");
    struct node *voter = cluster_leader(&cluster);
    node_set_disk(voter, (struct fault_disk_spec){.slow_ns = RP_NS_PER_S});
    struct outcome outcomes[COUNT];
    for (int row = 0; row < COUNT; row += 1) {
        outcome_propose(voter, &outcomes[row], "file");
        cluster_run(&cluster, 20 * RP_NS_PER_MS);
    }
    ck_assert(!cluster_await(&cluster, &outcomes[0], 500 * RP_NS_PER_MS));
    ck_assert(cluster_await(&cluster, &outcomes[COUNT - 1], 3 * RP_NS_PER_S));
    cluster_close(&cluster);
}

/* The log's file has its space already, and term and vote are written in place: a full volume stops the log
 * when it needs another file, as after a start. */
TEST(full_volume_stops_a_new_file_only)
{
    struct cluster cluster;
    cluster_open(&cluster, 95, 1);
    cluster_boot(&cluster, 1);
    commit_many(&cluster, 1, "before");
    struct node *voter = cluster_leader(&cluster);
    node_set_disk(voter, (struct fault_disk_spec){.is_full = true});
    commit_many(&cluster, 3, "full");
    node_kill(voter, false);
    node_start(voter);
    ck_assert(cluster_run_until(&cluster, cluster_has_leader, 5 * RP_NS_PER_S));
    struct outcome outcome;
    outcome_propose(voter, &outcome, "no room");
    ck_assert(!cluster_await(&cluster, &outcome, 5 * RP_NS_PER_S));
    node_set_disk(voter, (struct fault_disk_spec){.is_full = false});
    ck_assert(cluster_await(&cluster, &outcome, 2 * RP_NS_PER_S));
    ck_assert_int_eq(outcome.error, 0);
    cluster_close(&cluster);
}

/* Nobody hears of a vote, or of a term, that its voter might forget: without the two no leader is elected, and
 * whatever ends the process ends the vote. */
TEST(vote_counts_once_it_is_written, .end = 3)
{
    struct cluster cluster;
    cluster_open(&cluster, 96 + (uint64_t)_i, 3);
    cluster_boot(&cluster, 3);
    commit_many(&cluster, 5, "before");
    struct node *old = cluster_leader(&cluster);
    uint64_t terms[3];
    for (unsigned row = 0; row < 3; row += 1) {
        terms[row] = sim_raft_folder_term(cluster.nodes[row].folder);
        if (&cluster.nodes[row] != old) {
            node_set_disk(&cluster.nodes[row],
                          (struct fault_disk_spec){.stuck_ns = 3600 * RP_NS_PER_S});
        }
    }
    node_kill(old, false);
    cluster_run(&cluster, 20 * RP_NS_PER_S);
    ck_assert(!cluster_has_leader(&cluster));
    for (unsigned row = 0; row < 3; row += 1) {
        struct node *node = &cluster.nodes[row];
        ck_assert_uint_eq(sim_raft_folder_term(node->folder), terms[row]);
        if (node != old && _i > 0) {
            node_kill(node, _i == 2);
            ck_assert_uint_eq(sim_raft_folder_term(node->folder), terms[row]);
            node_start(node);
        }
        node_set_disk(node, (struct fault_disk_spec){.is_full = false});
    }
    ck_assert(cluster_run_until(&cluster, cluster_has_leader, 10 * RP_NS_PER_S));
    commit_many(&cluster, 5, "after");
    node_start(old);
    cluster_run(&cluster, 3 * RP_NS_PER_S);
    ck_assert(cluster_is_level(&cluster));
    cluster_close(&cluster);
}

/* What the volume has not taken is gone with the process, also where the host stays: a start does not find it
 * and commit what was never written. */
TEST(restart_on_a_stuck_volume_commits_nothing, .end = 2)
{
    struct cluster cluster;
    cluster_open(&cluster, 100 + (uint64_t)_i, 1);
    cluster_boot(&cluster, 1);
    commit_many(&cluster, 5, "before");
    struct node *voter = cluster_leader(&cluster);
    const size_t row_count = voter->row_count;
    node_set_disk(voter, (struct fault_disk_spec){.stuck_ns = 3600 * RP_NS_PER_S});
    struct outcome outcome;
    outcome_propose(voter, &outcome, "never written");
    cluster_run(&cluster, RP_NS_PER_S);
    node_kill(voter, _i == 1);
    node_start(voter);
    cluster_run(&cluster, 10 * RP_NS_PER_S);
    ck_assert_uint_eq(voter->row_count, row_count);
    node_set_disk(voter, (struct fault_disk_spec){.is_full = false});
    commit_many(&cluster, 1, "after");
    ck_assert_uint_eq(voter->row_count, row_count + 1);
    cluster_close(&cluster);
}

static struct raft_shared_entry entry_of(struct cluster *cluster, uint64_t term)
{
    struct raft_shared_entry entry = {.term = term, .type = RAFT_COMMAND};
    uint8_t *bytes;
    ck_assert_int_eq(rp_block_new(&cluster->test.alloc, 8, &entry.block, &bytes), 0);
    memset(bytes, (int)term, 8);
    return entry;
}

/* Entries that a new leader replaces are on the disk until their successors are. */
TEST(power_loss_brings_replaced_entries_back, .end = 2)
{
    struct cluster cluster;
    struct sim_raft_folder *folder;
    cluster_open(&cluster, 1, 1);
    folder = sim_raft_folder_new(&cluster.test.alloc, 7);
    struct raft_shared_entry first[4], second[2], third[2];
    for (unsigned row = 0; row < 4; row += 1) {
        first[row] = entry_of(&cluster, 1);
    }
    for (unsigned row = 0; row < 2; row += 1) {
        second[row] = entry_of(&cluster, 2);
        third[row] = entry_of(&cluster, 3);
    }
    ck_assert_int_eq(raft_folder_write(folder, 1, first, 4), 0);
    raft_folder_synced(folder, 4);
    ck_assert_int_eq(raft_folder_write(folder, 4, second, 2), 0);
    ck_assert_int_eq(raft_folder_write(folder, 3, third, 2), 0);
    ck_assert_uint_eq(raft_folder_get(folder, 3)->term, 3);
    if (_i == 1) {
        raft_folder_synced(folder, 3);
    }
    raft_folder_lose_unsynced(folder);
    ck_assert_uint_eq(sim_raft_folder_last_index(folder), _i == 1 ? 3 : 4);
    ck_assert_uint_eq(sim_raft_folder_synced_index(folder), _i == 1 ? 3 : 4);
    ck_assert_uint_eq(raft_folder_get(folder, 3)->term, _i == 1 ? 3 : 1);
    sim_raft_folder_free(folder);
    cluster_close(&cluster);
}

/* The only voter of this change has the entry's term for its id. */
static struct raft_shared_entry change_of(struct cluster *cluster, uint64_t term)
{
    struct raft_shared_entry entry = {.term = term, .type = RAFT_CHANGE};
    struct raft_configuration members;
    struct raft_buffer buffer;
    uint8_t *bytes;
    raft_configuration_init(&members);
    ck_assert_int_eq(raft_configuration_add(&members, term, "host", RAFT_VOTER), 0);
    ck_assert_int_eq(raft_configuration_encode(&members, &buffer), 0);
    ck_assert_int_eq(rp_block_new(&cluster->test.alloc, buffer.len, &entry.block, &bytes), 0);
    memcpy(bytes, buffer.base, buffer.len);
    raft_free(buffer.base);
    raft_configuration_close(&members);
    return entry;
}

static void expect_voter_of_latest_change(struct sim_raft_folder *folder)
{
    uint64_t expected = 0, found = 0;
    for (size_t row = 0; row < folder->entry_count; row += 1) {
        expected = folder->entries[row].type == RAFT_CHANGE ? folder->entries[row].term : expected;
    }
    ck_assert_uint_eq(sim_raft_folder_voters(folder, &found, 1), expected != 0);
    ck_assert_uint_eq(found, expected);
}

/* The snapshot names no members. */
static void cut_log(struct cluster *cluster, struct sim_raft_folder *folder, uint64_t trailing)
{
    const struct sim_raft_end end = sim_raft_folder_end(folder);
    struct raft_stored_snapshot snapshot = {
        .index = end.index, .term = end.term, .block = entry_of(cluster, 0).block};
    (void)raft_folder_install(folder, &snapshot, trailing);
}

/* Whatever is written, replaced, lost or cut off, a folder finds the change that a walk through its log finds. */
TEST(folder_knows_its_latest_change)
{
    struct cluster cluster;
    struct sim_raft_folder *folder, *copy;
    struct sim_rng rng;
    cluster_open(&cluster, 1, 1);
    sim_rng_init(&rng, 1, "folder", rp_view_text(""), 0);
    folder = sim_raft_folder_new(&cluster.test.alloc, 7);
    for (uint64_t term = 1; term <= 1000; term += 1) {
        const struct raft_shared_entry entry =
            sim_rng_below(&rng, 4) == 0 ? change_of(&cluster, term) : entry_of(&cluster, term);
        const uint64_t replaced = folder->entry_count > 2 ? sim_rng_below(&rng, 3) : 0;
        const uint64_t index = sim_raft_folder_last_index(folder) + 1 - (term % 3 == 0) * replaced;
        ck_assert_int_eq(raft_folder_write(folder, index, &entry, 1), 0);
        switch (sim_rng_below(&rng, 12)) {
        case 0: raft_folder_lose_unsynced(folder); break;
        case 1: cut_log(&cluster, folder, sim_rng_below(&rng, 4)); break;
        case 2:
        case 3: raft_folder_synced(folder, index); break;
        default: break;
        }
        expect_voter_of_latest_change(folder);
        copy = sim_raft_folder_copy(folder, true);
        expect_voter_of_latest_change(copy);
        sim_raft_folder_free(copy);
    }
    sim_raft_folder_free(folder);
    cluster_close(&cluster);
}

/* ---- Authentication -------------------------------------------------------------------------- */

/* A message for another raft id, whose address we have now, stops at the door. */
TEST(unwelcome_messages_are_refused)
{
    struct cluster cluster;
    cluster_open(&cluster, 60, 3);
    cluster_boot(&cluster, 3);
    struct node *leader = cluster_leader(&cluster);
    struct node *node = follower_of(&cluster);
    uint64_t before = cluster.refused_count;
    /* Swap addresses: what is sent to the old holder of an address arrives at the new one. */
    char address[sizeof node->address];
    memcpy(address, node->address, sizeof address);
    memcpy(node->address, leader->address, sizeof address);
    memcpy(leader->address, address, sizeof address);
    cluster_run(&cluster, 500 * RP_NS_PER_MS);
    ck_assert_uint_gt(cluster.refused_count, before);
    cluster_close(&cluster);
}

/* ---- Determinism and cost -------------------------------------------------------------------- */

static uint64_t story_hash(uint64_t seed)
{
    struct cluster cluster;
    cluster_open(&cluster, seed, 5);
    cluster_boot(&cluster, 5);
    commit_many(&cluster, 20, "file");
    node_kill(cluster_leader(&cluster), false);
    ck_assert(cluster_run_until(&cluster, cluster_has_leader, 10 * RP_NS_PER_S));
    commit_many(&cluster, 20, "more");
    cluster_run(&cluster, 5 * RP_NS_PER_S);
    uint64_t hash = cluster.hash;
    cluster_close(&cluster);
    return hash;
}

TEST(same_seed_same_events)
{
    uint64_t first = story_hash(77);
    ck_assert_uint_eq(first, story_hash(77));
    ck_assert_uint_ne(first, story_hash(78));
}

/* 300 idle seconds of five nodes; the bound is far above what is measured, so only a blunder
 * (a timer that fires without need) fails it. */
TEST(idle_cluster_is_cheap)
{
    struct cluster cluster;
    cluster_open(&cluster, 80, 5);
    cluster_boot(&cluster, 5);
    uint64_t events = sim_event_queue_run_count(cluster.queue);
    uint64_t messages = cluster.message_count;
    clock_t start = clock();
    cluster_run(&cluster, 300 * RP_NS_PER_S);
    double milliseconds = 1000.0 * (double)(clock() - start) / CLOCKS_PER_SEC;
    events = sim_event_queue_run_count(cluster.queue) - events;
    messages = cluster.message_count - messages;
    printf("idle: 300 s of 5 nodes: %.1f ms, %llu events, %llu messages\n", milliseconds,
           (unsigned long long)events, (unsigned long long)messages);
    ck_assert_uint_lt(events, 60000);
    cluster_close(&cluster);
}
