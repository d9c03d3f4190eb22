#include "protocol/uv/ports/clock.h"

#include <time.h>

#include "protocol/base/error.h"
#include "protocol/base/panic.h"

struct timer_heap_entry {
    rp_time_ns
        deadline_ns; /* never before the time of arming, so a timer that rearms itself queues last */
    uint64_t number;        /* counts the calls of `arm`: equal deadlines fire in that order */
    struct rp_timer *timer; /* borrowed; its port_handle is this entry's index plus 1 */
};

struct real_clock {
    const struct rp_alloc *alloc;
    uv_timer_t wake;
    uv_idle_t soon; /* runs due timers; a zero-delay libuv timer could starve the loop */
    int open_handles;
    struct timer_heap_entry *heap; /* owned */
    size_t count, capacity;
    uint64_t arm_count;
    bool is_firing, is_closed;
};

static rp_time_ns port_now(void *state)
{
    (void)state;
    return uv_hrtime();
}

static int64_t port_wall_unix_ns(void *state)
{
    struct timespec now;
    (void)state;
    RP_ASSERT(clock_gettime(CLOCK_REALTIME, &now) == 0);
    return (int64_t)now.tv_sec * (int64_t)RP_NS_PER_S + now.tv_nsec;
}

/* ---- The heap --------------------------------------------------------------------------------- */

static bool fires_before(const struct timer_heap_entry *left, const struct timer_heap_entry *right)
{
    return left->deadline_ns != right->deadline_ns ? left->deadline_ns < right->deadline_ns
                                                   : left->number < right->number;
}

static void heap_set_entry(struct real_clock *clock, size_t at, struct timer_heap_entry entry)
{
    clock->heap[at] = entry;
    entry.timer->port_handle = at + 1;
}

static void heap_sift_up(struct real_clock *clock, size_t at, struct timer_heap_entry entry)
{
    while (at > 0 && fires_before(&entry, &clock->heap[(at - 1) / 2])) {
        heap_set_entry(clock, at, clock->heap[(at - 1) / 2]);
        at = (at - 1) / 2;
    }
    heap_set_entry(clock, at, entry);
}

/* Sifts an entry down or up from the vacant index `at` to restore the heap order. */
static void heap_sift_down_or_up(struct real_clock *clock, size_t at, struct timer_heap_entry entry)
{
    for (size_t child = 2 * at + 1; child < clock->count; child = 2 * at + 1) {
        if (child + 1 < clock->count &&
            fires_before(&clock->heap[child + 1], &clock->heap[child])) {
            child += 1;
        }
        if (!fires_before(&clock->heap[child], &entry)) {
            break;
        }
        heap_set_entry(clock, at, clock->heap[child]);
        at = child;
    }
    heap_sift_up(clock, at, entry);
}

static void heap_remove_timer(struct real_clock *clock, struct rp_timer *timer)
{
    size_t at = (size_t)timer->port_handle - 1;
    RP_ASSERT(at < clock->count && clock->heap[at].timer == timer);
    timer->port_handle = 0;
    clock->count -= 1;
    if (at < clock->count) {
        heap_sift_down_or_up(clock, at, clock->heap[clock->count]);
    }
}

static void grow_heap_if_full(struct real_clock *clock)
{
    if (clock->count == clock->capacity) {
        size_t capacity = clock->capacity == 0 ? 64 : clock->capacity * 2;
        struct timer_heap_entry *heap =
            rp_resize(clock->alloc, clock->heap, capacity * sizeof *heap);
        RP_ASSERT(heap != NULL); /* `arm` cannot fail, and a node cannot work without timers */
        clock->heap = heap;
        clock->capacity = capacity;
    }
}

/* ---- Waking ----------------------------------------------------------------------------------- */

static void on_wakeup_timer(uv_timer_t *wake);
static void on_idle_fire_timers(uv_idle_t *soon);

/* The loop's time lags behind the clock and is truncated to milliseconds. Deadlines are rounded up, so the loop reaches
 * one only after the clock has passed it. */
static void schedule_next_wakeup(struct real_clock *clock)
{
    rp_time_ns deadline_ns = clock->count == 0 ? RP_TIME_NEVER : clock->heap[0].deadline_ns;
    if (deadline_ns <= uv_hrtime()) {
        RP_ASSERT(uv_idle_start(&clock->soon, on_idle_fire_timers) == 0);
        return;
    }
    RP_ASSERT(uv_idle_stop(&clock->soon) == 0);
    if (clock->count == 0) {
        RP_ASSERT(uv_timer_stop(&clock->wake) == 0);
        return;
    }
    uint64_t due_ms = deadline_ns / RP_NS_PER_MS + (deadline_ns % RP_NS_PER_MS != 0);
    uint64_t loop_ms = uv_now(clock->wake.loop);
    RP_ASSERT(uv_timer_start(&clock->wake, on_wakeup_timer, due_ms > loop_ms ? due_ms - loop_ms : 1,
                             0) == 0);
}

/* Fires the due timers. Timers that are armed meanwhile wait for the next turn of the loop. */
static void fire_due_timers(struct real_clock *clock)
{
    rp_time_ns now_ns = uv_hrtime();
    uint64_t arm_count = clock->arm_count;
    clock->is_firing = true;
    while (!clock->is_closed && clock->count > 0 && clock->heap[0].deadline_ns <= now_ns &&
           clock->heap[0].number < arm_count) {
        struct rp_timer *timer = clock->heap[0].timer;
        heap_remove_timer(clock, timer);
        timer->fire(timer->context);
    }
    clock->is_firing = false;
    if (!clock->is_closed) {
        schedule_next_wakeup(clock);
    }
}

static void on_wakeup_timer(uv_timer_t *wake)
{
    fire_due_timers(wake->data);
}

static void on_idle_fire_timers(uv_idle_t *soon)
{
    fire_due_timers(soon->data);
}

/* ---- The port --------------------------------------------------------------------------------- */

static void port_disarm(void *state, struct rp_timer *timer)
{
    struct real_clock *clock = state;
    if (timer->port_handle == 0) {
        return;
    }
    bool is_first = timer->port_handle == 1;
    heap_remove_timer(clock, timer);
    if (is_first && !clock->is_firing) {
        schedule_next_wakeup(clock);
    }
}

static void port_arm(void *state, struct rp_timer *timer, rp_time_ns deadline_ns)
{
    struct real_clock *clock = state;
    bool was_first = timer->port_handle == 1;
    if (timer->port_handle != 0) {
        heap_remove_timer(clock, timer);
    }
    if (clock->is_closed) {
        return;
    }
    rp_time_ns now_ns = uv_hrtime();
    struct timer_heap_entry entry = {deadline_ns > now_ns ? deadline_ns : now_ns, clock->arm_count,
                                     timer};
    clock->arm_count += 1;
    grow_heap_if_full(clock);
    clock->count += 1;
    heap_sift_up(clock, clock->count - 1, entry);
    if ((was_first || timer->port_handle == 1) && !clock->is_firing) {
        schedule_next_wakeup(clock);
    }
}

int real_clock_new(const struct rp_alloc *alloc, uv_loop_t *loop, struct real_clock **clock_out)
{
    struct real_clock *clock = rp_allocate_zeroed(alloc, sizeof *clock);
    if (clock == NULL) {
        return RP_ERR_NOMEM;
    }
    clock->alloc = alloc;
    RP_ASSERT(uv_timer_init(loop, &clock->wake) == 0);
    RP_ASSERT(uv_idle_init(loop, &clock->soon) == 0);
    clock->wake.data = clock;
    clock->soon.data = clock;
    clock->open_handles = 2;
    *clock_out = clock;
    return 0;
}

struct rp_clock_port real_clock_port(struct real_clock *clock)
{
    struct rp_clock_port port = {clock, port_now, port_wall_unix_ns, port_arm, port_disarm};
    return port;
}

static void on_closed(uv_handle_t *handle)
{
    struct real_clock *clock = handle->data;
    clock->open_handles -= 1;
    if (clock->open_handles == 0) {
        rp_release(clock->alloc, clock->heap);
        rp_release(clock->alloc, clock);
    }
}

void real_clock_close(struct real_clock *clock)
{
    clock->is_closed = true;
    while (clock->count > 0) {
        clock->count -= 1;
        clock->heap[clock->count].timer->port_handle = 0;
    }
    uv_close((uv_handle_t *)&clock->wake, on_closed);
    uv_close((uv_handle_t *)&clock->soon, on_closed);
}
