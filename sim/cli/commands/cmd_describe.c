#include <inttypes.h>
#include <string.h>

#include "protocol/base/nearest.h"
#include "protocol/config.h"
#include "protocol/limits.h"
#include "protocol/release_version.h"
#include "sim/base/json_value.h"
#include "sim/cli/commands/commands.h"
#include "sim/checkers/common/converge.h"
#include "sim/cluster/world.h"
#include "sim/result/reach.h"
#include "sim/script/api.h"
#include "sim/script/script.h"

static void print_heading(const char *name, const char *kind)
{
    printf("%s%s%s (%s)\n", cli_colour(stdout, CLI_BOLD), name, cli_colour(stdout, CLI_PLAIN),
           kind);
}

/* ---- The bound of `converges` ---------------------------------------------------------------- */

static void print_bound(void)
{
    printf("  When the last fault has ended, all nodes must have all files within\n"
           "    T_conv = rescan interval (%" PRIu64 " s)\n"
           "           + attempts x peers x fetch timeout\n"
           "           + pauses between the attempts\n"
           "           + files per worker x (connect + answer + size / speed of the slowest link)\n"
           "           + 3 health intervals\n"
           "  and up to %" PRIu64
           " s later when faults lasted long, because rescans then become rare.\n  If a node "
           "rescans at a fixed interval that is longer, the final checks wait for that.\n  All "
           "workers of "
           "all nodes share the slowest link; disks and hashing count as links.\n  Files without "
           "an intact copy on a running node are ignored: `unrecoverable` in the\n  result lists "
           "them. To compute the time for a scenario:\n    replisim describe converges FILE.lua "
           "[--set KEY=VALUE]...\n",
           RP_RESCAN_FIRST_NS / RP_NS_PER_S, (RP_RESCAN_MAX_NS - RP_RESCAN_FIRST_NS) / RP_NS_PER_S);
}

static double seconds(rp_time_ns time_ns)
{
    return (double)time_ns / 1e9;
}

static void print_terms(const struct sim_converge *bound)
{
    printf("    rescan interval                          %12.3f s\n", seconds(bound->rescan_ns));
    printf("    %" PRIu64 " attempts x %" PRIu64 " peers x %g s fetch timeout\n"
           "                                             %12.3f s\n",
           bound->attempts, bound->candidates, seconds(bound->fetch_timeout_ns),
           seconds(bound->fetches_ns));
    printf("    pauses between the attempts              %12.3f s\n", seconds(bound->backoffs_ns));
    printf("    transfers by %-4" PRIu64 " workers                %12.3f s\n", bound->workers,
           seconds(bound->transfers_ns));
    printf("    3 health intervals                       %12.3f s\n", seconds(bound->health_ns));
    printf("    T_conv                                   %12.3f s\n", seconds(bound->total_ns));
}

/* The files that a story will make are not known before it runs. */
static void print_figures(const struct sim_world_spec *spec)
{
    static const struct {
        uint64_t entries, size_bytes;
        const char *text;
    } loads[] = {{0, 0, "no files yet"}, {1000, 1 << 20, "1000 files of 1 MiB"}};
    const struct sim_cluster_spec *cluster = &spec->cluster;
    uint64_t node_count = sim_cluster_node_count(cluster);
    for (size_t i = 0; i < sizeof loads / sizeof loads[0]; i++) {
        struct sim_converge bound;
        sim_converge_begin(&bound, spec);
        sim_converge_finish(&bound, node_count, loads[i].entries, loads[i].size_bytes);
        printf("  %" PRIu64 " nodes, %s:\n", node_count, loads[i].text);
        print_terms(&bound);
    }
    printf("  The result of a run has the time for its own files: `t_conv_s`.\n");
}

static int describe_converges(const char *path, const struct cli_sets *sets)
{
    char error[SCRIPT_TEXT_MAX];
    struct sim_world_spec spec;
    const struct script_options script = cli_script_options(sets, path, 1);
    if (path == NULL) {
        return cli_error("replisim describe converges: --set and --config need a scenario file");
    }
    if (script_read_spec(&script, &spec, error) != 0) {
        return cli_error("%s", error);
    }
    print_heading("converges", path);
    print_figures(&spec);
    sim_world_spec_clear(&spec);
    return CLI_EXIT_PASS;
}

/* ---- Names ----------------------------------------------------------------------------------- */

/* Every count that a sweep must reach. */
static void print_floors(void)
{
    for (enum sim_reach_group rows = 0; rows < SIM_REACH_GROUP_COUNT; rows++) {
        printf("  %s\n", sim_reach_group_name(rows));
        for (size_t row = 0; row < sim_reach_row_count(rows); row++) {
            printf("    %-28s %" PRIu64 "\n", sim_reach_row_name(rows, row),
                   sim_reach_row_floor(rows, row));
        }
    }
}

/* Prints what the program's tables have for a name. Unless `is_any_word`, only names that `list` prints count. */
static bool describe_from_tables(const char *name, bool is_any_word)
{
    const struct rp_config_key *key =
        rp_config_key_find(rp_view_text(strncmp(name, "cluster.", 8) == 0 ? name + 8 : name));
    json_t *tables = is_any_word ? script_api_json() : json_object();
    json_object_update_new(tables, cli_tables_json());
    json_object_update_new(tables, json_pack("{so ss*}", "name", sim_json_text(name), "config_key",
                                             key == NULL ? NULL : key->name));
    const bool is_found = cli_view(stdout, "reference.describe", tables);
    if (strcmp(name, "converges") == 0) {
        print_bound();
    } else if (strcmp(name, "reach-floors") == 0) {
        print_floors();
    }
    return is_found;
}

/* Describes the release that a version of Arc selects. */
static bool describe_version(const char *name, int *code_out)
{
    enum rp_release release;
    char note[RP_RELEASE_NOTE_BYTES];
    const bool is_known = rp_release_resolve(rp_view_text(name), &release, note);
    if (note[0] != '\0') {
        cli_refuse("%s%s", is_known ? "warning: " : "", note);
        *code_out = is_known ? CLI_EXIT_PASS : CLI_EXIT_WRONG;
    }
    return is_known ? describe_from_tables(rp_release_name(release), false) : note[0] != '\0';
}

static bool describe_limits(const char *name)
{
    if (strcmp(name, "limits") != 0) {
        return false;
    }
    print_heading(name, "limits of a scenario");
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
        print_heading(about.name == NULL ? path : about.name, "scenario");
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
        cli_line(stdout, "  run it      %s", cli_run_line(path));
    }
    script_about_clear(&about);
    return is_meant;
}

/* Many file names are also names of calls or options. Unless `is_last_resort`, only a path or the declared
 * name of a scenario counts. */
static bool describe_scenario(const char *word, bool is_last_resort, int *code_out)
{
    const char *path = cli_scenario_locate(word);
    if (cli_has_ending(word, ".lua") || (is_last_resort && cli_scenarios_match(word)->count > 1)) {
        *code_out = cli_scenario_check(path) ? CLI_EXIT_PASS : CLI_EXIT_WRONG;
        return *code_out != CLI_EXIT_PASS || describe_scenario_file(path, NULL, code_out);
    }
    return path != word && cli_has_ending(path, ".lua") &&
           describe_scenario_file(path, is_last_resort ? NULL : word, code_out);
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
    static const char *const topics[] = {CLI_DESCRIBED_TABLES};
    json_t *tables = cli_tables_json();
    struct rp_nearest nearest;
    const char *scenario = cli_scenario_nearest(name);
    rp_nearest_init(&nearest, name);
    for (size_t topic = 0; topic < sizeof topics / sizeof topics[0]; topic++) {
        const json_t *rows = json_object_get(tables, topics[topic]);
        for (size_t i = 0; i < json_array_size(rows); i++) {
            rp_nearest_try(&nearest, sim_json_get_text(json_array_get(rows, i), "name"));
        }
    }
    rp_nearest_try(&nearest, "limits");
    if (scenario != NULL) {
        rp_nearest_try(&nearest, scenario);
    }
    if (nearest.best != NULL) {
        cli_refuse("there is no \"%s\"; did you mean %s?", name, nearest.best);
    } else {
        cli_refuse("there is no \"%s\"; see replisim list", name);
    }
    json_decref(tables);
    return CLI_EXIT_WRONG;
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
                                   "see replisim list");
}

static int describe(void)
{
    int code = CLI_EXIT_PASS;
    const char *name = given.name;
    if (name == NULL) {
        return describe_converges(given.path, &given.sets);
    }
    const bool is_found = describe_limits(name) || describe_from_tables(name, false) ||
                          describe_scenario(name, false, &code) || describe_command(name) ||
                          describe_version(name, &code) || describe_from_tables(name, true);
    return is_found || describe_scenario(name, true, &code) ? code : describe_nothing(name);
}

static const struct cli_option option_rows[] = {
    CLI_SCENARIO_OPTIONS(&given.sets),
    {0},
};

const struct cli_command cli_describe_command = {
    .name = "describe",
    .summary = "explains a defect, property, fault, configuration key, call or scenario",
    .usage = "NAME\n"
             "converges FILE.lua [--set KEY=VALUE]...",
    .prose = "Explains a defect of Arc, or a property, fault, configuration key, release or "
             "version of Arc, ack code, "
             "protocol event, observation in a trace, "
             "scenario,\n"
             "command, call (c:settle), option (grace), metric (lag.p99) or result field (lost). "
             "Other names:\n\n"
             "  disk, hostile, attacker   the faults of one kind, and how a scenario injects them\n"
             "  nemesis                   the random faults of `c:nemesis`\n"
             "  limits                    how much a scenario may compute, store and start\n\n"
             "With a scenario file after `converges`, computes how long that cluster may take to "
             "replicate\n"
             "every file to every node.\n",
    .examples = "examples:\n"
                "  replisim describe registration-not-retried\n"
                "  replisim describe c:flush\n"
                "  replisim describe replication_pull_workers\n"
                "  replisim describe converges scenarios/rotation/pod_rotation.lua\n",
    .options = option_rows,
    .common_options = "--release --set --config",
    .epilogue = "exit codes: 0 explained; 2 there is no such name, or the scenario file is wrong\n",
    .take_word = take_scenario,
    .complete_first = cli_complete_described,
    .complete = cli_complete_files,
    .parse = parse,
    .run = describe,
};
