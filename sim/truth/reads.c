#include "sim/truth/reads.h"

#include "protocol/node/node.h"
#include "sim/truth/truth.h"
#include "sim/cluster/world_state.h"
#include "sim/ports/store/store.h"

/* Returns true if the pod's disk has this version. Comparing the path is enough, unless the path was reused: then
 * the content is compared. */
static bool is_entry_on_disk(const void *context, const struct rp_file_entry *version)
{
    struct sim_pod *pod = *(struct sim_pod *const *)context;
    const struct sim_content *content = sim_store_content(sim_pod_store(pod), version->path);
    const struct rp_file_entry *entry =
        rp_manifest_file(rp_node_manifest(sim_pod_node(pod)), version->path);
    if (content == NULL || ((entry == NULL || entry == version) &&
                            !rp_node_has_outdated(sim_pod_node(pod), version->path))) {
        return content != NULL;
    }
    const struct sim_version *shown =
        sim_truth_shown(sim_world_truth(sim_pod_world(pod)), version->path, content);
    return shown != NULL && rp_view_equal(shown->sha256, version->sha256);
}

/* behaviour.md 7.4: `current` keeps a damaged or outdated copy until it has the right one, and counts that file as
 * missing. `shown` is the version on the disk, or NULL. */
static bool is_known_to_differ(struct sim_pod *pod, struct rp_view path,
                               const struct sim_version *shown)
{
    const struct rp_manifest *manifest = rp_node_manifest(pod->node);
    if (manifest == NULL || !rp_manifest_knows_merges(manifest)) {
        return false;
    }
    const struct rp_file_entry *entry = rp_manifest_file(manifest, path);
    const struct rp_file_entry *wanted = entry != NULL && !rp_node_has_outdated(pod->node, path)
                                             ? entry
                                             : rp_manifest_last_deletion(manifest, path);
    if (wanted == NULL ||
        (shown != NULL && (rp_view_equal(shown->sha256, wanted->sha256) ||
                           (entry != NULL && rp_view_equal(shown->sha256, entry->sha256))))) {
        return false;
    }
    return !rp_node_holds(pod->node, wanted);
}

bool sim_pod_is_query_gated(const struct sim_pod *pod)
{
    return pod->node != NULL ? pod->is_http_closed || rp_node_is_query_gated(pod->node)
                             : pod->report == NULL || pod->report->is_query_gated;
}

bool sim_pod_answers_queries(const struct sim_pod *pod)
{
    return sim_pod_has_process(pod) && !pod->is_frozen && !sim_pod_is_query_gated(pod);
}

bool sim_pod_reads(struct sim_pod *pod, struct rp_view path)
{
    struct rp_node *node = sim_pod_node(pod);
    /* A real process is taken to read every file on its disk, as Arc does. */
    const struct rp_manifest *manifest = node == NULL ? NULL : rp_node_manifest(node);
    if (manifest == NULL) {
        return true;
    }
    if (!rp_manifest_knows_merges(manifest)) {
        const struct rp_file_entry *output = rp_node_merged_into(node, path);
        const struct sim_content *content =
            output == NULL ? NULL : sim_store_content(sim_pod_store(pod), output->path);
        return content == NULL || content->length_bytes != (uint64_t)output->size_bytes;
    }
    const struct rp_file_entry *entry = rp_manifest_file(manifest, path);
    bool is_outdated = rp_node_has_outdated(node, path);
    if (entry != NULL && (!is_outdated || is_entry_on_disk((const void *)&pod, entry))) {
        return !rp_manifest_is_waiting(manifest, path);
    }
    const struct rp_file_entry *deletion = rp_manifest_last_deletion(manifest, path);
    return deletion != NULL && (!is_outdated || is_entry_on_disk((const void *)&pod, deletion)) &&
           rp_manifest_missing_successor(manifest, deletion, is_entry_on_disk, (const void *)&pod)
                   .length_bytes > 0;
}

bool sim_pod_reads_version(struct sim_pod *pod, const struct sim_version *version)
{
    return sim_store_verify(sim_pod_store(pod), version->path, version->key,
                            version->length_bytes) &&
           sim_pod_reads(pod, version->path);
}

bool sim_pod_query_path(struct sim_pod *pod, struct rp_view path,
                        const struct sim_version **version_out)
{
    const struct sim_content *content = sim_store_content(pod->store, path);
    const struct sim_version *version = *version_out =
        sim_truth_shown(pod->world->truth, path, content);
    return content != NULL && sim_pod_reads(pod, path) && !is_known_to_differ(pod, path, version);
}

size_t sim_pod_read_count(struct sim_pod *pod, const struct sim_rows *rows)
{
    size_t count = 0;
    for (size_t row = 0; row < rows->holder_count; row += 1) {
        count += sim_pod_reads_version(pod, rows->holders[row]);
    }
    return count;
}

bool sim_rows_are_on_disk(const struct sim_pod *pod, const struct sim_rows *rows)
{
    for (size_t row = rows->holder_count; row-- > 0;) { /* The newest is the most likely. */
        if (sim_pod_stores(pod, rows->holders[row])) {
            return true;
        }
    }
    return false;
}

bool sim_rows_are_on_any_disk(const struct sim_world *world, const struct sim_rows *rows,
                              rp_time_ns crashed_by_ns)
{
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        if ((pod->crashed_ns == 0 || pod->crashed_ns > crashed_by_ns) &&
            sim_rows_are_on_disk(pod, rows)) {
            return true;
        }
    }
    return false;
}
