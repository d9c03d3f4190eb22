/* Tests the control server with a client on loopback, and a mock host that records its requests. */
#include <openssl/sha.h>
#include <signal.h>
#include <time.h>

#include "protocol/base/error.h"
#include "protocol/uv/ports/clock.h"
#include "protocol/uv/control/control.h"
#include "protocol/uv/ports/net.h"
#include "protocol/uv/ports/store.h"
#include "protocol/wire/hasher.h"
#include "tests/lib/scratch.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

#define BODY_BYTES (3 * 262144 + 17)
#define PATH       "/flush/db/cpu/2026/04/11/16/a.parquet"
#define DELETION   "/delete/db/cpu/2026/04/11/16/a.parquet"

/* ---- Fixture ----------------------------------------------------------------------------------- */

static struct test_alloc memory;
static uv_loop_t loop;
static struct scratch scratch;
static struct real_clock *timers;
static struct rp_hasher *hasher;
static struct real_store *store;
static struct real_control *control;
static struct real_net *client;
static char address[64];
static uint8_t body[BODY_BYTES];

/* What the client received, and what the host was asked to do. */
static char heard[4096];
static size_t heard_bytes;
static bool is_over, is_host_ready, is_host_stopping;
static int flush_error;
static uint64_t flushed_bytes;
static char flushed_path[128];
static bool is_holding; /* the mock host defers its answer */
static struct real_request *held;
static struct rp_store_request publication;
static uint64_t request_id;
static int64_t begun_unix_s;
static rp_time_ns leap_ns; /* how far the server's clock is ahead */

static bool is_ready(void *context)
{
    (void)context;
    return is_host_ready;
}

static bool is_stopping(void *context)
{
    (void)context;
    return is_host_stopping;
}

static int write_metrics(void *context, struct rp_buffer *out)
{
    (void)context;
    return rp_buffer_append_text(out, "replisim_ready 1\n");
}

static int write_status(void *context, struct rp_buffer *out)
{
    (void)context;
    return rp_buffer_append_text(out, "{}\n");
}

static int write_manifest(void *context, struct rp_view after_path, struct rp_buffer *out)
{
    (void)context;
    ck_assert_int_eq(rp_buffer_append_text(out, "files after "), 0);
    return rp_buffer_append(out, after_path);
}

static unsigned scrub_count;

static void scrub(void *context)
{
    (void)context;
    scrub_count += 1;
}

static void on_published(struct rp_store_request *call, int error)
{
    static uint8_t stored[BODY_BYTES + 1];
    struct real_request *request = call->context;
    char name[512];
    ck_assert_int_eq(error, 0);
    (void)snprintf(name, sizeof name, "%s/%.*s", scratch.folder,
                   (int)request->file.path.length_bytes, (const char *)request->file.path.bytes);
    FILE *file = fopen(name, "rb");
    ck_assert_ptr_nonnull(file);
    flushed_bytes = fread(stored, 1, sizeof stored, file);
    (void)fclose(file);
    ck_assert_mem_eq(stored, body, flushed_bytes);
    if (is_holding) {
        held = request;
        return;
    }
    request->done(request, 0);
}

/* Publishes the staged body, as a node does. */
static void handle_host_request(void *context, struct real_request *request)
{
    struct rp_flush_request *file = &request->file;
    struct rp_store_port port = real_store_port(store);
    (void)context;
    request_id = file->request_id;
    (void)snprintf(flushed_path, sizeof flushed_path, "%s%.*s %.*s %.*s",
                   request->is_delete ? "delete " : "", (int)file->path.length_bytes,
                   (const char *)file->path.bytes, (int)file->database.length_bytes,
                   (const char *)file->database.bytes, (int)file->measurement.length_bytes,
                   (const char *)file->measurement.bytes);
    if (flush_error != 0 || request->is_delete) {
        request->done(request, flush_error);
        return;
    }
    publication = (struct rp_store_request){.done = on_published, .context = request};
    port.stage_publish(port.state, &publication, file->staged);
    file->staged = 0;
}

/* ---- A clock that can jump ------------------------------------------------------------------- */

static rp_time_ns offset_clock_now(void *state)
{
    return real_clock_port(state).now_ns(state) + leap_ns;
}

/* Polls every 20 ms, since the clock may jump at any time. */
static void offset_clock_arm(void *state, struct rp_timer *timer, rp_time_ns deadline_ns)
{
    struct rp_clock_port clock = real_clock_port(state);
    (void)deadline_ns;
    clock.arm(state, timer, clock.now_ns(state) + 20 * RP_NS_PER_MS);
}

static struct rp_clock_port offset_clock_port(void)
{
    struct rp_clock_port clock = real_clock_port(timers);
    clock.now_ns = offset_clock_now;
    clock.arm = offset_clock_arm;
    return clock;
}

/* ---- The client ----------------------------------------------------------------------------------- */

static void on_received(void *context, rp_conn conn, struct rp_chunk chunk)
{
    (void)context;
    (void)conn;
    ck_assert_uint_lt(heard_bytes + chunk.length_bytes, sizeof heard);
    memcpy(heard + heard_bytes, rp_chunk_view(chunk).bytes, chunk.length_bytes);
    heard_bytes += chunk.length_bytes;
    heard[heard_bytes] = '\0';
}

static void on_ended(void *context, rp_conn conn, int error)
{
    struct rp_net_port port = real_net_port(client);
    (void)context;
    if (error == 0) {
        port.close(port.state, conn);
    }
    is_over = true;
}

static struct rp_chunk asked; /* request bytes that the client has not sent yet */

static void send_rest_of_request(rp_conn conn)
{
    struct rp_net_port port = real_net_port(client);
    size_t taken = port.send(port.state, conn, asked);
    asked = rp_chunk_slice(asked, taken, asked.length_bytes - taken);
}

static void on_connected(void *context, rp_conn conn, int error)
{
    (void)context;
    ck_assert_int_eq(error, 0);
    send_rest_of_request(conn);
}

static void on_writable(void *context, rp_conn conn)
{
    (void)context;
    send_rest_of_request(conn);
}

static void discard_log_line(void *state, enum rp_log_level level, struct rp_view text)
{
    (void)state;
    (void)level;
    (void)text;
}

static void setup(void)
{
    (void)signal(SIGPIPE, SIG_IGN);
    test_alloc_init(&memory);
    scratch_make(&scratch);
    for (size_t row = 0; row < BODY_BYTES; row += 1) {
        body[row] = (uint8_t)(row * 7 + row / 251);
    }
    ck_assert_int_eq(uv_loop_init(&loop), 0);
    ck_assert_int_eq(real_clock_new(&memory.alloc, &loop, &timers), 0);
    ck_assert_int_eq(rp_hasher_new(&memory.alloc, &hasher), 0);
    char note[160];
    const struct real_store_spec disk = {.folder = scratch.folder,
                                         .traits = rp_release_traits(RP_RELEASE_CURRENT)};
    ck_assert_int_eq(real_store_new(&memory.alloc, &loop, &disk, &store, note), 0);
    begun_unix_s = (int64_t)time(NULL);
    const struct real_control_options spec = {
        .address = rp_view_text("127.0.0.1:0"),
        .store = real_store_port(store),
        .secret = rp_view_text("secret"),
        .second_secret = rp_view_text("second"),
        .cluster_name = rp_view_text("arc"),
        .host = {NULL, is_ready, is_stopping, write_metrics, write_status, handle_host_request,
                 NULL, write_manifest, scrub},
        .clock = offset_clock_port(),
        .hash = rp_hasher_port(hasher),
        .log = {NULL, discard_log_line},
    };
    ck_assert_int_eq(real_control_new(&memory.alloc, &loop, &spec, &control), 0);
    (void)snprintf(address, sizeof address, "127.0.0.1:%u", real_control_listen_port(control));
    const struct real_net_spec dialler = {.log = {NULL, discard_log_line}};
    const struct rp_net_events events = {.connected = on_connected,
                                         .received = on_received,
                                         .writable = on_writable,
                                         .ended = on_ended};
    ck_assert_int_eq(real_net_new(&memory.alloc, &loop, &dialler, &client), 0);
    real_net_set_event_handlers(client, &events);
}

static void teardown(void)
{
    real_net_close(client);
    real_control_close(control);
    real_store_close(store);
    real_clock_close(timers);
    ck_assert_int_eq(uv_run(&loop, UV_RUN_DEFAULT), 0);
    ck_assert_int_eq(uv_loop_close(&loop), 0);
    rp_hasher_free(hasher);
    ck_assert_uint_eq(memory.live_count, 0);
    scratch_remove(&scratch); /* fails where a body was left behind and could not be removed */
}

static bool is_request_held(void)
{
    return held != NULL;
}

static bool is_answered(void)
{
    return is_over;
}

static void run_until(bool (*is_reached)(void))
{
    while (!is_reached()) {
        ck_assert_int_ne(uv_run(&loop, UV_RUN_ONCE), 0);
    }
}

/* Sends one request, and runs until its answer is complete or the host holds it. */
static const char *send_http_request(const char *head, size_t body_bytes)
{
    struct rp_net_port port = real_net_port(client);
    struct rp_block *block = NULL;
    uint8_t *bytes = NULL;
    rp_conn conn = 0;
    struct rp_view text = rp_view_make(head, strlen(head));
    size_t length_bytes = text.length_bytes + body_bytes;
    ck_assert_int_eq(rp_block_new(&memory.alloc, length_bytes, &block, &bytes), 0);
    memcpy(bytes, head, text.length_bytes);
    memcpy(bytes + text.length_bytes, body, body_bytes);
    asked = rp_chunk_of(block);
    heard_bytes = 0;
    heard[0] = '\0';
    is_over = false;
    ck_assert_int_eq(port.dial(port.state, rp_view_text(address), &conn), 0);
    run_until(is_holding ? is_request_held : is_answered);
    rp_block_release(block);
    return heard;
}

static void hash_body_prefix(size_t length, char hex_out[RP_SHA256_HEX + 1])
{
    uint8_t digest[SHA256_DIGEST_LENGTH];
    (void)SHA256(body, length, digest);
    for (size_t row = 0; row < sizeof digest; row += 1) {
        (void)snprintf(hex_out + 2 * row, 3, "%02x", digest[row]);
    }
}

struct signed_request {
    const char *secret, *cluster_name, *target;
    const char *nonce;
    size_t signed_bytes, length_bytes;
    int64_t late_s;
};
static const char *signed_target = PATH;

static const char *send_signed_request(const struct signed_request *order)
{
    char hash[RP_SHA256_HEX + 1], header[REAL_CONTROL_AUTH_BYTES], head[1024];
    struct real_control_key key = {rp_view_text(order->secret), rp_view_text(order->cluster_name)};
    hash_body_prefix(order->signed_bytes, hash);
    struct real_control_signed_fields signed_order = {.method = rp_view_text("POST"),
                                                      .target = rp_view_text(signed_target),
                                                      .length_bytes = order->length_bytes,
                                                      .sha256 = rp_view_text(hash),
                                                      .nonce = rp_view_text(order->nonce),
                                                      .time_unix_s = begun_unix_s - order->late_s};
    ck_assert_int_eq(real_control_sign_request(&key, &signed_order, header), 0);
    (void)snprintf(head, sizeof head,
                   "POST %s HTTP/1.1\r\nContent-Length: %zu\r\nAuthorization: %s\r\n\r\n",
                   order->target, order->length_bytes, header);
    return send_http_request(head, order->length_bytes);
}

#define NONCE "0123456789abcdef0123456789abcdef"
static const struct signed_request RIGHT = {"secret",   "arc",      PATH, NONCE,
                                            BODY_BYTES, BODY_BYTES, 0};

/* ---- Tests ------------------------------------------------------------------------------------- */

static const char *send_bodyless_request(const char *method, const char *target, const char *secret,
                                         const char *nonce)
{
    char hash[RP_SHA256_HEX + 1], header[REAL_CONTROL_AUTH_BYTES], head[1024];
    const struct real_control_key key = {rp_view_text(secret), rp_view_text("arc")};
    hash_body_prefix(0, hash);
    const struct real_control_signed_fields order = {.method = rp_view_text(method),
                                                     .target = rp_view_text(target),
                                                     .sha256 = rp_view_text(hash),
                                                     .nonce = rp_view_text(nonce),
                                                     .time_unix_s = begun_unix_s};
    ck_assert_int_eq(real_control_sign_request(&key, &order, header), 0);
    (void)snprintf(head, sizeof head, "%s %s HTTP/1.1\r\nAuthorization: %s\r\n\r\n", method, target,
                   header);
    return send_http_request(head, 0);
}

TEST(the_manifest_needs_a_signature)
{
    const char *const page = "/manifest?after=db/a%20b";
    ck_assert_ptr_nonnull(strstr(send_http_request("GET /manifest HTTP/1.1\r\n\r\n", 0), "403 "));
    ck_assert_ptr_nonnull(strstr(send_bodyless_request("GET", page, "wrong", NONCE), "403 "));
    ck_assert_ptr_nonnull(
        strstr(send_bodyless_request("GET", page, "secret", NONCE), "\r\n\r\nfiles after db/a b"));
    ck_assert_ptr_nonnull(strstr(send_bodyless_request("GET", page, "secret", NONCE), "200 "));
    ck_assert_ptr_nonnull(strstr(send_bodyless_request("GET", "/manifest?after=%z", "secret",
                                                       "1123456789abcdef0123456789abcdef"),
                                 "400 "));
}

TEST(a_scrub_needs_a_signature)
{
    ck_assert_ptr_nonnull(strstr(send_bodyless_request("POST", "/scrub", "wrong", NONCE), "403 "));
    ck_assert_ptr_nonnull(strstr(send_bodyless_request("GET", "/scrub", "secret", NONCE), "404 "));
    ck_assert_uint_eq(scrub_count, 0);
    ck_assert_ptr_nonnull(strstr(send_bodyless_request("POST", "/scrub", "secret", NONCE), "200 "));
    ck_assert_ptr_nonnull(strstr(send_bodyless_request("POST", "/scrub", "secret", NONCE), "403 "));
    ck_assert_uint_eq(scrub_count, 1);
}

TEST(probes_are_answered)
{
    ck_assert_ptr_nonnull(strstr(send_http_request("GET /healthz HTTP/1.1\r\n\r\n", 0), "200 OK"));
    ck_assert_ptr_nonnull(strstr(send_http_request("GET /readyz HTTP/1.1\r\n\r\n", 0), "503 "));
    is_host_ready = true;
    ck_assert_ptr_nonnull(strstr(send_http_request("GET /readyz HTTP/1.1\r\n\r\n", 0), "200 OK"));
    ck_assert_ptr_nonnull(strstr(send_http_request("GET /metrics HTTP/1.1\r\n\r\n", 0),
                                 "\r\n\r\nreplisim_ready 1\n"));
    ck_assert_ptr_nonnull(
        strstr(send_http_request("GET /status HTTP/1.1\r\n\r\n", 0), "\r\n\r\n{}\n"));
    ck_assert_ptr_nonnull(strstr(send_http_request("GET /other HTTP/1.1\r\n\r\n", 0), "404 "));
    ck_assert_ptr_nonnull(strstr(send_http_request("DELETE /healthz HTTP/1.1\r\n\r\n", 0), "405 "));
    ck_assert_ptr_nonnull(strstr(send_http_request("nonsense\r\n\r\n", 0), "400 "));
}

static const struct {
    const char *request, *ending;
} PROBES[] = {
    {"HEAD /healthz HTTP/1.1\r\n\r\n", "Content-Length: 3\r\nConnection: close\r\n\r\n"},
    {"OPTIONS /healthz HTTP/1.0\r\n\r\n", "\r\n\r\nok\n"},
    {"GET /readyz?verbose&exclude=a/ HTTP/1.0\n\n", "\r\n\r\nready\n"},
    {"GET /readyz/ HTTP/1.1\r\n\r\n", "\r\n\r\nready\n"},
    {"GET http://node:9300/metrics? HTTP/1.1\r\n\r\n", "\r\n\r\nreplisim_ready 1\n"},
};

/* wget --spider, HAProxy, and clients behind a proxy do not send a plain GET. */
TEST(common_forms_of_probes_are_answered, .end = ROWS(PROBES))
{
    is_host_ready = true;
    const char *answer = send_http_request(PROBES[_i].request, 0);
    ck_assert_msg(strncmp(answer, "HTTP/1.1 200 ", 13) == 0, "%s: %s", PROBES[_i].request, answer);
    ck_assert_str_eq(answer + heard_bytes - strlen(PROBES[_i].ending), PROBES[_i].ending);
}

/* Arc's /ready ignores catch-up and fails from SIGTERM on. Its /health never fails. */
TEST(arc_probes_ignore_catch_up)
{
    is_host_ready = false;
    ck_assert_ptr_nonnull(strstr(send_http_request("GET /ready HTTP/1.1\r\n\r\n", 0), "200 OK"));
    is_host_stopping = true;
    ck_assert_ptr_nonnull(strstr(send_http_request("GET /ready HTTP/1.1\r\n\r\n", 0), "503 "));
    ck_assert_ptr_nonnull(strstr(send_http_request("GET /health HTTP/1.1\r\n\r\n", 0), "200 OK"));
}

/* The host gets exactly the body, however it was split in transit. */
TEST(signed_file_reaches_the_host)
{
    char hash[RP_SHA256_HEX + 1];
    hash_body_prefix(BODY_BYTES, hash);
    const char *answer = send_signed_request(&RIGHT);
    ck_assert_msg(strstr(answer, "200 OK") != NULL && strstr(answer, hash) != NULL, "%s", answer);
    ck_assert_str_eq(flushed_path, "db/cpu/2026/04/11/16/a.parquet db cpu");
    ck_assert_uint_eq(flushed_bytes, BODY_BYTES);

    struct signed_request empty = RIGHT;
    empty.nonce = "1123456789abcdef0123456789abcdef";
    empty.signed_bytes = empty.length_bytes = 0;
    ck_assert_ptr_nonnull(strstr(send_signed_request(&empty), "200 OK"));
    ck_assert_uint_eq(flushed_bytes, 0);
}

/* A client may wait minutes for a large file to be stored, but a client that sends nothing is
 * disconnected. */
TEST(client_may_wait_and_not_dawdle)
{
    struct rp_net_port port = real_net_port(client);
    rp_conn idle = 0;
    is_holding = true;
    asked = (struct rp_chunk){.block = NULL};
    ck_assert_int_eq(port.dial(port.state, rp_view_text(address), &idle), 0);
    (void)send_signed_request(&RIGHT);
    leap_ns = 2 * REAL_CONTROL_IDLE_NS;
    run_until(is_answered); /* waits until the idle connection is closed */
    ck_assert_uint_eq(heard_bytes, 0);
    is_over = false;
    held->done(held, 0);
    run_until(is_answered);
    ck_assert_ptr_nonnull(strstr(heard, "200 OK"));
}

TEST(host_says_why_it_refuses)
{
    flush_error = RP_ERR_NO_SPACE;
    const char *answer = send_signed_request(&RIGHT);
    ck_assert_msg(strstr(answer, "507 ") != NULL && strstr(answer, "no space left") != NULL, "%s",
                  answer);
}

/* A request with a wrong signature never reaches the host, and a signature is valid for one file only. */
TEST(orders_of_others_are_refused, .end = 6)
{
    static const struct {
        struct signed_request order;
        const char *status, *reason;
    } rows[] = {
        {{"other", "arc", PATH, NONCE, 10, 10, 0}, "403 ", "not signed with the secret"},
        {{"secret", "other", PATH, NONCE, 10, 10, 0}, "403 ", "not signed with the secret"},
        {{"secret", "arc", "/flush/db/cpu/2026/04/11/16/b.parquet", NONCE, 10, 10, 0},
         "403 ",
         "not signed with the secret"},
        {{"secret", "arc", DELETION, NONCE, 0, 0, 0}, "403 ", "not signed with the secret"},
        {{"secret", "arc", PATH, NONCE, 10, 10, 1000}, "403 ", "five minutes"},
        {{"secret", "arc", PATH, NONCE, 11, 10, 0}, "400 ", "does not match the signature"},
    };
    const char *answer = send_signed_request(&rows[_i].order);
    ck_assert_msg(strstr(answer, rows[_i].status) != NULL &&
                      strstr(answer, rows[_i].reason) != NULL,
                  "%s", answer);
    ck_assert_str_eq(flushed_path, "");
}

TEST(order_counts_once)
{
    ck_assert_ptr_nonnull(strstr(send_signed_request(&RIGHT), "200 OK"));
    ck_assert_ptr_nonnull(strstr(send_signed_request(&RIGHT), "was sent before"));
    ck_assert_ptr_nonnull(strstr(
        send_http_request("POST " PATH " HTTP/1.1\r\nContent-Length: 3\r\n\r\n", 3), "403 "));
}

/* After HTTP 503, a client retries with the same nonce and a later timestamp. Both attempts must
 * get the same request id. */
TEST(retry_is_the_same_request)
{
    struct signed_request order = RIGHT;
    flush_error = RP_ERR_NO_LEADER;
    ck_assert_ptr_nonnull(strstr(send_signed_request(&order), "503 "));
    const uint64_t first_id = request_id;
    flush_error = 0;
    order.late_s = -1;
    ck_assert_ptr_nonnull(strstr(send_signed_request(&order), "200 OK"));
    ck_assert_uint_eq(request_id, first_id);
    order.nonce = "0123456789abcdef0123456789abcde0";
    ck_assert_ptr_nonnull(strstr(send_signed_request(&order), "200 OK"));
    ck_assert_uint_ne(request_id, first_id);
}

TEST(deletion_reaches_the_host)
{
    struct signed_request order = {"secret", "arc", DELETION, NONCE, 0, 0, 0};
    signed_target = DELETION;
    ck_assert_ptr_nonnull(strstr(send_signed_request(&order), "200 OK"));
    ck_assert_str_eq(flushed_path, "delete db/cpu/2026/04/11/16/a.parquet db cpu");
    order.late_s = 1;
    order.signed_bytes = order.length_bytes = 3;
    ck_assert_ptr_nonnull(strstr(send_signed_request(&order), "a deletion must not have a body"));
}

static const struct {
    const char *name, *reason;
} BAD_NAMES[] = {
    {"gr%F6%DFe.parquet", "not valid UTF-8"},
    {"%ED%A0%80.parquet", "not valid UTF-8"}, /* a surrogate */
    {"%C0%AF.parquet", "not valid UTF-8"},    /* an overlong slash */
    {"12:30.parquet", "colon"},
    {"_tmp.parquet", "underscore"},
    {"a%5C..%5Cb.parquet", ".. between backslashes"},
    {"a.csv", "ends in .parquet"},
};

TEST(bad_name_is_refused_with_its_reason, .end = ROWS(BAD_NAMES))
{
    char target[128];
    (void)snprintf(target, sizeof target, "/flush/db/cpu/2026/04/11/16/%s", BAD_NAMES[_i].name);
    const struct signed_request order = {"secret", "arc", target, NONCE, 0, 0, 0};
    signed_target = target;
    const char *answer = send_signed_request(&order);
    ck_assert_msg(strstr(answer, "400 ") != NULL && strstr(answer, BAD_NAMES[_i].reason) != NULL,
                  "%s: %s", BAD_NAMES[_i].name, answer);
    ck_assert_str_eq(flushed_path, "");
}

/* Requests signed with either of the two accepted secrets share one nonce cache, so a nonce works only once. */
TEST(second_secret_gives_orders_once)
{
    struct signed_request second = RIGHT;
    second.secret = "second";
    ck_assert_ptr_nonnull(strstr(send_signed_request(&second), "200 OK"));
    ck_assert_ptr_nonnull(strstr(send_signed_request(&second), "was sent before"));
    ck_assert_ptr_nonnull(strstr(send_signed_request(&RIGHT), "was sent before"));
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)
