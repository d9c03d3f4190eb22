/* Requests, right and wrong ones, and what came back. Private to this folder.
 *
 * A request is built in `frame`, may be spoilt there, and is sent on a connection of its own. An error (no memory; a
 * message that the release does not have) sticks in `error`, and nothing is sent any more until the next item. */
#ifndef REPLISIM_SIM_LIVE_CONFORM_SESSION_H
#define REPLISIM_SIM_LIVE_CONFORM_SESSION_H

#include "protocol/base/buffer.h"
#include "protocol/limits.h"
#include "protocol/wire/auth.h"
#include "protocol/wire/frame.h"
#include "protocol/wire/message.h"
#include "sim/live/conform/conform.h"

enum session_heard {
    HEARD_MESSAGE,
    HEARD_NOTHING, /* the peer closed the connection without a word */
    HEARD_SILENCE, /* the peer neither answered nor closed */
    HEARD_NONSENSE,
    HEARD_NO_PEER
};

struct conform_session {
    const struct conform_spec *spec;
    const struct rp_traits *traits;
    struct rp_auth *auth;   /* owned: as the release signs */
    struct rp_auth *binder; /* owned: second MACs (wire.md 8.7), for peers of all releases */
    char peer_id[256];      /* as the peer calls itself; "" before the first item */
    int error;
    const char *reason; /* what was wrong, where the answer alone does not say it; NULL: it does */
    struct rp_buffer frame;

    int connection;
    enum session_heard heard;
    struct rp_message answer; /* HEARD_MESSAGE: valid until the next request */
    size_t answer_bytes;      /* of its frame */
    struct rp_view rest;      /* what came behind the frame, in `piece` */
    struct rp_arena arena;
    struct rp_frame_reader reader;
    char nonce[RP_NONCE_HEX], mac[RP_SHA256_HEX], bound_mac[RP_SHA256_HEX];
    uint8_t piece[65536];
};

/* ---- Requests into `frame` --------------------------------------------------------------------- */

/* `age_s`: how old the timestamp is; `is_forged`: the MAC is wrong. */
void session_heartbeat(struct conform_session *session, int64_t age_s, bool is_forged);

/* No peer has it. */
#define SESSION_ABSENT_PATH "replisim-conform/no/such/file.parquet"

struct session_fetch {
    struct rp_view path;
    int64_t byte_offset, age_s;
    bool is_forged;
    bool is_unbound;       /* without a second MAC, which strangers may leave out (wire.md 8.7) */
    const char *addressee; /* NULL: the peer */
};
void session_fetch(struct conform_session *session, const struct session_fetch *fetch);
void session_leave(struct conform_session *session);
/* With a wrong MAC; the cluster's name is `cluster`. Arc without a secret checks no MAC. */
void session_forged_join(struct conform_session *session, struct rp_view cluster);
/* In the name of the peer, which is a member: the wrong MAC alone is a reason to refuse it. */
void session_forged_command(struct conform_session *session);
/* Any bytes in a frame of that type. */
void session_raw(struct conform_session *session, uint8_t type, struct rp_view payload);
/* These bytes, and no frame around them. */
void session_bytes(struct conform_session *session, struct rp_view bytes);
/* Into the JSON of `frame`: text behind the first brace, and behind the end. */
void session_spoil(struct conform_session *session, struct rp_view inside, struct rp_view behind);

/* ---- Asking ------------------------------------------------------------------------------------ */

/* Dials anew, sends `frame`, and listens. */
void session_ask(struct conform_session *session);
/* The same in steps. */
bool session_dial(struct conform_session *session);
void session_listen(struct conform_session *session);
/* The next bytes of the answer, into `rest`. SILENT: `until_ns` is over. */
enum conform_received session_receive(struct conform_session *session, rp_time_ns until_ns);
/* For so long the suite waits for an answer, however it trickles. */
#define SESSION_PATIENCE_NS (5 * RP_NS_PER_S)
void session_hang_up(struct conform_session *session);

/* Why the peer serves no file; "": it does, or does not say. */
struct rp_view session_refusal(const struct rp_fetch_file_ack *ack);
/* What came back, in words of printable ASCII. */
void session_describe(const struct conform_session *session, char text_out[CONFORM_NOTE_BYTES]);

#endif
