/* Combines the setups of all workloads. Shared settings become keys of `cluster`, and the rest per-node overrides. */
#include "protocol/base/quantity.h"
#include "protocol/config.h"
#include "sim/import/workload/scenario.h"

#define IDS_SHOWN_MAX 6
#define SEPARATORS    ", \t\n" /* between the addresses of ARC_CLUSTER_SEEDS */

static bool is_clustered_arc(const struct import_workload_setup *setup)
{
    return setup->program == IMPORT_ARC && !setup->is_standalone && setup->pod != NULL;
}

/* Adds `["id"] = lua` for each node of the setup. */
static void add_per_node_overrides(const struct import_workload_setup *setup, import_texts *pairs,
                                   const char *lua)
{
    for (size_t index = 0; index < setup->nodes.count; index += 1) {
        const char *key = import_format(setup->job, "[\"%s\"]", setup->nodes.items[index]->id);
        import_lua_add_pair(setup->job, pairs, key, lua);
    }
}

/* ---- Configuration --------------------------------------------------------------------------- */

const char *import_setting_as_lua_pair(struct import_job *job, const struct import_setting *setting)
{
    const char *value = import_lua_string(job, import_intern_printable(job, setting->text));
    bool is_on = false;
    if (rp_config_key_find(rp_view_text(setting->key))->kind == RP_CONFIG_BOOL &&
        rp_quantity_flag(rp_view_text(setting->text), &is_on) == 0) {
        value = is_on ? "true" : "false";
    }
    return import_format(job, strchr(setting->key, '.') == NULL ? "%s = %s" : "[\"%s\"] = %s",
                         setting->key, value);
}

static bool is_setting_in_all_setups(const import_setups *setups,
                                     const struct import_setting *setting)
{
    for (size_t index = 0; index < setups->count; index += 1) {
        const struct import_setting *other =
            setup_nonempty_setting(setups->items[index], setting->variable);
        if (other == NULL || other->key == NULL || other->is_variable != setting->is_variable ||
            strcmp(other->text, setting->text) != 0) {
            return false;
        }
    }
    return true;
}

static void add_cluster_config_keys(struct import_job *job, struct import_cluster *cluster)
{
    import_texts file = {0}, variables = {0}, exceptions = {0};
    for (size_t index = 0; index < cluster->setups.count; index += 1) {
        struct import_workload_setup *setup = cluster->setups.items[index];
        import_texts own = {0}, all = {0};
        for (size_t row = 0; row < setup->settings.count; row += 1) {
            const struct import_setting *setting = &setup->settings.items[row];
            if (setting->key == NULL || setting->text[0] == '\0') {
                continue;
            }
            const char *pair = import_setting_as_lua_pair(job, setting);
            import_texts *common = setting->is_variable ? &variables : &file;
            *IMPORT_APPEND(job, all) = pair;
            if (!is_setting_in_all_setups(&cluster->setups, setting)) {
                *IMPORT_APPEND(job, own) = pair;
            } else if (index == 0) {
                *IMPORT_APPEND(job, *common) = pair;
            }
        }
        if (all.count > 0) {
            setup_add_summary_note(setup, IMPORT_SIMULATED, "%s", import_join(job, &all, SIZE_MAX));
        }
        if (own.count > 0) {
            setup->lua_config =
                import_format(job, "configs[%s]", import_lua_string(job, setup->workload->name));
            import_lua_add_pair(job, &cluster->configs, setup->lua_config,
                                import_lua_table(job, &own, NULL));
            add_per_node_overrides(setup, &exceptions, setup->lua_config);
        }
    }
    import_lua_add_pair(job, &cluster->keys, "config", import_lua_table(job, &file, NULL));
    import_lua_add_pair(job, &cluster->keys, "env", import_lua_table(job, &variables, NULL));
    import_lua_add_pair(job, &cluster->keys, "configs", import_lua_table(job, &exceptions, NULL));
}

/* Fails the job if workloads differ in `variable`, since their pods would reject each other. `unset` is the default
 * value; if it is NULL, workloads without the variable are not compared. */
static void reject_mismatched_setting(const import_setups *setups, const char *variable,
                                      const char *unset)
{
    const char *other_name = NULL, *other_text = NULL;
    for (size_t index = 0; index < setups->count; index += 1) {
        const struct import_workload_setup *setup = setups->items[index];
        const char *text = setup_setting_value(
            setup, variable, setup_is_definitely_unset(setup, variable) ? unset : NULL);
        if (text == NULL || !is_clustered_arc(setup)) {
            continue;
        }
        if (other_text != NULL && strcmp(text, other_text) != 0) {
            (void)import_fail(setup->job, setup->place,
                              "%s and %s differ in %s, so they do not form one cluster; choose "
                              "the workloads of one with --select",
                              other_name, setup->workload->name, variable);
        }
        other_name = setup->workload->name;
        other_text = text;
    }
}

static void add_cluster_release_keys(struct import_job *job, struct import_cluster *cluster)
{
    const enum rp_release release = cluster->setups.items[0]->release;
    import_texts exceptions = {0};
    import_lua_add_pair(job, &cluster->keys, "release",
                        import_lua_string(job, rp_release_name(release)));
    import_note(job, IMPORT_SIMULATED, "release %s%s", rp_release_name(release),
                release == RP_RELEASE_CURRENT ? " (replisim's own implementation)" : "");
    for (size_t index = 0; index < cluster->setups.count; index += 1) {
        const struct import_workload_setup *setup = cluster->setups.items[index];
        const char *name = rp_release_name(setup->release);
        if (setup->release != release) {
            add_per_node_overrides(setup, &exceptions, import_lua_string(job, name));
            setup_add_summary_note(setup, IMPORT_WARNING,
                                   "the pods run the release %s, unlike the others.", name);
        }
    }
    import_lua_add_pair(job, &cluster->keys, "releases", import_lua_table(job, &exceptions, NULL));
}

/* ---- Seed addresses and bootstrap ------------------------------------------------------------ */

struct node_id_list {
    import_texts ids;
    bool has_replaceable; /* a selected node is in a Deployment, so its replacement gets a new id */
};

static void add_to_node_id_list(struct import_job *job, struct node_id_list *choice,
                                const struct import_node *node)
{
    *IMPORT_APPEND(job, choice->ids) = node->id;
    choice->has_replaceable |= node->workload->kind != IMPORT_STATEFULSET;
}

/* Returns true if the first DNS label of the address is `name`. */
static bool has_first_dns_label(const char *address, const char *name)
{
    return strcspn(address, ".:" SEPARATORS) == strlen(name) && import_starts_with(address, name);
}

static bool address_names_service(const char *address, const struct import_workload_setup *setup)
{
    bool is_named = false;
    for (size_t index = 0; index < setup->services.count; index += 1) {
        is_named = is_named || has_first_dns_label(address, setup->services.items[index]);
    }
    return is_named;
}

/* Returns true if the address, which names a pod of the setup, has a different Service or port than that pod. */
static bool has_wrong_service_or_port(const char *address,
                                      const struct import_workload_setup *setup)
{
    const char *domain = address + strcspn(address, ".:" SEPARATORS),
               *port = address + strcspn(address, ":,");
    const char *own_port =
        strrchr(setup_setting_value(setup, "ARC_CLUSTER_COORDINATOR_ADDR", ":9100"), ':');
    const bool has_service =
        setup->services.count == 0 || (*domain == '.' && address_names_service(domain + 1, setup));
    const bool has_port = own_port == NULL || (strcspn(port, SEPARATORS) == strlen(own_port) &&
                                               import_starts_with(port, own_port));
    const bool is_known = strcspn(address, IMPORT_MARK_UNKNOWN) >= strcspn(address, ",");
    return is_known && !(has_service && has_port);
}

/* Returns true if an address in the list names the pod, or a Service that selects it. Warns about a wrong address. */
static bool is_seed(const char *seeds, const struct import_workload_setup *setup,
                    const struct import_node *node)
{
    bool is_listed = false;
    for (; *(seeds += strspn(seeds, SEPARATORS)) != '\0'; seeds += strcspn(seeds, ",")) {
        is_listed = is_listed || has_first_dns_label(seeds, node->name) ||
                    address_names_service(seeds, setup);
        if (has_first_dns_label(seeds, node->name) && has_wrong_service_or_port(seeds, setup)) {
            const struct import_problem problem = {
                .remedy = "Write each seed address as POD.SERVICE:PORT, with the StatefulSet's "
                          "serviceName and the port of coordinator_addr.",
                .text = "ARC_CLUSTER_SEEDS names a pod with the wrong Service or port, so a "
                        "pod that restarts cannot join through it. The simulation assumes "
                        "that this is fixed."};
            *IMPORT_APPEND(setup->job, setup->job->problems) = problem;
            import_note(setup->job, IMPORT_SEVERE, "%s", problem.text);
            return true;
        }
    }
    return is_listed;
}

/* Returns the nodes that the seed addresses name, or all writers if `seeds` is NULL. */
static struct node_id_list choose_seeds(const import_setups *setups, const char *seeds)
{
    struct node_id_list choice = {0};
    for (size_t index = 0; index < setups->count; index += 1) {
        const struct import_workload_setup *setup = setups->items[index];
        for (size_t row = 0; row < setup->nodes.count; row += 1) {
            const struct import_node *node = setup->nodes.items[row];
            if (seeds == NULL ? node->role == IMPORT_WRITER : is_seed(seeds, setup, node)) {
                add_to_node_id_list(setup->job, &choice, node);
            }
        }
    }
    return choice;
}

static void add_cluster_seeds_key(struct import_job *job, struct import_cluster *cluster)
{
    import_texts lists = {0};
    bool has_arc = false, has_toml_list = false;
    for (size_t index = 0; index < cluster->setups.count; index += 1) {
        const struct import_workload_setup *setup = cluster->setups.items[index];
        const struct import_setting *seeds = setup_find_setting(setup, "ARC_CLUSTER_SEEDS");
        has_arc |= is_clustered_arc(setup);
        has_toml_list |=
            seeds != NULL && seeds->warning != NULL; /* Arc reads a TOML list as empty. */
        if (seeds != NULL && *seeds->text != '\0' && !seeds->is_in_command &&
            !import_starts_with(seeds->text, IMPORT_MARK_UNKNOWN) &&
            (lists.count == 0 || strcmp(lists.items[lists.count - 1], seeds->text) != 0)) {
            *IMPORT_APPEND(job, lists) = seeds->text;
        }
    }
    struct node_id_list choice = choose_seeds(&cluster->setups, import_join(job, &lists, SIZE_MAX));
    const char *ids = import_join(job, &choice.ids, IDS_SHOWN_MAX);
    if (choice.ids.count > 0 && lists.count > 1) {
        import_note(job, IMPORT_ASSUMED, "every pod has the seed addresses of all workloads: %s",
                    ids);
    } else if (choice.ids.count > 0) {
        import_note(job, IMPORT_SIMULATED, "seed addresses: %s", ids);
    } else if (lists.count > 0) {
        import_note(job, IMPORT_WARNING,
                    "ARC_CLUSTER_SEEDS names no pod and no Service of the input. All writers are "
                    "assumed to be the seeds.");
        choice = choose_seeds(&cluster->setups, NULL);
    } else if (has_toml_list) {
        import_lua_add_pair(job, &cluster->keys, "seeds", "{}");
    } else if (has_arc) {
        import_note(job, IMPORT_ASSUMED,
                    "all writers are the seeds, since ARC_CLUSTER_SEEDS is unset, or set where it "
                    "cannot be read, such as in a shell command");
        choice = choose_seeds(&cluster->setups, NULL);
    }
    if (choice.has_replaceable) {
        import_note(job, IMPORT_ASSUMED,
                    "a starting pod may ask any pod to let it join, since the seeds belong to a "
                    "Deployment");
    } else {
        import_lua_add_pair(job, &cluster->keys, "seeds", import_lua_strings(job, &choice.ids));
    }
}

static void add_cluster_bootstrap_key(struct import_job *job, struct import_cluster *cluster)
{
    static const char variable[] = "ARC_CLUSTER_RAFT_BOOTSTRAP";
    struct node_id_list choice = {0};
    const struct import_node *founder = NULL;
    for (size_t index = 0; index < cluster->setups.count; index += 1) {
        const struct import_workload_setup *setup = cluster->setups.items[index];
        const bool is_known = setup_setting_value(setup, variable, NULL) != NULL &&
                              !setup_nonempty_setting(setup, variable)->is_in_command;
        for (size_t row = 0; row < setup->nodes.count; row += 1) {
            const struct import_node *node = setup->nodes.items[row];
            if (is_known && setup_flag_is_on(setup, variable)) {
                add_to_node_id_list(job, &choice, node);
            } else if (!is_known && founder == NULL && node->role == IMPORT_WRITER &&
                       is_clustered_arc(setup) && setup->workload->kind == IMPORT_STATEFULSET) {
                founder = node;
            }
        }
    }
    if (choice.ids.count > 0) {
        import_note(job, IMPORT_SIMULATED, "raft_bootstrap at every start: %s",
                    import_join(job, &choice.ids, IDS_SHOWN_MAX));
    } else if (founder != NULL) {
        add_to_node_id_list(job, &choice, founder);
        import_note(job, IMPORT_ASSUMED,
                    "%s (ordinal 0) bootstraps the cluster and has raft_bootstrap at every start, "
                    "since %s is unset, or set where it cannot be read, such as in a shell command",
                    founder->name, variable);
    }
    if (choice.has_replaceable) {
        import_note(job, IMPORT_WARNING,
                    "Every new pod of a Deployment has raft_bootstrap, and may form a cluster of "
                    "its own. The simulation lets it join instead.");
    }
    import_lua_add_pair(job, &cluster->keys, "bootstrap", import_lua_strings(job, &choice.ids));
}

/* The DNS name of a StatefulSet's pod outlives the pod, unlike its IP address. Returns true if all pods advertise such
 * a name, as in "arc-0.arc:9100" or "$(POD_NAME):9100". */
static bool all_advertise_dns_names(const import_setups *setups)
{
    for (size_t index = 0; index < setups->count; index += 1) {
        const struct import_workload_setup *setup = setups->items[index];
        const struct import_setting *address =
            setup_nonempty_setting(setup, "ARC_CLUSTER_ADVERTISE_ADDR");
        if (setup->workload->kind != IMPORT_STATEFULSET || address == NULL ||
            strpbrk(address->text, IMPORT_MARK_POD "abcdefghijklmnopqrstuvwxyz") == NULL) {
            return false;
        }
    }
    return true;
}

void import_combine_setups(struct import_job *job, struct import_cluster *cluster)
{
    RP_ASSERT(cluster->setups.count > 0);
    reject_mismatched_setting(&cluster->setups, "ARC_CLUSTER_CLUSTER_NAME", "arc-cluster");
    reject_mismatched_setting(&cluster->setups, "ARC_CLUSTER_TLS_ENABLED", "false");
    reject_mismatched_setting(&cluster->setups, "ARC_CLUSTER_SHARED_SECRET", NULL);
    add_cluster_release_keys(job, cluster);
    add_cluster_config_keys(job, cluster);
    add_cluster_seeds_key(job, cluster);
    add_cluster_bootstrap_key(job, cluster);
    import_lua_add_pair(job, &cluster->keys, "advertise",
                        all_advertise_dns_names(&cluster->setups) ? "\"name\"" : NULL);
}
