/* How a life ends: stops-in-time, memory-safe; of its timers also no-leaks, of its probe stays-ready. Keeps the facts
 * of a life that are about its stop. */
#include "protocol/limits.h"
#include "protocol/stop_budget.h"
#include "sim/checkers/common/checker.h"

/* State for a life of a pod. */
struct stop {
    rp_time_ns asked_ns;
    rp_time_ns frozen_ns;         /* how long the process had been frozen by then */
    rp_time_ns handover_ns;       /* what it may take besides, to hand files over */
    rp_time_ns handover_began_ns; /* by check_clock */
};

static void mark_stop_asked(struct check_pod *pod)
{
    struct stop *stop = pod->process_state[CHECK_END];
    pod->process.is_stop_asked = true;
    stop->asked_ns = check_now(pod->checks);
    stop->frozen_ns = sim_pod_frozen_ns(pod->pod);
}

static void on_stop_begins(struct check_pod *pod)
{
    if (pod->process.is_open && !pod->process.is_stop_asked) {
        mark_stop_asked(pod);
    }
}

static rp_time_ns stop_time(struct check_pod *pod)
{
    const struct stop *stop = pod->process_state[CHECK_END];
    rp_time_ns passed_ns = check_now(pod->checks) - stop->asked_ns;
    rp_time_ns frozen_ns = sim_pod_frozen_ns(pod->pod) - stop->frozen_ns;
    return passed_ns > frozen_ns ? passed_ns - frozen_ns : 0;
}

static void check_stop_time(struct check_pod *pod, const char *what)
{
    const struct stop *stop = pod->process_state[CHECK_END];
    rp_time_ns took_ns = stop_time(pod);
    rp_time_ns delay_ns =
        rp_stop_budget_of(check_traits(pod), pod->config->given_shutdown_timeout_ns).delay_ns;
    if (pod->process.is_stop_asked) {
        check_require(pod, SIM_PROP_STOPS_IN_TIME,
                      took_ns <= delay_ns + RP_STOP_TOTAL_NS + stop->handover_ns, what,
                      "the shutdown took %llu ms", CHECK_MS(took_ns));
    }
}

/* Handing over may take its own time, that for draining registrations, and a second for timers that follow each other.
 * It is judged by itself, since a stop that is killed at the end of its grace may be too short for check_stop_time. */
static void check_handover_time(struct check_pod *pod)
{
    const struct stop *stop = pod->process_state[CHECK_END];
    rp_time_ns took_ns = check_clock(pod) - stop->handover_began_ns;
    if (pod->process.is_handing_over &&
        took_ns > RP_REGISTRAR_DRAIN_NS + stop->handover_ns + RP_NS_PER_S) {
        check_violate(pod, SIM_PROP_STOPS_IN_TIME, "handover/late",
                      "the file handover took %llu ms", CHECK_MS(took_ns));
    }
}

static void life_begins(struct check_pod *pod)
{
    check_reached(pod, SIM_PROP_MEMORY_SAFE);
}

/* The node is freed next, and a timer would fire into its memory. A stop that gave up a stuck disk has calls left,
 * and those have timers. So has the fault that makes a node hostile. Older releases leave it to the end of the process. */
static void check_timers(struct check_pod *pod)
{
    struct rp_node_inspection inspection;
    size_t count = sim_pod_armed_timers(pod->pod);
    if (count == 0 || check_traits(pod)->stop_order != RP_STOP_DRAINS_FIRST) {
        return;
    }
    rp_node_inspect(sim_pod_node(pod->pod), &inspection);
    if (inspection.request_count == 0 && !sim_pod_was_hostile(pod->pod)) {
        check_violate(pod, SIM_PROP_NO_LEAKS, "stopped/timers",
                      "%zu timers are still armed after shutdown", count);
    }
}

static void life_ends(struct check_pod *pod, bool is_crash)
{
    if (!pod->process.is_open) {
        return;
    }
    check_handover_time(pod);
    check_stop_time(pod, "stop/late");
    if (!is_crash && sim_pod_node(pod->pod) != NULL) {
        check_timers(pod);
    }
}

/* A frozen process hears of it late. */
static void on_stop_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    if (pod->process.is_stopping) {
        check_violate(pod, SIM_PROP_STOPS_IN_TIME, "stop/again",
                      "the shutdown starts again, which resets its deadlines");
        return;
    }
    pod->process.is_stopping = true;
    mark_stop_asked(pod);
}

static void on_handover_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    struct stop *stop = pod->process_state[CHECK_END];
    pod->process.is_handing_over = true;
    pod->process.handover_deadline_ns = sim_pod_clock_ns(pod->pod) + seen->value;
    stop->handover_ns = seen->value;
    stop->handover_began_ns = check_clock(pod);
}

/* What the handing over has left of its time is not for the later steps. */
static void on_handover_end(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    struct stop *stop = pod->process_state[CHECK_END];
    rp_time_ns took_ns = stop_time(pod);
    check_handover_time(pod);
    if (pod->process.is_ready) {
        check_violate(pod, SIM_PROP_STAYS_READY, "stop/still-ready",
                      "the node has stopped fetching files but still reports ready");
    }
    pod->process.is_handing_over = false;
    stop->handover_ns = took_ns < stop->handover_ns ? took_ns : stop->handover_ns;
}

static void on_stopped(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    pod->process.is_stopped = true;
}

static void on_crashed(struct check_pod *pod, const struct rp_observation *seen)
{
    check_violate(pod, SIM_PROP_MEMORY_SAFE, "crash", "the process died: %.*s",
                  CHECK_TEXT(seen->code));
}

static void finish(struct check_pod *pod)
{
    if (sim_pod_is_up(pod->pod)) {
        check_stop_time(pod, "end/still-up");
    }
}

const struct checker checker_end = {
    .process_bytes = sizeof(struct stop),
    .on[RP_SEE_STOP_BEGIN] = on_stop_begin,
    .on[RP_SEE_HANDOVER_BEGIN] = on_handover_begin,
    .on[RP_SEE_HANDOVER_END] = on_handover_end,
    .on[RP_SEE_STOPPED] = on_stopped,
    .on[RP_SEE_CRASHED] = on_crashed,
    .process_begins = life_begins,
    .process_ends = life_ends,
    .finish = finish,
    .stop_begins = on_stop_begins,
};
