#include "protocol/node/maintenance/node_maintenance.h"

#include "protocol/base/list.h"
#include "protocol/maintenance/compaction.h"
#include "protocol/arc_models/manifest_staging.h"
#include "protocol/node/files/node_files.h"
#include "protocol/node/flush/node_flush.h"
#include "protocol/node/node_context.h"
#include "protocol/node/transfer/node_fetch.h"

/* Compaction on this node: output, completion file, and what the watcher wants done (behaviour.md 12.2).
 *
 *   hash -> note "writing_output" -> store the output -> note "output_written"
 *        [-> remove the sources here -> note "sources_deleted"]  -> the watcher goes on
 *
 * In brackets: trait RP_COMPACTION_WATCHED. Ours leaves its copies to the log, like everybody. A staged job stores
 * the output under its staged name, and then writes its only note, "staged".
 *
 * Outputs that wait in the manifest, and that nobody will finish, are looked for as well: each node looks
 * after its own, and the leader after those of nodes that are gone. */

/* After a disk refused a note that must be had. */
#define RETRY_NS RP_NS_PER_S

struct node_compaction {
    struct rp_node *node;
    struct rp_compaction_watcher *watcher;
    struct rp_timer look_timer;
    rp_time_ns began_ns;   /* looks are whole intervals from here */
    rp_time_ns look_ns;    /* when the timer fires */
    struct node_job *jobs; /* being worked on, or awaited by their caller */
    size_t removal_count, proposal_count;
    size_t output_removal_count; /* of them, those of outputs */
    struct node_ask ask;         /* whether another node has an output */
    bool has_asked_output;       /* this node had that output when it asked */
    bool is_scanning; /* completion files of earlier lives are being read (node_leftovers.c) */

    bool is_stopping, is_cancelled;
    rp_time_ns stop_deadline_ns;
};

/* One compaction that somebody waits for. */
struct node_job {
    struct node_compaction *compaction;
    struct rp_compact_request *request;
    struct node_note note; /* the completion file */
    struct rp_timer retry_timer;
    struct rp_flush_request output;
    struct rp_wall_time created_at;
    struct rp_arena arena;                /* of `sources` and their hashes */
    struct rp_completion_source *sources; /* as they were read */
    enum rp_completion_state state;       /* noted, or being noted */
    bool is_storing;
    bool is_waiting;                     /* for the watcher */
    bool is_room_coming, has_asked_room; /* for the note, as for a flush */
    size_t removed_count;
    struct rp_buffer name;        /* of the note */
    struct rp_buffer staged_name; /* empty unless the job is staged */
    struct node_job *previous, *next;
};

static void note_state(struct node_job *job, enum rp_completion_state state);
static void arm_look(struct node_compaction *compaction);

/* ---- The end of a job, for its caller ---------------------------------------------------------- */

static void free_job(struct node_job *job)
{
    node_note_clear(&job->note);
    rp_buffer_clear(&job->name);
    rp_buffer_clear(&job->staged_name);
    rp_arena_clear(&job->arena);
    rp_release(job->compaction->node->ports.alloc, job);
}

static void finish(struct node_job *job, int error)
{
    struct node_compaction *compaction = job->compaction;
    struct rp_node *node = compaction->node;
    struct rp_compact_request *request = job->request;
    RP_ASSERT(!job->note.call.is_in_flight);
    RP_LIST_REMOVE(compaction->jobs, job);
    node_disarm(node, &job->retry_timer);
    free_job(job);
    request->done(request, error);
}
#define finish(job, failure)                                                                       \
    (RP_DECIDE_IF((job)->compaction->node->observer, !(job)->compaction->node->is_dead,            \
                  .text = "ends the merge into $file", .path = (job)->request->path,               \
                  .error = (failure)),                                                             \
     finish(job, failure))

static void tell_progress(struct node_compaction *compaction)
{
    for (struct node_job *job = compaction->jobs, *next; job != NULL; job = next) {
        next = job->next;
        enum rp_compaction_progress progress =
            rp_compaction_progress(compaction->watcher, job->request->job_id);
        if (job->is_waiting && progress != RP_COMPACTION_OPEN) {
            finish(job, progress == RP_COMPACTION_GIVEN_UP ? RP_ERR_CANCELLED : 0);
        }
    }
}

/* ---- Notes: the completion file ----------------------------------------------------------------- */

static int encode_note(struct node_job *job, struct rp_buffer *json)
{
    const struct rp_compact_request *request = job->request;
    struct rp_file_record output = {
        .path = request->path,
        .sha256 = rp_view_make(job->output.sha256, RP_SHA256_HEX),
        .size_bytes = (int64_t)request->size_bytes,
        .database = request->database,
        .measurement = request->measurement,
        .partition_time = request->partition_time,
        .created_at = job->created_at,
    };
    struct rp_completion completion = {request->job_id, job->state,           &output, 1,
                                       job->sources,    request->source_count};
    return rp_completion_encode(json, &completion);
}

static void on_output(struct rp_flush_request *request, int error);

/* Returns true if a flush has taken the name of the output, which must not overwrite that file. */
static bool is_name_taken(const struct rp_node *node, struct rp_view path)
{
    return rp_manifest_knows_merges(node->manifest) &&
           (node->file_facts[NODE_FILE_IS_FLUSHED](node, path) ||
            (rp_manifest_file(node->manifest, path) != NULL &&
             !rp_manifest_is_waiting(node->manifest, path)));
}

static void store_output(struct node_job *job)
{
    if (is_name_taken(job->compaction->node, job->output.path)) {
        on_output(&job->output, RP_ERR_CANCELLED);
        return;
    }
    job->is_storing = true;
    node_flush_store(job->compaction->node, &job->output);
}

static void remove_source(struct node_job *job);

static void go_on(struct node_job *job)
{
    if (job->state == RP_COMPLETION_WRITING_OUTPUT) {
        store_output(job);
        return;
    }
    if (job->state == RP_COMPLETION_STAGED) {
        node_staged_found(job->compaction->node, job->output.path, job->output.size_bytes);
    }
    job->is_waiting = job->state != RP_COMPLETION_OUTPUT_WRITTEN ||
                      !rp_compaction_removes_sources(job->compaction->watcher);
    arm_look(job->compaction);
    if (!job->is_waiting) {
        remove_source(job);
    }
}

static void ask_for_room(void *owner, int error)
{
    struct node_job *job = owner;
    if (node_file_make_room(job->compaction->node, error, job->request->size_bytes)) {
        job->is_room_coming = !job->has_asked_room;
        job->has_asked_room = true;
    }
}

/* Before anything was written a failure ends the job, unless room is being made. Later the note is
 * needed, and writing it is tried again. */
static void note_failed(struct node_job *job, int error)
{
    struct rp_node *node = job->compaction->node;
    ask_for_room(job, error);
    if (node_is_ended(node) || job->compaction->is_stopping) {
        finish(job, RP_ERR_STOPPED);
    } else if (job->state == RP_COMPLETION_WRITING_OUTPUT && !job->is_room_coming) {
        finish(job, error);
    } else {
        job->is_room_coming = false;
        node_arm_after(node, &job->retry_timer, RETRY_NS);
    }
}

static void on_noted(void *owner, int error)
{
    struct node_job *job = owner;
    if (error == 0 && !node_is_ended(job->compaction->node)) {
        error =
            rp_compaction_put(job->compaction->watcher, rp_chunk_view(job->note.written), false);
    }
    if (error != 0 || node_is_ended(job->compaction->node)) {
        note_failed(job, error);
        return;
    }
    NODE_SEE(job->compaction->node, .kind = RP_SEE_COMPACTION, .path = job->request->path,
             .sha256 = rp_view_make(job->output.sha256, RP_SHA256_HEX),
             .size_bytes = (int64_t)job->output.size_bytes,
             .code = rp_view_text(rp_completion_state_name(job->state)),
             .value = job->request->source_count);
    go_on(job);
}

static void note_state(struct node_job *job, enum rp_completion_state state)
{
    struct rp_buffer json;
    rp_buffer_init(&json, job->compaction->node->ports.alloc, RP_COMPLETION_BYTES_MAX);
    job->state = state;
    int error = encode_note(job, &json);
    if (error == 0) {
        error = node_note_write(&job->note, rp_buffer_view(&job->name), rp_buffer_view(&json),
                                on_noted);
    }
    rp_buffer_clear(&json);
    if (error != 0) {
        note_failed(job, error);
    }
}

static void on_retry(void *context)
{
    struct node_job *job = context;
    note_state(job, job->state);
}

/* ---- The output ---------------------------------------------------------------------------------- */

static bool read_output(void *context, uint64_t offset, size_t max_bytes,
                        struct rp_chunk *chunk_out)
{
    struct node_job *job = context;
    return job->request->read(job->request->context, offset, max_bytes, chunk_out);
}

/* Without its output the job is over. The watcher, or the next life, removes the note. */
static void on_output(struct rp_flush_request *request, int error)
{
    struct node_job *job = request->context;
    job->is_storing = false;
    if (error == 0 && !node_is_ended(job->compaction->node)) {
        note_state(job, job->staged_name.length_bytes != 0 ? RP_COMPLETION_STAGED
                                                           : RP_COMPLETION_OUTPUT_WRITTEN);
        return;
    }
    if (!node_is_ended(job->compaction->node)) {
        rp_compaction_give_up(job->compaction->watcher, job->request->job_id);
        arm_look(job->compaction);
    }
    finish(job, error != 0 ? error : RP_ERR_STOPPED);
}

/* The reference removes the sources from its own disk before the manifest lets go of them. */
static void on_source_removed(void *owner, int error)
{
    struct node_job *job = ((struct node_note *)owner)->owner;
    (void)error; /* a copy that stays is removed when the log deletes the file */
    if (node_is_ended(job->compaction->node)) {
        finish(job, RP_ERR_STOPPED);
        return;
    }
    job->removed_count += 1;
    remove_source(job);
}

static void remove_source(struct node_job *job)
{
    if (job->removed_count == job->request->source_count) {
        note_state(job, RP_COMPLETION_SOURCES_DELETED);
        return;
    }
    struct rp_view path = job->request->sources[job->removed_count];
    node_file_remove(&job->note.call, on_source_removed, path, "compacted");
}

/* ---- The watcher's actions ----------------------------------------------------------------------- */

struct proposal {
    struct rp_node_proposal proposal;
    struct node_compaction *compaction;
    uint64_t ticket;
};

static void pump(struct node_compaction *compaction);
static void look(struct node_compaction *compaction);

/* What comes next does not wait for a second, unless something went wrong. */
static void go_on_looking(struct node_compaction *compaction, bool is_fine)
{
    if (is_fine && !rp_compaction_removes_sources(compaction->watcher)) {
        look(compaction);
    } else {
        pump(compaction);
    }
    node_stop_advance(compaction->node);
}

static void on_proposed(struct rp_node_proposal *request, int error)
{
    struct proposal *proposal = request->context;
    struct node_compaction *compaction = proposal->compaction;
    struct rp_node *node = compaction->node;
    uint64_t ticket = proposal->ticket;
    rp_release(node->ports.alloc, proposal);
    compaction->proposal_count -= 1;
    if (!node->is_dead) {
        rp_compaction_answered(compaction->watcher, ticket, error, node_now(node));
        go_on_looking(compaction, error == 0);
    }
}

void node_compact_polled(struct rp_node *node, int error, bool has_output)
{
    node->compaction->proposal_count -= 1;
    if (!node_is_ended(node) && !node->compaction->is_cancelled) {
        rp_compaction_polled(node->compaction->watcher, error, has_output, node_now(node));
        go_on_looking(node->compaction, false);
    }
}

static void propose(struct node_compaction *compaction, const struct rp_compaction_action *action)
{
    struct rp_node *node = compaction->node;
    struct proposal *proposal = rp_allocate_zeroed(node->ports.alloc, sizeof *proposal);
    if (proposal == NULL) {
        rp_compaction_answered(compaction->watcher, action->ticket, RP_ERR_NOMEM, node_now(node));
        return;
    }
    proposal->compaction = compaction;
    proposal->ticket = action->ticket;
    proposal->proposal.done = on_proposed;
    proposal->proposal.context = proposal;
    compaction->proposal_count += 1;
    rp_node_propose(node, &proposal->proposal, action->command);
}

/* The loss of an output that nobody else has would be the loss of its rows; but not where there is nobody who
 * could have it. A node that has lost the output needs no answer from every peer, since giving up is always safe. */
static void on_told(void *owner, enum node_ask_answer answer)
{
    struct node_compaction *compaction = owner;
    struct rp_node *node = compaction->node;
    bool is_lacked =
        answer == NODE_ASK_BY_NONE || (answer != NODE_ASK_HELD && !compaction->has_asked_output);
    bool is_alone = is_lacked && rp_peers_count(node->peers) <= 1;
    if (!node->is_dead) {
        bool is_overdue = rp_compaction_is_unwanted(compaction->watcher, is_lacked, node_now(node));
        bool is_held =
            answer == NODE_ASK_HELD || (compaction->has_asked_output && (is_alone || is_overdue));
        if (is_overdue && !is_held) {
            rp_compaction_output_lost(compaction->watcher);
        }
        RP_DECIDE(node->observer, .text = is_held ? "takes its merge output as copied"
                                                  : "finds no copy of its merge output");
        rp_compaction_told(compaction->watcher, is_held, node_now(node));
        go_on_looking(compaction, is_held);
    }
}

static void ask(struct node_compaction *compaction, const struct rp_compaction_action *action)
{
    const struct rp_node *node = compaction->node;
    const struct rp_file_entry *entry = rp_manifest_file(node->manifest, action->path);
    if (entry == NULL) { /* deleted since the watcher looked */
        rp_compaction_told(compaction->watcher, false, node_now(node));
    } else {
        rp_time_ns now_ns = node_now(compaction->node);
        rp_time_ns absent_ns = node->traits->limits.absent_peer_s * RP_NS_PER_S;
        compaction->ask.heard_since_ns = now_ns > absent_ns ? now_ns - absent_ns : 0;
        compaction->has_asked_output = node_file_is_here(node, entry);
        node_ask_begin(&compaction->ask, entry);
    }
}

/* Of a completion file; or of an output, first what is staged of it, then what is visible. */
struct removal {
    struct node_compaction *compaction;
    struct node_call call;
    struct rp_buffer path;
    struct rp_buffer job_id; /* empty: of an output */
};

static void on_removed(void *owner, int error)
{
    struct removal *removal = owner;
    struct node_compaction *compaction = removal->compaction;
    struct rp_node *node = compaction->node;
    compaction->removal_count -= 1;
    if (removal->job_id.length_bytes == 0) {
        compaction->output_removal_count -= 1;
        if (error != 0 && error != RP_ERR_NOT_FOUND && !node->is_dead) {
            rp_compaction_output_stays(compaction->watcher, rp_buffer_view(&removal->path));
        }
    } else if (!node->is_dead) {
        rp_compaction_removed(compaction->watcher, rp_buffer_view(&removal->job_id), error);
    }
    rp_buffer_clear(&removal->path);
    rp_buffer_clear(&removal->job_id);
    rp_release(node->ports.alloc, removal);
}

static void remove_visible(struct removal *removal)
{
    NODE_STORE(remove, &removal->call, on_removed, rp_buffer_view(&removal->path));
}

static void on_discarded(void *owner, int error)
{
    struct removal *removal = owner;
    (void)error; /* a next life's output of that name begins by truncating it */
    if (node_is_ended(removal->compaction->node)) {
        on_removed(removal, RP_ERR_STOPPED);
    } else {
        remove_visible(removal);
    }
}

static void on_opened_to_discard(void *owner, int error)
{
    struct removal *removal = owner;
    if (error != 0 || node_is_ended(removal->compaction->node)) {
        on_discarded(removal, error);
        return;
    }
    rp_store_handle writer =
        removal->call.request.handle; /* the next call begins with an empty one */
    NODE_STORE(stage_discard, &removal->call, on_discarded, writer);
}

static struct removal *new_removal(struct node_compaction *compaction, struct rp_view path,
                                   struct rp_view job_id)
{
    struct rp_node *node = compaction->node;
    struct removal *removal = rp_allocate_zeroed(node->ports.alloc, sizeof *removal);
    if (removal == NULL) {
        return NULL;
    }
    removal->compaction = compaction;
    rp_buffer_init(&removal->path, node->ports.alloc, RP_FRAME_LENGTH_MAX);
    rp_buffer_init(&removal->job_id, node->ports.alloc, RP_FRAME_LENGTH_MAX);
    node_call_init(&removal->call, node, removal);
    if (rp_buffer_append(&removal->path, path) != 0 ||
        rp_buffer_append(&removal->job_id, job_id) != 0) {
        rp_buffer_clear(&removal->path);
        rp_release(node->ports.alloc, removal);
        return NULL;
    }
    compaction->removal_count += 1;
    return removal;
}

/* It was never registered, so no other node has it or will ask for it. Its completion file stays until it is
 * gone, since a later life would register an output that nothing explains. */
static void remove_output(struct node_compaction *compaction,
                          const struct rp_compaction_action *action)
{
    struct rp_node *node = compaction->node;
    const struct rp_file_entry *entry = rp_manifest_file(node->manifest, action->path);
    if (entry != NULL && !node_file_is_here(node, entry)) {
        /* Only the completion file tells a later process that queries must not read this copy. */
        if (rp_node_has_outdated(node, action->path)) {
            rp_compaction_await_overwrite(compaction->watcher, action->path);
            return;
        }
        node->pull_again(node, entry); /* the output may have overwritten it */
    }
    enum node_file_answer answer = node_file_ask(node, NODE_USE_REMOVE_OUTPUT, action->path);
    if (answer == NODE_FILE_NEVER) {
        return;
    }
    struct removal *removal = answer == NODE_FILE_FREE
                                  ? new_removal(compaction, action->path, rp_view_make(NULL, 0))
                                  : NULL;
    if (removal == NULL) {
        rp_compaction_output_stays(compaction->watcher, action->path);
        return;
    }
    compaction->output_removal_count += 1;
    NODE_SEE(node, .kind = RP_SEE_REMOVED, .path = action->path, .code = rp_view_text("given-up"));
    node_file_forget(node, action->path);
    NODE_STORE(stage_open, &removal->call, on_opened_to_discard, action->path, action->sha256,
               RP_STAGE_TRUNCATE);
}

static void remove_note(struct node_compaction *compaction, struct rp_view job_id)
{
    struct rp_buffer name;
    rp_buffer_init(&name, compaction->node->ports.alloc, RP_FRAME_LENGTH_MAX);
    int error = rp_completion_name(job_id, &name);
    bool is_due = error == 0 && compaction->output_removal_count == 0;
    struct removal *removal =
        is_due ? new_removal(compaction, rp_buffer_view(&name), job_id) : NULL;
    if (removal != NULL) {
        remove_visible(removal);
    } else {
        rp_compaction_removed(compaction->watcher, job_id, RP_ERR_NOMEM);
    }
    rp_buffer_clear(&name);
}

static void pump(struct node_compaction *compaction)
{
    struct rp_compaction_action action;
    tell_progress(compaction);
    while (rp_compaction_next(compaction->watcher, &action)) {
        switch (action.kind) {
        case RP_COMPACTION_DO_PROPOSE: propose(compaction, &action); break;
        case RP_COMPACTION_DO_ASK: ask(compaction, &action); break;
        case RP_COMPACTION_DO_POLL:
            compaction->proposal_count += 1;
            node_staged_poll(compaction->node, action.output);
            break;
        case RP_COMPACTION_DO_REMOVE_OUTPUT: remove_output(compaction, &action); break;
        case RP_COMPACTION_DO_REMOVE_SOURCE:
            node_staged_remove_input(compaction->node, action.path);
            break;
        case RP_COMPACTION_DO_REMOVE: remove_note(compaction, action.job_id); break;
        }
    }
}

/* ---- Looks ---------------------------------------------------------------------------------------- */

/* This node has heard nothing of the compactor for long, or it has become a reader, which may not delete its output. */
static bool is_gone(const struct node_compaction *compaction, struct rp_view node_id)
{
    const struct rp_node *node = compaction->node;
    const struct rp_peer *peer = rp_peers_get(node->peers, node_id);
    rp_time_ns heard_ns = peer != NULL ? node_peer_heard_ns(node, peer) : 0;
    heard_ns = heard_ns > compaction->began_ns ? heard_ns : compaction->began_ns;
    return node_now(node) - heard_ns >= node->traits->limits.abandoned_merge_s * RP_NS_PER_S ||
           (peer != NULL && rp_view_is(peer->role, "reader"));
}

/* Its registration came after the job was given up; or the job went with a volume. */
static bool is_abandoned(const struct node_compaction *compaction,
                         const struct rp_file_entry *output)
{
    const struct rp_node *node = compaction->node;
    if (rp_compaction_is_output(compaction->watcher, output->path)) {
        return false;
    }
    return rp_view_equal(output->origin_node_id, node_id(node))
               ? !compaction->is_scanning &&
                     (!node_is_reader(node) || node_consensus_status(node).is_leader)
               : node_consensus_status(node).is_leader &&
                     is_gone(compaction, output->origin_node_id);
}

static void take_back_abandoned(struct node_compaction *compaction)
{
    const struct rp_manifest *manifest = compaction->node->manifest;
    const struct rp_file_entry *output = rp_manifest_next_waiting(manifest, rp_view_make(NULL, 0));
    for (; output != NULL; output = rp_manifest_next_waiting(manifest, output->path)) {
        if (is_abandoned(compaction, output)) {
            rp_ignore(rp_compaction_take_back(compaction->watcher, output)); /* or the next time */
        }
    }
}

/* Jobs of an earlier process wait until the manifest is current, and until the notes of flushes are read: a flush may
 * have taken the name of an output. */
static void look(struct node_compaction *compaction)
{
    const struct rp_node *node = compaction->node;
    bool is_current = node_is_manifest_current(node) &&
                      !node->file_facts[NODE_FILE_IS_UNLISTED](node, rp_view_make(NULL, 0));
    if (is_current && !compaction->is_stopping) {
        take_back_abandoned(compaction);
    }
    /* A node without catch-up counts as current at once, and would remove the output of a merge that is in force. */
    is_current = is_current && (rp_compaction_removes_sources(compaction->watcher) ||
                                node_has_replayed_log(node));
    rp_compaction_look(compaction->watcher, node_now(node), node->manifest, is_current);
    pump(compaction);
}

static void on_look(void *context)
{
    struct node_compaction *compaction = context;
    if (!node_is_ended(compaction->node)) {
        look(compaction);
        arm_look(compaction);
        node_stop_advance(compaction->node);
    }
}

static void look_at(struct node_compaction *compaction, rp_time_ns at_ns)
{
    struct rp_node *node = compaction->node;
    bool is_armed = rp_timer_is_armed(&compaction->look_timer);
    if (node_is_ended(node) || compaction->is_cancelled ||
        (is_armed && compaction->look_ns <= at_ns)) {
        return;
    }
    node_disarm(node, &compaction->look_timer);
    compaction->look_ns = at_ns;
    node_arm_at(node, &compaction->look_timer, at_ns);
}

/* Once a second while there are jobs, rarely while outputs of others wait, else not at all. */
static void arm_look(struct node_compaction *compaction)
{
    struct rp_node *node = compaction->node;
    rp_time_ns passed_ns = node_now(node) - compaction->began_ns;
    rp_time_ns next_ns = (passed_ns / RP_COMPACTION_LOOK_NS + 1) * RP_COMPACTION_LOOK_NS;
    if (rp_compaction_job_count(compaction->watcher) > 0) {
        look_at(compaction, compaction->began_ns + next_ns);
    } else if (rp_manifest_next_waiting(node->manifest, rp_view_make(NULL, 0)) != NULL) {
        rp_time_ns abandoned_ns = node->traits->limits.abandoned_merge_s * RP_NS_PER_S;
        look_at(compaction, node_now(node) + abandoned_ns / RP_COMPACTION_SWEEP_COUNT);
    }
}

/* ---- Calls from the node's other parts --------------------------------------------------------------- */

bool rp_node_can_compact(const struct rp_node *node)
{
    return node->compaction != NULL && node->compaction->watcher != NULL;
}

static bool is_output(const struct rp_node *node, struct rp_view path)
{
    return rp_node_can_compact(node) && (node->compaction->is_scanning ||
                                         rp_compaction_is_output(node->compaction->watcher, path));
}

/* The origin goes on at once, from an event of its own. */
void node_compact_changed(struct rp_node *node, const struct rp_file_entry *output)
{
    struct node_compaction *compaction = node->compaction;
    if (!rp_node_can_compact(node)) {
        return;
    }
    if (rp_view_equal(output->origin_node_id, node_id(node)) && compaction->began_ns != 0) {
        look_at(compaction, node_now(node));
    } else {
        arm_look(compaction);
    }
}

void node_compact_rename(struct rp_node *node)
{
    if (node->compaction->watcher != NULL) {
        rp_compaction_rename(node->compaction->watcher, node_id(node));
    }
}

void node_compact_start(struct rp_node *node)
{
    struct node_compaction *compaction = node->compaction;
    compaction->began_ns = node_now(node);
    node_staged_start(node);
    if (rp_node_can_compact(node) && !node_is_reader(node)) {
        compaction->is_scanning = true;
        node_leftovers_find_jobs(node);
    }
}

/* The scan also meets the files of jobs that this process has begun, and may have read an outdated state. */
int node_compact_found(struct rp_node *node, struct rp_view job_id, struct rp_view completion)
{
    for (const struct node_job *job = node->compaction->jobs; job != NULL; job = job->next) {
        if (rp_view_equal(job->request->job_id, job_id)) {
            return 0;
        }
    }
    return rp_compaction_put(node->compaction->watcher, completion, true);
}

void node_compact_has_all(struct rp_node *node)
{
    node->compaction->is_scanning = false;
    arm_look(node->compaction);
    if (!rp_compaction_removes_sources(node->compaction->watcher)) {
        node_kick(node); /* files that were left are registered now */
    }
}

/* behaviour.md 13.4: one last pass, within the reference's 10 s or our own drain. */
rp_time_ns node_compact_stop(struct rp_node *node)
{
    struct node_compaction *compaction = node->compaction;
    if (!rp_node_can_compact(node)) {
        return 0;
    }
    node_staged_stop(node);
    bool is_reference = rp_compaction_removes_sources(compaction->watcher);
    bool has_jobs = rp_compaction_open_count(compaction->watcher) > 0;
    rp_time_ns drain_ns = is_reference ? RP_COMPACTION_DRAIN_NS : RP_REGISTRAR_DRAIN_NS;
    compaction->is_stopping = true;
    compaction->stop_deadline_ns = has_jobs ? node_now(node) + drain_ns : 0;
    rp_compaction_stop(compaction->watcher, compaction->stop_deadline_ns);
    if (has_jobs) {
        look(compaction);
    }
    return has_jobs ? drain_ns : 0;
}

/* The last pass is over when all that it proposed is answered. */
bool node_compact_is_stopped(const struct rp_node *node)
{
    const struct node_compaction *compaction = node->compaction;
    return !rp_node_can_compact(node) || compaction->proposal_count == 0 ||
           node_now(node) >= compaction->stop_deadline_ns;
}

static struct node_job *new_job(struct rp_node *node, struct rp_compact_request *request)
{
    struct node_job *job = rp_allocate_zeroed(node->ports.alloc, sizeof *job);
    if (job == NULL) {
        return NULL;
    }
    job->compaction = node->compaction;
    job->request = request;
    job->created_at = node_wall_time(node);
    job->output = (struct rp_flush_request){
        .done = on_output,
        .context = job,
        .path = request->path,
        .database = request->database,
        .measurement = request->measurement,
        .partition_time = request->partition_time,
        .size_bytes = request->size_bytes,
        .read = read_output,
    };
    rp_arena_init(&job->arena, node->ports.alloc);
    rp_buffer_init(&job->staged_name, node->ports.alloc, RP_FRAME_LENGTH_MAX);
    rp_buffer_init(&job->name, node->ports.alloc, RP_FRAME_LENGTH_MAX);
    node_note_init(&job->note, node, 0, job);
    job->note.is_one_piece = true;
    job->note.refused = ask_for_room;
    node_timer_init(&job->retry_timer, on_retry, job);
    return job;
}

static bool stages_jobs(const struct rp_node *node)
{
    return rp_manifest_is_staging(node->manifest) && !rp_manifest_knows_merges(node->manifest);
}

/* The hashes of the sources are noted where the watcher compares them. Releases that remove the sources
 * at once do not need them. */
static int note_sources(struct rp_node *node, struct node_job *job)
{
    const struct rp_compact_request *request = job->request;
    bool has_hashes =
        !rp_compaction_removes_sources(node->compaction->watcher) || stages_jobs(node);
    job->sources =
        rp_arena_allocate(&job->arena, (request->source_count + 1) * sizeof job->sources[0]);
    int error = job->sources == NULL ? RP_ERR_NOMEM : 0;
    for (size_t i = 0; error == 0 && i < request->source_count; i += 1) {
        const struct rp_file_entry *entry = rp_manifest_file(node->manifest, request->sources[i]);
        RP_DECIDE(node->observer, .text = "reads $file to merge it into $successor",
                  .path = request->sources[i], .successor = request->path);
        job->sources[i] = (struct rp_completion_source){.path = request->sources[i]};
        if (has_hashes && entry != NULL) {
            error = rp_arena_copy(&job->arena, entry->sha256, &job->sources[i].sha256);
        }
    }
    return error;
}

static int begin_job(struct rp_node *node, struct node_job *job)
{
    struct rp_compact_request *request = job->request;
    int error = rp_completion_name(request->job_id, &job->name);
    if (error == 0 && rp_compaction_progress(node->compaction->watcher, request->job_id) !=
                          RP_COMPACTION_UNKNOWN) {
        error = RP_ERR_BUSY;
    }
    if (error == 0) {
        error = note_sources(node, job);
    }
    if (error == 0) {
        error = node_flush_check(node, &job->output);
    }
    memcpy(request->sha256, job->output.sha256, RP_SHA256_HEX);
    if (error == 0 && stages_jobs(node)) {
        error = rp_staged_name(&job->staged_name, request->path,
                               rp_view_make(request->sha256, RP_SHA256_HEX));
        job->output.path = rp_buffer_view(&job->staged_name);
    }
    return error;
}

void rp_node_compact(struct rp_node *node, struct rp_compact_request *request)
{
    if (node->phase != NODE_RUNNING || !rp_node_can_compact(node)) {
        request->done(request, node->phase == NODE_RUNNING ? RP_ERR_UNSUPPORTED : RP_ERR_STOPPED);
        return;
    }
    struct node_job *job = new_job(node, request);
    int error = job == NULL ? RP_ERR_NOMEM : begin_job(node, job);
    if (error != 0) {
        if (job != NULL) {
            free_job(job);
        }
        request->done(request, error);
        return;
    }
    RP_LIST_ADD(node->compaction->jobs, job);
    if (stages_jobs(node)) {
        store_output(job);
    } else {
        note_state(job, RP_COMPLETION_WRITING_OUTPUT);
    }
}

bool node_compact_is_idle(const struct rp_node *node)
{
    const struct node_compaction *compaction = node->compaction;
    if (!rp_node_can_compact(node)) {
        return true;
    }
    return compaction->jobs == NULL && !compaction->is_scanning && compaction->removal_count == 0 &&
           rp_compaction_open_count(compaction->watcher) == 0 && node_staged_is_idle(node);
}

/* Callers that still wait are told; notes stay on the disk for the next life. */
void node_compact_cancel(struct rp_node *node)
{
    struct node_compaction *compaction = node->compaction;
    compaction->is_cancelled = true;
    node_staged_cancel(node);
    node_disarm(node, &compaction->look_timer);
    node_ask_end(&compaction->ask);
    for (struct node_job *job = compaction->jobs, *next; job != NULL; job = next) {
        next = job->next;
        if (job->note.call.is_in_flight) {
            node_call_cancel(&job->note.call);
        } else if (!job->is_storing) {
            finish(job, RP_ERR_STOPPED);
        }
    }
}

static int init_part(struct rp_node *node, void *state)
{
    struct node_compaction *compaction = state;
    node->compaction = compaction;
    node->file_facts[NODE_FILE_IS_OUTPUT] = is_output;
    compaction->node = node;
    node_timer_init(&compaction->look_timer, on_look, compaction);
    node_ask_init(&compaction->ask, node, on_told, compaction);
    int error =
        rp_compaction_new(node->traits, node->ports.alloc, node_id(node), &compaction->watcher);
    return error == RP_ERR_UNSUPPORTED ? 0 : error;
}

static void clear_part(struct rp_node *node)
{
    struct node_compaction *compaction = node->compaction;
    while (compaction->jobs != NULL) {
        finish(compaction->jobs, RP_ERR_STOPPED);
    }
    node_ask_clear(&compaction->ask);
    rp_compaction_free(compaction->watcher);
}

const struct node_part NODE_COMPACT_PART = {sizeof(struct node_compaction), init_part, clear_part};
