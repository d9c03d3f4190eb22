/* The manifests of a directory, as `kubectl apply -f DIRECTORY` finds them. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_DIRECTORY_H
#define REPLISIM_SIM_CLI_COMMANDS_DIRECTORY_H

#include "protocol/base/types.h"

/* Lists the files that end in .yaml, .yml or .json, sorted bytewise, without empty ones and those of
 * subdirectories. The caller frees each path and the array. Returns false after printing an error: the directory cannot
 * be read, has no such file, or is a Helm chart or a kustomization, which must be rendered first. */
bool cli_import_list_directory(const char *path, char ***paths_out, size_t *count_out);

#endif
