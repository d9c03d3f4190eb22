#include "sim/base/alloc.h"

#include <stddef.h>
#include <stdlib.h>

static void *allocate(void *state, size_t size_bytes)
{
    (void)state;
    return malloc(size_bytes == 0 ? 1 : size_bytes);
}

static void *resize(void *state, void *pointer, size_t size_bytes)
{
    (void)state;
    return realloc(pointer, size_bytes == 0 ? 1 : size_bytes);
}

static void release(void *state, void *pointer)
{
    (void)state;
    free(pointer);
}

static const struct rp_alloc LIBC = {NULL, allocate, resize, release};

const struct rp_alloc *sim_libc_alloc(void)
{
    return &LIBC;
}

static void *watched_resize(void *state, void *pointer, size_t size_bytes)
{
    struct sim_alloc_watch *watch = state;
    const bool is_new = pointer == NULL;
    watch->asked_bytes += size_bytes;
    if (watch->asked != NULL) {
        watch->asked(watch->context, size_bytes);
    }
    if (watch->fails != NULL && watch->fails(watch->fault_context)) {
        return NULL;
    }
    void *block = watch->below->resize(watch->below->state, pointer, size_bytes);
    watch->block_count += is_new && block != NULL;
    return block;
}

static void *watched_allocate(void *state, size_t size_bytes)
{
    return watched_resize(state, NULL, size_bytes);
}

static void watched_release(void *state, void *pointer)
{
    struct sim_alloc_watch *watch = state;
    watch->block_count -= pointer != NULL;
    watch->below->release(watch->below->state, pointer);
}

void sim_alloc_watch_init(struct sim_alloc_watch *watch, const struct rp_alloc *below)
{
    *watch = (struct sim_alloc_watch){.below = below};
    watch->alloc = (struct rp_alloc){watch, watched_allocate, watched_resize, watched_release};
}

/* ---- Scopes ------------------------------------------------------------------------------------- */

struct sim_scope_block {
    struct sim_scope_block *next, **link;
    max_align_t bytes[];
};

static struct sim_scope_block *block_of(void *pointer)
{
    return (void *)((char *)pointer - offsetof(struct sim_scope_block, bytes));
}

static void unlink_block(const struct sim_scope_block *block)
{
    *block->link = block->next;
    if (block->next != NULL) {
        block->next->link = block->link;
    }
}

static void *scope_resize(void *state, void *pointer, size_t size_bytes)
{
    struct sim_alloc_scope *scope = state;
    struct sim_scope_block *block = pointer == NULL ? NULL : block_of(pointer);
    struct sim_scope_block before = block == NULL ? (struct sim_scope_block){0} : *block;
    block = rp_resize(scope->below, block, sizeof *block + size_bytes);
    if (block == NULL) {
        return NULL;
    }
    if (pointer != NULL) {
        unlink_block(&before);
    }
    block->next = scope->blocks;
    block->link = &scope->blocks;
    if (block->next != NULL) {
        block->next->link = &block->next;
    }
    scope->blocks = block;
    return block->bytes;
}

static void *scope_allocate(void *state, size_t size_bytes)
{
    return scope_resize(state, NULL, size_bytes);
}

static void scope_release(void *state, void *pointer)
{
    const struct sim_alloc_scope *scope = state;
    if (pointer != NULL) {
        unlink_block(block_of(pointer));
        rp_release(scope->below, block_of(pointer));
    }
}

void sim_alloc_scope_init(struct sim_alloc_scope *scope, const struct rp_alloc *below)
{
    *scope = (struct sim_alloc_scope){.below = below};
    scope->alloc = (struct rp_alloc){scope, scope_allocate, scope_resize, scope_release};
}

void sim_alloc_scope_clear(struct sim_alloc_scope *scope)
{
    while (scope->blocks != NULL) {
        scope_release(scope, scope->blocks->bytes);
    }
}
