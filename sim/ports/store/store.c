#include "sim/ports/store/store.h"

#include "protocol/base/error.h"
#include "protocol/base/list.h"
#include "protocol/base/panic.h"
#include "protocol/limits.h"
#include "sim/base/memory.h"
#include "sim/ports/store/store_internal.h"
#include "sim/result/effects.h"

struct sim_disks *sim_disks_new(const struct sim_disks_spec *spec)
{
    struct sim_disks *disks = sim_must(rp_allocate(spec->alloc, sizeof *disks));
    disks->spec = *spec;
    store_index_init(&disks->index, spec->alloc);
    rp_buffer_init(&disks->scratch, spec->alloc, RP_FRAME_LENGTH_MAX);
    return disks;
}

void sim_disks_free(struct sim_disks *disks)
{
    if (disks != NULL) {
        store_index_clear(&disks->index);
        rp_buffer_clear(&disks->scratch);
        rp_release(disks->spec.alloc, disks);
    }
}

struct sim_store *sim_store_new(struct sim_disks *disks, const struct sim_store_spec *spec)
{
    struct sim_store *store = sim_allocate(disks->spec.alloc, sizeof *store);
    store->disks = disks;
    store->spec = *spec;
    store->spec.name = rp_view_text(NULL);
    store->table.index = &disks->index;
    sim_rng_init(&store->rng, disks->spec.seed, "disk", spec->name, 0);
    sim_rng_init(&store->fault_rng, disks->spec.seed, "disk-fault", spec->name, 0);
    store_port_init(store);
    return store;
}

struct store_stage *store_stage_find(const struct sim_store *store, struct rp_view path,
                                     struct rp_view sha256)
{
    struct store_stage *stage = store->stages;
    while (stage != NULL &&
           !(rp_view_equal(stage->path, path) && rp_view_equal(stage->sha256, sha256))) {
        stage = stage->next;
    }
    return stage;
}

void store_stage_free(struct sim_store *store, struct store_stage *stage)
{
    RP_LIST_REMOVE(store->stages, stage);
    store_unuse(store, stage->content.length_bytes);
    sim_content_clear(&stage->content);
    rp_release(store_alloc(store), stage);
}

void store_drop_left_stages(struct sim_store *store, const struct rp_view *path)
{
    for (struct store_stage *stage = store->stages, *next; stage != NULL; stage = next) {
        next = stage->next;
        if (!stage->is_open && (path == NULL || rp_view_equal(stage->path, *path))) {
            store_stage_free(store, stage);
        }
    }
}

void store_keep_only(struct sim_store *store, const struct store_table *kept)
{
    RP_ASSERT(!store->is_attached);
    store_drop_left_stages(store, NULL);
    size_t place = store_table_end(&store->table);
    struct store_record *record;
    while ((record = store_table_previous(&store->table, &place)) != NULL) {
        if (store_table_get(kept, record) == NULL) {
            store_hide(store, record, record->name, false);
        }
    }
}

void sim_store_wipe(struct sim_store *store)
{
    store_keep_only(store, &(struct store_table){0});
    store_table_clear(&store->table);
    store->used_bytes = 0;
    sim_store_set_faults(store, &(struct fault_disk_spec){0});
}

void sim_store_free(struct sim_store *store)
{
    if (store == NULL) {
        return;
    }
    sim_store_detach(store);
    store_drop_left_stages(store, NULL);
    store_table_clear(&store->table);
    fault_disk_free(store->fault);
    rp_release(store_alloc(store), store->handles);
    rp_release(store_alloc(store), store);
}

uint64_t sim_store_number(const struct sim_store *store)
{
    return store->spec.number;
}

void *sim_store_owner(const struct sim_store *store)
{
    return store->spec.owner;
}

/* ---- Space and names --------------------------------------------------------------------------- */

uint64_t store_free_bytes(const struct sim_store *store)
{
    uint64_t capacity = store->spec.capacity_bytes;
    return store->used_bytes < capacity ? capacity - store->used_bytes : 0;
}

bool sim_store_is_instant(const struct sim_store *store)
{
    return store->is_instant;
}

void sim_store_set_instant(struct sim_store *store, bool is_instant)
{
    store->is_instant = is_instant;
}

void sim_store_set_capacity(struct sim_store *store, uint64_t capacity_bytes)
{
    /* The fault `free` goes on allowing as many bytes as before. */
    const struct fault_disk_spec faults = sim_store_faults(store);
    store->spec.capacity_bytes = capacity_bytes;
    if (faults.has_free_bytes) {
        sim_store_set_faults(store, &faults);
    }
}

uint64_t sim_store_capacity(const struct sim_store *store)
{
    return store->spec.capacity_bytes;
}

uint64_t sim_store_room_bytes(const struct sim_store *store)
{
    return fault_disk_room(store->fault, store_free_bytes(store));
}

void store_count_fault(const struct sim_store *store, const char *name)
{
    sim_reach_fault(store->disks->spec.reach, name);
    sim_effects_count(store->disks->spec.reach, name, store->spec.number);
}

bool sim_store_admits_write(const struct sim_store *store, uint64_t size_bytes)
{
    const bool has_room = size_bytes <= sim_store_room_bytes(store);
    if (!has_room && size_bytes <= store_free_bytes(store)) {
        sim_effects_count(store->disks->spec.reach,
                          store->faults.is_full ? "disk.full" : "disk.free", store->spec.number);
    }
    return has_room;
}

void store_unuse(struct sim_store *store, uint64_t bytes)
{
    RP_ASSERT(bytes <= store->used_bytes);
    store->used_bytes -= bytes;
}

struct store_object *store_own(struct sim_store *store, struct store_record *record)
{
    struct store_object *object = store_table_get(&store->table, record);
    if (!object->is_shared) {
        return object;
    }
    struct store_object *copy = store_object_copy(store, object);
    if (copy == NULL) {
        return NULL;
    }
    copy->is_named = true;
    for (uint32_t index = 0; index < store->handle_max; index += 1) {
        if (store->handles[index].object == object) {
            store->handles[index].object = copy;
            copy->reference_count += 1;
            store_object_release(store_alloc(store), object);
        }
    }
    return store_table_put(&store->table, record, copy) == 0 ? copy : NULL;
}

void store_unname(struct sim_store *store, struct store_object *object)
{
    if (!object->is_shared) {
        store->plain_count -= object->is_plain;
        object->is_plain = false;
        object->is_named = false;
    }
}

/* As store_show, of an object that has its identity and is not yet counted as used. */
static int show_as(struct sim_store *store, struct store_record *record, struct rp_view path,
                   struct rp_view sha256_hex, struct store_object *object, bool is_by_node)
{
    struct store_object *old = store_table_get(&store->table, record);
    if (old != NULL) {
        store_unuse(store, old->content.length_bytes);
        store_unname(store, old); /* somebody may still have it open */
    }
    int error = store_table_put(&store->table, record, object);
    if (error != 0) {
        return error;
    }
    store->used_bytes += object->content.length_bytes;
    if (is_by_node) {
        store_cache_add(store, record->number, object->content.length_bytes);
    } else {
        store_cache_remove(store, record->number);
    }
    const struct sim_store_watch *watch = &store->disks->spec.watch;
    if (watch->visible != NULL) {
        watch->visible(watch->context, store, path, sha256_hex, &object->content, is_by_node);
    }
    return 0;
}

int store_show(struct sim_store *store, struct rp_view path, struct rp_view sha256_hex,
               struct store_object *object, bool is_by_node)
{
    struct store_record *record;
    store_unuse(store, object->content.length_bytes);
    int error = store_record_of(store, path, &record);
    if (error != 0) {
        store_object_release(store_alloc(store), object);
        return error;
    }
    store->identity_next += 1;
    object->identity = store->identity_next;
    object->is_named = true;
    return show_as(store, record, path, sha256_hex, object, is_by_node);
}

void store_hide(struct sim_store *store, struct store_record *record, struct rp_view path,
                bool is_by_node)
{
    const struct sim_store_watch *watch = &store->disks->spec.watch;
    struct store_object *object = store_table_get(&store->table, record);
    store_unuse(store, object->content.length_bytes);
    store_unname(store, object);
    /* The watcher finds the store without the name, and is shown what it held. */
    object->reference_count += 1;
    store_table_remove(&store->table, record);
    if (watch->vanished != NULL) {
        watch->vanished(watch->context, store, path, &object->content, is_by_node);
    }
    store_object_release(store_alloc(store), object);
}

/* ---- Lives ------------------------------------------------------------------------------------- */

void sim_store_set_meters(struct sim_store *store, struct sim_store_meters meters)
{
    store->meters = meters;
}

const struct rp_store_port *sim_store_attach(struct sim_store *store, const struct sim_gate *gate,
                                             const struct rp_clock_port *clock)
{
    RP_ASSERT(!store->is_attached);
    store->gate = gate != NULL ? *gate : (struct sim_gate){0};
    store->clock = clock;
    store->is_attached = true;
    return fault_disk_port(store->fault);
}

static bool is_torn(struct sim_store *store, uint64_t length_bytes)
{
    bool is_it = length_bytes > 0 && sim_rng_chance(&store->rng, store->faults.torn);
    if (is_it) {
        store_count_fault(store, "disk.torn");
    }
    return is_it;
}

void sim_store_detach(struct sim_store *store)
{
    if (!store->is_attached) {
        return;
    }
    store->is_attached = false;
    store->clock = NULL;
    fault_disk_drop(store->fault);
    store_port_drop(store);
    store_cache_clear(store);
}

/* Half of it is there, under its name, and stays from now on. */
static void leave_half(struct sim_store *store, struct store_record *record)
{
    int error = sim_store_damage(store, record->name, SIM_STORE_TRUNCATE);
    RP_ASSERT(error == 0); /* a truncation needs no memory, and there are bytes to lose */
    store_table_get(&store->table, record)->durable_ns = store_now(store);
}

static void unsynced_vanish(struct sim_store *store)
{
    size_t place = store_table_end(&store->table);
    struct store_record *record;
    while ((record = store_table_previous(&store->table, &place)) != NULL) {
        const struct store_object *object = store_table_get(&store->table, record);
        if (store_now(store) >= object->durable_ns) {
            continue;
        }
        if (object->durable_ns == RP_TIME_NEVER) {
            sim_effects_count(store->disks->spec.reach, "disk.lie_about_sync", store->spec.number);
        }
        if (is_torn(store, object->content.length_bytes)) {
            leave_half(store, record);
        } else {
            store_hide(store, record, record->name, false);
        }
    }
}

void sim_store_killed(struct sim_store *store, bool is_power_lost)
{
    RP_ASSERT(!store->is_attached);
    if (store->faults.loses_unsynced) {
        store_count_fault(store, "disk.lose_unsynced");
    }
    is_power_lost = is_power_lost || store->faults.loses_unsynced;
    for (struct store_stage *stage = store->stages, *next; stage != NULL; stage = next) {
        next = stage->next;
        const uint64_t length_bytes = stage->content.length_bytes;
        if (is_torn(store, length_bytes)) {
            sim_content_truncate(&stage->content, sim_rng_below(&store->rng, length_bytes));
            store_unuse(store, length_bytes - stage->content.length_bytes);
        } else if (is_power_lost) {
            store_stage_free(store, stage);
        }
    }
    if (is_power_lost) {
        unsynced_vanish(store);
    }
    store_copies_lose_unsynced(&store->table, store_now(store));
    store->faults.loses_unsynced = false; /* it acts once */
}

bool sim_store_is_healthy(const struct sim_store *store)
{
    return fault_disk_is_healthy(&store->faults);
}

bool sim_store_is_hindered(const struct sim_store *store)
{
    return fault_disk_is_hindered(store->fault);
}

rp_time_ns sim_store_longest_call(const struct sim_store *store)
{
    return store->longest_call_ns;
}

rp_time_ns sim_store_held_up_until(const struct sim_store *store)
{
    return fault_disk_is_delayed(&store->faults) ? RP_TIME_NEVER : store->held_up_until_ns;
}

void sim_store_set_faults(struct sim_store *store, const struct fault_disk_spec *faults)
{
    if (fault_disk_is_delayed(&store->faults)) {
        store->held_up_until_ns = store_now(store);
    }
    store->faults = *faults;
    fault_disk_set(store->fault, faults, store_free_bytes(store));
    sim_coarse_interrupt_all(store->disks->spec.coarse);
}

struct fault_disk_spec sim_store_faults(const struct sim_store *store)
{
    struct fault_disk_spec faults = store->faults;
    if (faults.has_free_bytes) {
        faults.free_bytes = fault_disk_left(store->fault, store_free_bytes(store));
    }
    return faults;
}

int sim_store_wait_turn(struct sim_store *store, void (*come)(void *context), void *context)
{
    return fault_disk_wait_turn(store->fault, come, context);
}

bool sim_store_log_write(struct sim_store *store, uint64_t more_bytes)
{
    return !fault_disk_write_fails(store->fault) && sim_store_admits_write(store, more_bytes);
}

bool sim_store_log_read(struct sim_store *store)
{
    return !fault_disk_read_fails(store->fault);
}

bool sim_store_draw_fault(struct sim_store *store, enum fault_disk_kind kind)
{
    return fault_disk_draw(store->fault, kind);
}

/* ---- Truth ------------------------------------------------------------------------------------- */

const struct sim_content *sim_store_content(const struct sim_store *store, struct rp_view path)
{
    const struct store_object *object = store_object_at(store, path);
    return object == NULL ? NULL : &object->content;
}

bool sim_store_verify(const struct sim_store *store, struct rp_view path, sim_body_key key,
                      uint64_t length_bytes)
{
    const struct sim_content *content = sim_store_content(store, path);
    return content != NULL && sim_content_is(content, key, length_bytes);
}

bool sim_store_is_durable(const struct sim_store *store, struct rp_view path)
{
    const struct store_object *object = store_object_at(store, path);
    return object == NULL || object->durable_ns <= store_now(store);
}

bool sim_store_is_all_durable(const struct sim_store *store)
{
    for (size_t number = 0; number < store->table.room; number += 1) {
        const struct store_object *object = store->table.objects[number];
        if (object != NULL && store_now(store) < object->durable_ns) {
            return false;
        }
    }
    return true;
}

size_t sim_store_count(const struct sim_store *store)
{
    return store->table.count;
}

uint64_t sim_store_used_bytes(const struct sim_store *store)
{
    return store->used_bytes;
}

size_t sim_store_names(struct sim_store *store, struct rp_view cursor, struct rp_view *paths_out,
                       size_t path_max)
{
    size_t place = store_index_after(store->table.index, cursor);
    size_t count = 0;
    const struct store_record *record;
    while (count < path_max && (record = store_table_next(&store->table, &place)) != NULL) {
        paths_out[count] = record->name;
        count += 1;
    }
    return count;
}

size_t sim_store_plain_count(const struct sim_store *store)
{
    return store->plain_count;
}

size_t sim_store_staged_count(const struct sim_store *store)
{
    size_t count = 0;
    for (const struct store_stage *stage = store->stages; stage != NULL; stage = stage->next) {
        count += 1;
    }
    return count;
}

bool sim_store_is_staged(const struct sim_store *store, struct rp_view path)
{
    for (const struct store_stage *stage = store->stages; stage != NULL; stage = stage->next) {
        if (rp_view_equal(stage->path, path)) {
            return true;
        }
    }
    return false;
}

bool sim_store_is_staged_up_to(const struct sim_store *store, struct rp_view path,
                               uint64_t size_bytes)
{
    for (const struct store_stage *stage = store->stages; stage != NULL; stage = stage->next) {
        if (stage->content.length_bytes == size_bytes && rp_view_equal(stage->path, path)) {
            return true;
        }
    }
    return false;
}

const struct sim_content *sim_store_staged(const struct sim_store *store, struct rp_view path,
                                           struct rp_view sha256)
{
    const struct store_stage *stage = store_stage_find(store, path, sha256);
    return stage == NULL ? NULL : &stage->content;
}

size_t sim_store_handle_count(const struct sim_store *store)
{
    return store->handle_count;
}

struct rp_store_stat store_object_stat(const struct store_object *object)
{
    if (object == NULL) {
        return (struct rp_store_stat){0};
    }
    return (struct rp_store_stat){
        .is_present = true,
        .size_bytes = object->content.length_bytes,
        .identity = object->identity,
        .mtime_unix_ns = object->mtime_unix_ns,
    };
}

struct rp_store_stat sim_store_stat(const struct sim_store *store, struct rp_view path)
{
    return store_object_stat(store_object_at(store, path));
}

/* A referenced object with the store's next identity. Disks that are filled alike ask for equal ones, and
 * get the same. NULL: no memory. */
static struct store_object *shared_object(struct sim_store *store, struct store_record *record,
                                          sim_body_key key, uint64_t length_bytes,
                                          int64_t mtime_unix_ns)
{
    struct store_object *object = record->last_put;
    store->identity_next += 1;
    if (object == NULL || object->identity != store->identity_next ||
        object->mtime_unix_ns != mtime_unix_ns || object->content.one.key != key ||
        object->content.length_bytes != length_bytes) {
        object = store_object_new(store);
        if (object == NULL) {
            return NULL;
        }
        sim_content_set_body(&object->content, key, length_bytes);
        object->is_shared = true;
        object->identity = store->identity_next;
        object->mtime_unix_ns = mtime_unix_ns;
        store_object_release(store_alloc(store), record->last_put);
        record->last_put = object;
    }
    object->reference_count += 1;
    return object;
}

int sim_store_put(struct sim_store *store, struct rp_view path, sim_body_key key,
                  uint64_t length_bytes, int64_t mtime_unix_ns)
{
    if (!sim_store_admits_write(store, length_bytes)) {
        return RP_ERR_NO_SPACE;
    }
    struct store_record *record;
    int error = store_record_of(store, path, &record);
    if (error != 0) {
        return error;
    }
    mtime_unix_ns = store->faults.has_no_timestamps ? store_stamp(store) : mtime_unix_ns;
    struct store_object *object = shared_object(store, record, key, length_bytes, mtime_unix_ns);
    return object == NULL ? RP_ERR_NOMEM
                          : show_as(store, record, path, rp_view_text(NULL), object, false);
}

int sim_store_remove(struct sim_store *store, struct rp_view path)
{
    struct store_record *record = store_find(store, path);
    if (record == NULL) {
        return RP_ERR_NOT_FOUND;
    }
    store_hide(store, record, path, false);
    return 0;
}

void sim_store_mirror(struct sim_store *store, struct rp_view path, struct rp_view sha256_hex,
                      const struct sim_content *content)
{
    struct store_record *record = store_find(store, path);
    if (content != NULL) {
        struct store_object *object = sim_must(store_object_new(store));
        sim_must_succeed(sim_content_copy(content, &object->content));
        object->mtime_unix_ns = (int64_t)store_now(store);
        store->used_bytes += content->length_bytes;
        sim_must_succeed(store_show(store, path, sha256_hex, object, true));
    } else if (record != NULL) {
        store_hide(store, record, path, true);
    }
}

/* Readers that have the object open see the damage too, as they would on a disk. */
static void damage_content(struct sim_store *store, struct sim_content *content,
                           enum sim_store_damage damage)
{
    uint64_t length_bytes = content->length_bytes;
    uint64_t place = sim_rng_below(&store->rng, length_bytes);
    uint64_t extent_bytes = 1 + sim_rng_below(&store->rng, length_bytes - place);
    uint64_t half = length_bytes / 2;
    switch (damage) {
    case SIM_STORE_FLIP:
        sim_content_flip(content, place, (uint8_t)(1u << (extent_bytes % 8)));
        break;
    case SIM_STORE_TRUNCATE:
        store_unuse(store, length_bytes - place);
        sim_content_truncate(content, place);
        break;
    case SIM_STORE_ZERO: sim_content_zero(content, place, extent_bytes); break;
    case SIM_STORE_SWAP:
        if (half == 0) {
            sim_content_flip(content, 0, 1);
        } else {
            sim_content_swap(content, 0, length_bytes - half, half);
        }
        break;
    }
}

int sim_store_damage(struct sim_store *store, struct rp_view path, enum sim_store_damage damage)
{
    struct store_record *record = store_find(store, path);
    if (record == NULL) {
        return RP_ERR_NOT_FOUND;
    }
    if (store_table_get(&store->table, record)->content.length_bytes == 0) {
        return RP_ERR_INVALID;
    }
    struct store_object *object = sim_must(store_own(store, record));
    damage_content(store, &object->content, damage);
    const struct sim_store_watch *watch = &store->disks->spec.watch;
    if (watch->damaged != NULL) {
        watch->damaged(watch->context, store, path);
    }
    return 0;
}

void sim_store_set_owner(struct sim_store *store, void *owner)
{
    store->spec.owner = owner;
}
