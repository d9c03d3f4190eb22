#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/limits.h"
#include "protocol/manifest/manifest_merge.h"
#include "protocol/arc_models/manifest_staging.h"
#include "protocol/manifest/manifest_state.h"

/* Applies a command to a state, and reports the changes through callbacks (behaviour.md 1.3). */

/* ---- Effects --------------------------------------------------------------------------------- */

/* Returns NULL if memory is short. */
static struct rp_effects *effects_new(const struct rp_alloc *alloc,
                                      const struct rp_command *command, size_t count_max)
{
    struct rp_effects *effects =
        rp_allocate_zeroed(alloc, sizeof *effects + count_max * sizeof effects->items[0]);
    if (effects != NULL) {
        effects->reference_count = 1;
        effects->alloc = alloc;
        effects->command = rp_command_retain(command);
    }
    return effects;
}

struct rp_effects *rp_effects_retain(struct rp_effects *effects)
{
    if (effects != NULL) {
        effects->reference_count += 1;
    }
    return effects;
}

void rp_effects_release(struct rp_effects *effects)
{
    if (effects == NULL) {
        return;
    }
    RP_ASSERT(effects->reference_count > 0);
    effects->reference_count -= 1;
    if (effects->reference_count > 0) {
        return;
    }
    for (size_t i = 0; i < effects->count; i++) {
        rp_file_entry_release(effects->items[i].file);
        rp_file_entry_release(effects->items[i].file_before);
        rp_node_record_release(effects->items[i].node);
        rp_node_record_release(effects->items[i].node_before);
    }
    rp_command_release(effects->command);
    rp_release(effects->alloc, effects);
}

static struct rp_effect *add_effect(struct rp_effects *effects, enum rp_effect_kind kind)
{
    struct rp_effect *effect = &effects->items[effects->count];
    effect->kind = kind;
    effects->count += 1;
    return effect;
}

/* ---- Commands -------------------------------------------------------------------------------- */

struct manifest_change {
    struct rp_state *next;
    struct rp_effects *effects;
    const struct rp_traits *traits;
    uint64_t index;
    bool has_untold; /* the state changed in a way that no callback reports */
};

/* Since Arc's commit fd4a73a, the whole batch is validated before any of it is applied. */
static int validate_file_operations(const struct rp_command *command,
                                    const struct rp_traits *traits)
{
    for (size_t i = 0; i < command->operation_count; i++) {
        const struct rp_command_operation *operation = &command->operations[i];
        bool is_fine = operation->entry == NULL ? operation->path.length_bytes > 0
                                                : rp_state_admits(traits, operation->entry);
        if (!is_fine) {
            return RP_ERR_INVALID;
        }
    }
    return 0;
}

/* Starts a merge if the operation replaces files. A duplicate registration, retried after a lost reply, does not get
 * here and leaves its merge unchanged. */
static int begin_merge(struct manifest_change *change, const struct rp_command_operation *operation)
{
    uint64_t count = operation->replaces;
    struct rp_file_record output = {.path = operation->entry->path,
                                    .size_bytes = count > INT64_MAX ? INT64_MAX : (int64_t)count};
    int error = rp_merge_remove_path(change->next, output.path);
    return error != 0 || count == 0 || !rp_merge_is_known(change->traits)
               ? error
               : rp_merge_put(change->next, &output, change->index);
}

/* Returns true if a merge output may be pending at this path. It must not replace a live file and hide its rows.
 * Nor may it become pending twice: that registration is late, and perhaps no node has the file any more. */
static bool may_register_merge_output(const struct manifest_change *change,
                                      const struct rp_command_operation *operation)
{
    const struct rp_file_entry *entry = operation->entry;
    const struct rp_file_entry *here = rp_tree_find(change->next->files, entry->path);
    struct rp_file_record file = rp_file_entry_record(entry);
    if (here != NULL && rp_file_entry_same_registration(here, entry)) {
        return true;
    }
    return !rp_state_had(change->next, &file) &&
           (here == NULL || rp_merge_is_waiting(change->next, entry->path));
}

/* Returns true if the operation replaces the rows of `before` by others, instead of rewriting them. */
static bool is_overwrite(const struct rp_command_operation *operation,
                         const struct rp_file_entry *before)
{
    if (before == NULL || rp_view_equal(before->sha256, operation->entry->sha256)) {
        return false;
    }
    return operation->lineage.hashes.length_bytes == 0
               ? operation->type == RP_CMD_REGISTER_FILE
               : rp_lineage_since(operation->lineage.hashes, before).length_bytes == 0;
}

/* behaviour.md 12.1: the sources of an overwritten merged file become plain deletions, so they stand in for nothing. */
static int unlink_sources(struct manifest_change *change, struct rp_view output)
{
    const struct rp_tree_node *deleted = rp_tree_retain(change->next->deleted);
    /* Merges before the last deletion of the path made another file. */
    const struct rp_file_entry *former = rp_tree_find(deleted, output);
    const uint64_t since_index = former == NULL ? 0 : former->lsn;
    struct rp_tree_walk walk;
    int error = 0;
    rp_tree_walk_first(&walk, deleted);
    for (const struct rp_file_entry *each;
         error == 0 && (each = rp_tree_walk_next(&walk)) != NULL;) {
        if (rp_view_equal(each->origin_node_id, output) && each->lsn > since_index) {
            const struct rp_file_record source = {.path = each->path};
            error = rp_state_remember(change->next, change->traits, &source, each->lsn);
        }
    }
    rp_tree_release(change->next->alloc, deleted);
    return error;
}

static int apply_register(struct manifest_change *change,
                          const struct rp_command_operation *operation)
{
    const struct rp_file_entry *entry = operation->entry;
    /* The former state, or an earlier operation of the command, keeps this entry alive. */
    const struct rp_file_entry *before = rp_tree_find(change->next->files, entry->path);
    if ((rp_merge_is_known(change->traits) || change->next->is_staging) &&
        rp_state_is_overtaken(change->next, entry->path, &operation->lineage)) {
        return RP_ERR_OVERTAKEN;
    }
    if (operation->replaces > 0 && rp_merge_is_known(change->traits) &&
        !may_register_merge_output(change, operation)) {
        return RP_ERR_INVALID;
    }
    int error = rp_state_put_file(change->next, entry);
    bool is_again = before != NULL && rp_file_entry_same_registration(before, entry);
    if (error == 0 && before != NULL && !is_again) {
        error = rp_state_remember_version(change->next, change->traits, before, change->index);
    }
    if (error == 0 && !is_again) {
        error = begin_merge(change, operation);
    }
    if (error == 0 && is_overwrite(operation, before)) {
        error = unlink_sources(change, entry->path);
    }
    bool is_waiting = rp_merge_is_waiting(change->next, entry->path);
    struct rp_effect *effect =
        add_effect(change->effects, is_waiting ? RP_EFFECT_FILE_WAITS : RP_EFFECT_FILE_REGISTERED);
    effect->file = rp_file_entry_retain(entry);
    effect->file_before = rp_file_entry_retain(before);
    return error;
}

/* Deleting an absent path succeeds without effect. `successor` may be empty. */
static int delete_file(struct manifest_change *change, struct rp_view path,
                       struct rp_view successor, struct rp_view reason)
{
    const struct rp_file_entry *before = rp_tree_find(change->next->files, path);
    if (before == NULL) {
        return 0;
    }
    struct rp_effect *effect = add_effect(change->effects, RP_EFFECT_FILE_DELETED);
    effect->file_before = rp_file_entry_retain(before);
    effect->reason = reason;
    struct rp_file_record gone = {.path = path};
    if (successor.length_bytes > 0) {
        gone.sha256 = before->sha256;
        gone.size_bytes = before->size_bytes;
        gone.origin_node_id = successor;
    }
    int error = rp_state_drop_file(change->next, before);
    error = error != 0 ? error : rp_merge_remove_path(change->next, path);
    error =
        error != 0 ? error : rp_state_remember(change->next, change->traits, &gone, change->index);
    return error != 0
               ? error
               : rp_state_remember_version(change->next, change->traits, before, change->index);
}

/* ---- Merges (manifest_merge.h) --------------------------------------------------------------- */

/* Returns true if the manifest has the path with this hash. An empty hash matches any version. */
static bool is_registered(const struct rp_state *state, struct rp_view path, struct rp_view sha256)
{
    const struct rp_file_entry *entry = rp_tree_find(state->files, path);
    return entry != NULL && (sha256.length_bytes == 0 || rp_view_equal(entry->sha256, sha256));
}

static bool may_become_merge_source(const struct rp_state *state,
                                    const struct rp_command_operation *operation)
{
    struct rp_view output = operation->replaced_by;
    struct rp_view named = rp_merge_successor(state, operation->path);
    return is_registered(state, operation->path, operation->sha256) &&
           !rp_merge_is_waiting(state, operation->path) &&
           (named.length_bytes == 0 || rp_view_equal(named, output)) &&
           is_registered(state, output, operation->replaced_by_sha256) &&
           rp_merge_is_waiting(state, output);
}

/* Returns true if the operation's precondition still holds. */
static bool delete_precondition_holds(const struct rp_state *state,
                                      const struct rp_command_operation *operation)
{
    if (operation->replaced_by.length_bytes > 0) {
        return may_become_merge_source(state, operation);
    }
    bool is_version = operation->sha256.length_bytes == 0 ||
                      is_registered(state, operation->path, operation->sha256);
    return is_version && (!operation->takes_back || rp_merge_is_waiting(state, operation->path));
}

static int apply_delete(struct manifest_change *change,
                        const struct rp_command_operation *operation)
{
    struct rp_view nobody = rp_view_make(NULL, 0);
    if (!rp_merge_is_known(change->traits)) {
        return delete_file(change, operation->path, nobody, operation->reason);
    }
    if (!delete_precondition_holds(change->next, operation)) {
        return RP_ERR_NOT_FOUND;
    }
    if (operation->replaced_by.length_bytes == 0) {
        return delete_file(change, operation->path, nobody, operation->reason);
    }
    change->has_untold = true;
    struct rp_file_record source = {.path = operation->path,
                                    .origin_node_id = operation->replaced_by};
    return rp_merge_put(change->next, &source, change->index);
}

/* Deletes the source files of a merge output, as they were listed before the first deletion. */
static int delete_merge_sources(struct manifest_change *change, struct rp_view output,
                                struct rp_view reason)
{
    const struct rp_tree_node *merging = rp_tree_retain(change->next->merging);
    struct rp_tree_walk walk;
    int error = 0;
    rp_tree_walk_first(&walk, merging);
    const struct rp_file_entry *entry = rp_tree_walk_next(&walk);
    for (; error == 0 && entry != NULL; entry = rp_tree_walk_next(&walk)) {
        if (rp_view_equal(entry->origin_node_id, output)) {
            error = delete_file(change, entry->path, output, reason);
        }
    }
    rp_tree_release(change->next->alloc, merging);
    return error;
}

/* Replaces a merge's sources by its output. The output's callback runs first, so that anything waiting for a source can
 * wait for the output instead. */
static int commit_merge(struct manifest_change *change, struct rp_view output,
                        struct rp_view reason)
{
    const struct rp_file_entry *entry = rp_tree_find(change->next->files, output);
    struct rp_effect *effect = add_effect(change->effects, RP_EFFECT_FILE_REGISTERED);
    effect->file = rp_file_entry_retain(entry);
    effect->file_before = rp_file_entry_retain(entry);
    int error = delete_merge_sources(change, output, reason);
    return error == 0 ? rp_merge_remove_path(change->next, output) : error;
}

static int commit_completed_merges(struct manifest_change *change, const struct rp_command *command)
{
    struct rp_view last = rp_view_make(NULL, 0);
    int error = 0;
    for (size_t i = 0; error == 0 && i < command->operation_count; i++) {
        const struct rp_command_operation *operation = &command->operations[i];
        struct rp_view output = operation->replaced_by;
        bool is_next = output.length_bytes > 0 && !rp_view_equal(output, last);
        last = output;
        if (is_next && rp_merge_is_complete(change->next, output)) {
            error = commit_merge(change, output, operation->reason);
        }
    }
    return error;
}

static int apply_file_operations(struct manifest_change *change, const struct rp_command *command)
{
    int error = validate_file_operations(command, change->traits);
    for (size_t i = 0; error == 0 && i < command->operation_count; i++) {
        const struct rp_command_operation *operation = &command->operations[i];
        error = operation->entry != NULL ? apply_register(change, operation)
                                         : apply_delete(change, operation);
        if (error == 0 && operation->request_id != 0) {
            change->has_untold = true;
            error = rp_state_remember_request(change->next, change->traits, operation->request_id,
                                              change->index);
        }
    }
    return error == 0 && rp_merge_is_known(change->traits)
               ? commit_completed_merges(change, command)
               : error;
}

/* ---- Nodes ----------------------------------------------------------------------------------- */

/* Puts `record` in the place of the node with that id. NULL removes the node. */
static int store_node_record(struct manifest_change *change, struct rp_view id,
                             const struct rp_node_record *record)
{
    struct rp_effect *effect = add_effect(change->effects, RP_EFFECT_NODE);
    effect->node = rp_node_record_retain(record);
    effect->node_before = rp_node_record_retain(rp_state_node(change->next, id));
    return rp_node_table_replace(change->next->alloc, &change->next->nodes, id, record);
}

static int store_copy_of_record(struct manifest_change *change, const struct rp_node_record *source)
{
    const struct rp_node_record *copy;
    int error = rp_node_record_new(change->next->alloc, source, &copy);
    if (error == 0) {
        error = store_node_record(change, copy->id, copy);
        rp_node_record_release(copy);
    }
    return error;
}

/* A raft id keeps the index at which it was first recorded for its node, which gives its order of joining. */
static int apply_add_or_update_node(struct manifest_change *change,
                                    const struct rp_node_record *record)
{
    if (record->id.length_bytes == 0) {
        return RP_ERR_INVALID;
    }
    const struct rp_node_record *before = rp_state_node(change->next, record->id);
    const bool is_same_member =
        before != NULL && before->raft_id != 0 && before->raft_id == record->raft_id;
    struct rp_node_record kept = *record;
    kept.born_index = is_same_member ? before->born_index : record->born_index;
    kept.can_stage = record->can_stage && rp_release_can_stage(change->traits);
    kept.is_replica = record->is_replica && kept.can_stage;
    return is_same_member || kept.can_stage != record->can_stage ||
                   kept.is_replica != record->is_replica
               ? store_copy_of_record(change, &kept)
               : store_node_record(change, record->id, record);
}

/* Changes the state or the writer state in the record of `id`. */
static int update_node_state(struct manifest_change *change, struct rp_view id,
                             const struct rp_view *state, const struct rp_view *writer_state)
{
    const struct rp_node_record *before = rp_state_node(change->next, id);
    if (before == NULL) {
        return RP_ERR_NOT_FOUND;
    }
    struct rp_node_record altered = *before;
    altered.state = state != NULL ? *state : before->state;
    altered.writer_state = writer_state != NULL ? *writer_state : before->writer_state;
    return store_copy_of_record(change, &altered);
}

static int set_primary_writer(struct rp_state *state, struct rp_view id)
{
    return rp_node_table_set_roles(state->alloc, &state->nodes, id,
                                   rp_node_table_active_compactor(state->nodes));
}

static int apply_promote_writer(struct manifest_change *change, const struct rp_command *command)
{
    struct rp_view primary = rp_view_text("primary");
    struct rp_view standby = rp_view_text("standby");
    int error = update_node_state(change, command->node_id, NULL, &primary);
    bool has_other = command->other_id.length_bytes > 0 &&
                     !rp_view_equal(command->other_id, command->node_id) &&
                     rp_state_node(change->next, command->other_id) != NULL;
    if (error == 0 && has_other) {
        error = update_node_state(change, command->other_id, NULL, &standby);
    }
    return error != 0 ? error : set_primary_writer(change->next, command->node_id);
}

static int apply_demote_writer(struct manifest_change *change, struct rp_view id)
{
    struct rp_view standby = rp_view_text("standby");
    int error = update_node_state(change, id, NULL, &standby);
    if (error == 0 && rp_view_equal(rp_node_table_primary_writer(change->next->nodes), id)) {
        error = set_primary_writer(change->next, rp_view_make(NULL, 0));
    }
    return error;
}

/* Assigns the active compactor. An empty id leaves the role vacant. */
static int apply_assign_compactor(struct manifest_change *change, struct rp_view id)
{
    if (id.length_bytes > 0 && rp_state_node(change->next, id) == NULL) {
        return RP_ERR_NOT_FOUND;
    }
    change->has_untold = true;
    return rp_node_table_set_roles(change->next->alloc, &change->next->nodes,
                                   rp_node_table_primary_writer(change->next->nodes), id);
}

static int apply_barrier(struct manifest_change *change, struct rp_view token)
{
    if (token.length_bytes == 0 || token.length_bytes > RP_BARRIER_TOKEN_MAX) {
        return RP_ERR_INVALID;
    }
    add_effect(change->effects, RP_EFFECT_BARRIER)->token = token;
    return 0;
}

static int apply_remove_node(struct manifest_change *change, struct rp_view id)
{
    if (rp_state_node(change->next, id) == NULL) {
        return 0;
    }
    int error = store_node_record(change, id, NULL);
    return error != 0 ? error : rp_staging_remove_node(change->next, id);
}

static int apply_by_type(struct manifest_change *change, const struct rp_command *command)
{
    if (rp_command_is_about_staged_output(command->type)) {
        change->has_untold = true;
        int error = rp_staging_apply(change->next, command);
        return error != 0 || !command->is_batch ? error : apply_file_operations(change, command);
    }
    switch (command->type) {
    case RP_CMD_ADD_NODE:
    case RP_CMD_UPDATE_NODE: return apply_add_or_update_node(change, command->node);
    case RP_CMD_REMOVE_NODE: return apply_remove_node(change, command->node_id);
    case RP_CMD_UPDATE_NODE_STATE:
        return update_node_state(change, command->node_id, &command->new_state, NULL);
    case RP_CMD_PROMOTE_WRITER: return apply_promote_writer(change, command);
    case RP_CMD_DEMOTE_WRITER: return apply_demote_writer(change, command->node_id);
    case RP_CMD_ASSIGN_COMPACTOR: return apply_assign_compactor(change, command->node_id);
    case RP_CMD_BARRIER: return apply_barrier(change, command->token);
    case RP_CMD_ENABLE_STAGING: change->next->is_staging = change->has_untold = true; return 0;
    default: return apply_file_operations(change, command);
    }
}

/* A release supports the command types below its first unknown one, and any type that it accepts when forwarded. */
static bool is_command_type_supported(const struct rp_traits *traits, uint8_t type)
{
    if (type == RP_CMD_ENABLE_STAGING || rp_command_is_about_staged_output(type)) {
        return rp_release_can_stage(traits);
    }
    return type < traits->first_command_type_unknown ||
           (type < 32 && (traits->forwarded_commands & RP_FORWARDED(type)) != 0);
}

/* Returns an upper bound on a command's effects. A promotion changes at most two nodes. A file operation changes one
 * file, or completes a merge, which changes the files already in the merge and perhaps a newly registered output. */
static size_t max_effect_count(const struct rp_state *state, const struct rp_command *command)
{
    size_t count = 2 * command->operation_count + rp_tree_count(state->merging);
    return count > 2 ? count : 2;
}

int rp_state_apply(struct rp_state *state, const struct rp_command *command,
                   const struct rp_traits *traits, struct rp_applied *applied_out)
{
    struct manifest_change change = {.traits = traits, .index = command->index};
    int error =
        is_command_type_supported(traits, command->type) ? command->error : RP_ERR_UNKNOWN_TYPE;
    if (error == 0) {
        error = rp_state_copy(state, &change.next);
    }
    if (error == 0) {
        change.effects = effects_new(state->alloc, command, max_effect_count(state, command));
        error = change.effects == NULL ? RP_ERR_NOMEM : apply_by_type(&change, command);
    }
    if (error == 0 && (change.effects->count > 0 || change.has_untold)) {
        *applied_out = (struct rp_applied){.next = change.next, .effects = change.effects};
        return 0;
    }
    rp_effects_release(change.effects);
    rp_state_release(change.next);
    if (error == RP_ERR_NOMEM) {
        return error;
    }
    *applied_out = (struct rp_applied){.next = rp_state_retain(state), .refusal = error};
    return 0;
}
