/* Every flush writes a small state file (a note), from which the next process can verify and register the flushed file
 * (behaviour.md 2, properties.md registers-all).
 *
 * JSON {"path","sha256","size_bytes","database","measurement","partition_time","known_index",
 * "rewrites","unregistered","request_id","began_unix_ns"}, one file per version in the node's store, under a name that
 * cannot enter the manifest (it has a colon and no "/"). Its content is untrusted, and invalid notes are refused. */
#ifndef REPLISIM_PROTOCOL_REGISTRATION_FLUSH_NOTE_H
#define REPLISIM_PROTOCOL_REGISTRATION_FLUSH_NOTE_H

#include "protocol/base/buffer.h"
#include "protocol/base/types.h"
#include "protocol/manifest/command.h"
#include "protocol/wire/json.h"

#define RP_FLUSH_NOTE_PREFIX     "flush:"
#define RP_FLUSH_NOTE_NAME_BYTES (sizeof RP_FLUSH_NOTE_PREFIX - 1 + 32)

struct rp_flush_note {
    struct rp_file_record file; /* its origin, tier and creation time are not saved */
    /* The log index at the time of the flush; the registration has a later one. */
    uint64_t known_index;
    int64_t began_unix_ns; /* when the flush began, or 0; see node_flush_creation_time */
};

/* Writes the note's name, which is derived from path and hash. It is not NUL-terminated. */
void rp_flush_note_name(const struct rp_file_record *file, char name_out[RP_FLUSH_NOTE_NAME_BYTES]);
/* Errors: RP_ERR_TOO_LARGE, RP_ERR_NOMEM, RP_ERR_UNENCODABLE. */
RP_MUST_USE int rp_flush_note_encode(const struct rp_flush_note *note, struct rp_buffer *json);
/* Decodes a note into the arena. Errors: RP_ERR_SYNTAX, RP_ERR_TYPE, RP_ERR_INVALID (no path, a negative size),
 * RP_ERR_NOMEM. */
RP_MUST_USE int rp_flush_note_decode(struct rp_view json, struct rp_arena *arena,
                                     struct rp_flush_note *note_out);

#endif
