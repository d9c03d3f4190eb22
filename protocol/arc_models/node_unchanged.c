#include "protocol/arc_models/node_unchanged.h"

#include "protocol/arc_models/node_copies.h"
#include "protocol/node/node_context.h"
#include "protocol/node/transfer/node_pull.h"

#define RUN_COUNT_MIN    16
#define STEP_NS          RP_NS_PER_S
#define SAMPLE_COUNT_MAX 128
#define GOLDEN_FRACTION  0x9e3779b9U /* 0.618 in units of 2^-32 */

static uint64_t smaller(uint64_t left, uint64_t right)
{
    return left < right ? left : right;
}

/* Returns true if the release queues every file of the present manifest, and a stat alone decides. */
static bool checks_by_stat(const struct rp_traits *traits)
{
    return traits->presence == RP_PRESENT_PUBLISHED_SAME_SIZE &&
           traits->own_files != RP_OWN_FILES_SKIPPED && traits->walk_pages == RP_WALK_TO_THE_END;
}

/* Returns the index of the first file from `path` on. An empty path stands for the end of the manifest. */
static size_t index_of(const struct rp_manifest *manifest, struct rp_view path)
{
    if (path.length_bytes == 0) {
        return rp_manifest_file_count(manifest);
    }
    return rp_manifest_rank(manifest, path) - (rp_manifest_file(manifest, path) != NULL);
}

/* behaviour.md 10.2: a pass fills the queue to the high-water mark once in each `period_ns`. Returns how long a new file
 * waits on average, if the workers need `drain_ns` for that many files. */
static rp_time_ns average_wait_ns(rp_time_ns drain_ns, rp_time_ns period_ns)
{
    return drain_ns >= period_ns ? drain_ns - period_ns / 2 : drain_ns * drain_ns / (2 * period_ns);
}

/* Returns the index of the first file in the range that has to be hashed or replaced, or `end` if there is none. */
static size_t first_suspect(const struct rp_node *node, size_t first, size_t end)
{
    while (first < end && node_copies_vouch_for(node, rp_manifest_file_at(node->manifest, first))) {
        first += 1;
    }
    return first;
}

/* Returns about how many of `count` files the pass checks itself instead of queueing them (node_own_files.h). A long
 * run is sampled, so that the cost of a rescan does not grow with the manifest. The samples follow the golden ratio,
 * since evenly spaced ones could all hit one of several writers that take turns. */
static uint64_t estimate_own(const struct rp_node *node, size_t first, uint64_t count)
{
    RP_ASSERT(count > 0 && count <= UINT32_MAX);
    if (rp_view_is(rp_view_text(node->config.role), "reader")) {
        return 0;
    }
    const uint64_t sample_count = smaller(count, SAMPLE_COUNT_MAX);
    uint64_t own_count = 0;
    for (uint64_t sample = 0; sample < sample_count; sample += 1) {
        const uint64_t fraction = (sample * GOLDEN_FRACTION) & UINT32_MAX;
        const uint64_t offset = sample_count == count ? sample : (fraction * count) >> 32;
        const struct rp_file_entry *entry = rp_manifest_file_at(node->manifest, first + offset);
        own_count += rp_view_equal(entry->origin_node_id, node_id(node));
    }
    return own_count * count / sample_count;
}

struct rp_catchup_run node_pass_unchanged(struct rp_node *node, struct rp_view cursor,
                                          enum rp_announce_source source, size_t high_water,
                                          uint32_t worker_count)
{
    const struct rp_unchanged_port *port = &node->ports.unchanged;
    const struct rp_manifest *manifest = node->manifest;
    struct rp_unchanged unchanged;
    if (port->find == NULL || worker_count == 0 || !checks_by_stat(node->traits) ||
        !port->find(port->state, cursor, &unchanged)) {
        rp_puller_resume_pass(node_puller(node), node_now(node));
        return (struct rp_catchup_run){0};
    }
    const rp_time_ns file_ns = unchanged.stat_ns / worker_count + 1;
    const uint64_t burst_count = high_water + worker_count;
    const size_t first = rp_manifest_rank(manifest, cursor);
    const uint64_t step_count =
        smaller(STEP_NS / RP_WALK_PAUSE_NS * burst_count, STEP_NS / file_ns + 1);
    size_t end = smaller(index_of(manifest, unchanged.end_path),
                         index_of(manifest, rp_readiness_next_failure(node->readiness, cursor)));
    RP_ASSERT(first <= end);
    if (node_copies_are_recorded(node)) {
        end = first_suspect(node, first, smaller(end, first + step_count + high_water + 1));
    }
    if (end - first < RUN_COUNT_MIN) {
        rp_puller_resume_pass(node_puller(node), node_now(node));
        return (struct rp_catchup_run){0};
    }
    const bool is_last_step = end - first <= step_count + high_water;
    const uint64_t count = is_last_step ? end - first : step_count;
    const uint64_t own_count = estimate_own(node, first, count);
    const uint64_t other_count = count - own_count;
    const uint64_t depth = smaller(end - first, high_water) * other_count / count;
    const rp_time_ns paced_ns =
        other_count / burst_count * RP_WALK_PAUSE_NS + other_count % burst_count * file_ns;
    const rp_time_ns checks_ns = other_count * file_ns;
    const rp_time_ns work_ns =
        (paced_ns > checks_ns ? paced_ns : checks_ns) + own_count * (unchanged.stat_ns + 1);
    const rp_time_ns wait_ns = average_wait_ns(depth * file_ns, smaller(work_ns, RP_WALK_PAUSE_NS));
    const rp_time_ns backlog_ns = is_last_step ? work_ns : work_ns + wait_ns;
    /* A rescan ends when it has queued the last file, while some of the run are still queued. Readiness waits until
     * the files of the walk are checked. */
    const uint64_t later_count = rp_manifest_file_count(manifest) - first - count;
    const uint64_t queued_count =
        source == RP_ANNOUNCE_RESCAN ? depth - smaller(depth, later_count) : 0;
    const struct rp_catchup_run run = {
        .count = count,
        .last = rp_manifest_file_at(manifest, first + count - 1),
        .duration_ns = work_ns - queued_count * file_ns,
    };
    const struct rp_pull_backlog backlog = {depth, wait_ns, node_now(node) + backlog_ns,
                                            !is_last_step};
    rp_puller_pass_over(node_puller(node), count, &backlog);
    NODE_SEE(node, .kind = RP_SEE_UNCHANGED, .path = rp_manifest_file_at(manifest, first)->path,
             .code = rp_view_text(source == RP_ANNOUNCE_WALK ? "walk" : "rescan"), .value = count,
             .value2 = backlog_ns);
    return run;
}

/* The node's own record only selects the files for which it is worth asking the port. */
bool node_pass_registered(struct rp_node *node, const struct rp_file_entry *entry)
{
    const struct rp_unchanged_port *port = &node->ports.unchanged;
    struct rp_unchanged unchanged;
    if (port->find == NULL || !checks_by_stat(node->traits) || node->is_stopping ||
        !node->config.is_replication_enabled ||
        rp_view_equal(entry->origin_node_id, node_id(node)) ||
        !rp_presence_holds(node->presence, entry) ||
        !port->find(port->state, rp_view_make(NULL, 0), &unchanged) || unchanged.stat_ns != 0 ||
        unchanged.end_path.length_bytes != 0) {
        return false;
    }
    rp_puller_pass_over(node_puller(node), 1, &(struct rp_pull_backlog){0});
    NODE_SEE(node, .kind = RP_SEE_UNCHANGED, .path = entry->path, .code = rp_view_text("log"),
             .value = 1);
    return true;
}
