#include "protocol/uv/control/control_auth.h"

#include <inttypes.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <stdio.h>
#include <stdlib.h>

#include "protocol/base/digest.h"
#include "protocol/base/error.h"
#include "protocol/limits.h"

#define SCHEME "Replisim "

/* Each field is hashed with a length prefix, so that shifting bytes between fields changes the MAC. */
static int compute_request_mac(const struct real_control_key *key,
                               const struct real_control_signed_fields *order,
                               char hex_out[RP_SHA256_HEX + 1])
{
    char numbers[64];
    uint8_t digest[EVP_MAX_MD_SIZE], mac[EVP_MAX_MD_SIZE];
    unsigned digest_bytes = 0, mac_bytes = 0;
    (void)snprintf(numbers, sizeof numbers, "%" PRIu64 " %" PRId64, order->length_bytes,
                   order->time_unix_s);
    const struct rp_view parts[] = {rp_view_text("replisim control"),
                                    order->method,
                                    order->target,
                                    rp_view_text(numbers),
                                    order->sha256,
                                    order->nonce,
                                    key->cluster_name};
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    bool is_made = context != NULL && EVP_DigestInit_ex(context, EVP_sha256(), NULL) == 1;
    for (size_t row = 0; is_made && row < sizeof parts / sizeof parts[0]; row += 1) {
        char length[24];
        int length_bytes = snprintf(length, sizeof length, "%zu:", parts[row].length_bytes);
        is_made = EVP_DigestUpdate(context, length, (size_t)length_bytes) == 1 &&
                  EVP_DigestUpdate(context, parts[row].bytes, parts[row].length_bytes) == 1;
    }
    is_made = is_made && EVP_DigestFinal_ex(context, digest, &digest_bytes) == 1 &&
              HMAC(EVP_sha256(), key->secret.bytes, (int)key->secret.length_bytes, digest,
                   digest_bytes, mac, &mac_bytes) != NULL;
    EVP_MD_CTX_free(context);
    for (size_t row = 0; is_made && row < mac_bytes; row += 1) {
        (void)snprintf(hex_out + 2 * row, 3, "%02x", mac[row]);
    }
    return is_made ? 0 : RP_ERR_NOMEM;
}

int real_control_sign_request(const struct real_control_key *key,
                              const struct real_control_signed_fields *order,
                              char text_out[REAL_CONTROL_AUTH_BYTES])
{
    char mac[RP_SHA256_HEX + 1];
    if (key->secret.length_bytes == 0 || key->secret.length_bytes > INT32_MAX ||
        order->sha256.length_bytes != RP_SHA256_HEX ||
        order->nonce.length_bytes != REAL_CONTROL_NONCE_HEX) {
        return RP_ERR_INVALID;
    }
    int error = compute_request_mac(key, order, mac);
    if (error == 0) {
        (void)snprintf(text_out, REAL_CONTROL_AUTH_BYTES, SCHEME "%" PRId64 " %.*s %.*s %s",
                       order->time_unix_s, REAL_CONTROL_NONCE_HEX, (const char *)order->nonce.bytes,
                       RP_SHA256_HEX, (const char *)order->sha256.bytes, mac);
    }
    return error;
}

/* Parses "Replisim TIME", followed by three words of known length. */
static bool parse_authorization_header(struct rp_view header,
                                       struct real_control_signed_fields *order,
                                       struct rp_view *mac_out)
{
    const size_t words = REAL_CONTROL_NONCE_HEX + 2 * RP_SHA256_HEX + 3, scheme = sizeof SCHEME - 1;
    char time[24];
    if (header.length_bytes <= scheme + words ||
        header.length_bytes >= scheme + words + sizeof time ||
        memcmp(header.bytes, SCHEME, scheme) != 0) {
        return false;
    }
    size_t time_bytes = header.length_bytes - scheme - words;
    memcpy(time, header.bytes + scheme, time_bytes);
    time[time_bytes] = '\0';
    char *end = NULL;
    order->time_unix_s = strtoll(time, &end, 10);
    const uint8_t *nonce = header.bytes + scheme + time_bytes + 1;
    order->nonce = rp_view_make(nonce, REAL_CONTROL_NONCE_HEX);
    order->sha256 = rp_view_make(nonce + REAL_CONTROL_NONCE_HEX + 1, RP_SHA256_HEX);
    *mac_out = rp_view_make(order->sha256.bytes + RP_SHA256_HEX + 1, RP_SHA256_HEX);
    return *end == '\0' && nonce[-1] == ' ' && order->sha256.bytes[-1] == ' ' &&
           mac_out->bytes[-1] == ' ';
}

int real_control_verify_signature(const struct real_control_key *key, struct rp_view header,
                                  int64_t now_unix_s, struct real_control_signed_fields *order)
{
    struct rp_view mac;
    char expected[RP_SHA256_HEX + 1];
    if (key->secret.length_bytes == 0 || key->secret.length_bytes > INT32_MAX ||
        !parse_authorization_header(header, order, &mac) ||
        compute_request_mac(key, order, expected) != 0 ||
        CRYPTO_memcmp(expected, mac.bytes, RP_SHA256_HEX) != 0) {
        return RP_ERR_AUTH;
    }
    bool is_fresh = order->time_unix_s >= now_unix_s - RP_MAC_TOLERANCE_S &&
                    order->time_unix_s <= now_unix_s + RP_MAC_TOLERANCE_S;
    return is_fresh ? 0 : RP_ERR_TIME;
}

uint64_t real_control_request_id(const struct real_control_signed_fields *order)
{
    struct rp_mixer mixer;
    rp_mixer_begin(&mixer);
    rp_mixer_view(&mixer, order->target);
    rp_mixer_view(&mixer, order->sha256);
    rp_mixer_view(&mixer, order->nonce);
    rp_mixer_finish(&mixer);
    return mixer.low | 1;
}
