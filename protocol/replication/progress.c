#include "protocol/replication/progress.h"

#include "protocol/base/error.h"
#include "protocol/replication/presence.h"
#include "protocol/wire/json.h"

#define FILE_BYTES_MIN 128 /* the least size of a file's entry in the note */

struct checked_file {
    const struct rp_file_entry *entry; /* owned reference */
    uint64_t identity;
    int64_t mtime_unix_ns;
};

struct rp_progress {
    const struct rp_alloc *alloc;
    struct rp_presence *known;  /* owned: files that earlier processes checked */
    struct checked_file *files; /* owned array: files checked by any process so far */
    size_t count, count_max;
};

int rp_progress_new(const struct rp_traits *traits, const struct rp_alloc *alloc,
                    struct rp_progress **progress_out)
{
    struct rp_progress *progress = rp_allocate_zeroed(alloc, sizeof *progress);
    if (progress == NULL || rp_presence_new(traits, alloc, &progress->known) != 0) {
        rp_release(alloc, progress);
        return RP_ERR_NOMEM;
    }
    progress->alloc = alloc;
    *progress_out = progress;
    return 0;
}

void rp_progress_free(struct rp_progress *progress)
{
    if (progress == NULL) {
        return;
    }
    for (size_t row = 0; row < progress->count; row += 1) {
        rp_file_entry_release(progress->files[row].entry);
    }
    rp_presence_free(progress->known);
    rp_release(progress->alloc, progress->files);
    rp_release(progress->alloc, progress);
}

/* ---- Files ----------------------------------------------------------------------------------------- */

void rp_progress_add(struct rp_progress *progress, const struct rp_file_entry *entry,
                     const struct rp_store_stat *stat)
{
    struct checked_file *files = rp_grow(progress->alloc, progress->files, &progress->count_max,
                                         progress->count, sizeof *files);
    if (files != NULL) {
        progress->files = files;
        files[progress->count++] =
            (struct checked_file){rp_file_entry_retain(entry), stat->identity, stat->mtime_unix_ns};
    }
}

bool rp_progress_take(struct rp_progress *progress, const struct rp_file_entry *entry,
                      const struct rp_store_stat *stat)
{
    bool is_known = rp_presence_judge(progress->known, entry, stat) == RP_PRESENCE_PRESENT;
    rp_presence_forget(progress->known, entry->path);
    return is_known;
}

bool rp_progress_contradicts(const struct rp_progress *progress, struct rp_view path,
                             const struct rp_store_stat *stat, struct rp_view sha256)
{
    for (size_t row = 0; row < progress->count; row += 1) {
        const struct checked_file *file = &progress->files[row];
        if (file->identity == stat->identity && file->mtime_unix_ns == stat->mtime_unix_ns &&
            rp_view_equal(file->entry->path, path) && !rp_view_equal(file->entry->sha256, sha256)) {
            return true;
        }
    }
    return false;
}

size_t rp_progress_count(const struct rp_progress *progress)
{
    return progress->count;
}

/* ---- The note -------------------------------------------------------------------------------------- */

struct checked_file_json {
    struct rp_view path, sha256;
    int64_t size_bytes, mtime_unix_ns;
    uint64_t identity;
};
static const struct rp_json_field FILE_FIELDS[] = {
    {RP_JSON_FIELD(struct checked_file_json, path, "path", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct checked_file_json, sha256, "sha256", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct checked_file_json, size_bytes, "size_bytes", RP_JSON_INT)},
    {RP_JSON_FIELD(struct checked_file_json, identity, "identity", RP_JSON_UINT)},
    {RP_JSON_FIELD(struct checked_file_json, mtime_unix_ns, "mtime_unix_ns", RP_JSON_INT)},
};
static const struct rp_json_shape FILE_SHAPE = RP_JSON_SHAPE(struct checked_file_json, FILE_FIELDS);

struct progress_json {
    struct checked_file_json *files;
    size_t file_count;
    bool has_files;
};
static const struct rp_json_field DOCUMENT_FIELDS[] = {
    {RP_JSON_LIST_FIELD(struct progress_json, files, file_count, has_files, "files"),
     .item_count_max = RP_PROGRESS_BYTES_MAX / FILE_BYTES_MIN, .shape = &FILE_SHAPE},
};
static const struct rp_json_shape DOCUMENT_SHAPE =
    RP_JSON_SHAPE(struct progress_json, DOCUMENT_FIELDS);

int rp_progress_write(const struct rp_progress *progress, struct rp_buffer *json)
{
    int error = rp_buffer_append_text(json, "{\"files\":[");
    for (size_t row = 0; error == 0 && row < progress->count; row += 1) {
        const struct checked_file *file = &progress->files[row];
        struct checked_file_json noted = {
            .path = file->entry->path,
            .sha256 = file->entry->sha256,
            .size_bytes = file->entry->size_bytes,
            .identity = file->identity,
            .mtime_unix_ns = file->mtime_unix_ns,
        };
        error = row == 0 ? 0 : rp_buffer_append_text(json, ",");
        error = error == 0 ? rp_json_encode_object(&FILE_SHAPE, 0, &noted, json) : error;
    }
    return error == 0 ? rp_buffer_append_text(json, "]}") : error;
}

static int load_checked_file(struct rp_progress *progress, const struct checked_file_json *noted)
{
    const struct rp_file_entry *entry = NULL;
    struct rp_file_record record = {
        .path = noted->path, .sha256 = noted->sha256, .size_bytes = noted->size_bytes};
    struct rp_store_stat stat = {.is_present = true,
                                 .size_bytes = (uint64_t)noted->size_bytes,
                                 .identity = noted->identity,
                                 .mtime_unix_ns = noted->mtime_unix_ns};
    if (noted->path.length_bytes == 0 || noted->size_bytes < 0) {
        return RP_ERR_INVALID;
    }
    int error = rp_file_entry_new(progress->alloc, &record, 0, &entry);
    if (error == 0) {
        rp_presence_verified(progress->known, entry, &stat);
        rp_progress_add(progress, entry, &stat);
        rp_file_entry_release(entry);
    }
    return error;
}

int rp_progress_read(struct rp_progress *progress, struct rp_view json)
{
    struct progress_json document = {0};
    struct rp_arena arena;
    rp_arena_init(&arena, progress->alloc);
    int error = rp_json_decode_object(&DOCUMENT_SHAPE, 0, json, &arena, &document);
    for (size_t row = 0; error == 0 && row < document.file_count; row += 1) {
        error = load_checked_file(progress, &document.files[row]);
    }
    rp_arena_clear(&arena);
    return error;
}
