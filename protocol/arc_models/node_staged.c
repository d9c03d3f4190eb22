/* Local copies of staged compaction outputs (manifest_staging.h; Arc's compaction_staged.go and open_compactions.go).
 *
 * Every node with replication fetches a staged output, apart from its pulls. It keeps the copy under the staged name,
 * which queries do not read, and reports that it holds it. At the commit it renames the copy, and queries skip the
 * inputs from then on. The commit waits for one holder only. A node that has begun a fetch, even one that failed, keeps
 * the inputs for up to 5 s. Any other node deletes them at once. Queries miss their rows until it has the output.
 *
 * A failed fetch is repeated every 30 s, and when another output is staged. The leader's first fetch usually fails,
 * because it applies the command before the compactor does.
 *
 * Not modelled: Arc hashes a staged copy again before it reports it, so here a damaged copy can count as a holder.
 * Two omissions make the model worse than Arc. Arc passes a barrier before it removes a copy that no job needs, whereas
 * the model trusts the local commit index. Arc's reconciliation spares an output whose copy awaits its rename. */
#include "protocol/base/bytes.h"
#include "protocol/base/list.h"
#include "protocol/arc_models/manifest_staging.h"
#include "protocol/node/files/node_files.h"
#include "protocol/node/files/node_staging.h"
#include "protocol/node/maintenance/node_maintenance.h"
#include "protocol/node/node_context.h"
#include "protocol/arc_models/node_barrier.h"
#include "protocol/node/transfer/node_fetch.h"
#include "protocol/node/transfer/node_pull.h"
#include "protocol/wire/path.h"

#define RESCAN_NS        (30 * RP_NS_PER_S)
#define FETCH_TIMEOUT_NS (1800 * RP_NS_PER_S)
/* Stands for Go's TCP keep-alive, which the simulated network lacks. */
#define SILENCE_NS      (150 * RP_NS_PER_S)
#define INPUT_WAIT_NS   (5 * RP_NS_PER_S)
#define ORIGIN_CHECK_NS (60 * RP_NS_PER_S)
#define ORIGIN_GONE_NS  (600 * RP_NS_PER_S)

/* An input of a commit that this process has applied. */
struct input {
    const struct rp_file_entry *entry, *output; /* owned references */
};

struct copy {
    struct rp_node *node;
    const struct rp_file_entry *entry;  /* owned reference; its path is the staged name */
    const struct rp_file_entry *output; /* owned reference; NULL until the commit */
    bool is_stored, is_busy;
    bool replaces_pull;   /* the registration was not announced to the puller */
    bool has_folder;      /* Arc creates the job's folder when a fetch begins */
    size_t failure_count; /* of this round, which asks the compactor and then each holder */
    rp_time_ns retry_ns, heard_ns;
    rp_time_ns sweep_ns; /* when the folder of a committed job is removed, if it has no copy */
    rp_time_ns check_ns,
        gone_ns; /* the next check of the compactor's health, and the first that failed or 0 */
    struct node_fetch fetch;
    struct node_sink sink;
    struct node_call call;
    struct rp_hash *hash;
    struct rp_buffer waiting; /* owned references to the inputs that stay until the rename */
    struct rp_timer wait_timer;
    struct copy *previous, *next;
};

struct node_staged {
    struct copy *copies;
    struct copy *committing; /* set while its commit is applied */
    struct rp_table inputs;  /* path -> owned struct input */
    struct rp_timer timer;
    rp_time_ns began_ns;
    struct node_call list_call, poll_call;
    struct node_barrier barrier;
    struct rp_buffer polled_name;
    int64_t polled_size_bytes; /* -1 if the name could not be made */
    bool is_listed, is_stopping, is_cancelled;
};

static rp_time_ns next_tick(const struct rp_node *node, rp_time_ns interval_ns)
{
    return node_now(node) + interval_ns - (node_now(node) - node->staged->began_ns) % interval_ns;
}

static void look_soon(struct rp_node *node)
{
    if (!node_is_ended(node) && !node->staged->is_cancelled) {
        node_arm_after(node, &node->staged->timer, 0);
    }
}

/* ---- Inputs ----------------------------------------------------------------------------------- */

static void release_inputs(void *context)
{
    struct copy *copy = context;
    const struct rp_view waiting = rp_buffer_view(&copy->waiting);
    for (size_t at = 0; at < waiting.length_bytes; at += sizeof(void *)) {
        const struct rp_file_entry *entry;
        memcpy((void *)&entry, waiting.bytes + at, sizeof(void *));
        if (!copy->node->is_dead) {
            node_delete_take(copy->node, entry);
        }
        rp_file_entry_release(entry);
    }
    rp_buffer_clear(&copy->waiting);
}

static void free_input(struct rp_node *node, struct input *input)
{
    if (input != NULL) {
        rp_file_entry_release(input->entry);
        rp_file_entry_release(input->output);
        rp_release(node->ports.alloc, input);
    }
}

bool node_staged_keeps_input(struct rp_node *node, const struct rp_file_entry *entry)
{
    struct copy *copy = node->staged->committing;
    struct input *input = copy == NULL ? NULL : rp_allocate(node->ports.alloc, sizeof *input);
    if (input == NULL) {
        return false;
    }
    *input = (struct input){rp_file_entry_retain(entry), rp_file_entry_retain(copy->output)};
    void *unused = input;
    rp_ignore(rp_table_put(&node->staged->inputs, entry->path, input, &unused));
    free_input(node, unused);
    if (!copy->has_folder || node->staged->is_stopping ||
        rp_buffer_append(&copy->waiting, rp_view_make((const void *)&entry, sizeof(void *))) != 0) {
        return false;
    }
    (void)rp_file_entry_retain(entry);
    node_arm_after(node, &copy->wait_timer, INPUT_WAIT_NS);
    return true;
}

void node_staged_remove_input(struct rp_node *node, struct rp_view path)
{
    const struct rp_file_entry *entry = NULL;
    if (rp_manifest_file(node->manifest, path) == NULL &&
        !node->file_facts[NODE_FILE_IS_FLUSHED](node, path) &&
        rp_file_entry_new(node->ports.alloc, &(struct rp_file_record){.path = path}, 0, &entry) ==
            0) {
        node_delete_take(node, entry);
        rp_file_entry_release(entry);
    }
}

bool rp_node_has_merged_paths(const struct rp_node *node)
{
    return rp_table_count(&node->staged->inputs) > 0;
}

const struct rp_file_entry *rp_node_merged_into(const struct rp_node *node, struct rp_view path)
{
    const struct input *input = rp_table_get(&node->staged->inputs, path);
    const struct rp_file_entry *output =
        input == NULL ? NULL : rp_manifest_file(node->manifest, input->output->path);
    return output != NULL && rp_file_entry_same_content(output, input->output) &&
                   rp_manifest_file(node->manifest, path) == NULL
               ? output
               : NULL;
}

/* ---- Fetching --------------------------------------------------------------------------------- */

static void on_part_removed(void *owner, int error)
{
    (void)error; /* The removal is repeated when the job has ended. */
    struct copy *copy = owner;
    copy->is_busy = false;
    look_soon(copy->node);
}

static void end_fetch(void *owner, int error)
{
    struct copy *copy = owner;
    struct rp_node *node = copy->node;
    (void)node_sink_drop(&copy->sink, NULL); /* This only closes the part file. */
    copy->is_stored = error == 0;
    const bool has_holder = rp_staged_holder(copy->entry, copy->failure_count).length_bytes != 0;
    copy->failure_count = error != 0 && has_holder ? copy->failure_count + 1 : 0;
    if (error == 0 || node->is_dead || node->staged->is_cancelled) {
        on_part_removed(copy, 0);
        return;
    }
    copy->retry_ns = has_holder ? 0 : next_tick(node, RESCAN_NS);
    node_file_remove(&copy->call, on_part_removed, node_part_file_name(node, copy->entry->path),
                     NULL);
}

static void on_written(void *owner, int error)
{
    struct copy *copy = owner;
    if (copy->fetch.client == NULL || copy->node->is_dead) {
        end_fetch(copy, RP_ERR_CANCELLED);
        return;
    }
    node_fetch_step(&copy->fetch, &(struct rp_fetch_event){
                                      .kind = RP_FETCH_EV_SUNK,
                                      .error = error,
                                      .taken_bytes = error == 0 ? copy->sink.taken_bytes : 0});
}

static void break_fetch(struct copy *copy)
{
    node_fetch_end(&copy->fetch);
    if (node_sink_is_busy(&copy->sink)) {
        node_sink_cancel(&copy->sink);
    } else {
        end_fetch(copy, RP_ERR_IO);
    }
}

static bool on_fetch_action(void *owner, const struct rp_fetch_action *action)
{
    struct copy *copy = owner;
    copy->heard_ns = node_now(copy->node);
    if (action->kind == RP_FETCH_DO_REPORT_ACK) {
        return true;
    }
    if (action->kind == RP_FETCH_DO_APPEND) {
        node_link_pause(&copy->fetch.link, true);
        if (node_sink_write(&copy->sink, action->chunk, on_written) == 0) {
            return true;
        }
    } else if (action->outcome == RP_FETCH_OK &&
               node_sink_publish(&copy->sink, true, end_fetch) == 0) {
        node_fetch_end(&copy->fetch);
        return false;
    }
    break_fetch(copy);
    return false;
}

static void on_sink_open(void *owner, int error)
{
    (void)error; /* The first write reports it. */
    struct copy *copy = owner;
    struct rp_node *node = copy->node;
    const bool is_wanted = !node_is_ended(node) && !node->staged->is_cancelled;
    const struct rp_view peer_id = copy->failure_count == 0
                                       ? copy->entry->origin_node_id
                                       : rp_staged_holder(copy->entry, copy->failure_count - 1);
    const struct rp_peer *peer = is_wanted ? rp_peers_get(node->peers, peer_id) : NULL;
    struct rp_fetch_request request = {.hash = copy->hash,
                                       .addressee = peer_id,
                                       .path = copy->entry->path,
                                       .sha256 = copy->entry->sha256,
                                       .size_bytes = copy->entry->size_bytes,
                                       .fetch_timeout_ns = FETCH_TIMEOUT_NS};
    if (peer == NULL || peer->is_self || peer->address.length_bytes == 0 ||
        node_fetch_prepare(&copy->fetch, &request, rp_view_make(NULL, 0)) != 0) {
        end_fetch(copy, RP_ERR_NOT_FOUND);
        return;
    }
    copy->heard_ns = node_now(node);
    copy->has_folder = true;
    node_fetch_begin(&copy->fetch, peer->address);
}

static void begin_fetch(struct copy *copy, const struct rp_file_entry *staged)
{
    if (copy->hash == NULL && node_hash_open(copy->node, &copy->hash) != 0) {
        return;
    }
    (void)rp_file_entry_retain(staged);
    rp_file_entry_release(copy->entry); /* The entry may describe a part file. */
    copy->entry = staged;
    copy->is_busy = true;
    copy->sink.hash = copy->hash;
    if (!node_sink_begin(&copy->sink, copy->entry, 0, on_sink_open)) {
        on_sink_open(copy, 0);
    }
}

/* ---- Copies ----------------------------------------------------------------------------------- */

/* Returns the copy with the entry's staged name, or NULL if memory is short. */
static struct copy *ensure_copy(struct rp_node *node, const struct rp_file_entry *entry)
{
    static const struct node_fetch_owner OWNER = {.act = on_fetch_action};
    struct copy *copy = node->staged->copies;
    while (copy != NULL && !rp_view_equal(copy->entry->path, entry->path)) {
        copy = copy->next;
    }
    if (copy != NULL || (copy = rp_allocate_zeroed(node->ports.alloc, sizeof *copy)) == NULL) {
        return copy;
    }
    for (struct copy *other = node->staged->copies; other != NULL; other = other->next) {
        other->retry_ns = 0;
    }
    copy->node = node;
    copy->entry = rp_file_entry_retain(entry);
    copy->check_ns = next_tick(node, ORIGIN_CHECK_NS);
    node_fetch_init(&copy->fetch, node, &OWNER, copy);
    node_sink_init(&copy->sink, node, copy);
    node_call_init(&copy->call, node, copy);
    rp_buffer_init(&copy->waiting, node->ports.alloc, RP_COMPLETION_BYTES_MAX);
    node_timer_init(&copy->wait_timer, release_inputs, copy);
    RP_LIST_ADD(node->staged->copies, copy);
    return copy;
}

static void free_copy(struct copy *copy)
{
    struct rp_node *node = copy->node;
    release_inputs(copy);
    node_disarm(node, &copy->wait_timer);
    node_fetch_end(&copy->fetch);
    node_sink_clear(&copy->sink);
    rp_hash_close(copy->hash);
    rp_file_entry_release(copy->entry);
    rp_file_entry_release(copy->output);
    RP_LIST_REMOVE(node->staged->copies, copy);
    rp_release(node->ports.alloc, copy);
}

void node_staged_found(struct rp_node *node, struct rp_view name, uint64_t size_bytes)
{
    const struct rp_view suffix = rp_path_part_suffix(node->traits);
    const size_t stem_bytes = name.length_bytes - suffix.length_bytes;
    const bool is_part = rp_view_equal(rp_view_skip(name, stem_bytes), suffix);
    const struct rp_file_record record = {.path =
                                              is_part ? rp_view_make(name.bytes, stem_bytes) : name,
                                          .sha256 = rp_staged_output(name).sha256,
                                          .size_bytes = (int64_t)size_bytes};
    const struct rp_file_entry *entry = NULL;
    struct copy *copy = rp_file_entry_new(node->ports.alloc, &record, 0, &entry) == 0
                            ? ensure_copy(node, entry)
                            : NULL;
    rp_file_entry_release(entry);
    if (copy != NULL) {
        copy->is_stored |= !is_part;
        copy->has_folder = true;
        look_soon(node);
    }
}

/* Returns the registered file that this copy is of, or NULL. */
static const struct rp_file_entry *find_output(const struct copy *copy)
{
    const struct rp_file_entry *output =
        rp_manifest_file(copy->node->manifest, rp_staged_output(copy->entry->path).path);
    return output != NULL && rp_file_entry_same_content(output, copy->entry) ? output : NULL;
}

static void on_removed(void *owner, int error)
{
    (void)error; /* The next process finds the copy again. */
    free_copy(owner);
}

static void on_renamed(void *owner, int error)
{
    struct copy *copy = owner;
    struct rp_node *node = copy->node;
    const struct rp_file_entry *output = node_is_ended(node) ? NULL : find_output(copy);
    if (output != NULL && error == 0) {
        rp_node_has_stored(node, output, &copy->call.request.stat);
    }
    if (output != NULL && (error != 0 || !copy->replaces_pull)) {
        node_pull_announce(node, output, RP_ANNOUNCE_APPLIED);
        node_kick(node);
    } else if (output == NULL && !node_is_ended(node)) {
        node_delete_take(node, copy->output);
    }
    if (error == 0 || error == RP_ERR_NOT_FOUND || node_is_ended(node)) {
        free_copy(copy);
    } else {
        copy->is_busy = false;
    }
}

static void on_proposed(struct rp_node_proposal *proposal, int error)
{
    (void)error; /* The manifest shows the result. */
    rp_release(((struct rp_node *)proposal->context)->ports.alloc, proposal);
}

static void propose(struct copy *copy, enum rp_command_type type)
{
    struct rp_node *node = copy->node;
    struct rp_file_record record = rp_file_entry_record(copy->entry);
    record.tier = node_id(node);
    copy->retry_ns = next_tick(node, RESCAN_NS);
    rp_buffer_reset(&node->command);
    struct rp_node_proposal *proposal =
        rp_command_encode_register(&node->command, type, &record) != 0
            ? NULL
            : rp_allocate(node->ports.alloc, sizeof *proposal);
    if (proposal != NULL) {
        *proposal = (struct rp_node_proposal){.done = on_proposed, .context = node};
        rp_node_propose(node, proposal, rp_buffer_view(&node->command));
    }
}

/* Returns true if this process has caught up with a leader, so that the manifest shows what became of a job. */
static bool has_barrier(const struct rp_node *node)
{
    const struct rp_consensus_status status = node_consensus_status(node);
    return rp_readiness_has_barrier(node->readiness) ||
           (status.has_leader && status.commit_index != 0 &&
            status.applied_index >= status.commit_index);
}

static bool is_without_own_job(const struct copy *copy)
{
    const struct rp_node *node = copy->node;
    return has_barrier(node) &&
           !node->file_facts[NODE_FILE_IS_OUTPUT](node, rp_staged_output(copy->entry->path).path);
}

/* The leader aborts the output of a compactor that is gone. Arc does so at the tenth or the eleventh check after the
 * first that failed, depending on the jitter of its ticker. The model takes the eleventh. */
static void check_origin(struct copy *copy)
{
    struct rp_node *node = copy->node;
    const struct rp_file_entry *staged = rp_manifest_staged(node->manifest, copy->entry->path);
    copy->check_ns = next_tick(node, ORIGIN_CHECK_NS);
    if (staged == NULL || !node_consensus_status(node).is_leader) {
        return;
    }
    const struct rp_peer *origin = rp_peers_get(node->peers, staged->origin_node_id);
    if (origin != NULL && (origin->is_self || origin->state == RP_PEER_HEALTHY)) {
        copy->gone_ns = 0;
    } else if (copy->gone_ns == 0) {
        copy->gone_ns = copy->check_ns;
    } else if (copy->check_ns - copy->gone_ns > ORIGIN_GONE_NS) {
        propose(copy, RP_CMD_ABORT_OUTPUT);
    }
}

/* A compactor aborts the outputs whose job it has lost. */
static void look_at_staged(struct copy *copy, const struct rp_file_entry *staged)
{
    struct rp_node *node = copy->node;
    if (node_now(node) < copy->retry_ns) {
        return;
    }
    if (rp_view_equal(staged->origin_node_id, node_id(node))) {
        if (is_without_own_job(copy)) {
            propose(copy, RP_CMD_ABORT_OUTPUT);
        }
    } else if (node->config.is_replication_enabled &&
               !rp_staged_is_held_by(staged, node_id(node))) {
        if (copy->is_stored) {
            propose(copy, RP_CMD_HOLD_OUTPUT);
        } else {
            begin_fetch(copy, staged);
        }
    }
}

static void look_at(struct copy *copy)
{
    struct rp_node *node = copy->node;
    const struct rp_file_entry *staged = rp_manifest_staged(node->manifest, copy->entry->path);
    const struct rp_file_entry *output = find_output(copy);
    if (staged != NULL) {
        look_at_staged(copy, staged);
    } else if (copy->is_stored && output != NULL) {
        rp_file_entry_release(copy->output);
        copy->output = rp_file_entry_retain(output);
        copy->is_busy = true;
        NODE_STORE(file_rename, &copy->call, on_renamed, copy->entry->path, output->path);
    } else if (copy->is_stored ? is_without_own_job(copy) : node_now(node) >= copy->sweep_ns) {
        copy->is_busy = true;
        node_file_remove(&copy->call, on_removed,
                         copy->is_stored ? copy->entry->path
                                         : node_part_file_name(node, copy->entry->path),
                         NULL);
    }
}

static void on_listed(void *owner, int error)
{
    struct rp_node *node = owner;
    const struct rp_store_request *list = &node->staged->list_call.request;
    node->staged->is_listed = error == 0;
    for (size_t index = 0; error == 0 && !node_is_ended(node) && index < list->item_count;
         index += 1) {
        node_staged_found(node, list->items[index].path, list->items[index].size_bytes);
    }
    if (node->staged->copies != NULL && error == 0) {
        look_soon(node);
    }
}

static void on_timer(void *context)
{
    struct rp_node *node = context;
    struct node_staged *staged = node->staged;
    if (!staged->is_listed || staged->copies != NULL) {
        node_arm_at(node, &staged->timer, next_tick(node, RESCAN_NS));
    }
    if (!staged->is_listed && !staged->list_call.is_in_flight) {
        NODE_STORE(list, &staged->list_call, on_listed, rp_view_text(RP_STAGED_PREFIX),
                   rp_view_make(NULL, 0), node->traits->limits.page_size);
    }
    for (struct copy *copy = staged->copies; staged->is_listed && copy != NULL; copy = copy->next) {
        if (node_now(node) >= copy->check_ns) {
            check_origin(copy);
        }
        if (!copy->is_busy) {
            look_at(copy);
        } else if (copy->fetch.client != NULL && node_now(node) - copy->heard_ns >= SILENCE_NS) {
            break_fetch(copy);
        }
    }
}

/* ---- The compactor's polls --------------------------------------------------------------------- */

static void on_poll_stat(void *owner, int error)
{
    struct rp_node *node = owner;
    const struct rp_store_stat *stat = &node->staged->poll_call.request.stat;
    node_compact_polled(node, error == RP_ERR_CANCELLED ? error : 0,
                        error == 0 && stat->is_present &&
                            (int64_t)stat->size_bytes == node->staged->polled_size_bytes);
}

static void on_barrier(void *owner, int error)
{
    struct rp_node *node = owner;
    struct node_staged *staged = node->staged;
    if (error != 0 || staged->polled_size_bytes < 0) {
        node_compact_polled(node, error != 0 ? error : RP_ERR_NOMEM, false);
    } else {
        NODE_STORE(stat, &staged->poll_call, on_poll_stat, rp_buffer_view(&staged->polled_name));
    }
}

void node_staged_poll(struct rp_node *node, const struct rp_file_record *output)
{
    struct node_staged *staged = node->staged;
    if (staged->is_cancelled) {
        return;
    }
    const int error = rp_staged_name(&staged->polled_name, output->path, output->sha256);
    staged->polled_size_bytes = error == 0 ? output->size_bytes : -1;
    node_barrier_begin(&staged->barrier, RP_TIME_NEVER);
}

/* ---- Calls from other parts ------------------------------------------------------------------- */

bool node_staged_adopts(struct rp_node *node, const struct rp_file_entry *entry)
{
    struct node_staged *staged = node->staged;
    free_input(node, rp_table_remove(&staged->inputs, entry->path));
    for (struct copy *copy = staged->copies; copy != NULL; copy = copy->next) {
        if (copy->output == NULL && find_output(copy) == entry) {
            copy->output = rp_file_entry_retain(entry);
            staged->committing = copy;
            copy->sweep_ns = copy->has_folder ? next_tick(node, RESCAN_NS) : 0;
            copy->replaces_pull = copy->is_stored;
            return copy->replaces_pull;
        }
    }
    return false;
}

void node_staged_applied(struct rp_node *node)
{
    node->staged->committing = NULL;
    const struct rp_file_entry *entry =
        rp_manifest_next_staged(node->manifest, rp_view_make(NULL, 0));
    for (; entry != NULL; entry = rp_manifest_next_staged(node->manifest, entry->path)) {
        (void)ensure_copy(node, entry);
    }
    if (node->staged->copies != NULL) {
        look_soon(node);
    }
}

void node_staged_start(struct rp_node *node)
{
    node->staged->began_ns = node_now(node);
    if (rp_release_can_stage(node->traits)) {
        look_soon(node);
    }
}

void node_staged_stop(struct rp_node *node)
{
    node->staged->is_stopping = true;
    for (struct copy *copy = node->staged->copies; copy != NULL; copy = copy->next) {
        node_disarm(node, &copy->wait_timer);
        release_inputs(copy);
    }
}

void node_staged_cancel(struct rp_node *node)
{
    node->staged->is_cancelled = true;
    node_staged_stop(node);
    node_disarm(node, &node->staged->timer);
    node_barrier_cancel(&node->staged->barrier);
    for (struct copy *copy = node->staged->copies; copy != NULL; copy = copy->next) {
        if (copy->fetch.client != NULL) {
            break_fetch(copy);
        }
    }
}

bool node_staged_is_idle(const struct rp_node *node)
{
    const struct copy *copy = node->staged->copies;
    while (copy != NULL && !copy->is_busy) {
        copy = copy->next;
    }
    return copy == NULL;
}

static int init_part(struct rp_node *node, void *state)
{
    node->staged = state;
    rp_table_init(&node->staged->inputs, node->ports.alloc);
    node_timer_init(&node->staged->timer, on_timer, node);
    node_call_init(&node->staged->list_call, node, node);
    node_call_init(&node->staged->poll_call, node, node);
    node_barrier_init(&node->staged->barrier, node, on_barrier, node);
    rp_buffer_init(&node->staged->polled_name, node->ports.alloc, RP_FRAME_LENGTH_MAX);
    return 0;
}

static void clear_part(struct rp_node *node)
{
    while (node->staged->copies != NULL) {
        free_copy(node->staged->copies);
    }
    size_t cursor = 0;
    for (struct input *input; (input = rp_table_next(&node->staged->inputs, &cursor)) != NULL;) {
        free_input(node, input);
    }
    rp_table_clear(&node->staged->inputs);
    node_barrier_clear(&node->staged->barrier);
    rp_buffer_clear(&node->staged->polled_name);
}

const struct node_part NODE_STAGED_PART = {sizeof(struct node_staged), init_part, clear_part};
