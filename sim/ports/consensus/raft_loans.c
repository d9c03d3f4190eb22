/* Lends the bytes of commands to libraft instead of copying them.
 *
 * libraft keeps a private copy of each entry until a snapshot compacts its log. With many files, the copies on all
 * members would be the largest part of a run's memory. The library never reads a command, so it gets a short
 * reference to the block that the members' folders already share. */
#include "protocol/raft/libraft_guards.h"
#include "sim/ports/consensus/consensus_raft_internal.h"

#define LOAN_CAPACITY_MIN ((size_t)64)

/* libraft stores this struct in place of a command. No real command begins with the lender's address, which is never
 * visible outside the member. */
struct reference {
    const struct raft_loans *lender;
    struct rp_block *block;
};

struct raft_loan {
    uint64_t index;
    struct rp_block *block; /* owned reference */
};

static bool reserve_loan(struct raft_loans *loans)
{
    if (loans->count < loans->capacity) {
        return true;
    }
    const size_t capacity = loans->capacity == 0 ? LOAN_CAPACITY_MIN : 2 * loans->capacity;
    struct raft_loan *items = rp_resize(loans->alloc, loans->items, capacity * sizeof *items);
    if (items != NULL) {
        loans->items = items;
        loans->capacity = capacity;
    }
    return items != NULL;
}

/* Each index is lent at most once, so repeated messages cannot make the loans grow. */
void raft_loans_lend(struct raft_loans *loans, uint64_t index, struct rp_block *block,
                     struct raft_buffer *command)
{
    const struct reference reference = {loans, block};
    const bool is_new = loans->count == 0 || index > loans->items[loans->count - 1].index;
    if (is_new && command->len > sizeof reference && reserve_loan(loans)) {
        loans->items[loans->count++] = (struct raft_loan){index, rp_block_retain(block)};
        memcpy(command->base, &reference, sizeof reference);
        command->len = sizeof reference;
    }
}

struct rp_block *raft_loans_find(const struct raft_loans *loans, const struct raft_buffer *stored)
{
    struct reference reference;
    if (stored->len != sizeof reference) {
        return NULL;
    }
    memcpy(&reference, stored->base, sizeof reference);
    return reference.lender == loans ? reference.block : NULL;
}

struct raft_shared_entry *raft_loans_share(const struct raft_loans *loans,
                                           const struct raft_entry *entries, uint64_t first_index,
                                           size_t count, struct raft_entry_range known)
{
    struct raft_shared_entry *shared = rp_allocate(loans->alloc, count * sizeof *shared);
    for (size_t row = 0; shared != NULL && row < count; row += 1) {
        const struct raft_entry *entry = &entries[row];
        const uint64_t place = first_index + row - known.first_index; /* wraps before the range */
        const bool is_known = place < known.count && known.entries[place].term == entry->term;
        struct rp_block *block = rp_block_retain(is_known ? known.entries[place].block
                                                          : raft_loans_find(loans, &entry->buf));
        if (block == NULL &&
            rp_block_copy(loans->alloc, rp_view_make(entry->buf.base, entry->buf.len), &block) !=
                0) {
            raft_shared_entries_free(loans->alloc, shared, row);
            return NULL;
        }
        shared[row] =
            (struct raft_shared_entry){.term = entry->term, .type = entry->type, .block = block};
    }
    return shared;
}

void raft_loans_end_compacted(struct raft_loans *loans, struct raft *raft)
{
    size_t count = 0;
    while (count < loans->count && loans->items[count].index <= raft_last_applied(raft) &&
           rp_guards_term_of(raft, loans->items[count].index) == 0) {
        rp_block_release(loans->items[count++].block);
    }
    if (count > 0) {
        loans->count -= count;
        memmove(loans->items, loans->items + count, loans->count * sizeof *loans->items);
    }
}

void raft_loans_clear(struct raft_loans *loans)
{
    for (size_t row = 0; row < loans->count; row += 1) {
        rp_block_release(loans->items[row].block);
    }
    rp_release(loans->alloc, loans->items);
    *loans = (struct raft_loans){.alloc = loans->alloc};
}
