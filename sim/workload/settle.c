#include "sim/workload/settle.h"

#include <stdio.h>

#include "sim/base/builder.h"
#include "sim/truth/recover.h"
#include "sim/cluster/world_state.h"
#include "sim/workload/clients.h"
#include "sim/workload/workload.h"

/* Files that are newer than the wait are looked through this often: there may be many. */
#define LOOK_INTERVAL_NS (50 * RP_NS_PER_MS)

struct sim_settling {
    struct sim_world *world;
    size_t version_count; /* flushed when the wait began */
    rp_time_ns looked_ns;
    rp_time_ns unsettled_ns; /* when the cluster was last found unsettled */
    /* The pod and the file that prolonged the wait at the last look. The next look starts with them. */
    size_t pod_cursor, file_cursor;
    rp_time_ns mark_ns;    /* all that was flushed before the wait is committed; 0: not yet known */
    size_t pod_count;      /* when it began: younger ones have registered nothing before */
    bool has_registered[]; /* by place: this pod's registrar was idle since */
};

/* ---- All of it ------------------------------------------------------------------------------- */

/* A pod that is cut off from all the others cannot have what they have, and is not waited for. */
static bool is_counted(const struct sim_pod *pod)
{
    return pod->state != SIM_POD_DOWN && !pod->is_frozen && !sim_world_is_outside(pod->world, pod);
}

/* With replication off a node fetches nothing: only its own work is waited for. */
static bool lacks_any(const struct sim_pod *pod)
{
    return sim_pod_config(pod)->is_replication_enabled &&
           sim_truth_lacks_any(pod->world->truth, pod);
}

static bool has_all(const struct sim_pod *pod)
{
    return (pod->state == SIM_POD_UP && !lacks_any(pod)) || !is_counted(pod);
}

static bool is_idle(const struct sim_pod *pod)
{
    return pod->node != NULL ? rp_node_is_idle(pod->node) : sim_pod_looks_idle(pod);
}

bool sim_pod_looks_idle(const struct sim_pod *pod)
{
    const struct sim_report *report = pod->report;
    return report != NULL && !report->is_busy && !sim_workload_has_registrations(pod);
}

static bool pod_is_settled(const struct sim_pod *pod)
{
    return has_all(pod) && (!is_counted(pod) || is_idle(pod));
}

/* Asked at every instant that a story waits: what one number tells comes before any node is asked. */
static bool is_at_rest(struct sim_world *world)
{
    for (size_t index = 0; index < world->pod_count; index += 1) {
        if (!has_all(world->pods[index])) {
            return false;
        }
    }
    for (size_t index = 0; index < world->pod_count; index += 1) {
        if (!pod_is_settled(world->pods[index])) {
            return false;
        }
    }
    return true;
}

/* ---- Under load ------------------------------------------------------------------------------ */

/* A registrar that has been idle has registered what it had before. */
static bool has_all_registered(struct sim_settling *settling)
{
    bool is_all = true;
    for (size_t index = 0; index < settling->pod_count; index += 1) {
        bool *is_done = &settling->has_registered[index];
        *is_done = *is_done || !sim_workload_has_registrations(settling->world->pods[index]);
        is_all = is_all && *is_done;
    }
    return is_all;
}

static bool has_all_before(struct sim_settling *settling, const struct sim_pod *pod)
{
    return !is_counted(pod) ||
           (pod->state == SIM_POD_UP &&
            (!lacks_any(pod) ||
             !sim_truth_lacks_before(settling->world->truth, pod, settling->mark_ns,
                                     &settling->file_cursor)));
}

/* While files keep coming, the newest is always on its way to somebody: everybody has to have what there was
 * when the wait began. */
static bool has_caught_up(struct sim_settling *settling)
{
    struct sim_world *world = settling->world;
    rp_time_ns now_ns = sim_world_true_now(world); /* as commits are stamped */
    /* Rescans over assumed files can be so long that the nodes are never idle together. */
    if (sim_truth_version_count(world->truth) == settling->version_count &&
        world->assumed_files.interval_ns == 0) {
        return false; /* no load: what is not at rest is not settled */
    }
    if (settling->mark_ns == 0 && has_all_registered(settling)) {
        settling->mark_ns = now_ns;
    }
    if (settling->mark_ns == 0 || now_ns < settling->looked_ns + LOOK_INTERVAL_NS) {
        return false;
    }
    settling->looked_ns = now_ns;
    for (size_t step = 0; step < world->pod_count; step += 1) {
        const size_t index = (settling->pod_cursor + step) % world->pod_count;
        if (!has_all_before(settling, world->pods[index])) {
            settling->pod_cursor = index;
            return false;
        }
    }
    return true;
}

/* Real processes are polled at different moments, so they must look idle for several rounds of polls. */
static bool has_stayed_at_rest(struct sim_settling *settling)
{
    struct sim_world *world = settling->world;
    if (!is_at_rest(world)) {
        settling->unsettled_ns = sim_world_true_now(world);
        return false;
    }
    if (world->run->live == NULL) {
        return true;
    }
    if (sim_world_true_now(world) < settling->unsettled_ns + 4 * SIM_REPORT_INTERVAL_NS) {
        return false;
    }
    world->run->live->refresh(world); /* Idle processes are polled less often. */
    return is_at_rest(world);
}

bool sim_settling_is_over(struct sim_settling *settling)
{
    return settling->world->deletion_count == 0 && !sim_clients_await_last_flush(settling->world) &&
           (has_stayed_at_rest(settling) || has_caught_up(settling));
}

/* ---- Birth and death ------------------------------------------------------------------------- */

struct sim_settling *sim_settling_new(struct sim_world *world)
{
    struct sim_settling *settling =
        sim_world_hold(world, sizeof *settling + world->pod_count * sizeof(bool));
    settling->world = world;
    settling->version_count = sim_truth_version_count(world->truth);
    settling->pod_count = world->pod_count;
    settling->unsettled_ns = sim_world_true_now(world);
    for (size_t index = 0; index < world->pod_count; index += 1) {
        if (world->pods[index]->is_damaged_unseen) {
            sim_pod_scrub(world->pods[index]);
        }
    }
    return settling;
}

void sim_settling_free(struct sim_settling *settling)
{
    sim_world_let_go(settling->world, settling);
}

/* ---- What is missing ------------------------------------------------------------------------- */

#define ONE_NODE_BYTES_MAX 319
#define NODES_MAX          50

static void add_missing(struct sim_builder *text, struct sim_pod *pod)
{
    static const char *const HOLDERS[] = {[SIM_RECOVER_FILE_HELD] = "",
                                          [SIM_RECOVER_FILE_DOWN] = ": no running node has it",
                                          [SIM_RECOVER_FILE_LOST] = ": no node has it"};
    const struct sim_truth_file *file;
    size_t count = 0, place = 0;
    sim_builder_format(text, "%llu missing", (unsigned long long)pod->missing_count);
    for (; count < 3 && (file = sim_truth_next_missing(pod->world->truth, pod, &place)) != NULL;
         count += 1) {
        sim_builder_format(text, "%s%.*s%s", count == 0 ? " (" : ", ", (int)file->path.length_bytes,
                           (const char *)file->path.bytes,
                           HOLDERS[sim_recover_file(pod->world, file)]);
    }
    sim_builder_text(text, count == 0 ? "" : ")");
    if (pod->is_damaged_unseen) {
        sim_builder_text(text, " (damaged on disk, which its release detects only at startup)");
    }
}

/* A negative `length_max` means no limit. */
static void add_unsettled(json_t *fields, struct sim_pod *pod, int length_max)
{
    struct sim_pod *leader = sim_world_leader(pod->world);
    struct sim_builder text = {0};
    bool is_busy = false;
    sim_builder_format(&text, "%s: ", sim_pod_display_name(pod));
    if (pod->state != SIM_POD_UP) {
        sim_builder_text(&text, "not running");
    } else if (leader != NULL && !sim_world_can_talk(pod, leader)) {
        sim_builder_format(&text,
                           "differs from the leader, %s, in its secret, cluster name or MAC format",
                           sim_pod_display_name(leader));
    } else if (lacks_any(pod)) {
        add_missing(&text, pod);
    } else if (sim_workload_has_registrations(pod)) {
        sim_builder_format(&text, "files are waiting to be registered%s",
                           leader == NULL ? ", and there is no leader" : "");
    } else {
        sim_builder_text(&text, "has every file but is busy");
        is_busy = true;
    }
    sim_failure_add_missing(fields, "%.*s", length_max, text.bytes);
    sim_builder_clear(&text);
    if (is_busy && leader == NULL) {
        sim_failure_add_missing(fields, "there is no leader");
    }
}

void sim_unsettled_describe(struct sim_pod *pod, json_t *fields)
{
    add_unsettled(fields, pod, ONE_NODE_BYTES_MAX);
}

void sim_settling_describe(const struct sim_settling *settling, json_t *fields)
{
    struct sim_world *world = settling->world;
    for (size_t index = 0, count = 0; index < world->pod_count && count < NODES_MAX; index += 1) {
        if (!pod_is_settled(world->pods[index])) {
            add_unsettled(fields, world->pods[index], -1);
            count += 1;
        }
    }
}

/* ---- Deletions that are repeated ------------------------------------------------------------- */

#define AGAIN_NS RP_NS_PER_S

/* Held by the world until its last event. */
struct deletion {
    struct sim_world *world;
    const struct sim_truth_file *file;
    uint64_t lsn; /* of the version that was to go: a later one under that name stays */
};

static void propose_again(void *context, uint64_t argument)
{
    struct deletion *deletion = context;
    struct sim_world *world = deletion->world;
    const struct sim_truth_file *file = deletion->file;
    (void)argument;
    if (!file->is_registered || file->lsn != deletion->lsn ||
        world->run->phase == SIM_PHASE_CLOSING) {
        world->deletion_count -= 1;
        sim_world_let_go(world, deletion);
        return;
    }
    sim_workload_delete(world, file->path, rp_view_text("retention"), NULL);
    (void)sim_world_after(world, AGAIN_NS, SIM_EVENT_WORKLOAD, propose_again, deletion, 0);
}

void sim_retention_insist(struct sim_world *world, struct rp_view path)
{
    const struct sim_truth_file *file = sim_truth_file(world->truth, path);
    if (file != NULL && file->is_registered) {
        struct deletion *deletion = sim_world_hold(world, sizeof *deletion);
        *deletion = (struct deletion){world, file, file->lsn};
        world->deletion_count += 1;
        (void)sim_world_after(world, AGAIN_NS, SIM_EVENT_WORKLOAD, propose_again, deletion, 0);
    }
}
