/* Finds the bursts of a load from the times at which its files were offered.
 *
 * The files enter an imagined queue that is served somewhat faster than their mean rate. A burst is a time in which that
 * queue grows longer than random arrivals would make it. This is the CUSUM test for a change in a rate. */
#include <math.h>

#include "sim/lag/usage_internal.h"

/* With Poisson arrivals, the probability that the queue exceeds n files falls as exp(-decay * n). The faster service
 * finds short bursts, and the slower one gentle bursts. */
static const struct {
    double speed, decay;
} SERVICES[] = {{2, 1.25}, {1.25, 0.43}};
/* Fewer than one of this many loads with random arrivals seems to have a burst. */
#define FALSE_ALARM_ODDS 1000

static void find_with_service(const rp_time_ns *times, size_t count, size_t service,
                              struct usage_bursts *bursts)
{
    const double served_per_ns =
        SERVICES[service].speed * (double)(count - 1) / (double)(times[count - 1] - times[0]);
    const double length_min = log((double)count * FALSE_ALARM_ODDS) / SERVICES[service].decay;
    double length = 0, peak = 0;
    size_t first = 0, last = 0;
    for (size_t index = 0; index <= count; index += 1) {
        length = index == 0 || index == count
                     ? 0
                     : length - served_per_ns * (double)(times[index] - times[index - 1]);
        if (length <= 0) {
            if (peak >= length_min) {
                *SIM_APPEND(*bursts) = (struct usage_period){times[first], times[last]};
            }
            length = peak = 0;
            first = index;
        }
        length += 1;
        if (length > peak) {
            peak = length;
            last = index;
        }
    }
}

size_t usage_count_before(const struct usage_times *times, rp_time_ns at_ns)
{
    size_t low = 0, high = times->count;
    while (low < high) {
        const size_t middle = (low + high) / 2;
        if (times->items[middle] < at_ns) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

struct usage_bursts usage_find_bursts(const struct usage_times *times, struct usage_period load)
{
    struct usage_bursts bursts = {0};
    const size_t first = usage_count_before(times, load.from_ns);
    const size_t count = usage_count_before(times, load.to_ns + 1) - first;
    RP_ASSERT(count >= 2 && load.to_ns > load.from_ns);
    for (size_t service = 0; bursts.count == 0 && service < sizeof SERVICES / sizeof SERVICES[0];
         service += 1) {
        find_with_service(times->items + first, count, service, &bursts);
    }
    return bursts;
}
