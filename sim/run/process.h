/* What a process sets once, before its first run. Runs are the same without it, and slower. */
#ifndef REPLISIM_SIM_RUN_PROCESS_H
#define REPLISIM_SIM_RUN_PROCESS_H

/* Gives libraft a heap (heap.h) for the rest of the process, and has libc keep what runs release. libraft's allocator is
 * one for all threads and the heap is for one, so a process with a real node must not call this. */
void sim_process_prepare(void);

#endif
