#include "sim/lag/course.h"

#include <string.h>

#define SLOT_MIN_NS (RP_NS_PER_S / 64)

static void keep_longer(rp_time_ns *longest_ns, rp_time_ns wait_ns)
{
    *longest_ns = wait_ns > *longest_ns ? wait_ns : *longest_ns;
}

static void double_slots(rp_time_ns slots_ns[LAG_SLOT_COUNT])
{
    for (size_t slot = 1; slot < LAG_SLOT_COUNT; slot += 1) {
        keep_longer(&slots_ns[slot / 2], slots_ns[slot]);
        slots_ns[slot] = 0;
    }
}

void lag_course_add(struct lag_course *course, rp_time_ns from_ns, rp_time_ns wait_ns)
{
    const struct sim_lag_copies *copies = course->copies;
    from_ns = from_ns < copies->over_ns ? from_ns : copies->over_ns;
    const uint64_t tick = from_ns > copies->zero_ns ? (from_ns - copies->zero_ns) / SLOT_MIN_NS : 0;
    for (; tick >> course->doubling_count >= LAG_SLOT_COUNT; course->doubling_count += 1) {
        double_slots(course->longest_ns);
        double_slots(course->ended_ns);
    }
    const size_t slot = tick >> course->doubling_count;
    wait_ns = wait_ns > 0 ? wait_ns : 1;
    keep_longer(&course->longest_ns[slot], wait_ns);
    keep_longer(&course->ended_ns[slot], wait_ns != RP_TIME_NEVER ? wait_ns : 0);
}

static json_t *slots_json(const rp_time_ns slots_ns[LAG_SLOT_COUNT])
{
    json_t *list = json_array();
    size_t count = LAG_SLOT_COUNT;
    while (count > 0 && slots_ns[count - 1] == 0) {
        count -= 1;
    }
    for (size_t slot = 0; slot < count; slot += 1) {
        const rp_time_ns wait_ns = slots_ns[slot];
        json_array_append_new(
            list, wait_ns == RP_TIME_NEVER ? json_null() : sim_json_count((wait_ns + 999) / 1000));
    }
    return list;
}

json_t *lag_course_json(const struct lag_course *course)
{
    const bool has_never =
        memcmp(course->longest_ns, course->ended_ns, sizeof course->ended_ns) != 0;
    return json_pack("{sf so so*}", "slot_s", lag_seconds(SLOT_MIN_NS << course->doubling_count),
                     "longest_us", slots_json(course->longest_ns), "ended_us",
                     has_never ? slots_json(course->ended_ns) : NULL);
}
