/* Lists files page by page, in bytewise order of their full paths. To get that order, each folder's entries are sorted
 * with a slash appended to the names of subfolders: "a-b/x" comes before "a/x".
 *
 * If a page ends in a large folder, the sorted entries are cached for the next page. They are used only while the
 * folder's change time is the same, so a page is the same with and without the cache. A folder that changes
 * between two pages is read again. */
#define _DEFAULT_SOURCE /* d_type */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "protocol/uv/ports/disk.h"

/* The entries of a folder that match a prefix and follow a cursor. */
struct disk_folder {
    struct rp_arena arena; /* holds the bytes of all views */
    struct rp_view name, prefix, cursor;
    struct rp_buffer paths; /* of struct rp_view, sorted */
    struct stat stat;       /* taken before the entries were read */
    bool is_cacheable;
};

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

static int collect_dirent_path(const struct disk_list *list, struct disk_folder *folder,
                               int folder_fd, const struct dirent *entry)
{
    unsigned char kind = dirent_type_of(folder_fd, entry);
    size_t name_bytes = strlen(entry->d_name);
    size_t length_bytes = folder->name.length_bytes + name_bytes + (kind == DT_DIR);
    if ((kind != DT_DIR && kind != DT_REG) ||
        (kind == DT_REG && list->is_dot_hidden && entry->d_name[0] == '.')) {
        return 0;
    }
    uint8_t *bytes = rp_arena_allocate(&folder->arena, length_bytes);
    if (bytes == NULL) {
        return ENOMEM;
    }
    rp_view_copy(bytes, folder->name);
    memcpy(bytes + folder->name.length_bytes, entry->d_name, name_bytes);
    bytes[length_bytes - 1] = kind == DT_DIR ? '/' : bytes[length_bytes - 1];
    struct rp_view path = rp_view_make(bytes, length_bytes);
    return may_match_list_page(list, path) &&
                   rp_buffer_append(&folder->paths, rp_view_make(&path, sizeof path)) != 0
               ? ENOMEM
               : 0;
}

/* Reads the relevant paths of a folder, sorts them, and closes the folder. */
static int read_folder(const struct disk_list *list, struct disk_folder *folder, int folder_fd)
{
    struct rp_buffer *paths = &folder->paths;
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
        if (!is_ignored_name(entry->d_name, folder->name.length_bytes == 0)) {
            error = collect_dirent_path(list, folder, folder_fd, entry);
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

static void free_folder(struct disk_folder *folder)
{
    if (folder != NULL) {
        rp_buffer_clear(&folder->paths);
        rp_arena_clear(&folder->arena);
        rp_release(folder->paths.alloc, folder);
    }
}

void disk_list_cache_clear(struct disk_list_cache *cache)
{
    for (size_t slot = 0; slot < DISK_CACHED_FOLDERS_MAX; slot += 1) {
        free_folder(cache->folders[slot]);
    }
}

/* Removes and returns a folder that has all entries that this page needs, or returns NULL. It may be outdated. */
static struct disk_folder *take_cached_folder(const struct disk_list *list, struct rp_view name)
{
    struct disk_folder *taken = NULL;
    (void)pthread_mutex_lock(&list->cache->mutex);
    for (size_t slot = 0; slot < DISK_CACHED_FOLDERS_MAX && taken == NULL; slot += 1) {
        struct disk_folder *folder = list->cache->folders[slot];
        if (folder != NULL && rp_view_equal(folder->name, name) &&
            rp_view_equal(folder->prefix, list->prefix) &&
            rp_view_compare(folder->cursor, list->cursor) <= 0) {
            taken = folder;
            list->cache->folders[slot] = NULL;
        }
    }
    (void)pthread_mutex_unlock(&list->cache->mutex);
    return taken;
}

/* Inserts a folder at the front. Returns the oldest one if the cache was full, or else NULL. */
static struct disk_folder *cache_folder(struct disk_list_cache *cache, struct disk_folder *folder)
{
    (void)pthread_mutex_lock(&cache->mutex);
    for (size_t slot = 0; slot < DISK_CACHED_FOLDERS_MAX && folder != NULL; slot += 1) {
        struct disk_folder *older = cache->folders[slot];
        cache->folders[slot] = folder;
        folder = older;
    }
    (void)pthread_mutex_unlock(&cache->mutex);
    return folder;
}

static int64_t to_ns(struct timespec time)
{
    return (int64_t)time.tv_sec * (int64_t)RP_NS_PER_S + time.tv_nsec;
}

/* Returns true if the folder's next change must alter its change time. That time advances in ticks of up to 10 ms, or
 * of up to 2 s on a file system that stores whole seconds. */
static bool is_change_detectable(const struct stat *found)
{
    struct timespec now;
    const int64_t margin_ns = found->st_ctim.tv_nsec == 0 ? 3 * RP_NS_PER_S : 20 * RP_NS_PER_MS;
    return clock_gettime(CLOCK_REALTIME, &now) == 0 &&
           to_ns(now) - to_ns(found->st_ctim) > margin_ns;
}

/* Gets a folder's entries from the cache or the disk, and closes `fd`. The caller frees them, also after an error. */
static int load_folder(const struct disk_list *list, struct rp_view name, int fd,
                       struct disk_folder **folder_out)
{
    struct stat found = {0};
    const bool is_cacheable = fstat(fd, &found) == 0 && is_change_detectable(&found);
    struct disk_folder *folder = *folder_out = take_cached_folder(list, name);
    if (folder != NULL && folder->stat.st_dev == found.st_dev &&
        folder->stat.st_ino == found.st_ino &&
        to_ns(folder->stat.st_ctim) == to_ns(found.st_ctim)) {
        (void)close(fd);
        return 0;
    }
    free_folder(folder);
    folder = *folder_out = rp_allocate(list->arena.alloc, sizeof *folder);
    if (folder != NULL) {
        *folder = (struct disk_folder){.stat = found, .is_cacheable = is_cacheable};
        rp_arena_init(&folder->arena, list->arena.alloc);
        rp_buffer_init(&folder->paths, list->arena.alloc, SIZE_MAX);
    }
    if (folder == NULL || rp_arena_copy(&folder->arena, name, &folder->name) != 0 ||
        rp_arena_copy(&folder->arena, list->prefix, &folder->prefix) != 0 ||
        rp_arena_copy(&folder->arena, list->cursor, &folder->cursor) != 0) {
        (void)close(fd);
        return ENOMEM;
    }
    return read_folder(list, folder, fd);
}

/* Returns the index of the first of the sorted paths that may belong on this page. */
static size_t find_page_start(const struct disk_list *list, const struct rp_view *paths,
                              size_t count)
{
    size_t low = 0, high = count;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        if (may_match_list_page(list, paths[middle])) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    return low;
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
    struct rp_store_list_item item = {
        .size_bytes = (uint64_t)found.st_size,
        .mtime_unix_ns = to_ns(found.st_mtim),
    };
    if (rp_arena_copy(&list->arena, path, &item.path) != 0) {
        return ENOMEM;
    }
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

/* Lists the folder `name`, which is "" or ends with a slash. Its descriptor is closed while subfolders are read, as
 * trees can be deep. */
static int list_folder(const struct disk *disk, struct disk_list *list, struct rp_view name)
{
    struct disk_folder *folder = NULL;
    int fd = -1;
    int error = open_folder_to_list(disk, name, &fd);
    error = error != 0 ? error : load_folder(list, name, fd, &folder);
    fd = -1;
    const struct rp_view *paths = error == 0 ? (const void *)folder->paths.bytes : NULL;
    const size_t count = error == 0 ? folder->paths.length_bytes / sizeof *paths : 0;
    size_t index = find_page_start(list, paths, count);
    for (; index < count && error == 0 && !list->has_more; index += 1) {
        const struct rp_view path = paths[index];
        if (path.bytes[path.length_bytes - 1] == '/') {
            disk_close_fd(&fd);
            error = list_folder(disk, list, path);
        } else {
            error = visit_file(disk, list, name, path, &fd);
        }
    }
    disk_close_fd(&fd);
    if (list->has_more && count >= DISK_CACHED_ENTRIES_MIN && folder->is_cacheable) {
        folder = cache_folder(list->cache, folder);
    }
    free_folder(folder);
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
