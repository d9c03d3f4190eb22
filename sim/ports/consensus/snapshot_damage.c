#include "sim/ports/consensus/snapshot_damage.h"

#include "protocol/base/digest.h"
#include "protocol/base/error.h"
#include "protocol/manifest/manifest_state.h"
#include "protocol/raft/stored_log.h"
#include "sim/base/memory.h"

/* The header size of the manifest's snapshot format (protocol/manifest/manifest_snapshot.c). */
#define HEADER_BYTES   4u
#define CHECKSUM_BYTES 16u

#define SOME_HASH "5f70bf18a086007016e948b04aed3b82103a36bea41755b6cddfaf10ace3c6ef"
#define SOME_TIME INT64_C(1775923200)

/* ---- Bytes ----------------------------------------------------------------------------------- */

static void store_checksum(struct rp_view covered, uint8_t checksum_out[CHECKSUM_BYTES])
{
    struct rp_mixer mixer;
    rp_mixer_begin(&mixer);
    rp_mixer_view(&mixer, covered);
    rp_mixer_finish(&mixer);
    for (unsigned at = 0; at < CHECKSUM_BYTES; at += 1) {
        checksum_out[at] = (uint8_t)((at < 8 ? mixer.low : mixer.high) >> (8 * (at % 8)));
    }
}

/* ---- Entries --------------------------------------------------------------------------------- */

/* File entries with one invalid field each. Their paths sort before, between and after the paths that scenarios use. */
static const struct bad_entry {
    enum fault_snapshot_kind kind;
    const char *path, *sha256;
    int64_t size_bytes, created_unix_s;
} BAD_ENTRIES[] = {
    {FAULT_SNAPSHOT_BAD_PATH, "../outside/a.parquet", SOME_HASH, 1, SOME_TIME},
    {FAULT_SNAPSHOT_BAD_PATH, "/absolute/a.parquet", SOME_HASH, 1, SOME_TIME},
    {FAULT_SNAPSHOT_BAD_PATH, "db/cpu/../../../a.parquet", SOME_HASH, 1, SOME_TIME},
    {FAULT_SNAPSHOT_BAD_PATH, "db\\..\\..\\cpu/a.parquet", SOME_HASH, 1, SOME_TIME},
    {FAULT_SNAPSHOT_BAD_PATH, "file:/db/a.parquet", SOME_HASH, 1, SOME_TIME},
    {FAULT_SNAPSHOT_BAD_PATH, "s3://bucket/a.parquet", SOME_HASH, 1, SOME_TIME},
    {FAULT_SNAPSHOT_NULL_ENTRY, "", "", 0, RP_TIME_ZERO_UNIX_S},
    {FAULT_SNAPSHOT_NULL_ENTRY, "db/cpu/null.parquet", "", 0, RP_TIME_ZERO_UNIX_S},
    {FAULT_SNAPSHOT_BAD_FIELD, "db/cpu/no_hash.parquet", "", 1, SOME_TIME},
    {FAULT_SNAPSHOT_BAD_FIELD, "db/cpu/no_size.parquet", SOME_HASH, -1, SOME_TIME},
    {FAULT_SNAPSHOT_BAD_FIELD, "db/cpu/no_time.parquet", SOME_HASH, 1, RP_TIME_ZERO_UNIX_S},
    {FAULT_SNAPSHOT_BAD_FIELD, "db/cpu/short_hash.parquet", "5f70bf18", 1, SOME_TIME},
};

static void add_invalid_file_entry(const struct rp_alloc *alloc, struct rp_state *state,
                                   const struct bad_entry *bad, uint64_t lsn)
{
    const struct rp_file_record file = {.path = rp_view_text(bad->path),
                                        .sha256 = rp_view_text(bad->sha256),
                                        .size_bytes = bad->size_bytes,
                                        .created_at = {.unix_s = bad->created_unix_s}};
    const struct rp_file_entry *entry = NULL;
    sim_must_succeed(rp_file_entry_new(alloc, &file, lsn, &entry));
    sim_must_succeed(rp_state_put_file(state, entry));
    rp_file_entry_release(entry);
}

static void add_null_node_entry(const struct rp_alloc *alloc, struct rp_state *state)
{
    static const struct rp_node_record NOBODY;
    const struct rp_node_record *record = NULL;
    sim_must_succeed(rp_node_record_new(alloc, &NOBODY, &record));
    sim_must_succeed(rp_node_table_replace(alloc, &state->nodes, record->id, record));
    rp_node_record_release(record);
}

/* Encodes the state again with invalid entries added. Returns an error if it cannot be read. */
static int add_invalid_entries(const struct rp_alloc *alloc, struct rp_view bytes,
                               const struct sim_snapshot_damage *damage,
                               struct rp_block **block_out)
{
    struct rp_state *state = NULL;
    uint64_t index = 0, refused_count = 0;
    int error =
        rp_snapshot_read(alloc, damage->traits, NULL, bytes, 0, &state, &index, &refused_count);
    if (error != 0) {
        return error;
    }
    if (damage->kind == FAULT_SNAPSHOT_NULL_ENTRY) {
        add_null_node_entry(alloc, state);
    }
    for (size_t row = 0; row < sizeof BAD_ENTRIES / sizeof BAD_ENTRIES[0]; row += 1) {
        if (BAD_ENTRIES[row].kind == damage->kind) {
            add_invalid_file_entry(alloc, state, &BAD_ENTRIES[row], index);
        }
    }
    error = rp_snapshot_write(state, damage->traits, index, alloc, block_out);
    rp_state_release(state);
    return error;
}

int sim_snapshot_damage(const struct rp_alloc *alloc, struct rp_view sound,
                        const struct sim_snapshot_damage *damage, struct rp_block **damaged_out)
{
    uint64_t index = 0;
    struct rp_view state;
    if (!rp_snapshot_unwrap(sound, &index, &state) ||
        state.length_bytes <= HEADER_BYTES + CHECKSUM_BYTES) {
        return RP_ERR_SYNTAX;
    }
    /* The damaged snapshot is a prefix of the intact one, followed by `tail`. */
    const size_t wrapper_bytes = sound.length_bytes - state.length_bytes;
    size_t prefix_bytes = sound.length_bytes;
    struct rp_view tail = {NULL, 0};
    struct rp_block *new_state = NULL;
    uint8_t checksum[CHECKSUM_BYTES], *bytes = NULL;
    if (damage->kind == FAULT_SNAPSHOT_TRUNCATE) {
        prefix_bytes = (size_t)(damage->drawn % sound.length_bytes);
    } else if (damage->kind == FAULT_SNAPSHOT_UNFINISHED) {
        /* The checksum is valid, so the reader fails halfway through the entries. */
        const size_t content_bytes = state.length_bytes - HEADER_BYTES - CHECKSUM_BYTES;
        state.length_bytes = HEADER_BYTES + (size_t)(damage->drawn % content_bytes);
        store_checksum(state, checksum);
        prefix_bytes = wrapper_bytes + state.length_bytes;
        tail = rp_view_make(checksum, sizeof checksum);
    } else if (damage->kind != FAULT_SNAPSHOT_FLIP) {
        const int error = add_invalid_entries(alloc, state, damage, &new_state);
        if (error != 0) {
            return error;
        }
        prefix_bytes = wrapper_bytes;
        tail = rp_view_make(new_state->bytes, new_state->length_bytes);
    }
    sim_must_succeed(rp_block_new(alloc, prefix_bytes + tail.length_bytes, damaged_out, &bytes));
    uint8_t *end = bytes;
    (void)rp_view_place(&end, rp_view_make(sound.bytes, prefix_bytes));
    (void)rp_view_place(&end, tail);
    if (damage->kind == FAULT_SNAPSHOT_FLIP) {
        bytes[damage->drawn / 8 % sound.length_bytes] ^= (uint8_t)(1U << (damage->drawn % 8));
    }
    rp_block_release(new_state);
    return 0;
}
