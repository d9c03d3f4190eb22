#include "sim/workload/fill.h"

#include <stdio.h>

#include "protocol/manifest/command.h"
#include "protocol/raft/bridge.h"
#include "protocol/wire/auth.h"
#include "sim/base/memory.h"
#include "sim/cluster/world_state.h"
#include "sim/workload/settle.h"
#include "sim/workload/workload.h"

#define BATCH_FILES       256u
#define PATH_BYTES        256u /* the node name is the only long part of a path */
#define BATCH_NS          (200 * RP_NS_PER_MS)
#define BODY_COUNT_MAX    1024
#define COMMAND_FILES     64u
#define COMMAND_BYTES_MAX ((size_t)1 << 18)
#define RETRY_NS          (100 * RP_NS_PER_MS)

/* The content of a file. */
struct file_body {
    sim_body_key key;
    uint64_t size_bytes;
    char sha256[RP_SHA256_HEX];
};

/* The state of preloading the cluster with files (`cluster.files`). It lives as long as the world. */
struct sim_fill {
    struct sim_world *world;
    struct sim_pod *origin;
    struct file_body *bodies; /* freed when all files are registered */
    size_t body_count;
    uint64_t file_count, registered_count;
    uint64_t batch_count;   /* the files of this batch */
    uint64_t awaited_count; /* its proposals that have no answer yet */
    bool has_failed;        /* a proposal of this batch failed */
    uint64_t grouped_count; /* the first files, which share their commands */
    uint64_t first_number;  /* the number in the first file's name */
};

rp_time_ns sim_fill_length(const struct sim_cluster_spec *cluster)
{
    uint64_t batch_count = (cluster->file_count + BATCH_FILES - 1) / BATCH_FILES;
    return batch_count == 0 ? 0 : 2 * RP_NS_PER_S + batch_count * BATCH_NS;
}

/* ---- Disks ------------------------------------------------------------------------------------- */

/* Creates file contents as a flush does, but only as many as can be hashed quickly. */
static void generate_file_bodies(struct sim_fill *fill)
{
    struct sim_world *world = fill->world;
    struct sim_rng rng;
    uint64_t number = ++world->run->flush_count;
    const struct sim_range size_bytes = world->spec.cluster.file_bytes;
    const uint64_t body_max = fill->file_count < BODY_COUNT_MAX ? fill->file_count : BODY_COUNT_MAX;
    fill->bodies = sim_world_hold(world, body_max * sizeof fill->bodies[0]);
    sim_rng_init(&rng, world->spec.seed, "workload", sim_pod_label(fill->origin), number);
    while (fill->body_count < body_max) {
        uint64_t row = fill->body_count;
        struct file_body *body = &fill->bodies[fill->body_count++];
        const sim_body_key key =
            sim_body_key_make(world->spec.seed, rp_view_text("flush"), (number << 32) + row, false);
        body->size_bytes = sim_rng_range(&rng, size_bytes);
        body->key = sim_body_key_share(world->bodies, key, body->size_bytes, 0);
        sim_body_sha256(world->bodies, body->key, body->size_bytes, body->sha256);
    }
}

/* Describes a file as if it had been flushed when the scenario begins. The record borrows `path_out`. */
static struct rp_file_record build_file_record(const struct sim_fill *fill, uint64_t row,
                                               char path_out[PATH_BYTES])
{
    const struct file_body *body = &fill->bodies[row % fill->body_count];
    size_t length_bytes = sim_workload_name(fill->origin, "db", "cpu", SIM_WALL_AT_ZERO_S,
                                            fill->first_number + row, path_out, PATH_BYTES);
    return (struct rp_file_record){
        .path = rp_view_make(path_out, length_bytes),
        .sha256 = rp_view_make(body->sha256, RP_SHA256_HEX),
        .size_bytes = (int64_t)body->size_bytes,
        .database = rp_view_text("db"),
        .measurement = rp_view_text("cpu"),
        .partition_time = {.unix_s = SIM_WALL_AT_ZERO_S / 3600 * 3600},
        .origin_node_id = sim_pod_id(fill->origin),
        .tier = rp_view_text("hot"),
        .created_at = {.unix_s = SIM_WALL_AT_ZERO_S},
    };
}

/* Stores the file on the pod's disk and notifies its node. Errors: RP_ERR_NO_SPACE. */
static int store_file_on_pod(struct sim_pod *pod, const struct rp_file_entry *entry,
                             const struct file_body *body)
{
    int error = sim_store_put(pod->store, entry->path, body->key, body->size_bytes,
                              SIM_WALL_AT_ZERO_S * (int64_t)RP_NS_PER_S);
    if (error == 0) {
        const struct rp_store_stat stat = sim_store_stat(pod->store, entry->path);
        rp_node_has_stored(pod->node, entry, &stat);
    }
    return error;
}

/* Adds the file to the checker's ground truth, and returns an entry that all nodes share. */
static const struct rp_file_entry *create_shared_file_entry(struct sim_fill *fill, uint64_t row)
{
    char path[PATH_BYTES];
    const struct file_body *body = &fill->bodies[row % fill->body_count];
    const struct rp_file_record record = build_file_record(fill, row, path);
    const struct sim_flushed flushed = {.path = record.path,
                                        .sha256 = record.sha256,
                                        .key = body->key,
                                        .length_bytes = body->size_bytes,
                                        .pod = fill->origin};
    const struct rp_file_entry *entry = NULL;
    sim_must_succeed(rp_file_entry_new(&fill->world->alloc, &record, 0, &entry));
    RP_ASSERT(sim_truth_flushed(fill->world->truth, &flushed) == 0);
    return entry;
}

/* Stores a batch of files node by node, so that the batch's files and the node stay in the CPU cache. */
static int store_batch_on_all_nodes(struct sim_fill *fill, uint64_t first, uint64_t count)
{
    struct sim_world *world = fill->world;
    const struct rp_file_entry *entries[BATCH_FILES];
    int error = 0;
    for (uint64_t row = 0; row < count; row += 1) {
        entries[row] = create_shared_file_entry(fill, first + row);
    }
    for (size_t index = 0; index < world->pod_count; index += 1) {
        struct sim_pod *pod = world->pods[index];
        bool is_member = pod->node != NULL && !sim_world_is_outside(world, pod);
        for (uint64_t row = 0; row < count && is_member && error == 0; row += 1) {
            error = store_file_on_pod(pod, entries[row],
                                      &fill->bodies[(first + row) % fill->body_count]);
        }
    }
    for (uint64_t row = 0; row < count; row += 1) {
        rp_file_entry_release(entries[row]);
    }
    return error;
}

static void explain_store_error(const struct sim_fill *fill, int error, char note_out[160])
{
    uint64_t needed_bytes = 0;
    for (uint64_t row = 0; row < fill->file_count; row += 1) {
        needed_bytes += fill->bodies[row % fill->body_count].size_bytes;
    }
    if (error == RP_ERR_NO_SPACE) {
        (void)snprintf(note_out, 160,
                       "cluster.files: the disks are too small for them; each node needs a "
                       "storage.capacity of %lluGiB",
                       (unsigned long long)(needed_bytes >> 30) + 1);
    } else {
        (void)snprintf(note_out, 160, "cluster.files: %s", rp_strerror(error));
    }
}

static int store_all_files_on_nodes(struct sim_fill *fill, char note_out[160])
{
    for (uint64_t first = 0; first < fill->file_count; first += BATCH_FILES) {
        uint64_t left_count = fill->file_count - first;
        int error = store_batch_on_all_nodes(fill, first,
                                             left_count < BATCH_FILES ? left_count : BATCH_FILES);
        if (error != 0) {
            explain_store_error(fill, error, note_out);
            return RP_ERR_INVALID;
        }
    }
    return 0;
}

/* Turns simulated disk latency off or on. A node checks its disk for each registered file. Without latency it checks a
 * whole batch at once, before the next node evicts the batch from the CPU cache. */
static void set_disks_instant(struct sim_world *world, bool is_instant)
{
    for (size_t index = 0; index < world->pod_count; index += 1) {
        sim_store_set_instant(world->pods[index]->store, is_instant);
    }
}

/* ---- The log ------------------------------------------------------------------------------------ */

/* Returns how many of the first files may share their commands (fill.h). */
static uint64_t count_groupable_files(const struct sim_world *world, uint64_t file_count)
{
    uint64_t kept_max = 0, threshold_min = UINT64_MAX;
    if (!world->spec.has_shortcuts || world->spec.cluster.consensus != SIM_CONSENSUS_RAFT) {
        return 0;
    }
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        const struct rp_traits *traits = sim_world_traits(pod->world, pod->release);
        struct rp_bridge_params params = {0};
        if (traits->first_command_type_unknown <= RP_CMD_BATCH_FILE_OPS) {
            return 0;
        }
        rp_bridge_params_configure(&params, &pod->config, traits);
        kept_max = params.snapshot_trailing > kept_max ? params.snapshot_trailing : kept_max;
        kept_max = params.snapshot_threshold > kept_max ? params.snapshot_threshold : kept_max;
        threshold_min =
            params.snapshot_threshold < threshold_min ? params.snapshot_threshold : threshold_min;
    }
    if (file_count > kept_max) {
        return file_count - kept_max;
    }
    return file_count <= threshold_min / 5 * 3 ? file_count : 0;
}

static void register_batch(void *context, uint64_t argument);

/* Handles a proposal's result. If there is briefly no leader, the rest of the batch is sent again. */
static void on_registered(void *context, const struct sim_propose_result *result)
{
    struct sim_fill *fill = context;
    fill->awaited_count -= 1;
    fill->has_failed = fill->has_failed || result->error != 0;
    if (fill->awaited_count == 0) {
        rp_time_ns pause_ns = fill->has_failed ? RETRY_NS : 0;
        fill->registered_count += fill->has_failed ? 0 : fill->batch_count;
        (void)sim_world_after(fill->world, pause_ns, SIM_EVENT_WORKLOAD, register_batch, fill, 0);
    }
}

/* Proposes one command for those of the files that are not registered yet. */
static void register_files(struct sim_fill *fill, uint64_t first, uint64_t count)
{
    char paths[COMMAND_FILES][PATH_BYTES];
    struct rp_file_record records[COMMAND_FILES];
    struct rp_batch_operation operations[COMMAND_FILES];
    size_t new_count = 0;
    RP_ASSERT(count <= COMMAND_FILES);
    for (uint64_t row = first; row < first + count; row += 1) {
        records[new_count] = build_file_record(fill, row, paths[new_count]);
        operations[new_count] =
            (struct rp_batch_operation){.type = RP_CMD_REGISTER_FILE, .file = &records[new_count]};
        const struct sim_truth_file *file =
            sim_truth_file(fill->world->truth, records[new_count].path);
        new_count += file == NULL || !file->is_registered;
    }
    const struct sim_propose_wait wait = {on_registered, fill};
    if (new_count == 0) {
        on_registered(fill, &(struct sim_propose_result){.error = 0});
        return;
    }
    struct rp_buffer command;
    rp_buffer_init(&command, &fill->world->alloc, COMMAND_BYTES_MAX);
    sim_must_succeed(new_count == 1
                         ? rp_command_encode_register(&command, RP_CMD_REGISTER_FILE, records)
                         : rp_command_encode_batch(&command, operations, new_count));
    sim_workload_propose(fill->origin, rp_buffer_view(&command), &wait);
    rp_buffer_clear(&command);
}

/* A node's registrar proposes one command for each file. Not every release forwards a command with several. */
static void register_batch(void *context, uint64_t argument)
{
    struct sim_fill *fill = context;
    const uint64_t first = fill->registered_count, left_count = fill->file_count - first;
    const bool is_grouped =
        first + BATCH_FILES <= fill->grouped_count && sim_world_leader(fill->world) == fill->origin;
    const uint64_t command_files = is_grouped ? COMMAND_FILES : 1;
    static_assert(BATCH_FILES % COMMAND_FILES == 0, "a batch consists of whole commands");
    (void)argument;
    fill->batch_count = left_count < BATCH_FILES ? left_count : BATCH_FILES;
    fill->awaited_count = fill->batch_count / command_files;
    fill->has_failed = false;
    for (uint64_t row = 0; row < fill->batch_count; row += command_files) {
        register_files(fill, first + row, command_files);
    }
    if (left_count == 0) {
        set_disks_instant(fill->world, false);
        sim_world_let_go(fill->world, fill->bodies);
    }
}

/* ---- Live runs ------------------------------------------------------------------------------- */

static void on_live_files_flushed(void *context, int error, const struct sim_flush_result *result)
{
    struct sim_fill *fill = context;
    (void)error;
    fill->registered_count += result->path_count;
}

/* Real processes get the files by ordinary flushes, and replicate them. Concurrent flushes share their syncs. */
static int flush_live_files(struct sim_fill *fill, char note_out[160])
{
    struct sim_flush_spec spec = {.size_bytes = fill->world->spec.cluster.file_bytes,
                                  .patience_ns = 60 * RP_NS_PER_S};
    const struct sim_flush_wait wait = {on_live_files_flushed, fill};
    const uint64_t flush_count = spec.size_bytes.high <= SIM_BODY_PIECE_BYTES ? 8 : 1;
    int error = 0;
    for (uint64_t index = 0; index < flush_count && error == 0; index += 1) {
        spec.file_count = (fill->file_count + index) / flush_count;
        error = sim_workload_flush(fill->origin, &spec, &wait, note_out);
    }
    return error;
}

static bool has_live_files(const struct sim_pod *pod)
{
    const size_t registered_count = sim_truth_registered_count(pod->world->truth);
    return sim_pod_looks_idle(pod) && pod->report->file_count >= registered_count &&
           (pod->missing_count == 0 || !pod->config.is_replication_enabled);
}

/* ---- Starting and finishing ------------------------------------------------------------------ */

int sim_fill_begin(struct sim_world *world, struct sim_fill **fill_out, char note_out[160])
{
    struct sim_fill *fill = sim_world_hold(world, sizeof *fill);
    struct sim_run *run = world->run;
    *fill = (struct sim_fill){
        .world = world,
        .origin = sim_world_primary_writer(world),
        .file_count = world->spec.cluster.file_count,
        .first_number = run->flush_number + 1,
    };
    *fill_out = fill;
    if (fill->origin == NULL) {
        (void)snprintf(note_out, 160, "cluster.files: no writer can store them");
        return RP_ERR_INVALID;
    }
    if (run->live != NULL) {
        return flush_live_files(fill, note_out);
    }
    run->flush_number += fill->file_count;
    fill->grouped_count = count_groupable_files(world, fill->file_count);
    generate_file_bodies(fill);
    int error = store_all_files_on_nodes(fill, note_out);
    if (error == 0) {
        set_disks_instant(world, true);
        register_batch(fill, 0);
    }
    return error;
}

bool sim_fill_is_over(const struct sim_fill *fill, bool must_be_idle)
{
    struct sim_world *world = fill->world;
    bool is_over = fill->registered_count == fill->file_count;
    for (size_t index = 0; index < world->pod_count && is_over; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        if (pod->process != NULL) {
            is_over = sim_world_is_outside(world, pod) || has_live_files(pod);
            continue;
        }
        is_over = pod->node == NULL || sim_world_is_outside(world, pod) ||
                  (pod->missing_count == 0 && (!must_be_idle || rp_node_is_idle(pod->node)) &&
                   rp_manifest_applied_index(rp_node_manifest(pod->node)) >=
                       sim_truth_last_index(world->truth));
    }
    return is_over;
}
