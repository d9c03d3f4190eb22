/* Finds what runs in the pods of each workload: from one of its Pod objects if the input has any, or else from the image
 * that its events name. */
#include "sim/import/incident/incident.h"

#define IMAGES_SHOWN_MAX 5

struct workload_images {
    const struct incident_image *newest;
    import_texts names;
};

/* A kubectl table without `-o wide` does not say which container an image is for. In that case only an Arc or replisim
 * image counts as the node's image. */
static bool is_node_image(const struct incident_workload *workload,
                          const struct incident_image *image)
{
    return image->container != NULL && workload->container != NULL
               ? image->container == workload->container
               : import_program_of_image(image->name) != IMPORT_OTHER_PROGRAM;
}

static struct workload_images find_images(struct import_job *job,
                                          const struct incident_workload *workload)
{
    struct workload_images images = {.newest = NULL};
    for (size_t index = 0; index < workload->pods.count; index += 1) {
        const struct incident_object *pod = workload->pods.items[index];
        for (size_t row = 0; row < pod->images.count; row += 1) {
            const struct incident_image *image = pod->images.items[row];
            if (is_node_image(workload, image)) {
                import_append_unique(job, &images.names, image->name, IMAGES_SHOWN_MAX);
                const bool is_newer =
                    images.newest == NULL || image->time_s > images.newest->time_s;
                images.newest = is_newer ? image : images.newest;
            }
        }
    }
    return images;
}

static void read_workload_setup(struct import_job *job, struct incident_workload *workload)
{
    const struct workload_images images = find_images(job, workload);
    struct import_file_location place = {job->input_name, 0};
    json_t *pod = NULL, *container = NULL;
    if (workload->facts != NULL && workload->facts->container != NULL) {
        place = workload->facts->place;
        pod = import_own_json(job, json_loads(workload->facts->json, JSON_ALLOW_NUL, NULL));
        container = import_main_container(job, pod, workload->base.name);
        if (pod == NULL) {
            (void)import_fail(job, place, "the pod is nested too deeply");
        }
    } else if (images.newest != NULL) {
        place.line = images.newest->line;
        container = import_own_json(
            job, json_pack("{s:o}", "image", json_string_nocheck(images.newest->name)));
    }
    workload->setup = setup_read_workload(job, &workload->base, pod, container, place);
    if (images.names.count > 1) {
        setup_add_summary_note(
            workload->setup, IMPORT_WARNING,
            "the pods ran several images (%s), but all are replayed as one release (--release).",
            import_join(job, &images.names, IMAGES_SHOWN_MAX));
    }
    if (pod == NULL && workload->setup->release != RP_RELEASE_CURRENT) {
        setup_add_summary_note(workload->setup, IMPORT_WARNING,
                               "events do not show the configuration. Replication is assumed to be "
                               "on, and storage local (--pods).");
    }
    /* A pod without a readiness probe is ready while it runs. */
    workload->probe_path = pod != NULL && !import_json_has_path(container, "readinessProbe")
                               ? "/health"
                               : setup_probe_path(workload->setup, "readinessProbe");
}

/* The events of a workload that was not restarted name no image. Assume the image of another workload. */
static void use_image_of_other_workload(const struct incident *incident,
                                        const struct incident_workload *workload)
{
    struct import_job *job = incident->job;
    for (size_t index = 0; index < incident->workloads.count; index += 1) {
        const struct incident_image *image =
            find_images(job, incident->workloads.items[index]).newest;
        if (image != NULL) {
            struct incident_image *shared = IMPORT_COPY(job, *image);
            shared->container = workload->container;
            *IMPORT_APPEND(job, workload->pods.items[0]->images) = shared;
            import_note_with_subject(job, IMPORT_ASSUMED, workload->base.name,
                                     "the image is the same as in the other workloads (--pods)");
            return;
        }
    }
}

bool incident_read_workload_configs(struct incident *incident)
{
    for (size_t index = 0; index < incident->workloads.count; index += 1) {
        struct incident_workload *workload = incident->workloads.items[index];
        if (workload->facts == NULL && find_images(incident->job, workload).newest == NULL) {
            use_image_of_other_workload(incident, workload);
        }
        read_workload_setup(incident->job, workload);
        *IMPORT_APPEND(incident->job, incident->cluster.setups) = workload->setup;
    }
    return !import_has_failed(incident->job);
}
