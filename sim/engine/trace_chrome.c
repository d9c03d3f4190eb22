/* A run as Chrome trace, which Perfetto opens (docs/reference/results.md, Traces).
 *
 * The world and each node are processes; a node's tracks are its life, role, join, barrier, walk, gate,
 * one a worker of its puller (pulls, in them attempts, in them fetches and publications), counters of its
 * queues, and instants. Each track has its number whatever happens in the run; processes are numbered in
 * the order in which they are first seen. Slices of a track nest, and each that is begun is ended: by
 * what ends it, by the end of the node's life, or by the end of the trace.
 *
 * With a filter, the tracks still follow all records of the selected nodes, so that slices end at the true
 * time. A slice is shown if the record that begins it is selected, and is cut to the time range.
 *
 * A flow event binds to the slice that encloses it, so an observation with an arrow is a slice of length zero. Do not
 * write complete events ("X"): with one in the file, Perfetto sorts every "E" before the "B" of the same time.
 *
 * Left out: events of the queue and notes other than those of lives and violations. The .jsonl has them. */
#include <inttypes.h>
#include <stdlib.h>

#include "protocol/replication/puller.h"
#include "sim/base/arena.h"
#include "sim/base/memory.h"
#include "sim/engine/trace_internal.h"

#define LANE_MAX   4096u
#define WORKER_MAX 1024u

/* The numbers of a lane's tracks. The world has no role, and uses that track for the time. */
enum { PROCESS, LIFE, ROLE, JOIN, BARRIER, WALK, GATE, SEEN, FAULTS, TRACK_COUNT };
enum { STORY_TIME = ROLE, WORKER_FIRST = 100 };
static const char *const TRACK_NAMES[TRACK_COUNT] = {NULL,   "life", "role", "join",  "barrier",
                                                     "walk", "gate", "seen", "faults"};

/* The levels at which slices nest. Pulls and processes are outermost; most tracks have no other level. */
enum { OUTER = 1, ATTEMPT = 2, STOPPING = 2, STEP = 3, DEPTH_MAX = 3 };

struct track {
    size_t process, number;
    unsigned depth;            /* the number of open slices */
    char names[DEPTH_MAX][24]; /* of the open slices; empty if the filter hides the slice */
    struct sim_builder path; /* the latest file of a worker; its bytes are NULL before the first */
};

/* The world or a node. */
struct lane {
    struct sim_builder name;
    struct track tracks[TRACK_COUNT];
    SIM_ARRAY(struct track) workers;
    uint64_t queued_count;
};

/* The arrows from a signed request to the node that accepts or refuses it, and back to the answer. */
struct flow {
    uint64_t id;     /* 0 once the flow has ended */
    bool has_answer; /* Observations identify the answers to fetches and joins only. */
};

struct trace_chrome {
    FILE *file;                   /* borrowed */
    SIM_ARRAY(struct lane) lanes; /* the first is the world's */
    rp_time_ns now_ns, zero_ns;
    rp_time_ns next_second_ns;       /* when the open slice of the track "scenario time" ends */
    struct sim_builder line;         /* the latest event */
    struct sim_builder args;         /* the arguments of the next event, each after a comma */
    struct sim_trace_filter *filter; /* borrowed; may be NULL */
    enum sim_trace_period period;
    bool is_selected;      /* The filter selects the current record, apart from its time. */
    struct rp_arena arena; /* of the flows and their keys */
    struct rp_table by_nonce, by_answer; /* of struct flow; see answer_key */
    struct sim_builder key;
    uint64_t flow_count, flow_id; /* `flow_id` is that of the next flow event */
};

/* ---- Events of the format ---------------------------------------------------------------------- */

/* The caller of an "E" knows whether its slice is hidden. Counters would be wrong without some of their changes. */
static bool is_written(const struct trace_chrome *chrome, char phase)
{
    const struct sim_trace_filter *filter = chrome->filter;
    if (filter == NULL || phase == 'M') {
        return true;
    }
    return chrome->period == SIM_TRACE_WITHIN && (chrome->is_selected || phase == 'E') &&
           (phase != 'C' || (filter->path == NULL && !filter->has_kinds));
}

/* Writes an event. Its arguments are the time, those collected in `args`, and the members of `seen`, if any. */
static void write_event(struct trace_chrome *chrome, const struct track *track, char phase,
                        const char *name, const struct rp_observation *seen)
{
    struct sim_builder *line = &chrome->line;
    if (!is_written(chrome, phase)) {
        chrome->args.length_bytes = 0;
        return;
    }
    const char *separator = line->length_bytes == 0 ? "" : ",";
    line->length_bytes = 0;
    sim_builder_format(line, "%s\n{\"ph\":\"%c\"", separator, phase);
    trace_put_member(line, "name", rp_view_text(name));
    trace_put_count(line, "ts", chrome->now_ns / RP_NS_PER_US);
    sim_builder_format(line, ".%03u", (unsigned)(chrome->now_ns % RP_NS_PER_US));
    trace_put_count(line, "pid", track->process);
    trace_put_count(line, "tid", track->number);
    if (phase == 'i') {
        sim_builder_text(line, track->process == 1 ? ",\"s\":\"g\"" : ",\"s\":\"t\"");
    } else if (phase == 's' || phase == 't' || phase == 'f') {
        trace_put_count(line, "id", chrome->flow_id);
        sim_builder_text(line,
                         phase == 'f' ? ",\"cat\":\"peer\",\"bp\":\"e\"" : ",\"cat\":\"peer\"");
    }
    sim_builder_text(line, ",\"args\":{");
    const size_t args_at = line->length_bytes;
    if (phase == 'B' || phase == 'i') {
        trace_put_story_time(line, chrome->now_ns, chrome->zero_ns);
    }
    sim_builder_append(line, rp_view_make(chrome->args.bytes, chrome->args.length_bytes));
    chrome->args.length_bytes = 0;
    if (seen != NULL) {
        trace_put_fields(line, seen, false);
    }
    sim_builder_text(line, "}}");
    if (line->bytes[args_at] == ',') {
        line->bytes[args_at] = ' ';
    }
    (void)fwrite(line->bytes, 1, line->length_bytes, chrome->file);
}

static void name_track(struct trace_chrome *chrome, const struct track *track, struct rp_view name)
{
    trace_put_member(&chrome->args, "name", name);
    write_event(chrome, track, 'M', track->number == PROCESS ? "process_name" : "thread_name",
                NULL);
}

/* Ends the slices at `level` and within it. The one at `level` gets the outcome and `seen`. Returns false if that one
 * is hidden or not open. */
static bool end_with(struct trace_chrome *chrome, struct track *track, unsigned level,
                     const char *outcome, const struct rp_observation *seen)
{
    bool is_shown = false;
    for (; track->depth >= level; track->depth -= 1) {
        const bool is_last = track->depth == level;
        is_shown = track->names[track->depth - 1][0] != '\0';
        if (is_shown) {
            trace_put_member(&chrome->args, "outcome", rp_view_text(is_last ? outcome : ""));
            write_event(chrome, track, 'E', "", is_last ? seen : NULL);
        }
    }
    return is_shown;
}

static void end_all(struct trace_chrome *chrome, struct track *track)
{
    end_with(chrome, track, OUTER, "", NULL);
}

/* Begins a slice, which replaces the one that is open at `level`. */
static void begin(struct trace_chrome *chrome, struct track *track, unsigned level,
                  const char *name, const struct rp_observation *seen)
{
    end_with(chrome, track, level, "", NULL);
    write_event(chrome, track, 'B', name, seen);
    RP_ASSERT(track->depth < DEPTH_MAX);
    (void)snprintf(track->names[track->depth], sizeof track->names[0], "%s",
                   chrome->is_selected ? name : "");
    track->depth += 1;
}

/* ---- Lanes ------------------------------------------------------------------------------------- */

static struct lane *add_lane(struct trace_chrome *chrome, struct rp_view name)
{
    struct lane *lane = SIM_APPEND(chrome->lanes);
    sim_builder_append(&lane->name, name);
    for (size_t number = 0; number < TRACK_COUNT; number += 1) {
        lane->tracks[number] = (struct track){.process = chrome->lanes.count, .number = number};
    }
    name_track(chrome, &lane->tracks[PROCESS], name);
    trace_put_count(&chrome->args, "sort_index", chrome->lanes.count - 1);
    write_event(chrome, &lane->tracks[PROCESS], 'M', "process_sort_index", NULL);
    return lane;
}

/* Returns the world's lane for an empty name, or if there are too many nodes. Earlier lanes may move. */
static struct lane *lane_of(struct trace_chrome *chrome, struct rp_view name)
{
    for (size_t index = 1; index < chrome->lanes.count; index += 1) {
        struct lane *lane = &chrome->lanes.items[index];
        if (rp_view_equal(sim_builder_view(&lane->name), name)) {
            return lane;
        }
    }
    if (name.length_bytes == 0 || chrome->lanes.count == LANE_MAX) {
        return chrome->lanes.items;
    }
    struct lane *lane = add_lane(chrome, name);
    for (size_t number = LIFE; number < TRACK_COUNT; number += 1) {
        name_track(chrome, &lane->tracks[number], rp_view_text(TRACK_NAMES[number]));
    }
    return lane;
}

/* ---- Pulls ------------------------------------------------------------------------------------- */

static void count_pulls(struct trace_chrome *chrome, const struct lane *lane)
{
    uint64_t running_count = 0;
    for (size_t index = 0; index < lane->workers.count; index += 1) {
        running_count += lane->workers.items[index].depth > 0;
    }
    trace_put_count(&chrome->args, "queued", lane->queued_count);
    trace_put_count(&chrome->args, "running", running_count);
    write_event(chrome, &lane->tracks[PROCESS], 'C', "pulls", NULL);
}

static struct track *worker_on(struct lane *lane, struct rp_view path)
{
    for (size_t index = 0; index < lane->workers.count; index += 1) {
        struct track *worker = &lane->workers.items[index];
        if (worker->depth > 0 && rp_view_equal(sim_builder_view(&worker->path), path)) {
            return worker;
        }
    }
    return NULL;
}

static void pull_begins(struct trace_chrome *chrome, struct lane *lane,
                        const struct rp_observation *seen)
{
    if (seen->value >= WORKER_MAX) {
        return;
    }
    while (seen->value >= lane->workers.count) {
        (void)SIM_APPEND(lane->workers);
    }
    struct track *worker = &lane->workers.items[seen->value];
    if (worker->path.bytes == NULL) {
        char name[40];
        (void)snprintf(name, sizeof name, "pull worker %" PRIu64, seen->value);
        worker->process = lane->tracks[PROCESS].process;
        worker->number = WORKER_FIRST + seen->value;
        name_track(chrome, worker, rp_view_text(name));
    }
    begin(chrome, worker, OUTER, "pull", seen);
    sim_builder_truncate(&worker->path, 0);
    sim_builder_append(&worker->path, seen->path);
    lane->queued_count -= lane->queued_count > 0;
    count_pulls(chrome, lane);
}

/* A paused pull waits in the queue again. A pull that ends without a worker was still in the queue. */
static void pull_ends(struct trace_chrome *chrome, struct lane *lane,
                      const struct rp_observation *seen)
{
    struct track *worker = worker_on(lane, seen->path);
    const char *outcome = "paused";
    if (seen->kind == RP_SEE_PULL_PAUSED) {
        lane->queued_count += 1;
    } else {
        outcome = ""; /* The observation has its own. */
        lane->queued_count -= worker == NULL && lane->queued_count > 0;
    }
    if (worker != NULL) {
        end_with(chrome, worker, OUTER, outcome, seen);
    }
    count_pulls(chrome, lane);
}

/* Returns false if the observation is not a step of a running pull. */
static bool pull_goes_on(struct trace_chrome *chrome, struct lane *lane,
                         const struct rp_observation *seen)
{
    struct track *worker = worker_on(lane, seen->path);
    if (worker == NULL) {
        return false;
    }
    switch (seen->kind) {
    case RP_SEE_ATTEMPT_BEGIN: begin(chrome, worker, ATTEMPT, "attempt", seen); return true;
    case RP_SEE_DIAL: begin(chrome, worker, STEP, "fetch", seen); return true;
    case RP_SEE_PUBLISH_BEGIN: begin(chrome, worker, STEP, "publish", seen); return true;
    case RP_SEE_FETCH_END: return end_with(chrome, worker, STEP, "", seen);
    case RP_SEE_PUBLISHED:
        return end_with(chrome, worker, STEP, seen->error == 0 ? "ok" : "error", seen);
    default: return false;
    }
}

/* ---- Arrows ------------------------------------------------------------------------------------ */

/* A node awaits at most one answer for each path, and one to a join, which has no path. */
static struct rp_view answer_key(struct trace_chrome *chrome, const struct track *track,
                                 struct rp_view path)
{
    sim_builder_truncate(&chrome->key, 0);
    sim_builder_format(&chrome->key, "%zu ", track->process);
    sim_builder_append(&chrome->key, path);
    return sim_builder_view(&chrome->key);
}

/* Returns the phase of the observation's flow event and sets `flow_id`, or returns 0. A leave notice has no flow,
 * because one signature goes to all peers. */
static char advance_flow(struct trace_chrome *chrome, const struct track *track,
                         const struct rp_observation *seen)
{
    struct flow *flow = NULL;
    char phase = 'f';
    if (seen->kind == RP_SEE_SIGNED && is_written(chrome, 's') &&
        !rp_view_is(seen->code, "leave")) {
        flow = sim_arena_allocate(&chrome->arena, sizeof *flow);
        *flow = (struct flow){++chrome->flow_count,
                              rp_view_is(seen->code, "fetch") || rp_view_is(seen->code, "join")};
        sim_table_put(&chrome->by_nonce, sim_arena_copy(&chrome->arena, seen->sha256), flow);
        if (flow->has_answer) {
            sim_table_put(&chrome->by_answer,
                          sim_arena_copy(&chrome->arena, answer_key(chrome, track, seen->path)),
                          flow);
        }
        phase = 's';
    } else if (seen->kind == RP_SEE_REQUEST_ACCEPTED || seen->kind == RP_SEE_REQUEST_REFUSED) {
        flow = rp_table_get(&chrome->by_nonce,
                            seen->kind == RP_SEE_REQUEST_ACCEPTED ? seen->sha256 : seen->nonce);
        phase = flow != NULL && flow->has_answer ? 't' : 'f';
    } else if (seen->kind == RP_SEE_ACK || (seen->kind == RP_SEE_JOIN_END && seen->error == 0)) {
        flow = rp_table_get(&chrome->by_answer, answer_key(chrome, track, seen->path));
    }
    if (flow == NULL || flow->id == 0) {
        return 0;
    }
    chrome->flow_id = flow->id;
    flow->id = phase == 'f' ? 0 : flow->id;
    return phase;
}

/* ---- Records ----------------------------------------------------------------------------------- */

static void life_ends(struct trace_chrome *chrome, struct lane *lane)
{
    for (size_t index = 0; index < lane->workers.count; index += 1) {
        end_all(chrome, &lane->workers.items[index]);
    }
    for (size_t number = LIFE; number < TRACK_COUNT; number += 1) {
        end_all(chrome, &lane->tracks[number]);
    }
    if (lane->queued_count > 0) {
        lane->queued_count = 0;
        count_pulls(chrome, lane);
    }
}

/* Returns true if a slice shows the observation, so that it needs no instant. */
static bool node_slice(struct trace_chrome *chrome, struct lane *lane,
                       const struct rp_observation *seen)
{
    struct track *tracks = lane->tracks;
    const char *role = seen->value2 != 0 ? "leads" : seen->value != 0 ? "follows" : "leaderless";
    switch (seen->kind) {
    case RP_SEE_LEADER: begin(chrome, &tracks[ROLE], OUTER, role, seen); return true;
    case RP_SEE_JOIN_BEGIN: begin(chrome, &tracks[JOIN], OUTER, "join", seen); return true;
    case RP_SEE_JOIN_END: end_all(chrome, &tracks[JOIN]); return false;
    case RP_SEE_BARRIER_BEGIN: begin(chrome, &tracks[BARRIER], OUTER, "barrier", NULL); return true;
    case RP_SEE_BARRIER_END: end_all(chrome, &tracks[BARRIER]); return false;
    case RP_SEE_WALK_BEGIN: begin(chrome, &tracks[WALK], OUTER, "walk", seen); return true;
    case RP_SEE_WALK_END: end_all(chrome, &tracks[WALK]); return false;
    case RP_SEE_READY:
        end_all(chrome, &tracks[GATE]);
        if (seen->value != 0) {
            begin(chrome, &tracks[GATE], OUTER, "ready", seen);
        }
        return seen->value != 0;
    case RP_SEE_STOP_BEGIN:
        if (tracks[LIFE].depth < STOPPING) {
            begin(chrome, &tracks[LIFE], STOPPING, "stopping", NULL);
        }
        return true;
    case RP_SEE_PULL_BEGIN: pull_begins(chrome, lane, seen); return true;
    case RP_SEE_PULL_END:
    case RP_SEE_PULL_PAUSED: pull_ends(chrome, lane, seen); return false;
    case RP_SEE_ANNOUNCED:
        if (seen->value == RP_ANNOUNCE_QUEUED || seen->value == RP_ANNOUNCE_REPLACED) {
            lane->queued_count += 1;
            count_pulls(chrome, lane);
        }
        return false;
    case RP_SEE_FLUSH_QUEUED:
        trace_put_count(&chrome->args, "queued", seen->value);
        write_event(chrome, &tracks[PROCESS], 'C', "flushes", NULL);
        return false;
    default: return pull_goes_on(chrome, lane, seen);
    }
}

static void observation(struct trace_chrome *chrome, const struct sim_trace_record *record)
{
    struct lane *lane = lane_of(chrome, record->node_id);
    const struct rp_observation *seen = &record->observation;
    const bool is_world = lane == chrome->lanes.items;
    if (!is_world && node_slice(chrome, lane, seen)) {
        return;
    }
    struct track *track = &lane->tracks[is_world ? FAULTS : SEEN];
    const char phase = advance_flow(chrome, track, seen);
    if (phase == 0) {
        write_event(chrome, track, 'i', rp_observation_name(seen->kind), seen);
    } else {
        begin(chrome, track, OUTER, rp_observation_name(seen->kind), seen);
        write_event(chrome, track, phase, "request", NULL);
        end_all(chrome, track);
    }
}

static void mark(struct trace_chrome *chrome, const struct sim_trace_record *record)
{
    struct lane *lane = lane_of(chrome, record->node_id);
    if (strcmp(record->name, "phase") == 0) {
        char *phase = sim_copy_view(record->data);
        begin(chrome, &lane->tracks[LIFE], OUTER, phase, NULL);
        free(phase);
    } else {
        trace_put_member(&chrome->args, "text", record->data);
        write_event(chrome, &lane->tracks[FAULTS], 'i', record->name, NULL);
    }
}

static void note(struct trace_chrome *chrome, const struct sim_trace_record *record)
{
    if (strcmp(record->name, "life-begins") == 0) {
        begin(chrome, &lane_of(chrome, record->data)->tracks[LIFE], OUTER, "life", NULL);
    } else if (strcmp(record->name, "life-killed") == 0 ||
               strcmp(record->name, "life-stopped") == 0) {
        struct lane *lane = lane_of(chrome, record->data);
        life_ends(chrome, lane);
        write_event(chrome, &lane->tracks[LIFE], 'i', record->name, NULL);
    } else if (strcmp(record->name, "violation") == 0) {
        mark(chrome, record);
    }
}

/* Viewers count from the start of the set-up. A slice for each second in which something happens shows the time as
 * the summary counts it. */
static void advance_story_time(struct trace_chrome *chrome, rp_time_ns time_ns)
{
    if (chrome->zero_ns == 0 || time_ns < chrome->zero_ns || time_ns < chrome->next_second_ns) {
        return;
    }
    struct track *track = &chrome->lanes.items->tracks[STORY_TIME];
    if (chrome->next_second_ns == 0) {
        name_track(chrome, track, rp_view_text("scenario time"));
    }
    chrome->now_ns = chrome->next_second_ns;
    end_all(chrome, track);
    char name[32];
    uint64_t second = (time_ns - chrome->zero_ns) / RP_NS_PER_S;
    (void)snprintf(name, sizeof name, "%" PRIu64 " s", second);
    chrome->now_ns = chrome->zero_ns + second * RP_NS_PER_S;
    chrome->next_second_ns = chrome->now_ns + RP_NS_PER_S;
    begin(chrome, track, OUTER, name, NULL);
}

/* Writes the beginning or the end of each open slice that is not hidden. */
static void cut_slices(struct trace_chrome *chrome, char phase)
{
    for (size_t index = 0; index < chrome->lanes.count; index += 1) {
        const struct lane *lane = &chrome->lanes.items[index];
        for (size_t number = 0; number < TRACK_COUNT + lane->workers.count; number += 1) {
            const struct track *track = number < TRACK_COUNT
                                            ? &lane->tracks[number]
                                            : &lane->workers.items[number - TRACK_COUNT];
            for (unsigned depth = 0; depth < track->depth; depth += 1) {
                if (track->names[depth][0] != '\0') {
                    write_event(chrome, track, phase, phase == 'B' ? track->names[depth] : "",
                                NULL);
                }
            }
        }
    }
}

/* Enters and leaves the filter's time range, as far as the record has passed its bounds. */
static void advance_period(struct trace_chrome *chrome, const struct sim_trace_record *record)
{
    const enum sim_trace_period period = sim_trace_filter_period(chrome->filter, record);
    if (chrome->period == SIM_TRACE_BEFORE && period != SIM_TRACE_BEFORE) {
        advance_story_time(chrome, record->zero_ns + chrome->filter->from_ns);
        chrome->now_ns = record->zero_ns + chrome->filter->from_ns;
        chrome->period = SIM_TRACE_WITHIN;
        cut_slices(chrome, 'B');
    }
    if (chrome->period == SIM_TRACE_WITHIN && period == SIM_TRACE_AFTER) {
        advance_story_time(chrome, record->zero_ns + chrome->filter->to_ns);
        chrome->now_ns = record->zero_ns + chrome->filter->to_ns;
        cut_slices(chrome, 'E');
        chrome->period = SIM_TRACE_AFTER;
    }
}

void trace_chrome_record(struct trace_chrome *chrome, const struct sim_trace_record *record)
{
    enum sim_trace_choice choice = SIM_TRACE_SELECTED;
    chrome->zero_ns = record->zero_ns;
    chrome->is_selected = true;
    if (chrome->filter != NULL) {
        choice = sim_trace_filter_choose(chrome->filter, record);
        advance_period(chrome, record);
    }
    advance_story_time(chrome, record->time_ns);
    chrome->now_ns = record->time_ns;
    chrome->is_selected = choice == SIM_TRACE_SELECTED;
    if (choice == SIM_TRACE_OTHER_NODE || chrome->period == SIM_TRACE_AFTER) {
        return;
    }
    switch (record->sort) {
    case SIM_TRACE_EVENT: break;
    case SIM_TRACE_OBSERVATION: observation(chrome, record); break;
    case SIM_TRACE_NOTE: note(chrome, record); break;
    case SIM_TRACE_MARK: mark(chrome, record); break;
    }
}

struct trace_chrome *trace_chrome_new(FILE *file, struct sim_trace_filter *filter)
{
    struct trace_chrome *chrome = sim_calloc(1, sizeof *chrome);
    chrome->file = file;
    chrome->filter = filter;
    chrome->period = filter != NULL && filter->has_from ? SIM_TRACE_BEFORE : SIM_TRACE_WITHIN;
    chrome->is_selected = true;
    rp_arena_init(&chrome->arena, sim_libc_alloc());
    rp_table_init(&chrome->by_nonce, sim_libc_alloc());
    rp_table_init(&chrome->by_answer, sim_libc_alloc());
    (void)fputs("{\"displayTimeUnit\":\"ms\",", file);
    if (filter != NULL) {
        trace_put_member(&chrome->key, SIM_TRACE_LIMITED_MARK,
                         sim_builder_view(&filter->description));
        (void)fprintf(file, "\"otherData\":{%s},", chrome->key.bytes + 1);
    }
    (void)fputs("\"traceEvents\":[", file);
    struct lane *world = add_lane(chrome, rp_view_text("world"));
    name_track(chrome, &world->tracks[LIFE], rp_view_text("phase"));
    name_track(chrome, &world->tracks[FAULTS], rp_view_text("faults"));
    begin(chrome, &world->tracks[LIFE], OUTER, "set-up", NULL);
    return chrome;
}

void trace_chrome_end(struct trace_chrome *chrome)
{
    for (size_t index = 0; index < chrome->lanes.count; index += 1) {
        life_ends(chrome, &chrome->lanes.items[index]);
    }
    (void)fputs("\n]}\n", chrome->file);
}

void trace_chrome_free(struct trace_chrome *chrome)
{
    if (chrome == NULL) {
        return;
    }
    for (size_t index = 0; index < chrome->lanes.count; index += 1) {
        struct lane *lane = &chrome->lanes.items[index];
        for (size_t worker = 0; worker < lane->workers.count; worker += 1) {
            sim_builder_clear(&lane->workers.items[worker].path);
        }
        free(lane->workers.items);
        sim_builder_clear(&lane->name);
    }
    free(chrome->lanes.items);
    sim_builder_clear(&chrome->line);
    sim_builder_clear(&chrome->args);
    sim_builder_clear(&chrome->key);
    rp_table_clear(&chrome->by_nonce);
    rp_table_clear(&chrome->by_answer);
    rp_arena_clear(&chrome->arena);
    free(chrome);
}
