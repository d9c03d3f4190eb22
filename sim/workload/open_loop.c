#include "sim/workload/open_loop.h"

#include "protocol/base/list.h"
#include "sim/base/arena.h"
#include "sim/cluster/world_state.h"

/* More concurrent files would not be stored any sooner, and a node's cost for each grows with their number. */
#define IN_PROGRESS_MAX 1024u

/* A file that is due. The load's arena holds it. */
struct due_file {
    struct open_loop *load;
    struct due_file *previous, *next; /* of the backlog */
    struct due_file *next_due;        /* in the order of the schedule */
    uint64_t index;
    bool was_refused;
    struct rp_view path; /* empty until the file is stored */
};

struct open_loop {
    struct sim_world *world;
    struct sim_pod *pod;
    struct sim_open_loop_spec spec; /* its texts are in `arena` */
    struct sim_flush_wait wait;
    struct rp_arena arena;
    struct sim_rng rng;
    struct sim_flush_pace pace;
    struct due_file *first_due, **due_end;
    struct due_file *first, *last; /* the backlog */
    uint64_t due_count, done_count, in_progress_count;
    sim_event arrival, retry; /* 0 unless scheduled */
    rp_time_ns failed_ns;     /* since when nothing could be stored; 0 if the last file was */
    int error;                /* why the load ends early, once its files in progress are done */
    bool has_timed_out;       /* a file was stored, but not acknowledged */
};

static void on_file_done(void *context, int error, const struct sim_flush_result *result);

static int start_file(struct due_file *file, char note_out[160])
{
    struct open_loop *load = file->load;
    struct sim_flush_spec spec = load->spec.files;
    spec.file_count = 1;
    spec.patience_ns = 0;
    spec.is_retry = file->was_refused;
    spec.is_for_any_writer = false;
    if (spec.from_count > 0) {
        spec.from_paths += file->index;
        spec.from_names += file->index;
        spec.from_count = 1;
    }
    const int error = sim_workload_flush(load->pod, &spec,
                                         &(struct sim_flush_wait){on_file_done, file}, note_out);
    load->in_progress_count += error == 0;
    return error;
}

static void note_failure(struct open_loop *load, int error)
{
    const struct sim_flush_spec *files = &load->spec.files;
    const rp_time_ns now_ns = sim_world_true_now(load->world);
    load->failed_ns = load->failed_ns == 0 ? now_ns : load->failed_ns;
    if (error == RP_ERR_INVALID || files->patience_ns == 0 ||
        (!files->is_for_any_writer && sim_pod_is_gone(load->pod))) {
        load->error = error;
    } else if (now_ns - load->failed_ns >= files->patience_ns) {
        load->error = RP_ERR_TIMEOUT;
    }
}

/* Starts the oldest file of the backlog if a writer can take it. */
static void start_next(struct open_loop *load)
{
    struct due_file *file = load->first;
    char note[160];
    if (file == NULL || load->error != 0 || load->in_progress_count == IN_PROGRESS_MAX) {
        return;
    }
    if (load->spec.files.is_for_any_writer) {
        load->pod = sim_workload_follow_primary(load->pod, load->failed_ns != 0);
    }
    if (!sim_pod_has_process(load->pod)) {
        sim_ledger_refused(load->world, NULL, file->was_refused);
        file->was_refused = true;
        note_failure(load, RP_ERR_STOPPED);
    } else if (load->pod->is_frozen) {
        sim_ledger_waiting(load->world, sim_world_true_now(load->world));
    } else {
        RP_QUEUE_REMOVE(load->first, load->last, file);
        load->error = start_file(file, note);
        if (load->error != 0) { /* a real file cannot be read */
            sim_world_warn(load->world, note);
        }
    }
}

static void destroy(struct open_loop *load)
{
    sim_usage_files_withdrawn(load->world->run->usage, load->due_count - load->done_count);
    rp_arena_clear(&load->arena);
    sim_world_let_go(load->world, load);
}

static void finish(struct open_loop *load)
{
    struct sim_flush_result result = {
        .paths = sim_arena_allocate(&load->arena, (load->due_count + 1) * sizeof *result.paths),
        .pace = load->pace};
    for (const struct due_file *file = load->first_due; file != NULL; file = file->next_due) {
        if (file->path.length_bytes != 0) {
            result.paths[result.path_count++] = file->path;
        }
    }
    sim_event_queue_cancel(load->world->queue, load->arrival);
    sim_event_queue_cancel(load->world->queue, load->retry);
    const int error = load->error == 0 && load->has_timed_out ? RP_ERR_TIMEOUT : load->error;
    load->wait.done(load->wait.context, error, &result);
    destroy(load);
}

static void on_retry(void *context, uint64_t argument);

/* Ends every event of the load: it starts up to `count` files, and may free the load. */
static void proceed(struct open_loop *load, unsigned count)
{
    if (load->world->run->phase == SIM_PHASE_CLOSING) { /* the load ends with the scenario */
        load->error = RP_ERR_STOPPED;
    }
    for (unsigned started = 0; started < count; started += 1) {
        start_next(load);
    }
    const bool is_over = load->error != 0 || load->done_count == load->spec.files.file_count;
    if (is_over && load->in_progress_count == 0) {
        finish(load);
    } else if (!is_over && load->first != NULL && load->retry == 0) {
        load->retry =
            sim_world_after(load->world, SIM_FLUSH_RETRY_NS, SIM_EVENT_WORKLOAD, on_retry, load, 0);
    }
}

static void on_retry(void *context, uint64_t argument)
{
    struct open_loop *load = context;
    (void)argument;
    load->retry = 0;
    proceed(load, 1);
}

static void on_file_done(void *context, int error, const struct sim_flush_result *result)
{
    struct due_file *file = context;
    struct open_loop *load = file->load;
    load->in_progress_count -= 1;
    if (error != 0) {
        /* A file that found no second copy is stored all the same. Offering it again would multiply the load. */
        if (error == RP_ERR_TIMEOUT) {
            load->done_count += 1;
            load->has_timed_out = true;
        } else {
            RP_QUEUE_APPEND(load->first, load->last, file);
            file->was_refused = true;
        }
        note_failure(load, error);
        proceed(load, 0);
        return;
    }
    if (result->path_count > 0) { /* a repeated request stores nothing */
        file->path = sim_arena_copy(&load->arena, result->paths[0]);
    }
    load->failed_ns = 0;
    load->done_count += 1;
    proceed(load, 2);
}

static struct due_file *add_due_file(struct open_loop *load)
{
    struct due_file *file = sim_arena_allocate(&load->arena, sizeof *file);
    *file = (struct due_file){.load = load, .index = load->due_count++};
    sim_usage_file_due(load->world->run->usage);
    *load->due_end = file;
    load->due_end = &file->next_due;
    return file;
}

static void on_arrival(void *context, uint64_t gap_ns);

static void schedule_arrival(struct open_loop *load)
{
    load->arrival = 0;
    if (load->due_count < load->spec.files.file_count && load->error == 0) {
        const rp_time_ns gap_ns =
            sim_arrivals_gap(load->spec.arrivals, load->spec.interval_ns, &load->rng);
        load->arrival =
            sim_world_after(load->world, gap_ns, SIM_EVENT_WORKLOAD, on_arrival, load, gap_ns);
    }
}

static void on_arrival(void *context, uint64_t gap_ns)
{
    struct open_loop *load = context;
    struct due_file *file = add_due_file(load);
    RP_QUEUE_APPEND(load->first, load->last, file);
    load->pace.gap_sum_ns += gap_ns;
    load->pace.gap_count += 1;
    schedule_arrival(load);
    proceed(load, 1);
}

static const char *const *copy_texts(struct rp_arena *arena, const char *const *texts, size_t count)
{
    const char **copies = sim_arena_allocate(arena, (count + 1) * sizeof *copies);
    for (size_t index = 0; index < count; index += 1) {
        copies[index] = sim_arena_text(arena, texts[index]);
    }
    return copies;
}

int sim_open_loop_start(struct sim_pod *pod, const struct sim_open_loop_spec *spec,
                        const struct sim_flush_wait *wait, char note_out[160])
{
    RP_ASSERT(spec->interval_ns > 0 && spec->files.every_ns.high == 0);
    const uint64_t file_count =
        spec->files.from_count > 0 ? spec->files.from_count : spec->files.file_count;
    if (file_count < 2) { /* there is no schedule to keep */
        return sim_workload_flush(pod, &spec->files, wait, note_out);
    }
    if (!sim_workload_is_registrable(&spec->files, note_out)) {
        return RP_ERR_INVALID;
    }
    struct sim_world *world = pod->world;
    struct open_loop *load = sim_world_hold(world, sizeof *load);
    *load = (struct open_loop){
        .world = world,
        .pod = pod,
        .spec = *spec,
        .wait = *wait,
        .pace = {sim_world_true_now(world), spec->interval_ns, .is_open_loop = true},
        .due_end = &load->first_due};
    struct sim_flush_spec *files = &load->spec.files;
    rp_arena_init(&load->arena, &world->held.alloc);
    files->file_count = file_count;
    files->database = sim_arena_text(&load->arena, files->database);
    files->measurement = sim_arena_text(&load->arena, files->measurement);
    files->path = sim_arena_copy(&load->arena, files->path);
    files->from_paths = copy_texts(&load->arena, files->from_paths, files->from_count);
    files->from_names = copy_texts(&load->arena, files->from_names, files->from_count);
    sim_rng_init(&load->rng, world->spec.seed, "arrivals", sim_pod_label(pod),
                 ++world->run->flush_count);
    const int error = start_file(add_due_file(load), note_out);
    if (error != 0) {
        destroy(load);
        return error;
    }
    schedule_arrival(load);
    return 0;
}
