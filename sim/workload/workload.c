#include "sim/workload/workload.h"

#include <stdio.h>

#include "protocol/base/calendar.h"
#include "protocol/base/list.h"
#include "protocol/wire/json.h"
#include "protocol/wire/path.h"
#include "sim/base/arena.h"
#include "sim/cluster/world_state.h"
#include "sim/truth/witness.h"

/* One sim_flush a call of `flush`: it makes the bodies one after another, hands each to the node's
 * own flush path, and remembers what was stored. When the node's queue is full, the file stays in the
 * flusher's buffer and is offered again, for a minute. Load that has patience makes another file
 * whenever one could not be stored, whatever the reason. */

#define FULL_WAIT_NS (60 * RP_NS_PER_S)

struct real_file {
    const char *name;
    sim_body_key key;
    uint64_t size_bytes;
};

struct sim_flush {
    struct sim_pod *pod;
    struct sim_world *world;
    struct sim_flush_wait wait;
    struct rp_arena arena; /* holds texts and real files */
    /* The texts of the spec are copies. Its `from_paths` and `from_names` are not used. */
    struct sim_flush_spec spec;
    struct real_file *real_files; /* or NULL */
    uint64_t next_file;
    uint64_t number; /* of this workload: names its streams */
    uint64_t life;   /* in which it began: without patience it dies with it */
    struct sim_rng rng;
    struct sim_flush_pace pace;
    struct rp_flush_request request;
    struct rp_signed_request admission;
    bool is_busy;                     /* the node has the request */
    bool is_asking, is_refused;       /* within the call; and the node's queue is full */
    rp_time_ns failed_ns;             /* since when nothing could be stored; 0: the last file was */
    rp_time_ns offered_ns;            /* when the current file was first offered; 0 between files */
    char path[RP_PATH_BYTES_MAX + 1]; /* of the request */
    sim_body_key key;
    sim_body_key generated_key; /* from which `key` was derived */
    struct rp_view *stored;     /* owned */
    size_t stored_count, stored_max;
    int error;
    struct sim_flush *previous, *next;
};

static void flush_next(struct sim_flush *flush);

static void destroy(struct sim_flush *flush)
{
    struct sim_world *world = flush->world;
    RP_LIST_REMOVE(world->flushes, flush);
    rp_arena_clear(&flush->arena);
    sim_world_let_go(world, flush->stored);
    sim_world_let_go(world, flush);
}

static void schedule(struct sim_flush *flush, rp_time_ns delay_ns, sim_event_fn run)
{
    (void)sim_world_after(flush->world, delay_ns, SIM_EVENT_WORKLOAD, run, flush, flush->number);
}

/* Told from an event of its own: the node may be in the middle of dying. */
static void tell(void *context, uint64_t argument)
{
    struct sim_flush *flush = context;
    (void)argument;
    struct sim_flush_result result = {flush->stored, flush->stored_count, flush->pace};
    flush->wait.done(flush->wait.context, flush->error, &result);
    destroy(flush);
}

static void end_flush(struct sim_flush *flush, int error)
{
    flush->error = error;
    flush->offered_ns = 0;
    schedule(flush, 0, tell);
}

/* ---- One file --------------------------------------------------------------------------------------- */

static bool read_body(void *context, uint64_t offset, size_t max_bytes, struct rp_chunk *chunk_out)
{
    struct sim_flush *flush = context;
    return sim_pod_read_source(flush->pod, flush->key, flush->request.size_bytes, offset, max_bytes,
                               chunk_out);
}

static void resume(void *context, uint64_t argument)
{
    (void)argument;
    flush_next(context);
}

/* behaviour.md 1.9: the time limit of a rewrite also applies while it waits for its path's registration. */
static bool awaits_commit(const struct sim_flush *flush, int error)
{
    return error == RP_ERR_FULL && flush->spec.is_update &&
           sim_world_traits(flush->world, flush->pod->life_release)->acknowledgement ==
               RP_ACKNOWLEDGED_WHEN_KEPT;
}

/* For how long a file is offered again that cannot be stored now. */
static rp_time_ns patience_of(const struct sim_flush *flush, int error)
{
    if (awaits_commit(flush, error)) {
        return RP_CONFIRM_TIMEOUT_NS;
    }
    return error == RP_ERR_FULL && flush->spec.patience_ns < FULL_WAIT_NS ? FULL_WAIT_NS
                                                                          : flush->spec.patience_ns;
}

static void offer_later(struct sim_flush *flush, int error)
{
    rp_time_ns now_ns = sim_world_true_now(flush->world);
    if (!flush->spec.is_update) { /* A rewrite is a write only once it is acknowledged. */
        sim_ledger_refused(flush->world, sim_pod_has_process(flush->pod) ? flush->pod : NULL,
                           flush->failed_ns != 0 || flush->spec.is_retry);
    }
    flush->failed_ns = flush->failed_ns == 0 ? now_ns : flush->failed_ns;
    if (now_ns - flush->failed_ns >= patience_of(flush, error)) {
        const bool has_waited = flush->spec.patience_ns > 0 || awaits_commit(flush, error);
        end_flush(flush, has_waited ? RP_ERR_TIMEOUT : error);
        return;
    }
    schedule(flush, SIM_FLUSH_RETRY_NS, resume);
}

static void on_stored(struct sim_flush *flush)
{
    const struct rp_flush_request *request = &flush->request;
    sim_truth_acknowledged(flush->world->truth, request->path,
                           rp_view_make(request->sha256, RP_SHA256_HEX));
    flush->failed_ns = flush->offered_ns = 0;
    flush->next_file += 1;
    *SIM_APPEND_IN(&flush->world->held.alloc, flush->stored, flush->stored_count,
                   flush->stored_max) = sim_arena_copy(&flush->arena, request->path);
    if (flush->next_file == flush->spec.file_count) {
        end_flush(flush, 0);
    } else {
        const rp_time_ns gap_ns = sim_rng_range(&flush->rng, flush->spec.every_ns);
        flush->pace.gap_sum_ns += gap_ns;
        flush->pace.gap_count += 1;
        schedule(flush, gap_ns, resume);
    }
}

static void on_flushed(struct rp_flush_request *request, int error)
{
    struct sim_flush *flush = request->context;
    flush->is_busy = false;
    if (error != 0) {
        flush->world->check->flush_refused(flush->pod->checked, error);
        sim_truth_flush_failed(flush->world->truth, request->path,
                               rp_view_make(request->sha256, RP_SHA256_HEX));
    }
    if (error == RP_ERR_FULL && flush->is_asking) {
        flush->is_refused = true;
        return;
    }
    flush->is_refused = error == RP_ERR_FULL && flush->world->run->live != NULL;
    if (error == RP_ERR_OVERTAKEN && flush->world->run->live != NULL) { /* see on_admitted */
        end_flush(flush, 0);
    } else if (error == RP_ERR_INVALID) { /* the path, which stays what it is */
        end_flush(flush, error);
    } else if (error != 0) {
        offer_later(flush, error);
    } else {
        on_stored(flush);
    }
}

size_t sim_workload_name(const struct sim_pod *pod, const char *database, const char *measurement,
                         int64_t wall_s, uint64_t number, char *path_out, size_t path_bytes)
{
    int64_t hours = rp_floor_div(wall_s, 3600);
    int64_t days = rp_floor_div(hours, 24);
    struct rp_date date = rp_date_of_days(days);
    int length = snprintf(
        path_out, path_bytes, "%s/%s/%04lld/%02lld/%02lld/%02lld/%s-%06llu.parquet", database,
        measurement, (long long)date.year, (long long)date.month, (long long)date.day,
        (long long)(hours - days * 24), pod->id, (unsigned long long)number);
    return length < 0 ? 0 : (size_t)length;
}

/* The hour is the wall clock's of the node. */
static struct rp_view name_file(struct sim_flush *flush)
{
    if (flush->spec.path.length_bytes != 0) {
        return flush->spec.path;
    }
    if (flush->real_files != NULL) {
        int length = snprintf(flush->path, sizeof flush->path, "%s/%s/%s", flush->spec.database,
                              flush->spec.measurement, flush->real_files[flush->next_file].name);
        return rp_view_make(flush->path, length < 0 ? 0 : (size_t)length);
    }
    int64_t wall_s = sim_clock_wall(flush->pod->clock) / (int64_t)RP_NS_PER_S;
    return rp_view_make(flush->path,
                        sim_workload_name(flush->pod, flush->spec.database, flush->spec.measurement,
                                          wall_s, ++flush->world->run->flush_number, flush->path,
                                          sizeof flush->path));
}

/* Returns true if the path ends like those of sim_workload_name and of merged files. */
static bool may_be_generated_name(struct rp_view path)
{
    static const char pattern[] = "000000.parquet";
    const size_t length_bytes = sizeof pattern - 1;
    bool is_match = path.length_bytes >= length_bytes;
    for (size_t at = 0; at < length_bytes && is_match; at += 1) {
        const uint8_t byte = path.bytes[path.length_bytes - length_bytes + at];
        is_match = pattern[at] == '0' ? byte >= '0' && byte <= '9' : byte == pattern[at];
    }
    return is_match;
}

/* Returns true if some release may store another path as the same file, as Arc does with `a..b` and `a_b`. */
static bool may_be_alias(struct rp_view path)
{
    bool has_two_dots = false;
    for (size_t at = 1; at < path.length_bytes; at += 1) {
        has_two_dots = has_two_dots || (path.bytes[at - 1] == '.' && path.bytes[at] == '.');
    }
    return has_two_dots || (path.length_bytes != 0 && rp_path_storable(path) != RP_PATH_OK);
}

/* No two versions of a path may share a prefix. A generated name is used once, and gets prefix 0. A path that the
 * scenario names gets the next prefix that it cannot have had. */
static size_t choose_prefix(const struct sim_flush *flush)
{
    const struct rp_view path = flush->spec.path;
    if (path.length_bytes == 0) {
        return 0;
    }
    return sim_bodies_count_path_use(flush->world->bodies, path) + may_be_generated_name(path);
}

static void make_body(struct sim_flush *flush)
{
    struct sim_world *world = flush->world;
    if (flush->real_files != NULL) {
        flush->key = flush->real_files[flush->next_file].key;
        flush->request.size_bytes = flush->real_files[flush->next_file].size_bytes;
        return;
    }
    const uint64_t request_id = flush->request.request_id;
    const sim_body_key key =
        sim_body_key_make(world->spec.seed, rp_view_text(request_id != 0 ? "request" : "flush"),
                          request_id != 0 ? request_id : (flush->number << 32) + flush->next_file,
                          flush->spec.is_sparse);
    const uint64_t size_bytes = sim_rng_range(&flush->rng, flush->spec.size_bytes);
    const bool is_retry = key == flush->generated_key && size_bytes == flush->request.size_bytes;
    flush->generated_key = key;
    flush->request.size_bytes = size_bytes;
    /* Requests with one id have equal contents under any path, and an alias needs distinct ones. */
    if (request_id != 0 || flush->spec.is_sparse || may_be_alias(flush->spec.path)) {
        flush->key = key;
    } else if (!is_retry) {
        flush->key = sim_body_key_share(world->bodies, key, size_bytes, choose_prefix(flush));
    }
}

/* A terminating writer keeps its load until it exits. A running one keeps it while no other is known to be the primary,
 * as during an election, unless it cannot store files. */
struct sim_pod *sim_workload_follow_primary(struct sim_pod *pod, bool has_failed)
{
    if (pod->state == SIM_POD_STOPPING) {
        return pod;
    }
    struct sim_pod *primary = pod->state == SIM_POD_UP && !has_failed
                                  ? sim_world_elected_writer(pod->world)
                                  : sim_world_primary_writer(pod->world);
    return primary != NULL ? primary : pod;
}

/* Returns true if there is a process that takes files. Ingest goes on in a stop until the node refuses it. */
static bool finds_process(struct sim_flush *flush)
{
    if (flush->spec.is_for_any_writer) {
        flush->pod = sim_workload_follow_primary(flush->pod, flush->failed_ns != 0);
    }
    const bool is_running =
        flush->pod->state == SIM_POD_UP || flush->pod->state == SIM_POD_STOPPING;
    return is_running && sim_pod_has_process(flush->pod) &&
           (flush->pod->life == flush->life || flush->spec.patience_ns > 0);
}

/* Returns the version that the flush replaces, or NULL if the disk has no intact one. */
static const struct sim_version *replaced_version(const struct sim_flush *flush)
{
    const struct rp_view path = flush->spec.path;
    return path.length_bytes == 0 ? NULL
                                  : sim_truth_shown(flush->world->truth, path,
                                                    sim_store_content(flush->pod->store, path));
}

/* Truth hears of the version when its hash is known, which is within the node's call and before the
 * store can show anything. */
static void submit_file(struct sim_flush *flush)
{
    struct sim_world *world = flush->world;
    struct sim_pod *pod = flush->pod;
    struct rp_flush_request *request = &flush->request;
    request->done = on_flushed;
    request->context = flush;
    request->database = rp_view_text(flush->spec.database);
    request->measurement = rp_view_text(flush->spec.measurement);
    request->partition_time.unix_s =
        sim_clock_wall(pod->clock) / (int64_t)RP_NS_PER_S / 3600 * 3600;
    request->is_update = flush->spec.is_update;
    const struct sim_version *replaced = replaced_version(flush);
    request->read_sha256 =
        flush->spec.is_update && replaced != NULL ? replaced->sha256 : rp_view_make(NULL, 0);
    if (replaced != NULL && !replaced->was_registered && request->request_id == 0) {
        sim_world_needs_simulation(world, "it replaces a file before that is registered, and a "
                                          "real node makes its client wait instead");
    }
    request->read = read_body;
    flush->is_busy = flush->is_asking = true;
    flush->is_refused = false;
    world->check->flush_offered(pod->checked, request->path);
    if (pod->process != NULL) {
        flush->is_asking = false;
        sim_pod_live_volumes(pod)->flush(pod, request, flush->key);
        return;
    }
    rp_node_flush(pod->node, request);
    flush->is_asking = false;
    if (flush->is_refused) {
        offer_later(flush, RP_ERR_FULL);
    } else if (flush->is_busy) {
        const struct sim_flushed flushed = {
            .path = request->path,
            .sha256 = rp_view_make(request->sha256, RP_SHA256_HEX),
            .key = flush->key,
            .length_bytes = request->size_bytes,
            .pod = pod,
            .sources = &request->path,
            .source_count = flush->spec.is_update ? 1 : 0,
            .is_signed = request->request_id != 0,
            .is_from_client = true,
        };
        RP_ASSERT(sim_truth_flushed(world->truth, &flushed) == 0);
    }
}

/* The answer to a repeated request acknowledges the file of its first attempt, if that attempt got none. */
static void acknowledge_duplicate(const struct sim_flush *flush)
{
    struct sim_truth *truth = flush->world->truth;
    const struct sim_version *version = NULL;
    while ((version = sim_truth_older(truth, flush->request.path, version)) != NULL) {
        if (version->key == flush->key && version->was_registered &&
            sim_account_is_provisional(version->account)) {
            sim_truth_acknowledged(truth, version->path, version->sha256);
        }
    }
}

/* A request that has taken effect before succeeds, and stores nothing. */
static void on_admitted(struct rp_signed_request *admission, int error)
{
    struct sim_flush *flush = admission->context;
    flush->is_busy = false;
    if (error == 0) {
        submit_file(flush);
    } else if (error == RP_ERR_OVERTAKEN) {
        acknowledge_duplicate(flush);
        end_flush(flush, 0);
    } else {
        offer_later(flush, error);
    }
}

static void flush_next(struct sim_flush *flush)
{
    struct sim_world *world = flush->world;
    bool is_over =
        world->run->phase == SIM_PHASE_CLOSING; /* the story's workload ends with the story */
    bool has_process = !is_over && finds_process(flush);
    if (is_over ||
        (!has_process && !flush->spec.is_for_any_writer && sim_pod_is_gone(flush->pod))) {
        end_flush(flush, RP_ERR_STOPPED);
        return;
    }
    flush->offered_ns = flush->offered_ns == 0 ? sim_world_true_now(world) : flush->offered_ns;
    if (!has_process) {
        offer_later(flush, RP_ERR_STOPPED);
        return;
    }
    struct sim_pod *pod = flush->pod;
    if (sim_pod_defer_if_frozen(pod, resume, flush)) {
        return;
    }
    if (pod->process != NULL && pod->report == NULL) { /* The process does not listen yet. */
        schedule(flush, SIM_REPORT_INTERVAL_NS, resume);
        return;
    }
    if (!flush->is_refused) {
        flush->request.path = name_file(flush);
        make_body(flush);
    }
    if (flush->request.path.length_bytes > RP_PATH_BYTES_MAX) { /* `path` has only its beginning */
        end_flush(flush, RP_ERR_INVALID);
        return;
    }
    if (flush->request.request_id == 0 || pod->process != NULL) {
        submit_file(flush);
        return;
    }
    flush->admission = (struct rp_signed_request){
        .done = on_admitted,
        .context = flush,
        .path = flush->request.path,
        .request_id = flush->request.request_id,
        .skips_barrier = sim_rng_below(&flush->rng, 2) == 0, /* the client's choice */
    };
    flush->is_busy = true;
    world->check->request_received(pod->checked, flush->admission.path);
    rp_node_admit_request(pod->node, &flush->admission);
}

/* ---- Real files ---------------------------------------------------------------------------------------- */

static int read_file(struct sim_flush *flush, const char *name, struct real_file *real,
                     char note_out[160])
{
    FILE *file = fopen(name, "rb");
    if (file == NULL) {
        (void)snprintf(note_out, 160, "%.120s: cannot be opened", name);
        return RP_ERR_IO;
    }
    struct rp_buffer bytes;
    rp_buffer_init(&bytes, &flush->world->alloc, (size_t)1 << 30);
    int error = 0;
    while (error == 0 && !feof(file)) {
        uint8_t piece[65536];
        const size_t got = fread(piece, 1, sizeof piece, file);
        error = ferror(file) ? RP_ERR_IO : rp_buffer_append(&bytes, rp_view_make(piece, got));
    }
    (void)fclose(file);
    if (error == 0) {
        real->size_bytes = bytes.length_bytes;
        real->key = sim_bodies_literal(flush->world->bodies, rp_buffer_view(&bytes));
    } else {
        (void)snprintf(note_out, 160, "%.120s: %s", name, rp_strerror(error));
    }
    rp_buffer_clear(&bytes);
    return error;
}

/* ---- Beginning ------------------------------------------------------------------------------------------ */

static struct sim_flush *new_flush(struct sim_pod *pod, const struct sim_flush_spec *spec,
                                   const struct sim_flush_wait *wait)
{
    struct sim_world *world = pod->world;
    struct sim_flush *flush = sim_world_hold(world, sizeof *flush);
    flush->pod = pod;
    flush->world = world;
    flush->wait = *wait;
    rp_arena_init(&flush->arena, &world->held.alloc);
    flush->spec = *spec;
    flush->spec.database =
        sim_arena_text(&flush->arena, spec->database == NULL ? "db" : spec->database);
    flush->spec.measurement =
        sim_arena_text(&flush->arena, spec->measurement == NULL ? "cpu" : spec->measurement);
    flush->spec.path = sim_arena_copy(&flush->arena, spec->path);
    if (spec->from_count != 0) {
        flush->spec.file_count = spec->from_count;
        flush->real_files =
            sim_arena_allocate(&flush->arena, spec->from_count * sizeof *flush->real_files);
    }
    flush->request.request_id = spec->request_id;
    flush->number = ++world->run->flush_count;
    flush->life = pod->life;
    flush->pace.start_ns = sim_world_true_now(world);
    flush->pace.mean_ns =
        flush->spec.file_count > 1 ? (spec->every_ns.low + spec->every_ns.high) / 2 : 0;
    sim_rng_init(&flush->rng, world->spec.seed, "workload", sim_pod_label(pod), flush->number);
    RP_LIST_ADD(world->flushes, flush);
    return flush;
}

/* JSON carries nothing but UTF-8, so every release would register another path, and nobody find the file.
 * (wire.md 4.5: each other byte becomes U+FFFD.) */
static bool is_registrable(struct rp_view name, char note_out[160])
{
    if (!rp_utf8_is_valid(name)) {
        (void)snprintf(note_out, 160, "'%.*s' is not valid UTF-8, so no release can register it",
                       (int)(name.length_bytes < 64 ? name.length_bytes : 64),
                       (const char *)name.bytes);
        return false;
    }
    return true;
}

bool sim_workload_is_registrable(const struct sim_flush_spec *spec, char note_out[160])
{
    bool is_good = is_registrable(spec->path, note_out) &&
                   is_registrable(rp_view_text(spec->database), note_out) &&
                   is_registrable(rp_view_text(spec->measurement), note_out);
    for (size_t row = 0; row < spec->from_count && is_good; row += 1) {
        is_good = is_registrable(rp_view_text(spec->from_names[row]), note_out);
    }
    return is_good;
}

static bool fits_live_run(const struct sim_flush *flush)
{
    bool fits = flush->real_files != NULL || flush->spec.size_bytes.high <= SIM_LIVE_FILE_BYTES_MAX;
    for (size_t row = 0; row < flush->spec.from_count; row += 1) {
        fits = fits && flush->real_files[row].size_bytes <= SIM_LIVE_FILE_BYTES_MAX;
    }
    return fits;
}

int sim_workload_flush(struct sim_pod *pod, const struct sim_flush_spec *spec,
                       const struct sim_flush_wait *wait, char note_out[160])
{
    note_out[0] = '\0';
    if (spec->path.length_bytes > RP_PATH_BYTES_MAX) {
        (void)snprintf(note_out, 160, "the path is longer than %d bytes", RP_PATH_BYTES_MAX);
        return RP_ERR_INVALID;
    }
    if (!sim_workload_is_registrable(spec, note_out)) {
        return RP_ERR_INVALID;
    }
    struct sim_flush *flush = new_flush(pod, spec, wait);
    for (size_t row = 0; row < spec->from_count; row += 1) {
        flush->real_files[row].name = sim_arena_text(&flush->arena, spec->from_names[row]);
        int error = read_file(flush, spec->from_paths[row], &flush->real_files[row], note_out);
        if (error != 0) {
            destroy(flush);
            return error;
        }
    }
    if (pod->world->run->live != NULL && !fits_live_run(flush)) {
        (void)snprintf(note_out, 160, "a file of a live run can have at most %u MiB",
                       (unsigned)(SIM_LIVE_FILE_BYTES_MAX >> 20));
        destroy(flush);
        return RP_ERR_INVALID;
    }
    if (flush->spec.file_count == 0) {
        end_flush(flush, 0);
    } else {
        schedule(flush, 0, resume);
    }
    return 0;
}

bool sim_workload_progress(const struct sim_world *world, const void *context, uint64_t *taken_out,
                           uint64_t *wanted_out)
{
    const struct sim_run *run = world->run;
    for (size_t row = 0; row < run->world_count; row += 1) {
        const struct sim_flush *flush = run->worlds[row]->flushes;
        for (; flush != NULL; flush = flush->next) {
            if (flush->wait.context == context) {
                *taken_out = flush->next_file + (flush->is_busy ? 1 : 0);
                *wanted_out = flush->spec.file_count;
                return true;
            }
        }
    }
    return false;
}

/* ---- Deletes -------------------------------------------------------------------------------------------- */

struct sim_deletion {
    struct rp_node_proposal proposal;
    struct sim_propose_wait wait;
    struct sim_propose_result result;
    struct sim_pod *pod;
    uint64_t life; /* of the process that the command was sent to */
    rp_time_ns sent_ns;
    size_t command_bytes;
    uint8_t command[];
};

static void tell_deletion(void *context, uint64_t argument)
{
    struct sim_deletion *deletion = context;
    (void)argument;
    if (deletion->wait.done != NULL) {
        deletion->wait.done(deletion->wait.context, &deletion->result);
    }
    sim_world_let_go(deletion->pod->world, deletion);
}

static void end_deletion(struct sim_deletion *deletion, int error, const char *code,
                         const char *text)
{
    deletion->result = (struct sim_propose_result){
        .error = error,
        .status = error == 0 ? "ok" : "error",
        .code = code,
        .text = error == 0 ? "" : text,
    };
    (void)sim_world_after(deletion->pod->world, 0, SIM_EVENT_WORKLOAD, tell_deletion, deletion, 0);
}

static void on_proposed(struct rp_node_proposal *proposal, int error)
{
    struct sim_deletion *deletion = proposal->context;
    if (error == 0) {
        sim_witness_accepted(deletion->pod,
                             rp_view_make(deletion->command, deletion->command_bytes),
                             deletion->sent_ns);
    }
    end_deletion(deletion, error, proposal->code, proposal->text);
}

static struct sim_deletion *deletion_new(struct sim_pod *pod, struct rp_view command,
                                         const struct sim_propose_wait *wait)
{
    struct sim_deletion *deletion =
        sim_world_hold(pod->world, sizeof *deletion + command.length_bytes);
    deletion->pod = pod;
    deletion->life = pod->life;
    deletion->sent_ns = sim_world_true_now(pod->world);
    deletion->command_bytes = command.length_bytes;
    rp_view_copy(deletion->command, command);
    deletion->wait = wait != NULL ? *wait : (struct sim_propose_wait){0};
    deletion->proposal = (struct rp_node_proposal){.done = on_proposed, .context = deletion};
    return deletion;
}

static void submit_command(void *context, uint64_t argument)
{
    struct sim_deletion *deletion = context;
    struct sim_pod *pod = deletion->pod;
    (void)argument;
    if (pod->node == NULL || pod->life != deletion->life) {
        end_deletion(deletion, RP_ERR_STOPPED, "", "the node is down");
    } else if (!sim_pod_defer_if_frozen(pod, submit_command, deletion)) {
        rp_node_propose(pod->node, &deletion->proposal,
                        rp_view_make(deletion->command, deletion->command_bytes));
    }
}

void sim_workload_propose(struct sim_pod *pod, struct rp_view command,
                          const struct sim_propose_wait *wait)
{
    sim_witness_proposed(pod->world, command);
    submit_command(deletion_new(pod, command, wait), 0);
}

bool sim_workload_has_registrations(const struct sim_pod *pod)
{
    if (pod->node == NULL) {
        return sim_report_has_registrations(pod);
    }
    const struct rp_node_inspection inspection = sim_pod_inspect(pod);
    return inspection.registrar.queue_depth + inspection.registrar.under_way_count > 0;
}

bool sim_workload_is_on_its_way(struct sim_world *world, struct rp_view path)
{
    if (sim_truth_file(world->truth, path) != NULL) {
        return false;
    }
    size_t row = 0;
    while (row < world->pod_count && !(sim_store_content(world->pods[row]->store, path) != NULL &&
                                       sim_workload_has_registrations(world->pods[row]))) {
        row += 1;
    }
    return row < world->pod_count;
}

static void on_live_deletion(void *deletion, int error)
{
    end_deletion(deletion, error, "",
                 error == RP_ERR_STOPPED ? "the node is down" : rp_strerror(error));
}

void sim_workload_delete(struct sim_world *world, struct rp_view path, struct rp_view reason,
                         const struct sim_propose_wait *wait)
{
    /* Real programs accept deletions from clients on a writer only. */
    struct sim_pod *pod = world->run->live != NULL ? NULL : sim_world_leader(world);
    pod = pod != NULL ? pod : sim_world_primary_writer(world);
    pod = pod != NULL ? pod : world->pods[0];
    if (world->run->live != NULL) {
        world->run->live->volumes->delete_file(pod, path, on_live_deletion,
                                               deletion_new(pod, rp_view_text(""), wait));
        return;
    }
    struct rp_buffer command;
    rp_buffer_init(&command, &world->alloc, RP_FRAME_LENGTH_MAX);
    int error = rp_command_encode_delete(&command, path, reason);
    if (error == 0) {
        sim_workload_propose(pod, rp_buffer_view(&command), wait);
    } else {
        end_deletion(deletion_new(pod, rp_view_text(""), wait), error, "", rp_strerror(error));
    }
    rp_buffer_clear(&command);
}

/* ---- Anti-entropy --------------------------------------------------------------------------------------- */

struct sim_reconciliation {
    struct sim_pod *pod;
    uint64_t life; /* of the process that was asked */
    struct rp_node_reconcile request;
    struct sim_reconcile_wait wait;
    struct rp_reconcile_report report; /* without its sample, which is the node's */
};

static void tell_reconciliation(void *context, uint64_t argument)
{
    struct sim_reconciliation *reconciliation = context;
    (void)argument;
    reconciliation->wait.done(reconciliation->wait.context, &reconciliation->report);
    sim_world_let_go(reconciliation->pod->world, reconciliation);
}

static void on_reconciled(struct rp_node_reconcile *request,
                          const struct rp_reconcile_report *report)
{
    struct sim_reconciliation *reconciliation = request->context;
    reconciliation->report = *report;
    reconciliation->report.sample = NULL;
    reconciliation->report.sample_count = 0;
    (void)sim_world_after(reconciliation->pod->world, 0, SIM_EVENT_WORKLOAD, tell_reconciliation,
                          reconciliation, 0);
}

static void submit_reconciliation(void *context, uint64_t argument)
{
    struct sim_reconciliation *reconciliation = context;
    struct sim_pod *pod = reconciliation->pod;
    (void)argument;
    if (pod->node == NULL || pod->life != reconciliation->life) {
        struct rp_reconcile_report down = {.end = RP_RECONCILE_CANCELLED};
        on_reconciled(&reconciliation->request, &down);
    } else if (!sim_pod_defer_if_frozen(pod, submit_reconciliation, reconciliation)) {
        rp_node_reconcile(pod->node, &reconciliation->request);
    }
}

void sim_workload_reconcile(struct sim_pod *pod, bool is_act, const struct sim_reconcile_wait *wait)
{
    struct sim_reconciliation *reconciliation = sim_world_hold(pod->world, sizeof *reconciliation);
    *reconciliation = (struct sim_reconciliation){
        pod,
        pod->life,
        {.done = on_reconciled, .context = reconciliation, .is_act = is_act},
        .wait = *wait};
    submit_reconciliation(reconciliation, 0);
}

void sim_workload_end(struct sim_world *world)
{
    for (const struct sim_flush *flush = world->flushes; flush != NULL; flush = flush->next) {
        if (flush->offered_ns != 0 && !flush->spec.is_update) {
            sim_ledger_waiting(world, flush->offered_ns);
        }
    }
}

bool sim_workload_is_changing(const struct sim_world *world, struct rp_view path)
{
    const struct sim_flush *flush = world->flushes;
    while (flush != NULL && !rp_view_equal(flush->spec.path, path)) {
        flush = flush->next;
    }
    return flush != NULL;
}

bool sim_workload_is_busy(const struct sim_pod *pod)
{
    const struct sim_flush *flush = pod->world->flushes;
    while (flush != NULL && (flush->pod != pod || !flush->is_busy)) {
        flush = flush->next;
    }
    return flush != NULL;
}
