/* SHA-256 and HMAC-SHA256, computed by OpenSSL. Nothing is allocated after the `_new`. */
#ifndef REPLISIM_PROTOCOL_WIRE_SHA256_H
#define REPLISIM_PROTOCOL_WIRE_SHA256_H

#include "protocol/base/types.h"

/* One running hash. It starts when it is created, and may be restarted at any time. */
struct rp_sha256;

/* Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_sha256_new(const struct rp_alloc *alloc, struct rp_sha256 **hash_out);
void rp_sha256_free(struct rp_sha256 *hash); /* also wipes the hash state */
void rp_sha256_begin(struct rp_sha256 *hash);
void rp_sha256_copy(struct rp_sha256 *target, const struct rp_sha256 *source);
void rp_sha256_update(struct rp_sha256 *hash, struct rp_view bytes);
/* Finishes the hash and writes it as lowercase hex without a NUL. */
void rp_sha256_hex(struct rp_sha256 *hash, char hex_out[RP_SHA256_HEX]);

/* A prepared key, and one running MAC. */
struct rp_hmac;

/* Keeps no pointer to `key`. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_hmac_new(const struct rp_alloc *alloc, struct rp_view key,
                            struct rp_hmac **hmac_out);
void rp_hmac_free(struct rp_hmac *hmac); /* also wipes the key material */
void rp_hmac_begin(struct rp_hmac *hmac);
void rp_hmac_update(struct rp_hmac *hmac, struct rp_view bytes);
void rp_hmac_end(struct rp_hmac *hmac, uint8_t mac_out[RP_SHA256_SIZE]);

#endif
