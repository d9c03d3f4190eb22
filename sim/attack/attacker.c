#include "sim/attack/attacker.h"

#include "sim/base/memory.h"
#include "sim/cluster/world_state.h"
#include "sim/cluster/fault_model.h"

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
    attacker->world->run->fault_ns = sim_world_true_now(attacker->world);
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

/* Returns the request's name in the observations that nodes report. */
static const char *request_name(enum rp_message_type type)
{
    switch (type) {
    case RP_MSG_JOIN_REQUEST: return "join";
    case RP_MSG_HEARTBEAT: return "heartbeat";
    case RP_MSG_LEAVE_NOTIFY: return "leave";
    case RP_MSG_FETCH_FILE: return "fetch";
    default: return "forward";
    }
}

static void notify_checkers(void *context, const struct rp_auth_tuple *tuple, bool is_bound)
{
    const struct sim_attacker_signer *signer = context;
    struct sim_pod *member = signer->member;
    /* A join's second MAC is checked separately, and only after the join is accepted. */
    const bool names_addressee = is_bound && tuple->message->type != RP_MSG_JOIN_REQUEST;
    const struct rp_observation seen = {
        .kind = RP_SEE_SIGNED,
        .code = rp_view_text(request_name(tuple->message->type)),
        .path = tuple->path,
        .peer_id = names_addressee ? tuple->addressee : rp_view_make(NULL, 0),
        .sha256 = tuple->nonce,
        .value = (uint64_t)tuple->timestamp,
        .value2 = (uint64_t)tuple->byte_offset,
    };
    uint64_t secret = sim_secrets_of(sim_pod_config(member), signer->release).own;
    member->world->check->signed_as(member->checked, tuple->node_id, secret, &seen);
    sim_reach_fault(sim_world_reach(member->world), "send");
    if (tuple->message->type != RP_MSG_FETCH_FILE) {
        sim_model_leave(member->world, SIM_UNJUDGED_FORGED);
    }
}

void sim_attacker_signer_init(struct sim_attacker_signer *signer,
                              const struct sim_attacker *attacker, const struct sim_pod *target)
{
    RP_ASSERT(attacker->member != NULL);
    const char *secret = sim_pod_config(attacker->member)->shared_secret;
    signer->member = attacker->member;
    signer->release = sim_pod_release(target);
    sim_signer_init(&signer->base, signer->release, rp_view_text(secret),
                    rp_view_text(sim_pod_cluster_name(attacker->member)));
    signer->base.on_signed = notify_checkers;
    signer->base.context = signer;
}

struct fault_csv_row *sim_attacker_record(const struct sim_attacker *attacker, const char *name,
                                          struct rp_view target, rp_time_ns until_ns)
{
    struct sim_world *world = attacker->world;
    return sim_faults_add_attack(world->run->faults, name, target, sim_world_now(world), until_ns);
}
