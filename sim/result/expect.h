/* What a scenario expects of its run, and the judgement of a result by it (invariants, Releases). */
#ifndef REPLISIM_SIM_RESULT_EXPECT_H
#define REPLISIM_SIM_RESULT_EXPECT_H

#include "protocol/release.h"
#include "sim/base/limit.h"
#include "sim/result/property.h"

struct sim_result;

/* The values of `expect.judge`: see invariants.md, Releases. */
enum sim_judge { SIM_JUDGE_ALL, SIM_JUDGE_CURRENT, SIM_JUDGE_CLIENTS };

struct sim_expect {
    bool has_violates;
    bool may_be_unseen;         /* The run is too short or too lean to require that violation. */
    enum sim_property violates; /* must be seen at least once */
    bool accepts[RP_RELEASE_COUNT]; /* exceptions of these releases are no failures */
    bool
        is_reporting_properties; /* `properties = "report"`: their violations do not fail the run */
    enum sim_judge judge;
    struct sim_limit at_most[SIM_MEASURE_COUNT]; /* by measure */
    /* The limits of --at-most, which `at_most` has too unless the scenario's own are stricter. */
    struct sim_limit asked[SIM_MEASURE_COUNT];
    /* The scenario has replaced the default limit on lost writes, or on the other writes that never become visible. */
    bool allows_lost, allows_never_visible;
    bool limits_unregistered; /* The scenario itself limits `unregistered`. */
};

/* Adds a limit. Of two limits on one measure the stricter one applies. */
void sim_expect_limit(struct sim_expect *expect, const struct sim_limit *limit);
/* Adds a limit of --at-most. One on `visible` also applies to each window, as in a report. */
void sim_expect_ask(struct sim_expect *expect, const struct sim_limit *limit);
bool sim_expect_is_stated(const struct sim_expect *expect, enum sim_measure measure);
bool sim_expect_is_asked(const struct sim_expect *expect, enum sim_measure measure);

/* Sets `is_tolerated` of each violation and the verdict (one that is `error` stays). A violation
 * belongs to its node and is looked up under `release_of` that node; one without a node is not
 * tolerated, but for a wait of the story (`liveness`) that names invariants which do not hold, all of them
 * awaited or excepted. Added as `scenario-check`: an awaited violation that was not seen, at the place
 * "expect/not-seen"; a measure above its limit, at "expect/at-most-" and its name;
 * and more lost writes or files than there may be, at "expect/lost-" and the cause of the first.
 * By default no write may be lost or never visible (invariants.md, "Lost and invisible writes"). Whatever the run did not
 * test is added to its reservations. */
void sim_expect_apply(const struct sim_expect *expect, struct sim_result *result, void *context,
                      enum rp_release (*release_of)(void *context, const char *node));

/* Is it that an awaited violation was not seen? */
bool sim_is_unseen(const char *place);
/* Is it that more files are lost than the scenario allows? */
bool sim_is_loss(const char *place);
/* Returns the name of the measure whose limit was exceeded at this place, or NULL for other places. */
const char *sim_limit_at(const char *place);
/* Returns the place of an exceeded limit, which the caller frees. For a loss, it is one that sim_is_loss accepts. */
char *sim_limit_place(enum sim_measure measure);
/* Returns the rank of a violation: that of its property, or for an exceeded limit that of the measure. */
enum sim_rank sim_violation_rank(const char *property, const char *place);

#endif
