/* Reports why a node acts, and which function decided it, for `replisim explain`.
 *
 * Decisions are not observations: fingerprints, traces and checkers never see them. Unless the observer has a `decided`
 * callback, a report costs two branches, and its arguments are not evaluated.
 *
 * A helper with many callers, such as one that ends a fetch, decides nothing itself. A macro with the name of the
 * helper therefore reports the position of each call, and then calls the helper. The macro follows the definition of a
 * static helper. Other helpers have it in their header, and are defined with their name in parentheses. Such a macro may
 * evaluate its arguments twice, so the test rules.decisions forbids arguments with effects. */
#ifndef REPLISIM_PROTOCOL_DECISION_H
#define REPLISIM_PROTOCOL_DECISION_H

#include "protocol/observe.h"

/* Views are borrowed for the call of the observer. */
struct rp_decision {
    const char *file, *function;
    int line;
    /* A constant that follows the name of the node. $NAME stands for the member with that name, and $file for `path`. If
     * this is NULL, the decision gives the position of the node's next observation of the kind `explains`. */
    const char *text;
    enum rp_observation_kind explains;
    struct rp_view path, successor, reason;
    struct rp_view command; /* as in the log */
    uint64_t raft_id;       /* of $peer */
    uint64_t number;
    int error;
};

static inline bool rp_wants_decisions(const struct rp_observer *observer)
{
    return observer != NULL && observer->decided != NULL;
}

/* The further arguments are designated initializers of a struct rp_decision. */
#define RP_DECIDE_IF(observer, condition, ...)                                                     \
    (rp_wants_decisions(observer) && (condition)                                                   \
         ? (observer)->decided((observer)->context, &(struct rp_decision){.file = __FILE__,        \
                                                                          .function = __func__,    \
                                                                          .line = __LINE__,        \
                                                                          __VA_ARGS__})            \
         : (void)0)
#define RP_DECIDE(observer, ...) RP_DECIDE_IF(observer, true, __VA_ARGS__)

#endif
