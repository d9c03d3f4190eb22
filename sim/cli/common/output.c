/* Writes files and folders atomically, and prints the errors. */
#include <unistd.h>

#include "sim/cli/common/cli.h"

static struct path_list created_folders; /* Each comes after its parent. */

bool cli_file_open(struct atomic_file *output, const char *path)
{
    struct sim_builder error = {0};
    return atomic_file_open(output, path, &error) || cli_fail_with(&error);
}

bool cli_file_commit(struct atomic_file *output)
{
    struct sim_builder error = {0};
    return atomic_file_commit(output, &error) || cli_fail_with(&error);
}

bool cli_file_write(const char *path, const char *text)
{
    struct atomic_file output;
    if (!cli_file_open(&output, path)) {
        return false;
    }
    (void)fputs(text, output.file);
    return cli_file_commit(&output);
}

bool cli_file_write_view(const char *path, const char *view, json_t *document)
{
    struct atomic_file output;
    return cli_file_open(&output, path) && cli_view(output.file, view, json_incref(document)) &&
           cli_file_commit(&output);
}

bool cli_folder_open(struct atomic_folder *folder, const char *path)
{
    struct sim_builder error = {0};
    return atomic_folder_open(folder, path, &error) || cli_fail_with(&error);
}

bool cli_folder_make(const char *path)
{
    struct sim_builder error = {0};
    return (atomic_folder_check(path, &error) &&
            atomic_folder_make(path, &created_folders, &error)) ||
           cli_fail_with(&error);
}

bool cli_file_make_folder(const char *path)
{
    struct sim_builder error = {0};
    return atomic_file_make_folder(path, &created_folders, &error) || cli_fail_with(&error);
}

void cli_remove_unused_folders(void)
{
    for (size_t count = created_folders.count; count > 0; count -= 1) {
        (void)rmdir(created_folders.items[count - 1]);
    }
    path_list_clear(&created_folders);
}
