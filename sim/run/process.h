/* What a process sets once, before its first run. Runs are the same without it, and slower. */
#ifndef REPLISIM_SIM_RUN_PROCESS_H
#define REPLISIM_SIM_RUN_PROCESS_H

/* Gives libraft a faster allocator, and has libc keep what runs release. Not for a process with a real node, which has
 * threads. */
void sim_process_prepare(void);

#endif
