#include "protocol/wire/auth.h"

#include <openssl/crypto.h>

#include "protocol/base/bytes.h"
#include "protocol/base/digits.h"
#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/limits.h"

#define FIELD_COUNT_MAX 8
#define GATHER_BYTES    512

struct rp_auth {
    const struct rp_alloc *alloc; /* borrowed */
    const struct rp_traits *traits;
    struct rp_hmac *hmac;           /* owned */
    struct rp_sha256 *command_hash; /* owned */
    struct rp_auth *second;         /* owned: checks with the second secret; NULL: there is none */
};

/* ---- Key ------------------------------------------------------------------------------------- */

int rp_auth_new(const struct rp_traits *traits, struct rp_view secret, const struct rp_alloc *alloc,
                struct rp_auth **auth_out)
{
    *auth_out = NULL;
    if (secret.length_bytes == 0) {
        return RP_ERR_INVALID;
    }
    struct rp_auth *auth = rp_allocate_zeroed(alloc, sizeof *auth);
    if (auth == NULL) {
        return RP_ERR_NOMEM;
    }
    auth->alloc = alloc;
    auth->traits = traits;
    if (rp_hmac_new(alloc, secret, &auth->hmac) != 0 ||
        rp_sha256_new(alloc, &auth->command_hash) != 0) {
        rp_auth_free(auth);
        return RP_ERR_NOMEM;
    }
    *auth_out = auth;
    return 0;
}

int rp_auth_accept_second(struct rp_auth *auth, struct rp_view secret)
{
    RP_ASSERT(auth->second == NULL);
    return secret.length_bytes == 0 ? 0
                                    : rp_auth_new(auth->traits, secret, auth->alloc, &auth->second);
}

void rp_auth_free(struct rp_auth *auth)
{
    if (auth != NULL) {
        rp_auth_free(auth->second);
        rp_hmac_free(auth->hmac);
        rp_sha256_free(auth->command_hash);
        rp_release(auth->alloc, auth);
    }
}

/* ---- What is signed -------------------------------------------------------------------------- */

/* The signed fields in order, and the room that the numbers among them need. */
struct field_list {
    struct rp_view fields[FIELD_COUNT_MAX];
    size_t count;
    char timestamp[RP_DECIMAL_MAX];
    char number[RP_DECIMAL_MAX];
    char hash_hex[RP_SHA256_HEX];
};

static void add_field(struct field_list *list, struct rp_view field)
{
    RP_ASSERT(list->count < FIELD_COUNT_MAX);
    list->fields[list->count] = field;
    list->count += 1;
}

/* wire.md 8.9 */
static bool signs_messages(const struct rp_traits *traits)
{
    return traits->mac_scope == RP_MAC_SIGNS_MESSAGE;
}

static bool is_signed_whole(const struct rp_traits *traits, enum rp_auth_kind kind)
{
    return signs_messages(traits) && (kind == RP_AUTH_JOIN || kind == RP_AUTH_LEAVE ||
                                      kind == RP_AUTH_HEARTBEAT || kind == RP_AUTH_ANSWER);
}

static bool has_mac(const struct rp_traits *traits, enum rp_auth_kind kind)
{
    switch (kind) {
    case RP_AUTH_JOIN:
    case RP_AUTH_LEAVE:
    case RP_AUTH_FETCH: return true;
    case RP_AUTH_HEARTBEAT: return traits->heartbeat_auth == RP_HEARTBEAT_SIGNED;
    case RP_AUTH_ANSWER: return signs_messages(traits);
    case RP_AUTH_BOUND_FETCH: return traits->fetch_binding != RP_FETCH_BINDING_NONE;
    case RP_AUTH_FORWARD: return traits->follower_proposals == RP_FOLLOWER_FORWARDS;
    case RP_AUTH_SESSION:
    case RP_AUTH_BOUND_FORWARD: return traits->forward_binding == RP_FORWARD_BINDING_ADDRESSEE;
    case RP_AUTH_BOUND_JOIN:
    case RP_AUTH_FOLDER:
    case RP_AUTH_LACKING: return traits->join_binding == RP_JOIN_BINDING_STATEMENT;
    case RP_AUTH_REPLICATE_SYNC:
    case RP_AUTH_CACHE_INVALIDATE: return traits->mac_delimiter == RP_MAC_NUL;
    case RP_AUTH_KIND_COUNT: break;
    }
    return false;
}

/* wire.md 8.1: the first field of kinds that have one; the empty text for none. */
static const char *label_of(const struct rp_traits *traits, enum rp_auth_kind kind)
{
    bool is_join_family_labelled = traits->mac_label == RP_MAC_JOIN_FAMILY_LABELLED;
    switch (kind) {
    case RP_AUTH_JOIN: return is_join_family_labelled ? "join" : "";
    case RP_AUTH_LEAVE: return is_join_family_labelled ? "leave" : "";
    case RP_AUTH_HEARTBEAT: return is_join_family_labelled ? "heartbeat" : "";
    case RP_AUTH_BOUND_FETCH: return "fetch";
    case RP_AUTH_BOUND_FORWARD: return "forward";
    case RP_AUTH_BOUND_JOIN: return "bound-join";
    case RP_AUTH_LACKING: return "lacking";
    case RP_AUTH_FOLDER: return "folder";
    case RP_AUTH_SESSION: return "session";
    case RP_AUTH_REPLICATE_SYNC: return "replicate-sync";
    case RP_AUTH_CACHE_INVALIDATE: return "cache-invalidate";
    default: return "";
    }
}

static struct rp_view command_field(const struct rp_auth *auth, const struct rp_auth_tuple *tuple,
                                    struct field_list *list)
{
    rp_sha256_begin(auth->command_hash);
    rp_sha256_update(auth->command_hash, tuple->command);
    rp_sha256_hex(auth->command_hash, list->hash_hex);
    return rp_view_make(list->hash_hex, RP_SHA256_HEX);
}

/* Four bytes of length, then the field: no byte of one field passes for one of its neighbour. */
static void hash_field(struct rp_sha256 *hash, struct rp_view field)
{
    uint8_t prefix[4];
    rp_store_big_endian(prefix, sizeof prefix, field.length_bytes);
    rp_sha256_update(hash, rp_view_make(prefix, sizeof prefix));
    rp_sha256_update(hash, field);
}

static struct rp_view statement_field(const struct rp_auth *auth, const struct rp_auth_tuple *tuple,
                                      struct field_list *list)
{
    const struct rp_auth_statement *said = &tuple->statement;
    struct rp_sha256 *hash = auth->command_hash;
    const struct rp_view texts[] = {
        tuple->nonce, tuple->node_id,  tuple->addressee, tuple->cluster,   said->node_name,
        said->role,   said->raft_addr, said->api_addr,   said->coord_addr, said->version,
    };
    rp_sha256_begin(hash);
    for (size_t row = 0; row < sizeof texts / sizeof texts[0]; row += 1) {
        hash_field(hash, texts[row]);
    }
    hash_field(hash, rp_decimal_signed(said->core_count, list->number));
    hash_field(hash, rp_decimal_unsigned(said->raft_id, list->number));
    hash_field(hash, rp_view_text(said->is_bound_fetch ? "1" : "0"));
    hash_field(hash, rp_decimal_signed(tuple->timestamp, list->timestamp));
    rp_sha256_hex(hash, list->hash_hex);
    return rp_view_make(list->hash_hex, RP_SHA256_HEX);
}

/* wire.md 8.1: [label] nonce node [addressee] cluster [what the kind is about] timestamp. A forward
 * has its addressee behind the command: no shift of fields, which older releases would take, then
 * makes an unbound forward of it. */
static void list_fields(const struct rp_auth *auth, const struct rp_auth_tuple *tuple,
                        struct field_list *list)
{
    const char *label = label_of(auth->traits, tuple->kind);
    list->count = 0;
    if (label[0] != '\0') {
        add_field(list, rp_view_text(label));
    }
    /* Its fields are in the hash alone: no MAC of any other kind or release ends in one. */
    if (tuple->kind == RP_AUTH_BOUND_JOIN) {
        add_field(list, statement_field(auth, tuple, list));
        return;
    }
    add_field(list, tuple->nonce);
    add_field(list, tuple->node_id);
    if (tuple->kind == RP_AUTH_BOUND_FETCH) {
        add_field(list, tuple->addressee);
    }
    add_field(list, tuple->cluster);
    if (tuple->kind == RP_AUTH_FETCH || tuple->kind == RP_AUTH_BOUND_FETCH) {
        add_field(list, tuple->path);
    }
    if (tuple->kind == RP_AUTH_BOUND_FETCH) {
        add_field(list, rp_decimal_signed(tuple->byte_offset, list->number));
    }
    if (tuple->kind == RP_AUTH_FORWARD || tuple->kind == RP_AUTH_BOUND_FORWARD ||
        tuple->kind == RP_AUTH_LACKING || tuple->kind == RP_AUTH_FOLDER) {
        add_field(list, command_field(auth, tuple, list));
    }
    if (tuple->kind == RP_AUTH_BOUND_FORWARD) {
        add_field(list, tuple->addressee);
    }
    if (tuple->kind == RP_AUTH_REPLICATE_SYNC) {
        add_field(list, rp_decimal_unsigned(tuple->last_seq, list->number));
        if (signs_messages(auth->traits)) {
            add_field(list, rp_view_text(tuple->has_binary_entries ? "true" : "false"));
        }
    }
    add_field(list, rp_decimal_signed(tuple->timestamp, list->timestamp));
}

/* Trait `mac_fields`: with a delimiter inside a field, one MAC would stand for several tuples. */
static bool are_fields_signable(const struct rp_traits *traits, const struct field_list *list)
{
    if (traits->mac_fields == RP_MAC_FIELDS_ANY) {
        return true;
    }
    for (size_t index = 0; index < list->count; index += 1) {
        struct rp_view field = list->fields[index];
        if (field.length_bytes > 0 && memchr(field.bytes, 0, field.length_bytes) != NULL) {
            return false;
        }
    }
    return true;
}

/* ---- The MAC --------------------------------------------------------------------------------- */

/* Short fields are gathered: a call into the library costs more than the copy. */
struct mac_feed {
    struct rp_hmac *hmac;
    size_t length_bytes;
    uint8_t bytes[GATHER_BYTES];
};

static void feed_flush(struct mac_feed *feed)
{
    rp_hmac_update(feed->hmac, rp_view_make(feed->bytes, feed->length_bytes));
    feed->length_bytes = 0;
}

static inline void feed_add(struct mac_feed *feed, struct rp_view view)
{
    if (view.length_bytes > GATHER_BYTES - feed->length_bytes) {
        feed_flush(feed);
        rp_hmac_update(feed->hmac, view);
    } else if (view.length_bytes > 0) {
        memcpy(feed->bytes + feed->length_bytes, view.bytes, view.length_bytes);
        feed->length_bytes += view.length_bytes;
    }
}

static void feed_begin(struct mac_feed *feed, const struct rp_auth *auth)
{
    feed->hmac = auth->hmac;
    feed->length_bytes = 0;
    rp_hmac_begin(feed->hmac);
}

static void feed_end(struct mac_feed *feed, uint8_t digest_out[RP_SHA256_SIZE])
{
    feed_flush(feed);
    rp_hmac_end(feed->hmac, digest_out);
}

static void digest_fields(const struct rp_auth *auth, const struct field_list *list,
                          uint8_t digest_out[RP_SHA256_SIZE])
{
    uint8_t delimiter = auth->traits->mac_delimiter == RP_MAC_COLON ? ':' : '\0';
    struct mac_feed feed;
    feed_begin(&feed, auth);
    for (size_t index = 0; index < list->count; index += 1) {
        if (index > 0) {
            feed_add(&feed, rp_view_make(&delimiter, 1));
        }
        feed_add(&feed, list->fields[index]);
    }
    feed_end(&feed, digest_out);
}

/* wire.md 8.9: "4:join0:2:ab" are the fields "join", "" and "ab". */
static void feed_measured(struct mac_feed *feed, struct rp_view field)
{
    char length[RP_DECIMAL_MAX];
    feed_add(feed, rp_decimal_unsigned(field.length_bytes, length));
    feed_add(feed, rp_view_text(":"));
    feed_add(feed, field);
}

static void feed_int(struct mac_feed *feed, int64_t value)
{
    char text[RP_DECIMAL_MAX];
    feed_measured(feed, rp_decimal_signed(value, text));
}

static void feed_bool(struct mac_feed *feed, bool value)
{
    feed_measured(feed, rp_view_text(value ? "true" : "false"));
}

/* Returns nanoseconds since 1970 modulo 2^64, as Arc counts them. */
static int64_t wall_time_to_unix_ns(struct rp_wall_time time)
{
    return (int64_t)((uint64_t)time.unix_s * RP_NS_PER_S + (uint64_t)time.nsec);
}

static void feed_join_request(struct mac_feed *feed, const struct rp_auth_tuple *tuple)
{
    const struct rp_join_request *said = &tuple->message->as.join_request;
    feed_measured(feed, tuple->node_id);
    feed_measured(feed, said->node_name);
    feed_measured(feed, said->role);
    feed_measured(feed, tuple->cluster);
    feed_measured(feed, said->raft_addr);
    feed_measured(feed, said->api_addr);
    feed_measured(feed, said->coord_addr);
    feed_measured(feed, said->version);
    feed_int(feed, said->core_count);
}

static void feed_heartbeat(struct mac_feed *feed, const struct rp_auth_tuple *tuple)
{
    const struct rp_heartbeat *said = &tuple->message->as.heartbeat;
    feed_measured(feed, tuple->node_id);
    feed_measured(feed, tuple->cluster);
    feed_measured(feed, said->state);
    feed_bool(feed, said->is_leader);
    feed_int(feed, wall_time_to_unix_ns(said->timestamp));
}

static void feed_leave_notice(struct mac_feed *feed, const struct rp_auth_tuple *tuple)
{
    feed_measured(feed, tuple->node_id);
    feed_measured(feed, tuple->cluster);
    feed_measured(feed, tuple->message->as.leave_notify.reason);
}

static void feed_node_info(struct mac_feed *feed, const struct rp_node_info *node)
{
    feed_measured(feed, node->id);
    feed_measured(feed, node->name);
    feed_measured(feed, node->role);
    feed_measured(feed, node->state);
    feed_measured(feed, node->raft_addr);
    feed_measured(feed, node->api_addr);
    feed_measured(feed, node->coord_addr);
    feed_int(feed, node->core_count);
}

static void feed_join_response(struct mac_feed *feed, const struct rp_auth_tuple *tuple)
{
    const struct rp_join_response *said = &tuple->message->as.join_response;
    feed_bool(feed, said->is_success);
    feed_measured(feed, said->leader_id);
    feed_measured(feed, said->leader_addr);
    feed_measured(feed, said->raft_leader);
    feed_measured(feed, said->error);
    feed_int(feed, (int64_t)said->node_count);
    for (size_t row = 0; row < said->node_count; row += 1) {
        feed_node_info(feed, &said->nodes[row]);
    }
}

static void feed_leader_info(struct mac_feed *feed, const struct rp_auth_tuple *tuple)
{
    const struct rp_leader_info *said = &tuple->message->as.leader_info;
    feed_measured(feed, said->leader_id);
    feed_measured(feed, said->leader_coord_addr);
    feed_measured(feed, said->leader_raft_addr);
}

static void feed_forward_ack(struct mac_feed *feed, const struct rp_auth_tuple *tuple)
{
    const struct rp_forward_apply_ack *said = &tuple->message->as.forward_apply_ack;
    feed_measured(feed, said->status);
    feed_measured(feed, said->code);
    feed_measured(feed, said->error);
}

/* wire.md 8.9: a message that is signed whole is a label, the nonce, its content, and the time of signing. */
static void feed_message(struct mac_feed *feed, const struct rp_auth_tuple *tuple)
{
    static const struct {
        enum rp_message_type type;
        const char *label;
        void (*put)(struct mac_feed *feed, const struct rp_auth_tuple *tuple);
    } KINDS[] = {
        {RP_MSG_JOIN_REQUEST, "join", feed_join_request},
        {RP_MSG_HEARTBEAT, "heartbeat", feed_heartbeat},
        {RP_MSG_LEAVE_NOTIFY, "leave", feed_leave_notice},
        {RP_MSG_JOIN_RESPONSE, "join-resp", feed_join_response},
        {RP_MSG_LEADER_INFO, "leader-info", feed_leader_info},
        {RP_MSG_FORWARD_APPLY_ACK, "forward-ack", feed_forward_ack},
    };
    size_t row = 0;
    RP_ASSERT(tuple->message != NULL);
    while (KINDS[row].type != tuple->message->type) {
        row += 1;
        RP_ASSERT(row < sizeof KINDS / sizeof KINDS[0]);
    }
    feed_measured(feed, rp_view_text(KINDS[row].label));
    feed_measured(feed, tuple->nonce);
    KINDS[row].put(feed, tuple);
    feed_int(feed, tuple->timestamp);
}

static void digest_message(const struct rp_auth *auth, const struct rp_auth_tuple *tuple,
                           uint8_t digest_out[RP_SHA256_SIZE])
{
    struct mac_feed feed;
    feed_begin(&feed, auth);
    feed_message(&feed, tuple);
    feed_end(&feed, digest_out);
}

static int sign_raw(const struct rp_auth *auth, const struct rp_auth_tuple *tuple,
                    uint8_t digest_out[RP_SHA256_SIZE])
{
    struct field_list list;
    if (!has_mac(auth->traits, tuple->kind)) {
        return RP_ERR_UNENCODABLE;
    }
    if (is_signed_whole(auth->traits, tuple->kind)) {
        digest_message(auth, tuple, digest_out);
        return 0;
    }
    list_fields(auth, tuple, &list);
    if (!are_fields_signable(auth->traits, &list)) {
        return RP_ERR_UNENCODABLE;
    }
    digest_fields(auth, &list, digest_out);
    return 0;
}

int rp_auth_sign(const struct rp_auth *auth, const struct rp_auth_tuple *tuple,
                 char mac_hex_out[RP_SHA256_HEX])
{
    uint8_t digest[RP_SHA256_SIZE];
    int error = sign_raw(auth, tuple, digest);
    if (error == 0) {
        rp_hex_write(digest, mac_hex_out);
    }
    return error;
}

/* ---- Checking -------------------------------------------------------------------------------- */

/* wire.md 8.2: past and future alike, the bound itself is fresh. The older code subtracts and
 * negates in wrapping 64-bit arithmetic, done here without a sign, where wrapping is defined. */
static bool is_fresh(const struct rp_traits *traits, int64_t timestamp, int64_t now_unix_s,
                     int64_t tolerance_s)
{
    uint64_t now = (uint64_t)now_unix_s, stamp = (uint64_t)timestamp;
    uint64_t drift = now - stamp;
    if (traits->mac_drift == RP_MAC_DRIFT_WIDE) {
        drift = now_unix_s >= timestamp ? now - stamp : stamp - now;
    } else if (drift > (uint64_t)INT64_MAX) {
        drift = 0 - drift;
        if (drift > (uint64_t)INT64_MAX) {
            return true; /* 2^63: its negation is itself, in the reference a negative drift */
        }
    }
    return tolerance_s >= 0 && drift <= (uint64_t)tolerance_s;
}

/* wire.md 8.4: as text, or decoded. Lengths are no secret; contents are compared in full. */
static bool is_same_mac(const struct rp_traits *traits, const uint8_t digest[RP_SHA256_SIZE],
                        struct rp_view mac)
{
    if (traits->mac_compare == RP_MAC_COMPARE_TEXT) {
        char hex[RP_SHA256_HEX];
        rp_hex_write(digest, hex);
        return mac.length_bytes == sizeof hex && CRYPTO_memcmp(hex, mac.bytes, sizeof hex) == 0;
    }
    uint8_t received[RP_SHA256_SIZE];
    return rp_hex_read(mac, received) && CRYPTO_memcmp(digest, received, sizeof received) == 0;
}

static bool is_signed_by(const struct rp_auth *auth, const struct rp_auth_tuple *tuple,
                         struct rp_view mac)
{
    uint8_t digest[RP_SHA256_SIZE];
    return sign_raw(auth, tuple, digest) == 0 && is_same_mac(auth->traits, digest, mac);
}

enum rp_auth_verdict rp_auth_check(const struct rp_auth *auth, const struct rp_auth_tuple *tuple,
                                   struct rp_view mac, int64_t now_unix_s, int64_t tolerance_s)
{
    if (auth->traits->limits.freshness_s < RP_MAC_TOLERANCE_S) {
        tolerance_s = auth->traits->limits.freshness_s;
    }
    if (!is_fresh(auth->traits, tuple->timestamp, now_unix_s, tolerance_s)) {
        return RP_AUTH_EXPIRED;
    }
    /* wire.md 8.10: both are always computed, so the time does not tell which secret signed. */
    const bool is_of_first = is_signed_by(auth, tuple, mac);
    const bool is_of_second = auth->second != NULL && is_signed_by(auth->second, tuple, mac);
    return is_of_first || is_of_second ? RP_AUTH_OK : RP_AUTH_MISMATCH;
}

/* ---- Answers --------------------------------------------------------------------------------- */

int rp_auth_sign_answer(const struct rp_auth *auth, struct rp_view request_nonce,
                        int64_t now_unix_s, struct rp_message *answer, char mac[RP_SHA256_HEX])
{
    if (auth == NULL || !signs_messages(auth->traits)) {
        return 0;
    }
    struct rp_answer_proof *proof = rp_message_proof(answer);
    struct rp_auth_tuple tuple = {
        .kind = RP_AUTH_ANSWER, .nonce = request_nonce, .timestamp = now_unix_s, .message = answer};
    proof->timestamp = now_unix_s;
    proof->hmac = rp_view_make(mac, RP_SHA256_HEX);
    return rp_auth_sign(auth, &tuple, mac);
}

bool rp_auth_is_answer_right(const struct rp_auth *auth, struct rp_view request_nonce,
                             int64_t now_unix_s, struct rp_message *answer)
{
    if (auth == NULL || !signs_messages(auth->traits)) {
        return true;
    }
    const struct rp_answer_proof *proof = rp_message_proof(answer);
    struct rp_auth_tuple tuple = {.kind = RP_AUTH_ANSWER,
                                  .nonce = request_nonce,
                                  .timestamp = proof->timestamp,
                                  .message = answer};
    return rp_auth_check(auth, &tuple, proof->hmac, now_unix_s, RP_MAC_TOLERANCE_S) == RP_AUTH_OK;
}
