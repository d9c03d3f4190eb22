/* What may follow on the command line, for completion in shells: the scripts beside this file ask for it. All of it
 * comes from the help texts of the commands and from the tables that they use, so it cannot get out of date.
 *
 * `replisim --complete WORD...` has the words so far, the unfinished one last ("" when it is not begun). It prints a
 * line for each word that may stand there, whatever is typed of it already: the word, a tab, and what it is. A line
 * ":files", ":folders" or ":lua" (scenarios, and folders on the way) stands for the names that the shell finds itself. */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "fault/catalog.h"
#include "protocol/config.h"
#include "protocol/release.h"
#include "reports/lag/many.h"
#include "sim/cli/common/cli.h"
#include "sim/cli/commands/describe.h"
#include "sim/result/property.h"
#include "sim/script/script.h"

static void put(const char *word, const char *about)
{
    printf("%s\t%s\n", word, about == NULL ? "" : about);
}

/* ---- Help texts ---------------------------------------------------------------------------------------- */

/* "  --out DIR, -o DIR    writes a report": one of its names, and what the line says of all. */
struct help_option {
    const char *name, *value, *about; /* `value`: DIR */
    size_t name_length, value_length, about_length;
};

static bool is_named(const struct help_option *option, const char *name)
{
    return strlen(name) == option->name_length &&
           memcmp(name, option->name, option->name_length) == 0;
}

static bool has_value(const struct help_option *option, const char *value)
{
    return strlen(value) == option->value_length &&
           memcmp(value, option->value, option->value_length) == 0;
}

/* The name at `at`, and where the next one is; NULL: it was the last. */
static const char *read_name(const char *at, const char *end, struct help_option *option)
{
    const char *comma = memchr(at, ',', (size_t)(end - at));
    const char *stop = comma == NULL ? end : comma;
    const char *blank = memchr(at, ' ', (size_t)(stop - at));
    option->name = at;
    option->name_length = (size_t)((blank == NULL ? stop : blank) - at);
    option->value = blank == NULL ? stop : blank + 1;
    option->value_length = (size_t)(stop - option->value);
    return comma != NULL && end - comma > 2 && comma[1] == ' ' ? comma + 2 : NULL;
}

/* Where the names and values of an option end: at a gap of two blanks, or of one before the column of the texts. */
#define TEXT_COLUMN 23
static const char *find_end(const char *line, const char *line_end)
{
    const char *column = line + TEXT_COLUMN;
    const char *gap = strstr(line + strspn(line, " "), "  ");
    if (column < line_end && column[-1] == ' ' && islower((unsigned char)column[0]) &&
        (gap == NULL || gap > column)) {
        return column - 1;
    }
    return gap == NULL || gap > line_end ? line_end : gap;
}

/* Calls `each` for every option of a help text, until it returns true; gives that. */
static bool for_each_option(const char *help,
                            bool (*each)(void *context, const struct help_option *option),
                            void *context)
{
    for (const char *line = help; line != NULL; line = strchr(line, '\n')) {
        line += *line == '\n';
        const char *at = line + strspn(line, " "), *line_end = line + strcspn(line, "\n");
        if (at == line || at[0] != '-' || at[1] == ' ') {
            continue;
        }
        const char *end = find_end(line, line_end);
        struct help_option option = {.about = end + strspn(end, " ")};
        option.about_length = (size_t)(line_end - option.about);
        while (at != NULL) {
            at = read_name(at, end, &option);
            if (each(context, &option)) {
                return true;
            }
        }
    }
    return false;
}

/* `context`: the option before it. An option may have a line for each kind of value; the first one speaks for it. */
static bool put_option(void *context, const struct help_option *option)
{
    struct help_option *before = context;
    bool is_told = before->name_length == option->name_length &&
                   memcmp(before->name, option->name, option->name_length) == 0;
    *before = *option;
    if (is_told) {
        return false;
    }
    printf("%.*s\t%.*s\n", (int)option->name_length, option->name, (int)option->about_length,
           option->about);
    return false;
}

/* The words in the first column of a section such as "topics:". */
static void put_section(const char *help, const char *title)
{
    const char *at = strstr(help, title);
    for (at = at == NULL ? NULL : strchr(at + 1, '\n'); at != NULL && strncmp(at, "\n  ", 3) == 0;
         at = strchr(at + 1, '\n')) {
        int word_length = (int)strcspn(at + 3, " \n");
        const char *about = at + 3 + word_length;
        about += strspn(about, " ");
        if (word_length > 0) {
            printf("%.*s\t%.*s\n", word_length, at + 3, (int)strcspn(about, "\n"), about);
        }
    }
}

/* ---- Names that the program knows -------------------------------------------------------------------------- */

static void put_commands(void)
{
    for (size_t i = 0; i < cli_command_count(); i++) {
        put(cli_command_at(i)->name, cli_command_at(i)->about);
    }
}

static void put_releases(const char *before)
{
    for (int i = 0; i < RP_RELEASE_COUNT; i++) {
        enum rp_release release = (enum rp_release)i;
        printf("%s%s\t%s\n", before, rp_release_name(release), rp_release_about(release));
    }
}

static void put_properties(void)
{
    for (int i = 0; i < SIM_PROPERTY_COUNT; i++) {
        put(sim_property_name((enum sim_property)i), sim_property_about((enum sim_property)i));
    }
}

static void put_config(const char *behind)
{
    for (size_t i = 0; i < rp_config_key_count(); i++) {
        printf("%s%s\t%s\n", rp_config_key_at(i)->name, behind, rp_config_key_at(i)->about);
    }
}

/* What `replisim report` compares and limits. */
static void put_figures(const char *behind)
{
    for (int i = 0; i < SIM_MEASURE_COUNT; i++) {
        printf("%s%s\t%s\n", sim_measure_name((enum sim_measure)i), behind,
               sim_measure_about((enum sim_measure)i));
    }
}

static void put_scenarios(void)
{
    struct cli_scenarios scenarios = {NULL, 0};
    char folder[CLI_PATH_MAX];
    cli_find_folder("scenarios", folder);
    bool is_found = cli_scenarios_find(&scenarios, folder);
    for (size_t i = 0; is_found && i < scenarios.count; i++) {
        struct script_about about;
        if (script_read_about(scenarios.paths[i], &about) == 0) {
            put(about.name, about.about);
        }
        script_about_clear(&about);
    }
    cli_scenarios_clear(&scenarios);
}

static void put_described(void)
{
    put_properties();
    put_releases("");
    put_config("");
    put_figures("");
    for (size_t i = 0; i < fault_catalog_count(); i++) {
        put(fault_catalog_at(i)->name, fault_catalog_at(i)->about);
    }
    for (size_t i = 0; i < cli_code_count(); i++) {
        put(cli_code_name(i), cli_code_about(i));
    }
    for (size_t i = 0; i < cli_group_count(); i++) {
        put(cli_group_name(i), NULL);
    }
    put_scenarios();
}

/* Parameters of the scenario that is named before, with their defaults. */
static void put_parameters(int word_count, char **words)
{
    for (int i = 1; i < word_count; i++) {
        struct script_about about;
        char located[CLI_PATH_MAX];
        /* Names are slow to look up, so the value of an option is not tried as one. */
        const char *path = words[i - 1][0] == '-' || words[i][0] == '-'
                               ? words[i]
                               : cli_scenario_locate(words[i], located);
        if (!cli_has_ending(path, ".lua")) {
            continue;
        }
        if (script_read_about(path, &about) == 0 && about.params_json != NULL) {
            for (const char *at = about.params_json; (at = strchr(at, '"')) != NULL;) {
                int length = (int)strcspn(at + 1, "\"");
                const char *value = at + length + 2;
                if (*value == ':') {
                    int value_length = (int)strcspn(value + 1, ",}");
                    printf("%.*s=\tdefault: %.*s\n", length, at + 1, value_length, value + 1);
                    value += value_length + 1;
                }
                at = value;
            }
        }
        script_about_clear(&about);
        return;
    }
}

/* ---- Which of them --------------------------------------------------------------------------------------------- */

/* "writer, reader, compactor or standalone": a text that is a list of words. */
static bool put_listed(const struct help_option *option)
{
    char text[256];
    size_t length = option->about_length < sizeof text ? option->about_length : 0;
    memcpy(text, option->about, length);
    text[length] = '\0';
    text[strcspn(text, ";.")] = '\0';
    char *last = strstr(text, " or ");
    if (last == NULL || strchr(last + 4, ' ') != NULL) {
        return false;
    }
    memcpy(last, ",   ", 4);
    for (char *rest = text, *word = strtok_r(text, ", ", &rest); word != NULL;
         word = strtok_r(NULL, ", ", &rest)) {
        put(word, NULL);
    }
    return true;
}

struct request {
    const char *option; /* that stands before the unfinished word */
    int word_count;
    char **words;
};

static bool put_values(void *context, const struct help_option *option)
{
    const struct request *request = context;
    if (!is_named(option, request->option) || option->value_length == 0) {
        return false;
    }
    if (is_named(option, "--set")) {
        put_releases("release=");
        put_parameters(request->word_count, request->words);
        puts(":files");
    } else if (is_named(option, "--config")) {
        put_config("=");
        puts(":files");
    } else if (is_named(option, "--release")) {
        put_releases("");
    } else if (is_named(option, "--property") || is_named(option, "--without")) {
        put_properties();
    } else if (has_value(option, "WHAT=LIMIT")) {
        put_figures("=");
    } else if (has_value(option, "DIR")) {
        puts(":folders");
    } else if (has_value(option, "FILE.lua")) {
        puts(":lua");
    } else if (memcmp(option->value, "FILE", 4) == 0 || has_value(option, "PROGRAM")) {
        puts(":files");
    } else {
        (void)put_listed(option);
    }
    return true;
}

/* What the usage line says comes first: "usage: replisim run FILE.lua". */
static void put_words(const struct cli_command *command, int word_count)
{
    const char *usage = strstr(command->help, command->name);
    const char *first = usage == NULL ? "" : usage + strlen(command->name);
    first += strspn(first, " [");
    bool is_first = word_count == 2;
    if (strncmp(first, "TOPIC", 5) == 0 && is_first) {
        put_section(command->help, "\ntopics:");
    } else if (strncmp(first, "TARGET", 6) == 0 && is_first) {
        cli_fuzz_targets();
    } else if (strncmp(first, "NAME", 4) == 0 && is_first) {
        put_described();
    } else if (strncmp(first, "FILE.lua", 8) == 0) {
        put_scenarios();
        puts(":lua");
    } else if (strstr(command->help, "FILE") != NULL || strstr(command->help, "PATH") != NULL) {
        puts(":files");
    }
}

int cli_complete(int argc, char **argv)
{
    int word_count = argc - 1;
    char **words = argv + 1;
    const char *unfinished = word_count > 0 ? words[word_count - 1] : "";
    if (word_count <= 1) {
        put_commands();
        puts("--help\t\n--version\t");
        return CLI_EXIT_PASS;
    }
    if (strcmp(words[0], "help") == 0) {
        put_commands();
        return CLI_EXIT_PASS;
    }
    for (size_t i = 0; i < cli_command_count(); i++) {
        const struct cli_command *command = cli_command_at(i);
        struct request request = {words[word_count - 2], word_count, words};
        if (strcmp(command->name, words[0]) != 0) {
            continue;
        }
        if (word_count > 2 && for_each_option(command->help, put_values, &request)) {
            break;
        }
        if (unfinished[0] == '-') {
            struct help_option before = {.name = ""};
            (void)for_each_option(command->help, put_option, &before);
        } else {
            put_words(command, word_count);
        }
    }
    return CLI_EXIT_PASS;
}
