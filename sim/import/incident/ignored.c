/* Counts the events that are not replayed, and reports why in the import's summary. */
#include "sim/import/incident/incident.h"

#define REASONS_SHOWN_MAX 50

/* A group of events with the same unrecognized reason and the same kind of object. */
struct unknown_reason_events {
    const struct incident_object *object; /* the object of the group's first event */
    const struct incident_event_record *record;
    size_t count;
};

struct ignored_event_counts {
    struct rp_table unknowns;
    size_t routine_count, sidecar_count, outside_count, foreign_count;
};

static void count_ignored_events(const struct incident *incident,
                                 struct ignored_event_counts *tally,
                                 const struct incident_object *object)
{
    const bool is_foreign = object->member != NULL
                                ? !object->member->workload->base.is_selected
                                : strcmp(object->kind, "Node") == 0 && !object->is_used;
    *(is_foreign ? &tally->foreign_count : &tally->routine_count) += object->routine_event_count;
    for (size_t index = 0; index < object->records.count; index += 1) {
        const struct incident_event_record *record = object->records.items[index];
        if (record->is_from_status) {
            continue;
        }
        if (is_foreign) {
            tally->foreign_count += 1;
        } else if (record->type == INCIDENT_UNKNOWN) {
            const char *const key[] = {object->kind, record->reason};
            struct unknown_reason_events *unknown = import_table_get_or_create(
                incident->job, &tally->unknowns, rp_view_make(key, sizeof key), sizeof *unknown);
            *unknown =
                unknown->count == 0 ? (struct unknown_reason_events){object, record, 0} : *unknown;
            unknown->count += 1;
        } else if (object->member != NULL && !incident_is_about_db_container(object, record)) {
            tally->sidecar_count += 1;
        } else if (record->last_s < incident->since_s || record->first_s > incident->until_s) {
            tally->outside_count += 1;
        }
    }
}

static void report_ignored_count(struct import_job *job, size_t count, const char *which)
{
    if (count > 0) {
        import_note(job, IMPORT_IGNORED, "%s %s", import_format_count(job, count, "event"), which);
    }
}

static void report_unknown_reasons(struct import_job *job, const struct rp_table *unknowns)
{
    const size_t count = rp_table_count(unknowns);
    for (size_t index = 0, cursor = 0; index < count && index < REASONS_SHOWN_MAX; index += 1) {
        const struct unknown_reason_events *unknown = rp_table_next(unknowns, &cursor);
        const char *reason = unknown->record->reason;
        import_note(job, IMPORT_UNKNOWN, "%s (%zu), for example on %s %s at %s, line %zu",
                    *reason == '\0' ? "without a reason" : reason, unknown->count,
                    unknown->object->kind, unknown->object->name,
                    import_format_timestamp(job, unknown->record->first_s), unknown->record->line);
    }
    if (count > REASONS_SHOWN_MAX) {
        import_note(job, IMPORT_UNKNOWN, "and %zu more reasons", count - REASONS_SHOWN_MAX);
    }
}

void incident_report_ignored_events(struct incident *incident)
{
    struct import_job *job = incident->job;
    struct ignored_event_counts tally = {.unknowns = import_new_table(job)};
    const struct incident_object *object = NULL;
    for (size_t cursor = 0; (object = rp_table_next(&incident->objects, &cursor)) != NULL;) {
        count_ignored_events(incident, &tally, object);
    }
    report_ignored_count(job, tally.foreign_count, "of other applications and Nodes");
    report_ignored_count(job, tally.sidecar_count, "of sidecars and init containers");
    report_ignored_count(job, tally.outside_count, "outside --since and --until");
    report_ignored_count(job, tally.routine_count,
                         "without effect on a node, such as Pulled or SuccessfulCreate");
    const struct import_event_file_info *source = &incident->source;
    if (source->skipped_count > 0) {
        import_note(job, IMPORT_IGNORED, "%zu %s, the first in line %zu", source->skipped_count,
                    source->skipped_count == 1 ? "line or object that is not an event"
                                               : "lines or objects that are not events",
                    source->first_skipped_line);
    }
    report_unknown_reasons(job, &tally.unknowns);
}
