/* Shows a cluster to the checker of the guarantees, as its clients and probes see it. */
#include "sim/cluster/volume_snapshot.h"
#include "sim/run/run_internal.h"
#include "sim/truth/reads.h"
#include "sim/truth/recover.h"
#include "sim/workload/ingest.h"

static struct sim_read query(void *context, uint64_t node, struct rp_view path)
{
    const struct sim_version *version = NULL;
    const bool is_read =
        sim_pod_query_path(((struct sim_run *)context)->pods[node], path, &version);
    return (struct sim_read){is_read, is_read && version != NULL ? version->account : NULL};
}

/* Arc's answers depend only on its disk, unless it has staged a merge. Those of `current` depend on private state. */
static uint64_t answers_version(struct sim_pod *pod)
{
    const struct rp_manifest *manifest = pod->node == NULL ? NULL : rp_node_manifest(pod->node);
    const bool reads_whole_disk = manifest != NULL && !rp_manifest_knows_merges(manifest) &&
                                  !rp_node_has_merged_paths(pod->node);
    return reads_whole_disk ? 1 + pod->disk_change_count : 0;
}

static struct sim_account_write *next_private(void *context, uint64_t node, size_t *cursor)
{
    return sim_ledger_next_private(((struct sim_run *)context)->pods[node], cursor);
}

static bool withhold_body(void *context, uint64_t offset, size_t max_bytes,
                          struct rp_chunk *chunk_out)
{
    (void)offset;
    (void)max_bytes;
    (void)chunk_out;
    *(bool *)context = true;
    return false;
}

static void on_probe_done(struct rp_flush_request *request, int error)
{
    RP_ASSERT(error != 0);
    request->done = NULL;
}

/* Offers a write, and breaks it off when the node asks for the body, so that nothing is stored. */
static bool accepts_write(struct sim_pod *pod)
{
    bool is_accepted = false;
    struct rp_flush_request request = {
        .done = on_probe_done,
        .context = &is_accepted,
        .path = rp_view_text("probe/probe/2026/01/01/00/probe.parquet"),
        .database = rp_view_text("probe"),
        .measurement = rp_view_text("probe"),
        .size_bytes = 1,
        .read = withhold_body,
    };
    rp_node_flush(pod->node, &request);
    RP_ASSERT(request.done == NULL);
    return is_accepted && !pod->is_http_closed && !pod->is_fenced;
}

struct sim_probed_cluster sim_run_probe(struct sim_world *world, enum sim_probe_depth depth,
                                        struct sim_probed_node **nodes_out)
{
    const enum sim_recover_leader leader = sim_recover_leader(world);
    struct sim_probed_node *nodes = *nodes_out = sim_calloc(world->pod_count + 1, sizeof *nodes);
    for (size_t index = 0; index < world->pod_count; index += 1) {
        struct sim_pod *pod = world->pods[index];
        const bool is_running =
            depth != SIM_PROBE_DISKS && pod->state == SIM_POD_UP && !pod->is_frozen;
        const bool is_writer =
            strcmp(pod->role, "writer") == 0 || strcmp(pod->role, "standalone") == 0;
        const bool is_refused =
            pod->boot_note[0] != '\0' && (sim_pod_is_foreign(pod) || sim_pod_has_double(pod));
        nodes[index] = (struct sim_probed_node){
            .number = pod->number,
            .volume = sim_store_number(pod->store),
            .capacity_bytes = sim_store_capacity(pod->store),
            .used_bytes = sim_store_used_bytes(pod->store) + sim_ingest_reserved_bytes(pod),
            .private_version = sim_ledger_private_version(pod),
            .answers_version = is_running ? answers_version(pod) : 0,
            .started_ns = pod->life_began_ns,
            .is_running = is_running,
            .is_ready = sim_pod_is_ready(pod),
            .is_writer = is_writer,
            .accepts_writes = depth == SIM_PROBE_WRITES && is_running && is_writer &&
                              pod->judgement != RP_CONFIG_STANDALONE && accepts_write(pod),
            .may_resume = !is_refused && (!is_running || leader == SIM_RECOVER_LEADER_STOPPED),
        };
    }
    /* Without a majority, a node that the final checks have restarted cannot load its file manifest again. That restart
     * is not the scenario's, so it loses no file. */
    const bool keeps_answers = world->run->restart_began_ns != 0 &&
                               leader == SIM_RECOVER_LEADER_LOST &&
                               world->outside_reason != SIM_JUDGED;
    return (struct sim_probed_cluster){
        &world->account, nodes, world->pod_count, sim_world_true_now(world),
        world->run,      query, next_private,     keeps_answers};
}
