/* Authenticates requests to the control address with the cluster's secret.
 *
 *     Authorization: Replisim TIME NONCE SHA256 MAC
 *
 * TIME is in seconds since 1970; the others are hex. The MAC is an HMAC-SHA256 over method, target, length and hash of
 * the body, time, nonce and the name of the cluster. So the HTTP headers alone authenticate the sender and the body. */
#ifndef REPLISIM_PROTOCOL_UV_CONTROL_CONTROL_AUTH_H
#define REPLISIM_PROTOCOL_UV_CONTROL_CONTROL_AUTH_H

#include "protocol/base/types.h"

#define REAL_CONTROL_NONCE_HEX  32
#define REAL_CONTROL_AUTH_BYTES 256

struct real_control_key {
    struct rp_view secret, cluster_name;
};

/* The signed fields of a request. The views are borrowed. */
struct real_control_signed_fields {
    struct rp_view method, target;
    uint64_t length_bytes;
    struct rp_view sha256; /* the body's hash, in hex */
    struct rp_view nonce;  /* hex */
    int64_t time_unix_s;
};

/* Writes the header's value. Errors: RP_ERR_INVALID (no secret, or a hash or nonce of another length). */
RP_MUST_USE int real_control_sign_request(const struct real_control_key *key,
                                          const struct real_control_signed_fields *order,
                                          char text_out[REAL_CONTROL_AUTH_BYTES]);
/* Verifies the Authorization header, and copies its time, nonce and hash into `order`; the caller sets the other
 * fields. Errors: RP_ERR_AUTH (also without a secret), RP_ERR_TIME (the clocks are more than RP_MAC_TOLERANCE_S apart).
 * The caller must detect replays. */
RP_MUST_USE int real_control_verify_signature(const struct real_control_key *key,
                                              struct rp_view header, int64_t now_unix_s,
                                              struct real_control_signed_fields *order);
/* Returns the id by which the cluster remembers a request (behaviour.md 1.10); never 0. It does not depend on the
 * time, so a retry with the same nonce is the same request. */
uint64_t real_control_request_id(const struct real_control_signed_fields *order);

#endif
