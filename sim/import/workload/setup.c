/* Reads the configuration of a container: a mounted file, then variables, then assignments in its command. */
#include "sim/import/workload/setup.h"

#include <ctype.h>

#include "protocol/base/quantity.h"
#include "protocol/config_arc.h"

#define ARC_DIRECTORY   "/app" /* the working directory of Arc's image, which holds an arc.toml */
#define ARC_HOME        "/home/arc"
#define FILES_MAX       32 /* the most mounts that are searched for a configuration file */
#define NAMES_SHOWN_MAX 20
#define NOTE_BYTES      800
#define UNKNOWN_MARKS   IMPORT_MARK_POD IMPORT_MARK_UNKNOWN

/* These keys are not in protocol/config.h, but checks.c or probe.c needs them. */
static const char CHECKED[] =
    "ARC_LICENSE_KEY ARC_LICENSE_FILE_PATH ARC_SERVER_PORT ARC_SERVER_TLS_ENABLED "
    "ARC_SERVER_TLS_CERT_FILE ARC_SERVER_TLS_KEY_FILE ARC_DATABASE_MEMORY_LIMIT "
    "ARC_EDGE_SYNC_ENABLED ARC_EDGE_SYNC_HUB_ID ARC_ENCRYPTION_KEY";
/* More variables that the importer needs. If the value of one is unknown, a warning states the assumed value. */
static const struct {
    const char *variable, *assumed;
} ASSUMPTIONS[] = {
    {"ARC_STORAGE_BACKEND", "local storage"},
    {"ARC_CLUSTER_SHARED_STORAGE_MODE", "local storage"},
    {"ARC_STORAGE_LOCAL_PATH", "a directory on the data volume"},
    {"ARC_CLUSTER_RAFT_DATA_DIR", "the default"},
    {"ARC_CLUSTER_ROLE", "the role from --role, a label or the name"},
};

void setup_add_summary_note(const struct import_workload_setup *setup, enum import_section section,
                            const char *format, ...)
{
    char text[NOTE_BYTES];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    import_note_with_subject(setup->job, section, setup->workload->name, text);
}

void setup_add_problem(const struct import_workload_setup *setup, struct import_problem problem,
                       const char *format, ...)
{
    char text[NOTE_BYTES];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    problem.workload = setup->workload->name;
    problem.text = import_format(setup->job, "%s", text);
    *IMPORT_APPEND(setup->job, setup->job->problems) = problem;
    setup_add_summary_note(setup, problem.is_doubtful ? IMPORT_WARNING : IMPORT_SEVERE, "%s", text);
}

bool setup_may_differ(const struct import_workload_setup *setup)
{
    static const char *const rewriters[] = {"envsubst", "eval ", "sed ", "source ", ". /", ".sh"};
    const char *command = setup_command_line(setup);
    const char *image = import_json_string(setup->container, "image");
    bool may_differ = setup->has_unread_source ||
                      import_program_of_image(image) == IMPORT_OTHER_PROGRAM ||
                      (setup->program == IMPORT_REPLISIM && strstr(command, ".toml") != NULL);
    for (size_t index = 0; index < IMPORT_ROWS(rewriters); index += 1) {
        may_differ |= strstr(command, rewriters[index]) != NULL;
    }
    return may_differ;
}

bool setup_runs_replisim_node(const struct import_workload_setup *setup)
{
    const char *command = setup_command_line(setup);
    return setup->program == IMPORT_REPLISIM &&
           (strstr(command, "node\n") != NULL || strstr(command, "node ") != NULL);
}

/* ---- Settings -------------------------------------------------------------------------------- */

struct import_setting *setup_find_setting(const struct import_workload_setup *setup,
                                          const char *variable)
{
    for (size_t index = 0; index < setup->settings.count; index += 1) {
        if (strcmp(setup->settings.items[index].variable, variable) == 0) {
            return &setup->settings.items[index];
        }
    }
    return NULL;
}

const struct import_setting *setup_nonempty_setting(const struct import_workload_setup *setup,
                                                    const char *variable)
{
    const struct import_setting *setting = setup_find_setting(setup, variable);
    return setting == NULL || setting->text[0] == '\0' ? NULL : setting;
}

const char *setup_setting_value(const struct import_workload_setup *setup, const char *variable,
                                const char *unset)
{
    const struct import_setting *setting = setup_nonempty_setting(setup, variable);
    return setting == NULL || strpbrk(setting->text, UNKNOWN_MARKS) != NULL ? unset : setting->text;
}

bool setup_is_definitely_unset(const struct import_workload_setup *setup, const char *variable)
{
    return setup_nonempty_setting(setup, variable) == NULL && !setup->has_unread_source;
}

bool setup_flag_is_on(const struct import_workload_setup *setup, const char *variable)
{
    bool is_on = false;
    return rp_quantity_flag(rp_view_text(setup_setting_value(setup, variable, "")), &is_on) == 0 &&
           is_on;
}

bool setup_flag_is_off(const struct import_workload_setup *setup, const char *variable)
{
    return setup_setting_value(setup, variable, NULL) != NULL && !setup_flag_is_on(setup, variable);
}

const char *setup_absolute_path(const struct import_workload_setup *setup, const char *path)
{
    const char *directory = import_json_string(setup->container, "workingDir");
    return import_clean_path(setup->job, *directory == '\0' ? ARC_DIRECTORY : directory, path);
}

const char *setup_data_directory(const struct import_workload_setup *setup)
{
    return setup_absolute_path(setup,
                               setup_setting_value(setup, "ARC_STORAGE_LOCAL_PATH", "./data/arc"));
}

bool setup_knows_data_directory(const struct import_workload_setup *setup)
{
    static const char variable[] = "ARC_STORAGE_LOCAL_PATH";
    const char *path = setup_setting_value(setup, variable, "");
    /* A build of replisim may have any working directory. */
    return setup->program == IMPORT_ARC
               ? *path != '\0' || setup_is_definitely_unset(setup, variable)
               : setup->program == IMPORT_REPLISIM && *path == '/';
}

static void store_setting(struct import_workload_setup *setup, struct import_setting setting)
{
    struct import_setting *earlier = setup_find_setting(setup, setting.variable);
    *(earlier != NULL ? earlier : IMPORT_APPEND(setup->job, setup->settings)) = setting;
}

/* Returns the name or alias in protocol/config.h that the variable sets, or NULL. */
static const char *config_key_of_env_var(const char *variable)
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

static bool is_valid_config_value(const char *key, const char *text)
{
    struct rp_config config;
    char note[160];
    sim_must_succeed(rp_config_init(&config, sim_libc_alloc()));
    const int error = rp_config_set_text(&config, rp_view_text(key), rp_view_text(text), note);
    rp_config_clear(&config);
    return error == 0;
}

/* Converts the value as Arc does. `entry` is NULL for a variable. */
static void parse_value_like_arc(struct import_job *job, struct import_setting *setting,
                                 const struct rp_toml_entry *entry, bool is_secret)
{
    struct rp_arc_setting read;
    if (entry != NULL
            ? !rp_arc_read_toml_entry(entry, &read)
            : !rp_arc_read_env_variable(setting->variable, rp_view_text(setting->text), &read)) {
        return;
    }
    if (read.warning[0] != '\0') {
        setting->warning =
            is_secret && read.key != NULL
                ? import_format(job, "%s: Arc misreads the value in the Secret", read.key)
                : import_intern_printable(job, read.warning);
    }
    if (read.key != NULL) {
        setting->text = import_copy_prefix(job, read.value.bytes, read.value.length_bytes);
    } else {
        setting->key = NULL; /* Arc has no such key. */
    }
}

/* Handles a setting whose value is not in the input. `enabled` and any boolean from a Secret are assumed to be true;
 * other settings stay unchanged. */
static void apply_unresolved_setting(struct import_workload_setup *setup,
                                     struct import_setting setting, bool is_secret)
{
    const bool is_on =
        strcmp(setting.key, "enabled") == 0 ||
        (is_secret && rp_config_key_find(rp_view_text(setting.key))->kind == RP_CONFIG_BOOL);
    setup_add_summary_note(setup, IMPORT_WARNING,
                           "the value of %s is not in the input. It is assumed to be %s.",
                           setting.variable, is_on ? "true" : "unset");
    if (is_on) {
        setting.text = "true";
        store_setting(setup, setting);
    }
}

/* Validates and stores a setting. `entry` is NULL for a variable. Returns false if no simulation or check needs it. */
static bool apply_setting(struct import_workload_setup *setup, struct import_setting setting,
                          const struct rp_toml_entry *entry, bool is_secret)
{
    const char *variable = setting.variable, *key = config_key_of_env_var(variable),
               *assumed = NULL;
    for (size_t row = 0; row < IMPORT_ROWS(ASSUMPTIONS); row += 1) {
        assumed =
            strcmp(ASSUMPTIONS[row].variable, variable) == 0 ? ASSUMPTIONS[row].assumed : assumed;
    }
    if (key == NULL && assumed == NULL && !import_is_in_word_list(variable, CHECKED)) {
        return false;
    }
    const bool is_simulated = key != NULL && strcmp(key, "cluster_name") != 0 &&
                              !rp_config_is_of_one_node(rp_view_text(key));
    const bool is_unknown = strpbrk(setting.text, UNKNOWN_MARKS) != NULL;
    setting.key = is_simulated ? key : NULL;
    setting.is_secret = is_secret;
    if (is_unknown && is_simulated) {
        apply_unresolved_setting(setup, setting, is_secret);
        return true;
    }
    if (is_unknown && assumed != NULL && setup->program == IMPORT_ARC) {
        setup_add_summary_note(setup, IMPORT_WARNING,
                               "the value of %s is not in the input. The simulation assumes %s.",
                               variable, assumed);
    }
    if (setting.is_in_command && is_simulated) {
        setup_add_summary_note(
            setup, IMPORT_WARNING,
            "the command sets %s. The assignment is assumed to apply to every pod.", variable);
    }
    if (setup->program == IMPORT_ARC && !is_unknown && !setting.is_option) {
        parse_value_like_arc(setup->job, &setting, entry, is_secret);
    }
    if (setting.key != NULL && !is_valid_config_value(key, setting.text)) {
        (void)import_fail(setup->job, setup->place,
                          "%s: %s is not a value of %s; see replisim describe %s",
                          setup->workload->name, variable, key, key);
    }
    store_setting(setup, setting);
    return true;
}

/* Removes IMPORT_MARK_SECRET from a copy of the text. */
static const char *strip_secret_marks(struct import_job *job, const char *text, bool *is_secret_out)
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

static const char *env_var_of_config_key(struct import_job *job, const char *key)
{
    char *name = import_format(job, "ARC_%s", key);
    for (char *at = name; *at != '\0'; at += 1) {
        *at = (char)(*at == '.' ? '_' : toupper((unsigned char)*at));
    }
    return import_intern_printable(job, name);
}

static void read_toml(struct import_workload_setup *setup, const char *path,
                      const char *marked_text)
{
    struct import_job *job = setup->job;
    struct rp_toml_parser toml;
    struct rp_toml_entry entry;
    char note[160];
    bool is_secret = false, has_entry = true;
    const char *text = strip_secret_marks(job, marked_text, &is_secret);
    sim_must_succeed(rp_toml_init(&toml, sim_libc_alloc(), rp_view_text(text)));
    while (has_entry && import_check_memory(job, setup->place)) {
        if (rp_toml_next_entry(&toml, &entry, &has_entry, note) != 0) {
            setup_add_problem(setup, IMPORT_REMEDY("Correct that line of the file."),
                              "Arc would not start, because %s is not valid TOML: line %u: %s.",
                              path, (unsigned)toml.line, import_intern_printable(job, note));
            break;
        }
        /* Skip top-level keys: `cluster_enabled` would map to the same variable as `enabled` in [cluster]. */
        if (!has_entry || memchr(entry.key.bytes, '.', entry.key.length_bytes) == NULL) {
            continue;
        }
        const char *key = import_copy_prefix(job, entry.key.bytes, entry.key.length_bytes);
        const struct import_setting setting = {
            .variable = env_var_of_config_key(job, key),
            .text = import_copy_prefix(job, entry.value.bytes, entry.value.length_bytes),
        };
        if (!apply_setting(setup, setting, &entry, is_secret) &&
            import_starts_with(setting.variable, "ARC_CLUSTER_")) {
            *IMPORT_APPEND(job, setup->ignored) = import_intern_printable(job, key);
        }
    }
    rp_toml_clear(&toml);
}

/* Returns the paths of the mounted files that look like a configuration and whose text is in the input. */
static import_texts mounted_config_paths(const struct import_workload_setup *setup)
{
    struct import_job *job = setup->job;
    const json_t *mounts = import_json_at_path(setup->container, "volumeMounts");
    import_texts paths = {0};
    for (size_t index = 0; index < json_array_size(mounts) && index < FILES_MAX; index += 1) {
        const char *mount = import_json_printable(job, json_array_get(mounts, index), "mountPath");
        const char *path = import_clean_path(job, mount, strstr(mount, ".toml") ? "" : "arc.toml");
        const char *text = setup_read_mounted_file(setup, path);
        if (text != NULL && strstr(text, IMPORT_MARK_UNKNOWN) == NULL) {
            *IMPORT_APPEND(job, paths) = path;
        }
    }
    return paths;
}

/* Arc reads the first arc.toml in its working directory, /etc/arc and ~/.arc. Returns NULL if that is not mounted. */
static const char *find_arc_toml_path(const struct import_workload_setup *setup)
{
    const char *const paths[] = {setup_absolute_path(setup, "arc.toml"), "/etc/arc/arc.toml",
                                 ARC_HOME "/.arc/arc.toml"};
    const char *image = import_json_string(setup->container, "image");
    for (size_t index = 0; index < IMPORT_ROWS(paths); index += 1) {
        if (setup_read_mounted_file(setup, paths[index]) != NULL) {
            return paths[index];
        }
        if (import_program_of_image(image) == IMPORT_ARC &&
            strcmp(paths[index], ARC_DIRECTORY "/arc.toml") == 0) {
            break;
        }
    }
    return NULL;
}

/* Returns true if the command mentions the file or its directory. A command that mentions the directory is assumed to
 * copy the file, to run in that directory or to pass it to the program. */
static bool command_mentions_path(struct import_job *job, const char *command, const char *path)
{
    const char *directory = import_copy_prefix(job, path, (size_t)(strrchr(path, '/') - path));
    return strstr(command, path) != NULL ||
           (*directory != '\0' && strcmp(directory, ARC_DIRECTORY) != 0 &&
            strstr(command, directory) != NULL);
}

static void read_config_file(struct import_workload_setup *setup, const import_texts *mounted,
                             const char *command)
{
    const char *path = setup->program == IMPORT_ARC ? find_arc_toml_path(setup) : NULL;
    for (size_t index = 0; index < mounted->count; index += 1) {
        const char *other = mounted->items[index];
        if (path == NULL && (setup->program == IMPORT_OTHER_PROGRAM
                                 ? strstr(other, "/arc.toml") != NULL
                                 : command_mentions_path(setup->job, command, other))) {
            path = other;
            setup_add_summary_note(setup, IMPORT_ASSUMED, "the node reads %s", path);
        } else if (setup->program == IMPORT_ARC && (path == NULL || strcmp(path, other) != 0)) {
            setup_add_summary_note(
                setup, IMPORT_WARNING, "Arc does not read the mounted %s. It reads only %s%s.",
                other,
                import_intern_printable(
                    setup->job, path != NULL ? path : setup_absolute_path(setup, "arc.toml")),
                path != NULL ? "" : ", so mount the file there");
        }
    }
    const char *text = path == NULL ? NULL : setup_read_mounted_file(setup, path);
    if (text != NULL && strstr(text, IMPORT_MARK_UNKNOWN) != NULL) {
        setup->has_unread_source = true;
        setup_add_summary_note(setup, IMPORT_WARNING,
                               "the text of %s is not in the input, and may change the verdict.",
                               import_intern_printable(setup->job, path));
    } else if (text != NULL) {
        read_toml(setup, import_intern_printable(setup->job, path), text);
    }
}

/* ---- Variables and the command --------------------------------------------------------------- */

static void read_env_setting(struct import_workload_setup *setup, const char *name,
                             const char *marked_text)
{
    bool is_secret = false;
    const struct import_setting setting = {
        .variable = name,
        .text = strip_secret_marks(setup->job, marked_text, &is_secret),
        .is_variable = true};
    /* An empty variable counts as unset. */
    if (import_starts_with(name, "ARC_") && *setting.text != '\0' &&
        !apply_setting(setup, setting, NULL, is_secret)) {
        *IMPORT_APPEND(setup->job, setup->ignored) = name;
    }
}

/* Sets a variable to the word at `value`, followed by `suffix`. The shell is not interpreted, so a value is unknown if
 * it is computed or assigned twice. */
static void assign_in_command(struct import_workload_setup *setup, const char *name,
                              const char *value, const char *suffix)
{
    const char *word = import_copy_prefix(setup->job, value, strcspn(value, " \t\n;&\"'"));
    const struct import_setting *earlier = setup_find_setting(setup, name);
    const bool is_unknown =
        *word == '\0' || strpbrk(word, "$`") != NULL || (earlier != NULL && earlier->is_in_command);
    const struct import_setting setting = {
        .variable = name,
        .text = is_unknown ? IMPORT_MARK_UNKNOWN : import_format(setup->job, "%s%s", word, suffix),
        .is_variable = true,
        .is_in_command = true};
    (void)apply_setting(setup, setting, NULL, false);
}

/* Reads the options of `replisim node` that stand for settings. */
static void read_node_options(struct import_workload_setup *setup, const char *command)
{
    static const struct {
        const char *option, *variable, *suffix, *value;
    } OPTIONS[] = {
        {"--data", "ARC_STORAGE_LOCAL_PATH", "/files", NULL},
        {"--data", "ARC_CLUSTER_RAFT_DATA_DIR", "/raft", NULL},
        {"--role", "ARC_CLUSTER_ROLE", "", NULL},
        {"--listen", "ARC_CLUSTER_CONTROL_ADDR", "", "127.0.0.1:0"}, /* The port is not derived. */
    };
    for (size_t row = 0; row < IMPORT_ROWS(OPTIONS); row += 1) {
        const char *at = strstr(command, OPTIONS[row].option);
        at = at == NULL ? "" : at + strlen(OPTIONS[row].option);
        /* setup_command_line separates arguments with a line break and a comma. */
        const size_t gap = strspn(at, "= \t\n,\\\"'");
        if (gap > 0) {
            assign_in_command(setup, OPTIONS[row].variable,
                              OPTIONS[row].value != NULL ? OPTIONS[row].value : at + gap,
                              OPTIONS[row].suffix);
        }
    }
}

/* Finds NAME=VALUE in a shell command, and KEY=VALUE in the arguments of `replisim node`. */
static void read_command_settings(struct import_workload_setup *setup, const char *command)
{
    struct import_job *job = setup->job;
    if (setup_runs_replisim_node(setup)) {
        read_node_options(setup, command);
    }
    for (const char *equals = strchr(command, '=');
         equals != NULL && import_check_memory(job, setup->place);
         equals = strchr(equals + 1, '=')) {
        const char *begin = equals, *value = equals + 1 + strspn(equals + 1, "\"'");
        while (begin > command && (isalnum((unsigned char)begin[-1]) || strchr("_.", begin[-1]))) {
            begin -= 1;
        }
        const char *name = import_copy_prefix(job, begin, (size_t)(equals - begin));
        char variable[RP_CONFIG_VARIABLE_BYTES];
        rp_config_variable(name + (import_starts_with(name, "cluster.") ? strlen("cluster.") : 0),
                           variable);
        if (!import_starts_with(name, "ARC_") && setup->program != IMPORT_REPLISIM) {
            continue;
        }
        name = import_intern_printable(job, import_starts_with(name, "ARC_") ? name : variable);
        /* read_node_options has read --role=ROLE. */
        if (begin == command || !import_starts_with(begin - 1, "-role=")) {
            assign_in_command(setup, name, value, "");
        }
    }
}

/* Applies either the files or the single keys of --config. */
static void read_config_options(struct import_workload_setup *setup, bool is_file_wanted)
{
    struct import_job *job = setup->job;
    for (size_t index = 0; index < job->options->config_count; index += 1) {
        const struct import_config *config = &job->options->configs[index];
        if (is_file_wanted && config->file != NULL) {
            read_toml(setup, import_intern_printable(job, config->file), config->text);
        } else if (!is_file_wanted && config->key != NULL) {
            char variable[RP_CONFIG_VARIABLE_BYTES];
            rp_config_variable(config->key, variable);
            const struct import_setting setting = {.variable =
                                                       import_intern_printable(job, variable),
                                                   .text = config->text,
                                                   .is_variable = true,
                                                   .is_option = true};
            (void)apply_setting(setup, setting, NULL, false);
        }
    }
}

/* ---- The setup ------------------------------------------------------------------------------- */

/* Clustering and replication are on by default in the simulator and `replisim node`, but off in Arc. */
static void apply_defaults(struct import_workload_setup *setup)
{
    const bool is_arc = setup->program == IMPORT_ARC;
    struct import_setting replication = {.variable = "ARC_CLUSTER_REPLICATION_ENABLED",
                                         .key = "replication_enabled",
                                         .text = "false"};
    const struct import_setting *enabled = setup_nonempty_setting(setup, "ARC_CLUSTER_ENABLED");
    setup->is_standalone = enabled != NULL ? !setup_flag_is_on(setup, enabled->variable)
                                           : is_arc && !setup->has_unread_source;
    if (setup->is_standalone && enabled != NULL) {
        /* Only files in the file manifest can count as lost, so simulate standalone nodes as cluster members with
         * replication off. */
        setup_find_setting(setup, enabled->variable)->key = NULL;
        replication.is_variable = enabled->is_variable;
    }
    if (setup->is_standalone ||
        (is_arc && setup_nonempty_setting(setup, replication.variable) == NULL)) {
        store_setting(setup, replication);
    }
}

/* Arc's default role, standalone, accepts writes and votes, whatever labels and names say. */
static enum import_role configured_role(const struct import_workload_setup *setup)
{
    const char *text = setup_setting_value(setup, "ARC_CLUSTER_ROLE", "");
    for (enum import_role role = IMPORT_WRITER; role < IMPORT_ROLE_COUNT; role += 1) {
        if (strcmp(text, import_role_name(role)) == 0) {
            return role;
        }
    }
    const bool is_known = *text != '\0' || setup_is_definitely_unset(setup, "ARC_CLUSTER_ROLE");
    return setup->program == IMPORT_ARC && is_known ? IMPORT_WRITER : IMPORT_NO_ROLE;
}

struct import_workload_setup *setup_read_workload(struct import_job *job,
                                                  const struct import_workload *workload,
                                                  const json_t *pod, const json_t *container,
                                                  struct import_file_location place)
{
    struct import_workload_setup *setup = import_allocate(job, sizeof *setup);
    *setup = (struct import_workload_setup){job,       workload, pod,
                                            container, place,    .has_unread_source = pod == NULL};
    json_t *variables = setup_resolve_env(setup);
    const import_texts mounted = mounted_config_paths(setup);
    const char *command = setup_command_line(setup);
    setup_read_image(setup, import_has_arc_variable(variables) || mounted.count > 0);
    read_config_file(setup, &mounted, command);
    read_config_options(setup, true);
    for (void *pair = json_object_iter(variables); pair != NULL;
         pair = json_object_iter_next(variables, pair)) {
        read_env_setting(setup, import_intern_printable(job, json_object_iter_key(pair)),
                         json_string_value(json_object_iter_value(pair)));
    }
    read_command_settings(setup, command);
    read_config_options(setup, false);
    if (pod == NULL) {
        return setup;
    }
    apply_defaults(setup);
    setup->role = configured_role(setup);
    setup_check_configuration(setup);
    if (setup->ignored.count > 0) {
        setup_add_summary_note(setup, IMPORT_IGNORED, "settings %s",
                               import_join(job, &setup->ignored, NAMES_SHOWN_MAX));
    }
    return setup;
}
