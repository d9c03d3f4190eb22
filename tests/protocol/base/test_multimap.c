/* Tests protocol/base/multimap.c by comparing it with a plain array. */

#include "protocol/base/error.h"
#include "protocol/base/multimap.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

#define ITEM_COUNT 40
#define KEY_COUNT  9

/* ---- Fixture --------------------------------------------------------------------------------- */

struct item {
    struct rp_multimap_link link;
    uint8_t key;     /* a private copy, overwritten on removal */
    unsigned number; /* the step that added the item, or 0 if it is not in the map */
};

static struct test_alloc memory;
static struct rp_multimap map;
static struct item items[ITEM_COUNT];

static void setup(void)
{
    test_alloc_init(&memory);
    rp_multimap_init(&map, &memory.alloc);
    memset(items, 0, sizeof items);
}

static void teardown(void)
{
    rp_multimap_clear(&map);
    ck_assert_uint_eq(memory.live_count, 0);
}

/* ---- Helpers --------------------------------------------------------------------------------- */

static int add_item(struct item *item, uint8_t key)
{
    item->key = key;
    return rp_multimap_add(&map, &item->link, rp_view_make(&item->key, 1), item);
}

static const struct item *newest_item_added_before(uint8_t key, unsigned number)
{
    const struct item *found = NULL;
    for (const struct item *item = items; item < items + ITEM_COUNT; item++) {
        if (item->number != 0 && item->number < number && item->key == key &&
            (found == NULL || item->number > found->number)) {
            found = item;
        }
    }
    return found;
}

static bool map_matches_array(uint8_t key)
{
    const struct item *item = rp_multimap_latest(&map, rp_view_make(&key, 1));
    const struct item *expected = newest_item_added_before(key, UINT32_MAX);
    while (item != NULL && item == expected) {
        expected = newest_item_added_before(key, item->number);
        item = rp_multimap_older(&item->link);
    }
    return item == expected;
}

/* ---- Tests ----------------------------------------------------------------------------------- */

/* Adds and removes items at random: the newest, the oldest and those between. */
TEST(items_of_a_key_come_latest_first)
{
    uint32_t random = 1;
    for (unsigned number = 1; number <= 2000; number++) {
        random = (random * 1664525U) + 1013904223U;
        struct item *item = &items[(random >> 8) % ITEM_COUNT];
        if (item->number == 0) {
            ck_assert_int_eq(add_item(item, (uint8_t)((random >> 24) % KEY_COUNT)), 0);
            item->number = number;
        } else {
            rp_multimap_remove(&map, &item->link);
            *item = (struct item){.key = UINT8_MAX};
        }
        uint8_t key = 0;
        while (key < KEY_COUNT && map_matches_array(key)) {
            key += 1;
        }
        ck_assert_uint_eq(key, KEY_COUNT);
    }
}

TEST(lack_of_memory_adds_nothing)
{
    memory.fail_at = 1;
    ck_assert_int_eq(add_item(&items[0], 7), RP_ERR_NOMEM);
    ck_assert(map_matches_array(7));
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)
