#include "sim/base/process/path.h"

#include <dirent.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "sim/base/builder.h"

void path_list_add(struct path_list *list, const char *path)
{
    *SIM_APPEND(*list) = sim_copy_text(path);
}

static int compare_paths(const void *left, const void *right)
{
    return strcmp(*(char *const *)left, *(char *const *)right);
}

void path_list_sort(struct path_list *list, size_t first)
{
    if (list->count > first) {
        qsort((void *)(list->items + first), list->count - first, sizeof *list->items,
              compare_paths);
    }
}

void path_list_clear(struct path_list *list)
{
    for (size_t i = 0; i < list->count; i++) {
        free(list->items[i]);
    }
    free((void *)list->items);
    *list = (struct path_list){0};
}

bool path_list_folder(const char *folder, struct path_list *list_out)
{
    *list_out = (struct path_list){0};
    DIR *listing = opendir(folder);
    if (listing == NULL) {
        return false;
    }
    const char *slash = path_name(folder)[0] == '\0' ? "" : "/";
    for (const struct dirent *entry; (entry = readdir(listing)) != NULL;) {
        if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0) {
            *SIM_APPEND(*list_out) = sim_format("%s%s%s", folder, slash, entry->d_name);
        }
    }
    (void)closedir(listing);
    path_list_sort(list_out, 0);
    return true;
}

const char *path_name(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash == NULL ? path : slash + 1;
}

bool path_is_folder(const char *path)
{
    struct stat about;
    return stat(path, &about) == 0 && S_ISDIR(about.st_mode);
}

bool path_is_file(const char *path)
{
    struct stat about;
    return stat(path, &about) == 0 && S_ISREG(about.st_mode);
}
