#include "sim/attack/request_internal.h"
#include "sim/base/memory.h"

#define FRAME_BYTES_MAX (RP_FRAME_LENGTH_MAX + 4)
/* This age exceeds any clock skew and any network delay in a scenario. */
#define STALE_S (INT64_C(400) * 86400)

static const enum rp_message_type REQUEST_TYPES[] = {RP_MSG_JOIN_REQUEST, RP_MSG_HEARTBEAT,
                                                     RP_MSG_LEAVE_NOTIFY, RP_MSG_FETCH_FILE,
                                                     RP_MSG_FORWARD_APPLY};

void sim_request_init(struct sim_request *request, struct sim_attacker *attacker,
                      struct sim_pod *target)
{
    *request = (struct sim_request){.attacker = attacker, .target = target};
    rp_buffer_init(&request->frame, &attacker->world->held.alloc, FRAME_BYTES_MAX);
    rp_buffer_init(&request->text, &attacker->world->held.alloc, FRAME_BYTES_MAX);
}

void sim_request_clear(struct sim_request *request)
{
    rp_buffer_clear(&request->frame);
    rp_buffer_clear(&request->text);
}

/* ---- Frames that are no request (wire.md 1.2) ------------------------------------------------- */

static void make_bad_frame(struct sim_request *request)
{
    static const struct {
        uint32_t length;
        uint8_t type; /* 0 selects a random request type */
        const char *json;
    } frames[] = {
        {0, 0, ""},
        {RP_FRAME_LENGTH_MAX + 1, 0, "{}"},
        {UINT32_MAX, 0, "{}"},
        {3, 0x7f, "{}"},
        {3, RP_MSG_FETCH_FILE_ACK, "{}"},
        {3, RP_MSG_REPLICATE_SYNC, "{}"},
        {1, 0, ""},
        {3, 0, "{]"},
        {14, 0, "{\"node_id\":7}"},
        {1000, 0, "{\"node_id\":"}, /* the rest of the frame is never sent */
    };
    size_t row = request_below(request, REQUEST_ROWS(frames));
    uint32_t length = frames[row].length;
    uint8_t any = (uint8_t)REQUEST_TYPES[request_below(request, REQUEST_ROWS(REQUEST_TYPES))];
    const uint8_t head[] = {(uint8_t)(length >> 24), (uint8_t)(length >> 16),
                            (uint8_t)(length >> 8), (uint8_t)length,
                            frames[row].type == 0 ? any : frames[row].type};
    rp_buffer_reset(&request->frame);
    sim_must_succeed(rp_buffer_append(&request->frame, rp_view_make(head, sizeof head)));
    sim_must_succeed(rp_buffer_append_text(&request->frame, frames[row].json));
    request->is_closed_by_node = row + 1 < REQUEST_ROWS(frames);
}

/* ---- The proof -------------------------------------------------------------------------------- */

enum flaw {
    FLAW_NO_MAC,
    FLAW_WRONG_MAC,
    FLAW_TOO_OLD,
    FLAW_TOO_NEW,
    FLAW_FOR_ANOTHER, /* this flaw and the next matter only if a second MAC is required */
    FLAW_NO_SECOND_MAC,
    FLAW_NONE
};

/* Returns true if this flaw makes every release refuse the request before it reads its content. */
static bool is_fatal(enum flaw flaw)
{
    return flaw < FLAW_FOR_ANOTHER;
}

static void authenticate(struct sim_request *request, enum flaw flaw, struct rp_message *message,
                         struct sim_proof_texts *texts)
{
    struct sim_attacker *attacker = request->attacker;
    struct sim_proof_fields fields = sim_proof_fields_of(message);
    *fields.nonce = sim_attacker_nonce(attacker, texts);
    *fields.timestamp =
        sim_pod_wall_s(attacker->member != NULL ? attacker->member : request->target);
    *fields.timestamp += flaw == FLAW_TOO_OLD ? -STALE_S : flaw == FLAW_TOO_NEW ? STALE_S : 0;
    if (flaw == FLAW_NO_MAC) {
        return;
    }
    if (flaw == FLAW_WRONG_MAC || attacker->member == NULL) {
        *fields.hmac = *fields.nonce; /* the nonce looks like a MAC */
        return;
    }
    struct rp_view addressee =
        flaw == FLAW_FOR_ANOTHER ? rp_view_text(REQUEST_NOBODY) : sim_pod_goes_by(request->target);
    sim_attacker_sign(attacker, request->target, addressee, message, texts);
    if (flaw == FLAW_NO_SECOND_MAC && fields.bound_hmac != NULL) {
        *fields.bound_hmac = rp_view_make(NULL, 0);
    }
}

static void finish(struct sim_request *request, enum flaw flaw, struct rp_message *message)
{
    struct sim_proof_texts texts;
    authenticate(request, flaw, message, &texts);
    rp_buffer_reset(&request->frame);
    /* Encode as `current`, even if the target's release does not know the type or some keys. */
    sim_must_succeed(
        rp_message_encode(rp_release_traits(RP_RELEASE_CURRENT), message, &request->frame));
}

/* Half of a member's requests are in its own name. */
static struct rp_view draw_sender(struct sim_request *request)
{
    size_t choice = request_below(request, 8);
    if (choice == 0) {
        return rp_view_text(REQUEST_NOBODY);
    }
    struct sim_pod *member = request->attacker->member;
    return sim_pod_goes_by(member != NULL && choice >= 4 ? member : request_any_pod(request));
}

/* ---- Requests by kind ------------------------------------------------------------------------- */

/* Makes a join. If it is correctly signed, it names a role that does not exist. A join for another node is forwarded
 * to the leader. */
static void make_join(struct sim_request *request, enum flaw flaw)
{
    const struct rp_traits *traits = request_traits(request);
    bool is_binding = traits->join_binding == RP_JOIN_BINDING_STATEMENT;
    if (!is_fatal(flaw) && traits->unknown_role != RP_UNKNOWN_ROLE_REFUSED) {
        flaw = FLAW_WRONG_MAC;
    }
    bool is_of_other_cluster = flaw == FLAW_WRONG_MAC && request_below(request, 2) == 0;
    struct rp_message message = {.type = RP_MSG_JOIN_REQUEST};
    message.as.join_request = (struct rp_join_request){
        .node_id = rp_view_text(REQUEST_NOBODY),
        .role = rp_view_text(flaw == FLAW_FOR_ANOTHER && is_binding ? "reader" : "intruder"),
        .cluster_name =
            rp_view_text(is_of_other_cluster ? "elsewhere" : sim_pod_cluster_name(request->target)),
        .is_bound_fetch = is_binding,
    };
    finish(request, flaw, &message);
}

/* Makes a heartbeat or a leave notice. If it is correctly signed, it comes from an unknown node. */
static void make_notice(struct sim_request *request, enum flaw flaw, enum rp_message_type type)
{
    struct rp_message message = {.type = type};
    if (type == RP_MSG_HEARTBEAT) {
        message.as.heartbeat.state = rp_view_text("healthy");
        message.as.heartbeat.is_leaving = request_below(request, 4) == 0;
    }
    *sim_proof_fields_of(&message).node_id =
        is_fatal(flaw) ? draw_sender(request) : rp_view_text(REQUEST_NOBODY);
    finish(request, flaw, &message);
}

static void make_fetch(struct sim_request *request, enum flaw flaw, bool is_refused)
{
    struct rp_message message = {.type = RP_MSG_FETCH_FILE};
    message.as.fetch_file.node_id = draw_sender(request);
    bool is_servable = request_draw_fetch(request, is_refused, &message.as.fetch_file);
    request->is_closed_by_node = !is_servable || is_fatal(flaw);
    finish(request, flaw, &message);
}

static void make_forward(struct sim_request *request, enum flaw flaw, bool is_idle)
{
    struct rp_message message = {.type = RP_MSG_FORWARD_APPLY};
    message.as.forward_apply.node_id = draw_sender(request);
    if (is_idle) {
        request_idle_command(request, &message.as.forward_apply);
    } else {
        request_draw_command(request, &message.as.forward_apply);
    }
    request->is_closed_by_node = false; /* wire.md 5.5 */
    finish(request, flaw, &message);
}

/* Half of a member's requests have no flaw. */
static enum flaw draw_flaw(struct sim_request *request)
{
    if (request->attacker->member == NULL) {
        return (enum flaw)request_below(request, FLAW_FOR_ANOTHER);
    }
    return request_below(request, 2) == 0 ? FLAW_NONE
                                          : (enum flaw)request_below(request, FLAW_NONE);
}

void sim_request_refused(struct sim_request *request)
{
    size_t choice = request_below(request, 8);
    if (choice == 0 && request->attacker->member != NULL && request->frame.length_bytes > 0) {
        return; /* repeat the previous request */
    }
    if (choice <= 1) {
        make_bad_frame(request);
        return;
    }
    enum rp_message_type type = REQUEST_TYPES[request_below(request, REQUEST_ROWS(REQUEST_TYPES))];
    enum flaw flaw = draw_flaw(request);
    request->is_closed_by_node = true;
    switch (type) {
    case RP_MSG_JOIN_REQUEST: make_join(request, flaw); break;
    case RP_MSG_FETCH_FILE: make_fetch(request, flaw, !is_fatal(flaw)); break;
    case RP_MSG_FORWARD_APPLY: make_forward(request, flaw, flaw != FLAW_NONE); break;
    default: make_notice(request, flaw, type); break;
    }
}

void sim_request_fetch(struct sim_request *request)
{
    RP_ASSERT(request->attacker->member != NULL);
    make_fetch(request, FLAW_NONE, false);
}

void sim_request_command(struct sim_request *request)
{
    RP_ASSERT(request->attacker->member != NULL);
    make_forward(request, FLAW_NONE, request_below(request, 8) == 0);
}
