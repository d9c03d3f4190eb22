#include <stdlib.h>
#include <string.h>

#include "sim/result/expect.h"
#include "sim/run/run.h"
#include "sim/search/explain/matters.h"
#include "sim/search/shrink/text.h"
#include "sim/search/explain/witness_internal.h"

#define COMMON_MIN 3   /* nodes whose lines go bad together */
#define ALIKE_MAX  16u /* events back */

/* ---- Words --------------------------------------------------------------------------------------- */

void witness_copy(char *target, size_t size, struct rp_view view)
{
    size_t length = view.length_bytes < size - 1 ? view.length_bytes : size - 1;
    if (length > 0) {
        memcpy(target, view.bytes, length);
    }
    target[length] = '\0';
}

static bool is_name_byte(char byte)
{
    return (byte >= '0' && byte <= '9') || (byte >= 'a' && byte <= 'z') ||
           (byte >= 'A' && byte <= 'Z') || byte == '_' || byte == '-' || byte == '/';
}

/* As a word: "reader-1" is not in "reader-12". */
bool witness_is_named(const char *text, const char *name)
{
    size_t length = strlen(name);
    for (const char *at = text; length > 0 && (at = strstr(at, name)) != NULL; at += 1) {
        if ((at == text || !is_name_byte(at[-1])) && !is_name_byte(at[length])) {
            return true;
        }
    }
    return false;
}

/* ---- Events -------------------------------------------------------------------------------------- */

enum shrink_rank witness_rank(const struct shrink_witness *witness, const char *path,
                              unsigned subjects)
{
    if ((subjects & SHRINK_ROUTINE) != 0) {
        return SHRINK_OF_ROUTINE;
    }
    if (path[0] != '\0' && witness_is_named(witness->known.detail, path)) {
        return SHRINK_OF_FILE;
    }
    if (witness->is_loss) {
        return SHRINK_OF_ROUTINE;
    }
    return (subjects & witness->subjects) != 0 ? SHRINK_OF_PROPERTY : SHRINK_OF_REST;
}

static bool is_alike(const struct shrink_event *left, const struct shrink_event *right)
{
    return left->is_message == right->is_message && left->is_lost == right->is_lost &&
           strcmp(left->node, right->node) == 0 && strcmp(left->peer, right->peer) == 0 &&
           strcmp(left->words, right->words) == 0 && strcmp(left->path, right->path) == 0;
}

/* An event of the same kind with nothing else on the node that it reaches since; NULL: there is none. Requests
 * stay apart: each may be answered in its own way. */
static struct shrink_event *find_alike(const struct shrink_events *events,
                                       const struct shrink_event *event)
{
    const char *reached = event->is_message ? event->peer : event->node;
    for (uint64_t back = 1; back <= ALIKE_MAX && back <= events->count && event->request == 0;
         back += 1) {
        struct shrink_event *before = &events->list[(events->count - back) % events->max];
        if (is_alike(before, event)) {
            return before;
        }
        if (strcmp(before->node, reached) == 0 || strcmp(before->peer, reached) == 0) {
            return NULL;
        }
    }
    return NULL;
}

/* A limit is judged on the whole run, so the run goes on after it is exceeded. Later events do not
 * explain the failure. */
static bool is_past_limit(const struct shrink_witness *witness, double time_s)
{
    return sim_limit_at(witness->known.failure.place) != NULL && time_s > witness->known.time_s;
}

void witness_add(struct shrink_witness *witness, enum shrink_rank rank,
                 const struct shrink_event *event)
{
    if (is_past_limit(witness, event->time_s)) {
        return;
    }
    struct shrink_events *events = &witness->events[rank];
    witness->number += 1;
    struct shrink_event *alike = find_alike(events, event);
    if (alike != NULL) {
        alike->count += 1;
        alike->last_s = event->time_s;
        return;
    }
    struct shrink_event *added = &events->list[events->count % events->max];
    *added = *event;
    added->number = witness->number;
    added->count = 1;
    events->count += 1;
}

uint64_t witness_digest(struct rp_view text)
{
    uint64_t hash = UINT64_C(14695981039346656037);
    for (size_t at = 0; at < text.length_bytes; at += 1) {
        hash = (hash ^ text.bytes[at]) * UINT64_C(1099511628211);
    }
    return text.length_bytes == 0 ? 0 : hash;
}

unsigned witness_version(struct shrink_witness *witness, const char *path, struct rp_view sha256)
{
    if (witness->file[0] == '\0') {
        (void)snprintf(witness->file, sizeof witness->file, "%s", path);
    }
    witness->has_files = witness->has_files || strcmp(witness->file, path) != 0;
    uint64_t digest = witness_digest(sha256);
    unsigned version = 0;
    if (digest == 0) {
        return 0;
    }
    while (version < witness->version_count && witness->versions[version] != digest) {
        version += 1;
    }
    if (version == witness->version_count && version < WITNESS_VERSIONS_MAX) {
        witness->versions[witness->version_count++] = digest;
    }
    return version + 1;
}

/* A writer has a file by writing it: that is told once. */
static bool replaces_last(struct shrink_witness *witness, const struct rp_observation *seen,
                          const struct shrink_event *event, enum shrink_rank rank)
{
    struct shrink_events *events = &witness->events[rank];
    const struct shrink_event *last =
        events->count == 0 ? NULL : &events->list[(events->count - 1) % events->max];
    return seen->kind == RP_SEE_FLUSH_QUEUED && last != NULL && last->time_s == event->time_s &&
           strcmp(last->node, event->node) == 0 && strcmp(last->path, event->path) == 0;
}

void witness_see(struct shrink_witness *witness, const struct sim_trace_record *record)
{
    const struct rp_observation *seen = &record->observation;
    struct shrink_event event = {.time_s = sim_world_seconds(witness->world, record->time_ns)};
    witness_copy(event.node, sizeof event.node, record->node_id);
    witness_copy(event.path, sizeof event.path, seen->path);
    (void)snprintf(event.words, sizeof event.words, "%s", shrink_words_seen(seen));
    enum shrink_rank rank = witness_rank(witness, event.path, shrink_subjects_seen(seen));
    event.is_origin = seen->kind == RP_SEE_FLUSH_QUEUED || seen->kind == RP_SEE_COMPACTION ||
                      seen->kind == RP_SEE_RECONCILE_DELETE;
    event.is_copy =
        seen->kind == RP_SEE_FLUSH_QUEUED || (seen->kind == RP_SEE_PUBLISHED && seen->error == 0);
    event.is_trouble = shrink_is_given_up(seen);
    event.is_arrival = seen->kind == RP_SEE_FILE_REGISTERED || seen->kind == RP_SEE_PUBLISHED;
    event.version = rank == SHRINK_OF_FILE ? witness_version(witness, event.path, seen->sha256) : 0;
    if (seen->kind == RP_SEE_FLUSH_QUEUED) {
        witness->flushed.time_s = event.time_s;
        memcpy(witness->flushed.node, event.node, sizeof event.node);
        memcpy(witness->flushed.path, event.path, sizeof event.path);
    }
    witness->events[rank].count -= replaces_last(witness, seen, &event, rank);
    witness_add(witness, rank, &event);
}

/* ---- The trace ------------------------------------------------------------------------------------------ */

static void observation(struct shrink_witness *witness, const struct sim_trace_record *record)
{
    switch (record->observation.kind) {
    case RP_SEE_SIGNED: witness_signed(witness, record); break;
    case RP_SEE_REQUEST_ACCEPTED:
    case RP_SEE_REQUEST_REFUSED: witness_judged(witness, record); break;
    case RP_SEE_SERVE_BEGIN: witness_offered(witness, record); break;
    case RP_SEE_ACK: witness_answered(witness, record); break;
    default: witness_see(witness, record); break;
    }
}

/* A lost file is judged when the run is over, which may be now: what follows the loss has nothing to do with it. */
static bool is_afterwards(const struct shrink_witness *witness,
                          const struct sim_trace_record *record)
{
    return witness->is_loss &&
           sim_world_seconds(witness->world, record->time_ns) > witness->known.time_s;
}

static void on_record(void *context, const struct sim_trace_record *record)
{
    struct shrink_witness *witness = context;
    if (is_afterwards(witness, record)) {
        sim_world_interrupt(witness->world);
        return;
    }
    if (is_past_limit(witness, sim_world_seconds(witness->world, record->time_ns))) {
        return;
    }
    switch (record->sort) {
    case SIM_TRACE_EVENT: /* about to run: what the one before did is done */
        witness_settle(witness);
        witness->event_s = sim_world_seconds(witness->world, record->time_ns);
        witness->message_site = record->event_kind == SIM_EVENT_RAFT_MESSAGE
                                    ? record->argument & UINT32_MAX
                                    : WITNESS_NO_SITE;
        break;
    case SIM_TRACE_OBSERVATION: observation(witness, record); break;
    case SIM_TRACE_NOTE: witness_note(witness, record); break;
    case SIM_TRACE_MARK: witness_mark(witness, record); break;
    }
}

/* ---- Birth and end -------------------------------------------------------------------------------------- */

struct shrink_witness *shrink_witness_new(const struct shrink_report *known)
{
    static const size_t kept[SHRINK_RANK_COUNT] = {1024, 8192, 1024, 64};
    struct shrink_witness *witness = shrink_grow(NULL, sizeof *witness);
    memset(witness, 0, sizeof *witness);
    witness->known = *known;
    witness->is_loss = sim_is_loss(known->failure.place);
    witness->subjects = shrink_subjects_of(known->failure.property);
    witness->message_site = WITNESS_NO_SITE;
    witness->pending = shrink_grow(NULL, WITNESS_PENDING_MAX * sizeof *witness->pending);
    for (int rank = 0; rank < SHRINK_RANK_COUNT; rank += 1) {
        witness->events[rank].max = kept[rank];
        witness->events[rank].list = shrink_grow(NULL, kept[rank] * sizeof(struct shrink_event));
    }
    return witness;
}

void shrink_witness_free(struct shrink_witness *witness)
{
    for (int rank = 0; rank < SHRINK_RANK_COUNT; rank += 1) {
        free(witness->events[rank].list);
    }
    free(witness->pending);
    free(witness);
}

void shrink_witness_begin(struct shrink_witness *witness, struct sim_world *world)
{
    const struct sim_trace_listener listener = {witness, on_record};
    witness->world = world;
    witness->tap = (struct sim_net_tap){.context = witness,
                                        .left = SIM_SITE_NONE,
                                        .right = SIM_SITE_NONE,
                                        .passes = witness_passes};
    sim_trace_listen(sim_world_trace(world), &listener);
    sim_net_tap(sim_world_net(world), &witness->tap);
}

/* What the failing node did with the file at that very moment matters, were it the most ordinary thing. */
static void raise_last(struct shrink_witness *witness)
{
    struct shrink_events *routine = &witness->events[SHRINK_OF_ROUTINE];
    uint64_t kept = routine->count < routine->max ? routine->count : routine->max;
    for (uint64_t back = kept; back > 0; back -= 1) {
        const struct shrink_event *event = &routine->list[(routine->count - back) % routine->max];
        if (event->time_s == witness->known.time_s && event->path[0] != '\0' &&
            strcmp(event->node, witness->known.node) == 0 &&
            witness_is_named(witness->known.detail, event->path)) {
            witness_add(witness, SHRINK_OF_FILE, event);
        }
    }
}

/* Did a node get the file, or to know it, after all? What was lost is added when the run is over: times tell. */
static bool is_mended(const struct shrink_events *events, const struct shrink_event *trouble)
{
    uint64_t kept = events->count < events->max ? events->count : events->max;
    for (uint64_t back = 1; back <= kept; back += 1) {
        const struct shrink_event *event = &events->list[(events->count - back) % events->max];
        if (event->is_arrival && event->time_s > trouble->time_s &&
            strcmp(event->path, trouble->path) == 0) {
            return true;
        }
    }
    return false;
}

/* The latest file that something went wrong with for good; NULL: there is none. */
static const char *find_lost(const struct shrink_witness *witness)
{
    const struct shrink_events *events = &witness->events[SHRINK_OF_PROPERTY];
    uint64_t kept = events->count < events->max ? events->count : events->max;
    for (uint64_t back = 1; back <= kept; back += 1) {
        const struct shrink_event *event = &events->list[(events->count - back) % events->max];
        if (event->is_trouble && !is_mended(events, event)) {
            return event->path;
        }
    }
    return NULL;
}

/* The file that the failure names, or else that of the last event before it on the failing node. A failure that
 * names neither is about a file that was lost, if about any. */
static void find_subject(struct shrink_witness *witness)
{
    if (witness->known.node[0] == '\0' && witness->events[SHRINK_OF_FILE].count == 0) {
        const char *lost = find_lost(witness);
        if (lost != NULL) {
            memcpy(witness->subject, lost, sizeof witness->subject);
        }
        return;
    }
    for (int rank = SHRINK_OF_FILE; rank <= SHRINK_OF_PROPERTY; rank += 1) {
        const struct shrink_events *events = &witness->events[rank];
        const struct shrink_event *last =
            events->count == 0 ? NULL : &events->list[(events->count - 1) % events->max];
        bool is_failing = last != NULL && (strcmp(last->node, witness->known.node) == 0 ||
                                           strcmp(last->peer, witness->known.node) == 0);
        if (last != NULL && (rank == SHRINK_OF_FILE || is_failing)) {
            memcpy(witness->subject, last->path, sizeof witness->subject);
            return;
        }
    }
}

void shrink_witness_end(struct shrink_witness *witness)
{
    witness->node_count = witness->world == NULL ? 0 : sim_world_node_count(witness->world);
    raise_last(witness);
    witness_settle(witness);
    witness_lose_late(witness);
    find_subject(witness);
    witness_find_between(witness);
}

/* ---- Answers to who asks -------------------------------------------------------------------------------- */

const struct shrink_report *shrink_witness_failure(const struct shrink_witness *witness)
{
    return &witness->known;
}

const struct shrink_event *shrink_witness_event(const struct shrink_witness *witness,
                                                enum shrink_rank rank, size_t index)
{
    const struct shrink_events *events = &witness->events[rank];
    uint64_t oldest = events->count > events->max ? events->count - events->max : 0;
    return oldest + index < events->count ? &events->list[(oldest + index) % events->max] : NULL;
}

uint64_t shrink_witness_count(const struct shrink_witness *witness, enum shrink_rank rank)
{
    return witness->events[rank].count;
}

size_t shrink_witness_node_count(const struct shrink_witness *witness)
{
    return witness->node_count;
}

const char *shrink_witness_file(const struct shrink_witness *witness)
{
    return witness->subject;
}

const struct shrink_struck *shrink_witness_struck(const struct shrink_witness *witness,
                                                  size_t index)
{
    return index < witness->struck_count ? &witness->struck[index] : NULL;
}

bool shrink_witness_is_common(const struct shrink_witness *witness,
                              const struct shrink_struck *struck)
{
    size_t count = 0;
    for (size_t at = 0; at < witness->struck_count; at += 1) {
        const struct shrink_struck *other = &witness->struck[at];
        count += other->link_count > 0 && other->begin_s == struck->begin_s;
    }
    return struck->link_count > 0 && count >= COMMON_MIN;
}

bool shrink_witness_involves(const struct shrink_witness *witness, const char *node)
{
    if (strcmp(node, witness->known.node) == 0 || witness_is_named(witness->known.detail, node)) {
        return true;
    }
    for (size_t at = 0; at < witness->struck_count; at += 1) {
        const struct shrink_struck *struck = &witness->struck[at];
        if (strcmp(struck->node, node) == 0 && !shrink_witness_is_common(witness, struck)) {
            return true;
        }
    }
    return false;
}
