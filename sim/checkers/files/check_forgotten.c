/* Checks the property `nothing-forgotten`: reports files that were flushed to disk but that no manifest lists. */
#include "protocol/base/error.h"
#include "protocol/raft/generation.h"
#include "protocol/registration/flush_note.h"
#include "protocol/registration/partition.h"
#include "protocol/registration/registrar.h"
#include "sim/checkers/files/files.h"

/* ---- Versions that a node cannot recover ---------------------------------------------------------- */

/* Most versions have none of these. */
struct version_facts {
    struct rp_view key;
    /* A node has rightly reported that it cannot tell whether the version was deleted. */
    bool is_in_doubt;
    bool is_unnoted; /* a release without flush notes has flushed it */
    bool is_refused; /* its writer has dropped it as a stale rewrite or a repeated request */
    /* A restored or forced log has registered it, and then replaced or deleted it. The truth knows only the result. */
    bool is_replaced_in_log;
    bool is_path_changed_in_log; /* such a log has changed its path since the flush */
    uint64_t waiting_lsn;        /* of its registration as the output of a merge, or 0 */
};

/* State for the cluster. */
struct forgotten {
    struct rp_table facts; /* the address of a version -> struct version_facts */
};

/* State for a pod. */
struct volume_state {
    bool is_checked; /* by the next on_all_idle */
};

static struct volume_state *volume_of(const struct check_pod *pod)
{
    return pod->state[CHECK_FORGOTTEN];
}

static struct forgotten *state_of(const struct check_pod *pod)
{
    return pod->checks->state[CHECK_FORGOTTEN];
}

static struct version_facts *find_facts(struct check_pod *pod, const struct sim_version *version)
{
    uintptr_t key = (uintptr_t)version;
    return rp_table_get(&state_of(pod)->facts, CHECK_KEY(key));
}

static struct version_facts *record_facts(struct check_pod *pod, const struct sim_version *version)
{
    uintptr_t key = (uintptr_t)version;
    return check_record(&state_of(pod)->facts, pod->checks->alloc, CHECK_KEY(key),
                        sizeof(struct version_facts));
}

static void on_history_changed(struct check_pod *pod, const struct rp_manifest *manifest)
{
    size_t cursor = 0;
    const struct sim_version *version;
    while ((version = sim_truth_next_version(CHECK_TRUTH(pod), &cursor)) != NULL) {
        const struct rp_file_entry *entry = rp_manifest_file(manifest, version->path);
        const uint64_t index =
            entry != NULL ? entry->lsn : rp_manifest_deletion(manifest, version->path);
        if (!version->was_registered && index > version->listed_lsn) {
            record_facts(pod, version)->is_path_changed_in_log = true;
        }
    }
}

/* A forced log is applied without callbacks, so only the manifest's memory of former registrations shows what it had. */
static void on_found_registered(struct check_pod *pod, const struct rp_observation *seen)
{
    struct version_facts *facts = find_facts(pod, CHECK_VERSION(pod, seen->path, seen->sha256));
    if (facts != NULL && facts->is_path_changed_in_log) {
        facts->is_replaced_in_log = true;
    }
}

/* Returns true if only a search of the disk can find the version: Arc or the scenario stored it, or its registration was
 * undone or refused. */
static bool lacks_note(struct check_pod *pod, const struct sim_version *version)
{
    const struct version_facts *facts = find_facts(pod, version);
    return version->was_undone || sim_truth_was_put(CHECK_TRUTH(pod), version->path) ||
           (facts != NULL && (facts->is_unnoted || facts->is_refused));
}

/* behaviour.md 2: a node may give a version up if its manifest has forgotten a change after the index that the node
 * names, and either the version has no note, or its path has a later entry. */
static void on_register_done(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->value == RP_REGISTER_DONE) {
        on_found_registered(pod, seen);
    }
    if (seen->error == RP_ERR_OVERTAKEN) {
        record_facts(pod, CHECK_VERSION(pod, seen->path, seen->sha256))->is_refused = true;
    }
    if (seen->error != RP_ERR_FORGOTTEN) {
        return;
    }
    const struct sim_version *version = check_stored_version(pod, seen->path);
    uint64_t forgotten_index = rp_manifest_forgotten_index(check_manifest_of(pod));
    const struct rp_file_entry *entry = check_entry(pod, seen->path);
    if (version != NULL && forgotten_index > seen->lsn &&
        (entry != NULL ? entry->lsn > seen->lsn : lacks_note(pod, version)) &&
        (version->was_undone || forgotten_index != version->forgotten_index)) {
        record_facts(pod, version)->is_in_doubt = true;
        if (!version->was_registered) {
            sim_world_warn(pod->checks->world,
                           "A flush was not recovered, because its node had missed more deletions "
                           "than the manifest remembers.");
        }
    }
}

static void on_stored(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->error == 0 && seen->value == 1 &&
        check_traits(pod)->flush_recovery == RP_FLUSH_RECOVERY_NONE) {
        record_facts(pod, CHECK_VERSION(pod, seen->path, seen->sha256))->is_unnoted = true;
    }
}

static void on_flush_queued(struct check_pod *pod, const struct rp_observation *seen)
{
    struct version_facts *facts = find_facts(pod, CHECK_VERSION(pod, seen->path, seen->sha256));
    if (seen->error == 0 && facts != NULL) {
        facts->is_in_doubt = facts->is_refused = false;
    }
}

static void on_output_waits(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct sim_version *version = CHECK_VERSION(pod, seen->path, seen->sha256);
    if (version != NULL) {
        record_facts(pod, version)->waiting_lsn = seen->lsn;
    }
}

static void on_registered(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct sim_version *version = CHECK_VERSION(pod, seen->path, seen->sha256);
    const uint64_t last_index = sim_truth_last_index(CHECK_TRUTH(pod));
    if (version != NULL && !version->was_registered && seen->value <= last_index &&
        rp_history_of(seen->value) == rp_history_of(last_index)) {
        record_facts(pod, version)->is_replaced_in_log = true;
    }
}

/* The output of a merge holds its name while it waits, even if it never comes into force. */
static bool is_registered_after(struct check_pod *pod, const struct sim_version *version,
                                uint64_t index)
{
    const struct version_facts *facts = find_facts(pod, version);
    return version->lsn > index || (facts != NULL && facts->waiting_lsn > index);
}

/* Returns true if the version's writer has registered a later flush of its path. A restored disk can still show it. */
static bool is_flushed_over(const struct check_pod *pod, const struct sim_version *version)
{
    const struct sim_version *newer = NULL;
    do {
        newer = sim_truth_older(CHECK_TRUTH(pod), version->path, newer);
    } while (newer != version && (newer->origin_pod != version->origin_pod ||
                                  !newer->was_registered || newer->was_undone));
    return newer != version && version->repeat_count == 0;
}

/* Returns true if the version's writer took the name for a new one, while another writer's version got it. */
static bool has_lost_its_name(struct check_pod *pod, const struct sim_version *version)
{
    const uint64_t unused_index = version->unused_until_index;
    if (unused_index == 0 || version->source_count != 0) {
        return false;
    }
    const struct sim_version *other = NULL;
    do {
        other = sim_truth_older(CHECK_TRUTH(pod), version->path, other);
    } while (other != NULL && (other->origin_pod == version->origin_pod ||
                               !is_registered_after(pod, other, unused_index)));
    return other != NULL;
}

/* Returns true after a warning if a crash has destroyed the note, which alone shows that the version is a flush.
 * This takes a lost volume or a disk that ignores syncs, since crash-durable demands that every note is synced. */
static bool warn_if_note_is_lost(struct check_pod *pod, const struct sim_version *version)
{
    char name[RP_FLUSH_NOTE_NAME_BYTES];
    rp_flush_note_name(&(struct rp_file_record){.path = version->path, .sha256 = version->sha256},
                       name);
    const struct check_damage *damage = check_store_damage(pod, rp_view_make(name, sizeof name));
    if (damage == NULL || !damage->is_by_crash) {
        return false;
    }
    sim_world_warn(pod->checks->world,
                   "A flush was not recovered, because a fault destroyed its flush note.");
    return true;
}

bool check_forgotten_is_excused(struct check_pod *pod, const struct sim_version *version)
{
    if (version == NULL) {
        return false;
    }
    const struct version_facts *facts = find_facts(pod, version);
    if (!version->was_registered &&
        ((facts != NULL && facts->is_replaced_in_log) || is_flushed_over(pod, version) ||
         warn_if_note_is_lost(pod, version))) {
        return true;
    }
    if (facts != NULL && facts->is_refused && !facts->is_in_doubt && version->part_count > 0) {
        if (version->parts[0]->is_untraceable) {
            return true; /* it may be a stale rewrite */
        }
        version = version->parts[0]->holders[0]; /* the flush that it descends from */
        facts = find_facts(pod, version);
    }
    return (facts != NULL && facts->is_in_doubt) ||
           (lacks_note(pod, version) && has_lost_its_name(pod, version));
}

bool check_forgotten_is_owed(struct check_pod *pod, const struct sim_version *version)
{
    const struct version_facts *facts = find_facts(pod, version);
    return version != NULL && version->source_count == 0 && version->part_count == 1 &&
           version->parts[0]->is_accepted && !version->was_registered &&
           version->origin_pod == sim_pod_number(pod->pod) &&
           (facts == NULL || !facts->is_refused) && !check_forgotten_is_excused(pod, version);
}

/* ---- Removals and quiescence ---------------------------------------------------------------------- */

static bool are_rows_unregistered(const struct sim_rows *rows)
{
    return !rows->is_committed || (rows->is_undone && !rows->is_deleted);
}

/* Returns true if the version was undone, and the cluster's history has another version of its path or a deletion.
 * The disk does not show which is newer, so that history prevails (behaviour.md 15.5). */
static bool is_undone_and_superseded(struct check_pod *pod, const struct sim_version *version)
{
    const struct sim_truth_file *file = CHECK_TRUE_FILE(pod, version->path);
    const struct rp_manifest *manifest = check_manifest_of(pod);
    return version->is_overruled ||
           (version->was_undone && file != NULL &&
            ((file->version != version && (file->is_registered || file->departure != SIM_UNDONE)) ||
             (manifest != NULL && rp_manifest_deletion(manifest, version->path) != 0)));
}

/* A snapshot that lacks an undone version cannot be told from one that has forgotten its deletion. */
static bool is_undone_and_seems_deleted(struct check_pod *pod, const struct sim_version *version)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    return version->was_undone && version->was_registered && manifest != NULL &&
           rp_manifest_forgotten_index(manifest) >= version->lsn;
}

/* Returns true for the output of a merge that is not the only place of its rows: it never replaced its source, or the
 * disk still has that. The removal of the source is checked by itself. */
static bool is_spare_output(struct check_pod *pod, const struct sim_version *version)
{
    return sim_version_is_merge(version) &&
           (!version->was_registered ||
            check_stored_version(pod, version->sources[0]->path) == version->sources[0]);
}

/* Returns true if the cluster's history prevails over an undone version. An unregistered rewrite shares the fate of the
 * version that it read. */
static bool may_drop_undone(struct check_pod *pod, const struct sim_version *version)
{
    while (!is_undone_and_superseded(pod, version) && !is_undone_and_seems_deleted(pod, version)) {
        if (version->was_registered || version->source_count == 0 ||
            sim_version_is_merge(version)) {
            return false;
        }
        version = version->sources[0];
    }
    return true;
}

static void on_file_removed(struct check_pod *pod, struct rp_view path,
                            const struct sim_content *content)
{
    const struct sim_version *version = CHECK_SHOWN(pod, path, content);
    if (version != NULL && version->part_count == 1 && are_rows_unregistered(version->parts[0]) &&
        !may_drop_undone(pod, version) && !is_spare_output(pod, version) &&
        !check_forgotten_is_excused(pod, version)) {
        check_violate(pod, SIM_PROP_NOTHING_FORGOTTEN, "vanished",
                      "the node removes %.*s, which was flushed and never registered",
                      CHECK_TEXT(path));
    }
}

/* Marks the pod for the check in on_all_idle, provided that a leader can be elected. */
static void on_idle(struct check_pod *pod, struct check_idle *idle)
{
    volume_of(pod)->is_checked = idle->is_live;
}

static bool are_rows_in_manifest(const struct check_pod *pod, const struct sim_rows *rows)
{
    for (size_t row = 0; row < rows->holder_count; row += 1) {
        if (check_is_committed(pod, rows->holders[row])) {
            return true;
        }
    }
    return false;
}

/* Returns true if the version's registration was undone and this pod cannot repeat it. A reader is not allowed to, and
 * only a path in the layout of the database shows what to register. The run's result lists the file as lost. */
static bool is_undone_for_good(struct check_pod *pod, const struct sim_version *version)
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
    return volume_of(pod)->is_checked && !is_undone_for_good(pod, version) &&
           !check_forgotten_is_excused(pod, version) &&
           check_store_holds(pod, version->path, version->sha256) &&
           sim_store_is_durable(sim_pod_store(pod->pod), version->path) &&
           !check_flush_is_owed(pod, version->path) && !check_store_is_exempt(pod, version->path);
}

static void on_all_idle(struct sim_checks *checks, bool is_live)
{
    size_t cursor = 0;
    const struct sim_version *version;
    struct sim_truth *truth = sim_world_truth(checks->world);
    while (is_live && (version = sim_truth_next_version(truth, &cursor)) != NULL) {
        size_t part = 0;
        while (part < version->part_count &&
               (version->parts[part]->is_deleted ||
                are_rows_in_manifest(checks->pods, version->parts[part]))) {
            part += 1;
        }
        for (struct check_pod *pod = checks->pods; part < version->part_count && pod != NULL;
             pod = pod->next) {
            if (holds_unregistered_version(pod, version)) {
                check_violate(pod, SIM_PROP_NOTHING_FORGOTTEN, "rest/not-named",
                              "%.*s is intact on disk, but no manifest entry covers its rows",
                              CHECK_TEXT(version->path));
            }
        }
    }
    for (struct check_pod *pod = checks->pods; pod != NULL; pod = pod->next) {
        volume_of(pod)->is_checked = false;
    }
}

const struct checker checker_forgotten = {
    .pod_bytes = sizeof(struct volume_state),
    .cluster_bytes = sizeof(struct forgotten),
    .on[RP_SEE_FILE_REGISTERED] = on_registered,
    .on[RP_SEE_FILE_WAITS] = on_output_waits,
    .on[RP_SEE_PUBLISHED] = on_stored,
    .on[RP_SEE_FLUSH_QUEUED] = on_flush_queued,
    .on[RP_SEE_REGISTER_DONE] = on_register_done,
    .history_changed = on_history_changed,
    .idle = on_idle,
    .idle_all = on_all_idle,
    .removed = on_file_removed,
};
