/* Implements the checkers' ground-truth queries from the files of a fake cluster. */
#include "sim/checkers/common/converge.h"
#include "sim/cluster/pod_memory.h"
#include "sim/truth/recover.h"
#include "sim/checkers/common/room.h"
#include "tests/sim/checkers/fake_cluster.h"

bool sim_pod_lacked_memory(const struct sim_pod *pod)
{
    return sim_pod_lacked_memory_since(pod, pod->world->now_ns);
}

bool sim_pod_lacked_memory_since(const struct sim_pod *pod, rp_time_ns since_ns)
{
    return pod->lacked_memory_ns != 0 && pod->lacked_memory_ns >= since_ns;
}

/* ---- sim/truth/truth.h ------------------------------------------------------------------------------ */

const struct sim_version *sim_truth_version(const struct sim_truth *truth, struct rp_view path,
                                            struct rp_view sha256)
{
    for (size_t row = 0; row < truth->version_count; row += 1) {
        const struct sim_version *version = &truth->versions[row].version;
        if (rp_view_equal(version->path, path) && rp_view_equal(version->sha256, sha256)) {
            return version;
        }
    }
    return NULL;
}

const struct sim_version *sim_truth_next_version(const struct sim_truth *truth, size_t *cursor)
{
    return *cursor == truth->version_count ? NULL : &truth->versions[(*cursor)++].version;
}

const struct sim_version *sim_truth_shown(const struct sim_truth *truth, struct rp_view path,
                                          const struct sim_content *content)
{
    const struct sim_version *version;
    size_t cursor = 0;
    while ((version = sim_truth_next_version(truth, &cursor)) != NULL) {
        if (content != NULL && rp_view_equal(version->path, path) &&
            sim_content_is(content, version->key, version->length_bytes)) {
            return version;
        }
    }
    return NULL;
}

/* The ground truth comes from the writer pod, which applies every command first. */
bool sim_truth_is_from(const struct sim_truth *truth, const struct sim_pod *pod)
{
    (void)truth;
    return pod->number == WRITER;
}

bool sim_truth_was_flushed(const struct sim_truth *truth, struct rp_view path)
{
    for (size_t row = 0; row < truth->version_count; row += 1) {
        if (rp_view_equal(truth->versions[row].version.path, path)) {
            return true;
        }
    }
    return false;
}

bool sim_truth_was_put(const struct sim_truth *truth, struct rp_view path)
{
    (void)truth;
    (void)path;
    return false;
}

bool sim_truth_shares_rows(const struct sim_truth *truth, struct rp_view path)
{
    for (size_t row = 0; row < truth->version_count; row += 1) {
        const struct sim_version *version = &truth->versions[row].version;
        if (rp_view_equal(version->path, path) && sim_rows_are_shared(version)) {
            return true;
        }
    }
    return false;
}

const struct sim_truth_file *sim_truth_file(const struct sim_truth *truth, struct rp_view path)
{
    for (size_t row = 0; row < truth->file_count; row += 1) {
        if (rp_view_equal(truth->files[row].path, path)) {
            return &truth->files[row];
        }
    }
    return NULL;
}

const struct sim_truth_file *sim_truth_deleted(struct sim_truth *truth, size_t *cursor)
{
    while (*cursor < truth->file_count) {
        const struct sim_truth_file *file = &truth->files[*cursor];
        *cursor += 1;
        if (!file->is_registered) {
            return file;
        }
    }
    return NULL;
}

/* The checkers then look at every entry of the manifest. */
bool sim_truth_covers(const struct sim_truth *truth, const struct rp_manifest *manifest)
{
    (void)truth, (void)manifest;
    return false;
}

uint64_t sim_truth_last_index(const struct sim_truth *truth)
{
    return truth->last_index;
}

bool sim_truth_holds(const struct sim_truth *truth, const struct sim_pod *pod,
                     const struct sim_truth_file *file)
{
    (void)truth;
    return sim_store_verify(pod->store, file->path, file->version->key,
                            file->version->length_bytes);
}

const struct sim_truth_file *sim_truth_next_missing(struct sim_truth *truth,
                                                    const struct sim_pod *pod, size_t *place)
{
    while (*place < truth->file_count) {
        const struct sim_truth_file *file = &truth->files[(*place)++];
        if (file->is_registered && !sim_truth_holds(truth, pod, file)) {
            return file;
        }
    }
    return NULL;
}

uint64_t sim_truth_missing_count(const struct sim_truth *truth, const struct sim_pod *pod)
{
    uint64_t count = 0;
    for (size_t row = 0; row < truth->file_count; row += 1) {
        const struct sim_truth_file *file = &truth->files[row];
        count += file->is_registered && !sim_truth_holds(truth, pod, file);
    }
    return count;
}

/* ---- sim/truth/recover.h, converge.h ------------------------------------------------------------- */

bool sim_recover_is_within_reach(struct sim_world *world, struct sim_pod *pod,
                                 const struct sim_truth_file *file, uint64_t *rate_out)
{
    *rate_out = 0;
    return pod->number != WRITER && sim_truth_holds(&world->truth, &world->pods[WRITER], file);
}

enum sim_recover_file sim_recover_file_for(struct sim_world *world, const struct sim_pod *asker,
                                           const struct sim_truth_file *file)
{
    (void)world;
    (void)asker;
    (void)file;
    return SIM_RECOVER_FILE_HELD;
}

bool sim_pod_lacks_disk_space(const struct sim_pod *pod)
{
    (void)pod;
    return false;
}

bool sim_pod_lacks_space_for(const struct sim_pod *pod, uint64_t size_bytes)
{
    (void)pod;
    (void)size_bytes;
    return false;
}

bool sim_recover_reaches_leader(struct sim_world *world, const struct sim_pod *pod)
{
    (void)world;
    (void)pod;
    return true;
}

bool sim_recover_could_serve(struct sim_world *world, const struct sim_pod *pod,
                             const struct sim_pod *other)
{
    (void)world;
    return pod != other;
}

bool sim_recover_is_voter(struct sim_world *, const struct sim_pod *)
{
    return false;
}

enum sim_recover_leader sim_recover_leader(struct sim_world *world)
{
    (void)world;
    return SIM_RECOVER_LEADER_POSSIBLE;
}

bool sim_recover_has_joined_taker(struct sim_world *world, struct sim_pod *pod)
{
    return sim_recover_has_taker(world, pod);
}

bool sim_recover_has_taker(struct sim_world *world, struct sim_pod *pod)
{
    int other = 0;
    while (other < FAKE_POD_COUNT &&
           (&world->pods[other] == pod || world->pods[other].state != SIM_POD_UP)) {
        other += 1;
    }
    return other < FAKE_POD_COUNT;
}

void sim_world_converge(struct sim_world *world, struct sim_converge *converge_out)
{
    (void)world;
    *converge_out = (struct sim_converge){.total_ns = 60 * RP_NS_PER_S};
}

rp_time_ns sim_world_converge_at(struct sim_world *world, uint64_t bytes_per_s)
{
    (void)world;
    (void)bytes_per_s;
    return 60 * RP_NS_PER_S;
}

/* ---- sim/checkers/common/room.h: the volumes of a fake cluster are never too small ------------------------- */

// NOLINTNEXTLINE(readability-non-const-parameter): the header says so
void sim_pod_explain_disk_shortage(struct sim_pod *pod, char *text, size_t text_bytes)
{
    (void)pod;
    (void)text;
    (void)text_bytes;
}

// NOLINTNEXTLINE(readability-non-const-parameter): the header says so
void sim_room_explain_all(struct sim_world *world, char *text, size_t text_bytes)
{
    (void)world;
    (void)text;
    (void)text_bytes;
}

bool sim_converge_is_unbounded(struct sim_world *world, const struct sim_truth_file *file)
{
    (void)world;
    (void)file;
    return false;
}
