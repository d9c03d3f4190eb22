/* Polls simulated nodes as a driver polls real ones, so that the outside judge can be tested where the truth is
 * known. */
#include "sim/base/memory.h"
#include "sim/run/run_internal.h"

/* A pod's manifest as last reported. The views are borrowed from the node, and hold until it applies an entry. */
struct listing {
    uint64_t life, applied_index;
    struct sim_reported_file *files;
    size_t count, max;
};

struct poller {
    struct sim_run *run;
    const struct rp_alloc *alloc; /* frees everything with the run */
    struct listing *listings;     /* by the pod's number */
    struct sim_reported_member *members;
    size_t listing_max, member_max;
};

static void list_files(struct poller *poller, const struct sim_pod *pod,
                       const struct rp_manifest *manifest, struct sim_report *report)
{
    struct listing *listing = &poller->listings[pod->number];
    report->applied_index = rp_manifest_applied_index(manifest);
    if (listing->life != pod->life || listing->applied_index != report->applied_index) {
        *listing =
            (struct listing){pod->life, report->applied_index, listing->files, 0, listing->max};
        const struct rp_file_entry *entry;
        for (struct rp_view cursor = {0}; rp_manifest_page(manifest, cursor, &entry, 1) == 1;) {
            *SIM_APPEND_IN(poller->alloc, listing->files, listing->count, listing->max) =
                (struct sim_reported_file){entry->path, entry->sha256, entry->origin_node_id,
                                           entry->size_bytes, entry->lsn};
            cursor = entry->path;
            rp_file_entry_release(entry); /* The manifest keeps its own reference. */
        }
    }
    report->files = listing->files;
    report->file_count = listing->count;
    report->files_version = rp_manifest_digest(manifest).low;
}

static void list_members(struct poller *poller, const struct sim_pod *pod,
                         struct sim_report *report)
{
    size_t cursor = 0;
    for (const struct rp_peer *peer; (peer = rp_node_next_listed(pod->node, &cursor)) != NULL;) {
        *SIM_APPEND_IN(poller->alloc, poller->members, report->member_count, poller->member_max) =
            (struct sim_reported_member){peer->id, rp_view_text(rp_peer_state_name(peer->state))};
    }
    report->members = poller->members;
}

static void name_roles(const struct sim_pod *pod, const struct rp_manifest *manifest,
                       struct sim_report *report)
{
    const struct rp_consensus_status status = sim_pod_consensus_status(pod);
    const struct rp_node_record *primary = rp_manifest_primary_writer(manifest);
    report->is_leader = status.is_leader;
    report->term = status.term;
    if (status.has_leader) {
        const struct rp_node_record *leader =
            rp_manifest_node_by_raft_id(manifest, status.leader_raft_id);
        report->leader_id = leader != NULL ? leader->id : rp_view_text("?");
    }
    report->primary_id = primary != NULL ? primary->id : rp_view_text("");
}

static void poll_pod(struct poller *poller, struct sim_pod *pod)
{
    const rp_time_ns now_ns = sim_run_now(poller->run);
    const struct rp_manifest *manifest = rp_node_manifest(pod->node);
    struct sim_report report = {now_ns, now_ns, .is_ready = sim_pod_is_ready(pod),
                                .is_query_gated = rp_node_is_query_gated(pod->node)};
    if (manifest != NULL) {
        list_files(poller, pod, manifest, &report);
        list_members(poller, pod, &report);
        name_roles(pod, manifest, &report);
    }
    pod->world->check->reported(pod->checked, &report);
}

static void poll_all(void *context, uint64_t argument)
{
    struct poller *poller = context;
    struct sim_run *run = poller->run;
    poller->listings = sim_dense_reserve(poller->alloc, poller->listings, &poller->listing_max,
                                         run->pod_count, sizeof *poller->listings);
    for (size_t number = 0; number < run->pod_count; number += 1) {
        struct sim_pod *pod = run->pods[number];
        if (pod->node != NULL && !pod->is_frozen && !pod->is_stopped) {
            poll_pod(poller, pod);
        }
    }
    (void)sim_world_after(run->worlds[0], SIM_REPORT_INTERVAL_NS, SIM_EVENT_WORLD, poll_all, poller,
                          argument);
}

void sim_run_begin_polling(struct sim_run *run)
{
    struct poller *poller = sim_world_hold(run->worlds[0], sizeof *poller);
    *poller = (struct poller){.run = run, .alloc = &run->worlds[0]->held.alloc};
    poll_all(poller, 0);
}
