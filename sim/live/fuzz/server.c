/* Tries cases, and decides which of those that go wrong are findings.
 *
 * After such a case the fuzzer sends a control, a plain valid fetch. If that fails too, the peer as a whole has failed.
 * Otherwise the case is repeated. Silence counts only while the control is answered promptly, so that an overloaded
 * host is not taken for a hang. */
#include "sim/base/json_value.h"
#include "sim/live/fuzz/server_internal.h"

/* The fuzzer's nonces take at most this many places in the peer's memory, a tenth of the default (wire.md 8.5). */
#define NONCE_BUDGET (RP_NONCE_COUNT_MAX / 10)

#define CONTROL_ATTEMPTS  6  /* a silent peer thus gets 30 s */
#define RESTART_ATTEMPTS  30 /* a supervisor thus gets 3 s to restart the peer */
#define ATTEMPT_PAUSE_NS  (100 * RP_NS_PER_MS)
#define CLOCK_INTERVAL_NS (60 * RP_NS_PER_S)
#define REPEAT_COUNT      8
/* A wrong answer that no repetition confirms is a finding when it has been seen this often. */
#define SIGHTINGS_MAX     3
#define REDUCTION_TIME_NS (20 * RP_NS_PER_S)

struct search {
    struct fuzz_peer peer;
    const struct conform_port *port;
    struct live_fuzz_run *run;
    json_t *control;  /* the steps of a plain valid fetch */
    json_t *previous; /* the steps of the previous case */
    json_t
        *sightings; /* by outcome: how often it was seen, or SIGHTINGS_MAX once it is a finding */
    rp_time_ns nonces_due_ns; /* the next case must not start earlier */
    bool is_peer_lost;
    int error;

    struct fuzz_outcome outcome;         /* what is being confirmed and reduced */
    bool is_outage;                      /* `outcome` is that of the control */
    struct fuzz_outcome control_failure; /* an outage that has cut this work short */
    rp_time_ns reduce_until_ns;
};

static rp_time_ns now_ns(const struct search *search)
{
    return search->port->now_ns(search->port->state);
}

static void stop_with_error(struct search *search, int error, const char *text)
{
    search->error = error;
    search->is_peer_lost = true;
    sim_builder_text(&search->run->error, text);
}

/* ---- Trying cases ------------------------------------------------------------------------------ */

/* The number of remembered nonces is their rate times their lifetime, so each one delays the next case in proportion. */
static void limit_nonce_rate(struct search *search, int64_t lifetime_s)
{
    const rp_time_ns now = now_ns(search);
    if (search->nonces_due_ns + RP_NS_PER_S < now) {
        search->nonces_due_ns = now - RP_NS_PER_S;
    }
    search->nonces_due_ns += (rp_time_ns)lifetime_s * RP_NS_PER_S / NONCE_BUDGET;
    if (search->nonces_due_ns > now + 10 * RP_NS_PER_MS) {
        search->port->pause(search->port->state, search->nonces_due_ns - now);
    }
}

/* Steps that are invalid, as a reduction can make them, are not sent and pass. */
static struct fuzz_outcome try_steps(struct search *search, const json_t *steps)
{
    struct fuzz_case built;
    struct fuzz_outcome outcome = {.is_wrong = false};
    if (fuzz_case_build(&search->peer, steps, &built) == SIZE_MAX) {
        outcome = fuzz_exchange(&search->peer, &built);
    }
    fuzz_case_clear(&built);
    search->run->request_count += outcome.request_count;
    limit_nonce_rate(search, outcome.nonce_lifetime_s);
    return outcome;
}

/* Sends the control until it passes or the peer is dead. `wait_ns` of the result covers all attempts. */
static struct fuzz_outcome try_control(struct search *search)
{
    struct fuzz_outcome outcome = try_steps(search, search->control);
    for (int attempt = 1; attempt < CONTROL_ATTEMPTS && outcome.is_wrong &&
                          outcome.kind != LIVE_FUZZ_DIED && !search->run->is_interrupted();
         attempt++) {
        /* The first pauses are short, so that a quick restart does not hide a crash. */
        const rp_time_ns pause_ns = (RP_NS_PER_MS / 2) << (2 * attempt);
        const rp_time_ns waited_ns = outcome.wait_ns + pause_ns;
        search->port->pause(search->port->state, pause_ns);
        outcome = try_steps(search, search->control);
        outcome.wait_ns += waited_ns;
    }
    return outcome;
}

/* Sends the control now and after a pause, since a crash may take a moment. */
static struct fuzz_outcome try_control_twice(struct search *search)
{
    const struct fuzz_outcome control = try_control(search);
    if (control.is_wrong) {
        return control;
    }
    search->port->pause(search->port->state, ATTEMPT_PAUSE_NS);
    return try_control(search);
}

static bool await_restart(struct search *search)
{
    for (int attempt = 0; attempt < RESTART_ATTEMPTS && !search->run->is_interrupted(); attempt++) {
        search->port->pause(search->port->state, ATTEMPT_PAUSE_NS);
        const struct fuzz_outcome control = try_steps(search, search->control);
        if (!control.is_wrong) {
            return true;
        }
        if (control.wait_ns >= SESSION_PATIENCE_NS) {
            break;
        }
    }
    search->is_peer_lost = true;
    return false;
}

/* Returns true if the load of a host can explain the outcome. A request that is delayed may have become stale, or have
 * exceeded a time limit of the peer. */
static bool may_be_overload(const struct fuzz_outcome *outcome, const struct fuzz_outcome *control)
{
    return outcome->kind == LIVE_FUZZ_HANG ? control->wait_ns > FUZZ_PROMPT_NS
                                           : outcome->wait_ns > SESSION_PATIENCE_NS;
}

/* Tries the steps and the control. Returns true, and updates `search->outcome`, if they go wrong in the same way. */
static bool fails_again(struct search *search, const json_t *steps)
{
    if (search->is_peer_lost || search->control_failure.is_wrong || search->run->is_interrupted()) {
        return false;
    }
    const struct fuzz_outcome outcome = try_steps(search, steps);
    const struct fuzz_outcome control =
        search->is_outage ? try_control_twice(search) : try_control(search);
    if (search->run->is_interrupted()) {
        return false; /* a signal cuts a wait short */
    }
    if (control.is_wrong && search->is_outage) {
        (void)await_restart(search);
        return control.kind == search->outcome.kind;
    }
    if (control.is_wrong) {
        search->control_failure = control;
        return false;
    }
    const bool is_same = !search->is_outage && outcome.is_wrong &&
                         !may_be_overload(&outcome, &control) &&
                         strcmp(outcome.observed, search->outcome.observed) == 0;
    search->outcome = is_same ? outcome : search->outcome;
    return is_same;
}

static bool still_fails(void *context, const json_t *steps)
{
    struct search *search = context;
    return json_array_size(steps) > 0 && now_ns(search) < search->reduce_until_ns &&
           fails_again(search, steps);
}

/* ---- Findings ---------------------------------------------------------------------------------- */

/* Adds to the count of an outcome, and returns the count from before. */
static uint64_t count_sighting(struct search *search, uint64_t count)
{
    char *key = sim_format("%s: %s", search->outcome.expected, search->outcome.observed);
    const uint64_t before = sim_json_get_count(search->sightings, key);
    json_object_set_new(search->sightings, key, sim_json_count(before + count));
    free(key);
    return before;
}

static void report(struct search *search, const json_t *steps, bool is_reproduced)
{
    json_t *reduced = json_deep_copy(steps);
    const bool was_known = count_sighting(search, SIGHTINGS_MAX) >= SIGHTINGS_MAX;
    const struct fuzz_outcome original = search->outcome;
    if (is_reproduced && !was_known && search->run->replay == NULL) {
        search->reduce_until_ns = now_ns(search) + REDUCTION_TIME_NS;
        live_fuzz_reduce(reduced, still_fails, search);
    }
    /* Cases with different expectations may reduce to the same one. */
    const bool has_changed = strcmp(original.expected, search->outcome.expected) != 0;
    const bool is_known =
        has_changed ? count_sighting(search, SIGHTINGS_MAX) >= SIGHTINGS_MAX : was_known;
    if (!is_known) {
        live_fuzz_add_finding(search->run, &(struct live_fuzz_finding){
                                               search->outcome.kind, search->outcome.expected,
                                               search->outcome.observed, reduced, is_reproduced});
    }
    json_decref(reduced);
}

/* Returns true after stopping the run, if the control can fail in this way although the peer is correct. */
static bool stop_if_inconclusive(struct search *search, const struct fuzz_outcome *control)
{
    const char *observed = control->observed;
    if (control->is_unreachable) {
        stop_with_error(search, RP_ERR_IO, "cannot connect to the node: ");
        sim_builder_text(&search->run->error, observed);
    } else if (strstr(observed, "code auth") != NULL) {
        stop_with_error(
            search, RP_ERR_IO,
            "the node now refuses valid fetches as not authentic; its clock or secret has "
            "changed, or its nonce_memory_size is below 100000, or this is a bug");
    } else if (search->peer.file.path.length_bytes > 0 &&
               (strstr(observed, "code manifest") != NULL ||
                strstr(observed, "code not_found") != NULL)) {
        stop_with_error(search, RP_ERR_IO, "the node no longer has the file of --file");
    }
    return search->error != 0;
}

/* The peer may fail a moment after the case that caused it, so the previous case is a suspect too. */
static void investigate_outage(struct search *search, json_t *steps, struct fuzz_outcome control)
{
    if (search->run->is_interrupted() || stop_if_inconclusive(search, &control)) {
        return;
    }
    json_t *suspects = json_copy(search->previous);
    if (json_array_size(suspects) > 0 && json_array_size(steps) > 0) {
        json_array_append_new(suspects, json_string("connect"));
    }
    json_array_extend(suspects, steps);
    search->outcome = control;
    search->is_outage = true;
    search->control_failure.is_wrong = false;
    (void)snprintf(search->outcome.expected, FUZZ_PHRASE_BYTES,
                   "the peer still answers a valid fetch");
    if (control.kind == LIVE_FUZZ_HANG && control.wait_ns >= SESSION_PATIENCE_NS) {
        (void)snprintf(search->outcome.observed, FUZZ_PHRASE_BYTES, "no answer within 30 s");
    }
    report(search, suspects,
           search->run->replay != NULL || (await_restart(search) && fails_again(search, suspects)));
    json_decref(suspects);
}

/* Silence must recur twice in a row. Any other outcome must recur once, since it may depend on how bytes are split. */
static bool confirm(struct search *search, const json_t *steps)
{
    if (search->outcome.kind == LIVE_FUZZ_HANG) {
        int count = 0;
        while (count < 2 && fails_again(search, steps)) {
            count++;
        }
        return count == 2;
    }
    for (int attempt = 0; attempt < REPEAT_COUNT; attempt++) {
        if (fails_again(search, steps)) {
            return true;
        }
    }
    return false;
}

static void investigate(struct search *search, json_t *steps, struct fuzz_outcome outcome)
{
    const struct fuzz_outcome control =
        outcome.kind == LIVE_FUZZ_DIED ? outcome : try_control(search);
    if (control.is_wrong) {
        investigate_outage(search, steps, control);
        return;
    }
    search->outcome = outcome;
    search->is_outage = false;
    const uint64_t sightings = count_sighting(search, 0);
    if (sightings >= SIGHTINGS_MAX) {
        return;
    }
    const bool is_certain = outcome.kind != LIVE_FUZZ_HANG && !may_be_overload(&outcome, &control);
    (void)fuzz_peer_read_clock(&search->peer); /* it may have been set */
    const bool is_reproduced = confirm(search, steps);
    if (is_reproduced ||
        (is_certain && (outcome.kind == LIVE_FUZZ_BYTES || sightings + 1 == SIGHTINGS_MAX))) {
        report(search, steps, is_reproduced);
    } else if (!search->control_failure.is_wrong) {
        search->run->unconfirmed_count += search->run->is_interrupted() ? 0 : 1;
        (void)count_sighting(search, is_certain ? 1 : 0);
    }
    if (search->control_failure.is_wrong) {
        investigate_outage(search, steps, search->control_failure);
    }
}

/* ---- The run ----------------------------------------------------------------------------------- */

static void check_steps_to_replay(struct search *search)
{
    struct fuzz_case built;
    const size_t invalid = fuzz_case_build(&search->peer, search->run->replay, &built);
    fuzz_case_clear(&built);
    if (invalid != SIZE_MAX) {
        stop_with_error(search, RP_ERR_INVALID, "--replay: ");
        sim_builder_format(
            &search->run->error,
            "step %zu is unknown, out of order, or has a wrong argument (docs/fuzzing.md)",
            invalid + 1);
    }
}

static void try_cases(struct search *search)
{
    struct live_fuzz_run *run = search->run;
    struct sim_rng choices;
    sim_rng_init(&choices, run->seed, "fuzz", rp_view_text("server"), 0);
    while (live_fuzz_continues(run, now_ns(search)) && !search->is_peer_lost) {
        json_t *steps = run->replay != NULL ? json_deep_copy(run->replay)
                                            : fuzz_generate(&search->peer, &choices);
        run->case_count++;
        if (now_ns(search) - search->peer.clock_read_ns > CLOCK_INTERVAL_NS) {
            (void)fuzz_peer_read_clock(&search->peer);
        }
        const struct fuzz_outcome outcome = try_steps(search, steps);
        if (outcome.is_wrong) {
            investigate(search, steps, outcome);
        }
        json_decref(search->previous);
        search->previous = steps;
    }
    /* The last case may have killed the peer. */
    if (!search->is_peer_lost && json_array_size(run->findings) == 0) {
        const struct fuzz_outcome control = try_control_twice(search);
        if (control.is_wrong) {
            investigate_outage(search, NULL, control);
        }
    }
}

int live_fuzz_server(const struct conform_spec *spec, const char *unregistered,
                     struct live_fuzz_run *run)
{
    struct search search = {
        .peer = {.spec = spec,
                 .session = conform_session_new(spec),
                 .unregistered = unregistered != NULL ? unregistered : SIM_NO_FILE},
        .port = spec->port,
        .run = run,
        .control = json_pack("[s]", "fetch"),
        .previous = json_array(),
        .sightings = json_object(),
    };
    search.error = fuzz_peer_learn(&search.peer, search.control, run);
    search.is_peer_lost = search.error != 0 || json_array_size(run->findings) > 0;
    if (!search.is_peer_lost && run->replay != NULL) {
        check_steps_to_replay(&search);
    }
    if (spec->file.path == NULL) {
        live_fuzz_add_note(run, "Bodies and offsets were not tested: name a file with --file.");
    }
    try_cases(&search);
    json_decref(search.control);
    json_decref(search.previous);
    json_decref(search.sightings);
    sim_builder_clear(&search.peer.content);
    conform_session_free(search.peer.session);
    return search.error;
}
