/* The conformance suite: a catalogue of checks (items) of what a peer must do on the peer channel (wire.md).
 *
 * The suite speaks as a client that is not a member. It never asks for anything that would change the cluster: its joins
 * and commands carry wrong MACs, and go only to peers that check MACs. If a release is known to fail an item, that
 * counts as a known weakness. */
#ifndef REPLISIM_SIM_LIVE_CONFORM_CONFORM_H
#define REPLISIM_SIM_LIVE_CONFORM_CONFORM_H

#include "protocol/ports.h"
#include "protocol/release.h"

#define CONFORM_NOTE_BYTES 256
#define CONFORM_NODE_ID    "replisim-conform" /* the suite's own node id */

/* The outcome of waiting for bytes from the peer under test. */
enum conform_received { CONFORM_RECEIVED, CONFORM_ENDED, CONFORM_SILENT };
/* The suite's I/O interface: connections to the peer under test, time and randomness. All calls block. */
struct conform_port {
    void *state;
    int (*dial)(void *state);                     /* returns a connection, or a negative number */
    void (*hang_up)(void *state, int connection); /* ignores a negative connection */
    /* Returns false if the peer accepts no more bytes. */
    bool (*send)(void *state, int connection, struct rp_view bytes);
    /* Receives the next bytes. ENDED means that the peer closed the connection, and SILENT that `patience_ns` ran
     * out. */
    enum conform_received (*receive)(void *state, int connection, rp_time_ns patience_ns,
                                     uint8_t *room, size_t room_bytes, size_t *length_out);
    void (*pause)(void *state, rp_time_ns span_ns);
    rp_time_ns (*now_ns)(void *state);
    int64_t (*wall_unix_s)(void *state);
    struct rp_random_port random;
};

/* A file that the peer serves, for the checks of fetch offsets and bodies. */
struct conform_file {
    const char *path;   /* if NULL, the items that need a file are skipped */
    const char *sha256; /* lowercase hex; NULL accepts any hash */
    int64_t size_bytes; /* -1 accepts any size */
};

struct conform_spec {
    const struct conform_port *port; /* borrowed, like all pointers here */
    enum rp_release release;
    struct rp_view secret, cluster;
    struct conform_file file;
    bool is_quick; /* skips the checks that wait for a timeout */
};

enum conform_verdict {
    CONFORM_HELD,
    CONFORM_FAILED,
    CONFORM_WEAK, /* the check failed, but the release is known to fail it */
    CONFORM_SKIPPED,
    CONFORM_VERDICT_COUNT
};
/* Returns "held", "failed", "weak" or "skipped". */
const char *conform_verdict_name(enum conform_verdict verdict);

struct conform_result {
    enum conform_verdict verdict;
    rp_time_ns took_ns;
    char note[CONFORM_NOTE_BYTES]; /* the reason, in printable ASCII; "" if the item passed */
};

struct conform_session;

struct conform_item {
    const char *name;    /* for example "json-unknown-key" */
    const char *section; /* the section of docs/wire.md */
    const char *claim;   /* for example "an unknown key is ignored" */
    bool needs_file, needs_time;
    /* whether a release is known to fail this check; NULL if none is */
    bool (*is_weak)(const struct rp_traits *traits);
    const char *weakness; /* what the releases that fail the check do instead */
};
static inline bool conform_is_known_weakness(const struct conform_item *item,
                                             const struct rp_traits *traits)
{
    return item->is_weak != NULL && item->is_weak(traits);
}
size_t conform_item_count(void);
const struct conform_item *conform_item_at(size_t index);

/* The secret of the spec must not be empty. */
struct conform_session *conform_session_new(const struct conform_spec *spec);
void conform_session_free(struct conform_session *session); /* NULL is fine */

/* Mistakes in the user's set-up, which would otherwise show up as failed checks of the peer. */
enum conform_outlook {
    CONFORM_GOOD,     /* no mistake was detected */
    CONFORM_STRANGER, /* the peer refuses signed requests: wrong secret, cluster, release or time */
    CONFORM_NO_FILE,  /* the peer says that it lacks the test file (conform_spec.file) */
    CONFORM_MUTE      /* the peer answers neither a heartbeat nor a fetch; it may want TLS */
};
/* Detects mistakes in the user's set-up. Call it before conform_run_item. This function and those below return an error
 * if a request could not be signed or encoded. */
RP_MUST_USE int conform_check_setup(struct conform_session *session,
                                    enum conform_outlook *outlook_out);
/* Runs one conformance check. Run the checks in order, because the first one learns the peer's node id. */
RP_MUST_USE int conform_run_item(struct conform_session *session, size_t index,
                                 struct conform_result *result_out);

/* ---- Before and after the listener (listen.h) is a member ---------------------------------------- */

/* Whether the peer's cluster would make the suite's listener a Raft voter. */
enum conform_vote {
    CONFORM_VOTE_NONE,  /* the peer is a replisim node, or proves that it is Arc 26.09.2 or later */
    CONFORM_VOTE_GIVEN, /* the peer answers like an Arc release before 26.09.2 */
    CONFORM_VOTE_UNKNOWN /* any other peer */
};
/* Finds out whether joining would make the suite a Raft voter, without sending a join that a peer could accept. */
RP_MUST_USE int conform_query_voter_status(struct conform_session *session,
                                           enum conform_vote *vote_out);
/* Writes the peer's node id, or "" if it does not answer a heartbeat. */
RP_MUST_USE int conform_query_node_id(struct conform_session *session,
                                      char node_id_out[CONFORM_NOTE_BYTES]);
/* Tells the peer that the suite's listener leaves the cluster. Returns true once the peer has closed the connection,
 * which it does after it has removed the listener from its members. */
bool conform_send_leave_notice(struct conform_session *session);

#endif
