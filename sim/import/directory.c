#include "sim/import/directory.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "sim/base/builder.h"

static int is_manifest_file(const struct dirent *entry)
{
    const char *dot = strrchr(entry->d_name, '.');
    return dot != NULL &&
           (strcmp(dot, ".yaml") == 0 || strcmp(dot, ".yml") == 0 || strcmp(dot, ".json") == 0);
}

static int compare_names(const struct dirent **left, const struct dirent **right)
{
    return strcmp((*left)->d_name, (*right)->d_name);
}

/* Returns advice if the file name indicates an unrendered Helm chart or kustomization, else NULL. */
static const char *helm_or_kustomize_advice(const char *name)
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

const char *import_list_directory(const char *directory, import_paths *paths)
{
    struct dirent **entries = NULL;
    const int entry_count = scandir(directory, &entries, is_manifest_file, compare_names);
    if (entry_count < 0) {
        return strerror(errno);
    }
    const char *separator = directory[strlen(directory) - 1] == '/' ? "" : "/", *advice = NULL;
    const size_t count_before = paths->count;
    for (int index = 0; index < entry_count; index += 1) {
        struct stat about;
        char *path = sim_format("%s%s%s", directory, separator, entries[index]->d_name);
        advice = advice != NULL ? advice : helm_or_kustomize_advice(entries[index]->d_name);
        if (stat(path, &about) == 0 && (S_ISDIR(about.st_mode) || about.st_size == 0)) {
            free(path);
        } else {
            *SIM_APPEND(*paths) = path;
        }
        free(entries[index]);
    }
    free((void *)entries);
    return advice != NULL || paths->count > count_before
               ? advice
               : "has no file that ends in .yaml, .yml or .json; subdirectories are not read";
}
