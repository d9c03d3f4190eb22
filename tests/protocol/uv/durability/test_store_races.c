/* Pauses a store job before each of its system calls in turn, and runs another operation in the meantime. */
#include <stdlib.h>

#include "tests/lib/test.h"
#include "tests/protocol/uv/durability/store_client.h"

static struct object first, second;
static uv_async_t pause_notice;
static uv_sem_t resumption;
static bool is_paused;

static void cancel_first(struct object *object)
{
    (void)object;
    client.port.cancel(client.port.state, &first.request);
}

static void close_store(struct object *object)
{
    (void)object;
    client_close();
}

#define FIRST_NAME "a/b/1"

static const struct race {
    void (*begin_first)(struct object *object);
    void (*begin_second)(struct object *object);
    const char *second_name;
} RACES[] = {
    {object_begin_publish, object_begin_publish, "a/b/2"},
    {object_begin_publish, object_begin_publish, "a/c/2"},
    {object_begin_publish, object_begin_remove, "a/b/2"},
    {object_begin_publish, object_begin_remove, "a/c/2"},
    {object_begin_publish, object_begin_stat, FIRST_NAME},
    {object_begin_publish, object_begin_read, FIRST_NAME},
    {object_begin_publish, object_begin_remove, FIRST_NAME},
    {object_begin_publish, cancel_first, FIRST_NAME},
    {object_begin_publish, close_store, FIRST_NAME},
    {object_begin_remove, object_begin_publish, "a/b/2"},
    {object_begin_remove, object_begin_publish, FIRST_NAME},
    {object_begin_remove, object_begin_remove, "a/b/2"},
    {object_begin_remove, object_begin_stat, FIRST_NAME},
    {object_begin_remove, cancel_first, FIRST_NAME},
};
static const struct race *race;

static void pause_worker(void)
{
    ck_assert_int_eq(uv_async_send(&pause_notice), 0);
    uv_sem_wait(&resumption);
}

static void on_paused(uv_async_t *notice)
{
    (void)notice;
    is_paused = true;
}

static void prepare_objects(void)
{
    object_init(&first, FIRST_NAME);
    object_init(&second, race->second_name);
    /* Leave the folders in the store's cache, although they no longer exist. */
    ck_assert_int_eq(object_put(&first, 1), 0);
    object_begin_remove(&first);
    client_wait();
    if (race->begin_first == object_begin_remove) {
        ck_assert_int_eq(object_put(&first, 2), 0);
    }
    if (race->begin_second == object_begin_remove) {
        ck_assert_int_eq(object_put(&second, 3), 0);
    }
    if (race->begin_first == object_begin_publish) {
        object_stage(&first, 4, 4, RP_STAGE_TRUNCATE);
    }
    if (race->begin_second == object_begin_publish) {
        object_stage(&second, 5, 5, RP_STAGE_TRUNCATE);
    }
}

/* The query shares a batch with the second job, unless that job waits for the first one. */
static void run_unblocked_jobs(void)
{
    struct object query = {0};
    client.port.space(client.port.state, object_request(&query));
    while (query.is_pending) {
        (void)uv_run(&client.loop, UV_RUN_ONCE);
    }
}

static void run_race(struct fault fault)
{
    client_begin((struct monitor_options){0});
    client.has_guards = strcmp(race->second_name, FIRST_NAME) != 0;
    ck_assert(client_restart());
    prepare_objects();
    is_paused = false;
    ck_assert_int_eq(uv_async_init(&client.loop, &pause_notice, on_paused), 0);
    uv_unref((uv_handle_t *)&pause_notice);
    monitor_inject(fault);
    race->begin_first(&first);
    while (first.is_pending && !is_paused) {
        (void)uv_run(&client.loop, UV_RUN_ONCE);
    }
    monitor_stop_faults();
    race->begin_second(&second);
    if (client.store != NULL) {
        run_unblocked_jobs();
    }
    if (is_paused) {
        uv_sem_post(&resumption);
    }
    client_wait();
    EXPECT(client.error_count == 0);
    uv_close((uv_handle_t *)&pause_notice, NULL);
    client_end();
}

TEST(results_of_concurrent_jobs_are_durable, .end = ROWS(RACES))
{
    race = &RACES[_i];
    ck_assert_int_eq(setenv("UV_THREADPOOL_SIZE", "2", 1), 0);
    ck_assert_int_eq(uv_sem_init(&resumption, 0), 0);
    monitor_fail_each_call((struct fault){CALL_ANY, .pause = pause_worker}, run_race);
    uv_sem_destroy(&resumption);
}
