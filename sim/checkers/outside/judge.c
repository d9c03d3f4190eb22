/* The judge's port, its violations, and the confirmation of its suspicions. */
#include "sim/checkers/outside/judge.h"

#include <stdarg.h>
#include <stdio.h>

#include "sim/engine/paths.h"
#include "sim/checkers/outside/state.h"
#include "sim/result/subjects.h"

/* ---- Properties ------------------------------------------------------------------------------- */

enum evidence { NOT_JUDGED, BY_STATE, BY_FRAMES };

static const enum evidence EVIDENCE[SIM_PROPERTY_COUNT] = {
    [SIM_PROP_INTACT_BYTES] = BY_STATE,
    [SIM_PROP_ATOMIC_PUBLISH] = BY_STATE,
    [SIM_PROP_PUBLISH_CURRENT] = BY_STATE,
    [SIM_PROP_NO_RESURRECTION] = BY_STATE,
    [SIM_PROP_NO_WRONG_DELETE] = BY_STATE,
    [SIM_PROP_MANIFEST_AGREEMENT] = BY_STATE,
    [SIM_PROP_MANIFEST_CLEAN] = BY_STATE,
    [SIM_PROP_QUERY_COMPLETE] = BY_STATE,
    [SIM_PROP_FAIL_CLOSED_START] = BY_STATE,
    [SIM_PROP_CONVERGES] = BY_STATE,
    [SIM_PROP_BECOMES_READY] = BY_STATE,
    [SIM_PROP_STAYS_READY] = BY_STATE,
    [SIM_PROP_REGISTERS_ALL] = BY_STATE,
    [SIM_PROP_STOPS_IN_TIME] = BY_STATE,
    [SIM_PROP_CONSENSUS_SAFE] = BY_STATE,
    [SIM_PROP_MEMORY_SAFE] = BY_STATE,
    [SIM_PROP_LAST_COPY] = BY_STATE,
    [SIM_PROP_NOTHING_FORGOTTEN] = BY_STATE,
    [SIM_PROP_LISTS_MEMBERS] = BY_STATE,
    [SIM_PROP_REFUSES_ALONE] = BY_STATE,
    [SIM_PROP_KEEPS_MAJORITY] = BY_STATE,
    [SIM_PROP_FAILS_OVER] = BY_STATE,
    [SIM_PROP_STAYS_OFF] = BY_STATE,
    [SIM_PROP_STAYS_DELETED] = BY_STATE,
    [SIM_PROP_LIVENESS] = BY_STATE,
    [SIM_PROP_SCENARIO_CHECK] = BY_STATE,
    [SIM_PROP_SERVE_MANIFEST_ONLY] = BY_FRAMES,
    [SIM_PROP_EXACT_STREAM] = BY_FRAMES,
    [SIM_PROP_AUTH_BEFORE_EFFECT] = BY_FRAMES,
    [SIM_PROP_MAC_BINDS_ALL] = BY_FRAMES,
    [SIM_PROP_NO_REPLAY] = BY_FRAMES,
    [SIM_PROP_FRESHNESS_WINDOW] = BY_FRAMES,
    [SIM_PROP_UNIFORM_REFUSAL] = BY_FRAMES,
    [SIM_PROP_ACK_CODE_FIXED] = BY_FRAMES,
    [SIM_PROP_TRANSFER_BUDGET] = BY_FRAMES,
    [SIM_PROP_STAYS_AVAILABLE] = BY_FRAMES,
};

bool sim_judge_judges(const struct sim_world_spec *spec, enum sim_property property)
{
    const bool has_tls = spec->cluster.is_tls || spec->cluster.config.is_tls_enabled;
    return EVIDENCE[property] == BY_STATE || (EVIDENCE[property] == BY_FRAMES && !has_tls);
}

static void list_unjudged(struct judge *judge)
{
    struct sim_result *result = sim_world_result(judge->world);
    char text[160];
    int count = 0;
    for (int row = 0; row < SIM_PROPERTY_COUNT; row += 1) {
        judge->is_disabled[row] =
            !sim_judge_judges(sim_world_spec(judge->world), (enum sim_property)row);
        result->is_not_judged[row] |= judge->is_disabled[row];
        count += result->is_not_judged[row];
    }
    result->is_judged_from_outside = true;
    (void)snprintf(text, sizeof text,
                   "This run did not check %d of the %d properties, which are not visible from "
                   "outside a node. result.json lists them under not_judged.",
                   count, SIM_PROPERTY_COUNT);
    sim_world_warn(judge->world, text);
}

/* ---- Violations ------------------------------------------------------------------------------- */

static const char *state_of(const struct judge_pod *pod)
{
    if (!pod->process.is_running) {
        return "down";
    }
    if (pod->process.stop_ns != 0) {
        return "stopping";
    }
    return pod->process.is_ready ? "ready" : "starting";
}

static void violate(const struct judge_suspicion *finding, const char *detail,
                    const struct sim_mentions *mentions)
{
    struct judge *judge = finding->pod->judge;
    const struct rp_view role = sim_pod_role(finding->pod->pod);
    char place[128];
    if (judge->is_disabled[finding->property]) {
        return;
    }
    judge->has_finding = true;
    if (!judge->is_dry_run) {
        (void)snprintf(place, sizeof place, "%.*s/%s/%s", CHECK_TEXT(role),
                       finding->state != NULL ? finding->state : state_of(finding->pod),
                       finding->what);
        sim_world_violate_as(judge->world, sim_property_name(finding->property), finding->pod->pod,
                             finding->release, place, detail, mentions);
    }
}

void judge_check(struct judge_pod *pod, enum sim_property property, bool holds, const char *what,
                 const char *format, ...)
{
    sim_reach_checked(sim_world_reach(pod->judge->world), property);
    if (!holds) {
        char detail[CHECK_DETAIL_BYTES];
        struct sim_mentions mentions = {0};
        va_list arguments;
        va_start(arguments, format);
        check_format_detail(detail, &mentions, pod->judge->world, format, arguments);
        va_end(arguments);
        violate(&(struct judge_suspicion){property, what, .pod = pod,
                                          .release = sim_pod_release(pod->pod)},
                detail, &mentions);
    }
}

void judge_violate_as(const struct judge_suspicion *finding)
{
    char detail[512];
    (void)snprintf(detail, sizeof detail, "%.*s %s", CHECK_TEXT(finding->path), finding->predicate);
    violate(finding, detail, &(struct sim_mentions){.texts = {finding->path}, .count = 1});
}

/* ---- Suspicions ------------------------------------------------------------------------------- */

void judge_suspect(struct judge_pod *pod, struct rp_view path, struct judge_suspicion suspicion)
{
    struct judge *judge = pod->judge;
    suspicion.pod = pod;
    suspicion.path = sim_paths_get(sim_world_paths(judge->world), path)->text;
    suspicion.raised_ns = judge_now(pod);
    suspicion.release = sim_pod_release(pod->pod);
    suspicion.state = state_of(pod);
    suspicion.next = judge->suspicions;
    judge->suspicions = sim_allocate(&judge->memory.alloc, sizeof suspicion);
    *judge->suspicions = suspicion;
}

/* Decides the suspicions that a report of `pod` can decide. An `asked_ns` of 0 drops those of its process instead. */
static void decide_suspicions(struct judge_pod *pod, rp_time_ns asked_ns)
{
    struct judge_suspicion **link = &pod->judge->suspicions;
    while (*link != NULL) {
        struct judge_suspicion *suspicion = *link;
        const bool is_own = suspicion->pod == pod && !suspicion->outlives_process;
        const bool is_due = (is_own || suspicion->outlives_process) &&
                            asked_ns >= suspicion->raised_ns + JUDGE_CONFIRM_NS;
        if (is_due && suspicion->is_confirmed(suspicion)) {
            judge_violate_as(suspicion);
        }
        if (is_due || (is_own && asked_ns == 0)) {
            *link = suspicion->next;
            rp_release(&pod->judge->memory.alloc, suspicion);
        } else {
            link = &suspicion->next;
        }
    }
}

/* ---- Processes -------------------------------------------------------------------------------- */

static struct check_pod *pod_added(struct sim_checks *checks, struct sim_pod *added)
{
    struct judge *judge = (struct judge *)checks;
    struct judge_pod *pod = sim_allocate(&judge->memory.alloc, sizeof *pod);
    *pod = (struct judge_pod){.judge = judge, .pod = added};
    sim_alloc_scope_init(&pod->memory, judge->memory.below);
    rp_table_init(&pod->copies, &judge->memory.alloc);
    *judge->pods_end = pod;
    judge->pods_end = &pod->next;
    return (struct check_pod *)pod;
}

static void forget_process(struct judge_pod *pod)
{
    if (pod->process.is_running) {
        rp_config_clear(&pod->process.config);
    }
    sim_alloc_scope_clear(&pod->memory);
    pod->process = (struct judge_process){0};
}

static void life_begins(struct check_pod *handle)
{
    struct judge_pod *pod = (struct judge_pod *)handle;
    struct judge_process *process = &pod->process;
    forget_process(pod);
    process->is_running = true;
    process->began_ns = judge_now(pod);
    process->known_lsn = pod->judge->lsn_max;
    sim_must_succeed(rp_config_copy(sim_pod_config(pod->pod), &process->config));
    sim_dense_put(&pod->judge->memory.alloc, &pod->judge->pod_by_site, sim_pod_site(pod->pod), pod);
}

static void life_ends(struct check_pod *handle, bool is_crash)
{
    struct judge_pod *pod = (struct judge_pod *)handle;
    decide_suspicions(pod, 0);
    if (pod->process.stop_ns != 0) {
        judge_stop_ends(pod, is_crash);
    }
    pod->judge->was_forced |= is_crash;
    pod->ended_ns = judge_now(pod);
    pod->killed_ns = is_crash ? pod->ended_ns : pod->killed_ns;
    forget_process(pod);
}

static void crashed(struct check_pod *handle, struct rp_view reason)
{
    judge_check((struct judge_pod *)handle, SIM_PROP_MEMORY_SAFE, false, "crash",
                "the process died: %.*s", CHECK_TEXT(reason));
}

static void reported(struct check_pod *handle, const struct sim_report *report)
{
    struct judge_pod *pod = (struct judge_pod *)handle;
    if (!pod->process.is_running) {
        return;
    }
    const int64_t skew_s = sim_pod_wall_s(pod->pod) - (int64_t)(judge_now(pod) / RP_NS_PER_S);
    pod->was_clock_set_back |= pod->skew_s != 0 && skew_s < pod->skew_s - 1;
    pod->skew_s = skew_s;
    pod->had_disk_fault |= !sim_store_is_healthy(sim_pod_store(pod->pod));
    judge_manifest_reported(pod, report);
    judge_node_reported(pod, report);
    decide_suspicions(pod, report->asked_ns);
}

/* ---- Volumes ---------------------------------------------------------------------------------- */

static void disk_moved(struct check_pod *handle, struct check_pod *successor)
{
    struct judge_pod *pod = (struct judge_pod *)handle, *heir = (struct judge_pod *)successor;
    size_t cursor = 0;
    for (const struct judge_copy *copy;
         heir != NULL && (copy = rp_table_next(&pod->copies, &cursor)) != NULL;) {
        *judge_copy_of(heir, copy->path) = (struct judge_copy){
            copy->path, copy->written_ns, copy->release, .tampered_ns = copy->tampered_ns};
    }
    if (heir != NULL) {
        heir->killed_ns = pod->killed_ns;
    }
    pod->has_lost_log = true;
    rp_table_clear(&pod->copies); /* The records stay until the run ends. */
}

static void history_changed(struct check_pod *handle, const struct rp_manifest *manifest)
{
    struct judge *judge = ((struct judge_pod *)handle)->judge;
    (void)manifest;
    judge->was_rolled_back = true;
    rp_table_clear(&judge->leaders);
}

static void disk_restored(struct check_pod *handle)
{
    disk_moved(handle, NULL);
    history_changed(handle, NULL);
}

/* ---- The run ---------------------------------------------------------------------------------- */

static struct sim_checks *create(struct sim_world *world, const struct rp_alloc *alloc)
{
    struct judge *judge = sim_allocate(alloc, sizeof *judge);
    judge->world = world;
    judge->pods_end = &judge->pods;
    sim_alloc_scope_init(&judge->memory, alloc);
    rp_table_init(&judge->leaders, &judge->memory.alloc);
    list_unjudged(judge);
    judge->tap =
        (struct sim_net_tap){judge, SIM_SITE_NONE, SIM_SITE_NONE, judge_passes, .is_passive = true};
    sim_net_tap(sim_world_net(world), &judge->tap);
    return (struct sim_checks *)judge;
}

static void destroy(struct sim_checks *checks)
{
    struct judge *judge = (struct judge *)checks;
    const struct rp_alloc *alloc = judge->memory.below;
    sim_net_untap(sim_world_net(judge->world), &judge->tap);
    for (struct judge_pod *pod = judge->pods; pod != NULL; pod = pod->next) {
        forget_process(pod);
    }
    sim_alloc_scope_clear(&judge->memory);
    rp_release(alloc, judge);
}

static void disable(struct sim_checks *checks, enum sim_property property)
{
    ((struct judge *)checks)->is_disabled[property] = true;
}

static void rest(struct sim_checks *checks, enum sim_rest_end end,
                 bool (*await_idle)(struct sim_pod *pod))
{
    (void)end;
    (void)await_idle;
    judge_rest((struct judge *)checks);
}

bool sim_judge_is_satisfied(struct sim_checks *checks)
{
    struct judge *judge = (struct judge *)checks;
    judge->is_dry_run = true;
    judge->has_finding = false;
    judge_rest(judge);
    judge->is_dry_run = false;
    return !judge->has_finding && judge->suspicions == NULL;
}

/* The events that the judge ignores. Most of them occur only inside a simulated node. */
#define IGNORED_EVENTS(X)                                                                          \
    CHECK_INNER_EVENTS(X)                                                                          \
    X(end, (), struct sim_checks *checks)                                                          \
    X(memory, (), struct sim_checks *checks, uint64_t block_count)                                 \
    X(config_changes, (), CHECK_POD)                                                               \
    X(turns_hostile, (), CHECK_POD)                                                                \
    X(observe, (), CHECK_POD, const struct rp_observation *seen)                                   \
    X(called, (), CHECK_POD, enum sim_store_call call, struct rp_view path)                        \
    X(command, (), CHECK_POD, uint64_t index, uint64_t term, struct rp_view command)

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wunused-parameter"
#define DEFINE_IGNORED(name, arguments, ...)                                                       \
    static void ignore_##name(__VA_ARGS__)                                                         \
    {                                                                                              \
    }
IGNORED_EVENTS(DEFINE_IGNORED)
#pragma GCC diagnostic pop

#define LIST_IGNORED(name, ...) .name = ignore_##name,
const struct sim_check_port SIM_JUDGE_PORT = {
    .create = create,
    .destroy = destroy,
    .disable = disable,
    .rest = rest,
    .is_damage_unnoticed = judge_is_damage_unnoticed,
    .pod_added = pod_added,
    .life_begins = life_begins,
    .stop_begins = judge_stop_begins,
    .life_ends = life_ends,
    .reported = reported,
    .crashed = crashed,
    .visible = judge_visible,
    .vanished = judge_vanished,
    .damaged = judge_tampered,
    .disk_moved = disk_moved,
    .disk_restored = disk_restored,
    .history_changed = history_changed,
    IGNORED_EVENTS(LIST_IGNORED) /* each with its comma */
};
