/* Builds, signs and spoils requests of the peer channel (wire.md 3, 8).
 *
 * The simulated attacker uses it directly, and `conform` and `fuzz --peer` through sim/tools/peer/request.lua. It needs
 * no simulated world. The order of draws is part of the fingerprint of simulated runs. */
#ifndef REPLISIM_SIM_ATTACK_REQUEST_BUILDER_H
#define REPLISIM_SIM_ATTACK_REQUEST_BUILDER_H

#include "protocol/limits.h"
#include "protocol/wire/auth.h"
#include "sim/engine/rng.h"

/* Points to the authentication fields of a request, whose keys differ by type. All are NULL if the message is not a
 * request. */
struct sim_proof_fields {
    struct rp_view *node_id, *nonce;
    int64_t *timestamp;
    struct rp_view *hmac;
    struct rp_view *bound_hmac; /* the second MAC; NULL if this request type has none */
};
struct sim_proof_fields sim_proof_fields_of(struct rp_message *message);

/* Storage for the strings that the authentication fields point to. */
struct sim_proof_texts {
    char nonce[RP_NONCE_HEX], hmac[RP_SHA256_HEX], bound_hmac[RP_SHA256_HEX];
};

/* ---- Signing ----------------------------------------------------------------------------------- */

/* Signs as a release does, except that it also signs fields that contain NUL. A signer must not be moved. */
struct sim_signer {
    struct rp_traits traits;
    struct rp_auth *auth;   /* owned; NULL without a secret, and then requests stay unsigned */
    struct rp_view cluster; /* borrowed */
    /* If set, this function learns of each signature. `is_bound` is true if it includes a second MAC. */
    void (*on_signed)(void *context, const struct rp_auth_tuple *tuple, bool is_bound);
    void *context;
};
void sim_signer_init(struct sim_signer *signer, enum rp_release release, struct rp_view secret,
                     struct rp_view cluster);
void sim_signer_clear(struct sim_signer *signer);

/* Sets the MACs of a request for `addressee`. A MAC that the release lacks is empty. */
void sim_signer_sign(const struct sim_signer *signer, struct rp_view addressee,
                     struct rp_message *request, struct sim_proof_texts *texts);

/* ---- Building ---------------------------------------------------------------------------------- */

struct sim_request_builder {
    struct sim_rng *choices; /* borrowed; if it is NULL, `nonce` is used */
    struct rp_view nonce;
    const struct sim_signer *signer; /* borrowed; NULL makes every MAC wrong */
    struct rp_view addressee;        /* the node id of the receiver */
    int64_t timestamp_unix_s;
    struct sim_proof_texts texts; /* the last authenticated request borrows these */
};

enum sim_request_flaw {
    SIM_FLAW_NO_MAC,
    SIM_FLAW_WRONG_MAC,
    SIM_FLAW_TOO_OLD,
    SIM_FLAW_TOO_NEW,
    /* These two flaws matter only to releases that have a second MAC. */
    SIM_FLAW_FOR_ANOTHER,
    SIM_FLAW_NO_SECOND_MAC,
    SIM_FLAW_NONE
};

/* Returns a request that changes nothing even if its MAC is not checked: a join has no Raft address, and a forwarded
 * command is empty. A fetch has no path yet. The request borrows its arguments. */
struct rp_message sim_request_harmless(enum rp_message_type type, struct rp_view sender,
                                       struct rp_view cluster, int64_t now_unix_s);

/* Draws a nonce and stores it in `texts`. */
struct rp_view sim_request_draw_nonce(struct sim_rng *choices, struct sim_proof_texts *texts);

/* Gives a request its nonce, its timestamp and its MACs, with this flaw. */
void sim_request_authenticate(struct sim_request_builder *builder, enum sim_request_flaw flaw,
                              struct rp_message *request);

/* ---- Hostile contents -------------------------------------------------------------------------- */

#define SIM_NO_NODE "nobody"                     /* no node has this name */
#define SIM_NO_FILE "db/cpu/never-there.parquet" /* no file has this path */

enum rp_message_type sim_request_draw_type(struct sim_rng *choices);
/* Appends a frame that wire.md 1.2 refuses. Returns false if it is incomplete, so that the receiver waits for more. */
bool sim_request_append_bad_frame(struct sim_rng *choices, struct rp_buffer *frame);
/* Appends a variant of `path` that a careless parser would mostly treat as the same path. */
void sim_request_append_path_variant(struct sim_rng *choices, struct rp_view path,
                                     struct rp_buffer *text);
/* Appends a path that names no file. */
void sim_request_append_invalid_path(struct sim_rng *choices, struct rp_buffer *text);
/* Returns an offset at a boundary of the file or of an integer type. The size must be 0 to INT64_MAX - 1. */
int64_t sim_request_draw_offset(struct sim_rng *choices, int64_t size_bytes);

#endif
