/* Carries the TCP connections of real processes through the simulated network (sim/ports/net), so that its faults and
 * attackers act on them. All sockets are on loopback.
 *
 *   process --TCP--> listener --> bridge ==sim/ports/net==> bridge --TCP--> process
 *
 * Each simulated address has a listener, and processes are told only the listeners' addresses. All addresses of a run
 * have the same host, a random one in 127.0.0.0/8. The dialer is identified by the owner of its socket, or by the node id
 * in its request if the socket is already closed. A connection of an unknown dialer is reset.
 *
 * Not modelled:
 * - A dial that fails for only some nodes. It connects, and then stalls or is reset.
 * - The size of a process's socket buffers, so a sender notices a slow link late. When it ends, at most 512 KiB per
 *   connection are still delivered.
 * - Packets. `loss`, `reset` and `corrupt` apply to each read of the proxy.
 * - Idle connections that keep-alive probes hold open in a firewall: probes end at the proxy.
 * - Single consensus messages. They are an opaque stream, on which `duplicate` and `reorder` have no effect, and of which
 *   `a:drop` without a type discards pieces.
 * - The probe that `replisim node` sends before its join, which attackers do not see.
 * - A forged address in a forwarded command or in a split message, which ends the run with an error (guard.c). */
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
/* Closes all sockets. The caller runs the loop afterwards, until they are closed. The world must still exist if a pod
 * is attached. */
void live_proxy_free(struct live_proxy *proxy);
/* Applies changes of the simulated network to the listeners. Call it before the loop sleeps. */
void live_proxy_update(struct live_proxy *proxy);
/* Returns why the run cannot continue faithfully, or NULL. */
const char *live_proxy_error(const struct live_proxy *proxy);
/* Returns the address under which processes reach a simulated address; it is valid as long as the proxy. An empty
 * address and the proxy's own ones stay as they are. After an error the result is empty. */
const char *live_proxy_translate(struct live_proxy *proxy, struct rp_view address);

/* Attaches the pod to the network before its process starts. Returns false with the reason in `note_out`. */
bool live_proxy_attach(struct live_proxy *proxy, struct sim_pod *pod,
                       struct live_addresses *addresses_out, char note_out[160]);
/* Attributes the connections that this process and its descendants open to the pod. */
void live_proxy_set_process(struct live_proxy *proxy, struct sim_pod *pod, pid_t process);
/* Detaches the pod after its process has ended. A lost host falls silent instead of closing its connections, so
 * the loop must not run between the kill and this call. */
void live_proxy_detach(struct live_proxy *proxy, struct sim_pod *pod, bool is_host_lost);

#endif
