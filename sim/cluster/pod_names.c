/* Resolves a node name to a pod. The name is the pod's id, unless the pod has a twin or uses an alias.
 *
 * Twins are pods of one cluster with the same node id, as after the forced deletion of a pod whose Node was only
 * cut off. The first is "reader-2#1" and the next "reader-2#2", whatever becomes of them.
 *
 * Not modelled: one volume that is attached to both. */

#include "sim/cluster/volume_snapshot.h"
#include "sim/cluster/world_internal.h"

static bool has_id(const struct sim_pod *pod, struct rp_view node_id)
{
    return rp_view_equal(sim_pod_id(pod), node_id);
}

/* ---- Names ------------------------------------------------------------------------------------ */

bool sim_pod_has_twin(const struct sim_pod *pod)
{
    return pod->has_twin;
}

bool sim_pod_shares_address(const struct sim_pod *pod)
{
    for (size_t index = 0; pod->has_twin && index < pod->world->pod_count; index += 1) {
        const struct sim_pod *other = pod->world->pods[index];
        if (other != pod && sim_pod_is_up(other) &&
            strcmp(other->config.advertise_addr, pod->config.advertise_addr) == 0) {
            return true;
        }
    }
    return false;
}

struct rp_view sim_pod_name(const struct sim_pod *pod)
{
    return rp_view_text(pod->has_twin ? pod->rank_name : pod->id);
}

const char *sim_pod_display_name(const struct sim_pod *pod)
{
    const char *name = sim_service_pod_name(pod);
    return name != NULL ? name : pod->label;
}

struct sim_pod *sim_world_pod(struct sim_world *world, struct rp_view node_id)
{
    struct sim_pod *newest = rp_table_get(&world->pods_by_id, node_id);
    for (size_t index = 0; newest != NULL && newest->has_twin && index < world->pod_count;
         index += 1) {
        struct sim_pod *pod = world->pods[index];
        if (has_id(pod, node_id) && (newest->is_gone || !pod->is_gone)) {
            newest = pod;
        }
    }
    return newest;
}

static struct sim_pod *find_pod_by_numbered_name(struct sim_world *world, struct rp_view name)
{
    for (size_t index = 0; index < world->pod_count; index += 1) {
        if (rp_view_is(name, world->pods[index]->rank_name)) {
            return world->pods[index];
        }
    }
    return NULL;
}

struct sim_pod *sim_world_named(struct sim_world *world, struct rp_view name)
{
    struct sim_pod *pod = sim_world_pod(world, name);
    return pod != NULL ? pod : find_pod_by_numbered_name(world, name);
}

struct sim_pod *sim_world_once_named(struct sim_world *world, struct rp_view name)
{
    struct sim_pod *first = rp_table_get(&world->pods_by_id, name);
    return first != NULL ? first : find_pod_by_numbered_name(world, name);
}

/* ---- Twins ------------------------------------------------------------------------------------ */

int sim_pod_twin(struct sim_pod *pod, const struct sim_add_spec *changes, struct sim_pod **twin_out)
{
    struct sim_world *world = pod->world;
    struct sim_add_spec spec = {
        .role = pod->role,
        .id = pod->id,
        .has_release = true,
        .release = changes->has_release ? changes->release : pod->release,
        .version = changes->has_release ? changes->version : pod->version,
        .config = changes->config != NULL ? changes->config : &pod->config,
        .zone = changes->zone != NULL ? changes->zone : pod->zone,
        .has_capacity = true,
        .capacity_bytes =
            changes->has_capacity ? changes->capacity_bytes : sim_store_capacity(pod->store),
    };
    if (sim_world_pod(world, rp_view_text(pod->rank_name)) != NULL) {
        return RP_ERR_INVALID; /* the numbered name for the new pod is already another pod's id */
    }
    for (size_t index = 0; index < world->pod_count; index += 1) {
        spec.twin_count += has_id(world->pods[index], sim_pod_id(pod));
    }
    int error = sim_world_new_pod(world, &spec, twin_out);
    world->has_namesakes = world->has_namesakes || error == 0;
    for (size_t index = 0; error == 0 && index < world->pod_count; index += 1) {
        world->pods[index]->has_twin |= has_id(world->pods[index], sim_pod_id(pod));
    }
    return error;
}

/* ---- Aliases (behaviour.md 16) --------------------------------------------------------------- */

struct sim_alias {
    struct sim_alias *former;
    uint64_t life;       /* the incarnation of the pod that first used the alias */
    struct rp_view name; /* in `text` */
    uint8_t text[];
};

void sim_pod_took_alias(struct sim_pod *pod, struct rp_view name)
{
    struct sim_alias *alias = sim_world_hold(pod->world, sizeof *alias + name.length_bytes);
    uint8_t *text = alias->text;
    alias->former = pod->alias;
    alias->life = pod->life;
    alias->name = rp_view_place(&text, name);
    pod->alias = alias;
    pod->world->has_namesakes = true;
}

struct rp_view sim_pod_goes_by(const struct sim_pod *pod)
{
    bool has_alias = pod->alias != NULL && pod->alias->life == pod->life;
    return has_alias ? pod->alias->name : sim_pod_id(pod);
}

struct rp_view sim_pod_went_by(const struct sim_pod *pod, struct rp_view name)
{
    for (const struct sim_alias *alias = pod->alias; alias != NULL; alias = alias->former) {
        if (rp_view_equal(alias->name, name)) {
            return alias->name;
        }
    }
    return rp_view_equal(sim_pod_id(pod), name) ? sim_pod_id(pod) : rp_view_make(NULL, 0);
}

static bool has_ever_used_name(const struct sim_pod *pod, struct rp_view name)
{
    return sim_pod_went_by(pod, name).length_bytes != 0;
}

/* Returns true if the record describes this pod. Pods on copies of one volume differ only by their addresses. */
static bool matches_node_record(const struct sim_pod *pod, const struct rp_node_record *record)
{
    return record != NULL && (rp_view_equal(record->address, sim_pod_address(pod)) ||
                              (record->raft_id == sim_raft_folder_raft_id(pod->folder) &&
                               (!sim_pod_has_double(pod) ||
                                rp_view_is(record->address, pod->config.advertise_addr))));
}

struct sim_pod *sim_pod_means(struct sim_pod *pod, struct rp_view name)
{
    struct sim_world *world = pod->world;
    struct sim_pod *meant = sim_world_pod(world, name);
    if (!world->has_namesakes) {
        return meant;
    }
    const struct rp_manifest *manifest = sim_pod_manifest(pod);
    const struct rp_node_record *record =
        manifest == NULL ? NULL : rp_manifest_node(manifest, name);
    for (size_t index = 0; index < world->pod_count; index += 1) {
        struct sim_pod *other = world->pods[index];
        if (has_ever_used_name(other, name) &&
            (meant == NULL || matches_node_record(other, record))) {
            meant = other;
        }
    }
    return meant;
}

struct sim_pod *sim_world_origin(struct sim_world *world, const struct rp_observation *seen)
{
    const struct sim_version *version =
        world->has_namesakes ? sim_truth_version(world->truth, seen->path, seen->sha256) : NULL;
    if (version != NULL &&
        has_ever_used_name(world->run->pods[version->origin_pod], seen->peer_id)) {
        return world->run->pods[version->origin_pod];
    }
    /* Another pod may have flushed the same bytes under the path since. */
    for (size_t index = version == NULL ? 0 : world->pod_count; index-- > 0;) {
        struct sim_pod *pod = world->pods[index];
        if ((version->flusher_bits >> (pod->number % 64) & 1) != 0 &&
            has_ever_used_name(pod, seen->peer_id)) {
            return pod;
        }
    }
    return sim_world_pod(world, seen->peer_id);
}

struct rp_view sim_pod_peer_label(struct sim_pod *pod, const struct rp_observation *seen)
{
    const struct sim_pod *peer = NULL;
    if (seen->kind == RP_SEE_DIAL || seen->kind == RP_SEE_ACK || seen->kind == RP_SEE_FETCH_END) {
        peer = sim_pod_means(pod, seen->peer_id);
    } else if (seen->kind == RP_SEE_FILE_REGISTERED) {
        peer = sim_world_origin(pod->world, seen);
    }
    return peer == NULL ? seen->peer_id : rp_view_text(peer->own_label);
}
