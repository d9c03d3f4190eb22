/* The ways in which a snapshot of the manifest can be damaged. The simulator carries them out
 * (sim/ports/consensus/snapshot_damage.h). Scenarios, random faults and their records follow this table. */
#ifndef REPLISIM_FAULT_SNAPSHOT_H
#define REPLISIM_FAULT_SNAPSHOT_H

/* X(name, text). Only append rows: random faults choose a kind by its row number.
 *
 *   flip, truncate   one bit is wrong, or the end is missing
 *   unfinished       the end is missing, and the checksum is right for what is left
 *   the others       the snapshot is well-formed, but has some entries that no command could have made: with bad
 *                    paths, with nothing in them, or without a valid hash, size or creation time */
#define FAULT_SNAPSHOT_TABLE(X)                                                                    \
    X(FLIP, "flip")                                                                                \
    X(TRUNCATE, "truncate")                                                                        \
    X(UNFINISHED, "unfinished")                                                                    \
    X(BAD_PATH, "bad_path")                                                                        \
    X(NULL_ENTRY, "null_entry")                                                                    \
    X(BAD_FIELD, "bad_field")

#define FAULT_SNAPSHOT_ENUM(name, text) FAULT_SNAPSHOT_##name,
enum fault_snapshot_kind { FAULT_SNAPSHOT_TABLE(FAULT_SNAPSHOT_ENUM) FAULT_SNAPSHOT_COUNT };
#undef FAULT_SNAPSHOT_ENUM

#endif
