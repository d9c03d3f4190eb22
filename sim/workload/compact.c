#include "sim/workload/compact.h"

#include <stdio.h>
#include <stdlib.h>

#include "protocol/base/list.h"
#include "sim/base/arena.h"
#include "sim/base/builder.h"
#include "sim/cluster/world_state.h"
#include "sim/workload/workload.h"

#define SINGLES_POLL_NS (100 * RP_NS_PER_MS)

/* One call of sim_compact. Also its own way through where a release has no completion files. */
struct sim_compaction {
    struct sim_world *world;
    struct sim_pod *pod;
    uint64_t life;
    struct sim_compact_wait wait;
    struct rp_compact_request request;
    struct rp_flush_request single;
    sim_body_key key;
    struct rp_arena arena;   /* holds `sources` and the texts of the request */
    struct rp_view *sources; /* oldest first */
    size_t input_count, deleted_count;
    bool is_busy; /* the node has the request */
    bool is_told;
    bool is_given_up; /* whoever waited was told that it takes too long */
    int error;
    sim_event deadline;
    struct sim_compaction *previous, *next;
};

/* ---- Which files --------------------------------------------------------------------------------- */

/* The entries are borrowed from the node's manifest. */
struct input_list {
    const struct rp_file_entry **items; /* owned */
    size_t count, capacity;
};

static bool is_output(const struct sim_world *world, const struct rp_file_entry *entry)
{
    const struct sim_version *version = sim_truth_version(world->truth, entry->path, entry->sha256);
    return version != NULL && version->account != NULL &&
           version->account->kind == SIM_ACCOUNT_MERGE;
}

/* The merge names its inputs by the node's entries, so it must not read a newer version from the disk. */
static bool has_input(struct sim_pod *pod, const struct rp_file_entry *entry)
{
    const struct sim_version *version =
        sim_truth_version(pod->world->truth, entry->path, entry->sha256);
    return sim_pod_has(pod, entry->path) && version != NULL && sim_pod_stores(pod, version);
}

/* What the node knows of and has, intact, and nobody else is compacting. */
static void list_inputs(struct sim_pod *pod, bool takes_outputs, struct input_list *list)
{
    /* Inputs of compactions that are still running: taken twice, their rows would be in two outputs. */
    struct rp_table taken;
    rp_table_init(&taken, &pod->world->alloc);
    for (struct sim_compaction *each = pod->world->compactions; each != NULL; each = each->next) {
        for (size_t row = 0; row < each->input_count; row += 1) {
            sim_table_put(&taken, each->sources[row], each);
        }
    }
    const struct rp_file_entry *page[256];
    struct rp_view cursor = rp_view_make(NULL, 0);
    const struct rp_manifest *manifest = rp_node_manifest(pod->node);
    for (size_t count = 256; manifest != NULL && count == 256;) {
        count = rp_manifest_page(manifest, cursor, page, 256);
        for (size_t row = 0; row < count; row += 1) {
            bool is_free = rp_table_get(&taken, page[row]->path) == NULL &&
                           !rp_manifest_is_waiting(manifest, page[row]->path);
            if (is_free && (takes_outputs || !is_output(pod->world, page[row])) &&
                has_input(pod, page[row])) {
                *SIM_APPEND(*list) = page[row];
            }
            cursor = page[row]->path; /* the manifest keeps it through this call */
            rp_file_entry_release(page[row]);
        }
    }
    rp_table_clear(&taken);
}

static int compare_measurements(const struct rp_file_entry *left, const struct rp_file_entry *right)
{
    int order = rp_view_compare(left->database, right->database);
    return order != 0 ? order : rp_view_compare(left->measurement, right->measurement);
}

/* By measurement, then age; paths are unique. */
static int compare_inputs(const void *left, const void *right)
{
    const struct rp_file_entry *const *a = left;
    const struct rp_file_entry *const *b = right;
    int order = compare_measurements(*a, *b);
    if (order == 0 && (*a)->lsn != (*b)->lsn) {
        order = (*a)->lsn < (*b)->lsn ? -1 : 1;
    }
    return order != 0 ? order : rp_view_compare((*a)->path, (*b)->path);
}

/* Sorts the list, and returns where the measurement to compact begins, or `count` if there is none. */
static size_t choose_measurement(struct input_list *list, size_t wanted)
{
    size_t chosen = list->count;
    if (list->count > 0) {
        qsort((void *)list->items, list->count, sizeof list->items[0], compare_inputs);
    }
    for (size_t first = 0; first < list->count;) {
        size_t end = first + 1;
        while (end < list->count &&
               compare_measurements(list->items[first], list->items[end]) == 0) {
            end += 1;
        }
        bool is_older = chosen == list->count || list->items[first]->lsn < list->items[chosen]->lsn;
        if (end - first >= wanted && is_older) {
            chosen = first;
        }
        first = end;
    }
    return chosen;
}

static struct rp_view keep_text(struct sim_compaction *compaction, char *text)
{
    const struct rp_view copy = sim_arena_copy(&compaction->arena, rp_view_text(text));
    free(text);
    return copy;
}

/* "db/cpu/.../compacted-compactor-1-000007.parquet", beside its oldest source. */
static void name_output(struct sim_compaction *compaction, unsigned long long number)
{
    struct rp_view oldest = compaction->sources[0];
    size_t folder_bytes = oldest.length_bytes;
    while (folder_bytes > 0 && oldest.bytes[folder_bytes - 1] != '/') {
        folder_bytes -= 1;
    }
    if (folder_bytes + 96 > RP_PATH_BYTES_MAX) {
        folder_bytes = 0; /* the name would be too long there */
    }
    compaction->request.path =
        keep_text(compaction, sim_format("%.*s%scompacted-%.40s-%06llu.parquet", (int)folder_bytes,
                                         (const char *)oldest.bytes, folder_bytes == 0 ? "db/" : "",
                                         compaction->pod->id, number));
    compaction->request.job_id = keep_text(compaction, sim_format("job-%06llu", number));
}

static void take_inputs(struct sim_compaction *compaction,
                        const struct rp_file_entry *const *inputs, size_t count)
{
    struct sim_world *world = compaction->world;
    struct rp_compact_request *request = &compaction->request;
    struct rp_arena *arena = &compaction->arena;
    request->sources = compaction->sources =
        sim_arena_allocate(arena, count * sizeof compaction->sources[0]);
    request->source_count = compaction->input_count = count;
    request->database = sim_arena_copy(arena, inputs[0]->database);
    request->measurement = sim_arena_copy(arena, inputs[0]->measurement);
    request->partition_time = inputs[0]->partition_time;
    for (size_t row = 0; row < count; row += 1) {
        const struct rp_file_entry *input = inputs[row];
        compaction->sources[row] = sim_arena_copy(arena, input->path);
        /* Arc's releases register negative sizes. */
        request->size_bytes +=
            input->size_bytes >= 0
                ? (uint64_t)input->size_bytes
                : sim_store_content(compaction->pod->store, input->path)->length_bytes;
    }
    const uint64_t number = ++world->run->compaction_number;
    const sim_body_key key =
        sim_body_key_make(world->spec.seed, rp_view_text("compaction"), number, false);
    compaction->key = sim_body_key_share(world->bodies, key, request->size_bytes, 0);
    name_output(compaction, number);
}

/* ---- The end ------------------------------------------------------------------------------------- */

/* The manifest decides: its leader may have committed the output although the node died, or gave up, before it
 * heard of that. */
static void answer(struct sim_compaction *compaction, int error)
{
    const struct rp_view path = compaction->request.path;
    const struct sim_truth_file *output = sim_truth_file(compaction->world->truth, path);
    bool is_committed = output != NULL && output->is_registered;
    compaction->wait.done(compaction->wait.context, is_committed ? 0 : error, path);
}

/* Told from an event of its own: the node may be in the middle of dying. */
static void tell(void *context, uint64_t argument)
{
    struct sim_compaction *compaction = context;
    (void)argument;
    if (!compaction->is_given_up) {
        answer(compaction, compaction->error);
    }
    RP_LIST_REMOVE(compaction->world->compactions, compaction);
    sim_world_cancel(compaction->world, compaction->deadline);
    rp_arena_clear(&compaction->arena);
    sim_world_let_go(compaction->world, compaction);
}

/* The node may have the request for longer. */
static void give_up(void *context, uint64_t argument)
{
    struct sim_compaction *compaction = context;
    (void)argument;
    if (!compaction->is_told) {
        compaction->is_given_up = true;
        answer(compaction, RP_ERR_TIMEOUT);
    }
}

static void schedule(struct sim_compaction *compaction, rp_time_ns delay_ns, sim_event_fn run)
{
    (void)sim_world_after(compaction->world, delay_ns, SIM_EVENT_WORKLOAD, run, compaction, 0);
}

static void end_compaction(struct sim_compaction *compaction, int error)
{
    if (!compaction->is_told) {
        compaction->is_told = true;
        compaction->error = error;
        schedule(compaction, 0, tell);
    }
}

/* ---- By single commands ---------------------------------------------------------------------------- */

static void delete_next(struct sim_compaction *compaction);

static void on_deleted(void *context, const struct sim_propose_result *result)
{
    struct sim_compaction *compaction = context;
    if (result->error != 0) {
        end_compaction(compaction, result->error);
        return;
    }
    compaction->deleted_count += 1;
    delete_next(compaction);
}

static void delete_next(struct sim_compaction *compaction)
{
    if (compaction->deleted_count == compaction->input_count) {
        end_compaction(compaction, 0);
        return;
    }
    char reason[64];
    (void)snprintf(reason, sizeof reason, "compaction:%s",
                   (const char *)compaction->request.job_id.bytes);
    struct sim_propose_wait wait = {on_deleted, compaction};
    sim_workload_delete(compaction->world, compaction->sources[compaction->deleted_count],
                        rp_view_text(reason), &wait);
}

/* The output first: nothing is deleted before its own manifest shows it. */
static void await_output(void *context, uint64_t argument)
{
    struct sim_compaction *compaction = context;
    (void)argument;
    if (compaction->pod->node == NULL || compaction->pod->life != compaction->life) {
        end_compaction(compaction, RP_ERR_STOPPED);
        return;
    }
    const struct rp_manifest *manifest = rp_node_manifest(compaction->pod->node);
    if (rp_manifest_file(manifest, compaction->request.path) != NULL) {
        delete_next(compaction);
    } else {
        schedule(compaction, SINGLES_POLL_NS, await_output);
    }
}

static void on_single_stored(struct rp_flush_request *request, int error)
{
    struct sim_compaction *compaction = request->context;
    compaction->is_busy = false;
    if (error != 0) {
        end_compaction(compaction, error);
    } else {
        schedule(compaction, SINGLES_POLL_NS, await_output);
    }
}

static bool read_body(void *context, uint64_t offset, size_t max_bytes, struct rp_chunk *chunk_out)
{
    struct sim_compaction *compaction = context;
    return sim_pod_read_source(compaction->pod, compaction->key, compaction->request.size_bytes,
                               offset, max_bytes, chunk_out);
}

static void begin_singles(struct sim_compaction *compaction)
{
    const struct rp_compact_request *request = &compaction->request;
    compaction->single = (struct rp_flush_request){
        .done = on_single_stored,
        .context = compaction,
        .path = request->path,
        .database = request->database,
        .measurement = request->measurement,
        .partition_time = request->partition_time,
        .size_bytes = request->size_bytes,
        .read = read_body,
    };
    rp_node_flush(compaction->pod->node, &compaction->single);
    memcpy(compaction->request.sha256, compaction->single.sha256, RP_SHA256_HEX);
}

/* ---- By the node's own compaction ------------------------------------------------------------------ */

static void on_compacted(struct rp_compact_request *request, int error)
{
    struct sim_compaction *compaction = request->context;
    compaction->is_busy = false;
    if (error == RP_ERR_NO_SPACE) {
        sim_warnings_add_named(&compaction->world->run->result.warnings,
                               "A merge failed because the volume of ",
                               sim_pod_display_name(compaction->pod),
                               " has no room for both the output and its sources. Enlarge the "
                               "volume, or merge fewer files at a time.",
                               false);
    }
    end_compaction(compaction, error);
}

/* ---- Beginning ------------------------------------------------------------------------------------- */

/* Truth hears of the version when its hash is known, which is within the node's call and before the
 * store can show anything. */
static void begin_compaction(struct sim_compaction *compaction)
{
    struct sim_truth *truth = compaction->world->truth;
    struct rp_compact_request *request = &compaction->request;
    request->done = on_compacted;
    request->context = compaction;
    request->read = read_body;
    compaction->is_busy = true;
    if (rp_node_can_compact(compaction->pod->node)) {
        rp_node_compact(compaction->pod->node, request);
    } else {
        begin_singles(compaction);
    }
    if (compaction->is_busy) {
        const struct sim_flushed merged = {
            .path = request->path,
            .sha256 = rp_view_make(request->sha256, RP_SHA256_HEX),
            .key = compaction->key,
            .length_bytes = request->size_bytes,
            .pod = compaction->pod,
            .sources = compaction->sources,
            .source_count = compaction->input_count,
        };
        RP_ASSERT(sim_truth_flushed(truth, &merged) == 0);
    }
}

/* ---- Where ------------------------------------------------------------------------------------------- */

static bool is_able(const struct sim_pod *pod, const char *role)
{
    return pod->state == SIM_POD_UP && pod->node != NULL && strcmp(pod->role, role) == 0;
}

static struct sim_pod *active_compactor(struct sim_world *world)
{
    struct sim_pod *leader = sim_world_leader(world);
    const struct rp_node_record *record =
        leader == NULL ? NULL : rp_manifest_active_compactor(rp_node_manifest(leader->node));
    struct sim_pod *pod = record == NULL ? NULL : sim_pod_means(leader, record->id);
    if (pod != NULL && is_able(pod, "compactor")) {
        return pod;
    }
    for (size_t index = 0; index < world->pod_count; index += 1) {
        if (is_able(world->pods[index], "compactor")) {
            return world->pods[index];
        }
    }
    return NULL;
}

static struct sim_pod *choose_pod(struct sim_world *world)
{
    struct sim_pod *pod = active_compactor(world);
    pod = pod != NULL ? pod : sim_world_primary_writer(world);
    bool is_single = pod != NULL && !rp_node_can_compact(pod->node);
    struct sim_pod *leader = sim_world_leader(world);
    if (!is_single || leader == NULL || leader->state != SIM_POD_UP) {
        return pod;
    }
    /* A reader could not finish the merge after its leadership. */
    return is_able(leader, "reader") && rp_node_can_compact(leader->node) ? pod : leader;
}

int sim_compact(struct sim_world *world, uint64_t input_count, bool takes_outputs,
                rp_time_ns timeout_ns, const struct sim_compact_wait *wait, char note_out[160])
{
    note_out[0] = '\0';
    struct sim_pod *pod = choose_pod(world);
    if (pod == NULL) {
        (void)snprintf(note_out, 160, "no compactor or writer is running");
        return RP_ERR_STOPPED;
    }
    if (sim_pod_state(pod) == SIM_POD_PAUSED) {
        (void)snprintf(note_out, 160, "%.60s is frozen", sim_pod_display_name(pod));
        return RP_ERR_STOPPED;
    }
    struct input_list list = {0};
    list_inputs(pod, takes_outputs, &list);
    const size_t first = choose_measurement(&list, (size_t)input_count);
    if (first == list.count) {
        (void)snprintf(note_out, 160, "%.60s does not have %llu files of one measurement",
                       sim_pod_display_name(pod), (unsigned long long)input_count);
        free((void *)list.items);
        return RP_ERR_NOT_FOUND;
    }
    struct sim_compaction *compaction = sim_world_hold(world, sizeof *compaction);
    *compaction = (struct sim_compaction){world, pod, pod->life, .wait = *wait};
    rp_arena_init(&compaction->arena, &world->held.alloc);
    RP_LIST_ADD(world->compactions, compaction);
    take_inputs(compaction, list.items + first, (size_t)input_count);
    free((void *)list.items);
    compaction->deadline =
        sim_world_after(world, timeout_ns, SIM_EVENT_WORKLOAD, give_up, compaction, 0);
    sim_usage_merge_begins(world->run->usage, input_count);
    begin_compaction(compaction);
    return 0;
}

bool sim_compact_is_busy(const struct sim_pod *pod)
{
    const struct sim_compaction *compaction = pod->world->compactions;
    while (compaction != NULL && compaction->pod != pod) {
        compaction = compaction->next;
    }
    return compaction != NULL;
}
