#include "reports/run/format.h"

#include <math.h>
#include <stdint.h>
#include <stdio.h>

/* In two units, the larger one of which counts at least two: "47 h 59 min". */
static void format_long(uint64_t seconds, char text_out[REPORT_QUANTITY_BYTES])
{
    static const struct {
        uint64_t seconds, part_seconds;
        const char *name, *part_name;
        int digits; /* of the part */
    } units[] = {{86400, 3600, "days", "h", 1}, {3600, 60, "h", "min", 2}, {60, 1, "min", "s", 2}};
    size_t unit = 0;
    while (unit < 2 && seconds < 2 * units[unit].seconds) {
        unit += 1;
    }
    unsigned count = (unsigned)(seconds / units[unit].seconds);
    unsigned part = (unsigned)(seconds % units[unit].seconds / units[unit].part_seconds);
    (void)snprintf(text_out, REPORT_QUANTITY_BYTES, "%u %s %0*u %s", count, units[unit].name,
                   units[unit].digits, part, units[unit].part_name);
}

void report_format_seconds(double seconds, char text_out[REPORT_QUANTITY_BYTES])
{
    const size_t size = REPORT_QUANTITY_BYTES;
    if (isinf(seconds)) {
        (void)snprintf(text_out, size, "never");
    } else if (seconds == 0) {
        (void)snprintf(text_out, size, "0 s");
    } else if (seconds < 0.9995e-3) { /* three digits would round it up to the next unit */
        (void)snprintf(text_out, size, "%.3g us", seconds * 1e6);
    } else if (seconds < 0.9995) {
        (void)snprintf(text_out, size, "%.3g ms", seconds * 1e3);
    } else if (seconds < 120) {
        (void)snprintf(text_out, size, "%.3g s", seconds);
    } else {
        format_long((uint64_t)seconds, text_out);
    }
}
