/* What requests may cause: auth-before-effect, fail-closed-start, stays-available. */
#include "protocol/release.h"
#include "sim/check/check_internal.h"

/* State for a life of a pod. */
struct auth {
    uint64_t refused_count, fetch_accepted_count, serve_begun_count;
    rp_time_ns heartbeat_accepted_ns;
};

/* Sorts that a node hears of by itself, so that silence is known. */
static bool signs_heartbeats(const struct check_pod *pod)
{
    return check_traits(pod)->heartbeat_auth == RP_HEARTBEAT_SIGNED;
}

static void on_accepted(struct check_pod *pod, const struct rp_observation *seen)
{
    struct auth *auth = pod->life_state[CHECK_AUTH];
    if (rp_view_equal(seen->code, rp_view_text("fetch"))) {
        auth->fetch_accepted_count += 1;
    } else if (rp_view_equal(seen->code, rp_view_text("heartbeat"))) {
        auth->heartbeat_accepted_ns = check_now(pod->checks);
    }
}

/* invariants.md, auth-before-effect: each transfer has an accepted request of its own. */
static void on_serve_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    struct auth *auth = pod->life_state[CHECK_AUTH];
    auth->serve_begun_count += 1;
    check_reached(pod, SIM_PROP_AUTH_BEFORE_EFFECT);
    if (auth->serve_begun_count > auth->fetch_accepted_count) {
        check_violate(pod, SIM_PROP_AUTH_BEFORE_EFFECT, "serve-begin",
                      "%.*s is offered to a peer whose request was not accepted",
                      CHECK_TEXT(seen->path));
    }
}

static bool is_blank(const char *text)
{
    return text == NULL || text[strspn(text, " \t\r\n\v\f")] == '\0';
}

/* invariants.md, fail-closed-start: STARTED is seen of a node that takes part, not of a standalone
 * one. */
static void on_started(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    check_reached(pod, SIM_PROP_FAIL_CLOSED_START);
    if (is_blank(pod->config->shared_secret)) {
        check_violate(pod, SIM_PROP_FAIL_CLOSED_START, "started",
                      "the node starts its peer channel with an empty secret");
    }
    if (!pod->config->is_enabled ||
        !sim_world_spec(pod->checks->world)->cluster.has_clustering_license) {
        check_violate(pod, SIM_PROP_FAIL_CLOSED_START, "started/alone",
                      "the node starts its peer channel, and clustering is off or not licensed");
    }
}

static void on_refused(struct check_pod *pod, const struct rp_observation *seen)
{
    struct auth *auth = pod->life_state[CHECK_AUTH];
    (void)seen;
    auth->refused_count += 1;
}

/* Is there anybody whose heartbeats should come in? */
static bool has_company(struct check_pod *pod)
{
    struct sim_world *world = pod->checks->world;
    for (size_t index = 0; index < sim_world_pod_count(world); index += 1) {
        struct sim_pod *other = sim_world_pod_at(world, index);
        if (other != pod->pod && sim_pod_state(other) == SIM_POD_UP &&
            sim_pod_release(other) == sim_pod_release(pod->pod) &&
            sim_world_can_talk(pod->pod, other)) {
            return true;
        }
    }
    return false;
}

/* At rest there were three health intervals without a fault. */
static void rest(struct check_pod *pod, struct check_rest *rest)
{
    const struct auth *auth = pod->life_state[CHECK_AUTH];
    if (!rest->is_live || auth->refused_count == 0 || !signs_heartbeats(pod) || !has_company(pod)) {
        return;
    }
    rp_time_ns quiet_ns = check_now(pod->checks) - auth->heartbeat_accepted_ns;
    check_reached(pod, SIM_PROP_STAYS_AVAILABLE);
    if (quiet_ns > 3 * pod->config->health_check_interval_ns) {
        check_violate(pod, SIM_PROP_STAYS_AVAILABLE, "rest/heartbeats",
                      "the node accepts no heartbeats since it refused %llu requests",
                      (unsigned long long)auth->refused_count);
    }
}

const struct checker checker_auth = {
    .life_bytes = sizeof(struct auth),
    .on =
        {
            [RP_SEE_REQUEST_ACCEPTED] = on_accepted,
            [RP_SEE_REQUEST_REFUSED] = on_refused,
            [RP_SEE_SERVE_BEGIN] = on_serve_begin,
            [RP_SEE_STARTED] = on_started,
        },
    .rest = rest,
};
