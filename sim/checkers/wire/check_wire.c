/* Accepted requests: no-replay, mac-binds-all and freshness-window.
 *
 * The hash of a request is remembered for two generations, each as long as a stamp can be acceptable: from 300 s
 * before the server's clock to 300 s after it. */
#include <xxhash.h>

#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "protocol/release.h"
#include "protocol/wire/message.h"
#include "protocol/wire/nonce.h"
#include "sim/base/hash_set.h"
#include "sim/checkers/wire/wire.h"
#include "sim/cluster/world_state.h"
#include "sim/ports/consensus/secrets.h"

/* Clusters up to this size have their heartbeats' signatures kept. */
#define SIGNED_HEARTBEAT_PODS 64u
#define GENERATION_NS         ((2 * CHECK_TOLERANCE_S + 1) * RP_NS_PER_S)

/* Hashes of two generations. */
struct remembered {
    struct sim_hash_set now, before;
    uint64_t generation; /* of `now` */
};

/* State for the cluster. */
struct requests {
    struct remembered signatures;
    rp_time_ns since_ns;      /* when their generation began */
    bool has_open_heartbeats; /* a release has run that asks no MAC of them */
};

/* State for a life of a pod. */
struct server {
    struct sim_secrets secrets;
    struct remembered accepted;
    int64_t joined_unix_s; /* the stamp of the last join that it addressed to a leader */
};

/* State for a pod, over all its lives. */
struct goodbye {
    int64_t left_unix_s; /* the stamp of its last one; 0: none */
    uint64_t
        record_index; /* the highest log index of its own record that it had applied at a leave notice */
};

/* ---- Generations ------------------------------------------------------------------------------ */

static bool is_remembered(const struct remembered *remembered, uint64_t hash)
{
    return sim_hash_set_contains(&remembered->now, hash) ||
           sim_hash_set_contains(&remembered->before, hash);
}

static void forget_old(struct remembered *remembered, const struct rp_alloc *alloc,
                       uint64_t generation)
{
    for (int step = 0; step < 2 && remembered->generation + (uint64_t)step < generation;
         step += 1) {
        sim_hash_set_clear(&remembered->before, alloc);
        remembered->before = remembered->now;
        remembered->now = (struct sim_hash_set){0};
    }
    remembered->generation = generation;
}

static void rotate(struct sim_checks *checks)
{
    struct requests *requests = checks->state[CHECK_WIRE];
    rp_time_ns now_ns = check_now(checks);
    if (now_ns - requests->since_ns >= GENERATION_NS) {
        requests->since_ns = now_ns;
        forget_old(&requests->signatures, checks->alloc, requests->signatures.generation + 1);
    }
}

/* ---- Checks ----------------------------------------------------------------------------------- */

static uint64_t mix(struct rp_view view, uint64_t seed)
{
    return XXH3_64bits_withSeed(view.length_bytes == 0 ? "" : (const void *)view.bytes,
                                view.length_bytes, seed);
}

uint64_t check_wire_request_hash(struct rp_view kind, struct rp_view sender, struct rp_view nonce)
{
    return mix(nonce, mix(sender, mix(kind, 0)));
}

bool check_wire_was_accepted(const struct check_pod *pod, uint64_t hash)
{
    const struct server *server = pod->process_state[CHECK_WIRE];
    return is_remembered(&server->accepted, hash);
}

/* Heartbeats of a large cluster are too many to be kept; it is never smaller again. */
static bool is_kept(struct sim_checks *checks, const struct rp_observation *seen)
{
    return sim_world_pod_count(checks->world) <= SIGNED_HEARTBEAT_PODS ||
           !rp_view_is(seen->code, "heartbeat");
}

/* wire.md 8.13: among nodes of `current`, one process in the whole cluster accepts a request. Only they mark nonces. */
static void check_replay_to_other_process(struct check_pod *pod, const struct rp_observation *seen,
                                          uint64_t hash)
{
    struct requests *requests = pod->checks->state[CHECK_WIRE];
    if (!check_is_current(pod) || !is_kept(pod->checks, seen) ||
        !rp_nonce_is_marked(seen->sha256)) {
        return;
    }
    const uint64_t by_current = mix(CHECK_KEY(hash), RP_RELEASE_CURRENT);
    check_require(pod, SIM_PROP_NO_REPLAY,
                  !sim_hash_set_contains(&requests->signatures.before, by_current) &&
                      sim_hash_set_add(&requests->signatures.now, pod->checks->alloc, by_current),
                  "accepted/process",
                  "a %.*s request from %.*s is accepted, although another process has accepted it",
                  CHECK_TEXT(seen->code), CHECK_TEXT(seen->peer_id));
}

static void check_replay(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct requests *requests = pod->checks->state[CHECK_WIRE];
    struct server *server = pod->process_state[CHECK_WIRE];
    uint64_t hash = check_wire_request_hash(seen->code, seen->peer_id, seen->sha256);
    rotate(pod->checks);
    forget_old(&server->accepted, &pod->memory.alloc, requests->signatures.generation);
    bool is_new = !sim_hash_set_contains(&server->accepted.before, hash) &&
                  sim_hash_set_add(&server->accepted.now, &pod->memory.alloc, hash);
    check_require(pod, SIM_PROP_NO_REPLAY, is_new, "accepted",
                  "a %.*s request from %.*s is accepted a second time", CHECK_TEXT(seen->code),
                  CHECK_TEXT(seen->peer_id));
    if (is_new) {
        check_replay_to_other_process(pod, seen, hash);
    }
}

/* Arc's MAC of a fetch does not name its addressee, so any node would serve it. For `current`, check_binding applies the
 * rules of wire.md 8.7 instead. Each accepted fetch is remembered twice: alone, and with the pod that accepted it. */
static void check_replay_elsewhere(struct check_pod *pod, const struct rp_observation *seen)
{
    struct requests *requests = pod->checks->state[CHECK_WIRE];
    struct remembered *known = &requests->signatures;
    const uint64_t anywhere = check_wire_request_hash(seen->code, seen->peer_id, seen->sha256);
    const uint64_t here = anywhere ^ ((sim_pod_number(pod->pod) + 1) << 32);
    if (sim_pod_release(pod->pod) != RP_RELEASE_CURRENT && is_remembered(known, anywhere) &&
        !is_remembered(known, here)) {
        check_violate(
            pod, SIM_PROP_NO_REPLAY, "accepted/elsewhere",
            "a fetch request from %.*s is accepted, although another node has accepted it",
            CHECK_TEXT(seen->peer_id));
    }
    (void)sim_hash_set_add(&known->now, pod->checks->alloc, anywhere);
    (void)sim_hash_set_add(&known->now, pod->checks->alloc, here);
}

/* ---- What members sign ------------------------------------------------------------------------ */

static void note_signed(struct sim_checks *checks, uint64_t hash)
{
    struct requests *requests = checks->state[CHECK_WIRE];
    (void)sim_hash_set_add(&requests->signatures.now, checks->alloc, hash);
}

static bool was_signed(const struct sim_checks *checks, uint64_t hash)
{
    const struct requests *requests = checks->state[CHECK_WIRE];
    return is_remembered(&requests->signatures, hash);
}

/* How much is known to be signed of a request. Each says more than the one before. */
enum signature {
    UNSIGNED,
    SIGNED,       /* kind, nonce, sender, path, timestamp, and the secret */
    SIGNED_BOUND, /* of these, one with an addressee and an offset exists */
    SIGNED_WHOLE  /* and it is this one */
};

/* What is kept for SIGNED. The two functions below make of it what is kept for the others. They leave its lower half,
 * so that all three lie side by side in a set. */
static uint64_t signed_of(const struct check_pod *pod, const struct rp_observation *seen,
                          struct rp_view signer, uint64_t secret)
{
    uint64_t path = seen->path.length_bytes == 0 ? UINT64_MAX : check_path_number(pod, seen->path);
    uint64_t numbers[4] = {mix(signer, mix(seen->code, 0)), path, seen->value, secret};
    return mix(seen->sha256, mix(rp_view_make(numbers, sizeof numbers), 0));
}

static uint64_t bound_of(uint64_t hash)
{
    return hash ^ (UINT64_C(1) << 32);
}

static uint64_t whole_of(uint64_t hash, const struct rp_observation *seen, struct rp_view addressee)
{
    uint64_t numbers[2] = {mix(addressee, 0), seen->value2};
    return hash ^ ((mix(rp_view_make(numbers, sizeof numbers), hash) | 2) << 32);
}

static bool binds_addressee(const struct check_pod *pod, const struct rp_observation *seen)
{
    return rp_view_is(seen->code, "forward")
               ? check_traits(pod)->forward_binding == RP_FORWARD_BINDING_ADDRESSEE
               : check_traits(pod)->fetch_binding != RP_FETCH_BINDING_NONE;
}

static bool is_leave(const struct rp_observation *seen)
{
    return rp_view_is(seen->code, "leave");
}

/* A goodbye, and the life that signed it. */
static uint64_t goodbye_of(const struct sim_pod *signer, const struct rp_observation *seen)
{
    uint64_t life[3] = {sim_pod_number(signer), sim_pod_life(signer), RP_MSG_LEAVE_NOTIFY};
    return mix(seen->sha256, mix(rp_view_make(life, sizeof life), 0));
}

static void note_request(struct check_pod *pod, const struct rp_observation *seen, uint64_t hash,
                         bool is_bound)
{
    if (is_bound) {
        note_signed(pod->checks, bound_of(hash));
        note_signed(pod->checks, whole_of(hash, seen, seen->peer_id));
    } else {
        note_signed(pod->checks, hash);
    }
}

static void note_signed_as(struct check_pod *pod, const struct rp_observation *seen,
                           struct rp_view signer)
{
    const struct server *server = pod->process_state[CHECK_WIRE];
    note_request(pod, seen, signed_of(pod, seen, signer, server->secrets.own),
                 seen->peer_id.length_bytes != 0 && binds_addressee(pod, seen));
}

/* The hash of a request that an attacker has signed with a member's secret. */
static uint64_t impersonated_of(struct rp_view nonce)
{
    return mix(nonce, RP_MSG_FETCH_FILE);
}

/* wire.md 8.11: no node can tell this from a request of `signer`, so none is blamed for accepting it. */
static void on_signed_as(struct check_pod *pod, struct rp_view signer, uint64_t secret,
                         const struct rp_observation *seen)
{
    rotate(pod->checks);
    note_signed(pod->checks, impersonated_of(seen->sha256));
    note_request(pod, seen, signed_of(pod, seen, signer, secret), seen->peer_id.length_bytes != 0);
}

/* A transfer or connection keeps the name under which it began, so a node with an alias has two. */
static bool has_alias(const struct check_pod *pod)
{
    return !rp_view_equal(sim_pod_goes_by(pod->pod), sim_pod_id(pod->pod));
}

static const struct rp_node_record *find_record(struct check_pod *pod, struct rp_view id)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    return manifest == NULL ? NULL : rp_manifest_node(manifest, id);
}

/* The hash of a leave notice whose sender had applied its own join, and of a join that had a second MAC. */
static uint64_t anchored_of(struct rp_view nonce)
{
    return mix(nonce, RP_MSG_JOIN_REQUEST);
}

static void note_leave(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct server *server = pod->process_state[CHECK_WIRE];
    const struct rp_node_record *own = find_record(pod, sim_pod_goes_by(pod->pod));
    struct goodbye *goodbye = pod->state[CHECK_WIRE];
    goodbye->left_unix_s = (int64_t)seen->value;
    /* Just after a join, a node cannot tell its record from an earlier one of the same second. */
    const int64_t age_s = goodbye->left_unix_s - server->joined_unix_s;
    const bool is_known = rp_nonce_position(seen->sha256) != 0 || age_s < 0 || age_s > 1;
    if (check_is_current(pod) && own != NULL && own->joined_unix_s == server->joined_unix_s &&
        is_known) {
        goodbye->record_index =
            own->index > goodbye->record_index ? own->index : goodbye->record_index;
        note_signed(pod->checks, anchored_of(seen->sha256));
    }
}

static void on_signed(struct check_pod *pod, const struct rp_observation *seen)
{
    struct sim_checks *checks = pod->checks;
    rotate(checks);
    if (is_leave(seen)) {
        note_leave(pod, seen);
    }
    if (!is_kept(checks, seen)) {
        return;
    }
    note_signed_as(pod, seen, sim_pod_id(pod->pod));
    if (has_alias(pod)) {
        note_signed_as(pod, seen, sim_pod_goes_by(pod->pod));
    }
    if (is_leave(seen)) {
        note_signed(checks, goodbye_of(pod->pod, seen));
    }
}

static enum signature signature_with(const struct check_pod *pod, const struct rp_observation *seen,
                                     uint64_t secret)
{
    const struct sim_checks *checks = pod->checks;
    uint64_t hash = signed_of(pod, seen, seen->peer_id, secret);
    if (!was_signed(checks, bound_of(hash))) {
        return was_signed(checks, hash) ? SIGNED : UNSIGNED;
    }
    bool is_whole =
        was_signed(checks, whole_of(hash, seen, sim_pod_id(pod->pod))) ||
        (has_alias(pod) && was_signed(checks, whole_of(hash, seen, sim_pod_goes_by(pod->pod))));
    return is_whole ? SIGNED_WHOLE : SIGNED_BOUND;
}

/* With one of the secrets of the pod that accepted it. */
static enum signature signature_of(const struct check_pod *pod, const struct rp_observation *seen)
{
    const struct server *server = pod->process_state[CHECK_WIRE];
    enum signature own = signature_with(pod, seen, server->secrets.own);
    enum signature second =
        server->secrets.second == 0 ? UNSIGNED : signature_with(pod, seen, server->secrets.second);
    return own > second ? own : second;
}

/* wire.md 8.7: a leader of Arc records a node without `bound_fetch`, so only a marked nonce shows that it signs a second
 * MAC. The requests of attackers have none, and may name a sender that has no record at all. */
static bool is_recorded_unbound(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct rp_node_record *record = find_record(pod, seen->peer_id);
    return !rp_nonce_is_marked(seen->sha256) &&
           (record == NULL ? was_signed(pod->checks, impersonated_of(seen->sha256))
                           : !check_are_all_current(pod) && !record->is_bound_fetch);
}

/* Returns true if the record is of a join that followed the notice. The log shows that if the sender knew its place in
 * the log. Otherwise only the timestamps do, unless the notice names a record. */
static bool is_newer_than_notice(struct check_pod *pod, const struct rp_node_record *record,
                                 const struct rp_observation *seen)
{
    if (was_signed(pod->checks, anchored_of(seen->sha256))) {
        uint64_t index = 0; /* several pods may have had the name */
        for (const struct check_pod *other = pod->checks->pods; other != NULL;
             other = other->next) {
            const struct goodbye *goodbye = other->state[CHECK_WIRE];
            if (sim_pod_went_by(other->pod, record->id).length_bytes != 0 &&
                goodbye->record_index > index) {
                index = goodbye->record_index;
            }
        }
        return record->index > index;
    }
    return rp_nonce_position(seen->sha256) == 0 && record->joined_unix_s > (int64_t)seen->value;
}

/* properties.md, mac-binds-all: a leave notice acts only on the process that sent it. Whether this one acts shows when
 * the server is done with it (check_message.c). Arc's releases go on with the record that they have. */
static void look_at_goodbye(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct sim_pod *signer = sim_pod_means(pod->pod, seen->peer_id);
    const struct rp_node_record *record = find_record(pod, seen->peer_id);
    if (record != NULL && signer != NULL && sim_pod_is_up(signer) &&
        !was_signed(pod->checks, goodbye_of(signer, seen)) &&
        (check_traits(pod)->leave_rule == RP_LEAVE_REMOVES ||
         is_newer_than_notice(pod, record, seen))) {
        check_message_late_leave(pod);
    }
}

/* properties.md, mac-binds-all. A request that binds its addressee was signed for this server, with
 * this offset; a server of an older release does not look at that. */
static void check_binding(struct check_pod *pod, const struct rp_observation *seen)
{
    if (!is_kept(pod->checks, seen)) {
        return;
    }
    check_reached(pod, SIM_PROP_MAC_BINDS_ALL);
    enum signature signature = signature_of(pod, seen);
    if (signature == UNSIGNED) {
        check_violate(pod, SIM_PROP_MAC_BINDS_ALL, "accepted",
                      "a %.*s request is accepted without a valid signature by %.*s",
                      CHECK_TEXT(seen->code), CHECK_TEXT(seen->peer_id));
    } else if (is_leave(seen)) {
        look_at_goodbye(pod, seen);
    } else if (signature == SIGNED_BOUND && binds_addressee(pod, seen) &&
               !is_recorded_unbound(pod, seen)) {
        check_violate(pod, SIM_PROP_MAC_BINDS_ALL, "accepted/binding",
                      "a %.*s request from %.*s is accepted with a changed recipient or offset",
                      CHECK_TEXT(seen->code), CHECK_TEXT(seen->peer_id));
    } else if (signature == SIGNED && !rp_nonce_is_marked(seen->sha256) &&
               rp_view_is(seen->code, "fetch") && binds_addressee(pod, seen) &&
               find_record(pod, seen->peer_id) == NULL &&
               !sim_pod_consensus_status(pod->pod).has_leader) {
        check_violate(pod, SIM_PROP_MAC_BINDS_ALL, "accepted/unknown-sender",
                      "a fetch from %.*s is accepted without a second MAC, although the node has "
                      "no leader and cannot know whether one is due",
                      CHECK_TEXT(seen->peer_id));
    }
}

/* ---- What joins say --------------------------------------------------------------------------- */

/* Everything that a join says of its sender; with an addressee (maybe ""), also to whom. */
static uint64_t statement_of(const struct rp_join_request *join, const struct rp_view *addressee)
{
    const struct rp_view texts[] = {join->node_id,   join->node_name, join->role,
                                    join->raft_addr, join->api_addr,  join->coord_addr,
                                    join->version,   join->auth_nonce};
    const uint64_t numbers[] = {(uint64_t)join->core_count, (uint64_t)join->auth_timestamp,
                                join->raft_id, join->is_bound_fetch, addressee != NULL};
    uint64_t seed = addressee == NULL ? 0 : mix(*addressee, 1);
    for (size_t row = 0; row < sizeof texts / sizeof texts[0]; row += 1) {
        seed = mix(texts[row], seed);
    }
    return mix(rp_view_make(numbers, sizeof numbers), seed);
}

static bool binds_joins(const struct check_pod *pod)
{
    return check_traits(pod)->join_binding == RP_JOIN_BINDING_STATEMENT;
}

static void on_join_said(struct check_pod *pod, const struct rp_observation *seen)
{
    struct sim_checks *checks = pod->checks;
    rotate(checks);
    note_signed(checks, statement_of(seen->join, NULL));
    if (binds_joins(pod)) {
        note_signed(checks, statement_of(seen->join, &seen->peer_id));
        note_signed(checks, anchored_of(seen->join->auth_nonce));
    }
    if (seen->peer_id.length_bytes != 0) {
        struct server *server = pod->process_state[CHECK_WIRE];
        server->joined_unix_s = seen->join->auth_timestamp;
    }
}

/* behaviour.md 5.4: whose record says that it signs second MACs must have said goodbye since, before
 * anybody believes a join of its name that has none. */
static bool has_left(const struct sim_checks *checks, const struct rp_node_record *record,
                     const struct rp_join_request *join)
{
    for (const struct check_pod *pod = checks->pods; pod != NULL; pod = pod->next) {
        const struct goodbye *goodbye = pod->state[CHECK_WIRE];
        if (sim_pod_went_by(pod->pod, record->id).length_bytes != 0 && goodbye->left_unix_s != 0 &&
            (goodbye->left_unix_s >= record->joined_unix_s ||
             goodbye->record_index >= record->index) &&
            (goodbye->left_unix_s < join->auth_timestamp ||
             !was_signed(checks, anchored_of(join->auth_nonce)))) {
            return true;
        }
    }
    return false;
}

/* wire.md 8.7: whoever passes on a join can change it, if it never had a second MAC and its sender is not known to sign
 * one, or if its sender has left. */
static bool is_open(struct check_pod *pod, const struct rp_join_request *join)
{
    const struct rp_node_record *record = find_record(pod, join->node_id);
    const bool was_bound = was_signed(pod->checks, anchored_of(join->auth_nonce));
    return (!was_bound && (record == NULL || !record->is_bound_fetch)) ||
           (record != NULL && has_left(pod->checks, record, join));
}

/* properties.md, mac-binds-all: role, addresses and raft id too, and for whom they were said. */
static void on_join_believed(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct rp_join_request *join = seen->join;
    const struct sim_checks *checks = pod->checks;
    if (!binds_joins(pod)) {
        return;
    }
    bool is_bound = join->bound_hmac.length_bytes != 0 || join->is_bound_fetch;
    struct rp_view addressee = seen->value == 1 ? sim_pod_goes_by(pod->pod) : rp_view_make(NULL, 0);
    bool is_right = is_bound ? was_signed(checks, statement_of(join, &addressee))
                             : was_signed(checks, statement_of(join, NULL)) || is_open(pod, join);
    check_require(pod, SIM_PROP_MAC_BINDS_ALL, is_right, "join-believed",
                  "a join is accepted that %.*s did not sign in this form for this node",
                  CHECK_TEXT(join->node_id));
}

/* ---- Heartbeats without a MAC ------------------------------------------------------------------- */

/* wire.md 8.1: where no MAC is asked for, only truth knows that a member made a heartbeat. */
bool check_wire_keeps_heartbeats(const struct sim_checks *checks)
{
    const struct requests *requests = checks->state[CHECK_WIRE];
    return requests->has_open_heartbeats;
}

/* The lower bits of `said` are not mixed well enough for a set. */
static uint64_t hash_of_said(uint64_t said)
{
    return mix(CHECK_KEY(said), RP_MSG_HEARTBEAT);
}

void check_wire_heartbeat(struct check_pod *pod, uint64_t said)
{
    struct sim_checks *checks = pod->checks;
    if (check_wire_keeps_heartbeats(checks) && !check_wire_is_heartbeat(pod, said)) {
        rotate(checks);
        note_signed(checks, hash_of_said(said));
    }
}

bool check_wire_is_heartbeat(const struct check_pod *pod, uint64_t said)
{
    const struct sim_checks *checks = pod->checks;
    return sim_world_pod_count(checks->world) > SIGNED_HEARTBEAT_PODS ||
           was_signed(checks, hash_of_said(said));
}

/* ---- Freshness -------------------------------------------------------------------------------- */

/* properties.md, freshness-window: in whole seconds at receipt, bounds included. Differences are
 * taken unsigned, so that no stamp wraps. */
static uint64_t seconds_apart(const struct check_pod *pod, int64_t stamp_s)
{
    int64_t wall_s = sim_pod_wall_s(pod->pod);
    return stamp_s > wall_s ? (uint64_t)stamp_s - (uint64_t)wall_s
                            : (uint64_t)wall_s - (uint64_t)stamp_s;
}

/* Honest clocks within the tolerance always work. */
static void on_refused(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->error == RP_ERR_TIME) {
        uint64_t apart_s = seconds_apart(pod, (int64_t)seen->lsn);
        check_require(pod, SIM_PROP_FRESHNESS_WINDOW, apart_s > (uint64_t)check_tolerance_s(pod),
                      "refused",
                      "a %.*s request is refused as stale, but its timestamp is only %llu s off",
                      CHECK_TEXT(seen->code), (unsigned long long)apart_s);
    }
}

static void on_accepted(struct check_pod *pod, const struct rp_observation *seen)
{
    uint64_t apart_s = seconds_apart(pod, (int64_t)seen->value);
    check_require(pod, SIM_PROP_FRESHNESS_WINDOW, apart_s <= (uint64_t)check_tolerance_s(pod),
                  "accepted", "a %.*s request is accepted although its timestamp is %llu s off",
                  CHECK_TEXT(seen->code), (unsigned long long)apart_s);
    if (seen->sha256.length_bytes != 0) {
        check_binding(pod, seen);
        check_replay(pod, seen);
        if (rp_view_is(seen->code, "fetch")) {
            check_replay_elsewhere(pod, seen);
        }
    }
}

static void life_begins(struct check_pod *pod)
{
    struct requests *requests = pod->checks->state[CHECK_WIRE];
    struct server *server = pod->process_state[CHECK_WIRE];
    server->secrets = sim_secrets_of(pod->config, sim_pod_release(pod->pod));
    requests->has_open_heartbeats |= check_traits(pod)->heartbeat_auth == RP_HEARTBEAT_OPEN;
}

const struct checker checker_wire = {
    .process_bytes = sizeof(struct server),
    .cluster_bytes = sizeof(struct requests),
    .pod_bytes = sizeof(struct goodbye),
    .on[RP_SEE_SIGNED] = on_signed,
    .on[RP_SEE_JOIN_SAID] = on_join_said,
    .on[RP_SEE_JOIN_BELIEVED] = on_join_believed,
    .on[RP_SEE_REQUEST_REFUSED] = on_refused,
    .on[RP_SEE_REQUEST_ACCEPTED] = on_accepted,
    .process_begins = life_begins,
    .signed_as = on_signed_as,
};
