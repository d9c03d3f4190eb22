#include "sim/workload/query.h"

#include "sim/cluster/reads.h"
#include "sim/cluster/world_state.h"

#define PAGE_MAX 256

struct query {
    struct sim_pod *pod;
    struct rp_view prefix;
    struct sim_query_answer answer;
};

/* ---- What is missing ------------------------------------------------------------------------------ */

/* Itself, or all that was merged into it. */
static bool has_rows(const struct query *query, const struct sim_version *version)
{
    if (sim_pod_reads_version(query->pod, version)) {
        return true;
    }
    size_t row = 0;
    while (row < version->source_count && sim_version_is_merge(version) &&
           has_rows(query, version->sources[row])) {
        row += 1;
    }
    return row > 0 && row == version->source_count;
}

/* A version that no flush made has no bytes to compare with: its size must do. */
static bool is_read(const struct query *query, const struct sim_truth_file *file)
{
    if (file->version != NULL && file->version->is_known) {
        return has_rows(query, file->version);
    }
    const struct sim_content *content = sim_store_content(query->pod->store, file->path);
    return content != NULL && file->size_bytes >= 0 &&
           content->length_bytes == (uint64_t)file->size_bytes;
}

static void look_at_manifest(struct query *query)
{
    struct sim_truth *truth = query->pod->world->truth;
    size_t place = sim_truth_place(truth, query->prefix);
    const struct sim_truth_file *file;
    while ((file = sim_truth_registered(truth, &place)) != NULL &&
           rp_view_starts_with(file->path, query->prefix)) {
        query->answer.looked_count += 1;
        if (!is_read(query, file)) {
            query->answer.missing_count += 1;
            if (query->pod->is_damaged_unseen && query->pod->life_release == RP_RELEASE_CURRENT) {
                sim_world_needs_simulation(
                    query->pod->world,
                    "n:query found a damaged file but cannot report it to a real node");
            }
            if (query->pod->node != NULL) {
                rp_node_missed(query->pod->node, file->path, file->sha256);
            }
        }
    }
}

/* ---- What is read twice ---------------------------------------------------------------------------- */

static bool is_registered(const struct query *query, struct rp_view path)
{
    const struct sim_truth_file *file = sim_truth_file(query->pod->world->truth, path);
    return file != NULL && file->is_registered;
}

/* Are some of its rows in another file as well? */
static bool is_read_twice(const struct query *query, struct rp_view path)
{
    struct sim_pod *pod = query->pod;
    const struct sim_version *version =
        sim_truth_shown(pod->world->truth, path, sim_store_content(pod->store, path));
    size_t part = 0;
    while (version != NULL && part < version->part_count &&
           sim_pod_read_count(pod, version->parts[part]) < 2) {
        part += 1;
    }
    return version != NULL && part < version->part_count;
}

static void look_at_name(struct query *query, struct rp_view path)
{
    query->answer.looked_count += 1;
    query->answer.duplicated_count += !is_registered(query, path) &&
                                      sim_pod_reads(query->pod, path) && is_read_twice(query, path);
}

static void look_at_disk(struct query *query)
{
    struct rp_view names[PAGE_MAX];
    struct rp_view cursor = query->prefix;
    if (cursor.length_bytes > 0 && sim_store_content(query->pod->store, cursor) != NULL) {
        look_at_name(query, cursor);
    }
    for (bool has_more = true; has_more;) {
        size_t count = sim_pod_files(query->pod, cursor, names, PAGE_MAX);
        has_more = count == PAGE_MAX;
        for (size_t row = 0; row < count; row += 1) {
            if (rp_view_starts_with(names[row], query->prefix)) {
                look_at_name(query, names[row]);
            } else {
                has_more = false;
            }
            cursor = names[row];
        }
    }
}

int sim_query(struct sim_pod *pod, struct rp_view prefix, struct sim_query_answer *answer_out)
{
    struct query query = {.pod = pod, .prefix = prefix};
    memset(answer_out, 0, sizeof *answer_out);
    if (pod->node == NULL && pod->process == NULL) {
        return RP_ERR_STOPPED;
    }
    query.answer.is_gated = sim_pod_is_query_gated(pod);
    if (query.answer.is_gated && pod->node != NULL) {
        (void)rp_node_query(pod->node, prefix); /* refused there, and counted */
    } else if (!query.answer.is_gated) {
        look_at_manifest(&query);
        look_at_disk(&query);
        /* A paused process answers nothing, and has not seen the writes that its disk has completed meanwhile. */
        if (!pod->is_frozen) {
            pod->world->check->query(pod->checked);
        }
    }
    query.answer.is_complete = !query.answer.is_gated && query.answer.missing_count == 0;
    *answer_out = query.answer;
    return 0;
}
