/* Tests hashing on the real store's threads. The linker routes SHA-256 updates through this file, which counts the
 * large ones on the loop's thread and can hold up the others. */
#include <openssl/sha.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/resource.h>

#include "protocol/base/digits.h"
#include "protocol/node/transfer/node_fetch.h"
#include "tests/lib/hash_contract.h"
#include "tests/lib/test.h"
#include "tests/protocol/uv/golden_node.h"
#include "tests/protocol/uv/store_world.h"

#define PATH             "db/cpu/2026/04/11/16/a.parquet"
#define BODY_BYTES       600000u
#define INLINE_BYTES_MAX 16384u

/* ---- Fixture ----------------------------------------------------------------------------------- */

static struct store_world world;
static struct rp_hasher *hasher;
static struct rp_hash *hash;
static struct rp_chunk body;
static uint8_t *body_bytes;
static pthread_t loop_thread;
static unsigned loop_update_count; /* large updates on the loop's thread */
static atomic_bool is_holding;
static atomic_uint held_count; /* threads that have waited for `is_holding` to end */

static void pause_briefly(void)
{
    uv_sleep(1);
}

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */
void __real_rp_sha256_update(struct rp_sha256 *sha256, struct rp_view bytes);
void __wrap_rp_sha256_update(struct rp_sha256 *sha256, struct rp_view bytes);
void __wrap_rp_sha256_update(struct rp_sha256 *sha256, struct rp_view bytes)
{
    if (pthread_equal(pthread_self(), loop_thread)) {
        loop_update_count += bytes.length_bytes > INLINE_BYTES_MAX;
    } else if (is_holding) {
        held_count += 1;
        while (is_holding) {
            pause_briefly();
        }
    }
    __real_rp_sha256_update(sha256, bytes);
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

static struct rp_hash *begin_new_hash(void)
{
    const struct rp_hash_port port = rp_hasher_port(hasher);
    struct rp_hash *opened = open_hash_or_fail(&port);
    rp_hash_begin(opened);
    return opened;
}

static void setup(void)
{
    struct rp_block *block = NULL;
    loop_thread = pthread_self();
    store_world_make(&world, true, rp_release_traits(RP_RELEASE_CURRENT));
    ck_assert_int_eq(rp_hasher_new(sim_libc_alloc(), &hasher), 0);
    hash = begin_new_hash();
    ck_assert_int_eq(rp_block_new(sim_libc_alloc(), BODY_BYTES, &block, &body_bytes), 0);
    for (size_t at = 0; at < BODY_BYTES; at += 1) {
        body_bytes[at] = (uint8_t)(at * 7 + at / 251);
    }
    body = rp_chunk_of(block);
}

static void teardown(void)
{
    store_world_clear(&world);
    rp_hash_close(hash);
    rp_hasher_free(hasher);
    ck_assert_uint_eq(body.block->reference_count, 1);
    rp_block_release(body.block);
    ck_assert_uint_eq(loop_update_count, 0);
}

/* ---- Helpers ----------------------------------------------------------------------------------- */

static const char *digest_of_prefix(size_t length_bytes, char hex_out[RP_SHA256_HEX])
{
    uint8_t digest[SHA256_DIGEST_LENGTH];
    rp_hex_write(SHA256(body_bytes, length_bytes, digest), hex_out);
    return hex_out;
}

static void assert_hash_has_prefix(size_t length_bytes)
{
    char hex[RP_SHA256_HEX];
    assert_final_digest(hash, digest_of_prefix(length_bytes, hex));
}

static rp_store_handle open_writer(const char *path)
{
    struct store_call call;
    world.port.stage_open(world.port.state, store_call_begin(&call), rp_view_text(path),
                          rp_view_text("version"), RP_STAGE_TRUNCATE);
    store_world_run_until_idle(&world);
    ck_assert_int_eq(call.error, 0);
    return call.request.handle;
}

static void begin_write(struct store_call *call, rp_store_handle writer, struct rp_hash *hint,
                        struct rp_chunk chunk)
{
    store_call_begin(call)->hash = hint;
    world.port.stage_write(world.port.state, &call->request, writer, chunk);
}

/* Stores a prefix of the body in pieces, and feeds them to the hash. */
static void store_prefix(size_t length_bytes, size_t piece_bytes)
{
    struct store_call call;
    rp_store_handle writer = open_writer(PATH);
    for (size_t at = 0; at < length_bytes; at += piece_bytes) {
        size_t rest = length_bytes - at;
        struct rp_chunk piece = rp_chunk_slice(body, at, rest < piece_bytes ? rest : piece_bytes);
        begin_write(&call, writer, hash, piece);
        store_world_run_until_idle(&world);
        ck_assert_uint_eq(call.request.taken_bytes, piece.length_bytes);
        rp_hash_update(hash, piece);
    }
    world.port.stage_publish(world.port.state, store_call_begin(&call), writer);
    store_world_run_until_idle(&world);
    ck_assert_int_eq(call.error, 0);
}

static void run_until_held(unsigned thread_count)
{
    while (held_count < thread_count) {
        (void)uv_run(&world.loop, UV_RUN_NOWAIT);
        pause_briefly();
    }
}

static void on_read_update_hash(struct rp_store_request *request, int error)
{
    ck_assert_int_eq(error, 0);
    rp_hash_update(request->hash, request->chunk);
}

/* ---- The store --------------------------------------------------------------------------------- */

/* The sizes lie on both sides of the limits for hashing on the loop and for keeping a file in memory. */
static const struct {
    size_t file_bytes, piece_bytes;
} SIZES[] = {{16384, 16384}, {16385, 16385}, {40000, 30000}, {65537, 10000}, {BODY_BYTES, 262144}};

TEST(writes_and_reads_are_hashed_off_the_loop, .end = ROWS(SIZES))
{
    struct store_call call;
    store_prefix(SIZES[_i].file_bytes, SIZES[_i].piece_bytes);
    assert_hash_has_prefix(SIZES[_i].file_bytes);
    world.port.read_open(world.port.state, store_call_begin(&call), rp_view_text(PATH));
    store_world_run_until_idle(&world);
    rp_hash_begin(hash);
    for (size_t at = 0; at < SIZES[_i].file_bytes; at += SIZES[_i].piece_bytes) {
        struct rp_store_request read = {.done = on_read_update_hash, .hash = hash};
        world.port.read(world.port.state, &read, call.request.handle, at, SIZES[_i].piece_bytes);
        store_world_run_until_idle(&world);
    }
    assert_hash_has_prefix(SIZES[_i].file_bytes);
}

TEST(short_write_hashes_what_was_taken)
{
    struct store_call call;
    struct rlimit former;
    rp_store_handle writer = open_writer(PATH);
    (void)signal(SIGXFSZ, SIG_IGN);
    ck_assert_int_eq(getrlimit(RLIMIT_FSIZE, &former), 0);
    (void)setrlimit(RLIMIT_FSIZE, &(struct rlimit){100000, former.rlim_max});
    begin_write(&call, writer, hash, body);
    store_world_run_until_idle(&world);
    (void)setrlimit(RLIMIT_FSIZE, &former);
    ck_assert_uint_eq(call.request.taken_bytes, 100000);
    rp_hash_update(hash, rp_chunk_slice(body, 0, 100000));
    assert_hash_has_prefix(100000);
}

TEST(files_are_hashed_concurrently)
{
    static const char *const PATHS[] = {"a", "b", "c", "d"};
    struct store_call calls[ROWS(PATHS)];
    rp_store_handle writers[ROWS(PATHS)];
    for (int row = 0; row < ROWS(PATHS); row += 1) {
        writers[row] = open_writer(PATHS[row]);
    }
    is_holding = true;
    for (int row = 0; row < ROWS(PATHS); row += 1) {
        begin_write(&calls[row], writers[row], hash, body);
    }
    run_until_held(ROWS(PATHS));
    is_holding = false;
    store_world_run_until_idle(&world);
}

/* The caller cancels in the middle of a hash, and uses the hash for another file before the call completes. */
TEST(cancelled_hash_does_not_reach_the_next_file)
{
    struct store_call call;
    rp_store_handle writer = open_writer(PATH);
    hash_view(hash, rp_view_text("the first file"));
    is_holding = true;
    begin_write(&call, writer, hash, body);
    run_until_held(1);
    world.port.cancel(world.port.state, &call.request);
    rp_hash_close(hash);
    hash = begin_new_hash();
    ck_assert_int_eq(call.done_count, 0);
    is_holding = false;
    store_world_run_until_idle(&world);
    ck_assert_int_eq(call.done_count, 1);
    rp_hash_update(hash, body);
    assert_hash_has_prefix(BODY_BYTES);
    ck_assert_uint_eq(loop_update_count, 1);
    loop_update_count = 0;
}

/* One job is being hashed and another waits behind it. Neither may touch the hasher once the store is closed. */
TEST(store_closes_with_hashes_pending)
{
    struct store_call running, waiting;
    rp_store_handle writer = open_writer(PATH);
    is_holding = true;
    begin_write(&running, writer, hash, body);
    begin_write(&waiting, writer, hash, body);
    run_until_held(1);
    real_store_close(world.real);
    rp_hash_close(hash);
    rp_hasher_free(hasher);
    hash = NULL;
    hasher = NULL;
    is_holding = false;
    store_world_run_until_idle(&world);
    ck_assert_int_eq(running.done_count + waiting.done_count, 0);
    ck_assert_int_eq(uv_loop_close(&world.loop), 0);
    store_world_open(&world);
}

/* ---- A node that verifies a peer's copy without storing it -------------------------------------- */

static struct golden_node server, client;
static struct scratch client_folder;
static struct node_ask ask;
static const struct rp_file_entry *entry;
static int answer;

static void on_answered(void *owner, enum node_ask_answer given)
{
    (void)owner;
    answer = (int)given;
}

static void open_node(struct golden_node *golden, const char *node_id, const char *folder)
{
    const struct golden_node_spec spec = {RP_RELEASE_CURRENT,  rp_view_text(node_id),
                                          rp_view_text("arc"), rp_view_text("secret"),
                                          1800000000,          folder};
    golden_node_open(golden, &spec);
    ck_assert(golden_node_register_file(golden, 1, entry));
}

/* The server's copy is damaged if `is_damaged`. */
static void begin_verification(bool is_damaged)
{
    char hex[RP_SHA256_HEX], address[32];
    const struct rp_file_record file = {
        .path = rp_view_text(PATH),
        .sha256 = rp_view_make(digest_of_prefix(BODY_BYTES, hex), sizeof hex),
        .size_bytes = BODY_BYTES};
    ck_assert_int_eq(rp_file_entry_new(sim_libc_alloc(), &file, 0, &entry), 0);
    body_bytes[BODY_BYTES / 2] ^= is_damaged;
    store_prefix(BODY_BYTES, BODY_BYTES);
    store_world_close(&world);
    scratch_make(&client_folder);
    open_node(&server, "server", world.scratch.folder);
    open_node(&client, "client", client_folder.folder);
    (void)snprintf(address, sizeof address, "127.0.0.1:%u", golden_node_listen_port(&server));
    const struct rp_peer_record peer = {.id = rp_view_text("server"),
                                        .role = rp_view_text("writer"),
                                        .address = rp_view_text(address),
                                        .state = rp_view_text("healthy")};
    ck_assert_int_eq(rp_peers_register(client.node->peers, &peer), 0);
    answer = -1;
    node_ask_init(&ask, client.node, on_answered, NULL);
    ask.is_verifying = true;
    node_ask_begin(&ask, entry);
}

static void run_nodes_once(void)
{
    (void)uv_run(&server.loop, UV_RUN_NOWAIT);
    (void)uv_run(&client.loop, UV_RUN_NOWAIT);
    pause_briefly();
}

static int finish_verification(void)
{
    while (answer < 0) {
        run_nodes_once();
    }
    node_ask_clear(&ask);
    golden_node_close(&client);
    golden_node_close(&server);
    rp_file_entry_release(entry);
    scratch_remove(&client_folder);
    store_world_open(&world);
    return answer;
}

TEST(verification_is_hashed_off_the_loop, .end = 2)
{
    begin_verification(_i == 1);
    ck_assert_int_eq(finish_verification() == NODE_ASK_HELD, _i == 0);
}

/* The call of the first search completes while the second one runs, and must not count for it. */
TEST(verification_restarts_in_the_middle_of_a_hash)
{
    begin_verification(false);
    is_holding = true;
    while (held_count == 0) {
        run_nodes_once();
    }
    node_ask_clear(&ask);
    golden_node_reset_nonces(&server);
    node_ask_begin(&ask, entry);
    is_holding = false;
    ck_assert_int_eq(finish_verification(), NODE_ASK_HELD);
    loop_update_count =
        0; /* chunks that arrive before that call completes are hashed on the loop */
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)
