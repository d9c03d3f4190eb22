#include "sim/result/measurement.h"

#include <math.h>

#include "sim/base/json_value.h"
#include "sim/lag/staleness.h"
#include "sim/result/outcome.h"

static double number_at(const json_t *object, const char *key)
{
    return json_number_value(json_object_get(object, key));
}

static struct sim_measurement exactly(const struct sim_result *result, double value)
{
    return (struct sim_measurement){value, value, "", result->virtual_seconds};
}

static struct sim_measurement read_quantile(const struct sim_result *result,
                                            const struct sim_lag_statistics *sums, size_t index)
{
    const double values_s[] = {sums->p50_s, sums->p90_s, sums->p99_s, sums->max_s};
    struct sim_measurement found = exactly(result, sim_lag_count(sums) > 0 ? values_s[index] : NAN);
    found.ceiling = fmax(found.value, sums->ceilings_s[index]);
    return found;
}

/* Staleness is measured until the scenario returns. The time in which a node then catches up limits the rest. */
static struct sim_measurement read_staleness(const struct sim_result *result,
                                             enum sim_measure measure)
{
    struct sim_measurement stalest = exactly(result, 0), behind = stalest;
    const char *name;
    json_t *node;
    json_object_foreach(result->lag.staleness, name, node)
    {
        const json_t *end = json_object_get(node, "at_end");
        const bool is_unlimited =
            end != NULL && (result->is_assisted || json_is_null(json_object_get(end, "after_s")));
        const double after_s = is_unlimited ? INFINITY : number_at(end, "after_s");
        const double final_s = number_at(end, "staleness_s") + after_s;
        behind.value += number_at(node, "behind");
        behind.ceiling +=
            number_at(node, "behind") + (final_s * 1e9 > SIM_STALENESS_FRESH_NS ? after_s : 0);
        if (number_at(node, "max") > stalest.value) {
            stalest = (struct sim_measurement){number_at(node, "max"), stalest.ceiling, name,
                                               number_at(node, "max_at")};
        }
        stalest.ceiling = fmax(stalest.ceiling, fmax(stalest.value, final_s));
    }
    return measure == SIM_MEASURE_STALE_MAX ? stalest : behind;
}

json_t *sim_measurement_member(const struct sim_result *result, enum sim_measure measure)
{
    json_t *member = json_object_get(result->availability, sim_measure_name(measure));
    return member != NULL ? member : json_object_get(result->service, sim_measure_name(measure));
}

static struct sim_measurement read_service(const struct sim_result *result,
                                           enum sim_measure measure)
{
    const json_t *member = sim_measurement_member(result, measure);
    if (member == NULL || sim_measure_unit(measure) == SIM_UNIT_COUNT) {
        return exactly(result, member == NULL ? NAN : number_at(member, "count"));
    }
    const double seconds = number_at(member, "seconds");
    const bool is_lower_bound = json_is_true(json_object_get(member, "lower_bound"));
    return (struct sim_measurement){seconds, is_lower_bound ? INFINITY : seconds, "",
                                    number_at(member, "longest_from_s")};
}

static struct sim_measurement read_visible(const struct sim_result *result,
                                           enum sim_measure measure)
{
    RP_ASSERT(measure >= SIM_MEASURE_VISIBLE_P50 && measure <= SIM_MEASURE_VISIBLE_MAX);
    struct sim_measurement found =
        read_quantile(result, &result->visible.all, measure - SIM_MEASURE_VISIBLE_P50);
    if (measure == SIM_MEASURE_VISIBLE_MAX) {
        const bool has_writer = json_is_string(json_object_get(result->visible.slowest, "writer"));
        found.node = has_writer ? sim_json_get_text(result->visible.slowest, "node") : "";
        found.time_s = number_at(result->visible.slowest, "acknowledged_s");
    }
    return found;
}

struct sim_measurement sim_measurement_in_window(const struct sim_result *result,
                                                 enum sim_measure measure, size_t window)
{
    RP_ASSERT(measure >= SIM_MEASURE_VISIBLE_P50 && measure <= SIM_MEASURE_VISIBLE_MAX);
    RP_ASSERT(result->visible.is_measured && window < json_array_size(result->lag.windows));
    return read_quantile(result, &result->visible.windows[window],
                         measure - SIM_MEASURE_VISIBLE_P50);
}

struct sim_measurement sim_measurement_of(const struct sim_result *result, enum sim_measure measure)
{
    switch (sim_measure_source(measure)) {
    case SIM_SOURCE_OUTCOME: return sim_outcome_measurement(result, measure);
    case SIM_SOURCE_SERVICE: return read_service(result, measure);
    case SIM_SOURCE_OWN: break;
    }
    switch (measure) {
    case SIM_MEASURE_LAG_P50:
    case SIM_MEASURE_LAG_P90:
    case SIM_MEASURE_LAG_P99:
    case SIM_MEASURE_LAG_MAX:
        return read_quantile(result, &result->lag.all, measure - SIM_MEASURE_LAG_P50);
    case SIM_MEASURE_STALE_MAX:
    case SIM_MEASURE_BEHIND: return read_staleness(result, measure);
    case SIM_MEASURE_BYTES: return exactly(result, (double)result->bytes_replicated);
    case SIM_MEASURE_MISSING: return exactly(result, (double)result->lag.all.ends[SIM_LAG_MISSING]);
    case SIM_MEASURE_LOST: return exactly(result, (double)result->lost_write_count);
    case SIM_MEASURE_LOST_FILES: return exactly(result, (double)result->lost_count);
    default: return read_visible(result, measure);
    }
}

static void add_bound(json_t *bounds, const char *name, struct sim_measurement found)
{
    if (found.ceiling > found.value) {
        json_object_set_new(bounds, name,
                            json_pack("{so}", "ceiling", sim_json_real(found.ceiling)));
    }
}

json_t *sim_measurement_bounds_json(const struct sim_result *result)
{
    /* Refills have no limits, so they are not in enum sim_measure. */
    static const char *const refills[] = {"refill.p50", "refill.p90", "refill.p99", "refill.max"};
    json_t *bounds = json_object();
    for (enum sim_measure measure = 0; measure < SIM_MEASURE_COUNT; measure++) {
        add_bound(bounds, sim_measure_name(measure), sim_measurement_of(result, measure));
    }
    for (size_t index = 0; index < sizeof refills / sizeof refills[0]; index += 1) {
        add_bound(bounds, refills[index], read_quantile(result, &result->lag.refills, index));
    }
    return bounds;
}
