#include "sim/attack/attacker.h"

#include "protocol/base/digits.h"
#include "protocol/wire/auth.h"
#include "sim/base/memory.h"
#include "sim/cluster/world_state.h"

#define ADDRESSES_MAX 4096 /* network addresses that one attacker can use */

/* ---- Site and endpoints ---------------------------------------------------------------------- */

struct sim_attacker *sim_attacker_new(struct sim_world *world, struct sim_pod *member)
{
    struct sim_attacker *attacker = sim_world_hold(world, sizeof *attacker);
    char id[32];
    attacker->world = world;
    attacker->member = member;
    attacker->number = (uint32_t)sim_net_site_count(world->net);
    (void)snprintf(id, sizeof id, "attacker-%u", attacker->number);
    sim_rng_init(&attacker->rng, world->spec.seed, "attacker", rp_view_text(id), 0);
    attacker->site = sim_net_site(world->net, rp_view_text(id));
    return attacker;
}

int sim_attacker_attach(struct sim_attacker *attacker, struct sim_endpoint **endpoint_out)
{
    int error = RP_ERR_INVALID;
    attacker->endpoint_count += 1;
    for (uint32_t slot = 0; error == RP_ERR_INVALID && slot < ADDRESSES_MAX; slot += 1) {
        /* In 198.18.0.0/15, the range reserved for benchmarks, which no pod uses. */
        char address[64];
        (void)snprintf(address, sizeof address, "198.%u.%u.%u:%u", 18 + slot / 256,
                       attacker->number % 256, slot % 256,
                       10000 + attacker->endpoint_count % 50000);
        error = sim_net_attach(attacker->world->net, attacker->site, rp_view_text(address), NULL,
                               endpoint_out);
    }
    return error;
}

/* ---- Signing ---------------------------------------------------------------------------------- */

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

struct rp_view sim_attacker_nonce(struct sim_attacker *attacker, struct sim_proof_texts *texts)
{
    uint8_t bytes[RP_NONCE_HEX / 2];
    sim_rng_fill(&attacker->rng, bytes, sizeof bytes);
    rp_hex_write(bytes, texts->nonce);
    return rp_view_make(texts->nonce, RP_NONCE_HEX);
}

static const struct request_kind {
    const char *name; /* the request's name in the observations that nodes report */
    enum rp_message_type type;
    enum rp_auth_kind first, second; /* the kinds of the request's first and second MAC */
} KINDS[] = {
    {"join", RP_MSG_JOIN_REQUEST, RP_AUTH_JOIN, RP_AUTH_BOUND_JOIN},
    {"heartbeat", RP_MSG_HEARTBEAT, RP_AUTH_HEARTBEAT, RP_AUTH_KIND_COUNT},
    {"leave", RP_MSG_LEAVE_NOTIFY, RP_AUTH_LEAVE, RP_AUTH_KIND_COUNT},
    {"fetch", RP_MSG_FETCH_FILE, RP_AUTH_FETCH, RP_AUTH_BOUND_FETCH},
    {"forward", RP_MSG_FORWARD_APPLY, RP_AUTH_FORWARD, RP_AUTH_BOUND_FORWARD},
};

static const struct request_kind *request_kind_for_type(enum rp_message_type type)
{
    size_t row = 0;
    while (KINDS[row].type != type) {
        row += 1;
        RP_ASSERT(row < sizeof KINDS / sizeof KINDS[0]);
    }
    return &KINDS[row];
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

static void notify_checkers(struct sim_pod *member, const struct sim_pod *target,
                            const struct rp_auth_tuple *tuple, bool is_bound)
{
    const struct rp_observation seen = {
        .kind = RP_SEE_SIGNED,
        .code = rp_view_text(request_kind_for_type(tuple->message->type)->name),
        .path = tuple->path,
        .peer_id = is_bound ? tuple->addressee : rp_view_make(NULL, 0),
        .sha256 = tuple->nonce,
        .value = (uint64_t)tuple->timestamp,
        .value2 = (uint64_t)tuple->byte_offset,
    };
    uint64_t secret = sim_secrets_of(sim_pod_config(member), sim_pod_release(target)).own;
    member->world->check->signed_as(member->checked, tuple->node_id, secret, &seen);
}

void sim_attacker_sign(struct sim_attacker *attacker, const struct sim_pod *target,
                       struct rp_view addressee, struct rp_message *request,
                       struct sim_proof_texts *texts)
{
    RP_ASSERT(attacker->member != NULL);
    const struct rp_config *config = sim_pod_config(attacker->member);
    if (config->shared_secret == NULL || config->shared_secret[0] == '\0') {
        return;
    }
    struct rp_traits traits = *rp_release_traits(sim_pod_release(target));
    traits.mac_fields = RP_MAC_FIELDS_ANY;
    struct rp_auth *auth = NULL;
    sim_must_succeed(
        rp_auth_new(&traits, rp_view_text(config->shared_secret), sim_libc_alloc(), &auth));

    const struct request_kind *kind = request_kind_for_type(request->type);
    struct sim_proof_fields fields = sim_proof_fields_of(request);
    struct rp_auth_tuple tuple = request_signed_fields(request);
    tuple.cluster = rp_view_text(sim_pod_cluster_name(attacker->member));
    tuple.addressee = addressee;
    *fields.hmac = compute_request_mac(auth, tuple, kind->first, texts->hmac);
    if (fields.bound_hmac != NULL) {
        *fields.bound_hmac = compute_request_mac(auth, tuple, kind->second, texts->bound_hmac);
    }
    rp_auth_free(auth);

    /* A join's second MAC is checked separately, and only after the join is accepted. */
    bool is_bound = fields.bound_hmac != NULL && fields.bound_hmac->length_bytes > 0 &&
                    request->type != RP_MSG_JOIN_REQUEST;
    notify_checkers(attacker->member, target, &tuple, is_bound);
    sim_reach_fault(sim_world_reach(attacker->world), "send");
}
