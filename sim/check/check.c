#include "sim/check/check.h"

#include <stdarg.h>
#include <stdio.h>

#include "protocol/base/error.h"
#include "sim/check/check_internal.h"
#include "sim/cluster/room.h"

/* Entries of manifests looked at in one check at rest. */
#define ENTRY_BUDGET UINT64_C(100000)

/* ---- Verdicts --------------------------------------------------------------------------------- */

static const char *state_text(const struct check_life *life)
{
    if (!life->is_open) {
        return "down";
    }
    if (life->is_stopping || life->is_stop_asked) {
        return "stopping";
    }
    if (life->is_ready) {
        return "ready";
    }
    if (life->is_walked) {
        return "walk-done";
    }
    return life->is_walking ? "walking" : "starting";
}

static void name_place(const struct check_pod *pod, const char *what, char place_out[128])
{
    struct rp_view role = sim_pod_role(pod->pod);
    (void)snprintf(place_out, 128, "%.*s/%s/%s", CHECK_TEXT(role), state_text(&pod->life), what);
}

void check_violate(struct check_pod *pod, enum sim_property property, const char *what,
                   const char *format, ...)
{
    if (pod->checks->is_disabled[property]) {
        return;
    }
    char detail[512];
    char place[128];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(detail, sizeof detail, format, arguments);
    va_end(arguments);
    if (property == SIM_PROP_CONVERGES || property == SIM_PROP_STAYS_COMPLETE) {
        sim_room_explain(pod->pod, detail, sizeof detail);
    } else if (property == SIM_PROP_LAST_COPY) {
        sim_room_explain_all(pod->checks->world, detail, sizeof detail);
    }
    name_place(pod, what, place);
    sim_world_violate(pod->checks->world, sim_property_name(property), pod->pod, place, detail);
}

void check_violate_as(struct check_pod *pod, enum rp_release release, enum sim_property property,
                      const char *what, const char *detail)
{
    char place[128];
    if (!pod->checks->is_disabled[property]) {
        name_place(pod, what, place);
        sim_world_violate_as(pod->checks->world, sim_property_name(property), pod->pod, release,
                             place, detail);
    }
}

int check_length(struct rp_view view)
{
    return view.length_bytes < 200 ? (int)view.length_bytes : 200;
}

/* ---- Conveniences ----------------------------------------------------------------------------- */

void *check_allocate(const struct rp_alloc *alloc, size_t size_bytes)
{
    void *pointer = rp_allocate_zeroed(alloc, size_bytes);
    RP_ASSERT(pointer != NULL);
    return pointer;
}

void *check_record(struct rp_table *table, const struct rp_alloc *alloc, struct rp_view key,
                   size_t size_bytes)
{
    struct rp_view *record = rp_table_get(table, key);
    if (record == NULL) {
        record = check_allocate(alloc, size_bytes + key.length_bytes);
        uint8_t *copy = (uint8_t *)record + size_bytes;
        if (key.length_bytes > 0) {
            memcpy(copy, key.bytes, key.length_bytes);
        }
        *record = rp_view_make(copy, key.length_bytes);
        table->alloc = alloc;
        int error = rp_table_put(table, *record, record, NULL);
        RP_ASSERT(error == 0);
    }
    return record;
}

void check_forget(struct rp_table *table, struct rp_view key)
{
    void *record = rp_table_remove(table, key);
    if (record != NULL) {
        rp_release(table->alloc, record);
    }
}

void check_forget_all(struct rp_table *table)
{
    size_t cursor = 0;
    void *record;
    while ((record = rp_table_next(table, &cursor)) != NULL) {
        rp_release(table->alloc, record);
    }
    if (table->alloc != NULL) {
        rp_table_clear(table);
    }
}

static void turn_page(struct check_files *files, struct rp_view cursor)
{
    files->count = rp_manifest_page(files->manifest, cursor, files->page, CHECK_PAGE_MAX);
    files->next_index = 0;
    for (size_t row = 0; row < files->count; row += 1) {
        rp_file_entry_release(files->page[row]); /* the manifest keeps it */
    }
}

void check_files_begin(struct check_files *files, const struct rp_manifest *manifest)
{
    files->manifest = manifest;
    files->count = files->next_index = 0;
    if (manifest != NULL) {
        turn_page(files, rp_view_make(NULL, 0));
    }
}

const struct rp_file_entry *check_files_next(struct check_files *files)
{
    if (files->next_index == CHECK_PAGE_MAX) {
        turn_page(files, files->page[CHECK_PAGE_MAX - 1]->path);
    }
    return files->next_index < files->count ? files->page[files->next_index++] : NULL;
}

uint8_t check_marks_get(const struct check_pod *pod, const struct check_marks *marks,
                        struct rp_view path)
{
    uint32_t number = check_path_number(pod, path);
    return number < marks->max ? marks->bytes[number] : 0;
}

void check_marks_set(struct check_pod *pod, struct check_marks *marks, struct rp_view path,
                     uint8_t byte)
{
    size_t number = check_path_number(pod, path);
    marks->bytes = sim_dense_reserve(&pod->memory.alloc, marks->bytes, &marks->max, number + 1, 1);
    marks->bytes[number] = byte;
}

rp_time_ns check_now(const struct sim_checks *checks)
{
    return sim_world_true_now(checks->world);
}

rp_time_ns check_clock(const struct check_pod *pod)
{
    return sim_pod_clock_ns(pod->pod) - sim_pod_frozen_ns(pod->pod);
}

const struct rp_traits *check_traits(const struct check_pod *pod)
{
    return rp_release_traits(sim_pod_release(pod->pod));
}

const struct rp_manifest *check_manifest_of(struct check_pod *pod)
{
    const struct rp_node *node = sim_pod_node(pod->pod);
    return node == NULL ? NULL : rp_node_manifest(node);
}

const struct rp_file_entry *check_entry(struct check_pod *pod, struct rp_view path)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    return manifest == NULL ? NULL : rp_manifest_file(manifest, path);
}

bool check_has_catchup(const struct check_pod *pod)
{
    return pod->config->is_replication_enabled && pod->config->is_replication_catchup_enabled;
}

struct check_pod *check_pod_numbered(const struct sim_checks *checks, uint64_t number)
{
    return sim_dense_get(&checks->pod_by_number, number);
}

/* ---- The table -------------------------------------------------------------------------------- */

#define CHECKER_ROW(row, file) &checker_##file,
static const struct checker *const ROWS[] = {CHECKERS(CHECKER_ROW)};
#undef CHECKER_ROW

/* Calls a member of each checker that has it. */
#define TELL(member, ...)                                                                          \
    for (int row = 0; row < CHECKER_COUNT; row += 1) {                                             \
        if (ROWS[row]->member != NULL) {                                                           \
            ROWS[row]->member(__VA_ARGS__);                                                        \
        }                                                                                          \
    }

static void list_hearers(struct sim_checks *checks, enum rp_observation_kind kind)
{
    size_t count = 0;
    for (int row = 0; row < CHECKER_COUNT; row += 1) {
        check_hear_fn *hear = ROWS[row]->on[kind] != NULL ? ROWS[row]->on[kind] : ROWS[row]->on_any;
        if (hear != NULL) {
            checks->hearers[kind][count++] = hear;
        }
    }
}

int sim_checks_new(struct sim_world *world, const struct rp_alloc *alloc,
                   struct sim_checks **checks_out)
{
    struct sim_checks *checks = rp_allocate_zeroed(alloc, sizeof *checks);
    if (checks == NULL) {
        return RP_ERR_NOMEM;
    }
    checks->world = world;
    checks->reach = sim_world_reach(world);
    checks->paths = sim_world_paths(world);
    sim_alloc_scope_init(&checks->memory, alloc);
    checks->alloc = &checks->memory.alloc;
    checks->pods_end = &checks->pods;
    for (int row = 0; row < CHECKER_COUNT; row += 1) {
        checks->state[row] = check_allocate(checks->alloc, ROWS[row]->cluster_bytes);
    }
    for (int kind = 0; kind < RP_OBSERVATION_KIND_COUNT; kind += 1) {
        list_hearers(checks, (enum rp_observation_kind)kind);
    }
    *checks_out = checks;
    return 0;
}

void sim_checks_free(struct sim_checks *checks)
{
    if (checks == NULL) {
        return;
    }
    for (struct check_pod *pod = checks->pods; pod != NULL; pod = pod->next) {
        sim_alloc_scope_clear(&pod->memory);
    }
    const struct rp_alloc *alloc = checks->memory.below;
    sim_alloc_scope_clear(&checks->memory);
    rp_release(alloc, checks);
}

void sim_checks_disable(struct sim_checks *checks, enum sim_property property)
{
    RP_ASSERT((unsigned)property < SIM_PROPERTY_COUNT);
    checks->is_disabled[property] = true;
}

/* ---- Lives ------------------------------------------------------------------------------------ */

static void forget_life(struct check_pod *pod)
{
    sim_alloc_scope_clear(&pod->memory);
    pod->life = (struct check_life){.is_stopped = pod->life.is_stopped};
    for (int row = 0; row < CHECKER_COUNT; row += 1) {
        memset(pod->life_state[row], 0, ROWS[row]->life_bytes);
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
        size_bytes += aligned(ROWS[row]->life_bytes) + aligned(ROWS[row]->pod_bytes);
    }
    uint8_t *place = check_allocate(pod->checks->alloc, size_bytes);
    for (int row = 0; row < CHECKER_COUNT; row += 1) {
        pod->life_state[row] = place;
        place += aligned(ROWS[row]->life_bytes);
        pod->state[row] = place;
        place += aligned(ROWS[row]->pod_bytes);
    }
}

static struct check_pod *pod_added(struct sim_checks *checks, struct sim_pod *pod)
{
    struct check_pod *watch = check_allocate(checks->alloc, sizeof *watch);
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
    pod->life.is_open = true;
    pod->life.is_stopped = false;
    pod->checks->releases |= 1u << sim_pod_release(pod->pod);
    TELL(life_begins, pod)
}

static void life_ends(struct check_pod *pod, bool is_crash)
{
    TELL(life_ends, pod, is_crash)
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
    for (check_hear_fn *const *hear = pod->checks->hearers[seen->kind]; *hear != NULL; hear += 1) {
        (*hear)(pod, seen);
    }
}

static void visible(struct check_pod *pod, struct rp_view path, struct rp_view sha256,
                    const struct sim_content *content, bool is_by_node)
{
    path = sim_paths_get(pod->checks->paths, path)->text;
    check_store_visible(pod, path, sha256, content, is_by_node);
    check_reconcile_visible(pod, path);
    if (is_by_node) {
        check_crash_visible(pod, path);
        check_rows_visible(pod, path, content);
    }
}

static void vanished(struct check_pod *pod, struct rp_view path, const struct sim_content *content,
                     bool is_by_node)
{
    check_reconcile_vanished(pod, path);
    check_complete_lost(pod, path);
    if (is_by_node) {
        check_delete_vanished(pod, path, content);
        check_rows_vanished(pod, path, content);
        check_stale_vanished(pod, path, content);
        check_copies_vanished(pod, path, content);
        check_forgotten_vanished(pod, path, content);
    } else { /* a hand took it: the node cannot know before it looks */
        check_store_damaged(pod, path);
    }
}

static void called(struct check_pod *pod, enum sim_store_call call, struct rp_view path)
{
    path = sim_paths_get(pod->checks->paths, path)->text;
    check_message_called(pod, call);
    check_access_called(pod, call, path);
    check_pull_called(pod, call, path);
}

static void step(struct check_pod *pod)
{
    rp_time_ns now_ns = check_now(pod->checks);
    check_budget_step(pod, now_ns);
    check_owed_step(pod);
    check_query_step(pod);
    check_stale_step(pod, now_ns);
    check_complete_step(pod->checks, now_ns);
}

static void query(struct check_pod *pod)
{
    check_manifest_query(pod);
    check_query_ask(pod);
}

static void damaged(struct check_pod *pod, struct rp_view path)
{
    check_store_damaged(pod, path);
    check_complete_lost(pod, path);
}

static void disk_moved(struct check_pod *pod, struct check_pod *successor)
{
    if (successor == NULL) {
        check_log_disk_lost(pod);
    }
    check_flush_moved(pod, successor);
}

static void disk_restored(struct check_pod *pod)
{
    disk_moved(pod, NULL);
    check_log_restored(pod);
    check_store_restored(pod);
}

static void command(struct check_pod *pod, uint64_t index, uint64_t term, struct rp_view bytes)
{
    if (sim_pod_is_foreign(pod->pod)) {
        return;
    }
    check_log_command(pod, index, term, bytes);
    check_model_command(pod, index, bytes);
}

static void history_changed(struct check_pod *pod, const struct rp_manifest *manifest)
{
    check_log_history(pod, manifest);
    check_model_history(pod->checks);
    check_manifest_history(pod->checks, rp_manifest_applied_index(manifest));
}

static void turns_hostile(struct check_pod *pod)
{
    pod->checks->has_hostile = true;
}

static void conn_opened(struct check_pod *pod, uint64_t conn, bool is_inbound)
{
    check_message_opened(pod, conn, is_inbound);
    check_intake_opened(pod, conn, is_inbound);
}

static void call_begins(struct check_pod *pod, uint64_t conn, struct rp_chunk bytes)
{
    check_message_begins(pod, conn, bytes);
    check_intake_received(pod, conn, bytes);
    check_answer_received(pod, conn);
}

static void conn_sent(struct check_pod *pod, uint64_t conn, struct rp_chunk bytes)
{
    check_role_request_ends(pod);
    check_message_sent(pod, conn, bytes);
    check_answer_sent(pod, conn, bytes);
}

static void conn_closed(struct check_pod *pod, uint64_t conn, bool is_by_node)
{
    check_message_closed(pod, conn, is_by_node);
    check_intake_closed(pod, conn);
    check_answer_closed(pod, conn);
}

static void call_ends(struct check_pod *pod)
{
    check_role_call_ends(pod);
    check_message_ends(pod);
}

static void allocated(struct check_pod *pod, size_t size_bytes)
{
    check_budget_allocated(pod, size_bytes);
    check_message_allocated(pod, size_bytes);
}

const struct sim_check_port SIM_CHECK_PORT = {
    .pod_added = pod_added,
    .life_begins = life_begins,
    .stop_begins = check_end_stop_asked,
    .life_ends = life_ends,
    .turns_hostile = turns_hostile,
    .step = step,
    .observe = observe,
    .signed_as = check_wire_signed_as,
    .query = query,
    .visible = visible,
    .vanished = vanished,
    .damaged = damaged,
    .called = called,
    .staged = check_access_staged,
    .disk_moved = disk_moved,
    .disk_restored = disk_restored,
    .history_changed = history_changed,
    .conn_opened = conn_opened,
    .call_begins = call_begins,
    .call_ends = call_ends,
    .conn_sent = conn_sent,
    .conn_closed = conn_closed,
    .effect = check_message_effect,
    .proposes = check_role_proposes,
    .allocated = allocated,
    .votes_forgotten = check_log_restored,
    .voted = check_log_voted,
    .command = command,
    .consensus = check_consensus_given,
    .consensus_recorded = check_consensus_recorded,
    .consensus_shown = check_consensus_shown,
};

/* ---- At rest, and at the end ---------------------------------------------------------------------- */

/* What a node that takes no part in replication, or is cut off, holds and says proves nothing. */
static bool is_judged(struct check_pod *pod)
{
    return sim_pod_state(pod->pod) == SIM_POD_UP && check_manifest_of(pod) != NULL &&
           (pod->config->is_replication_enabled) &&
           !sim_world_is_outside(pod->checks->world, pod->pod);
}

void sim_checks_rest(struct sim_checks *checks, enum sim_rest_end end)
{
    struct check_rest rest = {
        .end = end, .is_live = end != SIM_REST_EXCUSED, .entry_budget = ENTRY_BUDGET};
    for (struct check_pod *pod = checks->pods; pod != NULL; pod = pod->next) {
        if (is_judged(pod)) {
            rp_node_inspect(sim_pod_node(pod->pod), &rest.inspection);
            rest.missing_count = sim_truth_missing_count(sim_world_truth(checks->world), pod->pod);
            TELL(rest, pod, &rest)
        }
    }
    TELL(rest_all, checks, rest.is_live)
}

void sim_checks_end(struct sim_checks *checks)
{
    TELL(finish_all, checks)
    for (struct check_pod *pod = checks->pods; pod != NULL; pod = pod->next) {
        TELL(finish, pod)
    }
}
