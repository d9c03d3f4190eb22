#include "sim/live/fuzz/puller.h"

#include <inttypes.h>
#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "sim/live/fuzz/puller_case.h"

#define SLOT_COUNT        128 /* concurrent cases; the first slot has the slow ones */
#define UNASKED_COUNT_MAX 8   /* files that may wait in the node's queue */
#define HISTORY_COUNT     64  /* cases that are suspected when the node stops fetching */
#define LAST_COUNT        8   /* cases that are suspected when it dies */
#define STRIKE_COUNT      4   /* control files that fail before the node counts as hanging */
#define TRY_COUNT         12  /* control files that fail before the run is inconclusive */
#define HANG_NS           (60 * RP_NS_PER_S)
#define POLL_NS           (20 * RP_NS_PER_MS)
#define BACKLOG_NS        (3 * RP_NS_PER_S) /* no case begins while another has waited this long */
#define PROMPT_NS         (2 * RP_NS_PER_S) /* a longer delay means that the host is overloaded */
#define RESTART_NS        (10 * RP_NS_PER_S)
#define CONTROL_STEP      "file 1000"

/* These results of a trial extend enum listen_fault. */
enum { DIED = LISTEN_FAULT_COUNT, UNRESPONSIVE, INCONCLUSIVE };

struct slot {
    json_t *steps; /* owned; NULL if the slot is free */
    struct listen_probe *probe;
};

struct fuzzer {
    struct live_fuzz_run *run;
    struct listener *listener;
    struct listen_status *status;
    struct slot slots[SLOT_COUNT];
    uint64_t begun_counts[2]; /* of fast and of slow cases */
    uint64_t judged_count;    /* cases of the search that were not abandoned */
    json_t *history;          /* the latest cases that the node has fetched, newest first */
    int fault;                /* the fault that trials try to reproduce, or LISTEN_NO_FAULT */
    unsigned reported_faults; /* a bit for each */
    int health;               /* why the node cannot be tested further, or LISTEN_NO_FAULT */
    bool has_doubt;           /* a suspicion has remained inconclusive, or no case has passed */
};

/* ---- Cases ------------------------------------------------------------------------------------- */

static void begin_case(struct fuzzer *fuzzer, struct slot *slot, json_t *steps)
{
    struct listen_case test;
    size_t index = 0;
    RP_ASSERT(puller_case_parse(steps, &test, &index) == NULL);
    *slot = (struct slot){steps, listen_offer(fuzzer->listener, "fuzz", &test)};
}

static void remember(struct fuzzer *fuzzer, json_t *steps)
{
    if (json_array_get(fuzzer->history, 0) != steps) {
        json_array_insert(fuzzer->history, 0, steps);
        (void)json_array_remove(fuzzer->history, HISTORY_COUNT);
    }
}

static void end_case(struct fuzzer *fuzzer, struct slot *slot)
{
    const size_t asked_count = listen_outcome(slot->probe)->asked_count;
    if (asked_count > 0) {
        fuzzer->run->request_count += asked_count;
        remember(fuzzer, slot->steps);
    }
    listen_withdraw(slot->probe);
    json_decref(slot->steps);
    slot->steps = NULL;
}

/* Returns false if nothing more can be learned from the node. */
static bool wait_for(struct fuzzer *fuzzer, rp_time_ns span_ns)
{
    return listen_wait(fuzzer->listener, span_ns) && !fuzzer->status->is_down;
}

static bool is_reported(const struct fuzzer *fuzzer, int fault)
{
    return (fuzzer->reported_faults >> fault & 1U) != 0;
}

static void report(struct fuzzer *fuzzer, int fault, json_t *steps, bool is_reproduced)
{
    struct live_fuzz_finding finding = {LIVE_FUZZ_HANG, "an answer to a registration",
                                        "the node answered none for a minute", steps,
                                        is_reproduced};
    if (fault == DIED) {
        finding.kind = LIVE_FUZZ_DIED;
        finding.expected = "a running node";
        finding.observed = "the node refuses connections";
    } else if (fault != UNRESPONSIVE) {
        finding.kind = fault == LISTEN_WRONG_BYTES  ? LIVE_FUZZ_BYTES
                       : fault >= LISTEN_NOT_SERVED ? LIVE_FUZZ_HANG
                                                    : LIVE_FUZZ_DIFFERS;
        finding.expected = listen_fault_expected((enum listen_fault)fault);
        finding.observed = listen_fault_observed((enum listen_fault)fault);
    }
    fuzzer->reported_faults |= 1U << fault;
    live_fuzz_add_finding(fuzzer->run, &finding);
}

/* ---- Control files ----------------------------------------------------------------------------- */

/* Lets the node fetch one file that is served correctly. Returns the fault, or LISTEN_NO_FAULT. */
static int try_control(struct fuzzer *fuzzer)
{
    struct listen_probe *probe =
        listen_offer(fuzzer->listener, "control", &(struct listen_case){.size_bytes = 1000});
    const struct listen_outcome *outcome = listen_outcome(probe);
    const int error = listen_commit(fuzzer->listener);
    while (error == 0 && !outcome->is_judged && wait_for(fuzzer, RP_NS_PER_S)) {
    }
    const int result = fuzzer->status->is_down   ? DIED
                       : outcome->is_judged      ? (int)outcome->fault
                       : error == RP_ERR_TIMEOUT ? UNRESPONSIVE
                                                 : INCONCLUSIVE;
    listen_withdraw(probe);
    return result;
}

/* Waits until the node fetches a control file. A failure counts against the node only if nothing else was delayed. */
static int await_health(struct fuzzer *fuzzer)
{
    const rp_time_ns began_ns = listen_now(fuzzer->listener);
    size_t strike_count = 0;
    for (size_t try_count = 0; try_count < TRY_COUNT && !fuzzer->status->is_cancelled;
         try_count++) {
        fuzzer->status->lag_ns = 0;
        const int result = try_control(fuzzer);
        if (result == LISTEN_NO_FAULT || result == DIED || result == LISTEN_WRONG_BYTES) {
            return result;
        }
        const bool is_due =
            result != UNRESPONSIVE || listen_now(fuzzer->listener) >= began_ns + HANG_NS;
        if (result != INCONCLUSIVE && fuzzer->status->lag_ns < PROMPT_NS &&
            ++strike_count >= STRIKE_COUNT && is_due) {
            return result;
        }
        (void)wait_for(fuzzer, result >= UNRESPONSIVE ? HANG_NS / (TRY_COUNT - 2) : 0);
    }
    return INCONCLUSIVE;
}

/* Returns true if the node works, possibly after something has restarted it. A result of false is final. */
static bool is_healthy(struct fuzzer *fuzzer)
{
    if (fuzzer->health != LISTEN_NO_FAULT || fuzzer->status->is_cancelled) {
        return false;
    }
    const rp_time_ns until_ns = listen_now(fuzzer->listener) + RESTART_NS;
    while (fuzzer->status->is_down && listen_now(fuzzer->listener) < until_ns &&
           listen_wait(fuzzer->listener, RESTART_NS / 20)) {
        fuzzer->status->is_down = false;
        (void)try_control(fuzzer);
    }
    fuzzer->health = fuzzer->status->is_down ? DIED : await_health(fuzzer);
    return fuzzer->health == LISTEN_NO_FAULT;
}

/* ---- Repeating a case alone -------------------------------------------------------------------- */

static int try_once(struct fuzzer *fuzzer, const json_t *steps)
{
    struct slot slot;
    begin_case(fuzzer, &slot, json_deep_copy(steps));
    const struct listen_outcome *outcome = listen_outcome(slot.probe);
    bool is_prompt = true;
    for (bool is_last = false; !is_last;) {
        const rp_time_ns began_ns = listen_now(fuzzer->listener);
        is_last = outcome->is_judged;
        const bool has_passed = try_control(fuzzer) == LISTEN_NO_FAULT;
        is_last = is_last || !has_passed || !wait_for(fuzzer, 100 * RP_NS_PER_MS);
        is_prompt = is_prompt && has_passed && listen_now(fuzzer->listener) < began_ns + PROMPT_NS;
    }
    const bool is_certain = outcome->is_judged && (is_prompt || outcome->fault == LISTEN_NO_FAULT ||
                                                   outcome->fault == LISTEN_WRONG_BYTES);
    const int result = fuzzer->status->is_down ? DIED
                       : is_certain            ? (int)outcome->fault
                                               : INCONCLUSIVE;
    end_case(fuzzer, &slot);
    return result;
}

/* Repeats an inconclusive trial, as long as the node works. */
static int try_alone(struct fuzzer *fuzzer, const json_t *steps)
{
    int result = INCONCLUSIVE;
    for (size_t count = 0; count < 3 && result == INCONCLUSIVE && is_healthy(fuzzer); count++) {
        result = try_once(fuzzer, steps);
    }
    return result;
}

/* Returns the fault that the case causes in two trials out of at most four, LISTEN_NO_FAULT, or INCONCLUSIVE. Death and
 * wrong bytes need no second trial. */
static int confirm(struct fuzzer *fuzzer, const json_t *steps, size_t pass_count_max)
{
    int former = LISTEN_NO_FAULT;
    for (size_t count = 0, pass_count = 0; count < 4; count++) {
        const int result = try_alone(fuzzer, steps);
        if (result == LISTEN_NO_FAULT && ++pass_count >= pass_count_max && former == result) {
            return result;
        }
        if (result == INCONCLUSIVE || result == DIED || result == LISTEN_WRONG_BYTES ||
            (result != LISTEN_NO_FAULT && result == former)) {
            return result;
        }
        former = result == LISTEN_NO_FAULT ? former : result;
    }
    return INCONCLUSIVE;
}

/* Returns the steps in an array of steps, or of arrays of steps. The caller owns the result. */
static json_t *flatten(const json_t *parts)
{
    json_t *steps = json_array();
    for (size_t index = 0; index < json_array_size(parts); index++) {
        json_t *part = json_array_get(parts, index);
        (void)(json_is_array(part) ? json_array_extend : json_array_append)(steps, part);
    }
    return steps;
}

static bool still_fails(void *context, const json_t *parts)
{
    struct fuzzer *fuzzer = context;
    json_t *steps = flatten(parts);
    const bool fails = json_array_size(steps) > 0 && try_alone(fuzzer, steps) == fuzzer->fault;
    json_decref(steps);
    return fails;
}

/* Removes whole answers before single steps, since each trial that fails may wait for a deadline. */
static void reduce_and_report(struct fuzzer *fuzzer, int fault, const json_t *steps)
{
    json_t *answers = puller_case_split(steps, "answer");
    fuzzer->fault = fault;
    live_fuzz_reduce(answers, still_fails, fuzzer);
    json_t *reduced = flatten(answers);
    live_fuzz_reduce(reduced, still_fails, fuzzer);
    report(fuzzer, fault, reduced, true);
    json_decref(reduced);
    json_decref(answers);
}

/* Returns the steps of the latest `count` cases, oldest first. The caller owns them. */
static json_t *latest_steps(const struct fuzzer *fuzzer, size_t count)
{
    json_t *steps = json_array();
    for (size_t index = count; index-- > 0;) {
        (void)json_array_extend(steps, json_array_get(fuzzer->history, index));
    }
    return steps;
}

/* Looks for the cause of a suspected fault among the latest `count` cases. */
static void investigate(struct fuzzer *fuzzer, int fault, size_t count)
{
    json_t *steps = latest_steps(fuzzer, count), *suspects = puller_case_split(steps, "file");
    int result = LISTEN_NO_FAULT;
    size_t index = json_array_size(suspects);
    while (index > 0 && result == LISTEN_NO_FAULT) {
        result = confirm(fuzzer, json_array_get(suspects, --index), 2);
    }
    if (result != LISTEN_NO_FAULT && result != INCONCLUSIVE) {
        reduce_and_report(fuzzer, result, json_array_get(suspects, index));
    } else if (fault == DIED || fault == LISTEN_WRONG_BYTES) {
        report(fuzzer, fault, steps, false);
    } else if (result == LISTEN_NO_FAULT) {
        fuzzer->run->unconfirmed_count += count;
    } else if (fuzzer->health == LISTEN_NO_FAULT && !fuzzer->status->is_cancelled) {
        fuzzer->has_doubt = true;
    }
    json_decref(suspects);
    json_decref(steps);
}

/* ---- The search -------------------------------------------------------------------------------- */

/* Ends all cases. The one that was active last becomes the newest of the history. */
static void abandon_cases(struct fuzzer *fuzzer)
{
    for (;;) {
        struct slot *oldest = NULL;
        for (struct slot *slot = fuzzer->slots; slot < fuzzer->slots + SLOT_COUNT; slot++) {
            if (slot->steps != NULL &&
                (oldest == NULL || listen_outcome(slot->probe)->active_ns <
                                       listen_outcome(oldest->probe)->active_ns)) {
                oldest = slot;
            }
        }
        if (oldest == NULL) {
            return;
        }
        end_case(fuzzer, oldest);
    }
}

/* Ends the cases that are judged. After a fault, ends all others too, and investigates. */
static void collect_cases(struct fuzzer *fuzzer)
{
    for (struct slot *slot = fuzzer->slots; slot < fuzzer->slots + SLOT_COUNT; slot++) {
        if (slot->steps == NULL || !listen_outcome(slot->probe)->is_judged) {
            continue;
        }
        const enum listen_fault fault = listen_outcome(slot->probe)->fault;
        struct slot ended = *slot;
        const bool is_suspect = fault != LISTEN_NO_FAULT && !is_reported(fuzzer, (int)fault);
        fuzzer->run->case_count += slot == fuzzer->slots;
        fuzzer->judged_count += 1;
        slot->steps = NULL;
        if (is_suspect) {
            abandon_cases(fuzzer);
            remember(fuzzer, ended.steps);
        }
        end_case(fuzzer, &ended);
        if (is_suspect) {
            investigate(fuzzer, (int)fault, 1);
        }
    }
}

/* Begins as many cases as the node's workers keep up with. Returns false when the search is over. It does not wait for
 * the last slow case, which is therefore counted only when it ends. */
static bool begin_cases(struct fuzzer *fuzzer)
{
    struct live_fuzz_run *run = fuzzer->run;
    const rp_time_ns now_ns = listen_now(fuzzer->listener);
    size_t busy_count = 0, unasked_count = 0;
    bool has_backlog = false;
    for (size_t i = 1; i < SLOT_COUNT; i++) {
        if (fuzzer->slots[i].steps != NULL) {
            const struct listen_outcome *outcome = listen_outcome(fuzzer->slots[i].probe);
            busy_count += 1;
            unasked_count += outcome->asked_count == 0;
            has_backlog |= now_ns > outcome->active_ns + BACKLOG_NS;
        }
    }
    for (size_t i = 0; i < SLOT_COUNT && live_fuzz_continues(run, now_ns); i++) {
        const bool is_slow = i == 0;
        if (fuzzer->slots[i].steps == NULL && !has_backlog && unasked_count < UNASKED_COUNT_MAX) {
            begin_case(fuzzer, &fuzzer->slots[i],
                       puller_case_generate(run->seed, fuzzer->begun_counts[is_slow]++, is_slow));
            run->case_count += !is_slow;
            busy_count += !is_slow;
            unasked_count += 1;
        }
    }
    return busy_count > 0;
}

static void search(struct fuzzer *fuzzer)
{
    while (fuzzer->health == LISTEN_NO_FAULT && !fuzzer->status->is_cancelled &&
           begin_cases(fuzzer)) {
        const bool is_committed = listen_commit(fuzzer->listener) == 0;
        if (is_committed && wait_for(fuzzer, POLL_NS)) {
            collect_cases(fuzzer);
            continue;
        }
        abandon_cases(fuzzer);
        const int health = await_health(fuzzer);
        if (health == DIED) {
            investigate(fuzzer, DIED, LAST_COUNT);
        } else {
            fuzzer->health = health;
        }
    }
    abandon_cases(fuzzer);
    if (fuzzer->judged_count < fuzzer->run->case_count && fuzzer->reported_faults == 0) {
        char *note = sim_format("%" PRIu64 " of the cases were abandoned before their verdict.",
                                fuzzer->run->case_count - fuzzer->judged_count);
        live_fuzz_add_note(fuzzer->run, note);
        free(note);
    }
    fuzzer->has_doubt |= fuzzer->judged_count <= fuzzer->run->unconfirmed_count;
}

static void replay(struct fuzzer *fuzzer)
{
    json_t *cases = puller_case_split(fuzzer->run->replay, "file");
    for (size_t index = 0; index < json_array_size(cases) && fuzzer->reported_faults == 0;
         index++) {
        const int result = confirm(fuzzer, json_array_get(cases, index), 1);
        fuzzer->run->case_count += 1;
        if (result == INCONCLUSIVE) {
            fuzzer->has_doubt = true;
        } else if (result != LISTEN_NO_FAULT) {
            report(fuzzer, result, json_array_get(cases, index), true);
        }
    }
    json_decref(cases);
}

/* ---- The run ----------------------------------------------------------------------------------- */

/* Joins, and checks that the node fetches at all. */
static int set_up(struct fuzzer *fuzzer)
{
    const int error = listen_join(fuzzer->listener);
    if (error == RP_ERR_NOT_LEADER || error == RP_ERR_NO_LEADER) {
        return error;
    }
    const int result = error == 0 ? try_control(fuzzer) : UNRESPONSIVE;
    if (fuzzer->status->is_cancelled) {
        return RP_ERR_CANCELLED;
    }
    if (result == LISTEN_NOT_ASKED) {
        sim_builder_text(&fuzzer->run->error,
                         "the node does not fetch a registered file; it must have replication "
                         "enabled, and be able to connect to the address of --listen");
    } else if (result == UNRESPONSIVE || result == INCONCLUSIVE) {
        sim_builder_format(&fuzzer->run->error, "the node does not accept %s: %s",
                           error == 0 ? "a registration" : "the join",
                           fuzzer->status->note[0] != '\0' ? fuzzer->status->note
                                                           : "no valid answer");
    }
    return fuzzer->run->error.length_bytes > 0 ? RP_ERR_INVALID : 0;
}

/* Reports a node that no longer works. Unless it mishandles the control file itself, the latest cases are suspected. */
static int conclude(struct fuzzer *fuzzer)
{
    if (fuzzer->reported_faults == 0 || fuzzer->status->is_down) {
        (void)is_healthy(fuzzer); /* A node that restarts can still delete the files. */
    }
    const int health = fuzzer->health;
    if (health != LISTEN_NO_FAULT && health != INCONCLUSIVE && !is_reported(fuzzer, health)) {
        const size_t count = health == DIED                ? LAST_COUNT
                             : health >= LISTEN_NOT_SERVED ? HISTORY_COUNT
                                                           : 0;
        json_t *steps = latest_steps(fuzzer, count);
        json_array_append_new(steps, json_string(CONTROL_STEP));
        report(fuzzer, health, steps, count == 0);
        json_decref(steps);
    }
    if (fuzzer->status->is_cancelled) {
        return RP_ERR_CANCELLED;
    }
    if (health == INCONCLUSIVE && fuzzer->status->note[0] != '\0') {
        sim_builder_format(&fuzzer->run->error, "the node no longer accepts registrations: %s",
                           fuzzer->status->note);
    } else if (health == INCONCLUSIVE || (fuzzer->has_doubt && fuzzer->reported_faults == 0)) {
        sim_builder_text(&fuzzer->run->error,
                         "the node could not be judged; the host may be overloaded");
    }
    return fuzzer->run->error.length_bytes > 0 ? RP_ERR_TIMEOUT : 0;
}

static int fuzz(struct listener *listener, void *run)
{
    struct fuzzer fuzzer = {.run = run,
                            .listener = listener,
                            .status = listen_status(listener),
                            .history = json_array()};
    int error = set_up(&fuzzer);
    if (error == 0) {
        (fuzzer.run->replay != NULL ? replay : search)(&fuzzer);
        error = conclude(&fuzzer);
    }
    (void)live_fuzz_continues(run, listen_now(listener));
    json_decref(fuzzer.history);
    return error;
}

/* Returns false if a step of the replayed finding is invalid. */
static bool check_replay(struct live_fuzz_run *run)
{
    json_t *cases = puller_case_split(run->replay, "file");
    const char *problem = NULL;
    size_t count = 0;
    for (size_t row = 0, index = 0; row < json_array_size(cases) && problem == NULL; row++) {
        struct listen_case test;
        problem = puller_case_parse(json_array_get(cases, row), &test, &index);
        count += index;
    }
    if (problem != NULL) {
        sim_builder_format(&run->error, "--replay: step %zu: %s", count + 1, problem);
    }
    json_decref(cases);
    return problem == NULL;
}

int live_fuzz_puller(struct live_fuzz_run *run, const struct conform_spec *spec,
                     const struct conform_listen_options *options)
{
    return check_replay(run) ? conform_listen_on_socket(spec, options, fuzz, run) : RP_ERR_INVALID;
}
