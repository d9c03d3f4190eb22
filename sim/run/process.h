/* Settings that a process makes once, before its first run. They change the speed of runs, but not their results. */
#ifndef REPLISIM_SIM_RUN_PROCESS_H
#define REPLISIM_SIM_RUN_PROCESS_H

/* Gives libraft a faster allocator, applies sim/base/memory.h to OpenSSL, and makes libc keep released memory. A
 * process that runs a real node must not call this function, because it has threads. */
void sim_process_prepare(void);

#endif
