#include "protocol/replication/presence.h"

#include "protocol/base/error.h"
#include "protocol/base/table.h"

/* The object that was hashed, and as what. The size is the entry's. */
struct record {
    const struct rp_file_entry *entry; /* owned reference */
    uint64_t identity;
    int64_t mtime_unix_ns;
    rp_time_ns hashed_ns; /* 0: not stamped */
};

/* With the hash at hand, neither a search nor growth looks at the paths of others. */
struct slot {
    uint32_t hash; /* of the path */
    uint32_t row;  /* 1 + index into records; 0: empty */
};

/* Records lie side by side as they came, which is about the order in which they are asked for. Slots
 * find them: open addressing with linear probing; removal closes the gap, so there are no tombstones. */
struct rp_presence {
    const struct rp_alloc *alloc; /* borrowed */
    const struct rp_traits *traits;
    struct record *records; /* owned; room for record_max(slot_count) */
    size_t record_count;
    uint64_t loss_count;
    size_t next_judged; /* the row after the one that was judged last; any value will do */
    struct slot *slots; /* owned */
    size_t slot_count;  /* a power of two, or 0 */
};

#define SLOT_COUNT_FIRST ((size_t)16)
#define SLOT_COUNT_MAX   ((size_t)1 << 31)

int rp_presence_new(const struct rp_traits *traits, const struct rp_alloc *alloc,
                    struct rp_presence **presence_out)
{
    struct rp_presence *presence = rp_allocate_zeroed(alloc, sizeof *presence);
    if (presence == NULL) {
        return RP_ERR_NOMEM;
    }
    presence->alloc = alloc;
    presence->traits = traits;
    *presence_out = presence;
    return 0;
}

void rp_presence_free(struct rp_presence *presence)
{
    if (presence == NULL) {
        return;
    }
    for (size_t i = 0; i < presence->record_count; i += 1) {
        rp_file_entry_release(presence->records[i].entry);
    }
    rp_release(presence->alloc, presence->records);
    rp_release(presence->alloc, presence->slots);
    rp_release(presence->alloc, presence);
}

uint64_t rp_presence_loss_count(const struct rp_presence *presence)
{
    return presence->loss_count;
}

/* ---- Slots ------------------------------------------------------------------------------------ */

static uint32_t hash_of(struct rp_view path)
{
    return (uint32_t)rp_table_slot_hash(path);
}

static struct record *record_at(const struct rp_presence *presence, const struct slot *slot)
{
    return slot->row == 0 ? NULL : &presence->records[slot->row - 1];
}

/* The slot of the path, or the empty one where it would go. There are slots. */
static struct slot *find(const struct rp_presence *presence, struct rp_view path, uint32_t hash)
{
    size_t mask = presence->slot_count - 1;
    for (size_t at = hash & mask;; at = (at + 1) & mask) {
        struct slot *slot = &presence->slots[at];
        if (slot->row == 0 ||
            (slot->hash == hash && rp_view_equal(record_at(presence, slot)->entry->path, path))) {
            return slot;
        }
    }
}

static struct record *lookup(const struct rp_presence *presence, struct rp_view path)
{
    return presence->record_count == 0 ? NULL
                                       : record_at(presence, find(presence, path, hash_of(path)));
}

/* Files are mostly judged in the order in which they came. The next record is at hand then, while a
 * slot lies anywhere in memory. */
static struct record *lookup_next(struct rp_presence *presence, struct rp_view path)
{
    size_t row = presence->next_judged;
    bool is_next =
        row < presence->record_count && rp_view_equal(presence->records[row].entry->path, path);
    struct record *record = is_next ? &presence->records[row] : lookup(presence, path);
    if (record != NULL) {
        presence->next_judged = (size_t)(record - presence->records) + 1;
    }
    return record;
}

static size_t record_max(size_t slot_count)
{
    return slot_count / 4 * 3;
}

static void move_slots(const struct rp_presence *presence, struct slot *slots, size_t slot_count)
{
    for (size_t i = 0; i < presence->slot_count; i += 1) {
        if (presence->slots[i].row == 0) {
            continue;
        }
        size_t at = presence->slots[i].hash & (slot_count - 1);
        while (slots[at].row != 0) {
            at = (at + 1) & (slot_count - 1);
        }
        slots[at] = presence->slots[i];
    }
}

static bool grow(struct rp_presence *presence)
{
    if (presence->slot_count == SLOT_COUNT_MAX) {
        return false;
    }
    size_t count = presence->slot_count == 0 ? SLOT_COUNT_FIRST : presence->slot_count * 2;
    struct record *records =
        rp_resize(presence->alloc, presence->records, record_max(count) * sizeof *records);
    if (records == NULL) {
        return false;
    }
    presence->records = records;
    struct slot *slots = rp_allocate_zeroed(presence->alloc, count * sizeof *slots);
    if (slots == NULL) {
        return false;
    }
    move_slots(presence, slots, count);
    rp_release(presence->alloc, presence->slots);
    presence->slots = slots;
    presence->slot_count = count;
    return true;
}

/* The record of the path; a new one has no entry yet. NULL: out of memory. */
static struct record *open_record(struct rp_presence *presence, struct rp_view path)
{
    bool has_room = presence->record_count < record_max(presence->slot_count) || grow(presence);
    if (presence->slot_count == 0) {
        return NULL;
    }
    uint32_t hash = hash_of(path);
    struct slot *slot = find(presence, path, hash);
    if (slot->row == 0 && has_room) {
        presence->records[presence->record_count].entry = NULL;
        presence->record_count += 1;
        *slot = (struct slot){hash, (uint32_t)presence->record_count};
    }
    return record_at(presence, slot);
}

static void remember(struct rp_presence *presence, const struct rp_file_entry *entry,
                     const struct rp_store_stat *stat)
{
    struct record *record = open_record(presence, entry->path);
    if (record == NULL) {
        return; /* costs a hash the next time */
    }
    const struct rp_file_entry *former = record->entry;
    presence->loss_count += former != NULL && !rp_file_entry_same_content(former, entry);
    *record = (struct record){rp_file_entry_retain(entry), stat->identity, stat->mtime_unix_ns, 0};
    rp_file_entry_release(former);
}

/* Moves later members of the run back over the hole, so that probing never meets a false end. */
static void close_gap(struct rp_presence *presence, size_t hole)
{
    size_t mask = presence->slot_count - 1;
    for (size_t at = (hole + 1) & mask; presence->slots[at].row != 0; at = (at + 1) & mask) {
        if (((at - presence->slots[at].hash) & mask) >= ((at - hole) & mask)) {
            presence->slots[hole] = presence->slots[at];
            hole = at;
        }
    }
    presence->slots[hole] = (struct slot){0};
}

/* The last record takes the place of the one that goes. */
void rp_presence_forget(struct rp_presence *presence, struct rp_view path)
{
    struct slot *slot = presence->record_count == 0 ? NULL : find(presence, path, hash_of(path));
    if (slot == NULL || slot->row == 0) {
        return;
    }
    struct record *record = record_at(presence, slot);
    const struct rp_file_entry *former = record->entry;
    const struct record *last = &presence->records[presence->record_count - 1];
    find(presence, last->entry->path, hash_of(last->entry->path))->row = slot->row;
    *record = *last;
    presence->record_count -= 1;
    presence->loss_count += 1;
    close_gap(presence, (size_t)(slot - presence->slots));
    rp_file_entry_release(former);
}

/* ---- Verdicts --------------------------------------------------------------------------------- */

static bool is_right_size(const struct rp_file_entry *entry, const struct rp_store_stat *stat)
{
    return entry->size_bytes >= 0 && stat->size_bytes == (uint64_t)entry->size_bytes;
}

/* Is the record of the very object that the store showed? */
static bool is_of_object(const struct record *record, const struct rp_store_stat *stat)
{
    return record->identity == stat->identity && record->mtime_unix_ns == stat->mtime_unix_ns;
}

/* The question may have been about another version than the one on the disk. The record of that one stays true. */
static enum rp_presence_verdict judge_absent(struct rp_presence *presence, struct rp_view path,
                                             const struct rp_store_stat *stat)
{
    const struct record *record = lookup(presence, path);
    if (record != NULL &&
        !(stat->is_present && is_of_object(record, stat) && is_right_size(record->entry, stat))) {
        rp_presence_forget(presence, path);
    }
    return RP_PRESENCE_ABSENT;
}

static enum rp_presence_verdict judge_content(struct rp_presence *presence,
                                              const struct rp_file_entry *entry,
                                              const struct rp_store_stat *stat)
{
    if (!stat->is_present || !is_right_size(entry, stat)) {
        return judge_absent(presence, entry->path, stat);
    }
    struct record *record = lookup_next(presence, entry->path);
    bool is_known = record != NULL && rp_file_entry_same_content(record->entry, entry) &&
                    is_of_object(record, stat);
    if (!is_known) {
        return RP_PRESENCE_HASH_NEEDED;
    }
    /* A file is stored before it is registered, so its record may hold a private copy of the manifest's entry. */
    const struct rp_file_entry *former = record->entry;
    record->entry = rp_file_entry_retain(entry);
    rp_file_entry_release(former);
    return RP_PRESENCE_PRESENT;
}

/* behaviour.md 7.3 */
enum rp_presence_verdict rp_presence_judge(struct rp_presence *presence,
                                           const struct rp_file_entry *entry,
                                           const struct rp_store_stat *stat)
{
    switch (presence->traits->presence) {
    case RP_PRESENT_EXISTS: return stat->is_present ? RP_PRESENCE_PRESENT : RP_PRESENCE_ABSENT;
    case RP_PRESENT_SAME_SIZE:
    case RP_PRESENT_PUBLISHED_SAME_SIZE:
        return stat->is_present && is_right_size(entry, stat) ? RP_PRESENCE_PRESENT
                                                              : RP_PRESENCE_ABSENT;
    case RP_PRESENT_VERIFIED: return judge_content(presence, entry, stat);
    }
    return RP_PRESENCE_ABSENT;
}

bool rp_presence_counts_staged(const struct rp_presence *presence)
{
    return presence->traits->presence == RP_PRESENT_SAME_SIZE;
}

void rp_presence_hash_begins(struct rp_presence *presence, struct rp_view path,
                             const struct rp_store_stat *stat)
{
    const struct record *record = lookup(presence, path);
    if (record != NULL && !is_of_object(record, stat)) {
        rp_presence_forget(presence, path);
    }
}

enum rp_presence_verdict rp_presence_hashed(struct rp_presence *presence,
                                            const struct rp_file_entry *entry,
                                            const struct rp_store_stat *stat,
                                            struct rp_view sha256_hex)
{
    const struct record *record = lookup(presence, entry->path);
    bool is_overtaken = record != NULL && !is_of_object(record, stat);
    bool is_other_known = record != NULL && !rp_view_equal(record->entry->sha256, entry->sha256) &&
                          rp_view_equal(record->entry->sha256, sha256_hex);
    if (is_overtaken || is_other_known) {
        return RP_PRESENCE_ABSENT;
    }
    if (!stat->is_present || !is_right_size(entry, stat)) {
        return judge_absent(presence, entry->path, stat);
    }
    if (!rp_view_equal(sha256_hex, entry->sha256)) {
        rp_presence_forget(presence, entry->path);
        return RP_PRESENCE_DAMAGED;
    }
    remember(presence, entry, stat);
    return RP_PRESENCE_PRESENT;
}

void rp_presence_verified(struct rp_presence *presence, const struct rp_file_entry *entry,
                          const struct rp_store_stat *stat)
{
    if (stat->is_present && is_right_size(entry, stat)) {
        remember(presence, entry, stat);
    } else {
        rp_presence_forget(presence, entry->path);
    }
}

bool rp_presence_holds(const struct rp_presence *presence, const struct rp_file_entry *entry)
{
    const struct record *record = lookup(presence, entry->path);
    return record != NULL && rp_file_entry_same_content(record->entry, entry);
}

void rp_presence_stamp(struct rp_presence *presence, struct rp_view path, rp_time_ns now_ns)
{
    struct record *record = lookup(presence, path);
    if (record != NULL) {
        record->hashed_ns = now_ns;
    }
}

bool rp_presence_is_fresh(const struct rp_presence *presence, const struct rp_file_entry *entry,
                          rp_time_ns since_ns)
{
    const struct record *record = lookup(presence, entry->path);
    return record != NULL && rp_file_entry_same_content(record->entry, entry) &&
           record->hashed_ns > since_ns;
}

bool rp_presence_holds_other(const struct rp_presence *presence, const struct rp_file_entry *entry)
{
    const struct record *record = lookup(presence, entry->path);
    return record != NULL && !rp_file_entry_same_content(record->entry, entry);
}
