/* Checks the property `nothing-forgotten`: reports files that were flushed to disk but that no manifest lists. */
#include "protocol/registration/partition.h"
#include "sim/check/files/files.h"

static bool are_rows_unregistered(const struct sim_rows *rows)
{
    return !rows->is_committed || (rows->is_undone && !rows->is_deleted);
}

/* Returns true if the version was undone, and the cluster's history has another version of its path or a deletion.
 * The disk does not show which is newer, so that history prevails (behaviour.md 15.5). */
static bool is_undone_and_superseded(const struct check_pod *pod, const struct sim_version *version)
{
    const struct sim_truth_file *file = CHECK_TRUE_FILE(pod, version->path);
    return version->was_undone && file != NULL && file->version != version &&
           (file->is_registered || file->departure != SIM_UNDONE);
}

static void on_file_removed(struct check_pod *pod, struct rp_view path,
                            const struct sim_content *content)
{
    const struct sim_version *version = CHECK_SHOWN(pod, path, content);
    if (version != NULL && version->part_count == 1 && are_rows_unregistered(version->parts[0]) &&
        !is_undone_and_superseded(pod, version)) {
        check_violate(pod, SIM_PROP_NOTHING_FORGOTTEN, "vanished",
                      "the node removes %.*s, which was flushed and never registered",
                      CHECK_TEXT(path));
    }
}

/* Marks the pod for the check in on_all_idle, provided that a leader can be elected. */
static void on_idle(struct check_pod *pod, struct check_idle *idle)
{
    bool *is_checked = pod->state[CHECK_FORGOTTEN];
    *is_checked = idle->is_live;
}

static bool are_rows_in_manifest(struct sim_checks *checks, const struct sim_rows *rows)
{
    for (size_t row = 0; row < rows->holder_count; row += 1) {
        const struct sim_version *holder = rows->holders[row];
        const struct sim_truth_file *file =
            sim_truth_file(sim_world_truth(checks->world), holder->path);
        if (file != NULL && file->is_registered && file->version == holder) {
            return true;
        }
    }
    return false;
}

/* Returns true if the version's registration was undone and this pod cannot repeat it. A reader is not allowed to, and
 * only a path in the layout of the database shows what to register. The run's result lists the file as lost. */
static bool is_undone_for_good(const struct check_pod *pod, const struct sim_version *version)
{
    struct rp_partition partition;
    return is_undone_and_superseded(pod, version) ||
           (version->was_undone && (strcmp(pod->config->role, "reader") == 0 ||
                                    !rp_partition_parse_path(version->path, &partition)));
}

/* Returns true if the pod has this unregistered file version on its disk. Ignores files that the current process
 * flushed (the property `registers-all` covers those) and files that the scenario put on the disk. */
static bool holds_unregistered_version(struct check_pod *pod, const struct sim_version *version)
{
    const bool *is_checked = pod->state[CHECK_FORGOTTEN];
    return *is_checked && !is_undone_for_good(pod, version) &&
           check_store_holds(pod, version->path, version->sha256) &&
           sim_store_is_durable(sim_pod_store(pod->pod), version->path) &&
           !check_flush_is_owed(pod, version->path) && !check_store_is_exempt(pod, version->path);
}

static void report_unregistered_version(struct sim_checks *checks,
                                        const struct sim_version *version)
{
    for (struct check_pod *pod = checks->pods; pod != NULL; pod = pod->next) {
        if (holds_unregistered_version(pod, version)) {
            check_violate(pod, SIM_PROP_NOTHING_FORGOTTEN, "rest/not-named",
                          "%.*s is whole on the disk, and no entry of the manifest has its rows",
                          CHECK_TEXT(version->path));
        }
    }
}

static void on_all_idle(struct sim_checks *checks, bool is_live)
{
    size_t cursor = 0;
    const struct sim_version *version;
    struct sim_truth *truth = sim_world_truth(checks->world);
    while (is_live && (version = sim_truth_next_version(truth, &cursor)) != NULL) {
        size_t part = 0;
        while (part < version->part_count && (version->parts[part]->is_deleted ||
                                              are_rows_in_manifest(checks, version->parts[part]))) {
            part += 1;
        }
        if (part < version->part_count) {
            report_unregistered_version(checks, version);
        }
    }
    for (struct check_pod *pod = checks->pods; pod != NULL; pod = pod->next) {
        bool *is_checked = pod->state[CHECK_FORGOTTEN];
        *is_checked = false;
    }
}

const struct checker checker_forgotten = {
    .pod_bytes = sizeof(bool),
    .idle = on_idle,
    .idle_all = on_all_idle,
    .removed = on_file_removed,
};
