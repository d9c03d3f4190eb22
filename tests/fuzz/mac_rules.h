/* A second implementation of the rules for MACs and timestamps (wire.md 8), by which the fuzz targets judge the
 * protocol. It must not call protocol/wire. */
#ifndef REPLISIM_TESTS_FUZZ_MAC_RULES_H
#define REPLISIM_TESTS_FUZZ_MAC_RULES_H

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <stdio.h>

#include "protocol/limits.h"
#include "protocol/wire/auth.h"
#include "protocol/wire/message.h"
#include "tests/fuzz/input.h"

/* wire.md 8.2: a timestamp may differ from the clock by the tolerance, in either direction. */
static inline bool is_fresh(const struct rp_traits *traits, int64_t timestamp, int64_t now)
{
    bool is_past = timestamp <= now;
    uint64_t distance =
        is_past ? (uint64_t)now - (uint64_t)timestamp : (uint64_t)timestamp - (uint64_t)now;
    if (traits->mac_drift == RP_MAC_DRIFT_WRAPS) {
        /* Modulo 2^64 a distance and its complement are the same to the older code. */
        uint64_t other = 0 - distance;
        distance = distance < other ? distance : other;
        return distance <= RP_MAC_TOLERANCE_S || distance == UINT64_C(1) << 63;
    }
    return distance <= RP_MAC_TOLERANCE_S;
}

static inline bool has_nul(struct rp_view view)
{
    return view.length_bytes > 0 && memchr(view.bytes, 0, view.length_bytes) != NULL;
}

/* wire.md 8.4: a release that compares decoded bytes also accepts upper-case digits. */
static inline bool is_same_mac(const struct rp_traits *traits, struct rp_view mac,
                               const char right[RP_SHA256_HEX])
{
    if (mac.length_bytes != RP_SHA256_HEX) {
        return false;
    }
    for (size_t i = 0; i < RP_SHA256_HEX; i++) {
        uint8_t digit = mac.bytes[i];
        bool is_upper = digit >= 'A' && digit <= 'F' && traits->mac_compare == RP_MAC_COMPARE_BYTES;
        if ((is_upper ? digit + 0x20 : digit) != right[i]) {
            return false;
        }
    }
    return true;
}

static inline void digest_to_hex(const uint8_t *digest, char hex_out[RP_SHA256_HEX])
{
    for (size_t i = 0; i < RP_SHA256_SIZE; i++) {
        hex_out[2 * i] = "0123456789abcdef"[digest[i] >> 4];
        hex_out[2 * i + 1] = "0123456789abcdef"[digest[i] & 15];
    }
}

/* wire.md 8.1, 8.7: computes the first MAC of a fetch request, or the second if `is_bound`. The secret is "secret", the
 * cluster "cluster" and the addressee "server". */
static inline void compute_fetch_mac(const struct rp_traits *traits,
                                     const struct rp_fetch_file *request, bool is_bound,
                                     char hex_out[RP_SHA256_HEX])
{
    char offset[32], timestamp[32];
    (void)snprintf(offset, sizeof offset, "%lld", (long long)request->byte_offset);
    (void)snprintf(timestamp, sizeof timestamp, "%lld", (long long)request->timestamp);
    const struct {
        struct rp_view text;
        bool is_signed;
    } fields[] = {
        {rp_view_text("fetch"), is_bound}, {request->nonce, true},
        {request->node_id, true},          {rp_view_text("server"), is_bound},
        {rp_view_text("cluster"), true},   {request->path, true},
        {rp_view_text(offset), is_bound},  {rp_view_text(timestamp), true},
    };
    uint8_t joined[1024], digest[EVP_MAX_MD_SIZE];
    uint8_t *end = joined;
    for (size_t i = 0; i < sizeof fields / sizeof fields[0]; i++) {
        if (fields[i].is_signed) {
            RP_ASSERT(fields[i].text.length_bytes < (size_t)(joined + sizeof joined - end));
            (void)rp_view_place(&end, fields[i].text);
            *end++ = traits->mac_delimiter == RP_MAC_COLON ? ':' : 0;
        }
    }
    RP_ASSERT(HMAC(EVP_sha256(), "secret", (int)strlen("secret"), joined,
                   (size_t)(end - joined) - 1, digest, NULL) != NULL);
    digest_to_hex(digest, hex_out);
}

#endif
