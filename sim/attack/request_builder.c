#include "sim/attack/request_builder.h"

#include "protocol/base/digits.h"
#include "sim/base/memory.h"

/* The error of a deliberately wrong timestamp. It exceeds any clock skew and any network delay in a scenario. */
#define STALE_S         (INT64_C(400) * 86400)
#define LONG_PATH_BYTES 5000 /* behaviour.md 1.4 allows 4096 bytes */

#define ROWS(table) (sizeof(table) / sizeof(table)[0])
/* Makes a view of a string literal that may contain NUL. */
#define TEXT(literal)                                                                              \
    {                                                                                              \
        (const uint8_t *)(literal), sizeof(literal) - 1                                            \
    }

struct sim_proof_fields sim_proof_fields_of(struct rp_message *message)
{
    struct rp_join_request *join = &message->as.join_request;
    struct rp_heartbeat *heartbeat = &message->as.heartbeat;
    struct rp_leave_notify *leave = &message->as.leave_notify;
    struct rp_fetch_file *fetch = &message->as.fetch_file;
    struct rp_forward_apply *forward = &message->as.forward_apply;
    switch (message->type) {
    case RP_MSG_JOIN_REQUEST:
        return (struct sim_proof_fields){&join->node_id, &join->auth_nonce, &join->auth_timestamp,
                                         &join->auth_hmac, &join->bound_hmac};
    case RP_MSG_HEARTBEAT:
        return (struct sim_proof_fields){&heartbeat->node_id, &heartbeat->auth_nonce,
                                         &heartbeat->auth_timestamp, &heartbeat->auth_hmac, NULL};
    case RP_MSG_LEAVE_NOTIFY:
        return (struct sim_proof_fields){&leave->node_id, &leave->auth_nonce,
                                         &leave->auth_timestamp, &leave->auth_hmac, NULL};
    case RP_MSG_FETCH_FILE:
        return (struct sim_proof_fields){&fetch->node_id, &fetch->nonce, &fetch->timestamp,
                                         &fetch->hmac, &fetch->bound_hmac};
    case RP_MSG_FORWARD_APPLY:
        return (struct sim_proof_fields){&forward->node_id, &forward->nonce, &forward->timestamp,
                                         &forward->hmac, &forward->bound_hmac};
    default: return (struct sim_proof_fields){0};
    }
}

/* ---- Signing ----------------------------------------------------------------------------------- */

void sim_signer_init(struct sim_signer *signer, enum rp_release release, struct rp_view secret,
                     struct rp_view cluster)
{
    *signer = (struct sim_signer){.traits = *rp_release_traits(release), .cluster = cluster};
    signer->traits.mac_fields = RP_MAC_FIELDS_ANY;
    if (secret.length_bytes > 0) {
        sim_must_succeed(rp_auth_new(&signer->traits, secret, sim_libc_alloc(), &signer->auth));
    }
}

void sim_signer_clear(struct sim_signer *signer)
{
    rp_auth_free(signer->auth);
    signer->auth = NULL;
}

static struct rp_auth_statement join_signed_fields(const struct rp_join_request *join)
{
    return (struct rp_auth_statement){
        .node_name = join->node_name,
        .role = join->role,
        .raft_addr = join->raft_addr,
        .api_addr = join->api_addr,
        .coord_addr = join->coord_addr,
        .version = join->version,
        .core_count = join->core_count,
        .raft_id = join->raft_id,
        .is_bound_fetch = join->is_bound_fetch,
    };
}

/* Returns the signed fields of a request, except kind, cluster and addressee. */
static struct rp_auth_tuple request_signed_fields(struct rp_message *request)
{
    struct sim_proof_fields fields = sim_proof_fields_of(request);
    RP_ASSERT(fields.node_id != NULL);
    struct rp_auth_tuple tuple = {.nonce = *fields.nonce,
                                  .node_id = *fields.node_id,
                                  .timestamp = *fields.timestamp,
                                  .message = request};
    if (request->type == RP_MSG_FETCH_FILE) {
        tuple.path = request->as.fetch_file.path;
        tuple.byte_offset = request->as.fetch_file.byte_offset;
    } else if (request->type == RP_MSG_FORWARD_APPLY) {
        tuple.command = request->as.forward_apply.command_json.view;
    } else if (request->type == RP_MSG_JOIN_REQUEST) {
        tuple.statement = join_signed_fields(&request->as.join_request);
    }
    return tuple;
}

/* Returns the MAC, or an empty view if the release has no MAC of that kind. */
static struct rp_view compute_request_mac(const struct rp_auth *auth, struct rp_auth_tuple tuple,
                                          enum rp_auth_kind kind, char text[RP_SHA256_HEX])
{
    tuple.kind = kind;
    return rp_view_make(text, rp_auth_sign(auth, &tuple, text) == 0 ? RP_SHA256_HEX : 0);
}

void sim_signer_sign(const struct sim_signer *signer, struct rp_view addressee,
                     struct rp_message *request, struct sim_proof_texts *texts)
{
    static const struct {
        enum rp_auth_kind first, second;
    } KINDS[] = {
        [RP_MSG_JOIN_REQUEST] = {RP_AUTH_JOIN, RP_AUTH_BOUND_JOIN},
        [RP_MSG_HEARTBEAT] = {RP_AUTH_HEARTBEAT, RP_AUTH_KIND_COUNT},
        [RP_MSG_LEAVE_NOTIFY] = {RP_AUTH_LEAVE, RP_AUTH_KIND_COUNT},
        [RP_MSG_FETCH_FILE] = {RP_AUTH_FETCH, RP_AUTH_BOUND_FETCH},
        [RP_MSG_FORWARD_APPLY] = {RP_AUTH_FORWARD, RP_AUTH_BOUND_FORWARD},
    };
    if (signer->auth == NULL) {
        return;
    }
    struct sim_proof_fields fields = sim_proof_fields_of(request);
    struct rp_auth_tuple tuple = request_signed_fields(request);
    tuple.cluster = signer->cluster;
    tuple.addressee = addressee;
    *fields.hmac =
        compute_request_mac(signer->auth, tuple, KINDS[request->type].first, texts->hmac);
    if (fields.bound_hmac != NULL) {
        *fields.bound_hmac = compute_request_mac(signer->auth, tuple, KINDS[request->type].second,
                                                 texts->bound_hmac);
    }
    if (signer->on_signed != NULL) {
        signer->on_signed(signer->context, &tuple,
                          fields.bound_hmac != NULL && fields.bound_hmac->length_bytes > 0);
    }
}

/* ---- Building ---------------------------------------------------------------------------------- */

struct rp_message sim_request_harmless(enum rp_message_type type, struct rp_view sender,
                                       struct rp_view cluster, int64_t now_unix_s)
{
    struct rp_message request;
    memset(&request, 0, sizeof request);
    request.type = type;
    if (type == RP_MSG_JOIN_REQUEST) {
        request.as.join_request = (struct rp_join_request){
            .node_name = sender,
            .role = rp_view_text("reader"),
            .cluster_name = cluster,
            .api_addr = rp_view_text("127.0.0.1:1"),
            .coord_addr = rp_view_text("127.0.0.1:1"),
            .version = rp_view_text("0"),
            .core_count = 1,
        };
    } else if (type == RP_MSG_HEARTBEAT) {
        request.as.heartbeat.state = rp_view_text("healthy");
        request.as.heartbeat.timestamp.unix_s = now_unix_s;
    } else if (type == RP_MSG_LEAVE_NOTIFY) {
        request.as.leave_notify.reason = rp_view_text("shutdown");
    } else if (type == RP_MSG_FORWARD_APPLY) {
        request.as.forward_apply.command_json = (struct rp_bytes){rp_view_text("{}"), true};
    }
    const struct sim_proof_fields fields = sim_proof_fields_of(&request);
    RP_ASSERT(fields.node_id != NULL);
    *fields.node_id = sender;
    return request;
}

struct rp_view sim_request_draw_nonce(struct sim_rng *choices, struct sim_proof_texts *texts)
{
    uint8_t bytes[RP_NONCE_HEX / 2];
    sim_rng_fill(choices, bytes, sizeof bytes);
    rp_hex_write(bytes, texts->nonce);
    return rp_view_make(texts->nonce, RP_NONCE_HEX);
}

void sim_request_authenticate(struct sim_request_builder *builder, enum sim_request_flaw flaw,
                              struct rp_message *request)
{
    struct sim_proof_fields fields = sim_proof_fields_of(request);
    RP_ASSERT(fields.nonce != NULL);
    *fields.nonce = builder->choices == NULL
                        ? builder->nonce
                        : sim_request_draw_nonce(builder->choices, &builder->texts);
    *fields.timestamp = builder->timestamp_unix_s;
    *fields.timestamp += flaw == SIM_FLAW_TOO_OLD   ? -STALE_S
                         : flaw == SIM_FLAW_TOO_NEW ? STALE_S
                                                    : 0;
    if (flaw == SIM_FLAW_NO_MAC) {
        return;
    }
    if (flaw == SIM_FLAW_WRONG_MAC || builder->signer == NULL) {
        *fields.hmac = *fields.nonce; /* use the nonce as a wrong but well-formed MAC */
        return;
    }
    sim_signer_sign(builder->signer,
                    flaw == SIM_FLAW_FOR_ANOTHER ? rp_view_text(SIM_NO_NODE) : builder->addressee,
                    request, &builder->texts);
    if (flaw == SIM_FLAW_NO_SECOND_MAC && fields.bound_hmac != NULL) {
        *fields.bound_hmac = rp_view_make(NULL, 0);
    }
}

/* ---- Hostile contents -------------------------------------------------------------------------- */

enum rp_message_type sim_request_draw_type(struct sim_rng *choices)
{
    static const enum rp_message_type types[] = {RP_MSG_JOIN_REQUEST, RP_MSG_HEARTBEAT,
                                                 RP_MSG_LEAVE_NOTIFY, RP_MSG_FETCH_FILE,
                                                 RP_MSG_FORWARD_APPLY};
    return types[sim_rng_below(choices, ROWS(types))];
}

bool sim_request_append_bad_frame(struct sim_rng *choices, struct rp_buffer *frame)
{
    static const struct {
        uint32_t length;
        uint8_t type; /* 0 selects a random request type */
        const char *json;
    } frames[] = {
        {0, 0, ""},
        {RP_FRAME_LENGTH_MAX + 1, 0, "{}"},
        {UINT32_MAX, 0, "{}"},
        {3, 0x7f, "{}"},
        {3, RP_MSG_FETCH_FILE_ACK, "{}"},
        {3, RP_MSG_REPLICATE_SYNC, "{}"},
        {1, 0, ""},
        {3, 0, "{]"},
        {14, 0, "{\"node_id\":7}"},
        {1000, 0, "{\"node_id\":"}, /* the rest of the frame is never sent */
    };
    size_t row = (size_t)sim_rng_below(choices, ROWS(frames));
    uint32_t length = frames[row].length;
    uint8_t any = (uint8_t)sim_request_draw_type(choices);
    const uint8_t head[] = {(uint8_t)(length >> 24), (uint8_t)(length >> 16),
                            (uint8_t)(length >> 8), (uint8_t)length,
                            frames[row].type == 0 ? any : frames[row].type};
    sim_must_succeed(rp_buffer_append(frame, rp_view_make(head, sizeof head)));
    sim_must_succeed(rp_buffer_append_text(frame, frames[row].json));
    return row + 1 < ROWS(frames);
}

void sim_request_append_path_variant(struct sim_rng *choices, struct rp_view path,
                                     struct rp_buffer *text)
{
    static const struct {
        struct rp_view before, after;
    } spellings[] = {
        {TEXT("/"), TEXT("")},          {TEXT("./"), TEXT("")},
        {TEXT("../"), TEXT("")},        {TEXT("db/../"), TEXT("")},
        {TEXT("db/..\\"), TEXT("")},    {TEXT("file:"), TEXT("")},
        {TEXT(""), TEXT("/")},          {TEXT(""), TEXT("//.")},
        {TEXT(""), TEXT(".part")},      {TEXT(""), TEXT("\0")},
        {TEXT(""), TEXT("\0/../../x")}, {TEXT("/"), TEXT("\",\"code\":\"%s\n")},
    };
    size_t row = (size_t)sim_rng_below(choices, ROWS(spellings));
    sim_must_succeed(rp_buffer_append(text, spellings[row].before));
    sim_must_succeed(rp_buffer_append(text, path));
    sim_must_succeed(rp_buffer_append(text, spellings[row].after));
}

void sim_request_append_invalid_path(struct sim_rng *choices, struct rp_buffer *text)
{
    static const char *const paths[] = {"", ".", "..", "db", SIM_NO_FILE};
    size_t row = (size_t)sim_rng_below(choices, ROWS(paths) + 1);
    if (row < ROWS(paths)) {
        sim_must_succeed(rp_buffer_append_text(text, paths[row]));
        return;
    }
    while (text->length_bytes < LONG_PATH_BYTES) {
        sim_must_succeed(rp_buffer_append_text(text, "long/name"));
    }
}

int64_t sim_request_draw_offset(struct sim_rng *choices, int64_t size_bytes)
{
    RP_ASSERT(size_bytes >= 0 && size_bytes < INT64_MAX);
    const int64_t size = size_bytes;
    const int64_t offsets[] = {
        0, 1, size / 2, size - 1, size, size + 1, -1, -size, INT64_MIN, INT64_MAX, INT64_C(1) << 32,
    };
    return offsets[sim_rng_below(choices, ROWS(offsets))];
}
