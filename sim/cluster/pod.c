#include "sim/cluster/pod.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>

#include "protocol/raft/bridge.h"
#include "sim/base/memory.h"
#include "sim/cluster/volume_snapshot.h"
#include "sim/cluster/pod_memory.h"
#include "sim/cluster/timed_fault.h"
#include "sim/cluster/world_internal.h"
#include "sim/cluster/fault_model.h"

/* A pod's body: what it is, its volume and address, and what may be asked about it. Its lives are in
 * pod_life.c. */

struct rp_view sim_pod_id(const struct sim_pod *pod)
{
    return rp_view_make(pod->id, pod->id_bytes);
}

struct rp_view sim_pod_label(const struct sim_pod *pod)
{
    return rp_view_make(pod->label, pod->label_bytes);
}

sim_site sim_pod_site(const struct sim_pod *pod)
{
    return pod->site;
}

struct rp_view sim_pod_role(const struct sim_pod *pod)
{
    return rp_view_text(pod->role);
}

struct rp_view sim_pod_zone(const struct sim_pod *pod)
{
    return rp_view_text(pod->zone);
}

struct rp_view sim_pod_address(const struct sim_pod *pod)
{
    return rp_view_text(pod->address);
}

enum rp_release sim_pod_release(const struct sim_pod *pod)
{
    return pod->state == SIM_POD_DOWN ? pod->release : pod->life_release;
}

enum sim_pod_state sim_pod_state(const struct sim_pod *pod)
{
    return pod->is_frozen && pod->state != SIM_POD_DOWN ? SIM_POD_PAUSED : pod->state;
}

bool sim_pod_is_up(const struct sim_pod *pod)
{
    return pod->state != SIM_POD_DOWN;
}

bool sim_pod_is_ready(const struct sim_pod *pod)
{
    if (pod->state != SIM_POD_UP) {
        return false;
    }
    return pod->node != NULL ? rp_node_is_ready(pod->node)
                             : pod->report != NULL && pod->report->is_ready;
}

struct rp_consensus_status sim_pod_consensus_status(const struct sim_pod *pod)
{
    const struct sim_report *report = pod->report;
    if (pod->node != NULL) {
        return pod->ports.consensus.status(pod->ports.consensus.state);
    }
    if (report == NULL) {
        return (struct rp_consensus_status){.has_leader = false};
    }
    return (struct rp_consensus_status){.is_leader = report->is_leader,
                                        .has_leader = report->leader_id.length_bytes > 0,
                                        .term = report->term};
}

struct rp_node_inspection sim_pod_inspect(const struct sim_pod *pod)
{
    struct rp_node_inspection inspection = {0};
    if (pod->node != NULL) {
        rp_node_inspect(pod->node, &inspection);
    }
    return inspection;
}

uint64_t sim_pod_life(const struct sim_pod *pod)
{
    return pod->life;
}

uint64_t sim_pod_number(const struct sim_pod *pod)
{
    return pod->number;
}

rp_time_ns sim_pod_life_began(const struct sim_pod *pod)
{
    return pod->life_began_ns;
}

struct rp_node *sim_pod_node(struct sim_pod *pod)
{
    return pod->node;
}

struct sim_world *sim_pod_world(struct sim_pod *pod)
{
    return pod->world;
}

bool sim_pod_is_gone(const struct sim_pod *pod)
{
    return pod->is_gone;
}

struct sim_store *sim_pod_store(struct sim_pod *pod)
{
    return pod->store;
}

size_t sim_pod_armed_timers(const struct sim_pod *pod)
{
    return sim_clock_armed_count(pod->clock);
}

size_t sim_pod_connections(const struct sim_pod *pod)
{
    return pod->endpoint == NULL ? 0 : sim_endpoint_conn_count(pod->endpoint);
}

int64_t sim_pod_wall_s(const struct sim_pod *pod)
{
    int64_t wall_ns = sim_clock_wall(pod->clock);
    int64_t seconds = wall_ns / (int64_t)RP_NS_PER_S;
    return seconds - (wall_ns % (int64_t)RP_NS_PER_S < 0);
}

rp_time_ns sim_pod_clock_ns(const struct sim_pod *pod)
{
    return sim_clock_now(pod->clock);
}

rp_time_ns sim_pod_frozen_ns(const struct sim_pod *pod)
{
    rp_time_ns present_ns =
        sim_pod_is_still(pod) ? sim_clock_now(pod->clock) - pod->frozen_since_ns : 0;
    return pod->frozen_ns + present_ns;
}

rp_time_ns sim_pod_frozen_until(const struct sim_pod *pod)
{
    return pod->is_frozen ? sim_world_true_now(pod->world) : pod->thaw_at_ns;
}

rp_time_ns sim_pod_grace_ns(const struct sim_pod *pod)
{
    return pod->grace_ns;
}

const struct rp_config *sim_pod_config(const struct sim_pod *pod)
{
    return &pod->config;
}

uint64_t sim_pod_event_count(const struct sim_pod *pod)
{
    return pod->event_count;
}

/* ---- Settings --------------------------------------------------------------------------------- */

void sim_pod_set_release(struct sim_pod *pod, enum rp_release release, rp_version version)
{
    pod->release = release;
    pod->version = version;
    sim_world_note_macs(pod->world, pod);
}

/* Returns what the scenario sets for `key`, which may be wrong for this pod, or else `placed`. */
static const char *told(const char *key, const char *set, const char *placed)
{
    size_t row = 0;
    while (strcmp(rp_config_key_at(row)->name, key) != 0) {
        row += 1;
    }
    return strcmp(set, rp_config_key_at(row)->default_text) == 0 ? placed : set;
}

const char *sim_pod_cluster_name(const struct sim_pod *pod)
{
    return told("cluster_name", pod->config.cluster_name, pod->world->spec.cluster.name);
}

/* What the pod's place in the cluster decides, whatever the scenario's configuration says. */
void sim_pod_place_config(struct sim_pod *pod)
{
    struct rp_config *config = &pod->config;
    char *seeds = sim_pod_seed_addresses(pod), address[SIM_ADDRESS_BYTES_MAX];
    sim_pod_advertised(pod, ":9100", address);
    const struct {
        char **text;
        const char *value;
    } texts[] = {
        {&config->node_id, pod->id},
        {&config->role, config->is_role_given ? config->role : pod->role},
        {&config->cluster_name, sim_pod_cluster_name(pod)},
        {&config->seeds, seeds},
        {&config->advertise_addr, address},
        {&config->raft_advertise_addr, pod->raft_address},
        {&config->zone, pod->zone[0] == '\0' ? config->zone : pod->zone},
    };
    for (size_t row = 0; row < sizeof texts / sizeof texts[0]; row += 1) {
        const size_t size_bytes = strlen(texts[row].value) + 1;
        char *copy = memcpy(sim_allocate(config->alloc, size_bytes), texts[row].value, size_bytes);
        rp_release(config->alloc, *texts[row].text);
        *texts[row].text = copy;
    }
    free(seeds);
    config->is_raft_bootstrap = sim_pod_bootstraps(pod);
    config->is_cluster_new = config->is_raft_bootstrap && !pod->world->is_formed;
    config->voter_max = pod->world->spec.cluster.voter_max;
    rp_defects_fix_config(pod->world->spec.cluster.without, pod->release, config);
    sim_world_note_macs(pod->world, pod);
}

void sim_pod_set_config(struct sim_pod *pod, const struct rp_config *config)
{
    struct rp_config copy;
    sim_must_succeed(rp_config_copy(config, &copy));
    pod->world->check->config_changes(pod->checked);
    rp_config_clear(&pod->config);
    pod->config = copy;
    if (pod->world->run->live != NULL) {
        pod->world->run->live->configure(pod);
    }
    sim_world_note_macs(pod->world, pod);
}

/* ---- The volume -------------------------------------------------------------------------------- */

/* A raft id belongs to a raft folder (behaviour.md 15.1): drawn when the folder is made. */
void sim_pod_new_folder(struct sim_pod *pod)
{
    struct sim_world *world = pod->world;
    uint64_t raft_id = 0;
    while (raft_id == 0) {
        raft_id = sim_rng_next(&world->identities);
    }
    sim_raft_folder_free(pod->folder);
    pod->ideal_raft_id = raft_id;
    pod->folder = sim_raft_folder_new(&world->alloc, raft_id);
}

bool sim_pod_has(struct sim_pod *pod, struct rp_view path)
{
    const struct sim_truth *truth = pod->world->truth;
    const struct sim_truth_file *file = sim_truth_file(truth, path);
    if (file != NULL && file->is_registered) {
        return sim_truth_holds(truth, pod, file);
    }
    /* Deleted, or not registered yet: it is what a flush made all the same. */
    const struct sim_content *content = sim_store_content(pod->store, path);
    if (content == NULL) {
        return false;
    }
    if (file != NULL && file->version != NULL) {
        return sim_content_is(content, file->version->key, file->version->length_bytes);
    }
    char hex[64];
    sim_content_sha256(content, hex);
    return sim_truth_version(truth, path, rp_view_make(hex, sizeof hex)) != NULL;
}

bool sim_pod_holds_all(const struct sim_pod *pod)
{
    return pod->missing_count == 0;
}

int sim_pod_sha256(struct sim_pod *pod, struct rp_view path, char hex_out[64])
{
    const struct sim_content *content = sim_store_content(pod->store, path);
    if (content == NULL) {
        return RP_ERR_NOT_FOUND;
    }
    sim_content_sha256(content, hex_out);
    return 0;
}

size_t sim_pod_files(struct sim_pod *pod, struct rp_view cursor, struct rp_view *paths_out,
                     size_t max)
{
    return sim_store_names(pod->store, cursor, paths_out, max);
}

static uint64_t larger(uint64_t left, uint64_t right)
{
    return left > right ? left : right;
}

bool sim_pod_log(const struct sim_pod *pod, struct sim_pod_log *log_out)
{
    const struct sim_raft_folder *folder = pod->folder;
    if (folder == NULL || pod->world->spec.cluster.consensus != SIM_CONSENSUS_RAFT) {
        return false;
    }
    uint64_t snapshot = sim_raft_folder_snapshot_index(folder);
    log_out->raft_id = sim_raft_folder_raft_id(folder);
    log_out->last_index = larger(sim_raft_folder_last_index(folder), snapshot);
    log_out->durable_index = larger(sim_raft_folder_synced_index(folder), snapshot);
    return true;
}

size_t sim_pod_voters(const struct sim_pod *pod, uint64_t *ids_out, size_t max)
{
    struct sim_pod_log log;
    return sim_pod_log(pod, &log) ? sim_raft_folder_voters(pod->folder, ids_out, max) : 0;
}

size_t sim_pod_counted_voters(const struct sim_pod *pod, uint64_t *ids_out, size_t max)
{
    if (pod->raft == NULL) {
        return 0;
    }
    const struct rp_bridge *bridge = sim_consensus_raft_bridge(pod->raft);
    size_t member_count = rp_bridge_members(bridge, NULL, 0), count = 0;
    struct rp_member_view *members = sim_calloc(member_count + 1, sizeof *members);
    (void)rp_bridge_members(bridge, members, member_count);
    for (size_t row = 0; row < member_count; row += 1) {
        if (members[row].rank == RP_MEMBER_VOTER && count++ < max) {
            ids_out[count - 1] = members[row].raft_id;
        }
    }
    free(members);
    return count;
}

void sim_pod_mark(const struct sim_pod *pod, const char *name, struct rp_view text)
{
    sim_trace_mark(pod->world->trace, sim_world_true_now(pod->world), name, sim_pod_label(pod),
                   text);
}

void sim_pod_publish_fault(const struct sim_pod *pod, struct sim_fault_record fault)
{
    fault.node = sim_pod_label(pod);
    sim_trace_fault(pod->world->trace, sim_world_true_now(pod->world), &fault);
}

void sim_pod_count_effect(const struct sim_pod *pod, const char *kind)
{
    sim_effect_add(sim_effects_expect(sim_world_reach(pod->world), kind, sim_pod_label(pod)));
}

void sim_pod_record_fault(const struct sim_pod *pod, const char *name, enum sim_fault_kind kind,
                          struct rp_view text)
{
    sim_reach_fault(sim_world_reach(pod->world), name);
    sim_pod_publish_fault(pod, (struct sim_fault_record){kind, .text = text});
}

void sim_pod_scrub(struct sim_pod *pod)
{
    bool is_able = sim_world_traits(pod->world, pod->life_release)->scrub != RP_SCRUB_NEVER;
    pod->is_damaged_unseen = pod->is_damaged_unseen && !is_able;
    if (pod->node != NULL) {
        rp_node_scrub(pod->node);
    } else if (pod->process != NULL) {
        pod->world->run->live->scrub(pod);
    }
}

/* A node that is down judges its files when it starts. */
static int damaged(struct sim_pod *pod, int error)
{
    pod->is_damaged_unseen = pod->is_damaged_unseen || (error == 0 && sim_pod_is_up(pod));
    return error;
}

/* In a live run a change is made to the up-to-date mirror, and is then written to the real folder. */
static struct sim_store *current_store(struct sim_pod *pod)
{
    if (sim_pod_live_volumes(pod) != NULL) {
        sim_pod_live_volumes(pod)->refresh(pod, RP_TIME_NEVER);
    }
    return pod->store;
}

static int write_back(struct sim_pod *pod, struct rp_view path, bool is_damage, int error)
{
    const struct sim_live_volume_port *volumes = sim_pod_live_volumes(pod);
    return error != 0 || volumes == NULL ? error : volumes->write_back(pod, path, is_damage);
}

int sim_pod_remove(struct sim_pod *pod, struct rp_view path)
{
    if (sim_store_content(current_store(pod), path) == NULL) {
        return RP_ERR_NOT_FOUND;
    }
    sim_pod_count_effect(pod, "remove");
    sim_pod_record_fault(pod, "remove", SIM_FAULT_REMOVE, path);
    return damaged(pod, write_back(pod, path, false, sim_store_remove(current_store(pod), path)));
}

int sim_pod_corrupt(struct sim_pod *pod, struct rp_view path, enum sim_store_damage kind)
{
    if (sim_store_content(current_store(pod), path) == NULL) {
        return RP_ERR_NOT_FOUND;
    }
    sim_pod_count_effect(pod, "corrupt");
    sim_pod_record_fault(pod, "corrupt", SIM_FAULT_CORRUPT, path);
    const int error = sim_store_damage(current_store(pod), path, kind);
    return damaged(pod, write_back(pod, path, true, error));
}

int sim_pod_put(struct sim_pod *pod, struct rp_view path, uint64_t size_bytes)
{
    struct sim_world *world = pod->world;
    sim_body_key key =
        sim_body_key_make(world->spec.seed, rp_view_text("put"), ++world->run->flush_number, false);
    if (world->run->live != NULL && size_bytes > SIM_LIVE_FILE_BYTES_MAX) {
        return RP_ERR_TOO_LARGE;
    }
    sim_truth_put(world->truth, path, key, size_bytes);
    const int error =
        sim_store_put(current_store(pod), path, key, size_bytes, sim_clock_wall(pod->clock));
    return write_back(pod, path, false, error);
}

/* ---- Clock, counters ---------------------------------------------------------------------------- */

/* The latest time that this life has seen, before the clock is changed again. */
static void note_wall(struct sim_pod *pod)
{
    int64_t wall_ns = sim_clock_wall(pod->clock);
    if (pod->wall_changed_life != pod->life || wall_ns > pod->wall_before_ns) {
        pod->wall_before_ns = wall_ns;
    }
    pod->wall_changed_life = pod->life;
}

static void update_process_clock(struct sim_pod *pod)
{
    if (pod->process != NULL) {
        pod->world->run->live->clock_changed(pod);
    }
}

void sim_pod_clock(struct sim_pod *pod, const int64_t *skew_ns, const int64_t *drift_ppm,
                   const int64_t *jump_ns)
{
    struct sim_fault_record fault = {.kind = SIM_FAULT_CLOCK};
    struct sim_fault_settings storage;
    if (skew_ns != NULL && *skew_ns != 0) {
        sim_fault_set_value(&fault, &storage, "skew", FAULT_VALUE_DURATION, (uint64_t)*skew_ns);
    }
    if (drift_ppm != NULL && *drift_ppm != 0) {
        sim_fault_set(&fault, &storage, "drift_ppm", "%" PRId64, *drift_ppm);
    }
    if (jump_ns != NULL && *jump_ns != 0) {
        sim_fault_set_value(&fault, &storage, "jump", FAULT_VALUE_DURATION, (uint64_t)*jump_ns);
    }
    fault.is_end = fault.setting_count == 0;
    if (!fault.is_end) {
        sim_reach_fault(sim_world_reach(pod->world), "clock");
        sim_pod_count_effect(pod, "clock");
        if (skew_ns != NULL && *skew_ns == 0) {
            sim_fault_unset(&fault, &storage, "skew");
        }
        if (drift_ppm != NULL && *drift_ppm == 0) {
            sim_fault_unset(&fault, &storage, "drift_ppm");
        }
    }
    sim_pod_publish_fault(pod, fault);
    note_wall(pod);
    if (skew_ns != NULL) {
        sim_clock_set_skew(pod->clock, *skew_ns);
    }
    if (drift_ppm != NULL) {
        sim_clock_set_drift(pod->clock, *drift_ppm);
    }
    if (jump_ns != NULL) {
        sim_clock_jump(pod->clock, *jump_ns);
    }
    update_process_clock(pod);
}

static int64_t true_wall(const struct sim_run *run)
{
    return sim_run_epoch_unix_ns(run) + (int64_t)sim_event_queue_now(run->queue);
}

static void set_wall(struct sim_pod *pod, int64_t wall_unix_ns)
{
    static const int64_t NONE = 0;
    sim_pod_clock(pod, &NONE, &NONE, NULL);
    sim_clock_jump(pod->clock, wall_unix_ns - sim_clock_wall(pod->clock));
    update_process_clock(pod);
}

void sim_pod_clock_right(struct sim_pod *pod)
{
    set_wall(pod, true_wall(pod->world->run));
}

/* Clocks agree when faults are over, and none is set back for it: a node would refuse, for as long as
 * that takes to pass, every stamp that it may have accepted and forgotten. */
int64_t sim_run_furthest_wall(const struct sim_run *run)
{
    int64_t furthest_ns = true_wall(run);
    for (size_t index = 0; index < run->pod_count; index += 1) {
        int64_t wall_ns = sim_clock_wall(run->pods[index]->clock);
        furthest_ns = wall_ns > furthest_ns ? wall_ns : furthest_ns;
    }
    return furthest_ns;
}

static void note_hostile(const struct sim_pod *pod, rp_time_ns duration_ns)
{
    const struct fault_hostile_spec *spec = &pod->hostile_spec;
    const uint64_t words[6] = {pod->number,       (uint64_t)spec->kind, spec->chance,
                               spec->after_bytes, duration_ns,          spec->matches != NULL};
    sim_trace_note_words(pod->world->trace, "hostile", words, 6);
    struct sim_fault_record fault = {SIM_FAULT_HOSTILE, .is_end = !pod->is_hostile};
    struct sim_fault_settings storage;
    if (pod->is_hostile) {
        fault.text = rp_view_text(fault_hostile_name(spec->kind));
        sim_fault_set(&fault, &storage, "kind", "\"%s\"", fault_hostile_name(spec->kind));
        if (spec->chance < FAULT_CHANCE_ALWAYS) {
            sim_fault_set_value(&fault, &storage, "p", FAULT_VALUE_CHANCE, spec->chance);
        }
        if (spec->has_after_bytes) {
            sim_fault_set(&fault, &storage, "after_bytes", "%" PRIu64, spec->after_bytes);
        }
        if (duration_ns != 0) {
            sim_fault_set_value(&fault, &storage, "for_", FAULT_VALUE_DURATION, duration_ns);
        }
    }
    sim_pod_publish_fault(pod, fault);
}

void sim_pod_set_hostile(struct sim_pod *pod, const struct fault_hostile_spec *spec,
                         rp_time_ns duration_ns)
{
    if (spec == NULL && !pod->is_hostile) {
        return;
    }
    sim_timed_fault_begin(pod, SIM_SETTING_HOSTILE, 0, duration_ns);
    pod->is_hostile = spec != NULL;
    pod->was_hostile = true;
    pod->world->check->turns_hostile(pod->checked);
    pod->hostile_spec = spec == NULL ? (struct fault_hostile_spec){0} : *spec;
    note_hostile(pod, duration_ns);
    if (spec != NULL) {
        sim_effects_arm(sim_world_reach(pod->world), fault_hostile_name(spec->kind),
                        sim_pod_label(pod), pod->number);
    }
    if (pod->hostile != NULL) {
        fault_hostile_set(pod->hostile, spec);
    }
}

bool sim_pod_is_hostile(const struct sim_pod *pod)
{
    return pod->is_hostile;
}

bool sim_pod_was_hostile(const struct sim_pod *pod)
{
    return pod->was_hostile;
}

/* Publishes the disk faults that are active, and the end of those that no longer are. */
static void publish_disk(struct sim_pod *pod, struct fault_disk_spec active)
{
    struct sim_fault_record fault = {SIM_FAULT_DISK, .is_end = fault_disk_is_healthy(&active)};
    struct sim_fault_settings storage;
    for (int kind = 0; kind < FAULT_DISK_COUNT && !fault.is_end; kind += 1) {
        const struct fault_disk_row *row = &fault_disk_rows[kind];
        if (fault_disk_has(&active, (enum fault_disk_kind)kind)) {
            sim_fault_set_value(&fault, &storage, row->key, row->value, active.values[kind]);
        } else if (fault_disk_has(&pod->published_disk, (enum fault_disk_kind)kind)) {
            sim_fault_unset(&fault, &storage, row->key);
        }
    }
    pod->published_disk = active;
    sim_pod_publish_fault(pod, fault);
}

void sim_pod_mark_disk(struct sim_pod *pod)
{
    publish_disk(pod, sim_store_faults(pod->store));
}

/* In the trace no_append stands before torn: fingerprints depend on it. */
static enum fault_disk_kind noted_at(int place)
{
    if (place < FAULT_DISK_TORN || place > FAULT_DISK_NO_APPEND) {
        return (enum fault_disk_kind)place;
    }
    return place == FAULT_DISK_TORN ? FAULT_DISK_NO_APPEND : (enum fault_disk_kind)(place - 1);
}

static void note_fault(const struct sim_pod *pod, uint64_t number, uint64_t value)
{
    const uint64_t words[2] = {number, value};
    if (value != 0) {
        sim_trace_note_words(pod->world->trace, "disk-fault", words, 2);
    }
}

/* Each value that is set has a note of its own, so that no two combinations look alike. */
static void note_disk(const struct sim_pod *pod, const struct fault_disk_spec *faults)
{
    sim_trace_note_words(pod->world->trace, "disk", &pod->number, 1);
    note_fault(pod, 0, faults->has_free_bytes); /* also with no byte left */
    for (int place = 0; place < FAULT_DISK_COUNT; place += 1) {
        note_fault(pod, (uint64_t)place + 1, faults->values[noted_at(place)]);
    }
}

void sim_pod_set_disk(struct sim_pod *pod, const struct fault_disk_spec *faults)
{
    /* Writes use up `free`. A caller that passes on the remainder has not changed that setting. */
    struct fault_disk_spec active = *faults;
    if (pod->published_disk.has_free_bytes &&
        faults->free_bytes == sim_store_faults(pod->store).free_bytes) {
        active.free_bytes = faults->has_free_bytes ? pod->published_disk.free_bytes : 0;
    }
    if (faults->lies_about_sync) {
        sim_model_leave(pod->world, SIM_UNJUDGED_LYING_DISK);
    }
    note_disk(pod, faults);
    sim_store_set_faults(pod->store, faults);
    publish_disk(pod, active);
}

void sim_pod_set_capacity(struct sim_pod *pod, uint64_t capacity_bytes)
{
    const uint64_t words[2] = {pod->number, capacity_bytes};
    sim_trace_note_words(pod->world->trace, "capacity", words, 2);
    pod->world->run->fault_ns = sim_world_true_now(pod->world);
    sim_store_set_capacity(pod->store, capacity_bytes);
    if (pod->successor != NULL && !pod->is_gone) { /* the volume is yet to be handed on */
        sim_store_set_capacity(pod->successor->store, capacity_bytes);
    }
}

void sim_pod_heal(struct sim_pod *pod)
{
    if (!sim_store_is_healthy(pod->store)) {
        sim_pod_set_disk(pod, &(struct fault_disk_spec){0});
    }
    sim_pod_mend_snapshot(pod);
    sim_pod_set_hostile(pod, NULL, 0);
    sim_pod_set_memory_fault(pod, 0, 0);
    set_wall(pod, sim_run_furthest_wall(pod->world->run));
    pod->stop_at_event = 0;
    sim_pod_thaw(pod);
}

/* Those that say how things are now, not how often something happened. */
static bool is_gauge(const char *name)
{
    return strcmp(name, "queue_depth") == 0 || strcmp(name, "inflight_count") == 0;
}

/* Reads the counters of the running process, or zeros. */
static void read_counters(const struct sim_pod *pod, uint64_t values_out[RP_PULL_COUNTER_COUNT])
{
    const struct rp_node_inspection inspection = sim_pod_inspect(pod);
    const json_t *reported = pod->node == NULL && pod->report != NULL ? pod->report->stats : NULL;
    for (size_t row = 0; row < RP_PULL_COUNTER_COUNT; row += 1) {
        values_out[row] =
            reported != NULL
                ? (uint64_t)json_integer_value(json_object_get(reported, rp_pull_counter_name(row)))
                : rp_pull_counter_value(&inspection.puller, row);
    }
}

void sim_pod_keep_counters(struct sim_pod *pod)
{
    uint64_t values[RP_PULL_COUNTER_COUNT];
    read_counters(pod, values);
    for (size_t row = 0; row < RP_PULL_COUNTER_COUNT; row += 1) {
        pod->counters[row] += is_gauge(rp_pull_counter_name(row)) ? 0 : values[row];
    }
}

struct sim_node_counters sim_pod_counters(struct sim_pod *pod)
{
    struct sim_node_counters node = {.counter_count = RP_PULL_COUNTER_COUNT};
    uint64_t values[RP_PULL_COUNTER_COUNT];
    _Static_assert(RP_PULL_COUNTER_COUNT <= sizeof node.counters / sizeof node.counters[0],
                   "a result holds all counters");
    read_counters(pod, values);
    for (size_t row = 0; row < RP_PULL_COUNTER_COUNT; row += 1) {
        node.counters[row].name = rp_pull_counter_name(row);
        node.counters[row].value = pod->counters[row] + values[row];
    }
    return node;
}
