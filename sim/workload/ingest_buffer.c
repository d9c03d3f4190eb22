/* Takes the writes of a running Arc process into its buffers and its write-ahead log, and flushes them (ingest.h). */
#include "sim/base/memory.h"
#include "sim/workload/ingest_internal.h"
#include "sim/workload/workload.h"

/* These are Arc's defaults. */
#define WAL_FILE_AGE_NS   (3600 * RP_NS_PER_S)
#define WAL_FILE_BYTES    (UINT64_C(100) << 20)
#define WAL_RESERVE_BYTES (UINT64_C(512) << 20)

#define DATABASE "db"

/* ---- The disk ---------------------------------------------------------------------------------- */

bool ingest_can_write(const struct sim_pod *pod, uint64_t size_bytes)
{
    return sim_store_admits_write(pod->store, size_bytes) &&
           !sim_store_draw_fault(pod->store, FAULT_DISK_WRITE_ERROR);
}

void ingest_warn_about_disk(const struct sim_pod *pod)
{
    const struct process *process = &pod->ingest->process;
    const struct fault_disk_spec faults = sim_store_faults(pod->store);
    if (!process->has_wal) {
        return;
    }
    if (fault_disk_is_delayed(&faults)) {
        sim_world_warn(pod->world, "A write-ahead log was on a slow or stuck disk. Arc may then "
                                   "delay or refuse writes that the model acknowledges at once.");
    } else if (process->wal_file_bytes > sim_store_room_bytes(pod->store) && !faults.is_full) {
        sim_world_warn(pod->world,
                       "A write-ahead log outgrew the free space. The model counts only its "
                       "unflushed rows, so Arc may lose or refuse writes earlier.");
    } else if (!fault_disk_is_healthy(&faults)) {
        sim_world_warn(pod->world,
                       "A write-ahead log was on a faulty disk. The model only approximates what "
                       "Arc then loses, doubles or streams to readers (arc-models.md).");
    }
}

/* ---- Entries ----------------------------------------------------------------------------------- */

void ingest_append(struct sim_world *world, struct entries *entries, struct entry entry)
{
    *SIM_APPEND_IN(&world->held.alloc, entries->rows, entries->count, entries->max) = entry;
}

/* Returns the ledger's records of the entries. The caller frees the array. */
static struct sim_write **records_of(const struct entry *entries, size_t count)
{
    struct sim_write **records = sim_calloc(count + 1, sizeof(struct sim_write *));
    for (size_t row = 0; row < count; row += 1) {
        records[row] = entries[row].record;
    }
    return records;
}

void ingest_report_loss(const struct buffer *buffer, const struct entry *entries, size_t count,
                        enum sim_loss_cause cause)
{
    struct sim_pod *pod = buffer->ingest->pod;
    if (count > 0) {
        struct sim_write **records = records_of(entries, count);
        sim_ledger_lost(pod, sim_world_format(pod->world, DATABASE "/%s/", buffer->measurement),
                        records, count, cause);
        free(records);
    }
}

void ingest_report_unlogged(const struct buffer *buffer, const struct entry *entries, size_t count)
{
    size_t first = 0;
    for (size_t end = 1; end <= count; end += 1) {
        if (end == count || entries[end].unlogged != entries[first].unlogged) {
            ingest_report_loss(buffer, entries + first, end - first, entries[first].unlogged);
            first = end;
        }
    }
}

static uint64_t logged_bytes(const struct entry *entry)
{
    return entry->unlogged == SIM_LOSS_NONE ? entry->write.size_bytes : 0;
}

void ingest_mark_done(struct buffer *buffer, struct entry *entry)
{
    RP_ASSERT(!entry->is_done && buffer->ingest->pod->world->buffered_count > 0);
    RP_ASSERT(buffer->ingest->process.wal_unflushed_bytes >= logged_bytes(entry));
    entry->is_done = true;
    buffer->ingest->process.wal_unflushed_bytes -= logged_bytes(entry);
    buffer->ingest->pod->world->buffered_count -= 1;
}

/* Puts an entry into the buffer. The age of a buffer counts from its first entry. */
static void add_to_buffer(struct buffer *buffer, struct entry entry)
{
    struct sim_ingest *ingest = buffer->ingest;
    if (buffer->first_buffered == buffer->taken.count) {
        const rp_time_ns own_ns = ingest->process.age_max_ns,
                         least_ns = ingest->pod->world->buffer_age_min_ns;
        arm(ingest, &buffer->age_timer, own_ns > least_ns ? own_ns : least_ns);
    }
    entry.is_done = entry.is_only_logged = false;
    ingest_append(ingest->pod->world, &buffer->taken, entry);
    buffer->row_count += entry.write.row_count;
    ingest->process.wal_unflushed_bytes += logged_bytes(&entry);
    ingest->pod->world->buffered_count += 1;
}

/* ---- Flushing ---------------------------------------------------------------------------------- */

/* A reader or compactor with a WAL receives the WAL of one writer, and buffers those rows into files of its own. Arc
 * picks any healthy writer; here it is the first that flushes. The copy appears when the writer's file does. */
static void stream_to_followers(const struct sim_pod *writer, struct sim_write *const *records,
                                size_t count, uint64_t size_bytes)
{
    const struct sim_world *world = writer->world;
    for (size_t index = 0; index < world->pod_count; index += 1) {
        struct sim_pod *pod = world->pods[index];
        struct process *process = pod->ingest == NULL ? NULL : &pod->ingest->process;
        if (process == NULL || !process->has_wal || !process->streams_wal || process->is_starting ||
            pod->is_frozen || strcmp(pod->role, "writer") == 0 ||
            sim_net_is_cut(world->net, writer->site, pod->site)) {
            continue;
        }
        process->followed = process->followed == NULL ? writer : process->followed;
        ingest_warn_about_disk(pod);
        if (process->followed == writer && ingest_can_write(pod, size_bytes)) {
            sim_ledger_streamed(pod, records, count);
        }
    }
}

bool ingest_record_file(const struct flush *flush)
{
    struct buffer *buffer = flush->buffer;
    const struct sim_ingest *ingest = buffer->ingest;
    struct entry *entries = buffer->taken.rows + flush->first;
    const size_t count = flush->end - flush->first;
    struct sim_write **records = records_of(entries, count);
    const bool is_stored = sim_ledger_flushed(ingest->pod, flush->request.path, records, count);
    if (is_stored) {
        size_t new_count = 0; /* A replay is not streamed. */
        for (size_t row = 0; row < count; row += 1) {
            records[new_count] = entries[row].record;
            new_count += !entries[row].is_replayed;
            ingest_mark_done(buffer, &entries[row]);
        }
        *entries[0].write.file_count += 1;
        if (ingest->process.has_wal && ingest->process.streams_wal && new_count > 0) {
            stream_to_followers(ingest->pod, records, new_count, flush->request.size_bytes);
        }
    }
    free(records);
    return is_stored;
}

/* Arc drops the rows of a failed flush from its buffer. Those that its WAL has return to the buffer if the version
 * replays them and the scenario is still running. Otherwise only the next process can recover them. */
static void recover_failed_flush(const struct flush *flush)
{
    struct buffer *buffer = flush->buffer;
    struct process *process = &buffer->ingest->process;
    struct sim_world *world = buffer->ingest->pod->world;
    const bool is_replayed = process->rules->replays_failed_flush && !process->is_exiting &&
                             world->run->phase == SIM_PHASE_STORY;
    struct entries lost = {0};
    process->has_last_flush_failed |= process->is_exiting;
    for (size_t row = flush->first; row < flush->end; row += 1) {
        struct entry entry = buffer->taken.rows[row];
        ingest_mark_done(buffer, &buffer->taken.rows[row]);
        if (entry.unlogged != SIM_LOSS_NONE) {
            entry.unlogged = process->has_wal ? entry.unlogged : SIM_LOSS_FLUSH_FAILED;
            ingest_append(world, &lost, entry);
        } else if (is_replayed) {
            sim_world_warn(world, "A flush failed, and the model soon flushed its rows again. Arc "
                                  "replays them from its log, by default up to 5 minutes later.");
            buffer->taken.rows[row].unlogged = SIM_LOSS_FLUSH_FAILED;
            add_to_buffer(buffer, entry);
        } else {
            buffer->taken.rows[row].is_only_logged = true;
        }
    }
    ingest_report_unlogged(buffer, lost.rows, lost.count);
    sim_world_let_go(world, lost.rows);
}

void ingest_free_flush(struct flush *flush)
{
    struct sim_ingest *ingest = flush->buffer->ingest;
    struct flush **link = &ingest->process.flushes;
    while (*link != flush) {
        link = &(*link)->next;
    }
    *link = flush->next;
    ingest->pod->world->open_flush_count -= 1;
    sim_world_let_go(ingest->pod->world, flush);
}

static void on_flushed(struct rp_flush_request *request, int error)
{
    struct flush *flush = request->context;
    /* If the process is ending, on_ended sees what is left on the disk. */
    if (error != RP_ERR_STOPPED && error != RP_ERR_CANCELLED) {
        if (!ingest_record_file(flush)) {
            recover_failed_flush(flush);
        }
        ingest_free_flush(flush);
    }
}

static bool read_body(void *context, uint64_t offset, size_t max_bytes, struct rp_chunk *chunk_out)
{
    const struct flush *flush = context;
    return sim_pod_read_source(flush->buffer->ingest->pod, flush->key, flush->request.size_bytes,
                               offset, max_bytes, chunk_out);
}

/* Empties the buffer into a new flush, and announces its file to the ground truth. */
static struct flush *begin_flush(struct buffer *buffer)
{
    struct sim_ingest *ingest = buffer->ingest;
    struct sim_pod *pod = ingest->pod;
    struct sim_world *world = pod->world;
    struct flush *flush = sim_world_hold(world, sizeof *flush);
    *flush = (struct flush){buffer, buffer->first_buffered, buffer->taken.count,
                            .next = ingest->process.flushes};
    ingest->process.flushes = flush;
    world->open_flush_count += 1;
    buffer->first_buffered = buffer->taken.count;
    buffer->row_count = 0;

    const uint64_t number = ++world->run->flush_number;
    const int64_t wall_s = sim_clock_wall(pod->clock) / (int64_t)RP_NS_PER_S;
    const size_t path_bytes = sim_workload_name(pod, DATABASE, buffer->measurement, wall_s, number,
                                                flush->path, sizeof flush->path);
    RP_ASSERT(path_bytes < sizeof flush->path);
    struct rp_flush_request *request = &flush->request;
    *request = (struct rp_flush_request){
        .done = on_flushed,
        .context = flush,
        .path = rp_view_make(flush->path, path_bytes),
        .database = rp_view_text(DATABASE),
        .measurement = rp_view_text(buffer->measurement),
        .partition_time = {.unix_s = wall_s / 3600 * 3600},
        .read = read_body,
    };
    for (size_t row = flush->first; row < flush->end; row += 1) {
        request->size_bytes += buffer->taken.rows[row].write.size_bytes;
    }
    flush->key = sim_body_key_share(
        world->bodies, sim_body_key_make(world->spec.seed, rp_view_text("buffer"), number, false),
        request->size_bytes, 0);
    sim_body_sha256(world->bodies, flush->key, request->size_bytes, request->sha256);
    const struct sim_flushed flushed = {
        .path = request->path,
        .sha256 = rp_view_make(request->sha256, RP_SHA256_HEX),
        .key = flush->key,
        .length_bytes = request->size_bytes,
        .pod = pod,
    };
    sim_must_succeed(sim_truth_flushed(world->truth, &flushed));
    return flush;
}

static bool has_registrar(const struct sim_ingest *ingest)
{
    const struct process *process = &ingest->process;
    return ingest->pod->node != NULL && ingest->pod->judgement == RP_CONFIG_RUN &&
           (!process->is_starting || process->rules->journals_flushes ||
            process->rules->registers_replay) &&
           (!process->is_exiting || process->rules->registers_last_flush);
}

void ingest_flush_buffer(struct buffer *buffer)
{
    struct sim_ingest *ingest = buffer->ingest;
    struct sim_pod *pod = ingest->pod;
    if (buffer->first_buffered == buffer->taken.count) {
        return;
    }
    if (pod->node != NULL) {
        disarm(ingest, &buffer->age_timer);
    }
    struct flush *flush = begin_flush(buffer);
    if (has_registrar(ingest)) {
        pod->world->check->flush_offered(pod->checked, flush->request.path);
        rp_node_flush(pod->node, &flush->request);
    } else if (!ingest_can_write(pod, flush->request.size_bytes)) {
        on_flushed(&flush->request, RP_ERR_IO);
    } else {
        on_flushed(&flush->request,
                   sim_store_put(pod->store, flush->request.path, flush->key,
                                 flush->request.size_bytes, sim_clock_wall(pod->clock)));
    }
}

static void on_buffer_aged(void *buffer)
{
    ingest_flush_buffer(buffer);
}

void ingest_take(struct buffer *buffer, struct entry entry)
{
    add_to_buffer(buffer, entry);
    if (buffer->row_count >= buffer->ingest->process.row_count_max) {
        ingest_flush_buffer(buffer);
    }
}

/* ---- Writes ------------------------------------------------------------------------------------ */

static struct buffer *buffer_of(struct sim_ingest *ingest, const char *measurement)
{
    struct buffer **link = &ingest->buffers;
    while (*link != NULL && strcmp((*link)->measurement, measurement) != 0) {
        link = &(*link)->next;
    }
    if (*link == NULL) {
        *link = sim_world_hold(ingest->pod->world, sizeof **link);
        **link = (struct buffer){ingest, measurement,
                                 .age_timer = {.fire = on_buffer_aged, .context = *link}};
    }
    return *link;
}

/* Appends a write to the WAL. Returns why recovery will not find it there, or SIM_LOSS_NONE. */
static enum sim_loss_cause log_write(struct sim_ingest *ingest, uint64_t size_bytes)
{
    struct process *process = &ingest->process;
    const rp_time_ns now_ns = now_of(ingest);
    if (!ingest_can_write(ingest->pod, process->wal_unflushed_bytes + size_bytes)) {
        return SIM_LOSS_WAL_FAILED;
    }
    if (process->wal_file_bytes >= WAL_FILE_BYTES ||
        now_ns - process->wal_file_began_ns >= WAL_FILE_AGE_NS) {
        process->wal_file_began_ns = now_ns;
        process->wal_file_bytes = 0;
        process->is_wal_unlinked = false;
    }
    process->wal_file_bytes += size_bytes;
    return process->is_wal_unlinked ? SIM_LOSS_WAL_DISCARDED : SIM_LOSS_NONE;
}

static void on_appended(void *context)
{
    struct process *process = context;
    RP_ASSERT(process->appended_count < process->queued_count);
    process->appended_count += 1;
}

uint64_t sim_ingest_reserved_bytes(const struct sim_pod *pod)
{
    const struct process *process = pod->ingest == NULL ? NULL : &pod->ingest->process;
    if (process == NULL || !process->has_wal || !process->rules->reserves_wal_space) {
        return 0;
    }
    const uint64_t fifth_bytes = sim_store_capacity(pod->store) / 5;
    return (fifth_bytes < WAL_RESERVE_BYTES ? fifth_bytes : WAL_RESERVE_BYTES) +
           process->wal_unflushed_bytes;
}

/* Gives a write to the WAL, and notes the outcome in the entry. Returns false if Arc refuses the write. */
static bool offer_to_wal(struct sim_ingest *ingest, struct entry *entry)
{
    struct process *process = &ingest->process;
    struct sim_store *store = ingest->pod->store;
    if (process->rules->reserves_wal_space &&
        !sim_store_admits_write(store,
                                sim_ingest_reserved_bytes(ingest->pod) + entry->write.size_bytes)) {
        sim_world_warn(
            ingest->pod->world,
            "A writer refused writes to keep 512 MiB, or a fifth of a small volume, free for its "
            "write-ahead log. Arc may refuse them for longer than the model.");
        return false;
    }
    entry->unlogged = log_write(ingest, entry->write.size_bytes);
    const bool has_sync_failed = (process->syncs_wal || process->awaits_sync) &&
                                 sim_store_draw_fault(store, FAULT_DISK_SYNC_ERROR);
    entry->is_sync_lost = has_sync_failed || sim_store_faults(store).lies_about_sync;
    if (process->awaits_sync) {
        return entry->unlogged != SIM_LOSS_WAL_FAILED && !has_sync_failed;
    }
    entry->append_number = ++process->queued_count;
    sim_must_succeed(sim_store_wait_turn(store, on_appended, process));
    return true;
}

bool sim_ingest_accept(struct sim_pod *pod, const struct sim_ingest_write *write)
{
    struct sim_ingest *ingest = pod->ingest;
    RP_ASSERT(ingest != NULL && ingest->process.rules != NULL);
    RP_ASSERT(!pod->is_http_closed);
    struct entry entry = {.write = *write, .taken_ns = now_of(ingest), .unlogged = SIM_LOSS_BUFFER};
    ingest_warn_about_disk(pod);
    if (ingest->process.has_wal && !offer_to_wal(ingest, &entry)) {
        return false;
    }
    entry.record = sim_ledger_acknowledged(pod, write->size_bytes);
    ingest_take(buffer_of(ingest, write->measurement), entry);
    return true;
}
