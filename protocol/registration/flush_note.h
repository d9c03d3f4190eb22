/* A flush leaves a note if the next process could not see from its file that it must be registered: the path
 * has a history, or does not say what the file is (behaviour.md 2, invariants.md registers-all).
 *
 * JSON {"path","sha256","size_bytes","database","measurement","partition_time","known_index",
 * "rewrites","unregistered","request_id"}, an ordinary object of the own store for each version, under a name that is
 * never registrable (a colon, no "/"). Its content is untrusted, and invalid notes are refused. */
#ifndef REPLISIM_PROTOCOL_REGISTRATION_FLUSH_NOTE_H
#define REPLISIM_PROTOCOL_REGISTRATION_FLUSH_NOTE_H

#include "protocol/base/buffer.h"
#include "protocol/base/types.h"
#include "protocol/manifest/command.h"
#include "protocol/wire/json.h"

#define RP_FLUSH_NOTE_PREFIX     "flush:"
#define RP_FLUSH_NOTE_NAME_BYTES (sizeof RP_FLUSH_NOTE_PREFIX - 1 + 32)

struct rp_flush_note {
    struct rp_view path, sha256;
    int64_t size_bytes;
    struct rp_view database, measurement;
    struct rp_wall_time partition_time;
    uint64_t known_index;      /* the log's index at the flush; the registration comes later */
    struct rp_lineage lineage; /* as in struct rp_file_record */
    uint64_t request_id;       /* as in struct rp_file_record */
};

/* Writes the note's name, which is derived from path and hash. It is not NUL-terminated. */
void rp_flush_note_name(const struct rp_flush_note *note, char name_out[RP_FLUSH_NOTE_NAME_BYTES]);
/* Errors: RP_ERR_TOO_LARGE, RP_ERR_NOMEM, RP_ERR_UNENCODABLE. */
RP_MUST_USE int rp_flush_note_encode(const struct rp_flush_note *note, struct rp_buffer *json);
/* Decodes a note into the arena. Errors: RP_ERR_SYNTAX, RP_ERR_TYPE, RP_ERR_INVALID (no path, a negative size),
 * RP_ERR_NOMEM. */
RP_MUST_USE int rp_flush_note_decode(struct rp_view json, struct rp_arena *arena,
                                     struct rp_flush_note *note_out);

#endif
