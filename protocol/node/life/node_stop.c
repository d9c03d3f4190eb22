#include "protocol/node/life/node_life.h"

#include "protocol/node/files/node_files.h"
#include "protocol/node/files/node_presence.h"
#include "protocol/node/flush/node_flush.h"
#include "protocol/node/maintenance/node_maintenance.h"
#include "protocol/node/membership/node_membership.h"
#include "protocol/node/node_context.h"
#include "protocol/node/node_inbound.h"
#include "protocol/node/propose/node_propose.h"
#include "protocol/node/transfer/node_catchup.h"
#include "protocol/node/transfer/node_confirm.h"
#include "protocol/node/transfer/node_pull.h"
#include "protocol/node/transfer/node_serve.h"
#include "protocol/stop_budget.h"

/* An ordered stop is a row of steps, one after another; trait `stop_order` chooses the row
 * (behaviour.md 13.4). */

/* A step ends when `is_over` says so, or when the stop's timer fires, which `begin` may arm. */
struct step {
    void (*begin)(struct rp_node *node);
    bool (*is_over)(const struct rp_node *node);
};

struct node_stop {
    const struct step *steps;
    size_t step_count, step;
    struct rp_stop_budget budget;
    rp_time_ns began_ns;
    void (*done)(void *context);
    void *context;
    struct rp_timer timer;
    struct rp_timer delay_timer; /* from SIGTERM to the first step */
    struct node_consensus_call call;
    struct node_last_copy *last_copy; /* owned; NULL unless the stop has waited for copies */
    bool is_call_done;
    bool is_service_ended;
    bool is_closing;   /* consensus was asked to stop */
    bool is_cut_short; /* no step is awaited any more */
    bool
        is_locked; /* the reference: its coordinator's hook holds the lock until consensus is gone */
    bool is_deadlocked;
};

static bool is_call_done(const struct rp_node *node)
{
    return node->stop->is_call_done;
}

static void stop_consensus(struct rp_node *node)
{
    node->stop->is_closing = true;
    node->ports.consensus.stop(node->ports.consensus.state,
                               node_consensus_call_begin(&node->stop->call));
}

/* ---- Drains first ------------------------------------------------------------------------------- */

/* What must not be lost first, then what others hold, then consensus, each step with a limit of its
 * own, so that no peer can hold it up (behaviour.md 13.4, 7.9; properties.md, stops-in-time). */

_Static_assert(RP_REGISTRAR_DRAIN_NS + RP_STOP_LEAVE_NS + RP_NS_PER_S < RP_STOP_TOTAL_NS,
               "the limits of the steps fit a stop, besides the handing over");

/* Nothing comes in any more, and this node fetches nothing for itself. Others are served. */
static void close_intake(struct rp_node *node)
{
    NODE_SEE(node, .kind = RP_SEE_HANDOVER_BEGIN, .value = node->config.shutdown_timeout_ns);
    node->is_flush_open = false;
    rp_readiness_stop(node->readiness);
    node_ready_check(node);
    node_walk_stop(node);
    node_reconcile_stop(node);
    node_scrub_stop(node);
    node_pull_stop(node);
    node_serve_hand_over(node, node->config.shutdown_timeout_ns);
    rp_time_ns drain_ns = node_compact_stop(node);
    drain_ns = drain_ns > RP_REGISTRAR_DRAIN_NS ? drain_ns : RP_REGISTRAR_DRAIN_NS;
    node_arm_after(node, &node->stop->timer, drain_ns + RP_NS_PER_MS);
    node_registrar_retry(node);
}

/* The calls in close_intake may advance the stop before it has armed the timer. */
static bool is_drained(const struct rp_node *node)
{
    struct rp_registrar_counters counters = node_registrar_counters(node);
    return rp_timer_is_armed(&node->stop->timer) &&
           counters.queue_depth + counters.under_way_count == 0 && !node_flush_is_storing(node) &&
           node_confirm_is_idle(node) && node_compact_is_stopped(node);
}

/* A file that is still to be registered is one that only this node holds. */
static void hand_over(struct rp_node *node)
{
    node_handover_begin(node);
    node_arm_at(node, &node->stop->timer, node->stop->began_ns + node->config.shutdown_timeout_ns);
}

/* A goodbye must not overtake a join, which would undo it. */
static bool may_say_goodbye(const struct rp_node *node)
{
    return node_handover_is_over(node) && !node_join_is_with_leader(node);
}

/* Transfers are cut: their clients fall back to another peer. The leave notices go out while the rest is
 * being wound up; the next step waits for them, at most its second. */
static void end_service(struct rp_node *node)
{
    node_registrar_stop_now(node);
    node_handover_end(node);
    node->phase = NODE_STOPPING;
    node_confirm_cancel(node);
    node->is_accepting = false;
    node_health_stop(node);
    node_exchange_cancel_all(node);
    node_leave_broadcast(node, true);
    node_discovery_stop(node);
    node->ports.net.listen_stop(node->ports.net.state);
    node_inbound_end_all(node, false);
    node_serve_hand_over(node, 0);
    node_delete_stop(node);
    node_leftovers_stop(node);
    node_progress_stop(node);
    node_scrub_stop(node); /* it may have gone on while files were handed over */
}

/* behaviour.md 15.3: the node stays in service while its vote is needed, because the node that is to take the vote may
 * have to join here. */
static void ask_to_leave(struct rp_node *node)
{
    struct node_stop *stop = node->stop;
    rp_time_ns deadline_ns = stop->began_ns + node->config.shutdown_timeout_ns;
    rp_time_ns least_ns =
        node_now(node) + (node_consensus_status(node).has_leader ? RP_STOP_LEAVE_NS : 0);
    NODE_CONSENSUS(leave, &stop->call, deadline_ns > least_ns ? deadline_ns : least_ns);
    node_arm_at(node, &stop->timer, deadline_ns);
}

static bool may_end_service(const struct rp_node *node)
{
    return is_call_done(node) && !node_join_is_with_leader(node);
}

static void leave_consensus(struct rp_node *node)
{
    end_service(node);
    node->stop->is_service_ended = true;
    /* The port keeps its deadline; this one is only for a port that does not. */
    node_arm_after(node, &node->stop->timer, RP_STOP_LEAVE_NS + RP_NS_PER_MS);
}

/* The calls that end_service cancels advance the stop before the leave notices are sent. */
static bool has_left(const struct rp_node *node)
{
    return node->stop->is_service_ended && is_call_done(node);
}

static void end_calls(struct rp_node *node)
{
    node_flush_cancel(node);
    node_compact_cancel(node);
    node_propose_stop(node);
    node_arm_after(node, &node->stop->timer, RP_NS_PER_S);
}

static bool are_calls_over(const struct rp_node *node)
{
    return node->calls == NULL && node->exchanges == NULL;
}

static void close_consensus(struct rp_node *node)
{
    node_exchange_cancel_all(node);
    node->stop->is_call_done = false;
    if (!node->stop->call.is_in_flight) { /* else on_stop_call closes */
        stop_consensus(node);
    }
}

static const struct step DRAINS_FIRST[] = {
    /* Flushes end, and what was flushed is registered, if that does not take long. */
    {close_intake, is_drained},
    /* What only this node holds gets to others, within `shutdown_timeout`. */
    {hand_over, may_say_goodbye},
    /* Leadership is handed on, and the others can do without our vote. */
    {ask_to_leave, may_end_service},
    /* The leave notices go out by the end of `shutdown_timeout`, even if the vote is still needed. */
    {leave_consensus, has_left},
    /* Cancelled store calls come back, and leave notices are out. */
    {end_calls, are_calls_over},
    {close_consensus, is_call_done},
};

/* ---- The reference ------------------------------------------------------------------------------ */

/* Its shutdown (behaviour.md 13.4) runs hooks, those of the registrar, the compaction watcher and the
 * coordinator, and flushes the ingest buffer: after them all, when registrar and consensus are gone, or
 * before them. The total time (stop_budget.h) is checked only between hooks, and few of the waits have a limit of
 * their own. */

/* True: the time is over, and the stop ends with the timer's next event. */
static bool cut_short(struct rp_node *node)
{
    struct node_stop *stop = node->stop;
    stop->is_cut_short = node_now(node) - stop->began_ns >= stop->budget.total_ns;
    if (stop->is_cut_short) {
        stop->step = stop->step_count - 1;
        node_arm_after(node, &stop->timer, 0);
    }
    return stop->is_cut_short;
}

/* The buffer takes nothing in any more. All else goes on as before. */
static void flush_rest(struct rp_node *node)
{
    node->is_flush_open = false;
    node_arm_after(node, &node->stop->timer, node->stop->budget.flush_ns);
}

/* The wait leaves time for the later hooks. */
static void await_copies(struct rp_node *node)
{
    struct node_stop *stop = node->stop;
    if (node->traits->last_copy == RP_LAST_COPY_AWAITS_PEER &&
        node->config.is_replication_enabled) {
        stop->last_copy = node_last_copy_begin(node);
        node_arm_at(node, &stop->timer, stop->began_ns + stop->budget.total_ns / 6 * 5);
    }
}

static bool are_copies_made(const struct rp_node *node)
{
    return node_last_copy_is_over(node->stop->last_copy);
}

static void transfer_leadership(struct rp_node *node)
{
    if (node->traits->stopping_leader == RP_STOPPING_LEADER_TRANSFERS) {
        NODE_CONSENSUS(transfer, &node->stop->call, node_now(node) + RP_STOP_LEAVE_NS);
    }
}

static bool is_transfer_over(const struct rp_node *node)
{
    return !node->stop->call.is_in_flight;
}

static void stop_compaction(struct rp_node *node)
{
    node_last_copy_end(node->stop->last_copy);
    node_arm_after(node, &node->stop->timer, node_compact_stop(node) + RP_NS_PER_MS);
}

static void say_goodbye(struct rp_node *node)
{
    node->stop->is_locked = true;
    if (!cut_short(node)) {
        node_leave_broadcast(node, false);
    }
}

/* The loops end, and the context of all handlers: those that are at work do not look at it. */
static void end_loops(struct rp_node *node)
{
    node->phase = NODE_STOPPING;
    node_health_stop(node);
    node_discovery_stop(node);
    node_exchange_cancel_all(node);
    node_walk_stop(node);
    node_reconcile_stop(node);
    node_scrub_stop(node);
    node_leftovers_stop(node);
    node_pull_stop(node);
}

static void end_consensus(struct rp_node *node)
{
    node_compact_cancel(node);
    node_propose_stop(node);
    node->stop->is_call_done = false;
    stop_consensus(node);
}

/* The callback of a deletion wants the lock that the stop holds, and the stop waits for the callback. */
void node_stop_deleted(struct rp_node *node)
{
    bool is_locking = node->traits->local_deletes == RP_DELETES_QUEUED;
    node->stop->is_deadlocked = node->stop->is_deadlocked || (is_locking && node->stop->is_locked);
}

static bool is_consensus_over(const struct rp_node *node)
{
    return is_call_done(node) && !node->stop->is_deadlocked;
}

static void drain_deletes(struct rp_node *node)
{
    if (node->stop->budget.deletes_ns != 0) {
        node_arm_after(node, &node->stop->timer, node->stop->budget.deletes_ns);
    }
    node_delete_stop(node);
}

/* A body that is on its way goes on until the process ends; nobody waits for it. */
static void stop_listening(struct rp_node *node)
{
    node->is_accepting = false;
    node->ports.net.listen_stop(node->ports.net.state);
    node_inbound_end_all(node, true);
    (void)cut_short(node);
}

static bool are_flushes_over(const struct rp_node *node)
{
    return !node_flush_is_storing(node);
}

/* The compaction watcher's last pass; then the coordinator's hook: goodbye to all, every pull's worker comes
 * back, and the listener closes last. What was ingested meanwhile is stored, and registered by nobody.
 *
 * No release of Arc waits for copies or transfers leadership. Those steps do nothing unless a scenario has removed
 * these defects. */
#define LATER_HOOKS                                                                                \
    {await_copies, are_copies_made}, {stop_compaction, node_compact_is_stopped},                   \
        {transfer_leadership, is_transfer_over}, {say_goodbye, node_leave_is_sent},                \
        {end_loops, node_pull_is_idle}, {end_consensus, is_consensus_over},                        \
        {drain_deletes, node_delete_is_idle},                                                      \
    {                                                                                              \
        stop_listening, are_flushes_over                                                           \
    }

static const struct step HOOKS_FIRST[] = {
    /* The registrar's worker ends, the queue is drained for two seconds. */
    {node_registrar_stop, node_registrar_is_stopped},
    LATER_HOOKS,
};

static const struct step REGISTERS_LAST_FLUSH[] = {
    {flush_rest, are_flushes_over},
    {node_registrar_stop_batched, node_registrar_is_stopped},
    LATER_HOOKS,
};

/* ---- One step after another --------------------------------------------------------------------- */

/* Returns the name of the condition that ends the present step. */
static const char *awaited_name(const struct node_stop *stop)
{
    const struct step *step = &stop->steps[stop->step];
    return step->is_over == is_drained        ? "is_drained()"
           : step->is_over == may_say_goodbye ? "may_say_goodbye()"
           : step->is_over == may_end_service ? "may_end_service()"
           : step->is_over == has_left        ? "has_left()"
           : step->is_over == are_calls_over  ? "are_calls_over()"
                                              : "the end of its work";
}

static bool is_last(const struct node_stop *stop)
{
    return stop->step == stop->step_count;
}

static void begin_step(struct rp_node *node)
{
    struct node_stop *stop = node->stop;
    if (is_last(stop)) {
        node_arm_after(node, &stop->timer, 0);
    } else {
        stop->steps[stop->step].begin(node);
    }
}

static void next_step(struct rp_node *node)
{
    node_disarm(node, &node->stop->timer);
    node->stop->step += 1;
    begin_step(node);
}
#define next_step(node)                                                                            \
    (RP_DECIDE_IF((node)->observer, !is_last((node)->stop),                                        \
                  .text = "ends the step of its shutdown that awaits $reason",                     \
                  .reason = rp_view_text(awaited_name((node)->stop))),                             \
     next_step(node))

static void advance(struct rp_node *node)
{
    const struct node_stop *stop = node->stop;
    if (!node->is_stopping || node->is_dead) {
        return;
    }
    while (!is_last(stop) && !stop->is_cut_short && stop->steps[stop->step].is_over(node)) {
        next_step(node);
    }
}

static void on_timer(void *context)
{
    struct rp_node *node = context;
    if (!is_last(node->stop)) {
        next_step(node);
        advance(node);
        return;
    }
    node->phase = NODE_STOPPED;
    node_disarm(node, &node->repair_timer);
    NODE_SEE(node, .kind = RP_SEE_STOPPED);
    node->stop->done(node->stop->context);
}

static void on_stop_call(void *owner, int error)
{
    (void)error; /* no successor was found: the cluster elects one */
    struct rp_node *node = owner;
    struct node_stop *stop = node->stop;
    /* The leave may come back after its limit, when consensus is already to be closed. */
    const bool is_close_due = !is_last(stop) && stop->steps[stop->step].begin == close_consensus;
    if (is_close_due && !stop->is_closing && !node->is_dead) {
        close_consensus(node);
    } else {
        stop->is_call_done = true;
    }
}

void rp_node_limit_handover(struct rp_node *node, rp_time_ns limit_ns)
{
    node->config.shutdown_timeout_ns = limit_ns;
}

static void begin_stop(void *context)
{
    struct rp_node *node = context;
    struct node_stop *stop = node->stop;
    NODE_SEE(node, .kind = RP_SEE_STOP_BEGIN);
    node->is_stopping = node->phase == NODE_RUNNING; /* else never started, or standalone */
    stop->step = node->is_stopping ? 0 : stop->step_count;
    begin_step(node);
    advance(node);
}

/* behaviour.md 13.4: Arc gives load balancers time to see that it is not ready. The delay counts towards
 * the total time. */
int rp_node_stop(struct rp_node *node, void (*done)(void *context), void *context)
{
    struct node_stop *stop = node->stop;
    if (stop->done != NULL) {
        return RP_ERR_BUSY;
    }
    stop->done = done;
    stop->context = context;
    stop->began_ns = node_now(node);
    if (node->phase == NODE_RUNNING && stop->budget.delay_ns != 0) {
        node->has_delayed_stop = true;
        node_arm_after(node, &stop->delay_timer, stop->budget.delay_ns);
    } else {
        begin_stop(node);
    }
    return 0;
}

/* ---- Making and freeing -------------------------------------------------------------------- */

static const struct {
    const struct step *steps;
    size_t count;
} ORDERS[] = {
    [RP_STOP_HOOKS_FIRST] = {HOOKS_FIRST, sizeof HOOKS_FIRST / sizeof *HOOKS_FIRST},
    [RP_STOP_REGISTERS_LAST_FLUSH] = {REGISTERS_LAST_FLUSH,
                                      sizeof REGISTERS_LAST_FLUSH / sizeof *REGISTERS_LAST_FLUSH},
    [RP_STOP_DRAINS_FIRST] = {DRAINS_FIRST, sizeof DRAINS_FIRST / sizeof *DRAINS_FIRST},
};

static int init_part(struct rp_node *node, void *state)
{
    struct node_stop *stop = state;
    node->stop = stop;
    stop->steps = ORDERS[node->traits->stop_order].steps;
    stop->step_count = ORDERS[node->traits->stop_order].count;
    stop->budget = rp_stop_budget_of(node->traits, node->config.given_shutdown_timeout_ns);
    node_timer_init(&stop->timer, on_timer, node);
    node_timer_init(&stop->delay_timer, begin_stop, node);
    node_consensus_call_init(&stop->call, node, on_stop_call, node);
    node->advance_stop = advance;
    return 0;
}

static void clear_part(struct rp_node *node)
{
    node_last_copy_free(node->stop->last_copy);
}

const struct node_part NODE_STOP_PART = {sizeof(struct node_stop), init_part, clear_part};
