#include "sim/base/literal.h"

#include <inttypes.h>

void sim_literal_string(struct sim_builder *builder, struct rp_view string)
{
    sim_builder_text(builder, "\"");
    for (size_t at = 0; at < string.length_bytes; at += 1) {
        const uint8_t byte = string.bytes[at];
        if (byte < 0x20 || byte >= 0x7F || byte == '"' || byte == '\\') {
            sim_builder_format(builder, "\\%03u", byte);
        } else {
            sim_builder_append(builder, rp_view_make(&byte, 1));
        }
    }
    sim_builder_text(builder, "\"");
}

void sim_literal_duration(struct sim_builder *builder, int64_t duration_ns)
{
    static const struct {
        int64_t length_ns;
        const char *name;
    } units[] = {{60000000000, "m"}, {1000000000, "s"}, {1000000, "ms"}, {1000, "us"}, {1, "ns"}};
    size_t unit = duration_ns >= 10 * units[0].length_ns ? 0 : 1;
    while (duration_ns % units[unit].length_ns != 0) {
        unit += 1;
    }
    sim_builder_format(builder, "\"%" PRId64 "%s\"", duration_ns / units[unit].length_ns,
                       units[unit].name);
}
