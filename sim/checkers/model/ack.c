#include "sim/checkers/model/ack.h"

#include "sim/checkers/model/frames.h"

size_t check_ack_frame_bytes(struct rp_view bytes)
{
    return bytes.length_bytes < CHECK_PREFIX_BYTES ? SIZE_MAX : check_frame_size(bytes.bytes);
}

bool check_ack_read(struct rp_view bytes, struct rp_arena *arena, struct rp_fetch_file_ack *ack_out)
{
    size_t frame_bytes = check_ack_frame_bytes(bytes);
    struct check_frame frame;
    if (frame_bytes > bytes.length_bytes ||
        !check_frame_of(rp_view_make(bytes.bytes, frame_bytes), &frame) ||
        frame.type != CHECK_FETCH_ACK) {
        return false;
    }
    struct rp_message message;
    if (rp_message_decode(rp_release_traits(RP_RELEASE_CURRENT), RP_MSG_FETCH_FILE_ACK, frame.json,
                          arena, &message) != 0) {
        return false;
    }
    *ack_out = message.as.fetch_file_ack;
    return true;
}
