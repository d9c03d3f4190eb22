#include <math.h>
#include <string.h>

#include "sim/base/builder.h"
#include "sim/cluster/loss.h"
#include "sim/cluster/world.h"
#include "sim/engine/fault_record.h"
#include "sim/search/explain/witness_internal.h"

/* ---- Faults -------------------------------------------------------------------------------------------- */

static struct shrink_struck *strike(struct shrink_witness *witness, const char *mark,
                                    enum shrink_harm harm, double now_s, struct rp_view node,
                                    const char *words)
{
    if (witness->struck_count == WITNESS_STRUCK_MAX || witness->is_closing) {
        return NULL;
    }
    struct shrink_struck *struck = &witness->struck[witness->struck_count++];
    *struck =
        (struct shrink_struck){.mark = mark, .harm = harm, .begin_s = now_s, .end_s = HUGE_VAL};
    witness_copy(struck->node, sizeof struck->node, node);
    (void)snprintf(struck->words, sizeof struck->words, "%s", words);
    return struck;
}

static void recover(struct shrink_witness *witness, const char *mark, double now_s,
                    struct rp_view node)
{
    for (size_t at = 0; at < witness->struck_count; at += 1) {
        struct shrink_struck *struck = &witness->struck[at];
        if (strcmp(struck->mark, mark) == 0 && struck->end_s == HUGE_VAL &&
            rp_view_equal(node, rp_view_text(struck->node))) {
            struck->end_s = now_s;
        }
    }
}

/* Adds the partition to each node of its smaller side. */
static void begin_partition(struct shrink_witness *witness, double now_s,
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
        struct shrink_struck *struck =
            strike(witness, "partition", SHRINK_HARM_CUT, now_s, smaller.nodes[row], "");
        if (struck != NULL) {
            struck->partition_id = fault->id;
            (void)snprintf(struck->words, sizeof struck->words, "%s %.90s%s",
                           !fault->is_oneway  ? "cut off from"
                           : is_first_smaller ? "cannot reach"
                                              : "hears nothing of",
                           others.bytes, others.length_bytes > 90 ? "..." : "");
        }
    }
    sim_builder_clear(&others);
}

/* Ends the partition that the record refers to, or all of them when the network heals. */
static void end_partitions(struct shrink_witness *witness, double now_s,
                           const struct sim_fault_record *fault)
{
    for (size_t at = 0; at < witness->struck_count; at += 1) {
        struct shrink_struck *struck = &witness->struck[at];
        if (struck->partition_id != 0 && struck->end_s == HUGE_VAL &&
            (fault->kind == SIM_FAULT_NETWORK || fault->id == struck->partition_id)) {
            struck->end_s = now_s;
        }
    }
}

/* The other faults that an explanation shows. Kills and stops come from the notes of the trace. */
static const struct {
    const char *words;
    enum shrink_harm harm;
} kinds[SIM_FAULT_KIND_COUNT] = {
    [SIM_FAULT_ISOLATE] = {"cut off from all others", SHRINK_HARM_CUT},
    [SIM_FAULT_INBOUND] = {"nobody can connect to it", SHRINK_HARM_CUT},
    [SIM_FAULT_LINK] = {"a slow or bad link to", SHRINK_HARM_CUT},
    [SIM_FAULT_FIREWALL] = {"a firewall forgets its idle connections:", SHRINK_HARM_CUT},
    [SIM_FAULT_DISK] = {"its disk is bad", SHRINK_HARM_DISK},
    [SIM_FAULT_CLOCK] = {"its clock is wrong", SHRINK_HARM_CLOCK},
    [SIM_FAULT_PAUSE] = {"is paused", SHRINK_HARM_PAUSE},
    [SIM_FAULT_HOSTILE] = {"sends forged data", SHRINK_HARM_HOSTILE},
    [SIM_FAULT_REMOVE] = {"somebody removes", SHRINK_HARM_MOMENT},
    [SIM_FAULT_CORRUPT] = {"somebody damages", SHRINK_HARM_MOMENT},
};

/* Lines of a node that go bad together are told together. */
static bool joins_links(struct shrink_witness *witness, double now_s, struct rp_view node)
{
    for (size_t at = witness->struck_count; at > 0; at -= 1) {
        struct shrink_struck *struck = &witness->struck[at - 1];
        if (struck->begin_s != now_s) {
            return false;
        }
        if (struck->link_count > 0 && rp_view_equal(node, rp_view_text(struck->node))) {
            struck->link_count += 1;
            (void)snprintf(struck->words, sizeof struck->words, "slow or bad links to %u nodes",
                           struck->link_count);
            return true;
        }
    }
    return false;
}

static void begin_fault(struct shrink_witness *witness, double now_s,
                        const struct sim_fault_record *fault)
{
    bool is_link = fault->kind == SIM_FAULT_LINK;
    if (is_link && joins_links(witness, now_s, fault->node)) {
        return;
    }
    struct sim_builder words = {0};
    sim_builder_text(&words, kinds[fault->kind].words);
    if (fault->setting_count == 0 && fault->text.length_bytes != 0) {
        char text[121];
        witness_copy(text, sizeof text, fault->text);
        sim_builder_format(&words, " %s", text);
    }
    const char *separator = ": ";
    for (size_t row = 0; row < fault->setting_count; row += 1) {
        if (fault->settings[row].value.length_bytes != 0) {
            sim_builder_text(&words, separator);
            sim_builder_append(&words, fault->settings[row].key);
            sim_builder_text(&words, " = ");
            sim_builder_append(&words, fault->settings[row].value);
            separator = ", ";
        }
    }
    struct shrink_struck *struck = strike(witness, sim_fault_mark(fault->kind, false),
                                          kinds[fault->kind].harm, now_s, fault->node, words.bytes);
    if (struck != NULL) {
        struck->link_count = is_link;
    }
    sim_builder_clear(&words);
}

static void see_fault(struct shrink_witness *witness, double now_s,
                      const struct sim_fault_record *fault)
{
    /* When a file was lost, `see_loss` reports the damage to that file only. */
    bool is_shown = kinds[fault->kind].words != NULL &&
                    !(witness->is_loss && kinds[fault->kind].harm == SHRINK_HARM_MOMENT);
    if (fault->kind == SIM_FAULT_PARTITION || fault->kind == SIM_FAULT_NETWORK) {
        (fault->is_end ? end_partitions : begin_partition)(witness, now_s, fault);
    } else if (is_shown && fault->is_end) {
        recover(witness, sim_fault_mark(fault->kind, false), now_s, fault->node);
    } else if (is_shown) {
        begin_fault(witness, now_s, fault);
    }
}

/* A disk does not have the lost file any more. */
static void see_loss(struct shrink_witness *witness, const struct sim_trace_record *record)
{
    static const struct {
        const char *mark, *words;
    } ways[] = {
        {SIM_LOSS_MARK "volume", "loses the file with its volume"},
        {SIM_LOSS_MARK "power", "loses the file, which was not synced"},
        {SIM_LOSS_MARK "damaged", "has the file damaged"},
        {SIM_LOSS_MARK "removed", "has the file removed behind its back"},
        {SIM_LOSS_MARK "deleted", "deletes the file"},
    };
    for (size_t row = 0; row < sizeof ways / sizeof ways[0]; row += 1) {
        if (strcmp(record->name, ways[row].mark) == 0) {
            struct shrink_event event = {
                .time_s = sim_world_seconds(witness->world, record->time_ns), .is_copy = true};
            witness_copy(event.node, sizeof event.node, record->node_id);
            witness_copy(event.path, sizeof event.path, record->data);
            (void)snprintf(event.words, sizeof event.words, "%s", ways[row].words);
            if (witness_rank(witness, event.path, 0) == SHRINK_OF_FILE) {
                witness_add(witness, SHRINK_OF_FILE, &event);
            }
        }
    }
}

void witness_mark(struct shrink_witness *witness, const struct sim_trace_record *record)
{
    if (record->fault != NULL) {
        see_fault(witness, sim_world_seconds(witness->world, record->time_ns), record->fault);
    } else if (strcmp(record->name, "phase") == 0) {
        witness->is_closing |= rp_view_equal(record->data, rp_view_text("closing"));
    } else if (witness->is_loss) {
        see_loss(witness, record);
    }
}

void witness_note(struct shrink_witness *witness, const struct sim_trace_record *record)
{
    double now_s = witness->event_s;
    if (strcmp(record->name, "life-begins") == 0) {
        recover(witness, "down", now_s, record->data);
        recover(witness, "pause", now_s, record->data);
    } else if (strcmp(record->name, "life-killed") == 0) {
        (void)strike(witness, "down", SHRINK_HARM_DOWN, now_s, record->data, "killed");
    } else if (strcmp(record->name, "life-stopped") == 0) {
        (void)strike(witness, "down", SHRINK_HARM_DOWN, now_s, record->data, "stopped");
    }
}
