/* In a live run, reports are the only evidence of what is committed. A node's manifest holds committed entries only,
 * but may be old. So any node can show that a file was registered, while the absence of a file proves a deletion only
 * if the node has applied the file's registration. */
#include "sim/cluster/report.h"

#include <stdlib.h>

#include "sim/cluster/volume_snapshot.h"
#include "sim/cluster/world_internal.h"

/* A node that has led for this long has applied all entries of this age, so its manifest overrides the ground truth. */
#define ESTABLISHED_NS (3 * RP_NS_PER_S)
/* A leader's unchanged manifest is compared this often. A longer gap between reports interrupts its leadership. */
#define RECHECK_NS RP_NS_PER_S
/* A registration is expected for this long after its flush, even if the node does not report it as pending. */
#define REGISTRATION_NS (2 * RP_NS_PER_S)

const struct sim_report *sim_pod_report(const struct sim_pod *pod)
{
    return pod->report;
}

const struct sim_live_volume_port *sim_pod_live_volumes(const struct sim_pod *pod)
{
    return pod->world->run->live == NULL ? NULL : pod->world->run->live->volumes;
}

/* ---- Manifests ------------------------------------------------------------------------------- */

static bool is_sole_leader(const struct sim_pod *pod)
{
    bool is_sole = pod->report->is_leader;
    for (size_t index = 0; is_sole && index < pod->world->pod_count; index += 1) {
        const struct sim_pod *other = pod->world->pods[index];
        is_sole = other == pod || other->report == NULL || other->is_frozen ||
                  !other->report->is_leader || other->report->term < pod->report->term;
    }
    return is_sole;
}

/* Returns true if the pod's manifest overrides what the ground truth has recorded for this file. */
static bool overrides(const struct sim_pod *pod, const struct sim_truth_file *file)
{
    const rp_time_ns recorded_ns = file->is_registered ? file->commit_ns : file->delete_ns;
    const rp_time_ns asked_ns = pod->report->asked_ns;
    return pod->reports.leading_since_ns != 0 &&
           asked_ns >= pod->reports.leading_since_ns + ESTABLISHED_NS &&
           asked_ns >= recorded_ns + ESTABLISHED_NS;
}

static bool is_new_registration(const struct sim_pod *pod, const struct sim_reported_file *entry)
{
    const struct sim_truth *truth = pod->world->truth;
    const struct sim_truth_file *file = sim_truth_file(truth, entry->path);
    if (file == NULL || entry->lsn > file->lsn) {
        return true;
    }
    const struct sim_version *version = sim_truth_version(truth, entry->path, entry->sha256);
    if (file->is_registered && version == file->version && entry->lsn == file->lsn) {
        return false;
    }
    const bool is_later_flush =
        entry->lsn == 0 && version != NULL && !version->was_registered &&
        (file->version == NULL || version->flushed_ns > file->version->flushed_ns);
    return is_later_flush || overrides(pod, file);
}

static int compare_path_with_entry(const void *path, const void *entry)
{
    return rp_view_compare(*(const struct rp_view *)path,
                           ((const struct sim_reported_file *)entry)->path);
}

static bool is_listed(const struct sim_report *report, struct rp_view path)
{
    return report->file_count > 0 &&
           bsearch(&path, report->files, report->file_count, sizeof *report->files,
                   compare_path_with_entry) != NULL;
}

/* A file that leaves the manifest although nobody has deleted it is lost, and must never pass as a deletion. */
static void take_absence(struct sim_pod *pod, const struct sim_truth_file *file)
{
    struct sim_world *world = pod->world;
    const uint64_t applied_index = pod->report->applied_index;
    const bool has_indexes = applied_index != 0 && file->lsn != 0;
    const bool has_applied = has_indexes && applied_index > file->lsn;
    enum sim_departure departure = SIM_UNDONE;
    if (file->is_deletion_requested && (has_indexes ? has_applied : is_sole_leader(pod))) {
        departure = SIM_DELETED;
    } else if (has_applied && file->copies.count == 0 && is_sole_leader(pod)) {
        departure = SIM_TIDIED_AWAY;
    } else if (!overrides(pod, file)) {
        return;
    }
    const struct rp_observation seen = {RP_SEE_FILE_DELETED, .path = file->path,
                                        .sha256 = file->sha256, .value = applied_index};
    sim_trace_observation(world->trace, sim_world_true_now(world), sim_pod_label(pod), &seen);
    sim_truth_take_removal(world->truth, pod, file->path, departure);
}

static void take_manifest(struct sim_pod *pod, const struct sim_report *report)
{
    struct sim_world *world = pod->world;
    for (size_t row = 0; row < report->file_count; row += 1) {
        const struct sim_reported_file *entry = &report->files[row];
        if (entry->path.length_bytes != 0 && is_new_registration(pod, entry)) {
            const struct rp_observation seen = {
                RP_SEE_FILE_REGISTERED,  .path = entry->path,
                .sha256 = entry->sha256, .size_bytes = entry->size_bytes,
                .lsn = entry->lsn,       .peer_id = entry->origin_node_id,
                .value = entry->lsn};
            sim_trace_observation(world->trace, sim_world_true_now(world), sim_pod_label(pod),
                                  &seen);
            sim_truth_take_registration(world->truth, &seen, pod->reports.asked_ns);
        }
    }
    const struct sim_truth_file *file;
    for (size_t place = 0; (file = sim_truth_registered(world->truth, &place)) != NULL;) {
        if (!is_listed(report, file->path)) {
            take_absence(pod, file);
        }
    }
}

static void take_live_report(struct sim_pod *pod, const struct sim_report *report, bool is_first)
{
    struct sim_report_history *history = &pod->reports;
    history->asked_ns = is_first ? report->asked_ns : history->asked_ns;
    if (!is_sole_leader(pod)) {
        history->leading_since_ns = 0;
    } else if (is_first || history->leading_since_ns == 0 ||
               report->asked_ns > history->asked_ns + RECHECK_NS) {
        history->leading_since_ns = report->asked_ns;
    }
    if (report->alias.length_bytes != 0 && sim_pod_went_by(pod, report->alias).length_bytes == 0) {
        sim_pod_took_alias(pod, report->alias);
    }
    sim_pod_live_volumes(pod)->poll(pod->world);
    const bool is_due =
        is_first || report->files_version != history->files_version ||
        (report->is_leader && report->asked_ns >= history->compared_ns + RECHECK_NS);
    if (is_due && pod->judgement != RP_CONFIG_STANDALONE && !sim_pod_is_foreign(pod)) {
        take_manifest(pod, report);
        history->files_version = report->files_version;
        history->compared_ns = report->asked_ns;
    }
    history->asked_ns = report->asked_ns;
    sim_pod_live_volumes(pod)->refresh(pod, report->asked_ns);
}

void sim_pod_reported(struct sim_pod *pod, const struct sim_report *report)
{
    const bool is_first = pod->report == NULL;
    pod->report = report;
    if (pod->world->run->live != NULL) {
        take_live_report(pod, report, is_first);
        sim_pod_note_state(pod);
    }
    if (pod->world->check->reported != NULL) {
        pod->world->check->reported(pod->checked, report);
    }
}

/* ---- Registrations --------------------------------------------------------------------------- */

void sim_report_expect_registration(struct sim_pod *pod, const struct sim_version *version)
{
    pod->reports.flushed = version;
    pod->reports.flushed_ns = sim_world_true_now(pod->world);
    sim_truth_observe(pod->world->truth, pod,
                      &(struct rp_observation){RP_SEE_FLUSH_QUEUED, .path = version->path,
                                               .sha256 = version->sha256});
}

bool sim_report_has_registrations(const struct sim_pod *pod)
{
    const struct sim_report_history *history = &pod->reports;
    if (pod->report == NULL) {
        return false;
    }
    const bool is_expected = history->flushed != NULL && !history->flushed->was_registered &&
                             history->flushed_ns >= pod->life_began_ns &&
                             pod->report->asked_ns < history->flushed_ns + REGISTRATION_NS;
    return is_expected || pod->report->has_registrations ||
           pod->report->asked_ns < history->flushed_ns;
}
