/* The disks of a run share the memory of names and of identical objects. The sharing must not be
 * observable. */
#include <stdio.h>

#include "protocol/base/error.h"
#include "sim/ports/store/store.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

#define DISK_COUNT 3
#define NAME_COUNT 400U
#define FILE_BYTES 100U
#define PAGE_MAX   7U

/* ---- Fixture ------------------------------------------------------------------------------------ */

static struct test_alloc memory;
static struct sim_event_queue *queue;
static struct sim_bodies *bodies;
static struct sim_disks *disks;
static struct sim_store *stores[DISK_COUNT];
static const struct rp_store_port *ports[DISK_COUNT];
static char names[NAME_COUNT][8]; /* in bytewise order: "0/00" to "3/99" */

static void set_up(void)
{
    test_alloc_init(&memory);
    queue = sim_event_queue_new(&memory.alloc);
    bodies = sim_bodies_new(&memory.alloc);
    const struct sim_disks_spec spec = {.alloc = &memory.alloc, .queue = queue, .bodies = bodies};
    disks = sim_disks_new(&spec);
    for (int disk = 0; disk < DISK_COUNT; disk += 1) {
        const struct sim_store_spec store = {.capacity_bytes = UINT64_MAX};
        stores[disk] = sim_store_new(disks, &store);
        ports[disk] = sim_store_attach(stores[disk], NULL, NULL);
    }
    for (unsigned row = 0; row < NAME_COUNT; row += 1) {
        (void)snprintf(names[row], sizeof names[row], "%u/%02u", row / 100, row % 100);
    }
}

static void tear_down(void)
{
    for (int disk = 0; disk < DISK_COUNT; disk += 1) {
        sim_store_free(stores[disk]);
    }
    sim_disks_free(disks);
    sim_bodies_free(bodies);
    sim_event_queue_free(queue);
    ck_assert_uint_eq(memory.live_count, 0);
}

/* ---- Helpers ------------------------------------------------------------------------------------ */

static struct rp_view file_name_at(size_t row)
{
    return rp_view_text(names[row]);
}

static void store_file_on_disk(int disk, size_t row, sim_body_key key)
{
    RP_ASSERT(sim_store_put(stores[disk], file_name_at(row), key, FILE_BYTES, 0) == 0);
}

static void on_done(struct rp_store_request *request, int error)
{
    (void)request;
    RP_ASSERT(error == 0);
}

static void drain_event_queue(void)
{
    while (sim_event_queue_step(queue)) {
    }
}

/* ---- The model: the body key for each disk and name, or 0 ------------------------------------ */

static sim_body_key held[DISK_COUNT][NAME_COUNT];

/* The files that a listing must return: those of names[row] to names[end - 1] that are on the disk. */
struct expected_listing {
    int disk;
    size_t row, end;
};

static bool skip_absent_files(struct expected_listing *listing)
{
    while (listing->row < listing->end && held[listing->disk][listing->row] == 0) {
        listing->row += 1;
    }
    return listing->row < listing->end;
}

static void on_page(struct rp_store_request *request, int error)
{
    struct expected_listing *listing = request->context;
    RP_ASSERT(error == 0);
    for (size_t index = 0; index < request->item_count; index += 1) {
        RP_ASSERT(skip_absent_files(listing));
        RP_ASSERT(rp_view_equal(request->items[index].path, file_name_at(listing->row)));
        listing->row += 1;
    }
    RP_ASSERT(request->has_more == skip_absent_files(listing));
    RP_ASSERT(!request->has_more || request->item_count == PAGE_MAX);
}

/* Lists one page of the folder that contains names[row], starting after that name, and checks the result. */
static void expect_listing_page(int disk, size_t row)
{
    struct expected_listing listing = {disk, row + 1, (row / 100 + 1) * 100};
    struct rp_store_request request = {.done = on_page, .context = &listing};
    ports[disk]->list(ports[disk]->state, &request, rp_view_make(names[row], 2), file_name_at(row),
                      PAGE_MAX);
    drain_event_queue();
}

static void expect_disk_matches_model(int disk)
{
    struct rp_view found[NAME_COUNT];
    size_t found_count = sim_store_names(stores[disk], rp_view_text(NULL), found, NAME_COUNT);
    size_t count = 0;
    for (size_t row = 0; row < NAME_COUNT; row += 1) {
        bool is_held = held[disk][row] != 0;
        RP_ASSERT(sim_store_stat(stores[disk], file_name_at(row)).is_present == is_held);
        RP_ASSERT(!is_held ||
                  sim_store_verify(stores[disk], file_name_at(row), held[disk][row], FILE_BYTES));
        RP_ASSERT(!is_held ||
                  (count < found_count && rp_view_equal(found[count], file_name_at(row))));
        count += is_held;
    }
    ck_assert_uint_eq(found_count, count);
    ck_assert_uint_eq(sim_store_count(stores[disk]), count);
    ck_assert_uint_eq(sim_store_used_bytes(stores[disk]), count * FILE_BYTES);
}

/* Replaces the disk's files with an image of another disk, or with nothing. */
static void restore_or_wipe_disk(int disk, int source)
{
    struct sim_store_image *image = sim_store_image_new(stores[source]);
    sim_store_detach(stores[disk]);
    if (source == disk) {
        sim_store_wipe(stores[disk]);
        memset(held[disk], 0, sizeof held[disk]);
    } else {
        sim_store_restore(stores[disk], image);
        memcpy(held[disk], held[source], sizeof held[disk]);
    }
    sim_store_image_free(image);
    ports[disk] = sim_store_attach(stores[disk], NULL, NULL);
}

/* ---- Tests -------------------------------------------------------------------------------------- */

/* The disks hold few files at a time, so the name index that they share often drops unused names
 * and reuses their numbers. */
TEST(each_disk_shows_what_was_done_to_it, .end = 4)
{
    struct sim_rng rng;
    sim_rng_init(&rng, (uint64_t)_i, "test", rp_view_text("disks"), 0);
    memset(held, 0, sizeof held);
    for (int step = 0; step < 10000; step += 1) {
        int disk = (int)sim_rng_below(&rng, DISK_COUNT);
        size_t row = sim_rng_below(&rng, NAME_COUNT);
        uint64_t what = sim_rng_below(&rng, 200);
        if (what < 10 * ((uint64_t)_i + 1)) {
            held[disk][row] = 1 + sim_rng_below(&rng, 2);
            store_file_on_disk(disk, row, held[disk][row]);
        } else if (what < 170) {
            int error = sim_store_remove(stores[disk], file_name_at(row));
            RP_ASSERT(error == (held[disk][row] == 0 ? RP_ERR_NOT_FOUND : 0));
            held[disk][row] = 0;
        } else if (what < 197) {
            expect_listing_page(disk, row);
        } else if (what < 199) {
            expect_disk_matches_model(disk);
        } else {
            restore_or_wipe_disk(disk, (int)sim_rng_below(&rng, DISK_COUNT));
        }
    }
}

/* An additional disk with the same files needs one block of memory, regardless of the file count. */
TEST(disks_that_are_filled_alike_share_their_memory)
{
    for (size_t row = 0; row < NAME_COUNT; row += 1) {
        store_file_on_disk(0, row, 1 + row);
    }
    size_t live_count = memory.live_count;
    for (size_t row = 0; row < NAME_COUNT; row += 1) {
        store_file_on_disk(1, row, 1 + row);
    }
    ck_assert_uint_eq(memory.live_count, live_count + 1);
}

/* Objects differ in only one of body, length, time and identity. */
TEST(objects_that_differ_are_not_shared, .end = 4)
{
    const sim_body_key key = _i == 0 ? 2 : 1;
    const uint64_t length_bytes = _i == 1 ? 2 * FILE_BYTES : FILE_BYTES;
    store_file_on_disk(0, 0, 1);
    if (_i == 3) {
        store_file_on_disk(1, 1, 1);
    }
    ck_assert_int_eq(sim_store_put(stores[1], file_name_at(0), key, length_bytes, _i == 2), 0);
    const struct rp_store_stat stat = sim_store_stat(stores[1], file_name_at(0));
    ck_assert(sim_store_verify(stores[1], file_name_at(0), key, length_bytes));
    ck_assert_int_eq(stat.mtime_unix_ns, _i == 2);
    ck_assert_uint_eq(stat.identity, _i == 3 ? 2 : 1);
}

/* Covers corruption, truncation, and renaming, which updates a file's timestamp and makes it
 * non-durable. */
TEST(a_change_stays_on_its_disk, .end = 3)
{
    struct rp_store_request request = {.done = on_done};
    store_file_on_disk(0, 0, 1);
    store_file_on_disk(1, 0, 1);
    if (_i == 0) {
        ck_assert_int_eq(sim_store_damage(stores[0], file_name_at(0), SIM_STORE_FLIP), 0);
    } else if (_i == 1) {
        ports[0]->file_open(ports[0]->state, &request, file_name_at(0), RP_STAGE_TRUNCATE);
    } else {
        ports[0]->file_rename(ports[0]->state, &request, file_name_at(0), file_name_at(1));
    }
    drain_event_queue();
    store_file_on_disk(2, 0, 1);
    ck_assert(!sim_store_verify(stores[0], file_name_at(0), 1, FILE_BYTES));
    for (int disk = 1; disk < DISK_COUNT; disk += 1) {
        ck_assert(sim_store_verify(stores[disk], file_name_at(0), 1, FILE_BYTES));
        ck_assert(sim_store_is_all_durable(stores[disk]));
        ck_assert_uint_eq(sim_store_stat(stores[disk], file_name_at(0)).identity, 1);
    }
}

TEST(an_open_reader_sees_the_damage_of_its_disk_alone)
{
    struct rp_store_request requests[2] = {{.done = on_done}, {.done = on_done}};
    for (int disk = 0; disk < 2; disk += 1) {
        store_file_on_disk(disk, 0, 1);
        ports[disk]->read_open(ports[disk]->state, &requests[disk], file_name_at(0));
    }
    drain_event_queue();
    ck_assert_int_eq(sim_store_damage(stores[0], file_name_at(0), SIM_STORE_TRUNCATE), 0);
    for (int disk = 0; disk < 2; disk += 1) {
        ports[disk]->read(ports[disk]->state, &requests[disk], requests[disk].handle, 0,
                          FILE_BYTES);
    }
    drain_event_queue();
    ck_assert_uint_lt(requests[0].chunk.length_bytes, FILE_BYTES);
    ck_assert_uint_eq(requests[1].chunk.length_bytes, FILE_BYTES);
}

/* Fails each memory allocation of the first file write in turn. */
TEST(a_put_without_memory_leaves_nothing, .first = 1, .end = 9)
{
    memory.fail_at = memory.call_count + (size_t)_i;
    int error = sim_store_put(stores[0], file_name_at(0), 1, FILE_BYTES, 0);
    ck_assert_int_eq(error, memory.call_count >= memory.fail_at ? RP_ERR_NOMEM : 0);
    ck_assert_uint_eq(sim_store_count(stores[0]), error == 0);
    ck_assert_uint_eq(sim_store_used_bytes(stores[0]), error == 0 ? FILE_BYTES : 0);
    memory.fail_at = 0;
    store_file_on_disk(0, 0, 1);
    ck_assert(sim_store_verify(stores[0], file_name_at(0), 1, FILE_BYTES));
}

TEST_DEFAULTS(.setup = set_up, .teardown = tear_down)
