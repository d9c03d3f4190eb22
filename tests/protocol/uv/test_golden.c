/* Replays Arc's golden data over real sockets. A node with the real ports answers the recorded
 * requests, and handles the recorded answers. */
#include <netinet/in.h>
#include <stdlib.h>

#include "tests/lib/test.h"
#include "tests/lib/transcripts.h"
#include "tests/protocol/uv/golden_fetch.h"
#include "tests/protocol/uv/golden_node.h"

/* ---- Requests ------------------------------------------------------------------------------------- */

/* A server for all cases of one release. */
struct golden_server {
    struct scratch scratch;
    struct golden_node golden;
    const struct rp_traits *traits; /* NULL until a node exists */
};

static void make_folders(char *path)
{
    for (char *slash = strchr(path + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        ck_assert(mkdir(path, 0777) == 0 || errno == EEXIST);
        *slash = '/';
    }
}

static void write_object_to_disk(const char *folder, const struct bench_object *object)
{
    char path[512];
    (void)snprintf(path, sizeof path, "%s/%.*s", folder, (int)object->path.length_bytes,
                   (const char *)object->path.bytes);
    make_folders(path);
    if (object->is_directory) {
        ck_assert_int_eq(mkdir(path, 0777), 0);
        return;
    }
    FILE *file = fopen(path, "wb");
    ck_assert_ptr_nonnull(file);
    ck_assert_uint_eq(fwrite(object->bytes.bytes, 1, object->bytes.length_bytes, file),
                      object->bytes.length_bytes);
    ck_assert_int_eq(fclose(file), 0);
}

static void open_node_for_release(struct golden_server *served,
                                  const struct transcripts *transcripts,
                                  const struct transcript_call *call)
{
    if (served->traits != NULL) {
        golden_node_close(&served->golden);
    }
    served->traits = call->traits;
    const struct golden_node_spec spec = {.release = call->release,
                                          .node_id = transcripts->node_id,
                                          .cluster = transcripts->cluster,
                                          .secret = call->secret,
                                          .wall_unix_s = transcripts->wall_unix_s,
                                          .folder = served->scratch.folder};
    golden_node_open(&served->golden, &spec);
    for (size_t i = 0; i < transcripts->entry_count; i++) {
        (void)golden_node_register_file(&served->golden, i + 1, &transcripts->entries[i]);
    }
}

/* A client that sends the whole request, half-closes, and reads until the server closes. */
struct request_client {
    uv_tcp_t socket;
    uv_connect_t connecting;
    uv_write_t writing;
    uv_shutdown_t ending;
    struct rp_view request;
    struct rp_buffer *received;
    char room[65536];
    bool is_over;
};

static void provide_read_buffer(uv_handle_t *handle, size_t hint, uv_buf_t *room_out)
{
    struct request_client *asker = handle->data;
    (void)hint;
    *room_out = uv_buf_init(asker->room, sizeof asker->room);
}

static void on_closed(uv_handle_t *handle)
{
    struct request_client *asker = handle->data;
    asker->is_over = true;
}

static void on_read(uv_stream_t *stream, ssize_t length, const uv_buf_t *room)
{
    struct request_client *asker = stream->data;
    if (length < 0) {
        uv_close((uv_handle_t *)stream, on_closed);
        return;
    }
    ck_assert_int_eq(
        rp_buffer_append(asker->received, rp_view_make((uint8_t *)room->base, (size_t)length)), 0);
}

static void on_connected(uv_connect_t *connecting, int status)
{
    struct request_client *asker = connecting->data;
    uv_stream_t *stream = (uv_stream_t *)&asker->socket;
    ck_assert_int_eq(status, 0);
    uv_buf_t bytes =
        uv_buf_init((char *)(uintptr_t)asker->request.bytes, (unsigned)asker->request.length_bytes);
    ck_assert_int_eq(uv_read_start(stream, provide_read_buffer, on_read), 0);
    ck_assert_int_eq(uv_write(&asker->writing, stream, &bytes, 1, NULL), 0);
    ck_assert_int_eq(uv_shutdown(&asker->ending, stream, NULL), 0);
}

static void replay_request_to_node(void *context, struct transcripts *transcripts,
                                   const struct transcript_call *call,
                                   struct transcript_answer *answer_out)
{
    struct golden_server *served = context;
    if (served->traits != call->traits) {
        open_node_for_release(served, transcripts, call);
    }
    struct golden_node *golden = &served->golden;
    struct request_client asker = {.request = call->request, .received = &answer_out->received};
    const struct sockaddr_in address = {.sin_family = AF_INET,
                                        .sin_port =
                                            htons((uint16_t)golden_node_listen_port(golden)),
                                        .sin_addr = {htonl(INADDR_LOOPBACK)}};
    golden_node_reset_nonces(golden);
    ck_assert_int_eq(uv_tcp_init(&golden->loop, &asker.socket), 0);
    asker.socket.data = asker.connecting.data = &asker;
    ck_assert_int_eq(uv_tcp_connect(&asker.connecting, &asker.socket,
                                    (const struct sockaddr *)&address, on_connected),
                     0);
    while (!asker.is_over) {
        (void)uv_run(&golden->loop, UV_RUN_ONCE);
    }
    answer_out->refusal = golden->refusal;
}

/* Skips cases without a secret, Raft, FSM or storage backend: a real process always has them all. */
static bool is_request_replayable(const struct transcript_call *call)
{
    return call->secret.length_bytes > 0 && !transcript_has_flag(call->one_case, "no_raft") &&
           !transcript_has_flag(call->one_case, "no_fsm") &&
           !transcript_has_flag(call->one_case, "no_backend");
}

/* The node serves files from a disk, and its answers match Arc's byte for byte. */
TEST(recorded_requests_are_answered_alike)
{
    static const size_t PIECES[] = {0};
    static struct golden_server served;
    const struct transcript_server server = {&served, is_request_replayable, NULL,
                                             replay_request_to_node};
    struct transcripts transcripts;
    transcripts_open(&transcripts);
    scratch_make(&served.scratch);
    for (size_t i = 0; i < transcripts.object_count; i++) {
        write_object_to_disk(served.scratch.folder, &transcripts.objects[i]);
    }
    ck_assert_uint_gt(transcripts_replay(&transcripts, &server, PIECES, 1), 500);
    golden_node_close(&served.golden);
    scratch_remove(&served.scratch);
    transcripts_close(&transcripts);
}

/* ---- Answers ------------------------------------------------------------------------------------- */

/* Row 0 compares the outcomes and the bytes on disk with the recording. Row 1 compares the
 * requests. */
TEST(recorded_answers_are_taken_alike, .end = 2)
{
    static const size_t PIECES[] = {0};
    static struct golden_fetching fetching;
    const struct fetcher fetcher = {&fetching, golden_fetch};
    golden_fetch_begin(&fetching);
    if (_i == 0) {
        ck_assert_uint_gt(recorded_answers_replay(&fetcher, PIECES, 1), 300);
    } else {
        ck_assert_uint_gt(recorded_requests_replay(&fetcher, PIECES, 1), 20);
    }
    golden_fetch_end(&fetching);
}
