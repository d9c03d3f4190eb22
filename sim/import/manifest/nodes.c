/* Which role the pods of each controller have. */
#include "sim/import/manifest/manifest.h"

/* `names` gets those that --role may name. */
static void state_roles(struct import_job *job, struct manifest_controller *controller,
                        struct import_list *names)
{
    const char *name = controller->base.name;
    enum import_role role = import_role_by_option(job, name);
    role = role != IMPORT_NO_ROLE ? role : controller->setup->role;
    role =
        role != IMPORT_NO_ROLE ? role : import_role_by_pod(controller->pod, controller->container);
    role = role != IMPORT_NO_ROLE ? role : import_role_by_name(name);
    controller->roles = import_allocate(job, (size_t)(controller->replicas + 1) * sizeof role);
    controller->roles[controller->replicas] = role;
    import_append_text(job, names, name);
    for (int ordinal = 0; ordinal < controller->replicas; ordinal += 1) {
        enum import_role own = IMPORT_NO_ROLE;
        if (controller->base.kind == IMPORT_STATEFULSET) {
            import_append(job, names, import_format(job, "%s-%d", name, ordinal));
            own = import_role_by_option(job, names->items[names->count - 1]);
        }
        controller->roles[ordinal] = own != IMPORT_NO_ROLE ? own : role;
    }
}

/* The first controller with a pod of the role, and the first such pod. NULL: none. */
static struct manifest_controller *find_role(const struct manifests *manifests,
                                             enum import_role role, int *ordinal_out)
{
    for (size_t index = 0; index < manifests->controllers.count; index += 1) {
        struct manifest_controller *controller = manifests->controllers.items[index];
        for (*ordinal_out = 0; *ordinal_out < controller->replicas; *ordinal_out += 1) {
            if (controller->roles[*ordinal_out] == role) {
                return controller;
            }
        }
    }
    return NULL;
}

static void fill_roles(struct manifest_controller *controller, enum import_role role)
{
    for (int ordinal = 0; ordinal <= controller->replicas; ordinal += 1) {
        if (controller->roles[ordinal] == IMPORT_NO_ROLE) {
            controller->roles[ordinal] = role;
        }
    }
}

/* A pod of a Deployment has no successor that could inherit its role, so all of them write. */
static void assume_writer(struct manifests *manifests)
{
    int ordinal = 0;
    struct manifest_controller *controller = find_role(manifests, IMPORT_NO_ROLE, &ordinal);
    if (controller == NULL) {
        manifests->has_own_writer = true;
        import_note(manifests->job, IMPORT_ASSUMED,
                    "no pod is a writer, so writer-1 is added, without a controller (--role)");
    } else if (controller->base.kind == IMPORT_DEPLOYMENT) {
        fill_roles(controller, IMPORT_WRITER);
        import_note(manifests->job, IMPORT_ASSUMED, "each pod of %s writes (--role)",
                    controller->base.name);
    } else {
        controller->roles[ordinal] = IMPORT_WRITER;
        import_note(manifests->job, IMPORT_ASSUMED, "%s-%d writes (--role)", controller->base.name,
                    ordinal);
    }
}

bool manifest_give_roles(struct manifests *manifests)
{
    struct import_list names = {NULL, 0, 0};
    int ordinal = 0;
    for (size_t index = 0; index < manifests->controllers.count; index += 1) {
        state_roles(manifests->job, manifests->controllers.items[index], &names);
    }
    if (find_role(manifests, IMPORT_WRITER, &ordinal) == NULL) {
        assume_writer(manifests);
    }
    if (find_role(manifests, IMPORT_NO_ROLE, &ordinal) != NULL) {
        import_note(manifests->job, IMPORT_ASSUMED, "pods that name no role are readers (--role)");
    }
    for (size_t index = 0; index < manifests->controllers.count; index += 1) {
        fill_roles(manifests->controllers.items[index], IMPORT_READER);
    }
    return import_check_roles(manifests->job, &names, manifests->file_names);
}
