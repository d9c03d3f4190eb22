#include "sim/tools/node/traces/traces.h"

#include <math.h>
#include <stdlib.h>

#include "sim/base/json_value.h"
#include "sim/engine/trace_filter.h"
#include "sim/tools/node/traces/clocks.h"

/* Real nodes write a trace line at least every 10 s. A node that writes none for this long is not running. */
#define SILENT_NS (15 * RP_NS_PER_S)
/* Up to this trace size, all fetches are used to compare clocks. Larger traces are sampled. */
#define CLOCK_SAMPLE_BYTES (UINT64_C(64) << 20)
/* Timestamps below this value are simulated time, and those above it come from a wall clock. */
#define WALL_NS_MIN    (UINT64_C(100000000) * RP_NS_PER_S)
#define PROGRESS_LINES 16384u

struct trace_source {
    struct trace_file file;
    const char *node;             /* NULL for a simulated run or an empty file */
    rp_time_ns first_ns, last_ns; /* by the node's own clock */
};

struct traced_node {
    const char *name;
    struct trace_source *source, *last; /* Its files are adjacent; `source` is the current one. */
    const struct trace_clock *clock;
    int64_t ahead_ns;       /* the offset by which the node's timestamps are corrected */
    rp_time_ns set_back_ns; /* the largest backward jump of its clock */
    uint64_t incarnation;   /* counts its processes in the first pass */
    bool is_stopping;       /* Its last process began a graceful stop at `stop_ns`. */
    rp_time_ns stop_ns;
    struct sim_trace_entry entry; /* the next line of the second pass */
    rp_time_ns at_ns;             /* the corrected time of `entry` */
};

struct trace_reader {
    struct sim_alloc_scope scope; /* owns all memory of the reader */
    struct rp_arena arena;
    struct trace_source *sources;
    size_t source_count;
    /* The nodes are sorted by name. In the second pass they are a min-heap, ordered by `at_ns`. */
    struct traced_node **nodes;
    size_t node_count;
    struct trace_survey survey;
    struct trace_clocks clocks;
    sim_traces_progress *progress;
    uint64_t size_bytes, done_bytes, line_count, cut_lines;
    const char *empty_path; /* the first file without lines, or NULL */
    rp_time_ns zero_ns, end_ns;
    struct sim_traces *traces;
    char *error;
};

static bool has_failed(const struct trace_reader *reader)
{
    return reader->error[0] != '\0';
}

/* Works like trace_file_next, and reports the progress of both passes. */
static bool read_line(struct trace_reader *reader, struct trace_file *file,
                      struct sim_trace_entry *entry_out)
{
    if (!trace_file_next(file, entry_out)) {
        reader->done_bytes += file->size_bytes;
        return false;
    }
    if (reader->progress != NULL && ++reader->line_count % PROGRESS_LINES == 0) {
        uint64_t done = reader->done_bytes + file->size_bytes - file->left_bytes;
        reader->progress((double)done / (2 * (double)reader->size_bytes + 1));
    }
    return true;
}

static bool is_process_start(const struct sim_trace_entry *entry)
{
    return rp_view_is(entry->mark, "process");
}

/* ---- Files and their nodes ------------------------------------------------------------------- */

static void identify_by_first_line(struct trace_reader *reader, struct trace_source *source)
{
    struct sim_trace_entry entry;
    if (!trace_file_next(&source->file, &entry)) {
        reader->empty_path = reader->empty_path != NULL ? reader->empty_path : source->file.path;
        return;
    }
    source->first_ns = source->last_ns = entry.time_ns;
    reader->traces->is_simulated = entry.time_ns < WALL_NS_MIN && !is_process_start(&entry);
    if (rp_view_is(entry.mark, SIM_TRACE_LIMITED_MARK)) {
        trace_file_fail(&source->file, SIM_TRACE_LIMITED_ERROR);
    } else if (reader->traces->is_simulated && reader->source_count > 1) {
        trace_file_fail(&source->file, "is the trace of a simulated run, which has all nodes in "
                                       "one file; give it as a separate argument");
    } else if (!reader->traces->is_simulated && entry.node.length_bytes == 0) {
        trace_file_fail(&source->file, "does not name its node");
    } else if (!reader->traces->is_simulated) {
        source->node = (const char *)sim_arena_copy(&reader->arena, entry.node).bytes;
    }
    trace_file_rewind(&source->file);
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

static void group_files_by_node(struct trace_reader *reader)
{
    struct traced_node *node = NULL;
    qsort(reader->sources, reader->source_count, sizeof reader->sources[0], compare_trace_files);
    reader->nodes = (struct traced_node **)sim_arena_allocate(
        &reader->arena, reader->source_count * sizeof(struct traced_node *));
    for (size_t row = 0; row < reader->source_count && reader->sources[row].node != NULL; row++) {
        struct trace_source *source = &reader->sources[row];
        if (node == NULL || strcmp(node->name, source->node) != 0) {
            node = sim_arena_allocate(&reader->arena, sizeof *node);
            node->name = source->node;
            node->source = source;
            node->clock = trace_clocks_add_node(&reader->clocks, node->name);
            reader->nodes[reader->node_count++] = node;
        }
        node->last = source;
    }
}

/* ---- The first pass -------------------------------------------------------------------------- */

static void survey_file(struct trace_reader *reader, struct traced_node *node,
                        struct trace_source *source)
{
    struct sim_trace_entry entry;
    node->is_stopping = false;
    while (read_line(reader, &source->file, &entry)) {
        if (!rp_view_is(entry.node, node->name)) {
            trace_file_fail(&source->file, "belongs to a different node than the lines above; "
                                           "each node needs its own file");
            return;
        }
        node->incarnation += is_process_start(&entry) || node->incarnation == 0;
        if (rp_time_add(entry.time_ns, node->set_back_ns) < source->last_ns) {
            node->set_back_ns = source->last_ns - entry.time_ns;
        }
        source->last_ns = entry.time_ns;
        if (is_process_start(&entry)) {
            node->is_stopping = false;
        } else if (entry.is_observation && entry.seen.kind == RP_SEE_STOP_BEGIN) {
            node->is_stopping = true;
            node->stop_ns = entry.time_ns;
        }
        trace_survey_add_entry(&reader->survey, &entry, node->incarnation, source->first_ns);
        if (entry.is_observation) {
            trace_clocks_add_observation(&reader->clocks, &entry);
        }
    }
    reader->cut_lines += source->file.truncated_count;
    trace_file_rewind(&source->file);
}

static void survey_node(struct trace_reader *reader, struct traced_node *node)
{
    for (struct trace_source *source = node->source; source <= node->last; source += 1) {
        if (!has_failed(reader) && source > node->source && source->first_ns < source[-1].last_ns) {
            snprintf(reader->error, SIM_TRACE_NOTE_BYTES,
                     "%.180s and %.180s are both traces of node %.40s at the same time; a folder "
                     "must hold the traces of one cluster",
                     source[-1].file.path, source->file.path, node->name);
        }
        survey_file(reader, node, source);
    }
}

/* ---- Clocks ----------------------------------------------------------------------------------- */

static rp_time_ns corrected_ns(const struct traced_node *node, rp_time_ns time_ns)
{
    return time_ns - (rp_time_ns)node->ahead_ns;
}

/* Sets the offset of each node, and the times of the first and the last line of all traces. */
static void correct_clocks(struct trace_reader *reader)
{
    trace_clocks_estimate_offsets(&reader->clocks);
    reader->zero_ns = RP_TIME_NEVER;
    for (size_t row = 0; row < reader->node_count; row += 1) {
        struct traced_node *node = reader->nodes[row];
        if (node->clock->low_ns > 0 || node->clock->high_ns < 0) {
            node->ahead_ns = (node->clock->low_ns + node->clock->high_ns) / 2;
        }
        rp_time_ns first_ns = corrected_ns(node, node->source->first_ns);
        rp_time_ns last_ns = corrected_ns(node, node->last->last_ns);
        reader->zero_ns = first_ns < reader->zero_ns ? first_ns : reader->zero_ns;
        reader->end_ns = last_ns > reader->end_ns ? last_ns : reader->end_ns;
    }
}

/* Returns how long before the end of all traces the node wrote its last line. */
static rp_time_ns final_silence_ns(const struct trace_reader *reader,
                                   const struct traced_node *node)
{
    return reader->end_ns - corrected_ns(node, node->last->last_ns);
}

/* Appends the caveats of all nodes to the array, beginning with those that have a trace. */
static void describe_nodes(const struct trace_reader *reader, json_t *nodes)
{
    size_t compared_count = 0, cursor = 0;
    double widest_s = 0;
    for (size_t row = 0; row < reader->node_count; row += 1) {
        const struct traced_node *node = reader->nodes[row];
        const rp_time_ns silent_ns = final_silence_ns(reader, node);
        const double within_s = fmax((double)(node->clock->high_ns - node->ahead_ns) / 1e9,
                                     (double)(node->ahead_ns - node->clock->low_ns) / 1e9);
        const bool is_gone = silent_ns > SILENT_NS && !node->is_stopping;
        compared_count += node->clock->is_known;
        widest_s = fmax(widest_s, within_s);
        json_array_append_new(nodes, json_pack("{so sb sb sf sf sf sf}", "name",
                                               json_string_nocheck(node->name), "has_trace", true,
                                               "is_compared", node->clock->is_known, "ahead_s",
                                               (double)node->ahead_ns / 1e9, "within_s", within_s,
                                               "set_back_s", (double)node->set_back_ns / 1e9,
                                               "gone_s", is_gone ? (double)silent_ns / 1e9 : 0));
    }
    reader->traces->clocks_within_s = compared_count < 2 ? NAN : widest_s;
    for (const struct rp_view *name; (name = rp_table_next(&reader->survey.names, &cursor));) {
        const char *text = (const char *)name->bytes;
        if (rp_table_get(&reader->clocks.by_node, rp_view_text(text)) == NULL) {
            json_array_append_new(nodes, json_pack("{so}", "name", json_string_nocheck(text)));
        }
    }
}

/* Returns the end of the measured time. If all nodes were stopped gracefully at the end, that is the first of those
 * stops. */
static rp_time_ns find_measurement_end_ns(const struct trace_reader *reader)
{
    rp_time_ns first_ns = reader->end_ns;
    for (size_t row = 0; row < reader->node_count; row += 1) {
        const struct traced_node *node = reader->nodes[row];
        rp_time_ns stop_ns = corrected_ns(node, node->stop_ns);
        bool has_left = final_silence_ns(reader, node) > SILENT_NS;
        if (!has_left && !node->is_stopping) {
            return reader->end_ns;
        }
        first_ns = !has_left && stop_ns < first_ns ? stop_ns : first_ns;
    }
    return first_ns;
}

/* ---- The second pass ------------------------------------------------------------------------- */

/* Advances to the node's next line, which may be in its next file. Returns false if there is none. */
static bool advance_node(struct trace_reader *reader, struct traced_node *node)
{
    for (; node->source <= node->last; node->source += 1) {
        if (read_line(reader, &node->source->file, &node->entry)) {
            rp_time_ns at_ns = corrected_ns(node, node->entry.time_ns);
            node->at_ns = at_ns > node->at_ns ? at_ns : node->at_ns; /* Clocks can jump back. */
            return true;
        }
    }
    return false;
}

static bool has_earlier_next_line(const struct traced_node *left, const struct traced_node *right)
{
    return left->at_ns != right->at_ns ? left->at_ns < right->at_ns
                                       : strcmp(left->name, right->name) < 0;
}

static void sift_down(struct trace_reader *reader, size_t index)
{
    struct traced_node **heap = reader->nodes;
    for (size_t child; (child = 2 * index + 1) < reader->node_count; index = child) {
        child +=
            child + 1 < reader->node_count && has_earlier_next_line(heap[child + 1], heap[child]);
        if (!has_earlier_next_line(heap[child], heap[index])) {
            return;
        }
        struct traced_node *parent = heap[index];
        heap[index] = heap[child];
        heap[child] = parent;
    }
}

static void replay_earliest_line(struct trace_reader *reader)
{
    struct traced_node *node = reader->nodes[0];
    const rp_time_ns line_ns = node->at_ns;
    sim_replay_process_entry(reader->traces->replay, &node->entry, line_ns);
    const bool has_more = advance_node(reader, node);
    /* A line is the last of its process if a new process or a long silence follows. */
    if (has_more ? is_process_start(&node->entry)
                 : node->is_stopping || line_ns + SILENT_NS < reader->end_ns) {
        sim_replay_end_node_process(reader->traces->replay, rp_view_text(node->name), line_ns);
    }
    if (!has_more) {
        reader->nodes[0] = reader->nodes[--reader->node_count];
    }
    sift_down(reader, 0);
}

static bool precedes_traces(const struct trace_reader *reader, const struct old_registration *old)
{
    int64_t ahead_ns = 0;
    for (size_t row = 0; row < reader->node_count; row += 1) {
        if (rp_view_is(old->seen.peer_id, reader->nodes[row]->name)) {
            ahead_ns = reader->nodes[row]->ahead_ns;
        }
    }
    return old->stamp_unix_ns - ahead_ns < (int64_t)reader->zero_ns;
}

static void replay_merged_traces(struct trace_reader *reader)
{
    struct sim_replay *replay = reader->traces->replay = sim_replay_new(&reader->survey);
    const rp_time_ns over_ns = find_measurement_end_ns(reader);
    sim_replay_begin(replay, reader->zero_ns);
    for (const struct old_registration **old = trace_survey_old_registrations(&reader->survey);
         *old != NULL; old += 1) {
        if (precedes_traces(reader, *old)) {
            sim_replay_add_preexisting_file(replay, &(*old)->seen);
        }
    }
    for (size_t row = reader->node_count; row > 0; row -= 1) {
        (void)advance_node(reader, reader->nodes[row - 1]);
        sift_down(reader, row - 1);
    }
    while (!has_failed(reader) && reader->node_count > 0 && reader->nodes[0]->at_ns <= over_ns) {
        replay_earliest_line(reader);
    }
    (void)sim_replay_finish(replay, over_ns);
}

/* ---- Entry points ---------------------------------------------------------------------------- */

static void read_real_nodes(struct trace_reader *reader, json_t *node_caveats)
{
    trace_survey_init(&reader->survey, &reader->arena);
    trace_clocks_init(&reader->clocks, &reader->arena, 1 + reader->size_bytes / CLOCK_SAMPLE_BYTES);
    group_files_by_node(reader);
    if (reader->node_count == 0) {
        snprintf(reader->error, SIM_TRACE_NOTE_BYTES, "%.300s: has no trace lines yet",
                 reader->sources[0].file.path);
    }
    for (size_t row = 0; row < reader->node_count; row += 1) {
        survey_node(reader, reader->nodes[row]);
    }
    if (!has_failed(reader)) {
        correct_clocks(reader);
        describe_nodes(reader, node_caveats);
        replay_merged_traces(reader);
    }
}

static void read_simulated_run(struct trace_reader *reader, struct trace_file *file)
{
    struct sim_replay *replay = reader->traces->replay = sim_replay_new(NULL);
    struct sim_trace_entry entry;
    rp_time_ns now_ns = 0;
    reader->done_bytes = file->size_bytes; /* Simulated runs need no first pass. */
    while (read_line(reader, file, &entry)) {
        now_ns = entry.time_ns > now_ns ? entry.time_ns : now_ns;
        if (!entry.is_observation && rp_view_is(entry.mark, "error")) {
            trace_file_fail(file, "the trace is partial, because its run ended with an error");
        }
        sim_replay_process_entry(replay, &entry, now_ns);
    }
    reader->cut_lines = file->truncated_count;
    if (!sim_replay_finish(replay, now_ns)) {
        trace_file_fail(file, "the trace ends before the scenario begins");
    }
}

bool sim_traces_read(const char *const *paths, size_t path_count, sim_traces_progress *progress,
                     struct sim_traces *traces_out, char error_out[SIM_TRACE_NOTE_BYTES])
{
    struct trace_reader reader = {
        .source_count = path_count, .progress = progress, .traces = traces_out, .error = error_out};
    json_t *nodes = json_array();
    *traces_out = (struct sim_traces){.clocks_within_s = NAN};
    error_out[0] = '\0';
    sim_alloc_scope_init(&reader.scope, sim_libc_alloc());
    rp_arena_init(&reader.arena, &reader.scope.alloc);
    reader.sources = sim_arena_allocate(&reader.arena, path_count * sizeof *reader.sources);
    for (size_t row = 0; row < path_count; row += 1) {
        trace_file_open(&reader.sources[row].file, paths[row], error_out);
        reader.size_bytes += reader.sources[row].file.size_bytes;
    }
    for (size_t row = 0; row < path_count; row += 1) {
        identify_by_first_line(&reader, &reader.sources[row]);
    }
    if (!has_failed(&reader) && traces_out->is_simulated) {
        read_simulated_run(&reader, &reader.sources[0].file);
    } else if (!has_failed(&reader)) {
        read_real_nodes(&reader, nodes);
    }
    traces_out->caveats =
        json_pack("{so so? so so}", "nodes", nodes, "empty", json_string_nocheck(reader.empty_path),
                  "cut_lines", sim_json_count(reader.cut_lines), "lost_lines",
                  sim_json_count(reader.survey.lost_lines));
    for (size_t row = 0; row < path_count; row += 1) {
        struct trace_source *source = &reader.sources[row];
        uint64_t words[4] = {traces_out->digest, source->file.size_bytes, source->first_ns,
                             source->last_ns};
        traces_out->digest = rp_table_hash(rp_view_make(words, sizeof words));
        trace_file_close(&source->file);
    }
    sim_alloc_scope_clear(&reader.scope);
    return !has_failed(&reader);
}

bool sim_traces_is_trace_file(const char *path)
{
    struct trace_file file;
    struct sim_trace_entry entry;
    char error[SIM_TRACE_NOTE_BYTES] = "";
    trace_file_open(&file, path, error);
    const bool has_line = trace_file_next(&file, &entry);
    trace_file_close(&file);
    return has_line;
}

void sim_traces_clear(struct sim_traces *traces)
{
    sim_replay_free(traces->replay);
    json_decref(traces->caveats);
}
