/* A drill is a scenario whose faults are injected into real nodes (docs/reference/node.md, "Run a drill").
 *
 * The scenario runs before the node starts, on a virtual clock, and yields a list of steps. Mistakes are thus found
 * at once, and no Lua runs in the node. */
#ifndef REPLISIM_SIM_SCRIPT_SCRIPT_DRILL_H
#define REPLISIM_SIM_SCRIPT_SCRIPT_DRILL_H

#include <stdio.h>

#include "fault/disk.h"
#include "fault/hostile.h"
#include "sim/script/script.h"

enum script_drill_kind { SCRIPT_DRILL_DISK, SCRIPT_DRILL_CLOCK, SCRIPT_DRILL_HOSTILE };

/* One call of n:clock or n:hostile, or one key of a call of n:disk. */
struct script_drill_step {
    rp_time_ns at_ns; /* since the start of the node */
    char *node;       /* owned; NULL means the node that loads the drill file. */
    char *text;       /* owned; as in "disk write_error = 0.1 (drill.lua:7)" */
    size_t place_at;  /* the offset of "drill.lua:7)" in `text` */
    enum script_drill_kind kind;
    bool is_repeated; /* A function of c:every made the call. */
    bool is_right;    /* The step ends all faults of its kind, and the members below are unused. */
    struct {
        enum fault_disk_kind kind;
        bool is_set;
        uint64_t value;
    } disk;
    struct {
        bool has_skew, has_drift;
        int64_t skew_ns, jump_ns, drift_ppm;
    } clock;
    struct fault_hostile_spec hostile; /* The caller sets `matches`. */
    rp_time_ns hostile_ns;             /* 0 means until the drill ends. */
    char **paths;                      /* owned, with its strings; NULL selects all paths. */
    size_t path_count;
};

struct script_drill {
    struct script_drill_step *steps; /* owned; in order of time */
    size_t step_count, step_capacity;
    rp_time_ns end_ns; /* All faults end at this time. */
};

#define SCRIPT_DRILL_STEP_MAX 100000u

/* `print` writes to `log`. Errors: RP_ERR_INVALID, with a message in `error_out` that names file and line. */
RP_MUST_USE int script_drill_read(const char *path, uint64_t seed, FILE *log,
                                  struct script_drill *drill_out, char error_out[SCRIPT_TEXT_MAX]);
void script_drill_clear(struct script_drill *drill);

#endif
