#include "sim/tools/live/volume/folder.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/memory.h"

/* O_NONBLOCK keeps a named pipe from blocking the run. */
#define SAFE_FLAGS     (O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)
#define FOLDER_FLAGS   (O_RDONLY | O_DIRECTORY | SAFE_FLAGS)
#define TEMPORARY_NAME ".replisim-put"

static void close_if_open(int fd)
{
    if (fd >= 0) {
        (void)close(fd);
    }
}

bool live_folder_is_confined(struct rp_view path)
{
    size_t begin = 0;
    for (size_t at = 0; at <= path.length_bytes; at += 1) {
        if (at == path.length_bytes || path.bytes[at] == '/') {
            if (at - begin <= 2 &&
                (at == begin || memcmp(path.bytes + begin, "..", at - begin) == 0)) {
                return false;
            }
            begin = at + 1;
        } else if (path.bytes[at] == '\0') {
            return false;
        }
    }
    return true;
}

/* Opens the folder that contains `*path`, and advances `*path` to its last component. */
static int open_parent(const char *root, const char **path, bool is_creating)
{
    const bool is_confined = live_folder_is_confined(rp_view_make(*path, strlen(*path)));
    int parent = is_confined ? open(root, FOLDER_FLAGS) : -1;
    for (const char *slash; parent >= 0 && (slash = strchr(*path, '/')) != NULL;) {
        char *name = sim_copy_view(rp_view_make(*path, (size_t)(slash - *path)));
        if (is_creating) {
            (void)mkdirat(parent, name, 0700);
        }
        const int child = openat(parent, name, FOLDER_FLAGS);
        (void)close(parent);
        free(name);
        parent = child;
        *path = slash + 1;
    }
    return parent;
}

int live_folder_open(const char *root, const char *path, int flags)
{
    const int parent = open_parent(root, &path, (flags & O_CREAT) != 0);
    const int fd = parent < 0 ? -1 : openat(parent, path, flags | SAFE_FLAGS, 0600);
    close_if_open(parent);
    return fd;
}

static bool write_content(int fd, const struct sim_content *content)
{
    for (uint64_t offset_bytes = 0; offset_bytes < content->length_bytes;) {
        struct rp_chunk chunk;
        sim_must_succeed(sim_content_read(content, offset_bytes, SIM_BODY_PIECE_BYTES, &chunk));
        const struct rp_view bytes = rp_chunk_view(chunk);
        const ssize_t written = write(fd, bytes.bytes, bytes.length_bytes);
        rp_block_release(chunk.block);
        if (written <= 0) {
            return false;
        }
        offset_bytes += (uint64_t)written;
    }
    return ftruncate(fd, (off_t)content->length_bytes) == 0;
}

static bool copy_times(int fd, const struct stat *status)
{
    const struct timespec times[2] = {status->st_atim, status->st_mtim};
    return futimens(fd, times) == 0;
}

bool live_folder_replace(const char *root, const char *path, const struct sim_content *content)
{
    const int parent = open_parent(root, &path, true);
    const int fd = openat(parent, TEMPORARY_NAME, O_WRONLY | O_CREAT | SAFE_FLAGS, 0600);
    const bool is_done = fd >= 0 && write_content(fd, content) &&
                         renameat(parent, TEMPORARY_NAME, parent, path) == 0;
    close_if_open(fd);
    close_if_open(parent);
    return is_done;
}

bool live_folder_overwrite(const char *root, const char *path, const struct sim_content *content)
{
    struct stat status;
    const int fd = live_folder_open(root, path, O_WRONLY);
    const bool is_done =
        fd >= 0 && fstat(fd, &status) == 0 && write_content(fd, content) && copy_times(fd, &status);
    close_if_open(fd);
    return is_done;
}

bool live_folder_remove(const char *root, const char *path)
{
    const int parent = open_parent(root, &path, false);
    const bool is_done = parent >= 0 && (unlinkat(parent, path, 0) == 0 || errno == ENOENT);
    close_if_open(parent);
    return is_done;
}

/* ---- Copies ---------------------------------------------------------------------------------- */

static bool copy_entry(int source_parent, const char *source_name, int target_parent,
                       const char *target_name);

static bool copy_children(int source, int target)
{
    DIR *folder = fdopendir(fcntl(source, F_DUPFD_CLOEXEC, 0));
    bool is_done = folder != NULL;
    for (const struct dirent *entry; is_done && (entry = readdir(folder)) != NULL;) {
        is_done = !live_folder_is_confined(rp_view_text(entry->d_name)) ||
                  copy_entry(source, entry->d_name, target, entry->d_name);
    }
    if (folder != NULL) {
        (void)closedir(folder);
    }
    return is_done;
}

static bool copy_bytes(int source, int target)
{
    ssize_t copied = 1;
    while (copied > 0) {
        copied = sendfile(target, source, NULL, (size_t)1 << 30);
    }
    return copied == 0;
}

/* Links, sockets and pipes are skipped. */
static bool copy_entry(int source_parent, const char *source_name, int target_parent,
                       const char *target_name)
{
    struct stat status;
    if (fstatat(source_parent, source_name, &status, AT_SYMLINK_NOFOLLOW) != 0) {
        return errno == ENOENT;
    }
    const bool is_folder = S_ISDIR(status.st_mode);
    if (!is_folder && !S_ISREG(status.st_mode)) {
        return true;
    }
    const mode_t mode = status.st_mode & 0777;
    if (is_folder && mkdirat(target_parent, target_name, mode) != 0) {
        return false;
    }
    const int flags = is_folder ? FOLDER_FLAGS : O_WRONLY | O_CREAT | O_EXCL | SAFE_FLAGS;
    const int source = openat(source_parent, source_name, O_RDONLY | SAFE_FLAGS);
    const int target = openat(target_parent, target_name, flags, mode);
    const bool is_done = source >= 0 && target >= 0 &&
                         (is_folder ? copy_children(source, target) : copy_bytes(source, target)) &&
                         copy_times(target, &status);
    close_if_open(source);
    close_if_open(target);
    return is_done;
}

bool live_folder_copy(const char *source, const char *target)
{
    return copy_entry(AT_FDCWD, source, AT_FDCWD, target);
}
