#include "protocol/base/list.h"
#include "protocol/base/multimap.h"
#include "protocol/node/files/node_files.h"
#include "protocol/node/node_context.h"

/* Local copies of files that the manifest lost (behaviour.md 12.1). The current release gives
 * each a grace and then asks node_files.c whether it may go. One that stands in for a merged file waits
 * without a timer until that is here. Older releases do nothing, or have two workers that remove copies
 * from a queue. */

struct queued_delete {
    const struct rp_file_entry *entry; /* owned reference */
    struct queued_delete *next;
};

struct delete_worker {
    struct rp_node *node;
    struct node_call call;
    struct rp_timer grace;
    struct queued_delete *batch; /* its first one is in its grace, or being removed; NULL: idle */
    bool is_file_gone;           /* of the first one; its part file is left */
};

/* Copies that stand in for the same file. */
struct stand_ins {
    struct node_delete *first;
    rp_time_ns needed_ns; /* see node_delete_needed_for; 0: not needed */
    size_t path_bytes;
    uint8_t path[]; /* of that file */
};

struct node_deletes {
    struct node_delete *first;
    struct rp_multimap by_path; /* the same */
    struct rp_table stand_ins;  /* path -> owned struct stand_ins, none of them empty */
    struct rp_table outdated;   /* path -> owned entry with that path: rp_node_has_outdated */
    bool is_any_outdated;       /* `outdated` lacks a path because memory was short */
    size_t count, standing_count;
    uint64_t merge_index; /* at most that of the oldest remembered merge among these deletions */
    struct delete_worker workers[RP_DELETE_WORKERS];
    struct queued_delete *queue, **queue_end;
    size_t queue_count;
    bool is_closed;    /* by the stop */
    bool has_replayed; /* see node_has_replayed_log */
};

/* ---- Names that are used again (behaviour.md 12.1) --------------------------------------------- */

bool rp_node_has_outdated(const struct rp_node *node, struct rp_view path)
{
    const struct rp_table *outdated = &node->deletes->outdated;
    return node->deletes->is_any_outdated ||
           (rp_table_count(outdated) != 0 && rp_table_get(outdated, path) != NULL);
}

void node_delete_doubt(struct rp_node *node, const struct rp_file_entry *entry)
{
    if (rp_node_has_outdated(node, entry->path)) {
        return;
    }
    if (rp_table_put(&node->deletes->outdated, entry->path, rp_file_entry_counted(entry), NULL) ==
        0) {
        (void)rp_file_entry_retain(entry);
    } else {
        node->deletes->is_any_outdated = true;
    }
}

/* Ends the doubt about a path if the version in force is here, or the manifest has none. */
static void clear_outdated(struct rp_node *node, struct rp_view path)
{
    if (rp_node_has_outdated(node, path)) {
        const struct rp_file_entry *entry = rp_manifest_file(node->manifest, path);
        if (entry == NULL ||
            (node_file_is_here(node, entry) && !rp_manifest_is_waiting(node->manifest, path))) {
            rp_file_entry_release(rp_table_remove(&node->deletes->outdated, path));
        }
    }
}

/* Returns true if a copy under the name of a new entry may be read as the wrong rows. The output of a merge that is not
 * in force duplicates its sources, and an unregistered flush under the name of a merged file lacks their rows. */
static bool may_hold_other_rows(const struct rp_node *node, struct rp_view path,
                                const struct rp_file_entry *replaced)
{
    const bool is_output = rp_manifest_knows_merges(node->manifest) &&
                           node_is_manifest_current(node) &&
                           node->file_facts[NODE_FILE_IS_OUTPUT](node, path);
    return rp_manifest_is_waiting(node->manifest, path) ||
           (is_output &&
            (replaced == NULL || (!node_file_is_here(node, replaced) &&
                                  !rp_manifest_has_replaced_any(node->manifest, path)))) ||
           (replaced == NULL && node->file_facts[NODE_FILE_IS_NEWER](node, path) &&
            rp_manifest_has_replaced_any(node->manifest, path));
}

/* Returns true if the copy of a deleted file may lie under the name of a new entry. A snapshot may show a deletion and
 * a new file as one replacement. Once the manifest has forgotten deletions, any new name may have been used before;
 * catch-up verifies the files that precede it. */
static bool may_be_reused(const struct rp_node *node, const struct rp_file_entry *entry,
                          const struct rp_file_entry *replaced)
{
    const struct rp_file_entry *deletion = rp_manifest_last_deletion(node->manifest, entry->path);
    if (deletion != NULL) {
        return replaced == NULL || replaced->lsn < deletion->lsn;
    }
    return replaced == NULL && rp_manifest_knows_merges(node->manifest) &&
           rp_manifest_forgotten_index(node->manifest) != 0 && node_is_manifest_current(node);
}

static void release_group(struct rp_node *node, struct rp_view path, rp_time_ns delay_ns);

/* A snapshot may show an output that never waited. */
void node_delete_registered(struct rp_node *node, const struct rp_file_entry *entry,
                            const struct rp_file_entry *replaced)
{
    if (may_be_reused(node, entry, replaced) || may_hold_other_rows(node, entry->path, replaced)) {
        node_delete_doubt(node, entry);
    }
    node_delete_cancel(node, entry->path); /* the copy may have the same bytes */
    if (node_file_is_here(node, entry)) {
        node_delete_arrived(node, entry->path);
    } else if (replaced != NULL) {
        release_group(node, entry->path,
                      RP_DELETE_GRACE_NS); /* Sources cannot stand in for a flush. */
    }
}

/* ---- A grace for each, and a second look ------------------------------------------------------- */

struct node_delete {
    struct rp_node *node;
    struct node_call call;
    struct rp_timer timer; /* the grace */
    const struct rp_file_entry *entry;
    const struct rp_file_entry
        *record;             /* owned reference to the manifest's record of the deletion, or NULL */
    bool is_replaced;        /* a newer version took the place of the copy */
    bool is_forgotten;       /* node_delete_poll_forgotten_merge has judged it */
    uint64_t replayed_index; /* of a deletion that was taken while the node started, or 0 */
    struct node_delete *previous, *next;
    struct rp_multimap_link by_path;
    struct stand_ins *standing; /* NULL: it stands in for nothing, as far as is known */
    struct node_delete *previous_standing, *next_standing;
};

static void stand_down(struct node_delete *deletion)
{
    struct node_deletes *deletes = deletion->node->deletes;
    struct stand_ins *group = deletion->standing;
    if (group == NULL) {
        return;
    }
    if (deletion->next_standing != NULL) {
        deletion->next_standing->previous_standing = deletion->previous_standing;
    }
    *(deletion->previous_standing == NULL ? &group->first
                                          : &deletion->previous_standing->next_standing) =
        deletion->next_standing;
    deletion->standing = NULL;
    deletes->standing_count -= 1;
    if (group->first == NULL) {
        (void)rp_table_remove(&deletes->stand_ins, rp_view_make(group->path, group->path_bytes));
        rp_release(deletion->node->ports.alloc, group);
    }
}

static struct stand_ins *open_group(struct rp_node *node, struct rp_view path)
{
    struct rp_table *groups = &node->deletes->stand_ins;
    struct stand_ins *group = rp_table_get(groups, path);
    if (group != NULL) {
        return group;
    }
    group = rp_allocate_zeroed(node->ports.alloc, sizeof *group + path.length_bytes);
    if (group == NULL) {
        return NULL;
    }
    group->path_bytes = path.length_bytes;
    memcpy(group->path, path.bytes, path.length_bytes);
    if (rp_table_put(groups, rp_view_make(group->path, group->path_bytes), group, NULL) != 0) {
        rp_release(node->ports.alloc, group);
        return NULL;
    }
    return group;
}

/* False: for lack of memory, so ask again. */
static bool stand_in(struct node_delete *deletion, struct rp_view path)
{
    struct stand_ins *group = open_group(deletion->node, path);
    if (group == NULL) {
        return false;
    }
    deletion->standing = group;
    deletion->previous_standing = NULL;
    deletion->next_standing = group->first;
    if (group->first != NULL) {
        group->first->previous_standing = deletion;
    }
    group->first = deletion;
    deletion->node->deletes->standing_count += 1;
    return true;
}
#define stand_in(deletion, merged)                                                                 \
    (RP_DECIDE((deletion)->node->observer, .text = "keeps $file until it has $successor",          \
               .path = (deletion)->entry->path, .successor = (merged)),                            \
     stand_in(deletion, merged))

static void release_group(struct rp_node *node, struct rp_view path, rp_time_ns delay_ns)
{
    struct stand_ins *group;
    while ((group = rp_table_get(&node->deletes->stand_ins, path)) != NULL) {
        struct node_delete *deletion = group->first;
        stand_down(deletion);
        node_arm_after(node, &deletion->timer, delay_ns);
    }
}
#define release_group(node, merged, delay_ns)                                                      \
    (RP_DECIDE_IF((node)->observer, rp_table_get(&(node)->deletes->stand_ins, merged) != NULL,     \
                  .text = "stops keeping the sources of $file", .path = (merged)),                 \
     release_group(node, merged, delay_ns))

/* A file that is a stand-in itself takes the place of its own sources, which wait for the same merged file. */
void node_delete_arrived(struct rp_node *node, struct rp_view path)
{
    clear_outdated(node, path);
    release_group(node, path, RP_DELETE_GRACE_NS);
    if (node->deletes->standing_count != 0) {
        release_group(node, node_file_stands_in_for(node, path), RP_DELETE_GRACE_NS);
    }
}

/* Returns NULL if the copy is known not to be on the disk. */
static const struct rp_file_entry *source_of(const struct node_delete *copy)
{
    const struct rp_node *node = copy->node;
    const struct rp_file_entry *source = rp_manifest_replaced(node->manifest, copy->entry->path);
    bool may_be_here = source != NULL && (node_file_is_here(node, source) ||
                                          rp_presence_holds_other(node->presence, source) ||
                                          !rp_readiness_has_caught_up(node->readiness));
    return may_be_here ? source : NULL;
}

uint64_t node_delete_stand_in_bytes(const struct rp_node *node, struct rp_view path)
{
    const struct stand_ins *group = rp_table_get(&node->deletes->stand_ins, path);
    uint64_t sum_bytes = 0;
    for (const struct node_delete *copy = group == NULL ? NULL : group->first; copy != NULL;
         copy = copy->next_standing) {
        const struct rp_file_entry *source = source_of(copy);
        sum_bytes += source == NULL ? 0 : (uint64_t)source->size_bytes;
    }
    return sum_bytes;
}

const struct rp_file_entry *node_delete_stand_in(const struct rp_node *node, struct rp_view path,
                                                 size_t index)
{
    const struct stand_ins *group = rp_table_get(&node->deletes->stand_ins, path);
    const struct node_delete *copy = group == NULL ? NULL : group->first;
    while (copy != NULL && (source_of(copy) == NULL || index-- > 0)) {
        copy = copy->next_standing;
    }
    return copy == NULL ? NULL : source_of(copy);
}

rp_time_ns node_delete_needed_for(struct rp_node *node, struct rp_view path, bool is_needed)
{
    struct stand_ins *group = rp_table_get(&node->deletes->stand_ins, path);
    if (group != NULL && (!is_needed || group->needed_ns == 0)) {
        group->needed_ns = is_needed ? node_now(node) : 0;
    }
    return group == NULL || !is_needed ? 0 : node_now(node) - group->needed_ns;
}

static void destroy(struct node_delete *deletion)
{
    struct rp_node *node = deletion->node;
    rp_multimap_remove(&node->deletes->by_path, &deletion->by_path);
    stand_down(deletion);
    RP_ASSERT(!deletion->call.is_in_flight);
    node->deletes->count -= 1;
    node_disarm(node, &deletion->timer);
    RP_LIST_REMOVE(node->deletes->first, deletion);
    rp_file_entry_release(deletion->entry);
    rp_file_entry_release(deletion->record);
    rp_release(node->ports.alloc, deletion);
}

/* A removal that failed is repeated after another grace. So is one that was cancelled for a
 * flush, since the flush may fail and leave the deleted copy. */
static void on_removed(void *owner, int error)
{
    struct node_delete *deletion = owner;
    struct rp_node *node = deletion->node;
    bool is_left = error != 0 && error != RP_ERR_NOT_FOUND && !deletion->is_replaced;
    if (is_left && !node->is_dead && !node->is_stopping) {
        node_arm_after(node, &deletion->timer, RP_DELETE_GRACE_NS);
        return;
    }
    destroy(deletion);
}

/* A starting node applies old deletions again. An earlier process may have seen the name registered anew, and the copy
 * may be the only one of that file. A node without catch-up has no barrier, and goes by the leader's commit index. */
bool node_has_replayed_log(const struct rp_node *node)
{
    if (!node->deletes->has_replayed && node_is_manifest_current(node)) {
        struct rp_consensus_status status = node_consensus_status(node);
        node->deletes->has_replayed = rp_readiness_has_barrier(node->readiness) ||
                                      (status.has_leader && status.commit_index != 0 &&
                                       status.applied_index >= status.commit_index);
    }
    return node->deletes->has_replayed;
}

/* behaviour.md 15.5: returns true if a forced cluster has undone a deletion that the node took while it started. The copy
 * may then be of a later registration, which was undone as well. */
static bool is_undone(const struct node_delete *deletion)
{
    const struct rp_node *node = deletion->node;
    return rp_manifest_forgotten_index(node->manifest) < deletion->replayed_index &&
           node->file_facts[NODE_FILE_IS_UNHEARD_OF](node, deletion->entry->path);
}

/* Returns the missing merged file that has the rows of the copy, or an empty view. If the manifest has forgotten a merge,
 * the records of the pending deletions still name its output. */
static struct rp_view missing_output_of(const struct node_delete *deletion)
{
    const struct rp_node *node = deletion->node;
    if (rp_manifest_last_deletion(node->manifest, deletion->entry->path) != NULL) {
        return node_file_stands_in_for(node, deletion->entry->path);
    }
    const struct rp_file_entry *record = deletion->record;
    while (record != NULL && record->origin_node_id.length_bytes > 0) {
        const struct node_delete *output =
            rp_multimap_latest(&node->deletes->by_path, record->origin_node_id);
        if (output == NULL || output->record == NULL || output->record->lsn <= record->lsn) {
            break;
        }
        record = node_file_is_here(node, output->record) ? NULL : output->record;
    }
    struct rp_view merged =
        rp_manifest_missing_successor(node->manifest, record, node_file_is_here, node);
    return rp_readiness_is_evicting(node->readiness, merged) ? rp_view_make(NULL, 0) : merged;
}

static void note_merge(struct node_deletes *deletes, const struct rp_file_entry *record)
{
    if (record != NULL && record->origin_node_id.length_bytes > 0 &&
        record->lsn < deletes->merge_index) {
        deletes->merge_index = record->lsn;
    }
}

bool node_delete_poll_forgotten_merge(struct rp_node *node)
{
    struct node_deletes *deletes = node->deletes;
    const uint64_t forgotten_index = rp_manifest_forgotten_deletion_index(node->manifest);
    if (forgotten_index < deletes->merge_index) {
        return false;
    }
    bool is_found = false;
    deletes->merge_index = UINT64_MAX;
    for (struct node_delete *each = deletes->first; each != NULL; each = each->next) {
        if (each->record == NULL || each->is_forgotten) {
            continue;
        }
        /* The deletions of one log entry are forgotten one by one. */
        if (each->record->lsn > forgotten_index ||
            rp_manifest_last_deletion(node->manifest, each->entry->path) != NULL) {
            note_merge(deletes, each->record);
        } else {
            each->is_forgotten = true;
            is_found |= missing_output_of(each).length_bytes > 0;
        }
    }
    return is_found;
}

static void on_grace(void *context)
{
    struct node_delete *deletion = context;
    struct rp_node *node = deletion->node;
    struct rp_view path = deletion->entry->path;
    enum node_file_answer answer = node_file_ask(node, NODE_USE_REMOVE_DELETED, path);
    if (deletion->is_replaced || answer == NODE_FILE_NEVER || is_undone(deletion)) {
        destroy(deletion);
        return;
    }
    struct rp_view merged = missing_output_of(deletion);
    if (merged.length_bytes > 0 && stand_in(deletion, merged)) {
        /* A damaged copy of the merged file must not hide its stand-ins. After a rewrite, the copy may be intact. */
        const struct rp_file_entry *output = rp_manifest_file(node->manifest, merged);
        const struct rp_file_entry *merge = deletion->record, *next;
        while (merge != NULL &&
               (next = rp_manifest_last_deletion(node->manifest, merge->origin_node_id)) != NULL &&
               next->lsn > merge->lsn) {
            merge = next; /* follow a chain to its last merge */
        }
        if (merge != NULL && output->lsn <= merge->lsn) {
            node_delete_doubt(node, output);
        }
        return;
    }
    if (merged.length_bytes > 0 || answer == NODE_FILE_LATER || !node_has_replayed_log(node)) {
        node_arm_after(node, &deletion->timer, RP_DELETE_GRACE_NS);
        return;
    }
    clear_outdated(node, path);
    node->drop_pull(node, path);
    node_file_remove(&deletion->call, on_removed, path, "deleted");
}

static void take_with_grace(struct rp_node *node, const struct rp_file_entry *entry)
{
    struct node_delete *deletion = rp_allocate_zeroed(node->ports.alloc, sizeof *deletion);
    if (deletion == NULL ||
        rp_multimap_add(&node->deletes->by_path, &deletion->by_path, entry->path, deletion) != 0) {
        rp_release(node->ports.alloc, deletion);
        node_repair_soon(node);
        return;
    }
    deletion->node = node;
    deletion->entry = rp_file_entry_retain(entry);
    deletion->record = rp_file_entry_retain(rp_manifest_last_deletion(node->manifest, entry->path));
    if (!node->deletes->has_replayed && !rp_readiness_has_barrier(node->readiness)) {
        deletion->replayed_index = rp_manifest_deletion(node->manifest, entry->path);
    }
    note_merge(node->deletes, deletion->record);
    node_call_init(&deletion->call, node, deletion);
    node_timer_init(&deletion->timer, on_grace, deletion);
    RP_LIST_ADD(node->deletes->first, deletion);
    node->deletes->count += 1;
    node_arm_after(node, &deletion->timer, RP_DELETE_GRACE_NS);
}

/* Deletions in their grace need nothing: they ask when it is over. */
void node_delete_cancel(struct rp_node *node, struct rp_view path)
{
    for (struct node_delete *deletion = rp_multimap_latest(&node->deletes->by_path, path);
         deletion != NULL; deletion = rp_multimap_older(&deletion->by_path)) {
        node_call_cancel(&deletion->call);
    }
}

/* Deletions in their grace are dropped, as in the reference; the next start finds these copies. */
static void stop_graces(struct rp_node *node)
{
    for (struct node_delete *deletion = node->deletes->first, *next; deletion != NULL;
         deletion = next) {
        next = deletion->next;
        if (deletion->call.is_in_flight) {
            node_call_cancel(&deletion->call);
        } else {
            destroy(deletion);
        }
    }
}

/* ---- A queue and two workers ------------------------------------------------------------------- */

/* The queue has no limit, and the manifest is asked once more before a removal. */
static bool is_listed(const struct rp_node *node)
{
    return node->traits->local_deletes == RP_DELETES_LISTED;
}

static void drop_first(struct rp_node *node, struct queued_delete **list)
{
    struct queued_delete *first = *list;
    *list = first->next;
    rp_file_entry_release(first->entry);
    rp_release(node->ports.alloc, first);
}

static void drop_all(struct rp_node *node, struct queued_delete **list)
{
    while (*list != NULL) {
        drop_first(node, list);
    }
}

/* The whole queue, which is empty then. */
static struct queued_delete *take_queue(struct node_deletes *deletes)
{
    struct queued_delete *queue = deletes->queue;
    deletes->queue = NULL;
    deletes->queue_end = &deletes->queue;
    deletes->queue_count = 0;
    return queue;
}

static void begin_grace(struct delete_worker *worker, struct queued_delete *item)
{
    worker->batch = item;
    node_arm_after(worker->node, &worker->grace,
                   worker->node->deletes->is_closed ? 0 : RP_DELETE_GRACE_NS);
}

static void on_queued_removed(void *owner, int error);

static void remove_next(struct delete_worker *worker)
{
    struct rp_node *node = worker->node;
    struct node_deletes *deletes = node->deletes;
    while (is_listed(node) && worker->batch != NULL &&
           rp_manifest_file(node->manifest, worker->batch->entry->path) != NULL) {
        node->verify_relisted(node, rp_manifest_file(node->manifest, worker->batch->entry->path));
        drop_first(node, &worker->batch);
    }
    struct queued_delete *item = deletes->queue;
    if (worker->batch != NULL) {
        node_file_remove(&worker->call, on_queued_removed, worker->batch->entry->path, "deleted");
    } else if (item != NULL) {
        deletes->queue = item->next;
        deletes->queue_end = item->next == NULL ? &deletes->queue : deletes->queue_end;
        deletes->queue_count -= 1;
        item->next = NULL;
        begin_grace(worker, item);
    }
}

static void on_queued_removed(void *owner, int error)
{
    (void)error; /* the copy stays */
    struct delete_worker *worker = owner;
    struct rp_node *node = worker->node;
    worker->is_file_gone = !worker->is_file_gone && is_listed(node) && !node->is_dead;
    if (worker->is_file_gone) { /* what a pull has staged goes as well */
        node_file_remove(&worker->call, on_queued_removed,
                         node_part_file_name(node, worker->batch->entry->path), NULL);
        return;
    }
    drop_first(node, &worker->batch);
    if (!node->is_dead) {
        remove_next(worker);
    }
}

/* Takes all that is queued by now, without a grace for each. */
static void on_queue_grace(void *context)
{
    struct delete_worker *worker = context;
    worker->batch->next = take_queue(worker->node->deletes);
    remove_next(worker);
}

static void take_queued(struct rp_node *node, const struct rp_file_entry *entry)
{
    struct node_deletes *deletes = node->deletes;
    struct delete_worker *idle = NULL;
    for (size_t index = RP_DELETE_WORKERS; index > 0; index -= 1) {
        idle = deletes->workers[index - 1].batch == NULL ? &deletes->workers[index - 1] : idle;
    }
    bool is_full = idle == NULL && deletes->queue_count >= node->traits->limits.delete_queue &&
                   !is_listed(node);
    struct queued_delete *item =
        is_full ? NULL : rp_allocate_zeroed(node->ports.alloc, sizeof *item);
    if (item == NULL) {
        node_log(node, RP_LOG_WARN,
                 "cannot remove the local copy of a deleted file: the queue of deletions is full");
        return;
    }
    item->entry = rp_file_entry_retain(entry);
    if (idle != NULL) {
        begin_grace(idle, item);
    } else {
        *deletes->queue_end = item;
        deletes->queue_end = &item->next;
        deletes->queue_count += 1;
    }
}

/* No grace is waited for any more. */
static void drain_queue(struct rp_node *node)
{
    for (size_t index = 0; index < RP_DELETE_WORKERS; index += 1) {
        struct delete_worker *worker = &node->deletes->workers[index];
        if (rp_timer_is_armed(&worker->grace)) {
            node_disarm(node, &worker->grace);
            on_queue_grace(worker);
        }
    }
}

/* Workers finish the removals that are under way; everything else is dropped. */
static void drop_queue(struct rp_node *node)
{
    struct queued_delete *queue = take_queue(node->deletes);
    drop_all(node, &queue);
    for (size_t index = 0; index < RP_DELETE_WORKERS; index += 1) {
        struct delete_worker *worker = &node->deletes->workers[index];
        if (!worker->call.is_in_flight) {
            node_disarm(node, &worker->grace);
            drop_all(node, &worker->batch);
        }
    }
}

/* ---- For the other parts ----------------------------------------------------------------------- */

void(node_delete_take)(struct rp_node *node, const struct rp_file_entry *entry)
{
    if (node->deletes->is_closed) {
        return;
    }
    switch (node->traits->local_deletes) {
    case RP_DELETES_LOGGED: break;
    case RP_DELETES_QUEUED:
    case RP_DELETES_LISTED: take_queued(node, entry); break;
    case RP_DELETES_RECHECKED:
        release_group(node, entry->path, RP_DELETE_GRACE_NS);
        take_with_grace(node, entry);
        break;
    }
}

/* There is no grace: the peer's copy is known to be intact only now. */
void node_delete_evict(struct rp_node *node, const struct rp_file_entry *entry, bool has_copy)
{
    const struct node_delete *latest = node->deletes->first;
    if ((has_copy && (node_file_ask(node, NODE_USE_REMOVE_ORPHAN, entry->path) != NODE_FILE_FREE ||
                      !node_is_manifest_current(node))) ||
        !rp_readiness_evict(node->readiness, entry->path)) {
        return;
    }
    release_group(node, entry->path, 0);
    if (has_copy) {
        take_with_grace(node, entry);
    }
    struct node_delete *deletion = node->deletes->first;
    /* Like any removal, this one is cancelled if a new version is published. */
    if (deletion != latest) {
        node_disarm(node, &deletion->timer);
        node_file_remove(&deletion->call, on_removed, entry->path, "no room");
    }
}

void node_delete_replaced(struct rp_node *node, struct rp_view path)
{
    for (struct node_delete *deletion = rp_multimap_latest(&node->deletes->by_path, path);
         deletion != NULL; deletion = rp_multimap_older(&deletion->by_path)) {
        deletion->is_replaced = true;
    }
}

bool node_delete_is_pending(const struct rp_node *node, struct rp_view path, struct rp_view sha256)
{
    const struct node_delete *deletion = rp_multimap_latest(&node->deletes->by_path, path);
    /* The copy may be of an earlier version, if the deleted one never arrived. */
    while (deletion != NULL &&
           (deletion->is_replaced || !(rp_view_equal(deletion->entry->sha256, sha256) ||
                                       rp_presence_holds_other(node->presence, deletion->entry)))) {
        deletion = rp_multimap_older(&deletion->by_path);
    }
    return deletion != NULL;
}

void node_delete_stop(struct rp_node *node)
{
    node->deletes->is_closed = true;
    stop_graces(node);
    if (is_listed(node)) {
        drain_queue(node);
    } else {
        drop_queue(node);
    }
}

bool node_delete_is_idle(const struct rp_node *node)
{
    bool is_idle = node->deletes->count == node->deletes->standing_count ||
                   (!node->deletes->has_replayed && !node_consensus_status(node).has_leader);
    for (size_t index = 0; index < RP_DELETE_WORKERS; index += 1) {
        is_idle = is_idle && node->deletes->workers[index].batch == NULL;
    }
    return is_idle;
}

static int init_part(struct rp_node *node, void *state)
{
    node->deletes = state;
    node->deletes->queue_end = &node->deletes->queue;
    rp_multimap_init(&node->deletes->by_path, node->ports.alloc);
    rp_table_init(&node->deletes->stand_ins, node->ports.alloc);
    rp_table_init(&node->deletes->outdated, node->ports.alloc);
    for (size_t index = 0; index < RP_DELETE_WORKERS; index += 1) {
        struct delete_worker *worker = &node->deletes->workers[index];
        worker->node = node;
        node_call_init(&worker->call, node, worker);
        node_timer_init(&worker->grace, on_queue_grace, worker);
    }
    return 0;
}

static void clear_part(struct rp_node *node)
{
    while (node->deletes->first != NULL) {
        destroy(node->deletes->first);
    }
    drop_queue(node);
    rp_multimap_clear(&node->deletes->by_path);
    rp_table_clear(&node->deletes->stand_ins);
    size_t cursor = 0;
    for (void *entry; (entry = rp_table_next(&node->deletes->outdated, &cursor)) != NULL;) {
        rp_file_entry_release(entry);
    }
    rp_table_clear(&node->deletes->outdated);
}

const struct node_part NODE_DELETE_PART = {sizeof(struct node_deletes), init_part, clear_part};
