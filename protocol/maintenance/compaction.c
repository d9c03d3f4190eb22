#include "protocol/maintenance/compaction.h"

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/limits.h"
#include "protocol/arc_models/compaction_staged.h"
#include "protocol/manifest/command.h"

/* What a job needs next. */
enum step {
    STEP_NONE,
    STEP_BATCH,     /* RP_COMPACTION_WATCHED: register outputs, delete sources, or both */
    STEP_REGISTER,  /* the outputs, which wait from then on */
    STEP_ASK,       /* whether another node has an output */
    STEP_REPLACE,   /* the sources that have not named their output yet */
    STEP_TAKE_BACK, /* the outputs that wait */
    STEP_POLL,      /* a barrier and a check of the output, before each step of a staged job */
    STEP_STAGED,    /* a command of a staged job */
    STEP_DONE,
    STEP_GIVE_UP
};

struct plan {
    enum step step;
    size_t left_count;               /* of the sources that the step is about */
    bool has_registers, has_deletes; /* of a batch */
    enum rp_staged_step staged;
};

/* One completion file, or an output that waits without one. */
struct job {
    struct job *next;
    struct rp_arena arena; /* of the texts below */
    struct rp_completion completion;
    bool is_found;      /* by a scan at start */
    bool is_unwanted;   /* nobody will finish it */
    bool is_registered; /* RP_COMPACTION_WATCHED: by this life */
    bool is_hopeless;
    uint64_t ticket;  /* of the proposal or question under way; 0: none */
    bool is_to_go;    /* it has a ticket, and was not handed out yet */
    struct plan plan; /* the last one that was begun */
    rp_time_ns rest_until_ns;
    rp_time_ns staged_ns;       /* for rp_staged_next_step */
    bool is_polled, has_output; /* the result of STEP_POLL */
    size_t source_removed_count;
    size_t held_count; /* outputs that another node has, the first ones */
    rp_time_ns asked_first_ns, ask_again_ns;
    rp_time_ns
        lacked_ns; /* every answer since then was that no node has the output; 0: the last was not */
    enum rp_compaction_progress progress;
    bool is_removing, has_removal_failed;
    size_t output_removed_count; /* given up: outputs whose removal was asked for */
};

struct rp_compaction_watcher {
    size_t replace_count_max; /* files that one command replaces */
    rp_time_ns absent_ns;     /* how long all nodes must lack an output */
    const struct rp_alloc *alloc;
    char *node_id;         /* owned */
    struct rp_view origin; /* that text, or a borrowed one */
    bool is_merging;       /* outputs wait until they take the place of their sources */
    bool can_stage;
    const struct rp_manifest *manifest; /* as of the last look */
    struct job *jobs;                   /* in order of arrival */
    uint64_t next_ticket, asked_ticket; /* the question that is open; 0: none */
    rp_time_ns now_ns, stop_deadline_ns;
    struct rp_buffer command;
};

/* ---- Two ways to look at a job --------------------------------------------------------------- */

static struct plan plan_watched(const struct job *job)
{
    struct plan plan = {
        .has_registers =
            job->completion.state != RP_COMPLETION_WRITING_OUTPUT && !job->is_registered,
        .has_deletes = job->completion.state == RP_COMPLETION_SOURCES_DELETED,
    };
    plan.step = plan.has_registers || plan.has_deletes ? STEP_BATCH : STEP_NONE;
    return plan;
}

/* Does the manifest still hold what the output was made of? */
static bool is_left(const struct rp_completion_source *source, const struct rp_manifest *manifest)
{
    const struct rp_file_entry *entry = rp_manifest_file(manifest, source->path);
    return entry != NULL &&
           (source->sha256.length_bytes == 0 || rp_view_equal(entry->sha256, source->sha256));
}

/* The output that takes the place of a source. Ours have one. */
static const struct rp_file_record *output_of(const struct job *job, size_t source)
{
    RP_ASSERT(job->completion.output_count > 0);
    return &job->completion.outputs[source % job->completion.output_count];
}

/* How many sources are left for one of the outputs. */
static size_t sources_left(const struct job *job, const struct rp_file_record *output,
                           const struct rp_manifest *manifest)
{
    size_t count = 0;
    for (size_t i = 0; i < job->completion.source_count; i++) {
        count += output_of(job, i) == output && is_left(&job->completion.sources[i], manifest);
    }
    return count;
}

static bool has_named(const struct job *job, size_t source, const struct rp_manifest *manifest)
{
    struct rp_view path = job->completion.sources[source].path;
    return rp_view_equal(rp_manifest_successor(manifest, path), output_of(job, source)->path);
}

/* Sources that are there, and have not named their output yet. */
static size_t count_unnamed(const struct job *job, const struct rp_manifest *manifest)
{
    size_t count = 0;
    for (size_t i = 0; i < job->completion.source_count; i++) {
        count += is_left(&job->completion.sources[i], manifest) && !has_named(job, i, manifest);
    }
    return count;
}

static struct rp_file_record record_of(const struct rp_compaction_watcher *compaction,
                                       const struct rp_file_record *output)
{
    struct rp_file_record record = *output;
    record.origin_node_id = compaction->origin;
    record.tier = rp_view_text("hot");
    return record;
}

/* What the manifest has of a job. */
struct sight {
    size_t waiting_count, here_count; /* outputs that wait; that are registered, in force or not */
    size_t known_count;               /* that are or were registered */
    size_t left_count;                /* sources that are as they were read */
    bool is_merged; /* the outputs took the place of the sources, whatever became of them since */
    bool is_outdated;
};

static void see_output(const struct rp_compaction_watcher *compaction,
                       const struct rp_file_record *output, struct sight *sight)
{
    const struct rp_manifest *manifest = compaction->manifest;
    const struct rp_file_entry *entry = rp_manifest_file(manifest, output->path);
    struct rp_file_record record = record_of(compaction, output);
    bool is_here = entry != NULL && rp_view_equal(entry->sha256, output->sha256);
    /* The manifest refuses an output whose name a file in force has taken. */
    sight->is_outdated |=
        entry != NULL && !is_here && !rp_manifest_is_waiting(manifest, output->path);
    sight->here_count += is_here;
    sight->waiting_count += is_here && rp_manifest_is_waiting(manifest, output->path);
    sight->known_count += is_here || rp_manifest_was_registered(manifest, &record);
}

static struct sight look_up(const struct rp_compaction_watcher *compaction, const struct job *job)
{
    const struct rp_manifest *manifest = compaction->manifest;
    const struct rp_completion *completion = &job->completion;
    struct sight sight = {.is_merged = completion->source_count == 0};
    for (size_t i = 0; i < completion->output_count; i++) {
        see_output(compaction, &completion->outputs[i], &sight);
    }
    for (size_t i = 0; i < completion->source_count; i++) {
        const struct rp_completion_source *source = &completion->sources[i];
        bool is_there = is_left(source, manifest);
        sight.left_count += is_there;
        sight.is_outdated = sight.is_outdated || (source->sha256.length_bytes != 0 && !is_there);
        /* Two merges that each hold a source of the other would deadlock, so the later name gives way. */
        const struct rp_view rival = rp_manifest_successor(manifest, source->path);
        sight.is_outdated |= is_there && rival.length_bytes != 0 &&
                             rp_view_compare(rival, output_of(job, i)->path) < 0;
        sight.is_merged = sight.is_merged || (has_named(job, i, manifest) &&
                                              rp_manifest_replaced(manifest, source->path) != NULL);
    }
    return sight;
}

/* The outputs are registered. The sources may name them as soon as somebody else has them, too. */
static struct plan plan_replacing(const struct rp_compaction_watcher *compaction,
                                  const struct job *job)
{
    struct plan plan = {.step = STEP_TAKE_BACK}; /* no source is left that could complete it */
    plan.left_count = count_unnamed(job, compaction->manifest);
    if (job->held_count < job->completion.output_count) {
        plan.step = compaction->now_ns >= job->ask_again_ns ? STEP_ASK : STEP_NONE;
    } else if (plan.left_count > 0) {
        plan.step = STEP_REPLACE;
    }
    return plan;
}

/* No output waits, and all of them are or were registered. An older release has them in force at once,
 * beside their sources. */
static struct plan plan_ending(const struct rp_compaction_watcher *compaction,
                               const struct job *job, const struct sight *sight)
{
    bool is_here = sight->here_count == job->completion.output_count;
    if (is_here && !sight->is_merged && sight->left_count > 0) {
        return plan_replacing(compaction, job);
    }
    return (struct plan){.step = is_here || sight->is_merged ? STEP_DONE : STEP_GIVE_UP};
}

static struct plan plan_merge(const struct rp_compaction_watcher *compaction, const struct job *job,
                              bool is_current)
{
    struct plan plan = {.step = STEP_NONE};
    bool is_written = job->completion.state != RP_COMPLETION_WRITING_OUTPUT;
    if ((job->is_found && !is_current) || (!is_written && !job->is_found)) {
        return plan;
    }
    struct sight sight = look_up(compaction, job);
    bool has_sources = job->completion.source_count == 0 || sight.left_count > 0;
    bool is_all_known = sight.known_count == job->completion.output_count;
    if (sight.waiting_count == 0 && is_all_known) {
        return plan_ending(compaction, job, &sight);
    }
    if (!is_written || job->is_unwanted || !has_sources || sight.is_outdated) {
        /* Deleted rows would come back, and new ones be lost. */
        plan.step = sight.waiting_count > 0 ? STEP_TAKE_BACK : STEP_GIVE_UP;
        return plan;
    }
    plan.step = STEP_REGISTER;
    return is_all_known ? plan_replacing(compaction, job) : plan;
}

static struct plan plan_staged(const struct rp_compaction_watcher *compaction, struct job *job,
                               bool is_current)
{
    if (!job->is_polled) {
        const bool waits = (job->is_found && !is_current) || compaction->asked_ticket != 0;
        return (struct plan){.step = waits ? STEP_NONE : STEP_POLL};
    }
    job->is_polled = false;
    const enum rp_staged_step step =
        rp_staged_next_step(&job->completion, compaction->manifest, job->has_output,
                            compaction->now_ns, &job->staged_ns);
    return (struct plan){.staged = step,
                         .step = step == RP_STAGED_WAIT        ? STEP_NONE
                                 : step == RP_STAGED_COMMITTED ? STEP_DONE
                                 : step == RP_STAGED_DROPPED   ? STEP_GIVE_UP
                                                               : STEP_STAGED};
}

/* ---- Birth and death ------------------------------------------------------------------------- */

int rp_compaction_new(const struct rp_traits *traits, const struct rp_alloc *alloc,
                      struct rp_view node_id, struct rp_compaction_watcher **compaction_out)
{
    if (traits->compaction == RP_COMPACTION_NONE) {
        return RP_ERR_UNSUPPORTED;
    }
    struct rp_compaction_watcher *compaction = rp_allocate_zeroed(alloc, sizeof *compaction);
    char *id = rp_allocate_zeroed(alloc, node_id.length_bytes + 1);
    if (compaction == NULL || id == NULL) {
        rp_release(alloc, compaction);
        rp_release(alloc, id);
        return RP_ERR_NOMEM;
    }
    rp_view_copy(id, node_id);
    compaction->replace_count_max = traits->limits.merge_batch;
    compaction->absent_ns = traits->limits.absent_peer_s * RP_NS_PER_S;
    compaction->alloc = alloc;
    compaction->node_id = id;
    compaction->origin = rp_view_text(id);
    compaction->is_merging = traits->compaction == RP_COMPACTION_UNTIL_SEEN;
    compaction->can_stage = rp_release_can_stage(traits);
    compaction->stop_deadline_ns = RP_TIME_NEVER;
    rp_buffer_init(&compaction->command, alloc, RP_COMPLETION_BYTES_MAX);
    *compaction_out = compaction;
    return 0;
}

static void job_free(const struct rp_compaction_watcher *compaction, struct job *job)
{
    rp_arena_clear(&job->arena);
    rp_release(compaction->alloc, job);
}

void rp_compaction_rename(struct rp_compaction_watcher *compaction, struct rp_view node_id)
{
    compaction->origin = node_id;
}

void rp_compaction_free(struct rp_compaction_watcher *compaction)
{
    if (compaction == NULL) {
        return;
    }
    while (compaction->jobs != NULL) {
        struct job *job = compaction->jobs;
        compaction->jobs = job->next;
        job_free(compaction, job);
    }
    rp_buffer_clear(&compaction->command);
    rp_release(compaction->alloc, compaction->node_id);
    rp_release(compaction->alloc, compaction);
}

/* ---- Jobs ------------------------------------------------------------------------------------ */

static struct job *find_job(const struct rp_compaction_watcher *compaction, struct rp_view job_id)
{
    struct job *job = compaction->jobs;
    while (job != NULL && !rp_view_equal(job->completion.job_id, job_id)) {
        job = job->next;
    }
    return job;
}

/* Returns the pointer to a job in the list. With NULL it returns the end of the list. */
static struct job **place_of(struct rp_compaction_watcher *compaction, const struct job *job)
{
    struct job **place = &compaction->jobs;
    while (*place != job) {
        place = &(*place)->next;
    }
    return place;
}

/* The next state of a job that is known already. */
static void renew_job(struct job *known, struct job *job)
{
    struct rp_arena arena = known->arena;
    known->arena = job->arena;
    known->completion = job->completion;
    job->arena = arena;
}

int rp_compaction_put(struct rp_compaction_watcher *compaction, struct rp_view json, bool is_found)
{
    struct job *job = rp_allocate_zeroed(compaction->alloc, sizeof *job);
    if (job == NULL) {
        return RP_ERR_NOMEM;
    }
    rp_arena_init(&job->arena, compaction->alloc);
    int error = rp_completion_decode(json, &job->arena, &job->completion);
    if (error == 0 && job->completion.state == RP_COMPLETION_STAGED && !compaction->can_stage) {
        error = RP_ERR_INVALID;
    }
    if (error != 0) {
        job_free(compaction, job);
        return error;
    }
    job->is_found = is_found;
    job->progress = RP_COMPACTION_OPEN;
    struct job *known = find_job(compaction, job->completion.job_id);
    if (known == NULL) {
        *place_of(compaction, NULL) = job;
        return 0;
    }
    renew_job(known, job);
    job_free(compaction, job);
    return 0;
}

/* ---- Proposing ------------------------------------------------------------------------------- */

/* "compaction:JOB". */
static int make_reason(struct rp_arena *arena, const struct job *job, struct rp_view *reason_out)
{
    struct rp_buffer text;
    rp_buffer_init(&text, arena->alloc, RP_COMPLETION_BYTES_MAX);
    int error = rp_completion_name(job->completion.job_id, &text);
    error = error == 0 ? rp_arena_copy(arena, rp_buffer_view(&text), reason_out) : error;
    rp_buffer_clear(&text);
    return error;
}

/* What a batch is made of. */
struct draft {
    const struct rp_compaction_watcher *compaction;
    const struct job *job;
    struct rp_view reason;
    struct rp_file_record *records;        /* of the outputs */
    struct rp_batch_operation *operations; /* enough for outputs and sources */
    size_t count;
};

static struct rp_batch_operation *add_operation(struct draft *draft, enum rp_command_type type)
{
    struct rp_batch_operation *operation = &draft->operations[draft->count++];
    *operation = (struct rp_batch_operation){.type = type};
    return operation;
}

static void add_outputs(struct draft *draft)
{
    const struct rp_compaction_watcher *compaction = draft->compaction;
    const struct rp_completion *completion = &draft->job->completion;
    for (size_t i = 0; i < completion->output_count; i++) {
        const struct rp_file_record *output = &completion->outputs[i];
        struct rp_batch_operation *operation = add_operation(draft, RP_CMD_REGISTER_FILE);
        draft->records[i] = record_of(compaction, output);
        operation->file = &draft->records[i];
        operation->replaces =
            compaction->is_merging ? sources_left(draft->job, output, compaction->manifest) : 0;
    }
}

static struct rp_batch_operation *add_deletion(struct draft *draft, struct rp_view path)
{
    struct rp_batch_operation *operation = add_operation(draft, RP_CMD_DELETE_FILE);
    operation->delete_path = path;
    operation->delete_reason = draft->reason;
    return operation;
}

/* The version that was read; of a source that does not say, the one that is there. */
static void add_replacement(struct draft *draft, size_t source)
{
    const struct rp_manifest *manifest = draft->compaction->manifest;
    const struct rp_completion_source *read = &draft->job->completion.sources[source];
    const struct rp_file_record *output = output_of(draft->job, source);
    const struct rp_file_entry *entry = rp_manifest_file(manifest, read->path);
    if (entry == NULL || !is_left(read, manifest) || has_named(draft->job, source, manifest)) {
        return;
    }
    struct rp_batch_operation *operation = add_deletion(draft, read->path);
    operation->delete_sha256 = entry->sha256;
    if (rp_manifest_is_waiting(manifest, output->path)) {
        operation->replaced_by = output->path;
        operation->replaced_by_sha256 = output->sha256;
    }
}

static void add_taking_back(struct draft *draft)
{
    const struct rp_completion *completion = &draft->job->completion;
    for (size_t i = 0; i < completion->output_count; i++) {
        struct rp_view path = completion->outputs[i].path;
        if (rp_manifest_is_waiting(draft->compaction->manifest, path)) {
            struct rp_batch_operation *operation = add_deletion(draft, path);
            operation->delete_sha256 = completion->outputs[i].sha256;
            operation->takes_back = true;
        }
    }
}

static void list_operations(struct draft *draft)
{
    const struct plan *plan = &draft->job->plan;
    const struct rp_completion *completion = &draft->job->completion;
    if (plan->step == STEP_REGISTER || plan->step == STEP_STAGED || plan->has_registers) {
        add_outputs(draft);
    }
    for (size_t i = 0; plan->has_deletes && i < completion->source_count; i++) {
        add_deletion(draft, completion->sources[i].path);
    }
    for (size_t i = 0; plan->step == STEP_REPLACE && i < completion->source_count; i++) {
        add_replacement(draft, i);
    }
    for (size_t i = 0; plan->step == STEP_STAGED && i < completion->source_count; i++) {
        add_deletion(draft, completion->sources[i].path)->delete_sha256 =
            completion->sources[i].sha256;
    }
    if (plan->step == STEP_TAKE_BACK) {
        add_taking_back(draft);
    }
}

static int encode_draft(struct rp_buffer *out, const struct draft *draft, size_t count)
{
    const struct plan *plan = &draft->job->plan;
    if (plan->step != STEP_STAGED) {
        return rp_command_encode_batch(out, draft->operations, count);
    }
    return plan->staged == RP_STAGED_COMMIT
               ? rp_command_encode_commit(out, draft->operations, count)
               : rp_staged_encode(out, plan->staged, draft->records[0],
                                  draft->compaction->manifest);
}

/* Halves what is replaced until the rest can be sent; the next look goes on. */
static int encode_fitting(struct rp_compaction_watcher *compaction, const struct draft *draft)
{
    size_t count = draft->count;
    if (draft->job->plan.step == STEP_REPLACE && count > compaction->replace_count_max) {
        count = compaction->replace_count_max;
    }
    for (;;) {
        rp_buffer_reset(&compaction->command);
        int error = encode_draft(&compaction->command, draft, count);
        bool is_large = error == RP_ERR_TOO_LARGE ||
                        compaction->command.length_bytes > RP_COMPACTION_COMMAND_BYTES_MAX;
        if (!is_large) {
            return error;
        }
        if (draft->job->plan.step != STEP_REPLACE || count <= 1) {
            return RP_ERR_TOO_LARGE;
        }
        count /= 2;
    }
}

static int encode_batch(struct rp_compaction_watcher *compaction, const struct job *job)
{
    struct rp_arena arena;
    rp_arena_init(&arena, compaction->alloc);
    size_t output_count = job->completion.output_count;
    size_t count_max = output_count + job->completion.source_count;
    struct draft draft = {.compaction = compaction, .job = job};
    draft.records = rp_arena_allocate(&arena, output_count * sizeof draft.records[0]);
    draft.operations = rp_arena_allocate(&arena, count_max * sizeof draft.operations[0]);
    int error = draft.records == NULL || draft.operations == NULL
                    ? RP_ERR_NOMEM
                    : make_reason(&arena, job, &draft.reason);
    if (error == 0) {
        list_operations(&draft);
        error = encode_fitting(compaction, &draft);
    }
    rp_arena_clear(&arena);
    return error;
}

/* ---- Looking --------------------------------------------------------------------------------- */

/* The manifest shows what came of the last proposal, so it need not be waited out. */
static bool has_moved(const struct job *job, const struct plan *plan)
{
    return job->plan.step != plan->step || job->plan.left_count != plan->left_count;
}

static void look_at(struct rp_compaction_watcher *compaction, struct job *job, bool is_current)
{
    if (job->ticket != 0 || job->progress != RP_COMPACTION_OPEN) {
        return;
    }
    struct plan plan = job->completion.state == RP_COMPLETION_STAGED
                           ? plan_staged(compaction, job, is_current)
                       : compaction->is_merging ? plan_merge(compaction, job, is_current)
                                                : plan_watched(job);
    bool is_resting =
        compaction->now_ns < job->rest_until_ns && !has_moved(job, &plan) && plan.step != STEP_ASK;
    if (plan.step == STEP_DONE || plan.step == STEP_GIVE_UP) {
        job->progress = plan.step == STEP_DONE ? RP_COMPACTION_DONE : RP_COMPACTION_GIVEN_UP;
    } else if (plan.step != STEP_NONE && !is_resting &&
               compaction->now_ns < compaction->stop_deadline_ns) {
        job->plan = plan;
        job->ticket = ++compaction->next_ticket;
        job->is_to_go = true;
    }
}

void rp_compaction_look(struct rp_compaction_watcher *compaction, rp_time_ns now_ns,
                        const struct rp_manifest *manifest, bool is_current)
{
    compaction->now_ns = now_ns;
    compaction->manifest = manifest;
    for (struct job *job = compaction->jobs; job != NULL; job = job->next) {
        job->is_removing = job->is_removing && !job->has_removal_failed;
        job->has_removal_failed = false;
        look_at(compaction, job, is_current);
    }
}

/* A batch that cannot be made fails as if it had been proposed. */
static bool next_step(struct rp_compaction_watcher *compaction,
                      struct rp_compaction_action *action_out)
{
    for (struct job *job = compaction->jobs; job != NULL; job = job->next) {
        bool is_question = job->plan.step == STEP_ASK || job->plan.step == STEP_POLL;
        if (!job->is_to_go || (is_question && compaction->asked_ticket != 0)) {
            continue;
        }
        job->is_to_go = false;
        action_out->ticket = job->ticket;
        action_out->job_id = job->completion.job_id;
        if (is_question) {
            compaction->asked_ticket = job->ticket;
            action_out->kind =
                job->plan.step == STEP_ASK ? RP_COMPACTION_DO_ASK : RP_COMPACTION_DO_POLL;
            action_out->output = job->completion.outputs;
            action_out->path = job->completion.outputs[job->held_count].path;
            return true;
        }
        bool is_hopeless = job->is_hopeless && job->plan.step != STEP_TAKE_BACK;
        int error = is_hopeless ? RP_ERR_TOO_LARGE : encode_batch(compaction, job);
        if (error == 0) {
            action_out->kind = RP_COMPACTION_DO_PROPOSE;
            action_out->command = rp_buffer_view(&compaction->command);
            return true;
        }
        rp_compaction_answered(compaction, job->ticket, error, compaction->now_ns);
    }
    return false;
}

static bool next_removal(struct rp_compaction_watcher *compaction,
                         struct rp_compaction_action *action_out)
{
    for (struct job *job = compaction->jobs; job != NULL; job = job->next) {
        if (job->progress == RP_COMPACTION_OPEN || job->is_removing) {
            continue;
        }
        action_out->job_id = job->completion.job_id;
        const bool is_staged = job->completion.state == RP_COMPLETION_STAGED;
        if (is_staged && job->is_found &&
            job->source_removed_count < job->completion.source_count) {
            action_out->kind = RP_COMPACTION_DO_REMOVE_SOURCE;
            action_out->path = job->completion.sources[job->source_removed_count++].path;
            return true;
        }
        bool has_output = job->progress == RP_COMPACTION_GIVEN_UP && !is_staged &&
                          job->output_removed_count < job->completion.output_count;
        if (has_output) {
            action_out->kind = RP_COMPACTION_DO_REMOVE_OUTPUT;
            action_out->path = job->completion.outputs[job->output_removed_count].path;
            action_out->sha256 = job->completion.outputs[job->output_removed_count].sha256;
            job->output_removed_count += 1;
            return true;
        }
        action_out->kind = RP_COMPACTION_DO_REMOVE;
        job->is_removing = true;
        return true;
    }
    return false;
}

bool rp_compaction_next(struct rp_compaction_watcher *compaction,
                        struct rp_compaction_action *action_out)
{
    memset(action_out, 0, sizeof *action_out);
    return next_step(compaction, action_out) || next_removal(compaction, action_out);
}

/* ---- Answers --------------------------------------------------------------------------------- */

/* May it have been committed all the same, or not be shown here yet? */
static bool is_fate_unknown(int error)
{
    return error == 0 || error == RP_ERR_TIMEOUT || error == RP_ERR_LEADERSHIP_LOST;
}

static struct job *find_proposed(const struct rp_compaction_watcher *compaction, uint64_t ticket)
{
    struct job *job = ticket == 0 ? NULL : compaction->jobs;
    while (job != NULL && job->ticket != ticket) {
        job = job->next;
    }
    return job;
}

void rp_compaction_answered(struct rp_compaction_watcher *compaction, uint64_t ticket, int error,
                            rp_time_ns now_ns)
{
    struct job *job = find_proposed(compaction, ticket);
    if (job == NULL) {
        return;
    }
    job->ticket = 0;
    job->is_hopeless = error == RP_ERR_TOO_LARGE;
    if (compaction->is_merging && is_fate_unknown(error)) {
        job->rest_until_ns = now_ns + RP_COMPACTION_PATIENCE_NS;
    }
    job->ask_again_ns = now_ns + RP_COMPACTION_LOOK_NS; /* others have only just heard of it */
    job->is_registered = job->is_registered || (error == 0 && job->plan.has_registers);
    if (error == 0 && job->plan.has_deletes) {
        job->progress = RP_COMPACTION_DONE;
    }
}

void rp_compaction_polled(struct rp_compaction_watcher *compaction, int error, bool has_output,
                          rp_time_ns now_ns)
{
    struct job *job = find_proposed(compaction, compaction->asked_ticket);
    compaction->asked_ticket = 0;
    compaction->now_ns = now_ns;
    if (job != NULL) {
        job->ticket = 0;
        job->has_output = has_output;
        job->is_polled = error == 0;
        if (job->is_polled) {
            look_at(compaction, job, true);
        }
    }
}

bool rp_compaction_is_unwanted(struct rp_compaction_watcher *compaction, bool is_lacked_by_all,
                               rp_time_ns now_ns)
{
    struct job *job = find_proposed(compaction, compaction->asked_ticket);
    if (job != NULL && (!is_lacked_by_all || job->lacked_ns == 0)) {
        job->lacked_ns = is_lacked_by_all ? now_ns : 0;
    }
    return job != NULL && is_lacked_by_all && now_ns - job->lacked_ns >= compaction->absent_ns;
}

void rp_compaction_output_lost(struct rp_compaction_watcher *compaction)
{
    struct job *job = find_proposed(compaction, compaction->asked_ticket);
    if (job != NULL) {
        job->is_unwanted = true;
    }
}

void rp_compaction_told(struct rp_compaction_watcher *compaction, bool is_held, rp_time_ns now_ns)
{
    struct job *job = find_proposed(compaction, compaction->asked_ticket);
    compaction->asked_ticket = 0;
    if (job == NULL) {
        return;
    }
    job->ticket = 0;
    if (is_held) {
        job->held_count += 1;
        return;
    }
    job->asked_first_ns = job->asked_first_ns == 0 ? now_ns : job->asked_first_ns;
    rp_time_ns pause_ns = (now_ns - job->asked_first_ns) / RP_COMPACTION_ASK_SHARE;
    job->ask_again_ns =
        now_ns + (pause_ns > RP_COMPACTION_LOOK_NS ? pause_ns : RP_COMPACTION_LOOK_NS);
}

static struct job *find_maker(const struct rp_compaction_watcher *compaction, struct rp_view path)
{
    for (struct job *job = compaction->jobs; job != NULL; job = job->next) {
        for (size_t row = 0; row < job->completion.output_count; row += 1) {
            if (rp_view_equal(job->completion.outputs[row].path, path)) {
                return job;
            }
        }
    }
    return NULL;
}

void rp_compaction_output_stays(struct rp_compaction_watcher *compaction, struct rp_view path)
{
    struct job *job = find_maker(compaction, path);
    if (job != NULL) {
        job->output_removed_count = 0;
        job->is_removing = job->has_removal_failed = true; /* the next look asks again */
    }
}

void rp_compaction_await_overwrite(struct rp_compaction_watcher *compaction, struct rp_view path)
{
    struct job *job = find_maker(compaction, path);
    if (job != NULL) {
        job->is_hopeless = true;
        rp_compaction_output_stays(compaction, path);
    }
}

void rp_compaction_removed(struct rp_compaction_watcher *compaction, struct rp_view job_id,
                           int error)
{
    struct job *job = find_job(compaction, job_id);
    if (job == NULL) {
        return;
    }
    if (error != 0 && error != RP_ERR_NOT_FOUND) {
        job->has_removal_failed = true; /* the next look asks again */
        return;
    }
    *place_of(compaction, job) = job->next;
    job_free(compaction, job);
}

void rp_compaction_give_up(struct rp_compaction_watcher *compaction, struct rp_view job_id)
{
    struct job *job = find_job(compaction, job_id);
    if (job != NULL) {
        job->progress = RP_COMPACTION_GIVEN_UP;
    }
}

/* A name that no completion file has: it is the output's hash. */
static int adopt(struct job *job, const struct rp_file_entry *output)
{
    struct rp_completion *completion = &job->completion;
    completion->outputs = rp_arena_allocate(&job->arena, sizeof completion->outputs[0]);
    if (completion->outputs == NULL) {
        return RP_ERR_NOMEM;
    }
    completion->outputs[0] = (struct rp_file_record){.created_at = output->created_at};
    completion->output_count = job->output_removed_count = 1;
    completion->state = RP_COMPLETION_OUTPUT_WRITTEN;
    int error = rp_arena_copy(&job->arena, output->path, &completion->outputs[0].path);
    error = error == 0 ? rp_arena_copy(&job->arena, output->sha256, &completion->outputs[0].sha256)
                       : error;
    completion->job_id = completion->outputs[0].sha256;
    return error;
}

int rp_compaction_take_back(struct rp_compaction_watcher *compaction,
                            const struct rp_file_entry *output)
{
    struct job *job = rp_allocate_zeroed(compaction->alloc, sizeof *job);
    if (job == NULL) {
        return RP_ERR_NOMEM;
    }
    rp_arena_init(&job->arena, compaction->alloc);
    job->is_unwanted = true;
    job->progress = RP_COMPACTION_OPEN;
    int error = adopt(job, output);
    if (error != 0) {
        job_free(compaction, job);
        return error;
    }
    *place_of(compaction, NULL) = job;
    return 0;
}

bool rp_compaction_removes_sources(const struct rp_compaction_watcher *compaction)
{
    return !compaction->is_merging;
}

void rp_compaction_stop(struct rp_compaction_watcher *compaction, rp_time_ns deadline_ns)
{
    compaction->stop_deadline_ns = deadline_ns;
}

/* ---- Reads ----------------------------------------------------------------------------------- */

enum rp_compaction_progress rp_compaction_progress(const struct rp_compaction_watcher *compaction,
                                                   struct rp_view job_id)
{
    const struct job *job = find_job(compaction, job_id);
    return job == NULL ? RP_COMPACTION_UNKNOWN : job->progress;
}

size_t rp_compaction_job_count(const struct rp_compaction_watcher *compaction)
{
    size_t count = 0;
    for (const struct job *job = compaction->jobs; job != NULL; job = job->next) {
        count += 1;
    }
    return count;
}

bool rp_compaction_is_output(const struct rp_compaction_watcher *compaction, struct rp_view path)
{
    return find_maker(compaction, path) != NULL;
}

size_t rp_compaction_open_count(const struct rp_compaction_watcher *compaction)
{
    size_t count = 0;
    for (const struct job *job = compaction->jobs; job != NULL; job = job->next) {
        count += !job->is_hopeless;
    }
    return count;
}
