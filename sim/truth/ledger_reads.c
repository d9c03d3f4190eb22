/* The part of the ledger that knows what a node returns now, and when it could first return each flush.
 *
 * The cost follows the number of changes. Rows are examined when a file that has them reaches a disk. If the node
 * cannot return them yet, they wait for a change of its manifest or of its state. */
#include "sim/truth/ledger_state.h"
#include "sim/truth/reads.h"

/* ---- What a node returns now ------------------------------------------------------------------ */

static bool is_private_copy_of(const struct sim_pod *pod, const struct write_place *place)
{
    return place->store == pod->store && place->stored_ns > pod->volume_lost_ns;
}

struct sim_account_write *sim_ledger_next_private(const struct sim_pod *pod, size_t *cursor)
{
    const struct sim_ledger *ledger = pod->world->run->ledger;
    while (ledger->private_count > 0 && *cursor < ledger->writes.count) {
        const struct sim_write *write = ledger->writes.items[(*cursor)++];
        for (const struct write_place *place = write->places; place != NULL; place = place->older) {
            if (is_private_copy_of(pod, place)) {
                return write->account;
            }
        }
    }
    return NULL;
}

bool sim_ledger_has_private_copy(const struct sim_pod *pod, const struct sim_rows *rows)
{
    for (size_t index = 0; rows->is_repeated && index < rows->write_count; index += 1) {
        const struct write_place *place = rows->writes[index]->places;
        for (; place != NULL; place = place->older) {
            if (is_private_copy_of(pod, place)) {
                return true;
            }
        }
    }
    return false;
}

uint64_t sim_ledger_private_version(const struct sim_pod *pod)
{
    return pod->world->run->ledger->private_count + pod->volume_lost_ns; /* Both only grow. */
}

/* Returns how often the node returns a write from this place and the older ones. */
static size_t count_returns(struct sim_pod *pod, const struct write_place *place)
{
    size_t count = 0;
    for (; place != NULL; place = place->older) {
        count += place->rows != NULL ? sim_pod_read_count(pod, place->rows)
                                     : is_private_copy_of(pod, place);
    }
    return count;
}

/* Returns true if the node returns one of the writes from a private copy or an earlier file too. Blaming only the
 * later of two files counts each duplicate once. */
static bool repeats_a_write(struct sim_pod *pod, const struct sim_rows *rows)
{
    for (size_t index = 0; index < rows->write_count; index += 1) {
        const struct write_place *place = rows->writes[index]->places;
        for (; place->rows != rows; place = place->older) {
            if (is_private_copy_of(pod, place)) {
                return true;
            }
        }
        if (count_returns(pod, place->older) != 0) {
            return true;
        }
    }
    return false;
}

static bool returns_all_writes(struct sim_pod *pod, const struct sim_rows *rows)
{
    size_t index = 0;
    while (index < rows->write_count && count_returns(pod, rows->writes[index]->places) != 0) {
        index += 1;
    }
    return index == rows->write_count;
}

enum sim_answer sim_ledger_answer(struct sim_pod *pod, const struct sim_rows *rows)
{
    const size_t read_count = sim_pod_read_count(pod, rows);
    if (read_count == 0) {
        return rows->is_repeated && returns_all_writes(pod, rows) ? SIM_ANSWER_COMPLETE
                                                                  : SIM_ANSWER_MISSING;
    }
    return read_count > 1 || (rows->is_repeated && repeats_a_write(pod, rows))
               ? SIM_ANSWER_DOUBLED
               : SIM_ANSWER_COMPLETE;
}

uint64_t sim_ledger_repeated_count(struct sim_pod *pod, struct rp_view prefix)
{
    const struct sim_ledger *ledger = pod->world->run->ledger;
    uint64_t count = 0;
    for (size_t index = 0; index < ledger->repeated.count; index += 1) {
        const struct sim_rows *rows = ledger->repeated.items[index];
        bool is_read = false;
        for (size_t row = 0; row < rows->holder_count && !is_read; row += 1) {
            is_read = rp_view_starts_with(rows->holders[row]->path, prefix) &&
                      sim_pod_reads_version(pod, rows->holders[row]);
        }
        count += is_read && repeats_a_write(pod, rows);
    }
    return count;
}

/* ---- First reads ------------------------------------------------------------------------------ */

struct ledger_node *sim_ledger_node(struct sim_ledger *ledger, const struct sim_pod *pod)
{
    struct ledger_node *node = sim_dense_get(&ledger->nodes, pod->number);
    if (node == NULL) {
        node = sim_arena_allocate(&ledger->arena, sizeof *node);
        node->first_start_ns = RP_TIME_NEVER;
        sim_dense_put(&ledger->run->alloc, &ledger->nodes, pod->number, node);
    }
    return node;
}

/* Records the first read if the node can return the rows now. Otherwise they wait. */
static void examine(struct sim_ledger *ledger, struct sim_pod *pod, const struct sim_rows *rows,
                    uint32_t arrival)
{
    struct ledger_node *node = sim_ledger_node(ledger, pod);
    node->reads = sim_dense_reserve(&ledger->run->alloc, node->reads, &node->read_max,
                                    rows->number + 1, sizeof *node->reads);
    struct first_read *read = &node->reads[rows->number];
    if (read->at_ns != 0) {
        return;
    }
    const bool is_answering = sim_pod_answers_queries(pod);
    read->arrival = arrival != 0 ? arrival : read->arrival;
    read->was_refused |= !is_answering;
    if (is_answering && sim_pod_read_count(pod, rows) != 0) {
        read->at_ns = ledger->changed_ns;
        read->got_queries = pod->readiness_changes.count % 2 == 1;
        node->waiting_count -= read->is_waiting;
        read->is_waiting = false;
    } else if (!read->is_waiting) {
        read->is_waiting = true;
        node->waiting_count += 1;
        *SIM_APPEND(node->waiting) = rows;
    }
}

static void examine_path(struct sim_ledger *ledger, const struct ledger_change *change)
{
    const struct sim_version *version = sim_truth_shown(
        change->world->truth, change->path, sim_store_content(change->pod->store, change->path));
    for (size_t part = 0; version != NULL && part < version->part_count; part += 1) {
        if (version->parts[part]->number != 0) {
            examine(ledger, change->pod, version->parts[part], change->arrival);
        }
    }
}

static void examine_waiting(struct sim_ledger *ledger, struct sim_pod *pod)
{
    struct ledger_node *node = sim_ledger_node(ledger, pod);
    size_t kept_count = 0;
    for (size_t index = 0; index < node->waiting.count; index += 1) {
        const struct sim_rows *rows = node->waiting.items[index];
        examine(ledger, pod, rows, 0);
        node->waiting.items[kept_count] = rows;
        kept_count += node->reads[rows->number].is_waiting;
    }
    node->waiting.count = kept_count;
    RP_ASSERT(kept_count == node->waiting_count);
}

static void examine_volume(struct sim_ledger *ledger, struct sim_pod *pod)
{
    for (size_t index = 0; index < ledger->rows.count; index += 1) {
        if (sim_rows_are_on_disk(pod, ledger->rows.items[index])) {
            examine(ledger, pod, ledger->rows.items[index], 0);
        }
    }
}

static void apply_change(struct sim_ledger *ledger, const struct ledger_change *change)
{
    if (change->kind == CHANGED_PATH && change->world->service != NULL) {
        sim_service_recount(change->world->service, change->pod, change->path);
    }
    if (change->pod == NULL || ledger->closed_ns != 0) {
        return;
    }
    if (ledger->deletions.count != 0) {
        sim_ledger_examine_deletions(ledger, change);
    }
    switch (change->kind) {
    case CHANGED_PATH: examine_path(ledger, change); break;
    case CHANGED_POD: examine_waiting(ledger, change->pod); break;
    case CHANGED_VOLUME: examine_volume(ledger, change->pod); break;
    }
}

void sim_ledger_advance(struct sim_ledger *ledger, rp_time_ns now_ns)
{
    if (ledger->changed_ns < now_ns) {
        for (size_t index = 0; index < ledger->changes.count; index += 1) {
            apply_change(ledger, &ledger->changes.items[index]);
        }
        ledger->changes.count = 0;
        ledger->changed_ns = RP_TIME_NEVER;
    }
}

void sim_ledger_catch_up(struct sim_world *world)
{
    sim_ledger_advance(world->run->ledger, RP_TIME_NEVER);
}

/* ---- Changes ---------------------------------------------------------------------------------- */

static bool is_measuring(const struct sim_ledger *ledger)
{
    return ledger->rows.count + ledger->deletions.count != 0 && ledger->closed_ns == 0;
}

/* Returns true if a change of the pod's state or manifest can end or prolong the wait of a write. */
static bool affects_waits(const struct sim_pod *pod)
{
    struct sim_ledger *ledger = pod->world->run->ledger;
    return ledger->deletions.count != 0 || sim_ledger_node(ledger, pod)->waiting_count != 0;
}

static bool is_same_change(const struct ledger_change *left, const struct ledger_change *right)
{
    return left->kind == right->kind && left->world == right->world && left->pod == right->pod &&
           left->path.bytes == right->path.bytes;
}

static void report_change(struct ledger_change change)
{
    struct sim_ledger *ledger = change.world->run->ledger;
    const size_t count = ledger->changes.count;
    if (count != 0 && is_same_change(&ledger->changes.items[count - 1], &change)) {
        uint32_t *arrival = &ledger->changes.items[count - 1].arrival;
        *arrival = change.arrival != 0 ? change.arrival : *arrival;
    } else {
        *SIM_APPEND(ledger->changes) = change;
    }
    ledger->changed_ns = sim_world_true_now(change.world);
}

void sim_ledger_path_changed(struct sim_world *world, struct sim_pod *pod, struct rp_view path,
                             size_t arrival)
{
    RP_ASSERT(arrival <= UINT32_MAX);
    if (world->service != NULL) {
        sim_service_rows_changed(world->service);
    }
    if (world->service != NULL || (pod != NULL && is_measuring(world->run->ledger))) {
        report_change((struct ledger_change){CHANGED_PATH, (uint32_t)arrival, world, pod, path});
    }
}

void sim_ledger_pod_changed(struct sim_pod *pod)
{
    struct ledger_node *node = sim_ledger_node(pod->world->run->ledger, pod);
    if (node->first_start_ns == RP_TIME_NEVER && pod->life != 0) {
        node->first_start_ns = pod->life_began_ns;
    }
    if (affects_waits(pod)) {
        report_change((struct ledger_change){CHANGED_POD, .world = pod->world, .pod = pod});
    }
}

void sim_ledger_volume_changed(struct sim_pod *pod)
{
    if (is_measuring(pod->world->run->ledger)) {
        report_change((struct ledger_change){CHANGED_VOLUME, .world = pod->world, .pod = pod});
    }
}

void sim_ledger_observe(struct sim_pod *pod, const struct rp_observation *seen)
{
    switch (seen->kind) {
    case RP_SEE_FILE_REGISTERED:
    case RP_SEE_FILE_DELETED:
    case RP_SEE_FILE_WAITS:
    case RP_SEE_PUBLISHED:
    case RP_SEE_PRESENT:
        if ((pod->answers.follows_manifest && pod->answers.life == pod->life) ||
            affects_waits(pod)) {
            sim_ledger_path_changed(pod->world, pod, seen->path, 0);
        }
        break;
    case RP_SEE_RESTORED:
        pod->answers.life = 0;
        sim_ledger_pod_changed(pod);
        sim_service_changed(pod->world);
        break;
    case RP_SEE_LEADER: sim_service_changed(pod->world); break;
    case RP_SEE_APPLIED: /* The entry may name another primary writer. */
        if (pod == pod->world->sampled_leader) {
            pod->world->sample_at_ns = sim_world_true_now(pod->world);
        }
        break;
    default: break;
    }
}
