/* How a node finds its cluster: DNS names, advertised addresses, seed addresses and raft_bootstrap.
 *
 * A cluster always forms through its Service, whose name resolves to any other pod. With `cluster.seeds` that name
 * stops resolving once the cluster has formed. Seeds and `cluster.advertise` use the names "ID.CLUSTER" of single pods. */
#include <stdio.h>

#include "sim/base/builder.h"
#include "sim/cluster/world_internal.h"

#define PORT ":9100"
/* Formats the DNS name of a pod from its id (with length) and the cluster's name. The result fits into an address. */
#define POD_NAME         "%.*s.%.50s"
#define POD_ID_BYTES_MAX 63

static int clamp_pod_id_length(size_t length)
{
    return length < POD_ID_BYTES_MAX ? (int)length : POD_ID_BYTES_MAX;
}

static void set_dns_record(struct sim_world *world, const char *key, const char *service,
                           const char *host)
{
    if (host[0] == '\0') {
        sim_dns_remove(world->run->dns, sim_world_true_now(world), rp_view_text(key));
        return;
    }
    sim_dns_set(world->run->dns, sim_world_true_now(world), rp_view_text(service),
                rp_view_text(key), rp_view_text(host));
}

void sim_pod_publish(struct sim_pod *pod, const char *host)
{
    struct sim_world *world = pod->world;
    const struct sim_cluster_spec *cluster = &world->spec.cluster;
    pod->is_name_withdrawn = cluster->advertises_names && host[0] == '\0';
    set_dns_record(world, pod->label,
                   world->is_formed && cluster->seeds != NULL ? "" : cluster->name, host);
    if (cluster->seeds != NULL || cluster->advertises_names || strcmp(pod->role, "writer") == 0) {
        /* Register the pod's name as a DNS service, so that it also resolves to a second pod with the same id. */
        char key[32], name[SIM_ADDRESS_BYTES_MAX];
        (void)snprintf(key, sizeof key, "pod %llu", (unsigned long long)pod->number);
        (void)snprintf(name, sizeof name, POD_NAME, clamp_pod_id_length(pod->id_bytes), pod->id,
                       cluster->name);
        set_dns_record(world, key, name, host);
    }
}

void sim_world_mark_formed(struct sim_world *world)
{
    bool closes_service = !world->is_formed && world->spec.cluster.seeds != NULL;
    world->is_formed = true;
    for (size_t index = 0; index < world->pod_count; index += 1) {
        struct sim_pod *pod = world->pods[index];
        pod->is_bootstrap = false;
        if (closes_service && sim_pod_is_up(pod)) {
            sim_pod_publish(pod, pod->host);
        }
    }
}

void sim_pod_advertised(const struct sim_pod *pod, const char *port,
                        char address_out[SIM_ADDRESS_BYTES_MAX])
{
    const struct sim_cluster_spec *cluster = &pod->world->spec.cluster;
    if (cluster->advertises_names) {
        (void)snprintf(address_out, SIM_ADDRESS_BYTES_MAX, POD_NAME "%.6s",
                       clamp_pod_id_length(pod->id_bytes), pod->id, cluster->name, port);
    } else {
        (void)snprintf(address_out, SIM_ADDRESS_BYTES_MAX, "%.100s%.6s", pod->host, port);
    }
}

static void add_seed(struct sim_builder *seeds, const struct sim_pod *pod, struct rp_view id)
{
    if (!rp_view_equal(id, sim_pod_id(pod))) { /* as in Arc, a node is not its own seed */
        sim_builder_format(seeds, POD_NAME PORT ",", clamp_pod_id_length(id.length_bytes),
                           (const char *)id.bytes, pod->world->spec.cluster.name);
    }
}

/* Returns the pod's seed addresses. Arc tries its seeds only every five seconds, so by default it gets all writers,
 * as in its Helm charts. A node that starts during set-up always gets the Service too, because it keeps its seeds
 * for as long as it runs. */
char *sim_pod_seed_addresses(const struct sim_pod *pod)
{
    const struct sim_world *world = pod->world;
    const struct sim_cluster_spec *cluster = &world->spec.cluster;
    struct sim_builder seeds = {0};
    for (const char *id = cluster->seeds; id != NULL && *id != '\0'; id += strcspn(id, ",") + 1) {
        add_seed(&seeds, pod, rp_view_make(id, strcspn(id, ",")));
    }
    if (cluster->seeds == NULL && pod->release != RP_RELEASE_CURRENT) {
        for (size_t index = 0; index < cluster->writer_count; index += 1) {
            add_seed(&seeds, pod, sim_pod_id(world->pods[index]));
        }
    }
    if (!world->is_formed || cluster->seeds == NULL) {
        sim_builder_format(&seeds, "%s" PORT ",", cluster->name);
    }
    sim_builder_truncate(&seeds, seeds.length_bytes -
                                     (seeds.length_bytes > 0)); /* drops the trailing comma */
    return sim_builder_take(&seeds);
}

static bool is_pod_in_id_list(const char *ids, const struct sim_pod *pod)
{
    for (const char *id = ids; id != NULL && *id != '\0'; id += strcspn(id, ",") + 1) {
        if (rp_view_equal(rp_view_make(id, strcspn(id, ",")), sim_pod_id(pod))) {
            return true;
        }
    }
    return false;
}

/* Returns true if a running pod other than `founder`, the pod that may bootstrap, has this Raft id. A voter on an
 * empty volume counts. The founder does not, because it would vote only in its own new cluster. */
static bool is_voter_running(const struct sim_pod *founder, uint64_t raft_id)
{
    const struct sim_world *world = founder->world;
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        if (pod != founder && sim_pod_is_up(pod) &&
            sim_raft_folder_raft_id(pod->folder) == raft_id) {
            return true;
        }
    }
    return false;
}

/* Returns whether most voters that this member knows are running, so that it has a leader or will soon have one. */
static bool has_running_majority(const struct sim_pod *member, const struct sim_pod *founder)
{
    uint64_t voters[SIM_NODE_COUNT_MAX];
    size_t count = sim_pod_counted_voters(member, voters, SIM_NODE_COUNT_MAX), running_count = 0;
    for (size_t row = 0; row < count && row < SIM_NODE_COUNT_MAX; row += 1) {
        running_count += is_voter_running(founder, voters[row]);
    }
    return 2 * running_count > count;
}

static bool is_cluster_reachable(struct sim_pod *pod)
{
    struct sim_world *world = pod->world;
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *other = world->pods[index];
        if (other != pod && !sim_world_is_cut(world, other, pod) &&
            has_running_majority(other, pod)) {
            return true;
        }
    }
    return false;
}

/* Both consensus libraries ignore raft_bootstrap on a volume that has a log. On an empty volume libraft leads a new
 * cluster at once. Arc's library first waits for a heartbeat timeout, during which the node joins through its seeds,
 * and later it still yields to a leader with a higher term. libraft can do neither, so a node of an Arc release
 * bootstraps only if it cannot reach a cluster that is able to elect a leader. `current` asks its seed addresses itself. */
bool sim_pod_bootstraps(struct sim_pod *pod)
{
    if (!pod->world->is_formed) {
        return pod->is_bootstrap;
    }
    return is_pod_in_id_list(pod->world->spec.cluster.bootstrap, pod) &&
           (pod->release == RP_RELEASE_CURRENT || pod->world->run->live != NULL ||
            !is_cluster_reachable(pod));
}
