#include "protocol/node/maintenance/node_maintenance.h"

#include "protocol/maintenance/completion.h"
#include "protocol/node/files/node_files.h"
#include "protocol/node/node_context.h"

/* What earlier lives left on this disk (properties.md, no-resurrection; trait deletion_memory).
 *
 * A life that was killed leaves staging files that no list shows and no pull resumes. Each start
 * removes all of them, or they would fill the disk.
 *
 * A snapshot does not tell which files on this disk were deleted meanwhile, but the manifest remembers
 * deletions. After each restore the store is listed once, and files that are remembered as deleted are
 * removed like every deleted file: after a grace and a second look. Files that were never registered
 * are left alone, since they belong to somebody else.
 *
 * Completion files tell which compactions are not over (node_compact.c). They are read once, at the start. */

#define RETRY_NS RP_NS_PER_S

struct node_leftovers {
    struct rp_node *node;
    struct node_call call;
    struct rp_timer timer;
    struct rp_buffer cursor;
    bool is_running;
    bool is_again; /* a restore came meanwhile */

    struct node_note job; /* a completion file */
    struct rp_timer job_timer;
    struct rp_buffer job_cursor; /* name of the one last begun */
    bool is_stopping;
};

static void list_more(struct node_leftovers *leftovers);

static void begin(struct node_leftovers *leftovers)
{
    leftovers->is_running = true;
    leftovers->is_again = false;
    rp_buffer_reset(&leftovers->cursor);
    node_arm_after(leftovers->node, &leftovers->timer, 0);
}

static void end(struct node_leftovers *leftovers)
{
    leftovers->is_running = false;
    if (leftovers->is_again && leftovers->node->phase == NODE_RUNNING) {
        begin(leftovers);
    }
}

/* A path that is being flushed again is included: its deletion waits for the result. */
static void judge(struct rp_node *node, struct rp_view path)
{
    bool is_left = rp_manifest_deletion(node->manifest, path) != 0;
    struct rp_file_record record = {.path = path};
    const struct rp_file_entry *entry = NULL;
    if (is_left && rp_file_entry_new(node->ports.alloc, &record, 0, &entry) == 0) {
        node_delete_take(node, entry);
        rp_file_entry_release(entry);
    } else if (is_left) {
        node_repair_soon(node);
    }
}

static void on_listed(void *owner, int error)
{
    struct node_leftovers *leftovers = owner;
    struct rp_node *node = leftovers->node;
    if (node->is_dead || node->phase != NODE_RUNNING) {
        leftovers->is_running = false;
        return;
    }
    size_t count = error == 0 ? leftovers->call.request.item_count : 0;
    for (size_t i = 0; i < count; i += 1) {
        judge(node, leftovers->call.request.items[i].path);
    }
    bool has_more = error == 0 && leftovers->call.request.has_more && count > 0;
    if (has_more) {
        error = rp_buffer_set(&leftovers->cursor, leftovers->call.request.items[count - 1].path);
    }
    if (error != 0) { /* the disk may be better soon: all of it again */
        rp_buffer_reset(&leftovers->cursor);
        node_arm_after(node, &leftovers->timer, RETRY_NS);
    } else if (has_more) {
        list_more(leftovers);
    } else {
        end(leftovers);
    }
}

static void list_more(struct node_leftovers *leftovers)
{
    NODE_STORE(list, &leftovers->call, on_listed, rp_view_make(NULL, 0),
               rp_buffer_view(&leftovers->cursor), leftovers->node->traits->limits.page_size);
}

static void on_stages_removed(void *owner, int error)
{
    struct node_leftovers *leftovers = owner;
    struct rp_node *node = leftovers->node;
    if (node->is_dead || node->phase != NODE_RUNNING) {
        leftovers->is_running = false;
    } else if (error != 0) {
        node_arm_after(node, &leftovers->timer, RETRY_NS);
    } else if (rp_manifest_deletion_count(node->manifest) == 0) {
        end(leftovers);
    } else {
        list_more(leftovers);
    }
}

static void on_timer(void *context)
{
    struct node_leftovers *leftovers = context;
    const struct rp_store_port *store = &leftovers->node->ports.store;
    store->stage_sweep(store->state, node_call_begin(&leftovers->call, on_stages_removed));
}

/* ---- Completion files ---------------------------------------------------------------------------- */

static void find_next_job(void *context);

/* All of it again, when the disk may be better. */
static void job_failed(struct node_leftovers *leftovers)
{
    struct rp_node *node = leftovers->node;
    if (node_is_ended(node) || leftovers->is_stopping) {
        return;
    }
    rp_buffer_reset(&leftovers->job_cursor);
    node_arm_after(node, &leftovers->job_timer, RETRY_NS);
}

/* Contents that make no sense are logged once a life, and left on the disk. */
static void on_job_read(void *owner, int error)
{
    struct node_leftovers *leftovers = owner;
    struct rp_view job_id;
    const int refusal =
        error != 0 || !rp_completion_parse_name(rp_buffer_view(&leftovers->job_cursor), &job_id)
            ? 0
            : node_compact_found(leftovers->node, job_id, rp_buffer_view(&leftovers->job.text));
    if ((error != 0 && error != RP_ERR_TOO_LARGE) || refusal == RP_ERR_NOMEM) {
        job_failed(leftovers);
        return;
    }
    if (refusal != 0) {
        node_log(leftovers->node, RP_LOG_WARN,
                 "ignored the completion file of a compaction: it is malformed");
    }
    find_next_job(leftovers);
}

static void on_job_listed(void *owner, int error)
{
    struct node_note *note = owner;
    struct node_leftovers *leftovers = note->owner;
    struct rp_view job_id;
    if (error != 0 || node_is_ended(leftovers->node)) {
        job_failed(leftovers);
        return;
    }
    if (note->call.request.item_count == 0) {
        rp_buffer_clear(&note->text);
        node_compact_has_all(leftovers->node);
        return;
    }
    struct rp_view path = note->call.request.items[0].path;
    if (rp_buffer_set(&leftovers->job_cursor, path) != 0) {
        job_failed(leftovers);
    } else if (rp_completion_parse_name(path, &job_id)) {
        node_note_read(note, rp_buffer_view(&leftovers->job_cursor), on_job_read);
    } else {
        find_next_job(leftovers);
    }
}

static void find_next_job(void *context)
{
    struct node_leftovers *leftovers = context;
    NODE_STORE(list, &leftovers->job.call, on_job_listed, rp_view_text(RP_COMPLETION_PREFIX),
               rp_buffer_view(&leftovers->job_cursor), 1);
}

void node_leftovers_find_jobs(struct rp_node *node)
{
    node_arm_after(node, &node->leftovers->job_timer, 0);
}

/* ---- Life ------------------------------------------------------------------------------------------ */

void node_leftovers_begin(struct rp_node *node)
{
    struct node_leftovers *leftovers = node->leftovers;
    if (node->traits->deletion_memory == RP_DELETIONS_FORGOTTEN || node->phase != NODE_RUNNING) {
        return;
    }
    if (leftovers->is_running) {
        leftovers->is_again = true;
    } else {
        begin(leftovers);
    }
}

bool node_leftovers_is_idle(const struct rp_node *node)
{
    return !node->leftovers->is_running;
}

void node_leftovers_stop(struct rp_node *node)
{
    node->leftovers->is_stopping = true;
    node_disarm(node, &node->leftovers->timer);
    node_disarm(node, &node->leftovers->job_timer);
    node_call_cancel(&node->leftovers->call);
    node_call_cancel(&node->leftovers->job.call);
    node->leftovers->is_running = node->leftovers->call.is_in_flight;
}

static int init_part(struct rp_node *node, void *state)
{
    struct node_leftovers *leftovers = state;
    node->leftovers = leftovers;
    leftovers->node = node;
    node_call_init(&leftovers->call, node, leftovers);
    node_timer_init(&leftovers->timer, on_timer, leftovers);
    node_timer_init(&leftovers->job_timer, find_next_job, leftovers);
    node_note_init(&leftovers->job, node, RP_COMPLETION_BYTES_MAX, leftovers);
    rp_buffer_init(&leftovers->job_cursor, node->ports.alloc, RP_FRAME_LENGTH_MAX);
    rp_buffer_init(&leftovers->cursor, node->ports.alloc, RP_FRAME_LENGTH_MAX);
    return 0;
}

static void clear_part(struct rp_node *node)
{
    rp_buffer_clear(&node->leftovers->cursor);
    rp_buffer_clear(&node->leftovers->job_cursor);
    node_note_clear(&node->leftovers->job);
}

const struct node_part NODE_LEFTOVERS_PART = {sizeof(struct node_leftovers), init_part, clear_part};
