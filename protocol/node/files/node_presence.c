#include "protocol/node/files/node_presence.h"

#include "protocol/arc_models/node_copies.h"
#include "protocol/node/files/node_files.h"
#include "protocol/node/node_context.h"
#include "protocol/replication/progress.h"

/* ---- The progress of the check at the start ------------------------------------------------------- */

/* While a node is not ready, it writes down now and then which files it has read (progress.h). The note is
 * written as a whole each time: after 5 s, 10 s, 20 s and so on. So few writes keep half of the work at least.
 * Once the node has been ready the note goes, and the next start reads everything itself. So it does when a file that
 * had been checked is found damaged. What was taken for checked in this life is read by the scrub. */

#define PROGRESS_FIRST_NS (5 * RP_NS_PER_S)
#define PROGRESS_WAIT_NS  (100 * RP_NS_PER_MS)
#define PROGRESS_RETRY_NS RP_NS_PER_S

enum progress_phase { PROGRESS_UNREAD, PROGRESS_KEPT, PROGRESS_REMOVED, PROGRESS_OVER };

struct node_progress {
    struct rp_node *node;
    struct rp_progress *files; /* owned; NULL: not kept */
    enum progress_phase phase;
    struct node_note note;
    struct rp_timer timer;
    size_t written_count, trusted_count;
    rp_time_ns began_ns, next_ns; /* the next writing */
    bool is_busy, is_on_disk;
    bool is_wrong; /* a file in it has other bytes by now, or it is unreadable */
};

static void write_later(struct node_progress *progress)
{
    if (progress->phase == PROGRESS_KEPT && progress->node->phase == NODE_RUNNING &&
        !progress->is_busy && !rp_timer_is_armed(&progress->timer) &&
        rp_progress_count(progress->files) > progress->written_count) {
        node_arm_at(progress->node, &progress->timer, progress->next_ns);
    }
}

static void note_checked(struct rp_node *node, const struct rp_file_entry *entry,
                         const struct rp_store_stat *stat)
{
    struct node_progress *progress = node->progress;
    if (progress->files != NULL) {
        rp_progress_add(progress->files, entry, stat);
        write_later(progress);
    }
}

static bool was_checked(struct rp_node *node, const struct rp_file_entry *entry,
                        const struct rp_store_stat *stat)
{
    struct node_progress *progress = node->progress;
    bool is_known = progress->files != NULL && rp_progress_take(progress->files, entry, stat);
    progress->trusted_count += is_known;
    return is_known;
}

static void on_progress_written(void *owner, int error)
{
    struct node_progress *progress = owner;
    struct rp_node *node = progress->node;
    progress->is_busy = false;
    node_note_clear(&progress->note); /* frees the text, which lists every file */
    progress->is_on_disk = progress->is_on_disk || error == 0;
    progress->written_count = error == 0 ? progress->written_count : 0;
    if (node->phase == NODE_RUNNING) {
        write_later(progress);
        node_progress_run(node);
    }
}

/* Out of memory: with the files that follow. */
static void write_progress(struct node_progress *progress)
{
    struct rp_node *node = progress->node;
    struct rp_buffer json;
    rp_buffer_init(&json, node->ports.alloc, RP_PROGRESS_BYTES_MAX);
    progress->next_ns = node_now(node) + (node_now(node) - progress->began_ns);
    progress->written_count = rp_progress_count(progress->files);
    int error = rp_progress_write(progress->files, &json);
    if (error == 0) {
        error = node_note_write(&progress->note, rp_view_text(RP_PROGRESS_NAME),
                                rp_buffer_view(&json), on_progress_written);
    }
    rp_buffer_clear(&json);
    progress->is_busy = error == 0;
}

/* A note that cannot be read is removed: it may list a file that this process finds damaged, and the next would trust it. */
static void on_progress_read(void *owner, int error)
{
    struct node_progress *progress = owner;
    struct rp_node *node = progress->node;
    progress->is_busy = false;
    progress->is_on_disk = error != RP_ERR_NOT_FOUND;
    if (node->phase != NODE_RUNNING) {
        return;
    }
    if (error == 0) {
        error = rp_progress_read(progress->files, rp_buffer_view(&progress->note.text));
        progress->written_count = rp_progress_count(progress->files);
    }
    progress->is_wrong = error != 0 && progress->is_on_disk;
    rp_buffer_clear(&progress->note.text);
    progress->phase = PROGRESS_KEPT;
    write_later(progress);
    node_progress_run(node);
}

static void on_progress_removed(void *owner, int error)
{
    struct node_progress *progress = ((struct node_note *)owner)->owner;
    progress->is_busy = false;
    if (error == 0 || error == RP_ERR_NOT_FOUND) {
        progress->phase = PROGRESS_OVER;
    } else if (progress->node->phase == NODE_RUNNING) {
        node_arm_after(progress->node, &progress->timer, PROGRESS_RETRY_NS);
    }
}

static void remove_progress(struct node_progress *progress)
{
    progress->is_busy = true;
    NODE_STORE(remove, &progress->note.call, on_progress_removed, rp_view_text(RP_PROGRESS_NAME));
}

void node_progress_run(struct rp_node *node)
{
    struct node_progress *progress = node->progress;
    if (progress->phase != PROGRESS_KEPT || progress->is_busy ||
        !(rp_node_is_ready(node) || progress->is_wrong)) {
        return;
    }
    node_disarm(node, &progress->timer);
    rp_progress_free(progress->files);
    progress->files = NULL;
    if (progress->trusted_count > 0) {
        node->scrub_all(node);
    }
    progress->phase = progress->is_on_disk ? PROGRESS_REMOVED : PROGRESS_OVER;
    if (progress->is_on_disk) {
        remove_progress(progress);
    }
}

static void on_progress_timer(void *context)
{
    struct node_progress *progress = context;
    if (progress->node->phase != NODE_RUNNING) {
        return;
    }
    if (progress->phase == PROGRESS_REMOVED) {
        remove_progress(progress);
    } else {
        write_progress(progress);
    }
}

void node_progress_start(struct rp_node *node)
{
    struct node_progress *progress = node->progress;
    if (node->traits->presence != RP_PRESENT_VERIFIED) {
        return;
    }
    if (rp_progress_new(node->traits, node->ports.alloc, &progress->files) != 0) {
        progress->phase = PROGRESS_REMOVED;
        remove_progress(progress);
    } else {
        progress->phase = PROGRESS_UNREAD;
        progress->began_ns = node_now(node);
        progress->next_ns = progress->began_ns + PROGRESS_FIRST_NS;
        progress->is_busy = true;
        node_note_read(&progress->note, rp_view_text(RP_PROGRESS_NAME), on_progress_read);
    }
}

void node_progress_stop(struct rp_node *node)
{
    node_disarm(node, &node->progress->timer);
}

bool node_progress_is_idle(const struct rp_node *node)
{
    return !node->progress->is_busy;
}

static void cancel_checks(struct rp_node *node, struct rp_view path)
{
    if (node->traits->presence != RP_PRESENT_VERIFIED || node->is_dead) {
        return;
    }
    for (struct node_check *check = node->checks; check != NULL; check = check->next) {
        if (check->call.is_in_flight && rp_view_equal(check->entry->path, path)) {
            node_check_cancel(check);
        }
    }
}

static int init_part(struct rp_node *node, void *state)
{
    struct node_progress *progress = state;
    node->progress = progress;
    node->cancel_checks = cancel_checks;
    progress->node = node;
    progress->phase = PROGRESS_OVER;
    node_note_init(&progress->note, node, RP_PROGRESS_BYTES_MAX, progress);
    node_timer_init(&progress->timer, on_progress_timer, progress);
    return 0;
}

static void clear_part(struct rp_node *node)
{
    struct node_progress *progress = node->progress;
    rp_progress_free(progress->files);
    node_note_clear(&progress->note);
}

/* ---- Calls ---------------------------------------------------------------------------------------- */

#define OVERDUE_WAIT_NS  (100 * RP_NS_PER_MS)
#define SUSPECT_STALL_NS (30 * RP_NS_PER_S)

/* The time-out is for one call of the store, since a whole file may take long. One timer serves
 * all calls: when it fires, it looks how old the present call is. */
static rp_time_ns call_deadline(const struct node_check *check)
{
    return check->called_ns + (check->is_suspect
                                   ? SUSPECT_STALL_NS
                                   : check->node->config.replication_fetch_timeout_ns);
}

static void stat_name(struct node_check *check);

static void on_timer(void *context)
{
    struct node_check *check = context;
    if (check->is_waiting) {
        stat_name(check);
    } else if (node_now(check->node) >= call_deadline(check) && !check->is_overdue) {
        /* If the process was paused, the answer may be waiting behind this timer. */
        check->is_overdue = true;
        node_arm_after(check->node, &check->timer, OVERDUE_WAIT_NS);
    } else if (check->is_overdue) {
        node_check_cancel(check);
    } else {
        node_arm_at(check->node, &check->timer, call_deadline(check));
    }
}

static struct rp_store_request *begin_call(struct node_check *check, node_done_fn *done)
{
    check->called_ns = node_now(check->node);
    check->is_overdue = false;
    if (!rp_timer_is_armed(&check->timer)) {
        node_arm_at(check->node, &check->timer, call_deadline(check));
    }
    return node_call_begin_hashed(&check->call, done, check->hash);
}

/* ---- Verdicts ------------------------------------------------------------------------------------- */

static void see(struct node_check *check, bool is_present, bool is_damaged)
{
    const struct rp_file_entry *entry = check->entry;
    NODE_SEE(check->node, .kind = is_present ? RP_SEE_PRESENT : RP_SEE_ABSENT, .path = entry->path,
             .sha256 = entry->sha256, .size_bytes = entry->size_bytes, .lsn = entry->lsn,
             .code = rp_view_text(check->has_wrong_size ? "size" : NULL), .value = is_damaged,
             .value2 = check->offset_bytes); /* hashed for this verdict */
}

static void conclude(struct node_check *check, enum rp_presence_verdict verdict)
{
    bool is_present = verdict == RP_PRESENCE_PRESENT && !check->is_cancelled;
    check->has_found_loss =
        !is_present && !check->has_failed && !check->is_cancelled &&
        (check->was_held || check->has_wrong_size || verdict == RP_PRESENCE_DAMAGED);
    if (is_present) {
        node_delete_arrived(check->node, check->entry->path);
    } else if (!check->is_cancelled && check->was_held) {
        const struct rp_file_entry *wanted = node_file_wanted(check->node, check->entry->path);
        if (wanted != NULL && rp_file_entry_same_content(wanted, check->entry)) {
            check->node->damage_found_ns = node_now(check->node);
        }
    }
    if (!check->is_cancelled) {
        see(check, is_present, verdict == RP_PRESENCE_DAMAGED);
    }
    if (is_present && check->offset_bytes > 0) {
        note_checked(check->node, check->entry, &check->stat);
    }
    node_read_close(check->node, &check->reader);
    rp_hash_close(check->hash);
    check->hash = NULL;
    node_disarm(check->node, &check->timer);
    check->done(check->owner, is_present);
}
#define conclude(check, verdict)                                                                   \
    (RP_DECIDE_IF((check)->node->observer, !(check)->is_cancelled, .path = (check)->entry->path,   \
                  .explains = (verdict) == RP_PRESENCE_PRESENT ? RP_SEE_PRESENT : RP_SEE_ABSENT),  \
     conclude(check, verdict))

static bool is_over(struct node_check *check, int error)
{
    check->has_failed = error != 0 || check->is_cancelled;
    return check->has_failed;
}

static void read_more(struct node_check *check);

/* The copy counts as another version from now on, so peers are answered `not_found`. An old manifest proves no damage. */
static void remember_damage(struct node_check *check, struct rp_view sha256)
{
    struct rp_node *node = check->node;
    struct rp_file_record file = {
        .path = check->entry->path, .sha256 = sha256, .size_bytes = check->entry->size_bytes};
    const struct rp_file_entry *found = NULL;
    if (node_is_manifest_current(node) &&
        rp_file_entry_new(node->ports.alloc, &file, 0, &found) == 0) {
        rp_presence_verified(node->presence, found, &check->stat);
        rp_file_entry_release(found);
    }
}

static void end_reading(struct node_check *check)
{
    char hex[RP_SHA256_HEX];
    struct rp_node *node = check->node;
    rp_hash_finish(check->hash, hex);
    const struct rp_view sha256 = rp_view_make(hex, sizeof hex);
    enum rp_presence_verdict verdict =
        rp_presence_hashed(node->presence, check->entry, &check->stat, sha256);
    if (verdict == RP_PRESENCE_ABSENT && rp_presence_holds(node->presence, check->entry)) {
        verdict = RP_PRESENCE_PRESENT; /* a repeated flush has stored the same bytes meanwhile */
    }
    if (verdict == RP_PRESENCE_PRESENT) {
        rp_presence_stamp(node->presence, check->entry->path, check->began_ns);
    }
    if (check->is_suspect) {
        node_copies_record(node, check->entry, &check->stat, sha256);
    } else if (verdict == RP_PRESENCE_DAMAGED) {
        remember_damage(check, sha256);
    }
    if (verdict == RP_PRESENCE_DAMAGED && node->progress->files != NULL &&
        rp_progress_contradicts(node->progress->files, check->entry->path, &check->stat, sha256)) {
        node->progress->is_wrong = true;
        node_progress_run(node);
    }
    conclude(check, verdict);
}

static void on_read(void *owner, int error)
{
    struct node_check *check = owner;
    if (is_over(check, error)) {
        conclude(check, RP_PRESENCE_ABSENT);
        return;
    }
    struct rp_chunk chunk = check->call.request.chunk;
    rp_hash_update(check->hash, chunk);
    check->offset_bytes += chunk.length_bytes;
    if (chunk.length_bytes == 0) { /* it ends earlier than it should */
        end_reading(check);
    } else {
        read_more(check);
    }
}

static void read_more(struct node_check *check)
{
    uint64_t left_bytes = check->stat.size_bytes - check->offset_bytes;
    if (left_bytes == 0) {
        end_reading(check);
        return;
    }
    node_read_next(check->node, begin_call(check, on_read), check->reader, check->offset_bytes,
                   left_bytes);
}

/* The reader was opened between two stats. If both show the same object, the reader reads that
 * object. */
static void on_second_stat(void *owner, int error)
{
    struct node_check *check = owner;
    const struct rp_store_stat *again = &check->call.request.stat;
    bool is_same = error == 0 && again->is_present && again->identity == check->stat.identity &&
                   again->size_bytes == check->stat.size_bytes &&
                   again->mtime_unix_ns == check->stat.mtime_unix_ns;
    if (is_same && !check->is_cancelled) {
        error = node_hash_open(check->node, &check->hash);
    }
    if (is_over(check, error)) {
        conclude(check, RP_PRESENCE_ABSENT);
        return;
    }
    if (!is_same) {
        /* A repeated flush may have stored the same bytes meanwhile. */
        bool is_present =
            rp_presence_judge(check->node->presence, check->entry, again) == RP_PRESENCE_PRESENT;
        conclude(check, is_present ? RP_PRESENCE_PRESENT : RP_PRESENCE_ABSENT);
        return;
    }
    rp_presence_hash_begins(check->node->presence, check->entry->path, &check->stat);
    rp_hash_begin(check->hash);
    check->offset_bytes = 0;
    read_more(check);
}

static void on_opened(void *owner, int error)
{
    struct node_check *check = owner;
    if (error == 0) {
        check->reader = check->call.request.handle;
    }
    if (is_over(check, error)) {
        conclude(check, RP_PRESENCE_ABSENT);
        return;
    }
    const struct rp_store_port *store = &check->node->ports.store;
    store->stat(store->state, begin_call(check, on_second_stat), check->entry->path);
}

/* Where the final name is absent its part file may count. */
static bool turns_to_part(struct node_check *check, int error)
{
    return (error != 0 || !check->call.request.stat.is_present) && !check->is_part &&
           !check->is_cancelled && rp_presence_counts_staged(check->node->presence);
}

static void on_stated(void *owner, int error)
{
    struct node_check *check = owner;
    if (turns_to_part(check, error)) {
        check->is_part = true;
        stat_name(check);
        return;
    }
    if (is_over(check, error)) {
        conclude(check, RP_PRESENCE_ABSENT);
        return;
    }
    check->stat = check->call.request.stat;
    check->has_wrong_size = !check->is_part && check->stat.is_present &&
                            check->stat.size_bytes != (uint64_t)check->entry->size_bytes &&
                            !rp_presence_holds_other(check->node->presence, check->entry);
    enum rp_presence_verdict verdict =
        rp_presence_judge(check->node->presence, check->entry, &check->stat);
    if (verdict == RP_PRESENCE_HASH_NEEDED && !check->is_again &&
        was_checked(check->node, check->entry, &check->stat)) {
        rp_presence_verified(check->node->presence, check->entry, &check->stat);
        verdict = RP_PRESENCE_PRESENT;
    }
    if (verdict == RP_PRESENCE_PRESENT && check->is_suspect) {
        const enum node_copy_verdict known = check->suspicion == RP_SUSPECT_REPLACE
                                                 ? NODE_COPY_STALE
                                             : check->suspicion == RP_SUSPECT_VERIFY
                                                 ? NODE_COPY_UNKNOWN
                                                 : node_copies_observe(check->node, check->entry);
        verdict = known == NODE_COPY_UNKNOWN ? RP_PRESENCE_HASH_NEEDED
                  : known == NODE_COPY_STALE ? RP_PRESENCE_ABSENT
                                             : verdict;
    }
    bool is_hashed =
        verdict == RP_PRESENCE_HASH_NEEDED || (verdict == RP_PRESENCE_PRESENT && check->is_again);
    if (!is_hashed) {
        conclude(check, verdict);
        return;
    }
    const struct rp_store_port *store = &check->node->ports.store;
    store->read_open(store->state, begin_call(check, on_opened), check->entry->path);
}

/* What an earlier life has checked is worth waiting for. */
static void stat_name(struct node_check *check)
{
    const struct rp_store_port *store = &check->node->ports.store;
    check->is_waiting = !check->is_cancelled && check->node->progress->phase == PROGRESS_UNREAD;
    if (check->is_waiting) {
        node_arm_after(check->node, &check->timer, PROGRESS_WAIT_NS);
        return;
    }
    struct rp_view name =
        check->is_part ? node_part_file_name(check->node, check->entry->path) : check->entry->path;
    store->stat(store->state, begin_call(check, on_stated), name);
}

void node_check_init(struct node_check *check, struct rp_node *node,
                     void (*done)(void *owner, bool is_present), void *owner)
{
    *check = (struct node_check){.node = node, .next = node->checks, .done = done, .owner = owner};
    node->checks = check;
    node_call_init(&check->call, node, check);
    node_timer_init(&check->timer, on_timer, check);
}

static void begin(struct node_check *check, const struct rp_file_entry *entry, bool is_again,
                  bool is_suspect)
{
    check->entry = entry;
    check->began_ns = node_now(check->node);
    memset(&check->stat, 0, sizeof check->stat);
    check->is_cancelled = check->has_failed = check->has_wrong_size = check->is_part = false;
    check->offset_bytes = 0;
    check->is_again = is_again;
    check->is_suspect = is_suspect;
    check->was_held = rp_presence_holds(check->node->presence, entry);
    stat_name(check);
}

void node_check_begin(struct node_check *check, const struct rp_file_entry *entry)
{
    begin(check, entry, false, false);
}

void node_check_again(struct node_check *check, const struct rp_file_entry *entry)
{
    begin(check, entry, true, false);
}

void node_check_suspect(struct node_check *check, const struct rp_file_entry *entry,
                        enum rp_suspicion suspicion)
{
    check->suspicion = suspicion;
    begin(check, entry, false, true);
}

void node_check_cancel(struct node_check *check)
{
    check->is_cancelled = true;
    node_call_cancel(&check->call);
    if (check->is_waiting) {
        node_arm_after(check->node, &check->timer, 0);
    }
}

void node_check_clear(struct node_check *check)
{
    node_disarm(check->node, &check->timer);
    rp_hash_close(check->hash);
    check->hash = NULL;
}

void rp_node_has_stored(struct rp_node *node, const struct rp_file_entry *entry,
                        const struct rp_store_stat *stat)
{
    if (stat->is_present) {
        rp_presence_verified(node->presence, entry, stat);
        rp_presence_stamp(node->presence, entry->path, node_now(node));
        node_delete_arrived(node, entry->path);
        note_checked(node, entry, stat);
        node_copies_record(node, entry, stat, entry->sha256);
    } else {
        rp_presence_forget(node->presence, entry->path);
    }
    /* Only the record of the new file shows a running check that it is hashing the former one. */
    if (!rp_presence_holds(node->presence, entry)) {
        cancel_checks(node, entry->path);
    }
}

void node_presence_stored(struct rp_node *node, const struct rp_file_record *file,
                          const struct rp_store_stat *stat)
{
    const struct rp_file_entry *entry = NULL;
    if (rp_file_entry_new(node->ports.alloc, file, 0, &entry) == 0) {
        rp_node_has_stored(node, entry, stat);
        rp_file_entry_release(entry);
    } else {
        rp_presence_forget(node->presence, file->path);
        cancel_checks(node, file->path);
    }
}

/* ---- The beginning of a file ---------------------------------------------------------------------- */

static void end_prefix(struct node_prefix *prefix, enum node_prefix_verdict verdict)
{
    node_read_close(prefix->node, &prefix->reader);
    prefix->done(prefix->owner, prefix->is_cancelled ? NODE_PREFIX_NONE : verdict);
}

static struct rp_view prefix_name(struct node_prefix *prefix)
{
    return prefix->is_part ? node_part_file_name(prefix->node, prefix->entry->path)
                           : prefix->entry->path;
}

static void read_prefix(struct node_prefix *prefix);

static void on_prefix_read(void *owner, int error)
{
    struct node_prefix *prefix = owner;
    struct rp_chunk chunk = prefix->call.request.chunk;
    bool is_late = node_now(prefix->node) >= prefix->deadline_ns;
    if (error != 0 || prefix->is_cancelled || is_late || chunk.length_bytes == 0) {
        end_prefix(prefix, NODE_PREFIX_FAILED);
        return;
    }
    rp_hash_update(prefix->hash, chunk);
    prefix->hashed_bytes += chunk.length_bytes;
    if (prefix->hashed_bytes == prefix->size_bytes) {
        end_prefix(prefix, NODE_PREFIX_HASHED);
    } else {
        read_prefix(prefix);
    }
}

static void read_prefix(struct node_prefix *prefix)
{
    node_read_next(prefix->call.node,
                   node_call_begin_hashed(&prefix->call, on_prefix_read, prefix->hash),
                   prefix->reader, prefix->hashed_bytes, prefix->size_bytes - prefix->hashed_bytes);
}

static void on_prefix_opened(void *owner, int error)
{
    struct node_prefix *prefix = owner;
    if (error == 0) {
        prefix->reader = prefix->call.request.handle;
    }
    if (error != 0 || prefix->is_cancelled) {
        end_prefix(prefix, NODE_PREFIX_FAILED);
        return;
    }
    rp_hash_begin(prefix->hash);
    read_prefix(prefix);
}

static void on_prefix_stated(void *owner, int error)
{
    struct node_prefix *prefix = owner;
    const struct rp_store_stat *stat = &prefix->call.request.stat;
    bool is_shown = error == 0 && stat->is_present;
    if (!is_shown && !prefix->is_part && !prefix->is_cancelled) {
        prefix->is_part = true;
        NODE_STORE(stat, &prefix->call, on_prefix_stated, prefix_name(prefix));
        return;
    }
    bool is_usable = is_shown && (prefix->is_part || prefix->takes_final);
    prefix->size_bytes = is_usable ? stat->size_bytes : 0;
    bool is_prefix = prefix->size_bytes > 0 && prefix->entry->size_bytes > 0 &&
                     prefix->size_bytes < (uint64_t)prefix->entry->size_bytes;
    if (!is_prefix || prefix->is_cancelled) {
        end_prefix(prefix, NODE_PREFIX_NONE);
        return;
    }
    NODE_STORE(read_open, &prefix->call, on_prefix_opened, prefix_name(prefix));
}

void node_prefix_init(struct node_prefix *prefix, struct rp_node *node, struct rp_hash *hash,
                      void (*done)(void *owner, enum node_prefix_verdict verdict), void *owner)
{
    *prefix = (struct node_prefix){.node = node, .hash = hash, .done = done, .owner = owner};
    node_call_init(&prefix->call, node, prefix);
}

void node_prefix_begin(struct node_prefix *prefix, const struct rp_file_entry *entry,
                       bool takes_final)
{
    prefix->entry = entry;
    prefix->takes_final = takes_final;
    prefix->is_cancelled = false;
    prefix->is_part = false;
    prefix->hashed_bytes = 0;
    prefix->deadline_ns = node_now(prefix->node) + RP_PREFIX_HASH_TIMEOUT_NS;
    NODE_STORE(stat, &prefix->call, on_prefix_stated, prefix_name(prefix));
}

void node_prefix_cancel(struct node_prefix *prefix)
{
    prefix->is_cancelled = true;
    node_call_cancel(&prefix->call);
}

const struct node_part NODE_PROGRESS_PART = {sizeof(struct node_progress), init_part, clear_part};
