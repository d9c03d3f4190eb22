/* A faster allocator for libraft in a process that only simulates. */
#ifndef REPLISIM_SIM_CONSENSUS_RAFT_HEAP_H
#define REPLISIM_SIM_CONSENSUS_RAFT_HEAP_H

/* Makes libraft allocate from a sim_heap (sim/engine/heap.h) for the rest of the process. Call this before libraft
 * allocates anything. libraft's allocator is process-wide, but the heap supports only one thread. */
void sim_raft_heap_install(void);

#endif
