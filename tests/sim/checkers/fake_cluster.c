#include "tests/sim/checkers/fake_cluster.h"

#include "sim/cluster/volume_snapshot.h"

#include "sim/truth/recover.h"
#include "sim/truth/service.h"
#include "sim/ports/net/net.h"

#include <stdio.h>

static struct sim_pod *pod_of(struct sim_world *world, int pod)
{
    return &world->pods[pod];
}

/* ---- sim/cluster/world.h ------------------------------------------------------------------------------ */

rp_time_ns sim_world_true_now(const struct sim_world *world)
{
    return world->now_ns;
}

struct sim_reach *sim_world_reach(struct sim_world *world)
{
    return &world->reach;
}

const struct sim_world_spec *sim_world_spec(const struct sim_world *world)
{
    static const struct sim_world_spec QUICK = {.cluster.has_clustering_license = true};
    (void)world;
    return &QUICK;
}

const struct rp_traits *sim_world_traits(const struct sim_world *world, enum rp_release release)
{
    (void)world;
    return rp_release_traits(release);
}

struct sim_paths *sim_world_paths(struct sim_world *world)
{
    return &world->paths;
}

uint64_t sim_world_asked_bytes(const struct sim_world *world)
{
    return world->asked_bytes;
}

struct sim_truth *sim_world_truth(struct sim_world *world)
{
    return &world->truth;
}

size_t sim_world_pod_count(const struct sim_world *world)
{
    (void)world;
    return FAKE_POD_COUNT;
}

struct sim_pod *sim_world_pod_at(struct sim_world *world, size_t index)
{
    return &world->pods[index];
}

/* All of one release here. */
struct sim_pod *sim_world_leader(struct sim_world *world)
{
    return &world->pods[WRITER];
}

size_t sim_recover_voters(struct sim_world *world, uint64_t *ids_out, size_t max)
{
    size_t count = 0;
    for (int pod = 0; pod < FAKE_POD_COUNT && count < max; pod += 1) {
        if (world->pods[pod].has_log && !world->pods[pod].is_standby) {
            ids_out[count++] = world->pods[pod].log.raft_id;
        }
    }
    return count;
}

struct sim_recover_log sim_recover_log(struct sim_world *world)
{
    return world->voters;
}

bool sim_recover_has_fault(const struct sim_world *world, enum sim_net_distance distance)
{
    (void)world, (void)distance;
    return false;
}

bool rp_node_is_in_round(const struct rp_node *node)
{
    (void)node;
    return false;
}

size_t sim_truth_version_count(const struct sim_truth *truth)
{
    return truth->version_count;
}

const struct sim_version *sim_truth_older(const struct sim_truth *truth, struct rp_view path,
                                          const struct sim_version *version)
{
    const struct sim_version *older = NULL;
    for (size_t row = 0; row < truth->version_count && &truth->versions[row].version != version;
         row += 1) {
        const struct sim_version *other = &truth->versions[row].version;
        older = rp_view_equal(other->path, path) ? other : older;
    }
    return older;
}

bool sim_recover_has_substitute(struct sim_world *world, const struct sim_pod *pod,
                                struct rp_view role)
{
    (void)role;
    return world->pods[pod->number == WRITER ? READER : WRITER].state == SIM_POD_UP;
}

bool rp_node_can_compact(const struct rp_node *node)
{
    (void)node;
    return true;
}

bool sim_world_can_talk(const struct sim_pod *left, const struct sim_pod *right)
{
    (void)left;
    (void)right;
    return true;
}

bool sim_world_is_cut(struct sim_world *world, const struct sim_pod *from, const struct sim_pod *to)
{
    (void)world;
    (void)from;
    (void)to;
    return false;
}

bool sim_world_is_outside(struct sim_world *world, const struct sim_pod *pod)
{
    (void)world;
    (void)pod;
    return false;
}

void sim_world_violate(struct sim_world *world, const char *property, struct sim_pod *pod,
                       const char *place, const char *detail, const struct sim_mentions *mentions)
{
    (void)mentions;
    ck_assert_uint_lt(world->seen_count, FAKE_SEEN_MAX);
    ck_assert_uint_gt(strlen(detail), 0);
    struct fake_violation *seen = &world->seen[world->seen_count];
    world->seen_count += 1;
    (void)snprintf(seen->property, sizeof seen->property, "%s", property);
    (void)snprintf(seen->place, sizeof seen->place, "%s", place);
    seen->pod = pod;
}

void sim_world_violate_as(struct sim_world *world, const char *property, struct sim_pod *pod,
                          enum rp_release release, const char *place, const char *detail,
                          const struct sim_mentions *mentions)
{
    (void)release;
    sim_world_violate(world, property, pod, place, detail, mentions);
}

size_t fake_violations(const struct sim_world *world, enum sim_property property)
{
    size_t count = 0;
    for (size_t row = 0; row < world->seen_count; row += 1) {
        count += property == SIM_PROPERTY_COUNT ||
                 strcmp(world->seen[row].property, sim_property_name(property)) == 0;
    }
    return count;
}

/* ---- sim/cluster/pod.h -------------------------------------------------------------------------------- */

struct rp_view sim_pod_id(const struct sim_pod *pod)
{
    return rp_view_text(pod->id);
}

struct rp_view sim_pod_name(const struct sim_pod *pod)
{
    return sim_pod_id(pod);
}

/* No node has a Kubernetes pod, so messages keep the ids. */
struct sim_pod *sim_world_named(struct sim_world *world, struct rp_view name)
{
    (void)world;
    (void)name;
    return NULL;
}

const char *sim_service_pod_name(const struct sim_pod *node)
{
    (void)node;
    return NULL;
}

const char *sim_pod_display_name(const struct sim_pod *pod)
{
    return (const char *)sim_pod_id(pod).bytes;
}

bool sim_pod_has_twin(const struct sim_pod *pod)
{
    return pod->has_twin;
}

/* Nobody takes an alias here. */
struct rp_view sim_pod_goes_by(const struct sim_pod *pod)
{
    return sim_pod_id(pod);
}

struct rp_view sim_pod_went_by(const struct sim_pod *pod, struct rp_view name)
{
    return rp_view_equal(sim_pod_id(pod), name) ? sim_pod_id(pod) : rp_view_make(NULL, 0);
}

struct sim_pod *sim_pod_means(struct sim_pod *pod, struct rp_view name)
{
    for (size_t index = 0; index < FAKE_POD_COUNT; index += 1) {
        if (rp_view_equal(sim_pod_id(&pod->world->pods[index]), name)) {
            return &pod->world->pods[index];
        }
    }
    return NULL;
}

struct sim_pod *sim_world_origin(struct sim_world *world, const struct rp_observation *seen)
{
    return sim_pod_means(&world->pods[0], seen->peer_id);
}

/* The prototype is repeated here, because world_state.h also defines the real struct sim_pod. */
struct rp_consensus_status sim_pod_consensus_status(const struct sim_pod *pod);
struct rp_consensus_status sim_pod_consensus_status(const struct sim_pod *pod)
{
    return (struct rp_consensus_status){.has_leader = pod->has_leader};
}

struct rp_view sim_pod_address(const struct sim_pod *pod)
{
    return sim_pod_id(pod);
}

struct rp_view sim_pod_role(const struct sim_pod *pod)
{
    return rp_view_text(pod->role);
}

enum rp_release sim_pod_release(const struct sim_pod *pod)
{
    return pod->release;
}

enum sim_pod_state sim_pod_state(const struct sim_pod *pod)
{
    return pod->state;
}

bool sim_pod_is_up(const struct sim_pod *pod)
{
    return pod->state != SIM_POD_DOWN;
}

uint32_t sim_pod_site(const struct sim_pod *pod)
{
    return (uint32_t)pod->number;
}

bool sim_pod_is_foreign(const struct sim_pod *pod)
{
    return pod->is_foreign;
}

bool sim_pod_has_double(const struct sim_pod *pod)
{
    return pod->original != NULL;
}

const struct sim_pod *sim_pod_running_original(const struct sim_pod *pod)
{
    return pod->original;
}

bool sim_pod_meets_working_cluster(const struct sim_pod *pod)
{
    (void)pod;
    return true;
}

void sim_world_warn(struct sim_world *world, const char *text)
{
    (void)world;
    (void)text;
}

bool sim_pod_is_hostile(const struct sim_pod *pod)
{
    return pod->is_hostile;
}

bool sim_pod_shares_address(const struct sim_pod *pod)
{
    (void)pod;
    return false;
}

bool sim_pod_was_hostile(const struct sim_pod *pod)
{
    return pod->is_hostile;
}

bool sim_pod_log(const struct sim_pod *pod, struct sim_pod_log *log_out)
{
    *log_out = pod->log;
    return pod->has_log;
}

size_t sim_pod_counted_voters(const struct sim_pod *pod, uint64_t *ids_out, size_t max)
{
    size_t count = 0;
    for (size_t row = 0; pod->has_log && row < FAKE_POD_COUNT && row < max; row += 1) {
        ids_out[count++] = pod->world->pods[row].log.raft_id;
    }
    return count;
}

size_t sim_pod_voters(const struct sim_pod *pod, uint64_t *ids_out, size_t max)
{
    size_t count = sim_pod_counted_voters(pod, ids_out, max);
    for (size_t row = 0; row < pod->former_voter_count && count < max; row += 1) {
        ids_out[count++] = UINT64_MAX - row;
    }
    return count;
}

uint64_t sim_pod_life(const struct sim_pod *pod)
{
    return pod->life;
}

bool sim_pod_is_gone(const struct sim_pod *pod)
{
    (void)pod;
    return false;
}

uint64_t sim_pod_number(const struct sim_pod *pod)
{
    return pod->number;
}

rp_time_ns sim_pod_life_began(const struct sim_pod *pod)
{
    return pod->life_began_ns;
}

struct sim_store *sim_pod_store(struct sim_pod *pod)
{
    return pod->store;
}

size_t sim_pod_armed_timers(const struct sim_pod *pod)
{
    return pod->armed_timers;
}

size_t sim_pod_connections(const struct sim_pod *pod)
{
    return pod->connections;
}

struct rp_node *sim_pod_node(struct sim_pod *pod)
{
    return pod->state == SIM_POD_DOWN ? NULL : &pod->node;
}

rp_time_ns sim_pod_clock_ns(const struct sim_pod *pod)
{
    return pod->world->now_ns;
}

rp_time_ns sim_pod_frozen_ns(const struct sim_pod *pod)
{
    return pod->frozen_ns;
}

rp_time_ns sim_pod_frozen_until(const struct sim_pod *pod)
{
    (void)pod;
    return 0;
}

int64_t sim_pod_wall_s(const struct sim_pod *pod)
{
    return pod->wall_s;
}

const struct rp_config *sim_pod_config(const struct sim_pod *pod)
{
    return &pod->config;
}

/* ---- protocol/node/node.h -------------------------------------------------------------------------- */

bool rp_node_has_outdated(const struct rp_node *node, struct rp_view path)
{
    (void)node;
    (void)path;
    return false;
}

const struct rp_file_entry *rp_node_merged_into(const struct rp_node *node, struct rp_view path)
{
    (void)node;
    (void)path;
    return NULL;
}

struct sim_world *sim_pod_world(struct sim_pod *pod)
{
    return pod->world;
}

const struct rp_manifest *rp_node_manifest(const struct rp_node *node)
{
    return node->manifest;
}

enum rp_peer_state rp_node_lists(const struct rp_node *node, struct rp_view node_id)
{
    bool is_odd = node->odd_id != NULL && rp_view_equal(node_id, rp_view_text(node->odd_id));
    return is_odd ? node->odd_state : RP_PEER_HEALTHY;
}

bool rp_node_is_query_gated(const struct rp_node *node)
{
    return node->is_gated;
}

const struct rp_peer *rp_node_next_listed(const struct rp_node *node, size_t *cursor)
{
    return (*cursor)++ == 0 && node->peer.id.length_bytes != 0 ? &node->peer : NULL;
}

struct rp_query_answer rp_node_query(struct rp_node *node, struct rp_view prefix)
{
    if (node->has_answer) {
        return node->answer;
    }
    struct rp_query_answer answer = {0};
    const struct rp_file_entry *entries[FAKE_FILE_MAX];
    size_t count = rp_manifest_page(node->manifest, rp_view_make(NULL, 0), entries, FAKE_FILE_MAX);
    for (size_t row = 0; row < count; row += 1) {
        struct rp_view path = entries[row]->path;
        answer.missing_count += rp_view_starts_with(path, prefix) &&
                                !rp_manifest_is_waiting(node->manifest, path) &&
                                sim_store_content(node->pod->store, path) == NULL;
        rp_file_entry_release(entries[row]);
    }
    answer.is_complete = answer.missing_count == 0;
    return answer;
}

bool rp_node_holds(const struct rp_node *node, const struct rp_file_entry *version)
{
    return sim_store_content(node->pod->store, version->path) != NULL;
}

rp_time_ns rp_node_first_frame_wait(const struct rp_node *node)
{
    return node->first_frame_ns;
}

size_t rp_node_exchange_count(const struct rp_node *node)
{
    (void)node;
    return 0;
}

size_t rp_node_connection_count(const struct rp_node *node)
{
    return node->inspection.connection_count;
}

bool rp_node_tally(const struct rp_node *node, struct rp_node_tally *tally_out)
{
    *tally_out = node->tally;
    return node->has_tally;
}

size_t rp_node_nonce_count(const struct rp_node *node)
{
    return node->inspection.nonce_count;
}

void rp_node_catchup_status(const struct rp_node *node, struct rp_catchup_status *status_out)
{
    *status_out = node->inspection.catchup;
}

uint64_t rp_node_heard_count(const struct rp_node *node)
{
    return node->heard_count;
}

const struct rp_file_record *rp_node_unregistered(const struct rp_node *node, struct rp_view path)
{
    return rp_view_equal(node->unregistered.path, path) ? &node->unregistered : NULL;
}

void rp_node_inspect(struct rp_node *node, struct rp_node_inspection *inspection_out)
{
    *inspection_out = node->inspection;
    inspection_out->manifest = node->manifest;
}

/* ---- Birth and death -------------------------------------------------------------------------- */

static struct check_pod *checked(const struct sim_store *store)
{
    const struct sim_pod *pod = sim_store_owner(store);
    return pod->checked;
}

static void on_visible(void *context, struct sim_store *store, struct rp_view path,
                       struct rp_view sha256_hex, const struct sim_content *content,
                       bool is_by_node)
{
    struct sim_world *world = context;
    SIM_CHECK_PORT.visible(checked(store), path, is_by_node ? sha256_hex : world->staged_sha256,
                           content, is_by_node || world->is_by_node);
}

static void on_vanished(void *context, struct sim_store *store, struct rp_view path,
                        const struct sim_content *content, bool is_by_node)
{
    struct sim_world *world = context;
    SIM_CHECK_PORT.vanished(checked(store), path, content, is_by_node || world->is_by_node);
}

static void on_damaged(void *context, struct sim_store *store, struct rp_view path)
{
    (void)context;
    SIM_CHECK_PORT.damaged(checked(store), path);
}

static void see_entry(struct sim_pod *pod, enum rp_observation_kind kind,
                      const struct rp_file_entry *entry, bool has_waited)
{
    struct rp_observation seen = {
        .kind = kind,
        .path = entry->path,
        .sha256 = entry->sha256,
        .size_bytes = entry->size_bytes,
        .lsn = has_waited ? rp_manifest_applied_index(pod->node.manifest) : entry->lsn,
        .value = rp_manifest_applied_index(pod->node.manifest),
        .value2 = has_waited,
    };
    for (int time = 0; time < 1 + pod->world->extra_callbacks; time += 1) {
        SIM_CHECK_PORT.observe(pod->checked, &seen);
    }
}

static void on_registered(void *context, const struct rp_file_entry *entry,
                          const struct rp_file_entry *replaced)
{
    see_entry(context, RP_SEE_FILE_REGISTERED, entry, replaced == entry);
}

static void on_waits(void *context, const struct rp_file_entry *entry,
                     const struct rp_file_entry *replaced)
{
    (void)replaced;
    see_entry(context, RP_SEE_FILE_WAITS, entry, false);
}

static void on_deleted(void *context, const struct rp_file_entry *removed, struct rp_view reason)
{
    (void)reason;
    see_entry(context, RP_SEE_FILE_DELETED, removed, false);
}

static void manifest_make(struct sim_pod *pod)
{
    struct rp_manifest_events events = {.context = pod,
                                        .file_registered = on_registered,
                                        .file_waits = on_waits,
                                        .file_deleted = on_deleted};
    rp_manifest_free(pod->node.manifest);
    pod->node.manifest = NULL;
    ck_assert_int_eq(rp_manifest_new(rp_release_traits(pod->release), &pod->world->memory.alloc,
                                     pod->world->pool, &events, &pod->node.manifest),
                     0);
}

void fake_life_begins(struct sim_world *world, int number)
{
    struct sim_pod *pod = pod_of(world, number);
    pod->life += 1;
    pod->has_leader = false;
    pod->life_began_ns = world->now_ns;
    pod->state = SIM_POD_UP;
    manifest_make(pod);
    memset(&pod->node.inspection, 0, sizeof pod->node.inspection);
    pod->node.inspection.is_idle = true;
    pod->node.inspection.has_leader = true;
    SIM_CHECK_PORT.life_begins(pod->checked);
}

static void pod_make(struct sim_world *world, int number)
{
    static const char *const IDS[] = {"writer-1", "reader-1", "reader-2"};
    static const char *const ROLES[] = {"writer", "reader", "reader"};
    struct sim_pod *pod = pod_of(world, number);
    pod->world = world;
    pod->node.pod = pod;
    pod->number = (uint64_t)number;
    pod->id = IDS[number];
    pod->role = ROLES[number];
    pod->release = RP_RELEASE_CURRENT;
    pod->wall_s = FAKE_WALL_S;
    memcpy(pod->secret, "secret", sizeof "secret");
    pod->config.shared_secret = pod->secret;
    pod->config.is_enabled = true;
    pod->config.unhealthy_threshold = 3;
    memcpy(pod->cluster_name, "fake", sizeof "fake");
    pod->config.cluster_name = pod->cluster_name;
    pod->config.nonce_count_max = RP_NONCE_COUNT_MAX;
    pod->config.is_replication_enabled = true;
    pod->config.is_replication_catchup_enabled = true;
    pod->config.replication_retry_max_attempts = 3;
    pod->config.scrub_interval_ns = 86400 * RP_NS_PER_S;
    pod->config.shutdown_timeout_ns = RP_SHUTDOWN_TIMEOUT_NS;
    pod->config.reconciliation_list_timeout_ns = 300 * RP_NS_PER_S;
    pod->config.reconciliation_run_timeout_ns = 1800 * RP_NS_PER_S;
    pod->config.health_check_interval_ns = 5 * RP_NS_PER_S;
    pod->config.replication_fetch_timeout_ns = 60 * RP_NS_PER_S;
    pod->config.replication_serve_timeout_ns = 120 * RP_NS_PER_S;
    pod->config.replication_catchup_barrier_timeout_ns = 10 * RP_NS_PER_S;
    struct sim_store_spec spec = {.name = rp_view_text(pod->id),
                                  .number = pod->number,
                                  .owner = pod,
                                  .capacity_bytes = UINT64_C(1) << 40};
    pod->store = sim_store_new(world->disks, &spec);
    pod->checked = SIM_CHECK_PORT.pod_added(world->checks, pod);
    fake_life_begins(world, number);
}

struct sim_world *fake_cluster_new(void)
{
    struct sim_world *world = calloc(1, sizeof *world);
    ck_assert_ptr_nonnull(world);
    test_alloc_init(&world->memory);
    world->now_ns = RP_NS_PER_S;
    world->truth.world = world;
    const struct rp_alloc *alloc = &world->memory.alloc;
    sim_alloc_scope_init(&world->truth.rows, alloc);
    world->queue = sim_event_queue_new(alloc);
    world->bodies = sim_bodies_new(alloc);
    struct sim_disks_spec disks = {.alloc = alloc,
                                   .queue = world->queue,
                                   .bodies = world->bodies,
                                   .seed = 3,
                                   .watch = {.context = world,
                                             .visible = on_visible,
                                             .vanished = on_vanished,
                                             .damaged = on_damaged}};
    world->disks = sim_disks_new(&disks);
    ck_assert_int_eq(rp_entry_pool_new(alloc, &world->pool), 0);
    sim_paths_init(&world->paths, alloc);
    world->checks = SIM_CHECK_PORT.create(world, alloc);
    for (int number = 0; number < FAKE_POD_COUNT; number += 1) {
        pod_make(world, number);
    }
    return world;
}

void fake_cluster_free(struct sim_world *world)
{
    SIM_CHECK_PORT.destroy(world->checks);
    sim_paths_clear(&world->paths);
    sim_alloc_scope_clear(&world->truth.rows);
    for (int number = 0; number < FAKE_POD_COUNT; number += 1) {
        sim_store_free(world->pods[number].store);
        rp_manifest_free(world->pods[number].node.manifest);
    }
    rp_entry_pool_free(world->pool);
    sim_disks_free(world->disks);
    sim_bodies_free(world->bodies);
    sim_event_queue_free(world->queue);
    ck_assert_uint_eq(world->memory.live_count, 0);
    free(world);
}

void fake_pass(struct sim_world *world, rp_time_ns duration_ns)
{
    world->now_ns += duration_ns;
}

/* ---- Files ------------------------------------------------------------------------------------ */

static const struct fake_file *version_make(struct sim_world *world, const char *path,
                                            const struct fake_file *source)
{
    struct sim_truth *truth = &world->truth;
    ck_assert_uint_lt(truth->version_count, FAKE_FILE_MAX);
    struct fake_file *file = &truth->versions[truth->version_count];
    truth->version_count += 1;
    sim_body_key key =
        sim_body_key_make(1, rp_view_text(path), (uint64_t)truth->version_count, false);
    sim_body_sha256(world->bodies, key, FAKE_LENGTH_BYTES, file->sha256);
    file->version = (struct sim_version){
        .path = rp_view_text(path),
        .sha256 = rp_view_make(file->sha256, RP_SHA256_HEX),
        .key = key,
        .length_bytes = FAKE_LENGTH_BYTES,
        .origin_pod = WRITER,
    };
    const struct sim_version *sources[] = {source == NULL ? NULL : &source->version};
    sim_rows_begin(&truth->rows.alloc, &file->version, sources, source == NULL ? 0 : 1);
    return file;
}

const struct fake_file *fake_version(struct sim_world *world, const char *path)
{
    return version_make(world, path, NULL);
}

const struct fake_file *fake_made_from(struct sim_world *world, const char *path,
                                       const struct fake_file *source)
{
    return version_make(world, path, source);
}

static void put(struct sim_world *world, int pod, const struct fake_file *file, sim_body_key key,
                uint64_t length_bytes)
{
    ck_assert_int_eq(
        sim_store_put(pod_of(world, pod)->store, file->version.path, key, length_bytes, 1), 0);
}

void fake_publish_as(struct sim_world *world, int pod, const struct fake_file *file,
                     sim_body_key key, uint64_t length_bytes)
{
    world->is_by_node = true;
    world->staged_sha256 = file->version.sha256;
    put(world, pod, file, key, length_bytes);
    world->is_by_node = false;
    world->staged_sha256 = rp_view_make(NULL, 0);
}

void fake_publish(struct sim_world *world, int pod, const struct fake_file *file)
{
    fake_publish_as(world, pod, file, file->version.key, file->version.length_bytes);
}

void fake_put(struct sim_world *world, int pod, const struct fake_file *file)
{
    put(world, pod, file, file->version.key, file->version.length_bytes);
}

static void apply(struct sim_world *world, int pod, uint64_t index, const struct rp_buffer *command)
{
    SIM_CHECK_PORT.command(pod_of(world, pod)->checked, index, 1, rp_buffer_view(command));
    int error =
        rp_manifest_apply(pod_of(world, pod)->node.manifest, index, 1, rp_buffer_view(command));
    ck_assert_int_eq(error, 0);
    struct rp_observation seen = {.kind = RP_SEE_APPLIED,
                                  .value = index + world->applied_shift,
                                  .value2 = 1,
                                  .error = world->applied_error};
    fake_see(world, pod, &seen);
}

static void apply_file(struct sim_world *world, int pod, uint64_t index,
                       const struct fake_file *file, uint64_t replaces)
{
    struct rp_buffer command;
    rp_buffer_init(&command, &world->memory.alloc, 1 << 20);
    struct rp_file_record record = {
        .path = file->version.path,
        .sha256 = file->version.sha256,
        .size_bytes = (int64_t)file->version.length_bytes,
        .database = rp_view_text("db"),
        .measurement = rp_view_text("cpu"),
        .partition_time = {FAKE_WALL_S, 0, 0},
        .origin_node_id = rp_view_text("writer-1"),
        .tier = rp_view_text("hot"),
        .created_at = {FAKE_WALL_S + 1, 500, 0},
    };
    struct rp_batch_operation operation = {
        .type = RP_CMD_REGISTER_FILE, .file = &record, .replaces = replaces};
    ck_assert_int_eq(replaces == 0
                         ? rp_command_encode_register(&command, RP_CMD_REGISTER_FILE, &record)
                         : rp_command_encode_batch(&command, &operation, 1),
                     0);
    apply(world, pod, index, &command);
    rp_buffer_clear(&command);
}

void fake_apply(struct sim_world *world, int pod, uint64_t index, const struct fake_file *file)
{
    apply_file(world, pod, index, file, 0);
}

void fake_apply_output(struct sim_world *world, int pod, const struct fake_file *file)
{
    apply_file(world, pod, world->truth.last_index + 1, file, 1);
}

void fake_apply_node(struct sim_world *world, int pod, uint64_t index,
                     const struct rp_node_record *record)
{
    struct rp_buffer command;
    rp_buffer_init(&command, &world->memory.alloc, 1 << 20);
    ck_assert_int_eq(rp_command_encode_node(&command, RP_CMD_ADD_NODE, record), 0);
    apply(world, pod, index, &command);
    struct rp_node *node = &pod_of(world, pod)->node;
    node->inspection.peer_count = rp_manifest_node_count(node->manifest);
    rp_buffer_clear(&command);
}

static struct sim_truth_file *truth_file(struct sim_truth *truth, struct rp_view path)
{
    for (size_t row = 0; row < truth->file_count; row += 1) {
        if (rp_view_equal(truth->files[row].path, path)) {
            return &truth->files[row];
        }
    }
    ck_assert_uint_lt(truth->file_count, FAKE_FILE_MAX);
    truth->file_count += 1;
    return &truth->files[truth->file_count - 1];
}

static void commit(struct sim_world *world, const struct fake_file *file, uint64_t replaces)
{
    struct sim_truth *truth = &world->truth;
    truth->last_index += 1;
    truth->versions[file - truth->versions].lsn = truth->last_index;
    struct sim_truth_file *entry = truth_file(truth, file->version.path);
    const struct sim_version *former = entry->is_registered ? entry->version : NULL;
    truth->versions[file - truth->versions].version.was_registered = true;
    truth->versions[file - truth->versions].version.has_others = entry->version != NULL;
    sim_rows_registered(&file->version, former);
    *entry = (struct sim_truth_file){
        .path = file->version.path,
        .sha256 = file->version.sha256,
        .size_bytes = (int64_t)file->version.length_bytes,
        .lsn = truth->last_index,
        .is_registered = true,
        .commit_ns = truth->world->now_ns,
        .version = &file->version,
        .former = former,
    };
    for (int pod = 0; pod < FAKE_POD_COUNT; pod += 1) {
        apply_file(world, pod, truth->last_index, file, replaces);
    }
}

void fake_commit(struct sim_world *world, const struct fake_file *file)
{
    commit(world, file, 0);
}

void fake_remove_by_node(struct sim_world *world, int pod, const struct fake_file *file)
{
    world->is_by_node = true;
    ck_assert_int_eq(sim_store_remove(pod_of(world, pod)->store, file->version.path), 0);
    world->is_by_node = false;
}

void fake_delete(struct sim_world *world, const char *path)
{
    fake_delete_but(world, path, -1);
}

static void depart(struct sim_world *world, const char *path, enum sim_departure departure,
                   int absent_pod, const struct fake_file *output)
{
    struct rp_buffer command;
    rp_buffer_init(&command, &world->memory.alloc, 1 << 20);
    struct sim_truth_file *file = truth_file(&world->truth, rp_view_text(path));
    if (output == NULL) {
        ck_assert_int_eq(rp_command_encode_delete(&command, rp_view_text(path), rp_view_text("")),
                         0);
    } else {
        const struct rp_batch_operation operation = {.type = RP_CMD_DELETE_FILE,
                                                     .delete_path = file->path,
                                                     .delete_sha256 = file->sha256,
                                                     .replaced_by = output->version.path,
                                                     .replaced_by_sha256 = output->version.sha256};
        ck_assert_int_eq(rp_command_encode_batch(&command, &operation, 1), 0);
    }
    world->truth.last_index += 1;
    file->is_registered = false;
    file->delete_ns = world->now_ns;
    file->departure = departure;
    if (departure == SIM_DELETED) {
        sim_rows_deleted(file->version);
    }
    for (int pod = 0; pod < FAKE_POD_COUNT; pod += 1) {
        if (pod != absent_pod) {
            apply(world, pod, world->truth.last_index, &command);
        }
    }
    rp_buffer_clear(&command);
}

void fake_delete_but(struct sim_world *world, const char *path, int absent_pod)
{
    depart(world, path, SIM_DELETED, absent_pod, NULL);
}

void fake_merge_away(struct sim_world *world, const char *path)
{
    depart(world, path, SIM_MERGED, -1, NULL);
}

void fake_merge_into(struct sim_world *world, const char *path, const struct fake_file *output)
{
    commit(world, output, 1);
    depart(world, path, SIM_MERGED, -1, output);
}

/* ---- Observations ----------------------------------------------------------------------------- */

void fake_see(struct sim_world *world, int pod, const struct rp_observation *seen)
{
    if (seen->kind == RP_SEE_LEADER) {
        pod_of(world, pod)->has_leader = seen->value != 0;
    }
    SIM_CHECK_PORT.observe(pod_of(world, pod)->checked, seen);
}

void fake_see_value(struct sim_world *world, int pod, enum rp_observation_kind kind, uint64_t value,
                    uint64_t value2)
{
    struct rp_observation seen = {.kind = kind, .value = value, .value2 = value2};
    fake_see(world, pod, &seen);
}

static struct rp_observation file_seen(enum rp_observation_kind kind, const struct fake_file *file)
{
    struct rp_observation seen = {
        .kind = kind,
        .path = file->version.path,
        .sha256 = file->version.sha256,
        .size_bytes = (int64_t)file->version.length_bytes,
        .lsn = file->lsn,
    };
    return seen;
}

void fake_see_file(struct sim_world *world, int pod, enum rp_observation_kind kind,
                   const struct fake_file *file, uint64_t value, uint64_t value2)
{
    struct rp_observation seen = file_seen(kind, file);
    seen.value = value;
    seen.value2 = value2;
    fake_see(world, pod, &seen);
}

void fake_see_peer(struct sim_world *world, int pod, enum rp_observation_kind kind,
                   const struct fake_file *file, const char *peer, uint64_t value)
{
    struct rp_observation seen = file_seen(kind, file);
    seen.peer_id = rp_view_text(peer);
    seen.value = value;
    fake_see(world, pod, &seen);
}

void fake_see_request(struct sim_world *world, int pod, const char *kind, char nonce,
                      int64_t stamp_s)
{
    char text[RP_NONCE_HEX];
    memset(text, nonce, sizeof text);
    struct rp_observation seen = {
        .kind = RP_SEE_SIGNED,
        .code = rp_view_text(kind),
        .peer_id = rp_view_text(world->pods[pod].id),
        .sha256 = rp_view_make(text, sizeof text),
        .value = (uint64_t)stamp_s,
    };
    if (!world->is_unsigned) {
        fake_see(world, OTHER, &seen);
    }
    seen.kind = RP_SEE_REQUEST_ACCEPTED;
    seen.peer_id = rp_view_text("reader-2");
    seen.value2 = world->accepted_offset;
    fake_see(world, pod, &seen);
}

/* ---- sim/ports/net/net.h: a network without faults ---------------------------------------------------------- */

struct sim_net *sim_world_net(struct sim_world *world)
{
    (void)world;
    return NULL;
}

enum sim_net_inbound sim_net_inbound(const struct sim_net *net, sim_site site)
{
    (void)net, (void)site;
    return SIM_NET_ANSWERS;
}

bool sim_net_is_clear(struct sim_net *net, sim_site from, sim_site to)
{
    (void)net, (void)from, (void)to;
    return true;
}

bool sim_net_is_attacked(const struct sim_net *net, sim_site from, sim_site to)
{
    (void)net, (void)from, (void)to;
    return false;
}
