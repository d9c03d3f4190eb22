/* Paths, lists of paths, and the contents of folders. */
#ifndef REPLISIM_SIM_BASE_PROCESS_PATH_H
#define REPLISIM_SIM_BASE_PROCESS_PATH_H

#include "sim/base/memory.h"

/* A list that is all zero is empty. It owns its paths. */
struct path_list {
    char **items;
    size_t count, capacity;
};
void path_list_add(struct path_list *list, const char *path); /* Copies the path. */
/* Sorts the paths from the index `first` on, bytewise. */
void path_list_sort(struct path_list *list, size_t first);
void path_list_clear(struct path_list *list);
/* Returns the sorted paths of a folder's entries, without "." and "..". Returns false with errno set after an error. */
bool path_list_folder(const char *folder, struct path_list *list_out);

/* Returns what follows the last slash, or the whole path. */
const char *path_name(const char *path);
/* These functions follow symbolic links. */
bool path_is_folder(const char *path);
bool path_is_file(const char *path);

#endif
