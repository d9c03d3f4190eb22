#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/limits.h"
#include "protocol/raft/voters_internal.h"

#define POLICY_INTERVAL_NS RP_NS_PER_S
#define PROMOTION_PAUSE_NS (5 * RP_NS_PER_S)

/* ---- Small helpers --------------------------------------------------------------------------- */

rp_time_ns members_now(const struct rp_members *members)
{
    return rp_bridge_now(members->bridge);
}

bool members_lead(const struct rp_members *members)
{
    return members->raft->state == RAFT_LEADER;
}

static void run_at(struct rp_members *members, rp_time_ns at_ns)
{
    if (!members->is_stopped) {
        members->bridge->clock.arm(members->bridge->clock.state, &members->timer, at_ns);
    }
}

void members_run_soon(struct rp_members *members)
{
    run_at(members, members_now(members));
}

unsigned rp_members_voter_count(const struct rp_members *members)
{
    const struct raft_configuration *configuration = &members->raft->configuration;
    unsigned count = 0;
    for (unsigned i = 0; i < configuration->n; i++) {
        count += configuration->servers[i].role == RAFT_VOTER;
    }
    return count;
}

/* ---- Contacts -------------------------------------------------------------------------------- */

static bool is_configured(void *context, uint64_t raft_id)
{
    return rp_guards_server(context, raft_id) != NULL;
}

/* NULL: no memory; the member then counts as silent, which is safe. */
struct rp_contact *members_contact(struct rp_members *members, uint64_t raft_id)
{
    /* Whoever left the configuration is forgotten; such ids would pile up over a life of rotations. */
    if (members->contacts.count >= 64 &&
        members->contacts.count >= 2 * (size_t)members->raft->configuration.n) {
        rp_contacts_trim(&members->contacts, is_configured, members->raft);
    }
    return rp_contacts_obtain(&members->contacts, raft_id);
}

void rp_members_heard(struct rp_members *members, uint64_t raft_id)
{
    struct rp_contact *contact = members_contact(members, raft_id);
    if (contact != NULL) {
        rp_time_ns now_ns = members_now(members);
        if (contact->heard_ns == RP_TIME_NEVER ||
            now_ns - contact->heard_ns >= 2 * members->election_timeout_ns) {
            contact->steady_ns = now_ns;
        }
        contact->heard_ns = now_ns;
    }
    if (members->is_leave_awaited || members->is_answer_awaited) {
        members_run_soon(members); /* it may be the one that was missing */
    }
}

uint64_t members_stored_index(const struct rp_members *members, uint64_t raft_id)
{
    raft_index index = 0;
    return raft_match_index(members->raft, raft_id, &index) == 0 ? index : 0;
}

void rp_members_answered(struct rp_members *members, uint64_t raft_id, uint64_t term)
{
    struct rp_contact *contact = rp_contacts_find(&members->contacts, raft_id);
    if (contact == NULL || term != members->raft->current_term) {
        return;
    }
    contact->answered_ns = members_now(members);
    const uint64_t stored_index = members_stored_index(members, raft_id);
    if (stored_index != contact->stored_index || stored_index >= members->raft->commit_index) {
        contact->stuck_ns = 0;
    } else if (contact->stuck_ns <= members->leader_since_ns) {
        contact->stuck_ns = contact->answered_ns;
    }
    contact->stored_index = stored_index;
}

void rp_members_departed(struct rp_members *members, uint64_t raft_id)
{
    struct rp_contact *contact = members_contact(members, raft_id);
    if (contact != NULL) {
        contact->departed_ns = members_now(members);
        members_run_soon(members);
    }
}

void rp_members_returned(struct rp_members *members, uint64_t raft_id)
{
    struct rp_contact *contact = rp_contacts_find(&members->contacts, raft_id);
    if (contact != NULL) {
        if (contact->is_due_back) { /* the join may be a late one of the process that has left */
            contact->answered_ns = RP_TIME_NEVER;
        }
        contact->departed_ns = RP_TIME_NEVER;
        contact->asked_ns = RP_TIME_NEVER;
        contact->is_due_back = false;
    }
}

rp_time_ns rp_members_last_heard(const struct rp_members *members, uint64_t raft_id)
{
    const struct rp_contact *contact = rp_contacts_find(&members->contacts, raft_id);
    return contact == NULL ? RP_TIME_NEVER : contact->heard_ns;
}

/* A follower hears of nobody but its leader, so nobody was silent before our leadership began. */
rp_time_ns members_silence_of(const struct rp_members *members, uint64_t raft_id)
{
    const struct rp_contact *contact = rp_contacts_find(&members->contacts, raft_id);
    return members_now(members) - rp_contact_silent_since(contact, members->leader_since_ns);
}

/* A member whose disk hangs still answers, but helps to commit nothing. Arc's policy overlooks that. */
rp_time_ns members_absence_of(const struct rp_members *members, uint64_t raft_id)
{
    const struct rp_contact *contact = rp_contacts_find(&members->contacts, raft_id);
    const bool is_stuck = !members->is_vote_by_join && members_lead(members) && contact != NULL &&
                          contact->stuck_ns > members->leader_since_ns &&
                          contact->stored_index == members_stored_index(members, raft_id);
    return is_stuck ? members_now(members) - contact->stuck_ns
                    : members_silence_of(members, raft_id);
}

bool members_is_reachable(const struct rp_members *members, uint64_t raft_id)
{
    const struct rp_contact *contact = rp_contacts_find(&members->contacts, raft_id);
    if (raft_id == members->raft->id) {
        return true;
    }
    if (members_absence_of(members, raft_id) >= 2 * members->election_timeout_ns) {
        return false;
    }
    if (members_asks_leave(members, contact)) {
        /* An earlier leader may have let it go. */
        return members_has_confirmed(members, raft_id, RP_TIME_NEVER);
    }
    return !members_has_departed(members, contact);
}

/* ---- Changes --------------------------------------------------------------------------------- */

static void on_changed(struct raft_change *change, int status)
{
    struct rp_members *members = change->data;
    members->is_changing = false;
    if (status != 0 && members->is_change_promotion) {
        struct rp_contact *contact = rp_contacts_find(&members->contacts, members->change_id);
        if (contact != NULL) { /* too slow: let another one try first */
            contact->pause_until_ns = members_now(members) + PROMOTION_PAUSE_NS;
        }
    }
    members_run_soon(members);
}

/* The library took the change, or says why not. */
static bool changed(struct rp_members *members, int status, uint64_t raft_id, bool is_promotion)
{
    members->is_changing = status == 0;
    members->change_id = raft_id;
    members->is_change_promotion = is_promotion;
    return status == 0;
}

bool members_add(struct rp_members *members, uint64_t raft_id, struct rp_view address)
{
    char configured[RP_BRIDGE_ADDRESS_BYTES];
    if (rp_bridge_address_make(address, raft_id, configured) != 0) {
        return false;
    }
    int status = raft_add(members->raft, &members->change, raft_id, configured, on_changed);
    return changed(members, status, raft_id, false);
}

bool(members_assign)(struct rp_members *members, uint64_t raft_id, int role)
{
    int status = raft_assign(members->raft, &members->change, raft_id, role, on_changed);
    return changed(members, status, raft_id, role == RAFT_VOTER);
}

bool(members_grant_vote)(struct rp_members *members, uint64_t raft_id)
{
    int status = rp_guards_grant_vote(members->raft, &members->change, raft_id, on_changed);
    return changed(members, status, raft_id, true);
}

bool(members_remove)(struct rp_members *members, uint64_t raft_id)
{
    int status = raft_remove(members->raft, &members->change, raft_id, on_changed);
    return changed(members, status, raft_id, false);
}

/* ---- The node's wishes ----------------------------------------------------------------------- */

static void wish_end(struct rp_members *members, struct wish *wish, int error)
{
    struct wish **link = &members->wishes;
    while (*link != wish) {
        link = &(*link)->next;
    }
    *link = wish->next;
    rp_bridge_finish(members->bridge, wish->request, error);
    rp_release(members->bridge->alloc, wish);
}

bool members_is_wished(const struct rp_members *members, uint64_t raft_id)
{
    for (const struct wish *wish = members->wishes; wish != NULL; wish = wish->next) {
        if (wish->kind == WISH_ADMIT && wish->raft_id == raft_id) {
            return true;
        }
    }
    return false;
}

/* The former raft id of the same node, whose folder is lost, goes first. */
static uint64_t predecessor_of(const struct rp_members *members, const struct wish *wish)
{
    const struct raft_configuration *configuration = &members->raft->configuration;
    for (unsigned i = 0; i < configuration->n; i++) {
        uint64_t raft_id = configuration->servers[i].id;
        struct rp_member member;
        uint64_t born_index;
        if (raft_id != wish->raft_id && raft_id != members->raft->id &&
            members_describe(members, raft_id, &member, &born_index) &&
            rp_view_equal(member.node_id, rp_view_make(wish->node_id, wish->node_id_bytes))) {
            return raft_id;
        }
    }
    return 0;
}

bool members_remove_if_allowed(struct rp_members *members, uint64_t raft_id)
{
    const struct raft_server *server = rp_guards_server(members->raft, raft_id);
    if (server == NULL) {
        return false;
    }
    /* Arc does not ask whether the remaining voters are reachable. */
    bool is_allowed = server->role != RAFT_VOTER ||
                      (members->is_vote_by_join ? rp_members_voter_count(members) > 1
                                                : members_may_lose(members, raft_id));
    return is_allowed && members_remove(members, raft_id);
}

/* True: a change is under way. */
static bool pursue_admit(struct rp_members *members, struct wish *wish)
{
    uint64_t predecessor = predecessor_of(members, wish);
    if (predecessor != 0 && members_remove_if_allowed(members, predecessor)) {
        return true;
    }
    const struct raft_server *server = rp_guards_server(members->raft, wish->raft_id);
    struct rp_contact *contact = members_contact(members, wish->raft_id);
    if (contact != NULL) {
        contact->admitted_ns = members_now(members);
    }
    if (server == NULL) {
        return members_add(members, wish->raft_id, rp_view_text(wish->address));
    }
    if (server->role == RAFT_SPARE) {
        return members_assign(members, wish->raft_id, RAFT_STANDBY);
    }
    wish_end(members, wish, 0);
    return false;
}

static bool pursue_expel(struct rp_members *members, struct wish *wish)
{
    if (rp_guards_server(members->raft, wish->raft_id) == NULL) {
        wish_end(members, wish, 0);
        return false;
    }
    return members_remove_if_allowed(members, wish->raft_id);
}

/* Returns true if a change of the configuration has begun. */
static bool pursue_wishes(struct rp_members *members)
{
    for (struct wish *wish = members->wishes, *next; wish != NULL; wish = next) {
        next = wish->next;
        if (wish->kind == WISH_ADMIT ? pursue_admit(members, wish) : pursue_expel(members, wish)) {
            return true;
        }
    }
    return false;
}

static void end_late_wishes(struct rp_members *members)
{
    for (struct wish *wish = members->wishes, *next; wish != NULL; wish = next) {
        next = wish->next;
        if (members_now(members) >= wish->deadline_ns) {
            wish_end(members, wish, RP_ERR_TIMEOUT);
        }
    }
}

static void end_wishes(struct rp_members *members, int error)
{
    while (members->wishes != NULL) {
        wish_end(members, members->wishes, error);
    }
}

/* ---- Running --------------------------------------------------------------------------------- */

/* Our own node table is complete once what the log held when we began to lead is applied. */
static bool may_change(const struct rp_members *members)
{
    return members->was_leader && !members->is_changing && members->transfer_request == NULL &&
           !members->is_transfer_flying && members->raft->configuration_uncommitted_index == 0 &&
           members->raft->leader_state.promotee_id == 0 &&
           members->raft->last_applied >= members->leader_from_index;
}

/* Every deadline up to `handled_ns` must have been handled. Otherwise the timer would fire again without end. */
static void arm_next(struct rp_members *members, rp_time_ns handled_ns)
{
    rp_time_ns next_ns = RP_TIME_NEVER;
    if (members_lead(members)) {
        next_ns = members_now(members) + POLICY_INTERVAL_NS;
    }
    for (const struct wish *wish = members->wishes; wish != NULL; wish = wish->next) {
        next_ns = wish->deadline_ns < next_ns ? wish->deadline_ns : next_ns;
    }
    if (members->transfer_request != NULL && members->transfer_deadline_ns < next_ns) {
        next_ns = members->transfer_deadline_ns;
    }
    if (members->leave_request != NULL) {
        next_ns = members->leave_retry_at_ns < next_ns ? members->leave_retry_at_ns : next_ns;
        next_ns = members->leave_deadline_ns < next_ns ? members->leave_deadline_ns : next_ns;
    }
    RP_ASSERT(next_ns > handled_ns);
    if (next_ns != RP_TIME_NEVER) {
        run_at(members, next_ns);
    }
}

static void on_timer(void *context)
{
    struct rp_members *members = context;
    if (members->is_stopped) {
        return;
    }
    const rp_time_ns began_ns = members_now(members);
    members->is_answer_awaited = false;
    members_go_on_handing(members);
    members_pursue_transfer(members);
    members_pursue_leave(members);
    if (!members_lead(members)) {
        end_wishes(members, RP_ERR_NOT_LEADER);
    }
    end_late_wishes(members);
    if (members_lead(members) && may_change(members)) {
        if (members->is_vote_by_join) {
            (void)(members_run_by_join(members) || pursue_wishes(members));
        } else if (!members_give_leave(members) && !pursue_wishes(members)) {
            members_run_policy(members);
        }
    }
    arm_next(members, began_ns);
}

void rp_members_leader_changed(struct rp_members *members)
{
    bool is_leader = members_lead(members);
    if (is_leader && !members->was_leader) {
        members->leader_since_ns = members_now(members);
        members->leader_from_index = raft_last_index(members->raft);
        members->renewed_id = 0;
    }
    if (!is_leader && members->was_leader) {
        end_wishes(members, RP_ERR_LEADERSHIP_LOST);
    }
    members->was_leader = is_leader;
    /* The next run of the timer corrects this. Under the policy of Arc, no leave is ever awaited. */
    members->is_leave_awaited = is_leader && !members->is_vote_by_join;
    if (rp_bridge_leader(members->bridge) == 0) {
        members->leaderless_since_ns = members_now(members);
    }
    members_run_soon(members);
}

/* ---- The port's calls ------------------------------------------------------------------------ */

static struct wish *wish_new(struct rp_members *members, enum wish_kind kind,
                             struct rp_consensus_request *request, uint64_t raft_id,
                             rp_time_ns deadline_ns)
{
    struct wish *wish = rp_allocate_zeroed(members->bridge->alloc, sizeof *wish);
    if (wish == NULL) {
        rp_bridge_finish(members->bridge, request, RP_ERR_NOMEM);
        return NULL;
    }
    *wish = (struct wish){
        .kind = kind, .request = request, .raft_id = raft_id, .deadline_ns = deadline_ns};
    struct wish **link = &members->wishes;
    while (*link != NULL) {
        link = &(*link)->next;
    }
    *link = wish;
    members_run_soon(members);
    return wish;
}

static bool is_usable(const struct rp_member *member)
{
    struct rp_view address = member->raft_address;
    return member->raft_id != 0 && member->node_id.length_bytes <= NAME_BYTES_MAX &&
           address.length_bytes > 0 && address.length_bytes < ADDRESS_BYTES_MAX &&
           !rp_view_has_byte(address, '#') && !rp_view_has_byte(address, 0);
}

void rp_members_admit(struct rp_members *members, struct rp_consensus_request *request,
                      const struct rp_member *member, rp_time_ns deadline_ns)
{
    if (!members_lead(members) || !is_usable(member)) {
        rp_bridge_finish(members->bridge, request,
                         members_lead(members) ? RP_ERR_INVALID : RP_ERR_NOT_LEADER);
        return;
    }
    struct wish *wish = wish_new(members, WISH_ADMIT, request, member->raft_id, deadline_ns);
    if (wish == NULL) {
        return;
    }
    wish->node_id_bytes = member->node_id.length_bytes;
    rp_view_copy(wish->node_id, member->node_id);
    memcpy(wish->address, member->raft_address.bytes, member->raft_address.length_bytes);
    rp_bridge_route(members->bridge, member->raft_id, member->raft_address);
}

void rp_members_expel(struct rp_members *members, struct rp_consensus_request *request,
                      uint64_t raft_id)
{
    if (!members_lead(members)) {
        rp_bridge_finish(members->bridge, request, RP_ERR_NOT_LEADER);
        return;
    }
    (void)wish_new(members, WISH_EXPEL, request, raft_id,
                   members_now(members) + RP_JOIN_MEMBER_TIMEOUT_NS);
}

/* ---- Birth and death ------------------------------------------------------------------------- */

void rp_members_stop(struct rp_members *members)
{
    members->is_stopped = true;
    members->bridge->clock.disarm(members->bridge->clock.state, &members->timer);
    end_wishes(members, RP_ERR_STOPPED);
    if (members->transfer_request != NULL) {
        members_transfer_end(members, RP_ERR_STOPPED);
    }
    if (members->leave_request != NULL) {
        members_leave_end(members, RP_ERR_STOPPED);
    }
}

struct rp_members *rp_members_new(struct rp_bridge *bridge)
{
    struct rp_members *members = rp_allocate_zeroed(bridge->alloc, sizeof *members);
    if (members != NULL) {
        members->bridge = bridge;
        members->raft = &bridge->raft;
        members->contacts.alloc = bridge->alloc;
        members->voter_max = bridge->params.voter_max == 0 ? 1 : bridge->params.voter_max;
        members->is_vote_by_join = bridge->params.is_vote_by_join;
        members->election_timeout_ns = bridge->election_timeout_ns;
        members->created_ns = members_now(members);
        members->change.data = members->transfer.data = members->barrier.data = members;
        members->timer = (struct rp_timer){.fire = on_timer, .context = members};
    }
    return members;
}

void rp_members_free(struct rp_members *members)
{
    if (members != NULL) {
        rp_members_stop(members);
        rp_contacts_clear(&members->contacts);
        rp_release(members->bridge->alloc, members);
    }
}
