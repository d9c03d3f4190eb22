/* Checks the order of numbered requests (wire.md 8.14). An overtaken request that takes effect counts under no-replay,
 * and a current command that is refused as overtaken under stays-available. */
#include "protocol/membership/folder_check.h"
#include "protocol/wire/nonce.h"
#include "sim/checkers/wire/wire.h"
#include "sim/cluster/pod_memory.h"
#include "sim/cluster/world_state.h"

/* A process that numbers its requests. */
struct signer {
    struct rp_view tag;
    uint64_t raft_id, session;
    const struct sim_pod *pod;
    uint64_t life;
};

/* What one receiver has got from the processes of one node id. */
struct sender {
    struct rp_view id;
    struct rp_request_number effective[RP_SERIES_COUNT]; /* the last that took effect */
    struct rp_request_number command_max;                /* the highest authentic command */
};

/* State for one process. */
struct order_state {
    bool has_signed;
    struct rp_table senders; /* by node id -> struct sender */
    /* The numbered request that the node is handling. `sender` is NULL if there is none. */
    struct sender *sender;
    const struct signer *signer;
    struct rp_request_number number;
    enum rp_auth_kind kind;
};

static enum rp_auth_kind kind_of(const struct rp_observation *seen)
{
    return rp_view_is(seen->code, "heartbeat") ? RP_AUTH_HEARTBEAT
           : rp_view_is(seen->code, "forward") ? RP_AUTH_FORWARD
           : rp_view_is(seen->code, "leave")   ? RP_AUTH_LEAVE
                                               : RP_AUTH_KIND_COUNT;
}

/* The state for the cluster maps a tag to its struct signer. */
static void on_signed(struct check_pod *pod, const struct rp_observation *seen)
{
    struct order_state *state = pod->process_state[CHECK_ORDER];
    if (state->has_signed || check_traits(pod)->request_numbers != RP_REQUESTS_NUMBERED ||
        kind_of(seen) == RP_AUTH_KIND_COUNT) {
        return;
    }
    state->has_signed = true;
    const struct rp_consensus_status status = sim_pod_consensus_status(pod->pod);
    const uint32_t tag = rp_nonce_number(seen->sha256).sender_tag;
    if (status.session != 0 && tag != 0) {
        struct signer *signer = check_record(pod->checks->state[CHECK_ORDER], pod->checks->alloc,
                                             CHECK_KEY(tag), sizeof *signer);
        *signer = (struct signer){signer->tag, status.raft_id, status.session, pod->pod,
                                  sim_pod_life(pod->pod)};
    }
}

static const struct signer *find_signer(const struct check_pod *pod, uint32_t tag)
{
    return rp_table_get(pod->checks->state[CHECK_ORDER], CHECK_KEY(tag));
}

bool check_order_is_numbered(const struct check_pod *pod, struct rp_view nonce)
{
    return find_signer(pod, rp_nonce_number(nonce).sender_tag) != NULL;
}

static void on_accepted(struct check_pod *pod, const struct rp_observation *seen)
{
    struct order_state *state = pod->process_state[CHECK_ORDER];
    state->sender = NULL;
    state->kind = kind_of(seen);
    if (state->kind == RP_AUTH_KIND_COUNT ||
        check_traits(pod)->request_numbers != RP_REQUESTS_NUMBERED) {
        return;
    }
    state->number = rp_nonce_number(seen->sha256);
    state->signer = find_signer(pod, state->number.sender_tag);
    if (state->signer == NULL ||
        rp_node_lists(sim_pod_node(pod->pod), seen->peer_id) == RP_PEER_UNKNOWN) {
        return;
    }
    state->sender =
        check_record(&state->senders, &pod->memory.alloc, seen->peer_id, sizeof *state->sender);
    struct rp_request_number *max = &state->sender->command_max;
    if (state->kind == RP_AUTH_FORWARD &&
        (max->sender_tag != state->number.sender_tag || max->count < state->number.count)) {
        *max = state->number;
    }
}

/* Returns true if the record is of another data folder, or of a later process on the signer's. */
static bool is_replaced(const struct signer *signer, const struct rp_node_record *record)
{
    return record->raft_id != signer->raft_id ||
           rp_folder_identity_parse(record->version).session > signer->session;
}

static void take_effect(struct check_pod *pod)
{
    struct order_state *state = pod->process_state[CHECK_ORDER];
    struct sender *sender = state->sender;
    state->sender = NULL;
    const struct rp_node_record *record = rp_manifest_node(check_manifest_of(pod), sender->id);
    if (record == NULL || !record->is_bound_fetch || sim_pod_lacked_memory(pod->pod)) {
        return;
    }
    struct rp_request_number *effective = &sender->effective[rp_request_series_of(state->kind)];
    const bool is_same_process = effective->sender_tag == state->number.sender_tag;
    /* A leave notice of a former process is judged by check_wire.c. A command shows no sign of its number, so the
     * receiver must have learned from a heartbeat that the sender numbers its requests. */
    const bool knows_process =
        state->kind == RP_AUTH_HEARTBEAT ||
        (state->kind == RP_AUTH_FORWARD && sender->effective[RP_SERIES_HEALTH].count != 0);
    const bool is_late = is_same_process && state->number.count < effective->count &&
                         !is_replaced(state->signer, record);
    check_require(pod, SIM_PROP_NO_REPLAY,
                  !is_late && !(knows_process && is_replaced(state->signer, record)),
                  "order/overtaken", "a request from %.*s takes effect after a later %s",
                  CHECK_TEXT(sender->id), is_late ? "one" : "process has joined");
    if (is_same_process || state->kind != RP_AUTH_LEAVE) {
        *effective = state->number;
    }
}

static void on_overtaken(struct check_pod *pod, const struct rp_observation *)
{
    struct order_state *state = pod->process_state[CHECK_ORDER];
    const struct sender *sender = state->sender;
    state->sender = NULL;
    if (sender == NULL || state->kind != RP_AUTH_FORWARD) {
        return;
    }
    const struct sim_pod *signer = state->signer->pod;
    const bool is_running = sim_pod_life(signer) == state->signer->life && sim_pod_is_up(signer) &&
                            !sim_pod_has_twin(signer) && !sim_pod_is_foreign(signer) &&
                            !sim_pod_lacked_memory(pod->pod);
    check_require(pod, SIM_PROP_STAYS_AVAILABLE,
                  !is_running || state->number.count < sender->command_max.count, "order/refused",
                  "the latest command of %.*s is refused as overtaken", CHECK_TEXT(sender->id));
}

static void on_forward_proposed(struct check_pod *pod, struct rp_view)
{
    const struct order_state *state = pod->process_state[CHECK_ORDER];
    if (state->sender != NULL) {
        take_effect(pod);
    }
}

/* A command that was not proposed may have been refused for another reason. */
static void on_call_ends(struct check_pod *pod)
{
    struct order_state *state = pod->process_state[CHECK_ORDER];
    if (state->sender != NULL && state->kind != RP_AUTH_FORWARD) {
        take_effect(pod);
    }
    state->sender = NULL;
}

static void on_peer(struct check_pod *pod, const struct rp_observation *seen)
{
    struct order_state *state = pod->process_state[CHECK_ORDER];
    if (seen->value == RP_PEER_REMOVED) {
        state->sender = NULL;
        check_forget(&state->senders, seen->peer_id);
    }
}

const struct checker checker_order = {
    .process_bytes = sizeof(struct order_state),
    .cluster_bytes = sizeof(struct rp_table),
    .on[RP_SEE_SIGNED] = on_signed,
    .on[RP_SEE_REQUEST_ACCEPTED] = on_accepted,
    .on[RP_SEE_OVERTAKEN] = on_overtaken,
    .on[RP_SEE_PEER] = on_peer,
    .forward_proposed = on_forward_proposed,
    .call_ends = on_call_ends,
};
