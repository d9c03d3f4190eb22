/* The fetch server against the golden data: family transcripts, every case, every release. The disk
 * is simulated under literal names; the reference's store maps a name when it looks. */
#include <stdlib.h>

#include "protocol/wire/frame.h"
#include "protocol/wire/message.h"
#include "protocol/wire/path.h"
#include "tests/lib/test.h"
#include "tests/lib/transcripts.h"
#include "tests/lib/outcome_names.h"

struct session {
    struct transcripts *transcripts;
    const struct transcript_call *call;
    struct transcript_answer *answer;
    struct rp_auth *auth;
    struct server_bench bench;
    struct bench_object
        mapped[TRANSCRIPTS_FILE_MAX]; /* the disk under the names the store looks up */
};

static bool is_admitted(const struct rp_traits *traits, const struct rp_file_entry *entry)
{
    bool is_strict = traits->admission == RP_ADMIT_STRICT;
    return rp_path_admit(traits, entry->path) == RP_PATH_OK &&
           (!is_strict || (entry->size_bytes >= 0 && entry->sha256.length_bytes == RP_SHA256_HEX));
}

static const struct rp_file_entry *find_entry(void *context, struct rp_view path)
{
    struct session *session = context;
    for (size_t i = 0; i < session->transcripts->entry_count; i++) {
        const struct rp_file_entry *entry = &session->transcripts->entries[i];
        if (rp_view_equal(entry->path, path) && is_admitted(session->call->traits, entry)) {
            return entry;
        }
    }
    return NULL;
}

/* The literal name can be looked up only if the store's mapping leads to it: a name that the store
 * would change is never found. */
static void map_disk(struct session *session)
{
    struct transcripts *transcripts = session->transcripts;
    struct rp_buffer name;
    rp_buffer_init(&name, &transcripts->alloc.alloc, 8192);
    size_t count = 0;
    for (size_t i = 0; i < transcripts->object_count; i++) {
        bool is_refused = false;
        const struct bench_object *object = &transcripts->objects[i];
        rp_buffer_reset(&name);
        ck_assert_int_eq(
            rp_path_stored_name(session->call->traits, object->path, 0, &name, &is_refused), 0);
        if (!is_refused && rp_view_equal(rp_buffer_view(&name), object->path)) {
            session->mapped[count++] = *object;
        }
    }
    rp_buffer_clear(&name);
    session->bench.objects = session->mapped;
    session->bench.object_count = count;
}

static void serve(struct session *session, const struct rp_frame *frame)
{
    struct transcripts *transcripts = session->transcripts;
    const json_t *one_case = session->call->one_case;
    struct rp_message message;
    if (rp_message_decode(session->call->traits, frame->type, frame->payload, &transcripts->arena,
                          &message) != 0 ||
        message.type != RP_MSG_FETCH_FILE) {
        return;
    }
    struct rp_serve_facts facts = {
        .auth = session->auth,
        .self_id = transcripts->node_id,
        .cluster = transcripts->cluster,
        .wall_unix_s = transcripts->wall_unix_s,
        .serve_timeout_ns = 120 * RP_NS_PER_S,
        .has_consensus = !transcript_has_flag(one_case, "no_raft"),
        .has_fsm = !transcript_has_flag(one_case, "no_fsm"),
        .has_backend = !transcript_has_flag(one_case, "no_backend"),
        .context = session,
        .find_entry = find_entry,
    };
    server_bench_step(&session->bench, (struct rp_serve_event){.kind = RP_SERVE_EV_START,
                                                               .message = &message.as.fetch_file,
                                                               .facts = &facts});
    ck_assert_uint_eq(session->bench.finish_count, 1);
    ck_assert_uint_eq(session->bench.close_count, 1);
    session->answer->refusal = serve_refusal_name(session->bench.finish.refusal);
}

/* Gives the request to the frame reader in pieces, as a connection would. */
static void receive_request(struct session *session)
{
    struct rp_view bytes = session->call->request;
    struct rp_frame_reader reader;
    rp_frame_reader_init(&reader, &session->transcripts->alloc.alloc);
    while (bytes.length_bytes > 0) {
        struct rp_view input =
            rp_view_make(bytes.bytes, bench_take(bytes.length_bytes, session->call->piece));
        size_t offered = input.length_bytes;
        struct rp_frame frame;
        bool is_out_of_memory = false;
        enum rp_frame_progress progress =
            rp_frame_reader_take(&reader, &input, &frame, &is_out_of_memory);
        if (progress == RP_FRAME_READY) {
            serve(session, &frame);
        }
        if (progress != RP_FRAME_NEED_MORE) {
            break;
        }
        bytes = rp_view_make(bytes.bytes + offered, bytes.length_bytes - offered);
    }
    rp_frame_reader_clear(&reader);
}

static void answer(void *context, struct transcripts *transcripts,
                   const struct transcript_call *call, struct transcript_answer *answer_out)
{
    (void)context;
    struct session session = {.transcripts = transcripts, .call = call, .answer = answer_out};
    if (call->secret.length_bytes > 0) {
        ck_assert_int_eq(
            rp_auth_new(call->traits, call->secret, &transcripts->alloc.alloc, &session.auth), 0);
    }
    server_bench_init(&session.bench, call->traits);
    session.bench.send_max = call->piece * 61; /* partial, yet not a step a byte */
    map_disk(&session);
    receive_request(&session);
    ck_assert_int_eq(
        rp_buffer_append(&answer_out->received, rp_buffer_view(&session.bench.received)), 0);
    rp_auth_free(session.auth);
    server_bench_clear(&session.bench);
}

/* Byte for byte what the reference answered, for requests in one piece and in single bytes, and for
 * a connection that takes little at a time. */
TEST(every_recorded_connection_is_answered_alike)
{
    static const size_t PIECES[] = {0, 1, 7};
    static const struct transcript_server MACHINE = {.answer = answer};
    struct transcripts transcripts;
    transcripts_open(&transcripts);
    ck_assert_uint_gt(transcripts_replay(&transcripts, &MACHINE, PIECES, 3), 1500);
    transcripts_close(&transcripts);
}
