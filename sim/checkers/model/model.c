/* Applies commands to the files of the model. Each operation takes effect at once, and a refusal rolls back all
 * changes of the command. */
#include "sim/checkers/model/model.h"

#include <stdlib.h>
#include <xxhash.h>

#include "protocol/manifest/command_decode.h"
#include "sim/base/arena.h"

/* The limit of behaviour.md 1.1. */
#define TOKEN_BYTES_MAX 128u

struct model_past_registration {
    const struct model_past_registration *next;
    uint64_t registration, identity;
};

/* ---- Hashes ----------------------------------------------------------------------------------- */

uint64_t model_hash_on(uint64_t hash, struct rp_view text)
{
    return XXH3_64bits_withSeed(text.bytes, text.length_bytes, hash);
}

uint64_t model_hash(struct rp_view text)
{
    return model_hash_on(0, text);
}

struct rp_file_record model_record_of(const struct rp_file_entry *entry)
{
    return (struct rp_file_record){.path = entry->path,
                                   .sha256 = entry->sha256,
                                   .size_bytes = entry->size_bytes,
                                   .database = entry->database,
                                   .measurement = entry->measurement,
                                   .partition_time = entry->partition_time,
                                   .origin_node_id = entry->origin_node_id,
                                   .tier = entry->tier,
                                   .created_at = entry->created_at};
}

struct model_entry_hashes model_version_of(const struct rp_file_record *file)
{
    const int64_t moment[] = {file->created_at.unix_s, file->created_at.nsec};
    const int64_t numbers[] = {file->size_bytes, file->created_at.offset_s,
                               file->partition_time.unix_s, file->partition_time.nsec,
                               file->partition_time.offset_s};
    struct model_entry_hashes version = {.sha256 = model_hash(file->sha256)};
    uint64_t hash = model_hash_on(version.sha256, file->origin_node_id);
    version.registration = model_hash_on(hash, rp_view_make(moment, sizeof moment));
    hash = model_hash_on(version.registration, rp_view_make(numbers, sizeof numbers));
    hash = model_hash_on(model_hash_on(hash, file->database), file->measurement);
    version.fields = model_hash_on(hash, file->tier);
    return version;
}

/* ---- Files ------------------------------------------------------------------------------------ */

void model_init(struct model *model, struct rp_model_rules rules, const struct rp_alloc *alloc,
                struct sim_paths *paths)
{
    *model = (struct model){.rules = rules, .alloc = alloc, .paths = paths};
    rp_table_init(&model->nodes.by_id, alloc);
    rp_arena_init(&model->arena, alloc);
}

const struct model_file *model_file(const struct model *model, const struct sim_path *path)
{
    static const struct model_file UNKNOWN;
    return path->number < model->files_max ? &model->files[path->number] : &UNKNOWN;
}

bool model_has_exact_history(const struct model *model)
{
    return !model->has_gaps && model->counts.former_count <= model->remembered_max;
}

/* Returns the path's record, which stays valid until a new path is added. */
static struct model_file *ensure_file_record(struct model *model, const struct sim_path *path)
{
    model->files = sim_dense_reserve(model->alloc, model->files, &model->files_max,
                                     (size_t)path->number + 1, sizeof *model->files);
    return &model->files[path->number];
}

/* Saves the file's state for a rollback, and returns the file for modification. */
static struct model_file *save_file_for_rollback(struct model *model, const struct sim_path *path)
{
    struct model_file *file = ensure_file_record(model, path);
    *SIM_APPEND_IN(model->alloc, model->touches, model->touch_count, model->touches_max) =
        (struct model_undo_record){path, *file};
    file->changed_index = model->command.index;
    return file;
}

static void add_callback(struct model *model, enum rp_observation_kind kind,
                         const struct sim_path *path, uint64_t lsn)
{
    *SIM_APPEND_IN(model->alloc, model->changes, model->counts.change_count, model->changes_max) =
        (struct model_expected_callback){kind, path->number,
                                         model_file(model, path)->version.sha256, lsn};
}

void model_reset(struct model *model)
{
    model->request_count = 0;
    for (size_t number = 0; number < model->files_max; number += 1) {
        model->files[number] = (struct model_file){0};
    }
    size_t cursor = 0;
    for (void *node; (node = rp_table_next(&model->nodes.by_id, &cursor)) != NULL;) {
        rp_release(model->alloc, node);
    }
    rp_table_clear(&model->nodes.by_id);
    model->nodes = (struct model_nodes){.by_id = model->nodes.by_id};
    model->counts = (struct model_counts){.change_count = model->counts.change_count};
    model->has_gaps = true;
}

void model_import_file(struct model *model, const struct rp_file_entry *entry)
{
    const struct rp_file_record record = model_record_of(entry);
    *ensure_file_record(model, sim_paths_get(model->paths, entry->path)) = (struct model_file){
        .is_registered = true, .version = model_version_of(&record), .lsn = entry->lsn};
    model->counts.file_count += 1;
}

/* ---- The end of a registration ---------------------------------------------------------------- */

static bool is_source_of_merge_output(const struct model *model, const struct sim_path *source,
                                      const struct sim_path *output)
{
    const struct model_file *file = model_file(model, source);
    return file->is_registered && file->successor == output;
}

/* behaviour.md 1.8: unlinks a merge source from its output, or a merge output from its sources. */
static void detach_file_from_merge(struct model *model, const struct sim_path *path)
{
    struct model_file *file = save_file_for_rollback(model, path);
    if (file->successor != NULL) {
        save_file_for_rollback(model, file->successor)->named_count -= 1;
        file->successor = NULL;
    }
    for (size_t row = 0; file->named_count != 0 && row < model->counts.source_count; row += 1) {
        if (is_source_of_merge_output(model, model->sources[row], path)) {
            save_file_for_rollback(model, model->sources[row])->successor = NULL;
        }
    }
    model->counts.waiting_count -= file->awaited_count != 0;
    file->awaited_count = file->named_count = 0;
}

/* behaviour.md 1.7: unregisters the file, and remembers its registration. */
static void unregister_file(struct model *model, const struct sim_path *path)
{
    struct model_file *file = save_file_for_rollback(model, path);
    RP_ASSERT(file->is_registered);
    file->is_registered = false;
    model->counts.file_count -= 1;
    if (model->rules.remembers_deletions) {
        struct model_past_registration *former = sim_allocate(model->alloc, sizeof *former);
        *former = (struct model_past_registration){file->formers, file->version.registration,
                                                   file->version.identity};
        file->formers = former;
        model->counts.former_count += 1;
        detach_file_from_merge(model, path);
    }
}

/* Deletes a file. `successor` is the merge output that replaces it, or NULL. */
static void delete_file(struct model *model, const struct sim_path *path,
                        const struct sim_path *successor)
{
    unregister_file(model, path);
    struct model_file *file = save_file_for_rollback(model, path);
    file->deleted_index = model->rules.remembers_deletions ? model->command.index : 0;
    file->vacated_index = file->deleted_index;
    file->successor = successor;
    add_callback(model, RP_SEE_FILE_DELETED, path, file->lsn);
}

/* ---- Registrations ---------------------------------------------------------------------------- */

static bool is_past_registration(const struct model_file *file, uint64_t registration)
{
    const struct model_past_registration *former = file->formers;
    while (former != NULL && former->registration != registration) {
        former = former->next;
    }
    return former != NULL;
}

/* Returns true if the model's history requires a refusal. If the model's history has gaps, the node's verdict is
 * trusted instead. */
static bool is_refused_by_history(struct model *model, bool is_remembered)
{
    return model_has_exact_history(model) ? is_remembered : model->command.is_refused_by_node;
}

static uint64_t file_identity_hash(const struct rp_file_record *file)
{
    uint8_t identity[RP_STATE_IDENTITY_BYTES];
    rp_file_record_identify(file, identity);
    return model_hash(rp_view_make(identity, sizeof identity));
}

static bool list_contains_hash(struct rp_view list, size_t item_bytes, uint64_t hash)
{
    size_t at = 0;
    while (at + item_bytes <= list.length_bytes &&
           model_hash(rp_view_make(list.bytes + at, item_bytes)) != hash) {
        at += item_bytes;
    }
    return at + item_bytes <= list.length_bytes;
}

/* behaviour.md 1.9: a rewrite is stale if the version that it read was replaced or deleted. */
static bool is_stale_rewrite(struct model *model, const struct model_file *file,
                             const struct rp_lineage *lineage)
{
    if (lineage->hashes.length_bytes == 0 ||
        (file->is_registered &&
         list_contains_hash(lineage->hashes, RP_SHA256_HEX, file->version.sha256))) {
        return false;
    }
    const struct model_past_registration *former = file->formers;
    while (former != NULL && !list_contains_hash(lineage->identities.view, RP_STATE_IDENTITY_BYTES,
                                                 former->identity)) {
        former = former->next;
    }
    return lineage->identities.view.length_bytes == 0 ||
           is_refused_by_history(model, former != NULL);
}

/* behaviour.md 1.8: a merge output must not take the path of a registered file, nor repeat an earlier registration. */
static bool may_register_merge_output(struct model *model, const struct model_file *file,
                                      uint64_t registration)
{
    bool is_in_force = file->is_registered && file->awaited_count == 0;
    return !is_in_force && !is_refused_by_history(model, is_past_registration(file, registration));
}

static void register_new_version(struct model *model, const struct sim_path *path,
                                 uint64_t awaited_count)
{
    if (model_file(model, path)->is_registered) {
        unregister_file(model, path);
    }
    struct model_file *file = save_file_for_rollback(model, path);
    file->is_registered = true;
    file->deleted_index = 0;
    file->successor = NULL;
    file->awaited_count = awaited_count;
    model->counts.file_count += 1;
    model->counts.waiting_count += awaited_count != 0;
}

/* behaviour.md 1.10: detects replays. `is_change` says that the operation replaces, adds or removes content. */
static void record_request_and_flag_replay(struct model *model, uint64_t request_id, bool is_change)
{
    if (request_id == 0) {
        return;
    }
    const size_t count = model->request_count, max = model->remembered_max;
    for (size_t row = count > max ? count - max : 0; row < count; row += 1) {
        model->has_replay = model->has_replay || (is_change && model->requests[row] == request_id);
    }
    *SIM_APPEND_IN(model->alloc, model->requests, model->request_count, model->requests_max) =
        request_id;
}

/* behaviour.md 12.1: a flush over a merged file ends the link from its sources. */
static void unlink_merged_sources(struct model *model, const struct sim_path *output)
{
    const uint64_t since_index = model_file(model, output)->vacated_index;
    for (uint32_t number = 0; number < model->files_max; number += 1) {
        const struct model_file *file = &model->files[number];
        if (file->successor == output && file->deleted_index > since_index) {
            save_file_for_rollback(model, sim_paths_at(model->paths, number))->successor = NULL;
        }
    }
}

static bool apply_registration(struct model *model, uint8_t type, struct rp_view bytes)
{
    struct rp_file_payload payload;
    if (!model_decode_payload(model, &RP_FILE_PAYLOAD_SHAPE, bytes, &payload) ||
        !model_read_times(model, bytes, &payload.file.record) ||
        model_flaw(&model->rules, &payload.file.record) != NULL) {
        return false;
    }
    if (!model->rules.has_merges) {
        payload.replaces = 0;
    }
    /* The model does not know whether staging is enabled, so it only allows the refusal of a stale rewrite. The property
     * merge-is-current demands it. */
    if (!model->rules.has_merges &&
        !(model->rules.has_staging && model->command.is_refused_by_node)) {
        payload.file.record.lineage = (struct rp_lineage){0};
    }
    const struct sim_path *path = sim_paths_get(model->paths, payload.file.record.path);
    const struct model_entry_hashes version = model_version_of(&payload.file.record);
    const struct model_file *held = model_file(model, path);
    bool is_repeated = held->is_registered && held->version.registration == version.registration;
    if (is_stale_rewrite(model, held, &payload.file.record.lineage) ||
        (payload.replaces != 0 && !is_repeated &&
         !may_register_merge_output(model, held, version.registration))) {
        return false;
    }
    record_request_and_flag_replay(model, payload.file.record.request_id,
                                   !held->is_registered || held->version.sha256 != version.sha256);
    const struct rp_view read = payload.file.record.lineage.hashes;
    const bool is_rewrite = read.length_bytes == 0
                                ? type == RP_CMD_UPDATE_FILE
                                : list_contains_hash(read, RP_SHA256_HEX, held->version.sha256);
    if (held->is_registered && held->version.sha256 != version.sha256 && !is_rewrite) {
        unlink_merged_sources(model, path);
    }
    if (!is_repeated) {
        register_new_version(model, path, payload.replaces);
    }
    struct model_file *file = save_file_for_rollback(model, path);
    file->version = version;
    file->version.identity = file_identity_hash(&payload.file.record);
    file->lsn = model->command.index;
    add_callback(model, file->awaited_count != 0 ? RP_SEE_FILE_WAITS : RP_SEE_FILE_REGISTERED, path,
                 file->lsn);
    return true;
}

/* ---- Deletions and merges --------------------------------------------------------------------- */

/* Returns true if the file is registered with this SHA-256. An empty `sha256` matches any registered version. */
static bool is_registered_with_sha256(const struct model_file *file, struct rp_view sha256)
{
    return file->is_registered &&
           (sha256.length_bytes == 0 || file->version.sha256 == model_hash(sha256));
}

static bool link_source_to_merge_output(struct model *model, const struct sim_path *source,
                                        const struct sim_path *output,
                                        const struct rp_delete_payload *payload)
{
    const struct model_file *file = model_file(model, source), *merged = model_file(model, output);
    if (!is_registered_with_sha256(file, payload->sha256) || file->awaited_count != 0 ||
        !is_registered_with_sha256(merged, payload->replaced_by_sha256) ||
        merged->awaited_count == 0) {
        return false;
    }
    if (file->successor != NULL) {
        return file->successor == output;
    }
    save_file_for_rollback(model, source)->successor = output;
    save_file_for_rollback(model, output)->named_count += 1;
    *SIM_APPEND_IN(model->alloc, model->sources, model->counts.source_count, model->sources_max) =
        source;
    return true;
}

/* Applies a file deletion. Sets `output_out` to the merge output that replaces the file, if the deletion names one. */
static bool apply_deletion(struct model *model, struct rp_view bytes,
                           const struct sim_path **output_out)
{
    struct rp_delete_payload payload;
    if (!model_decode_payload(model, &RP_DELETE_SHAPE, bytes, &payload) ||
        payload.path.length_bytes == 0) {
        return false;
    }
    if (!model->rules.has_merges) {
        payload = (struct rp_delete_payload){.path = payload.path};
    }
    const struct sim_path *path = sim_paths_get(model->paths, payload.path);
    if (payload.replaced_by.length_bytes != 0) {
        *output_out = sim_paths_get(model->paths, payload.replaced_by);
        return link_source_to_merge_output(model, path, *output_out, &payload);
    }
    const struct model_file *file = model_file(model, path);
    if ((payload.sha256.length_bytes != 0 && !is_registered_with_sha256(file, payload.sha256)) ||
        (payload.takes_back && file->awaited_count == 0)) {
        return false;
    }
    record_request_and_flag_replay(model, payload.request_id, file->is_registered);
    if (file->is_registered) {
        delete_file(model, path, NULL);
    }
    return true;
}

static int compare_paths(const void *left, const void *right)
{
    const struct sim_path *const *a = left, *const *b = right;
    return rp_view_compare((*a)->text, (*b)->text);
}

/* behaviour.md 1.8: the output's callback comes first, followed by those of its sources in path order. */
static void finish_merge_if_complete(struct model *model, const struct sim_path *output)
{
    const struct model_file *file = model_file(model, output);
    if (file->awaited_count == 0 || file->named_count < file->awaited_count) {
        return;
    }
    add_callback(model, RP_SEE_FILE_REGISTERED, output, model->command.index);
    qsort((void *)model->sources, model->counts.source_count, sizeof(void *), compare_paths);
    for (size_t row = 0; row < model->counts.source_count; row += 1) {
        if (is_source_of_merge_output(model, model->sources[row], output)) {
            delete_file(model, model->sources[row], output);
        }
    }
    detach_file_from_merge(model, output);
}

/* ---- Commands --------------------------------------------------------------------------------- */

bool model_decode_payload(struct model *model, const struct rp_json_shape *shape,
                          struct rp_view payload, void *payload_out)
{
    int error = rp_json_decode_object(shape, 0, payload, &model->arena, payload_out);
    sim_must_succeed(error == RP_ERR_NOMEM ? error : RP_OK);
    return error == 0;
}

/* Merges take effect after the last operation, so a finished merge never needs a rollback. */
static bool apply_operations(struct model *model, const struct rp_command_envelope *operations,
                             size_t count)
{
    const struct sim_path **outputs =
        (const struct sim_path **)sim_arena_allocate(&model->arena, (count + 1) * sizeof(void *));
    for (size_t row = 0; row < count; row += 1) {
        const uint8_t type = operations[row].type;
        const struct rp_view payload = operations[row].payload.view;
        bool is_registration = type == RP_CMD_REGISTER_FILE || type == RP_CMD_UPDATE_FILE;
        if (is_registration
                ? !apply_registration(model, type, payload)
                : type != RP_CMD_DELETE_FILE || !apply_deletion(model, payload, &outputs[row])) {
            return false;
        }
    }
    for (size_t row = 0; row < count; row += 1) {
        if (outputs[row] != NULL) {
            finish_merge_if_complete(model, outputs[row]);
        }
    }
    return true;
}

static bool is_valid_barrier(struct model *model, struct rp_view bytes)
{
    struct rp_node_id_payload barrier = {0};
    return model_decode_payload(model, &RP_BARRIER_SHAPE, bytes, &barrier) &&
           barrier.token.length_bytes != 0 && barrier.token.length_bytes <= TOKEN_BYTES_MAX;
}

/* The model has no staged outputs, so it believes a node's refusal. It checks that a commit finds its inputs unchanged. */
static bool apply_staged(struct model *model, const struct rp_command_envelope *command)
{
    struct rp_batch_payload batch;
    if (model->command.is_refused_by_node || command->type != RP_CMD_COMMIT_OUTPUT) {
        return !model->command.is_refused_by_node;
    }
    bool is_valid = model_decode_payload(model, &RP_BATCH_SHAPE, command->payload.view, &batch);
    for (size_t row = 1; is_valid && row < batch.operation_count; row += 1) {
        struct rp_delete_payload input;
        is_valid = model_decode_payload(model, &RP_DELETE_SHAPE, batch.operations[row].payload.view,
                                        &input) &&
                   is_registered_with_sha256(
                       model_file(model, sim_paths_get(model->paths, input.path)), input.sha256);
    }
    return is_valid && apply_operations(model, batch.operations, batch.operation_count);
}

static bool apply_command(struct model *model, const struct rp_command_envelope *command)
{
    struct rp_batch_payload batch;
    if (command->type == RP_CMD_ENABLE_STAGING) {
        return model->rules.has_staging;
    }
    if (rp_command_is_about_staged_output(command->type)) {
        return model->rules.has_staging && apply_staged(model, command);
    }
    if (command->type > model->rules.type_max) {
        return command->type == RP_CMD_BARRIER && model->rules.has_barriers &&
               is_valid_barrier(model, command->payload.view);
    }
    switch (command->type) {
    case RP_CMD_REGISTER_FILE:
    case RP_CMD_UPDATE_FILE:
    case RP_CMD_DELETE_FILE: return apply_operations(model, command, 1);
    case RP_CMD_BATCH_FILE_OPS:
        return model_decode_payload(model, &RP_BATCH_SHAPE, command->payload.view, &batch) &&
               apply_operations(model, batch.operations, batch.operation_count);
    default: return model_apply_to_nodes(model, command);
    }
}

bool model_apply(struct model *model, const struct model_command *command)
{
    model->command = *command;
    struct rp_command_envelope envelope;
    if (model->counts.waiting_count == 0) {
        model->counts.source_count = 0;
    }
    const struct model_counts before = model->counts;
    model->touch_count = 0;
    model->has_replay = false;
    rp_arena_reset(&model->arena);
    if (model_decode_payload(model, &RP_ENVELOPE_SHAPE, command->bytes, &envelope) &&
        apply_command(model, &envelope)) {
        return true;
    }
    for (size_t row = model->touch_count; row > 0; row -= 1) {
        const struct model_undo_record *touched = &model->touches[row - 1];
        model->files[touched->path->number] = touched->before;
    }
    model->counts = before;
    return false;
}
