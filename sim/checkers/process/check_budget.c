/* Checks step-budget. */
#include "protocol/limits.h"
#include "sim/checkers/common/checker.h"

/* State for a life of a pod. */
struct budget {
    uint64_t walk_entries, walk_offered, walk_registered;
    rp_time_ns walk_began_ns;
    uint64_t page_count, cheapest_page_bytes;
};

/* State for the cluster: a walk has just asked for its next page. */
struct page_turn {
    struct check_pod *pod; /* NULL: none has */
    uint64_t asked_bytes;  /* by all nodes, until then */
};

/* ---- Pages of the walk ------------------------------------------------------------------------ */

/* Computing takes no virtual time, so a walk that goes through the whole manifest for each page shows only by the
 * memory for its copy. What a page costs is counted until its first announcement, or the next call into any node.
 * Tables grow at some pages, so the cheapest one is judged. */
#define PAGES_JUDGED_MIN 3

static void begin_page(struct check_pod *pod)
{
    struct page_turn *turn = pod->checks->state[CHECK_BUDGET];
    *turn = (struct page_turn){pod, sim_world_asked_bytes(pod->checks->world)};
}

static void end_page(struct sim_checks *checks)
{
    struct page_turn *turn = checks->state[CHECK_BUDGET];
    if (turn->pod == NULL) {
        return;
    }
    struct budget *budget = turn->pod->process_state[CHECK_BUDGET];
    uint64_t cost_bytes = sim_world_asked_bytes(checks->world) - turn->asked_bytes;
    if (budget->page_count == 0 || cost_bytes < budget->cheapest_page_bytes) {
        budget->cheapest_page_bytes = cost_bytes;
    }
    budget->page_count += 1;
    turn->pod = NULL;
}

/* Older releases list the whole manifest, as the reference does. */
static void check_pages(struct check_pod *pod)
{
    const struct budget *budget = pod->process_state[CHECK_BUDGET];
    bool is_judged = check_traits(pod)->walk_pages == RP_WALK_TO_THE_END &&
                     budget->page_count >= PAGES_JUDGED_MIN &&
                     budget->walk_entries > RP_WALK_PAGE_MAX;
    if (is_judged && budget->cheapest_page_bytes >= budget->walk_entries * sizeof(void *)) {
        check_violate(
            pod, SIM_PROP_STEP_BUDGET, "walk/pages",
            "each catch-up page allocates at least %llu bytes, enough to list all %llu entries",
            (unsigned long long)budget->cheapest_page_bytes,
            (unsigned long long)budget->walk_entries);
    }
}

/* ---- Steps ------------------------------------------------------------------------------------ */

/* A step is a call into the node: a timer, an answer of the disk, a piece from the network. How many
 * pieces come is not the node's doing, so each has its share of the others; what is left is its own
 * pace. */
#define STEPS_PER_SECOND UINT64_C(100000)
#define STEPS_PER_PIECE  UINT64_C(8)

static void check_window(struct check_pod *pod)
{
    uint64_t bound = STEPS_PER_SECOND + STEPS_PER_PIECE * pod->process.piece_count;
    sim_reach_checked(pod->checks->reach, SIM_PROP_STEP_BUDGET);
    if (pod->process.step_count > bound) {
        check_violate(pod, SIM_PROP_STEP_BUDGET, "second",
                      "%llu steps of work in one virtual second; the limit is %llu",
                      (unsigned long long)pod->process.step_count, (unsigned long long)bound);
    }
    pod->process.step_count = pod->process.piece_count = 0;
}

static void on_call_begins(struct check_pod *pod, uint64_t conn, struct rp_chunk bytes)
{
    (void)conn, (void)bytes;
    pod->process.piece_count += 1;
}

static void on_step(struct check_pod *pod)
{
    rp_time_ns now_ns = check_now(pod->checks);
    end_page(pod->checks);
    if (now_ns >= pod->process.window_end_ns) {
        check_window(pod);
        pod->process.window_end_ns = now_ns + RP_NS_PER_S;
    }
    /* While the scenario places its initial files, disk calls take no time, so steps have no rate. */
    pod->process.step_count += !sim_store_is_instant(sim_pod_store(pod->pod));
}

/* Each entry is offered once by the walk. A full queue takes an entry later: then it is offered again
 * after a pause, and with it the rest of its page at most. */
static void on_walk_end(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    const struct budget *budget = pod->process_state[CHECK_BUDGET];
    rp_time_ns took_ns = check_clock(pod) - budget->walk_began_ns;
    uint64_t pauses = took_ns / RP_WALK_PAUSE_NS;
    uint64_t bound = budget->walk_entries + budget->walk_registered +
                     pauses * check_traits(pod)->limits.page_size;
    sim_reach_checked(pod->checks->reach, SIM_PROP_STEP_BUDGET);
    if (budget->walk_offered > bound) {
        check_violate(
            pod, SIM_PROP_STEP_BUDGET, "walk",
            "catch-up queued %llu files for a manifest of %llu entries; the limit is %llu",
            (unsigned long long)budget->walk_offered, (unsigned long long)budget->walk_entries,
            (unsigned long long)bound);
    }
    check_pages(pod);
}

static void on_walk_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    struct budget *budget = pod->process_state[CHECK_BUDGET];
    budget->walk_entries = seen->value2;
    budget->walk_offered = budget->walk_registered = 0;
    budget->walk_began_ns = check_clock(pod);
    begin_page(pod);
}

static void on_announced(struct check_pod *pod, const struct rp_observation *seen)
{
    struct budget *budget = pod->process_state[CHECK_BUDGET];
    if (seen->value2 != RP_ANNOUNCE_WALK) {
        return;
    }
    end_page(pod->checks);
    budget->walk_offered += 1;
    if (budget->walk_offered % check_traits(pod)->limits.page_size == 0) {
        begin_page(pod);
    }
}

static void on_registered(struct check_pod *pod, const struct rp_observation *seen)
{
    struct budget *budget = pod->process_state[CHECK_BUDGET];
    (void)seen;
    budget->walk_registered += 1;
}

const struct checker checker_budget = {
    .process_bytes = sizeof(struct budget),
    .cluster_bytes = sizeof(struct page_turn),
    .on[RP_SEE_WALK_BEGIN] = on_walk_begin,
    .on[RP_SEE_ANNOUNCED] = on_announced,
    .on[RP_SEE_FILE_REGISTERED] = on_registered,
    .on[RP_SEE_FILE_WAITS] = on_registered,
    .on[RP_SEE_WALK_END] = on_walk_end,
    .step = on_step,
    .call_begins = on_call_begins,
};
