/* Copies the changes of real folders to simulated disks, as changes made by the node. inotify reports them at once,
 * and a periodic scan finds what inotify has missed. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/tools/live/volume/folder.h"
#include "sim/tools/live/volume/volume_internal.h"

#define SCAN_INTERVAL_MS 1000
/* A larger file is not read, and is mirrored with its size and arbitrary bytes. */
#define READ_BYTES_MAX (4 * SIM_LIVE_FILE_BYTES_MAX)
#define WATCHED_EVENTS                                                                             \
    (IN_CREATE | IN_MODIFY | IN_MOVED_TO | IN_MOVED_FROM | IN_DELETE | IN_ONLYDIR | IN_DONT_FOLLOW)

struct mirrored_file {
    struct rp_view path;
    uint64_t inode, size_bytes; /* these and `changed` identify the state that was last read */
    struct timespec changed;
    uint64_t scan_count; /* of the last scan that found the file */
    bool is_present, is_removal_pending;
    rp_time_ns removed_ns;
};

/* ---- One file -------------------------------------------------------------------------------- */

/* Returns true if new bytes under this path are a file that the pod's program has created from the data it was given.
 * Until such a file is registered, its writer may still change it. */
static bool is_created_by(const struct live_volumes *volumes, const struct sim_pod *pod,
                          struct rp_view path)
{
    const struct sim_version *latest = sim_truth_older(pod->world->truth, path, NULL);
    if (volumes->naming == LIVE_NAMING_BY_SCENARIO || strcmp(pod->role, "reader") == 0 ||
        sim_truth_file(pod->world->truth, path) != NULL) {
        return false;
    }
    return latest == NULL
               ? !sim_truth_was_put(pod->world->truth, path)
               : volumes->naming == LIVE_NAMING_BY_PROGRAM && latest->origin_pod == pod->number;
}

static bool has_sha256(const struct sim_content *content, struct rp_view sha256)
{
    char hex[RP_SHA256_HEX];
    sim_content_sha256(content, hex);
    return rp_view_equal(rp_view_make(hex, sizeof hex), sha256);
}

/* Stores the bytes in the mirror. A known version is stored by reference, and takes no memory. */
static void mirror_bytes(struct live_volume *volume, struct rp_view path, struct rp_chunk bytes)
{
    struct sim_pod *pod = sim_store_owner(volume->store);
    struct sim_world *world = pod->world;
    const struct sim_content *before = sim_store_content(volume->store, path);
    struct sim_content content;
    char hex[RP_SHA256_HEX];
    const struct rp_view sha256 = rp_view_make(hex, sizeof hex);
    sim_content_init(&content, world->bodies);
    sim_must_succeed(sim_content_append(&content, bytes));
    sim_content_sha256(&content, hex);
    if (before == NULL || !has_sha256(before, sha256)) {
        if (sim_truth_version(world->truth, path, sha256) == NULL && content.length_bytes != 0 &&
            is_created_by(volume->volumes, pod, path)) {
            const sim_body_key key = sim_bodies_literal(world->bodies, rp_chunk_view(bytes));
            const struct sim_flushed flushed = {path, sha256, key, content.length_bytes,
                                                .pod = pod};
            RP_ASSERT(sim_truth_flushed(world->truth, &flushed) == 0);
        }
        const struct sim_version *version = sim_truth_version(world->truth, path, sha256);
        if (version != NULL) {
            sim_content_set_body(&content, version->key, version->length_bytes);
            world->run->result.bytes_replicated +=
                version->origin_pod == pod->number ? 0 : version->length_bytes;
        }
        sim_store_mirror(volume->store, path, sha256, &content);
    }
    sim_content_clear(&content);
}

static void mirror_oversized(struct live_volume *volume, struct rp_view path, uint64_t size_bytes)
{
    struct sim_content content;
    sim_content_init(&content, volume->volumes->run->bodies);
    sim_content_set_body(&content, sim_body_key_make(0, path, 0, true), size_bytes);
    sim_store_mirror(volume->store, path, rp_view_text(""), &content);
    sim_content_clear(&content);
}

static void read_and_mirror(struct live_volume *volume, struct rp_view path, int fd,
                            size_t size_bytes)
{
    struct rp_block *block = NULL;
    uint8_t *bytes = NULL;
    size_t read_bytes = 0;
    sim_must_succeed(rp_block_new(sim_libc_alloc(), size_bytes, &block, &bytes));
    for (ssize_t count; (count = read(fd, bytes + read_bytes, size_bytes - read_bytes)) > 0;) {
        read_bytes += (size_t)count;
    }
    mirror_bytes(volume, path, rp_chunk_slice(rp_chunk_of(block), 0, read_bytes));
    rp_block_release(block);
}

static bool is_unchanged(const struct mirrored_file *file, const struct stat *status)
{
    return file->is_present && file->inode == status->st_ino &&
           file->size_bytes == (uint64_t)status->st_size &&
           file->changed.tv_sec == status->st_ctim.tv_sec &&
           file->changed.tv_nsec == status->st_ctim.tv_nsec;
}

static void notice_removal(struct live_volume *volume, struct mirrored_file *file)
{
    if (file != NULL && file->is_present) {
        file->is_present = false;
        file->is_removal_pending = volume->has_removals = true;
        file->removed_ns = sim_event_queue_now(volume->volumes->run->queue);
    }
}

static void apply_removal(struct live_volume *volume, struct mirrored_file *file)
{
    if (file->is_removal_pending) {
        file->is_removal_pending = false;
        sim_store_mirror(volume->store, file->path, rp_view_text(""), NULL);
    }
}

/* A write need not change the file's status within one tick of the kernel's clock, so `is_written` forces a read. */
static void mirror_file(struct live_volume *volume, const char *name, bool is_written)
{
    const struct rp_view path = rp_view_text(name);
    struct mirrored_file *file = rp_table_get(&volume->mirrored, path);
    if (file == NULL && sim_store_content(volume->store, path) == NULL &&
        !live_driver_is_data_file(volume->volumes->driver, name)) {
        return;
    }
    struct stat status;
    const int fd = live_folder_open(volume->files, name, O_RDONLY);
    if (fd < 0 || fstat(fd, &status) != 0 || !S_ISREG(status.st_mode)) {
        notice_removal(volume, file);
    } else if (file == NULL || is_written || !is_unchanged(file, &status)) {
        file = sim_arena_record(&volume->volumes->arena, &volume->mirrored, path, sizeof *file);
        apply_removal(volume, file);
        *file = (struct mirrored_file){file->path,     status.st_ino,      (uint64_t)status.st_size,
                                       status.st_ctim, volume->scan_count, .is_present = true};
        if (file->size_bytes > READ_BYTES_MAX) {
            mirror_oversized(volume, path, file->size_bytes);
        } else {
            read_and_mirror(volume, path, fd, (size_t)file->size_bytes);
        }
    }
    if (fd >= 0) {
        (void)close(fd);
    }
}

void live_mirror_apply_removals(struct live_volume *volume, rp_time_ns until_ns)
{
    if (!volume->has_removals) {
        return;
    }
    size_t cursor = 0;
    volume->has_removals = false;
    for (struct mirrored_file *file; (file = rp_table_next(&volume->mirrored, &cursor)) != NULL;) {
        if (file->removed_ns <= until_ns) {
            apply_removal(volume, file);
        }
        volume->has_removals |= file->is_removal_pending;
    }
}

/* ---- Scans ----------------------------------------------------------------------------------- */

static void watch_folder(struct live_volume *volume, const char *prefix)
{
    struct live_volumes *volumes = volume->volumes;
    char *path = sim_format("%s/%s", volume->files, prefix);
    const int watch = inotify_add_watch(volumes->inotify_fd, path, WATCHED_EVENTS);
    const bool is_gone = watch < 0 && (errno == ENOENT || errno == ENOTDIR);
    free(path);
    if (watch < 0 && !is_gone) {
        volumes->is_watch_missing = true;
        sim_world_warn(volumes->run->worlds[0], "A folder could not be watched with inotify, so "
                                                "changes of files were noticed up to 50 ms late.");
    }
    if (watch < 0) {
        return;
    }
    while (volumes->watches.count <= (size_t)watch) {
        (void)SIM_APPEND(volumes->watches);
    }
    struct watched_folder *folder = &volumes->watches.items[watch];
    if (folder->volume != volume || strcmp(folder->prefix, prefix) != 0) {
        *folder = (struct watched_folder){volume, sim_arena_text(&volumes->arena, prefix)};
    }
}

static void scan_folder(struct live_volume *volume, int fd, const char *prefix);

static void scan_entry(struct live_volume *volume, int parent, const char *prefix, const char *name)
{
    struct stat status;
    if (!live_folder_is_confined(rp_view_text(name)) ||
        strlen(prefix) + strlen(name) > RP_PATH_BYTES_MAX ||
        fstatat(parent, name, &status, AT_SYMLINK_NOFOLLOW) != 0) {
        return;
    }
    char *path = sim_format("%s%s%s", prefix, name, S_ISDIR(status.st_mode) ? "/" : "");
    struct mirrored_file *file = rp_table_get(&volume->mirrored, rp_view_text(path));
    if (S_ISDIR(status.st_mode)) {
        scan_folder(volume, openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC),
                    path);
    } else if (file != NULL && is_unchanged(file, &status)) {
        file->scan_count = volume->scan_count;
    } else {
        mirror_file(volume, path, false);
    }
    free(path);
}

/* Takes over `fd`, which may be negative. The folder is watched before it is listed, so no new file is missed. */
static void scan_folder(struct live_volume *volume, int fd, const char *prefix)
{
    DIR *folder = fd < 0 ? NULL : fdopendir(fd);
    if (folder == NULL) {
        return;
    }
    watch_folder(volume, prefix);
    for (const struct dirent *entry; (entry = readdir(folder)) != NULL;) {
        scan_entry(volume, fd, prefix, entry->d_name);
    }
    (void)closedir(folder);
}

void live_mirror_scan(struct live_volume *volume)
{
    size_t cursor = 0;
    volume->scan_count += 1;
    scan_folder(volume, open(volume->files, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC), "");
    for (struct mirrored_file *file; (file = rp_table_next(&volume->mirrored, &cursor)) != NULL;) {
        if (file->is_present && file->scan_count != volume->scan_count) {
            mirror_file(volume, (const char *)file->path.bytes, false);
        }
    }
}

/* A process that does not report, such as a paused one, has its removals mirrored here. */
static void on_scan_timer(uv_timer_t *timer)
{
    struct live_volumes *volumes = timer->data;
    const rp_time_ns now_ns = sim_event_queue_now(volumes->run->queue);
    live_mirror_poll(volumes);
    for (size_t index = 0; index < volumes->list.count; index += 1) {
        struct live_volume *volume = volumes->list.items[index];
        live_mirror_apply_removals(volume, now_ns < RP_NS_PER_S ? 0 : now_ns - RP_NS_PER_S);
        live_mirror_scan(volume);
    }
}

/* ---- inotify --------------------------------------------------------------------------------- */

static void scan_all(struct live_volumes *volumes)
{
    for (size_t index = 0; index < volumes->list.count; index += 1) {
        live_mirror_scan(volumes->list.items[index]);
    }
}

static void handle_event(struct live_volumes *volumes, const struct inotify_event *event)
{
    if ((event->mask & IN_Q_OVERFLOW) != 0) {
        scan_all(volumes);
    }
    if (event->len == 0 || (size_t)event->wd >= volumes->watches.count) {
        return;
    }
    const struct watched_folder folder = volumes->watches.items[event->wd];
    char *path = sim_format("%s%s", folder.prefix, event->name);
    if ((event->mask & IN_ISDIR) == 0) {
        if (strlen(path) <= RP_PATH_BYTES_MAX) {
            mirror_file(folder.volume, path, (event->mask & IN_MODIFY) != 0);
        }
    } else if ((event->mask & IN_MOVED_FROM) != 0) {
        live_mirror_scan(folder.volume);
    } else {
        char *prefix = sim_format("%s/", path);
        scan_folder(folder.volume,
                    live_folder_open(folder.volume->files, path, O_RDONLY | O_DIRECTORY), prefix);
        free(prefix);
    }
    free(path);
}

void live_mirror_poll(struct live_volumes *volumes)
{
    alignas(struct inotify_event) char buffer[16384];
    for (ssize_t length; (length = read(volumes->inotify_fd, buffer, sizeof buffer)) > 0;) {
        for (size_t at = 0; at < (size_t)length;) {
            const struct inotify_event *event = (const void *)(buffer + at);
            handle_event(volumes, event);
            at += sizeof *event + event->len;
        }
    }
    if (volumes->is_watch_missing) {
        scan_all(volumes);
    }
}

static void on_inotify(uv_poll_t *poll, int status, int events)
{
    (void)status;
    (void)events;
    live_mirror_poll(poll->data);
}

void live_mirror_start(struct live_volumes *volumes, uv_loop_t *loop)
{
    volumes->inotify_poll.data = volumes->scan_timer.data = volumes;
    RP_ASSERT(uv_timer_init(loop, &volumes->scan_timer) == 0);
    (void)uv_timer_start(&volumes->scan_timer, on_scan_timer, SCAN_INTERVAL_MS, SCAN_INTERVAL_MS);
    volumes->handle_count = 1;
    volumes->inotify_fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
    if (volumes->inotify_fd >= 0) {
        RP_ASSERT(uv_poll_init(loop, &volumes->inotify_poll, volumes->inotify_fd) == 0);
        (void)uv_poll_start(&volumes->inotify_poll, UV_READABLE, on_inotify);
        volumes->handle_count += 1;
    }
}
