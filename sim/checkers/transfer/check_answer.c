/* Checks the bytes that a node sends in answer to an accepted fetch request: ack-code-fixed, exact-stream and
 * every-wait-bounded.
 *
 * Only releases that send exactly what their ack announces are checked. The others send whatever is on their disk. */
#include "protocol/replication/fetch_server.h"
#include "sim/checkers/common/checker.h"
#include "sim/checkers/model/ack.h"

/* The time within which a node must send its ack (behaviour.md 5.1, wire.md 6): 5 s for a pending registration, and
 * 5 s for the disk. */
#define ACK_LIMIT_NS (10 * RP_NS_PER_S + CHECK_TIMER_SLACK_NS)

/* The byte range that may follow an ack. It is all zero after a refusal. */
struct response_body_range {
    uint64_t next_bytes, end_bytes;    /* offsets in the file */
    const struct sim_version *version; /* NULL if the file's bytes are unknown */
    uint64_t identity;                 /* identifies the object on the disk */
};

struct fetch_response {
    struct check_link link;
    rp_time_ns accepted_ns; /* when the request was accepted, by the node's clock (check_clock) */
    bool has_begun;         /* the node has sent the first bytes */
    size_t ack_left_bytes;
    struct response_body_range body;
};

/* State for one process. */
struct fetch_responses {
    struct check_numbered conns; /* a struct fetch_response for each connection number */
    uint64_t receiving;          /* the connection that received bytes last */
    /* The node's latest decision to refuse or serve a fetch. The next ack that it sends must match. */
    enum rp_serve_refusal refusal;
    struct response_body_range granted;
};

static bool serves_announced_length(const struct check_pod *pod)
{
    return check_traits(pod)->serve_length == RP_SERVE_ANNOUNCED;
}

static bool is_fetch(const struct rp_observation *seen)
{
    return rp_view_is(seen->code, "fetch");
}

/* ---- The node's decision --------------------------------------------------------------------- */

static void on_call_begins(struct check_pod *pod, uint64_t conn, struct rp_chunk bytes)
{
    (void)bytes;
    struct fetch_responses *answers = pod->process_state[CHECK_ANSWER];
    answers->receiving = conn;
}

static void on_accepted(struct check_pod *pod, const struct rp_observation *seen)
{
    struct fetch_responses *answers = pod->process_state[CHECK_ANSWER];
    if (is_fetch(seen) && serves_announced_length(pod) &&
        check_numbered_find(&answers->conns, answers->receiving) == NULL) {
        struct fetch_response *answer = check_numbered_add(&answers->conns, &pod->memory.alloc,
                                                           answers->receiving, sizeof *answer);
        answer->accepted_ns = check_clock(pod);
    }
}

static void on_refused(struct check_pod *pod, const struct rp_observation *seen)
{
    struct fetch_responses *answers = pod->process_state[CHECK_ANSWER];
    if (is_fetch(seen)) {
        answers->refusal = (enum rp_serve_refusal)seen->value;
    }
}

static void on_serve_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    struct fetch_responses *answers = pod->process_state[CHECK_ANSWER];
    if (!serves_announced_length(pod)) {
        return;
    }
    /* behaviour.md 5.1, check 9. A negative offset appears as a huge unsigned one. */
    if (seen->value != 0 && seen->value >= (uint64_t)seen->size_bytes) {
        check_violate(pod, SIM_PROP_EXACT_STREAM, "serve-begin/offset",
                      "%.*s has %lld bytes but is served from offset %lld", CHECK_TEXT(seen->path),
                      (long long)seen->size_bytes, (long long)seen->value);
    }
    answers->refusal = RP_SERVE_REFUSED_NOT;
    answers->granted = (struct response_body_range){
        .next_bytes = seen->value,
        .end_bytes = (uint64_t)seen->size_bytes,
        .version = CHECK_VERSION(pod, seen->path, seen->sha256),
        .identity = sim_store_stat(sim_pod_store(pod->pod), seen->path).identity,
    };
}

/* ---- The ack ---------------------------------------------------------------------------------- */

/* Returns the code that wire.md 7 prescribes for the refusal. */
static const char *expected_ack_code(enum rp_serve_refusal refusal)
{
    switch (refusal) {
    case RP_SERVE_REFUSED_PATH: return "invalid_path";
    case RP_SERVE_REFUSED_NO_RAFT:
    case RP_SERVE_REFUSED_NO_FSM: return "raft";
    case RP_SERVE_REFUSED_MANIFEST: return "manifest";
    case RP_SERVE_REFUSED_NO_BACKEND:
    case RP_SERVE_REFUSED_BUSY:
    case RP_SERVE_REFUSED_BACKEND_ERROR: return "backend";
    case RP_SERVE_REFUSED_NOT_FOUND: return "not_found";
    case RP_SERVE_REFUSED_OFFSET: return "bad_offset";
    default: return "auth";
    }
}

static void check_refusal_ack_code(struct check_pod *pod, enum rp_serve_refusal refusal,
                                   struct rp_view bytes)
{
    struct rp_arena arena;
    struct rp_fetch_file_ack ack;
    rp_arena_init(&arena, &pod->memory.alloc);
    check_require(
        pod, SIM_PROP_ACK_CODE_FIXED,
        !check_ack_read(bytes, &arena, &ack) || rp_view_is(ack.code, expected_ack_code(refusal)),
        "refused/code", "a fetch is refused with a code other than %s", expected_ack_code(refusal));
    rp_arena_clear(&arena);
}

static void check_ack_deadline(struct check_pod *pod, const struct fetch_response *answer)
{
    rp_time_ns waited_ns = check_elapsed(pod, answer->accepted_ns);
    check_require(pod, SIM_PROP_EVERY_WAIT_BOUNDED, waited_ns <= ACK_LIMIT_NS, "serve/ack",
                  "a fetch request was not answered for %llu ms", CHECK_MS(waited_ns));
}

static void check_start_of_response(struct check_pod *pod, struct fetch_response *answer,
                                    struct rp_chunk bytes)
{
    const struct fetch_responses *answers = pod->process_state[CHECK_ANSWER];
    struct rp_view ack = rp_chunk_view(bytes);
    check_ack_deadline(pod, answer);
    answer->has_begun = true;
    answer->ack_left_bytes = check_ack_frame_bytes(ack);
    if (answers->refusal != RP_SERVE_REFUSED_NOT) {
        check_refusal_ack_code(pod, answers->refusal, ack);
    } else {
        answer->body = answers->granted;
    }
}

/* ---- The body --------------------------------------------------------------------------------- */

/* Returns true if the bytes continue the file. `stored` only provides access to the run's file bodies. */
static bool is_next_chunk_of_file(const struct response_body_range *body,
                                  const struct sim_content *stored, struct rp_chunk bytes)
{
    struct sim_content sent;
    sim_content_init(&sent, stored->bodies);
    sim_content_set_body(&sent, body->version->key, body->next_bytes);
    sim_must_succeed(sim_content_append(&sent, bytes));
    bool is_next = sim_content_goes_on_as(&sent, body->version->key, body->next_bytes);
    sim_content_clear(&sent);
    return is_next;
}

/* A node cannot know of disk damage, and keeps reading an unlinked object. So the bytes must match the file only
 * while its object is intact and still in place. */
static void check_chunk_matches_disk(struct check_pod *pod, const struct response_body_range *body,
                                     struct rp_chunk bytes)
{
    const struct sim_version *version = body->version;
    const struct sim_store *store = sim_pod_store(pod->pod);
    const struct sim_content *stored = sim_store_content(store, version->path);
    if (stored != NULL && !is_next_chunk_of_file(body, stored, bytes) &&
        sim_store_stat(store, version->path).identity == body->identity &&
        sim_content_is_version(stored, version)) {
        check_violate(pod, SIM_PROP_EXACT_STREAM, "sent/other-bytes",
                      "the data sent after offset %llu of %.*s differs from the file on disk",
                      (unsigned long long)body->next_bytes, CHECK_TEXT(version->path));
    }
}

static void check_body(struct check_pod *pod, uint64_t conn, struct response_body_range *body,
                       struct rp_chunk bytes)
{
    if (body->next_bytes + bytes.length_bytes > body->end_bytes) {
        check_violate(pod, SIM_PROP_EXACT_STREAM, "sent/beyond",
                      "the node sends more bytes than its ack announced");
    } else if (body->version != NULL) {
        check_chunk_matches_disk(pod, body, bytes);
        check_raise_body_sent(pod, conn, body->version,
                              body->end_bytes - body->next_bytes - bytes.length_bytes);
    }
    body->next_bytes += bytes.length_bytes;
}

/* ---- The connection --------------------------------------------------------------------------- */

static void on_conn_sent(struct check_pod *pod, uint64_t conn, struct rp_chunk bytes)
{
    const struct fetch_responses *answers = pod->process_state[CHECK_ANSWER];
    struct fetch_response *answer = check_numbered_find(&answers->conns, conn);
    if (answer == NULL) {
        return;
    }
    if (!answer->has_begun) {
        check_start_of_response(pod, answer, bytes);
    }
    size_t ack_bytes =
        bytes.length_bytes < answer->ack_left_bytes ? bytes.length_bytes : answer->ack_left_bytes;
    answer->ack_left_bytes -= ack_bytes;
    if (ack_bytes < bytes.length_bytes) {
        check_body(pod, conn, &answer->body,
                   rp_chunk_slice(bytes, ack_bytes, bytes.length_bytes - ack_bytes));
    }
}

static void on_conn_closed(struct check_pod *pod, uint64_t conn, bool is_by_node)
{
    (void)is_by_node;
    struct fetch_responses *answers = pod->process_state[CHECK_ANSWER];
    struct fetch_response *answer = check_numbered_find(&answers->conns, conn);
    if (answer == NULL) {
        return;
    }
    if (!answer->has_begun) {
        check_ack_deadline(pod, answer);
    }
    check_numbered_remove(&answers->conns, &answer->link);
}

const struct checker checker_answer = {
    .process_bytes = sizeof(struct fetch_responses),
    .on[RP_SEE_REQUEST_ACCEPTED] = on_accepted,
    .on[RP_SEE_REQUEST_REFUSED] = on_refused,
    .on[RP_SEE_SERVE_BEGIN] = on_serve_begin,
    .call_begins = on_call_begins,
    .conn_sent = on_conn_sent,
    .conn_closed = on_conn_closed,
};
