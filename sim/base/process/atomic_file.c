#include "sim/base/process/atomic_file.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/failure.h"
#include "sim/base/process/temporary.h"

static bool fail(const char *path, const char *what, struct sim_builder *error_out)
{
    return sim_fail(error_out, "%s: %s: %s", path, what, strerror(errno));
}

static size_t trimmed_length(const char *path)
{
    size_t length = strlen(path);
    while (length > 1 && path[length - 1] == '/') {
        length -= 1;
    }
    return length;
}

static bool copy_path(char target[ATOMIC_PATH_MAX], const char *path, struct sim_builder *error_out)
{
    size_t length = trimmed_length(path);
    if (length == 0 || length >= ATOMIC_PATH_MAX) {
        return sim_fail(error_out, "\"%.60s\": the path is empty or too long", path);
    }
    memcpy(target, path, length);
    target[length] = '\0';
    return true;
}

static mode_t current_umask(void)
{
    mode_t mask = umask(0);
    umask(mask);
    return mask;
}

/* ---- A file ---------------------------------------------------------------------------------- */

bool atomic_file_open(struct atomic_file *output, const char *path, struct sim_builder *error_out)
{
    struct stat about;
    output->file = NULL;
    if (!copy_path(output->path, path, error_out)) {
        return false;
    }
    if (stat(path, &about) == 0 && !S_ISREG(about.st_mode)) {
        return sim_fail(error_out, "%s: is not a regular file", path);
    }
    snprintf(output->temporary, sizeof output->temporary, "%s.XXXXXX", output->path);
    int handle = process_temporary_file(output->temporary);
    if (handle < 0) {
        return fail(path, "cannot be written", error_out);
    }
    fchmod(handle, 0666 & ~current_umask());
    output->file = sim_must(fdopen(handle, "w"));
    return true;
}

bool atomic_file_commit(struct atomic_file *output, struct sim_builder *error_out)
{
    process_temporary_forget(output->temporary);
    bool is_written = !ferror(output->file) && fflush(output->file) == 0;
    is_written = fclose(output->file) == 0 && is_written;
    output->file = NULL;
    if (!is_written || rename(output->temporary, output->path) != 0) {
        unlink(output->temporary);
        return fail(output->path, "cannot be written", error_out);
    }
    return true;
}

void atomic_file_drop(struct atomic_file *output)
{
    if (output->file != NULL) {
        fclose(output->file);
        output->file = NULL;
        process_temporary_remove(output->temporary);
    }
}

/* ---- A folder -------------------------------------------------------------------------------- */

/* What is there of the path: itself, or the nearest name above it. Gives its length in the path. */
static size_t find_existing(const char *path, char existing_out[ATOMIC_PATH_MAX])
{
    struct stat about;
    (void)snprintf(existing_out, ATOMIC_PATH_MAX, "%s", path);
    while (lstat(existing_out, &about) != 0) {
        char *slash = strrchr(existing_out, '/');
        if (slash == NULL) {
            (void)snprintf(existing_out, ATOMIC_PATH_MAX, ".");
            return 0;
        }
        slash[slash == existing_out] = '\0'; /* "/a" is in "/" */
    }
    return strlen(existing_out);
}

static bool make_within(const char *folder, char temporary_out[ATOMIC_PATH_MAX + 32])
{
    (void)snprintf(temporary_out, ATOMIC_PATH_MAX + 32, "%s/.replisim-XXXXXX", folder);
    return process_temporary_folder(temporary_out);
}

/* Rights are one reason of many why nothing can be made in a folder: so it is tried. */
bool atomic_folder_check(const char *path, struct sim_builder *error_out)
{
    char copy[ATOMIC_PATH_MAX], existing[ATOMIC_PATH_MAX], attempt[ATOMIC_PATH_MAX + 32];
    if (!copy_path(copy, path, error_out)) {
        return false;
    }
    if (find_existing(copy, existing) == strlen(copy) && !path_is_folder(copy)) {
        return sim_fail(error_out, "%s: exists and is not a folder", path);
    }
    if (!make_within(existing, attempt)) {
        return fail(path, "cannot be written", error_out);
    }
    process_temporary_remove(attempt);
    return true;
}

static bool make_folder(const char *path, struct path_list *created)
{
    const bool is_new = mkdir(path, 0777) == 0;
    if (is_new && created != NULL) {
        path_list_add(created, path);
    }
    return is_new || errno == EEXIST;
}

/* Creates every folder above the last name. */
static bool make_parents(char *path, struct path_list *created)
{
    for (char *slash = strchr(path + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        bool is_there = make_folder(path, created);
        *slash = '/';
        if (!is_there) {
            return false;
        }
    }
    return true;
}

bool atomic_folder_make(const char *path, struct path_list *created, struct sim_builder *error_out)
{
    char copy[ATOMIC_PATH_MAX];
    return copy_path(copy, path, error_out) &&
           ((make_parents(copy, created) && make_folder(copy, created)) ||
            fail(path, "cannot be created", error_out));
}

bool atomic_file_make_folder(const char *path, struct path_list *created,
                             struct sim_builder *error_out)
{
    char copy[ATOMIC_PATH_MAX];
    return copy_path(copy, path, error_out) &&
           (make_parents(copy, created) || fail(path, "cannot be written", error_out));
}

/* Files can only be moved within one file system, and a folder that exists may be the root of one, or stand
 * in a folder where nothing can be made: so they are made in it. One that is new is made beside its name. */
bool atomic_folder_open(struct atomic_folder *folder, const char *path,
                        struct sim_builder *error_out)
{
    char temporary[sizeof folder->temporary];
    folder->temporary[0] = '\0';
    if (!copy_path(folder->path, path, error_out)) {
        return false;
    }
    if (!make_parents(folder->path, NULL)) {
        return fail(path, "cannot be created", error_out);
    }
    folder->is_new = !path_is_folder(folder->path);
    (void)snprintf(temporary, sizeof temporary, "%s.XXXXXX", folder->path);
    if (folder->is_new ? !process_temporary_folder(temporary)
                       : !make_within(folder->path, temporary)) {
        return fail(path, "cannot be written", error_out);
    }
    (void)chmod(temporary, 0777 & ~current_umask());
    memcpy(folder->temporary, temporary, sizeof temporary);
    return true;
}

static bool move_files(const struct atomic_folder *folder)
{
    struct path_list files;
    bool is_good = path_list_folder(folder->temporary, &files);
    for (size_t i = 0; is_good && i < files.count; i++) {
        char *final = sim_format("%s/%s", folder->path, path_name(files.items[i]));
        is_good = rename(files.items[i], final) == 0;
        free(final);
    }
    path_list_clear(&files);
    return is_good;
}

/* A new folder appears in one step; into one that exists, or came to exist meanwhile, each file is moved in
 * one step. */
bool atomic_folder_commit(struct atomic_folder *folder, struct sim_builder *error_out)
{
    bool is_moved = (folder->is_new && rename(folder->temporary, folder->path) == 0) ||
                    move_files(folder) || fail(folder->path, "cannot be written", error_out);
    atomic_folder_drop(folder);
    return is_moved;
}

void atomic_folder_drop(struct atomic_folder *folder)
{
    if (folder->temporary[0] != '\0') {
        process_temporary_remove(folder->temporary);
        folder->temporary[0] = '\0';
    }
}
