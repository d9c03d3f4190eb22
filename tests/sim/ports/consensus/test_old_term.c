/* Tests Figure 8 of the Raft paper: an entry from an older term can be overwritten even when a
 * majority has stored it. A leader must therefore commit such an entry only together with an entry
 * of its own term. */

#include "protocol/base/error.h"
#include "tests/lib/test.h"
#include "tests/sim/ports/consensus/consensus_harness.h"

#define NODES   5
#define STEP_NS (10 * RP_NS_PER_US)

struct old_term_scenario {
    struct cluster cluster;
    struct node *first, *second; /* the first leader and its successor */
};

static struct rp_bridge *node_raft_bridge(const struct node *node)
{
    return sim_consensus_raft_bridge(node->member);
}

static void isolate_all_but(struct old_term_scenario *story, const struct node *left,
                            const struct node *right)
{
    for (unsigned at = 0; at < NODES; at += 1) {
        struct node *node = &story->cluster.nodes[at];
        node->is_isolated = node != left && node != right;
    }
}

static void isolate_only(struct old_term_scenario *story, const struct node *one)
{
    for (unsigned at = 0; at < NODES; at += 1) {
        story->cluster.nodes[at].is_isolated = &story->cluster.nodes[at] == one;
    }
}

static struct node *await_leader_among_connected(struct old_term_scenario *story)
{
    struct cluster *cluster = &story->cluster;
    while (cluster_leader(cluster) == NULL || cluster_leader(cluster)->is_isolated) {
        cluster_run(cluster, RP_NS_PER_MS);
    }
    return cluster_leader(cluster);
}

static bool has_old_entry(const struct node *node)
{
    const uint64_t hash = harness_hash("old", 3, 0);
    bool is_found = false;
    for (size_t row = 0; row < node->row_count; row += 1) {
        is_found = is_found || node->rows[row].hash == hash;
    }
    return is_found;
}

/* Starts five voters, and transfers leadership once: the node that bootstrapped the cluster appears
 * in the member table only after it has joined under another leader. */
static void open_five_voter_cluster(struct old_term_scenario *story, uint64_t seed)
{
    struct cluster *cluster = &story->cluster;
    cluster_open(cluster, seed, NODES);
    cluster_boot(cluster, NODES);
    cluster_run(cluster, RP_NS_PER_S);
    const uint64_t heir = sim_raft_folder_raft_id(cluster->nodes[1].folder);
    ck_assert_int_eq(rp_bridge_hand_over(node_raft_bridge(&cluster->nodes[0]), heir), 0);
    cluster_run(cluster, 10 * RP_NS_PER_S);
    ck_assert_uint_eq(cluster_count(cluster, RP_MEMBER_VOTER), NODES);
}

/* Figure 8, step (a): the first leader stores an entry on two nodes. Step (b): a second leader,
 * elected by the other three nodes, stores a different entry at the same index, on its own disk
 * only. */
static void create_conflicting_entries(struct old_term_scenario *story, struct outcome outcomes[2])
{
    struct cluster *cluster = &story->cluster;
    story->first = cluster_leader(cluster);
    struct node *follower = &cluster->nodes[story->first == &cluster->nodes[2] ? 3 : 2];
    isolate_all_but(story, story->first, follower);
    outcome_propose(story->first, &outcomes[0], "old");
    cluster_run(cluster, 20 * RP_NS_PER_MS);
    for (unsigned at = 0; at < NODES; at += 1) {
        cluster->nodes[at].is_isolated = !cluster->nodes[at].is_isolated;
    }
    story->second = await_leader_among_connected(story);
    isolate_all_but(story, story->second, NULL);
    outcome_propose(story->second, &outcomes[1], "other");
    cluster_run(cluster, 20 * RP_NS_PER_MS);
}

/* Figure 8, step (c): a third leader copies the old-term entry to a majority. No node may apply it
 * until a majority also has an entry of that leader's own term. This rules out step (d), the
 * election of a node without the old entry. */
TEST(old_entry_is_not_committed_by_counting, .first = 1, .end = 9)
{
    struct old_term_scenario story = {.first = NULL};
    struct outcome outcomes[2];
    struct cluster *cluster = &story.cluster;
    open_five_voter_cluster(&story, (uint64_t)_i);
    create_conflicting_entries(&story, outcomes);
    isolate_only(&story, story.second);
    const struct node *leader = await_leader_among_connected(&story);
    const uint64_t old_index = rp_bridge_log_end(node_raft_bridge(story.second)).index;
    while (!has_old_entry(leader)) {
        cluster_run(cluster, STEP_NS);
        ck_assert(cluster_leader(cluster) == leader);
    }
    unsigned copy_count = 0;
    for (unsigned at = 0; at < NODES; at += 1) {
        const struct sim_raft_end end = sim_raft_folder_end(cluster->nodes[at].folder);
        const uint64_t term = leader->port.status(leader->port.state).term;
        copy_count += end.index > old_index && end.term == term;
    }
    ck_assert_uint_ge(copy_count, NODES / 2 + 1);
    isolate_only(&story, leader);
    (void)await_leader_among_connected(&story);
    cluster_commit(cluster, "new");
    isolate_only(&story, NULL);
    cluster_run(cluster, 5 * RP_NS_PER_S);
    cluster_commit(cluster, "together");
    ck_assert(cluster_run_until(cluster, cluster_is_level, 5 * RP_NS_PER_S));
    ck_assert(has_old_entry(story.second));
    cluster_close(cluster);
}
