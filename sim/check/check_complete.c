/* For how long a ready node may answer without a committed file: stays-complete.
 *
 * Nobody looks through all files. One that a ready node lacks a minute after its commit, or has lost, is looked at each
 * minute from then on, until it is there or nobody needs it. Time counts while nothing is in the way of a fetch. */
#include "sim/check/files/files.h"
#include "sim/cluster/converge.h"
#include "sim/cluster/recover.h"

#define LOOK_NS (60 * RP_NS_PER_S)
/* Within this time a node notices by itself that a file is gone from its disk. */
#define NOTICED_NS (RP_NS_PER_S * 60 * 10)
/* Looked for when a node gets ready; the rest of a longer list says nothing new. */
#define MISSING_MAX 256u

struct lack {
    struct lack *next;
    struct check_pod *pod; /* NULL: a new file, which may be missing anywhere */
    rp_time_ns look_ns;
    rp_time_ns
        since_ns; /* the file could have been fetched at each look; RP_TIME_NEVER: not at the last */
    const struct sim_truth_file *file;
    uint64_t lsn; /* of the version that is missed */
};

/* State for the cluster. All wait equally long, so the first is due first. */
struct lacks {
    struct lack *first, **end;
};

static void put(struct sim_checks *checks, struct lack *lack)
{
    struct lacks *lacks = checks->state[CHECK_COMPLETE];
    lack->look_ns = check_now(checks) + LOOK_NS;
    lack->next = NULL;
    if (lacks->first == NULL) {
        lacks->end = &lacks->first;
    }
    *lacks->end = lack;
    lacks->end = &lack->next;
}

static void add(struct sim_checks *checks, struct check_pod *pod, const struct sim_truth_file *file)
{
    struct lack *lack = sim_allocate(checks->alloc, sizeof *lack);
    lack->pod = pod;
    lack->since_ns = RP_TIME_NEVER;
    lack->lsn = file->lsn;
    lack->file = file;
    put(checks, lack);
}

/* Bytes that rot under a file of the right size are found by the daily scrub. */
static bool is_rotten(struct check_pod *pod, const struct sim_truth_file *file)
{
    const struct sim_content *content = check_stored(pod, file->path);
    return content != NULL && content->length_bytes == (uint64_t)file->size_bytes &&
           check_store_is_exempt(pod, file->path);
}

static bool is_lacking(struct check_pod *pod, const struct sim_truth_file *file)
{
    return pod->process.is_ready && !pod->process.is_stopping &&
           pod->config->is_replication_enabled &&
           !sim_truth_holds(CHECK_TRUTH(pod), pod->pod, file) && !is_rotten(pod, file);
}

/* How long it has been so, while it could have been otherwise. */
static void judge(struct lack *lack, const struct sim_truth_file *file)
{
    struct check_pod *pod = lack->pod;
    struct sim_world *world = pod->checks->world;
    rp_time_ns now_ns = check_now(pod->checks);
    uint64_t rate = 0;
    check_reached(pod, SIM_PROP_STAYS_COMPLETE);
    bool can_know = pod->process.applied_index >= file->lsn ||
                    sim_recover_leader(world) == SIM_RECOVER_LEADER_POSSIBLE;
    if (!can_know || !sim_recover_is_within_reach(world, pod->pod, file, &rate)) {
        lack->since_ns = RP_TIME_NEVER;
        return;
    }
    lack->since_ns = lack->since_ns == RP_TIME_NEVER ? now_ns : lack->since_ns;
    rp_time_ns passed_ns = now_ns - lack->since_ns;
    if (passed_ns > NOTICED_NS && passed_ns > NOTICED_NS + sim_world_converge_at(world, rate)) {
        check_violate(pod, SIM_PROP_STAYS_COMPLETE, "missing",
                      "the node has answered for %llu min without %.*s, which it could fetch",
                      (unsigned long long)(passed_ns / LOOK_NS), CHECK_TEXT(file->path));
        lack->since_ns = now_ns;
    }
}

static void look(struct sim_checks *checks, struct lack *lack)
{
    const struct sim_truth_file *file = lack->file;
    bool is_owed = file->is_registered && file->lsn == lack->lsn;
    if (is_owed && lack->pod != NULL && is_lacking(lack->pod, file)) {
        judge(lack, file);
        put(checks, lack);
        return;
    }
    for (struct check_pod *pod = checks->pods; is_owed && lack->pod == NULL && pod != NULL;
         pod = pod->next) {
        if (is_lacking(pod, file)) {
            add(checks, pod, file);
        }
    }
    rp_release(checks->alloc, lack);
}

static void on_step(struct check_pod *pod)
{
    struct lacks *lacks = pod->checks->state[CHECK_COMPLETE];
    while (lacks->first != NULL && lacks->first->look_ns <= check_now(pod->checks)) {
        struct lack *lack = lacks->first;
        lacks->first = lack->next;
        look(pod->checks, lack);
    }
}

static void on_vanished(struct check_pod *pod, struct rp_view path)
{
    const struct sim_truth_file *file = CHECK_TRUE_FILE(pod, path);
    if (file != NULL && file->is_registered && is_lacking(pod, file)) {
        add(pod->checks, pod, file);
    }
}

static void on_ready(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct sim_truth_file *files[MISSING_MAX];
    size_t count = seen->value == 1 ? check_list_missing(pod, files, MISSING_MAX) : 0;
    for (size_t row = 0; row < count; row += 1) {
        add(pod->checks, pod, files[row]);
    }
}

static void on_registered(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct sim_truth *truth = CHECK_TRUTH(pod);
    if (sim_truth_is_from(truth, pod->pod) && seen->value == sim_truth_last_index(truth)) {
        add(pod->checks, NULL, sim_truth_file(truth, seen->path));
    }
}

const struct checker checker_complete = {
    .cluster_bytes = sizeof(struct lacks),
    .on[RP_SEE_READY] = on_ready,
    .on[RP_SEE_FILE_REGISTERED] = on_registered,
    .vanished = on_vanished,
    .step = on_step,
    .damaged = on_vanished,
};
