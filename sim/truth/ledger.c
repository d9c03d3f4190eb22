/* The part of the ledger that records writes, and the places that have their rows. */
#include "sim/truth/ledger.h"

#include <stdlib.h>

#include "sim/base/json_value.h"
#include "sim/truth/ledger_state.h"
#include "sim/truth/reads.h"
#include "sim/cluster/world_internal.h"
#include "sim/cluster/fault_model.h"

struct sim_ledger *sim_ledger_new(struct sim_run *run)
{
    struct sim_ledger *ledger = sim_allocate(&run->alloc, sizeof *ledger);
    ledger->run = run;
    ledger->changed_ns = RP_TIME_NEVER;
    rp_arena_init(&ledger->arena, &run->alloc);
    return ledger;
}

void sim_ledger_free(struct sim_ledger *ledger)
{
    if (ledger == NULL) {
        return;
    }
    const struct rp_alloc *alloc = &ledger->run->alloc;
    size_t cursor = 0;
    for (struct ledger_node *node; (node = sim_dense_next(&ledger->nodes, &cursor)) != NULL;) {
        rp_release(alloc, node->reads);
        free((void *)node->waiting.items);
    }
    rp_release(alloc, (void *)ledger->nodes.items);
    free((void *)ledger->writes.items);
    free((void *)ledger->deletions.items);
    free(ledger->waiting_since.items);
    free(ledger->lost_buffers.items);
    free((void *)ledger->rows.items);
    free((void *)ledger->repeated.items);
    free(ledger->changes.items);
    rp_arena_clear(&ledger->arena);
    rp_release(alloc, ledger);
}

/* ---- Writes ----------------------------------------------------------------------------------- */

static void set_refusing(struct sim_pod *pod, bool is_refusing)
{
    if (is_refusing || pod->refusing_until_ns != 0) {
        pod->refusing_until_ns = is_refusing ? sim_world_true_now(pod->world) + RP_NS_PER_S : 0;
        sim_service_changed(pod->world);
    }
}

void sim_ledger_waiting(struct sim_world *world, rp_time_ns sent_ns)
{
    struct sim_ledger *ledger = world->run->ledger;
    if (world->run->phase == SIM_PHASE_STORY && sim_world_is_first(world)) {
        *SIM_APPEND(ledger->waiting_since) = sent_ns;
        ledger->waiting_until_ns = sim_world_true_now(world);
    }
}

void sim_ledger_refused(struct sim_world *world, struct sim_pod *pod, bool is_retry)
{
    world->run->ledger->refused_count += world->run->phase == SIM_PHASE_STORY;
    world->run->result.refused_write_count += world->run->phase == SIM_PHASE_STORY && !is_retry;
    sim_ledger_waiting(world, sim_world_true_now(world));
    if (pod != NULL) {
        set_refusing(pod, true);
    }
}

void sim_ledger_unanswered(struct sim_world *world)
{
    world->run->ledger->unanswered_count += 1;
}

static struct sim_write *new_write(struct sim_pod *pod, uint64_t size_bytes)
{
    struct sim_ledger *ledger = pod->world->run->ledger;
    struct sim_write *write = sim_arena_allocate(&ledger->arena, sizeof *write);
    RP_ASSERT(ledger->closed_ns == 0);
    write->world = pod->world;
    write->writer = pod;
    write->acknowledged_ns = sim_world_true_now(pod->world);
    write->size_bytes = size_bytes;
    write->has_clients = sim_service_has_clients(pod->world);
    *SIM_APPEND(ledger->writes) = write;
    return write;
}

/* Adds a write that the pod has stored or buffered, which shows that it takes writes. */
static struct sim_write *add_write(struct sim_pod *pod, uint64_t size_bytes)
{
    if (sim_world_is_first(pod->world)) {
        pod->world->run->ledger->waiting_since.count = 0;
    }
    set_refusing(pod, false);
    return new_write(pod, size_bytes);
}

struct sim_write *sim_ledger_acknowledged(struct sim_pod *pod, uint64_t size_bytes)
{
    struct sim_write *write = add_write(pod, size_bytes);
    write->account = sim_account_buffer(&pod->world->account);
    return write;
}

static void add_place(struct sim_ledger *ledger, struct sim_write *write, struct write_place place)
{
    RP_ASSERT(!write->is_lost);
    place.stored_ns = sim_event_queue_now(ledger->run->queue);
    place.older = write->places;
    write->places = sim_arena_allocate(&ledger->arena, sizeof place);
    *write->places = place;
    ledger->private_count += place.rows == NULL;
}

static bool is_flushed(const struct sim_write *write)
{
    const struct write_place *place = write->places;
    while (place != NULL && place->rows == NULL) {
        place = place->older;
    }
    return place != NULL;
}

static void mark_repeated(struct sim_ledger *ledger, struct sim_rows *rows)
{
    if (!rows->is_repeated) {
        rows->is_repeated = true;
        *SIM_APPEND(ledger->repeated) = rows;
    }
}

static void relate(struct sim_ledger *ledger, struct sim_rows *rows, struct sim_rows *other)
{
    const struct sim_related_rows *known = rows->related;
    while (known != NULL && known->rows != other) {
        known = known->next;
    }
    if (known == NULL) {
        struct sim_related_rows *added = sim_arena_allocate(&ledger->arena, sizeof *added);
        *added = (struct sim_related_rows){other, rows->related};
        rows->related = added;
        mark_repeated(ledger, rows);
    }
}

static void put_into_rows(struct sim_ledger *ledger, struct sim_rows *rows,
                          struct sim_write *const *writes, size_t count)
{
    rows->writes =
        (struct sim_write **)sim_arena_allocate(&ledger->arena, count * sizeof(struct sim_write *));
    rows->write_count = count;
    for (size_t index = 0; index < count; index += 1) {
        struct sim_write *write = rows->writes[index] = writes[index];
        for (const struct write_place *place = write->places; place != NULL; place = place->older) {
            mark_repeated(ledger, rows);
            if (place->rows != NULL) {
                relate(ledger, rows, place->rows);
                relate(ledger, place->rows, rows);
            }
        }
        add_place(ledger, write, (struct write_place){.rows = rows});
    }
}

void sim_ledger_add_rows(struct sim_world *world, struct sim_rows *rows)
{
    struct sim_ledger *ledger = world->run->ledger;
    if (world->run->phase != SIM_PHASE_SETUP && ledger->closed_ns == 0) {
        *SIM_APPEND(ledger->rows) = rows;
        rows->number = ledger->rows.count;
    }
}

static bool measures_deletions(const struct sim_run *run)
{
    return run->phase == SIM_PHASE_STORY && run->live == NULL;
}

static void delete_rows(struct sim_world *world, struct sim_write *write,
                        struct row_deletion deletion)
{
    struct sim_ledger *ledger = world->run->ledger;
    write->deletion = sim_arena_allocate(&ledger->arena, sizeof deletion);
    *write->deletion = deletion;
    *SIM_APPEND(ledger->deletions) = write;
    for (size_t part = 0; part < deletion.source->part_count; part += 1) {
        struct sim_rows *rows = deletion.source->parts[part];
        struct sim_deleting_write *added = sim_arena_allocate(&ledger->arena, sizeof *added);
        *added = (struct sim_deleting_write){write, rows->deletions};
        rows->deletions = added;
    }
    for (size_t index = 0; index < world->pod_count; index += 1) {
        sim_ledger_path_changed(world, world->pods[index], deletion.source->path, 0);
    }
}

void sim_ledger_deleted(struct sim_pod *pod, const struct sim_version *version)
{
    if (measures_deletions(pod->world->run)) {
        delete_rows(pod->world, new_write(pod, 0), (struct row_deletion){.source = version});
    }
}

void sim_ledger_stored(struct sim_world *world, const struct sim_version *version)
{
    struct sim_run *run = world->run;
    struct sim_rows *rows = version->parts[0];
    struct sim_pod *writer = run->pods[version->origin_pod];
    set_refusing(writer, false);
    if (run->phase == SIM_PHASE_STORY && version->source_count == 0 && rows->number != 0 &&
        rows->write_count == 0 && !rows->is_untraceable) {
        struct sim_write *write = add_write(writer, version->length_bytes);
        write->is_plain = true;
        put_into_rows(run->ledger, rows, &write, 1);
    } else if (measures_deletions(run) && version->source_count > 0 &&
               !sim_version_is_merge(version)) {
        delete_rows(world, add_write(writer, version->length_bytes),
                    (struct row_deletion){.source = version->sources[0], .result = version});
    }
}

bool sim_ledger_flushed(struct sim_pod *pod, struct rp_view path, struct sim_write *const *writes,
                        size_t count)
{
    struct sim_world *world = pod->world;
    const struct sim_version *version =
        sim_truth_shown(world->truth, path, sim_store_content(pod->store, path));
    if (version == NULL) {
        return false;
    }
    struct sim_rows *rows = version->parts[0];
    RP_ASSERT(count > 0);
    RP_ASSERT(version->source_count == 0);
    if (rows->write_count != 0) {
        RP_ASSERT(rows->writes[0]->is_plain);
        rows->writes[0]->is_void = true;
    }
    put_into_rows(world->run->ledger, rows, writes, count);
    struct sim_account_write **buffered = sim_calloc(count, sizeof(void *));
    for (size_t index = 0; index < count; index += 1) {
        buffered[index] = writes[index]->account;
    }
    sim_account_flush_buffer(&world->account, version->account, buffered, count);
    free((void *)buffered);
    rows->is_accepted = true;
    sim_truth_acknowledged(world->truth, version->path, version->sha256);
    for (size_t index = 0; rows->is_repeated && index < world->pod_count; index += 1) {
        sim_ledger_path_changed(world, world->pods[index], version->path, 0);
    }
    return true;
}

void sim_ledger_streamed(struct sim_pod *pod, struct sim_write *const *writes, size_t count)
{
    struct sim_ledger *ledger = pod->world->run->ledger;
    const struct write_place copy = {.store = pod->store,
                                     .reader = sim_pod_answers_queries(pod) ? pod : NULL};
    for (size_t index = 0; index < count; index += 1) {
        if (writes[index]->is_lost) {
            continue;
        }
        add_place(ledger, writes[index], copy);
        for (struct write_place *place = writes[index]->places; place != NULL;
             place = place->older) {
            if (place->rows != NULL) {
                mark_repeated(ledger, place->rows);
                sim_ledger_path_changed(pod->world, pod, place->rows->holders[0]->path, 0);
            }
        }
    }
}

void sim_ledger_lost(struct sim_pod *pod, const char *name, struct sim_write *const *writes,
                     size_t count, enum sim_loss_cause cause)
{
    struct sim_ledger *ledger = pod->world->run->ledger;
    struct sim_lost_buffer lost = {.acknowledged_ns = RP_TIME_NEVER,
                                   .loss = {.cause = cause,
                                            .lost_ns = sim_world_true_now(pod->world),
                                            .fault_ns = pod->crashed_ns,
                                            .pod = pod}};
    if (cause == SIM_LOSS_WAL_STRANDED) {
        lost.loss.lost_ns = sim_model_last_user(pod)->life_ended_ns;
    }
    const bool is_of_volume = cause == SIM_LOSS_WAL_VOLUME || cause == SIM_LOSS_WAL_STRANDED;
    const struct sim_account_removal removal = {lost.loss.lost_ns, lost.loss.lost_ns, pod->number,
                                                .is_fault =
                                                    is_of_volume && sim_model_is_volume_fault(pod),
                                                .is_out_of_time = sim_model_is_out_of_time(pod)};
    RP_ASSERT(cause >= SIM_LOSS_BUFFER);
    for (size_t index = 0; index < count; index += 1) {
        if (!writes[index]->is_lost && !is_flushed(writes[index])) {
            writes[index]->is_lost = true;
            sim_account_lose_buffered(&pod->world->account, writes[index]->account, &removal);
            lost.write_count += 1;
            lost.size_bytes += writes[index]->size_bytes;
            if (writes[index]->acknowledged_ns < lost.acknowledged_ns) {
                lost.acknowledged_ns = writes[index]->acknowledged_ns;
            }
        }
    }
    if (lost.write_count != 0) {
        lost.name = sim_arena_text(&ledger->arena, name);
        *SIM_APPEND(ledger->lost_buffers) = lost;
    }
}

void sim_ledger_manifest_changed(struct sim_world *world, const struct sim_version *version)
{
    for (size_t part = 0; version != NULL && part < version->part_count; part += 1) {
        struct sim_rows *rows = version->parts[part];
        if (rows->is_committed && rows->committed_ns == 0) {
            rows->committed_ns = sim_world_true_now(world);
        }
        if (rows->is_deleted && rows->deleted_ns == 0) {
            rows->deleted_ns = sim_world_true_now(world);
        }
    }
}

/* ---- Reading ---------------------------------------------------------------------------------- */

rp_time_ns sim_ledger_acknowledged_ns(const struct sim_rows *rows)
{
    rp_time_ns oldest_ns = rows->promised_ns;
    for (size_t index = 0; index < rows->write_count; index += 1) {
        if (rows->writes[index]->acknowledged_ns < oldest_ns) {
            oldest_ns = rows->writes[index]->acknowledged_ns;
        }
    }
    return oldest_ns;
}

static bool has_other_file(const struct sim_world *world, const struct sim_write *write,
                           const struct sim_rows *rows, bool must_be_registered)
{
    for (const struct write_place *place = write->places; place != NULL; place = place->older) {
        if (place->rows != NULL && place->rows != rows && !place->rows->is_undone &&
            (place->rows->is_committed || !must_be_registered) &&
            sim_rows_are_on_any_disk(world, place->rows, 0)) {
            return true;
        }
    }
    return false;
}

bool sim_ledger_is_replayed(const struct sim_world *world, const struct sim_version *version,
                            bool must_be_registered)
{
    bool has_all = version != NULL;
    for (size_t part = 0; has_all && part < version->part_count; part += 1) {
        const struct sim_rows *rows = version->parts[part];
        has_all = rows->is_repeated;
        for (size_t index = 0; has_all && index < rows->write_count; index += 1) {
            has_all = has_other_file(world, rows->writes[index], rows, must_be_registered);
        }
    }
    return has_all;
}

const struct sim_lost_buffer *sim_ledger_lost_buffer(const struct sim_ledger *ledger, size_t index)
{
    return index < ledger->lost_buffers.count ? &ledger->lost_buffers.items[index] : NULL;
}

json_t *sim_ledger_writes_json(const struct sim_ledger *ledger)
{
    uint64_t acknowledged_count = 0, lost_count = 0, unflushed_count = 0;
    for (size_t index = 0; index < ledger->writes.count; index += 1) {
        const struct sim_write *write = ledger->writes.items[index];
        if (write->writer != NULL && !write->is_void) {
            acknowledged_count += 1;
            lost_count += write->is_lost;
            unflushed_count += write->deletion == NULL && !write->is_lost && !is_flushed(write);
        }
    }
    json_t *by_cause = json_object();
    for (size_t index = 0; index < ledger->lost_buffers.count; index += 1) {
        const struct sim_lost_buffer *lost = &ledger->lost_buffers.items[index];
        const char *cause = sim_loss_cause_name(lost->loss.cause);
        json_object_set_new(
            by_cause, cause,
            sim_json_count(sim_json_get_count(by_cause, cause) + lost->write_count));
    }
    return json_pack("{so so so so so so sb}", "acknowledged", sim_json_count(acknowledged_count),
                     "refused", sim_json_count(ledger->refused_count), "unanswered",
                     sim_json_count(ledger->unanswered_count), "lost", sim_json_count(lost_count),
                     "unflushed", sim_json_count(unflushed_count), "lost_by_cause", by_cause,
                     "clients", sim_service_has_clients(ledger->run->worlds[0]));
}
