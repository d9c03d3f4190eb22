/* Detects set-up mistakes, such as a wrong secret, that would make the conformance checks meaningless. A peer with a
 * bug must still be checked, so the run ends here only on answers that no single bug explains. */
#include "sim/live/conform/session.h"

/* Diagnoses the set-up with a fetch. The fetch omits the addressee MAC, which needs the peer's node id, because that id
 * is unknown if the peer answers no heartbeat. */
static enum conform_outlook diagnose_setup_by_fetch(struct conform_session *session,
                                                    enum session_response heartbeat)
{
    const char *path = session->spec->file.path;
    session_build_fetch(session, (struct session_fetch_options){.path = path, .is_unbound = true});
    session_send_and_read_answer(session);
    if (session->heard != HEARD_MESSAGE && heartbeat != HEARD_MESSAGE) {
        return CONFORM_MUTE;
    }
    if (session->heard != HEARD_MESSAGE || session->answer.type != RP_MSG_FETCH_FILE_ACK) {
        return CONFORM_GOOD;
    }
    struct rp_view refusal = session_refusal_code(&session->answer.as.fetch_file_ack);
    bool is_absent = rp_view_is(refusal, "manifest") || rp_view_is(refusal, "not_found");
    bool is_refused = heartbeat == HEARD_CLOSE;
    return is_refused && rp_view_is(refusal, "auth") ? CONFORM_STRANGER
           : path != NULL && is_absent               ? CONFORM_NO_FILE
                                                     : CONFORM_GOOD;
}

int conform_check_setup(struct conform_session *session, enum conform_outlook *outlook_out)
{
    session->error = 0;
    session_build_heartbeat(session, 0, false);
    session_send_and_read_answer(session);
    /* A member that ignores heartbeats may still serve files. */
    bool needs_fetch = session->heard != HEARD_MESSAGE || session->spec->file.path != NULL;
    *outlook_out = needs_fetch ? diagnose_setup_by_fetch(session, session->heard) : CONFORM_GOOD;
    session_disconnect(session);
    return session->error;
}
