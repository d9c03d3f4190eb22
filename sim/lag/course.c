#include "sim/lag/course.h"

#define SLOT_MIN_NS (RP_NS_PER_S / 64)

static void double_slots(struct lag_course *course)
{
    for (size_t slot = 1; slot < LAG_SLOT_COUNT; slot += 1) {
        if (course->longest_ns[slot] > course->longest_ns[slot / 2]) {
            course->longest_ns[slot / 2] = course->longest_ns[slot];
        }
        course->longest_ns[slot] = 0;
    }
    course->doubling_count += 1;
}

void lag_course_add(struct lag_course *course, rp_time_ns from_ns, rp_time_ns wait_ns)
{
    const struct sim_lag_copies *copies = course->copies;
    from_ns = from_ns < copies->over_ns ? from_ns : copies->over_ns;
    const uint64_t tick = from_ns > copies->zero_ns ? (from_ns - copies->zero_ns) / SLOT_MIN_NS : 0;
    while (tick >> course->doubling_count >= LAG_SLOT_COUNT) {
        double_slots(course);
    }
    rp_time_ns *longest_ns = &course->longest_ns[tick >> course->doubling_count];
    wait_ns = wait_ns > 0 ? wait_ns : 1;
    *longest_ns = wait_ns > *longest_ns ? wait_ns : *longest_ns;
}

json_t *lag_course_json(const struct lag_course *course)
{
    json_t *list = json_array();
    size_t count = LAG_SLOT_COUNT;
    while (count > 0 && course->longest_ns[count - 1] == 0) {
        count -= 1;
    }
    for (size_t slot = 0; slot < count; slot += 1) {
        const rp_time_ns wait_ns = course->longest_ns[slot];
        json_array_append_new(
            list, wait_ns == RP_TIME_NEVER ? json_null() : sim_json_count((wait_ns + 999) / 1000));
    }
    return json_pack("{sf so}", "slot_s", lag_seconds(SLOT_MIN_NS << course->doubling_count),
                     "longest_us", list);
}
