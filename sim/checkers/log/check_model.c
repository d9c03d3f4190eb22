/* Compares manifests with the model (model.h): manifest-agreement, callback-order and apply-deterministic.
 *
 * Each release has a model. It applies a command together with the first node that does, and that node's manifest is
 * compared with it wherever the command made changes. The verdict and the callbacks are kept, and compared with
 * those of each later node. check_manifest.c ensures that later nodes have the digest of the first.
 *
 * A model cannot follow when its release skips part of the log, through a snapshot of another release or in a new
 * history. It then restarts from the manifest of a node. */
#include "protocol/base/error.h"
#include "sim/checkers/common/checker.h"
#include "sim/checkers/model/model.h"

/* A summary of a manifest's state. */
struct manifest_summary {
    uint64_t index;
    struct rp_digest digest;
    uint64_t
        release_hash; /* a hash of the state that differs between releases, which the digest omits */
};

/* The result of applying one command to the model. Each outcome continues from the previous one in the array. */
struct command_outcome {
    struct manifest_summary summary;
    size_t change_end; /* end of the command's callbacks in the model's `changes` */
    bool is_refused;
    bool is_beginning; /* the model started from this state, without a command */
};

/* The state for the cluster is an array of these, by release. */
struct model_history {
    struct model model;
    /* Sorted by log index; the last one is the model's current state. */
    struct command_outcome *outcomes;
    size_t count, max;
};

/* State for one process: the command that it is applying. */
struct command_in_progress {
    bool is_open;
    struct model_command command; /* borrows its bytes until the command is applied */
    struct manifest_summary before;
    struct model_expected_callback *callbacks; /* the command's callbacks so far */
    size_t callback_count, callback_max;
};

/* ---- Histories -------------------------------------------------------------------------------- */

static struct manifest_summary summarize_manifest(const struct rp_manifest *manifest)
{
    const struct rp_node_record *compactor = rp_manifest_active_compactor(manifest);
    uint64_t forgotten_index = rp_manifest_forgotten_index(manifest);
    return (struct manifest_summary){
        .index = rp_manifest_applied_index(manifest),
        .digest = rp_manifest_digest(manifest),
        .release_hash =
            compactor == NULL ? forgotten_index : model_hash_on(forgotten_index, compactor->id),
    };
}

static bool is_same_summary(const struct check_pod *pod, const struct manifest_summary *left,
                            const struct manifest_summary *right)
{
    bool is_mixed = (pod->checks->releases & (pod->checks->releases - 1)) != 0;
    return left->index == right->index && check_is_same_digest(left->digest, right->digest) &&
           (!is_mixed || left->release_hash == right->release_hash);
}

static void add_outcome(struct model_history *history, struct command_outcome outcome)
{
    outcome.change_end = history->model.counts.change_count;
    *SIM_APPEND_IN(history->model.alloc, history->outcomes, history->count, history->max) = outcome;
}

static struct model_history *model_history_for_pod(struct check_pod *pod)
{
    struct model_history *histories = pod->checks->state[CHECK_MODEL];
    enum rp_release release = sim_pod_release(pod->pod);
    struct model_history *history = &histories[release];
    if (history->count == 0) {
        /* The traits only add rules, which a model of Arc gains when a scenario removes defects. */
        struct rp_model_rules rules = rp_release_describe(release)->model;
        rules.has_merges |= check_traits(pod)->merges == RP_MERGES_AS_A_WHOLE;
        rules.remembers_deletions |= check_traits(pod)->deletion_memory == RP_DELETIONS_TOMBSTONES;
        model_init(&history->model, rules, pod->checks->alloc, pod->checks->paths);
        history->model.remembered_max = check_traits(pod)->limits.deletion_memory;
        add_outcome(history, (struct command_outcome){.is_beginning = true});
    }
    return history;
}

static const struct manifest_summary *current_summary(const struct model_history *history)
{
    return &history->outcomes[history->count - 1].summary;
}

/* Returns the stored outcome with this manifest summary, or NULL if the model has never been in that state. */
static const struct command_outcome *find_outcome_by_summary(const struct check_pod *pod,
                                                             const struct model_history *history,
                                                             const struct manifest_summary *summary)
{
    size_t low = 0, high = history->count - 1;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (history->outcomes[middle].summary.index < summary->index) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    const struct command_outcome *outcome = &history->outcomes[low];
    return is_same_summary(pod, &outcome->summary, summary) ? outcome : NULL;
}

static void on_history_changed(struct check_pod *pod, const struct rp_manifest *manifest)
{
    (void)manifest;
    memset(pod->checks->state[CHECK_MODEL], 0, RP_RELEASE_COUNT * sizeof(struct model_history));
}

/* ---- Restarting from a manifest -------------------------------------------------------------- */

/* Returns NULL if the role is vacant. */
static const struct model_node *find_role_holder_in_model(const struct model *model,
                                                          const struct rp_node_record *holder)
{
    return holder == NULL ? NULL : rp_table_get(&model->nodes.by_id, holder->id);
}

static void load_nodes(struct model *model, const struct rp_manifest *manifest)
{
    const struct rp_node_record *record = NULL;
    struct rp_view cursor = rp_view_make(NULL, 0);
    while (rp_manifest_node_page(manifest, cursor, &record, 1) == 1) {
        model_store_node(model, record);
        cursor = record->id; /* The manifest keeps the record alive. */
        rp_node_record_release(record);
    }
    model->nodes.primary_writer =
        find_role_holder_in_model(model, rp_manifest_primary_writer(manifest));
    model->nodes.active_compactor =
        find_role_holder_in_model(model, rp_manifest_active_compactor(manifest));
}

/* Restarts the model from the manifest. That is impossible during a merge, because a manifest does not say how many
 * files an output waits for. */
static void restart_model_from_manifest(struct model_history *history,
                                        const struct rp_manifest *manifest)
{
    const struct manifest_summary summary = summarize_manifest(manifest);
    if (summary.index > current_summary(history)->index &&
        rp_manifest_next_waiting(manifest, rp_view_make(NULL, 0)) == NULL) {
        model_reset(&history->model);
        struct check_files files = {.manifest = manifest};
        for (const struct rp_file_entry *entry; (entry = check_files_next(&files)) != NULL;) {
            model_import_file(&history->model, entry);
        }
        load_nodes(&history->model, manifest);
        history->model.nodes.changed_index = summary.index;
        add_outcome(history, (struct command_outcome){.summary = summary, .is_beginning = true});
    }
}

/* ---- States ----------------------------------------------------------------------------------- */

/* A manifest under comparison, and the violation to report if it differs. */
struct manifest_comparison {
    struct check_pod *pod;
    const struct rp_manifest *manifest;
    const struct model *model;
    enum sim_property property;
    const char *what;
};

static void report_difference(const struct manifest_comparison *comparison, const char *how,
                              struct rp_view name)
{
    check_violate(comparison->pod, comparison->property, comparison->what,
                  "at log entry %llu the manifest differs from the model: %s%.*s",
                  (unsigned long long)rp_manifest_applied_index(comparison->manifest), how,
                  CHECK_TEXT(name));
}

/* Describes the difference, or returns NULL if the entries agree. */
static const char *entry_difference(const struct model_file *file,
                                    const struct rp_file_entry *entry)
{
    if (entry == NULL || !file->is_registered) {
        return entry != NULL ? "unexpected file " : file->is_registered ? "missing file " : NULL;
    }
    const struct rp_file_record record = model_record_of(entry);
    if (model_version_of(&record).fields != file->version.fields) {
        return "wrong entry for ";
    }
    return entry->lsn != file->lsn ? "wrong LSN for " : NULL;
}

static const char *merge_state_difference(const struct manifest_comparison *comparison,
                                          const struct model_file *file, struct rp_view path)
{
    const struct rp_manifest *manifest = comparison->manifest;
    const struct rp_view successor =
        file->successor == NULL ? rp_view_make(NULL, 0) : file->successor->text;
    if (!file->is_registered && !model_has_exact_history(comparison->model)) {
        return NULL;
    }
    if (rp_manifest_is_waiting(manifest, path) != (file->awaited_count != 0) ||
        !rp_view_equal(rp_manifest_successor(manifest, path), successor)) {
        return "wrong merge state for ";
    }
    return rp_manifest_deletion(manifest, path) != file->deleted_index
               ? "wrong or missing deletion record for "
               : NULL;
}

static void compare_file(const struct manifest_comparison *comparison, const struct sim_path *path)
{
    const struct model_file *file = model_file(comparison->model, path);
    const char *how = entry_difference(file, rp_manifest_file(comparison->manifest, path->text));
    how = how != NULL ? how : merge_state_difference(comparison, file, path->text);
    if (how != NULL) {
        report_difference(comparison, how, path->text);
    }
}

static bool is_same_node(const struct model_node *node, struct model_node other)
{
    return node->state == other.state && node->writer_state == other.writer_state &&
           node->other_fields == other.other_fields && node->raft_id == other.raft_id &&
           node->index == other.index && node->born_index == other.born_index;
}

static void compare_nodes(const struct manifest_comparison *comparison)
{
    const struct rp_manifest *manifest = comparison->manifest;
    const struct model *model = comparison->model;
    size_t cursor = 0;
    for (const struct model_node *node; (node = rp_table_next(&model->nodes.by_id, &cursor));) {
        const struct rp_node_record *record = rp_manifest_node(manifest, node->id);
        if (record == NULL || !is_same_node(node, model_node_of(record))) {
            report_difference(comparison, "wrong or missing record for node ", node->id);
        }
    }
    if (rp_manifest_node_count(manifest) != rp_table_count(&model->nodes.by_id) ||
        find_role_holder_in_model(model, rp_manifest_primary_writer(manifest)) !=
            model->nodes.primary_writer ||
        find_role_holder_in_model(model, rp_manifest_active_compactor(manifest)) !=
            model->nodes.active_compactor) {
        report_difference(comparison, "wrong nodes or roles", rp_view_text(""));
    }
}

static void compare_deletions(const struct manifest_comparison *comparison)
{
    if (model_has_exact_history(comparison->model) &&
        rp_manifest_forgotten_index(comparison->manifest) != 0) {
        report_difference(comparison, "deletion records were dropped", rp_view_text(""));
    }
}

/* ---- Commands --------------------------------------------------------------------------------- */

static void on_command(struct check_pod *pod, uint64_t index, uint64_t term, struct rp_view command)
{
    (void)term;
    struct command_in_progress *applying = pod->process_state[CHECK_MODEL];
    const struct rp_manifest *manifest = check_manifest_of(pod);
    applying->is_open = manifest != NULL;
    if (applying->is_open) {
        applying->command = (struct model_command){.index = index, .bytes = command};
        applying->before = summarize_manifest(manifest);
        applying->callback_count = 0;
    }
}

static void on_callback(struct check_pod *pod, const struct rp_observation *seen)
{
    struct command_in_progress *applying = pod->process_state[CHECK_MODEL];
    if (applying->is_open) {
        *SIM_APPEND_IN(&pod->memory.alloc, applying->callbacks, applying->callback_count,
                       applying->callback_max) = (struct model_expected_callback){
            seen->kind, check_path_number(pod, seen->path), model_hash(seen->sha256), seen->lsn};
    }
}

static bool is_same_change(const struct model_expected_callback *left,
                           const struct model_expected_callback *right)
{
    return left->kind == right->kind && left->path == right->path &&
           left->sha256 == right->sha256 && left->lsn == right->lsn;
}

static void check_callbacks(struct check_pod *pod, const struct model *model,
                            const struct command_outcome *outcome)
{
    const struct command_in_progress *applying = pod->process_state[CHECK_MODEL];
    size_t made = 0, expected = outcome[-1].change_end;
    while (made < applying->callback_count && expected < outcome->change_end &&
           is_same_change(&applying->callbacks[made], &model->changes[expected])) {
        made += 1;
        expected += 1;
    }
    bool is_missed = expected < outcome->change_end;
    if (is_missed || made < applying->callback_count) {
        uint32_t number =
            is_missed ? model->changes[expected].path : applying->callbacks[made].path;
        check_violate(pod, SIM_PROP_CALLBACK_ORDER, "applied/callbacks",
                      is_missed
                          ? "log entry %llu changes %.*s, but the notification is missing or late"
                          : "log entry %llu causes a spurious notification for %.*s",
                      (unsigned long long)outcome->summary.index,
                      CHECK_TEXT(sim_paths_at(pod->checks->paths, number)->text));
    }
}

static void check_outcome(struct check_pod *pod, const struct model *model,
                          const struct command_outcome *outcome)
{
    const struct command_in_progress *applying = pod->process_state[CHECK_MODEL];
    check_reached(pod, SIM_PROP_MANIFEST_AGREEMENT);
    if (outcome->is_refused == applying->command.is_refused_by_node) {
        check_callbacks(pod, model, outcome);
    } else {
        check_violate(pod, SIM_PROP_MANIFEST_AGREEMENT, "applied/verdict",
                      outcome->is_refused ? "the node accepts the invalid log entry %llu"
                                          : "the node rejects the valid log entry %llu",
                      (unsigned long long)outcome->summary.index);
    }
}

static void compare_changed_state(struct check_pod *pod, const struct rp_manifest *manifest,
                                  const struct model *model)
{
    const struct manifest_comparison comparison = {pod, manifest, model,
                                                   SIM_PROP_MANIFEST_AGREEMENT, "applied/model"};
    for (size_t row = 0; row < model->touch_count; row += 1) {
        if (row == 0 || model->touches[row].path != model->touches[row - 1].path) {
            compare_file(&comparison, model->touches[row].path);
        }
    }
    if (rp_manifest_file_count(manifest) != model->counts.file_count) {
        report_difference(&comparison, "wrong number of files", rp_view_text(""));
    }
    if (model->nodes.changed_index == rp_manifest_applied_index(manifest)) {
        compare_nodes(&comparison);
    }
    compare_deletions(&comparison);
}

static void apply_to_model_and_compare(struct check_pod *pod, const struct rp_manifest *manifest,
                                       struct model_history *history)
{
    const struct command_in_progress *applying = pod->process_state[CHECK_MODEL];
    bool is_taken = model_apply(&history->model, &applying->command);
    add_outcome(history, (struct command_outcome){.summary = summarize_manifest(manifest),
                                                  .is_refused = !is_taken});
    check_outcome(pod, &history->model, &history->outcomes[history->count - 1]);
    compare_changed_state(pod, manifest, &history->model);
    if (is_taken && history->model.has_replay && history->model.rules.has_merges) {
        check_violate(pod, SIM_PROP_NO_REPLAY, "request",
                      "log entry %llu applies a signed request for the second time",
                      (unsigned long long)applying->command.index);
    }
}

static void on_applied(struct check_pod *pod, const struct rp_observation *seen)
{
    struct command_in_progress *applying = pod->process_state[CHECK_MODEL];
    const struct rp_manifest *manifest = check_manifest_of(pod);
    bool is_judged = applying->is_open && seen->error != RP_ERR_NOMEM;
    applying->is_open = false;
    if (!is_judged) {
        return;
    }
    struct model_history *history = model_history_for_pod(pod);
    const struct manifest_summary *present = current_summary(history);
    applying->command.is_refused_by_node = seen->error != 0;
    if (applying->command.index <= present->index) {
        /* The model has applied this command before. A node whose state matches no stored outcome has diverged, and
         * check_manifest.c reports that from its digest. */
        const struct manifest_summary after = summarize_manifest(manifest);
        const struct command_outcome *outcome = find_outcome_by_summary(pod, history, &after);
        if (outcome != NULL && !outcome->is_beginning &&
            is_same_summary(pod, &outcome[-1].summary, &applying->before)) {
            check_outcome(pod, &history->model, outcome);
        }
    } else if (is_same_summary(pod, present, &applying->before)) {
        apply_to_model_and_compare(pod, manifest, history);
    } else if (applying->before.index > present->index) {
        restart_model_from_manifest(history, manifest);
    }
}

/* ---- Snapshots -------------------------------------------------------------------------------- */

/* The model may be ahead of the snapshot, so only the parts that have not changed since are compared. */
static void check_restored_snapshot(struct check_pod *pod, const struct rp_manifest *manifest,
                                    const struct model *model)
{
    const struct manifest_comparison comparison = {pod, manifest, model,
                                                   SIM_PROP_APPLY_DETERMINISTIC, "restored/model"};
    uint64_t index = rp_manifest_applied_index(manifest);
    check_reached(pod, SIM_PROP_APPLY_DETERMINISTIC);
    for (uint32_t number = 0; number < model->files_max; number += 1) {
        uint64_t changed_index = model->files[number].changed_index;
        if (changed_index != 0 && changed_index <= index) {
            compare_file(&comparison, sim_paths_at(pod->checks->paths, number));
        }
    }
    if (model->nodes.changed_index <= index) {
        compare_nodes(&comparison);
    }
    compare_deletions(&comparison);
}

static void on_restored(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    if (manifest == NULL || seen->error != 0) {
        return;
    }
    struct model_history *history = model_history_for_pod(pod);
    const struct manifest_summary summary = summarize_manifest(manifest);
    if (summary.index != 0 && find_outcome_by_summary(pod, history, &summary) != NULL) {
        check_restored_snapshot(pod, manifest, &history->model);
    } else {
        restart_model_from_manifest(history, manifest);
    }
}

const struct checker checker_model = {
    .cluster_bytes = RP_RELEASE_COUNT * sizeof(struct model_history),
    .process_bytes = sizeof(struct command_in_progress),
    .on[RP_SEE_FILE_WAITS] = on_callback,
    .on[RP_SEE_FILE_REGISTERED] = on_callback,
    .on[RP_SEE_FILE_DELETED] = on_callback,
    .on[RP_SEE_APPLIED] = on_applied,
    .on[RP_SEE_RESTORED] = on_restored,
    .command = on_command,
    .history_changed = on_history_changed,
};
