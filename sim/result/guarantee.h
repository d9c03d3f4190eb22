/* What a result says about the four guarantees: the member `guarantees` of result.json (docs/reference/fields.md). A broken
 * guarantee is also a violation of the property with its name. */
#ifndef REPLISIM_SIM_RESULT_GUARANTEE_H
#define REPLISIM_SIM_RESULT_GUARANTEE_H

#include "sim/guarantees/guarantees.h"
#include "sim/result/property.h"

struct sim_result;

/* X(name, code, text): why guarantees were not judged. The rows from LOGS on are outside the fault model. */
#define SIM_UNJUDGED_TABLE(X)                                                                      \
    X(UNFINISHED, "unfinished", "the run ended before its final checks")                           \
    X(OUTSIDE, "outside-judge", "the answers to queries are not visible from outside a node")      \
    X(DISABLED, "disabled", "the check was turned off")                                            \
    X(MEASURE_ONLY, "measure-only", "the run had --measure-only")                                  \
    X(NO_MAJORITY, "no-majority", "the run ended without a majority of the voters running")        \
    X(NO_ROOM, "no-room", "no writer had room for another write")                                  \
    X(LOGS, "lost-logs", "half of the voters or more lost their logs")                             \
    X(SOLE_VOTER, "sole-voter", "the sole voter lost its log")                                     \
    X(FORCED, "forced-cluster", "a new cluster was forced")                                        \
    X(RESTORED, "restored-volume", "a volume was restored or copied")                              \
    X(TWINS, "twins", "two processes had one identity")                                            \
    X(LYING_DISK, "ignored-syncs", "a disk ignored syncs")                                         \
    X(FORGED, "forged-command", "a command was forged with the secret")                            \
    X(TURNED_OFF, "replication-off", "a setting turned off replication or catch-up")               \
    X(NO_SCRUB, "scrub-off", "files were damaged on a node whose scrub is turned off")             \
    X(REFUSED, "nodes-refuse", "the settings or releases of nodes made them refuse each other")

#define SIM_UNJUDGED_ENUM(name, code, text) SIM_UNJUDGED_##name,
enum sim_unjudged { SIM_JUDGED, SIM_UNJUDGED_TABLE(SIM_UNJUDGED_ENUM) };
#undef SIM_UNJUDGED_ENUM

struct sim_guarantee_report {
    bool is_complete; /* the final checks have ended */
    enum sim_unjudged reason;
    double left_s; /* when the run left the fault model, if that is the reason */
    /* For each guarantee, the first breach that did not count for that reason, or NULL; owned. */
    char *unmet[SIM_GUARANTEE_COUNT];
    uint64_t start_counts[SIM_START_KIND_COUNT]; /* of the processes that became ready */
    struct sim_exemptions exemptions;            /* of the last judgement, over all clusters */
    rp_time_ns wrong_rows_ns; /* the longest that ready nodes returned deleted or damaged rows */
    bool are_wrong_rows_open; /* they lasted into final checks that may have ended them */
    double judged_after_s;    /* from the end of the scenario to the first final judgement */
    bool has_no_reader;       /* no reader was ready at that time */
};

static inline enum sim_property sim_guarantee_property(enum sim_guarantee guarantee)
{
    return (enum sim_property)(SIM_PROP_KEPT + (int)guarantee);
}

static inline bool sim_property_is_guarantee(enum sim_property property)
{
    return property <= SIM_PROP_AVAILABLE;
}

/* Returns the violation that best shows that the guarantee is broken, or NULL. One that fails the run comes first. */
const struct sim_violation *sim_guarantee_violation(const struct sim_result *result,
                                                    enum sim_guarantee guarantee);

/* Returns the member `guarantees`, which the caller releases. */
struct json_t *sim_guarantees_json(const struct sim_result *result);

#endif
