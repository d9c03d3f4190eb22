#include <stdlib.h>

#include "protocol/replication/fetch_client.h"
#include "sim/lag/usage_internal.h"

#define FIRST_INTERVAL_NS (50 * RP_NS_PER_MS)
/* Samples are this much rarer without a backlog, so that a long idle time does not displace those of the load. */
#define IDLE_FACTOR  32
#define DRAIN_FACTOR 64

static rp_time_ns now_ns(const struct sim_usage *usage)
{
    return sim_event_queue_now(usage->meters->queue);
}

static struct sim_meter *add_amount(struct sim_usage *usage, struct rp_view name)
{
    return sim_meters_add(usage->meters, SIM_METER_AMOUNT, name, 0);
}

struct sim_usage *sim_usage_new(const struct rp_alloc *alloc, struct sim_meters *meters)
{
    struct sim_usage *usage = sim_allocate(alloc, sizeof *usage);
    usage->alloc = alloc;
    usage->meters = meters;
    usage->interval_ns = FIRST_INTERVAL_NS;
    usage->needed = add_amount(usage, rp_view_text("needed"));
    usage->copied = add_amount(usage, rp_view_text("copied"));
    usage->backlog_bytes = add_amount(usage, rp_view_text("backlog"));
    usage->backlog_copies = add_amount(usage, rp_view_text("backlog_copies"));
    usage->uncommitted = add_amount(usage, rp_view_text("uncommitted"));
    rp_table_init(&usage->nodes_by_label, alloc);
    usage->refused = add_amount(usage, rp_view_text("refused"));
    usage->faulty = add_amount(usage, rp_view_text("faulty"));
    usage->running = add_amount(usage, rp_view_text("running"));
    return usage;
}

void sim_usage_free(struct sim_usage *usage)
{
    if (usage == NULL) {
        return;
    }
    size_t cursor = 0;
    for (struct usage_node *node; (node = sim_dense_next(&usage->nodes, &cursor)) != NULL;) {
        free(node->pulls.items);
        free(node->peers.items);
    }
    for (size_t index = 0; index < usage->sample_count; index += 1) {
        free(usage->samples[index].readings);
    }
    free(usage->windows.items);
    free(usage->offers.items);
    free(usage->work.items);
    free(usage->stops.items);
    rp_table_clear(&usage->nodes_by_label);
    rp_release(usage->alloc, (void *)usage->nodes.items);
    rp_release(usage->alloc, usage);
}

/* ---- Samples ---------------------------------------------------------------------------------- */

/* Keeps the first and the last sample. */
static void drop_every_second_sample(struct sim_usage *usage)
{
    RP_ASSERT(usage->sample_count % 2 == 1);
    for (size_t index = 2; index < usage->sample_count; index += 2) {
        free(usage->samples[index - 1].readings);
        usage->samples[index / 2] = usage->samples[index];
    }
    usage->sample_count = usage->sample_count / 2 + 1;
    usage->interval_ns *= 2;
}

static void take_sample(struct sim_usage *usage)
{
    const size_t count = usage->meters->all.count;
    struct usage_sample *sample = &usage->samples[usage->sample_count++];
    *sample = (struct usage_sample){now_ns(usage), count, sim_calloc(count, sizeof(double))};
    for (size_t index = 0; index < count; index += 1) {
        sample->readings[index] = sim_meter_read(usage->meters->all.items[index], sample->at_ns);
    }
    usage->is_active = usage->backlog.copy_count + usage->backlog.uncommitted_count > 0;
    if (usage->sample_count > USAGE_SAMPLE_COUNT_MAX) {
        drop_every_second_sample(usage);
    }
}

/* Samples also become rarer as the last offered file recedes, so that a long drain does not displace those of the load. */
static rp_time_ns sample_interval_ns(const struct sim_usage *usage)
{
    const struct usage_times *offers = &usage->offers;
    const rp_time_ns usual_ns = usage->interval_ns * (usage->is_active ? 1 : IDLE_FACTOR);
    const rp_time_ns drain_ns =
        offers->count == 0 || usage->backlog.is_recovering ||
                usage->backlog.copy_count + usage->backlog.uncommitted_count == 0
            ? 0
            : now_ns(usage) - offers->items[offers->count - 1];
    return drain_ns / DRAIN_FACTOR > usual_ns ? drain_ns / DRAIN_FACTOR : usual_ns;
}

bool sim_usage_advance(struct sim_usage *usage)
{
    const rp_time_ns since_ns =
        usage->is_recording ? now_ns(usage) - usage->samples[usage->sample_count - 1].at_ns : 0;
    const bool is_due = since_ns >= usage->interval_ns && since_ns >= sample_interval_ns(usage);
    if (is_due) {
        take_sample(usage);
    }
    return is_due;
}

void sim_usage_set_faulty(struct sim_usage *usage, bool is_faulty)
{
    sim_meter_set(usage->faulty, is_faulty);
}

/* Ends an idle period with a sample, before the change that follows. */
static void wake(struct sim_usage *usage)
{
    usage->is_active = true;
    (void)sim_usage_advance(usage);
    usage->is_active = true;
}

void sim_usage_begin(struct sim_usage *usage, const struct sim_usage_hardware *hardware)
{
    RP_ASSERT(usage->sample_count == 0);
    usage->hardware = *hardware;
    usage->is_recording = true;
    take_sample(usage);
    sim_usage_window_begins(usage, "");
}

void sim_usage_window_begins(struct sim_usage *usage, const char *name)
{
    if (usage->is_recording) {
        *SIM_APPEND(usage->windows) = (struct usage_window){
            .name = sim_arena_copy(&usage->meters->arena, rp_view_text(name))};
    }
}

void sim_usage_end(struct sim_usage *usage)
{
    if (usage->is_recording && now_ns(usage) > usage->samples[usage->sample_count - 1].at_ns) {
        take_sample(usage);
    }
    usage->is_recording = false;
}

/* ---- Backlog and recovery --------------------------------------------------------------------- */

static rp_time_ns recovery_ns(const struct usage_recovery *recovery)
{
    return recovery->to_ns - recovery->from_ns;
}

static void backlog_changed(struct sim_usage *usage)
{
    struct sim_usage_backlog *backlog = &usage->backlog;
    sim_meter_set(usage->backlog_bytes, (double)backlog->size_bytes);
    sim_meter_set(usage->backlog_copies, (double)backlog->copy_count);
    sim_meter_set(usage->uncommitted, (double)backlog->uncommitted_count);
    if (usage->is_recording && backlog->is_recovering && usage->refill_count == 0 &&
        (double)backlog->copy_count <= usage->recovery.copy_count_max) {
        backlog->is_recovering = false;
        usage->recovery.to_ns = now_ns(usage);
        if (recovery_ns(&usage->recovery) >= recovery_ns(&usage->longest_recovery)) {
            usage->longest_recovery = usage->recovery;
        }
    }
}

/* The level to return to is the backlog of the other nodes, or the mean backlog so far if that is higher. */
static void begin_recovery(struct sim_usage *usage, const struct usage_node *node)
{
    const rp_time_ns elapsed_ns = now_ns(usage) - usage->samples[0].at_ns;
    const double mean =
        sim_meter_read(usage->backlog_copies, now_ns(usage)) / (double)(elapsed_ns + 1);
    const double others = (double)(usage->backlog.copy_count - node->copy_count);
    const bool was_down = node->stopped_ns != 0 && node->started_ns == now_ns(usage);
    usage->backlog.is_recovering = true;
    usage->recovery =
        (struct usage_recovery){node, was_down ? node->stopped_ns : now_ns(usage), RP_TIME_NEVER,
                                .copy_count_max = mean > others ? mean : others};
}

static struct usage_node *node_of(struct sim_usage *usage, uint64_t number)
{
    struct usage_node *node = sim_dense_get(&usage->nodes, number);
    RP_ASSERT(node != NULL);
    return node;
}

static void add_to_deficit(struct usage_node *node, double bytes)
{
    sim_meter_set(node->deficit, node->deficit->level + bytes);
}

void sim_usage_copy_begins(struct sim_usage *usage, struct sim_usage_copy copy)
{
    struct usage_node *node = node_of(usage, copy.node_number);
    wake(usage);
    if (copy.is_refill && usage->is_recording) {
        if (!usage->backlog.is_recovering) {
            begin_recovery(usage, node);
        }
        usage->recovery.size_bytes += copy.size_bytes;
    } else if (!copy.is_refill && node->is_up) {
        sim_meter_count(usage->needed, (double)copy.size_bytes);
        sim_meter_count(node->due, (double)copy.size_bytes + 1); /* an empty file is work too */
        add_to_deficit(node, (double)copy.size_bytes + 1);
    }
    usage->refill_count += copy.is_refill;
    node->copy_count += 1;
    node->size_bytes += copy.size_bytes;
    usage->backlog.copy_count += node->is_up;
    usage->backlog.size_bytes += node->is_up ? copy.size_bytes : 0;
    backlog_changed(usage);
}

void sim_usage_copy_ends(struct sim_usage *usage, struct sim_usage_copy copy, bool has_arrived)
{
    struct usage_node *node = node_of(usage, copy.node_number);
    RP_ASSERT(node->copy_count > 0);
    sim_meter_count(usage->copied, has_arrived ? (double)copy.size_bytes : 0);
    add_to_deficit(node, -(double)copy.size_bytes - 1);
    usage->refill_count -= copy.is_refill;
    node->copy_count -= 1;
    node->size_bytes -= copy.size_bytes;
    usage->backlog.copy_count -= node->is_up;
    usage->backlog.size_bytes -= node->is_up ? copy.size_bytes : 0;
    backlog_changed(usage);
}

struct sim_usage_backlog sim_usage_backlog(const struct sim_usage *usage)
{
    return usage->backlog;
}

/* ---- Files on their way to the commit --------------------------------------------------------- */

/* Returns the whole scenario for index 0, and then the current window if there is one. Returns NULL after these. */
static struct usage_window *current_window(struct sim_usage *usage, size_t index)
{
    const size_t count = usage->windows.count;
    return index >= count || index > 1 ? NULL : &usage->windows.items[index * (count - 1)];
}

static void offer_file(struct sim_usage *usage)
{
    struct usage_window *window = NULL;
    wake(usage);
    for (size_t index = 0; (window = current_window(usage, index)) != NULL; index += 1) {
        window->first_ns = window->file_count == 0 ? now_ns(usage) : window->first_ns;
        window->last_ns = now_ns(usage);
        window->file_count += 1;
    }
    *SIM_APPEND(usage->offers) = now_ns(usage);
    *SIM_APPEND(usage->work) = now_ns(usage);
    usage->backlog.uncommitted_count += 1;
    backlog_changed(usage);
}

void sim_usage_file_due(struct sim_usage *usage)
{
    if (usage->is_recording) {
        usage->due_count += 1;
        offer_file(usage);
    }
}

void sim_usage_files_withdrawn(struct sim_usage *usage, uint64_t count)
{
    count = count < usage->due_count ? count : usage->due_count;
    usage->due_count -= count;
    usage->backlog.uncommitted_count -= count;
    backlog_changed(usage);
}

void sim_usage_file_refused(struct sim_usage *usage)
{
    sim_meter_set(usage->refused, usage->refused->level + 1);
    sim_usage_files_withdrawn(usage, 1);
}

bool sim_usage_flush_begins(struct sim_usage *usage, uint64_t size_bytes)
{
    if (!usage->is_recording) {
        return false;
    }
    struct usage_window *window = NULL;
    for (size_t index = 0; (window = current_window(usage, index)) != NULL; index += 1) {
        window->flush_count += 1;
        window->flushed_bytes += size_bytes;
    }
    if (usage->due_count > 0) {
        usage->due_count -= 1;
    } else {
        offer_file(usage);
    }
    return true;
}

void sim_usage_flush_failed(struct sim_usage *usage)
{
    RP_ASSERT(usage->backlog.uncommitted_count > usage->due_count);
    usage->due_count += 1;
}

void sim_usage_committed(struct sim_usage *usage)
{
    RP_ASSERT(usage->backlog.uncommitted_count > usage->due_count);
    usage->backlog.uncommitted_count -= 1;
    backlog_changed(usage);
}

void sim_usage_merge_begins(struct sim_usage *usage, uint64_t input_count)
{
    for (uint64_t input = 0; usage->is_recording && input < input_count; input += 1) {
        *SIM_APPEND(usage->work) = now_ns(usage);
    }
}

/* ---- Nodes ------------------------------------------------------------------------------------ */

static double share(uint64_t count, uint64_t count_max)
{
    return count >= count_max ? 1 : (double)count / (double)count_max;
}

static void tasks_changed(struct usage_node *node)
{
    sim_meter_set(node->workers, share(node->pulls.count, node->process.worker_count));
    sim_meter_set(node->registrar,
                  share(node->registration_count, node->process.registration_count_max));
}

void sim_usage_life_begins(struct sim_usage *usage, uint64_t number, struct sim_usage_node process)
{
    RP_ASSERT(process.worker_count > 0 && process.registration_count_max > 0);
    struct usage_node *node = sim_dense_get(&usage->nodes, number);
    if (node == NULL) {
        node = sim_arena_allocate(&usage->meters->arena, sizeof *node);
        sim_dense_put(usage->alloc, &usage->nodes, number, node);
        node->due = add_amount(usage, process.label);
        node->number = number;
        sim_table_put(&usage->nodes_by_label, node->due->name, node);
        node->deficit = add_amount(usage, process.label);
        node->moving = add_amount(usage, process.label);
        node->workers = sim_meters_add(usage->meters, SIM_METER_WORKERS, process.label, 0);
    }
    RP_ASSERT(!node->is_up);
    node->is_up = true;
    sim_meter_set(usage->running, usage->running->level + 1);
    node->started_ns = now_ns(usage);
    node->process = process;
    node->workers->size = process.worker_count;
    wake(usage);
    usage->backlog.copy_count += node->copy_count;
    usage->backlog.size_bytes += node->size_bytes;
    backlog_changed(usage);
}

void sim_usage_life_ends(struct sim_usage *usage, uint64_t number)
{
    struct usage_node *node = sim_dense_get(&usage->nodes, number);
    if (node == NULL || !node->is_up) { /* after a failed start */
        return;
    }
    node->is_up = false;
    sim_meter_set(usage->running, usage->running->level - 1);
    node->stopped_ns = now_ns(usage);
    *SIM_APPEND(usage->stops) = now_ns(usage);
    node->pulls.count = node->registration_count = 0;
    tasks_changed(node);
    usage->backlog.copy_count -= node->copy_count;
    usage->backlog.size_bytes -= node->size_bytes;
    backlog_changed(usage);
}

/* Returns NULL if the pull has no worker. */
static struct usage_pull *find_pull(const struct usage_node *node, struct rp_view path)
{
    for (size_t index = 0; index < node->pulls.count; index += 1) {
        if (node->pulls.items[index].path == path.bytes) {
            return &node->pulls.items[index];
        }
    }
    return NULL;
}

static void end_step(struct sim_usage *usage, struct usage_node *node, struct usage_pull *pull)
{
    if (pull->has_failed) {
        node->failing = node->failing != NULL ? node->failing : add_amount(usage, node->due->name);
        sim_meter_count(node->failing,
                        (double)(now_ns(usage) - pull->step_ns) / (double)RP_NS_PER_S);
    }
    pull->step_ns = now_ns(usage);
}

static void release_worker(struct sim_usage *usage, struct usage_node *node, struct rp_view path)
{
    struct usage_pull *pull = find_pull(node, path);
    if (pull != NULL) {
        end_step(usage, node, pull);
        *pull = node->pulls.items[--node->pulls.count];
    }
}

/* A limit stays on the route when the scenario lifts it, since it may explain an earlier backlog. */
static void add_fetch_time(struct sim_usage *usage, struct usage_node *node,
                           const struct usage_node *peer, rp_time_ns fetch_ns, uint64_t size_bytes)
{
    size_t row = 0;
    while (row < node->peers.count && node->peers.items[row].node != peer) {
        row += 1;
    }
    if (row == node->peers.count) {
        *SIM_APPEND(node->peers) = (struct usage_peer){.node = peer};
    }
    node->peers.items[row].fetch_ns += fetch_ns;
    node->fetch_ns += fetch_ns;
    const struct sim_usage_route route =
        usage->hardware.route(usage->hardware.context, peer->number, node->number);
    for (size_t link = 0; link < SIM_USAGE_LINK_COUNT; link += 1) {
        if (route.links[link] != NULL) {
            node->peers.items[row].links[link] = route.links[link];
        }
    }
    /* The connection takes one round trip, the request another, and so does each further window. */
    const uint64_t trip_count = 2 + size_bytes / (route.window_bytes + 1);
    const double moving_ns = (double)fetch_ns - (double)trip_count * (double)route.round_trip_ns;
    sim_meter_count(node->moving, moving_ns > 0 ? moving_ns / (double)RP_NS_PER_S : 0);
    if (route.round_trip_ns > usage->round_trip_ns) {
        usage->round_trip_ns = route.round_trip_ns;
    }
}

/* Asking a peer that has yet to get the file is a round trip, and not a failure. */
static void note_fetch(struct sim_usage *usage, struct usage_node *node,
                       const struct rp_observation *seen)
{
    struct usage_pull *pull = find_pull(node, seen->path);
    if (pull == NULL || !usage->is_recording) {
        return;
    }
    const bool is_end = seen->kind == RP_SEE_FETCH_END;
    if (is_end) {
        const struct usage_node *peer = rp_table_get(&usage->nodes_by_label, seen->peer_id);
        node->received_bytes += seen->value2;
        if (peer != NULL) {
            add_fetch_time(usage, node, peer, now_ns(usage) - pull->step_ns + 1, seen->value2);
        }
        pull->has_failed = seen->value != RP_FETCH_OK && seen->value != RP_FETCH_NOT_ON_PEER &&
                           seen->value != RP_FETCH_CANCELLED;
    }
    end_step(usage, node, pull);
    pull->has_failed = is_end && seen->value != RP_FETCH_OK;
}

rp_time_ns sim_usage_longest_round_trip(const struct sim_usage *usage)
{
    return usage->round_trip_ns;
}

static void begin_registration(struct sim_usage *usage, struct usage_node *node)
{
    if (node->registrar == NULL) {
        node->registrar = sim_meters_add(usage->meters, SIM_METER_REGISTRAR, node->due->name, 0);
    }
    node->registrar->size = node->process.registration_count_max;
    node->registration_count += 1;
}

void sim_usage_sees(struct sim_usage *usage, uint64_t number, const struct rp_observation *seen)
{
    struct usage_node *node = sim_dense_get(&usage->nodes, number);
    if (node == NULL || !node->is_up) {
        return;
    }
    if (seen->kind == RP_SEE_PULL_BEGIN) {
        release_worker(usage, node,
                       seen->path); /* A newer version takes the worker of an older one. */
        *SIM_APPEND(node->pulls) = (struct usage_pull){seen->path.bytes, now_ns(usage), false};
    } else if (seen->kind == RP_SEE_DIAL || seen->kind == RP_SEE_FETCH_END) {
        note_fetch(usage, node, seen);
    } else if (seen->kind == RP_SEE_PULL_END || seen->kind == RP_SEE_PULL_PAUSED) {
        release_worker(usage, node, seen->path);
    } else if (seen->kind == RP_SEE_PUBLISHED && seen->value == 0 && seen->error == 0) {
        node->arrived_bytes += usage->is_recording ? (uint64_t)seen->size_bytes : 0;
    } else if (seen->kind == RP_SEE_FLUSH_QUEUED && seen->error == 0) {
        begin_registration(usage, node);
    } else if (seen->kind == RP_SEE_REGISTER_DONE && node->registration_count > 0) {
        node->registration_count -= 1;
    } else {
        return;
    }
    tasks_changed(node);
}
