#include "protocol/raft/message_guard.h"

#include "protocol/raft/id_rows.h"
#include "protocol/raft/message.h"

static size_t place_of(const struct rp_raft_guard *guard, uint64_t raft_id)
{
    return rp_id_rows_place(guard->rows, sizeof *guard->rows, guard->count, raft_id, guard->latest);
}

static bool has_room(struct rp_raft_guard *guard)
{
    if (guard->count < guard->capacity) {
        return true;
    }
    size_t capacity = guard->capacity == 0 ? 4 : 2 * guard->capacity;
    struct rp_raft_guard_row *rows = rp_resize(guard->alloc, guard->rows, capacity * sizeof *rows);
    if (rows == NULL) {
        return false;
    }
    guard->rows = rows;
    guard->capacity = capacity;
    return true;
}

static struct rp_raft_guard_peer *peer_of(struct rp_raft_guard *guard, uint64_t raft_id)
{
    const size_t place = guard->latest = place_of(guard, raft_id);
    if (place < guard->count && guard->rows[place].raft_id == raft_id) {
        return guard->rows[place].peer;
    }
    struct rp_raft_guard_peer *peer =
        has_room(guard) ? rp_allocate_zeroed(guard->alloc, sizeof *peer) : NULL;
    if (peer != NULL) {
        memmove(guard->rows + place + 1, guard->rows + place,
                (guard->count - place) * sizeof *guard->rows);
        guard->count += 1;
        guard->rows[place] = (struct rp_raft_guard_row){raft_id, peer};
    }
    return peer;
}

static struct rp_raft_numbers *numbers_of(struct rp_raft_guard_peer *peer, enum rp_raft_kind kind)
{
    return kind == RP_RAFT_SNAPSHOT ? &peer->snapshots : &peer->messages;
}

uint64_t rp_raft_guard_next(struct rp_raft_guard *guard, uint64_t target, enum rp_raft_kind kind)
{
    struct rp_raft_guard_peer *peer = peer_of(guard, target);
    if (peer == NULL) {
        return 0;
    }
    struct rp_raft_numbers *numbers = numbers_of(peer, kind);
    numbers->sent += 1;
    return numbers->sent;
}

bool rp_raft_guard_is_meant(const struct rp_raft_guard *guard,
                            const struct rp_raft_message *message)
{
    return rp_view_equal(message->cluster_name, guard->cluster_name) &&
           message->target == guard->raft_id && message->session == guard->session;
}

static void forget_taken(struct rp_raft_numbers *numbers)
{
    numbers->top = 0;
    memset(numbers->seen, 0, sizeof numbers->seen);
}

static void move_top(struct rp_raft_numbers *numbers, uint64_t number)
{
    uint64_t step = number - numbers->top;
    for (uint64_t gone = 0; gone < step && gone < RP_RAFT_GUARD_WINDOW; gone += 1) {
        uint64_t bit = (number - gone) % RP_RAFT_GUARD_WINDOW;
        numbers->seen[bit / 64] &= ~(UINT64_C(1) << (bit % 64));
    }
    numbers->top = number;
}

static bool take_number(struct rp_raft_numbers *numbers, uint64_t number)
{
    if (number > numbers->top) {
        move_top(numbers, number);
    } else if (numbers->top - number >= RP_RAFT_GUARD_WINDOW) {
        return false; /* too old to distinguish from a replay */
    }
    uint64_t bit = number % RP_RAFT_GUARD_WINDOW;
    uint64_t mask = UINT64_C(1) << (bit % 64);
    bool is_new = (numbers->seen[bit / 64] & mask) == 0;
    numbers->seen[bit / 64] |= mask;
    return is_new;
}

bool rp_raft_guard_take(struct rp_raft_guard *guard, const struct rp_raft_message *message)
{
    struct rp_raft_guard_peer *peer = peer_of(guard, message->source);
    if (peer == NULL || message->source_session < peer->session) {
        return false;
    }
    if (message->source_session > peer->session) { /* a new process counts from 1 again */
        peer->session = message->source_session;
        forget_taken(&peer->messages);
        forget_taken(&peer->snapshots);
    }
    return take_number(numbers_of(peer, message->kind), message->number);
}

uint64_t rp_raft_guard_session(const struct rp_raft_guard *guard, uint64_t raft_id)
{
    const size_t place = place_of(guard, raft_id);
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
