#define _GNU_SOURCE /* O_PATH */
#include "tests/protocol/uv/durability/unsynced.h"

#include <check.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define SECTOR_BYTES 512

struct entry_change {
    struct entry_change *next;
    struct inode *former;
    char name[NAME_MAX + 1];
};

struct inode {
    struct inode *next;
    ino_t number;
    int fd; /* keeps the file system from reusing the number */
    bool is_folder, has_lost_data;
    off_t size_bytes;             /* after the last recorded call */
    unsigned data_risks;          /* CRASH_OLDER and CRASH_TORN; 0 if the data is synced */
    struct entry_change *changes; /* owned */
};

static struct inode *inodes;

struct inode *unsynced_inode_at(int folder_fd, const char *name)
{
    struct stat found;
    if (fstatat(folder_fd, name, &found, 0) != 0) {
        return NULL;
    }
    for (struct inode *known = inodes; known != NULL; known = known->next) {
        if (known->number == found.st_ino) {
            return known;
        }
    }
    struct inode *inode = malloc(sizeof *inode);
    ck_assert_ptr_nonnull(inode);
    *inode = (struct inode){.next = inodes,
                            .number = found.st_ino,
                            .fd = openat(folder_fd, name, O_PATH),
                            .is_folder = S_ISDIR(found.st_mode),
                            .size_bytes = found.st_size,
                            .data_risks = S_ISDIR(found.st_mode) ? 0 : CRASH_TORN};
    inodes = inode;
    return inode;
}

struct inode *unsynced_inode_of(int fd)
{
    char name[32];
    (void)snprintf(name, sizeof name, "/proc/self/fd/%d", fd);
    return unsynced_inode_at(AT_FDCWD, name);
}

void unsynced_clear(void)
{
    unsynced_sync_folders();
    while (inodes != NULL) {
        struct inode *inode = inodes;
        inodes = inode->next;
        (void)close(inode->fd);
        free(inode);
    }
}

/* ---- Changes ---------------------------------------------------------------------------------- */

static off_t current_size(const struct inode *inode)
{
    struct stat found;
    ck_assert_int_eq(fstat(inode->fd, &found), 0);
    return found.st_size;
}

void unsynced_change_entry(struct inode *folder, const char *name, struct inode *former)
{
    struct entry_change *change = malloc(sizeof *change);
    ck_assert_ptr_nonnull(change);
    *change = (struct entry_change){.next = folder->changes, .former = former};
    (void)snprintf(change->name, sizeof change->name, "%s", name);
    folder->changes = change;
}

void unsynced_write(struct inode *file, off_t offset_bytes, size_t length_bytes)
{
    const bool replaces_all = offset_bytes == 0 && (off_t)length_bytes >= file->size_bytes;
    const bool is_atomic = replaces_all && file->size_bytes > 0 && length_bytes <= SECTOR_BYTES;
    file->data_risks |= is_atomic ? CRASH_OLDER : CRASH_TORN;
    file->has_lost_data = file->has_lost_data && !replaces_all;
    file->size_bytes = current_size(file);
}

void unsynced_resize(struct inode *file)
{
    file->data_risks |= CRASH_TORN;
    file->size_bytes = current_size(file);
    file->has_lost_data = file->has_lost_data && file->size_bytes > 0;
}

void unsynced_sync(struct inode *inode)
{
    while (inode->changes != NULL) {
        struct entry_change *change = inode->changes;
        inode->changes = change->next;
        free(change);
    }
    if (!inode->is_folder && !inode->has_lost_data) {
        inode->data_risks = 0;
        inode->size_bytes = current_size(inode);
    }
}

void unsynced_sync_folders(void)
{
    for (struct inode *inode = inodes; inode != NULL; inode = inode->next) {
        if (inode->is_folder) {
            unsynced_sync(inode);
        }
    }
}

void unsynced_lose_data(struct inode *inode)
{
    inode->has_lost_data = inode->data_risks != 0;
}

/* ---- Queries ---------------------------------------------------------------------------------- */

/* An unexpected size reveals a write through a call that is not wrapped, such as fwrite. */
static unsigned data_risks_of(const struct inode *inode)
{
    const bool is_resized = !inode->is_folder && current_size(inode) != inode->size_bytes;
    return inode->data_risks | (is_resized ? CRASH_TORN : 0);
}

bool unsynced_has_changes(const struct inode *inode)
{
    return inode->changes != NULL || data_risks_of(inode) != 0;
}

/* Resolves `path` through each inode that its next component has named since the folder's last sync. */
static unsigned states_below(const struct inode *inode, const char *path,
                             const struct inode *current)
{
    if (inode == NULL) {
        return CRASH_ABSENT;
    }
    if (path[0] == '\0') {
        return data_risks_of(inode) | (inode == current ? CRASH_CURRENT : CRASH_OLDER);
    }
    char name[NAME_MAX + 1];
    const size_t length = strcspn(path, "/");
    const char *rest = path + length + (path[length] == '/');
    (void)snprintf(name, sizeof name, "%.*s", (int)length, path);
    unsigned states = states_below(unsynced_inode_at(inode->fd, name), rest, current);
    for (const struct entry_change *change = inode->changes; change != NULL;
         change = change->next) {
        if (strcmp(change->name, name) == 0) {
            states |= states_below(change->former, rest, current);
        }
    }
    return states;
}

unsigned unsynced_crash_states(const char *path)
{
    return states_below(unsynced_inode_at(AT_FDCWD, "."), path, unsynced_inode_at(AT_FDCWD, path));
}
