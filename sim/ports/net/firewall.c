/* Stateful firewalls that expire idle connections. Nothing happens at the moment of expiry, so it has no event: a
 * connection is checked when something is sent on it. */
#include "protocol/base/list.h"
#include "protocol/base/panic.h"
#include "protocol/limits.h"
#include "sim/base/memory.h"
#include "sim/ports/net/net_internal.h"

enum { SIDE_LEFT = 1, SIDE_RIGHT = 2 };

struct net_firewall {
    struct net_firewall *next, *previous; /* `next` is the next older firewall */
    struct sim_net *net;
    struct sim_firewall_spec spec;
    struct json_t *effect; /* borrowed, or NULL */
    uint64_t fault_id;
    rp_time_ns since_ns;
    sim_event event; /* the timer that ends the fault; 0 if it lasts until healed */
    size_t site_count;
    uint8_t sides[]; /* indexed by network site: SIDE_LEFT, SIDE_RIGHT bits */
};

static bool firewall_separates_sites(const struct net_firewall *firewall, sim_site left,
                                     sim_site right)
{
    return left < firewall->site_count && right < firewall->site_count &&
           (firewall->sides[left] & SIDE_LEFT) != 0 && (firewall->sides[right] & SIDE_RIGHT) != 0;
}

/* Returns the newest firewall on the link, or NULL. */
static const struct net_firewall *find_firewall_on_link(const struct sim_net *net,
                                                        const struct net_link *link)
{
    const sim_site from = link->from;
    const sim_site to = link->to;
    const struct net_firewall *firewall = from == to ? NULL : net->firewalls;
    while (firewall != NULL && !firewall_separates_sites(firewall, from, to) &&
           !firewall_separates_sites(firewall, to, from)) {
        firewall = firewall->next;
    }
    return firewall;
}

/* Returns when the firewall drops its state for a connection that has been idle since `silent_ns`. */
static rp_time_ns idle_timeout_expiry_ns(const struct net_firewall *firewall, rp_time_ns silent_ns)
{
    return net_later(silent_ns, firewall->since_ns) + firewall->spec.idle_ns;
}

/* ---- Connections ------------------------------------------------------------------------------- */

static bool is_in_transit(const struct net_stream *stream)
{
    return stream->piece_count > 0 &&
           net_piece_at(stream, stream->piece_count - 1)->transit != NULL;
}

void net_firewall_judge(struct net_conn *conn)
{
    const struct sim_net *net = conn->net;
    if (net->firewalls == NULL || conn->is_dialing || conn->forgotten_ns != 0) {
        return;
    }
    const struct net_firewall *firewall = find_firewall_on_link(net, conn->links[0]);
    const struct net_stream *forth = &conn->sides[0].out;
    const struct net_stream *back = &conn->sides[1].out;
    if (firewall == NULL || is_in_transit(forth) || is_in_transit(back)) {
        return;
    }
    const rp_time_ns at_ns =
        idle_timeout_expiry_ns(firewall, net_later(forth->last_arrive_ns, back->last_arrive_ns));
    if (at_ns <= net_now(net)) {
        conn->forgotten_ns = at_ns;
        conn->is_rejected = firewall->spec.is_reset;
        sim_reach_fault(net->spec.reach, "firewall");
        sim_effect_add(firewall->effect);
    }
}

/* ---- Datagrams --------------------------------------------------------------------------------- */

bool net_firewall_loses(struct sim_net *net, struct net_link *link, uint64_t source_session,
                        uint64_t target_session)
{
    struct net_session *session = &net_link_channel(net, link)->session;
    const rp_time_ns now_ns = net_now(net);
    if (session->source != source_session || session->target != target_session) {
        *session = (struct net_session){.source = source_session, .target = target_session};
    }
    if (now_ns < session->lost_until_ns) {
        return true;
    }
    const struct net_firewall *firewall = find_firewall_on_link(net, link);
    const rp_time_ns sent_ns = session->sent_ns;
    const rp_time_ns at_ns = firewall == NULL || sent_ns == 0
                                 ? RP_TIME_NEVER
                                 : idle_timeout_expiry_ns(firewall, sent_ns);
    /* wire.md 9: Raft closes an idle connection after RP_RAFT_SILENT_NS and redials. If that happens before the
     * firewall's idle timeout, nothing is lost. */
    if (at_ns > now_ns || at_ns >= sent_ns + RP_RAFT_SILENT_NS) {
        session->sent_ns = now_ns;
        return false;
    }
    session->sent_ns = 0;
    session->lost_until_ns =
        now_ns + (firewall->spec.is_reset ? 0 : RP_RAFT_STUCK_NS) + RP_RAFT_RETRY_NS;
    sim_reach_fault(net->spec.reach, "firewall");
    sim_effect_add(firewall->effect);
    return true;
}

/* ---- Beginning and end ------------------------------------------------------------------------- */

/* Publishes a fault record for each node in the firewall's first group of sites (SIDE_LEFT). */
static void publish_firewall_fault(const struct net_firewall *firewall, bool is_end)
{
    const char *action = is_end ? "" : firewall->spec.is_reset ? "reset" : "drop";
    struct sim_fault_record fault = {SIM_FAULT_FIREWALL, is_end, firewall->fault_id,
                                     .text = rp_view_text(action)};
    for (sim_site site = 0; site < firewall->site_count; site += 1) {
        if ((firewall->sides[site] & SIDE_LEFT) != 0) {
            net_publish_fault(firewall->net, site, fault);
        }
    }
}

static void firewall_free(struct net_firewall *firewall)
{
    struct sim_net *net = firewall->net;
    RP_LIST_REMOVE(net->firewalls, firewall);
    sim_event_queue_cancel(net->spec.queue, firewall->event);
    rp_release(net->spec.alloc, firewall);
}

/* Lets packets pass again on links without a firewall. A connection that was reset stays broken. */
static void unblock_unfirewalled_links(struct sim_net *net)
{
    for (struct net_conn *conn = net->first; conn != NULL; conn = conn->next) {
        if (conn->forgotten_ns != 0 && !conn->is_rejected &&
            find_firewall_on_link(net, conn->links[0]) == NULL) {
            conn->forgotten_ns = 0;
        }
    }
    for (struct net_channel *channel = net->channels; channel != NULL; channel = channel->next) {
        if (find_firewall_on_link(net, channel->link) == NULL) {
            channel->session.lost_until_ns = 0;
        }
    }
}

void net_firewalls_free(struct sim_net *net)
{
    while (net->firewalls != NULL) {
        firewall_free(net->firewalls);
    }
    unblock_unfirewalled_links(net);
}

static void on_firewall_fault_end(void *context, uint64_t argument)
{
    (void)argument;
    struct net_firewall *firewall = context;
    struct sim_net *net = firewall->net;
    publish_firewall_fault(firewall, true);
    firewall_free(firewall);
    unblock_unfirewalled_links(net);
    net_kick(net);
}

void sim_net_firewall(struct sim_net *net, const sim_site *lefts, size_t left_count,
                      const sim_site *rights, size_t right_count,
                      const struct sim_firewall_spec *spec)
{
    RP_ASSERT(spec->idle_ns > 0);
    struct net_firewall *firewall =
        sim_allocate(net->spec.alloc, sizeof *firewall + net->site_count);
    firewall->net = net;
    firewall->spec = *spec;
    firewall->fault_id = ++net->last_fault_id;
    firewall->since_ns = net_now(net);
    firewall->site_count = net->site_count;
    for (size_t at = 0; at < left_count; at += 1) {
        firewall->sides[lefts[at]] |= SIDE_LEFT;
        firewall->effect =
            sim_effects_expect(net->spec.reach, "firewall", sim_net_site_id(net, lefts[at]));
    }
    for (size_t at = 0; at < right_count; at += 1) {
        firewall->sides[rights[at]] |= SIDE_RIGHT;
    }
    RP_LIST_ADD(net->firewalls, firewall);
    if (spec->duration_ns != 0) {
        firewall->event = sim_event_queue_add(net->spec.queue, net_now(net) + spec->duration_ns,
                                              SIM_EVENT_FAULT, on_firewall_fault_end, firewall, 0);
    }
    publish_firewall_fault(firewall, false);
}
