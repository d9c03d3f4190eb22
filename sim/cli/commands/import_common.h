/* The options and input files that `import-k8s`, `check` and --manifests share. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_IMPORT_COMMON_H
#define REPLISIM_SIM_CLI_COMMANDS_IMPORT_COMMON_H

#include "sim/cli/commands/commands.h"
#include "sim/tools/import/import.h"

/* The options that choose the pods and their release. */
struct cli_import_choice {
    struct import_options options;
    struct cli_words selections, roles;
};
/* Completes `options` after the command line has been parsed. */
void cli_import_choice_finish(struct cli_import_choice *choice);

/* Both `take` callbacks return false after printing an error. */
bool cli_check_role_rule(const char *value);
bool cli_check_release(const char *value);

/* clang-format off */
#define CLI_SELECTION_OPTIONS(choice) \
    {"--select", "NAME", .list = &(choice)->selections, \
     .help = "selects the controllers that form the cluster, by name, by a pattern such as " \
             "'arc-*', or by LABEL=VALUE; repeatable. Default: all that run Arc, or else the " \
             "only application"}, \
    {"--namespace", "NAME", .alias = "-n", .text = &(choice)->options.namespace_name, \
     .help = "selects only controllers in this namespace"}, \
    {"--container", "NAME", .text = &(choice)->options.container, \
     .help = "the container that runs the node; default: the one with Arc's image or " \
             "variables, or else the one that is not a sidecar"}, \
    {"--role", "NAME=ROLE", .list = &(choice)->roles, .take = cli_check_role_rule, \
     .help = "assigns the role writer, reader or compactor to a controller, a pod or a " \
             "pattern; repeatable. Default: cluster.role for Arc; for other images, a guess " \
             "from variables, labels and names"}
#define CLI_IMPORT_OPTIONS(choice) \
    CLI_SELECTION_OPTIONS(choice), \
    {CLI_RELEASE, .text = &(choice)->options.release, .take = cli_check_release, \
     .complete = cli_complete_releases, \
     .help = "overrides the image tag with a release, or an Arc version such as 26.09.4"}
/* clang-format on */

struct cli_inputs {
    bool is_option; /* The inputs come from --manifests, which can reread standard input. */
    struct path_list paths;
    struct import_file *files; /* owned; one for each path */
};
/* Appends the manifests to the paths, with the files of a directory in its place, and opens all paths. Refuses an input
 * that is also `output` (may be NULL), the value of `output_option`. Returns false after printing an error. */
bool cli_inputs_open(struct cli_inputs *inputs, const struct cli_words *manifests,
                     const char *output_option, const char *output);
void cli_inputs_close(struct cli_inputs *inputs);
/* Returns {name, content} for each subdirectory of the manifests that holds further manifests, which are not read.
 * `content` is their hash. The directory `output` (may be NULL) is ignored. The caller owns the array. */
json_t *cli_list_skipped_folders(const struct cli_words *manifests, const char *output);

#endif
