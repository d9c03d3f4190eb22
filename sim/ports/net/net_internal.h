/* What the files of the network share; nobody else includes it. */
#ifndef REPLISIM_SIM_NET_NET_INTERNAL_H
#define REPLISIM_SIM_NET_NET_INTERNAL_H

#include "protocol/base/table.h"
#include "sim/base/alloc.h"
#include "sim/engine/fault_record.h"
#include "sim/engine/line.h"
#include "sim/ports/net/net.h"
#include "sim/result/effects.h"

/* The bandwidth limits that a route can have. */
enum net_line {
    NET_LINE_OUT,  /* of the sender's site */
    NET_LINE_IN,   /* of the receiver's site */
    NET_LINE_LINK, /* of the link alone */
    NET_LINE_PIPE, /* shared with other links */
    NET_LINE_ZONE_OUT,
    NET_LINE_ZONE_IN,
    NET_LINE_COUNT
};

/* What passes over the lines, a piece or a datagram, until it has passed all of them. */
struct net_transit {
    struct sim_net *net;
    const struct net_link *link;
    struct sim_load loads[NET_LINE_COUNT];
    uint32_t line_count; /* still to pass */
    rp_time_ns rest_ns;  /* from there to the receiver */
    void (*passed)(struct net_transit *transit);
    void *owner;           /* a connection, or a datagram */
    unsigned sender;       /* of the connection's sides */
    uint32_t piece_number; /* counts from the start of the stream, and may wrap around */
};

/* The connection that the datagrams of a link stand for. */
struct net_session {
    uint64_t source, target;  /* sessions of its endpoints */
    rp_time_ns sent_ns;       /* of the last datagram; 0: there is no connection */
    rp_time_ns lost_until_ns; /* a firewall has forgotten it */
};

/* The datagrams of a link. */
struct net_channel {
    struct net_channel *next; /* of the network */
    struct net_link *link;
    struct sim_flow *flows; /* as those of a stream */
    rp_time_ns last_arrive_ns;
    rp_time_ns redial_ns; /* none is sent before */
    struct net_session session;
};

#define NET_SEGMENT_SIZES 16
/* Pieces that come within so long are given as one when coalesced. */
#define NET_COALESCE_NS RP_NS_PER_MS

/* How received bytes are cut (sim_net_segment). A zeroed struct leaves them as they were sent. */
struct net_segment {
    bool is_coalesced;
    size_t size_count, sizes_bytes[NET_SEGMENT_SIZES];
};

/* How a link differs from a healthy one, cuts apart. */
struct net_trouble {
    struct net_trouble *next; /* of the network */
    struct net_link *link;
    struct sim_line *line; /* NULL: never had a bandwidth of its own */
    rp_time_ns stalled_until_ns;
    struct sim_link_faults faults;
    struct sim_link_faults distance; /* what remains after sim_net_end_faults */
    struct net_segment segment;
};

/* A thousand nodes have a million of these, so what few of them need lies apart. */
struct net_link {
    sim_site from, to;
    uint32_t cut_count;
    struct net_trouble *trouble; /* its own or the network's `no_trouble`; NULL: not made yet */
    struct net_channel *channel; /* NULL: it has carried no datagram */
    struct sim_rng rng;
};

/* The links from a site to so many others lie side by side, and never move. */
#define NET_PAGE_LINKS 16u

/* A zone with limited bandwidth. */
struct net_zone {
    struct net_zone *next; /* of the network */
    struct sim_line *out, *in;
    struct rp_view name; /* in `text` */
    uint8_t text[];
};

struct net_site {
    struct rp_view id;
    struct net_zone *zone;   /* or NULL */
    struct net_link **pages; /* by the site that they lead to; NULL until needed */
    size_t page_count;
    struct sim_line *out, *in;                  /* NULL unless the network `is_shared` */
    struct sim_meter *out_meter, *in_meter;     /* borrowed, or NULL */
    rp_time_ns egress_free_ns, ingress_free_ns; /* for what does not use them */
    uint32_t isolated_count;
    enum sim_net_inbound inbound;
};

/* An address that was ever attached. */
struct net_host {
    sim_site site;
    struct sim_endpoint *endpoint; /* NULL: no process */
    bool is_present;               /* a host answers there */
    struct net_host *stand_in;     /* who answers when nobody is attached here; NULL: nobody */
    struct rp_view address;        /* in `text` */
    uint8_t text[];
};

/* A piece on its way, or arrived and not yet taken. */
struct net_piece {
    struct rp_chunk chunk;       /* owned reference */
    rp_time_ns arrive_ns;        /* RP_TIME_NEVER: still in transit */
    struct net_transit *transit; /* owned; NULL: it has passed the lines */
    uint32_t unacked_bytes;      /* of the sender's window */
    bool is_end, is_reset;
};

struct net_ack {
    rp_time_ns at_ns;
    size_t bytes;
};

/* A short exchange needs no larger rings: a message and its end. */
#define NET_RING_FIRST 2u

/* One direction of a connection, kept with its sender. Rings have a power of two of places. */
struct net_stream {
    struct net_piece *pieces; /* a ring: `first_pieces`, or owned */
    struct net_ack *acks;     /* likewise */
    uint32_t piece_first, piece_count, piece_max;
    uint32_t first_piece_number;
    uint32_t ack_first, ack_count, ack_max;
    size_t unacked_bytes;
    uint64_t sent_bytes;
    struct sim_flow *flows;    /* one a line; NULL: it has met no shared line */
    struct sim_coarse *coarse; /* borrowed: the coarse transfer that is under way, or NULL */
    rp_time_ns last_arrive_ns;
    rp_time_ns stalled_ns; /* since when a cut holds it up; 0: not */
    uint32_t size_next;    /* of the link's cutting sizes */
    bool is_ended;
    bool ends_with_reset; /* the receiver gets a reset in place of the end of the stream */
    struct net_ack first_acks[NET_RING_FIRST];
    struct net_piece first_pieces[NET_RING_FIRST];
};

static inline struct net_piece *net_piece_at(const struct net_stream *stream, uint32_t index)
{
    return &stream->pieces[(stream->piece_first + index) & (stream->piece_max - 1)];
}

struct net_side {
    struct sim_endpoint *endpoint; /* NULL: dead */
    const struct net_host *host;   /* whose kernel it is, also when the process is done with it */
    rp_conn handle;
    bool is_open;   /* the process holds the handle */
    bool is_silent; /* its host was lost */
    bool is_told;   /* accepted or connected was given */
    bool has_outcome;
    bool is_paused;
    bool wants_room;
    bool is_held; /* the process is frozen; the thaw goes on */
    int outcome;
    rp_time_ns outcome_ns;
    rp_time_ns reset_ns; /* 0: none */
    sim_event event;
    rp_time_ns event_ns;
    struct net_stream out;
};

struct net_conn {
    struct sim_net *net;
    struct net_conn *next, *previous; /* of the network, in order of birth */
    uint64_t serial;
    uint32_t hold_count; /* calls on the stack: not freed meanwhile */
    bool is_dialing;
    bool is_consensus; /* it was dialed at SIM_NET_CONSENSUS_PORT */
    bool is_rejected;  /* forgotten, and answered with resets */
    rp_time_ns dialed_ns;
    rp_time_ns forgotten_ns; /* by a firewall: what would arrive from then on does not; 0: not */
    sim_event syn_event;
    sim_site from;             /* the dialer's */
    struct net_link *links[2]; /* from side 0, from side 1 */
    struct net_host *dialed;   /* the record of `address`; NULL: there was none so far */
    struct net_side sides[2];  /* 0: the dialer's */
    struct rp_view address;    /* dialed, resolved; in `text` */
    uint8_t text[];
};

struct net_handle {
    struct net_conn *conn;
    uint32_t generation;
    uint8_t side;
};

struct sim_endpoint {
    struct sim_net *net;
    struct net_host *host;
    sim_site site;
    void *owner; /* NULL if the endpoint takes no coarse pieces */
    struct sim_gate gate;
    struct rp_net_port port;
    struct rp_net_events events;
    sim_datagram_fn receive;
    void *receive_context;
    uint64_t session;
    bool is_listening, is_listening_for_consensus;
    struct net_handle *handles; /* owned */
    size_t handle_max, handle_count;
    uint32_t handle_next; /* none before it is free */
    bool holds_datagrams; /* some wait for its thaw */
};

struct net_datagram {
    struct net_datagram *next, *previous;
    struct sim_net *net;
    struct sim_endpoint *held_by; /* frozen receiver */
    struct net_host *host;        /* receiver's address */
    struct rp_chunk chunk;        /* owned reference */
    sim_site from;
    uint64_t session;
    bool is_resent;
    struct net_transit *transit; /* owned; NULL: it has passed the lines */
    rp_time_ns arrive_ns;
    rp_time_ns held_back_ns; /* by faults, after its turn */
    sim_event event;
};

struct net_partition {
    struct net_partition *next, *previous;
    struct sim_net *net;
    sim_event event;   /* 0: until healed */
    sim_site isolated; /* or SIM_SITE_NONE */
    uint64_t fault_id;
    size_t link_count;
    struct net_link *links[]; /* those it cuts */
};

struct sim_net {
    struct sim_net_spec spec;
    struct sim_alloc_scope memory; /* holds sites, hosts, links, lines, flows and endpoints */
    struct net_site *sites;
    size_t site_count, site_max;
    uint64_t last_fault_id;        /* numbers partitions, isolations and firewalls */
    struct net_trouble no_trouble; /* stays zeroed */
    struct net_trouble *troubles;  /* the latest first */
    struct net_channel *channels;
    struct net_zone *zones;
    /* This unlimited line takes the queued traffic of links that leave a pipe. It is NULL until there is a pipe. */
    struct sim_line *drain;
    uint64_t pipe_count;
    struct rp_table hosts; /* address without its port -> struct net_host */
    struct net_conn *first, *last;
    struct net_datagram *datagram_first, *datagram_last;
    struct net_partition *partitions;
    struct net_firewall *firewalls; /* owned, the latest first */
    struct sim_net_tap *taps;
    bool is_shared; /* its bandwidth is low enough for sharing to matter */
    bool is_handle_reused;
    uint64_t serial_next, session_last;
    size_t conn_count;
    rp_time_ns redial_pause_ns;
};

static inline rp_time_ns net_now(const struct sim_net *net)
{
    return sim_event_queue_now(net->spec.queue);
}

static inline rp_time_ns net_later(rp_time_ns left_ns, rp_time_ns right_ns)
{
    return left_ns > right_ns ? left_ns : right_ns;
}

/* net.c */
/* Who answers at the address that was dialed; NULL: nobody ever did. */
struct net_host *net_dialed_host(struct net_conn *conn);
struct net_host *net_answering_host(const struct sim_net *net, struct rp_view address);
/* How long what leaves now takes besides the shared lines; draws a latency. */
rp_time_ns net_passage(struct sim_net *net, struct net_link *link, size_t wire_bytes);
void net_datagram_due_at(struct net_datagram *datagram, rp_time_ns arrive_ns);

/* net/transit.c */
void net_site_make_lines(struct sim_net *net, struct net_site *site, uint64_t number);
/* Replaces the faults of a link that has a `trouble` of its own. New bandwidth limits also apply to queued traffic. */
void net_link_set_faults(struct sim_net *net, struct net_link *link,
                         const struct sim_link_faults *faults);
/* The most bytes of a stream that are sent as one piece. */
size_t net_piece_max(const struct sim_net *net, const struct net_link *link);
/* NULL: no line on the way is shared. `*flows` are the sender's, and made when first needed. */
struct net_transit *net_transit_new(struct sim_net *net, struct net_link *link,
                                    struct sim_flow **flows, size_t size_bytes);
void net_transit_free(struct net_transit *transit);

/* net_link.c */
struct net_link *net_link(struct sim_net *net, sim_site from, sim_site to);
struct net_channel *net_link_channel(struct sim_net *net, struct net_link *link);
bool net_is_cut(const struct sim_net *net, const struct net_link *link);
/* Returns the same as net_is_cut, but does not count the fault as having acted. */
bool net_would_cut(const struct sim_net *net, const struct net_link *link);
/* Something passes a link: those of its faults that act on all that passes. */
void net_count_faults(const struct sim_net *net, const struct net_link *link);
void net_count_effect(const struct sim_net *net, const char *kind, const struct net_link *link);
/* Returns net_is_cut for a message that is lost if the link is cut. */
bool net_drops(const struct sim_net *net, const struct net_link *link);
/* Draws whether a link's loss, or another of its random faults, hits a packet. */
bool net_draw_fault(const struct sim_net *net, struct net_link *link, sim_chance chance);
sim_chance net_loss(const struct sim_net *net, const struct net_link *link);
/* Without jitter. */
struct sim_range net_latency_range(const struct sim_net *net, const struct net_link *link);
rp_time_ns net_latency(struct sim_net *net, struct net_link *link);
rp_time_ns net_latency_middle(const struct sim_net *net, const struct net_link *link);
/* The first retransmission not before now of something first sent at since_ns. */
rp_time_ns net_retry_ns(const struct sim_net *net, rp_time_ns since_ns, rp_time_ns first_ns);
void net_partitions_free(struct sim_net *net);
/* Publishes a fault of this site, or of SIM_SITE_NONE, in the trace. */
void net_publish_fault(struct sim_net *net, sim_site site, struct sim_fault_record fault);

/* firewall.c */
/* Something is to pass now: sets `forgotten_ns` if the connection has been idle for too long. */
void net_firewall_judge(struct net_conn *conn);
/* A datagram between these lives is to pass now. */
bool net_firewall_loses(struct sim_net *net, struct net_link *link, uint64_t source_session,
                        uint64_t target_session);
void net_firewalls_free(struct sim_net *net);

/* net_dial.c */
int net_dial(void *state, struct rp_view address, rp_conn *conn_out);
/* An unanswered SYN is sent again at its next retransmission. */
void net_dial_again(struct net_conn *conn);
/* Lets a SYN that is under way arrive now. */
void net_dial_hurry(struct net_conn *conn);
/* Returns how a reachable host treats a dial of this address. */
enum sim_net_inbound net_host_inbound(const struct sim_net *net, const struct net_host *host,
                                      struct rp_view address);

/* net_stream.c */
/* The endpoint gets a handle of that side. */
void net_side_open(struct sim_endpoint *endpoint, struct net_conn *conn, unsigned index);
/* Returns the connection and side that the handle names. The connection is NULL if the handle is stale. */
struct net_handle net_handle_find(const struct sim_endpoint *endpoint, rp_conn handle);
/* Returns false if the host of that side is lost, and no other host answers at its address. */
bool net_is_answering(struct net_conn *conn, unsigned index);
bool net_tap_matches(const struct sim_net_tap *tap, sim_site from, sim_site to);
void net_port_init(struct sim_endpoint *endpoint);
void net_run_taps(const struct sim_net *net, struct sim_net_passage passage,
                  struct rp_chunk *chunk);
/* Discards the pieces that still wait for their turn on a shared line. */
void net_drop_queued(struct net_stream *stream);
void net_send_end(struct net_conn *conn, unsigned index);
void net_conn_free(struct net_conn *conn);
void net_side_schedule(struct net_conn *conn, unsigned index);
/* The process at that side is gone: an orderly close, or silence. */
void net_side_end(struct net_conn *conn, unsigned index, bool is_silent);
/* A kernel is no more, or the network name space of a pod: nothing is sent again from there. */
void net_host_gone(struct sim_net *net, const struct net_host *host);
/* Connections that a cut or an absent host held up go on. */
void net_kick(struct sim_net *net);

#endif
