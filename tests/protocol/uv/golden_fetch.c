#include "tests/protocol/uv/golden_fetch.h"

#include <netinet/in.h>

#include "tests/lib/hash_view.h"

#define WRITTEN "db/m/written.parquet"

static void run_until(struct golden_fetching *fetching, const bool *is_over)
{
    while (!*is_over) {
        (void)uv_run(&fetching->golden.loop, UV_RUN_ONCE);
    }
}

static void on_socket_closed(uv_handle_t *handle)
{
    struct golden_fetching *fetching = handle->data;
    fetching->is_socket_open = false;
}

static void close_socket(struct golden_fetching *fetching)
{
    if (fetching->is_socket_open && !uv_is_closing((uv_handle_t *)&fetching->socket)) {
        uv_close((uv_handle_t *)&fetching->socket, on_socket_closed);
    }
}

static void on_answer_written(uv_write_t *writing, int status)
{
    (void)status; /* the node may have hung up */
    close_socket(writing->data);
}

/* Answers a complete request. A silent server instead advances the clock past the node's
 * timeout. */
static void send_recorded_answer(struct golden_fetching *fetching)
{
    const struct recorded_fetch *recorded = fetching->recorded;
    if (recorded->is_silent) {
        fetching->golden.ahead_ns += 60 * RP_NS_PER_S;
        node_arm_after(fetching->golden.node, &fetching->fetch.timer, 0);
        return;
    }
    uv_buf_t bytes = uv_buf_init((char *)(uintptr_t)recorded->answer.bytes,
                                 (unsigned)recorded->answer.length_bytes);
    fetching->writing.data = fetching;
    ck_assert_int_eq(uv_write(&fetching->writing, (uv_stream_t *)&fetching->socket, &bytes, 1,
                              on_answer_written),
                     0);
}

static void provide_read_buffer(uv_handle_t *handle, size_t hint, uv_buf_t *room_out)
{
    struct golden_fetching *fetching = handle->data;
    (void)hint;
    *room_out = uv_buf_init(fetching->room, sizeof fetching->room);
}

static void on_request_bytes(uv_stream_t *stream, ssize_t length, const uv_buf_t *room)
{
    struct golden_fetching *fetching = stream->data;
    if (length < 0) {
        close_socket(fetching);
        return;
    }
    struct rp_buffer *sent = &fetching->fetched->sent;
    ck_assert_int_eq(rp_buffer_append(sent, rp_view_make((uint8_t *)room->base, (size_t)length)),
                     0);
    if (sent->length_bytes > 4 &&
        sent->length_bytes ==
            4 + ((size_t)sent->bytes[1] << 16 | (size_t)sent->bytes[2] << 8 | sent->bytes[3])) {
        send_recorded_answer(fetching);
    }
}

static void on_connection(uv_stream_t *listener, int status)
{
    struct golden_fetching *fetching = listener->data;
    ck_assert_int_eq(status, 0);
    ck_assert_int_eq(uv_tcp_init(&fetching->golden.loop, &fetching->socket), 0);
    fetching->socket.data = fetching;
    fetching->is_socket_open = true;
    ck_assert_int_eq(uv_accept(listener, (uv_stream_t *)&fetching->socket), 0);
    ck_assert_int_eq(
        uv_read_start((uv_stream_t *)&fetching->socket, provide_read_buffer, on_request_bytes), 0);
}

static void listen_for_node(struct golden_fetching *fetching)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    int address_bytes = sizeof address;
    ck_assert_int_eq(uv_tcp_init(&fetching->golden.loop, &fetching->listener), 0);
    fetching->listener.data = fetching;
    ck_assert_int_eq(uv_tcp_bind(&fetching->listener, (struct sockaddr *)&address, 0), 0);
    ck_assert_int_eq(uv_listen((uv_stream_t *)&fetching->listener, 8, on_connection), 0);
    ck_assert_int_eq(
        uv_tcp_getsockname(&fetching->listener, (struct sockaddr *)&address, &address_bytes), 0);
    (void)snprintf(fetching->address, sizeof fetching->address, "127.0.0.1:%u",
                   ntohs(address.sin_port));
}

static void close_node_and_listener(struct golden_fetching *fetching)
{
    if (fetching->traits != NULL) {
        uv_close((uv_handle_t *)&fetching->listener, NULL);
        golden_node_close(&fetching->golden);
    }
}

static void open_node_and_listener(struct golden_fetching *fetching,
                                   const struct recorded_fetch *recorded)
{
    const struct golden_node_spec spec = {.release = recorded->release,
                                          .node_id = recorded->request.node_id,
                                          .cluster = recorded->request.cluster,
                                          .secret = recorded->secret,
                                          .wall_unix_s = recorded->wall_unix_s,
                                          .folder = fetching->scratch.folder};
    close_node_and_listener(fetching);
    golden_node_open(&fetching->golden, &spec);
    fetching->traits = recorded->request.traits;
    /* Arc's recorded requests have neither a second MAC nor a marked nonce (wire.md 8.3, 8.7). */
    fetching->unbound_traits = *fetching->traits;
    fetching->unbound_traits.fetch_binding = RP_FETCH_BINDING_NONE;
    fetching->golden.node->traits = &fetching->unbound_traits;
    listen_for_node(fetching);
}

/* ---- The destination file ---- */

static void on_store_call_done(struct rp_store_request *call, int error)
{
    struct golden_fetching *fetching = call->context;
    ck_assert_int_eq(error, 0);
    fetching->is_call_over = true;
}

static struct rp_store_request *prepare_store_request(struct golden_fetching *fetching,
                                                      void (*done)(struct rp_store_request *call,
                                                                   int error))
{
    fetching->is_call_over = false;
    fetching->call = (struct rp_store_request){.done = done, .context = fetching};
    return &fetching->call;
}

static void open_staging_file(struct golden_fetching *fetching)
{
    const struct rp_store_port *store = &fetching->golden.ports.store;
    store->stage_open(store->state, prepare_store_request(fetching, on_store_call_done),
                      rp_view_text(WRITTEN), fetching->recorded->request.nonce, RP_STAGE_TRUNCATE);
    run_until(fetching, &fetching->is_call_over);
    fetching->writer = fetching->call.handle;
}

/* Publishes the received bytes, valid or not, and reads them back. This waits for the disk. */
static void publish_and_read_back(struct golden_fetching *fetching)
{
    const struct rp_store_port *store = &fetching->golden.ports.store;
    char path[300];
    if (!fetching->is_written) {
        store->stage_discard(store->state, prepare_store_request(fetching, on_store_call_done),
                             fetching->writer);
        run_until(fetching, &fetching->is_call_over);
        return;
    }
    store->stage_publish(store->state, prepare_store_request(fetching, on_store_call_done),
                         fetching->writer);
    run_until(fetching, &fetching->is_call_over);
    (void)snprintf(path, sizeof path, "%s/" WRITTEN, fetching->scratch.folder);
    FILE *file = fopen(path, "rb");
    ck_assert_ptr_nonnull(file);
    size_t length = fread(fetching->room, 1, sizeof fetching->room, file);
    ck_assert_int_eq(fclose(file), 0);
    ck_assert_uint_lt(length, sizeof fetching->room);
    ck_assert_int_eq(rp_buffer_append(&fetching->fetched->written,
                                      rp_view_make((uint8_t *)fetching->room, length)),
                     0);
}

static void on_written(struct rp_store_request *call, int error)
{
    struct golden_fetching *fetching = call->context;
    struct rp_fetch_event event = {
        .kind = RP_FETCH_EV_SUNK, .taken_bytes = call->taken_bytes, .error = error};
    fetching->is_call_over = true;
    node_fetch_step(&fetching->fetch, &event);
}

static bool perform_fetch_action(void *owner, const struct rp_fetch_action *action)
{
    struct golden_fetching *fetching = owner;
    const struct rp_store_port *store = &fetching->golden.ports.store;
    if (action->kind == RP_FETCH_DO_APPEND) {
        fetching->is_written = true;
        node_link_pause(&fetching->fetch.link, true);
        store->stage_write(store->state, prepare_store_request(fetching, on_written),
                           fetching->writer, action->chunk);
    } else if (action->kind == RP_FETCH_DO_FINISH) {
        fetching->fetched->class = rp_fetch_class_name(action->class);
        fetching->fetched->returned_bytes = action->sunk_bytes;
        fetching->is_over = true;
        return false;
    }
    return true;
}

void golden_fetch(void *context, const struct recorded_fetch *recorded, struct fetched *fetched_out)
{
    static const struct node_fetch_owner OWNER = {.act = perform_fetch_action};
    struct golden_fetching *fetching = context;
    struct rp_fetch_request request = recorded->request;
    if (fetching->traits != request.traits) {
        open_node_and_listener(fetching, recorded);
    }
    fetching->recorded = recorded;
    fetching->fetched = fetched_out;
    fetching->is_over = fetching->is_written = false;
    ck_assert_int_eq(node_hash_open(fetching->golden.node, &fetching->hash), 0);
    if (request.is_prefix_hashed) {
        rp_hash_begin(fetching->hash);
        hash_view(fetching->hash, recorded->prefix);
    }
    request.hash = fetching->hash;
    open_staging_file(fetching);
    node_fetch_init(&fetching->fetch, fetching->golden.node, &OWNER, fetching);
    ck_assert_int_eq(node_fetch_prepare(&fetching->fetch, &request, rp_view_make(NULL, 0)), 0);
    node_fetch_begin(&fetching->fetch, rp_view_text(fetching->address));
    run_until(fetching, &fetching->is_over);
    node_fetch_end(&fetching->fetch);
    while (fetching->is_socket_open) {
        (void)uv_run(&fetching->golden.loop, UV_RUN_ONCE);
    }
    publish_and_read_back(fetching);
    rp_hash_close(fetching->hash);
}

void golden_fetch_begin(struct golden_fetching *fetching)
{
    scratch_make(&fetching->scratch);
}

void golden_fetch_end(struct golden_fetching *fetching)
{
    close_node_and_listener(fetching);
    scratch_remove(&fetching->scratch);
}
