#include "protocol/registration/flush_note.h"

#include <string.h>

#include "protocol/base/error.h"
#include "protocol/manifest/command_decode.h"

static const struct rp_json_field FIELDS[] = {
    {RP_JSON_FIELD(struct rp_flush_note, path, "path", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct rp_flush_note, sha256, "sha256", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct rp_flush_note, size_bytes, "size_bytes", RP_JSON_INT)},
    {RP_JSON_FIELD(struct rp_flush_note, database, "database", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct rp_flush_note, measurement, "measurement", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct rp_flush_note, partition_time, "partition_time", RP_JSON_TIME)},
    {RP_JSON_FIELD(struct rp_flush_note, known_index, "known_index", RP_JSON_UINT)},
    {RP_JSON_FIELD(struct rp_flush_note, lineage.hashes, "rewrites", RP_JSON_TEXT),
     .omit_zero = true},
    {RP_JSON_FIELD(struct rp_flush_note, lineage.identities, "unregistered", RP_JSON_BYTES),
     .omit_zero = true},
    {RP_JSON_FIELD(struct rp_flush_note, request_id, "request_id", RP_JSON_UINT),
     .omit_zero = true},
};
static const struct rp_json_shape SHAPE = RP_JSON_SHAPE(struct rp_flush_note, FIELDS);

static void write_u64_hex(char *out, uint64_t number)
{
    for (unsigned digit = 0; digit < 16; digit += 1) {
        out[digit] = "0123456789abcdef"[(number >> (60 - 4 * digit)) & 15];
    }
}

void rp_flush_note_name(const struct rp_flush_note *note, char name_out[RP_FLUSH_NOTE_NAME_BYTES])
{
    struct rp_file_record version = {.path = note->path, .sha256 = note->sha256};
    struct rp_digest digest = rp_file_record_identity(&version);
    size_t prefix_bytes = sizeof RP_FLUSH_NOTE_PREFIX - 1;
    memcpy(name_out, RP_FLUSH_NOTE_PREFIX, prefix_bytes);
    write_u64_hex(name_out + prefix_bytes, digest.high);
    write_u64_hex(name_out + prefix_bytes + 16, digest.low);
}

int rp_flush_note_encode(const struct rp_flush_note *note, struct rp_buffer *json)
{
    return rp_json_encode_object(&SHAPE, 0, note, json);
}

int rp_flush_note_decode(struct rp_view json, struct rp_arena *arena,
                         struct rp_flush_note *note_out)
{
    struct rp_view text; /* the decoded note borrows from this copy */
    memset(note_out, 0, sizeof *note_out);
    int error = rp_arena_copy(arena, json, &text);
    if (error == 0) {
        error = rp_json_decode_object(&SHAPE, 0, text, arena, note_out);
    }
    bool is_file = note_out->path.length_bytes > 0 && note_out->size_bytes >= 0;
    return error == 0 && !is_file ? RP_ERR_INVALID : error;
}
