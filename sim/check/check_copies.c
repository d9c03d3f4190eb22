/* On whose disks committed rows are: last-copy; of what a stop leaves unregistered also registers-all. */
#include "protocol/limits.h"
#include "sim/check/check_internal.h"
#include "sim/cluster/recover.h"

#define PAGE_MAX 256u

static bool is_shown(struct check_pod *pod, const struct sim_version *version)
{
    return check_store_holds(pod, version->path, version->sha256);
}

static bool has_copy(struct check_pod *pod, const struct sim_rows *rows)
{
    size_t row = 0;
    while (row < rows->holder_count && !is_shown(pod, rows->holders[row])) {
        row += 1;
    }
    return row < rows->holder_count;
}

/* On a disk that a pod has, whether it runs or not; `but`: not on this one's (NULL: on any). */
static bool exists(const struct sim_checks *checks, const struct sim_rows *rows,
                   const struct check_pod *but)
{
    struct check_pod *pod = checks->pods;
    while (pod != NULL && (pod == but || sim_pod_is_gone(pod->pod) || !has_copy(pod, rows))) {
        pod = pod->next;
    }
    return pod != NULL;
}

void check_copies_vanished(struct check_pod *pod, struct rp_view path,
                           const struct sim_content *content)
{
    const struct sim_version *version =
        sim_truth_shown(sim_world_truth(pod->checks->world), path, content);
    for (size_t part = 0; version != NULL && part < version->part_count; part += 1) {
        check_reached(pod, SIM_PROP_LAST_COPY);
        if (sim_rows_are_owed(version->parts[part]) &&
            !exists(pod->checks, version->parts[part], NULL)) {
            check_violate(pod, SIM_PROP_LAST_COPY, "vanished",
                          "the node removes %.*s, and nobody else has its rows", CHECK_TEXT(path));
            return;
        }
    }
}

static bool is_only_here(struct check_pod *pod, struct rp_view path)
{
    const struct sim_version *version =
        sim_truth_shown(sim_world_truth(pod->checks->world), path,
                        sim_store_content(sim_pod_store(pod->pod), path));
    size_t part = 0;
    while (version != NULL && part < version->part_count &&
           (!sim_rows_are_owed(version->parts[part]) ||
            exists(pod->checks, version->parts[part], pod))) {
        part += 1;
    }
    return version != NULL && part < version->part_count;
}

/* State of a life. */
struct stop {
    bool has_taker;     /* when it was told to stop, somebody could take its files */
    bool could_know;    /* of a taker: one joined in time, or a successor was to be expected */
    bool was_cut_short; /* by the time that it may take for handing over */
    rp_time_ns until_ns;
};

static bool follows_another_stop(const struct check_pod *pod)
{
    for (const struct check_pod *other = pod->checks->pods; other != NULL; other = other->next) {
        if (other != pod && other->life.is_stopped &&
            check_now(pod->checks) - other->ended_ns < RP_SUCCESSOR_NS) {
            return true;
        }
    }
    return false;
}

static void on_stop_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    struct stop *stop = pod->life_state[CHECK_COPIES];
    (void)seen;
    stop->has_taker = sim_recover_has_taker(pod->checks->world, pod->pod);
    stop->could_know =
        follows_another_stop(pod) || sim_recover_has_joined_taker(pod->checks->world, pod->pod);
}

static void on_handover_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    struct stop *stop = pod->life_state[CHECK_COPIES];
    stop->until_ns = check_clock(pod) + seen->value;
}

static void on_handover_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct stop *stop = pod->life_state[CHECK_COPIES];
    (void)seen;
    stop->was_cut_short = check_clock(pod) >= stop->until_ns;
    stop->could_know =
        stop->could_know || sim_recover_has_joined_taker(pod->checks->world, pod->pod);
}

/* False: the disk may go with the pod, and nothing is lost by that. */
static bool is_left_behind(struct check_pod *pod, struct rp_view path)
{
    if (is_only_here(pod, path)) {
        check_violate(pod, SIM_PROP_LAST_COPY, "stopped",
                      "the node has stopped in good order, and only its disk has %.*s",
                      CHECK_TEXT(path));
        return true;
    }
    if (check_flush_is_unheard_of(pod, path) &&
        sim_recover_reaches_leader(pod->checks->world, pod->pod)) {
        check_violate(pod, SIM_PROP_REGISTERS_ALL, "stopped",
                      "the node has stopped before its time was over, and %.*s is not registered",
                      CHECK_TEXT(path));
        return true;
    }
    return false;
}

/* A stop that had somebody to hand its files to leaves none that only this disk has. */
static void life_ends(struct check_pod *pod, bool is_crash)
{
    struct rp_view names[PAGE_MAX];
    struct rp_view cursor = rp_view_make(NULL, 0);
    const struct stop *stop = pod->life_state[CHECK_COPIES];
    if (is_crash || !pod->life.is_stopped || !stop->has_taker || !stop->could_know ||
        stop->was_cut_short || !sim_recover_has_taker(pod->checks->world, pod->pod)) {
        return;
    }
    for (size_t count = PAGE_MAX; count == PAGE_MAX;) {
        count = sim_store_names(sim_pod_store(pod->pod), cursor, names, PAGE_MAX);
        for (size_t row = 0; row < count; row += 1) {
            cursor = names[row];
            if (is_left_behind(pod, names[row])) {
                return;
            }
        }
    }
}

const struct checker checker_copies = {
    .life_bytes = sizeof(struct stop),
    .on =
        {
            [RP_SEE_STOP_BEGIN] = on_stop_begin,
            [RP_SEE_HANDOVER_BEGIN] = on_handover_begin,
            [RP_SEE_HANDOVER_END] = on_handover_end,
        },
    .life_ends = life_ends,
};
