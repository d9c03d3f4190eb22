/* Snapshots of a volume: its published (not staged) files at one moment. Bytes are shared, not copied. */
#include "protocol/base/panic.h"
#include "sim/base/memory.h"
#include "sim/ports/store/store_internal.h"

struct sim_store_image {
    struct store_table table;
};

struct sim_store_image *sim_store_image_new(const struct sim_store *store)
{
    struct sim_store_image *image = sim_allocate(store_alloc(store), sizeof *image);
    image->table.index = store->table.index;
    size_t place = 0;
    for (struct store_record *record; (record = store_table_next(&store->table, &place)) != NULL;) {
        const struct store_object *object = store_table_get(&store->table, record);
        if (!store->is_attached || store_now(store) >= object->durable_ns) {
            struct store_object *copy = sim_must(store_object_copy(store, object));
            sim_must_succeed(store_table_put(&image->table, record, copy));
        }
    }
    store_copies_assign(&image->table, &store->table);
    return image;
}

void sim_store_image_free(struct sim_store_image *image)
{
    if (image != NULL) {
        store_table_clear(&image->table);
        rp_release(image->table.index->alloc, image);
    }
}

static void restore_snapshot_object(struct sim_store *store, struct rp_view name,
                                    const struct store_object *kept)
{
    struct store_object *object = sim_must(store_object_copy(store, kept));
    store->used_bytes += object->content.length_bytes;
    store->plain_count += object->is_plain;
    int error = store_show(store, name, rp_view_text(NULL), object, false);
    RP_ASSERT(error == 0);
    object->identity = kept->identity; /* a volume restore preserves inode numbers */
}

void sim_store_restore(struct sim_store *store, struct sim_store_image *image)
{
    const struct rp_traits *names = store->names;
    store_keep_only(store, &image->table);
    /* A snapshot holds on-disk names, whichever release made them, so they are not translated. */
    store->names = NULL;
    size_t place = store_index_from(image->table.index, rp_view_text(NULL));
    const struct store_record *record;
    while ((record = store_table_next(&image->table, &place)) != NULL) {
        restore_snapshot_object(store, record->name, store_table_get(&image->table, record));
    }
    store->names = names;
    store_copies_assign(&store->table, &image->table);
}
