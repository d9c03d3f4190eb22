#include "sim/truth/truth.h"

#include <stdlib.h>

#include "protocol/maintenance/reconcile.h"
#include "protocol/manifest/command_decode.h"
#include "sim/base/arena.h"
#include "sim/truth/truth_internal.h"
#include "sim/truth/witness.h"

/* sim_truth_missing_after searches this many of the newest files without sorting them. */
#define NEWEST_COUNT 1024u

/* A path and its present, and the set of pods whose disk shows that, as bits by pod number. */
struct file_record {
    struct sim_truth_file file; /* first */
    uint64_t *holder_bits;      /* owned */
    size_t word_count;
    uint32_t number; /* in the order of first commit, from 0 */
    const struct sim_lag_version
        *committed; /* the current version; borrowed from the run's copies */
};

struct sim_truth *sim_truth_new(struct sim_world *world)
{
    struct sim_truth *truth = sim_world_hold(world, sizeof *truth);
    truth->world = world;
    truth->alloc = &world->held.alloc;
    rp_arena_init(&truth->records, truth->alloc);
    truth->paths = sim_world_paths(world);
    return truth;
}

/* ---- Holders ---------------------------------------------------------------------------------------- */

static bool is_holder_of(const struct file_record *record, uint64_t number)
{
    return number / 64 < record->word_count &&
           (record->holder_bits[number / 64] >> (number % 64) & 1) != 0;
}

static void flip_holder(struct sim_truth *truth, struct file_record *record, uint64_t number)
{
    const size_t needed = number / 64 + 1;
    if (needed > record->word_count) {
        record->holder_bits =
            sim_must(rp_resize(truth->alloc, record->holder_bits, needed * sizeof(uint64_t)));
        memset(record->holder_bits + record->word_count, 0,
               (needed - record->word_count) * sizeof(uint64_t));
        record->word_count = needed;
    }
    record->holder_bits[number / 64] ^= UINT64_C(1) << (number % 64);
}

/* A version that was made after the committed one, and is not committed yet. */
static bool is_newer(const struct sim_truth *truth, const struct file_record *record,
                     const struct sim_content *content)
{
    const struct sim_version *version =
        content == NULL ? NULL : sim_truth_older(truth, record->file.path, NULL);
    while (version != NULL && version != record->file.version &&
           !sim_content_is_version(content, version)) {
        version = version->older;
    }
    return version != NULL && version != record->file.version;
}

/* After any change of what the pod has or should have. `content`: what its disk shows under the path now. */
static bool note_lacking(const struct sim_truth *truth, const struct file_record *record,
                         const struct sim_pod *pod, const struct sim_content *content)
{
    bool is_lacking = record->file.is_registered && !is_holder_of(record, pod->number) &&
                      !is_newer(truth, record, content);
    sim_staleness_lacks(truth->world->run->staleness, pod->number, record->number, is_lacking,
                        sim_world_now(truth->world));
    return is_lacking;
}

/* Does the same for a version that was committed earlier. Returns the result of sim_lag_arrives, or 0. */
static size_t note_copy(const struct sim_truth *truth, const struct file_record *record,
                        const struct sim_pod *pod, const struct sim_content *content)
{
    struct sim_lag_copies *copies = truth->world->run->copies;
    rp_time_ns now_ns = sim_world_true_now(truth->world);
    if (note_lacking(truth, record, pod, content)) {
        sim_lag_lacks(copies, record->committed, pod->number, now_ns);
    } else if (record->file.is_registered && is_holder_of(record, pod->number)) {
        return sim_lag_arrives(copies, record->file.path, pod->number, now_ns);
    }
    return 0;
}

static bool is_gone(const struct file_record *record)
{
    return record->file.is_registered && record->file.copies.count == 0;
}

static void set_holder(struct sim_truth *truth, struct file_record *record, struct sim_pod *pod,
                       bool is_holder, enum sim_loss_cause cause)
{
    if (is_holder_of(record, pod->number) == is_holder) {
        return;
    }
    flip_holder(truth, record, pod->number);
    if (record->file.is_registered) {
        pod->missing_count += is_holder ? (uint64_t)-1 : 1;
    }
    truth->gone_count -= is_gone(record);
    sim_loss_copy(&record->file, pod, is_holder, cause);
    truth->gone_count += is_gone(record);
}

/* A new version, or none any more: every disk is looked at once. Gives how many show it. */
static size_t recount(struct sim_truth *truth, struct file_record *record, bool was_registered)
{
    size_t holder_count = 0;
    sim_ledger_path_changed(truth->world, NULL, record->file.path, 0);
    for (size_t index = 0; index < truth->world->pod_count; index += 1) {
        struct sim_pod *pod = truth->world->pods[index];
        bool was_holder = is_holder_of(record, pod->number);
        pod->missing_count -= was_registered && !was_holder;
        const struct sim_content *content = sim_store_content(pod->store, record->file.path);
        bool is_holder = sim_content_is_version(content, record->file.version);
        if (is_holder != was_holder) {
            flip_holder(truth, record, pod->number);
        }
        pod->missing_count += record->file.is_registered && !is_holder;
        (void)note_lacking(truth, record, pod, content);
        holder_count += is_holder;
    }
    return holder_count;
}

bool sim_truth_holds(const struct sim_truth *truth, const struct sim_pod *pod,
                     const struct sim_truth_file *file)
{
    (void)truth;
    const struct file_record *record = (const struct file_record *)(const void *)file;
    return is_holder_of(record, pod->number);
}

uint64_t sim_truth_missing_count(const struct sim_truth *truth, const struct sim_pod *pod)
{
    (void)truth;
    return pod->missing_count;
}

/* ---- The committed manifest --------------------------------------------------------------------------- */

/* NULL: never committed. */
static struct file_record *find_file(const struct sim_truth *truth, struct rp_view path)
{
    return sim_dense_get(&truth->file_of, sim_paths_get(truth->paths, path)->number);
}

static struct file_record *file_of(struct sim_truth *truth, struct rp_view text)
{
    const struct sim_path *path = sim_paths_get(truth->paths, text);
    struct file_record *record = sim_dense_get(&truth->file_of, path->number);
    if (record == NULL) {
        record = sim_arena_allocate(&truth->records, sizeof *record);
        record->file.path = path->text;
        record->number = (uint32_t)truth->file_count++;
        sim_dense_put(truth->alloc, &truth->files, record->number, record);
        sim_dense_put(truth->alloc, &truth->file_of, path->number, record);
    }
    return record;
}

/* Returns when a holder got its copy. A live run can learn of a commit after the first copies have arrived. */
static rp_time_ns arrival_ns(const struct sim_pod *pod, struct rp_view path, rp_time_ns earliest_ns)
{
    const rp_time_ns now_ns = sim_world_true_now(pod->world);
    const rp_time_ns stored_ns =
        earliest_ns == now_ns ? now_ns : (rp_time_ns)sim_store_stat(pod->store, path).mtime_unix_ns;
    return stored_ns < earliest_ns ? earliest_ns : stored_ns < now_ns ? stored_ns : now_ns;
}

/* Each node owes the new version, but for its maker. */
static void owe_copies(struct sim_truth *truth, struct file_record *record,
                       const struct sim_pod *origin, uint64_t index)
{
    struct sim_lag_copies *copies = truth->world->run->copies;
    const rp_time_ns commit_ns = record->file.commit_ns;
    record->committed =
        sim_lag_commits(copies, record->file.path, record->file.size_bytes, index, commit_ns);
    for (size_t place = 0; place < truth->world->pod_count; place += 1) {
        const struct sim_pod *pod = truth->world->pods[place];
        sim_lag_lapses(copies, record->file.path, pod->number, SIM_LAG_SUPERSEDED, commit_ns);
        if (pod != origin) {
            sim_lag_owes(copies, record->committed, pod->number, commit_ns);
        }
        if (is_holder_of(record, pod->number)) {
            (void)sim_lag_arrives(copies, record->file.path, pod->number,
                                  arrival_ns(pod, record->file.path, commit_ns));
        }
    }
}

/* The account probes the list of files itself, unless no simulated node has applied the change. */
static void update_account(const struct sim_truth *truth, const struct file_record *record)
{
    if (truth->is_following || truth->world->run->live != NULL) {
        sim_witness_follow(truth->world, &record->file);
    }
}

static void register_at(struct sim_truth *truth, const struct rp_observation *seen,
                        rp_time_ns commit_ns)
{
    struct file_record *record = file_of(truth, seen->path);
    bool was_registered = record->file.is_registered;
    struct sim_version *version = truth_version_find(truth, seen->path, seen->sha256);
    if (was_registered && version == record->file.version && seen->lsn == record->file.lsn &&
        seen->lsn < seen->value) {
        record->file.former = version; /* a snapshot reports an earlier registration */
        return;
    }
    truth->gone_count -= is_gone(record);
    if (version != NULL && version->is_offered && !version->was_registered) {
        sim_usage_committed(truth->world->run->usage);
    }
    if (version != NULL) {
        version->undoing.cause = SIM_LOSS_NONE;
        version->was_registered = true;
        version->is_overruled = false;
        version->was_recovered =
            (version->was_undone || version->has_lost_job) && seen->value2 == 0;
        version->lsn = seen->lsn;
    }
    bool is_renewed = version == record->file.version;
    record->file.former = was_registered ? record->file.version : NULL;
    sim_rows_registered(version, record->file.former);
    sim_ledger_manifest_changed(truth->world, version);
    sim_ledger_manifest_changed(truth->world, record->file.former);
    truth_version_promise_rows(truth, version);
    truth->registered_count += !was_registered;
    truth->removal_index = was_registered ? truth->last_index : truth->removal_index;
    truth->is_size_max_loose |= was_registered;
    record->file.is_registered = true;
    record->file.version = version;
    truth_version_raise_size_max(truth, version);
    record->file.sha256 = version != NULL ? version->sha256 : rp_view_make(NULL, 0);
    record->file.size_bytes = seen->size_bytes;
    record->file.lsn = seen->lsn;
    record->file.commit_ns = commit_ns;
    struct sim_pod *origin = sim_world_origin(truth->world, seen);
    record->file.origin_node_id =
        origin == NULL ? rp_view_make(NULL, 0) : sim_pod_went_by(origin, seen->peer_id);
    size_t holder_count = recount(truth, record, was_registered);
    if (!was_registered || !is_renewed) {
        owe_copies(truth, record, origin, seen->value);
    }
    sim_loss_registered(&record->file, truth->world, holder_count, is_renewed);
    update_account(truth, record);
    truth->gone_count += is_gone(record);
}

static void on_registered(struct sim_truth *truth, const struct rp_observation *seen)
{
    register_at(truth, seen, sim_world_true_now(truth->world));
}

void sim_truth_command(struct sim_truth *truth, struct rp_view command)
{
    if (truth->decoded != NULL) {
        rp_command_release(truth->decoded);
    }
    truth->decoded = NULL;
    truth->command = command;
    truth->operation_next = 0;
}

/* What the command says of it; NULL: nothing. Callbacks come in the order of its operations. */
static const struct rp_command_operation *operation_of(struct sim_truth *truth,
                                                       const struct rp_observation *seen)
{
    if (truth->decoded == NULL && truth->command.length_bytes != 0) {
        RP_ASSERT(rp_command_decode(truth->alloc, seen->value, truth->command, &truth->decoded) ==
                  0);
    }
    while (truth->decoded != NULL && truth->operation_next < truth->decoded->operation_count) {
        const struct rp_command_operation *operation =
            &truth->decoded->operations[truth->operation_next++];
        if (operation->entry == NULL && rp_view_equal(operation->path, seen->path)) {
            return operation;
        }
    }
    return NULL;
}

/* Older releases name the successor nowhere, but a reason. */
static bool is_by_merge(const struct rp_command_operation *operation)
{
    return operation->replaced_by.length_bytes != 0 ||
           rp_view_starts_with(operation->reason, rp_view_text("compaction:"));
}

static enum sim_departure departure_of(struct sim_truth *truth, const struct rp_observation *seen)
{
    const struct rp_command_operation *operation = operation_of(truth, seen);
    if (operation == NULL) {
        return SIM_DELETED;
    }
    bool is_tidied = rp_view_equal(operation->reason, rp_view_text(RP_RECONCILE_REASON));
    return is_by_merge(operation) ? SIM_MERGED : is_tidied ? SIM_TIDIED_AWAY : SIM_DELETED;
}

static void take_out(struct sim_truth *truth, struct file_record *record,
                     enum sim_departure departure)
{
    if (departure == SIM_DELETED) {
        sim_rows_deleted(record->file.version);
        sim_ledger_manifest_changed(truth->world, record->file.version);
    }
    truth->gone_count -= is_gone(record);
    record->file.departure = departure;
    truth->registered_count -= 1;
    truth->is_size_max_loose = true;
    truth->removal_index = truth->last_index;
    record->file.is_registered = false;
    record->file.delete_ns = sim_world_true_now(truth->world);
    /* The count must match the holders, which can also change through another path to the same name on a disk. */
    record->file.copies.count = recount(truth, record, true);
    update_account(truth, record);
    for (size_t place = 0; place < truth->world->pod_count; place += 1) {
        sim_lag_lapses(truth->world->run->copies, record->file.path,
                       truth->world->pods[place]->number, SIM_LAG_DELETED, record->file.delete_ns);
    }
}

static void on_deleted(struct sim_truth *truth, const struct rp_observation *seen)
{
    struct file_record *record = file_of(truth, seen->path);
    /* A merge comes into force with the last of its commands, which does not name all of its files. */
    enum sim_departure departure =
        seen->successor.length_bytes != 0 ? SIM_MERGED : departure_of(truth, seen);
    if (!record->file.is_registered) {
        /* The output of a merge has waited, and either was given up or is unknown to a new history. */
        const struct sim_version *output = truth_version_find(truth, seen->path, seen->sha256);
        /* Without a command, a node is restoring a snapshot, which repeats earlier deletions. */
        bool is_new = truth->command.length_bytes != 0 || (output != NULL && output->was_undone);
        if (is_new && output != record->file.version) {
            record->file.delete_ns = sim_world_true_now(truth->world);
        }
        if (record->file.version == NULL && output != NULL && output->was_undone) {
            record->file.departure = SIM_UNDONE;
        }
        return;
    }
    take_out(truth, record, departure);
}

bool sim_truth_is_from(const struct sim_truth *truth, const struct sim_pod *pod)
{
    return truth->last_pod == pod->number && truth->last_life == pod->life;
}

/* Each committed command is taken over from the first node that applies it. What a snapshot brings
 * was applied before by whoever made it. */
void sim_truth_observe(struct sim_truth *truth, struct sim_pod *pod,
                       const struct rp_observation *observation)
{
    if (observation->kind == RP_SEE_COMPACTION) {
        truth_version_job_noted(truth, pod, observation);
    } else if (observation->kind == RP_SEE_FLUSH_QUEUED) {
        truth_version_queued(truth, pod, observation);
    }
    bool is_file =
        observation->kind == RP_SEE_FILE_REGISTERED || observation->kind == RP_SEE_FILE_DELETED;
    if (!is_file || observation->value < truth->last_index) {
        return;
    }
    if (observation->value == truth->last_index && !sim_truth_is_from(truth, pod)) {
        return;
    }
    truth->last_index = observation->value;
    truth->last_pod = pod->number;
    truth->last_life = pod->life;
    if (observation->kind == RP_SEE_FILE_REGISTERED) {
        on_registered(truth, observation);
    } else {
        on_deleted(truth, observation);
    }
}

/* ---- Another history ---------------------------------------------------------------------------------- */

static void undo(struct sim_truth *truth, struct file_record *record, const struct sim_pod *pod)
{
    struct sim_version *version = truth_version_find(truth, record->file.path, record->file.sha256);
    if (version != NULL) {
        version->undoing = (struct sim_copies){
            .cause = SIM_LOSS_UNDONE, .lost_ns = sim_world_true_now(truth->world), .pod = pod};
        version->undone_commit_ns = record->file.commit_ns;
        sim_rows_undone(version);
    }
    take_out(truth, record, SIM_UNDONE);
}

/* A file that came and went, both unknown to the new history, was not deleted there. */
static bool has_heard_of(const struct rp_manifest *manifest, const struct sim_truth_file *file)
{
    return rp_manifest_deletion(manifest, file->path) != 0 ||
           (file->lsn <= rp_manifest_applied_index(manifest) &&
            (!rp_manifest_knows_merges(manifest) ||
             file->lsn <= rp_manifest_forgotten_index(manifest)));
}

/* By an entry of that log which was not committed until now. */
static void take_deleted(struct sim_truth *truth, struct file_record *record,
                         const struct rp_manifest *manifest)
{
    bool is_merged = rp_manifest_successor(manifest, record->file.path).length_bytes != 0;
    take_out(truth, record, is_merged ? SIM_MERGED : SIM_DELETED);
}

static bool is_version_of(const struct sim_truth *truth, const struct sim_truth_file *file,
                          const struct rp_file_entry *entry)
{
    return truth_version_find(truth, file->path, entry->sha256) == file->version;
}

static void compare_with(struct sim_truth *truth, struct file_record *record,
                         const struct sim_pod *pod, const struct rp_manifest *manifest)
{
    struct sim_truth_file *file = &record->file;
    const struct rp_file_entry *entry = rp_manifest_file(manifest, file->path);
    if (!file->is_registered) {
        file->departure = has_heard_of(manifest, file) ? file->departure : SIM_UNDONE;
    } else if (entry == NULL && rp_manifest_deletion(manifest, file->path) > file->lsn) {
        take_deleted(truth, record, manifest);
    } else if (entry == NULL || rp_manifest_is_waiting(manifest, file->path) ||
               (entry->lsn <= file->lsn && !is_version_of(truth, file, entry))) {
        undo(truth, record, pod);
    } else if (file->lsn > rp_manifest_applied_index(manifest)) {
        file->lsn = entry->lsn;
    }
}

static void take_in(struct sim_truth *truth, const struct rp_file_entry *entry)
{
    const struct sim_truth_file *file = sim_truth_file(truth, entry->path);
    if (file == NULL || !file->is_registered || !is_version_of(truth, file, entry)) {
        on_registered(truth, &(struct rp_observation){.path = entry->path,
                                                      .sha256 = entry->sha256,
                                                      .size_bytes = entry->size_bytes,
                                                      .lsn = entry->lsn,
                                                      .peer_id = entry->origin_node_id,
                                                      .value = truth->last_index});
        if (file != NULL) { /* an entry that comes back does not use its name again */
            file_of(truth, entry->path)->file.former = file->version;
        }
    }
}

/* Marks each version that was registered after the last change of its path that the manifest knows. The output of a
 * merge may have been registered without coming into force. */
static void mark_undone_versions(struct sim_truth *truth, const struct rp_manifest *manifest)
{
    for (size_t number = 0; number < truth->version_count; number += 1) {
        struct sim_version *version = truth->versions.items[number];
        const struct rp_file_entry *entry = rp_manifest_file(manifest, version->path);
        const uint64_t known_lsn =
            entry != NULL ? entry->lsn : rp_manifest_deletion(manifest, version->path);
        const bool is_unknown = version->was_registered
                                    ? version->lsn > known_lsn
                                    : sim_version_is_merge(version) && known_lsn == 0;
        if (is_unknown && (entry == NULL || !rp_view_equal(entry->sha256, version->sha256))) {
            version->was_undone = true;
        }
    }
}

/* Takes over each flush that was both registered and deleted by entries that were not committed until now. */
static void take_short_lived(struct sim_truth *truth, const struct rp_manifest *manifest)
{
    for (size_t number = 0; number < truth->version_count; number += 1) {
        struct sim_version *version = truth->versions.items[number];
        const uint64_t index = rp_manifest_deletion(manifest, version->path);
        if (index != 0 && !sim_version_is_merge(version) &&
            find_file(truth, version->path) == NULL) {
            on_registered(truth,
                          &(struct rp_observation){.path = version->path,
                                                   .sha256 = version->sha256,
                                                   .size_bytes = (int64_t)version->length_bytes,
                                                   .lsn = index - 1,
                                                   .value = index - 1});
            take_deleted(truth, file_of(truth, version->path), manifest);
        }
    }
}

/* Marks the undone versions that a deletion prevails over, since the manifest may forget that deletion later. A version
 * that the manifest has deleted or replaced is also marked if only a later holder of its rows was undone. */
static void mark_overruled_versions(struct sim_truth *truth, const struct rp_manifest *manifest)
{
    for (size_t number = 0; number < truth->version_count; number += 1) {
        struct sim_version *version = truth->versions.items[number];
        const struct rp_file_entry *entry = rp_manifest_file(manifest, version->path);
        const bool has_undone_rows = version->part_count == 1 && version->parts[0]->is_undone;
        if (version->was_registered && rp_manifest_deletion(manifest, version->path) != 0) {
            version->is_overruled =
                version->was_undone ||
                (has_undone_rows &&
                 rp_manifest_successor(manifest, version->path).length_bytes == 0);
        } else if (version->was_registered && !version->was_undone && has_undone_rows &&
                   entry != NULL && !rp_view_equal(entry->sha256, version->sha256)) {
            version->is_overruled = true;
        }
    }
}

void sim_truth_follow(struct sim_truth *truth, const struct sim_pod *pod,
                      const struct rp_manifest *manifest)
{
    truth->last_index = rp_manifest_applied_index(manifest);
    truth->last_pod = UINT64_MAX; /* nobody's callbacks of that index are news */
    truth->is_rewritten = truth->is_following = true;
    sim_account_roll_back(&truth->world->account, sim_world_true_now(truth->world));
    mark_undone_versions(truth, manifest);
    for (size_t number = 0; number < truth->file_count; number += 1) {
        compare_with(truth, truth->files.items[number], pod, manifest);
    }
    take_short_lived(truth, manifest);
    const struct rp_file_entry *entry = NULL;
    struct rp_view after = rp_view_make(NULL, 0);
    while (rp_manifest_page(manifest, after, &entry, 1) == 1) {
        if (!rp_manifest_is_waiting(manifest, entry->path)) {
            take_in(truth, entry);
        }
        after = entry->path; /* the manifest keeps it through this call */
        rp_file_entry_release(entry);
    }
    mark_overruled_versions(truth, manifest);
    truth->is_following = false;
}

/* ---- Live runs -------------------------------------------------------------------------------- */

/* Returns the earliest plausible time of a version's first commit, so that lag is rather overestimated. It follows
 * the file's appearance on the writer's disk, and precedes the first copy on another disk. */
static rp_time_ns estimate_commit(const struct sim_truth *truth, const struct sim_version *version,
                                  rp_time_ns after_ns)
{
    rp_time_ns written_ns = version->flushed_ns, copied_ns = sim_world_true_now(truth->world);
    for (size_t index = 0; index < truth->world->pod_count; index += 1) {
        const struct sim_pod *pod = truth->world->pods[index];
        if (sim_pod_stores(pod, version)) {
            const rp_time_ns stored_ns = arrival_ns(pod, version->path, version->flushed_ns);
            if (pod->number == version->origin_pod) {
                written_ns = stored_ns;
            } else if (stored_ns < copied_ns) {
                copied_ns = stored_ns;
            }
        }
    }
    after_ns = after_ns > written_ns ? after_ns : written_ns;
    return after_ns < copied_ns ? after_ns : copied_ns;
}

void sim_truth_take_registration(struct sim_truth *truth, const struct rp_observation *seen,
                                 rp_time_ns after_ns)
{
    struct sim_world *world = truth->world;
    struct rp_observation completed = *seen;
    for (size_t index = 0;
         index < world->pod_count && truth_version_find(truth, seen->path, seen->sha256) == NULL;
         index += 1) {
        truth_version_adopt_put(truth, world->pods[index], seen->path);
    }
    const struct sim_version *version = truth_version_find(truth, seen->path, seen->sha256);
    if (version != NULL && seen->peer_id.length_bytes == 0) {
        completed.peer_id = sim_pod_id(world->run->pods[version->origin_pod]);
    }
    truth->last_index = seen->lsn > truth->last_index ? seen->lsn : truth->last_index;
    register_at(truth, &completed,
                version == NULL || version->was_registered
                    ? after_ns
                    : estimate_commit(truth, version, after_ns));
}

void sim_truth_expect_deletion(struct sim_truth *truth, struct rp_view path)
{
    struct file_record *record = find_file(truth, path);
    if (record != NULL && record->file.is_registered) {
        record->file.is_deletion_requested = true;
    }
}

void sim_truth_take_removal(struct sim_truth *truth, const struct sim_pod *pod, struct rp_view path,
                            enum sim_departure departure)
{
    struct file_record *record = find_file(truth, path);
    record->file.is_deletion_requested = false;
    if (departure == SIM_UNDONE) {
        undo(truth, record, pod);
    } else {
        take_out(truth, record, departure);
    }
}

/* ---- Disks -------------------------------------------------------------------------------------------- */

void sim_truth_visible(struct sim_truth *truth, struct sim_pod *pod, struct rp_view path,
                       const struct sim_content *content, enum sim_loss_cause cause)
{
    path = sim_paths_get(truth->paths, path)->text;
    truth_version_visible(truth, pod, path, content, cause);
    struct file_record *record = find_file(truth, path);
    size_t arrival = 0;
    if (record != NULL) {
        set_holder(truth, record, pod, sim_content_is_version(content, record->file.version),
                   cause);
        arrival = note_copy(truth, record, pod, content);
    }
    sim_ledger_path_changed(truth->world, pod, path, arrival);
}

void sim_truth_written(struct sim_truth *truth, struct sim_pod *pod, struct rp_view path)
{
    /* Almost no staging name is a known path, and find_file would intern each of them. */
    const struct file_record *record =
        rp_table_get(&truth->paths->table, path) == NULL ? NULL : find_file(truth, path);
    const struct sim_content *content = record == NULL ? NULL : sim_store_content(pod->store, path);
    if (record != NULL && is_holder_of(record, pod->number) !=
                              sim_content_is_version(content, record->file.version)) {
        sim_truth_visible(truth, pod, path, content, SIM_LOSS_OVERWRITTEN);
        sim_witness_disk(pod, path, content, true);
    }
}

void sim_truth_pod_added(struct sim_truth *truth, struct sim_pod *pod)
{
    pod->missing_count = truth->registered_count;
    for (size_t number = 0; number < truth->file_count; number += 1) {
        (void)note_lacking(truth, truth->files.items[number], pod, NULL);
    }
}

/* Returns how many registrations a node proposes concurrently. */
static uint32_t registration_count_max(const struct rp_traits *traits)
{
    const uint32_t batch_count = 512; /* about as many as fit into a batch of the journal */
    return traits->registration == RP_REGISTER_UNTIL_SEEN
               ? (uint32_t)traits->limits.registrar_window
           : traits->registration == RP_REGISTER_FROM_JOURNAL ? batch_count
                                                              : 1;
}

void sim_truth_life_begins(struct sim_truth *truth, struct sim_pod *pod)
{
    const struct rp_traits *traits = sim_world_traits(truth->world, pod->release);
    const uint32_t worker_count = pod->config.replication_pull_workers;
    size_t cursor = 0;
    sim_usage_life_begins(truth->world->run->usage, pod->number,
                          (struct sim_usage_node){sim_pod_label(pod),
                                                  worker_count > 0 ? worker_count : 1,
                                                  registration_count_max(traits)});
    if (!sim_lag_life_begins(truth->world->run->copies, pod->number, sim_pod_label(pod),
                             rp_view_text(pod->own_label), sim_world_true_now(truth->world))) {
        return;
    }
    for (struct file_record *record; (record = sim_dense_next(&truth->files, &cursor)) != NULL;) {
        (void)note_copy(truth, record, pod, sim_store_content(pod->store, record->file.path));
    }
}

/* A disk was exchanged behind the pod: everything is looked at again. */
void sim_truth_volume_changed(struct sim_truth *truth, struct sim_pod *pod)
{
    size_t cursor = 0;
    sim_ledger_volume_changed(pod);
    for (struct file_record *record; (record = sim_dense_next(&truth->files, &cursor)) != NULL;) {
        const struct sim_content *content = sim_store_content(pod->store, record->file.path);
        set_holder(truth, record, pod, sim_content_is_version(content, record->file.version),
                   SIM_LOSS_VOLUME);
        (void)note_copy(truth, record, pod, content);
    }
}

/* ---- Reading ------------------------------------------------------------------------------------------- */

const struct sim_truth_file *sim_truth_file(const struct sim_truth *truth, struct rp_view path)
{
    const struct file_record *record = find_file(truth, path);
    return record == NULL ? NULL : &record->file;
}

static int compare_records(const void *left, const void *right)
{
    const struct file_record *const *a = left;
    const struct file_record *const *b = right;
    return rp_view_compare((*a)->file.path, (*b)->file.path);
}

/* Only the files that are new since the last time are sorted, and merged into the others from the end. */
static void sort_files(struct sim_truth *truth)
{
    size_t old_count = truth->sorted_count, new_count = truth->file_count - old_count;
    if (new_count == 0) {
        return;
    }
    struct file_record **news =
        sim_allocate(truth->alloc, new_count * sizeof(struct file_record *));
    struct file_record **sorted =
        sim_dense_reserve(truth->alloc, truth->sorted, &truth->sorted_max, truth->file_count,
                          sizeof(struct file_record *));
    for (size_t row = 0; row < new_count; row += 1) {
        news[row] = sim_dense_get(&truth->files, old_count + row);
    }
    qsort(news, new_count, sizeof(struct file_record *), compare_records);
    for (size_t place = truth->file_count; new_count > 0; place -= 1) {
        bool is_old =
            old_count > 0 && compare_records(&sorted[old_count - 1], &news[new_count - 1]) > 0;
        sorted[place - 1] = is_old ? sorted[--old_count] : news[--new_count];
    }
    rp_release(truth->alloc, news);
    truth->sorted = sorted;
    truth->sorted_count = truth->file_count;
}

/* Returns the number of sorted files that precede the path. */
static size_t find_place(const struct sim_truth *truth, struct rp_view path)
{
    size_t low = 0, high = truth->sorted_count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (rp_view_compare(truth->sorted[middle]->file.path, path) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

size_t sim_truth_place(struct sim_truth *truth, struct rp_view path)
{
    sort_files(truth);
    return find_place(truth, path);
}

static const struct sim_truth_file *next_file(struct sim_truth *truth, size_t *place,
                                              bool is_registered)
{
    if (*place == 0) {
        sort_files(truth);
    }
    while (*place < truth->sorted_count) {
        const struct sim_truth_file *file = &truth->sorted[(*place)++]->file;
        if (file->is_registered == is_registered) {
            return file;
        }
    }
    return NULL;
}

const struct sim_truth_file *sim_truth_registered(struct sim_truth *truth, size_t *place)
{
    return next_file(truth, place, true);
}

const struct sim_truth_file *sim_truth_deleted(struct sim_truth *truth, size_t *cursor)
{
    return truth->registered_count == truth->file_count ? NULL : next_file(truth, cursor, false);
}

size_t sim_truth_registered_count(const struct sim_truth *truth)
{
    return truth->registered_count;
}

uint64_t sim_truth_last_index(const struct sim_truth *truth)
{
    return truth->last_index;
}

bool sim_truth_lacks_any(const struct sim_truth *truth, const struct sim_pod *pod)
{
    return pod->missing_count > truth->gone_count;
}

bool sim_truth_lacks_before(const struct sim_truth *truth, const struct sim_pod *pod,
                            rp_time_ns by_ns, size_t *cursor)
{
    for (size_t step = 0; step < truth->file_count; step += 1) {
        const size_t number = (*cursor + step) % truth->file_count;
        const struct file_record *record = sim_dense_get(&truth->files, number);
        if (record->file.is_registered && !is_gone(record) && record->file.commit_ns <= by_ns &&
            !sim_truth_holds(truth, pod, &record->file)) {
            *cursor = number;
            return true;
        }
    }
    return false;
}

const struct sim_truth_file *sim_truth_next_missing(struct sim_truth *truth,
                                                    const struct sim_pod *pod, size_t *place)
{
    const struct sim_truth_file *file = NULL;
    while (sim_truth_missing_count(truth, pod) > 0 &&
           (file = next_file(truth, place, true)) != NULL && sim_truth_holds(truth, pod, file)) {
    }
    return file;
}

static bool is_missing(const struct file_record *record, const struct sim_pod *pod)
{
    return record->file.is_registered && !is_holder_of(record, pod->number);
}

/* Returns `file` if it lies between the cursor and `next`, and otherwise `next`, which may be NULL. */
static const struct sim_truth_file *nearer_after(struct rp_view cursor,
                                                 const struct sim_truth_file *file,
                                                 const struct sim_truth_file *next)
{
    const bool is_nearer = rp_view_compare(file->path, cursor) > 0 &&
                           (next == NULL || rp_view_compare(file->path, next->path) < 0);
    return is_nearer ? file : next;
}

/* The files that a pod lacks are mostly the newest, so the search begins with those. The others are searched in path
 * order, so that a walk over an empty volume does not take quadratic time. */
const struct sim_truth_file *
sim_truth_missing_after(struct sim_truth *truth, const struct sim_pod *pod, struct rp_view cursor)
{
    const size_t older_count =
        truth->file_count > NEWEST_COUNT ? truth->file_count - NEWEST_COUNT : 0;
    const struct sim_truth_file *next = NULL;
    uint64_t left_count = pod->missing_count;
    for (size_t number = truth->file_count; left_count > 0 && number > older_count; number -= 1) {
        const struct file_record *record = sim_dense_get(&truth->files, number - 1);
        if (is_missing(record, pod)) {
            left_count -= 1;
            next = nearer_after(cursor, &record->file, next);
        }
    }
    if (left_count == 0) {
        return next;
    }
    RP_ASSERT(older_count > 0);
    if (truth->sorted_count < older_count) {
        sort_files(truth);
    }
    for (size_t place = find_place(truth, cursor); place < truth->sorted_count; place += 1) {
        const struct file_record *record = truth->sorted[place];
        if (is_missing(record, pod) && !rp_view_equal(record->file.path, cursor)) {
            return nearer_after(cursor, &record->file, next);
        }
    }
    return next;
}

bool sim_truth_covers(const struct sim_truth *truth, const struct rp_manifest *manifest)
{
    return !truth->is_rewritten && rp_manifest_applied_index(manifest) >= truth->removal_index &&
           rp_manifest_file_count(manifest) <= truth->registered_count;
}
