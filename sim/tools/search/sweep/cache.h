/* Keeps runs in a directory, so that later commands need not repeat them.
 *
 * A run is a function of the program, its task, and the files that it reads. Each run has a file, whose name is a
 * digest of the first two. It holds the worker's output, which includes digests of what the run has read. Only runs
 * that ended with a result are kept. No verdict depends on the cache, so a damaged file is a miss, and an error only
 * gives a warning. Several commands may share a directory.
 *
 * Every function accepts NULL as a cache that keeps nothing. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_CACHE_H
#define REPLISIM_SIM_SEARCH_SWEEP_CACHE_H

#include "sim/tools/search/sweep/worker.h"

#define SWEEP_CACHE_BYTES_MAX (UINT64_C(256) << 20)

struct sweep_cache;

/* Creates the directory if it is missing. `program` is the path of the running program. `warn` is called at most once,
 * with the reason why runs cannot be stored. */
struct sweep_cache *sweep_cache_open(const char *folder, const char *program,
                                     void (*warn)(const char *reason));
/* Removes the least recently used runs until the others fit into SWEEP_CACHE_BYTES_MAX. Other files stay. */
void sweep_cache_close(struct sweep_cache *cache);

/* Returns true, and fills `gathered_out` as sweep_gather does, if the cache has the task's run. */
bool sweep_cache_find(const struct sweep_cache *cache, const struct sweep_task *task,
                      struct sweep_gathered *gathered_out);
/* Stores a run whose task `records_reads`. `gathered` is the result of sweep_gather for `ended`. */
void sweep_cache_add(struct sweep_cache *cache, const struct sweep_task *task,
                     const struct process_ended *ended, const struct sweep_gathered *gathered);

#endif
