#include "sim/check/model/macs.h"

#include "protocol/base/digits.h"
#include "protocol/wire/sha256.h"
#include "sim/base/memory.h"

#define FIELDS_MAX  9u  /* includes the final NULL */
#define BLOCK_BYTES 64u /* the block size of SHA-256 */

/* The fields that each MAC covers (wire.md 8.1, 8.7 and 8.8). A field is a JSON key, a literal label after `=`, or a
 * special name such as "CLUSTER" that append_field_to_mac_input resolves. */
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

/* One MAC that is being computed. */
struct mac_state {
    const struct check_signer *signer;
    const struct check_members *members;
    struct rp_sha256 *hash; /* owned */
    struct rp_buffer text;  /* the bytes to sign */
};

/* ---- Fields ----------------------------------------------------------------------------------- */

static bool field_name_equals(const char *field, const char *name)
{
    return strcmp(field, name) == 0;
}

static bool is_json_member_true(const struct mac_state *mac_state, const char *key)
{
    return rp_view_equal(check_members_get(mac_state->members, key), rp_view_text("true"));
}

/* Returns a field's value as the MAC signs it. A message may omit numbers that are 0 and flags that are false. */
static struct rp_view unhashed_field_value(const struct mac_state *mac_state, const char *field)
{
    if (field[0] == '=') {
        return rp_view_text(field + 1);
    }
    if (field_name_equals(field, "CLUSTER")) {
        return mac_state->signer->cluster;
    }
    if (field_name_equals(field, "ADDRESSEE")) {
        return mac_state->signer->addressee;
    }
    if (field_name_equals(field, "bound_fetch")) {
        return rp_view_text(is_json_member_true(mac_state, field) ? "1" : "0");
    }
    bool is_number =
        field_name_equals(field, "byte_offset") || field_name_equals(field, "raft_id") ||
        field_name_equals(field, "applied_index") || field_name_equals(field, "auth_timestamp");
    return is_number && !check_json_members_has_key(mac_state->members, field)
               ? rp_view_text("0")
               : check_members_get(mac_state->members, field);
}

static void hash_byte(const struct mac_state *mac_state, uint8_t byte)
{
    rp_sha256_update(mac_state->hash, rp_view_make(&byte, 1));
}

static void hash_join_fields(const struct mac_state *mac_state)
{
    for (size_t row = 0; row < sizeof JOIN_FIELDS / sizeof JOIN_FIELDS[0]; row += 1) {
        struct rp_view field = unhashed_field_value(mac_state, JOIN_FIELDS[row]);
        for (int shift = 24; shift >= 0; shift -= 8) {
            hash_byte(mac_state, (uint8_t)(field.length_bytes >> shift));
        }
        rp_sha256_update(mac_state->hash, field);
    }
}

/* Hashes the message's base64-encoded command. wire.md 4.7: any byte that is not a base64 digit is padding. */
static void hash_command(const struct mac_state *mac_state)
{
    static const char DIGITS[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    struct rp_view text = check_members_get(mac_state->members, "command_json");
    uint32_t bits = 0, bit_count = 0;
    for (size_t at = 0; at < text.length_bytes; at += 1) {
        const char *digit = memchr(DIGITS, text.bytes[at], sizeof DIGITS - 1);
        if (digit != NULL) {
            bits = (bits & 0xff) << 6 | (uint32_t)(digit - DIGITS);
            bit_count += 6;
        }
        if (bit_count >= 8) {
            bit_count -= 8;
            hash_byte(mac_state, (uint8_t)(bits >> bit_count));
        }
    }
}

/* wire.md 8.8: hashes the paths of a JSON list. In [{"path":"a"},{"path":"b"}] each object has four quote
 * characters, and its path follows the third. */
static void hash_paths(const struct mac_state *mac_state, struct rp_view list)
{
    size_t quote_count = 0;
    for (size_t at = 0; at < list.length_bytes; at += 1) {
        bool is_quote = list.bytes[at] == '"';
        quote_count += is_quote;
        if (quote_count % 4 == 3) {
            hash_byte(mac_state, is_quote ? 0 : list.bytes[at]);
        }
    }
}

static void hash_missing_files_report(const struct mac_state *mac_state)
{
    rp_sha256_update(mac_state->hash, unhashed_field_value(mac_state, "applied_index"));
    hash_byte(mac_state, is_json_member_true(mac_state, "lacking_more") ? '+' : '.');
    if (is_json_member_true(mac_state, "damaged")) {
        hash_byte(mac_state, '!');
    }
    hash_paths(mac_state, check_members_get(mac_state->members, "lacking"));
    if (is_json_member_true(mac_state, "verifies")) {
        hash_byte(mac_state, 0);
        hash_paths(mac_state, check_members_get(mac_state->members, "verified"));
    }
}

static void append_to_mac_input(struct mac_state *mac_state, struct rp_view bytes)
{
    sim_must_succeed(rp_buffer_append(&mac_state->text, bytes));
}

static void append_digest_to_mac_input(struct mac_state *mac_state,
                                       void (*feed)(const struct mac_state *mac_state))
{
    char hex[RP_SHA256_HEX];
    rp_sha256_begin(mac_state->hash);
    feed(mac_state);
    rp_sha256_hex(mac_state->hash, hex);
    append_to_mac_input(mac_state, rp_view_make(hex, sizeof hex));
}

static void append_field_to_mac_input(struct mac_state *mac_state, const char *field)
{
    if (field_name_equals(field, "JOIN")) {
        append_digest_to_mac_input(mac_state, hash_join_fields);
    } else if (field_name_equals(field, "COMMAND")) {
        append_digest_to_mac_input(mac_state, hash_command);
    } else if (field_name_equals(field, "LACKING")) {
        append_digest_to_mac_input(mac_state, hash_missing_files_report);
    } else {
        append_to_mac_input(mac_state, unhashed_field_value(mac_state, field));
    }
}

/* ---- HMAC (RFC 2104) -------------------------------------------------------------------------- */

static void finish_sha256_digest(struct rp_sha256 *hash, uint8_t digest_out[RP_SHA256_SIZE])
{
    char hex[RP_SHA256_HEX];
    rp_sha256_hex(hash, hex);
    bool is_hex = rp_hex_read(rp_view_make(hex, sizeof hex), digest_out);
    RP_ASSERT(is_hex);
}

static void begin_hash_with_padded_key(const struct mac_state *mac_state, uint8_t pad)
{
    struct rp_view secret = mac_state->signer->secret;
    uint8_t block[BLOCK_BYTES] = {0};
    if (secret.length_bytes > BLOCK_BYTES) {
        rp_sha256_begin(mac_state->hash);
        rp_sha256_update(mac_state->hash, secret);
        finish_sha256_digest(mac_state->hash, block);
    } else {
        memcpy(block, secret.bytes, secret.length_bytes);
    }
    for (size_t at = 0; at < BLOCK_BYTES; at += 1) {
        block[at] ^= pad;
    }
    rp_sha256_begin(mac_state->hash);
    rp_sha256_update(mac_state->hash, rp_view_make(block, sizeof block));
}

static void compute_hmac(struct mac_state *mac_state, const struct mac_rule *rule,
                         char hex_out[RP_SHA256_HEX])
{
    uint8_t inner[RP_SHA256_SIZE];
    for (size_t row = 0; rule->fields[row] != NULL; row += 1) {
        append_to_mac_input(mac_state,
                            rp_view_make("", row == 0 ? 0 : 1)); /* a NUL byte between fields */
        append_field_to_mac_input(mac_state, rule->fields[row]);
    }
    begin_hash_with_padded_key(mac_state, 0x36);
    rp_sha256_update(mac_state->hash, rp_buffer_view(&mac_state->text));
    finish_sha256_digest(mac_state->hash, inner);
    begin_hash_with_padded_key(mac_state, 0x5c);
    rp_sha256_update(mac_state->hash, rp_view_make(inner, sizeof inner));
    rp_sha256_hex(mac_state->hash, hex_out);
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
    struct mac_state mac_state = {.signer = signer, .members = members};
    sim_must_succeed(rp_sha256_new(signer->alloc, &mac_state.hash));
    rp_buffer_init(&mac_state.text, signer->alloc, SIZE_MAX);
    compute_hmac(&mac_state, rule, hex);
    rp_buffer_clear(&mac_state.text);
    rp_sha256_free(mac_state.hash);
    return rp_view_equal(check_members_get(members, rule->key), rp_view_make(hex, sizeof hex))
               ? CHECK_MAC_RIGHT
               : CHECK_MAC_WRONG;
}
