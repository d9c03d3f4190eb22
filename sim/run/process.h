/* Settings that a process makes once, before its first run. They change the speed of runs, but not their results. */
#ifndef REPLISIM_SIM_RUN_PROCESS_H
#define REPLISIM_SIM_RUN_PROCESS_H

/* Gives libraft a faster allocator, makes OpenSSL handle allocation failure as sim/base/memory.h does, and makes libc
 * keep freed memory. A process that runs a real node has threads, and must not call this function. */
void sim_process_prepare(void);

#endif
