#include "sim/check/macs.h"

#include "protocol/base/digits.h"
#include "protocol/wire/sha256.h"
#include "sim/base/memory.h"

#define FIELDS_MAX  9u  /* and the NULL behind them */
#define BLOCK_BYTES 64u /* of SHA-256 */

/* wire.md 8.1, 8.7 and 8.8. A field is the key of a member, a label after `=`, or one of add_field's own names. */
static const struct rule {
    uint8_t type;
    enum check_mac mac;
    const char *key; /* of the MAC */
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

/* wire.md 8.7 */
static const char *const JOIN_FIELDS[] = {
    "auth_nonce", "node_id",   "ADDRESSEE",   "CLUSTER",        "node_name",
    "role",       "raft_addr", "api_addr",    "coord_addr",     "version",
    "core_count", "raft_id",   "bound_fetch", "auth_timestamp",
};

/* One MAC that is being computed. */
struct work {
    const struct check_signer *signer;
    const struct check_members *members;
    struct rp_sha256 *hash; /* owned */
    struct rp_buffer text;  /* what is signed */
};

/* ---- Fields ----------------------------------------------------------------------------------- */

static bool is_named(const char *field, const char *name)
{
    return strcmp(field, name) == 0;
}

static bool is_true(const struct work *work, const char *key)
{
    return rp_view_equal(check_members_get(work->members, key), rp_view_text("true"));
}

/* Numbers that are 0 and flags that are false may be left out of a message. */
static struct rp_view plain_field(const struct work *work, const char *field)
{
    if (field[0] == '=') {
        return rp_view_text(field + 1);
    }
    if (is_named(field, "CLUSTER")) {
        return work->signer->cluster;
    }
    if (is_named(field, "ADDRESSEE")) {
        return work->signer->addressee;
    }
    if (is_named(field, "bound_fetch")) {
        return rp_view_text(is_true(work, field) ? "1" : "0");
    }
    bool is_number = is_named(field, "byte_offset") || is_named(field, "raft_id") ||
                     is_named(field, "applied_index") || is_named(field, "auth_timestamp");
    return is_number && !check_members_have(work->members, field)
               ? rp_view_text("0")
               : check_members_get(work->members, field);
}

static void hash_byte(const struct work *work, uint8_t byte)
{
    rp_sha256_update(work->hash, rp_view_make(&byte, 1));
}

static void hash_join(const struct work *work)
{
    for (size_t row = 0; row < sizeof JOIN_FIELDS / sizeof JOIN_FIELDS[0]; row += 1) {
        struct rp_view field = plain_field(work, JOIN_FIELDS[row]);
        for (int shift = 24; shift >= 0; shift -= 8) {
            hash_byte(work, (uint8_t)(field.length_bytes >> shift));
        }
        rp_sha256_update(work->hash, field);
    }
}

/* wire.md 4.7: what is no digit of base64 is padding. */
static void hash_command(const struct work *work)
{
    static const char DIGITS[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    struct rp_view text = check_members_get(work->members, "command_json");
    uint32_t bits = 0, bit_count = 0;
    for (size_t at = 0; at < text.length_bytes; at += 1) {
        const char *digit = memchr(DIGITS, text.bytes[at], sizeof DIGITS - 1);
        if (digit != NULL) {
            bits = (bits & 0xff) << 6 | (uint32_t)(digit - DIGITS);
            bit_count += 6;
        }
        if (bit_count >= 8) {
            bit_count -= 8;
            hash_byte(work, (uint8_t)(bits >> bit_count));
        }
    }
}

/* wire.md 8.8. In [{"path":"a"},{"path":"b"}] each path follows the third of four quotes. */
static void hash_paths(const struct work *work, struct rp_view list)
{
    size_t quote_count = 0;
    for (size_t at = 0; at < list.length_bytes; at += 1) {
        bool is_quote = list.bytes[at] == '"';
        quote_count += is_quote;
        if (quote_count % 4 == 3) {
            hash_byte(work, is_quote ? 0 : list.bytes[at]);
        }
    }
}

static void hash_lacking(const struct work *work)
{
    rp_sha256_update(work->hash, plain_field(work, "applied_index"));
    hash_byte(work, is_true(work, "lacking_more") ? '+' : '.');
    if (is_true(work, "damaged")) {
        hash_byte(work, '!');
    }
    hash_paths(work, check_members_get(work->members, "lacking"));
    if (is_true(work, "verifies")) {
        hash_byte(work, 0);
        hash_paths(work, check_members_get(work->members, "verified"));
    }
}

static void add(struct work *work, struct rp_view bytes)
{
    sim_must_succeed(rp_buffer_append(&work->text, bytes));
}

static void add_hash(struct work *work, void (*feed)(const struct work *work))
{
    char hex[RP_SHA256_HEX];
    rp_sha256_begin(work->hash);
    feed(work);
    rp_sha256_hex(work->hash, hex);
    add(work, rp_view_make(hex, sizeof hex));
}

static void add_field(struct work *work, const char *field)
{
    if (is_named(field, "JOIN")) {
        add_hash(work, hash_join);
    } else if (is_named(field, "COMMAND")) {
        add_hash(work, hash_command);
    } else if (is_named(field, "LACKING")) {
        add_hash(work, hash_lacking);
    } else {
        add(work, plain_field(work, field));
    }
}

/* ---- HMAC (RFC 2104) -------------------------------------------------------------------------- */

static void end_hash(struct rp_sha256 *hash, uint8_t digest_out[RP_SHA256_SIZE])
{
    char hex[RP_SHA256_HEX];
    rp_sha256_hex(hash, hex);
    bool is_hex = rp_hex_read(rp_view_make(hex, sizeof hex), digest_out);
    RP_ASSERT(is_hex);
}

static void begin_keyed(const struct work *work, uint8_t pad)
{
    struct rp_view secret = work->signer->secret;
    uint8_t block[BLOCK_BYTES] = {0};
    if (secret.length_bytes > BLOCK_BYTES) {
        rp_sha256_begin(work->hash);
        rp_sha256_update(work->hash, secret);
        end_hash(work->hash, block);
    } else {
        memcpy(block, secret.bytes, secret.length_bytes);
    }
    for (size_t at = 0; at < BLOCK_BYTES; at += 1) {
        block[at] ^= pad;
    }
    rp_sha256_begin(work->hash);
    rp_sha256_update(work->hash, rp_view_make(block, sizeof block));
}

static void sign(struct work *work, const struct rule *rule, char hex_out[RP_SHA256_HEX])
{
    uint8_t inner[RP_SHA256_SIZE];
    for (size_t row = 0; rule->fields[row] != NULL; row += 1) {
        add(work, rp_view_make("", row == 0 ? 0 : 1)); /* a NUL byte between fields */
        add_field(work, rule->fields[row]);
    }
    begin_keyed(work, 0x36);
    rp_sha256_update(work->hash, rp_buffer_view(&work->text));
    end_hash(work->hash, inner);
    begin_keyed(work, 0x5c);
    rp_sha256_update(work->hash, rp_view_make(inner, sizeof inner));
    rp_sha256_hex(work->hash, hex_out);
}

/* ---- Verdicts --------------------------------------------------------------------------------- */

/* NULL: none is called for. The answer to a heartbeat is signed only where it says what its sender lacks. */
static const struct rule *rule_of(enum check_mac mac, uint8_t type,
                                  const struct check_members *members)
{
    if (type == CHECK_HEARTBEAT_ACK && !check_members_have(members, "applied_index")) {
        return NULL;
    }
    for (size_t row = 0; row < sizeof RULES / sizeof RULES[0]; row += 1) {
        if (RULES[row].type == type && RULES[row].mac == mac) {
            return &RULES[row];
        }
    }
    return NULL;
}

static bool has_escape(const struct check_members *members)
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
    const struct rule *rule = rule_of(mac, type, members);
    if (rule == NULL || has_escape(members)) {
        return rule == NULL ? CHECK_MAC_UNNEEDED : CHECK_MAC_UNKNOWN;
    }
    char hex[RP_SHA256_HEX];
    struct work work = {.signer = signer, .members = members};
    sim_must_succeed(rp_sha256_new(signer->alloc, &work.hash));
    rp_buffer_init(&work.text, signer->alloc, SIZE_MAX);
    sign(&work, rule, hex);
    rp_buffer_clear(&work.text);
    rp_sha256_free(work.hash);
    return rp_view_equal(check_members_get(members, rule->key), rp_view_make(hex, sizeof hex))
               ? CHECK_MAC_RIGHT
               : CHECK_MAC_WRONG;
}
