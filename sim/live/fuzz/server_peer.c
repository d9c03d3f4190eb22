/* Learns what the model must know of the peer: its node id, its clock and the content of one file. */
#include <errno.h>
#include <stdlib.h>

#include "sim/live/fuzz/server_internal.h"

#define FILE_BYTES_MAX (INT64_C(64) << 20)
/* The clocks of two hosts may drift apart by this much between two readings. */
#define DRIFT_NS (20 * RP_NS_PER_MS)

static rp_time_ns now_ns(const struct fuzz_peer *peer)
{
    return peer->spec->port->now_ns(peer->spec->port->state);
}

bool fuzz_peer_read_clock(struct fuzz_peer *peer)
{
    struct conform_session *session = peer->session;
    const struct rp_heartbeat_ack *ack = &session->answer.as.heartbeat_ack;
    const int64_t own_unix_s = peer->spec->port->wall_unix_s(peer->spec->port->state);
    const rp_time_ns asked_ns = now_ns(peer);
    session_build_heartbeat(session, 0, false);
    session_send_and_read_answer(session);
    if (session->heard != HEARD_MESSAGE || session->answer.type != RP_MSG_HEARTBEAT_ACK ||
        ack->node_id.length_bytes == 0 || ack->node_id.length_bytes >= sizeof session->peer_id ||
        llabs(ack->timestamp.unix_s - own_unix_s) > RP_MAC_TOLERANCE_S ||
        now_ns(peer) - asked_ns > FUZZ_PROMPT_NS) {
        return false;
    }
    peer->clock = ack->timestamp;
    peer->clock_read_ns = now_ns(peer);
    rp_view_copy(session->peer_id, ack->node_id);
    session->peer_id[ack->node_id.length_bytes] = '\0';
    return true;
}

int64_t fuzz_peer_now_unix_s(const struct fuzz_peer *peer)
{
    const rp_time_ns since_ns = now_ns(peer) - peer->clock_read_ns + (rp_time_ns)peer->clock.nsec;
    return peer->clock.unix_s - 1 + (int64_t)((since_ns + RP_NS_PER_S - DRIFT_NS) / RP_NS_PER_S);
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

/* Reads the body of the file that the peer has just announced. Returns false if it is not the announced one. */
static bool read_file(struct fuzz_peer *peer, const struct rp_fetch_file_ack *ack)
{
    const struct conform_file *given = &peer->spec->file;
    const size_t size_bytes = (size_t)ack->size_bytes;
    const rp_time_ns until_ns = now_ns(peer) + FUZZ_BODY_PATIENCE_NS;
    if (ack->size_bytes < 0 || ack->sha256.length_bytes != RP_SHA256_HEX) {
        return false;
    }
    rp_view_copy(peer->sha256,
                 ack->sha256); /* the ack borrows from the buffer that receives the body */
    peer->file = (struct rp_file_entry){.reference_count = 1,
                                        .path = rp_view_text(given->path),
                                        .sha256 = rp_view_make(peer->sha256, RP_SHA256_HEX),
                                        .size_bytes = ack->size_bytes};
    sim_builder_append(&peer->content, peer->session->rest);
    while (peer->content.length_bytes < size_bytes) {
        if (session_receive(peer->session, until_ns) != CONFORM_RECEIVED) {
            return false;
        }
        sim_builder_append(&peer->content, peer->session->rest);
    }
    sim_builder_truncate(&peer->content, size_bytes);
    return has_hash(sim_builder_view(&peer->content), peer->sha256) &&
           (given->sha256 == NULL || memcmp(given->sha256, peer->sha256, RP_SHA256_HEX) == 0) &&
           (given->size_bytes < 0 || given->size_bytes == ack->size_bytes);
}

/* Explains why the peer cannot be tested, unless it has died of the first fetch. That is a finding. */
static int explain_failure(struct fuzz_peer *peer, json_t *steps, struct live_fuzz_run *run,
                           const char *problem)
{
    peer->spec->port->pause(peer->spec->port->state, FUZZ_PROMPT_NS); /* a crash takes a moment */
    if (session_dial(peer->session) || errno != ECONNREFUSED) {
        sim_builder_format(&run->error, "%s; `replisim conform` may show why", problem);
        return RP_ERR_INVALID;
    }
    /* behaviour.md 5.1 */
    if (peer->session->traits->serve_context != RP_SERVE_CONTEXT_FROM_START &&
        peer->spec->file.path != NULL) {
        sim_builder_text(
            &run->error,
            "the node died of a known defect of its release: a fetch before it knows a "
            "leader. Restart it, and wait until it has joined its cluster");
        return RP_ERR_IO;
    }
    live_fuzz_add_finding(run, &(struct live_fuzz_finding){LIVE_FUZZ_DIED,
                                                           "the peer survives a valid request",
                                                           strerror(ECONNREFUSED), steps, false});
    return 0;
}

int fuzz_peer_learn(struct fuzz_peer *peer, json_t *steps, struct live_fuzz_run *run)
{
    struct conform_session *session = peer->session;
    const struct rp_fetch_file_ack *ack = &session->answer.as.fetch_file_ack;
    const char *path = peer->spec->file.path;
    for (int attempt = 1; !fuzz_peer_read_clock(peer); attempt++) {
        if (attempt == 5) {
            return explain_failure(
                peer, steps, run,
                "the node does not answer a heartbeat promptly with its id and time");
        }
    }
    session_build_fetch(session, (struct session_fetch_options){.path = path});
    session_send_and_read_answer(session);
    run->request_count++;
    /* Arc without a secret refuses every fetch as not authentic. It would accept any join, so it gets no case. */
    if (session->heard != HEARD_MESSAGE || session->answer.type != RP_MSG_FETCH_FILE_ACK ||
        !(path != NULL ? rp_view_is(ack->status, "ok")
                       : rp_view_is(session_refusal_code(ack), "manifest"))) {
        char answer[CONFORM_NOTE_BYTES], problem[CONFORM_NOTE_BYTES + 32];
        session_describe_answer(session, answer);
        (void)snprintf(problem, sizeof problem, "a valid fetch failed: %s", answer);
        return explain_failure(peer, steps, run, problem);
    }
    if (path != NULL && ack->size_bytes > FILE_BYTES_MAX) {
        sim_builder_text(&run->error, "--file: name a file of at most 64 MiB");
        return RP_ERR_INVALID;
    }
    if (path != NULL && !read_file(peer, ack)) {
        live_fuzz_add_finding(
            run, &(struct live_fuzz_finding){
                     LIVE_FUZZ_BYTES,
                     "a body with the size and hash that the ack, --size and --sha256 state",
                     "another body", steps, true});
    }
    return 0;
}
