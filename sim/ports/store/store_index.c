/* Interns the names of published (not staged) files across all disks of a run. Disks mostly hold the same files, so
 * each name's text, sort position and number are stored only once. A disk's table holds its objects by that number. */
#include <stdlib.h>

#include "protocol/base/panic.h"
#include "sim/base/memory.h"
#include "sim/ports/store/store_internal.h"

#define ROOM_FIRST 64U

void store_index_init(struct store_index *index, const struct rp_alloc *alloc)
{
    *index = (struct store_index){.alloc = alloc};
    rp_table_init(&index->by_name, alloc);
}

/* Frees the name records that no disk's file table refers to. Their numbers are reused. */
static void free_unreferenced_records(struct store_index *index)
{
    size_t kept_count = 0;
    size_t ordered_count = 0;
    for (size_t place = 0; place < index->count; place += 1) {
        struct store_record *record = index->order[place];
        if (record->holder_count > 0) {
            index->order[kept_count++] = record;
            ordered_count += place < index->ordered_count;
        } else {
            index->spare_numbers[index->spare_count++] = record->number;
            (void)rp_table_remove(&index->by_name, record->name);
            store_object_release(index->alloc, record->last_put);
            rp_release(index->alloc, record);
        }
    }
    index->count = kept_count;
    index->ordered_count = ordered_count;
}

void store_index_clear(struct store_index *index)
{
    free_unreferenced_records(index);
    RP_ASSERT(index->count == 0);
    rp_table_clear(&index->by_name);
    rp_release(index->alloc, (void *)index->order);
    rp_release(index->alloc, index->spare_numbers);
}

/* Makes room for one more name. A full index first frees its unreferenced records, and doubles in size if that frees
 * less than half of them. Returns false if memory runs out. */
static bool reserve_record_slot(struct store_index *index)
{
    if (index->count < index->room) {
        return true;
    }
    free_unreferenced_records(index);
    if (index->count < index->room / 2) {
        return true;
    }
    size_t room = index->room == 0 ? ROOM_FIRST : index->room * 2;
    void *order =
        rp_resize(index->alloc, (void *)index->order, room * sizeof(struct store_record *));
    if (order == NULL) {
        return false;
    }
    index->order = order;
    uint32_t *numbers = rp_resize(index->alloc, index->spare_numbers, room * sizeof *numbers);
    if (numbers == NULL) {
        return false;
    }
    index->spare_numbers = numbers;
    index->room = room;
    return true;
}

struct store_record *store_index_add(struct store_index *index, struct rp_view name)
{
    struct store_record *record = rp_table_get(&index->by_name, name);
    if (record != NULL || !reserve_record_slot(index)) {
        return record;
    }
    record = rp_allocate(index->alloc, sizeof *record + name.length_bytes);
    if (record == NULL) {
        return NULL;
    }
    *record = (struct store_record){.name = rp_view_make(record->text, name.length_bytes)};
    memcpy(record->text, name.bytes, name.length_bytes);
    if (rp_table_put(&index->by_name, record->name, record, NULL) != 0) {
        rp_release(index->alloc, record);
        return NULL;
    }
    /* If there are no spare numbers, exactly those below the count are in use. */
    record->number = index->spare_count > 0 ? index->spare_numbers[--index->spare_count]
                                            : (uint32_t)index->count;
    index->order[index->count++] = record;
    return record;
}

/* ---- Order ------------------------------------------------------------------------------------- */

/* Returns the first position below `end` whose name is not less than `name`, or `end`. */
static size_t lower_bound_by_name(const struct store_index *index, size_t end, struct rp_view name)
{
    size_t low = 0;
    while (low < end) {
        size_t middle = low + (end - low) / 2;
        if (rp_view_compare(index->order[middle]->name, name) < 0) {
            low = middle + 1;
        } else {
            end = middle;
        }
    }
    return low;
}

/* Compares records by name for qsort. Names are unique, so there are no ties. */
static int compare_record_names(const void *left, const void *right)
{
    const struct store_record *const *first = left;
    const struct store_record *const *second = right;
    return rp_view_compare((*first)->name, (*second)->name);
}

/* Sorts only the names that are new, and merges them in from the end. */
static void sort_index(struct store_index *index)
{
    const size_t size_bytes = sizeof(struct store_record *);
    size_t new_count = index->count - index->ordered_count;
    if (new_count == 0) {
        return;
    }
    struct store_record **news = sim_must(rp_allocate(index->alloc, new_count * size_bytes));
    memcpy((void *)news, (void *)(index->order + index->ordered_count), new_count * size_bytes);
    qsort((void *)news, new_count, size_bytes, compare_record_names);
    for (size_t end = index->ordered_count; new_count > 0; new_count -= 1) {
        size_t place = lower_bound_by_name(index, end, news[new_count - 1]->name);
        memmove((void *)(index->order + place + new_count), (void *)(index->order + place),
                (end - place) * size_bytes);
        index->order[place + new_count - 1] = news[new_count - 1];
        end = place;
    }
    index->ordered_count = index->count;
    rp_release(index->alloc, (void *)news);
}

size_t store_index_from(struct store_index *index, struct rp_view name)
{
    sort_index(index);
    return lower_bound_by_name(index, index->count, name);
}

size_t store_index_after(struct store_index *index, struct rp_view name)
{
    size_t place = store_index_from(index, name);
    return place + (place < index->count && rp_view_equal(index->order[place]->name, name));
}

/* ---- Objects and tables ------------------------------------------------------------------------ */

struct store_object *store_object_new(const struct sim_store *store)
{
    struct store_object *object = rp_allocate_zeroed(store_alloc(store), sizeof *object);
    if (object != NULL) {
        object->reference_count = 1;
        sim_content_init(&object->content, store->disks->spec.bodies);
    }
    return object;
}

struct store_object *store_object_copy(const struct sim_store *store,
                                       const struct store_object *object)
{
    struct store_object *copy = store_object_new(store);
    if (copy == NULL || sim_content_copy(&object->content, &copy->content) != 0) {
        store_object_release(store_alloc(store), copy);
        return NULL;
    }
    copy->is_plain = object->is_plain;
    copy->identity = object->identity;
    copy->mtime_unix_ns = object->mtime_unix_ns;
    return copy;
}

void store_object_release(const struct rp_alloc *alloc, struct store_object *object)
{
    if (object == NULL) {
        return;
    }
    object->reference_count -= 1;
    if (object->reference_count == 0) {
        sim_content_clear(&object->content);
        rp_release(alloc, object);
    }
}

void store_table_clear(struct store_table *table)
{
    size_t place = 0;
    while (table->count > 0) {
        store_table_remove(table, store_table_next(table, &place));
    }
    rp_release(table->index->alloc, (void *)table->objects);
    rp_release(table->index->alloc, table->copies);
    *table = (struct store_table){.index = table->index};
}

static int grow(struct store_table *table)
{
    size_t room = table->index->room;
    struct store_object **objects = rp_resize(table->index->alloc, (void *)table->objects,
                                              room * sizeof(struct store_object *));
    if (objects == NULL) {
        return RP_ERR_NOMEM;
    }
    memset((void *)(objects + table->room), 0,
           (room - table->room) * sizeof(struct store_object *));
    table->objects = objects;
    table->room = room;
    return 0;
}

int store_table_put(struct store_table *table, struct store_record *record,
                    struct store_object *object)
{
    if (record->number >= table->room && grow(table) != 0) {
        store_object_release(table->index->alloc, object);
        return RP_ERR_NOMEM;
    }
    struct store_object *old = table->objects[record->number];
    table->objects[record->number] = object;
    table->count += old == NULL;
    record->holder_count += old == NULL;
    store_object_release(table->index->alloc, old);
    return 0;
}

void store_table_remove(struct store_table *table, struct store_record *record)
{
    store_object_release(table->index->alloc, table->objects[record->number]);
    table->objects[record->number] = NULL;
    table->count -= 1;
    record->holder_count -= 1;
}

struct store_record *store_table_next(const struct store_table *table, size_t *place)
{
    while (*place < table->index->count) {
        struct store_record *record = table->index->order[(*place)++];
        if (store_table_get(table, record) != NULL) {
            return record;
        }
    }
    return NULL;
}

struct store_record *store_table_previous(const struct store_table *table, size_t *place)
{
    while (*place > 0) {
        struct store_record *record = table->index->order[--(*place)];
        if (store_table_get(table, record) != NULL) {
            return record;
        }
    }
    return NULL;
}

size_t store_table_end(const struct store_table *table)
{
    sort_index(table->index);
    return table->index->count;
}
