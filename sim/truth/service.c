#include "sim/truth/service.h"

#include "sim/base/json_value.h"
#include "sim/base/memory.h"
#include "sim/truth/reads.h"
#include "sim/lag/timeline.h"
#include "sim/cluster/world_internal.h"

/* While two nodes have one pod name, after a forced deletion, the later state counts. */
enum pod_state { ABSENT, DOWN, UNREADY, REFUSING, ANSWERING, DOUBLED, MISSING };

struct sim_service_pod {
    const char *name, *controller; /* without a controller, the node's label and "" */
    const struct sim_pod *node;    /* the latest */
    enum pod_state state;          /* this and the two counts are those of the current sample */
    uint64_t missing_count, doubled_count;
    uint64_t wrong_bytes_max;
    bool is_queried; /* queries are meant for its latest node */
    struct sim_outage incomplete, missing, doubled;
    struct sim_lane lane;
};

struct deadline {
    struct sim_rows *rows;
    rp_time_ns at_ns;
};

struct sim_service {
    struct sim_world *world;
    const struct rp_alloc *alloc;
    rp_time_ns sample_at_ns; /* the instant after which the next sample is due */
    struct sim_service_pod **pods;
    size_t pod_count, pod_max;

    struct sim_rows **slots; /* all rows that were seen, by `slot` - 1 */
    size_t slot_count, slot_max;
    /* The ends of tolerances, in order. Those before `next_deadline` have passed. */
    struct deadline *deadlines;
    size_t next_deadline, deadline_count, deadline_max;
    struct sim_rows **stranded; /* rows whose tolerance starts again when their pod does */
    size_t stranded_count, stranded_max;
};

/* ---- Missing and doubled rows ----------------------------------------------------------------- */

/* A query costs as much as there are files (sim/workload/query.h), so the counts are incremental. A process is scanned
 * once, when its counts are first needed. After that only the rows of changed paths are counted again. */

/* Returns true if the rows had no time to be copied, and wait on the disk of a crashed pod. */
static bool is_stranded(const struct sim_world *world, const struct sim_rows *rows)
{
    return !sim_rows_are_on_any_disk(world, rows,
                                     rows->promised_ns + world->spec.lag_tolerance_ns) &&
           sim_rows_are_on_any_disk(world, rows, 0);
}

static bool is_scanned(const struct sim_pod *pod)
{
    return sim_pod_has_process(pod) && pod->answers.life == pod->life;
}

/* Adds the rows to the pod's counts, or with a `sign` of -1 takes them out. */
static void tally(struct sim_pod_answers *counts, const struct sim_rows *rows, int sign)
{
    const uint8_t answer = rows->slot < counts->slot_max ? counts->by_slot[rows->slot] : 0;
    const bool is_missing = rows->demand == SIM_ROWS_DUE && answer == SIM_ANSWER_MISSING;
    const bool is_doubled = rows->demand != SIM_ROWS_EXEMPT && answer == SIM_ANSWER_DOUBLED;
    counts->missing_count += (uint64_t)(sign * is_missing);
    counts->doubled_count += (uint64_t)(sign * is_doubled);
    if (is_missing || is_doubled) {
        counts->wrong_bytes += (uint64_t)(sign * (int64_t)rows->holders[0]->length_bytes);
    }
}

static void count_reads(struct sim_service *service, struct sim_pod *pod, struct sim_rows *rows)
{
    struct sim_pod_answers *counts = &pod->answers;
    counts->by_slot =
        sim_dense_reserve(service->alloc, counts->by_slot, &counts->slot_max, rows->slot + 1, 1);
    counts->by_slot[rows->slot] = (uint8_t)sim_ledger_answer(pod, rows);
    tally(counts, rows, 1);
}

static void update_demand(struct sim_service *service, struct sim_rows *rows)
{
    struct sim_world *world = service->world;
    if (rows->slot == 0) {
        *SIM_APPEND_IN(service->alloc, service->slots, service->slot_count, service->slot_max) =
            rows;
        rows->slot = service->slot_count;
    }
    /* Rows that are never registered have a measure of their own. Here they would hide all other missing rows. */
    enum sim_rows_demand demand =
        rows->is_overdue && rows->is_committed ? SIM_ROWS_DUE : SIM_ROWS_FRESH;
    if (rows->promised_ns == 0 || rows->is_deleted || rows->is_undone || rows->is_untraceable ||
        !sim_rows_are_on_any_disk(world, rows, 0)) {
        demand = SIM_ROWS_EXEMPT;
    }
    const struct sim_rows before = *rows;
    rows->demand = demand;
    for (size_t index = 0; demand != before.demand && index < world->pod_count; index += 1) {
        tally(&world->pods[index]->answers, &before, -1);
        tally(&world->pods[index]->answers, rows, 1);
    }
}

static void recount_rows(struct sim_service *service, struct sim_pod *pod, struct sim_rows *rows)
{
    update_demand(service, rows);
    if (pod != NULL && is_scanned(pod)) {
        tally(&pod->answers, rows, -1);
        count_reads(service, pod, rows);
    }
}

void sim_service_recount(struct sim_service *service, struct sim_pod *pod, struct rp_view path)
{
    const struct sim_version *version = NULL;
    while ((version = sim_truth_older(service->world->truth, path, version)) != NULL) {
        for (size_t part = 0; part < version->part_count; part += 1) {
            const struct sim_related_rows *related = version->parts[part]->related;
            recount_rows(service, pod, version->parts[part]);
            for (; related != NULL; related = related->next) {
                recount_rows(service, pod, related->rows);
            }
        }
    }
}

static void start_tolerance(struct sim_service *service, struct sim_rows *rows, rp_time_ns from_ns)
{
    *SIM_APPEND_IN(service->alloc, service->deadlines, service->deadline_count,
                   service->deadline_max) =
        (struct deadline){rows, from_ns + service->world->spec.lag_tolerance_ns};
}

/* Ends the tolerances that are over, and returns when the next one ends, or RP_TIME_NEVER. */
static rp_time_ns update_answers(struct sim_service *service, rp_time_ns now_ns)
{
    for (size_t row = service->stranded_count; row-- > 0;) {
        if (!is_stranded(service->world, service->stranded[row])) {
            start_tolerance(service, service->stranded[row], now_ns);
            service->stranded[row] = service->stranded[--service->stranded_count];
        }
    }
    for (; service->next_deadline < service->deadline_count; service->next_deadline += 1) {
        const struct deadline *deadline = &service->deadlines[service->next_deadline];
        if (deadline->at_ns > now_ns) {
            return deadline->at_ns;
        }
        if (is_stranded(service->world, deadline->rows)) {
            *SIM_APPEND_IN(service->alloc, service->stranded, service->stranded_count,
                           service->stranded_max) = deadline->rows;
        } else {
            deadline->rows->is_overdue = true;
            update_demand(service, deadline->rows);
        }
    }
    return RP_TIME_NEVER;
}

static const struct sim_pod_answers *answers_of(struct sim_service *service, struct sim_pod *pod)
{
    if (!is_scanned(pod)) {
        const struct rp_manifest *manifest = sim_pod_manifest(pod);
        pod->answers.follows_manifest = manifest != NULL && rp_manifest_knows_merges(manifest);
        pod->answers.life = pod->life;
        pod->answers.missing_count = pod->answers.doubled_count = pod->answers.wrong_bytes = 0;
        for (size_t row = 0; row < service->slot_count; row += 1) {
            count_reads(service, pod, service->slots[row]);
        }
    }
    return &pod->answers;
}

/* ---- Sampling --------------------------------------------------------------------------------- */

static void add_node(struct sim_service *service, struct sim_pod *node, const char *name,
                     const char *controller)
{
    size_t index = 0;
    /* A pod may get the name that another node had as its id, before a controller adopted both. */
    while (index < service->pod_count &&
           (strcmp(service->pods[index]->name, name) != 0 ||
            strcmp(service->pods[index]->controller, controller) != 0)) {
        index += 1;
    }
    if (index == service->pod_count) {
        *SIM_APPEND_IN(service->alloc, service->pods, service->pod_count, service->pod_max) =
            sim_world_hold(service->world, sizeof(struct sim_service_pod));
        service->pods[index]->name = name;
        service->pods[index]->controller = controller;
    }
    service->pods[index]->node = node;
    node->service_pod = service->pods[index];
}

static bool has_controller(const struct sim_service_pod *pod)
{
    return pod->controller[0] != '\0';
}

bool sim_service_is_routed_to(const struct sim_pod *node)
{
    return sim_pod_is_in_service(node) || (node->keeper == NULL && node->state == SIM_POD_UP &&
                                           node->life == node->final_service_life);
}

static enum pod_state state_of(const struct sim_pod *node)
{
    /* The final checks take the nodes away from their kubelets. */
    const bool has_left_pod = node->keeper == NULL && sim_service_pod_name(node) != NULL &&
                              node->world->run->phase == SIM_PHASE_STORY;
    if (has_left_pod || node->is_gone) {
        return ABSENT;
    }
    if (!sim_pod_has_process(node)) {
        return DOWN;
    }
    if (!sim_service_is_routed_to(node) || node->is_frozen) {
        return UNREADY;
    }
    return sim_pod_is_query_gated(node) ? REFUSING : ANSWERING;
}

/* Adds the node to the sample of its pod. */
static void sample_node(struct sim_service *service, struct sim_pod *node)
{
    struct sim_service_pod *pod = node->service_pod;
    enum pod_state state = state_of(node);
    const bool is_queried = sim_service_is_queried(node);
    pod->is_queried = node == pod->node ? is_queried : pod->is_queried;
    if (state == ANSWERING && (is_queried || strcmp(node->role, "compactor") != 0)) {
        const struct sim_pod_answers *counts = answers_of(service, node);
        pod->missing_count += counts->missing_count;
        pod->doubled_count += counts->doubled_count;
        if (counts->wrong_bytes > pod->wrong_bytes_max) {
            pod->wrong_bytes_max = counts->wrong_bytes;
        }
        state = counts->missing_count != 0 ? MISSING : counts->doubled_count != 0 ? DOUBLED : state;
    }
    pod->state = state > pod->state ? state : pod->state;
}

/* Records the pod's sample and clears it. Returns the number of files that queries missed or read twice. */
static uint64_t record_pod(struct sim_service_pod *pod, rp_time_ns now_ns)
{
    static const char *const NAMES[] = {NULL,        "down",    "unready", "refusing",
                                        "answering", "doubled", "missing"};
    const uint64_t wrong_count = pod->missing_count + pod->doubled_count;
    sim_outage_record(&pod->missing, pod->missing_count, now_ns);
    sim_outage_record(&pod->doubled, pod->doubled_count, now_ns);
    sim_outage_record(&pod->incomplete, wrong_count, now_ns);
    sim_lane_extend(&pod->lane, (struct sim_span){now_ns, NAMES[pod->state],
                                                  pod->state == ANSWERING ? 0 : (int)pod->state});
    pod->state = ABSENT;
    pod->missing_count = pod->doubled_count = 0;
    return pod->is_queried ? wrong_count : 0;
}

static void sample(struct sim_service *service, rp_time_ns true_ns)
{
    struct sim_world *world = service->world;
    const rp_time_ns now_ns = true_ns - world->run->zero_ns;
    uint64_t wrong_count = 0;
    if (sim_service_has_clients(world)) {
        for (size_t index = 0; index < world->pod_count; index += 1) {
            struct sim_pod *node = world->pods[index];
            if (node->service_pod == NULL && node->keeper == NULL && !node->is_gone) {
                add_node(service, node, node->label, "");
            }
        }
    }
    service->sample_at_ns = update_answers(service, true_ns);
    for (size_t index = 0; index < world->pod_count; index += 1) {
        if (world->pods[index]->service_pod != NULL) {
            sample_node(service, world->pods[index]);
        }
    }
    for (size_t index = 0; index < service->pod_count; index += 1) {
        wrong_count += record_pod(service->pods[index], now_ns);
    }
    sim_outage_record(&world->outages[SIM_MEASURE_INCOMPLETE], wrong_count, now_ns);
}

void sim_service_advance(struct sim_service *service, rp_time_ns now_ns)
{
    while (service->sample_at_ns < now_ns) {
        sample(service, service->sample_at_ns);
    }
}

/* ---- Changes ---------------------------------------------------------------------------------- */

void sim_service_changed(struct sim_world *world)
{
    world->sample_at_ns = sim_world_true_now(world);
    if (world->service != NULL) {
        world->service->sample_at_ns = sim_world_true_now(world);
    }
}

void sim_service_rows_changed(struct sim_service *service)
{
    service->sample_at_ns = sim_world_true_now(service->world);
}

bool sim_service_has_clients(const struct sim_world *world)
{
    return world->clients_view.queries != NULL;
}

/* Without clients there is one set, whose queries are meant for all nodes but compactors. */
static bool is_queried_by(size_t set_index, const struct sim_pod *node)
{
    const struct sim_service_clients *clients = &node->world->clients_view;
    return clients->queries != NULL ? clients->queries(clients->context, set_index, node)
                                    : strcmp(node->role, "compactor") != 0;
}

static size_t set_count(const struct sim_world *world)
{
    return sim_service_has_clients(world) ? world->clients_view.set_count : 1;
}

bool sim_service_is_queried(const struct sim_pod *node)
{
    size_t set_index = 0;
    while (set_index < set_count(node->world) && !is_queried_by(set_index, node)) {
        set_index += 1;
    }
    return set_index < set_count(node->world);
}

bool sim_service_is_ready_endpoint(const struct sim_pod *node)
{
    return sim_service_is_routed_to(node) && !node->is_in_pre_stop;
}

static bool has_ready_endpoint(const struct sim_world *world, size_t set_index)
{
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *node = world->pods[index];
        const bool is_pod = node->keeper != NULL || sim_service_has_clients(world);
        if (is_pod && is_queried_by(set_index, node) && sim_service_is_ready_endpoint(node)) {
            return true;
        }
    }
    return false;
}

bool sim_service_queries_fall_back_to(const struct sim_pod *node)
{
    for (size_t index = 0; node->is_in_pre_stop && index < set_count(node->world); index += 1) {
        if (is_queried_by(index, node) && !has_ready_endpoint(node->world, index)) {
            return true;
        }
    }
    return false;
}

static bool is_set_answered(const struct sim_world *world, size_t set_index)
{
    const bool is_of_pods = world->service != NULL && !sim_service_has_clients(world);
    bool has_reader = false, has_other_answer = false;
    for (size_t index = world->pod_count; index-- > 0;) {
        const struct sim_pod *node = world->pods[index];
        if ((is_of_pods && node->service_pod == NULL) || !is_queried_by(set_index, node)) {
            continue;
        }
        const bool is_reader = strcmp(node->role, "reader") == 0;
        const bool is_bypassed = node->is_in_pre_stop && has_ready_endpoint(world, set_index);
        const bool is_answering = state_of(node) == ANSWERING && !is_bypassed;
        if (is_reader && is_answering) {
            return true;
        }
        has_reader |= is_reader;
        has_other_answer |= is_answering;
    }
    return has_other_answer && !has_reader;
}

bool sim_service_is_answering(const struct sim_world *world)
{
    size_t set_index = 0;
    while (set_index < set_count(world) && is_set_answered(world, set_index)) {
        set_index += 1;
    }
    return set_index == set_count(world);
}

bool sim_service_has_dead_endpoint(const struct sim_world *world)
{
    const struct sim_service_clients *clients = &world->clients_view;
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *node = world->pods[index];
        if (state_of(node) == ABSENT || !sim_service_is_routed_to(node) ||
            sim_pod_answers_queries(node)) {
            continue;
        }
        /* The query gate lets writes pass. */
        const bool takes_writes =
            sim_pod_has_process(node) && !node->is_frozen && !node->is_http_closed;
        if (sim_service_is_queried(node) || (!takes_writes && sim_service_has_clients(world) &&
                                             clients->writes(clients->context, node))) {
            return true;
        }
    }
    return false;
}

void sim_service_promised(struct sim_world *world, struct sim_rows *rows)
{
    if (world->service == NULL) {
        return;
    }
    if (rows->promised_ns < world->run->zero_ns) {
        rows->is_overdue = true; /* The cluster began with these rows. */
    } else {
        start_tolerance(world->service, rows, rows->promised_ns);
    }
    update_demand(world->service, rows);
    world->service->sample_at_ns = sim_world_true_now(world);
}

static void begin_measuring(struct sim_world *world)
{
    world->service = sim_world_hold(world, sizeof *world->service);
    world->service->world = world;
    world->service->alloc = &world->held.alloc;
    /* Discard the time before the first controller or client, in which the cluster may have had no nodes. */
    world->outages[SIM_MEASURE_NO_LEADER] = (struct sim_outage){0};
    if (world->kubernetes != NULL) {
        world->outages[SIM_MEASURE_NO_READER] = (struct sim_outage){0};
    }
    const struct sim_version *version;
    for (size_t cursor = 0; (version = sim_truth_next_version(world->truth, &cursor)) != NULL;) {
        if (version->source_count == 0 && version->parts[0]->promised_ns != 0) {
            sim_service_promised(world, version->parts[0]);
        } else if (version->source_count == 0) {
            update_demand(world->service, version->parts[0]);
        }
    }
}

void sim_service_name_pod(struct sim_pod *node, const char *name, const char *controller)
{
    struct sim_world *world = node->world;
    if (!sim_world_is_first(world) || world->run->phase != SIM_PHASE_STORY ||
        world->run->result.service != NULL) {
        return;
    }
    if (world->service == NULL) {
        begin_measuring(world);
    }
    add_node(world->service, node, name, controller);
    sim_service_changed(world);
}

void sim_service_set_clients(struct sim_world *world, const struct sim_service_clients *clients)
{
    RP_ASSERT(clients->set_count > 0);
    RP_ASSERT(clients->queries != NULL);
    RP_ASSERT(clients->accepts_writes != NULL);
    RP_ASSERT(clients->writes != NULL);
    world->clients_view = *clients;
    if (world->service == NULL && world->run->result.service == NULL) {
        begin_measuring(world);
    }
    sim_service_changed(world);
}

const char *sim_service_pod_name(const struct sim_pod *node)
{
    return node == NULL || node->service_pod == NULL || !has_controller(node->service_pod)
               ? NULL
               : node->service_pod->name;
}

/* ---- The result ------------------------------------------------------------------------------- */

static double seconds(rp_time_ns time_ns)
{
    return (double)time_ns / 1e9;
}

static json_t *files_json(struct sim_outage outage, rp_time_ns end_ns)
{
    sim_outage_record(&outage, 0, end_ns);
    return json_pack("{sf so}", "seconds", seconds(outage.total_ns), "files_max",
                     sim_json_count(outage.file_count_max));
}

static json_t *pod_json(const struct sim_service_pod *pod, rp_time_ns end_ns)
{
    return json_pack("{so so so so sf so so so so}", "name", sim_json_text(pod->name), "controller",
                     sim_json_text(pod->controller), "role", sim_json_text(pod->node->role), "node",
                     sim_json_text(pod->node->label), "incomplete_s",
                     seconds(pod->incomplete.total_ns), "missing", files_json(pod->missing, end_ns),
                     "doubled", files_json(pod->doubled, end_ns), "wrong_bytes_max",
                     sim_json_count(pod->wrong_bytes_max), "lane",
                     sim_lane_json(&pod->lane, "state", end_ns));
}

json_t *sim_service_names(const struct sim_world *world)
{
    json_t *names = json_object();
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *node = world->pods[index];
        if (sim_service_pod_name(node) != NULL) {
            json_object_set_new(names, node->label, sim_json_text(sim_service_pod_name(node)));
        }
    }
    return names;
}

void sim_service_end(struct sim_world *world)
{
    struct sim_service *service = world->service;
    if (service == NULL) {
        return;
    }
    const rp_time_ns end_ns = sim_world_now(world);
    json_t *pods = json_array();
    json_t *incomplete = sim_outage_json(world->outages[SIM_MEASURE_INCOMPLETE], end_ns);
    const char *worst = NULL;
    rp_time_ns worst_ns = 0;
    for (size_t index = 0; index < service->pod_count; index += 1) {
        struct sim_service_pod *pod = service->pods[index];
        sim_outage_record(&pod->incomplete, 0, end_ns);
        if (pod->is_queried && pod->incomplete.total_ns > worst_ns) {
            worst = pod->name;
            worst_ns = pod->incomplete.total_ns;
        }
        json_t *row = pod_json(pod, end_ns);
        if (sim_service_has_clients(world)) {
            json_object_set_new(row, "queried", json_boolean(pod->is_queried));
        }
        json_array_append_new(pods, row);
    }
    json_object_set_new(incomplete, "pod", sim_json_text(worst));
    world->run->result.service =
        json_pack("{sf so so so}", "lag_tolerance_s", seconds(world->spec.lag_tolerance_ns),
                  "incomplete", incomplete, "pods", pods, "names", sim_service_names(world));
    for (size_t index = 0; index < world->pod_count; index += 1) {
        struct sim_pod *node = world->pods[index];
        const bool is_ready = sim_pod_has_process(node) && sim_pod_is_in_service(node);
        world->run->result.unready_count += node->service_pod != NULL && !is_ready &&
                                            !node->is_draining && state_of(node) != ABSENT;
        node->final_service_life = node->keeper != NULL && node->is_in_service ? node->life : 0;
    }
}
