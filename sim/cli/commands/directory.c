#include "sim/cli/commands/directory.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "protocol/base/panic.h"
#include "sim/cli/common/cli.h"

static int is_manifest(const struct dirent *entry)
{
    const char *dot = strrchr(entry->d_name, '.');
    return dot != NULL &&
           (strcmp(dot, ".yaml") == 0 || strcmp(dot, ".yml") == 0 || strcmp(dot, ".json") == 0);
}

static int compare_names(const struct dirent **left, const struct dirent **right)
{
    return strcmp((*left)->d_name, (*right)->d_name);
}

/* Returns advice if a file of this name shows that the directory holds sources of manifests, else NULL. */
static const char *advice_for(const char *name)
{
    if (strcmp(name, "Chart.yaml") == 0) {
        return "is a Helm chart; render it first: helm template NAME CHART | replisim import-k8s -";
    }
    if (strcmp(name, "kustomization.yaml") == 0 || strcmp(name, "kustomization.yml") == 0) {
        return "is a kustomization; render it first: kubectl kustomize DIRECTORY | replisim "
               "import-k8s -";
    }
    return NULL;
}

static char *join_path(const char *directory, const char *name)
{
    size_t length = strlen(directory), size_bytes = length + strlen(name) + 2;
    char *path = malloc(size_bytes);
    RP_ASSERT(path != NULL);
    (void)snprintf(path, size_bytes, "%s%s%s", directory, directory[length - 1] == '/' ? "" : "/",
                   name);
    return path;
}

bool cli_import_list_directory(const char *path, char ***paths_out, size_t *count_out)
{
    struct dirent **entries = NULL;
    int entry_count = scandir(path, &entries, is_manifest, compare_names);
    if (entry_count < 0) {
        (void)cli_error("%s: %s", path, strerror(errno));
        return false;
    }
    const char *cause = NULL;
    size_t count = 0;
    char **paths = calloc((size_t)entry_count + 1, sizeof *paths);
    RP_ASSERT(paths != NULL);
    for (int index = 0; index < entry_count; index += 1) {
        struct stat about;
        char *file = join_path(path, entries[index]->d_name);
        cause = cause != NULL ? cause : advice_for(entries[index]->d_name);
        if (stat(file, &about) == 0 && (S_ISDIR(about.st_mode) || about.st_size == 0)) {
            free(file);
        } else {
            paths[count++] = file;
        }
        free(entries[index]);
    }
    free(entries);
    if (cause != NULL || count == 0) {
        (void)cli_error("%s: %s", path,
                        cause != NULL ? cause
                                      : "has no file that ends in .yaml, .yml or .json; "
                                        "subdirectories are not read");
        while (count > 0) {
            free(paths[--count]);
        }
        free(paths);
        return false;
    }
    *paths_out = paths;
    *count_out = count;
    return true;
}
