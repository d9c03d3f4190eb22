#include "protocol/raft/message.h"

#include <openssl/crypto.h>
#include <stddef.h>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/raft/aux_message.h"
#include "protocol/wire/auth.h"

#define MAC_BYTES    RP_SHA256_HEX
#define BLOCK_BYTES  64u
#define NUMBER_BYTES 8u
/* An encoded entry or member takes at least this many bytes. */
#define ROW_BYTES        24u
#define MEMBER_COUNT_MAX 4096u

static void *libraft_heap_allocate(void *state, size_t size_bytes)
{
    (void)state;
    return raft_malloc(size_bytes);
}

static void *libraft_heap_resize(void *state, void *pointer, size_t size_bytes)
{
    (void)state;
    return raft_realloc(pointer, size_bytes);
}

static void libraft_heap_release(void *state, void *pointer)
{
    (void)state;
    raft_free(pointer);
}

const struct rp_alloc RP_RAFT_HEAP = {NULL, libraft_heap_allocate, libraft_heap_resize,
                                      libraft_heap_release};

/* ---- Fields ------------------------------------------------------------------------------------ */

struct wire_field {
    const char *name;
    size_t offset, size_bytes;
    bool is_flag;
};
struct wire_message_layout {
    const char *name;
    enum raft_message_type type; /* libraft's type */
    const struct wire_field *fields;
    size_t count;
};

#define MEMBER_BYTES(member) sizeof(((struct rp_raft_message *)0)->member)
#define NUMBER(text, member)                                                                       \
    {                                                                                              \
        text, offsetof(struct rp_raft_message, member), MEMBER_BYTES(member), false                \
    }
#define FLAG(text, member)                                                                         \
    {                                                                                              \
        text, offsetof(struct rp_raft_message, member), MEMBER_BYTES(member), true                 \
    }
#define KIND(text, type, fields)                                                                   \
    {                                                                                              \
        text, type, fields, sizeof(fields) / sizeof(fields)[0]                                     \
    }

static const struct wire_field ENVELOPE[] = {
    NUMBER("sender_id", source), NUMBER("target_id", target),
    NUMBER("number", number),    NUMBER("sender_session", source_session),
    NUMBER("session", session),
};
#define ENVELOPE_COUNT (sizeof ENVELOPE / sizeof ENVELOPE[0])
/* The offset of the session, which follows the kind and the other numbers of the envelope. */
#define SESSION_AT (1 + (ENVELOPE_COUNT - 1) * NUMBER_BYTES)

static const struct wire_field APPEND[] = {
    NUMBER("term", body.append_entries.term),
    NUMBER("prev_log_index", body.append_entries.prev_log_index),
    NUMBER("prev_log_term", body.append_entries.prev_log_term),
    NUMBER("leader_commit", body.append_entries.leader_commit),
};
static const struct wire_field APPEND_RESULT[] = {
    NUMBER("term", body.append_entries_result.term),
    NUMBER("rejected", body.append_entries_result.rejected),
    NUMBER("last_log_index", body.append_entries_result.last_log_index),
};
static const struct wire_field VOTE[] = {
    NUMBER("term", body.request_vote.term),
    NUMBER("candidate_id", body.request_vote.candidate_id),
    NUMBER("last_log_index", body.request_vote.last_log_index),
    NUMBER("last_log_term", body.request_vote.last_log_term),
    FLAG("disrupt_leader", body.request_vote.disrupt_leader),
    FLAG("pre_vote", body.request_vote.pre_vote),
};
static const struct wire_field VOTE_RESULT[] = {
    NUMBER("term", body.request_vote_result.term),
    FLAG("vote_granted", body.request_vote_result.vote_granted),
    FLAG("pre_vote", body.request_vote_result.pre_vote),
};
static const struct wire_field SNAPSHOT[] = {
    NUMBER("term", body.install_snapshot.term),
    NUMBER("last_index", body.install_snapshot.last_index),
    NUMBER("last_term", body.install_snapshot.last_term),
    NUMBER("conf_index", body.install_snapshot.conf_index),
};
static const struct wire_field TIMEOUT_NOW[] = {
    NUMBER("term", body.timeout_now.term),
    NUMBER("last_log_index", body.timeout_now.last_log_index),
    NUMBER("last_log_term", body.timeout_now.last_log_term),
};

static const struct wire_message_layout KINDS[] = {
    [RP_RAFT_APPEND] = KIND("AppendEntries", RAFT_APPEND_ENTRIES, APPEND),
    [RP_RAFT_APPEND_RESULT] =
        KIND("AppendEntriesResult", RAFT_APPEND_ENTRIES_RESULT, APPEND_RESULT),
    [RP_RAFT_VOTE] = KIND("RequestVote", RAFT_REQUEST_VOTE, VOTE),
    [RP_RAFT_VOTE_RESULT] = KIND("RequestVoteResult", RAFT_REQUEST_VOTE_RESULT, VOTE_RESULT),
    [RP_RAFT_SNAPSHOT] = KIND("InstallSnapshot", RAFT_INSTALL_SNAPSHOT, SNAPSHOT),
    [RP_RAFT_TIMEOUT_NOW] = KIND("TimeoutNow", RAFT_TIMEOUT_NOW, TIMEOUT_NOW),
    [RP_RAFT_AUX] = {.name = "ReadIndex"},
    [RP_RAFT_LEAVE] = {.name = "Leave"},
};
#define KIND_COUNT (sizeof KINDS / sizeof KINDS[0])

const char *rp_raft_kind_name(enum rp_raft_kind kind)
{
    return KINDS[kind].name;
}

bool rp_raft_kind_parse(const char *name, enum rp_raft_kind *kind_out)
{
    for (size_t kind = RP_RAFT_APPEND; kind < KIND_COUNT; kind += 1) {
        if (strcmp(KINDS[kind].name, name) == 0) {
            *kind_out = (enum rp_raft_kind)kind;
            return true;
        }
    }
    return false;
}

enum rp_raft_kind rp_raft_kind_of(const struct raft_message *body)
{
    size_t kind = RP_RAFT_APPEND;
    while (KINDS[kind].type != body->type) {
        kind += 1;
        RP_ASSERT(kind < RP_RAFT_AUX);
    }
    return (enum rp_raft_kind)kind;
}

enum rp_raft_kind rp_raft_kind_of_aux(struct rp_view bytes)
{
    bool is_leave = bytes.bytes[0] >= RP_AUX_LEAVE_ASK && bytes.bytes[0] <= RP_AUX_LEAVE_TAKEN;
    return is_leave ? RP_RAFT_LEAVE : RP_RAFT_AUX;
}

bool rp_raft_kind_is_ours(enum rp_raft_kind kind)
{
    return kind == RP_RAFT_AUX || kind == RP_RAFT_LEAVE;
}

void rp_raft_message_init(struct rp_raft_message *message, enum rp_raft_kind kind)
{
    memset(message, 0, sizeof *message);
    message->kind = kind;
    message->body.type = KINDS[kind].type;
    if (kind == RP_RAFT_VOTE || kind == RP_RAFT_VOTE_RESULT || kind == RP_RAFT_APPEND_RESULT) {
        message->body.request_vote.version = 2; /* every body begins with its version */
    }
}

static const struct wire_field *wire_field_at(const struct rp_raft_message *message, size_t field)
{
    RP_ASSERT(field < rp_raft_field_count(message));
    return field < ENVELOPE_COUNT ? &ENVELOPE[field]
                                  : &KINDS[message->kind].fields[field - ENVELOPE_COUNT];
}

size_t rp_raft_field_count(const struct rp_raft_message *message)
{
    return ENVELOPE_COUNT + KINDS[message->kind].count;
}

const char *rp_raft_field_name(const struct rp_raft_message *message, size_t field)
{
    return wire_field_at(message, field)->name;
}

bool rp_raft_field_is_flag(const struct rp_raft_message *message, size_t field)
{
    return wire_field_at(message, field)->is_flag;
}

uint64_t rp_raft_field_get(const struct rp_raft_message *message, size_t field)
{
    const struct wire_field *row = wire_field_at(message, field);
    const char *place = (const char *)message + row->offset;
    switch (row->size_bytes) {
    case sizeof(uint64_t): return *(const uint64_t *)(const void *)place;
    case sizeof(uint32_t): return *(const uint32_t *)(const void *)place;
    default: return *(const bool *)(const void *)place;
    }
}

void rp_raft_field_set(struct rp_raft_message *message, size_t field, uint64_t value)
{
    const struct wire_field *row = wire_field_at(message, field);
    char *place = (char *)message + row->offset;
    switch (row->size_bytes) {
    case sizeof(uint64_t): *(uint64_t *)(void *)place = value; break;
    case sizeof(uint32_t): *(uint32_t *)(void *)place = (uint32_t)value; break;
    default: *(bool *)(void *)place = value != 0; break;
    }
}

/* ---- MACs -------------------------------------------------------------------------------------- */

struct rp_raft_signer {
    const struct rp_alloc *alloc;
    struct rp_sha256 *hash; /* owned */
    char key[MAC_BYTES];
    char second_key[MAC_BYTES];
    bool has_second_key;
};

static void derive_key(struct rp_raft_signer *signer, struct rp_view secret,
                       char key_out[MAC_BYTES])
{
    rp_sha256_begin(signer->hash);
    rp_sha256_update(signer->hash, rp_view_text("consensus"));
    rp_sha256_update(signer->hash, rp_view_make("", 1));
    rp_sha256_update(signer->hash, secret);
    rp_sha256_hex(signer->hash, key_out);
}

int rp_raft_signer_new(const struct rp_alloc *alloc, struct rp_view secret,
                       struct rp_raft_signer **signer_out)
{
    struct rp_raft_signer *signer = rp_allocate_zeroed(alloc, sizeof *signer);
    if (signer == NULL || rp_sha256_new(alloc, &signer->hash) != 0) {
        rp_release(alloc, signer);
        return RP_ERR_NOMEM;
    }
    signer->alloc = alloc;
    derive_key(signer, secret, signer->key);
    *signer_out = signer;
    return 0;
}

void rp_raft_signer_accept_second(struct rp_raft_signer *signer, struct rp_view secret)
{
    signer->has_second_key = secret.length_bytes > 0;
    if (signer->has_second_key) {
        derive_key(signer, secret, signer->second_key);
    }
}

void rp_raft_signer_free(struct rp_raft_signer *signer)
{
    if (signer != NULL) {
        rp_sha256_free(signer->hash);
        OPENSSL_cleanse(signer->key, sizeof signer->key);
        OPENSSL_cleanse(signer->second_key, sizeof signer->second_key);
        rp_release(signer->alloc, signer);
    }
}

static void hash_with_padded_key(struct rp_raft_signer *signer, const char *key, uint8_t pad,
                                 struct rp_view first, struct rp_view second,
                                 char hex_out[MAC_BYTES])
{
    uint8_t block[BLOCK_BYTES];
    for (unsigned at = 0; at < BLOCK_BYTES; at += 1) {
        block[at] = (uint8_t)key[at] ^ pad;
    }
    rp_sha256_begin(signer->hash);
    rp_sha256_update(signer->hash, rp_view_make(block, sizeof block));
    rp_sha256_update(signer->hash, first);
    rp_sha256_update(signer->hash, second);
    rp_sha256_hex(signer->hash, hex_out);
    OPENSSL_cleanse(block, sizeof block);
}

static void hmac_of_two_parts(struct rp_raft_signer *signer, const char *key, struct rp_view first,
                              struct rp_view second, char mac_out[MAC_BYTES])
{
    char inner[MAC_BYTES];
    hash_with_padded_key(signer, key, 0x36, first, second, inner);
    hash_with_padded_key(signer, key, 0x5c, rp_view_make(inner, sizeof inner), rp_view_text(""),
                         mac_out);
}

void rp_raft_sign(struct rp_raft_signer *signer, struct rp_view bytes, char mac_out[MAC_BYTES])
{
    hmac_of_two_parts(signer, signer->key, bytes, rp_view_text(""), mac_out);
}

static bool is_signed_by(struct rp_raft_signer *signer, const char *key, struct rp_view bytes,
                         const uint8_t *mac)
{
    char expected[MAC_BYTES];
    hmac_of_two_parts(signer, key, bytes, rp_view_text(""), expected);
    return CRYPTO_memcmp(expected, mac, MAC_BYTES) == 0;
}

/* wire.md 8.10: the MACs of both secrets are always computed, so the timing does not reveal which secret signed. */
bool rp_raft_verify(struct rp_raft_signer *signer, struct rp_view bytes,
                    const uint8_t mac[MAC_BYTES])
{
    const bool is_of_first = is_signed_by(signer, signer->key, bytes, mac);
    const bool is_of_second =
        signer->has_second_key && is_signed_by(signer, signer->second_key, bytes, mac);
    return is_of_first || is_of_second;
}

bool rp_raft_is_authentic(struct rp_raft_signer *signer, struct rp_view bytes)
{
    if (bytes.length_bytes < MAC_BYTES) {
        return false;
    }
    size_t signed_bytes = bytes.length_bytes - MAC_BYTES;
    return rp_raft_verify(signer, rp_view_make(bytes.bytes, signed_bytes),
                          bytes.bytes + signed_bytes);
}

/* ---- Bytes, both ways -------------------------------------------------------------------------- */

/* The state of one pass over a message. The same code encodes and decodes. */
struct message_codec {
    struct rp_buffer *out; /* NULL when reading */
    struct rp_view in;
    int error; /* the first error, after which nothing is done */
};

/* Reads or writes exactly `length_bytes` bytes. A view that was read is borrowed from the input. */
static void read_or_write_raw(struct message_codec *walk, uint64_t length_bytes,
                              struct rp_view *view)
{
    if (walk->error != 0) {
        return;
    }
    if (walk->out != NULL) {
        walk->error = rp_buffer_append(walk->out, *view);
    } else if (length_bytes > walk->in.length_bytes) {
        walk->error = RP_ERR_INVALID;
    } else {
        *view = rp_view_make(walk->in.bytes, (size_t)length_bytes);
        walk->in = rp_view_skip(walk->in, view->length_bytes);
    }
}

static void read_or_write_u64(struct message_codec *walk, uint64_t *number)
{
    uint8_t bytes[NUMBER_BYTES];
    rp_store_big_endian(bytes, sizeof bytes, *number);
    struct rp_view view = rp_view_make(bytes, sizeof bytes);
    read_or_write_raw(walk, sizeof bytes, &view);
    *number = rp_load_big_endian(view.bytes, sizeof bytes);
}

static void read_or_write_bytes(struct message_codec *walk, struct rp_view *view)
{
    uint64_t length_bytes = view->length_bytes;
    read_or_write_u64(walk, &length_bytes);
    read_or_write_raw(walk, length_bytes, view);
}

static void read_or_write_row(struct message_codec *walk, uint64_t *first, uint64_t *second,
                              struct rp_view *view)
{
    read_or_write_u64(walk, first);
    read_or_write_u64(walk, second);
    read_or_write_bytes(walk, view);
}

/* Reads or writes the number of rows that follow. */
static uint64_t read_or_write_row_count(struct message_codec *walk, uint64_t count, uint64_t max)
{
    read_or_write_u64(walk, &count);
    if (walk->error == 0 && walk->out == NULL &&
        (count > walk->in.length_bytes / ROW_BYTES || count > max)) {
        walk->error = RP_ERR_INVALID;
    }
    return walk->error == 0 ? count : 0;
}

static void write_entries(struct message_codec *walk, const struct raft_append_entries *request)
{
    uint64_t count = read_or_write_row_count(walk, request->n_entries, UINT64_MAX);
    for (uint64_t at = 0; at < count; at += 1) {
        const struct raft_entry *entry = &request->entries[at];
        uint64_t term = entry->term;
        uint64_t type = entry->type;
        struct rp_view bytes = rp_view_make(entry->buf.base, entry->buf.len);
        read_or_write_row(walk, &term, &type, &bytes);
    }
}

/* The library wants one block of memory for all entries. It gets a copy of the rest of the message, lengths
 * included. */
static void read_entries(struct message_codec *walk, struct raft_append_entries *request)
{
    uint64_t count = read_or_write_row_count(walk, 0, UINT32_MAX);
    if (count == 0) {
        return;
    }
    const struct rp_view rest = walk->in;
    struct raft_entry *entries = raft_calloc((size_t)count, sizeof *entries);
    char *batch = raft_malloc(rest.length_bytes);
    if (entries == NULL || batch == NULL) {
        walk->error = RP_ERR_NOMEM;
    }
    for (uint64_t at = 0; at < count && walk->error == 0; at += 1) {
        uint64_t term = 0;
        uint64_t type = 0;
        struct rp_view bytes = rp_view_make(rest.bytes, 0);
        read_or_write_row(walk, &term, &type, &bytes);
        entries[at].term = term;
        entries[at].type = (enum raft_entry_type)type;
        entries[at].buf =
            (struct raft_buffer){batch + (bytes.bytes - rest.bytes), bytes.length_bytes};
        entries[at].batch = batch;
    }
    if (walk->error != 0) {
        raft_free(entries);
        raft_free(batch);
        return;
    }
    memcpy(batch, rest.bytes, rest.length_bytes);
    request->entries = entries;
    request->n_entries = (unsigned)count;
}

static void write_members(struct message_codec *walk, const struct raft_install_snapshot *snapshot)
{
    uint64_t count = read_or_write_row_count(walk, snapshot->conf.n, UINT64_MAX);
    for (uint64_t at = 0; at < count; at += 1) {
        const struct raft_server *server = &snapshot->conf.servers[at];
        uint64_t id = server->id;
        uint64_t role = (uint64_t)server->role;
        struct rp_view address = rp_view_text(server->address);
        read_or_write_row(walk, &id, &role, &address);
    }
}

static void read_member(struct message_codec *walk, struct raft_configuration *members)
{
    uint64_t id = 0;
    uint64_t role = 0;
    struct rp_view address = rp_view_text("");
    read_or_write_row(walk, &id, &role, &address);
    if (walk->error != 0) {
        return;
    }
    char *text = rp_view_duplicate(&RP_RAFT_HEAP, address);
    bool is_added = text != NULL && id != 0 && role <= RAFT_SPARE &&
                    raft_configuration_add(members, id, text, (int)role) == 0;
    raft_free(text);
    walk->error = is_added ? 0 : RP_ERR_INVALID;
}

static void read_members(struct message_codec *walk, struct raft_configuration *members)
{
    raft_configuration_init(members);
    uint64_t count = read_or_write_row_count(walk, 0, MEMBER_COUNT_MAX);
    for (uint64_t at = 0; at < count && walk->error == 0; at += 1) {
        read_member(walk, members);
    }
    if (walk->error != 0) {
        raft_configuration_close(members);
    }
}

static bool has_data_payload(const struct rp_raft_message *message)
{
    return message->kind == RP_RAFT_SNAPSHOT || rp_raft_kind_is_ours(message->kind);
}

/* Reads or writes the head of a message whose kind is already known. */
static void read_or_write_header(struct message_codec *walk, struct rp_raft_message *message)
{
    for (size_t field = 0; field < rp_raft_field_count(message); field += 1) {
        uint64_t value = rp_raft_field_get(message, field);
        read_or_write_u64(walk, &value);
        if (walk->out == NULL && walk->error == 0) {
            rp_raft_field_set(message, field, value);
        }
    }
    read_or_write_bytes(walk, &message->source_address);
    read_or_write_bytes(walk, &message->cluster_name);
}

int rp_raft_message_encode_head(const struct rp_raft_message *message, struct rp_buffer *bytes_out)
{
    struct rp_raft_message copy = *message; /* a shallow copy, which is only read */
    struct message_codec walk = {.out = bytes_out};
    walk.error = rp_buffer_append_byte(bytes_out, (uint8_t)message->kind);
    read_or_write_header(&walk, &copy);
    if (message->kind == RP_RAFT_APPEND) {
        write_entries(&walk, &message->body.append_entries);
    } else if (message->kind == RP_RAFT_SNAPSHOT) {
        write_members(&walk, &message->body.install_snapshot);
    }
    if (has_data_payload(message)) {
        uint64_t length_bytes = message->data.length_bytes;
        read_or_write_u64(&walk, &length_bytes);
    }
    return walk.error;
}

int rp_raft_message_encode(const struct rp_raft_message *message, struct rp_buffer *bytes_out)
{
    uint8_t *mac;
    int error = rp_raft_message_encode_head(message, bytes_out);
    if (error == 0 && has_data_payload(message)) {
        error = rp_buffer_append(bytes_out, message->data);
    }
    return error != 0 ? error : rp_buffer_extend(bytes_out, MAC_BYTES, &mac);
}

void rp_raft_message_seal(uint8_t *head, size_t head_bytes, struct rp_view data, uint64_t session,
                          struct rp_raft_signer *signer, char mac_out[MAC_BYTES])
{
    RP_ASSERT(head_bytes >= SESSION_AT + NUMBER_BYTES);
    rp_store_big_endian(head + SESSION_AT, NUMBER_BYTES, session);
    hmac_of_two_parts(signer, signer->key, rp_view_make(head, head_bytes), data, mac_out);
}

int rp_raft_message_decode(struct rp_view bytes, struct rp_raft_message *message_out)
{
    if (bytes.length_bytes < 1 + MAC_BYTES || bytes.bytes[0] < RP_RAFT_APPEND ||
        bytes.bytes[0] >= KIND_COUNT) {
        return RP_ERR_INVALID;
    }
    struct message_codec walk = {
        .in = rp_view_make(bytes.bytes + 1, bytes.length_bytes - 1 - MAC_BYTES)};
    rp_raft_message_init(message_out, (enum rp_raft_kind)bytes.bytes[0]);
    read_or_write_header(&walk, message_out);
    if (message_out->kind == RP_RAFT_APPEND) {
        read_entries(&walk, &message_out->body.append_entries);
    } else if (message_out->kind == RP_RAFT_SNAPSHOT) {
        read_members(&walk, &message_out->body.install_snapshot.conf);
    }
    if (walk.error != 0) {
        return walk.error;
    }
    if (has_data_payload(message_out)) {
        read_or_write_bytes(&walk, &message_out->data);
    }
    if (walk.error != 0 || walk.in.length_bytes > 0) {
        rp_raft_message_clear(message_out);
        return RP_ERR_INVALID;
    }
    return 0;
}

void rp_raft_message_clear(struct rp_raft_message *message)
{
    struct raft_append_entries *request = &message->body.append_entries;
    if (message->kind == RP_RAFT_APPEND && request->n_entries > 0) {
        raft_free(request->entries[0].batch);
        raft_free(request->entries);
    } else if (message->kind == RP_RAFT_SNAPSHOT) {
        raft_configuration_close(&message->body.install_snapshot.conf);
    }
}
