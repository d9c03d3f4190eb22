/* The catalogue of `conform --listen`, and its run. Most items have a test file, and they run concurrently. */
#include <stdio.h>

#include "protocol/base/error.h"
#include "sim/live/conform/listen_internal.h"

#define FILE_BYTES 20000

struct listen_item {
    struct conform_item item;
    struct listen_answer first, second; /* the answers to the first two fetches of the test file */
    bool needs_resume;                  /* the item is skipped if the node does not resume */
    /* An item without a test file has this function, which returns the problem found, or NULL. */
    const char *(*judge)(const struct listen_status *status);
};

/* ---- All requests of the node -------------------------------------------------------------------- */

static const char *check_request_macs(const struct listen_status *status)
{
    return status->has_wrong_mac ? "a request has a wrong MAC" : NULL;
}

static const char *check_request_timestamps(const struct listen_status *status)
{
    return status->has_stale_time ? "a timestamp is more than 300 s away from ours" : NULL;
}

static const char *check_request_nonces(const struct listen_status *status)
{
    return status->has_wrong_nonce ? "a nonce came twice, or is no 64 hex digits" : NULL;
}

static const char *check_request_addressee_macs(const struct listen_status *status)
{
    return status->has_no_binding      ? "a request has no second MAC"
           : status->has_wrong_binding ? "a second MAC is wrong"
                                       : NULL;
}

/* ---- Releases ------------------------------------------------------------------------------------ */

static bool lacks_fetch_addressee_mac(const struct rp_traits *traits)
{
    return traits->fetch_binding == RP_FETCH_BINDING_NONE;
}

static bool lacks_body_timeout(const struct rp_traits *traits)
{
    return traits->body_deadline == RP_BODY_UNBOUND;
}

/* ---- The catalogue ------------------------------------------------------------------------------- */

#define ALL  LISTEN_BYTES_MAX
#define HALF .omitted_bytes = (FILE_BYTES / 2)
/* The ack has no body, so that it alone must make the node disconnect. */
#define ACK_ONLY .omitted_bytes = ALL, .ending = LISTEN_STALL
#define TRICKLE  .piece_count = ALL, .piece_bytes = 1, .pause_ms = 500
#define REFUSAL(code, error)                                                                       \
    .ack = "{\"status\":\"error\",\"code\":\"" code "\",\"error\":\"" error                        \
           "\",\"size_bytes\":0,\"sha256\":\"\"}",                                                 \
    .omitted_bytes = ALL
#define OTHER_HASH "00000000000000000000000000000000000000000000000000000000000000ff"

enum { ITEM_JOIN, ITEM_COMMAND, ITEM_FIRST_FILE };

static const struct listen_item CATALOGUE[] = {
    {.item = {"join", "5.1", .claim = "a node with the secret is let in"}},
    {.item = {"command", "5.5", .claim = "a member that may write can register files"}},
    {.item = {"fetch", "5.4",
              .claim = "a registered file is fetched from its origin, and served to others"}},
    {{"answer-pieces", "1.2", .claim = "an answer may come in pieces"},
     .first = {.piece_count = 60, .piece_bytes = 3, .pause_ms = 2}},
    {{"answer-more", "5.4", .claim = "only the announced bytes are read of a longer body"},
     .first = {.extra_bytes = 8}},
    {{"json-unknown-key", "4.1", .claim = "an unknown key is ignored"},
     .first = {.ack = "{\"unheard_of\":{\"a\":[1,null]},\"status\":\"ok\"," LISTEN_ACK_FIELDS "}"}},
    {{"json-key-case", "4.1", .claim = "keys match without regard to case"},
     .first = {.ack = "{\"STATUS\":\"ok\"," LISTEN_ACK_FIELDS "}"}},
    {{"json-syntax", "4.1", .claim = "a syntax error in the last byte refuses the answer"},
     .first = {.ack = "{\"status\":\"ok\"," LISTEN_ACK_FIELDS "}x", ACK_ONLY}},
    {{"frame-garbage", "1.2", .claim = "what is no frame is refused"},
     .first = {.preface = "HTTP/1.1 400 Bad Request\r\n\r\n", .truncated_bytes = ALL, ACK_ONLY}},
    {{"frame-too-long", "1.1", .claim = "a length above 1,048,576 is refused at once"},
     .first = {.preface = "%00%10%00%01!", .truncated_bytes = ALL, ACK_ONLY}},
    {{"frame-type", "2", .claim = "another message is no answer"},
     .first = {.type_delta = RP_MSG_HEARTBEAT_ACK - RP_MSG_FETCH_FILE_ACK, ACK_ONLY}},
    {{"ack-size", "3", .claim = "another size than the manifest's is refused"},
     .first = {.size_delta = 1, ACK_ONLY}},
    {{"ack-negative", "3", .claim = "a size below 0 is refused"},
     .first = {.size_delta = -FILE_BYTES - 1, ACK_ONLY}},
    {{"ack-hash", "3", .claim = "another hash than the manifest's is refused before the body"},
     .first = {.ack = "{\"status\":\"ok\",\"size_bytes\":$size,\"sha256\":\"" OTHER_HASH "\"}",
               ACK_ONLY}},
    {{"code-not-found", "7", .claim = "a peer that lacks the file is asked again later"},
     .first = {REFUSAL("not_found", "file not found on local backend")}},
    {{"code-manifest", "7", .claim = "a peer whose manifest lacks the file is asked again later"},
     .first = {REFUSAL("manifest", "file not in manifest")}},
    {{"code-backend", "7", .claim = "a peer that cannot read its disk is asked again later"},
     .first = {REFUSAL("backend", "the disk is away")}},
    {{"body-hash", "8.1", .claim = "wrong bytes are dropped, and the file is fetched again",
      .is_weak = listen_trusts_full_size_part_files,
      .weakness = "wrong bytes of the right number are kept aside, and end the pull"},
     .first = {.corrupt_byte = FILE_BYTES / 2}},
    {{"body-short", "5.4", .claim = "a body that ends early is fetched again"}, .first = {HALF}},
    {{"body-reset", "5.4", .claim = "a body whose connection breaks is fetched again"},
     .first = {HALF, .pause_ms = 100, .ending = LISTEN_RESET}},
    {{"resume", "3", .claim = "the rest of a file is joined with its beginning"},
     .first = {HALF},
     .needs_resume = true},
    {{"resume-echo", "3", .claim = "a rest from another offset is refused"},
     .first = {HALF},
     .second = {.offset_delta = 1, ACK_ONLY},
     .needs_resume = true},
    {{"resume-refused", "7", .claim = "after a refused offset the whole file is fetched",
      .is_weak = listen_keeps_part_file_on_mismatch,
      .weakness = "the refused offset is asked for again"},
     .first = {HALF},
     .second = {REFUSAL("bad_offset", "no such offset")},
     .needs_resume = true},
    {{"request-mac", "8.1", .claim = "all requests have right MACs"}, .judge = check_request_macs},
    {{"request-time", "8.2", .claim = "all timestamps are fresh"},
     .judge = check_request_timestamps},
    {{"request-nonce", "8.3", .claim = "each request has a nonce of its own, 32 bytes in hex"},
     .judge = check_request_nonces},
    {{"request-binding", "8.7",
      .claim = "a second MAC says for whom a request is meant, and from which offset",
      .is_weak = lacks_fetch_addressee_mac,
      .weakness = "a fetch does not say for whom it is meant"},
     .judge = check_request_addressee_macs},
    {{"deadline-ack", "6", .claim = "a silent peer is left when the time for its answer is over",
      .needs_time = true},
     .first = {.truncated_bytes = ALL, ACK_ONLY}},
    {{"deadline-pieces", "6", .claim = "a peer whose answer trickles is left as soon",
      .needs_time = true},
     .first = {TRICKLE, ACK_ONLY}},
    {{"deadline-body", "6", .claim = "a body that trickles is left after 60 s", .needs_time = true,
      .is_weak = lacks_body_timeout, .weakness = "the time of a body has no limit"},
     .first = {.first_bytes = FILE_BYTES / 2, TRICKLE, .ending = LISTEN_STALL}},
};
#define ITEM_COUNT (sizeof CATALOGUE / sizeof CATALOGUE[0])

size_t conform_listen_item_count(void)
{
    return ITEM_COUNT;
}

const struct conform_item *conform_listen_item_at(size_t index)
{
    RP_ASSERT(index < ITEM_COUNT);
    return &CATALOGUE[index].item;
}

/* ---- Verdicts ------------------------------------------------------------------------------------ */

struct suite {
    struct listener *listener;
    conform_report *report;
    void *context;
    struct listen_probe *probes[ITEM_COUNT];
    struct conform_result results[ITEM_COUNT];
    bool is_judged[ITEM_COUNT];
    size_t reported_count;
};

static void record(struct suite *suite, size_t index, enum conform_verdict verdict,
                   const char *note)
{
    if (suite->is_judged[index]) {
        return;
    }
    suite->is_judged[index] = true;
    suite->results[index].verdict = verdict;
    (void)snprintf(suite->results[index].note, CONFORM_NOTE_BYTES, "%s", note);
    /* Items finish in any order, but results are reported in catalogue order. */
    while (suite->reported_count < ITEM_COUNT && suite->is_judged[suite->reported_count]) {
        const size_t next = suite->reported_count++;
        suite->report(suite->context, next, &suite->results[next]);
    }
}

/* `problem` is NULL if the item passed. */
static void record_problem(struct suite *suite, size_t index, const char *problem, bool may_be_weak)
{
    const struct conform_item *item = &CATALOGUE[index].item;
    if (problem == NULL) {
        record(suite, index, CONFORM_HELD, "");
    } else if (may_be_weak && conform_is_known_weakness(item, suite->listener->traits)) {
        record(suite, index, CONFORM_WEAK, item->weakness);
    } else {
        record(suite, index, CONFORM_FAILED, problem);
    }
}

static void record_outcome(struct suite *suite, size_t index, const struct listen_outcome *outcome)
{
    const enum listen_fault fault = outcome->fault;
    if (CATALOGUE[index].needs_resume && outcome->asked_count > 1 && !outcome->has_resumed) {
        record(suite, index, CONFORM_SKIPPED, "the node asks for the whole file again, as it may");
    } else {
        record_problem(suite, index, fault == LISTEN_NO_FAULT ? NULL : listen_fault_observed(fault),
                       fault == LISTEN_OFFSET_KEPT || fault == LISTEN_NO_HANG_UP ||
                           fault == LISTEN_NOT_ASKED_AGAIN);
    }
}

/* Records the result of the join or a command, which all later items depend on. Returns true if they can run. */
static bool record_request(struct suite *suite, size_t index, const char *request, int error)
{
    const struct listen_status *status = &suite->listener->status;
    char problem[2 * CONFORM_NOTE_BYTES];
    if (status->is_cancelled) {
        return false;
    }
    if (error == RP_ERR_AUTH) {
        (void)snprintf(problem, sizeof problem, "the node refuses %s: %s", request, status->note);
    } else {
        (void)snprintf(problem, sizeof problem, "%s gets no valid answer", request);
    }
    record_problem(suite, index, error == 0 ? NULL : problem, false);
    return error == 0;
}

static void judge_requests(struct suite *suite)
{
    const struct listen_status *status = &suite->listener->status;
    for (size_t i = 0; i < ITEM_COUNT; i++) {
        if (CATALOGUE[i].judge != NULL && status->request_count == 0) {
            record(suite, i, CONFORM_SKIPPED, "the node asked for nothing");
        } else if (CATALOGUE[i].judge != NULL) {
            record_problem(suite, i, CATALOGUE[i].judge(status), true);
        }
    }
}

/* ---- The run ------------------------------------------------------------------------------------- */

/* Records the outcomes that are final. Returns true if others are not. */
static bool collect_outcomes(struct suite *suite, rp_time_ns began_ns)
{
    bool is_running = false;
    for (size_t i = 0; i < ITEM_COUNT; i++) {
        if (suite->probes[i] == NULL || suite->is_judged[i]) {
            continue;
        }
        if (suite->probes[i]->outcome.is_judged) {
            suite->results[i].took_ns = listen_now(suite->listener) - began_ns;
            record_outcome(suite, i, &suite->probes[i]->outcome);
        } else {
            is_running = true;
        }
    }
    return is_running;
}

/* Runs the items with test files that wait for a timeout, or the others. Returns false if the run cannot go on. */
static bool run_files(struct suite *suite, bool needs_time)
{
    const rp_time_ns began_ns = listen_now(suite->listener);
    for (size_t i = ITEM_COUNT; i-- > ITEM_FIRST_FILE;) { /* The last offer is registered first. */
        const struct listen_item *item = &CATALOGUE[i];
        if (item->judge == NULL && item->item.needs_time == needs_time) {
            const struct listen_case test = {FILE_BYTES, .answers = {item->first, item->second}};
            suite->probes[i] = listen_offer(suite->listener, item->item.name, &test);
        }
    }
    bool may_continue =
        record_request(suite, ITEM_COMMAND, "a registration", listen_commit(suite->listener));
    while (may_continue && collect_outcomes(suite, began_ns)) {
        may_continue = listen_wait(suite->listener, RP_NS_PER_S);
    }
    return may_continue;
}

int conform_listen_run_items(struct listener *listener, conform_report *report, void *context)
{
    struct suite suite = {.listener = listener, .report = report, .context = context};
    const int error = listen_join(listener);
    if (error == RP_ERR_NOT_LEADER || error == RP_ERR_NO_LEADER) {
        return error;
    }
    const char *reason = "the node has nothing to fetch";
    if (record_request(&suite, ITEM_JOIN, "the join", error) && run_files(&suite, false)) {
        judge_requests(&suite);
        if (listener->spec.node->is_quick) {
            reason = "left out by --quick";
        } else {
            (void)run_files(&suite, true);
        }
    }
    for (size_t i = 0; i < ITEM_COUNT; i++) {
        record(&suite, i, CONFORM_SKIPPED, listener->status.is_cancelled ? "interrupted" : reason);
    }
    return listener->status.is_cancelled ? RP_ERR_CANCELLED : 0;
}
