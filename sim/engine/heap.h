/* The memory of one run. A run makes and releases millions of small blocks on one thread, and libc's
 * allocator takes a fifth of its time for that. Here small blocks come from one free list per size.
 * Memory of small blocks goes back to the system only with the whole heap; that of the largest ones, at once.
 *
 * When the system has no more memory, the process ends (sim/base/memory.h). A node that saw that failure would make
 * the run depend on the host.
 *
 * Released blocks are overwritten, so that a use after release changes the run. A write after release, a write just
 * past the end of a block and a second release abort the process when the heap next handles that block.
 *
 * Under AddressSanitizer every block comes from libc, so that overruns, uses after release and leaks
 * are found. */
#ifndef REPLISIM_SIM_ENGINE_HEAP_H
#define REPLISIM_SIM_ENGINE_HEAP_H

#include "protocol/base/types.h"

struct sim_heap;

/* Returns true in sanitizer builds, which detect any use after release. */
bool sim_heap_is_sanitized(void);
struct sim_heap *sim_heap_new(void);
/* Frees the heap after all its blocks have been released. NULL is allowed. */
void sim_heap_free(struct sim_heap *heap);
/* Returns the heap's allocator. Its blocks are aligned like those of malloc. */
const struct rp_alloc *sim_heap_alloc(struct sim_heap *heap);

#endif
