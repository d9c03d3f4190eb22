/* Carries the TCP connections of real processes through the simulated network (sim/net), so that its faults and
 * attackers act on them. All sockets are on loopback. */
#ifndef REPLISIM_SIM_LIVE_PROXY_PROXY_H
#define REPLISIM_SIM_LIVE_PROXY_PROXY_H

#include <sys/types.h>
#include <uv.h>

#include "sim/cluster/pod.h"

struct live_proxy;

/* The addresses of one process, each as "HOST:PORT". The process listens on the first three. Its peers are told the
 * next two, where the proxy listens. The strings are valid until live_proxy_detach. */
struct live_addresses {
    const char *peer, *raft, *control;
    const char *advertised_peer, *advertised_raft;
    const char *seeds; /* separated by commas */
};

struct live_proxy *live_proxy_new(uv_loop_t *loop, struct sim_world *world);
/* Closes all sockets. The caller runs the loop afterwards, until they are closed. */
void live_proxy_free(struct live_proxy *proxy);

/* Attaches the pod to the network before its process starts. Returns false with the reason in `note_out`. */
bool live_proxy_attach(struct live_proxy *proxy, struct sim_pod *pod,
                       struct live_addresses *addresses_out, char note_out[160]);
/* Attributes the connections that this process and its descendants open to the pod. */
void live_proxy_set_process(struct live_proxy *proxy, struct sim_pod *pod, pid_t process);
/* Detaches the pod after its process has ended. A lost host falls silent instead of closing its connections. */
void live_proxy_detach(struct live_proxy *proxy, struct sim_pod *pod, bool is_host_lost);

#endif
