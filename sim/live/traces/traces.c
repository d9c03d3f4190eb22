#include "sim/live/traces/traces.h"

#include <stdlib.h>

#include "sim/live/traces/clocks.h"
#include "sim/live/traces/survey.h"

/* Real nodes write a trace line at least every 10 s. A node that writes none for this long is not running. */
#define SILENT_NS (15 * RP_NS_PER_S)
/* Up to this trace size, all fetches are used to compare clocks. Larger traces are sampled. */
#define CLOCK_SAMPLE_BYTES (UINT64_C(64) << 20)
/* Timestamps below this value are simulated time, and those above it come from a wall clock. */
#define WALL_NS_MIN    (UINT64_C(100000000) * RP_NS_PER_S)
#define PROGRESS_LINES 16384u

/* One trace file. */
struct trace_source {
    struct trace_file file;
    char *node; /* owned; NULL for a simulated run or an empty file */
    bool is_simulated;
    rp_time_ns first_ns, last_ns, back_ns; /* by the node's own clock */
    bool is_stopping;                      /* the node's last process began a graceful stop */
    rp_time_ns stop_ns;
    int64_t ahead_ns;             /* the offset by which the node's timestamps are corrected */
    struct sim_trace_entry entry; /* the next line */
    bool has_entry;
    rp_time_ns at_ns;          /* the time of `entry`, corrected for the clock offset */
    struct trace_source *next; /* a later file of the same node */
};

struct trace_set_reader {
    /* owns the records of the first pass and of the clock comparison */
    struct rp_arena arena;
    struct trace_source *sources; /* owned */
    size_t source_count;
    /* An owned array with the current trace file of each node. In the second pass it is a min-heap, ordered by the time
     * of each file's next line. */
    struct trace_source **heads;
    size_t head_count;
    struct trace_first_pass survey;
    struct trace_clocks clocks;
    struct sim_replay *replay;
    const struct sim_traces_progress *progress;
    uint64_t size_bytes, done_bytes, line_count;
    rp_time_ns zero_ns, end_ns, over_ns;
    struct sim_traces_metadata *about;
    char *note;
};

/* ---- Lines ------------------------------------------------------------------------------------ */

static void report_progress(struct trace_set_reader *reader, const struct trace_source *source)
{
    const struct sim_traces_progress *progress = reader->progress;
    if (progress != NULL && progress->read != NULL && ++reader->line_count % PROGRESS_LINES == 0) {
        uint64_t done = reader->done_bytes + source->file.size_bytes - source->file.left_bytes;
        progress->read(progress->context, (double)done / (2 * (double)reader->size_bytes + 1));
    }
}

static bool is_process_start(const struct sim_trace_entry *entry)
{
    return rp_view_is(entry->mark, "process");
}

/* ---- The first pass -------------------------------------------------------------------------- */

static int open_trace_files(struct trace_set_reader *reader, const char *const *paths)
{
    int error = 0;
    for (size_t row = 0; row < reader->source_count && error == 0; row += 1) {
        struct trace_file *file = &reader->sources[row].file;
        error = trace_file_open(file, paths[row], reader->note);
        reader->size_bytes += file->size_bytes;
    }
    return error;
}

static int report_invalid_trace_line(const struct trace_set_reader *reader,
                                     const struct trace_source *source, const char *why)
{
    snprintf(reader->note, SIM_TRACE_NOTE_BYTES, "%.200s:%llu: %.250s", source->file.path,
             (unsigned long long)source->file.line_number, why);
    return RP_ERR_TYPE;
}

static int identify_trace_by_first_line(struct trace_set_reader *reader,
                                        struct trace_source *source,
                                        const struct sim_trace_entry *entry)
{
    source->first_ns = source->last_ns = entry->time_ns;
    source->is_simulated = entry->time_ns < WALL_NS_MIN && !is_process_start(entry);
    if (source->is_simulated && reader->source_count > 1) {
        return report_invalid_trace_line(reader, source,
                                         "is the trace of a simulated run, which has all nodes in "
                                         "one file; give it as a separate argument");
    }
    if (!source->is_simulated && entry->node.length_bytes == 0) {
        return report_invalid_trace_line(reader, source, "does not name its node");
    }
    source->node = source->is_simulated ? NULL : sim_copy_view(entry->node);
    return 0;
}

static int scan_line_first_pass(struct trace_set_reader *reader, struct trace_source *source,
                                const struct sim_trace_entry *entry, uint64_t *incarnation)
{
    if (!rp_view_is(entry->node, source->node)) {
        return report_invalid_trace_line(
            reader, source,
            "belongs to a different node than the lines above; each node needs its own file");
    }
    *incarnation += is_process_start(entry) || *incarnation == 0;
    if (entry->time_ns < source->last_ns) {
        rp_time_ns back_ns = source->last_ns - entry->time_ns;
        source->back_ns = back_ns > source->back_ns ? back_ns : source->back_ns;
    }
    source->last_ns = entry->time_ns;
    if (is_process_start(entry)) {
        source->is_stopping = false;
    } else if (entry->is_observation && entry->seen.kind == RP_SEE_STOP_BEGIN) {
        source->is_stopping = true;
        source->stop_ns = entry->time_ns;
    }
    trace_survey_add_entry(&reader->survey, entry, *incarnation, source->first_ns);
    if (entry->is_observation) {
        trace_clocks_add_observation(&reader->clocks, entry->node, &entry->seen, entry->time_ns);
    }
    return 0;
}

/* Scans one trace file in the first pass. `incarnation` counts the node's processes, continuing from its earlier
 * files. */
static int scan_file_first_pass(struct trace_set_reader *reader, struct trace_source *source,
                                uint64_t *incarnation)
{
    struct sim_trace_entry entry;
    int status;
    while ((status = trace_file_next(&source->file, &entry, reader->note)) == 1) {
        int error = scan_line_first_pass(reader, source, &entry, incarnation);
        if (error != 0) {
            return error;
        }
        report_progress(reader, source);
    }
    reader->about->cut_lines += source->file.truncated_count;
    reader->done_bytes += source->file.size_bytes;
    return status;
}

static int peek_first_line(struct trace_set_reader *reader, struct trace_source *source)
{
    struct sim_trace_entry entry;
    int status = trace_file_next(&source->file, &entry, reader->note);
    int error = status == 1 ? identify_trace_by_first_line(reader, source, &entry) : status;
    if (status == 0 && reader->about->empty == NULL) {
        reader->about->empty = sim_copy_text(source->file.path);
    }
    return error == 0 ? trace_file_rewind(&source->file, reader->note) : error;
}

/* Sorts by node and then by time. Empty files come last. */
static int compare_trace_files(const void *left_pointer, const void *right_pointer)
{
    const struct trace_source *left = left_pointer, *right = right_pointer;
    if (left->node == NULL || right->node == NULL) {
        return (left->node == NULL) - (right->node == NULL);
    }
    int order = strcmp(left->node, right->node);
    return order != 0 ? order
                      : (left->first_ns > right->first_ns) - (left->first_ns < right->first_ns);
}

static int scan_all_files_first_pass(struct trace_set_reader *reader)
{
    uint64_t incarnation = 0;
    int error = 0;
    qsort(reader->sources, reader->source_count, sizeof reader->sources[0], compare_trace_files);
    for (size_t row = 0; row < reader->source_count && error == 0; row += 1) {
        struct trace_source *source = &reader->sources[row], *last = row > 0 ? source - 1 : NULL;
        if (source->node == NULL) {
            break;
        }
        bool is_next = last != NULL && strcmp(last->node, source->node) == 0;
        incarnation = is_next ? incarnation : 0;
        if (is_next && source->first_ns < last->last_ns) {
            snprintf(reader->note, SIM_TRACE_NOTE_BYTES,
                     "%.180s and %.180s are both traces of node %.40s at the same time; a folder "
                     "must hold the traces of one cluster",
                     last->file.path, source->file.path, source->node);
            return RP_ERR_TYPE;
        }
        if (is_next) {
            last->next = source;
        } else {
            reader->heads[reader->head_count++] = source;
        }
        error = scan_file_first_pass(reader, source, &incarnation);
    }
    return error;
}

/* ---- Clocks ----------------------------------------------------------------------------------- */

static rp_time_ns correct_for_clock_offset(const struct trace_source *source, rp_time_ns time_ns)
{
    return time_ns - (rp_time_ns)source->ahead_ns;
}

static struct trace_source *last_trace_file_of_node(struct trace_source *source)
{
    while (source->next != NULL) {
        source = source->next;
    }
    return source;
}

static void apply_clock_offset(const struct clock_offset *clock, struct trace_source *head,
                               struct sim_traces_node *node)
{
    bool is_off = clock->is_known && (clock->low_ns > 0 || clock->high_ns < 0);
    int64_t ahead_ns = is_off ? (clock->low_ns + clock->high_ns) / 2 : 0;
    int64_t error_ns = clock->high_ns - ahead_ns > ahead_ns - clock->low_ns
                           ? clock->high_ns - ahead_ns
                           : ahead_ns - clock->low_ns;
    node->is_compared = clock->is_known;
    node->ahead_s = (double)ahead_ns / 1e9;
    node->within_s = (double)error_ns / 1e9;
    for (struct trace_source *source = head; source != NULL; source = source->next) {
        source->ahead_ns = ahead_ns;
        double back_s = (double)source->back_ns / 1e9;
        node->set_back_s = back_s > node->set_back_s ? back_s : node->set_back_s;
    }
}

static void add_nodes_without_trace(struct trace_set_reader *reader)
{
    struct sim_traces_metadata *about = reader->about;
    size_t cursor = 0, traced = about->node_count;
    for (const struct rp_view *name;
         (name = rp_table_next(&reader->survey.names, &cursor)) != NULL;) {
        size_t row = 0;
        while (row < traced && strcmp(about->nodes[row].name, (const char *)name->bytes) != 0) {
            row += 1;
        }
        if (row == traced) {
            about->nodes[about->node_count++].name = sim_copy_view(*name);
        }
    }
}

static void estimate_clock_offsets(struct trace_set_reader *reader)
{
    size_t count = reader->head_count;
    struct rp_view *names = sim_calloc(count + 1, sizeof *names);
    struct clock_offset *clocks = sim_calloc(count + 1, sizeof *clocks);
    struct sim_traces_node *nodes =
        sim_calloc(count + rp_table_count(&reader->survey.names) + 1, sizeof *nodes);
    for (size_t row = 0; row < count; row += 1) {
        names[row] = rp_view_text(reader->heads[row]->node);
    }
    trace_clocks_estimate_offsets(&reader->clocks, names, count, clocks);
    reader->about->nodes = nodes;
    reader->about->node_count = count;
    for (size_t row = 0; row < count; row += 1) {
        nodes[row] = (struct sim_traces_node){.name = sim_copy_view(names[row]), .has_trace = true};
        apply_clock_offset(&clocks[row], reader->heads[row], &nodes[row]);
    }
    add_nodes_without_trace(reader);
    free(names);
    free(clocks);
}

/* Returns the end of the measured time. If all nodes were stopped gracefully at the end, that is the first of those
 * stops. */
static rp_time_ns find_measurement_end_ns(const struct trace_set_reader *reader)
{
    rp_time_ns first_ns = reader->end_ns;
    for (size_t row = 0; row < reader->head_count; row += 1) {
        const struct trace_source *last = last_trace_file_of_node(reader->heads[row]);
        rp_time_ns stop_ns = correct_for_clock_offset(last, last->stop_ns);
        bool has_left = correct_for_clock_offset(last, last->last_ns) + SILENT_NS < reader->end_ns;
        if (!has_left && !last->is_stopping) {
            return reader->end_ns;
        }
        first_ns = !has_left && stop_ns < first_ns ? stop_ns : first_ns;
    }
    return first_ns;
}

static void compute_trace_time_range(struct trace_set_reader *reader)
{
    reader->zero_ns = RP_TIME_NEVER;
    for (size_t row = 0; row < reader->head_count; row += 1) {
        struct trace_source *head = reader->heads[row], *last = last_trace_file_of_node(head);
        rp_time_ns first_ns = correct_for_clock_offset(head, head->first_ns);
        rp_time_ns last_ns = correct_for_clock_offset(last, last->last_ns);
        reader->zero_ns = first_ns < reader->zero_ns ? first_ns : reader->zero_ns;
        reader->end_ns = last_ns > reader->end_ns ? last_ns : reader->end_ns;
    }
    for (size_t row = 0; row < reader->head_count; row += 1) {
        const struct trace_source *last = last_trace_file_of_node(reader->heads[row]);
        rp_time_ns silent_ns = reader->end_ns - correct_for_clock_offset(last, last->last_ns);
        bool is_gone = silent_ns > SILENT_NS && !last->is_stopping;
        reader->about->nodes[row].gone_s = is_gone ? (double)silent_ns / 1e9 : 0;
    }
    reader->over_ns = find_measurement_end_ns(reader);
}

/* ---- The second pass ------------------------------------------------------------------------- */

/* Advances to the node's next line, which may be in its next file. */
static int read_next_node_line(struct trace_set_reader *reader, struct trace_source **head)
{
    struct trace_source *source = *head;
    rp_time_ns before_ns = source->at_ns;
    int status = trace_file_next(&source->file, &source->entry, reader->note);
    while (status == 0 && source->next != NULL) {
        reader->done_bytes += source->file.size_bytes;
        source = source->next;
        status = trace_file_next(&source->file, &source->entry, reader->note);
    }
    *head = source;
    source->has_entry = status == 1;
    if (status == 1) {
        rp_time_ns at_ns = correct_for_clock_offset(source, source->entry.time_ns);
        source->at_ns = at_ns > before_ns ? at_ns : before_ns; /* Clocks can jump backwards. */
        report_progress(reader, source);
    } else {
        source->at_ns = before_ns;
    }
    return status < 0 ? status : 0;
}

static bool has_earlier_next_line(const struct trace_source *left, const struct trace_source *right)
{
    return left->at_ns != right->at_ns ? left->at_ns < right->at_ns
                                       : strcmp(left->node, right->node) < 0;
}

static void sift_down(struct trace_set_reader *reader, size_t index)
{
    struct trace_source **heads = reader->heads;
    for (size_t child; (child = 2 * index + 1) < reader->head_count; index = child) {
        child +=
            child + 1 < reader->head_count && has_earlier_next_line(heads[child + 1], heads[child]);
        if (!has_earlier_next_line(heads[child], heads[index])) {
            return;
        }
        struct trace_source *head = heads[index];
        heads[index] = heads[child];
        heads[child] = head;
    }
}

/* Returns true if the line was the last of its process: a new process or a long silence follows. */
static bool is_process_over(const struct trace_set_reader *reader, const struct trace_source *head,
                            rp_time_ns line_ns)
{
    return head->has_entry ? is_process_start(&head->entry)
                           : head->is_stopping || line_ns + SILENT_NS < reader->end_ns;
}

static int replay_earliest_line(struct trace_set_reader *reader)
{
    struct trace_source **head = &reader->heads[0];
    rp_time_ns line_ns = (*head)->at_ns;
    sim_replay_process_entry(reader->replay, &(*head)->entry, line_ns);
    int error = read_next_node_line(reader, head);
    if (error == 0 && is_process_over(reader, *head, line_ns)) {
        sim_replay_end_node_process(reader->replay, rp_view_text((*head)->node), line_ns);
    }
    if (!(*head)->has_entry) {
        reader->heads[0] = reader->heads[--reader->head_count];
    }
    sift_down(reader, 0);
    return error;
}

static bool precedes_traces(const struct trace_set_reader *reader,
                            const struct pre_trace_registration *registration)
{
    int64_t ahead_ns = 0;
    for (size_t row = 0; row < reader->head_count; row += 1) {
        if (rp_view_is(registration->origin, reader->heads[row]->node)) {
            ahead_ns = reader->heads[row]->ahead_ns;
        }
    }
    return registration->stamp_unix_ns - ahead_ns < (int64_t)reader->zero_ns;
}

static void begin_replay(struct trace_set_reader *reader)
{
    size_t count = 0;
    const struct pre_trace_registration **registrations =
        trace_survey_old_registrations(&reader->survey, &count);
    sim_replay_begin(reader->replay, reader->zero_ns);
    for (size_t row = 0; row < count; row += 1) {
        const struct rp_observation seen = {.kind = RP_SEE_FILE_REGISTERED,
                                            .path = registrations[row]->path,
                                            .sha256 = registrations[row]->sha256,
                                            .peer_id = registrations[row]->origin,
                                            .value = registrations[row]->index};
        if (precedes_traces(reader, registrations[row])) {
            sim_replay_add_preexisting_file(reader->replay, &seen);
        }
    }
    free((void *)registrations);
}

static int replay_merged_node_traces(struct trace_set_reader *reader)
{
    int error = 0;
    for (size_t row = 0; row < reader->source_count && error == 0; row += 1) {
        error = trace_file_rewind(&reader->sources[row].file, reader->note);
    }
    for (size_t row = 0; row < reader->head_count && error == 0; row += 1) {
        error = read_next_node_line(reader, &reader->heads[row]);
    }
    begin_replay(reader);
    for (size_t row = reader->head_count; row > 0; row -= 1) {
        sift_down(reader, row - 1);
    }
    while (error == 0 && reader->head_count > 0 && reader->heads[0]->at_ns <= reader->over_ns) {
        error = replay_earliest_line(reader);
    }
    (void)sim_replay_finish(reader->replay, reader->over_ns);
    return error;
}

/* ---- Simulated runs --------------------------------------------------------------------------- */

static int replay_simulated_run(struct trace_set_reader *reader, struct trace_source *source)
{
    struct sim_trace_entry entry;
    rp_time_ns now_ns = 0;
    int status;
    reader->done_bytes = source->file.size_bytes; /* Simulated runs need no first pass. */
    while ((status = trace_file_next(&source->file, &entry, reader->note)) == 1) {
        now_ns = entry.time_ns > now_ns ? entry.time_ns : now_ns;
        sim_replay_process_entry(reader->replay, &entry, now_ns);
        report_progress(reader, source);
    }
    reader->about->cut_lines = source->file.truncated_count;
    if (status == 0 && !sim_replay_finish(reader->replay, now_ns)) {
        return report_invalid_trace_line(reader, source,
                                         "the trace ends before the scenario begins");
    }
    return status;
}

/* ---- Entry points ---------------------------------------------------------------------------- */

static int read_real_node_traces(struct trace_set_reader *reader)
{
    int error = scan_all_files_first_pass(reader);
    if (error == 0 && reader->head_count == 0) {
        snprintf(reader->note, SIM_TRACE_NOTE_BYTES, "%.300s: has no trace lines yet",
                 reader->sources[0].file.path);
        return RP_ERR_TYPE;
    }
    if (error != 0) {
        return error;
    }
    estimate_clock_offsets(reader);
    compute_trace_time_range(reader);
    reader->about->began_unix_s = (double)reader->zero_ns / 1e9;
    reader->about->lost_lines = reader->survey.lost_lines;
    return replay_merged_node_traces(reader);
}

static int read_opened_traces(struct trace_set_reader *reader)
{
    const struct sim_replay_disk_lookup disks = {&reader->survey, trace_survey_lookup_presence};
    int error = 0;
    for (size_t row = 0; row < reader->source_count && error == 0; row += 1) {
        error = peek_first_line(reader, &reader->sources[row]);
    }
    bool is_simulated = reader->sources[0].is_simulated;
    reader->about->is_simulated = is_simulated;
    if (error != 0) {
        return error;
    }
    reader->replay = sim_replay_new(is_simulated ? NULL : &disks);
    return is_simulated ? replay_simulated_run(reader, &reader->sources[0])
                        : read_real_node_traces(reader);
}

int sim_traces_read(const char *const *paths, size_t path_count,
                    const struct sim_traces_progress *progress, struct sim_replay **replay_out,
                    struct sim_traces_metadata *about_out, char note_out[SIM_TRACE_NOTE_BYTES])
{
    struct trace_set_reader reader = {
        .sources = sim_calloc(path_count + 1, sizeof(struct trace_source)),
        .source_count = path_count,
        .heads = (struct trace_source **)sim_calloc(path_count + 1, sizeof(struct trace_source *)),
        .progress = progress,
        .about = about_out,
        .note = note_out,
    };
    *about_out = (struct sim_traces_metadata){0};
    note_out[0] = '\0';
    rp_arena_init(&reader.arena, sim_libc_alloc());
    trace_survey_init(&reader.survey, &reader.arena);
    int error = open_trace_files(&reader, paths);
    trace_clocks_init(&reader.clocks, &reader.arena, 1 + reader.size_bytes / CLOCK_SAMPLE_BYTES);
    error = error == 0 ? read_opened_traces(&reader) : error;
    for (size_t row = 0; row < path_count; row += 1) {
        const struct trace_source *source = &reader.sources[row];
        uint64_t words[4] = {about_out->digest, source->file.size_bytes, source->first_ns,
                             source->last_ns};
        about_out->digest = rp_table_hash(rp_view_make(words, sizeof words));
        trace_file_close(&reader.sources[row].file);
        free(reader.sources[row].node);
    }
    if (error != 0) {
        sim_replay_free(reader.replay);
        reader.replay = NULL;
    }
    trace_survey_clear(&reader.survey);
    trace_clocks_clear(&reader.clocks);
    rp_arena_clear(&reader.arena);
    free(reader.sources);
    free((void *)reader.heads);
    *replay_out = reader.replay;
    return error;
}

bool sim_traces_is_trace_file(const char *path)
{
    struct trace_file file;
    struct sim_trace_entry entry;
    char note[SIM_TRACE_NOTE_BYTES];
    bool is_one =
        trace_file_open(&file, path, note) == 0 && trace_file_next(&file, &entry, note) == 1;
    trace_file_close(&file);
    return is_one;
}

void sim_traces_metadata_clear(struct sim_traces_metadata *about)
{
    for (size_t row = 0; row < about->node_count; row += 1) {
        free(about->nodes[row].name);
    }
    free(about->nodes);
    free(about->empty);
    *about = (struct sim_traces_metadata){0};
}
