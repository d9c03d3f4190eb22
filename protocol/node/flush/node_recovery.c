#include "protocol/node/files/node_files.h"
#include "protocol/node/files/node_presence.h"
#include "protocol/node/flush/node_flush_internal.h"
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
 *   wait -> list -> for each such file: open, hash, register -> done
 *
 * This is safe only if no deletion was forgotten since the snapshot on this disk was made: copies of what was
 * deleted before that are gone. If one was forgotten, or an older release kept the log, an unknown file may be
 * the copy of a deleted one. It stays as it is, and a saved cutoff mtime makes later starts skip such files
 * too. The mtimes come from clocks that may be wrong, but the cutoff can at worst keep a file from being
 * registered. */

#define NOTE_NAME      "recovery:unknown"
#define NOTE_BYTES_MAX 64
#define RETRY_NS       RP_NS_PER_S

enum phase { WAITING, ASKING, LISTING, NOTING, READING, DONE };

struct unregistered_file {
    struct unregistered_file *next;
    struct rp_view path;
    int64_t mtime_unix_ns;
};

struct node_recovery {
    struct rp_node *node;
    enum phase phase;
    bool is_again;  /* list the disk again: the manifest lost files during this listing */
    bool knows_log; /* the manifest has reached barrier_index */
    struct node_call call;
    struct node_note note;
    struct rp_timer retry_timer;
    struct node_consensus_call index_call;
    uint64_t known_index;   /* the index of the snapshot at the start, or 0 */
    uint64_t barrier_index; /* the leader's read index, used if catch-up provides none */
    int64_t left_unix_ns;   /* files with an mtime up to this are not recovered */
    struct rp_buffer cursor;
    struct rp_arena arena; /* holds the list of files */
    struct unregistered_file *first, **end;
    struct rp_hash *hash;
    struct rp_store_stat stat;
    rp_store_handle reader;
    uint64_t offset_bytes;
};

struct recovery_cutoff {
    int64_t left_unix_ns;
};
static const struct rp_json_field NOTE_FIELDS[] = {
    {RP_JSON_FIELD(struct recovery_cutoff, left_unix_ns, "left_unix_ns", RP_JSON_INT)},
};
static const struct rp_json_shape NOTE_SHAPE = RP_JSON_SHAPE(struct recovery_cutoff, NOTE_FIELDS);

static bool is_done_or_stopped(const struct node_recovery *recovery)
{
    return recovery->phase == DONE || recovery->node->phase != NODE_RUNNING;
}

static void finish_recovery(struct node_recovery *recovery)
{
    recovery->phase = DONE;
    recovery->first = NULL;
    rp_arena_clear(&recovery->arena);
    rp_buffer_clear(&recovery->cursor);
    rp_hash_close(recovery->hash);
    recovery->hash = NULL;
    if (recovery->is_again && recovery->node->phase == NODE_RUNNING) {
        node_recovery_again(recovery->node);
    }
}

/* Retries soon from the same position, after a disk error or while the registrar's queue is full. */
static void schedule_retry(struct node_recovery *recovery)
{
    node_arm_after(recovery->node, &recovery->retry_timer, RETRY_NS);
}

/* ---- Registering ---------------------------------------------------------------------------------- */

static bool is_unregistered(const struct rp_node *node, struct rp_view path)
{
    struct rp_partition partition;
    return node->file_facts[NODE_FILE_IS_UNHEARD_OF](node, path) &&
           node_file_ask(node, NODE_USE_REGISTER, path) == NODE_FILE_FREE &&
           rp_partition_parse_path(path, &partition) &&
           rp_path_admit(node->traits, path) == RP_PATH_OK && rp_path_is_utf8(path);
}

static void open_next_unregistered_file(struct node_recovery *recovery);

/* Uses the file's mtime as its creation time, so that every process would send the same registration. */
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
    struct rp_file_record record = {
        .path = recovery->first->path,
        .sha256 = rp_view_make(sha256, sizeof sha256),
        .size_bytes = (int64_t)recovery->stat.size_bytes,
        .database = partition.database,
        .measurement = partition.measurement,
        .partition_time = partition.time,
        .origin_node_id = node_id(node),
        .tier = rp_view_text("hot"),
        .created_at = node_wall_time_of(recovery->stat.mtime_unix_ns),
    };
    node_presence_stored(node, &record, &recovery->stat);
    return node_registrar_queue(node, &record, false);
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

static bool ensure_hasher_open(struct node_recovery *recovery)
{
    return recovery->hash != NULL || node_hash_open(recovery->node, &recovery->hash) == 0;
}

static void open_next_unregistered_file(struct node_recovery *recovery)
{
    struct rp_node *node = recovery->node;
    while (recovery->first != NULL && (recovery->first->mtime_unix_ns <= recovery->left_unix_ns ||
                                       !is_unregistered(node, recovery->first->path))) {
        recovery->first = recovery->first->next;
    }
    if (recovery->first == NULL) {
        finish_recovery(recovery);
    } else if (!node_registrar_has_room(node, 1) || !ensure_hasher_open(recovery)) {
        schedule_retry(recovery);
    } else {
        NODE_STORE(read_open, &recovery->call, on_opened, recovery->first->path);
    }
}

/* ---- The note ------------------------------------------------------------------------------------- */

/* Returns true if the manifest remembers every deletion since the snapshot at `known_index`. Older deletions do not
 * matter: their files were removed from this disk before that snapshot was written. */
static bool has_full_deletion_history(const struct node_recovery *recovery)
{
    uint64_t forgotten_index = rp_manifest_forgotten_index(recovery->node->manifest);
    return forgotten_index == 0 || forgotten_index < recovery->known_index;
}

static void on_cutoff_saved(void *owner, int error)
{
    struct node_recovery *recovery = owner;
    if (!is_done_or_stopped(recovery)) {
        if (error != 0) {
            schedule_retry(recovery);
        } else {
            finish_recovery(recovery);
        }
    }
}

static void skip_files_and_save_cutoff(struct node_recovery *recovery)
{
    struct rp_node *node = recovery->node;
    struct rp_buffer json;
    for (const struct unregistered_file *file = recovery->first; file != NULL; file = file->next) {
        if (file->mtime_unix_ns > recovery->left_unix_ns) {
            recovery->left_unix_ns = file->mtime_unix_ns;
        }
    }
    node_log(node, RP_LOG_WARN,
             "files stay unregistered: the manifest no longer records whether they were deleted");
    rp_buffer_init(&json, node->ports.alloc, NOTE_BYTES_MAX);
    int error = rp_json_encode_object(&NOTE_SHAPE, 0,
                                      &(struct recovery_cutoff){recovery->left_unix_ns}, &json);
    if (error == 0) {
        error = node_note_write(&recovery->note, rp_view_text(NOTE_NAME), rp_buffer_view(&json),
                                on_cutoff_saved);
    }
    rp_buffer_clear(&json);
    if (error != 0) {
        schedule_retry(recovery);
    }
}

/* Returns the saved mtime up to which files are not recovered, or INT64_MIN if the note cannot be decoded. */
static int64_t decode_cutoff_time(struct node_recovery *recovery)
{
    struct recovery_cutoff note = {INT64_MIN};
    struct rp_arena arena;
    rp_arena_init(&arena, recovery->node->ports.alloc);
    int error =
        rp_json_decode_object(&NOTE_SHAPE, 0, rp_buffer_view(&recovery->note.text), &arena, &note);
    rp_arena_clear(&arena);
    return error == 0 ? note.left_unix_ns : INT64_MIN;
}

static void on_cutoff_file_read(void *owner, int error)
{
    struct node_recovery *recovery = owner;
    if (is_done_or_stopped(recovery)) {
        return;
    }
    if (error != 0 && error != RP_ERR_NOT_FOUND && error != RP_ERR_TOO_LARGE) {
        schedule_retry(recovery);
        return;
    }
    recovery->left_unix_ns = error == 0 ? decode_cutoff_time(recovery) : INT64_MIN;
    if (has_full_deletion_history(recovery)) {
        recovery->phase = READING;
        open_next_unregistered_file(recovery);
    } else {
        recovery->phase = NOTING;
        skip_files_and_save_cutoff(recovery);
    }
}

/* ---- Listing -------------------------------------------------------------------------------------- */

static int add_unregistered_file(struct node_recovery *recovery,
                                 const struct rp_store_list_item *item)
{
    struct unregistered_file *file = rp_arena_allocate(&recovery->arena, sizeof *file);
    if (file == NULL) {
        return RP_ERR_NOMEM;
    }
    *file = (struct unregistered_file){.mtime_unix_ns = item->mtime_unix_ns};
    int error = rp_arena_copy(&recovery->arena, item->path, &file->path);
    if (error == 0) {
        *recovery->end = file;
        recovery->end = &file->next;
    }
    return error;
}

static int collect_unregistered_files(struct node_recovery *recovery,
                                      const struct rp_store_request *page)
{
    int error = 0;
    for (size_t i = 0; error == 0 && i < page->item_count; i += 1) {
        if (is_unregistered(recovery->node, page->items[i].path)) {
            error = add_unregistered_file(recovery, &page->items[i]);
        }
    }
    rp_buffer_reset(&recovery->cursor);
    if (error == 0 && page->item_count > 0) {
        error = rp_buffer_append(&recovery->cursor, page->items[page->item_count - 1].path);
    }
    return error;
}

static void list_next_page(struct node_recovery *recovery);

static void begin_disk_listing(struct node_recovery *recovery)
{
    recovery->phase = LISTING;
    recovery->knows_log = true;
    recovery->is_again = false;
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
        finish_recovery(recovery);
    } else {
        node_note_read(&recovery->note, rp_view_text(NOTE_NAME), on_cutoff_file_read);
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

static void request_read_index(struct node_recovery *recovery)
{
    struct rp_node *node = recovery->node;
    recovery->phase = ASKING;
    NODE_CONSENSUS(read_index, &recovery->index_call, node_now(node) + RP_PROPOSE_TIMEOUT_NS);
}

void node_recovery_run(struct rp_node *node)
{
    struct node_recovery *recovery = node->flushes->recovery;
    if (recovery->phase != WAITING || is_done_or_stopped(recovery) ||
        rp_timer_is_armed(&recovery->retry_timer) ||
        node_file_ask(node, NODE_USE_REGISTER, rp_view_make(NULL, 0)) != NODE_FILE_FREE) {
        return;
    }
    /* Without catch-up, nothing else checks whether the manifest is current. */
    bool is_told = rp_readiness_has_barrier(node->readiness) || recovery->barrier_index != 0;
    if (!is_told) {
        request_read_index(recovery);
    } else if (rp_manifest_applied_index(node->manifest) >= recovery->barrier_index) {
        begin_disk_listing(recovery);
    }
}

static void on_retry(void *context)
{
    struct node_recovery *recovery = context;
    switch (recovery->phase) {
    case WAITING: node_recovery_run(recovery->node); break;
    case LISTING: begin_disk_listing(recovery); break;
    case NOTING: skip_files_and_save_cutoff(recovery); break;
    case READING: open_next_unregistered_file(recovery); break;
    case ASKING:
    case DONE: break;
    }
}

/* ---- Creation and shutdown ------------------------------------------------------------------------ */

void node_recovery_start(struct rp_node *node)
{
    struct node_recovery *recovery = node->flushes->recovery;
    if (node_flush_recovers_on_restart(node)) {
        recovery->phase = WAITING;
    }
}

void node_recovery_again(struct rp_node *node)
{
    struct node_recovery *recovery = node->flushes->recovery;
    recovery->is_again = true;
    if (recovery->phase == DONE && node->phase == NODE_RUNNING) {
        node_recovery_start(node);
        node_kick(node);
    }
}

void node_recovery_stop(struct rp_node *node)
{
    struct node_recovery *recovery = node->flushes->recovery;
    recovery->phase = DONE;
    node_disarm(node, &recovery->retry_timer);
    node_call_cancel(&recovery->call);
    node_call_cancel(&recovery->note.call);
}

/* A restore before any leader is known comes from the snapshot on this disk. */
void node_recovery_on_restore(struct rp_node *node)
{
    if (!node_consensus_status(node).has_leader) {
        node->flushes->recovery->known_index = rp_manifest_applied_index(node->manifest);
    }
}

bool node_recovery_has_replayed_log(const struct rp_node *node)
{
    return rp_readiness_has_barrier(node->readiness) || node->flushes->recovery->knows_log;
}

bool node_recovery_is_idle(const struct rp_node *node)
{
    return node->flushes->recovery->phase == DONE;
}

static int init_part(struct rp_node *node, void *state)
{
    struct node_recovery *recovery = state;
    node->flushes->recovery = recovery;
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
    recovery->is_again = false;
    finish_recovery(recovery);
    node_note_clear(&recovery->note);
}

const struct node_part NODE_RECOVERY_PART = {sizeof(struct node_recovery), init_part, clear_part};
