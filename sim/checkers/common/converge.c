#include "sim/checkers/common/converge.h"

#include "protocol/limits.h"
#include "sim/cluster/world_state.h"

/* ---- Arithmetic that stays at the most ------------------------------------------------------- */

#define MOST (RP_TIME_NEVER / 2)

static uint64_t times(uint64_t left, uint64_t right)
{
    return left != 0 && right > MOST / left ? MOST : left * right;
}

static uint64_t plus(uint64_t left, uint64_t right)
{
    return left > MOST || right > MOST - left ? MOST : left + right;
}

static uint64_t least(uint64_t left, uint64_t right)
{
    return left == 0 || (right != 0 && right < left) ? right : left;
}

static uint64_t greatest(uint64_t left, uint64_t right)
{
    return left > right ? left : right;
}

/* ---- What is declared ------------------------------------------------------------------------ */

static void add_config(struct sim_converge *converge, const struct rp_config *config)
{
    converge->attempts = greatest(converge->attempts, config->replication_retry_max_attempts);
    converge->workers = least(converge->workers, config->replication_pull_workers);
    converge->fetch_timeout_ns =
        greatest(converge->fetch_timeout_ns, config->replication_fetch_timeout_ns);
    converge->health_interval_ns =
        greatest(converge->health_interval_ns, config->health_check_interval_ns);
    converge->raft_timeout_ns =
        greatest(converge->raft_timeout_ns,
                 greatest(config->raft_election_timeout_ns, config->raft_heartbeat_timeout_ns));
}

void sim_converge_begin(struct sim_converge *converge, const struct sim_world_spec *spec)
{
    *converge = (struct sim_converge){0};
    const struct sim_network_spec *network = &spec->network;
    rp_time_ns loss_ns = network->loss == 0 ? 0 : 2 * SIM_NET_RTO_NS;
    rp_time_ns trip_ns = plus(times(2, network->latency_ns.high), loss_ns);
    converge->dial_ns = trip_ns;
    converge->ack_ns =
        plus(trip_ns, plus(spec->storage.latency_ns.high, spec->storage.sync_ns.high));
    converge->slowest_bytes_per_s =
        least(least(network->bandwidth_bytes_per_s, spec->storage.read_bytes_per_s),
              least(spec->storage.write_bytes_per_s, spec->storage.hash_bytes_per_s != 0
                                                         ? spec->storage.hash_bytes_per_s
                                                         : SIM_HASH_BYTES_PER_S));
    converge->slowest_bytes_per_s = least(converge->slowest_bytes_per_s, network->zone_bytes_per_s);
    if (network->window_bytes < SIM_NET_WINDOW_BYTES) {
        converge->slowest_bytes_per_s =
            least(converge->slowest_bytes_per_s,
                  network->window_bytes * RP_NS_PER_S / greatest(trip_ns, 1));
    }
    if (spec->storage.operations_per_s != 0) {
        converge->slowest_bytes_per_s =
            least(converge->slowest_bytes_per_s,
                  spec->storage.operations_per_s * SIM_STORE_OPERATION_BYTES);
        /* Each worker creates and renames a file, and its peer opens one. */
        converge->ack_ns =
            plus(converge->ack_ns, times(3 * RP_NS_PER_S / spec->storage.operations_per_s,
                                         spec->cluster.config.replication_pull_workers));
    }
    for (size_t row = 0; row < network->zone_count; row += 1) {
        converge->slowest_bytes_per_s =
            least(converge->slowest_bytes_per_s, network->zones[row].bytes_per_s);
    }
    add_config(converge, &spec->cluster.config);
    for (size_t row = 0; row < spec->cluster.exception_count; row += 1) {
        if (spec->cluster.exceptions[row].config != NULL) {
            add_config(converge, spec->cluster.exceptions[row].config);
        }
    }
}

/* ---- The terms ------------------------------------------------------------------------------- */

/* behaviour.md 7.3: the k-th delay doubles the one before, up to a bound. */
static rp_time_ns backoffs(uint64_t attempts)
{
    rp_time_ns sum_ns = 0;
    rp_time_ns delay_ns = RP_BACKOFF_FIRST_NS;
    uint64_t left = attempts > 0 ? attempts - 1 : 0;
    for (; left > 0 && delay_ns < RP_BACKOFF_MAX_NS; left -= 1) {
        sum_ns += delay_ns;
        delay_ns *= 2;
    }
    return plus(sum_ns, times(left, RP_BACKOFF_MAX_NS));
}

/* Of one file, when every worker of every other node has its share of the slowest link. */
static rp_time_ns transfer(const struct sim_converge *converge, uint64_t size_bytes)
{
    if (converge->slowest_bytes_per_s == 0) {
        return 0;
    }
    uint64_t sharers = times(greatest(converge->workers, 1), converge->candidates);
    uint64_t bytes = times(size_bytes, sharers);
    return times(plus(bytes / converge->slowest_bytes_per_s, 1), RP_NS_PER_S);
}

void sim_converge_finish(struct sim_converge *converge, uint64_t node_count, uint64_t entry_count,
                         uint64_t size_max_bytes)
{
    uint64_t workers = greatest(converge->workers, 1);
    converge->candidates = node_count > 1 ? node_count - 1 : 1;
    converge->rescan_ns = RP_RESCAN_FIRST_NS;
    converge->fetches_ns =
        times(times(converge->attempts, converge->candidates), converge->fetch_timeout_ns);
    converge->backoffs_ns = backoffs(converge->attempts);
    uint64_t rounds = entry_count / workers + (entry_count % workers != 0);
    rp_time_ns each_ns =
        plus(plus(converge->dial_ns, converge->ack_ns), transfer(converge, size_max_bytes));
    converge->transfers_ns = times(rounds, each_ns);
    converge->health_ns = times(3, converge->health_interval_ns);
    converge->total_ns = plus(plus(plus(converge->rescan_ns, converge->fetches_ns),
                                   plus(converge->backoffs_ns, converge->transfers_ns)),
                              converge->health_ns);
}

/* ---- A world's ------------------------------------------------------------------------------- */

static struct sim_converge converge_of(struct sim_world *world, uint64_t bytes_per_s)
{
    struct sim_converge converge;
    uint64_t up_count = 0;
    sim_converge_begin(&converge, &world->spec);
    converge.slowest_bytes_per_s = least(converge.slowest_bytes_per_s, bytes_per_s);
    for (size_t index = 0; index < world->pod_count; index += 1) {
        if (sim_pod_is_up(world->pods[index])) {
            add_config(&converge, &world->pods[index]->config);
            up_count += 1;
        }
    }
    sim_converge_finish(&converge, up_count, sim_truth_registered_count(world->truth),
                        sim_truth_size_max(world->truth));
    return converge;
}

void sim_world_converge(struct sim_world *world, struct sim_converge *converge_out)
{
    *converge_out = converge_of(world, 0);
}

rp_time_ns sim_world_converge_at(struct sim_world *world, uint64_t bytes_per_s)
{
    return converge_of(world, bytes_per_s).total_ns;
}

bool sim_converge_is_unbounded(struct sim_world *world, const struct sim_truth_file *file)
{
    bool is_held = false;
    for (size_t index = 0; index < world->pod_count; index += 1) {
        struct sim_pod *pod = world->pods[index];
        if (sim_pod_is_up(pod) && sim_truth_holds(world->truth, pod, file)) {
            if (!sim_pod_shares_address(pod)) {
                return false;
            }
            is_held = true;
        }
    }
    return is_held;
}
