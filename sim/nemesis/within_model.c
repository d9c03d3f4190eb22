#include "sim/nemesis/within_model.h"

#include <stdlib.h>

#include "sim/cluster/world_state.h"
#include "sim/kubernetes/kubernetes.h"
#include "sim/truth/recover.h"

/* A controller can delete a pod at any time, so its emptyDir never counts. */
static bool counts_as_gone(const struct sim_pod *pod)
{
    return pod->is_volume_leaving || sim_kubernetes_has_empty_dir(pod);
}

/* The sources of a merged file do not count as its copies, because a node may be about to remove them. */
static bool is_spare(const struct sim_pod *pod, const struct sim_account_file *file)
{
    const bool may_be_registered =
        file->kind == SIM_ACCOUNT_FLUSH ? file->pending_count > 0 : file->listed_ns == 0;
    bool is_found = !sim_account_is_stored(file, sim_store_number(pod->store)) ||
                    (file->path->listed != file && !may_be_registered);
    for (size_t index = 0; index < pod->world->pod_count && !is_found; index += 1) {
        const struct sim_pod *other = pod->world->pods[index];
        is_found = other != pod && sim_account_is_stored(file, sim_store_number(other->store)) &&
                   !counts_as_gone(other);
    }
    return is_found;
}

bool sim_model_spares_file(const struct sim_pod *pod, struct rp_view path)
{
    const struct sim_version *version =
        sim_truth_shown(pod->world->truth, path, sim_store_content(pod->store, path));
    return version == NULL || is_spare(pod, version->account);
}

bool sim_model_spares_files(const struct sim_pod *pod)
{
    const struct sim_account *account = &pod->world->account;
    size_t count = account->file_count;
    while (count > 0 && is_spare(pod, account->files.items[count - 1])) {
        count -= 1;
    }
    return count == 0;
}

bool sim_model_spares_log(struct sim_pod *pod)
{
    struct sim_world *world = pod->world;
    SIM_ARRAY(const struct sim_pod *) gone = {0};
    for (size_t index = 0; index < world->pod_count; index += 1) {
        if (world->pods[index] == pod || counts_as_gone(world->pods[index])) {
            *SIM_APPEND(gone) = world->pods[index];
        }
    }
    const bool is_spared = sim_recover_keeps_logs(world, gone.items, gone.count);
    free((void *)gone.items);
    return is_spared;
}
