/* Shell completion. The scripts in sim/cli/completion call `replisim --complete WORD...` with the words typed so far.
 * The last word is the unfinished one, and may be empty.
 *
 * Each line of output is a candidate, a tab and a description. The shell filters the candidates by what is typed.
 * The lines ":files", ":folders" and ":lua" (Lua files and folders) ask the shell to complete paths itself. */
#include <string.h>

#include "sim/base/json_value.h"
#include "sim/cli/commands/commands.h"
#include "sim/script/script.h"

/* Prints a candidate with the first clause of its description, which may be NULL. */
static void print_candidate(const char *word, const char *about)
{
    about = about == NULL ? "" : about;
    size_t length = strcspn(about, ";\n");
    const char *stop = strstr(about, ". ");
    length = stop != NULL && stop < about + length ? (size_t)(stop - about) : length;
    printf("%s\t%.*s\n", word, (int)length, about);
}

/* ---- Names that the program knows -------------------------------------------------------------------------- */

static void print_command_candidates(void)
{
    for (size_t i = 0; cli_commands[i] != NULL; i++) {
        print_candidate(cli_commands[i]->name, cli_commands[i]->summary);
    }
}

void cli_complete_files(void)
{
    puts(":files");
}

void cli_complete_folders(void)
{
    puts(":folders");
}

void cli_complete_lua_files(void)
{
    puts(":lua");
}

static void print_topic_candidates(const char *prefix, const char *table, const char *suffix)
{
    json_t *tables = cli_tables_json();
    const json_t *rows = json_object_get(tables, table);
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);
        const char *name = sim_json_get_text(row, "name");
        print_candidate(cli_keep(sim_format("%s%s%s", prefix, name, suffix)),
                        sim_json_get_text(row, "about"));
    }
    json_decref(tables);
}

void cli_complete_releases(void)
{
    print_topic_candidates("", "releases", "");
}

void cli_complete_observations(void)
{
    print_topic_candidates("", "observations", "");
}

void cli_complete_properties(void)
{
    for (enum sim_property property = 0; property < SIM_PROPERTY_COUNT; property++) {
        print_candidate(sim_property_name(property), sim_property_about(property));
    }
}

void cli_complete_limits(void)
{
    print_topic_candidates("", "measures", "=");
}

static void print_scenario_candidates(void)
{
    struct path_list scenarios = {0};
    bool is_found = cli_scenarios_find(&scenarios, cli_find_folder("scenarios"));
    for (size_t i = 0; is_found && i < scenarios.count; i++) {
        struct script_about about;
        if (script_read_about(scenarios.items[i], &about) == 0) {
            print_candidate(about.name, about.about);
        }
        script_about_clear(&about);
    }
    path_list_clear(&scenarios);
}

void cli_complete_scenarios(void)
{
    print_scenario_candidates();
    cli_complete_lua_files();
}

void cli_complete_described(void)
{
    static const char *const topics[] = {CLI_DESCRIBED_TABLES};
    for (size_t topic = 0; topic < sizeof topics / sizeof topics[0]; topic++) {
        print_topic_candidates("", topics[topic], "");
    }
    print_scenario_candidates();
}

/* Prints the parameters of the scenario on the command line, with their defaults. */
static void print_parameter_candidates(int word_count, char **words)
{
    for (int i = 1; i < word_count; i++) {
        struct script_about about;
        /* Looking up a scenario by name is slow, so skip the lookup for options and their values. */
        const char *path =
            words[i - 1][0] == '-' || words[i][0] == '-' ? words[i] : cli_scenario_locate(words[i]);
        if (!cli_has_ending(path, ".lua")) {
            continue;
        }
        const bool is_read = script_read_about(path, &about) == 0;
        json_t *parameters = is_read ? json_loads(about.params_json, 0, NULL) : NULL, *value;
        const char *name;
        json_object_foreach(parameters, name, value)
        {
            printf("%s=\tdefault: %s\n", name,
                   cli_keep(json_dumps(value, JSON_ENCODE_ANY | JSON_REAL_PRECISION(15))));
        }
        json_decref(parameters);
        script_about_clear(&about);
        return;
    }
}

/* ---- Candidates from the tables ---------------------------------------------------------------------- */

static void print_option_value_candidates(const struct cli_option *row, int word_count,
                                          char **words)
{
    bool is_config = row->config != NULL || (row->settings != NULL && row->key == NULL);
    if (row->parameters != NULL) {
        print_topic_candidates("release=", "releases", "");
        print_parameter_candidates(word_count, words);
    } else if (is_config) {
        print_topic_candidates("", "config", "=");
    } else if (row->release != NULL || row->release_set != NULL) {
        cli_complete_releases();
    } else if (row->properties != NULL) {
        cli_complete_properties();
    } else if (row->limits != NULL) {
        cli_complete_limits();
    } else if (row->folder != NULL) {
        cli_complete_folders();
    } else if (row->complete != NULL) {
        row->complete();
    }
    if (row->parameters != NULL || is_config || row->file != NULL) {
        cli_complete_files();
    }
    for (const char *word = row->suggestions; word != NULL && *word != '\0';) {
        size_t length = strcspn(word, " ");
        printf("%.*s\t\n", (int)length, word);
        word += length + (word[length] == ' ');
    }
}

/* Prints the command's options if `are_options`, else its possible first arguments. Returns false if it has none. */
static bool print_option_name_candidates(const struct cli_command *command, bool are_options)
{
    bool has_rows = false;
    for (const struct cli_option *row = command->options; !cli_option_is_end(row); row++) {
        if (row->name != NULL &&
            cli_option_find(command, rp_view_text(row->name)) == (are_options ? row : NULL)) {
            print_candidate(row->name, row->help);
            has_rows = true;
            if (row->alias != NULL) {
                print_candidate(row->alias, row->help);
            }
        }
    }
    return has_rows;
}

static void print_argument_candidates(const struct cli_command *command, int word_count,
                                      char **words)
{
    const struct cli_option *row = cli_option_find(command, rp_view_text(words[word_count - 2]));
    bool is_first = word_count == 2;
    if (row != NULL && row->value_name != NULL) {
        print_option_value_candidates(row, word_count, words);
    } else if (words[word_count - 1][0] == '-') {
        print_option_name_candidates(command, true);
        print_candidate("--help", NULL);
    } else if (is_first && command->complete_first != NULL) {
        command->complete_first();
    } else if (!(is_first && print_option_name_candidates(command, false)) &&
               command->complete != NULL) {
        command->complete();
    }
}

void cli_complete(int word_count, char **words)
{
    if (word_count <= 1) {
        print_command_candidates();
        puts("--help\t\n--version\t");
    } else if (strcmp(words[0], "help") == 0) {
        print_command_candidates();
    } else if (cli_command_find(words[0]) != NULL) {
        print_argument_candidates(cli_command_find(words[0]), word_count, words);
    }
}
