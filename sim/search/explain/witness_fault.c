/* Records each fault of a run as a time interval on a node, and each lost file copy as an event. */
#include <math.h>
#include <string.h>

#include "sim/base/builder.h"
#include "sim/cluster/loss.h"
#include "sim/cluster/world.h"
#include "sim/engine/fault_record.h"
#include "sim/search/explain/witness_internal.h"

/* Starts a fault interval. Returns NULL if the list is full, or during the final checks, whose restarts are not
 * faults. */
static struct fault_interval *begin_fault_interval(struct witness *witness, const char *mark,
                                                   const char *band, double now_s,
                                                   struct rp_view node, const char *description)
{
    if (witness->fault_count == WITNESS_FAULTS_MAX || witness->is_in_final_checks) {
        return NULL;
    }
    struct fault_interval *interval = &witness->faults[witness->fault_count++];
    *interval =
        (struct fault_interval){.mark = mark, .band = band, .begin_s = now_s, .end_s = HUGE_VAL};
    witness_copy_text(interval->node, sizeof interval->node, node);
    (void)snprintf(interval->description, sizeof interval->description, "%s", description);
    return interval;
}

static void end_fault_intervals(struct witness *witness, const char *mark, double now_s,
                                struct rp_view node)
{
    for (size_t at = 0; at < witness->fault_count; at += 1) {
        struct fault_interval *interval = &witness->faults[at];
        if (strcmp(interval->mark, mark) == 0 && interval->end_s == HUGE_VAL &&
            rp_view_is(node, interval->node)) {
            interval->end_s = now_s;
        }
    }
}

/* Starts a fault interval for each node on the smaller side of a network partition. */
static void record_partition_start(struct witness *witness, double now_s,
                                   const struct sim_fault_record *fault)
{
    bool is_first_smaller = fault->sides[0].count <= fault->sides[1].count;
    struct sim_fault_side smaller = fault->sides[!is_first_smaller];
    struct sim_fault_side larger = fault->sides[is_first_smaller];
    struct sim_builder others = {0};
    for (size_t row = 0; row < larger.count; row += 1) {
        sim_builder_text(&others, row == 0 ? "" : ", ");
        sim_builder_append(&others, larger.nodes[row]);
    }
    for (size_t row = 0; row < smaller.count; row += 1) {
        struct fault_interval *interval =
            begin_fault_interval(witness, "partition", "cut", now_s, smaller.nodes[row], "");
        if (interval != NULL) {
            interval->partition_id = fault->id;
            (void)snprintf(interval->description, sizeof interval->description, "%s %.90s%s",
                           !fault->is_oneway  ? "cut off from"
                           : is_first_smaller ? "cannot reach"
                                              : "receives nothing from",
                           others.bytes, others.length_bytes > 90 ? "..." : "");
        }
    }
    sim_builder_clear(&others);
}

/* Ends the partition that the record refers to, or all of them when the network heals. The end takes effect with the
 * next event, so a partition that heals in the failing event is shown as active. */
static void mark_partitions_healed(struct witness *witness, const struct sim_fault_record *fault)
{
    for (size_t at = 0; at < witness->fault_count; at += 1) {
        struct fault_interval *interval = &witness->faults[at];
        if (interval->partition_id != 0 &&
            (fault->kind == SIM_FAULT_NETWORK || fault->id == interval->partition_id)) {
            interval->is_healed = witness->has_healed = true;
        }
    }
}

void witness_end_healed_partitions(struct witness *witness)
{
    for (size_t at = 0; witness->has_healed && at < witness->fault_count; at += 1) {
        struct fault_interval *interval = &witness->faults[at];
        if (interval->is_healed && interval->end_s == HUGE_VAL) {
            interval->end_s = witness->event_s;
        }
    }
    witness->has_healed = false;
}

/* How faults other than partitions are described and drawn. witness_on_trace_note handles kills and stops. */
static const struct {
    const char *description, *band;
} kinds[SIM_FAULT_KIND_COUNT] = {
    [SIM_FAULT_ISOLATE] = {"cut off from all others", "cut"},
    [SIM_FAULT_INBOUND] = {"accepts no incoming connections", "cut"},
    [SIM_FAULT_LINK] = {"a slow or lossy link to", "cut"},
    [SIM_FAULT_FIREWALL] = {"a firewall drops its idle connections:", "cut"},
    [SIM_FAULT_DISK] = {"its disk is faulty", "disk"},
    [SIM_FAULT_CLOCK] = {"its clock is wrong", "clock"},
    [SIM_FAULT_PAUSE] = {"is paused", "paused"},
    [SIM_FAULT_HOSTILE] = {"sends forged data", "hostile"},
    [SIM_FAULT_MEMORY] = {"is low on memory", "disk"},
    [SIM_FAULT_REMOVE] = {"external deletion of", "instant"},
    [SIM_FAULT_CORRUPT] = {"external corruption of", "instant"},
};

/* Adds a degraded link to the fault interval of the node's other links, if they all degraded at the same time. */
static bool merge_into_link_interval(struct witness *witness, double now_s, struct rp_view node)
{
    for (size_t at = witness->fault_count; at > 0; at -= 1) {
        struct fault_interval *interval = &witness->faults[at - 1];
        if (interval->begin_s != now_s) {
            return false;
        }
        if (interval->link_count > 0 && rp_view_is(node, interval->node)) {
            interval->link_count += 1;
            (void)snprintf(interval->description, sizeof interval->description,
                           "slow or lossy links to %u nodes", interval->link_count);
            return true;
        }
    }
    return false;
}

static void record_fault_start(struct witness *witness, double now_s,
                               const struct sim_fault_record *fault)
{
    bool is_link = fault->kind == SIM_FAULT_LINK;
    if (is_link && merge_into_link_interval(witness, now_s, fault->node)) {
        return;
    }
    struct sim_builder description = {0};
    sim_builder_text(&description, kinds[fault->kind].description);
    if (fault->setting_count == 0 && fault->text.length_bytes != 0) {
        char text[121];
        witness_copy_text(text, sizeof text, fault->text);
        sim_builder_format(&description, " %s", text);
    }
    const char *separator = ": ";
    for (size_t row = 0; row < fault->setting_count; row += 1) {
        if (fault->settings[row].value.length_bytes != 0) {
            sim_builder_text(&description, separator);
            sim_builder_append(&description, fault->settings[row].key);
            sim_builder_text(&description, " = ");
            sim_builder_append(&description, fault->settings[row].value);
            separator = ", ";
        }
    }
    struct fault_interval *interval =
        begin_fault_interval(witness, sim_fault_mark(fault->kind, false), kinds[fault->kind].band,
                             now_s, fault->node, description.bytes);
    if (interval != NULL) {
        interval->link_count = is_link;
    }
    sim_builder_clear(&description);
}

static void on_fault(struct witness *witness, double now_s, const struct sim_fault_record *fault)
{
    /* If the failure is a lost file, hide instant faults: `on_lost_copy` reports those that hit that file. */
    bool is_shown = kinds[fault->kind].description != NULL &&
                    !(witness->is_loss && strcmp(kinds[fault->kind].band, "instant") == 0);
    if (fault->kind == SIM_FAULT_PARTITION && !fault->is_end) {
        record_partition_start(witness, now_s, fault);
    } else if (fault->kind == SIM_FAULT_PARTITION || fault->kind == SIM_FAULT_NETWORK) {
        mark_partitions_healed(witness, fault);
    } else if (is_shown && fault->is_end) {
        end_fault_intervals(witness, sim_fault_mark(fault->kind, false), now_s, fault->node);
    } else if (is_shown) {
        record_fault_start(witness, now_s, fault);
    }
}

/* Adds an event when a disk loses its copy of the file whose loss is being explained. */
static void on_lost_copy(struct witness *witness, const struct sim_trace_record *record)
{
    static const struct {
        const char *mark, *description;
    } causes[] = {
        {SIM_LOSS_MARK "volume", "loses the file with its volume"},
        {SIM_LOSS_MARK "power", "loses the file, which was not synced"},
        {SIM_LOSS_MARK "damaged", "has the file corrupted"},
        {SIM_LOSS_MARK "removed", "has the file deleted externally"},
        {SIM_LOSS_MARK "deleted", "deletes the file"},
    };
    for (size_t row = 0; row < sizeof causes / sizeof causes[0]; row += 1) {
        if (strcmp(record->name, causes[row].mark) == 0) {
            struct witness_event event = {
                .time_s = sim_world_seconds(witness->world, record->time_ns), .changes_copy = true};
            witness_copy_text(event.node, sizeof event.node, record->node_id);
            witness_copy_text(event.path, sizeof event.path, record->data);
            (void)snprintf(event.description, sizeof event.description, "%s",
                           causes[row].description);
            if (witness_event_relevance(witness, event.path, 0) == RELEVANCE_FILE) {
                witness_add_event(witness, RELEVANCE_FILE, &event);
            }
        }
    }
}

void witness_on_trace_mark(struct witness *witness, const struct sim_trace_record *record)
{
    if (record->fault != NULL) {
        on_fault(witness, sim_world_seconds(witness->world, record->time_ns), record->fault);
    } else if (strcmp(record->name, "phase") == 0) {
        witness->is_in_final_checks |= rp_view_is(record->data, "closing");
    } else if (witness->is_loss) {
        on_lost_copy(witness, record);
    }
}

void witness_on_trace_note(struct witness *witness, const struct sim_trace_record *record)
{
    double now_s = witness->event_s;
    if (strcmp(record->name, "life-begins") == 0) {
        end_fault_intervals(witness, "down", now_s, record->data);
        end_fault_intervals(witness, "pause", now_s, record->data);
    } else if (strcmp(record->name, "life-killed") == 0) {
        (void)begin_fault_interval(witness, "down", "down", now_s, record->data, "killed");
    } else if (strcmp(record->name, "life-stopped") == 0) {
        (void)begin_fault_interval(witness, "down", "down", now_s, record->data, "stopped");
    }
}
