/* Decides which scenarios can run live. Whatever real processes cannot do faithfully is refused. */
#include "sim/base/failure.h"
#include "sim/base/release_facts.h"
#include "sim/tools/live/run/run_internal.h"

#define VOTER_MAX      5u /* A real node has no setting for this. */
#define NODE_COUNT_MAX 32u
#define FILE_COUNT_MAX 5000u
#define DATA_BYTES_MAX (UINT64_C(1) << 30) /* of all versions of all files, on all nodes */

/* Lists are words, each with a space on both sides. A call that is not listed here is refused. */
static const char working_calls[] =
    " c:sleep c:now c:go c:at c:every c:wait c:settle c:always c:eventually c:check c:sometimes"
    " c:warn c:metric c:window c:node c:nodes c:writers c:readers c:compactors c:leader c:add"
    " c:step c:manifest c:rotate c:flush c:delete c:attacker c:machine c:statefulset c:deployment"
    " c:controller n:up n:stop n:kill n:start n:restart n:pause n:replace n:clock n:ready n:has"
    " n:sha256 n:holds_all n:files n:stats n:status n:members n:corrupt n:remove n:put n:scrub"
    " n:flush n:hostile n:query n:snapshot_volume n:restore_volume n:pod n:delete_pod n:evict"
    " net:partition net:isolate net:heal net:link net:refuse net:blackhole net:firewall net:late"
    " net:segment net:stale_dns a:capture a:replay a:send a:tamper a:drop a:flood a:stop"
    " rng:int rng:chance rng:pick rng:shuffle rng:duration set:rollout set:patch set:undo"
    " set:scale set:wait set:pod set:pods set:status set:events m:cordon m:uncordon m:drain"
    " m:power_off m:disconnect m:recover m:destroy ";

static const struct {
    const char *calls, *reason;
} refused_calls[] = {
    {" n:disk n:resize n:corrupt_snapshot ", "it needs a simulated disk"},
    {" c:wait_event c:fault_at c:protocol_events c:events n:stop_at n:kill_at ",
     "the events inside a real process cannot be seen"},
    {" c:compact c:reconcile c:snapshot c:truncate_log c:transfer_leader c:force_election"
     " n:propose n:rewrite ",
     "a driver cannot ask a node for this"},
    {" c:primary ", "a driver does not have to report the primary writer"},
    {" c:clients ", "a driver cannot see what a node has in its buffer; use c:flush"},
    {" c:cluster ", "a live run has one cluster"},
    {" c:nemesis ", "its faults need a simulated node; draw faults with c.rng instead"},
};

/* A NULL table matches every table. */
static const struct {
    const char *table, *keys, *reason;
} refused_keys[] = {
    {"storage", " read write latency sync hash iops cache ", "it needs a simulated disk"},
    {"network", " redial ", "a real process decides when it dials"},
    {NULL, " shared_bandwidth zone_bandwidth ", "it needs a simulated network"},
    {"flush", " rate arrivals ", "a driver cannot keep a schedule; use `every`"},
    {"cluster", " limits license without ", "it is compiled into a real program"},
    {"n:clock", " drift_ppm>5000 ", "libfaketime cannot make the timers of a process drift"},
    {"a:flood", " connections>4096 ",
     "a full real node drops its oldest idle connection, and a simulated one the newest"},
    {"c:nodes", " votes ", "a driver does not report the voters"},
    {NULL, " force_new_cluster ", "the judge cannot follow a forced cluster from outside"},
    {"attacker", " consensus ",
     "the attacker cannot read the consensus messages of real processes"},
};

static bool is_listed(const char *list, const char *word)
{
    char spaced[64];
    (void)snprintf(spaced, sizeof spaced, " %s ", word);
    return strstr(list, spaced) != NULL;
}

static const char *call_obstacle(struct live_run *live, const char *call)
{
    live->uses_clocks = live->uses_clocks || strcmp(call, "n:clock") == 0;
    if (is_listed(" c:delete n:scrub ", call) && !live_driver_has(live->driver, call + 2)) {
        return "the driver does not define this function";
    }
    if (is_listed(working_calls, call)) {
        return NULL;
    }
    for (size_t row = 0; row < sizeof refused_calls / sizeof refused_calls[0]; row += 1) {
        if (is_listed(refused_calls[row].calls, call)) {
            return refused_calls[row].reason;
        }
    }
    return "it needs a simulated node";
}

/* The values in the output of `replisim calibrate` describe this machine, and so suit both sides of --compare. */
static bool is_calibrated(const struct script_options *options, const char *table, const char *key)
{
    char prefix[64];
    const size_t length = (size_t)snprintf(prefix, sizeof prefix, "%s.%s=", table, key);
    size_t index = 0;
    while (index < options->set_count && strncmp(options->sets[index], prefix, length) != 0) {
        index += 1;
    }
    return options->is_compared && is_listed(" storage network ", table) &&
           index < options->set_count;
}

const char *live_obstacle(void *context, const char *name, const char *key)
{
    struct live_run *live = context;
    if (key == NULL) {
        return call_obstacle(live, name);
    }
    if (strcmp(key, "tls") == 0 && is_listed(" a:send a:replay a:flood n:hostile ", name)) {
        return "with cluster.tls, this call would need a certificate and plain messages";
    }
    for (size_t row = 0; row < sizeof refused_keys / sizeof refused_keys[0]; row += 1) {
        const char *table = refused_keys[row].table;
        if ((table == NULL || strcmp(table, name) == 0) && is_listed(refused_keys[row].keys, key) &&
            !is_calibrated(live->options, name, key)) {
            return refused_keys[row].reason;
        }
    }
    return NULL;
}

/* ---- What the rehearsal shows -------------------------------------------------------------------- */

static bool check_sizes(const struct sim_world *world, struct sim_builder *reason)
{
    uint64_t data_bytes = 0, largest_bytes = 0, capacity_bytes = UINT64_MAX;
    size_t cursor = 0;
    for (const struct sim_version *version;
         (version = sim_truth_next_version(world->truth, &cursor)) != NULL;) {
        data_bytes += version->length_bytes;
        largest_bytes =
            version->length_bytes > largest_bytes ? version->length_bytes : largest_bytes;
    }
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const uint64_t own_bytes = sim_store_capacity(world->pods[index]->store);
        capacity_bytes = own_bytes < capacity_bytes ? own_bytes : capacity_bytes;
    }
    if (world->pod_count > NODE_COUNT_MAX) {
        sim_builder_format(reason, "it has %zu nodes, and the limit is %u", world->pod_count,
                           NODE_COUNT_MAX);
    } else if (sim_truth_version_count(world->truth) > FILE_COUNT_MAX) {
        sim_builder_format(reason, "it writes %zu files, and the limit is %u",
                           sim_truth_version_count(world->truth), FILE_COUNT_MAX);
    } else if (largest_bytes > SIM_LIVE_FILE_BYTES_MAX) {
        sim_builder_format(reason, "it writes a file of %llu MiB, and the limit is %llu MiB",
                           (unsigned long long)(largest_bytes >> 20),
                           (unsigned long long)(SIM_LIVE_FILE_BYTES_MAX >> 20));
    } else if (data_bytes * world->pod_count > DATA_BYTES_MAX) {
        sim_builder_format(reason, "its nodes store %llu MiB, and the limit is %llu MiB",
                           (unsigned long long)(data_bytes * world->pod_count >> 20),
                           (unsigned long long)(DATA_BYTES_MAX >> 20));
    } else if (capacity_bytes < 2 * data_bytes) {
        sim_builder_text(reason, "it may fill a volume, and real volumes have no size limit");
    }
    return reason->length_bytes == 0;
}

bool live_check_rehearsal(const struct live_run *live, const struct script_outcome *rehearsal,
                          struct sim_builder *reason_out)
{
    const struct sim_world *world = rehearsal->world;
    const size_t voter_max = world->spec.cluster.voter_max;
    const uint32_t lacking = rehearsal->result->releases & ~live_driver_releases(live->driver);
    char note[160];
    RP_FOR_EACH_RELEASE (release) {
        if ((rehearsal->result->releases >> release & 1) != 0 &&
            !sim_release_check_wire(release, reason_out)) {
            return false;
        }
    }
    if (world->run->live_obstacle != NULL) {
        return sim_fail(reason_out, "%s", world->run->live_obstacle);
    }
    if (world->spec.cluster.consensus != SIM_CONSENSUS_RAFT) {
        return sim_fail(reason_out, "cluster.consensus is \"ideal\"");
    }
    if (voter_max != VOTER_MAX && (world->pod_count > voter_max || world->pod_count > VOTER_MAX)) {
        return sim_fail(reason_out, "cluster.voters is %zu, and real nodes keep %u voters",
                        voter_max, VOTER_MAX);
    }
    if (lacking != 0) {
        return sim_fail(reason_out, "the driver %s cannot run the release %s",
                        live->options->driver,
                        rp_release_name((enum rp_release)__builtin_ctz(lacking)));
    }
    return check_sizes(world, reason_out) &&
           (!live->uses_clocks || live_driver_enable_clocks(live->driver, note) ||
            sim_fail(reason_out, "%s", note));
}
