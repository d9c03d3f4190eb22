#include "sim/import/incident/incident.h"

bool incident_is_about_db_container(const struct incident_object *pod,
                                    const struct incident_event_record *record)
{
    const char *container =
        pod->facts != NULL ? pod->facts->container : pod->member->workload->container;
    return !record->is_init_container &&
           (record->container == NULL || record->container == container);
}

struct incident_step *incident_add_step(struct incident *incident, struct incident_step step)
{
    step.number = incident->steps.count;
    struct incident_step *copy = IMPORT_COPY(incident->job, step);
    *IMPORT_APPEND(incident->job, incident->steps) = copy;
    if (step.object->member != NULL) {
        *IMPORT_APPEND(incident->job, step.object->member->steps) = copy;
    }
    return copy;
}

static int compare_steps(const void *left_item, const void *right_item)
{
    const struct incident_step *left = *(struct incident_step *const *)left_item;
    const struct incident_step *right = *(struct incident_step *const *)right_item;
    const struct incident_object *first = left->object, *second = right->object;
    int order = import_compare_int64(incident_step_time_ms(left), incident_step_time_ms(right));
    order =
        order != 0 ? order : import_compare_int64(first->member != NULL, second->member != NULL);
    order = order != 0 ? order : strcmp(first->name, second->name);
    order = order != 0 ? order : import_compare_int64((int64_t)first->rank, (int64_t)second->rank);
    order = order != 0 ? order : import_compare_int64(left->type, right->type);
    return order != 0 ? order : import_compare_int64((int64_t)left->number, (int64_t)right->number);
}

void incident_sort_steps(incident_steps *steps)
{
    import_sort(steps->items, steps->count, compare_steps);
}

bool import_incident(const struct import_file *events, const struct import_file *pods,
                     const struct import_options *options, struct import_result *result_out)
{
    struct import_job job;
    import_job_begin(&job, options, result_out);
    job.input_name = import_intern_printable(&job, events->name);
    struct incident incident = {.job = &job, .objects = import_new_table(&job)};
    if (incident_read(&incident, events, pods) && incident_find_members(&incident) &&
        incident_read_workload_configs(&incident) && incident_expand_to_steps(&incident) &&
        incident_assign_roles(&incident)) {
        incident_decide_actions(&incident);
        incident_report_ignored_events(&incident);
        incident_write_scenario(&incident);
    }
    return import_job_end(&job);
}
