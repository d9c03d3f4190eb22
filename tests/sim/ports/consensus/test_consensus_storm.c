/* Injects random faults into bare consensus members: failing disks, process and host crashes,
 * one-way and two-way link failures, truncated logs, and leaders that step down. In the end, all
 * acknowledged entries exist, all members agree, and the cluster makes progress. Hundreds of seeds
 * take seconds (usage: test [FIRST LAST]). */
#include <stdio.h>
#include <stdlib.h>

#include "protocol/base/error.h"
#include "tests/lib/test.h"
#include "tests/sim/ports/consensus/consensus_harness.h"

static int first_seed = 1, last_seed = 60; /* Command-line arguments override both seeds. */

#define NODES  4
#define ROUNDS 150
#define BURST  20

struct random_fault_run {
    struct cluster cluster;
    struct sim_rng random;
    struct outcome outcomes[ROUNDS], bursts[ROUNDS][BURST];
};

static struct node *pick_random_node(struct random_fault_run *story)
{
    return &story->cluster.nodes[sim_rng_below(&story->random, NODES)];
}

static struct rp_bridge *node_raft_bridge(const struct node *node)
{
    return sim_consensus_raft_bridge(node->member);
}

/* Sets one of a few disk faults, or none. */
static void inject_disk_fault(struct random_fault_run *story, struct node *node)
{
    struct sim_rng *random = &story->random;
    const struct fault_disk_spec rows[] = {
        {.is_full = false},
        {.is_full = true},
        {.slow_ns = sim_rng_below(random, 2 * RP_NS_PER_S)},
        {.stuck_ns = sim_rng_below(random, 10 * RP_NS_PER_S)},
        {.write_error = FAULT_CHANCE_ALWAYS / 2},
        {.sync_error = FAULT_CHANCE_ALWAYS / 4, .slow_ns = 100 * RP_NS_PER_MS},
    };
    node_set_disk(node, rows[sim_rng_below(random, sizeof rows / sizeof rows[0])]);
}

static void kill_or_restart_node(struct random_fault_run *story, struct node *node)
{
    if (node->member == NULL) {
        node_start(node);
    } else if (sim_rng_below(&story->random, 3) == 0) {
        node_kill(node, sim_rng_below(&story->random, 2) == 0);
    }
}

static void reconnect_all_nodes(struct cluster *cluster)
{
    for (unsigned at = 0; at < NODES; at += 1) {
        cluster->nodes[at].is_isolated = false;
        cluster->nodes[at].is_mute = false;
    }
}

static void inject_network_fault(struct random_fault_run *story, struct node *node)
{
    switch (sim_rng_below(&story->random, 6)) {
    case 0: node->is_isolated = !node->is_isolated; break;
    case 1: node->is_mute = !node->is_mute; break;
    case 2:
        story->cluster.latency_ns.high = (1 + sim_rng_below(&story->random, 40)) * RP_NS_PER_MS;
        break;
    case 3: reconnect_all_nodes(&story->cluster); break;
    default: break;
    }
}

static void inject_raft_event(struct random_fault_run *story, struct node *node, unsigned round)
{
    struct node *leader = cluster_leader(&story->cluster);
    switch (sim_rng_below(&story->random, 8)) {
    case 0:
        if (node->member != NULL) {
            rp_bridge_snapshot_soon(node_raft_bridge(node),
                                    (uint32_t)sim_rng_below(&story->random, 4));
        }
        break;
    case 1:
        if (leader != NULL) { /* a refused leadership transfer is harmless */
            int error = rp_bridge_hand_over(node_raft_bridge(leader), 0);
            (void)error;
        }
        break;
    case 2:
        for (unsigned at = 0; at < BURST && leader != NULL; at += 1) {
            outcome_propose(leader, &story->bursts[round][at], "burst");
        }
        break;
    default: break;
    }
}

static void heal_all_faults(struct cluster *cluster)
{
    reconnect_all_nodes(cluster);
    for (unsigned at = 0; at < NODES; at += 1) {
        node_set_disk(&cluster->nodes[at], (struct fault_disk_spec){.is_full = false});
        if (cluster->nodes[at].member == NULL) {
            node_start(&cluster->nodes[at]);
        }
    }
}

static void assert_nothing_acknowledged_is_lost(struct random_fault_run *story)
{
    for (unsigned round = 0; round < ROUNDS; round += 1) {
        const struct outcome *outcome = &story->outcomes[round];
        char text[HARNESS_COMMAND_MAX];
        snprintf(text, sizeof text, "file %u", round);
        if (outcome->is_done && outcome->error == 0) {
            ck_assert(node_has(&story->cluster.nodes[0], outcome->request.index,
                               harness_hash(text, strlen(text), 0)));
        }
    }
}

TEST(nothing_acknowledged_is_lost, .first = first_seed, .end = last_seed + 1)
{
    struct random_fault_run *story = calloc(1, sizeof *story);
    struct cluster *cluster = &story->cluster;
    sim_rng_init(&story->random, (uint64_t)_i, "trouble", rp_view_text(""), 0);
    cluster_open(cluster, (uint64_t)_i, 3);
    cluster->config.raft_snapshot_threshold = 15;
    cluster_boot(cluster, NODES);
    for (unsigned round = 0; round < ROUNDS; round += 1) {
        char text[HARNESS_COMMAND_MAX];
        snprintf(text, sizeof text, "file %u", round);
        inject_disk_fault(story, pick_random_node(story));
        kill_or_restart_node(story, pick_random_node(story));
        inject_network_fault(story, pick_random_node(story));
        inject_raft_event(story, pick_random_node(story), round);
        if (cluster_leader(cluster) != NULL) {
            outcome_propose(cluster_leader(cluster), &story->outcomes[round], text);
        }
        cluster_run(cluster, sim_rng_below(&story->random, 2 * RP_NS_PER_S));
    }
    heal_all_faults(cluster);
    cluster_run(cluster, 5 * RP_NS_PER_S);
    ck_assert(cluster_run_until(cluster, cluster_has_leader, 30 * RP_NS_PER_S));
    cluster_commit(cluster, "again");
    ck_assert(cluster_run_until(cluster, cluster_is_level, 30 * RP_NS_PER_S));
    assert_nothing_acknowledged_is_lost(story);
    cluster_close(cluster);
    free(story);
}

int test_prepare(int argument_count, char **arguments)
{
    if (argument_count > 2) {
        first_seed = atoi(arguments[1]);
        last_seed = atoi(arguments[2]);
    }
    return TEST_RUN;
}
