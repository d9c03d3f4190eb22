/* Records, by inode, which file data and folder entries are unsynced, and derives what a power loss could leave at a
 * path. Each unsynced change may be lost independently of the others. The caller holds the lock of monitor.c.
 *
 * Not modelled: times, permissions, symbolic links, and a disk that tears a sector or ignores a sync. */
#ifndef REPLISIM_TESTS_PROTOCOL_UV_DURABILITY_UNSYNCED_H
#define REPLISIM_TESTS_PROTOCOL_UV_DURABILITY_UNSYNCED_H

#include <sys/types.h>

/* The bits of a set of possible states after a power loss. */
enum crash_state {
    CRASH_CURRENT = 1, /* what the path has now */
    CRASH_ABSENT = 2,
    CRASH_OLDER = 4, /* a complete earlier version */
    CRASH_TORN = 8,  /* incomplete data */
    CRASH_COMPLETE = CRASH_CURRENT | CRASH_OLDER,
    CRASH_ANY = CRASH_COMPLETE | CRASH_ABSENT | CRASH_TORN
};

struct inode;

/* Returns the record of a name, or NULL if the name does not exist. A file that is new to the model is unsynced. */
struct inode *unsynced_inode_at(int folder_fd, const char *name);
struct inode *unsynced_inode_of(int fd);
void unsynced_clear(void);

/* Records a change of a folder's entry. `former` is NULL if the name is new. */
void unsynced_change_entry(struct inode *folder, const char *name, struct inode *former);
/* Records a write. Only a write that replaces all data of a file within one sector is atomic. */
void unsynced_write(struct inode *file, off_t offset_bytes, size_t length_bytes);
void unsynced_resize(struct inode *file);
void unsynced_sync(struct inode *inode);
void unsynced_sync_folders(void);
/* Records a failed writeback. Linux marks the pages clean, so no later sync saves them unless they are written again.
 * A folder's entries stay unsynced until its next sync. */
void unsynced_lose_data(struct inode *inode);

bool unsynced_has_changes(const struct inode *inode);
/* Returns a set of enum crash_state for a path relative to the working directory, which counts as durable. */
unsigned unsynced_crash_states(const char *path);

#endif
