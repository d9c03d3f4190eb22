/* The network between nodes: connections like TCP's, and datagrams for consensus.
 *
 * A site is a node's place in the network, from life to life and from address to address: links and
 * faults are between sites. An endpoint is one life of a process at one address of its site; the
 * simulator itself may have endpoints (attackers, probes).
 *
 *   site (id) --- attach(address) ---> endpoint --- dial/accept ---> connections
 *
 * Time: a piece passes all bandwidth limits on its route at once: those of its two sites, of their zones, of the link,
 * and of a pipe that the link shares with others. It then takes a latency drawn from the link's stream. On each line
 * the connections that have something to send get the same part of the rate (sim/engine/line.h); the datagrams
 * of one link count as one connection. A network on which a whole window passes within a millisecond is
 * taken in the order of sending. Bytes of one direction stay in order, and so do datagrams of one link. On
 * a slow line a piece is no more than it carries in a sixteenth of a second. A lost piece comes after the
 * retransmission time-out, 200 ms, doubling with each further loss. A dial takes one round trip. What is
 * sent and not yet taken by the receiving process is bounded by the window; beyond it the sender
 * is held up. A partition loses everything: connections stall, and resume at their next retransmission
 * after it is healed; nothing ever fails because of it. A process that dies closes its connections as a
 * kernel does; a host that dies falls silent, and sends nothing again. Bytes for a connection that its
 * receiver closed are answered with a reset.
 *
 * Not modelled: congestion control and slow start, packets and their headers, Nagle and delayed
 * acks, keep-alives and the retransmission limit of TCP, SYN backlogs, port numbers of dialers, a
 * reset in place of an orderly close when unread bytes are left, cross traffic in switches. SYNs, acks,
 * resets and what is sent again take nothing of a line's rate, and shares do not depend on latency. What
 * one line holds back keeps its share of the others on its way until it has passed them. An inbound
 * connection is accepted when its SYN comes, one round trip earlier than in reality. */
#ifndef REPLISIM_SIM_NET_NET_H
#define REPLISIM_SIM_NET_NET_H

#include "fault/link.h"
#include "protocol/ports.h"
#include "sim/engine/coarse.h"
#include "sim/engine/event_queue.h"
#include "sim/engine/gate.h"
#include "sim/engine/meter.h"
#include "sim/engine/rng.h"
#include "sim/engine/trace.h"
#include "sim/ports/net/dns.h"
#include "sim/result/reach.h"

#define SIM_NET_WINDOW_BYTES ((size_t)524288) /* unless the scenario sets one */
#define SIM_NET_PIECE_BYTES  ((size_t)262144) /* the most one event delivers; less on slow lines */
#define SIM_NET_RTO_NS       (200 * RP_NS_PER_MS)
#define SIM_NET_RTO_MAX_NS   (120 * RP_NS_PER_S)

struct sim_net;
struct sim_endpoint;
struct sim_line;
typedef uint32_t sim_site; /* index, from 0, in order of sim_net_site */
#define SIM_SITE_NONE UINT32_MAX

/* Whether a link's own latency and jitter count as a fault. With the last value, latency, jitter and bandwidth count
 * unless they are the link's distance (see `is_lasting`). */
enum sim_net_distance {
    SIM_NET_DISTANCE_IS_FAULT,
    SIM_NET_DISTANCE_IS_NORMAL,
    SIM_NET_TIMED_SPEED_IS_FAULT
};

struct sim_net_spec {
    const struct rp_alloc *alloc;
    struct sim_event_queue *queue;
    struct sim_trace *trace;
    struct sim_dns *dns;
    struct sim_reach *reach;
    struct sim_coarse_list *coarse; /* may be NULL; faults interrupt these pieces */
    struct sim_meters *meters;      /* may be NULL */
    uint64_t seed;
    struct sim_range latency_ns;
    uint64_t bandwidth_bytes_per_s; /* of a site, each direction; 0: no time */
    size_t window_bytes;            /* of a connection: send and receive buffer together */
    sim_chance loss;
};

struct sim_net *sim_net_new(const struct sim_net_spec *spec);
void sim_net_free(struct sim_net *net); /* endpoints still attached are freed too */

/* The site of that id, made when it is new. The id is copied. */
sim_site sim_net_site(struct sim_net *net, struct rp_view id);
struct rp_view sim_net_site_id(const struct sim_net *net, sim_site site);
size_t sim_net_site_count(const struct sim_net *net);
/* Puts the site into a zone. All traffic that leaves the zone shares `bytes_per_s`, and so does all that enters it. The
 * first site of a zone sets that rate; with 0 the site is in no zone. This is not a fault, so healing keeps it. */
void sim_net_set_zone(struct sim_net *net, sim_site site, struct rp_view name,
                      uint64_t bytes_per_s);

/* ---- Endpoints --------------------------------------------------------------------------------- */

/* How a datagram comes to an endpoint. Consensus transports speak over sessions, which end with either
 * life: `session` is the number of the endpoint that was at the address when it was sent, 0 for none.
 * `is_resent`: the transport was not sure and sent it again, under the fault `duplicate`. */
struct sim_net_arrival {
    sim_site from;
    uint64_t session;
    bool is_resent;
};
/* Consensus messages for this endpoint; the chunk is borrowed. */
typedef void (*sim_datagram_fn)(void *context, const struct sim_net_arrival *arrival,
                                struct rp_chunk chunk);

/* A life begins at `address` ("10.0.0.3:9100", copied). Whatever was at that address before is over.
 * `events` may be given later, before the first call of the port. The gate is copied (NULL: always
 * open). Errors: RP_ERR_INVALID (a live endpoint has the address). */
RP_MUST_USE int sim_net_attach(struct sim_net *net, sim_site site, struct rp_view address,
                               const struct sim_gate *gate, struct sim_endpoint **endpoint_out);
const struct rp_net_port *sim_endpoint_port(struct sim_endpoint *endpoint);
void sim_endpoint_events(struct sim_endpoint *endpoint, const struct rp_net_events *events);
void sim_endpoint_datagrams(struct sim_endpoint *endpoint, void *context, sim_datagram_fn receive);
/* A number that no other endpoint of this network ever has; those of later lives are higher. */
uint64_t sim_endpoint_session(const struct sim_endpoint *endpoint);
struct rp_view sim_endpoint_address(const struct sim_endpoint *endpoint);

enum sim_net_end {
    SIM_NET_PROCESS_ENDED, /* the kernel closes its connections; dials to the host are refused */
    SIM_NET_HOST_LOST      /* silence, until something is attached there again */
};
/* Ends the life and frees the endpoint: no call into its sinks any more. May be called from within
 * one of them. */
void sim_net_detach(struct sim_endpoint *endpoint, enum sim_net_end end);
/* The host of a pod that is gone from that address answers no more. */
void sim_net_vacate(struct sim_net *net, struct rp_view address);
/* Whoever dials or sends to that host, without a port, reaches the endpoint that lives at `target`
 * then; empty: no more. An endpoint attached at the host itself comes first. */
void sim_net_forward(struct sim_net *net, struct rp_view host, struct rp_view target);
/* After a freeze: what came meanwhile is delivered, from events of now. */
void sim_net_thaw(struct sim_endpoint *endpoint);

/* Allows coarse pieces to this endpoint. */
void sim_endpoint_set_owner(struct sim_endpoint *endpoint, void *owner);
/* Adds the connection to the route of a coarse transfer, and returns the owner of the receiving endpoint. Returns NULL if
 * the connection needs fine pieces. */
void *sim_endpoint_add_stage(struct sim_endpoint *endpoint, rp_conn handle,
                             struct sim_coarse *transfer);

/* Returns the owner of the endpoint that would accept a dial of `address` now, over fast links without faults. Returns
 * NULL otherwise. Like a dial, it resolves the name. */
void *sim_endpoint_foresee_dial(struct sim_endpoint *endpoint, struct rp_view address);

/* Live connections of the endpoint, dials included. */
size_t sim_endpoint_conn_count(const struct sim_endpoint *endpoint);

/* One message, by reference, `wire_bytes` long on the links. It arrives once or not at
 * all, also twice or late under faults. `address` is that of an endpoint; its port is ignored. */
void sim_net_datagram(struct sim_endpoint *from, struct rp_view address, struct rp_chunk chunk,
                      size_t wire_bytes);
/* Datagrams stand for connections: where nobody listened, the sender dials again only after so long, and what it sends
 * meanwhile is lost. 0, at first: at once. */
void sim_net_set_redial(struct sim_net *net, rp_time_ns pause_ns);

/* ---- Faults ------------------------------------------------------------------------------------- */

/* What differs on a directed link from the network's defaults; a zeroed struct is a healthy link.
 * Latency and bandwidth replace the default, the rest adds to it. */
struct sim_link_faults {
    bool has_latency, has_loss;
    /* Set without a duration: latency, jitter and bandwidth are the link's distance, unless they are extreme. */
    bool is_lasting;
    struct sim_range latency_ns;
    struct sim_range jitter_ns;     /* added to each latency */
    sim_chance loss;                /* of a piece; replaces the network's when has_loss */
    uint64_t bandwidth_bytes_per_s; /* of this link alone, besides the sites'; 0: unlimited */
    struct sim_line *pipe;          /* from sim_net_new_pipe, or NULL */
    rp_time_ns late_ns;             /* data and closes take so much longer */
#define SIM_LINK_MEMBER(name, key, value, member, ...) uint64_t member;
    FAULT_LINK_TABLE(SIM_LINK_MEMBER)
#undef SIM_LINK_MEMBER
};
/* Returns true if any member other than `late_ns` is set. */
bool sim_link_is_impaired(const struct sim_link_faults *faults);
/* Returns a bandwidth limit that several directed links can share. The network owns it. The sites only give it its
 * name in results. */
struct sim_line *sim_net_new_pipe(struct sim_net *net, uint64_t bytes_per_s,
                                  const sim_site *sources, size_t source_count,
                                  const sim_site *targets, size_t target_count);
void sim_net_set_link(struct sim_net *net, sim_site from, sim_site to,
                      const struct sim_link_faults *faults);
/* Counts the effects of this kind on the link for the running call (sim/result/effects.h). */
void sim_net_arm(struct sim_net *net, const char *kind, sim_site from, sim_site to);
const struct sim_link_faults *sim_net_link(struct sim_net *net, sim_site from, sim_site to);
/* Returns true if no fault, firewall or attacker can act on a datagram between the sites, in either direction. */
bool sim_net_is_faultless(struct sim_net *net, sim_site left, sim_site right);
/* Returns the lowest bandwidth limit on the route, or 0 if there is none. */
uint64_t sim_net_bandwidth(struct sim_net *net, sim_site from, sim_site to);
/* Lists the meters of the bandwidth limits on a route, some of which are NULL, and returns its mean round trip time. */
#define SIM_NET_ROUTE_METERS 6
rp_time_ns sim_net_describe_route(struct sim_net *net, sim_site from, sim_site to,
                                  const struct sim_meter *meters_out[SIM_NET_ROUTE_METERS]);
/* Holds back all data for at least this long. A duration of 0 ends a stall. */
void sim_net_stall(struct sim_net *net, sim_site from, sim_site to, rp_time_ns duration_ns);

/* How received bytes of a directed link are cut: at sizes[0], sizes[1], ... and again from the start;
 * `is_coalesced`: pieces that come within a millisecond are given as one first. Count 0 and not
 * coalesced: as sent. Errors: RP_ERR_INVALID (a size of 0, more than 16). */
RP_MUST_USE int sim_net_segment(struct sim_net *net, sim_site from, sim_site to,
                                const size_t *sizes_bytes, size_t size_count, bool is_coalesced);

/* Packets from any of `sources` to any of `targets` are lost, and back unless `is_oneway`, for
 * duration_ns (0: until healed). */
void sim_net_partition(struct sim_net *net, const sim_site *sources, size_t source_count,
                       const sim_site *targets, size_t target_count, bool is_oneway,
                       rp_time_ns duration_ns);
/* The site against all others, present and future. */
void sim_net_isolate(struct sim_net *net, sim_site site, rp_time_ns duration_ns);
/* Ends the latest isolation of that site that has no duration, if there is one. */
void sim_net_end_isolation(struct sim_net *net, sim_site site);
/* A firewall between any of `lefts` and any of `rights` forgets a connection that has carried nothing for `idle_ns`,
 * counted from now at the earliest. What is sent on it later is lost, or answered with a reset of its sender alone. New
 * connections pass. Of several firewalls on a link the latest counts.
 *
 * The datagrams from one life to another stand for one connection, which behaves as that of a real member does
 * (wire.md 9): once it is forgotten they are lost until the sender has given it up and dialled again. */
struct sim_firewall_spec {
    rp_time_ns idle_ns; /* above 0 */
    bool is_reset;
    rp_time_ns duration_ns; /* 0: until healed */
};
void sim_net_firewall(struct sim_net *net, const sim_site *lefts, size_t left_count,
                      const sim_site *rights, size_t right_count,
                      const struct sim_firewall_spec *spec);
/* Undoes everything set through this section. */
void sim_net_heal(struct sim_net *net);
/* Like sim_net_heal, but each link keeps its distance, or gets it back. */
void sim_net_end_faults(struct sim_net *net);
/* Returns the rate of one connection over the slowest distance, or 0 if no link has a distance. */
uint64_t sim_net_distance_rate(const struct sim_net *net, rp_time_ns *latency_max_ns_out);
bool sim_net_is_cut(struct sim_net *net, sim_site from, sim_site to);
/* Is a dial answered, and does all that is sent there pass whole and in time? It may be slow all the same. */
bool sim_net_is_clear(struct sim_net *net, sim_site from, sim_site to);
/* Returns true if no data at all arrives intact now. A link that is merely slow or lossy is not blocked. */
bool sim_net_is_blocked(struct sim_net *net, sim_site from, sim_site to);
/* Returns true if any fault of the network or of DNS is active, or an attacker interferes with messages. A limit on
 * the bandwidth of a link counts only for the second function. */
bool sim_net_has_fault(const struct sim_net *net, enum sim_net_distance distance);
bool sim_net_has_slow_link(const struct sim_net *net);
/* Like sim_net_has_fault, but ignores DNS and attackers. */
bool sim_net_has_link_fault(const struct sim_net *net, enum sim_net_distance distance);

enum sim_net_inbound { SIM_NET_ANSWERS, SIM_NET_REFUSES, SIM_NET_BLACKHOLE };
void sim_net_set_inbound(struct sim_net *net, sim_site site, enum sim_net_inbound inbound);
enum sim_net_inbound sim_net_inbound(const struct sim_net *net, sim_site site);
/* The lowest free connection handle of a node is reused at once. Not a fault of a link: stays until
 * set to false or healed. */
void sim_net_reuse_handles(struct sim_net *net, bool is_reused);

/* ---- Watching and changing what passes ----------------------------------------------------------- */

struct sim_net_passage {
    uint64_t connection; /* serial number, from 1; 0: a datagram */
    sim_site from, to;
    bool is_from_dialer;
    uint64_t offset_bytes; /* in the stream of that direction, before changes */
    bool is_end;           /* the sender's end of stream; no bytes */
    bool is_consensus;     /* a consensus stream of a live run (net_live.h) */
    uint64_t session;      /* of a datagram: struct sim_net_arrival */
    bool is_changed;       /* an earlier tap has replaced or dropped these bytes */
};

/* Called when the sender's bytes leave. It may replace `*chunk` (the new block's reference passes to
 * the network, which releases the old one's own) or drop it by making it empty: the sender never
 * notices. A tap sees links between its two sites both ways; SIM_SITE_NONE stands for any. */
struct sim_net_tap {
    void *context;
    sim_site left, right;
    void (*passes)(void *context, const struct sim_net_passage *passage, struct rp_chunk *chunk);
    bool
        is_passive; /* the tap only watches messages, so file bodies may bypass it in coarse pieces */
    bool sees_consensus;      /* the tap also gets the consensus streams of a live run */
    bool has_interfered;      /* the network sets it when the tap changes or drops something */
    struct sim_net_tap *next; /* the network's */
};
void sim_net_tap(struct sim_net *net, struct sim_net_tap *tap); /* borrowed until untapped */
void sim_net_untap(struct sim_net *net, struct sim_net_tap *tap);
/* Returns true if a tap that has interfered is still between the two sites. */
bool sim_net_is_attacked(const struct sim_net *net, sim_site from, sim_site to);

size_t sim_net_live_connections(const struct sim_net *net);

#endif
