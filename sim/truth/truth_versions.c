/* The part of the ground truth (truth.h) that records which versions each path has had, whether or not they were
 * committed. It knows nothing of the committed manifest, which is in truth.c. */
#include "protocol/maintenance/completion.h"
#include "sim/base/arena.h"
#include "sim/truth/truth_internal.h"
#include "sim/truth/witness.h"

struct put_file {
    struct put_file *former; /* the previous one of this path, or NULL */
    sim_body_key key;
    uint64_t length_bytes;
};

/* The limit for a path and its hash together. */
#define NAME_BYTES_MAX (RP_PATH_BYTES_MAX + 255)

/* Returns NULL if no flush wrote that path. */
static struct sim_version *latest_of(const struct sim_truth *truth, struct rp_view path)
{
    return sim_dense_get(&truth->latest_of, sim_paths_get(truth->paths, path)->number);
}

struct sim_version *truth_version_find(const struct sim_truth *truth, struct rp_view path,
                                       struct rp_view sha256)
{
    struct sim_version *version = latest_of(truth, path);
    while (version != NULL && !rp_view_equal(version->sha256, sha256)) {
        version = version->older;
    }
    return version;
}

const struct sim_version *sim_truth_shown(const struct sim_truth *truth, struct rp_view path,
                                          const struct sim_content *content)
{
    const struct sim_version *version = content == NULL ? NULL : latest_of(truth, path);
    while (version != NULL && !sim_content_is_version(content, version)) {
        version = version->older;
    }
    return version;
}

/* Gives the version the rows of the source files that are on the pod's disk now. */
static void give_rows(struct sim_truth *truth, struct sim_version *version,
                      const struct sim_flushed *flushed)
{
    const struct sim_version **sources =
        sim_allocate(truth->alloc, (flushed->source_count + 1) * sizeof(void *));
    size_t count = 0;
    for (size_t row = 0; row < flushed->source_count; row += 1) {
        struct rp_view path = flushed->sources[row];
        sources[count] = sim_truth_shown(truth, path, sim_store_content(flushed->pod->store, path));
        count += sources[count] != NULL;
    }
    truth->has_sources = truth->has_sources || count != 0;
    sim_rows_begin(truth->alloc, version, sources, count);
    if (count == 0) {
        sim_ledger_add_rows(truth->world, version->parts[0]);
    }
    if (count == 0 && flushed->source_count == 1 &&
        rp_view_equal(flushed->sources[0], flushed->path)) {
        version->parts[0]->is_untraceable = true; /* a rewrite of a damaged copy */
    }
    rp_release(truth->alloc, (void *)sources);
}

static struct sim_version *add_version(struct sim_truth *truth, const struct sim_flushed *flushed)
{
    const struct sim_path *path = sim_paths_get(truth->paths, flushed->path);
    struct sim_version *version = sim_arena_allocate(&truth->records, sizeof *version);
    *version = (struct sim_version){
        .path = path->text,
        .sha256 = sim_arena_copy(&truth->records, flushed->sha256),
        .key = flushed->key,
        .length_bytes = flushed->length_bytes,
        .flushed_ns = sim_world_true_now(truth->world),
        .older = sim_dense_get(&truth->latest_of, path->number),
    };
    if (version->older != NULL) {
        version->older->has_others = version->has_others = true;
    }
    sim_loss_version(&version->copies, flushed->pod, SIM_LOSS_ABSENT);
    give_rows(truth, version, flushed);
    sim_dense_put(truth->alloc, &truth->latest_of, path->number, version);
    sim_dense_put(truth->alloc, &truth->versions, truth->version_count++, version);
    return version;
}

static void record_writer_knowledge(struct sim_version *version, struct sim_pod *pod)
{
    const struct rp_manifest *manifest = sim_pod_manifest(pod);
    if (manifest != NULL) {
        const struct rp_file_entry *entry = rp_manifest_file(manifest, version->path);
        bool is_unused = entry == NULL && rp_manifest_deletion(manifest, version->path) == 0;
        version->listed_lsn = entry == NULL ? 0 : entry->lsn;
        const uint64_t forgotten_index = rp_manifest_forgotten_index(manifest);
        if (version->repeat_count == 0 || forgotten_index < version->forgotten_index) {
            version->forgotten_index = forgotten_index;
        }
        version->unused_until_index = is_unused ? rp_manifest_applied_index(manifest) : 0;
    }
}

int sim_truth_flushed(struct sim_truth *truth, const struct sim_flushed *flushed)
{
    if (flushed->path.length_bytes + flushed->sha256.length_bytes > NAME_BYTES_MAX) {
        return RP_ERR_INVALID;
    }
    struct sim_version *version = truth_version_find(truth, flushed->path, flushed->sha256);
    if (version == NULL) {
        version = add_version(truth, flushed);
        version->is_offered =
            flushed->source_count == 0 &&
            sim_usage_flush_begins(truth->world->run->usage, flushed->length_bytes);
    } else { /* Some pod has flushed the same bytes under this path before. */
        version->repeat_count += 1;
        if (version->key != flushed->key) {
            sim_rows_coincide(version);
        }
    }
    version->origin_pod = flushed->pod->number;
    version->flusher_bits |= UINT64_C(1) << (version->origin_pod % 64);
    record_writer_knowledge(version, flushed->pod);
    sim_witness_sent(flushed, version);
    return 0;
}

void sim_truth_flush_failed(struct sim_truth *truth, struct rp_view path, struct rp_view sha256)
{
    struct sim_version *version = truth_version_find(truth, path, sha256);
    if (version != NULL && version->is_offered && !version->was_registered) {
        version->is_offered = false;
        sim_usage_flush_failed(truth->world->run->usage);
    }
}

static struct put_file *latest_put(const struct sim_truth *truth, struct rp_view path)
{
    return sim_dense_get(&truth->puts, sim_paths_get(truth->paths, path)->number);
}

void sim_truth_put(struct sim_truth *truth, struct rp_view path, sim_body_key key,
                   uint64_t length_bytes)
{
    struct put_file *put = sim_arena_allocate(&truth->records, sizeof *put);
    *put = (struct put_file){latest_put(truth, path), key, length_bytes};
    sim_dense_put(truth->alloc, &truth->puts, sim_paths_get(truth->paths, path)->number, put);
}

bool sim_truth_was_put(const struct sim_truth *truth, struct rp_view path)
{
    return latest_put(truth, path) != NULL;
}

void truth_version_adopt_put(struct sim_truth *truth, struct sim_pod *pod, struct rp_view path)
{
    const struct sim_content *content = sim_store_content(pod->store, path);
    const struct put_file *put = content == NULL ? NULL : latest_put(truth, path);
    while (put != NULL && !sim_content_is(content, put->key, put->length_bytes)) {
        put = put->former;
    }
    if (put != NULL) {
        char sha256[RP_SHA256_HEX];
        sim_content_sha256(content, sha256);
        const struct sim_flushed flushed = {.path = path,
                                            .sha256 = rp_view_make(sha256, sizeof sha256),
                                            .key = put->key,
                                            .length_bytes = put->length_bytes,
                                            .pod = pod};
        RP_ASSERT(sim_truth_flushed(truth, &flushed) == 0);
    }
}

const struct sim_version *sim_truth_next_version(const struct sim_truth *truth, size_t *cursor)
{
    return sim_dense_next(&truth->versions, cursor);
}

const struct sim_version *sim_truth_version(const struct sim_truth *truth, struct rp_view path,
                                            struct rp_view sha256)
{
    return truth_version_find(truth, path, sha256);
}

const struct sim_version *sim_truth_older(const struct sim_truth *truth, struct rp_view path,
                                          const struct sim_version *version)
{
    return version == NULL ? latest_of(truth, path) : version->older;
}

void truth_version_promise_rows(struct sim_truth *truth, const struct sim_version *version)
{
    for (size_t part = 0; version != NULL && part < version->part_count; part += 1) {
        if (version->parts[part]->promised_ns == 0) {
            version->parts[part]->promised_ns = sim_world_true_now(truth->world);
            sim_service_promised(truth->world, version->parts[part]);
        }
    }
}

void sim_truth_acknowledged(struct sim_truth *truth, struct rp_view path, struct rp_view sha256)
{
    const struct sim_version *version = truth_version_find(truth, path, sha256);
    truth_version_promise_rows(truth, version);
    if (version != NULL) {
        sim_ledger_stored(truth->world, version);
        sim_account_acknowledge(version->account);
    }
    /* With a full queue, Arc acknowledges a file and drops its registration. Clients rely on the file all the same. */
    if (version != NULL && version->source_count == 0 && truth->world->service != NULL) {
        version->parts[0]->is_accepted = true;
    }
}

bool sim_truth_was_flushed(const struct sim_truth *truth, struct rp_view path)
{
    return latest_of(truth, path) != NULL;
}

bool sim_truth_shares_rows(const struct sim_truth *truth, struct rp_view path)
{
    const struct sim_version *version = truth->has_sources ? latest_of(truth, path) : NULL;
    while (version != NULL && !sim_rows_are_shared(version)) {
        version = version->older;
    }
    return version != NULL;
}

size_t sim_truth_version_count(const struct sim_truth *truth)
{
    return truth->version_count;
}

/* ---- Observations and disks ------------------------------------------------------------------- */

/* Clients rely on a flushed file from the moment that its registration is queued. */
void truth_version_queued(struct sim_truth *truth, struct sim_pod *pod,
                          const struct rp_observation *seen)
{
    if (truth_version_find(truth, seen->path, seen->sha256) == NULL) {
        truth_version_adopt_put(truth, pod, seen->path);
    }
    const struct sim_version *version = truth_version_find(truth, seen->path, seen->sha256);
    if (seen->error == 0 && version != NULL && version->source_count == 0) {
        version->parts[0]->is_accepted = true;
        truth_version_promise_rows(truth, version);
    }
}

void truth_version_job_noted(struct sim_truth *truth, struct sim_pod *pod,
                             const struct rp_observation *seen)
{
    struct sim_version *version = truth_version_find(truth, seen->path, seen->sha256);
    if (version != NULL && sim_world_traits(sim_pod_world(pod), sim_pod_release(pod))->compaction ==
                               RP_COMPACTION_UNTIL_SEEN) {
        version->has_unsynced_job = sim_store_faults(pod->store).lies_about_sync;
    }
}

/* Only its completion file distinguishes the output of a merge from a flush (behaviour.md 12.2). */
static void lose_unsynced_jobs(struct sim_truth *truth, const struct sim_pod *pod)
{
    for (size_t number = 0; number < truth->version_count; number += 1) {
        struct sim_version *version = truth->versions.items[number];
        version->has_lost_job |= version->has_unsynced_job && version->origin_pod == pod->number;
    }
}

void truth_version_visible(struct sim_truth *truth, const struct sim_pod *pod, struct rp_view path,
                           const struct sim_content *content, enum sim_loss_cause cause)
{
    if (pod->harm == SIM_LOSS_POWER &&
        rp_view_starts_with(path, rp_view_text(RP_COMPLETION_PREFIX))) {
        lose_unsynced_jobs(truth, pod);
    }
    /* The account learns of the change afterwards, so it still knows which version the disk had. */
    for (struct sim_version *each = latest_of(truth, path); each != NULL; each = each->older) {
        if (sim_account_is_stored(each->account, sim_store_number(pod->store)) &&
            !sim_content_is_version(content, each)) {
            sim_loss_version(&each->copies, pod, cause);
        }
    }
}

void truth_version_raise_size_max(struct sim_truth *truth, const struct sim_version *version)
{
    if (version != NULL && version->length_bytes > truth->size_max_bytes) {
        truth->size_max_bytes = version->length_bytes;
    }
}

uint64_t sim_truth_size_max(struct sim_truth *truth)
{
    if (truth->is_size_max_loose) {
        const struct sim_truth_file *file;
        truth->is_size_max_loose = false;
        truth->size_max_bytes = 0;
        for (size_t place = 0; (file = sim_truth_registered(truth, &place)) != NULL;) {
            truth_version_raise_size_max(truth, file->version);
        }
    }
    return truth->size_max_bytes;
}
