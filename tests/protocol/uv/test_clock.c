/* Tests protocol/uv/ports/clock.c, the real clock and its timers. */
#include <stdlib.h>
#include <time.h>

#include "protocol/base/error.h"
#include "protocol/uv/ports/clock.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

struct fixture {
    struct test_alloc test;
    uv_loop_t loop;
    struct real_clock *clock;
    struct rp_clock_port port;
};

struct timer_waiter {
    struct fixture *fixture;
    struct rp_timer timer;
    rp_time_ns deadline_ns;
    rp_time_ns late_ns;
    int fired_count;
    int again_count; /* times to rearm itself without delay */
};

static void set_up_fixture(struct fixture *fixture)
{
    test_alloc_init(&fixture->test);
    ck_assert_int_eq(uv_loop_init(&fixture->loop), 0);
    ck_assert_int_eq(real_clock_new(&fixture->test.alloc, &fixture->loop, &fixture->clock), 0);
    fixture->port = real_clock_port(fixture->clock);
}

static void run_event_loop(struct fixture *fixture)
{
    ck_assert_int_eq(uv_run(&fixture->loop, UV_RUN_DEFAULT), 0);
}

static void tear_down_fixture(struct fixture *fixture)
{
    real_clock_close(fixture->clock);
    run_event_loop(fixture);
    ck_assert_int_eq(uv_loop_close(&fixture->loop), 0);
    ck_assert_uint_eq(fixture->test.live_count, 0);
}

static void arm_waiter_timer(struct timer_waiter *waiter, rp_time_ns delay_ns)
{
    struct rp_clock_port *port = &waiter->fixture->port;
    waiter->deadline_ns = port->now_ns(port->state) + delay_ns;
    port->arm(port->state, &waiter->timer, waiter->deadline_ns);
}

static void on_timer_fired(void *context)
{
    struct timer_waiter *waiter = context;
    rp_time_ns now_ns = waiter->fixture->port.now_ns(waiter->fixture->port.state);
    ck_assert(!rp_timer_is_armed(&waiter->timer));
    ck_assert_uint_ge(now_ns, waiter->deadline_ns);
    waiter->late_ns = now_ns - waiter->deadline_ns;
    waiter->fired_count += 1;
    if (waiter->again_count > 0) {
        waiter->again_count -= 1;
        arm_waiter_timer(waiter, 0);
    }
}

static void waiter_init(struct timer_waiter *waiter, struct fixture *fixture)
{
    memset(waiter, 0, sizeof *waiter);
    waiter->fixture = fixture;
    waiter->timer.fire = on_timer_fired;
    waiter->timer.context = waiter;
}

/* Fires 500 timers within 50 ms, and returns how late the most punctual one was. */
static rp_time_ns measure_least_delay_ns(void)
{
    struct fixture fixture;
    struct timer_waiter waiters[500];
    set_up_fixture(&fixture);
    for (size_t i = 0; i < 500; i++) {
        waiter_init(&waiters[i], &fixture);
        arm_waiter_timer(&waiters[i], (i * 7919 % 500) * 100 * RP_NS_PER_US);
    }
    run_event_loop(&fixture);
    rp_time_ns least_ns = RP_TIME_NEVER;
    for (size_t i = 0; i < 500; i++) {
        ck_assert_int_eq(waiters[i].fired_count, 1);
        least_ns = waiters[i].late_ns < least_ns ? waiters[i].late_ns : least_ns;
    }
    tear_down_fixture(&fixture);
    return least_ns;
}

/* Timers with sub-millisecond deadlines never fire early, whenever they are armed. `fire` asserts
 * this. Some timer is also punctual, though a busy host may delay all timers of a round. */
TEST(timers_never_fire_early)
{
    const rp_time_ns delay_ns_max = 20 * RP_NS_PER_MS;
    rp_time_ns least_ns = RP_TIME_NEVER;
    for (int round = 0; round < 100 && least_ns >= delay_ns_max; round++) {
        least_ns = measure_least_delay_ns();
    }
    ck_assert_uint_lt(least_ns, delay_ns_max);
}

/* A timer whose deadline has already passed fires exactly once, from the event loop rather than
 * inside the call that arms it. */
TEST(passed_deadline_fires_later_and_once)
{
    struct fixture fixture;
    struct timer_waiter waiter;
    set_up_fixture(&fixture);
    waiter_init(&waiter, &fixture);
    fixture.port.arm(fixture.port.state, &waiter.timer, 0);
    ck_assert(rp_timer_is_armed(&waiter.timer));
    ck_assert_int_eq(waiter.fired_count, 0);
    run_event_loop(&fixture);
    ck_assert_int_eq(waiter.fired_count, 1);
    tear_down_fixture(&fixture);
}

/* Arming again moves a timer, in both directions; a disarmed timer never fires. */
TEST(armed_timer_can_be_moved_and_disarmed)
{
    struct fixture fixture;
    struct timer_waiter waiters[3];
    set_up_fixture(&fixture);
    for (size_t i = 0; i < 3; i++) {
        waiter_init(&waiters[i], &fixture);
        arm_waiter_timer(&waiters[i], i == 0 ? 3600 * RP_NS_PER_S : RP_NS_PER_MS);
    }
    arm_waiter_timer(&waiters[0], 2 * RP_NS_PER_MS);
    arm_waiter_timer(&waiters[1], 10 * RP_NS_PER_MS);
    fixture.port.disarm(fixture.port.state, &waiters[2].timer);
    fixture.port.disarm(fixture.port.state, &waiters[2].timer);
    run_event_loop(&fixture);
    ck_assert_int_eq(waiters[0].fired_count, 1);
    ck_assert_int_eq(waiters[1].fired_count, 1);
    ck_assert_int_eq(waiters[2].fired_count, 0);
    tear_down_fixture(&fixture);
}

static void record_firing_order(void *context)
{
    struct timer_waiter *waiter = context;
    static int turn;
    waiter->fired_count = ++turn;
}

/* A timer that keeps rearming itself for now does not starve other timers that are due. */
TEST(timer_that_arms_itself_waits_its_turn)
{
    struct fixture fixture;
    struct timer_waiter eager, other;
    set_up_fixture(&fixture);
    waiter_init(&eager, &fixture);
    waiter_init(&other, &fixture);
    other.timer.fire = record_firing_order;
    eager.again_count = 1000;
    arm_waiter_timer(&eager, 0);
    arm_waiter_timer(&other, 0);
    ck_assert_int_ne(uv_run(&fixture.loop, UV_RUN_NOWAIT), 0);
    ck_assert_int_eq(other.fired_count, 1);
    ck_assert_int_le(eager.fired_count, 2);
    run_event_loop(&fixture);
    ck_assert_int_eq(eager.fired_count, 1001);
    tear_down_fixture(&fixture);
}

/* With 100,000 armed timers, each change must take less than 20 us of CPU time. It needs far less;
 * a linear search would take 100 us. */
TEST(many_timers_are_cheap)
{
    const size_t COUNT = 100000;
    struct fixture fixture;
    struct timer_waiter *waiters = calloc(COUNT, sizeof *waiters);
    ck_assert_ptr_nonnull(waiters);
    set_up_fixture(&fixture);
    const clock_t begin = clock();
    for (int turn = 0; turn < 2; turn++) {
        for (size_t i = 0; i < COUNT; i++) {
            waiter_init(&waiters[i], &fixture);
            arm_waiter_timer(&waiters[i], RP_NS_PER_S * (1000 + i * 7919 % COUNT));
        }
        for (size_t i = 0; i < COUNT; i++) {
            fixture.port.disarm(fixture.port.state, &waiters[i * 7919 % COUNT].timer);
        }
    }
    ck_assert_uint_lt((rp_time_ns)(clock() - begin) * (RP_NS_PER_S / CLOCKS_PER_SEC),
                      RP_NS_PER_US * 20 * 4 * COUNT);
    tear_down_fixture(&fixture);
    free(waiters);
}

static void close_clock(void *context)
{
    struct timer_waiter *waiter = context;
    waiter->fired_count += 1;
    real_clock_close(waiter->fixture->clock);
}

/* After a timer callback closes the clock, other due timers do not fire, and arming has no
 * effect. */
TEST(nothing_fires_after_close)
{
    struct fixture fixture;
    struct timer_waiter waiters[2];
    set_up_fixture(&fixture);
    for (size_t i = 0; i < 2; i++) {
        waiter_init(&waiters[i], &fixture);
        arm_waiter_timer(&waiters[i], 0);
    }
    waiters[0].timer.fire = close_clock;
    run_event_loop(&fixture);
    ck_assert_int_eq(waiters[0].fired_count, 1);
    ck_assert_int_eq(waiters[1].fired_count, 0);
    ck_assert(!rp_timer_is_armed(&waiters[1].timer)); /* the timer's owner may be freed at once */
    ck_assert_int_eq(uv_loop_close(&fixture.loop), 0);
    ck_assert_uint_eq(fixture.test.live_count, 0);
}

/* The wall clock is the system clock. */
TEST(wall_clock_is_the_system_s)
{
    struct fixture fixture;
    set_up_fixture(&fixture);
    int64_t before_s = (int64_t)time(NULL);
    int64_t wall_s = fixture.port.wall_unix_ns(fixture.port.state) / (int64_t)RP_NS_PER_S;
    ck_assert_int_ge(wall_s + 1, before_s);
    ck_assert_int_le(wall_s, (int64_t)time(NULL) + 1);
    tear_down_fixture(&fixture);
}
