/* Plain files: final objects that a node writes in place, and renames. */
#include "protocol/base/error.h"
#include "sim/store/store_internal.h"

/* The system writes back by itself after a while; nobody asked it to. */
rp_time_ns store_durable_ns(const struct sim_store *store, bool is_synced)
{
    if (store->faults.lies_about_sync) {
        sim_reach_fault(store->disks->spec.reach, "disk.lie_about_sync");
        return RP_TIME_NEVER;
    }
    return is_synced ? 0 : store_now(store) + SIM_STORE_WRITEBACK_NS;
}

static void touch(struct sim_store *store, struct store_object *object)
{
    object->mtime_unix_ns = store_stamp(store);
    object->durable_ns = store_durable_ns(store, false);
}

void store_file_grown(struct sim_store *store, struct store_object *object, size_t bytes)
{
    if (object->is_named) {
        store->used_bytes += bytes;
    }
    touch(store, object);
}

/* NULL: no memory. */
static struct store_object *file_make(struct sim_store *store, struct store_record *record)
{
    struct store_object *object = store_object_new(store_alloc(store), store->disks->spec.bodies);
    if (object == NULL || store_table_put(&store->table, record, object) != 0) {
        return NULL;
    }
    touch(store, object);
    store->identity_next += 1;
    object->identity = store->identity_next;
    object->is_named = true;
    object->is_plain = !store_name_is_hidden(record->name);
    store->plain_count += object->is_plain;
    return object;
}

static void file_empty(struct sim_store *store, struct store_object *object)
{
    store_unuse(store, object->content.length_bytes);
    sim_content_clear(&object->content);
    touch(store, object);
}

int store_file_open(struct sim_store *store, struct store_op *op)
{
    struct store_record *record;
    int error = store_record_of(store, op->path, &record);
    if (error != 0) {
        return error;
    }
    bool is_there = store_table_get(&store->table, record) != NULL;
    if (!is_there && op->mode == RP_STAGE_APPEND) {
        return RP_ERR_NOT_FOUND;
    }
    struct store_handle *handle = NULL;
    rp_store_handle name = store_handle_take(store, &handle);
    if (name == 0) {
        return RP_ERR_NOMEM;
    }
    struct store_object *object = is_there ? store_own(store, record) : file_make(store, record);
    if (object == NULL) {
        return RP_ERR_NOMEM;
    }
    if (is_there && op->mode == RP_STAGE_TRUNCATE) {
        file_empty(store, object);
    }
    object->reference_count += 1;
    handle->object = object;
    handle->is_file_writer = true;
    op->request->handle = name;
    op->request->size_bytes = object->content.length_bytes;
    return 0;
}

int store_file_rename(struct sim_store *store, struct store_op *op)
{
    struct rp_view to = op->second;
    struct store_record *record = store_find(store, op->path);
    if (record == NULL || !store_name_is_storable(store, to)) {
        return record == NULL ? RP_ERR_NOT_FOUND : RP_ERR_INVALID;
    }
    if (store_find(store, to) == record) {
        return 0; /* another path of the same file */
    }
    struct store_object *object = store_own(store, record);
    if (object == NULL) {
        return RP_ERR_NOMEM;
    }
    object->reference_count += 1; /* the old name's goes, the new one takes this */
    store_unname(store, object);
    store_table_remove(&store->table, record);
    touch(store, object);
    int error = store_show(store, to, rp_view_text(NULL), object, true);
    if (error == 0) {
        op->request->stat = store_object_stat(object);
    }
    return error;
}
