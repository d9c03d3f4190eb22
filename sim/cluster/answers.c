#include "sim/cluster/answers.h"

#include "sim/base/memory.h"
#include "sim/cluster/reads.h"
#include "sim/cluster/world_state.h"

struct change {
    struct sim_pod *pod;
    struct rp_view path;
};

struct deadline {
    struct sim_rows *rows;
    rp_time_ns at_ns;
};

struct sim_answers {
    struct sim_world *world;
    const struct rp_alloc *alloc;
    struct sim_rows **slots; /* all rows that were seen, by `slot` - 1 */
    size_t slot_count, slot_max;
    struct change *changes; /* since the last update */
    size_t change_count, change_max;
    /* The ends of tolerances, in order. Those before `next` have passed. */
    struct deadline *deadlines;
    size_t next, deadline_count, deadline_max;
    struct sim_rows **stranded; /* rows whose tolerance starts again when their pod does */
    size_t stranded_count, stranded_max;
};

static bool has_rows_on_disk(const struct sim_pod *pod, const struct sim_rows *rows)
{
    for (size_t row = rows->holder_count; row-- > 0;) { /* The newest is the most likely. */
        const struct sim_version *holder = rows->holders[row];
        if (sim_store_verify(pod->store, holder->path, holder->key, holder->length_bytes)) {
            return true;
        }
    }
    return false;
}

/* Returns true if a disk has the rows, ignoring the pods that are down after a crash at or before `crashed_by_ns`. */
static bool is_on_any_disk(const struct sim_world *world, const struct sim_rows *rows,
                           rp_time_ns crashed_by_ns)
{
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        if ((pod->crashed_ns == 0 || pod->crashed_ns > crashed_by_ns) &&
            has_rows_on_disk(pod, rows)) {
            return true;
        }
    }
    return false;
}

/* Returns true if the rows had no time to be copied, and wait on the disk of a crashed pod. */
static bool is_stranded(const struct sim_world *world, const struct sim_rows *rows)
{
    return !is_on_any_disk(world, rows, rows->promised_ns + world->spec.lag_tolerance_ns) &&
           is_on_any_disk(world, rows, 0);
}

static bool is_scanned(const struct sim_pod *pod)
{
    return (pod->node != NULL || pod->process != NULL) && pod->answers.life == pod->life;
}

/* Adds the rows to the pod's counts, or with a `sign` of -1 takes them out. */
static void tally(struct sim_pod_answers *counts, const struct sim_rows *rows, int sign)
{
    uint8_t read_count = rows->slot < counts->slot_max ? counts->read_counts[rows->slot] : 0;
    counts->missing_count += (uint64_t)(sign * (rows->demand == SIM_ROWS_DUE && read_count == 0));
    counts->doubled_count += (uint64_t)(sign * (rows->demand != SIM_ROWS_EXEMPT && read_count > 1));
}

static void count_reads(struct sim_answers *answers, struct sim_pod *pod, struct sim_rows *rows)
{
    struct sim_pod_answers *counts = &pod->answers;
    size_t read_count = sim_pod_read_count(pod, rows);
    counts->read_counts = sim_dense_reserve(answers->alloc, counts->read_counts, &counts->slot_max,
                                            rows->slot + 1, 1);
    counts->read_counts[rows->slot] = read_count < 2 ? (uint8_t)read_count : 2;
    tally(counts, rows, 1);
}

static void update_demand(struct sim_answers *answers, struct sim_rows *rows)
{
    struct sim_world *world = answers->world;
    if (rows->slot == 0) {
        *SIM_APPEND_IN(answers->alloc, answers->slots, answers->slot_count, answers->slot_max) =
            rows;
        rows->slot = answers->slot_count;
    }
    /* Rows that are never registered have a measure of their own. Here they would hide all other missing rows. */
    enum sim_rows_demand demand =
        rows->is_overdue && rows->is_committed ? SIM_ROWS_DUE : SIM_ROWS_FRESH;
    if (rows->promised_ns == 0 || rows->is_deleted || rows->is_undone || rows->is_untraceable ||
        !is_on_any_disk(world, rows, 0)) {
        demand = SIM_ROWS_EXEMPT;
    }
    const struct sim_rows before = *rows;
    rows->demand = demand;
    for (size_t index = 0; demand != before.demand && index < world->pod_count; index += 1) {
        tally(&world->pods[index]->answers, &before, -1);
        tally(&world->pods[index]->answers, rows, 1);
    }
}

static void apply_change(struct sim_answers *answers, const struct change *change)
{
    const struct sim_version *version = NULL;
    while ((version = sim_truth_older(answers->world->truth, change->path, version)) != NULL) {
        for (size_t part = 0; part < version->part_count; part += 1) {
            update_demand(answers, version->parts[part]);
            if (change->pod != NULL && is_scanned(change->pod)) {
                tally(&change->pod->answers, version->parts[part], -1);
                count_reads(answers, change->pod, version->parts[part]);
            }
        }
    }
}

static void start_tolerance(struct sim_answers *answers, struct sim_rows *rows, rp_time_ns from_ns)
{
    *SIM_APPEND_IN(answers->alloc, answers->deadlines, answers->deadline_count,
                   answers->deadline_max) =
        (struct deadline){rows, from_ns + answers->world->spec.lag_tolerance_ns};
}

void sim_answers_promised(struct sim_answers *answers, struct sim_rows *rows)
{
    if (rows->promised_ns < answers->world->run->zero_ns) {
        rows->is_overdue = true; /* The cluster began with these rows. */
    } else {
        start_tolerance(answers, rows, rows->promised_ns);
    }
    update_demand(answers, rows);
}

struct sim_answers *sim_answers_new(struct sim_world *world)
{
    struct sim_answers *answers = sim_world_hold(world, sizeof *answers);
    answers->world = world;
    answers->alloc = &world->held.alloc;
    const struct sim_version *version;
    for (size_t cursor = 0; (version = sim_truth_next_version(world->truth, &cursor)) != NULL;) {
        if (version->source_count == 0 && version->parts[0]->promised_ns != 0) {
            sim_answers_promised(answers, version->parts[0]);
        } else if (version->source_count == 0) {
            update_demand(answers, version->parts[0]);
        }
    }
    return answers;
}

void sim_answers_changed(struct sim_answers *answers, struct sim_pod *pod, struct rp_view path)
{
    *SIM_APPEND_IN(answers->alloc, answers->changes, answers->change_count, answers->change_max) =
        (struct change){pod, path};
}

rp_time_ns sim_answers_update(struct sim_answers *answers, rp_time_ns now_ns)
{
    for (size_t row = 0; row < answers->change_count; row += 1) {
        const struct change *change = &answers->changes[row];
        if (row == 0 || change->pod != change[-1].pod ||
            change->path.bytes != change[-1].path.bytes) {
            apply_change(answers, change);
        }
    }
    answers->change_count = 0;
    for (size_t row = answers->stranded_count; row-- > 0;) {
        if (!is_stranded(answers->world, answers->stranded[row])) {
            start_tolerance(answers, answers->stranded[row], now_ns);
            answers->stranded[row] = answers->stranded[--answers->stranded_count];
        }
    }
    for (; answers->next < answers->deadline_count; answers->next += 1) {
        const struct deadline *deadline = &answers->deadlines[answers->next];
        if (deadline->at_ns > now_ns) {
            return deadline->at_ns;
        }
        if (is_stranded(answers->world, deadline->rows)) {
            *SIM_APPEND_IN(answers->alloc, answers->stranded, answers->stranded_count,
                           answers->stranded_max) = deadline->rows;
        } else {
            deadline->rows->is_overdue = true;
            update_demand(answers, deadline->rows);
        }
    }
    return RP_TIME_NEVER;
}

const struct sim_pod_answers *sim_answers_of(struct sim_answers *answers, struct sim_pod *pod)
{
    if (!is_scanned(pod)) {
        const struct rp_manifest *manifest = pod->node == NULL ? NULL : rp_node_manifest(pod->node);
        pod->answers.follows_manifest = manifest != NULL && rp_manifest_knows_merges(manifest);
        pod->answers.life = pod->life;
        pod->answers.missing_count = pod->answers.doubled_count = 0;
        for (size_t row = 0; row < answers->slot_count; row += 1) {
            count_reads(answers, pod, answers->slots[row]);
        }
    }
    return &pod->answers;
}
