/* The defects of libraft 0.22.1, and the guard for each. Its newest source, of December 2025, has the same
 * defects, except 21. Each guard can go when the library that the build asks for has the defect fixed; then its test in
 * tests/sim/ports/consensus/test_libraft_guards.c passes without the guard.
 *
 *  1 libraft forgets a failed disk write: the member later claims to have the entry.
 *    So our raft_io never reports a failed write. It retries (sim/ports/consensus/raft_disk.c), or the process ends.
 *  2 A follower lowers its commit index when the leader's request ends before it, and applies entries again after a
 *    restart. So no request names a commit index beyond its own end.
 *  3 A membership change gets a wrong index unless it is the first new entry of its request, and members that are
 *    given up are replaced by those that were last known to be committed, not by those before. So each change begins a
 *    request of its own, and the one before it is committed first.
 *  4 A leader's snapshot that comes while the member stores one of its own crashes it, and one that comes while another
 *    one is installed is never freed. So such a message is dropped; the leader sends it again.
 *  5 The first write after an idle moment waits for the next heartbeat. So heartbeats may follow each other quickly;
 *    the io's tick still says how often they are sent.
 *  6 A snapshot that was lost on its way is waited for 30 s. So it is sent again after two election time-outs.
 *  7 At most 32 entries are in flight to a follower, which slows a burst on a distant link. So the limit is raised.
 *  8 A leader that stores a snapshot while it reads one to send it names the term of the older one, and the follower
 *    never accepts an entry after it. So the term comes from the log.
 *  9 A snapshot taken between two changes of the members that were committed at once holds the members of before. So
 *    none is taken while a change that was applied counts as not committed.
 * 10 A read of a snapshot that fails frees memory that was never set. So an io completes each read that it has begun.
 * 11 A sole voter leads without an election, in the term that it is in. Others may have entries of that term which its
 *    own disk never had. So it begins a new term first.
 * 12 After compacting its log, a member mistakes older entries for new ones, and appends them. So what its
 *    snapshot has is taken out of each request: it is committed, and the leader has the same.
 * 13 A member that refuses a candidate for its low term answers with that low term. When the member with the best log
 *    has the lowest term, nobody is ever elected. So the answer names the term of its sender.
 * 14 A leader sends all entries that a member has not confirmed yet with each heartbeat, and with each new one. On a
 *    slow link the resends delay the answers indefinitely. So a request skips the entries already sent, until
 *    the member says that it lacks something. (Its tests: sim.world, regressions/log_on_a_slow_link.)
 * 15 A follower that gets a late vote reply reads its election round from memory that by then holds its
 *    leader's address: one time in 256 it adopts the reply's term. So vote replies reach candidates only.
 * 16 A start writes the first and the last entry's index and term into 64 bytes, and aborts when they do not fit. So a
 *    forced cluster jumps no further than to 12 and 8 digits (generation.h; its test: sim.history).
 * 17 A request that contradicts what the member knows to be committed is freed twice. Leaders send such requests when a
 *    majority has forgotten entries, on volumes that were restored. So they are dropped (its test: sim.history).
 * 18 A leader that gets entries or a snapshot of its own term writes the sender's address over its own state, and later
 *    beyond the end of a block. A sole voter sends them at its start (11). So they are dropped, and the leader steps
 *    down: else two could lead in one term for ever (its test: sim.history).
 * 19 A member gives no vote until its own log says that it has one, and till then believes in its last leader for ever.
 *    If the leader steps down before the member has heard of its vote, and a majority needs it, nobody is ever elected.
 *    So a member answers as a voter would, even if its log does not list it: the candidate's log says whose votes count.
 * 20 A leader that takes the vote from the only other voter may crash before it has stored that entry. It then needs the
 *    vote of that member, which has the longer log and does not stand itself. So a member does not compare logs with
 *    its only voter: an entry that this voter lacks is not committed (its test: regressions/last_voter_lacks_a_demotion).
 * 21 The answer to entries or a snapshot of an earlier term has an uninitialised `last_log_index`. A sender that leads
 *    again by then takes it for the end of the member's log. So it is set as in any other refusal.
 * 22 A candidate asks for pre-votes only once. If it is cut off after that, it raises its term at each time-out, and
 *    deposes the leader when it returns. So it asks before each election (its test: regressions/candidate_is_cut_off).
 *
 * Besides, completed requests are called back by the library's own io alone, and proposals are refused unless the io
 * reports its free space; rp_guards_call_back and rp_guards_init do the same for any other io. */
#include "protocol/raft/libraft_guards.h"

#include <string.h>

#include "protocol/raft/generation.h"

/* The minimum time between heartbeats. With 1 ms, libraft would send a snapshot twice. */
#define HEARTBEAT_GAP_MS         5
#define ENTRIES_ON_THEIR_WAY_MAX 1024

/* ---- Settings -------------------------------------------------------------------------------- */

void rp_guards_init(struct rp_guards *guards, struct raft *raft)
{
    guards->raft = raft;
    raft_set_capacity_threshold(raft, 0);
    raft_set_max_inflight_entries(raft, ENTRIES_ON_THEIR_WAY_MAX);
    raft_set_install_snapshot_timeout(raft, 2 * raft->election_timeout);
}

/* ---- Terms ----------------------------------------------------------------------------------- */

raft_term rp_guards_term_of(const struct raft *raft, raft_index index)
{
    const struct raft_trail *trail = &raft->trail;
    if (index > trail->offset) {
        for (unsigned at = trail->front; at != trail->back; at = (at + 1) % trail->size) {
            if (index <= trail->records[at].index) {
                return trail->records[at].term;
            }
        }
    }
    return index == trail->snapshot.index ? trail->snapshot.term : 0;
}

/* Starts a new term. After a forced new cluster, the snapshot's term is higher than the stored term. */
static int begin_new_term(struct raft *raft)
{
    const raft_term snapshot_term = raft->trail.snapshot.term;
    const raft_term term =
        (raft->current_term > snapshot_term ? raft->current_term : snapshot_term) + 1;
    int status = raft->io->set_term(raft->io, term);
    if (status == 0) {
        raft->current_term = term;
        raft->voted_for = 0;
    }
    return status;
}

static bool is_only_voter(const struct raft *raft, raft_id id)
{
    const struct raft_configuration *members = &raft->configuration;
    unsigned at = 0;
    while (at < members->n &&
           (members->servers[at].role == RAFT_VOTER) == (members->servers[at].id == id)) {
        at += 1;
    }
    return at == members->n && rp_guards_server(raft, id) != NULL;
}

int rp_guards_started(const struct rp_guards *guards, bool is_forced)
{
    struct raft *raft = guards->raft;
    raft_set_heartbeat_timeout(raft, HEARTBEAT_GAP_MS);
    if (is_forced) { /* Nobody has entries of the snapshot's term, and the snapshot has made it durable. */
        raft->current_term = raft->trail.snapshot.term;
        raft->voted_for = raft->id;
        return 0;
    }
    const bool has_led_unrecorded = raft->current_term < raft->trail.snapshot.term;
    return raft->state == RAFT_LEADER || has_led_unrecorded ? begin_new_term(raft) : 0;
}

/* A peer that has a vote by its own log asks for ours within two election timeouts of learning our address. */
static void await_peer(struct rp_guards *guards)
{
    struct raft *raft = guards->raft;
    guards->listen_until = raft->io->time(raft->io) + 5 * (raft_time)raft->election_timeout / 2;
}

void rp_guards_listen_first(struct rp_guards *guards)
{
    struct raft *raft = guards->raft;
    guards->required_index = raft_last_index(raft);
    raft->current_term -= 1; /* stepping down must not raise the new term above a leader's */
    rp_guards_step_down(guards);
    raft->election_timer_start -=
        raft->follower_state.randomized_election_timeout - raft->election_timeout / 2;
    if (raft->configuration.n == 2) {
        await_peer(guards);
    }
}

/* Nothing is committed without a sole voter, so a commit index beyond its log proves that the log has gone back. */
static bool is_outdated_sole_voter(const struct rp_guards *guards)
{
    struct raft *raft = guards->raft;
    return raft_last_index(raft) < guards->required_index && is_only_voter(raft, raft->id);
}

/* A sole voter must store a new term before it leads. If that fails, it tries again at the next tick. */
void rp_guards_tick(struct rp_guards *guards, bool is_on_hold)
{
    struct raft *raft = guards->raft;
    if (is_on_hold && guards->listen_until != 0) {
        await_peer(guards);
    }
    if (raft->pre_vote && raft->state == RAFT_CANDIDATE &&
        raft->io->time(raft->io) >= raft_timeout(raft)) {
        raft->candidate_state.in_pre_vote = true;
    }
    const bool will_lead = raft->state == RAFT_FOLLOWER &&
                           raft->io->time(raft->io) >= raft_timeout(raft) &&
                           is_only_voter(raft, raft->id);
    const bool may_lead =
        raft->io->time(raft->io) >= guards->listen_until && !is_outdated_sole_voter(guards);
    if (!will_lead || (may_lead && begin_new_term(raft) == 0)) {
        guards->tick(raft->io);
    }
}

/* ---- Completed requests ---------------------------------------------------------------------- */

/* The request type of a leadership transfer, which libraft's public header does not define. */
enum { TRANSFER_TYPE = RAFT_CHANGE + 1 };

static void invoke_request_callback(struct raft_apply *request)
{
    void *any = request;
    struct raft_barrier *barrier = any;
    struct raft_change *change = any;
    struct raft_transfer *transfer = any;
    switch (request->type) {
    case RAFT_COMMAND: request->cb(request, request->status, request->result); break;
    case RAFT_BARRIER: barrier->cb(barrier, barrier->status); break;
    case RAFT_CHANGE: change->cb(change, change->status); break;
    case TRANSFER_TYPE: transfer->cb(transfer); break;
    default: break;
    }
}

/* Drains libraft's circular list of completed requests, whose links are {next, previous} pointer pairs. */
void rp_guards_call_back(const struct rp_guards *guards)
{
    void **head = guards->raft->legacy.requests;
    while (head[0] != head) {
        void **link = head[0];
        void **next = link[0];
        head[0] = next;
        next[1] = head;
        invoke_request_callback((void *)((char *)link - offsetof(struct raft_apply, queue)));
    }
}

/* ---- Sending ------------------------------------------------------------------------------- */

/* Members get separate slots, since two that shared one would be sent their whole backlog with every request. */
static size_t sent_slot(const struct rp_guards *guards, raft_id id)
{
    const struct raft_server *member = rp_guards_server(guards->raft, id);
    const size_t row = member == NULL ? id : (size_t)(member - guards->raft->configuration.servers);
    return row % RP_GUARDS_SENT_MAX;
}

/* Omits the entries that the member was sent already. If they were lost, it refuses the request that continues after them. */
static void skip_recently_sent_entries(struct rp_guards *guards, raft_id id,
                                       struct raft_append_entries *request)
{
    const raft_index last_index = request->prev_log_index + request->n_entries;
    const size_t place = sent_slot(guards, id);
    const raft_index sent_index = guards->sent[place].last_index;
    if (guards->sent[place].id == id && sent_index > request->prev_log_index &&
        sent_index <= last_index) {
        const unsigned count = (unsigned)(sent_index - request->prev_log_index);
        request->prev_log_index = sent_index;
        request->prev_log_term = request->entries[count - 1].term;
        request->entries += count;
        request->n_entries -= count;
    }
    if (request->n_entries > 0) {
        guards->sent[place].id = id;
        guards->sent[place].last_index = last_index;
    }
}

/* Returns the last index that a refusal may name. It is 0 if no index is rejected, since it then confirms entries. */
static raft_index last_index_of_refusal(struct raft *raft, raft_index rejected)
{
    const raft_index last_index = raft_last_index(raft);
    return last_index < rejected ? last_index : rejected - (rejected != 0);
}

int rp_guards_send(struct rp_guards *guards, struct raft_io_send *request,
                   const struct raft_message *message, raft_io_send_cb done)
{
    struct raft *raft = guards->raft;
    struct raft_message copy = *message;
    if (message->type == RAFT_INSTALL_SNAPSHOT) {
        raft_term term = rp_guards_term_of(raft, message->install_snapshot.last_index);
        copy.install_snapshot.last_term = term != 0 ? term : copy.install_snapshot.last_term;
    }
    if (message->type == RAFT_REQUEST_VOTE_RESULT &&
        copy.request_vote_result.term < raft->current_term) {
        copy.request_vote_result.term = raft->current_term;
    }
    if (message->type == RAFT_APPEND_ENTRIES_RESULT && guards->is_request_outdated) {
        copy.append_entries_result.last_log_index =
            last_index_of_refusal(raft, message->append_entries_result.rejected);
    }
    if (message->type == RAFT_APPEND_ENTRIES) {
        skip_recently_sent_entries(guards, message->server_id, &copy.append_entries);
    }
    return guards->send(raft->io, request, &copy, done);
}

/* ---- Snapshots ------------------------------------------------------------------------------- */

bool rp_guards_may_snapshot(const struct rp_guards *guards)
{
    const struct raft *raft = guards->raft;
    return raft->configuration_uncommitted_index == 0 ||
           raft->configuration_uncommitted_index > raft->last_applied;
}

/* ---- Entries --------------------------------------------------------------------------------- */

static void deliver_entries_to_libraft(struct rp_guards *guards, struct raft_message *message)
{
    struct raft_append_entries *request = &message->append_entries;
    const raft_index last_index = request->prev_log_index + request->n_entries;
    if (request->leader_commit > last_index) {
        request->leader_commit = last_index;
    }
    guards->receive(guards->raft->io, message);
}

/* Commits the previous membership change before a new one is delivered. Raft changes members one at a time, so the
 * previous change must be committed, whether or not the leader knows it yet. */
static void commit_previous_config_change(struct rp_guards *guards,
                                          const struct raft_message *message)
{
    const raft_index before = guards->raft->configuration_uncommitted_index;
    struct raft_message empty = *message;
    struct raft_append_entries *request = &empty.append_entries;
    if (before == 0 || before > request->prev_log_index) {
        return;
    }
    request->entries = NULL;
    request->n_entries = 0;
    if (request->leader_commit < before) {
        request->leader_commit = before;
    }
    deliver_entries_to_libraft(guards, &empty);
}

/* Drops the first entries. If that is all of them, their memory is freed too. */
static void skip_entries(struct raft_append_entries *request, unsigned count)
{
    request->n_entries -= count;
    if (request->n_entries > 0) {
        memmove(request->entries, request->entries + count,
                request->n_entries * sizeof *request->entries);
    } else if (count > 0) {
        raft_free(request->entries[0].batch);
        raft_free(request->entries);
        request->entries = NULL;
    }
}

static void skip_entries_in_snapshot(const struct raft *raft, struct raft_append_entries *request)
{
    const raft_index last_index = raft->trail.snapshot.index;
    if (request->prev_log_index < last_index) {
        const raft_index count = last_index - request->prev_log_index;
        skip_entries(request, count < request->n_entries ? (unsigned)count : request->n_entries);
        request->prev_log_index = last_index;
        request->prev_log_term = raft->trail.snapshot.term;
    }
}

/* Returns how many entries precede the next membership change, ignoring a change at the very start. */
static unsigned count_until_config_change(const struct raft_append_entries *request)
{
    unsigned count = 1;
    while (count < request->n_entries && request->entries[count].type != RAFT_CHANGE) {
        count += 1;
    }
    return count;
}

/* Copies the first entries, with one block for their bytes. Returns NULL if memory is short. */
static struct raft_entry *copy_entries(const struct raft_entry *entries, unsigned count)
{
    size_t size_bytes = 1;
    for (unsigned at = 0; at < count; at += 1) {
        size_bytes += entries[at].buf.len;
    }
    struct raft_entry *copies = raft_calloc(count, sizeof *copies);
    char *place = raft_malloc(size_bytes);
    if (copies == NULL || place == NULL) {
        raft_free(copies);
        raft_free(place);
        return NULL;
    }
    void *batch = place;
    for (unsigned at = 0; at < count; at += 1) {
        const size_t length_bytes = entries[at].buf.len;
        copies[at] = entries[at];
        copies[at].buf.base = place;
        copies[at].batch = batch;
        memcpy(place, entries[at].buf.base, length_bytes);
        place += length_bytes;
    }
    return copies;
}

/* Hands the first entries to the library and keeps the others. Returns false if memory is short. */
static bool deliver_first_entries(struct rp_guards *guards, struct raft_message *message,
                                  unsigned count)
{
    struct raft_append_entries *rest = &message->append_entries;
    struct raft_message first = *message;
    first.append_entries.entries = copy_entries(rest->entries, count);
    first.append_entries.n_entries = count;
    if (first.append_entries.entries == NULL) {
        return false;
    }
    rest->prev_log_index += count;
    rest->prev_log_term = rest->entries[count - 1].term;
    skip_entries(rest, count);
    deliver_entries_to_libraft(guards, &first);
    return true;
}

static void receive_entries(struct rp_guards *guards, struct raft_message *message)
{
    struct raft_append_entries *request = &message->append_entries;
    if (guards->required_index != 0 && request->leader_commit > guards->required_index &&
        rp_history_of(request->leader_commit) == rp_history_of(guards->required_index)) {
        guards->required_index = request->leader_commit;
    }
    skip_entries_in_snapshot(guards->raft, request);
    while (request->n_entries > 0) {
        const unsigned count = count_until_config_change(request);
        if (request->entries[0].type == RAFT_CHANGE) {
            commit_previous_config_change(guards, message);
        }
        if (count == request->n_entries) {
            break;
        }
        if (!deliver_first_entries(guards, message, count)) { /* out of memory: drop the message */
            rp_guards_drop(message);
            return;
        }
    }
    deliver_entries_to_libraft(guards, message);
}

/* ---- Votes ----------------------------------------------------------------------------------- */

struct raft_server *rp_guards_server(const struct raft *raft, raft_id id)
{
    for (unsigned at = 0; at < raft->configuration.n; at += 1) {
        if (raft->configuration.servers[at].id == id) {
            return &raft->configuration.servers[at];
        }
    }
    return NULL;
}

/* A vote request does not change the configuration, so `seat` stays valid across the call into the library. */
static void receive_vote_request(struct rp_guards *guards, struct raft_message *message)
{
    struct raft *raft = guards->raft;
    struct raft_server *seat = rp_guards_server(raft, raft->id);
    if (seat == NULL || (seat->role == RAFT_VOTER && !is_outdated_sole_voter(guards)) ||
        raft->state != RAFT_FOLLOWER) {
        guards->receive(raft->io, message);
        return;
    }
    if (raft->io->time(raft->io) - guards->leader_heard_at >= raft->election_timeout) {
        message->request_vote.disrupt_leader = true;
    }
    struct raft_request_vote *request = &message->request_vote;
    if (is_only_voter(raft, message->server_id) && raft->configuration_uncommitted_index != 0 &&
        request->last_log_index >= raft->commit_index &&
        request->last_log_index >= raft->configuration_committed_index) {
        request->last_log_index = raft_last_index(raft);
        request->last_log_term = rp_guards_term_of(raft, request->last_log_index);
    }
    const int role = seat->role;
    seat->role = RAFT_VOTER;
    guards->receive(raft->io, message);
    seat->role = role;
}

/* Removes the last server, which was added in memory only. */
static void remove_last_server(struct raft_configuration *members)
{
    members->n -= 1;
    raft_free(members->servers[members->n].address);
}

/* A log may end before the node's own admission. Only Arc's models vote with an empty log, which may be a lost one. */
static bool votes_unlisted(const struct rp_guards *guards)
{
    const struct raft *raft = guards->raft;
    return raft->state == RAFT_FOLLOWER && rp_guards_server(raft, raft->id) == NULL &&
           guards->votes_without_log == (raft->configuration.n == 0);
}

/* The library votes only if its own configuration lists this node. A former member may have the node's real address. */
static void receive_vote_request_unlisted(struct rp_guards *guards, struct raft_message *message)
{
    struct raft *raft = guards->raft;
    if (raft_configuration_add(&raft->configuration, raft->id, "#", RAFT_STANDBY) == 0) {
        receive_vote_request(guards, message);
        remove_last_server(&raft->configuration);
    }
}

/* libraft promotes a member only once it has caught up, but a removal submits the in-memory configuration unchecked. So
 * this marks the member as a voter there, adds a dummy server, and asks libraft to remove the dummy. */
int rp_guards_grant_vote(struct raft *raft, struct raft_change *request, raft_id id,
                         raft_change_cb done)
{
    struct raft_configuration *members = &raft->configuration;
    const raft_id extra_id = UINT64_MAX;
    int status = rp_guards_server(raft, id) == NULL
                     ? RAFT_NOTFOUND
                     : raft_configuration_add(members, extra_id, "#", RAFT_SPARE);
    if (status != 0) {
        return status;
    }
    const int role = rp_guards_server(raft, id)->role;
    rp_guards_server(raft, id)->role = RAFT_VOTER;
    status = raft_remove(raft, request, extra_id, done);
    if (members->servers[members->n - 1].id == extra_id) { /* the change was refused */
        rp_guards_server(raft, id)->role = role;
        remove_last_server(members);
    }
    return status;
}

/* ---- Receiving ------------------------------------------------------------------------------- */

/* Returns the term in which the sender leads, or 0 if the message is not from a leader. */
static raft_term leader_term_of(const struct raft_message *message)
{
    if (message->type == RAFT_APPEND_ENTRIES) {
        return message->append_entries.term;
    }
    return message->type == RAFT_INSTALL_SNAPSHOT ? message->install_snapshot.term : 0;
}

void rp_guards_receive(struct rp_guards *guards, struct raft_message *message)
{
    const struct raft *raft = guards->raft;
    const raft_term leader_term = leader_term_of(message);
    if (leader_term != 0 && leader_term >= raft->current_term) {
        guards->leader_heard_at = raft->io->time(raft->io);
    }
    guards->is_request_outdated =
        (message->type == RAFT_APPEND_ENTRIES || message->type == RAFT_INSTALL_SNAPSHOT) &&
        leader_term < raft->current_term;
    if (raft->state == RAFT_LEADER && leader_term == raft->current_term) {
        rp_guards_drop(message);
        rp_guards_step_down(guards);
    } else if (message->type == RAFT_REQUEST_VOTE && votes_unlisted(guards)) {
        receive_vote_request_unlisted(guards, message);
    } else if (message->type == RAFT_REQUEST_VOTE) {
        receive_vote_request(guards, message);
    } else if (message->type == RAFT_APPEND_ENTRIES) {
        receive_entries(guards, message);
    } else if (message->type == RAFT_INSTALL_SNAPSHOT &&
               (guards->raft->legacy.snapshot_taking || guards->raft->snapshot.installing)) {
        rp_guards_drop(message);
    } else if (message->type != RAFT_REQUEST_VOTE_RESULT || guards->raft->state == RAFT_CANDIDATE) {
        if (message->type == RAFT_APPEND_ENTRIES_RESULT &&
            message->append_entries_result.rejected > 0) {
            guards->sent[sent_slot(guards, message->server_id)].last_index = 0;
        }
        guards->receive(guards->raft->io, message);
    }
    guards->is_request_outdated = false;
}

static bool committed_term_differs(const struct raft *raft, raft_index index, raft_term term)
{
    const raft_term own = index <= raft->commit_index ? rp_guards_term_of(raft, index) : 0;
    return own != 0 && own != term;
}

bool rp_guards_is_contradiction(const struct rp_guards *guards, const struct raft_message *message)
{
    const struct raft *raft = guards->raft;
    const struct raft_append_entries *request = &message->append_entries;
    if (message->type != RAFT_APPEND_ENTRIES || request->term < raft->current_term) {
        return false;
    }
    bool is_found = committed_term_differs(raft, request->prev_log_index, request->prev_log_term);
    for (unsigned at = 0; !is_found && at < request->n_entries; at += 1) {
        is_found = committed_term_differs(raft, request->prev_log_index + 1 + at,
                                          request->entries[at].term);
    }
    return is_found;
}

void rp_guards_drop(struct raft_message *message)
{
    if (message->type == RAFT_APPEND_ENTRIES) {
        skip_entries(&message->append_entries, message->append_entries.n_entries);
    } else if (message->type == RAFT_INSTALL_SNAPSHOT) {
        raft_configuration_close(&message->install_snapshot.conf);
        raft_free(message->install_snapshot.data.base);
    }
}

/* libraft has no call to step down, so it is given a message with a later term, which has that effect. */
void rp_guards_step_down(struct rp_guards *guards)
{
    struct raft *raft = guards->raft;
    struct raft_message message = {
        .type = RAFT_APPEND_ENTRIES_RESULT, .server_id = raft->id, .server_address = raft->address};
    message.append_entries_result.term = raft->current_term + 1;
    guards->receive(raft->io, &message);
}
