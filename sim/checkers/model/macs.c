#include "sim/checkers/model/macs.h"

#include "protocol/base/digits.h"
#include "protocol/wire/sha256.h"
#include "sim/base/builder.h"
#include "sim/base/memory.h"

#define FIELDS_MAX  9u  /* includes the final NULL */
#define BLOCK_BYTES 64u /* the block size of SHA-256 */

/* The fields that each MAC covers (wire.md 8.1, 8.7 and 8.8). A field is a JSON key, a literal label after `=`, or a
 * special name such as "CLUSTER" that append_field resolves. */
static const struct mac_rule {
    uint8_t type;
    enum check_mac mac;
    const char *key; /* the JSON key that holds the MAC */
    const char *fields[FIELDS_MAX];
} RULES[] = {
    {CHECK_JOIN,
     CHECK_MAC_FIRST,
     "auth_hmac",
     {"=join", "auth_nonce", "node_id", "CLUSTER", "auth_timestamp"}},
    {CHECK_LEAVE,
     CHECK_MAC_FIRST,
     "auth_hmac",
     {"=leave", "auth_nonce", "node_id", "CLUSTER", "auth_timestamp"}},
    {CHECK_HEARTBEAT,
     CHECK_MAC_FIRST,
     "auth_hmac",
     {"=heartbeat", "auth_nonce", "node_id", "CLUSTER", "auth_timestamp"}},
    {CHECK_FETCH, CHECK_MAC_FIRST, "hmac", {"nonce", "node_id", "CLUSTER", "path", "timestamp"}},
    {CHECK_FORWARD,
     CHECK_MAC_FIRST,
     "hmac",
     {"nonce", "node_id", "CLUSTER", "COMMAND", "timestamp"}},
    {CHECK_HEARTBEAT_ACK,
     CHECK_MAC_FIRST,
     "auth_hmac",
     {"=lacking", "=", "node_id", "CLUSTER", "LACKING", "auth_timestamp"}},
    {CHECK_JOIN, CHECK_MAC_SECOND, "bound_hmac", {"=bound-join", "JOIN"}},
    {CHECK_FETCH,
     CHECK_MAC_SECOND,
     "bound_hmac",
     {"=fetch", "nonce", "node_id", "ADDRESSEE", "CLUSTER", "path", "byte_offset", "timestamp"}},
    {CHECK_FORWARD,
     CHECK_MAC_SECOND,
     "bound_hmac",
     {"=forward", "nonce", "node_id", "CLUSTER", "COMMAND", "ADDRESSEE", "timestamp"}},
};

/* wire.md 8.7: the fields of a join that its second MAC covers. */
static const char *const JOIN_FIELDS[] = {
    "auth_nonce", "node_id",   "ADDRESSEE",   "CLUSTER",        "node_name",
    "role",       "raft_addr", "api_addr",    "coord_addr",     "version",
    "core_count", "raft_id",   "bound_fetch", "auth_timestamp",
};

/* ---- SHA-256 and HMAC (RFC 2104) --------------------------------------------------------------- */

/* Hashes the text, and frees it. */
static void finish_hex(struct sim_builder *text, char hex_out[RP_SHA256_HEX])
{
    struct rp_sha256 *hash = NULL;
    sim_must_succeed(rp_sha256_new(sim_libc_alloc(), &hash));
    rp_sha256_update(hash, sim_builder_view(text));
    rp_sha256_hex(hash, hex_out);
    rp_sha256_free(hash);
    sim_builder_clear(text);
}

static void finish_digest(struct sim_builder *text, uint8_t digest_out[RP_SHA256_SIZE])
{
    char hex[RP_SHA256_HEX];
    finish_hex(text, hex);
    bool is_hex = rp_hex_read(rp_view_make(hex, sizeof hex), digest_out);
    RP_ASSERT(is_hex);
}

static void append_byte(struct sim_builder *text, uint8_t byte)
{
    sim_builder_append(text, rp_view_make(&byte, 1));
}

/* Returns a text that begins with the padded key. */
static struct sim_builder begin_with_key(struct rp_view secret, uint8_t pad)
{
    struct sim_builder text = {0};
    uint8_t block[BLOCK_BYTES] = {0};
    if (secret.length_bytes > BLOCK_BYTES) {
        sim_builder_append(&text, secret);
        finish_digest(&text, block);
    } else {
        rp_view_copy(block, secret);
    }
    for (size_t at = 0; at < BLOCK_BYTES; at += 1) {
        append_byte(&text, block[at] ^ pad);
    }
    return text;
}

/* ---- Fields ----------------------------------------------------------------------------------- */

static bool is_true(const struct check_members *members, const char *key)
{
    return rp_view_is(check_members_get(members, key), "true");
}

/* Returns a field's value as the MAC signs it. A message may omit numbers that are 0 and flags that are false. */
static struct rp_view field_value(const struct check_signer *signer,
                                  const struct check_members *members, const char *field)
{
    if (field[0] == '=') {
        return rp_view_text(field + 1);
    }
    if (strcmp(field, "CLUSTER") == 0) {
        return signer->cluster;
    }
    if (strcmp(field, "ADDRESSEE") == 0) {
        return signer->addressee;
    }
    if (strcmp(field, "bound_fetch") == 0) {
        return rp_view_text(is_true(members, field) ? "1" : "0");
    }
    bool is_number = strcmp(field, "byte_offset") == 0 || strcmp(field, "raft_id") == 0 ||
                     strcmp(field, "auth_timestamp") == 0;
    return is_number && !check_json_members_has_key(members, field)
               ? rp_view_text("0")
               : check_members_get(members, field);
}

static void append_join(struct sim_builder *text, const struct check_signer *signer,
                        const struct check_members *members)
{
    for (size_t row = 0; row < sizeof JOIN_FIELDS / sizeof JOIN_FIELDS[0]; row += 1) {
        struct rp_view field = field_value(signer, members, JOIN_FIELDS[row]);
        for (int shift = 24; shift >= 0; shift -= 8) {
            append_byte(text, (uint8_t)(field.length_bytes >> shift));
        }
        sim_builder_append(text, field);
    }
}

/* wire.md 4.7: any byte that is not a base64 digit is padding. */
static void append_decoded(struct sim_builder *text, struct rp_view base64)
{
    static const char DIGITS[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    uint32_t bits = 0, bit_count = 0;
    for (size_t at = 0; at < base64.length_bytes; at += 1) {
        const char *digit = memchr(DIGITS, base64.bytes[at], sizeof DIGITS - 1);
        if (digit != NULL) {
            bits = (bits & 0xff) << 6 | (uint32_t)(digit - DIGITS);
            bit_count += 6;
        }
        if (bit_count >= 8) {
            bit_count -= 8;
            append_byte(text, (uint8_t)(bits >> bit_count));
        }
    }
}

/* wire.md 8.8: appends the paths of a JSON list. In [{"path":"a"},{"path":"b"}] each object has four quote
 * characters, and its path follows the third. */
static void append_paths(struct sim_builder *text, struct rp_view list)
{
    size_t quote_count = 0;
    for (size_t at = 0; at < list.length_bytes; at += 1) {
        bool is_quote = list.bytes[at] == '"';
        quote_count += is_quote;
        if (quote_count % 4 == 3) {
            append_byte(text, is_quote ? 0 : list.bytes[at]);
        }
    }
}

static void append_missing_files(struct sim_builder *text, const struct check_members *members)
{
    sim_builder_append(text, check_members_get(members, "applied_index"));
    sim_builder_text(text, is_true(members, "lacking_more") ? "+" : ".");
    sim_builder_text(text, is_true(members, "damaged") ? "!" : "");
    append_paths(text, check_members_get(members, "lacking"));
    if (is_true(members, "verifies")) {
        append_byte(text, 0);
        append_paths(text, check_members_get(members, "verified"));
    }
}

/* Three fields are signed as the SHA-256 of a longer text. */
static void append_field(struct sim_builder *text, const struct check_signer *signer,
                         const struct check_members *members, const char *field)
{
    struct sim_builder hashed = {0};
    if (strcmp(field, "JOIN") == 0) {
        append_join(&hashed, signer, members);
    } else if (strcmp(field, "COMMAND") == 0) {
        append_decoded(&hashed, check_members_get(members, "command_json"));
    } else if (strcmp(field, "LACKING") == 0) {
        append_missing_files(&hashed, members);
    } else {
        sim_builder_append(text, field_value(signer, members, field));
        return;
    }
    finish_hex(&hashed, sim_builder_extend(text, RP_SHA256_HEX));
}

/* ---- Verdicts --------------------------------------------------------------------------------- */

/* Returns NULL if the message needs no such MAC. A heartbeat ack is signed only if it lists the files that its
 * sender is missing. */
static const struct mac_rule *find_mac_rule(enum check_mac mac, uint8_t type,
                                            const struct check_members *members)
{
    if (type == CHECK_HEARTBEAT_ACK && !check_json_members_has_key(members, "applied_index")) {
        return NULL;
    }
    for (size_t row = 0; row < sizeof RULES / sizeof RULES[0]; row += 1) {
        if (RULES[row].type == type && RULES[row].mac == mac) {
            return &RULES[row];
        }
    }
    return NULL;
}

static bool has_json_escape(const struct check_members *members)
{
    for (size_t row = 0; row < members->count; row += 1) {
        struct rp_view value = members->rows[row].value;
        if (memchr(value.bytes, '\\', value.length_bytes) != NULL) {
            return true;
        }
    }
    return false;
}

enum check_mac_verdict check_mac_judge(const struct check_signer *signer, enum check_mac mac,
                                       uint8_t type, const struct check_members *members)
{
    const struct mac_rule *rule = find_mac_rule(mac, type, members);
    if (rule == NULL || has_json_escape(members)) {
        return rule == NULL ? CHECK_MAC_UNNEEDED : CHECK_MAC_UNKNOWN;
    }
    char hex[RP_SHA256_HEX];
    struct sim_builder inner = begin_with_key(signer->secret, 0x36);
    struct sim_builder outer = begin_with_key(signer->secret, 0x5c);
    for (size_t row = 0; rule->fields[row] != NULL; row += 1) {
        sim_builder_append(&inner, rp_view_make("", row == 0 ? 0 : 1)); /* a NUL between fields */
        append_field(&inner, signer, members, rule->fields[row]);
    }
    finish_digest(&inner, (uint8_t *)sim_builder_extend(&outer, RP_SHA256_SIZE));
    finish_hex(&outer, hex);
    return rp_view_equal(check_members_get(members, rule->key), rp_view_make(hex, sizeof hex))
               ? CHECK_MAC_RIGHT
               : CHECK_MAC_WRONG;
}
