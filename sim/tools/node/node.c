#include "sim/tools/node/node.h"

#include "protocol/base/error.h"
#include "sim/tools/node/node_drill.h"

struct node_hooks {
    const struct live_node_spec *spec;
    struct sim_builder *error;
    struct node_drill *drill; /* owned; may be NULL */
    struct node_trace *trace; /* owned; may be NULL */
};

static int on_opened(void *context, const struct rp_config *config, struct rp_ports *ports)
{
    struct node_hooks *hooks = context;
    const struct live_node_spec *spec = hooks->spec;
    if (spec->trace_path != NULL) {
        hooks->trace =
            node_trace_open(spec->trace_path, config, spec->host.release, ports, hooks->error);
        if (hooks->trace == NULL) {
            return RP_ERR_INVALID;
        }
    }
    if (spec->drill != NULL) {
        hooks->drill = node_drill_begin(spec, config, hooks->trace, ports);
    }
    return 0;
}

static const struct rp_net_events *wrap_net_events(void *context,
                                                   const struct rp_net_events *node_events)
{
    const struct node_hooks *hooks = context;
    return hooks->drill == NULL ? node_events : node_drill_net_events(hooks->drill, node_events);
}

static void on_observation(void *context, const struct rp_observation *observation)
{
    const struct node_hooks *hooks = context;
    node_trace_add_observation(hooks->trace, observation);
}

static void on_closed(void *context)
{
    struct node_hooks *hooks = context;
    node_drill_end(hooks->drill);
    node_trace_close(hooks->trace);
}

int live_node_run(const struct live_node_spec *spec, struct sim_builder *error_out)
{
    char note[REAL_HOST_NOTE_BYTES] = "";
    struct node_hooks hooks = {.spec = spec, .error = error_out};
    struct real_host_spec host = spec->host;
    host.around =
        (struct real_host_hooks){&hooks, on_opened, wrap_net_events, on_observation, on_closed};
    int error = real_host_run(&host, note);
    if (error != 0 && error_out->length_bytes == 0) {
        sim_builder_format(error_out, "%s%s", note[0] == '\0' ? rp_strerror(error) : note,
                           note[0] == '\0' ? "; see the log for details" : "");
    }
    return error;
}
