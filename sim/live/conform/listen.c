#include "sim/live/conform/listen.h"

#include <stdio.h>

#include "protocol/base/error.h"
#include "sim/base/memory.h"
#include "sim/live/conform/listen_internal.h"

enum { ITEM_JOIN, ITEM_COMMAND, ITEM_FIRST_FILE };

/* wire.md 5.2: the default heartbeat interval of nodes. */
#define HEARTBEAT_PAUSE_NS (5 * RP_NS_PER_S)

static bool has_file(size_t index)
{
    return index >= ITEM_FIRST_FILE && listen_item_at(index)->judge == NULL;
}

/* ---- Small things -------------------------------------------------------------------------------- */

int64_t listen_wall_s(const struct conform_listener *listener)
{
    const struct rp_clock_port *clock = &listener->spec.clock;
    return clock->wall_unix_ns(clock->state) / (int64_t)RP_NS_PER_S;
}

static void draw_hex(struct conform_listener *listener, char *hex_out, size_t byte_count)
{
    static const char DIGITS[] = "0123456789abcdef";
    const struct rp_random_port *random = &listener->spec.random;
    uint8_t bytes[RP_NONCE_HEX / 2];
    random->fill(random->state, RP_RANDOM_NONCE, bytes, byte_count);
    for (size_t i = 0; i < byte_count; i++) {
        hex_out[2 * i] = DIGITS[bytes[i] >> 4];
        hex_out[2 * i + 1] = DIGITS[bytes[i] & 15];
    }
}

void listen_nonce(struct conform_listener *listener, char nonce_out[RP_NONCE_HEX])
{
    draw_hex(listener, nonce_out, RP_NONCE_HEX / 2);
}

void listen_end(struct conform_listener *listener, int error)
{
    if (!listener->is_over) {
        listener->is_over = true;
        listener->spec.done(listener->spec.context, error);
    }
}

/* ---- The end ------------------------------------------------------------------------------------- */

static void on_deleted(struct conform_listener *listener, const struct rp_message *answer)
{
    (void)answer; /* nothing depends on it */
    listen_end(listener, listener->error);
}

/* Deletes the files, if any were registered, and ends the run. */
static void clean_up(struct conform_listener *listener)
{
    if (listener->is_cleaning_up) {
        return;
    }
    listener->is_cleaning_up = true;
    if (listener->probes[ITEM_FIRST_FILE].is_offered) {
        listen_command(listener, true, on_deleted);
    } else {
        listen_end(listener, listener->error);
    }
}

/* ---- Verdicts ------------------------------------------------------------------------------------ */

static void offer(struct conform_listener *listener, bool is_patient);

static void note_result(struct conform_listener *listener, size_t index,
                        enum conform_verdict verdict, const char *note)
{
    struct listen_probe *probe = &listener->probes[index];
    struct conform_result *result = &listener->results[index];
    probe->is_judged = true;
    result->verdict = verdict;
    result->took_ns = probe->began_ns == 0 ? 0 : listen_now(listener) - probe->began_ns;
    (void)snprintf(result->note, sizeof result->note, "%s", note);
    listener->spec.judged(listener->spec.context, index);
}

static void judge_requests(struct conform_listener *listener)
{
    for (size_t i = 0; i < conform_listen_count(); i++) {
        const struct listen_item *item = listen_item_at(i);
        if (item->judge == NULL || listener->probes[i].is_judged) {
            continue;
        }
        const char *fault = item->judge(listener);
        bool is_known = item->item.is_weak != NULL && item->item.is_weak(listener->traits);
        enum conform_verdict verdict = listener->requests.count == 0 ? CONFORM_SKIPPED
                                       : fault == NULL               ? CONFORM_HELD
                                       : is_known                    ? CONFORM_WEAK
                                                                     : CONFORM_FAILED;
        note_result(listener, i, verdict,
                    verdict == CONFORM_SKIPPED ? "the node asked for nothing"
                    : fault == NULL            ? ""
                    : is_known                 ? item->item.weakness
                                               : fault);
    }
}

/* Skips all items that have no verdict yet. */
static void skip_rest(struct conform_listener *listener, const char *why)
{
    for (size_t i = 0; i < conform_listen_count(); i++) {
        if (!listener->probes[i].is_judged) {
            note_result(listener, i, CONFORM_SKIPPED, why);
        }
    }
}

/* Returns true if any offered file has no verdict yet. */
static bool is_any_open(const struct conform_listener *listener)
{
    for (size_t i = ITEM_FIRST_FILE; i < conform_listen_count(); i++) {
        if (listener->probes[i].is_offered && !listener->probes[i].is_judged) {
            return true;
        }
    }
    return false;
}

void listen_judged(struct conform_listener *listener, size_t index, enum conform_verdict verdict,
                   const char *note)
{
    note_result(listener, index, verdict, note);
    if (is_any_open(listener)) {
        return;
    }
    judge_requests(listener);
    if (!listener->is_patient && !listener->spec.is_quick) {
        offer(listener, true);
        return;
    }
    skip_rest(listener, "left out by --quick");
    clean_up(listener);
}

/* A request that is under way must be answered first. Otherwise it could overtake the deletions or the leave notice. */
void conform_listener_cancel(struct conform_listener *listener)
{
    listener->error = RP_ERR_CANCELLED;
    if (listener->pending_count == 0) {
        skip_rest(listener, "interrupted");
        clean_up(listener);
    }
}

/* Notes the answer to a join or a registration. Returns false if the run was cancelled meanwhile. */
static bool accept_answer(struct conform_listener *listener)
{
    listener->pending_count -= 1;
    if (listener->error == RP_ERR_CANCELLED) {
        conform_listener_cancel(listener);
    }
    return listener->error != RP_ERR_CANCELLED;
}

/* ---- The beginning ------------------------------------------------------------------------------- */

/* Writes the node's error text, limited to what a terminal and a report can show. */
static void write_refusal(const char *what, struct rp_view text, char *note_out, size_t room_bytes)
{
    int head = snprintf(note_out, room_bytes, "%s", what);
    size_t at = (size_t)head;
    for (size_t i = 0; i < text.length_bytes && at + 1 < room_bytes; i++) {
        note_out[at++] = (char)(text.bytes[i] >= ' ' && text.bytes[i] < 127 ? text.bytes[i] : '?');
    }
    note_out[at] = '\0';
}

/* Fails an item that all others depend on, and skips the rest. */
static void refuse(struct conform_listener *listener, size_t index, const char *what,
                   struct rp_view text)
{
    char note[CONFORM_NOTE_BYTES];
    write_refusal(what, text, note, sizeof note);
    if (!listener->probes[index].is_judged) {
        note_result(listener, index, CONFORM_FAILED, note);
    }
    skip_rest(listener, "the node has nothing to fetch");
    clean_up(listener);
}

static void on_registered(struct conform_listener *listener, const struct rp_message *answer)
{
    if (!accept_answer(listener)) {
        return;
    }
    bool is_ack = answer != NULL && answer->type == RP_MSG_FORWARD_APPLY_ACK;
    if (!is_ack || !rp_view_equal(answer->as.forward_apply_ack.status, rp_view_text("ok"))) {
        refuse(listener, ITEM_COMMAND,
               is_ack ? "the node refuses a registration: " : "a registration is not answered",
               is_ack ? answer->as.forward_apply_ack.error : rp_view_make(NULL, 0));
    } else if (!listener->probes[ITEM_COMMAND].is_judged) {
        note_result(listener, ITEM_COMMAND, CONFORM_HELD, "");
    }
}

/* The node may ask for a file before it answers the registration. */
static void offer(struct conform_listener *listener, bool is_patient)
{
    listener->is_patient = is_patient;
    for (size_t i = ITEM_FIRST_FILE; i < conform_listen_count(); i++) {
        if (has_file(i) && listen_item_at(i)->item.needs_time == is_patient) {
            listen_probe_offer(&listener->probes[i]);
        }
    }
    listener->pending_count += 1;
    listen_command(listener, false, on_registered);
}

static void on_heartbeat_timer(void *context)
{
    struct conform_listener *listener = context;
    const struct rp_clock_port *clock = &listener->spec.clock;
    listen_heartbeat(listener);
    clock->arm(clock->state, &listener->heartbeat_timer, listen_now(listener) + HEARTBEAT_PAUSE_NS);
}

static void on_joined(struct conform_listener *listener, const struct rp_message *answer)
{
    if (!accept_answer(listener)) {
        return;
    }
    if (answer != NULL && answer->type == RP_MSG_LEADER_INFO) {
        struct rp_view leader = answer->as.leader_info.leader_coord_addr;
        write_refusal("", leader, listener->leader, sizeof listener->leader);
        listener->error = leader.length_bytes > 0 ? RP_ERR_NOT_LEADER : RP_ERR_NO_LEADER;
        clean_up(listener);
        return;
    }
    bool is_answer = answer != NULL && answer->type == RP_MSG_JOIN_RESPONSE;
    if (!is_answer || !answer->as.join_response.is_success) {
        refuse(listener, ITEM_JOIN,
               is_answer ? "the node refuses the join: "
                         : "the join is not answered, or not rightly",
               is_answer ? answer->as.join_response.error : rp_view_make(NULL, 0));
        return;
    }
    struct rp_view id = answer->as.join_response.leader_id;
    listener->peer_id_bytes =
        id.length_bytes < sizeof listener->peer_id ? id.length_bytes : sizeof listener->peer_id;
    memcpy(listener->peer_id, id.bytes, listener->peer_id_bytes);
    note_result(listener, ITEM_JOIN, CONFORM_HELD, "");
    on_heartbeat_timer(listener);
    offer(listener, false);
}

void conform_listener_start(struct conform_listener *listener)
{
    listener->pending_count += 1;
    listen_join(listener, on_joined);
}

/* ---- Life ---------------------------------------------------------------------------------------- */

int conform_listener_new(const struct conform_listen_spec *spec,
                         struct conform_listener **listener_out)
{
    struct conform_listener *listener = sim_allocate(spec->alloc, sizeof *listener);
    listener->spec = *spec;
    listener->traits = rp_release_traits(spec->release);
    listener->heartbeat_timer = (struct rp_timer){.fire = on_heartbeat_timer, .context = listener};
    rp_arena_init(&listener->arena, spec->alloc);
    rp_buffer_init(&listener->frame, spec->alloc, RP_FRAME_LENGTH_MAX + 4);
    listen_links_init(listener);
    draw_hex(listener, listener->run, 4);
    for (size_t i = 0; i < conform_listen_count(); i++) {
        listen_probe_init(listener, i);
    }
    int error = listener->traits->forwarded_commands == 0
                    ? RP_ERR_UNSUPPORTED
                    : rp_auth_new(listener->traits, spec->secret, spec->alloc, &listener->auth);
    if (error != 0) {
        conform_listener_free(listener);
        return error;
    }
    *listener_out = listener;
    return 0;
}

void conform_listener_free(struct conform_listener *listener)
{
    if (listener == NULL) {
        return;
    }
    const struct rp_clock_port *clock = &listener->spec.clock;
    clock->disarm(clock->state, &listener->heartbeat_timer);
    for (size_t i = 0; i < conform_listen_count(); i++) {
        clock->disarm(clock->state, &listener->probes[i].timer);
    }
    while (listener->links != NULL) {
        listen_link_abort(listener->links);
    }
    rp_auth_free(listener->auth);
    rp_arena_clear(&listener->arena);
    rp_buffer_clear(&listener->frame);
    rp_release(listener->spec.alloc, listener);
}

const struct rp_net_events *conform_listener_events(struct conform_listener *listener)
{
    return &listener->events;
}

const char *conform_listener_leader(const struct conform_listener *listener)
{
    return listener->leader;
}

const struct conform_result *conform_listener_result(const struct conform_listener *listener,
                                                     size_t index)
{
    return &listener->results[index];
}
