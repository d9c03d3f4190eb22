/* Compares a live run with the simulation of the same scenario and seed: `--compare`. */
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>

#include "sim/base/json_value.h"
#include "sim/tools/live/run/run_internal.h"

/* Timeouts of elections and retries are random, so two lags agree unless one exceeds FACTOR times the other plus MARGIN. */
#define LAG_FACTOR     2.0
#define LAG_MARGIN_S   5.0
#define LAG_SEED_COUNT 8

/* Takes the two texts. */
static void add_row(json_t *rows, const char *what, char *simulated, char *live, bool agrees)
{
    json_array_append_new(rows, json_pack("{ss ss ss sb}", "what", what, "simulated", simulated,
                                          "live", live, "agrees", agrees));
    free(simulated);
    free(live);
}

static bool fails_by(const struct sim_result *result, const char *property)
{
    for (size_t index = 0; index < result->violation_count; index += 1) {
        const struct sim_violation *violation = &result->violations[index];
        if (!violation->is_tolerated && !violation->is_awaited &&
            strcmp(violation->property, property) == 0) {
            return true;
        }
    }
    return false;
}

/* Returns "pass", or the failed properties. Those that the live run cannot judge are marked. */
static char *describe_verdict(const struct sim_result *result, const struct sim_result *live)
{
    struct sim_builder text = {0};
    for (enum sim_property property = 0; property < SIM_PROPERTY_COUNT; property += 1) {
        if (fails_by(result, sim_property_name(property))) {
            sim_builder_format(&text, "%s%s%s", text.length_bytes == 0 ? "fail: " : ", ",
                               sim_property_name(property),
                               live->is_not_judged[property] ? " (not judged live)" : "");
        }
    }
    sim_builder_text(&text, text.length_bytes == 0 ? "pass" : "");
    return sim_builder_take(&text);
}

/* Two failures agree if they share a property. */
static bool do_verdicts_agree(const struct sim_result *simulated, const struct sim_result *live)
{
    bool agree = simulated->verdict == SIM_VERDICT_PASS && live->verdict == SIM_VERDICT_PASS;
    for (enum sim_property property = 0; property < SIM_PROPERTY_COUNT; property += 1) {
        const char *name = sim_property_name(property);
        agree = agree || (fails_by(simulated, name) && fails_by(live, name));
    }
    return agree;
}

static char *describe_leader(const struct sim_pod *leader)
{
    return sim_copy_text(leader == NULL ? "none" : leader->label);
}

static char *describe_lag(double lag_s)
{
    return isnan(lag_s)   ? sim_copy_text("no copies")
           : isinf(lag_s) ? sim_copy_text("never arrived")
                          : sim_format("%.3f s", lag_s);
}

static bool is_near(double left_s, double right_s)
{
    return isnan(left_s) == isnan(right_s) && !(left_s > LAG_FACTOR * right_s + LAG_MARGIN_S) &&
           !(right_s > LAG_FACTOR * left_s + LAG_MARGIN_S);
}

static bool do_lags_agree(const struct sim_result *left, const struct sim_result *right)
{
    return is_near(left->lag.all.p50_s, right->lag.all.p50_s) &&
           is_near(left->lag.all.max_s, right->lag.all.max_s);
}

/* `other_seed` is 0 for the live run's own seed. */
static void add_lag(json_t *rows, const char *what, double simulated_s, double live_s,
                    uint64_t other_seed)
{
    char *lag = describe_lag(simulated_s);
    add_row(rows, what,
            sim_format(other_seed == 0 ? "%s" : "%s (seed %" PRIu64 ")", lag, other_seed),
            describe_lag(live_s), is_near(simulated_s, live_s));
    free(lag);
}

/* A live run does not draw the random numbers of its seed in the simulation's order, so a retry may cost a minute in only
 * one of them. Its lag differs only if none of the next seeds comes near it either. */
static void add_lags(json_t *rows, struct script_options options, const struct sim_result *left,
                     const struct sim_result *right)
{
    struct script_outcome other = {.world = NULL};
    uint64_t other_seed = 0;
    for (int count = 1; count < LAG_SEED_COUNT && !do_lags_agree(left, right); count += 1) {
        script_outcome_clear(&other);
        options.seed += 1;
        sim_must_succeed(script_run_file(&options, &other));
        if (other.end == SCRIPT_END_PASS || other.end == SCRIPT_END_FAIL) {
            other_seed = do_lags_agree(other.result, right) ? options.seed : 0;
            left = other_seed != 0 ? other.result : left;
        }
    }
    add_lag(rows, "lag.p50", left->lag.all.p50_s, right->lag.all.p50_s, other_seed);
    add_lag(rows, "lag.max", left->lag.all.max_s, right->lag.all.max_s, other_seed);
    script_outcome_clear(&other);
}

static void add_violation(struct sim_result *result, const json_t *row)
{
    const char *what = sim_json_get_text(row, "what");
    *sim_result_add_violation(result) = (struct sim_violation){
        .property = sim_copy_text(sim_property_name(SIM_PROP_SCENARIO_CHECK)),
        .time_ns = (uint64_t)(result->virtual_seconds * 1e9),
        .node = sim_copy_text(""),
        .place = sim_format("compare/%s", what),
        .detail = sim_format("the runs differ in %s: %s simulated, %s live", what,
                             sim_json_get_text(row, "simulated"), sim_json_get_text(row, "live")),
    };
    result->verdict = SIM_VERDICT_FAIL;
}

json_t *live_compare(const struct script_options *options, const struct script_outcome *simulated,
                     struct script_outcome *live)
{
    const struct sim_result *left = simulated->result, *right = live->result;
    const struct sim_pod *left_leader = simulated->world->run->last_leader;
    const struct sim_pod *right_leader = live->world->run->last_leader;
    json_t *rows = json_array();
    add_row(rows, "verdict", describe_verdict(left, right), describe_verdict(right, right),
            do_verdicts_agree(left, right));
    /* Which files are lost in a crash, and who wins an election, is a matter of milliseconds. */
    add_row(rows, "lost", sim_format("%llu", (unsigned long long)left->lost_count),
            sim_format("%llu", (unsigned long long)right->lost_count),
            (left->lost_count == 0) == (right->lost_count == 0));
    add_row(rows, "leader", describe_leader(left_leader), describe_leader(right_leader),
            (left_leader == NULL) == (right_leader == NULL));
    add_lags(rows, *options, left, right);
    for (size_t index = 0; index < json_array_size(rows); index += 1) {
        if (json_is_false(json_object_get(json_array_get(rows, index), "agrees"))) {
            add_violation(live->result, json_array_get(rows, index));
        }
    }
    return rows;
}
