/* Allocation that does not fail, for all code outside protocol/ and fault/.
 *
 * When the system refuses memory, the process prints one error and exits with code 3. A sweep reports that for its
 * worker as "out of memory". Two kinds of allocation remain fallible: those made on behalf of a simulated node,
 * and those under a limit that untrusted input can reach, such as the scenario sandbox. */
#ifndef REPLISIM_SIM_BASE_MEMORY_H
#define REPLISIM_SIM_BASE_MEMORY_H

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/base/table.h"
#include "sim/base/alloc.h"
#include "sim/base/dense.h"

#define SIM_OUT_OF_MEMORY_EXIT_CODE 3

[[noreturn]] void sim_out_of_memory(void);

/* Returns the result of any allocating call, or ends the process if it is NULL. */
__attribute__((returns_nonnull)) static inline void *sim_must(void *pointer)
{
    if (pointer == NULL) {
        sim_out_of_memory();
    }
    return pointer;
}

/* Checks the result of a protocol/ function that can fail only for lack of memory. */
static inline void sim_must_succeed(int error)
{
    if (error == RP_ERR_NOMEM) {
        sim_out_of_memory();
    }
    RP_ASSERT(error == RP_OK);
}

/* Returns zeroed memory that the caller releases with rp_release. */
__attribute__((returns_nonnull)) static inline void *sim_allocate(const struct rp_alloc *alloc,
                                                                  size_t size_bytes)
{
    return sim_must(rp_allocate_zeroed(alloc, size_bytes));
}

/* Adds or replaces a pair, as rp_table_put does. */
static inline void sim_table_put(struct rp_table *table, struct rp_view key, void *value)
{
    sim_must_succeed(rp_table_put(table, key, value, NULL));
}

/* These functions return memory that the caller releases with free. */
__attribute__((returns_nonnull)) void *sim_calloc(size_t count, size_t item_bytes);
__attribute__((returns_nonnull)) char *sim_copy_view(struct rp_view view); /* NUL-terminated */
__attribute__((returns_nonnull)) char *sim_copy_text(const char *text);

/* Enlarges an array to at least `needed` items. The new items are not initialized, so they use no physical memory
 * yet. */
void *sim_array_grow(const struct rp_alloc *alloc, void *items, size_t *capacity, size_t needed,
                     size_t item_bytes);

/* Appends a zeroed item to the array `items` and returns its address. Earlier addresses become invalid. `count` and
 * `capacity` are size_t variables, initially zero. The arguments are evaluated more than once. */
#define SIM_APPEND_IN(alloc, items, count, capacity)                                               \
    ((items) = (count) < (capacity)                                                                \
                   ? (void *)(items)                                                               \
                   : sim_array_grow(alloc, (void *)(items), &(capacity), (count) + 1,              \
                                    sizeof *(items)),     /* NOLINT(bugprone-sizeof-expression) */ \
     memset((void *)&(items)[count], 0, sizeof *(items)), /* NOLINT(bugprone-sizeof-expression) */ \
     &(items)[(count)++])

/* A growing array, initially all zero. Its items are released with free. */
#define SIM_ARRAY(type)                                                                            \
    struct {                                                                                       \
        type *items; /* NOLINT(bugprone-macro-parentheses) */                                      \
        size_t count, capacity;                                                                    \
    }
#define SIM_APPEND(array)                                                                          \
    SIM_APPEND_IN(sim_libc_alloc(), (array).items, (array).count, (array).capacity)

#endif
