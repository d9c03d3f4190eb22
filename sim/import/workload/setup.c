/* Reads the configuration of a container: a mounted file, then variables, then assignments in its command. */
#include "sim/import/workload/setup.h"

#include <ctype.h>

#include "protocol/base/panic.h"
#include "protocol/base/quantity.h"
#include "protocol/config_arc.h"
#include "sim/base/alloc.h"

#define ARC_DIRECTORY   "/app" /* the working directory of Arc's image, which holds an arc.toml */
#define ARC_HOME        "/home/arc"
#define FILES_MAX       32 /* mounts that are searched for a configuration file */
#define NAMES_SHOWN_MAX 20
#define UNKNOWN_MARKS   IMPORT_MARK_POD IMPORT_MARK_UNKNOWN

/* These keys are not in protocol/config.h, but setup_checks.c or probe.c needs them. */
static const struct {
    const char *variable;
    const char *assumed; /* for the warning if the value is unknown; NULL if any value will do */
} CHECKED[] = {
    {"ARC_STORAGE_BACKEND", "local storage"},
    {"ARC_CLUSTER_SHARED_STORAGE_MODE", "local storage"},
    {"ARC_STORAGE_LOCAL_PATH", "a directory on the data volume"},
    {"ARC_CLUSTER_RAFT_DATA_DIR", "the default"},
    {"ARC_CLUSTER_ROLE", "the role that --role, a label or the name gives"},
    {"ARC_LICENSE_KEY", NULL},
    {"ARC_LICENSE_FILE_PATH", NULL},
    {"ARC_SERVER_PORT", NULL},
    {"ARC_SERVER_TLS_ENABLED", NULL},
    {"ARC_SERVER_TLS_CERT_FILE", NULL},
    {"ARC_SERVER_TLS_KEY_FILE", NULL},
    {"ARC_DATABASE_MEMORY_LIMIT", NULL},
    {"ARC_EDGE_SYNC_ENABLED", NULL},
    {"ARC_EDGE_SYNC_HUB_ID", NULL},
    {"ARC_ENCRYPTION_KEY", NULL},
};

/* ---- Settings -------------------------------------------------------------------------------- */

static struct import_setting *find_setting(const struct import_setup *setup, const char *variable)
{
    for (size_t index = 0; index < setup->settings.count; index += 1) {
        struct import_setting *setting = setup->settings.items[index];
        if (strcmp(setting->variable, variable) == 0) {
            return setting;
        }
    }
    return NULL;
}

const struct import_setting *import_setting(const struct import_setup *setup, const char *variable)
{
    const struct import_setting *setting = find_setting(setup, variable);
    return setting == NULL || setting->text[0] == '\0' ? NULL : setting;
}

const char *import_setting_text(const struct import_setup *setup, const char *variable,
                                const char *unset)
{
    const struct import_setting *setting = import_setting(setup, variable);
    return setting == NULL || strpbrk(setting->text, UNKNOWN_MARKS) != NULL ? unset : setting->text;
}

bool import_is_on(const struct import_setup *setup, const char *variable)
{
    bool is_on = false;
    return rp_quantity_flag(rp_view_text(import_setting_text(setup, variable, "")), &is_on) == 0 &&
           is_on;
}

bool import_is_off(const struct import_setup *setup, const char *variable)
{
    return import_setting_text(setup, variable, NULL) != NULL && !import_is_on(setup, variable);
}

bool import_is_misread(const struct import_setup *setup, const char *variable)
{
    const struct import_setting *setting = find_setting(setup, variable);
    return setting != NULL && setting->warning != NULL;
}

const char *import_setup_path(const struct import_setup *setup, const char *path)
{
    const char *directory = import_text(setup->container.spec, "workingDir");
    return import_clean_path(setup->container.job, *directory == '\0' ? ARC_DIRECTORY : directory,
                             path);
}

const char *import_files_path(const struct import_setup *setup)
{
    return import_setup_path(setup,
                             import_setting_text(setup, "ARC_STORAGE_LOCAL_PATH", "./data/arc"));
}

bool import_knows_files_path(const struct import_setup *setup)
{
    static const char variable[] = "ARC_STORAGE_LOCAL_PATH";
    return setup->program == IMPORT_ARC &&
           (import_setting(setup, variable) == NULL
                ? !setup->container.has_unread_source
                : import_setting_text(setup, variable, NULL) != NULL);
}

json_t *import_files_volume(const struct import_setup *setup, const json_t *claims,
                            json_t **mount_out)
{
    const struct import_container *container = &setup->container;
    if (!import_knows_files_path(setup)) {
        return import_data_volume(container->pod, container->spec, claims, mount_out);
    }
    *mount_out = import_container_mount(container, import_files_path(setup));
    return *mount_out == NULL ? NULL : import_mounted_volume(container->pod, claims, *mount_out);
}

static void put_setting(struct import_setup *setup, struct import_setting setting)
{
    struct import_setting *kept = find_setting(setup, setting.variable);
    if (kept == NULL) {
        kept = import_allocate(setup->container.job, sizeof *kept);
        import_append(setup->container.job, &setup->settings, kept);
    }
    *kept = setting;
}

/* Returns the name or alias in protocol/config.h that the variable sets, or NULL. */
static const char *key_of_variable(const char *variable)
{
    const size_t key_count = rp_config_key_count();
    for (size_t index = 0;; index += 1) {
        const char *name = index < key_count ? rp_config_key_at(index)->name
                                             : rp_config_alias_at(index - key_count);
        char own[RP_CONFIG_VARIABLE_BYTES];
        if (name == NULL) {
            return NULL;
        }
        rp_config_variable(name, own);
        if (strcmp(own, variable) == 0) {
            return name;
        }
    }
}

static bool is_valid(const char *key, const char *text)
{
    struct rp_config config;
    char note[160];
    RP_ASSERT(rp_config_init(&config, sim_libc_alloc()) == 0);
    const int error = rp_config_set_text(&config, rp_view_text(key), rp_view_text(text), note);
    rp_config_clear(&config);
    return error == 0;
}

/* One value on its way into the settings. */
struct assignment {
    struct import_setting setting;
    const struct rp_toml_entry *entry; /* NULL for a variable */
    bool is_secret;
};

/* Converts the value as Arc does. Returns false if Arc has no such key. */
static bool convert_as_arc(struct import_job *job, struct assignment *assignment)
{
    struct import_setting *setting = &assignment->setting;
    struct rp_arc_setting read;
    if (assignment->entry != NULL
            ? !rp_arc_read_entry(assignment->entry, &read)
            : !rp_arc_read_variable(setting->variable, rp_view_text(setting->text), &read)) {
        return true;
    }
    if (read.warning[0] != '\0') {
        setting->warning =
            assignment->is_secret && read.key != NULL
                ? import_format(job, "%s: Arc misreads the value in the Secret", read.key)
                : import_name(job, read.warning);
    }
    if (read.key != NULL) {
        setting->text = import_format(job, "%.*s", (int)read.value.length_bytes,
                                      (const char *)read.value.bytes);
    }
    return read.key != NULL;
}

/* Clustering, and any switch from a Secret, count as on. Any other unknown value leaves the key as it was. */
static void assign_unknown(struct import_setup *setup, struct assignment *assignment)
{
    struct import_setting *setting = &assignment->setting;
    const bool is_on = strcmp(setting->key, "enabled") == 0 ||
                       (assignment->is_secret &&
                        rp_config_key_find(rp_view_text(setting->key))->kind == RP_CONFIG_BOOL);
    import_container_note(&setup->container, IMPORT_WARNING,
                          "the value of %s is not in the input. It is assumed to be %s.",
                          setting->variable, is_on ? "true" : "unset");
    if (is_on) {
        setting->text = "true";
        put_setting(setup, *setting);
    }
}

/* Returns false if the key concerns neither the simulation nor a check. */
static bool assign(struct import_setup *setup, struct assignment assignment)
{
    const struct import_container *container = &setup->container;
    struct import_setting *setting = &assignment.setting;
    const char *key = key_of_variable(setting->variable);
    size_t row = 0;
    while (row < IMPORT_ROWS(CHECKED) && strcmp(CHECKED[row].variable, setting->variable) != 0) {
        row += 1;
    }
    if (key == NULL && row == IMPORT_ROWS(CHECKED)) {
        return false;
    }
    const bool is_simulated = key != NULL && strcmp(key, "cluster_name") != 0 &&
                              !rp_config_is_of_one_node(rp_view_text(key));
    const bool is_unknown = strpbrk(setting->text, UNKNOWN_MARKS) != NULL;
    setting->key = is_simulated ? key : NULL;
    if (is_unknown && is_simulated) {
        assign_unknown(setup, &assignment);
        return true;
    }
    if (is_unknown && row < IMPORT_ROWS(CHECKED) && CHECKED[row].assumed != NULL &&
        setup->program == IMPORT_ARC) {
        import_container_note(container, IMPORT_WARNING,
                              "the value of %s is not in the input. The simulation assumes %s.",
                              setting->variable, CHECKED[row].assumed);
    }
    if (setting->is_in_command && is_simulated) {
        import_container_note(
            container, IMPORT_WARNING,
            "the command sets %s. The assignment is assumed to apply to every pod.",
            setting->variable);
    }
    if (setup->program == IMPORT_ARC && !is_unknown &&
        !convert_as_arc(container->job, &assignment)) {
        setting->key = NULL;
    }
    if (setting->key != NULL && !is_valid(key, setting->text)) {
        (void)import_fail(container->job, container->place,
                          "%s: %s is not a value of %s; see replisim describe %s",
                          container->workload->name, setting->variable, key, key);
    }
    put_setting(setup, *setting);
    return true;
}

/* Removes IMPORT_MARK_SECRET from a copy of the text. */
static const char *unmark(struct import_job *job, const char *text, bool *is_secret_out)
{
    char *plain = import_allocate(job, strlen(text) + 1), *end = plain;
    *is_secret_out = strstr(text, IMPORT_MARK_SECRET) != NULL;
    for (; *text != '\0'; text += 1) {
        if (*text != IMPORT_MARK_SECRET[0]) {
            *end++ = *text;
        }
    }
    return plain;
}

/* ---- The file -------------------------------------------------------------------------------- */

static const char *variable_of_entry(struct import_job *job, const struct rp_toml_entry *entry)
{
    char *name = import_format(job, "ARC_%.*s", (int)entry->key.length_bytes,
                               (const char *)entry->key.bytes);
    for (char *at = name; *at != '\0'; at += 1) {
        *at = (char)(*at == '.' ? '_' : toupper((unsigned char)*at));
    }
    return import_name(job, name);
}

static void read_toml(struct import_setup *setup, const char *path, const char *marked_text,
                      struct import_list *ignored)
{
    struct import_job *job = setup->container.job;
    struct rp_toml toml;
    struct rp_toml_entry entry;
    char note[160];
    bool is_secret = false, has_entry = true;
    const char *text = unmark(job, marked_text, &is_secret);
    RP_ASSERT(rp_toml_init(&toml, sim_libc_alloc(), rp_view_text(text)) == 0);
    while (has_entry && import_check_memory(job, setup->container.place)) {
        if (rp_toml_next(&toml, &entry, &has_entry, note) != 0) {
            import_container_note(&setup->container, IMPORT_FIRST_WARNING,
                                  "Arc would not start, because %s is not valid TOML: line %u: %s.",
                                  path, (unsigned)toml.line, import_name(job, note));
            break;
        }
        /* `cluster_enabled` at the top level has the same variable as `enabled` in [cluster]. */
        if (!has_entry || memchr(entry.key.bytes, '.', entry.key.length_bytes) == NULL) {
            continue;
        }
        const struct import_setting setting = {
            .variable = variable_of_entry(job, &entry),
            .text = import_format(job, "%.*s", (int)entry.value.length_bytes,
                                  (const char *)entry.value.bytes),
        };
        if (!assign(setup, (struct assignment){setting, &entry, is_secret}) &&
            import_begins(setting.variable, "ARC_CLUSTER_")) {
            const char *key = import_format(job, "%.*s", (int)entry.key.length_bytes,
                                            (const char *)entry.key.bytes);
            import_append_text(job, ignored, import_name(job, key));
        }
    }
    rp_toml_clear(&toml);
}

/* Returns the paths of the mounted files that look like a configuration and whose text is in the input. */
static struct import_list mounted_files(const struct import_container *container)
{
    struct import_job *job = container->job;
    const json_t *mounts = import_get(container->spec, "volumeMounts");
    struct import_list paths = {NULL, 0, 0};
    for (size_t index = 0; index < json_array_size(mounts) && index < FILES_MAX; index += 1) {
        const char *mount =
            import_name(job, import_text(json_array_get(mounts, index), "mountPath"));
        const char *path = import_clean_path(job, mount, strstr(mount, ".toml") ? "" : "arc.toml");
        const char *text = import_container_file(container, path);
        if (text != NULL && strstr(text, IMPORT_MARK_UNKNOWN) == NULL) {
            import_append_text(job, &paths, path);
        }
    }
    return paths;
}

/* Arc reads the first arc.toml in its working directory, /etc/arc and ~/.arc. Returns NULL if that is not mounted. */
static const char *find_arc_file(const struct import_setup *setup)
{
    const char *const paths[] = {import_setup_path(setup, "arc.toml"), "/etc/arc/arc.toml",
                                 ARC_HOME "/.arc/arc.toml"};
    const char *image = import_text(setup->container.spec, "image");
    for (size_t index = 0; index < IMPORT_ROWS(paths); index += 1) {
        if (import_container_file(&setup->container, paths[index]) != NULL) {
            return paths[index];
        }
        if (import_program_of(image) == IMPORT_ARC &&
            strcmp(paths[index], ARC_DIRECTORY "/arc.toml") == 0) {
            break;
        }
    }
    return NULL;
}

/* A command that names the directory of a file is taken to copy the file, to change there or to pass it on. */
static bool is_named_by(struct import_job *job, const char *command, const char *path)
{
    const int length = (int)(strrchr(path, '/') - path);
    const char *directory = import_format(job, "%.*s", length, path);
    return strstr(command, path) != NULL || (length > 0 && strcmp(directory, ARC_DIRECTORY) != 0 &&
                                             strstr(command, directory) != NULL);
}

static void read_file(struct import_setup *setup, const struct import_list *mounted,
                      const char *command, struct import_list *ignored)
{
    struct import_container *container = &setup->container;
    const char *path = setup->program == IMPORT_ARC ? find_arc_file(setup) : NULL;
    for (size_t index = 0; index < mounted->count; index += 1) {
        const char *other = mounted->items[index];
        if (path == NULL && (setup->program == IMPORT_OTHER_PROGRAM
                                 ? strstr(other, "/arc.toml") != NULL
                                 : is_named_by(container->job, command, other))) {
            path = other;
            import_container_note(container, IMPORT_ASSUMED, "the node reads %s", path);
        } else if (setup->program == IMPORT_ARC && (path == NULL || strcmp(path, other) != 0)) {
            import_container_note(
                container, IMPORT_WARNING, "Arc does not read the mounted %s. It reads only %s%s.",
                other,
                import_name(container->job,
                            path != NULL ? path : import_setup_path(setup, "arc.toml")),
                path != NULL ? "" : ", so mount the file there");
        }
    }
    const char *text = path == NULL ? NULL : import_container_file(container, path);
    if (text != NULL && strstr(text, IMPORT_MARK_UNKNOWN) != NULL) {
        container->has_unread_source = true;
        import_container_note(container, IMPORT_WARNING,
                              "the text of %s is not in the input, and may change the verdict.",
                              import_name(container->job, path));
    } else if (text != NULL) {
        read_toml(setup, import_name(container->job, path), text, ignored);
    }
}

/* ---- Variables and the command --------------------------------------------------------------- */

static void read_variables(struct import_setup *setup, const struct import_list *variables,
                           struct import_list *ignored)
{
    struct import_job *job = setup->container.job;
    for (size_t index = 0; index < variables->count; index += 1) {
        const struct import_variable *variable = variables->items[index];
        struct assignment assignment = {
            .setting = {.variable = variable->name, .is_variable = true}};
        assignment.setting.text = unmark(job, variable->text, &assignment.is_secret);
        /* An empty variable counts as unset. */
        if (import_begins(variable->name, "ARC_") && assignment.setting.text[0] != '\0' &&
            !assign(setup, assignment)) {
            import_append_text(job, ignored, variable->name);
        }
    }
}

/* Finds NAME=VALUE in a shell command, and KEY=VALUE in the arguments of `replisim node`. The shell is not
 * interpreted, so a value is unknown if it is computed or assigned twice. */
static void read_command(struct import_setup *setup, const char *command)
{
    struct import_job *job = setup->container.job;
    for (const char *equals = strchr(command, '=');
         equals != NULL && import_check_memory(job, setup->container.place);
         equals = strchr(equals + 1, '=')) {
        const char *begin = equals, *value = equals + 1 + strspn(equals + 1, "\"'");
        while (begin > command && (isalnum((unsigned char)begin[-1]) || strchr("_.", begin[-1]))) {
            begin -= 1;
        }
        const char *name = import_format(job, "%.*s", (int)(equals - begin), begin);
        char variable[RP_CONFIG_VARIABLE_BYTES];
        rp_config_variable(name + (import_begins(name, "cluster.") ? strlen("cluster.") : 0),
                           variable);
        if (!import_begins(name, "ARC_") && setup->program != IMPORT_REPLISIM) {
            continue;
        }
        name = import_name(job, import_begins(name, "ARC_") ? name : variable);
        const char *text = import_format(job, "%.*s", (int)strcspn(value, " \t\n;&\"'"), value);
        const struct import_setting *earlier = find_setting(setup, name);
        if (*text == '\0' || strpbrk(text, "$`") != NULL ||
            (earlier != NULL && earlier->is_in_command)) {
            text = IMPORT_MARK_UNKNOWN;
        }
        (void)assign(setup, (struct assignment){.setting = {.variable = name,
                                                            .text = text,
                                                            .is_variable = true,
                                                            .is_in_command = true}});
    }
}

/* ---- The whole ------------------------------------------------------------------------------- */

static bool has_arc_variable(const struct import_list *variables)
{
    bool has_one = false;
    for (size_t index = 0; index < variables->count; index += 1) {
        const struct import_variable *variable = variables->items[index];
        has_one = has_one || import_begins(variable->name, "ARC_");
    }
    return has_one;
}

/* The simulator and `replisim node` turn both switches on by default, whereas Arc turns them off. */
static void apply_defaults(struct import_setup *setup)
{
    const bool is_arc = setup->program == IMPORT_ARC;
    struct import_setting replication = {.variable = "ARC_CLUSTER_REPLICATION_ENABLED",
                                         .key = "replication_enabled",
                                         .text = "false"};
    const struct import_setting *enabled = import_setting(setup, "ARC_CLUSTER_ENABLED");
    setup->is_standalone = enabled != NULL ? !import_is_on(setup, enabled->variable)
                                           : is_arc && !setup->container.has_unread_source;
    if (setup->is_standalone && enabled != NULL) {
        /* Only registered files can count as lost, so the simulated nodes stay members and copy nothing. */
        find_setting(setup, enabled->variable)->key = NULL;
        replication.is_variable = enabled->is_variable;
    }
    if (setup->is_standalone || (is_arc && import_setting(setup, replication.variable) == NULL)) {
        put_setting(setup, replication);
    }
}

/* Arc's default role, standalone, accepts writes and votes, whatever labels and names say. */
static enum import_role configured_role(const struct import_setup *setup)
{
    const struct import_setting *setting = import_setting(setup, "ARC_CLUSTER_ROLE");
    const char *text = import_setting_text(setup, "ARC_CLUSTER_ROLE", "");
    for (enum import_role role = IMPORT_WRITER; role < IMPORT_ROLE_COUNT; role += 1) {
        if (strcmp(text, import_role_name(role)) == 0) {
            return role;
        }
    }
    const bool is_known = setting == NULL ? !setup->container.has_unread_source : *text != '\0';
    return setup->program == IMPORT_ARC && is_known ? IMPORT_WRITER : IMPORT_NO_ROLE;
}

struct import_setup *import_read_setup(struct import_job *job,
                                       const struct import_workload *workload, const json_t *pod,
                                       const json_t *container, struct import_place place)
{
    struct import_setup *setup = import_allocate(job, sizeof *setup);
    setup->container = (struct import_container){job, workload, pod, container, place, pod == NULL};
    const struct import_list variables = import_container_variables(&setup->container);
    const struct import_list mounted = mounted_files(&setup->container);
    const char *command = import_container_command(&setup->container);
    struct import_list ignored = {NULL, 0, 0};
    import_read_image(setup, has_arc_variable(&variables) || mounted.count > 0);
    read_file(setup, &mounted, command, &ignored);
    read_variables(setup, &variables, &ignored);
    read_command(setup, command);
    if (pod == NULL) {
        return setup;
    }
    apply_defaults(setup);
    setup->role = configured_role(setup);
    import_check_setup(setup);
    if (ignored.count > 0) {
        import_container_note(&setup->container, IMPORT_LEFT_OUT, "settings %s",
                              import_join(job, &ignored, NAMES_SHOWN_MAX));
    }
    return setup;
}
