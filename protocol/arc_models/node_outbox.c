/* The outbox takes the place of the registrar on the writers of Arc 27.01 (RP_REGISTER_FROM_JOURNAL). It appends each
 * stored file to a journal in the Raft folder, and retries its registration until a leader has accepted it.
 *
 *   start: load the journal, await a leader, pass a barrier
 *   each attempt: take a batch -> stat old files -> barrier -> propose -> stat again -> delete vanished files -> settle
 *
 * The first stat and the barrier are skipped if all files are fresh. The manifest is consulted only before them, and it
 * does not remember deletions. So a retry can register a file again that was deleted meanwhile, as it does in Arc.
 *
 * Arc's rewrites take a new path and bypass the outbox. Here they keep their path and use the outbox, each in a batch
 * of its own, because the manifest refuses the whole batch of a stale rewrite.
 *
 * Not modelled: Arc does not send a deleted file again while a staged job has it as an input. Arc does not sync the
 * journal if an attempt outlasts the stop, so there a power loss after such a stop can lose entries. */
#include "protocol/base/list.h"
#include "protocol/node/flush/node_flush_internal.h"
#include "protocol/arc_models/node_barrier.h"

/* These are Arc's constants. */
#define RETRY_FIRST_NS      (200 * RP_NS_PER_MS)
#define RETRY_MAX_NS        (5 * RP_NS_PER_S)
#define LEADER_WAIT_NS      RP_NS_PER_S
#define AUTH_LEADER_WAIT_NS (30 * RP_NS_PER_S) /* precedes the outbox if authentication is on */
#define FRESH_NS            (30 * RP_NS_PER_S)
#define BATCH_BYTES_MAX     262144
#define STAT_COUNT_MAX      32

/* The journal has one JSON object on each line. A record without a hash settles its path. */
struct record {
    struct rp_view cluster;
    struct rp_file_record file;
};

static const struct rp_json_field FIELDS[] = {
    {RP_JSON_FIELD(struct record, cluster, "cluster_name", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct record, file.path, "path", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct record, file.sha256, "sha256", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct record, file.size_bytes, "size_bytes", RP_JSON_INT)},
    {RP_JSON_FIELD(struct record, file.database, "database", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct record, file.measurement, "measurement", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct record, file.partition_time, "partition_time", RP_JSON_TIME)},
    {RP_JSON_FIELD(struct record, file.lineage.hashes, "rewrites", RP_JSON_TEXT),
     .omit_zero = true},
};
static const struct rp_json_shape SHAPE = RP_JSON_SHAPE(struct record, FIELDS);

/* The stage of an entry in the current attempt. */
enum stage {
    WAITING,    /* it is not part of the attempt */
    UNCHECKED,  /* it needs a stat and a barrier */
    DEFERRED,   /* one of those has failed */
    SENDABLE,   /* it may be proposed */
    SENT,       /* its batch is being proposed, or is committed */
    VANISHED,   /* its file was gone after the commit */
    REGISTERED, /* it is settled, as are entries in the next stages */
    STALE,      /* it is a rewrite whose base was replaced or deleted */
    GONE        /* its file is missing, or has another size */
};

struct entry {
    struct entry *previous, *next;
    struct rp_file_record file; /* views into `texts` */
    enum stage stage;
    rp_time_ns fresh_until_ns; /* 0 after a failure, and for an entry of an earlier process */
    bool is_checked;           /* this attempt needs a barrier before it proposes the entry */
    bool is_replaced;          /* a later record has its path */
    uint8_t texts[];
};

struct stat_call {
    struct node_call call;
    struct node_outbox *outbox;
    struct entry *entry;
};

enum mode { STARTING, RUNNING, CANCELLED, LAST_PASS, STOPPED };

typedef void step_fn(struct node_outbox *outbox);

struct node_outbox {
    struct rp_node *node;
    enum mode mode;
    struct entry *first, *last; /* owned; the entries of an attempt come first */
    struct rp_table by_path;    /* the entries that are not replaced */
    struct entry *batch_last;   /* NULL unless an attempt is in progress */
    struct entry *cursor;       /* the next entry of the batch to stat, or to delete */
    int error;                  /* of this attempt */
    step_fn *next_step;         /* follows the current sleep, barrier or stats */
    rp_time_ns delay_ns;
    struct rp_timer timer, stop_timer;
    struct node_barrier barrier;
    int barrier_error;
    struct rp_node_proposal proposal;
    struct rp_buffer text; /* a command or a line of the journal */
    enum stage stat_stage; /* entries in this stage are being checked on the disk */
    size_t stat_count;
    struct stat_call stats[STAT_COUNT_MAX];
};

static void attempt(struct node_outbox *outbox);

/* ---- The queue and its journal ------------------------------------------------------------------ */

static struct entry *next_in_batch(const struct node_outbox *outbox, const struct entry *entry)
{
    return entry == outbox->batch_last ? NULL : entry->next;
}

/* A record that cannot be encoded for lack of memory exists only in the queue. */
static void append_record(struct node_outbox *outbox, const struct rp_file_record *file)
{
    const struct rp_journal_port *journal = &outbox->node->ports.journal;
    const struct record record = {outbox->node->cluster, *file};
    rp_buffer_reset(&outbox->text);
    if (rp_json_encode_object(&SHAPE, 0, &record, &outbox->text) == 0 &&
        rp_buffer_append_byte(&outbox->text, '\n') == 0) {
        journal->append(journal->state, rp_buffer_view(&outbox->text));
    }
}

static void sync_journal(const struct node_outbox *outbox)
{
    outbox->node->ports.journal.sync(outbox->node->ports.journal.state);
}

static void free_entry(struct node_outbox *outbox, struct entry *entry)
{
    if (!entry->is_replaced) {
        (void)rp_table_remove(&outbox->by_path, entry->file.path);
    }
    RP_QUEUE_REMOVE(outbox->first, outbox->last, entry);
    rp_release(outbox->node->ports.alloc, entry);
}

/* Errors: RP_ERR_NOMEM. */
static int add_entry(struct node_outbox *outbox, const struct rp_file_record *file,
                     rp_time_ns fresh_until_ns)
{
    const struct rp_alloc *alloc = outbox->node->ports.alloc;
    struct entry *entry = rp_allocate_zeroed(
        alloc, sizeof *entry + file->path.length_bytes + file->sha256.length_bytes +
                   file->database.length_bytes + file->measurement.length_bytes +
                   file->lineage.hashes.length_bytes);
    if (entry == NULL) {
        return RP_ERR_NOMEM;
    }
    uint8_t *at = entry->texts;
    entry->file.path = rp_view_place(&at, file->path);
    entry->file.sha256 = rp_view_place(&at, file->sha256);
    entry->file.database = rp_view_place(&at, file->database);
    entry->file.measurement = rp_view_place(&at, file->measurement);
    entry->file.lineage.hashes = rp_view_place(&at, file->lineage.hashes);
    entry->file.size_bytes = file->size_bytes;
    entry->file.partition_time = file->partition_time;
    entry->file.origin_node_id = node_id(outbox->node);
    entry->file.tier = rp_view_text("hot");
    entry->fresh_until_ns = fresh_until_ns;
    void *replaced = NULL;
    if (rp_table_put(&outbox->by_path, entry->file.path, entry, &replaced) != 0) {
        rp_release(alloc, entry);
        return RP_ERR_NOMEM;
    }
    if (replaced != NULL) {
        ((struct entry *)replaced)->is_replaced = true;
    }
    RP_QUEUE_APPEND(outbox->first, outbox->last, entry);
    return 0;
}

/* Ignores the records of other clusters. Errors: RP_ERR_NOMEM. */
static int load_record(struct node_outbox *outbox, struct rp_view line)
{
    struct rp_node *node = outbox->node;
    struct record record = {0};
    rp_arena_reset(&node->scratch);
    int error = rp_json_decode_object(&SHAPE, 0, line, &node->scratch, &record);
    if (error != 0 || !rp_view_equal(record.cluster, node->cluster)) {
        return error == RP_ERR_NOMEM ? error : 0;
    }
    struct entry *known = rp_table_get(&outbox->by_path, record.file.path);
    if (known != NULL) {
        free_entry(outbox, known);
    }
    return record.file.sha256.length_bytes == 0 ? 0 : add_entry(outbox, &record.file, 0);
}

/* Errors: RP_ERR_NOMEM. */
static int load_journal(struct node_outbox *outbox)
{
    const struct rp_journal_port *journal = &outbox->node->ports.journal;
    const struct rp_view text = journal->read(journal->state);
    int error = 0;
    for (size_t start = 0, end = 0; error == 0 && end < text.length_bytes; end += 1) {
        if (text.bytes[end] == '\n') {
            error = load_record(outbox, rp_view_make(text.bytes + start, end - start));
            start = end + 1;
        }
    }
    sync_journal(outbox);
    return error;
}

/* ---- Waiting ------------------------------------------------------------------------------------ */

static void back_off(struct node_outbox *outbox, step_fn *next_step)
{
    outbox->next_step = next_step;
    node_arm_after(outbox->node, &outbox->timer, outbox->delay_ns);
    outbox->delay_ns = 2 * outbox->delay_ns < RETRY_MAX_NS ? 2 * outbox->delay_ns : RETRY_MAX_NS;
}

static void on_timer(void *context)
{
    struct node_outbox *outbox = context;
    outbox->next_step(outbox);
}

static void on_barrier(void *context, int error)
{
    struct node_outbox *outbox = context;
    outbox->barrier_error = error;
    outbox->next_step(outbox);
}

static void pass_barrier(struct node_outbox *outbox, step_fn *next_step)
{
    outbox->next_step = next_step;
    if (outbox->mode == CANCELLED) {
        on_barrier(outbox, RP_ERR_CANCELLED);
    } else {
        node_barrier_begin(&outbox->barrier, RP_PROPOSE_TIMEOUT_NS);
    }
}

static bool is_over(const struct node_outbox *outbox)
{
    return outbox->mode == STOPPED || node_is_ended(outbox->node);
}

static void on_stat(void *owner, int error);

/* Begins the stat of the next entry that needs one. Returns false if there is none. */
static bool stat_next(struct node_outbox *outbox, struct stat_call *stat)
{
    while (outbox->cursor != NULL && outbox->cursor->stage != outbox->stat_stage) {
        outbox->cursor = next_in_batch(outbox, outbox->cursor);
    }
    stat->entry = outbox->cursor;
    if (stat->entry != NULL) {
        outbox->cursor = next_in_batch(outbox, stat->entry);
        NODE_STORE(stat, &stat->call, on_stat, stat->entry->file.path);
    }
    return stat->entry != NULL;
}

static void on_stat(void *owner, int error)
{
    struct stat_call *stat = owner;
    struct node_outbox *outbox = stat->outbox;
    struct entry *entry = stat->entry;
    const struct rp_store_stat *found = &stat->call.request.stat;
    if (is_over(outbox)) {
        return;
    }
    if (entry->stage == SENT) {
        entry->stage = error == 0 && !found->is_present ? VANISHED : SENT;
    } else if (error != 0) {
        entry->stage = DEFERRED;
    } else {
        const bool is_same =
            found->is_present && found->size_bytes == (uint64_t)entry->file.size_bytes;
        entry->stage = is_same ? SENDABLE : GONE;
    }
    if (!stat_next(outbox, stat) && --outbox->stat_count == 0) {
        outbox->next_step(outbox);
    }
}

/* Checks the files of all entries in this stage. Returns false, and omits `next_step`, if there are none. */
static bool stat_all(struct node_outbox *outbox, enum stage stage, step_fn *next_step)
{
    RP_ASSERT(outbox->stat_count == 0);
    outbox->stat_stage = stage;
    outbox->next_step = next_step;
    outbox->cursor = outbox->first;
    while (outbox->stat_count < STAT_COUNT_MAX &&
           stat_next(outbox, &outbox->stats[outbox->stat_count])) {
        outbox->stat_count += 1;
    }
    return outbox->stat_count > 0;
}

/* ---- Stopping ----------------------------------------------------------------------------------- */

/* The remaining entries stay in the journal. */
static void finish_stop(void *context)
{
    struct node_outbox *outbox = context;
    outbox->mode = STOPPED;
    node_disarm(outbox->node, &outbox->stop_timer);
    node_barrier_cancel(&outbox->barrier);
    sync_journal(outbox);
    node_kick(outbox->node);
}

static void begin_last_pass(struct node_outbox *outbox)
{
    outbox->mode = LAST_PASS;
    node_arm_after(outbox->node, &outbox->stop_timer, RP_REGISTRAR_DRAIN_NS);
    attempt(outbox);
}

void node_outbox_stop(struct rp_node *node)
{
    struct node_outbox *outbox = node->flushes->outbox;
    if (outbox == NULL) {
        return;
    }
    const bool is_at_barrier = rp_timer_is_armed(&outbox->barrier.end_timer);
    node_disarm(node, &outbox->timer);
    node_barrier_cancel(&outbox->barrier);
    if (outbox->batch_last == NULL) {
        begin_last_pass(outbox);
        return;
    }
    outbox->mode = CANCELLED;
    node_arm_after(node, &outbox->stop_timer, RP_REGISTRAR_DRAIN_NS);
    if (is_at_barrier) {
        on_barrier(outbox, RP_ERR_CANCELLED);
    }
}

/* ---- An attempt, from its last step to its first ------------------------------------------------ */

static void settle(struct node_outbox *outbox, struct entry *entry)
{
    const int error = entry->stage == GONE    ? RP_ERR_NOT_FOUND
                      : entry->stage == STALE ? RP_ERR_OVERTAKEN
                                              : 0;
    NODE_SEE(outbox->node, .kind = RP_SEE_REGISTER_DONE, .error = error, .path = entry->file.path,
             .sha256 = entry->file.sha256, .size_bytes = entry->file.size_bytes,
             .value = error != 0 ? RP_REGISTER_REFUSED : RP_REGISTER_DONE);
    if (entry->is_replaced) {
        /* The journal's record for this path is that of the later entry. */
    } else if (rp_table_count(&outbox->by_path) == 1) {
        outbox->node->ports.journal.empty(outbox->node->ports.journal.state);
    } else {
        append_record(outbox, &(struct rp_file_record){.path = entry->file.path});
        sync_journal(outbox);
    }
    if (entry->stage == STALE && !entry->is_replaced) {
        (void)rp_table_remove(&outbox->by_path, entry->file.path); /* Pulls skip pending paths. */
        entry->is_replaced = true;
        node_registrar_discard(outbox->node, &entry->file);
    }
    free_entry(outbox, entry);
}

/* Settles entries, and moves the deferred ones to the end of the queue. Returns true if any was settled. */
static bool dissolve_batch(struct node_outbox *outbox)
{
    bool has_settled = false;
    for (struct entry *entry = outbox->first, *next; entry != NULL; entry = next) {
        next = next_in_batch(outbox, entry);
        if (entry->stage == SENT && outbox->error == 0) {
            entry->stage = REGISTERED;
        }
        if (entry->stage >= REGISTERED) {
            has_settled = true;
            settle(outbox, entry);
            continue;
        }
        if (entry->stage == DEFERRED) {
            RP_QUEUE_REMOVE(outbox->first, outbox->last, entry);
            RP_QUEUE_APPEND(outbox->first, outbox->last, entry);
        }
        entry->fresh_until_ns = entry->stage == SENDABLE ? entry->fresh_until_ns : 0;
        entry->stage = WAITING;
    }
    outbox->batch_last = NULL;
    return has_settled;
}

static void end_attempt(struct node_outbox *outbox)
{
    const bool has_progressed = dissolve_batch(outbox) && outbox->error == 0;
    if (outbox->mode == CANCELLED) {
        begin_last_pass(outbox);
    } else if (has_progressed) {
        outbox->delay_ns = RETRY_FIRST_NS;
        attempt(outbox);
    } else if (outbox->mode == LAST_PASS) {
        finish_stop(outbox);
    } else {
        back_off(outbox, attempt);
    }
}

static void propose(struct node_outbox *outbox, int encode_error,
                    void (*done)(struct rp_node_proposal *proposal, int error))
{
    outbox->proposal = (struct rp_node_proposal){.done = done, .context = outbox};
    if (encode_error != 0) {
        done(&outbox->proposal, encode_error);
    } else {
        rp_node_propose(outbox->node, &outbox->proposal, rp_buffer_view(&outbox->text));
    }
}

/* Proposes the deletion of the next file that has vanished. Arc does not retry these deletions. */
static void delete_next(struct rp_node_proposal *proposal, int error)
{
    (void)error;
    struct node_outbox *outbox = proposal->context;
    if (is_over(outbox)) {
        return;
    }
    while (outbox->cursor != NULL && outbox->cursor->stage != VANISHED) {
        outbox->cursor = next_in_batch(outbox, outbox->cursor);
    }
    struct entry *entry = outbox->cursor;
    if (entry != NULL) {
        entry->stage = REGISTERED;
        rp_buffer_reset(&outbox->text);
        propose(outbox,
                rp_command_encode_delete(&outbox->text, entry->file.path, rp_view_text("vanished")),
                delete_next);
    } else if (outbox->node->traits->serve_unheard == RP_UNHEARD_AWAITED) {
        pass_barrier(outbox, end_attempt); /* Files stay pending until this node lists them. */
    } else {
        end_attempt(outbox);
    }
}

static void delete_vanished(struct node_outbox *outbox)
{
    outbox->cursor = outbox->first;
    delete_next(&outbox->proposal, 0);
}

static void on_batch_proposed(struct rp_node_proposal *proposal, int error)
{
    struct node_outbox *outbox = proposal->context;
    outbox->error = error;
    if (!is_over(outbox) && (error != 0 || !stat_all(outbox, SENT, delete_vanished))) {
        end_attempt(outbox);
    }
}

/* Arc compares only the path with the manifest, because it never reuses one. Scenarios do, so the hash counts too. */
static bool is_listed(const struct rp_node *node, const struct entry *entry)
{
    const struct rp_file_entry *listed = rp_manifest_file(node->manifest, entry->file.path);
    return listed != NULL && rp_view_equal(listed->sha256, entry->file.sha256);
}

static void send_batch(struct node_outbox *outbox)
{
    struct rp_node *node = outbox->node;
    struct rp_batch_operation *operations = NULL;
    size_t count = 0, capacity = 0, batch_bytes = 0;
    for (struct entry *entry = outbox->first; entry != NULL; entry = next_in_batch(outbox, entry)) {
        if (entry->is_checked && outbox->barrier_error != 0) {
            entry->stage = DEFERRED;
        } else if (entry->is_checked && rp_manifest_is_overtaken(node->manifest, &entry->file)) {
            entry->stage = is_listed(node, entry) ? REGISTERED : STALE;
        }
        if (entry->stage != SENDABLE || batch_bytes >= BATCH_BYTES_MAX) {
            continue;
        }
        void *grown = rp_grow(node->ports.alloc, operations, &capacity, count, sizeof *operations);
        if (grown == NULL) {
            break;
        }
        operations = grown;
        operations[count++] =
            (struct rp_batch_operation){.type = RP_CMD_REGISTER_FILE, .file = &entry->file};
        entry->stage = SENT;
        entry->file.created_at = node_wall_time(node);
        rp_buffer_reset(&outbox->text);
        rp_ignore(rp_command_encode_register(&outbox->text, RP_CMD_REGISTER_FILE, &entry->file));
        batch_bytes += outbox->text.length_bytes * 3 / 4; /* Arc counts bytes before base64. */
    }
    rp_buffer_reset(&outbox->text);
    const int error = count == 0 ? 0 : rp_command_encode_batch(&outbox->text, operations, count);
    rp_release(node->ports.alloc, operations);
    if (count == 0) {
        end_attempt(outbox);
    } else {
        propose(outbox, error, on_batch_proposed);
    }
}

static void send_after_barrier(struct node_outbox *outbox)
{
    pass_barrier(outbox, send_batch);
}

static bool is_rewrite(const struct entry *entry)
{
    return entry->file.lineage.hashes.length_bytes != 0;
}

static void attempt(struct node_outbox *outbox)
{
    struct rp_node *node = outbox->node;
    size_t count = 0;
    RP_ASSERT(outbox->batch_last == NULL);
    outbox->error = outbox->barrier_error = 0;
    for (struct entry *entry = outbox->first, *next;
         entry != NULL && count < node->traits->limits.registrar_batch; entry = next) {
        next = entry->next;
        if (entry->is_replaced) {
            free_entry(outbox, entry);
            continue;
        }
        if (count > 0 && (is_rewrite(entry) || is_rewrite(outbox->first))) {
            break;
        }
        const bool is_done = is_listed(node, entry);
        entry->is_checked = !is_done && node_now(node) >= entry->fresh_until_ns;
        entry->stage = is_done ? REGISTERED : entry->is_checked ? UNCHECKED : SENDABLE;
        outbox->batch_last = entry;
        count += 1;
    }
    if (count > 0 && !stat_all(outbox, UNCHECKED, send_after_barrier)) {
        send_batch(outbox);
    } else if (count == 0 && outbox->mode == LAST_PASS) {
        finish_stop(outbox);
    }
}

/* ---- Starting ----------------------------------------------------------------------------------- */

static void await_leader(struct node_outbox *outbox);

static void end_start(struct node_outbox *outbox)
{
    if (outbox->barrier_error != 0) {
        back_off(outbox, await_leader);
        return;
    }
    outbox->mode = RUNNING;
    outbox->delay_ns = RETRY_FIRST_NS;
    attempt(outbox);
}

static void miss_leader(struct node_outbox *outbox)
{
    back_off(outbox, await_leader);
}

static void await_leader_for(struct node_outbox *outbox, rp_time_ns timeout_ns)
{
    outbox->next_step = miss_leader;
    node_arm_after(outbox->node, &outbox->timer, timeout_ns);
    node_outbox_leader_changed(outbox->node);
}

static void await_leader(struct node_outbox *outbox)
{
    await_leader_for(outbox, LEADER_WAIT_NS);
}

void node_outbox_leader_changed(struct rp_node *node)
{
    struct node_outbox *outbox = node->flushes->outbox;
    if (outbox != NULL && outbox->mode == STARTING && outbox->next_step == miss_leader &&
        node_consensus_status(node).has_leader) {
        node_disarm(node, &outbox->timer);
        pass_barrier(outbox, end_start);
    }
}

void node_outbox_start(struct rp_node *node)
{
    if (node->flushes->outbox != NULL) {
        await_leader_for(node->flushes->outbox,
                         LEADER_WAIT_NS + (node->config.is_auth_enabled ? AUTH_LEADER_WAIT_NS : 0));
    }
}

/* ---- Calls of the other files ------------------------------------------------------------------- */

/* A flush syncs the journal only because the write-ahead log is about to drop its rows. */
int node_outbox_add(struct node_outbox *outbox, const struct rp_file_record *file)
{
    struct rp_node *node = outbox->node;
    const bool is_idle = outbox->mode == RUNNING && outbox->first == NULL;
    const int error = add_entry(outbox, file, node_now(node) + FRESH_NS);
    if (error != 0) {
        return error;
    }
    append_record(outbox, file);
    if (node->config.is_wal_enabled || outbox->mode >= CANCELLED) {
        sync_journal(outbox);
    }
    if (is_idle) {
        outbox->next_step = attempt;
        node_arm_after(node, &outbox->timer, 0);
    }
    return 0;
}

const struct rp_file_record *node_outbox_pending(const struct node_outbox *outbox,
                                                 struct rp_view path)
{
    const struct entry *entry = rp_table_get(&outbox->by_path, path);
    return entry == NULL ? NULL : &entry->file;
}

size_t node_outbox_count(const struct node_outbox *outbox)
{
    return outbox == NULL ? 0 : rp_table_count(&outbox->by_path);
}

bool node_outbox_is_stopped(const struct node_outbox *outbox)
{
    return outbox == NULL || outbox->mode == STOPPED;
}

/* ---- Creation and shutdown ---------------------------------------------------------------------- */

int node_outbox_init(struct rp_node *node)
{
    const struct rp_view role = rp_view_text(node->config.role);
    if (node->traits->registration != RP_REGISTER_FROM_JOURNAL ||
        node->ports.journal.read == NULL ||
        !(rp_view_is(role, "writer") || rp_view_is(role, "standalone"))) {
        return 0;
    }
    struct node_outbox *outbox = rp_allocate_zeroed(node->ports.alloc, sizeof *outbox);
    if (outbox == NULL) {
        return RP_ERR_NOMEM;
    }
    node->flushes->outbox = outbox;
    outbox->node = node;
    outbox->delay_ns = RETRY_FIRST_NS;
    rp_table_init(&outbox->by_path, node->ports.alloc);
    rp_buffer_init(&outbox->text, node->ports.alloc, RP_FRAME_LENGTH_MAX);
    node_timer_init(&outbox->timer, on_timer, outbox);
    node_timer_init(&outbox->stop_timer, finish_stop, outbox);
    node_barrier_init(&outbox->barrier, node, on_barrier, outbox);
    for (struct stat_call *stat = outbox->stats; stat < outbox->stats + STAT_COUNT_MAX; stat++) {
        stat->outbox = outbox;
        node_call_init(&stat->call, node, stat);
    }
    return load_journal(outbox);
}

void node_outbox_free(struct node_outbox *outbox)
{
    if (outbox == NULL) {
        return;
    }
    while (outbox->first != NULL) {
        free_entry(outbox, outbox->first);
    }
    rp_table_clear(&outbox->by_path);
    rp_buffer_clear(&outbox->text);
    node_barrier_clear(&outbox->barrier);
    rp_release(outbox->node->ports.alloc, outbox);
}
