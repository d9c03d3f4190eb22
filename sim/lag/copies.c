#include <stdlib.h>

#include "protocol/replication/fetch_client.h"
#include "sim/lag/copies_internal.h"

struct sim_lag_copies *sim_lag_copies_new(const struct rp_alloc *alloc, struct sim_paths *paths)
{
    struct sim_lag_copies *copies = sim_allocate(alloc, sizeof *copies);
    copies->alloc = alloc;
    copies->paths = paths;
    copies->over_ns = RP_TIME_NEVER;
    rp_arena_init(&copies->arena, alloc);
    rp_table_init(&copies->servers, alloc);
    return copies;
}

void sim_lag_copies_free(struct sim_lag_copies *copies)
{
    if (copies == NULL) {
        return;
    }
    const struct rp_alloc *alloc = copies->alloc;
    size_t cursor = 0;
    for (struct lag_node *node; (node = sim_dense_next(&copies->nodes, &cursor)) != NULL;) {
        sim_dense_release_all(alloc, &node->open);
        rp_release(alloc, (void *)node->unfinished.items);
    }
    rp_table_clear(&copies->servers);
    rp_arena_clear(&copies->arena);
    rp_release(alloc, (void *)copies->nodes.items);
    free(copies->windows.items);
    free((void *)copies->versions.items);
    free(copies->ended.items);
    rp_release(alloc, copies);
}

void sim_lag_report_to(struct sim_lag_copies *copies, struct sim_usage *usage)
{
    copies->usage = usage;
}

void sim_lag_omit_stages(struct sim_lag_copies *copies)
{
    copies->omits_stages = true;
}

/* ---- The scenario ---------------------------------------------------------------------------- */

void sim_lag_story_begins(struct sim_lag_copies *copies, rp_time_ns now_ns)
{
    RP_ASSERT(!copies->is_begun);
    copies->is_begun = true;
    copies->zero_ns = now_ns;
    sim_lag_window_begins(copies, "", now_ns);
}

void sim_lag_window_begins(struct sim_lag_copies *copies, const char *name, rp_time_ns now_ns)
{
    RP_ASSERT(copies->is_begun && copies->over_ns == RP_TIME_NEVER);
    *SIM_APPEND(copies->windows) =
        (struct lag_window){sim_arena_copy(&copies->arena, rp_view_text(name)), now_ns};
}

void sim_lag_set_assisted(struct sim_lag_copies *copies, bool is_assisted)
{
    copies->is_assisted = is_assisted;
}

void sim_lag_story_ends(struct sim_lag_copies *copies, rp_time_ns now_ns)
{
    copies->over_ns = now_ns;
}

/* ---- Nodes ------------------------------------------------------------------------------------ */

static rp_time_ns uptime(const struct lag_node *node, rp_time_ns now_ns)
{
    return node->uptime_ns + (node->is_up ? now_ns - node->changed_ns : 0);
}

static struct lag_node *get_or_create_node(struct sim_lag_copies *copies, uint64_t number)
{
    struct lag_node *node = sim_dense_get(&copies->nodes, number);
    if (node == NULL) {
        node = sim_arena_allocate(&copies->arena, sizeof *node);
        node->number = number;
        sim_dense_put(copies->alloc, &copies->nodes, number, node);
    }
    return node;
}

bool sim_lag_life_begins(struct sim_lag_copies *copies, uint64_t number, struct rp_view label,
                         struct rp_view id, rp_time_ns now_ns)
{
    struct lag_node *node = get_or_create_node(copies, number);
    RP_ASSERT(!node->is_up);
    bool is_first = node->label.length_bytes == 0;
    bool is_lacking = is_first || node->has_lost;
    if (is_first) {
        node->label = label;
        node->scope_bytes = label.length_bytes - id.length_bytes;
        node->first_start_ns = now_ns;
    }
    node->is_up = true;
    node->has_lost = false;
    node->changed_ns = now_ns;
    return is_lacking;
}

void sim_lag_life_ends(struct sim_lag_copies *copies, uint64_t number, rp_time_ns now_ns)
{
    struct lag_node *node = get_or_create_node(copies, number);
    if (node->is_up) { /* After a failed start the node is already down. */
        node->uptime_ns = uptime(node, now_ns);
        node->is_up = false;
        node->changed_ns = now_ns;
    }
}

/* ---- Observations ---------------------------------------------------------------------------- */

static void set_time_if_unset(rp_time_ns *milestone_ns, rp_time_ns at_ns)
{
    *milestone_ns = *milestone_ns == RP_TIME_NEVER ? at_ns : *milestone_ns;
}

/* Restoring a snapshot applies all registrations up to its index at once. */
static void on_snapshot_restored(const struct lag_node *node, const struct rp_observation *seen,
                                 rp_time_ns at_ns)
{
    size_t cursor = 0;
    for (struct lag_pending_copy *open; (open = sim_dense_next(&node->open, &cursor)) != NULL;) {
        if (seen->error == 0 && open->version->index <= seen->value) {
            set_time_if_unset(&open->milestones.applied_ns, at_ns);
        }
    }
}

static const char *intern_server_label(struct sim_lag_copies *copies, const struct lag_node *node,
                                       struct rp_view id)
{
    char label[512];
    size_t length = node->scope_bytes + id.length_bytes;
    if (id.length_bytes == 0 || length >= sizeof label) {
        return NULL;
    }
    memcpy(label, node->label.bytes, node->scope_bytes);
    memcpy(label + node->scope_bytes, id.bytes, id.length_bytes);
    return (const char *)sim_arena_intern(&copies->arena, &copies->servers,
                                          rp_view_make(label, length))
        .bytes;
}

static void keep_attempt(struct lag_stage_times *milestones, rp_time_ns at_ns)
{
    if (milestones->dialled_ns != RP_TIME_NEVER) {
        milestones->kept_ns += at_ns - milestones->dialled_ns;
    }
}

/* An attempt that stalled until its timeout has spent most of its time waiting. The kept bytes therefore get at most
 * the time that they would have taken at the speed of the last attempt, which received `last_bytes`. */
static void limit_kept_time(struct lag_stage_times *milestones, uint64_t last_bytes)
{
    if (milestones->kept_ns != 0 && last_bytes != 0) {
        const double limit_ns = (double)(milestones->fetched_ns - milestones->dialled_ns) *
                                (double)milestones->offset_bytes / (double)last_bytes;
        milestones->kept_ns =
            limit_ns < (double)milestones->kept_ns ? (rp_time_ns)limit_ns : milestones->kept_ns;
    }
}

static void on_pull_progress(struct sim_lag_copies *copies, const struct lag_node *node,
                             struct lag_pending_copy *open, const struct rp_observation *seen,
                             rp_time_ns at_ns)
{
    struct lag_stage_times *milestones = &open->milestones;
    set_time_if_unset(&milestones->begun_ns, at_ns);
    if (seen->kind == RP_SEE_ATTEMPT_BEGIN) {
        open->attempts.count += 1;
    } else if (seen->kind == RP_SEE_DIAL) {
        keep_attempt(milestones, at_ns); /* A crash may have ended one. */
        milestones->kept_ns = seen->value2 == 0 ? 0 : milestones->kept_ns;
        milestones->offset_bytes = seen->value2;
        milestones->dialled_ns = at_ns;
        milestones->fetched_ns = RP_TIME_NEVER;
    } else if (seen->value == RP_FETCH_OK) {
        set_time_if_unset(&milestones->dialled_ns, at_ns);
        milestones->fetched_ns = at_ns;
        limit_kept_time(milestones, seen->value2);
        open->attempts.server = intern_server_label(copies, node, seen->peer_id);
    } else {
        if (seen->value2 != 0) {
            keep_attempt(milestones, at_ns);
        }
        milestones->dialled_ns = milestones->fetched_ns = RP_TIME_NEVER;
        open->attempts.last_code = seen->code;
    }
}

/* Pull events count towards this version only after the node has applied its registration and a pull worker has picked
 * it up. Earlier events for the path belong to an older version. */
static void on_file_observation(struct sim_lag_copies *copies, const struct lag_node *node,
                                const struct rp_observation *seen, rp_time_ns now_ns)
{
    struct lag_pending_copy *open =
        sim_dense_get(&node->open, sim_paths_get(copies->paths, seen->path)->number);
    if (open == NULL) {
        return;
    }
    if (seen->kind == RP_SEE_FILE_REGISTERED) {
        if (seen->value >= open->version->index) {
            set_time_if_unset(&open->milestones.applied_ns, uptime(node, now_ns));
        }
    } else if (seen->kind == RP_SEE_PULL_BEGIN) {
        open->is_taken |= open->milestones.applied_ns != RP_TIME_NEVER;
    } else if (open->is_taken) {
        on_pull_progress(copies, node, open, seen, uptime(node, now_ns));
    }
}

/* Observations affect only pending file copies, and none is pending before the scenario or after tracking ends. */
void sim_lag_sees(struct sim_lag_copies *copies, uint64_t number,
                  const struct rp_observation *observation, rp_time_ns now_ns)
{
    const struct lag_node *node = sim_dense_get(&copies->nodes, number);
    if (node == NULL) {
        return;
    }
    switch (observation->kind) {
    case RP_SEE_RESTORED: on_snapshot_restored(node, observation, uptime(node, now_ns)); break;
    case RP_SEE_FILE_REGISTERED:
    case RP_SEE_PULL_BEGIN:
    case RP_SEE_ATTEMPT_BEGIN:
    case RP_SEE_DIAL:
    case RP_SEE_FETCH_END: on_file_observation(copies, node, observation, now_ns); break;
    default: break;
    }
}

/* ---- Stages ----------------------------------------------------------------------------------- */

/* Splits a file copy's lag into replication stages. Each stage ends at its time in `milestones`; the first stage that
 * has no end time yet lasts until now. */
static void split_into_stages(const struct lag_node *node, const struct lag_pending_copy *open,
                              rp_time_ns now_ns, rp_time_ns stages_ns_out[SIM_LAG_STAGE_COUNT])
{
    const struct lag_stage_times *milestones = &open->milestones;
    const rp_time_ns end_ns = uptime(node, now_ns);
    const struct {
        enum sim_lag_stage stage;
        rp_time_ns until_ns;
    } ends[] = {
        {SIM_LAG_UNHEARD, milestones->applied_ns}, {SIM_LAG_QUEUED, milestones->begun_ns},
        {SIM_LAG_FAILED, milestones->dialled_ns},  {SIM_LAG_TRANSFER, milestones->fetched_ns},
        {SIM_LAG_VERIFY, RP_TIME_NEVER},
    };
    rp_time_ns at_ns = milestones->from_ns;
    stages_ns_out[SIM_LAG_DOWN] = (now_ns - open->from_ns) - (end_ns - at_ns);
    for (size_t row = 0; row < sizeof ends / sizeof ends[0]; row += 1) {
        rp_time_ns until_ns = ends[row].until_ns < end_ns ? ends[row].until_ns : end_ns;
        RP_ASSERT(until_ns >= at_ns);
        stages_ns_out[ends[row].stage] = until_ns - at_ns;
        at_ns = until_ns;
    }
    if (milestones->fetched_ns != RP_TIME_NEVER) {
        RP_ASSERT(milestones->kept_ns <= stages_ns_out[SIM_LAG_FAILED]);
        stages_ns_out[SIM_LAG_FAILED] -= milestones->kept_ns;
        stages_ns_out[SIM_LAG_TRANSFER] += milestones->kept_ns;
    }
}

/* ---- Packed records --------------------------------------------------------------------------- */

/* Appends a number in LEB128: seven bits in each byte, whose high bit says that more follow. */
static void pack(struct sim_lag_copies *copies, uint64_t number)
{
    for (; number >= 0x80; number >>= 7) {
        *SIM_APPEND(copies->ended) = (uint8_t)(number | 0x80);
    }
    *SIM_APPEND(copies->ended) = (uint8_t)number;
}

static uint64_t unpack(const struct sim_lag_copies *copies, size_t *cursor)
{
    uint64_t number = 0;
    uint8_t byte = 0x80;
    for (unsigned shift = 0; byte >= 0x80; shift += 7) {
        RP_ASSERT(*cursor < copies->ended.count);
        byte = copies->ended.items[(*cursor)++];
        number |= (uint64_t)(byte & 0x7f) << shift;
    }
    return number;
}

/* A run keeps every copy, because the stages of `visible` are known only at its end. A packed copy takes about 25
 * bytes. The arithmetic may wrap, so that RP_TIME_NEVER takes one byte. */
static void append_ended(struct sim_lag_copies *copies, const struct lag_ended_copy *copy)
{
    pack(copies, copy->version->number);
    pack(copies, copy->node->number);
    pack(copies, (uint64_t)copy->kind * SIM_LAG_END_COUNT + copy->end);
    pack(copies, copy->from_ns - copy->version->commit_ns);
    pack(copies, copy->lag_ns + 1);
    for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT; stage += 1) {
        pack(copies, copy->lag_ns == RP_TIME_NEVER ? 0 : copy->stages_ns[stage]);
    }
}

bool lag_next_ended(const struct sim_lag_copies *copies, size_t *cursor,
                    struct lag_ended_copy *copy_out)
{
    if (*cursor == copies->ended.count) {
        return false;
    }
    const uint64_t version_number = unpack(copies, cursor);
    RP_ASSERT(version_number < copies->versions.count);
    copy_out->version = copies->versions.items[version_number];
    copy_out->node = sim_dense_get(&copies->nodes, unpack(copies, cursor));
    const uint64_t kind_and_end = unpack(copies, cursor);
    copy_out->kind = (uint8_t)(kind_and_end / SIM_LAG_END_COUNT);
    copy_out->end = (uint8_t)(kind_and_end % SIM_LAG_END_COUNT);
    RP_ASSERT(copy_out->kind < SIM_LAG_KIND_COUNT);
    copy_out->from_ns = copy_out->version->commit_ns + unpack(copies, cursor);
    copy_out->lag_ns = unpack(copies, cursor) - 1;
    for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT; stage += 1) {
        copy_out->stages_ns[stage] = unpack(copies, cursor);
    }
    return true;
}

/* ---- Ends ------------------------------------------------------------------------------------- */

int lag_compare_copies(const struct lag_ended_copy *left_copy,
                       const struct lag_ended_copy *right_copy)
{
    const struct sim_lag_version *left = left_copy->version, *right = right_copy->version;
    if (left->commit_ns != right->commit_ns) {
        return left->commit_ns < right->commit_ns ? -1 : 1;
    }
    int order = rp_view_compare(left_copy->node->label, right_copy->node->label);
    order = order != 0 ? order : rp_view_compare(left->path->text, right->path->text);
    return order != 0 ? order : (left->number > right->number) - (left->number < right->number);
}

static bool is_slower(const struct lag_ended_copy *left, const struct lag_ended_copy *right)
{
    return left->lag_ns != right->lag_ns ? left->lag_ns > right->lag_ns
                                         : lag_compare_copies(left, right) < 0;
}

static void keep_if_slowest(struct sim_lag_copies *copies, const struct lag_slow_copy *slow)
{
    size_t index = copies->slow_count;
    while (index > 0 && is_slower(&slow->copy, &copies->slow[index - 1].copy)) {
        index -= 1;
    }
    if (index < LAG_SLOW_MAX) {
        copies->slow_count += copies->slow_count < LAG_SLOW_MAX;
        memmove(&copies->slow[index + 1], &copies->slow[index],
                (copies->slow_count - index - 1) * sizeof *slow);
        copies->slow[index] = *slow;
    }
}

/* Keeps the stages of a copy that did not arrive. Lag ignores them, but writes have waited in them to become visible. */
static void keep_unfinished(struct sim_lag_copies *copies, struct lag_node *node,
                            const struct lag_pending_copy *open, rp_time_ns now_ns)
{
    const size_t path = open->version->path->number;
    if (!copies->omits_stages && sim_dense_get(&node->unfinished, path) == NULL) {
        struct lag_ended_copy *copy = sim_arena_allocate(&copies->arena, sizeof *copy);
        *copy = (struct lag_ended_copy){open->version, open->from_ns, RP_TIME_NEVER, .node = node};
        split_into_stages(node, open, now_ns, copy->stages_ns);
        sim_dense_put(copies->alloc, &node->unfinished, path, copy);
    }
}

static struct sim_usage_copy describe_for_usage(const struct lag_node *node,
                                                const struct lag_pending_copy *open)
{
    return (struct sim_usage_copy){node->number, open->version->size_bytes,
                                   open->kind != SIM_LAG_ORDINARY};
}

static void report_end(const struct sim_lag_copies *copies, const struct lag_node *node,
                       const struct lag_pending_copy *open, bool has_arrived)
{
    if (copies->usage != NULL) {
        sim_usage_copy_ends(copies->usage, describe_for_usage(node, open), has_arrived);
    }
}

/* Returns the record of a copy, without its lag and stages. */
static struct lag_ended_copy describe_end(const struct lag_node *node,
                                          const struct lag_pending_copy *open, enum sim_lag_end end)
{
    return (struct lag_ended_copy){
        open->version,      open->from_ns, RP_TIME_NEVER, .node = node, .kind = (uint8_t)open->kind,
        .end = (uint8_t)end};
}

/* Ends a copy that has arrived or is still missing. Refills (copies of files that a node lost) are reported separately,
 * so they never count among the slowest copies. */
static void measure_copy(struct sim_lag_copies *copies, const struct lag_node *node,
                         const struct lag_pending_copy *open, enum sim_lag_end end,
                         rp_time_ns now_ns)
{
    struct lag_slow_copy slow = {describe_end(node, open, end), open->attempts};
    if (!copies->omits_stages) {
        split_into_stages(node, open, now_ns, slow.copy.stages_ns);
    }
    if (end != SIM_LAG_MISSING) {
        slow.copy.lag_ns = now_ns - open->from_ns;
    }
    append_ended(copies, &slow.copy);
    if (open->kind != SIM_LAG_REFILL) {
        keep_if_slowest(copies, &slow);
    }
}

size_t sim_lag_arrives(struct sim_lag_copies *copies, struct rp_view path, uint64_t number,
                       rp_time_ns now_ns)
{
    struct lag_node *node = get_or_create_node(copies, number);
    struct lag_pending_copy *open =
        sim_dense_take(&node->open, sim_paths_get(copies->paths, path)->number);
    if (open != NULL) {
        const size_t arrival = copies->ended.count + 1;
        report_end(copies, node, open, true);
        measure_copy(copies, node, open,
                     now_ns > copies->over_ns ? SIM_LAG_AFTER_STORY : SIM_LAG_ARRIVED, now_ns);
        rp_release(copies->alloc, open);
        return arrival;
    }
    return 0;
}

/* Returns the length of the part that two periods have in common. */
static rp_time_ns overlap(rp_time_ns begin_ns, rp_time_ns end_ns, rp_time_ns from_ns,
                          rp_time_ns to_ns)
{
    begin_ns = begin_ns > from_ns ? begin_ns : from_ns;
    end_ns = end_ns < to_ns ? end_ns : to_ns;
    return end_ns > begin_ns ? end_ns - begin_ns : 0;
}

static rp_time_ns add_stages(const struct lag_ended_copy *copy, rp_time_ns from_ns,
                             rp_time_ns to_ns, rp_time_ns stages_ns[SIM_LAG_STAGE_COUNT])
{
    rp_time_ns at_ns = copy->from_ns;
    /* Before the copy began, the node waited for an earlier file with the rows, or did not run. */
    stages_ns[copy->kind == SIM_LAG_ORDINARY ? SIM_LAG_QUEUED : SIM_LAG_DOWN] +=
        overlap(0, at_ns, from_ns, to_ns);
    for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT; stage += 1) {
        stages_ns[stage] += overlap(at_ns, at_ns + copy->stages_ns[stage], from_ns, to_ns);
        at_ns += copy->stages_ns[stage];
    }
    return overlap(0, at_ns, from_ns, to_ns);
}

rp_time_ns sim_lag_add_stages(const struct sim_lag_copies *copies, size_t arrival,
                              rp_time_ns from_ns, rp_time_ns to_ns,
                              rp_time_ns stages_ns[SIM_LAG_STAGE_COUNT])
{
    RP_ASSERT(arrival > 0 && arrival <= copies->ended.count);
    struct lag_ended_copy copy;
    size_t cursor = arrival - 1;
    (void)lag_next_ended(copies, &cursor, &copy);
    return add_stages(&copy, from_ns, to_ns, stages_ns);
}

rp_time_ns sim_lag_add_unfinished_stages(const struct sim_lag_copies *copies, struct rp_view path,
                                         uint64_t number, rp_time_ns from_ns, rp_time_ns to_ns,
                                         rp_time_ns stages_ns[SIM_LAG_STAGE_COUNT])
{
    const struct lag_node *node = sim_dense_get(&copies->nodes, number);
    if (node == NULL || node->unfinished.items == NULL) {
        return 0;
    }
    const struct lag_ended_copy *copy =
        sim_dense_get(&node->unfinished, sim_paths_get(copies->paths, path)->number);
    return copy == NULL || copy->from_ns > from_ns ? 0
                                                   : add_stages(copy, from_ns, to_ns, stages_ns);
}

void sim_lag_lapses(struct sim_lag_copies *copies, struct rp_view path, uint64_t number,
                    enum sim_lag_end end, rp_time_ns now_ns)
{
    struct lag_node *node = get_or_create_node(copies, number);
    struct lag_pending_copy *open =
        sim_dense_take(&node->open, sim_paths_get(copies->paths, path)->number);
    if (open != NULL) {
        report_end(copies, node, open, false);
        keep_unfinished(copies, node, open, now_ns);
        const struct lag_ended_copy copy = describe_end(node, open, end);
        append_ended(copies, &copy);
        rp_release(copies->alloc, open);
    }
}

/* The node is not expected to have files that were committed after its last stop, so they are not counted. */
void sim_lag_retires(struct sim_lag_copies *copies, uint64_t number)
{
    struct lag_node *node = get_or_create_node(copies, number);
    size_t cursor = 0;
    RP_ASSERT(!node->is_up);
    node->is_retired = true;
    for (struct lag_pending_copy *open; (open = sim_dense_next(&node->open, &cursor)) != NULL;) {
        report_end(copies, node, open, false);
        if (open->from_ns < node->changed_ns) {
            keep_unfinished(copies, node, open, node->changed_ns);
            const struct lag_ended_copy copy = describe_end(node, open, SIM_LAG_RETIRED);
            append_ended(copies, &copy);
        }
    }
    sim_dense_release_all(copies->alloc, &node->open);
}

/* ---- Files ------------------------------------------------------------------------------------ */

const struct sim_lag_version *sim_lag_commits(struct sim_lag_copies *copies, struct rp_view path,
                                              int64_t size_bytes, uint64_t index, rp_time_ns now_ns)
{
    struct sim_lag_version *version = sim_arena_allocate(&copies->arena, sizeof *version);
    *version = (struct sim_lag_version){
        .path = sim_paths_get(copies->paths, path),
        .commit_ns = now_ns,
        .size_bytes = size_bytes > 0 ? (uint64_t)size_bytes : 0,
        .number = copies->versions.count,
        .index = index,
    };
    *SIM_APPEND(copies->versions) = version;
    return version;
}

static void start_tracking_copy(struct sim_lag_copies *copies,
                                const struct sim_lag_version *version, struct lag_node *node,
                                enum sim_lag_kind kind, rp_time_ns now_ns)
{
    if (!copies->is_begun || copies->is_closed || node->is_retired ||
        sim_dense_get(&node->open, version->path->number) != NULL) {
        return;
    }
    struct lag_pending_copy *open = sim_must(rp_allocate(copies->alloc, sizeof *open));
    *open = (struct lag_pending_copy){
        .version = version,
        .from_ns = now_ns,
        .kind = kind,
        .milestones = {uptime(node, now_ns), RP_TIME_NEVER, RP_TIME_NEVER, RP_TIME_NEVER,
                       RP_TIME_NEVER, 0, 0},
    };
    sim_dense_put(copies->alloc, &node->open, version->path->number, open);
    if (copies->usage != NULL) {
        sim_usage_copy_begins(copies->usage, describe_for_usage(node, open));
    }
}

/* Skips a node that has never started: sim_lag_lacks begins to track its missing files at its first start. */
void sim_lag_owes(struct sim_lag_copies *copies, const struct sim_lag_version *version,
                  uint64_t number, rp_time_ns now_ns)
{
    struct lag_node *node = get_or_create_node(copies, number);
    if (node->label.length_bytes != 0) {
        start_tracking_copy(copies, version, node, SIM_LAG_ORDINARY, now_ns);
    }
}

void sim_lag_lacks(struct sim_lag_copies *copies, const struct sim_lag_version *version,
                   uint64_t number, rp_time_ns now_ns)
{
    struct lag_node *node = get_or_create_node(copies, number);
    if (!node->is_up) {
        node->has_lost = true;
        return;
    }
    start_tracking_copy(copies, version, node,
                        now_ns == node->first_start_ns ? SIM_LAG_FILL : SIM_LAG_REFILL, now_ns);
}

/* ---- The end ---------------------------------------------------------------------------------- */

void sim_lag_closes(struct sim_lag_copies *copies, rp_time_ns now_ns)
{
    size_t cursor = 0;
    for (struct lag_node *node; (node = sim_dense_next(&copies->nodes, &cursor)) != NULL;) {
        size_t path = 0;
        for (struct lag_pending_copy *open; (open = sim_dense_next(&node->open, &path)) != NULL;) {
            keep_unfinished(copies, node, open, now_ns);
            measure_copy(copies, node, open, SIM_LAG_MISSING, now_ns);
        }
        sim_dense_release_all(copies->alloc, &node->open);
    }
    copies->is_closed = true;
}
