#include "sim/run/state.h"

#include <stdlib.h>

#include "sim/base/json_value.h"
#include "sim/base/memory.h"
#include "sim/truth/recover.h"
#include "sim/lag/distribution.h"
#include "sim/run/run_internal.h"

#define MISSING_LISTED_MAX 5u

static json_t *text_or_nothing(const char *text)
{
    return text != NULL && text[0] != '\0' ? sim_json_text(text) : NULL;
}

static json_t *record_name(const struct rp_node_record *record)
{
    return record != NULL ? lag_view_json(record->id) : NULL;
}

/* The node's own table may not have the member yet, or not any more. */
static json_t *member_name(const struct sim_pod *pod, uint64_t raft_id)
{
    json_t *name = record_name(rp_manifest_node_by_raft_id(sim_pod_manifest(pod), raft_id));
    for (size_t index = 0; name == NULL && index < pod->world->pod_count; index += 1) {
        const struct sim_pod *other = pod->world->pods[index];
        name = other->member_id == raft_id ? lag_view_json(sim_pod_goes_by(other)) : NULL;
    }
    return name != NULL ? name : json_string("a former member");
}

static void add_votes(json_t *state, const struct sim_pod *pod, uint64_t own_raft_id)
{
    const size_t count = sim_pod_counted_voters(pod, NULL, 0);
    uint64_t *ids = sim_calloc(count + 1, sizeof *ids);
    json_t *voters = json_array();
    bool is_voter = false;
    (void)sim_pod_counted_voters(pod, ids, count);
    for (size_t index = 0; index < count; index += 1) {
        json_array_append_new(voters, member_name(pod, ids[index]));
        is_voter = is_voter || ids[index] == own_raft_id;
    }
    free(ids);
    json_object_update_new(state, json_pack("{sb so}", "voter", is_voter, "voters", voters));
}

static json_t *unhealthy_peers(const struct rp_node *node)
{
    json_t *peers = json_array();
    size_t cursor = 0;
    for (const struct rp_peer *peer; (peer = rp_node_next_listed(node, &cursor)) != NULL;) {
        if (!peer->is_self && peer->state != RP_PEER_HEALTHY) {
            json_array_append_new(peers, lag_view_json(peer->id));
        }
    }
    return peers;
}

static void add_work(void *names, const char *name)
{
    json_array_append_new(names, json_string(name));
}

static void add_beliefs(json_t *state, const struct sim_pod *pod)
{
    const struct rp_consensus_status status = sim_pod_consensus_status(pod);
    const struct rp_node_inspection seen = sim_pod_inspect(pod);
    const struct rp_file_entry *output = rp_manifest_next_waiting(seen.manifest, rp_view_text(""));
    const size_t registrations =
        seen.registrar.queue_depth + seen.registrar.under_way_count + seen.registrar.held_count;
    json_t *work = json_array();
    rp_node_list_work(pod->node, add_work, work);
    const struct sim_json_member members[] = {
        {"joined", json_boolean(seen.is_joined)},
        {"leads", json_boolean(status.is_leader)},
        {"leader", status.has_leader ? member_name(pod, status.leader_raft_id) : NULL},
        {"term", sim_json_count(status.term)},
        {"applied_index", sim_json_count(status.applied_index)},
        {"primary", record_name(rp_manifest_primary_writer(seen.manifest))},
        {"compactor", record_name(rp_manifest_active_compactor(seen.manifest))},
        {"unhealthy_peers", unhealthy_peers(pod->node)},
        {"manifest_files", sim_json_count(rp_manifest_file_count(seen.manifest))},
        {"waiting_output", output != NULL ? lag_view_json(output->path) : NULL},
        {"pulls_active", sim_json_count(seen.busy_worker_count)},
        {"pulls_queued", sim_json_count(seen.puller.queue_depth)},
        {"registrations", sim_json_count(registrations)},
        {"serves", sim_json_count(seen.serve_count)},
        {"rescan_due", json_boolean(seen.is_rescan_due)},
        {"work", work},
        {0},
    };
    sim_json_set(state, members);
    if (pod->raft != NULL) {
        add_votes(state, pod, status.raft_id);
    }
}

static json_t *missing_file(struct sim_pod *pod, const struct sim_truth_file *file)
{
    static const char *const COPIES[] = {[SIM_RECOVER_FILE_HELD] = "up",
                                         [SIM_RECOVER_FILE_DOWN] = "down",
                                         [SIM_RECOVER_FILE_LOST] = "none"};
    json_t *row = json_pack("{so ss}", "path", lag_view_json(file->path), "copies",
                            COPIES[sim_recover_file(pod->world, file)]);
    if (sim_pod_manifest(pod) == NULL) {
        return row;
    }
    const struct rp_file_belief belief = rp_node_file_belief(pod->node, file->path);
    const bool is_listed =
        belief.entry != NULL && rp_view_equal(belief.entry->sha256, file->sha256);
    const struct sim_json_member members[] = {
        {"belief", json_string(!is_listed          ? "unlisted"
                               : belief.is_present ? "present"
                                                   : "missing")},
        {"pull", text_or_nothing(belief.pull.step)},
        {"attempt", belief.pull.attempt > 0 ? sim_json_count(belief.pull.attempt) : NULL},
        {"peer", belief.pull.peer_id.length_bytes > 0 ? lag_view_json(belief.pull.peer_id) : NULL},
        {0},
    };
    return sim_json_set(row, members);
}

static json_t *missing_files(struct sim_pod *pod)
{
    json_t *files = json_array();
    const struct sim_truth_file *file;
    for (struct rp_view cursor = rp_view_text("");
         json_array_size(files) < MISSING_LISTED_MAX &&
         (file = sim_truth_missing_after(pod->world->truth, pod, cursor)) != NULL;
         cursor = file->path) {
        json_array_append_new(files, missing_file(pod, file));
    }
    return files;
}

json_t *sim_pod_describe(struct sim_pod *pod)
{
    static const char *const PROCESSES[] = {[SIM_POD_DOWN] = "down",
                                            [SIM_POD_BOOTING] = "booting",
                                            [SIM_POD_UP] = "up",
                                            [SIM_POD_STOPPING] = "stopping",
                                            [SIM_POD_PAUSED] = "paused"};
    const bool is_running = pod->node != NULL;
    const char *reason = is_running ? rp_node_unready_reason(pod->node) : pod->boot_note;
    const struct rp_view peer = is_running ? rp_node_awaited_peer(pod->node) : rp_view_text("");
    char awaited[320];
    if (peer.length_bytes != 0) {
        (void)snprintf(awaited, sizeof awaited, "it lacks files, and cannot ask %.*s, which runs",
                       (int)peer.length_bytes, (const char *)peer.bytes);
        reason = awaited;
    }
    struct sim_pod_log log;
    const struct sim_json_member members[] = {
        {"node", sim_json_text(pod->label)},
        {"cluster", text_or_nothing(sim_world_prefix(pod->world))},
        {"pod", text_or_nothing(sim_service_pod_name(pod))},
        {"role", sim_json_text(pod->role)},
        {"release", json_string(rp_release_name(sim_pod_release(pod)))},
        {"process", json_string(pod->is_gone ? "gone" : PROCESSES[sim_pod_state(pod)])},
        {"ready", json_boolean(sim_pod_is_ready(pod))},
        {"unready_reason", text_or_nothing(reason)},
        {"stored_index", sim_pod_log(pod, &log) ? sim_json_count(log.last_index) : NULL},
        {"missing_count", sim_json_count(pod->missing_count)},
        {"missing", missing_files(pod)},
        {0},
    };
    json_t *state = sim_json_set(json_object(), members);
    if (sim_pod_manifest(pod) != NULL) {
        add_beliefs(state, pod);
    }
    return state;
}

/* ---- At chosen times ------------------------------------------------------------------------- */

void sim_world_describe_at(struct sim_world *world, const rp_time_ns *times_ns, size_t count)
{
    RP_ASSERT(world->run->result.states == NULL);
    world->run->state_times_ns = times_ns;
    world->run->state_time_count = count;
    world->run->result.states = count > 0 ? json_array() : NULL;
}

void sim_run_describe_next(struct sim_run *run)
{
    RP_ASSERT(run->state_time_count > 0);
    const bool is_over = run->phase == SIM_PHASE_OVER;
    json_t *nodes = json_array();
    for (size_t number = 0; number < run->pod_count && !is_over; number += 1) {
        json_array_append_new(nodes, sim_pod_describe(run->pods[number]));
    }
    const char *phase = is_over                         ? "over"
                        : run->phase == SIM_PHASE_STORY ? "scenario"
                                                        : "final_checks";
    json_t *end = is_over ? json_real(sim_world_seconds(run->worlds[0], sim_run_now(run))) : NULL;
    json_array_append_new(run->result.states,
                          json_pack("{sf ss so* so}", "time_s", (double)*run->state_times_ns / 1e9,
                                    "phase", phase, "end_s", end, "nodes", nodes));
    run->state_times_ns += 1;
    run->state_time_count -= 1;
}
