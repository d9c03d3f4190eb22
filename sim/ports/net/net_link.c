/* Links between sites: their latencies, their faults, and what cuts them. */
#include "protocol/base/list.h"
#include "protocol/base/panic.h"
#include "sim/base/builder.h"
#include "sim/base/memory.h"
#include "sim/ports/net/net_internal.h"

static void page_make(struct sim_net *net, struct net_site *site, size_t page)
{
    site->pages = sim_dense_reserve(&net->memory.alloc, site->pages, &site->page_count, page + 1,
                                    sizeof(struct net_link *));
    site->pages[page] = sim_allocate(&net->memory.alloc, NET_PAGE_LINKS * sizeof(struct net_link));
}

static void link_init(struct sim_net *net, struct net_link *link, sim_site from, sim_site to)
{
    uint64_t seed = net->spec.seed ^ (uint64_t)from * UINT64_C(0xd6e8feb86659fd93);
    *link = (struct net_link){.from = from, .to = to, .trouble = &net->no_trouble};
    sim_rng_init(&link->rng, seed, "link", sim_net_site_id(net, to), from);
}

struct net_link *net_link(struct sim_net *net, sim_site from, sim_site to)
{
    RP_ASSERT(from < net->site_count && to < net->site_count);
    struct net_site *site = &net->sites[from];
    const size_t page = to / NET_PAGE_LINKS;
    if (page >= site->page_count || site->pages[page] == NULL) {
        page_make(net, site, page);
    }
    struct net_link *link = &site->pages[page][to % NET_PAGE_LINKS];
    if (link->trouble == NULL) {
        link_init(net, link, from, to);
    }
    return link;
}

struct net_channel *net_link_channel(struct sim_net *net, struct net_link *link)
{
    if (link->channel == NULL) {
        link->channel = sim_allocate(&net->memory.alloc, sizeof *link->channel);
        link->channel->link = link;
        link->channel->next = net->channels;
        net->channels = link->channel;
    }
    return link->channel;
}

/* That link, with a trouble of its own, which may be changed. */
static struct net_link *troubled_link(struct sim_net *net, sim_site from, sim_site to)
{
    struct net_link *link = net_link(net, from, to);
    if (link->trouble == &net->no_trouble) {
        link->trouble = sim_allocate(&net->memory.alloc, sizeof *link->trouble);
        link->trouble->link = link;
        link->trouble->next = net->troubles;
        net->troubles = link->trouble;
    }
    return link;
}

/* ---- A stall that ends early: what waits for its end goes on ------------------------------------- */

struct easing {
    const struct net_link *link;
    rp_time_ns now_ns, latency_ns;
    rp_time_ns lifted_ns; /* of the stall, which would have lasted this much longer */
};

/* Keeps the order, and is never later than it was. */
static rp_time_ns ease(const struct easing *easing, rp_time_ns arrive_ns)
{
    if (arrive_ns <= easing->now_ns || arrive_ns == RP_TIME_NEVER) {
        return arrive_ns;
    }
    rp_time_ns left_ns = arrive_ns - easing->now_ns;
    left_ns = left_ns > easing->lifted_ns ? left_ns - easing->lifted_ns : 0;
    rp_time_ns eased_ns = easing->now_ns + easing->latency_ns + left_ns;
    eased_ns = net_later(eased_ns, easing->link->trouble->stalled_until_ns);
    return eased_ns < arrive_ns ? eased_ns : arrive_ns;
}

static void ease_datagrams(struct sim_net *net, const struct easing *easing)
{
    for (struct net_datagram *datagram = net->datagram_first; datagram != NULL;
         datagram = datagram->next) {
        if (datagram->from == easing->link->from && datagram->host->site == easing->link->to &&
            datagram->event != 0) {
            net_datagram_due_at(datagram, ease(easing, datagram->arrive_ns));
        }
    }
}

static void ease_stream(struct net_conn *conn, unsigned index, const struct easing *easing)
{
    struct net_stream *stream = &conn->sides[index].out;
    for (uint32_t at = 0; at < stream->piece_count; at += 1) {
        struct net_piece *piece = net_piece_at(stream, at);
        piece->arrive_ns = ease(easing, piece->arrive_ns);
    }
    stream->last_arrive_ns = ease(easing, stream->last_arrive_ns);
    net_side_schedule(conn, 1 - index);
}

/* Moves the end of the link's stall. */
static void stall_until(struct sim_net *net, struct net_link *link, rp_time_ns until_ns)
{
    const rp_time_ns now_ns = net_now(net), former_until_ns = link->trouble->stalled_until_ns;
    const rp_time_ns kept_ns = net_later(until_ns, now_ns);
    link->trouble->stalled_until_ns = until_ns;
    if (former_until_ns <= kept_ns) {
        return;
    }
    struct easing easing = {
        .link = link,
        .now_ns = now_ns,
        .latency_ns = net_latency_middle(net, link),
        .lifted_ns = former_until_ns - kept_ns,
    };
    ease_datagrams(net, &easing);
    for (struct net_conn *conn = net->first; conn != NULL; conn = conn->next) {
        for (unsigned index = 0; index < 2; index += 1) {
            if (conn->links[index] == link) {
                ease_stream(conn, index, &easing);
            }
        }
    }
    if (link->channel != NULL) {
        link->channel->last_arrive_ns = ease(&easing, link->channel->last_arrive_ns);
    }
}

/* ---- Faults ------------------------------------------------------------------------------------- */

bool net_would_cut(const struct sim_net *net, const struct net_link *link)
{
    const struct net_site *from = &net->sites[link->from], *to = &net->sites[link->to];
    return link->cut_count > 0 ||
           (from != to && (from->isolated_count > 0 || to->isolated_count > 0));
}

bool net_is_cut(const struct sim_net *net, const struct net_link *link)
{
    if (net_would_cut(net, link)) {
        sim_reach_fault(net->spec.reach, link->cut_count > 0 ? "partition" : "isolate");
        return true;
    }
    return false;
}

#define LINK_SUBJECT(from, to) ((uint64_t)(from) << 32 | (to))

void sim_net_arm(struct sim_net *net, const char *kind, sim_site from, sim_site to)
{
    sim_effects_arm(net->spec.reach, kind, sim_net_site_id(net, from), LINK_SUBJECT(from, to));
}

void net_count_effect(const struct sim_net *net, const char *kind, const struct net_link *link)
{
    sim_effects_count(net->spec.reach, kind, LINK_SUBJECT(link->from, link->to));
}

bool net_drops(const struct sim_net *net, const struct net_link *link)
{
    const bool is_cut = net_is_cut(net, link),
               is_sender = net->sites[link->from].isolated_count > 0;
    if (link->cut_count > 0) {
        net_count_effect(net, "partition", link);
    } else if (is_cut) {
        sim_effects_count(net->spec.reach, "isolate", is_sender ? link->from : link->to);
    }
    return is_cut;
}

static bool is_delaying(const struct sim_link_faults *faults)
{
    return faults->has_latency || faults->jitter_ns.high != 0 || faults->pipe != NULL ||
           faults->bandwidth_bytes_per_s != 0;
}

#define OR_IS_SET(name, key, value, member, ...) || faults->member != 0

bool sim_link_is_impaired(const struct sim_link_faults *faults)
{
    return is_delaying(faults) || faults->has_loss FAULT_LINK_TABLE(OR_IS_SET);
}

bool net_draw_fault(const struct sim_net *net, struct net_link *link, sim_chance chance)
{
    const bool is_hit = sim_rng_chance(&link->rng, chance);
    if (is_hit && sim_link_is_impaired(&link->trouble->faults)) {
        net_count_effect(net, "link", link);
    }
    return is_hit;
}

void net_count_faults(const struct sim_net *net, const struct net_link *link)
{
    if (link->trouble == &net->no_trouble) {
        return;
    }
    if (sim_link_is_impaired(&link->trouble->faults) ||
        link->trouble->stalled_until_ns > net_now(net)) {
        sim_reach_fault(net->spec.reach, "link");
    }
    if (is_delaying(&link->trouble->faults) || link->trouble->stalled_until_ns > net_now(net)) {
        net_count_effect(net, "link", link);
    }
    if (link->trouble->faults.late_ns != 0) {
        sim_reach_fault(net->spec.reach, "late");
    }
}

bool sim_net_is_cut(struct sim_net *net, sim_site from, sim_site to)
{
    return net_is_cut(net, net_link(net, from, to));
}

static bool is_at_most_slow(const struct sim_net *net, const struct net_trouble *trouble,
                            enum sim_net_distance distance)
{
    struct sim_link_faults faults = trouble->faults;
    if (distance == SIM_NET_TIMED_SPEED_IS_FAULT && faults.is_lasting &&
        trouble->distance.is_lasting) {
        distance = SIM_NET_DISTANCE_IS_NORMAL;
        faults.has_loss &= faults.loss != net->spec.loss;
    }
    if (distance == SIM_NET_DISTANCE_IS_NORMAL) {
        faults.has_latency = false;
        faults.jitter_ns.high = 0;
    }
    if (distance != SIM_NET_TIMED_SPEED_IS_FAULT) {
        faults.bandwidth_bytes_per_s = 0;
        faults.pipe = NULL;
    }
    return !sim_link_is_impaired(&faults) && faults.late_ns == 0 &&
           trouble->stalled_until_ns <= net_now(net);
}

bool sim_net_is_clear(struct sim_net *net, sim_site from, sim_site to)
{
    const struct net_link *link = net_link(net, from, to);
    return net->sites[to].inbound == SIM_NET_ANSWERS && !net_would_cut(net, link) &&
           is_at_most_slow(net, link->trouble, SIM_NET_DISTANCE_IS_FAULT);
}

bool sim_net_is_blocked(struct sim_net *net, sim_site from, sim_site to)
{
    const struct net_link *link = net_link(net, from, to);
    const struct sim_link_faults *faults = &link->trouble->faults;
    return net->sites[to].inbound != SIM_NET_ANSWERS || net_would_cut(net, link) ||
           link->trouble->stalled_until_ns > net_now(net) ||
           net_loss(net, link) >= SIM_CHANCE_ALWAYS || faults->reset >= SIM_CHANCE_ALWAYS ||
           faults->corrupt >= SIM_CHANCE_ALWAYS;
}

bool sim_net_has_slow_link(const struct sim_net *net)
{
    const struct net_trouble *each = net->troubles;
    while (each != NULL && each->faults.bandwidth_bytes_per_s == 0 && each->faults.pipe == NULL) {
        each = each->next;
    }
    return each != NULL;
}

bool sim_net_has_fault(const struct sim_net *net, enum sim_net_distance distance)
{
    bool has_fault = sim_dns_is_stale(net->spec.dns);
    for (const struct sim_net_tap *tap = net->taps; tap != NULL; tap = tap->next) {
        has_fault |= tap->has_interfered;
    }
    return has_fault || sim_net_has_link_fault(net, distance);
}

bool sim_net_has_link_fault(const struct sim_net *net, enum sim_net_distance distance)
{
    bool has_fault = net->partitions != NULL || net->firewalls != NULL;
    for (const struct net_trouble *each = net->troubles; each != NULL && !has_fault;
         each = each->next) {
        has_fault = !is_at_most_slow(net, each, distance);
    }
    for (size_t site = 0; site < net->site_count; site += 1) {
        has_fault |= net->sites[site].inbound != SIM_NET_ANSWERS;
    }
    return has_fault;
}

sim_chance net_loss(const struct sim_net *net, const struct net_link *link)
{
    return link->trouble->faults.has_loss ? link->trouble->faults.loss : net->spec.loss;
}

static bool is_faultless(const struct sim_net *net, const struct net_link *link)
{
    const struct sim_link_faults *faults = &link->trouble->faults;
    bool has_fault = faults->has_latency || faults->jitter_ns.high != 0 || faults->late_ns != 0 ||
                     faults->bandwidth_bytes_per_s != 0 || faults->pipe != NULL;
#define SIM_LINK_TEST(name, key, value, member, ...) has_fault |= faults->member != 0;
    FAULT_LINK_TABLE(SIM_LINK_TEST)
#undef SIM_LINK_TEST
    return !has_fault && net_loss(net, link) == 0 && !net_would_cut(net, link) &&
           link->trouble->stalled_until_ns <= net_now(net);
}

bool sim_net_is_faultless(struct sim_net *net, sim_site left, sim_site right)
{
    const struct sim_net_tap *tap = net->taps;
    while (tap != NULL && tap->is_passive) {
        tap = tap->next;
    }
    return tap == NULL && net->firewalls == NULL && net->redial_pause_ns == 0 &&
           is_faultless(net, net_link(net, left, right)) &&
           is_faultless(net, net_link(net, right, left));
}

struct sim_range net_latency_range(const struct sim_net *net, const struct net_link *link)
{
    return link->trouble->faults.has_latency ? link->trouble->faults.latency_ns
                                             : net->spec.latency_ns;
}

rp_time_ns net_latency(struct sim_net *net, struct net_link *link)
{
    const rp_time_ns latency_ns = sim_rng_range(&link->rng, net_latency_range(net, link));
    return latency_ns + sim_rng_range(&link->rng, link->trouble->faults.jitter_ns);
}

rp_time_ns net_latency_middle(const struct sim_net *net, const struct net_link *link)
{
    const struct sim_range range = net_latency_range(net, link);
    return range.low + (range.high - range.low) / 2;
}

rp_time_ns net_retry_ns(const struct sim_net *net, rp_time_ns since_ns, rp_time_ns first_ns)
{
    rp_time_ns now_ns = net_now(net);
    rp_time_ns step_ns = first_ns;
    while (since_ns < now_ns) {
        since_ns += step_ns;
        step_ns = step_ns * 2 < SIM_NET_RTO_MAX_NS ? step_ns * 2 : SIM_NET_RTO_MAX_NS;
    }
    return since_ns;
}

void net_publish_fault(struct sim_net *net, sim_site site, struct sim_fault_record fault)
{
    sim_coarse_interrupt_all(net->spec.coarse);
    if (site != SIM_SITE_NONE) {
        fault.node = sim_net_site_id(net, site);
    }
    sim_trace_fault(net->spec.trace, net_now(net), &fault);
}

/* Elections and handshakes time out on a slower link, so that is a fault however long it lasts. */
#define DISTANCE_LATENCY_MAX_NS  RP_NS_PER_S
#define DISTANCE_BYTES_PER_S_MIN UINT64_C(4000)

static rp_time_ns highest_latency(const struct sim_link_faults *faults)
{
    return faults->latency_ns.high + faults->jitter_ns.high;
}

/* Returns UINT64_MAX if the link has no limit of its own. */
static uint64_t lowest_bandwidth(const struct sim_link_faults *faults)
{
    const uint64_t own = faults->bandwidth_bytes_per_s;
    const uint64_t shared = faults->pipe != NULL ? faults->pipe->bytes_per_s : UINT64_MAX;
    return own != 0 && own < shared ? own : shared;
}

static struct sim_link_faults distance_of(const struct sim_net *net,
                                          const struct sim_link_faults *faults)
{
    const uint64_t sharer_count = faults->pipe != NULL ? net->site_count : 1;
    if (highest_latency(faults) > DISTANCE_LATENCY_MAX_NS ||
        lowest_bandwidth(faults) < DISTANCE_BYTES_PER_S_MIN * sharer_count) {
        return (struct sim_link_faults){0};
    }
    return (struct sim_link_faults){.is_lasting = true,
                                    .has_latency = faults->has_latency,
                                    .latency_ns = faults->latency_ns,
                                    .jitter_ns = faults->jitter_ns,
                                    .bandwidth_bytes_per_s = faults->bandwidth_bytes_per_s,
                                    .pipe = faults->pipe};
}

uint64_t sim_net_distance_rate(const struct sim_net *net, rp_time_ns *latency_max_ns_out)
{
    uint64_t rate = UINT64_MAX;
    rp_time_ns latency_ns = 0;
    for (const struct net_trouble *each = net->troubles; each != NULL; each = each->next) {
        const uint64_t bandwidth = lowest_bandwidth(&each->distance);
        rate = bandwidth < rate ? bandwidth : rate;
        latency_ns = net_later(latency_ns, highest_latency(&each->distance));
    }
    if (latency_ns > 0) {
        const uint64_t window_rate = net->spec.window_bytes * RP_NS_PER_S / (2 * latency_ns);
        rate = window_rate < rate ? window_rate : rate;
    }
    *latency_max_ns_out = latency_ns;
    return rate == UINT64_MAX ? 0 : rate;
}

void sim_net_set_link(struct sim_net *net, sim_site from, sim_site to,
                      const struct sim_link_faults *faults)
{
    struct net_link *link = troubled_link(net, from, to);
    if (faults->is_lasting) {
        link->trouble->distance = distance_of(net, faults);
    }
    net_link_set_faults(net, link, faults);
    net_publish_fault(
        net, from,
        (struct sim_fault_record){SIM_FAULT_LINK,
                                  .is_end = !sim_link_is_impaired(faults) && faults->late_ns == 0,
                                  .text = sim_net_site_id(net, to)});
}

const struct sim_link_faults *sim_net_link(struct sim_net *net, sim_site from, sim_site to)
{
    return &net_link(net, from, to)->trouble->faults;
}

void sim_net_stall(struct sim_net *net, sim_site from, sim_site to, rp_time_ns duration_ns)
{
    struct net_link *link = troubled_link(net, from, to);
    const rp_time_ns until_ns =
        net_later(net_now(net) + duration_ns, link->trouble->stalled_until_ns);
    stall_until(net, link, duration_ns == 0 ? 0 : until_ns);
    if (duration_ns != 0) {
        net_publish_fault(
            net, from,
            (struct sim_fault_record){SIM_FAULT_STALL, .text = sim_net_site_id(net, to)});
    }
}

int sim_net_segment(struct sim_net *net, sim_site from, sim_site to, const size_t *sizes_bytes,
                    size_t size_count, bool is_coalesced)
{
    sim_coarse_interrupt_all(net->spec.coarse);
    struct net_segment *kept = &troubled_link(net, from, to)->trouble->segment;
    struct net_segment segment = {is_coalesced, size_count, {0}};
    for (size_t index = 0; index < size_count; index += 1) {
        if (index == NET_SEGMENT_SIZES || sizes_bytes[index] == 0) {
            return RP_ERR_INVALID;
        }
        segment.sizes_bytes[index] = sizes_bytes[index];
    }
    *kept = segment;
    if (size_count > 0 || is_coalesced) {
        sim_net_arm(net, "segment", from, to);
    }
    return 0;
}

/* ---- Partitions -------------------------------------------------------------------------------- */

static void partition_free(struct net_partition *partition)
{
    struct sim_net *net = partition->net;
    RP_LIST_REMOVE(net->partitions, partition);
    sim_event_queue_cancel(net->spec.queue, partition->event);
    for (size_t index = 0; index < partition->link_count; index += 1) {
        partition->links[index]->cut_count -= 1;
    }
    if (partition->isolated != SIM_SITE_NONE) {
        net->sites[partition->isolated].isolated_count -= 1;
    }
    rp_release(net->spec.alloc, partition);
}

void net_partitions_free(struct sim_net *net)
{
    while (net->partitions != NULL) {
        partition_free(net->partitions);
    }
}

static void partition_over(void *context, uint64_t argument)
{
    (void)argument;
    struct net_partition *partition = context;
    struct sim_net *net = partition->net;
    partition->event = 0;
    enum sim_fault_kind kind =
        partition->isolated == SIM_SITE_NONE ? SIM_FAULT_PARTITION : SIM_FAULT_ISOLATE;
    net_publish_fault(net, partition->isolated,
                      (struct sim_fault_record){kind, .is_end = true, .id = partition->fault_id});
    partition_free(partition);
    net_kick(net);
}

static struct net_partition *partition_new(struct sim_net *net, size_t link_max,
                                           rp_time_ns duration_ns)
{
    struct net_partition *partition =
        sim_allocate(net->spec.alloc, sizeof *partition + link_max * sizeof(struct net_link *));
    partition->net = net;
    partition->isolated = SIM_SITE_NONE;
    partition->fault_id = ++net->last_fault_id;
    RP_LIST_ADD(net->partitions, partition);
    if (duration_ns != 0) {
        partition->event = sim_event_queue_add(net->spec.queue, net_now(net) + duration_ns,
                                               SIM_EVENT_FAULT, partition_over, partition, 0);
    }
    return partition;
}

static void partition_cut(struct net_partition *partition, sim_site from, sim_site to)
{
    struct net_link *link = net_link(partition->net, from, to);
    link->cut_count += 1;
    sim_net_arm(partition->net, "partition", from, to);
    partition->links[partition->link_count++] = link;
}

/* The text of the mark is "a, b | c", cut to this length. */
#define PARTITION_TEXT_BYTES_MAX 511

static void publish_partition(const struct net_partition *partition, const sim_site *sources,
                              size_t source_count, const sim_site *targets, size_t target_count,
                              bool is_oneway)
{
    struct sim_net *net = partition->net;
    struct rp_view *ids =
        sim_allocate(net->spec.alloc, (source_count + target_count + 1) * sizeof *ids);
    struct sim_builder text = {0};
    for (size_t at = 0; at < source_count + target_count; at += 1) {
        ids[at] =
            sim_net_site_id(net, at < source_count ? sources[at] : targets[at - source_count]);
        sim_builder_text(&text, at == 0              ? ""
                                : at != source_count ? ", "
                                : is_oneway          ? " -> "
                                                     : " | ");
        sim_builder_append(&text, ids[at]);
    }
    if (text.length_bytes > PARTITION_TEXT_BYTES_MAX) {
        sim_builder_truncate(&text, PARTITION_TEXT_BYTES_MAX);
    }
    net_publish_fault(net, SIM_SITE_NONE,
                      (struct sim_fault_record){
                          SIM_FAULT_PARTITION, .id = partition->fault_id,
                          .text = sim_builder_view(&text),
                          .sides = {{ids, source_count}, {ids + source_count, target_count}},
                          .is_oneway = is_oneway});
    sim_builder_clear(&text);
    rp_release(net->spec.alloc, ids);
}

void sim_net_partition(struct sim_net *net, const sim_site *sources, size_t source_count,
                       const sim_site *targets, size_t target_count, bool is_oneway,
                       rp_time_ns duration_ns)
{
    struct net_partition *partition =
        partition_new(net, 2 * source_count * target_count, duration_ns);
    publish_partition(partition, sources, source_count, targets, target_count, is_oneway);
    (void)sim_effects_expect(net->spec.reach, "partition", rp_view_text(""));
    for (size_t source = 0; source < source_count; source += 1) {
        for (size_t target = 0; target < target_count; target += 1) {
            if (sources[source] == targets[target]) {
                continue;
            }
            partition_cut(partition, sources[source], targets[target]);
            if (!is_oneway) {
                partition_cut(partition, targets[target], sources[source]);
            }
        }
    }
}

void sim_net_isolate(struct sim_net *net, sim_site site, rp_time_ns duration_ns)
{
    struct net_partition *partition = partition_new(net, 0, duration_ns);
    partition->isolated = site;
    net->sites[site].isolated_count += 1;
    sim_effects_arm(net->spec.reach, "isolate", sim_net_site_id(net, site), site);
    net_publish_fault(net, site,
                      (struct sim_fault_record){SIM_FAULT_ISOLATE, .id = partition->fault_id});
}

void sim_net_end_isolation(struct sim_net *net, sim_site site)
{
    struct net_partition *partition = net->partitions;
    while (partition != NULL && (partition->isolated != site || partition->event != 0)) {
        partition = partition->next;
    }
    if (partition != NULL) {
        partition_over(partition, 0);
    }
}

enum sim_net_inbound sim_net_inbound(const struct sim_net *net, sim_site site)
{
    return net->sites[site].inbound;
}

void sim_net_set_inbound(struct sim_net *net, sim_site site, enum sim_net_inbound inbound)
{
    net->sites[site].inbound = inbound;
    if (inbound != SIM_NET_ANSWERS) {
        sim_effects_arm(net->spec.reach, inbound == SIM_NET_REFUSES ? "refuse" : "blackhole",
                        sim_net_site_id(net, site), site);
    }
    net_publish_fault(
        net, site,
        (struct sim_fault_record){SIM_FAULT_INBOUND, .is_end = inbound == SIM_NET_ANSWERS});
    net_kick(net);
}

void sim_net_reuse_handles(struct sim_net *net, bool is_reused)
{
    net->is_handle_reused = is_reused;
    if (is_reused) {
        sim_effects_arm(net->spec.reach, "reuse_handles", rp_view_text(""), 0);
    }
}

void sim_net_end_faults(struct sim_net *net)
{
    net_publish_fault(net, SIM_SITE_NONE,
                      (struct sim_fault_record){SIM_FAULT_NETWORK, .is_end = true});
    net_partitions_free(net);
    net_firewalls_free(net);
    for (struct net_trouble *trouble = net->troubles; trouble != NULL; trouble = trouble->next) {
        net_link_set_faults(net, trouble->link, &trouble->distance);
        stall_until(net, trouble->link, 0);
        trouble->segment = (struct net_segment){0};
    }
    for (size_t site = 0; site < net->site_count; site += 1) {
        net->sites[site].inbound = SIM_NET_ANSWERS;
    }
    net->is_handle_reused = false;
    sim_dns_set_stale(net->spec.dns, 0, NULL);
    net_kick(net);
}

void sim_net_heal(struct sim_net *net)
{
    for (struct net_trouble *trouble = net->troubles; trouble != NULL; trouble = trouble->next) {
        trouble->distance = (struct sim_link_faults){0};
    }
    sim_net_end_faults(net);
}
