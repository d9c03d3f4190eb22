#define _GNU_SOURCE /* needed for getdents64 */
#include "sim/base/process/temporary.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "protocol/base/panic.h"

#define SLOT_COUNT 8

/* The registered temporary paths. The table is global and fixed in size, because the signal and out-of-memory handlers
 * that read it can neither take arguments nor allocate. A slot is free unless `owner` is the current process id. */
static struct temporary_path_slot {
    volatile sig_atomic_t owner;
    char path[PATH_MAX];
} slots[SLOT_COUNT];

/* Removes a file or folder tree without following symlinks. It avoids opendir, which allocates. */
static void remove_tree(int parent, const char *name)
{
    if (strcmp(name, ".") == 0 || strcmp(name, "..") == 0 || unlinkat(parent, name, 0) == 0) {
        return;
    }
    if (errno == EISDIR) { /* A program may have made its folder read-only. */
        const int ignored = fchmodat(parent, name, 0700, 0);
        (void)ignored;
    }
    alignas(struct dirent64) char entries[2048];
    const int folder = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (folder >= 0) {
        for (ssize_t length; (length = getdents64(folder, entries, sizeof entries)) > 0;) {
            for (ssize_t at = 0; at < length;) {
                const struct dirent64 *entry = (const void *)(entries + at);
                remove_tree(folder, entry->d_name);
                at += entry->d_reclen;
            }
        }
        (void)close(folder);
    }
    (void)unlinkat(parent, name, AT_REMOVEDIR);
}

void process_temporary_remove_all(void)
{
    for (const struct temporary_path_slot *slot = slots; slot < slots + SLOT_COUNT; slot += 1) {
        if (slot->owner == getpid()) {
            remove_tree(AT_FDCWD, slot->path);
        }
    }
}

static void register_temporary_path(const char *path)
{
    static bool has_handler;
    has_handler = has_handler || at_quick_exit(process_temporary_remove_all) == 0;
    struct temporary_path_slot *slot = slots;
    while (slot->owner == getpid()) {
        slot += 1;
        RP_ASSERT(slot < slots + SLOT_COUNT);
    }
    RP_ASSERT(strlen(path) < sizeof slot->path);
    memcpy(slot->path, path, strlen(path) + 1);
    slot->owner = getpid();
}

sigset_t process_block_signals(void)
{
    sigset_t all, former;
    (void)sigfillset(&all);
    (void)sigprocmask(SIG_BLOCK, &all, &former);
    return former;
}

const char *process_temporary_root(void)
{
    const char *root = getenv("TMPDIR");
    return root != NULL && root[0] != '\0' ? root : "/tmp";
}

int process_temporary_file(char *pattern)
{
    const sigset_t former = process_block_signals(); /* A handler must find the new file. */
    const int file = mkstemp(pattern);
    if (file >= 0) {
        register_temporary_path(pattern);
    }
    (void)sigprocmask(SIG_SETMASK, &former, NULL);
    return file;
}

bool process_temporary_folder(char *pattern)
{
    const bool is_made = mkdtemp(pattern) != NULL;
    if (is_made) {
        register_temporary_path(pattern);
    }
    return is_made;
}

void process_temporary_forget(const char *path)
{
    for (struct temporary_path_slot *slot = slots; slot < slots + SLOT_COUNT; slot += 1) {
        if (slot->owner == getpid() && strcmp(slot->path, path) == 0) {
            slot->owner = 0;
        }
    }
}

void process_temporary_remove(const char *path)
{
    remove_tree(AT_FDCWD, path);
    process_temporary_forget(path);
}
