/* The objects of one disk, and which of them lies under which name of the index. */
#include "protocol/base/error.h"
#include "sim/store/store_internal.h"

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
    rp_release(table->index->alloc, table->objects);
    *table = (struct store_table){.index = table->index};
}

static int grow(struct store_table *table)
{
    size_t room = table->index->room;
    struct store_object **objects =
        rp_resize(table->index->alloc, table->objects, room * sizeof(struct store_object *));
    if (objects == NULL) {
        return RP_ERR_NOMEM;
    }
    memset(objects + table->room, 0, (room - table->room) * sizeof(struct store_object *));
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
    store_index_sort(table->index);
    return table->index->count;
}
