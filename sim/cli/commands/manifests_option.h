/* The option --manifests of the commands that run scenarios, and the options that select its workloads. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_MANIFESTS_OPTION_H
#define REPLISIM_SIM_CLI_COMMANDS_MANIFESTS_OPTION_H

#include "sim/cli/commands/import_common.h"
#include "sim/cli/commands/load_options.h"
#include "sim/cli/commands/settings_file.h"

struct cli_manifests {
    struct cli_words paths;
    struct cli_import_choice choice;
    const char *output; /* a file that the command will replace, or NULL */
    uint64_t digest;    /* of what is simulated, in all combinations of --vary */
    struct cli_load load;
};

/* clang-format off */
#define CLI_MANIFESTS_OPTIONS(manifests) \
    CLI_HEADING("your Kubernetes manifests (docs/reference/running.md):"), \
    {"--manifests", "FILE", .list = &(manifests)->paths, .complete = cli_complete_files, \
     .help = "takes the nodes, release, settings and controllers from manifests: a YAML or JSON " \
             "file, folder, or - for standard input; repeatable. The scenario then declares " \
             "none of them. --release, --config KEY=VALUE and --set cluster.readers=N override " \
             "them"}, \
    CLI_SELECTION_OPTIONS(&(manifests)->choice), \
    CLI_SETTINGS_OPTION, \
    CLI_SCENARIO_LOAD_OPTIONS
/* clang-format on */

/* Takes the place of cli_sets_resolve. With --manifests, it imports them into `sets->manifests`, once for each of the
 * `combinations` of --vary, which is NULL for a single run. It also reads the settings file, and plans the load. The
 * load of a single run is added to `sets`. Returns false after printing an error. */
bool cli_manifests_resolve(struct cli_manifests *manifests, struct cli_sets *sets,
                           const char *const *paths, size_t path_count, const json_t *combinations);

/* Returns the options, other than sets, with which `replisim run` reads the same manifests. The caller owns them. */
json_t *cli_manifests_list_options(const struct cli_manifests *manifests);

#endif
