/* Remembers temporary files and folders, so that a process that ends abruptly leaves none behind. They are removed
 * when memory runs out (sim/base/memory.h). A child process never removes those of its parent. */
#ifndef REPLISIM_SIM_BASE_PROCESS_TEMPORARY_H
#define REPLISIM_SIM_BASE_PROCESS_TEMPORARY_H

/* Registers an existing file, or a folder that will contain only files. The path is copied. */
void process_temporary_add(const char *path);
/* Unregisters a path before it is renamed or removed. An unknown path is ignored. */
void process_temporary_forget(const char *path);
/* Removes the registered files, but no folders. A signal handler may call this function. */
void process_temporary_remove_files(void);

#endif
