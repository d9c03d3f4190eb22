#include "sim/live/traces/traces.h"

#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "sim/base/alloc.h"
#include "sim/live/traces/clocks.h"
#include "sim/live/traces/survey.h"

/* Real nodes write a line every 10 s at least: one that is silent for longer does not run. */
#define SILENT_NS (15 * RP_NS_PER_S)
/* Of so many bytes the fetches of all files are compared for the clocks; of more, those of fewer files. */
#define CLOCK_BYTES (UINT64_C(64) << 20)
/* Earlier than this no wall clock is, and later no virtual one. */
#define WALL_NS_MIN    (UINT64_C(100000000) * RP_NS_PER_S)
#define PROGRESS_LINES 16384u

/* One file. */
struct source {
    struct lag_trace_file file;
    char *node; /* owned; NULL: of a simulated run, or without a line */
    bool is_simulated;
    rp_time_ns first_ns, last_ns, back_ns; /* by its own clock */
    bool is_stopping;                      /* in order, in its last life */
    rp_time_ns stop_ns;
    int64_t ahead_ns;             /* what its clock is corrected by */
    struct sim_trace_entry entry; /* that comes next */
    bool has_entry;
    rp_time_ns at_ns;    /* of that, corrected */
    struct source *next; /* a later file of the same node */
};

struct reading {
    const struct rp_alloc *alloc;
    struct source *sources; /* owned */
    size_t source_count;
    struct source *
        *heads; /* owned; the first file of each node, then a heap: the earliest line first */
    size_t head_count;
    struct lag_survey survey;
    struct lag_clocks *clocks;
    struct sim_replay *replay;
    const struct sim_traces_progress *progress;
    uint64_t size_bytes, done_bytes, line_count;
    rp_time_ns zero_ns, end_ns, over_ns;
    struct sim_traces_about *about;
    char *note;
};

/* ---- Lines ------------------------------------------------------------------------------------ */

static void tell_progress(struct reading *reading, const struct source *source)
{
    const struct sim_traces_progress *progress = reading->progress;
    if (progress != NULL && progress->read != NULL && ++reading->line_count % PROGRESS_LINES == 0) {
        uint64_t done = reading->done_bytes + source->file.size_bytes - source->file.left_bytes;
        progress->read(progress->context, (double)done / (2 * (double)reading->size_bytes + 1));
    }
}

static bool is_process(const struct sim_trace_entry *entry)
{
    return rp_view_equal(entry->mark, rp_view_text("process"));
}

static char *copy_text(struct rp_view text)
{
    char *copy = calloc(text.length_bytes + 1, 1);
    RP_ASSERT(copy != NULL);
    if (text.length_bytes != 0) {
        memcpy(copy, text.bytes, text.length_bytes);
    }
    return copy;
}

/* ---- The first reading ------------------------------------------------------------------------ */

static int open_all(struct reading *reading, const char *const *paths)
{
    int error = 0;
    for (size_t row = 0; row < reading->source_count && error == 0; row += 1) {
        struct lag_trace_file *file = &reading->sources[row].file;
        error = lag_trace_open(file, paths[row], reading->alloc, reading->note);
        reading->size_bytes += file->size_bytes;
    }
    return error;
}

static int refuse(const struct reading *reading, const struct source *source, const char *why)
{
    snprintf(reading->note, SIM_TRACE_NOTE_BYTES, "%.200s:%llu: %.250s", source->file.path,
             (unsigned long long)source->file.line_number, why);
    return RP_ERR_TYPE;
}

static int take_first(struct reading *reading, struct source *source,
                      const struct sim_trace_entry *entry)
{
    source->first_ns = source->last_ns = entry->time_ns;
    source->is_simulated = entry->time_ns < WALL_NS_MIN && !is_process(entry);
    if (source->is_simulated && reading->source_count > 1) {
        return refuse(reading, source,
                      "is of a simulated run, which has all nodes in one file; name it alone");
    }
    if (!source->is_simulated && entry->node.length_bytes == 0) {
        return refuse(reading, source, "does not say which node it is of");
    }
    source->node = source->is_simulated ? NULL : copy_text(entry->node);
    return 0;
}

static int survey_line(struct reading *reading, struct source *source,
                       const struct sim_trace_entry *entry, uint64_t *life)
{
    if (!rp_view_equal(entry->node, rp_view_text(source->node))) {
        return refuse(reading, source, "is of another node than the lines above; one file a node");
    }
    *life += is_process(entry) || *life == 0;
    if (entry->time_ns < source->last_ns) {
        rp_time_ns back_ns = source->last_ns - entry->time_ns;
        source->back_ns = back_ns > source->back_ns ? back_ns : source->back_ns;
    }
    source->last_ns = entry->time_ns;
    if (is_process(entry)) {
        source->is_stopping = false;
    } else if (entry->is_observation && entry->seen.kind == RP_SEE_STOP_BEGIN) {
        source->is_stopping = true;
        source->stop_ns = entry->time_ns;
    }
    lag_survey_see(&reading->survey, entry, *life, source->first_ns);
    if (entry->is_observation) {
        lag_clocks_see(reading->clocks, entry->node, &entry->seen, entry->time_ns);
    }
    return 0;
}

/* `life`: of its node, after the files before. */
static int survey_file(struct reading *reading, struct source *source, uint64_t *life)
{
    struct sim_trace_entry entry;
    int status;
    while ((status = lag_trace_next(&source->file, &entry, reading->note)) == 1) {
        int error = survey_line(reading, source, &entry, life);
        if (error != 0) {
            return error;
        }
        tell_progress(reading, source);
    }
    reading->about->cut_lines += source->file.cut_count;
    reading->done_bytes += source->file.size_bytes;
    return status;
}

static int peek(struct reading *reading, struct source *source)
{
    struct sim_trace_entry entry;
    int status = lag_trace_next(&source->file, &entry, reading->note);
    int error = status == 1 ? take_first(reading, source, &entry) : status;
    if (status == 0 && reading->about->empty == NULL) {
        reading->about->empty = copy_text(rp_view_text(source->file.path));
    }
    return error == 0 ? lag_trace_rewind(&source->file, reading->note) : error;
}

/* By node, then by time; files without a line last. */
static int order_of_sources(const void *left_pointer, const void *right_pointer)
{
    const struct source *left = left_pointer, *right = right_pointer;
    if (left->node == NULL || right->node == NULL) {
        return (left->node == NULL) - (right->node == NULL);
    }
    int order = strcmp(left->node, right->node);
    return order != 0 ? order
                      : (left->first_ns > right->first_ns) - (left->first_ns < right->first_ns);
}

static int survey_all(struct reading *reading)
{
    uint64_t life = 0;
    int error = 0;
    qsort(reading->sources, reading->source_count, sizeof reading->sources[0], order_of_sources);
    for (size_t row = 0; row < reading->source_count && error == 0; row += 1) {
        struct source *source = &reading->sources[row], *last = row > 0 ? source - 1 : NULL;
        if (source->node == NULL) {
            break;
        }
        bool is_next = last != NULL && strcmp(last->node, source->node) == 0;
        life = is_next ? life : 0;
        if (is_next && source->first_ns < last->last_ns) {
            snprintf(reading->note, SIM_TRACE_NOTE_BYTES,
                     "%.180s and %.180s are both of node %.40s at the same time; a folder has the "
                     "traces of one cluster",
                     last->file.path, source->file.path, source->node);
            return RP_ERR_TYPE;
        }
        if (is_next) {
            last->next = source;
        } else {
            reading->heads[reading->head_count++] = source;
        }
        error = survey_file(reading, source, &life);
    }
    return error;
}

/* ---- Clocks ----------------------------------------------------------------------------------- */

static rp_time_ns corrected(const struct source *source, rp_time_ns time_ns)
{
    return time_ns - (rp_time_ns)source->ahead_ns;
}

static struct source *last_of(struct source *source)
{
    while (source->next != NULL) {
        source = source->next;
    }
    return source;
}

static void take_clock(const struct lag_clock *clock, struct source *head,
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
    for (struct source *source = head; source != NULL; source = source->next) {
        source->ahead_ns = ahead_ns;
        double back_s = (double)source->back_ns / 1e9;
        node->set_back_s = back_s > node->set_back_s ? back_s : node->set_back_s;
    }
}

static void add_untraced(struct reading *reading)
{
    struct sim_traces_about *about = reading->about;
    size_t cursor = 0, traced = about->node_count;
    for (const char *name; (name = rp_table_next(&reading->survey.names, &cursor)) != NULL;) {
        size_t row = 0;
        while (row < traced && strcmp(about->nodes[row].name, name) != 0) {
            row += 1;
        }
        if (row == traced) {
            about->nodes[about->node_count++].name = copy_text(rp_view_text(name));
        }
    }
}

static void compare_clocks(struct reading *reading)
{
    size_t count = reading->head_count;
    struct rp_view *names = calloc(count + 1, sizeof *names);
    struct lag_clock *clocks = calloc(count + 1, sizeof *clocks);
    struct sim_traces_node *nodes =
        calloc(count + rp_table_count(&reading->survey.names) + 1, sizeof *nodes);
    RP_ASSERT(names != NULL && clocks != NULL && nodes != NULL);
    for (size_t row = 0; row < count; row += 1) {
        names[row] = rp_view_text(reading->heads[row]->node);
    }
    lag_clocks_compare(reading->clocks, names, count, clocks);
    reading->about->nodes = nodes;
    reading->about->node_count = count;
    for (size_t row = 0; row < count; row += 1) {
        nodes[row] = (struct sim_traces_node){.name = copy_text(names[row]), .has_trace = true};
        take_clock(&clocks[row], reading->heads[row], &nodes[row]);
    }
    add_untraced(reading);
    free(names);
    free(clocks);
}

/* When all nodes were stopped in order at the end, what came after the first stop is no more than that. */
static rp_time_ns find_stop(const struct reading *reading)
{
    rp_time_ns first_ns = reading->end_ns;
    for (size_t row = 0; row < reading->head_count; row += 1) {
        const struct source *last = last_of(reading->heads[row]);
        rp_time_ns stop_ns = corrected(last, last->stop_ns);
        bool has_left = corrected(last, last->last_ns) + SILENT_NS < reading->end_ns;
        if (!has_left && !last->is_stopping) {
            return reading->end_ns;
        }
        first_ns = !has_left && stop_ns < first_ns ? stop_ns : first_ns;
    }
    return first_ns;
}

static void find_span(struct reading *reading)
{
    reading->zero_ns = RP_TIME_NEVER;
    for (size_t row = 0; row < reading->head_count; row += 1) {
        struct source *head = reading->heads[row], *last = last_of(head);
        rp_time_ns first_ns = corrected(head, head->first_ns);
        rp_time_ns last_ns = corrected(last, last->last_ns);
        reading->zero_ns = first_ns < reading->zero_ns ? first_ns : reading->zero_ns;
        reading->end_ns = last_ns > reading->end_ns ? last_ns : reading->end_ns;
    }
    for (size_t row = 0; row < reading->head_count; row += 1) {
        const struct source *last = last_of(reading->heads[row]);
        rp_time_ns silent_ns = reading->end_ns - corrected(last, last->last_ns);
        bool is_gone = silent_ns > SILENT_NS && !last->is_stopping;
        reading->about->nodes[row].gone_s = is_gone ? (double)silent_ns / 1e9 : 0;
    }
    reading->over_ns = find_stop(reading);
}

/* ---- The second reading ----------------------------------------------------------------------- */

/* To the next line of the node, maybe in its next file. */
static int advance(struct reading *reading, struct source **head)
{
    struct source *source = *head;
    rp_time_ns before_ns = source->at_ns;
    int status = lag_trace_next(&source->file, &source->entry, reading->note);
    while (status == 0 && source->next != NULL) {
        reading->done_bytes += source->file.size_bytes;
        source = source->next;
        status = lag_trace_next(&source->file, &source->entry, reading->note);
    }
    *head = source;
    source->has_entry = status == 1;
    if (status == 1) {
        rp_time_ns at_ns = corrected(source, source->entry.time_ns);
        source->at_ns = at_ns > before_ns ? at_ns : before_ns; /* clocks are set back */
        tell_progress(reading, source);
    } else {
        source->at_ns = before_ns;
    }
    return status < 0 ? status : 0;
}

static bool is_before(const struct source *left, const struct source *right)
{
    return left->at_ns != right->at_ns ? left->at_ns < right->at_ns
                                       : strcmp(left->node, right->node) < 0;
}

static void sift(struct reading *reading, size_t place)
{
    struct source **heads = reading->heads;
    for (size_t child; (child = 2 * place + 1) < reading->head_count; place = child) {
        child += child + 1 < reading->head_count && is_before(heads[child + 1], heads[child]);
        if (!is_before(heads[child], heads[place])) {
            return;
        }
        struct source *head = heads[place];
        heads[place] = heads[child];
        heads[child] = head;
    }
}

/* A life ends with its last line, which is followed by another life or by a long silence. */
static bool is_life_over(const struct reading *reading, const struct source *head,
                         rp_time_ns line_ns)
{
    return head->has_entry ? is_process(&head->entry)
                           : head->is_stopping || line_ns + SILENT_NS < reading->end_ns;
}

static int take_line(struct reading *reading)
{
    struct source **head = &reading->heads[0];
    rp_time_ns line_ns = (*head)->at_ns;
    sim_replay_entry(reading->replay, &(*head)->entry, line_ns);
    int error = advance(reading, head);
    if (error == 0 && is_life_over(reading, *head, line_ns)) {
        sim_replay_life_ends(reading->replay, rp_view_text((*head)->node), line_ns);
    }
    if (!(*head)->has_entry) {
        reading->heads[0] = reading->heads[--reading->head_count];
    }
    sift(reading, 0);
    return error;
}

static bool is_former(const void *context, const struct lag_former *former)
{
    const struct reading *reading = context;
    int64_t ahead_ns = 0;
    for (size_t row = 0; row < reading->head_count; row += 1) {
        if (rp_view_equal(rp_view_text(reading->heads[row]->node), former->origin)) {
            ahead_ns = reading->heads[row]->ahead_ns;
        }
    }
    return former->stamp_unix_ns - ahead_ns < (int64_t)reading->zero_ns;
}

static void begin(struct reading *reading)
{
    size_t count = 0;
    const struct lag_former **formers =
        lag_survey_formers(&reading->survey, is_former, reading, &count);
    sim_replay_begins(reading->replay, reading->zero_ns);
    for (size_t row = 0; row < count; row += 1) {
        const struct rp_observation seen = {.kind = RP_SEE_FILE_REGISTERED,
                                            .path = formers[row]->path,
                                            .sha256 = formers[row]->sha256,
                                            .peer_id = formers[row]->origin,
                                            .value = formers[row]->index};
        sim_replay_registered_before(reading->replay, &seen);
    }
    free((void *)formers);
}

static int replay_nodes(struct reading *reading)
{
    int error = 0;
    for (size_t row = 0; row < reading->source_count && error == 0; row += 1) {
        error = lag_trace_rewind(&reading->sources[row].file, reading->note);
    }
    for (size_t row = 0; row < reading->head_count && error == 0; row += 1) {
        error = advance(reading, &reading->heads[row]);
    }
    begin(reading);
    for (size_t row = reading->head_count; row > 0; row -= 1) {
        sift(reading, row - 1);
    }
    while (error == 0 && reading->head_count > 0 && reading->heads[0]->at_ns <= reading->over_ns) {
        error = take_line(reading);
    }
    (void)sim_replay_ends(reading->replay, reading->over_ns);
    return error;
}

/* ---- Simulated runs --------------------------------------------------------------------------- */

static int replay_run(struct reading *reading, struct source *source)
{
    struct sim_trace_entry entry;
    rp_time_ns now_ns = 0;
    int status;
    reading->done_bytes = source->file.size_bytes; /* read once only */
    while ((status = lag_trace_next(&source->file, &entry, reading->note)) == 1) {
        now_ns = entry.time_ns > now_ns ? entry.time_ns : now_ns;
        sim_replay_entry(reading->replay, &entry, now_ns);
        tell_progress(reading, source);
    }
    reading->about->cut_lines = source->file.cut_count;
    if (status == 0 && !sim_replay_ends(reading->replay, now_ns)) {
        return refuse(reading, source, "the trace ends before the story of its run begins");
    }
    return status;
}

/* ---- The whole -------------------------------------------------------------------------------- */

static int read_nodes(struct reading *reading)
{
    static const char empty[] = "%.300s: has no line of a trace yet";
    int error = survey_all(reading);
    if (error == 0 && reading->head_count == 0) {
        snprintf(reading->note, SIM_TRACE_NOTE_BYTES, empty, reading->sources[0].file.path);
        return RP_ERR_TYPE;
    }
    if (error != 0) {
        return error;
    }
    compare_clocks(reading);
    find_span(reading);
    reading->about->began_unix_s = (double)reading->zero_ns / 1e9;
    reading->about->lost_lines = reading->survey.lost_lines;
    return replay_nodes(reading);
}

static int read_open(struct reading *reading)
{
    const struct sim_replay_disks disks = {&reading->survey, lag_survey_look};
    int error = 0;
    for (size_t row = 0; row < reading->source_count && error == 0; row += 1) {
        error = peek(reading, &reading->sources[row]);
    }
    bool is_simulated = reading->sources[0].is_simulated;
    reading->about->is_simulated = is_simulated;
    error = error == 0 ? lag_clocks_new(reading->alloc, 1 + reading->size_bytes / CLOCK_BYTES,
                                        &reading->clocks)
                       : error;
    error = error == 0
                ? sim_replay_new(reading->alloc, is_simulated ? NULL : &disks, &reading->replay)
                : error;
    if (error != 0) {
        return error;
    }
    return is_simulated ? replay_run(reading, &reading->sources[0]) : read_nodes(reading);
}

int sim_traces_read(const char *const *paths, size_t path_count,
                    const struct sim_traces_progress *progress, struct sim_replay **replay_out,
                    struct sim_traces_about *about_out, char note_out[SIM_TRACE_NOTE_BYTES])
{
    struct reading reading = {
        .alloc = sim_libc_alloc(),
        .sources = calloc(path_count + 1, sizeof(struct source)),
        .source_count = path_count,
        .heads = calloc(path_count + 1, sizeof(struct source *)),
        .progress = progress,
        .about = about_out,
        .note = note_out,
    };
    *about_out = (struct sim_traces_about){0};
    note_out[0] = '\0';
    lag_survey_init(&reading.survey, reading.alloc);
    int error =
        reading.sources == NULL || reading.heads == NULL ? RP_ERR_NOMEM : open_all(&reading, paths);
    error = error == 0 ? read_open(&reading) : error;
    for (size_t row = 0; reading.sources != NULL && row < path_count; row += 1) {
        const struct source *source = &reading.sources[row];
        uint64_t words[4] = {about_out->digest, source->file.size_bytes, source->first_ns,
                             source->last_ns};
        about_out->digest = rp_table_hash(rp_view_make(words, sizeof words));
        lag_trace_close(&reading.sources[row].file);
        free(reading.sources[row].node);
    }
    if (error != 0) {
        sim_replay_free(reading.replay);
        reading.replay = NULL;
    }
    lag_survey_clear(&reading.survey);
    lag_clocks_free(reading.clocks);
    free(reading.sources);
    free((void *)reading.heads);
    *replay_out = reading.replay;
    return error;
}

bool sim_traces_is_one(const char *path)
{
    struct lag_trace_file file;
    struct sim_trace_entry entry;
    char note[SIM_TRACE_NOTE_BYTES];
    bool is_one = lag_trace_open(&file, path, sim_libc_alloc(), note) == 0 &&
                  lag_trace_next(&file, &entry, note) == 1;
    lag_trace_close(&file);
    return is_one;
}

void sim_traces_about_clear(struct sim_traces_about *about)
{
    for (size_t row = 0; row < about->node_count; row += 1) {
        free(about->nodes[row].name);
    }
    free(about->nodes);
    free(about->empty);
    *about = (struct sim_traces_about){0};
}
