#define _DEFAULT_SOURCE /* MAP_ANONYMOUS */

#include <ctype.h>
#include <string.h>
#include <sys/mman.h>

#include "sim/base/json_value.h"
#include "sim/result/expect.h"
#include "sim/run/run.h"
#include "sim/search/explain/topics.h"
#include "sim/search/explain/witness_internal.h"

#define MERGE_WINDOW                                                                               \
    16 /* A new event is compared with this many recent events, to merge duplicates. */

static const struct {
    const char *name;
    size_t capacity;
} relevances[RELEVANCE_COUNT] = {
    [RELEVANCE_FILE] = {"file", 1024},
    [RELEVANCE_PROPERTY] = {"property", WITNESS_EVENTS_MAX},
    [RELEVANCE_OTHER] = {"other", 1024},
    [RELEVANCE_ROUTINE] = {"routine", 64},
};

/* ---- Names ------------------------------------------------------------------------------------ */

void witness_copy_text(char *target, size_t size, struct rp_view view)
{
    size_t length = view.length_bytes < size - 1 ? view.length_bytes : size - 1;
    rp_view_copy(target, rp_view_make(view.bytes, length));
    target[length] = '\0';
}

static bool is_name_byte(char byte)
{
    return isalnum((unsigned char)byte) || byte == '_' || byte == '-' || byte == '/';
}

/* Returns whether the failure message contains this path as a whole, not as part of a longer one. */
static bool failure_mentions_path(const struct witness *witness, const char *path)
{
    const char *text = witness->known.detail;
    size_t length = strlen(path);
    for (const char *at = text; length > 0 && (at = strstr(at, path)) != NULL; at += 1) {
        if ((at == text || !is_name_byte(at[-1])) && !is_name_byte(at[length])) {
            return true;
        }
    }
    return false;
}

uint64_t witness_hash_text(struct rp_view text)
{
    return text.length_bytes == 0 ? 0 : rp_table_hash(text);
}

unsigned witness_file_version_number(struct witness *witness, const char *path,
                                     struct rp_view sha256)
{
    if (witness->first_file[0] == '\0') {
        witness_copy_text(witness->first_file, sizeof witness->first_file, rp_view_text(path));
    }
    witness->has_several_files |= strcmp(witness->first_file, path) != 0;
    uint64_t digest = witness_hash_text(sha256);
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

/* ---- Events ----------------------------------------------------------------------------------- */

static size_t ring_kept_event_count(const struct witness_ring *ring)
{
    return ring->count < ring->capacity ? (size_t)ring->count : ring->capacity;
}

/* Returns the array index of the `age`-th most recent event in the ring. The newest has age 1. */
static size_t ring_index_at_age(const struct witness_ring *ring, size_t age)
{
    RP_ASSERT(age >= 1 && age <= ring_kept_event_count(ring));
    return (size_t)((ring->count - age) % ring->capacity);
}

enum relevance witness_event_relevance(const struct witness *witness, const char *path,
                                       unsigned topics)
{
    if ((topics & TOPIC_ROUTINE) != 0) {
        return RELEVANCE_ROUTINE;
    }
    if (failure_mentions_path(witness, path)) {
        return RELEVANCE_FILE;
    }
    if (witness->is_loss) {
        return RELEVANCE_ROUTINE;
    }
    return (topics & witness->topics) != 0 ? RELEVANCE_PROPERTY : RELEVANCE_OTHER;
}

static bool is_same_event_repeated(const struct witness_event *left,
                                   const struct witness_event *right)
{
    return left->is_message == right->is_message && left->is_lost == right->is_lost &&
           strcmp(left->node, right->node) == 0 && strcmp(left->peer, right->peer) == 0 &&
           strcmp(left->description, right->description) == 0 &&
           strcmp(left->path, right->path) == 0;
}

/* Returns an earlier, equal event to merge `event` into, or NULL. Nothing else may have happened since then on the
 * event's node (for a message, its recipient). Requests are never merged, because each may get a different answer. */
static struct witness_event *find_mergeable_event(struct witness_ring *ring,
                                                  const struct witness_event *event)
{
    const char *reached = event->is_message ? event->peer : event->node;
    for (size_t age = 1; age <= MERGE_WINDOW && age <= ring->count && event->request == 0;
         age += 1) {
        struct witness_event *before = &ring->events[ring_index_at_age(ring, age)];
        if (is_same_event_repeated(before, event)) {
            return before;
        }
        if (strcmp(before->node, reached) == 0 || strcmp(before->peer, reached) == 0) {
            return NULL;
        }
    }
    return NULL;
}

/* A scenario's limits are checked only at the end, so the run continues after exceeding one. Later events do not
 * explain the failure. */
static bool is_after_limit_violation(const struct witness *witness, double time_s)
{
    return sim_limit_at(witness->known.failure.place) != NULL && time_s > witness->known.time_s;
}

void witness_add_event(struct witness *witness, enum relevance relevance,
                       const struct witness_event *event)
{
    if (is_after_limit_violation(witness, event->time_s)) {
        return;
    }
    struct witness_ring *ring = &witness->rings[relevance];
    witness->event_number += 1;
    struct witness_event *repeated = find_mergeable_event(ring, event);
    if (repeated != NULL) {
        repeated->count += 1;
        repeated->last_s = event->time_s;
        return;
    }
    ring->count += 1;
    struct witness_event *added = &ring->events[ring_index_at_age(ring, 1)];
    *added = *event;
    added->number = witness->event_number;
    added->count = 1;
}

struct witness_event witness_event_from_record(const struct witness *witness,
                                               const struct sim_trace_record *record)
{
    struct witness_event event = {.time_s = sim_world_seconds(witness->world, record->time_ns)};
    witness_copy_text(event.node, sizeof event.node, record->node_id);
    witness_copy_text(event.path, sizeof event.path, record->observation.path);
    return event;
}

/* Drops the writer's "has the file" event, which the flush event at the same instant makes redundant. */
static void drop_redundant_has_file_event(struct witness_ring *ring,
                                          const struct witness_event *flush)
{
    const struct witness_event *last =
        ring->count > 0 ? &ring->events[ring_index_at_age(ring, 1)] : NULL;
    if (last != NULL && last->time_s == flush->time_s && strcmp(last->node, flush->node) == 0 &&
        strcmp(last->path, flush->path) == 0) {
        ring->count -= 1;
    }
}

void witness_add_observation(struct witness *witness, const struct sim_trace_record *record)
{
    const struct rp_observation *seen = &record->observation;
    const bool is_flush = seen->kind == RP_SEE_FLUSH_QUEUED;
    struct witness_event event = witness_event_from_record(witness, record);
    enum relevance relevance =
        witness_event_relevance(witness, event.path, observation_topics(seen));
    (void)snprintf(event.description, sizeof event.description, "%s", observation_describe(seen));
    event.is_origin =
        is_flush || seen->kind == RP_SEE_COMPACTION || seen->kind == RP_SEE_RECONCILE_DELETE;
    event.changes_copy = is_flush || (seen->kind == RP_SEE_PUBLISHED && seen->error == 0);
    event.is_failure = observation_is_final_failure(seen);
    event.is_arrival = seen->kind == RP_SEE_FILE_REGISTERED || seen->kind == RP_SEE_PUBLISHED;
    if (relevance == RELEVANCE_FILE) {
        event.version = witness_file_version_number(witness, event.path, seen->sha256);
    }
    if (is_flush) {
        witness->last_flush = event;
        drop_redundant_has_file_event(&witness->rings[relevance], &event);
    }
    witness_add_event(witness, relevance, &event);
}

/* ---- The run ---------------------------------------------------------------------------------- */

static void on_observation(struct witness *witness, const struct sim_trace_record *record)
{
    switch (record->observation.kind) {
    case RP_SEE_SIGNED: witness_request_sent(witness, record); break;
    case RP_SEE_REQUEST_ACCEPTED:
    case RP_SEE_REQUEST_REFUSED: witness_request_received(witness, record); break;
    case RP_SEE_SERVE_BEGIN: witness_response_sent(witness, record); break;
    case RP_SEE_ACK: witness_response_received(witness, record); break;
    default: witness_add_observation(witness, record); break;
    }
}

static void on_trace_record(void *context, const struct sim_trace_record *record)
{
    struct witness *witness = context;
    const double now_s = sim_world_seconds(witness->world, record->time_ns);
    if (witness->is_loss && now_s > witness->known.time_s) {
        /* Stop early: later events cannot explain the file loss, and an interrupted run still reports it. */
        sim_world_interrupt(witness->world);
        return;
    }
    if (is_after_limit_violation(witness, now_s)) {
        return;
    }
    switch (record->sort) {
    case SIM_TRACE_EVENT: /* This event is about to run, so the previous one has ended. */
        witness_record_raft_deliveries(witness);
        witness_end_healed_partitions(witness);
        witness->event_s = now_s;
        witness->message_site = record->event_kind == SIM_EVENT_RAFT_MESSAGE
                                    ? record->argument & UINT32_MAX
                                    : WITNESS_NO_SITE;
        break;
    case SIM_TRACE_OBSERVATION: on_observation(witness, record); break;
    case SIM_TRACE_NOTE: witness_on_trace_note(witness, record); break;
    case SIM_TRACE_MARK: witness_on_trace_mark(witness, record); break;
    }
}

struct witness *witness_new(const struct shrink_report *known)
{
    struct witness *witness =
        mmap(NULL, sizeof *witness, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (witness == MAP_FAILED) {
        sim_out_of_memory();
    }
    witness->known = *known;
    witness->is_loss = sim_is_loss(known->failure.place);
    witness->topics = property_topics(known->failure.property);
    witness->message_site = WITNESS_NO_SITE;
    for (size_t relevance = 0; relevance < RELEVANCE_COUNT; relevance += 1) {
        witness->rings[relevance].capacity = relevances[relevance].capacity;
    }
    return witness;
}

void witness_free(struct witness *witness)
{
    (void)munmap(witness, sizeof *witness);
}

void witness_begin_recording(void *context, struct sim_world *world)
{
    struct witness *witness = context;
    const struct sim_trace_listener listener = {witness, on_trace_record};
    witness->world = world;
    witness->tap = (struct sim_net_tap){.context = witness,
                                        .left = SIM_SITE_NONE,
                                        .right = SIM_SITE_NONE,
                                        .passes = witness_on_network_send,
                                        .is_passive = true};
    sim_trace_listen(sim_world_trace(world), &listener);
    sim_net_tap(sim_world_net(world), &witness->tap);
}

void witness_end_recording(void *context)
{
    struct witness *witness = context;
    const struct witness_ring *routine = &witness->rings[RELEVANCE_ROUTINE];
    RP_ASSERT(!witness->is_complete);
    /* Even a routine event matters if the failing node handled the file at the moment of the failure. */
    for (size_t age = ring_kept_event_count(routine); age > 0; age -= 1) {
        const struct witness_event *event = &routine->events[ring_index_at_age(routine, age)];
        if (event->time_s == witness->known.time_s &&
            strcmp(event->node, witness->known.node) == 0 &&
            failure_mentions_path(witness, event->path)) {
            witness_add_event(witness, RELEVANCE_FILE, event);
        }
    }
    witness_record_raft_deliveries(witness);
    witness_add_overdue_messages(witness);
    witness->node_count = witness->world == NULL ? 0 : sim_world_node_count(witness->world);
    witness->is_complete = true;
}

/* ---- The result ------------------------------------------------------------------------------- */

static json_t *event_json(const struct witness_event *event)
{
    const bool has_arrived = event->is_message && !event->is_lost;
    return json_pack(
        "{so sf so? sb sb sb sb sb so so so so si si sf}", "number", sim_json_count(event->number),
        "time_s", event->time_s, "arrived_s", has_arrived ? json_real(event->arrived_s) : NULL,
        "is_message", event->is_message, "is_origin", event->is_origin, "is_arrival",
        event->is_arrival, "changes_copy", event->changes_copy, "is_failure", event->is_failure,
        "node", json_string_nocheck(event->node), "peer", json_string_nocheck(event->peer), "path",
        json_string_nocheck(event->path), "description", json_string_nocheck(event->description),
        "version", (int)event->version, "count", (int)event->count, "last_s", event->last_s);
}

static json_t *fault_json(const struct fault_interval *fault)
{
    return json_pack("{ss so so sf so sb}", "kind", fault->band, "node",
                     json_string_nocheck(fault->node), "description",
                     json_string_nocheck(fault->description), "begin_s", fault->begin_s, "end_s",
                     sim_json_real(fault->end_s), "is_link", fault->link_count > 0);
}

json_t *witness_json(const struct witness *witness)
{
    if (!witness->is_complete) {
        return NULL;
    }
    json_t *events = json_object(), *faults = json_array();
    uint64_t event_count = 0;
    for (size_t relevance = 0; relevance < RELEVANCE_COUNT; relevance += 1) {
        const struct witness_ring *ring = &witness->rings[relevance];
        json_t *kept = json_array();
        for (size_t age = ring_kept_event_count(ring); age > 0; age -= 1) {
            (void)json_array_append_new(kept,
                                        event_json(&ring->events[ring_index_at_age(ring, age)]));
        }
        (void)json_object_set_new(events, relevances[relevance].name, kept);
        event_count += ring->count;
    }
    for (size_t index = 0; index < witness->fault_count; index += 1) {
        (void)json_array_append_new(faults, fault_json(&witness->faults[index]));
    }
    return json_pack("{so so so so sb si}", "events", events, "event_count",
                     sim_json_count(event_count), "faults", faults, "node_count",
                     sim_json_count(witness->node_count), "has_several_files",
                     witness->has_several_files, "version_count", (int)witness->version_count);
}
