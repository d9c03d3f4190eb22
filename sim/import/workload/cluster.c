/* Writes what the setups of all workloads have in common as keys of `cluster`, and the rest as exceptions. */
#include "protocol/base/quantity.h"
#include "protocol/config.h"
#include "sim/import/workload/scenario.h"
#include "sim/import/workload/setup.h"

#define IDS_SHOWN_MAX 6

void import_add_node(struct import_setup *setup, const char *id, const char *pod_name,
                     enum import_role role)
{
    struct import_node *node = import_allocate(setup->container.job, sizeof *node);
    *node = (struct import_node){id, pod_name, role};
    import_append(setup->container.job, &setup->nodes, node);
}

static bool is_clustered_arc(const struct import_setup *setup)
{
    return setup->program == IMPORT_ARC && !setup->is_standalone && setup->container.pod != NULL;
}

/* ---- Configuration --------------------------------------------------------------------------- */

static const char *lua_pair(struct import_job *job, const struct import_setting *setting)
{
    const struct rp_view key = rp_view_text(setting->key);
    const char *value = import_lua_string(job, import_name(job, setting->text));
    bool is_on = false;
    if (rp_config_key_find(key)->kind == RP_CONFIG_BOOL &&
        rp_quantity_flag(rp_view_text(setting->text), &is_on) == 0) {
        value = is_on ? "true" : "false";
    }
    return strchr(setting->key, '.') == NULL
               ? import_format(job, "%s = %s", setting->key, value)
               : import_format(job, "[\"%s\"] = %s", setting->key, value);
}

static bool is_common(const struct import_list *setups, const struct import_setting *setting)
{
    for (size_t index = 0; index < setups->count; index += 1) {
        const struct import_setting *other =
            import_setting(setups->items[index], setting->variable);
        if (other == NULL || other->key == NULL || other->is_variable != setting->is_variable ||
            strcmp(other->text, setting->text) != 0) {
            return false;
        }
    }
    return true;
}

static void write_configs(struct import_job *job, const struct import_list *setups,
                          struct import_list *keys, struct import_list *prelude)
{
    struct import_list of_file = {NULL, 0, 0}, of_variables = {NULL, 0, 0},
                       exceptions = {NULL, 0, 0};
    for (size_t index = 0; index < setups->count; index += 1) {
        struct import_setup *setup = setups->items[index];
        struct import_list own = {NULL, 0, 0}, all = {NULL, 0, 0};
        for (size_t row = 0; row < setup->settings.count; row += 1) {
            const struct import_setting *setting = setup->settings.items[row];
            if (setting->key == NULL || setting->text[0] == '\0') {
                continue;
            }
            import_append_text(job, &all, lua_pair(job, setting));
            if (!is_common(setups, setting)) {
                import_append_text(job, &own, lua_pair(job, setting));
            } else if (index == 0) {
                import_append_text(job, setting->is_variable ? &of_variables : &of_file,
                                   lua_pair(job, setting));
            }
        }
        if (all.count > 0) {
            import_container_note(&setup->container, IMPORT_SIMULATED, "%s",
                                  import_join(job, &all, SIZE_MAX));
        }
        if (own.count == 0) {
            continue;
        }
        setup->lua_config = import_format(job, "configs[%s]",
                                          import_lua_string(job, setup->container.workload->name));
        import_lua_put(job, prelude, setup->lua_config, import_lua_table(job, &own));
        for (size_t node = 0; node < setup->nodes.count; node += 1) {
            const char *id = ((struct import_node *)setup->nodes.items[node])->id;
            import_lua_put(job, &exceptions, import_format(job, "[\"%s\"]", id), setup->lua_config);
        }
    }
    import_lua_put(job, keys, "config", import_lua_table(job, &of_file));
    import_lua_put(job, keys, "env", import_lua_table(job, &of_variables));
    import_lua_put(job, keys, "configs", import_lua_table(job, &exceptions));
}

/* Pods that disagree on one of these keys reject each other. */
static void refuse_disagreement(struct import_job *job, const struct import_list *setups)
{
    static const struct {
        const char *variable, *unset; /* an unset key is not compared if `unset` is NULL */
    } KEYS[] = {{"ARC_CLUSTER_CLUSTER_NAME", "arc-cluster"},
                {"ARC_CLUSTER_TLS_ENABLED", "false"},
                {"ARC_CLUSTER_SHARED_SECRET", NULL}};
    for (size_t row = 0; row < IMPORT_ROWS(KEYS); row += 1) {
        const struct import_setup *first = NULL;
        const char *first_text = NULL;
        for (size_t index = 0; index < setups->count; index += 1) {
            const struct import_setup *setup = setups->items[index];
            const bool has_default = import_setting(setup, KEYS[row].variable) == NULL &&
                                     !setup->container.has_unread_source;
            const char *text = import_setting_text(setup, KEYS[row].variable,
                                                   has_default ? KEYS[row].unset : NULL);
            if (text == NULL || !is_clustered_arc(setup)) {
                continue;
            }
            if (first != NULL && strcmp(text, first_text) != 0) {
                (void)import_fail(job, setup->container.place,
                                  "%s and %s differ in %s, so they do not form one cluster; choose "
                                  "the workloads of one with --select",
                                  first->container.workload->name, setup->container.workload->name,
                                  KEYS[row].variable);
            }
            first = setup;
            first_text = text;
        }
    }
}

/* ---- Releases -------------------------------------------------------------------------------- */

static void write_releases(struct import_job *job, const struct import_list *setups,
                           struct import_list *keys)
{
    const enum rp_release release = ((struct import_setup *)setups->items[0])->release;
    struct import_list exceptions = {NULL, 0, 0};
    import_lua_put(job, keys, "release", import_lua_string(job, rp_release_name(release)));
    import_note(job, IMPORT_SIMULATED, "release %s%s", rp_release_name(release),
                release == RP_RELEASE_CURRENT ? " (replisim's own implementation)" : "");
    for (size_t index = 0; index < setups->count; index += 1) {
        const struct import_setup *setup = setups->items[index];
        const char *name = rp_release_name(setup->release);
        for (size_t node = 0; setup->release != release && node < setup->nodes.count; node += 1) {
            const char *id = ((struct import_node *)setup->nodes.items[node])->id;
            import_lua_put(job, &exceptions, import_format(job, "[\"%s\"]", id),
                           import_lua_string(job, name));
        }
        if (setup->release != release) {
            import_container_note(&setup->container, IMPORT_WARNING,
                                  "the pods run the release %s, unlike the others.", name);
        }
    }
    import_lua_put(job, keys, "releases", import_lua_table(job, &exceptions));
}

/* ---- Seeds and bootstrap --------------------------------------------------------------------- */

/* Returns true if the first label of an address in the comma-separated list is `name`. */
static bool lists_host(const char *seeds, const char *name)
{
    while (*(seeds += strspn(seeds, ", \t\n")) != '\0') {
        if (strcspn(seeds, ".:, \t\n") == strlen(name) && import_begins(seeds, name)) {
            return true;
        }
        seeds += strcspn(seeds, ",");
    }
    return false;
}

/* An address names a pod, or a Service that selects it. */
static bool is_seed(const char *seeds, const struct import_setup *setup,
                    const struct import_node *node)
{
    bool is_listed = lists_host(seeds, node->pod_name);
    for (size_t index = 0; index < setup->services.count; index += 1) {
        is_listed = is_listed || lists_host(seeds, setup->services.items[index]);
    }
    return is_listed;
}

/* Returns true if the address names a pod of the workload, but under another Service or with another port. */
static bool is_misaddressed(const char *address, const struct import_setup *setup)
{
    const size_t label = strcspn(address, ".:, \t\n");
    bool names_pod = false, has_service = setup->services.count == 0;
    for (size_t row = 0; row < setup->nodes.count; row += 1) {
        const char *name = ((const struct import_node *)setup->nodes.items[row])->pod_name;
        names_pod = names_pod || (strlen(name) == label && import_begins(address, name));
    }
    for (size_t row = 0; address[label] == '.' && row < setup->services.count; row += 1) {
        const char *name = setup->services.items[row];
        has_service = has_service || (strcspn(address + label + 1, ".:, \t\n") == strlen(name) &&
                                      import_begins(address + label + 1, name));
    }
    const char *port = address + strcspn(address, ":,");
    const char *own =
        strrchr(import_setting_text(setup, "ARC_CLUSTER_COORDINATOR_ADDR", ":9100"), ':');
    const bool has_port =
        own == NULL || (strcspn(port, ", \t\n") == strlen(own) && import_begins(port, own));
    const bool is_known = strcspn(address, IMPORT_MARK_UNKNOWN) >= strcspn(address, ",");
    return names_pod && is_known && !(has_service && has_port);
}

static void check_seeds(struct import_job *job, const struct import_list *setups, const char *seeds)
{
    for (; *(seeds += strspn(seeds, ", \t\n")) != '\0'; seeds += strcspn(seeds, ",")) {
        for (size_t index = 0; index < setups->count; index += 1) {
            if (is_misaddressed(seeds, setups->items[index])) {
                import_note(job, IMPORT_FIRST_WARNING,
                            "ARC_CLUSTER_SEEDS names a pod with the wrong Service or port, so a "
                            "pod that restarts cannot join through it. The simulation assumes "
                            "that this is fixed.");
                return;
            }
        }
    }
}

struct chosen {
    struct import_list ids;
    bool has_replaceable; /* one is a pod of a Deployment, whose successor has another id */
};

static void choose(struct chosen *chosen, const struct import_setup *setup,
                   const struct import_node *node)
{
    import_append_text(setup->container.job, &chosen->ids, node->id);
    chosen->has_replaceable |= setup->container.workload->kind != IMPORT_STATEFULSET;
}

/* Chooses all writers if `seeds` is NULL. */
static struct chosen choose_seeds(const struct import_list *setups, const char *seeds)
{
    struct chosen chosen = {{NULL, 0, 0}, false};
    for (size_t index = 0; index < setups->count; index += 1) {
        const struct import_setup *setup = setups->items[index];
        for (size_t row = 0; row < setup->nodes.count; row += 1) {
            const struct import_node *node = setup->nodes.items[row];
            if (seeds == NULL ? node->role == IMPORT_WRITER : is_seed(seeds, setup, node)) {
                choose(&chosen, setup, node);
            }
        }
    }
    return chosen;
}

static void write_seeds(struct import_job *job, const struct import_list *setups, bool has_arc,
                        struct import_list *keys)
{
    struct import_list lists = {NULL, 0, 0};
    bool has_toml_list = false;
    for (size_t index = 0; index < setups->count; index += 1) {
        has_toml_list =
            has_toml_list || import_is_misread(setups->items[index], "ARC_CLUSTER_SEEDS");
        const struct import_setting *seeds =
            import_setting(setups->items[index], "ARC_CLUSTER_SEEDS");
        if (seeds != NULL && !seeds->is_in_command &&
            !import_begins(seeds->text, IMPORT_MARK_UNKNOWN) &&
            (lists.count == 0 || strcmp(lists.items[lists.count - 1], seeds->text) != 0)) {
            import_append_text(job, &lists, seeds->text);
        }
    }
    struct chosen chosen = choose_seeds(setups, import_join(job, &lists, SIZE_MAX));
    check_seeds(job, setups, import_join(job, &lists, SIZE_MAX));
    if (chosen.ids.count > 0) {
        import_note(job, lists.count > 1 ? IMPORT_ASSUMED : IMPORT_SIMULATED, "%s: %s",
                    lists.count > 1 ? "every pod has the seed addresses of all workloads"
                                    : "seed addresses",
                    import_join(job, &chosen.ids, IDS_SHOWN_MAX));
    } else if (lists.count > 0) {
        import_note(job, IMPORT_WARNING,
                    "ARC_CLUSTER_SEEDS names no pod and no Service of the input. All writers are "
                    "assumed to be the seeds.");
        chosen = choose_seeds(setups, NULL);
    } else if (has_toml_list) {
        import_lua_put(job, keys, "seeds", "{}");
    } else if (has_arc) {
        import_note(job, IMPORT_ASSUMED,
                    "all writers are the seeds, since ARC_CLUSTER_SEEDS is unset, or set where it "
                    "cannot be read, such as in a shell command");
        chosen = choose_seeds(setups, NULL);
    }
    if (chosen.has_replaceable) {
        import_note(job, IMPORT_ASSUMED,
                    "a starting pod may ask any pod to let it join, since the seeds belong to a "
                    "Deployment");
    } else {
        import_lua_put(job, keys, "seeds", import_lua_strings(job, &chosen.ids));
    }
}

static void write_bootstrap(struct import_job *job, const struct import_list *setups,
                            struct import_list *keys)
{
    static const char variable[] = "ARC_CLUSTER_RAFT_BOOTSTRAP";
    struct chosen chosen = {{NULL, 0, 0}, false};
    const struct import_node *founder = NULL;
    for (size_t index = 0; index < setups->count; index += 1) {
        const struct import_setup *setup = setups->items[index];
        const bool is_known = import_setting_text(setup, variable, NULL) != NULL &&
                              !import_setting(setup, variable)->is_in_command;
        for (size_t row = 0; row < setup->nodes.count; row += 1) {
            const struct import_node *node = setup->nodes.items[row];
            if (is_known && import_is_on(setup, variable)) {
                choose(&chosen, setup, node);
            } else if (!is_known && founder == NULL && node->role == IMPORT_WRITER &&
                       is_clustered_arc(setup) &&
                       setup->container.workload->kind == IMPORT_STATEFULSET) {
                founder = node;
            }
        }
    }
    if (chosen.ids.count > 0) {
        import_note(job, IMPORT_SIMULATED, "raft_bootstrap at every start: %s",
                    import_join(job, &chosen.ids, IDS_SHOWN_MAX));
    } else if (founder != NULL) {
        import_append_text(job, &chosen.ids, founder->id);
        import_note(
            job, IMPORT_ASSUMED,
            "%s (ordinal 0) is the founder and has raft_bootstrap at every start, since %s is "
            "unset, or set where it cannot be read, such as in a shell command",
            founder->pod_name, variable);
    }
    if (chosen.has_replaceable) {
        import_note(
            job, IMPORT_WARNING,
            "Every new pod of a Deployment has raft_bootstrap, and may form a cluster of its "
            "own. The simulation lets it join instead.");
    }
    import_lua_put(job, keys, "bootstrap", import_lua_strings(job, &chosen.ids));
}

/* Returns true for "arc-0.arc:9100" and "$(POD_NAME):9100", but not for an IP address or an unknown value. */
static bool names_host(const struct import_setting *address)
{
    return strpbrk(address->text, IMPORT_MARK_POD "abcdefghijklmnopqrstuvwxyz") != NULL;
}

/* The DNS name of a StatefulSet's pod outlives the pod, unlike its IP address. */
static bool advertises_names(const struct import_list *setups)
{
    for (size_t index = 0; index < setups->count; index += 1) {
        const struct import_setup *setup = setups->items[index];
        const struct import_setting *address = import_setting(setup, "ARC_CLUSTER_ADVERTISE_ADDR");
        if (setup->container.workload->kind != IMPORT_STATEFULSET || address == NULL ||
            !names_host(address)) {
            return false;
        }
    }
    return true;
}

void import_write_setups(struct import_job *job, const struct import_list *setups,
                         struct import_declaration *declaration)
{
    struct import_list *keys = &declaration->cluster_keys;
    bool has_arc = false;
    for (size_t index = 0; index < setups->count; index += 1) {
        has_arc = has_arc || is_clustered_arc(setups->items[index]);
    }
    refuse_disagreement(job, setups);
    write_releases(job, setups, keys);
    write_configs(job, setups, keys, &declaration->configs);
    write_seeds(job, setups, has_arc, keys);
    write_bootstrap(job, setups, keys);
    import_lua_put(job, keys, "advertise", advertises_names(setups) ? "\"name\"" : NULL);
}
