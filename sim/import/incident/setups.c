/* Finds what runs in the pods of each workload: from one of its pods if the input has any, else from the image that its
 * events name. */
#include "protocol/base/panic.h"
#include "sim/import/incident/incident.h"

#define IMAGES_SHOWN_MAX 5

struct images {
    const struct incident_image *newest;
    struct import_list names;
};

static void consider(struct import_job *job, struct images *images,
                     const struct incident_image *image)
{
    size_t index = 0;
    while (index < images->names.count && strcmp(images->names.items[index], image->name) != 0) {
        index += 1;
    }
    if (index == images->names.count && index < IMAGES_SHOWN_MAX) {
        import_append_text(job, &images->names, image->name);
    }
    if (images->newest == NULL || image->time_s > images->newest->time_s) {
        images->newest = image;
    }
}

/* A table without `-o wide` does not say which container an image is for. Then only Arc and replisim count. */
static bool is_of_node(const struct incident_workload *workload, const struct incident_image *image)
{
    return image->container != NULL && workload->container != NULL
               ? image->container == workload->container
               : import_program_of(image->name) != IMPORT_OTHER_PROGRAM;
}

static struct images find_images(const struct incident *incident,
                                 const struct incident_workload *workload)
{
    struct images images = {.newest = NULL};
    for (size_t index = 0; index < workload->members.count; index += 1) {
        const struct incident_member *member = workload->members.items[index];
        for (size_t rank = 0; rank < member->pods.count; rank += 1) {
            const struct incident_object *pod = member->pods.items[rank];
            for (size_t row = 0; row < pod->images.count; row += 1) {
                if (is_of_node(workload, pod->images.items[row])) {
                    consider(incident->job, &images, pod->images.items[row]);
                }
            }
        }
    }
    return images;
}

static void read_setup(struct incident *incident, struct incident_workload *workload)
{
    struct import_job *job = incident->job;
    const struct images images = find_images(incident, workload);
    const struct incident_facts *facts = workload->facts;
    struct import_place place = {incident->events_file, 0};
    json_t *pod = NULL, *container = NULL;
    if (facts != NULL && facts->container != NULL) {
        pod = json_loads(facts->json, JSON_ALLOW_NUL, NULL);
        if (json_array_append_new(incident->kept, pod) != 0) {
            (void)import_fail(job, facts->place, "the pod is nested too deeply");
        }
        container = import_main_container(job, pod, workload->base.name);
        place = facts->place;
    } else if (images.newest != NULL) {
        container = json_pack("{s:o}", "image", json_string_nocheck(images.newest->name));
        RP_ASSERT(json_array_append_new(incident->kept, container) == 0);
        place.line = images.newest->line;
    }
    workload->setup = import_read_setup(job, &workload->base, pod, container, place);
    const struct import_container *about = &workload->setup->container;
    if (images.names.count > 1) {
        import_container_note(
            about, IMPORT_WARNING,
            "the pods ran several images (%s), but all are replayed as one release (--release).",
            import_join(job, &images.names, IMAGES_SHOWN_MAX));
    }
    if (pod == NULL && workload->setup->release != RP_RELEASE_CURRENT) {
        import_container_note(about, IMPORT_WARNING,
                              "events do not show the configuration. Replication is assumed to be "
                              "on, and storage local (--pods).");
    }
    /* A pod without a readiness probe is ready while it runs. */
    workload->probe_path = pod != NULL && import_get(container, "readinessProbe") == NULL
                               ? "/health"
                               : import_probe_path(workload->setup, "readinessProbe");
}

/* The events of a workload that was not restarted name no image. It is taken to run that of the others. */
static void share_image(struct incident *incident, const struct incident_workload *workload)
{
    struct incident_image *shared = NULL;
    for (size_t index = 0; index < incident->workloads.count && shared == NULL; index += 1) {
        const struct incident_workload *other = incident->workloads.items[index];
        const struct incident_image *image = find_images(incident, other).newest;
        if (other->base.is_selected && image != NULL) {
            shared = import_allocate(incident->job, sizeof *shared);
            *shared = *image;
            shared->container = workload->container;
        }
    }
    for (size_t index = 0; index < workload->members.count && shared != NULL; index += 1) {
        const struct incident_member *member = workload->members.items[index];
        if (member->pods.count > 0) {
            import_append(incident->job, &((struct incident_object *)member->pods.items[0])->images,
                          shared);
            import_note_about(incident->job, IMPORT_ASSUMED, workload->base.name,
                              "the image is that of the other workloads (--pods)");
            return;
        }
    }
}

bool incident_read_setups(struct incident *incident)
{
    for (size_t index = 0; index < incident->workloads.count; index += 1) {
        struct incident_workload *workload = incident->workloads.items[index];
        if (!workload->base.is_selected) {
            continue;
        }
        if (workload->facts == NULL && find_images(incident, workload).newest == NULL) {
            share_image(incident, workload);
        }
        read_setup(incident, workload);
        import_append(incident->job, &incident->setups, workload->setup);
    }
    return !import_has_failed(incident->job);
}
