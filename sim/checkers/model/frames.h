/* An independent reader of frames and their JSON members, written from wire.md 1.1 and 4.5.
 *
 * All nodes of a run write and read with the same code, so they agree on its mistakes. This reader shares none of
 * that code or its constants. */
#ifndef REPLISIM_SIM_CHECKERS_MODEL_FRAMES_H
#define REPLISIM_SIM_CHECKERS_MODEL_FRAMES_H

#include "protocol/base/buffer.h"

#define CHECK_PREFIX_BYTES 4u
#define CHECK_MEMBERS_MAX  24u

/* The frame types of wire.md 2. */
enum check_frame_type {
    CHECK_JOIN = 0x01,
    CHECK_JOIN_RESPONSE = 0x02,
    CHECK_LEADER_INFO = 0x03,
    CHECK_HEARTBEAT = 0x04,
    CHECK_HEARTBEAT_ACK = 0x05,
    CHECK_LEAVE = 0x06,
    CHECK_FETCH = 0x20,
    CHECK_FETCH_ACK = 0x21,
    CHECK_FORWARD = 0x30,
    CHECK_FORWARD_ACK = 0x31,
    CHECK_WRONG_PROCESS = 0x41
};

struct check_frame {
    uint8_t type;
    struct rp_view json; /* borrowed */
};

/* Returns the size of the frame including this prefix, or 0 if the length is invalid. */
size_t check_frame_size(const uint8_t prefix[CHECK_PREFIX_BYTES]);
/* Returns false unless the bytes are exactly one frame. */
bool check_frame_of(struct rp_view bytes, struct check_frame *frame_out);

enum check_frame_step { CHECK_FRAME_PARTIAL, CHECK_FRAME_WHOLE, CHECK_FRAME_BAD_LENGTH };

/* Takes the next frame of a stream from the front of `input`. `begun` buffers an incomplete frame between calls.
 * After CHECK_FRAME_WHOLE the frame may point into `begun`, which the caller must then empty. */
enum check_frame_step check_frame_read_next(struct rp_buffer *begun, struct rp_view *input,
                                            struct check_frame *frame_out);

/* The keys and values of a JSON message. All views point into the JSON text. */
struct check_members {
    size_t count;
    struct {
        struct rp_view key;
        struct rp_view value; /* the raw JSON text of the value; for a string, without the quotes */
    } rows[CHECK_MEMBERS_MAX];
};

/* Returns false unless the JSON is one object without whitespace, whose keys are lower case and unique. */
bool check_members_read(struct rp_view json, struct check_members *members_out);
bool check_json_members_has_key(const struct check_members *members, const char *key);
/* Returns an empty view if the key is absent. */
struct rp_view check_members_get(const struct check_members *members, const char *key);

#endif
