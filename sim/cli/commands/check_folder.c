#include "sim/cli/commands/check_folder.h"

#include <errno.h>
#include <fnmatch.h>
#include <unistd.h>

#include "sim/base/process/path.h"
#include "sim/base/text.h"
#include "sim/cli/common/cli.h"

#define INDEX_NAME ".replisim-files"

/* The versions that wrote no index wrote check.json, and files with these names. */
static const char *const UNINDEXED[] = {
    "fix-[1-9]*-*-*.yaml", "try-fixes.sh",  "rolling-restart.lua", "pod-crash.lua",
    "node-drain.lua",      "node-loss.lua", "partition.lua",       "scale.lua",
    "delete-all.lua",      "upgrade.lua",
};

static const char *join(const char *folder, const char *name)
{
    return cli_keep(sim_format("%s/%s", folder, name));
}

/* An index has a line break before and after each name. */
static bool has_name(const char *index, const char *name)
{
    return strstr(index, cli_keep(sim_format("\n%s\n", name))) != NULL;
}

static const char *make_index(const char *folder)
{
    struct path_list files = {0};
    const char *index = "\n";
    (void)path_list_folder(folder, &files);
    for (size_t row = 0; row < files.count; row += 1) {
        index = cli_keep(sim_format("%s%s\n", index, path_name(files.items[row])));
    }
    path_list_clear(&files);
    return index;
}

static bool is_unindexed(const char *name)
{
    bool is_match = false;
    for (size_t row = 0; row < sizeof UNINDEXED / sizeof UNINDEXED[0]; row += 1) {
        is_match = is_match || fnmatch(UNINDEXED[row], name, 0) == 0;
    }
    return is_match;
}

/* Lists the files that an earlier check wrote. Only entries of the folder qualify, whatever the index says. */
static void list_earlier_files(const char *folder, struct path_list *earlier_out)
{
    struct path_list files = {0};
    struct sim_text index = {0};
    const char *index_path = join(folder, INDEX_NAME);
    const bool has_index =
        path_is_file(index_path) && sim_text_read_any(index_path, SIM_TEXT_BYTES_MAX, &index) == 0;
    const bool is_older = !has_index && path_is_file(join(folder, "check.json")) &&
                          path_is_file(join(folder, "index.html"));
    (void)path_list_folder(folder, &files);
    for (size_t row = 0; row < files.count; row += 1) {
        const char *name = path_name(files.items[row]);
        if (has_index ? has_name(index.bytes, name) : is_older && is_unindexed(name)) {
            path_list_add(earlier_out, files.items[row]);
        }
    }
    path_list_clear(&files);
    sim_text_clear(&index);
}

bool cli_check_folder_commit(struct atomic_folder *folder, const char *kept)
{
    struct path_list earlier = {0};
    const char *index = make_index(folder->temporary);
    list_earlier_files(folder->path, &earlier);
    bool is_done =
        cli_file_write(join(folder->temporary, INDEX_NAME), index) && cli_folder_commit(folder);
    for (size_t row = 0; is_done && row < earlier.count; row += 1) {
        const char *path = earlier.items[row];
        if (!has_name(index, path_name(path)) && path_is_file(path) &&
            !cli_is_same_file(path, kept) && unlink(path) != 0) {
            is_done = cli_refuse("%s: cannot be removed: %s", path, strerror(errno));
        }
    }
    path_list_clear(&earlier);
    return is_done;
}
