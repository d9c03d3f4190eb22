/* Protocol events: named moments in the work of a node, such as the start of a barrier. Each is derived from one of the
 * node's observations (protocol/observe.h). Periodic work, such as heartbeats and rescans, has no events. */
#ifndef REPLISIM_SIM_CLUSTER_PROTOCOL_EVENT_H
#define REPLISIM_SIM_CLUSTER_PROTOCOL_EVENT_H

#include "protocol/observe.h"
#include "sim/cluster/pod.h"

#define SIM_PROTOCOL_EVENT_COUNT 48

/* An event is an index below SIM_PROTOCOL_EVENT_COUNT. */
const char *sim_protocol_event_name(size_t event);
const char *sim_protocol_event_about(size_t event);

struct sim_protocol_occurrence {
    size_t event;
    struct sim_pod *pod;
    struct rp_view path; /* the file concerned, or empty; lives as long as the run */
};

/* The callback runs inside the node, so it must not act on the cluster. */
struct sim_protocol_watch {
    void *context;
    void (*occurred)(void *context, struct sim_protocol_occurrence occurrence);
};

/* Reports the events of all clusters of the run from now on. A zeroed watch ends that. */
void sim_protocol_events_watch(struct sim_world *world, struct sim_protocol_watch watch);
/* Passes the event of this observation, if it has one, to the watch, which must be set. */
void sim_protocol_events_see(struct sim_pod *pod, const struct rp_observation *seen);

#endif
