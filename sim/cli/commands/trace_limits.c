#include "sim/cli/commands/trace_limits.h"

#include "protocol/base/nearest.h"
#include "protocol/base/quantity.h"
#include "sim/cli/commands/commands.h"

static struct sim_trace_filter filter;

struct sim_trace_filter *cli_trace_filter(void)
{
    return filter.description.length_bytes > 0 ? &filter : NULL;
}

static void describe(const char *option, const char *value)
{
    sim_builder_format(&filter.description, "%s%s %s", cli_trace_filter() != NULL ? " " : "",
                       option, value);
}

static bool take_list(const char *option, const char *value, bool (*take)(const char *word))
{
    describe(option, value);
    for (const char *at = value;; at += 1) {
        const size_t length = strcspn(at, ",");
        if (length == 0) {
            return cli_refuse("%s \"%s\": expected names, separated by commas", option, value);
        }
        if (!take(cli_keep(sim_copy_view(rp_view_make(at, length))))) {
            return false;
        }
        at += length;
        if (*at == '\0') {
            return true;
        }
    }
}

static bool take_node(const char *name)
{
    SIM_APPEND(filter.nodes)->name = name;
    return true;
}

bool cli_take_trace_nodes(const char *value)
{
    return take_list("--trace-nodes", value, take_node);
}

static bool take_kind(const char *name)
{
    struct rp_nearest nearest;
    rp_nearest_init(&nearest, name);
    for (enum rp_observation_kind kind = 0; kind < RP_OBSERVATION_KIND_COUNT; kind++) {
        if (strcmp(name, rp_observation_name(kind)) == 0) {
            filter.has_kinds = filter.kinds[kind] = true;
            return true;
        }
        rp_nearest_try(&nearest, rp_observation_name(kind));
    }
    return nearest.best != NULL
               ? cli_refuse("--trace-kinds: unknown kind \"%s\"; did you mean %s?", name,
                            nearest.best)
               : cli_refuse("--trace-kinds: unknown kind \"%s\"; see replisim list observations",
                            name);
}

bool cli_take_trace_kinds(const char *value)
{
    return take_list("--trace-kinds", value, take_kind);
}

bool cli_take_trace_path(const char *value)
{
    const bool is_first = filter.path == NULL;
    describe("--trace-path", value);
    filter.path = value;
    return (is_first && value[0] != '\0') ||
           cli_refuse("--trace-path takes one path, or a part of one");
}

/* An empty text is no bound. */
static bool parse_bound(struct rp_view text, bool *is_set_out, rp_time_ns *time_ns_out)
{
    int64_t time_ns = 0;
    *is_set_out = text.length_bytes > 0;
    const bool is_valid = !*is_set_out || rp_quantity_duration(text, RP_NS_PER_S, &time_ns) == 0;
    *time_ns_out = (rp_time_ns)time_ns;
    return is_valid && time_ns >= 0;
}

bool cli_take_trace_time(const char *value)
{
    const char *dots = strstr(value, "..");
    const bool is_valid = dots != NULL && !filter.has_from && !filter.has_to &&
                          parse_bound(rp_view_make(value, (size_t)(dots - value)), &filter.has_from,
                                      &filter.from_ns) &&
                          parse_bound(rp_view_text(dots + 2), &filter.has_to, &filter.to_ns) &&
                          (filter.has_to ? filter.from_ns <= filter.to_ns : filter.has_from);
    describe("--trace-time", value);
    return is_valid || cli_refuse("--trace-time %s: expected one range of virtual time from 0 on, "
                                  "such as 5s..1m30s, 5s.. or ..8s",
                                  value);
}

bool cli_trace_limits_check(void)
{
    for (size_t index = 0; index < filter.nodes.count; index++) {
        if (!filter.nodes.items[index].is_found) {
            return cli_refuse("--trace-nodes: the run had no node \"%s\"; its nodes include:%s",
                              filter.nodes.items[index].name,
                              filter.known_nodes.bytes != NULL ? filter.known_nodes.bytes : "");
        }
    }
    if (filter.path != NULL && !filter.is_path_found) {
        return cli_refuse("--trace-path: the run had no file whose path contains \"%s\"",
                          filter.path);
    }
    if (cli_trace_filter() != NULL && !filter.is_event_found) {
        cli_error("warning: %s selects no protocol event of this run", filter.description.bytes);
    }
    return true;
}
