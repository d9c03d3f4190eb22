#include "protocol/node/files/node_files.h"
#include "protocol/node/files/node_presence.h"
#include "protocol/node/flush/node_flush_internal.h"
#include "protocol/raft/generation.h"
#include "protocol/registration/partition.h"
#include "protocol/wire/json.h"
#include "protocol/wire/path.h"

/* Recovers files that an earlier process flushed but never registered (behaviour.md 2).
 *
 * A flush becomes visible in one step, so however that process ended, a visible file is whole.
 *
 * Most of them are found by the disk alone. Once per start, as soon as the manifest is
 * current, the disk is listed. A file in a folder of the database that the manifest
 * neither names nor remembers as deleted was never in it, and is registered like a new
 * one.
 *
 *   read the clean index -> wait -> list -> for each such file: open, hash, register -> save the clean index
 *
 * The copy of a file whose deletion the manifest has forgotten looks the same. So the node saves a *clean index*: the
 * disk holds no copy of a file that was deleted up to that log index. While the manifest remembers all later
 * deletions, an unknown file is a flush. Otherwise it stays as it is, and the clean index does not advance until the
 * file is gone. New flushes get a note meanwhile (node_flush_note.c).
 *
 * To advance the clean index, the disk is listed again whenever a quarter of the manifest's memory has been used.
 * These listings register nothing. */

#define NOTE_NAME      "recovery:clean"
#define NOTE_BYTES_MAX 64
#define RETRY_NS       RP_NS_PER_S

enum phase { STARTING, WAITING, ASKING, LISTING, READING, SAVING, DONE };

struct unregistered_file {
    struct unregistered_file *next;
    struct rp_view path;
};

struct node_recovery {
    struct rp_node *node;
    enum phase phase;
    bool is_again;       /* another listing must register files */
    bool is_registering; /* the current listing registers files */
    bool is_stopped;
    bool knows_clean_index; /* the read at the start has succeeded, or found no note */
    bool knows_log;         /* the manifest has reached barrier_index */
    struct node_call call;
    struct node_note note;
    struct rp_timer retry_timer;
    struct node_consensus_call index_call;
    uint64_t barrier_index; /* the leader's read index, used if catch-up provides none */
    uint64_t clean_index;   /* as saved on the disk; 0 until it is read or written */
    uint64_t listed_index;  /* the clean index that the current listing has found so far */
    size_t removal_count;   /* entries that were deleted or replaced since the last listing began */
    struct rp_buffer cursor;
    struct rp_arena arena; /* holds the list of files */
    struct unregistered_file *first, **end;
    struct rp_hash *hash;
    struct rp_store_stat stat;
    rp_store_handle reader;
    uint64_t offset_bytes;
};

struct recovery_note {
    uint64_t clean_index;
};
static const struct rp_json_field NOTE_FIELDS[] = {
    {RP_JSON_FIELD(struct recovery_note, clean_index, "clean_index", RP_JSON_UINT)},
};
static const struct rp_json_shape NOTE_SHAPE = RP_JSON_SHAPE(struct recovery_note, NOTE_FIELDS);

static bool is_done_or_stopped(const struct node_recovery *recovery)
{
    return recovery->phase == DONE || recovery->node->phase != NODE_RUNNING;
}

static size_t removals_per_listing(const struct rp_node *node)
{
    return node->traits->limits.deletion_memory / 4;
}

/* The delay lets the copies of the latest deletions go first. */
static void schedule_listing_if_due(struct node_recovery *recovery)
{
    struct rp_node *node = recovery->node;
    if (recovery->phase == DONE && recovery->knows_log && !recovery->is_stopped &&
        recovery->removal_count >= removals_per_listing(node) &&
        !rp_timer_is_armed(&recovery->retry_timer)) {
        node_arm_after(node, &recovery->retry_timer, 2 * RP_DELETE_GRACE_NS);
    }
}

static void finish_recovery(struct node_recovery *recovery)
{
    recovery->phase = DONE;
    recovery->is_registering = false;
    recovery->first = NULL;
    rp_arena_clear(&recovery->arena);
    rp_buffer_clear(&recovery->cursor);
    rp_hash_close(recovery->hash);
    recovery->hash = NULL;
    if (recovery->is_again && recovery->node->phase == NODE_RUNNING) {
        node_recovery_again(recovery->node);
    }
    schedule_listing_if_due(recovery);
}
#define finish_recovery(recovery)                                                                  \
    (RP_DECIDE_IF((recovery)->node->observer, !(recovery)->node->is_dead,                          \
                  .text = "finishes its search for unregistered files"),                           \
     finish_recovery(recovery))

/* Retries soon from the same position, after a disk error or while the registrar's queue is full. */
static void schedule_retry(struct node_recovery *recovery)
{
    node_arm_after(recovery->node, &recovery->retry_timer, RETRY_NS);
}

/* ---- Saving the clean index ----------------------------------------------------------------------- */

/* After a failure the former index is still true. */
static void on_clean_index_saved(void *owner, int error)
{
    struct node_recovery *recovery = owner;
    if (!is_done_or_stopped(recovery)) {
        recovery->clean_index = error == 0 ? recovery->listed_index : 0;
        finish_recovery(recovery);
    }
}

/* Returns true if the index would hide an unregistered flush from the next process. A listing can lower the index. */
static bool would_hide_flushes(const struct node_recovery *recovery)
{
    const struct rp_node *node = recovery->node;
    return recovery->listed_index < rp_manifest_forgotten_index(node->manifest) &&
           (node_flush_is_storing(node) || !rp_registrar_is_idle(node->flushes->registrar));
}

/* Nothing is written while the manifest is far from forgetting anything. */
static void save_clean_index(struct node_recovery *recovery)
{
    struct rp_node *node = recovery->node;
    if (recovery->is_registering && rp_manifest_forgotten_index(node->manifest) == 0 &&
        rp_manifest_deletion_count(node->manifest) < removals_per_listing(node)) {
        finish_recovery(recovery);
        return;
    }
    recovery->phase = SAVING;
    recovery->is_registering = false;
    if (recovery->listed_index < recovery->clean_index) {
        recovery->clean_index = recovery->listed_index; /* later flushes may need a note */
    }
    if (would_hide_flushes(recovery)) {
        schedule_retry(recovery);
        return;
    }
    struct rp_buffer *json = &recovery->note.text;
    rp_buffer_reset(json);
    int error = rp_json_encode_object(&NOTE_SHAPE, 0,
                                      &(struct recovery_note){recovery->listed_index}, json);
    if (error == 0) {
        error = node_note_write(&recovery->note, rp_view_text(NOTE_NAME), rp_buffer_view(json),
                                on_clean_index_saved);
    }
    if (error != 0) {
        finish_recovery(recovery);
    }
}

/* ---- Registering ---------------------------------------------------------------------------------- */

static bool is_unregistered(const struct rp_node *node, struct rp_view path)
{
    struct rp_partition partition;
    return node->file_facts[NODE_FILE_IS_UNHEARD_OF](node, path) &&
           node_file_ask(node, NODE_USE_REGISTER, path) == NODE_FILE_FREE &&
           rp_partition_parse_path(path, &partition) &&
           rp_path_admit(node->traits, path) == RP_PATH_OK && rp_utf8_is_valid(path);
}

static void open_next_unregistered_file(struct node_recovery *recovery);

static int register_file(struct node_recovery *recovery)
{
    struct rp_node *node = recovery->node;
    struct rp_partition partition;
    char sha256[RP_SHA256_HEX];
    rp_hash_finish(recovery->hash, sha256);
    if (!is_unregistered(node, recovery->first->path) ||
        !rp_partition_parse_path(recovery->first->path, &partition)) {
        return 0; /* it is registered already */
    }
    /* A copy may still await its removal when the manifest has forgotten the deletion. */
    if (node_delete_is_pending(node, recovery->first->path, rp_view_make(sha256, sizeof sha256))) {
        return 0;
    }
    struct rp_file_record record = {
        .path = recovery->first->path,
        .sha256 = rp_view_make(sha256, sizeof sha256),
        .size_bytes = (int64_t)recovery->stat.size_bytes,
        .database = partition.database,
        .measurement = partition.measurement,
        .partition_time = partition.time,
        .origin_node_id = node_id(node),
        .tier = rp_view_text("hot"),
        .created_at = node_flush_creation_time(&recovery->stat, node_wall_ns(node)),
        /* In a forced cluster, other nodes may register their copies of the same undone file. */
        .needs_new_path = rp_history_of(rp_manifest_applied_index(node->manifest)) != 0,
    };
    node_presence_stored(node, &record, &recovery->stat);
    return node_registrar_queue(node, &record, false, NULL);
}

static void close_file_and_continue(struct node_recovery *recovery, int error)
{
    node_read_close(recovery->node, &recovery->reader);
    if (is_done_or_stopped(recovery)) {
        return;
    }
    if (error != 0 && error != RP_ERR_NOT_FOUND) {
        schedule_retry(recovery);
        return;
    }
    recovery->first = recovery->first->next;
    node_registrar_run(recovery->node);
    open_next_unregistered_file(recovery);
}

static void hash_next_chunk(struct node_recovery *recovery);

static void on_read(void *owner, int error)
{
    struct node_recovery *recovery = owner;
    struct rp_chunk chunk = recovery->call.request.chunk;
    if (error != 0 || is_done_or_stopped(recovery) || chunk.length_bytes == 0) {
        close_file_and_continue(recovery, error); /* a file that has shrunk is a different file */
        return;
    }
    rp_hash_update(recovery->hash, chunk);
    recovery->offset_bytes += chunk.length_bytes;
    hash_next_chunk(recovery);
}

static void hash_next_chunk(struct node_recovery *recovery)
{
    uint64_t left_bytes = recovery->stat.size_bytes - recovery->offset_bytes;
    if (left_bytes == 0) {
        close_file_and_continue(recovery, register_file(recovery));
        return;
    }
    node_read_next(recovery->node, node_call_begin_hashed(&recovery->call, on_read, recovery->hash),
                   recovery->reader, recovery->offset_bytes, left_bytes);
}

/* The stat runs after the open, so the opened file either has this mtime or has been replaced or removed since. */
static void on_stat_done(void *owner, int error)
{
    struct node_recovery *recovery = owner;
    recovery->stat = recovery->call.request.stat;
    if (error != 0 || is_done_or_stopped(recovery)) {
        close_file_and_continue(recovery, error);
        return;
    }
    rp_hash_begin(recovery->hash);
    recovery->offset_bytes = 0;
    hash_next_chunk(recovery);
}

static void on_opened(void *owner, int error)
{
    struct node_recovery *recovery = owner;
    recovery->reader = error == 0 ? recovery->call.request.handle : 0;
    if (error != 0 || is_done_or_stopped(recovery)) {
        close_file_and_continue(recovery, error);
        return;
    }
    NODE_STORE(stat, &recovery->call, on_stat_done, recovery->first->path);
}

static void open_next_unregistered_file(struct node_recovery *recovery)
{
    struct rp_node *node = recovery->node;
    while (recovery->first != NULL && !is_unregistered(node, recovery->first->path)) {
        recovery->first = recovery->first->next;
    }
    if (recovery->first == NULL) {
        save_clean_index(recovery);
    } else if (!node_registrar_has_room(node, 1) ||
               (recovery->hash == NULL && node_hash_open(node, &recovery->hash) != 0)) {
        schedule_retry(recovery);
    } else {
        NODE_STORE(read_open, &recovery->call, on_opened, recovery->first->path);
    }
}

/* ---- Judging unknown files ------------------------------------------------------------------------ */

/* The manifest must remember the deletion of every file that may still have a copy on this disk. */
bool node_recovery_can_find_flushes(const struct rp_node *node)
{
    return rp_manifest_forgotten_index(node->manifest) <= node->flushes->recovery->clean_index;
}

static void report_files_in_doubt(struct node_recovery *recovery)
{
    node_log(recovery->node, RP_LOG_WARN,
             "files stay unregistered: the manifest no longer records whether they were deleted");
    for (const struct unregistered_file *file = recovery->first; file != NULL; file = file->next) {
        if (is_unregistered(recovery->node, file->path)) {
            NODE_SEE(recovery->node, .kind = RP_SEE_REGISTER_DONE, .error = RP_ERR_FORGOTTEN,
                     .path = file->path, .lsn = recovery->clean_index,
                     .value = RP_REGISTER_REFUSED);
        }
    }
}

/* A malformed note counts as index 0. Errors: RP_ERR_NOMEM. */
static int decode_clean_index(struct node_recovery *recovery)
{
    struct recovery_note note = {0};
    int error = rp_json_decode_object(&NOTE_SHAPE, 0, rp_buffer_view(&recovery->note.text),
                                      &recovery->arena, &note);
    recovery->clean_index = error == 0 ? note.clean_index : 0;
    return error == RP_ERR_NOMEM ? error : 0;
}

static void on_clean_index_read(void *owner, int error)
{
    struct node_recovery *recovery = owner;
    if (is_done_or_stopped(recovery)) {
        return;
    }
    recovery->clean_index = 0;
    error = error == 0 ? decode_clean_index(recovery) : error;
    if (recovery->phase == STARTING) {
        recovery->knows_clean_index = error == 0 || error == RP_ERR_NOT_FOUND;
        recovery->phase = WAITING;
        node_recovery_run(recovery->node);
    } else if (error != 0 && error != RP_ERR_NOT_FOUND && error != RP_ERR_TOO_LARGE) {
        schedule_retry(recovery);
    } else if (!node_recovery_can_find_flushes(recovery->node)) {
        if (recovery->is_registering) {
            report_files_in_doubt(recovery);
        }
        finish_recovery(recovery);
    } else if (recovery->is_registering) {
        recovery->phase = READING;
        open_next_unregistered_file(recovery);
    } else {
        save_clean_index(recovery);
    }
}

/* ---- Listing -------------------------------------------------------------------------------------- */

/* Keeps the clean index below the deletion of a path whose copy is on the disk, or may still be pulled. */
static void account_for_copy(struct node_recovery *recovery, struct rp_view path)
{
    uint64_t index = rp_manifest_deletion(recovery->node->manifest, path);
    if (index != 0 && index <= recovery->listed_index) {
        recovery->listed_index = index - 1;
    }
}

/* Returns true if the file at a path that the manifest does not know is being overwritten, or is a rewrite or the
 * output of a merge. It may be a deleted file or descend from one, and would look like a new one afterwards. */
static bool may_become_unregistered(const struct rp_node *node, struct rp_view path)
{
    const struct rp_file_record *pending = rp_registrar_pending(node->flushes->registrar, path);
    return (pending == NULL ? node->file_facts[NODE_FILE_IS_STORED](node, path) ||
                                  node->file_facts[NODE_FILE_IS_OUTPUT](node, path)
                            : pending->lineage.hashes.length_bytes != 0) &&
           node->file_facts[NODE_FILE_IS_UNHEARD_OF](node, path);
}

static int add_unregistered_file(struct node_recovery *recovery,
                                 const struct rp_store_list_item *item)
{
    struct unregistered_file *file = rp_arena_allocate(&recovery->arena, sizeof *file);
    if (file == NULL) {
        return RP_ERR_NOMEM;
    }
    *file = (struct unregistered_file){0};
    int error = rp_arena_copy(&recovery->arena, item->path, &file->path);
    if (error == 0) {
        *recovery->end = file;
        recovery->end = &file->next;
    }
    return error;
}
#define add_unregistered_file(recovery, item)                                                      \
    (RP_DECIDE((recovery)->node->observer, .text = "finds $file unregistered on its disk",         \
               .path = (item)->path),                                                              \
     add_unregistered_file(recovery, item))

static int collect_unregistered_files(struct node_recovery *recovery,
                                      const struct rp_store_request *page)
{
    int error = 0;
    for (size_t i = 0; error == 0 && i < page->item_count; i += 1) {
        account_for_copy(recovery, page->items[i].path);
        if (is_unregistered(recovery->node, page->items[i].path) ||
            may_become_unregistered(recovery->node, page->items[i].path)) {
            error = add_unregistered_file(recovery, &page->items[i]);
        }
    }
    if (error == 0 && page->item_count > 0) {
        error = rp_buffer_set(&recovery->cursor, page->items[page->item_count - 1].path);
    }
    return error;
}

static void list_next_page(struct node_recovery *recovery);

static void begin_disk_listing(struct node_recovery *recovery)
{
    recovery->phase = LISTING;
    recovery->knows_log = true;
    recovery->is_registering = recovery->is_registering || recovery->is_again;
    recovery->is_again = false;
    recovery->removal_count = 0;
    recovery->listed_index = rp_manifest_applied_index(recovery->node->manifest);
    const struct rp_file_entry *source = NULL;
    while ((source = node_file_next_stand_in(recovery->node, source)) != NULL) {
        account_for_copy(recovery, source->path);
    }
    recovery->first = NULL;
    recovery->end = &recovery->first;
    rp_arena_reset(&recovery->arena);
    rp_buffer_reset(&recovery->cursor);
    list_next_page(recovery);
}

static void on_listed(void *owner, int error)
{
    struct node_recovery *recovery = owner;
    const struct rp_store_request *page = &recovery->call.request;
    if (is_done_or_stopped(recovery)) {
        return;
    }
    error = error == 0 ? collect_unregistered_files(recovery, page) : error;
    if (error != 0) { /* the disk may recover soon, so start over */
        schedule_retry(recovery);
    } else if (page->has_more && page->item_count > 0) {
        list_next_page(recovery);
    } else if (recovery->first == NULL) {
        save_clean_index(recovery);
    } else {
        node_note_read(&recovery->note, rp_view_text(NOTE_NAME), on_clean_index_read);
    }
}

static void list_next_page(struct node_recovery *recovery)
{
    NODE_STORE(list, &recovery->call, on_listed, rp_view_make(NULL, 0),
               rp_buffer_view(&recovery->cursor), recovery->node->traits->limits.page_size);
}

/* ---- Waiting -------------------------------------------------------------------------------------- */

static void on_read_index(void *owner, int error)
{
    struct node_recovery *recovery = owner;
    if (is_done_or_stopped(recovery)) {
        return;
    }
    recovery->phase = WAITING;
    recovery->barrier_index = error == 0 ? recovery->index_call.request.index : 0;
    if (error != 0) {
        schedule_retry(recovery);
    } else {
        node_recovery_run(recovery->node);
    }
}

void node_recovery_run(struct rp_node *node)
{
    struct node_recovery *recovery = node->flushes->recovery;
    if (recovery->phase != WAITING || is_done_or_stopped(recovery) ||
        rp_timer_is_armed(&recovery->retry_timer) ||
        node->file_facts[NODE_FILE_IS_UNCERTAIN](node, rp_view_make(NULL, 0)) ||
        node_file_ask(node, NODE_USE_REGISTER, rp_view_make(NULL, 0)) != NODE_FILE_FREE) {
        return;
    }
    /* Without catch-up, nothing else checks whether the manifest is current. */
    if (!rp_readiness_has_barrier(node->readiness) && recovery->barrier_index == 0) {
        recovery->phase = ASKING;
        NODE_CONSENSUS(read_index, &recovery->index_call, node_now(node) + RP_PROPOSE_TIMEOUT_NS);
    } else if (rp_manifest_applied_index(node->manifest) >= recovery->barrier_index) {
        begin_disk_listing(recovery);
    }
}

static void on_retry(void *context)
{
    struct node_recovery *recovery = context;
    switch (recovery->phase) {
    case WAITING: node_recovery_run(recovery->node); break;
    case DONE:
    case LISTING: begin_disk_listing(recovery); break;
    case READING: open_next_unregistered_file(recovery); break;
    case SAVING: save_clean_index(recovery); break;
    case STARTING:
    case ASKING: break;
    }
}

/* ---- Creation and shutdown ------------------------------------------------------------------------ */

void node_recovery_start(struct rp_node *node)
{
    struct node_recovery *recovery = node->flushes->recovery;
    if (node_flush_recovers_on_restart(node)) {
        recovery->phase = STARTING;
        recovery->is_again = true;
        node_note_read(&recovery->note, rp_view_text(NOTE_NAME), on_clean_index_read);
    }
}

void node_recovery_again(struct rp_node *node)
{
    struct node_recovery *recovery = node->flushes->recovery;
    recovery->is_again = true;
    if (recovery->phase == DONE && !recovery->is_stopped && node->phase == NODE_RUNNING) {
        recovery->phase = node_flush_recovers_on_restart(node) ? WAITING : DONE;
        node_kick(node);
    }
}

void node_recovery_stop(struct rp_node *node)
{
    struct node_recovery *recovery = node->flushes->recovery;
    recovery->phase = DONE;
    recovery->is_stopped = true;
    node_disarm(node, &recovery->retry_timer);
    node_call_cancel(&recovery->call);
    node_call_cancel(&recovery->note.call);
}

void node_recovery_count_removal(struct rp_node *node)
{
    node->flushes->recovery->removal_count += 1;
    schedule_listing_if_due(node->flushes->recovery);
}

void node_recovery_stand_in_pulled(struct rp_node *node, struct rp_view path)
{
    struct node_recovery *recovery = node->flushes->recovery;
    account_for_copy(recovery, path);
    if (recovery->phase == DONE && node->phase == NODE_RUNNING &&
        recovery->listed_index < recovery->clean_index) {
        node_disarm(node, &recovery->retry_timer);
        save_clean_index(recovery);
    }
}

bool node_recovery_has_replayed_log(const struct rp_node *node)
{
    return rp_readiness_has_barrier(node->readiness) || node->flushes->recovery->knows_log;
}

bool node_recovery_is_idle(const struct rp_node *node)
{
    const struct node_recovery *recovery = node->flushes->recovery;
    return recovery->phase == DONE || !(recovery->is_registering || recovery->is_again);
}

/* A flush has no note if the deletion of its path was forgotten, but a start may replay that deletion. */
static bool is_unjudged(const struct rp_node *node, struct rp_view path)
{
    return !node_recovery_is_idle(node) && node->file_facts[NODE_FILE_IS_UNHEARD_OF](node, path);
}

static bool may_be_deleted(const struct rp_node *node, struct rp_view path)
{
    const struct node_recovery *recovery = node->flushes->recovery;
    return node_flush_recovers_on_restart(node) &&
           (!recovery->knows_clean_index ||
            rp_manifest_applied_index(node->manifest) < recovery->clean_index) &&
           node->file_facts[NODE_FILE_IS_UNCERTAIN](node, path);
}

bool node_recovery_is_using_disk(const struct rp_node *node)
{
    const struct node_recovery *recovery = node->flushes->recovery;
    return recovery->call.is_in_flight || recovery->note.call.is_in_flight;
}

static int init_part(struct rp_node *node, void *state)
{
    struct node_recovery *recovery = state;
    node->flushes->recovery = recovery;
    node->file_facts[NODE_FILE_IS_UNJUDGED] = is_unjudged;
    node->file_facts[NODE_FILE_MAY_BE_DELETED] = may_be_deleted;
    recovery->node = node;
    recovery->phase = DONE;
    node_call_init(&recovery->call, node, recovery);
    node_consensus_call_init(&recovery->index_call, node, on_read_index, recovery);
    node_note_init(&recovery->note, node, NOTE_BYTES_MAX, recovery);
    node_timer_init(&recovery->retry_timer, on_retry, recovery);
    rp_buffer_init(&recovery->cursor, node->ports.alloc, RP_FRAME_LENGTH_MAX);
    rp_arena_init(&recovery->arena, node->ports.alloc);
    return 0;
}

static void clear_part(struct rp_node *node)
{
    struct node_recovery *recovery = node->flushes->recovery;
    recovery->is_stopped = true;
    finish_recovery(recovery);
    node_note_clear(&recovery->note);
}

const struct node_part NODE_RECOVERY_PART = {sizeof(struct node_recovery), init_part, clear_part};
