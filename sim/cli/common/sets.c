/* Reads --set, --config and --at-most into the list of settings that a run takes. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "protocol/base/cron.h"
#include "protocol/base/error.h"
#include "protocol/config_arc.h"
#include "protocol/release_version.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/cli/common/config_gaps.h"
#include "sim/cli/common/options.h"
#include "sim/tools/import/import.h"
#include "sim/tools/node/settings.h"
#include "sim/script/script.h"

#define FILE_BYTES_MAX (UINT32_C(1) << 20)
#define PAIR_BYTES_MAX 4096
#define SET_RELEASE    "release="

/* ---- The list ---------------------------------------------------------------------------------- */

/* One setting, from a command-line option or from a key of a file. The strings live until the process ends, and are NULL if absent. */
struct cli_set {
    const char *text;     /* the setting as replisim's own implementation reads it */
    const char *arc_text; /* the setting as Arc reads it */
    const char *warning;  /* a warning about how Arc parses the setting differently */
    const char *refusal;  /* why replisim's own implementation does not take the value */
    const char *file_path, *file_text; /* set in one more entry for each --config file */
    bool is_from_file, is_warning_for_all;
    bool is_typed;         /* The option itself has the key and the value. */
    bool is_release;       /* The option is --release. */
    bool is_varied;        /* The setting is one value of --vary, and is not in the list. */
    bool is_fatal_for_arc; /* `warning` is an error if an Arc release runs */
};

static void append_setting(struct cli_sets *sets, struct cli_set set)
{
    *SIM_APPEND_IN(sim_libc_alloc(), sets->entries, sets->entry_count, sets->entry_capacity) = set;
    if (set.text != NULL && !set.is_varied) {
        *SIM_APPEND_IN(sim_libc_alloc(), sets->list, sets->count, sets->capacity) = set.text;
    }
}

struct script_options cli_script_options(const struct cli_sets *sets, const char *path,
                                         uint64_t seed)
{
    return (struct script_options){.path = path,
                                   .sets = sets->list,
                                   .set_count = sets->count,
                                   .manifests = sets->manifests,
                                   .seed = seed};
}

/* ---- Files for both options ---------------------------------------------------------------------- */

bool cli_is_pair(const char *value)
{
    size_t length = strcspn(value, "=/");
    return length > 0 && value[length] == '=';
}

/* Reads the file given to `option`; the caller frees the text. `example` is a sample KEY=VALUE for error messages. */
static bool read_file(const char *option, const char *path, const char *example,
                      struct sim_text *text_out)
{
    errno = 0;
    int error = sim_text_read_any(path, FILE_BYTES_MAX, text_out);
    return error == 0 ||
           cli_refuse("%s %s: neither KEY=VALUE, as in %s %s, nor a readable file: %s", option,
                      path, option, example,
                      error == RP_ERR_IO ? strerror(errno) : rp_strerror(error));
}

/* ---- --set --------------------------------------------------------------------------------------- */

bool cli_is_secret_key(struct rp_view key)
{
    const char *text = cli_keep(sim_copy_view(key)), *dot = strrchr(text, '.');
    return rp_config_is_secret(rp_view_text(dot != NULL ? dot + 1 : text));
}

/* Adds one entry of a TOML file as if it were given as --set KEY=VALUE. */
static int add_toml_parameter(void *context, const struct rp_toml_entry *entry, char note_out[160])
{
    /* Results and errors quote parameters, so the credentials in an arc.toml must not become any. `seeds` is both. */
    struct rp_arc_setting arc;
    if (rp_arc_read_toml_entry(entry, &arc) && arc.key != NULL && strcmp(arc.key, "seeds") != 0) {
        (void)snprintf(note_out, 160, "%s is a key of arc.toml; use --config", arc.key);
        return RP_ERR_TYPE;
    }
    if (cli_is_secret_key(entry->key)) {
        (void)snprintf(note_out, 160, CLI_SECRET_REFUSAL);
        return RP_ERR_TYPE;
    }
    const char *text = cli_keep(
        sim_format("%.*s=%.*s", (int)entry->key.length_bytes, (const char *)entry->key.bytes,
                   (int)entry->value.length_bytes, (const char *)entry->value.bytes));
    if (strlen(text) >= PAIR_BYTES_MAX || entry->kind == RP_TOML_NESTED) {
        (void)snprintf(note_out, 160, "%s",
                       entry->kind == RP_TOML_NESTED
                           ? "a parameter cannot be a list of lists or tables"
                           : "is too long");
        return RP_ERR_TYPE;
    }
    append_setting(context, (struct cli_set){.text = text});
    return 0;
}

bool cli_take_set(const char *value, struct cli_sets *sets)
{
    struct sim_text text;
    if (cli_is_pair(value)) {
        const size_t key_bytes = strcspn(value, "=");
        if (cli_is_secret_key(rp_view_make(value, key_bytes))) {
            return cli_refuse("--set %.*s: " CLI_SECRET_REFUSAL, (int)key_bytes, value);
        }
        append_setting(sets, (struct cli_set){.text = value, .is_typed = true});
        return true;
    }
    if (!read_file("--set", value, "release=arc", &text)) {
        return false;
    }
    char note[RP_TOML_NOTE_BYTES];
    int error = rp_toml_read(rp_view_make(text.bytes, text.length_bytes), sim_libc_alloc(),
                             add_toml_parameter, sets, note);
    sim_text_clear(&text);
    return error == 0 || cli_refuse("--set %s:%s", value, note);
}

/* ---- --release --------------------------------------------------------------------------------- */

bool cli_take_release_set(const char *value, struct cli_sets *sets)
{
    enum rp_release release;
    char note[RP_RELEASE_NOTE_BYTES];
    const char *text = cli_keep(sim_format(SET_RELEASE "%s", value));
    append_setting(sets, (struct cli_set){.text = text, .is_typed = true, .is_release = true});
    /* The run itself warns about an approximated version, so only an error is printed here. */
    return rp_release_resolve(rp_view_text(value), &release, note) ||
           cli_take_release(value, &release);
}

/* Returns false after printing an error if a later option would override --release. */
static bool check_release(const struct cli_sets *sets)
{
    const size_t key_bytes = strlen(SET_RELEASE);
    const char *chosen = NULL;
    for (size_t i = 0; i < sets->entry_count; i++) {
        const char *text = sets->entries[i].text;
        if (chosen != NULL && text != NULL && strncmp(text, SET_RELEASE, key_bytes) == 0 &&
            strcmp(text, chosen) != 0) {
            return cli_refuse("--release %s: the release %s is given too; to run several, use "
                              "replisim sweep --vary release=A,B",
                              chosen + key_bytes, text + key_bytes);
        }
        chosen = sets->entries[i].is_release ? text : chosen;
    }
    return true;
}

/* ---- --config ---------------------------------------------------------------------------------- */

/* The state of reading a --config file for the nodes of a simulation. */
struct config_file_reader {
    const char *path;
    struct cli_sets *sets;
    struct rp_config scratch; /* used to validate each value while its line number is still known */
};

static const char *config_setting(const char *key, struct rp_view value)
{
    return cli_keep(sim_format(SCRIPT_SET_CONFIG "%s=%.*s", key, (int)value.length_bytes,
                               (const char *)value.bytes));
}

/* Returns NULL for an empty remark. */
static const char *file_message(const struct config_file_reader *reading, uint32_t line,
                                const char *remark)
{
    return remark[0] == '\0'
               ? NULL
               : cli_keep(sim_format("--config %s:%u: %s", reading->path, line, remark));
}

/* Stores the value as replisim and as Arc parse it, since the release is unknown until the scenario is read. */
static int add_config_file_key(void *context, const char *key, const struct rp_toml_entry *entry,
                               char note_out[160])
{
    struct config_file_reader *reading = context;
    struct rp_arc_setting arc;
    char arc_note[160];
    bool is_arc_key = rp_arc_read_toml_entry(entry, &arc) && arc.key != NULL;
    int error = rp_config_file_set_key(&reading->scratch, key, entry, note_out);
    if (error != 0 && (!is_arc_key || rp_config_set_text(&reading->scratch, rp_view_text(arc.key),
                                                         arc.value, arc_note) != 0)) {
        return error;
    }
    const bool is_shared = !rp_config_is_of_one_node(rp_view_text(key));
    const struct cli_set set = {
        .text = is_shared ? config_setting(key, entry->value) : NULL,
        .arc_text = is_shared && is_arc_key ? config_setting(key, arc.value) : NULL,
        .warning = file_message(reading, entry->line, arc.warning),
        .refusal = file_message(reading, entry->line, error == 0 ? "" : note_out),
        .is_from_file = true,
        .is_warning_for_all = arc.is_zone_ignored,
    };
    if (is_shared && strlen(set.text) >= PAIR_BYTES_MAX) {
        (void)snprintf(note_out, 160, "%s: is too long", key);
        return RP_ERR_TOO_LARGE;
    }
    append_setting(reading->sets, set);
    return 0;
}

static void flag_shared_storage_setting(void *context, const struct rp_arc_setting *arc)
{
    struct config_file_reader *reading = context;
    const char *key = arc->key == NULL ? "" : arc->key;
    bool is_local = arc->value.length_bytes == 5 &&
                    strncasecmp((const char *)arc->value.bytes, "local", 5) == 0;
    if ((strcmp(key, "storage.backend") == 0 && !is_local) ||
        (strcmp(key, "shared_storage_mode") == 0 && arc->value.bytes[0] == 't')) {
        const char *warning = file_message(reading, arc->line,
                                           "with shared storage, Arc's nodes do not copy files, so "
                                           "there is no replication to simulate");
        append_setting(
            reading->sets,
            (struct cli_set){.warning = warning, .is_from_file = true, .is_fatal_for_arc = true});
    }
}

static bool load_config_file(const char *path, struct cli_sets *sets)
{
    struct sim_text file;
    if (!read_file("--config", path,
                   "replication_pull_workers=8 (replisim list config lists the keys)", &file)) {
        return false;
    }
    const struct rp_view text = rp_view_make(file.bytes, file.length_bytes);
    struct config_file_reader reading = {.path = path, .sets = sets};
    char note[RP_CONFIG_FILE_NOTE_BYTES];
    sim_must_succeed(rp_config_init(&reading.scratch, sim_libc_alloc()));
    int error = rp_config_file_read(text, sim_libc_alloc(), add_config_file_key, &reading, note);
    rp_config_clear(&reading.scratch);
    if (error == 0) {
        error = rp_arc_read_config_file(text, sim_libc_alloc(), flag_shared_storage_setting,
                                        &reading, note);
    }
    append_setting(sets, (struct cli_set){.file_path = path,
                                          .file_text = cli_keep(sim_copy_view(text)),
                                          .is_from_file = true});
    sim_text_clear(&file);
    return error == 0 || cli_refuse("--config %s:%s", path, note);
}

static void warn_about_time_zone(const char *value)
{
    struct rp_schedule schedule;
    if (rp_schedule_parse(rp_view_text(value), &schedule, NULL) == 0 && schedule.has_time_zone) {
        cli_refuse("warning: reconciliation.schedule: " RP_SCHEDULE_ZONE_WARNING);
    }
}

static bool parse_config_assignment(const char *value, struct cli_sets *sets)
{
    char error[SCRIPT_TEXT_MAX];
    const char *text = cli_keep(sim_format(SCRIPT_SET_CONFIG "%s", value));
    if (strlen(text) >= PAIR_BYTES_MAX) {
        return cli_refuse("--config %.*s: is too long", (int)strcspn(value, "="), value);
    }
    if (script_check_config(text, error) != 0) {
        return cli_refuse("%s", error);
    }
    warn_about_time_zone(strchr(value, '=') + 1);
    append_setting(sets, (struct cli_set){.text = text, .is_typed = true});
    return true;
}

bool cli_take_config(const char *value, struct cli_sets *sets)
{
    return cli_is_pair(value) ? parse_config_assignment(value, sets)
                              : load_config_file(value, sets);
}

bool cli_settings_apply(const struct live_settings *settings, struct rp_config *config)
{
    struct sim_builder error = {0};
    if (!live_settings_apply(settings, config, &error)) {
        return cli_refuse_with(&error);
    }
    warn_about_time_zone(config->reconciliation_schedule);
    return live_secrets_read(config, &error) || cli_refuse_with(&error);
}

/* ---- Choosing replisim's or Arc's parsed value ------------------------------------------------- */

/* A summary of what the scenarios of a command declare. */
struct scenario_summary {
    bool has_arc, has_current;
    size_t scenario_count;
    size_t env_counts[SIM_CONFIG_KEYS_MAX]; /* by key: how many scenarios have it in cluster.env */
};

/* Reads the files for their comparison with the scenarios. A key on the command line is a deliberate choice. */
static void read_gaps(const struct cli_sets *sets, struct cli_config_gaps *gaps)
{
    for (size_t i = 0; i < sets->entry_count; i++) {
        const struct cli_set *set = &sets->entries[i];
        const size_t key = script_config_key_index(set->text);
        if (set->file_text != NULL) {
            cli_config_gaps_add_file(gaps, set->file_path, set->file_text);
        } else if (key < rp_config_key_count()) {
            gaps->is_settled[key] = true;
        }
    }
}

static void survey_scenario(const struct script_options *options, struct cli_config_gaps *gaps,
                            struct scenario_summary *survey)
{
    char error[SCRIPT_TEXT_MAX];
    struct sim_world_spec spec;
    if (script_read_spec(options, &spec, error) != 0) {
        return;
    }
    *(spec.cluster.release == RP_RELEASE_CURRENT ? &survey->has_current : &survey->has_arc) = true;
    for (size_t row = 0; row < spec.cluster.exception_count; row++) {
        const struct sim_node_spec *node = &spec.cluster.exceptions[row];
        survey->has_arc |= node->has_release && node->release != RP_RELEASE_CURRENT;
    }
    survey->scenario_count += 1;
    for (size_t key = 0; key < rp_config_key_count(); key++) {
        survey->env_counts[key] += spec.cluster.is_env_key[key];
    }
    cli_config_gaps_compare(gaps, &spec.cluster);
    sim_world_spec_clear(&spec);
}

/* Summarizes the scenarios with each value of --vary, and warns where one differs from the files. Ignores a scenario that
 * cannot be read; its run reports the error. */
static struct scenario_summary summarize_scenarios(const struct cli_sets *sets,
                                                   const char *const *paths, size_t path_count)
{
    struct scenario_summary survey = {.has_arc = false};
    const char **list = sim_calloc(sets->entry_count, sizeof *list);
    struct script_options options = {.sets = list, .seed = 1};
    struct cli_config_gaps gaps = {.path = NULL};
    bool has_varied = false;
    read_gaps(sets, &gaps);
    for (size_t i = 0; i < sets->entry_count; i++) {
        has_varied |= sets->entries[i].is_varied;
        if (!sets->entries[i].is_from_file && !sets->entries[i].is_varied) {
            list[options.set_count++] = sets->entries[i].text;
        }
    }
    options.set_count += has_varied;
    for (size_t i = 0; i < path_count; i++) {
        options.path = paths[i];
        for (size_t k = 0; k < sets->entry_count; k++) {
            if (sets->entries[k].is_varied) {
                list[options.set_count - 1] = sets->entries[k].text;
                survey_scenario(&options, &gaps, &survey);
            }
        }
        if (!has_varied) {
            survey_scenario(&options, &gaps, &survey);
        }
    }
    free(list);
    return survey;
}

/* Returns how many scenarios override this --config file key with an environment variable (cluster.env). */
static size_t count_env_overrides(const struct cli_set *set, const struct scenario_summary *survey)
{
    const size_t key = script_config_key_index(set->text);
    return set->is_from_file && key < rp_config_key_count() ? survey->env_counts[key] : 0;
}

static void print_warning(const struct cli_set *set, struct scenario_summary survey)
{
    bool is_replaced =
        set->text != NULL && (set->arc_text == NULL || strcmp(set->arc_text, set->text) != 0);
    if (set->warning != NULL && (survey.has_arc || set->is_warning_for_all)) {
        cli_refuse("warning: %s%s", set->warning,
                   !is_replaced || !survey.has_arc ? ""
                   : survey.has_current ? "; Arc's value is simulated, even for release current"
                                        : "; Arc's value is simulated");
    }
}

bool cli_sets_resolve(struct cli_sets *sets, const char *const *paths, size_t path_count)
{
    if (!check_release(sets)) {
        return false;
    }
    bool has_file = false;
    for (size_t i = 0; i < sets->entry_count; i++) {
        has_file = has_file || sets->entries[i].is_from_file;
    }
    if (!has_file) {
        return true;
    }
    const struct scenario_summary survey = summarize_scenarios(sets, paths, path_count);
    sets->count = 0;
    for (size_t i = 0; i < sets->entry_count; i++) {
        const struct cli_set *set = &sets->entries[i];
        const size_t override_count = count_env_overrides(set, &survey);
        if (override_count > 0 && override_count < survey.scenario_count) {
            return cli_refuse("%s comes from a file, and only some of the scenarios override "
                              "it in cluster.env; run them separately",
                              set->text);
        }
        if (override_count > 0) {
            cli_refuse("warning: `cluster.env` overrides %s, which comes from a file", set->text);
        }
        if (override_count > 0 || set->is_varied) {
            continue;
        }
        if (set->refusal != NULL && survey.has_current && !survey.has_arc) {
            return cli_refuse("%s", set->refusal);
        }
        if (set->is_fatal_for_arc && survey.has_arc) {
            return cli_refuse("%s", set->warning);
        }
        print_warning(set, survey);
        const char *text = set->is_from_file && survey.has_arc ? set->arc_text : set->text;
        if (text != NULL) {
            *SIM_APPEND_IN(sim_libc_alloc(), sets->list, sets->count, sets->capacity) = text;
        }
    }
    return true;
}

bool cli_sets_resolve_for_import(struct cli_sets *sets, struct import_options *options)
{
    const size_t prefix_bytes = strlen(SCRIPT_SET_CONFIG);
    struct import_config *configs = sim_calloc(sets->entry_count + 1, sizeof *configs);
    options->configs = configs;
    sets->count = 0;
    for (size_t i = 0; i < sets->entry_count; i++) {
        const struct cli_set *set = &sets->entries[i];
        if (set->file_text != NULL) {
            configs[options->config_count++] =
                (struct import_config){.file = set->file_path, .text = set->file_text};
        } else if (set->is_typed && strncmp(set->text, SCRIPT_SET_CONFIG, prefix_bytes) == 0) {
            const char *key = set->text + prefix_bytes;
            configs[options->config_count++] = (struct import_config){
                .key = cli_keep(sim_copy_view(rp_view_make(key, strcspn(key, "=")))),
                .text = strchr(key, '=') + 1};
        }
        if (!set->is_from_file && !set->is_varied) {
            sets->list[sets->count++] = set->text;
        }
    }
    return check_release(sets);
}

/* ---- --vary ------------------------------------------------------------------------------------ */

static bool has_same_key(const struct cli_set *left, const struct cli_set *right)
{
    const size_t key = script_config_key_index(right->text);
    return key < rp_config_key_count()
               ? script_config_key_index(left->text) == key
               : left->text != NULL &&
                     strncmp(left->text, right->text, strcspn(right->text, "=") + 1) == 0;
}

bool cli_sets_vary(struct cli_sets *sets, const char *key, const json_t *values)
{
    const struct cli_set first = {.text = json_string_value(json_array_get(values, 0))};
    const size_t count = sets->entry_count;
    sets->count = sets->entry_count = 0;
    for (size_t i = 0; i < count; i++) {
        const struct cli_set set = sets->entries[i];
        if (!has_same_key(&set, &first)) {
            append_setting(sets, set);
        } else if (set.is_typed || set.is_varied) {
            return cli_refuse("--vary %s: the key is also given with %s; remove one of them", key,
                              set.is_varied    ? "the other --vary"
                              : set.is_release ? "--release"
                                               : "--set or --config");
        }
    }
    for (size_t i = 0; i < json_array_size(values); i++) {
        const char *text = cli_keep(sim_copy_text(json_string_value(json_array_get(values, i))));
        append_setting(sets, (struct cli_set){.text = text, .is_varied = true});
    }
    return true;
}

/* ---- --at-most --------------------------------------------------------------------------------- */

bool cli_take_limit(const char *value, struct cli_sets *sets)
{
    struct sim_limit limit;
    char note[SIM_LIMIT_NOTE_BYTES];
    if (!sim_limit_parse(value, &limit, note)) {
        return cli_refuse("--at-most %.100s: %s", value, note);
    }
    append_setting(sets,
                   (struct cli_set){.text = cli_keep(sim_format(SCRIPT_SET_LIMIT "%s", value))});
    return true;
}
