#include "sim/checkers/check.h"

#include <stdio.h>

#include "sim/checkers/files/files.h"
#include "sim/checkers/log/log.h"

/* Entries of manifests looked at in one check at rest. */
#define ENTRY_BUDGET UINT64_C(100000)

/* ---- The table -------------------------------------------------------------------------------- */

#define CHECKER_ROW(row, file) &checker_##file,
static const struct checker *const ROWS[] = {CHECKERS(CHECKER_ROW)};
#undef CHECKER_ROW

/* Returns an empty checker in place of one that is skipped. */
static const struct checker *row_of(const struct sim_checks *checks, size_t row)
{
    static const struct checker skipped;
    const bool serves_last_copy = row == CHECK_END || row == CHECK_STORE || row == CHECK_COPIES;
    return checks->is_last_copy_only && !serves_last_copy ? &skipped : ROWS[row];
}

/* Lists the handlers of each observation and event, so that raising one costs nothing for the other checkers. */
static void list_handlers(struct sim_checks *checks)
{
#define LIST(list, handler)                                                                        \
    for (size_t row = 0, count = 0; row < CHECKER_COUNT; row += 1) {                               \
        (list)[count] = (handler);                                                                 \
        count += (list)[count] != NULL;                                                            \
    }
#define LIST_EVENT(name, ...) LIST(checks->handlers.name, row_of(checks, row)->name)
    CHECK_EVENTS(LIST_EVENT)
    for (int kind = 0; kind < RP_OBSERVATION_KIND_COUNT; kind += 1) {
        LIST(checks->observers[kind], row_of(checks, row)->on[kind] != NULL
                                          ? ROWS[row]->on[kind]
                                          : row_of(checks, row)->on_any)
    }
}

static struct sim_checks *sim_checks_new(struct sim_world *world, const struct rp_alloc *alloc)
{
    struct sim_checks *checks = sim_allocate(alloc, sizeof *checks);
    checks->world = world;
    checks->reach = sim_world_reach(world);
    checks->paths = sim_world_paths(world);
    sim_alloc_scope_init(&checks->memory, alloc);
    checks->alloc = &checks->memory.alloc;
    checks->pods_end = &checks->pods;
    for (int row = 0; row < CHECKER_COUNT; row += 1) {
        checks->state[row] = sim_allocate(checks->alloc, ROWS[row]->cluster_bytes);
    }
    list_handlers(checks);
    return checks;
}

/* A running process is judged by the configuration with which it started. */
static void config_changes(struct check_pod *pod)
{
    if (pod->process.is_open && pod->config != &pod->kept_config) {
        sim_must_succeed(rp_config_copy(pod->config, &pod->kept_config));
        pod->config = &pod->kept_config;
    }
}

static void release_kept_config(struct check_pod *pod)
{
    if (pod->config == &pod->kept_config) {
        rp_config_clear(&pod->kept_config);
    }
}

static void sim_checks_free(struct sim_checks *checks)
{
    if (checks == NULL) {
        return;
    }
    for (struct check_pod *pod = checks->pods; pod != NULL; pod = pod->next) {
        release_kept_config(pod);
        sim_alloc_scope_clear(&pod->memory);
    }
    const struct rp_alloc *alloc = checks->memory.below;
    sim_alloc_scope_clear(&checks->memory);
    rp_release(alloc, checks);
}

/* A property switched off reports nothing (sim_world_spec; for tests of the checkers). */
static void sim_checks_disable(struct sim_checks *checks, enum sim_property property)
{
    RP_ASSERT((unsigned)property < SIM_PROPERTY_COUNT);
    checks->is_disabled[property] = true;
}

/* Turns off every property but last-copy, and skips the checkers that it does not need. */
static void keep_last_copy_only(struct sim_checks *checks)
{
    RP_ASSERT(checks->pods == NULL);
    for (int property = 0; property < SIM_PROPERTY_COUNT; property += 1) {
        checks->is_disabled[property] = property != SIM_PROP_LAST_COPY;
    }
    checks->is_last_copy_only = true;
    memset(&checks->handlers, 0, sizeof checks->handlers);
    memset(checks->observers, 0, sizeof checks->observers);
    list_handlers(checks);
}

/* ---- Lives ------------------------------------------------------------------------------------ */

static void forget_life(struct check_pod *pod)
{
    sim_alloc_scope_clear(&pod->memory);
    release_kept_config(pod);
    pod->config = sim_pod_config(pod->pod);
    pod->process = (struct check_process){.is_stopped = pod->process.is_stopped};
    for (int row = 0; row < CHECKER_COUNT; row += 1) {
        memset(pod->process_state[row], 0, ROWS[row]->process_bytes);
    }
}

static size_t aligned(size_t size_bytes)
{
    return (size_bytes + _Alignof(max_align_t) - 1) / _Alignof(max_align_t) * _Alignof(max_align_t);
}

/* In one block, since each event of the pod touches several of them. */
static void place_states(struct check_pod *pod)
{
    size_t size_bytes = 0;
    for (int row = 0; row < CHECKER_COUNT; row += 1) {
        size_bytes += aligned(ROWS[row]->process_bytes) + aligned(ROWS[row]->pod_bytes);
    }
    uint8_t *place = sim_allocate(pod->checks->alloc, size_bytes);
    for (int row = 0; row < CHECKER_COUNT; row += 1) {
        pod->process_state[row] = place;
        place += aligned(ROWS[row]->process_bytes);
        pod->state[row] = place;
        place += aligned(ROWS[row]->pod_bytes);
    }
}

static struct check_pod *pod_added(struct sim_checks *checks, struct sim_pod *pod)
{
    struct check_pod *watch = sim_allocate(checks->alloc, sizeof *watch);
    watch->checks = checks;
    watch->pod = pod;
    watch->config = sim_pod_config(pod);
    sim_alloc_scope_init(&watch->memory, checks->memory.below);
    place_states(watch);
    sim_dense_put(checks->alloc, &checks->pod_by_number, sim_pod_number(pod), watch);
    *checks->pods_end = watch;
    checks->pods_end = &watch->next;
    return watch;
}

static void life_begins(struct check_pod *pod)
{
    forget_life(pod);
    pod->process.is_open = true;
    pod->process.is_stopped = false;
    pod->checks->releases |= 1u << sim_pod_release(pod->pod);
    check_raise_process_begins(pod);
}

static void life_ends(struct check_pod *pod, bool is_crash)
{
    check_raise_process_ends(pod, is_crash);
    forget_life(pod);
    pod->was_killed = is_crash;
    pod->ended_ns = check_now(pod->checks);
}

/* ---- What is heard ---------------------------------------------------------------------------- */

static void observe(struct check_pod *pod, const struct rp_observation *seen)
{
    if (sim_pod_is_foreign(pod->pod) && check_folder_takes_foreign(pod, seen)) {
        return;
    }
    pod->process.observed[seen->kind].count += 1;
    pod->process.observed[seen->kind].at_ns = check_now(pod->checks);
    pod->checks->handled = seen;
    for (check_observe_fn *const *handler = pod->checks->observers[seen->kind]; *handler != NULL;
         handler += 1) {
        (*handler)(pod, seen);
    }
    pod->checks->handled = NULL;
}

static void visible(struct check_pod *pod, struct rp_view path, struct rp_view sha256,
                    const struct sim_content *content, bool is_by_node)
{
    path = sim_paths_get(pod->checks->paths, path)->text;
    check_raise_appeared(pod, path);
    if (is_by_node) {
        check_raise_published(pod, path, sha256, content);
    } else {
        check_raise_put(pod, path);
    }
}

static void vanished(struct check_pod *pod, struct rp_view path, const struct sim_content *content,
                     bool is_by_node)
{
    check_raise_vanished(pod, path);
    if (is_by_node) {
        check_raise_removed(pod, path, content);
    } else {
        check_raise_damaged(pod, path);
    }
}

static void called(struct check_pod *pod, enum sim_store_call call, struct rp_view path)
{
    check_raise_called(pod, call, sim_paths_get(pod->checks->paths, path)->text);
}

static void disk_restored(struct check_pod *pod)
{
    check_raise_disk_moved(pod, NULL);
    check_raise_votes_forgotten(pod);
    check_raise_disk_restored(pod);
}

static void command(struct check_pod *pod, uint64_t index, uint64_t term, struct rp_view bytes)
{
    if (!sim_pod_is_foreign(pod->pod)) {
        pod->checks->handled = &(struct rp_observation){RP_SEE_APPLIED, .value = index};
        check_raise_command(pod, index, term, bytes);
        pod->checks->handled = NULL;
    }
}

static void turns_hostile(struct check_pod *pod)
{
    pod->checks->has_hostile = true;
}

/* ---- At rest, and at the end ---------------------------------------------------------------------- */

/* What a node that takes no part in replication, or is cut off, holds and says proves nothing. */
static bool is_judged(struct check_pod *pod)
{
    return sim_pod_state(pod->pod) == SIM_POD_UP && check_manifest_of(pod) != NULL &&
           (pod->config->is_replication_enabled) &&
           !sim_world_is_outside(pod->checks->world, pod->pod);
}

/* Runs the checks at quiescence, or when it did not come. `await_idle`, which may be NULL, is called before each pod is
 * checked. It may advance the simulation, and returns false if that pod has not become idle in time. */
static void sim_checks_rest(struct sim_checks *checks, enum sim_rest_end end,
                            bool (*await_idle)(struct sim_pod *pod))
{
    struct check_idle rest = {.is_live = end != SIM_REST_EXCUSED, .entry_budget = ENTRY_BUDGET};
    for (struct check_pod *pod = checks->pods; pod != NULL; pod = pod->next) {
        rest.is_late = end == SIM_REST_LATE || (await_idle != NULL && !await_idle(pod->pod));
        if (is_judged(pod)) {
            rp_node_inspect(sim_pod_node(pod->pod), &rest.inspection);
            rest.missing_count = sim_truth_missing_count(sim_world_truth(checks->world), pod->pod);
            check_raise_idle(pod, &rest);
        }
    }
    for (int row = 0; row < CHECKER_COUNT; row += 1) {
        if (row_of(checks, (size_t)row)->idle_all != NULL) {
            ROWS[row]->idle_all(checks, rest.is_live);
        }
    }
}

/* After the stop of everything, while pods' resources can still be counted. */
static void sim_checks_end(struct sim_checks *checks)
{
    for (int row = 0; row < CHECKER_COUNT; row += 1) {
        if (row_of(checks, (size_t)row)->finish_all != NULL) {
            ROWS[row]->finish_all(checks);
        }
    }
    for (struct check_pod *pod = checks->pods; pod != NULL; pod = pod->next) {
        check_raise_finish(pod);
    }
}

/* Returns true if the scenario has damaged or removed the pod's copy, and a rescan would not notice that, since it
 * relies on an earlier verification. */
static bool sim_checks_is_damage_unnoticed(const struct check_pod *pod, struct rp_view path)
{
    return check_traits(pod)->presence == RP_PRESENT_VERIFIED && check_store_is_exempt(pod, path);
}

/* Runs when no node is left. A leaked block has no known owner, so the violation names the whole cluster. */
static void sim_checks_memory(struct sim_checks *checks, uint64_t block_count)
{
    if (block_count != 0 && !checks->is_disabled[SIM_PROP_NO_LEAKS]) {
        char detail[96];
        (void)snprintf(detail, sizeof detail,
                       "%llu memory blocks are still allocated after all nodes have exited",
                       (unsigned long long)block_count);
        sim_world_violate(checks->world, sim_property_name(SIM_PROP_NO_LEAKS), NULL, "end/memory",
                          detail, NULL);
    }
}

#define FORWARD(name, ...) .name = check_raise_##name,
const struct sim_check_port SIM_CHECK_PORT = {
    .create = sim_checks_new,
    .destroy = sim_checks_free,
    .disable = sim_checks_disable,
    .keep_last_copy_only = keep_last_copy_only,
    .rest = sim_checks_rest,
    .is_damage_unnoticed = sim_checks_is_damage_unnoticed,
    .end = sim_checks_end,
    .memory = sim_checks_memory,
    .pod_added = pod_added,
    .life_begins = life_begins,
    .life_ends = life_ends,
    .config_changes = config_changes,
    .turns_hostile = turns_hostile,
    .observe = observe,
    .visible = visible,
    .vanished = vanished,
    .called = called,
    .disk_restored = disk_restored,
    .command = command,
    CHECK_PORT_EVENTS(FORWARD) /* each with its comma */
};
