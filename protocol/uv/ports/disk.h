/* Files below one folder: system calls that may block, for threads of their own. Names are relative to the folder, NUL
 * ends them, and no symbolic link in them is followed. Functions return 0 or an errno. */
#ifndef REPLISIM_PROTOCOL_UV_PORTS_DISK_H
#define REPLISIM_PROTOCOL_UV_PORTS_DISK_H

#include <sys/types.h>

#include "protocol/base/buffer.h"
#include "protocol/ports.h"

struct disk {
    int root_fd;
    int stage_fd;                 /* DATA/.replisim/staging, which this process alone has */
    bool is_memory;               /* it never makes anybody wait */
    struct disk_durable *durable; /* owned */
};

#define DISK_PRIVATE ".replisim" /* in the root: no object's name begins with it */

/* Makes a folder and those above it, durably, where they are missing. This part of a path is the user's, links included. */
RP_MUST_USE int disk_make_folders(const char *folder);
/* Makes what is missing. EWOULDBLOCK: another process has it. */
RP_MUST_USE int disk_open(const char *folder, struct disk *disk_out);
void disk_close(struct disk *disk);
/* The files that earlier lives left in the staging folder. */
void disk_each_staged(const struct disk *disk, void (*found)(void *context, const char *name),
                      void *context);

/* There can be no file of that name: there is no such folder, or a link in the way. */
bool disk_is_absence(int error);
/* Absent, a folder or a link: `is_present` is false. */
RP_MUST_USE int disk_stat(const struct disk *disk, const char *name,
                          struct rp_store_stat *stat_out);
void disk_describe(int fd, struct rp_store_stat *stat_out);
/* A regular file; `flags` as for open. With O_CREAT missing folders are made. ENOENT as disk_stat. */
RP_MUST_USE int disk_open_file(const struct disk *disk, const char *name, int flags, int *fd_out,
                               struct rp_store_stat *stat_out);

/* Opens the folder of a file; `base_out` is the rest of the name. With `is_made`, missing folders are made, and the names
 * of all folders on the way are durable. */
RP_MUST_USE int disk_open_folder_of(const struct disk *disk, const char *name, bool is_made,
                                    int *fd_out, const char **base_out);
/* Durable at once. Folders that become empty go too. ENOENT as disk_stat. */
RP_MUST_USE int disk_remove(const struct disk *disk, const char *name);

/* Writes all of `pieces` behind one another, at `offset_bytes`, or where the file ends (-1). `written_out` may be less on
 * an error. */
RP_MUST_USE int disk_write(int fd, off_t offset_bytes, const struct rp_view pieces[2],
                           size_t *written_out);
/* Fewer bytes than asked only at the end of the file. */
RP_MUST_USE int disk_read(int fd, uint64_t offset_bytes, uint8_t *bytes, size_t length_bytes,
                          size_t *read_out);

/* ---- disk_list.c ------------------------------------------------------------------------------- */

struct disk_list {
    struct rp_view prefix, cursor;
    size_t item_max;
    bool is_dot_hidden; /* names that begin with a dot are left out */
    /* Results: */
    struct rp_arena arena;
    struct rp_store_list_item *items; /* in the arena */
    size_t item_count;
    bool has_more;
};

/* Reads the folders between the cursor and the last item, and no others. The caller clears the arena. */
RP_MUST_USE int disk_list(const struct disk *disk, struct disk_list *list);

#endif
