#include "sim/live/conform/listen.h"

#include <stdio.h>
#include <stdlib.h>

#include "protocol/base/error.h"
#include "sim/live/conform/listen_internal.h"

enum { ITEM_JOIN, ITEM_COMMAND, ITEM_FIRST_FILE };

/* wire.md 5.2: the default heartbeat interval of nodes. */
#define HEARTBEAT_PAUSE_NS (5 * RP_NS_PER_S)

static bool check_uses_test_file(size_t index)
{
    return index >= ITEM_FIRST_FILE && listen_item_at(index)->judge == NULL;
}

/* ---- Utilities ----------------------------------------------------------------------------------- */

int64_t listen_unix_time_s(const struct conform_listener *listener)
{
    const struct rp_clock_port *clock = &listener->spec.clock;
    return clock->wall_unix_ns(clock->state) / (int64_t)RP_NS_PER_S;
}

void listen_end_run(struct conform_listener *listener, int error)
{
    if (!listener->is_over) {
        listener->is_over = true;
        listener->spec.done(listener->spec.context, error);
    }
}

/* ---- The end ------------------------------------------------------------------------------------- */

static void on_deleted(struct conform_listener *listener, const struct rp_message *answer)
{
    (void)answer; /* The run ends whether or not the deletion succeeded. */
    listen_end_run(listener, listener->error);
}

/* Deletes the test files, if any were registered, and ends the run. */
static void delete_test_files_and_end(struct conform_listener *listener)
{
    if (listener->is_cleaning_up) {
        return;
    }
    listener->is_cleaning_up = true;
    if (listener->probes[ITEM_FIRST_FILE].is_offered) {
        listen_send_file_command(listener, true, on_deleted);
    } else {
        listen_end_run(listener, listener->error);
    }
}

/* ---- Verdicts ------------------------------------------------------------------------------------ */

static void register_test_files(struct conform_listener *listener, bool is_patient);

static void record_item_verdict(struct conform_listener *listener, size_t index,
                                enum conform_verdict verdict, const char *note)
{
    struct listen_probe *probe = &listener->probes[index];
    struct conform_result *result = &probe->result;
    probe->is_judged = true;
    result->verdict = verdict;
    result->took_ns = probe->began_ns == 0 ? 0 : listen_now(listener) - probe->began_ns;
    (void)snprintf(result->note, sizeof result->note, "%s", note);
    /* Items finish in any order, but results are reported in catalogue order. */
    while (listener->reported_count < conform_listen_item_count() &&
           listener->probes[listener->reported_count].is_judged) {
        const size_t next = listener->reported_count++;
        listener->spec.judged(listener->spec.context, next, &listener->probes[next].result);
    }
}

static void run_request_auth_checks(struct conform_listener *listener)
{
    for (size_t i = 0; i < conform_listen_item_count(); i++) {
        const struct listen_item *item = listen_item_at(i);
        if (item->judge == NULL || listener->probes[i].is_judged) {
            continue;
        }
        const char *fault = item->judge(listener);
        if (listener->requests.count == 0) {
            record_item_verdict(listener, i, CONFORM_SKIPPED, "the node asked for nothing");
        } else if (fault == NULL) {
            record_item_verdict(listener, i, CONFORM_HELD, "");
        } else if (conform_is_known_weakness(&item->item, listener->traits)) {
            record_item_verdict(listener, i, CONFORM_WEAK, item->item.weakness);
        } else {
            record_item_verdict(listener, i, CONFORM_FAILED, fault);
        }
    }
}

/* Skips all conformance checks that have no verdict yet. */
static void skip_remaining_checks(struct conform_listener *listener, const char *why)
{
    for (size_t i = 0; i < conform_listen_item_count(); i++) {
        if (!listener->probes[i].is_judged) {
            record_item_verdict(listener, i, CONFORM_SKIPPED, why);
        }
    }
}

/* Returns true if any registered test file has no verdict yet. */
static bool has_file_awaiting_verdict(const struct conform_listener *listener)
{
    for (size_t i = ITEM_FIRST_FILE; i < conform_listen_item_count(); i++) {
        if (listener->probes[i].is_offered && !listener->probes[i].is_judged) {
            return true;
        }
    }
    return false;
}

void listen_record_verdict(struct conform_listener *listener, size_t index,
                           enum conform_verdict verdict, const char *note)
{
    record_item_verdict(listener, index, verdict, note);
    if (has_file_awaiting_verdict(listener)) {
        return;
    }
    run_request_auth_checks(listener);
    if (!listener->is_patient && !listener->spec.is_quick) {
        register_test_files(listener, true);
        return;
    }
    skip_remaining_checks(listener, "left out by --quick");
    delete_test_files_and_end(listener);
}

/* Clean-up waits for any request in flight, which could otherwise take effect after the test files were deleted or the
 * listener has left the cluster. */
void conform_listener_cancel(struct conform_listener *listener)
{
    listener->error = RP_ERR_CANCELLED;
    if (listener->pending_count == 0) {
        skip_remaining_checks(listener, "interrupted");
        delete_test_files_and_end(listener);
    }
}

/* Counts a pending join or registration as answered. Returns false if the run was cancelled meanwhile. */
static bool complete_pending_request(struct conform_listener *listener)
{
    listener->pending_count -= 1;
    if (listener->error == RP_ERR_CANCELLED) {
        conform_listener_cancel(listener);
    }
    return listener->error != RP_ERR_CANCELLED;
}

/* ---- The beginning ------------------------------------------------------------------------------- */

/* Fails a conformance check that all others depend on, and skips the rest. */
static void fail_check_and_skip_remaining(struct conform_listener *listener, size_t index,
                                          const char *what, struct rp_view text)
{
    char note[CONFORM_NOTE_BYTES];
    size_t length = (size_t)snprintf(note, sizeof note, "%s", what);
    conform_copy_printable(text, note + length, sizeof note - length);
    if (!listener->probes[index].is_judged) {
        record_item_verdict(listener, index, CONFORM_FAILED, note);
    }
    skip_remaining_checks(listener, "the node has nothing to fetch");
    delete_test_files_and_end(listener);
}

static void on_registered(struct conform_listener *listener, const struct rp_message *answer)
{
    if (!complete_pending_request(listener)) {
        return;
    }
    bool is_ack = answer != NULL && answer->type == RP_MSG_FORWARD_APPLY_ACK;
    if (!is_ack || !rp_view_is(answer->as.forward_apply_ack.status, "ok")) {
        fail_check_and_skip_remaining(
            listener, ITEM_COMMAND,
            is_ack ? "the node refuses a registration: " : "a registration is not answered",
            is_ack ? answer->as.forward_apply_ack.error : rp_view_make(NULL, 0));
    } else if (!listener->probes[ITEM_COMMAND].is_judged) {
        record_item_verdict(listener, ITEM_COMMAND, CONFORM_HELD, "");
    }
}

/* Registers the test files. The node may ask for a file before it answers the registration. */
static void register_test_files(struct conform_listener *listener, bool is_patient)
{
    listener->is_patient = is_patient;
    for (size_t i = ITEM_FIRST_FILE; i < conform_listen_item_count(); i++) {
        if (check_uses_test_file(i) && listen_item_at(i)->item.needs_time == is_patient) {
            listen_probe_mark_registered(&listener->probes[i]);
        }
    }
    listener->pending_count += 1;
    listen_send_file_command(listener, false, on_registered);
}

static void on_heartbeat_timer(void *context)
{
    struct conform_listener *listener = context;
    const struct rp_clock_port *clock = &listener->spec.clock;
    listen_send_heartbeat(listener);
    clock->arm(clock->state, &listener->heartbeat_timer, listen_now(listener) + HEARTBEAT_PAUSE_NS);
}

static void on_joined(struct conform_listener *listener, const struct rp_message *answer)
{
    if (!complete_pending_request(listener)) {
        return;
    }
    if (answer != NULL && answer->type == RP_MSG_LEADER_INFO) {
        struct rp_view leader = answer->as.leader_info.leader_coord_addr;
        conform_copy_printable(leader, listener->leader, sizeof listener->leader);
        listener->error = leader.length_bytes > 0 ? RP_ERR_NOT_LEADER : RP_ERR_NO_LEADER;
        delete_test_files_and_end(listener);
        return;
    }
    bool is_answer = answer != NULL && answer->type == RP_MSG_JOIN_RESPONSE;
    if (!is_answer || !answer->as.join_response.is_success) {
        fail_check_and_skip_remaining(
            listener, ITEM_JOIN,
            is_answer ? "the node refuses the join: " : "the join is not answered, or not rightly",
            is_answer ? answer->as.join_response.error : rp_view_make(NULL, 0));
        return;
    }
    struct rp_view id = answer->as.join_response.leader_id;
    listener->peer_id_bytes =
        id.length_bytes < sizeof listener->peer_id ? id.length_bytes : sizeof listener->peer_id;
    memcpy(listener->peer_id, id.bytes, listener->peer_id_bytes);
    record_item_verdict(listener, ITEM_JOIN, CONFORM_HELD, "");
    on_heartbeat_timer(listener);
    register_test_files(listener, false);
}

void conform_listener_start(struct conform_listener *listener)
{
    listener->pending_count += 1;
    listen_send_join(listener, on_joined);
}

/* ---- Creating and freeing ------------------------------------------------------------------------ */

struct conform_listener *conform_listener_new(const struct conform_listen_spec *spec)
{
    char nonce[RP_NONCE_HEX];
    struct conform_listener *listener = sim_calloc(1, sizeof *listener);
    listener->spec = *spec;
    listener->traits = rp_release_traits(spec->release);
    RP_ASSERT(listener->traits->forwarded_commands != 0);
    listener->heartbeat_timer = (struct rp_timer){.fire = on_heartbeat_timer, .context = listener};
    rp_arena_init(&listener->arena, sim_libc_alloc());
    listen_links_init(listener);
    memcpy(listener->run, conform_generate_nonce(&spec->random, nonce).bytes,
           sizeof listener->run - 1);
    for (size_t i = 0; i < conform_listen_item_count(); i++) {
        listen_probe_init(listener, i);
    }
    sim_must_succeed(
        rp_auth_new(listener->traits, spec->secret, sim_libc_alloc(), &listener->auth));
    return listener;
}

void conform_listener_free(struct conform_listener *listener)
{
    const struct rp_clock_port *clock = &listener->spec.clock;
    clock->disarm(clock->state, &listener->heartbeat_timer);
    for (size_t i = 0; i < conform_listen_item_count(); i++) {
        clock->disarm(clock->state, &listener->probes[i].timer);
    }
    while (listener->links != NULL) {
        listen_link_abort(listener->links);
    }
    rp_auth_free(listener->auth);
    rp_arena_clear(&listener->arena);
    free(listener);
}

const struct rp_net_events *conform_listener_net_events(struct conform_listener *listener)
{
    return &listener->events;
}

const char *conform_listener_leader_address(const struct conform_listener *listener)
{
    return listener->leader;
}
