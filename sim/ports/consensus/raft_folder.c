#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "sim/base/memory.h"
#include "sim/ports/consensus/consensus_raft_internal.h"
#include "sim/result/effects.h"

struct sim_raft_folder *sim_raft_folder_new(const struct rp_alloc *alloc, uint64_t raft_id)
{
    RP_ASSERT(raft_id != 0);
    struct sim_raft_folder *folder = sim_allocate(alloc, sizeof *folder);
    folder->alloc = alloc;
    folder->raft_id = raft_id;
    folder->serial = raft_id;
    folder->first_index = 1;
    rp_buffer_init(&folder->journal.bytes, alloc, SIZE_MAX / 2);
    return folder;
}

void raft_stored_snapshot_clear(struct raft_stored_snapshot *snapshot)
{
    if (snapshot->block != NULL) {
        rp_block_release(snapshot->block);
        rp_block_release(snapshot->damaged);
        raft_configuration_close(&snapshot->configuration);
    }
    memset(snapshot, 0, sizeof *snapshot);
}

void raft_shared_entries_free(const struct rp_alloc *alloc, struct raft_shared_entry *entries,
                              size_t count)
{
    for (size_t row = 0; row < count; row += 1) {
        rp_block_release(entries[row].block);
    }
    rp_release(alloc, entries);
}

static void forget_cut(struct sim_raft_folder *folder)
{
    raft_shared_entries_free(folder->alloc, folder->cut, folder->cut_count);
    folder->cut = NULL;
    folder->cut_count = 0;
}

void sim_raft_folder_free(struct sim_raft_folder *folder)
{
    if (folder == NULL) {
        return;
    }
    forget_cut(folder);
    raft_shared_entries_free(folder->alloc, folder->entries, folder->entry_count);
    raft_stored_snapshot_clear(&folder->snapshot);
    rp_block_release(folder->decoded_block);
    raft_configuration_close(&folder->decoded);
    rp_buffer_clear(&folder->journal.bytes);
    rp_release(folder->alloc, folder);
}

uint64_t sim_raft_folder_raft_id(const struct sim_raft_folder *folder)
{
    return folder->raft_id;
}

void sim_raft_folder_set_raft_id(struct sim_raft_folder *folder, uint64_t raft_id)
{
    RP_ASSERT(raft_id != 0);
    folder->raft_id = raft_id;
}

uint64_t sim_raft_folder_serial(const struct sim_raft_folder *folder)
{
    return folder->serial;
}

const void *sim_raft_folder_cluster(const struct sim_raft_folder *folder)
{
    return folder->cluster;
}

void sim_raft_folder_set_cluster(struct sim_raft_folder *folder, const void *cluster)
{
    folder->cluster = cluster;
}

bool sim_raft_folder_is_empty(const struct sim_raft_folder *folder)
{
    return folder->term == 0 && folder->entry_count == 0 && folder->snapshot.block == NULL;
}

uint64_t sim_raft_folder_term(const struct sim_raft_folder *folder)
{
    return folder->term;
}

uint64_t sim_raft_folder_first_index(const struct sim_raft_folder *folder)
{
    return folder->first_index;
}

uint64_t sim_raft_folder_last_index(const struct sim_raft_folder *folder)
{
    return folder->first_index + folder->entry_count - 1;
}

uint64_t sim_raft_folder_snapshot_index(const struct sim_raft_folder *folder)
{
    return folder->snapshot.index;
}

uint64_t sim_raft_folder_synced_index(const struct sim_raft_folder *folder)
{
    return folder->synced_index;
}

/* The snapshot of a forced cluster makes its own term durable. */
struct sim_raft_promise sim_raft_folder_promise(const struct sim_raft_folder *folder)
{
    const struct raft_stored_snapshot *snapshot = &folder->snapshot;
    const bool is_forced = snapshot->term > folder->term;
    return (struct sim_raft_promise){
        .term = is_forced ? snapshot->term : folder->term,
        .vote = is_forced ? 0 : folder->vote,
        .index = snapshot->index > folder->synced_index ? snapshot->index : folder->synced_index};
}

const struct raft_shared_entry *raft_folder_get(const struct sim_raft_folder *folder,
                                                uint64_t index)
{
    bool is_there =
        index >= folder->first_index && index - folder->first_index < folder->entry_count;
    return is_there ? &folder->entries[index - folder->first_index] : NULL;
}

/* Errors: RP_ERR_NOMEM. */
static int reserve(struct sim_raft_folder *folder, size_t count)
{
    size_t capacity = folder->entry_capacity == 0 ? 64 : folder->entry_capacity;
    while (capacity < count) {
        capacity *= 2;
    }
    if (capacity > folder->entry_capacity) {
        struct raft_shared_entry *entries =
            rp_resize(folder->alloc, folder->entries, capacity * sizeof *entries);
        if (entries == NULL) {
            return RP_ERR_NOMEM;
        }
        folder->entries = entries;
        folder->entry_capacity = capacity;
    }
    return 0;
}

/* Without a copy of what was synced: no power loss brings it back. */
static void truncate_entries(struct sim_raft_folder *folder, uint64_t index)
{
    while (folder->entry_count > 0 && sim_raft_folder_last_index(folder) >= index) {
        folder->entry_count -= 1;
        rp_block_release(folder->entries[folder->entry_count].block);
    }
    if (folder->synced_index >= index) {
        folder->synced_index = index - 1;
    }
}

/* Entries from `index` on are about to go. Those that are synced stay on the disk until what replaces
 * them is; they follow the last synced one. Errors: RP_ERR_NOMEM. */
static int keep_cut(struct sim_raft_folder *folder, uint64_t index)
{
    if (folder->synced_index < index) {
        return 0;
    }
    const size_t count = (size_t)(folder->synced_index - index + 1);
    struct raft_shared_entry *cut =
        rp_allocate(folder->alloc, (count + folder->cut_count) * sizeof *cut);
    if (cut == NULL) {
        return RP_ERR_NOMEM;
    }
    for (size_t row = 0; row < count; row += 1) {
        cut[row] = *raft_folder_get(folder, index + row);
        rp_block_retain(cut[row].block);
    }
    if (folder->cut_count > 0) {
        memcpy(cut + count, folder->cut, folder->cut_count * sizeof *cut);
    }
    rp_release(folder->alloc, folder->cut);
    folder->cut = cut;
    folder->cut_count += count;
    return 0;
}

static void append(struct sim_raft_folder *folder, struct raft_shared_entry entry)
{
    const size_t count = folder->entry_count;
    const uint32_t before = count == 0 ? 0 : folder->entries[count - 1].change_distance;
    entry.change_distance = entry.type == RAFT_CHANGE ? 0 : before + 1;
    folder->entries[folder->entry_count++] = entry;
}

int raft_folder_write(struct sim_raft_folder *folder, uint64_t first_index,
                      const struct raft_shared_entry *entries, size_t count)
{
    RP_ASSERT(first_index >= folder->first_index);
    RP_ASSERT(first_index <= sim_raft_folder_last_index(folder) + 1);
    const size_t kept_count = (size_t)(first_index - folder->first_index);
    if (reserve(folder, kept_count + count) != 0 || keep_cut(folder, first_index) != 0) {
        return RP_ERR_NOMEM;
    }
    truncate_entries(folder, first_index);
    for (size_t row = 0; row < count; row += 1) {
        append(folder, entries[row]);
    }
    return 0;
}

void raft_folder_synced(struct sim_raft_folder *folder, uint64_t last_index)
{
    if (folder->synced_index < last_index) {
        folder->synced_index = last_index;
        forget_cut(folder);
    }
}

static void drop_front(struct sim_raft_folder *folder, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        rp_block_release(folder->entries[i].block);
    }
    if (count > 0) {
        memmove(folder->entries, folder->entries + count,
                (folder->entry_count - count) * sizeof *folder->entries);
    }
    folder->entry_count -= count;
    folder->first_index += count;
}

bool raft_folder_install(struct sim_raft_folder *folder, struct raft_stored_snapshot *snapshot,
                         uint64_t trailing)
{
    const struct raft_shared_entry *last = raft_folder_get(folder, snapshot->index);
    const bool is_replaced = last == NULL || last->term != snapshot->term;
    if (is_replaced) {
        /* A leader's snapshot replaces the log; a snapshot of our own always has its entry. */
        truncate_entries(folder, folder->first_index);
        forget_cut(folder);
        folder->first_index = snapshot->index + 1;
        folder->synced_index = snapshot->index; /* The index may decrease here. */
    } else if (snapshot->index - folder->first_index + 1 > trailing) {
        drop_front(folder, (size_t)(snapshot->index - folder->first_index + 1 - trailing));
    }
    raft_folder_synced(folder, snapshot->index);
    raft_stored_snapshot_clear(&folder->snapshot);
    folder->snapshot = *snapshot;
    memset(snapshot, 0, sizeof *snapshot);
    return is_replaced;
}

void raft_folder_lose_unsynced(struct sim_raft_folder *folder)
{
    truncate_entries(folder, folder->synced_index + 1);
    if (folder->cut_count > 0 && reserve(folder, folder->entry_count + folder->cut_count) ==
                                     0) { /* else they are lost, too */
        memcpy(folder->entries + folder->entry_count, folder->cut,
               folder->cut_count * sizeof *folder->cut);
        folder->entry_count += folder->cut_count;
        folder->synced_index += folder->cut_count;
        folder->cut_count = 0; /* the log has the blocks now */
    }
    forget_cut(folder);
}

/* ---- Damage ---------------------------------------------------------------------------------- */

struct rp_block *raft_snapshot_bytes(const struct raft_stored_snapshot *stored)
{
    return stored->damaged != NULL ? stored->damaged : stored->block;
}

int sim_raft_folder_damage(struct sim_raft_folder *folder, const struct sim_snapshot_damage *damage)
{
    const struct rp_block *sound = folder->snapshot.block;
    struct rp_block *damaged = NULL;
    if (sound == NULL) {
        return RP_ERR_NOT_FOUND;
    }
    int error = sim_snapshot_damage(folder->alloc, rp_view_make(sound->bytes, sound->length_bytes),
                                    damage, &damaged);
    if (error == 0) {
        rp_block_release(folder->snapshot.damaged);
        folder->snapshot.damaged = damaged;
        sim_effect_add(damage->effect);
    }
    return error;
}

void sim_raft_folder_damage_next(struct sim_raft_folder *folder,
                                 const struct sim_snapshot_damage *damage)
{
    folder->is_next_damaged = true;
    folder->next_damage = *damage;
}

void raft_folder_damage_incoming(struct sim_raft_folder *folder, struct raft_buffer *snapshot)
{
    struct rp_block *damaged = NULL;
    if (!folder->is_next_damaged ||
        sim_snapshot_damage(folder->alloc, rp_view_make(snapshot->base, snapshot->len),
                            &folder->next_damage, &damaged) != 0) {
        return;
    }
    raft_free(snapshot->base);
    *snapshot = raft_block_copy_out(damaged);
    sim_effect_add(folder->next_damage.effect);
    (void)sim_must(snapshot->base);
    folder->is_next_damaged = false;
    rp_block_release(damaged);
}

bool sim_raft_folder_is_damaged(const struct sim_raft_folder *folder)
{
    return folder->snapshot.damaged != NULL || folder->is_next_damaged;
}

void sim_raft_folder_mend(struct sim_raft_folder *folder)
{
    rp_block_release(folder->snapshot.damaged);
    folder->snapshot.damaged = NULL;
    folder->is_next_damaged = false;
}

/* ---- A copy of the folder -------------------------------------------------------------------- */

static void add_shared(struct sim_raft_folder *copy, const struct raft_shared_entry *entries,
                       size_t count)
{
    for (size_t row = 0; row < count; row += 1) {
        rp_block_retain(entries[row].block);
        copy->entries[copy->entry_count++] = entries[row];
    }
}

struct sim_raft_folder *sim_raft_folder_copy(const struct sim_raft_folder *folder, bool is_in_use)
{
    struct sim_raft_folder *copy = sim_raft_folder_new(folder->alloc, folder->raft_id);
    sim_must_succeed(reserve(copy, folder->entry_count + folder->cut_count));
    if (folder->snapshot.block != NULL) {
        copy->snapshot = folder->snapshot;
        if (raft_configuration_copy(&folder->snapshot.configuration,
                                    &copy->snapshot.configuration) != 0) {
            sim_out_of_memory();
        }
        rp_block_retain(copy->snapshot.block);
        rp_block_retain(copy->snapshot.damaged);
    }
    copy->serial = folder->serial;
    copy->cluster = folder->cluster;
    copy->term = folder->term;
    copy->vote = folder->vote;
    copy->first_index = folder->first_index;
    add_shared(copy, folder->entries, folder->entry_count);
    if (is_in_use) {
        truncate_entries(copy, folder->synced_index + 1);
        add_shared(copy, folder->cut, folder->cut_count);
    }
    copy->synced_index = sim_raft_folder_last_index(copy);
    raft_journal_copy(&folder->journal, is_in_use, &copy->journal);
    return copy;
}

/* ---- Copies for the library ------------------------------------------------------------------ */

int raft_configuration_copy(const struct raft_configuration *source,
                            struct raft_configuration *target)
{
    raft_configuration_init(target);
    for (unsigned i = 0; i < source->n; i++) {
        const struct raft_server *server = &source->servers[i];
        int status = raft_configuration_add(target, server->id, server->address, server->role);
        if (status != 0) {
            raft_configuration_close(target);
            raft_configuration_init(target);
            return status;
        }
    }
    return 0;
}

struct raft_buffer raft_block_copy_out(const struct rp_block *block)
{
    void *bytes = raft_malloc(block->length_bytes == 0 ? 1 : block->length_bytes);
    if (bytes != NULL) {
        memcpy(bytes, block->bytes, block->length_bytes);
    }
    return (struct raft_buffer){bytes, block->length_bytes};
}

static size_t aligned(size_t length_bytes)
{
    return (length_bytes + 7) / 8 * 8;
}

int raft_entries_copy_out(const struct raft_shared_entry *shared, size_t count,
                          struct raft_entry **entries_out)
{
    *entries_out = NULL;
    if (count == 0) {
        return 0;
    }
    size_t batch_bytes = 8;
    for (size_t i = 0; i < count; i++) {
        batch_bytes += aligned(shared[i].block->length_bytes);
    }
    struct raft_entry *entries = raft_calloc(count, sizeof *entries);
    uint8_t *batch = raft_malloc(batch_bytes);
    if (entries == NULL || batch == NULL) {
        raft_free(entries);
        raft_free(batch);
        return RAFT_NOMEM;
    }
    uint8_t *place = batch;
    for (size_t i = 0; i < count; i++) {
        const struct rp_block *block = shared[i].block;
        rp_view_copy(place, rp_view_make(block->bytes, block->length_bytes));
        entries[i].term = shared[i].term;
        entries[i].type = shared[i].type;
        entries[i].buf = (struct raft_buffer){place, block->length_bytes};
        entries[i].batch = batch;
        place += aligned(block->length_bytes);
    }
    *entries_out = entries;
    return 0;
}

int raft_snapshot_copy_out(const struct raft_stored_snapshot *stored,
                           struct raft_snapshot **snapshot_out)
{
    struct raft_snapshot *snapshot = raft_calloc(1, sizeof *snapshot);
    struct raft_buffer *buffers = raft_malloc(sizeof *buffers);
    const struct raft_buffer bytes = raft_block_copy_out(raft_snapshot_bytes(stored));
    if (snapshot == NULL || buffers == NULL || bytes.base == NULL ||
        raft_configuration_copy(&stored->configuration, &snapshot->configuration) != 0) {
        raft_free(snapshot);
        raft_free(buffers);
        raft_free(bytes.base);
        return RAFT_NOMEM;
    }
    buffers[0] = bytes;
    snapshot->index = stored->index;
    snapshot->term = stored->term;
    snapshot->configuration_index = stored->configuration_index;
    snapshot->bufs = buffers;
    snapshot->n_bufs = 1;
    *snapshot_out = snapshot;
    return 0;
}

int raft_folder_load(const struct sim_raft_folder *folder, struct rp_stored_log *log_out)
{
    *log_out = (struct rp_stored_log){.start_index = folder->first_index};
    if ((folder->snapshot.block != NULL &&
         raft_snapshot_copy_out(&folder->snapshot, &log_out->snapshot) != 0) ||
        raft_entries_copy_out(folder->entries, folder->entry_count, &log_out->entries) != 0) {
        rp_stored_log_clear(log_out);
        return RAFT_NOMEM;
    }
    log_out->count = folder->entry_count;
    return 0;
}

int sim_raft_folder_replay(const struct sim_raft_folder *folder, struct rp_manifest *manifest)
{
    struct rp_stored_log log;
    struct sim_raft_folder sound = *folder;
    sound.snapshot.damaged = NULL;
    if (raft_folder_load(&sound, &log) != 0) {
        return RP_ERR_NOMEM;
    }
    int error = rp_stored_log_replay(&log, manifest);
    rp_stored_log_clear(&log);
    return error;
}

/* ---- Who votes, as the log says -------------------------------------------------------------- */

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

/* Returns the latest configuration of the log or its snapshot, or NULL if neither has one. */
static const struct raft_configuration *latest_configuration(struct sim_raft_folder *folder)
{
    const size_t count = folder->entry_count;
    const size_t distance = count == 0 ? 0 : folder->entries[count - 1].change_distance;
    const bool has_entry = distance < count;
    const uint64_t index = sim_raft_folder_last_index(folder) - distance;
    if (folder->snapshot.block != NULL &&
        (!has_entry || folder->snapshot.configuration_index > index)) {
        return &folder->snapshot.configuration;
    }
    return has_entry ? decode(folder, raft_folder_get(folder, index)->block) : NULL;
}

size_t sim_raft_folder_voters(struct sim_raft_folder *folder, uint64_t *ids_out, size_t max)
{
    const struct raft_configuration *members = latest_configuration(folder);
    size_t count = 0;
    for (unsigned row = 0; members != NULL && row < members->n; row += 1) {
        if (members->servers[row].role == RAFT_VOTER && count++ < max) {
            ids_out[count - 1] = members->servers[row].id;
        }
    }
    return count;
}

struct sim_raft_end sim_raft_folder_end(const struct sim_raft_folder *folder)
{
    if (folder->entry_count > 0) {
        return (struct sim_raft_end){folder->entries[folder->entry_count - 1].term,
                                     sim_raft_folder_last_index(folder)};
    }
    return (struct sim_raft_end){folder->snapshot.term, folder->snapshot.index};
}
