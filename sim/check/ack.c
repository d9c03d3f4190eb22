#include "sim/check/ack.h"

/* wire.md 1.1: the length counts the type and the JSON. */
#define LENGTH_BYTES ((size_t)4)
#define HEAD_BYTES   (LENGTH_BYTES + 1)

size_t check_ack_frame_bytes(struct rp_view bytes)
{
    if (bytes.length_bytes < LENGTH_BYTES) {
        return SIZE_MAX;
    }
    size_t length_bytes = 0;
    for (size_t at = 0; at < LENGTH_BYTES; at += 1) {
        length_bytes = length_bytes << 8 | bytes.bytes[at];
    }
    return LENGTH_BYTES + length_bytes;
}

bool check_ack_read(struct rp_view bytes, struct rp_arena *arena, struct rp_fetch_file_ack *ack_out)
{
    size_t frame_bytes = check_ack_frame_bytes(bytes);
    if (frame_bytes < HEAD_BYTES || frame_bytes > bytes.length_bytes ||
        bytes.bytes[LENGTH_BYTES] != RP_MSG_FETCH_FILE_ACK) {
        return false;
    }
    struct rp_view json = rp_view_make(bytes.bytes + HEAD_BYTES, frame_bytes - HEAD_BYTES);
    struct rp_message message;
    if (rp_message_decode(rp_release_traits(RP_RELEASE_CURRENT), RP_MSG_FETCH_FILE_ACK, json, arena,
                          &message) != 0) {
        return false;
    }
    *ack_out = message.as.fetch_file_ack;
    return true;
}
