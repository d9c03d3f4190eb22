#include "sim/result/reach.h"

#include "fault/catalog.h"
#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/maintenance/reconcile.h"
#include "protocol/membership/peers.h"
#include "protocol/registration/registrar.h"
#include "protocol/replication/fetch_server.h"
#include "protocol/replication/puller.h"
#include "sim/base/json_value.h"

/* ---- Faults ----------------------------------------------------------------------------------- */

size_t sim_reach_fault_place(const char *name)
{
    RP_ASSERT(fault_catalog_count() <= SIM_REACH_FAULT_MAX);
    size_t place = 0;
    for (; place < fault_catalog_count(); place += 1) {
        const char *other = fault_catalog_at(place)->name;
        if (other[0] == name[0] && strcmp(other, name) == 0) {
            break;
        }
    }
    RP_ASSERT(place < fault_catalog_count());
    return place;
}

void sim_reach_fault(struct sim_reach *reach, const char *name)
{
    if (reach != NULL) {
        reach->faults[sim_reach_fault_place(name)] += 1;
    }
}

/* ---- States ----------------------------------------------------------------------------------- */

static void enter(struct sim_reach *reach, enum sim_reach_state state)
{
    reach->states[state] += 1;
    reach->latest = state;
}

/* The state so many places behind the first of its family; nothing beyond the last. */
static void enter_of(struct sim_reach *reach, enum sim_reach_state first, enum sim_reach_state last,
                     uint64_t offset)
{
    if (offset <= (uint64_t)last - (uint64_t)first) {
        enter(reach, (enum sim_reach_state)((uint64_t)first + offset));
    }
}

_Static_assert(SIM_REACH_PEER_DIED - SIM_REACH_PEER_ADDED == RP_PEER_DIED, "order of changes");
_Static_assert(SIM_REACH_ANNOUNCE_STOPPED - SIM_REACH_ANNOUNCE_QUEUED == RP_ANNOUNCE_STOPPED,
               "order of results");
_Static_assert(SIM_REACH_PULL_NO_PEERS - SIM_REACH_PULL_PULLED == RP_PULL_NO_PEERS,
               "order of outcomes");
_Static_assert(SIM_REACH_FETCH_CANCELLED - SIM_REACH_FETCH_OK == RP_FETCH_CANCELLED,
               "order of outcomes");
_Static_assert(SIM_REACH_REGISTER_ABANDONED - SIM_REACH_REGISTER_DONE == RP_REGISTER_ABANDONED,
               "order of outcomes");
_Static_assert(RP_RECONCILE_ENTRY == 0, "order of kinds");

static uint64_t place_of_kind(struct rp_view code)
{
    static const char *const KINDS[] = {"join", "leave", "heartbeat", "fetch", "forward"};
    uint64_t place = 0;
    while (place < 5 && !rp_view_equal(code, rp_view_text(KINDS[place]))) {
        place += 1;
    }
    return place;
}

/* behaviour.md 5.1: what a check's refusal says on the wire, where the release has codes. */
static enum rp_ack_code code_of_refusal(uint64_t refusal)
{
    switch ((enum rp_serve_refusal)refusal) {
    case RP_SERVE_REFUSED_NO_SECRET:
    case RP_SERVE_REFUSED_EXPIRED:
    case RP_SERVE_REFUSED_MAC:
    case RP_SERVE_REFUSED_BINDING:
    case RP_SERVE_REFUSED_REPLAY: return RP_ACK_CODE_AUTH;
    case RP_SERVE_REFUSED_PATH: return RP_ACK_CODE_INVALID_PATH;
    case RP_SERVE_REFUSED_NO_RAFT:
    case RP_SERVE_REFUSED_NO_FSM: return RP_ACK_CODE_RAFT;
    case RP_SERVE_REFUSED_MANIFEST: return RP_ACK_CODE_MANIFEST;
    case RP_SERVE_REFUSED_NO_BACKEND:
    case RP_SERVE_REFUSED_BUSY:
    case RP_SERVE_REFUSED_BACKEND_ERROR: return RP_ACK_CODE_BACKEND;
    case RP_SERVE_REFUSED_NOT_FOUND: return RP_ACK_CODE_NOT_FOUND;
    case RP_SERVE_REFUSED_OFFSET: return RP_ACK_CODE_BAD_OFFSET;
    default: return RP_ACK_CODE_OTHER;
    }
}

static void see_refused(struct sim_reach *reach, const struct rp_observation *seen)
{
    uint64_t kind = place_of_kind(seen->code);
    enter_of(reach, SIM_REACH_REFUSED_JOIN, SIM_REACH_REFUSED_FORWARD, kind);
    if (kind == SIM_REACH_REFUSED_FETCH - SIM_REACH_REFUSED_JOIN) {
        reach->acks_sent[code_of_refusal(seen->value)] += 1;
    }
}

/* A refusal without a code is told from an ok ack by what it says of itself. */
static void see_ack(struct sim_reach *reach, const struct rp_observation *seen)
{
    enum rp_ack_code code = seen->value2 != 0 ? RP_ACK_CODE_NONE : rp_ack_code_parse(seen->code);
    if (seen->value2 == 0 && code == RP_ACK_CODE_NONE) {
        code = RP_ACK_CODE_OTHER;
    }
    reach->acks_received[code] += 1;
}

/* The state that an observation enters depends on one of its fields. With IN_RANGE, `value` counts the states from
 * `if_zero` up to `otherwise`. */
enum field { NO_STATE, ALWAYS, BY_ERROR, BY_VALUE, BY_VALUE2, IN_RANGE };
static const struct {
    enum field field;
    enum sim_reach_state if_zero, otherwise;
} rules[RP_OBSERVATION_KIND_COUNT] = {
    [RP_SEE_APPLIED] = {BY_ERROR, SIM_REACH_LOG_APPLIED, SIM_REACH_LOG_REFUSED},
    [RP_SEE_RESTORED] = {BY_ERROR, SIM_REACH_LOG_RESTORED, SIM_REACH_LOG_RESTORE_REFUSED},
    [RP_SEE_FILE_REGISTERED] = {ALWAYS, .if_zero = SIM_REACH_CALLBACK_REGISTERED},
    [RP_SEE_FILE_DELETED] = {ALWAYS, .if_zero = SIM_REACH_CALLBACK_DELETED},
    [RP_SEE_DIAL] = {BY_VALUE2, SIM_REACH_PULL_DIAL, SIM_REACH_PULL_RESUME},
    [RP_SEE_PUBLISHED] = {BY_ERROR, SIM_REACH_PULL_PUBLISH, SIM_REACH_PULL_PUBLISH_FAILED},
    [RP_SEE_PRESENT] = {ALWAYS, .if_zero = SIM_REACH_JUDGED_PRESENT},
    [RP_SEE_ABSENT] = {BY_VALUE, SIM_REACH_JUDGED_ABSENT, SIM_REACH_JUDGED_DAMAGED},
    [RP_SEE_REMOVED] = {ALWAYS, .if_zero = SIM_REACH_FILE_REMOVED},
    [RP_SEE_SERVE_BEGIN] = {BY_VALUE, SIM_REACH_SERVE_BEGUN, SIM_REACH_SERVE_RESUMED},
    [RP_SEE_SERVE_END] = {BY_ERROR, SIM_REACH_SERVE_ENDED, SIM_REACH_SERVE_BROKEN},
    [RP_SEE_FLUSH_QUEUED] = {BY_ERROR, SIM_REACH_FLUSH_QUEUED, SIM_REACH_FLUSH_REFUSED},
    [RP_SEE_PROPOSED] = {BY_VALUE2, SIM_REACH_PROPOSE_LOCAL, SIM_REACH_PROPOSE_FORWARDED},
    [RP_SEE_BARRIER_BEGIN] = {ALWAYS, .if_zero = SIM_REACH_BARRIER_BEGUN},
    [RP_SEE_BARRIER_END] = {BY_ERROR, SIM_REACH_BARRIER_PASSED, SIM_REACH_BARRIER_FAILED},
    [RP_SEE_WALK_BEGIN] = {ALWAYS, .if_zero = SIM_REACH_WALK_BEGUN},
    [RP_SEE_RESCAN] = {ALWAYS, .if_zero = SIM_REACH_RESCAN},
    [RP_SEE_JOIN_BEGIN] = {ALWAYS, .if_zero = SIM_REACH_JOIN_BEGUN},
    [RP_SEE_JOIN_END] = {BY_ERROR, SIM_REACH_JOIN_DONE, SIM_REACH_JOIN_FAILED},
    [RP_SEE_HEARTBEAT] = {BY_ERROR, SIM_REACH_HEARTBEAT_DONE, SIM_REACH_HEARTBEAT_FAILED},
    [RP_SEE_STARTED] = {ALWAYS, .if_zero = SIM_REACH_LIFE_STARTED},
    [RP_SEE_STOP_BEGIN] = {ALWAYS, .if_zero = SIM_REACH_LIFE_STOPPING},
    [RP_SEE_STOPPED] = {ALWAYS, .if_zero = SIM_REACH_LIFE_STOPPED},
    [RP_SEE_CRASHED] = {ALWAYS, .if_zero = SIM_REACH_LIFE_CRASHED},
    [RP_SEE_RECONCILE_BEGIN] = {BY_VALUE2, SIM_REACH_RECONCILE_DRY, SIM_REACH_RECONCILE_ACT},
    [RP_SEE_RECONCILE_LISTED] = {BY_VALUE2, SIM_REACH_RECONCILE_UNLISTED,
                                 SIM_REACH_RECONCILE_LISTED},
    [RP_SEE_RECONCILE_SWEPT] = {ALWAYS, .if_zero = SIM_REACH_RECONCILE_SWEPT},
    [RP_SEE_RECONCILE_END] = {ALWAYS, .if_zero = SIM_REACH_RECONCILE_ENDED},
    [RP_SEE_COMPACTION] = {ALWAYS, .if_zero = SIM_REACH_COMPACTION},
    [RP_SEE_ANNOUNCED] = {IN_RANGE, SIM_REACH_ANNOUNCE_QUEUED, SIM_REACH_ANNOUNCE_STOPPED},
    [RP_SEE_PULL_END] = {IN_RANGE, SIM_REACH_PULL_PULLED, SIM_REACH_PULL_NO_PEERS},
    [RP_SEE_FETCH_END] = {IN_RANGE, SIM_REACH_FETCH_OK, SIM_REACH_FETCH_CANCELLED},
    [RP_SEE_REGISTER_DONE] = {IN_RANGE, SIM_REACH_REGISTER_DONE, SIM_REACH_REGISTER_ABANDONED},
    [RP_SEE_PEER] = {IN_RANGE, SIM_REACH_PEER_ADDED, SIM_REACH_PEER_DIED},
    [RP_SEE_WALK_END] = {BY_VALUE2, SIM_REACH_WALK_CANCELLED, SIM_REACH_WALK_COMPLETED},
    [RP_SEE_READY] = {BY_VALUE, SIM_REACH_GATE_SHUT, SIM_REACH_GATE_READY},
    [RP_SEE_RECONCILE_DELETE] = {BY_VALUE, SIM_REACH_RECONCILE_ENTRY, SIM_REACH_RECONCILE_FILE},
};

static void apply_rule(struct sim_reach *reach, const struct rp_observation *seen)
{
    const enum field field = rules[seen->kind].field;
    const bool is_set = (field == BY_ERROR && seen->error != 0) ||
                        (field == BY_VALUE && seen->value != 0) ||
                        (field == BY_VALUE2 && seen->value2 != 0);
    if (field == IN_RANGE) {
        enter_of(reach, rules[seen->kind].if_zero, rules[seen->kind].otherwise, seen->value);
    } else if (field != NO_STATE) {
        enter(reach, is_set ? rules[seen->kind].otherwise : rules[seen->kind].if_zero);
    }
}

void sim_reach_observe(struct sim_reach *reach, const struct rp_observation *seen)
{
    apply_rule(reach, seen);
    switch (seen->kind) {
    case RP_SEE_PULL_BEGIN:
        if (seen->value2 == 0) {
            enter(reach, SIM_REACH_PULL_BEGUN);
        }
        break;
    case RP_SEE_ATTEMPT_BEGIN:
        enter(reach, seen->value > 1 ? SIM_REACH_PULL_RETRY : SIM_REACH_PULL_ATTEMPT);
        reach->states[SIM_REACH_PULL_WITHOUT_PEERS] += seen->value2 == 0;
        break;
    case RP_SEE_ACK: see_ack(reach, seen); break;
    case RP_SEE_FETCH_END:
        reach->states[SIM_REACH_FETCH_TIMED_OUT] += seen->error == RP_ERR_TIMEOUT;
        break;
    case RP_SEE_REQUEST_ACCEPTED:
        enter_of(reach, SIM_REACH_ACCEPTED_JOIN, SIM_REACH_ACCEPTED_FORWARD,
                 place_of_kind(seen->code));
        break;
    case RP_SEE_REQUEST_REFUSED: see_refused(reach, seen); break;
    case RP_SEE_SERVE_BEGIN: reach->acks_sent[RP_ACK_CODE_NONE] += 1; break;
    case RP_SEE_PROPOSE_END: reach->states[SIM_REACH_PROPOSE_FAILED] += seen->error != 0; break;
    case RP_SEE_LEADER:
        enter(reach, seen->value2 != 0  ? SIM_REACH_ROLE_LEADS
                     : seen->value != 0 ? SIM_REACH_ROLE_FOLLOWS
                                        : SIM_REACH_ROLE_LEADERLESS);
        break;
    default: break;
    }
}

/* ---- Rows ------------------------------------------------------------------------------------- */

static const struct {
    const char *name;
    size_t offset;    /* of the group's counts in struct sim_reach */
    size_t row_count; /* The catalog knows that of the faults. */
    uint64_t floor;
} groups[SIM_REACH_GROUP_COUNT] = {
    [SIM_REACH_CHECKERS] = {"checked", offsetof(struct sim_reach, checked), SIM_PROPERTY_COUNT, 40},
    [SIM_REACH_FAULTS] = {"faults", offsetof(struct sim_reach, faults), 0, 10},
    [SIM_REACH_STATES] = {"states", offsetof(struct sim_reach, states), SIM_REACH_STATE_COUNT, 10},
    [SIM_REACH_ACKS_SENT] = {"acks_sent", offsetof(struct sim_reach, acks_sent), RP_ACK_CODE_COUNT,
                             10},
    [SIM_REACH_ACKS_RECEIVED] = {"acks_received", offsetof(struct sim_reach, acks_received),
                                 RP_ACK_CODE_COUNT, 10},
};

const char *sim_reach_group_name(enum sim_reach_group group)
{
    RP_ASSERT((unsigned)group < SIM_REACH_GROUP_COUNT);
    return groups[group].name;
}

size_t sim_reach_row_count(enum sim_reach_group group)
{
    return group == SIM_REACH_FAULTS ? fault_catalog_count() : groups[group].row_count;
}

const char *sim_reach_row_name(enum sim_reach_group group, size_t row)
{
#define SIM_REACH_STATE_TEXT(name, text) [name] = text,
    static const char *const states[] = {SIM_REACH_STATE_TABLE(SIM_REACH_STATE_TEXT)};
#undef SIM_REACH_STATE_TEXT
    RP_ASSERT(row < sim_reach_row_count(group));
    switch (group) {
    case SIM_REACH_CHECKERS: return sim_property_name((enum sim_property)row);
    case SIM_REACH_FAULTS: return fault_catalog_at(row)->name;
    case SIM_REACH_STATES: return states[row];
    default: return row == RP_ACK_CODE_NONE ? "ok" : rp_ack_code_name((enum rp_ack_code)row);
    }
}

uint64_t sim_reach_row_count_of(const struct sim_reach *reach, enum sim_reach_group group,
                                size_t row)
{
    RP_ASSERT(row < sim_reach_row_count(group));
    const uint64_t *counts = (const void *)((const char *)reach + groups[group].offset);
    return counts[row];
}

json_t *sim_reach_json(const struct sim_reach *reach)
{
    json_t *object = json_object();
    for (enum sim_reach_group group = 0; group < SIM_REACH_GROUP_COUNT; group++) {
        json_t *rows = json_object();
        for (size_t row = 0; row < sim_reach_row_count(group); row++) {
            const uint64_t count = sim_reach_row_count_of(reach, group, row);
            if (count != 0) {
                json_object_set_new(rows, sim_reach_row_name(group, row), sim_json_count(count));
            }
        }
        json_object_set_new(object, groups[group].name, rows);
    }
    return object;
}

void sim_reach_add(struct sim_reach *reach, const json_t *object)
{
    for (enum sim_reach_group group = 0; group < SIM_REACH_GROUP_COUNT; group++) {
        const json_t *rows = json_object_get(object, groups[group].name);
        uint64_t *counts = (void *)((char *)reach + groups[group].offset);
        for (size_t row = 0; row < sim_reach_row_count(group); row++) {
            counts[row] += sim_json_get_count(rows, sim_reach_row_name(group, row));
        }
    }
}

/* ---- Floors ----------------------------------------------------------------------------------- */

/* What only a defect asks for, and what no release sends: no sweep can promise it. A sweep has older
 * releases in it, as the matrix runs them; disk.no_append acts on those alone, which append. */
static bool is_unpromised(enum sim_reach_group group, size_t row)
{
    switch (group) {
    case SIM_REACH_STATES:
        return row == SIM_REACH_LOG_RESTORE_REFUSED || row == SIM_REACH_PULL_DROPPED ||
               row == SIM_REACH_REGISTER_REFUSED;
    case SIM_REACH_ACKS_SENT:
        return row == RP_ACK_CODE_RAFT || row == RP_ACK_CODE_OTHER ||
               row == RP_ACK_CODE_INVALID_PATH;
    case SIM_REACH_ACKS_RECEIVED: return row == RP_ACK_CODE_RAFT || row == RP_ACK_CODE_INVALID_PATH;
    case SIM_REACH_CHECKERS: return row == SIM_PROP_SAME_SEED_SAME_TRACE;
    case SIM_REACH_FAULTS:
    case SIM_REACH_GROUP_COUNT: break;
    }
    return false;
}

uint64_t sim_reach_row_floor(enum sim_reach_group group, size_t row)
{
    RP_ASSERT(row < sim_reach_row_count(group));
    return is_unpromised(group, row) ? 0 : groups[group].floor;
}
