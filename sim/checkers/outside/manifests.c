/* Judges the manifests that nodes report: manifest-clean, stays-deleted and manifest-agreement. */
#include "sim/checkers/model/model.h"
#include "sim/checkers/outside/state.h"

bool judge_lists(const struct judge_pod *pod, struct rp_view path,
                 const struct sim_version *version)
{
    const struct judge_entry *entry = rp_table_get(&pod->process.entries, path);
    return entry != NULL && entry->is_listed && (version == NULL || entry->version == version);
}

bool judge_may_have_forgotten(const struct judge_pod *pod)
{
    return judge_traits(pod)->deletion_memory == RP_DELETIONS_TOMBSTONES &&
           sim_truth_version_count(judge_truth(pod)) > judge_traits(pod)->limits.deletion_memory;
}

static void unlist(struct judge_pod *pod, struct judge_entry *entry)
{
    entry->former = entry->is_listed ? entry->version : entry->former;
    entry->is_listed = false;
    entry->changed_ns = judge_now(pod);
}

static void list_file(struct judge_pod *pod, struct judge_entry *entry,
                      const struct sim_reported_file *file)
{
    const struct sim_version *version =
        sim_truth_version(judge_truth(pod), file->path, file->sha256);
    const struct rp_file_record record = {
        .path = file->path, .sha256 = file->sha256, .size_bytes = file->size_bytes};
    struct rp_model_rules rules = rp_release_describe(sim_pod_release(pod->pod))->model;
    rules.checks_paths = rules.checks_content = true;
    const char *flaw = model_flaw(&rules, &record);
    judge_check(pod, SIM_PROP_MANIFEST_CLEAN, flaw == NULL, "entry",
                "an entry of the manifest has an invalid %s", flaw);
    const bool is_back = version != NULL && version == entry->former &&
                         version->repeat_count == 0 &&
                         !(entry->is_listed && entry->version == version);
    judge_check(
        pod, SIM_PROP_STAYS_DELETED,
        !is_back || sim_world_result(pod->judge->world)->releases != 1U << RP_RELEASE_CURRENT ||
            pod->judge->was_rolled_back || pod->judge->has_accepted_attacker ||
            judge_may_have_forgotten(pod),
        "applied/again", "%.*s is registered again in a version that was replaced or deleted",
        CHECK_TEXT(file->path));
    if (!entry->is_listed || entry->version != version || entry->lsn != file->lsn) {
        unlist(pod, entry);
    }
    entry->is_listed = true;
    entry->version = version;
    entry->lsn = file->lsn;
    pod->judge->lsn_max = file->lsn > pod->judge->lsn_max ? file->lsn : pod->judge->lsn_max;
}

static void read_manifest(struct judge_pod *pod, const struct sim_report *report)
{
    struct judge_process *process = &pod->process;
    struct judge_entry *entry;
    process->digest = 0;
    process->listing_count += 1;
    for (size_t row = 0; row < report->file_count; row += 1) {
        const struct sim_reported_file *file = &report->files[row];
        entry = check_record(&process->entries, &pod->memory.alloc, file->path, sizeof *entry);
        if (!entry->is_listed || file->lsn == 0 || entry->lsn != file->lsn) {
            list_file(pod, entry, file);
        }
        entry->listing = process->listing_count;
        process->digest += rp_table_hash(file->path) * (rp_table_hash(file->sha256) | 1) +
                           (uint64_t)file->size_bytes;
    }
    for (size_t cursor = 0; (entry = rp_table_next(&process->entries, &cursor)) != NULL;) {
        if (entry->is_listed && entry->listing != process->listing_count) {
            unlist(pod, entry);
        }
    }
}

/* A report's index and manifest come from different moments, so they belong together only once both stand still. */
static bool is_steady(const struct judge_process *process)
{
    return process->applied_index != 0 &&
           process->answered_ns > process->unchanged_ns + JUDGE_SLACK_NS;
}

static void check_agreement(struct judge_pod *pod)
{
    const struct judge_process *own = &pod->process;
    for (struct judge_pod *other = pod->judge->pods; other != NULL; other = other->next) {
        if (other != pod && is_steady(&other->process) && judge_is_member(other) &&
            other->process.applied_index == own->applied_index &&
            sim_pod_release(other->pod) == sim_pod_release(pod->pod) &&
            other->process.term == own->term) {
            judge_check(pod, SIM_PROP_MANIFEST_AGREEMENT, other->process.digest == own->digest,
                        "applied", "after log entry %llu its manifest differs from that of %.*s",
                        (unsigned long long)own->applied_index,
                        CHECK_TEXT(sim_pod_label(other->pod)));
            return;
        }
    }
}

void judge_manifest_reported(struct judge_pod *pod, const struct sim_report *report)
{
    struct judge_process *process = &pod->process;
    const bool is_new =
        process->listing_count == 0 || report->files_version != process->files_version;
    if (is_new) {
        read_manifest(pod, report);
    }
    if (is_new || report->applied_index != process->applied_index) {
        process->files_version = report->files_version;
        process->applied_index = report->applied_index;
        process->unchanged_ns = report->answered_ns;
        process->is_compared = false;
    } else if (!process->is_compared && is_steady(process) && judge_is_member(pod)) {
        process->is_compared = true;
        check_agreement(pod);
    }
}
