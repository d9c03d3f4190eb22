#include "sim/base/reservation.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/builder.h"
#include "sim/base/json_value.h"

/* A scenario can make any number of reservations. Beyond this many, only those of a new kind are kept. */
#define RECORD_COUNT_MAX 100

#define RESERVATION_ROW(name, code, groups) {code, groups},
static const struct {
    const char *code;
    unsigned groups;
} KINDS[] = {SIM_RESERVATION_TABLE(RESERVATION_ROW)};

static enum sim_limit_group group_of(enum sim_measure measure)
{
    switch (measure) {
    case SIM_MEASURE_NO_READER:
    case SIM_MEASURE_NO_WRITER:
    case SIM_MEASURE_NO_LEADER:
    case SIM_MEASURE_DEAD_ENDPOINT: return SIM_LIMITS_OUTAGES;
    case SIM_MEASURE_LOST:
    case SIM_MEASURE_LOST_FILES:
    case SIM_MEASURE_AVOIDABLE_LOSS: return SIM_LIMITS_LOSS;
    case SIM_MEASURE_NEVER_VISIBLE: return SIM_LIMITS_NEVER_VISIBLE;
    case SIM_MEASURE_LATE: return SIM_LIMITS_DELAYS;
    default:
        return sim_measure_unit(measure) == SIM_UNIT_SECONDS ? SIM_LIMITS_DELAYS : SIM_LIMITS_NONE;
    }
}

json_t *sim_reservation_add(json_t **list, enum sim_reservation kind, const char *text)
{
    *list = *list != NULL ? *list : json_array();
    const size_t count = json_array_size(*list);
    for (size_t index = 0; index < count; index += 1) {
        json_t *known = json_array_get(*list, index);
        if (strcmp(sim_json_get_text(known, "code"), KINDS[kind].code) == 0 &&
            (count >= RECORD_COUNT_MAX || strcmp(sim_json_get_text(known, "text"), text) == 0)) {
            return known;
        }
    }
    json_t *limits = KINDS[kind].groups != SIM_LIMITS_NONE ? json_array() : NULL;
    for (enum sim_measure measure = 0; measure < SIM_MEASURE_COUNT; measure += 1) {
        if ((KINDS[kind].groups & group_of(measure)) != 0) {
            json_array_append_new(limits, json_string(sim_measure_name(measure)));
        }
    }
    json_array_append_new(*list, json_pack("{ss so ss so*}", "code", KINDS[kind].code, "text",
                                           sim_json_text(text), "undecided",
                                           limits != NULL ? "nothing" : "run", "limits", limits));
    return json_array_get(*list, count);
}

bool sim_reservation_covers(const json_t *record, enum sim_measure measure)
{
    const char *name = sim_measure_name(measure);
    const json_t *limits = json_object_get(record, "limits");
    bool is_covered = strcmp(sim_json_get_text(record, "limit"), name) == 0;
    for (size_t index = 0; index < json_array_size(limits); index += 1) {
        is_covered |= strcmp(json_string_value(json_array_get(limits, index)), name) == 0;
    }
    return is_covered;
}

void sim_reservation_bind(json_t *record, enum sim_measure measure, bool is_asked)
{
    if (is_asked || json_object_get(record, "limit") == NULL) {
        json_object_update_new(record, json_pack("{ss ss}", "limit", sim_measure_name(measure),
                                                 "undecided", is_asked ? "sweep" : "run"));
    }
}

const json_t *sim_reservations_find_binding(const json_t *list)
{
    for (size_t index = 0; index < json_array_size(list); index += 1) {
        const json_t *record = json_array_get(list, index);
        if (strcmp(sim_json_get_text(record, "undecided"), "nothing") != 0) {
            return record;
        }
    }
    return NULL;
}

/* Adds a reservation for the earliest window whose backlog grew without a fault. The first window is the whole run. */
static void add_growing_backlog(json_t **list, const json_t *load)
{
    for (size_t index = 0; index < json_array_size(load); index += 1) {
        const json_t *window = json_array_get(load, index);
        if (strcmp(sim_json_get_text(window, "backlog"), "growing") == 0 &&
            !json_is_true(json_object_get(window, "disturbed")) &&
            strcmp(sim_json_get_text(window, "cause"), "fault") != 0) {
            json_t *record = sim_reservation_add(
                list, SIM_RESERVATION_GROWING_BACKLOG,
                "The backlog grew without a fault, so a longer run would have longer delays.");
            (void)json_object_set(record, "from_s", json_object_get(window, "from_s"));
            return;
        }
    }
}

/* The last word of an item's name is its subject, as in setting/arc-reader/ARC_CLUSTER_REPLICATION_LAG_LIMIT. */
static void add_unsimulated_settings(json_t **list, const json_t *names)
{
    for (size_t index = 0; index < json_array_size(names); index += 1) {
        const char *name = json_string_value(json_array_get(names, index));
        const char *subject = name != NULL ? strrchr(name, '/') : NULL;
        if (subject != NULL && (strstr(subject, "/ARC_CLUSTER_REPLICATION_") != NULL ||
                                strstr(subject, "/ARC_INGEST_MAX_BUFFER_") != NULL)) {
            char *text = strstr(name, "unknown-value/") == name
                             ? sim_format("The manifests lack the value of %s. Give it with "
                                          "--config.",
                                          subject + 1)
                             : sim_format("%s is set, but not simulated.", subject + 1);
            (void)sim_reservation_add(list, SIM_RESERVATION_UNSIMULATED_SETTING, text);
            free(text);
        }
    }
}

void sim_reservations_derive(json_t **list, const json_t *load, const json_t *manifests)
{
    add_unsimulated_settings(list, json_object_get(manifests, "not_simulated"));
    add_growing_backlog(list, load);
}
