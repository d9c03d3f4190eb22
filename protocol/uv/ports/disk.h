/* Blocking system calls on the files below one folder, for worker threads. Names are relative to the folder,
 * NUL-terminated, and no symbolic link in them is followed. Functions return 0 or an errno. */
#ifndef REPLISIM_PROTOCOL_UV_PORTS_DISK_H
#define REPLISIM_PROTOCOL_UV_PORTS_DISK_H

#include <pthread.h>
#include <sys/types.h>

#include "protocol/base/buffer.h"
#include "protocol/ports.h"

struct disk {
    int root_fd;
    int stage_fd;                        /* DATA/.replisim/staging, locked by this process */
    bool is_memory;                      /* the file system is in memory and never blocks */
    struct disk_synced_folders *durable; /* owned */
};

#define DISK_PRIVATE ".replisim" /* reserved in the root; no object's name starts with it */

/* Durably creates a folder and its missing parents. The user chose this path, so links in it are followed. */
RP_MUST_USE int disk_make_folders(const char *folder);
/* Opens the data folder and creates what is missing. Returns EWOULDBLOCK if another process has locked it. */
RP_MUST_USE int disk_open(const char *folder, struct disk *disk_out);
void disk_close(struct disk *disk);
/* Calls `found` for each file that earlier processes left in the staging folder. */
void disk_for_each_staged_file(const struct disk *disk,
                               void (*found)(void *context, const char *name), void *context);

/* Closes the descriptor unless it is -1, and sets it to -1. */
void disk_close_fd(int *fd);
/* Returns true if the errno means that no such file can exist: a folder is missing, or a link is in the way. */
bool disk_errno_means_absent(int error);
/* Sets `is_present` to false if the name is missing, a folder or a link. */
RP_MUST_USE int disk_stat(const struct disk *disk, const char *name,
                          struct rp_store_stat *stat_out);
void disk_stat_fd(int fd, struct rp_store_stat *stat_out);
/* Opens a regular file; `flags` are as for open. O_CREAT also creates folders. ENOENT means absent. */
RP_MUST_USE int disk_open_file(const struct disk *disk, const char *name, int flags, int *fd_out,
                               struct rp_store_stat *stat_out);

/* Opens a file's parent folder, and sets `base_out` to the file's base name. If `is_made` is true, missing folders are
 * created, and every folder on the path is made durable. */
RP_MUST_USE int disk_open_parent_folder(const struct disk *disk, const char *name, bool is_made,
                                        int *fd_out, const char **base_out);
/* Removes a file durably, and any folders that become empty. ENOENT means absent, as for disk_stat. */
RP_MUST_USE int disk_remove(const struct disk *disk, const char *name);

/* Writes both pieces in order at `offset_bytes`, or at the end of the file if that is -1. After an error,
 * `written_out` may be less than their length. */
RP_MUST_USE int disk_write(int fd, off_t offset_bytes, const struct rp_view pieces[2],
                           size_t *written_out);
/* Reads fewer bytes than requested only at the end of the file. */
RP_MUST_USE int disk_read(int fd, uint64_t offset_bytes, uint8_t *bytes, size_t length_bytes,
                          size_t *read_out);

/* ---- disk_list.c ------------------------------------------------------------------------------- */

#define DISK_CACHED_FOLDERS_MAX 8u
#define DISK_CACHED_ENTRIES_MIN 100u /* smaller folders are cheap to read again */

/* The sorted entries of large folders in which recent pages ended. A listing removes a folder while it uses it. */
struct disk_list_cache {
    pthread_mutex_t mutex;
    struct disk_folder *folders[DISK_CACHED_FOLDERS_MAX]; /* owned; newest first, or NULL */
};

/* Frees the folders. No listing may be running. */
void disk_list_cache_clear(struct disk_list_cache *cache);

struct disk_list {
    struct disk_list_cache *cache; /* borrowed from the store */
    struct rp_view prefix, cursor;
    size_t item_max;
    bool is_dot_hidden; /* names that begin with a dot are skipped */
    /* The remaining members are results. */
    struct rp_arena arena;
    struct rp_buffer items; /* of struct rp_store_list_item, whose paths are in the arena */
    size_t item_count;
    bool has_more;
};

/* Reads the folders between the cursor and the last item, and no others. The caller clears arena and items. */
RP_MUST_USE int disk_list(const struct disk *disk, struct disk_list *list);

#endif
