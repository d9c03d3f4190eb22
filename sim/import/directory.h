/* Finds the manifests of a directory as `kubectl apply -f DIRECTORY` does. */
#ifndef REPLISIM_SIM_IMPORT_DIRECTORY_H
#define REPLISIM_SIM_IMPORT_DIRECTORY_H

#include "sim/base/memory.h"

/* A list of file paths. The caller frees each path and the `items` array. */
typedef SIM_ARRAY(char *) import_paths;

/* Appends the files of the directory that end in .yaml, .yml or .json, sorted bytewise, without empty ones and those of
 * subdirectories. Returns NULL, or an error message if the directory cannot be read, has no such file, or is a Helm
 * chart or a kustomization, which must be rendered first. */
const char *import_list_directory(const char *directory, import_paths *paths);

#endif
