#include <inttypes.h>
#include <string.h>

#include "fault/catalog.h"
#include "protocol/base/nearest.h"
#include "protocol/release.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/commands/describe.h"
#include "sim/cluster/protocol_event.h"
#include "sim/result/property.h"
#include "sim/result/reach.h"
#include "sim/script/script.h"

void cli_describe_heading(const char *name, const char *kind)
{
    printf("%s%s%s (%s)\n", cli_colour(stdout, CLI_BOLD), name, cli_colour(stdout, CLI_PLAIN),
           kind);
}

/* The releases from `release` on that break it for one reason; NULL when an earlier one was among them. */
static const char *find_exception(enum sim_property property, int release, char names_out[64])
{
    const char *paragraph = sim_property_exception((enum rp_release)release, property);
    names_out[0] = '\0';
    for (int i = 0; paragraph != NULL && i < RP_RELEASE_COUNT; i++) {
        const char *other = sim_property_exception((enum rp_release)i, property);
        if (other != NULL && strcmp(paragraph, other) == 0) {
            size_t used = strlen(names_out);
            if (i < release) {
                return NULL;
            }
            (void)snprintf(names_out + used, 64 - used, "%s%s", used == 0 ? "" : ", ",
                           rp_release_name((enum rp_release)i));
        }
    }
    return paragraph;
}

/* A paragraph is "7.3: any file counts": the section that tells more, and the reason. */
static void print_exceptions(enum sim_property property)
{
    for (int i = 0; i < RP_RELEASE_COUNT; i++) {
        char names[64];
        const char *paragraph = find_exception(property, i, names);
        const char *reason = paragraph == NULL ? NULL : strstr(paragraph, ": ");
        if (reason != NULL) {
            bool is_wire = strncmp(paragraph, "wire ", 5) == 0;
            const char *section = is_wire ? paragraph + 5 : paragraph;
            printf("  Known violations by %s: %s (docs/%s.md, %.*s)\n", names, reason + 2,
                   is_wire ? "wire" : "behaviour", (int)(reason - section), section);
        }
    }
}

static bool describe_property(const char *name)
{
    enum sim_property property;
    if (!sim_property_parse(rp_view_text(name), &property)) {
        return false;
    }
    cli_describe_heading(name, "property");
    printf("  rule: %s\n", sim_property_about(property));
    printf("  %s\n", sim_property_judged(property));
    if (property != SIM_PROP_SAME_SEED_SAME_TRACE) {
        printf(
            "  A scenario that is to show a violation declares expect = { violates = \"%s\" }.\n",
            name);
    }
    if (property == SIM_PROP_CONVERGES) {
        cli_describe_bound();
    }
    print_exceptions(property);
    return true;
}

/* Every count that a sweep must reach. */
static void print_floors(void)
{
    for (int group = 0; group < SIM_REACH_GROUP_COUNT; group++) {
        enum sim_reach_group rows = (enum sim_reach_group)group;
        printf("  %s\n", sim_reach_group_name(rows));
        for (size_t row = 0; row < sim_reach_row_count(rows); row++) {
            printf("    %-28s %" PRIu64 "\n", sim_reach_row_name(rows, row),
                   sim_reach_row_floor(rows, row));
        }
    }
}

static bool describe_sweep_property(const char *name)
{
    for (size_t i = 0; i < sim_sweep_property_count(); i++) {
        const struct sim_sweep_property *property = sim_sweep_property_at(i);
        if (strcmp(property->name, name) == 0) {
            cli_describe_heading(name, "property of a sweep");
            printf("  %s\n  %s\n", property->about, property->judged);
            if (i == 0) {
                print_floors();
            }
            return true;
        }
    }
    return false;
}

static bool describe_release(const char *name)
{
    enum rp_release release;
    if (!rp_release_parse(rp_view_text(name), &release)) {
        return false;
    }
    cli_describe_heading(name, "release");
    printf("  %s\n", rp_release_about(release));
    const char *between = "  known to violate  ";
    for (int i = 0; i < SIM_PROPERTY_COUNT; i++) {
        if (sim_property_exception(release, (enum sim_property)i) != NULL) {
            printf("%s%s", between, sim_property_name((enum sim_property)i));
            between = ", ";
        }
    }
    if (between[0] == ',') {
        printf("\n");
    }
    printf("  all nodes         replisim run FILE.lua --set release=%s\n"
           "  in a scenario     cluster = { release = \"%s\" }\n"
           "  one node          cluster = { releases = { [\"reader-2\"] = \"%s\" } }\n"
           "  from a restart on n:restart{ release = \"%s\" }\n",
           name, name, name, name);
    return true;
}

static bool describe_fault(const char *name)
{
    for (size_t i = 0; i < fault_catalog_count(); i++) {
        const struct fault_kind *kind = fault_catalog_at(i);
        bool is_disk = strncmp(kind->name, "disk.", 5) == 0 && strcmp(kind->name + 5, name) == 0;
        if (strcmp(kind->name, name) == 0 || is_disk) {
            cli_describe_heading(kind->name, "fault");
            printf("  what happens   %s\n  what nodes see %s\n  in a scenario  %s\n", kind->about,
                   kind->explanation, kind->example);
            return true;
        }
    }
    return false;
}

static bool describe_limits(const char *name)
{
    if (strcmp(name, "limits") != 0) {
        return false;
    }
    cli_describe_heading(name, "limits of a scenario");
    printf("  %-32s %" PRIu64 "\n", "Lua instructions between waits", SCRIPT_INSTRUCTIONS_MAX);
    printf("  %-32s %d\n", "nested function calls", SCRIPT_CALLS_MAX);
    printf("  %-32s %" PRIu64 " MiB\n", "memory of the scenario", SCRIPT_MEMORY_BYTES_MAX >> 20);
    printf("  %-32s %" PRIu64 " MiB\n", "one string", SCRIPT_STRING_BYTES_MAX >> 20);
    printf("  %-32s %u\n", "files in a run", SCRIPT_FILE_COUNT_MAX);
    printf("  %-32s 1 TiB\n", "size of one file");
    printf("  %-32s %u\n", "nodes in a run", SCRIPT_NODE_COUNT_MAX);
    printf("  %-32s %u bytes\n", "name of a node or a cluster", SCRIPT_NAME_BYTES_MAX);
    printf("  A scenario that exceeds a limit is stopped, and the error names the line.\n");
    return true;
}

static bool describe_scenario_file(const char *path, const char *name, int *code_out)
{
    struct script_about about;
    int status = script_read_about(path, &about);
    bool is_meant = name == NULL || (about.name != NULL && strcmp(about.name, name) == 0);
    if (is_meant && status != 0) {
        *code_out = cli_error("%s", about.error);
    } else if (is_meant) {
        cli_describe_heading(about.name == NULL ? path : about.name, "scenario");
        printf("  file        %s\n", path);
        if (about.about != NULL) {
            cli_line(stdout, "  about       %s", about.about);
        }
        if (about.phase != 0) {
            printf("  phase       %" PRId64 "\n", about.phase);
        }
        if (about.params_json != NULL) {
            printf("  parameters  %s\n", about.params_json);
        }
        printf("  run it      replisim run %s\n", path);
    }
    script_about_clear(&about);
    return is_meant;
}

/* Many file names are also words of the manual. Unless `is_last_resort`, only a path or the declared
 * name of a scenario counts. */
static bool describe_scenario(const char *word, bool is_last_resort, int *code_out)
{
    const char *path = cli_scenario_locate(word);
    if (search_has_ending(word, ".lua") || (is_last_resort && cli_scenario_is_ambiguous(word))) {
        *code_out = cli_scenario_check(path) ? CLI_EXIT_PASS : CLI_EXIT_WRONG;
        return *code_out != CLI_EXIT_PASS || describe_scenario_file(path, NULL, code_out);
    }
    return path != word && search_has_ending(path, ".lua") &&
           describe_scenario_file(path, is_last_resort ? NULL : word, code_out);
}

static bool describe_event(const char *name)
{
    for (size_t event = 0; event < SIM_PROTOCOL_EVENT_COUNT; event++) {
        if (strcmp(sim_protocol_event_name(event), name) == 0) {
            cli_describe_heading(name, "protocol event");
            printf("  occurs when       %s\n"
                   "  wait for it       c:wait_event(\"%s\")\n"
                   "  inject a fault    c:fault_at(\"%s\", { node = \"writer-1\", kind = \"crash\" "
                   "})\n",
                   sim_protocol_event_about(event), name, name);
            return true;
        }
    }
    return false;
}

static bool describe_command(const char *name)
{
    const struct cli_command *command = cli_command_find(name);
    if (command != NULL) {
        cli_print_help(command);
    }
    return command != NULL;
}

/* ---- What was meant -------------------------------------------------------------------------- */

static int describe_nothing(const char *name)
{
    struct rp_nearest nearest;
    const char *scenario = cli_scenario_nearest(name);
    rp_nearest_init(&nearest, name);
    for (enum cli_topic topic = 0; topic < CLI_TOPIC_COUNT; topic++) {
        for (size_t i = 0; i < cli_term_count(topic); i++) {
            rp_nearest_try(&nearest, cli_term_at(topic, i).name);
        }
    }
    rp_nearest_try(&nearest, "limits");
    if (scenario != NULL) {
        rp_nearest_try(&nearest, scenario);
    }
    return nearest.best != NULL
               ? cli_error("replisim describe: there is no \"%s\"; did you mean %s?", name,
                           nearest.best)
               : cli_error("replisim describe: there is no \"%s\"; replisim list names everything",
                           name);
}

static struct {
    const char *name; /* NULL for `converges` with a scenario */
    const char *path;
    struct cli_sets sets;
} given;

static bool take_scenario(const char *word)
{
    if (given.path != NULL) {
        cli_error("replisim describe converges: takes one scenario file");
        return false;
    }
    given.path = cli_scenario_locate(word);
    return cli_scenario_check(given.path);
}

/* Only `converges` takes options and a scenario. */
static bool parse(const struct cli_command *command, int argc, char **argv)
{
    if (argc > 2 && strcmp(argv[1], "converges") == 0) {
        return cli_parse(command, argc - 1, argv + 1) &&
               cli_sets_resolve(&given.sets, &given.path, given.path == NULL ? 0 : 1);
    }
    if (argc > 1 && argv[1][0] == '-') {
        return cli_refuse("unknown option %s; see replisim describe --help", argv[1]);
    }
    given.name = argv[1];
    return argc == 2 || cli_refuse("takes one name, as in `replisim describe converges`; "
                                   "replisim list names everything");
}

static int describe(void)
{
    int code = CLI_EXIT_PASS;
    const char *name = given.name;
    if (name == NULL) {
        return cli_describe_converges(given.path, &given.sets);
    }
    bool is_found = describe_property(name) || describe_sweep_property(name) ||
                    describe_release(name) || describe_fault(name) || cli_describe_group(name) ||
                    cli_describe_config(name) || cli_describe_code(name) || describe_limits(name) ||
                    describe_scenario(name, false, &code) || describe_command(name) ||
                    cli_describe_trouble(name);
    if (!is_found) { /* some names of figures are other words, too */
        is_found = cli_describe_figure(name);
        is_found = describe_event(name) || is_found;
        is_found = cli_describe_docs(name) || is_found;
    }
    return is_found || describe_scenario(name, true, &code) ? code : describe_nothing(name);
}

static const struct cli_option option_rows[] = {
    CLI_SET_AND_CONFIG_OPTIONS(&given.sets),
    {0},
};

const struct cli_command cli_describe_command = {
    .name = "describe",
    .summary = "explains a property, fault, configuration key, release, call or scenario",
    .usage = "NAME\n"
             "converges FILE.lua [--set KEY=VALUE]...",
    .prose =
        "Explains one thing that `replisim list` lists: "
        "a property, a fault, a configuration key, a\n"
        "release, a code of a refused fetch, "
        "or a scenario (its name or its file). There are also\n\n"
        "  disk, hostile, attacker   the faults of one kind, and how a scenario causes them\n"
        "  nemesis                   the random faults of `c:nemesis`\n"
        "  limits                    how much a scenario may compute, store and start\n"
        "  lag.p99, stale.max, ...   the figures that `replisim report` compares and limits\n\n"
        "Of any other name it shows what the manual says: "
        "of calls (c:settle), options (grace), keys of\n"
        "a result (lost), and commands.\n\n"
        "With a scenario file after `converges` it computes "
        "how long the nodes of that cluster may take\n"
        "until all have all files.\n",
    .options = option_rows,
    .epilogue =
        "exit codes: 0 explained; 2 there is no such name, or the scenario file is wrong\n\n"
        "examples:\n"
        "  replisim describe query-complete\n"
        "  replisim describe replication_pull_workers\n"
        "  replisim describe converges scenarios/rotation/pod_rotation.lua\n",
    .take_word = take_scenario,
    .complete_first = cli_complete_described,
    .complete = cli_complete_files,
    .parse = parse,
    .run = describe,
};
