#include "sim/checkers/common/room.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/cluster/world_state.h"

#define EXPLAINED_PODS_MAX 2

static uint64_t missing_bytes(const struct sim_pod *pod)
{
    struct sim_truth *truth = pod->world->truth;
    size_t place = 0;
    const struct sim_truth_file *file = NULL;
    uint64_t sum_bytes = 0;
    while (pod->missing_count > 0 && (file = sim_truth_registered(truth, &place)) != NULL) {
        if (file->version != NULL && !sim_truth_holds(truth, pod, file)) {
            sum_bytes += file->version->length_bytes;
        }
    }
    return sum_bytes;
}

/* A node can remove merged sources, and damaged or outdated copies, to make room. */
static uint64_t reclaimable_bytes(const struct sim_pod *pod)
{
    size_t cursor = 0;
    const struct sim_truth_file *file = NULL;
    uint64_t sum_bytes = 0;
    while ((file = sim_truth_deleted(pod->world->truth, &cursor)) != NULL) {
        const struct sim_content *content = sim_store_content(pod->store, file->path);
        sum_bytes += file->departure == SIM_MERGED && content != NULL ? content->length_bytes : 0;
    }
    for (cursor = 0; (file = sim_truth_registered(pod->world->truth, &cursor)) != NULL;) {
        const struct sim_content *content = sim_store_content(pod->store, file->path);
        bool is_useless = content != NULL && !sim_truth_holds(pod->world->truth, pod, file);
        sum_bytes += is_useless ? content->length_bytes : 0;
    }
    return sum_bytes;
}

bool sim_pod_lacks_space_for(const struct sim_pod *pod, uint64_t size_bytes)
{
    const struct fault_disk_spec faults = sim_store_faults(pod->store);
    return faults.is_full || faults.has_free_bytes ||
           size_bytes + sim_store_used_bytes(pod->store) > sim_store_capacity(pod->store);
}

bool sim_pod_lacks_disk_space(const struct sim_pod *pod)
{
    return sim_pod_lacks_space_for(pod, missing_bytes(pod));
}

/* Appends an explanation and returns true if the pod lacks space. Otherwise the text stays unchanged. */
static bool append_space_shortage(const struct sim_pod *pod, char *text, size_t text_bytes)
{
    const uint64_t capacity_bytes = sim_store_capacity(pod->store);
    const uint64_t used_bytes = sim_store_used_bytes(pod->store);
    const uint64_t free_bytes = used_bytes < capacity_bytes ? capacity_bytes - used_bytes : 0;
    const uint64_t needed_bytes = missing_bytes(pod);
    if (needed_bytes <= free_bytes || needed_bytes - free_bytes <= reclaimable_bytes(pod)) {
        return false;
    }
    const size_t length = strlen(text);
    (void)snprintf(text + length, text_bytes - length,
                   "; the volume of %s is too small: %" PRIu64 " of %" PRIu64
                   " bytes are free, and the files that it lacks need %" PRIu64,
                   sim_pod_display_name(pod), free_bytes, capacity_bytes, needed_bytes);
    return true;
}

void sim_pod_explain_disk_shortage(struct sim_pod *pod, char *text, size_t text_bytes)
{
    (void)append_space_shortage(pod, text, text_bytes);
}

void sim_room_explain_all(struct sim_world *world, char *text, size_t text_bytes)
{
    size_t explained_count = 0;
    for (size_t index = 0; index < world->pod_count && explained_count < EXPLAINED_PODS_MAX;
         index += 1) {
        const struct sim_pod *pod = world->pods[index];
        explained_count += sim_pod_is_up(pod) && append_space_shortage(pod, text, text_bytes);
    }
}
