/* Builds valid and invalid requests, and reads their answers. Only `conform` and the fuzzer use this header.
 *
 * A request is built in `frame`, may be corrupted there, and is sent on a connection of its own. An error, such as a
 * message that the release lacks, stays in `error`, and nothing more is sent until the next item. */
#ifndef REPLISIM_SIM_LIVE_CONFORM_SESSION_H
#define REPLISIM_SIM_LIVE_CONFORM_SESSION_H

#include "protocol/base/buffer.h"
#include "protocol/limits.h"
#include "protocol/wire/auth.h"
#include "protocol/wire/frame.h"
#include "protocol/wire/message.h"
#include "sim/attack/request_builder.h"
#include "sim/live/conform/conform.h"

enum session_response {
    HEARD_MESSAGE,
    HEARD_CLOSE,   /* the peer closed the connection without an answer */
    HEARD_SILENCE, /* the peer neither answered nor closed */
    HEARD_MALFORMED,
    HEARD_NO_PEER
};

struct conform_session {
    const struct conform_spec *spec;
    const struct rp_traits *traits;
    struct sim_signer signer; /* signs requests as the peer's release does */
    struct sim_rng nonces;
    struct sim_request_builder builder;
    char peer_id[256]; /* the peer's node id; "" until the first check has run */
    int error;
    const char *reason; /* why the check failed; NULL if the peer's answer explains it */
    struct rp_buffer frame;

    int connection;
    enum session_response heard;
    struct rp_message answer; /* set if `heard` is HEARD_MESSAGE; valid until the next request */
    size_t answer_bytes;      /* the size of the answer's frame */
    struct rp_view rest;      /* bytes after the frame; points into `piece` */
    struct rp_arena arena;
    struct rp_frame_reader reader;
    uint8_t piece[65536];
};

/* ---- Requests into `frame` --------------------------------------------------------------------- */

/* Builds a heartbeat whose timestamp is `age_s` old, with a wrong MAC if `is_forged`. */
void session_build_heartbeat(struct conform_session *session, int64_t age_s, bool is_forged);

struct session_fetch_options {
    const char *path; /* NULL selects a path that no peer has */
    int64_t byte_offset, age_s;
    bool is_forged;
    bool is_unbound;       /* omit the addressee MAC, as non-members may (wire.md 8.7) */
    const char *addressee; /* node id in the addressee MAC; NULL for the peer under test */
};
void session_build_fetch(struct conform_session *session, struct session_fetch_options fetch);
void session_build_leave_notice(struct conform_session *session);
/* Builds a join for `cluster` with a wrong MAC. Note that Arc without a secret checks no MAC. */
void session_build_forged_join(struct conform_session *session, struct rp_view cluster);
/* Builds a command with the peer's own id as the sender, so that the wrong MAC is the only reason to refuse it. */
void session_build_forged_command(struct conform_session *session);
/* Builds a request of exactly these bytes, without a frame. */
void session_build_raw_request(struct conform_session *session, struct rp_view bytes);
/* Inserts the JSON key-value pairs in `members` at the start of the JSON object in `frame`. */
void session_insert_json(struct conform_session *session, const char *members);

/* ---- Asking ------------------------------------------------------------------------------------ */

/* Opens a new connection, sends `frame`, and reads the answer. */
void session_send_and_read_answer(struct conform_session *session);
/* session_dial and session_read_answer are the first and the last step of session_send_and_read_answer. */
bool session_dial(struct conform_session *session);
void session_read_answer(struct conform_session *session);
/* Receives the next bytes of the answer into `rest`. Returns SILENT once `until_ns` has passed. */
enum conform_received session_receive(struct conform_session *session, rp_time_ns until_ns);
/* The suite waits this long for a whole answer, however slowly it arrives. */
#define SESSION_PATIENCE_NS (5 * RP_NS_PER_S)
void session_disconnect(struct conform_session *session);

/* Returns why the peer refused a fetch, or "" if it served the file or gave no reason. */
struct rp_view session_refusal_code(const struct rp_fetch_file_ack *ack);
/* Describes the answer in printable ASCII. */
void session_describe_answer(const struct conform_session *session,
                             char text_out[CONFORM_NOTE_BYTES]);

/* ---- Shared with the listener ------------------------------------------------------------------ */

/* Inserts text at an offset of a buffer that holds one frame, and corrects the frame's length. */
void conform_frame_insert(struct rp_buffer *frame, size_t offset, const char *text);
#define CONFORM_FIRST_MEMBER 6 /* the offset after a frame's length, type and opening brace */
/* Copies the peer's text as printable ASCII, truncating it if necessary. */
void conform_copy_printable(struct rp_view text, char *copy_out, size_t copy_bytes);

#endif
