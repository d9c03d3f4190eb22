/* Tries cases, and decides which of those that go wrong are findings.
 *
 * After such a case the fuzzer sends a control, a plain valid fetch. If that fails too, the peer as a whole has failed.
 * Otherwise the case is repeated. Silence counts only while the control is answered promptly, so that an overloaded
 * host is not taken for a hang. */
#include "sim/base/json_value.h"
#include "sim/live/fuzz/server_internal.h"

#define FILE_BYTES_MAX (INT64_C(64) << 20)
/* The fuzzer's nonces take at most this many places in the peer's memory, a tenth of the default (wire.md 8.5). */
#define NONCE_BUDGET (RP_NONCE_COUNT_MAX / 10)

#define PROMPT_NS        (500 * RP_NS_PER_MS)
#define CONTROL_ATTEMPTS 6  /* a silent peer thus gets 30 s */
#define RESTART_ATTEMPTS 30 /* a supervisor thus gets 3 s to restart the peer */
#define ATTEMPT_PAUSE_NS (100 * RP_NS_PER_MS)
#define REPEAT_COUNT     8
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

    struct fuzz_outcome outcome; /* what is being confirmed and reduced */
    bool is_outage;              /* `outcome` is that of the control */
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
        const rp_time_ns waited_ns = outcome.wait_ns + ATTEMPT_PAUSE_NS;
        search->port->pause(search->port->state, ATTEMPT_PAUSE_NS);
        outcome = try_steps(search, search->control);
        outcome.wait_ns += waited_ns;
    }
    return outcome;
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
    return outcome->kind == LIVE_FUZZ_HANG ? control->wait_ns > PROMPT_NS
                                           : outcome->wait_ns > SESSION_PATIENCE_NS;
}

/* Tries the steps and the control. Returns true, and updates `search->outcome`, if they go wrong in the same way. */
static bool fails_again(struct search *search, const json_t *steps)
{
    if (search->is_peer_lost || search->run->is_interrupted()) {
        return false;
    }
    const struct fuzz_outcome outcome = try_steps(search, steps);
    if (search->is_outage) {
        search->port->pause(search->port->state, ATTEMPT_PAUSE_NS); /* a crash takes a moment */
    }
    const struct fuzz_outcome control = try_control(search);
    if (search->run->is_interrupted()) {
        return false; /* a signal cuts a wait short */
    }
    if (control.is_wrong) {
        (void)await_restart(search);
        return search->is_outage && control.kind == search->outcome.kind;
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
    (void)snprintf(search->outcome.expected, FUZZ_PHRASE_BYTES,
                   "the peer still answers a valid fetch");
    if (control.kind == LIVE_FUZZ_HANG && control.wait_ns >= SESSION_PATIENCE_NS) {
        (void)snprintf(search->outcome.observed, FUZZ_PHRASE_BYTES, "no answer within 30 s");
    }
    report(search, suspects,
           search->run->replay != NULL || (await_restart(search) && fails_again(search, suspects)));
    json_decref(suspects);
}

static void check_health(struct search *search, json_t *steps)
{
    search->port->pause(search->port->state, ATTEMPT_PAUSE_NS);
    const struct fuzz_outcome control = try_control(search);
    if (control.is_wrong) {
        investigate_outage(search, steps, control);
    }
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
    const bool is_reproduced = confirm(search, steps);
    if (is_reproduced ||
        (is_certain && (outcome.kind == LIVE_FUZZ_BYTES || sightings + 1 == SIGHTINGS_MAX))) {
        report(search, steps, is_reproduced);
    } else {
        search->run->unconfirmed_count += search->run->is_interrupted() ? 0 : 1;
        (void)count_sighting(search, is_certain ? 1 : 0);
    }
    /* The peer was lost while the case was repeated. */
    if (search->is_peer_lost) {
        search->is_peer_lost = false;
        check_health(search, steps);
    }
}

/* ---- Getting to know the peer ------------------------------------------------------------------ */

/* Learns the peer's node id and clock from a heartbeat. Its sender is not a member, so it changes nothing. */
static void learn_identity(struct search *search)
{
    struct conform_session *session = search->peer.session;
    const struct rp_heartbeat_ack *ack = &session->answer.as.heartbeat_ack;
    const int64_t before_s = search->port->wall_unix_s(search->port->state);
    session_build_heartbeat(session, 0, false);
    session_send_and_read_answer(session);
    const int64_t after_s = search->port->wall_unix_s(search->port->state);
    if (session->heard != HEARD_MESSAGE || session->answer.type != RP_MSG_HEARTBEAT_ACK ||
        ack->node_id.length_bytes == 0 || ack->node_id.length_bytes >= sizeof session->peer_id) {
        stop_with_error(
            search, RP_ERR_INVALID,
            "the node does not answer a heartbeat with its id; run `replisim conform` first");
        return;
    }
    rp_view_copy(session->peer_id, ack->node_id);
    const int64_t peer_s = ack->timestamp.unix_s;
    const int64_t offset_s = peer_s < before_s  ? peer_s - before_s
                             : peer_s > after_s ? peer_s - after_s
                                                : 0;
    search->peer.clock_offset_s = llabs(offset_s) <= RP_MAC_TOLERANCE_S ? offset_s : 0;
}

static bool has_hash(struct rp_view bytes, const char *sha256)
{
    struct rp_sha256 *hash = NULL;
    char hex[RP_SHA256_HEX];
    sim_must_succeed(rp_sha256_new(sim_libc_alloc(), &hash));
    rp_sha256_update(hash, bytes);
    rp_sha256_hex(hash, hex);
    rp_sha256_free(hash);
    return memcmp(hex, sha256, RP_SHA256_HEX) == 0;
}

/* Reads the body of the file that the peer has just announced. Later bodies are compared with it. */
static void learn_file(struct search *search, const struct rp_fetch_file_ack *ack)
{
    struct fuzz_peer *peer = &search->peer;
    const struct conform_file *given = &peer->spec->file;
    const size_t size_bytes = (size_t)ack->size_bytes;
    if (ack->size_bytes > FILE_BYTES_MAX) {
        stop_with_error(search, RP_ERR_INVALID, "--file: name a file of at most 64 MiB");
        return;
    }
    /* The ack borrows from the buffer that receives the body. */
    if (ack->sha256.length_bytes == RP_SHA256_HEX) {
        rp_view_copy(peer->sha256, ack->sha256);
    }
    enum conform_received received = CONFORM_RECEIVED;
    sim_builder_append(&peer->content, peer->session->rest);
    while (ack->size_bytes > 0 && peer->content.length_bytes < size_bytes &&
           received == CONFORM_RECEIVED) {
        received =
            session_receive(peer->session, now_ns(search) + CONTROL_ATTEMPTS * SESSION_PATIENCE_NS);
        sim_builder_append(&peer->content, peer->session->rest);
    }
    const struct rp_view body = rp_view_make(peer->content.bytes, size_bytes);
    if (peer->content.length_bytes < size_bytes || !has_hash(body, peer->sha256) ||
        (given->sha256 != NULL && !has_hash(body, given->sha256)) ||
        (given->size_bytes >= 0 && given->size_bytes != ack->size_bytes)) {
        live_fuzz_add_finding(
            search->run,
            &(struct live_fuzz_finding){
                LIVE_FUZZ_BYTES,
                "a body with the size and hash that the ack, --size and --sha256 state",
                "another body", search->control, true});
        search->is_peer_lost = true;
        return;
    }
    sim_builder_truncate(&peer->content, size_bytes);
    peer->file = (struct rp_file_entry){.reference_count = 1,
                                        .path = rp_view_text(given->path),
                                        .sha256 = rp_view_make(peer->sha256, RP_SHA256_HEX),
                                        .size_bytes = ack->size_bytes};
}

/* Makes sure that the peer accepts a valid fetch. Arc without a secret does not, and would accept any join. */
static void send_first_fetch(struct search *search)
{
    struct conform_session *session = search->peer.session;
    const struct rp_fetch_file_ack *ack = &session->answer.as.fetch_file_ack;
    const char *path = search->peer.spec->file.path;
    char answer[CONFORM_NOTE_BYTES];
    session_build_fetch(session, (struct session_fetch_options){.path = path});
    session_send_and_read_answer(session);
    const bool is_ack =
        session->heard == HEARD_MESSAGE && session->answer.type == RP_MSG_FETCH_FILE_ACK;
    if (is_ack && path != NULL && rp_view_is(ack->status, "ok")) {
        learn_file(search, ack);
    } else if (!is_ack || path != NULL || !rp_view_is(session_refusal_code(ack), "manifest")) {
        session_describe_answer(session, answer);
        stop_with_error(search, RP_ERR_INVALID, "a valid fetch failed: ");
        sim_builder_format(&search->run->error, "%s; run `replisim conform` first", answer);
    }
}

/* behaviour.md 5.1: in some releases a fetch of a stored file ends a process that does not know a leader yet. */
static void explain_known_crash(struct search *search)
{
    search->port->pause(search->port->state, ATTEMPT_PAUSE_NS);
    if (search->peer.session->traits->serve_context != RP_SERVE_CONTEXT_FROM_START &&
        search->peer.spec->file.path != NULL && !session_dial(search->peer.session)) {
        sim_builder_truncate(&search->run->error, 0);
        stop_with_error(search, RP_ERR_IO,
                        "the node died of a known defect of its release: a fetch before it knows a "
                        "leader. Restart it, and wait until it has joined its cluster");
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
        const struct fuzz_outcome outcome = try_steps(search, steps);
        if (outcome.is_wrong) {
            investigate(search, steps, outcome);
        }
        json_decref(search->previous);
        search->previous = steps;
    }
    /* The last case may have killed the peer. */
    if (!search->is_peer_lost && json_array_size(run->findings) == 0) {
        check_health(search, NULL);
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
        .control = json_pack("[s]", "request FetchFile"),
        .previous = json_array(),
        .sightings = json_object(),
    };
    learn_identity(&search);
    if (search.error == 0) {
        send_first_fetch(&search);
    }
    if (search.error != 0) {
        explain_known_crash(&search);
    } else if (run->replay != NULL) {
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
