#include "protocol/registration/flush_note.h"

#include <inttypes.h>
#include <stdio.h>

#include "protocol/base/error.h"
#include "protocol/manifest/command_decode.h"

static const struct rp_json_field FIELDS[] = {
    {RP_JSON_FIELD(struct rp_flush_note, file.path, "path", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct rp_flush_note, file.sha256, "sha256", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct rp_flush_note, file.size_bytes, "size_bytes", RP_JSON_INT)},
    {RP_JSON_FIELD(struct rp_flush_note, file.database, "database", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct rp_flush_note, file.measurement, "measurement", RP_JSON_TEXT)},
    {RP_JSON_FIELD(struct rp_flush_note, file.partition_time, "partition_time", RP_JSON_TIME)},
    {RP_JSON_FIELD(struct rp_flush_note, known_index, "known_index", RP_JSON_UINT)},
    {RP_JSON_FIELD(struct rp_flush_note, file.lineage.hashes, "rewrites", RP_JSON_TEXT),
     .omit_zero = true},
    {RP_JSON_FIELD(struct rp_flush_note, file.lineage.identities, "unregistered", RP_JSON_BYTES),
     .omit_zero = true},
    {RP_JSON_FIELD(struct rp_flush_note, file.request_id, "request_id", RP_JSON_UINT),
     .omit_zero = true},
    {RP_JSON_FIELD(struct rp_flush_note, began_unix_ns, "began_unix_ns", RP_JSON_INT)},
};
static const struct rp_json_shape SHAPE = RP_JSON_SHAPE(struct rp_flush_note, FIELDS);

void rp_flush_note_name(const struct rp_file_record *file, char name_out[RP_FLUSH_NOTE_NAME_BYTES])
{
    struct rp_file_record version = {.path = file->path, .sha256 = file->sha256};
    struct rp_digest digest = rp_file_record_identity(&version);
    char name[RP_FLUSH_NOTE_NAME_BYTES + 1];
    (void)snprintf(name, sizeof name, RP_FLUSH_NOTE_PREFIX "%016" PRIx64 "%016" PRIx64, digest.high,
                   digest.low);
    memcpy(name_out, name, RP_FLUSH_NOTE_NAME_BYTES);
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
    bool is_file = note_out->file.path.length_bytes > 0 && note_out->file.size_bytes >= 0;
    return error == 0 && !is_file ? RP_ERR_INVALID : error;
}
