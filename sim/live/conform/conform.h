/* The catalogue: what a peer must do on the peer channel (wire.md), item by item.
 *
 * The suite speaks as a client that is no member. It never asks for anything that would change the cluster: its joins
 * and commands carry wrong MACs, and go only to peers that check MACs. Some releases are known not to hold an item; in a peer of such a release that is a
 * known weakness, and no failure. */
#ifndef REPLISIM_SIM_LIVE_CONFORM_CONFORM_H
#define REPLISIM_SIM_LIVE_CONFORM_CONFORM_H

#include "protocol/ports.h"
#include "protocol/release.h"

#define CONFORM_NOTE_BYTES 256
#define CONFORM_NODE_ID    "replisim-conform" /* of the suite */

/* Connections to the peer under test, and time and randomness. Calls wait until they are done. */
enum conform_received { CONFORM_RECEIVED, CONFORM_ENDED, CONFORM_SILENT };
struct conform_port {
    void *state;
    int (*dial)(void *state);                     /* a connection; negative: none */
    void (*hang_up)(void *state, int connection); /* a negative one: does nothing */
    /* False: the peer takes no more. */
    bool (*send)(void *state, int connection, struct rp_view bytes);
    /* The next bytes. ENDED: the peer closed the connection; SILENT: nothing came for so long. */
    enum conform_received (*receive)(void *state, int connection, rp_time_ns patience_ns,
                                     uint8_t *room, size_t room_bytes, size_t *length_out);
    void (*pause)(void *state, rp_time_ns span_ns);
    rp_time_ns (*now_ns)(void *state);
    int64_t (*wall_unix_s)(void *state);
    struct rp_random_port random;
};

/* A file that the peer serves, for items about offsets and bodies. */
struct conform_file {
    const char *path;   /* NULL: none is known, and these items are skipped */
    const char *sha256; /* lowercase hex; NULL: whatever the peer says */
    int64_t size_bytes; /* -1: likewise */
};

struct conform_spec {
    const struct rp_alloc *alloc; /* borrowed, as the others */
    const struct conform_port *port;
    enum rp_release release;
    struct rp_view secret, cluster;
    struct conform_file file;
    bool is_quick; /* leaves out items that wait for a time limit */
};

enum conform_verdict {
    CONFORM_HELD,
    CONFORM_FAILED,
    CONFORM_WEAK, /* as the release is known to */
    CONFORM_SKIPPED,
    CONFORM_VERDICT_COUNT
};
/* "held", "failed", "weak", "skipped". */
const char *conform_verdict_name(enum conform_verdict verdict);

struct conform_result {
    enum conform_verdict verdict;
    rp_time_ns took_ns;
    char note[CONFORM_NOTE_BYTES]; /* why; printable ASCII; "" when it held */
};

struct conform_session;

struct conform_item {
    const char *name;    /* "json-unknown-key" */
    const char *section; /* of docs/wire.md */
    const char *claim;   /* "An unknown key is ignored." */
    bool needs_file, needs_time;
    bool (*is_weak)(const struct rp_traits *traits); /* NULL: every release holds it */
    const char *weakness;                            /* what the others do instead */
};
size_t conform_count(void);
const struct conform_item *conform_at(size_t index);

/* Errors: RP_ERR_INVALID (empty secret). */
RP_MUST_USE int conform_session_new(const struct conform_spec *spec,
                                    struct conform_session **session_out);
void conform_session_free(struct conform_session *session); /* NULL is fine */

/* What the one who runs the suite got wrong, and items would blame on the peer. */
enum conform_outlook {
    CONFORM_GOOD, /* or the items will tell */
    CONFORM_STRANGER, /* the peer refuses whatever is signed: another secret, cluster, release or time */
    CONFORM_NO_FILE, /* the peer says that it lacks the file of the spec */
    CONFORM_MUTE /* the peer answers neither a heartbeat nor a fetch, for example because it wants TLS */
};
/* Before the items. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int conform_look(struct conform_session *session, enum conform_outlook *outlook_out);
/* One item; in order, since the first learns the peer's name. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int conform_check(struct conform_session *session, size_t index,
                              struct conform_result *result_out);

/* ---- Before and after the listener (listen.h) is a member ---------------------------------------- */

/* Would the peer's cluster give the listener a vote? */
enum conform_vote {
    CONFORM_VOTE_NONE,  /* the peer is a replisim node, or proves that it is Arc 26.09.2 or later */
    CONFORM_VOTE_GIVEN, /* the peer answers like an earlier Arc */
    CONFORM_VOTE_UNKNOWN /* any other peer */
};
/* Sends no join that a peer could accept. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int conform_ask_vote(struct conform_session *session, enum conform_vote *vote_out);
/* The peer's node id, or "" if it does not answer a heartbeat. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int conform_ask_name(struct conform_session *session,
                                 char node_id_out[CONFORM_NOTE_BYTES]);
/* Sends the listener's leave notice. Returns true when the peer has closed the connection, which it does after it has
 * removed the member. */
bool conform_leave(struct conform_session *session);

#endif
