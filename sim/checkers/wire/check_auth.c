/* What requests may cause: auth-before-effect, fail-closed-start, stays-available. */
#include "protocol/base/error.h"
#include "protocol/release.h"
#include "sim/checkers/wire/wire.h"
#include "sim/cluster/pod_memory.h"

/* So many refusals of a life are looked into: a flood would cost more time than it shows. */
#define REVIEW_COUNT_MAX 200u

/* State for a life of a pod. */
struct auth {
    uint32_t review_count;
    uint64_t fetch_accepted_count;
    rp_time_ns heartbeat_accepted_ns;
};

/* Sorts that a node hears of by itself, so that silence is known. */
static bool signs_heartbeats(const struct check_pod *pod)
{
    return check_traits(pod)->heartbeat_auth == RP_HEARTBEAT_SIGNED;
}

static void on_accepted(struct check_pod *pod, const struct rp_observation *seen)
{
    struct auth *auth = pod->process_state[CHECK_AUTH];
    if (rp_view_is(seen->code, "fetch")) {
        auth->fetch_accepted_count += 1;
    } else if (rp_view_is(seen->code, "heartbeat")) {
        auth->heartbeat_accepted_ns = check_now(pod->checks);
    }
}

/* properties.md, auth-before-effect: each transfer has an accepted request of its own. */
static void on_serve_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct auth *auth = pod->process_state[CHECK_AUTH];
    check_require(pod, SIM_PROP_AUTH_BEFORE_EFFECT,
                  pod->process.observed[seen->kind].count <= auth->fetch_accepted_count,
                  "serve-begin", "%.*s is offered to a peer whose request was not accepted",
                  CHECK_TEXT(seen->path));
}

static bool is_blank(const char *text)
{
    return text == NULL || text[strspn(text, " \t\r\n\v\f")] == '\0';
}

/* properties.md, fail-closed-start: STARTED is seen of a node that takes part, not of a standalone
 * one. */
static void on_started(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    check_require(pod, SIM_PROP_FAIL_CLOSED_START, !is_blank(pod->config->shared_secret), "started",
                  "the node starts its peer channel with an empty secret");
    if (!pod->config->is_enabled ||
        !sim_world_spec(pod->checks->world)->cluster.has_clustering_license) {
        check_violate(pod, SIM_PROP_FAIL_CLOSED_START, "started/alone",
                      "the node starts its peer channel although clustering is off or unlicensed");
    }
}

/* ---- Refusals without a reason ---------------------------------------------------------------- */

struct check_signer check_auth_signer(const struct check_pod *pod)
{
    return (struct check_signer){.secret = rp_view_text(pod->config->shared_secret),
                                 .cluster = rp_view_text(pod->config->cluster_name)};
}

static bool is_signed_with(const struct check_pod *pod, struct rp_view secret, uint8_t type,
                           const struct check_members *members)
{
    struct check_signer signer = check_auth_signer(pod);
    signer.secret = secret;
    if (secret.length_bytes == 0 ||
        check_mac_judge(&signer, CHECK_MAC_FIRST, type, members) != CHECK_MAC_RIGHT) {
        return false;
    }
    /* wire.md 8.7: a join may be signed for whoever is asked. */
    bool is_for_anybody = type == CHECK_JOIN && check_mac_judge(&signer, CHECK_MAC_SECOND, type,
                                                                members) == CHECK_MAC_RIGHT;
    signer.addressee = sim_pod_id(pod->pod);
    return is_for_anybody ||
           check_mac_judge(&signer, CHECK_MAC_SECOND, type, members) != CHECK_MAC_WRONG;
}

static bool is_fresh(const struct check_pod *pod, struct rp_view stamp)
{
    int64_t wall_s = sim_pod_wall_s(pod->pod);
    int64_t stamp_s = 0;
    for (size_t at = 0; at < stamp.length_bytes; at += 1) {
        if (stamp.bytes[at] < '0' || stamp.bytes[at] > '9' || stamp_s > wall_s) {
            return false;
        }
        stamp_s = stamp_s * 10 + (stamp.bytes[at] - '0');
    }
    return stamp_s >= wall_s - check_tolerance_s(pod) && stamp_s <= wall_s + check_tolerance_s(pod);
}

/* wire.md 8: it is signed for this node, fresh and new. */
static bool is_faultless(struct check_pod *pod, struct rp_view kind,
                         const struct check_frame *frame)
{
    bool has_plain_keys = frame->type == CHECK_FETCH || frame->type == CHECK_FORWARD;
    struct check_members members;
    if (!check_members_read(frame->json, &members)) {
        return false;
    }
    struct rp_view stamp =
        check_members_get(&members, has_plain_keys ? "timestamp" : "auth_timestamp");
    struct rp_view nonce = check_members_get(&members, has_plain_keys ? "nonce" : "auth_nonce");
    uint64_t hash = check_wire_request_hash(kind, check_members_get(&members, "node_id"), nonce);
    return is_fresh(pod, stamp) && !check_wire_was_accepted(pod, hash) &&
           !check_nonce_may_know(pod, hash) &&
           (is_signed_with(pod, rp_view_text(pod->config->shared_secret), frame->type, &members) ||
            is_signed_with(pod, rp_config_second_secret(pod->config, check_traits(pod)),
                           frame->type, &members));
}

/* The sender of a request that is wrongly refused tries again, or elsewhere, so nothing else shows the mistake. Stale
 * requests are judged by check_wire.c. A node with an alias is left out: it has two names, and a connection keeps the
 * one under which it began. */
static void on_refused(struct check_pod *pod, const struct rp_observation *seen)
{
    struct auth *auth = pod->process_state[CHECK_AUTH];
    const struct check_frame *frame = check_message_judged(pod);
    if (frame == NULL || seen->error == RP_ERR_TIME || auth->review_count == REVIEW_COUNT_MAX ||
        !check_is_current(pod) || !rp_view_equal(sim_pod_goes_by(pod->pod), sim_pod_id(pod->pod))) {
        return;
    }
    if (sim_pod_lacked_memory(pod->pod)) {
        return; /* A node that cannot remember the nonce must refuse the request. */
    }
    auth->review_count += 1;
    check_require(pod, SIM_PROP_STAYS_AVAILABLE,
                  !is_faultless(pod, seen->code, frame) ||
                      check_nonce_may_refuse(pod, frame->type == CHECK_FETCH),
                  "refused", "a correctly signed, fresh %.*s request is refused",
                  CHECK_TEXT(seen->code));
}

/* ---- At rest ---------------------------------------------------------------------------------- */

/* Is there anybody whose heartbeats should come in? */
static bool has_company(struct check_pod *pod)
{
    for (const struct check_pod *other = pod->checks->pods; other != NULL; other = other->next) {
        if (other != pod && sim_pod_state(other->pod) == SIM_POD_UP &&
            sim_pod_release(other->pod) == sim_pod_release(pod->pod) &&
            sim_world_can_talk(pod->pod, other->pod)) {
            return true;
        }
    }
    return false;
}

/* At rest there were three health intervals without a fault. */
static void rest(struct check_pod *pod, struct check_idle *rest)
{
    const struct auth *auth = pod->process_state[CHECK_AUTH];
    const uint64_t refused_count = pod->process.observed[RP_SEE_REQUEST_REFUSED].count;
    if (!rest->is_live || refused_count == 0 || !signs_heartbeats(pod) || !has_company(pod) ||
        sim_pod_shares_address(pod->pod)) {
        return;
    }
    rp_time_ns quiet_ns = check_now(pod->checks) - auth->heartbeat_accepted_ns;
    check_require(pod, SIM_PROP_STAYS_AVAILABLE,
                  quiet_ns <= 3 * pod->config->health_check_interval_ns, "rest/heartbeats",
                  "the node has accepted no heartbeat since refusing %llu requests",
                  (unsigned long long)refused_count);
}

const struct checker checker_auth = {
    .process_bytes = sizeof(struct auth),
    .on[RP_SEE_REQUEST_ACCEPTED] = on_accepted,
    .on[RP_SEE_REQUEST_REFUSED] = on_refused,
    .on[RP_SEE_SERVE_BEGIN] = on_serve_begin,
    .on[RP_SEE_STARTED] = on_started,
    .idle = rest,
};
