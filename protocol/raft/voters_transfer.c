/* Leadership given away: asked for by the node that leads, and pursued until another one does. libraft drops the
 * request to take over on a member that is still writing entries; then it is asked again.
 *
 * A member also ignores the request while its log is longer than the leader's, with entries of a former leadership.
 * Only a new entry makes the leader overwrite them, and a leader that nobody asked for anything has none. So it commits
 * a barrier first. A barrier at the start of each leadership would do as well, and cost every disk a write at each idle
 * election. */
#include "protocol/base/error.h"
#include "protocol/raft/voters_internal.h"

static void on_transferred(struct raft_transfer *transfer)
{
    struct rp_members *members = transfer->data;
    members->is_transfer_flying = false;
    members_run_soon(members);
}

static bool is_refusing(const struct rp_members *members, uint64_t raft_id)
{
    struct rp_member member;
    uint64_t born_index;
    return members_describe(members, raft_id, &member, &born_index) && member.is_refusing;
}

bool rp_members_is_refused_by_majority(const struct rp_members *members)
{
    const struct raft_configuration *configuration = &members->raft->configuration;
    unsigned count = 0;
    for (unsigned i = 0; i < configuration->n; i++) {
        const struct raft_server *server = &configuration->servers[i];
        count += server->role == RAFT_VOTER && is_refusing(members, server->id);
    }
    return 2 * count > rp_members_voter_count(members);
}

struct heir {
    uint64_t raft_id; /* 0: nobody */
    bool is_usable;   /* the node can write, and its peer channel responds */
    uint64_t match_index;
};

static bool is_fitter(const struct heir *left, const struct heir *right)
{
    if (left->is_usable != right->is_usable) {
        return left->is_usable;
    }
    return right->raft_id == 0 || left->match_index > right->match_index;
}

/* A reachable voter that stays: one whose peer channel answers, since joins go there; then the one with the
 * longest log, which needs the least before it may lead. A voter that cannot write succeeds only a leader that stops,
 * or leadership would circle among such voters.
 *
 * A leader that the majority refuses prefers a refusing voter, since the others share its fault. It cannot know which
 * of them are sound, so ties go to the next one after itself, and leadership reaches each in turn. */
static uint64_t heir_of(const struct rp_members *members)
{
    const struct raft_configuration *configuration = &members->raft->configuration;
    const bool is_refused = rp_members_is_refused_by_majority(members);
    const struct raft_server *self = rp_guards_server(members->raft, members->raft->id);
    const size_t first = is_refused && self != NULL ? (size_t)(self - configuration->servers) : 0;
    struct heir heir = {0};
    for (unsigned i = 0; i < configuration->n; i++) {
        const struct raft_server *server = &configuration->servers[(first + i) % configuration->n];
        if (server->role != RAFT_VOTER || server->id == members->raft->id ||
            !members_is_reachable(members, server->id) || members_is_leaving(members, server->id)) {
            continue;
        }
        bool can_write = !members_is_unwritable(members, server->id);
        if (!can_write && members->leave_request == NULL) {
            continue;
        }
        raft_index match_index = 0;
        (void)raft_match_index(members->raft, server->id, &match_index);
        const bool is_preferred = is_refused ? is_refusing(members, server->id)
                                             : members_answers_dials(members, server->id);
        struct heir other = {server->id, can_write && is_preferred, match_index};
        heir = is_fitter(&other, &heir) ? other : heir;
    }
    return heir.raft_id;
}

/* False: the library does not take it. */
static bool ask_heir(struct rp_members *members, uint64_t heir)
{
    members->is_transfer_flying = true; /* it may end within the call */
    if (raft_transfer(members->raft, &members->transfer, heir, on_transferred) != 0) {
        members->is_transfer_flying = false;
        return false;
    }
    return true;
}
#define ask_heir(members, heir)                                                                    \
    (RP_DECIDE((members)->bridge->events.observer, .text = "chooses $peer to lead",                \
               .raft_id = (heir)),                                                                 \
     ask_heir(members, heir))

/* Committed: the heir has it too, or will in a moment; else whoever asked asks again. */
static void on_level(struct raft_barrier *barrier, int status)
{
    struct rp_members *members = barrier->data;
    members->is_levelling = false;
    if (status != 0 && members->heir_due != 0) {
        members->heir_due = 0;
        members->is_transfer_flying = false;
    }
    members_run_soon(members);
}

static bool level_first(struct rp_members *members, uint64_t heir)
{
    members->heir_due = heir;
    members->is_levelling = true;
    members->is_transfer_flying = true;
    if (raft_barrier(members->raft, &members->barrier, on_level) != 0) {
        members->heir_due = 0;
        members->is_levelling = false;
        members->is_transfer_flying = false;
        return false;
    }
    return true;
}

static bool begin_transfer(struct rp_members *members, uint64_t heir)
{
    bool has_appended = raft_last_index(members->raft) > members->leader_from_index;
    return has_appended ? ask_heir(members, heir) : level_first(members, heir);
}

void members_go_on_handing(struct rp_members *members)
{
    uint64_t heir = members->heir_due;
    raft_index match_index = 0;
    (void)raft_match_index(members->raft, heir, &match_index);
    /* The barrier never completes if the leader's own disk is stuck, but it is enough that the successor has it. */
    if (heir == 0 || (members->is_levelling && match_index < raft_last_index(members->raft))) {
        return;
    }
    members->heir_due = 0;
    members->is_transfer_flying = false;
    if (members_lead(members)) {
        (void)ask_heir(members, heir); /* refused: whoever asked finds nothing on its way */
    }
}

bool(members_hand_on)(struct rp_members *members)
{
    uint64_t heir = heir_of(members);
    return heir != 0 && begin_transfer(members, heir);
}

void members_transfer_end(struct rp_members *members, int error)
{
    struct rp_consensus_request *request = members->transfer_request;
    members->transfer_request = NULL;
    rp_bridge_finish(members->bridge, request, error);
}

void members_pursue_transfer(struct rp_members *members)
{
    if (members->transfer_request == NULL) {
        return;
    }
    if (!members_lead(members)) {
        members_transfer_end(members, 0);
        return;
    }
    if (members_now(members) >= members->transfer_deadline_ns) {
        members_transfer_end(members, RP_ERR_TIMEOUT);
        return;
    }
    if (members->is_transfer_flying) {
        return;
    }
    if (!members_hand_on(members)) {
        members_transfer_end(members, RP_ERR_UNREACHABLE);
    }
}

void rp_members_transfer(struct rp_members *members, struct rp_consensus_request *request,
                         rp_time_ns deadline_ns)
{
    if (!members_lead(members) || members->transfer_request != NULL) {
        rp_bridge_finish(members->bridge, request, members_lead(members) ? RP_ERR_BUSY : 0);
        return;
    }
    members->transfer_request = request;
    members->transfer_deadline_ns = deadline_ns;
    members_run_soon(members);
}

int rp_members_hand_over(struct rp_members *members, uint64_t raft_id)
{
    if (!members_lead(members) || members->is_transfer_flying) {
        return members_lead(members) ? RP_ERR_BUSY : RP_ERR_NOT_LEADER;
    }
    uint64_t heir = raft_id != 0 ? raft_id : heir_of(members);
    return heir != 0 && begin_transfer(members, heir) ? 0 : RP_ERR_UNREACHABLE;
}
