/* The journal in a Raft folder (struct rp_journal_port). Its calls take no time and no space, and never fail. */
#include "sim/base/memory.h"
#include "sim/ports/consensus/consensus_raft_internal.h"

/* Returns the length that survives a power loss. Linux writes a whole file back once it has been dirty for
 * SIM_STORE_WRITEBACK_NS. */
static size_t durable_bytes(const struct raft_journal *journal)
{
    const size_t length_bytes = journal->bytes.length_bytes;
    const bool is_durable =
        journal->synced_bytes == length_bytes ||
        sim_event_queue_now(journal->queue) - journal->dirtied_ns >= SIM_STORE_WRITEBACK_NS;
    return is_durable ? length_bytes : journal->synced_bytes;
}

static void append(void *state, struct rp_view bytes)
{
    struct raft_journal *journal = state;
    journal->synced_bytes = durable_bytes(journal);
    if (journal->synced_bytes == journal->bytes.length_bytes) {
        journal->dirtied_ns = sim_event_queue_now(journal->queue);
    }
    sim_must_succeed(rp_buffer_append(&journal->bytes, bytes));
}

static void sync_all(void *state)
{
    struct raft_journal *journal = state;
    journal->synced_bytes = journal->bytes.length_bytes;
}

static void empty(void *state)
{
    struct raft_journal *journal = state;
    rp_buffer_reset(&journal->bytes);
    journal->synced_bytes = 0;
}

static struct rp_view read_all(void *state)
{
    return rp_buffer_view(&((struct raft_journal *)state)->bytes);
}

struct rp_journal_port sim_raft_folder_journal(struct sim_raft_folder *folder,
                                               const struct sim_event_queue *queue)
{
    folder->journal.queue = queue;
    return (struct rp_journal_port){&folder->journal, append, sync_all, empty, read_all};
}

void sim_raft_folder_cut_journal(struct sim_raft_folder *folder)
{
    rp_buffer_truncate(&folder->journal.bytes, durable_bytes(&folder->journal));
    sync_all(&folder->journal);
}

void raft_journal_copy(const struct raft_journal *source, bool is_in_use,
                       struct raft_journal *target)
{
    const size_t length_bytes = is_in_use ? durable_bytes(source) : source->bytes.length_bytes;
    sim_must_succeed(
        rp_buffer_set(&target->bytes, rp_view_make(source->bytes.bytes, length_bytes)));
    sync_all(target);
}
