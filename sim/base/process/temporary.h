/* Temporary files and folders. They are registered, so that a process that ends abruptly leaves none behind: they are
 * removed when memory runs out (sim/base/memory.h). A child process never removes those of its parent. */
#ifndef REPLISIM_SIM_BASE_PROCESS_TEMPORARY_H
#define REPLISIM_SIM_BASE_PROCESS_TEMPORARY_H

#include <signal.h>

/* Blocks all signals, and returns the former mask for sigprocmask. */
sigset_t process_block_signals(void);

/* Returns TMPDIR, or else "/tmp". */
const char *process_temporary_root(void);

/* These functions work like mkstemp and mkdtemp, and register what they create. */
int process_temporary_file(char *pattern);
bool process_temporary_folder(char *pattern);

/* Unregisters a path before it is renamed. An unknown path is ignored. */
void process_temporary_forget(const char *path);
/* Unregisters a path, and removes the file, or the folder with all its contents. */
void process_temporary_remove(const char *path);
/* Removes everything that is registered. A signal handler may call this function. */
void process_temporary_remove_all(void);

#endif
