/* The disk operations and the hashing of the store's jobs. */
#define _GNU_SOURCE /* sync_file_range, renameat2 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "protocol/base/error.h"
#include "protocol/uv/ports/store_internal.h"
#include "protocol/wire/path.h"

static int store_error_from_errno(int system_error)
{
    switch (system_error) {
    case 0: return 0;
    case ENOSPC:
    case EDQUOT:
    case EFBIG: return RP_ERR_NO_SPACE;
    case ENOMEM: return RP_ERR_NOMEM;
    case ENOENT: return RP_ERR_NOT_FOUND;
    case EISDIR:
    case ENOTEMPTY:
    case EEXIST: return RP_ERR_INVALID; /* a folder has that name */
    default: return disk_errno_means_absent(system_error) ? RP_ERR_INVALID : RP_ERR_IO;
    }
}

static void record_job_errno(struct store_job *job, int system_error)
{
    if (system_error != 0 && job->error == 0) {
        job->system_error = system_error;
        job->error = store_error_from_errno(system_error);
    }
}

/* ---- Staging objects ---------------------------------------------------------------------------- */

/* The file is closed here, on the worker thread, because closing frees its space. */
static void unlink_staging_file(const struct disk *disk, struct store_file *stage)
{
    disk_close_fd(&stage->fd);
    if (stage->has_file) {
        (void)unlinkat(disk->stage_fd, stage->stage_name, 0);
        stage->has_file = false;
    }
}

static int open_staging_file(const struct disk *disk, struct store_file *stage)
{
    int flags = O_WRONLY | O_CREAT | O_CLOEXEC | (stage->size_bytes == 0 ? O_TRUNC : 0);
    if (stage->fd < 0) {
        stage->fd = openat(disk->stage_fd, stage->stage_name, flags, 0666);
        stage->has_file = stage->has_file || stage->fd >= 0;
    }
    return stage->fd >= 0 ? 0 : errno;
}

/* Writes the file's buffered bytes and then `chunk`, and reports how much of the chunk was written. */
static int write_buffer_and_chunk(const struct disk *disk, struct store_file *file,
                                  struct rp_chunk chunk, size_t *taken_out)
{
    size_t written = 0;
    int error = file->kind == STORE_FILE_STAGE ? open_staging_file(disk, file) : 0;
    if (error == 0) {
        struct rp_view pieces[2] = {rp_view_make(file->held, file->held_bytes),
                                    rp_chunk_view(chunk)};
        off_t offset_bytes = file->kind == STORE_FILE_STAGE ? (off_t)file->size_bytes : -1;
        error = disk_write(file->fd, offset_bytes, pieces, &written);
    }
    size_t held = written < file->held_bytes ? written : file->held_bytes;
    if (held > 0) {
        memmove(file->held, file->held + held, file->held_bytes - held);
        file->held_bytes -= held;
    }
    file->size_bytes += written;
    *taken_out = written - held;
    return error;
}

/* Writes as much of the chunk as the disk accepts. The job fails only if no byte was written. */
static void run_write(const struct disk *disk, struct store_job *job)
{
    int error = write_buffer_and_chunk(disk, job->file, job->chunk, &job->taken_bytes);
    record_job_errno(job, job->taken_bytes > 0 ? 0 : error);
}

/* Opens a staging file that an earlier process left, in order to continue it. */
static void run_stage_open(const struct disk *disk, struct store_job *job)
{
    struct store_file *stage = job->file;
    struct rp_store_stat stat = {0};
    stage->fd = openat(disk->stage_fd, stage->stage_name, O_WRONLY | O_CLOEXEC);
    if (stage->fd >= 0) {
        disk_stat_fd(stage->fd, &stat);
    }
    record_job_errno(job, stage->fd < 0 && errno != ENOENT ? errno : 0);
    stage->size_bytes = stat.size_bytes;
}

static void run_remove(const struct disk *disk, struct store_job *job)
{
    for (struct store_file *stage = job->leftovers; stage != NULL; stage = stage->next) {
        unlink_staging_file(disk, stage);
    }
    if (job->kind == STORE_JOB_REMOVE) {
        record_job_errno(job, disk_remove(disk, job->name));
    }
}

/* ---- Publishing ---------------------------------------------------------------------------------- */

/* A memory file system has nothing to sync. */
static int sync_fd(const struct disk *disk, int fd)
{
    return disk->is_memory || fsync(fd) == 0 ? 0 : errno;
}

/* Hands the bytes to the kernel. If other files are published too, this starts their writeback, so that the first
 * sync does part of the others' work. */
static void write_bytes_for_publish(const struct disk *disk, struct store_job *job)
{
    size_t taken = 0;
    record_job_errno(job, write_buffer_and_chunk(disk, job->file, (struct rp_chunk){0}, &taken));
    bool has_others = job->previous != NULL || job->next != NULL;
    if (job->error == 0 && has_others && !disk->is_memory) {
        (void)sync_file_range(job->file->fd, 0, 0, SYNC_FILE_RANGE_WRITE);
    }
}

/* Renames the staged file into its folder. If the file system can swap two names, the replaced version is kept in the
 * staging folder until the target folder is synced, so that the rename can be undone. */
static int rename_staged_into_folder(const struct disk *disk, int folder_fd, const char *base,
                                     struct store_job *job)
{
    struct store_file *stage = job->file;
    struct stat former;
    bool is_new = fstatat(folder_fd, base, &former, AT_SYMLINK_NOFOLLOW) != 0;
    if (is_new && errno != ENOENT) {
        return errno;
    }
    if (!is_new && S_ISREG(former.st_mode) &&
        renameat2(disk->stage_fd, stage->stage_name, folder_fd, base, RENAME_EXCHANGE) == 0) {
        job->landed = STORE_LANDED_SWAPPED;
    } else if (renameat(disk->stage_fd, stage->stage_name, folder_fd, base) == 0) {
        job->landed = is_new ? STORE_LANDED_NEW : STORE_LANDED_NO_UNDO;
        stage->has_file = false;
    } else {
        return errno;
    }
    return 0;
}

/* Syncs the folder for the jobs before `end`. If that fails, their renames are undone: a retry would assume that a file
 * it finds is durable, and a failed flush must not replace a confirmed file. */
static void sync_folder_or_undo_renames(const struct disk *disk,
                                        struct store_publish_folder *landing,
                                        const struct store_job *end)
{
    int error = landing->fd < 0 ? 0 : sync_fd(disk, landing->fd);
    for (struct store_job *job = landing->first; job != end && error != 0; job = job->next) {
        if (job->kind != STORE_JOB_PUBLISH) {
            continue;
        }
        const char *slash = strrchr(job->file->name, '/');
        const char *base = slash == NULL ? job->file->name : slash + 1;
        record_job_errno(job, error);
        if (job->landed == STORE_LANDED_NEW) {
            (void)unlinkat(landing->fd, base, 0);
        } else if (job->landed == STORE_LANDED_SWAPPED) {
            (void)renameat2(disk->stage_fd, job->file->stage_name, landing->fd, base,
                            RENAME_EXCHANGE);
        }
    }
}

static int open_publish_folder(const struct disk *disk, struct store_publish_folder *landing,
                               struct store_job *job, const char **base_out)
{
    const char *name = job->file->name;
    const char *slash = strrchr(name, '/');
    size_t folder_bytes = slash == NULL ? 0 : (size_t)(slash - name) + 1;
    if (landing->fd >= 0 && landing->folder_bytes == folder_bytes &&
        memcmp(landing->folder, name, folder_bytes) == 0) {
        *base_out = name + folder_bytes;
        return 0;
    }
    sync_folder_or_undo_renames(disk, landing, job);
    disk_close_fd(&landing->fd);
    landing->first = job;
    landing->folder_bytes = folder_bytes;
    memcpy(landing->folder, name, folder_bytes);
    return disk_open_parent_folder(disk, name, true, &landing->fd, base_out);
}

/* Moves the staged file into its folder. Retries, because the empty folder may be removed just before the file
 * arrives. */
static int rename_staged_with_retries(const struct disk *disk, struct store_publish_folder *landing,
                                      struct store_job *job)
{
    int error = ENOENT;
    for (int tries = 0; tries < 10 && error == ENOENT; tries += 1) {
        const char *base = NULL;
        error = open_publish_folder(disk, landing, job, &base);
        error = error != 0 ? error : rename_staged_into_folder(disk, landing->fd, base, job);
        if (error != 0) {
            sync_folder_or_undo_renames(disk, landing, job);
            disk_close_fd(&landing->fd);
        }
    }
    return error;
}

static void sync_and_rename_staged(const struct disk *disk, struct store_publish_folder *landing,
                                   struct store_job *job)
{
    struct store_file *stage = job->file;
    if (job->error == 0) {
        record_job_errno(job, sync_fd(disk, stage->fd));
    }
    if (job->error == 0) {
        record_job_errno(job, rename_staged_with_retries(disk, landing, job));
    }
    if (job->error == 0) {
        disk_stat_fd(stage->fd, &job->stat);
    }
}

static void publish_batch_files(const struct disk *disk, struct store_publish_folder *landing,
                                struct store_job *first)
{
    landing->first = first;
    for (struct store_job *job = first; job != NULL; job = job->next) {
        if (job->kind == STORE_JOB_PUBLISH) {
            sync_and_rename_staged(disk, landing, job);
        }
    }
    sync_folder_or_undo_renames(disk, landing, NULL);
    for (struct store_job *job = first; job != NULL; job = job->next) {
        if (job->kind == STORE_JOB_PUBLISH) {
            unlink_staging_file(disk, job->file);
        }
    }
}

/* ---- Plain files ---------------------------------------------------------------------------------- */

/* Sets `job->file` to the object under the job's name, or leaves it NULL and sets the job's error. */
static void open_stored_file(const struct disk *disk, struct store_job *job, int flags,
                             enum store_file_kind kind)
{
    struct rp_store_stat stat = {0};
    int fd = -1;
    record_job_errno(job, disk_open_file(disk, job->name, flags, &fd, &stat));
    if (job->error != 0) {
        return;
    }
    job->file = store_file_new(job->store->alloc, kind);
    if (job->file == NULL) {
        (void)close(fd);
        record_job_errno(job, ENOMEM);
        return;
    }
    job->file->fd = fd;
    job->file->size_bytes = stat.size_bytes;
}

static void run_file_open(const struct disk *disk, struct store_job *job)
{
    int flags = O_WRONLY | O_APPEND | (job->mode == RP_STAGE_TRUNCATE ? O_CREAT | O_TRUNC : 0);
    open_stored_file(disk, job, flags, STORE_FILE_PLAIN);
}

static int rename_file(const struct disk *disk, const char *from, const char *to)
{
    const char *from_base, *to_base;
    int from_fd, to_fd;
    int error = disk_open_parent_folder(disk, from, false, &from_fd, &from_base);
    if (error != 0) {
        return error;
    }
    error = disk_open_parent_folder(disk, to, true, &to_fd, &to_base);
    if (error == 0) {
        error = renameat(from_fd, from_base, to_fd, to_base) == 0 ? 0 : errno;
        (void)close(to_fd);
    }
    (void)close(from_fd);
    return error;
}

static void run_rename(const struct disk *disk, struct store_job *job)
{
    struct rp_store_stat before;
    record_job_errno(job, disk_stat(disk, job->name, &before));
    record_job_errno(job, before.is_present ? 0 : ENOENT);
    if (job->error == 0) {
        record_job_errno(job, rename_file(disk, job->name, job->second));
        record_job_errno(job, disk_stat(disk, job->second, &job->stat));
    }
}

/* ---- Reading -------------------------------------------------------------------------------------- */

static int read_block(const struct store_job *job, int fd, uint64_t offset_bytes,
                      size_t length_bytes, struct rp_chunk *chunk_out)
{
    struct rp_block *block = NULL;
    uint8_t *bytes = NULL;
    size_t got = 0;
    if (rp_block_new(job->store->alloc, length_bytes, &block, &bytes) != 0) {
        return ENOMEM;
    }
    int error = disk_read(fd, offset_bytes, bytes, length_bytes, &got);
    if (error != 0) {
        rp_block_release(block);
        return error;
    }
    *chunk_out = rp_chunk_slice(rp_chunk_of(block), 0, got);
    return 0;
}

/* Reads a small file into memory when it is opened, so that later reads need no worker thread. */
static int read_whole_file(const struct store_job *job, struct store_file *file)
{
    struct rp_chunk chunk;
    int error = read_block(job, file->fd, 0, (size_t)file->size_bytes, &chunk);
    if (error == 0) {
        file->whole = chunk.block;
        file->size_bytes = chunk.length_bytes;
        disk_close_fd(&file->fd);
    }
    return error;
}

/* A small file's chunk is in memory already. */
static void run_read(struct store_job *job)
{
    if (job->file->whole == NULL) {
        record_job_errno(
            job, read_block(job, job->file->fd, job->offset_bytes, job->length_bytes, &job->chunk));
    }
}

static void run_read_open(const struct disk *disk, struct store_job *job)
{
    open_stored_file(disk, job, O_RDONLY, STORE_FILE_READ);
    if (job->file != NULL && job->file->size_bytes > 0 &&
        job->file->size_bytes <= STORE_HELD_BYTES_MAX) {
        record_job_errno(job, read_whole_file(job, job->file));
    }
}

static void run_free_space_query(const struct disk *disk, struct store_job *job)
{
    struct statvfs found;
    if (fstatvfs(disk->root_fd, &found) == 0) {
        job->free_bytes = (uint64_t)found.f_bavail * found.f_frsize;
    } else {
        record_job_errno(job, errno);
    }
}

/* Stats a file. Like Arc's store, it may fail for a name below a regular file ("a/b" where "a" is a file). */
static void run_stat(const struct disk *disk, struct store_job *job)
{
    const char *base;
    int folder_fd = -1;
    record_job_errno(job, disk_stat(disk, job->name, &job->stat));
    if (job->stat.is_present || rp_path_is_stored_as_is(job->store->traits)) {
        return;
    }
    if (disk_open_parent_folder(disk, job->name, false, &folder_fd, &base) == ENOTDIR) {
        record_job_errno(job, ENOTDIR);
    }
    disk_close_fd(&folder_fd);
}

/* ---- Trips ----------------------------------------------------------------------------------------- */

static void run_disk_job(const struct disk *disk, struct store_job *job)
{
    switch (job->kind) {
    case STORE_JOB_STAT: run_stat(disk, job); break;
    case STORE_JOB_STAGE_OPEN: run_stage_open(disk, job); break;
    case STORE_JOB_WRITE: run_write(disk, job); break;
    case STORE_JOB_PUBLISH: write_bytes_for_publish(disk, job); break;
    case STORE_JOB_DISCARD: unlink_staging_file(disk, job->file); break;
    case STORE_JOB_REMOVE:
    case STORE_JOB_SWEEP: run_remove(disk, job); break;
    case STORE_JOB_FILE_OPEN: run_file_open(disk, job); break;
    case STORE_JOB_RENAME: run_rename(disk, job); break;
    case STORE_JOB_READ_OPEN: run_read_open(disk, job); break;
    case STORE_JOB_READ: run_read(job); break;
    case STORE_JOB_CLOSE: disk_close_fd(&job->file->fd); break;
    case STORE_JOB_LIST: record_job_errno(job, disk_list(disk, &job->list)); break;
    case STORE_JOB_SPACE: run_free_space_query(disk, job); break;
    case STORE_JOB_HASH: break;
    }
}

static void hash_transferred_bytes(const struct store_job *job)
{
    if (job->ahead != NULL && job->error == 0) {
        size_t length_bytes =
            job->kind == STORE_JOB_WRITE ? job->taken_bytes : job->chunk.length_bytes;
        rp_hash_ahead_run(job->ahead, rp_chunk_slice(job->chunk, 0, length_bytes));
    }
}

void store_job_batch_run(struct store_job_batch *trip, struct store_publish_folder *landing)
{
    for (struct store_job *job = trip->jobs.first; job != NULL; job = job->next) {
        run_disk_job(&trip->store->disk, job);
        hash_transferred_bytes(job);
    }
    publish_batch_files(&trip->store->disk, landing, trip->jobs.first);
}
