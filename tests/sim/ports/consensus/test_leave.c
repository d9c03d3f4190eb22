/* Leave before an orderly stop: protocol/raft/voters_leave.c, behaviour.md 15.3. */

#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "tests/lib/test.h"
#include "tests/sim/ports/consensus/consensus_harness.h"

/* A member that asks, and is closed as soon as it may go. */
struct leaver {
    struct node *node;
    struct outcome outcome;
    rp_time_ns asked_ns, took_ns;
};

static void ask(struct cluster *cluster, struct leaver *leaver, struct node *node)
{
    *leaver = (struct leaver){.node = node, .asked_ns = sim_event_queue_now(cluster->queue)};
    leaver->outcome.request =
        (struct rp_consensus_request){.done = outcome_done, .context = &leaver->outcome};
    node->is_leaving = true;
    node->port.leave(node->port.state, &leaver->outcome.request,
                     sim_clock_now(node->clock) + RP_STOP_LEAVE_NS);
}

/* True: everybody is gone. */
static bool close_those_let_go(struct cluster *cluster, struct leaver *leavers, unsigned count)
{
    unsigned gone = 0;
    for (unsigned i = 0; i < count; i++) {
        if (leavers[i].outcome.is_done && leavers[i].node->member != NULL) {
            leavers[i].took_ns = sim_event_queue_now(cluster->queue) - leavers[i].asked_ns;
            node_stop(leavers[i].node);
        }
        gone += leavers[i].node->member == NULL;
    }
    return gone == count;
}

static rp_time_ns await_all(struct cluster *cluster, struct leaver *leavers, unsigned count)
{
    rp_time_ns longest_ns = 0;
    while (!close_those_let_go(cluster, leavers, count)) {
        cluster_run(cluster, 100 * RP_NS_PER_US);
    }
    for (unsigned i = 0; i < count; i++) {
        longest_ns = leavers[i].took_ns > longest_ns ? leavers[i].took_ns : longest_ns;
    }
    return longest_ns;
}

static struct node *follower_of(struct cluster *cluster)
{
    return &cluster->nodes[cluster_leader(cluster)->number == 1 ? 2 : 1];
}

/* A rolling restart: the voter will be back, so it keeps its vote, and it hardly waits. */
TEST(voter_that_can_be_spared_goes_without_a_change)
{
    struct cluster cluster;
    struct leaver leaver;
    cluster_open(&cluster, 20, 5);
    cluster_boot(&cluster, 3);
    cluster_run(&cluster, RP_NS_PER_S);
    struct node *leader = cluster_leader(&cluster);
    uint64_t last = rp_bridge_log_end(sim_consensus_raft_bridge(leader->member)).index;
    ask(&cluster, &leaver, follower_of(&cluster));
    ck_assert_uint_lt(await_all(&cluster, &leaver, 1), 10 * RP_NS_PER_MS); /* two round trips */
    ck_assert_int_eq(leaver.outcome.error, 0);
    /* The only new entry is the barrier that the staying voter has to store. */
    ck_assert_uint_eq(rp_bridge_log_end(sim_consensus_raft_bridge(leader->member)).index, last + 1);
    ck_assert_uint_eq(cluster_count(&cluster, RP_MEMBER_VOTER), 3);
    cluster_close(&cluster);
}

/* The raft ids of the voters, added up: one that goes for another shows. 0: nobody leads. */
static uint64_t voters_of(struct cluster *cluster)
{
    struct rp_member_view views[HARNESS_NODE_MAX];
    struct node *leader = cluster_leader(cluster);
    uint64_t sum = 0;
    if (leader == NULL) {
        return 0;
    }
    size_t count =
        rp_bridge_members(sim_consensus_raft_bridge(leader->member), views, HARNESS_NODE_MAX);
    for (size_t i = 0; i < count; i++) {
        sum += views[i].rank == RP_MEMBER_VOTER ? views[i].raft_id : 0;
    }
    return sum;
}

/* behaviour.md 15.3: an orderly stop of a pod that comes back does not change membership, though there are standbys
 * that could vote; the leader's neither. */
TEST(voter_that_comes_back_has_kept_its_vote, .end = 8)
{
    struct cluster cluster;
    struct leaver leaver;
    cluster_open(&cluster, 30 + (uint64_t)_i, _i < 4 ? 3 : 5);
    cluster_boot(&cluster, 8);
    cluster_run(&cluster, RP_NS_PER_S);
    uint64_t voters = voters_of(&cluster);
    struct node *node = _i % 2 == 0 ? follower_of(&cluster) : cluster_leader(&cluster);
    ask(&cluster, &leaver, node);
    ck_assert_uint_lt(await_all(&cluster, &leaver, 1), 300 * RP_NS_PER_MS);
    for (unsigned tick = 0; tick < 3000; tick++) {
        if (tick == 100) {
            node_start(node);
        }
        cluster_run(&cluster, 10 * RP_NS_PER_MS);
        ck_assert_msg(voters_of(&cluster) == 0 || voters_of(&cluster) == voters,
                      "others vote after %u ms", 10 * tick);
    }
    cluster_close(&cluster);
}

/* It has been away for as long as a crashed one would be missed: then a standby votes for it. */
TEST(voter_that_stays_away_is_replaced, .end = 4)
{
    struct cluster cluster;
    struct leaver leaver;
    cluster_open(&cluster, 40 + (uint64_t)_i, 3);
    cluster_boot(&cluster, 5);
    cluster_run(&cluster, RP_NS_PER_S);
    uint64_t voters = voters_of(&cluster);
    ask(&cluster, &leaver, follower_of(&cluster));
    (void)await_all(&cluster, &leaver, 1);
    cluster_run(&cluster, 4 * RP_NS_PER_S);
    ck_assert_uint_ne(voters_of(&cluster), voters);
    ck_assert_uint_eq(cluster_count(&cluster, RP_MEMBER_VOTER), 3);
    cluster_close(&cluster);
}

/* A process that was let go still answers until it has stopped, seconds later. Whoever votes in its place keeps
 * that vote, or it is missing when the process ends. */
TEST(voter_that_was_let_go_counts_no_more, .end = 4)
{
    struct cluster cluster;
    struct leaver leaver;
    cluster_open(&cluster, 60 + (uint64_t)_i, 2);
    cluster_boot(&cluster, 4);
    cluster_run(&cluster, RP_NS_PER_S);
    ask(&cluster, &leaver, &cluster.nodes[0]);
    ck_assert(cluster_await(&cluster, &leaver.outcome, RP_NS_PER_S));
    cluster_run(&cluster, 3 * RP_NS_PER_S);
    node_kill(&cluster.nodes[0], true);
    ck_assert(cluster_run_until(&cluster, cluster_has_leader, 10 * RP_NS_PER_S));
    cluster_commit(&cluster, "after");
    cluster_close(&cluster);
}

/* The leader receives a join that a voter sent before it left. That does not make its replacement a surplus voter,
 * whether the process still answers or has ended. */
TEST(late_join_does_not_restore_a_vote, .end = 8)
{
    struct cluster cluster;
    struct leaver leaver;
    cluster_open(&cluster, 70 + (uint64_t)_i, 2);
    cluster_boot(&cluster, 3);
    cluster_run(&cluster, RP_NS_PER_S);
    struct node *leader = &cluster.nodes[0], *voter = &cluster.nodes[1];
    ask(&cluster, &leaver, voter);
    ck_assert(cluster_await(&cluster, &leaver.outcome, RP_NS_PER_S));
    cluster_run(&cluster, 50 * RP_NS_PER_MS);
    ck_assert_uint_eq(cluster_count(&cluster, RP_MEMBER_VOTER), 3);
    if (_i % 2 == 0) {
        node_stop(voter);
        cluster_run(&cluster, 10 * RP_NS_PER_MS);
    }
    leader->port.route(leader->port.state, sim_raft_folder_raft_id(voter->folder),
                       rp_view_text(voter->address));
    cluster_run(&cluster, 3 * RP_NS_PER_S);
    if (voter->member != NULL) {
        node_stop(voter);
    }
    ck_assert(cluster_run_until(&cluster, cluster_has_leader, 10 * RP_NS_PER_S));
    cluster_commit(&cluster, "after");
    cluster_close(&cluster);
}

/* A voter that has left is elected before its process ends. Without its vote, the next voter cannot be spared. */
TEST(leader_that_has_left_does_not_count_its_own_vote, .end = 4)
{
    struct cluster cluster;
    struct leaver first, second;
    cluster_open(&cluster, 80 + (uint64_t)_i, 3);
    cluster_boot(&cluster, 3);
    cluster_run(&cluster, RP_NS_PER_S);
    struct node *former = cluster_leader(&cluster), *departed = follower_of(&cluster);
    ask(&cluster, &first, departed);
    ck_assert(cluster_await(&cluster, &first.outcome, RP_NS_PER_S));
    ck_assert_int_eq(rp_bridge_hand_over(sim_consensus_raft_bridge(former->member),
                                         sim_raft_folder_raft_id(departed->folder)),
                     0);
    cluster_run(&cluster, 500 * RP_NS_PER_MS);
    ck_assert_ptr_eq(cluster_leader(&cluster), departed);
    ask(&cluster, &second, former);
    (void)await_all(&cluster, &second, 1);
    ck_assert_int_eq(second.outcome.error, RP_ERR_TIMEOUT);
    cluster_close(&cluster);
}

/* Where one member votes and no more, the vote goes to whoever stays, and returns to the better role. */
TEST(the_only_vote_goes_round, .end = 8)
{
    struct cluster cluster;
    struct leaver leaver;
    cluster_open(&cluster, 50 + (uint64_t)_i, 1);
    cluster_boot(&cluster, _i % 2 == 0 ? 2 : 4);
    cluster_run(&cluster, RP_NS_PER_S);
    struct node *writer = &cluster.nodes[0];
    ck_assert_ptr_eq(cluster_leader(&cluster), writer);
    ask(&cluster, &leaver, writer);
    ck_assert_uint_lt(await_all(&cluster, &leaver, 1), RP_NS_PER_S);
    ck_assert_int_eq(leaver.outcome.error, 0);
    cluster_commit(&cluster, "while it is away");
    ck_assert_uint_eq(cluster_count(&cluster, RP_MEMBER_VOTER), 1);
    node_start(writer);
    cluster_run(&cluster, 30 * RP_NS_PER_S);
    ck_assert_ptr_eq(cluster_leader(&cluster), writer);
    ck_assert_uint_eq(cluster_count(&cluster, RP_MEMBER_VOTER), 1);
    cluster_commit(&cluster, "after");
    cluster_close(&cluster);
}

static const struct {
    const char *name;
    unsigned count, voter_max, leaving;
    bool
        is_last_staying; /* those that joined first go, the leader among them; else those that joined last */
    rp_time_ns gap_ns;
} departures[] = {
    {"most of the voters at once", 5, 5, 3, false, 0},
    {"a little after each other", 5, 5, 3, false, 700 * RP_NS_PER_US},
    {"the leader with them", 5, 5, 3, true, 0},
    {"voters, and standbys that would take their places", 12, 5, 10, false, 0},
    {"the same, a little after each other", 12, 5, 10, false, 700 * RP_NS_PER_US},
    {"every voter, so that standbys take over", 5, 3, 3, true, 0},
    {"every voter and a standby", 6, 3, 4, true, 0},
    {"the follower of two nodes", 2, 5, 1, false, 0},
    {"the leader of two nodes", 2, 5, 1, true, 0},
    {"the only voter", 4, 1, 1, true, 0},
    {"the only voter of two nodes", 2, 1, 1, true, 0},
    {"the only voter, and standbys that would take its place", 5, 1, 3, true, 700 * RP_NS_PER_US},
};

/* Whoever is let go does not come back: those that stay must be able to commit all the same. */
TEST(those_that_stay_have_a_quorum, .end = 8 * ROWS(departures))
{
    struct cluster cluster;
    struct leaver leavers[HARNESS_NODE_MAX];
    unsigned row = (unsigned)_i % (sizeof departures / sizeof departures[0]);
    unsigned count = departures[row].count;
    unsigned leaving = departures[row].leaving;
    cluster_open(&cluster, 100 + (uint64_t)_i, departures[row].voter_max);
    cluster_boot(&cluster, count);
    cluster_run(&cluster, RP_NS_PER_S);
    for (unsigned i = 0; i < leaving; i++) {
        unsigned number = departures[row].is_last_staying ? i : count - 1 - i;
        ask(&cluster, &leavers[i], &cluster.nodes[number]);
        cluster_run(&cluster, departures[row].gap_ns);
        (void)close_those_let_go(&cluster, leavers, i + 1);
    }
    rp_time_ns longest_ns = await_all(&cluster, leavers, leaving);
    ck_assert_msg(longest_ns < 3 * RP_NS_PER_S, "%s: a stop took %llu ms", departures[row].name,
                  (unsigned long long)(longest_ns / RP_NS_PER_MS));
    ck_assert_msg(cluster_run_until(&cluster, cluster_has_leader, 10 * RP_NS_PER_S),
                  "%s: nobody leads", departures[row].name);
    cluster_commit(&cluster, "after");
    cluster_close(&cluster);
}

/* Two of three stop, and the last one is lost with its host. Had it got all votes, so were the cluster. */
TEST(the_last_one_does_not_get_all_votes, .end = 4)
{
    struct cluster cluster;
    struct leaver leaver;
    cluster_open(&cluster, 300 + (uint64_t)_i, 5);
    cluster_boot(&cluster, 3);
    cluster_run(&cluster, RP_NS_PER_S);
    for (unsigned number = 1; number < 3; number++) {
        ask(&cluster, &leaver, &cluster.nodes[number]);
        (void)await_all(&cluster, &leaver, 1);
        ck_assert_int_eq(leaver.outcome.error, number == 1 ? 0 : RP_ERR_TIMEOUT);
        cluster_run(&cluster, (rp_time_ns)_i * 3 * RP_NS_PER_S);
    }
    node_kill(&cluster.nodes[0], true);
    node_start(&cluster.nodes[1]);
    node_start(&cluster.nodes[2]);
    ck_assert(cluster_run_until(&cluster, cluster_has_leader, 10 * RP_NS_PER_S));
    cluster_commit(&cluster, "after");
    cluster_close(&cluster);
}

/* The end of a cluster: there is nobody to keep a quorum for. */
TEST(nobody_waits_when_all_go, .end = 8)
{
    struct cluster cluster;
    struct leaver leavers[8];
    cluster_open(&cluster, 200 + (uint64_t)_i, 5);
    cluster_boot(&cluster, 8);
    cluster_run(&cluster, RP_NS_PER_S);
    for (unsigned i = 0; i < 8; i++) {
        ask(&cluster, &leavers[i], &cluster.nodes[i]);
    }
    ck_assert_uint_lt(await_all(&cluster, leavers, 8), 10 * RP_NS_PER_MS);
    cluster_close(&cluster);
}

/* Two of three were killed. The last voter cannot tell that from being cut off, so it waits until its deadline. */
TEST(voter_without_a_leader_waits, .end = 2)
{
    struct cluster cluster;
    struct leaver leaver;
    cluster_open(&cluster, 21, 5);
    cluster_boot(&cluster, 3);
    node_kill(&cluster.nodes[0], false);
    node_kill(&cluster.nodes[1], false);
    cluster_run(&cluster, _i == 0 ? 0 : 10 * RP_NS_PER_S);
    ask(&cluster, &leaver, &cluster.nodes[2]);
    ck_assert_uint_ge(await_all(&cluster, &leaver, 1), RP_STOP_LEAVE_NS);
    ck_assert_int_eq(leaver.outcome.error, RP_ERR_TIMEOUT);
    cluster_close(&cluster);
}

/* The others were a majority when the leader handed over, but fail before its successor has let it go. */
TEST(former_leader_waits_like_any_voter)
{
    struct cluster cluster;
    struct leaver leaver;
    cluster_open(&cluster, 22, 5);
    cluster_boot(&cluster, 3);
    cluster_run(&cluster, RP_NS_PER_S);
    struct node *former = cluster_leader(&cluster);
    ask(&cluster, &leaver, former);
    while (cluster_leader(&cluster) == former) {
        cluster_run(&cluster, 10 * RP_NS_PER_US);
    }
    for (unsigned number = 0; number < 3; number++) {
        if (&cluster.nodes[number] != former) {
            node_kill(&cluster.nodes[number], false);
        }
    }
    ck_assert_uint_ge(await_all(&cluster, &leaver, 1), RP_STOP_LEAVE_NS);
    ck_assert_int_eq(leaver.outcome.error, RP_ERR_TIMEOUT);
    cluster_close(&cluster);
}

/* Three of five stop for good. One of them keeps its vote, so that the cluster survives the loss of one more log. */
TEST(three_voters_remain, .end = 4)
{
    struct cluster cluster;
    struct leaver leaver;
    cluster_open(&cluster, 400 + (uint64_t)_i, 5);
    cluster_boot(&cluster, 5);
    cluster_run(&cluster, RP_NS_PER_S);
    for (unsigned number = 0; number < 3; number++) {
        ask(&cluster, &leaver, &cluster.nodes[number]);
        (void)await_all(&cluster, &leaver, 1);
        ck_assert_int_eq(leaver.outcome.error, 0);
        cluster_run(&cluster, (rp_time_ns)_i * 400 * RP_NS_PER_MS);
    }
    cluster_run(&cluster, 10 * RP_NS_PER_S);
    ck_assert_uint_eq(cluster_count(&cluster, RP_MEMBER_VOTER), 3);
    ask(&cluster, &leaver, &cluster.nodes[3]);
    (void)await_all(&cluster, &leaver, 1);
    ck_assert_int_eq(leaver.outcome.error, RP_ERR_TIMEOUT);
    cluster_close(&cluster);
}

/* A deadline that is left in the past would make the leader's timer fire without end. */
TEST(admission_times_out_during_a_poll)
{
    struct cluster cluster;
    struct leaver leaver;
    cluster_open(&cluster, 23, 3);
    cluster_boot(&cluster, 3);
    cluster_run(&cluster, RP_NS_PER_S);
    struct node *leader = cluster_leader(&cluster);
    cluster.nodes[(leader->number + 1) % 3].is_mute = true; /* It never answers the poll. */
    ask(&cluster, &leaver, &cluster.nodes[(leader->number + 2) % 3]);
    cluster_run(&cluster, 10 * RP_NS_PER_MS);

    struct outcome admission = {.request = {.done = outcome_done, .context = &admission}};
    const struct rp_member member = {
        .raft_id = 77, .node_id = rp_view_text("late"), .raft_address = rp_view_text("late:9200")};
    const rp_time_ns deadline_ns = sim_clock_now(leader->clock) + 10 * RP_NS_PER_MS;
    leader->port.admit(leader->port.state, &admission.request, &member, deadline_ns);
    for (unsigned event = 0; event < 1000 && !admission.is_done; event++) {
        ck_assert(sim_event_queue_step(cluster.queue));
    }
    ck_assert(admission.is_done);
    ck_assert_int_eq(admission.error, RP_ERR_TIMEOUT);
    ck_assert_uint_eq(sim_clock_now(leader->clock), deadline_ns);
    ck_assert(!leaver.outcome.is_done);
    cluster_close(&cluster);
}
