/* The interface between unfold.c, which turns records into steps, and restarts.c, which estimates the starts and exits
 * of a container for which no record has a time. */
#ifndef REPLISIM_SIM_IMPORT_INCIDENT_UNFOLD_H
#define REPLISIM_SIM_IMPORT_INCIDENT_UNFOLD_H

#include "sim/import/incident/incident.h"

/* A container start or exit whose time is known. */
struct incident_start_or_exit {
    int64_t time_s;
    int64_t hidden_count; /* unobserved occurrences since the previous known one; -1 if unknown */
    const struct incident_event_record *record;
};
typedef SIM_ARRAY(struct incident_start_or_exit *) incident_points;

/* Returns true for a repeated BackOff, which may come long after the crash. */
static inline bool incident_is_repeated_back_off(const struct incident_start_or_exit *point)
{
    return point->record->type == INCIDENT_BACK_OFF && point->hidden_count > 0;
}

/* What is known about the node's container in one pod. */
struct incident_container_history {
    const struct incident_object *pod;
    incident_points starts, exits;
    incident_records loops; /* the records of repeated exits (crash loops) */
};

/* Adds the step if its time lies within the incident. Fails the job if there are too many steps. */
void incident_add_step_in_window(struct incident *incident, struct incident_step step);
/* Adds the record's repetitions to the import's total. Fails the job and returns false if that exceeds the limit. */
bool incident_check_repeat_limit(struct incident *incident,
                                 const struct incident_event_record *record, int64_t count);
/* Adds steps for all starts, and for the exits that are estimated. */
void incident_add_restarts(struct incident *incident, struct incident_container_history *history);

#endif
