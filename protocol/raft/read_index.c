#include "protocol/raft/read_index.h"

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/raft/aux_message.h"
#include "protocol/raft/bridge_internal.h"

/* Our messages: a kind, the asker's nonce, and in an answer the index; little-endian. */
#define ASK_BYTES    9
#define ANSWER_BYTES 17

/* Questions of other members that may wait for one barrier; more are dropped and asked again. */
#define ASKER_COUNT_MAX 4096

enum question_state {
    QUESTION_NEW,     /* not asked, or its leader is gone */
    QUESTION_BARRIER, /* our own barrier answers it */
    QUESTION_ASKED,   /* the leader was asked */
    QUESTION_WAITING  /* the index is known and not yet applied here */
};

struct question {
    struct question *next;
    struct rp_consensus_request *request;
    enum question_state state;
    rp_time_ns deadline_ns;
    rp_time_ns retry_at_ns; /* QUESTION_ASKED */
    uint64_t nonce;
    uint64_t index; /* QUESTION_WAITING */
    uint64_t round; /* QUESTION_BARRIER: of which barrier */
    bool was_asked;
};

struct asker {
    uint64_t raft_id, nonce, round;
};

struct rp_read_index {
    struct rp_bridge *bridge;
    uint64_t nonce_next;
    struct question *first; /* owned, in order of asking */
    struct asker *askers;   /* owned, in order of arrival */
    size_t asker_count, asker_capacity;
    uint64_t round_next;    /* number of the barrier that new questions will wait for */
    bool is_barrier_wanted; /* somebody waits for that one */
    bool is_barrier_flying; /* the library has `barrier`, of the round before that one */
    struct raft_barrier barrier;
    bool is_stopped;
    struct rp_timer timer;
};

static void run_at(struct rp_read_index *read_index, rp_time_ns at_ns)
{
    if (!read_index->is_stopped) {
        read_index->bridge->clock.arm(read_index->bridge->clock.state, &read_index->timer, at_ns);
    }
}

static void run_soon(struct rp_read_index *read_index)
{
    run_at(read_index, rp_bridge_now(read_index->bridge));
}

/* ---- Questions of our own -------------------------------------------------------------------- */

static void ask_leader(struct rp_read_index *read_index, struct question *question,
                       uint64_t leader_raft_id)
{
    uint8_t bytes[ASK_BYTES];
    bytes[0] = RP_AUX_INDEX_ASK;
    if (question->nonce == 0) { /* an answer to any asking will do: all came after the question */
        question->nonce = read_index->nonce_next;
        read_index->nonce_next += 1;
    }
    rp_store_little_endian(bytes + 1, question->nonce);
    question->state = QUESTION_ASKED;
    question->was_asked = true;
    question->retry_at_ns =
        rp_bridge_now(read_index->bridge) + read_index->bridge->election_timeout_ns;
    rp_bridge_send_aux(read_index->bridge, leader_raft_id, rp_view_make(bytes, sizeof bytes));
}

static void ask(struct rp_read_index *read_index, struct question *question)
{
    if (rp_bridge_is_leader(read_index->bridge)) {
        question->state = QUESTION_BARRIER;
        question->was_asked = true;
        question->round = read_index->round_next;
        read_index->is_barrier_wanted = true;
        return;
    }
    uint64_t leader = rp_bridge_leader(read_index->bridge);
    if (leader != 0) {
        ask_leader(read_index, question, leader);
    } else {
        question->state = QUESTION_NEW; /* the next leader_changed asks */
    }
}

static void end(struct rp_read_index *read_index, struct question *question, int error)
{
    if (error == 0) {
        question->request->index = question->index;
    }
    rp_bridge_finish(read_index->bridge, question->request, error);
    rp_release(read_index->bridge->alloc, question);
}

static void arm_next(struct rp_read_index *read_index)
{
    rp_time_ns next_ns = RP_TIME_NEVER;
    for (const struct question *question = read_index->first; question != NULL;
         question = question->next) {
        next_ns = question->deadline_ns < next_ns ? question->deadline_ns : next_ns;
        if (question->state == QUESTION_ASKED && question->retry_at_ns < next_ns) {
            next_ns = question->retry_at_ns;
        }
    }
    if (next_ns == RP_TIME_NEVER) {
        read_index->bridge->clock.disarm(read_index->bridge->clock.state, &read_index->timer);
    } else {
        run_at(read_index, next_ns);
    }
}

static void start_barrier(struct rp_read_index *read_index);

static void on_timer(void *context)
{
    struct rp_read_index *read_index = context;
    struct question **link = &read_index->first;
    while (*link != NULL) {
        struct question *question = *link;
        const rp_time_ns now_ns = rp_bridge_now(read_index->bridge);
        const bool is_done = question->state == QUESTION_WAITING &&
                             rp_bridge_applied(read_index->bridge) >= question->index;
        if (is_done || now_ns >= question->deadline_ns) {
            const int late = question->was_asked ? RP_ERR_TIMEOUT : RP_ERR_NO_LEADER;
            *link = question->next;
            end(read_index, question, is_done ? 0 : late);
            continue;
        }
        const bool is_lost = question->state == QUESTION_ASKED && now_ns >= question->retry_at_ns;
        if (question->state == QUESTION_NEW || is_lost) {
            ask(read_index, question);
        }
        link = &question->next;
    }
    start_barrier(read_index);
    arm_next(read_index);
}

void rp_read_index_ask(struct rp_read_index *read_index, struct rp_consensus_request *request,
                       rp_time_ns deadline_ns)
{
    struct question *question = rp_allocate_zeroed(read_index->bridge->alloc, sizeof *question);
    if (question == NULL) {
        rp_bridge_finish(read_index->bridge, request, RP_ERR_TIMEOUT);
        return;
    }
    question->request = request;
    question->deadline_ns = deadline_ns;
    question->state = QUESTION_NEW;
    struct question **link = &read_index->first;
    while (*link != NULL) {
        link = &(*link)->next;
    }
    *link = question;
    run_soon(read_index);
}

/* ---- The leader's side ----------------------------------------------------------------------- */

static void answer(struct rp_read_index *read_index, const struct asker *asker, uint64_t index)
{
    uint8_t bytes[ANSWER_BYTES];
    bytes[0] = RP_AUX_INDEX_ANSWER;
    rp_store_little_endian(bytes + 1, asker->nonce);
    rp_store_little_endian(bytes + 9, index);
    rp_bridge_send_aux(read_index->bridge, asker->raft_id, rp_view_make(bytes, sizeof bytes));
}

/* Ends the round of the last barrier, and puts its questions into `state`. That is QUESTION_WAITING if the barrier was
 * committed; only then do the askers get an answer. Those of later rounds stay. */
static void end_round(struct rp_read_index *read_index, enum question_state state)
{
    const uint64_t round = read_index->round_next - 1, index = read_index->bridge->command_index;
    size_t kept = 0;
    read_index->is_barrier_flying = false;
    for (size_t i = 0; i < read_index->asker_count; i++) {
        struct asker asker = read_index->askers[i];
        if (asker.round != round) {
            read_index->askers[kept] = asker;
            kept += 1;
        } else if (state == QUESTION_WAITING) {
            answer(read_index, &asker, index);
        }
    }
    read_index->asker_count = kept;
    for (struct question *question = read_index->first; question != NULL;
         question = question->next) {
        if (question->state == QUESTION_BARRIER && question->round == round) {
            question->state = state;
            question->index = index;
            question->retry_at_ns =
                rp_bridge_now(read_index->bridge) + read_index->bridge->election_timeout_ns;
        }
    }
}

static void on_barrier(struct raft_barrier *barrier, int status)
{
    struct rp_read_index *read_index = barrier->data;
    if (read_index->is_stopped) {
        return;
    }
    RP_ASSERT(read_index->is_barrier_flying);
    end_round(read_index, status == 0 ? QUESTION_WAITING : QUESTION_NEW);
    if (read_index->first != NULL || read_index->is_barrier_wanted) {
        run_soon(read_index); /* we are inside the library: the next barrier has to wait */
    }
}

/* A barrier answers only what was asked before it was proposed: linearizable reads. */
static void start_barrier(struct rp_read_index *read_index)
{
    struct rp_bridge *bridge = read_index->bridge;
    if (!read_index->is_barrier_wanted || read_index->is_barrier_flying) {
        return;
    }
    read_index->round_next += 1;
    read_index->is_barrier_wanted = false;
    read_index->is_barrier_flying = true;
    if (!rp_bridge_is_leader(bridge) ||
        raft_barrier(&bridge->raft, &read_index->barrier, on_barrier) != 0) {
        end_round(read_index, QUESTION_ASKED); /* once more after the usual pause */
    }
}

void rp_read_index_append_barrier(struct rp_read_index *read_index)
{
    read_index->is_barrier_wanted = true;
    run_soon(read_index);
}

/* Room for one more asker. */
static bool grow_askers(struct rp_read_index *read_index)
{
    if (read_index->asker_count < read_index->asker_capacity) {
        return true;
    }
    if (read_index->asker_count >= ASKER_COUNT_MAX) {
        return false;
    }
    size_t capacity = read_index->asker_capacity == 0 ? 16 : 2 * read_index->asker_capacity;
    struct asker *askers =
        rp_resize(read_index->bridge->alloc, read_index->askers, capacity * sizeof *askers);
    if (askers == NULL) {
        return false;
    }
    read_index->askers = askers;
    read_index->asker_capacity = capacity;
    return true;
}

static void received_ask(struct rp_read_index *read_index, uint64_t source_raft_id, uint64_t nonce)
{
    if (!rp_bridge_is_leader(read_index->bridge) || !grow_askers(read_index)) {
        return; /* the asker asks again */
    }
    read_index->askers[read_index->asker_count] =
        (struct asker){source_raft_id, nonce, read_index->round_next};
    read_index->asker_count += 1;
    rp_read_index_append_barrier(read_index);
}

static void received_answer(struct rp_read_index *read_index, uint64_t nonce, uint64_t index)
{
    for (struct question *question = read_index->first; question != NULL;
         question = question->next) {
        if (question->state == QUESTION_ASKED && question->nonce == nonce) {
            question->state = QUESTION_WAITING;
            question->index = index;
            run_soon(read_index);
        }
    }
}

void rp_read_index_received(struct rp_read_index *read_index, uint64_t source_raft_id,
                            struct rp_view bytes)
{
    if (read_index->is_stopped || bytes.length_bytes == 0) {
        return;
    }
    if (bytes.bytes[0] == RP_AUX_INDEX_ASK && bytes.length_bytes == ASK_BYTES) {
        received_ask(read_index, source_raft_id, rp_load_little_endian(bytes.bytes + 1));
    } else if (bytes.bytes[0] == RP_AUX_INDEX_ANSWER && bytes.length_bytes == ANSWER_BYTES) {
        received_answer(read_index, rp_load_little_endian(bytes.bytes + 1),
                        rp_load_little_endian(bytes.bytes + 9));
    }
}

/* ---- News of the library --------------------------------------------------------------------- */

void rp_read_index_applied(struct rp_read_index *read_index)
{
    uint64_t applied = rp_bridge_applied(read_index->bridge);
    for (const struct question *question = read_index->first; question != NULL;
         question = question->next) {
        if (question->state == QUESTION_WAITING && question->index <= applied) {
            run_soon(read_index);
            return;
        }
    }
}

void rp_read_index_leader_changed(struct rp_read_index *read_index)
{
    for (struct question *question = read_index->first; question != NULL;
         question = question->next) {
        if (question->state == QUESTION_ASKED) {
            question->state = QUESTION_NEW;
        }
    }
    if (!rp_bridge_is_leader(read_index->bridge)) {
        read_index->asker_count = 0; /* they hear of the new leader as well */
    }
    if (read_index->first != NULL) {
        run_soon(read_index);
    }
}

/* ---- Birth and death ------------------------------------------------------------------------- */

void rp_read_index_stop(struct rp_read_index *read_index)
{
    read_index->is_stopped = true;
    read_index->bridge->clock.disarm(read_index->bridge->clock.state, &read_index->timer);
    while (read_index->first != NULL) {
        struct question *question = read_index->first;
        read_index->first = question->next;
        end(read_index, question, RP_ERR_STOPPED);
    }
    read_index->asker_count = 0;
}

bool rp_read_index_is_waiting(const struct rp_read_index *read_index)
{
    return read_index->first != NULL;
}

struct rp_read_index *rp_read_index_new(struct rp_bridge *bridge)
{
    struct rp_read_index *read_index = rp_allocate_zeroed(bridge->alloc, sizeof *read_index);
    if (read_index != NULL) {
        read_index->bridge = bridge;
        /* Each process has nonces of its own, so that it ignores the answers to an earlier one. */
        read_index->nonce_next = (uint64_t)bridge->clock.wall_unix_ns(bridge->clock.state);
        read_index->barrier.data = read_index;
        read_index->timer = (struct rp_timer){.fire = on_timer, .context = read_index};
    }
    return read_index;
}

void rp_read_index_free(struct rp_read_index *read_index)
{
    if (read_index != NULL) {
        rp_read_index_stop(read_index);
        rp_release(read_index->bridge->alloc, read_index->askers);
        rp_release(read_index->bridge->alloc, read_index);
    }
}
