#include "tests/protocol/uv/durability/store_client.h"

#include <stdio.h>

#include "protocol/base/error.h"
#include "sim/base/alloc.h"

#define CONTENT_BYTES_MAX (5u << 20)
#define PERIOD_BYTES      251u
#define FIRST_CHUNK_BYTES 1000u /* the store buffers this chunk, and writes it with the next */

struct store_client client;
static char file_bytes[CONTENT_BYTES_MAX];

/* ---- The store -------------------------------------------------------------------------------- */

void client_begin(struct monitor_options options)
{
    options.not_final[0] = DATA_FOLDER "/.replisim/staging/*";
    options.not_final[1] = DATA_FOLDER "/plain/*"; /* ports.h: plain files are never synced */
    monitor_begin(options);
    client = (struct store_client){.can_undo = true, .has_guards = true};
    ck_assert_int_eq(uv_loop_init(&client.loop), 0);
}

void client_wait(void)
{
    ck_assert_int_eq(uv_run(&client.loop, UV_RUN_DEFAULT), 0);
}

void client_close(void)
{
    if (client.store != NULL) {
        real_store_close(client.store);
        client.store = NULL;
    }
}

void client_end(void)
{
    client_close();
    client_wait();
    ck_assert_int_eq(uv_loop_close(&client.loop), 0);
    monitor_end();
}

static void count_error(void)
{
    client.error_count += 1;
    monitor_error_reported();
}

bool client_restart(void)
{
    char note[160];
    const struct real_store_spec spec = {DATA_FOLDER, rp_release_traits(RP_RELEASE_CURRENT), {0}};
    client_close();
    client_wait();
    if (real_store_new(sim_libc_alloc(), &client.loop, &spec, &client.store, note) != 0) {
        count_error();
        return false;
    }
    client.port = real_store_port(client.store);
    return true;
}

/* ---- Contents --------------------------------------------------------------------------------- */

static const uint8_t *content_of(size_t size_bytes)
{
    static uint8_t pattern[CONTENT_BYTES_MAX + PERIOD_BYTES];
    static size_t filled_bytes;
    ck_assert_uint_lt(size_bytes, CONTENT_BYTES_MAX);
    for (; filled_bytes < size_bytes + PERIOD_BYTES; filled_bytes += 1) {
        pattern[filled_bytes] = (uint8_t)(filled_bytes % PERIOD_BYTES);
    }
    return pattern + size_bytes % PERIOD_BYTES;
}

static ssize_t read_object(const struct object *object)
{
    return monitor_read_file(object->path, file_bytes, sizeof file_bytes);
}

void object_expect_content(const struct object *object, ssize_t size_bytes)
{
    EXPECT(read_object(object) == size_bytes);
    if (size_bytes > 0) {
        EXPECT(memcmp(file_bytes, content_of((size_t)size_bytes), (size_t)size_bytes) == 0);
    }
}

/* ---- Completions ------------------------------------------------------------------------------ */

static void guard(const struct object *object, unsigned allowed)
{
    if (client.has_guards) {
        monitor_guard(object->path, allowed);
    }
}

static void on_done(struct rp_store_request *request, int error)
{
    struct object *object = request->context;
    object->is_pending = false;
    object->error = error;
    if (error != 0) {
        count_error();
    }
}

static void on_published(struct rp_store_request *request, int error)
{
    const struct object *object = request->context;
    on_done(request, error);
    if (error == 0) {
        monitor_expect(object->path, CRASH_CURRENT);
        object_expect_content(object, (ssize_t)object->size_bytes);
        guard(object, CRASH_COMPLETE);
    } else if (client.can_undo || read_object(object) != (ssize_t)object->size_bytes) {
        object_expect_content(object, object->former_bytes);
    }
}

/* A node treats RP_ERR_NOT_FOUND as a successful removal. */
static void on_removed(struct rp_store_request *request, int error)
{
    const struct object *object = request->context;
    on_done(request, error == RP_ERR_NOT_FOUND ? 0 : error);
    if (object->error == 0) {
        monitor_expect(object->path, CRASH_ABSENT);
    }
}

/* A node counts a file that it finds as a durable copy, and does not remove one that it does not find. */
static void on_stat(struct rp_store_request *request, int error)
{
    const struct object *object = request->context;
    on_done(request, error);
    if (error == 0) {
        monitor_expect(object->path, request->stat.is_present ? CRASH_CURRENT : CRASH_ABSENT);
    }
}

static void on_read_opened(struct rp_store_request *request, int error)
{
    const struct object *object = request->context;
    on_done(request, error == RP_ERR_NOT_FOUND ? 0 : error);
    if (error == 0) {
        monitor_expect(object->path, CRASH_CURRENT);
        object_expect_content(object, (ssize_t)request->size_bytes);
        client.port.read_close(client.port.state, request->handle);
    } else if (error == RP_ERR_NOT_FOUND) {
        monitor_expect(object->path, CRASH_ABSENT);
    }
}

/* ---- Calls ------------------------------------------------------------------------------------ */

void object_init(struct object *object, const char *name)
{
    memset(object, 0, sizeof *object);
    (void)snprintf(object->name, sizeof object->name, "%s", name);
    (void)snprintf(object->path, sizeof object->path, DATA_FOLDER "/%s", name);
}

static struct rp_store_request *begin_call(struct object *object,
                                           void (*done)(struct rp_store_request *, int))
{
    ck_assert(!object->is_pending);
    object->is_pending = true;
    object->request = (struct rp_store_request){.done = done, .context = object};
    return &object->request;
}

struct rp_store_request *object_request(struct object *object)
{
    return begin_call(object, on_done);
}

bool object_write(struct object *object, size_t offset_bytes, size_t end_bytes)
{
    unsigned failure_count = 0;
    while (offset_bytes < end_bytes && failure_count < 2) {
        struct rp_block *block = NULL;
        const bool is_split = offset_bytes == 0 && end_bytes > FIRST_CHUNK_BYTES;
        const struct rp_view bytes =
            rp_view_make(content_of(object->size_bytes) + offset_bytes,
                         is_split ? FIRST_CHUNK_BYTES : end_bytes - offset_bytes);
        ck_assert_int_eq(rp_block_copy(sim_libc_alloc(), bytes, &block), 0);
        object_request(object)->hash = client.hash;
        client.port.stage_write(client.port.state, &object->request, object->writer,
                                rp_chunk_of(block));
        client_wait();
        rp_block_release(block);
        EXPECT(object->error != 0 || object->request.taken_bytes > 0);
        failure_count += object->error != 0;
        offset_bytes += object->error == 0 ? object->request.taken_bytes : 0;
    }
    return failure_count < 2;
}

void object_stage(struct object *object, size_t size_bytes, size_t end_bytes,
                  enum rp_stage_mode mode)
{
    object->size_bytes = size_bytes;
    client.port.stage_open(client.port.state, object_request(object), rp_view_text(object->name),
                           rp_view_text("key"), mode);
    client_wait();
    object->writer = object->error == 0 ? object->request.handle : 0;
    if (object->writer != 0 && !object_write(object, object->request.size_bytes, end_bytes)) {
        client.port.stage_discard(client.port.state, object_request(object), object->writer);
        client_wait();
        object->writer = 0;
    }
}

void object_begin_publish(struct object *object)
{
    object->former_bytes = read_object(object);
    client.port.stage_publish(client.port.state, begin_call(object, on_published), object->writer);
}

int object_put(struct object *object, size_t size_bytes)
{
    object_stage(object, size_bytes, size_bytes, RP_STAGE_TRUNCATE);
    object_begin_publish(object);
    client_wait();
    return object->error;
}

void object_begin_remove(struct object *object)
{
    guard(object, CRASH_COMPLETE | CRASH_ABSENT);
    client.port.remove(client.port.state, begin_call(object, on_removed),
                       rp_view_text(object->name));
}

void object_begin_stat(struct object *object)
{
    client.port.stat(client.port.state, begin_call(object, on_stat), rp_view_text(object->name));
}

void object_begin_read(struct object *object)
{
    client.port.read_open(client.port.state, begin_call(object, on_read_opened),
                          rp_view_text(object->name));
}
