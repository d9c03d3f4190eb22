/* --set and --config, as a run takes them. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>

#include "protocol/base/cron.h"
#include "protocol/base/error.h"
#include "protocol/config_arc.h"
#include "sim/cli/common/cli.h"
#include "sim/cluster/world.h"
#include "sim/base/alloc.h"
#include "sim/script/script.h"
#include "sim/base/text.h"

#define FILE_BYTES_MAX (UINT32_C(1) << 20)
#define PAIR_BYTES_MAX 4096

/* ---- The list ---------------------------------------------------------------------------------- */

/* One option, or one key of a file. All texts are owned, and NULL if absent. */
struct cli_set {
    char *text;     /* the set as replisim's own implementation reads it */
    char *arc_text; /* the set as Arc reads it */
    char *warning;  /* how Arc's reading differs */
    char *refusal;  /* why replisim's own implementation does not take the value */
    bool is_of_file, is_warning_for_all;
    bool is_fatal_for_arc; /* `warning` is an error if an Arc release runs */
};

static bool make_room(struct cli_sets *sets)
{
    size_t room = sets->entry_count < sets->room ? sets->room : 2 * sets->room + 8;
    const char **list = realloc(sets->list, room * sizeof *list);
    sets->list = list == NULL ? sets->list : list;
    struct cli_set *entries = realloc(sets->entries, room * sizeof *entries);
    sets->entries = entries == NULL ? sets->entries : entries;
    sets->room = list == NULL || entries == NULL ? sets->room : room;
    return sets->entry_count < sets->room;
}

/* Replaces a borrowed text by an owned copy, and an empty one by NULL. Returns false if memory is short. */
static bool own(char **text)
{
    bool is_absent = *text == NULL || **text == '\0';
    *text = is_absent ? NULL : strdup(*text);
    return is_absent || *text != NULL;
}

/* Copies the texts of `set`. Returns false after printing an error. */
static bool add_set(const char *command, struct cli_sets *sets, struct cli_set set)
{
    bool is_added = make_room(sets);
    if (is_added) {
        char **texts[] = {&set.text, &set.arc_text, &set.warning, &set.refusal};
        for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
            is_added = own(texts[i]) && is_added;
        }
        sets->entries[sets->entry_count++] = set;
        sets->list[sets->count] = set.text;
        sets->count += set.text != NULL;
    }
    if (!is_added) {
        cli_error("replisim %s: out of memory", command);
    }
    return is_added;
}

static bool add(const char *command, struct cli_sets *sets, const char *text)
{
    char *copy = strdup(text);
    bool is_added = copy != NULL && add_set(command, sets, (struct cli_set){.text = copy});
    free(copy);
    return is_added;
}

void cli_sets_end(struct cli_sets *sets)
{
    for (size_t i = 0; i < sets->entry_count; i++) {
        free(sets->entries[i].text);
        free(sets->entries[i].arc_text);
        free(sets->entries[i].warning);
        free(sets->entries[i].refusal);
    }
    free(sets->entries);
    free(sets->list);
    *sets = (struct cli_sets){.list = NULL};
}

/* ---- Files, of both options ---------------------------------------------------------------------- */

/* No key has a slash: "./a=b.toml" is a file. */
static bool is_pair(const char *value)
{
    size_t length = strcspn(value, "=/");
    return length > 0 && value[length] == '=';
}

/* The text is the caller's to clear. `example` is a pair that the option takes. */
static bool read_file(const char *command, const char *option, const char *path,
                      const char *example, struct sim_text *text_out)
{
    errno = 0;
    int error = sim_text_read_any(path, FILE_BYTES_MAX, text_out);
    if (error != 0) {
        cli_error("replisim %s: %s %s: is no KEY=VALUE, as in %s %s, and no file: %s", command,
                  option, path, option, example,
                  error == RP_ERR_IO ? strerror(errno) : rp_strerror(error));
    }
    return error == 0;
}

/* ---- --set --------------------------------------------------------------------------------------- */

struct set_file {
    const char *command;
    struct cli_sets *sets;
};

/* Adds an assignment as if it were given by itself. */
static int add_entry(void *context, const struct rp_toml_entry *entry, char note_out[160])
{
    const struct set_file *file = context;
    char text[PAIR_BYTES_MAX];
    int length = snprintf(text, sizeof text, "%.*s=%.*s", (int)entry->key.length_bytes,
                          (const char *)entry->key.bytes, (int)entry->value.length_bytes,
                          (const char *)entry->value.bytes);
    if (length >= (int)sizeof text || entry->kind == RP_TOML_NESTED) {
        (void)snprintf(note_out, 160, "%s",
                       entry->kind == RP_TOML_NESTED
                           ? "a parameter cannot be a list of lists or tables"
                           : "is too long");
        return RP_ERR_TYPE;
    }
    return add(file->command, file->sets, text) ? 0 : RP_ERR_NOMEM;
}

bool cli_take_set(const char *command, const char *value, struct cli_sets *sets)
{
    struct sim_text text;
    if (is_pair(value)) {
        return add(command, sets, value);
    }
    if (!read_file(command, "--set", value, "release=arc", &text)) {
        return false;
    }
    struct set_file file = {command, sets};
    char note[RP_TOML_NOTE_BYTES];
    int error = rp_toml_read(rp_view_make(text.bytes, text.length_bytes), sim_libc_alloc(),
                             add_entry, &file, note);
    if (error != 0) {
        cli_error("replisim %s: --set %s:%s", command, value, note);
    }
    sim_text_clear(&text);
    return error == 0;
}

/* ---- --config ---------------------------------------------------------------------------------- */

/* A file that is read for the nodes of a simulation. */
struct reading {
    const char *command, *path;
    struct cli_sets *sets;
    struct rp_config scratch; /* checks each value while its line is known */
    bool has_failed;
};

static bool format_set(char text_out[PAIR_BYTES_MAX], const char *key, struct rp_view value)
{
    return snprintf(text_out, PAIR_BYTES_MAX, SCRIPT_SET_CONFIG "%s=%.*s", key,
                    (int)value.length_bytes, (const char *)value.bytes) < PAIR_BYTES_MAX;
}

static void format_remark(const struct reading *reading, uint32_t line, const char *remark,
                          char text_out[PAIR_BYTES_MAX])
{
    text_out[0] = '\0';
    if (remark[0] != '\0') {
        (void)snprintf(text_out, PAIR_BYTES_MAX, "--config %.2000s:%u: %s", reading->path, line,
                       remark);
    }
}

/* Keeps both readings of the value, since the release is not known before the scenario is read. */
static int take_key(void *context, const char *key, const struct rp_toml_entry *entry,
                    char note_out[160])
{
    struct reading *reading = context;
    struct rp_arc_setting arc;
    char text[PAIR_BYTES_MAX] = "", arc_text[PAIR_BYTES_MAX] = "", arc_note[160];
    char warning[PAIR_BYTES_MAX], refusal[PAIR_BYTES_MAX];
    bool is_arc_key = rp_arc_read_entry(entry, &arc) && arc.key != NULL;
    int error = rp_config_file_set(&reading->scratch, key, entry, note_out);
    if (error != 0 && (!is_arc_key || rp_config_set_text(&reading->scratch, rp_view_text(arc.key),
                                                         arc.value, arc_note) != 0)) {
        return error;
    }
    format_remark(reading, entry->line, arc.warning, warning);
    format_remark(reading, entry->line, error == 0 ? "" : note_out, refusal);
    if (!rp_config_is_of_one_node(rp_view_text(key)) &&
        (!format_set(text, key, entry->value) ||
         (is_arc_key && !format_set(arc_text, key, arc.value)))) {
        (void)snprintf(note_out, 160, "%s: is too long", key);
        return RP_ERR_TOO_LARGE;
    }
    const struct cli_set set = {
        .text = text,
        .arc_text = arc_text,
        .warning = warning,
        .refusal = refusal,
        .is_of_file = true,
        .is_warning_for_all = strstr(arc.warning, RP_SCHEDULE_ZONE_WARNING) != NULL,
    };
    return add_set(reading->command, reading->sets, set) ? 0 : RP_ERR_NOMEM;
}

static void take_storage(void *context, const struct rp_arc_setting *arc)
{
    struct reading *reading = context;
    char warning[PAIR_BYTES_MAX];
    const char *key = arc->key == NULL ? "" : arc->key;
    bool is_local = arc->value.length_bytes == 5 &&
                    strncasecmp((const char *)arc->value.bytes, "local", 5) == 0;
    if ((strcmp(key, "storage.backend") == 0 && !is_local) ||
        (strcmp(key, "shared_storage_mode") == 0 && arc->value.bytes[0] == 't')) {
        format_remark(
            reading, arc->line,
            "with shared storage Arc's peers copy no files, so there is no replication to simulate",
            warning);
        reading->has_failed |= !add_set(
            reading->command, reading->sets,
            (struct cli_set){.warning = warning, .is_of_file = true, .is_fatal_for_arc = true});
    }
}

static bool take_text(const char *command, const char *path, struct rp_view text,
                      struct cli_sets *sets)
{
    struct reading reading = {.command = command, .path = path, .sets = sets};
    char note[RP_CONFIG_FILE_NOTE_BYTES] = "out of memory";
    int error = rp_config_init(&reading.scratch, sim_libc_alloc());
    if (error == 0) {
        error = rp_config_file_read(text, sim_libc_alloc(), take_key, &reading, note);
        rp_config_clear(&reading.scratch);
    }
    if (error == 0) {
        error = rp_arc_read_file(text, sim_libc_alloc(), take_storage, &reading, note);
    }
    if (error != 0) {
        cli_error("replisim %s: --config %s:%s", command, path, note);
    }
    return error == 0 && !reading.has_failed;
}

static bool take_file(const char *command, const char *path, struct cli_sets *sets)
{
    struct sim_text text;
    if (!read_file(command, "--config", path,
                   "replication_pull_workers=8 (replisim list config lists the keys)", &text)) {
        return false;
    }
    bool is_taken = take_text(command, path, rp_view_make(text.bytes, text.length_bytes), sets);
    sim_text_clear(&text);
    return is_taken;
}

static bool take_key_value(const char *command, const char *value, struct cli_sets *sets)
{
    char text[PAIR_BYTES_MAX], error[SCRIPT_TEXT_MAX];
    if (snprintf(text, sizeof text, SCRIPT_SET_CONFIG "%s", value) >= (int)sizeof text) {
        cli_error("replisim %s: --config %.64s...: is too long", command, value);
        return false;
    }
    if (script_check_config(text, error) != 0) {
        cli_error("replisim %s: %s", command, error);
        return false;
    }
    struct rp_schedule schedule;
    if (rp_schedule_parse(rp_view_text(strchr(value, '=') + 1), &schedule, NULL) == 0 &&
        schedule.has_time_zone) {
        cli_error("replisim %s: warning: reconciliation.schedule: " RP_SCHEDULE_ZONE_WARNING,
                  command);
    }
    return add(command, sets, text);
}

bool cli_take_config(const char *command, const char *value, struct cli_sets *sets)
{
    return is_pair(value) ? take_key_value(command, value, sets) : take_file(command, value, sets);
}

/* ---- The reading that counts ------------------------------------------------------------------- */

/* The declarations of a command's scenarios. */
struct survey {
    bool has_arc, has_current, has_pipe;
    size_t scenario_count;
    size_t env_counts[SIM_CONFIG_KEYS_MAX]; /* by key: how many scenarios have it in cluster.env */
};

/* A scenario that cannot be read counts for nothing here; its run reports the error. */
static struct survey survey_scenarios(struct cli_sets *sets, const char *const *paths,
                                      size_t path_count)
{
    struct survey survey = {.has_arc = false};
    struct script_options options = {.sets = sets->list, .seed = 1};
    for (size_t i = 0; i < sets->entry_count; i++) {
        if (!sets->entries[i].is_of_file) {
            sets->list[options.set_count++] = sets->entries[i].text;
        }
    }
    for (size_t i = 0; i < path_count; i++) {
        char error[SCRIPT_TEXT_MAX];
        struct sim_world_spec spec;
        struct stat about;
        options.path = paths[i];
        if (stat(paths[i], &about) == 0 && !S_ISREG(about.st_mode)) {
            /* A pipe can be read only once. */
            survey.has_arc = survey.has_current = survey.has_pipe = true;
        } else if (script_read_spec(&options, &spec, error) == 0) {
            *(spec.cluster.release == RP_RELEASE_CURRENT ? &survey.has_current : &survey.has_arc) =
                true;
            for (size_t row = 0; row < spec.cluster.exception_count; row++) {
                const struct sim_node_spec *node = &spec.cluster.exceptions[row];
                survey.has_arc |= node->has_release && node->release != RP_RELEASE_CURRENT;
            }
            survey.scenario_count += 1;
            for (size_t key = 0; key < rp_config_key_count(); key++) {
                survey.env_counts[key] += spec.cluster.is_env_key[key];
            }
            sim_world_spec_clear(&spec);
        }
    }
    return survey;
}

/* Returns how many scenarios override this key of a file with a variable. */
static size_t count_overrides(const struct cli_set *set, const struct survey *survey)
{
    if (!set->is_of_file || set->text == NULL) {
        return 0;
    }
    const char *name = set->text + strlen(SCRIPT_SET_CONFIG);
    const struct rp_config_key *key = rp_config_key_find(rp_view_make(name, strcspn(name, "=")));
    for (size_t index = 0; index < rp_config_key_count(); index++) {
        if (rp_config_key_at(index) == key) {
            return survey->env_counts[index];
        }
    }
    return 0;
}

static void print_warning(const char *command, const struct cli_set *set, struct survey survey)
{
    bool is_replaced =
        set->text != NULL && (set->arc_text == NULL || strcmp(set->arc_text, set->text) != 0);
    if (set->warning != NULL && (survey.has_arc || set->is_warning_for_all)) {
        cli_error("replisim %s: warning: %s%s", command, set->warning,
                  !is_replaced || !survey.has_arc ? ""
                  : survey.has_current
                      ? "; Arc's reading is simulated, also where the release is current"
                      : "; Arc's reading is simulated");
    }
}

bool cli_sets_resolve(const char *command, struct cli_sets *sets, const char *const *paths,
                      size_t path_count)
{
    bool has_file = false;
    for (size_t i = 0; i < sets->entry_count; i++) {
        has_file = has_file || sets->entries[i].is_of_file;
    }
    if (!has_file) {
        return true;
    }
    const struct survey survey = survey_scenarios(sets, paths, path_count);
    if (survey.has_pipe) {
        cli_error("replisim %s: warning: the scenario is a pipe, so --config FILE also overrides "
                  "its cluster.env",
                  command);
    }
    sets->count = 0;
    for (size_t i = 0; i < sets->entry_count; i++) {
        const struct cli_set *set = &sets->entries[i];
        const size_t override_count = count_overrides(set, &survey);
        if (override_count > 0 && override_count < survey.scenario_count) {
            cli_error("replisim %s: %s comes from a file, and only some of the scenarios override "
                      "it in cluster.env; run them separately",
                      command, set->text);
            return false;
        }
        if (override_count > 0) {
            continue;
        }
        if (set->refusal != NULL && survey.has_current && !survey.has_arc) {
            cli_error("replisim %s: %s", command, set->refusal);
            return false;
        }
        if (set->is_fatal_for_arc && survey.has_arc) {
            cli_error("replisim %s: %s", command, set->warning);
            return false;
        }
        print_warning(command, set, survey);
        const char *text = set->is_of_file && survey.has_arc ? set->arc_text : set->text;
        if (text != NULL) {
            sets->list[sets->count++] = text;
        }
    }
    return true;
}

/* ---- --at-most --------------------------------------------------------------------------------- */

bool cli_take_limit(const char *command, const char *value, struct cli_sets *sets)
{
    struct sim_limit limit;
    char text[PAIR_BYTES_MAX], note[SIM_LIMIT_NOTE_BYTES];
    if (!sim_limit_parse(value, &limit, note)) {
        cli_error("replisim %s: --at-most %.100s: %s", command, value, note);
        return false;
    }
    (void)snprintf(text, sizeof text, SCRIPT_SET_LIMIT "%s", value);
    return add(command, sets, text);
}
