#define _GNU_SOURCE /* O_PATH */
#include "protocol/uv/raft/raft_folder.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/statvfs.h>
#include <time.h>
#include <unistd.h>

#include "protocol/base/error.h"
#include "protocol/uv/ports/disk.h"

#define MEMBER_FORMAT "raft_id %016" PRIx64 "\nsession %" PRIu64 "\n"
#define MEMBER_SCAN   "raft_id %16" SCNx64 "\nsession %" SCNu64
#define MEMBER_BYTES  80
/* The file `synced` has a fixed length, so that one write replaces its content. */
#define SYNCED_FORMAT "%020" PRIu64 "\n"
#define SYNCED_BYTES  21
#define REMEDY                                                                                     \
    "Remove the folder %s: the node then joins as a new member, and the others send it their log"

__attribute__((format(printf, 2, 3))) static int fail(struct real_raft_folder *folder,
                                                      const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(folder->note, sizeof folder->note, format, arguments);
    va_end(arguments);
    return RP_ERR_IO;
}

static int set_syscall_error(struct real_raft_folder *folder, const char *call, const char *name)
{
    return fail(folder, "%s/%s: cannot %s: %s", folder->path, name, call, strerror(errno));
}

static bool has_file(const struct real_raft_folder *folder, const char *name)
{
    return faccessat(folder->fd, name, F_OK, 0) == 0;
}

static int open_file(const struct real_raft_folder *folder, const char *name, int flags)
{
    return openat(folder->fd, name, flags | O_CLOEXEC, 0600);
}

/* ---- The member ------------------------------------------------------------------------------- */

bool real_raft_folder_was_ever_used(const char *path)
{
    char name[PATH_MAX];
    return snprintf(name, sizeof name, "%s/member", path) < PATH_MAX && access(name, F_OK) == 0;
}

static bool write_durably(int fd, const char *text)
{
    const size_t length = strlen(text);
    return write(fd, text, length) == (ssize_t)length && fsync(fd) == 0;
}

static int sync_folder(struct real_raft_folder *folder)
{
    int fd = open(folder->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    bool is_synced = fd >= 0 && fsync(fd) == 0;
    if (fd >= 0) {
        close(fd);
    }
    return is_synced ? 0 : set_syscall_error(folder, "sync", ".");
}

static bool is_out_of_space(int error)
{
    return error == ENOSPC || error == EDQUOT;
}

/* Writes the file `member`, with a new raft id if that is 0. Otherwise the file is overwritten in place, which needs no
 * free space. If that fails on a full copy-on-write volume, only the wall clock keeps session numbers increasing. */
static int write_member_file(struct real_raft_folder *folder, struct rp_random_port random)
{
    const bool is_new = folder->raft_id == 0;
    while (folder->raft_id == 0) {
        random.fill(random.state, RP_RANDOM_NONCE, (uint8_t *)&folder->raft_id,
                    sizeof folder->raft_id);
    }
    char text[MEMBER_BYTES];
    (void)snprintf(text, sizeof text, MEMBER_FORMAT, folder->raft_id, folder->session);
    int fd = is_new ? open_file(folder, "member.new", O_WRONLY | O_CREAT | O_TRUNC)
                    : open_file(folder, "member", O_WRONLY);
    bool is_written = fd >= 0 && (write_durably(fd, text) || (!is_new && is_out_of_space(errno)));
    if (fd >= 0) {
        is_written = close(fd) == 0 && is_written;
    }
    if (!is_written || (is_new && renameat(folder->fd, "member.new", folder->fd, "member") != 0)) {
        return set_syscall_error(folder, "write", "member");
    }
    return sync_folder(folder); /* an earlier process may have ended right after its rename */
}

/* Returns false only if the folder is known to have neither a log segment nor a snapshot. */
static bool may_have_entries(const struct real_raft_folder *folder)
{
    DIR *listing = opendir(folder->path);
    if (listing == NULL) {
        return true;
    }
    bool is_found = false;
    errno = 0;
    for (const struct dirent *item; !is_found && (item = readdir(listing)) != NULL;) {
        is_found = strchr(item->d_name, '-') != NULL; /* open-1, 0...1-0...9, snapshot-1-9-7 */
    }
    is_found = is_found || errno != 0;
    closedir(listing);
    return is_found;
}

/* Removes the term and the vote, which belong to the former raft id. */
static int remove_metadata(struct real_raft_folder *folder)
{
    static const char *const NAMES[] = {"metadata1", "metadata2"};
    for (size_t row = 0; row < sizeof NAMES / sizeof NAMES[0]; row += 1) {
        if (unlinkat(folder->fd, NAMES[row], 0) != 0 && errno != ENOENT) {
            return set_syscall_error(folder, "remove", NAMES[row]);
        }
    }
    return 0;
}

/* Reads the raft id and the session from the file `member`. */
static int parse_member_file(struct real_raft_folder *folder, int fd)
{
    char text[MEMBER_BYTES];
    ssize_t length = read(fd, text, sizeof text - 1);
    if (length < 0) {
        return set_syscall_error(folder, "read", "member");
    }
    text[length] = 0;
    if (sscanf(text, MEMBER_SCAN, &folder->raft_id, &folder->session) != 2 ||
        folder->raft_id == 0) {
        return fail(folder, "%s/member is damaged. " REMEDY, folder->path, folder->path);
    }
    return 0;
}

bool real_raft_folder_is_empty(const struct real_raft_folder *folder)
{
    return !may_have_entries(folder) && folder->synced_index == 0;
}

static int load_raft_id(struct real_raft_folder *folder)
{
    int fd = open_file(folder, "member", O_RDONLY);
    if (fd >= 0) {
        int error = parse_member_file(folder, fd);
        close(fd);
        /* A full volume may fail to store a new id. */
        if (error != 0 || !real_raft_folder_is_empty(folder) || folder->was_full) {
            return error;
        }
        error = remove_metadata(folder);
        if (error != 0) {
            return error;
        }
        folder->raft_id = 0; /* peers could not tell the copies of a folder without a log apart */
    } else if (errno != ENOENT) {
        return set_syscall_error(folder, "open", "member");
    } else if (has_file(folder, "metadata1") || has_file(folder, "metadata2")) {
        return fail(folder, "%s/member is missing, but there is a log. " REMEDY, folder->path,
                    folder->path);
    }
    return 0;
}

/* ---- The last durable index ------------------------------------------------------------------- */

static int write_synced_index(struct real_raft_folder *folder, uint64_t index)
{
    char text[SYNCED_BYTES + 1];
    (void)snprintf(text, sizeof text, SYNCED_FORMAT, index);
    /* A full volume may leave an older index in this file. That only weakens the detection of lost log entries. */
    if (pwrite(folder->synced_fd, text, SYNCED_BYTES, 0) != SYNCED_BYTES &&
        !(is_out_of_space(errno) &&
          (index >= folder->synced_index || ftruncate(folder->synced_fd, 0) == 0))) {
        return set_syscall_error(folder, "write", "synced");
    }
    folder->synced_index = index;
    return 0;
}

static int read_synced_index(struct real_raft_folder *folder)
{
    char text[SYNCED_BYTES + 1] = "";
    char *end = text;
    ssize_t length = pread(folder->synced_fd, text, SYNCED_BYTES, 0);
    if (length < 0) {
        return set_syscall_error(folder, "read", "synced");
    }
    if (length == 0) { /* a new folder */
        return write_synced_index(folder, 0);
    }
    folder->synced_index = length == SYNCED_BYTES ? strtoull(text, &end, 10) : 0;
    if (end != text + SYNCED_BYTES - 1) {
        return fail(folder, "%s/synced is damaged. " REMEDY, folder->path, folder->path);
    }
    return 0;
}

static int open_and_lock_synced_file(struct real_raft_folder *folder)
{
    folder->fd = open(folder->path, O_PATH | O_DIRECTORY | O_CLOEXEC);
    folder->synced_fd = folder->fd < 0 ? -1 : open_file(folder, "synced", O_RDWR | O_CREAT);
    if (folder->synced_fd < 0) {
        return set_syscall_error(folder, "open", "synced");
    }
    /* Some network file systems do not support locks. */
    if (flock(folder->synced_fd, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
        return fail(folder, "%s is in use by another process", folder->path);
    }
    return 0;
}

int real_raft_folder_raise_synced_index(struct real_raft_folder *folder, uint64_t index)
{
    return index > folder->synced_index ? write_synced_index(folder, index) : 0;
}

int real_raft_folder_lower_synced_index(struct real_raft_folder *folder, uint64_t index)
{
    if (index >= folder->synced_index) {
        return 0;
    }
    int error = write_synced_index(folder, index);
    if (error == 0 && fdatasync(folder->synced_fd) != 0) {
        error = set_syscall_error(folder, "sync", "synced");
    }
    return error;
}

int real_raft_folder_check_last_index(struct real_raft_folder *folder, uint64_t last_index)
{
    if (last_index < folder->synced_index) {
        return fail(folder,
                    "%s: the log ends at entry %" PRIu64 ", but %" PRIu64
                    " were stored: its newest file is damaged. " REMEDY,
                    folder->path, last_index, folder->synced_index, folder->path);
    }
    return write_synced_index(folder, last_index);
}

/* ---- Space ------------------------------------------------------------------------------------ */

bool real_raft_folder_is_full(const struct real_raft_folder *folder)
{
    struct statvfs volume;
    return fstatvfs(folder->synced_fd, &volume) == 0 && volume.f_blocks > 0 &&
           (uint64_t)volume.f_bavail * volume.f_frsize < REAL_RAFT_SEGMENT_BYTES;
}

void real_raft_folder_reserve_space(const struct real_raft_folder *folder, uint64_t size_bytes)
{
    int fd = open_file(folder, "reserve", O_WRONLY | O_CREAT);
    if (fd < 0) {
        return;
    }
    bool has_room = size_bytes > 0 || ftruncate(fd, 0) != 0;
    for (uint64_t at = 0; has_room && at < size_bytes; at += REAL_RAFT_RESERVE_BYTES) {
        has_room = posix_fallocate(fd, (off_t)at, REAL_RAFT_RESERVE_BYTES) == 0;
    }
    close(fd);
}

void real_raft_folder_free_one_block(const struct real_raft_folder *folder)
{
    if (ftruncate(folder->synced_fd, 0) == 0) {
        (void)fsync(folder->synced_fd);
    }
}

/* ---- Files of the library --------------------------------------------------------------------- */

/* libraft names a closed log segment by its first and its last index. */
static bool segment_ends_before(const char *name, uint64_t index)
{
    const size_t digit_count = 16;
    const char *last = name + digit_count + 1;
    return strspn(name, "0123456789") == digit_count && name[digit_count] == '-' &&
           strspn(last, "0123456789") == digit_count && last[digit_count] == 0 &&
           strtoull(last, NULL, 10) < index;
}

int real_raft_folder_remove_old_segments(struct real_raft_folder *folder, uint64_t snapshot_index)
{
    DIR *listing = opendir(folder->path);
    if (listing == NULL) {
        return set_syscall_error(folder, "list", ".");
    }
    int error = 0;
    errno = 0;
    for (const struct dirent *item; error == 0 && (item = readdir(listing)) != NULL;) {
        if (segment_ends_before(item->d_name, snapshot_index) &&
            unlinkat(dirfd(listing), item->d_name, 0) != 0) {
            error = set_syscall_error(folder, "remove", item->d_name);
        }
    }
    error = error == 0 && errno != 0 ? set_syscall_error(folder, "list", ".") : error;
    closedir(listing);
    return error != 0 ? error : sync_folder(folder);
}

/* ---- Creation and shutdown -------------------------------------------------------------------- */

/* Returns the wall clock in milliseconds or `stored` + 1, whichever is higher, because peers reject a session number
 * that goes down. The clock covers a volume restored from a backup; `stored` covers a clock set back. */
static uint64_t next_session_number(uint64_t stored)
{
    struct timespec now;
    const bool has_time = clock_gettime(CLOCK_REALTIME, &now) == 0 && now.tv_sec > 0;
    const uint64_t now_ms =
        has_time ? (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000 : 0;
    return now_ms > stored ? now_ms : stored + 1;
}

int real_raft_folder_open(struct real_raft_folder *folder, const char *path,
                          struct rp_random_port random)
{
    memset(folder, 0, sizeof *folder);
    folder->path = path;
    int error = disk_make_folders(path);
    if (error != 0) {
        return fail(folder, "%s: cannot create the folder: %s", path, strerror(error));
    }
    error = open_and_lock_synced_file(folder);
    if (error == 0) {
        folder->was_full = real_raft_folder_is_full(folder);
        real_raft_folder_reserve_space(folder, 0);
        error = read_synced_index(folder);
    }
    if (error == 0) {
        error = load_raft_id(folder);
    }
    if (error == 0) {
        folder->session = next_session_number(folder->session);
        error = write_member_file(folder, random);
    }
    if (error != 0) {
        real_raft_folder_close(folder);
    }
    return error;
}

void real_raft_folder_close(struct real_raft_folder *folder)
{
    disk_close_fd(&folder->synced_fd);
    disk_close_fd(&folder->fd);
}
