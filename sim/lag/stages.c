#include "protocol/replication/fetch_client.h"
#include "sim/lag/copies_internal.h"

/* Why copies were late: where the time of each went, and the slowest ones. */

rp_time_ns lag_running_time(const struct lag_node *node, rp_time_ns now_ns)
{
    return node->ran_ns + (node->is_up ? now_ns - node->changed_ns : 0);
}

/* ---- What a node says ------------------------------------------------------------------------- */

static void mark_once(rp_time_ns *mark_ns, rp_time_ns at_ns)
{
    *mark_ns = *mark_ns == RP_TIME_NEVER ? at_ns : *mark_ns;
}

/* A snapshot tells of all files at once. */
static void on_restored(const struct lag_node *node, const struct rp_observation *seen,
                        rp_time_ns at_ns)
{
    size_t cursor = 0;
    for (struct lag_open *open; (open = sim_dense_next(&node->open, &cursor)) != NULL;) {
        if (seen->error == 0 && open->version->index <= seen->value) {
            mark_once(&open->marks.heard_ns, at_ns);
        }
    }
}

static const char *name_server(struct sim_lag_copies *copies, const struct lag_node *node,
                               struct rp_view id)
{
    char label[512];
    size_t length = node->scope_bytes + id.length_bytes;
    if (id.length_bytes == 0 || length >= sizeof label) {
        return NULL;
    }
    memcpy(label, node->label.bytes, node->scope_bytes);
    memcpy(label + node->scope_bytes, id.bytes, id.length_bytes);
    label[length] = '\0';
    char *name = rp_table_get(&copies->servers, rp_view_make(label, length));
    if (name == NULL) {
        name = rp_allocate(copies->alloc, length + 1);
        RP_ASSERT(name != NULL);
        memcpy(name, label, length + 1);
        RP_ASSERT(rp_table_put(&copies->servers, rp_view_make(name, length), name, NULL) == 0);
    }
    return name;
}

static void on_fetch_end(struct sim_lag_copies *copies, const struct lag_node *node,
                         struct lag_open *open, const struct rp_observation *seen, rp_time_ns at_ns)
{
    if (seen->value == RP_FETCH_OK) {
        mark_once(&open->marks.dialled_ns, at_ns);
        open->marks.fetched_ns = at_ns;
        open->attempts.server = name_server(copies, node, seen->peer_id);
    } else {
        open->marks.dialled_ns = open->marks.fetched_ns = RP_TIME_NEVER;
        open->attempts.last_code = seen->code;
    }
}

static void on_pull(struct sim_lag_copies *copies, const struct lag_node *node,
                    struct lag_open *open, const struct rp_observation *seen, rp_time_ns at_ns)
{
    struct lag_marks *marks = &open->marks;
    mark_once(&marks->begun_ns, at_ns);
    if (seen->kind == RP_SEE_ATTEMPT_BEGIN) {
        open->attempts.count += 1;
    } else if (seen->kind == RP_SEE_DIAL) {
        marks->dialled_ns = at_ns;
        marks->fetched_ns = RP_TIME_NEVER;
    } else {
        on_fetch_end(copies, node, open, seen, at_ns);
    }
}

/* Until the node has heard of the version and a worker took it, what it does with that path is about a former one. */
static void on_path(struct sim_lag_copies *copies, const struct lag_node *node,
                    const struct rp_observation *seen, rp_time_ns now_ns)
{
    struct lag_open *open =
        sim_dense_get(&node->open, sim_paths_get(copies->paths, seen->path)->number);
    if (open == NULL) {
        return;
    }
    if (seen->kind == RP_SEE_FILE_REGISTERED) {
        if (seen->value >= open->version->index) {
            mark_once(&open->marks.heard_ns, lag_running_time(node, now_ns));
        }
    } else if (seen->kind == RP_SEE_PULL_BEGIN) {
        open->is_taken |= open->marks.heard_ns != RP_TIME_NEVER;
    } else if (open->is_taken) {
        on_pull(copies, node, open, seen, lag_running_time(node, now_ns));
    }
}

/* Only copies that are open are marked: there are none before the story, or after the end. */
void sim_lag_sees(struct sim_lag_copies *copies, uint64_t number,
                  const struct rp_observation *observation, rp_time_ns now_ns)
{
    const struct lag_node *node = sim_dense_get(&copies->nodes, number);
    if (node == NULL) {
        return;
    }
    switch (observation->kind) {
    case RP_SEE_RESTORED: on_restored(node, observation, lag_running_time(node, now_ns)); break;
    case RP_SEE_FILE_REGISTERED:
    case RP_SEE_PULL_BEGIN:
    case RP_SEE_ATTEMPT_BEGIN:
    case RP_SEE_DIAL:
    case RP_SEE_FETCH_END: on_path(copies, node, observation, now_ns); break;
    default: break;
    }
}

/* ---- Stages ----------------------------------------------------------------------------------- */

/* A stage lasts until the mark that ends it; without one the copy is still in it. */
void lag_stages(const struct lag_node *node, const struct lag_open *open, rp_time_ns now_ns,
                rp_time_ns stages_ns_out[SIM_LAG_STAGE_COUNT])
{
    const struct lag_marks *marks = &open->marks;
    const rp_time_ns end_ns = lag_running_time(node, now_ns);
    const struct {
        enum sim_lag_stage stage;
        rp_time_ns until_ns;
    } ends[] = {
        {SIM_LAG_UNHEARD, marks->heard_ns},  {SIM_LAG_QUEUED, marks->begun_ns},
        {SIM_LAG_FAILED, marks->dialled_ns}, {SIM_LAG_TRANSFER, marks->fetched_ns},
        {SIM_LAG_VERIFY, RP_TIME_NEVER},
    };
    rp_time_ns at_ns = marks->from_ns;
    stages_ns_out[SIM_LAG_DOWN] = (now_ns - open->from_ns) - (end_ns - at_ns);
    for (size_t row = 0; row < sizeof ends / sizeof ends[0]; row += 1) {
        rp_time_ns until_ns = ends[row].until_ns < end_ns ? ends[row].until_ns : end_ns;
        RP_ASSERT(until_ns >= at_ns);
        stages_ns_out[ends[row].stage] = until_ns - at_ns;
        at_ns = until_ns;
    }
}

/* ---- The slowest ------------------------------------------------------------------------------ */

static bool is_slower(const struct lag_slow *left, const struct lag_slow *right)
{
    if (left->lag_ns != right->lag_ns) {
        return left->lag_ns > right->lag_ns;
    }
    return lag_order(left->version, left->node, right->version, right->node) < 0;
}

void lag_note_slow(struct sim_lag_copies *copies, const struct lag_slow *slow)
{
    size_t place = 0, beyond = copies->slow_count;
    while (place < beyond) {
        size_t middle = (place + beyond) / 2;
        if (is_slower(slow, &copies->slow[middle])) {
            beyond = middle;
        } else {
            place = middle + 1;
        }
    }
    if (place == LAG_SLOW_MAX) {
        return;
    }
    copies->slow_count += copies->slow_count < LAG_SLOW_MAX;
    memmove(&copies->slow[place + 1], &copies->slow[place],
            (copies->slow_count - place - 1) * sizeof *slow);
    copies->slow[place] = *slow;
}

void lag_report_slow(const struct sim_lag_copies *copies, struct sim_lag_report *report)
{
    report->slow_copies = lag_report_rows(copies->slow_count, sizeof report->slow_copies[0]);
    for (size_t row = 0; row < copies->slow_count; row += 1) {
        const struct lag_slow *slow = &copies->slow[row];
        const struct lag_attempts *attempts = &slow->attempts;
        struct sim_lag_slow_copy *copy = &report->slow_copies[report->slow_copy_count++];
        *copy = (struct sim_lag_slow_copy){
            .node = lag_report_text(slow->node->label),
            .path = lag_report_text(slow->version->path->text),
            .committed_s = lag_moment(copies, slow->version->commit_ns),
            .lag_s = lag_seconds(slow->lag_ns),
            .attempts = attempts->count,
        };
        if (attempts->server != NULL) {
            copy->server = lag_report_text(rp_view_text(attempts->server));
        }
        if (attempts->last_code.length_bytes != 0) {
            copy->last_code = lag_report_text(attempts->last_code);
        }
        for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT; stage += 1) {
            copy->stages_s[stage] = lag_seconds(slow->stages_ns[stage]);
        }
    }
}
