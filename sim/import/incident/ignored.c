/* Tells of the events that have no step. */
#include <inttypes.h>

#include "sim/import/incident/incident.h"

#define REASONS_TOLD_MAX 50

struct unknown {
    const struct incident_object *object; /* the first one */
    const struct incident_record *record;
    size_t count;
};

struct rest {
    struct rp_table unknowns; /* by kind and reason */
    size_t quiet_count, sidecar_count, outside_count, foreign_count;
};

static void count_unknown(struct import_job *job, struct rest *rest,
                          const struct incident_object *object,
                          const struct incident_record *record)
{
    const char *const key[] = {object->kind, record->reason};
    struct unknown *unknown = rp_table_get(&rest->unknowns, rp_view_make(key, sizeof key));
    if (unknown == NULL) {
        unknown = import_allocate(job, sizeof *unknown);
        *unknown = (struct unknown){object, record, 0};
        void *kept = memcpy(import_allocate(job, sizeof key), key, sizeof key);
        import_put(&rest->unknowns, rp_view_make(kept, sizeof key), unknown);
    }
    unknown->count += 1;
}

static bool is_foreign(const struct incident_object *object)
{
    if (object->member != NULL) {
        return !object->member->workload->base.is_selected;
    }
    return strcmp(object->kind, "Node") == 0 && !object->is_used;
}

static void count_object(const struct incident *incident, struct rest *rest,
                         const struct incident_object *object)
{
    *(is_foreign(object) ? &rest->foreign_count : &rest->quiet_count) += object->quiet_count;
    for (size_t index = 0; index < object->records.count; index += 1) {
        const struct incident_record *record = object->records.items[index];
        if (record->is_of_pods) {
            continue;
        }
        if (is_foreign(object)) {
            rest->foreign_count += 1;
        } else if (record->what == INCIDENT_UNKNOWN) {
            count_unknown(incident->job, rest, object, record);
        } else if (object->member != NULL && !incident_is_of_node(object, record)) {
            rest->sidecar_count += 1;
        } else if (record->last_s < incident->since_s || record->first_s > incident->until_s) {
            rest->outside_count += 1;
        }
    }
}

static void tell_count(struct import_job *job, size_t count, const char *which)
{
    if (count > 0) {
        import_note(job, IMPORT_LEFT_OUT, "%zu event%s %s", count, import_plural(count), which);
    }
}

static void tell_unknowns(struct incident *incident, const struct rp_table *unknowns)
{
    struct import_job *job = incident->job;
    size_t cursor = 0;
    for (size_t told = 0; told < REASONS_TOLD_MAX && told < rp_table_count(unknowns); told += 1) {
        const struct unknown *unknown = rp_table_next(unknowns, &cursor);
        const char *reason = unknown->record->reason;
        import_note(job, IMPORT_UNKNOWN, "%s (%zu), such as of %s %s at %s, line %zu",
                    *reason == '\0' ? "without a reason" : reason, unknown->count,
                    unknown->object->kind, unknown->object->name,
                    import_time_text(job, unknown->record->first_s), unknown->record->line);
    }
    if (rp_table_count(unknowns) > REASONS_TOLD_MAX) {
        import_note(job, IMPORT_UNKNOWN, "and %zu more reasons",
                    rp_table_count(unknowns) - REASONS_TOLD_MAX);
    }
}

void incident_tell_rest(struct incident *incident)
{
    struct rest rest = {.quiet_count = 0};
    rp_table_init(&rest.unknowns, incident->objects.alloc);
    size_t cursor = 0;
    const struct incident_object *object = NULL;
    while ((object = rp_table_next(&incident->objects, &cursor)) != NULL) {
        count_object(incident, &rest, object);
    }
    tell_count(incident->job, rest.foreign_count, "of other applications and machines");
    tell_count(incident->job, rest.sidecar_count, "of sidecars and init containers");
    tell_count(incident->job, rest.outside_count, "outside --since and --until");
    tell_count(incident->job, rest.quiet_count,
               "without effect on a node, such as Pulled or SuccessfulCreate");
    const struct import_source *source = &incident->source;
    if (source->skipped_count > 0) {
        import_note(incident->job, IMPORT_LEFT_OUT, "%zu %s, the first in line %zu",
                    source->skipped_count,
                    source->skipped_count == 1 ? "line or object that is not an event"
                                               : "lines or objects that are not events",
                    source->first_skipped_line);
    }
    tell_unknowns(incident, &rest.unknowns);
    rp_table_clear(&rest.unknowns);
}
