/* Who votes, as a log says. */
#include "protocol/base/panic.h"
#include "sim/consensus/consensus_raft_internal.h"

struct voter_list {
    uint64_t *ids;
    size_t max, count;
};

static void add_voter(struct voter_list *list, uint64_t id)
{
    if (list->count < list->max) {
        list->ids[list->count] = id;
    }
    list->count += 1;
}

static void add_voters(const struct raft_configuration *configuration, struct voter_list *list)
{
    for (unsigned index = 0; index < configuration->n; index += 1) {
        if (configuration->servers[index].role == RAFT_VOTER) {
            add_voter(list, configuration->servers[index].id);
        }
    }
}

/* Our own log, so it is well-formed. */
static const struct raft_configuration *decode(struct sim_raft_folder *folder,
                                               struct rp_block *block)
{
    if (block != folder->decoded_block) {
        const struct raft_buffer buffer = {(void *)(uintptr_t)block->bytes, block->length_bytes};
        raft_configuration_close(&folder->decoded);
        RP_ASSERT(raft_configuration_decode(&buffer, &folder->decoded) == 0);
        rp_block_release(folder->decoded_block);
        folder->decoded_block = rp_block_retain(block);
    }
    return &folder->decoded;
}

/* The entries up to the latest change of the members, and with it; 0: the log has none. */
static size_t count_until_change(const struct sim_raft_folder *folder)
{
    const size_t count = folder->entry_count;
    const size_t distance = count == 0 ? 0 : folder->entries[count - 1].change_distance;
    return distance < count ? count - distance : 0;
}

size_t sim_raft_folder_voters(struct sim_raft_folder *folder, uint64_t *ids_out, size_t max)
{
    struct voter_list list = {ids_out, max, 0};
    size_t count = count_until_change(folder);
    uint64_t index = folder->first_index + count - 1;
    bool has_entry = count > 0;
    if (folder->snapshot.block != NULL &&
        (!has_entry || folder->snapshot.configuration_index > index)) {
        add_voters(&folder->snapshot.configuration, &list);
    } else if (has_entry) {
        add_voters(decode(folder, folder->entries[count - 1].block), &list);
    }
    return list.count;
}

struct sim_raft_end sim_raft_folder_end(const struct sim_raft_folder *folder)
{
    if (folder->entry_count > 0) {
        return (struct sim_raft_end){folder->entries[folder->entry_count - 1].term,
                                     sim_raft_folder_last_index(folder)};
    }
    return folder->snapshot.block == NULL
               ? (struct sim_raft_end){0, 0}
               : (struct sim_raft_end){folder->snapshot.term, folder->snapshot.index};
}
