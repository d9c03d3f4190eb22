#include "sim/result/caveat.h"

#include <math.h>

#include "sim/base/json_value.h"

/* Any change of the primary writer causes a refusal of up to this length. */
#define NORMAL_REFUSAL_S 1.0

/* The worst caveat comes last. */
enum caveat { NONE, AFTER_RECOVERY, PARTLY_JUDGED, EXCUSED_LOSS };
static const char *const CODES[] = {NULL, "after-recovery", "partly-judged", "excused-loss"};

/* ---- Facts: each function returns true if it has added one ------------------------------------ */

static bool add_count(json_t *item, const char *key, uint64_t count)
{
    if (count > 0) {
        json_object_set_new(item, key, sim_json_count(count));
    }
    return count > 0;
}

static bool add_delay(json_t *item, const char *key, rp_time_ns delay_ns)
{
    if (delay_ns >= SIM_ACCOUNT_NOTICE_NS) {
        json_object_set_new(item, key, json_real((double)delay_ns / 1e9));
    }
    return delay_ns >= SIM_ACCOUNT_NOTICE_NS;
}

static bool is_ongoing(const json_t *outages, const char *key)
{
    return json_is_true(json_object_get(json_object_get(outages, key), "at_end"));
}

static bool add_outage(json_t *item, const json_t *outages, const char *key, double normal_s)
{
    json_t *outage = json_object_get(outages, key);
    const double seconds = json_number_value(json_object_get(outage, "seconds"));
    const bool is_notable = seconds > (is_ongoing(outages, key) ? 0 : normal_s);
    if (is_notable) {
        json_object_set(item, key, outage);
    }
    return is_notable;
}

/* Staleness is measured in every run, but incomplete queries only with clients or controllers. */
static bool add_staleness(json_t *item, const struct sim_result *result)
{
    double behind_s = 0;
    const char *name;
    json_t *node;
    json_object_foreach(result->lag.staleness, name, node)
    {
        if (json_number_value(json_object_get(node, "behind")) > 0) {
            behind_s = fmax(behind_s, json_number_value(json_object_get(node, "ready_max")));
        }
    }
    if (behind_s > 0) {
        json_object_set_new(item, "behind_s", json_real(behind_s));
    }
    return behind_s > 0;
}

/* These properties also see doubled rows, and gaps that are too short for the measurements. */
static bool add_wrong_answers(json_t *item, const struct sim_result *result)
{
    for (size_t row = 0; row < result->violation_count; row += 1) {
        enum sim_property property;
        if (sim_property_parse(rp_view_text(result->violations[row].property), &property) &&
            (property == SIM_PROP_QUERY_COMPLETE || property == SIM_PROP_STAYS_COMPLETE ||
             property == SIM_PROP_ROWS_STAY)) {
            json_object_set_new(item, "violated", json_string(sim_property_name(property)));
            return true;
        }
    }
    return false;
}

/* ---- The guarantees --------------------------------------------------------------------------- */

static enum caveat qualify_kept(const struct sim_result *result, json_t *item)
{
    const struct sim_exemptions *exemptions = &result->guarantees.exemptions;
    const uint64_t unflushed_count = sim_json_get_count(result->writes, "unflushed");
    const bool is_partial =
        add_count(item, "unjudged_writes", exemptions->down_count + unflushed_count);
    if (result->lost_count == 0) {
        return is_partial ? PARTLY_JUDGED : NONE;
    }
    json_object_set_new(
        item, "lost",
        json_pack("{so so so so sb sb}", "count", sim_json_count(result->lost_count), "bytes",
                  sim_json_count(result->lost_bytes), "writes",
                  sim_json_count(sim_json_get_count(result->writes, "lost")), "on_claims",
                  sim_json_count(result->on_claim_count), "by_fault", exemptions->faulted_count > 0,
                  "by_timeout", exemptions->timed_out_count > 0));
    return EXCUSED_LOSS;
}

static enum caveat qualify_readable(const struct sim_result *result, json_t *item)
{
    const struct sim_guarantee_report *report = &result->guarantees;
    bool was_harmed = add_outage(item, result->service, "incomplete", 0);
    was_harmed |= add_staleness(item, result);
    was_harmed |= add_delay(item, "invisible_s", result->visible.counts.longest.wait_ns);
    was_harmed |= add_wrong_answers(item, result);
    was_harmed |= report->start_counts[SIM_START_EXCUSED] > 0;
    /* Queries never recover the writes that no running node has. */
    if (result->lost_count + report->exemptions.down_count +
            sim_json_get_count(result->writes, "unflushed") >
        0) {
        json_object_set_new(item, "lacks", json_string("copy"));
        return PARTLY_JUDGED;
    }
    return was_harmed ? AFTER_RECOVERY : NONE;
}

static enum caveat qualify_available(const struct sim_result *result, json_t *item)
{
    const struct sim_guarantee_report *report = &result->guarantees;
    bool was_harmed = add_outage(item, result->availability, "no_writer", NORMAL_REFUSAL_S);
    was_harmed |= add_outage(item, result->availability, "no_reader", 0);
    was_harmed |= add_count(item, "refused", sim_json_get_count(result->writes, "refused"));
    if (report->exemptions.has_no_writer ||
        (report->has_no_reader && is_ongoing(item, "no_reader"))) {
        json_object_set_new(item, "lacks",
                            json_string(report->exemptions.has_no_writer ? "writer" : "reader"));
        return PARTLY_JUDGED;
    }
    return was_harmed ? AFTER_RECOVERY : NONE;
}

void sim_caveat_add(const struct sim_result *result, enum sim_guarantee guarantee, json_t *item)
{
    const struct sim_guarantee_report *report = &result->guarantees;
    enum caveat caveat = NONE;
    RP_ASSERT(report->is_complete);
    if (guarantee == SIM_KEPT) {
        caveat = qualify_kept(result, item);
    } else if (guarantee == SIM_READABLE) {
        caveat = qualify_readable(result, item);
    } else if (guarantee == SIM_AVAILABLE) {
        caveat = qualify_available(result, item);
    } else if (add_delay(item, "wrong_rows_s", report->wrong_rows_ns)) {
        caveat = AFTER_RECOVERY;
    }
    if (add_count(item, "unjudged_nodes", report->exemptions.small_count) &&
        caveat < PARTLY_JUDGED) {
        caveat = PARTLY_JUDGED;
    }
    if (caveat == AFTER_RECOVERY &&
        (is_ongoing(item, "incomplete") || is_ongoing(item, "no_writer") ||
         is_ongoing(item, "no_reader"))) {
        json_object_set_new(item, "held_after_s", json_real(report->judged_after_s));
    }
    if (caveat != NONE) {
        json_object_set_new(item, "caveat", json_string(CODES[caveat]));
    }
}
