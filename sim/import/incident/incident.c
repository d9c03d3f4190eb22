#include "sim/import/incident/incident.h"

#include "protocol/base/panic.h"
#include "sim/base/alloc.h"

bool incident_is_of_node(const struct incident_object *pod, const struct incident_record *record)
{
    const char *container =
        pod->facts != NULL ? pod->facts->container : pod->member->workload->container;
    return !record->is_of_init && (record->container == NULL || record->container == container);
}

struct incident_step *incident_add_step(struct incident *incident, struct incident_step step)
{
    struct incident_step *copy = import_allocate(incident->job, sizeof *copy);
    *copy = step;
    copy->number = incident->steps.count;
    import_append(incident->job, &incident->steps, copy);
    if (step.object->member != NULL) {
        import_append(incident->job, &step.object->member->steps, copy);
    }
    return copy;
}

bool import_incident(const struct import_file *events, const struct import_file *pods,
                     const struct import_options *options, struct import_result *result_out)
{
    struct import_job job;
    import_job_begin(&job, options, result_out);
    struct incident incident = {
        .job = &job,
        .events_file = import_name(&job, events->name),
        .pods_file = pods == NULL ? NULL : import_name(&job, pods->name),
        .kept = json_array(),
    };
    RP_ASSERT(incident.kept != NULL);
    rp_table_init(&incident.objects, sim_libc_alloc());
    if (incident_read(&incident, events, pods) && incident_find_members(&incident) &&
        incident_read_setups(&incident) && incident_unfold(&incident) && incident_cast(&incident)) {
        incident_decide(&incident);
        incident_tell_rest(&incident);
        incident_write(&incident);
    }
    json_decref(incident.kept);
    rp_table_clear(&incident.objects);
    return import_job_end(&job);
}
