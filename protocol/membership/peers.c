#include "protocol/membership/peers.h"

#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/base/table.h"
#include "protocol/limits.h"

#define NOT_LISTED            UINT16_MAX
#define DEAD_THRESHOLD_FACTOR 2

/* Peers that are asked for often are kept on lists, so that nobody has to look at all. */
enum list_kind {
    LIST_HEALTHY,   /* healthy others with an address */
    LIST_STRANGERS, /* see rp_peers_strangers */
    LIST_COUNT
};
_Static_assert(RP_PEER_COUNT_MAX <= NOT_LISTED, "a place on a list fits its type");

struct slot {
    struct rp_peer peer;
    uint16_t places[LIST_COUNT]; /* on each list, or NOT_LISTED */
    bool has_left;               /* in this life, as it said itself or the node table does */
    uint8_t texts[];             /* id, address and role */
};

/* In no meaningful but a repeatable order. */
struct list {
    size_t count;
    struct slot *slots[RP_PEER_COUNT_MAX];
};

struct rp_peers {
    struct rp_table by_id;   /* of struct slot, owned */
    uint64_t accepted_count; /* connections: rp_peers_accepted */
    uint64_t heard_count;    /* heartbeats of peers that were known */
    uint64_t born_count, version;
    const struct rp_alloc *alloc; /* borrowed */
    struct rp_peer_events events;
    /* The last question of rp_peers_get_by_raft_id and its answer, while that holds; else 0 and NULL. */
    uint64_t asked_raft_id;
    const struct rp_peer *raft_id_holder;
    struct rp_view self_id; /* first_id, or borrowed */
    struct list lists[LIST_COUNT];
    uint8_t first_id[];
};

static const char *const STATE_NAMES[] = {
    [RP_PEER_UNKNOWN] = "unknown", [RP_PEER_HEALTHY] = "healthy", [RP_PEER_UNHEALTHY] = "unhealthy",
    [RP_PEER_DEAD] = "dead",       [RP_PEER_JOINING] = "joining", [RP_PEER_LEAVING] = "leaving",
    [RP_PEER_OTHER] = "other",
};

const char *rp_peer_state_name(enum rp_peer_state state)
{
    RP_ASSERT(state <= RP_PEER_OTHER);
    return STATE_NAMES[state];
}

enum rp_peer_state rp_peer_state_parse(struct rp_view text)
{
    for (int state = 0; state < RP_PEER_OTHER; state += 1) {
        if (rp_view_is(text, STATE_NAMES[state])) {
            return (enum rp_peer_state)state;
        }
    }
    return RP_PEER_OTHER;
}

/* ---- Life ------------------------------------------------------------------------------------ */

int rp_peers_new(struct rp_view self_id, const struct rp_alloc *alloc,
                 const struct rp_peer_events *events, struct rp_peers **peers_out)
{
    *peers_out = NULL;
    if (self_id.length_bytes == 0) {
        return RP_ERR_INVALID;
    }
    struct rp_peers *peers = rp_allocate_zeroed(alloc, sizeof *peers + self_id.length_bytes);
    if (peers == NULL) {
        return RP_ERR_NOMEM;
    }
    peers->alloc = alloc;
    if (events != NULL) {
        peers->events = *events;
    }
    rp_table_init(&peers->by_id, alloc);
    memcpy(peers->first_id, self_id.bytes, self_id.length_bytes);
    peers->self_id = rp_view_make(peers->first_id, self_id.length_bytes);
    *peers_out = peers;
    return 0;
}

void rp_peers_free(struct rp_peers *peers)
{
    size_t cursor = 0;
    if (peers == NULL) {
        return;
    }
    for (void *slot; (slot = rp_table_next(&peers->by_id, &cursor)) != NULL;) {
        rp_release(peers->alloc, slot);
    }
    rp_table_clear(&peers->by_id);
    rp_release(peers->alloc, peers);
}

static void tell(const struct rp_peers *peers, const struct slot *slot, enum rp_peer_change change)
{
    if (peers->events.changed != NULL) {
        peers->events.changed(peers->events.context, &slot->peer, change);
    }
}

static struct slot *slot_of(const struct rp_peers *peers, struct rp_view id)
{
    return rp_table_get(&peers->by_id, id);
}

/* ---- State ----------------------------------------------------------------------------------- */

static void set_listed(struct rp_peers *peers, enum list_kind kind, struct slot *slot,
                       bool is_listed)
{
    struct list *list = &peers->lists[kind];
    uint16_t place = slot->places[kind];
    if (is_listed && place == NOT_LISTED) {
        RP_ASSERT(list->count < RP_PEER_COUNT_MAX);
        slot->places[kind] = (uint16_t)list->count;
        list->slots[list->count] = slot;
        list->count += 1;
    } else if (!is_listed && place != NOT_LISTED) {
        list->count -= 1;
        list->slots[place] = list->slots[list->count];
        list->slots[place]->places[kind] = place;
        slot->places[kind] = NOT_LISTED;
    }
}

static void unlist(struct rp_peers *peers, struct slot *slot)
{
    set_listed(peers, LIST_HEALTHY, slot, false);
    set_listed(peers, LIST_STRANGERS, slot, false);
}

/* After each change of what is read here. */
static void update_lists(struct rp_peers *peers, struct slot *slot)
{
    const struct rp_peer *peer = &slot->peer;
    bool may_be_dialled = !peer->is_self && peer->address.length_bytes != 0;
    bool is_stranger = !peer->is_reached && !peer->is_greeted && peer->state != RP_PEER_LEAVING;
    set_listed(peers, LIST_HEALTHY, slot, may_be_dialled && peer->state == RP_PEER_HEALTHY);
    set_listed(peers, LIST_STRANGERS, slot, may_be_dialled && is_stranger);
}

static void set_state_text(struct rp_peers *peers, struct slot *slot, struct rp_view text)
{
    size_t length = text.length_bytes;
    length = length > RP_PEER_STATE_TEXT_MAX ? RP_PEER_STATE_TEXT_MAX : length;
    slot->peer.state = rp_peer_state_parse(text);
    rp_view_copy(slot->peer.state_text, rp_view_make(text.bytes, length));
    slot->peer.state_text[length] = '\0';
    update_lists(peers, slot);
}

static void set_state(struct rp_peers *peers, struct slot *slot, enum rp_peer_state state)
{
    set_state_text(peers, slot, rp_view_text(STATE_NAMES[state]));
}

static void set_self(struct rp_peers *peers, bool is_self)
{
    struct slot *slot = slot_of(peers, peers->self_id);
    if (slot != NULL) {
        slot->peer.is_self = is_self;
        update_lists(peers, slot);
    }
}

void rp_peers_rename_self(struct rp_peers *peers, struct rp_view self_id)
{
    RP_ASSERT(self_id.length_bytes != 0);
    set_self(peers, false);
    peers->self_id = self_id;
    set_self(peers, true);
    peers->version += 1;
}

/* ---- Registering ----------------------------------------------------------------------------- */

static struct slot *make_slot(const struct rp_peers *peers, const struct rp_peer_record *record)
{
    size_t texts_bytes =
        record->id.length_bytes + record->role.length_bytes + record->address.length_bytes;
    struct slot *slot = rp_allocate_zeroed(peers->alloc, sizeof *slot + texts_bytes);
    if (slot == NULL) {
        return NULL;
    }
    slot->places[LIST_HEALTHY] = slot->places[LIST_STRANGERS] = NOT_LISTED;
    uint8_t *at = slot->texts;
    slot->peer.id = rp_view_place(&at, record->id);
    slot->peer.address = rp_view_place(&at, record->address);
    slot->peer.role = rp_view_place(&at, record->role);
    slot->peer.raft_id = record->raft_id;
    slot->peer.recorded_index = record->recorded_index;
    slot->peer.joined_unix_s = record->joined_unix_s;
    slot->peer.is_bound_fetch = record->is_bound_fetch;
    slot->peer.unfitness = record->unfitness;
    slot->peer.forward_connection = peers->accepted_count + 1;
    slot->peer.is_self = rp_view_equal(record->id, peers->self_id);
    return slot;
}

static bool is_same_life(const struct rp_peer *left, const struct rp_peer *right)
{
    return left->joined_unix_s == right->joined_unix_s && left->raft_id == right->raft_id &&
           rp_view_equal(left->address, right->address);
}

/* The record comes or goes. */
static void forget_holder(struct rp_peers *peers, const struct slot *slot)
{
    if (slot->peer.raft_id == peers->asked_raft_id) {
        peers->asked_raft_id = 0;
        peers->raft_id_holder = NULL;
    }
}

int rp_peers_register(struct rp_peers *peers, const struct rp_peer_record *record)
{
    if (record->id.length_bytes == 0) {
        return RP_ERR_INVALID;
    }
    struct slot *former = slot_of(peers, record->id);
    if (former == NULL && rp_table_count(&peers->by_id) >= RP_PEER_COUNT_MAX) {
        return RP_ERR_FULL;
    }
    struct slot *slot = make_slot(peers, record);
    if (slot == NULL) {
        return RP_ERR_NOMEM;
    }
    int error = rp_table_put(&peers->by_id, slot->peer.id, slot, NULL);
    if (error != 0) {
        rp_release(peers->alloc, slot);
        return error;
    }
    peers->version += 1;
    forget_holder(peers, slot);
    enum rp_peer_change change = RP_PEER_ADDED;
    if (former != NULL) {
        bool has_moved = !rp_view_equal(former->peer.address, slot->peer.address);
        /* Two joins may have the same timestamp, but not the same index. */
        bool is_restarted =
            !is_same_life(&former->peer, &slot->peer) ||
            (former->peer.is_leave_marked && former->peer.recorded_index != record->recorded_index);
        change = is_restarted ? RP_PEER_RESTARTED : RP_PEER_REPLACED;
        slot->peer.born_sequence = former->peer.born_sequence;
        slot->peer.process = former->peer.process; /* The answer may precede the record. */
        slot->peer.order = former->peer.order;
        slot->peer.unfit_check_count = former->peer.unfit_check_count;
        slot->peer.former_raft_id = former->peer.raft_id != slot->peer.raft_id
                                        ? former->peer.raft_id
                                        : former->peer.former_raft_id;
        slot->peer.is_reached = former->peer.is_reached && !has_moved;
        slot->peer.is_near = former->peer.is_near && !has_moved;
        if (record->keeps_heartbeat && !has_moved && former->peer.raft_id == record->raft_id) {
            slot->peer.has_heartbeat = former->peer.has_heartbeat;
            slot->peer.last_heartbeat_ns = former->peer.last_heartbeat_ns;
        }
        if (!is_restarted) {
            slot->peer.forward_connection = former->peer.forward_connection;
            slot->peer.is_greeted = former->peer.is_greeted;
            slot->peer.unfitness = former->peer.unfitness;
            slot->peer.left_unix_s = former->peer.left_unix_s;
            slot->peer.is_leave_marked = former->peer.is_leave_marked;
            slot->has_left = former->has_left;
            slot->peer.source = former->peer.source;
        }
        forget_holder(peers, former);
        unlist(peers, former);
    } else {
        peers->born_count += 1;
        slot->peer.born_sequence = peers->born_count;
    }
    /* A new record of a process that has left or failed, as after a change of its role, does not bring it back. */
    const enum rp_peer_state state = former != NULL ? former->peer.state : RP_PEER_HEALTHY;
    const bool has_failed = record->keeps_heartbeat && change == RP_PEER_REPLACED &&
                            (state == RP_PEER_UNHEALTHY || state == RP_PEER_DEAD);
    const bool is_away = has_failed || (slot->has_left && state == RP_PEER_LEAVING);
    set_state_text(peers, slot, is_away ? rp_view_text(STATE_NAMES[state]) : record->state);
    /* Last: the record's views may lie in the former one. */
    rp_release(peers->alloc, former);
    tell(peers, slot, change);
    return 0;
}

bool rp_peers_remove(struct rp_peers *peers, struct rp_view id)
{
    struct slot *slot = rp_table_remove(&peers->by_id, id);
    if (slot == NULL) {
        return false;
    }
    peers->version += 1;
    forget_holder(peers, slot);
    unlist(peers, slot);
    tell(peers, slot, RP_PEER_REMOVED);
    rp_release(peers->alloc, slot);
    return true;
}

/* ---- Health ---------------------------------------------------------------------------------- */

bool rp_peers_heartbeat(struct rp_peers *peers, struct rp_view id, struct rp_view state,
                        rp_time_ns now_ns)
{
    struct slot *slot = slot_of(peers, id);
    if (slot == NULL) {
        return false;
    }
    enum rp_peer_state former = slot->peer.state;
    peers->heard_count += 1;
    slot->peer.has_heartbeat = true;
    slot->peer.is_reached = true;
    slot->peer.last_heartbeat_ns = now_ns;
    slot->peer.failed_check_count = 0;
    if (former == RP_PEER_HEALTHY && rp_view_is(state, STATE_NAMES[RP_PEER_HEALTHY])) {
        update_lists(peers, slot);
        return true; /* nearly every heartbeat: no text to keep, nothing to tell */
    }
    set_state_text(peers, slot, state);
    if (slot->peer.state != former) {
        bool is_healthy = slot->peer.state == RP_PEER_HEALTHY;
        tell(peers, slot, is_healthy ? RP_PEER_RECOVERED : RP_PEER_REPORTED);
    }
    return true;
}

void rp_peers_gone(struct rp_peers *peers, struct rp_view id)
{
    struct slot *slot = slot_of(peers, id);
    if (slot == NULL) {
        return;
    }
    slot->has_left = true;
    if (slot->peer.state != RP_PEER_LEAVING) {
        set_state(peers, slot, RP_PEER_LEAVING);
        tell(peers, slot, RP_PEER_REPORTED);
    }
}

uint64_t rp_peers_heard_count(const struct rp_peers *peers)
{
    return peers->heard_count;
}

void rp_peers_accepted(struct rp_peers *peers, uint64_t connection)
{
    peers->accepted_count = connection;
}

void rp_peers_forwarded(struct rp_peers *peers, struct rp_view id, uint64_t connection)
{
    struct slot *slot = slot_of(peers, id);
    if (slot != NULL) {
        slot->peer.forward_connection = connection;
    }
}

void rp_peers_reached(struct rp_peers *peers, struct rp_view id, struct rp_view address,
                      bool is_reached)
{
    struct slot *slot = slot_of(peers, id);
    if (slot != NULL && rp_view_equal(slot->peer.address, address)) {
        slot->peer.is_reached = is_reached;
        update_lists(peers, slot);
    }
}

void rp_peers_set_refusing(struct rp_peers *peers, struct rp_view id, bool is_refusing)
{
    struct slot *slot = slot_of(peers, id);
    if (slot != NULL) {
        slot->peer.is_refusing = is_refusing;
    }
}

void rp_peers_located(struct rp_peers *peers, struct rp_view id, struct rp_view address,
                      bool is_near)
{
    struct slot *slot = slot_of(peers, id);
    if (slot != NULL && rp_view_equal(slot->peer.address, address)) {
        slot->peer.is_near = is_near;
    }
}

void rp_peers_set_fitness(struct rp_peers *peers, struct rp_view id, bool is_unwritable,
                          uint64_t unfitness, uint64_t connection)
{
    struct slot *slot = slot_of(peers, id);
    if (slot != NULL && connection >= slot->peer.heartbeat_connection) {
        slot->peer.heartbeat_connection = connection;
        slot->peer.is_unwritable = is_unwritable;
        slot->peer.unfitness = is_unwritable || unfitness > RP_UNFIT_REFUSING
                                   ? RP_UNFIT_REFUSING
                                   : (enum rp_unfitness)unfitness;
        if (slot->peer.unfitness == RP_FIT) {
            slot->peer.unfit_check_count = 0;
        }
    }
}

void rp_peers_greeted(struct rp_peers *peers, struct rp_view id)
{
    struct slot *slot = slot_of(peers, id);
    if (slot != NULL) {
        slot->peer.is_greeted = true;
        update_lists(peers, slot);
    }
}

void rp_peers_set_process(struct rp_peers *peers, struct rp_view id, uint64_t process)
{
    struct slot *slot = slot_of(peers, id);
    if (slot != NULL) {
        slot->peer.process = process;
    }
}

void rp_peers_heard_by_leader(struct rp_peers *peers, struct rp_view id, rp_time_ns now_ns)
{
    struct slot *slot = slot_of(peers, id);
    if (slot != NULL) {
        slot->peer.heard_by_leader_ns = now_ns;
    }
}

struct rp_request_order *rp_peers_order(struct rp_peers *peers, struct rp_view id)
{
    struct slot *slot = slot_of(peers, id);
    return slot == NULL ? NULL : &slot->peer.order;
}

struct rp_peer_source *rp_peers_source(struct rp_peers *peers, struct rp_view id)
{
    struct slot *slot = slot_of(peers, id);
    return slot == NULL ? NULL : &slot->peer.source;
}

/* A node that said it leaves is believed until it joins again or speaks up itself. */
static void pass_check(struct rp_peers *peers, struct slot *slot)
{
    slot->peer.failed_check_count = 0;
    if (slot->peer.state != RP_PEER_HEALTHY && slot->peer.state != RP_PEER_JOINING &&
        slot->peer.state != RP_PEER_LEAVING) {
        set_state(peers, slot, RP_PEER_HEALTHY);
        tell(peers, slot, RP_PEER_RECOVERED);
    }
}

/* Silence for long means that a peer is dead, unless it said goodbye. */
static void fail_check(struct rp_peers *peers, struct slot *slot, uint32_t threshold)
{
    enum rp_peer_state end = slot->has_left ? RP_PEER_LEAVING : RP_PEER_DEAD;
    uint64_t failed = slot->peer.failed_check_count;
    failed += failed < UINT32_MAX;
    slot->peer.failed_check_count = (uint32_t)failed;
    if (failed >= threshold && slot->peer.state == RP_PEER_HEALTHY) {
        set_state(peers, slot, RP_PEER_UNHEALTHY);
        tell(peers, slot, RP_PEER_FAILED);
    } else if (failed >= (uint64_t)threshold * DEAD_THRESHOLD_FACTOR && slot->peer.state != end) {
        set_state(peers, slot, end);
        tell(peers, slot, end == RP_PEER_DEAD ? RP_PEER_DIED : RP_PEER_REPORTED);
    }
}

void rp_peers_check(struct rp_peers *peers, rp_time_ns now_ns, rp_time_ns interval_ns,
                    uint32_t threshold)
{
    size_t cursor = 0;
    for (struct slot *slot; (slot = rp_table_next(&peers->by_id, &cursor)) != NULL;) {
        const struct rp_peer *peer = &slot->peer;
        slot->peer.unfit_check_count += peer->unfitness != RP_FIT && peer->state == RP_PEER_HEALTHY;
        if (peer->is_self) {
            continue;
        }
        if (peer->has_heartbeat &&
            now_ns - peer->last_heartbeat_ns < RP_HEARTBEAT_INTERVALS * interval_ns) {
            pass_check(peers, slot);
        } else {
            fail_check(peers, slot, threshold);
        }
    }
}

/* ---- Looking --------------------------------------------------------------------------------- */

void rp_peers_left(struct rp_peers *peers, struct rp_view id, int64_t signed_unix_s, bool is_marked)
{
    struct slot *slot = slot_of(peers, id);
    if (slot != NULL) {
        slot->peer.left_unix_s = signed_unix_s;
        slot->peer.is_leave_marked = is_marked;
        slot->has_left = true;
    }
}

const struct rp_peer *rp_peers_get(const struct rp_peers *peers, struct rp_view id)
{
    const struct slot *slot = slot_of(peers, id);
    return slot == NULL ? NULL : &slot->peer;
}

/* By the log, which has one order. The joiners' clocks differ by minutes, and count only where no log told
 * of them. */
static bool is_later(const struct rp_peer *left, const struct rp_peer *right)
{
    if (left->recorded_index != right->recorded_index) {
        return left->recorded_index > right->recorded_index;
    }
    return left->joined_unix_s != right->joined_unix_s ? left->joined_unix_s > right->joined_unix_s
                                                       : left->born_sequence > right->born_sequence;
}

/* A pod that came back under another name on the same folder has the raft id of its predecessor, which
 * is a member as long as nobody takes it out. Only the last that joined with it runs. */
static const struct rp_peer *find_by_raft_id(const struct rp_peers *peers, uint64_t raft_id)
{
    const struct rp_peer *found = NULL;
    size_t cursor = 0;
    for (const struct rp_peer *peer; (peer = rp_peers_next(peers, &cursor)) != NULL;) {
        if (raft_id != 0 && peer->raft_id == raft_id && (found == NULL || is_later(peer, found))) {
            found = peer;
        }
    }
    return found;
}

const struct rp_peer *rp_peers_get_by_raft_id(struct rp_peers *peers, uint64_t raft_id)
{
    if (raft_id != peers->asked_raft_id) {
        peers->asked_raft_id = raft_id;
        peers->raft_id_holder = find_by_raft_id(peers, raft_id);
    }
    return peers->raft_id_holder;
}

uint64_t rp_peers_version(const struct rp_peers *peers)
{
    return peers->version;
}

const struct rp_peer *rp_peers_next(const struct rp_peers *peers, size_t *cursor)
{
    const struct slot *slot = rp_table_next(&peers->by_id, cursor);
    return slot == NULL ? NULL : &slot->peer;
}

static int compare_births(const void *left, const void *right)
{
    uint64_t left_born = (*(const struct rp_peer *const *)left)->born_sequence;
    uint64_t right_born = (*(const struct rp_peer *const *)right)->born_sequence;
    return (left_born > right_born) - (left_born < right_born);
}

size_t rp_peers_strangers(const struct rp_peers *peers,
                          const struct rp_peer *strangers_out[RP_PEER_COUNT_MAX])
{
    const struct list *list = &peers->lists[LIST_STRANGERS];
    for (size_t index = 0; index < list->count; index += 1) {
        strangers_out[index] = &list->slots[index]->peer;
    }
    qsort(strangers_out, list->count, sizeof(const struct rp_peer *), compare_births);
    return list->count;
}

size_t rp_peers_count(const struct rp_peers *peers)
{
    return rp_table_count(&peers->by_id);
}

bool rp_peers_has_two_healthy(const struct rp_peers *peers)
{
    size_t cursor = 0, count = 0;
    for (const struct rp_peer *peer; count < 2 && (peer = rp_peers_next(peers, &cursor)) != NULL;) {
        count += peer->state == RP_PEER_HEALTHY;
    }
    return count == 2;
}

size_t rp_peers_role_count(const struct rp_peers *peers, struct rp_view role)
{
    size_t cursor = 0, count = 0;
    for (const struct rp_peer *peer; (peer = rp_peers_next(peers, &cursor)) != NULL;) {
        count += rp_view_equal(peer->role, role);
    }
    return count;
}

/* ---- Candidates ------------------------------------------------------------------------------ */

/* The list in the making, and a set of its addresses, at most half full. */
#define ADDRESS_SLOTS_MAX (2 * (RP_PEER_COUNT_MAX + 1))

struct candidate_list {
    const struct rp_candidate_query *query;
    bool prefers_responsive;
    /* A request names its addressee, and another node at that address refuses it. So each name is a candidate. */
    bool is_asked_by_name;
    const struct rp_peer **candidates;
    size_t count;
    size_t max;
    uint16_t *by_address; /* 1 + index into candidates, 0 empty */
    size_t slot_count;
};

#define NOT_LATE       0
#define LATE_UNREACHED 1

/* Who is asked after the others, and in which order: lower is earlier.
 * - Never reached at its present address: a fresh node does not spend a dial time-out on each file of an
 *   origin that is gone.
 * - Stalled a while ago: by when. One silent peer would else hold a worker once for each file. */
static rp_time_ns lateness(const struct candidate_list *list, const struct rp_peer *peer)
{
    if (!list->prefers_responsive) {
        return NOT_LATE;
    }
    if (peer->source.stalled_ns != 0 &&
        list->query->now_ns - peer->source.stalled_ns < RP_STALLED_NS) {
        return LATE_UNREACHED + peer->source.stalled_ns;
    }
    return peer->is_reached ? NOT_LATE : LATE_UNREACHED;
}

static void add_candidate(struct candidate_list *list, const struct rp_peer *peer)
{
    size_t slot = (size_t)((rp_table_hash(peer->address) >> 32) * list->slot_count >> 32);
    while (list->by_address[slot] != 0) {
        if (!list->is_asked_by_name &&
            rp_view_equal(list->candidates[list->by_address[slot] - 1]->address, peer->address)) {
            return;
        }
        slot = slot + 1 == list->slot_count ? 0 : slot + 1;
    }
    if (list->count < list->max) {
        list->candidates[list->count] = peer;
        list->count += 1;
        list->by_address[slot] = (uint16_t)list->count;
    }
}

/* The origin when the release would ask it now, else NULL. behaviour.md 9.1 */
static const struct rp_peer *askable_origin(const struct rp_peers *peers,
                                            const struct rp_traits *traits, struct rp_view id)
{
    const struct rp_peer *origin = id.length_bytes == 0 ? NULL : rp_peers_get(peers, id);
    if (origin == NULL || origin->is_self || origin->address.length_bytes == 0) {
        return NULL;
    }
    bool has_to_be_healthy = traits->candidates == RP_CANDIDATES_ORIGIN_IF_HEALTHY;
    return has_to_be_healthy && origin->state != RP_PEER_HEALTHY ? NULL : origin;
}

/* One step of a well-mixed counter; enough for an order, and the same on every machine. */
static uint64_t next_draw(uint64_t *key)
{
    *key += UINT64_C(0x9e3779b97f4a7c15);
    uint64_t draw = (*key ^ (*key >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
    draw = (draw ^ (draw >> 27)) * UINT64_C(0x94d049bb133111eb);
    return draw ^ (draw >> 31);
}

/* A number below `bound`, which is at most RP_PEER_COUNT_MAX, from the upper half of a draw. */
static size_t draw_below(uint64_t *key, size_t bound)
{
    return (size_t)((next_draw(key) >> 32) * bound >> 32);
}

/* The healthy peers, while they are put in order. */
struct candidate_draw {
    struct candidate_list *list;
    const struct rp_peer *origin; /* or NULL */
    uint64_t key;
    const struct slot *slots[RP_PEER_COUNT_MAX]; /* those of our own zone come first */
    size_t near_count, count;
    const struct rp_peer *late[RP_PEER_COUNT_MAX]; /* sorted by `lateness` */
    rp_time_ns lateness[RP_PEER_COUNT_MAX];
    size_t late_count;
};

/* Late peers of equal lateness stay as they came. Only the few that stalled lately are ever passed over: each of them
 * cost a worker a time-out. */
static void add_or_put_off(struct candidate_draw *draw, const struct rp_peer *peer)
{
    rp_time_ns late_by = lateness(draw->list, peer);
    if (late_by == NOT_LATE) {
        add_candidate(draw->list, peer);
        return;
    }
    size_t place = draw->late_count++;
    for (; place > 0 && draw->lateness[place - 1] > late_by; place -= 1) {
        draw->late[place] = draw->late[place - 1];
        draw->lateness[place] = draw->lateness[place - 1];
    }
    draw->late[place] = peer;
    draw->lateness[place] = late_by;
}

static void order_by_zone(struct candidate_draw *draw, const struct list *healthy)
{
    draw->near_count = 0;
    draw->count = healthy->count;
    for (size_t index = 0; index < draw->count; index += 1) {
        const struct slot *slot = healthy->slots[index];
        draw->slots[index] = slot;
        if (draw->list->prefers_responsive && slot->peer.is_near) {
            draw->slots[index] = draw->slots[draw->near_count];
            draw->slots[draw->near_count++] = slot;
        }
    }
}

/* Those from `begin` on and before `end`, but the origin, drawn one after another. */
static void add_drawn(struct candidate_draw *draw, size_t begin, size_t end)
{
    const struct slot **slots = draw->slots;
    for (size_t index = begin; index < end && draw->list->count < draw->list->max; index += 1) {
        size_t drawn = index + draw_below(&draw->key, end - index);
        const struct slot *slot = slots[drawn];
        slots[drawn] = slots[index];
        if (&slot->peer != draw->origin) {
            add_or_put_off(draw, &slot->peer);
        }
    }
}

/* behaviour.md 9.1: the origin, our own zone, the others; who is late waits for the end. */
static void add_healthy(const struct rp_peers *peers, const struct rp_peer *origin,
                        struct candidate_list *list)
{
    struct candidate_draw draw;
    draw.list = list;
    draw.late_count = 0;
    draw.origin = origin;
    draw.key = list->query->shuffle_key;
    order_by_zone(&draw, &peers->lists[LIST_HEALTHY]);
    if (origin != NULL) {
        add_or_put_off(&draw, origin);
    }
    add_drawn(&draw, 0, draw.near_count);
    add_drawn(&draw, draw.near_count, draw.count);
    for (size_t index = 0; index < draw.late_count; index += 1) {
        add_candidate(list, draw.late[index]);
    }
}

size_t rp_peers_candidates(const struct rp_peers *peers, const struct rp_traits *traits,
                           const struct rp_candidate_query *query,
                           const struct rp_peer **candidates_out, size_t max)
{
    uint16_t by_address[ADDRESS_SLOTS_MAX];
    struct candidate_list list = {
        .query = query,
        .prefers_responsive = traits->unresponsive_peers == RP_UNRESPONSIVE_ASKED_LAST,
        .is_asked_by_name = traits->fetch_binding != RP_FETCH_BINDING_NONE,
        .candidates = candidates_out,
        .max = max,
        .by_address = by_address,
        .slot_count = 2 * (peers->lists[LIST_HEALTHY].count + 1), /* and the origin */
    };
    memset(by_address, 0, list.slot_count * sizeof *by_address);
    const struct rp_peer *origin = askable_origin(peers, traits, query->origin_node_id);
    if (traits->candidates != RP_CANDIDATES_ORIGIN) {
        add_healthy(peers, origin, &list);
    } else if (origin != NULL) {
        add_candidate(&list, origin);
    }
    return list.count;
}
