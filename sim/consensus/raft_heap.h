/* A faster allocator for libraft in a process that only simulates. */
#ifndef REPLISIM_SIM_CONSENSUS_RAFT_HEAP_H
#define REPLISIM_SIM_CONSENSUS_RAFT_HEAP_H

/* Gives libraft a heap (sim/engine/heap.h) for the rest of the process, before it has allocated anything. libraft has one
 * allocator for all threads, and the heap serves one thread. */
void sim_raft_heap_install(void);

#endif
