#include "sim/result/outcome.h"

#include <math.h>

#include "sim/base/figure.h"
#include "sim/base/json_value.h"

/* A figure counts as exact if its ceiling is this close, as in reports. */
#define NEGLIGIBLE_FACTOR 1.05

static void add_figure(json_t *outcome, const char *key, json_t *value, bool is_lower_bound)
{
    json_object_set_new(outcome, key, value);
    if (is_lower_bound) {
        json_array_append_new(json_object_get(outcome, "lower_bounds"), json_string(key));
    }
}

static void add_count(json_t *outcome, const char *key, uint64_t count)
{
    add_figure(outcome, key, sim_json_count(count), false);
}

/* NAN adds nothing, and INFINITY becomes null. */
static void add_seconds(json_t *outcome, const char *key, double value_s, double ceiling_s)
{
    if (!isnan(value_s)) {
        add_figure(outcome, key, sim_json_real(value_s), ceiling_s > NEGLIGIBLE_FACTOR * value_s);
    }
}

static void add_writes(json_t *outcome, const struct sim_result *result)
{
    const struct sim_visible_report *waits = &result->visible;
    const struct sim_lag_statistics *all = &waits->all;
    const struct sim_visible_counts *counts = &waits->counts;
    const uint64_t timed_count =
        all->ends[SIM_LAG_ARRIVED] + all->ends[SIM_LAG_AFTER_STORY] + all->ends[SIM_LAG_MISSING];
    add_count(outcome, "acknowledged", sim_json_get_count(result->writes, "acknowledged"));
    add_count(outcome, "refused", result->refused_write_count);
    add_count(outcome, "unanswered", sim_json_get_count(result->writes, "unanswered"));
    add_count(outcome, "never_visible", all->ends[SIM_LAG_MISSING] - counts->unacknowledged_count);
    add_count(outcome, "unacknowledged", counts->unacknowledged_count);
    add_count(outcome, "timed", timed_count);
    RP_ASSERT(timed_count <=
              sim_json_get_count(outcome, "acknowledged") + counts->unacknowledged_count);
    if (timed_count == 0) {
        return;
    }
    add_seconds(outcome, "p50_s", all->p50_s, all->ceilings_s[0]);
    add_seconds(outcome, "p90_s", all->p90_s, all->ceilings_s[1]);
    add_seconds(outcome, "p99_s", all->p99_s, all->ceilings_s[2]);
    add_seconds(outcome, "max_s", all->max_s, all->ceilings_s[3]);
    add_seconds(outcome, "tolerance_s", (double)waits->tolerance_ns / 1e9, 0);
    add_figure(outcome, "late", sim_json_count(counts->late_count), counts->maybe_late_count > 0);
    (void)json_object_set(outcome, "held_up", result->held_up); /* NULL adds nothing. */
    if (timed_count > all->ends[SIM_LAG_MISSING]) {
        add_figure(outcome, "slowest_s", json_real((double)counts->longest.wait_ns / 1e9),
                   counts->has_lower_bound);
    }
}

static void add_outage(json_t *outcome, const char *key, const struct sim_result *result,
                       enum sim_measure measure)
{
    const struct sim_measurement found = sim_measurement_of(result, measure);
    add_seconds(outcome, key, found.value, found.ceiling);
}

/* Only the effects of a:send and a:replay count answers. */
static void add_attacks(json_t *outcome, const json_t *effects)
{
    uint64_t sent_count = 0, accepted_count = 0, harmless_count = 0;
    for (size_t index = 0; index < json_array_size(effects); index += 1) {
        const json_t *record = json_array_get(effects, index);
        const char *kind = sim_json_get_text(record, "kind");
        if (strcmp(kind, "send") == 0 || strcmp(kind, "replay") == 0) {
            sent_count += sim_json_get_count(record, "count");
            accepted_count += sim_json_get_count(record, "accepted");
            harmless_count +=
                sim_json_get_count(record, "refused") + sim_json_get_count(record, "late");
        }
    }
    RP_ASSERT(accepted_count + harmless_count <= sent_count);
    if (sent_count > 0) {
        add_count(outcome, "attacks", sent_count);
        add_count(outcome, "attacks_accepted", accepted_count);
        add_count(outcome, "attacks_unknown", sent_count - accepted_count - harmless_count);
    }
}

json_t *sim_outcome_json(const struct sim_result *result)
{
    if (result->verdict != SIM_VERDICT_PASS && result->verdict != SIM_VERDICT_FAIL) {
        return json_null();
    }
    json_t *outcome = json_pack("{s[]}", "lower_bounds");
    add_count(outcome, "lost", result->lost_write_count);
    if (result->writes != NULL) {
        add_writes(outcome, result);
    }
    add_outage(outcome, "incomplete_s", result, SIM_MEASURE_INCOMPLETE);
    /* A node whose replication is off never counts as behind, so a 0 would say nothing. */
    const bool is_watched = result->guarantees.reason != SIM_UNJUDGED_TURNED_OFF ||
                            sim_measurement_of(result, SIM_MEASURE_BEHIND).value > 0;
    if (result->service == NULL && result->lag.staleness != NULL && is_watched) {
        add_outage(outcome, "behind_s", result, SIM_MEASURE_BEHIND);
    }
    add_outage(outcome, "no_reader_s", result, SIM_MEASURE_NO_READER);
    add_outage(outcome, "no_writer_s", result, SIM_MEASURE_NO_WRITER);
    add_outage(outcome, "dead_endpoint_s", result, SIM_MEASURE_DEAD_ENDPOINT);
    /* Standalone pods are simulated as a cluster without replication, but need no leader. */
    if (result->guarantees.reason != SIM_UNJUDGED_TURNED_OFF) {
        add_outage(outcome, "no_leader_s", result, SIM_MEASURE_NO_LEADER);
    }
    if (result->availability != NULL) {
        add_count(outcome, "restarts", result->restart_count);
    }
    if (result->service != NULL) {
        add_count(outcome, "unready", result->unready_count);
    }
    add_attacks(outcome, result->effects);
    if (result->is_measure_only) {
        return outcome;
    }
    if (result->guarantees.is_complete && !result->is_judged_from_outside) {
        const rp_time_ns wrong_ns = result->guarantees.wrong_rows_ns;
        const bool is_open = result->guarantees.are_wrong_rows_open ||
                             result->invisible_deletion_count > 0 ||
                             sim_guarantee_violation(result, SIM_NOTHING_ELSE) != NULL;
        add_seconds(outcome, "wrong_rows_s",
                    wrong_ns < SIM_ACCOUNT_NOTICE_NS ? 0 : (double)wrong_ns / 1e9,
                    is_open ? INFINITY : 0);
    }
    json_t *broken = json_array();
    for (enum sim_guarantee each = 0; each < SIM_GUARANTEE_COUNT; each += 1) {
        const struct sim_violation *violation = sim_guarantee_violation(result, each);
        if (violation != NULL) {
            json_array_append_new(broken, json_string(violation->property));
        }
    }
    add_count(outcome, "broken_count", json_array_size(broken));
    json_object_set_new(outcome, "broken", broken);
    json_object_update(outcome, result->diagnosis);
    return outcome;
}

struct sim_measurement sim_outcome_measurement(const struct sim_result *result,
                                               enum sim_measure measure)
{
    const struct sim_figure *figure = sim_figure_named(sim_measure_name(measure));
    RP_ASSERT(figure != NULL);
    json_t *outcome = sim_outcome_json(result);
    const json_t *bounds = json_object_get(outcome, "lower_bounds");
    const json_t *own = json_object_get(outcome, figure->key);
    const json_t *added = figure->plus != NULL ? json_object_get(outcome, figure->plus) : NULL;
    const double value = own == NULL ? NAN : json_number_value(own) + json_number_value(added);
    struct sim_measurement found = {value, value, "", result->virtual_seconds};
    if (measure == SIM_MEASURE_ATTACKS) { /* An attack without an answer may have been accepted. */
        found.ceiling += (double)sim_json_get_count(outcome, "attacks_unknown");
    }
    for (size_t index = 0; index < json_array_size(bounds); index += 1) {
        if (strcmp(json_string_value(json_array_get(bounds, index)), figure->key) == 0) {
            found.ceiling = INFINITY;
        }
    }
    json_decref(outcome);
    return found;
}
