#include "sim/base/process/temporary.h"

#include <dirent.h>
#include <limits.h>
#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "protocol/base/panic.h"

#define SLOT_COUNT 8

/* The table is global and fixed in size, because its readers can neither take arguments nor allocate. */
static struct slot {
    volatile sig_atomic_t
        owner;    /* The slot is free unless this is the id of the current process. */
    DIR *listing; /* NULL for a file. It is opened early, because opendir allocates. */
    char path[PATH_MAX];
} slots[SLOT_COUNT];

void process_temporary_remove_files(void)
{
    for (const struct slot *slot = slots; slot < slots + SLOT_COUNT; slot += 1) {
        if (slot->owner == getpid() && slot->listing == NULL) {
            (void)unlink(slot->path);
        }
    }
}

static void remove_all(void)
{
    process_temporary_remove_files();
    for (const struct slot *slot = slots; slot < slots + SLOT_COUNT; slot += 1) {
        if (slot->owner == getpid() && slot->listing != NULL) {
            rewinddir(slot->listing);
            for (const struct dirent *entry; (entry = readdir(slot->listing)) != NULL;) {
                (void)unlinkat(dirfd(slot->listing), entry->d_name,
                               0); /* This skips "." and "..". */
            }
            (void)rmdir(slot->path);
        }
    }
}

void process_temporary_add(const char *path)
{
    static bool has_handler;
    has_handler = has_handler || at_quick_exit(remove_all) == 0;
    struct slot *slot = slots;
    while (slot->owner == getpid()) {
        slot += 1;
        RP_ASSERT(slot < slots + SLOT_COUNT);
    }
    RP_ASSERT(strlen(path) < sizeof slot->path);
    memcpy(slot->path, path, strlen(path) + 1);
    slot->listing = opendir(path);
    slot->owner = getpid();
}

void process_temporary_forget(const char *path)
{
    for (struct slot *slot = slots; slot < slots + SLOT_COUNT; slot += 1) {
        if (slot->owner == getpid() && strcmp(slot->path, path) == 0) {
            slot->owner = 0;
            if (slot->listing != NULL) {
                (void)closedir(slot->listing);
            }
        }
    }
}
