#include "sim/truth/rows.h"

#include "protocol/base/panic.h"
#include "sim/base/memory.h"

/* Makes room for one more item in an array whose size doubles. */
static void *grow_array_if_full(const struct rp_alloc *alloc, void *array, size_t count)
{
    if ((count & (count - 1)) == 0) {
        array = sim_must(rp_resize(alloc, array, (count == 0 ? 1 : count * 2) * sizeof(void *)));
    }
    return array;
}

/* Adds the rows to the version only once: merge sources may share rows if an earlier merge went wrong. */
static void add_rows_to_version(const struct rp_alloc *alloc, struct sim_version *version,
                                struct sim_rows *rows)
{
    if (rows->holder_count > 0 && rows->holders[rows->holder_count - 1] == version) {
        return;
    }
    rows->holders = grow_array_if_full(alloc, (void *)rows->holders, rows->holder_count);
    rows->holders[rows->holder_count++] = version;
    version->parts = grow_array_if_full(alloc, (void *)version->parts, version->part_count);
    version->parts[version->part_count++] = rows;
}

void sim_rows_begin(const struct rp_alloc *alloc, struct sim_version *version,
                    const struct sim_version *const *sources, size_t source_count)
{
    RP_ASSERT(version->part_count == 0);
    if (source_count == 0) {
        add_rows_to_version(alloc, version, sim_allocate(alloc, sizeof(struct sim_rows)));
    }
    for (size_t row = 0; row < source_count; row += 1) {
        version->sources =
            grow_array_if_full(alloc, (void *)version->sources, version->source_count);
        version->sources[version->source_count++] = sources[row];
        for (size_t part = 0; part < sources[row]->part_count; part += 1) {
            add_rows_to_version(alloc, version, sources[row]->parts[part]);
        }
    }
}

void sim_rows_coincide(struct sim_version *version)
{
    for (size_t part = 0; part < version->part_count; part += 1) {
        version->parts[part]->is_untraceable = true;
    }
    if (!sim_version_is_merge(version)) {
        version->source_count = 0;
    }
}

bool sim_version_is_stale(const struct sim_version *version, const struct sim_version *current)
{
    bool is_stale = false;
    while (version != current && version->source_count > 0 && !sim_version_is_merge(version)) {
        version = version->sources[0];
        is_stale = is_stale || version->was_registered;
    }
    /* Bytes that were flushed again may be those of a new file, which was not registered yet. */
    return is_stale && version != current && version->repeat_count == 0;
}

bool sim_rows_are_shared(const struct sim_version *version)
{
    size_t part = 0;
    while (part < version->part_count && version->parts[part]->holder_count == 1) {
        part += 1;
    }
    return part < version->part_count;
}

void sim_rows_deleted(const struct sim_version *version)
{
    for (size_t part = 0; version != NULL && part < version->part_count; part += 1) {
        version->parts[part]->is_deleted = true;
    }
}

void sim_rows_undone(const struct sim_version *version)
{
    for (size_t part = 0; part < version->part_count; part += 1) {
        version->parts[part]->is_undone = true;
    }
}

/* Searches from the end, because the newest versions that contain the rows come last. */
static bool version_contains_rows(const struct sim_rows *rows, const struct sim_version *version)
{
    size_t row = rows->holder_count;
    while (row > 0 && rows->holders[row - 1] != version) {
        row -= 1;
    }
    return row > 0;
}

void sim_rows_registered(const struct sim_version *version, const struct sim_version *replaced)
{
    for (size_t part = 0; replaced != NULL && part < replaced->part_count; part += 1) {
        struct sim_rows *rows = replaced->parts[part];
        rows->is_deleted = rows->is_deleted || !version_contains_rows(rows, version);
    }
    for (size_t part = 0; version != NULL && part < version->part_count; part += 1) {
        version->parts[part]->is_committed = true;
        version->parts[part]->is_undone = false;
    }
}
