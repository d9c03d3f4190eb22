/* The record that is published when a fault begins, changes or ends. The marks of the trace, faults.csv and `explain`
 * all derive from it. Records are not part of the fingerprint.
 *
 * A fault is identified by its kind, its node and its `id`. On a disk or a clock, each setting is a fault of its own,
 * and its key completes the identity. */
#ifndef REPLISIM_SIM_ENGINE_FAULT_RECORD_H
#define REPLISIM_SIM_ENGINE_FAULT_RECORD_H

#include "fault/disk.h"

/* X(name, trace mark at the beginning, trace mark at the end). Faults without an end mark are instantaneous or expire
 * silently. NETWORK has only an end mark, "heal", which ends all network faults. */
#define SIM_FAULT_TABLE(X)                                                                         \
    X(PARTITION, "partition", "partition-over")                                                    \
    X(ISOLATE, "isolate", "partition-over")                                                        \
    X(INBOUND, "inbound", "inbound-right")                                                         \
    X(FIREWALL, "firewall", "firewall-over")                                                       \
    X(LINK, "link", "link-right")                                                                  \
    X(STALL, "stall", "")                                                                          \
    X(NETWORK, "", "heal")                                                                         \
    X(DISK, "disk", "disk-right")                                                                  \
    X(CLOCK, "clock", "clock-right")                                                               \
    X(PAUSE, "pause", "thaw")                                                                      \
    X(HOSTILE, "hostile", "hostile-right")                                                         \
    X(STOP, "stop", "")                                                                            \
    X(KILL, "kill", "")                                                                            \
    X(REMOVE, "remove", "")                                                                        \
    X(CORRUPT, "corrupt", "")                                                                      \
    X(MEMORY, "memory", "memory-right")

#define SIM_FAULT_ENUM(name, begin_mark, end_mark) SIM_FAULT_##name,
enum sim_fault_kind { SIM_FAULT_TABLE(SIM_FAULT_ENUM) SIM_FAULT_KIND_COUNT };
#undef SIM_FAULT_ENUM

/* An option of the fault, written as in a scenario. An empty value turns the option off. */
struct sim_fault_setting {
    struct rp_view key, value;
};

/* All members are borrowed. */
struct sim_fault_record {
    enum sim_fault_kind kind;
    bool is_end;
    /* Partitions, isolations and firewalls can overlap, so they are numbered. Other faults have 0, and so do all faults
     * in the traces of earlier releases. */
    uint64_t id;
    struct rp_view node; /* empty for a partition and for the whole network */
    struct rp_view text; /* the trace mark's detail, such as a path or the other end of a link */
    struct sim_fault_setting *settings;
    size_t setting_count;
    /* A partition has two sides. If it is one-way, only packets from the first side are lost. */
    struct sim_fault_side {
        const struct rp_view *nodes;
        size_t count;
    } sides[2];
    bool is_oneway;
};

const char *sim_fault_mark(enum sim_fault_kind kind, bool is_end);
/* Sets `kind` and `is_end` from a mark of a stored trace. Returns false if the mark is not about a fault. */
bool sim_fault_parse_mark(struct rp_view mark, struct sim_fault_record *record);

/* Storage for the settings of one record. */
struct sim_fault_settings {
    struct sim_fault_setting items[FAULT_DISK_COUNT];
    char values[FAULT_DISK_COUNT][48];
};
/* These functions add a setting to the record and keep it in `storage`. Settings are sorted by key, as in a recorded
 * scenario. The key is borrowed. */
void sim_fault_set(struct sim_fault_record *record, struct sim_fault_settings *storage,
                   const char *key, const char *format, ...) __attribute__((format(printf, 4, 5)));
/* A duration may be a negative int64_t, converted to uint64_t. */
void sim_fault_set_value(struct sim_fault_record *record, struct sim_fault_settings *storage,
                         const char *key, enum fault_value type, uint64_t value);
void sim_fault_unset(struct sim_fault_record *record, struct sim_fault_settings *storage,
                     const char *key);

#endif
