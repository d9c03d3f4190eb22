#include "sim/run/process.h"

#include <openssl/crypto.h>
#include <stdlib.h>
#ifdef __GLIBC__
#include <malloc.h>
#endif

#include "sim/base/memory.h"
#include "sim/ports/consensus/raft_heap.h"

static void *openssl_realloc_hook(void *block, size_t size_bytes, const char *file, int line)
{
    (void)file;
    (void)line;
    return sim_must(realloc(block, size_bytes == 0 ? 1 : size_bytes));
}

static void *openssl_malloc_hook(size_t size_bytes, const char *file, int line)
{
    return openssl_realloc_hook(NULL, size_bytes, file, line);
}

void sim_process_prepare(void)
{
    (void)CRYPTO_set_mem_functions(openssl_malloc_hook, openssl_realloc_hook,
                                   NULL); /* NULL keeps OpenSSL's own free. */
    sim_raft_heap_install();
#ifdef __GLIBC__ /* Keep released memory, since the next run would only ask for it again. */
    (void)mallopt(M_MMAP_THRESHOLD, 32 << 20);
    (void)mallopt(M_TRIM_THRESHOLD, 512 << 20);
    /* Merge free blocks at once. A forked worker would otherwise merge its parent's, and copy each page that has one. */
    (void)mallopt(M_MXFAST, 0);
#endif
}
