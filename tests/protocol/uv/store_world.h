/* A fixture with either the simulated or the real store. The port's contract holds for both. */
#ifndef REPLISIM_TESTS_PROTOCOL_UV_STORE_WORLD_H
#define REPLISIM_TESTS_PROTOCOL_UV_STORE_WORLD_H

#include "protocol/base/error.h"
#include "protocol/uv/ports/store.h"
#include "sim/base/alloc.h"
#include "sim/ports/store/store.h"
#include "tests/lib/scratch.h"

struct store_world {
    bool is_real;
    const struct rp_traits *traits;
    struct rp_store_port port;
    struct scratch scratch;
    uv_loop_t loop;
    struct real_store *real;
    struct sim_event_queue *queue;
    struct sim_bodies *bodies;
    struct sim_disks *disks;
    struct sim_store *sim;
};

/* One store call and its result. */
struct store_call {
    struct rp_store_request request;
    int error, done_count;
    char text[200]; /* the bytes read, or the listed names, each followed by a space */
    size_t text_bytes;
};

static inline void store_call_done(struct rp_store_request *request, int error)
{
    struct store_call *call = request->context;
    ck_assert_uint_eq(request->port_handle, 0);
    call->error = error;
    call->done_count += 1;
    if (request->chunk.length_bytes > 0 && request->chunk.length_bytes < sizeof call->text) {
        memcpy(call->text, rp_chunk_view(request->chunk).bytes, request->chunk.length_bytes);
        call->text_bytes = request->chunk.length_bytes;
    }
    for (size_t i = 0; i < request->item_count && call->text_bytes < sizeof call->text; i++) {
        struct rp_view path = request->items[i].path;
        call->text_bytes +=
            (size_t)snprintf(call->text + call->text_bytes, sizeof call->text - call->text_bytes,
                             "%.*s ", (int)path.length_bytes, (const char *)path.bytes);
    }
}

static inline struct rp_store_request *store_call_begin(struct store_call *call)
{
    memset(call, 0, sizeof *call);
    call->request.done = store_call_done;
    call->request.context = call;
    return &call->request;
}

/* Opens the real store on the contents of the folder, as a new process would. */
static inline void store_world_open(struct store_world *world)
{
    char note[160] = "";
    struct real_store_spec spec = {world->scratch.folder, world->traits, {0}};
    ck_assert_int_eq(uv_loop_init(&world->loop), 0);
    int error = real_store_new(sim_libc_alloc(), &world->loop, &spec, &world->real, note);
    ck_assert_msg(error == 0, "%s", note);
    world->port = real_store_port(world->real);
}

static inline void store_world_close(struct store_world *world)
{
    real_store_close(world->real);
    ck_assert_int_eq(uv_run(&world->loop, UV_RUN_DEFAULT), 0);
    ck_assert_int_eq(uv_loop_close(&world->loop), 0);
}

static inline void store_world_make(struct store_world *world, bool is_real,
                                    const struct rp_traits *traits)
{
    memset(world, 0, sizeof *world);
    world->is_real = is_real;
    world->traits = traits;
    if (is_real) {
        scratch_make(&world->scratch);
        store_world_open(world);
        return;
    }
    world->queue = sim_event_queue_new(sim_libc_alloc());
    world->bodies = sim_bodies_new(sim_libc_alloc());
    struct sim_disks_spec disks = {
        .alloc = sim_libc_alloc(), .queue = world->queue, .bodies = world->bodies, .seed = 3};
    world->disks = sim_disks_new(&disks);
    struct sim_store_spec spec = {
        .name = rp_view_text("disk"), .latency_ns = {50000, 200000}, .capacity_bytes = 1 << 30};
    world->sim = sim_store_new(world->disks, &spec);
    sim_store_set_names(world->sim, traits);
    world->port = *sim_store_attach(world->sim, NULL, NULL);
}

static inline void store_world_clear(struct store_world *world)
{
    if (world->is_real) {
        store_world_close(world);
        scratch_remove(&world->scratch);
        return;
    }
    sim_store_free(world->sim);
    sim_disks_free(world->disks);
    sim_bodies_free(world->bodies);
    sim_event_queue_free(world->queue);
}

/* Runs until no call is in flight. */
static inline void store_world_run_until_idle(struct store_world *world)
{
    if (world->is_real) {
        ck_assert_int_eq(uv_run(&world->loop, UV_RUN_DEFAULT), 0);
        return;
    }
    while (sim_event_queue_step(world->queue)) {
    }
}

#endif
