#include "sim/workload/query.h"

#include "sim/truth/reads.h"
#include "sim/cluster/world_state.h"

#define PAGE_MAX 256

/* ---- What is missing ------------------------------------------------------------------------------ */

/* Itself, or all that was merged into it. */
static bool has_rows(struct sim_pod *pod, const struct sim_version *version)
{
    if (sim_pod_reads_version(pod, version)) {
        return true;
    }
    bool has_all = sim_version_is_merge(version);
    for (size_t row = 0; has_all && row < version->source_count; row += 1) {
        has_all = has_rows(pod, version->sources[row]);
    }
    return has_all;
}

/* A version that no flush made has no bytes to compare with: its size must do. */
static bool is_read(struct sim_pod *pod, const struct sim_truth_file *file)
{
    if (file->version != NULL) {
        return has_rows(pod, file->version);
    }
    const struct sim_content *content = sim_store_content(pod->store, file->path);
    return content != NULL && file->size_bytes >= 0 &&
           content->length_bytes == (uint64_t)file->size_bytes;
}

/* Returns true if the ground truth's record of a copy may replace a look at the disk. */
static bool reads_each_held_file(struct sim_pod *pod)
{
    const struct rp_manifest *manifest = sim_pod_manifest(pod);
    return pod->world->spec.has_shortcuts && manifest != NULL &&
           !rp_manifest_knows_merges(manifest);
}

static void look_at_manifest(struct sim_pod *pod, struct rp_view prefix,
                             struct sim_query_answer *answer)
{
    size_t place = sim_truth_place(pod->world->truth, prefix);
    const bool trusts_truth = reads_each_held_file(pod);
    const struct sim_truth_file *file;
    while ((file = sim_truth_registered(pod->world->truth, &place)) != NULL &&
           rp_view_starts_with(file->path, prefix)) {
        answer->looked_count += 1;
        if (!(trusts_truth && sim_truth_holds(pod->world->truth, pod, file)) &&
            !is_read(pod, file)) {
            answer->missing_count += 1;
            if (pod->is_damaged_unseen &&
                sim_world_traits(pod->world, pod->life_release)->presence == RP_PRESENT_VERIFIED) {
                sim_world_needs_simulation(
                    pod->world, "n:query found a damaged file but cannot report it to a real node");
            }
            if (pod->node != NULL) {
                rp_node_missed(pod->node, file->path, file->sha256);
            }
        }
    }
}

/* ---- What is read twice ---------------------------------------------------------------------------- */

/* Returns true if a query reads this unregistered file, and reads some of its rows in another file too. */
static bool is_duplicate(struct sim_pod *pod, struct rp_view path)
{
    const struct sim_truth_file *file = sim_truth_file(pod->world->truth, path);
    if ((file != NULL && file->is_registered) || !sim_pod_reads(pod, path)) {
        return false;
    }
    const struct sim_version *version =
        sim_truth_shown(pod->world->truth, path, sim_store_content(pod->store, path));
    for (size_t part = 0; version != NULL && part < version->part_count; part += 1) {
        if (sim_pod_read_count(pod, version->parts[part]) >= 2) {
            return true;
        }
    }
    return false;
}

static void look_at_disk(struct sim_pod *pod, struct rp_view prefix,
                         struct sim_query_answer *answer)
{
    struct rp_view names[PAGE_MAX], cursor = prefix;
    if (prefix.length_bytes > 0 && sim_store_content(pod->store, prefix) != NULL) {
        answer->looked_count += 1;
        answer->duplicated_count += is_duplicate(pod, prefix);
    }
    for (size_t count = PAGE_MAX; count == PAGE_MAX;) {
        count = sim_pod_files(pod, cursor, names, PAGE_MAX);
        for (size_t row = 0; row < count; row += 1) {
            cursor = names[row];
            if (!rp_view_starts_with(cursor, prefix)) {
                return;
            }
            answer->looked_count += 1;
            answer->duplicated_count += is_duplicate(pod, cursor);
        }
    }
}

int sim_query(struct sim_pod *pod, struct rp_view prefix, struct sim_query_answer *answer_out)
{
    *answer_out = (struct sim_query_answer){0};
    if (!sim_pod_has_process(pod)) {
        return RP_ERR_STOPPED;
    }
    answer_out->is_gated = sim_pod_is_query_gated(pod);
    if (answer_out->is_gated && pod->node != NULL) {
        (void)rp_node_query(pod->node, prefix); /* refused there, and counted */
    } else if (!answer_out->is_gated) {
        look_at_manifest(pod, prefix, answer_out);
        look_at_disk(pod, prefix, answer_out);
        answer_out->duplicated_count += sim_ledger_repeated_count(pod, prefix);
        /* A paused process answers nothing, and has not seen the writes that its disk has completed meanwhile. */
        if (!pod->is_frozen) {
            pod->world->check->query(pod->checked);
        }
        answer_out->is_complete = answer_out->missing_count == 0;
    }
    return 0;
}
