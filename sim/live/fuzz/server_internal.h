/* What the files server*.c share. */
#ifndef REPLISIM_SIM_LIVE_FUZZ_SERVER_INTERNAL_H
#define REPLISIM_SIM_LIVE_FUZZ_SERVER_INTERNAL_H

#include "protocol/manifest/command.h"
#include "protocol/wire/message_table.h"
#include "protocol/wire/nonce_cache.h"
#include "sim/base/memory.h"
#include "sim/live/conform/session.h"
#include "sim/live/fuzz/server.h"

#define FUZZ_NODE_ID          "replisim-fuzz"
#define FRAME_HEAD_BYTES      5                    /* length and type */
#define FUZZ_PROMPT_NS        (500 * RP_NS_PER_MS) /* a later answer may indicate overload */
#define FUZZ_BODY_PATIENCE_NS (60 * RP_NS_PER_S) /* the default of `replication_fetch_timeout_ms` */
#define ROWS(table)           (sizeof(table) / sizeof(table)[0])

/* The peer under test, and what is known of it. */
struct fuzz_peer {
    const struct conform_spec *spec; /* borrowed */
    struct conform_session *session; /* owned; has the peer's node id and the signer */
    struct rp_wall_time clock;       /* the peer's wall clock in its last heartbeat ack */
    rp_time_ns clock_read_ns;        /* when that ack had arrived */
    const char *unregistered;        /* borrowed; a path that the peer must not serve */
    struct rp_file_entry file;       /* its path is empty if no file is known */
    char sha256[RP_SHA256_HEX];
    struct sim_builder content;
};

/* Completes `peer` with a heartbeat and a valid fetch. If that goes wrong, a finding with `steps` may be added.
 * Errors: as live_fuzz_server. */
RP_MUST_USE int fuzz_peer_learn(struct fuzz_peer *peer, json_t *steps, struct live_fuzz_run *run);
/* Reads the peer's clock with a heartbeat, whose sender is not a member. Returns false if no prompt ack came. */
bool fuzz_peer_read_clock(struct fuzz_peer *peer);
/* Returns a time that the peer's wall clock has certainly reached. It is less than 2 s behind. */
int64_t fuzz_peer_now_unix_s(const struct fuzz_peer *peer);

/* ---- Cases ------------------------------------------------------------------------------------- */

/* Returns the key of a field, whose prefix is `,"key":`. */
static inline struct rp_view fuzz_field_key(const struct rp_json_field *field)
{
    return rp_view_make(field->prefix + 2, (size_t)field->prefix_length - 4);
}

/* Returns the steps of a new case, which the caller releases. */
json_t *fuzz_generate(const struct fuzz_peer *peer, struct sim_rng *choices);

struct fuzz_connection {
    struct sim_builder bytes;
    SIM_ARRAY(struct fuzz_pause {
        size_t offset_bytes; /* the pause comes before this byte */
        rp_time_ns span_ns;
    })
    pauses;
    bool is_abandoned; /* the connection is closed without reading a body */
};

struct fuzz_case {
    int64_t now_unix_s; /* by the peer's clock */
    SIM_ARRAY(struct fuzz_connection) connections;
};

/* Returns the index of the first invalid step, or SIZE_MAX if all are valid. The caller clears the case either way. */
size_t fuzz_case_build(const struct fuzz_peer *peer, const json_t *steps,
                       struct fuzz_case *case_out);
void fuzz_case_clear(struct fuzz_case *built);

/* ---- The model --------------------------------------------------------------------------------- */

/* The model of one case. Each case has new nonces, so no state lasts longer. */
struct fuzz_model {
    const struct fuzz_peer *peer;
    int64_t now_unix_s;
    struct rp_nonce_cache *nonces;
    int64_t nonce_lifetime_s; /* the sum over the nonces that the peer has to remember */
    struct rp_arena arena;
};
void fuzz_model_init(struct fuzz_model *model, const struct fuzz_peer *peer, int64_t now_unix_s);
void fuzz_model_clear(struct fuzz_model *model);

enum fuzz_reaction {
    FUZZ_ANSWERS,
    FUZZ_CLOSES,
    FUZZ_WAITS,      /* for the rest of a frame, or for the next one */
    FUZZ_UNSPECIFIED /* wire.md allows more than one reaction */
};

struct fuzz_prediction {
    enum fuzz_reaction reaction;
    struct rp_message answer; /* only the fields that are compared are set */
    struct rp_view nonce;     /* of the request */
    struct rp_view body;
};
/* Predicts the reaction to the next frame of `input`, and moves `input` past it. `is_first` is false after the first
 * frame of a connection. The prediction borrows from the input and the model. */
struct fuzz_prediction fuzz_model_predict(struct fuzz_model *model, struct rp_view *input,
                                          bool is_first);

/* ---- Exchanges --------------------------------------------------------------------------------- */

#define FUZZ_PHRASE_BYTES 96

struct fuzz_outcome {
    bool is_wrong;
    enum live_fuzz_kind kind;
    bool is_unreachable; /* our host or the network failed, not the peer */
    /* These phrases hold no offsets or sizes, so that equal misbehaviour has equal text. */
    char expected[FUZZ_PHRASE_BYTES], observed[FUZZ_PHRASE_BYTES];
    rp_time_ns wait_ns; /* from the start of the case to the last answer, without bodies */
    uint64_t request_count;
    int64_t nonce_lifetime_s; /* as in the model */
};

struct fuzz_outcome fuzz_exchange(const struct fuzz_peer *peer, const struct fuzz_case *built);

#endif
