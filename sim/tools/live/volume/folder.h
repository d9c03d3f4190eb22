/* File operations that stay below a root folder. No symbolic link below the root is followed. */
#ifndef REPLISIM_SIM_LIVE_VOLUME_FOLDER_H
#define REPLISIM_SIM_LIVE_VOLUME_FOLDER_H

#include "sim/ports/store/body.h"

/* Returns true if the path is relative, and has no NUL byte and no component that is empty, "." or "..". */
bool live_folder_is_confined(struct rp_view path);

/* Works like open(2) on a confined path. O_CREAT also creates the missing parent folders. */
int live_folder_open(const char *root, const char *path, int flags);
/* Replaces or creates a file in one step. Returns false on an error. */
bool live_folder_replace(const char *root, const char *path, const struct sim_content *content);
/* Overwrites an existing file, which keeps its inode and its times. Returns false on an error. */
bool live_folder_overwrite(const char *root, const char *path, const struct sim_content *content);
bool live_folder_remove(const char *root, const char *path);

/* Copies the folders and regular files of `source`, with their modes and times, to the new folder `target`. */
bool live_folder_copy(const char *source, const char *target);

#endif
