/* Lists files page by page, in bytewise order of their full paths. To get that order, each folder's entries are sorted
 * with a slash appended to the names of subfolders: "a-b/x" comes before "a/x". */
#define _DEFAULT_SOURCE /* d_type */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "protocol/uv/ports/disk.h"

/* Returns true if `path`, or for a folder (with a final slash) any name below it, may belong on this page. */
static bool may_match_list_page(const struct disk_list *list, struct rp_view path)
{
    bool is_folder = path.bytes[path.length_bytes - 1] == '/';
    if (is_folder) {
        return (rp_view_starts_with(path, list->prefix) ||
                rp_view_starts_with(list->prefix, path)) &&
               (rp_view_compare(path, list->cursor) > 0 || rp_view_starts_with(list->cursor, path));
    }
    return rp_view_starts_with(path, list->prefix) && rp_view_compare(path, list->cursor) > 0;
}

static int compare_paths(const void *left, const void *right)
{
    return rp_view_compare(*(const struct rp_view *)left, *(const struct rp_view *)right);
}

static bool is_ignored_name(const char *name, bool is_root)
{
    return strcmp(name, ".") == 0 || strcmp(name, "..") == 0 ||
           (is_root && strcmp(name, DISK_PRIVATE) == 0);
}

/* Some file systems do not report an entry's type. Links and devices are ignored. */
static unsigned char dirent_type_of(int folder_fd, const struct dirent *entry)
{
    struct stat found;
    if (entry->d_type != DT_UNKNOWN) {
        return entry->d_type;
    }
    if (fstatat(folder_fd, entry->d_name, &found, AT_SYMLINK_NOFOLLOW) != 0) {
        return DT_UNKNOWN;
    }
    return S_ISDIR(found.st_mode) ? DT_DIR : S_ISREG(found.st_mode) ? DT_REG : DT_UNKNOWN;
}

static int collect_dirent_path(struct disk_list *list, struct rp_view folder, int folder_fd,
                               const struct dirent *entry, struct rp_buffer *paths)
{
    unsigned char kind = dirent_type_of(folder_fd, entry);
    size_t name_bytes = strlen(entry->d_name);
    size_t length_bytes = folder.length_bytes + name_bytes + (kind == DT_DIR);
    if ((kind != DT_DIR && kind != DT_REG) ||
        (kind == DT_REG && list->is_dot_hidden && entry->d_name[0] == '.')) {
        return 0;
    }
    uint8_t *bytes = rp_arena_allocate(&list->arena, length_bytes);
    if (bytes == NULL) {
        return ENOMEM;
    }
    rp_view_copy(bytes, folder);
    memcpy(bytes + folder.length_bytes, entry->d_name, name_bytes);
    bytes[length_bytes - 1] = kind == DT_DIR ? '/' : bytes[length_bytes - 1];
    struct rp_view path = rp_view_make(bytes, length_bytes);
    return may_match_list_page(list, path) &&
                   rp_buffer_append(paths, rp_view_make(&path, sizeof path)) != 0
               ? ENOMEM
               : 0;
}

/* Reads the relevant paths of a folder, sorts them, and closes the folder. */
static int read_folder(struct disk_list *list, struct rp_view folder, int folder_fd,
                       struct rp_buffer *paths)
{
    DIR *entries = fdopendir(folder_fd);
    if (entries == NULL) {
        int error = errno;
        (void)close(folder_fd);
        return error;
    }
    int error = 0;
    errno = 0;
    for (const struct dirent *entry = readdir(entries); entry != NULL && error == 0;
         entry = readdir(entries)) {
        if (!is_ignored_name(entry->d_name, folder.length_bytes == 0)) {
            error = collect_dirent_path(list, folder, folder_fd, entry, paths);
        }
        errno = 0;
    }
    error = error != 0 ? error : errno;
    (void)closedir(entries);
    if (paths->length_bytes > 0) {
        qsort(paths->bytes, paths->length_bytes / sizeof(struct rp_view), sizeof(struct rp_view),
              compare_paths);
    }
    return error;
}

static int add_file_to_page(struct disk_list *list, int folder_fd, struct rp_view path,
                            const char *base)
{
    struct stat found;
    int error = fstatat(folder_fd, base, &found, AT_SYMLINK_NOFOLLOW) == 0 ? 0 : errno;
    if (error != 0 || !S_ISREG(found.st_mode)) {
        return disk_errno_means_absent(error) ? 0 : error; /* the file may have been removed */
    }
    if (list->item_count == list->item_max) {
        list->has_more = true;
        return 0;
    }
    const struct rp_store_list_item item = {
        .path = path,
        .size_bytes = (uint64_t)found.st_size,
        .mtime_unix_ns =
            (int64_t)found.st_mtim.tv_sec * (int64_t)RP_NS_PER_S + found.st_mtim.tv_nsec,
    };
    error = rp_buffer_append(&list->items, rp_view_make(&item, sizeof item));
    list->item_count = list->items.length_bytes / sizeof item;
    return error != 0 ? ENOMEM : 0;
}

static int open_folder_to_list(const struct disk *disk, struct rp_view folder, int *fd_out)
{
    char name[4096];
    const char *base;
    if (folder.length_bytes >= sizeof name) {
        return ENAMETOOLONG; /* no file in this folder can be opened */
    }
    rp_view_copy(name, folder);
    name[folder.length_bytes] = 0;
    return disk_open_parent_folder(disk, name, false, fd_out, &base);
}

static int visit_file(const struct disk *disk, struct disk_list *list, struct rp_view folder,
                      struct rp_view path, int *folder_fd)
{
    char base[256];
    size_t length = path.length_bytes - folder.length_bytes;
    memcpy(base, path.bytes + folder.length_bytes, length); /* a file name has at most 255 bytes */
    base[length] = 0;
    int error = *folder_fd < 0 ? open_folder_to_list(disk, folder, folder_fd) : 0;
    return error == 0 ? add_file_to_page(list, *folder_fd, path, base) : error;
}

/* Lists `folder`, whose name is "" or ends with a slash. Its descriptor is closed while subfolders are read, as trees
 * can be deep. */
static int list_folder(const struct disk *disk, struct disk_list *list, struct rp_view folder)
{
    struct rp_buffer paths;
    int fd = -1;
    rp_buffer_init(&paths, list->arena.alloc, SIZE_MAX);
    int error = open_folder_to_list(disk, folder, &fd);
    error = error != 0 ? error : read_folder(list, folder, fd, &paths);
    fd = -1;
    const struct rp_view *path = (const struct rp_view *)(const void *)paths.bytes;
    size_t left = paths.length_bytes / sizeof *path; /* if 0, `path` is NULL */
    for (; left > 0 && error == 0 && !list->has_more; left -= 1, path += 1) {
        if (path->bytes[path->length_bytes - 1] == '/') {
            disk_close_fd(&fd);
            error = list_folder(disk, list, *path);
        } else {
            error = visit_file(disk, list, folder, *path, &fd);
        }
    }
    disk_close_fd(&fd);
    rp_buffer_clear(&paths);
    return disk_errno_means_absent(error) ? 0 : error; /* removed meanwhile */
}

int disk_list(const struct disk *disk, struct disk_list *list)
{
    struct rp_view folder = list->prefix;
    while (folder.length_bytes > 0 && folder.bytes[folder.length_bytes - 1] != '/') {
        folder.length_bytes -= 1;
    }
    return list_folder(disk, list, folder);
}
