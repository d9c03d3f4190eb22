/* Tests protocol/uv/control/lag.c, which measures replication lag in a real process. */
#include <stdlib.h>

#include "protocol/uv/control/lag.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

#define S    ((int64_t)RP_NS_PER_S)
#define BORN (1700000000 * S)

static int64_t wall_unix_ns(void *state)
{
    return *(const int64_t *)state;
}

#define STEPS_MAX 6

/* One event that the node observes, always for the file "p". Times are seconds since the process started. */
struct observation_step {
    int64_t at_s;
    enum rp_observation_kind kind;
    const char *version; /* NULL ends the steps */
    int64_t made_s;
    const char *origin;
    uint64_t value;
};

static const struct {
    const char *name;
    struct observation_step steps[STEPS_MAX];
    uint64_t count, refill_count;
    int64_t sum_s;
} ROWS[] = {
    {"a new file is late",
     {{3, RP_SEE_FILE_REGISTERED, "1", 2, "writer", 0}, {7, RP_SEE_PUBLISHED, "1", 0, "", 0}},
     1,
     0,
     5},
    {"a file that is older than the process is a refill",
     {{3, RP_SEE_FILE_REGISTERED, "1", -700, "writer", 0}, {7, RP_SEE_PUBLISHED, "1", 0, "", 0}},
     0,
     1,
     0},
    {"what it had and lost is a refill",
     {{3, RP_SEE_FILE_REGISTERED, "1", 3, "writer", 0},
      {4, RP_SEE_PUBLISHED, "1", 0, "", 0},
      {500, RP_SEE_ABSENT, "", 0, "", 0},
      {600, RP_SEE_PUBLISHED, "1", 0, "", 0}},
     1,
     1,
     1},
    {"what it made itself and lost is a refill",
     {{3, RP_SEE_PUBLISHED, "1", 0, "", 1},
      {3, RP_SEE_FILE_REGISTERED, "1", 3, "reader", 0},
      {600, RP_SEE_PUBLISHED, "1", 0, "", 0}},
     0,
     1,
     0},
    {"the former version does not count for the new one",
     {{3, RP_SEE_FILE_REGISTERED, "1", 3, "writer", 0},
      {5, RP_SEE_FILE_REGISTERED, "2", 5, "writer", 0},
      {6, RP_SEE_PUBLISHED, "1", 0, "", 0},
      {7, RP_SEE_PUBLISHED, "2", 0, "", 0}},
     1,
     0,
     2},
    {"a clock that is behind makes no negative lag",
     {{3, RP_SEE_FILE_REGISTERED, "1", 9, "writer", 0}, {4, RP_SEE_PUBLISHED, "1", 0, "", 0}},
     1,
     0,
     0},
};

TEST(refills_are_no_lag, .end = ROWS(ROWS))
{
    int64_t now_unix_ns = BORN;
    struct test_alloc test;
    test_alloc_init(&test);
    const struct rp_clock_port clock = {.state = &now_unix_ns, .wall_unix_ns = wall_unix_ns};
    struct real_lag lag;
    real_lag_init(&lag, &test.alloc, &clock, rp_view_text("reader"));
    for (const struct observation_step *step = ROWS[_i].steps; step->version != NULL; step += 1) {
        const struct rp_observation seen = {.kind = step->kind,
                                            .path = rp_view_text("p"),
                                            .sha256 = rp_view_text(step->version),
                                            .peer_id = rp_view_text(step->origin),
                                            .value = step->value,
                                            .stamp_unix_ns = BORN + step->made_s * S};
        now_unix_ns = BORN + step->at_s * S;
        real_lag_observe(&lag, &seen);
    }
    const struct real_lag_metrics *found = &lag.metrics;
    ck_assert_msg(found->count == ROWS[_i].count && found->refill_count == ROWS[_i].refill_count &&
                      found->sum_ns == (uint64_t)(ROWS[_i].sum_s * S),
                  "%s: %d late, %d refills, %g s", ROWS[_i].name, (int)found->count,
                  (int)found->refill_count, (double)found->sum_ns / 1e9);
    real_lag_clear(&lag);
}
