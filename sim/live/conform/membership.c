/* Requests that make it safe for the suite's listener to join the peer's cluster: finding out whether it would become a
 * Raft voter, asking for node ids, and leaving. */
#include <stdio.h>

#include "protocol/wire/probe.h"
#include "sim/live/conform/session.h"

/* Only Arc 26.09.2 and later sign their answers, and these releases give votes only to writers. The signature proves
 * the release, whereas --release may be wrong. */
static bool is_answer_signed(struct conform_session *session)
{
    const struct conform_port *port = session->spec->port;
    return session->traits->mac_scope == RP_MAC_SIGNS_MESSAGE &&
           rp_auth_is_answer_right(session->signer.auth, rp_view_text(RP_PROBE_NONCE),
                                   port->wall_unix_s(port->state), &session->answer);
}

int conform_query_voter_status(struct conform_session *session, enum conform_vote *vote_out)
{
    const struct conform_port *port = session->spec->port;
    enum rp_probe_verdict verdict = RP_PROBE_NEXT_STEP;
    session->error = 0;
    for (unsigned step = 0; verdict == RP_PROBE_NEXT_STEP; step++) {
        rp_buffer_reset(&session->frame);
        if (session->error == 0) {
            session->error = rp_probe_encode(step, port->wall_unix_s(port->state), &session->frame);
        }
        session_send_and_read_answer(session);
        verdict = rp_probe_judge(step, session->heard == HEARD_MESSAGE ? &session->answer : NULL,
                                 session->heard == HEARD_CLOSE);
    }
    bool is_refusal = verdict == RP_PROBE_FOREIGN && session->answer.type == RP_MSG_JOIN_RESPONSE;
    if (verdict == RP_PROBE_REPLISIM || (is_refusal && is_answer_signed(session))) {
        *vote_out = CONFORM_VOTE_NONE;
    } else {
        /* Arc before 26.09.2 names the reason for refusing the join. */
        bool is_arc = is_refusal && rp_view_starts_with(session->answer.as.join_response.error,
                                                        rp_view_text("cluster name mismatch"));
        *vote_out = is_arc ? CONFORM_VOTE_GIVEN : CONFORM_VOTE_UNKNOWN;
    }
    session_disconnect(session);
    return session->error;
}

int conform_query_node_id(struct conform_session *session, char node_id_out[CONFORM_NOTE_BYTES])
{
    session->error = 0;
    session_build_heartbeat(session, 0, false);
    session_send_and_read_answer(session);
    bool is_ack = session->heard == HEARD_MESSAGE && session->answer.type == RP_MSG_HEARTBEAT_ACK;
    struct rp_view id = is_ack ? session->answer.as.heartbeat_ack.node_id : rp_view_text("");
    (void)snprintf(node_id_out, CONFORM_NOTE_BYTES, "%.*s", (int)id.length_bytes,
                   id.length_bytes > 0 ? (const char *)id.bytes : "");
    session_disconnect(session);
    return session->error;
}

bool conform_send_leave_notice(struct conform_session *session)
{
    session->error = 0;
    session_build_leave_notice(session);
    session_send_and_read_answer(session);
    session_disconnect(session);
    return session->heard == HEARD_CLOSE;
}
