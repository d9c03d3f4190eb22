#define _GNU_SOURCE /* openat2 and O_PATH */
#include "protocol/uv/ports/disk.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/magic.h>
#include <linux/openat2.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "protocol/base/digest.h"
#include "protocol/base/table.h"

#define FOLDER_FLAGS  (O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
#define DURABLE_COUNT 1024u

/* A cache of the hashes of folders that this process has made durable. A slot collision only causes an extra sync. */
struct disk_synced_folders {
    _Atomic uint64_t keys[DURABLE_COUNT];
};

/* ---- Path resolution -------------------------------------------------------------------------- */

void disk_close_fd(int *fd)
{
    if (*fd >= 0) {
        (void)close(*fd);
        *fd = -1;
    }
}

/* Opens a name below the root. Returns -1 and sets errno, as openat does. */
static int open_beneath_root(int root_fd, const char *name, int flags)
{
    struct open_how how = {
        .flags = (uint64_t)(unsigned)(flags | O_CLOEXEC),
        .mode = (flags & O_CREAT) != 0 ? 0666 : 0,
        .resolve = RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS | RESOLVE_NO_MAGICLINKS,
    };
    return (int)syscall(SYS_openat2, root_fd, name, &how, sizeof how);
}

/* Opens the subfolder `part` and makes it durable. `key` is the hash of its full path. An existing folder may not be
 * durable yet: another thread may have just created it, or the sync after its creation failed, possibly in an earlier
 * process. On failure, returns -1 and sets errno, as openat does. */
static int open_folder_durably(const struct disk *disk, int parent_fd, const char *part,
                               uint64_t key)
{
    _Atomic uint64_t *known = &disk->durable->keys[key % DURABLE_COUNT];
    if (faccessat(parent_fd, part, F_OK, 0) != 0) {
        *known = 0;
        if (mkdirat(parent_fd, part, 0777) != 0 && errno != EEXIST) {
            return -1;
        }
    }
    if (*known != key && fsync(parent_fd) != 0) {
        return -1;
    }
    int fd = openat(parent_fd, part, FOLDER_FLAGS);
    *known = fd >= 0 ? key : 0;
    return fd;
}

/* Opens a path one component at a time, in order to create folders or on systems without openat2. */
static int open_path_by_components(const struct disk *disk, const char *folder, bool is_made,
                                   int *fd_out)
{
    int fd = openat(disk->root_fd, ".", FOLDER_FLAGS);
    for (const char *rest = folder; fd >= 0 && *rest != 0;) {
        char part[NAME_MAX + 1];
        size_t length = strcspn(rest, "/");
        if (length > NAME_MAX || (length == 2 && memcmp(rest, "..", 2) == 0)) {
            (void)close(fd);
            return length > NAME_MAX ? ENAMETOOLONG : EXDEV; /* the same errors as openat2 */
        }
        memcpy(part, rest, length);
        part[length] = 0;
        uint64_t key = rp_table_hash(rp_view_make(folder, (size_t)(rest - folder) + length));
        rest += length + (rest[length] == '/');
        int next_fd =
            is_made ? open_folder_durably(disk, fd, part, key) : openat(fd, part, FOLDER_FLAGS);
        int error = errno;
        (void)close(fd);
        errno = error;
        fd = next_fd;
    }
    *fd_out = fd;
    return fd >= 0 ? 0 : errno;
}

static int open_folder(const struct disk *disk, const char *folder, bool is_made, int *fd_out)
{
    uint64_t key = rp_table_hash(rp_view_text(folder));
    *fd_out = open_beneath_root(disk->root_fd, folder[0] == 0 ? "." : folder, FOLDER_FLAGS);
    if (*fd_out >= 0 && (!is_made || disk->durable->keys[key % DURABLE_COUNT] == key)) {
        return 0;
    }
    disk_close_fd(fd_out);
    /* ENOSYS and EPERM come from an old kernel or a sandbox. */
    return is_made || errno == ENOSYS || errno == EPERM
               ? open_path_by_components(disk, folder, is_made, fd_out)
               : errno;
}

int disk_open_parent_folder(const struct disk *disk, const char *name, bool is_made, int *fd_out,
                            const char **base_out)
{
    char folder[PATH_MAX];
    const char *slash = strrchr(name, '/');
    size_t length = slash == NULL ? 0 : (size_t)(slash - name);
    if (length >= sizeof folder) {
        return ENAMETOOLONG;
    }
    memcpy(folder, name, length);
    folder[length] = 0;
    *base_out = slash == NULL ? name : slash + 1;
    return open_folder(disk, folder, is_made, fd_out);
}

/* ---- Files ------------------------------------------------------------------------------------ */

void disk_stat_fd(int fd, struct rp_store_stat *stat_out)
{
    struct stat found;
    struct rp_mixer mixer;
    memset(stat_out, 0, sizeof *stat_out);
    if (fstat(fd, &found) != 0 || !S_ISREG(found.st_mode)) {
        return;
    }
    rp_mixer_begin(&mixer);
    rp_mixer_number(&mixer, (uint64_t)found.st_ino);
    rp_mixer_number(&mixer, (uint64_t)found.st_size);
    rp_mixer_number(&mixer, (uint64_t)found.st_ctim.tv_sec);
    rp_mixer_number(&mixer, (uint64_t)found.st_ctim.tv_nsec);
    rp_mixer_number(&mixer, (uint64_t)found.st_mtim.tv_sec);
    rp_mixer_number(&mixer, (uint64_t)found.st_mtim.tv_nsec);
    rp_mixer_finish(&mixer);
    stat_out->is_present = true;
    stat_out->size_bytes = (uint64_t)found.st_size;
    stat_out->identity = mixer.low;
    stat_out->mtime_unix_ns =
        (int64_t)found.st_mtim.tv_sec * (int64_t)RP_NS_PER_S + found.st_mtim.tv_nsec;
}

bool disk_errno_means_absent(int error)
{
    return error == ENOENT || error == ENOTDIR || error == ELOOP || error == ENAMETOOLONG ||
           error == EXDEV;
}

int disk_open_file(const struct disk *disk, const char *name, int flags, int *fd_out,
                   struct rp_store_stat *stat_out)
{
    const char *base;
    int folder_fd;
    flags |= O_NOFOLLOW | (flags == O_PATH ? 0 : O_NONBLOCK); /* opening a pipe would block */
    *fd_out = open_beneath_root(disk->root_fd, name, flags);
    int error = *fd_out >= 0 ? 0 : errno;
    if (error == ENOSYS || error == EPERM || (error == ENOENT && (flags & O_CREAT) != 0)) {
        error = disk_open_parent_folder(disk, name, (flags & O_CREAT) != 0, &folder_fd, &base);
        if (error == 0) {
            *fd_out = openat(folder_fd, base, flags | O_CLOEXEC, 0666);
            error = *fd_out >= 0 ? 0 : errno;
            (void)close(folder_fd);
        }
    }
    if (error != 0) {
        return disk_errno_means_absent(error) && (flags & O_CREAT) == 0 ? ENOENT : error;
    }
    disk_stat_fd(*fd_out, stat_out);
    if (!stat_out->is_present) {
        (void)close(*fd_out);
        return ENOENT;
    }
    return 0;
}

int disk_stat(const struct disk *disk, const char *name, struct rp_store_stat *stat_out)
{
    int fd;
    memset(stat_out, 0, sizeof *stat_out);
    int error = disk_open_file(disk, name, O_PATH, &fd, stat_out);
    if (error == 0) {
        (void)close(fd);
    }
    return error == ENOENT ? 0 : error;
}

/* Removes the folders above a name, from the innermost outwards, as long as they are empty. */
static void remove_empty_folders(const struct disk *disk, const char *name)
{
    char folder[PATH_MAX];
    const char *base;
    int above_fd;
    (void)snprintf(folder, sizeof folder, "%s", name);
    for (char *slash = strrchr(folder, '/'); slash != NULL; slash = strrchr(folder, '/')) {
        *slash = 0;
        if (disk_open_parent_folder(disk, folder, false, &above_fd, &base) != 0) {
            return;
        }
        bool is_removed = unlinkat(above_fd, base, AT_REMOVEDIR) == 0;
        (void)close(above_fd);
        if (!is_removed) {
            return;
        }
    }
}

int disk_remove(const struct disk *disk, const char *name)
{
    const char *base;
    struct stat found;
    int folder_fd;
    int error = disk_open_parent_folder(disk, name, false, &folder_fd, &base);
    if (error != 0) {
        return disk_errno_means_absent(error) ? ENOENT : error;
    }
    if (fstatat(folder_fd, base, &found, AT_SYMLINK_NOFOLLOW) != 0) {
        /* An earlier call may have unlinked the file, and failed to sync the folder. */
        error = disk_errno_means_absent(errno) && fsync(folder_fd) == 0 ? ENOENT : errno;
    } else if (!S_ISREG(found.st_mode)) {
        error = ENOENT;
    } else if (unlinkat(folder_fd, base, 0) != 0 || fsync(folder_fd) != 0) {
        error = errno;
    }
    (void)close(folder_fd);
    if (error == 0) {
        remove_empty_folders(disk, name);
    }
    return error;
}

/* ---- Bytes ------------------------------------------------------------------------------------ */

int disk_write(int fd, off_t offset_bytes, const struct rp_view pieces[2], size_t *written_out)
{
    size_t total = pieces[0].length_bytes + pieces[1].length_bytes;
    *written_out = 0;
    while (*written_out < total) {
        struct iovec left[2];
        size_t skipped = *written_out;
        for (int i = 0; i < 2; i += 1) {
            size_t skip = skipped < pieces[i].length_bytes ? skipped : pieces[i].length_bytes;
            left[i].iov_base = (void *)((uintptr_t)pieces[i].bytes + skip);
            left[i].iov_len = pieces[i].length_bytes - skip;
            skipped -= skip;
        }
        ssize_t written = offset_bytes < 0
                              ? writev(fd, left, 2)
                              : pwritev(fd, left, 2, offset_bytes + (off_t)*written_out);
        if (written < 0 && errno != EINTR) {
            return errno;
        }
        *written_out += written > 0 ? (size_t)written : 0;
    }
    return 0;
}

int disk_read(int fd, uint64_t offset_bytes, uint8_t *bytes, size_t length_bytes, size_t *read_out)
{
    *read_out = 0;
    while (*read_out < length_bytes) {
        ssize_t got = pread(fd, bytes + *read_out, length_bytes - *read_out,
                            (off_t)(offset_bytes + *read_out));
        if (got == 0) {
            return 0;
        }
        if (got < 0 && errno != EINTR) {
            return errno;
        }
        *read_out += got > 0 ? (size_t)got : 0;
    }
    return 0;
}

/* ---- The data folder -------------------------------------------------------------------------- */

/* Syncs the parent of a folder, which a killed process may have created. Skips a parent that cannot be synced: one
 * without read permission, or that of an existing folder on a read-only file system. */
static int sync_parent(const char *folder, bool is_new)
{
    char parent[PATH_MAX + 4];
    (void)snprintf(parent, sizeof parent, "%s/..", folder);
    int fd = open(parent, FOLDER_FLAGS);
    int error = (fd < 0 ? errno == EACCES : fsync(fd) == 0) ? 0 : errno;
    disk_close_fd(&fd);
    return !is_new && (error == EROFS || error == EINVAL) ? 0 : error;
}

int disk_make_folders(const char *folder)
{
    char path[PATH_MAX];
    int length = snprintf(path, sizeof path, "%s/", folder);
    if (length >= (int)sizeof path) {
        return ENAMETOOLONG;
    }
    for (char *slash = strchr(path + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        *slash = 0;
        const bool is_new = mkdir(path, 0777) == 0;
        int error = is_new || errno == EEXIST ? sync_parent(path, is_new) : errno;
        if (error != 0) {
            return error;
        }
        *slash = '/';
    }
    return 0;
}

int disk_open(const char *folder, struct disk *disk_out)
{
    struct statfs system;
    disk_out->stage_fd = -1;
    int error = disk_make_folders(folder);
    disk_out->root_fd = error != 0 ? -1 : open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (disk_out->root_fd < 0) {
        return error != 0 ? error : errno;
    }
    const bool is_new = faccessat(disk_out->root_fd, DISK_PRIVATE, F_OK, 0) != 0 && errno == ENOENT;
    disk_out->durable = calloc(1, sizeof *disk_out->durable);
    error = disk_out->durable == NULL
                ? ENOMEM
                : open_folder(disk_out, DISK_PRIVATE "/staging", true, &disk_out->stage_fd);
    /* Some network file systems cannot lock folders. */
    if (error == 0 && flock(disk_out->stage_fd, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
        error = EWOULDBLOCK;
    } else if (error == 0 && !is_new && syncfs(disk_out->root_fd) != 0) {
        error = errno; /* a killed process may have left unsynced renames in any folder */
    }
    disk_out->is_memory = fstatfs(disk_out->root_fd, &system) == 0 && system.f_type == TMPFS_MAGIC;
    if (error != 0) {
        disk_close(disk_out);
    }
    return error;
}

void disk_close(struct disk *disk)
{
    disk_close_fd(&disk->stage_fd);
    (void)close(disk->root_fd);
    free(disk->durable);
}

void disk_for_each_staged_file(const struct disk *disk,
                               void (*found)(void *context, const char *name), void *context)
{
    int fd = openat(disk->stage_fd, ".", FOLDER_FLAGS);
    DIR *entries = fd < 0 ? NULL : fdopendir(fd);
    if (entries == NULL) {
        return; /* leftover staging files stay on disk */
    }
    for (const struct dirent *entry = readdir(entries); entry != NULL; entry = readdir(entries)) {
        if (entry->d_name[0] != '.') {
            found(context, entry->d_name);
        }
    }
    (void)closedir(entries);
}
