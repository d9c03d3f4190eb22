#include "protocol/raft/message_guard.h"

#include "protocol/raft/id_rows.h"
#include "protocol/raft/message.h"

static size_t find_peer_row_index(const struct rp_raft_guard *guard, uint64_t raft_id)
{
    return rp_id_rows_place(guard->rows, sizeof *guard->rows, guard->count, raft_id, guard->latest);
}

static struct rp_raft_guard_peer *find_or_add_peer(struct rp_raft_guard *guard, uint64_t raft_id)
{
    const size_t place = guard->latest = find_peer_row_index(guard, raft_id);
    if (place < guard->count && guard->rows[place].raft_id == raft_id) {
        return guard->rows[place].peer;
    }
    struct rp_raft_guard_peer *peer = rp_allocate_zeroed(guard->alloc, sizeof *peer);
    struct rp_raft_guard_row *rows =
        peer == NULL ? NULL
                     : rp_id_rows_insert(guard->alloc, guard->rows, sizeof *rows, guard->count,
                                         place, raft_id);
    if (rows == NULL) {
        rp_release(guard->alloc, peer);
        return NULL;
    }
    rows[place].peer = peer;
    guard->rows = rows;
    guard->count += 1;
    return peer;
}

static struct rp_raft_replay_window *replay_window_for_kind(struct rp_raft_guard_peer *peer,
                                                            enum rp_raft_kind kind)
{
    return kind == RP_RAFT_SNAPSHOT ? &peer->snapshots : &peer->messages;
}

uint64_t rp_raft_guard_next(struct rp_raft_guard *guard, uint64_t target, enum rp_raft_kind kind)
{
    struct rp_raft_guard_peer *peer = find_or_add_peer(guard, target);
    if (peer == NULL) {
        return 0;
    }
    struct rp_raft_replay_window *numbers = replay_window_for_kind(peer, kind);
    numbers->sent += 1;
    return numbers->sent;
}

bool rp_raft_guard_is_meant(const struct rp_raft_guard *guard,
                            const struct rp_raft_message *message)
{
    return rp_view_equal(message->cluster_name, guard->cluster_name) &&
           message->target == guard->raft_id && message->session == guard->session;
}

static void advance_replay_window(struct rp_raft_replay_window *numbers, uint64_t number)
{
    uint64_t step = number - numbers->top;
    for (uint64_t gone = 0; gone < step && gone < RP_RAFT_GUARD_WINDOW; gone += 1) {
        uint64_t bit = (number - gone) % RP_RAFT_GUARD_WINDOW;
        numbers->seen[bit / 64] &= ~(UINT64_C(1) << (bit % 64));
    }
    numbers->top = number;
}

static bool accept_sequence_number_once(struct rp_raft_replay_window *numbers, uint64_t number)
{
    if (number > numbers->top) {
        advance_replay_window(numbers, number);
    } else if (numbers->top - number >= RP_RAFT_GUARD_WINDOW) {
        return false; /* too old to distinguish from a replay */
    }
    uint64_t bit = number % RP_RAFT_GUARD_WINDOW;
    uint64_t mask = UINT64_C(1) << (bit % 64);
    bool is_new = (numbers->seen[bit / 64] & mask) == 0;
    numbers->seen[bit / 64] |= mask;
    return is_new;
}

struct rp_raft_guard_peer *rp_raft_guard_fence(struct rp_raft_guard *guard, uint64_t raft_id,
                                               uint64_t session)
{
    struct rp_raft_guard_peer *peer = find_or_add_peer(guard, raft_id);
    if (peer != NULL && session > peer->session) { /* a new process counts from 1 again */
        *peer = (struct rp_raft_guard_peer){
            session, {.sent = peer->messages.sent}, {.sent = peer->snapshots.sent}};
    }
    return peer;
}

bool rp_raft_guard_take(struct rp_raft_guard *guard, const struct rp_raft_message *message)
{
    struct rp_raft_guard_peer *peer =
        rp_raft_guard_fence(guard, message->source, message->source_session);
    return peer != NULL && peer->session == message->source_session &&
           accept_sequence_number_once(replay_window_for_kind(peer, message->kind),
                                       message->number);
}

uint64_t rp_raft_guard_peer_session(const struct rp_raft_guard *guard, uint64_t raft_id)
{
    const size_t place = find_peer_row_index(guard, raft_id);
    const bool is_known = place < guard->count && guard->rows[place].raft_id == raft_id;
    return is_known ? guard->rows[place].peer->session : 0;
}

void rp_raft_guard_clear(struct rp_raft_guard *guard)
{
    for (size_t row = 0; row < guard->count; row += 1) {
        rp_release(guard->alloc, guard->rows[row].peer);
    }
    rp_release(guard->alloc, guard->rows);
}
