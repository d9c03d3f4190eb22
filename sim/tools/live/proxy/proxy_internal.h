/* The declarations that the files of the proxy share. */
#ifndef REPLISIM_SIM_LIVE_PROXY_PROXY_INTERNAL_H
#define REPLISIM_SIM_LIVE_PROXY_PROXY_INTERNAL_H

#include "protocol/base/table.h"
#include "protocol/wire/frame.h"
#include "sim/base/builder.h"
#include "sim/base/memory.h"
#include "sim/tools/live/proxy/proxy.h"
#include "sim/ports/net/net_live.h"

#define PROXY_ADDRESS_BYTES sizeof "127.255.255.255:65535"

enum proxy_channel { PROXY_PEER, PROXY_RAFT, PROXY_CONTROL, PROXY_CHANNEL_COUNT };

struct proxy_address {
    struct sockaddr_in socket;
    char text[PROXY_ADDRESS_BYTES];
};

/* One process of a pod. */
struct proxy_process {
    struct proxy_process *previous, *next;
    struct live_proxy *proxy;
    struct sim_pod *pod;
    struct sim_endpoint *endpoint;
    const struct rp_net_port *port; /* the endpoint's port behind the decorator for n:hostile */
    pid_t root;                     /* 0 until the process has started */
    pid_t dialer;                   /* the root or the descendant that opened the last connection */
    struct proxy_address addresses[PROXY_CHANNEL_COUNT]; /* where the process listens */
    bool is_listening[PROXY_CONTROL];
    struct sim_builder seeds;
    struct rp_table bridges; /* from rp_conn to an owned struct proxy_bridge */
};

struct live_proxy {
    uv_loop_t *loop;
    struct sim_world *world;
    struct in_addr host;
    uint16_t next_port;
    int diag_fd;                      /* a netlink socket for sock_diag(7) */
    struct proxy_process *processes;  /* owned */
    struct proxy_listener *listeners; /* owned */
    SIM_ARRAY(sim_site) sources;      /* the sites of `processes` */
    char error[160];
    uint8_t piece[SIM_NET_PIECE_BYTES]; /* the buffer for reads */
};

/* ---- proxy.c */
/* Records the first error of the run. */
void proxy_fail(struct live_proxy *proxy, const char *action, const char *reason);
/* Returns a non-blocking TCP socket, or -1 after proxy_fail. */
int proxy_open_socket(struct live_proxy *proxy);
/* Returns such a socket that is bound to a port which the run has not used yet. */
int proxy_bind_socket(struct live_proxy *proxy, struct proxy_address *address_out);
/* Closes a socket so that its peer gets a reset. */
void proxy_reset_socket(int fd);

/* ---- listener.c */
/* Makes each listener accept, refuse or ignore connections, as its simulated address does now. */
void proxy_listeners_update(struct live_proxy *proxy);
/* Accepts the connections that are waiting. */
void proxy_listeners_accept(struct live_proxy *proxy);
void proxy_listeners_free(struct live_proxy *proxy);

/* ---- bridge.c */
struct rp_net_events proxy_bridge_events(struct proxy_process *process);
/* Takes a socket that the process has connected to the listener of this simulated address. */
void proxy_bridge_dial(struct proxy_process *process, int fd, struct rp_view address);
/* Makes the sockets of a process drop all packets while their simulated connections do. */
void proxy_bridges_update(struct proxy_process *process);
/* Closes the sockets of a process that has ended. Unless its host is lost, its last bytes are sent first. */
void proxy_bridges_end(struct proxy_process *process, bool is_host_lost);

/* ---- owner.c */
bool proxy_is_listening(struct live_proxy *proxy, const struct sockaddr_in *address);
/* Returns the process at the other end of an accepted socket, or NULL if it cannot be identified. */
struct proxy_process *proxy_find_dialer(struct live_proxy *proxy, int fd);

/* ---- guard.c */
/* The state of the check on one stream of frames to a process. */
struct proxy_guard {
    struct rp_frame_reader reader;
    bool is_dialer; /* the process opened the connection */
    bool is_off;    /* the rest of the stream does not consist of frames */
    bool is_within_frame;
};
/* Appends the bytes to `output`, with every address in them replaced by the proxy's. Returns false after proxy_fail if
 * an address cannot be replaced. */
bool proxy_guard_pass(struct proxy_guard *guard, struct proxy_process *process,
                      struct rp_view input, struct sim_builder *output);

#endif
