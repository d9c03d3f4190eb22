/* Output that appears completely or not at all: it is written under a temporary name, and then renamed. */
#ifndef REPLISIM_SIM_BASE_PROCESS_ATOMIC_FILE_H
#define REPLISIM_SIM_BASE_PROCESS_ATOMIC_FILE_H

#include <stdio.h>

#include "sim/base/builder.h"
#include "sim/base/process/path.h"

#define ATOMIC_PATH_MAX 4096

struct atomic_file {
    char path[ATOMIC_PATH_MAX], temporary[ATOMIC_PATH_MAX + 16];
    FILE *file; /* owned; NULL unless open */
};
bool atomic_file_open(struct atomic_file *output, const char *path, struct sim_builder *error_out);
bool atomic_file_commit(struct atomic_file *output, struct sim_builder *error_out);
/* Removes the temporary file, if it is open. */
void atomic_file_drop(struct atomic_file *output);

/* An output folder. Its files are created in the folder `temporary`, and then moved to `path`, which may already
 * exist. */
struct atomic_folder {
    char path[ATOMIC_PATH_MAX],
        temporary[ATOMIC_PATH_MAX + 32]; /* `temporary` is empty unless open */
    bool is_new;
};
/* Checks that the folder could be written, and leaves nothing behind. */
bool atomic_folder_check(const char *path, struct sim_builder *error_out);
bool atomic_folder_open(struct atomic_folder *folder, const char *path,
                        struct sim_builder *error_out);
bool atomic_folder_commit(struct atomic_folder *folder, struct sim_builder *error_out);
void atomic_folder_drop(struct atomic_folder *folder);

/* Creates a folder and its parents at once. Adds those that were missing to `created`, outermost first, unless that
 * is NULL. */
bool atomic_folder_make(const char *path, struct path_list *created, struct sim_builder *error_out);
/* Does the same for the folder of a file. */
bool atomic_file_make_folder(const char *path, struct path_list *created,
                             struct sim_builder *error_out);

#endif
