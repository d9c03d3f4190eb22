/* Resolves a node name to a pod. The name is the pod's id, unless the pod has a twin (pod_twin.c) or uses an alias
 * (behaviour.md 16). */
#include "sim/cluster/volume_snapshot.h"
#include "sim/cluster/world_internal.h"

struct sim_alias {
    struct sim_alias *former;
    uint64_t life; /* the incarnation that took the alias */
    size_t length_bytes;
    char text[];
};

static struct rp_view text_of(const struct sim_alias *alias)
{
    return rp_view_make(alias->text, alias->length_bytes);
}

void sim_pod_took_alias(struct sim_pod *pod, struct rp_view name)
{
    struct sim_alias *alias = sim_world_hold(pod->world, sizeof *alias + name.length_bytes);
    *alias = (struct sim_alias){pod->alias, pod->life, name.length_bytes};
    memcpy(alias->text, name.bytes, name.length_bytes);
    pod->alias = alias;
    pod->world->has_namesakes = true;
}

struct rp_view sim_pod_goes_by(const struct sim_pod *pod)
{
    bool has_alias = pod->alias != NULL && pod->alias->life == pod->life;
    return has_alias ? text_of(pod->alias) : sim_pod_id(pod);
}

struct rp_view sim_pod_went_by(const struct sim_pod *pod, struct rp_view name)
{
    for (const struct sim_alias *alias = pod->alias; alias != NULL; alias = alias->former) {
        if (rp_view_equal(text_of(alias), name)) {
            return text_of(alias);
        }
    }
    return rp_view_equal(sim_pod_id(pod), name) ? sim_pod_id(pod) : rp_view_make(NULL, 0);
}

static bool went_by(const struct sim_pod *pod, struct rp_view name)
{
    return sim_pod_went_by(pod, name).length_bytes != 0;
}

/* Copies of one volume differ only by their addresses. */
static bool is_recorded(const struct sim_pod *pod, const struct rp_node_record *record)
{
    return record != NULL &&
           (rp_view_equal(record->address, sim_pod_address(pod)) ||
            (record->raft_id == sim_raft_folder_raft_id(pod->folder) && !sim_pod_has_double(pod)));
}

struct sim_pod *sim_pod_means(struct sim_pod *pod, struct rp_view name)
{
    struct sim_world *world = pod->world;
    struct sim_pod *meant = sim_world_pod(world, name);
    if (!world->has_namesakes) {
        return meant;
    }
    const struct rp_manifest *manifest = pod->node == NULL ? NULL : rp_node_manifest(pod->node);
    const struct rp_node_record *record =
        manifest == NULL ? NULL : rp_manifest_node(manifest, name);
    for (size_t index = 0; index < world->pod_count; index += 1) {
        struct sim_pod *other = world->pods[index];
        if (went_by(other, name) && (meant == NULL || is_recorded(other, record))) {
            meant = other;
        }
    }
    return meant;
}

struct sim_pod *sim_world_origin(struct sim_world *world, const struct rp_observation *seen)
{
    const struct sim_version *version =
        world->has_namesakes ? sim_truth_version(world->truth, seen->path, seen->sha256) : NULL;
    struct sim_pod *maker = version == NULL ? NULL : world->run->pods[version->origin_pod];
    return maker != NULL && went_by(maker, seen->peer_id) ? maker
                                                          : sim_world_pod(world, seen->peer_id);
}

struct rp_view sim_pod_peer_label(struct sim_pod *pod, const struct rp_observation *seen)
{
    const struct sim_pod *peer = NULL;
    if (!pod->world->has_namesakes) {
        return seen->peer_id;
    }
    if (seen->kind == RP_SEE_DIAL || seen->kind == RP_SEE_ACK || seen->kind == RP_SEE_FETCH_END) {
        peer = sim_pod_means(pod, seen->peer_id);
    } else if (seen->kind == RP_SEE_FILE_REGISTERED) {
        peer = sim_world_origin(pod->world, seen);
    }
    return peer == NULL ? seen->peer_id : rp_view_text(peer->own_label);
}
