/* Describes the hardware of a run to the recorder of its load (sim/lag/usage.h), and adds the result's member `load`. */
#include "sim/base/json_value.h"
#include "sim/run/run_internal.h"

#define STALLED_SHARE 0.1

static struct sim_usage_host describe_host(void *context, uint64_t number)
{
    const struct sim_pod *pod = ((struct sim_run *)context)->pods[number];
    return (struct sim_usage_host){pod->disk_meters.bytes, pod->disk_meters.operations,
                                   pod->hash_meter, pod->disk_meters.waits,
                                   pod->disk_meters.read_waits};
}

static struct sim_usage_route describe_route(void *context, uint64_t from_number,
                                             uint64_t to_number)
{
    struct sim_run *run = context;
    struct sim_usage_route route = {.window_bytes = run->worlds[0]->spec.network.window_bytes};
    static_assert(SIM_USAGE_LINK_COUNT == SIM_NET_ROUTE_METERS, "a route has room for its meters");
    route.round_trip_ns = sim_net_describe_route(run->net, run->pods[from_number]->site,
                                                 run->pods[to_number]->site, route.links);
    return route;
}

static json_t *machine_json(const struct sim_run *run)
{
    const struct sim_world_spec *spec = &run->worlds[0]->spec;
    const struct sim_storage_spec *storage = &spec->storage;
    const struct sim_json_member members[] = {
        {"link", sim_json_count(spec->network.bandwidth_bytes_per_s)},
        {"zone_link", sim_json_count(spec->network.zone_bytes_per_s)},
        {"round_trip", json_real((double)sim_usage_longest_round_trip(run->usage) / 1e9)},
        {"window", sim_json_count(spec->network.window_bytes)},
        {"write", sim_json_count(storage->write_bytes_per_s)},
        {"read", sim_json_count(storage->read_bytes_per_s)},
        {"hash", sim_json_count(storage->hash_bytes_per_s)},
        {"iops", sim_json_count(storage->operations_per_s)},
        {"sync", json_real((double)(storage->sync_ns.low + storage->sync_ns.high) / 2e9)},
        {"cache", sim_json_count(storage->cache_bytes)},
        {"writers", sim_json_count(spec->cluster.writer_count)},
        {"readers", sim_json_count(spec->cluster.reader_count)},
        {"workers", sim_json_count(spec->cluster.config.replication_pull_workers)},
        {0},
    };
    return sim_json_set(json_object(), members);
}

void sim_run_begin_load(struct sim_run *run)
{
    sim_usage_begin(run->usage, &(struct sim_usage_hardware){run, describe_host, describe_route});
}

void sim_run_end_load(struct sim_run *run)
{
    sim_usage_end(run->usage);
    run->result.load = sim_usage_load_json(run->usage);
    run->result.recovery = sim_usage_recovery_json(run->usage);
    json_t *machine = machine_json(run);
    for (size_t row = 0; row < json_array_size(run->result.load); row += 1) {
        json_t *window = json_array_get(run->result.load, row);
        /* Without a leader, registrations pile up at any load. */
        if (run->last_leader == NULL && json_is_null(json_object_get(window, "node")) &&
            json_number_value(json_object_get(window, "carried")) < STALLED_SHARE) {
            json_object_update_new(
                window, json_pack("{ss sn sb}", "cause", "fault", "limit", "disturbed", true));
        }
        if (row == 0 || json_object_get(window, "carried") != NULL) {
            json_object_set(window, "machine", machine);
        }
    }
    json_decref(machine);
}
