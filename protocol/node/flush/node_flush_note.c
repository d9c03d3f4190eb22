#include "protocol/base/list.h"
#include "protocol/node/files/node_files.h"
#include "protocol/node/files/node_presence.h"
#include "protocol/node/flush/node_flush_internal.h"
#include "protocol/registration/partition.h"
#include "protocol/wire/path.h"

/* Notes of flushes (behaviour.md 2).
 *
 * The next process must register all flushed files, even after a crash. It finds new files by looking at its disk
 * (node_recovery.c). But for a path that was used before, it could not tell an unregistered version from an old
 * copy. So before such a version is renamed into place, a small state file (a note) describes it. The next process
 * compares the note with the disk, and hands a matching file to the registrar.
 *
 *   flush -> note -> file -> registrar: registered, or overtaken -> remove the note
 *   start -> read a note -> is that version on the disk? -> registrar, or remove the note -> the next one */

#define RETRY_NS       RP_NS_PER_S
#define READ_PAUSE_NS  (250 * RP_NS_PER_MS)
#define READ_COUNT_MAX 2400

/* A flush note on the disk, which records a flushed file until that file is registered. */
struct tracked_flush_note {
    struct tracked_flush_note *previous, *next;
    bool is_over; /* the note is no longer needed */
    char name[RP_FLUSH_NOTE_NAME_BYTES];
};

struct node_flush_notes {
    struct rp_node *node;
    struct tracked_flush_note *noted;  /* owned list */
    struct tracked_flush_note *tidied; /* the note that is being removed */
    struct node_call tidy_call;
    struct rp_timer tidy_timer;

    /* The state for reading the notes of an earlier process. */
    bool is_unread;
    unsigned failed_count; /* failed reads */
    struct rp_timer retry_timer;
    struct node_call call;
    struct rp_buffer cursor; /* the name of the current note */
    struct node_note note;
    struct rp_arena arena; /* holds `left` */
    struct rp_flush_note left;
    const struct rp_file_entry *checked; /* owned reference */
    bool is_written_over;                /* a flush has replaced `checked` since its check began */
    struct node_check check;
};

/* ---- Notes of this process ------------------------------------------------------------------------ */

/* A note is needed if another version of the path is or may come to be in the manifest, because the path alone then does
 * not show which is on the disk. It is also needed if the path does not name the file's database and measurement, if
 * the file came in a signed control request, or if it could be mistaken for a merge's output or a deleted file. */
bool node_flush_needs_note(const struct rp_node *node, const struct rp_flush_request *request,
                           bool follows_flush)
{
    struct rp_partition partition;
    return node->traits->flush_recovery == RP_FLUSH_RECOVERY_FROM_DISK &&
           (request->request_id != 0 || !rp_readiness_has_barrier(node->readiness) ||
            !node_recovery_can_find_flushes(node) ||
            !node->file_facts[NODE_FILE_IS_UNHEARD_OF](node, request->path) ||
            node_registrar_pending(node, request->path) != NULL || follows_flush ||
            node->flushes->notes->is_unread ||
            node->file_facts[NODE_FILE_IS_OUTPUT](node, request->path) ||
            !rp_partition_parse_path(request->path, &partition) ||
            !rp_view_equal(partition.database, request->database) ||
            !rp_view_equal(partition.measurement, request->measurement) ||
            partition.time.unix_s != request->partition_time.unix_s);
}

static struct tracked_flush_note *find_note_by_name(struct node_flush_notes *notes,
                                                    const char name[RP_FLUSH_NOTE_NAME_BYTES])
{
    struct tracked_flush_note *noted = notes->noted;
    while (noted != NULL && memcmp(noted->name, name, sizeof noted->name) != 0) {
        noted = noted->next;
    }
    return noted;
}

/* Finds or adds the note's list entry. Returns NULL if memory is short; the next process then removes the note. */
static struct tracked_flush_note *find_or_track_note(struct node_flush_notes *notes,
                                                     const char name[RP_FLUSH_NOTE_NAME_BYTES])
{
    struct tracked_flush_note *noted = find_note_by_name(notes, name);
    if (noted == NULL) {
        noted = rp_allocate_zeroed(notes->node->ports.alloc, sizeof *noted);
        if (noted == NULL) {
            return NULL;
        }
        memcpy(noted->name, name, sizeof noted->name);
        RP_LIST_ADD(notes->noted, noted);
    }
    return noted;
}

void node_flush_note_keep(struct rp_node *node, const char name[RP_FLUSH_NOTE_NAME_BYTES])
{
    struct node_flush_notes *notes = node->flushes->notes;
    struct tracked_flush_note *noted = find_note_by_name(notes, name);
    if (noted != NULL) {
        noted->is_over = false;
        if (noted == notes->tidied) {
            node_call_cancel(&notes->tidy_call);
        }
    }
}

void node_flush_noted(struct rp_node *node, const char name[RP_FLUSH_NOTE_NAME_BYTES])
{
    struct tracked_flush_note *noted = find_or_track_note(node->flushes->notes, name);
    if (noted != NULL) {
        noted->is_over = false;
    }
}

static void untrack_note(struct node_flush_notes *notes, struct tracked_flush_note *noted)
{
    RP_LIST_REMOVE(notes->noted, noted);
    rp_release(notes->node->ports.alloc, noted);
}

static void remove_next_obsolete_note(void *context);

/* Continues after a note file was deleted. A note that a new flush has rewritten meanwhile stays in the list. */
static void on_note_removed(void *owner, int error)
{
    struct node_flush_notes *notes = owner;
    struct rp_node *node = notes->node;
    struct tracked_flush_note *noted = notes->tidied;
    notes->tidied = NULL;
    if (node->phase != NODE_RUNNING) {
        return;
    }
    if (error != 0 && error != RP_ERR_NOT_FOUND) {
        node_arm_after(node, &notes->tidy_timer, RETRY_NS);
        return;
    }
    if (noted->is_over) {
        untrack_note(notes, noted);
    }
    remove_next_obsolete_note(notes);
}

/* Removes the notes that are no longer needed, one after another. */
static void remove_next_obsolete_note(void *context)
{
    struct node_flush_notes *notes = context;
    struct tracked_flush_note *noted = notes->noted;
    while (noted != NULL && !noted->is_over) {
        noted = noted->next;
    }
    if (noted != NULL && notes->tidied == NULL && !rp_timer_is_armed(&notes->tidy_timer) &&
        notes->node->phase == NODE_RUNNING) {
        notes->tidied = noted;
        NODE_STORE(remove, &notes->tidy_call, on_note_removed,
                   rp_view_make(noted->name, sizeof noted->name));
    }
}

void node_flush_note_mark_obsolete(struct rp_node *node, const struct rp_file_record *record)
{
    struct node_flush_notes *notes = node->flushes->notes;
    if (notes->noted != NULL && !node_flush_has_version(node, record)) {
        char name[RP_FLUSH_NOTE_NAME_BYTES];
        rp_flush_note_name(record, name);
        struct tracked_flush_note *noted = find_note_by_name(notes, name);
        if (noted != NULL) {
            RP_DECIDE(node->observer, .text = "drops the flush note of $file",
                      .path = record->path);
            noted->is_over = true;
            remove_next_obsolete_note(notes);
        }
    }
}

/* ---- Notes of an earlier process ------------------------------------------------------------------ */

/* Until all notes are read, no file that they may name is removed or overwritten (node_files.c). After ten minutes
 * of failed reading the node goes on without them. */

static void read_next_note(void *context);

static void finish_reading_notes(struct node_flush_notes *notes)
{
    rp_buffer_reset(&notes->cursor);
    rp_arena_reset(&notes->arena);
    rp_buffer_clear(&notes->note.text);
    notes->is_unread = false;
    node_kick(notes->node);
}

/* Resumes at the note that the cursor names, since a disk with frequent errors would never allow a whole pass. A name
 * sorts after its own prefix. Files that the registrar already has are not affected. */
static void retry_reading_notes(struct node_flush_notes *notes)
{
    notes->cursor.length_bytes -= notes->cursor.length_bytes == RP_FLUSH_NOTE_NAME_BYTES;
    notes->failed_count += 1;
    if (notes->failed_count < READ_COUNT_MAX) {
        node_arm_after(notes->node, &notes->retry_timer, READ_PAUSE_NS);
    } else {
        node_log(notes->node, RP_LOG_WARN,
                 "cannot recover unregistered files: reading their notes failed repeatedly");
        finish_reading_notes(notes);
    }
}

/* Drops the note at the cursor, which describes `file` (NULL: it is malformed). The note stays while this process
 * flushes or registers that version, since the file may not exist yet. */
static void discard_current_note(struct node_flush_notes *notes, const struct rp_file_record *file)
{
    struct tracked_flush_note *noted =
        find_note_by_name(notes, (const char *)rp_buffer_view(&notes->cursor).bytes);
    if (noted != NULL && (file == NULL || !node_flush_has_version(notes->node, file))) {
        noted->is_over = true;
        remove_next_obsolete_note(notes);
    }
}

static int queue_file_for_registration(struct node_flush_notes *notes)
{
    const struct rp_flush_note *left = &notes->left;
    struct rp_file_record record = left->file;
    record.origin_node_id = node_id(notes->node);
    record.tier = rp_view_text("hot");
    record.created_at = node_flush_creation_time(&notes->check.stat, left->began_unix_ns);
    RP_DECIDE(notes->node->observer, .text = "recovers $file from its flush note",
              .path = record.path);
    int error = node_registrar_queue_recovered(notes->node, &record, left->known_index);
    if (error != 0 && error != RP_ERR_NOMEM) {
        node_log(notes->node, RP_LOG_WARN,
                 "postponed the registration of a file to the next start: the queue is full or the "
                 "node is stopping");
    }
    return error;
}

/* Cancels a running checksum check of this path, which would keep reading the overwritten version. */
void node_flush_note_stored(struct rp_node *node, struct rp_view path)
{
    struct node_flush_notes *notes = node->flushes->notes;
    if (notes->checked != NULL && rp_view_equal(notes->checked->path, path)) {
        notes->is_written_over = true;
        node_check_cancel(&notes->check);
    }
}

/* Registers the version that the note describes if it is on disk. It may have been overwritten, or never renamed into
 * place. */
static void on_file_verified(void *owner, bool is_present)
{
    struct node_flush_notes *notes = owner;
    rp_file_entry_release(notes->checked);
    notes->checked = NULL;
    if (notes->node->phase != NODE_RUNNING) {
        return;
    }
    if (!is_present && notes->check.has_failed && !notes->is_written_over) {
        retry_reading_notes(notes);
        return;
    }
    if (!is_present) {
        discard_current_note(notes, &notes->left.file);
        notes->node->pull_if_missing(notes->node, notes->left.file.path); /* the file may be gone */
    } else if (queue_file_for_registration(notes) == RP_ERR_NOMEM) {
        retry_reading_notes(notes);
        return;
    }
    read_next_note(notes);
}

static int verify_file_named_in_note(struct node_flush_notes *notes)
{
    struct rp_node *node = notes->node;
    struct rp_flush_note *left = &notes->left;
    rp_arena_reset(&notes->arena);
    int error = rp_flush_note_decode(rp_buffer_view(&notes->note.text), &notes->arena, left);
    if (error == 0 && rp_path_admit(node->traits, left->file.path) != RP_PATH_OK) {
        error = RP_ERR_INVALID;
    }
    struct rp_file_record record = {
        .path = left->file.path, .sha256 = left->file.sha256, .size_bytes = left->file.size_bytes};
    if (error == 0) {
        error = rp_file_entry_new(node->ports.alloc, &record, 0, &notes->checked);
    }
    if (error == 0) {
        notes->is_written_over = false;
        node_check_begin(&notes->check, notes->checked);
    }
    return error;
}

static void on_flush_note_read(void *owner, int error)
{
    struct node_flush_notes *notes = owner;
    if (notes->node->phase != NODE_RUNNING) {
        return;
    }
    bool is_read = error == 0;
    error = is_read ? verify_file_named_in_note(notes) : error;
    if (error == RP_ERR_NOMEM || (!is_read && error != RP_ERR_TOO_LARGE)) {
        retry_reading_notes(notes);
    } else if (error != 0) {
        node_log(notes->node, RP_LOG_WARN,
                 "removed the note of an unregistered file: it is malformed");
        discard_current_note(notes, NULL);
        read_next_note(notes);
    }
}

static void on_note_listed(void *owner, int error)
{
    struct node_flush_notes *notes = owner;
    const struct rp_store_request *page = &notes->call.request;
    if (notes->node->phase != NODE_RUNNING) {
        return;
    }
    if (error == 0 && page->item_count == 0) {
        finish_reading_notes(notes);
        return;
    }
    struct rp_view name = error == 0 ? page->items[0].path : rp_view_make(NULL, 0);
    if (error != 0 || rp_buffer_set(&notes->cursor, name) != 0) {
        retry_reading_notes(notes);
    } else if (name.length_bytes != RP_FLUSH_NOTE_NAME_BYTES) {
        read_next_note(notes); /* this file is not a note */
    } else {
        (void)find_or_track_note(notes, (const char *)name.bytes);
        node_note_read(&notes->note, rp_buffer_view(&notes->cursor), on_flush_note_read);
    }
}

static void read_next_note(void *context)
{
    struct node_flush_notes *notes = context;
    NODE_STORE(list, &notes->call, on_note_listed, rp_view_text(RP_FLUSH_NOTE_PREFIX),
               rp_buffer_view(&notes->cursor), 1);
}

static bool has_unread_flush_notes(const struct rp_node *node, struct rp_view path)
{
    (void)path;
    return node->flushes->notes->is_unread;
}

/* ---- Creation and shutdown ------------------------------------------------------------------------ */

/* Reader nodes have nothing to recover: they neither flush nor register files. */
bool node_flush_recovers_on_restart(const struct rp_node *node)
{
    return node->traits->flush_recovery == RP_FLUSH_RECOVERY_FROM_DISK && !node_is_reader(node);
}

void node_flush_notes_start(struct rp_node *node)
{
    if (node_flush_recovers_on_restart(node)) {
        node->flushes->notes->is_unread = true;
        read_next_note(node->flushes->notes);
    }
}

void node_flush_notes_stop(struct rp_node *node)
{
    struct node_flush_notes *notes = node->flushes->notes;
    node_disarm(node, &notes->retry_timer);
    node_disarm(node, &notes->tidy_timer);
    node_call_cancel(&notes->call);
    node_call_cancel(&notes->note.call);
    if (notes->checked != NULL) {
        node_check_cancel(&notes->check);
    }
}

bool node_flush_notes_are_idle(const struct rp_node *node)
{
    const struct node_flush_notes *notes = node->flushes->notes;
    return !notes->is_unread && notes->tidied == NULL && !rp_timer_is_armed(&notes->tidy_timer);
}

static int init_part(struct rp_node *node, void *state)
{
    struct node_flush_notes *notes = state;
    node->flushes->notes = notes;
    notes->node = node;
    node_call_init(&notes->tidy_call, node, notes);
    node_timer_init(&notes->tidy_timer, remove_next_obsolete_note, notes);
    node_call_init(&notes->call, node, notes);
    node_timer_init(&notes->retry_timer, read_next_note, notes);
    node_note_init(&notes->note, node, RP_FRAME_LENGTH_MAX, notes);
    rp_buffer_init(&notes->cursor, node->ports.alloc, RP_FRAME_LENGTH_MAX);
    rp_arena_init(&notes->arena, node->ports.alloc);
    node_check_init(&notes->check, node, on_file_verified, notes);
    node->file_facts[NODE_FILE_IS_UNLISTED] = has_unread_flush_notes;
    return 0;
}

static void clear_part(struct rp_node *node)
{
    struct node_flush_notes *notes = node->flushes->notes;
    while (notes->noted != NULL) {
        untrack_note(notes, notes->noted);
    }
    rp_buffer_clear(&notes->cursor);
    rp_arena_clear(&notes->arena);
    node_note_clear(&notes->note);
    node_check_clear(&notes->check);
    rp_file_entry_release(notes->checked);
}

const struct node_part NODE_FLUSH_NOTES_PART = {sizeof(struct node_flush_notes), init_part,
                                                clear_part};
