/* Wraps the file system calls. Each wrapper gets its fault from monitor.c, and records its effect in unsynced.c. */
#define _GNU_SOURCE /* renameat2, syncfs, sync_file_range, O_PATH */
#undef _FORTIFY_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/magic.h>
#include <linux/openat2.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "tests/protocol/uv/durability/monitor.h"

/* CMakeLists.txt reads the names from the lines that begin with this macro. */
#define WRAP(type, name, ...)                                                                      \
    type __real_##name(__VA_ARGS__);                                                               \
    type __wrap_##name(__VA_ARGS__);                                                               \
    type __wrap_##name(__VA_ARGS__)

/* ---- Folder entries --------------------------------------------------------------------------- */

static void record_entry(struct call *call, int fd, const char *name, struct inode *former)
{
    char folder[PATH_MAX];
    const char *slash = strrchr(name, '/');
    const char *base = slash == NULL ? name : slash + 1;
    (void)snprintf(folder, sizeof folder, "%.*s.", (int)(base - name), name);
    unsynced_change_entry(unsynced_inode_at(fd, folder), base, former);
    call->has_changed_disk = true;
}

WRAP(int, mkdirat, int fd, const char *name, mode_t mode)
{
    struct call call;
    if (!monitor_enter(&call, CALL_MKDIR, fd, name)) {
        return __real_mkdirat(fd, name, mode);
    }
    const int result = call.error != 0 ? -1 : __real_mkdirat(fd, name, mode);
    if (result == 0) {
        record_entry(&call, fd, name, NULL);
    }
    return monitor_leave(&call, result);
}

WRAP(int, unlinkat, int fd, const char *name, int flags)
{
    struct call call;
    if (!monitor_enter(&call, CALL_REMOVE, fd, name)) {
        return __real_unlinkat(fd, name, flags);
    }
    struct inode *former = unsynced_inode_at(fd, name);
    const int result = call.error != 0 ? -1 : __real_unlinkat(fd, name, flags);
    if (result == 0) {
        record_entry(&call, fd, name, former);
    }
    return monitor_leave(&call, result);
}

WRAP(int, renameat2, int from_fd, const char *from, int to_fd, const char *to, unsigned flags)
{
    struct call call;
    if (!monitor_enter(&call, CALL_RENAME, to_fd, to)) {
        return __real_renameat2(from_fd, from, to_fd, to, flags);
    }
    if (flags != 0 && monitor_options()->is_old_kernel) {
        call.error = EINVAL;
    }
    struct inode *source = unsynced_inode_at(from_fd, from);
    struct inode *target = unsynced_inode_at(to_fd, to);
    const int result = call.error != 0 ? -1 : __real_renameat2(from_fd, from, to_fd, to, flags);
    if (result == 0) {
        record_entry(&call, from_fd, from, source);
        record_entry(&call, to_fd, to, target);
    }
    return monitor_leave(&call, result);
}

WRAP(int, linkat, int from_fd, const char *from, int to_fd, const char *to, int flags)
{
    struct call call;
    if (!monitor_enter(&call, CALL_RENAME, to_fd, to)) {
        return __real_linkat(from_fd, from, to_fd, to, flags);
    }
    const int result = call.error != 0 ? -1 : __real_linkat(from_fd, from, to_fd, to, flags);
    if (result == 0) {
        record_entry(&call, to_fd, to, NULL);
    }
    return monitor_leave(&call, result);
}

/* ---- Opening and closing ---------------------------------------------------------------------- */

static int finish_open(struct call *call, int fd, const char *name, int flags, bool is_new,
                       int result)
{
    if (result >= 0 && is_new) {
        record_entry(call, fd, name, NULL);
    }
    if (result >= 0 && (is_new || (flags & O_TRUNC) != 0)) {
        unsynced_resize(unsynced_inode_of(result));
        call->has_changed_disk = true;
    }
    return monitor_leave(call, result);
}

static bool would_create(int fd, const char *name, int flags)
{
    return (flags & O_CREAT) != 0 && unsynced_inode_at(fd, name) == NULL;
}

static bool needs_mode(int flags)
{
    return (flags & O_CREAT) != 0 || (flags & O_TMPFILE) == O_TMPFILE;
}

WRAP(int, openat, int fd, const char *name, int flags, ...)
{
    struct call call;
    va_list arguments;
    va_start(arguments, flags);
    const mode_t mode = needs_mode(flags) ? va_arg(arguments, mode_t) : 0;
    va_end(arguments);
    if (!monitor_enter(&call, CALL_OPEN, fd, name)) {
        return __real_openat(fd, name, flags, mode);
    }
    const bool is_new = would_create(fd, name, flags);
    const int result = call.error != 0 ? -1 : __real_openat(fd, name, flags, mode);
    return finish_open(&call, fd, name, flags, is_new, result);
}

/* Monitors openat2. Like libc's syscall, it reads six arguments, however many the caller has passed. */
__attribute__((no_sanitize("address"))) long __wrap_syscall(long number, ...);
/* NOLINTNEXTLINE(readability-redundant-declaration) */
WRAP(long, syscall, long number, ...)
{
    struct call call;
    void *words[6];
    va_list arguments;
    va_start(arguments, number);
    for (int index = 0; index < 6; index += 1) {
        words[index] = va_arg(arguments, void *);
    }
    va_end(arguments);
    const int fd = (int)(intptr_t)words[0];
    const char *name = words[1];
    if (number != SYS_openat2 || !monitor_enter(&call, CALL_OPEN, fd, name)) {
        return __real_syscall(number, words[0], words[1], words[2], words[3], words[4], words[5]);
    }
    if (monitor_options()->is_old_kernel) {
        call.error = ENOSYS;
    }
    const struct open_how *how = words[2];
    const bool is_new = would_create(fd, name, (int)how->flags);
    const long result = call.error != 0 ? -1 : __real_syscall(number, fd, name, how, words[3]);
    return finish_open(&call, fd, name, (int)how->flags, is_new, (int)result);
}

static bool is_writeback_error(const struct call *call)
{
    return call->error != 0 && call->error != EINTR && !call->is_killed;
}

/* A failed close releases the descriptor too. Its error is that of a delayed write, as on NFS. */
WRAP(int, close, int fd)
{
    struct call call;
    if ((fcntl(fd, F_GETFL) & O_ACCMODE) == O_RDONLY ||
        !monitor_enter(&call, CALL_CLOSE, fd, NULL)) {
        return __real_close(fd);
    }
    if (is_writeback_error(&call)) {
        unsynced_lose_data(unsynced_inode_of(fd));
    }
    const int result = __real_close(fd);
    return monitor_leave(&call, call.error != 0 ? -1 : result);
}

/* ---- Data ------------------------------------------------------------------------------------- */

static ssize_t write_half(int fd, const struct iovec *pieces, off_t offset)
{
    while (pieces->iov_len == 0) {
        pieces += 1;
    }
    const struct iovec half = {pieces->iov_base, (pieces->iov_len + 1) / 2};
    return pwritev2(fd, &half, 1, offset, 0);
}

/* An offset of -1 selects the file position. */
WRAP(ssize_t, pwritev2, int fd, const struct iovec *pieces, int count, off_t offset, int flags)
{
    struct call call;
    size_t length = 0;
    for (int index = 0; index < count; index += 1) {
        length += pieces[index].iov_len;
    }
    if (length == 0 || !monitor_enter(&call, CALL_WRITE, fd, NULL)) {
        return __real_pwritev2(fd, pieces, count, offset, flags);
    }
    if (call.error != 0) {
        return monitor_leave(&call, -1);
    }
    struct inode *file = unsynced_inode_of(fd);
    const bool stays_synced = (fcntl(fd, F_GETFL) & O_DSYNC) != 0 && !unsynced_has_changes(file);
    const ssize_t result = call.is_short ? write_half(fd, pieces, offset)
                                         : __real_pwritev2(fd, pieces, count, offset, flags);
    call.has_changed_disk = result > 0;
    if (result > 0) {
        unsynced_write(file, offset >= 0 ? offset : lseek(fd, 0, SEEK_CUR) - result, length);
    }
    if (stays_synced) {
        unsynced_sync(file);
    }
    return monitor_leave(&call, (int)result);
}

static int finish_resize(struct call *call, int fd, int result)
{
    if (result == 0) {
        unsynced_resize(unsynced_inode_of(fd));
        call->has_changed_disk = true;
    }
    return monitor_leave(call, result);
}

WRAP(int, ftruncate, int fd, off_t size)
{
    struct call call;
    if (!monitor_enter(&call, CALL_RESIZE, fd, NULL)) {
        return __real_ftruncate(fd, size);
    }
    return finish_resize(&call, fd, call.error != 0 ? -1 : __real_ftruncate(fd, size));
}

/* Extends the file without allocating its blocks, which would be slow. */
WRAP(int, posix_fallocate, int fd, off_t offset, off_t length)
{
    struct call call;
    struct stat found;
    if (fstat(fd, &found) != 0 || !monitor_enter(&call, CALL_RESIZE, fd, NULL)) {
        return __real_posix_fallocate(fd, offset, length);
    }
    const off_t size = offset + length > found.st_size ? offset + length : found.st_size;
    const int result = call.error != 0 ? -1 : __real_ftruncate(fd, size);
    return finish_resize(&call, fd, result) == 0 ? 0 : errno;
}

/* ---- Syncs ------------------------------------------------------------------------------------ */

WRAP(int, fsync, int fd)
{
    struct call call;
    const int flags = fcntl(fd, F_GETFL);
    if (flags < 0 || (flags & O_PATH) != 0) {
        return __real_fsync(fd); /* fails with EBADF */
    }
    if (!monitor_enter(&call, CALL_SYNC, fd, NULL)) {
        return 0;
    }
    struct inode *inode = unsynced_inode_of(fd);
    if (call.error == 0) {
        unsynced_sync(inode);
    } else if (is_writeback_error(&call) && unsynced_has_changes(inode)) {
        unsynced_lose_data(inode);
        monitor_sync_failed();
    }
    return monitor_leave(&call, call.error != 0 ? -1 : 0);
}

/* Counts only for folders, because syncfs does not report failed writes of data before Linux 5.8. */
WRAP(int, syncfs, int fd)
{
    struct call call;
    if (!monitor_enter(&call, CALL_SYNC, fd, NULL)) {
        return 0;
    }
    if (call.error == 0) {
        unsynced_sync_folders();
    } else if (is_writeback_error(&call)) {
        monitor_sync_failed();
    }
    return monitor_leave(&call, call.error != 0 ? -1 : 0);
}

/* Makes nothing durable. If it waits, it consumes an error that the next fsync would have reported. */
WRAP(int, sync_file_range, int fd, off_t offset, off_t length, unsigned flags)
{
    struct call call;
    if (!monitor_enter(&call, CALL_WRITEBACK, fd, NULL)) {
        return __real_sync_file_range(fd, offset, length, flags);
    }
    if (is_writeback_error(&call) && flags != SYNC_FILE_RANGE_WRITE) {
        unsynced_lose_data(unsynced_inode_of(fd));
    }
    return monitor_leave(&call, call.error != 0 ? -1 : 0);
}

/* ---- Calls that change nothing ---------------------------------------------------------------- */

static bool read_fails(int fd, const char *name)
{
    struct call call;
    return monitor_enter(&call, CALL_READ, fd, name) &&
           monitor_leave(&call, call.error != 0 ? -1 : 0) != 0;
}

WRAP(ssize_t, read, int fd, void *bytes, size_t length)
{
    return read_fails(fd, NULL) ? -1 : __real_read(fd, bytes, length);
}

WRAP(ssize_t, pread, int fd, void *bytes, size_t length, off_t offset)
{
    return read_fails(fd, NULL) ? -1 : __real_pread(fd, bytes, length, offset);
}

WRAP(int, fstatat, int fd, const char *name, struct stat *found, int flags)
{
    return read_fails(fd, name) ? -1 : __real_fstatat(fd, name, found, flags);
}

WRAP(int, faccessat, int fd, const char *name, int mode, int flags)
{
    return read_fails(fd, name) ? -1 : __real_faccessat(fd, name, mode, flags);
}

WRAP(DIR *, opendir, const char *name)
{
    return read_fails(AT_FDCWD, name) ? NULL : __real_opendir(name);
}

WRAP(struct dirent *, readdir, DIR *listing)
{
    return read_fails(dirfd(listing), NULL) ? NULL : __real_readdir(listing);
}

/* libraft asks about a file, and needs the real answer to choose how it writes. */
WRAP(int, fstatfs, int fd, struct statfs *found)
{
    if (read_fails(fd, NULL)) {
        return -1;
    }
    const int result = __real_fstatfs(fd, found);
    const long type = monitor_options()->file_system;
    if ((fcntl(fd, F_GETFL) & O_DIRECTORY) != 0) {
        found->f_type = type != 0 ? type : EXT4_SUPER_MAGIC;
    }
    return result;
}

WRAP(int, fstatvfs, int fd, struct statvfs *found)
{
    const int result = __real_fstatvfs(fd, found);
    found->f_blocks = 1u << 24;
    found->f_bavail = monitor_options()->is_full ? 0 : found->f_blocks;
    return result;
}

/* ---- Equivalent calls ------------------------------------------------------------------------- */

WRAP(int, open, const char *name, int flags, ...)
{
    va_list arguments;
    va_start(arguments, flags);
    const mode_t mode = needs_mode(flags) ? va_arg(arguments, mode_t) : 0;
    va_end(arguments);
    return __wrap_openat(AT_FDCWD, name, flags, mode);
}

WRAP(int, mkdir, const char *name, mode_t mode)
{
    return __wrap_mkdirat(AT_FDCWD, name, mode);
}

WRAP(int, unlink, const char *name)
{
    return __wrap_unlinkat(AT_FDCWD, name, 0);
}

WRAP(int, rmdir, const char *name)
{
    return __wrap_unlinkat(AT_FDCWD, name, AT_REMOVEDIR);
}

WRAP(int, renameat, int from_fd, const char *from, int to_fd, const char *to)
{
    return __wrap_renameat2(from_fd, from, to_fd, to, 0);
}

WRAP(int, rename, const char *from, const char *to)
{
    return __wrap_renameat2(AT_FDCWD, from, AT_FDCWD, to, 0);
}

WRAP(int, link, const char *from, const char *to)
{
    return __wrap_linkat(AT_FDCWD, from, AT_FDCWD, to, 0);
}

WRAP(ssize_t, pwritev, int fd, const struct iovec *pieces, int count, off_t offset)
{
    return __wrap_pwritev2(fd, pieces, count, offset, 0);
}

WRAP(ssize_t, writev, int fd, const struct iovec *pieces, int count)
{
    return __wrap_pwritev2(fd, pieces, count, -1, 0);
}

WRAP(ssize_t, pwrite, int fd, const void *bytes, size_t length, off_t offset)
{
    return __wrap_pwritev2(fd, &(struct iovec){(void *)(uintptr_t)bytes, length}, 1, offset, 0);
}

WRAP(ssize_t, write, int fd, const void *bytes, size_t length)
{
    return __wrap_pwrite(fd, bytes, length, -1);
}

WRAP(int, fdatasync, int fd)
{
    return __wrap_fsync(fd);
}
