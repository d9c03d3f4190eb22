#include "sim/cli/commands/settings_file.h"

#include <errno.h>
#include <string.h>

#include "protocol/base/error.h"
#include "protocol/base/nearest.h"
#include "protocol/base/panic.h"
#include "protocol/base/toml.h"
#include "sim/base/arguments.h"
#include "sim/base/json_value.h"
#include "sim/base/limit.h"
#include "sim/base/text.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/commands/load_options.h"
#include "sim/script/script.h"
#include "sim/tools/check/native.h"

#define DEFAULT_PATH   "replisim.toml"
#define NO_FILE        "/dev/null"
#define LIMITS_TABLE   "lag.at-most."
#define FILE_BYTES_MAX (UINT32_C(1) << 20)

const char *cli_settings_file_path;

/* One option of the file. The strings live until the process ends. */
struct setting {
    const char *name, *value;
    const char *place; /* `place` is for cli_error_place */
    unsigned part;
    bool is_offered, is_taken;
};

static struct {
    bool is_sought;
    bool is_named;    /* An answer or an error has named the file. */
    const char *path; /* NULL unless the file was read */
    SIM_ARRAY(struct setting) settings;
} file;

/* Returns the part of an option of `check`, or 0 if the file cannot have it. */
static unsigned part_of(const char *name)
{
    static const struct {
        const char *name;
        enum cli_settings_part part;
    } OTHERS[] = {
        {"--select", CLI_SETTINGS_MANIFESTS},    {"--namespace", CLI_SETTINGS_MANIFESTS},
        {"--container", CLI_SETTINGS_MANIFESTS}, {"--role", CLI_SETTINGS_MANIFESTS},
        {"--release", CLI_SETTINGS_MANIFESTS},   {"--config", CLI_SETTINGS_MANIFESTS},
        {"--volumes", CLI_SETTINGS_CHECK},       {"--cache-dir", CLI_SETTINGS_CHECK},
        {"--to-release", CLI_SETTINGS_CHANGE},   {"--scenarios", CLI_SETTINGS_SCENARIOS},
    };
    for (size_t row = 0; row < sizeof OTHERS / sizeof OTHERS[0]; row++) {
        if (strcmp(name, OTHERS[row].name) == 0) {
            return OTHERS[row].part;
        }
    }
    return cli_is_load_option(name) ? CLI_SETTINGS_LOAD : 0;
}

/* ---- Reading: each function returns false after printing an error ------------------------------ */

static bool refuse_key(const char *key, bool is_option)
{
    struct rp_nearest nearest;
    rp_nearest_init(&nearest, key);
    for (const struct cli_option *row = cli_command_find("check")->options; !cli_option_is_end(row);
         row++) {
        if (row->name != NULL && part_of(row->name) != 0) {
            rp_nearest_try(&nearest, row->name + strlen("--"));
        }
    }
    if (nearest.best != NULL && !is_option) {
        return cli_refuse("unknown key %.100s; did you mean %s?", key, nearest.best);
    }
    return cli_refuse("unknown key %.100s; the file takes the options for the load and for reading "
                      "manifests, scenarios and cache-dir, and after them the table [lag.at-most]",
                      key);
}

/* A relative path starts at the folder of the file. */
static const char *resolve_path(const char *path)
{
    const int folder_bytes = path[0] == '/' ? 0 : (int)(path_name(file.path) - file.path);
    const char *joined = cli_keep(sim_format("%.*s%s", folder_bytes, file.path, path));
    return cli_is_pair(joined) ? cli_keep(sim_format("./%s", joined)) : joined;
}

static bool add_value(const struct cli_option *row, const char *key, const char *value)
{
    if (value[0] == '\0') {
        return cli_refuse("%s has an empty value", key);
    }
    const bool is_path = row->folder != NULL || (row->config != NULL && !cli_is_pair(value));
    *SIM_APPEND(file.settings) = (struct setting){row->name, is_path ? resolve_path(value) : value,
                                                  cli_error_place, .part = part_of(row->name)};
    if (!cli_is_load_option(row->name)) {
        return true;
    }
    /* The load is parsed much later, when its line is no longer known. */
    json_t *answer =
        preflight_run_load("validate", json_pack("[so]", key, json_string_nocheck(value)));
    const char *refusal = json_string_value(json_object_get(answer, "refusal"));
    const bool is_valid = refusal == NULL || cli_refuse("%s", refusal);
    json_decref(answer);
    return is_valid;
}

static bool add_limit(const char *key, const char *value)
{
    struct sim_limit limit;
    char note[SIM_LIMIT_NOTE_BYTES];
    const char *text = cli_keep(sim_format("%s=%s", key + strlen(LIMITS_TABLE), value));
    *SIM_APPEND(file.settings) =
        (struct setting){"--at-most", text, cli_error_place, .part = CLI_SETTINGS_LIMITS};
    return sim_limit_parse(text, &limit, note) ||
           cli_refuse("%.100s in [lag.at-most]: %s", text, note);
}

static bool add_entry(const struct rp_toml_entry *entry)
{
    const char *key = cli_keep(sim_copy_view(entry->key));
    const char *value = cli_keep(sim_copy_view(entry->value));
    if (strlen(key) + strlen(value) < entry->key.length_bytes + entry->value.length_bytes) {
        return cli_refuse("%.100s has a zero byte", key);
    }
    if (strncmp(key, LIMITS_TABLE, strlen(LIMITS_TABLE)) == 0) {
        return add_limit(key, value);
    }
    const char *name = cli_keep(sim_format("--%s", key));
    const struct cli_option *row = cli_option_find(cli_command_find("check"), rp_view_text(name));
    if (part_of(name) == 0) {
        return refuse_key(key, row != NULL);
    }
    if (entry->kind == RP_TOML_STRING || entry->kind == RP_TOML_NUMBER) {
        return add_value(row, key, value);
    }
    if (entry->kind != RP_TOML_ARRAY || row->list == NULL) {
        return cli_refuse("%s takes a string%s", key,
                          row->list != NULL ? ", or an array of strings" : "");
    }
    bool is_valid = true;
    for (const char *at = value; is_valid && *at != '\0'; at += *at == ',') {
        const size_t length = strcspn(at, ",");
        is_valid = add_value(row, key, cli_keep(sim_copy_view(rp_view_make(at, length))));
        at += length;
    }
    return is_valid;
}

/* A callback of rp_toml_read. It prints its own errors, and then returns RP_ERR_INVALID. */
static int take_entry(void *context, const struct rp_toml_entry *entry, char note_out[160])
{
    (void)context;
    note_out[0] = '\0';
    cli_error_place = cli_keep(sim_format("%s:%u: ", file.path, entry->line));
    const bool is_valid = add_entry(entry);
    cli_error_place = "";
    return is_valid ? 0 : RP_ERR_INVALID;
}

static bool read_file(void)
{
    const char *path = cli_settings_file_path != NULL ? cli_settings_file_path : DEFAULT_PATH;
    const bool is_absent =
        cli_settings_file_path != NULL ? strcmp(path, NO_FILE) == 0 : cli_is_missing(path);
    if (file.is_sought || is_absent) {
        return true;
    }
    struct sim_text text;
    char note[RP_TOML_NOTE_BYTES];
    int error = sim_text_read_any(path, FILE_BYTES_MAX, &text);
    if (error != 0) {
        return cli_refuse("%s: %s", path,
                          error == RP_ERR_IO ? strerror(errno) : rp_strerror(error));
    }
    file.path = path;
    error = rp_toml_read(rp_view_make(text.bytes, text.length_bytes), sim_libc_alloc(), take_entry,
                         NULL, note);
    sim_text_clear(&text);
    return error == 0 || (error != RP_ERR_INVALID && cli_refuse("%s:%s", path, note));
}

/* ---- Giving the options to a command ----------------------------------------------------------- */

/* Returns what an option decides. A typed option overrides the settings that decide the same. */
static const char *subject_of(const char *name, const char *value)
{
    if (value == NULL || !cli_is_pair(value)) {
        return name;
    }
    const size_t config =
        script_config_key_index(cli_keep(sim_format(SCRIPT_SET_CONFIG "%s", value)));
    const char *key = cli_keep(sim_copy_view(rp_view_make(value, strcspn(value, "="))));
    const bool is_varied = strcmp(name, "--vary") == 0;
    if ((is_varied || strcmp(name, "--config") == 0) && config < rp_config_key_count()) {
        return rp_config_key_at(config)->name;
    }
    if (is_varied || (strcmp(name, "--set") == 0 && strcmp(key, "release") == 0)) {
        return cli_keep(sim_format("--%s", key));
    }
    return strcmp(name, "--at-most") == 0 ? key : name;
}

static bool is_overridden(const struct setting *setting, size_t typed_count)
{
    const char *subject = subject_of(setting->name, setting->value);
    for (size_t index = 0; index < typed_count; index++) {
        const struct cli_given_option typed = cli_given_options()->items[index];
        if (strcmp(subject_of(typed.name, typed.value), subject) == 0) {
            return true;
        }
    }
    return false;
}

bool cli_settings_file_take(unsigned parts)
{
    const struct cli_given *given = cli_given_options();
    const size_t typed_count = given->count;
    bool is_valid = read_file();
    file.is_sought = true;
    for (size_t index = 0; is_valid && index < file.settings.count; index++) {
        struct setting *setting = &file.settings.items[index];
        if ((setting->part & parts) == 0) {
            continue;
        }
        setting->is_offered = true;
        setting->is_taken = !is_overridden(setting, typed_count);
        const struct cli_option *row = cli_option_find(given->command, rp_view_text(setting->name));
        RP_ASSERT(row != NULL);
        cli_error_place = setting->place;
        is_valid = !setting->is_taken || cli_give_option(row, setting->value);
        cli_error_place = "";
    }
    file.is_named = !is_valid;
    return is_valid;
}

bool cli_settings_file_is_in_use(void)
{
    return file.is_sought || cli_settings_file_path != NULL;
}

void cli_settings_file_forget(void)
{
    file.is_sought = true;
    file.settings.count = 0;
}

/* ---- Output ------------------------------------------------------------------------------------ */

const char *cli_settings_file_override(void)
{
    return cli_is_missing(DEFAULT_PATH) ? NULL : NO_FILE;
}

void cli_settings_file_add_options(json_t *arguments)
{
    for (size_t index = 0; index < file.settings.count; index++) {
        const struct setting *setting = &file.settings.items[index];
        if (setting->is_taken) {
            sim_arguments_add(arguments, setting->name, setting->value);
        }
    }
    if (cli_settings_file_override() != NULL) {
        sim_arguments_add(arguments, "--settings", NO_FILE);
    }
}

json_t *cli_settings_file_lines(void)
{
    if (file.path == NULL) {
        return json_array();
    }
    file.is_named = true;
    struct sim_builder taken = {0}, unused = {0};
    for (size_t index = 0; index < file.settings.count; index++) {
        const struct setting *setting = &file.settings.items[index];
        if (setting->is_taken) {
            sim_builder_format(&taken, " %s %s", setting->name, setting->value);
        } else if ((setting->part & (CLI_SETTINGS_LOAD | CLI_SETTINGS_MANIFESTS)) != 0 &&
                   !setting->is_offered) {
            sim_builder_format(&unused, " %s %s", setting->name, setting->value);
        }
    }
    const char *text = cli_keep(sim_format("%s gives%s%s%s", file.path,
                                           taken.bytes != NULL ? taken.bytes : " nothing",
                                           unused.bytes != NULL ? "; unused by this scenario:" : "",
                                           unused.bytes != NULL ? unused.bytes : ""));
    sim_builder_clear(&taken);
    sim_builder_clear(&unused);
    return json_pack("[{ss so}]", "label", "settings", "text", sim_json_text(text));
}

void cli_settings_file_mention(void)
{
    if (file.path != NULL && !file.is_named) {
        (void)fflush(stdout);
        cli_view(stderr, "context.text", cli_settings_file_lines());
    }
}
