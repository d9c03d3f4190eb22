#include <string.h>
#include <unistd.h>

#include "protocol/base/nearest.h"
#include "sim/cli/commands/commands.h"
#include "sim/script/api.h"
#include "sim/script/script.h"

static struct cli_words arguments;
static bool is_markdown, is_lua;

static json_t *scenario_json(const char *path, const struct script_about *about)
{
    if (about == NULL) {
        return json_pack("{so}", "path", json_string_nocheck(path));
    }
    json_t *breaks = json_array();
    RP_FOR_EACH_RELEASE (release) {
        if (about->breaks.has[release]) {
            const char *property = sim_property_name(about->breaks.properties[release]);
            json_array_append_new(breaks, json_pack("{ss ss}", "release", rp_release_name(release),
                                                    "property", property));
        }
    }
    return json_pack("{so so? so? so? so}", "path", json_string_nocheck(path), "name",
                     json_string_nocheck(about->name), "about", json_string_nocheck(about->about),
                     "source", json_string_nocheck(about->source), "breaks", breaks);
}

/* Appends the scenarios of a path to `rows`. Returns false after printing an error. A file that cannot be read gets a
 * row that has only its path, and does not keep the others from being listed. */
static bool read_scenarios(const char *path, json_t *rows)
{
    struct path_list scenarios = {0};
    const bool is_found = cli_scenarios_find(&scenarios, path);
    bool are_read = is_found;
    for (size_t index = 0; index < scenarios.count && is_found; index++) {
        struct script_about about;
        const bool is_read = script_read_about(scenarios.items[index], &about) == 0;
        if (!is_read) {
            cli_error("%s", about.error);
            are_read = false;
        }
        json_array_append_new(rows, scenario_json(scenarios.items[index], is_read ? &about : NULL));
        script_about_clear(&about);
    }
    path_list_clear(&scenarios);
    return are_read;
}

/* Prints the scenarios of a path, a folder name or a scenario name. Any other argument is a word to search for. */
static bool list_scenarios_of(const char *argument, const char *view)
{
    if (cli_is_library_folder(argument) && !path_is_folder(cli_scenarios_locate(argument))) {
        argument = cli_keep(sim_format("%s/", argument)); /* A scenario has the same name. */
    }
    const char *located = cli_scenarios_locate(argument);
    /* A single word, such as "replay", is searched for even if one scenario's file has that name. */
    const bool is_single_word =
        cli_is_missing(argument) && !path_is_folder(located) && strpbrk(argument, "-_") == NULL;
    const bool is_word = !is_markdown && argument[0] != '\0' &&
                         (cli_is_missing(located) || is_single_word) &&
                         strchr(argument, '/') == NULL && !cli_has_ending(argument, ".lua");
    const bool is_terminal = isatty(STDOUT_FILENO);
    /* In a CI log, cli_scenarios_find must get the argument, to print that it uses a bundled folder. */
    const char *root = is_word                      ? cli_find_folder("scenarios")
                       : is_markdown || is_terminal ? located
                                                    : argument;
    json_t *rows = json_array();
    const bool is_bundled = cli_is_same_file(root, cli_data_path("scenarios"));
    bool are_read = read_scenarios(root, rows);
    if (is_word && !is_bundled) {
        are_read = read_scenarios(cli_data_path("scenarios"), rows) && are_read;
    }
    if (is_word) {
        are_read = read_scenarios(cli_data_path("scenarios/" CLI_TEMPLATES), rows) && are_read;
    }
    const bool has_rows = json_array_size(rows) > 0;
    json_t *listing = json_pack("{so so so? sb sb}", "root", json_string_nocheck(root), "scenarios",
                                rows, "word", json_string_nocheck(is_word ? argument : NULL),
                                "is_bundled", is_bundled, "is_terminal", is_terminal);
    const bool is_printed = has_rows && cli_view(stdout, view, json_incref(listing));
    json_decref(listing);
    return (is_printed || !is_word || cli_scenario_check(argument)) && are_read;
}

static int list_scenarios(void)
{
    const char *view = is_markdown ? "scenarios.page" : "scenarios.list";
    if (is_markdown &&
        arguments.count > 2) { /* The names on the page are relative to one folder. */
        return cli_error("replisim list scenarios --markdown: takes one folder, not several");
    }
    /* The first argument is the topic. */
    bool is_listed =
        arguments.count > 1 ||
        list_scenarios_of(cli_find_folder("scenarios"),
                          !is_markdown && isatty(STDOUT_FILENO) ? "scenarios.folders" : view);
    for (size_t index = 1; index < arguments.count; index++) {
        is_listed = list_scenarios_of(arguments.items[index], view) && is_listed;
    }
    return is_listed ? CLI_EXIT_PASS : CLI_EXIT_WRONG;
}

static int list_calls(void)
{
    if (arguments.count > 1 || (is_markdown && is_lua)) {
        return cli_error("replisim list calls: takes either --markdown or --lua, and nothing else");
    }
    const char *view = is_lua ? "calls.definitions" : is_markdown ? "calls.markdown" : "calls.list";
    cli_view(stdout, view, script_api_json());
    return CLI_EXIT_PASS;
}

static const struct {
    const char *name;
    const char *page; /* the view of --markdown */
} topics[] = {
    {"scenarios", NULL},
    {"faults", "reference.faults"},
    {"properties", "reference.properties"},
    {"config", "reference.config"},
    {"releases", NULL},
    {"defects", "reference.defects"},
    {"codes", NULL},
    {"events", NULL},
    {"observations", NULL},
    {"fields", "reference.fields"},
};

#define TOPIC_COUNT (sizeof topics / sizeof topics[0])

static int list_row(size_t row)
{
    if (strcmp(topics[row].name, "scenarios") == 0) {
        return list_scenarios();
    }
    json_t *tables = cli_tables_json();
    json_object_set_new(tables, "topic", json_string(topics[row].name));
    cli_view(stdout, is_markdown ? topics[row].page : "reference.list", tables);
    return CLI_EXIT_PASS;
}

static int list_everything(void)
{
    int code = CLI_EXIT_PASS;
    for (size_t i = 0; i < TOPIC_COUNT; i++) {
        printf("%s%s%s%s\n", i == 0 ? "" : "\n", cli_colour(stdout, CLI_BOLD), topics[i].name,
               cli_colour(stdout, CLI_PLAIN));
        int status = list_row(i);
        code = status > code ? status : code;
    }
    return code;
}

static int list_topic(const char *name)
{
    struct rp_nearest nearest;
    rp_nearest_init(&nearest, name);
    for (size_t i = 0; i < TOPIC_COUNT; i++) {
        bool takes_words = strcmp(name, "scenarios") == 0;
        rp_nearest_try(&nearest, topics[i].name);
        if (strcmp(name, topics[i].name) == 0) {
            return takes_words || (arguments.count == 1 && (!is_markdown || topics[i].page != NULL))
                       ? list_row(i)
                       : cli_error("replisim list %s: takes no further arguments", name);
        }
    }
    return nearest.best != NULL
               ? cli_error("replisim list: unknown topic \"%s\"; did you mean %s?", name,
                           nearest.best)
               : cli_error("replisim list: unknown topic \"%s\"; replisim list --help lists them",
                           name);
}

static int list_command(void)
{
    if (arguments.count > 0 && strcmp(arguments.items[0], "calls") == 0) {
        return list_calls();
    }
    if (is_lua) {
        return cli_error("replisim list: --lua is for calls");
    }
    if (arguments.count > 0) {
        return list_topic(arguments.items[0]);
    }
    return is_markdown ? cli_error("replisim list: --markdown needs a topic") : list_everything();
}

static void complete_folders(void)
{
    (void)list_scenarios_of(cli_find_folder("scenarios"), "scenarios.candidates");
    cli_complete_files();
}

static const struct cli_option option_rows[] = {
    CLI_HEADING("topics:"),
    {"scenarios", .help =
                      "the scenarios in ./scenarios, or else the bundled ones. A terminal "
                      "shows starting points and the folders; a pipe gets every scenario. FOLDER "
                      "lists one folder, and WORD searches names, files and descriptions"},
    {"faults",
     .help = "the faults that a scenario can inject, and that `c:nemesis` injects at random"},
    {"properties", .help = "the rules that every run checks"},
    {"config", .help = "the configuration keys of a node, with their defaults"},
    {"releases", .help = "the releases that a node can run as"},
    {"defects", .help = "the defects of Arc that `replisim check` names"},
    {"codes", .help = "the error codes of a refused fetch"},
    {"events", .help = "the protocol events that a scenario can wait for"},
    {"observations", .help = "the kinds of events that nodes report in traces"},
    {"fields", .help = "the fields of results, traces and databases"},
    {"calls", .help = "the calls that a scenario can make"},
    {.prose = "\n"
              "Without a topic, all topics except calls are listed.\n\n"
              "options:\n"},
    {"--markdown", .flag = &is_markdown,
     .help = "prints a page of the manual: for the scenarios of one folder, or for faults, "
             "properties, config, defects, fields or calls"},
    {"--lua", .flag = &is_lua,
     .help = "prints the calls as definitions for the Lua language server"},
    {0},
};

const struct cli_command cli_list_command = {
    .name = "list",
    .group = "Find, write and run scenarios",
    .summary = "lists scenarios, faults, properties, configuration keys, releases and calls",
    .usage = "[TOPIC]\n"
             "scenarios [FOLDER|FILE.lua|WORD...] [--markdown]\n"
             "faults|properties|config|defects|fields [--markdown]\n"
             "calls [--markdown|--lua]",
    .prose = "Lists the items of a topic. `replisim describe NAME` explains one of them.\n",
    .examples = "examples:\n"
                "  replisim list scenarios\n"
                "  replisim list scenarios rotation\n"
                "  replisim list properties\n",
    .options = option_rows,
    .common_options = "--markdown --lua",
    .epilogue = "exit codes:\n"
                "  0  success\n"
                "  2  invalid option or scenario file, or nothing matches\n",
    .words = &arguments,
    .complete = complete_folders,
    .run = list_command,
};
