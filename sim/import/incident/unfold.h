/* Between incident_unfold.c, which makes steps of records, and incident_restarts.c, which estimates the starts and
 * exits of a container that no record has a time for. */
#ifndef REPLISIM_SIM_IMPORT_INCIDENT_UNFOLD_H
#define REPLISIM_SIM_IMPORT_INCIDENT_UNFOLD_H

#include "sim/import/incident/incident.h"

/* A start or an exit whose time is known. */
struct incident_point {
    int64_t time_s;
    int64_t hidden_count; /* of its kind, between the one before and this; -1: not known */
    const struct incident_record *record;
};

static inline bool incident_is_late(const struct incident_point *point)
{
    return point->record->what == INCIDENT_BACK_OFF && point->hidden_count > 0;
}

/* Of the node's container in one pod. */
struct incident_history {
    const struct incident_object *pod;
    struct import_list starts, exits; /* points */
    struct import_list loops;         /* records of exits that are folded */
};

/* A step, if the time lies within the incident. The job fails when there are too many. */
void incident_mark(struct incident *incident, struct incident_step step);
/* Takes so many repetitions from what one import may work through. False: the job has failed. */
bool incident_afford(struct incident *incident, const struct incident_record *record,
                     int64_t count);
/* Marks all starts, and the exits that are estimated. */
void incident_mark_restarts(struct incident *incident, struct incident_history *history);

#endif
