#include "sim/run/process.h"

#include <stdlib.h>
#ifdef __GLIBC__
#include <malloc.h>
#endif

#include "sim/consensus/raft_heap.h"

void sim_process_prepare(void)
{
    sim_raft_heap_install();
#ifdef __GLIBC__ /* what went back to the system a run would only ask for again */
    (void)mallopt(M_MMAP_THRESHOLD, 32 << 20);
    (void)mallopt(M_TRIM_THRESHOLD, 512 << 20);
#endif
}
