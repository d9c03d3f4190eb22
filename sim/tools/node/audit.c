/* Each block is preceded by its size and followed by GUARD. */
#include "sim/tools/node/audit.h"

#include <stdlib.h>
#include <sys/stat.h>

#include "protocol/base/panic.h"

#define HEADER_BYTES   sizeof(max_align_t)
#define DESCRIPTOR_END 4096

static const char GUARD[] = "\xA5 end of block";

/* Returns the address of the header. */
static char *check_guard(char *block)
{
    size_t size_bytes;
    memcpy(&size_bytes, block - HEADER_BYTES, sizeof size_bytes);
    if (memcmp(block + size_bytes, GUARD, sizeof GUARD) != 0) {
        rp_panic(__FILE__, __LINE__, "a node must not write beyond a block of memory");
    }
    return block - HEADER_BYTES;
}

static void *resize(void *state, void *block, size_t size_bytes)
{
    struct live_audit *audit = state;
    RP_ASSERT(size_bytes <= PTRDIFF_MAX);
    char *header = realloc(block != NULL ? check_guard(block) : NULL,
                           HEADER_BYTES + size_bytes + sizeof GUARD);
    if (header == NULL) {
        return NULL;
    }
    audit->block_count += block == NULL;
    memcpy(header, &size_bytes, sizeof size_bytes);
    memcpy(header + HEADER_BYTES + size_bytes, GUARD, sizeof GUARD);
    return header + HEADER_BYTES;
}

static void *allocate(void *state, size_t size_bytes)
{
    return resize(state, NULL, size_bytes);
}

static void release(void *state, void *block)
{
    struct live_audit *audit = state;
    if (block != NULL) {
        free(check_guard(block));
        audit->block_count -= 1;
    }
}

/* Pipes do not count, since libuv keeps one until the process ends. */
static int count_open_files(void)
{
    int count = 0;
    for (int descriptor = 0; descriptor < DESCRIPTOR_END; descriptor += 1) {
        struct stat status;
        count += fstat(descriptor, &status) == 0 && !S_ISFIFO(status.st_mode);
    }
    return count;
}

void live_audit_begin(struct live_audit *audit_out)
{
    audit_out->alloc = (struct rp_alloc){audit_out, allocate, resize, release};
    audit_out->block_count = 0;
    audit_out->open_file_count = count_open_files();
}

void live_audit_end(const struct live_audit *audit)
{
    if (audit->block_count != 0) {
        rp_panic(__FILE__, __LINE__, "a node that has stopped must have released all its memory");
    }
    if (count_open_files() > audit->open_file_count) {
        rp_panic(__FILE__, __LINE__, "a node that has stopped must have closed all its files");
    }
}
