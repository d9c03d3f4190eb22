#include "sim/result/reservations.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/json_value.h"
#include "sim/result/measurement.h"

json_t *sim_result_reserve(struct sim_result *result, enum sim_reservation kind, const char *text)
{
    char *line = sim_warning_copy(text);
    json_t *record = sim_reservation_add(&result->reservations, kind, line);
    free(line);
    return record;
}

/* Returns when a node first needed all data, or INFINITY. A node that only reads its files again makes no copies. */
static double find_first_refill_s(const struct sim_result *result, bool is_refill_planned)
{
    const json_t *first_stop = is_refill_planned ? json_array_get(result->marks, 0) : NULL;
    return fmin(result->lag.first_refill_s,
                first_stop != NULL ? json_number_value(json_array_get(first_stop, 0)) : INFINITY);
}

void sim_result_reserve_load(struct sim_result *result, const json_t *planned)
{
    json_t *data = json_object_get(planned, "data");
    const double refill_s =
        json_object_get(planned, "excess") != NULL
            ? 0
            : find_first_refill_s(result, json_is_true(json_object_get(planned, "has_refills")));
    if (data != NULL && isfinite(refill_s)) {
        json_t *record =
            sim_result_reserve(result, SIM_RESERVATION_LESS_DATA, sim_json_get_text(data, "text"));
        json_object_update_missing(record, data);
        json_object_set_new(record, "from_s", json_real(refill_s));
    }
    if (json_object_get(planned, "files") != NULL) {
        (void)sim_result_reserve(result, SIM_RESERVATION_FEWER_FILES,
                                 sim_json_get_text(planned, "files"));
    }
}

/* Adds a reservation unless the run has a limit on the metric, which shows that the state is intended. */
static void reserve_unless_limited(struct sim_result *result, const struct sim_expect *expect,
                                   enum sim_measure measure, const char *text)
{
    if (!sim_expect_is_stated(expect, measure)) {
        const enum sim_reservation kind =
            measure == SIM_MEASURE_REFUSED ? SIM_RESERVATION_REFUSED : SIM_RESERVATION_UNREADY;
        json_object_set_new(sim_result_reserve(result, kind, text), "allowed_by",
                            json_string(sim_measure_name(measure)));
    }
}

/* Adds a reservation if the checks of the run would hold for the wrong reason. */
static void require_evidence(struct sim_result *result, const struct sim_expect *expect)
{
    if (sim_measurement_of(result, SIM_MEASURE_REFUSED).value > 0 &&
        sim_json_get_count(result->writes, "acknowledged") == 0) {
        reserve_unless_limited(result, expect, SIM_MEASURE_REFUSED,
                               "Every write was refused, so none could be lost. If that is "
                               "intended, set a limit on `refused`.");
    } else if (result->visible.counts.unacknowledged_count > 0) {
        reserve_unless_limited(result, expect, SIM_MEASURE_REFUSED,
                               "Writes were still refused when the scenario ended, and the "
                               "cluster may never have taken them again. Let the scenario wait "
                               "for a writer, or set a limit on `refused`.");
    }
    /* If only limits judge the run, each is already undecided where that pod could matter. */
    if (result->has_released_unready_pod && expect->judge != SIM_JUDGE_CLIENTS) {
        reserve_unless_limited(result, expect, SIM_MEASURE_UNREADY,
                               "A pod was not ready when the scenario ended, and may never have "
                               "recovered. End the scenario with set:wait, or set a limit on "
                               "`unready`.");
    }
}

static void reopen_limits(struct sim_result *result, const struct sim_expect *expect,
                          json_t *record)
{
    for (enum sim_measure measure = 0; measure < SIM_MEASURE_COUNT; measure += 1) {
        const char *name = sim_measure_name(measure);
        const char *status = sim_json_get_text(result->limits, name);
        if (sim_expect_is_stated(expect, measure) && sim_reservation_covers(record, measure) &&
            strcmp(status, "exceeded") != 0) {
            sim_reservation_bind(record, measure, sim_expect_is_asked(expect, measure));
            if (strcmp(status, "met") == 0) {
                json_object_set_new(result->limits, name, json_string("undecided"));
            }
        }
    }
}

void sim_result_apply_reservations(struct sim_result *result, const struct sim_expect *expect)
{
    if (!expect->has_violates) { /* Such a run passes only by showing its violation. */
        require_evidence(result, expect);
    }
    if (result->files + result->lost_count == 0 &&
        sim_json_get_count(result->writes, "acknowledged") == 0) {
        (void)sim_result_reserve(result, SIM_RESERVATION_NO_DATA,
                                 "The run had no write and no stored file, so nothing could be "
                                 "lost.");
    }
    sim_reservations_derive(&result->reservations, result->load, result->manifests);
    for (size_t index = 0; index < json_array_size(result->reservations); index += 1) {
        reopen_limits(result, expect, json_array_get(result->reservations, index));
    }
}
