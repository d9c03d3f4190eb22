#include "sim/consensus/snapshot_damage.h"

#include "protocol/base/digest.h"
#include "protocol/base/error.h"
#include "protocol/manifest/manifest_state.h"
#include "protocol/raft/stored_log.h"

/* The header size of the manifest's snapshot format (protocol/manifest/manifest_snapshot.c). */
#define HEADER_BYTES   4u
#define CHECKSUM_BYTES 16u

#define SOME_HASH "5f70bf18a086007016e948b04aed3b82103a36bea41755b6cddfaf10ace3c6ef"
#define SOME_TIME INT64_C(1775923200)

/* ---- Bytes ----------------------------------------------------------------------------------- */

/* A block of `length_bytes` that begins with `front`. Errors: RP_ERR_NOMEM. */
static int begin_with(const struct rp_alloc *alloc, struct rp_view front, size_t length_bytes,
                      struct rp_block **block_out, uint8_t **bytes_out)
{
    int error = rp_block_new(alloc, length_bytes, block_out, bytes_out);
    if (error == 0 && front.length_bytes > 0) {
        memcpy(*bytes_out, front.bytes, front.length_bytes);
    }
    return error;
}

static int flip(const struct rp_alloc *alloc, struct rp_view sound, uint64_t drawn,
                struct rp_block **damaged_out)
{
    uint8_t *bytes = NULL;
    int error = begin_with(alloc, sound, sound.length_bytes, damaged_out, &bytes);
    if (error == 0) {
        bytes[drawn / 8 % sound.length_bytes] ^= (uint8_t)(1U << (drawn % 8));
    }
    return error;
}

static int cut(const struct rp_alloc *alloc, struct rp_view sound, uint64_t drawn,
               struct rp_block **damaged_out)
{
    const size_t kept_bytes = (size_t)(drawn % sound.length_bytes);
    uint8_t *bytes = NULL;
    return begin_with(alloc, rp_view_make(sound.bytes, kept_bytes), kept_bytes, damaged_out,
                      &bytes);
}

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

/* Makes a snapshot whose checksum is valid but whose parsing fails halfway. `state` is the tail of `sound`. */
static int leave_unfinished(const struct rp_alloc *alloc, struct rp_view sound,
                            struct rp_view state, uint64_t drawn, struct rp_block **damaged_out)
{
    const size_t content_bytes = state.length_bytes - HEADER_BYTES - CHECKSUM_BYTES;
    const struct rp_view kept =
        rp_view_make(state.bytes, HEADER_BYTES + (size_t)(drawn % content_bytes));
    const size_t front_bytes = sound.length_bytes - state.length_bytes + kept.length_bytes;
    uint8_t *bytes = NULL;
    int error = begin_with(alloc, rp_view_make(sound.bytes, front_bytes),
                           front_bytes + CHECKSUM_BYTES, damaged_out, &bytes);
    if (error == 0) {
        store_checksum(kept, bytes + front_bytes);
    }
    return error;
}

/* ---- Entries --------------------------------------------------------------------------------- */

/* Entries with one flaw each. Their paths sort before, between and after those of a scenario. */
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

static int add_file(const struct rp_alloc *alloc, struct rp_state *state,
                    const struct bad_entry *bad, uint64_t lsn)
{
    const struct rp_file_record file = {.path = rp_view_text(bad->path),
                                        .sha256 = rp_view_text(bad->sha256),
                                        .size_bytes = bad->size_bytes,
                                        .created_at = {.unix_s = bad->created_unix_s}};
    const struct rp_file_entry *entry = NULL;
    const struct rp_file_entry *before = NULL;
    int error = rp_file_entry_new(alloc, &file, lsn, &entry);
    if (error == 0) {
        error = rp_state_put_file(state, entry, &before);
    }
    rp_file_entry_release(before);
    rp_file_entry_release(entry);
    return error;
}

static int add_null_node(const struct rp_alloc *alloc, struct rp_state *state)
{
    static const struct rp_node_record NOBODY;
    const struct rp_node_record *record = NULL;
    const struct rp_node_record *before = NULL;
    int error = rp_node_record_new(alloc, &NOBODY, &record);
    if (error == 0) {
        error = rp_state_put_node(state, record, &before);
    }
    rp_node_record_release(before);
    rp_node_record_release(record);
    return error;
}

static int add_entries(const struct rp_alloc *alloc, struct rp_state *state,
                       enum fault_snapshot_kind kind, uint64_t lsn)
{
    int error = kind == FAULT_SNAPSHOT_NULL_ENTRY ? add_null_node(alloc, state) : 0;
    for (size_t row = 0; error == 0 && row < sizeof BAD_ENTRIES / sizeof BAD_ENTRIES[0]; row += 1) {
        if (BAD_ENTRIES[row].kind == kind) {
            error = add_file(alloc, state, &BAD_ENTRIES[row], lsn);
        }
    }
    return error;
}

static int reencode(const struct rp_alloc *alloc, struct rp_view bytes,
                    const struct sim_snapshot_damage *damage, struct rp_block **block_out)
{
    struct rp_state *state = NULL;
    uint64_t index = 0;
    uint64_t refused_count = 0;
    int error = rp_snapshot_read(alloc, damage->traits, bytes, 0, &state, &index, &refused_count);
    if (error != 0) {
        return error;
    }
    error = add_entries(alloc, state, damage->kind, index);
    if (error == 0) {
        error = rp_snapshot_write(state, damage->traits, index, alloc, block_out);
    }
    rp_state_release(state);
    return error;
}

/* Adds invalid entries to a snapshot. `state` is the tail of `sound`. */
static int add_invalid_entries(const struct rp_alloc *alloc, struct rp_view sound,
                               struct rp_view state, const struct sim_snapshot_damage *damage,
                               struct rp_block **damaged_out)
{
    const size_t front_bytes = sound.length_bytes - state.length_bytes;
    struct rp_block *written = NULL;
    uint8_t *bytes = NULL;
    int error = reencode(alloc, state, damage, &written);
    if (error == 0) {
        error = begin_with(alloc, rp_view_make(sound.bytes, front_bytes),
                           front_bytes + written->length_bytes, damaged_out, &bytes);
    }
    if (error == 0) {
        memcpy(bytes + front_bytes, written->bytes, written->length_bytes);
    }
    rp_block_release(written);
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
    switch (damage->kind) {
    case FAULT_SNAPSHOT_FLIP: return flip(alloc, sound, damage->drawn, damaged_out);
    case FAULT_SNAPSHOT_TRUNCATE: return cut(alloc, sound, damage->drawn, damaged_out);
    case FAULT_SNAPSHOT_UNFINISHED:
        return leave_unfinished(alloc, sound, state, damage->drawn, damaged_out);
    default: return add_invalid_entries(alloc, sound, state, damage, damaged_out);
    }
}
