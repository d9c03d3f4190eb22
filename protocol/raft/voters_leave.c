/* Permission to leave before a graceful stop (behaviour.md 15.3). No node knows whether a stopping voter will return
 * with its log, so a voter whose vote the majority may need stays until its deadline, unless waiting cannot help.
 *
 * A stopping member asks all others and keeps voting. The leader lets it go once a majority stays without it, and moves
 * votes to make that true. Every member remembers who asked, because any of them may lead next.
 *
 * A leader may have missed that a member has left, so it relies only on confirmed votes. A member confirms its vote by
 * answering AppendEntries in the leader's term: from then on it ignores the permission of an earlier leader, and if it
 * has left already, it says so before the answer. No other message proves that, because it may be older.
 *
 * An answer may also have waited while the leader was paused. So before it lets a voter go, the leader polls the others,
 * and dates each answer from its poll. It also appends an entry, because a voter whose disk hangs still answers. */
#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "protocol/raft/aux_message.h"
#include "protocol/raft/voters_internal.h"

#define NUMBERED_BYTES 9

static void send_kind(struct rp_members *members, uint64_t raft_id, enum rp_aux_kind kind)
{
    uint8_t byte = (uint8_t)kind;
    rp_bridge_send_aux(members->bridge, raft_id, rp_view_make(&byte, 1));
}

static void send_number(struct rp_members *members, uint64_t raft_id, enum rp_aux_kind kind,
                        uint64_t number)
{
    uint8_t bytes[NUMBERED_BYTES] = {(uint8_t)kind};
    rp_store_little_endian(bytes + 1, number);
    rp_bridge_send_aux(members->bridge, raft_id, rp_view_make(bytes, sizeof bytes));
}

bool members_asks_leave(const struct rp_members *members, const struct rp_contact *contact)
{
    return contact != NULL && contact->asked_ns != RP_TIME_NEVER &&
           members_now(members) - contact->asked_ns < 2 * members->election_timeout_ns;
}

bool members_has_confirmed(const struct rp_members *members, uint64_t raft_id, rp_time_ns within_ns)
{
    const struct rp_contact *contact = rp_contacts_find(&members->contacts, raft_id);
    if (raft_id == members->raft->id) {
        return !members->has_left;
    }
    return contact != NULL && contact->answered_ns != RP_TIME_NEVER &&
           contact->answered_ns >= members->leader_since_ns &&
           members_now(members) - contact->answered_ns < within_ns;
}

/* Who was let go answers until its stop is over; when it runs again, it joins. */
bool members_has_departed(const struct rp_members *members, const struct rp_contact *contact)
{
    bool is_stopping = contact != NULL && contact->is_due_back;
    return rp_contact_has_departed(contact,
                                   is_stopping ? RP_STOP_TOTAL_NS : members->election_timeout_ns);
}

bool members_is_leaving(const struct rp_members *members, uint64_t raft_id)
{
    const struct rp_contact *contact = rp_contacts_find(&members->contacts, raft_id);
    if (raft_id == members->raft->id) {
        return members->leave_request != NULL;
    }
    return members_asks_leave(members, contact) || members_has_departed(members, contact);
}

bool members_is_due_back(const struct rp_members *members, uint64_t raft_id)
{
    const struct rp_contact *contact = rp_contacts_find(&members->contacts, raft_id);
    return contact != NULL && contact->is_due_back &&
           members_silence_of(members, raft_id) < 2 * members->election_timeout_ns;
}

/* ---- Who asks -------------------------------------------------------------------------------- */

static void tell_all(struct rp_members *members, enum rp_aux_kind kind)
{
    const struct raft_configuration *configuration = &members->raft->configuration;
    for (unsigned i = 0; i < configuration->n; i++) {
        if (configuration->servers[i].id != members->raft->id) {
            send_kind(members, configuration->servers[i].id, kind);
        }
    }
}

/* Like members_is_leaving(), but false for a member that may have restarted. A process that has left repeats its notice
 * before each Raft message, so a much later message comes from a new process, even if its join has not arrived. */
static bool is_known_to_stop(const struct rp_members *members, uint64_t raft_id)
{
    const struct rp_contact *contact = rp_contacts_find(&members->contacts, raft_id);
    if (raft_id == members->raft->id) {
        return members->leave_request != NULL;
    }
    return members_asks_leave(members, contact) ||
           rp_contact_has_departed(contact, members->election_timeout_ns);
}

/* A voter that has missed a join must not take this member's request for a sign that the whole cluster stops. */
static void name_staying_member(struct rp_members *members)
{
    const struct raft_configuration *configuration = &members->raft->configuration;
    uint64_t newest_id = 0;
    for (unsigned i = 0; i < configuration->n; i++) {
        if (!is_known_to_stop(members, configuration->servers[i].id)) {
            newest_id = configuration->servers[i].id;
        }
    }
    for (unsigned i = 0; newest_id != 0 && i < configuration->n; i++) {
        const struct raft_server *server = &configuration->servers[i];
        if (server->role == RAFT_VOTER && server->id != members->raft->id) {
            send_number(members, server->id, RP_AUX_MEMBER_STAYS, newest_id);
        }
    }
}

static void ask_when_due(struct rp_members *members)
{
    if (members_now(members) >= members->leave_retry_at_ns) {
        members->leave_retry_at_ns = members_now(members) + members->election_timeout_ns;
        name_staying_member(members);
        tell_all(members, RP_AUX_LEAVE_ASK);
    }
}

static bool expects_member(const struct rp_members *members)
{
    const struct rp_consensus_events *events = &members->bridge->events;
    return events->expects_member != NULL && events->expects_member(events->context);
}

/* Returns true if the member is silent, and the node table says that it has left. That outlasts our own restart. */
static bool is_listed_as_left(const struct rp_members *members, uint64_t raft_id)
{
    struct rp_member member;
    uint64_t born_index;
    return !members_is_reachable(members, raft_id) &&
           members_describe(members, raft_id, &member, &born_index) && member.has_left;
}

/* Returns true if this voter's only peer has given up its vote and stops, so that nobody can take ours. */
static bool is_last_of_two(const struct rp_members *members)
{
    const struct raft_configuration *configuration = &members->raft->configuration;
    if (configuration->n != 2 || !members_lacks_second_voter(members) || expects_member(members)) {
        return false;
    }
    const uint64_t first_id = configuration->servers[0].id;
    const uint64_t peer_id =
        first_id == members->raft->id ? configuration->servers[1].id : first_id;
    return is_known_to_stop(members, peer_id) || is_listed_as_left(members, peer_id);
}

/* Returns true if every node that may still run has a vote. Then a majority of the nodes is a majority of the voters,
 * and no change could make the set of voters safer. */
static bool do_all_vote(const struct rp_members *members)
{
    return rp_members_voter_count(members) == members->raft->configuration.n &&
           !expects_member(members);
}

/* Returns true if every other member is stopping or has stopped, and non-voters were last heard at or after
 * `since_ns`. */
static bool do_all_stop(const struct rp_members *members, rp_time_ns since_ns)
{
    const struct raft_configuration *configuration = &members->raft->configuration;
    for (unsigned i = 0; i < configuration->n; i++) {
        const struct raft_server *server = &configuration->servers[i];
        if (!is_known_to_stop(members, server->id) ||
            (server->role != RAFT_VOTER && server->id != members->raft->id &&
             rp_members_last_heard(members, server->id) < since_ns)) {
            return false;
        }
    }
    return true;
}

/* Returns true if waiting for the leader's permission cannot protect the majority. A voter without a leader waits: it
 * may be cut off from one that still counts on its vote. */
static bool is_waiting_useless(const struct rp_members *members)
{
    const struct raft_server *self = rp_guards_server(members->raft, members->raft->id);
    rp_time_ns timeout_ns = members->election_timeout_ns;
    bool is_leaderless = rp_bridge_leader(members->bridge) == 0 &&
                         members_now(members) - members->leaderless_since_ns >= timeout_ns;
    if (self == NULL || self->role != RAFT_VOTER) {
        return is_leaderless || do_all_stop(members, 0);
    }
    if (members->unknown_id != 0 && !is_known_to_stop(members, members->unknown_id) &&
        members->unknown_named_ns + 2 * timeout_ns >= members->leave_began_ns) {
        return false;
    }
    if (do_all_vote(members)) {
        return do_all_stop(members, 0);
    }
    if (is_last_of_two(members)) {
        return true;
    }
    /* The whole cluster stops at once, with all the voters that it is configured to have. */
    rp_time_ns began_ns = members->leave_began_ns;
    return rp_members_voter_count(members) >= members->voter_max &&
           do_all_stop(members, began_ns > 2 * timeout_ns ? began_ns - 2 * timeout_ns : 0);
}

void(members_leave_end)(struct rp_members *members, int error)
{
    struct rp_consensus_request *request = members->leave_request;
    members->leave_request = NULL;
    members->has_left = true;
    rp_bridge_finish(members->bridge, request, error);
}

/* A leader hands over first, and then asks its successor. */
void members_pursue_leave(struct rp_members *members)
{
    if (members->leave_request == NULL) {
        return;
    }
    ask_when_due(members);
    bool is_late = members_now(members) >= members->leave_deadline_ns;
    if (is_late || is_waiting_useless(members)) {
        tell_all(members, RP_AUX_LEAVE_TAKEN); /* a leader counts on the votes of those that wait */
        members_leave_end(members, is_late ? RP_ERR_TIMEOUT : 0);
    } else if (members_lead(members) && !members->is_transfer_flying) {
        (void)members_hand_on(members); /* without a successor the policy promotes one */
    }
}

/* Most processes end within a heartbeat of their permission. The leader that gave it needs no answer in that time, so
 * one notice is enough. */
bool rp_members_prepare_send(struct rp_members *members, uint64_t raft_id)
{
    if (!members->has_left) {
        return true;
    }
    rp_time_ns heartbeat_ns = members->bridge->params.heartbeat_interval_ms * RP_NS_PER_MS;
    if (raft_id == members->grantor_id &&
        members_now(members) - members->granted_ns < heartbeat_ns) {
        return false;
    }
    send_kind(members, raft_id, RP_AUX_LEAVE_TAKEN);
    return true;
}

void rp_members_leave(struct rp_members *members, struct rp_consensus_request *request,
                      rp_time_ns deadline_ns)
{
    if (members->leave_request != NULL) {
        rp_bridge_finish(members->bridge, request, RP_ERR_BUSY);
        return;
    }
    members->leave_request = request;
    members->leave_began_ns = members->stop_seen_ns = members_now(members);
    members->leave_deadline_ns = deadline_ns;
    members->leave_retry_at_ns = 0;
    members_run_soon(members);
}

/* ---- Who is asked ---------------------------------------------------------------------------- */

/* A sole voter's log is a single point of failure, so two votes remain unless only one is configured. */
static unsigned fewest_voters(const struct rp_members *members)
{
    return members->voter_max == 1 ? 1 : 2;
}

/* Returns true if the member stays or still waits for permission. */
static bool is_counted_on(const struct rp_members *members, uint64_t raft_id)
{
    return members_is_reliable(members, raft_id) &&
           members_has_confirmed(members, raft_id, members->election_timeout_ns / 3);
}

/* Returns true if a poll at `polled_ns` followed the latest request to leave, and is younger than `age_ns`. */
static bool is_poll_current(const struct rp_members *members, rp_time_ns polled_ns,
                            rp_time_ns age_ns)
{
    return polled_ns != RP_TIME_NEVER && polled_ns >= members->stop_seen_ns &&
           members_now(members) - polled_ns < age_ns;
}

static bool is_proof_requested(const struct rp_members *members)
{
    return members->proof_ns >= members->stop_seen_ns &&
           members->proof_ns >= members->leader_since_ns;
}

/* Returns true if the member is counted on, and has answered and stored an entry since the latest request to leave. */
static bool is_proven_alive(const struct rp_members *members, uint64_t raft_id)
{
    const struct rp_contact *contact = rp_contacts_find(&members->contacts, raft_id);
    bool has_answered = contact != NULL && is_poll_current(members, contact->alive_ns,
                                                           2 * members->election_timeout_ns);
    const bool has_stored = is_proof_requested(members) &&
                            members_stored_index(members, raft_id) >= members->proof_index;
    return is_counted_on(members, raft_id) && has_stored &&
           (has_answered || raft_id == members->raft->id);
}

static void poll_member(struct rp_members *members, uint64_t raft_id)
{
    struct rp_contact *contact = rp_contacts_find(&members->contacts, raft_id);
    if (!is_proof_requested(members)) {
        members->proof_ns = members_now(members);
        members->proof_index = raft_last_index(members->raft) + 1;
    }
    if (raft_last_index(members->raft) < members->proof_index) {
        rp_read_index_append_barrier(members->bridge->read_index);
    }
    if (contact != NULL &&
        !is_poll_current(members, contact->polled_ns, members->election_timeout_ns)) {
        contact->polled_ns = members_now(members);
        send_number(members, raft_id, RP_AUX_POLL, contact->polled_ns);
    }
}

bool members_confirm_survival(struct rp_members *members, uint64_t raft_id)
{
    const bool is_stop_recent =
        members->stop_seen_ns != 0 &&
        members_now(members) - members->stop_seen_ns < members->election_timeout_ns;
    if (!is_stop_recent || is_proven_alive(members, raft_id)) {
        return true;
    }
    poll_member(members, raft_id);
    return false;
}

static void poll_voters(struct rp_members *members, uint64_t leaving_id)
{
    const struct raft_configuration *configuration = &members->raft->configuration;
    for (unsigned i = 0; i < configuration->n; i++) {
        const struct raft_server *server = &configuration->servers[i];
        bool is_other = server->id != leaving_id && server->id != members->raft->id;
        if (server->role == RAFT_VOTER && is_other) {
            poll_member(members, server->id);
        }
    }
}

static bool may_go(const struct rp_members *members, uint64_t raft_id,
                   bool (*counts)(const struct rp_members *members, uint64_t raft_id))
{
    const struct raft_configuration *configuration = &members->raft->configuration;
    unsigned voters = 0;
    unsigned staying = 0;
    bool is_voter = false;
    for (unsigned i = 0; i < configuration->n; i++) {
        const struct raft_server *server = &configuration->servers[i];
        if (server->role == RAFT_VOTER) {
            voters += 1;
            is_voter = is_voter || server->id == raft_id;
            staying += server->id != raft_id && counts(members, server->id);
        }
    }
    return !is_voter || staying > voters / 2;
}

/* A new leader hears from the voters within a heartbeat; until then it cannot tell who is gone. */
static bool knows_who_is_there(const struct rp_members *members)
{
    const struct raft_configuration *configuration = &members->raft->configuration;
    for (unsigned i = 0; i < configuration->n; i++) {
        const struct raft_server *server = &configuration->servers[i];
        if (server->role == RAFT_VOTER && members_is_reliable(members, server->id) &&
            !is_counted_on(members, server->id)) {
            return false;
        }
    }
    return true;
}

/* Returns true if the member has left, and this process has long heard nothing of it. Unlike members_silence_of(), the
 * time does not depend on leadership, because a stopping leader hands over before it asks. */
static bool has_left_long_ago(const struct rp_members *members, uint64_t raft_id)
{
    const struct rp_contact *contact = rp_contacts_find(&members->contacts, raft_id);
    const bool has_notice = contact != NULL && contact->departed_ns != RP_TIME_NEVER;
    const rp_time_ns since_ns =
        rp_contact_silent_since(contact, has_notice ? contact->departed_ns : members->created_ns);
    return is_listed_as_left(members, raft_id) &&
           members_now(members) - since_ns >= members->bridge->params.absent_ns;
}

/* Those that are gone give their votes first; of the fewest voters none does, since the policy makes one more
 * of a standby that stays. True: a change is under way. */
static bool make_room(struct rp_members *members, uint64_t raft_id)
{
    const struct raft_configuration *configuration = &members->raft->configuration;
    /* Two members have no majority without the one that stays, so its log is indispensable in any case. */
    if (rp_members_voter_count(members) == 2 && configuration->n == 2) {
        return members_may_lose(members, raft_id) && members_assign(members, raft_id, RAFT_STANDBY);
    }
    if (rp_members_voter_count(members) <= fewest_voters(members)) {
        return false;
    }
    for (unsigned i = 0; i < configuration->n; i++) {
        const struct raft_server *server = &configuration->servers[i];
        /* behaviour.md 15.3: three nodes that were scaled in to two become a cluster of two. */
        if (configuration->n == 3 && has_left_long_ago(members, server->id)) {
            return members_remove_if_allowed(members, server->id);
        }
        if (server->role == RAFT_VOTER && !members_is_reachable(members, server->id) &&
            members_demote(members, server->id)) {
            return true;
        }
    }
    return members_demote(members, raft_id);
}

bool members_give_leave(struct rp_members *members)
{
    uint64_t waiting = 0;
    bool is_polling = false;
    for (size_t row = 0; row < members->contacts.count; row += 1) {
        struct rp_contact *contact = &members->contacts.rows[row];
        if (!members_asks_leave(members, contact)) {
            continue;
        }
        if (may_go(members, contact->raft_id, is_proven_alive)) {
            contact->asked_ns = RP_TIME_NEVER;
            contact->departed_ns = members_now(members);
            RP_DECIDE(members->bridge->events.observer, .text = "lets $peer leave",
                      .raft_id = contact->raft_id);
            send_kind(members, contact->raft_id, RP_AUX_LEAVE_GIVEN);
        } else if (may_go(members, contact->raft_id, is_counted_on)) {
            poll_voters(members, contact->raft_id);
            is_polling = true;
        } else {
            RP_DECIDE(members->bridge->events.observer, .text = "still needs the vote of $peer",
                      .raft_id = contact->raft_id);
            waiting = contact->raft_id;
        }
    }
    members->is_leave_awaited = waiting != 0 || is_polling;
    members->is_leave_pressing = waiting != 0 && knows_who_is_there(members);
    return is_polling || (members->is_leave_pressing && make_room(members, waiting));
}

/* ---- Messages -------------------------------------------------------------------------------- */

/* The next leader counts on whoever has asked and speaks to it. So the word of a former leader is not taken, and all hear
 * that it was taken before they hear anything more. */
static void take_leave(struct rp_members *members, uint64_t source_raft_id)
{
    if (members->leave_request != NULL && !members_lead(members) &&
        rp_bridge_leader(members->bridge) == source_raft_id) {
        tell_all(members, RP_AUX_LEAVE_TAKEN);
        members_leave_end(members, 0);
        members->grantor_id = source_raft_id;
        members->granted_ns = members_now(members);
    }
}

static void note_gone(struct rp_members *members, uint64_t raft_id)
{
    struct rp_contact *contact = rp_contacts_find(&members->contacts, raft_id);
    if (contact != NULL) {
        contact->asked_ns = RP_TIME_NEVER;
        contact->is_due_back = true;
        rp_members_departed(members, raft_id);
    }
}

static void receive_number(struct rp_members *members, uint64_t source_raft_id, uint8_t kind,
                           uint64_t number)
{
    struct rp_contact *contact = rp_contacts_find(&members->contacts, source_raft_id);
    if (kind == RP_AUX_POLL && !members->has_left) {
        send_number(members, source_raft_id, RP_AUX_POLL_ANSWER, number);
    } else if (kind == RP_AUX_POLL_ANSWER && contact != NULL && number == contact->polled_ns) {
        contact->alive_ns = contact->polled_ns;
    } else if (kind == RP_AUX_MEMBER_STAYS && rp_guards_server(members->raft, number) == NULL) {
        members->unknown_id = number;
        members->unknown_named_ns = members_now(members);
    }
}

void rp_members_received(struct rp_members *members, uint64_t source_raft_id, struct rp_view bytes)
{
    if (!members->is_stopped && bytes.length_bytes == NUMBERED_BYTES) {
        receive_number(members, source_raft_id, bytes.bytes[0],
                       rp_load_little_endian(bytes.bytes + 1));
    }
    if (members->is_stopped || bytes.length_bytes != 1) {
        return;
    }
    if (bytes.bytes[0] == RP_AUX_LEAVE_ASK) {
        struct rp_contact *contact = members_contact(members, source_raft_id);
        if (contact != NULL) { /* else it asks again */
            if (!members_asks_leave(members, contact)) {
                members->stop_seen_ns = members_now(members);
            }
            contact->asked_ns = members_now(members);
            contact->is_due_back = true;
            members_run_soon(members);
        }
    } else if (bytes.bytes[0] == RP_AUX_LEAVE_GIVEN) {
        take_leave(members, source_raft_id);
    } else if (bytes.bytes[0] == RP_AUX_LEAVE_TAKEN) {
        note_gone(members, source_raft_id);
    }
}
