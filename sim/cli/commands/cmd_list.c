#include "sim/cli/commands/commands.h"

#include <stdlib.h>
#include <string.h>

#include "fault/catalog.h"
#include "protocol/config.h"
#include "protocol/release.h"
#include "sim/cli/commands/describe.h"
#include "sim/cli/views/scenario_index.h"
#include "sim/result/property.h"
#include "sim/script/script.h"

static int list_scenario(const char *path)
{
    struct script_about about;
    int status = script_read_about(path, &about);
    if (status != 0) {
        cli_error("%s", about.error);
    } else {
        cli_line(stdout, "%-24s %s", about.name == NULL ? "(no name)" : about.name, path);
        if (about.about != NULL) {
            cli_line(stdout, "%-24s %s", "", about.about);
        }
    }
    script_about_clear(&about);
    return status == 0 ? CLI_EXIT_PASS : CLI_EXIT_WRONG;
}

/* What stands behind the topic. */
struct list_words {
    const char **words;
    int count;
    bool is_page;
};

/* One page of all; its names are relative to one folder, so it takes no second path. */
static int list_page(const struct list_words *given)
{
    struct cli_scenarios scenarios = {NULL, 0};
    char folder[CLI_PATH_MAX];
    const char *root = given->count > 0 ? given->words[0] : NULL;
    if (given->count > 1) {
        return cli_error("replisim list scenarios --markdown: takes one folder, not several");
    }
    if (root == NULL) {
        cli_find_folder("scenarios", folder);
        root = folder;
    } else {
        root = cli_scenarios_locate(root, folder);
    }
    bool is_found = cli_scenarios_find(&scenarios, root);
    int code = is_found ? cli_print_scenarios_page(&scenarios, root) : CLI_EXIT_WRONG;
    cli_scenarios_clear(&scenarios);
    return code;
}

/* A scenario that cannot be read is told, and the others are listed all the same. */
static int list_scenarios(const struct list_words *given)
{
    struct cli_scenarios scenarios = {NULL, 0};
    char folder[CLI_PATH_MAX];
    int code = CLI_EXIT_PASS;
    if (given->is_page) {
        return list_page(given);
    }
    cli_find_folder("scenarios", folder);
    bool is_found = given->count > 0 || cli_scenarios_find(&scenarios, folder);
    for (int i = 0; i < given->count && is_found; i++) {
        is_found = cli_scenarios_find(&scenarios, given->words[i]);
    }
    for (size_t i = 0; i < scenarios.count && is_found; i++) {
        int status = list_scenario(scenarios.paths[i]);
        code = status > code ? status : code;
    }
    cli_scenarios_clear(&scenarios);
    return is_found ? code : CLI_EXIT_WRONG;
}

static int list_faults(const struct list_words *given)
{
    (void)given;
    for (size_t i = 0; i < fault_catalog_count(); i++) {
        const struct fault_kind *kind = fault_catalog_at(i);
        printf("%-24s %s\n", kind->name, kind->about);
    }
    return CLI_EXIT_PASS;
}

static int list_properties(const struct list_words *given)
{
    (void)given;
    for (int i = 0; i < SIM_PROPERTY_COUNT; i++) {
        printf("%-24s %s\n", sim_property_name((enum sim_property)i),
               sim_property_about((enum sim_property)i));
    }
    for (size_t i = 0; i < sim_sweep_property_count(); i++) {
        const struct sim_sweep_property *property = sim_sweep_property_at(i);
        printf("%-24s %s (checked over a sweep)\n", property->name, property->about);
    }
    return CLI_EXIT_PASS;
}

static int list_config(const struct list_words *given)
{
    (void)given;
    for (size_t i = 0; i < rp_config_key_count(); i++) {
        const struct rp_config_key *key = rp_config_key_at(i);
        char value[64];
        (void)snprintf(value, sizeof value, "%s%s%s",
                       key->default_text[0] == '\0' ? "\"\"" : key->default_text,
                       key->unit[0] == '\0' ? "" : " ", key->unit);
        printf("%-40s %-12s %s\n", key->name, value, key->about);
    }
    return CLI_EXIT_PASS;
}

static int list_codes(const struct list_words *given)
{
    (void)given;
    for (size_t i = 0; i < cli_code_count(); i++) {
        printf("%-24s %s\n", cli_code_name(i), cli_code_about(i));
    }
    return CLI_EXIT_PASS;
}

static int list_releases(const struct list_words *given)
{
    (void)given;
    for (int i = 0; i < RP_RELEASE_COUNT; i++) {
        printf("%-24s %s\n", rp_release_name((enum rp_release)i),
               rp_release_about((enum rp_release)i));
    }
    return CLI_EXIT_PASS;
}

static const struct {
    const char *name;
    int (*list)(const struct list_words *given);
} topics[] = {
    {"scenarios", list_scenarios}, {"faults", list_faults},     {"properties", list_properties},
    {"config", list_config},       {"releases", list_releases}, {"codes", list_codes},
};

#define TOPIC_COUNT (sizeof topics / sizeof topics[0])

static int list_everything(const struct list_words *given)
{
    int code = CLI_EXIT_PASS;
    for (size_t i = 0; i < TOPIC_COUNT; i++) {
        printf("%s%s%s%s\n", i == 0 ? "" : "\n", cli_colour(stdout, CLI_BOLD), topics[i].name,
               cli_colour(stdout, CLI_PLAIN));
        int status = topics[i].list(given);
        code = status > code ? status : code;
    }
    return code;
}

static int list_topic(const char *name, const struct list_words *given)
{
    const char *names[TOPIC_COUNT];
    for (size_t i = 0; i < TOPIC_COUNT; i++) {
        bool takes_words = topics[i].list == list_scenarios;
        names[i] = topics[i].name;
        if (strcmp(name, topics[i].name) == 0) {
            return takes_words || (given->count == 0 && !given->is_page)
                       ? topics[i].list(given)
                       : cli_error("replisim list %s: takes no further arguments", name);
        }
    }
    const char *meant = cli_nearest(name, names, TOPIC_COUNT);
    return cli_error("replisim list: no topic \"%s\"; %s%s%s", name,
                     meant != NULL ? "did you mean " : "replisim list --help names them",
                     meant != NULL ? meant : "", meant != NULL ? "?" : "");
}

static struct cli_words arguments;
static bool is_markdown;

static int list_command(void)
{
    struct list_words given = {.is_page = is_markdown};
    if (arguments.count == 0) {
        return is_markdown ? cli_error("replisim list: --markdown is for scenarios")
                           : list_everything(&given);
    }
    given.words = arguments.items + 1;
    given.count = (int)arguments.count - 1;
    return list_topic(arguments.items[0], &given);
}

static const struct cli_option option_rows[] = {
    CLI_HEADING("topics:"),
    {"scenarios", .help =
                      "scenario files, ready to be run: those of PATH (files, or folders that are\n"
                      "searched for *.lua), else those that come with the program"},
    {"faults", .help = "what a scenario can break, and `c:nemesis` breaks at random"},
    {"properties", .help = "the rules that every run checks"},
    {"config", .help = "configuration keys of a node, with their defaults"},
    {"releases", .help = "the releases that a node can run as"},
    {"codes", .help = "codes of a refused fetch"},
    {.prose = "Without a topic all of them are listed.\n\n"
              "options:\n"},
    {"--markdown", .flag = &is_markdown,
     .help = "prints the scenarios of one folder as a page with tables, and which property\n"
             "each older release violates there"},
    {0},
};

const struct cli_command cli_list_command = {
    .name = "list",
    .summary = "lists scenarios, faults, properties, configuration keys, releases, codes",
    .usage = "[TOPIC]\n"
             "scenarios [PATH...] [--markdown]",
    .prose =
        "Lists what there is, with one line for each item; `replisim describe NAME` explains one of them.\n",
    .options = option_rows,
    .epilogue = "exit codes: 0 listed; 2 the command or a scenario file is wrong\n\n"
                "examples:\n"
                "  replisim list properties\n"
                "  replisim list scenarios scenarios/clock\n",
    .help_column = 15,
    .words = &arguments,
    .complete = cli_complete_files,
    .run = list_command,
};
