#include "sim/engine/fault_record.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#include "protocol/base/panic.h"

#define MARKS(name, begin_mark, end_mark) {begin_mark, end_mark},
static const char *const marks[SIM_FAULT_KIND_COUNT][2] = {SIM_FAULT_TABLE(MARKS)};

const char *sim_fault_mark(enum sim_fault_kind kind, bool is_end)
{
    RP_ASSERT(marks[kind][is_end][0] != '\0');
    return marks[kind][is_end];
}

bool sim_fault_parse_mark(struct rp_view mark, struct sim_fault_record *record)
{
    /* Partitions and isolations share their end mark, but only an isolation has a node. */
    int skipped = record->node.length_bytes == 0 ? SIM_FAULT_ISOLATE : SIM_FAULT_PARTITION;
    for (int kind = 0; kind < SIM_FAULT_KIND_COUNT && mark.length_bytes != 0; kind += 1) {
        bool is_end = kind != skipped && rp_view_equal(mark, rp_view_text(marks[kind][true]));
        if (is_end || rp_view_equal(mark, rp_view_text(marks[kind][false]))) {
            record->kind = (enum sim_fault_kind)kind;
            record->is_end = is_end;
            return true;
        }
    }
    return false;
}

static void insert_setting(struct sim_fault_record *record, struct sim_fault_settings *storage,
                           const char *key, const char *value)
{
    RP_ASSERT(record->setting_count < FAULT_DISK_COUNT);
    size_t index = record->setting_count++;
    for (; index > 0 && strcmp((const char *)storage->items[index - 1].key.bytes, key) > 0;
         index -= 1) {
        storage->items[index] = storage->items[index - 1];
    }
    storage->items[index] = (struct sim_fault_setting){rp_view_text(key), rp_view_text(value)};
    record->settings = storage->items;
}

void sim_fault_unset(struct sim_fault_record *record, struct sim_fault_settings *storage,
                     const char *key)
{
    insert_setting(record, storage, key, "");
}

void sim_fault_set(struct sim_fault_record *record, struct sim_fault_settings *storage,
                   const char *key, const char *format, ...)
{
    RP_ASSERT(record->setting_count < FAULT_DISK_COUNT);
    char *value = storage->values[record->setting_count];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(value, sizeof storage->values[0], format, arguments);
    va_end(arguments);
    insert_setting(record, storage, key, value);
}

struct unit {
    uint64_t size;
    const char *name;
};
static const struct unit time_units[] = {{86400 * RP_NS_PER_S, "d"},
                                         {3600 * RP_NS_PER_S, "h"},
                                         {60 * RP_NS_PER_S, "m"},
                                         {RP_NS_PER_S, "s"},
                                         {RP_NS_PER_MS, "ms"},
                                         {1000, "us"},
                                         {1, "ns"}};
static const struct unit size_units[] = {
    {1 << 30, "GiB"}, {1 << 20, "MiB"}, {1 << 10, "KiB"}, {1, "B"}};

void sim_fault_set_value(struct sim_fault_record *record, struct sim_fault_settings *storage,
                         const char *key, enum fault_value type, uint64_t value)
{
    if (type == FAULT_VALUE_FLAG) {
        sim_fault_set(record, storage, key, "true");
    } else if (type == FAULT_VALUE_CHANCE) {
        sim_fault_set(record, storage, key, "%.10g", (double)value / (double)FAULT_CHANCE_ALWAYS);
    } else {
        bool is_negative = type != FAULT_VALUE_SIZE && value > INT64_MAX;
        uint64_t amount = is_negative ? 0 - value : value;
        const struct unit *unit = type == FAULT_VALUE_SIZE ? size_units : time_units;
        while (unit->size > 1 && (amount < unit->size || amount % unit->size != 0)) {
            unit += 1;
        }
        const char *sign = is_negative ? "-" : "";
        if (type != FAULT_VALUE_SIZE && unit->size < RP_NS_PER_MS && amount > RP_NS_PER_MS) {
            /* A duration drawn from a range is easier to read as "46.775032ms" than in nanoseconds. */
            bool is_long = amount > RP_NS_PER_S;
            sim_fault_set(record, storage, key, "\"%s%.15g%s\"", sign,
                          (double)amount / (is_long ? 1e9 : 1e6), is_long ? "s" : "ms");
        } else {
            sim_fault_set(record, storage, key, "\"%s%" PRIu64 "%s\"", sign, amount / unit->size,
                          unit->name);
        }
    }
}
